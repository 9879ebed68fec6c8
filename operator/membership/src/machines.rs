//! The planner for machines that people add and remove. Their ordinals have gaps, and their number may be even.
//!
//! The planner wants the ordinals from 0 without gaps. So it sees each machine under its rank: first those that should
//! vote, then a spare one, then those that leave.

use std::collections::BTreeMap;

use crate::desired::Replicas;
use crate::identity::Ordinal;
use crate::observed::{ClusterObservation, Founding, LeaderView, NodeReport, RunningOrdinals, View};
use crate::plan::{Goal, Plan, plan_for};
use crate::step::Step;

/// Returns the next safe step towards a cluster of the `wanted` machines, or `None` if there is none now. If their
/// number is even, the last one keeps a copy and does not vote.
pub fn next_for_machines(
    wanted: &[Ordinal],
    nodes: &BTreeMap<Ordinal, NodeReport>,
    mut leader: LeaderView,
) -> Option<Step> {
    let count = u32::try_from(wanted.len()).ok()?;
    let replicas = Replicas::try_from(count.checked_sub(1)? | 1).ok()?;
    let mut ranked = wanted.to_vec();
    for ordinal in leader.membership.ordinals.values_mut() {
        if !ranked.contains(ordinal) {
            ranked.push(*ordinal);
        }
        *ordinal = Ordinal(ranked.iter().position(|other| other == ordinal)? as u32);
    }
    let reports = ranked.iter().map(|ordinal| nodes.get(ordinal).copied().unwrap_or(NodeReport::Unknown));
    let observed = ClusterObservation {
        founding: Founding::Done { cluster: leader.membership.cluster.id },
        running: RunningOrdinals { count: ranked.len() as u32, generation: 0 },
        nodes: (0..).map(Ordinal).zip(reports).collect(),
        view: View::Leader(leader),
    };
    let Plan::Next { mut step, .. } = plan_for(&observed, &Goal { replicas, nodes: count }) else { return None };
    if let Step::Admit { ordinal, .. } | Step::SetVolumeAside { ordinal, .. } = &mut step {
        *ordinal = ranked[ordinal.0 as usize];
    }
    Some(step)
}
