//! Groups as SCIM resources. The id of a group is the name that policies use. It stays when the group is renamed.

use std::collections::{BTreeMap, BTreeSet};

use carrel_domain::id::UserId;
use carrel_domain::person_update::PEOPLE_PER_REQUEST_MAX;
use carrel_domain::provisioning::{GroupChange, ProvisionedGroup, Roster};
use carrel_domain::request::Action;
use carrel_domain::settings::plain_group;
use carrel_domain::text::{Slug, Title};
use serde_json::{Value as Json, json};

use super::error::{ScimError, items, text};
use super::filter::ScimFilter;
use super::{ResourceKind, ScimPlan, ScimView, WrittenResource, users};

pub(super) fn find(view: &ScimView, id: &str, with_members: bool) -> Result<Json, ScimError> {
    let found = view.roster()?.groups().filter(|(name, _)| name.as_str() == id);
    show(view, found, with_members)?.pop().ok_or_else(ScimError::not_found)
}

pub(super) fn matching(view: &ScimView, filter: &ScimFilter, with_members: bool) -> Result<Vec<Json>, ScimError> {
    // Members are expensive to list, so other groups are left out first.
    let fits =
        |attribute, value: &str| filter.demands(attribute).is_none_or(|wanted| wanted.eq_ignore_ascii_case(value));
    let groups = view
        .roster()?
        .groups()
        .filter(|(name, group)| fits("id", name.as_str()) && fits("displayname", group.title.as_str()));
    Ok(show(view, groups, with_members)?.into_iter().filter(|group| filter.matches(group)).collect())
}

fn show<'a>(
    view: &ScimView,
    groups: impl Iterator<Item = (&'a Slug, &'a ProvisionedGroup)>,
    with_members: bool,
) -> Result<Vec<Json>, ScimError> {
    let roster = view.roster()?;
    let mut groups: BTreeMap<Slug, (&ProvisionedGroup, Vec<Json>)> =
        groups.map(|(name, group)| (name.clone(), (group, Vec::new()))).collect();
    if with_members && !groups.is_empty() {
        for (name, person) in roster.memberships() {
            if let Some((_, members)) = groups.get_mut(&name)
                && let Some(id) = roster.person(person).map(users::id_of)
            {
                members.push(json!({ "$ref": view.location(ResourceKind::User, &id), "value": id }));
            }
        }
    }
    let shown = groups.into_iter().map(|(name, (group, members))| {
        let attributes = json!({ "displayName": group.title, "externalId": group.external_id, "members": members });
        view.resource(ResourceKind::Group, name.as_str(), attributes)
    });
    Ok(shown.collect())
}

/// Returns the actions that make a group as wanted. Without an id the group is new; without attributes, deleted.
pub(super) fn plan(view: &ScimView, id: Option<&str>, wanted: Option<&Json>) -> Result<ScimPlan, ScimError> {
    let roster = view.roster()?;
    let known = |id| Slug::new(id).ok().filter(|name| roster.group(name).is_some()).ok_or_else(ScimError::not_found);
    let name = id.map(known).transpose()?;
    let details = wanted.map(|wanted| read(roster, name.as_ref(), wanted)).transpose()?;
    let group = name.or_else(|| free_name(roster, &details.as_ref()?.title)).ok_or_else(ScimError::not_found)?;
    let before: BTreeSet<UserId> = roster.memberships().filter(|(of, _)| *of == group).map(|(_, id)| id).collect();
    // A provider may still list somebody who has deleted the account. That must not hold up the other members.
    let members = items("members", wanted.map_or(&Json::Null, |wanted| &wanted["members"]))?.iter();
    let after: BTreeSet<UserId> =
        members.filter_map(|member| Some(users::find(view, member["value"].as_str()?).ok()?.id)).collect();

    let mut changes =
        Vec::from_iter(details.filter(|details| roster.group(&group) != Some(details)).map(GroupChange::Set));
    changes.extend(in_entries(&before - &after).into_iter().map(GroupChange::Remove));
    changes.extend(in_entries(&after - &before).into_iter().map(GroupChange::Add));
    changes.extend(wanted.is_none().then_some(GroupChange::Delete));
    let actions = changes.into_iter().map(|change| Action::ChangeGroup { group: group.clone(), change }).collect();
    Ok(ScimPlan::Write(actions, wanted.map(|_| WrittenResource::Group(group))))
}

fn read(roster: Roster<'_>, name: Option<&Slug>, wanted: &Json) -> Result<ProvisionedGroup, ScimError> {
    let title: Title = text("displayName", &wanted["displayname"])?
        .ok_or_else(|| ScimError::invalid("displayName", "it is missing"))?;
    if roster
        .groups()
        .any(|(other, group)| Some(other) != name && group.title.as_str().eq_ignore_ascii_case(title.as_str()))
    {
        return Err(ScimError::taken("another group has this displayName"));
    }
    Ok(ProvisionedGroup { title, external_id: text("externalId", &wanted["externalid"])? })
}

/// Returns the name for a new group: "law-students" for "Law Students", or else one with a checksum of the title.
fn free_name(roster: Roster<'_>, title: &Title) -> Option<Slug> {
    let checksum = u64::from(crc32c::crc32c(title.as_str().as_bytes()));
    let numbered = (checksum..).filter_map(|number| Slug::new(&format!("group-{number:08x}")).ok());
    plain_group(title.as_str()).into_iter().chain(numbered).find(|name| roster.group(name).is_none())
}

fn in_entries(people: BTreeSet<UserId>) -> Vec<Vec<UserId>> {
    Vec::from_iter(people).chunks(PEOPLE_PER_REQUEST_MAX as usize).map(<[UserId]>::to_vec).collect()
}
