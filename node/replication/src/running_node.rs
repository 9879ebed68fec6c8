//! Node that takes part in a cluster: openraft and the tasks around it. It begins when the node knows its identity, and
//! ends with the process.

use std::collections::BTreeSet;
use std::future::Future;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use openraft::alias::InstantOf;
use openraft::async_runtime::WatchReceiver;
use openraft::type_config::TypeConfigExt;
use openraft::type_config::async_runtime::Select2;
use openraft::{ConfigError, Instant};
use openraft_rt::AsyncRuntime;
use thiserror::Error;

use crate::admission::Admission;
use crate::disk_check::{DiskState, PromiseStore};
use crate::disk_shortage::{Intake, IntakeAnnouncer, watch_room};
use crate::identity::MemberOf;
use crate::leadership::{LeadershipHandle, LeadershipTask, follow_leader, peer};
use crate::metrics::ReplicationMetrics;
use crate::peers::{Peer, Transport};
use crate::platform::Platform;
use crate::promises::Promises;
use crate::proposer::{Proposer, proposer};
use crate::read_index::ReadIndex;
use crate::removal::RemovalTask;
use crate::settings::Settings;
use crate::snapshot_policy::SnapshotTrigger;
use crate::snapshots::{OpenSnapshotsError, Snapshots};
use crate::state_machine::Machine;
use crate::stepping_down::step_down_without_vote;
use crate::ticker::tick;
use crate::types::{RaftHandle, RaftMembership, RaftNodeId, Types};
use crate::value_watcher::{Announcer, ValueWatcher};
use crate::views::Views;
use crate::wal::{Log, OpenLogError, WriterState};

/// Longest time to finish what is on its way to the disk: a few syncs.
const END_LIMIT: Duration = Duration::from_secs(5);

/// Largest number of heartbeats that are answered ahead of the disk: some four seconds of them. A node whose disk hangs
/// for longer falls silent.
const HEARTBEATS_AHEAD: usize = 64;

/// Reason why a node that knows its identity cannot take part.
#[derive(Debug, Error)]
pub enum StartError {
    #[error("the settings contradict each other")]
    Settings(#[from] ConfigError),
    #[error(transparent)]
    Log(#[from] OpenLogError),
    #[error(transparent)]
    Snapshots(#[from] OpenSnapshotsError),
    #[error("the data on disk cannot be replayed: {0}")]
    Replay(String),
    /// Two copies of one volume would both vote as one node.
    #[error(
        "the volume of node {node_id} belongs to ordinal {belongs} and is under ordinal {found}: put it back, or \
        give this ordinal an empty directory"
    )]
    Misplaced { node_id: RaftNodeId, belongs: u32, found: u32 },
}

/// Failure after which a running node cannot continue. The process has to end, because only reading the disk again
/// shows what it holds.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Failure {
    #[error("the log cannot be written: {0}")]
    Log(String),
    #[error("replication has stopped: {0}")]
    Replication(String),
    #[error("the volume cannot be written: {0}")]
    Volume(String),
}

pub struct RunningNode<P: Platform, N> {
    pub me: MemberOf,
    pub ordinal: u32,
    pub platform: P,
    pub settings: Settings,
    pub raft: RaftHandle<P>,
    pub log: Log<P>,
    pub snapshots: Snapshots<P>,
    pub peers: N,
    pub views: Arc<Views<P::Runtime>>,
    pub lead: LeadershipHandle<P::Runtime>,
    pub measured: Arc<ReplicationMetrics>,
    /// Requests of this node's own clients, whichever node decides them.
    pub clients: Admission,
    pub proposer: Arc<Proposer<P::Runtime>>,
    /// State that says whether this node takes requests while it leads.
    pub intake: Arc<IntakeAnnouncer<P::Runtime>>,
    /// Voters that have no room for entries, as this node knows while it leads.
    pub without_room: Announcer<P::Runtime, BTreeSet<RaftNodeId>>,
    pub read_index: ReadIndex<P>,
    /// Leader that serves, as far as this node knows. This node itself is named only once it can serve.
    pub leader: Arc<Announcer<P::Runtime, Option<RaftNodeId>>>,
    /// True if another node has reported that this one was removed for good.
    pub(crate) told_removed: Arc<Announcer<P::Runtime, bool>>,
    /// The state of the disk, which decides whether this node may take part.
    pub disk: Arc<Announcer<P::Runtime, DiskState>>,
    pub(crate) remembered: PromiseStore,
    /// Directory of this lineage, which contains the log.
    pub(crate) home: PathBuf,
    /// Permission for one change of the membership at a time. Some changes take two steps, and no other may come
    /// between.
    pub(crate) changing: Admission,
    /// Heartbeats that were answered while the disk is still busy with earlier entries.
    pub(crate) heartbeats: Admission,
    pub(crate) failure: Arc<Announcer<P::Runtime, Option<Failure>>>,
    closed: Announcer<P::Runtime, bool>,
}

/// Parts of a node that exist before it knows its identity. Other modules hold on to them.
pub struct NodeContext<P: Platform> {
    pub platform: P,
    pub settings: Settings,
    pub ordinal: u32,
    pub views: Arc<Views<P::Runtime>>,
    pub lead: LeadershipHandle<P::Runtime>,
    pub measured: Arc<ReplicationMetrics>,
    pub failure: Arc<Announcer<P::Runtime, Option<Failure>>>,
}

impl<P: Platform, N: Transport<P>> RunningNode<P, N> {
    /// Reads the data on disk and replays it. The node takes part once [`RunningNode::begin`] is called.
    pub async fn recover(
        around: &NodeContext<P>,
        me: MemberOf,
        log_directory: &std::path::Path,
        snapshot_directory: &std::path::Path,
        peers: N,
    ) -> Result<Arc<Self>, StartError> {
        let NodeContext { platform, settings, ordinal, views, lead, measured, failure } = around;
        let config = settings.raft_config()?;
        let home = log_directory.parent().unwrap_or(log_directory).to_owned();
        let log =
            Log::open_counted(platform, log_directory, me.log_owner(), settings.log, Arc::clone(&measured.log)).await?;
        let snapshots = Snapshots::open(platform, snapshot_directory, me.log_owner(), log.reach()).await?;
        let machine =
            Machine::new(platform.clone(), log.clone(), snapshots.clone(), Arc::clone(views), Arc::clone(measured));
        let raft = RaftHandle::<P>::build(me.node_id, config, peers.clone(), log.clone(), machine)
            .await
            .map_err(|fatal| StartError::Replay(fatal.to_string()))?;
        let known = views.newest();
        let member = known.membership.membership().get_node(&me.node_id).map(|member| member.ordinal);
        // A node that was never a member may know the ordinal that was allocated to it.
        let belongs = member.or_else(|| known.cluster.allocated(me.node_id).map(|node| node.ordinal));
        if let Some(belongs) = belongs.filter(|belongs| belongs != ordinal) {
            return Err(StartError::Misplaced { node_id: me.node_id, belongs, found: *ordinal });
        }

        let intake = Arc::new(IntakeAnnouncer::new(Intake::Open));
        let (proposer, proposing) = proposer(settings.in_flight_limit, Arc::clone(&intake), Arc::clone(measured));
        let (read_index, reading) = ReadIndex::new();
        let running = Arc::new(Self {
            me,
            ordinal: *ordinal,
            platform: platform.clone(),
            settings: settings.clone(),
            raft: raft.clone(),
            log: log.clone(),
            snapshots: snapshots.clone(),
            peers: peers.clone(),
            views: Arc::clone(views),
            lead: lead.clone(),
            measured: Arc::clone(measured),
            clients: Admission::new(settings.in_flight_limit),
            proposer: Arc::new(proposer),
            intake,
            without_room: Announcer::new(BTreeSet::new()),
            read_index,
            leader: Arc::new(Announcer::new(None)),
            told_removed: Arc::new(Announcer::new(false)),
            disk: Arc::new(Announcer::new(DiskState::Unchecked)),
            remembered: PromiseStore::new(Promises::read(platform.disk(), &home).await),
            home,
            changing: Admission::new(1),
            heartbeats: Admission::new(HEARTBEATS_AHEAD),
            failure: Arc::clone(failure),
            closed: Announcer::new(false),
        });
        running.spawn(proposing.run(raft.clone(), lead.clone()));
        running.spawn(reading.run(raft.clone(), peers.clone(), Arc::clone(&running.leader), Arc::clone(measured)));
        running.spawn(tick(Arc::clone(&running.proposer), Arc::clone(views), lead.clone()));
        running.spawn(follow_leader(
            raft.clone(),
            me.node_id,
            lead.clone(),
            Arc::clone(&running.leader),
            Arc::clone(measured),
        ));
        let removal = RemovalTask {
            raft: raft.clone(),
            peers: peers.clone(),
            views: Arc::clone(views),
            told: Arc::clone(&running.told_removed),
            me: me.node_id,
        };
        running.spawn(removal.run());
        let leadership = LeadershipTask {
            platform: platform.clone(),
            raft: raft.clone(),
            peers,
            views: Arc::clone(views),
            lead: lead.clone(),
            measured: Arc::clone(measured),
            me: me.node_id,
        };
        running.spawn(leadership.run());
        running.spawn(step_down_without_vote(raft.clone(), Arc::downgrade(&running)));
        running.spawn(watch_log(log.clone(), Arc::clone(failure)));
        running.spawn(watch_raft(raft.clone(), Arc::clone(failure)));
        running.spawn(watch_room(Arc::clone(&running)));
        running.spawn(watch_snapshots(snapshots.failure(), Arc::clone(failure)));
        running.spawn(
            SnapshotTrigger { raft, log, snapshots, views: Arc::clone(views), settings: settings.clone() }.run(),
        );
        Ok(running)
    }

    /// Lets this node answer others, and take part once its disk is known to be sound. A node that knows no others has
    /// none to ask, and takes part at once.
    pub fn begin(self: &Arc<Self>) {
        let known = self.views.newest();
        let is_alone = known.membership.membership().nodes().all(|(id, _)| *id == self.me.node_id);
        if is_alone && self.log.reach().last == known.applied {
            self.take_part();
        } else {
            self.raft.runtime_config().elect(false);
        }
        self.raft.run();
        self.spawn(Arc::clone(self).check_disk());
    }

    /// Ends all tasks of this node. Everything acknowledged is on disk.
    pub async fn end(&self) {
        let ended = async {
            // A panic of openraft's core is reported elsewhere.
            let _ = self.raft.shutdown().await;
            // A log that cannot be flushed is reported elsewhere, too.
            let _ = self.log.flush().await;
        };
        // On a full disk, entries that were not written wait for room. They were not acknowledged.
        let _ = Types::<P::Runtime>::timeout(END_LIMIT, ended).await;
        self.closed.announce(true);
    }

    pub fn membership(&self) -> RaftMembership {
        self.raft.metrics().borrow_watched().membership_config.membership().clone()
    }

    pub fn peer(&self, id: RaftNodeId) -> Peer {
        peer(&self.membership(), id)
    }

    /// Waits until there is a leader other than `tried`, for at most `limit`.
    pub async fn another_leader(&self, tried: Option<RaftNodeId>, limit: Duration) {
        let mut leader = self.leader.watch();
        let found = leader.wait_for(|leader| leader.is_some() && *leader != tried);
        // The caller tries again in either case.
        let _ = Types::<P::Runtime>::timeout(limit, found).await;
    }

    pub fn remaining(deadline: InstantOf<Types<P::Runtime>>) -> Duration {
        deadline.saturating_duration_since(Types::<P::Runtime>::now())
    }

    fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        let closed = self.closed.watch();
        // The handle is not needed: the task ends with the node.
        drop(Types::<P::Runtime>::spawn(until_closed::<P>(closed, task)));
    }
}

impl<P: Platform, N> RunningNode<P, N> {
    /// Returns true if this node knows that its cluster is founded.
    pub fn is_founded(&self) -> bool {
        let founding = self.views.newest().cluster.founding().map(|founding| founding.cluster_id);
        founding == Some(*self.me.cluster_id.as_bytes())
    }

    /// Returns true if this node was removed for good, by the entries it has applied or by the report of another node.
    pub fn is_removed(&self) -> bool {
        self.told_removed.get() || self.views.newest().cluster.is_retired(self.me.node_id)
    }
}

async fn until_closed<P: Platform>(mut closed: ValueWatcher<P::Runtime, bool>, task: impl Future<Output = ()> + Send) {
    let mut closed = std::pin::pin!(closed.wait_for(|closed| *closed));
    let mut task = std::pin::pin!(task);
    match Types::<P::Runtime>::select2(closed.as_mut(), task.as_mut()).await {
        Select2::First(_) | Select2::Second(()) => {}
    }
}

async fn watch_log<P: Platform>(log: Log<P>, failure: Arc<Announcer<P::Runtime, Option<Failure>>>) {
    let mut state = log.writer_state();
    drop(log);
    loop {
        if let WriterState::Failed(why) = &*state.borrow_and_update() {
            failure.announce(Some(Failure::Log(chain(why.as_ref()))));
        }
        if state.changed().await.is_err() {
            return;
        }
    }
}

async fn watch_snapshots<RT: AsyncRuntime>(
    mut failed: ValueWatcher<RT, Option<String>>,
    failure: Arc<Announcer<RT, Option<Failure>>>,
) {
    if let Some(why) = failed.wait_for(Option::is_some).await.flatten() {
        failure.announce(Some(Failure::Volume(why)));
    }
}

async fn watch_raft<P: Platform>(raft: RaftHandle<P>, failure: Arc<Announcer<P::Runtime, Option<Failure>>>) {
    let mut metrics = raft.metrics();
    drop(raft);
    loop {
        let stopped = metrics.borrow_and_update().running_state.clone();
        match stopped {
            Ok(()) | Err(openraft::errors::Fatal::Stopped) => {}
            Err(fatal) => {
                if failure.get().is_none() {
                    failure.announce(Some(Failure::Replication(chain(&fatal))));
                }
                return;
            }
        }
        if metrics.changed().await.is_err() {
            return;
        }
    }
}

/// Returns an error and its causes in one line.
pub fn chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut source = error.source();
    while let Some(cause) = source {
        text = format!("{text}: {cause}");
        source = cause.source();
    }
    text
}

impl<P: Platform, N> std::fmt::Debug for RunningNode<P, N> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RunningNode").field("me", &self.me).finish_non_exhaustive()
    }
}

impl<P: Platform> std::fmt::Debug for NodeContext<P> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("NodeContext").field("ordinal", &self.ordinal).finish_non_exhaustive()
    }
}
