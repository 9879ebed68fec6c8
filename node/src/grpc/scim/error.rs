//! Refusals in the form of RFC 7644, section 3.12.

use axum::response::{IntoResponse, Response};
use carrel_domain::refusal::Refusal;
use carrel_domain::text::TextError;
use http::header::{RETRY_AFTER, WWW_AUTHENTICATE};
use http::{HeaderValue, StatusCode};
use serde_json::{Value as Json, json};
use tonic::Status;

use crate::convert::refusal::to_status;
use crate::json::problem::http_status;

#[derive(Debug)]
pub(super) struct ScimError {
    status: StatusCode,
    scim_type: Option<&'static str>,
    detail: String,
}

impl ScimError {
    pub fn new(status: StatusCode, detail: impl Into<String>) -> Self {
        Self { status, scim_type: None, detail: detail.into() }
    }

    pub fn bad(scim_type: &'static str, detail: impl Into<String>) -> Self {
        Self { scim_type: Some(scim_type), ..Self::new(StatusCode::BAD_REQUEST, detail) }
    }

    pub fn invalid(attribute: &str, problem: impl std::fmt::Display) -> Self {
        Self::bad("invalidValue", format!("{attribute}: {problem}"))
    }

    pub fn taken(detail: impl Into<String>) -> Self {
        Self { status: StatusCode::CONFLICT, ..Self::bad("uniqueness", detail) }
    }

    pub fn not_found() -> Self {
        Self::new(StatusCode::NOT_FOUND, "there is no such resource")
    }

    pub fn other_method() -> Self {
        Self::new(StatusCode::METHOD_NOT_ALLOWED, "this address does not take this method")
    }
}

impl From<Status> for ScimError {
    fn from(status: Status) -> Self {
        Self::new(http_status(&status), status.message())
    }
}

impl From<Refusal> for ScimError {
    fn from(refusal: Refusal) -> Self {
        match refusal {
            Refusal::UserNameTaken | Refusal::BelongsToAnother { .. } => Self::taken(to_status(refusal).message()),
            _ => to_status(refusal).into(),
        }
    }
}

impl IntoResponse for ScimError {
    fn into_response(self) -> Response {
        let schemas = ["urn:ietf:params:scim:api:messages:2.0:Error"];
        let mut error = json!({ "schemas": schemas, "status": self.status.as_str(), "detail": self.detail });
        if let Some(scim_type) = self.scim_type {
            error["scimType"] = json!(scim_type);
        }
        let mut response = super::document(self.status, &error);
        response.headers_mut().extend(match self.status {
            StatusCode::UNAUTHORIZED => Some((WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"))),
            StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE => {
                Some((RETRY_AFTER, HeaderValue::from(1)))
            }
            _ => None,
        });
        response
    }
}

/// Reads the value of an attribute. Returns `None` if it is missing or empty.
pub(super) fn text<T: TryFrom<String, Error = TextError>>(
    attribute: &str,
    value: &Json,
) -> Result<Option<T>, ScimError> {
    match value {
        Json::Null => Ok(None),
        Json::String(text) if text.is_empty() => Ok(None),
        Json::String(text) => {
            T::try_from(text.clone()).map(Some).map_err(|problem| ScimError::invalid(attribute, problem))
        }
        _ => Err(ScimError::invalid(attribute, "it must be a string")),
    }
}

/// Reads the items of an attribute with several values.
pub(super) fn items<'a>(attribute: &str, value: &'a Json) -> Result<&'a [Json], ScimError> {
    match value {
        Json::Null => Ok(&[]),
        Json::Array(items) if items.iter().all(Json::is_object) => Ok(items),
        _ => Err(ScimError::invalid(attribute, "it must be a list of objects")),
    }
}
