//! The list of deleted accounts. A copy lies beside the backups, so that a restore does not bring these people back.

use std::fmt;
use std::str::FromStr;

use imbl::OrdSet;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::account::User;
use crate::effects::Effects;
use crate::id::UserId;
use crate::state::State;
use crate::time::Timestamp;

/// The key of an account, without personal data. The number alone is not enough: a restored cluster gives out the
/// numbers after its backup again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct AccountKey {
    pub number: UserId,
    pub created_at: Timestamp,
}

impl From<&User> for AccountKey {
    fn from(user: &User) -> Self {
        Self { number: user.id, created_at: user.created.time }
    }
}

/// Deleted accounts. In the text, each line has a number and a time of creation in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Deletions(pub OrdSet<AccountKey>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("line {0} of the list of deletions does not have two numbers")]
pub struct MalformedDeletion(usize);

impl FromStr for Deletions {
    type Err = MalformedDeletion;

    fn from_str(text: &str) -> Result<Self, MalformedDeletion> {
        let key = |line: &str| {
            let (number, time) = line.trim().split_once(' ')?;
            Some(AccountKey { number: UserId(number.parse().ok()?), created_at: Timestamp(time.parse().ok()?) })
        };
        let lines = (1..).zip(text.trim_start_matches('\u{FEFF}').lines()).filter(|(_, line)| !line.trim().is_empty());
        lines.map(|(number, line)| key(line).ok_or(MalformedDeletion(number))).collect::<Result<_, _>>().map(Self)
    }
}

impl fmt::Display for Deletions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|key| writeln!(f, "{} {}", key.number.0, key.created_at.0))
    }
}

impl State {
    /// Returns the accounts that were deleted since the rules have kept this list.
    #[must_use]
    pub fn deletions(&self) -> &Deletions {
        &self.accounts.deleted
    }

    /// Deletes the listed accounts from a backup that is being restored. The last admin stays.
    pub fn apply_deletions(&mut self, deletions: &Deletions) {
        let mut fx = Effects::after_entry(self.at);
        for key in &deletions.0 {
            if self.accounts.user(key.number).map(AccountKey::from) == Some(*key) && !self.is_last_admin(key.number) {
                self.remove_account(key.number, &mut fx);
                self.trail.forget_notes_of(key.number);
            }
        }
        if self.has_fair_rules() {
            self.accounts.deleted.0.extend(deletions.0.iter().copied());
        }
    }

    /// Deletes an account and lists it, together with the accounts that were merged into it.
    pub(crate) fn delete_for_good(&mut self, id: UserId, fx: &mut Effects) {
        if let Some(user) = self.accounts.user(id).filter(|_| self.has_fair_rules()) {
            let keys = user.profile().merged.into_iter().chain([AccountKey::from(user)]);
            self.accounts.deleted.0.extend(keys);
        }
        self.remove_account(id, fx);
    }
}
