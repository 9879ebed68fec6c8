//! Settings that flags of the nodes can set, too. The last change counts, whether an admin or a flag made it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::effects::Effects;
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::settings::InstitutionSettings;
use crate::state::State;

/// The rights of strangers and of other sites, and the limits of all callers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicAccess {
    /// Sites whose pages may call the API and show widgets.
    pub allowed_origins: Arc<[String]>,
    /// Only staff create accounts.
    pub is_registration_closed: bool,
    pub rates: Rates,
}

/// Rates that each node allows to each caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rates {
    /// Requests per second of an account, or of an address for calls without a session.
    pub requests_per_second: u32,
    /// Logins and registrations per second from one address, which may be a whole building.
    pub log_ins_per_second: u32,
    /// Messages per minute that one account may send.
    pub letters_per_minute: u32,
}

impl Rates {
    /// Rates of a library that has set none.
    pub const DEFAULT: Self = Self { requests_per_second: 500, log_ins_per_second: 20, letters_per_minute: 60 };

    /// Returns the rates with their names in the settings.
    #[must_use]
    pub const fn by_name(self) -> [(&'static str, u32); 3] {
        [
            ("limits.requests_per_second", self.requests_per_second),
            ("limits.log_ins_per_second", self.log_ins_per_second),
            ("limits.messages_per_minute", self.letters_per_minute),
        ]
    }
}

impl Default for Rates {
    fn default() -> Self {
        Self::DEFAULT
    }
}

impl State {
    /// Returns whether a leader has written these values of the flags.
    #[must_use]
    pub fn is_configured_with(&self, flags: &PublicAccess) -> bool {
        *self.settings.configured == *flags
    }

    /// Returns the values in force on a node with these flags. A changed flag counts at once, also during an upgrade,
    /// when no leader can write it.
    #[must_use]
    pub fn public_access(&self, flags: &PublicAccess) -> PublicAccess {
        PublicAccess {
            allowed_origins: self.in_force(flags, |access| &access.allowed_origins),
            is_registration_closed: self.in_force(flags, |access| &access.is_registration_closed),
            rates: self.rates(flags),
        }
    }

    /// Returns the rates in force on a node with these flags.
    #[must_use]
    pub fn rates(&self, flags: &PublicAccess) -> Rates {
        Rates {
            requests_per_second: self.in_force(flags, |access| &access.rates.requests_per_second),
            log_ins_per_second: self.in_force(flags, |access| &access.rates.log_ins_per_second),
            letters_per_minute: self.in_force(flags, |access| &access.rates.letters_per_minute),
        }
    }

    fn in_force<T: Clone + PartialEq>(&self, flags: &PublicAccess, value: fn(&PublicAccess) -> &T) -> T {
        let is_written = value(flags) == value(&self.settings.configured);
        value(if is_written { &self.settings().access } else { flags }).clone()
    }

    /// Writes the flags that have changed into the settings.
    pub(crate) fn configure(&mut self, flags: &PublicAccess, fx: &mut Effects) -> Result<Reply, Refusal> {
        let settings = InstitutionSettings { access: self.public_access(flags), ..self.settings().as_ref().clone() };
        let reply = self.change_settings(None, &settings, None, fx)?;
        self.settings.configured = Arc::new(flags.clone());
        Ok(reply)
    }
}
