//! Commands for operators.

pub(in crate::cli) mod cluster;
pub(in crate::cli) mod cluster_text;
pub(in crate::cli) mod compare;
pub(in crate::cli) mod recover;
pub(in crate::cli) mod rehearse;
pub(in crate::cli) mod projection;
pub(in crate::cli) mod privacy;
mod processing_record;
mod admin;
pub(in crate::cli) mod backup;
pub(in crate::cli) mod top;
pub(in crate::cli) mod machine;
pub(in crate::cli) mod doctor;
