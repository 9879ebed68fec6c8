//! The client port: `carrel.v1` over gRPC and gRPC-web, health, reflection and the web page.
//!
//! A handler reads the request, asks the library and converts the answer. It names everything that it needs for this.
//! All handlers share `service_context` and `call`. Their limits are in `limits`, with a table.

// In reading order: the interface to the replica, one service per file, and the port around them.
pub mod service_context;
pub mod call;
pub mod session;
mod files;
pub mod scopes;
pub mod sign_in;
pub mod auth;
mod directory_login;
mod proxied;
pub mod log_ins;
pub mod openid;
mod scim;
pub mod users;
pub mod catalog;
pub mod seats;
pub mod reservations;
pub mod waitlist;
pub mod inbox;
pub mod messages;
pub mod reports;
pub mod audit;
pub mod calendars;
pub mod webhooks;
mod second_factor;
pub mod settings;
pub mod tokens;
pub mod request_metrics;
pub mod server;
pub mod protocols;
mod limits;
mod admin;
mod streams;

use streams::cluster_watch;
pub use streams::{exchange, live, seat_map, watch};

use admin::{backup, clock, upgrade};
pub use admin::{cluster, privacy, projection};

pub(crate) use limits::bounds;
use limits::explanation_limit;
pub use limits::{CallLimit, call_limits, rate_limit, wrong_passwords};
