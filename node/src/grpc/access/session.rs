//! Session tokens: 32 random bytes that only the client has. The cluster stores a hash of them.
//!
//! A program receives the token itself. The web page asks for a cookie instead, which scripts cannot read, not even
//! injected ones.

use std::fmt;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use carrel_domain::id::TokenDigest;
use http::header::{AUTHORIZATION, COOKIE as COOKIES};
use http::{HeaderMap, HeaderValue};
use sha2::{Digest, Sha256};
use tonic::Status;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};

use crate::convert::refusal;

/// Name of the session cookie. It ends with the browser, because many users sit at shared computers.
const COOKIE: &str = "carrel-session";
/// Header with which the page asks for the cookie. The page sends "secure" if it was loaded over TLS, otherwise
/// "plain". A node behind a proxy cannot know this itself.
const KEEP: &str = "carrel-keep-session";
/// Header of every gRPC-web call. Pages of another origin cannot send it, so the cookie is only accepted together with
/// it.
const GRPC_WEB: &str = "x-grpc-web";

/// Beginning of every program's token. It tells them from sessions, and helps to find tokens that were published by
/// mistake.
const API_TOKEN: &str = "carrel_";

pub struct SessionToken([u8; 32]);

impl fmt::Debug for SessionToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SessionToken")
    }
}

impl SessionToken {
    /// Draws a random token.
    ///
    /// # Errors
    /// If the operating system returns no random bytes.
    pub fn draw() -> Result<Self, Status> {
        let mut bytes = [0; 32];
        getrandom::fill(&mut bytes).map_err(|_| refusal::out_of_order())?;
        Ok(Self(bytes))
    }

    /// Parses the text that [`SessionToken::to_text`] returns.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let mut bytes = [0; 32];
        matches!(URL_SAFE_NO_PAD.decode_slice(text, &mut bytes), Ok(32)).then_some(Self(bytes))
    }

    #[must_use]
    pub fn to_text(&self) -> String {
        URL_SAFE_NO_PAD.encode(self.0)
    }

    #[must_use]
    pub fn digest(&self) -> TokenDigest {
        let hash = Sha256::digest(self.0);
        TokenDigest(*hash.first_chunk().expect("a SHA-256 has 32 bytes"))
    }

    /// Returns the text of a program's token.
    #[must_use]
    pub fn to_api_text(&self) -> String {
        [API_TOKEN, &self.to_text()].concat()
    }

    /// Returns the digest of a program's token. It differs from that of a session, so a token without its beginning is
    /// worth nothing.
    #[must_use]
    pub fn api_digest(&self) -> TokenDigest {
        let hash = Sha256::new().chain_update(API_TOKEN).chain_update(self.0).finalize();
        TokenDigest(*hash.first_chunk().expect("a SHA-256 has 32 bytes"))
    }
}

/// Returns the `Set-Cookie` value if the call asked for a cookie. An empty `text` removes the cookie.
#[must_use]
pub fn cookie(metadata: &MetadataMap, text: &str) -> Option<MetadataValue<Ascii>> {
    let is_secure = match metadata.get(KEEP)?.as_bytes() {
        b"secure" => true,
        b"plain" => false,
        _ => return None,
    };
    let cookie = cookie_for(text, is_secure);
    Some(cookie.as_bytes().try_into().expect("a header is valid metadata"))
}

/// Returns the session cookie for a browser that makes no call but follows a link. An empty `text` removes the cookie.
#[must_use]
pub fn cookie_for(text: &str, is_secure: bool) -> HeaderValue {
    let secure = if is_secure { "; Secure" } else { "" };
    let age = if text.is_empty() { "; Max-Age=0" } else { "" };
    let cookie = format!("{COOKIE}={text}; Path=/; HttpOnly; SameSite=Strict{secure}{age}");
    HeaderValue::try_from(cookie).expect("a token is of letters, digits, '-' and '_'")
}

/// Returns the hash of the session token in a call's metadata. Only the state knows whether the session is valid.
///
/// # Errors
/// If there is no token, or if it is malformed.
pub fn named_by(metadata: &MetadataMap) -> Result<TokenDigest, Status> {
    named_in(metadata.as_ref())
}

/// Returns the same as [`named_by`] for HTTP headers.
///
/// # Errors
/// The errors are those of [`named_by`].
pub fn named_in(headers: &HeaderMap) -> Result<TokenDigest, Status> {
    let Some(header) = headers.get(AUTHORIZATION) else {
        return digest_of(kept_in_cookie(headers).ok_or_else(refusal::no_session)?);
    };
    let text = header.to_str().map_err(|_| refusal::malformed_session())?;
    let (scheme, token) = text.split_once(' ').ok_or_else(refusal::malformed_session)?;
    if !scheme.eq_ignore_ascii_case("bearer") {
        return Err(refusal::malformed_session());
    }
    digest_of(token)
}

/// Returns whether the session of a call is in the cookie of a web page.
#[must_use]
pub fn is_in_cookie(metadata: &MetadataMap) -> bool {
    metadata.get(AUTHORIZATION.as_str()).is_none()
}

fn kept_in_cookie(headers: &HeaderMap) -> Option<&str> {
    headers.get(GRPC_WEB)?;
    let cookies = headers.get_all(COOKIES).into_iter().filter_map(|header| header.to_str().ok());
    cookies
        .flat_map(|header| header.split(';'))
        .find_map(|cookie| cookie.trim().strip_prefix(COOKIE)?.strip_prefix('='))
}

/// Returns whether the call has a program's token, and not the session of a person.
#[must_use]
pub fn is_api_token(headers: &HeaderMap) -> bool {
    let text = headers.get(AUTHORIZATION).and_then(|header| header.to_str().ok());
    text.and_then(|text| text.split_once(' ')).is_some_and(|(_, token)| token.trim().starts_with(API_TOKEN))
}

fn digest_of(token: &str) -> Result<TokenDigest, Status> {
    if let Some(token) = token.trim().strip_prefix(API_TOKEN) {
        return SessionToken::parse(token).map(|token| token.api_digest()).ok_or_else(refusal::malformed_session);
    }
    SessionToken::parse(token.trim()).map(|token| token.digest()).ok_or_else(refusal::malformed_session)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn call(authorization: &str) -> MetadataMap {
        let mut metadata = MetadataMap::new();
        metadata.insert("authorization", authorization.parse().expect("a header"));
        metadata
    }

    #[test]
    fn a_token_leads_to_its_digest() {
        let token = SessionToken::draw().expect("random bytes");
        for scheme in ["Bearer", "bearer"] {
            let named = named_by(&call(&format!("{scheme} {}", token.to_text()))).expect("a session");
            assert_eq!(named, token.digest());
        }
    }

    #[test]
    fn a_programs_token_is_no_session() {
        let token = SessionToken::draw().expect("random bytes");
        let program = call(&format!("Bearer {}", token.to_api_text()));
        assert_eq!(named_by(&program).expect("a token"), token.api_digest());
        assert!(is_api_token(program.as_ref()));
        let session = call(&format!("Bearer {}", token.to_text()));
        assert_ne!(named_by(&session).expect("a session"), token.api_digest());
        assert!(!is_api_token(session.as_ref()));
    }

    #[test]
    fn what_is_no_token_is_refused() {
        assert!(named_by(&MetadataMap::new()).is_err());
        let long = format!("Bearer {}", "A".repeat(5_000));
        for bad in ["", "Bearer", "Bearer ", "Bearer abc", "Basic YW15OnB3", "Bearer !!!", long.as_str()] {
            assert_eq!(named_by(&call(bad)).expect_err(bad).code(), tonic::Code::Unauthenticated);
        }
    }

    #[test]
    fn a_page_gets_a_cookie_that_its_scripts_cannot_read() {
        let token = SessionToken::draw().expect("random bytes");
        let mut asking = MetadataMap::new();
        assert_eq!(cookie(&asking, &token.to_text()), None, "programs get the token");
        asking.insert(KEEP, "secure".parse().expect("a header"));
        let set = cookie(&asking, &token.to_text()).expect("a cookie");
        let set = set.to_str().expect("text");
        assert!(set.contains("; HttpOnly; SameSite=Strict; Secure"), "{set}");

        let mut call = MetadataMap::new();
        let kept = set.split(';').next().expect("a pair");
        call.insert("cookie", format!("theme=dark; {kept}").parse().expect("a header"));
        assert!(named_by(&call).is_err(), "a page of another origin can send a cookie, but not this header");
        call.insert(GRPC_WEB, "1".parse().expect("a header"));
        assert_eq!(named_by(&call).expect("a session"), token.digest());
    }

    #[test]
    fn a_cookie_is_taken_back_when_the_session_ends() {
        let mut asking = MetadataMap::new();
        asking.insert(KEEP, "plain".parse().expect("a header"));
        let set = cookie(&asking, "").expect("a cookie");
        assert_eq!(set.to_str().expect("text"), "carrel-session=; Path=/; HttpOnly; SameSite=Strict; Max-Age=0");
    }
}
