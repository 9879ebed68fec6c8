//! The service, and the `carrel` command line.

// The router of the client port is one deeply nested type.
#![recursion_limit = "256"]

// Modules in reading order: a node and its parts from the outside in, then what the command line adds.
pub mod urls;
pub mod config;
pub mod start;
pub mod machine;
pub mod connections;
pub mod proxies;
pub mod address_range;
pub mod page;
pub mod json;
pub mod live_counts;
pub mod origins;
pub mod passwords;
mod foreign_hashes;
pub mod directory;
pub mod one_time_code;
pub mod device_code;
pub mod sign_in;
pub mod secrets;
pub mod grpc;
pub mod in_process;
pub mod timeout;
pub mod convert;
pub mod notifications;
pub mod provision;
pub mod privacy;
pub mod ical;
pub mod catalog;
pub mod text_file;
mod private_file;
pub mod user_import;
pub mod people_file;
mod moving_in;
pub mod message_file;
pub mod health;
pub mod metrics;
pub mod scrape;
mod syncing;
pub mod cli;
pub mod demo;
pub mod certs;
pub mod bench;

/// Memory allocator of all programs. It is set in the library, so that tests measure the same one that the service
/// uses.
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;
