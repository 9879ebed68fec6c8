//! The seat service: search, live maps, explanations, closures and presence codes.

use std::collections::BTreeSet;

use carrel_domain::query::SeatSearch;
use carrel_domain::refusal::Refusal;
use carrel_domain::request::{Action, SeatNeed, SeatPlace};
use carrel_domain::state::State;
use carrel_domain::text::{Slug, Title};
use carrel_proto::v1::seat_service_server::SeatService;
use carrel_proto::v1::{
    CloseSeatsRequest, CloseSeatsResponse, ExplainAvailabilityRequest, ExplainAvailabilityResponse,
    GetBookingTimesRequest, GetBookingTimesResponse, GetPresenceCodeRequest, GetPresenceCodeResponse, GetSeatRequest,
    GetSeatResponse, ReopenSeatsRequest, ReopenSeatsResponse, RotatePresenceKeyRequest, RotatePresenceKeyResponse,
    SearchSeatsRequest, SearchSeatsResponse, WatchSeatMapRequest,
};
use tonic::{Request, Response, Status};

use crate::convert::invalid::Invalid;
use crate::convert::refusal::{self, every_rule, no_codes_yet, out_of_order, to_status};
use crate::convert::seat_pages::{self, SeatPages};
use crate::convert::time::to_timestamp;
use crate::convert::token::{ListKey, page_cursor, page_token};
use crate::convert::{names, presence_code, reply, request};
use crate::grpc::call::MutatingCall;
use crate::grpc::seat_map::{SeatMapStream, SeatMapWatcher, SeatMaps};
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session;
use crate::grpc::watch::StreamTimeouts;
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::Freshness;

/// Number of known amenities that an error lists beside an unknown one.
const KNOWN_AMENITIES_MAX: usize = 20;
/// Seats on a page without their descriptions: half a megabyte.
const BRIEF_SEATS_MAX: usize = 10_000;

#[derive(Debug)]
pub struct SeatHandler<L> {
    pub front: ServiceContext<L>,
    pub pages: SeatPages,
    pub maps: SeatMaps,
    pub patience: StreamTimeouts,
}

#[tonic::async_trait]
impl<L: LibraryBackend> SeatService for SeatHandler<L> {
    async fn search_seats(
        &self,
        request: Request<SearchSeatsRequest>,
    ) -> Result<Response<SearchSeatsResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let mut message = request.into_inner();
        let wish = request::search_seats(&message)?;
        let limit = match (message.brief, message.page_size) {
            (true, 0) => BRIEF_SEATS_MAX,
            (_, wish) => request::page_size(wish)?,
        };
        let (token, read) = (std::mem::take(&mut message.page_token), message.read.take());
        message.page_size = 0;
        let (view, _) = self.front.read_as(session, read).await?;
        // An import may move the seat after which the next page begins, so the token is valid for one revision only.
        let list = ListKey::new(&message, "seats", view.catalog().revision);
        let after = page_cursor(list, &token)?;
        let request::SeatQuery { branch, area, amenities, interval } = wish;
        let (accessible, available_only) = (message.accessible, message.available_only);
        let search = SeatSearch { branch, area, amenities, accessible, interval, available_only, after, limit };
        let page = view.search_seats(&search).map_err(to_status)?;
        if page.items.is_empty() && after.is_none() {
            unknown_amenity(&view, &search.branch, &search.amenities).map_or(Ok(()), Err)?;
        }
        let last = page.items.last().filter(|_| page.more);
        let next_page_token = last.map(|seat| page_token(list, &seat.id)).unwrap_or_default();
        let encoded_seats = if message.brief {
            seat_pages::encode_brief(&view, &page.items)
        } else {
            self.pages.encode(&view, &page.items)
        };
        Ok(Response::new(SearchSeatsResponse { encoded_seats, next_page_token }))
    }

    async fn get_seat(&self, request: Request<GetSeatRequest>) -> Result<Response<GetSeatResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let GetSeatRequest { name, read } = request.into_inner();
        let name = names::parse_seat("name", &name)?;
        let (view, _) = self.front.read_as(session, read).await?;
        let timetable = view.seat_timetable(&name).map_err(to_status)?;
        Ok(Response::new(reply::timetable(&timetable)))
    }

    async fn get_booking_times(
        &self,
        request: Request<GetBookingTimesRequest>,
    ) -> Result<Response<GetBookingTimesResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let mut message = request.into_inner();
        let ((branch, area), date) = request::get_booking_times(&message)?;
        let (view, user) = self.front.read_as(session, message.read.take()).await?;
        let catalog = view.catalog();
        catalog.find_branch(branch.as_str()).ok_or_else(|| to_status(Refusal::BranchNotFound))?;
        let area = catalog.find_area(branch.as_str(), area.as_str()).ok_or_else(|| to_status(Refusal::AreaNotFound))?;
        let times = view.booking_times(user, area, date).map_err(to_status)?;
        Ok(Response::new(reply::booking_times(&times)))
    }

    type WatchSeatMapStream = SeatMapStream;

    async fn watch_seat_map(&self, request: Request<WatchSeatMapRequest>) -> Result<Response<SeatMapStream>, Status> {
        let session = session::named_by(request.metadata())?;
        let message = request.into_inner();
        let (branch, area) = request::watch_seat_map(&message)?;
        let after = request::after(&message.after)?;
        // A linearizable read, so that a session which has just begun on another node is known here.
        let mut view = self.front.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        if let Some(token) = after {
            view = self.front.reach(view, token).await?;
        }
        view.session_user(session).map_err(to_status)?;
        if let Some(area) = &area {
            view.catalog().find_area(branch.as_str(), area.as_str()).ok_or_else(|| to_status(Refusal::AreaNotFound))?;
        }
        let area = area.map(|area| names::area(&branch, &area));
        let (front, maps, patience) = (self.front.clone(), self.maps.clone(), self.patience);
        let after = after.map(|token| token.position.index);
        let watch = SeatMapWatcher { front, maps, patience, session, branch, area, after };
        Ok(Response::new(watch.begin(&view)?))
    }

    async fn explain_availability(
        &self,
        request: Request<ExplainAvailabilityRequest>,
    ) -> Result<Response<ExplainAvailabilityResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let mut message = request.into_inner();
        let wish = request::explain_availability(&message)?;
        let (view, user) = self.front.read_as(session, message.read.take()).await?;
        let explanation = view.explain(user, &wish).map_err(|refusal| {
            unknown_amenity_of(&view, refusal, &wish.need).map_or_else(|| to_status(refusal), Status::from)
        })?;
        Ok(Response::new(ExplainAvailabilityResponse {
            rules: every_rule(&explanation),
            alternatives: explanation.alternatives.iter().map(reply::alternative).collect(),
        }))
    }

    async fn close_seats(&self, request: Request<CloseSeatsRequest>) -> Result<Response<CloseSeatsResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let (change, expected) = request::close_seats(&call.message)?;
        let done = self.front.change_seats(&call, change, expected).await?;
        Ok(Response::new(reply::closed(&self.front.library.view(), done.closure()?, done.commit.clone())))
    }

    async fn reopen_seats(
        &self,
        request: Request<ReopenSeatsRequest>,
    ) -> Result<Response<ReopenSeatsResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let (change, expected) = request::reopen_seats(&call.message)?;
        let done = self.front.change_seats(&call, change, expected).await?;
        Ok(Response::new(reply::reopened(&self.front.library.view(), done.closure()?, done.commit.clone())))
    }

    async fn get_presence_code(
        &self,
        request: Request<GetPresenceCodeRequest>,
    ) -> Result<Response<GetPresenceCodeResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let GetPresenceCodeRequest { seat, read } = request.into_inner();
        let seat = names::parse_seat("seat", &seat)?;
        let (view, user) = self.front.read_as(session, read).await?;
        let code = view.shown_code(user, &seat).map_err(to_status)?.ok_or_else(no_codes_yet)?;
        Ok(Response::new(GetPresenceCodeResponse {
            code: presence_code::shown(&code.secret, code.seat, code.shown_at),
            expire_time: Some(to_timestamp(code.until)),
        }))
    }

    async fn rotate_presence_key(
        &self,
        request: Request<RotatePresenceKeyRequest>,
    ) -> Result<Response<RotatePresenceKeyResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let secret = presence_code::draw_secret().map_err(|_| out_of_order())?;
        let done = self.front.write(&call, Action::SetPresenceKey { secret }).await?;
        Ok(Response::new(RotatePresenceKeyResponse { commit: done.commit }))
    }
}

/// Returns an error that names the unknown amenity, if this is why no seat was found.
pub(in crate::grpc) fn unknown_amenity_of(
    view: &State,
    refusal: Refusal,
    need: &SeatNeed<SeatPlace<Slug>>,
) -> Option<Invalid> {
    let is_none_found = refusal == Refusal::SeatNotFound;
    is_none_found.then(|| unknown_amenity(view, need.place.branch(), &need.amenities)).flatten()
}

/// Returns an error if no seat of the branch has one of the wanted amenities. It is only called when a search found
/// nothing.
fn unknown_amenity(view: &State, branch: &Slug, wanted: &[Title]) -> Option<Invalid> {
    let catalog = view.catalog();
    let branch_id = catalog.find_branch(branch.as_str())?;
    let areas = || catalog.branch(branch_id).areas();
    let seats = || areas().flat_map(|area| &catalog.area(area).seats).map(|&seat| catalog.seat(seat));
    // This search stops at the first match. That matters in a rush, when many searches find nothing and most amenities
    // exist.
    let unknown = wanted.iter().find(|amenity| !seats().any(|seat| seat.amenities.contains(amenity)))?;
    let known: BTreeSet<&Title> = seats().flat_map(|seat| &seat.amenities).collect();
    let shown: Vec<&Title> = known.into_iter().take(KNOWN_AMENITIES_MAX).collect();
    Some(request::unknown_amenity(unknown, branch, &shown))
}
