//! Calendar feeds: creates and revokes their addresses, and serves the iCalendar files.

use std::sync::Arc;

use axum::extract::Path;
use axum::response::{IntoResponse, Response as HttpResponse};
use carrel_domain::request::{Action, Caller};
use carrel_proto::v1::calendar_service_server::CalendarService;
use carrel_proto::v1::{
    CreateCalendarFeedRequest, CreateCalendarFeedResponse, RevokeCalendarFeedRequest, RevokeCalendarFeedResponse,
};
use http::header::{CACHE_CONTROL, CONTENT_TYPE, ETAG, IF_NONE_MATCH, RETRY_AFTER};
use http::{HeaderMap, StatusCode};
use sha2::{Digest, Sha256};
use tonic::{Request, Response, Status};

use crate::convert::refusal::{self, to_status};
use crate::grpc::bounds::Deadline;
use crate::grpc::call::MutatingCall;
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session::{self, SessionToken};
use crate::{ical, page};
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::Freshness;

/// Path of the feeds on every node.
pub const PATH: &str = "/calendars/{file}";

#[derive(Debug)]
pub struct CalendarHandler<L>(pub ServiceContext<L>);

#[tonic::async_trait]
impl<L: LibraryBackend> CalendarService for CalendarHandler<L> {
    async fn create_calendar_feed(
        &self,
        request: Request<CreateCalendarFeedRequest>,
    ) -> Result<Response<CreateCalendarFeedResponse>, Status> {
        let caller = Caller::Session(session::named_by(request.metadata())?);
        let token = SessionToken::draw()?;
        let action = Action::SetCalendarFeed { token: Some(token.digest()) };
        // The outcome is not recorded for retries, as with a login. A lost answer only leaves an unused address behind.
        let entry = carrel_domain::request::Request { caller, retry: None, action };
        let answer =
            self.0.library.write(entry, Deadline::of(&request).remaining()).await.map_err(refusal::write_error)?;
        let done = self.0.decided(answer).done().map_err(to_status)?;
        let path = format!("/calendars/{}.ics", token.to_text());
        Ok(Response::new(CreateCalendarFeedResponse { path, commit: done.commit }))
    }

    async fn revoke_calendar_feed(
        &self,
        request: Request<RevokeCalendarFeedRequest>,
    ) -> Result<Response<RevokeCalendarFeedResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, Action::SetCalendarFeed { token: None }).await?;
        Ok(Response::new(RevokeCalendarFeedResponse { commit: done.commit }))
    }
}

/// Serves the file behind an address. Revoked and unknown addresses get the same answer.
pub async fn file<L: LibraryBackend>(library: Arc<L>, Path(file): Path<String>, headers: HeaderMap) -> HttpResponse {
    let Some(token) = file.strip_suffix(".ics").and_then(SessionToken::parse) else { return page::not_found() };
    // A linearizable read, so that a feed which was revoked on another node is refused here, too.
    let Ok(view) = library.read(Freshness::Linearizable).await else {
        return (StatusCode::SERVICE_UNAVAILABLE, [(RETRY_AFTER, "5")]).into_response();
    };
    let Some(text) = view.calendar_of(token.digest()).and_then(|user| ical::calendar(&view, user)) else {
        return page::not_found();
    };
    let digest = Sha256::digest(&text);
    let tag = digest.iter().take(16).fold(String::from("\""), |tag, byte| format!("{tag}{byte:02x}")) + "\"";
    let is_known = headers.get(IF_NONE_MATCH).is_some_and(|known| known.as_bytes() == tag.as_bytes());
    let about = [(ETAG, tag), (CACHE_CONTROL, "private, no-cache".to_owned())];
    if is_known {
        return (StatusCode::NOT_MODIFIED, about).into_response();
    }
    (about, [(CONTENT_TYPE, "text/calendar; charset=utf-8")], text).into_response()
}
