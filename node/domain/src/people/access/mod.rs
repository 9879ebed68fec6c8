//! Log-ins, sessions, passwords and tokens.

pub mod session;
pub mod sign_in;
pub mod second_factor;
pub mod password_reset;
pub mod api_token;
pub(crate) mod password_guessing;
