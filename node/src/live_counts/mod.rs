//! Free seats for everybody, without a session: as JSON, as events, as a picture, and as a widget for other sites.
//!
//! A task writes all texts when the numbers change. A request only copies one, so thousands a second cost little.

mod render;
mod words;

use std::collections::HashMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use axum::body::Body;
use axum::extract::Request;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use carrel_replication::library::LibraryBackend;
use futures_util::stream;
use http::header::{
    ACCESS_CONTROL_ALLOW_ORIGIN, ALLOW, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG,
    IF_NONE_MATCH, REFERRER_POLICY, VARY, X_CONTENT_TYPE_OPTIONS,
};
use http::{HeaderMap, HeaderValue, Method, StatusCode};
use serde_json::json;
use sha2::{Digest, Sha256};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

use crate::convert::refusal;
use crate::json::problem;
use crate::live_counts::render::BranchCount;
use crate::live_counts::words::{LANGUAGES, Words, language};
use crate::origins::AllowedOrigins;
use crate::page::compression;
use crate::page::html::Html;

const SCRIPT: &str = include_str!("widget.js");
const STYLE: &str = include_str!("widget.css");
/// Shortest time between two looks at the state, and so between two events.
const PACE: Duration = Duration::from_millis(500);
/// Longest time without a word on a stream, so that proxies keep it open.
const WORD_EVERY: Duration = Duration::from_secs(15);
/// Open streams of a node. A page that gets none can ask for the JSON every few seconds.
pub const WATCHERS_MAX: u32 = 2_048;
/// Time for which browsers and proxies may show an answer again.
const CACHE: HeaderValue = HeaderValue::from_static("public, max-age=5");
const EVENTS: &str = "/events";
/// Content security policy of the widgets, without the sites that may frame them.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; \
     base-uri 'none'; form-action 'none'";

/// The texts in all languages by path. The first one is for everything that has no language.
type Texts = HashMap<String, Vec<CachedText>>;

/// A text that is ready to send.
#[derive(Clone, Debug)]
struct CachedText {
    kind: HeaderValue,
    plain: Bytes,
    gzip: Option<Bytes>,
    tag: HeaderValue,
}

/// The newest texts, and the clients that wait for the next ones. Clones share both.
#[derive(Clone, Debug)]
pub struct LiveCounts {
    newest: watch::Receiver<Arc<Texts>>,
    watchers: Arc<AtomicU32>,
    draining: CancellationToken,
}

impl LiveCounts {
    /// Begins to follow the state, until the node shuts down. Must be called inside a Tokio runtime.
    pub fn begin<L: LibraryBackend>(library: Arc<L>, draining: CancellationToken) -> Self {
        let (tell, newest) = watch::channel(Arc::new(texts(&BranchCount::all(&library.view()))));
        tokio::spawn(draining.clone().run_until_cancelled_owned(follow(library, tell)));
        Self { newest, watchers: Arc::default(), draining }
    }

    /// Answers a request, or returns `None` if its path belongs to no branch.
    #[must_use]
    pub fn answer(&self, request: &Request, origins: &AllowedOrigins) -> Option<Response> {
        let path = request.uri().path();
        let texts = self.newest.borrow().clone();
        let found = texts.get(path)?;
        if !matches!(*request.method(), Method::GET | Method::HEAD) {
            return Some((StatusCode::METHOD_NOT_ALLOWED, [(ALLOW, "GET, HEAD")]).into_response());
        }
        if path.ends_with(EVENTS) {
            return Some(self.events(path.to_owned()));
        }
        let has_languages = found.len() > 1;
        let index = if has_languages { language(request.uri().query(), request.headers()) } else { 0 };
        let mut response = found[index].answer(request.headers());
        let headers = response.headers_mut();
        if has_languages {
            headers.append(VARY, HeaderValue::from_static("accept-language"));
        }
        let policy = format!("{POLICY}; {}", origins.frame_ancestors());
        headers.insert(CONTENT_SECURITY_POLICY, policy.try_into().ok()?);
        Some(response)
    }

    /// Returns a stream that begins with the newest text and continues with each change.
    fn events(&self, path: String) -> Response {
        let Some(place) = WatcherPlace::take(&self.watchers) else {
            return problem::answer(&refusal::too_many_watchers(WATCHERS_MAX));
        };
        let mut newest = self.newest.clone();
        newest.mark_changed();
        let draining = self.draining.clone();
        let events = stream::unfold((newest, None, place), move |(mut newest, mut sent, place)| {
            let (path, draining) = (path.clone(), draining.clone());
            async move {
                loop {
                    let change = draining.run_until_cancelled(timeout(WORD_EVERY, newest.changed())).await?;
                    match change {
                        Ok(changed) => changed.ok()?,
                        Err(_) => {
                            return Some((Ok::<_, Infallible>(Bytes::from_static(b":\n\n")), (newest, sent, place)));
                        }
                    }
                    let event = newest.borrow_and_update().get(&path)?.first()?.clone();
                    if sent.as_ref() != Some(&event.tag) {
                        sent = Some(event.tag);
                        return Some((Ok(event.plain), (newest, sent, place)));
                    }
                }
            }
        });
        let headers =
            [(CONTENT_TYPE, "text/event-stream"), (CACHE_CONTROL, "no-store"), (ACCESS_CONTROL_ALLOW_ORIGIN, "*")];
        (headers, [("x-accel-buffering", "no")], Body::from_stream(events)).into_response()
    }
}

/// The place of an open stream. It becomes free when this is dropped.
struct WatcherPlace(Arc<AtomicU32>);

impl WatcherPlace {
    fn take(watchers: &Arc<AtomicU32>) -> Option<Self> {
        let place = Self(Arc::clone(watchers));
        (watchers.fetch_add(1, Ordering::Relaxed) < WATCHERS_MAX).then_some(place)
    }
}

impl Drop for WatcherPlace {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl CachedText {
    fn new(kind: &'static str, text: String) -> Self {
        let digest = Sha256::digest(&text);
        let tag = digest.iter().take(8).fold(String::from("W/\""), |tag, byte| format!("{tag}{byte:02x}")) + "\"";
        let compressed = compression::gzip(text.clone().into_bytes());
        Self {
            kind: HeaderValue::from_static(kind),
            plain: text.into(),
            gzip: compressed.is_gzip.then_some(compressed.bytes),
            tag: tag.try_into().expect("a tag has letters and digits"),
        }
    }

    fn answer(&self, asked: &HeaderMap) -> Response {
        let gzip = self.gzip.as_ref().filter(|_| compression::accepts(asked, "gzip"));
        let is_known = asked.get(IF_NONE_MATCH).is_some_and(|known| *known == self.tag);
        let mut response = Response::new(match gzip {
            _ if is_known => Body::empty(),
            Some(bytes) => Body::from(bytes.clone()),
            None => Body::from(self.plain.clone()),
        });
        if is_known {
            *response.status_mut() = StatusCode::NOT_MODIFIED;
        }
        let headers = response.headers_mut();
        headers.insert(CONTENT_TYPE, self.kind.clone());
        headers.insert(CACHE_CONTROL, CACHE);
        headers.insert(ETAG, self.tag.clone());
        headers.insert(VARY, HeaderValue::from_static("accept-encoding"));
        headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
        headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
        headers.insert(REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
        if gzip.is_some() && !is_known {
            headers.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
        }
        response
    }
}

/// Writes new texts whenever the numbers or the opening hours have changed.
async fn follow<L: LibraryBackend>(library: Arc<L>, tell: watch::Sender<Arc<Texts>>) {
    let (mut index, mut told) = (0, Vec::new());
    while !tell.is_closed() {
        let view = library.view_after(index).await;
        index = view.at().index;
        let branches = BranchCount::all(&view);
        drop(view);
        if branches != told {
            tell.send_replace(Arc::new(texts(&branches)));
            told = branches;
        }
        sleep(PACE).await;
    }
}

fn texts(branches: &[BranchCount]) -> Texts {
    let mut texts = Texts::new();
    let mut add = |path: String, all: Vec<CachedText>| drop(texts.insert(path, all));
    let json = |value: &serde_json::Value| vec![CachedText::new("application/json", format!("{value}\n"))];
    let event = |value: &serde_json::Value| vec![CachedText::new("text/event-stream", format!("data: {value}\n\n"))];
    let widget = |some: &[BranchCount]| {
        let page = |words| CachedText::new("text/html; charset=utf-8", widget(some, words));
        LANGUAGES.iter().map(page).collect()
    };
    let all = json!({ "branches": branches });
    add("/free.json".to_owned(), json(&all));
    add(format!("/free{EVENTS}"), event(&all));
    add("/widget".to_owned(), widget(branches));
    add("/widget.js".to_owned(), vec![CachedText::new("text/javascript; charset=utf-8", SCRIPT.to_owned())]);
    add("/widget.css".to_owned(), vec![CachedText::new("text/css; charset=utf-8", STYLE.to_owned())]);
    for branch in branches {
        let (id, value) = (branch.id(), json!(branch));
        add(format!("/free/{id}.json"), json(&value));
        add(format!("/free/{id}{EVENTS}"), event(&value));
        let picture = |words| CachedText::new("image/svg+xml", branch.picture(words));
        add(format!("/free/{id}.svg"), LANGUAGES.iter().map(picture).collect());
        add(format!("/widget/{id}"), widget(std::slice::from_ref(branch)));
    }
    texts
}

fn widget(branches: &[BranchCount], words: &Words) -> String {
    let mut page = Html::fragment();
    page.raw("<!DOCTYPE html>\n<html lang=\"").text(words.code).raw("\">\n<head>\n<meta charset=\"utf-8\">\n");
    page.raw("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<link rel=\"icon\" href=\"data:,\">\n");
    page.raw("<link rel=\"stylesheet\" href=\"/widget.css\">\n<script src=\"/widget.js\" defer></script>\n<title>");
    page.text(words.title).raw("</title>\n</head>\n<body>\n<main>\n");
    branches.iter().for_each(|branch| branch.write(&mut page, words));
    page.raw("</main>\n");
    page.end()
}
