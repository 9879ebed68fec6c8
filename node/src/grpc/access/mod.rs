//! Log-ins, sessions and tokens: who the caller is, and which methods they may call.

pub mod session;
pub mod scopes;
pub mod sign_in;
pub mod auth;
pub(super) mod directory_login;
pub(super) mod proxied;
pub mod log_ins;
pub(super) mod second_factor;
pub mod tokens;
