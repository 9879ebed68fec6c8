//! Quotas: how much one person may book at once, ahead, on a day and in a week. Days and weeks are those of the branch.
//!
//! A quota counts bookings in all areas that have its policy, and in no others. Otherwise, the order of two bookings
//! would decide whether both are possible. Under the first rules, every quota counts all bookings of the person.

use std::ops::RangeInclusive;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

use crate::account::{LiveClaim, User};
use crate::catalog::COUNTED_MAX;
use crate::claim::{ClaimState, Origin};
use crate::id::{AreaId, BranchId, ClaimId, SeatId, UserId};
use crate::local_clock::{LocalClock, counted_within};
use crate::refusal::Refusal;
use crate::rules::{BookingKind, CheckMode, SeatRequest};
use crate::state::State;
use crate::time::{DAY_US, Date, Interval, MINUTE_US, Timestamp};

/// A slot may last a whole day and may be booked while it runs. Its week began up to seven days earlier.
const USED_KEPT_US: i64 = 10 * DAY_US;

/// Times when a person used seats, from claims that are over. They are dropped ten days after their end.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UsedTime {
    /// Invariant: sorted and disjoint, so there are no more of them than slots in ten days.
    pub times: ThinVec<Interval>,
    /// Starts of those claims, sorted. The list is as long as the largest number that a quota counts.
    pub starts: ThinVec<Timestamp>,
}

impl UsedTime {
    /// Adds a used interval. A slot that is booked again after leaving early counts once.
    fn add(&mut self, interval: Interval, now: Timestamp) {
        let first_kept = now.plus_us(-USED_KEPT_US);
        let (mut start, mut end) = interval.into();
        self.starts.retain(|&start| start > first_kept);
        if self.starts.len() >= COUNTED_MAX as usize {
            self.starts.remove(0);
        }
        let place = self.starts.partition_point(|&other| other <= start);
        self.starts.insert(place, start);
        self.times.retain(|used| {
            let touches = used.start() <= end && start <= used.end();
            if touches {
                (start, end) = (start.min(used.start()), end.max(used.end()));
            }
            !touches && used.end() > first_kept
        });
        let index = self.times.partition_point(|used| used.start() < start);
        self.times.insert(index, Interval::new(start, end).expect("longer than what it was"));
    }

    /// Removes a used interval: a claim that ended because of a wrong clock is live again.
    fn remove(&mut self, interval: Interval) {
        if let Some(place) = self.starts.iter().position(|&start| start == interval.start()) {
            self.starts.remove(place);
        }
        let rest = |used: &Interval| {
            let before = Interval::new(used.start(), used.end().min(interval.start()));
            let after = Interval::new(used.start().max(interval.end()), used.end());
            [before, after].into_iter().flatten()
        };
        self.times = self.times.iter().flat_map(rest).collect();
    }

    /// Returns whether no quota counts any of it any more.
    fn is_over(&self, now: Timestamp) -> bool {
        self.times.last().is_none_or(|last| last.end() <= now.plus_us(-USED_KEPT_US))
    }
}

/// Usage of one quota.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Usage {
    pub used: u32,
    /// `None` means no limit.
    pub max: Option<u32>,
}

/// All quotas of one person in one area, for an instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quotas {
    pub reservations: Usage,
    pub future: Usage,
    pub minutes_on_day: Usage,
    pub minutes_in_week: Usage,
    pub on_day: Usage,
    pub in_week: Usage,
}

/// The bookings and used times of a person that count for the quotas of an area.
struct CountedTime<'a> {
    live: Vec<LiveClaim>,
    used: Vec<&'a UsedTime>,
    /// The clock of the area's branch.
    clock: Option<&'a LocalClock>,
}

impl CountedTime<'_> {
    /// Returns the booked and used time. A slot that was used twice counts once.
    fn taken_us(&self, span: Interval) -> i64 {
        let booked_us = self.live.iter().map(|live| counted_within(self.clock, live.interval, span)).sum::<i64>();
        let times = self.used.iter().flat_map(|used| &used.times);
        let mut times: Vec<Interval> = times.filter_map(|time| time.intersection(span)).collect();
        times.sort_unstable_by_key(|time| time.start());
        let (mut used_us, mut counted_until) = (0, span.start());
        for time in times {
            let rest = Interval::new(time.start().max(counted_until), time.end());
            used_us += rest.map_or(0, |rest| counted_within(self.clock, rest, span));
            counted_until = counted_until.max(time.end());
        }
        booked_us + used_us
    }

    /// Counts live and used claims that start within the span.
    fn starts(&self, span: Interval) -> usize {
        let live = self.live.iter().map(|live| live.interval.start());
        live.chain(self.used.iter().flat_map(|used| used.starts.iter().copied()))
            .filter(|&start| span.contains(start))
            .count()
    }
}

impl State {
    /// Returns everything that counts for the quotas of an area, except the claim that is about to change.
    fn counted_time<'a>(&'a self, user: &'a User, area: AreaId, except: Option<ClaimId>) -> CountedTime<'a> {
        let is_by_policy = self.has_fair_rules();
        let counts = |live: &&LiveClaim| {
            let place = |id| self.claims.get(id).map(|claim| self.catalog.seat(claim.seat).area);
            let has_policy = |other| self.catalog.have_same_policy(area, other);
            Some(live.claim) != except && (!is_by_policy || place(live.claim).is_some_and(has_policy))
        };
        let by_area = self.used.range(areas_of(user.id));
        let by_area = by_area.filter(|((_, other), _)| self.catalog.have_same_policy(area, *other));
        CountedTime {
            live: user.live.iter().filter(counts).copied().collect(),
            // Time from before the upgrade has no area. It counts everywhere until it is dropped.
            used: [&user.used].into_iter().chain(by_area.map(|(_, used)| used.as_ref())).collect(),
            clock: self.local_clock(self.catalog.area(area).branch),
        }
    }

    /// Records that a person has used a seat.
    pub(crate) fn has_used(&mut self, id: UserId, seat: SeatId, interval: Interval, now: Timestamp) {
        let is_by_policy = self.has_fair_rules();
        let Some(user) = self.accounts.user_mut(id) else { return };
        if !is_by_policy {
            return user.used.add(interval, now);
        }
        self.forget_old_used_time(id);
        let key = (id, self.catalog.seat(seat).area);
        let mut used = self.used.get(&key).cloned().unwrap_or_default();
        Arc::make_mut(&mut used).add(interval, now);
        self.used.insert(key, used);
    }

    /// Removes used time that no quota counts any more.
    pub(crate) fn forget_old_used_time(&mut self, id: UserId) {
        let now = self.at.time;
        if self.accounts.user(id).is_some_and(|user| user.used != UsedTime::default() && user.used.is_over(now))
            && let Some(user) = self.accounts.user_mut(id)
        {
            user.used = UsedTime::default();
        }
        let old = self.used.range(areas_of(id)).filter(|(_, used)| used.is_over(now)).map(|(key, _)| *key);
        for key in old.collect::<Vec<_>>() {
            self.used.remove(&key);
        }
    }

    /// Counts the used time of one account for another.
    pub(crate) fn move_used_time(&mut self, from: UserId, into: UserId) {
        for (area, moved) in
            self.used.range(areas_of(from)).map(|((_, area), used)| (*area, used.clone())).collect::<Vec<_>>()
        {
            let used = Arc::make_mut(self.used.entry((into, area)).or_default());
            moved.times.iter().for_each(|time| used.add(*time, self.at.time));
        }
    }

    /// Forgets a used interval after a repair of the clock.
    pub(crate) fn has_not_used(&mut self, id: UserId, seat: SeatId, interval: Interval) {
        if let Some(used) = self.used.get_mut(&(id, self.catalog.seat(seat).area)) {
            Arc::make_mut(used).remove(interval);
        }
        if let Some(user) = self.accounts.user_mut(id) {
            user.used.remove(interval);
        }
    }

    pub(crate) fn forget_used_time(&mut self, id: UserId) {
        for key in self.used.range(areas_of(id)).map(|(key, _)| *key).collect::<Vec<_>>() {
            self.used.remove(&key);
        }
    }

    pub(crate) fn within_quotas(&self, wanted: &SeatRequest<'_>, failing: &mut CheckMode) -> Result<(), Refusal> {
        let SeatRequest { user, area, interval, way, instead_of, .. } = *wanted;
        let (place, policy) = (self.catalog.area(area), &*self.policy_for(user, area, interval.start()));
        let counted = self.counted_time(user, area, instead_of);
        if counted.live.len() >= policy.max_reservations as usize {
            failing.check(Err(Refusal::TooManyReservations { max: policy.max_reservations }))?;
        }
        let is_future = policy.max_future > 0 && matches!(way, BookingKind::Ahead | BookingKind::Exempt);
        if is_future && self.to_come(&counted) >= policy.max_future as usize {
            failing.check(Err(Refusal::TooManyFuture { max: policy.max_future }))?;
        }
        let mut instant = interval.start();
        while instant < interval.end() {
            let Ok(day) = self.day_at(place.branch, instant) else {
                return failing.check(Err(Refusal::CalendarPending));
            };
            let max_us = i64::from(policy.max_minutes_per_day) * MINUTE_US;
            let left_us = max_us - counted.taken_us(day.span);
            if self.counted_us(place.branch, interval, day.span) > left_us {
                failing.check(Err(Refusal::TooManyMinutes {
                    max_per_day: policy.max_minutes_per_day,
                    left: whole_minutes(left_us),
                }))?;
            }
            instant = day.span.end();
        }
        if policy.max_per_day > 0 {
            let day = self.day_at(place.branch, interval.start()).map(|day| day.span);
            let full = day.map(|day| counted.starts(day) >= policy.max_per_day as usize);
            failing.check(match full {
                Ok(false) => Ok(()),
                Ok(true) => Err(Refusal::TooManyOnDay { max: policy.max_per_day }),
                Err(pending) => Err(pending),
            })?;
        }
        if policy.max_minutes_per_week == 0 && policy.max_per_week == 0 {
            return Ok(());
        }
        let mut instant = interval.start();
        while instant < interval.end() {
            let Ok(week) = self.week_at(place.branch, instant) else {
                return failing.check(Err(Refusal::CalendarPending));
            };
            let max_us = i64::from(policy.max_minutes_per_week) * MINUTE_US;
            let left_us = max_us - counted.taken_us(week);
            if policy.max_minutes_per_week > 0 && self.counted_us(place.branch, interval, week) > left_us {
                failing.check(Err(Refusal::TooManyMinutesInWeek {
                    max_per_week: policy.max_minutes_per_week,
                    left: whole_minutes(left_us),
                }))?;
            }
            let is_first = week.contains(interval.start());
            if is_first && policy.max_per_week > 0 && counted.starts(week) >= policy.max_per_week as usize {
                failing.check(Err(Refusal::TooManyInWeek { max: policy.max_per_week }))?;
            }
            instant = week.end();
        }
        Ok(())
    }

    /// Returns the local week that contains an instant, from the first weekday of the settings.
    pub(crate) fn week_at(&self, branch: BranchId, instant: Timestamp) -> Result<Interval, Refusal> {
        let Date(date) = self.day_at(branch, instant)?.date;
        // 1970-01-01 was a Thursday.
        let first = Date(date - (date + 3 - self.settings().first_weekday as i32).rem_euclid(7));
        let day = |days| self.day_on(branch, first.plus_days(days)).ok_or(Refusal::CalendarPending);
        let week = Interval::new(day(0)?.span.start(), day(6)?.span.end());
        week.ok().filter(|week| week.contains(instant)).ok_or(Refusal::CalendarPending)
    }

    /// Returns a person's usage of the quotas of an area, for the day and week of an instant.
    ///
    /// # Errors
    /// If there is no such person, or the calendar does not reach the instant.
    pub fn quotas(&self, user: UserId, area: AreaId, instant: Timestamp) -> Result<Quotas, Refusal> {
        let user = self.accounts.user(user).ok_or(Refusal::UserNotFound)?;
        let (place, policy) = (self.catalog.area(area), &*self.policy_for(user, area, instant));
        let day = self.day_at(place.branch, instant)?.span;
        let week = self.week_at(place.branch, instant)?;
        let counted = self.counted_time(user, area, None);
        let limit = |max: u32| (max > 0).then_some(max);
        let usage = |used: usize, max| Usage { used: u32::try_from(used).unwrap_or(u32::MAX), max };
        Ok(Quotas {
            reservations: usage(counted.live.len(), Some(policy.max_reservations)),
            future: usage(self.to_come(&counted), limit(policy.max_future)),
            minutes_on_day: Usage { used: whole_minutes(counted.taken_us(day)), max: Some(policy.max_minutes_per_day) },
            minutes_in_week: Usage {
                used: whole_minutes(counted.taken_us(week)),
                max: limit(policy.max_minutes_per_week),
            },
            on_day: usage(counted.starts(day), limit(policy.max_per_day)),
            in_week: usage(counted.starts(week), limit(policy.max_per_week)),
        })
    }

    /// Counts claims without check-in. Time alone never changes this number, and so never makes an offer possible.
    fn to_come(&self, counted: &CountedTime<'_>) -> usize {
        let live = counted.live.iter().filter_map(|live| self.claims.get(live.claim));
        live.filter(|claim| matches!(claim.state, ClaimState::Held { .. } | ClaimState::Confirmed { .. })).count()
    }

    /// Returns the person's hold, if there is one.
    pub(crate) fn hold_of(&self, user: &User) -> Option<ClaimId> {
        let is_hold = |id: &ClaimId| {
            let claim = self.claims.get(*id);
            claim.is_some_and(|claim| claim.origin == Origin::Hold && matches!(claim.state, ClaimState::Held { .. }))
        };
        user.live.iter().map(|live| live.claim).find(is_hold)
    }
}

fn whole_minutes(us: i64) -> u32 {
    u32::try_from(us / MINUTE_US).unwrap_or(0)
}

/// Returns the range of all areas where a person may have used seats.
fn areas_of(user: UserId) -> RangeInclusive<(UserId, AreaId)> {
    (user, AreaId(0))..=(user, AreaId(u32::MAX))
}
