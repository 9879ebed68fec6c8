//! SCIM 2.0 (RFC 7643 and 7644): an identity provider creates, changes and ends accounts and groups.
//!
//! Each write reads the resource as JSON, changes it, and sends only the differences to the rules. So two requests for
//! different attributes do not undo each other. Attributes that Carrel does not need are accepted and not stored.

mod discovery;
mod error;
mod filter;
mod groups;
mod listing;
mod patch;
mod users;

use std::time::Duration;

use axum::Router;
use axum::extract::Request;
use axum::response::{IntoResponse, Response};
use axum::routing::any;
use carrel_domain::id::UserId;
use carrel_domain::provisioning::Roster;
use carrel_domain::reply::Reply;
use carrel_domain::request::{Action, Caller};
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::LibraryView;
use http::header::{CACHE_CONTROL, CONTENT_TYPE, LOCATION};
use http::{Method, StatusCode};
use serde_json::{Value as Json, json};
use tonic::Status;

use self::error::ScimError;
use self::listing::ScimQuery;
use crate::convert::refusal;
use crate::grpc::rate_limit::admit;
use crate::grpc::scopes::within_scope;
use crate::grpc::service_context::{ServiceContext, beside};
use crate::grpc::session;

const PREFIX: &str = "/scim/v2";
/// Largest request: a group with 100,000 members.
const BODY_BYTES_MAX: usize = 8 << 20;
/// Longest time for receiving a body, and for each log entry.
const STEP_LIMIT: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ResourceKind {
    User,
    Group,
}

impl ResourceKind {
    const ALL: [Self; 2] = [Self::User, Self::Group];

    const fn name(self) -> &'static str {
        match self {
            Self::User => "User",
            Self::Group => "Group",
        }
    }

    fn schema(self) -> String {
        format!("urn:ietf:params:scim:schemas:core:2.0:{}", self.name())
    }
}

/// The library at one moment, as an admin reads it.
#[derive(Clone)]
struct ScimView {
    state: LibraryView,
    viewer: UserId,
}

impl ScimView {
    fn roster(&self) -> Result<Roster<'_>, ScimError> {
        Ok(self.state.roster(self.viewer)?)
    }

    /// Returns the address of a resource. It is only a path if the settings have no public address.
    fn location(&self, kind: ResourceKind, id: &str) -> String {
        let page = self.state.settings().page_address.as_ref().map_or("", |page| page.as_str());
        format!("{page}{PREFIX}/{}s/{id}", kind.name())
    }

    /// Returns a resource with these attributes and with those that all resources have.
    fn resource(&self, kind: ResourceKind, id: &str, mut attributes: Json) -> Json {
        attributes["schemas"] = json!([kind.schema()]);
        attributes["id"] = json!(id);
        attributes["meta"] = json!({ "resourceType": kind.name(), "location": self.location(kind, id) });
        attributes
    }

    fn find(&self, kind: ResourceKind, id: &str, query: &ScimQuery) -> Result<Json, ScimError> {
        match kind {
            ResourceKind::User => Ok(users::show(self, users::find(self, id)?)),
            ResourceKind::Group => groups::find(self, id, query.wants("members")),
        }
    }
}

/// A request of an admin's program, with its body.
struct ScimRequest {
    method: Method,
    path: String,
    query: String,
    body: bytes::Bytes,
}

/// The work that a request asks for.
enum ScimPlan {
    Answer(Json),
    /// Actions to write, and the resource to return afterwards.
    Write(Vec<Action>, Option<WrittenResource>),
}

enum WrittenResource {
    /// A person, by the login that they have afterwards.
    User(carrel_domain::text::UserName),
    Group(carrel_domain::text::Slug),
}

/// Returns all paths of SCIM. They pass the same limits as other calls, and need a token with the scope `admin`.
pub fn routes<L: LibraryBackend>(front: &ServiceContext<L>) -> Router {
    let front = front.clone();
    let checked = move |request: Request| async move {
        let answered = |request| async { answer(&front, request).await.into_response() };
        let response = admit(&front, request, |request| within_scope(&front, request, answered)).await;
        // The shared checks refuse in the words of gRPC.
        Status::from_header_map(response.headers()).map_or(response, |status| ScimError::from(status).into_response())
    };
    Router::new().route(&format!("{PREFIX}/{{*path}}"), any(checked))
}

async fn answer<L: LibraryBackend>(front: &ServiceContext<L>, request: Request) -> Result<Response, ScimError> {
    let (head, body) = request.into_parts();
    if !session::is_api_token(&head.headers) {
        return Err(ScimError::new(StatusCode::UNAUTHORIZED, "send the token of a program: see carrel token create"));
    }
    let token = session::named_in(&head.headers)?;
    let (state, viewer) = front.read_as(token, None).await?;
    let view = ScimView { state, viewer };
    view.roster()?;
    let body = tokio::time::timeout(STEP_LIMIT, axum::body::to_bytes(body, BODY_BYTES_MAX)).await;
    let body = body.map_err(|_| ScimError::new(StatusCode::REQUEST_TIMEOUT, "the body did not arrive within 30 s"))?;
    let body = body.map_err(|_| ScimError::new(StatusCode::PAYLOAD_TOO_LARGE, "the body may have 8 MiB at most"))?;
    let path = percent_encoding::percent_decode_str(&head.uri.path()[PREFIX.len()..]).decode_utf8_lossy().into_owned();
    let query = head.uri.query().unwrap_or_default().to_owned();
    let (shape, is_new) = (ScimQuery::of_address(&query)?, head.method == Method::POST);
    let request = ScimRequest { method: head.method, path, query, body };
    let (actions, written) = match beside(move || plan(&view, &request)).await?? {
        ScimPlan::Answer(answer) => return Ok(document(StatusCode::OK, &answer)),
        ScimPlan::Write(actions, written) => (actions, written),
    };
    for action in actions {
        write(front, Caller::Session(token), action).await?;
    }
    let Some(written) = written else { return Ok(StatusCode::NO_CONTENT.into_response()) };
    let view = ScimView { state: front.read(None).await?, viewer };
    beside(move || show_written(&view, &written, &shape, is_new)).await?
}

fn plan(view: &ScimView, request: &ScimRequest) -> Result<ScimPlan, ScimError> {
    let path = request.path.trim_matches('/');
    let (endpoint, id) = path.split_once('/').map_or((path, None), |(endpoint, id)| (endpoint, Some(id)));
    let (query, body) = (ScimQuery::of_address(&request.query)?, || patch::read_body(&request.body));
    let search = |kinds| listing::list(view, kinds, &ScimQuery::of_body(&body()?)?).map(ScimPlan::Answer);
    let Some(kind) = ResourceKind::ALL.into_iter().find(|kind| endpoint.strip_suffix('s') == Some(kind.name())) else {
        if path == ".search" && request.method == Method::POST {
            return search(ResourceKind::ALL.to_vec());
        }
        let found = discovery::answer(endpoint, id).ok_or_else(ScimError::not_found)?;
        return if request.method == Method::GET {
            Ok(ScimPlan::Answer(found))
        } else {
            Err(ScimError::other_method())
        };
    };
    let store = |id, wanted: Option<&Json>| match kind {
        ResourceKind::User => users::plan(view, id, wanted),
        ResourceKind::Group => groups::plan(view, id, wanted),
    };
    match (request.method.as_str(), id) {
        ("GET", None) => listing::list(view, vec![kind], &query).map(ScimPlan::Answer),
        ("POST", Some(".search")) => search(vec![kind]),
        ("GET", Some(id)) => Ok(ScimPlan::Answer(query.shaped(view.find(kind, id, &query)?))),
        ("POST", None) | ("PUT", Some(_)) => store(id, Some(&body()?)),
        ("DELETE", Some(_)) => store(id, None),
        ("PATCH", Some(id)) => {
            let wanted = patch::apply(kind, view.find(kind, id, &ScimQuery::default())?, &body()?)?;
            match store(Some(id), Some(&wanted))? {
                // A large group would be sent back for each new member.
                ScimPlan::Write(actions, Some(WrittenResource::Group(_))) if request.query.is_empty() => {
                    Ok(ScimPlan::Write(actions, None))
                }
                plan => Ok(plan),
            }
        }
        _ => Err(ScimError::other_method()),
    }
}

async fn write<L: LibraryBackend>(front: &ServiceContext<L>, caller: Caller, action: Action) -> Result<(), ScimError> {
    let request = carrel_domain::request::Request { caller, retry: None, action };
    match front.library.write(request, STEP_LIMIT).await.map_err(refusal::write_error)?.result? {
        Reply::People(summary) => summary.refused.first().map_or(Ok(()), |(_, refusal)| Err((*refusal).into())),
        _ => Ok(()),
    }
}

fn show_written(
    view: &ScimView,
    written: &WrittenResource,
    query: &ScimQuery,
    is_new: bool,
) -> Result<Response, ScimError> {
    let (kind, id) = match written {
        WrittenResource::User(name) => {
            let user = users::named(view, name)?.ok_or_else(ScimError::not_found)?;
            (ResourceKind::User, users::id_of(user))
        }
        WrittenResource::Group(name) => (ResourceKind::Group, name.to_string()),
    };
    let status = if is_new { StatusCode::CREATED } else { StatusCode::OK };
    let resource = query.shaped(view.find(kind, &id, query)?);
    Ok(([(LOCATION, view.location(kind, &id))], document(status, &resource)).into_response())
}

fn document(status: StatusCode, content: &Json) -> Response {
    (status, [(CONTENT_TYPE, "application/scim+json"), (CACHE_CONTROL, "no-store")], content.to_string())
        .into_response()
}
