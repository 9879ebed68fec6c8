//! `kubectl carrel status`: shows the state of a cluster and of each node.

use std::process::ExitCode;

use carrel_membership::{Ordinal, Replicas, View, WantedState, foresee};
use carrel_operator::build::CLUSTER_LABEL;
use carrel_operator::crd::CarrelCluster;
use carrel_operator::reconcile::observe::{SeenPod, ordinal};
use carrel_steward::Answers;
use clap::Args;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::jiff::Timestamp;
use kube::ResourceExt;
use serde::Serialize;

use crate::access::Access;
use crate::explain::LiveCluster;
use crate::failure::PluginError;
use crate::nodes::{QueryPort, answered, ask};
use crate::text::{age, counted, facts, note, say, table};

/// Show the state of a cluster: what the operator does, what comes next, and each node
///
/// The last lines are conditions that need attention. Most columns show what the operator observed last. APPLIED, LAG
/// and VERSION come from the nodes themselves. They are missing if a node does not answer, or if you have no right to
/// create pods/portforward.
#[derive(Args, Debug)]
pub struct StatusArgs {
    /// Name of the cluster [default: the only one in the namespace]
    #[arg(value_name = "CLUSTER")]
    cluster: Option<String>,
    /// Show only what the API server knows, without asking the nodes
    #[arg(long)]
    from_status: bool,
    /// Show all conditions, also those that need no attention
    #[arg(long)]
    all: bool,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct ClusterSummary {
    name: String,
    namespace: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    cluster_id: Option<String>,
    wanted: i32,
    image: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    quorum: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    leader: Option<String>,
    decision: DecisionSummary,
    /// The next steps of the operator, if nothing goes wrong. `None` if they are not known.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<Vec<String>>,
    nodes: Vec<NodeRow>,
    conditions: Vec<ConditionRow>,
}

#[derive(Debug, Default, Serialize)]
struct DecisionSummary {
    action: String,
    why: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    since: Option<Timestamp>,
}

#[derive(Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
struct NodeRow {
    pod: String,
    ready: bool,
    restarts: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    node_id: Option<u64>,
    role: String,
    state: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    machine: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    applied_index: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    lag_entries: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<String>,
    /// Reason why its pod does not run.
    #[serde(skip_serializing_if = "Option::is_none")]
    trouble: Option<String>,
}

#[derive(Debug, Serialize)]
struct ConditionRow {
    #[serde(rename = "type")]
    kind: String,
    status: String,
    reason: String,
    message: String,
    since: Timestamp,
}

impl StatusArgs {
    pub async fn run(self, access: &Access) -> Result<ExitCode, PluginError> {
        let cluster = access.cluster(self.cluster.as_deref()).await?;
        let pods = access.pods_of(&cluster).await?;
        let answers = if self.from_status {
            Ok(Answers::new([]))
        } else {
            ask(access, &cluster, &pods, QueryPort::Clients).await
        };
        let answers = answers.unwrap_or_else(|failure| {
            note(&format!("cannot ask the nodes, showing only the last status: {failure}"));
            Answers::new([])
        });
        let silent = pods.len() - answered(&cluster, &pods, &answers);
        let mut standing = ClusterSummary::of(&cluster, &pods, &answers);
        if silent < pods.len() {
            // Without the right to read the StatefulSet, the next steps are left out.
            let live = LiveCluster::with_answers(access, &cluster, &pods, answers).await;
            standing.next = live.ok().and_then(|live| next_steps(&cluster, &live));
        }
        if standing.next.as_ref().is_none_or(Vec::is_empty)
            && let Some(step) = standing.step_after_a_machine()
        {
            standing.next = Some(vec![step]);
        }
        if access.is_json() {
            say(&serde_json::to_string(&standing).expect("numbers and strings are always JSON"))?;
        } else {
            say(&standing.text(Timestamp::now(), self.all))?;
            if !self.from_status && silent == pods.len() && silent > 0 {
                note(
                    "No node answered. Check that the pods run and that you have the right to create pods/portforward.",
                );
            }
        }
        Ok(ExitCode::SUCCESS)
    }
}

impl ClusterSummary {
    fn of(cluster: &CarrelCluster, pods: &[Pod], answers: &Answers) -> Self {
        let status = cluster.status.clone().unwrap_or_default();
        let conditions = status.conditions.iter().map(|condition| ConditionRow {
            kind: condition.type_.clone(),
            status: condition.status.clone(),
            reason: condition.reason.clone(),
            message: condition.message.clone(),
            since: condition.last_transition_time.0,
        });
        let decision = status.decision.as_ref();
        Self {
            name: cluster.name_any(),
            namespace: cluster.namespace().unwrap_or_default(),
            cluster_id: status.cluster_id.clone(),
            wanted: cluster.spec.replicas,
            image: cluster.spec.image.clone(),
            quorum: status.quorum.as_ref().map(|quorum| {
                let standing =
                    carrel_membership::Quorum { voters: quorum.voters as usize, healthy: quorum.healthy as usize };
                format!("{standing}, {} may still fail", quorum.tolerates)
            }),
            leader: status.leader.clone(),
            decision: decision.map_or_else(DecisionSummary::default, |decision| DecisionSummary {
                action: decision.action.clone(),
                why: decision.why.clone(),
                since: Some(decision.since.0),
            }),
            next: None,
            nodes: rows(cluster, pods, answers),
            conditions: conditions.collect(),
        }
    }

    /// Returns the step that waits for a machine, if there is one. A forecast ends before it.
    fn step_after_a_machine(&self) -> Option<String> {
        let is_waiting = self.conditions.iter().any(|row| row.kind == "Ready" && row.reason == "NoMachine");
        let step = if self.cluster_id.is_some() { "bring the missing nodes up to date" } else { "found the cluster" };
        is_waiting.then(|| format!("{step}, once every pod has a machine"))
    }

    fn text(&self, now: Timestamp, shows_all: bool) -> String {
        let since = self.decision.since.map(|since| format!(" (for {})", age(since, now))).unwrap_or_default();
        let head = facts(&[
            ("Cluster", format!("{} in {}", self.name, self.namespace)),
            ("Id", self.cluster_id.clone().unwrap_or_default()),
            ("Wanted", format!("{} voters, {}", self.wanted, self.image)),
            ("Quorum", self.quorum.clone().unwrap_or_else(|| "not known yet".to_owned())),
            ("Leader", self.leader.clone().unwrap_or_else(|| "none".to_owned())),
            ("Now", format!("{}: {}{since}", self.decision.action, self.decision.why)),
            ("Next", self.next.as_deref().map(next_text).unwrap_or_default()),
        ]);
        let nodes: Vec<_> = self.nodes.iter().map(NodeRow::cells).collect();
        let headings = ["POD", "READY", "RESTARTS", "NODE", "ROLE", "STATE", "MACHINE", "APPLIED", "LAG", "VERSION"];
        let nodes = if nodes.is_empty() {
            format!("There are no pods with the label {CLUSTER_LABEL}={}.", self.name)
        } else {
            table(headings, &nodes)
        };
        let (good, bad): (Vec<_>, Vec<_>) =
            self.conditions.iter().partition(|row| !shows_all && row.is_as_it_should_be());
        let conditions: Vec<[String; 5]> = bad
            .into_iter()
            .map(|row| {
                let since = age(row.since, now);
                [row.kind.clone(), row.status.clone(), row.reason.clone(), since, row.message.clone()]
            })
            .collect();
        let names: Vec<&str> = good.iter().map(|row| row.kind.as_str()).collect();
        let conditions = match (conditions.is_empty(), good.is_empty()) {
            (true, true) => "The operator has not checked this cluster yet.".to_owned(),
            (true, false) => format!("All conditions are good: {}.", names.join(", ")),
            (false, _) => {
                let table = table(["CONDITION", "STATUS", "REASON", "SINCE", "MESSAGE"], &conditions);
                let rest = if good.is_empty() { String::new() } else { format!("\n\nGood: {}.", names.join(", ")) };
                format!("{table}{rest}")
            }
        };
        format!("{head}\n\n{nodes}\n\n{conditions}")
    }
}

impl ConditionRow {
    /// Returns whether the condition needs no attention. `Progressing` only says that something is being done.
    fn is_as_it_should_be(&self) -> bool {
        match self.kind.as_str() {
            "Progressing" => self.reason != "DeadlineExceeded",
            "Degraded" | "RecoveryRequired" | "Paused" => self.status == "False",
            _ => self.status == "True",
        }
    }
}

/// Returns the next steps of the operator, if nothing goes wrong. Without a leader, they are not known.
fn next_steps(cluster: &CarrelCluster, live: &LiveCluster) -> Option<Vec<String>> {
    let operation = &cluster.spec.operation;
    if operation.paused || operation.hibernated || !matches!(live.observed.view, View::Leader(_)) {
        return None;
    }
    let status = cluster.status.as_ref();
    let kept = status.and_then(|status| status.size.as_ref()).filter(|size| size.failed == cluster.spec.replicas);
    let count = u32::try_from(kept.map_or(cluster.spec.replicas, |size| size.kept)).ok()?;
    let desired = WantedState { replicas: Replicas::try_from(count).ok()? };
    let forecast = foresee(live.observed.clone(), &desired, live.fleet(cluster));
    Some(forecast.acts.iter().map(ToString::to_string).collect())
}

fn next_text(steps: &[String]) -> String {
    match steps {
        [] => "nothing".to_owned(),
        [only] => only.clone(),
        [first, rest @ ..] => {
            format!("{first}; then {}: kubectl carrel plan", counted(rest.len(), "more step", "more steps"))
        }
    }
}

/// Returns one row for each pod. A node's answer is newer than the status, so it comes first.
fn rows(cluster: &CarrelCluster, pods: &[Pod], answers: &Answers) -> Vec<NodeRow> {
    let status = cluster.status.clone().unwrap_or_default();
    let view = answers.view();
    let lag = |id: u64| match &view {
        View::Leader(leader) => {
            let matched = leader.progress.iter().find(|(member, _)| member.0 == id);
            matched.map(|(_, progress)| leader.last_log_index.saturating_sub(progress.matched_index))
        }
        View::Remembered(_) | View::Unknown => None,
    };
    let name = cluster.name_any();
    let row = |pod: &Pod| {
        let seen = SeenPod::of(pod);
        let at = ordinal(&name, &seen.name)?;
        let member = status.members.iter().find(|member| member.ordinal == at.0);
        let answer = answers.of(at);
        let own = answer.and_then(|answer| answer.identity.as_ref()).map(|own| own.node_id).filter(|id| *id != 0);
        let node_id = own.or(member.and_then(|member| member.node_id));
        let applied = own.and_then(|own| answer?.nodes.iter().find(|node| node.id == own)).map(|own| own.applied_index);
        Some(NodeRow {
            pod: seen.name,
            ready: seen.is_ready,
            restarts: seen.crashes,
            node_id,
            role: role(&view, at, member.map(|member| member.role.as_str())),
            state: member.map_or_else(|| "Unknown".to_owned(), |member| member.state.clone()),
            machine: seen.machine,
            applied_index: applied.filter(|index| *index != 0),
            lag_entries: own.and_then(lag),
            version: answer.map(|answer| answer.version.clone()),
            trouble: seen.trouble.or_else(|| seen.unschedulable.map(|_| "NoMachine".to_owned())),
        })
    };
    let mut rows: Vec<NodeRow> = pods.iter().filter_map(row).collect();
    // Kubernetes may refuse to create a pod, for example because of a quota or a security policy.
    for at in 0..u32::try_from(cluster.spec.replicas).unwrap_or(0) {
        let pod = format!("{name}-{at}");
        if !cluster.spec.operation.hibernated && !rows.iter().any(|row| row.pod == pod) {
            let trouble = Some(format!("missing: kubectl describe statefulset {name}"));
            rows.push(NodeRow { pod, role: "Unknown".to_owned(), trouble, ..NodeRow::default() });
        }
    }
    rows
}

/// Returns the role that the nodes report, or else the one in the status.
fn role(view: &View, at: Ordinal, known: Option<&str>) -> String {
    let View::Leader(leader) = view else { return known.unwrap_or("Unknown").to_owned() };
    let membership = &leader.membership;
    let member = membership.ordinals.iter().filter(|(_, ordinal)| **ordinal == at).map(|(id, _)| *id).max();
    match member {
        Some(id) if id == leader.leader => "Leader".to_owned(),
        Some(id) if membership.voters.contains(id) => "Follower".to_owned(),
        Some(_) => "Learner".to_owned(),
        None => known.unwrap_or("Unknown").to_owned(),
    }
}

impl NodeRow {
    fn cells(&self) -> [String; 10] {
        let number = |number: Option<u64>| number.map_or_else(|| "-".to_owned(), |number| number.to_string());
        [
            self.pod.clone(),
            if self.ready { "yes" } else { "no" }.to_owned(),
            self.restarts.to_string(),
            number(self.node_id),
            self.role.clone(),
            self.trouble.clone().unwrap_or_else(|| self.state.clone()),
            self.machine.clone().unwrap_or_else(|| "-".to_owned()),
            number(self.applied_index),
            number(self.lag_entries),
            self.version.clone().unwrap_or_else(|| "-".to_owned()),
        ]
    }
}
