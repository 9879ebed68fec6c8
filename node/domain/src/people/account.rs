//! Accounts: people, their roles and sessions, and the data about them that the rules need.

use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

use crate::api_token::ApiToken;
use crate::deadline::Due;
use crate::deletions::Deletions;
use crate::effects::Effects;
use crate::event::{Change, UserRow};
use crate::id::{BranchId, ClaimId, Position, TokenDigest, UserId, WaitId};
use crate::password_reset::PasswordReset;
use crate::profile::{PackedProfile, Profile};
use crate::provisioning::ProvisionedGroup;
use crate::query::UserView;
use crate::quota::UsedTime;
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::Caller;
use crate::second_factor::SecondFactor;
use crate::session::SessionDetails;
use crate::state::State;
use crate::strike::StrikeCause;
use crate::table::Table;
use crate::text::{Slug, UserName};
use crate::time::{Interval, MINUTE_US, Timestamp};
use crate::waitlist::WaitState;

/// How long one log-in lasts.
pub const SESSION_DAYS: i64 = 7;
/// Limit of open sessions of one person. One more ends the oldest.
pub const SESSIONS_PER_USER_MAX: usize = 20;
/// Time in which an ended session still answers retries, and nothing else. It is as long as request records are kept.
pub const ENDED_SESSION_US: i64 = 15 * MINUTE_US;

/// An argon2id hash in PHC form. The password itself never enters the log.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PasswordHash(pub Arc<str>);

impl PasswordHash {
    /// Returns the value for accounts without a password. No password fits it.
    #[must_use]
    pub fn none() -> Self {
        Self(Arc::from(""))
    }

    #[must_use]
    pub fn is_none(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether the first releases cannot check this kind of hash: bcrypt, PBKDF2 or a directory's own.
    #[must_use]
    pub fn is_foreign(&self) -> bool {
        ["$2", "{", "bcrypt", "pbkdf2", "$pbkdf2"].iter().any(|mark| self.0.starts_with(mark))
    }
}

impl std::fmt::Debug for PasswordHash {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("PasswordHash")
    }
}

/// The role of a person, which decides their permissions. `Branch` is a name in requests and an id in the state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role<Branch = BranchId> {
    Patron,
    /// Staff of these branches.
    Librarian(Vec<Branch>),
    Admin,
    Auditor,
    Kiosk,
}

/// A role without its branches.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum RoleName {
    Patron,
    Librarian,
    Admin,
    Auditor,
    Kiosk,
}

impl Role {
    #[must_use]
    pub fn may_reserve(&self) -> bool {
        matches!(self, Self::Patron | Self::Librarian(_) | Self::Admin)
    }

    #[must_use]
    pub fn runs_branch(&self, branch: BranchId) -> bool {
        match self {
            Self::Librarian(branches) => branches.contains(&branch),
            Self::Admin => true,
            Self::Patron | Self::Auditor | Self::Kiosk => false,
        }
    }
}

/// An account. Lists that are empty for most people use `ThinVec` to save memory: there may be a hundred thousand
/// people.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct User {
    pub id: UserId,
    pub name: UserName,
    pub password: PasswordHash,
    pub role: Role,
    pub created: crate::request::At,
    /// End of the suspension by strikes and staff together; see `strike`.
    pub suspended_until: Option<Timestamp>,
    /// End of the suspension that staff set.
    pub staff_suspension: Option<Timestamp>,
    /// Strikes, newest last.
    pub strikes: ThinVec<Strike>,
    /// The person may book seats that are kept accessible.
    pub needs_accessible: bool,
    /// Times of the newest reports of an empty seat whose holder was there.
    pub false_reports: ThinVec<Timestamp>,
    /// Sessions, newest last.
    pub sessions: ThinVec<TokenDigest>,
    /// Read cursor: every item up to here was read. It never goes back.
    pub read_up_to: Position,
    /// Number of items in the person's stream.
    pub item_count: u32,
    /// Blocking claims by start. Invariant: disjoint.
    pub live: Vec<LiveClaim>,
    /// Used time, under rules that count it without its area. Later rules keep it by area, in [`State`].
    pub used: UsedTime,
    /// The person's newest claim. Each claim names the one before it.
    pub newest_claim: Option<ClaimId>,
    /// Waits that are live or still shown, in order of joining.
    pub waits: ThinVec<WaitId>,
    /// Names, addresses, groups and identities. A snapshot has them in a part of their own.
    #[serde(skip)]
    pub profile: Option<PackedProfile>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveClaim {
    pub interval: Interval,
    pub claim: ClaimId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Strike {
    pub at: Timestamp,
    pub claim: ClaimId,
    pub cause: StrikeCause,
    /// Staff have forgiven the strike. It is kept but does not count.
    pub waived: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    pub user: UserId,
    pub expires_at: Timestamp,
    /// Ended sessions only answer retries.
    pub ended: bool,
}

/// All accounts. Invariant: a user's id is its index; a deleted user leaves an empty place.
#[derive(Clone, Debug, Default)]
pub(crate) struct Accounts {
    pub users: Table<Option<Arc<User>>>,
    /// User ids by `UserName::key`, former names included.
    pub names: OrdMap<UserName, UserId>,
    /// Former names, each with the time from which somebody else may take it.
    pub former_names: OrdMap<UserName, (UserId, Timestamp)>,
    /// Hashes of keys from profiles, with the people they lead to. Invariant: follows from the profiles.
    pub keys: OrdSet<(u64, UserId)>,
    /// Sessions of people, and those of programs that `api_tokens` describes.
    pub sessions: OrdMap<TokenDigest, Session>,
    /// Details of sessions that have any.
    pub session_details: OrdMap<TokenDigest, SessionDetails>,
    pub api_tokens: OrdMap<TokenDigest, Arc<ApiToken>>,
    /// Second factors of people whose password needs a one-time code.
    pub second_factors: OrdMap<UserId, SecondFactor>,
    /// Codes with which people may set a new password. Expired ones leave when the next is drawn.
    pub password_resets: OrdMap<UserId, PasswordReset>,
    /// Groups that an identity provider maintains.
    pub groups: OrdMap<Slug, ProvisionedGroup>,
    pub deleted: Deletions,
    pub admin_count: u32,
    /// Set once an account was imported. Events about imported accounts cannot be read by earlier releases.
    pub any_imported: bool,
}

impl Accounts {
    pub fn user(&self, id: UserId) -> Option<&User> {
        self.users.get(usize::try_from(id.0).ok()?)?.as_deref()
    }

    pub fn user_mut(&mut self, id: UserId) -> Option<&mut User> {
        let slot = self.users.get_mut(usize::try_from(id.0).ok()?)?;
        slot.as_mut().map(Arc::make_mut)
    }

    pub fn find(&self, name: &UserName) -> Option<&User> {
        self.user(*self.names.get(&name.key())?)
    }
}

/// The caller of a request, after its session was looked up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Principal {
    System,
    Anonymous,
    User(UserId),
    /// The user of an ended session, who may only repeat requests.
    Ended(UserId),
}

impl State {
    pub(crate) fn principal(&self, caller: Caller) -> Result<Principal, Refusal> {
        match caller {
            Caller::System => Ok(Principal::System),
            Caller::Anonymous => Ok(Principal::Anonymous),
            Caller::Session(token) => match self.accounts.sessions.get(&token) {
                Some(session) if session.ended => Ok(Principal::Ended(session.user)),
                Some(session) => Ok(Principal::User(session.user)),
                None => Err(Refusal::SessionExpired),
            },
        }
    }

    pub(crate) fn create_first_admin(
        &mut self,
        name: &UserName,
        password: &PasswordHash,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        if self.accounts.admin_count > 0 {
            return Err(Refusal::NotPermitted);
        }
        let id = self.add_user(name, password, Role::Admin, fx)?;
        Ok(Reply::User(self.user_view_of(id)))
    }

    pub(crate) fn register(
        &mut self,
        name: &UserName,
        password: &PasswordHash,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let id = self.add_user(name, password, Role::Patron, fx)?;
        Ok(Reply::User(self.user_view_of(id)))
    }

    pub(crate) fn add_user(
        &mut self,
        name: &UserName,
        password: &PasswordHash,
        role: Role,
        fx: &mut Effects,
    ) -> Result<UserId, Refusal> {
        self.accounts.take_name(name, None, fx.now())?;
        let id = UserId(self.accounts.users.len() as u64);
        let user = User {
            id,
            name: name.clone(),
            password: password.clone(),
            role,
            created: fx.at(),
            suspended_until: None,
            staff_suspension: None,
            strikes: ThinVec::new(),
            needs_accessible: false,
            false_reports: ThinVec::new(),
            sessions: ThinVec::new(),
            read_up_to: Position::end_of(fx.at().index),
            item_count: 0,
            live: Vec::new(),
            used: UsedTime::default(),
            newest_claim: None,
            waits: ThinVec::new(),
            profile: None,
        };
        if user.role == Role::Admin {
            self.accounts.admin_count += 1;
        }
        fx.happened(Change::User { before: None, after: UserRow::from(&user) });
        self.accounts.users.push(Some(Arc::new(user)));
        self.accounts.names.insert(name.key(), id);
        Ok(id)
    }

    pub(crate) fn start_session(
        &mut self,
        user: UserId,
        password: &PasswordHash,
        token: TokenDigest,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        // The second factor was turned on while the node verified the password. The node looks again.
        if self.accounts.second_factors.contains_key(&user) {
            return Err(Refusal::PasswordChanged);
        }
        self.begin_session(user, password, token, fx)
    }

    pub(crate) fn begin_session(
        &mut self,
        user: UserId,
        password: &PasswordHash,
        token: TokenDigest,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let account = self.accounts.user(user).ok_or(Refusal::UserNotFound)?;
        if account.password != *password || password.is_none() {
            return Err(Refusal::PasswordChanged);
        }
        if account.has_ended(fx.now()) {
            return Err(Refusal::PersonEnded);
        }
        self.open_session(user, token, None, fx)
    }

    pub(crate) fn add_session(&mut self, user: UserId, token: TokenDigest, expires_at: Timestamp, fx: &mut Effects) {
        self.accounts.sessions.insert(token, Session { user, expires_at, ended: false });
        self.deadlines.insert((expires_at, Due::Session(token)));
        let account = self.accounts.user_mut(user).expect("looked up by the caller");
        // Most people have one session.
        account.sessions.reserve_exact(1);
        account.sessions.push(token);
        if account.sessions.len() > SESSIONS_PER_USER_MAX {
            let oldest = account.sessions[0];
            self.end_session(oldest, fx);
        }
    }

    /// Ends a session. It answers retries until their records are gone.
    pub(crate) fn end_session(&mut self, token: TokenDigest, fx: &mut Effects) {
        let Some(session) = self.accounts.sessions.get_mut(&token).filter(|session| !session.ended) else { return };
        let (user, old) = (session.user, session.expires_at);
        session.ended = true;
        session.expires_at = fx.now().plus_us(ENDED_SESSION_US);
        let until = session.expires_at;
        self.deadlines.remove(&(old, Due::Session(token)));
        self.deadlines.insert((until, Due::Session(token)));
        self.forget_details(token);
        if let Some(user) = self.accounts.user_mut(user) {
            user.sessions.retain(|other| *other != token);
        }
    }

    fn forget_details(&mut self, token: TokenDigest) {
        self.accounts.session_details.remove(&token);
        self.accounts.api_tokens.remove(&token);
    }

    /// Removes every session, and the tokens of programs. A backup may contain sessions that were logged out later, so
    /// a restored library trusts none of them.
    pub fn end_all_sessions(&mut self) {
        self.accounts.session_details = OrdMap::new();
        self.accounts.api_tokens = OrdMap::new();
        for (token, session) in std::mem::take(&mut self.accounts.sessions) {
            self.deadlines.remove(&(session.expires_at, Due::Session(token)));
            if let Some(user) = self.accounts.user_mut(session.user) {
                user.sessions = ThinVec::new();
            }
        }
    }

    /// Ends one of the caller's own sessions. Its device must log in again.
    pub(crate) fn revoke_session(
        &mut self,
        by: UserId,
        token: TokenDigest,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let session = self.accounts.sessions.get(&token).filter(|session| session.user == by);
        if session.is_none() {
            return Err(Refusal::SessionNotFound);
        }
        self.end_session(token, fx);
        Ok(Reply::Done)
    }

    /// Changes the password and ends all other sessions of the user.
    pub(crate) fn change_password(
        &mut self,
        by: UserId,
        own: Option<TokenDigest>,
        old: &PasswordHash,
        new: &PasswordHash,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        let user = self.accounts.user_mut(by).ok_or(Refusal::SessionExpired)?;
        if user.password != *old {
            return Err(Refusal::PasswordChanged);
        }
        user.password = new.clone();
        let others: Vec<TokenDigest> = user.sessions.iter().copied().filter(|&token| Some(token) != own).collect();
        for token in others {
            self.end_session(token, fx);
        }
        Ok(Reply::Done)
    }

    pub(crate) fn session_due(&mut self, token: TokenDigest) {
        self.forget_details(token);
        if let Some(session) = self.accounts.sessions.remove(&token)
            && let Some(user) = self.accounts.user_mut(session.user)
        {
            user.sessions.retain(|other| *other != token);
        }
    }

    pub(crate) fn delete_user(&mut self, by: UserId, name: &UserName, fx: &mut Effects) -> Result<Reply, Refusal> {
        let by_admin = self.accounts.user(by).is_some_and(|user| user.role == Role::Admin);
        // Anybody can touch a kiosk, so its account does not end there.
        let is_kept = |user: &User| user.role == Role::Kiosk && self.has_fair_rules();
        let Some(user) = self.accounts.find(name).filter(|user| by_admin || (user.id == by && !is_kept(user))) else {
            // The answer is the same whether or not the account exists.
            return Err(if by_admin { Refusal::UserNotFound } else { Refusal::NotPermitted });
        };
        if self.is_last_admin(user.id) {
            return Err(Refusal::LastAdmin);
        }
        self.delete_for_good(user.id, fx);
        Ok(Reply::Done)
    }

    /// Removes an account, and ends its waits, reservations and sessions.
    pub(crate) fn remove_account(&mut self, id: UserId, fx: &mut Effects) {
        let Some(user) = self.accounts.user(id) else { return };
        let was_admin = user.role == Role::Admin;
        let own_name = user.name.clone();
        let (sessions, waits, suspended_until) = (user.sessions.clone(), user.waits.clone(), user.suspended_until);
        for wait in waits {
            self.end_wait(wait, WaitState::Left, fx);
        }
        let live: Vec<ClaimId> =
            self.accounts.user(id).into_iter().flat_map(|user| &user.live).map(|l| l.claim).collect();
        for claim in live {
            self.cancel_claim(claim, fx);
        }
        for token in sessions {
            self.end_session(token, fx);
        }
        self.end_api_tokens_of(id, fx);
        self.accounts.second_factors.remove(&id);
        self.accounts.password_resets.remove(&id);
        if let Some(until) = suspended_until {
            self.deadlines.remove(&(until, Due::Suspension(id)));
        }
        self.drop_stream(id);
        self.drop_reach(id);
        self.forget_used_time(id);
        self.forget_addresses(id);
        self.accounts.set_profile(id, &Profile::default());
        self.accounts.forget_names(id, &own_name);
        *self.accounts.users.get_mut(id.0 as usize).expect("found above") = None;
        self.accounts.admin_count -= u32::from(was_admin);
        fx.happened(Change::UserDeleted { user: id });
    }

    pub(crate) fn is_admin(&self, by: UserId) -> Result<(), Refusal> {
        match self.accounts.user(by).ok_or(Refusal::SessionExpired)?.role {
            Role::Admin => Ok(()),
            Role::Patron | Role::Librarian(_) | Role::Auditor | Role::Kiosk => Err(Refusal::NotPermitted),
        }
    }

    pub(crate) fn set_role(
        &mut self,
        by: UserId,
        name: &UserName,
        role: &Role<Slug>,
        fx: &mut Effects,
    ) -> Result<Reply, Refusal> {
        self.is_admin(by)?;
        let role = self.find_role(role)?;
        let id = self.accounts.find(name).ok_or(Refusal::UserNotFound)?.id;
        self.change_role(id, role, fx)?;
        // Staff decide from now on, and no longer the person's groups.
        self.change_profile(id, fx, |profile| profile.role_from = None);
        Ok(Reply::User(self.user_view_of(id)))
    }

    /// Returns whether the library would have no admin without this person. Programs and ended accounts do not count.
    pub(crate) fn is_last_admin(&self, id: UserId) -> bool {
        let mut others = self.accounts.users.iter().flatten().filter(|user| user.id != id && user.role == Role::Admin);
        self.accounts.user(id).is_some_and(|user| user.role == Role::Admin)
            && others.all(|user| user.profile().is_service || user.has_ended(self.at.time))
    }

    pub(crate) fn change_role(&mut self, id: UserId, role: Role, fx: &mut Effects) -> Result<(), Refusal> {
        let before = &self.accounts.user(id).ok_or(Refusal::UserNotFound)?.role;
        let (was_admin, is_admin, is_another) = (*before == Role::Admin, role == Role::Admin, *before != role);
        if !is_admin && self.is_last_admin(id) {
            return Err(Refusal::LastAdmin);
        }
        self.accounts.admin_count = self.accounts.admin_count + u32::from(is_admin) - u32::from(was_admin);
        self.change_user(id, fx, |user| user.role = role);
        if is_another {
            self.hears_as_of_now(id, fx);
        }
        self.reconsider_waits_of(id, fx);
        Ok(())
    }

    /// Resolves the branch names of a role.
    pub(crate) fn find_role(&self, role: &Role<Slug>) -> Result<Role, Refusal> {
        Ok(match role {
            Role::Patron => Role::Patron,
            Role::Librarian(branches) => {
                let find = |slug: &Slug| self.catalog.find_branch(slug.as_str()).ok_or(Refusal::BranchNotFound);
                let mut ids = branches.iter().map(find).collect::<Result<Vec<_>, _>>()?;
                ids.sort_unstable();
                ids.dedup();
                Role::Librarian(ids)
            }
            Role::Admin => Role::Admin,
            Role::Auditor => Role::Auditor,
            Role::Kiosk => Role::Kiosk,
        })
    }

    pub(crate) fn user_view_of(&self, id: UserId) -> UserView {
        self.user_view(self.accounts.user(id).expect("a user that was just changed"))
    }
}
