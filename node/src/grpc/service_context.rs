//! Shared by all services: access to the replicated state, the user behind a session, and the shutdown signal.

use std::sync::Arc;

use carrel_domain::change_effect::{ChangeEffect, ChangeSummary, EffectDigest};
use carrel_domain::explanation::Explanation;
use carrel_domain::id::{TokenDigest, UserId};
use carrel_domain::person_update::PeopleSummary;
use carrel_domain::public_access::PublicAccess;
use carrel_domain::query::WaitView;
use carrel_domain::refusal::Refusal;
use carrel_domain::reply::{Answer, ClosureSummary, ImportSummary, Reply, UserImportSummary};
use carrel_domain::request::{Action, Request, SeatChange};
use carrel_domain::state::State;
use carrel_domain::time::Interval;
use carrel_proto::v1;
use tokio_util::sync::CancellationToken;
use tonic::Status;

use crate::convert::refusal::to_status;
use crate::convert::token::ResumeToken;
use crate::convert::{refusal, reply, request};
use crate::directory::DirectoryClient;
use crate::grpc::call::{MutatingCall, Mutation};
use crate::grpc::explanation_limit;
use crate::grpc::rate_limit::RateLimiter;
use crate::grpc::scopes::SessionUses;
use crate::grpc::wrong_passwords::WrongPasswords;
use crate::passwords::Passwords;
use crate::secrets::SecretFiles;
use crate::sign_in::provider::Providers;
use carrel_projection::reading::{HistoryReadError, HistoryReader};
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::{Freshness, LibraryView};

#[derive(Debug)]
pub struct ServiceContext<L> {
    pub library: Arc<L>,
    pub passwords: Passwords,
    /// The flags of this node. [`ServiceContext::public_access`] returns the values in force.
    pub flags: PublicAccess,
    /// True if this node would send mail as the leader. All nodes have the same setting.
    pub sends_mail: bool,
    pub fair_share: RateLimiter,
    pub wrong_passwords: WrongPasswords,
    /// Identity providers at which people log in.
    pub providers: Providers,
    /// Reads older history and reports from Postgres. `None` if no database is configured.
    pub record: Option<HistoryReader>,
    /// Cancelled at shutdown. Streams then send a notice and end.
    pub draining: CancellationToken,
    /// Secrets that the settings name.
    pub secrets: SecretFiles,
    pub directories: DirectoryClient,
    pub uses: SessionUses,
}

impl<L> Clone for ServiceContext<L> {
    fn clone(&self) -> Self {
        Self {
            library: self.library.clone(),
            passwords: self.passwords.clone(),
            flags: self.flags.clone(),
            sends_mail: self.sends_mail,
            fair_share: self.fair_share.clone(),
            wrong_passwords: self.wrong_passwords.clone(),
            providers: self.providers.clone(),
            record: self.record.clone(),
            draining: self.draining.clone(),
            secrets: self.secrets.clone(),
            directories: self.directories.clone(),
            uses: self.uses.clone(),
        }
    }
}

impl<L: LibraryBackend> ServiceContext<L> {
    /// Returns who may register, and which sites may call this service.
    pub fn public_access(&self) -> PublicAccess {
        self.library.view().public_access(&self.flags)
    }

    pub async fn write<M: Mutation>(&self, call: &MutatingCall<M>, action: Action) -> Result<GrantedRequest, Status> {
        self.ask(call, action).await?.done().map_err(to_status)
    }

    /// Returns the decision with a refusal still inside, for callers that add an explanation to it.
    pub async fn ask<M: Mutation>(&self, call: &MutatingCall<M>, action: Action) -> Result<DecidedRequest, Status> {
        let request = call.asking_for(action);
        if call.message.validate_only() {
            return self.try_out(request).await;
        }
        Ok(self.decided(self.library.write(request, call.deadline.remaining()).await.map_err(refusal::write_error)?))
    }

    /// Makes a change of seats, or tries it out. The answer lists who loses or changes a seat. Until an upgrade is
    /// finished, it has only numbers, as in earlier releases.
    pub async fn change_seats<M: Mutation>(
        &self,
        call: &MutatingCall<M>,
        change: SeatChange,
        expected: Option<EffectDigest>,
    ) -> Result<GrantedRequest, Status> {
        let action = Action::ChangeSeats { change, expected };
        let is_allowed = self.library.view().allows(&action);
        let action = match action {
            Action::ChangeSeats { change, expected: None } if !is_allowed && change.is_known_to_all() => {
                change.known_to_all()
            }
            action => action,
        };
        self.write(call, action).await
    }

    pub fn decided(&self, answer: Answer) -> DecidedRequest {
        let commit = Some(reply::commit(&answer, self.library.lineage()));
        DecidedRequest { answer, commit }
    }

    /// Applies the request to a copy of the state that is discarded (dry run).
    async fn try_out(&self, request: Request) -> Result<DecidedRequest, Status> {
        let view = self.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        let answer = beside(move || view.validate(&request)).await?;
        Ok(DecidedRequest { answer, commit: None })
    }

    /// Returns a refusal with all other rules that also fail, and with alternatives, as far as this node can tell.
    /// Alternatives are searched for each time and are not reserved.
    pub async fn unmet<M: Mutation>(
        &self,
        call: &MutatingCall<M>,
        refused: RefusedRequest,
        interval: Option<Interval>,
        explain: impl FnOnce(&State, UserId) -> Result<Explanation, Refusal>,
    ) -> Status {
        let RefusedRequest { refusal, index } = refused;
        if refusal == Refusal::RequestIdReused {
            // The request id was used twice, so the refusal says nothing about this booking.
            return to_status(refusal);
        }
        let explanation = async {
            let token = call.session()?;
            let lineage = self.library.lineage();
            let view = self.library.read(Freshness::AtLeast { lineage, index }).await.ok()?;
            let user = view.session_user(token).ok()?;
            explanation_limit::explain(|| explain(&view, user))?.ok()
        };
        match explanation.await {
            Some(explanation) => refusal::unmet(refusal, interval, &explanation),
            // The session or a named object is the problem, or there is no time for an explanation.
            None => to_status(refusal),
        }
    }

    pub async fn read(&self, read: Option<v1::ReadOptions>) -> Result<LibraryView, Status> {
        self.library.read(request::freshness(read)?).await.map_err(refusal::read_error)
    }

    /// Returns a view and the caller's user id. The session is checked in the same view, because it may have been
    /// revoked just before.
    pub async fn read_as(
        &self,
        session: TokenDigest,
        read: Option<v1::ReadOptions>,
    ) -> Result<(LibraryView, UserId), Status> {
        let view = self.read(read).await?;
        let user = view.session_user(session).map_err(to_status)?;
        Ok((view, user))
    }

    /// Returns the reader for older history in Postgres.
    pub fn record(&self) -> Result<&HistoryReader, Status> {
        let nowhere = || HistoryReadError::Unreadable("this node knows of no Postgres".into());
        self.record.as_ref().ok_or_else(|| refusal::history_unavailable(&nowhere()))
    }

    /// Returns `view` if it includes the token's position, otherwise a newer one.
    pub async fn reach(&self, view: LibraryView, token: ResumeToken) -> Result<LibraryView, Status> {
        let ResumeToken { lineage, position } = token;
        if lineage == self.library.lineage() && position.index <= view.at().index {
            return Ok(view);
        }
        self.library.read(Freshness::AtLeast { lineage, index: position.index }).await.map_err(refusal::read_error)
    }
}

/// Runs work that takes milliseconds on a blocking thread, so that other calls do not wait for it.
pub async fn beside<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Status> {
    tokio::task::spawn_blocking(work).await.map_err(|_| refusal::out_of_order())
}

/// A request that was decided, either granted or refused.
#[derive(Debug)]
pub struct DecidedRequest {
    answer: Answer,
    /// `None` after a dry run.
    commit: Option<v1::CommitInfo>,
}

impl DecidedRequest {
    pub fn done(self) -> Result<GrantedRequest, Refusal> {
        let index = self.commit.as_ref().map(|_| self.answer.at.index);
        Ok(GrantedRequest { reply: self.answer.result?, commit: self.commit, index })
    }

    /// Like [`DecidedRequest::done`], but a refusal keeps the log index that an explanation needs.
    pub fn granted(self) -> Result<GrantedRequest, RefusedRequest> {
        let index = self.answer.at.index;
        self.done().map_err(|refusal| RefusedRequest { refusal, index })
    }
}

/// A request that the rules refused.
#[derive(Clone, Copy, Debug)]
pub struct RefusedRequest {
    pub refusal: Refusal,
    /// Log index of the entry that decided the request.
    pub index: u64,
}

/// A request that the rules granted.
#[derive(Debug)]
pub struct GrantedRequest {
    reply: Reply,
    /// `None` after a dry run.
    pub commit: Option<v1::CommitInfo>,
    /// Log index of the entry that decided the request. `None` after a dry run.
    pub index: Option<u64>,
}

/// Takes the expected kind of reply. Another kind can only be the recorded reply of a different request, which means
/// that the request id was used twice.
macro_rules! expected {
    ($reply:expr, $pattern:pat => $value:expr) => {
        match $reply {
            $pattern => Ok($value),
            Reply::Done
            | Reply::User(_)
            | Reply::Session { .. }
            | Reply::Catalog(_)
            | Reply::Claim(_)
            | Reply::Wait(_)
            | Reply::Message(_)
            | Reply::Unread { .. }
            | Reply::Claims(_)
            | Reply::Closure(_)
            | Reply::Users(_)
            | Reply::ClockRepaired(_)
            | Reply::SeatsChanged { .. }
            | Reply::People(_)
            | Reply::Settings { .. } => Err(refusal::to_status(Refusal::RequestIdReused)),
        }
    };
}

#[allow(unreachable_patterns, reason = "the kind that is expected is named once more among all kinds")]
impl GrantedRequest {
    pub fn user(&self) -> Result<Option<v1::User>, Status> {
        expected!(&self.reply, Reply::User(view) => Some(reply::user(view)))
    }

    pub fn reservation(&self) -> Result<Option<v1::Reservation>, Status> {
        expected!(&self.reply, Reply::Claim(view) => Some(reply::reservation(view)))
    }

    pub fn reservations(&self) -> Result<Vec<v1::Reservation>, Status> {
        expected!(&self.reply, Reply::Claims(views) => views.iter().flatten().map(reply::reservation).collect())
    }

    pub fn outcomes(&self) -> Result<Vec<v1::batch_create_reservations_response::Outcome>, Status> {
        expected!(&self.reply, Reply::Claims(views) => views.iter().map(reply::outcome).collect())
    }

    /// Returns the refusal of each refused booking in a batch, and `None` for each granted one.
    pub fn refusals(&self) -> Vec<Option<Refusal>> {
        match &self.reply {
            Reply::Claims(views) => views.iter().map(|view| view.as_ref().err().copied()).collect(),
            _ => Vec::new(),
        }
    }

    pub fn wait(&self) -> Result<&WaitView, Status> {
        expected!(&self.reply, Reply::Wait(view) => view)
    }

    pub fn entry(&self) -> Result<Option<v1::WaitlistEntry>, Status> {
        Ok(Some(reply::wait(self.wait()?, None)))
    }

    pub fn closure(&self) -> Result<(ClosureSummary, Option<&ChangeEffect>), Status> {
        match &self.reply {
            Reply::SeatsChanged { summary: ChangeSummary::Closure(summary), effect } => Ok((*summary, Some(effect))),
            reply => expected!(reply, Reply::Closure(summary) => (*summary, None)),
        }
    }

    pub fn message(&self) -> Result<v1::Message, Status> {
        expected!(&self.reply, Reply::Message(view) => reply::message(view))
    }

    pub fn unread_count(&self) -> Result<i32, Status> {
        expected!(&self.reply, Reply::Unread { count } => reply::count(*count))
    }

    pub fn import(&self) -> Result<(ImportSummary, Option<&ChangeEffect>), Status> {
        match &self.reply {
            Reply::SeatsChanged { summary: ChangeSummary::Import(summary), effect } => Ok((*summary, Some(effect))),
            reply => expected!(reply, Reply::Catalog(summary) => (*summary, None)),
        }
    }

    pub fn users(&self) -> Result<&UserImportSummary, Status> {
        expected!(&self.reply, Reply::Users(summary) => summary)
    }

    pub fn people(&self) -> Result<&PeopleSummary, Status> {
        expected!(&self.reply, Reply::People(summary) => summary)
    }

    pub fn settings_revision(&self) -> Result<u64, Status> {
        expected!(&self.reply, Reply::Settings { revision } => *revision)
    }

    pub fn login(self, session_token: String) -> Result<v1::LoginResponse, Status> {
        expected!(self.reply, Reply::Session { user, expires_at, unread_count } => v1::LoginResponse {
            user: Some(reply::user(&user)),
            session_token,
            expire_time: Some(crate::convert::time::to_timestamp(expires_at)),
            unread_count: reply::count(unread_count),
            commit: self.commit,
        })
    }
}
