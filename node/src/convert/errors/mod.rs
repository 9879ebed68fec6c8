//! Errors of the API: invalid fields, refusals, and the reference of their reasons.

pub mod invalid;
pub mod reasons;
pub mod refusal;
