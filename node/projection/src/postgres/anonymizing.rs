//! Removes people from the rows that only Postgres has, after each round of forgetting. The rows stay for reports.
//!
//! Every round reads all tables, some pages at a time. So it needs no index, never holds up the projection for long,
//! and also cleans a database that was restored from an older backup.

use carrel_domain::id::UserId;
use carrel_domain::retention::Cutoffs;
use sqlx::{AssertSqlSafe, Connection, PgConnection, Row as _};

use crate::database::{LIMITS, instant, statement};

/// Pages in one statement: 4 MiB, or about 25,000 rows.
const PAGES: i64 = 512;

/// Tables with their statements. $1 is the number of forgotten people. The cutoffs are $2 for reservations, $3 for
/// those with a strike, and $4 for the audit.
const STATEMENTS: [(&str, &str); 7] = [
    // Younger rows may still be in the state, whose events update them.
    (
        "claims",
        "UPDATE claims SET holder_id = $1, previous_id = NULL WHERE holder_id <> $1 AND changed_at < $3 \
         AND state NOT IN ('HELD', 'CONFIRMED', 'CHECKED_IN', 'AWAY')",
    ),
    ("strikes", "DELETE FROM strikes WHERE (SELECT holder_id FROM claims WHERE id = claim_id) = $1"),
    ("waits", "UPDATE waits SET user_id = $1 WHERE user_id <> $1 AND greatest(changed_at, ends_at) < $2"),
    (
        "claim_transitions",
        "UPDATE claim_transitions SET holder_id = CASE WHEN holder_id IS NOT NULL THEN $1 END, reported_by = NULL, \
         actor_id = NULL, note = NULL WHERE at < greatest($2, $4) AND (holder_id <> $1 OR actor_id IS NOT NULL)",
    ),
    // A notification or a subscription in the same log entry would tell whose reservation it was.
    (
        "audit",
        "UPDATE audit SET subject_id = $1 WHERE subject_id <> $1 \
         AND (at < $4 AND subject IN ('USER', 'PROFILE', 'BLOCK') \
         OR at < greatest($2, $4) AND subject IN ('STRIKE', 'ITEM', 'REACH', 'READ_CURSOR'))",
    ),
    (
        "audit",
        "UPDATE audit SET actor_id = NULL, note = NULL WHERE actor_id IS NOT NULL \
         AND (at < $4 OR at < $2 AND subject IN ('WAIT', 'STRIKE', 'ITEM', 'REACH', 'READ_CURSOR'))",
    ),
    (
        "parked_rows",
        "UPDATE parked_rows SET content = '{}' \
         WHERE to_timestamp(coalesce(content->>'at', content->>'changed_at')::bigint / 1e6) < greatest($2, $4)",
    ),
];

/// Some pages of a table. The default is the first part of all.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TablePart {
    statement: usize,
    first_page: i64,
}

/// Runs one statement on one part. Returns the next part, or `None` after the last.
pub(crate) async fn anonymize(
    connection: &mut PgConnection,
    cutoffs: &Cutoffs,
    part: TablePart,
) -> Result<Option<TablePart>, sqlx::Error> {
    let Some((table, sql)) = STATEMENTS.get(part.statement) else { return Ok(None) };
    let (first, end) = (part.first_page, part.first_page + PAGES);
    let mut transaction = connection.begin().await?;
    sqlx::raw_sql(LIMITS).execute(&mut *transaction).await?;
    statement(AssertSqlSafe(format!("{sql} AND ctid >= '({first},0)' AND ctid < '({end},0)'")))
        .bind(UserId::FORGOTTEN.0.cast_signed())
        .bind(instant(cutoffs.reservations))
        .bind(instant(cutoffs.struck_reservations))
        .bind(instant(cutoffs.audit))
        .execute(&mut *transaction)
        .await?;
    let pages = statement("SELECT pg_relation_size($1::regclass) / current_setting('block_size')::bigint");
    let pages: i64 = pages.bind(*table).fetch_one(&mut *transaction).await?.try_get(0)?;
    transaction.commit().await?;
    Ok(Some(if end < pages {
        TablePart { first_page: end, ..part }
    } else {
        TablePart { statement: part.statement + 1, first_page: 0 }
    }))
}
