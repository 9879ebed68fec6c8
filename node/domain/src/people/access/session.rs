//! Details of sessions: the provider that opened them, and the idle time after which they end.
//!
//! Browsers restore cookies, so a session on a public computer must not last for days without use. A use is recorded at
//! most ten times within the idle time, because each record is an entry in the log.

use serde::{Deserialize, Serialize};

use crate::account::{LiveClaim, SESSION_DAYS, Session};
use crate::deadline::Due;
use crate::effects::Effects;
use crate::id::{ClaimId, TokenDigest, UserId, WaitId};
use crate::inbox::ItemKind;
use crate::profile::PersonKey;
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::settings::SignInProvider;
use crate::state::State;
use crate::text::{ExternalKey, Slug};
use crate::time::{DAY_US, Interval, MINUTE_US, Timestamp};
use crate::waitlist::WaitState;

/// Limit of sessions whose use one entry records.
pub const USES_PER_REQUEST_MAX: usize = 1_000;
/// Number of records within the idle time.
const RECORDS_PER_IDLE_TIME: i64 = 10;
/// Least time between two records of the use of a program's token.
const TOKEN_USE_US: i64 = 60 * MINUTE_US;

/// The sign-in that opened a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionOrigin {
    pub provider: Slug,
    /// The provider's own name of its session.
    pub provider_session: Option<ExternalKey>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionDetails {
    pub created_at: Timestamp,
    /// End of the session, even if it is in use.
    pub ends_at: Timestamp,
    /// `None` after a log-in with name and password.
    pub origin: Option<SessionOrigin>,
}

/// The sessions that a provider wants to end. Without a provider session, all of the person's sessions there end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignOut {
    /// Name of the provider in the settings.
    pub provider: Slug,
    pub subject: Option<ExternalKey>,
    pub provider_session: Option<ExternalKey>,
}

impl State {
    /// Returns the provider at which a session began, as the settings know it.
    #[must_use]
    pub fn session_provider(&self, token: TokenDigest) -> Option<&SignInProvider> {
        let origin = self.accounts.session_details.get(&token)?.origin.as_ref()?;
        self.settings().provider(&origin.provider)
    }

    /// Opens a session, or returns the one that a repeated request has opened.
    pub(crate) fn open_session(
        &mut self,
        user: UserId,
        token: TokenDigest,
        origin: Option<SessionOrigin>,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        // Tokens are random, so a token that is already known means a retry of the same login.
        let expires_at = match self.accounts.sessions.get(&token) {
            Some(session) if session.user == user && !session.ended => session.expires_at,
            Some(_) => return Err(Refusal::SessionExpired),
            None => {
                let week = fx.now().plus_us(SESSION_DAYS * DAY_US);
                let person_end = self.accounts.user(user).and_then(|user| user.profile().ends_at);
                let ends_at = person_end.map_or(week, |end| week.min(end));
                self.add_session(user, token, ends_at, fx);
                if origin.is_some() || ends_at < week || self.settings().idle_minutes.is_some() {
                    let details = SessionDetails { created_at: fx.now(), ends_at, origin };
                    self.accounts.session_details.insert(token, details);
                }
                self.follow_use(token, fx.now())
            }
        };
        let unread_count = self.unread_count(user);
        Ok(Reply::Session { user: self.user_view_of(user), expires_at, unread_count })
    }

    /// Sets the end of a session that is in use now, and returns it.
    fn follow_use(&mut self, token: TokenDigest, now: Timestamp) -> Timestamp {
        let idle_us = self.idle_us();
        let Some(session) = self.accounts.sessions.get(&token).copied() else { return now };
        let details = self.accounts.session_details.get(&token);
        let ends_at = details.map_or(session.expires_at, |details| details.ends_at);
        if details.is_none() && idle_us.is_some() {
            let created_at = ends_at.plus_us(-SESSION_DAYS * DAY_US);
            self.accounts.session_details.insert(token, SessionDetails { created_at, ends_at, origin: None });
        }
        let expires_at = idle_us.map_or(ends_at, |idle_us| ends_at.min(now.plus_us(idle_us)));
        self.move_end(token, session, expires_at);
        expires_at
    }

    fn move_end(&mut self, token: TokenDigest, session: Session, expires_at: Timestamp) {
        self.deadlines.remove(&(session.expires_at, Due::Session(token)));
        self.deadlines.insert((expires_at, Due::Session(token)));
        self.accounts.sessions.insert(token, Session { expires_at, ..session });
    }

    fn idle_us(&self) -> Option<i64> {
        self.settings().idle_minutes.map(|minutes| i64::from(minutes) * MINUTE_US)
    }

    /// Returns whether a session is in use and the log should know it.
    #[must_use]
    pub fn should_record_use(&self, token: TokenDigest) -> bool {
        let now = self.at.time;
        if let Some(kept) = self.accounts.api_tokens.get(&token) {
            return kept.last_used.is_none_or(|last| last.plus_us(TOKEN_USE_US) <= now);
        }
        let (Some(idle_us), Some(session)) = (self.idle_us(), self.accounts.sessions.get(&token)) else { return false };
        let ends_at = self.accounts.session_details.get(&token).map(|details| details.ends_at);
        let is_last_stretch = ends_at == Some(session.expires_at);
        !session.ended
            && !is_last_stretch
            && session.expires_at <= now.plus_us(idle_us - idle_us / RECORDS_PER_IDLE_TIME)
    }

    /// Records that sessions and tokens were used. Those that have ended meanwhile stay ended.
    pub(crate) fn record_use(&mut self, used: &[TokenDigest], fx: &Effects) {
        for token in used.iter().take(USES_PER_REQUEST_MAX) {
            if let Some(kept) = self.accounts.api_tokens.get_mut(token) {
                std::sync::Arc::make_mut(kept).last_used = Some(fx.now());
            } else if self.accounts.sessions.get(token).is_some_and(|session| !session.ended) {
                self.follow_use(*token, fx.now());
            }
        }
    }

    /// Ends the sessions of a person who may no longer log in, and shortens those that would last longer. Seats that
    /// the person has beyond the end go to people who wait for them.
    pub(crate) fn follow_person_end(&mut self, id: UserId, fx: &mut Effects) {
        let Some(user) = self.accounts.user(id) else { return };
        let (Some(end), sessions) = (user.profile().ends_at, user.sessions.clone()) else { return };
        self.give_up_after(id, end, fx);
        if end <= fx.now() {
            sessions.into_iter().for_each(|token| self.end_session(token, fx));
            self.end_api_tokens_of(id, fx);
            return;
        }
        for token in sessions {
            let Some(session) = self.accounts.sessions.get(&token).copied() else { continue };
            let created_at = session.expires_at.plus_us(-SESSION_DAYS * DAY_US);
            let new = || SessionDetails { created_at, ends_at: session.expires_at, origin: None };
            let details = self.accounts.session_details.entry(token).or_insert_with(new);
            details.ends_at = details.ends_at.min(end);
            if end < session.expires_at {
                self.move_end(token, session, end);
            }
        }
    }

    /// Ends a person's waits and reservations that reach beyond a time. A stay that has begun goes on until then.
    fn give_up_after(&mut self, id: UserId, end: Timestamp, fx: &mut Effects) {
        let Some(user) = self.accounts.user(id) else { return };
        let reaches_beyond = |interval: Interval| end < interval.end();
        let is_late = |wait: &&WaitId| {
            self.waitlist.waits.get(*wait).is_some_and(|wait| wait.state.is_live() && reaches_beyond(wait.interval))
        };
        let waits: Vec<WaitId> = user.waits.iter().filter(is_late).copied().collect();
        let is_left =
            |live: &&LiveClaim| reaches_beyond(live.interval) && (end <= fx.now() || fx.now() < live.interval.start());
        let claims: Vec<ClaimId> = user.live.iter().filter(is_left).map(|live| live.claim).collect();
        for wait in waits {
            self.end_wait(wait, WaitState::Left, fx);
        }
        for claim in claims {
            self.notify(id, ItemKind::CancelledByStaff { claim }, fx);
            self.cancel_claim(claim, fx);
        }
    }

    /// Gives all open sessions the new idle time, from now on.
    pub(crate) fn follow_idle_time(&mut self, fx: &Effects) {
        let is_persons = |token: &TokenDigest| !self.accounts.api_tokens.contains_key(token);
        let open = self.accounts.sessions.iter().filter(|(token, session)| !session.ended && is_persons(token));
        for token in open.map(|(token, _)| *token).collect::<Vec<_>>() {
            self.follow_use(token, fx.now());
        }
    }

    /// Ends sessions because the person logged out at the provider.
    pub(crate) fn sign_out(&mut self, sign_out: &SignOut, fx: &mut Effects) -> Result<Reply, Refusal> {
        let SignOut { provider, subject, provider_session } = sign_out;
        let known = self.settings().provider(provider).ok_or(Refusal::ProviderNotFound)?;
        let person = subject.as_ref().map(|subject| {
            let identity = known.identity(subject);
            self.accounts.find_by(PersonKey::Identity(&identity))
        });
        if subject.is_none() && provider_session.is_none() {
            return Ok(Reply::Done);
        }
        let is_meant = |origin: &SessionOrigin| {
            origin.provider == *provider && (provider_session.is_none() || origin.provider_session == *provider_session)
        };
        let of_provider = self.accounts.session_details.iter();
        let of_provider = of_provider.filter(|(_, details)| details.origin.as_ref().is_some_and(is_meant));
        let meant = of_provider.map(|(token, _)| *token).filter(|token| {
            let owner = self.accounts.sessions.get(token).map(|session| session.user);
            person.is_none_or(|person| person.is_some() && owner == person)
        });
        for token in meant.collect::<Vec<_>>() {
            self.end_session(token, fx);
        }
        Ok(Reply::Done)
    }
}
