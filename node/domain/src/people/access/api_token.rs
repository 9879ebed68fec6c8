//! Tokens for programs: portals, gates, reports. A program has an account of its own, which has no password. So it
//! takes no session of a person, and its changes have its name in the audit.
//!
//! A token may do what the role of its account allows and what its scopes include.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::account::{PasswordHash, Role, Session};
use crate::deadline::Due;
use crate::effects::Effects;
use crate::event::Change;
use crate::id::{TokenDigest, UserId};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::state::State;
use crate::text::{Slug, Title, UserName};
use crate::time::{DAY_US, Timestamp};

/// Limit of tokens that are valid at the same time.
pub const API_TOKENS_MAX: u32 = 500;
/// Longest time for which a token is valid, in days.
pub const API_TOKEN_DAYS_MAX: u32 = 730;

/// A kind of calls. Every method of the API belongs to one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum TokenScope {
    /// Reads what the account may see.
    Read,
    /// Books, checks in, waits and writes messages.
    Book,
    /// Does the work of the desk: closes seats, suspends people, waives strikes.
    Staff,
    /// Changes the catalogue, accounts, settings and the cluster.
    Admin,
}

impl TokenScope {
    pub const ALL: [Self; 4] = [Self::Read, Self::Book, Self::Staff, Self::Admin];

    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Book => "book",
            Self::Staff => "staff",
            Self::Admin => "admin",
        }
    }
}

/// A token of a program, without its secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiToken {
    pub account: UserId,
    /// Purpose of the token.
    pub title: Title,
    /// Every token may also read.
    pub scopes: Vec<TokenScope>,
    pub created_by: UserId,
    pub created_at: Timestamp,
    pub expires_at: Timestamp,
    /// `None` before the first use. Later uses are recorded once an hour.
    pub last_used: Option<Timestamp>,
}

impl ApiToken {
    #[must_use]
    pub fn may(&self, scope: TokenScope) -> bool {
        scope == TokenScope::Read || self.scopes.contains(&scope)
    }
}

/// A token that an admin asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewApiToken {
    /// Name of the program's account, which is made if it does not exist.
    pub account: UserName,
    /// Role of the account. `None` leaves it as it is; a new account is a patron's.
    pub role: Option<Role<Slug>>,
    pub title: Title,
    pub scopes: Vec<TokenScope>,
    pub expires_at: Timestamp,
    /// Digest of the token, which was drawn at random before the request entered the log.
    pub token: TokenDigest,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ApiTokenChange {
    Created,
    Revoked,
}

impl State {
    pub(crate) fn create_api_token(
        &mut self,
        by: UserId,
        new: &NewApiToken,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        self.is_admin(by)?;
        let NewApiToken { account, role, title, scopes, expires_at, token } = new;
        let latest = fx.now().plus_us(i64::from(API_TOKEN_DAYS_MAX) * DAY_US);
        if *expires_at <= fx.now() || latest < *expires_at {
            return Err(Refusal::TokenEndInvalid { max_days: API_TOKEN_DAYS_MAX });
        }
        if self.accounts.api_tokens.len() >= API_TOKENS_MAX as usize {
            return Err(Refusal::TooManyTokens { max: API_TOKENS_MAX });
        }
        if self.accounts.sessions.contains_key(token) {
            return Err(Refusal::SessionExpired);
        }
        let role = role.as_ref().map(|role| self.find_role(role)).transpose()?;
        let id = match self.accounts.find(account) {
            Some(user) if user.profile().is_service => user.id,
            // A token for a person's account would let a program act as that person.
            Some(_) => return Err(Refusal::UserNameTaken),
            None => self.add_user(account, &PasswordHash::none(), Role::Patron, fx)?,
        };
        self.change_profile(id, fx, |profile| profile.is_service = true);
        if let Some(role) = role {
            self.change_role(id, role, fx)?;
        }
        self.accounts.sessions.insert(*token, Session { user: id, expires_at: *expires_at, ended: false });
        self.deadlines.insert((*expires_at, Due::Session(*token)));
        let mut scopes = scopes.clone();
        scopes.sort_unstable();
        scopes.dedup();
        let (created_by, created_at, expires_at) = (by, fx.now(), *expires_at);
        let title = title.clone();
        let kept = ApiToken { account: id, title, scopes, created_by, created_at, expires_at, last_used: None };
        self.accounts.api_tokens.insert(*token, Arc::new(kept));
        fx.happened(Change::ApiToken { account: id, change: ApiTokenChange::Created });
        Ok(Reply::User(self.user_view_of(id)))
    }

    pub(crate) fn revoke_api_token(
        &mut self,
        by: UserId,
        token: TokenDigest,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        self.is_admin(by)?;
        let kept = self.accounts.api_tokens.get(&token).ok_or(Refusal::TokenNotFound)?;
        let account = kept.account;
        self.end_session(token, fx);
        fx.happened(Change::ApiToken { account, change: ApiTokenChange::Revoked });
        Ok(Reply::Done)
    }

    /// Ends all tokens of a deleted account.
    pub(crate) fn end_api_tokens_of(&mut self, account: UserId, fx: &mut Effects) {
        let own = self.accounts.api_tokens.iter().filter(|(_, kept)| kept.account == account).map(|(token, _)| *token);
        for token in own.collect::<Vec<_>>() {
            self.end_session(token, fx);
        }
    }

    /// Returns the token of a program, if the session belongs to one.
    #[must_use]
    pub fn api_token(&self, token: TokenDigest) -> Option<&ApiToken> {
        self.accounts.api_tokens.get(&token).map(Arc::as_ref)
    }

    /// Returns all tokens, for admins.
    ///
    /// # Errors
    /// `NotPermitted` for everybody else.
    pub fn api_tokens_for(
        &self,
        viewer: UserId,
    ) -> Result<impl Iterator<Item = (TokenDigest, &ApiToken)> + '_, Refusal> {
        self.is_admin(viewer)?;
        Ok(self.accounts.api_tokens.iter().map(|(token, kept)| (*token, kept.as_ref())))
    }
}
