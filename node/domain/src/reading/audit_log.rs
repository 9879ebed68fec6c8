//! The audit: every change with its actor, reason, old and new values. It answers questions such as "Why was I marked
//! as a no-show?"
//!
//! The newest changes are a part of the state, so every node gives the same answer. Postgres has all of them, if it is
//! used. Audit entries contain no names. After the deletion of an account, only a number remains, which refers to
//! nobody, and the notes that staff made about the person are deleted.

use std::ops::Range;

use imbl::OrdMap;
use serde::{Deserialize, Serialize};

use crate::account::Role;
use crate::api_token::ApiTokenChange;
use crate::claim::{Claim, ClaimState};
use crate::event::{Actor, Change, Event, Reason, UserRow};
use crate::id::{ClaimId, Position, SeatId, UserId, WaitId, WebhookId};
use crate::packed_queue::PackedQueue;
use crate::password_reset::ResetStep;
use crate::profile::PersonField;
use crate::request::At;
use crate::retention::Cutoffs;
use crate::strike::StrikeCause;
use crate::text::Title;
use crate::time::{DAY_US, Interval, Timestamp};
use crate::upgrade::RulesVersion;
use crate::waitlist::WaitState;
use crate::webhook::WebhookChange;

/// About ten megabytes: a week of a large campus, a term of a small one.
pub const ENTRIES_KEPT_MAX: usize = 100_000;
/// The same time as for inbox items.
const KEPT_US: i64 = crate::inbox::KEPT_DAYS * DAY_US;
/// Number of old audit entries that one log entry removes. Most log entries add fewer.
const LET_GO_PER_ENTRY: usize = 8;

/// One change.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    pub at: At,
    /// Number of this change within its log entry.
    pub ordinal: u32,
    pub actor: Actor,
    pub reason: Reason,
    pub note: Option<Title>,
    /// The person whom the change concerns.
    pub subject: Option<UserId>,
    pub what: AuditedChange,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum AuditedChange {
    Claim {
        claim: ClaimId,
        before: Option<AuditedClaim>,
        after: AuditedClaim,
    },
    Wait {
        wait: WaitId,
        before: Option<WaitState>,
        after: WaitState,
    },
    Strike {
        claim: ClaimId,
        cause: StrikeCause,
        waived: bool,
    },
    Account {
        before: Option<AuditedAccount>,
        after: AuditedAccount,
    },
    AccountDeleted,
    Catalog {
        revision: u64,
    },
    PresenceKey {
        revision: u32,
    },
    /// Number of claims that were archived.
    LetGo {
        count: u32,
    },
    PseudonymKey,
    Webhook {
        webhook: WebhookId,
        change: WebhookChange,
    },
    Rules {
        version: RulesVersion,
    },
    Clock {
        from: Timestamp,
        to: Timestamp,
    },
    /// The fields of a profile that changed, without their values.
    Profile {
        fields: Vec<PersonField>,
    },
    Settings {
        revision: u64,
    },
    ApiToken {
        change: ApiTokenChange,
    },
    SecondFactor {
        is_on: bool,
    },
    PasswordReset {
        step: ResetStep,
    },
    /// The account with this number became a part of the subject's.
    Merged {
        from: UserId,
    },
}

/// The fields of a claim that change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditedClaim {
    pub seat: SeatId,
    pub interval: Interval,
    pub state: ClaimState,
}

/// The fields of an account that change, without its name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditedAccount {
    pub role: Role,
    pub suspended_until: Option<Timestamp>,
    pub needs_accessible: bool,
}

impl Entry {
    #[must_use]
    pub fn position(&self) -> Position {
        Position { index: self.at.index, ordinal: self.ordinal }
    }

    /// Returns the entry as it stays after its period, or `None` before.
    fn without_people(&self, cutoffs: &Cutoffs) -> Option<Self> {
        let cutoff = match self.what {
            AuditedChange::Claim { .. } | AuditedChange::Wait { .. } | AuditedChange::Strike { .. } => {
                cutoffs.audit.max(cutoffs.reservations)
            }
            _ => cutoffs.audit,
        };
        if cutoff <= self.at.time {
            return None;
        }
        let mut what = self.what.clone();
        if let AuditedChange::Claim { before, after, .. } = &mut what {
            before.iter_mut().chain([after]).for_each(|claim| claim.state = claim.state.without_reporter());
        }
        let actor = if matches!(self.actor, Actor::User(_)) { Actor::Anonymous } else { self.actor };
        Some(Self { actor, note: None, subject: None, what, ..*self })
    }
}

/// The newest changes, in order, with a list for each person.
#[derive(Clone, Debug, Default)]
pub(crate) struct AuditLog {
    /// Each entry, with the place of the previous entry for the same person. That entry may be gone.
    entries: PackedQueue<(Entry, Option<u64>)>,
    newest: OrdMap<UserId, u64>,
    /// Position of the newest entry that was removed. A reader that has seen less has missed something.
    let_go: Position,
}

impl AuditLog {
    pub fn follow(&mut self, at: At, events: &[Event]) {
        let mut ordinal = 0;
        for event in events {
            if let Change::UserDeleted { user } = &event.change {
                self.forget_notes_of(*user);
            }
            let Some((subject, what)) = told(&event.change) else { continue };
            let note = event.cause.note.clone().filter(|_| what != AuditedChange::AccountDeleted);
            let (actor, reason) = (event.cause.actor, event.cause.reason);
            self.push(Entry { at, ordinal, actor, reason, note, subject, what });
            ordinal += 1;
        }
        for _ in 0..LET_GO_PER_ENTRY {
            let Some(oldest) = self.entries.begin::<At>(self.entries.places().start) else { return };
            if at.time < oldest.time.plus_us(KEPT_US) {
                return;
            }
            self.pop();
        }
    }

    pub fn push(&mut self, entry: Entry) {
        let place = self.entries.places().end;
        let previous = match (entry.subject, &entry.what) {
            // The deleted name can no longer be searched for.
            (Some(user), AuditedChange::AccountDeleted) => self.newest.remove(&user),
            (Some(user), _) => self.newest.insert(user, place),
            (None, _) => None,
        };
        self.entries.push(&(entry, previous));
        if self.entries.len() > ENTRIES_KEPT_MAX {
            self.pop();
        }
    }

    fn pop(&mut self) {
        let place = self.entries.places().start;
        if let Some((oldest, _)) = self.entries.pop() {
            self.let_go = oldest.position();
            if let Some(user) = oldest.subject
                && self.newest.get(&user) == Some(&place)
            {
                self.newest.remove(&user);
            }
        }
    }

    /// Returns the entries of one person, newest first.
    pub fn of(&self, user: UserId) -> impl Iterator<Item = Entry> {
        let mut next = self.newest.get(&user).copied();
        std::iter::from_fn(move || {
            let (entry, previous) = self.entries.get(next?)?;
            next = previous;
            Some(entry)
        })
        .filter(move |entry| entry.subject == Some(user))
    }

    /// Returns all entries, newest first.
    pub fn all(&self) -> impl Iterator<Item = Entry> {
        self.entries.iter().rev().map(|(entry, _)| entry)
    }

    /// Returns the entries after a position, oldest first.
    pub fn after(&self, position: Position) -> impl Iterator<Item = Entry> {
        let first = self.count_while(|other| other <= position);
        (first..).map_while(|place| self.entries.get(place)).map(|(entry, _)| entry)
    }

    /// Returns the place of the first entry whose position is not `is_before`.
    fn count_while(&self, is_before: impl Fn(Position) -> bool) -> u64 {
        let Range { start: mut first, end: mut last } = self.entries.places();
        while first < last {
            let middle = first + (last - first) / 2;
            let begins: Option<(At, u32)> = self.entries.begin(middle);
            if begins.is_some_and(|(at, ordinal)| is_before(Position { index: at.index, ordinal })) {
                first = middle + 1;
            } else {
                last = middle;
            }
        }
        first
    }

    /// Removes people and notes from those of `count` entries whose period has passed.
    pub fn forget_people(&mut self, from: Position, count: usize, cutoffs: &Cutoffs) {
        for place in (self.count_while(|other| other < from)..).take(count) {
            let Some((entry, previous)) = self.entries.get(place) else { return };
            if let Some(anonymous) = entry.without_people(cutoffs).filter(|anonymous| *anonymous != entry) {
                self.entries.replace(place, &(anonymous, previous));
            }
        }
    }

    pub fn let_go(&self) -> Position {
        self.let_go
    }

    pub fn has_let_go(&mut self, position: Position) {
        self.let_go = position;
    }

    pub fn into_entries(self) -> impl Iterator<Item = Entry> {
        self.entries.into_things().map(|(entry, _)| entry)
    }

    pub fn forget_notes_of(&mut self, user: UserId) {
        let mut next = self.newest.get(&user).copied();
        while let Some(place) = next
            && let Some((mut entry, previous)) = self.entries.get(place)
        {
            next = previous;
            if entry.note.take().is_some() {
                self.entries.replace(place, &(entry, previous));
            }
        }
    }
}

/// Returns the person whom a change concerns and its audit data. Messages and read cursors are private and not audited.
fn told(change: &Change) -> Option<(Option<UserId>, AuditedChange)> {
    Some(match change {
        Change::Claim { before, after } => (
            after.holder,
            AuditedChange::Claim { claim: after.id, before: before.as_ref().map(claim_then), after: claim_then(after) },
        ),
        Change::Wait { before, after } => {
            let before = before.as_ref().map(|wait| wait.state);
            (Some(after.user), AuditedChange::Wait { wait: after.id, before, after: after.state })
        }
        Change::Strike { user, before: _, after } => {
            (Some(*user), AuditedChange::Strike { claim: after.claim, cause: after.cause, waived: after.waived })
        }
        Change::User { before, after } => (
            Some(after.id),
            AuditedChange::Account { before: before.as_ref().map(account_then), after: account_then(after) },
        ),
        Change::UserDeleted { user } => (Some(*user), AuditedChange::AccountDeleted),
        Change::CatalogReplaced { revision } => (None, AuditedChange::Catalog { revision: *revision }),
        Change::PresenceKeySet { revision } => (None, AuditedChange::PresenceKey { revision: *revision }),
        Change::ClaimsLetGo { count } => (None, AuditedChange::LetGo { count: *count }),
        Change::PseudonymKeySet => (None, AuditedChange::PseudonymKey),
        Change::Webhook { webhook, change } => (None, AuditedChange::Webhook { webhook: *webhook, change: *change }),
        Change::RulesRaised { version } => (None, AuditedChange::Rules { version: *version }),
        Change::ClockRepaired { from, to } => (None, AuditedChange::Clock { from: *from, to: *to }),
        Change::Profile { user, fields } => (Some(*user), AuditedChange::Profile { fields: fields.clone() }),
        Change::SettingsChanged { revision } => (None, AuditedChange::Settings { revision: *revision }),
        Change::SecondFactor { user, is_on } => (Some(*user), AuditedChange::SecondFactor { is_on: *is_on }),
        Change::PasswordReset { user, step } => (Some(*user), AuditedChange::PasswordReset { step: *step }),
        Change::ApiToken { account, change } => (Some(*account), AuditedChange::ApiToken { change: *change }),
        Change::UsersMerged { from, into } => (Some(*into), AuditedChange::Merged { from: *from }),
        Change::CalendarFilled { .. }
        | Change::ClaimsReassigned { .. }
        | Change::ReadUpTo { .. }
        | Change::ItemAppended { .. }
        | Change::ItemRemoved { .. }
        | Change::Block { .. }
        | Change::ReachChanged { .. } => return None,
    })
}

fn claim_then(claim: &Claim) -> AuditedClaim {
    AuditedClaim { seat: claim.seat, interval: claim.interval, state: claim.state }
}

fn account_then(row: &UserRow) -> AuditedAccount {
    let UserRow { id: _, name: _, role, created_at: _, suspended_until, needs_accessible } = row;
    AuditedAccount { role: role.clone(), suspended_until: *suspended_until, needs_accessible: *needs_accessible }
}
