//! Commands for accounts, log-ins and tokens.

pub(super) mod accounts;
pub(super) mod user_import;
pub(super) mod tokens;
pub(super) mod people;
pub(super) mod people_sync;
pub(super) mod forgotten;
pub(super) mod my_account;
pub(super) mod sign_in;
