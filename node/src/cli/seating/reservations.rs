//! Commands for existing reservations: list, show, check in and out, step away, change, cancel.

use carrel_proto::client::{HISTORY_UNAVAILABLE, new_request_id};
use carrel_proto::v1;
use carrel_proto::v1::reservation::State;
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};

use crate::cli::context::{Context, Zones};
use crate::cli::errors::{CliError, see_your_own};
use crate::cli::names::{self, SeatPath, short};
use crate::cli::pages::{self, PAGE_SIZE};
use crate::cli::table::{facts, table, words};
use crate::cli::time::{TypedTime, end, interval, shown, shown_clock, shown_interval, start};

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum ReservationCommands {
    /// List your reservations, the newest start first
    Reservations {
        /// Show only reservations in this state
        #[arg(long, value_name = "S", value_parser = state_parser(), ignore_case = true)]
        state: Option<State>,
        /// Show only reservations that are not over yet
        #[arg(long)]
        upcoming: bool,
    },
    /// List your past reservations, the newest first
    History {
        /// Number of reservations
        #[arg(long, value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=10_000))]
        last: u32,
    },
    /// Show one reservation
    #[command(subcommand)]
    Reservation(ReservationAction),
    /// Check in when you arrive at your seat
    CheckIn(CheckInArgs),
    /// Check in again after a break, or after your seat was reported empty
    Back(CheckInArgs),
    /// Take a free seat now, without a reservation
    #[command(after_help = "\
Examples:
  carrel walk-in lindenhof/a-001 --until $(date -d '2 hours' +%FT%H:00%:z)
  carrel walk-in lindenhof/a-001 --until $(date -d '2 hours' +%FT%H:00%:z) --for patron   # staff")]
    WalkIn {
        /// BRANCH/SEAT, for example lindenhof/a-001
        #[arg(value_name = "SEAT")]
        seat: SeatPath,
        /// End: the next HH:MM, or a date and time (2027-03-01T10:00)
        #[arg(long, value_name = "T")]
        until: TypedTime,
        /// User who takes the seat (staff only)
        #[arg(long = "for", value_name = "USER", value_parser = names::user)]
        person: Option<String>,
        /// Check-in code shown at the seat, where the library requires it
        #[arg(long, value_name = "CODE")]
        code: Option<String>,
        /// Dry run: check without saving
        #[arg(long)]
        dry_run: bool,
    },
    /// Take a break; your seat is kept until the time shown
    Away {
        /// Number of the reservation, for example 17
        #[arg(value_name = "R", value_parser = names::reservation)]
        reservation: String,
    },
    /// Extend a reservation, if the seat is free
    #[command(after_help = "\
Example:
  day=$(date -d tomorrow +%F)
  carrel reserve lindenhof/a-001 --from ${day}T10:00 --to ${day}T12:00
  carrel extend 1 --until ${day}T14:00")]
    Extend {
        /// Number of the reservation, for example 17
        #[arg(value_name = "R", value_parser = names::reservation)]
        reservation: String,
        /// New end: the first HH:MM after the start, or a date and time (2027-03-01T10:00)
        #[arg(long, value_name = "T")]
        until: TypedTime,
        /// Dry run: check without saving
        #[arg(long)]
        dry_run: bool,
    },
    /// Change the seat or the time of a reservation; if refused, it stays as it is
    #[command(after_help = "\
Examples:
  carrel move 1 --seat lindenhof/a-002
  day=$(date -d tomorrow +%F)
  carrel move 1 --from ${day}T15:00 --to ${day}T17:00")]
    Move(MoveArgs),
    /// Report that a seat is empty although it is in use; your name is not shown to its user
    ReportEmpty {
        /// BRANCH/SEAT, for example lindenhof/a-001
        #[arg(value_name = "SEAT")]
        seat: SeatPath,
    },
    /// Check out: end a reservation now and free the seat
    CheckOut {
        /// Number of the reservation, for example 17
        #[arg(value_name = "R", value_parser = names::reservation)]
        reservation: String,
    },
    /// Cancel a reservation or a hold
    Cancel {
        /// Number of the reservation, for example 17
        #[arg(value_name = "R", value_parser = names::reservation)]
        reservation: String,
        /// Reason for cancelling the reservation of another user (staff only)
        #[arg(long, value_name = "TEXT")]
        reason: Option<String>,
    },
}

#[derive(Args, Debug)]
pub(in crate::cli) struct CheckInArgs {
    /// Number of the reservation, for example 17
    #[arg(value_name = "R", value_parser = names::reservation)]
    reservation: String,
    /// Check-in code shown at the seat, where the library requires it
    #[arg(long, value_name = "CODE")]
    code: Option<String>,
}

#[derive(Args, Debug)]
pub(in crate::cli) struct MoveArgs {
    /// Number of the reservation, for example 17
    #[arg(value_name = "R", value_parser = names::reservation)]
    reservation: String,
    /// New seat: BRANCH/SEAT [default: unchanged]
    #[arg(long, value_name = "SEAT", required_unless_present_any = ["from", "to"])]
    seat: Option<SeatPath>,
    /// New start: HH:MM today, or a date and time [default: unchanged]
    #[arg(long, value_name = "T")]
    from: Option<TypedTime>,
    /// New end [default: unchanged]
    #[arg(long, value_name = "T")]
    to: Option<TypedTime>,
    /// Dry run: check without saving
    #[arg(long)]
    dry_run: bool,
}

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum ReservationAction {
    /// Show all details of a reservation
    Show {
        /// Number of the reservation, for example 17
        #[arg(value_name = "R", value_parser = names::reservation)]
        reservation: String,
    },
}

pub(in crate::cli) async fn run(context: &Context, command: ReservationCommands) -> Result<(), CliError> {
    match command {
        ReservationCommands::History { last } => history(context, last).await,
        ReservationCommands::Reservations { state, upcoming } => list(context, state, upcoming).await,
        ReservationCommands::Reservation(ReservationAction::Show { reservation }) => {
            show(context, reservation).await.map_err(foreign)
        }
        ReservationCommands::CheckIn(arrival) => check_in(context, arrival, "Checked in").await.map_err(foreign),
        ReservationCommands::Back(arrival) => check_in(context, arrival, "Welcome back").await.map_err(foreign),
        ReservationCommands::WalkIn { seat, until, person, code, dry_run } => {
            walk_in(context, seat, &until, person, code, dry_run).await
        }
        ReservationCommands::Away { reservation } => step_away(context, reservation).await.map_err(foreign),
        ReservationCommands::Extend { reservation, until, dry_run } => {
            extend(context, reservation, &until, dry_run).await.map_err(foreign)
        }
        ReservationCommands::Move(exchange) => self::exchange(context, exchange).await.map_err(foreign),
        ReservationCommands::ReportEmpty { seat } => report_empty(context, seat).await,
        ReservationCommands::CheckOut { reservation } => check_out(context, reservation).await.map_err(foreign),
        ReservationCommands::Cancel { reservation, reason } => {
            cancel(context, reservation, reason).await.map_err(foreign)
        }
    }
}

fn foreign(failure: CliError) -> CliError {
    failure.advise(see_your_own)
}

async fn history(context: &Context, last: u32) -> Result<(), CliError> {
    let client = context.client()?;
    let mut whole = v1::ListReservationsResponse::default();
    let wanted = last as usize;
    for _ in 0..pages::MOST_PAGES {
        let request = v1::ListReservationsRequest {
            page_size: PAGE_SIZE,
            page_token: std::mem::take(&mut whole.next_page_token),
            ..Default::default()
        };
        let page = context.wait(client.list_reservations(request)).await?;
        whole.reservations.extend(page.reservations.into_iter().filter(|of| !is_live(of.state())));
        whole.next_page_token = page.next_page_token;
        if whole.next_page_token.is_empty() || whole.reservations.len() >= wanted {
            break;
        }
    }
    if whole.reservations.len() > wanted {
        whole.reservations.truncate(wanted);
    }
    // The command prints no next page, and a position within a page has no token.
    whole.next_page_token = String::new();
    told(context, &whole, "No past reservations.").await
}

fn is_live(state: State) -> bool {
    matches!(state, State::Held | State::Confirmed | State::CheckedIn | State::Away)
}

async fn list(context: &Context, state: Option<State>, upcoming: bool) -> Result<(), CliError> {
    let client = context.client()?;
    let response = pages::all(async |page_token| {
        let request = v1::ListReservationsRequest {
            state: state.unwrap_or_default().into(),
            upcoming_only: upcoming,
            page_size: PAGE_SIZE,
            page_token,
            read: None,
        };
        let goes_on = !request.page_token.is_empty();
        match context.wait(client.list_reservations(request)).await {
            // The reservations that the nodes keep in memory were already listed.
            Err(CliError::Refused { refusal, .. }) if goes_on && refusal.reason == HISTORY_UNAVAILABLE => {
                context.remark("Older reservations cannot be read at the moment.");
                Ok(v1::ListReservationsResponse::default())
            }
            told => told,
        }
    });
    let response = response.await?;
    told(context, &response, "No reservations.").await?;
    context.remark_if_cut(&response);
    Ok(())
}

async fn told(context: &Context, response: &v1::ListReservationsResponse, empty: &str) -> Result<(), CliError> {
    let zones = if response.reservations.is_empty() { &Zones::default() } else { context.zones_for_text().await };
    context.answer(response, || {
        let row = |reservation: &v1::Reservation| {
            let zone = zones.of_or_utc(&reservation.seat);
            let when = shown_interval(reservation.start_time.as_ref(), reservation.end_time.as_ref(), &zone);
            let deadline = shown(reservation.deadline.as_ref(), &zone);
            [short(&reservation.name), short(&reservation.seat), when, state_words(reservation), deadline]
        };
        let headings = ["NUMBER", "SEAT", "WHEN", "STATE", "UNTIL"];
        table(headings, response.reservations.iter().map(row).collect(), empty)
    })
}

async fn show(context: &Context, name: String) -> Result<(), CliError> {
    let request = v1::GetReservationRequest { name, read: None };
    let response = context.wait(context.client()?.get_reservation(request)).await?;
    let zones = context.zones_for_text().await;
    context.answer(&response, || {
        let reservation = response.reservation.clone().unwrap_or_default();
        let zone = zones.of_or_utc(&reservation.seat);
        facts(vec![
            ("Number", short(&reservation.name)),
            ("Seat", short(&reservation.seat)),
            ("Person", short(&reservation.user)),
            ("When", shown_interval(reservation.start_time.as_ref(), reservation.end_time.as_ref(), &zone)),
            ("State", state_words(&reservation)),
            ("Until", shown(reservation.deadline.as_ref(), &zone)),
            ("Origin", words(reservation.origin().as_str_name(), "ORIGIN_")),
        ])
    })
}

async fn check_in(context: &Context, arrival: CheckInArgs, what: &str) -> Result<(), CliError> {
    let CheckInArgs { reservation: name, code } = arrival;
    context.is_about(&name);
    let presence_code = code.unwrap_or_default();
    let request = v1::CheckInRequest { request_id: new_request_id(), name, presence_code };
    let response = context.wait(context.client()?.check_in(request)).await?;
    let zones = context.zones_for_text().await;
    context.answer(&response, || outcome(what, response.reservation.as_ref(), zones))
}

async fn walk_in(
    context: &Context,
    seat: SeatPath,
    until: &TypedTime,
    person: Option<String>,
    code: Option<String>,
    dry_run: bool,
) -> Result<(), CliError> {
    let request = v1::WalkInRequest {
        request_id: new_request_id(),
        end_time: Some(end(context, &seat.branch, until, None).await?),
        seat: seat.name,
        on_behalf_of: person.unwrap_or_default(),
        presence_code: code.unwrap_or_default(),
        validate_only: dry_run,
    };
    let response = context.wait(context.client()?.walk_in(request)).await?;
    let zones = context.zones_for_text().await;
    context.answer(&response, || {
        if dry_run {
            let place = place_and_time(&response.reservation.clone().unwrap_or_default(), zones);
            return format!("The request would be granted: {place}. Nothing was changed.");
        }
        outcome("Checked in", response.reservation.as_ref(), zones)
    })
}

async fn step_away(context: &Context, name: String) -> Result<(), CliError> {
    context.is_about(&name);
    let request = v1::StepAwayRequest { request_id: new_request_id(), name };
    let response = context.wait(context.client()?.step_away(request)).await?;
    let zones = context.zones_for_text().await;
    context.answer(&response, || {
        let reservation = response.reservation.clone().unwrap_or_default();
        let number = short(&reservation.name);
        let by = shown_clock(reservation.deadline.as_ref(), &zones.of_or_utc(&reservation.seat));
        format!("{} is kept until {by}. When you are back, type: carrel back {number}", short(&reservation.seat))
    })
}

async fn extend(context: &Context, name: String, until: &TypedTime, dry_run: bool) -> Result<(), CliError> {
    context.is_about(&name);
    let now = if until.needs_zone() { reservation(context, &name).await? } else { v1::Reservation::default() };
    let end_time = Some(end(context, &branch_in(&now.seat), until, now.start_time.as_ref()).await?);
    let request = v1::ExtendReservationRequest { request_id: new_request_id(), name, end_time, validate_only: dry_run };
    let response = context.wait(context.client()?.extend_reservation(request)).await?;
    let zones = context.zones_for_text().await;
    let what = if dry_run { "This would be granted" } else { "Extended" };
    context.answer(&response, || outcome(what, response.reservation.as_ref(), zones))
}

async fn exchange(context: &Context, exchange: MoveArgs) -> Result<(), CliError> {
    let MoveArgs { reservation: name, seat, from, to, dry_run } = exchange;
    context.is_about(&name);
    let needs_zone = [&from, &to].into_iter().flatten().any(TypedTime::needs_zone);
    let times = match (&from, &to) {
        (None, None) => None,
        (Some(from), Some(to)) => {
            let branch = match &seat {
                Some(seat) => seat.branch.clone(),
                None => branch_of(context, &name, needs_zone).await?,
            };
            Some(interval(context, &branch, from, to).await?)
        }
        // The reservation has the value of an option that was not given.
        (from, to) => {
            let now = reservation(context, &name).await?;
            let branch = seat.as_ref().map_or_else(|| branch_in(&now.seat), |seat| seat.branch.clone());
            let start_time = match from {
                Some(from) => Some(start(context, &branch, from).await?),
                None => now.start_time,
            };
            let end_time = match to {
                Some(to) => Some(end(context, &branch, to, start_time.as_ref()).await?),
                None => now.end_time,
            };
            Some(v1::Interval { start_time, end_time })
        }
    };
    let request = v1::RescheduleReservationRequest {
        request_id: new_request_id(),
        name,
        seat: seat.map(|seat| seat.name).unwrap_or_default(),
        interval: times,
        validate_only: dry_run,
    };
    let response = context.wait(context.client()?.reschedule_reservation(request)).await?;
    let zones = context.zones_for_text().await;
    let what = if dry_run { "This would be granted" } else { "Moved" };
    context.answer(&response, || outcome(what, response.reservation.as_ref(), zones))
}

/// Returns the branch of a reservation, or an empty text if its time zone is not needed.
async fn branch_of(context: &Context, name: &str, is_needed: bool) -> Result<String, CliError> {
    if !is_needed {
        return Ok(String::new());
    }
    Ok(branch_in(&reservation(context, name).await?.seat))
}

async fn reservation(context: &Context, name: &str) -> Result<v1::Reservation, CliError> {
    let request = v1::GetReservationRequest { name: name.to_owned(), read: None };
    Ok(context.wait(context.client()?.get_reservation(request)).await?.reservation.unwrap_or_default())
}

/// `branches/main` of `branches/main/seats/r-101`.
fn branch_in(seat: &str) -> String {
    seat.split("/seats/").next().unwrap_or_default().to_owned()
}

async fn report_empty(context: &Context, seat: SeatPath) -> Result<(), CliError> {
    let request = v1::ReportEmptySeatRequest { request_id: new_request_id(), seat: seat.name.clone() };
    let response = context.wait(context.client()?.report_empty_seat(request)).await?;
    context.answer(&response, || {
        format!("Reported. The user of {} must check in again, or loses the seat.", short(&seat.name))
    })
}

async fn check_out(context: &Context, name: String) -> Result<(), CliError> {
    context.is_about(&name);
    let request = v1::CheckOutRequest { request_id: new_request_id(), name };
    let response = context.wait(context.client()?.check_out(request)).await?;
    let zones = context.zones_for_text().await;
    context.answer(&response, || outcome("Checked out", response.reservation.as_ref(), zones))
}

async fn cancel(context: &Context, name: String, reason: Option<String>) -> Result<(), CliError> {
    context.is_about(&name);
    let reason = reason.unwrap_or_default();
    let request = v1::CancelReservationRequest { request_id: new_request_id(), name, reason };
    let response = context.wait(context.client()?.cancel_reservation(request)).await?;
    let zones = context.zones_for_text().await;
    context.answer(&response, || outcome("Cancelled", response.reservation.as_ref(), zones))
}

/// `Checked in: reservation 17, main/r-101 2027-03-01 10:00–12:00 CET.`
pub(in crate::cli) fn outcome(what: &str, reservation: Option<&v1::Reservation>, zones: &Zones) -> String {
    let reservation = reservation.cloned().unwrap_or_default();
    format!("{what}: reservation {}, {}.", short(&reservation.name), place_and_time(&reservation, zones))
}

pub(in crate::cli) fn place_and_time(reservation: &v1::Reservation, zones: &Zones) -> String {
    let zone = zones.of_or_utc(&reservation.seat);
    let when = shown_interval(reservation.start_time.as_ref(), reservation.end_time.as_ref(), &zone);
    format!("{}, {when}", short(&reservation.seat))
}

pub(in crate::cli) fn state_words(reservation: &v1::Reservation) -> String {
    words(reservation.state().as_str_name(), "STATE_")
}

/// Accepts state names as in JSON, or in lower case with hyphens.
fn state_parser() -> impl TypedValueParser<Value = State> {
    const STATES: [(&str, &str); 10] = [
        ("held", "held"),
        ("confirmed", "confirmed"),
        ("checked-in", "checked_in"),
        ("away", "away"),
        ("expired", "expired"),
        ("cancelled", "cancelled"),
        ("displaced", "displaced"),
        ("no-show", "no_show"),
        ("released", "released"),
        ("completed", "completed"),
    ];
    PossibleValuesParser::new(STATES.map(|(name, alias)| PossibleValue::new(name).alias(alias))).map(|name| {
        let name = format!("STATE_{}", name.to_uppercase().replace('-', "_"));
        State::from_str_name(&name).expect("every name above is a state")
    })
}
