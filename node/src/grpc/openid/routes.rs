//! The way of a browser to an identity provider and back. Every node serves it. A log-in may begin at one node and end
//! at another, because the browser carries its state in a cookie.
//!
//! The browser always returns to the web page, also if something goes wrong. The page knows the reasons below and
//! explains them in the person's language.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use axum::Router;
use axum::body::Body;
use axum::extract::{Path, Request, State as Shared};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use carrel_domain::refusal::Refusal;
use carrel_domain::reply::Reply;
use carrel_domain::request::{Action, Caller};
use carrel_domain::session::SignOut;
use carrel_domain::sign_in::SignIn;
use carrel_domain::text::{ExternalKey, PageAddress, Slug};
use http::header::{CACHE_CONTROL, COOKIE, LOCATION, REFERRER_POLICY, SET_COOKIE};
use http::{HeaderMap, HeaderValue, StatusCode};
use openidconnect::url::form_urlencoded;

use crate::convert::invalid::Invalid;
use crate::convert::refusal;
use crate::grpc::openid::place::{self, NoPageAddress, Place};
use crate::grpc::openid::{claims, trial};
use crate::grpc::proxied;
use crate::grpc::rate_limit::network_of;
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session::{self, SessionToken};
use crate::page;
use crate::sign_in::provider::{Released, SignInFailed, seconds_since_1970};
use crate::sign_in::ticket::{Ticket, TicketPurpose, path_of_page};
use carrel_replication::library::LibraryBackend;

/// Time limit for writing the session into the log. A new leader is elected within a second.
const WRITE_LIMIT: Duration = Duration::from_secs(10);
/// Size of a provider's report of a log-out.
const REPORT_BYTES_MAX: usize = 64 << 10;
/// Cookie with the ID token, which the provider wants to see at the log-out. Only the path of the log-out gets it.
const PROOF: &str = "carrel-signed-in";
/// Longest ID token for the cookie. Browsers refuse more than 4,096 bytes, and providers can do without.
const PROOF_BYTES_MAX: usize = 3_500;

/// Reason why a browser did not get what it came for. The web page has a text for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Detour {
    /// The provider does not answer. Open sessions go on.
    ProviderDown,
    /// The settings, the secret or the provider's answer are wrong. Admins find the reason in the log.
    NotSetUp,
    /// This browser has not begun the log-in, or too long ago.
    Expired,
    /// The person has cancelled at the provider, or the provider does not let them in.
    Cancelled,
    /// Too many log-ins at once, or the cluster has no leader.
    Busy,
    /// The person is logged out here, and still logged in at the provider.
    StillSignedIn,
    Refused(&'static str),
}

impl Detour {
    /// Path segment of the web page. The texts are in `node/web/src/login/words.ts`.
    const fn as_str(self) -> &'static str {
        match self {
            Self::ProviderDown => "provider-down",
            Self::NotSetUp => "not-set-up",
            Self::Expired => "expired",
            Self::Cancelled => "cancelled",
            Self::Busy => "busy",
            Self::StillSignedIn => "still-signed-in",
            Self::Refused(reason) => reason,
        }
    }

    fn of_failure(failure: &SignInFailed) -> Self {
        match failure {
            SignInFailed::Discovery(_) | SignInFailed::Unreachable(_) => Self::ProviderDown,
            SignInFailed::CodeUsed => Self::Expired,
            SignInFailed::Secret(_)
            | SignInFailed::Url(_)
            | SignInFailed::NoEndpoint(_)
            | SignInFailed::Refused(_)
            | SignInFailed::Answer(_)
            | SignInFailed::Token(_)
            | SignInFailed::OtherSubject => Self::NotSetUp,
        }
    }

    const fn of_refusal(refusal: Refusal) -> Self {
        match refusal {
            Refusal::PersonEnded => Self::Refused("ended"),
            Refusal::NoGroupMaySignIn => Self::Refused("not-admitted"),
            Refusal::BelongsToAnother { .. } => Self::Refused("belongs-to-another"),
            Refusal::ClaimMissing { .. } => Self::Refused("claim-missing"),
            _ => Self::NotSetUp,
        }
    }
}

/// Returns `None` if the settings have no such provider.
fn find<L: LibraryBackend>(front: &ServiceContext<L>, name: &str) -> Option<Result<Place, Detour>> {
    let place = Place::find(&front.library.view(), name)?;
    Some(place.map_err(|NoPageAddress| {
        tracing::warn!("nobody can log in at an identity provider: the settings have no page_address");
        Detour::NotSetUp
    }))
}

/// Returns the paths of log-ins through a browser.
pub fn routes<L: LibraryBackend>(front: &ServiceContext<L>) -> Router {
    Router::new()
        .route("/sign-in/callback", get(callback::<L>))
        .route("/sign-in/out", get(log_out::<L>))
        .route("/sign-in/logged-out/{provider}", post(logged_out::<L>))
        .route("/sign-in/{provider}", get(begin::<L>))
        .with_state(Arc::new(front.clone()))
}

/// Sends the browser to the provider. A proxy that verifies people has done so before the call arrives here.
async fn begin<L: LibraryBackend>(
    Shared(front): Shared<Arc<ServiceContext<L>>>,
    Path(name): Path<String>,
    request: Request,
) -> Response {
    let (head, _) = request.into_parts();
    let query = head.uri.query().unwrap_or_default();
    let to = path_of_page(&parameter(query, "to").unwrap_or_default());
    let proxy = proxied::find(front.library.view().settings(), &name);
    if let Some(proxy) = proxy {
        return proxied::arrive(&front, &proxy, &head, &to).await;
    }
    let place = match find(&front, &name) {
        None => return page::not_found(),
        Some(Err(detour)) => return explain(detour, &name, &to),
        Some(Ok(place)) => place,
    };
    // The provider sends people to the public address, and the cookie must be there then.
    let is_moved = parameter(query, "moved").is_some();
    if !is_moved && !is_at(&head.headers, &place.page) {
        let url = format!("{}/sign-in/{name}?{query}&moved=1", place.page);
        return redirect(&url, []);
    }
    let purpose = if parameter(query, "trial").is_some() { TicketPurpose::Trial } else { TicketPurpose::Session };
    send(&front, &place, to, purpose, false).await
}

/// Draws the secrets of a log-in, puts them into a cookie, and sends the browser to the provider.
async fn send<L: LibraryBackend>(
    front: &ServiceContext<L>,
    place: &Place,
    to: String,
    purpose: TicketPurpose,
    is_again: bool,
) -> Response {
    match front.providers.begin(&place.registered(), to.clone(), purpose, is_again).await {
        Ok((url, ticket)) => redirect(url.as_str(), [ticket.to_cookie(place.is_secure())]),
        Err(failure) => {
            log(&place.name, &failure);
            explain(Detour::of_failure(&failure), place.name.as_str(), &to)
        }
    }
}

/// Takes the browser back from the provider, and gives it a session.
async fn callback<L: LibraryBackend>(Shared(front): Shared<Arc<ServiceContext<L>>>, request: Request) -> Response {
    let (head, _) = request.into_parts();
    let query = head.uri.query().unwrap_or_default();
    let state = parameter(query, "state").unwrap_or_default();
    let is_secure = front.library.view().settings().page_address.as_ref().is_some_and(place::is_secure);
    let Some(ticket) = Ticket::find(&head.headers, &state, is_secure, seconds_since_1970(SystemTime::now())) else {
        return explain(Detour::Expired, "", "/");
    };
    let place = match find(&front, &ticket.provider) {
        None => return explain(Detour::NotSetUp, "", &ticket.to),
        Some(Err(detour)) => return explain(detour, &ticket.provider, &ticket.to),
        Some(Ok(place)) => place,
    };
    let answer = if front.fair_share.log_in(network_of(&head.extensions)).is_err() {
        Err(Detour::Busy)
    } else {
        arrive(&front, &place, &ticket, query).await
    };
    let mut response = match answer {
        Ok(response) => response,
        // The browser may have sent the code twice, or the node that used it was lost before it could answer. The
        // provider still knows the person, so a new code needs no form.
        Err(Detour::Expired) if !ticket.is_again => send(&front, &place, ticket.to.clone(), ticket.purpose, true).await,
        Err(detour) => explain(detour, &ticket.provider, &ticket.to),
    };
    response.headers_mut().append(SET_COOKIE, ticket.used_up(is_secure));
    response
}

/// Exchanges the code, and opens the session or shows what the provider releases.
async fn arrive<L: LibraryBackend>(
    front: &ServiceContext<L>,
    place: &Place,
    ticket: &Ticket,
    query: &str,
) -> Result<Response, Detour> {
    let registered = place.registered();
    // A provider that names itself must be the one that was asked. Otherwise the code of one would go to another.
    if parameter(query, "iss").is_some_and(|issuer| issuer != registered.issuer) {
        tracing::warn!(provider = %place.name, "an answer came from another issuer than the one that was asked");
        return Err(Detour::NotSetUp);
    }
    if let Some(error) = parameter(query, "error") {
        return Err(match error.as_str() {
            "temporarily_unavailable" | "server_error" => Detour::ProviderDown,
            "invalid_request" | "invalid_scope" | "unauthorized_client" | "unsupported_response_type" => {
                tracing::warn!(provider = %place.name, %error, "the provider does not accept this client's log-ins");
                Detour::NotSetUp
            }
            _ => Detour::Cancelled,
        });
    }
    let code = parameter(query, "code").ok_or(Detour::Cancelled)?;
    let wanted = claims::wanted(place.provider());
    let released = front.providers.redeem(&registered, ticket, code, &wanted).await.map_err(|failure| {
        log(&place.name, &failure);
        Detour::of_failure(&failure)
    })?;
    let token = SessionToken::draw().map_err(|_| Detour::Busy)?;
    let sign_in = sign_in(front, place, &released, &token).map_err(|_| Detour::NotSetUp)?;
    match ticket.purpose {
        TicketPurpose::Trial => Ok(trial::page(&front.library.view(), place.provider(), &released, sign_in)),
        TicketPurpose::Session => {
            open_session(front, sign_in).await?;
            let is_secure = place.is_secure();
            let cookies = [session::cookie_for(&token.to_text(), is_secure), proof(&place.name, &released, is_secure)];
            Ok(redirect(&ticket.to, cookies))
        }
    }
}

fn sign_in<L: LibraryBackend>(
    front: &ServiceContext<L>,
    place: &Place,
    released: &Released,
    token: &SessionToken,
) -> Result<SignIn, Invalid> {
    let provider = place.provider();
    let mut sign_in = claims::read(provider, released).sign_in(provider, token)?;
    if claims::has_too_many_groups(provider, &released.claims) {
        // Somebody with too many groups for the token keeps those that are known. Without them, staff would lose their
        // role.
        sign_in.person.groups = front.library.view().groups_from(provider, &sign_in.subject);
    }
    Ok(sign_in)
}

async fn open_session<L: LibraryBackend>(front: &ServiceContext<L>, sign_in: SignIn) -> Result<(), Detour> {
    let provider = sign_in.provider.clone();
    let action = Action::SignIn { sign_in: Box::new(sign_in) };
    // The outcome is not recorded for retries. A lost answer only leaves one unused session behind.
    let entry = carrel_domain::request::Request { caller: Caller::Anonymous, retry: None, action };
    let answer = front.library.write(entry, WRITE_LIMIT).await.map_err(|_| Detour::Busy)?;
    match answer.result {
        Ok(Reply::Session { .. }) => Ok(()),
        Ok(_) => Err(Detour::NotSetUp),
        Err(refusal) => {
            // The reason is shown in the metrics, too. The log does not say who it was.
            tracing::info!(%provider, reason = %refusal::to_status(refusal).message(), "a log-in was refused");
            Err(Detour::of_refusal(refusal))
        }
    }
}

/// Sends the browser to the provider to log out there, too.
async fn log_out<L: LibraryBackend>(Shared(front): Shared<Arc<ServiceContext<L>>>, request: Request) -> Response {
    let (head, _) = request.into_parts();
    let kept = cookie_of(&head.headers, PROOF).unwrap_or_default();
    let (from, id_token) = kept.split_once(':').unwrap_or((kept.as_str(), ""));
    let name = parameter(head.uri.query().unwrap_or_default(), "provider").unwrap_or_else(|| from.to_owned());
    let Some(Ok(place)) = find(&front, &name) else { return redirect("/", []) };
    let back = format!("{}/", place.page);
    let id_token = Some(id_token).filter(|token| !token.is_empty() && from == name);
    let gone = cookie(PROOF, "", "/sign-in/out", place.is_secure());
    match front.providers.log_out_url(&place.registered(), id_token, &back).await {
        Ok(Some(url)) => redirect(url.as_str(), [gone]),
        Ok(None) => explain(Detour::StillSignedIn, &name, "/"),
        Err(failure) => {
            log(&place.name, &failure);
            explain(Detour::StillSignedIn, &name, "/")
        }
    }
}

/// Ends sessions because the provider reports that the person has logged out there.
async fn logged_out<L: LibraryBackend>(
    Shared(front): Shared<Arc<ServiceContext<L>>>,
    Path(name): Path<String>,
    request: Request,
) -> Response {
    let Some(Ok(place)) = find(&front, &name) else { return StatusCode::NOT_FOUND.into_response() };
    let status = match take_report(&front, &place, request.into_body()).await {
        Ok(()) => StatusCode::OK,
        Err(status) => status,
    };
    (status, [(CACHE_CONTROL, "no-store")]).into_response()
}

async fn take_report<L: LibraryBackend>(
    front: &ServiceContext<L>,
    place: &Place,
    body: Body,
) -> Result<(), StatusCode> {
    let body = axum::body::to_bytes(body, REPORT_BYTES_MAX).await.map_err(|_| StatusCode::BAD_REQUEST)?;
    let form = String::from_utf8(body.into()).map_err(|_| StatusCode::BAD_REQUEST)?;
    let token = parameter(&form, "logout_token").ok_or(StatusCode::BAD_REQUEST)?;
    let checked = front.providers.logout_report(&place.registered(), &token).await;
    let checked = checked.map_err(|_| StatusCode::SERVICE_UNAVAILABLE)?;
    let report = checked.map_err(|invalid| {
        tracing::warn!(provider = %place.name, %invalid, "a provider's report of a log-out was refused");
        StatusCode::BAD_REQUEST
    })?;
    let key = |text: Option<String>| text.map(|text| ExternalKey::new(&text)).transpose();
    let (subject, provider_session) = key(report.subject)
        .and_then(|subject| Ok((subject, key(report.session)?)))
        .map_err(|_| StatusCode::BAD_REQUEST)?;
    let sign_out = SignOut { provider: place.name.clone(), subject, provider_session };
    // Providers repeat a report that was not taken.
    front.sign_out(sign_out, WRITE_LIMIT).await.map_err(|_| StatusCode::SERVICE_UNAVAILABLE)
}

fn log(provider: &Slug, failure: &SignInFailed) {
    let causes = std::iter::successors(std::error::Error::source(failure), |cause| cause.source());
    let failure = causes.fold(failure.to_string(), |text, cause| format!("{text}: {cause}"));
    tracing::warn!(%provider, %failure, "a log-in at an identity provider has failed");
}

/// Sends the browser to the web page, which explains what has happened.
fn explain(detour: Detour, provider: &str, to: &str) -> Response {
    let query = form_urlencoded::Serializer::new(String::new())
        .append_pair("provider", provider)
        .append_pair("to", to)
        .finish();
    redirect(&format!("/login/{}?{query}", detour.as_str()), [])
}

fn redirect(to: &str, cookies: impl IntoIterator<Item = HeaderValue>) -> Response {
    let Ok(location) = HeaderValue::from_str(to) else { return page::not_found() };
    let headers = [
        (LOCATION, location),
        (CACHE_CONTROL, HeaderValue::from_static("no-store")),
        // Codes in the address must not reach other sites.
        (REFERRER_POLICY, HeaderValue::from_static("no-referrer")),
    ];
    let mut response = (StatusCode::SEE_OTHER, headers).into_response();
    for cookie in cookies {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    response
}

fn parameter(form: &str, name: &str) -> Option<String> {
    form_urlencoded::parse(form.as_bytes()).find(|(key, _)| key == name).map(|(_, value)| value.into_owned())
}

/// Returns whether a request came to the public address. A proxy may have changed the host; then the browser is sent
/// there once, which does no harm.
fn is_at(headers: &HeaderMap, page: &PageAddress) -> bool {
    let host = headers.get(http::header::HOST).and_then(|host| host.to_str().ok());
    let own = page.as_str().split('/').nth(2);
    host.is_none() || host == own
}

fn cookie_of(headers: &HeaderMap, name: &str) -> Option<String> {
    let cookies = headers.get_all(COOKIE).into_iter().filter_map(|header| header.to_str().ok());
    let mut pairs = cookies.flat_map(|header| header.split(';'));
    pairs.find_map(|pair| Some(pair.trim().strip_prefix(name)?.strip_prefix('=')?.to_owned()))
}

/// Returns the cookie with the provider's name and the ID token, for the log-out. It ends with the browser.
fn proof(provider: &Slug, released: &Released, is_secure: bool) -> HeaderValue {
    let token = Some(released.id_token.as_str()).filter(|token| token.len() <= PROOF_BYTES_MAX).unwrap_or_default();
    cookie(PROOF, &format!("{provider}:{token}"), "/sign-in/out", is_secure)
}

/// Returns a cookie that only this site's own links bring along. An empty text removes it.
fn cookie(name: &str, text: &str, path: &str, is_secure: bool) -> HeaderValue {
    let secure = if is_secure { "; Secure" } else { "" };
    let age = if text.is_empty() { "; Max-Age=0" } else { "" };
    let text = format!("{name}={text}; Path={path}; HttpOnly; SameSite=Strict{secure}{age}");
    HeaderValue::try_from(text).unwrap_or_else(|_| HeaderValue::from_static(""))
}
