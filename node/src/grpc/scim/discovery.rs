//! The endpoints that tell clients what this server supports.

use serde_json::{Value as Json, json};

use super::ResourceKind;
use super::listing::{PAGE_MAX, page};

const CORE: &str = "urn:ietf:params:scim:schemas:core:2.0";

/// Returns the document at a path, or `None` if there is none.
pub(super) fn answer(endpoint: &str, id: Option<&str>) -> Option<Json> {
    let all = match (endpoint, id) {
        ("ServiceProviderConfig", None) => return Some(features()),
        ("ResourceTypes", _) => ResourceKind::ALL.map(resource_type),
        ("Schemas", _) => ResourceKind::ALL.map(schema),
        _ => return None,
    };
    match id {
        Some(id) => all.into_iter().find(|one| one["id"] == id),
        None => Some(page(all.len(), 1, all.into())),
    }
}

fn features() -> Json {
    json!({
        "schemas": [format!("{CORE}:ServiceProviderConfig")],
        "patch": { "supported": true },
        "filter": { "supported": true, "maxResults": PAGE_MAX },
        "bulk": { "supported": false, "maxOperations": 0, "maxPayloadSize": 0 },
        "changePassword": { "supported": false },
        "sort": { "supported": false },
        "etag": { "supported": false },
        "authenticationSchemes": [
            { "type": "oauthbearertoken", "name": "Token", "description": "A token with the role and scope admin." },
        ],
    })
}

fn resource_type(kind: ResourceKind) -> Json {
    json!({
        "schemas": [format!("{CORE}:ResourceType")], "id": kind.name(), "name": kind.name(),
        "endpoint": format!("/{}s", kind.name()), "schema": kind.schema(),
    })
}

fn schema(kind: ResourceKind) -> Json {
    json!({ "schemas": [format!("{CORE}:Schema")], "id": kind.schema(), "name": kind.name(), "attributes": attributes(kind) })
}

/// Returns the definitions of the attributes that Carrel stores, besides those that all resources have.
pub(super) fn attributes(kind: ResourceKind) -> Vec<Json> {
    let key = |name| attribute(name, json!({ "required": true, "uniqueness": "server" }));
    let list = |name, detail: Json| {
        let parts = [attribute("value", json!({})), detail];
        attribute(name, json!({ "type": "complex", "multiValued": true, "subAttributes": parts }))
    };
    match kind {
        ResourceKind::User => vec![
            key("userName"),
            attribute("active", json!({ "type": "boolean", "required": true })),
            attribute("displayName", json!({})),
            attribute("preferredLanguage", json!({})),
            list("emails", attribute("type", json!({ "canonicalValues": ["work"] }))),
        ],
        ResourceKind::Group => vec![
            key("displayName"),
            list("members", attribute("$ref", json!({ "type": "reference", "referenceTypes": ["User"] }))),
        ],
    }
}

/// Returns the definition of an optional string, with some differences.
fn attribute(name: &str, differences: Json) -> Json {
    let mut definition = json!({
        "name": name, "type": "string", "multiValued": false, "required": false, "caseExact": false,
        "mutability": "readWrite", "returned": "default", "uniqueness": "none",
    });
    for (key, value) in differences.as_object().into_iter().flatten() {
        definition[key] = value.clone();
    }
    definition
}
