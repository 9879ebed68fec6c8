//! Collects the progress of webhooks and writes it into the log, a few times a second with a single entry.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use carrel_domain::id::WebhookId;
use carrel_domain::request::Action;
use carrel_domain::webhook::WebhookMark;
use tokio::sync::Notify;

use crate::notifications::Notifier;

/// Time for which marks are collected. An entry for each event would cost more than the event.
const NOTE_EVERY: Duration = Duration::from_millis(200);

/// Marks that are not in the log yet. Only the newest mark of each webhook is kept, which limits the size.
#[derive(Debug, Default)]
pub(super) struct DeliveryLog {
    pending: Mutex<BTreeMap<WebhookId, WebhookMark>>,
    changed: Notify,
}

impl DeliveryLog {
    pub fn webhook(&self, mark: WebhookMark) {
        let mut pending = self.pending.lock().expect("nothing panics while it holds the lock");
        let given_up = pending.get(&mark.webhook).map_or(0, |before| before.given_up);
        pending.insert(mark.webhook, WebhookMark { given_up: given_up + mark.given_up, ..mark });
        self.changed.notify_one();
    }

    /// Writes marks until the future is dropped.
    pub async fn note(&self, outward: &Notifier) {
        loop {
            self.changed.notified().await;
            tokio::time::sleep(NOTE_EVERY).await;
            let marks = std::mem::take(&mut *self.pending.lock().expect("nothing panics while it holds the lock"));
            if !marks.is_empty() {
                outward.record(Action::Sent { mails: Vec::new(), webhooks: marks.into_values().collect() }).await;
            }
        }
    }
}
