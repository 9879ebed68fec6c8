//! Sites that may use this service from a browser: their pages may call the API and show the widgets in a frame.

use std::sync::Arc;

use thiserror::Error;

/// Longest origin: a scheme, the longest name of a host, and a port.
const ORIGIN_BYTES_MAX: usize = 267;

/// The allowed origins. Everything that depends on them asks here.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AllowedOrigins(pub Arc<[String]>);

#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{0:?} is not an origin: it needs a scheme and a host without a path, such as https://library.example.org")]
pub struct InvalidOrigin(String);

impl AllowedOrigins {
    /// Reads the origins of a setting.
    ///
    /// # Errors
    /// Returns the first text that is not an origin.
    pub fn new(origins: &[String]) -> Result<Self, InvalidOrigin> {
        let read = |text: &String| {
            let text = text.trim().trim_end_matches('/').to_ascii_lowercase();
            if is_origin(&text) { Ok(text) } else { Err(InvalidOrigin(text.chars().take(80).collect())) }
        };
        Ok(Self(origins.iter().map(read).collect::<Result<_, _>>()?))
    }

    /// Returns whether pages of an origin, as browsers send it, may call this service.
    #[must_use]
    pub fn allows(&self, origin: &str) -> bool {
        self.0.iter().any(|allowed| allowed == origin)
    }

    /// Returns the directive of a content security policy that names the sites which may show a page in a frame.
    #[must_use]
    pub fn frame_ancestors(&self) -> String {
        self.0.iter().fold("frame-ancestors 'self'".to_owned(), |policy, origin| policy + " " + origin)
    }
}

fn is_origin(text: &str) -> bool {
    let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
    let (host, port) = host.map_or(("", None), |host| match host.rsplit_once(':') {
        Some((host, port)) => (host, Some(port)),
        None => (host, None),
    });
    let is_name = |c: char| c.is_ascii_alphanumeric() || ['.', '-'].contains(&c);
    !host.is_empty()
        && text.len() <= ORIGIN_BYTES_MAX
        && host.chars().all(is_name)
        && port.is_none_or(|port| port.parse::<u16>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_origins_are_allowed() {
        let origins = ["https://Library.example.org/".to_owned(), "http://localhost:8080".to_owned()];
        let allowed = AllowedOrigins::new(&origins).expect("two origins");
        assert!(allowed.allows("https://library.example.org") && allowed.allows("http://localhost:8080"));
        for other in ["http://library.example.org", "https://example.org", "null", "https://library.example.org.evil"] {
            assert!(!allowed.allows(other), "{other}");
        }
        let policy = "frame-ancestors 'self' https://library.example.org http://localhost:8080";
        assert_eq!(allowed.frame_ancestors(), policy);
        assert_eq!(AllowedOrigins::default().frame_ancestors(), "frame-ancestors 'self'");
    }

    #[test]
    fn what_is_no_origin_is_refused() {
        for wrong in
            ["*", "", "library.example.org", "https://", "https://a/path", "https://a b", "https://a;b", "https://a:x"]
        {
            assert!(AllowedOrigins::new(&[wrong.to_owned()]).is_err(), "{wrong}");
        }
    }
}
