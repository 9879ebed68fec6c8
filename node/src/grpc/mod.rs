//! The client port: `carrel.v1` over gRPC and gRPC-web, health, reflection and the web page.
//!
//! A handler reads the request, asks the library and converts the answer. It names everything that it needs for this.
//! All handlers share `service_context` and `call`. Their limits are in `limits`, with a table.

// In reading order: the interface to the replica, one service per file, and the port around them.
pub mod service_context;
pub mod call;
mod access;
mod files;
pub mod openid;
mod scim;
mod services;
pub mod request_metrics;
pub mod server;
pub mod protocols;
mod limits;
mod admin;
mod streams;

pub use access::{auth, log_ins, scopes, session, sign_in, tokens};
use access::{directory_login, proxied, second_factor};
pub use services::{
    audit, calendars, catalog, delivery, inbox, messages, reports, reservations, seats, settings, users, waitlist,
    webhooks,
};
use streams::cluster_watch;
pub use streams::{exchange, live, seat_map, watch};

use admin::{backup, clock, upgrade};
pub use admin::{cluster, doctor, machines, privacy, projection};

pub(crate) use limits::bounds;
use limits::explanation_limit;
pub use limits::{CallLimit, call_limits, rate_limit, wrong_passwords};
