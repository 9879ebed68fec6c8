//! Reads older history and reports from Postgres, for callers that wait for the answer.
//!
//! It has a few connections of its own, so that a report never delays the projection. If the server is down, busy or
//! slow, callers learn this within seconds. Bookings are not affected.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use carrel_domain::request::At;
use sqlx::Transaction;
use sqlx::postgres::{PgConnectOptions, PgPool, PgPoolOptions, Postgres};
use thiserror::Error;
use tokio::sync::{Semaphore, SemaphorePermit};

use crate::cursor::Cursor;
use crate::database::{Address, CURSOR, cursor, statement};
use crate::trouble::ProjectionError;
use carrel_replication::live::LiveNode;

/// Reads at once on one node. A report keeps one core of the database server busy for up to a second.
pub const READS_MAX: usize = 3;

/// Longest wait for another read to finish, and then again for a connection. While no server listens, connecting is
/// retried for this whole time. Both waits together end before a client gives up an attempt after 2 s, so it learns the
/// reason.
const WAIT_LIMIT: Duration = Duration::from_millis(800);

/// Longest time for an answer. Reports over ten years of a busy campus take less, and callers wait longer.
const ANSWER_LIMIT: Duration = Duration::from_secs(20);

/// Settings at the beginning of each transaction, as in [`LIMITS`](crate::database::LIMITS). The server's own time
/// limit is shorter, so that the server reports it.
///
/// JIT is off because compiling a statement takes longer than running it. Counts by hour fit into memory, which the
/// planner cannot know. Parallel workers are cheap here, because they return few rows.
const ONE_MOMENT: &str = "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY; \
     SET LOCAL statement_timeout = '18s'; SET LOCAL lock_timeout = '2s'; \
     SET LOCAL idle_in_transaction_session_timeout = '30s'; SET LOCAL client_min_messages = 'warning'; \
     SET LOCAL jit = off; SET LOCAL work_mem = '64MB'; SET LOCAL enable_sort = off; \
     SET LOCAL parallel_setup_cost = 100; SET LOCAL parallel_tuple_cost = 0.001";

/// Reason why there is no answer.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum HistoryReadError {
    #[error("this node is already creating {READS_MAX} other reports")]
    Busy,
    #[error("the report takes longer than {} s", ANSWER_LIMIT.as_secs())]
    TooLong,
    /// The cause is for the log, not for users.
    #[error("cannot read from Postgres: {0}")]
    Unreadable(Arc<str>),
}

/// Reads history and reports. Cheap to clone.
#[derive(Clone, Debug)]
pub struct HistoryReader {
    node: LiveNode,
    address: Address,
    pool: PgPool,
    turns: Arc<Semaphore>,
}

/// A consistent snapshot of the database, in a read-only transaction.
pub(crate) struct DatabaseSnapshot<'a> {
    pub transaction: Transaction<'static, Postgres>,
    pub at: At,
    _turn: SemaphorePermit<'a>,
}

impl HistoryReader {
    /// Creates a reader, which does not connect before the first read. Must be called inside a Tokio runtime.
    #[must_use]
    pub fn new(node: LiveNode, address: Address) -> Self {
        let pool = PgPoolOptions::new()
            .max_connections(READS_MAX as u32)
            .acquire_timeout(WAIT_LIMIT)
            .idle_timeout(Duration::from_secs(60))
            // The server's address is set before each connection.
            .connect_lazy_with(PgConnectOptions::new_without_pgpass());
        Self { node, address, pool, turns: Arc::new(Semaphore::new(READS_MAX)) }
    }

    /// Runs a read with a time limit, and logs why it failed.
    pub(crate) async fn answered<T>(
        &self,
        asked: impl Future<Output = Result<T, HistoryReadError>>,
    ) -> Result<T, HistoryReadError> {
        let answer = tokio::time::timeout(ANSWER_LIMIT, asked).await.unwrap_or(Err(HistoryReadError::TooLong));
        if let Err(trouble) = &answer {
            tracing::warn!(%trouble, "cannot read a report or older history; the caller gets an error");
        }
        answer
    }

    pub(crate) async fn moment(&self) -> Result<DatabaseSnapshot<'_>, HistoryReadError> {
        let turn = tokio::time::timeout(WAIT_LIMIT, self.turns.acquire()).await;
        let turn = turn.map_err(|_| HistoryReadError::Busy)?.map_err(|_| HistoryReadError::Busy)?;
        let trouble = |trouble: ProjectionError| HistoryReadError::Unreadable(trouble.to_string().into());
        // The address is read again, because the password may have changed.
        let options = self.address.options().map_err(trouble)?;
        self.pool.set_connect_options(options.application_name("carrel reports"));
        let mut transaction = self.pool.begin().await?;
        sqlx::raw_sql(ONE_MOMENT).execute(&mut *transaction).await?;
        let row = statement(CURSOR).fetch_optional(&mut *transaction).await?;
        let found = row.map(|row| cursor(&row)).transpose()?;
        let nothing = || HistoryReadError::Unreadable("the database is empty".into());
        let Cursor { cluster_id, lineage: _, applied_index, applied_time } = found.ok_or_else(nothing)?;
        let own = self.node.identity().member_of.map(|me| me.cluster_id.to_string());
        if own.as_ref() != Some(&cluster_id) {
            return Err(HistoryReadError::Unreadable("the database belongs to another cluster".into()));
        }
        Ok(DatabaseSnapshot { transaction, at: At { index: applied_index, time: applied_time }, _turn: turn })
    }
}

impl From<sqlx::Error> for HistoryReadError {
    fn from(error: sqlx::Error) -> Self {
        match &error {
            // The server has cancelled the statement after its time limit.
            sqlx::Error::Database(database) if database.code().as_deref() == Some("57014") => Self::TooLong,
            _ => Self::Unreadable(ProjectionError::of("reading")(error).to_string().into()),
        }
    }
}
