//! Import of a catalogue and its calendar. Afterwards, no claim is on a seat that was removed or is closed. People who
//! lose a seat are notified and get no strike.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::account::{LiveClaim, Role};
use crate::catalog::{self, Catalog, Draft, GroupRules};
use crate::claim::first_ending_after;
use crate::closure::Displacement;
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{AreaId, BranchId, ClaimId, UserId};
use crate::local_clock::LocalClock;
use crate::opening_hours::{BranchDays, DAYS_BEHIND, DAYS_BEYOND_WINDOW, Day};
use crate::refusal::Refusal;
use crate::reply::{ImportSummary, Reply};
use crate::state::State;
use crate::text::Slug;
use crate::time::{DAY_US, Date, Timestamp};
use crate::waitlist::Wait;

/// Limit of days in one request: a year and a half.
pub const DAYS_PER_REQUEST_MAX: usize = 550;

/// A day with the revision of the opening hours from which it was computed. It is invalid after the hours change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KeptDay {
    pub hours_revision: u64,
    pub day: Arc<Day>,
}

impl State {
    /// Replaces the catalogue. `calendar` has days by the new opening hours. People whose day is missing lose their
    /// seat when the leader adds it. Without `group_rules`, policies that stay keep theirs.
    pub(crate) fn import_catalog(
        &mut self,
        by: Option<UserId>,
        draft: &Draft,
        group_rules: Option<&[(Slug, GroupRules)]>,
        expected_revision: Option<u64>,
        calendar: &[BranchDays],
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        if let Some(by) = by
            && self.accounts.user(by).ok_or(Refusal::SessionExpired)?.role != Role::Admin
        {
            return Err(Refusal::NotPermitted);
        }
        let revision = self.catalog.revision;
        if expected_revision.is_some_and(|expected| expected != revision) {
            return Err(Refusal::CatalogChanged { revision });
        }
        let mut whole = draft.clone();
        let kept = || self.group_rules.iter().map(|(policy, rules)| (policy.clone(), rules.clone())).collect();
        let group_rules: BTreeMap<Slug, GroupRules> =
            group_rules.map_or_else(kept, |group_rules| group_rules.iter().cloned().collect());
        for policy in &mut whole.policies {
            policy.groups = group_rules.get(&policy.id).cloned().unwrap_or_default();
        }
        let faults = catalog::faults(&whole);
        if !faults.is_empty() {
            return Err(Refusal::CatalogInvalid { fault_count: u32::try_from(faults.len()).unwrap_or(u32::MAX) });
        }
        self.group_rules = Arc::new(whole.take_group_rules().into_iter().collect());
        let before = std::mem::take(&mut self.catalog);
        self.catalog = self.after_import(&before, draft);
        self.note_opening(&before, fx.now());
        fx.happened(Change::CatalogReplaced { revision: self.catalog.revision });
        // Days that were computed before another import are left out. The leader adds them again.
        let mut known = BTreeSet::new();
        for BranchDays { branch, hours_revision, days, new_clock } in calendar {
            if self.keep_days(*branch, *hours_revision, days) {
                known.insert(*branch);
                // Reservations first move to their time on the new clock, where the new hours may contain them.
                if let Some(clock) = new_clock {
                    self.follow_clock(*branch, clock, days, fx);
                }
            }
        }
        let mut homeless: Vec<(ClaimId, AreaId)> = Vec::new();
        for (id, old) in before.seats() {
            let seat = self.catalog.seat(id);
            let claims = self.claims.book(id).iter();
            if seat.retired {
                homeless.extend(claims.map(|live| (live.claim, old.area)));
            } else if seat.area != old.area || known.contains(&seat.branch) {
                // The new area or the new hours may be closed when the old ones were open.
                let closed = claims.filter(|live| self.closed_to(live, seat.branch, seat.area));
                homeless.extend(closed.map(|live| (live.claim, old.area)));
            }
        }
        let mut displacement = Displacement::from(BTreeSet::new());
        for (claim, area) in homeless {
            let area = (self.has_fair_rules() || !self.catalog.area(area).retired).then_some(area);
            self.displace(claim, area, &mut displacement, fx);
        }
        // This is done once for all seats. People who lost their seat must not get a new one before people who have
        // waited for longer.
        self.reconsider_waits(|_, _| true, fx);
        let branches: Vec<BranchId> = self.catalog.branches().map(|(id, _)| id).collect();
        let areas = branches.iter().flat_map(|&id| self.catalog.branch(id).areas());
        let areas: Vec<_> = areas.map(|id| self.catalog.area(id)).collect();
        Ok(Reply::Catalog(ImportSummary {
            revision: self.catalog.revision,
            branch_count: branches.len() as u32,
            area_count: areas.len() as u32,
            seat_count: areas.iter().map(|area| area.seats.len() as u32).sum(),
            displaced_count: displacement.displaced_count,
        }))
    }

    pub(crate) fn fill_calendar(
        &mut self,
        branch: BranchId,
        hours_revision: u64,
        days: &[Day],
        clock: Option<&LocalClock>,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        if !self.keep_days(branch, hours_revision, days) {
            return Err(Refusal::CalendarOutdated);
        }
        let mut touched = clock.map(|clock| self.follow_clock(branch, clock, days, fx)).unwrap_or_default();
        touched.extend(self.displace_outside_hours(branch, days, fx));
        self.drop_old_days(branch, fx);
        fx.happened(Change::CalendarFilled { branch });
        // Weekly quotas need all days of a week. After a repair of the clock, its first days may arrive last.
        let around_us = if self.has_fair_rules() { i64::from(DAYS_BEHIND) * DAY_US } else { 0 };
        let may_be_met = |state: &Self, wait: &Wait| {
            let is_there = state.branch_of(wait.need.place) == branch;
            touched.contains(&wait.user)
                || is_there && days.iter().any(|day| day.span.widened(around_us).overlaps(wait.interval))
        };
        self.reconsider_waits(may_be_met, fx);
        Ok(Reply::Done)
    }

    /// Adds days to the calendar. Returns false if they were computed from other opening hours than those in force.
    fn keep_days(&mut self, branch: BranchId, hours_revision: u64, days: &[Day]) -> bool {
        let current = self.catalog.branches().find(|(id, _)| *id == branch).map(|(_, branch)| branch.hours_revision);
        if current != Some(hours_revision) || days.len() > DAYS_PER_REQUEST_MAX {
            return false;
        }
        for day in days {
            let kept = KeptDay { hours_revision, day: Arc::new(day.clone()) };
            self.calendar.insert((branch, day.date), kept);
        }
        true
    }

    /// Moves or ends claims that do not fit the changed opening hours, and returns their holders. Days that are still
    /// missing are checked when they arrive.
    fn displace_outside_hours(&mut self, branch: BranchId, days: &[Day], fx: &mut Effects) -> BTreeSet<UserId> {
        let Some(first) = days.iter().map(|day| day.span.start()).min() else { return BTreeSet::new() };
        let mut outside = Vec::new();
        for area in self.catalog.branch(branch).areas() {
            for &seat in &self.catalog.area(area).seats {
                let book = self.claims.book(seat);
                let touched = book[first_ending_after(book, first)..].iter();
                let closed = touched.filter(|live| self.closed_to(live, branch, area));
                outside.extend(closed.map(|live| (live.claim, area)));
            }
        }
        let mut displacement = Displacement::from(BTreeSet::new());
        for (claim, area) in outside {
            let area = self.has_fair_rules().then_some(area);
            self.displace(claim, area, &mut displacement, fx);
        }
        displacement.holders()
    }

    /// Returns whether a person's claim lies outside the opening hours of an area. Closures by the institution may lie
    /// outside.
    fn closed_to(&self, live: &LiveClaim, branch: BranchId, area: AreaId) -> bool {
        let is_persons = self.claims.get(live.claim).is_some_and(|claim| claim.holder.is_some());
        is_persons && self.is_open_throughout(branch, area, live.interval) == Err(Refusal::Closed)
    }

    fn drop_old_days(&mut self, branch: BranchId, fx: &Effects) {
        let Ok(today) = self.day_at(branch, fx.now()) else { return };
        let first_kept = today.date.plus_days(-DAYS_BEHIND);
        let range = (branch, Date(i32::MIN))..(branch, first_kept);
        let old: Vec<_> = self.calendar.range(range).map(|(key, _)| *key).collect();
        for key in old {
            self.calendar.remove(&key);
        }
    }

    /// Returns the catalogue that an import makes of the one before. Old rules sort branches and areas by name.
    fn after_import(&self, before: &Catalog, draft: &Draft) -> Arc<Catalog> {
        let next = before.replaced_by(draft);
        Arc::new(if self.has_fair_rules() { next.in_order_of(draft) } else { next })
    }

    /// Returns the state as it would be with this catalogue, before anybody loses a seat. It shows which days will be
    /// missing. Returns `None` if the draft has faults.
    #[must_use]
    pub fn with_catalog(&self, draft: &Draft) -> Option<Self> {
        let catalog = catalog::faults(draft).is_empty().then(|| self.after_import(&self.catalog, draft))?;
        Some(Self { catalog, ..self.clone() })
    }

    /// Returns the end of the last reservation in a branch, or `None` if nobody has booked there.
    #[must_use]
    pub fn booked_until(&self, branch: BranchId) -> Option<Timestamp> {
        let seats = self.catalog.seats().filter(|(_, seat)| seat.branch == branch);
        seats.filter_map(|(id, _)| self.claims.book(id).last()).map(|live| live.interval.end()).max()
    }

    /// Returns the dates of a branch that the rules need and do not have, in order. `today` is the local date there.
    #[must_use]
    pub fn missing_days(&self, branch: BranchId, today: Date) -> Vec<Date> {
        let mut days = self.needed_days(branch, today);
        days.retain(|&date| self.day_on(branch, date).is_none());
        days
    }

    /// Returns the dates of a branch that the rules need, in order. `today` is the local date there.
    #[must_use]
    pub fn needed_days(&self, branch: BranchId, today: Date) -> Vec<Date> {
        let areas = self.catalog.branch(branch).areas();
        let window_days = areas.map(|area| {
            let policy = self.catalog.policy(self.catalog.area(area).policy);
            let by_group = self.group_rules(area).into_iter().flat_map(|rules| &rules.limits);
            let by_group = by_group.filter_map(|limits| limits.window_days).max().unwrap_or(0);
            policy.window_days.max(policy.staff_window_days).max(by_group)
        });
        let window_days = window_days.max();
        let ahead = window_days.unwrap_or(0).cast_signed() + DAYS_BEYOND_WINDOW;
        (-DAYS_BEHIND..=ahead).map(|offset| today.plus_days(offset)).collect()
    }
}
