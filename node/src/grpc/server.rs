//! The server of the client port: gRPC, gRPC-web, JSON, health, reflection and the web page.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use carrel_proto::v1::audit_service_server::AuditServiceServer;
use carrel_proto::v1::auth_service_server::AuthServiceServer;
use carrel_proto::v1::calendar_service_server::CalendarServiceServer;
use carrel_proto::v1::catalog_service_server::CatalogServiceServer;
use carrel_proto::v1::delivery_service_server::DeliveryServiceServer;
use carrel_proto::v1::exchange_service_server::ExchangeServiceServer;
use carrel_proto::v1::inbox_service_server::InboxServiceServer;
use carrel_proto::v1::integration_service_server::IntegrationServiceServer;
use carrel_proto::v1::live_service_server::LiveServiceServer;
use carrel_proto::v1::message_service_server::MessageServiceServer;
use carrel_proto::v1::report_service_server::ReportServiceServer;
use carrel_proto::v1::reservation_service_server::ReservationServiceServer;
use carrel_proto::v1::seat_service_server::SeatServiceServer;
use carrel_proto::v1::settings_service_server::SettingsServiceServer;
use carrel_proto::v1::sign_in_service_server::SignInServiceServer;
use carrel_proto::v1::token_service_server::TokenServiceServer;
use carrel_proto::v1::user_service_server::UserServiceServer;
use carrel_proto::v1::waitlist_service_server::WaitlistServiceServer;
use futures_util::Stream;
use http::header::CONTENT_TYPE;
use http::{HeaderName, HeaderValue};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tonic::codec::CompressionEncoding;
use tonic::server::NamedService;
use tonic::service::Routes;
use tonic_health::ServingStatus;
use tonic_health::server::HealthReporter;
use tonic_web::GrpcWebLayer;
use tower::Service;
use tower::util::MapRequest;

use crate::connections::LimitedConnection;
use crate::convert::seat_pages::SeatPages;
use crate::grpc::audit::AuditHandler;
use crate::grpc::auth::AuthHandler;
use crate::grpc::bounds::{self, CATALOG_BYTES_MAX, MESSAGE_BYTES_MAX};
use crate::grpc::calendars::{self, CalendarHandler};
use crate::grpc::catalog::CatalogHandler;
use crate::grpc::delivery::{self, DeliveryHandler};
use crate::grpc::exchange::{EXCHANGE_BYTES_MAX, ExchangeHandler};
use crate::grpc::inbox::InboxHandler;
use crate::grpc::live::LiveHandler;
use crate::grpc::log_ins::LogInHandler;
use crate::grpc::messages::MessageHandler;
use crate::grpc::openid;
use crate::grpc::protocols::{Protocols, WebProtocols};
use crate::grpc::rate_limit::admit;
use crate::grpc::reports::ReportHandler;
use crate::grpc::request_metrics::{RequestMetrics, measure};
use crate::grpc::reservations::ReservationHandler;
use crate::grpc::scim;
use crate::grpc::scopes::within_scope;
use crate::grpc::seat_map::SeatMaps;
use crate::grpc::seats::SeatHandler;
use crate::grpc::service_context::ServiceContext;
use crate::grpc::settings::SettingsHandler;
use crate::grpc::tokens::TokenHandler;
use crate::grpc::users::UserHandler;
use crate::grpc::waitlist::WaitlistHandler;
use crate::grpc::watch::StreamTimeouts;
use crate::grpc::webhooks::WebhookHandler;
use crate::json::JsonApi;
use crate::live_counts::LiveCounts;
use crate::origins::AllowedOrigins;
use crate::page::{self, ClusterSource};
use crate::proxies::TrustedProxies;
use carrel_replication::library::LibraryBackend;

/// Header of every gRPC-web call.
const GRPC_WEB: HeaderName = HeaderName::from_static("x-grpc-web");
/// Header with which an answer tells reverse proxies whether to buffer it.
const PROXY_BUFFERING: HeaderName = HeaderName::from_static("x-accel-buffering");

/// Time for running calls to finish at shutdown. Streams end at once.
const GRACE: Duration = Duration::from_secs(5);
const KEEPALIVE_EVERY: Duration = Duration::from_secs(20);
const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(10);
/// Streams of one connection. A browser opens a handful, and a proxy may carry those of a whole building.
pub const STREAMS_PER_CONNECTION_MAX: u32 = 1_024;
/// Calls of one connection that the client reset before this node looked at them. The limit stops clients that open
/// calls only to reset them. After a pause of this node some resets are normal; beyond the limit the client reconnects.
const CALLED_OFF_MAX: usize = 256;
/// Size of all headers of a call in bytes: a session token, trace headers and what proxies add.
const HEADER_BYTES_MAX: u32 = 16 << 10;
const STREAM_WINDOW_BYTES: u32 = 1 << 20;
const CONNECTION_WINDOW_BYTES: u32 = 8 << 20;

/// The services of the client port.
#[derive(Debug)]
pub struct ClientPort {
    routes: Routes,
    maps: SeatMaps,
    /// Service names for health checks and reflection.
    names: Vec<&'static str>,
}

impl ClientPort {
    /// Returns a port with all services of the library.
    #[must_use]
    pub fn new<L: LibraryBackend>(front: &ServiceContext<L>) -> Self {
        Self::with_patience(front, StreamTimeouts::default())
    }

    /// Like [`ClientPort::new`], with other time limits for streams.
    #[must_use]
    pub fn with_patience<L: LibraryBackend>(front: &ServiceContext<L>, patience: StreamTimeouts) -> Self {
        macro_rules! small {
            ($server:ident, $service:expr) => {
                $server::new($service)
                    .max_decoding_message_size(MESSAGE_BYTES_MAX)
                    .accept_compressed(CompressionEncoding::Gzip)
            };
        }
        let catalog = CatalogServiceServer::new(CatalogHandler(front.clone()))
            .max_decoding_message_size(CATALOG_BYTES_MAX)
            .accept_compressed(CompressionEncoding::Gzip);
        let maps = SeatMaps::default();
        let inbox = || InboxHandler { front: front.clone(), patience };
        let seats = || SeatHandler { front: front.clone(), pages: SeatPages::default(), maps: maps.clone(), patience };
        Self { routes: Routes::default(), maps: maps.clone(), names: Vec::new() }
            .with(small!(AuthServiceServer, AuthHandler(front.clone())))
            .with(small!(SignInServiceServer, LogInHandler(front.clone())))
            .with(small!(UserServiceServer, UserHandler(front.clone())))
            .with_user_files(front)
            .with(catalog)
            .with(small!(SeatServiceServer, seats()))
            .with(small!(ReservationServiceServer, ReservationHandler(front.clone())))
            .with(small!(WaitlistServiceServer, WaitlistHandler(front.clone())))
            .with(small!(InboxServiceServer, inbox()))
            .with(small!(LiveServiceServer, LiveHandler { inbox: inbox(), seats: seats() }))
            .with(small!(MessageServiceServer, MessageHandler(front.clone())))
            .with(small!(ReportServiceServer, ReportHandler(front.clone())))
            .with(small!(AuditServiceServer, AuditHandler(front.clone())))
            .with(small!(CalendarServiceServer, CalendarHandler(front.clone())))
            .with(small!(IntegrationServiceServer, WebhookHandler(front.clone())))
            .with(small!(DeliveryServiceServer, DeliveryHandler(front.clone())))
            .with(small!(SettingsServiceServer, SettingsHandler(front.clone())))
            .with(small!(TokenServiceServer, TokenHandler(front.clone())))
    }

    /// Accepts files of accounts, which are larger than the other messages of their service.
    fn with_user_files<L: LibraryBackend>(mut self, front: &ServiceContext<L>) -> Self {
        let service = UserServiceServer::new(UserHandler(front.clone())).max_decoding_message_size(CATALOG_BYTES_MAX);
        let routes = self.routes.axum_router_mut();
        *routes = std::mem::take(routes)
            .route_service(bounds::READ_USER_FILE, service.clone())
            .route_service(bounds::SYNC_USERS, service);
        self
    }

    /// Adds a service.
    #[must_use]
    pub fn with<S>(mut self, service: S) -> Self
    where
        S: Service<http::Request<tonic::body::Body>, Error = Infallible> + NamedService + Clone + Send + Sync + 'static,
        S::Response: IntoResponse,
        S::Future: Send + 'static,
    {
        self.names.push(S::NAME);
        self.routes = self.routes.add_service(service);
        self
    }

    /// Returns the router for everything on the port. Health checks report `serving` until the node shuts down. Must be
    /// called inside a Tokio runtime.
    pub fn router<L: LibraryBackend>(
        self,
        front: &ServiceContext<L>,
        metrics: RequestMetrics,
        serving: watch::Receiver<bool>,
        cluster: ClusterSource,
    ) -> axum::Router {
        let Self { routes, maps, mut names } = self;
        names.push(ExchangeServiceServer::<ExchangeHandler>::NAME);
        let (reporter, health) = tonic_health::server::health_reporter();
        // Tools of the last years ask for v1, and older ones for v1alpha.
        let reflection = reflected(&names).build_v1().expect("the descriptors are made with the code");
        let older = reflected(&names).build_v1alpha().expect("the descriptors are made with the code");
        tokio::spawn(maps.remember(front.library.clone(), front.draining.clone()));
        tokio::spawn(report_health(reporter, names, serving, front.draining.clone()));
        // The layer that is added last sees a call first. Layers inside gRPC-web see its calls like any other.
        let door = Arc::new(CallChecks { front: front.clone(), metrics: metrics.clone() });
        let routes = routes.add_service(health).add_service(reflection).add_service(older);
        let calls = routes.clone().into_axum_router().layer(from_fn_with_state(door.clone(), enter));
        let api = JsonApi::new(calls.clone(), bounds::bytes_max);
        let exchange = ExchangeServiceServer::new(ExchangeHandler { calls, metrics, draining: front.draining.clone() })
            .max_decoding_message_size(EXCHANGE_BYTES_MAX);
        let grpc = routes
            .add_service(exchange)
            .into_axum_router()
            .layer(from_fn_with_state(door, enter))
            .layer(GrpcWebLayer::new());
        let (library, calendars) = (front.library.clone(), front.library.clone());
        let calendar = move |file, headers| calendars::file(calendars.clone(), file, headers);
        let counts = LiveCounts::begin(front.library.clone(), front.draining.clone());
        let context = front.clone();
        let origins = Box::new(move || AllowedOrigins(context.public_access().allowed_origins));
        let settings = front.library.clone();
        let page = Box::new(move || settings.view().settings().page_address.clone());
        let others = grpc
            .route(calendars::PATH, get(calendar))
            .route(page::GLANCE_PATH, get(move || async move { page::glance(&library.view(), &cluster()) }))
            .route(page::STYLE_PATH, get(page::style))
            .merge(openid::routes::routes(front))
            .merge(delivery::routes(front))
            .merge(scim::routes(front))
            .fallback(elsewhere);
        axum::Router::new()
            .fallback_service(Protocols { others, web: Arc::new(WebProtocols { api, counts, origins, page }) })
    }
}

/// Returns the descriptors that clients can ask for: the services of the port, and the details of errors.
fn reflected(names: &[&'static str]) -> tonic_reflection::server::Builder<'static> {
    let builder = tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(carrel_proto::DESCRIPTORS)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
        .register_encoded_file_descriptor_set(tonic_types::pb::FILE_DESCRIPTOR_SET)
        .with_service_name("grpc.health.v1.Health");
    names.iter().fold(builder, |builder, name| builder.with_service_name(*name))
}

/// State of the checks that every call passes.
struct CallChecks<L> {
    front: ServiceContext<L>,
    metrics: RequestMetrics,
}

/// Runs the checks from the outside to the inside. They are one layer and not five, because each layer is copied for
/// every call with everything inside it.
async fn enter<L: LibraryBackend>(State(door): State<Arc<CallChecks<L>>>, request: Request, next: Next) -> Response {
    let CallChecks { front, metrics } = &*door;
    let is_of_browser = request.headers().contains_key(GRPC_WEB);
    let answered = |request| bounds::in_our_words(request, |request| next.run(request));
    let scoped = |request| within_scope(front, request, answered);
    let allowed = |request| bounds::large_from_admins(front, request, scoped);
    let in_time = |request| bounds::in_time(request, allowed);
    let admitted = |request| admit(front, request, in_time);
    let mut response = measure(metrics, request, admitted).await;
    if is_of_browser {
        // Without this, nginx collects some kilobytes before it passes on anything, and a stream stands still.
        response.headers_mut().insert(PROXY_BUFFERING, HeaderValue::from_static("no"));
    }
    response
}

/// Serves every connection from `incoming` until the node shuts down. Then running calls get a few seconds to finish.
/// Calls through one of the `proxies` count for the client that the proxy names.
///
/// # Errors
/// If the port cannot be served.
pub async fn serve(
    router: axum::Router,
    proxies: TrustedProxies,
    incoming: impl Stream<Item = Result<LimitedConnection, Infallible>> + Send,
    draining: CancellationToken,
) -> Result<(), tonic::transport::Error> {
    let router = MapRequest::new(router, move |request: http::Request<tonic::body::Body>| proxies.admit(request));
    let serving = tonic::transport::Server::builder()
        .accept_http1(true)
        .initial_stream_window_size(STREAM_WINDOW_BYTES)
        .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
        .max_concurrent_streams(STREAMS_PER_CONNECTION_MAX)
        .http2_max_pending_accept_reset_streams(Some(CALLED_OFF_MAX))
        .http2_max_header_list_size(HEADER_BYTES_MAX)
        .http2_keepalive_interval(Some(KEEPALIVE_EVERY))
        .http2_keepalive_timeout(Some(KEEPALIVE_TIMEOUT))
        .serve_with_incoming_shutdown(router, incoming, draining.clone().cancelled_owned());
    let grace_is_over = async {
        draining.cancelled().await;
        tokio::time::sleep(GRACE).await;
    };
    tokio::select! {
        served = serving => served,
        () = grace_is_over => Ok(()),
    }
}

/// Reports to load balancers whether this node serves, so that they do not send clients to a node that cannot answer.
async fn report_health(
    reporter: HealthReporter,
    names: Vec<&'static str>,
    mut serving: watch::Receiver<bool>,
    draining: CancellationToken,
) {
    let mut is_told = true;
    loop {
        let is_serving = *serving.borrow_and_update() && !draining.is_cancelled();
        let status = if is_serving { ServingStatus::Serving } else { ServingStatus::NotServing };
        // The empty name stands for the whole server.
        for name in names.iter().copied().chain([""]) {
            reporter.set_service_status(name, status).await;
        }
        if draining.is_cancelled() {
            return;
        }
        tokio::select! {
            changed = serving.changed(), if is_told => is_told = changed.is_ok(),
            () = draining.cancelled() => {}
        }
    }
}

/// Answers paths that belong to no service: an error for gRPC calls, otherwise the web page.
async fn elsewhere(request: Request) -> Response {
    let content_type = request.headers().get(CONTENT_TYPE);
    if content_type.is_some_and(|kind| kind.as_bytes().starts_with(b"application/grpc")) {
        return bounds::no_such_method();
    }
    page::app::answer(request.method(), request.uri().path(), request.headers())
}
