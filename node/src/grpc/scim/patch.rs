//! Reads bodies, and applies the operations of a PATCH to a resource (RFC 7644, section 3.5.2).
//!
//! Upper and lower case are the same in names of attributes. So everything here has its names in lower case.

use std::collections::BTreeSet;

use serde_json::{Value as Json, json};

use super::error::{ScimError, items};
use super::filter::{AttributePath, ScimFilter};
use super::{ResourceKind, discovery};

/// Limit of operations in one request. Each may read all members of a group.
const OPERATIONS_MAX: usize = 1_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum PatchKind {
    Add,
    Replace,
    Remove,
}

pub(super) fn read_body(body: &[u8]) -> Result<Json, ScimError> {
    let object = serde_json::from_slice(body).map_err(|error| ScimError::bad("invalidSyntax", error.to_string()))?;
    Ok(in_lower_case(Json::Object(object)))
}

fn in_lower_case(value: Json) -> Json {
    match value {
        Json::Object(object) => {
            object.into_iter().map(|(name, value)| (name.to_lowercase(), in_lower_case(value))).collect()
        }
        Json::Array(items) => items.into_iter().map(in_lower_case).collect(),
        other => other,
    }
}

/// Returns the resource after all operations.
pub(super) fn apply(kind: ResourceKind, resource: Json, body: &Json) -> Result<Json, ScimError> {
    let (mut resource, operations) = (in_lower_case(resource), items("Operations", &body["operations"])?);
    if !(1..=OPERATIONS_MAX).contains(&operations.len()) {
        return Err(ScimError::invalid("Operations", "there must be 1 to 1000"));
    }
    for operation in operations {
        let how = match operation["op"].as_str().map(str::to_lowercase).as_deref() {
            Some("add") => PatchKind::Add,
            Some("replace") => PatchKind::Replace,
            Some("remove") => PatchKind::Remove,
            _ => return Err(ScimError::invalid("op", "it must be add, replace or remove")),
        };
        match (operation["path"].as_str(), &operation["value"]) {
            (Some(path), value) => change(&mut resource, how, &AttributePath::parse(path)?, value)?,
            (None, Json::Object(values)) if how != PatchKind::Remove => {
                for (path, value) in values {
                    change(&mut resource, how, &AttributePath::parse(path)?, value)?;
                }
            }
            (None, _) => return Err(ScimError::bad("noTarget", "an operation has no path")),
        }
    }
    let is_missing = |name: &str| resource[name.to_lowercase()].is_null();
    match discovery::attributes(kind)
        .iter()
        .find(|one| one["required"] == true && one["name"].as_str().is_some_and(is_missing))
    {
        Some(required) => Err(ScimError::bad("mutability", format!("{} cannot be removed", required["name"]))),
        None => Ok(resource),
    }
}

fn change(resource: &mut Json, how: PatchKind, path: &AttributePath, value: &Json) -> Result<(), ScimError> {
    match (&mut resource[&path.name], &path.selection, &path.part) {
        (Json::Array(list), None, None) => {
            let given = if value.is_object() { std::slice::from_ref(value) } else { items(&path.name, value)? };
            match how {
                PatchKind::Add => list.extend_from_slice(given),
                PatchKind::Replace => *list = given.to_vec(),
                // Entra ID names the members to remove in the value.
                PatchKind::Remove => {
                    let gone: BTreeSet<_> = given.iter().map(|item| item["value"].as_str()).collect();
                    list.retain(|item| !value.is_null() && !gone.contains(&item["value"].as_str()));
                }
            }
        }
        (Json::Array(list), selection, part) => {
            change_selected(list, how, selection.as_ref().unwrap_or(&ScimFilter::default()), part.as_deref(), value)?;
        }
        (own, None, None) => *own = if how == PatchKind::Remove { Json::Null } else { value.clone() },
        // Carrel stores no other attribute that has parts.
        _ => {}
    }
    Ok(())
}

fn change_selected(
    list: &mut Vec<Json>,
    how: PatchKind,
    selection: &ScimFilter,
    part: Option<&str>,
    value: &Json,
) -> Result<(), ScimError> {
    // Only the value of an item is stored, and the first item is the primary one.
    if part.is_some_and(|part| part != "value") {
        return Ok(());
    }
    if let Some(Json::Object(first)) = list.first_mut() {
        first.insert("primary".to_owned(), json!(true));
    }
    let place = list.iter().position(|item| selection.matches(item));
    // An old address that stayed would still get links for a new password.
    if place.is_none() && how == PatchKind::Replace && !list.is_empty() {
        return Err(ScimError::bad("noTarget", "no item matches the path: all addresses have the type work"));
    }
    list.retain(|item| !selection.matches(item));
    if how != PatchKind::Remove {
        list.insert(
            place.unwrap_or(list.len()),
            if part.is_some() { json!({ "value": value }) } else { value.clone() },
        );
    }
    Ok(())
}
