//! The planner: it chooses the first step that is both needed and safe.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use crate::desired::{Replicas, WantedState};
use crate::guards::{Quorum, VoterSet, permit_change};
use crate::identity::{Cluster, ClusterId, NodeId, Ordinal};
use crate::member_health::{MemberHealth, answers, lost};
use crate::observed::{ClusterObservation, Founding, LeaderView, Membership, NodeReport, View, Voters};
use crate::step::{Pending, Problem, Step, StepReason};

/// The next safe step, or the reason why there is none.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Plan {
    /// The cluster is as wanted and healthy.
    Settled,
    Next {
        step: Step,
        because: StepReason,
    },
    /// An event must happen first, without a step of the operator.
    Waiting(Pending),
    /// The cluster needs help from outside.
    Stuck(Problem),
}

/// Plans from one observation. It uses no clock and no memory; the same arguments give the same plan.
pub fn plan(observed: &ClusterObservation, desired: &WantedState) -> Plan {
    plan_for(observed, &Goal { replicas: desired.replicas, nodes: desired.replicas.count() })
}

/// The wanted voters and members.
pub(crate) struct Goal {
    pub replicas: Replicas,
    /// Number of members. Those beyond `replicas` stay learners.
    pub nodes: u32,
}

pub(crate) fn plan_for(observed: &ClusterObservation, desired: &Goal) -> Plan {
    if let Some(problem) = stranger(observed) {
        return Plan::Stuck(problem);
    }
    if let Some(plan) = run_more(observed, desired) {
        return plan;
    }
    match &observed.view {
        View::Unknown => unseen(observed, desired),
        View::Remembered(membership) => leaderless(observed, membership),
        View::Leader(leader) => led(observed, desired, leader),
    }
}

/// Finds volumes of another cluster, of another lineage, or under the wrong address. Any step could then harm one of
/// the clusters.
fn stranger(observed: &ClusterObservation) -> Option<Problem> {
    let membership = observed.view.membership();
    let expected = match observed.founding {
        Founding::Claimed { cluster, .. } | Founding::Done { cluster } => Some(cluster),
        Founding::Never => None,
    };
    let joined = || {
        observed.nodes.iter().filter_map(|(at, node)| match node {
            NodeReport::Joined { cluster, node_id, .. } | NodeReport::Outdated { cluster, node_id, .. } => {
                Some((*at, *cluster, *node_id))
            }
            NodeReport::Unknown | NodeReport::Pristine { .. } => None,
        })
    };
    let seen =
        membership.map(|membership| membership.cluster).or_else(|| joined().next().map(|(_, cluster, _)| cluster))?;
    let expected = Cluster { id: expected.unwrap_or(seen.id), lineage: seen.lineage };
    for (ordinal, found, node_id) in joined() {
        if found.id != expected.id {
            return Some(Problem::ForeignVolume { ordinal, found, expected: expected.id });
        }
        if found.lineage != expected.lineage {
            return Some(Problem::OtherLineage { ordinal, found, expected: expected.lineage });
        }
        let belongs = membership.and_then(|membership| membership.ordinals.get(&node_id));
        if let Some(belongs) = belongs.copied().filter(|belongs| *belongs != ordinal) {
            return Some(Problem::Misplaced { node_id, found: ordinal, belongs });
        }
    }
    None
}

/// Starts every wanted node and every member. This needs no quorum, because it may be what restores the quorum.
fn run_more(observed: &ClusterObservation, desired: &Goal) -> Option<Plan> {
    let wanted = to_run(observed, desired);
    let running = observed.running.count;
    (running < wanted).then(|| {
        let step = Step::Run { count: wanted, generation: observed.running.generation };
        next(step, StepReason::TooFewRun { running, wanted })
    })
}

fn to_run(observed: &ClusterObservation, desired: &Goal) -> u32 {
    desired.nodes.max(observed.view.membership().map_or(0, Membership::span))
}

/// Plans when no node knows the members. Either there is no cluster yet, or the nodes that know it are silent.
fn unseen(observed: &ClusterObservation, desired: &Goal) -> Plan {
    let silent = silent(observed);
    if let Some(plan) = take_up_founding(observed) {
        return plan;
    }
    let joined = |node: &NodeReport| matches!(node, NodeReport::Joined { .. } | NodeReport::Outdated { .. });
    let joined: BTreeSet<Ordinal> = observed.nodes.iter().filter(|(_, node)| joined(node)).map(|(at, _)| *at).collect();
    if !joined.is_empty() {
        return if silent.is_empty() {
            Plan::Stuck(Problem::MembershipLost { joined })
        } else {
            Plan::Waiting(Pending::MembersUnknown { silent })
        };
    }
    match observed.founding {
        Founding::Done { cluster } if silent.is_empty() => Plan::Stuck(Problem::EveryVolumeLost { cluster }),
        Founding::Done { .. } => Plan::Waiting(Pending::MembersUnknown { silent }),
        // A single voter serves clients as soon as it is founded. More voters need a change that comes after the
        // record.
        Founding::Claimed { cluster, wanted_voters: Replicas::One, .. } if silent.is_empty() => {
            Plan::Stuck(Problem::SeedLost { cluster })
        }
        Founding::Claimed { wanted_voters: Replicas::One, .. } => Plan::Waiting(Pending::MayHoldCluster { silent }),
        Founding::Claimed { seed, .. } => claim(observed, desired, silent, StepReason::SeedLost { seed }),
        Founding::Never => {
            claim(observed, desired, silent, StepReason::NoClusterAnywhere { asked: observed.nodes.len() })
        }
    }
}

/// Continues a founding. The volume that may found the cluster is present and has not finished: it is new, or it
/// stopped half way. A repeated request continues where it stopped.
fn take_up_founding(observed: &ClusterObservation) -> Option<Plan> {
    let Founding::Claimed { cluster, seed, wanted_voters } = observed.founding else { return None };
    let begins = |node: &NodeReport| match *node {
        NodeReport::Unknown | NodeReport::Outdated { .. } => false,
        NodeReport::Pristine { incarnation } => incarnation == seed,
        NodeReport::Joined { incarnation, cluster: found, .. } => incarnation == seed && found.id == cluster,
    };
    let (ordinal, _) = observed.nodes.iter().find(|(_, node)| begins(node))?;
    Some(next(Step::Initialize { ordinal: *ordinal, seed, cluster, wanted_voters }, StepReason::FoundingClaimed))
}

/// Begins a founding. This is safe only if every node reports that it was never part of a cluster, because then no
/// write was ever confirmed.
fn claim(observed: &ClusterObservation, desired: &Goal, silent: BTreeSet<Ordinal>, because: StepReason) -> Plan {
    let first = Ordinal(0);
    match observed.nodes.get(&first) {
        Some(NodeReport::Pristine { incarnation }) if silent.is_empty() => next(
            Step::ClaimFounding {
                ordinal: first,
                seed: *incarnation,
                wanted_voters: desired.replicas,
                expected: observed.founding,
            },
            because,
        ),
        _ => Plan::Waiting(Pending::MayHoldCluster { silent }),
    }
}

/// Plans when there are members but no leader. They elect one without help if a majority is present.
fn leaderless(observed: &ClusterObservation, membership: &Membership) -> Plan {
    let answering = answering(observed, membership);
    let quorum = Quorum::weakest(&membership.voters, &answering);
    if quorum.holds() { Plan::Waiting(Pending::NoLeader { quorum }) } else { quorum_lost(observed, membership, quorum) }
}

fn led(observed: &ClusterObservation, desired: &Goal, leader: &LeaderView) -> Plan {
    let roll = MemberHealth::new(leader, &observed.nodes);
    let membership = &leader.membership;

    let heard = Quorum::weakest(&membership.voters, &roll.heard());
    if !heard.holds() {
        let answering = Quorum::weakest(&membership.voters, &answering(observed, membership));
        return if answering.holds() {
            Plan::Waiting(Pending::LeaderUnconfirmed { leader: leader.leader, quorum: heard })
        } else {
            quorum_lost(observed, membership, answering)
        };
    }
    if !leader.committed {
        return Plan::Waiting(Pending::ChangeInFlight { membership: membership.log_id });
    }
    if let Some(plan) = record_founded(observed, leader) {
        return plan;
    }
    match &membership.voters {
        Voters::Joint { outgoing, incoming } => finish_change(&roll, outgoing, incoming),
        Voters::Uniform(voters) => uniform(observed, desired, &roll, voters),
    }
}

/// Records the cluster before any other change, whether the operator founded it or found it. Clients may be served only
/// after that.
fn record_founded(observed: &ClusterObservation, leader: &LeaderView) -> Option<Plan> {
    let cluster: ClusterId = leader.membership.cluster.id;
    let recorded = matches!(observed.founding, Founding::Done { .. });
    (!recorded).then(|| next(Step::RecordFounded { cluster }, StepReason::FirstLed { leader: leader.leader }))
}

/// Finishes a joint change in its original direction. The incoming set was checked when the change began. The present
/// wishes are considered afterwards.
fn finish_change(roll: &MemberHealth<'_>, outgoing: &BTreeSet<NodeId>, incoming: &BTreeSet<NodeId>) -> Plan {
    let odd = VoterSet::odd(incoming.clone()).or_else(|| VoterSet::odd(outgoing.clone()));
    let (outgoing, incoming) = (outgoing.clone(), incoming.clone());
    match odd {
        Some(target) => change_voters(roll, target, StepReason::ChangeLeftBehind { outgoing, incoming })
            .unwrap_or_else(Plan::Waiting),
        None => Plan::Stuck(Problem::EvenVoters { outgoing, incoming }),
    }
}

/// Plans the usual case in this order: voters, members, running nodes.
fn uniform(observed: &ClusterObservation, desired: &Goal, roll: &MemberHealth<'_>, voters: &BTreeSet<NodeId>) -> Plan {
    let mut obstacle = None;
    for target in targets(desired, roll, voters) {
        let because = why(roll, voters, &target);
        match change_voters(roll, target, because) {
            Ok(plan) => return plan,
            // A change that is denied now may be allowed after one of the steps below.
            Err(pending) => obstacle = obstacle.or(Some(pending)),
        }
    }
    None.or_else(|| remove_learner(desired, roll))
        .or_else(|| renew_volume(observed, desired, roll))
        .or_else(|| add_learner(observed, desired, roll))
        .or_else(|| admit(observed, desired))
        .or_else(|| run_fewer(observed, desired))
        .or_else(|| obstacle.map(Plan::Waiting))
        .or_else(|| unwell(observed, desired, roll, voters))
        .unwrap_or(Plan::Settled)
}

/// Returns the voter sets to try, best first: all wanted voters, then the present ones with lost voters replaced.
fn targets(desired: &Goal, roll: &MemberHealth<'_>, voters: &BTreeSet<NodeId>) -> Vec<VoterSet> {
    let ordinals = &roll.leader.membership.ordinals;
    let healthy = roll.healthy();
    let successor = |at: Ordinal| {
        let learners = roll.leader.membership.learners().filter(|(_, ordinal)| *ordinal == at);
        learners.map(|(id, _)| id).find(|id| healthy.contains(id) && roll.answers(*id))
    };
    let present = |at: Ordinal| {
        voters.iter().copied().filter(|id| ordinals.get(id) == Some(&at)).max_by_key(|id| !roll.lost(*id))
    };
    // If a learner answers from this address, it has the volume, and the earlier voter there has lost its own.
    let voter_at = |at: Ordinal| successor(at).or_else(|| present(at));

    let whole: Option<BTreeSet<NodeId>> = (0..desired.replicas.count()).map(|at| voter_at(Ordinal(at))).collect();
    let replaced = voters.iter().map(|id| ordinals.get(id).and_then(|at| successor(*at)).unwrap_or(*id)).collect();
    [whole, Some(replaced)].into_iter().flatten().filter(|set| set != voters).filter_map(VoterSet::odd).collect()
}

fn why(roll: &MemberHealth<'_>, voters: &BTreeSet<NodeId>, target: &VoterSet) -> StepReason {
    let (from, to) = (voters.len(), target.ids().len());
    let lost: BTreeSet<NodeId> = voters.difference(target.ids()).copied().filter(|id| roll.lost(*id)).collect();
    if to > from {
        StepReason::Grow { from, to }
    } else if to == from && !lost.is_empty() {
        StepReason::Replace { lost }
    } else {
        StepReason::Shrink { from, to }
    }
}

/// Changes the voters in one joint change. Leadership first moves to a voter that stays, if there is one.
fn change_voters(roll: &MemberHealth<'_>, target: VoterSet, because: StepReason) -> Result<Plan, Pending> {
    let LeaderView { leader, membership, .. } = roll.leader;
    let (heard, healthy, present) = (roll.heard(), roll.healthy(), roll.present());
    if let Err(denied) = permit_change(&membership.voters, &target, &heard, &healthy, &present) {
        return Err(Pending::Denied { voters: target, denied });
    }
    if target.ids().contains(leader) {
        return Ok(next(Step::ChangeVoters { voters: target, expected: membership.log_id }, because));
    }
    // The successor votes before and after the change. It is the one that is most caught up, or of equals the one with
    // the lowest ordinal.
    let successor = target
        .ids()
        .intersection(&present)
        .filter(|id| membership.voters.contains(**id))
        .min_by_key(|id| (roll.entries_behind(**id), membership.ordinals.get(id)));
    Ok(match successor {
        Some(to) => {
            next(Step::TransferLeadership { to: *to }, StepReason::LeaderLeaves { leader: *leader, voters: target })
        }
        // The leader stays until the change is committed, without a vote of its own, and then hands over to a voter.
        None => next(Step::ChangeVoters { voters: target, expected: membership.log_id }, because),
    })
}

fn remove_learner(desired: &Goal, roll: &MemberHealth<'_>) -> Option<Plan> {
    let replicas = desired.nodes;
    roll.leader.membership.learners().find_map(|(node_id, ordinal)| {
        let because = if ordinal.0 >= replicas {
            StepReason::BeyondReplicas { ordinal, replicas }
        } else if roll.lost(node_id) {
            StepReason::LearnerLost { ordinal }
        } else {
            return None;
        };
        Some(next(Step::RemoveNode { node_id }, because))
    })
}

/// Replaces a volume whose data is not needed. Its id was removed for good, or it is out of date while the other voters
/// are a majority.
fn renew_volume(observed: &ClusterObservation, desired: &Goal, roll: &MemberHealth<'_>) -> Option<Plan> {
    wanted_nodes(observed, desired).find_map(|(ordinal, node)| match *node {
        NodeReport::Joined { incarnation, node_id, .. } if roll.leader.removed.contains(&node_id) => {
            Some(next(Step::SetVolumeAside { ordinal, incarnation }, StepReason::IdRemoved { node_id }))
        }
        NodeReport::Outdated { incarnation, node_id, .. } => {
            Some(next(Step::SetVolumeAside { ordinal, incarnation }, StepReason::VolumeOutdated { node_id }))
        }
        NodeReport::Unknown | NodeReport::Pristine { .. } | NodeReport::Joined { .. } => None,
    })
}

fn add_learner(observed: &ClusterObservation, desired: &Goal, roll: &MemberHealth<'_>) -> Option<Plan> {
    let membership = &roll.leader.membership;
    wanted_nodes(observed, desired).find_map(|(ordinal, node)| match *node {
        NodeReport::Joined { node_id, .. } if !membership.ordinals.contains_key(&node_id) => {
            let step = Step::AddLearner { node_id, expected: membership.log_id };
            Some(next(step, StepReason::JoinedNotMember { ordinal }))
        }
        NodeReport::Unknown | NodeReport::Pristine { .. } | NodeReport::Joined { .. } | NodeReport::Outdated { .. } => {
            None
        }
    })
}

fn admit(observed: &ClusterObservation, desired: &Goal) -> Option<Plan> {
    wanted_nodes(observed, desired).find_map(|(ordinal, node)| match *node {
        NodeReport::Pristine { incarnation } => {
            Some(next(Step::Admit { ordinal, incarnation }, StepReason::WaitsToJoin { ordinal }))
        }
        NodeReport::Unknown | NodeReport::Joined { .. } | NodeReport::Outdated { .. } => None,
    })
}

/// Stops surplus nodes. This comes last, so that no member is stopped.
fn run_fewer(observed: &ClusterObservation, desired: &Goal) -> Option<Plan> {
    let wanted = to_run(observed, desired);
    let running = observed.running.count;
    (running > wanted).then(|| {
        let step = Step::Run { count: wanted, generation: observed.running.generation };
        next(step, StepReason::TooManyRun { running, wanted })
    })
}

/// Reports nodes that are not healthy, if there is no step to take.
fn unwell(
    observed: &ClusterObservation,
    desired: &Goal,
    roll: &MemberHealth<'_>,
    voters: &BTreeSet<NodeId>,
) -> Option<Plan> {
    let LeaderView { membership, formed, .. } = roll.leader;
    let (heard, healthy) = (roll.heard(), roll.healthy());
    let silent = silent(observed);
    if !silent.is_empty() {
        return Some(Plan::Waiting(Pending::Silent { ordinals: silent, quorum: Quorum::of(voters, &healthy) }));
    }
    // Learners come first, because a change waits for them.
    let voting = membership.ordinals.iter().map(|(id, at)| (*id, *at)).filter(|(id, _)| voters.contains(id));
    if let Some((node_id, ordinal)) = membership.learners().chain(voting).find(|(id, _)| !healthy.contains(id)) {
        let entries_behind = roll.entries_behind(node_id);
        return Some(Plan::Waiting(match heard.contains(&node_id) {
            true => Pending::CatchingUp { node_id, ordinal, entries_behind },
            false => Pending::Unheard { node_id, ordinal },
        }));
    }
    let as_wanted = voters.len() == desired.replicas.count() as usize;
    (as_wanted && !formed).then_some(Plan::Waiting(Pending::NotFormed { voters: voters.len() }))
}

fn quorum_lost(observed: &ClusterObservation, membership: &Membership, quorum: Quorum) -> Plan {
    let voters: BTreeMap<NodeId, Ordinal> = membership
        .ordinals
        .iter()
        .map(|(id, at)| (*id, *at))
        .filter(|(id, _)| membership.voters.contains(*id))
        .collect();
    let where_voters = |keep: &dyn Fn(NodeId) -> bool| -> BTreeSet<Ordinal> {
        voters.iter().filter(|(id, _)| keep(**id)).map(|(_, at)| *at).collect()
    };
    let is_lost = |id| lost(id, membership, &observed.nodes);
    Plan::Stuck(Problem::QuorumLost {
        quorum,
        silent: where_voters(&|id| !is_lost(id) && !answers(id, membership, &observed.nodes)),
        lost: where_voters(&is_lost),
    })
}

fn answering(observed: &ClusterObservation, membership: &Membership) -> BTreeSet<NodeId> {
    membership.ordinals.keys().copied().filter(|id| answers(*id, membership, &observed.nodes)).collect()
}

/// Returns the ordinals that should run but do not answer.
fn silent(observed: &ClusterObservation) -> BTreeSet<Ordinal> {
    let meant = (0..observed.running.count).map(Ordinal);
    let speaks = |at: &Ordinal| !matches!(observed.nodes.get(at), None | Some(NodeReport::Unknown));
    meant.chain(observed.nodes.keys().copied()).filter(|at| !speaks(at)).collect()
}

fn wanted_nodes<'a>(
    observed: &'a ClusterObservation,
    desired: &Goal,
) -> impl Iterator<Item = (Ordinal, &'a NodeReport)> {
    let count = desired.nodes;
    observed.nodes.iter().map(|(at, node)| (*at, node)).filter(move |(at, _)| at.0 < count)
}

fn next(step: Step, because: StepReason) -> Plan {
    Plan::Next { step, because }
}

impl View {
    fn membership(&self) -> Option<&Membership> {
        match self {
            View::Unknown => None,
            View::Remembered(membership) => Some(membership),
            View::Leader(leader) => Some(&leader.membership),
        }
    }
}

impl fmt::Display for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Plan::Settled => f.write_str("settled"),
            Plan::Next { step, because } => write!(f, "{step}, because {because}"),
            Plan::Waiting(pending) => write!(f, "waiting: {pending}"),
            Plan::Stuck(problem) => write!(f, "stuck: {problem}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::identity::Incarnation;
    use crate::observed::RunningOrdinals;

    /// The record names one volume and one cluster; both must match.
    #[test]
    fn nothing_is_founded_on_another_volume_or_for_another_cluster() {
        let (cluster, seed, wanted_voters) = (ClusterId(7), Incarnation(1), Replicas::One);
        let founds = |incarnation: Incarnation, id: ClusterId| {
            let node = NodeReport::Joined { incarnation, cluster: Cluster { id, lineage: 0 }, node_id: NodeId(1) };
            let observed = ClusterObservation {
                founding: Founding::Claimed { cluster, seed, wanted_voters },
                running: RunningOrdinals { count: 1, generation: 1 },
                nodes: BTreeMap::from([(Ordinal(0), node)]),
                view: View::Unknown,
            };
            matches!(
                plan(&observed, &WantedState { replicas: wanted_voters }),
                Plan::Next { step: Step::Initialize { .. }, .. }
            )
        };
        assert!(founds(seed, cluster));
        assert!(!founds(Incarnation(2), cluster));
        assert!(!founds(seed, ClusterId(8)));
    }
}
