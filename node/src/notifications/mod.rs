//! Notifications: e-mails and web push to users, and events to webhooks. Only the leader sends them. Log entries record
//! what was sent. After a change of leader, everything that is not recorded is sent again under the same id. Bookings
//! never wait for notifications. For a webhook that does not answer, only the last delivered position is stored.
//!
//! ```text
//! inbox of each reader ─┬─ push ─────► push services
//!                       └─ mailing ──► mail server ────────────┐
//! audit of the library ─── events ───► receivers ──► ledger ───┴─ Sent { marks } ──► the log
//! ```

// In reading order: the words of a notice; mail; web push; events and their format; allowed networks and connections.
mod wording;
mod mailing;
mod mail_server;
mod letters;
pub(crate) mod unsubscribe;
pub mod push;
mod events;
mod ledger;
mod envelope;
mod examples;
pub mod networks;
mod receiver;

pub use examples::{EventExample, examples};

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use carrel_domain::request::Action;
use prometheus::{IntCounterVec, Registry};
use thiserror::Error;
use tokio_util::sync::CancellationToken;

pub use envelope::secret_text;
pub use mail_server::try_mail_server;

use crate::notifications::ledger::DeliveryLog;
use crate::notifications::networks::Networks;
use carrel_replication::live::{LiveNode, LiveReplica};
use carrel_telemetry::catalogue::{self, registered};

/// Destinations of notifications.
#[derive(Clone, Debug)]
pub struct NotificationSettings {
    pub mail: Option<MailSettings>,
    pub webhook_networks: Networks,
    pub push_networks: Networks,
    pub give_up_after: Duration,
}

#[derive(Clone, Debug)]
pub struct MailSettings {
    /// File with the URL of the mail server. It is read for every connection, so a new password is used at once.
    pub url_file: PathBuf,
    pub from: String,
}

#[derive(Debug, Error)]
pub enum BeginError {
    #[error("--mail-from is not an address like \"Library <library@example.org>\"")]
    Sender(#[source] lettre::address::AddressError),
    #[error("cannot use the system's CA certificates")]
    Trust(#[from] carrel_tls::TlsError),
    #[error("cannot start the thread for notifications")]
    Thread(#[from] std::io::Error),
    #[error("cannot register the metric of sent notifications")]
    Metrics(#[from] prometheus::Error),
}

/// Shared by all channels.
#[derive(Clone, Debug)]
struct Notifier {
    replica: LiveReplica,
    ledger: Arc<DeliveryLog>,
    deliveries: IntCounterVec,
    give_up_after_us: i64,
    /// Cluster id and lineage, which make ids unique. Another history of the cluster has other ids.
    cluster: String,
    lineage: u32,
}

#[derive(Clone, Copy, Debug)]
enum Channel {
    Mail,
    Webhook,
    Push,
}

/// Result of an attempt.
#[derive(Clone, Copy, Debug)]
enum DeliveryResult {
    Sent,
    Failed,
    GivenUp,
}

impl Channel {
    const fn label(self) -> &'static str {
        match self {
            Self::Mail => "mail",
            Self::Webhook => "webhook",
            Self::Push => "push",
        }
    }
}

impl DeliveryResult {
    const fn label(self) -> &'static str {
        match self {
            Self::Sent => "sent",
            Self::Failed => "failed",
            Self::GivenUp => "given_up",
        }
    }
}

impl Notifier {
    /// Writes an action into the log, however long that takes. Returns false if an unfinished upgrade forbids it.
    async fn record(&self, action: Action) -> bool {
        let is_allowed = self.replica.view().allows(&action);
        // Writing twice is harmless. If this node loses leadership first, the next leader sends again.
        while is_allowed && let Err(error) = self.replica.propose_system(action.clone()).await {
            tracing::debug!(%error, "cannot record a notification in the log yet; will retry");
            tokio::time::sleep(RECORD_AGAIN).await;
        }
        is_allowed
    }

    fn count(&self, channel: Channel, delivery: DeliveryResult) {
        self.deliveries.with_label_values(&[channel.label(), delivery.label()]).inc();
    }
}

/// Registers the counter, with every series at 0. A series that does not exist cannot be monitored.
fn counters(registry: &Registry) -> Result<IntCounterVec, prometheus::Error> {
    let deliveries = registered(registry, catalogue::DELIVERIES.counters())?;
    for channel in [Channel::Mail, Channel::Webhook, Channel::Push] {
        for delivery in [DeliveryResult::Sent, DeliveryResult::Failed, DeliveryResult::GivenUp] {
            deliveries.with_label_values(&[channel.label(), delivery.label()]);
        }
    }
    Ok(deliveries)
}

/// Delay after an entry that found no majority.
const RECORD_AGAIN: Duration = Duration::from_millis(500);
/// Pause between two looks while thousands of entries arrive, because each look costs time.
const LOOK_SOON: Duration = Duration::from_millis(20);

/// Delays that double from `first` to `last`.
#[derive(Clone, Copy, Debug)]
struct Backoff {
    first: Duration,
    last: Duration,
}

impl Backoff {
    /// Returns the delay after this number of failures in a row.
    fn after(self, failures: u32) -> Duration {
        let factor = 1u32.checked_shl(failures.saturating_sub(1)).unwrap_or(u32::MAX);
        self.first.saturating_mul(factor).min(self.last)
    }
}

/// Starts sending, on a thread of its own, so that neither heartbeats nor calls wait for a mail server.
///
/// # Errors
/// If a setting cannot be used.
pub fn begin(
    node: LiveNode,
    settings: NotificationSettings,
    registry: &Registry,
    stop: CancellationToken,
) -> Result<(), BeginError> {
    let deliveries = counters(registry)?;
    let post = settings.mail.map(mail_server::MailSender::new).transpose()?;
    let outside = carrel_tls::ExternalTlsClient::new()?;
    let to_webhooks = receiver::ReceiverClient::new(settings.webhook_networks, outside.clone());
    let to_devices = receiver::ReceiverClient::new(settings.push_networks, outside);
    let give_up_after_us = i64::try_from(settings.give_up_after.as_micros()).unwrap_or(i64::MAX);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let work = async move {
        let replica = node.replica();
        let mut leadership = replica.leadership();
        while let Some(leading) = leadership.wait_for(Option::is_some).await {
            let Some(me) = node.identity().member_of else { continue };
            let ledger = Arc::<DeliveryLog>::default();
            let outward = Notifier {
                replica: replica.clone(),
                ledger: ledger.clone(),
                deliveries: deliveries.clone(),
                give_up_after_us,
                cluster: me.cluster_id.simple().to_string(),
                lineage: me.lineage,
            };
            // When this node stops leading, running attempts are cancelled. The next leader repeats them.
            tokio::select! {
                _ = leadership.wait_for(|now| *now != leading) => {}
                () = ledger.note(&outward) => {}
                () = mailing::run(&outward, post.as_ref()) => {}
                () = events::run(&outward, &to_webhooks) => {}
                () = push::run(&outward, &to_devices) => {}
            }
        }
    };
    let work = move || {
        let _ = runtime.block_on(stop.run_until_cancelled_owned(work));
    };
    std::thread::Builder::new().name("carrel-outward".into()).spawn(work)?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attempts_become_rare_and_no_rarer() {
        let backoff = Backoff { first: Duration::from_secs(1), last: Duration::from_secs(300) };
        let waits: Vec<u64> = [1, 2, 3, 9, 10, 40, u32::MAX].map(|failures| backoff.after(failures).as_secs()).into();
        assert_eq!(waits, [1, 2, 4, 256, 300, 300, 300]);
    }
}
