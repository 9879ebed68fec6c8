//! Scenarios with rules of a platform: few machines, GitOps, security policies, and tools that are not there.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use k8s_openapi::api::admissionregistration::v1::{ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Secret, Service};
use kube::api::{DeleteParams, Patch, PatchParams};
use kube::runtime::conditions::is_deleted;
use kube::{Api, ResourceExt};
use serde_json::{Value, json};
use tokio::net::TcpStream;

use super::pods::finish;
use crate::ground::TestEnvironment;
use crate::library::{NAME, PATIENCE, TestLibrary, with_namespace};
use crate::report::Figure;
use crate::wait::{eventually, until};

/// Label of the machines that a scenario may use.
const GROUND: &str = "carrel.dev/e2e-ground";
/// Time limit for something that should take a few seconds.
const SOON: Duration = Duration::from_secs(90);

/// Three nodes may use only two machines. The third one waits, until there is a third machine. It is the same
/// when a machine is removed later.
pub async fn few_machines(ground: Arc<TestEnvironment>) -> anyhow::Result<Vec<Figure>> {
    with_namespace(ground, "few-machines", async |it| {
        let machines = it.ground.machines().await?;
        ensure!(machines.len() >= 3, "three machines are needed, and there are {}", machines.len());
        let outcome = two_and_then_three(it, &machines[..3]).await;
        // The labels are removed in any case.
        for machine in &machines {
            it.ground.kubectl(&["label", "node", machine, &format!("{GROUND}-")]).await?;
        }
        outcome
    })
    .await
}

async fn two_and_then_three(it: &TestLibrary, machines: &[String]) -> anyhow::Result<Vec<Figure>> {
    let allow = async |machine: &String| it.ground.kubectl(&["label", "node", machine, &format!("{GROUND}=yes")]).await;
    for machine in &machines[..2] {
        allow(machine).await?;
    }
    // Helm reads a dot as the end of a name.
    let selector = format!("pod.spec.nodeSelector.{}=yes", GROUND.replace('.', "\\."));
    it.install(&["--set", "spread=Required", "--set-string", &selector]).await?;
    it.has_condition("Ready", "False", Some("NoMachine")).await?;
    it.is_decided("spec.spread is Required").await?;
    let at_first = waits_for_a_machine(it, "found the cluster").await?;
    let began = Instant::now();
    allow(&machines[2]).await?;
    it.is_whole(3).await?;
    let took = began.elapsed();
    ensure!(machines_of(it).await?.len() == 3, "every node has a machine of its own");

    let work = it.clients_work().await?;
    let follower = it.some_follower(3).await?;
    let removed = it.machine_of(follower).await?;
    it.ground.kubectl(&["label", "node", &removed, &format!("{GROUND}-")]).await?;
    // The volume goes with its machine. So only the spread keeps the new pod from the other two.
    it.lose_volume(follower).await?;
    it.is_decided("spec.spread is Required").await?;
    let later = waits_for_a_machine(it, "bring the missing nodes up to date").await?;
    work.goes_on(50, PATIENCE).await?;
    ensure!(it.machine_of(follower).await.is_err(), "the node of the removed machine shares another one");
    allow(&removed).await?;
    it.is_whole(3).await?;
    ensure!(machines_of(it).await?.len() == 3, "every node has a machine of its own again");
    let figures = vec![
        Figure::seen("the status, with two machines", at_first),
        Figure::seen("whole, once there was a third", format!("{:.1} s", took.as_secs_f64())),
        Figure::seen("the status, after a machine was removed", later),
    ];
    finish(work, figures).await
}

/// Checks that two machines are in use, and that the plugin names reason, remedy and next step. Returns its words.
async fn waits_for_a_machine(it: &TestLibrary, step: &str) -> anyhow::Result<String> {
    // The third pod is refused at once, but the others get their machines only when their volumes exist.
    eventually(SOON, async || {
        let said = it.ground.plugin(&["status", "--namespace", &it.namespace]).await?;
        ensure!(machines_of(it).await?.len() == 2, "two machines should be in use: {said}");
        let now = said.lines().find_map(|line| line.strip_prefix("Now ")).unwrap_or_default().trim();
        let next = said.lines().find_map(|line| line.strip_prefix("Next ")).unwrap_or_default().trim();
        ensure!(now.contains("spec.spread is Required") && now.contains("Add a machine"), "no reason: {said}");
        ensure!(next.contains(step), "the next step is not to {step}: {said}");
        Ok(format!("{now}. Next: {next}"))
    })
    .await
}

async fn machines_of(it: &TestLibrary) -> anyhow::Result<BTreeSet<String>> {
    let mut machines = BTreeSet::new();
    for ordinal in 0..3 {
        machines.extend(it.machine_of(ordinal).await.ok());
    }
    Ok(machines)
}

/// A GitOps tool renders the chart itself, and applies it again and again.
pub async fn rendered(ground: Arc<TestEnvironment>) -> anyhow::Result<Vec<Figure>> {
    with_namespace(ground, "gitops", async |it| {
        let file = it.ground.dumps.join("gitops.yaml");
        std::fs::create_dir_all(&it.ground.dumps)?;
        let path = file.to_str().context("a path is text")?;
        // GitOps tools apply definitions first. Otherwise a new cluster would not know the kind CarrelCluster.
        let definitions = format!("--filename={}", it.ground.chart.join("crds").display());
        it.ground.kubectl(&["apply", "--server-side", "--force-conflicts", &definitions]).await?;
        let established = ["wait", "--for=condition=Established", definitions.as_str()];
        eventually(SOON, async || it.ground.kubectl(&established).await).await?;
        // Argo CD looks at the cluster for its version and kinds only.
        let version = format!("--kube-version={}", it.ground.kube.apiserver_version().await?.git_version);
        let how = ["--include-crds", "--no-hooks", version.as_str(), "--set", "postgres.dev.enabled=true"];
        let render = async || it.render(&how).await;
        let first = render().await?;
        std::fs::write(&file, &first)?;
        let apply = ["apply", "--server-side", "--force-conflicts", "--namespace", &it.namespace, "--filename", path];
        it.ground.kubectl(&apply).await?;
        it.is_whole(3).await?;
        it.database_is_ready().await?;
        let secrets: Api<Secret> = it.api();
        let drawn = async || -> anyhow::Result<Vec<Value>> {
            let mut data = Vec::new();
            for name in ["library-admin", "library-postgres"] {
                data.push(serde_json::to_value(secrets.get(name).await?.data)?);
            }
            Ok(data)
        };
        let before = drawn().await?;
        let work = it.clients_work().await?;
        ensure!(render().await? == first, "the chart renders something else each time");
        let difference =
            ["diff", "--server-side", "--force-conflicts", "--namespace", &it.namespace, "--filename", path];
        // The command fails if anything would change.
        it.ground.kubectl(&difference).await.context("a synchronisation would change something")?;
        it.ground.kubectl(&apply).await?;
        it.is_whole(3).await?;
        ensure!(drawn().await? == before, "a password was drawn again");
        finish(work, vec![Figure::seen("changed by a second synchronisation", "nothing")]).await
    })
    .await
}

/// First id of the range that OpenShift gives a namespace.
const FIRST_ID: i64 = 1_000_650_000;

/// An admission policy refuses users outside the range of the namespace, as OpenShift's `restricted-v2` does.
pub async fn assigned_users(ground: Arc<TestEnvironment>) -> anyhow::Result<Vec<Figure>> {
    with_namespace(ground, "assigned-users", async |it| {
        let policies: Api<ValidatingAdmissionPolicy> = Api::all(it.ground.kube.clone());
        let bindings: Api<ValidatingAdmissionPolicyBinding> = Api::all(it.ground.kube.clone());
        let name = it.namespace.as_str();
        let is_allowed = |field: &str| {
            let context = "object.spec.securityContext";
            format!(
                "!has({context}) || !has({context}.{field}) || ({context}.{field} >= {FIRST_ID} && {context}.{field} < \
                 {FIRST_ID} + 10000)"
            )
        };
        let rule = |field: &str| json!({ "expression": is_allowed(field), "message": format!("{field} is fixed") });
        let policy = json!({
            "apiVersion": "admissionregistration.k8s.io/v1",
            "kind": "ValidatingAdmissionPolicy",
            "metadata": { "name": name },
            "spec": {
                "failurePolicy": "Fail",
                "matchConstraints": { "resourceRules": [
                    { "apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"] },
                ] },
                "validations": [rule("runAsUser"), rule("fsGroup")],
            },
        });
        let here = json!({ "matchLabels": { "kubernetes.io/metadata.name": name } });
        let binding = json!({
            "apiVersion": "admissionregistration.k8s.io/v1",
            "kind": "ValidatingAdmissionPolicyBinding",
            "metadata": { "name": name },
            "spec": { "policyName": name, "validationActions": ["Deny"], "matchResources": { "namespaceSelector": here } },
        });
        let apply = PatchParams::apply("carrel-e2e").force();
        policies.patch(name, &apply, &Patch::Apply(policy)).await?;
        bindings.patch(name, &apply, &Patch::Apply(binding)).await?;
        let outcome = under_policy(it).await;
        // The policy is removed in any case.
        bindings.delete(name, &DeleteParams::default()).await?;
        policies.delete(name, &DeleteParams::default()).await?;
        outcome
    })
    .await
}

async fn under_policy(it: &TestLibrary) -> anyhow::Result<Vec<Figure>> {
    // OpenShift adds ids from the range. Here the values of the chart do it.
    let ids = ["runAsUser", "fsGroup"].map(|field| format!("pod.spec.securityContext.{field}={FIRST_ID}"));
    it.install(&["--set", "userIds=Assigned", "--set", &ids[0], "--set", &ids[1]]).await?;
    it.is_whole(3).await?;
    it.helm_test().await?;
    let pod = it.pods().get("library-0").await?;
    let user = pod.spec.and_then(|spec| spec.security_context).and_then(|context| context.run_as_user);
    ensure!(user == Some(FIRST_ID), "it runs as {user:?}");
    let work = it.clients_work().await?;
    finish(work, vec![Figure::seen("the nodes run as user", FIRST_ID.to_string())]).await
}

/// Volumes are to be deleted with the cluster. Somebody deletes the StatefulSet first, which costs nothing.
pub async fn deleted_with_volumes(ground: Arc<TestEnvironment>) -> anyhow::Result<Vec<Figure>> {
    with_namespace(ground, "on-delete", async |it| {
        it.install(&["--set", "storage.onDelete=Delete"]).await?;
        it.is_whole(3).await?;
        let ids = it.node_ids().await?;
        let work = it.clients_work().await?;
        let sets: Api<StatefulSet> = it.api();
        let uid = sets.get(NAME).await?.uid().unwrap_or_default();
        sets.delete(NAME, &DeleteParams::foreground()).await?;
        until(&sets, NAME, PATIENCE, "gone", is_deleted(&uid)).await?;
        it.is_whole(3).await?;
        work.goes_on(50, PATIENCE).await?;
        ensure!(it.node_ids().await? == ids, "the volumes are others than before");
        let judged = work.end(3).await?;
        let claims: Api<PersistentVolumeClaim> = it.api();
        let mut uids = Vec::new();
        for name in ["data-library-0", "data-library-1", "data-library-2"] {
            uids.push((name, claims.get(name).await?.uid().unwrap_or_default()));
        }
        it.uninstall().await?;
        for (name, uid) in uids {
            until(&claims, name, PATIENCE, "gone", is_deleted(&uid)).await?;
        }
        Ok(vec![
            Figure::seen("bookings that outlived the StatefulSet", judged.judgement.acknowledged.to_string()),
            Figure::seen("volumes after the uninstall", "none"),
        ])
    })
    .await
}

/// Traces go to a collector with TLS that does not exist. Nothing else depends on it.
pub async fn no_collector(ground: Arc<TestEnvironment>) -> anyhow::Result<Vec<Figure>> {
    with_namespace(ground, "no-collector", async |it| {
        it.install(&["--set", "observability.otlpEndpoint=https://collector.nowhere:4317"]).await?;
        it.is_whole(3).await?;
        let work = it.clients_work().await?;
        let log = it.ground.kubectl(&["-n", &it.namespace, "logs", "library-0"]).await?;
        ensure!(!log.contains("panicked"), "{log}");
        finish(work, Vec::new()).await
    })
    .await
}

/// A client connects to the port of a machine to which a load balancer would send it. The node sees its address.
pub async fn client_addresses(ground: Arc<TestEnvironment>) -> anyhow::Result<Vec<Figure>> {
    with_namespace(ground, "client-addresses", async |it| {
        // A second container lists the connections of the pod, because the node's image has no program for that.
        let containers = json!([{
            "name": "sockets",
            "image": "localhost/busybox:1",
            "command": ["/bin/busybox", "sh", "-c", "trap exit TERM; /bin/busybox sleep 3600 & wait"],
            "securityContext": { "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } },
        }]);
        let containers = format!("pod.spec.containers={containers}");
        it.install(&["--set", "replicas=1", "--set", "service.type=LoadBalancer", "--set-json", &containers]).await?;
        it.is_whole(1).await?;
        let service = it.api::<Service>().get("library-external").await?;
        let ports = service.spec.and_then(|spec| spec.ports).unwrap_or_default();
        let port = ports.first().and_then(|port| port.node_port).context("the Service has no port on machines")?;
        let pod = it.pods().get("library-0").await?;
        let machine = pod.status.and_then(|status| status.host_ip).context("the pod has no machine")?;
        let entrance = format!("{machine}:{port}");
        // The machine drops connections until it knows that the pod is ready.
        let address = eventually(SOON, async || address_seen(it, &entrance).await).await?;
        Ok(vec![Figure::seen("the client's own address, as the node sees it", address)])
    })
    .await
}

/// Opens a connection, and returns its source address if the node's pod has a connection from exactly there.
async fn address_seen(it: &TestLibrary, entrance: &str) -> anyhow::Result<String> {
    let connection = tokio::time::timeout(Duration::from_secs(5), TcpStream::connect(entrance)).await??;
    let own = connection.local_addr()?.to_string();
    let list = ["-n", &it.namespace, "exec", "library-0", "-c", "sockets", "--", "/bin/busybox", "netstat", "-tn"];
    let sockets = it.ground.kubectl(&list).await?;
    ensure!(sockets.lines().any(|line| line.contains(":7400 ") && line.contains(&own)), "{own} is not in {sockets}");
    Ok(own)
}
