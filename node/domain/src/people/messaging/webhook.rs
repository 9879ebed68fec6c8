//! Webhooks: external programs that receive events. For each webhook, the state keeps the address that an admin gave, a
//! secret for signatures, and the last delivered position in the audit. Nothing else is kept for a receiver that does
//! not answer. If the audit drops events before their delivery, the receiver is told that it missed some.
//!
//! Events contain no names and nothing about accounts. A receiver that needs them asks with its own permissions.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::audit_log::{AuditedChange, AuditedClaim};
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{ClaimId, Position, UserId, WaitId, WebhookId};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::{At, SeatName};
use crate::state::State;
use crate::text::WebhookUrl;
use crate::time::{DAY_US, Timestamp};
use crate::waitlist::WaitState;

/// Limit of webhooks, for example a display, a door or a statistics office. Each costs the leader a connection.
pub const WEBHOOKS_MAX: u32 = 16;
/// Time in which events are also signed with the previous secret, until the receiver knows the new one.
const OLD_SECRET_US: i64 = DAY_US;

/// The key that signs events, drawn at random before the request entered the log.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookSecret(pub [u8; 32]);

impl fmt::Debug for WebhookSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("WebhookSecret")
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Webhook {
    pub url: WebhookUrl,
    pub created_at: Timestamp,
    pub secret: WebhookSecret,
    /// The previous secret, and the end of its use.
    pub old_secret: Option<(WebhookSecret, Timestamp)>,
    /// Every event up to here was delivered or dropped.
    pub through: Position,
    pub given_up_count: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WebhookChange {
    Added,
    SecretChanged,
    Removed,
    Tested,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookMark {
    pub webhook: WebhookId,
    pub through: Position,
    /// Number of dropped events between the previous mark and this one.
    pub given_up: u32,
}

/// The next event for a receiver.
#[derive(Clone, Debug, PartialEq)]
pub struct WebhookEvent {
    pub position: Position,
    pub at: At,
    pub what: WebhookContent,
}

#[derive(Clone, Debug, PartialEq)]
pub enum WebhookContent {
    Claim {
        claim: ClaimId,
        before: Option<AuditedClaim>,
        after: AuditedClaim,
        seat: SeatName,
    },
    Wait {
        wait: WaitId,
        before: Option<WaitState>,
        after: WaitState,
    },
    Catalog {
        revision: u64,
    },
    /// Earlier events were dropped and can no longer be delivered.
    Missed,
    /// An admin tests this webhook. The others skip the event.
    Test(WebhookId),
}

impl Webhook {
    /// Returns the secrets to sign with.
    pub fn secrets(&self, now: Timestamp) -> impl Iterator<Item = &WebhookSecret> {
        let old = self.old_secret.as_ref().filter(|(_, until)| now < *until).map(|(secret, _)| secret);
        [Some(&self.secret), old].into_iter().flatten()
    }
}

impl State {
    /// Adds a webhook, which gets events from this entry on. The id was drawn at random before the request entered the
    /// log.
    pub(crate) fn add_webhook(
        &mut self,
        by: UserId,
        webhook: WebhookId,
        url: &WebhookUrl,
        secret: &WebhookSecret,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        self.is_admin(by)?;
        if self.webhooks.len() >= WEBHOOKS_MAX as usize {
            return Err(Refusal::TooManyWebhooks { max: WEBHOOKS_MAX });
        }
        if self.webhooks.contains_key(&webhook) {
            return Err(Refusal::NotPermitted);
        }
        let added = Webhook {
            url: url.clone(),
            created_at: fx.now(),
            secret: secret.clone(),
            old_secret: None,
            through: Position::end_of(fx.at().index),
            given_up_count: 0,
        };
        self.webhooks.insert(webhook, Arc::new(added));
        fx.happened(Change::Webhook { webhook, change: WebhookChange::Added });
        Ok(Reply::Done)
    }

    pub(crate) fn rotate_webhook_secret(
        &mut self,
        by: UserId,
        webhook: WebhookId,
        secret: &WebhookSecret,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        self.is_admin(by)?;
        let mut changed = self.webhooks.get(&webhook).ok_or(Refusal::WebhookNotFound)?.as_ref().clone();
        let old = std::mem::replace(&mut changed.secret, secret.clone());
        changed.old_secret = Some((old, fx.now().plus_us(OLD_SECRET_US)));
        self.webhooks.insert(webhook, Arc::new(changed));
        fx.happened(Change::Webhook { webhook, change: WebhookChange::SecretChanged });
        Ok(Reply::Done)
    }

    pub(crate) fn remove_webhook(
        &mut self,
        by: UserId,
        webhook: WebhookId,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        self.is_admin(by)?;
        self.webhooks.remove(&webhook).ok_or(Refusal::WebhookNotFound)?;
        self.dispatch.pauses.remove(&webhook);
        fx.happened(Change::Webhook { webhook, change: WebhookChange::Removed });
        Ok(Reply::Done)
    }

    /// Records delivery progress. It stops at the current entry, whatever a mark says.
    pub(crate) fn webhooks_told(&mut self, marks: &[WebhookMark]) {
        let now = Position::end_of(self.at.index);
        for mark in marks.iter().take(WEBHOOKS_MAX as usize) {
            let Some(webhook) = self.webhooks.get_mut(&mark.webhook) else { continue };
            if mark.through > webhook.through {
                let webhook = Arc::make_mut(webhook);
                webhook.through = mark.through.min(now);
                webhook.given_up_count = webhook.given_up_count.saturating_add(mark.given_up.into());
            }
        }
    }

    /// Returns every webhook, by id.
    pub fn webhooks(&self) -> impl Iterator<Item = (WebhookId, &Arc<Webhook>)> {
        self.webhooks.iter().map(|(id, webhook)| (*id, webhook))
    }

    #[must_use]
    pub fn webhook(&self, id: WebhookId) -> Option<&Arc<Webhook>> {
        self.webhooks.get(&id)
    }

    /// Returns every webhook, for admins.
    ///
    /// # Errors
    /// If the viewer is not an admin.
    pub fn webhooks_for(&self, viewer: UserId) -> Result<Vec<(WebhookId, Arc<Webhook>)>, Refusal> {
        self.is_admin(viewer)?;
        Ok(self.webhooks.iter().map(|(id, webhook)| (*id, webhook.clone())).collect())
    }

    /// Returns the next event after a position.
    ///
    /// # Errors
    /// If there is no event, returns the position up to which this is certain.
    pub fn webhook_event_after(&self, position: Position) -> Result<WebhookEvent, Position> {
        let let_go = self.trail.let_go();
        if position < let_go {
            let at = At { index: let_go.index, time: self.at.time };
            return Ok(WebhookEvent { position: let_go, at, what: WebhookContent::Missed });
        }
        for entry in self.trail.after(position) {
            let what = match &entry.what {
                AuditedChange::Claim { claim, before, after } => {
                    let seat = self.seat_name(after.seat);
                    WebhookContent::Claim { claim: *claim, before: *before, after: *after, seat }
                }
                AuditedChange::Wait { wait, before, after } => {
                    WebhookContent::Wait { wait: *wait, before: *before, after: *after }
                }
                AuditedChange::Catalog { revision } => WebhookContent::Catalog { revision: *revision },
                AuditedChange::Webhook { webhook, change: WebhookChange::Tested } => WebhookContent::Test(*webhook),
                AuditedChange::Strike { .. }
                | AuditedChange::Account { .. }
                | AuditedChange::AccountDeleted
                | AuditedChange::LetGo { .. }
                | AuditedChange::PseudonymKey
                | AuditedChange::Rules { .. }
                | AuditedChange::Clock { .. }
                | AuditedChange::Profile { .. }
                | AuditedChange::Settings { .. }
                | AuditedChange::ApiToken { .. }
                | AuditedChange::SecondFactor { .. }
                | AuditedChange::PasswordReset { .. }
                | AuditedChange::Merged { .. }
                | AuditedChange::PresenceKey { .. }
                | AuditedChange::Webhook { .. } => continue,
            };
            return Ok(WebhookEvent { position: entry.position(), at: entry.at, what });
        }
        Err(Position::end_of(self.at.index))
    }
}
