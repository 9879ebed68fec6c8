//! Creates, changes and ends claims. Only these functions touch the indexes and deadlines of claims. Time that becomes
//! free is offered in the same entry.

use crate::account::LiveClaim;
use crate::claim::{Claim, ClaimState, Origin, check_in_deadline, enter, leave, overlapping};
use crate::deadline::Due;
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{ClaimId, PolicyId, SeatId, UserId, WaitId};
use crate::inbox::ItemKind;
use crate::planted::{self, Bug};
use crate::state::State;
use crate::strike::StrikeCause;
use crate::time::{Interval, Timestamp};
use crate::waitlist::WaitState;

/// A new claim. The caller has checked that the seat and the holder are free.
pub(crate) struct NewClaim {
    pub seat: SeatId,
    pub interval: Interval,
    pub holder: Option<UserId>,
    pub origin: Origin,
    pub state: ClaimState,
    pub policy: PolicyId,
    pub wait: Option<WaitId>,
    pub exempt: bool,
}

/// New values for a claim that is moved or extended.
pub(crate) struct Relocation {
    pub seat: SeatId,
    pub interval: Interval,
    pub state: ClaimState,
    pub policy: PolicyId,
}

impl State {
    pub(crate) fn add_claim(&mut self, new: NewClaim, fx: &mut Effects) -> ClaimId {
        let id = self.claims.next_id();
        let live = LiveClaim { interval: new.interval, claim: id };
        enter(self.claims.book_mut(new.seat), live);
        let previous = new.holder.and_then(|holder| {
            let holder = self.accounts.user_mut(holder).expect("a claim is made for somebody who exists");
            enter(&mut holder.live, live);
            holder.newest_claim.replace(id)
        });
        let claim = Claim {
            id,
            seat: new.seat,
            interval: new.interval,
            holder: new.holder,
            origin: new.origin,
            state: new.state,
            policy: new.policy,
            revision: 1,
            created_at: fx.now(),
            changed_at: fx.now(),
            previous,
            wait: new.wait,
            exempt: new.exempt,
        };
        if let Some(deadline) = claim.due_out_of_turn() {
            self.deadlines.insert((deadline, Due::Claim(id)));
        }
        fx.happened(Change::Claim { before: None, after: claim.clone() });
        self.claims.push(&claim);
        self.follow_book(new.seat, id);
        if let Some(holder) = new.holder {
            self.follow(holder, self.catalog.seat(new.seat).branch, fx);
        }
        id
    }

    /// The only function that changes a live claim. It updates the deadline and records the event.
    fn change_claim(&mut self, id: ClaimId, fx: &mut Effects, change: impl FnOnce(&mut Claim)) -> Claim {
        let before = self.claims.get(id).expect("claims are changed by those who looked them up");
        assert!(before.state.is_blocking(), "a terminal state never changes: {before:?}");
        self.rewrite_claim(id, fx, change)
    }

    /// Also changes a claim that has ended, which only a repair of the clock may do.
    pub(crate) fn rewrite_claim(&mut self, id: ClaimId, fx: &mut Effects, change: impl FnOnce(&mut Claim)) -> Claim {
        let before = self.claims.get(id).expect("claims are changed by those who looked them up");
        let mut after = before.clone();
        change(&mut after);
        after.revision += 1;
        self.claims.set(&after);
        let (due_before, due) = (before.due_out_of_turn(), after.due_out_of_turn());
        if let Some(due_before) = due_before.filter(|_| due != due_before) {
            self.deadlines.remove(&(due_before, Due::Claim(id)));
        }
        // This must run between removing and inserting the deadline. A claim that was due out of turn may be due in
        // turn at the same instant, or the other way round.
        self.follow_book(before.seat, id);
        if after.seat != before.seat {
            self.follow_book(after.seat, id);
        }
        if let Some(due) = due.filter(|_| due != due_before) {
            self.deadlines.insert((due, Due::Claim(id)));
        }
        fx.happened(Change::Claim { before: Some(before), after: after.clone() });
        after
    }

    /// Changes the state. If the claim ends, its remaining time is offered to others.
    pub(crate) fn move_claim(&mut self, id: ClaimId, state: ClaimState, fx: &mut Effects) {
        let now = fx.now();
        let claim = self.change_claim(id, fx, |claim| (claim.state, claim.changed_at) = (state, now));
        if !state.is_blocking() {
            self.vacate(&claim, fx);
            self.pass_on(&claim, fx);
        }
    }

    /// Ends a claim without offering its time to others. The caller does that later.
    pub(crate) fn end_quietly(&mut self, id: ClaimId, state: ClaimState, fx: &mut Effects) -> Claim {
        assert!(!state.is_blocking(), "{id:?} does not end as {state:?}");
        let now = fx.now();
        let claim = self.change_claim(id, fx, |claim| (claim.state, claim.changed_at) = (state, now));
        self.vacate(&claim, fx);
        claim
    }

    /// Changes seat, time or both of a live claim, and returns the old claim. The caller has checked that the new place
    /// is free, and offers the old one to others.
    pub(crate) fn relocate(&mut self, id: ClaimId, to: Relocation, fx: &mut Effects) -> Claim {
        let before = self.claims.get(id).expect("looked up by the caller");
        let (old, new) =
            (LiveClaim { interval: before.interval, claim: id }, LiveClaim { interval: to.interval, claim: id });
        leave(self.claims.book_mut(before.seat), old);
        enter(self.claims.book_mut(to.seat), new);
        if let Some(holder) = before.holder.and_then(|holder| self.accounts.user_mut(holder)) {
            leave(&mut holder.live, old);
            enter(&mut holder.live, new);
        }
        let now = fx.now();
        self.change_claim(id, fx, |claim| {
            if claim.state != to.state {
                claim.changed_at = now;
            }
            (claim.seat, claim.interval, claim.state, claim.policy) = (to.seat, to.interval, to.state, to.policy);
        });
        before
    }

    /// Gives claims another time on their seats, all at once, because one may take the place of another. A claim ends
    /// if it has no time left, or if its seat or its holder has another claim then. The caller offers freed time to
    /// others.
    pub(crate) fn retime(&mut self, claims: Vec<(Claim, Option<Interval>)>, fx: &mut Effects) {
        for (claim, _) in &claims {
            let live = LiveClaim { interval: claim.interval, claim: claim.id };
            leave(self.claims.book_mut(claim.seat), live);
            if let Some(holder) = claim.holder.and_then(|holder| self.accounts.user_mut(holder)) {
                leave(&mut holder.live, live);
            }
        }
        for (claim, interval) in claims {
            let holder = claim.holder.and_then(|holder| self.accounts.user(holder));
            let is_free = |&interval: &Interval| {
                overlapping(self.claims.book(claim.seat), interval, None).is_none()
                    && holder.is_none_or(|holder| overlapping(&holder.live, interval, None).is_none())
            };
            let Some(interval) = interval.filter(is_free) else {
                self.end_without_time(&claim, fx);
                continue;
            };
            let live = LiveClaim { interval, claim: claim.id };
            enter(self.claims.book_mut(claim.seat), live);
            if let Some(holder) = claim.holder.and_then(|holder| self.accounts.user_mut(holder)) {
                enter(&mut holder.live, live);
            }
            let grace_minutes = self.catalog.policy(claim.policy).grace_minutes;
            let state = match claim.state {
                ClaimState::Confirmed { .. } if claim.holder.is_none() => {
                    ClaimState::Confirmed { deadline: interval.end() }
                }
                ClaimState::Confirmed { .. } => {
                    ClaimState::Confirmed { deadline: check_in_deadline(interval, fx.now(), grace_minutes) }
                }
                ClaimState::Held { deadline } => ClaimState::Held { deadline: deadline.min(interval.end()) },
                state => state,
            };
            // A stay that has begun keeps its start, so it may grow beyond a quota or count for another day.
            let exempt = claim.exempt || interval.length_us() != claim.interval.length_us();
            self.change_claim(claim.id, fx, |claim| {
                (claim.interval, claim.state, claim.exempt) = (interval, state, exempt)
            });
        }
    }

    /// Ends a claim that is in no book any more, without a strike.
    fn end_without_time(&mut self, claim: &Claim, fx: &mut Effects) {
        if let (Some(wait), ClaimState::Held { .. }) = (claim.wait, claim.state) {
            self.offer_taken_back(wait, fx);
        }
        let state = match (claim.holder, claim.state) {
            (None, _) | (_, ClaimState::CheckedIn | ClaimState::Away { .. }) => ClaimState::Completed,
            (Some(holder), _) => {
                self.notify(holder, ItemKind::Displaced { claim: claim.id }, fx);
                ClaimState::Displaced
            }
        };
        let now = fx.now();
        self.change_claim(claim.id, fx, |claim| (claim.state, claim.changed_at) = (state, now));
    }

    fn vacate(&mut self, claim: &Claim, fx: &Effects) {
        let live = LiveClaim { interval: claim.interval, claim: claim.id };
        leave(self.claims.book_mut(claim.seat), live);
        if claim.holder.is_some() && matches!(claim.state, ClaimState::Completed | ClaimState::Released) {
            self.rest(claim.seat, fx.now().min(claim.interval.end()), fx.now());
        }
        if let Some(id) = claim.holder
            && let Some(holder) = self.accounts.user_mut(id)
        {
            leave(&mut holder.live, live);
            let was_used = matches!(claim.state, ClaimState::Completed | ClaimState::Released | ClaimState::NoShow);
            let used = Interval::new(claim.interval.start(), fx.now().min(claim.interval.end()));
            if let (true, Ok(used)) = (was_used, used) {
                self.has_used(id, claim.seat, used, fx.now());
            }
        }
    }

    /// Starts the buffer after a stay. Nobody else can take the seat before it ends.
    fn rest(&mut self, seat: SeatId, left_at: Timestamp, now: Timestamp) {
        let until = left_at.plus_minutes(self.catalog.policy(self.policy_of(seat)).buffer_minutes);
        if until <= now {
            return;
        }
        if let Some(before) = self.claims.resting.insert(seat, until) {
            self.deadlines.remove(&(before, Due::Rest(seat)));
        }
        self.deadlines.insert((until, Due::Rest(seat)));
    }

    /// Ends the buffer, and offers the slot that is running to people who wait for it.
    pub(crate) fn rest_due(&mut self, seat: SeatId, fx: &mut Effects) {
        let Some(until) = self.claims.resting.remove(&seat) else { return };
        if let Ok(rested) = Interval::new(until.minus_minutes(1), until) {
            self.offer_freed(seat, rested, fx);
        }
    }

    /// Offers the time that an ended claim has left free.
    pub(crate) fn pass_on(&mut self, claim: &Claim, fx: &mut Effects) {
        if let Some(holder) = claim.holder
            && fx.now() < claim.interval.end()
            && claim.state != ClaimState::Displaced
        {
            self.let_go(holder, claim.seat, claim.interval, fx);
        }
        // The whole interval is offered, although a part of it is past. A waiter may want the slot that is running.
        self.offer_freed(claim.seat, claim.interval, fx);
        if let Some(holder) = claim.holder {
            self.reconsider_waits_of(holder, fx);
        }
    }

    /// Cancels a claim in any blocking state. If the holder has checked in, the claim is completed.
    pub(crate) fn cancel_claim(&mut self, id: ClaimId, fx: &mut Effects) {
        let claim = self.claims.get(id).expect("looked up by the caller");
        let state = match claim.state {
            ClaimState::CheckedIn | ClaimState::Away { .. } => ClaimState::Completed,
            _ => ClaimState::Cancelled,
        };
        self.move_claim(id, state, fx);
    }

    pub(crate) fn claim_due(&mut self, id: ClaimId, fx: &mut Effects) {
        let claim = self.claims.get(id).expect("a deadline leaves with its claim");
        if self.is_lost_to_outage(&claim) {
            return self.end_lost_claim(id, fx);
        }
        let (holder, wait, seat) = (claim.holder, claim.wait, claim.seat);
        match claim.state {
            ClaimState::Held { .. } if planted::has(Bug::HoldsNeverExpire) => {}
            ClaimState::Held { .. } => {
                if let Some(wait) = wait {
                    self.offer_missed(wait, seat, WaitState::Expired, fx);
                }
                if let Some(holder) = holder {
                    let kind = match wait {
                        Some(_) => ItemKind::OfferExpired { claim: id },
                        None => ItemKind::HoldExpired { claim: id },
                    };
                    self.notify(holder, kind, fx);
                }
                self.move_claim(id, ClaimState::Expired, fx);
            }
            ClaimState::Confirmed { .. } => match holder {
                Some(holder) => {
                    self.notify(holder, ItemKind::NoShow { claim: id }, fx);
                    self.strike(holder, id, StrikeCause::NoShow, fx);
                    self.move_claim(id, ClaimState::NoShow, fx);
                }
                // The closure or maintenance is over.
                None => self.move_claim(id, ClaimState::Completed, fx),
            },
            ClaimState::Away { deadline, .. } if deadline < claim.interval.end() => {
                if let Some(holder) = holder {
                    self.notify(holder, ItemKind::Released { claim: id }, fx);
                    if self.catalog.policy(self.claims.get(id).expect("looked up above").policy).release_strikes {
                        self.strike(holder, id, StrikeCause::Released, fx);
                    }
                }
                self.move_claim(id, ClaimState::Released, fx);
            }
            ClaimState::CheckedIn => {
                if self.has_fair_rules() {
                    self.check_in_to_next(&claim, fx);
                }
                self.move_claim(id, ClaimState::Completed, fx);
            }
            ClaimState::Away { .. } => self.move_claim(id, ClaimState::Completed, fx),
            ClaimState::Expired
            | ClaimState::Cancelled
            | ClaimState::Displaced
            | ClaimState::NoShow
            | ClaimState::Released
            | ClaimState::Completed => unreachable!("a terminal state has no deadline"),
        }
    }

    /// Checks the holder in to their next claim on the seat if it begins at the end of this one: they are there.
    fn check_in_to_next(&mut self, ending: &Claim, fx: &mut Effects) {
        let next = self.taken_at(ending.seat, ending.interval.end());
        let own =
            next.filter(|next| next.holder == ending.holder && matches!(next.state, ClaimState::Confirmed { .. }));
        if let Some(own) = own {
            self.move_claim(own.id, ClaimState::CheckedIn, fx);
        }
    }

    /// Moves the deadline of a claim whose window an outage has cut short.
    pub(crate) fn extend_deadline(&mut self, id: ClaimId, by_us: i64, fx: &mut Effects) {
        let claim = self.claims.get(id).expect("a deadline leaves with its claim");
        let old = claim.deadline().expect("only claims with a deadline are due");
        let moved = old.plus_us(by_us).min(claim.interval.end());
        // Ends of intervals never move.
        if moved == old || claim.state == ClaimState::CheckedIn {
            return;
        }
        self.change_claim(id, fx, |claim| match &mut claim.state {
            ClaimState::Held { deadline } | ClaimState::Confirmed { deadline } | ClaimState::Away { deadline, .. } => {
                *deadline = moved;
            }
            other => unreachable!("{other:?} has no deadline that moves"),
        });
    }
}

/// Returns when a hold or offer expires. The next person must still be able to check in.
pub(crate) fn held_until(interval: Interval, now: Timestamp, minutes: u32, grace_minutes: u32) -> Timestamp {
    let from = interval.start().max(now);
    now.plus_minutes(minutes).min(from.plus_minutes(grace_minutes)).min(interval.end())
}
