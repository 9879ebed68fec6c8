//! Local days as instants. Opening hours are converted from local time before they enter the log; the rules only
//! compare instants.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::id::{AreaId, BranchId};
use crate::local_clock::LocalClock;
use crate::time::{Date, Interval, Timestamp};

/// Number of days that are kept before today. A claim may last a week, and quotas count the whole weeks of its first
/// and last day. The next constant is the same for days after the booking window.
pub const DAYS_BEHIND: i32 = 8;
pub const DAYS_BEYOND_WINDOW: i32 = 14;

/// One local date of one branch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Day {
    pub date: Date,
    /// From local midnight to the next: 23, 24 or 25 hours.
    pub span: Interval,
    /// The instant from which slots are counted.
    pub grid_origin: Timestamp,
    /// Opening hours of the branch: sorted, disjoint, within `span`.
    pub open: Vec<Interval>,
    /// The same for areas with their own hours.
    pub area_open: BTreeMap<AreaId, Vec<Interval>>,
    /// Meal times: sorted, disjoint, within `span`.
    pub meals: Vec<Interval>,
}

/// Local days of a branch, with the revision of the opening hours from which they were computed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BranchDays {
    pub branch: BranchId,
    pub hours_revision: u64,
    pub days: Vec<Day>,
    /// The clock by which they were computed, if the branch had another one until now.
    pub new_clock: Option<LocalClock>,
}

impl Day {
    #[must_use]
    pub fn open_in(&self, area: AreaId) -> &[Interval] {
        self.area_open.get(&area).unwrap_or(&self.open)
    }
}
