//! Tells apart what arrives at the client port: gRPC and gRPC-web, the JSON API, live counts, and pages.
//!
//! gRPC calls from programs go straight to their services, because they are the most frequent.

use std::convert::Infallible;
use std::sync::Arc;
use std::task::{Context, Poll};

use axum::Router;
use axum::extract::Request;
use axum::response::Response;
use axum::routing::future::RouteFuture;
use carrel_domain::text::PageAddress;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, Either};
use http::HeaderMap;
use http::header::{CONTENT_TYPE, ORIGIN};
use tower::Service;

use crate::json::{self, JsonApi, cross_origin, reference};
use crate::live_counts::LiveCounts;
use crate::origins::AllowedOrigins;
use crate::page::sub_path;

/// First part of the gRPC paths that also take JSON.
const METHODS: &str = "/carrel.v1.";

/// Everything that a client port serves.
#[derive(Clone, Debug)]
pub struct Protocols {
    /// gRPC, gRPC-web and pages.
    pub others: Router,
    pub web: Arc<WebProtocols>,
}

/// The parts of the port that browsers, scripts and other sites use.
pub struct WebProtocols {
    pub api: JsonApi,
    pub counts: LiveCounts,
    /// Returns the origins that the settings allow now.
    pub origins: Box<dyn Fn() -> AllowedOrigins + Send + Sync>,
    /// Returns the address of the page from the settings.
    pub page: Box<dyn Fn() -> Option<PageAddress> + Send + Sync>,
}

impl std::fmt::Debug for WebProtocols {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("WebProtocols").finish_non_exhaustive()
    }
}

impl Service<Request> for Protocols {
    type Response = Response;
    type Error = Infallible;
    type Future = Either<RouteFuture<Infallible>, BoxFuture<'static, Result<Response, Infallible>>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        // A router is always ready.
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request) -> Self::Future {
        let is_program = is_grpc(request.headers()) && !request.headers().contains_key(ORIGIN);
        if is_program && request.uri().path().starts_with("/carrel.") {
            return Either::Left(self.others.call(request));
        }
        let (web, others) = (Arc::clone(&self.web), self.others.clone());
        Either::Right(async move { Ok(web.answer(request, others).await) }.boxed())
    }
}

impl WebProtocols {
    async fn answer(&self, mut request: Request, others: Router) -> Response {
        match (self.page)().filter(|page| sub_path::strip(page.path(), &mut request)) {
            Some(page) => sub_path::restore(page.path(), self.route(request, others).await).await,
            None => self.route(request, others).await,
        }
    }

    async fn route(&self, request: Request, mut others: Router) -> Response {
        let origins = (self.origins)();
        if let Some(response) = self.counts.answer(&request, &origins) {
            return response;
        }
        if let Some(response) = cross_origin::preflight(&origins, request.method(), request.headers()) {
            return response;
        }
        let origin = request.headers().get(ORIGIN).cloned();
        let path = request.uri().path();
        let is_api = path.starts_with(json::PREFIX) || (path.starts_with(METHODS) && !is_grpc(request.headers()));
        let response = if is_api {
            self.api.answer(request).await
        } else if let Some(file) = reference::file(path, request.headers()) {
            file
        } else {
            others.call(request).await.unwrap_or_else(|never| match never {})
        };
        cross_origin::admit(&origins, origin.as_ref(), response)
    }
}

fn is_grpc(headers: &HeaderMap) -> bool {
    headers.get(CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"application/grpc"))
}
