//! Administration of the cluster: node ids, voters, leadership. Only the leader carries out these operations; other
//! nodes answer with its id. Each can be repeated without harm after an unknown outcome.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::time::Duration;

use carrel_domain::time::Timestamp;
use carrel_domain::upgrade::RulesVersion;
use futures_util::future::join_all;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ChangeMembershipError, ClientWriteError, PreconditionFailed, RaftError};
use openraft::raft::ClientWriteResponse;
use openraft::type_config::TypeConfigExt;
use openraft::{ChangeMembers, Instant, Precondition, RaftMetrics};
use openraft_rt::AsyncRuntime;
use thiserror::Error;
use uuid::Uuid;

use crate::cluster_health;
use crate::cluster_record::{ClusterRefusal, ClusterReply, NodeAllocation};
use crate::disk_check::DiskProblem;
use crate::leader_clock::median;
use crate::leadership::peer;
use crate::log_request::{ClusterRequest, LogRequest};
use crate::machines::{MachineChange, Machines};
use crate::node::{Identity, RaftNode};
use crate::peers::{LocalStatus, Peer, Transport};
use crate::platform::Platform;
use crate::proposer::{ProposalOutcome, Sender};
use crate::replica::{LeaderFigures, PeerFigures};
use crate::running_node::RunningNode;
use crate::snapshot_policy::{write_snapshot, write_until};
use crate::snapshots::{StateHash, StoredSnapshot};
use crate::types::{CommittedLeaderId, RaftLogId, RaftMember, RaftNodeId, Response, Types};

/// Longest time for a change of the membership. It writes two entries to a majority's disks.
const CHANGE_LIMIT: Duration = Duration::from_secs(10);

/// Longest time for a transfer of leadership. After the lease and an election timeout another node leads in any case.
const TRANSFER_LIMIT: Duration = Duration::from_secs(2);

/// Pause before each check whether other voters still answer. A transfer that succeeds takes less time than this.
const DESERTED_LOOK_EVERY: Duration = Duration::from_millis(50);

/// Longest time for the log to reach a time that is a little ahead. While a leader works, the log is accurate to the
/// second.
const MOMENT_LIMIT: Duration = Duration::from_secs(15);

/// Longest time for a member to report its status.
const STATUS_LIMIT: Duration = Duration::from_millis(300);

/// Reason why the cluster was not changed, or not certainly.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum AdminError {
    #[error("this node has not joined a cluster")]
    NotJoined,
    #[error("this node does not lead")]
    NotLeader { leader: Option<RaftNodeId> },
    #[error("the membership has changed since it was last read; read it again and repeat the change")]
    MembershipChanged { current: Option<LogPosition> },
    #[error("another change of the membership is under way")]
    ChangeUnderWay,
    #[error("only {healthy} of the {voters} {whose} voters answer, but {needed} must; this would lose the quorum")]
    WouldLoseQuorum { whose: AffectedVoters, healthy: usize, voters: usize, needed: usize },
    #[error("a cluster has at least one voter")]
    NoVoters,
    #[error("node {0} is not a member")]
    NotAMember(RaftNodeId),
    #[error(
        "node {id} is a voter; take its vote first: {healthy} of {voters} voters answer, and without it {needed} of the \
         other {} would have to",
        voters - 1
    )]
    IsVoter { id: RaftNodeId, healthy: usize, voters: usize, needed: usize },
    #[error("no other voter answers that could take over")]
    NoSuccessor,
    #[error("the new leader has not appeared in time")]
    NotTakenOver,
    #[error("the snapshot was not written in time")]
    SnapshotNotWritten,
    #[error("this node has applied later entries already: name a later time")]
    MomentPassed,
    #[error("the log has not reached this time: there is no leader, or this node does not receive its entries")]
    MomentNotReached,
    #[error("this node has not applied any entry yet, so there is nothing to write")]
    NothingApplied,
    #[error("no majority can be reached, so this node's data may be out of date")]
    NoQuorum,
    #[error(transparent)]
    Refused(#[from] ClusterRefusal),
    /// The caller reads the status, and repeats the request if needed.
    #[error("the outcome is not known")]
    Unknown,
    #[error("replication has stopped: {0}")]
    Stopped(String),
}

/// Voter set that would lose its majority.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AffectedVoters {
    Present,
    Wanted,
}

impl std::fmt::Display for AffectedVoters {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Present => "current",
            Self::Wanted => "new",
        })
    }
}

/// Position in the log. The term distinguishes it from an entry that another leader put at the same index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LogPosition {
    pub term: u64,
    pub index: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NewLeader {
    pub leader: RaftNodeId,
    pub term: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberRole {
    Leader,
    Follower,
    Learner,
}

/// Status of the cluster, as one node knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterStatus {
    pub identity: Identity,
    /// `None` also on a removed node, which has no leader.
    pub leader: Option<RaftNodeId>,
    pub term: u64,
    /// `None` before this node is part of a cluster.
    pub vote: Option<OwnVote>,
    /// Time since a majority last confirmed this node as leader, if it leads.
    pub since_quorum_ack: Option<Duration>,
    /// True if this node was removed for good.
    pub is_removed: bool,
    /// Members, in order of their ids.
    pub members: Vec<MemberStatus>,
    /// `None` before the cluster is founded.
    pub membership_position: Option<LogPosition>,
    pub is_membership_committed: bool,
    /// Sets of voters: one, or two while a joint change is not finished, the outgoing one first.
    pub voter_sets: Vec<BTreeSet<RaftNodeId>>,
    /// Ids of nodes that were removed for good.
    pub removed: BTreeSet<RaftNodeId>,
    pub is_formed: bool,
    /// The end of this node's log, committed or not.
    pub last: Option<LogPosition>,
    /// Log time of the last entry that this node has applied.
    pub applied_at: Option<Timestamp>,
    /// Problem that keeps this node from taking part, if there is one.
    pub disk_problem: Option<DiskProblem>,
    pub rules: Rules,
}

/// Versions of the rules, see [`carrel_domain::upgrade`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Rules {
    /// Version that the library follows, as far as this node has applied the log.
    pub followed: RulesVersion,
    /// Newest version that this node can follow.
    pub newest: RulesVersion,
}

/// Last vote of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OwnVote {
    pub term: u64,
    pub node_id: RaftNodeId,
    /// True if a majority gave the same vote: that node leads in this term.
    pub committed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberStatus {
    pub id: RaftNodeId,
    pub ordinal: u32,
    pub role: MemberRole,
    /// Status that the member reported, if it answered.
    pub says: Option<LocalStatus>,
    /// Highest index that the member is known to have on disk, if this node leads.
    pub matched_index: Option<u64>,
    /// Time since the member last answered the leader, if this node leads.
    pub since_ack: Option<Duration>,
}

impl ClusterStatus {
    /// Newest version of the rules that every member can follow. `None` if a member did not answer, or was not asked.
    #[must_use]
    pub fn newest_rules_of_all(&self) -> Option<RulesVersion> {
        let known = |member: &MemberStatus| member.says.map(|says| RulesVersion::known_at(says.level));
        self.members.iter().map(known).min()?
    }

    /// Median of the clocks of the voters, if a majority of them answered.
    #[must_use]
    pub fn true_time(&self) -> Option<Timestamp> {
        let clocks: BTreeMap<RaftNodeId, i64> =
            self.members.iter().filter_map(|member| Some((member.id, member.says?.clock_us))).collect();
        let answered: Vec<RaftNodeId> = clocks.iter().filter(|(_, clock)| **clock > 0).map(|(id, _)| *id).collect();
        let has_majority =
            |voters: &BTreeSet<RaftNodeId>| answered.iter().filter(|id| voters.contains(id)).count() > voters.len() / 2;
        let is_voter = |id: &&RaftNodeId| self.voter_sets.iter().any(|voters| voters.contains(id));
        let known = median(answered.iter().filter(is_voter).map(|id| clocks[id]).collect());
        known.filter(|_| self.voter_sets.iter().all(has_majority)).map(Timestamp)
    }

    /// Time by which the log is ahead of a majority's clocks, in microseconds.
    #[must_use]
    pub fn log_ahead_us(&self) -> Option<i64> {
        Some(self.applied_at?.0.saturating_sub(self.true_time()?.0))
    }
}

type Metrics<P> = RaftMetrics<Types<<P as Platform>::Runtime>>;
type MembershipChange = ChangeMembers<RaftNodeId, RaftMember>;
type MembershipChangeResult<P> = Result<
    ClientWriteResponse<Types<<P as Platform>::Runtime>>,
    RaftError<Types<<P as Platform>::Runtime>, ClientWriteError<Types<<P as Platform>::Runtime>>>,
>;

impl<P: Platform, N: Transport<P>> RaftNode<P, N> {
    /// Returns the list of machines, as far as this node has applied the log.
    pub fn machines(&self) -> Machines {
        self.member().map(|running| running.views.newest().cluster.machines().clone()).unwrap_or_default()
    }

    /// Changes the list of machines. This alone changes no member.
    pub async fn change_machines(&self, change: MachineChange) -> Result<(), AdminError> {
        self.member()?.ask_cluster(ClusterRequest::ChangeMachines(change)).await.map(drop)
    }

    /// Allocates a node id for this incarnation. Repeated calls return the same id.
    pub async fn allocate_node(&self, incarnation: Uuid, ordinal: u32) -> Result<NodeAllocation, AdminError> {
        let running = self.member()?;
        let request = ClusterRequest::AllocateNode { incarnation: *incarnation.as_bytes(), ordinal };
        match running.ask_cluster(request).await? {
            ClusterReply::Node(allocated) => Ok(allocated),
            ClusterReply::Done => Err(AdminError::Unknown),
        }
    }

    /// Adds a node that has an id as a learner, if the membership is still the `expected` one. Does nothing if the node
    /// is already a member.
    pub async fn add_learner(&self, id: RaftNodeId, expected: LogPosition) -> Result<(), AdminError> {
        let running = self.member()?;
        let leader = running.leading()?;
        let _alone = running.changing.enter().ok_or(AdminError::ChangeUnderWay)?;
        let cluster = &running.views.newest().cluster;
        if cluster.is_retired(id) {
            return Err(ClusterRefusal::Retired(id).into());
        }
        let allocated = cluster.allocated(id).ok_or(ClusterRefusal::UnknownNode(id))?;
        if running.membership().get_node(&id).is_some() {
            return Ok(());
        }
        let nodes = BTreeMap::from([(id, RaftMember { ordinal: allocated.ordinal })]);
        running.change(MembershipChange::AddNodes(nodes), vec![expected.unchanged(), leader]).await
    }

    /// Changes the voters to exactly these in one joint change, if the membership is still the `expected` one. A node
    /// that loses its vote stays as a learner.
    pub async fn change_voters(&self, voters: BTreeSet<RaftNodeId>, expected: LogPosition) -> Result<(), AdminError> {
        let running = self.member()?;
        let leader = running.leading()?;
        let _alone = running.changing.enter().ok_or(AdminError::ChangeUnderWay)?;
        let membership = running.membership();
        if voters.is_empty() {
            return Err(AdminError::NoVoters);
        }
        // Calls of a retired node are refused, so its vote would only make a majority larger.
        if let Some(retired) = voters.intersection(running.views.newest().cluster.retired()).next() {
            return Err(ClusterRefusal::Retired(*retired).into());
        }
        if let Some(stranger) = voters.iter().find(|id| membership.get_node(id).is_none()) {
            return Err(AdminError::NotAMember(*stranger));
        }
        let healthy = running.healthy();
        let keeps_quorum = |whose: AffectedVoters, voters: &BTreeSet<RaftNodeId>| {
            let (healthy, needed) = (voters.intersection(&healthy).count(), voters.len() / 2 + 1);
            let lost = AdminError::WouldLoseQuorum { whose, healthy, voters: voters.len(), needed };
            if healthy >= needed { Ok(()) } else { Err(lost) }
        };
        membership.get_joint_config().iter().try_for_each(|present| keeps_quorum(AffectedVoters::Present, present))?;
        keeps_quorum(AffectedVoters::Wanted, &voters)?;
        running.change(MembershipChange::ReplaceAllVoters(voters), vec![expected.unchanged(), leader]).await
    }

    /// Finishes a joint change that was interrupted, if there is one.
    pub async fn finish_change(&self) -> Result<(), AdminError> {
        let running = self.member()?;
        let leader = running.leading()?;
        let _alone = running.changing.enter().ok_or(AdminError::ChangeUnderWay)?;
        if running.membership().get_joint_config().len() < 2 {
            return Ok(());
        }
        running.change(MembershipChange::AddVoterIds(BTreeSet::new()), vec![leader]).await
    }

    /// Removes a learner for good: its id is never used again, and its calls are refused.
    pub async fn remove_node(&self, id: RaftNodeId) -> Result<(), AdminError> {
        let running = self.member()?;
        let leader = running.leading()?;
        let _alone = running.changing.enter().ok_or(AdminError::ChangeUnderWay)?;
        let membership = running.membership();
        let voters: BTreeSet<RaftNodeId> = membership.voter_ids().collect();
        if voters.contains(&id) {
            let answering = voters.intersection(&running.healthy()).count();
            let (voters, needed) = (voters.len(), (voters.len() - 1) / 2 + 1);
            return Err(AdminError::IsVoter { id, healthy: answering, voters, needed });
        }
        if membership.get_node(&id).is_some() {
            running.change(MembershipChange::RemoveNodes(BTreeSet::from([id])), vec![leader]).await?;
        }
        running.ask_cluster(ClusterRequest::RetireNode { id }).await?;
        Ok(())
    }

    /// Transfers leadership to `to`, or to the voter that has most of the log. Returns once the new leader is known.
    pub async fn transfer_leadership(&self, to: Option<RaftNodeId>) -> Result<NewLeader, AdminError> {
        self.member()?.transfer_leadership(to).await
    }

    /// Writes a snapshot on this node, unless it already has one of everything it has applied.
    pub async fn trigger_snapshot(&self) -> Result<LogPosition, AdminError> {
        let running = self.member()?;
        // openraft's metrics come later than its answers, and the caller may already have an answer.
        let applied = running.views.newest().applied.ok_or(AdminError::NothingApplied)?;
        let written = write_snapshot(&running.raft, Some(applied)).await.ok_or(AdminError::SnapshotNotWritten)?;
        Ok(LogPosition::of(&written))
    }

    /// Writes a snapshot of the state after the first entry whose time is not before `at`: the same on every node.
    /// `at` has to lie a little ahead of the log.
    pub async fn snapshot_as_of(&self, at: Timestamp) -> Result<(LogPosition, StateHash), AdminError> {
        let running = self.member()?;
        let moment = &running.views.moment;
        moment.want(at);
        let written = running.write_as_of(at).await;
        moment.forget(at);
        written
    }

    /// Writes a snapshot on this node that has at least everything that was acknowledged before now.
    pub async fn create_backup(&self) -> Result<StoredSnapshot<P>, AdminError> {
        let running = self.member()?;
        let acknowledged = running.read_log_id().await.map_err(|_| AdminError::NoQuorum)?;
        write_snapshot(&running.raft, Some(acknowledged)).await.ok_or(AdminError::SnapshotNotWritten)?;
        let snapshot = running.snapshots.latest().await;
        snapshot.filter(|found| found.meta().last_log_id >= Some(acknowledged)).ok_or(AdminError::SnapshotNotWritten)
    }

    /// Returns the status of the cluster from what this node knows alone.
    pub fn local_status(&self) -> ClusterStatus {
        let identity = self.identity();
        match self.shared.running() {
            Some(running) => running.status(identity),
            None => ClusterStatus {
                identity,
                leader: None,
                term: 0,
                vote: None,
                since_quorum_ack: None,
                is_removed: false,
                members: Vec::new(),
                membership_position: None,
                is_membership_committed: false,
                voter_sets: Vec::new(),
                removed: BTreeSet::new(),
                is_formed: false,
                last: None,
                applied_at: None,
                disk_problem: None,
                rules: Rules::default(),
            },
        }
    }

    /// Returns the status of the cluster, with the reports of all members that answer in time.
    pub async fn status(&self) -> ClusterStatus {
        let mut status = self.local_status();
        let Some(running) = self.shared.running() else { return status };
        let asked =
            status.members.iter().map(|member| running.ask_status(Peer { id: member.id, ordinal: member.ordinal }));
        let answers = join_all(asked).await;
        for (member, says) in status.members.iter_mut().zip(answers) {
            member.says = says;
        }
        status
    }

    fn member(&self) -> Result<std::sync::Arc<RunningNode<P, N>>, AdminError> {
        self.shared.running().ok_or(AdminError::NotJoined)
    }
}

impl<P: Platform, N: Transport<P>> RunningNode<P, N> {
    async fn write_as_of(&self, at: Timestamp) -> Result<(LogPosition, StateHash), AdminError> {
        let mut applied = self.views.applied();
        let reached = applied.wait_for(|_| self.views.newest().library.at().time >= at);
        Types::<P::Runtime>::timeout(MOMENT_LIMIT, reached).await.map_err(|_| AdminError::MomentNotReached)?;
        let wanted = self.views.moment.position(at).ok_or(AdminError::MomentPassed)?;
        write_until(&self.raft, Some(wanted)).await.ok_or(AdminError::SnapshotNotWritten)?;
        // Another snapshot may have been written since, because of the size of the log.
        let hash = self.snapshots.state_hash().filter(|hash| hash.index == wanted.index);
        hash.map(|hash| (LogPosition::of(&wanted), hash)).ok_or(AdminError::SnapshotNotWritten)
    }

    /// Puts a request to the cluster itself into the log.
    pub(crate) async fn ask_cluster(&self, request: ClusterRequest) -> Result<ClusterReply, AdminError> {
        let ends = Types::<P::Runtime>::now() + self.settings.outcome_wait;
        match self.propose(LogRequest::Cluster(request).encode(), Sender::System, ends).await {
            ProposalOutcome::Applied { log_id: _, response: Response::Cluster(reply) } => Ok(reply?),
            ProposalOutcome::NotProposed { leader: _ }
            | ProposalOutcome::Overloaded
            | ProposalOutcome::Full
            | ProposalOutcome::Expired => Err(AdminError::NotLeader { leader: self.leader.get() }),
            ProposalOutcome::Applied { log_id: _, response: Response::None | Response::Library(_) }
            | ProposalOutcome::Unknown => Err(AdminError::Unknown),
        }
    }

    pub(crate) async fn transfer_leadership(&self, to: Option<RaftNodeId>) -> Result<NewLeader, AdminError> {
        self.leading()?;
        let me = self.me.node_id;
        let seen = self.raft.metrics().borrow_watched().clone();
        if to == Some(me) {
            return Ok(NewLeader { leader: me, term: seen.current_term });
        }
        let voters: BTreeSet<RaftNodeId> = seen.membership_config.membership().voter_ids().collect();
        if let Some(stranger) = to.filter(|to| !voters.contains(to)) {
            return Err(AdminError::NotAMember(stranger));
        }
        // openraft cannot cancel a transfer. A transfer to a node that is gone would leave the cluster without a leader
        // for a while.
        let healthy = self.healthy();
        let matched = |id: &RaftNodeId| {
            let replication = seen.replication.as_ref()?;
            replication.get(id).copied().flatten()
        };
        let candidates =
            voters.iter().filter(|id| **id != me && healthy.contains(id) && to.is_none_or(|to| to == **id));
        let successor = *candidates.max_by_key(|id| matched(id)).ok_or(AdminError::NoSuccessor)?;

        self.raft.trigger().transfer_leader(successor).await.map_err(|fatal| AdminError::Stopped(fatal.to_string()))?;
        let taken_over = |metrics: &Metrics<P>| {
            let leader = metrics.current_leader.filter(|leader| *leader != me)?;
            (metrics.current_term > seen.current_term).then_some(NewLeader { leader, term: metrics.current_term })
        };
        let mut metrics = self.raft.metrics();
        let appears = async {
            loop {
                if let Some(new) = taken_over(&metrics.borrow_and_update()) {
                    return Some(new);
                }
                metrics.changed().await.ok()?;
            }
        };
        match Types::<P::Runtime>::timeout(TRANSFER_LIMIT, appears).await {
            Ok(Some(new)) if to.is_none_or(|to| to == new.leader) => Ok(new),
            Ok(Some(_) | None) | Err(_) => Err(AdminError::NotTakenOver),
        }
    }

    /// Returns when no other voter answers any more, for example when all nodes are stopped at once.
    pub(crate) async fn deserted(&self) {
        let membership = self.membership();
        let others = || membership.voter_ids().filter(|id| *id != self.me.node_id).map(|id| peer(&membership, id));
        loop {
            Types::<P::Runtime>::sleep(DESERTED_LOOK_EVERY).await;
            if join_all(others().map(|other| self.ask_status(other))).await.iter().all(Option::is_none) {
                return;
            }
        }
    }

    /// Returns the precondition of a change that this node still leads. The change is refused if another node leads by
    /// then.
    fn leading(&self) -> Result<Precondition<Types<P::Runtime>>, AdminError> {
        let leading = self.lead.leading().ok_or(AdminError::NotLeader { leader: self.leader.get() })?;
        Ok(Precondition::CommittedLeaderId { committed_leader_id: CommittedLeaderId::new(leading.term) })
    }

    async fn change(
        &self,
        change: MembershipChange,
        preconditions: Vec<Precondition<Types<P::Runtime>>>,
    ) -> Result<(), AdminError> {
        let changed: std::pin::Pin<Box<dyn Future<Output = MembershipChangeResult<P>> + Send>> =
            Box::pin(self.raft.change_membership_if(change, true, preconditions));
        let Ok(changed) = Types::<P::Runtime>::timeout(CHANGE_LIMIT, changed).await else {
            return Err(AdminError::Unknown);
        };
        match changed {
            Ok(written) => {
                self.seen_since(written.log_id.index).await;
                Ok(())
            }
            Err(RaftError::Fatal(fatal)) => Err(AdminError::Stopped(fatal.to_string())),
            Err(RaftError::APIError(error)) => Err(self.refusal(error)),
        }
    }

    /// Waits until openraft's metrics show the change, so that later reads include it.
    async fn seen_since(&self, index: u64) {
        let mut metrics = self.raft.metrics();
        let shown = async {
            while metrics.borrow_and_update().membership_config.log_id().is_none_or(|seen| seen.index < index) {
                if metrics.changed().await.is_err() {
                    return;
                }
            }
        };
        // The change is made in any case.
        let _ = Types::<P::Runtime>::timeout(CHANGE_LIMIT, shown).await;
    }

    fn refusal(&self, error: ClientWriteError<Types<P::Runtime>>) -> AdminError {
        let position = |log_id: &Option<RaftLogId>| log_id.as_ref().map(LogPosition::of);
        match error {
            ClientWriteError::ForwardToLeader(_)
            | ClientWriteError::PreconditionFailed(PreconditionFailed::CommittedLeaderIdMismatch { .. }) => {
                AdminError::NotLeader { leader: self.leader.get() }
            }
            ClientWriteError::LogEntryDiscarded(_) => AdminError::Unknown,
            ClientWriteError::PreconditionFailed(_) => {
                let seen = self.raft.metrics().borrow_watched().membership_config.clone();
                AdminError::MembershipChanged { current: position(seen.log_id()) }
            }
            ClientWriteError::ChangeMembershipError(error) => match error {
                ChangeMembershipError::InProgress(_) | ChangeMembershipError::UncommittedLeaderLog(_) => {
                    AdminError::ChangeUnderWay
                }
                ChangeMembershipError::EmptyMembership(_) => AdminError::NoVoters,
                ChangeMembershipError::LearnerNotFound(stranger) => AdminError::NotAMember(stranger.node_id),
                ChangeMembershipError::UnsupportedMembershipTransition(_)
                | ChangeMembershipError::NodeMetadataChanged(_) => AdminError::Unknown,
            },
        }
    }

    /// Members that answered the leader lately, itself included.
    fn healthy(&self) -> BTreeSet<RaftNodeId> {
        let silent_after = self.settings.silent_after();
        let metrics = self.raft.metrics();
        let seen = metrics.borrow_watched();
        let answered = seen
            .heartbeat
            .iter()
            .flatten()
            .filter(|(_, acked)| acked.is_some_and(|acked| acked.elapsed() <= silent_after));
        answered.map(|(id, _)| *id).chain([self.me.node_id]).collect()
    }

    /// Returns a leader's figures for the metrics, without calls to other nodes.
    pub(crate) fn leader_figures(&self, status: &ClusterStatus) -> LeaderFigures {
        // A voter that answers and has no room for entries helps no majority.
        let working: BTreeSet<RaftNodeId> = self.healthy().difference(&self.without_room.get()).copied().collect();
        let others = status.members.iter().filter(|member| member.id != self.me.node_id);
        LeaderFigures {
            quorum_margin: cluster_health::margin(&status.voter_sets, &working),
            since_quorum_ack: status.since_quorum_ack,
            clock_spread_us: self.measured.clock_spread_us(),
            log_ahead_us: self.measured.log_ahead_us(),
            peers: others
                .map(|member| PeerFigures {
                    id: member.id,
                    ordinal: member.ordinal,
                    matched_index: member.matched_index,
                    since_ack: member.since_ack,
                })
                .collect(),
        }
    }

    fn status(&self, identity: Identity) -> ClusterStatus {
        let seen = self.raft.metrics().borrow_watched().clone();
        let membership = seen.membership_config.membership();
        let voters: BTreeSet<RaftNodeId> = membership.voter_ids().collect();
        let newest = self.views.newest();
        let cluster = &newest.cluster;
        let is_unfounded = cluster.founding().is_none() && membership.nodes().all(|(id, _)| *id == self.me.node_id);
        let member = |(id, member): (&RaftNodeId, &RaftMember)| MemberStatus {
            id: *id,
            ordinal: member.ordinal,
            role: match (seen.current_leader == Some(*id), voters.contains(id)) {
                (true, _) => MemberRole::Leader,
                (false, true) => MemberRole::Follower,
                (false, false) => MemberRole::Learner,
            },
            says: (*id == self.me.node_id).then(|| self.local_status()),
            matched_index: seen.replication.as_ref().and_then(|matched| matched.get(id).copied()?).map(|id| id.index),
            since_ack: seen.heartbeat.as_ref().and_then(|acked| acked.get(id).copied()?).map(|acked| acked.elapsed()),
        };
        let is_removed = self.is_removed();
        ClusterStatus {
            identity,
            leader: seen.current_leader.filter(|_| !is_removed),
            term: seen.current_term,
            vote: Some(OwnVote {
                term: seen.vote.leader_id.term,
                node_id: seen.vote.leader_id.voted_for,
                committed: seen.vote.committed,
            }),
            since_quorum_ack: seen.last_quorum_acked.filter(|_| seen.state.is_leader()).map(|acked| acked.elapsed()),
            is_removed,
            members: membership.nodes().map(member).collect(),
            // Before the cluster is founded, a seed reports no membership, so that the caller founds the cluster again.
            membership_position: seen
                .membership_config
                .log_id()
                .as_ref()
                .map(LogPosition::of)
                .filter(|_| !is_unfounded),
            is_membership_committed: seen.membership_config == seen.committed_membership_config,
            voter_sets: membership.get_joint_config().clone(),
            removed: cluster.retired().clone(),
            is_formed: cluster.is_formed(),
            last: self.log.reach().last.as_ref().map(LogPosition::of),
            applied_at: Some(newest.library.at().time),
            disk_problem: self.disk_problem(),
            rules: Rules { followed: newest.library.rules(), newest: RulesVersion::known_at(self.settings.level) },
        }
    }

    pub(crate) async fn ask_status(&self, peer: Peer) -> Option<LocalStatus> {
        if peer.id == self.me.node_id {
            return Some(self.local_status());
        }
        Types::<P::Runtime>::timeout(STATUS_LIMIT, self.peers.read_status(peer)).await.ok()?.ok()
    }
}

impl LogPosition {
    /// Returns the position of an entry.
    #[must_use]
    pub fn of(log_id: &RaftLogId) -> Self {
        Self { term: log_id.leader_id.term, index: log_id.index }
    }

    /// Returns the precondition of a change that the newest membership is still the one at this position.
    fn unchanged<RT: AsyncRuntime>(self) -> Precondition<Types<RT>> {
        let log_id = RaftLogId::new(CommittedLeaderId::new(self.term), self.index);
        Precondition::LastMembershipLogId { last_membership_log_id: Some(log_id) }
    }
}
