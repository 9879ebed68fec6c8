//! Looks for a person in all tables, for `carrel privacy check`.

use carrel_domain::holdings::Holding;
use carrel_domain::id::UserId;
use carrel_domain::time::Timestamp;
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};

use crate::database::statement;
use crate::reading::{HistoryReadError, HistoryReader};
use crate::tables::SqlTable;

/// Tables with numbers of people, each with its column of time and the condition for the person $1.
const NUMBERED: [(&str, &str, &str); 5] = [
    ("claims", "changed_at", "holder_id = $1"),
    ("waits", "changed_at", "user_id = $1"),
    ("strikes", "at", "user_id = $1"),
    ("claim_transitions", "at", "$1 IN (holder_id, reported_by, actor_id)"),
    (
        "audit",
        "at",
        "actor_id = $1 OR subject_id = $1 \
         AND subject IN ('USER', 'PROFILE', 'READ_CURSOR', 'BLOCK', 'STRIKE', 'ITEM', 'REACH')",
    ),
];

impl HistoryReader {
    /// Counts the rows of each table that contain a text, and those with the number of a person. It reads every row,
    /// so the caller must limit the time.
    ///
    /// # Errors
    /// If Postgres cannot be read.
    pub async fn search(&self, text: &str, person: Option<UserId>) -> Result<Vec<Holding>, HistoryReadError> {
        let mut moment = self.moment().await?;
        sqlx::raw_sql("SET LOCAL statement_timeout = '10min'").execute(&mut *moment.transaction).await?;
        let tables: Vec<&str> =
            SqlTable::MIRRORS.into_iter().chain(SqlTable::HISTORY).map(SqlTable::name).chain(["parked_rows"]).collect();
        let mut found = Vec::new();
        for table in tables {
            let sql = format!(
                "SELECT count(*), NULL::timestamptz FROM {table} t WHERE strpos(lower(t::text), lower($1)) > 0"
            );
            let row = statement(AssertSqlSafe(sql)).bind(text).fetch_one(&mut *moment.transaction).await?;
            found.push(holding(format!("table {table}"), &row)?);
        }
        let Some(person) = person else { return Ok(found) };
        for (table, time, condition) in NUMBERED {
            let sql = format!("SELECT count(*), min({time}) FROM {table} WHERE {condition}");
            let row =
                statement(AssertSqlSafe(sql)).bind(person.0.cast_signed()).fetch_one(&mut *moment.transaction).await?;
            found.push(holding(format!("table {table}, by number"), &row)?);
        }
        Ok(found)
    }
}

fn holding(kind: String, row: &PgRow) -> Result<Holding, sqlx::Error> {
    let oldest: Option<jiff_sqlx::Timestamp> = row.try_get(1)?;
    let oldest = oldest.map(|at| Timestamp(at.to_jiff().as_microsecond()));
    Ok(Holding { kind, count: row.try_get::<i64, _>(0)?.cast_unsigned(), oldest })
}
