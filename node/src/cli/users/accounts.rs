//! Commands for accounts and sessions: register, login, logout, whoami, my-data, users.

use std::io::{self, IsTerminal, Read, Write};
use std::path::PathBuf;

use carrel_proto::client::new_request_id;
use carrel_proto::v1;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};
use jiff::tz::TimeZone;

use crate::cli::context::Context;
use crate::cli::errors::CliError;
use crate::cli::forgotten;
use crate::cli::json;
use crate::cli::names::{self, short};
use crate::cli::pages::{self, PAGE_SIZE};
use crate::cli::people;
use crate::cli::people_sync;
use crate::cli::session::StoredSession;
use crate::cli::sign_in;
use crate::cli::table::{counted, table, words};
use crate::cli::time::{days_from_now, shown, shown_date};
use crate::cli::user_import;
use crate::text_file;

/// Most bytes read as a password. The rules allow less; the limit guards against reading a large file by mistake.
const LONGEST_PASSWORD_BYTES: u64 = 64 << 10;

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum LoginCommands {
    /// Create an account
    #[command(after_help = "Example:\n  echo 'correct horse' | carrel register amy --password-stdin")]
    Register {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user_id)]
        name: String,
        #[command(flatten)]
        password: PasswordSource,
    },
    /// Log in; the commands that follow use this session
    #[command(
        after_help = "Examples:\n  echo 'correct horse' | carrel login amy --password-stdin\n  carrel login --sso"
    )]
    Login {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user_id, required_unless_present = "sso")]
        name: Option<String>,
        #[command(flatten)]
        password: PasswordSource,
        /// One-time code from your app, if your password needs one [default: asked for]
        #[arg(long)]
        code: Option<String>,
        /// Log in through a browser on any computer, in every way that the web page offers
        #[arg(long, conflicts_with_all = ["name", "password_stdin", "code"])]
        sso: bool,
    },
    /// Set a new password with a code, if you have forgotten the old one
    #[command(after_help = "\
The library's staff can give you a code. Without --code, the command asks for one by e-mail.

Examples:
  carrel reset-password amy
  carrel reset-password amy --code K7MQ-2QPX-9F3T")]
    ResetPassword {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user_id)]
        name: String,
        /// Code from the staff or from the e-mail
        #[arg(long)]
        code: Option<String>,
        #[command(flatten)]
        password: PasswordSource,
    },
    /// Log out
    Logout,
    /// Show which user is logged in
    Whoami,
    /// Print all data stored about you, as JSON
    MyData,
    /// List, create, suspend and delete accounts; change roles
    #[command(subcommand)]
    Users(UserAction),
}

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum UserAction {
    /// List all accounts, or those whose name matches a pattern
    #[command(after_help = "Example:\n  carrel users list 'a*'      # * matches any text, ? one character")]
    List {
        /// Pattern for names, for example 'a*'
        glob: Option<String>,
    },
    /// Show what is known about you, or about another person: name, groups, card (staff only)
    Show {
        /// Name of the account [default: your own]
        #[arg(value_parser = names::user)]
        name: Option<String>,
    },
    /// Change a person's name, groups, card or identities (admins only)
    #[command(after_help = people::HELP)]
    Set(Box<people::PersonArgs>),
    /// Give an account another name; the old one refers to it for half a year (staff only)
    #[command(after_help = "Example:\n  carrel users rename amy amy.bell@example.org")]
    Rename {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user_id)]
        name: String,
        /// New name of the account
        #[arg(value_parser = names::user_id)]
        new_name: String,
    },
    /// Make one account of two that belong to the same person; this cannot be undone (staff only)
    ///
    /// Reservations, waiting list entries, strikes and messages move to the account that stays. It keeps its role and
    /// its password. Without --yes, the command only checks whether the merge is possible.
    #[command(after_help = "Example:\n  carrel users merge amy --into amy.bell@example.org --yes")]
    Merge {
        /// Name of the account that goes
        #[arg(value_parser = names::user)]
        name: String,
        /// Name of the account that stays
        #[arg(long, value_name = "NAME", value_parser = names::user)]
        into: String,
        /// Merge the accounts
        #[arg(long)]
        yes: bool,
    },
    /// Print a code with which a person who has forgotten the password can set a new one (staff only)
    ResetPassword {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user)]
        name: String,
    },
    /// Make the accounts follow a file with everybody who belongs to the institution now (admins only)
    #[command(after_help = people_sync::HELP)]
    Sync(people_sync::SyncArgs),
    /// Delete an account, its reservations and its waiting list entries
    #[command(after_help = "On a terminal, the command asks for the name again. Scripts use --yes.")]
    Delete {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user)]
        name: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Give an account a role (admins only)
    #[command(after_help = "Example:\n  carrel users set-role patron librarian --branch lindenhof --branch ried")]
    SetRole {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user)]
        name: String,
        /// New role of the account
        #[arg(value_parser = role_parser(), ignore_case = true)]
        role: v1::Role,
        /// Branch that the librarian works for; may be repeated
        #[arg(long = "branch", value_name = "B", value_parser = names::branch)]
        branches: Vec<String>,
    },
    /// Create many accounts from a file with hashed passwords (admins only)
    #[command(after_help = user_import::HELP)]
    Import {
        /// File with the accounts: FILE.csv, FILE.xlsx, FILE.ods or FILE.yaml
        file: PathBuf,
        /// Dry run: check the file, list the accounts that would be created, and change nothing
        #[arg(long)]
        dry_run: bool,
    },
    /// Print the hash of a password, for a file to import; needs no cluster
    #[command(after_help = "Example:\n  echo 'correct horse' | carrel users hash --password-stdin")]
    Hash {
        #[command(flatten)]
        password: PasswordSource,
    },
    /// Suspend a user: no new reservations for some days (staff only)
    #[command(after_help = "Example:\n  carrel users suspend patron --days 7 --reason 'left rubbish again'")]
    Suspend {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user)]
        name: String,
        /// Length of the suspension in days
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=365))]
        days: u16,
        /// Reason, for the audit log and the user
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// End a suspension and waive the strikes that caused it (staff only)
    Unsuspend {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user)]
        name: String,
        /// Reason, for the audit log and the user
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// List your strikes, or those of another user (staff only)
    Strikes {
        /// Name of the account [default: your own]
        #[arg(value_parser = names::user)]
        name: Option<String>,
    },
    /// Waive a strike (staff only)
    #[command(after_help = "Example:\n  carrel users waive patron 1 --reason 'the lift was stuck'")]
    Waive {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user)]
        name: String,
        /// Number of the reservation that the strike is for, for example 17
        #[arg(value_name = "R", value_parser = names::reservation)]
        reservation: String,
        /// Reason, for the audit log and the user
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// Record whether a user needs an accessible seat and may book reserved ones (staff only)
    NeedsAccessible {
        /// Name of the account, for example amy
        #[arg(value_parser = names::user)]
        name: String,
        /// Set yes if the user needs an accessible seat, otherwise no
        #[arg(action = clap::ArgAction::Set)]
        #[arg(value_parser = PossibleValuesParser::new(["yes", "no"]).map(|word| word == "yes"))]
        needs_accessible: bool,
    },
}

#[derive(Args, Debug)]
pub(in crate::cli) struct PasswordSource {
    /// Read the password from standard input, one line
    #[arg(long)]
    password_stdin: bool,
}

pub(in crate::cli) async fn run(context: &Context, command: LoginCommands) -> Result<(), CliError> {
    match command {
        LoginCommands::Register { name, password } => register(context, name, password.read(true)?).await,
        LoginCommands::Login { name: Some(name), password, code, .. } => {
            login(context, name, password.read(false)?, code).await
        }
        LoginCommands::Login { name: None, .. } => sign_in::log_in_by_browser(context).await,
        LoginCommands::ResetPassword { name, code: Some(code), password } => {
            forgotten::reset(context, name, code, password.read(true)?).await
        }
        LoginCommands::ResetPassword { name, code: None, .. } => forgotten::ask(context, name).await,
        LoginCommands::Logout => logout(context).await,
        LoginCommands::Whoami => whoami(context).await,
        LoginCommands::MyData => my_data(context).await,
        LoginCommands::Users(UserAction::Import { file, dry_run }) => {
            user_import::import(context, &file, dry_run).await
        }
        LoginCommands::Users(UserAction::Hash { password }) => user_import::print_hash(&password.read(true)?),
        LoginCommands::Users(UserAction::Suspend { name, days, reason }) => suspend(context, name, days, reason).await,
        LoginCommands::Users(UserAction::Unsuspend { name, reason }) => unsuspend(context, name, reason).await,
        LoginCommands::Users(UserAction::Strikes { name }) => strikes(context, name.unwrap_or_default()).await,
        LoginCommands::Users(UserAction::Waive { name, reservation, reason }) => {
            waive(context, name, reservation, reason).await
        }
        LoginCommands::Users(UserAction::NeedsAccessible { name, needs_accessible }) => {
            needs_accessible_seat(context, name, needs_accessible).await
        }
        LoginCommands::Users(UserAction::List { glob }) => list_users(context, glob.unwrap_or_default()).await,
        LoginCommands::Users(UserAction::Show { name }) => people::show(context, name.unwrap_or_default()).await,
        LoginCommands::Users(UserAction::Set(person)) => people::set(context, *person).await,
        LoginCommands::Users(UserAction::Rename { name, new_name }) => people::rename(context, name, new_name).await,
        LoginCommands::Users(UserAction::Merge { name, into, yes }) => people::merge(context, name, into, yes).await,
        LoginCommands::Users(UserAction::ResetPassword { name }) => forgotten::offer(context, name).await,
        LoginCommands::Users(UserAction::Sync(sync)) => people_sync::run(context, sync).await,
        LoginCommands::Users(UserAction::Delete { name, yes }) => delete_user(context, name, yes).await,
        LoginCommands::Users(UserAction::SetRole { name, role, branches }) => {
            set_role(context, name, role, branches).await
        }
    }
}

async fn register(context: &Context, user_id: String, password: String) -> Result<(), CliError> {
    let request = v1::RegisterRequest { request_id: new_request_id(), user_id: user_id.clone(), password };
    // The session matters only where registration is closed: then staff create the accounts.
    let response = context.wait(context.client()?.register(request)).await?;
    context.answer(&response, || format!("Account {user_id} created. Log in with: carrel login {user_id}"))
}

async fn login(context: &Context, user_id: String, password: String, code: Option<String>) -> Result<(), CliError> {
    let client = context.anonymous();
    let with_code = |code: String| {
        let request = v1::LoginWithCodeRequest { user_id: user_id.clone(), password: password.clone(), code };
        context.wait(client.login_with_code(request))
    };
    let response = match code {
        Some(code) => with_code(code).await?,
        None => {
            let request = v1::LoginRequest { user_id: user_id.clone(), password: password.clone() };
            match context.wait(client.login(request)).await {
                Err(error) if error.reason() == Some("CODE_NEEDED") => {
                    with_code(sign_in::ask_for_code("Code from your app: ")?).await?
                }
                answer => answer?,
            }
        }
    };
    let user = response.user.as_ref().map_or_else(|| format!("users/{user_id}"), |user| user.name.clone());
    context.store.save(&StoredSession { user, token: response.session_token.clone() })?;
    context.answer(&response, || {
        let until = shown(response.expire_time.as_ref(), &TimeZone::system());
        format!("Logged in as {user_id} until {until}.{}", unread_note(response.unread_count))
    })
}

async fn logout(context: &Context) -> Result<(), CliError> {
    if context.store.load()?.is_none() {
        return context.answer(&v1::LogoutResponse::default(), || "You were not logged in.".into());
    }
    let request = v1::LogoutRequest { request_id: new_request_id() };
    let response = match context.wait(context.client()?.logout(request)).await {
        // The session has already ended, so the logout has succeeded.
        Err(CliError::Refused { refusal, .. }) if refusal.code == tonic::Code::Unauthenticated => Default::default(),
        other => other?,
    };
    context.store.remove()?;
    context.answer(&response, || "Logged out.".into())
}

async fn whoami(context: &Context) -> Result<(), CliError> {
    let response = context.wait(context.client()?.get_session(v1::GetSessionRequest::default())).await?;
    context.answer(&response, || {
        let user = response.user.clone().unwrap_or_default();
        let here = TimeZone::system();
        let branches: Vec<String> = user.branches.iter().map(|branch| short(branch)).collect();
        let of = if branches.is_empty() { String::new() } else { format!(" of {}", branches.join(", ")) };
        let mut text = format!("{} ({}{of})", short(&user.name), role_words(&user));
        text += &format!(", logged in until {}.", shown(response.expire_time.as_ref(), &here));
        if user.suspended_until.is_some() {
            text += &format!("\nSuspended until {}.", shown(user.suspended_until.as_ref(), &here));
        }
        text + &unread_note(response.unread_count)
    })
}

async fn list_users(context: &Context, filter: String) -> Result<(), CliError> {
    let client = context.client()?;
    let response = pages::all(async |page_token| {
        let request = v1::ListUsersRequest { filter: filter.clone(), page_size: PAGE_SIZE, page_token, read: None };
        context.wait(client.list_users(request)).await
    });
    let response = response.await?;
    context.answer(&response, || {
        let here = TimeZone::system();
        let row = |user: &v1::User| {
            let branches: Vec<String> = user.branches.iter().map(|branch| short(branch)).collect();
            let suspended = shown(user.suspended_until.as_ref(), &here);
            let since = shown_date(user.create_time.as_ref(), &here);
            [short(&user.name), user.display_name.clone(), role_words(user), branches.join(", "), since, suspended]
        };
        let headings = ["USER", "NAME", "ROLE", "BRANCHES", "SINCE", "SUSPENDED UNTIL"];
        table(headings, response.users.iter().map(row).collect(), "No account matches.")
    })?;
    context.remark_if_cut(&response);
    Ok(())
}

async fn delete_user(context: &Context, name: String, is_sure: bool) -> Result<(), CliError> {
    if !is_sure {
        confirmed(&short(&name))?;
    }
    let request = v1::DeleteUserRequest { request_id: new_request_id(), name: name.clone(), ..Default::default() };
    let response = context.wait(context.client()?.delete_user(request)).await?;
    if context.store.load()?.is_some_and(|session| session.user == name) {
        context.store.remove()?;
    }
    context.answer(&response, || format!("Account {} deleted.", short(&name)))
}

/// Asks for the name again before an account is deleted, because this cannot be undone.
fn confirmed(name: &str) -> Result<(), CliError> {
    if !io::stdin().is_terminal() {
        let why = format!("cannot ask for confirmation without a terminal: to delete {name}, add --yes");
        return Err(CliError::Usage(why));
    }
    let mut typed = String::new();
    write!(
        io::stderr(),
        "This deletes {name} for good, with all reservations and waiting list entries. Type the name again: "
    )
    .and_then(|()| io::stdin().read_line(&mut typed))
    .map_err(|source| CliError::Local { doing: "asking".into(), source })?;
    if typed.trim() == name { Ok(()) } else { Err(CliError::Usage("the names differ: nothing was deleted".into())) }
}

async fn set_role(context: &Context, name: String, role: v1::Role, branches: Vec<String>) -> Result<(), CliError> {
    let request = v1::SetUserRoleRequest { request_id: new_request_id(), name, role: role.into(), branches };
    let response = context.wait(context.client()?.set_user_role(request)).await?;
    context.answer(&response, || {
        let user = response.user.clone().unwrap_or_default();
        format!("{} is now {}.", short(&user.name), role_words(&user))
    })
}

async fn suspend(context: &Context, name: String, days: u16, reason: String) -> Result<(), CliError> {
    let until = Some(days_from_now(days));
    let request = v1::SuspendUserRequest { request_id: new_request_id(), name, until, reason };
    let response = context.wait(context.client()?.suspend_user(request)).await?;
    context.answer(&response, || {
        let user = response.user.clone().unwrap_or_default();
        let until = shown(user.suspended_until.as_ref(), &TimeZone::system());
        format!("{} is suspended until {until}.", short(&user.name))
    })
}

async fn unsuspend(context: &Context, name: String, reason: String) -> Result<(), CliError> {
    let request = v1::UnsuspendUserRequest { request_id: new_request_id(), name: name.clone(), reason };
    let response = context.wait(context.client()?.unsuspend_user(request)).await?;
    context.answer(&response, || format!("{} may book again.", short(&name)))
}

async fn strikes(context: &Context, name: String) -> Result<(), CliError> {
    let request = v1::ListStrikesRequest { name, read: None };
    let response = context.wait(context.client()?.list_strikes(request)).await?;
    context.answer(&response, || {
        let here = TimeZone::system();
        let row = |strike: &v1::Strike| {
            let counts = if strike.waived { "waived" } else { "counts" };
            let cause = words(strike.cause().as_str_name(), "CAUSE_");
            [short(&strike.reservation), shown(strike.create_time.as_ref(), &here), cause, counts.into()]
        };
        table(["RESERVATION", "WHEN", "FOR", ""], response.strikes.iter().map(row).collect(), "No strikes.")
    })
}

async fn waive(context: &Context, name: String, reservation: String, reason: String) -> Result<(), CliError> {
    let request = v1::WaiveStrikeRequest { request_id: new_request_id(), name: name.clone(), reservation, reason };
    let response = context.wait(context.client()?.waive_strike(request)).await?;
    context.answer(&response, || {
        let still = response.user.as_ref().and_then(|user| user.suspended_until.as_ref());
        match still {
            Some(until) => {
                let until = shown(Some(until), &TimeZone::system());
                format!("The strike is waived. {} is still suspended until {until}.", short(&name))
            }
            None => format!("The strike is waived. {} may book.", short(&name)),
        }
    })
}

async fn needs_accessible_seat(context: &Context, name: String, needs_accessible: bool) -> Result<(), CliError> {
    let request = v1::SetAccessibilityRequest { request_id: new_request_id(), name: name.clone(), needs_accessible };
    let response = context.wait(context.client()?.set_accessibility(request)).await?;
    let may = if needs_accessible { "may book" } else { "may no longer book" };
    context
        .answer(&response, || format!("{} {may} seats reserved for people who need an accessible one.", short(&name)))
}

async fn my_data(context: &Context) -> Result<(), CliError> {
    let response = context.wait(context.client()?.export_my_data(v1::ExportMyDataRequest::default())).await?;
    context.answer(&response, || format!("{:#}", json::document(&response)))
}

/// Options to read the current and the new password.
#[derive(Args, Debug)]
pub(in crate::cli) struct NewPasswordSource {
    /// Read both passwords from standard input: the old one on the first line, the new one on the second
    #[arg(long)]
    password_stdin: bool,
}

impl NewPasswordSource {
    pub(in crate::cli) fn read(&self) -> Result<(String, String), CliError> {
        let (old, new) = if self.password_stdin {
            two_lines(io::stdin().lock())?
        } else if io::stdin().is_terminal() {
            let old = prompt("Current password: ")?;
            let new = prompt("New password: ")?;
            if prompt("Repeat the password: ")? != new {
                return Err(CliError::Usage("the two passwords differ".into()));
            }
            (old, new)
        } else {
            let how = "pass both passwords on standard input, a line each, with --password-stdin";
            return Err(CliError::Usage(how.into()));
        };
        if new.is_empty() { Err(CliError::Usage("the new password is empty".into())) } else { Ok((old, new)) }
    }
}

impl PasswordSource {
    pub(in crate::cli) fn read(&self, twice: bool) -> Result<String, CliError> {
        let password = if self.password_stdin {
            first_line(io::stdin().lock())?
        } else if io::stdin().is_terminal() {
            ask(twice)?
        } else {
            let how = "pass the password on standard input: echo PASSWORD | carrel ... --password-stdin";
            return Err(CliError::Usage(how.into()));
        };
        if password.is_empty() { Err(CliError::Usage("the password is empty".into())) } else { Ok(password) }
    }
}

fn first_line(input: impl Read) -> Result<String, CliError> {
    lines(input).map(|[first, _]| first)
}

fn two_lines(input: impl Read) -> Result<(String, String), CliError> {
    lines(input).map(|[first, second]| (first, second))
}

fn lines(input: impl Read) -> Result<[String; 2], CliError> {
    let failed = |source| CliError::Local { doing: "reading the password".into(), source };
    let mut bytes = Vec::new();
    input.take(LONGEST_PASSWORD_BYTES).read_to_end(&mut bytes).map_err(failed)?;
    // A carriage return within a line may belong to the password.
    let text = text_file::decode(&bytes);
    let text = text.map_err(|_| CliError::Usage("the password is not UTF-8 text".into()))?;
    let mut lines = text.split('\n').map(|line| line.strip_suffix('\r').unwrap_or(line).to_owned());
    Ok([lines.next().unwrap_or_default(), lines.next().unwrap_or_default()])
}

fn prompt(text: &str) -> Result<String, CliError> {
    rpassword::prompt_password(text).map_err(|source| CliError::Local { doing: "reading the password".into(), source })
}

fn ask(twice: bool) -> Result<String, CliError> {
    let password = prompt("Password: ")?;
    if twice && prompt("Repeat the password: ")? != password {
        return Err(CliError::Usage("the two passwords differ".into()));
    }
    Ok(password)
}

pub(in crate::cli) fn role_parser() -> impl TypedValueParser<Value = v1::Role> {
    PossibleValuesParser::new(["patron", "librarian", "admin", "auditor", "kiosk"]).map(|name| {
        v1::Role::from_str_name(&format!("ROLE_{}", name.to_uppercase())).expect("every name above is a role")
    })
}

fn role_words(user: &v1::User) -> String {
    words(user.role().as_str_name(), "ROLE_")
}

fn unread_note(unread_count: i32) -> String {
    if unread_count == 0 {
        return String::new();
    }
    format!("\n{}: carrel inbox", counted(unread_count.into(), "unread item", "unread items"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_password_is_the_first_line_as_it_stands() {
        let read = |text: &[u8]| first_line(text);
        assert_eq!(read(b" correct horse \n").expect("text"), " correct horse ");
        assert_eq!(read(b"secret").expect("text"), "secret");
        assert_eq!(read(b"secret\r\nsecond line\n").expect("text"), "secret");
        assert!(matches!(read(b"\xff\n"), Err(CliError::Usage(_))));
        // These are the files that editors and PowerShell write on Windows.
        assert_eq!(read(b"\xEF\xBB\xBFsecret\r\n").expect("text"), "secret");
        assert_eq!(read(b"\xFF\xFEa\0b\0\r\0\n\0").expect("text"), "ab");
        assert_eq!(two_lines(b"old\r\nnew\n".as_slice()).expect("text"), ("old".to_owned(), "new".to_owned()));
    }
}
