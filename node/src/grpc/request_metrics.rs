//! Metrics of the client port: calls by method and status code, response times and open streams.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use axum::body::Body;
use axum::extract::Request;
use axum::response::Response;
use carrel_proto::client::code_name;
use carrel_proto::described::methods;
use http::HeaderMap;
use http_body_util::BodyExt;
use prometheus::{Histogram, HistogramVec, IntCounter, IntCounterVec, IntGauge, Registry};
use tonic::{Code, Status};
use tracing::{Instrument, Span};

use carrel_telemetry::catalogue::{self, registered};
use carrel_telemetry::traces;

/// Label for methods that do not exist, so that strangers cannot create new label values.
const OTHER: &str = "other";
/// Methods whose calls are counted, but not timed. They are rare, and the times of each would be a kilobyte of every
/// scrape.
const UNTIMED: [&str; 14] = [
    "carrel.admin.v1.DoctorService/",
    "carrel.admin.v1.MachineService/",
    "carrel.admin.v1.PrivacyService/",
    "carrel.v1.CatalogService/ReadCatalogFile",
    "carrel.v1.DeliveryService/",
    "carrel.v1.IntegrationService/TestWebhook",
    "carrel.v1.SettingsService/",
    "carrel.v1.SignInService/",
    "carrel.v1.TokenService/",
    "carrel.v1.UserService/GetUser",
    "carrel.v1.UserService/MergeUsers",
    "carrel.v1.UserService/ReadUserFile",
    "carrel.v1.UserService/SyncUsers",
    "carrel.v1.UserService/UpdateUsers",
];
/// Services whose methods share one label, because each label is half a kilobyte of every scrape.
const COUNTED_TOGETHER: [&str; 3] =
    ["carrel.v1.DeliveryService", "carrel.v1.SettingsService", "carrel.v1.TokenService"];
/// Number of gRPC status codes, which begin at 0.
const CODES: usize = 17;

#[derive(Clone, Debug)]
pub struct RequestMetrics {
    methods: Arc<Methods>,
}

#[derive(Debug)]
struct Methods {
    by_path: HashMap<String, Arc<MethodMetrics>>,
    other: Arc<MethodMetrics>,
}

/// The metrics of one method. Each series is created on first use and then kept.
#[derive(Debug)]
struct MethodMetrics {
    name: String,
    requests: IntCounterVec,
    by_code: [OnceLock<IntCounter>; CODES],
    /// Response times of unary calls, for methods that are timed.
    seconds: Option<HistogramVec>,
    timed: OnceLock<Histogram>,
    /// Number of open streams, for streaming methods.
    streams: Option<IntGauge>,
}

impl RequestMetrics {
    /// Creates and registers the metrics.
    ///
    /// # Errors
    /// If the registry already has metrics of these names.
    pub fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let requests = registered(registry, catalogue::REQUESTS.counters())?;
        let seconds = registered(registry, catalogue::REQUEST_SECONDS.histograms())?;
        let streams = registered(registry, catalogue::STREAMS.gauges())?;
        let method = |name: &str, is_stream: bool| {
            Arc::new(MethodMetrics {
                name: name.to_owned(),
                requests: requests.clone(),
                by_code: Default::default(),
                seconds: is_timed(name).then(|| seconds.clone()),
                timed: OnceLock::new(),
                streams: is_stream.then(|| streams.with_label_values(&[name])),
            })
        };
        let mut by_path = HashMap::new();
        for described in [carrel_proto::DESCRIPTORS, tonic_health::pb::FILE_DESCRIPTOR_SET] {
            // Node-to-node methods are served on another port.
            for described in methods(described).into_iter().filter(|described| !described.name.starts_with(PEERS)) {
                by_path.insert(format!("/{}", described.name), method(&described.name, described.is_stream));
            }
        }
        let other = method(OTHER, false);
        Ok(Self { methods: Arc::new(Methods { by_path, other }) })
    }

    /// Returns true if the method is a streaming method.
    #[must_use]
    pub fn is_stream(&self, path: &str) -> bool {
        self.method(path).streams.is_some()
    }

    fn method(&self, path: &str) -> &Arc<MethodMetrics> {
        self.methods.by_path.get(path).unwrap_or(&self.methods.other)
    }
}

const PEERS: &str = "carrel.peer.";

fn counted_as(method: &str) -> &str {
    COUNTED_TOGETHER.into_iter().find(|service| method.starts_with(service)).unwrap_or(method)
}

fn is_timed(method: &str) -> bool {
    method != OTHER && !UNTIMED.iter().any(|untimed| method.starts_with(untimed))
}

impl MethodMetrics {
    fn ended(&self, code: Code, began: Instant) {
        if let Some(streams) = &self.streams {
            streams.dec();
        }
        let counter = || self.requests.with_label_values(&[counted_as(&self.name), code_name(code)]);
        match self.by_code.get(usize::try_from(i32::from(code)).unwrap_or(CODES)) {
            Some(known) => known.get_or_init(counter).inc(),
            None => counter().inc(),
        }
        if self.streams.is_none()
            && let Some(seconds) = &self.seconds
        {
            let timed = self.timed.get_or_init(|| seconds.with_label_values(&[self.name.as_str()]));
            timed.observe(began.elapsed().as_secs_f64());
        }
    }
}

/// Counts a call when its answer has ended or its caller is gone. Its trace span ends at the same time.
pub async fn measure<Answered>(
    metrics: &RequestMetrics,
    request: Request,
    next: impl FnOnce(Request) -> Answered,
) -> Response
where
    Answered: Future<Output = Response>,
{
    let method = Arc::clone(metrics.method(request.uri().path()));
    // Streams get no span, because they have no end that a caller waits for.
    let span = match method.streams {
        None => traces::serving(&method.name, request.headers()),
        Some(_) => Span::none(),
    };
    if let Some(streams) = &method.streams {
        streams.inc();
    }
    let mut pending =
        RunningCall { method, began: Instant::now(), code: None, reply: Span::none(), span: span.clone() };
    let response = next(request).instrument(span.clone()).await;
    pending.reply = span.in_scope(|| traces::span!("reply", kind = "internal"));
    if let Some(code) = code_in(response.headers()) {
        pending.saw(code);
        return response;
    }
    response.map(|body| {
        Body::new(body.map_frame(move |frame| {
            if let Some(code) = frame.trailers_ref().and_then(code_in) {
                pending.saw(code);
            }
            frame
        }))
    })
}

/// A call that is running. It is counted exactly once, when this is dropped.
struct RunningCall {
    method: Arc<MethodMetrics>,
    began: Instant,
    code: Option<Code>,
    /// Declared before the span that contains it, so that it ends first.
    reply: Span,
    span: Span,
}

impl RunningCall {
    /// Notes the status code. This is a method so that a closure which calls it captures the whole value, not a copy of
    /// one field.
    fn saw(&mut self, code: Code) {
        self.code = Some(code);
    }
}

impl Drop for RunningCall {
    fn drop(&mut self) {
        // Without a code, the caller left before the answer ended.
        let code = self.code.unwrap_or(Code::Cancelled);
        self.span.record("rpc.grpc.status_code", i32::from(code));
        let method = self.method.name.as_str();
        self.span.in_scope(|| tracing::debug!(method, code = code_name(code), took = ?self.began.elapsed(), "ended"));
        self.method.ended(code, self.began);
    }
}

fn code_in(headers: &HeaderMap) -> Option<Code> {
    headers.get(Status::GRPC_STATUS).map(|code| Code::from_bytes(code.as_bytes()))
}
