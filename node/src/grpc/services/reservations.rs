//! The reservation service: booking, check-in, changes, cancellation and lists.

use carrel_domain::claim::{Claim, StateName};
use carrel_domain::id::{ClaimId, SeatId, UserId};
use carrel_domain::presence::Proof;
use carrel_domain::query::{ClaimView, Page};
use carrel_domain::refusal::Refusal;
use carrel_domain::request::{Action, BookingRequest, SeatName};
use carrel_domain::state::State;
use carrel_domain::time::{DAY_US, Interval};
use carrel_proto::v1::batch_create_reservations_response;
use carrel_proto::v1::reservation_service_server::ReservationService;
use carrel_proto::v1::{
    BatchCreateReservationsRequest, BatchCreateReservationsResponse, CancelReservationRequest,
    CancelReservationResponse, CheckInRequest, CheckInResponse, CheckOutRequest, CheckOutResponse,
    ConfirmReservationRequest, ConfirmReservationResponse, CreateGroupReservationRequest,
    CreateGroupReservationResponse, CreateReservationRequest, CreateReservationResponse, ExtendReservationRequest,
    ExtendReservationResponse, GetQuotaRequest, GetQuotaResponse, GetReservationRequest, GetReservationResponse,
    HoldSeatRequest, HoldSeatResponse, ListReservationsRequest, ListReservationsResponse, ListSeatReservationsRequest,
    ListSeatReservationsResponse, ReportEmptySeatRequest, ReportEmptySeatResponse, RescheduleReservationRequest,
    RescheduleReservationResponse, StepAwayRequest, StepAwayResponse, WalkInRequest, WalkInResponse,
};
use tonic::{Request, Response, Status};

use crate::convert::invalid::Invalid;
use crate::convert::refusal::{failing_rules, history_unavailable, to_status};
use crate::convert::request::ReservationChange;
use crate::convert::token::{ListKey, page_cursor, page_token};
use crate::convert::{names, presence_code, reply, request};
use crate::grpc::call::{MutatingCall, Mutation};
use crate::grpc::explanation_limit;
use crate::grpc::service_context::{GrantedRequest, ServiceContext};
use crate::grpc::{seats, session};
use carrel_projection::opening_hours::DATES_MAX;
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::Freshness;

#[derive(Debug)]
pub struct ReservationHandler<L>(pub ServiceContext<L>);

#[tonic::async_trait]
impl<L: LibraryBackend> ReservationService for ReservationHandler<L> {
    async fn create_reservation(
        &self,
        request: Request<CreateReservationRequest>,
    ) -> Result<Response<CreateReservationResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let wish = request::create_reservation(&call.message)?;
        let done = self.grant(&call, &wish, Action::Reserve { wish: wish.clone() }).await?;
        Ok(Response::new(CreateReservationResponse { reservation: done.reservation()?, commit: done.commit }))
    }

    async fn hold_seat(&self, request: Request<HoldSeatRequest>) -> Result<Response<HoldSeatResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let wish = request::hold_seat(&call.message)?;
        let done = self.grant(&call, &wish, Action::Hold { wish: wish.clone() }).await?;
        Ok(Response::new(HoldSeatResponse { reservation: done.reservation()?, commit: done.commit }))
    }

    async fn confirm_reservation(
        &self,
        request: Request<ConfirmReservationRequest>,
    ) -> Result<Response<ConfirmReservationResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::confirm_reservation(&call.message)?).await?;
        Ok(Response::new(ConfirmReservationResponse { reservation: done.reservation()?, commit: done.commit }))
    }

    async fn walk_in(&self, request: Request<WalkInRequest>) -> Result<Response<WalkInResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let walk_in = request::walk_in(&call.message)?;
        let seat = |view: &State, _| find_seat(view, &walk_in.seat);
        let proof = self.proof(&call, &call.message.presence_code, seat).await?;
        let decision = self.0.ask(&call, walk_in.proven_by(proof)).await?;
        let done = match decision.granted() {
            Ok(done) => done,
            Err(refused) => {
                let request::WalkIn { seat, end, person } = &walk_in;
                let why = |view: &State, user| view.explain_walk_in(user, seat, *end, person.as_ref());
                return Err(self.0.unmet(&call, refused, None, why).await);
            }
        };
        Ok(Response::new(WalkInResponse { reservation: done.reservation()?, commit: done.commit }))
    }

    async fn create_group_reservation(
        &self,
        request: Request<CreateGroupReservationRequest>,
    ) -> Result<Response<CreateGroupReservationResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let (seats, interval) = request::create_group_reservation(&call.message)?;
        let decision = self.0.ask(&call, Action::ReserveGroup { seats: seats.clone(), interval }).await?;
        let done = match decision.granted() {
            Ok(done) => done,
            Err(refused) => {
                let why = |view: &State, user| view.explain_group(user, &seats, interval);
                return Err(self.0.unmet(&call, refused, Some(interval), why).await);
            }
        };
        Ok(Response::new(CreateGroupReservationResponse { reservations: done.reservations()?, commit: done.commit }))
    }

    async fn batch_create_reservations(
        &self,
        request: Request<BatchCreateReservationsRequest>,
    ) -> Result<Response<BatchCreateReservationsResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let wishes = request::batch_create_reservations(&call.message)?;
        let done = self.0.write(&call, Action::ReserveMany { wishes: wishes.clone() }).await?;
        let mut outcomes = done.outcomes()?;
        self.explain_refused(&call, &wishes, &done, &mut outcomes).await;
        Ok(Response::new(BatchCreateReservationsResponse { outcomes, commit: done.commit }))
    }

    async fn get_reservation(
        &self,
        request: Request<GetReservationRequest>,
    ) -> Result<Response<GetReservationResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let GetReservationRequest { name, read } = request.into_inner();
        let id = names::parse_reservation("name", &name)?;
        let (view, user) = self.0.read_as(session, read).await?;
        let claim = if view.is_let_go(id) {
            let found = self.0.record()?.claim(id).await.map_err(|trouble| history_unavailable(&trouble))?;
            view.reservation_of_history(user, found.as_ref())
        } else {
            view.reservation(user, id)
        };
        let reservation = Some(reply::reservation(&claim.map_err(to_status)?));
        Ok(Response::new(GetReservationResponse { reservation }))
    }

    async fn list_reservations(
        &self,
        request: Request<ListReservationsRequest>,
    ) -> Result<Response<ListReservationsResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let mut message = request.into_inner();
        let (state, limit) = (request::state_filter(message.state)?, request::page_size(message.page_size)?);
        let (token, read) = (std::mem::take(&mut message.page_token), message.read.take());
        message.page_size = 0;
        let list = ListKey::new(&message, "reservations", 0);
        let before = page_cursor(list, &token)?;
        let (view, user) = self.0.read_as(session, read).await?;
        let matching = |claim: &Claim| {
            state.is_none_or(|state| claim.state.name() == state)
                && (!message.upcoming_only || claim.state.is_blocking())
        };
        let mut page = view.reservations(user, matching, before, limit);
        let wants_older = !message.upcoming_only && state.is_none_or(is_over);
        if let Some(older) = view.newest_let_go(user).filter(|_| wants_older) {
            let from = before.map_or(older, |before| older.min(ClaimId(before.0.saturating_sub(1))));
            match page.items.partition_point(|found| older < found.claim.id) {
                0 => page = interleaved(page, self.older(&view, user, from, state, limit).await?, limit),
                // Newer reservations are returned even if Postgres cannot be read.
                newer => {
                    page.items.truncate(newer);
                    page.more = true;
                }
            }
        }
        let last = page.items.last().filter(|_| page.more);
        let next_page_token = last.map(|view| page_token(list, &view.claim.id)).unwrap_or_default();
        let reservations = page.items.iter().map(|claim| reply::own_reservation(&view, claim)).collect();
        Ok(Response::new(ListReservationsResponse { reservations, next_page_token }))
    }

    async fn list_seat_reservations(
        &self,
        request: Request<ListSeatReservationsRequest>,
    ) -> Result<Response<ListSeatReservationsResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let mut message = request.into_inner();
        let (place, interval) = request::list_seat_reservations(&message)?;
        let (view, user) = self.0.read_as(session, message.read.take()).await?;
        let claims = view.claims_on(user, &place, interval).map_err(to_status)?;
        let reservations = claims.iter().map(|claim| reply::live_reservation(&view, claim)).collect();
        Ok(Response::new(ListSeatReservationsResponse { reservations }))
    }

    async fn get_quota(&self, request: Request<GetQuotaRequest>) -> Result<Response<GetQuotaResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let mut message = request.into_inner();
        let ((branch, area), time) = request::get_quota(&message)?;
        let (view, user) = self.0.read_as(session, message.read.take()).await?;
        let time = time.unwrap_or(view.at().time);
        if time.0.abs_diff(view.at().time.0) > DAY_US.unsigned_abs() * DATES_MAX as u64 {
            // The time is beyond every calendar, so a retry would not help.
            return Err(
                Invalid::field("time", "it is too far from today: no reservation can be made for that time").into()
            );
        }
        let catalog = view.catalog();
        let branch = catalog.find_branch(branch.as_str()).map(|_| branch).ok_or(Refusal::BranchNotFound);
        let area =
            branch.and_then(|branch| catalog.find_area(branch.as_str(), area.as_str()).ok_or(Refusal::AreaNotFound));
        let quotas = area.and_then(|area| view.quotas(user, area, time));
        Ok(Response::new(reply::quotas(&quotas.map_err(to_status)?)))
    }

    async fn check_in(&self, request: Request<CheckInRequest>) -> Result<Response<CheckInResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let claim = request::check_in(&call.message)?;
        let seat = |view: &State, user| view.reservation(user, claim).ok().map(|view| view.claim.seat);
        let proof = self.proof(&call, &call.message.presence_code, seat).await?;
        let done = self.0.write(&call, request::checked_in(claim, proof)).await?;
        Ok(Response::new(CheckInResponse { reservation: done.reservation()?, commit: done.commit }))
    }

    async fn step_away(&self, request: Request<StepAwayRequest>) -> Result<Response<StepAwayResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::step_away(&call.message)?).await?;
        Ok(Response::new(StepAwayResponse { reservation: done.reservation()?, commit: done.commit }))
    }

    async fn extend_reservation(
        &self,
        request: Request<ExtendReservationRequest>,
    ) -> Result<Response<ExtendReservationResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let (claim, end) = request::extend_reservation(&call.message)?;
        let decision = self.0.ask(&call, Action::Extend { claim, end }).await?;
        let done = match decision.granted() {
            Ok(done) => done,
            Err(refused) => {
                let longer = |view: &State, user| {
                    let start = view.reservation(user, claim)?.claim.interval.start();
                    let interval = Interval::new(start, end).map_err(|_| refused.refusal)?;
                    view.explain_change(user, claim, None, interval)
                };
                return Err(self.0.unmet(&call, refused, None, longer).await);
            }
        };
        Ok(Response::new(ExtendReservationResponse { reservation: done.reservation()?, commit: done.commit }))
    }

    async fn reschedule_reservation(
        &self,
        request: Request<RescheduleReservationRequest>,
    ) -> Result<Response<RescheduleReservationResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let exchange = request::reschedule_reservation(&call.message)?;
        let (claim, seat, interval) = self.completed(&call, exchange).await?;
        let decision = self.0.ask(&call, Action::Reschedule { claim, seat: seat.clone(), interval }).await?;
        let done = match decision.granted() {
            Ok(done) => done,
            Err(refused) => {
                let change = |view: &State, user| view.explain_change(user, claim, Some(&seat), interval);
                return Err(self.0.unmet(&call, refused, Some(interval), change).await);
            }
        };
        Ok(Response::new(RescheduleReservationResponse { reservation: done.reservation()?, commit: done.commit }))
    }

    async fn report_empty_seat(
        &self,
        request: Request<ReportEmptySeatRequest>,
    ) -> Result<Response<ReportEmptySeatResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::report_empty_seat(&call.message)?).await?;
        Ok(Response::new(ReportEmptySeatResponse { commit: done.commit }))
    }

    async fn check_out(&self, request: Request<CheckOutRequest>) -> Result<Response<CheckOutResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::check_out(&call.message)?).await?;
        Ok(Response::new(CheckOutResponse { reservation: done.reservation()?, commit: done.commit }))
    }

    async fn cancel_reservation(
        &self,
        request: Request<CancelReservationRequest>,
    ) -> Result<Response<CancelReservationResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let done = self.0.write(&call, request::cancel_reservation(&call.message)?).await?;
        Ok(Response::new(CancelReservationResponse { reservation: done.reservation()?, commit: done.commit }))
    }
}

/// Returns the newest reservations of two pages. After a merge of accounts, some in the state are older than archived
/// ones.
fn interleaved(held: Page<ClaimView>, archived: Page<ClaimView>, limit: usize) -> Page<ClaimView> {
    let mut items = [held.items, archived.items].concat();
    items.sort_by_key(|found| std::cmp::Reverse(found.claim.id));
    items.dedup_by_key(|found| found.claim.id);
    let more = held.more || archived.more || items.len() > limit;
    items.truncate(limit);
    Page { items, more }
}

impl<L: LibraryBackend> ReservationHandler<L> {
    /// Reads archived reservations from Postgres.
    async fn older(
        &self,
        view: &State,
        user: UserId,
        from: ClaimId,
        state: Option<StateName>,
        limit: usize,
    ) -> Result<Page<ClaimView>, Status> {
        let found = self.0.record()?.claims_of(user, from, state, limit + 1).await;
        let found = found.map_err(|trouble| history_unavailable(&trouble))?;
        let items = found.iter().take(limit).filter_map(|claim| view.reservation_of_history(user, Some(claim)).ok());
        Ok(Page { items: items.collect(), more: found.len() > limit })
    }

    /// Returns the granted reservation, or a refusal with an explanation.
    async fn grant<M: Mutation>(
        &self,
        call: &MutatingCall<M>,
        wish: &BookingRequest,
        action: Action,
    ) -> Result<GrantedRequest, Status> {
        match self.0.ask(call, action).await?.granted() {
            Ok(done) => Ok(done),
            Err(refused) => {
                if let Some(unknown) = seats::unknown_amenity_of(&self.0.library.view(), refused.refusal, &wish.need) {
                    return Err(unknown.into());
                }
                let why = |view: &State, user| view.explain(user, wish);
                Err(self.0.unmet(call, refused, Some(wish.interval), why).await)
            }
        }
    }

    /// Adds the other failing rules and the alternatives to each refused booking of a batch. It stops when the time for
    /// explanations is used up. The granted bookings are taken into account.
    async fn explain_refused<M: Mutation>(
        &self,
        call: &MutatingCall<M>,
        wishes: &[BookingRequest],
        done: &GrantedRequest,
        outcomes: &mut [batch_create_reservations_response::Outcome],
    ) {
        let refusals = done.refusals();
        let Some(session) = call.session().filter(|_| refusals.iter().any(Option::is_some)) else { return };
        let lineage = self.0.library.lineage();
        let freshness = done.index.map_or(Freshness::Linearizable, |index| Freshness::AtLeast { lineage, index });
        let Ok(view) = self.0.library.read(freshness).await else { return };
        let Ok(user) = view.session_user(session) else { return };
        for ((wish, outcome), refusal) in wishes.iter().zip(outcomes).zip(refusals) {
            let Some(refusal) = refusal else { continue };
            let Some(Ok(explanation)) = explanation_limit::explain(|| view.explain(user, wish)) else { continue };
            outcome.rules = failing_rules(refusal, &explanation);
            outcome.alternatives = explanation.alternatives.iter().map(reply::alternative).collect();
        }
    }

    /// Returns what the typed presence code proves. Without a code there is nothing to check.
    async fn proof<M: Mutation>(
        &self,
        call: &MutatingCall<M>,
        typed: &str,
        seat: impl FnOnce(&State, UserId) -> Option<SeatId>,
    ) -> Result<Option<Proof>, Status> {
        let Some(session) = call.session().filter(|_| !typed.is_empty()) else { return Ok(None) };
        let (view, user) = self.0.read_as(session, None).await?;
        let seat = seat(&view, user);
        Ok(presence_code::recognized("presence_code", typed, view.presence_key(), seat, view.at().time)?)
    }

    /// Fills in the current seat and time of the reservation where the request does not change them.
    async fn completed<M: Mutation>(
        &self,
        call: &MutatingCall<M>,
        exchange: ReservationChange,
    ) -> Result<(ClaimId, SeatName, Interval), Status> {
        let ReservationChange { claim, seat, interval } = exchange;
        if let (Some(seat), Some(interval)) = (&seat, interval) {
            return Ok((claim, seat.clone(), interval));
        }
        let session = call.session().ok_or_else(|| to_status(Refusal::SessionExpired))?;
        let (view, user) = self.0.read_as(session, None).await?;
        let now = view.reservation(user, claim).map_err(to_status)?;
        Ok((claim, seat.unwrap_or(now.seat), interval.unwrap_or(now.claim.interval)))
    }
}

/// Returns true for final states. Reservations in other states are never archived.
fn is_over(state: StateName) -> bool {
    use StateName as S;
    !matches!(state, S::Held | S::Confirmed | S::CheckedIn | S::Away)
}

fn find_seat(view: &State, name: &SeatName) -> Option<SeatId> {
    let branch = view.catalog().find_branch(name.branch.as_str())?;
    let slug = view.catalog().branch(branch).slug.as_str();
    view.catalog().find_seat(slug, name.seat.as_str())
}
