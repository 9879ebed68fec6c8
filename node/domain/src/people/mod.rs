//! Accounts, and what concerns a person: strikes, quotas, inbox and notifications.

pub mod account;
pub mod profile;
pub mod person_update;
pub mod people_sync;
pub mod provisioning;
mod merging;
mod access;
pub mod user_import;
pub mod strike;
pub mod quota;
mod messaging;

pub(crate) use access::password_guessing;
pub use access::{api_token, password_reset, second_factor, session, sign_in};
pub(crate) use messaging::notice;
pub use messaging::{audience, dispatch, inbox, mail, webhook};
