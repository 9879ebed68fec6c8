//! Reads from Postgres, for callers that wait for the answer.

pub mod reading;
pub mod history;
pub(super) mod searching;
pub mod reports;
