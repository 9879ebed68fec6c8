//! The periods after which personal data is forgotten.

use serde::{Deserialize, Serialize};

use crate::state::State;
use crate::time::{DAY_US, Timestamp};

pub const PERIOD_DAYS_MAX: u32 = 3_650;

/// Periods in days. `None` means that the library has set none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionPeriods {
    /// Time from the end of a reservation until it loses its holder.
    pub reservation_days: Option<u32>,
    pub message_days: Option<u32>,
    /// Time until an audit event loses its people and its note.
    pub audit_days: Option<u32>,
    /// Time from the end of an account until its e-mail addresses are deleted.
    pub address_days: Option<u32>,
    /// Time from the end of an account until it is deleted.
    pub account_days: Option<u32>,
}

impl RetentionPeriods {
    /// Returns each period with its name in the settings.
    #[must_use]
    pub const fn by_name(self) -> [(&'static str, Option<u32>); 5] {
        [
            ("retention.reservation_days", self.reservation_days),
            ("retention.message_days", self.message_days),
            ("retention.audit_days", self.audit_days),
            ("retention.address_days", self.address_days),
            ("retention.account_days", self.account_days),
        ]
    }
}

/// Times before which data is forgotten. Without a period, the time is the beginning of 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cutoffs {
    pub reservations: Timestamp,
    /// The same for reservations with a strike, which keep their holder while the strike counts.
    pub struck_reservations: Timestamp,
    pub messages: Timestamp,
    pub audit: Timestamp,
    pub addresses: Timestamp,
    pub accounts: Timestamp,
}

impl State {
    /// Returns the cutoffs at an instant, by the settings in force.
    pub(crate) fn cutoffs(&self, now: Timestamp) -> Cutoffs {
        let periods = self.settings().retention;
        let before = |days: Option<u32>| days.map_or(Timestamp(0), |days| now.plus_us(-i64::from(days) * DAY_US));
        let reservations = before(periods.reservation_days);
        Cutoffs {
            reservations,
            struck_reservations: reservations.min(now.plus_us(-self.strikes_count_us())),
            messages: before(periods.message_days),
            audit: before(periods.audit_days),
            addresses: before(periods.address_days),
            accounts: before(periods.account_days),
        }
    }
}
