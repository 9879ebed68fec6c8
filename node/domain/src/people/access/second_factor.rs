//! One-time codes as a second factor of a log-in with a password. The nodes compare codes with the clock. The state
//! keeps the newest time for which a code was used, so that a code counts once in the whole cluster.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::account::{PasswordHash, Role};
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{TokenDigest, UserId};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::session::SessionOrigin;
use crate::state::State;
use crate::text::UserName;

/// The secret that a person's app shares with the library.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FactorKey(pub Arc<[u8]>);

impl std::fmt::Debug for FactorKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("FactorKey")
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecondFactor {
    pub key: FactorKey,
    /// Half minute, counted from 1970, of the newest code that was used.
    pub used_step: u64,
}

impl State {
    /// Returns the second factor of a person's password.
    #[must_use]
    pub fn second_factor(&self, user: UserId) -> Option<&SecondFactor> {
        self.accounts.second_factors.get(&user)
    }

    /// Returns whether an admin can log in with a password and a one-time code, whatever happens to the providers.
    #[must_use]
    pub fn has_secured_admin(&self) -> bool {
        self.accounts.second_factors.keys().any(|id| {
            let user = self.accounts.user(*id);
            user.is_some_and(|user| user.role == Role::Admin && !user.password.is_none())
        })
    }

    /// Sets the second factor of the caller, whose password and code were verified before.
    pub(crate) fn set_second_factor(
        &mut self,
        by: UserId,
        password: &PasswordHash,
        factor: &SecondFactor,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        if self.accounts.user(by).ok_or(Refusal::SessionExpired)?.password != *password {
            return Err(Refusal::PasswordChanged);
        }
        self.accounts.second_factors.insert(by, factor.clone());
        fx.happened(Change::SecondFactor { user: by, is_on: true });
        Ok(Reply::Done)
    }

    /// Removes a second factor. Admins do this for people who have lost their device.
    pub(crate) fn remove_second_factor(
        &mut self,
        by: UserId,
        name: &UserName,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let found = self.accounts.find(name).map(|user| user.id);
        if found != Some(by) {
            self.is_admin(by)?;
        }
        let user = found.ok_or(Refusal::UserNotFound)?;
        if self.accounts.second_factors.remove(&user).is_some() {
            fx.happened(Change::SecondFactor { user, is_on: false });
        }
        Ok(Reply::Done)
    }

    /// Starts a session after a password and a one-time code. If the code was used or the password has changed since
    /// the node verified them, the node verifies them again.
    pub(crate) fn start_secured_session(
        &mut self,
        user: UserId,
        password: &PasswordHash,
        step: u64,
        token: TokenDigest,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let is_repeated = self.accounts.sessions.get(&token).is_some_and(|session| session.user == user);
        if let Some(factor) = self.accounts.second_factors.get_mut(&user)
            && !is_repeated
        {
            if step <= factor.used_step {
                return Err(Refusal::PasswordChanged);
            }
            factor.used_step = step;
        }
        self.begin_session(user, password, token, fx)
    }

    /// Opens a session for another device of the caller. It ends with the caller's log-out at the provider.
    pub(crate) fn approve_device(
        &mut self,
        by: UserId,
        own: Option<TokenDigest>,
        token: TokenDigest,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let user = self.accounts.user(by).ok_or(Refusal::SessionExpired)?;
        // Everybody can touch a kiosk, and a program gets its tokens from admins.
        if user.role == Role::Kiosk || user.profile().is_service {
            return Err(Refusal::NotPermitted);
        }
        let details = own.and_then(|own| self.accounts.session_details.get(&own));
        let origin = details.and_then(|details| details.origin.as_ref());
        let origin = origin.map(|origin| SessionOrigin { provider: origin.provider.clone(), provider_session: None });
        self.open_session(by, token, origin, fx)
    }
}
