//! The token service, for admins: creates, lists and revokes tokens for programs.

use carrel_domain::api_token::{ApiToken, NewApiToken, TokenScope};
use carrel_domain::request::{Action, Caller};
use carrel_domain::text::Title;
use carrel_proto::v1;
use carrel_proto::v1::token_service_server::TokenService;
use tonic::{Request, Response, Status};

use crate::convert::invalid::{Fields, Invalid};
use crate::convert::names;
use crate::convert::refusal::{self, to_status};
use crate::convert::settings::optional_role;
use crate::convert::time::{from_timestamp, to_timestamp};
use crate::grpc::bounds::Deadline;
use crate::grpc::call::MutatingCall;
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session::{self, SessionToken};
use carrel_replication::library::LibraryBackend;

#[derive(Debug)]
pub struct TokenHandler<L>(pub ServiceContext<L>);

#[tonic::async_trait]
impl<L: LibraryBackend> TokenService for TokenHandler<L> {
    /// The outcome is not recorded for retries, because the answer contains a secret. If the answer is lost, the token
    /// is in the list all the same.
    async fn create_token(
        &self,
        request: Request<v1::CreateTokenRequest>,
    ) -> Result<Response<v1::CreateTokenResponse>, Status> {
        let caller = Caller::Session(session::named_by(request.metadata())?);
        let deadline = Deadline::of(&request);
        let token = SessionToken::draw()?;
        let new = Box::new(read_new(&request.into_inner(), &token)?);
        let name = names::api_token(new.token);
        let entry = carrel_domain::request::Request { caller, retry: None, action: Action::CreateApiToken { new } };
        let answer = self.0.library.write(entry, deadline.remaining()).await.map_err(refusal::write_error)?;
        let commit = self.0.decided(answer).done().map_err(to_status)?.commit;
        Ok(Response::new(v1::CreateTokenResponse { name, token: token.to_api_text(), commit }))
    }

    async fn list_tokens(
        &self,
        request: Request<v1::ListTokensRequest>,
    ) -> Result<Response<v1::ListTokensResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let (view, user) = self.0.read_as(session, request.into_inner().read).await?;
        let told = |(token, kept): (_, &ApiToken)| v1::Token {
            name: names::api_token(token),
            user: names::user_or_nobody(view.user_name(kept.account)),
            title: kept.title.to_string(),
            scopes: TokenScope::ALL
                .into_iter()
                .filter(|scope| kept.may(*scope))
                .map(|scope| wire(scope).into())
                .collect(),
            creator: view.user_name(kept.created_by).map(names::user).unwrap_or_default(),
            create_time: Some(to_timestamp(kept.created_at)),
            expire_time: Some(to_timestamp(kept.expires_at)),
            last_use_time: kept.last_used.map(to_timestamp),
        };
        let tokens = view.api_tokens_for(user).map_err(to_status)?.map(told).collect();
        Ok(Response::new(v1::ListTokensResponse { tokens }))
    }

    async fn revoke_token(
        &self,
        request: Request<v1::RevokeTokenRequest>,
    ) -> Result<Response<v1::RevokeTokenResponse>, Status> {
        let token = names::parse_api_token("name", &request.get_ref().name)?;
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, Action::RevokeApiToken { token }).await?;
        Ok(Response::new(v1::RevokeTokenResponse { commit: done.commit }))
    }
}

fn read_new(request: &v1::CreateTokenRequest, token: &SessionToken) -> Result<NewApiToken, Invalid> {
    let v1::CreateTokenRequest { user_id, role, branches, title, scopes, expire_time } = request;
    let mut fields = Fields::default();
    let account = fields.take(names::user_id("user_id", user_id));
    let role = fields.take(optional_role("", *role, branches));
    let title = fields.take(Title::new(title).map_err(|problem| Invalid::field("title", problem)));
    let scopes = fields.take(scopes.iter().map(|scope| read_scope(*scope)).collect::<Result<Vec<_>, _>>());
    let end = expire_time.ok_or("it is missing: every token has an end").and_then(from_timestamp);
    let expires_at = fields.take(end.map_err(|problem| Invalid::field("expire_time", problem)));
    match (account, role, title, scopes, expires_at) {
        (Some(account), Some(role), Some(title), Some(scopes), Some(expires_at)) => {
            Ok(NewApiToken { account, role, title, scopes, expires_at, token: token.api_digest() })
        }
        _ => Err(fields.into_invalid()),
    }
}

fn read_scope(scope: i32) -> Result<TokenScope, Invalid> {
    let known = TokenScope::ALL.into_iter().find(|known| i32::from(wire(*known)) == scope);
    known.ok_or_else(|| Invalid::field("scopes", "a scope is one of READ, BOOK, STAFF and ADMIN"))
}

const fn wire(scope: TokenScope) -> v1::Scope {
    match scope {
        TokenScope::Read => v1::Scope::Read,
        TokenScope::Book => v1::Scope::Book,
        TokenScope::Staff => v1::Scope::Staff,
        TokenScope::Admin => v1::Scope::Admin,
    }
}
