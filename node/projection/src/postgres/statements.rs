//! The SQL statements that write rows and the cursor.

use std::collections::BTreeSet;

use carrel_domain::retention::Cutoffs;
use carrel_domain::state::State;
use serde_json::json;
use sqlx::postgres::{PgArguments, Postgres};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, PgConnection, Row as _};

use crate::anonymizing::{TablePart, anonymize};
use crate::checking::ProjectionCheck;
use crate::copying;
use crate::cursor::Cursor;
use crate::database::{Address, CURSOR, Database, LIMITS, cursor, instant, statement};
use crate::rows::{ColumnValue, TableRow, TableRowKey};
use crate::store::{
    HistoryGap, RowDeletion, RowPresence, Store, StoreConnector, WRITE_LIMIT, answered, answered_within,
};
use crate::tables::{Column, ColumnKind, SqlTable};
use crate::trouble::ProjectionError;
use carrel_replication::timing::ServerRuntime;

impl StoreConnector for Address {
    type ProjectionStore = Database;

    async fn open(&self) -> Result<Database, ProjectionError> {
        Database::open(self).await
    }
}

impl Store for Database {
    type Runtime = ServerRuntime;

    fn version(&self) -> &str {
        &self.version
    }

    async fn cursor(&mut self) -> Result<Option<Cursor>, ProjectionError> {
        let doing = "reading the cursor";
        let read = sqlx::raw_sql(CURSOR).fetch_optional(&mut self.connection);
        let read = async { read.await.map_err(ProjectionError::of(doing)) };
        let row = answered_within::<ServerRuntime, _>(WRITE_LIMIT, doing, read).await?;
        row.map(|row| cursor(&row).map_err(ProjectionError::of(doing))).transpose()
    }

    async fn parked(&mut self) -> Result<i64, ProjectionError> {
        let doing = "counting refused rows";
        let counted = self.count_parked();
        answered::<ServerRuntime, _>(doing, async { counted.await.map_err(ProjectionError::of(doing)) }).await
    }

    async fn prove(&mut self, at: &Cursor, view: &State) -> Result<ProjectionCheck, ProjectionError> {
        self.compare_with(at, view).await
    }

    async fn begin(&mut self) -> Result<(), ProjectionError> {
        let begun = sqlx::raw_sql(AssertSqlSafe(format!("BEGIN; {LIMITS}"))).execute(&mut self.connection).await;
        begun.map(drop).map_err(ProjectionError::of("writing rows"))
    }

    async fn commit(&mut self) -> Result<(), ProjectionError> {
        sqlx::raw_sql("COMMIT").execute(&mut self.connection).await.map(drop).map_err(ProjectionError::of("committing"))
    }

    async fn roll_back(&mut self) -> Result<(), ProjectionError> {
        self.run("ROLLBACK").await
    }

    async fn move_cursor(&mut self, from: &Cursor, to: &Cursor) -> Result<(), ProjectionError> {
        let moved = statement(
            "UPDATE projection_cursor SET cluster_id = $1, lineage = $2, applied_index = $3, applied_time = $4 \
             WHERE cluster_id = $5 AND lineage = $6 AND applied_index = $7 AND applied_time = $8",
        );
        let moved = bind_cursor(bind_cursor(moved, to), from).execute(&mut self.connection).await;
        match moved.map_err(ProjectionError::of("moving the cursor"))?.rows_affected() {
            1 => Ok(()),
            _ => Err(ProjectionError::Moved),
        }
    }

    async fn set_cursor(&mut self, to: &Cursor) -> Result<(), ProjectionError> {
        let set = statement(
            "INSERT INTO projection_cursor (cluster_id, lineage, applied_index, applied_time) VALUES ($1, $2, $3, $4) \
             ON CONFLICT DO NOTHING",
        );
        let set = bind_cursor(set, to).execute(&mut self.connection).await;
        match set.map_err(ProjectionError::of("setting the cursor"))?.rows_affected() {
            1 => Ok(()),
            _ => Err(ProjectionError::Moved),
        }
    }

    async fn note_gap(&mut self, gap: HistoryGap) -> Result<(), ProjectionError> {
        let noted = statement(
            "INSERT INTO history_gaps (lineage, first_entry, last_entry, reason, next_claim) VALUES ($1, $2, $3, $4, $5) \
             ON CONFLICT (lineage, first_entry) DO UPDATE SET last_entry = EXCLUDED.last_entry, \
             reason = EXCLUDED.reason, next_claim = EXCLUDED.next_claim",
        );
        let noted = noted.bind(i64::from(gap.lineage)).bind(number(gap.first_entry)).bind(number(gap.last_entry));
        let noted = noted.bind(gap.reason.name()).bind(number(gap.next_claim)).execute(&mut self.connection).await;
        noted.map(drop).map_err(ProjectionError::of("noting a gap"))
    }

    async fn disown(&mut self, lineage: u32, after: Option<u64>) -> Result<(), ProjectionError> {
        for table in SqlTable::HISTORY {
            let sql = format!("DELETE FROM {} WHERE lineage >= $1 AND entry > $2", table.name());
            let disowned = statement(AssertSqlSafe(sql)).bind(i64::from(lineage)).bind(after.map_or(-1, number));
            let disowned = disowned.execute(&mut self.connection).await;
            disowned.map_err(ProjectionError::of("clearing tables"))?;
        }
        Ok(())
    }

    async fn clear(&mut self, table: SqlTable, clearing: RowDeletion) -> Result<(), ProjectionError> {
        let name = table.name();
        let sql = match clearing {
            RowDeletion::Everything => format!("DELETE FROM {name}"),
            RowDeletion::LiveClaims { next_claim } => format!(
                "DELETE FROM {name} WHERE id >= {} OR state IN ('HELD', 'CONFIRMED', 'CHECKED_IN', 'AWAY')",
                number(next_claim)
            ),
            RowDeletion::LiveWaits => format!("DELETE FROM {name} WHERE state IN ('WAITING', 'OFFERED')"),
            RowDeletion::StrikesNotOver { next_claim, after } => format!(
                "DELETE FROM {name} WHERE claim_id >= {} OR user_id NOT IN (SELECT id FROM users) \
                 OR at > to_timestamp({}::double precision / 1000000)",
                number(next_claim),
                after.0
            ),
        };
        let cleared = statement(AssertSqlSafe(sql)).execute(&mut self.connection).await;
        cleared.map(drop).map_err(ProjectionError::of("clearing tables"))
    }

    async fn clear_parked(&mut self) -> Result<(), ProjectionError> {
        self.run("DELETE FROM parked_rows WHERE table_name NOT IN ('claim_transitions', 'audit')").await
    }

    async fn forget(&mut self, users: &[i64]) -> Result<(), ProjectionError> {
        for sql in [
            "DELETE FROM strikes WHERE user_id = ANY($1::bigint[])",
            "DELETE FROM parked_rows WHERE table_name = 'users' AND key = ANY($1::bigint[]::text[])",
        ] {
            let forgotten = statement(sql).bind(users).execute(&mut self.connection).await;
            forgotten.map_err(ProjectionError::of("writing rows"))?;
        }
        Ok(())
    }

    async fn merge(&mut self, from: i64, into: i64) -> Result<(), ProjectionError> {
        for sql in [
            "UPDATE claims SET holder_id = $2 WHERE holder_id = $1",
            "UPDATE waits SET user_id = $2 WHERE user_id = $1",
            "INSERT INTO strikes SELECT $2, claim_id, at, cause, waived FROM strikes WHERE user_id = $1 \
             ON CONFLICT DO NOTHING",
        ] {
            let merged = statement(sql).bind(from).bind(into).execute(&mut self.connection).await;
            merged.map_err(ProjectionError::of("writing rows"))?;
        }
        Ok(())
    }

    async fn anonymize(&mut self, cutoffs: &Cutoffs, part: TablePart) -> Result<Option<TablePart>, ProjectionError> {
        let doing = "removing people from old rows";
        let done = async { anonymize(&mut self.connection, cutoffs, part).await.map_err(ProjectionError::of(doing)) };
        answered::<ServerRuntime, _>(doing, done).await
    }

    async fn insert(&mut self, table: SqlTable, rows: &[&TableRow], known: RowPresence) -> Result<(), ProjectionError> {
        if rows.is_empty() {
            return Ok(());
        }
        if known == RowPresence::New {
            return self.copy(table, rows).await;
        }
        let mut query = statement(AssertSqlSafe(table.insert()));
        for (index, column) in table.columns().iter().enumerate() {
            query = bind_column(query, *column, rows.iter().map(|row| &row[index]));
        }
        query.execute(&mut self.connection).await.map(drop).map_err(ProjectionError::of("writing rows"))
    }

    async fn take_out(&mut self, table: SqlTable, keys: &[TableRowKey]) -> Result<(), ProjectionError> {
        let mut query = statement(AssertSqlSafe(table.delete()));
        query = query.bind(keys.iter().map(|key| key.0).collect::<Vec<i64>>());
        if table.key_names().len() > 1 {
            query = query.bind(keys.iter().map(|key| key.1).collect::<Vec<i64>>());
        }
        query.execute(&mut self.connection).await.map(drop).map_err(ProjectionError::of("taking rows out"))
    }

    async fn check(&mut self) -> Result<(), ProjectionError> {
        self.run("SET CONSTRAINTS ALL IMMEDIATE").await
    }

    async fn begin_part(&mut self) -> Result<(), ProjectionError> {
        self.run("SAVEPOINT some_rows").await
    }

    async fn keep_part(&mut self) -> Result<(), ProjectionError> {
        self.run("SET CONSTRAINTS ALL DEFERRED").await?;
        self.run("RELEASE SAVEPOINT some_rows").await
    }

    async fn take_part_back(&mut self) -> Result<(), ProjectionError> {
        self.run("ROLLBACK TO SAVEPOINT some_rows").await?;
        self.run("RELEASE SAVEPOINT some_rows").await
    }

    async fn park(&mut self, entry: u64, table: SqlTable, row: &TableRow, cause: &str) -> Result<i64, ProjectionError> {
        let doing = "saving a refused row";
        let (key, content) = (key_text(table, row), content(table, row));
        tracing::error!(
            table = table.name(),
            key,
            cause,
            "Postgres refuses a row; it is saved in the table parked_rows instead"
        );
        let parked = statement(
            "INSERT INTO parked_rows (entry, table_name, key, content, cause) VALUES ($1, $2, $3, $4::jsonb, $5)",
        );
        let parked = parked.bind(number(entry)).bind(table.name()).bind(key).bind(content).bind(cause);
        parked.execute(&mut self.connection).await.map_err(ProjectionError::of(doing))?;
        self.count_parked().await.map_err(ProjectionError::of(doing))
    }
}

impl Database {
    async fn count_parked(&mut self) -> Result<i64, sqlx::Error> {
        let row = sqlx::raw_sql("SELECT count(*) FROM parked_rows").fetch_one(&mut self.connection).await?;
        row.try_get(0)
    }

    async fn copy(&mut self, table: SqlTable, rows: &[&TableRow]) -> Result<(), ProjectionError> {
        let copied = async {
            let mut copy = self.connection.copy_in_raw(&table.copy()).await?;
            copy.send(copying::encode(rows.iter().copied())).await?;
            copy.finish().await
        };
        copied.await.map(drop).map_err(ProjectionError::of("writing rows"))
    }

    async fn run(&mut self, sql: &'static str) -> Result<(), ProjectionError> {
        sqlx::raw_sql(sql).execute(&mut self.connection).await.map(drop).map_err(ProjectionError::of("writing rows"))
    }
}

type PostgresQuery<'q> = Query<'q, Postgres, PgArguments>;

fn bind_cursor<'q>(query: PostgresQuery<'q>, cursor: &Cursor) -> PostgresQuery<'q> {
    let query = query.bind(cursor.cluster_id.clone()).bind(i64::from(cursor.lineage));
    query.bind(number(cursor.applied_index)).bind(instant(cursor.applied_time))
}

/// Binds all values of a column as one array.
fn bind_column<'q, 'v>(
    query: PostgresQuery<'q>,
    column: Column,
    values: impl Iterator<Item = &'v ColumnValue>,
) -> PostgresQuery<'q> {
    let misplaced = |value: &ColumnValue| -> ! { unreachable!("{value:?} in column {column:?}") };
    match column.kind {
        ColumnKind::Number => query.bind(
            values
                .map(|value| match value {
                    ColumnValue::Number(number) => *number,
                    other => misplaced(other),
                })
                .collect::<Vec<Option<i64>>>(),
        ),
        ColumnKind::Flag => query.bind(
            values
                .map(|value| match value {
                    ColumnValue::Flag(flag) => *flag,
                    other => misplaced(other),
                })
                .collect::<Vec<bool>>(),
        ),
        ColumnKind::Text => query.bind(
            values
                .map(|value| match value {
                    ColumnValue::Text(text) => text.as_ref().map(ToString::to_string),
                    other => misplaced(other),
                })
                .collect::<Vec<Option<String>>>(),
        ),
        ColumnKind::Time => query.bind(
            values
                .map(|value| match value {
                    ColumnValue::Time(at) => at.map(instant),
                    other => misplaced(other),
                })
                .collect::<Vec<Option<jiff_sqlx::Timestamp>>>(),
        ),
        ColumnKind::Json => query.bind(
            values
                .map(|value| match value {
                    ColumnValue::Json(json) => json.clone(),
                    other => misplaced(other),
                })
                .collect::<Vec<String>>(),
        ),
    }
}

/// Returns the key as text, such as "12" or "12,3".
pub(crate) fn key_text(table: SqlTable, row: &TableRow) -> String {
    let columns = table.key_names().len();
    let parts = row[..columns].iter().map(|value| match value {
        ColumnValue::Number(Some(number)) => number.to_string(),
        other => format!("{other:?}"),
    });
    parts.collect::<Vec<_>>().join(",")
}

fn content(table: SqlTable, row: &TableRow) -> String {
    let columns = table.columns().iter().zip(row);
    let object: serde_json::Map<_, _> = columns
        .map(|(column, value)| {
            let value = match value {
                ColumnValue::Number(number) => json!(number),
                ColumnValue::Flag(flag) => json!(flag),
                ColumnValue::Text(text) => json!(text),
                ColumnValue::Time(at) => json!(at.map(|at| at.0)),
                ColumnValue::Json(json) => serde_json::from_str(json).unwrap_or_default(),
            };
            (column.name.to_owned(), value)
        })
        .collect();
    serde_json::Value::Object(object).to_string()
}

fn number(index: u64) -> i64 {
    i64::try_from(index).unwrap_or(i64::MAX)
}

/// Returns the keys of a table's refused rows.
pub(crate) async fn parked_keys(
    connection: &mut PgConnection,
    table: SqlTable,
) -> Result<BTreeSet<String>, ProjectionError> {
    let keys = sqlx::query_scalar("SELECT DISTINCT key FROM parked_rows WHERE table_name = $1").persistent(false);
    let keys = keys.bind(table.name()).fetch_all(connection).await;
    let keys: Vec<String> = keys.map_err(ProjectionError::of("reading refused rows"))?;
    Ok(keys.into_iter().collect())
}
