//! Accounts and sessions. Passwords are hashed and checked here, before anything is proposed, so the log holds only
//! hashes.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use carrel_domain::account::PasswordHash;
use carrel_domain::id::UserId;
use carrel_domain::refusal::Refusal;
use carrel_domain::request::{Action, Caller};
use carrel_domain::settings::ProviderKind;
use carrel_domain::state::State;
use carrel_domain::text::UserName;
use carrel_proto::v1::auth_service_server::AuthService;
use carrel_proto::v1::{
    ChangePasswordRequest, ChangePasswordResponse, GetSessionRequest, GetSessionResponse, ListSessionsRequest,
    ListSessionsResponse, LoginRequest, LoginResponse, LogoutRequest, LogoutResponse, RegisterRequest,
    RegisterResponse, RevokeSessionRequest, RevokeSessionResponse,
};
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::{Request, Response, Status};

use crate::convert::refusal::{self, credentials_invalid, registration_closed, to_status, too_many_wrong_passwords};
use crate::convert::time::to_timestamp;
use crate::convert::{names, reply, request};
use crate::grpc::bounds::Deadline;
use crate::grpc::call::MutatingCall;
use crate::grpc::directory_login::{DirectoryAttempt, directories_for};
use crate::grpc::rate_limit::network_of;
use crate::grpc::second_factor::{self, CodeProblem};
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session::{self, SessionToken};
use crate::grpc::wrong_passwords::{FREE, LoginRefusal};
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::Freshness;

/// Number of times that a login checks the password. The second time is for a password that was changed during the
/// first check. Two changes in a row are not expected.
const LOGIN_ATTEMPTS: usize = 2;

/// Time limit for entries that the answer to a log-in does not wait for.
const NOTICE_LIMIT: Duration = Duration::from_secs(10);

#[derive(Debug)]
pub struct AuthHandler<L>(pub ServiceContext<L>);

/// A log-in with name and password, and perhaps a one-time code.
pub(in crate::grpc) struct LogInAttempt {
    pub deadline: Deadline,
    pub network: IpAddr,
    /// Headers of the call, which say whether the page wants a cookie.
    pub cookie_wanted: MetadataMap,
    pub user_id: String,
    pub password: String,
    pub code: String,
}

/// A password with the code that was typed beside it.
#[derive(Clone, Copy)]
struct Tried<'a> {
    password: &'a str,
    code: &'a str,
}

impl Tried<'_> {
    /// Returns both as one text. The same password with another code is another attempt.
    fn in_one(self) -> String {
        if self.code.is_empty() { self.password.to_owned() } else { [self.password, "\0", self.code].concat() }
    }
}

impl<L: LibraryBackend> AuthHandler<L> {
    /// Refuses callers who may not create accounts here. Only the caller's current role matters: the new account itself
    /// is not created in the caller's session.
    async fn admit(&self, metadata: &MetadataMap) -> Result<(), Status> {
        if !self.0.public_access().is_registration_closed {
            return Ok(());
        }
        if metadata.get("authorization").is_none() {
            return Err(registration_closed());
        }
        let by = session::named_by(metadata)?;
        let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        let is_admitted = view.makes_accounts(by).map_err(to_status)?;
        if is_admitted { Ok(()) } else { Err(registration_closed()) }
    }
}

impl<L: LibraryBackend> AuthHandler<L> {
    /// Refuses an attempt on a slowed account before it costs anything, and counts every other attempt for the network
    /// address.
    fn may_try(&self, name: Option<&UserName>, network: IpAddr, tried: Tried<'_>) -> Result<(), Status> {
        if let Some(name) = name {
            let (counts, stored) = (&self.0.wrong_passwords, self.0.library.view().credentials(name));
            let guess = counts.guess(&tried.in_one(), stored.as_ref().map(|credentials| &credentials.password));
            counts.look(name, network, guess, Instant::now()).map_err(|refused| match refused {
                LoginRefusal::Wait(wait) => too_many_wrong_passwords(wait),
                LoginRefusal::Known => credentials_invalid(),
            })?;
        }
        self.0.fair_share.log_in(network)
    }

    /// Checks a password and counts the outcome for the name. If the account does not exist, every password is wrong,
    /// even one that matches the hash used to keep the response time equal. `then` checks the code beside a right
    /// password. A wrong code counts like a wrong password, because it could be guessed as well.
    async fn is_right<T>(
        &self,
        name: Option<&UserName>,
        network: IpAddr,
        tried: Tried<'_>,
        stored: Option<PasswordHash>,
        is_account: bool,
        then: impl FnOnce() -> Result<T, CodeProblem> + Send,
    ) -> Result<Option<T>, Status> {
        let turn = self.0.passwords.turn().await?;
        let counts = &self.0.wrong_passwords;
        if let Some(name) = name {
            // Other attempts may have been made while this one waited for its turn.
            counts.begin(name, network, Instant::now()).map_err(too_many_wrong_passwords)?;
        }
        let guess = counts.guess(&tried.in_one(), stored.as_ref().filter(|_| is_account));
        let is_right = turn.verify(tried.password.to_owned(), stored).await? && is_account;
        let outcome = is_right.then(then).transpose();
        let Some(name) = name else { return outcome.map_err(Status::from) };
        match outcome {
            Ok(Some(_)) => counts.was_right(name),
            Err(CodeProblem::Missing) => {}
            Ok(None) | Err(CodeProblem::Wrong) => {
                if counts.was_wrong(name, network, guess, Instant::now()) == FREE {
                    tokio::spawn(tell_owner(self.0.library.clone(), name.clone()));
                }
            }
        }
        outcome.map_err(Status::from)
    }

    /// Returns the stored hash if the password of somebody with a session is right. Wrong ones count like those of
    /// logins.
    pub(in crate::grpc) async fn own_password(
        &self,
        view: &State,
        name: &UserName,
        network: IpAddr,
        password: String,
    ) -> Result<PasswordHash, Status> {
        if password.len() > request::PASSWORD_BYTES_MAX {
            return Err(credentials_invalid());
        }
        let stored = view.credentials(name).map(|credentials| credentials.password);
        let tried = Tried { password: &password, code: "" };
        self.may_try(Some(name), network, tried)?;
        let is_right = self.is_right(Some(name), network, tried, stored.clone(), true, || Ok(())).await?;
        stored.filter(|_| is_right.is_some()).ok_or_else(credentials_invalid)
    }

    /// Opens a session for the right password, and for the right code if the account wants one. The answer and its
    /// timing are the same whether the name or the password is wrong.
    pub(in crate::grpc) async fn log_in(&self, attempt: LogInAttempt) -> Result<Response<LoginResponse>, Status> {
        let LogInAttempt { deadline, network, cookie_wanted, user_id, password, code } = attempt;
        let token = SessionToken::draw()?;
        let cookie = session::cookie(&cookie_wanted, &token.to_text());
        if password.len() > request::PASSWORD_BYTES_MAX || code.len() > request::PASSWORD_BYTES_MAX {
            return Err(credentials_invalid());
        }
        let name = names::user_id("user_id", &user_id).ok();
        let tried = Tried { password: &password, code: &code };
        self.may_try(name.as_ref(), network, tried)?;
        for _ in 0..LOGIN_ATTEMPTS {
            let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
            let found = name.as_ref().and_then(|name| view.credentials(name));
            let stored = match (&found, &name) {
                (Some(credentials), _) => Some(credentials.password.clone()),
                (None, Some(nobody)) => view.password_of_next(nobody),
                (None, None) => None,
            };
            let directories = name.as_ref().map_or_else(Vec::new, |name| directories_for(&view, name));
            let asks_first = !directories.is_empty() && found.is_none();
            let user = found.as_ref().map(|credentials| credentials.user);
            let then = || user.map_or(Ok(None), |user| second_factor::check(&view, user, &code));
            let is_right = if asks_first {
                None
            } else {
                self.is_right(name.as_ref(), network, tried, stored, found.is_some(), then).await?
            };
            if let (Some(name), None, false) = (&name, &is_right, directories.is_empty()) {
                let guess = asks_first.then(|| self.0.wrong_passwords.guess(&tried.in_one(), None));
                let (password, token, keeps_token) = (&password, &token, cookie.is_some());
                let attempt = DirectoryAttempt { name, network, password, guess, token, keeps_token, deadline };
                return Ok(with_cookie(self.log_in_at(&directories, attempt).await?, cookie));
            }
            let (credentials, step) = found.zip(is_right).ok_or_else(credentials_invalid)?;
            let (user, stored, token_digest) = (credentials.user, credentials.password, token.digest());
            let action = match step {
                None => Action::StartSession { user, password: stored.clone(), token: token_digest },
                Some(step) => Action::StartSecuredSession { user, password: stored.clone(), step, token: token_digest },
            };
            // The outcome is not recorded for retries. A lost answer only leaves one unused session behind.
            let entry = carrel_domain::request::Request { caller: Caller::Anonymous, retry: None, action };
            let answer = self.0.library.write(entry, deadline.remaining()).await.map_err(refusal::write_error)?;
            match self.0.decided(answer).done() {
                Ok(done) => {
                    if stored.is_foreign() {
                        tokio::spawn(renew_hash(self.0.clone(), user, stored, password));
                    }
                    let told = if cookie.is_some() { String::new() } else { token.to_text() };
                    return Ok(with_cookie(done.login(told)?, cookie));
                }
                Err(Refusal::PasswordChanged) => {}
                Err(Refusal::UserNotFound) => return Err(credentials_invalid()),
                Err(refusal) => return Err(to_status(refusal)),
            }
        }
        Err(to_status(Refusal::PasswordChanged))
    }
}

#[tonic::async_trait]
impl<L: LibraryBackend> AuthService for AuthHandler<L> {
    async fn register(&self, request: Request<RegisterRequest>) -> Result<Response<RegisterResponse>, Status> {
        self.admit(request.metadata()).await?;
        let network = network_of(request.extensions());
        let mut call = MutatingCall::of_anybody(request)?;
        let (name, password) = request::register(std::mem::take(&mut call.message))?;
        self.0.fair_share.log_in(network)?;
        let password = self.0.passwords.hash(password).await?;
        let done = self.0.write(&call, Action::Register { name, password }).await?;
        Ok(Response::new(RegisterResponse { user: done.user()?, commit: done.commit }))
    }

    async fn login(&self, request: Request<LoginRequest>) -> Result<Response<LoginResponse>, Status> {
        let (deadline, network) = (Deadline::of(&request), network_of(request.extensions()));
        let (cookie_wanted, _, LoginRequest { user_id, password }) = request.into_parts();
        self.log_in(LogInAttempt { deadline, network, cookie_wanted, user_id, password, code: String::new() }).await
    }

    async fn logout(&self, request: Request<LogoutRequest>) -> Result<Response<LogoutResponse>, Status> {
        let cookie = session::cookie(request.metadata(), "");
        let call = MutatingCall::of_session(request)?;
        let view = self.0.library.view();
        let provider = call.session().and_then(|session| view.session_provider(session));
        let provider = provider.filter(|provider| provider.kind == ProviderKind::OpenIdConnect);
        let provider_log_out_path = provider.map(|provider| format!("/sign-in/out?provider={}", provider.name));
        let done = self.0.write(&call, Action::EndSession).await?;
        let provider_log_out_path = provider_log_out_path.unwrap_or_default();
        Ok(with_cookie(LogoutResponse { commit: done.commit, provider_log_out_path }, cookie))
    }

    /// Needs a session and the current password.
    async fn change_password(
        &self,
        request: Request<ChangePasswordRequest>,
    ) -> Result<Response<ChangePasswordResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let deadline = Deadline::of(&request);
        let network = network_of(request.extensions());
        let (password, new_password) = request::change_password(request.into_inner())?;
        let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        let viewer = view.viewer(session).map_err(to_status)?.user;
        let old = self.own_password(&view, &viewer.name, network, password).await?;
        let new = self.0.passwords.hash(new_password).await?;
        let (caller, action) = (Caller::Session(session), Action::ChangePassword { old, new });
        // The outcome is not recorded for retries: telling a retry from a new request would need a hash of the
        // passwords.
        let entry = carrel_domain::request::Request { caller, retry: None, action };
        let answer = self.0.library.write(entry, deadline.remaining()).await.map_err(refusal::write_error)?;
        let done = self.0.decided(answer).done().map_err(to_status)?;
        Ok(Response::new(ChangePasswordResponse { commit: done.commit }))
    }

    async fn list_sessions(
        &self,
        request: Request<ListSessionsRequest>,
    ) -> Result<Response<ListSessionsResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let (view, user) = self.0.read_as(session, request.into_inner().read).await?;
        let sessions = view.sessions(user).iter().map(|view| reply::session(view, session)).collect();
        Ok(Response::new(ListSessionsResponse { sessions }))
    }

    async fn revoke_session(
        &self,
        request: Request<RevokeSessionRequest>,
    ) -> Result<Response<RevokeSessionResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::revoke_session(&call.message)?).await?;
        Ok(Response::new(RevokeSessionResponse { commit: done.commit }))
    }

    async fn get_session(&self, request: Request<GetSessionRequest>) -> Result<Response<GetSessionResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let view = self.0.read(request.into_inner().read).await?;
        let viewer = view.viewer(session).map_err(to_status)?;
        Ok(Response::new(GetSessionResponse {
            user: Some(reply::user(&viewer.user)),
            expire_time: Some(to_timestamp(viewer.expires_at)),
            unread_count: reply::count(viewer.unread_count),
        }))
    }
}

/// Puts a notice into the inbox of the account's owner. The login does not wait for it, because the extra time would
/// reveal whether the account exists.
pub(in crate::grpc) async fn tell_owner<L: LibraryBackend>(library: Arc<L>, name: UserName) {
    let view = library.view();
    let Some(user) = view.credentials(&name).map(|credentials| credentials.user) else { return };
    tracing::info!(user = user.0, "{FREE} wrong passwords in a row: further logins to this account have to wait");
    let action = Action::ReportGuessing { user };
    // During a rolling upgrade the action is not allowed yet. The account is slowed down all the same.
    if view.allows(&action) {
        let entry = carrel_domain::request::Request { caller: Caller::Anonymous, retry: None, action };
        if let Err(error) = library.write(entry, NOTICE_LIMIT).await {
            tracing::info!(user = user.0, %error, "cannot notify the owner of the account of wrong passwords");
        }
    }
}

/// Replaces a hash that another system has made. In a rush of log-ins it stays, and a later log-in replaces it.
async fn renew_hash<L: LibraryBackend>(front: ServiceContext<L>, user: UserId, old: PasswordHash, password: String) {
    let Some(new) = front.passwords.hash_if_idle(password).await else { return };
    let action = Action::RehashPassword { user, old, new };
    if front.library.view().allows(&action) {
        let entry = carrel_domain::request::Request { caller: Caller::Anonymous, retry: None, action };
        if let Err(error) = front.library.write(entry, NOTICE_LIMIT).await {
            tracing::info!(user = user.0, %error, "cannot store the new hash of a password");
        }
    }
}

fn with_cookie<T>(answer: T, cookie: Option<MetadataValue<Ascii>>) -> Response<T> {
    let mut response = Response::new(answer);
    if let Some(cookie) = cookie {
        response.metadata_mut().insert("set-cookie", cookie);
    }
    response
}
