//! Settings that flags of the nodes can set, too. The last change counts, whether an admin or a flag made it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::effects::Effects;
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::settings::InstitutionSettings;
use crate::state::State;

/// The rights of strangers and of other sites.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicAccess {
    /// Sites whose pages may call the API and show widgets.
    pub allowed_origins: Arc<[String]>,
    /// Only staff create accounts.
    pub is_registration_closed: bool,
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
        let (written, settings) = (&self.settings.configured, &self.settings().access);
        let origins = if flags.allowed_origins == written.allowed_origins { settings } else { flags };
        let registration =
            if flags.is_registration_closed == written.is_registration_closed { settings } else { flags };
        PublicAccess {
            allowed_origins: origins.allowed_origins.clone(),
            is_registration_closed: registration.is_registration_closed,
        }
    }

    /// Writes the flags that have changed into the settings.
    pub(crate) fn configure(&mut self, flags: &PublicAccess, fx: &mut Effects) -> Result<Reply, Refusal> {
        let settings = InstitutionSettings { access: self.public_access(flags), ..self.settings().as_ref().clone() };
        let reply = self.change_settings(None, &settings, None, fx)?;
        self.settings.configured = Arc::new(flags.clone());
        Ok(reply)
    }
}
