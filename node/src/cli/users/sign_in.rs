//! Log-in through a browser, the check of identity providers, and one-time codes.

use std::io::{self, IsTerminal, Write};
use std::time::{Duration, Instant};

use carrel_proto::v1;
use carrel_proto::v1::sign_in_check::Outcome;
use carrel_proto::v1::sign_in_provider::Kind;
use clap::Subcommand;

use crate::cli::accounts::PasswordSource;
use crate::cli::context::Context;
use crate::cli::errors::CliError;
use crate::cli::names::{self, short};
use crate::cli::session::StoredSession;
use crate::cli::table::table;
use crate::grpc::session::SessionToken;
use crate::{device_code, one_time_code};

/// Time in which somebody must confirm the log-in in a browser.
const CONFIRM_WITHIN: Duration = Duration::from_secs(10 * 60);
const ASK_EVERY: Duration = Duration::from_secs(2);

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum SignInCommands {
    /// Check the log-in with accounts of the institution (admins only)
    #[command(subcommand)]
    Sso(SsoAction),
    /// Protect your password with one-time codes from an app
    #[command(subcommand)]
    SecondFactor(SecondFactorAction),
}

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum SsoAction {
    /// Test the connection to an identity provider, and print an address that shows what it releases about you
    #[command(
        after_help = "Each node has its own secrets and its own clock. Check one of them with --endpoints URL.\n\n\
                            Example:\n  carrel sso check campus"
    )]
    Check {
        /// Name of the provider in the settings [default: all of them]
        provider: Option<String>,
    },
}

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum SecondFactorAction {
    /// Turn on one-time codes, or change to another app
    #[command(after_help = "Keep the key in a safe place. It sets up another app if this one is lost.")]
    On {
        #[command(flatten)]
        password: PasswordSource,
        /// Key in Base32 [default: a new one is drawn and printed]
        #[arg(long, requires = "code")]
        key: Option<String>,
        /// Code that the app shows for the key [default: asked for]
        #[arg(long, requires = "key")]
        code: Option<String>,
        /// Code of the former key, if one-time codes are on already
        #[arg(long, value_name = "CODE", default_value = "", hide_default_value = true)]
        former_code: String,
    },
    /// Turn off one-time codes; admins can do this for a user who has lost the app
    Off {
        /// Name of the account [default: your own]
        #[arg(value_parser = names::user)]
        name: Option<String>,
        #[command(flatten)]
        password: PasswordSource,
        /// Code that your own app shows, if your password needs one
        #[arg(long, default_value = "", hide_default_value = true)]
        code: String,
    },
}

pub(in crate::cli) async fn run(context: &Context, command: SignInCommands) -> Result<(), CliError> {
    match command {
        SignInCommands::Sso(SsoAction::Check { provider }) => check(context, provider).await,
        SignInCommands::SecondFactor(SecondFactorAction::On { password, key, code, former_code }) => {
            turn_on(context, password.read(false)?, key.zip(code), former_code).await
        }
        SignInCommands::SecondFactor(SecondFactorAction::Off { name, password, code }) => {
            let user = name.unwrap_or_default();
            let request = v1::RemoveSecondFactorRequest { user, password: password.read(false)?, code };
            let response = context.wait(context.client()?.remove_second_factor(request)).await?;
            context.answer(&response, || "One-time codes are off.".into())
        }
    }
}

/// Logs in with a session that somebody confirms in a browser. The token is drawn here and never leaves this computer,
/// except in calls.
pub(in crate::cli) async fn log_in_by_browser(context: &Context) -> Result<(), CliError> {
    let settings = context.wait(context.anonymous().get_public_settings(Default::default())).await?;
    let page = if settings.page_address.is_empty() { context.endpoint() } else { &settings.page_address };
    let token = SessionToken::draw().map_err(|_| no_random_numbers())?;
    let code = device_code::write(token.digest().0);
    context.remark(&format!(
        "Open this address in a browser, on any computer, and log in there:\n\n  {}/device/{code}\n\nThe page shows the \
         code {}. Confirm it within 10 minutes.",
        page.trim_end_matches('/'),
        device_code::short(&code)
    ));
    let token = token.to_text();
    let client = context.anonymous().with_session(&token).map_err(|_| no_random_numbers())?;
    let begun = Instant::now();
    let session = loop {
        match context.wait(client.get_session(v1::GetSessionRequest::default())).await {
            Ok(session) => break session,
            Err(error) if error.reason() == Some("SESSION_EXPIRED") && begun.elapsed() < CONFIRM_WITHIN => {}
            Err(error) if error.reason() == Some("SESSION_EXPIRED") => {
                let again = "nobody has confirmed the log-in in time; try again with: carrel login --sso";
                return Err(CliError::Usage(again.into()));
            }
            Err(error) => return Err(error),
        }
        tokio::time::sleep(ASK_EVERY).await;
    };
    let user = session.user.as_ref().map(|user| user.name.clone()).unwrap_or_default();
    let text = format!("Logged in as {}.", short(&user));
    context.store.save(&StoredSession { user, token })?;
    context.answer(&session, || text)
}

fn no_random_numbers() -> CliError {
    let source = io::Error::other("the operating system gives no random numbers");
    CliError::Local { doing: "drawing a session token".into(), source }
}

/// Asks for a one-time code, if somebody is there to answer.
pub(in crate::cli) fn ask_for_code(prompt: &str) -> Result<String, CliError> {
    if !io::stdin().is_terminal() {
        return Err(CliError::Usage("a one-time code is needed: add it with --code CODE".into()));
    }
    let failed = |source| CliError::Local { doing: "reading the code".into(), source };
    let mut typed = String::new();
    write!(io::stderr(), "{prompt}").and_then(|()| io::stdin().read_line(&mut typed)).map_err(failed)?;
    Ok(typed.trim().to_owned())
}

async fn check(context: &Context, provider: Option<String>) -> Result<(), CliError> {
    let providers = match provider {
        Some(provider) => vec![provider],
        None => {
            let settings = context.wait(context.anonymous().get_public_settings(Default::default())).await?;
            let known = settings.providers.into_iter().filter(|provider| provider.kind() == Kind::OpenidConnect);
            known.map(|provider| provider.name).collect()
        }
    };
    if providers.is_empty() {
        return Err(CliError::Usage("the settings have no provider with OpenID Connect".into()));
    }
    let mut has_failed = false;
    for provider in providers {
        let request = v1::CheckSignInProviderRequest { provider: provider.clone() };
        let response = context.wait(context.client()?.check_sign_in_provider(request)).await?;
        has_failed |= response.checks.iter().any(|check| check.outcome() == Outcome::Failed);
        context.answer(&response, || shown(&provider, &response))?;
    }
    if has_failed { Err(CliError::Told) } else { Ok(()) }
}

fn shown(provider: &str, response: &v1::CheckSignInProviderResponse) -> String {
    let outcome = |check: &v1::SignInCheck| match check.outcome() {
        Outcome::Ok => "ok",
        Outcome::Warning => "warning",
        Outcome::Failed => "FAILED",
        Outcome::Unspecified => "?",
    };
    let row = |check: &v1::SignInCheck| [check.subject.clone(), outcome(check).to_owned(), check.detail.clone()];
    let checks = table([provider, "OUTCOME", "DETAIL"], response.checks.iter().map(row).collect(), "");
    if response.trial_url.is_empty() {
        return checks;
    }
    format!("{checks}\n\nSee what the provider releases about you, and what follows from it:\n  {}", response.trial_url)
}

/// Turns on one-time codes with a key of the caller, or with a new one.
async fn turn_on(
    context: &Context,
    password: String,
    given: Option<(String, String)>,
    former_code: String,
) -> Result<(), CliError> {
    let (key, code) = match given {
        Some(given) => given,
        None => {
            let mut key = [0; one_time_code::KEY_BYTES];
            getrandom::fill(&mut key).map_err(|_| no_random_numbers())?;
            let key = one_time_code::key_to_text(&key);
            let user = context.store.load()?.map(|session| short(&session.user)).unwrap_or_default();
            context.remark(&format!(
                "Add an account to your authenticator app, with this key:\n\n  {key}\n\nor with this address:\n\n  \
                 otpauth://totp/Carrel:{user}?secret={key}&issuer=Carrel\n"
            ));
            let code = ask_for_code("Code that the app shows now: ")?;
            (key, code)
        }
    };
    let request = v1::SetSecondFactorRequest { password, key, code, former_code };
    let response = context.wait(context.client()?.set_second_factor(request)).await?;
    context.answer(&response, || "One-time codes are on. Keep the key in a safe place.".into())
}
