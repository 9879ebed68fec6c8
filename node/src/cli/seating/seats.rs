//! Commands that find seats: branches, seats search, seats show, seats watch; and the seat commands for staff.

use std::time::Duration;

use anyhow::Context as _;
use carrel_proto::client::{MapNews, Options};
use carrel_proto::v1;
use carrel_proto::v1::watch_seat_map_response::{Changes, Event, Snapshot};
use clap::{Args, Subcommand};
use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::cli::context::{Context, Zones};
use crate::cli::errors::CliError;
use crate::cli::names::{self, AreaName, SeatPath, short};
use crate::cli::pages::{self, PAGE_SIZE};
use crate::cli::seat_filter::SeatFilter;
use crate::cli::staff_seats::{self, ClosureKind, SeatSelector};
use crate::cli::table::{facts, table};
use crate::cli::time::{TypedTime, interval, shown, shown_clock_of, shown_interval};

/// Time for which a watch retries. It is long enough to outlast a restart of the whole cluster.
const WATCH_DEADLINE: Duration = Duration::from_secs(60);

#[derive(Debug, Subcommand)]
#[allow(clippy::large_enum_variant, reason = "there is one, for as long as the command runs")]
pub(in crate::cli) enum SeatCommands {
    /// List branches and areas with their number of free seats
    Branches,
    /// Find, show and watch seats; close and reopen them (staff)
    #[command(subcommand)]
    Seats(SeatAction),
}

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum SeatAction {
    /// Find seats, the best match first
    #[command(after_help = "\
Examples:
  carrel seats search --branch lindenhof --power --available
  carrel seats search --branch lindenhof --area night-hall --from 23:30 --to 24:00")]
    Search(Search),
    /// Show a seat: its opening times and when it is taken
    Show {
        /// BRANCH/SEAT, for example lindenhof/a-001
        #[arg(value_name = "SEAT")]
        seat: SeatPath,
    },
    /// Show free seats and each change, until Ctrl-C
    #[command(after_help = "\
If the node fails, the command continues at another node and shows what has changed since.

Example:
  carrel seats watch --branch lindenhof --area night-hall")]
    Watch {
        /// Branch to search
        #[arg(long, value_name = "B", value_parser = names::branch)]
        branch: String,
        /// Only seats in this area
        #[arg(long, value_name = "A")]
        area: Option<AreaName>,
    },
    /// List the reservations of a seat (staff only)
    Reservations {
        /// BRANCH/SEAT, for example lindenhof/a-001
        #[arg(value_name = "SEAT")]
        seat: SeatPath,
    },
    /// Close seats; affected users get another seat or a notification (staff only)
    #[command(after_help = "\
Examples:
  day=$(date -d tomorrow +%F)
  carrel seats close maintenance --seat lindenhof/a-001 --from ${day}T10:00 --to ${day}T12:00 \\
    --reason 'broken lamp'
  carrel seats close closure --branch lindenhof --area night-hall --from ${day}T08:00 \\
    --to ${day}T22:00 --reason exam --dry-run")]
    Close {
        /// Kind of closure
        #[arg(value_enum, value_name = "maintenance|closure")]
        closing: ClosureKind,
        #[command(flatten)]
        place: SeatSelector,
    },
    /// Reopen closed seats (staff only)
    #[command(after_help = "\
Example:
  day=$(date -d tomorrow +%F)
  carrel seats reopen --seat lindenhof/a-001 --from ${day}T10:00 --to ${day}T12:00 \\
    --reason 'repaired early'")]
    Reopen {
        #[command(flatten)]
        place: SeatSelector,
    },
    /// Show the check-in code of a seat (kiosks and staff)
    Code {
        /// BRANCH/SEAT, for example lindenhof/a-001
        #[arg(value_name = "SEAT")]
        seat: SeatPath,
        /// Show each new code, until Ctrl-C
        #[arg(long)]
        follow: bool,
    },
    /// Invalidate all current check-in codes (admins only)
    RotateCodes,
}

#[derive(Args, Debug)]
pub(in crate::cli) struct Search {
    /// Branch to search
    #[arg(long, value_name = "B", value_parser = names::branch)]
    branch: String,
    /// Only seats in this area
    #[arg(long, value_name = "A")]
    area: Option<AreaName>,
    #[command(flatten)]
    filter: SeatFilter,
    /// Start of the time to check: HH:MM today, or a date and time [default: now]
    #[arg(long, value_name = "T", requires = "to")]
    from: Option<TypedTime>,
    /// End of the time to check
    #[arg(long, value_name = "T", requires = "from")]
    to: Option<TypedTime>,
    /// Show only seats that are free for the whole time
    #[arg(long)]
    available: bool,
}

pub(in crate::cli) async fn run(context: &Context, command: SeatCommands) -> Result<(), CliError> {
    match command {
        SeatCommands::Branches => branches(context).await,
        SeatCommands::Seats(SeatAction::Search(search)) => search_seats(context, search).await,
        SeatCommands::Seats(SeatAction::Watch { branch, area }) => watch(context, branch, area).await,
        SeatCommands::Seats(SeatAction::Show { seat }) => show(context, seat).await,
        SeatCommands::Seats(SeatAction::Reservations { seat }) => staff_seats::reservations(context, seat).await,
        SeatCommands::Seats(SeatAction::Close { closing, place }) => staff_seats::close(context, closing, place).await,
        SeatCommands::Seats(SeatAction::Reopen { place }) => staff_seats::reopen(context, place).await,
        SeatCommands::Seats(SeatAction::Code { seat, follow }) => staff_seats::code(context, seat, follow).await,
        SeatCommands::Seats(SeatAction::RotateCodes) => staff_seats::rotate(context).await,
    }
}

async fn branches(context: &Context) -> Result<(), CliError> {
    let response = context.wait(context.anonymous().list_branches(v1::ListBranchesRequest::default())).await?;
    context.answer(&response, || {
        let mut rows = Vec::new();
        for branch in &response.branches {
            let id = short(&branch.name);
            let (free, seats) = (branch.available_count.to_string(), branch.seat_count.to_string());
            rows.push([id, branch.display_name.clone(), free, seats, String::new(), branch.time_zone.clone()]);
            for area in &branch.areas {
                let (free, seats) = (area.available_count.to_string(), area.seat_count.to_string());
                let open = if area.open { "open" } else { "closed" };
                let id = format!("  {}", names::id(&area.name));
                rows.push([id, format!("  {}", area.display_name), free, seats, open.into(), String::new()]);
            }
        }
        table(["BRANCH", "NAME", "FREE", "SEATS", "NOW", "TIME ZONE"], rows, "There are no branches yet.")
    })
}

async fn search_seats(context: &Context, search: Search) -> Result<(), CliError> {
    let asked = match (&search.from, &search.to) {
        (Some(from), Some(to)) => Some(interval(context, &search.branch, from, to).await?),
        _ => None,
    };
    let request = v1::SearchSeatsRequest {
        area: search.area.map(|area| area.within(&search.branch)).unwrap_or_default(),
        branch: search.branch,
        amenities: search.filter.amenities(),
        accessible: search.filter.accessible,
        interval: asked,
        available_only: search.available,
        page_size: PAGE_SIZE,
        page_token: String::new(),
        read: None,
        brief: false,
    };
    let client = context.client()?;
    let response = pages::all(async |page_token| {
        let request = v1::SearchSeatsRequest { page_token, ..request.clone() };
        context.wait(client.search_seats(request)).await
    });
    let response = response.await?;
    let seats = response.seats().context("the node answered with something else than seats")?;
    let zones = if seats.is_empty() { &Zones::default() } else { context.zones_for_text().await };
    context.answer(&response, || {
        let row = |seat: &v1::Seat| {
            [short(&seat.name), short(&seat.area), seat.label.clone(), free(seat, zones), amenities_of(seat)]
        };
        let headings = ["SEAT", "AREA", "LABEL", "FREE", "WITH"];
        table(headings, seats.iter().map(row).collect(), "No seat matches.")
    })?;
    context.remark_if_cut(&response);
    Ok(())
}

async fn watch(context: &Context, branch: String, area: Option<AreaName>) -> Result<(), CliError> {
    let zones = context.zones_for_text().await;
    let zone = zones.of_or_utc(&branch);
    let area = area.map(|area| area.within(&branch)).unwrap_or_default();
    let patient = Options { deadline: WATCH_DEADLINE, ..Options::default() };
    let request = v1::WatchSeatMapRequest { branch, area, after: String::new() };
    let mut watch = context.client()?.with_options(patient).watch_seat_map(request);
    let mut interrupted = std::pin::pin!(tokio::signal::ctrl_c());
    loop {
        let news = tokio::select! {
            news = watch.next() => news?,
            _ = &mut interrupted => return Ok(()),
        };
        let (seats, event) = match news {
            MapNews::Whole(seats) => (seats.clone(), Event::Snapshot(Snapshot { seats })),
            MapNews::Changed(seats) => (seats.clone(), Event::Changes(Changes { seats })),
        };
        let is_whole = matches!(event, Event::Snapshot(_));
        let resume_token = watch.resume_token().to_owned();
        context.answer(&v1::WatchSeatMapResponse { event: Some(event), resume_token }, || {
            if is_whole {
                let free_now = seats.iter().filter(|seat| seat.available);
                let row =
                    |seat: &v1::Seat| [short(&seat.name), seat.label.clone(), free(seat, zones), amenities_of(seat)];
                return table(["SEAT", "LABEL", "FREE", "WITH"], free_now.map(row).collect(), "No seat is free.");
            }
            let now = shown_clock_of(Timestamp::now(), &zone);
            let line = |seat: &v1::Seat| {
                let state = if seat.available { format!("free {}", free(seat, zones)) } else { "taken".to_owned() };
                format!("{now}  {}  {}", short(&seat.name), state.replace("free yes", "free"))
            };
            seats.iter().map(line).collect::<Vec<_>>().join("\n")
        })?;
    }
}

async fn show(context: &Context, seat: SeatPath) -> Result<(), CliError> {
    let request = v1::GetSeatRequest { name: seat.name.clone(), read: None };
    let response = context.wait(context.client()?.get_seat(request)).await?;
    let zones = context.zones_for_text().await;
    context.answer(&response, || {
        let zone = zones.of_or_utc(&seat.name);
        let seat = response.seat.clone().unwrap_or_default();
        facts(vec![
            ("Seat", short(&seat.name)),
            ("Label", seat.label.clone()),
            ("Area", short(&seat.area)),
            ("With", amenities_of(&seat)),
            ("Free now", free(&seat, zones)),
            ("Open", lines(&response.open, &zone, "not in the days ahead")),
            ("Taken", lines(&response.busy, &zone, "not at all")),
        ])
    })
}

fn lines(intervals: &[v1::Interval], zone: &TimeZone, none: &str) -> String {
    let line = |interval: &v1::Interval| shown_interval(interval.start_time.as_ref(), interval.end_time.as_ref(), zone);
    let lines: Vec<String> = intervals.iter().map(line).collect();
    if lines.is_empty() { none.to_owned() } else { lines.join("\n") }
}

fn free(seat: &v1::Seat, zones: &Zones) -> String {
    match (seat.available, &seat.free_until) {
        (false, _) => "no".into(),
        (true, None) => "yes".into(),
        (true, until) => format!("until {}", shown(until.as_ref(), &zones.of_or_utc(&seat.name))),
    }
}

fn amenities_of(seat: &v1::Seat) -> String {
    let mut all = seat.amenities.clone();
    all.extend(seat.accessible.then(|| "accessible".to_owned()));
    all.join(", ")
}
