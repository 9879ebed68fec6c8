//! Writes the changes to Postgres. Only the leader does this; the other nodes wait.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::time::{Duration, SystemTime};

use carrel_domain::request::Action;
use carrel_domain::state::State;
use tokio::sync::{mpsc, watch};

use crate::anonymizing::TablePart;
use crate::cursor::{Cursor, CursorDecision, DatabaseOwner, HaltReason, RebuildReason, judge};
use crate::figures::ProjectionMetrics;
use crate::retention::Retention;
use crate::rows::RowChanges;
use crate::store::{Store, StoreConnector};
use crate::trouble::ProjectionError;
use crate::writing::{RefusedRowPolicy, begin_again, write};
use crate::{Phase, ProjectionAskError, ProjectionCommand, ProjectionStatus};
use carrel_replication::node::RaftNode;
use carrel_replication::peers::Transport;
use carrel_replication::platform::Platform;
use carrel_replication::replica::{Freshness, LibraryView, Replica, WriteError};
use carrel_replication::timing::{self, MonotonicInstant};
use carrel_replication::value_watcher::ValueWatcher;
use carrel_telemetry::traces;

/// Events in one transaction, which takes well below a second. With this many, the cost of the transaction itself is
/// small.
const EVENTS_PER_TRANSACTION: usize = 5_000;
/// Fewest events in a transaction, for a server that is too slow for more.
const EVENTS_PER_TRANSACTION_MIN: usize = 100;

/// Time for which changes are collected for one transaction. It makes reports at most this much older.
const GATHER: Duration = Duration::from_millis(100);

/// How often the cursor moves while only time passes, and how often the cluster learns which events it may drop.
const MOVE_EVERY: Duration = Duration::from_secs(1);

/// Time for which the cluster keeps events that Postgres has already. After a failover, a replica of Postgres may lack
/// the last seconds, and they are then written again.
const KEPT_AFTER_WRITING: Duration = Duration::from_secs(10);

/// With this many events, memory matters more than the last seconds, and the cluster drops them at once.
const KEPT_EVENTS_MAX: u64 = 200_000;

/// Number of stored events after which the cluster is told without delay that it may drop them.
const ACKNOWLEDGE_AFTER: usize = 20_000;

const ACKNOWLEDGE_LIMIT: Duration = Duration::from_secs(5);

/// Delays between attempts after a failure. They begin short, because a restarting server is back within seconds.
const RETRY_FIRST: Duration = Duration::from_millis(100);
const RETRY_LAST: Duration = Duration::from_secs(5);

pub(super) struct Projector<P: Platform, N, A> {
    node: RaftNode<P, N>,
    replica: Replica<P, N>,
    /// Address of the database.
    place: A,
    status: watch::Sender<ProjectionStatus>,
    asks: mpsc::Receiver<ProjectionCommand>,
    /// The request that is being worked on.
    pending: Option<ProjectionCommand>,
    figures: ProjectionMetrics,
    retention: Retention,
    /// Last entry of the round of forgetting that Postgres follows, and the next part to clean.
    anonymized: (u64, Option<TablePart>),
    last_moved: MonotonicInstant<P::Runtime>,
    last_acknowledged: MonotonicInstant<P::Runtime>,
    unacknowledged: usize,
    /// Earlier positions of Postgres with their times, about one for each second.
    positions: VecDeque<(MonotonicInstant<P::Runtime>, u64)>,
    /// Events per transaction. Reduced after a transaction that took too long, and raised after each success.
    events_at_once: usize,
}

/// Result of one look at the state.
enum ProjectionStep {
    /// Postgres is exactly at this view.
    CaughtUp(LibraryView),
    /// There is nothing yet that is worth a transaction.
    Idle,
    More,
}

impl<P: Platform, N: Transport<P>, A: StoreConnector> Projector<P, N, A> {
    pub fn new(
        node: RaftNode<P, N>,
        place: A,
        status: watch::Sender<ProjectionStatus>,
        asks: mpsc::Receiver<ProjectionCommand>,
        history_days: u32,
        figures: ProjectionMetrics,
    ) -> Self {
        let (replica, now) = (node.replica(), timing::now::<P::Runtime>());
        Self {
            node,
            replica,
            place,
            status,
            asks,
            pending: None,
            figures,
            retention: Retention::new(history_days),
            anonymized: (0, None),
            last_moved: now,
            last_acknowledged: now,
            unacknowledged: 0,
            positions: VecDeque::new(),
            events_at_once: EVENTS_PER_TRANSACTION,
        }
    }

    /// Runs until the node stops.
    pub async fn run(mut self) {
        let mut leadership = self.replica.leadership();
        let mut retry = RETRY_FIRST;
        loop {
            self.say(Phase::Elsewhere, None);
            // The order is fixed, so that simulations are reproducible.
            let leading = tokio::select! {
                biased;
                leading = leadership.wait_for(Option::is_some) => leading.flatten(),
                ask = self.asks.recv() => match ask {
                    Some(ask) => {
                        // The caller may be gone already.
                        let _ = ask.into_answer().send(Err(ProjectionAskError::NotLeader));
                        continue;
                    }
                    None => return,
                },
            };
            // The node has stopped.
            let Some(leading) = leading else { return };
            let mut changes = leadership.clone();
            let deposed = changes.wait_for(|now| *now != Some(leading));
            tokio::pin!(deposed);
            loop {
                let begun = timing::now::<P::Runtime>();
                let trouble = tokio::select! {
                    biased;
                    _ = &mut deposed => break,
                    trouble = self.lead() => match trouble {
                        Err(trouble) => trouble,
                        Ok(never) => match never {},
                    },
                };
                // If a transaction succeeded in the meantime, the failure is a new one, and the delay begins again.
                if self.last_moved > begun {
                    retry = RETRY_FIRST;
                }
                if trouble.is_of_time() {
                    self.events_at_once = (self.events_at_once / 4).max(EVENTS_PER_TRANSACTION_MIN);
                }
                self.complain(&trouble);
                tokio::select! {
                    biased;
                    _ = &mut deposed => break,
                    Some(ask) = self.asks.recv() => self.pending = Some(ask),
                    () = timing::sleep::<P::Runtime>(retry) => retry = (retry * 2).min(RETRY_LAST),
                }
            }
            retry = RETRY_FIRST;
            if let Some(ask) = self.pending.take() {
                let _ = ask.into_answer().send(Err(ProjectionAskError::NotLeader));
            }
        }
    }

    /// Writes to Postgres until something fails.
    async fn lead(&mut self) -> Result<Infallible, ProjectionError> {
        self.say(Phase::Connecting, None);
        let Some(me) = self.node.identity().member_of else { return Err(ProjectionError::Log(WriteError::NoLeader)) };
        let whose = DatabaseOwner { cluster_id: me.cluster_id.to_string(), lineage: me.lineage };
        let mut database = self.place.open().await?;
        let parked = database.parked().await?;
        if self.status.borrow().server_version.as_deref() != Some(database.version()) {
            tracing::info!(version = database.version(), "connected to Postgres; its tables match this release");
        }
        self.status.send_modify(|status| {
            status.server_version = Some(database.version().to_owned());
            status.parked_rows = parked;
        });
        self.figures.parked_rows.set(parked);
        let mut cursor = self.stand(&mut database, &whose).await?;
        let mut changes = self.replica.changes();
        loop {
            if self.pending.is_none() {
                self.pending = self.asks.try_recv().ok();
            }
            match self.step(&mut database, &mut cursor).await {
                Ok(ProjectionStep::CaughtUp(view)) => {
                    if let Some(ask) = self.pending.take() {
                        self.answer(ask, &mut database, &cursor, &view).await?;
                        continue;
                    }
                    self.acknowledge(&cursor).await;
                    self.retention.let_go(&self.replica, cursor.applied_index, &view).await;
                    self.anonymize(&mut database, &view).await?;
                    self.gather(&mut changes).await;
                }
                Ok(ProjectionStep::Idle) => self.gather(&mut changes).await,
                Ok(ProjectionStep::More) => self.acknowledge(&cursor).await,
                Err(ProjectionError::Moved) => cursor = self.stand(&mut database, &whose).await?,
                Err(trouble) => return Err(trouble),
            }
        }
    }

    /// Removes forgotten people from old rows, for a short time. Postgres must be exactly at `view`.
    async fn anonymize(&mut self, database: &mut A::ProjectionStore, view: &State) -> Result<(), ProjectionError> {
        let Some(round) = view.last_forgetting() else { return Ok(()) };
        if self.anonymized.0 != round.at.index {
            self.anonymized = (round.at.index, Some(TablePart::default()));
        }
        let begun = timing::now::<P::Runtime>();
        while let Some(part) = self.anonymized.1.filter(|_| timing::since::<P::Runtime>(begun) < GATHER) {
            self.anonymized.1 = database.anonymize(&round.cutoffs, part).await?;
        }
        Ok(())
    }

    /// Waits until there is something to do, and then a little longer to collect more.
    async fn gather(&mut self, changes: &mut ValueWatcher<P::Runtime, Option<u64>>) {
        let something = async {
            changes.changed().await;
            timing::sleep::<P::Runtime>(GATHER).await;
        };
        tokio::select! {
            biased;
            Some(ask) = self.asks.recv() => self.pending = Some(ask),
            () = something => {}
            () = timing::sleep::<P::Runtime>(MOVE_EVERY) => {}
        }
    }

    /// Returns the position of Postgres. If it cannot continue from there, all rows are written again first.
    async fn stand(
        &mut self,
        database: &mut A::ProjectionStore,
        whose: &DatabaseOwner,
    ) -> Result<Cursor, ProjectionError> {
        // After a failover of Postgres, an earlier position may be ahead of it.
        self.positions.clear();
        // The database may have been restored, with people who were forgotten since.
        self.anonymized = (0, None);
        loop {
            let mut view = self.kept().await?;
            let cursor = database.cursor().await?;
            let mut standing = judge(cursor.as_ref(), whose, &view);
            if let CursorDecision::Halts(HaltReason::Ahead { .. }) = standing {
                // Only a leader confirmed by a majority has every entry. A leader that has just resumed may not know
                // yet that another one was elected.
                view = self
                    .replica
                    .read(Freshness::Linearizable)
                    .await
                    .map_err(|_| ProjectionError::Log(WriteError::NoLeader))?;
                standing = judge(cursor.as_ref(), whose, &view);
            }
            let adopts = matches!(self.pending, Some(ProjectionCommand::Rebuild { adopt: true, .. }));
            let (again, has_gap) = match standing {
                CursorDecision::Follows => match cursor {
                    Some(cursor) => return Ok(cursor),
                    None => unreachable!("without a cursor there is nothing to follow"),
                },
                // An empty cluster has no earlier history, so there is no gap.
                CursorDecision::BeginsAgain(again) => (again, view.at().index > 0),
                CursorDecision::Halts(_) if adopts => (RebuildReason::Asked, true),
                CursorDecision::Halts(halt) => return Err(halt.into()),
            };
            self.say(Phase::BeginningAgain, None);
            let (to, begun) = (Cursor::of(whose, &view), timing::now::<P::Runtime>());
            match begin_again(database, &view, cursor.as_ref(), &to, again, has_gap).await {
                Ok(rows) => {
                    self.figures.begun_again.inc();
                    self.figures.rows.inc_by(rows);
                    let (index, seconds) = (to.applied_index, timing::since::<P::Runtime>(begun).as_secs_f64());
                    if again == RebuildReason::Empty {
                        tracing::info!(rows, index, seconds, "the new database has all rows; it now follows the log");
                    } else {
                        tracing::warn!(
                            rows,
                            index,
                            why = again.name(),
                            seconds,
                            "all rows in Postgres were written again from the cluster's state; the history may have a gap"
                        );
                    }
                    self.moved(&to);
                    return Ok(to);
                }
                // Another projector has written first.
                Err(ProjectionError::Moved) => {}
                Err(trouble) => return Err(trouble),
            }
        }
    }

    /// Returns the newest state. If the cluster does not keep events for Postgres yet, it begins now.
    async fn kept(&self) -> Result<LibraryView, ProjectionError> {
        let view = self.replica.view();
        if view.outbox().through().is_some() {
            return Ok(view);
        }
        self.replica.propose_system(Action::Projected { through: 0 }).await?;
        // Once the answer is here, the view includes the effect.
        Ok(self.replica.view())
    }

    async fn step(
        &mut self,
        database: &mut A::ProjectionStore,
        cursor: &mut Cursor,
    ) -> Result<ProjectionStep, ProjectionError> {
        let view = self.replica.view();
        let outbox = view.outbox();
        if outbox.through().is_none_or(|through| through > cursor.applied_index) {
            return Err(ProjectionError::Moved);
        }
        let (mut changes, mut last, mut is_all) = (RowChanges::default(), None, true);
        for told in outbox.after(cursor.applied_index) {
            if changes.event_count >= self.events_at_once {
                is_all = false;
                break;
            }
            let told = told?;
            changes.add(&told, cursor.lineage, &view);
            last = Some(told.at);
        }
        let at = match last {
            Some(last) if !is_all => last,
            _ => view.at(),
        };
        if at.index == cursor.applied_index {
            self.measure(cursor);
            return Ok(ProjectionStep::CaughtUp(view));
        }
        if changes.event_count == 0
            && self.pending.is_none()
            && timing::since::<P::Runtime>(self.last_moved) < MOVE_EVERY
        {
            return Ok(ProjectionStep::Idle);
        }
        let to = Cursor { applied_index: at.index, applied_time: at.time, ..cursor.clone() };
        let began = SystemTime::now();
        match write(database, &changes, cursor, &to, RefusedRowPolicy::Fail).await {
            Err(trouble) if trouble.is_of_rows() => {
                tracing::error!(%trouble, "Postgres refuses some rows; they are searched for and put into parked_rows");
                self.figures.failures.inc();
                write(database, &changes, cursor, &to, RefusedRowPolicy::Park).await?;
                let parked = database.parked().await?;
                self.figures.parked_rows.set(parked);
                self.status.send_modify(|status| status.parked_rows = parked);
            }
            written => written?,
        }
        *cursor = to;
        self.events_at_once = (self.events_at_once * 2).min(EVENTS_PER_TRANSACTION);
        for (index, parent) in self.node.measured().traced_through(cursor.applied_index) {
            traces::record("project", parent, began, index);
        }
        self.unacknowledged += changes.event_count;
        self.figures.rows.inc_by(changes.row_count() as u64);
        self.moved(cursor);
        Ok(if is_all { ProjectionStep::CaughtUp(view) } else { ProjectionStep::More })
    }

    /// Tells the cluster which events Postgres has had for a while, so that it can drop them.
    async fn acknowledge(&mut self, cursor: &Cursor) {
        let is_due = self.unacknowledged >= ACKNOWLEDGE_AFTER
            || timing::since::<P::Runtime>(self.last_acknowledged) >= MOVE_EVERY;
        if !is_due {
            return;
        }
        let (first, kept) = {
            let view = self.replica.view();
            (view.outbox().first(), view.outbox().len())
        };
        let through = if kept > KEPT_EVENTS_MAX { cursor.applied_index } else { self.position_before(cursor) };
        if first.is_none_or(|first| first > through) {
            return;
        }
        let proposed = self.replica.propose_system(Action::Projected { through });
        match timing::within::<P::Runtime, _>(ACKNOWLEDGE_LIMIT, proposed).await {
            Some(Ok(_)) => (self.unacknowledged, self.last_acknowledged) = (0, timing::now::<P::Runtime>()),
            // The next step repeats it.
            Some(Err(error)) => {
                tracing::debug!(%error, "cannot save the projection's position in the cluster; will retry")
            }
            None => tracing::debug!("saving the projection's position in the cluster took too long; will retry"),
        }
    }

    /// Returns the position that Postgres has had for a while, or 0. Notes the present one.
    fn position_before(&mut self, cursor: &Cursor) -> u64 {
        let is_new = |(at, _): &(_, u64)| timing::since::<P::Runtime>(*at) < MOVE_EVERY;
        if !self.positions.back().is_some_and(is_new) {
            self.positions.push_back((timing::now::<P::Runtime>(), cursor.applied_index));
        }
        let is_old = |(at, _): &(_, u64)| timing::since::<P::Runtime>(*at) >= KEPT_AFTER_WRITING;
        // The newest position that is old enough stays in front.
        while self.positions.get(1).is_some_and(is_old) {
            self.positions.pop_front();
        }
        self.positions.front().filter(|position| is_old(position)).map_or(0, |(_, index)| *index)
    }

    async fn answer(
        &mut self,
        ask: ProjectionCommand,
        database: &mut A::ProjectionStore,
        cursor: &Cursor,
        view: &State,
    ) -> Result<(), ProjectionError> {
        let done = match &ask {
            ProjectionCommand::Prove(_) => Ok(()),
            ProjectionCommand::Rebuild { .. } => {
                self.say(Phase::BeginningAgain, None);
                begin_again(database, view, Some(cursor), cursor, RebuildReason::Asked, false).await.map(|rows| {
                    self.figures.begun_again.inc();
                    self.figures.rows.inc_by(rows);
                })
            }
        };
        let proof = match done {
            Ok(()) => database.prove(cursor, view).await,
            Err(trouble) => Err(trouble),
        };
        self.moved(cursor);
        match proof {
            Ok(proof) => {
                let _ = ask.into_answer().send(Ok(proof));
                Ok(())
            }
            // The request is repeated once the position of Postgres is known again.
            Err(trouble) => {
                self.pending = Some(ask);
                Err(trouble)
            }
        }
    }

    fn moved(&mut self, cursor: &Cursor) {
        self.last_moved = timing::now::<P::Runtime>();
        self.figures.transactions.inc();
        self.measure(cursor);
        self.status.send_modify(|status| {
            status.phase = Phase::Following;
            status.applied_index = Some(cursor.applied_index);
            status.trouble = None;
        });
        self.figures.trouble.reset();
        self.figures.following.set(1);
    }

    /// Sets the metrics by the newest state, which has moved on during a slow transaction.
    fn measure(&self, cursor: &Cursor) {
        let view = self.replica.view();
        self.figures.applied_index.set(cursor.applied_index.cast_signed());
        self.figures.lag_entries.set(view.at().index.saturating_sub(cursor.applied_index).cast_signed());
        self.lag(&view, cursor.applied_index);
    }

    /// Sets the metrics for the number of waiting events and the age of the oldest.
    fn lag(&self, view: &State, from: u64) {
        self.figures.lag_events.set(view.outbox().len_after(from).cast_signed());
        let oldest = view.outbox().after(from).next().and_then(Result::ok);
        let age_us = oldest.map_or(0, |told| view.at().time.0.saturating_sub(told.at.time.0));
        self.figures.lag_seconds.set(age_us.max(0) as f64 / 1e6);
    }

    fn say(&self, phase: Phase, trouble: Option<&str>) {
        self.figures.following.set(i64::from(phase == Phase::Following));
        if phase == Phase::Elsewhere {
            self.figures.trouble.reset();
            self.figures.lag_entries.set(0);
            self.figures.lag_events.set(0);
            self.figures.lag_seconds.set(0.0);
        }
        self.status.send_modify(|status| {
            status.phase = phase;
            if trouble.is_some() || phase == Phase::Elsewhere {
                status.trouble = trouble.map(Into::into);
            }
        });
    }

    /// Reports a failure: always in the metrics, and in the log only when it changes.
    fn complain(&mut self, trouble: &ProjectionError) {
        let text = trouble.to_string();
        let is_new = self.status.borrow().trouble.as_deref() != Some(text.as_str());
        match trouble {
            ProjectionError::Halted(_) if is_new => {
                tracing::error!(%trouble, "stopped writing to Postgres until an administrator decides");
            }
            _ if is_new => {
                tracing::warn!(%trouble, "cannot write to Postgres; will retry, and bookings are not affected")
            }
            _ => {}
        }
        self.figures.failures.inc();
        self.figures.trouble.reset();
        self.figures.trouble.with_label_values(&[trouble.reason()]).set(1);
        let view = self.replica.view();
        let through = self.status.borrow().applied_index;
        self.lag(&view, through.unwrap_or(0).max(view.outbox().through().unwrap_or_default()));
        if let Some(through) = through {
            self.figures.lag_entries.set(view.at().index.saturating_sub(through).cast_signed());
        }
        self.say(
            if matches!(trouble, ProjectionError::Halted(_)) { Phase::Halted } else { Phase::Waiting },
            Some(&text),
        );
        if let Some(ask) = self.pending.take() {
            let _ = ask.into_answer().send(Err(ProjectionAskError::Trouble(text.into())));
        }
    }
}
