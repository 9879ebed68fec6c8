//! Events: each change that a log entry made, with its actor, its reason, and the old and new values. Live streams, the
//! projection to Postgres and the audit need nothing else.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::account::{Role, Strike, User};
use crate::api_token::ApiTokenChange;
use crate::claim::Claim;
use crate::id::{BranchId, Position, UserId, WebhookId};
use crate::inbox::Stream;
use crate::password_reset::ResetStep;
use crate::profile::PersonField;
use crate::request::ActionName;
use crate::text::{Title, UserName};
use crate::time::Timestamp;
use crate::upgrade::RulesVersion;
use crate::waitlist::Wait;
use crate::webhook::WebhookChange;

/// One change.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Event {
    pub cause: Cause,
    pub change: Change,
}

/// The cause of a change. Consequences of a request have the same cause. For example, an offer to the next person in
/// line was caused by the person who cancelled.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    pub actor: Actor,
    pub reason: Reason,
    /// The reason that staff entered.
    pub note: Option<Title>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Actor {
    /// The passing of time.
    Time,
    System,
    Anonymous,
    User(UserId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reason {
    /// A deadline passed, or an interval ended.
    TimePassed,
    /// An outage had taken a part of the available time.
    OutageCredited,
    Asked(ActionName),
}

impl Cause {
    pub(crate) const fn time(reason: Reason) -> Self {
        Self { actor: Actor::Time, reason, note: None }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Change {
    CatalogReplaced {
        revision: u64,
    },
    CalendarFilled {
        branch: BranchId,
    },
    /// A new key for check-in codes. No event contains the key itself.
    PresenceKeySet {
        revision: u32,
    },
    User {
        before: Option<UserRow>,
        after: UserRow,
    },
    /// The account and its data were deleted. What the person did is kept under a number that no longer refers to an
    /// account.
    UserDeleted {
        user: UserId,
    },
    ReadUpTo {
        user: UserId,
        before: Position,
        after: Position,
    },
    Strike {
        user: UserId,
        before: Option<Strike>,
        after: Strike,
    },
    Claim {
        before: Option<Claim>,
        after: Claim,
    },
    Wait {
        before: Option<Arc<Wait>>,
        after: Arc<Wait>,
    },
    ItemAppended {
        stream: Stream,
        position: Position,
    },
    ItemRemoved {
        stream: Stream,
        position: Position,
    },
    Block {
        user: UserId,
        other: UserId,
        is_blocked: bool,
    },
    /// The person's audiences, calendar address or mail settings changed. The new values are private.
    ReachChanged {
        user: UserId,
    },
    /// Number of archived claims. They have left the state and are only in Postgres.
    ClaimsLetGo {
        count: u32,
    },
    /// The key for pseudonyms was drawn. No event contains it.
    PseudonymKeySet,
    Webhook {
        webhook: WebhookId,
        change: WebhookChange,
    },
    /// The library follows newer rules from this entry on.
    RulesRaised {
        version: RulesVersion,
    },
    /// The log's time was set back.
    ClockRepaired {
        from: Timestamp,
        to: Timestamp,
    },
    /// Fields of a profile changed. No event contains the values, which are personal data.
    Profile {
        user: UserId,
        fields: Vec<PersonField>,
    },
    SettingsChanged {
        revision: u64,
    },
    ApiToken {
        account: UserId,
        change: ApiTokenChange,
    },
    /// One-time codes were turned on or off for a password. No event contains their key.
    SecondFactor {
        user: UserId,
        is_on: bool,
    },
    PasswordReset {
        user: UserId,
        step: ResetStep,
    },
    /// Claims have another holder or predecessor, because people were forgotten or merged.
    ClaimsReassigned {
        claims: Vec<Claim>,
    },
    /// Everything of one account belongs to another now. Its deletion follows.
    UsersMerged {
        from: UserId,
        into: UserId,
    },
}

/// An account without its secrets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserRow {
    pub id: UserId,
    pub name: UserName,
    pub role: Role,
    pub created_at: Timestamp,
    pub suspended_until: Option<Timestamp>,
    pub needs_accessible: bool,
}

impl From<&User> for UserRow {
    fn from(user: &User) -> Self {
        Self {
            id: user.id,
            name: user.name.clone(),
            role: user.role.clone(),
            created_at: user.created.time,
            suspended_until: user.suspended_until,
            needs_accessible: user.needs_accessible,
        }
    }
}
