//! Converts people and their profiles between the API and the rules.

use carrel_domain::id::UserId;
use carrel_domain::people_sync::{SyncPlan, SyncStep, SyncedPerson};
use carrel_domain::person_update::{Edit, PEOPLE_PER_REQUEST_MAX, PeopleSummary, PersonUpdate};
use carrel_domain::profile::{ExternalIdentity, GroupMembership, Profile, Source};
use carrel_domain::query::PersonView;
use carrel_domain::refusal::Refusal;
use carrel_domain::request::Action;
use carrel_domain::state::State;
use carrel_domain::text::{MailAddress, Slug, TextError, UserName};
use carrel_domain::time::Timestamp;
use carrel_proto::v1;
use carrel_proto::v1::update_users_request::{Emails, Groups, Identities, Update};
use tonic::Status;
use tonic_types::StatusExt;

use crate::convert::catalog::shown;
use crate::convert::invalid::{Fields, Invalid};
use crate::convert::refusal::{failing_rule, to_status};
use crate::convert::settings::optional_role;
use crate::convert::time::{from_timestamp, to_timestamp};
use crate::convert::{names, reply};
use crate::passwords::made_elsewhere;

/// Names of sources that are no provider's. No provider may have them.
const STAFF: &str = "staff";
const SYNC: &str = "sync";
const SCIM: &str = "scim";

#[must_use]
pub fn user(view: &PersonView) -> v1::User {
    let display_name = view.profile.display_name.as_ref().map(ToString::to_string).unwrap_or_default();
    v1::User { display_name, ..reply::user(&view.user) }
}

/// Returns the name to show for a person. It is empty if only the login is known, or if the account was deleted.
#[must_use]
pub fn display_name(view: &State, user: UserId) -> String {
    view.display_name(user).map(String::from).unwrap_or_default()
}

/// Returns the name to show for a login, like [`display_name`].
#[must_use]
pub fn name_to_show(view: &State, login: Option<&UserName>) -> String {
    login.and_then(|login| view.find_user(login)).map(|user| display_name(view, user)).unwrap_or_default()
}

#[must_use]
pub fn profile(profile: &Profile) -> v1::UserProfile {
    let Profile { external_id, display_name: _, emails, card_number, language, groups, identities, .. } = profile;
    let identity = |ExternalIdentity { issuer, subject }: &ExternalIdentity| v1::Identity {
        issuer: issuer.to_string(),
        subject: subject.to_string(),
    };
    v1::UserProfile {
        external_id: external_id.as_ref().map(|(key, _)| key.to_string()).unwrap_or_default(),
        emails: emails.iter().map(|(address, _)| address.to_string()).collect(),
        card_number: card_number.as_ref().map(ToString::to_string).unwrap_or_default(),
        language: language.as_ref().map(ToString::to_string).unwrap_or_default(),
        groups: groups.iter().map(membership).collect(),
        identities: identities.iter().map(identity).collect(),
        end_time: profile.ends_at.map(to_timestamp),
        service: profile.is_service,
    }
}

fn membership(GroupMembership { group, source, until }: &GroupMembership) -> v1::Membership {
    let source = match source {
        Source::Staff => STAFF.to_owned(),
        Source::Sync => SYNC.to_owned(),
        Source::Scim => SCIM.to_owned(),
        Source::Provider(name) => name.to_string(),
    };
    v1::Membership { group: group.to_string(), source, until: until.map(to_timestamp) }
}

/// Reads changes of many people. Returns all problems of the first invalid one only.
///
/// # Errors
/// Names the fields that are wrong.
pub fn update_users(request: &v1::UpdateUsersRequest) -> Result<Action, Invalid> {
    let v1::UpdateUsersRequest { request_id: _, updates, create_missing, sync, validate_only: _ } = request;
    if updates.len() > PEOPLE_PER_REQUEST_MAX as usize {
        let problem = format!("{} are too many at once: at most {PEOPLE_PER_REQUEST_MAX}", updates.len());
        return Err(Invalid::field("updates", problem));
    }
    let read = |(index, update)| self::update(&format!("updates[{index}]."), update);
    let people = updates.iter().enumerate().map(read).collect::<Result<_, _>>()?;
    let source = if *sync { Source::Sync } else { Source::Staff };
    Ok(Action::UpdatePeople { source, creates: *create_missing, people })
}

/// Reads a merge of two accounts.
///
/// # Errors
/// If a name is malformed, or both are the same.
pub fn merge_users(request: &v1::MergeUsersRequest) -> Result<Action, Invalid> {
    let (name, target) = (names::parse_user("name", &request.name)?, names::parse_user("target", &request.target)?);
    if name.key() == target.key() {
        return Err(Invalid::field("target", "it is the same account: name the one that stays"));
    }
    Ok(Action::MergeUsers { name, target })
}

/// Returns the refusal of a merge. The usual messages speak to the holder of a reservation, and these to staff.
#[must_use]
pub fn not_merged(refusal: Refusal) -> Status {
    let usual = to_status(refusal);
    let message = match refusal {
        Refusal::OwnOverlap { claim } => {
            format!("both accounts have a seat at the time of {}: cancel one first", names::reservation(claim))
        }
        Refusal::HoldExists { .. } => "a seat is held for each of the accounts: try again in some minutes".to_owned(),
        Refusal::PersonEnded => "the account that should stay has ended: open it again first".to_owned(),
        _ => return usual,
    };
    Status::with_error_details(usual.code(), message, usual.get_error_details())
}

/// Reads the changes of one person. `at` is put in front of the field names in errors.
///
/// # Errors
/// Names every field that is wrong.
pub fn update(at: &str, update: &Update) -> Result<PersonUpdate, Invalid> {
    let mut fields = Fields::default();
    let field = |name: &str| format!("{at}{name}");
    let name = fields.take(names::user_id(&field("user_id"), &update.user_id));
    let external_id = fields.take(edit(&field("external_id"), update.external_id.as_deref()));
    let display_name = fields.take(edit(&field("display_name"), update.display_name.as_deref()));
    let card_number = fields.take(edit(&field("card_number"), update.card_number.as_deref()));
    let language = update.language.as_deref().map(str::to_ascii_lowercase);
    let language = fields.take(edit(&field("language"), language.as_deref()));
    let emails = fields.take(update.emails.as_ref().map(|emails| read_emails(&field("emails"), emails)).transpose());
    let groups = fields.take(update.groups.as_ref().map(|groups| read_groups(&field("groups"), groups)).transpose());
    let identities = update.identities.as_ref().map(|known| read_identities(&field("identities"), known));
    let identities = fields.take(identities.transpose());
    let role = fields.take(optional_role(at, update.role, &update.branches));
    let ends_at = fields.take(match update.end_time {
        Some(end) => instant(&field("end_time"), end).map(Edit::Set),
        None if update.no_end => Ok(Edit::Clear),
        None => Ok(Edit::Keep),
    });
    let password = fields.take(match update.password_hash.as_str() {
        "" => Ok(None),
        hash => made_elsewhere(hash).map(Some).map_err(|problem| Invalid::field(field("password_hash"), problem)),
    });
    let new_name = fields.take(match update.new_user_id.as_str() {
        "" => Ok(None),
        name => names::user_id(&field("new_user_id"), name).map(Some),
    });
    let whole = (|| {
        Some(PersonUpdate {
            name: name?,
            external_id: external_id?,
            display_name: display_name?,
            emails: emails?,
            card_number: card_number?,
            language: language?,
            groups: groups?,
            identities: identities?,
            role: role?,
            ends_at: ends_at?,
            password: password?,
            new_name: new_name?,
        })
    })();
    whole.ok_or_else(|| fields.into_invalid())
}

fn edit<T: TryFrom<String, Error = TextError>>(field: &str, value: Option<&str>) -> Result<Edit<T>, Invalid> {
    match value {
        None => Ok(Edit::Keep),
        Some("") => Ok(Edit::Clear),
        Some(value) => text(field, value).map(Edit::Set),
    }
}

fn text<T: TryFrom<String, Error = TextError>>(field: &str, value: &str) -> Result<T, Invalid> {
    T::try_from(value.to_owned()).map_err(|problem| Invalid::field(field, format_args!("{}: {problem}", shown(value))))
}

fn read_emails(field: &str, emails: &Emails) -> Result<Vec<MailAddress>, Invalid> {
    let read = |(index, address): (usize, &String)| text(&format!("{field}[{index}]"), address);
    emails.emails.iter().enumerate().map(read).collect()
}

fn read_groups(field: &str, groups: &Groups) -> Result<Vec<(Slug, Option<Timestamp>)>, Invalid> {
    let read = |(index, group): (usize, &v1::Membership)| {
        let until = group.until.map(|until| instant(&format!("{field}[{index}].until"), until)).transpose()?;
        Ok((text(&format!("{field}[{index}].group"), &group.group)?, until))
    };
    groups.groups.iter().enumerate().map(read).collect()
}

fn read_identities(field: &str, identities: &Identities) -> Result<Vec<ExternalIdentity>, Invalid> {
    let read = |(index, identity): (usize, &v1::Identity)| {
        let issuer = text(&format!("{field}[{index}].issuer"), &identity.issuer)?;
        Ok(ExternalIdentity { issuer, subject: text(&format!("{field}[{index}].subject"), &identity.subject)? })
    };
    identities.identities.iter().enumerate().map(read).collect()
}

fn instant(field: &str, at: prost_types::Timestamp) -> Result<Timestamp, Invalid> {
    from_timestamp(at).map_err(|problem| Invalid::field(field, problem))
}

#[must_use]
pub fn updated(summary: &PeopleSummary, commit: Option<v1::CommitInfo>) -> v1::UpdateUsersResponse {
    let refused = summary.refused.iter().map(|(position, refusal)| {
        let v1::FailingRule { reason, message, .. } = failing_rule(*refusal);
        v1::update_users_response::Refused { position: reply::count(*position), reason, message }
    });
    v1::UpdateUsersResponse {
        created_count: reply::count(summary.created_count),
        changed_count: reply::count(summary.changed_count),
        refused: refused.collect(),
        commit,
    }
}

/// People whom the answer to a sync lists. A first sync creates many more.
const SYNCED_LISTED_MAX: usize = 5_000;
/// Share of the accounts that may end in one sync, unless the request names another one.
const ENDED_PERCENT_MAX: i32 = 5;

#[must_use]
pub fn synced(plan: &SyncPlan, unread: Vec<String>) -> v1::SyncUsersResponse {
    let count = |step| i32::try_from(plan.count(step)).unwrap_or(i32::MAX);
    let person = |SyncedPerson { step, name, lost_count }: &SyncedPerson| v1::sync_users_response::Person {
        user: names::user(name),
        step: match step {
            SyncStep::Created => v1::sync_users_response::Step::Created.into(),
            SyncStep::Changed => v1::sync_users_response::Step::Changed.into(),
            SyncStep::Ended => v1::sync_users_response::Step::Ended.into(),
        },
        lost_reservation_count: i32::try_from(*lost_count).unwrap_or(i32::MAX),
    };
    let refused = plan.refused.iter().map(|(name, refusal)| {
        let v1::FailingRule { reason, message, .. } = failing_rule(*refusal);
        v1::sync_users_response::Refused { user: names::user(name), reason, message }
    });
    v1::SyncUsersResponse {
        created_count: count(SyncStep::Created),
        changed_count: count(SyncStep::Changed),
        ended_count: count(SyncStep::Ended),
        people: plan.people.iter().take(SYNCED_LISTED_MAX).map(person).collect(),
        refused: refused.collect(),
        unread,
        ..Default::default()
    }
}

/// Refuses a sync that would end more accounts than usual, as with an empty or an old file.
///
/// # Errors
/// Says how many accounts would end.
pub fn check_ended_share(plan: &SyncPlan, max_percent: i32) -> Result<(), Invalid> {
    let max_percent = if max_percent == 0 { ENDED_PERCENT_MAX } else { max_percent };
    if !(0..=100).contains(&max_percent) {
        return Err(Invalid::field("max_ended_percent", "it is no percentage from 0 to 100"));
    }
    let (ended, known) = (plan.count(SyncStep::Ended), plan.known_count);
    if ended * 100 <= known * max_percent.unsigned_abs() as usize {
        return Ok(());
    }
    let problem = format!(
        "{ended} of {known} accounts would end, more than {max_percent} %: nothing was changed. If the file is right, \
         allow a larger share"
    );
    Err(Invalid::field("max_ended_percent", problem))
}
