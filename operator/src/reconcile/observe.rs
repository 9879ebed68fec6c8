//! One observation of a cluster: the objects that the API server has now, not from a cache, and the answers of the
//! nodes.

use std::collections::{BTreeMap, BTreeSet};

use carrel_membership::{
    ClusterObservation, Fleet, Founding, Ordinal, Pod as FleetPod, PodId, RemainingPods, RunningOrdinals, Survey,
};
use carrel_steward::Answers;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{ContainerStatus, Pod};
use k8s_openapi::jiff::{SignedDuration, Timestamp};
use kube::ResourceExt;
use uuid::Uuid;

use crate::build::{VOTER_LABEL, mounted_order};

/// Pod label in which the StatefulSet controller names the revision of the template.
const REVISION_LABEL: &str = "controller-revision-hash";
const CONTAINER: &str = "carrel";

/// A pod that is still there so long after its deletion deadline is on a machine that does not answer.
const VANISHED_AFTER: SignedDuration = SignedDuration::from_secs(60);

/// Result of one observation.
#[derive(Clone, Debug)]
pub struct OperatorObservation {
    pub set: Option<SeenSet>,
    /// Pods whose ordinals should run.
    pub pods: BTreeMap<Ordinal, SeenPod>,
    /// Pods whose ordinals should not run and that still exist.
    pub leaving: BTreeMap<Ordinal, SeenPod>,
    pub answers: Answers,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeenSet {
    pub uid: String,
    pub resource_version: String,
    pub generation: i64,
    pub replicas: u32,
    pub pods: i32,
    pub ready_pods: i32,
    /// Revision of the present template; `None` until the StatefulSet controller has processed it.
    pub wanted_revision: Option<String>,
    /// Size of the volumes in the set's template.
    pub volume_size: Option<String>,
    /// Name of the recovery order that its pods must find before they start.
    pub order: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeenPod {
    pub name: String,
    pub uid: String,
    pub address: Option<String>,
    pub revision: Option<String>,
    pub is_terminating: bool,
    /// Deletion deadline of a terminating pod.
    pub due_gone: Option<Timestamp>,
    /// Name of the machine on which it runs.
    pub machine: Option<String>,
    /// The scheduler finds no machine that fits the pod, for these reasons.
    pub unschedulable: Option<BTreeSet<Obstacle>>,
    pub is_running: bool,
    pub is_ready: bool,
    /// Reason why its container does not run and will not start without help.
    pub trouble: Option<String>,
    pub crashes: u32,
    /// Value of its voter label.
    pub is_voter: Option<bool>,
}

/// Reason why a machine cannot run a pod, as the scheduler names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Obstacle {
    /// Another node of the cluster runs there, and `spec.spread` is `Required`.
    OtherNode,
    /// The pod's volume is elsewhere.
    VolumeElsewhere,
    /// The pod's volume claim has no volume yet.
    NoVolume,
    /// Too little free CPU, memory or another resource.
    NoRoom,
    /// The pod's node selector or affinity excludes the machine.
    NotSelected,
    /// The machine has a taint that the pod does not tolerate.
    Tainted,
    /// The machine is cordoned.
    Cordoned,
}

impl Obstacle {
    const ALL: [Self; 7] = [
        Self::OtherNode,
        Self::VolumeElsewhere,
        Self::NoVolume,
        Self::NoRoom,
        Self::NotSelected,
        Self::Tainted,
        Self::Cordoned,
    ];

    /// Returns the words of the scheduler.
    fn marks(self) -> &'static [&'static str] {
        match self {
            Self::OtherNode => {
                &["didn't match pod topology spread constraints", "didn't match pod anti-affinity rules"]
            }
            Self::VolumeElsewhere => &[
                "didn't match PersistentVolume's node affinity",
                "volume node affinity conflict",
                "no available volume zone",
            ],
            Self::NoVolume => {
                &["unbound immediate PersistentVolumeClaims", "didn't find available persistent volumes to bind"]
            }
            Self::NoRoom => &["Insufficient ", "Too many pods"],
            Self::NotSelected => &["didn't match Pod's node affinity"],
            Self::Tainted => &["untolerated taint"],
            Self::Cordoned => &["node(s) were unschedulable"],
        }
    }

    /// Returns the reasons in a message of the scheduler. Their numbers change all the time and are left out.
    #[must_use]
    pub fn all_in(message: &str) -> BTreeSet<Self> {
        Self::ALL.into_iter().filter(|it| it.marks().iter().any(|mark| message.contains(mark))).collect()
    }

    /// Returns the reason as a part of a sentence.
    #[must_use]
    pub fn words(self) -> &'static str {
        match self {
            Self::OtherNode => "another node runs there, and spec.spread is Required",
            Self::VolumeElsewhere => "the volume of the pod is elsewhere",
            Self::NoVolume => "the volume claim of the pod has no volume yet",
            Self::NoRoom => "too little free CPU or memory",
            Self::NotSelected => "excluded by the node selector or affinity",
            Self::Tainted => "a taint",
            Self::Cordoned => "cordoned",
        }
    }
}

impl SeenSet {
    #[must_use]
    pub fn of(set: &StatefulSet) -> Self {
        let spec = set.spec.as_ref();
        let status = set.status.as_ref();
        let generation = set.metadata.generation.unwrap_or(0);
        let is_counted = status.and_then(|status| status.observed_generation) == Some(generation);
        let size = || {
            let claim = spec?.volume_claim_templates.as_ref()?.first()?.spec.as_ref()?;
            Some(claim.resources.as_ref()?.requests.as_ref()?.get("storage")?.0.clone())
        };
        Self {
            uid: set.uid().unwrap_or_default(),
            resource_version: set.resource_version().unwrap_or_default(),
            generation,
            replicas: spec.and_then(|spec| spec.replicas).and_then(|count| u32::try_from(count).ok()).unwrap_or(0),
            pods: status.map_or(0, |status| status.replicas),
            ready_pods: status.and_then(|status| status.ready_replicas).unwrap_or(0),
            wanted_revision: status.filter(|_| is_counted).and_then(|status| status.update_revision.clone()),
            volume_size: size(),
            order: mounted_order(set),
        }
    }
}

impl SeenPod {
    #[must_use]
    pub fn of(pod: &Pod) -> Self {
        let status = pod.status.as_ref();
        let container = container(pod);
        let state = container.and_then(|container| container.state.as_ref());
        let waiting = state.and_then(|state| state.waiting.as_ref());
        let condition = |kind: &str, said: &str| {
            let conditions = status.and_then(|status| status.conditions.as_ref());
            conditions.into_iter().flatten().find(|condition| condition.type_ == kind && condition.status == said)
        };
        Self {
            name: pod.name_any(),
            uid: pod.uid().unwrap_or_default(),
            address: status.and_then(|status| status.pod_ip.clone()).filter(|ip| !ip.is_empty()),
            revision: pod.labels().get(REVISION_LABEL).cloned(),
            is_terminating: pod.metadata.deletion_timestamp.is_some(),
            due_gone: pod.metadata.deletion_timestamp.as_ref().map(|time| time.0),
            machine: pod.spec.as_ref().and_then(|spec| spec.node_name.clone()),
            unschedulable: condition("PodScheduled", "False")
                .map(|condition| Obstacle::all_in(condition.message.as_deref().unwrap_or_default())),
            is_running: state.is_some_and(|state| state.running.is_some()),
            is_ready: condition("Ready", "True").is_some(),
            trouble: waiting.and_then(|waiting| waiting.reason.clone()).filter(|reason| is_trouble(reason)),
            crashes: container.map_or(0, |container| u32::try_from(container.restart_count).unwrap_or(0)),
            is_voter: pod.labels().get(VOTER_LABEL).map(|value| value == "true"),
        }
    }
}

impl SeenPod {
    /// Returns whether the pod was deleted long ago and its machine has not confirmed it. It may still run.
    #[must_use]
    pub fn is_vanished(&self, now: Timestamp) -> bool {
        self.due_gone.is_some_and(|due| now.duration_since(due) > VANISHED_AFTER)
    }
}

fn container(pod: &Pod) -> Option<&ContainerStatus> {
    let statuses = pod.status.as_ref()?.container_statuses.as_ref()?;
    statuses.iter().find(|status| status.name == CONTAINER)
}

/// Returns whether a waiting reason means trouble, and not just a pod that is starting.
fn is_trouble(reason: &str) -> bool {
    matches!(
        reason,
        "ErrImagePull"
            | "ImagePullBackOff"
            | "InvalidImageName"
            | "ErrImageNeverPull"
            | "CrashLoopBackOff"
            | "CreateContainerConfigError"
            | "CreateContainerError"
            | "RunContainerError"
    )
}

/// Returns the ordinal in a pod's name, or `None` if the pod does not belong to the set.
#[must_use]
pub fn ordinal(set: &str, pod: &str) -> Option<Ordinal> {
    let digits = pod.strip_prefix(set)?.strip_prefix('-')?;
    // A StatefulSet never names a pod `r-007`.
    let number: u32 = digits.parse().ok()?;
    (number.to_string() == digits).then_some(Ordinal(number))
}

/// Returns the uid as a number. A text that is no UUID gives a hash that is equal for equal texts.
#[must_use]
pub fn pod_id(uid: &str) -> PodId {
    let parsed = Uuid::parse_str(uid).map(|uuid| uuid.as_u128());
    PodId(parsed.unwrap_or_else(|_| {
        uid.bytes().fold(0u128, |sum, byte| sum.wrapping_mul(257).wrapping_add(u128::from(byte) + 1))
    }))
}

impl OperatorObservation {
    /// Returns the input of the planner. It has every ordinal that should run; nodes that did not answer are unknown.
    #[must_use]
    pub fn observed(&self, founding: Founding) -> ClusterObservation {
        let running = self.set.as_ref().map_or(RunningOrdinals { count: 0, generation: 0 }, |set| RunningOrdinals {
            count: set.replicas,
            generation: u64::try_from(set.generation).unwrap_or(0),
        });
        let mut nodes = self.answers.nodes();
        for at in 0..running.count {
            nodes.entry(Ordinal(at)).or_insert(carrel_membership::NodeReport::Unknown);
        }
        ClusterObservation { founding, running, nodes, view: self.answers.view() }
    }

    /// Returns what the volumes of the answering nodes hold, for a recovery.
    #[must_use]
    pub fn survey(&self) -> Survey {
        self.answers.survey(self.set.as_ref().map_or(0, |set| set.replicas))
    }

    /// Returns all existing pods, whether or not they should run.
    #[must_use]
    pub fn remaining(&self, now: Timestamp) -> RemainingPods {
        let all = || self.pods.iter().chain(&self.leaving);
        let vanished = all().filter(|(_, pod)| pod.is_vanished(now)).map(|(at, _)| *at).collect();
        RemainingPods { pods: all().map(|(at, _)| *at).collect(), vanished }
    }

    /// Returns the input of the rolling restart, or `None` until the StatefulSet controller has processed the template.
    #[must_use]
    pub fn fleet(&self, away: BTreeSet<Ordinal>, at_once: u32) -> Option<Fleet> {
        let wanted = self.set.as_ref()?.wanted_revision.as_ref()?;
        let pods = self.pods.iter().filter(|(_, pod)| !pod.is_terminating).map(|(at, pod)| {
            let is_outdated = pod.revision.as_ref() != Some(wanted);
            (*at, FleetPod { id: pod_id(&pod.uid), is_outdated, is_running: pod.is_running })
        });
        Some(Fleet { pods: pods.collect(), away, at_once })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_ordinal_is_what_a_stateful_set_would_write() {
        assert_eq!(ordinal("r", "r-10"), Some(Ordinal(10)));
        assert_eq!(ordinal("r-1", "r-1-2"), Some(Ordinal(2)));
        for stranger in ["r", "r-", "r-007", "r-a", "s-1", "r-1-2", "r-99999999999"] {
            assert_eq!(ordinal("r", stranger), None, "{stranger}");
        }
    }

    #[test]
    fn the_scheduler_is_understood() {
        let message = "0/3 nodes are available: 1 Insufficient memory, 2 node(s) didn't match pod topology spread \
             constraints. preemption: 0/3 nodes are available: 3 No preemption victims found for incoming pod.";
        assert_eq!(Obstacle::all_in(message), [Obstacle::OtherNode, Obstacle::NoRoom].into());
        let message = "0/2 nodes are available: 2 node(s) didn't match PersistentVolume's node affinity.";
        assert_eq!(Obstacle::all_in(message), [Obstacle::VolumeElsewhere].into());
        assert_eq!(Obstacle::all_in("something new"), BTreeSet::new());
    }

    #[test]
    fn pod_ids_differ_as_their_uids_do() {
        assert_eq!(pod_id("0a1b2c3d-0000-4000-8000-000000000001"), pod_id("0a1b2c3d-0000-4000-8000-000000000001"));
        assert_ne!(pod_id("u1"), pod_id("u2"));
        assert_ne!(pod_id("a"), pod_id("aa"));
    }
}
