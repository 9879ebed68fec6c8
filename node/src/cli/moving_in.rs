//! The command `import-bookings`: books what another system has promised to people.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use carrel_proto::client::{Client, ClientError, new_request_id};
use carrel_proto::v1;
use clap::Args;
use serde_json::json;

use super::context::{Context, print};
use super::errors::CliError;
use super::pages::PAGE_SIZE;
use super::table::plain;
use crate::catalog::dates::DateOrder;
use crate::moving_in::bookings::{self, ForeignBooking};

/// Book the future bookings of an export from LibCal or LibreBooking (admins only)
///
/// Seats are found by their labels, and people by login, e-mail address or full name. Quotas and the booking window do
/// not apply. Bookings that exist already stay, so the command can be repeated. It lists the rows that it cannot book,
/// and then exits with 1.
#[derive(Args, Debug)]
pub(super) struct ImportBookings {
    /// The exported CSV file
    file: PathBuf,
    /// Meaning of a date such as 3/4/27 [default: as the other dates of the file show]
    #[arg(long, value_name = "ORDER")]
    dates: Option<DateOrder>,
    /// Dry run: check each row, and book nothing
    #[arg(long)]
    dry_run: bool,
}

/// Resource names of accounts, by each text in lower case that may stand for them.
type AccountsByText = BTreeMap<String, BTreeSet<String>>;

pub(super) async fn run(context: &Context, command: &ImportBookings) -> Result<(), CliError> {
    let bookings = bookings::read(&command.file, command.dates).map_err(anyhow::Error::new)?;
    let client = context.client()?;
    let catalog = context.wait(client.export_catalog(Default::default())).await?.catalog.unwrap_or_default();
    let people = context.wait(accounts(&client, &bookings)).await?;
    let (mut new, mut known, mut past, mut refused) = (0, 0, 0, Vec::new());
    for booking in &bookings {
        match wish(booking, &catalog, &people) {
            Ok(None) => past += 1,
            Ok(Some(wish)) => match book(&client, wish, command.dry_run).await {
                Ok(true) => new += 1,
                Ok(false) => known += 1,
                Err(ClientError::Refused(refusal)) => {
                    refused.push(format!("line {}: {}", booking.line, refusal.message))
                }
                Err(failure) => return Err(failure.into()),
            },
            Err(problem) => refused.push(format!("line {}: {problem}", booking.line)),
        }
    }
    if context.is_json() {
        print(&json!({ "new": new, "known": known, "past": past, "refused": refused }).to_string())?;
    } else {
        refused.iter().try_for_each(|line| print(&plain(line)))?;
        let done = if command.dry_run { "Would book" } else { "Booked" };
        print(&format!("{done}: {new}. Booked before: {known}. Begun or over: {past}. Refused: {}.", refused.len()))?;
    }
    if refused.is_empty() { Ok(()) } else { Err(CliError::Told) }
}

async fn accounts(client: &Client, bookings: &[ForeignBooking]) -> Result<AccountsByText, ClientError> {
    let (mut found, mut names) = (AccountsByText::new(), Vec::new());
    let mut request = v1::ListUsersRequest { page_size: PAGE_SIZE, ..Default::default() };
    loop {
        let page = client.list_users(request.clone()).await?;
        for user in page.users {
            for text in [user.name.trim_start_matches("users/"), &user.display_name] {
                found.entry(text.to_lowercase()).or_default().insert(user.name.clone());
            }
            names.push(user.name);
        }
        request.page_token = page.next_page_token;
        if request.page_token.is_empty() {
            break;
        }
    }
    // Addresses cost a call for each account, so they are read only if the logins are not enough.
    if bookings
        .iter()
        .any(|booking| booking.person.contains('@') && !found.contains_key(&booking.person.to_lowercase()))
    {
        for name in names {
            let profile = client.get_user(v1::GetUserRequest { name: name.clone(), read: None }).await?.profile;
            for address in profile.unwrap_or_default().emails {
                found.entry(address.to_lowercase()).or_default().insert(name.clone());
            }
        }
    }
    found.remove("");
    Ok(found)
}

/// Returns the booking in Carrel's terms, or `None` if it has begun.
fn wish(booking: &ForeignBooking, catalog: &v1::Catalog, people: &AccountsByText) -> Result<Option<v1::Wish>, String> {
    let fits = |wanted: &str, name: &str| wanted.is_empty() || wanted.eq_ignore_ascii_case(name);
    let branches = catalog.branches.iter().filter(|branch| fits(&booking.branch, &branch.display_name));
    let seats = branches.flat_map(|branch| {
        let areas = branch.areas.iter().filter(|area| fits(&booking.area, &area.display_name));
        let seats = areas.flat_map(|area| &area.seats).filter(|seat| seat.label.eq_ignore_ascii_case(&booking.seat));
        seats.map(move |seat| (branch, seat))
    });
    let (branch, seat) = only_one(seats, "seat", &booking.seat)?;
    let [start, end] = booking.times.map(|at| at.in_tz(&branch.time_zone).map_err(|error| error.to_string()));
    let (start, end) = (start?.timestamp(), end?.timestamp());
    if start <= jiff::Timestamp::now() {
        return Ok(None);
    }
    let person =
        only_one(people.get(&booking.person.to_lowercase()).into_iter().flatten(), "account", &booking.person)?;
    let [start_time, end_time] =
        [start, end].map(|at| Some(prost_types::Timestamp { seconds: at.as_second(), nanos: 0 }));
    Ok(Some(v1::Wish {
        target: Some(v1::wish::Target::Seat(format!("branches/{}/seats/{}", branch.id, seat.id))),
        interval: Some(v1::Interval { start_time, end_time }),
        on_behalf_of: person.clone(),
        reason: "taken over from the earlier booking system".to_owned(),
        exempt: true,
        ..Default::default()
    }))
}

fn only_one<T>(mut found: impl Iterator<Item = T>, kind: &str, name: &str) -> Result<T, String> {
    match (found.next(), found.next()) {
        (Some(one), None) => Ok(one),
        (None, _) => Err(format!("no {kind} is called '{name}'")),
        (Some(_), Some(_)) => Err(format!("more than one {kind} is called '{name}'")),
    }
}

/// Returns false if the person has this booking already.
async fn book(client: &Client, wish: v1::Wish, validate_only: bool) -> Result<bool, ClientError> {
    let (Some(v1::wish::Target::Seat(seat)), interval) = (wish.target.clone(), wish.interval) else { return Ok(false) };
    let there =
        client.list_seat_reservations(v1::ListSeatReservationsRequest { seat, interval, ..Default::default() }).await?;
    let is_same = |other: &v1::Reservation| {
        other.user == wish.on_behalf_of
            && interval == Some(v1::Interval { start_time: other.start_time, end_time: other.end_time })
    };
    if there.reservations.iter().any(is_same) {
        return Ok(false);
    }
    let (request_id, wish) = (new_request_id(), Some(wish));
    client
        .create_reservation(v1::CreateReservationRequest { request_id, wish, validate_only, ..Default::default() })
        .await?;
    Ok(true)
}
