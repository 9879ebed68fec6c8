//! Confirmations and reminders. Only people who get notices by mail or web push get them. Everybody else has just seen
//! the answer on the page, and would find a reminder too late.

use crate::claim::{Claim, ClaimState, StateName, check_in_deadline};
use crate::effects::Effects;
use crate::event::{Actor, Change};
use crate::id::{ClaimId, UserId};
use crate::inbox::ItemKind;
use crate::mail::AddressProof;
use crate::state::State;
use crate::time::Timestamp;

/// Time from a reminder to the end of the check-in.
const REMINDER_MINUTES: u32 = 30;
/// Work of one entry. There is an entry every second, so ten thousand reminders take ten seconds at most.
const REMINDERS_PER_ENTRY: usize = 1_000;

impl State {
    /// Confirms what people have done in this entry, and plans their reminders.
    pub(crate) fn confirm_bookings(&mut self, fx: &mut Effects) {
        if !self.has_fair_rules() {
            return;
        }
        let mut notices = Vec::new();
        for event in fx.events() {
            match &event.change {
                Change::Claim { before, after } => {
                    let Some(holder) = after.holder.filter(|&holder| self.is_reached(holder)) else { continue };
                    // A reminder that is due stays in line, for example when an outage moves the deadline.
                    if let Some(at) =
                        before.as_ref().map(|before| self.reminder_time(before)).filter(|at| fx.now() < *at)
                    {
                        self.dispatch.reminders.remove(&(at, after.id));
                    }
                    self.plan_reminder(after);
                    let kind =
                        confirmation(before.as_ref(), after).filter(|_| event.cause.actor == Actor::User(holder));
                    notices.extend(kind.map(|kind| (holder, kind)));
                }
                Change::ReachChanged { user } | Change::UsersMerged { into: user, .. } => self.plan_reminders_of(*user),
                Change::RulesRaised { .. } => {
                    self.mails.all.clone().keys().for_each(|user| self.plan_reminders_of(*user))
                }
                _ => {}
            }
        }
        notices.into_iter().for_each(|(holder, kind)| self.notify(holder, kind, fx));
    }

    pub(crate) fn remind(&mut self, fx: &mut Effects) {
        for _ in 0..REMINDERS_PER_ENTRY {
            let Some(&(at, id)) = self.dispatch.reminders.get_min().filter(|(at, _)| *at <= fx.now()) else { return };
            self.dispatch.reminders.remove(&(at, id));
            let holder =
                self.claims.get(id).filter(|claim| self.reminder_time(claim) == at).and_then(|claim| claim.holder);
            if let Some(holder) = holder.filter(|&holder| self.is_reached(holder) && self.needs_check_in(id)) {
                self.notify(holder, ItemKind::Reminder { claim: id }, fx);
            }
        }
    }

    /// Returns whether the holder still has to check in. A person who stays on a seat is checked in by the rules.
    pub(crate) fn needs_check_in(&self, id: ClaimId) -> bool {
        let Some(claim) = self.claims.get(id).filter(|claim| claim.state.name() == StateName::Confirmed) else {
            return false;
        };
        let before = self.claims.book(claim.seat).iter().find(|live| live.interval.end() == claim.interval.start());
        let before = before.and_then(|live| self.claims.get(live.claim));
        !before.is_some_and(|before| before.holder == claim.holder && before.state == ClaimState::CheckedIn)
    }

    fn is_reached(&self, user: UserId) -> bool {
        let mail = self.mail_of(user).and_then(|mail| mail.delivery.as_ref());
        mail.is_some_and(|mail| mail.wishes.notices && mail.proof == AddressProof::Given)
            || !self.devices_of(user).is_empty()
    }

    /// Returns the time of a claim's reminder. An outage does not move it, so that nobody gets two.
    fn reminder_time(&self, claim: &Claim) -> Timestamp {
        let grace_minutes = self.catalog.policy(claim.policy).grace_minutes;
        check_in_deadline(claim.interval, claim.interval.start(), grace_minutes).minus_minutes(REMINDER_MINUTES)
    }

    fn plan_reminder(&mut self, claim: &Claim) {
        let at = self.reminder_time(claim);
        if claim.state.name() == StateName::Confirmed && self.at.time < at {
            self.dispatch.reminders.insert((at, claim.id));
        }
    }

    fn plan_reminders_of(&mut self, id: UserId) {
        let live = self.accounts.user(id).filter(|_| self.is_reached(id)).into_iter().flat_map(|user| &user.live);
        for claim in live.filter_map(|live| self.claims.get(live.claim)).collect::<Vec<_>>() {
            self.plan_reminder(&claim);
        }
    }
}

/// Returns the notice for a change that the holder has made.
fn confirmation(before: Option<&Claim>, after: &Claim) -> Option<ItemKind> {
    let is_moved = before.is_some_and(|before| (before.seat, before.interval) != (after.seat, after.interval));
    match (before.map(|before| before.state.name()), after.state.name()) {
        (None | Some(StateName::Held), StateName::Confirmed) => Some(ItemKind::Booked { claim: after.id }),
        (Some(StateName::Confirmed), StateName::Cancelled) => Some(ItemKind::Cancelled { claim: after.id }),
        (_, StateName::Confirmed | StateName::CheckedIn) if is_moved => Some(ItemKind::Changed { claim: after.id }),
        _ => None,
    }
}
