//! Writes rows and the cursor in one transaction.
//!
//! The cursor moves first, by compare-and-set. So if two projectors write, one waits for the other and then finds the
//! cursor moved. If the reply to a commit is lost, reading the cursor shows whether it took effect.

use std::future::Future;
use std::pin::Pin;

use carrel_domain::planted::{self, Bug};
use carrel_domain::state::State;

use crate::cursor::{Cursor, RebuildReason};
use crate::rows::{self, RowChanges, TableRow};
use crate::store::{HistoryGap, RowDeletion, RowPresence, Store, WRITE_LIMIT, answered, answered_within};
use crate::tables::SqlTable;
use crate::trouble::ProjectionError;

/// Rows in one statement: some megabytes, and less than a second of work.
const ROWS_PER_STATEMENT: usize = 5_000;

/// Most refused rows. More than these have another cause, such as a trigger, a rule or an altered table.
const PARKED_MAX: i64 = 1_000;

/// Treatment of rows that Postgres refuses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RefusedRowPolicy {
    /// The whole batch fails.
    Fail,
    /// Refused rows are saved one by one with the reason, and the others are written.
    Park,
}

/// Writes everything between two positions of the cursor.
///
/// # Errors
/// Returns the reason of the failure. Then nothing was written, unless only the reply to the commit was lost.
pub async fn write<S: Store>(
    store: &mut S,
    changes: &RowChanges,
    from: &Cursor,
    to: &Cursor,
    refused: RefusedRowPolicy,
) -> Result<(), ProjectionError> {
    let doing = "writing rows";
    let written = async {
        store.begin().await?;
        let mut writer = TransactionWriter { store, refused, entry: to.applied_index };
        let written = writer.everything(changes, from, to).await;
        writer.end(written).await
    };
    // Writing row by row takes longer.
    match refused {
        RefusedRowPolicy::Fail => answered_within::<S::Runtime, ()>(WRITE_LIMIT, doing, written).await,
        RefusedRowPolicy::Park => answered::<S::Runtime, ()>(doing, written).await,
    }
}

/// Writes all rows of the state in one transaction, and returns their number. Rows that the state no longer holds stay,
/// unless they cannot be true any longer. It takes about as long as inserting all rows.
///
/// # Errors
/// The errors are those of [`write`].
pub async fn begin_again<S: Store>(
    store: &mut S,
    view: &State,
    from: Option<&Cursor>,
    to: &Cursor,
    again: RebuildReason,
    has_gap: bool,
) -> Result<u64, ProjectionError> {
    answered::<S::Runtime, ()>("rewriting all rows", store.begin()).await?;
    let mut writer = TransactionWriter { store, refused: RefusedRowPolicy::Park, entry: to.applied_index };
    let written = writer.everything_anew(view, from, to, again, has_gap).await;
    match written {
        Ok(count) => writer.end(Ok(())).await.map(|()| count),
        Err(trouble) => writer.end(Err(trouble)).await.map(|()| 0),
    }
}

/// Writes within a transaction.
struct TransactionWriter<'a, S> {
    store: &'a mut S,
    refused: RefusedRowPolicy,
    /// Log entry that refused rows are saved under.
    entry: u64,
}

impl<S: Store> TransactionWriter<'_, S> {
    /// Commits rows and cursor, or rolls both back.
    async fn end(self, written: Result<(), ProjectionError>) -> Result<(), ProjectionError> {
        match written {
            Ok(()) => answered::<S::Runtime, ()>("committing", self.store.commit()).await,
            Err(trouble) => {
                // If the rollback fails, too, the connection is lost, and the server discards the transaction.
                let _ = answered_within::<S::Runtime, ()>(WRITE_LIMIT, "rolling back", self.store.roll_back()).await;
                Err(trouble)
            }
        }
    }

    async fn everything(&mut self, changes: &RowChanges, from: &Cursor, to: &Cursor) -> Result<(), ProjectionError> {
        if planted::has(Bug::CursorInSecondTransaction) {
            self.all_rows(changes).await?;
            self.store.commit().await?;
            self.store.begin().await?;
            return self.store.move_cursor(from, to).await;
        }
        if planted::has(Bug::CursorNotCompared) {
            let found = self.store.cursor().await?;
            self.store.move_cursor(found.as_ref().unwrap_or(from), to).await?;
        } else {
            self.store.move_cursor(from, to).await?;
        }
        self.all_rows(changes).await
    }

    async fn all_rows(&mut self, changes: &RowChanges) -> Result<(), ProjectionError> {
        for (table, rows) in &changes.rows {
            let (mut new, mut known) = (Vec::new(), Vec::new());
            for (key, row) in rows {
                let Some(row) = row else { continue };
                let is_new = *table == SqlTable::Claims && changes.new_claims.contains(key);
                // When rows are tried one by one, all that may exist are deleted first.
                if is_new && self.refused == RefusedRowPolicy::Fail { new.push(row) } else { known.push(row) }
            }
            self.put(*table, &known, RowPresence::Known).await?;
            self.put(*table, &new, RowPresence::New).await?;
            let gone: Vec<_> = rows.iter().filter(|(_, row)| row.is_none()).map(|(key, _)| *key).collect();
            if !gone.is_empty() {
                self.store.take_out(*table, &gone).await?;
            }
        }
        for &(from, into) in &changes.merged {
            self.store.merge(from, into).await?;
        }
        if !changes.forgotten.is_empty() {
            let users: Vec<i64> = changes.forgotten.iter().copied().collect();
            self.store.forget(&users).await?;
        }
        for (table, rows) in &changes.history {
            self.put(*table, &rows.iter().collect::<Vec<_>>(), RowPresence::New).await?;
        }
        self.store.check().await
    }

    async fn everything_anew(
        &mut self,
        view: &State,
        from: Option<&Cursor>,
        to: &Cursor,
        again: RebuildReason,
        has_gap: bool,
    ) -> Result<u64, ProjectionError> {
        let doing = "rewriting all rows";
        answered::<S::Runtime, ()>(doing, async {
            match from {
                Some(from) => self.store.move_cursor(from, to).await?,
                None => self.store.set_cursor(to).await?,
            }
            if has_gap {
                self.store.note_gap(gap(from, to, again, view)).await?;
            }
            if let (Some(from), RebuildReason::Asked, true) = (from, again, has_gap) {
                // This cluster never had this history, or has lost it. An administrator has decided to delete it.
                let is_ours = from.cluster_id == to.cluster_id;
                let (lineage, after) = if is_ours { (to.lineage, Some(to.applied_index)) } else { (0, None) };
                self.store.disown(lineage, after).await?;
            }
            self.store.clear_parked().await
        })
        .await?;
        // Archived reservations exist only in Postgres.
        let has_history = view.history().count() > 0 && from.is_none_or(|from| from.cluster_id == to.cluster_id);
        let mut count = 0;
        for table in SqlTable::MIRRORS {
            let clearing = clearing(table, view, has_history);
            answered::<S::Runtime, ()>(doing, self.store.clear(table, clearing)).await?;
            // Ended rows of these tables are still there.
            let known = match table {
                SqlTable::Waits | SqlTable::Strikes => RowPresence::Known,
                SqlTable::Claims if has_history => RowPresence::Known,
                _ => RowPresence::New,
            };
            let mut rows = rows::rows_of(view, table);
            loop {
                let some: Vec<TableRow> = rows.by_ref().take(ROWS_PER_STATEMENT).collect();
                if some.is_empty() {
                    break;
                }
                count += some.len() as u64;
                answered::<S::Runtime, ()>(doing, self.put(table, &some.iter().collect::<Vec<_>>(), known)).await?;
            }
        }
        answered::<S::Runtime, ()>(doing, self.store.check()).await?;
        Ok(count)
    }

    async fn put(&mut self, table: SqlTable, rows: &[&TableRow], known: RowPresence) -> Result<(), ProjectionError> {
        if self.refused == RefusedRowPolicy::Park
            && (table, known) == (SqlTable::Claims, RowPresence::Known)
            && !rows.is_empty()
        {
            // A reservation may take the seat that another one left in this transaction, so all are deleted first.
            let keys: Vec<_> = rows.iter().map(|row| table.key(row)).collect();
            self.store.take_out(table, &keys).await?;
        }
        for some in rows.chunks(ROWS_PER_STATEMENT) {
            match self.refused {
                RefusedRowPolicy::Fail => self.store.insert(table, some, known).await?,
                RefusedRowPolicy::Park => self.put_or_park(table, some, known).await?,
            }
        }
        Ok(())
    }

    /// Halves refused rows until single rows are left, and saves those in `parked_rows`.
    fn put_or_park<'a>(
        &'a mut self,
        table: SqlTable,
        rows: &'a [&'a TableRow],
        known: RowPresence,
    ) -> Pin<Box<dyn Future<Output = Result<(), ProjectionError>> + Send + 'a>> {
        Box::pin(async move {
            self.store.begin_part().await?;
            let mut put = self.store.insert(table, rows, known).await;
            if put.is_ok() {
                put = self.store.check().await;
            }
            match put {
                Ok(()) => self.store.keep_part().await,
                Err(trouble) if trouble.is_of_rows() => {
                    self.store.take_part_back().await?;
                    match rows {
                        [] => Ok(()),
                        [row] => self.park(table, row, &trouble).await,
                        more => {
                            let (first, second) = more.split_at(more.len() / 2);
                            self.put_or_park(table, first, known).await?;
                            self.put_or_park(table, second, known).await
                        }
                    }
                }
                Err(trouble) => Err(trouble),
            }
        })
    }

    async fn park(
        &mut self,
        table: SqlTable,
        row: &TableRow,
        trouble: &ProjectionError,
    ) -> Result<(), ProjectionError> {
        let cause = trouble.to_string();
        let rows = self.store.park(self.entry, table, row, &cause).await?;
        if rows > PARKED_MAX { Err(ProjectionError::TooManyParked { rows, said: cause }) } else { Ok(()) }
    }
}

fn gap(from: Option<&Cursor>, to: &Cursor, again: RebuildReason, view: &State) -> HistoryGap {
    let same = from.filter(|from| (&from.cluster_id, from.lineage) == (&to.cluster_id, to.lineage));
    let last_told = same.map_or(0, |from| from.applied_index.min(to.applied_index.saturating_sub(1)));
    HistoryGap {
        lineage: to.lineage,
        first_entry: last_told + 1,
        last_entry: to.applied_index,
        reason: again,
        next_claim: view.next_claim().0,
    }
}

fn clearing(table: SqlTable, view: &State, has_history: bool) -> RowDeletion {
    let next_claim = view.next_claim().0;
    match table {
        SqlTable::Claims if has_history => RowDeletion::LiveClaims { next_claim },
        SqlTable::Waits => RowDeletion::LiveWaits,
        SqlTable::Strikes if has_history => RowDeletion::StrikesNotOver { next_claim, after: view.at().time },
        _ => RowDeletion::Everything,
    }
}
