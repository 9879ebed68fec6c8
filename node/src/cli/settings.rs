//! Commands for the settings of the institution.

use std::path::PathBuf;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carrel_proto::client::new_request_id;
use carrel_proto::v1;
use clap::Subcommand;
use clap::builder::PossibleValuesParser;
use jiff::tz::TimeZone;
use tonic::Code;

use super::context::Context;
use super::errors::CliError;
use super::names::short;
use super::table::table;
use super::time::shown;
use crate::{message_file, text_file};

/// Settings that have one value.
const NAMES: [&str; 24] = [
    "library_name",
    "page_address",
    "idle_minutes",
    "trusted_domains",
    "accounts_shown_to",
    "patrons_write_to",
    "allowed_origins",
    "closed_registration",
    "first_weekday",
    "retention.reservation_days",
    "retention.message_days",
    "retention.audit_days",
    "retention.address_days",
    "retention.account_days",
    "appearance.logo",
    "appearance.colour",
    "appearance.imprint_url",
    "appearance.privacy_url",
    "appearance.accessibility_url",
    "appearance.house_rules_url",
    "appearance.languages",
    "limits.requests_per_second",
    "limits.log_ins_per_second",
    "limits.messages_per_minute",
];

#[derive(Debug, Subcommand)]
pub(super) enum SettingsCommands {
    /// Show or change the settings of the institution: its name, its address, and how people sign in (admins only)
    #[command(subcommand)]
    Settings(SettingsAction),
}

#[derive(Debug, Subcommand)]
pub(super) enum SettingsAction {
    /// Show the settings, or an earlier revision of them
    Show {
        /// Number of an earlier revision, as listed by `carrel settings history`
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(i64).range(1..))]
        revision: Option<i64>,
    },
    /// Change one setting
    #[command(after_help = "\
Sign-in providers are changed with: carrel settings export, carrel settings import

Examples:
  carrel settings set library_name 'University Library'
  carrel settings set page_address https://seats.example.org
  carrel settings set appearance.logo logo.svg          # a file of at most 32 KiB
  carrel settings set idle_minutes 30                   # unused sessions end after half an hour; 0: after a week
  carrel settings set trusted_domains example.org,students.example.org
  carrel settings set retention.reservation_days 60     # then a reservation loses its holder, for good; 0: never
  carrel settings set accounts_shown_to staff           # only staff may list accounts; everybody: all may
  carrel settings set patrons_write_to staff            # patrons write to staff only; everybody: to each other, too")]
    Set {
        /// Name of the setting
        #[arg(value_parser = PossibleValuesParser::new(NAMES))]
        name: String,
        /// New value; an empty text removes it
        value: String,
        /// Dry run: show what would change, and change nothing
        #[arg(long)]
        dry_run: bool,
    },
    /// Replace all settings with a YAML file
    Import {
        /// File with the settings, in the format of `carrel settings export`
        file: PathBuf,
        /// Dry run: show what would change, and change nothing
        #[arg(long)]
        dry_run: bool,
    },
    /// Print the settings as YAML, which can be imported again
    Export,
    /// List the newest changes, with their authors
    History,
    /// Return to an earlier revision
    Restore {
        /// Number of the revision, as listed by `carrel settings history`
        #[arg(value_name = "N", value_parser = clap::value_parser!(i64).range(1..))]
        revision: i64,
        /// Dry run: show what would change, and change nothing
        #[arg(long)]
        dry_run: bool,
    },
}

pub(super) async fn run(
    context: &Context,
    SettingsCommands::Settings(command): SettingsCommands,
) -> Result<(), CliError> {
    match command {
        SettingsAction::Show { revision } => show(context, revision.unwrap_or_default()).await,
        SettingsAction::Export => show(context, 0).await,
        SettingsAction::Set { name, value, dry_run } => {
            let current = current(context, 0).await?;
            let mut settings = current.settings.unwrap_or_default();
            set(&mut settings, &name, value)?;
            let change = v1::UpdateSettingsRequest { settings: Some(settings), ..Default::default() };
            update(context, change, current.revision, dry_run).await
        }
        SettingsAction::Import { file, dry_run } => {
            let doing = || format!("reading {}", file.display());
            let bytes = std::fs::read(&file).map_err(|source| CliError::Local { doing: doing(), source })?;
            let text =
                text_file::decode(&bytes).map_err(|_| CliError::Usage(format!("{} is not UTF-8", file.display())))?;
            let settings: v1::Settings = message_file::read(&text).map_err(|faults| {
                let problem = format!("{}: {faults}", file.display());
                CliError::refused(Code::InvalidArgument, "FIELD_INVALID", problem)
            })?;
            let revision = current(context, 0).await?.revision;
            let change = v1::UpdateSettingsRequest { settings: Some(settings), ..Default::default() };
            update(context, change, revision, dry_run).await
        }
        SettingsAction::History => history(context).await,
        SettingsAction::Restore { revision, dry_run } => {
            let expected = current(context, 0).await?.revision;
            let change = v1::UpdateSettingsRequest { restore_revision: revision, ..Default::default() };
            update(context, change, expected, dry_run).await
        }
    }
}

async fn current(context: &Context, revision: i64) -> Result<v1::GetSettingsResponse, CliError> {
    context.wait(context.client()?.get_settings(v1::GetSettingsRequest { revision, read: None })).await
}

async fn show(context: &Context, revision: i64) -> Result<(), CliError> {
    let response = current(context, revision).await?;
    context.answer(&response, || {
        let settings = response.settings.clone().unwrap_or_default();
        if settings == v1::Settings::default() {
            "# Nothing is set.".to_owned()
        } else {
            message_file::write(&settings)
        }
    })
}

fn set(settings: &mut v1::Settings, name: &str, value: String) -> Result<(), CliError> {
    let is = |problem: &str| CliError::Usage(format!("'{value}' is {problem}"));
    let number =
        |unit| if value.is_empty() { Ok(0) } else { value.parse().map_err(|_| is(&format!("no number of {unit}"))) };
    let list = || value.split(',').map(str::trim).filter(|item| !item.is_empty()).map(str::to_owned).collect();
    match name {
        "library_name" => settings.library_name = value,
        "page_address" => settings.page_address = value,
        "idle_minutes" => settings.idle_minutes = number("minutes")?,
        "retention.reservation_days" => settings.retention.get_or_insert_default().reservation_days = number("days")?,
        "retention.message_days" => settings.retention.get_or_insert_default().message_days = number("days")?,
        "retention.audit_days" => settings.retention.get_or_insert_default().audit_days = number("days")?,
        "retention.address_days" => settings.retention.get_or_insert_default().address_days = number("days")?,
        "retention.account_days" => settings.retention.get_or_insert_default().account_days = number("days")?,
        "appearance.logo" => settings.appearance.get_or_insert_default().logo = logo(&value)?,
        "appearance.colour" => settings.appearance.get_or_insert_default().colour = value,
        "appearance.imprint_url" => settings.appearance.get_or_insert_default().imprint_url = value,
        "appearance.privacy_url" => settings.appearance.get_or_insert_default().privacy_url = value,
        "appearance.accessibility_url" => settings.appearance.get_or_insert_default().accessibility_url = value,
        "appearance.house_rules_url" => settings.appearance.get_or_insert_default().house_rules_url = value,
        "appearance.languages" => settings.appearance.get_or_insert_default().languages = list(),
        "limits.requests_per_second" => {
            settings.limits.get_or_insert_default().requests_per_second = number("requests")?
        }
        "limits.log_ins_per_second" => settings.limits.get_or_insert_default().log_ins_per_second = number("log-ins")?,
        "limits.messages_per_minute" => {
            settings.limits.get_or_insert_default().messages_per_minute = number("messages")?
        }
        "accounts_shown_to" => settings.accounts_shown_to = circle(&value)?,
        "patrons_write_to" => settings.patrons_write_to = circle(&value)?,
        "closed_registration" => {
            settings.closed_registration =
                !value.is_empty() && value.parse().map_err(|_| is("neither true nor false"))?
        }
        "first_weekday" => settings.set_first_weekday(match value.to_lowercase().as_str() {
            "" | "monday" => v1::settings::FirstWeekday::Unspecified,
            "saturday" => v1::settings::FirstWeekday::Saturday,
            "sunday" => v1::settings::FirstWeekday::Sunday,
            _ => return Err(is("not monday, saturday or sunday")),
        }),
        "allowed_origins" => settings.allowed_origins = list(),
        _ => settings.trusted_domains = list(),
    }
    Ok(())
}

/// Returns an image file as a `data:` URL. An empty name stands for no logo.
fn logo(file: &str) -> Result<String, CliError> {
    if file.is_empty() {
        return Ok(String::new());
    }
    let bytes = std::fs::read(file).map_err(|source| CliError::Local { doing: format!("reading {file}"), source })?;
    let kind =
        file.rsplit('.').next().unwrap_or_default().to_lowercase().replace("jpg", "jpeg").replace("svg", "svg+xml");
    Ok(format!("data:image/{kind};base64,{}", STANDARD.encode(bytes)))
}

fn circle(value: &str) -> Result<i32, CliError> {
    match value {
        "staff" => Ok(v1::settings::Circle::Staff.into()),
        "" | "everybody" => Ok(v1::settings::Circle::Unspecified.into()),
        _ => Err(CliError::Usage(format!("'{value}' is neither everybody nor staff"))),
    }
}

async fn update(
    context: &Context,
    change: v1::UpdateSettingsRequest,
    revision: i64,
    dry_run: bool,
) -> Result<(), CliError> {
    let (request_id, expected_revision) = (new_request_id(), Some(revision));
    let request = v1::UpdateSettingsRequest { request_id, expected_revision, validate_only: dry_run, ..change };
    let response = context.wait(context.client()?.update_settings(request)).await?;
    context.answer(&response, || {
        let changes: Vec<String> = response.changes.iter().map(change_text).collect();
        match (changes.is_empty(), dry_run) {
            (true, _) => "Nothing is different.".to_owned(),
            (false, true) => format!("Would change:\n  {}\nNothing was changed.", changes.join("\n  ")),
            (false, false) => {
                let back = match revision {
                    0 => String::new(),
                    revision => format!("\nTo go back: carrel settings restore {revision}"),
                };
                format!("Changed, as revision {}:\n  {}{back}", response.revision, changes.join("\n  "))
            }
        }
    })
}

fn change_text(v1::SettingChange { field, before, after }: &v1::SettingChange) -> String {
    let or_none = |value: &str| if value.is_empty() { "nothing".to_owned() } else { format!("'{value}'") };
    format!("{field}: {} -> {}", or_none(before), or_none(after))
}

async fn history(context: &Context) -> Result<(), CliError> {
    let request = v1::ListSettingsRevisionsRequest::default();
    let response = context.wait(context.client()?.list_settings_revisions(request)).await?;
    context.answer(&response, || {
        let here = TimeZone::system();
        let row = |revision: &v1::list_settings_revisions_response::Revision| {
            let changes: Vec<String> = revision.changes.iter().map(change_text).collect();
            let when = shown(revision.time.as_ref(), &here);
            [revision.revision.to_string(), when, short(&revision.author), changes.join("; ")]
        };
        let rows = response.revisions.iter().map(row).collect();
        table(["REVISION", "WHEN", "BY", "CHANGES"], rows, "The settings were never changed.")
    })
}
