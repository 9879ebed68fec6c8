//! Sends events to webhooks. Each webhook gets its events in order, one after the other. If it does not answer,
//! attempts become less frequent, and other webhooks are not delayed.

use std::collections::BTreeMap;
use std::time::Duration;

use carrel_domain::dispatch::{DispatchChange, WebhookPause};
use carrel_domain::id::{Position, WebhookId};
use carrel_domain::request::Action;
use carrel_domain::text::Title;
use carrel_domain::webhook::{WebhookContent, WebhookMark};
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

use crate::notifications::envelope::Envelope;
use crate::notifications::receiver::{DeliveryError, ReceiverClient, ReceiverConnection};
use crate::notifications::{Backoff, Channel, DeliveryResult, LOOK_SOON, Notifier};

const FAILED: Backoff = Backoff { first: Duration::from_secs(1), last: Duration::from_secs(300) };
/// Longest pause that a receiver can ask for.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(6 * 60 * 60);
/// Statuses that blame the event. Others, such as 401 and 404, would meet every later event, too.
const BAD_EVENT: [u16; 4] = [400, 409, 413, 422];
const BAD_EVENT_ATTEMPTS: u32 = 3;
/// Longest time between two looks for events. Changes of the state trigger a look at once.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// After this many entries without an event for a webhook, its position is saved in the log. So it does not seem to
/// have missed events when the audit deletes old entries.
const NOTE_ENTRIES: u64 = 2_000;

/// The task of one webhook. Dropping this stops it.
#[derive(Debug)]
struct WebhookTask(JoinHandle<()>);

impl Drop for WebhookTask {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Runs a task for each webhook, until the future is dropped.
pub(super) async fn run(outward: &Notifier, caller: &ReceiverClient) {
    let mut changes = outward.replica.changes();
    let mut tasks: BTreeMap<WebhookId, WebhookTask> = BTreeMap::new();
    loop {
        let view = outward.replica.view();
        tasks.retain(|id, task| view.webhook(*id).is_some() && !task.0.is_finished());
        for (id, _) in view.webhooks() {
            let begin = || WebhookTask(tokio::spawn(tell(outward.clone(), caller.clone(), id)));
            tasks.entry(id).or_insert_with(begin);
        }
        drop(view);
        let _ = timeout(LOOK_EVERY, changes.changed()).await;
        sleep(LOOK_SOON).await;
    }
}

/// Sends the events of one webhook, until it is deleted.
async fn tell(outward: Notifier, caller: ReceiverClient, id: WebhookId) {
    let mut changes = outward.replica.changes();
    let mut line = ReceiverConnection::default();
    let mut told = Position::default();
    let (mut failures, mut refusals) = (0, 0);
    loop {
        let view = outward.replica.view();
        let Some(webhook) = view.webhook(id).cloned() else { return };
        told = told.max(webhook.through);
        // The pause is in the state, so that a new leader heeds it and an admin can end it.
        let pause = view.webhook_pause(id).map(|pause| pause.until);
        if pause.is_some_and(|until| until.is_none_or(|until| view.at().time < until)) {
            drop(view);
            sleep(LOOK_EVERY).await;
            continue;
        }
        let mark = |through, given_up| outward.ledger.webhook(WebhookMark { webhook: id, through, given_up });
        let event = match view.webhook_event_after(told) {
            Ok(event) => event,
            Err(nothing_until) => {
                if nothing_until.index > webhook.through.index + NOTE_ENTRIES && nothing_until > told {
                    mark(nothing_until, 0);
                }
                told = nothing_until;
                drop(view);
                let _ = timeout(LOOK_EVERY, changes.changed()).await;
                sleep(LOOK_SOON).await;
                continue;
            }
        };
        let (now, limit) = (view.at().time, view.up_since(outward.give_up_after_us));
        drop(view);
        let is_given_up = event.at.time <= limit || refusals == BAD_EVENT_ATTEMPTS;
        let is_for_another = matches!(event.what, WebhookContent::Test(other) if other != id);
        if is_given_up {
            outward.count(Channel::Webhook, DeliveryResult::GivenUp);
        } else if !is_for_another {
            let posting = Envelope::new(&event, &outward.cluster, outward.lineage).signed(webhook.secrets(now));
            if let Err(error) = line.post(&caller, webhook.url.as_str(), &posting).await {
                outward.count(Channel::Webhook, DeliveryResult::Failed);
                let is_refused = matches!(&error, DeliveryError::Refused { status, .. } if BAD_EVENT.contains(status));
                (failures, refusals) = if is_refused { (1, refusals + 1) } else { (failures + 1, 0) };
                line = ReceiverConnection::default();
                begin_pause(&outward, id, &error, FAILED.after(failures)).await;
                continue;
            }
            outward.count(Channel::Webhook, DeliveryResult::Sent);
            failures = 0;
        }
        (told, refusals) = (event.position, 0);
        mark(told, is_given_up.into());
        if pause.is_some() {
            outward.record(Action::ChangeDispatch { change: DispatchChange::PauseWebhook(id, None) }).await;
        }
    }
}

/// Records why a webhook waits, and until when.
async fn begin_pause(outward: &Notifier, id: WebhookId, error: &DeliveryError, usual: Duration) {
    let wait = match *error {
        DeliveryError::Refused { status: 410, .. } => None,
        DeliveryError::Refused { retry_after: Some(asked), .. } => Some(asked.clamp(usual, RETRY_AFTER_MAX)),
        _ => Some(usual),
    };
    tracing::warn!(webhook = %format_args!("{:032x}", id.0), %error, ?wait, "webhook delivery failed; the webhook waits");
    // The time of the log may be up to a second old.
    let until = wait.map(|wait| outward.replica.view().at().time.plus_us((wait + LOOK_EVERY).as_micros() as i64));
    let pause = WebhookPause { reason: Title::new(&error.to_string()).expect("each error is one short line"), until };
    if !outward.record(Action::ChangeDispatch { change: DispatchChange::PauseWebhook(id, Some(pause)) }).await {
        sleep(wait.unwrap_or(FAILED.last)).await;
    }
}
