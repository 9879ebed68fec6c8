//! Archiving: claims that ended long ago leave the state once Postgres has them, so that memory does not grow with
//! history.
//!
//! The leader proposes the claims in batches. The rules here decide about each claim from the state alone. It may be
//! archived if it ended long enough ago and Postgres has everything up to then. No strike for it may still have an
//! effect, and all older claims of the person must be archived. Only the number of archived claims is published as an
//! event, because the claims themselves do not change. Without Postgres, nothing is archived.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::account::{Role, Strike};
use crate::claim::Claim;
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{ClaimId, UserId};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::state::State;
use crate::time::{DAY_US, MINUTE_US, Timestamp};
use crate::upgrade::RulesVersion;
use crate::user_import;

/// Limit of claims that one entry archives. It takes well below a millisecond.
pub const LET_GO_MAX: usize = 2_000;

/// Least time for which a claim is kept after its end, however short the retention is. Retries are answered from it.
const HELD_AT_LEAST_US: i64 = 30 * MINUTE_US;

/// The archived claims.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct History {
    /// Number of archived claims.
    pub(crate) count: u64,
    /// Entry up to which Postgres had everything when the last claim was archived. A database that has less may have
    /// lost claims.
    pub(crate) through: u64,
    /// Time of the latest change of an archived claim. `None` if the rules did not note it yet.
    pub(crate) latest_change: Option<Timestamp>,
    pub(crate) pseudonym_secret: Option<PseudonymSecret>,
}

/// The key for pseudonyms. The same person has the same pseudonym in every export, and nobody can tell from the
/// database who it is. It never changes.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PseudonymSecret(pub [u8; 32]);

impl fmt::Debug for PseudonymSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PseudonymSecret")
    }
}

impl History {
    #[must_use]
    pub fn count(&self) -> u64 {
        self.count
    }

    #[must_use]
    pub fn through(&self) -> u64 {
        self.through
    }

    #[must_use]
    pub fn pseudonym_secret(&self) -> Option<&PseudonymSecret> {
        self.pseudonym_secret.as_ref()
    }
}

impl State {
    #[must_use]
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Returns the time up to which every archived claim had its last change, or `None` if nothing is archived. A
    /// database that is complete up to this time has all of them.
    #[must_use]
    pub fn archived_until(&self) -> Option<Timestamp> {
        // A claim is archived at the earliest so long after its last change.
        let at_the_latest = || self.at.time.plus_us(-HELD_AT_LEAST_US);
        (self.history.count > 0).then(|| self.history.latest_change.unwrap_or_else(at_the_latest))
    }

    /// Returns the highest level of the features in use. A release must know this level to read the state.
    #[must_use]
    pub fn level(&self) -> u32 {
        if self.rules > RulesVersion::default() {
            return self.rules.level();
        }
        if self.accounts.any_imported {
            return user_import::LEVEL;
        }
        let is_new = self.history != History::default() || !self.mails.all.is_empty() || !self.webhooks.is_empty();
        u32::from(is_new)
    }

    /// Returns the number of claims in the state, live or over.
    #[must_use]
    pub fn claims_held(&self) -> u64 {
        // Ids start at 1.
        (self.claims.next_id().0 - 1).saturating_sub(self.history.count)
    }

    /// Returns whether the claim was archived and is only in Postgres.
    #[must_use]
    pub fn is_let_go(&self, id: ClaimId) -> bool {
        self.history.count > 0 && id.0 > 0 && id < self.claims.next_id() && self.claims.get(id).is_none()
    }

    /// Returns the newest archived claim of a person. All older ones are archived, too.
    #[must_use]
    pub fn newest_let_go(&self, user: UserId) -> Option<ClaimId> {
        let mut next = self.accounts.user(user)?.newest_claim;
        while let Some(claim) = next.and_then(|id| self.claims.get(id)) {
            next = claim.previous;
        }
        next
    }

    /// Returns claims that may be archived, oldest first, at most as many as one entry takes. It examines `places`
    /// claims from `from` on. It also returns the next id to examine, or `None` at the end.
    #[must_use]
    pub fn may_let_go(
        &self,
        recorded: u64,
        before: Timestamp,
        from: ClaimId,
        places: usize,
    ) -> (Vec<ClaimId>, Option<ClaimId>) {
        let Some(limit) = self.let_go_limit(recorded, before) else { return (Vec::new(), None) };
        let mut found: Vec<ClaimId> = Vec::new();
        let mut next = None;
        for (looked_at, claim) in self.claims.from(from).enumerate() {
            if looked_at == places || found.len() == LET_GO_MAX {
                next = Some(claim.id);
                break;
            }
            let follows = claim.previous.is_none_or(|id| found.binary_search(&id).is_ok() || self.is_let_go(id));
            if follows && self.may_be_archived(&claim, limit) {
                found.push(claim.id);
            }
        }
        (found, next)
    }

    pub(crate) fn let_go_of_claims(
        &mut self,
        recorded: u64,
        before: Timestamp,
        claims: &[ClaimId],
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let Some(limit) = self.let_go_limit(recorded, before) else { return Err(Refusal::NotPermitted) };
        let (mut count, mut latest_change) = (0, self.archived_until().unwrap_or(Timestamp::MIN));
        for &id in claims.iter().take(LET_GO_MAX) {
            let Some(claim) = self.claims.get(id) else { continue };
            let follows = claim.previous.is_none_or(|previous| self.is_let_go(previous));
            if !follows || !self.may_be_archived(&claim, limit) {
                continue;
            }
            let (holder, is_struck) = (claim.holder, self.strike_for(&claim).is_some());
            if let Some(user) = holder.filter(|_| is_struck).and_then(|holder| self.accounts.user_mut(holder)) {
                user.strikes.retain(|strike| strike.claim != id);
            }
            self.claims.let_go(id);
            latest_change = latest_change.max(claim.changed_at);
            self.history.count += 1;
            self.history.through = self.outbox.through().unwrap_or_default();
            count += 1;
        }
        if count > 0 {
            self.history.latest_change = self.has_fair_rules().then_some(latest_change);
            fx.happened(Change::ClaimsLetGo { count });
        }
        Ok(Reply::Done)
    }

    /// Sets the key for the first export. Everyone who may export may do this.
    pub(crate) fn draw_pseudonyms(
        &mut self,
        by: UserId,
        secret: &PseudonymSecret,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        match self.accounts.user(by).ok_or(Refusal::SessionExpired)?.role {
            Role::Admin | Role::Auditor | Role::Librarian(_) => Ok(self.set_pseudonym_key(secret, fx)),
            Role::Patron | Role::Kiosk => Err(Refusal::NotPermitted),
        }
    }

    /// Sets the key, unless there is one. Existing pseudonyms must keep their meaning.
    pub(crate) fn set_pseudonym_key(&mut self, secret: &PseudonymSecret, fx: &mut Effects) -> Reply {
        if self.history.pseudonym_secret.is_none() {
            self.history.pseudonym_secret = Some(secret.clone());
            fx.happened(Change::PseudonymKeySet);
        }
        Reply::Done
    }

    /// Returns the time before which a claim must have ended to be archived. Returns `None` without Postgres, or if
    /// Postgres may lack events that have left the outbox.
    fn let_go_limit(&self, recorded: u64, before: Timestamp) -> Option<Timestamp> {
        self.outbox.through().filter(|through| *through <= recorded)?;
        let told = self.outbox.recorded_before(self.at.time)?;
        // An event after a repair of the clock may have an earlier time than those that Postgres gets next.
        let repaired = self.repaired.filter(|repaired| self.outbox.through() < Some(repaired.at.index));
        let told = repaired.map_or(told, |repaired| told.min(repaired.at.time));
        Some(before.min(told).min(self.at.time.plus_us(-HELD_AT_LEAST_US)))
    }

    /// Returns whether a claim may leave the state. If the library forgets holders, it stays until it has lost its own.
    /// Otherwise, the person's next claim would point to it for ever.
    fn may_be_archived(&self, claim: &Claim, limit: Timestamp) -> bool {
        let is_forgotten = self.forgotten.is_some_and(|round| claim.changed_at < round.cutoffs.struck_reservations);
        self.is_history(claim, limit) && (is_forgotten || self.settings().retention.reservation_days.is_none())
    }

    /// Returns whether a claim ended before `limit` and has no effect any more.
    pub(crate) fn is_history(&self, claim: &Claim, limit: Timestamp) -> bool {
        !claim.state.is_blocking() && claim.changed_at < limit && !self.counts(claim)
    }

    /// Returns whether a strike for the claim may still lead to a suspension, by any policy that was ever in force.
    fn counts(&self, claim: &Claim) -> bool {
        self.strike_for(claim).is_some_and(|strike| strike.at.plus_us(self.strikes_count_us()) >= self.at.time)
    }

    /// Returns the longest time for which a strike has an effect.
    pub(crate) fn strikes_count_us(&self) -> i64 {
        let days = self.catalog.every_policy().map(|policy| i64::from(policy.strike_days + policy.suspension_days));
        days.max().unwrap_or_default() * DAY_US
    }

    fn strike_for(&self, claim: &Claim) -> Option<&Strike> {
        self.accounts.user(claim.holder?)?.strikes.iter().find(|strike| strike.claim == claim.id)
    }
}
