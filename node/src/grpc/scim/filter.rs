//! Paths and filters, as far as identity providers use them: comparisons with `eq`, joined by `and`.

use serde_json::Value as Json;

use super::error::ScimError;

/// Longest path or filter. It also limits how deeply brackets are nested.
const BYTES_MAX: usize = 1_024;

/// A path like `emails[type eq "work"].value`. Names are in lower case.
#[derive(Debug, PartialEq)]
pub(super) struct AttributePath {
    pub name: String,
    pub selection: Option<ScimFilter>,
    pub part: Option<String>,
}

/// Conditions that must all hold. One without a value asks only that its path leads somewhere.
#[derive(Debug, Default, PartialEq)]
pub(super) struct ScimFilter(pub Vec<(AttributePath, Option<Json>)>);

impl AttributePath {
    pub fn parse(text: &str) -> Result<Self, ScimError> {
        whole(text, Self::take).ok_or_else(|| ScimError::bad("invalidPath", "a path is malformed"))
    }

    fn take(rest: &mut &str) -> Option<Self> {
        let full = word(rest)?;
        // Attributes of extensions keep their schema, so that they differ from those of the core.
        let short = match full.rsplit_once(':') {
            Some((schema, name)) if schema.starts_with("urn:ietf:params:scim:schemas:core:") => name,
            Some(_) | None => &full,
        };
        let (name, part) = short.split_once('.').map_or((short, None), |(name, part)| (name, Some(part.to_owned())));
        let mut path = Self { name: name.to_owned(), selection: None, part };
        if let Some(inside) = rest.strip_prefix('[') {
            *rest = inside;
            path.selection = Some(ScimFilter::take(rest)?);
            *rest = rest.trim_start().strip_prefix(']')?;
            if let Some(part) = rest.strip_prefix('.') {
                *rest = part;
                path.part = Some(word(rest)?);
            }
        }
        Some(path)
    }

    fn values<'a>(&'a self, resource: &'a Json) -> impl Iterator<Item = &'a Json> {
        let value = member(resource, &self.name);
        let items = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice).iter();
        let selected = items.filter(|item| self.selection.as_ref().is_none_or(|filter| filter.matches(item)));
        selected.map(|item| if item.is_object() { member(item, self.part.as_deref().unwrap_or("value")) } else { item })
    }
}

impl ScimFilter {
    pub fn parse(text: &str) -> Result<Self, ScimError> {
        let problem = r#"only filters with eq and and are supported, such as userName eq "amy""#;
        whole(text, Self::take).ok_or_else(|| ScimError::bad("invalidFilter", problem))
    }

    fn take(rest: &mut &str) -> Option<Self> {
        let mut conditions = Vec::new();
        loop {
            let path = AttributePath::take(rest)?;
            let value =
                if keyword(rest, "eq") { Some(literal(rest)?) } else { path.selection.as_ref().map(|_| None)? };
            conditions.push((path, value));
            if !keyword(rest, "and") {
                return Some(Self(conditions));
            }
        }
    }

    pub fn matches(&self, resource: &Json) -> bool {
        self.0.iter().all(|(path, wanted)| {
            path.values(resource).any(|value| match (value, wanted) {
                (Json::String(value), Some(Json::String(wanted))) if path.name != "externalid" => {
                    value.eq_ignore_ascii_case(wanted)
                }
                (_, Some(wanted)) => value == wanted,
                (_, None) => !value.is_null(),
            })
        })
    }

    /// Returns the text that an attribute must have, with which an index can be asked.
    pub fn demands(&self, name: &str) -> Option<&str> {
        let is_it = |path: &AttributePath| path.name == name && path.part.as_ref().is_none_or(|part| part == "value");
        self.0.iter().filter(|(path, _)| is_it(path)).find_map(|(_, wanted)| wanted.as_ref()?.as_str())
    }
}

fn member<'a>(object: &'a Json, name: &str) -> &'a Json {
    let found = object.as_object().into_iter().flatten().find(|(key, _)| key.eq_ignore_ascii_case(name));
    found.map_or(&Json::Null, |(_, value)| value)
}

fn whole<T>(mut text: &str, take: fn(&mut &str) -> Option<T>) -> Option<T> {
    let found = (text.len() <= BYTES_MAX).then(|| take(&mut text))??;
    text.trim().is_empty().then_some(found)
}

fn word(rest: &mut &str) -> Option<String> {
    let text = rest.trim_start();
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && !":.-_$".contains(c)).unwrap_or(text.len());
    *rest = &text[end..];
    (end > 0).then(|| text[..end].to_ascii_lowercase())
}

/// Takes the next word if it is this one.
fn keyword(rest: &mut &str, wanted: &str) -> bool {
    let mut after = *rest;
    let is_next = word(&mut after).as_deref() == Some(wanted);
    if is_next {
        *rest = after;
    }
    is_next
}

fn literal(rest: &mut &str) -> Option<Json> {
    let mut values = serde_json::Deserializer::from_str(rest).into_iter();
    let value = values.next()?.ok()?;
    *rest = &rest[values.byte_offset()..];
    Some(value)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn filters_of_identity_providers_are_understood() {
        let amy =
            json!({ "userName": "amy", "externalId": "a \"]", "emails": [{ "type": "work", "value": "a@b.example" }] });
        for (filter, is_amy) in [
            (r#"USERNAME Eq "Amy""#, true),
            (r#"urn:ietf:params:scim:schemas:core:2.0:User:userName eq "amy" and externalId eq "a \"]""#, true),
            (r#"emails[type eq "work"].value eq "a@b.example""#, true),
            (r#"emails[value eq "a@b.example"]"#, true),
            (r#"emails[type eq "home"].value eq "a@b.example""#, false),
            (r#"externalId eq "A \"]""#, false),
        ] {
            assert_eq!(ScimFilter::parse(filter).expect(filter).matches(&amy), is_amy, "{filter}");
        }
        for wrong in [
            "",
            "userName",
            "userName eq amy",
            r#"a co "b""#,
            r#"a eq "b" or a eq "c""#,
            &"a[".repeat(500),
            &"a[".repeat(9_000),
        ] {
            assert!(ScimFilter::parse(wrong).is_err(), "{wrong}");
        }
    }
}
