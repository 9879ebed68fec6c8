//! Sign-in through a proxy that has verified the person, for SAML, Shibboleth and CAS. The proxy protects the path of
//! this sign-in, and writes what it knows about the person into headers.
//!
//! Two things prove that the headers are the proxy's: the call comes from one of `--trusted-proxies`, and it has the
//! secret that only this proxy knows. An address alone would not do, because a proxy for all traffic passes on the
//! headers of its clients.

use std::time::Duration;

use axum::response::{IntoResponse, Response};
use carrel_domain::profile::PersonField;
use carrel_domain::settings::{InstitutionSettings, ProviderKind, SignInProvider};
use carrel_domain::text::{ExternalKey, Slug};
use http::header::{CACHE_CONTROL, HeaderName, LOCATION, REFERRER_POLICY, SET_COOKIE};
use http::request::Parts;
use http::{HeaderMap, HeaderValue, StatusCode};
use sha2::{Digest, Sha256};
use tonic::Status;

use crate::convert::invalid::Invalid;
use crate::convert::refusal;
use crate::grpc::rate_limit::network_of;
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session::{self, SessionToken};
use crate::grpc::sign_in::VerifiedPerson;
use crate::page;
use crate::proxies::PassedOn;
use carrel_replication::library::LibraryBackend;

/// Header with the secret of the proxy.
const SECRET: HeaderName = HeaderName::from_static("carrel-proxy-secret");
/// Headers that many proxies use, with the fields that they stand for. `claims` in the settings names others.
const USUAL: [(PersonField, &str); 4] = [
    (PersonField::Login, "remote-user"),
    (PersonField::DisplayName, "remote-name"),
    (PersonField::Email, "remote-email"),
    (PersonField::Groups, "remote-groups"),
];
/// Option with the header of the person's permanent key. Without it, the login counts as permanent.
const SUBJECT_OPTION: &str = "subject";
/// Option with the characters that separate groups.
const SEPARATOR_OPTION: &str = "separator";
const USUAL_SEPARATOR: &str = ",;";
/// Time limit for writing the session into the log. A new leader is elected within a second.
const WRITE_LIMIT: Duration = Duration::from_secs(10);

/// Returns the proxy of this name, if the settings have one.
pub(in crate::grpc) fn find(settings: &InstitutionSettings, name: &str) -> Option<SignInProvider> {
    let provider = settings.provider(&Slug::new(name).ok()?)?;
    (provider.kind == ProviderKind::Proxy).then(|| provider.clone())
}

/// Opens a session, and sends the browser to the path on this site that it came for.
pub(in crate::grpc) async fn arrive<L: LibraryBackend>(
    front: &ServiceContext<L>,
    provider: &SignInProvider,
    request: &Parts,
    to: &str,
) -> Response {
    match open_session(front, provider, request).await {
        Ok(token) => {
            let cookie = session::cookie_for(&token.to_text(), is_secure(front.library.view().settings()));
            let to = HeaderValue::try_from(to).unwrap_or_else(|_| HeaderValue::from_static("/"));
            let headers = [(LOCATION, to), (SET_COOKIE, cookie), (CACHE_CONTROL, HeaderValue::from_static("no-store"))];
            (StatusCode::SEE_OTHER, headers, [(REFERRER_POLICY, "no-referrer")]).into_response()
        }
        Err(status) => page::not_signed_in(status.message()),
    }
}

async fn open_session<L: LibraryBackend>(
    front: &ServiceContext<L>,
    provider: &SignInProvider,
    request: &Parts,
) -> Result<SessionToken, Status> {
    front.fair_share.log_in(network_of(&request.extensions))?;
    if request.extensions.get::<PassedOn>().is_none() || !has_secret(front, provider, &request.headers).await {
        return Err(refusal::not_through_the_proxy());
    }
    let person = person(provider, &request.headers).ok_or_else(refusal::not_through_the_proxy)?;
    let token = SessionToken::draw()?;
    front.sign_in(provider, &person, &token, true, WRITE_LIMIT).await?;
    Ok(token)
}

/// Returns whether the call has the secret of this provider's proxy.
async fn has_secret<L: LibraryBackend>(
    front: &ServiceContext<L>,
    provider: &SignInProvider,
    headers: &HeaderMap,
) -> bool {
    let (Some(file), Some(shown)) = (&provider.secret_file, headers.get(SECRET)) else { return false };
    match front.secrets.read(file).await {
        // The time to compare two hashes says nothing about the secret.
        Ok(secret) => Sha256::digest(secret.as_bytes()) == Sha256::digest(shown.as_bytes()),
        Err(error) => {
            tracing::warn!(provider = %provider.name, %error, "nobody can sign in through the proxy");
            false
        }
    }
}

/// Reads the person from the headers. `None` if the proxy names nobody.
fn person(provider: &SignInProvider, headers: &HeaderMap) -> Option<VerifiedPerson> {
    let header = |name: &str| headers.get(name).map(text).filter(|text| !text.is_empty());
    let field = |field: PersonField| {
        let usual = USUAL.iter().find(|(known, _)| *known == field).map(|(_, name)| *name);
        header(provider.claims.get(&field).map(ExternalKey::as_str).or(usual)?)
    };
    let option = |name: &str| Slug::new(name).ok().and_then(|name| provider.options.get(&name));
    let login = field(PersonField::Login)?;
    let subject = match option(SUBJECT_OPTION) {
        Some(name) => header(name.as_str())?,
        None => login.clone(),
    };
    let separator = option(SEPARATOR_OPTION).map_or(USUAL_SEPARATOR, ExternalKey::as_str);
    let groups = field(PersonField::Groups).unwrap_or_default();
    let groups = groups.split(|c: char| separator.contains(c)).map(str::trim).filter(|group| !group.is_empty());
    Some(VerifiedPerson {
        subject,
        login: Some(login),
        external_id: field(PersonField::ExternalId),
        display_name: field(PersonField::DisplayName),
        email: field(PersonField::Email),
        card_number: field(PersonField::CardNumber),
        language: field(PersonField::Language),
        groups: groups.map(str::to_owned).collect(),
        ..VerifiedPerson::default()
    })
}

/// Reads a header in UTF-8, or in Latin-1 as older servers write it.
fn text(value: &HeaderValue) -> String {
    let latin = || value.as_bytes().iter().map(|&byte| char::from(byte)).collect::<String>();
    std::str::from_utf8(value.as_bytes()).map_or_else(|_| latin(), str::to_owned).trim().to_owned()
}

fn is_secure(settings: &InstitutionSettings) -> bool {
    settings.page_address.as_ref().is_some_and(|address| address.as_str().starts_with("https://"))
}

/// Checks the settings of a proxy's sign-in.
///
/// # Errors
/// Names the first field that is wrong. `at` is the place of the provider in the settings.
pub(in crate::grpc) fn check_settings(at: &str, provider: &SignInProvider) -> Result<(), Invalid> {
    if provider.kind != ProviderKind::Proxy {
        return Ok(());
    }
    if provider.secret_file.is_none() {
        let problem = "it is missing: name the file with the secret that the proxy sends in carrel-proxy-secret";
        return Err(Invalid::field(format!("{at}.secret_file"), problem));
    }
    let known = [SUBJECT_OPTION, SEPARATOR_OPTION];
    if let Some(name) = provider.options.keys().find(|name| !known.contains(&name.as_str())) {
        return Err(Invalid::field(format!("{at}.options.{name}"), format_args!("it is none of {}", known.join(", "))));
    }
    match provider.claims.iter().find(|(_, name)| HeaderName::from_bytes(name.as_str().as_bytes()).is_err()) {
        Some((field, _)) => {
            Err(Invalid::field(format!("{at}.claims.{}", field.as_str()), "it is not the name of a header"))
        }
        None => Ok(()),
    }
}
