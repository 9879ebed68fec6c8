//! One connection to Postgres: connects, creates or updates the tables, and reads the cursor.

use std::fmt;
use std::time::Duration;

use carrel_domain::time::Timestamp;
use sqlx::migrate::{MigrateError, Migration, MigrationType, Migrator};
use sqlx::postgres::{PgArguments, PgConnection, PgRow, Postgres};
use sqlx::query::Query;
use sqlx::{Connection, Row as _, SqlSafeStr, SqlStr};

pub use crate::address::Address;
use crate::cursor::Cursor;
use crate::store::{WRITE_LIMIT, answered, answered_within};
use crate::trouble::ProjectionError;
use carrel_replication::timing::ServerRuntime;

/// Oldest supported version of Postgres: 15.
const OLDEST_VERSION: i64 = 150_000;

/// Migrations in the order in which they run. They only add: a released migration never changes, and nothing is removed
/// that the previous release may still write.
const MIGRATIONS: [(i64, &str, &str); 4] = [
    (1, "record", include_str!("../migrations/1_record.sql")),
    (3, "reports", include_str!("../migrations/3_reports.sql")),
    (4, "audiences", include_str!("../migrations/4_audiences.sql")),
    (5, "reports index", include_str!("../migrations/5_reports_index.sql")),
];

const CONNECT_LIMIT: Duration = Duration::from_secs(5);
/// Settings at the beginning of each transaction. The server's time limits are shorter than this node's, so that the
/// server names the cause. A lock held by another client must not delay more than one attempt.
///
/// Nothing is set for the session. A pooler such as PgBouncer may run the next transaction on another connection to the
/// server, and gives this one to other programs.
pub(crate) const LIMITS: &str = "SET LOCAL statement_timeout = '60s'; SET LOCAL lock_timeout = '5s'; \
     SET LOCAL idle_in_transaction_session_timeout = '120s'; SET LOCAL client_min_messages = 'warning'";

/// Lock for the time in which tables are made. It ends with the transaction.
const MIGRATION_LOCK: &str = "SELECT pg_advisory_xact_lock(hashtext('carrel migrations'))";

pub struct Database {
    pub(crate) connection: PgConnection,
    /// Version text of the server.
    pub version: String,
}

impl Database {
    /// Connects, and creates missing tables.
    pub async fn open(address: &Address) -> Result<Self, ProjectionError> {
        let mut database = Self::connect(address).await?;
        answered::<ServerRuntime, _>("making the tables", database.migrate()).await?;
        Ok(database)
    }

    /// Creates missing tables in one transaction. If two nodes start together, one waits for the other.
    async fn migrate(&mut self) -> Result<(), ProjectionError> {
        let making = |error| ProjectionError::migrating(MigrateError::Execute(error));
        let mut migrator = Migrator::with_migrations(migrations());
        // The lock of sqlx belongs to the session, which poolers share.
        migrator.set_locking(false);
        let mut transaction = self.connection.begin().await.map_err(making)?;
        for sql in [LIMITS, MIGRATION_LOCK] {
            sqlx::raw_sql(sql).execute(&mut *transaction).await.map_err(making)?;
        }
        // The future of `run` is not `Send`, which callers need.
        migrator.run_direct(None, &mut *transaction, false).await.map_err(ProjectionError::migrating)?;
        // The migrator has named its statements. Behind a pooler, the names would collide with those of others.
        transaction.clear_cached_statements().await.map_err(making)?;
        transaction.commit().await.map_err(making)
    }

    /// Connects, and checks the version and the encoding of the server. Changes nothing.
    pub async fn connect(address: &Address) -> Result<Self, ProjectionError> {
        let options = address.options()?;
        let connecting = tokio::time::timeout(CONNECT_LIMIT, PgConnection::connect_with(&options));
        let silent = |_| ProjectionError::Silent { doing: "connecting", within: CONNECT_LIMIT };
        let mut connection = connecting.await.map_err(silent)?.map_err(ProjectionError::connecting)?;
        let asked = async {
            let asked = "SELECT current_setting('server_version_num')::bigint, current_setting('server_version'), \
                 current_setting('server_encoding')";
            let row = sqlx::raw_sql(asked).fetch_one(&mut connection).await?;
            Ok::<(i64, String, String), sqlx::Error>((row.try_get(0)?, row.try_get(1)?, row.try_get(2)?))
        };
        let asked = async { asked.await.map_err(ProjectionError::of("asking for its version")) };
        let (number, version, encoding) =
            answered_within::<ServerRuntime, _>(WRITE_LIMIT, "asking for its version", asked).await?;
        if number < OLDEST_VERSION {
            return Err(ProjectionError::OldServer { version });
        }
        if encoding != "UTF8" {
            return Err(ProjectionError::Encoding(encoding));
        }
        Ok(Self { connection, version })
    }
}

/// Returns a statement without a name. Poolers that share sessions do not know the names that one of their clients
/// gave. It must run within a transaction, because it is prepared and executed separately.
pub(crate) fn statement<'q>(sql: impl SqlSafeStr) -> Query<'q, Postgres, PgArguments> {
    sqlx::query(sql).persistent(false)
}

pub(crate) const CURSOR: &str = "SELECT cluster_id, lineage, applied_index, applied_time FROM projection_cursor";

pub(crate) fn cursor(row: &PgRow) -> Result<Cursor, sqlx::Error> {
    let time: jiff_sqlx::Timestamp = row.try_get(3)?;
    Ok(Cursor {
        cluster_id: row.try_get(0)?,
        lineage: u32::try_from(row.try_get::<i64, _>(1)?).unwrap_or(u32::MAX),
        applied_index: u64::try_from(row.try_get::<i64, _>(2)?).unwrap_or_default(),
        applied_time: Timestamp(time.to_jiff().as_microsecond()),
    })
}

/// Converts a time for Postgres. The domain has no times outside the range of Postgres.
pub(crate) fn instant(at: Timestamp) -> jiff_sqlx::Timestamp {
    use jiff_sqlx::ToSqlx;
    let limit = if at.0 < 0 { jiff::Timestamp::MIN } else { jiff::Timestamp::MAX };
    jiff::Timestamp::from_microsecond(at.0).unwrap_or(limit).to_sqlx()
}

fn migrations() -> Vec<Migration> {
    let migration = |(version, name, sql): (i64, &'static str, &'static str)| {
        Migration::new(version, name.into(), MigrationType::Simple, SqlStr::from_static(sql), false)
    };
    MIGRATIONS.into_iter().map(migration).collect()
}

impl fmt::Debug for Database {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Database").field("version", &self.version).finish_non_exhaustive()
    }
}
