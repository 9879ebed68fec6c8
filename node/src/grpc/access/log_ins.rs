//! The calls about log-ins: providers, other devices, one-time codes, and forgotten passwords.

use std::time::SystemTime;

use carrel_domain::account::Role;
use carrel_domain::id::TokenDigest;
use carrel_domain::password_reset::STAFF_CODE_US;
use carrel_domain::refusal::Refusal;
use carrel_domain::request::{Action, Caller};
use carrel_domain::second_factor::{FactorKey, SecondFactor};
use carrel_proto::v1;
use carrel_proto::v1::sign_in_service_server::SignInService;
use tonic::{Request, Response, Status};

use crate::convert::invalid::Invalid;
use crate::convert::refusal::{self, out_of_order, to_status};
use crate::convert::time::to_timestamp;
use crate::convert::{mail_code, names, request};
use crate::device_code;
use crate::grpc::auth::{AuthHandler, LogInAttempt};
use crate::grpc::bounds::Deadline;
use crate::grpc::call::MutatingCall;
use crate::grpc::openid::check;
use crate::grpc::openid::place::Place;
use crate::grpc::rate_limit::network_of;
use crate::grpc::second_factor;
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session;
use crate::one_time_code;
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::Freshness;

#[derive(Debug)]
pub struct LogInHandler<L>(pub ServiceContext<L>);

#[tonic::async_trait]
impl<L: LibraryBackend> SignInService for LogInHandler<L> {
    async fn check_sign_in_provider(
        &self,
        request: Request<v1::CheckSignInProviderRequest>,
    ) -> Result<Response<v1::CheckSignInProviderResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        if view.viewer(session).map_err(to_status)?.user.role != Role::Admin {
            return Err(to_status(Refusal::NotPermitted));
        }
        let name = request.into_inner().provider;
        let place = match Place::find(&view, &name) {
            Some(Ok(place)) => place,
            None => return Err(to_status(Refusal::ProviderNotFound)),
            Some(Err(_)) => {
                let advice = "the settings have no page_address: the provider sends people back there";
                let check = v1::SignInCheck {
                    subject: "page address".into(),
                    outcome: v1::sign_in_check::Outcome::Failed.into(),
                    detail: advice.into(),
                };
                let answer = v1::CheckSignInProviderResponse { checks: vec![check], trial_url: String::new() };
                return Ok(Response::new(answer));
            }
        };
        let checks = check::run(&view, &self.0.providers, &place).await;
        let trial_url = format!("{}/sign-in/{name}?trial=1", place.page);
        Ok(Response::new(v1::CheckSignInProviderResponse { checks, trial_url }))
    }

    async fn approve_device(
        &self,
        request: Request<v1::ApproveDeviceRequest>,
    ) -> Result<Response<v1::ApproveDeviceResponse>, Status> {
        let call = MutatingCall::of_session(request)?;
        let digest = device_code::parse(&call.message.device_code);
        let digest = digest.ok_or_else(|| Invalid::field("device_code", "it is not the code that a device shows"))?;
        let done = self.0.write(&call, Action::ApproveDevice { token: TokenDigest(digest) }).await?;
        Ok(Response::new(v1::ApproveDeviceResponse { commit: done.commit }))
    }

    async fn login_with_code(
        &self,
        request: Request<v1::LoginWithCodeRequest>,
    ) -> Result<Response<v1::LoginResponse>, Status> {
        let (deadline, network) = (Deadline::of(&request), network_of(request.extensions()));
        let (cookie_wanted, _, v1::LoginWithCodeRequest { user_id, password, code }) = request.into_parts();
        let attempt = LogInAttempt { deadline, network, cookie_wanted, user_id, password, code };
        AuthHandler(self.0.clone()).log_in(attempt).await
    }

    async fn get_second_factor(
        &self,
        request: Request<v1::GetSecondFactorRequest>,
    ) -> Result<Response<v1::GetSecondFactorResponse>, Status> {
        let session = session::named_by(request.metadata())?;
        let (view, user) = self.0.read_as(session, request.into_inner().read).await?;
        Ok(Response::new(v1::GetSecondFactorResponse { is_on: view.second_factor(user).is_some() }))
    }

    async fn set_second_factor(
        &self,
        request: Request<v1::SetSecondFactorRequest>,
    ) -> Result<Response<v1::SetSecondFactorResponse>, Status> {
        let (session, deadline) = (session::named_by(request.metadata())?, Deadline::of(&request));
        let network = network_of(request.extensions());
        let v1::SetSecondFactorRequest { password, key, code, former_code } = request.into_inner();
        let key = one_time_code::key_from_text(&key).map_err(|error| Invalid::field("key", error))?;
        let used_step =
            one_time_code::step_of(&key, &code, SystemTime::now(), None).ok_or_else(refusal::code_invalid)?;
        let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        let viewer = view.viewer(session).map_err(to_status)?.user;
        let password = AuthHandler(self.0.clone()).own_password(&view, &viewer.name, network, password).await?;
        second_factor::check(&view, viewer.id, &former_code)?;
        let factor = SecondFactor { key: FactorKey(key.into()), used_step };
        // The outcome is not recorded for retries, as with a change of the password. A repetition has the same effect.
        let action = Action::SetSecondFactor { password, factor };
        let entry = carrel_domain::request::Request { caller: Caller::Session(session), retry: None, action };
        let answer = self.0.library.write(entry, deadline.remaining()).await.map_err(refusal::write_error)?;
        let done = self.0.decided(answer).done().map_err(to_status)?;
        Ok(Response::new(v1::SetSecondFactorResponse { commit: done.commit }))
    }

    async fn remove_second_factor(
        &self,
        request: Request<v1::RemoveSecondFactorRequest>,
    ) -> Result<Response<v1::RemoveSecondFactorResponse>, Status> {
        let (session, deadline) = (session::named_by(request.metadata())?, Deadline::of(&request));
        let network = network_of(request.extensions());
        let v1::RemoveSecondFactorRequest { user, password, code } = request.into_inner();
        let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        let viewer = view.viewer(session).map_err(to_status)?.user;
        let name = if user.is_empty() { viewer.name.clone() } else { names::parse_user("user", &user)? };
        // Somebody who finds an open page must not be able to turn it off.
        AuthHandler(self.0.clone()).own_password(&view, &viewer.name, network, password).await?;
        second_factor::check(&view, viewer.id, &code)?;
        let action = Action::RemoveSecondFactor { name };
        let entry = carrel_domain::request::Request { caller: Caller::Session(session), retry: None, action };
        let answer = self.0.library.write(entry, deadline.remaining()).await.map_err(refusal::write_error)?;
        let done = self.0.decided(answer).done().map_err(to_status)?;
        Ok(Response::new(v1::RemoveSecondFactorResponse { commit: done.commit }))
    }

    async fn offer_password_reset(
        &self,
        request: Request<v1::OfferPasswordResetRequest>,
    ) -> Result<Response<v1::OfferPasswordResetResponse>, Status> {
        let (session, deadline) = (session::named_by(request.metadata())?, Deadline::of(&request));
        let name = names::parse_user("user", &request.into_inner().user)?;
        let code = mail_code::draw().map_err(|_| out_of_order())?;
        // A repetition draws another code, and the first one ends.
        let action = Action::OfferPasswordReset { name: name.clone(), code };
        let entry = carrel_domain::request::Request { caller: Caller::Session(session), retry: None, action };
        let answer = self.0.library.write(entry, deadline.remaining()).await.map_err(refusal::write_error)?;
        let expire_time = Some(to_timestamp(answer.at.time.plus_us(STAFF_CODE_US)));
        let commit = self.0.decided(answer).done().map_err(to_status)?.commit;
        let code = mail_code::shown(code);
        let view = self.0.library.view();
        let page = view.settings().page_address.as_ref();
        let url = page.map(|page| format!("{page}/newPassword/{name}/{code}")).unwrap_or_default();
        Ok(Response::new(v1::OfferPasswordResetResponse { code, url, expire_time, commit }))
    }

    async fn ask_password_reset(
        &self,
        request: Request<v1::AskPasswordResetRequest>,
    ) -> Result<Response<v1::AskPasswordResetResponse>, Status> {
        if !self.0.sends_mail {
            return Err(refusal::no_mail_here());
        }
        let (deadline, network) = (Deadline::of(&request), network_of(request.extensions()));
        self.0.fair_share.log_in(network)?;
        let name = names::user_id("user_id", &request.into_inner().user_id)?;
        let code = mail_code::draw().map_err(|_| out_of_order())?;
        let action = Action::AskPasswordReset { name, code };
        let entry = carrel_domain::request::Request { caller: Caller::Anonymous, retry: None, action };
        let answer = self.0.library.write(entry, deadline.remaining()).await.map_err(refusal::write_error)?;
        self.0.decided(answer).done().map_err(to_status)?;
        Ok(Response::new(v1::AskPasswordResetResponse {}))
    }

    async fn reset_password(
        &self,
        request: Request<v1::ResetPasswordRequest>,
    ) -> Result<Response<v1::ResetPasswordResponse>, Status> {
        let (deadline, network) = (Deadline::of(&request), network_of(request.extensions()));
        let v1::ResetPasswordRequest { user_id, code, new_password } = request.into_inner();
        let name = names::user_id("user_id", &user_id)?;
        let code = mail_code::read("code", &code)?;
        let new_password = request::new_password("new_password", new_password)?;
        self.0.fair_share.log_in(network)?;
        let view = self.0.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        // A hash takes long, so it is made only for a code that is right.
        if view.reset_code_owner(&name, code, view.at().time).is_none() {
            return Err(to_status(Refusal::ResetCodeInvalid));
        }
        let password = self.0.passwords.hash(new_password).await?;
        let action = Action::ResetPassword { name, code, password };
        let entry = carrel_domain::request::Request { caller: Caller::Anonymous, retry: None, action };
        let answer = self.0.library.write(entry, deadline.remaining()).await.map_err(refusal::write_error)?;
        let done = self.0.decided(answer).done().map_err(to_status)?;
        Ok(Response::new(v1::ResetPasswordResponse { commit: done.commit }))
    }
}
