//! The user service: accounts, roles, suspensions, strikes and the export of a user's data.

use std::path::Path;

use carrel_domain::account::Role;
use carrel_domain::id::{TokenDigest, UserId};
use carrel_domain::profile::Source;
use carrel_domain::query::UserView;
use carrel_domain::request::{Action, Caller};
use carrel_domain::state::State;
use carrel_proto::v1;
use carrel_proto::v1::user_service_server::UserService;
use carrel_proto::v1::{
    DeleteUserRequest, DeleteUserResponse, ExportMyDataRequest, ExportMyDataResponse, GetUserRequest, GetUserResponse,
    ImportUsersRequest, ImportUsersResponse, ListStrikesRequest, ListStrikesResponse, ListUsersRequest,
    ListUsersResponse, ReadUserFileRequest, ReadUserFileResponse, SetAccessibilityRequest, SetAccessibilityResponse,
    SetUserRoleRequest, SetUserRoleResponse, SuspendUserRequest, SuspendUserResponse, SyncUsersRequest,
    SyncUsersResponse, UnsuspendUserRequest, UnsuspendUserResponse, UpdateUsersRequest, UpdateUsersResponse,
    WaiveStrikeRequest, WaiveStrikeResponse,
};
use tonic::{Request, Response, Status};

use crate::convert::invalid::Invalid;
use crate::convert::refusal::{self, history_unavailable, to_status};
use crate::convert::token::{ListKey, page_cursor, page_token};
use crate::convert::{names, people, reply, request};
use crate::grpc::auth::AuthHandler;
use crate::grpc::bounds::Deadline;
use crate::grpc::call::MutatingCall;
use crate::grpc::files::{self, FileFaults};
use crate::grpc::rate_limit::network_of;
use crate::grpc::service_context::{ServiceContext, beside};
use crate::grpc::session;
use crate::people_file::{self, PeopleList};
use crate::user_import::{self, UserList};
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::Freshness;

/// Archived reservations in one export: ten a day for a quarter of a century.
const HISTORY_MAX: usize = 100_000;
/// People whom one entry of a sync changes. An entry of this size is applied within milliseconds.
const SYNC_CHUNK: usize = 500;
/// Age of a session, in minutes, up to which it proves that its owner is there.
const FRESH_MINUTES: u32 = 10;

#[derive(Debug)]
pub struct UserHandler<L>(pub ServiceContext<L>);

/// Returns whether a person has signed in a moment ago. It takes the place of a password for those who have none here.
fn has_just_begun(view: &State, user: UserId, session: TokenDigest) -> bool {
    let own = view.sessions(user).into_iter().find(|own| own.session == session);
    own.is_some_and(|own| view.at().time < own.created_at.plus_minutes(FRESH_MINUTES))
}

#[tonic::async_trait]
impl<L: LibraryBackend> UserService for UserHandler<L> {
    async fn list_users(&self, request: Request<ListUsersRequest>) -> Result<Response<ListUsersResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let ListUsersRequest { filter, page_size, page_token: token, read } = request.into_inner();
        let (glob, limit) = (request::users_glob(&filter)?, request::page_size(page_size)?);
        let list = ListKey::new(&filter, "users", 0);
        let after = page_cursor(list, &token)?;
        let view = self.0.read(read).await?;
        let viewer = view.viewer(session).map_err(to_status)?.user;
        let page = view.users_for(viewer.id, &glob, after.as_ref(), limit);
        let last = page.items.last().filter(|_| page.more);
        let next_page_token = last.map(|user| page_token(list, &user.name)).unwrap_or_default();
        // Only librarians and admins see whether a user needs an accessible seat.
        let sees_to_it = matches!(viewer.role, Role::Librarian(_) | Role::Admin);
        let told = |user: &UserView| v1::User {
            needs_accessible: sees_to_it.then(|| view.needs_accessible(user.id)),
            display_name: people::display_name(&view, user.id),
            ..reply::user_to(&viewer, user)
        };
        Ok(Response::new(ListUsersResponse { users: page.items.iter().map(told).collect(), next_page_token }))
    }

    async fn delete_user(&self, request: Request<DeleteUserRequest>) -> Result<Response<DeleteUserResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let is_page = session::is_in_cookie(request.metadata());
        let network = network_of(request.extensions());
        let mut call = MutatingCall::of_session(request)?;
        let password = std::mem::take(&mut call.message.password);
        let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        // The session of a repeated request ended with the account. Its answer is recorded.
        if let Ok(viewer) = view.viewer(session) {
            let is_own = view.find_user(&names::parse_user("name", &call.message.name)?) == Some(viewer.user.id);
            // A person who finds an open page could otherwise delete the account.
            if is_page && is_own && password.is_empty() {
                let has_password = view.credentials(&viewer.user.name).is_some();
                if has_password {
                    return Err(Invalid::field("password", "it is missing: type it to delete your account").into());
                }
                if !has_just_begun(&view, viewer.user.id, session) {
                    return Err(Invalid::field("password", "sign in again, and delete your account then").into());
                }
            }
            if !password.is_empty() {
                AuthHandler(self.0.clone()).own_password(&view, &viewer.user.name, network, password).await?;
            }
        }
        let done = self.0.write(&call, request::delete_user(&call.message)?).await?;
        Ok(Response::new(DeleteUserResponse { commit: done.commit }))
    }

    async fn set_user_role(
        &self,
        request: Request<SetUserRoleRequest>,
    ) -> Result<Response<SetUserRoleResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::set_user_role(&call.message)?).await?;
        Ok(Response::new(SetUserRoleResponse { user: done.user()?, commit: done.commit }))
    }

    async fn suspend_user(
        &self,
        request: Request<SuspendUserRequest>,
    ) -> Result<Response<SuspendUserResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::suspend_user(&call.message)?).await?;
        Ok(Response::new(SuspendUserResponse { user: done.user()?, commit: done.commit }))
    }

    async fn unsuspend_user(
        &self,
        request: Request<UnsuspendUserRequest>,
    ) -> Result<Response<UnsuspendUserResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::unsuspend_user(&call.message)?).await?;
        Ok(Response::new(UnsuspendUserResponse { user: done.user()?, commit: done.commit }))
    }

    async fn list_strikes(
        &self,
        request: Request<ListStrikesRequest>,
    ) -> Result<Response<ListStrikesResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let mut message = request.into_inner();
        let name = request::list_strikes(&message)?;
        let view = self.0.read(message.read.take()).await?;
        let viewer = view.viewer(session).map_err(to_status)?.user;
        let strikes = view.strikes(viewer.id, name.as_ref().unwrap_or(&viewer.name)).map_err(to_status)?;
        Ok(Response::new(ListStrikesResponse { strikes: strikes.iter().map(reply::strike).collect() }))
    }

    async fn waive_strike(
        &self,
        request: Request<WaiveStrikeRequest>,
    ) -> Result<Response<WaiveStrikeResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::waive_strike(&call.message)?).await?;
        Ok(Response::new(WaiveStrikeResponse { user: done.user()?, commit: done.commit }))
    }

    async fn set_accessibility(
        &self,
        request: Request<SetAccessibilityRequest>,
    ) -> Result<Response<SetAccessibilityResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::set_accessibility(&call.message)?).await?;
        Ok(Response::new(SetAccessibilityResponse { user: done.user()?, commit: done.commit }))
    }

    async fn import_users(
        &self,
        request: Request<ImportUsersRequest>,
    ) -> Result<Response<ImportUsersResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::import_users(&call.message)?).await?;
        Ok(Response::new(reply::import_users(done.users()?, &call.message.users, done.commit.clone())))
    }

    async fn read_user_file(
        &self,
        request: Request<ReadUserFileRequest>,
    ) -> Result<Response<ReadUserFileResponse>, Status> {
        let (metadata, _, ReadUserFileRequest { file_name, content }) = request.into_parts();
        let view = files::library_for(&self.0, &metadata, &file_name).await?;
        let read = files::read(move || {
            let branches: Vec<v1::BranchSummary> = view.branches().iter().map(reply::branch).collect();
            user_import::read_bytes(Path::new(&file_name), content, &branches)
        });
        let answer = match read.await? {
            Ok(UserList { users, unread }) => ReadUserFileResponse { users, unread, ..Default::default() },
            Err(FileFaults { first, count }) => {
                ReadUserFileResponse { faults: first, fault_count: count, ..Default::default() }
            }
        };
        Ok(Response::new(answer))
    }

    async fn get_user(&self, request: Request<GetUserRequest>) -> Result<Response<GetUserResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let GetUserRequest { name, read } = request.into_inner();
        let name = if name.is_empty() { None } else { Some(names::parse_user("name", &name)?) };
        let (view, viewer) = self.0.read_as(session, read).await?;
        let person = view.person(viewer, name.as_ref()).map_err(to_status)?;
        let (user, profile) = (Some(people::user(&person)), Some(people::profile(&person.profile)));
        Ok(Response::new(GetUserResponse { user, profile }))
    }

    async fn update_users(
        &self,
        request: Request<UpdateUsersRequest>,
    ) -> Result<Response<UpdateUsersResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, people::update_users(&call.message)?).await?;
        Ok(Response::new(people::updated(done.people()?, done.commit.clone())))
    }

    async fn sync_users(&self, request: Request<SyncUsersRequest>) -> Result<Response<SyncUsersResponse>, Status> {
        let deadline = Deadline::of(&request);
        let (metadata, _, message) = request.into_parts();
        let caller = Caller::Session(session::named_by(&metadata)?);
        let SyncUsersRequest { file_name, content, max_ended_percent, validate_only } = message;
        files::library_for(&self.0, &metadata, &file_name).await?;
        let PeopleList { updates, unread } =
            match files::read(move || people_file::read_bytes(Path::new(&file_name), content)).await? {
                Ok(list) => list,
                Err(FileFaults { first, count }) => {
                    let answer = SyncUsersResponse { faults: first, fault_count: count, ..Default::default() };
                    return Ok(Response::new(answer));
                }
            };
        let directory = updates.iter().map(|update| people::update("", update)).collect::<Result<Vec<_>, _>>()?;
        let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        let plan = beside(move || view.plan_sync(caller, directory)).await?.map_err(to_status)?;
        let mut answer = people::synced(&plan, unread);
        if validate_only {
            return Ok(Response::new(answer));
        }
        people::check_ended_share(&plan, max_ended_percent)?;
        for people in plan.updates.chunks(SYNC_CHUNK) {
            let action = Action::UpdatePeople { source: Source::Sync, creates: true, people: people.to_vec() };
            let entry = carrel_domain::request::Request { caller, retry: None, action };
            let written = self.0.library.write(entry, deadline.remaining()).await.map_err(refusal::write_error)?;
            answer.commit = self.0.decided(written).done().map_err(to_status)?.commit;
        }
        Ok(Response::new(answer))
    }

    async fn merge_users(
        &self,
        request: Request<v1::MergeUsersRequest>,
    ) -> Result<Response<v1::MergeUsersResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.ask(&call, people::merge_users(&call.message)?).await?.done().map_err(people::not_merged)?;
        let target = names::parse_user("target", &call.message.target)?;
        let display_name = people::name_to_show(&self.0.library.view(), Some(&target));
        let user = done.user()?.map(|user| v1::User { display_name, ..user });
        Ok(Response::new(v1::MergeUsersResponse { user, commit: done.commit }))
    }

    async fn export_my_data(
        &self,
        request: Request<ExportMyDataRequest>,
    ) -> Result<Response<ExportMyDataResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let (view, user) = self.0.read_as(session, request.into_inner().read).await?;
        let mut export = view.export(user).map_err(to_status)?;
        if let Some(older) = view.newest_let_go(user) {
            let found = self.0.record()?.claims_of(user, older, None, HISTORY_MAX).await;
            let found = found.map_err(|trouble| history_unavailable(&trouble))?;
            // After a merge, claims in the state may be older than archived ones.
            let older = found
                .iter()
                .rev()
                .filter(|claim| view.is_let_go(claim.id))
                .filter_map(|claim| view.reservation_of_history(user, Some(claim)).ok());
            export.claims.splice(0..0, older);
        }
        Ok(Response::new(reply::export(&export, self.0.library.lineage())))
    }
}
