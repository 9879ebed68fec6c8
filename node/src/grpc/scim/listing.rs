//! Lists of resources: filters, pages, and the choice of attributes.

use serde_json::{Value as Json, json};

use super::error::ScimError;
use super::filter::{AttributePath, ScimFilter};
use super::{ResourceKind, ScimView, groups, users};

pub(super) const PAGE_MAX: usize = 1_000;

/// The parameters of a read, from the address or from the body of a search.
#[derive(Debug, Default)]
pub(super) struct ScimQuery {
    filter: ScimFilter,
    /// Number of resources before the page.
    skipped: usize,
    count: Option<usize>,
    included: Vec<AttributePath>,
    excluded: Vec<AttributePath>,
}

impl ScimQuery {
    pub fn of_address(query: &str) -> Result<Self, ScimError> {
        let mut read = Self::default();
        form_urlencoded::parse(query.as_bytes())
            .try_for_each(|(name, value)| read.set(&name.to_lowercase(), &value))?;
        Ok(read)
    }

    pub fn of_body(body: &Json) -> Result<Self, ScimError> {
        let mut read = Self::default();
        for (name, values) in body.as_object().into_iter().flatten().filter(|(_, values)| !values.is_null()) {
            for value in values.as_array().map_or(std::slice::from_ref(values), Vec::as_slice) {
                read.set(name, &value.as_str().map_or_else(|| value.to_string(), str::to_owned))?;
            }
        }
        Ok(read)
    }

    fn set(&mut self, name: &str, value: &str) -> Result<(), ScimError> {
        let number = || {
            value
                .parse::<i64>()
                .map(|number| usize::try_from(number).unwrap_or(0))
                .map_err(|_| ScimError::invalid(name, "it must be a number"))
        };
        let paths = || {
            value.split(',').filter(|path| !path.is_empty()).map(AttributePath::parse).collect::<Result<Vec<_>, _>>()
        };
        match name {
            "filter" => self.filter = ScimFilter::parse(value)?,
            "startindex" => self.skipped = number()?.saturating_sub(1),
            "count" => self.count = Some(number()?),
            "attributes" => self.included.extend(paths()?),
            "excludedattributes" => self.excluded.extend(paths()?),
            _ => {}
        }
        Ok(())
    }

    /// Returns whether the answer has an attribute, or a part of it.
    pub fn wants(&self, name: &str) -> bool {
        let is_named = |path: &AttributePath| path.name.eq_ignore_ascii_case(name);
        let is_excluded = self.excluded.iter().any(|path| is_named(path) && path.part.is_none());
        ["id", "schemas"].contains(&name)
            || !is_excluded && (self.included.is_empty() || self.included.iter().any(is_named))
    }

    fn wants_part(&self, name: &str, part: &str) -> bool {
        let covers = |path: &AttributePath| {
            path.name.eq_ignore_ascii_case(name) && path.part.as_ref().is_none_or(|own| own.eq_ignore_ascii_case(part))
        };
        (self.included.is_empty() || self.included.iter().any(covers)) && !self.excluded.iter().any(covers)
    }

    /// Returns a resource with only the wanted attributes that have a value.
    pub fn shaped(&self, mut resource: Json) -> Json {
        let Some(attributes) = resource.as_object_mut() else { return resource };
        attributes.retain(|name, value| self.wants(name) && !value.is_null());
        for (name, value) in attributes {
            let items = match value {
                Json::Array(items) => items.as_mut_slice(),
                one => std::slice::from_mut(one),
            };
            items
                .iter_mut()
                .filter_map(Json::as_object_mut)
                .for_each(|item| item.retain(|part, _| self.wants_part(name, part)));
        }
        resource
    }
}

/// Returns one page of the resources of these kinds that match the filter.
pub(super) fn list(view: &ScimView, kinds: Vec<ResourceKind>, query: &ScimQuery) -> Result<Json, ScimError> {
    let filter = &query.filter;
    let people = if kinds.contains(&ResourceKind::User) { users::matching(view, filter)? } else { Vec::new() };
    let with_members = query.wants("members") || filter.0.iter().any(|(path, _)| path.name == "members");
    let groups =
        if kinds.contains(&ResourceKind::Group) { groups::matching(view, filter, with_members)? } else { Vec::new() };
    let total = people.len() + groups.len();
    let groups = groups.into_iter().skip(query.skipped.saturating_sub(people.len()));
    let shown = people.into_iter().skip(query.skipped).map(|user| users::show(view, user)).chain(groups);
    let shown = shown.take(query.count.unwrap_or(PAGE_MAX).min(PAGE_MAX)).map(|resource| query.shaped(resource));
    Ok(page(total, query.skipped + 1, shown.collect()))
}

pub(super) fn page(total: usize, start_index: usize, resources: Vec<Json>) -> Json {
    json!({
        "schemas": ["urn:ietf:params:scim:api:messages:2.0:ListResponse"], "totalResults": total,
        "startIndex": start_index, "itemsPerPage": resources.len(), "Resources": resources,
    })
}
