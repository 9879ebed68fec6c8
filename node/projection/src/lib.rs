//! The projection: a copy of the cluster's data in Postgres, for history, reports, joins and backups. This is the only
//! folder that uses sqlx.
//!
//! The log decides, and Postgres follows. Changes that are not in Postgres yet stay in the replicated state
//! (`carrel_domain::outbox`). So no failure of Postgres, of a leader or of the whole cluster loses a change or writes
//! one twice. Rows and cursor change in one transaction, by compare-and-set, and after any failure the leader reads the
//! cursor again. Bookings never wait for Postgres.
//!
//! ```text
//! state.outbox ── rows ──► Changes ── writing ──► one transaction: cursor + rows
//!       ▲                                              │
//!       └──── Projected { through } ◄──────────────────┘
//! ```

// In reading order: the rows and tables, the cursor, errors, the writer, and the reader.
pub mod tables;
pub mod rows;
pub mod cursor;
pub mod trouble;
pub mod store;
mod postgres;
pub mod writing;
pub mod checking;
mod figures;
mod retention;
mod projector;
mod queries;
pub mod opening_hours;
pub mod usage;

use postgres::{address, copying, statements};
pub use postgres::{anonymizing, database};
pub use queries::{history, reading, reports};
use std::future::Future;
use std::sync::Arc;

use prometheus::Registry;
use thiserror::Error;
use tokio::sync::{mpsc, oneshot, watch};
use tokio_util::sync::CancellationToken;

use crate::checking::ProjectionCheck;
use crate::database::Address;
use crate::figures::ProjectionMetrics;
use crate::projector::Projector;
use crate::store::StoreConnector;
use carrel_replication::live::LiveNode;
use carrel_replication::node::RaftNode;
use carrel_replication::peers::Transport;
use carrel_replication::platform::Platform;

/// Requests for a verification or a rebuild that may wait. They run one after the other.
const ASKS_MAX: usize = 8;

/// Status of the projection, as this node sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProjectionStatus {
    pub phase: Phase,
    /// All entries up to this index are in Postgres, as far as this node knows.
    pub applied_index: Option<u64>,
    pub server_version: Option<String>,
    pub parked_rows: i64,
    /// Text of the current failure.
    pub trouble: Option<Arc<str>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// Another node leads and writes.
    Elsewhere,
    Connecting,
    /// All rows are being written again from the state.
    BeginningAgain,
    Following,
    /// A failure stops the projection; it is retried.
    Waiting,
    /// The database does not belong to this cluster or its current history. An administrator has to decide.
    Halted,
}

#[derive(Debug, Error)]
pub enum ProjectionStartError {
    #[error("cannot start the projection thread")]
    Thread(#[from] std::io::Error),
    #[error("cannot register a metric of the projection")]
    Metrics(#[from] prometheus::Error),
}

/// Reason why a request has no answer.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum ProjectionAskError {
    #[error("this node is not the leader")]
    NotLeader,
    #[error("{0}")]
    Trouble(Arc<str>),
    #[error("too many requests are waiting already: try again later")]
    Busy,
}

pub(crate) type ProofSender = oneshot::Sender<Result<ProjectionCheck, ProjectionAskError>>;

#[derive(Debug)]
pub(crate) enum ProjectionCommand {
    Prove(ProofSender),
    Rebuild { adopt: bool, answer: ProofSender },
}

impl ProjectionCommand {
    fn into_answer(self) -> ProofSender {
        match self {
            Self::Prove(answer) | Self::Rebuild { answer, .. } => answer,
        }
    }
}

/// Handle for requests to the projection. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Projection {
    asks: mpsc::Sender<ProjectionCommand>,
    status: watch::Receiver<ProjectionStatus>,
}

impl Projection {
    /// Starts the projection on a thread of its own, so that neither heartbeats nor calls wait for rows.
    ///
    /// # Errors
    /// If the thread cannot be started, or if a metric of the same name is already registered.
    pub fn begin(
        node: LiveNode,
        address: Address,
        history_days: u32,
        registry: &Registry,
        stop: CancellationToken,
    ) -> Result<Self, ProjectionStartError> {
        let (projection, work) = Self::of(node, address, history_days, registry)?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let work = move || {
            // Changes that are not written yet stay in the replicated state, whatever ends this thread.
            let _ = runtime.block_on(stop.run_until_cancelled_owned(work));
        };
        std::thread::Builder::new().name("carrel-record".into()).spawn(work)?;
        Ok(projection)
    }

    /// Returns a projection to any store, and the future that runs it for as long as the node runs.
    ///
    /// # Errors
    /// If a metric of the same name is already registered.
    pub fn of<P: Platform, N: Transport<P>, A: StoreConnector>(
        node: RaftNode<P, N>,
        place: A,
        history_days: u32,
        registry: &Registry,
    ) -> Result<(Self, impl Future<Output = ()> + Send + use<P, N, A>), prometheus::Error> {
        let (asks, asked) = mpsc::channel(ASKS_MAX);
        let first = ProjectionStatus {
            phase: Phase::Elsewhere,
            applied_index: None,
            server_version: None,
            parked_rows: 0,
            trouble: None,
        };
        let (sender, status) = watch::channel(first);
        let projector = Projector::new(node, place, sender, asked, history_days, ProjectionMetrics::new(registry)?);
        Ok((Self { asks, status }, projector.run()))
    }

    #[must_use]
    pub fn status(&self) -> ProjectionStatus {
        self.status.borrow().clone()
    }

    /// Verifies that the rows in Postgres equal the state at one entry, and returns the differences. Only the leader
    /// can do this.
    ///
    /// # Errors
    /// If this node is not the leader, or if Postgres cannot be read.
    pub async fn prove(&self) -> Result<ProjectionCheck, ProjectionAskError> {
        self.ask(ProjectionCommand::Prove).await
    }

    /// Writes all rows again from the state and verifies them. With `adopt` it also overwrites a database that is ahead
    /// of this cluster or belongs to another one.
    ///
    /// # Errors
    /// The errors are those of [`Projection::prove`].
    pub async fn rebuild(&self, adopt: bool) -> Result<ProjectionCheck, ProjectionAskError> {
        self.ask(|answer| ProjectionCommand::Rebuild { adopt, answer }).await
    }

    async fn ask(
        &self,
        ask: impl FnOnce(ProofSender) -> ProjectionCommand,
    ) -> Result<ProjectionCheck, ProjectionAskError> {
        let (answer, answered) = oneshot::channel();
        self.asks.try_send(ask(answer)).map_err(|_| ProjectionAskError::Busy)?;
        // A projector that stops no longer leads.
        answered.await.unwrap_or(Err(ProjectionAskError::NotLeader))
    }
}
