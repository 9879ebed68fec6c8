//! People as SCIM resources.

use carrel_domain::account::User;
use carrel_domain::id::UserId;
use carrel_domain::person_update::{Edit, PersonUpdate};
use carrel_domain::profile::{PersonKey, Profile, Source};
use carrel_domain::request::Action;
use carrel_domain::text::{ExternalKey, MailAddress, UserName};
use serde_json::{Value as Json, json};

use super::error::{ScimError, items, text};
use super::filter::ScimFilter;
use super::{ResourceKind, ScimPlan, ScimView, WrittenResource};

/// Returns the id of a person. It has the time of creation, because a restored cluster gives out numbers again.
pub(super) fn id_of(user: &User) -> String {
    format!("{}-{:x}", user.id.0, user.created.time.0)
}

pub(super) fn find<'a>(view: &'a ScimView, id: &str) -> Result<&'a User, ScimError> {
    let number = id.split('-').next().and_then(|number| number.parse().ok()).ok_or_else(ScimError::not_found)?;
    view.roster()?.person(UserId(number)).filter(|user| id_of(user) == id).ok_or_else(ScimError::not_found)
}

pub(super) fn named<'a>(view: &'a ScimView, name: &UserName) -> Result<Option<&'a User>, ScimError> {
    let roster = view.roster()?;
    Ok(view.state.find_user(name).and_then(|id| roster.person(id)))
}

/// Returns the people who match a filter. Providers ask for each person before they create one, so keys use an index.
pub(super) fn matching<'a>(view: &'a ScimView, filter: &ScimFilter) -> Result<Vec<&'a User>, ScimError> {
    let roster = view.roster()?;
    let mut found: Vec<&User> = if let Some(name) = filter.demands("username") {
        UserName::new(name).map_or(Ok(None), |name| named(view, &name))?.into_iter().collect()
    } else if let Some(key) = filter.demands("externalid") {
        ExternalKey::new(key).iter().filter_map(|key| roster.person_by(PersonKey::ExternalId(key))).collect()
    } else if let Some(address) = filter.demands("emails") {
        MailAddress::new(address).iter().filter_map(|address| roster.person_by(PersonKey::Email(address))).collect()
    } else {
        roster.people().collect()
    };
    found.retain(|user| filter.0.is_empty() || filter.matches(&show(view, user)));
    Ok(found)
}

pub(super) fn show(view: &ScimView, user: &User) -> Json {
    let profile = user.profile();
    let emails: Vec<Json> =
        profile.emails.iter().map(|(address, _)| json!({ "value": address, "type": "work" })).collect();
    let attributes = json!({
        "userName": user.name, "externalId": profile.external_id.map(|(key, _)| key),
        "displayName": profile.display_name, "preferredLanguage": profile.language, "emails": emails,
        "active": !user.has_ended(view.state.at().time),
    });
    view.resource(ResourceKind::User, &id_of(user), attributes)
}

/// Returns the actions that make a person as wanted. Without an id the person is new; without attributes, deleted.
pub(super) fn plan(view: &ScimView, id: Option<&str>, wanted: Option<&Json>) -> Result<ScimPlan, ScimError> {
    let user = id.map(|id| find(view, id)).transpose()?;
    let Some(wanted) = wanted else {
        return Ok(ScimPlan::Write(
            user.iter().map(|user| Action::DeleteUser { name: user.name.clone() }).collect(),
            None,
        ));
    };
    let name: UserName =
        text("userName", &wanted["username"])?.ok_or_else(|| ScimError::invalid("userName", "it is missing"))?;
    let (known, old_name) = (user.map(User::profile).unwrap_or_default(), user.map_or(&name, |user| &user.name));
    let ends_at = match (is_active(wanted)?, user.is_some_and(|user| user.has_ended(view.state.at().time))) {
        (false, false) => Edit::Set(view.state.at().time),
        // An account that staff have ended stays closed.
        (true, true) if known.end_from != Some(Source::Staff) => Edit::Clear,
        _ => Edit::Keep,
    };
    let update = PersonUpdate {
        emails: changed_emails(&known, wanted)?,
        external_id: edit(known.external_id.map(|(key, _)| key), text("externalId", &wanted["externalid"])?),
        display_name: edit(known.display_name, text("displayName", &display_name(wanted))?),
        language: edit(known.language, text("preferredLanguage", &language(&wanted["preferredlanguage"]))?),
        ends_at,
        new_name: Some(name.clone()).filter(|name| name != old_name),
        ..PersonUpdate::of(old_name.clone())
    };
    let action = Action::UpdatePeople { source: Source::Scim, creates: user.is_none(), people: vec![update] };
    Ok(ScimPlan::Write(vec![action], Some(WrittenResource::User(name))))
}

fn edit<T: PartialEq>(known: Option<T>, wanted: Option<T>) -> Edit<T> {
    if known == wanted { Edit::Keep } else { wanted.map_or(Edit::Clear, Edit::Set) }
}

fn is_active(wanted: &Json) -> Result<bool, ScimError> {
    // Entra ID sends "True" and "False".
    let said = wanted["active"].as_bool().or_else(|| wanted["active"].as_str()?.to_lowercase().parse().ok());
    said.ok_or_else(|| ScimError::invalid("active", "it must be true or false"))
}

/// Returns the name to show. Some providers send only its parts.
fn display_name(wanted: &Json) -> Json {
    let name = &wanted["name"];
    let parts: Vec<&str> = [&name["givenname"], &name["familyname"]].into_iter().filter_map(Json::as_str).collect();
    let whole = [&wanted["displayname"], &name["formatted"]].into_iter().find(|whole| !whole.is_null());
    whole.cloned().unwrap_or_else(|| json!(parts.join(" ").trim()))
}

/// Returns the first language of a list like "de_DE, en;q=0.8".
fn language(list: &Json) -> Json {
    let first = list.as_str().and_then(|list| list.split([',', ';']).next());
    first.map_or_else(|| list.clone(), |first| json!(first.trim().to_lowercase().replace('_', "-")))
}

/// Returns the addresses, the primary one first, or `None` if they stay as they are.
fn changed_emails(known: &Profile, wanted: &Json) -> Result<Option<Vec<MailAddress>>, ScimError> {
    let mut emails: Vec<&Json> = items("emails", &wanted["emails"])?.iter().collect();
    emails.sort_by_key(|email| email["primary"] != true);
    let emails = emails.into_iter().filter_map(|email| text("emails", &email["value"]).transpose());
    let emails: Vec<MailAddress> = emails.collect::<Result<_, _>>()?;
    Ok((!emails.iter().eq(known.emails.iter().map(|(address, _)| address))).then_some(emails))
}
