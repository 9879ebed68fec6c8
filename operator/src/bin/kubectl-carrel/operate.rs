//! Everyday operations: move the leader, restart, hibernate, wake, and back up.

use std::process::ExitCode;

use carrel_membership::{MemberHealth, View};
use carrel_operator::crd::CarrelCluster;
use clap::{Args, Subcommand};
use k8s_openapi::api::batch::v1::{CronJob, Job};
use kube::api::{ObjectMeta, Patch, PatchParams, PostParams};
use kube::runtime::wait::await_condition;
use kube::{Api, Resource, ResourceExt};
use serde_json::{Value, json};

use crate::access::{Access, within};
use crate::failure::PluginError;
use crate::nodes::{self, QueryPort};
use crate::text::say;

#[derive(Args, Debug)]
pub struct NamedCluster {
    /// Name of the cluster [default: the only one in the namespace]
    #[arg(value_name = "CLUSTER")]
    name: Option<String>,
}

#[derive(Debug, Subcommand)]
pub enum ClusterOperation {
    /// Make another node the leader; bookings continue
    Promote {
        #[command(flatten)]
        cluster: NamedCluster,
        /// Pod of the new leader [default: a healthy one]
        #[arg(long, value_name = "POD")]
        to: Option<String>,
    },
    /// Restart the nodes one by one, with the leader last
    Restart(NamedCluster),
    /// Stop all nodes and keep their volumes; nobody can book until `wake`
    Hibernate(NamedCluster),
    /// Start the nodes of a hibernated cluster
    Wake(NamedCluster),
    /// Save a backup now, and wait until it is verified
    Backup(NamedCluster),
}

impl ClusterOperation {
    pub async fn run(self, access: &Access) -> Result<ExitCode, PluginError> {
        let (Self::Promote { cluster, .. }
        | Self::Restart(cluster)
        | Self::Hibernate(cluster)
        | Self::Wake(cluster)
        | Self::Backup(cluster)) = &self;
        let cluster = access.cluster(cluster.name.as_deref()).await?;
        let message = match self {
            Self::Promote { to, .. } => promote(access, &cluster, to).await?,
            Self::Restart(_) => {
                let annotations = json!({ "kubectl.kubernetes.io/restartedAt": jiff::Timestamp::now().to_string() });
                change(access, &cluster, json!({ "pod": { "metadata": { "annotations": annotations } } }), "restarts")
                    .await?
            }
            Self::Hibernate(_) => {
                change(access, &cluster, json!({ "operation": { "hibernated": true } }), "stops").await?
            }
            Self::Wake(_) => {
                change(access, &cluster, json!({ "operation": { "hibernated": false } }), "starts").await?
            }
            Self::Backup(_) => back_up(access, &cluster).await?,
        };
        say(&if access.is_json() { json!({ "message": message }).to_string() } else { message })?;
        Ok(ExitCode::SUCCESS)
    }
}

async fn change(access: &Access, cluster: &CarrelCluster, spec: Value, verb: &str) -> Result<String, PluginError> {
    let (name, patch) = (cluster.name_any(), Patch::Merge(json!({ "spec": spec })));
    within("change the cluster", access.clusters().patch(&name, &PatchParams::default(), &patch)).await?;
    Ok(format!("The operator {verb} the nodes of {name}. `kubectl carrel status` shows how far it is."))
}

async fn promote(access: &Access, cluster: &CarrelCluster, to: Option<String>) -> Result<String, PluginError> {
    let refused = |why: &str| PluginError::Refused(format!("{why}: see `kubectl carrel status`"));
    let (clients, _forwards) = nodes::reach(access, cluster, &access.pods_of(cluster).await?, QueryPort::Admin).await?;
    let answers = clients.ask().await;
    let View::Leader(view) = answers.view() else { return Err(refused("there is no leader")) };
    let healthy = MemberHealth::new(&view, &answers.nodes()).present();
    let voters =
        view.membership.ordinals.iter().filter(|(id, _)| healthy.contains(id) && view.membership.voters.contains(**id));
    let mut pods = voters.map(|(id, ordinal)| (*id, format!("{}-{}", cluster.name_any(), ordinal.0)));
    let found = pods.find(|(id, pod)| to.as_ref().map_or(*id != view.leader, |to| to == pod));
    let (id, pod) = found.ok_or_else(|| refused("there is no such pod that is healthy and can lead"))?;
    if id != view.leader {
        clients.transfer_leadership(id).await.map_err(|error| refused(&error.to_string()))?;
    }
    Ok(format!("{pod} is the leader."))
}

/// Runs the chart's backup job once.
async fn back_up(access: &Access, cluster: &CarrelCluster) -> Result<String, PluginError> {
    let schedules: Api<CronJob> = Api::namespaced(access.client.clone(), &access.namespace);
    let name = format!("{}-backup", cluster.name_any());
    let Some(schedule) = within("read the backup schedule", schedules.get_opt(&name)).await? else {
        return Err(PluginError::Refused(
            "backups have no place yet: set backup.schedule in the chart's values".into(),
        ));
    };
    let owner_references = schedule.controller_owner_ref(&()).map(|owner| vec![owner]);
    let metadata = ObjectMeta { generate_name: Some(format!("{name}-")), owner_references, ..ObjectMeta::default() };
    let job = Job { metadata, spec: schedule.spec.and_then(|spec| spec.job_template.spec), status: None };
    let jobs: Api<Job> = Api::namespaced(access.client.clone(), &access.namespace);
    let name = within("start the backup", jobs.create(&PostParams::default(), &job)).await?.name_any();
    let ended = await_condition(jobs, &name, |job: Option<&Job>| {
        job.is_none_or(|job| is(job, "Complete") || is(job, "Failed"))
    });
    match ended.await {
        Ok(Some(job)) if is(&job, "Complete") => Ok(format!("The job {name} has saved and verified a backup.")),
        _ => Err(PluginError::Refused(format!("the backup is not complete: see `kubectl logs job/{name}`"))),
    }
}

fn is(job: &Job, state: &str) -> bool {
    let mut conditions = job.status.iter().flat_map(|status| status.conditions.iter().flatten());
    conditions.any(|condition| condition.type_ == state && condition.status == "True")
}
