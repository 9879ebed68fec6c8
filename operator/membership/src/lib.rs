//! Safe changes of a cluster's members, without loss of confirmed writes.
//!
//! [`plan`] compares one observation with the wanted state. It returns the next safe step, or the reason why there is
//! none. It has no clock, no memory and no IO. The caller performs the step and observes again before it asks for the
//! next. A crash at any moment therefore loses nothing, and a repeated step does no harm.
//!
//! The planner keeps five rules, and the tests check them:
//!
//! 1. A cluster is founded once. A node that does not answer may hold one, so nothing is founded until all have
//!    answered.
//! 2. A node id belongs to the contents of one volume. A wiped volume gets a new id; the old one is never reused.
//! 3. A voter set changes in one joint change, on the membership that was looked at, from one odd size to another.
//! 4. No change leaves fewer healthy voters than a majority, before or after it (guard G1), or spends the last failure
//!    the cluster could bear (guard G2).
//! 5. What is unknown is left alone. Silence is not loss: a voter is replaced once its address answers from another
//!    volume.
//!
//! Recovery after the loss of a majority is separate and never begins without a person's approval: [`propose`],
//! [`carry_out`].

mod desired;
mod forecast;
mod guards;
mod identity;
mod machines;
mod observed;
mod plan;
mod recovery;
mod rolling_restart;
mod member_health;
mod step;
mod wording;

pub use desired::{InvalidReplicas, Replicas, WantedState};
pub use forecast::{End, Forecast, ForecastStep, foresee};
pub use guards::{Guard, GuardRefusal, Quorum, VoterSet};
pub use identity::{Cluster, ClusterId, Incarnation, LogId, NodeId, Ordinal};
pub use machines::next_for_machines;
pub use member_health::MemberHealth;
pub use observed::{
    ClusterObservation, Founding, LeaderView, MemberProgress, Membership, NodeReport, RunningOrdinals, View, Voters,
};
pub use observed::{PROMOTE_LAG_ENTRIES, RECENT_ACK_MS};
pub use plan::{Plan, plan};
pub use recovery::{
    NoProposalReason, Order, Proposal, RecoveryPending, RecoveryPlan, RecoverySource, RecoveryStep, RemainingPods,
};
pub use recovery::{Stage, Survey, SurvivingVolume, carry_out, left_behind, propose};
pub use rolling_restart::{Fleet, Pod, PodId, RestartReason, RollPending, RollingRestart, roll};
pub use step::{Pending, Problem, Step, StepReason};
