//! Commands for your own account: password, sessions, calendar feed, followed branches.

use carrel_proto::client::new_request_id;
use carrel_proto::v1;
use clap::Subcommand;
use jiff::tz::TimeZone;

use crate::cli::accounts::NewPasswordSource;
use crate::cli::context::Context;
use crate::cli::errors::CliError;
use crate::cli::names::{self, short};
use crate::cli::table::table;
use crate::cli::time::shown;

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum AccountCommands {
    /// Change your password; this ends all your other sessions
    #[command(after_help = "Example:\n  printf 'the old one\\nthe new one\\n' | carrel password --password-stdin")]
    Password {
        #[command(flatten)]
        passwords: NewPasswordSource,
    },
    /// List your sessions, or end one
    Sessions {
        #[command(subcommand)]
        command: Option<SessionAction>,
    },
    /// Create or revoke the address of a calendar feed with your reservations
    #[command(subcommand)]
    Calendar(CalendarAction),
    /// Choose the branches whose announcements you get; without arguments, list them
    #[command(after_help = "\
You follow a branch automatically once you have used a seat there.

Examples:
  carrel follow lindenhof ried     # only these two
  carrel follow --none")]
    Follow {
        /// Names of branches, for example lindenhof
        #[arg(value_name = "B", value_parser = names::branch)]
        branches: Vec<String>,
        /// Follow no branch
        #[arg(long, conflicts_with = "branches")]
        none: bool,
    },
}

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum SessionAction {
    /// End a session; that device must log in again
    Revoke {
        /// Name of the session, as listed by `carrel sessions`
        #[arg(value_name = "SESSION")]
        session: String,
    },
}

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum CalendarAction {
    /// Create a calendar address; this invalidates the previous one
    Create,
    /// Invalidate the calendar address
    Revoke,
}

pub(in crate::cli) async fn run(context: &Context, command: AccountCommands) -> Result<(), CliError> {
    match command {
        AccountCommands::Password { passwords } => password(context, &passwords).await,
        AccountCommands::Sessions { command: None } => sessions(context).await,
        AccountCommands::Sessions { command: Some(SessionAction::Revoke { session }) } => {
            revoke(context, &session).await
        }
        AccountCommands::Calendar(CalendarAction::Create) => create_feed(context).await,
        AccountCommands::Calendar(CalendarAction::Revoke) => revoke_feed(context).await,
        AccountCommands::Follow { branches, none } if branches.is_empty() && !none => followed(context).await,
        AccountCommands::Follow { branches, none: _ } => follow(context, branches).await,
    }
}

async fn password(context: &Context, passwords: &NewPasswordSource) -> Result<(), CliError> {
    let (password, new_password) = passwords.read()?;
    let request = v1::ChangePasswordRequest { password, new_password };
    let response = context.wait(context.client()?.change_password(request)).await?;
    context.answer(&response, || "The password is changed. You are logged out everywhere else.".into())
}

async fn sessions(context: &Context) -> Result<(), CliError> {
    let response = context.wait(context.client()?.list_sessions(v1::ListSessionsRequest::default())).await?;
    context.answer(&response, || {
        let here = TimeZone::system();
        let row = |session: &v1::Session| {
            let note = if session.current { "this one" } else { "" };
            let since = shown(session.create_time.as_ref(), &here);
            [short(&session.name), since, shown(session.expire_time.as_ref(), &here), note.to_owned()]
        };
        table(["SESSION", "SINCE", "UNTIL", ""], response.sessions.iter().map(row).collect(), "None.")
    })
}

async fn revoke(context: &Context, session: &str) -> Result<(), CliError> {
    let name = format!("sessions/{}", session.trim_start_matches("sessions/"));
    let request = v1::RevokeSessionRequest { request_id: new_request_id(), name };
    let response = context.wait(context.client()?.revoke_session(request)).await?;
    context.answer(&response, || "The session has ended.".into())
}

async fn create_feed(context: &Context) -> Result<(), CliError> {
    let response = context.wait(context.client()?.create_calendar_feed(v1::CreateCalendarFeedRequest {})).await?;
    context.answer(&response, || {
        let at = context.endpoint().trim_end_matches('/');
        format!(
            "Subscribe to {at}{}\nAnyone with this address can see your reservations. It is shown only once.",
            response.path
        )
    })
}

async fn revoke_feed(context: &Context) -> Result<(), CliError> {
    let request = v1::RevokeCalendarFeedRequest { request_id: new_request_id() };
    let response = context.wait(context.client()?.revoke_calendar_feed(request)).await?;
    context.answer(&response, || "The calendar address is invalid now.".into())
}

async fn followed(context: &Context) -> Result<(), CliError> {
    let request = v1::GetNotificationPreferencesRequest::default();
    let response = context.wait(context.client()?.get_notification_preferences(request)).await?;
    context.answer(&response, || {
        let followed = response.preferences.clone().unwrap_or_default().followed_branches;
        let rows = followed.iter().map(|branch| [short(branch)]).collect();
        table(["BRANCH"], rows, "You follow no branch. You get only announcements to everyone.")
    })
}

async fn follow(context: &Context, followed_branches: Vec<String>) -> Result<(), CliError> {
    let preferences = Some(v1::NotificationPreferences { followed_branches });
    let request = v1::UpdateNotificationPreferencesRequest { request_id: new_request_id(), preferences };
    let response = context.wait(context.client()?.update_notification_preferences(request)).await?;
    context.answer(&response, || "Saved. You always get announcements to everyone.".into())
}
