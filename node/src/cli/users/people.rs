//! Commands that show and change what the institution knows about a person: users show, users set.

use carrel_proto::client::new_request_id;
use carrel_proto::v1;
use carrel_proto::v1::update_users_request::{Emails, Groups, Identities, Update};
use clap::Args;
use jiff::tz::TimeZone;
use tonic::Code;

use crate::cli::context::Context;
use crate::cli::errors::CliError;
use crate::cli::names::{self, short};
use crate::cli::table::{facts, words};
use crate::cli::time::shown;
use crate::people_file::end_of_day;

pub(in crate::cli) const HELP: &str = "\
An empty text removes a value. Groups replace those that staff have set before; groups from sign-in providers and \
imports stay.

Examples:
  carrel users set amy --display-name 'Amy Bell' --card 0815
  carrel users set amy --group law --group exam=2027-02-15     # the second one until a date
  carrel users set amy --identity https://sso.example.org=4711 # may sign in with this account of the provider
  carrel users set amy --rename amy.bell@example.org";

#[derive(Args, Debug)]
pub(in crate::cli) struct PersonArgs {
    /// Name of the account, for example amy
    #[arg(value_parser = names::user_id)]
    name: String,
    /// Name to show
    #[arg(long, value_name = "TEXT")]
    display_name: Option<String>,
    /// Key that the institution uses for the person
    #[arg(long, value_name = "ID")]
    external_id: Option<String>,
    /// Number of the library card
    #[arg(long, value_name = "NUMBER")]
    card: Option<String>,
    /// E-mail address; may be repeated
    #[arg(long = "email", value_name = "ADDRESS")]
    emails: Vec<String>,
    /// Language tag, for example de
    #[arg(long, value_name = "TAG")]
    language: Option<String>,
    /// Group, with its last day if it has one; may be repeated
    #[arg(long = "group", value_name = "GROUP[=DATE]")]
    groups: Vec<String>,
    /// Remove all groups that staff have set
    #[arg(long, conflicts_with = "groups")]
    no_groups: bool,
    /// Account at a sign-in provider: the issuer, or the provider's name, and the person's key there; may be repeated
    #[arg(long = "identity", value_name = "ISSUER=SUBJECT")]
    identities: Vec<String>,
    /// Last day on which the person can log in, or none
    #[arg(long, value_name = "DATE")]
    last_day: Option<String>,
    /// Another name for the account; the old one refers to it for half a year
    #[arg(long, value_name = "NAME", value_parser = names::user_id)]
    rename: Option<String>,
}

pub(in crate::cli) async fn show(context: &Context, name: String) -> Result<(), CliError> {
    let response = context.wait(context.client()?.get_user(v1::GetUserRequest { name, read: None })).await?;
    context.answer(&response, || {
        let here = TimeZone::system();
        let (user, profile) = (response.user.clone().unwrap_or_default(), response.profile.clone().unwrap_or_default());
        let group = |group: &v1::Membership| {
            let until = group.until.as_ref().map(|until| format!(", until {}", shown(Some(until), &here)));
            format!("{} (from {}{})", group.group, group.source, until.unwrap_or_default())
        };
        let identity = |identity: &v1::Identity| format!("{} at {}", identity.subject, identity.issuer);
        let list = |items: Vec<String>| items.join("\n");
        facts(vec![
            ("User", short(&user.name)),
            ("Name", user.display_name.clone()),
            ("Role", words(user.role().as_str_name(), "ROLE_")),
            ("Branches", user.branches.iter().map(|branch| short(branch)).collect::<Vec<_>>().join(", ")),
            ("Suspended until", shown(user.suspended_until.as_ref(), &here)),
            ("External id", profile.external_id.clone()),
            ("Card", profile.card_number.clone()),
            ("E-mail", list(profile.emails.clone())),
            ("Language", profile.language.clone()),
            ("Groups", list(profile.groups.iter().map(group).collect())),
            ("Identities", list(profile.identities.iter().map(identity).collect())),
            ("Can log in until", shown(profile.end_time.as_ref(), &here)),
            ("Program", if profile.service { "yes".to_owned() } else { String::new() }),
        ])
    })
}

pub(in crate::cli) async fn rename(context: &Context, name: String, new_user_id: String) -> Result<(), CliError> {
    update(context, Update { user_id: name, new_user_id, ..Update::default() }).await
}

pub(in crate::cli) async fn merge(
    context: &Context,
    name: String,
    target: String,
    is_sure: bool,
) -> Result<(), CliError> {
    let (goes, stays) = (short(&name), short(&target));
    let request = v1::MergeUsersRequest { request_id: new_request_id(), name, target, validate_only: !is_sure };
    let response = context.wait(context.client()?.merge_users(request)).await?;
    context.answer(&response, || {
        if is_sure {
            format!("Everything of {goes} belongs to {stays} now.")
        } else {
            format!("{goes} can be merged into {stays}. Nothing was changed: add --yes to merge them for good.")
        }
    })
}

pub(in crate::cli) async fn set(context: &Context, person: PersonArgs) -> Result<(), CliError> {
    update(context, update_of(person)?).await
}

async fn update(context: &Context, update: Update) -> Result<(), CliError> {
    let name = update.user_id.clone();
    let updates = vec![update];
    let request = v1::UpdateUsersRequest { request_id: new_request_id(), updates, ..Default::default() };
    let response = context.wait(context.client()?.update_users(request)).await?;
    if let Some(refused) = response.refused.first() {
        return Err(CliError::refused(Code::FailedPrecondition, &refused.reason, refused.message.clone()));
    }
    context.answer(&response, || match response.changed_count {
        0 => format!("Nothing is different for {name}."),
        _ => format!("{name} is changed."),
    })
}

fn update_of(person: PersonArgs) -> Result<Update, CliError> {
    let PersonArgs { name, display_name, external_id, card, emails, language, .. } = person;
    let PersonArgs { groups, no_groups, identities, last_day, rename, .. } = person;
    let groups = groups.iter().map(|group| membership(group)).collect::<Result<Vec<_>, _>>()?;
    let identity = |text: &String| {
        // An issuer is an address and may contain '=', a subject hardly does.
        let parts = text.rsplit_once('=').filter(|(issuer, subject)| !issuer.is_empty() && !subject.is_empty());
        let (issuer, subject) = parts.ok_or_else(|| CliError::Usage(format!("'{text}' is not ISSUER=SUBJECT")))?;
        Ok::<_, CliError>(v1::Identity { issuer: issuer.to_owned(), subject: subject.to_owned() })
    };
    let identities = identities.iter().map(identity).collect::<Result<Vec<_>, _>>()?;
    let no_end = last_day.as_deref().is_some_and(|day| day.is_empty() || day == "none");
    let emails: Vec<String> = emails.into_iter().filter(|address| !address.is_empty()).collect();
    Ok(Update {
        user_id: name,
        external_id,
        display_name,
        card_number: card,
        language,
        emails: (!emails.is_empty()).then_some(Emails { emails }),
        groups: (no_groups || !groups.is_empty()).then_some(Groups { groups }),
        identities: (!identities.is_empty()).then_some(Identities { identities }),
        end_time: last_day.filter(|_| !no_end).map(|day| last_instant(&day)).transpose()?,
        no_end,
        new_user_id: rename.unwrap_or_default(),
        ..Update::default()
    })
}

fn membership(text: &str) -> Result<v1::Membership, CliError> {
    let (group, until) = match text.split_once('=') {
        Some((group, date)) => (group, Some(last_instant(date)?)),
        None => (text, None),
    };
    Ok(v1::Membership { group: group.to_owned(), until, ..Default::default() })
}

fn last_instant(date: &str) -> Result<prost_types::Timestamp, CliError> {
    end_of_day(date).ok_or_else(|| CliError::Usage(format!("'{date}' is not a date like 2027-09-30")))
}
