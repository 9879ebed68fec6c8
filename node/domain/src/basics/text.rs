//! Validated text from users. Values of these types are safe to show, store and log.

use std::borrow::Borrow;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use thiserror::Error;

/// Longest login of a person, without a domain.
pub const LOGIN_BYTES_MAX: usize = 64;
/// Longest name of a person, with a domain: "maria.garcia@uni.example".
pub const USER_NAME_BYTES_MAX: usize = 128;
/// Longest key from another system: a subject, a card number, an address of a server.
pub const EXTERNAL_KEY_BYTES_MAX: usize = 512;
/// Longest id in the catalogue.
pub const SLUG_BYTES_MAX: usize = 63;
/// Longest title or label in the catalogue.
pub const TITLE_BYTES_MAX: usize = 200;
/// Longest address of a mailbox, and of a receiver of events.
pub const ADDRESS_BYTES_MAX: usize = 254;
/// Longest message.
pub const MESSAGE_BYTES_MAX: usize = 4096;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum TextError {
    #[error("it is empty")]
    Empty,
    #[error("it is longer than {max_bytes} bytes")]
    TooLong { max_bytes: usize },
    #[error(
        "a user name has letters, digits, '.', '_', '-', '+' and apostrophes only, starts with a letter or digit, and may \
         end in a domain, as in amy@example.org"
    )]
    NotAUserName,
    #[error("an id has lower-case letters, digits and '-' only, and starts with a letter or digit")]
    NotASlug,
    #[error("a mail address looks like amy@example.org")]
    NotAMailAddress,
    #[error("an address of a receiver looks like https://example.org/path: no user, password or fragment")]
    NotAWebhookUrl,
    #[error("the address of a page looks like https://seats.example.org or https://example.org/seats")]
    NotAPageAddress,
    #[error("a domain looks like example.org")]
    NotADomain,
    #[error("the name of a file has letters, digits, '.', '_' and '-' only, and starts with a letter or digit")]
    NotAFileName,
    #[error("it has control characters")]
    ControlCharacter,
    #[error("it has characters that turn the direction of writing around")]
    BidiOverride,
}

macro_rules! text {
    ($(#[$doc:meta])* $name:ident, $check:expr) => {
        $(#[$doc])*
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(try_from = "String", into = "String")]
        pub struct $name(Arc<str>);

        impl $name {
            /// # Errors
            /// Says what is wrong with the text.
            pub fn new(text: &str) -> Result<Self, TextError> {
                let check: fn(&str) -> Result<(), TextError> = $check;
                check(text)?;
                Ok(Self(text.into()))
            }

            #[must_use]
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl TryFrom<String> for $name {
            type Error = TextError;

            fn try_from(text: String) -> Result<Self, TextError> {
                Self::new(&text)
            }
        }

        impl From<$name> for String {
            fn from(text: $name) -> Self {
                text.0.as_ref().to_owned()
            }
        }

        impl Borrow<str> for $name {
            fn borrow(&self) -> &str {
                &self.0
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Debug::fmt(&self.0, f)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }
    };
}

text!(
    /// A person's login name, as directories have it: "amy", "siobhan.o'neill", "maria.garcia@uni.example". Names that
    /// differ only in upper and lower case are the same.
    UserName,
    |text| {
        let (login, domain) = text.split_once('@').map_or((text, None), |(login, domain)| (login, Some(domain)));
        length(text, USER_NAME_BYTES_MAX)?;
        if login.len() > LOGIN_BYTES_MAX {
            return Err(TextError::TooLong { max_bytes: LOGIN_BYTES_MAX });
        }
        let allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-' | '+' | '\'');
        let starts_well = login.starts_with(|c: char| c.is_ascii_alphanumeric());
        let is_name = starts_well && login.chars().all(allowed) && domain.is_none_or(is_domain);
        if is_name { Ok(()) } else { Err(TextError::NotAUserName) }
    }
);
text!(
    /// An id in the catalogue: "main", "reading-room", "r-101".
    Slug,
    |text| {
        length(text, SLUG_BYTES_MAX)?;
        let allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if !text.starts_with('-') && text.chars().all(allowed) { Ok(()) } else { Err(TextError::NotASlug) }
    }
);
text!(
    /// One line for people: a display name, a label, an amenity.
    Title,
    |text| {
        length(text, TITLE_BYTES_MAX)?;
        printable(text, |_| false)
    }
);
text!(
    /// A message or announcement. Line feeds and tabs are allowed.
    MessageText,
    |text| {
        length(text, MESSAGE_BYTES_MAX)?;
        printable(text, |c| matches!(c, '\n' | '\t'))
    }
);

text!(
    /// A key that another system gave out, such as a subject, a card number or the address of a server. It has one line
    /// and no space at its ends. Its upper and lower case count.
    ExternalKey,
    |text| {
        length(text, EXTERNAL_KEY_BYTES_MAX)?;
        if text.trim() != text {
            return Err(TextError::Empty);
        }
        printable(text, |_| false)
    }
);
text!(
    /// The domain of e-mail addresses.
    MailDomain,
    |text| {
        length(text, ADDRESS_BYTES_MAX)?;
        if is_domain(text) { Ok(()) } else { Err(TextError::NotADomain) }
    }
);
text!(
    /// The name of a file in a directory that a node knows. It cannot leave that directory.
    FileName,
    |text| {
        length(text, LOGIN_BYTES_MAX)?;
        let allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
        let starts_well = text.starts_with(|c: char| c.is_ascii_alphanumeric());
        if starts_well && text.chars().all(allowed) { Ok(()) } else { Err(TextError::NotAFileName) }
    }
);
text!(
    /// The public address of the web page: scheme, host and perhaps a port and a path, without a slash at the end.
    PageAddress,
    |text| {
        length(text, ADDRESS_BYTES_MAX)?;
        let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
        let allowed = |b: u8| b.is_ascii_alphanumeric() || b"-_.:[]".contains(&b);
        let is_part = |part: &str| !part.is_empty() && !part.starts_with('.') && part.bytes().all(allowed);
        let is_host = host.is_some_and(|host| host.split('/').all(is_part));
        if is_host { Ok(()) } else { Err(TextError::NotAPageAddress) }
    }
);

text!(
    /// An e-mail address, in the plain ASCII form that every mail server accepts.
    MailAddress,
    |text| {
        length(text, ADDRESS_BYTES_MAX)?;
        let (local, domain) = text.rsplit_once('@').ok_or(TextError::NotAMailAddress)?;
        let allowed = |b: u8| b.is_ascii_alphanumeric() || b"!#$%&'*+-/=?^_`{|}~.".contains(&b);
        let is_local = (1..=64).contains(&local.len())
            && local.bytes().all(allowed)
            && !local.split('.').any(str::is_empty);
        if is_local && is_domain(domain) { Ok(()) } else { Err(TextError::NotAMailAddress) }
    }
);
text!(
    /// The address to which webhook events are sent.
    WebhookUrl,
    |text| {
        length(text, ADDRESS_BYTES_MAX)?;
        let rest = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
        let rest = rest.ok_or(TextError::NotAWebhookUrl)?;
        let authority = rest.split(['/', '?']).next().unwrap_or_default();
        let is_plain = text.bytes().all(|b| b.is_ascii_graphic() && !b"\"<>\\^`{|}#".contains(&b));
        if is_plain && !authority.is_empty() && !authority.contains('@') {
            Ok(())
        } else {
            Err(TextError::NotAWebhookUrl)
        }
    }
);

impl UserName {
    /// Returns the lower-case form, by which names are compared.
    #[must_use]
    pub fn key(&self) -> Self {
        let is_key = !self.0.bytes().any(|byte| byte.is_ascii_uppercase());
        if is_key { self.clone() } else { Self(self.0.to_ascii_lowercase().into()) }
    }

    /// Returns whether the first release could read the name. It knew letters, digits, '.', '_' and '-'.
    #[must_use]
    pub fn is_plain(&self) -> bool {
        self.0.len() <= LOGIN_BYTES_MAX && !self.0.contains(['@', '+', '\''])
    }
}

impl PageAddress {
    /// Returns the path, such as "/seats". It is empty if the page has a host of its own.
    #[must_use]
    pub fn path(&self) -> &str {
        self.0.match_indices('/').nth(2).map_or("", |(start, _)| &self.0[start..])
    }
}

impl MailAddress {
    /// Returns the domain after the '@'.
    #[must_use]
    pub fn domain(&self) -> &str {
        self.0.rsplit_once('@').map_or("", |(_, domain)| domain)
    }
}

/// Returns whether the text has the form of a domain name.
fn is_domain(text: &str) -> bool {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    text.split('.').all(is_label)
}

fn length(text: &str, max_bytes: usize) -> Result<(), TextError> {
    match text.len() {
        0 => Err(TextError::Empty),
        bytes if bytes > max_bytes => Err(TextError::TooLong { max_bytes }),
        _ => Ok(()),
    }
}

fn printable(text: &str, also: fn(char) -> bool) -> Result<(), TextError> {
    for c in text.chars() {
        if c.is_control() && !also(c) {
            return Err(TextError::ControlCharacter);
        }
        // The explicit embeddings, overrides and isolates of Unicode's bidirectional algorithm: one of them makes a
        // text read differently from how it is written.
        if matches!(c, '\u{202A}'..='\u{202E}' | '\u{2066}'..='\u{2069}') {
            return Err(TextError::BidiOverride);
        }
    }
    Ok(())
}

/// A pattern for user names. `*` matches any run of characters, `?` matches one character, and case does not matter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Glob(Vec<u8>);

impl Glob {
    /// # Errors
    /// If the pattern is longer than a name, or contains characters that no name has.
    pub fn new(pattern: &str) -> Result<Self, TextError> {
        if pattern.len() > USER_NAME_BYTES_MAX {
            return Err(TextError::TooLong { max_bytes: USER_NAME_BYTES_MAX });
        }
        let allowed = |b: u8| b.is_ascii_alphanumeric() || b"._-+'@*?".contains(&b);
        if !pattern.bytes().all(allowed) {
            return Err(TextError::NotAUserName);
        }
        Ok(Self(pattern.to_ascii_lowercase().into_bytes()))
    }

    /// Returns whether the name matches. It takes at most time proportional to pattern length times name length: after
    /// a mismatch, only the last star moves on.
    #[must_use]
    pub fn matches(&self, name: &UserName) -> bool {
        let name = name.key();
        let (pattern, name) = (self.0.as_slice(), name.as_str().as_bytes());
        let (mut p, mut n) = (0, 0);
        let mut retry: Option<(usize, usize)> = None;
        while n < name.len() {
            match pattern.get(p) {
                Some(b'*') => {
                    retry = Some((p + 1, n));
                    p += 1;
                }
                Some(&b) if b == b'?' || b == name[n] => (p, n) = (p + 1, n + 1),
                _ => match retry {
                    Some((after_star, from)) => {
                        (p, n) = (after_star, from + 1);
                        retry = Some((after_star, from + 1));
                    }
                    None => return false,
                },
            }
        }
        pattern[p..].iter().all(|&b| b == b'*')
    }

    /// Returns the part before the first wildcard. Every match starts with it.
    #[must_use]
    pub fn prefix(&self) -> &str {
        let end = self.0.iter().position(|b| matches!(b, b'*' | b'?')).unwrap_or(self.0.len());
        std::str::from_utf8(&self.0[..end]).expect("checked to be ASCII")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_what_people_can_type_and_logs_can_show() {
        for good in ["amy", "Amy.B", "s-12_3", "7"] {
            assert!(UserName::new(good).is_ok_and(|name| name.is_plain()), "{good}");
        }
        for good in ["maria.garcia@uni.example", "siobhan.o'neill", "ben+lab@x", &format!("{}@x.org", "a".repeat(64))] {
            assert!(UserName::new(good).is_ok_and(|name| !name.is_plain()), "{good}");
        }
        for bad in ["@x", "amy@", "amy@-x", "amy@x@y", "amy@x..y", "'amy", "amy@x/y", &format!("{}@x", "a".repeat(65))]
        {
            assert!(UserName::new(bad).is_err(), "{bad}");
        }
        for bad in ["", "-amy", "amy b", "amy\n", "ämy", "users/amy", &"a".repeat(65)] {
            assert!(UserName::new(bad).is_err(), "{bad}");
        }
        assert!(UserName::new(&"a".repeat(64)).is_ok());
        assert_eq!(MessageText::new(""), Err(TextError::Empty));
        assert_eq!(MessageText::new("a\u{202E}b"), Err(TextError::BidiOverride));
        assert_eq!(MessageText::new("a\u{7}b"), Err(TextError::ControlCharacter));
        assert!(MessageText::new("line\n\tline ☕").is_ok());
    }

    #[test]
    fn addresses_are_plain() {
        for good in ["amy@example.org", "a.b+c@x", "x_y@mail.a-b.example"] {
            assert!(MailAddress::new(good).is_ok(), "{good}");
        }
        for bad in [
            "",
            "amy",
            "@x",
            "a@",
            "a..b@x.org",
            "a@x..org",
            "a@-x.org",
            "a b@x.org",
            "ä@x.org",
            "a@b@c,d",
            "a@x\r\nRCPT TO:<b@y>",
        ] {
            assert!(MailAddress::new(bad).is_err(), "{bad}");
        }
        for good in ["https://example.org", "http://10.0.0.1:8080/a?b=c", "https://[::1]/x"] {
            assert!(WebhookUrl::new(good).is_ok(), "{good}");
        }
        for bad in
            ["", "example.org", "ftp://x", "https://", "https:///x", "https://a:b@x/", "https://x/#f", "https://x/ y"]
        {
            assert!(WebhookUrl::new(bad).is_err(), "{bad}");
        }
        for good in ["https://seats.example.org", "http://localhost:7400", "https://[::1]:7400", "https://x/y"] {
            assert!(PageAddress::new(good).is_ok(), "{good}");
        }
        for bad in ["", "seats.example.org", "https://", "https://x/", "https://x/..", "https://a@x", "ftp://x"] {
            assert!(PageAddress::new(bad).is_err(), "{bad}");
        }
        assert!(FileName::new("campus-secret.txt").is_ok());
        for bad in ["", ".", "..", ".hidden", "../secret", "a/b"] {
            assert!(FileName::new(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn globs_match_like_a_shell() {
        let matches = |pattern: &str, name: &str| {
            Glob::new(pattern).expect("a glob").matches(&UserName::new(name).expect("a name"))
        };
        assert!(matches("*", "amy"));
        assert!(matches("a*y", "Amy"));
        assert!(matches("a*b*c", "aXXbYYbZc"));
        assert!(matches("*@uni.example", "maria@uni.example"));
        assert!(matches("a??", "amy"));
        assert!(!matches("a?", "amy"));
        assert!(!matches("b*", "amy"));
        assert!(!matches("", "amy"));
        assert!(Glob::new("a(b)+").is_err());
    }
}
