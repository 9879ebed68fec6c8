//! Limits on the calls of clients. [`call_limits`] lists all of them, also those that other modules enforce.

use std::time::Duration;

use carrel_domain::public_access::Rates;
use carrel_domain::request_record::RECORDS_PER_USER_MAX;
use carrel_replication::settings::Settings;

use crate::grpc::{cluster, server};
use crate::{connections, live_counts};

pub(crate) mod bounds;
pub mod rate_limit;
pub(in crate::grpc) mod explanation_limit;
pub mod wrong_passwords;

/// A limit for each node, as `docs/configuration.md` lists it.
#[derive(Clone, Debug)]
pub struct CallLimit {
    pub limit: &'static str,
    pub default: String,
    /// Reason in the error that a client gets beyond the limit, or what happens instead.
    pub reason: &'static str,
    /// Flag of `carrel start` that changes the limit.
    pub flag: Option<&'static str>,
}

/// Returns all limits, in the order in which a call meets them.
#[must_use]
pub fn call_limits() -> Vec<CallLimit> {
    let fixed = |limit, default: String, reason| CallLimit { limit, default, reason, flag: None };
    let rate = |limit, default: u32, flag| CallLimit {
        limit,
        default: default.to_string(),
        reason: "`RATE_LIMITED`",
        flag: Some(flag),
    };
    let rates = Rates::DEFAULT;
    let changes = Settings::default().in_flight_limit;
    vec![
        fixed("connections, half of them from one address", connections::CLIENTS_MAX.to_string(), "closed at once"),
        fixed("calls at once on one connection", server::STREAMS_PER_CONNECTION_MAX.to_string(), "the client waits"),
        fixed("time until the answer begins", seconds(bounds::ANSWER_TIMEOUT), "`DEADLINE_EXCEEDED`"),
        rate(
            "requests a second of one account, or of one address without a session",
            rates.requests_per_second,
            "--requests-per-second-per-account",
        ),
        rate(
            "log-ins and registrations a second from one address",
            rates.log_ins_per_second,
            "--log-ins-per-second-per-address",
        ),
        rate("messages a minute of one account", rates.letters_per_minute, "--letters-per-minute-per-account"),
        fixed("unfinished changes of one account", (changes / rate_limit::CHANGES_PART).to_string(), "`RATE_LIMITED`"),
        fixed("changes of one account in 15 minutes", RECORDS_PER_USER_MAX.to_string(), "`RATE_LIMITED`"),
        fixed("wait for an earlier seat request of the account", seconds(rate_limit::TURN_WAIT), "`RATE_LIMITED`"),
        fixed("open streams of one account", rate_limit::STREAMS_MAX.to_string(), "`RATE_LIMITED`"),
        fixed("open streams of all accounts", rate_limit::ALL_STREAMS_MAX.to_string(), "`RATE_LIMITED`"),
        fixed("open streams of the cluster's status", cluster::WATCHERS_MAX.to_string(), "`TOO_MANY_STREAMS`"),
        fixed("open streams of free seats, without a session", live_counts::WATCHERS_MAX.to_string(), "`RATE_LIMITED`"),
        fixed("reports at once", carrel_projection::reading::READS_MAX.to_string(), "`REPORTS_BUSY`"),
        fixed("size of a request", kib(bounds::MESSAGE_BYTES_MAX), "`FIELD_INVALID`"),
        fixed("size of a catalogue", kib(bounds::CATALOG_BYTES_MAX), "`FIELD_INVALID`"),
        fixed(
            "wrong passwords in a row before an account slows down",
            wrong_passwords::FREE.to_string(),
            "`TOO_MANY_WRONG_PASSWORDS`",
        ),
        fixed("changes at once; fewer on a slow machine", changes.to_string(), "`OVERLOADED`"),
        fixed(
            "time for explanations of refusals in each second",
            format!("{} ms", explanation_limit::SHARE_PER_SECOND.as_millis()),
            "the refusal names one rule only",
        ),
    ]
}

fn seconds(duration: Duration) -> String {
    format!("{} s", duration.as_secs())
}

fn kib(bytes: usize) -> String {
    format!("{} KiB", bytes / 1024)
}
