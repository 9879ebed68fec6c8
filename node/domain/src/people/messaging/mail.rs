//! E-mail notifications: each person's settings and delivery progress. Mails are not sent from here. The mails that are
//! due follow from a person's inbox and from their delivery progress. The leader sends them and records the progress in
//! the log. After a change of leader, a mail may therefore be sent twice with the same id, but it is never lost.
//!
//! An address is used only after its owner has entered the code that was sent there. Until then it gets only that code.
//! An address that the institution has put into the profile needs no code.

use std::fmt;
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};

use crate::effects::Effects;
use crate::event::Change;
use crate::id::{Position, UserId};
use crate::inbox::{Item, ItemKind, Stream};
use crate::query::ItemView;
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::At;
use crate::state::State;
use crate::text::MailAddress;
use crate::time::{DAY_US, MINUTE_US, Timestamp};

/// Least time between two codes for one person, so that nobody can flood a stranger's mailbox.
const ASK_AGAIN_US: i64 = 2 * MINUTE_US;
/// Time in which a code is valid. Mails may arrive late.
const CODE_VALID_US: i64 = DAY_US;
/// Limit of delivery marks in one entry.
pub const MARKS_MAX: usize = 256;

/// The kinds of notifications that a person wants by mail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailWishes {
    /// News about the person's reservations and waits.
    pub notices: bool,
    /// A hint that new messages have arrived. It is sent once, until the messages are read.
    pub messages: bool,
    pub announcements: bool,
}

/// Sixty random bits.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailCode(pub u64);

impl fmt::Debug for MailCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("MailCode")
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mail {
    /// `None` if mail is off. The other fields are kept so that new codes stay limited.
    pub delivery: Option<Delivery>,
    /// The entry that drew the newest code.
    pub asked: At,
    /// Every item up to here was sent, was dropped, or needs no mail.
    pub through: Position,
    pub given_up_count: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    pub address: MailAddress,
    pub wishes: MailWishes,
    pub proof: AddressProof,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AddressProof {
    Asked { code: MailCode, is_sent: bool },
    Given,
}

/// Mail settings of all people. Invariant: `codes` follows from `all`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Mails {
    /// Settings of everyone who has ever asked for mail.
    pub all: OrdMap<UserId, Arc<Mail>>,
    /// People to whom a code must still be sent.
    pub codes: OrdSet<UserId>,
}

/// Progress of one mail delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailMark {
    pub user: UserId,
    pub sent: MailSent,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MailSent {
    /// The code that was drawn by the entry `asked` was sent.
    Code { asked: u64 },
    /// Every item up to `position` was sent or dropped.
    Through { position: Position, is_given_up: bool },
    /// The code for a new password that was drawn by the entry `asked` was sent.
    Reset { asked: u64 },
}

/// The next mail for a person.
#[derive(Clone, Debug, PartialEq)]
pub struct MailDue {
    pub address: MailAddress,
    pub at: At,
    pub what: MailContent,
}

#[derive(Clone, Debug, PartialEq)]
pub enum MailContent {
    Code(MailCode),
    PasswordReset(MailCode),
    Item(Box<ItemView>),
}

impl MailDue {
    /// Returns the progress to record after the mail was sent or dropped.
    #[must_use]
    pub fn mark(&self, user: UserId, is_given_up: bool) -> MailMark {
        let sent = match &self.what {
            MailContent::Code(_) => MailSent::Code { asked: self.at.index },
            MailContent::PasswordReset(_) => MailSent::Reset { asked: self.at.index },
            MailContent::Item(item) => MailSent::Through { position: item.position, is_given_up },
        };
        MailMark { user, sent }
    }
}

impl Mails {
    pub fn insert(&mut self, user: UserId, mail: Arc<Mail>) {
        let is_unsent = |delivery: &Delivery| matches!(delivery.proof, AddressProof::Asked { is_sent: false, .. });
        if mail.delivery.as_ref().is_some_and(is_unsent) {
            self.codes.insert(user);
        } else {
            self.codes.remove(&user);
        }
        self.all.insert(user, mail);
    }

    pub fn remove(&mut self, user: UserId) {
        self.all.remove(&user);
        self.codes.remove(&user);
    }

    /// Corrects times after a repair of the clock: codes that were requested in the future count as requested now.
    pub fn set_back(&mut self, now: Timestamp) {
        let early = self.all.iter().filter(|(_, mail)| now < mail.asked.time).map(|(user, _)| *user);
        for user in early.collect::<Vec<_>>() {
            self.change(user, |mail| mail.asked.time = now);
        }
    }

    pub fn change(&mut self, user: UserId, change: impl FnOnce(&mut Mail)) {
        if let Some(mut mail) = self.all.get(&user).cloned() {
            change(Arc::make_mut(&mut mail));
            self.insert(user, mail);
        }
    }
}

impl State {
    /// Sets address and wanted notifications; `None` turns mail off. `code` is random and is used if the address is not
    /// verified yet.
    pub(crate) fn set_mail(
        &mut self,
        by: UserId,
        wanted: Option<&(MailAddress, MailWishes)>,
        code: MailCode,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let profile = self.accounts.user(by).ok_or(Refusal::SessionExpired)?.profile();
        let before = self.mails.all.get(&by);
        // Items from before the request are not sent.
        let through = Position::end_of(fx.at().index);
        let Some((address, wishes)) = wanted else {
            self.mails.change(by, |mail| mail.delivery = None);
            self.dispatch.bounces.remove(&by);
            fx.happened(Change::ReachChanged { user: by });
            return Ok(Reply::Done);
        };
        let known = before.and_then(|mail| mail.delivery.as_ref()).filter(|delivery| delivery.address == *address);
        let is_proven = known.is_some_and(|delivery| delivery.proof == AddressProof::Given)
            || profile.emails.iter().any(|(own, _)| own == address);
        let (mut asked, mut proof) = (before.map_or_else(At::default, |mail| mail.asked), AddressProof::Given);
        if !is_proven {
            if before.is_some() && fx.now() < asked.time.plus_us(ASK_AGAIN_US) {
                return Err(Refusal::TooManyRequests);
            }
            (asked, proof) = (fx.at(), AddressProof::Asked { code, is_sent: false });
        }
        let delivery = Some(Delivery { address: address.clone(), wishes: *wishes, proof });
        let given_up_count = before.map_or(0, |mail| mail.given_up_count);
        self.mails.insert(by, Arc::new(Mail { delivery, asked, through, given_up_count }));
        self.dispatch.bounces.remove(&by);
        fx.happened(Change::ReachChanged { user: by });
        Ok(Reply::Done)
    }

    /// Verifies an address: a person who knows the code has read the mail.
    pub(crate) fn confirm_mail(&mut self, by: UserId, code: MailCode, fx: &mut Effects) -> Result<Reply, Refusal> {
        self.accounts.user(by).ok_or(Refusal::SessionExpired)?;
        let mail = self.mails.all.get(&by).ok_or(Refusal::AddressNotProven)?;
        let delivery = mail.delivery.as_ref().ok_or(Refusal::AddressNotProven)?;
        match delivery.proof {
            // A person or a program without an answer may send the code again.
            AddressProof::Given => return Ok(Reply::Done),
            AddressProof::Asked { code: drawn, .. }
                if drawn == code && fx.now() < mail.asked.time.plus_us(CODE_VALID_US) => {}
            AddressProof::Asked { .. } => return Err(Refusal::AddressNotProven),
        }
        let through = Position::end_of(fx.at().index);
        self.mails.change(by, |mail| {
            if let Some(delivery) = &mut mail.delivery {
                delivery.proof = AddressProof::Given;
            }
            mail.through = through;
        });
        fx.happened(Change::ReachChanged { user: by });
        Ok(Reply::Done)
    }

    /// Records delivery progress. It stops at the current entry, whatever a mark says.
    pub(crate) fn mails_sent(&mut self, marks: &[MailMark]) {
        let now = Position::end_of(self.at.index);
        for MailMark { user, sent } in marks.iter().take(MARKS_MAX) {
            if let MailSent::Reset { asked } = sent {
                self.reset_mail_sent(*user, *asked);
            }
            self.mails.change(*user, |mail| match sent {
                MailSent::Code { asked } if *asked == mail.asked.index => {
                    if let Some(Delivery { proof: AddressProof::Asked { is_sent, .. }, .. }) = &mut mail.delivery {
                        *is_sent = true;
                    }
                }
                // A newer code was drawn meanwhile.
                MailSent::Code { .. } | MailSent::Reset { .. } => {}
                MailSent::Through { position, is_given_up } => {
                    if *position > mail.through {
                        mail.through = (*position).min(now);
                        mail.given_up_count = mail.given_up_count.saturating_add(u32::from(*is_given_up));
                    }
                }
            });
        }
    }

    /// Returns a person's mail settings, or `None` if mail is off.
    #[must_use]
    pub fn mail_of(&self, viewer: UserId) -> Option<&Mail> {
        self.mails.all.get(&viewer).map(Arc::as_ref).filter(|mail| mail.delivery.is_some())
    }

    /// Returns everyone who wants mail.
    pub fn mail_readers(&self) -> impl Iterator<Item = UserId> + '_ {
        self.mails.all.iter().filter(|(_, mail)| mail.delivery.is_some()).map(|(user, _)| *user)
    }

    /// Returns the people to whom a code must still be sent.
    pub fn mail_codes_due(&self) -> impl Iterator<Item = UserId> + '_ {
        self.mails.codes.iter().copied().chain(self.resets_due())
    }

    /// Returns the owners of streams that got items after the entry at `index`; `None` stands for an audience.
    pub fn told_after(&self, index: u64) -> impl Iterator<Item = Option<UserId>> + '_ {
        let next = Position { index: index + 1, ordinal: 0 };
        self.inbox.by_age.range((next, Stream::Everyone)..).map(|(_, stream)| match stream {
            Stream::User(user) => Some(*user),
            Stream::Everyone | Stream::Branch(_) | Stream::Role(_) => None,
        })
    }

    /// Returns the next mail for a person after `sent`, which may not be recorded yet. Items that the person has read
    /// are skipped.
    #[must_use]
    pub fn mail_due(&self, user: UserId, sent: Option<MailSent>) -> Option<MailDue> {
        if let Some(due) = self.reset_mail_due(user, sent) {
            return Some(due);
        }
        let mail = self.mails.all.get(&user)?;
        let Delivery { address, wishes, proof } = mail.delivery.as_ref()?;
        let through = match sent {
            Some(MailSent::Through { position, .. }) => mail.through.max(position),
            Some(MailSent::Code { .. } | MailSent::Reset { .. }) | None => mail.through,
        };
        match proof {
            AddressProof::Asked { is_sent: true, .. } => return None,
            AddressProof::Asked { code, is_sent: false } => {
                let is_sent = sent == Some(MailSent::Code { asked: mail.asked.index });
                let what = MailContent::Code(*code);
                return (!is_sent).then(|| MailDue { address: address.clone(), at: mail.asked, what });
            }
            AddressProof::Given => {}
        }
        let mut was_written_to = false;
        let mut items = self.inbox_items(user, self.read_up_to(user)).filter(|(position, item)| {
            let is_wanted = match &item.kind {
                // One mail announces new messages. The next follows after these were read.
                ItemKind::Message { .. } => wishes.messages && !std::mem::replace(&mut was_written_to, true),
                ItemKind::Announcement { .. } => wishes.announcements,
                ItemKind::Unsent { .. } => false,
                ItemKind::Reminder { claim } => wishes.notices && self.needs_check_in(*claim),
                ItemKind::OfferMade { .. }
                | ItemKind::OfferExpired { .. }
                | ItemKind::NoShow { .. }
                | ItemKind::Displaced { .. }
                | ItemKind::CancelledByStaff { .. }
                | ItemKind::Suspended { .. }
                | ItemKind::SuspensionEnded
                | ItemKind::WaitExpired { .. }
                | ItemKind::HoldExpired { .. }
                | ItemKind::Released { .. }
                | ItemKind::Moved { .. }
                | ItemKind::BookedForYou { .. }
                | ItemKind::SeatReported { .. }
                | ItemKind::CancelledLate { .. }
                | ItemKind::StrikeWaived { .. }
                | ItemKind::WrongPasswords
                | ItemKind::Reported { .. }
                | ItemKind::ServiceFailed { .. }
                | ItemKind::WaitFailed { .. }
                | ItemKind::Booked { .. }
                | ItemKind::Changed { .. }
                | ItemKind::Cancelled { .. }
                | ItemKind::Restored { .. }
                | ItemKind::ClockChanged { .. } => wishes.notices,
            };
            is_wanted && *position > through
        });
        let (position, item): (Position, &Arc<Item>) = items.next()?;
        let what = MailContent::Item(Box::new(self.item_view(position, item, true)));
        Some(MailDue { address: address.clone(), at: item.at, what })
    }
}
