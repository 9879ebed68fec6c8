//! The interface to the database, as the projector needs it: one connection, and one transaction at a time. Postgres
//! implements it. In the simulation another store runs in virtual time and fails wherever a server can.

use std::future::Future;
use std::time::Duration;

use carrel_domain::retention::Cutoffs;
use carrel_domain::state::State;
use carrel_domain::time::Timestamp;

use crate::anonymizing::TablePart;
use crate::checking::ProjectionCheck;
use crate::cursor::{Cursor, RebuildReason};
use crate::rows::{TableRow, TableRowKey};
use crate::tables::SqlTable;
use crate::trouble::ProjectionError;
use carrel_replication::timing::{self, Runtime};

/// Longest time for clearing or verifying millions of rows. After it the server counts as unresponsive.
const ANSWER_LIMIT: Duration = Duration::from_secs(90);
/// Longest time for writing some thousand rows, which normally takes well below a second. After it the projector
/// retries with fewer rows.
pub(super) const WRITE_LIMIT: Duration = Duration::from_secs(20);

/// Says whether a table may already have such a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowPresence {
    New,
    /// Existing rows are overwritten.
    Known,
}

/// Log entries whose changes are missing in the history tables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HistoryGap {
    pub lineage: u32,
    pub first_entry: u64,
    pub last_entry: u64,
    pub reason: RebuildReason,
    /// All changes of reservations from this id on are in the history.
    pub next_claim: u64,
}

/// Rows of a table that are deleted before all rows are written again. Archived rows exist only in Postgres, so they
/// stay. Rows that ended but are still in the state are overwritten.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowDeletion {
    Everything,
    /// Live reservations, and those with ids that this cluster has not assigned.
    LiveClaims {
        next_claim: u64,
    },
    LiveWaits,
    /// Strikes for reservations that do not exist, of deleted users, or later than `after`.
    StrikesNotOver {
        next_claim: u64,
        after: Timestamp,
    },
}

/// Address of a database.
pub trait StoreConnector: Send + Sync + 'static {
    type ProjectionStore: Store;

    /// Connects, and creates missing tables.
    fn open(&self) -> impl Future<Output = Result<Self::ProjectionStore, ProjectionError>> + Send;
}

/// One connection to the database. Dropping it discards everything that was not committed.
pub trait Store: Send {
    type Runtime: Runtime;

    /// Returns the version text of the server.
    fn version(&self) -> &str;

    /// Returns the cursor, or `None` if the tables are new.
    fn cursor(&mut self) -> impl Future<Output = Result<Option<Cursor>, ProjectionError>> + Send;

    /// Returns the number of refused rows.
    fn parked(&mut self) -> impl Future<Output = Result<i64, ProjectionError>> + Send;

    /// Compares the database with `view`. Fails with `Moved` unless it is exactly at the same entry.
    fn prove(
        &mut self,
        at: &Cursor,
        view: &State,
    ) -> impl Future<Output = Result<ProjectionCheck, ProjectionError>> + Send;

    fn begin(&mut self) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Commits. After an error it is unknown whether the transaction took effect.
    fn commit(&mut self) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    fn roll_back(&mut self) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Moves the cursor. Fails with `Moved` if it is no longer at `from`. Of two parallel transactions, one waits here
    /// until the other has ended.
    fn move_cursor(&mut self, from: &Cursor, to: &Cursor) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Creates the cursor. Fails with `Moved` if there is one.
    fn set_cursor(&mut self, to: &Cursor) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    fn note_gap(&mut self, gap: HistoryGap) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Deletes history of this lineage and of later ones, after the entry `after`.
    fn disown(&mut self, lineage: u32, after: Option<u64>) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    fn clear(
        &mut self,
        table: SqlTable,
        clearing: RowDeletion,
    ) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Deletes refused rows, except those of history tables, which are not written again.
    fn clear_parked(&mut self) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Deletes everything that is stored under the ids of deleted users.
    fn forget(&mut self, users: &[i64]) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Gives the archived rows of one user to another.
    fn merge(&mut self, from: i64, into: i64) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Removes people from old rows in one part of a table, in a transaction of its own. Returns the next part, or
    /// `None` after the last.
    fn anonymize(
        &mut self,
        cutoffs: &Cutoffs,
        part: TablePart,
    ) -> impl Future<Output = Result<Option<TablePart>, ProjectionError>> + Send;

    fn insert(
        &mut self,
        table: SqlTable,
        rows: &[&TableRow],
        known: RowPresence,
    ) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    fn take_out(
        &mut self,
        table: SqlTable,
        keys: &[TableRowKey],
    ) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Checks the constraint against overlapping reservations, before anything is committed.
    fn check(&mut self) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Begins a part of the transaction that can be rolled back separately.
    fn begin_part(&mut self) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    fn keep_part(&mut self) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    fn take_part_back(&mut self) -> impl Future<Output = Result<(), ProjectionError>> + Send;

    /// Saves a refused row, and returns how many there are.
    fn park(
        &mut self,
        entry: u64,
        table: SqlTable,
        row: &TableRow,
        cause: &str,
    ) -> impl Future<Output = Result<i64, ProjectionError>> + Send;
}

/// Limits the time for an answer. A server that hangs or a network that drops packets must not stop the projection for
/// ever.
pub(super) async fn answered<RT: Runtime, T>(
    doing: &'static str,
    asked: impl Future<Output = Result<T, ProjectionError>> + Send,
) -> Result<T, ProjectionError> {
    answered_within::<RT, T>(ANSWER_LIMIT, doing, asked).await
}

pub(super) async fn answered_within<RT: Runtime, T>(
    within: Duration,
    doing: &'static str,
    asked: impl Future<Output = Result<T, ProjectionError>> + Send,
) -> Result<T, ProjectionError> {
    timing::within::<RT, _>(within, asked).await.unwrap_or(Err(ProjectionError::Silent { doing, within }))
}
