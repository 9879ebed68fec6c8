//! Accounts, and what concerns a person: strikes, quotas, inbox and notifications.

pub mod account;
pub mod profile;
pub mod person_update;
pub mod people_sync;
pub mod provisioning;
mod merging;
pub mod session;
pub mod sign_in;
pub mod second_factor;
pub mod password_reset;
pub mod api_token;
pub mod user_import;
pub(crate) mod password_guessing;
pub mod strike;
pub mod quota;
pub mod audience;
pub mod inbox;
pub(crate) mod notice;
pub mod mail;
pub mod webhook;
