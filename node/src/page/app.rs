//! Serves the files of the web page, which are part of the binary. Each file is sent with the compression that the
//! browser supports. Names under `assets/` contain a hash of the content, so browsers may cache these files for ever.

use axum::response::{IntoResponse, Response};
use http::header::{
    CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY, VARY,
    X_CONTENT_TYPE_OPTIONS,
};
use http::{HeaderMap, Method};

use crate::page::{compression, not_found};

/// Content security policy: scripts, styles and data come from this node only, and inline code is not allowed.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; \
                      font-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
/// The start page. It has a fixed name, so browsers check for changes each time.
const INDEX: &str = "index.html";
/// First path segments that the web page handles itself.
const VIEWS: [&str; 12] =
    ["", "seats", "day", "inbox", "messages", "staff", "account", "kiosk", "cluster", "login", "device", "newPassword"];

struct PageFile {
    /// Path below `web/dist`.
    path: &'static str,
    plain: &'static [u8],
    gzip: Option<&'static [u8]>,
    brotli: Option<&'static [u8]>,
}

const FILES: &[PageFile] = include!(concat!(env!("OUT_DIR"), "/page_files.rs"));

/// Returns the file or the view at a path.
#[must_use]
pub fn answer(method: &Method, path: &str, headers: &HeaderMap) -> Response {
    let path = path.trim_start_matches('/');
    let view = path.split('/').next().unwrap_or_default();
    let name = if VIEWS.contains(&view) { INDEX } else { path };
    match FILES.iter().find(|file| file.path == name) {
        Some(file) if matches!(*method, Method::GET | Method::HEAD) => file.answer(headers),
        Some(_) | None => not_found(),
    }
}

impl PageFile {
    fn answer(&self, headers: &HeaderMap) -> Response {
        let (encoding, bytes) = match (self.brotli, self.gzip) {
            (Some(bytes), _) if compression::accepts(headers, "br") => (Some("br"), bytes),
            (_, Some(bytes)) if compression::accepts(headers, "gzip") => (Some("gzip"), bytes),
            _ => (None, self.plain),
        };
        let lasts = self.path.starts_with("assets/");
        let cache = if lasts { "public, max-age=31536000, immutable" } else { "no-cache" };
        let always = [
            (CONTENT_TYPE, self.kind()),
            (CACHE_CONTROL, cache),
            (VARY, "accept-encoding"),
            (CONTENT_SECURITY_POLICY, POLICY),
            (X_CONTENT_TYPE_OPTIONS, "nosniff"),
            (REFERRER_POLICY, "no-referrer"),
        ];
        (always, encoding.map(|encoding| [(CONTENT_ENCODING, encoding)]), bytes).into_response()
    }

    fn kind(&self) -> &'static str {
        match self.path.rsplit('.').next() {
            Some("html") => "text/html; charset=utf-8",
            Some("js") => "text/javascript; charset=utf-8",
            Some("css") => "text/css; charset=utf-8",
            Some("woff2") => "font/woff2",
            Some("svg") => "image/svg+xml",
            Some("webmanifest") => "application/manifest+json",
            Some(_) | None => "application/octet-stream",
        }
    }
}

#[cfg(test)]
mod tests {
    use http::header::ACCEPT_ENCODING;
    use http::{HeaderValue, StatusCode};

    use super::*;

    fn get(path: &str, accept: &'static str) -> Response {
        let headers = HeaderMap::from_iter([(ACCEPT_ENCODING, HeaderValue::from_static(accept))]);
        answer(&Method::GET, path, &headers)
    }

    fn header<'a>(response: &'a Response, name: &str) -> &'a str {
        response.headers().get(name).map_or("", |value| value.to_str().expect("text"))
    }

    #[test]
    fn every_view_is_the_same_page_and_nothing_else_is_one() {
        for view in ["/", "/seats", "/day", "/kiosk/lindenhof/a-001", "/cluster"] {
            let response = get(view, "");
            assert_eq!(response.status(), StatusCode::OK, "{view}");
            assert_eq!(header(&response, "content-type"), "text/html; charset=utf-8");
            assert_eq!(header(&response, "cache-control"), "no-cache");
            let policy = header(&response, "content-security-policy");
            assert!(policy.starts_with("default-src 'none'") && !policy.contains("unsafe"), "{policy}");
        }
        for nothing in ["/nowhere", "/assets/none.js", "/sources.sha256", "/../Cargo.toml", "/index.html.br"] {
            assert_eq!(get(nothing, "").status(), StatusCode::NOT_FOUND, "{nothing}");
        }
        let posted = answer(&Method::POST, "/day", &HeaderMap::new());
        assert_eq!(posted.status(), StatusCode::NOT_FOUND);
    }

    #[test]
    fn what_is_named_by_its_contents_is_kept_for_good_and_sent_small() {
        let scripts = FILES.iter().filter(|file| file.path.starts_with("assets/") && file.path.ends_with(".js"));
        for file in scripts {
            let path = format!("/{}", file.path);
            for (accept, encoding) in
                [("gzip, deflate, br", "br"), ("gzip;q=0.8", "gzip"), ("br;q=0", ""), ("identity", "")]
            {
                let response = get(&path, accept);
                assert_eq!(header(&response, "content-encoding"), encoding, "{path} for {accept}");
                assert_eq!(header(&response, "vary"), "accept-encoding");
                assert!(header(&response, "cache-control").contains("immutable"));
            }
        }
        assert!(FILES.iter().any(|file| file.path.ends_with(".js")), "the page has scripts");
    }
}
