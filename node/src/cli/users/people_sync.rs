//! The command that makes the accounts follow the institution's directory: users sync.

use std::path::{Path, PathBuf};

use carrel_proto::client::{LONGEST_DEADLINE, Options};
use carrel_proto::v1;
use carrel_proto::v1::sync_users_response::Step;
use clap::Args;
use tonic::Code;

use crate::cli::context::Context;
use crate::cli::errors::CliError;
use crate::cli::names::short;
use crate::cli::table::plain;
use crate::cli::user_import::PATIENT;

/// A slow sync is not started again, because the second attempt would count only the people who were left.
const ONE_LONG_ATTEMPT: Options = Options { attempt_timeout: LONGEST_DEADLINE, deadline: LONGEST_DEADLINE, ..PATIENT };

pub(in crate::cli) const HELP: &str = "\
The file lists everybody who belongs to the institution now: a table (.csv, .xlsx, .ods) as for `carrel users import`. \
People are recognised by external_id, and without one by their login. Accounts that were made in another way never end.

Run it every night, after a dry run in daylight:
  carrel users sync people.csv --dry-run
  carrel users sync people.csv

The command refuses to end more than 5 % of the accounts, because an empty or an old file would end everybody.";

#[derive(Args, Debug)]
pub(in crate::cli) struct SyncArgs {
    /// Table with everybody who belongs to the institution now
    file: PathBuf,
    /// Dry run: list who would come, change and go, and change nothing
    #[arg(long)]
    dry_run: bool,
    /// Largest share of the accounts that may end, in percent
    #[arg(long, value_name = "PERCENT", default_value_t = 5, value_parser = clap::value_parser!(i32).range(1..=100))]
    max_ended: i32,
}

pub(in crate::cli) async fn run(
    context: &Context,
    SyncArgs { file, dry_run, max_ended }: SyncArgs,
) -> Result<(), CliError> {
    let content = std::fs::read(&file)
        .map_err(|source| CliError::Local { doing: format!("reading {}", file.display()), source })?;
    let request = v1::SyncUsersRequest {
        file_name: file_name(&file),
        content,
        max_ended_percent: max_ended,
        validate_only: dry_run,
    };
    let again = "Run the command again: it continues where it stopped.";
    let response = context.wait(context.client()?.with_options(ONE_LONG_ATTEMPT).sync_users(request)).await;
    let response = response.map_err(|failure| failure.advise_if_in_doubt(|| again.to_owned()))?;
    if response.fault_count > 0 {
        let faults = response.faults.iter().map(|fault| format!("\n  line {}: {}", fault.line, plain(&fault.problem)));
        let message = format!("{} has {} errors:{}", file.display(), response.fault_count, faults.collect::<String>());
        return Err(CliError::refused(Code::InvalidArgument, "FIELD_INVALID", message));
    }
    if !response.unread.is_empty() {
        context.remark(&format!("Columns and sheets that were not read: {}", plain(&response.unread.join(", "))));
    }
    context.answer(&response, || text_of(&response, dry_run))
}

fn file_name(path: &Path) -> String {
    path.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default()
}

fn text_of(response: &v1::SyncUsersResponse, dry_run: bool) -> String {
    let v1::SyncUsersResponse { created_count, changed_count, ended_count, people, refused, .. } = response;
    let mut text = if dry_run {
        format!("Accounts to create: {created_count}, to change: {changed_count}, to end: {ended_count}.")
    } else {
        format!("Accounts created: {created_count}, changed: {changed_count}, ended: {ended_count}.")
    };
    if dry_run {
        text += " Nothing was changed.";
        for person in people {
            let step = match person.step() {
                Step::Created => "create",
                Step::Changed => "change",
                Step::Ended => "end",
                Step::Unspecified => "?",
            };
            let lost = match person.lost_reservation_count {
                0 => String::new(),
                count => format!(", who loses {count} reservations"),
            };
            text += &format!("\n  {step} {}{lost}", short(&person.user));
        }
        let listed = i32::try_from(people.len()).unwrap_or(i32::MAX);
        let more = created_count + changed_count + ended_count - listed;
        if more > 0 {
            text += &format!("\n  and {more} more");
        }
    }
    for person in refused {
        text += &format!("\nNot changed: {}: {}", short(&person.user), person.message);
    }
    text
}
