//! Commands for staff and kiosks: close and reopen seats, show their codes, list their reservations.

use std::time::Duration;

use carrel_proto::client::new_request_id;
use carrel_proto::v1;
use carrel_proto::v1::{close_seats_request, reopen_seats_request};
use clap::{ArgGroup, Args, ValueEnum};

use crate::cli::context::Context;
use crate::cli::effect;
use crate::cli::errors::CliError;
use crate::cli::names::{self, AreaName, SeatPath, person, short};
use crate::cli::reservations::state_words;
use crate::cli::table::{counted, table, words};
use crate::cli::time::{TypedTime, interval, shown_interval, shown_second};

/// Seats and time of a closure.
#[derive(Args, Debug)]
#[command(group = ArgGroup::new("place").required(true).args(["seat", "branch"]))]
pub(in crate::cli) struct SeatSelector {
    /// This seat: BRANCH/SEAT
    #[arg(long, value_name = "SEAT")]
    seat: Option<SeatPath>,
    /// All seats of this branch
    #[arg(long, value_name = "B", value_parser = names::branch)]
    branch: Option<String>,
    /// All seats of this area of the branch
    #[arg(long, value_name = "A", requires = "branch", conflicts_with = "seat")]
    area: Option<AreaName>,
    /// Start: HH:MM today, or a date and time (2027-03-01T10:00)
    #[arg(long, value_name = "T")]
    from: TypedTime,
    /// End, in the same formats
    #[arg(long, value_name = "T")]
    to: TypedTime,
    /// Reason, for the audit log and the users concerned
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// Dry run: show who would lose or change a seat, without saving
    #[arg(long)]
    dry_run: bool,
    /// Save only if the effect on reservations is still the one with this digest, which a dry run has shown
    #[arg(long, value_name = "DIGEST")]
    expect: Option<String>,
}

#[derive(Clone, Copy, Debug, Eq, PartialEq, ValueEnum)]
pub(in crate::cli) enum ClosureKind {
    Maintenance,
    Closure,
}

/// Resource name of the seat, area or branch.
enum Target {
    Seat(String),
    Area(String),
    Branch(String),
}

impl SeatSelector {
    fn target(&self) -> Result<(String, Target), CliError> {
        match (&self.seat, &self.branch, &self.area) {
            (Some(seat), ..) => Ok((seat.branch.clone(), Target::Seat(seat.name.clone()))),
            (None, Some(branch), Some(area)) => Ok((branch.clone(), Target::Area(area.within(branch)))),
            (None, Some(branch), None) => Ok((branch.clone(), Target::Branch(branch.clone()))),
            (None, None, _) => Err(CliError::Usage("name the seats: --seat SEAT or --branch B".into())),
        }
    }
}

pub(in crate::cli) async fn close(
    context: &Context,
    closing: ClosureKind,
    place: SeatSelector,
) -> Result<(), CliError> {
    let (branch, target) = place.target()?;
    let interval = interval(context, &branch, &place.from, &place.to).await?;
    let closing = match closing {
        ClosureKind::Maintenance => v1::Closing::Maintenance,
        ClosureKind::Closure => v1::Closing::Closure,
    };
    let target = match target {
        Target::Seat(name) => close_seats_request::Target::Seat(name),
        Target::Area(name) => close_seats_request::Target::Area(name),
        Target::Branch(name) => close_seats_request::Target::Branch(name),
    };
    let (client, zones) = (context.client()?, context.zones_for_text().await);
    let send = async |validate_only, expected_effect| {
        let request = v1::CloseSeatsRequest {
            request_id: new_request_id(),
            target: Some(target.clone()),
            interval: Some(interval),
            closing: closing.into(),
            reason: place.reason.clone(),
            validate_only,
            expected_effect,
        };
        context.wait(client.close_seats(request)).await
    };
    effect::carry_out(context, place.dry_run, place.expect, send, |response, dry_run| {
        let v1::CloseSeatsResponse { seat_count, moved_count, displaced_count, effect, .. } = response;
        let seats = counted((*seat_count).into(), "seat", "seats");
        let moved = counted((*moved_count).into(), "reservation", "reservations");
        let text = if dry_run {
            format!(
                "This would close {seats}: {moved} would move to another seat, {displaced_count} would lose their seat. \
                 Nothing was changed."
            )
        } else {
            format!("Closed {seats}. {moved} moved to another seat, {displaced_count} lost their seat.")
        };
        effect::with_effect(text, effect.as_ref(), dry_run, zones)
    })
    .await
}

pub(in crate::cli) async fn reopen(context: &Context, place: SeatSelector) -> Result<(), CliError> {
    let (branch, target) = place.target()?;
    let interval = interval(context, &branch, &place.from, &place.to).await?;
    let target = match target {
        Target::Seat(name) => reopen_seats_request::Target::Seat(name),
        Target::Area(name) => reopen_seats_request::Target::Area(name),
        Target::Branch(name) => reopen_seats_request::Target::Branch(name),
    };
    let (client, zones) = (context.client()?, context.zones_for_text().await);
    let send = async |validate_only, expected_effect| {
        let request = v1::ReopenSeatsRequest {
            request_id: new_request_id(),
            target: Some(target.clone()),
            interval: Some(interval),
            reason: place.reason.clone(),
            validate_only,
            expected_effect,
        };
        context.wait(client.reopen_seats(request)).await
    };
    effect::carry_out(context, place.dry_run, place.expect, send, |response, dry_run| {
        let seats = counted(response.seat_count.into(), "seat", "seats");
        let text = if dry_run {
            format!("This would reopen {seats}. Nothing was changed.")
        } else {
            format!("Reopened {seats}.")
        };
        effect::with_effect(text, response.effect.as_ref(), dry_run, zones)
    })
    .await
}

/// Prints the current check-in code of a seat. With `follow`, prints each new code, as a kiosk shows it.
pub(in crate::cli) async fn code(context: &Context, seat: SeatPath, follow: bool) -> Result<(), CliError> {
    let client = context.client()?;
    let zone = context.zones_for_text().await.of_or_utc(&seat.name);
    let mut interrupted = std::pin::pin!(tokio::signal::ctrl_c());
    let mut last = String::new();
    loop {
        let request = v1::GetPresenceCodeRequest { seat: seat.name.clone(), read: None };
        let response = context.wait(client.get_presence_code(request)).await?;
        if response.code != last {
            let until = shown_second(response.expire_time.as_ref(), &zone);
            context.answer(&response, || format!("{}  {}  (until {until})", short(&seat.name), response.code))?;
            last.clone_from(&response.code);
        }
        if !follow {
            return Ok(());
        }
        tokio::select! {
            () = tokio::time::sleep(LOOK_EVERY) => {}
            _ = &mut interrupted => return Ok(()),
        }
    }
}

/// Interval between requests for a new code. A code is shown for 30 seconds and stays valid for 30 more.
const LOOK_EVERY: Duration = Duration::from_secs(2);

pub(in crate::cli) async fn rotate(context: &Context) -> Result<(), CliError> {
    let request = v1::RotatePresenceKeyRequest { request_id: new_request_id() };
    let response = context.wait(context.client()?.rotate_presence_key(request)).await?;
    context.answer(&response, || "All seats show new check-in codes now; the old codes are invalid.".into())
}

/// Lists the reservations of a seat.
pub(in crate::cli) async fn reservations(context: &Context, seat: SeatPath) -> Result<(), CliError> {
    let request = v1::ListSeatReservationsRequest { seat: seat.name.clone(), ..Default::default() };
    let response = context.wait(context.client()?.list_seat_reservations(request)).await?;
    let zones = context.zones_for_text().await;
    context.answer(&response, || {
        let zone = zones.of_or_utc(&seat.name);
        let row = |reservation: &v1::Reservation| {
            let when = shown_interval(reservation.start_time.as_ref(), reservation.end_time.as_ref(), &zone);
            let origin = words(reservation.origin().as_str_name(), "ORIGIN_");
            [
                short(&reservation.name),
                when,
                person(&reservation.user, &reservation.user_display_name),
                state_words(reservation),
                origin,
            ]
        };
        let headings = ["NUMBER", "WHEN", "PERSON", "STATE", "ORIGIN"];
        table(headings, response.reservations.iter().map(row).collect(), "There are no reservations for this seat.")
    })
}
