//! The OpenAPI 3.1 description, made of the .proto files: paths from their options, texts from their comments.

use std::collections::{BTreeMap, HashSet};

use prost_reflect::{EnumDescriptor, FieldDescriptor, Kind, MessageDescriptor, MethodDescriptor, ServiceDescriptor};
use serde_json::{Map, Value as Json, json};

use crate::json::comments::{Comments, example};
use crate::json::paths::{Endpoint, PathSegment, PathTable, PathTemplate};
use crate::json::{descriptors, events, problem};
use crate::notifications::{EventExample, examples};

pub const PATH: &str = "/openapi.json";
/// Methods that need no session.
const OPEN_TO_ALL: [&str; 7] =
    ["Register", "Login", "LoginWithCode", "AskPasswordReset", "ResetPassword", "ListBranches", "GetPublicSettings"];
/// Errors that every method can have, with their component and its text.
const PROBLEMS: [(&str, &str, &str); 13] = [
    ("400", "Invalid", "The request is malformed. `errors` names the fields."),
    ("401", "NoSession", "There is no valid session: log in with POST /v1/sessions."),
    ("403", "NotPermitted", "The object belongs to somebody else, or the method needs another role."),
    ("404", "NotFound", "There is no object of this name."),
    ("405", "OtherMethod", "The address has other HTTP methods, which the header `allow` lists."),
    ("409", "Refused", "The rules of the library do not allow this now. `reason` tells which one."),
    ("410", "TokenExpired", "The changes since this token are no longer stored: begin again without it."),
    ("413", "TooLarge", "The body is larger than this method takes."),
    ("415", "NotJson", "The body has another type than JSON."),
    ("429", "TooMany", "A limit is reached. Repeat after the stated time, unless `reason` is QUOTA_EXCEEDED."),
    ("500", "Failed", "The node has failed to answer."),
    ("503", "Unavailable", "The node or the cluster cannot answer now. Repeat with the same `requestId`."),
    ("504", "TookTooLong", "The answer took too long. Repeat with the same `requestId`."),
];
const INTRODUCTION: &str = "Seat reservations for libraries.\n\nLog in with `POST /v1/sessions` and send the \
    `sessionToken` of the answer as `authorization: Bearer TOKEN`.\n\nA request that changes something takes a \
    `requestId`, a UUID that you draw for each new request. Send the same `requestId` again if you repeat a request \
    because its answer was lost: the change is then made once.\n\nErrors are problem details (RFC 9457) with a `reason` \
    for programs.";

/// Returns the description.
#[must_use]
pub fn document() -> Json {
    ApiDescription::new(&PathTable::new(descriptors())).write()
}

/// Parts of the description that the walk through the methods collects.
struct ApiDescription<'a> {
    table: &'a PathTable,
    comments: Comments,
    /// Names of the messages that requests contain.
    in_requests: HashSet<String>,
    /// Names of the messages that answers contain.
    in_answers: HashSet<String>,
    schemas: BTreeMap<String, Json>,
}

impl<'a> ApiDescription<'a> {
    fn new(table: &'a PathTable) -> Self {
        let methods = || table.endpoints().iter().map(|endpoint| &endpoint.method);
        Self {
            table,
            comments: Comments::new(descriptors()),
            in_requests: messages_within(methods().map(MethodDescriptor::input).collect()),
            in_answers: messages_within(methods().map(MethodDescriptor::output).collect()),
            schemas: BTreeMap::new(),
        }
    }

    fn write(mut self) -> Json {
        let (mut paths, mut tags) = (BTreeMap::<String, Map<String, Json>>::new(), BTreeMap::new());
        let mut seen = Vec::new();
        for endpoint in self.table.endpoints() {
            let service = endpoint.method.parent_service().clone();
            let about = self.comments.on(service.parent_file_descriptor_proto(), service.path()).to_owned();
            tags.insert(tag(&service), about);
            let number = seen.iter().filter(|seen| **seen == endpoint.method).count();
            seen.push(endpoint.method.clone());
            let operation = self.operation(endpoint, number);
            let (path, _) = path_and_names(&endpoint.path);
            paths.entry(path).or_default().insert(endpoint.verb.as_str().to_ascii_lowercase(), operation);
        }
        let responses: Map<String, Json> =
            PROBLEMS.iter().map(|(code, name, text)| ((*name).to_owned(), problem_response(code, text))).collect();
        self.schemas.insert("Problem".to_owned(), problem_schema());
        let tags = tags.into_iter().map(|(name, description)| json!({ "name": name, "description": description }));
        json!({
            "openapi": "3.1.0",
            "info": {
                "title": "Carrel",
                "version": env!("CARGO_PKG_VERSION"),
                "description": INTRODUCTION,
                "license": { "name": "Apache 2.0", "identifier": "Apache-2.0" },
            },
            "servers": [{ "url": "/" }],
            "security": [{ "session": [] }],
            "tags": tags.collect::<Vec<_>>(),
            "paths": paths,
            "webhooks": webhooks(),
            "components": {
                "securitySchemes": { "session": { "type": "http", "scheme": "bearer" } },
                "schemas": self.schemas,
                "responses": responses,
            },
        })
    }

    fn operation(&mut self, endpoint: &Endpoint, number: usize) -> Json {
        let method = &endpoint.method;
        let about = self.comments.on(method.parent_service().parent_file_descriptor_proto(), method.path()).to_owned();
        let summary =
            about.split_once(". ").map_or(about.as_str(), |(first, _)| first).trim_end_matches('.').to_owned();
        let mut operation = json!({
            "operationId": operation_id(method, number),
            "tags": [tag(method.parent_service())],
            "summary": if summary.is_empty() { in_words(method.name()) } else { summary },
            "description": about,
            "responses": self.responses(method),
        });
        if OPEN_TO_ALL.contains(&method.name()) {
            operation["security"] = json!([]);
        }
        let mut parameters = path_parameters(&endpoint.path);
        if endpoint.has_body {
            let schema = self.body(endpoint);
            let mut content = json!({ "schema": schema });
            if let Some(example) = self.body_example(endpoint) {
                content["example"] = example;
            }
            operation["requestBody"] = json!({ "content": { "application/json": content } });
        } else {
            // A field in another path of the same method selects that path.
            let paths = self.table.endpoints().iter().filter(|other| other.method == *method);
            let in_path: Vec<&str> =
                paths.flat_map(|other| &other.path.variables).map(|variable| variable.field.as_str()).collect();
            self.query_parameters(&method.input(), "", &in_path, &mut parameters);
        }
        if method.is_server_streaming() {
            parameters.push(json!({
                "name": "last-event-id",
                "in": "header",
                "description": "Id of the last event that the client has received. The stream continues after it, at any node.",
                "schema": { "type": "string" },
            }));
        }
        operation["parameters"] = parameters.into();
        operation
    }

    fn responses(&mut self, method: &MethodDescriptor) -> Json {
        let schema = self.reference(&method.output());
        let content = if method.is_server_streaming() {
            // OpenAPI 3.1 cannot describe single events, and tools check each of them against a `schema`.
            json!({ (events::CONTENT): { "x-event-data": schema } })
        } else {
            json!({ "application/json": { "schema": schema } })
        };
        let about = if method.is_server_streaming() {
            "Server-sent events. The data of each is an object as in `x-event-data`."
        } else {
            "Done."
        };
        let mut responses = Map::new();
        responses.insert("200".to_owned(), json!({ "description": about, "content": content }));
        for (code, name, _) in PROBLEMS {
            responses.insert(code.to_owned(), json!({ "$ref": format!("#/components/responses/{name}") }));
        }
        responses.into()
    }

    /// Returns the schema of a body, without the fields that are in the path.
    fn body(&mut self, endpoint: &Endpoint) -> Json {
        let kind = endpoint.method.input();
        let name = schema_name(&kind);
        let in_path: Vec<&str> = endpoint.path.variables.iter().map(|variable| variable.field.as_str()).collect();
        let schema = self.object(&kind, &in_path);
        self.schemas.insert(name.clone(), schema);
        json!({ "$ref": format!("#/components/schemas/{name}") })
    }

    /// Returns a request with the fields whose comments have an example, and with times.
    fn body_example(&self, endpoint: &Endpoint) -> Option<Json> {
        let kind = endpoint.method.input();
        let in_path = |field: &FieldDescriptor| endpoint.path.variables.iter().any(|one| one.field == field.name());
        let mut body = Map::new();
        for field in kind.fields().filter(|field| !in_path(field)) {
            let comment = self.comments.on(kind.parent_file_descriptor_proto(), field.path());
            let is_second = field.containing_oneof().is_some_and(|of| of.fields().next().as_ref() != Some(&field));
            let is_special = ["Set by", "Used instead", "If set"].iter().any(|begin| comment.starts_with(begin));
            if is_second || is_special {
                continue;
            }
            let value = match field.kind() {
                Kind::String => example(comment).map(|text| json!(text)),
                Kind::Message(inner) if inner.name() == "Interval" => {
                    Some(json!({ "startTime": "2027-01-11T09:00:00Z", "endTime": "2027-01-11T11:00:00Z" }))
                }
                Kind::Message(inner) if inner.name() == "Timestamp" => Some(json!("2027-01-11T11:00:00Z")),
                _ => None,
            };
            if let Some(value) = value {
                body.insert(field.json_name().to_owned(), if field.is_list() { json!([value]) } else { value });
            }
        }
        (!body.is_empty()).then(|| body.into())
    }

    fn query_parameters(&mut self, kind: &MessageDescriptor, place: &str, in_path: &[&str], found: &mut Vec<Json>) {
        for field in kind.fields().filter(|field| !in_path.contains(&field.name())) {
            let name = format!("{place}{}", field.json_name());
            match field.kind() {
                Kind::Message(inner) if inner.package_name() != "google.protobuf" => {
                    self.query_parameters(&inner, &format!("{name}."), &[], found);
                }
                _ => {
                    let mut schema = self.schema(&field);
                    let description = schema.as_object_mut().and_then(|schema| schema.remove("description"));
                    found.push(json!({
                        "name": name,
                        "in": "query",
                        "description": description.unwrap_or_else(|| json!("")),
                        "schema": schema,
                    }));
                }
            }
        }
    }

    /// Returns a reference to the schema of a message, which is added if it is new.
    fn reference(&mut self, kind: &MessageDescriptor) -> Json {
        let name = schema_name(kind);
        if !self.schemas.contains_key(&name) {
            // Messages may contain themselves, so the place is taken before the fields are read.
            self.schemas.insert(name.clone(), Json::Null);
            let schema = self.object(kind, &[]);
            self.schemas.insert(name.clone(), schema);
        }
        json!({ "$ref": format!("#/components/schemas/{name}") })
    }

    fn object(&mut self, kind: &MessageDescriptor, without: &[&str]) -> Json {
        let about = self.comments.on(kind.parent_file_descriptor_proto(), kind.path()).to_owned();
        let fields: Vec<FieldDescriptor> = kind.fields().filter(|field| !without.contains(&field.name())).collect();
        let properties: Map<String, Json> =
            fields.iter().map(|field| (field.json_name().to_owned(), self.schema(field))).collect();
        let mut schema = json!({ "type": "object", "properties": properties });
        if !about.is_empty() {
            schema["description"] = about.into();
        }
        // Answers contain every field that can have no other state than a value.
        let always = fields.iter().filter(|field| !field.supports_presence()).map(FieldDescriptor::json_name);
        let always: Vec<&str> = always.collect();
        if !self.in_requests.contains(kind.full_name()) && !always.is_empty() {
            schema["required"] = always.into();
        }
        // Nodes refuse unknown fields. In answers, clients have to expect those of later releases.
        if !self.in_answers.contains(kind.full_name()) {
            schema["additionalProperties"] = json!(false);
        }
        let rivals = rivals(&fields);
        if !rivals.is_empty() {
            schema["not"] = json!({ "anyOf": rivals });
        }
        schema
    }

    /// Returns the schema of a field, with its comment.
    fn schema(&mut self, field: &FieldDescriptor) -> Json {
        let parent = field.parent_message();
        let comment = self.comments.on(parent.parent_file_descriptor_proto(), field.path());
        let about = if comment.is_empty() { usual_meaning(field.name()) } else { comment }.to_owned();
        let mut single = match field.kind() {
            Kind::Message(entry) if field.is_map() => {
                let value = self.schema(&entry.map_entry_value_field());
                json!({ "type": "object", "additionalProperties": value })
            }
            kind => self.kind(&kind),
        };
        if let (Kind::String, Some(example)) = (field.kind(), example(&about)) {
            single["examples"] = json!([example]);
        }
        if field.name() == "request_id" && self.in_requests.contains(parent.full_name()) {
            single["format"] = json!("uuid");
        }
        let mut schema = if field.is_list() { json!({ "type": "array", "items": single }) } else { single };
        if !about.is_empty() {
            schema["description"] = about.into();
        }
        schema
    }

    fn kind(&mut self, kind: &Kind) -> Json {
        match kind {
            Kind::Bool => json!({ "type": "boolean" }),
            Kind::String => json!({ "type": "string" }),
            Kind::Bytes => json!({ "type": "string", "contentEncoding": "base64" }),
            Kind::Double | Kind::Float => json!({ "type": "number" }),
            Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => json!({ "type": "integer", "format": "int32" }),
            Kind::Uint32 | Kind::Fixed32 => json!({ "type": "integer", "format": "int64", "minimum": 0 }),
            // Numbers of this size lose digits in many programs, so JSON has them as texts.
            Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => json!({ "type": "string", "pattern": "^-?[0-9]{1,18}$" }),
            Kind::Uint64 | Kind::Fixed64 => json!({ "type": "string", "pattern": "^[0-9]{1,18}$" }),
            Kind::Enum(of) => self.enumerated(of),
            Kind::Message(inner) => match inner.full_name() {
                "google.protobuf.Timestamp" => json!({ "type": "string", "format": "date-time" }),
                "google.protobuf.Duration" => json!({ "type": "string", "pattern": "^[0-9]{1,9}(\\.[0-9]{1,9})?s$" }),
                _ => self.reference(inner),
            },
        }
    }

    fn enumerated(&mut self, of: &EnumDescriptor) -> Json {
        let name = of.full_name().trim_start_matches("carrel.v1.").to_owned();
        if !self.schemas.contains_key(&name) {
            let file = of.parent_file_descriptor_proto();
            let about = |path: &[i32]| self.comments.on(file, path).to_owned();
            let values = of.values().map(|value| (value.name().to_owned(), about(value.path())));
            let values: Vec<(String, String)> = values.collect();
            let meanings = values.iter().filter(|(_, about)| !about.is_empty());
            let meanings: Vec<String> = meanings.map(|(name, about)| format!("- `{name}`: {about}")).collect();
            let names: Vec<&str> = values.iter().map(|(name, _)| name.as_str()).collect();
            let text = [about(of.path()), meanings.join("\n")].join("\n\n").trim().to_owned();
            self.schemas.insert(name.clone(), json!({ "type": "string", "enum": names, "description": text }));
        }
        json!({ "$ref": format!("#/components/schemas/{name}") })
    }
}

/// Returns the names of messages and of all messages in their fields.
fn messages_within(mut messages: Vec<MessageDescriptor>) -> HashSet<String> {
    let mut found = HashSet::new();
    while let Some(message) = messages.pop() {
        if found.insert(message.full_name().to_owned()) {
            messages.extend(message.fields().filter_map(|field| field.kind().as_message().cloned()));
        }
    }
    found
}

/// Returns a schema for each two fields of which only one can be set. It fits if both are there.
fn rivals(fields: &[FieldDescriptor]) -> Vec<Json> {
    let mut pairs = Vec::new();
    for (index, one) in fields.iter().enumerate() {
        let Some(choice) = one.containing_oneof() else { continue };
        for other in fields[index + 1..].iter().filter(|other| other.containing_oneof().as_ref() == Some(&choice)) {
            pairs.push(json!({ "required": [one.json_name(), other.json_name()] }));
        }
    }
    pairs
}

/// Returns the meaning of fields that many messages have, and that have no comment there.
fn usual_meaning(field: &str) -> &'static str {
    match field {
        "request_id" => "A UUID, drawn for each new request. A repetition with the same one takes effect only once.",
        "page_size" => "Most items on a page: 100 if it is missing, and never more than 1000.",
        "page_token" => "The `nextPageToken` of the page before. Empty begins with the first page.",
        "next_page_token" => "For the next page. Empty on the last one.",
        "commit" => "The log entry that decided the request. Unset after a dry run.",
        "read" => "How fresh the answer must be.",
        _ => "",
    }
}

/// Returns the name of a service without its package and ending: "Seat".
fn tag(service: &ServiceDescriptor) -> String {
    service.name().trim_end_matches("Service").to_owned()
}

fn operation_id(method: &MethodDescriptor, number: usize) -> String {
    let (first, rest) = method.name().split_at(1);
    let suffix = if number == 0 { String::new() } else { (number + 1).to_string() };
    format!("{}{rest}{suffix}", first.to_ascii_lowercase())
}

/// Returns a name such as `GetNoShows` as "Get no shows".
fn in_words(name: &str) -> String {
    let mut words = String::new();
    for letter in name.chars() {
        if letter.is_ascii_uppercase() && !words.is_empty() {
            words.push(' ');
            words.push(letter.to_ascii_lowercase());
        } else {
            words.push(letter);
        }
    }
    words
}

fn schema_name(kind: &MessageDescriptor) -> String {
    kind.full_name().trim_start_matches("carrel.v1.").to_owned()
}

/// Returns a path as OpenAPI writes it, and the names of its parameters: `/v1/reservations/{reservation}:cancel`.
fn path_and_names(path: &PathTemplate) -> (String, Vec<String>) {
    let (mut text, mut names, mut before) = (String::new(), Vec::new(), "");
    for segment in &path.segments {
        text.push('/');
        match segment {
            PathSegment::Word(word) => {
                text.push_str(word);
                before = word;
            }
            PathSegment::Any => {
                let name = singular(before);
                text.push_str(&format!("{{{name}}}"));
                names.push(name);
            }
        }
    }
    if let Some(action) = &path.action {
        text.push(':');
        text.push_str(action);
    }
    (text, names)
}

fn singular(plural: &str) -> String {
    let ending = [("ies", "y"), ("ches", "ch"), ("s", "")].into_iter().find(|(many, _)| plural.ends_with(many));
    ending.map_or_else(|| plural.to_owned(), |(many, one)| plural.trim_end_matches(many).to_owned() + one)
}

fn path_parameters(path: &PathTemplate) -> Vec<Json> {
    let (_, names) = path_and_names(path);
    let parameter = |name: String| {
        let about = format!("Last part of the name of the {name}.");
        let schema = json!({ "type": "string", "pattern": "^[A-Za-z0-9._-]+$", "minLength": 1 });
        json!({ "name": name, "in": "path", "required": true, "description": about, "schema": schema })
    };
    names.into_iter().map(parameter).collect()
}

/// Returns the events that webhooks get, each with an example.
fn webhooks() -> Json {
    let describe = |EventExample { when, event }: EventExample| {
        let name = event["type"].as_str().unwrap_or_default().trim_start_matches("dev.carrel.").to_owned();
        let content = json!({ "application/json": { "schema": { "type": "object" }, "example": event } });
        let responses = json!({ "2XX": { "description": "The receiver has stored the event." } });
        let post = json!({ "summary": when, "requestBody": { "content": content }, "responses": responses });
        (name, json!({ "post": post }))
    };
    examples().into_iter().map(describe).collect::<Map<_, _>>().into()
}

fn problem_response(code: &str, text: &str) -> Json {
    let content = json!({ (problem::CONTENT): { "schema": { "$ref": "#/components/schemas/Problem" } } });
    let mut response = json!({ "description": text, "content": content });
    if ["429", "503"].contains(&code) {
        let about = "Seconds after which to repeat the request.";
        let schema = json!({ "type": "integer", "minimum": 1 });
        response["headers"] = json!({ "Retry-After": { "description": about, "required": true, "schema": schema } });
    }
    response
}

fn problem_schema() -> Json {
    let text = |about: &str| json!({ "type": "string", "description": about });
    let error = json!({
        "type": "object",
        "required": ["field", "problem"],
        "properties": { "field": text("Field with its place, such as `wishes[1].seat`."), "problem": text("For people.") },
    });
    json!({
        "type": "object",
        "description": "Problem details (RFC 9457).",
        "required": ["type", "title", "status", "detail", "reason", "metadata"],
        "properties": {
            "type": text("Address of the explanation of the reason."),
            "title": text("Explanation of the reason, the same each time."),
            "status": { "type": "integer", "description": "The HTTP status." },
            "detail": text("What has happened and what to do, for people."),
            "reason": text("For programs, for example `SEAT_TAKEN`. It never changes."),
            "metadata": {
                "type": "object",
                "additionalProperties": { "type": "string" },
                "description": "Details for programs, by reason.",
            },
            "errors": { "type": "array", "items": error, "description": "Fields that are not valid." },
            "rules": {
                "type": "array",
                "items": { "$ref": "#/components/schemas/FailingRule" },
                "description": "Every rule that a booking fails, beginning with the reason.",
            },
            "seats": {
                "type": "array",
                "items": { "$ref": "#/components/schemas/Seat" },
                "description": "Seats that are free for the same time.",
            },
            "alternatives": {
                "type": "array",
                "items": { "$ref": "#/components/schemas/Alternative" },
                "description": "Bookings that were possible at the moment of the answer.",
            },
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn references(json: &Json, found: &mut Vec<String>) {
        match json {
            Json::Object(fields) => {
                found.extend(fields.get("$ref").and_then(Json::as_str).map(ToOwned::to_owned));
                fields.values().for_each(|value| references(value, found));
            }
            Json::Array(items) => items.iter().for_each(|item| references(item, found)),
            _ => {}
        }
    }

    #[test]
    fn every_reference_leads_somewhere() {
        let document = document();
        let mut found = Vec::new();
        references(&document, &mut found);
        for reference in found {
            let place = reference.trim_start_matches('#');
            assert!(document.pointer(place).is_some_and(Json::is_object), "{reference}");
        }
    }

    #[test]
    fn a_booking_is_described_as_a_person_would() {
        let document = document();
        let book = &document["paths"]["/v1/reservations"]["post"];
        assert_eq!(book["operationId"], "createReservation");
        let example = &book["requestBody"]["content"]["application/json"]["example"];
        assert_eq!(example["seat"], "branches/main/seats/r-101");
        assert!(example["interval"]["startTime"].is_string() && example.get("wish").is_none(), "{example}");
        let cancel = &document["paths"]["/v1/reservations/{reservation}:cancel"]["post"];
        assert_eq!(cancel["parameters"][0]["name"], "reservation");
        let body = &document["components"]["schemas"]["CancelReservationRequest"]["properties"];
        assert!(body.get("name").is_none() && body.get("reason").is_some(), "{body}");
        let search = document["paths"]["/v1/branches/{branch}/seats"]["get"]["parameters"].as_array().expect("a list");
        let names: Vec<&str> = search.iter().filter_map(|one| one["name"].as_str()).collect();
        assert!(names.contains(&"interval.startTime") && names.contains(&"pageSize"), "{names:?}");
    }

    #[test]
    fn methods_without_a_session_are_those_that_nobody_is_refused() {
        let callers = include_str!("../../tests/client_port/authority.txt");
        for line in callers.lines().skip(1) {
            let mut words = line.split_whitespace();
            let method = words.next().and_then(|name| name.split_once('/')).expect("a service and a method").1;
            // Other letters than "u" do not ask for a session: a wrong code is refused for everybody.
            let is_open = words.next() != Some("u") && method != "Exchange";
            assert_eq!(OPEN_TO_ALL.contains(&method), is_open, "{method}");
        }
    }

    #[test]
    fn generated_clients_know_which_fields_an_answer_has() {
        let document = document();
        let schemas = &document["components"]["schemas"];
        assert_eq!(schemas["LoginResponse"]["required"], json!(["sessionToken", "unreadCount"]));
        // A request may leave them out, also in a message that answers contain, too.
        for shared in ["CreateReservationRequest", "Settings"] {
            assert_eq!(schemas[shared].get("required"), None, "{shared}");
        }
        assert_eq!(schemas["CreateReservationRequest"]["properties"]["requestId"]["format"], "uuid");
        for (message, other_fields) in [("Wish", Some(&json!(false))), ("Interval", None), ("LoginResponse", None)] {
            assert_eq!(schemas[message].get("additionalProperties"), other_fields, "{message}");
        }
    }

    #[test]
    fn fields_that_exclude_each_other_are_described() {
        let document = document();
        let entry = &document["components"]["schemas"]["JoinWaitlistRequest"];
        let pairs = [["seat", "area"], ["seat", "branch"], ["area", "branch"]].map(|pair| json!({ "required": pair }));
        assert_eq!(entry["not"], json!({ "anyOf": pairs }));
        let strikes = document["paths"]["/v1/strikes"]["get"]["parameters"].as_array().expect("a list");
        assert!(strikes.iter().all(|parameter| parameter["name"] != "name"), "{strikes:?}");
    }
}
