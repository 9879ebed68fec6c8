//! The delivery service: the language of notices, devices for web push, bounces, and links to unsubscribe.

use std::time::Duration;

use axum::Router;
use axum::extract::Path;
use axum::response::Redirect;
use axum::routing::post;
use carrel_domain::appearance::LANGUAGES;
use carrel_domain::dispatch::DispatchChange;
use carrel_domain::request::{Action, Caller};
use carrel_domain::text::Slug;
use carrel_proto::v1;
use carrel_proto::v1::delivery_service_server::DeliveryService;
use carrel_replication::library::LibraryBackend;
use http::StatusCode;
use tonic::{Request, Response, Status};

use crate::convert::invalid::Invalid;
use crate::convert::names;
use crate::convert::refusal::to_status;
use crate::grpc::call::MutatingCall;
use crate::grpc::rate_limit::network_of;
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session;
use crate::notifications::{push, unsubscribe};

const BOUNCES_MAX: usize = 1_000;
const WRITE_LIMIT: Duration = Duration::from_secs(10);

#[derive(Debug)]
pub struct DeliveryHandler<L>(pub ServiceContext<L>);

#[tonic::async_trait]
impl<L: LibraryBackend> DeliveryService for DeliveryHandler<L> {
    async fn get_delivery_options(
        &self,
        request: Request<v1::GetDeliveryOptionsRequest>,
    ) -> Result<Response<v1::GetDeliveryOptionsResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let (view, user) = self.0.read_as(session, request.into_inner().read).await?;
        let emails = view.person(user, None).map_err(to_status)?.profile.emails;
        Ok(Response::new(v1::GetDeliveryOptionsResponse {
            mail: self.0.sends_mail,
            known_address: emails.first().map(|(address, _)| address.to_string()).unwrap_or_default(),
            push_key: view.dispatch_key().map(push::public_key).unwrap_or_default(),
            push_endpoints: view.devices_of(user).iter().map(|device| device.endpoint.to_string()).collect(),
        }))
    }

    async fn set_language(
        &self,
        request: Request<v1::SetLanguageRequest>,
    ) -> Result<Response<v1::SetLanguageResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let language = Slug::new(&call.message.language).ok().filter(|code| LANGUAGES.contains(&code.as_str()));
        let language = language.ok_or_else(|| Invalid::field("language", "it is one of en, de, fr and zh"))?;
        let done =
            self.0.write(&call, Action::ChangeDispatch { change: DispatchChange::SetLanguage(language) }).await?;
        Ok(Response::new(v1::SetLanguageResponse { commit: done.commit }))
    }

    async fn add_push_device(
        &self,
        request: Request<v1::AddPushDeviceRequest>,
    ) -> Result<Response<v1::AddPushDeviceResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let change = DispatchChange::AddDevice(push::device(&call.message)?);
        let done = self.0.write(&call, Action::ChangeDispatch { change }).await?;
        Ok(Response::new(v1::AddPushDeviceResponse { commit: done.commit }))
    }

    async fn remove_push_device(
        &self,
        request: Request<v1::RemovePushDeviceRequest>,
    ) -> Result<Response<v1::RemovePushDeviceResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let change = DispatchChange::RemoveDevice { endpoint: push::endpoint(&call.message.endpoint)? };
        let done = self.0.write(&call, Action::ChangeDispatch { change }).await?;
        Ok(Response::new(v1::RemovePushDeviceResponse { commit: done.commit }))
    }

    async fn list_bounces(
        &self,
        request: Request<v1::ListBouncesRequest>,
    ) -> Result<Response<v1::ListBouncesResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let (view, user) = self.0.read_as(session, request.into_inner().read).await?;
        let bounces = view.bounces(user).map_err(to_status)?.map(|(name, bounce)| v1::list_bounces_response::Bounce {
            user: names::user(name),
            address: bounce.address.to_string(),
            status: bounce.status.as_ref().map(ToString::to_string).unwrap_or_default(),
        });
        Ok(Response::new(v1::ListBouncesResponse { bounces: bounces.take(BOUNCES_MAX).collect() }))
    }
}

/// Returns the path of `List-Unsubscribe`. Only POST has an effect (RFC 8058), because virus scanners open every link.
pub fn routes<L: LibraryBackend>(front: &ServiceContext<L>) -> Router {
    let front = front.clone();
    let one_click = move |Path(token): Path<String>, extensions: http::Extensions| async move {
        let Some(change) = unsubscribe::verified(&front.library.view(), &token) else { return StatusCode::NOT_FOUND };
        if front.fair_share.log_in(network_of(&extensions)).is_err() {
            return StatusCode::TOO_MANY_REQUESTS;
        }
        let action = Action::ChangeDispatch { change };
        let request = carrel_domain::request::Request { caller: Caller::Anonymous, retry: None, action };
        front.library.write(request, WRITE_LIMIT).await.map_or(StatusCode::SERVICE_UNAVAILABLE, |_| StatusCode::OK)
    };
    Router::new().route("/unsubscribe/{token}", post(one_click).get(async || Redirect::to("/account")))
}
