//! Reads from Postgres, for callers that wait for the answer.

pub mod reading;
pub mod history;
mod searching;
pub mod reports;
