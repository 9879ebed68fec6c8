//! One connection to the simulated Postgres. It implements the statements of the node's own projection.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use carrel_domain::retention::Cutoffs;
use carrel_domain::state::State;
use carrel_projection::anonymizing::TablePart;
use carrel_projection::checking::ProjectionCheck;
use carrel_projection::cursor::Cursor;
use carrel_projection::rows::{ColumnValue, TableRow, TableRowKey};
use carrel_projection::store::{HistoryGap, RowDeletion, RowPresence, Store, StoreConnector};
use carrel_projection::tables::SqlTable;
use carrel_projection::trouble::ProjectionError;
use openraft::type_config::TypeConfigExt;

use crate::machines::network::Slot;
use crate::machines::runtime::ProcessRuntime;
use crate::machines::world::Rt;
use crate::marks::Mark;
use crate::postgres::{PostgresTables, SimulatedPostgres, count, number, row_key, value, word};

/// Duration of one statement, there and back, in microseconds.
const TRAVEL_US: std::ops::Range<u64> = 200..6_000;
/// Time after which a client gives up a statement that cannot reach the server, in milliseconds.
const GIVEN_UP_MS: std::ops::Range<u64> = 200..3_000;
const LOOK_EVERY: Duration = Duration::from_millis(5);
/// Time limit for a lock, equal to the one that the node sets on every connection.
const LOCK_LIMIT: Duration = Duration::from_secs(5);

/// States of a claim that occupies a seat.
const LIVE: [&str; 4] = ["HELD", "CONFIRMED", "CHECKED_IN", "AWAY"];

#[derive(Clone)]
pub struct PostgresAddress {
    server: Arc<SimulatedPostgres>,
    slot: Slot,
}

impl PostgresAddress {
    #[must_use]
    pub fn new(server: &Arc<SimulatedPostgres>, slot: Slot) -> Self {
        Self { server: Arc::clone(server), slot }
    }
}

impl StoreConnector for PostgresAddress {
    type ProjectionStore = SimulatedConnection;

    async fn open(&self) -> Result<SimulatedConnection, ProjectionError> {
        let (number, epoch) = {
            let mut inner = self.server.inner();
            inner.next_connection += 1;
            (inner.next_connection, inner.epoch)
        };
        let mut connection = SimulatedConnection {
            server: Arc::clone(&self.server),
            slot: self.slot,
            number,
            epoch,
            work: None,
            part: None,
        };
        connection.round_trip().await?;
        Ok(connection)
    }
}

pub struct SimulatedConnection {
    server: Arc<SimulatedPostgres>,
    slot: Slot,
    number: u64,
    epoch: u64,
    /// The tables as the transaction has changed them; `None` until it writes.
    work: Option<PostgresTables>,
    /// The tables as they were at the savepoint.
    part: Option<PostgresTables>,
}

impl SimulatedConnection {
    /// Waits for one round trip to the server. A connection that ends takes its transaction with it.
    async fn round_trip(&mut self) -> Result<(), ProjectionError> {
        let takes = {
            let mut inner = self.server.inner();
            let most_us = inner.slow_us.unwrap_or(TRAVEL_US.end);
            inner.dice.micros(TRAVEL_US.start..most_us)
        };
        Rt::sleep(takes).await;
        let given_up = {
            let mut inner = self.server.inner();
            inner.cut.contains(&self.slot).then(|| inner.dice.millis(GIVEN_UP_MS))
        };
        if let Some(given_up) = given_up {
            Rt::sleep(given_up).await;
            self.end();
        }
        self.expect_alive()
    }

    fn expect_alive(&self) -> Result<(), ProjectionError> {
        let inner = self.server.inner();
        if inner.is_up && inner.epoch == self.epoch { Ok(()) } else { Err(gone()) }
    }

    /// Ends the connection: no more answers come on it.
    fn end(&mut self) {
        self.epoch = u64::MAX;
        self.let_go();
    }

    fn let_go(&mut self) {
        (self.work, self.part) = (None, None);
        let mut inner = self.server.inner();
        if inner.writer == Some(self.number) {
            inner.writer = None;
        }
    }

    /// Returns the tables for writing. No other transaction can write until this one is over.
    async fn write(&mut self) -> Result<&mut PostgresTables, ProjectionError> {
        self.round_trip().await?;
        if self.work.is_none() {
            let deadline = self.server.witness.time().elapsed() + LOCK_LIMIT;
            loop {
                self.expect_alive()?;
                {
                    let mut inner = self.server.inner();
                    if inner.writer.is_none() {
                        inner.writer = Some(self.number);
                        self.work = Some(PostgresTables::clone(&inner.committed));
                        break;
                    }
                }
                if self.server.witness.time().elapsed() > deadline {
                    return Err(refused("waiting for a lock", "55P03", "canceling statement due to lock timeout"));
                }
                Rt::sleep(LOOK_EVERY).await;
            }
        }
        Ok(self.work.as_mut().expect("taken above"))
    }

    /// Returns the tables as this transaction sees them.
    fn read(&self) -> Arc<PostgresTables> {
        self.work.as_ref().map_or_else(|| Arc::clone(&self.server.inner().committed), |work| Arc::new(work.clone()))
    }
}

impl Store for SimulatedConnection {
    type Runtime = ProcessRuntime;

    fn version(&self) -> &str {
        "in virtual time"
    }

    async fn cursor(&mut self) -> Result<Option<Cursor>, ProjectionError> {
        self.round_trip().await?;
        Ok(self.read().cursor.clone())
    }

    async fn parked(&mut self) -> Result<i64, ProjectionError> {
        self.round_trip().await?;
        Ok(count(self.read().parked.len()))
    }

    async fn prove(&mut self, at: &Cursor, view: &State) -> Result<ProjectionCheck, ProjectionError> {
        self.round_trip().await?;
        let tables = self.read();
        if tables.cursor.as_ref() != Some(at) {
            return Err(ProjectionError::Moved);
        }
        Ok(tables.proof(at, view))
    }

    async fn begin(&mut self) -> Result<(), ProjectionError> {
        self.round_trip().await
    }

    async fn commit(&mut self) -> Result<(), ProjectionError> {
        let breaks = {
            let mut inner = self.server.inner();
            let permille = inner.breaks_permille;
            inner.dice.happens(permille)
        };
        if breaks && self.server.inner().dice.happens(500) {
            self.server.marks.hit(Mark::CommitLost);
            self.end();
            return Err(gone());
        }
        self.round_trip().await?;
        if let Some(work) = self.work.take() {
            self.server.take(work);
        }
        self.let_go();
        if breaks {
            self.server.marks.hit(Mark::CommitUnknown);
            self.end();
            return Err(gone());
        }
        Ok(())
    }

    async fn roll_back(&mut self) -> Result<(), ProjectionError> {
        self.let_go();
        self.round_trip().await
    }

    async fn move_cursor(&mut self, from: &Cursor, to: &Cursor) -> Result<(), ProjectionError> {
        let marks = Arc::clone(&self.server.marks);
        let tables = self.write().await?;
        if tables.cursor.as_ref() != Some(from) {
            marks.hit(Mark::ProjectorsMet);
            return Err(ProjectionError::Moved);
        }
        tables.cursor = Some(to.clone());
        Ok(())
    }

    async fn set_cursor(&mut self, to: &Cursor) -> Result<(), ProjectionError> {
        let tables = self.write().await?;
        if tables.cursor.is_some() {
            return Err(ProjectionError::Moved);
        }
        tables.cursor = Some(to.clone());
        Ok(())
    }

    async fn note_gap(&mut self, gap: HistoryGap) -> Result<(), ProjectionError> {
        self.write().await?.gaps.insert((gap.lineage, gap.first_entry), gap.next_claim);
        Ok(())
    }

    async fn disown(&mut self, lineage: u32, after: Option<u64>) -> Result<(), ProjectionError> {
        let tables = self.write().await?;
        let after = after.map_or(-1, |after| i64::try_from(after).expect("a run is short"));
        for table in SqlTable::HISTORY {
            tables.of(table).retain(|_, row| {
                number(table, row, "lineage") < i64::from(lineage) || number(table, row, "entry") <= after
            });
        }
        Ok(())
    }

    async fn clear(&mut self, table: SqlTable, clearing: RowDeletion) -> Result<(), ProjectionError> {
        let tables = self.write().await?;
        let users: BTreeSet<i64> = tables.of(SqlTable::Users).keys().map(|key| key[0]).collect();
        let rows = tables.of(table);
        match clearing {
            RowDeletion::Everything => rows.clear(),
            RowDeletion::LiveClaims { next_claim } => {
                let next_claim = i64::try_from(next_claim).expect("a run is short");
                rows.retain(|key, row| key[0] < next_claim && !LIVE.contains(&word(table, row, "state")));
            }
            RowDeletion::LiveWaits => {
                rows.retain(|_, row| !["WAITING", "OFFERED"].contains(&word(table, row, "state")));
            }
            RowDeletion::StrikesNotOver { next_claim, after } => {
                let next_claim = i64::try_from(next_claim).expect("a run is short");
                rows.retain(|key, row| {
                    let is_later = matches!(value(table, row, "at"), ColumnValue::Time(Some(at)) if *at > after);
                    key[1] < next_claim && users.contains(&key[0]) && !is_later
                });
            }
        }
        Ok(())
    }

    async fn clear_parked(&mut self) -> Result<(), ProjectionError> {
        self.write().await?.parked.retain(|(table, _)| SqlTable::HISTORY.contains(table));
        Ok(())
    }

    async fn forget(&mut self, users: &[i64]) -> Result<(), ProjectionError> {
        self.write().await?.of(SqlTable::Strikes).retain(|key, _| !users.contains(&key[0]));
        Ok(())
    }

    async fn merge(&mut self, _: i64, _: i64) -> Result<(), ProjectionError> {
        unreachable!("simulated staff merge no accounts")
    }

    async fn anonymize(&mut self, _: &Cutoffs, _: TablePart) -> Result<Option<TablePart>, ProjectionError> {
        unreachable!("simulated libraries set no periods")
    }

    async fn insert(&mut self, table: SqlTable, rows: &[&TableRow], known: RowPresence) -> Result<(), ProjectionError> {
        let tables = self.write().await?.of(table);
        for row in rows {
            let before = tables.insert(row_key(table, row), Arc::new(TableRow::clone(row)));
            if before.is_some() && known == RowPresence::New {
                return Err(refused("writing rows", "23505", "duplicate key value violates unique constraint"));
            }
        }
        Ok(())
    }

    async fn take_out(&mut self, table: SqlTable, keys: &[TableRowKey]) -> Result<(), ProjectionError> {
        let tables = self.write().await?.of(table);
        let columns = table.key_names().len();
        for (first, second) in keys {
            tables.remove([*first, *second][..columns].as_ref());
        }
        Ok(())
    }

    async fn check(&mut self) -> Result<(), ProjectionError> {
        let claims = self.write().await?.of(SqlTable::Claims);
        let mut live: Vec<(i64, i64, i64)> = claims
            .values()
            .filter(|row| LIVE.contains(&word(SqlTable::Claims, row, "state")))
            .map(|row| {
                let at = |name: &str| match value(SqlTable::Claims, row, name) {
                    ColumnValue::Time(Some(at)) => at.0,
                    other => unreachable!("a claim has {other:?} for {name}"),
                };
                (number(SqlTable::Claims, row, "seat_id"), at("starts_at"), at("ends_at"))
            })
            .collect();
        live.sort_unstable();
        let overlaps = live.iter().zip(live.iter().skip(1)).any(|(one, next)| one.0 == next.0 && one.2 > next.1);
        if overlaps { Err(refused("writing rows", "23P01", "claims_do_not_overlap")) } else { Ok(()) }
    }

    async fn begin_part(&mut self) -> Result<(), ProjectionError> {
        let before = self.write().await?.clone();
        self.part = Some(before);
        Ok(())
    }

    async fn keep_part(&mut self) -> Result<(), ProjectionError> {
        self.part = None;
        self.round_trip().await
    }

    async fn take_part_back(&mut self) -> Result<(), ProjectionError> {
        self.round_trip().await?;
        self.work = self.part.take().or(self.work.take());
        Ok(())
    }

    async fn park(&mut self, _: u64, table: SqlTable, row: &TableRow, cause: &str) -> Result<i64, ProjectionError> {
        let key = format!("{:?}", row_key(table, row));
        self.server.witness.accuse("no row is refused", format!("{} {key}: {cause}", table.name()));
        let tables = self.write().await?;
        tables.parked.push((table, key));
        Ok(count(tables.parked.len()))
    }
}

impl Drop for SimulatedConnection {
    fn drop(&mut self) {
        self.let_go();
    }
}

fn gone() -> ProjectionError {
    ProjectionError::Unreachable("the connection was reset".to_owned())
}

fn refused(doing: &'static str, code: &str, said: &str) -> ProjectionError {
    ProjectionError::Refused { doing, said: said.to_owned(), code: code.to_owned() }
}

impl std::fmt::Debug for SimulatedConnection {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SimulatedConnection").field("slot", &self.slot).finish_non_exhaustive()
    }
}

impl std::fmt::Debug for PostgresAddress {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PostgresAddress").field("slot", &self.slot).finish_non_exhaustive()
    }
}
