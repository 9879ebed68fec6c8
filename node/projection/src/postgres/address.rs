//! The address of Postgres, as people and hosting services write it.
//!
//! Passwords often contain characters that a URL must encode, and copied addresses contain parameters that only libpq
//! knows. Both work here. The log names each unknown parameter, because it may be a misspelt `sslmode`.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;
use std::sync::{Mutex, PoisonError};

use sqlx::ConnectOptions;
use sqlx::postgres::PgConnectOptions;

use crate::trouble::ProjectionError;

/// Parameters that are used, with the names that libpq gives them.
const USED: [&str; 13] = [
    "sslmode",
    "sslrootcert",
    "sslcert",
    "sslkey",
    "host",
    "hostaddr",
    "port",
    "dbname",
    "user",
    "password",
    "application_name",
    "options",
    "statement-cache-capacity",
];

/// Other names of used parameters.
const SPELLINGS: [&str; 6] = ["ssl-mode", "ssl-root-cert", "ssl-ca", "ssl-cert", "ssl-key", "ssl"];

/// Parameters of libpq that make no difference here. Hosting services add them to the addresses that they show.
const WITHOUT_EFFECT: [&str; 20] = [
    "channel_binding",
    "client_encoding",
    "connect_timeout",
    "fallback_application_name",
    "gssencmode",
    "keepalives",
    "keepalives_count",
    "keepalives_idle",
    "keepalives_interval",
    "load_balance_hosts",
    "pgbouncer",
    "ssl_max_protocol_version",
    "ssl_min_protocol_version",
    "sslcertmode",
    "sslcompression",
    "sslnegotiation",
    "sslpassword",
    "sslsni",
    "target_session_attrs",
    "tcp_user_timeout",
];

/// The configured address of Postgres. Its password is never logged.
#[derive(Clone)]
pub enum Address {
    /// File with the address. It is read for every connection, because passwords change.
    File(PathBuf),
    Url(String),
}

impl Address {
    /// Returns the options for a connection.
    ///
    /// # Errors
    /// If the file cannot be read, or if it contains no address.
    pub fn options(&self) -> Result<PgConnectOptions, ProjectionError> {
        let text = match self {
            Self::Url(url) => Cow::Borrowed(url.as_str()),
            Self::File(path) => {
                let text = std::fs::read_to_string(path);
                Cow::Owned(text.map_err(|error| ProjectionError::Address(format!("{}: {error}", path.display())))?)
            }
        };
        // Some editors begin a file with a byte-order mark.
        let text = text.trim_start_matches('\u{FEFF}').trim();
        let ParsedAddress { url, remarks } = ParsedAddress::of(text).map_err(ProjectionError::Address)?;
        remarks.iter().for_each(|remark| tell_once(remark));
        let options = PgConnectOptions::from_str(&url);
        let options = options.map_err(|_| ProjectionError::Address("it is not a well-formed URL".into()))?;
        // Poolers refuse `extra_float_digits`, and no column holds such numbers.
        Ok(options.application_name("carrel").extra_float_digits(None).disable_statement_logging())
    }
}

impl fmt::Debug for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(path) => f.debug_tuple("File").field(path).finish(),
            Self::Url(_) => f.write_str("Url"),
        }
    }
}

/// Logs a remark, unless the log has it already: addresses are read for every connection.
fn tell_once(remark: &str) {
    static TOLD: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    if TOLD.lock().unwrap_or_else(PoisonError::into_inner).insert(remark.to_owned()) {
        tracing::warn!("the address of Postgres: {remark}");
    }
}

/// A URL that sqlx reads as it was meant.
#[derive(Debug, PartialEq, Eq)]
struct ParsedAddress {
    url: String,
    /// Sentences for the log, without any value of the address.
    remarks: Vec<String>,
}

impl ParsedAddress {
    /// # Errors
    /// Says what is wrong, without any value of the address.
    fn of(text: &str) -> Result<Self, String> {
        let rest = text.strip_prefix("postgres://").or_else(|| text.strip_prefix("postgresql://"));
        let rest = rest.ok_or("it does not begin with postgres://")?;
        let (location, query) = split_query(rest);
        let (person, place) = match location.rsplit_once('@') {
            Some((person, place)) => (format!("{}@", encoded(person)), place),
            None => (String::new(), location),
        };
        let host = place.split('/').next().unwrap_or_default();
        if host.contains(',') {
            return Err("it names several hosts: write one, which always leads to the primary".to_owned());
        }
        let (query, remarks) = parameters(query);
        Ok(Self { url: format!("postgres://{person}{place}{query}"), remarks })
    }
}

/// Splits the text before its parameters. A password may contain a question mark, too.
fn split_query(text: &str) -> (&str, &str) {
    let mut marks = text.match_indices('?').map(|(at, _)| (&text[..at], &text[at + 1..]));
    let is_query = |query: &str| !query.contains('@') || pairs(query).all(|(key, _)| is_known(key));
    marks.find(|(_, query)| is_query(query)).unwrap_or((text, ""))
}

fn pairs(query: &str) -> impl Iterator<Item = (&str, &str)> {
    let pairs = query.split('&').filter(|pair| !pair.is_empty());
    pairs.map(|pair| pair.split_once('=').unwrap_or((pair, "")))
}

fn is_known(key: &str) -> bool {
    is_used(key) || WITHOUT_EFFECT.contains(&key)
}

fn is_used(key: &str) -> bool {
    USED.contains(&key) || SPELLINGS.contains(&key) || key.starts_with("options[")
}

/// Returns the parameters that sqlx knows. It would log the values of all others.
fn parameters(query: &str) -> (String, Vec<String>) {
    let (mut kept, mut remarks) = (Vec::new(), Vec::new());
    let value = |wanted: &[&str]| pairs(query).find(|(key, _)| wanted.contains(key)).map(|(_, value)| value);
    let mode = value(&["sslmode", "ssl-mode"]);
    let has_authority = value(&["sslrootcert", "ssl-root-cert", "ssl-ca"]).is_some();
    if has_authority && !matches!(mode, Some("verify-ca" | "verify-full")) {
        let mode = mode.unwrap_or("prefer");
        remarks.push(format!("sslmode={mode} does not check the server, despite sslrootcert: use sslmode=verify-full"));
    }
    for (key, value) in pairs(query) {
        match (key, value) {
            // Encryption is used if the server has it. That includes servers that accept nothing else.
            ("sslmode" | "ssl-mode", "allow") => kept.push("sslmode=prefer".to_owned()),
            ("ssl", "true" | "1") if mode.is_none() => kept.push("sslmode=require".to_owned()),
            ("ssl", _) => {}
            (key, value) if is_used(key) => kept.push(format!("{key}={value}")),
            (key, _) if WITHOUT_EFFECT.contains(&key) => {}
            (key, _) => remarks.push(format!("the parameter {key} has no effect")),
        }
    }
    let query = if kept.is_empty() { String::new() } else { format!("?{}", kept.join("&")) };
    (query, remarks)
}

/// Encodes user and password for a URL. Characters that are encoded already stay as they are.
fn encoded(person: &str) -> String {
    let (user, password) = person.split_once(':').map_or((person, None), |(user, password)| (user, Some(password)));
    let encoded = |text: &str| {
        let bytes = text.as_bytes();
        let is_encoded = |at: usize| bytes.get(at + 1..at + 3).is_some_and(|hex| hex.iter().all(u8::is_ascii_hexdigit));
        let byte = |(at, byte): (usize, &u8)| match byte {
            b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.' | b'_' | b'~' => char::from(*byte).to_string(),
            b'%' if is_encoded(at) => "%".to_owned(),
            byte => format!("%{byte:02X}"),
        };
        bytes.iter().enumerate().map(byte).collect::<String>()
    };
    match password {
        Some(password) => format!("{}:{}", encoded(user), encoded(password)),
        None => encoded(user),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn url(text: &str) -> String {
        ParsedAddress::of(text).unwrap_or_else(|error| panic!("{text}: {error}")).url
    }

    #[test]
    fn a_password_may_contain_any_character() {
        for (password, encoded) in [
            ("plain-1.2_3~4", "plain-1.2_3~4"),
            ("p@ss/word", "p%40ss%2Fword"),
            ("a#b?c&d=e", "a%23b%3Fc%26d%3De"),
            ("100%", "100%25"),
            ("50%zz", "50%25zz"),
            ("p%40ss", "p%40ss"),
            ("a:b+c d", "a%3Ab%2Bc%20d"),
            ("[x]", "%5Bx%5D"),
            ("ü", "%C3%BC"),
        ] {
            for (place, query) in [("db.example.org:5432/carrel", "?sslmode=verify-full"), ("[::1]/carrel", "")] {
                let found = url(&format!("postgres://carrel:{password}@{place}{query}"));
                assert_eq!(found, format!("postgres://carrel:{encoded}@{place}{query}"), "{password}");
                PgConnectOptions::from_str(&found).unwrap_or_else(|error| panic!("{found}: {error}"));
            }
        }
        assert_eq!(url("postgresql://db/carrel"), "postgres://db/carrel");
        assert_eq!(url("postgres:///carrel?host=/run/postgresql"), "postgres:///carrel?host=/run/postgresql");
        assert_eq!(
            url("postgres://c:p@db/c?sslrootcert=/a@b/ca.crt&sslmode=verify-ca"),
            "postgres://c:p@db/c?sslrootcert=/a@b/ca.crt&sslmode=verify-ca"
        );
    }

    #[test]
    fn parameters_of_libpq_are_taken_and_others_are_named() {
        let copied = "postgres://c:p@db/c?sslmode=require&channel_binding=require&target_session_attrs=read-write";
        assert_eq!(
            ParsedAddress::of(copied),
            Ok(ParsedAddress { url: "postgres://c:p@db/c?sslmode=require".to_owned(), remarks: Vec::new() })
        );
        assert_eq!(url("postgres://c:p@db/c?sslmode=allow"), "postgres://c:p@db/c?sslmode=prefer");
        assert_eq!(url("postgres://c:p@db/c?ssl=true"), "postgres://c:p@db/c?sslmode=require");
        let remarks = |query: &str| ParsedAddress::of(&format!("postgres://c:p@db/c?{query}")).map(|it| it.remarks);
        assert_eq!(remarks("schema=secret"), Ok(vec!["the parameter schema has no effect".to_owned()]));
        let unchecked = remarks("sslmode=require&sslrootcert=/ca.crt").expect("an address");
        assert!(unchecked[0].contains("use sslmode=verify-full"), "{unchecked:?}");
        assert_eq!(remarks("ssl_mode=verify-full"), Ok(vec!["the parameter ssl_mode has no effect".to_owned()]));
    }

    #[test]
    fn what_is_no_address_is_explained_without_its_secrets() {
        for (text, said) in [
            ("mysql://c:secret@db/c", "does not begin with postgres://"),
            ("postgres://c:secret@a:5432,b:5432/c", "several hosts"),
        ] {
            let error = ParsedAddress::of(text).expect_err("refused");
            assert!(error.contains(said) && !error.contains("secret"), "{error}");
        }
    }
}
