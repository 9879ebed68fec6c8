//! The state that the leader needs to reach people and programs outside the page: devices for web push, mails that
//! came back, and webhooks that wait.

use std::fmt;
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};

use crate::account::Principal;
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{ClaimId, UserId, WebhookId};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::settings::Circle;
use crate::state::State;
use crate::text::{MailAddress, Slug, Title, UserName};
use crate::time::Timestamp;
use crate::webhook::WebhookChange;

/// Limit of one person's devices. A further one replaces the oldest.
const DEVICES_MAX: usize = 5;

#[derive(Clone, Debug, Default)]
pub(crate) struct Dispatch {
    pub key: Option<DispatchKey>,
    /// Invariant: no list is empty.
    pub devices: OrdMap<UserId, Vec<PushDevice>>,
    /// The last mail to each person that was given up, until they set an address again.
    pub bounces: OrdMap<UserId, Bounce>,
    pub pauses: OrdMap<WebhookId, WebhookPause>,
    pub reminders: OrdSet<(Timestamp, ClaimId)>,
}

/// The secret that signs push messages and links to unsubscribe. It never changes, because browsers remember it.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DispatchKey(pub [u8; 32]);

/// A browser's subscription to web push.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PushDevice {
    pub endpoint: Arc<str>,
    pub public_key: Arc<[u8]>,
    pub secret: [u8; 16],
}

impl fmt::Debug for DispatchKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DispatchKey")
    }
}

impl fmt::Debug for PushDevice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PushDevice")
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bounce {
    pub address: MailAddress,
    /// Status of RFC 3463, such as "5.1.1". `None` if the mail waited too long.
    pub status: Option<Title>,
}

/// The reason why a webhook gets no events at the moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookPause {
    pub reason: Title,
    /// Time of the next attempt. `None` if the receiver is gone, until an admin tests it.
    pub until: Option<Timestamp>,
}

/// One of the kinds of mail that a person can turn off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MailTopic {
    Notices,
    Messages,
    Announcements,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DispatchChange {
    SetLanguage(Slug),
    AddDevice(PushDevice),
    RemoveDevice {
        endpoint: Arc<str>,
    },
    /// Sends a test event, and ends the pause of the webhook.
    TestWebhook(WebhookId),
    /// The link was verified before the request entered the log.
    Unsubscribe(UserId, MailTopic),
    SetKey(DispatchKey),
    DeviceGone {
        user: UserId,
        endpoint: Arc<str>,
    },
    Bounced(UserId, Bounce),
    PauseWebhook(WebhookId, Option<WebhookPause>),
}

impl Dispatch {
    fn change_devices(&mut self, user: UserId, without: &str, added: Option<PushDevice>) {
        let mut devices = self.devices.remove(&user).unwrap_or_default();
        devices.retain(|device| *device.endpoint != *without);
        devices.extend(added);
        devices.drain(..devices.len().saturating_sub(DEVICES_MAX));
        self.devices.extend((!devices.is_empty()).then_some((user, devices)));
    }
}

impl State {
    pub(crate) fn change_dispatch(
        &mut self,
        by: Principal,
        change: &DispatchChange,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        match (change.clone(), by) {
            (DispatchChange::SetLanguage(language), Principal::User(by)) => {
                self.change_profile(by, fx, |profile| profile.language = Some(language));
            }
            (DispatchChange::AddDevice(device), Principal::User(by)) => {
                self.dispatch.change_devices(by, &device.endpoint.clone(), Some(device));
                fx.happened(Change::ReachChanged { user: by });
            }
            (DispatchChange::RemoveDevice { endpoint }, Principal::User(user))
            | (DispatchChange::DeviceGone { user, endpoint }, Principal::System) => {
                self.dispatch.change_devices(user, &endpoint, None);
            }
            (DispatchChange::TestWebhook(webhook), Principal::User(by)) => {
                self.is_admin(by)?;
                self.webhook(webhook).ok_or(Refusal::WebhookNotFound)?;
                self.dispatch.pauses.remove(&webhook);
                fx.happened(Change::Webhook { webhook, change: WebhookChange::Tested });
            }
            (DispatchChange::Unsubscribe(user, topic), Principal::Anonymous) => self.unsubscribe(user, topic),
            (DispatchChange::SetKey(key), Principal::System) => {
                self.dispatch.key.get_or_insert(key);
            }
            (DispatchChange::Bounced(user, bounce), Principal::System) => {
                self.accounts.user(user).ok_or(Refusal::UserNotFound)?;
                self.dispatch.bounces.insert(user, bounce);
            }
            (DispatchChange::PauseWebhook(webhook, pause), Principal::System) => {
                self.webhook(webhook).ok_or(Refusal::WebhookNotFound)?;
                self.dispatch.pauses.remove(&webhook);
                self.dispatch.pauses.extend(pause.map(|pause| (webhook, pause)));
            }
            (_, Principal::User(_)) => return Err(Refusal::NotPermitted),
            _ => return Err(Refusal::SessionExpired),
        }
        Ok(Reply::Done)
    }

    fn unsubscribe(&mut self, user: UserId, topic: MailTopic) {
        self.mails.change(user, |mail| match (&mut mail.delivery, topic) {
            (Some(delivery), MailTopic::Notices) => delivery.wishes.notices = false,
            (Some(delivery), MailTopic::Messages) => delivery.wishes.messages = false,
            (Some(delivery), MailTopic::Announcements) => delivery.wishes.announcements = false,
            (None, _) => {}
        });
    }

    /// Deletes the mail settings and the devices of a person.
    pub(crate) fn forget_addresses(&mut self, user: UserId) {
        self.mails.remove(user);
        self.dispatch.devices.remove(&user);
        self.dispatch.bounces.remove(&user);
    }

    /// Returns `None` until a leader has drawn the key.
    #[must_use]
    pub fn dispatch_key(&self) -> Option<DispatchKey> {
        self.dispatch.key
    }

    #[must_use]
    pub fn devices_of(&self, user: UserId) -> &[PushDevice] {
        self.dispatch.devices.get(&user).map_or(&[], Vec::as_slice)
    }

    #[must_use]
    pub fn webhook_pause(&self, webhook: WebhookId) -> Option<&WebhookPause> {
        self.dispatch.pauses.get(&webhook)
    }

    /// Returns the bounces of the people whose profiles the viewer may see.
    ///
    /// # Errors
    /// If the viewer is not staff.
    pub fn bounces(&self, viewer: UserId) -> Result<impl Iterator<Item = (&UserName, &Bounce)>, Refusal> {
        self.accounts.user(viewer).filter(|user| Circle::Staff.has(&user.role)).ok_or(Refusal::NotPermitted)?;
        let named = self.dispatch.bounces.iter().filter_map(|(user, bounce)| Some((self.user_name(*user)?, bounce)));
        Ok(named.filter(move |(name, _)| self.person(viewer, Some(name)).is_ok()))
    }
}
