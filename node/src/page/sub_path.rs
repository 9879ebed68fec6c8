//! Serves the page below a path, such as `https://example.org/seats`. The path is taken off each request and put in
//! front of the links in its answer, so no other code knows of it.

use axum::body::{Body, to_bytes};
use axum::extract::Request;
use axum::response::Response;
use http::HeaderValue;
use http::header::{ACCEPT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, LOCATION, SET_COOKIE};

/// Removes the prefix from a request. Returns false if the request has none.
pub fn strip(prefix: &str, request: &mut Request) -> bool {
    let rest = request.uri().path_and_query().and_then(|path| path.as_str().strip_prefix(prefix));
    let rest = rest.filter(|rest| !prefix.is_empty() && (rest.is_empty() || rest.starts_with(['/', '?'])));
    let Some(rest) = rest.map(|rest| rest.trim_start_matches('/')) else { return false };
    let may_be_html = !["assets/", "v1/", "carrel."].iter().any(|start| rest.starts_with(start));
    let mut parts = request.uri().clone().into_parts();
    parts.path_and_query = format!("/{rest}").parse().ok();
    let Ok(uri) = parts.try_into() else { return false };
    *request.uri_mut() = uri;
    if may_be_html {
        request.headers_mut().remove(ACCEPT_ENCODING);
    }
    true
}

/// Adds the prefix to redirects, to cookies of the sign-in, and to links in HTML.
pub async fn restore(prefix: &str, response: Response) -> Response {
    let (mut head, body) = response.into_parts();
    for (name, value) in &mut head.headers {
        let changed = match value.to_str() {
            Ok(path) if name == LOCATION && path.starts_with('/') => format!("{prefix}{path}"),
            Ok(cookie) if name == SET_COOKIE => cookie.replace("Path=/sign-in", &format!("Path={prefix}/sign-in")),
            _ => continue,
        };
        *value = HeaderValue::try_from(changed).expect("the address of the page has only visible ASCII");
    }
    if !head.headers.get(CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"text/html")) {
        return Response::from_parts(head, body);
    }
    head.headers.remove(CONTENT_LENGTH);
    // Text of users never matches, because its quotation marks are escaped.
    let html = String::from_utf8_lossy(&to_bytes(body, usize::MAX).await.unwrap_or_default())
        .replace(" href=\"/", &format!(" href=\"{prefix}/"))
        .replace(" src=\"/", &format!(" src=\"{prefix}/"));
    Response::from_parts(head, Body::from(html))
}
