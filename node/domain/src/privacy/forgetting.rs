//! Forgets personal data whose period has passed. The leader proposes a round of small steps once a day.
//!
//! A reservation stays, so that reports keep their numbers, but its holder becomes [`UserId::FORGOTTEN`]. The last step
//! notes the round in the state. Each node then replaces its log and snapshots, and the leader updates Postgres.

use serde::{Deserialize, Serialize};

use crate::claim::Claim;
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{ClaimId, Position, UserId};
use crate::inbox::{Item, ItemKind, Stream};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::{Action, At};
use crate::retention::{Cutoffs, RetentionPeriods};
use crate::state::State;
use crate::time::{DAY_US, Timestamp};

/// Work of one step, which takes some milliseconds.
const PEOPLE_PER_STEP: usize = 100;
const CLAIMS_PER_STEP: usize = 10_000;
const AUDIT_ENTRIES_PER_STEP: usize = 5_000;

/// One entry of a round. A step can be repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ForgettingStep {
    People {
        from: UserId,
    },
    /// Claims of deleted accounts.
    Claims {
        from: ClaimId,
    },
    Audit {
        from: Position,
    },
    End,
}

/// A round that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ForgettingRound {
    /// Its last entry.
    pub at: At,
    pub cutoffs: Cutoffs,
}

impl State {
    /// Returns the newest round that has ended.
    #[must_use]
    pub fn last_forgetting(&self) -> Option<ForgettingRound> {
        self.forgotten
    }

    /// Returns whether the daily round is due. Forgetting cannot be undone, so it waits for a day after a period was
    /// changed. It also waits after the clock has jumped by a day, because the clock may be wrong.
    #[must_use]
    pub fn is_forgetting_due(&self) -> bool {
        let (periods, yesterday) = (self.settings().retention, self.at.time.plus_us(-DAY_US));
        let revisions = self.settings.revisions.values().rev();
        let set = revisions.take_while(|revision| revision.settings.retention == periods).last();
        periods != RetentionPeriods::default()
            && set.is_some_and(|revision| revision.at.time <= yesterday)
            && self.forgotten.is_none_or(|round| round.at.time <= yesterday)
            && self.outages.latest_of(DAY_US).is_none_or(|jump| jump.end() <= yesterday)
    }

    /// Returns the actions of a round that begins now. They must be applied in order, and none after a refused one.
    #[must_use]
    pub fn forgetting_round(&self) -> Vec<Action> {
        let people = (0..self.accounts.users.len() as u64).step_by(PEOPLE_PER_STEP);
        let claims = self.claims.iter().step_by(CLAIMS_PER_STEP);
        let audit = self.trail.after(Position::default()).step_by(AUDIT_ENTRIES_PER_STEP);
        let steps = people
            .map(|from| ForgettingStep::People { from: UserId(from) })
            .chain(claims.map(|claim| ForgettingStep::Claims { from: claim.id }))
            .chain(audit.map(|entry| ForgettingStep::Audit { from: entry.position() }))
            .chain([ForgettingStep::End]);
        steps.map(|step| Action::Forget { as_of: self.at.time, revision: self.settings_revision(), step }).collect()
    }

    pub(crate) fn forget(
        &mut self,
        as_of: Timestamp,
        revision: u64,
        step: ForgettingStep,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        // All steps must use the same cutoffs, or Postgres would forget what the state still knows.
        if revision != self.settings_revision() {
            return Err(Refusal::SettingsChanged { revision: self.settings_revision() });
        }
        let cutoffs = self.cutoffs(as_of.min(fx.now()));
        match step {
            ForgettingStep::People { from } => self.forget_people(from, &cutoffs, fx),
            ForgettingStep::Claims { from } => self.forget_claims_of_deleted(from, &cutoffs, fx),
            ForgettingStep::Audit { from } => self.trail.forget_people(from, AUDIT_ENTRIES_PER_STEP, &cutoffs),
            ForgettingStep::End => {
                self.accounts.forget_former_names(fx.now());
                self.forgotten = Some(ForgettingRound { at: fx.at(), cutoffs });
            }
        }
        Ok(Reply::Done)
    }

    fn forget_people(&mut self, from: UserId, cutoffs: &Cutoffs, fx: &mut Effects) {
        let people = || (from.0..from.0.saturating_add(PEOPLE_PER_STEP as u64)).map(UserId);
        let claims = people().flat_map(|id| self.unlink_old_claims(id, cutoffs)).collect();
        self.reassign_claims(claims, fx);
        for id in people() {
            self.forget_items(id, cutoffs, fx);
            self.blur_positions(id, fx);
            self.forget_old_used_time(id);
            self.forget_ended_account(id, cutoffs, fx);
        }
    }

    /// Takes old claims out of a person's list. Returns the claims that change.
    fn unlink_old_claims(&mut self, id: UserId, cutoffs: &Cutoffs) -> Vec<Claim> {
        // The link to an archived claim would still tell whose it was.
        let has_archive = self.archived_until().is_some_and(|until| cutoffs.struck_reservations <= until);
        let archived = self.newest_let_go(id).filter(|_| has_archive);
        let is_old = |claim: &Claim| self.is_history(claim, cutoffs.reservations);
        let (old, kept): (Vec<Claim>, Vec<Claim>) = self.claims_held_by(id).partition(is_old);
        if !old.is_empty()
            && let Some(user) = self.accounts.user_mut(id)
        {
            user.strikes.retain(|strike| old.iter().all(|claim| claim.id != strike.claim));
        }
        let mut changed = self.link_claims(id, archived, kept);
        changed.extend(old.into_iter().map(without_holder));
        changed
    }

    fn forget_claims_of_deleted(&mut self, from: ClaimId, cutoffs: &Cutoffs, fx: &mut Effects) {
        let is_deleted = |holder| holder != UserId::FORGOTTEN && self.accounts.user(holder).is_none();
        let claims = self.claims.from(from).take(CLAIMS_PER_STEP);
        let old =
            claims.filter(|claim| claim.holder.is_some_and(is_deleted) && self.is_history(claim, cutoffs.reservations));
        let old = old.map(without_holder).collect();
        self.reassign_claims(old, fx);
    }

    fn forget_items(&mut self, id: UserId, cutoffs: &Cutoffs, fx: &mut Effects) {
        let is_old = |item: &Item| match item.kind {
            _ if item.at.time < cutoffs.messages => true,
            ItemKind::Message { .. } | ItemKind::Announcement { .. } | ItemKind::Reported { .. } => false,
            // Only this notification can be much younger than the end of its reservation.
            ItemKind::StrikeWaived { claim }
                if self.claims.get(claim).is_some_and(|claim| claim.holder != Some(id)) =>
            {
                true
            }
            // Notifications say where the person sat.
            _ => item.at.time < cutoffs.reservations,
        };
        let old = self.inbox.of(Stream::User(id), Position::default()).filter(|(_, item)| is_old(item));
        for position in old.map(|(position, _)| position).collect::<Vec<_>>() {
            self.let_go_of(Stream::User(id), position, fx);
        }
    }

    fn forget_ended_account(&mut self, id: UserId, cutoffs: &Cutoffs, fx: &mut Effects) {
        let Some(end) = self.accounts.user(id).and_then(|user| user.profile().ends_at) else { return };
        // Directories use dates before 1970 as placeholders. They must not pass a cutoff that stands for no period.
        let end = end.max(Timestamp(0));
        if end < cutoffs.accounts && !self.is_last_admin(id) {
            self.delete_for_good(id, fx);
        } else if end < cutoffs.addresses {
            self.forget_addresses(id);
            self.accounts.password_resets.remove(&id);
            self.change_profile(id, fx, |profile| profile.emails.clear());
        }
    }

    /// Returns the claims of a person that are not archived, newest first.
    pub(crate) fn claims_held_by(&self, id: UserId) -> impl Iterator<Item = Claim> + '_ {
        let newest = self.accounts.user(id).and_then(|user| self.claims.get(user.newest_claim?));
        std::iter::successors(newest, |claim| self.claims.get(claim.previous?))
    }

    /// Makes these claims the list of a person, after their newest archived one. Returns those that change by it.
    pub(crate) fn link_claims(&mut self, id: UserId, archived: Option<ClaimId>, mut claims: Vec<Claim>) -> Vec<Claim> {
        claims.sort_unstable_by_key(|claim| claim.id);
        let mut newest = archived;
        claims.retain_mut(|claim| {
            let before = (claim.holder, claim.previous);
            (claim.holder, claim.previous) = (Some(id), newest.replace(claim.id));
            before != (claim.holder, claim.previous)
        });
        if self.accounts.user(id).is_some_and(|user| user.newest_claim != newest)
            && let Some(user) = self.accounts.user_mut(id)
        {
            user.newest_claim = newest;
        }
        claims
    }

    /// Stores claims with another holder or predecessor. This is no new revision of them.
    pub(crate) fn reassign_claims(&mut self, mut claims: Vec<Claim>, fx: &mut Effects) {
        // The order of the people would tell which claims belonged together.
        claims.sort_unstable_by_key(|claim| claim.id);
        claims.iter().for_each(|claim| self.claims.set(claim));
        if !claims.is_empty() {
            fx.happened(Change::ClaimsReassigned { claims });
        }
    }
}

fn without_holder(claim: Claim) -> Claim {
    Claim { holder: Some(UserId::FORGOTTEN), previous: None, ..claim }
}
