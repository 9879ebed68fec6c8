//! The connection to Postgres, and the statements that write.

pub(super) mod address;
pub mod database;
pub(super) mod copying;
pub(super) mod statements;
pub mod anonymizing;
