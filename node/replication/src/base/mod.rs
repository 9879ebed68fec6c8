//! Types of the log and of the machine that everything else uses.

pub mod types;
pub mod log_request;
pub mod cluster_record;
pub mod machines;
pub mod platform;
pub mod timing;
pub mod settings;
pub(crate) mod encoding;
pub mod metrics;
pub mod value_watcher;
