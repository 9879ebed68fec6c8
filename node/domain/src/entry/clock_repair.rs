//! Repair of the log's clock, after the clocks of a majority were wrong for a while.
//!
//! The time of the log never goes back by itself. If it ran ahead, deadlines passed that people could still have met.
//! One entry sets the time back and undoes what only the false time has done: no-shows, strikes and suspensions. Times
//! that were counted from a false instant, such as the end of a hold, move by the same amount.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::account::{ENDED_SESSION_US, LiveClaim, SESSION_DAYS};
use crate::claim::{Claim, ClaimState, Origin, check_in_deadline, enter, overlapping};
use crate::deadline::Due;
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{ClaimId, TokenDigest, UserId, WaitId};
use crate::inbox::ItemKind;
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::At;
use crate::state::State;
use crate::time::{DAY_US, SECOND_US, Timestamp};
use crate::waitlist::{WAITS_PER_USER_MAX, Wait, WaitState};

/// A difference below this is not worth a repair: it disappears by itself within a minute.
pub const AHEAD_MIN_US: i64 = 5 * SECOND_US;
/// Within this time after a repair, the leader has replaced the clock by which it stamps entries.
const OLD_STAMPS_US: i64 = 5 * SECOND_US;

/// The effect of a repair.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockRepair {
    /// Time of the log before the repair.
    pub from: Timestamp,
    pub to: Timestamp,
    /// The repair undoes everything after this time of the log.
    pub since: Timestamp,
    /// Reservations that had ended and are valid again.
    pub restored_count: u32,
    /// Reservations that had ended and cannot come back, because they are over or another person has the seat.
    pub lost_count: u32,
    pub strike_count: u32,
    pub suspension_count: u32,
    /// People whose reservations, strikes or suspensions change.
    pub person_count: u32,
}

/// The latest repair, as far as later entries need it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LastRepair {
    pub at: At,
    /// Time of the log before the repair.
    pub from: Timestamp,
    /// The leader may still stamp entries by the old clock.
    pub has_old_stamps: bool,
}

impl LastRepair {
    /// The time of an entry. Those that were on their way during the repair still have stamps of the false time.
    pub fn read(&mut self, stamp: Timestamp) -> Timestamp {
        let after_us = stamp.0.saturating_sub(self.from.0);
        self.has_old_stamps &= (0..OLD_STAMPS_US).contains(&after_us);
        if self.has_old_stamps { self.at.time.plus_us(after_us) } else { stamp }
    }

    /// The latest true time at which an entry can have been applied, for entries that may be of the false time.
    pub fn corrected(&self, at: At) -> Timestamp {
        if at.index < self.at.index { at.time.min(self.at.time) } else { at.time }
    }
}

/// The data that a repair needs while it runs.
struct RepairContext {
    since: Timestamp,
    ahead_us: i64,
    people: BTreeSet<UserId>,
    summary: ClockRepair,
}

impl State {
    /// Index of the entry that last set the time of the log back.
    #[must_use]
    pub fn clock_repaired_at(&self) -> Option<u64> {
        self.repaired.map(|repaired| repaired.at.index)
    }

    /// Sets the time of the log back to `to`. `since` is the time of the log at which it began to be false; without it,
    /// the latest jump of the clock counts that can explain the difference.
    pub(crate) fn repair_clock(
        &mut self,
        by: Option<UserId>,
        to: Timestamp,
        since: Option<Timestamp>,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        if let Some(by) = by {
            self.is_admin(by)?;
        }
        let from = fx.now();
        let ahead_us = from.0.saturating_sub(to.0);
        if ahead_us < AHEAD_MIN_US {
            return Err(Refusal::ClockNotAhead);
        }
        let jump = self.outages.latest_of(ahead_us).filter(|jump| to < jump.end()).map(|jump| jump.start());
        let since = since.or(jump).unwrap_or(to).min(to);
        fx.set_back(to);
        self.at = fx.at();
        self.repaired = Some(LastRepair { at: fx.at(), from, has_old_stamps: true });
        // Cutoffs of the false time would make Postgres forget too much.
        self.forgotten = None;
        self.outages.forget_after(to);
        self.past_openings.set_back(to);
        fx.happened(Change::ClockRepaired { from, to });
        let summary = ClockRepair { from, to, since, ..ClockRepair::default() };
        let mut repairing = RepairContext { since, ahead_us, people: BTreeSet::new(), summary };
        // Corrected claims may start buffers of their own, by the true time.
        self.correct_rests(ahead_us, to);
        self.correct_live_claims(&repairing, fx);
        let struck = self.waive_false_strikes(&mut repairing, fx);
        self.undo_false_endings(&struck, &mut repairing, fx);
        self.correct_suspensions(&mut repairing, fx);
        self.correct_waits(&repairing, fx);
        self.correct_sessions(to);
        self.mails.set_back(to);
        // A person who was suspended or found no free seat may be next in line now.
        self.reconsider_waits(|_, _| true, fx);
        let person_count = u32::try_from(repairing.people.len()).unwrap_or(u32::MAX);
        Ok(Reply::ClockRepaired(ClockRepair { person_count, ..repairing.summary }))
    }

    /// Deadlines that were counted from a false instant move; check-ins of the false time to a later stay do not count.
    fn correct_live_claims(&mut self, repairing: &RepairContext, fx: &mut Effects) {
        let now = fx.now();
        let live = self.claims.iter().filter(|claim| claim.holder.is_some() && claim.state.is_blocking());
        let corrected = live.filter_map(|claim| Some((claim.id, self.corrected(&claim, repairing, now)?)));
        for (id, state) in corrected.collect::<Vec<_>>() {
            if state.is_blocking() {
                self.rewrite_claim(id, fx, |claim| {
                    (claim.state, claim.changed_at) = (state, claim.changed_at.min(now));
                });
            } else {
                self.move_claim(id, state, fx);
            }
        }
    }

    /// The state that a live claim has by the true time, if it is another.
    fn corrected(&self, claim: &Claim, repairing: &RepairContext, now: Timestamp) -> Option<ClaimState> {
        let grace_minutes = self.catalog.policy(claim.policy).grace_minutes;
        let check_in = check_in_deadline(claim.interval, now, grace_minutes);
        let is_early = repairing.since < claim.changed_at && now < claim.interval.start();
        let state = match claim.state {
            ClaimState::Held { deadline } => ClaimState::Held { deadline: deadline.plus_us(-repairing.ahead_us) },
            ClaimState::Confirmed { deadline } => ClaimState::Confirmed { deadline: deadline.min(check_in) },
            // They sat down today, whatever the clock said.
            ClaimState::CheckedIn | ClaimState::Away { .. } if is_early && claim.origin == Origin::WalkIn => {
                ClaimState::Completed
            }
            ClaimState::CheckedIn | ClaimState::Away { .. } if is_early => ClaimState::Confirmed { deadline: check_in },
            ClaimState::Away { deadline, reported_by } => {
                ClaimState::Away { deadline: deadline.plus_us(-repairing.ahead_us), reported_by }
            }
            other => other,
        };
        (state != claim.state || now < claim.changed_at).then_some(state)
    }

    /// Every strike since the time began to be false, by claim.
    fn waive_false_strikes(&mut self, repairing: &mut RepairContext, fx: &mut Effects) -> BTreeMap<ClaimId, UserId> {
        let since = repairing.since;
        let users = self.accounts.users.iter().flatten();
        let struck = users.flat_map(|user| {
            let strikes = user.strikes.iter().filter(move |strike| since < strike.at && !strike.waived);
            strikes.map(move |strike| (strike.claim, user.id))
        });
        let struck: BTreeMap<ClaimId, UserId> = struck.collect();
        repairing.people.extend(struck.values());
        repairing.summary.strike_count = u32::try_from(struck.len()).unwrap_or(u32::MAX);
        for user in struck.values().copied().collect::<BTreeSet<_>>() {
            self.waive(user, |strike| since < strike.at, fx);
        }
        struck
    }

    fn undo_false_endings(
        &mut self,
        struck: &BTreeMap<ClaimId, UserId>,
        repairing: &mut RepairContext,
        fx: &mut Effects,
    ) {
        let ended: Vec<Claim> = self.claims.iter().filter(|claim| ended_by_time(claim, repairing.since)).collect();
        for claim in &ended {
            let Some(holder) = claim.holder.filter(|&holder| self.accounts.user(holder).is_some()) else { continue };
            let is_struck = struck.contains_key(&claim.id);
            let is_unused = matches!(claim.state, ClaimState::NoShow | ClaimState::Displaced);
            if self.restore(claim, holder, fx) {
                repairing.summary.restored_count += 1;
                self.notify(holder, ItemKind::Restored { claim: claim.id }, fx);
            } else if is_unused || is_struck {
                repairing.summary.lost_count += 1;
                self.excuse(claim, fx);
                self.notify(holder, ItemKind::ServiceFailed { claim: claim.id }, fx);
            } else {
                continue;
            }
            repairing.people.insert(holder);
        }
        // Cancellations that only the false time made late.
        for (&claim, &user) in struck {
            if !ended.iter().any(|ended| ended.id == claim) {
                self.notify(user, ItemKind::StrikeWaived { claim }, fx);
            }
        }
    }

    /// A claim that had ended is valid again, unless it is over by now or its seat or its holder has another one.
    fn restore(&mut self, claim: &Claim, holder: UserId, fx: &mut Effects) -> bool {
        let (now, seat) = (fx.now(), self.catalog.seat(claim.seat));
        let interval = claim.interval;
        let is_closed =
            seat.retired || self.is_open_throughout(seat.branch, seat.area, interval) == Err(Refusal::Closed);
        let with_buffer = self.with_own_buffer(claim);
        let user = self.accounts.user_mut(holder).expect("looked up by the caller");
        let is_taken = overlapping(self.claims.book(claim.seat), with_buffer, None).is_some()
            || overlapping(&user.live, interval, None).is_some();
        if interval.end() <= now || is_closed || is_taken {
            return false;
        }
        let live = LiveClaim { interval, claim: claim.id };
        enter(&mut user.live, live);
        enter(self.claims.book_mut(claim.seat), live);
        self.has_not_used(holder, claim.seat, interval);
        let grace_minutes = self.catalog.policy(claim.policy).grace_minutes;
        let was_there = matches!(claim.state, ClaimState::Completed | ClaimState::Released);
        let state = if was_there && interval.start() <= now {
            ClaimState::CheckedIn
        } else {
            ClaimState::Confirmed { deadline: check_in_deadline(interval, now, grace_minutes) }
        };
        // The person had this reservation before any later one.
        self.rewrite_claim(claim.id, fx, |claim| (claim.state, claim.changed_at, claim.exempt) = (state, now, true));
        true
    }

    /// The reservation is over, and does not count as a no-show.
    fn excuse(&mut self, claim: &Claim, fx: &mut Effects) {
        if claim.state == ClaimState::NoShow {
            let now = fx.now();
            self.rewrite_claim(claim.id, fx, |claim| (claim.state, claim.changed_at) = (ClaimState::Displaced, now));
        }
    }

    /// Suspensions follow from strikes and staff, by the true time.
    fn correct_suspensions(&mut self, repairing: &mut RepairContext, fx: &mut Effects) {
        let users = self.accounts.users.iter().flatten();
        let touched = users.filter(|user| !user.strikes.is_empty() || user.staff_suspension.is_some());
        for (id, before) in touched.map(|user| (user.id, user.suspended_until)).collect::<Vec<_>>() {
            self.update_suspension(id, fx);
            let after = self.accounts.user(id).and_then(|user| user.suspended_until);
            if before != after {
                self.notify_suspension_changed(id, before, fx);
                repairing.people.insert(id);
                repairing.summary.suspension_count += 1;
            }
        }
        let now = fx.now();
        let reporters = self.accounts.users.iter().flatten();
        let reporters = reporters.filter(|user| user.false_reports.iter().any(|&at| now < at)).map(|user| user.id);
        for id in reporters.collect::<Vec<_>>() {
            let user = self.accounts.user_mut(id).expect("just seen");
            user.false_reports.iter_mut().for_each(|at| *at = (*at).min(now));
        }
    }

    /// Waits that ended before their time go on.
    fn correct_waits(&mut self, repairing: &RepairContext, fx: &mut Effects) {
        let ended = self.waitlist.waits.values().filter(|wait| {
            wait.state == WaitState::Expired && repairing.since < wait.changed_at && fx.now() < wait.interval.end()
        });
        for id in ended.map(|wait| wait.id).collect::<Vec<_>>() {
            if self.may_wait_again(id) {
                self.change_wait(id, fx, |wait| wait.state = WaitState::Waiting);
            }
        }
    }

    /// Returns whether the person waits for nothing else like it, and in few enough lines.
    fn may_wait_again(&self, id: WaitId) -> bool {
        let Some(wait) = self.waitlist.waits.get(&id) else { return false };
        let Some(user) = self.accounts.user(wait.user) else { return false };
        let waits = user.waits.iter().filter_map(|id| self.waitlist.waits.get(id));
        let live: Vec<_> = waits.filter(|wait| wait.state.is_live()).collect();
        let is_same = |other: &&Arc<Wait>| {
            (&other.need, other.interval, other.minutes) == (&wait.need, wait.interval, wait.minutes)
        };
        live.len() < WAITS_PER_USER_MAX as usize && !live.iter().any(is_same)
    }

    /// No session lasts longer than one that begins now.
    fn correct_sessions(&mut self, now: Timestamp) {
        let limit = |ended| now.plus_us(if ended { ENDED_SESSION_US } else { SESSION_DAYS * DAY_US });
        let sessions = self.accounts.sessions.iter();
        // Staff have chosen the end of a program's token.
        let sessions = sessions.filter(|(token, _)| !self.accounts.api_tokens.contains_key(*token));
        let late = sessions.filter(|(_, session)| limit(session.ended) < session.expires_at).map(|(token, _)| *token);
        for token in late.collect::<Vec<TokenDigest>>() {
            let session = self.accounts.sessions.get_mut(&token).expect("just seen");
            self.deadlines.remove(&(session.expires_at, Due::Session(token)));
            session.expires_at = limit(session.ended);
            self.deadlines.insert((session.expires_at, Due::Session(token)));
            if let Some(details) = self.accounts.session_details.get_mut(&token) {
                details.created_at = details.created_at.min(now);
                details.ends_at = details.ends_at.min(limit(false));
            }
        }
    }

    /// Buffers after stays that are over last as long as they were to.
    fn correct_rests(&mut self, ahead_us: i64, now: Timestamp) {
        for (seat, until) in std::mem::take(&mut self.claims.resting) {
            self.deadlines.remove(&(until, Due::Rest(seat)));
            let until = until.plus_us(-ahead_us);
            if now < until {
                self.deadlines.insert((until, Due::Rest(seat)));
                self.claims.resting.insert(seat, until);
            }
        }
    }
}

/// Returns whether a deadline or the end of the interval has ended a claim, and not a person. Nobody gives up or loses
/// a seat after its interval has ended. Holds and offers are left as they are: they last for minutes.
fn ended_by_time(claim: &Claim, since: Timestamp) -> bool {
    since < claim.changed_at
        && match claim.state {
            ClaimState::NoShow | ClaimState::Released => true,
            ClaimState::Displaced | ClaimState::Completed => claim.interval.end() <= claim.changed_at,
            _ => false,
        }
}
