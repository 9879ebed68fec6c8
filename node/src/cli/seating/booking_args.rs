//! Arguments of a booking: one seat or any that fits, the time, and the user to book for.

use carrel_proto::v1;
use carrel_proto::v1::wish::Target;
use clap::{ArgGroup, Args};

use crate::cli::context::Context;
use crate::cli::errors::CliError;
use crate::cli::names::{self, AreaName, SeatPath, short};
use crate::cli::seat_filter::SeatFilter;
use crate::cli::time::{TypedTime, interval};

/// Seat and time of a booking.
#[derive(Args, Clone, Debug)]
#[command(group = ArgGroup::new("where").required(true).args(["seat", "branch"]))]
pub(in crate::cli) struct BookingArgs {
    /// Seat: BRANCH/SEAT, for example lindenhof/a-001
    #[arg(value_name = "SEAT", conflicts_with = "filter")]
    pub(in crate::cli) seat: Option<SeatPath>,
    /// Any seat of this branch, instead of SEAT
    #[arg(long, value_name = "B", value_parser = names::branch)]
    branch: Option<String>,
    /// Any seat of this area of the branch
    #[arg(long, value_name = "A", requires = "branch", conflicts_with = "seat")]
    area: Option<AreaName>,
    #[command(flatten)]
    filter: SeatFilter,
    /// Start: HH:MM today, or a date and time (2027-03-01T10:00)
    #[arg(long, value_name = "T")]
    pub(in crate::cli) from: TypedTime,
    /// End, in the same formats
    #[arg(long, value_name = "T")]
    pub(in crate::cli) to: TypedTime,
}

/// Options to book for another user.
#[derive(Args, Clone, Debug)]
pub(in crate::cli) struct OnBehalfArgs {
    /// Book for this user (staff only)
    #[arg(long = "for", value_name = "USER", value_parser = names::user, requires = "reason")]
    person: Option<String>,
    /// With --for: reason, for the audit log and the user
    #[arg(long, value_name = "TEXT", requires = "person")]
    reason: Option<String>,
    /// With --for: ignore the booking window, the notice time and quotas
    #[arg(long, requires = "person")]
    exempt: bool,
}

impl BookingArgs {
    /// Returns the branch, and the seat, area or branch to book in.
    fn target(&self) -> Result<(String, Target), CliError> {
        match (&self.seat, &self.branch, &self.area) {
            (Some(seat), _, _) => Ok((seat.branch.clone(), Target::Seat(seat.name.clone()))),
            (None, Some(branch), Some(area)) => Ok((branch.clone(), Target::Area(area.within(branch)))),
            (None, Some(branch), None) => Ok((branch.clone(), Target::Branch(branch.clone()))),
            (None, None, _) => Err(CliError::Usage("name what to book: SEAT, or --branch B".into())),
        }
    }

    pub(in crate::cli) async fn wish(&self, context: &Context) -> Result<v1::Wish, CliError> {
        let (branch, target) = self.target()?;
        Ok(v1::Wish {
            target: Some(target),
            amenities: self.filter.amenities(),
            accessible: self.filter.accessible,
            interval: Some(interval(context, &branch, &self.from, &self.to).await?),
            ..Default::default()
        })
    }

    pub(in crate::cli) fn branch_name(&self) -> Result<String, CliError> {
        self.target().map(|(branch, _)| branch)
    }

    /// Returns the times as they were typed, for a command to suggest.
    pub(in crate::cli) fn typed_times(&self) -> String {
        format!("--from {} --to {}", self.from, self.to)
    }

    /// Returns the seat, for example `main/r-101`, or the options that select any seat.
    pub(in crate::cli) fn typed_place(&self) -> String {
        match (&self.seat, &self.branch, &self.area) {
            (Some(seat), ..) => short(&seat.name),
            (None, Some(branch), Some(area)) => {
                format!("--branch {} --area {}", short(branch), names::id(&area.within(branch)))
            }
            (None, Some(branch), None) => format!("--branch {}", short(branch)),
            (None, None, _) => String::new(),
        }
    }
}

impl OnBehalfArgs {
    pub(in crate::cli) fn of(self, wish: v1::Wish) -> v1::Wish {
        let OnBehalfArgs { person, reason, exempt } = self;
        v1::Wish { on_behalf_of: person.unwrap_or_default(), reason: reason.unwrap_or_default(), exempt, ..wish }
    }
}
