//! The version of the rules that `apply` follows, and the entry that raises it.
//!
//! While a cluster is upgraded node by node, two releases apply the same log. So a new release keeps to the old rules
//! until one entry raises the version, and the old release can return until then.

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::effects::Effects;
use crate::event::Change;
use crate::format;
use crate::id::UserId;
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::Action;
use crate::state::State;

/// First level whose actions wait until the upgrade is finished.
const FIRST_LEVEL: u32 = 3;

/// Version 0 stands for the rules of all releases that did not know of versions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "u32", into = "u32")]
pub struct RulesVersion(u32);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("rules of version {0} need a newer release")]
pub struct UnknownRules(u32);

impl RulesVersion {
    /// From this version on, nobody is punished for time in which the service was down, and each policy has its own
    /// quotas. A person who stays on a seat is checked in to their next reservation there. A closure reopens in parts.
    /// People whose area closes are moved to another one. The state keeps earlier hours and seats, for reports.
    /// Announcements can be taken back, and stay with people who leave their audience.
    /// Branches and areas keep the order of the import.
    pub(crate) const FAIR_OUTAGES: Self = Self(1);

    /// Newest version that this release can follow.
    pub const NEWEST: Self = Self::known_at(format::LEVEL);

    /// Newest version that a release of this level can follow.
    #[must_use]
    pub const fn known_at(level: u32) -> Self {
        Self((level + 1).saturating_sub(FIRST_LEVEL))
    }

    /// Level that a release needs to follow these rules, or to read the entry that raises the version to them.
    #[must_use]
    pub const fn level(self) -> u32 {
        if self.0 == 0 { FIRST_LEVEL } else { FIRST_LEVEL - 1 + self.0 }
    }
}

impl TryFrom<u32> for RulesVersion {
    type Error = UnknownRules;

    /// A node cannot apply entries by rules that it does not know, so it does not read their version either.
    fn try_from(version: u32) -> Result<Self, UnknownRules> {
        if version <= Self::NEWEST.0 { Ok(Self(version)) } else { Err(UnknownRules(version)) }
    }
}

impl From<RulesVersion> for u32 {
    fn from(version: RulesVersion) -> Self {
        version.0
    }
}

impl State {
    /// Version of the rules that this state follows.
    #[must_use]
    pub fn rules(&self) -> RulesVersion {
        self.rules
    }

    /// Returns whether the state follows the first version that treats people fairly, or a later one.
    pub(crate) fn has_fair_rules(&self) -> bool {
        self.rules >= RulesVersion::FAIR_OUTAGES
    }

    /// Returns whether an action may enter the log. Actions of a new release wait until the upgrade to it is finished.
    #[must_use]
    pub fn allows(&self, action: &Action) -> bool {
        let is_old = action.level() < FIRST_LEVEL;
        let is_known = self.rules > RulesVersion::default() && action.level() <= self.rules.level();
        is_old || is_known || matches!(action, Action::FinishUpgrade { .. })
    }

    /// Returns whether the library is unused: it has no catalogue and never had an account.
    #[must_use]
    pub fn is_unused(&self) -> bool {
        self.catalog.revision == 0 && self.accounts.users.len() == 0
    }

    /// Raises the version of the rules. The version never falls, so a repetition changes nothing.
    pub(crate) fn finish_upgrade(
        &mut self,
        by: Option<UserId>,
        rules: RulesVersion,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        if let Some(by) = by {
            self.is_admin(by)?;
        }
        if self.rules < rules {
            self.rules = rules;
            self.upgrade_records();
            fx.happened(Change::RulesRaised { version: rules });
            // A person may book more under the new rules, and so be next in line now.
            self.reconsider_waits(|_, _| true, fx);
        }
        Ok(Reply::Done)
    }
}
