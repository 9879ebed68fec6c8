//! I18: the events are complete. A reader that knows only the events knows every row of the state.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::account::Strike;
use crate::claim::Claim;
use crate::event::{Change, Event, UserRow};
use crate::id::{ClaimId, UserId, WaitId};
use crate::state::State;
use crate::waitlist::Wait;

/// The rows of the state, rebuilt from the events.
#[derive(Clone, Debug, Default)]
pub struct Ledger {
    claims: BTreeMap<ClaimId, Claim>,
    waits: BTreeMap<WaitId, Arc<Wait>>,
    users: BTreeMap<UserId, UserRow>,
    strikes: BTreeMap<(UserId, ClaimId), Strike>,
    wrong: Vec<String>,
}

impl Ledger {
    /// Applies events, and checks that the old value of each change matches the previous new value.
    pub fn follow(&mut self, events: &[Event]) {
        for Event { cause, change } in events {
            let fits = match change {
                Change::Claim { before, after } => self.claims.insert(after.id, after.clone()) == *before,
                Change::ClaimsReassigned { claims } => claims.iter().all(|after| {
                    let Claim { holder, previous, exempt, .. } = *after;
                    let before = self.claims.insert(after.id, after.clone());
                    before.is_some_and(|before| Claim { holder, previous, exempt, ..before } == *after)
                }),
                // A wait that is over is removed without an event.
                Change::Wait { before, after } => self.waits.insert(after.id, after.clone()) == *before,
                Change::User { before, after } => self.users.insert(after.id, after.clone()) == *before,
                Change::Strike { user, before, after } => self.strikes.insert((*user, after.claim), *after) == *before,
                Change::UserDeleted { user } => {
                    self.strikes.retain(|(of, _), _| of != user);
                    self.users.remove(user).is_some()
                }
                Change::CatalogReplaced { .. }
                | Change::CalendarFilled { .. }
                | Change::PresenceKeySet { .. }
                | Change::ReadUpTo { .. }
                | Change::ItemAppended { .. }
                | Change::ItemRemoved { .. }
                | Change::Block { .. }
                | Change::ReachChanged { .. }
                | Change::ClaimsLetGo { .. }
                | Change::PseudonymKeySet
                | Change::RulesRaised { .. }
                | Change::ClockRepaired { .. }
                | Change::Profile { .. }
                | Change::SettingsChanged { .. }
                | Change::ApiToken { .. }
                | Change::SecondFactor { .. }
                | Change::PasswordReset { .. }
                | Change::UsersMerged { .. }
                | Change::Webhook { .. } => true,
            };
            if !fits {
                self.wrong.push(format!("{change:?}, for {cause:?}, does not follow from what was told before"));
            }
        }
    }

    /// Returns the differences between the events and the state.
    #[must_use]
    pub fn differences(&self, state: &State) -> Vec<String> {
        let mut found = self.wrong.clone();
        let claims: BTreeMap<_, _> = state.claims.iter().map(|claim| (claim.id, claim)).collect();
        // Archived claims leave without an event, because they do not change.
        let is_kept = |claim: &Claim| claim.state.is_blocking() || !state.is_let_go(claim.id);
        let told = self.claims.iter().filter(|(_, claim)| is_kept(claim));
        let told: BTreeMap<_, _> = told.map(|(id, claim)| (*id, claim.clone())).collect();
        if claims != told {
            found.push(format!("claims are {claims:?}, told were {told:?}"));
        }
        for (id, wait) in &state.waitlist.waits {
            if self.waits.get(id) != Some(wait) {
                found.push(format!("{wait:?} was told as {:?}", self.waits.get(id)));
            }
        }
        let users = || state.accounts.users.iter().flatten();
        let rows: BTreeMap<_, _> = users().map(|user| (user.id, UserRow::from(user.as_ref()))).collect();
        if rows != self.users {
            found.push(format!("accounts are {rows:?}, told were {:?}", self.users));
        }
        for (user, strike) in users().flat_map(|user| user.strikes.iter().map(|strike| (user.id, strike))) {
            if self.strikes.get(&(user, strike.claim)) != Some(strike) {
                found.push(format!("{strike:?} of {user:?} was not told"));
            }
        }
        found
    }
}
