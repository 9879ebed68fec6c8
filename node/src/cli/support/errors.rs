//! Errors of commands: their text, their JSON form and their exit code.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::process::ExitCode;

use carrel_proto::client::{ClientError, ClientRefusal, Unreachable};
use carrel_proto::v1;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::Serialize;
use tonic::Code;

use super::names::short;
use super::table::plain;
use super::time::{shown_interval, shown_moment};
use crate::cli::Output;

#[derive(Debug, thiserror::Error)]
pub enum CliError {
    /// The server or a rule refused the request. `advice` holds the next steps, one for each line.
    #[error("{refusal}")]
    Refused { refusal: Box<ClientRefusal>, advice: Vec<String>, clock: Option<TimeZone> },
    #[error("{unreachable}")]
    Unreachable { unreachable: Unreachable, advice: Vec<String> },
    #[error("{0}")]
    Usage(String),
    #[error("{doing}")]
    Local { doing: String, source: io::Error },
    /// A node, a demo or a benchmark cannot continue.
    #[error("{0:#}")]
    Failed(anyhow::Error),
    /// The printed answer already says what is wrong.
    #[error("see the answer")]
    Told,
    /// The reader of the output has closed it. This is no error.
    #[error("the output was closed")]
    NobodyListens,
}

/// `{"error":{...}}`
#[derive(Serialize)]
struct Document<'a> {
    error: ErrorBody<'a>,
}

#[derive(Serialize)]
struct ErrorBody<'a> {
    code: &'a str,
    reason: &'a str,
    message: &'a str,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    rules: Vec<Rule<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    alternatives: Vec<&'a str>,
    /// Alternatives with their times.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    options: Vec<serde_json::Value>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    metadata: &'a BTreeMap<String, String>,
}

/// One of the rules that refuse the request.
#[derive(Serialize)]
struct Rule<'a> {
    reason: &'a str,
    message: &'a str,
}

impl From<ClientError> for CliError {
    fn from(error: ClientError) -> CliError {
        match error {
            ClientError::Refused(refusal) => {
                let advice = general_advice(&refusal);
                CliError::Refused { refusal: Box::new(refusal), advice, clock: None }
            }
            ClientError::Unreachable(unreachable) => CliError::Unreachable { unreachable, advice: Vec::new() },
        }
    }
}

impl From<clap::Error> for CliError {
    fn from(error: clap::Error) -> CliError {
        let text = error.render().to_string();
        CliError::Usage(text.strip_prefix("error: ").unwrap_or(&text).trim_end().to_owned())
    }
}

impl From<anyhow::Error> for CliError {
    fn from(error: anyhow::Error) -> CliError {
        match error.downcast::<ClientError>() {
            Ok(error) => error.into(),
            Err(error) => error.downcast().unwrap_or_else(CliError::Failed),
        }
    }
}

impl CliError {
    /// Creates a refusal without asking the cluster.
    pub(in crate::cli) fn refused(code: Code, reason: &str, message: String) -> CliError {
        let (metadata, alternatives, options, rules) = (BTreeMap::new(), Vec::new(), Vec::new(), Vec::new());
        let reason = reason.into();
        ClientError::Refused(ClientRefusal { code, reason, message, metadata, alternatives, options, rules }).into()
    }

    /// Returns the reason of a refusal, for example `SEAT_TAKEN`.
    pub(in crate::cli) fn reason(&self) -> Option<&str> {
        let CliError::Refused { refusal, .. } = self else { return None };
        Some(&refusal.reason)
    }

    /// Returns true if the text contains times, which are shown in the branch's time zone.
    pub(in crate::cli) fn has_times(&self) -> bool {
        let CliError::Refused { refusal, .. } = self else { return false };
        !refusal.options.is_empty() || !refusal.rules.is_empty() || moments_in(&refusal.message).next().is_some()
    }

    /// Returns the names of the alternative seats.
    pub(in crate::cli) fn seats(&self) -> Vec<&str> {
        let CliError::Refused { refusal, .. } = self else { return Vec::new() };
        refusal.options.iter().filter_map(|option| option.seat.as_ref()).map(|seat| seat.name.as_str()).collect()
    }

    pub(in crate::cli) fn on_the_clock(mut self, zone: TimeZone) -> CliError {
        if let CliError::Refused { clock, .. } = &mut self {
            *clock = Some(zone);
        }
        self
    }

    /// Inserts the reservation's number into the suggested commands.
    pub(in crate::cli) fn with_number(mut self, number: &str) -> CliError {
        if let CliError::Refused { advice, .. } = &mut self {
            advice.iter_mut().for_each(|line| *line = line.replace("NUMBER", number));
        }
        self
    }

    /// Replaces the message for one reason, where the command knows more than the cluster returned.
    pub(in crate::cli) fn reword(
        mut self,
        reason: &str,
        words: impl FnOnce(&ClientRefusal) -> Option<String>,
    ) -> CliError {
        if let CliError::Refused { refusal, .. } = &mut self
            && refusal.reason == reason
            && let Some(message) = words(refusal)
        {
            refusal.message = message;
        }
        self
    }

    /// Adds next steps, where the command knows better ones than the reason alone suggests.
    pub(in crate::cli) fn advise(mut self, lines: impl FnOnce(&ClientRefusal) -> Vec<String>) -> CliError {
        if let CliError::Refused { refusal, advice, .. } = &mut self {
            advice.extend(lines(refusal));
        }
        self
    }

    /// Adds how to find out whether the request was carried out.
    pub(in crate::cli) fn advise_if_in_doubt(mut self, line: impl FnOnce() -> String) -> CliError {
        if let CliError::Unreachable { unreachable, advice } = &mut self
            && unreachable.in_doubt
        {
            advice.push(line());
        }
        self
    }

    /// Adds where else to look for a node, where the command knows it.
    pub(in crate::cli) fn advise_if_unreachable(mut self, line: &str) -> CliError {
        if let CliError::Unreachable { advice, .. } = &mut self {
            advice.push(line.to_owned());
        }
        self
    }

    /// Asks for --ca if the authorities of the system do not know the certificate of a node.
    pub(in crate::cli) fn without_authority(self) -> CliError {
        let CliError::Unreachable { unreachable, .. } = &self else { return self };
        let is_untrusted = |trouble: &String| trouble.contains("not signed by a CA that is trusted here");
        match unreachable.endpoints.iter().find(|(_, trouble)| trouble.as_ref().is_some_and(is_untrusted)) {
            Some((url, _)) if !unreachable.in_doubt => {
                CliError::Usage(format!("this system does not know the CA of {url}: set it with --ca FILE"))
            }
            _ => self,
        }
    }

    pub(in crate::cli) fn report(&self, output: Output) -> ExitCode {
        let text = match output {
            Output::Table => self.text(),
            Output::Json => self.json(),
        };
        if let Some(text) = text {
            // If standard error is closed too, the exit code still reports the failure.
            let _ = writeln!(anstream::stderr(), "{text}");
        }
        self.exit_code()
    }

    fn exit_code(&self) -> ExitCode {
        ExitCode::from(match self {
            CliError::NobodyListens => 0,
            CliError::Told => 1,
            CliError::Refused { refusal, .. } if IS_USAGE.contains(&refusal.reason.as_str()) => 2,
            CliError::Refused { .. } | CliError::Local { .. } | CliError::Failed(_) => 1,
            CliError::Usage(_) => 2,
            CliError::Unreachable { .. } => 3,
        })
    }

    fn text(&self) -> Option<String> {
        self.lines().map(|lines| format!("\x1b[1;31merror:\x1b[0m {}", lines.join("\n")))
    }

    /// Returns the text without a heading, for a program that continues after the error.
    pub(in crate::cli) fn told(&self) -> String {
        self.lines().unwrap_or_default().join("\n")
    }

    fn lines(&self) -> Option<Vec<String>> {
        let mut lines = Vec::new();
        match self {
            CliError::NobodyListens | CliError::Told => return None,
            CliError::Usage(message) => lines.push(brief(message)),
            CliError::Local { doing, source } => lines.push(format!("{doing}: {source}")),
            CliError::Failed(_) => lines.push(self.to_string()),
            CliError::Refused { refusal, advice, clock } => {
                let here = clock.clone().unwrap_or_else(TimeZone::system);
                lines.push(plain(&brief(&with_times_in(&refusal.to_string(), &here))));
                lines.extend(other_rules(&refusal.rules, &here));
                if !refusal.alternatives.is_empty() {
                    lines.push("Free at that time:".into());
                    lines.extend(refusal.alternatives.iter().map(|seat| format!("  {}", seat_line(seat))));
                }
                let later: Vec<String> = other_times(refusal).map(|other| option_line(other, &here)).collect();
                if !later.is_empty() {
                    lines.push("Free at another time:".into());
                    lines.extend(later.into_iter().map(|line| format!("  {line}")));
                }
                lines.extend(advice.iter().cloned());
            }
            CliError::Unreachable { unreachable, advice } => {
                let answered = unreachable.answered;
                let heading = if answered { "the cluster cannot answer at present:" } else { "no cluster in reach:" };
                lines.push(heading.into());
                for (url, trouble) in &unreachable.endpoints {
                    let trouble = trouble.as_deref().unwrap_or("not tried");
                    lines.push(plain(&format!("  {url}  {trouble}")));
                }
                lines.extend(advice.iter().cloned());
                if answered {
                    lines.push("Find the cause with: carrel cluster status".into());
                } else {
                    lines.push("Start one on this computer with: carrel demo".into());
                    lines.push("Use another one with --endpoints or CARREL_ENDPOINTS.".into());
                }
            }
        }
        Some(lines)
    }

    fn json(&self) -> Option<String> {
        let nothing = BTreeMap::new();
        let of = |code, reason, message| ErrorBody {
            code,
            reason,
            message,
            rules: Vec::new(),
            alternatives: Vec::new(),
            options: Vec::new(),
            metadata: &nothing,
        };
        let message = match self {
            CliError::Local { source, .. } => format!("{self}: {source}"),
            CliError::Unreachable { unreachable, .. } if unreachable.answered => self.to_string(),
            CliError::Unreachable { .. } => {
                format!("{self}. Start one with `carrel demo`, or use another with --endpoints.")
            }
            CliError::Usage(message) => brief(message),
            CliError::Refused { .. } | CliError::Failed(_) | CliError::Told | CliError::NobodyListens => {
                self.to_string()
            }
        };
        let error = match self {
            CliError::NobodyListens | CliError::Told => return None,
            CliError::Refused { refusal, .. } => ErrorBody {
                code: refusal.code_name(),
                reason: &refusal.reason,
                message: &brief(&refusal.message),
                rules: refusal.rules.iter().map(|rule| Rule { reason: &rule.reason, message: &rule.message }).collect(),
                options: refusal.options.iter().map(super::json::document).collect(),
                alternatives: refusal.alternatives.iter().map(|seat| seat.name.as_str()).collect(),
                metadata: &refusal.metadata,
            },
            CliError::Usage(_) => of("INVALID_ARGUMENT", "USAGE", &message),
            CliError::Local { .. } | CliError::Failed(_) => of("FAILED_PRECONDITION", "LOCAL_FAILURE", &message),
            CliError::Unreachable { .. } => of("UNAVAILABLE", "NO_CLUSTER", &message),
        };
        Some(serde_json::to_string(&Document { error }).expect("strings and maps of strings are always JSON"))
    }
}

/// Returns the other rules that refuse the request, one for each line.
fn other_rules(rules: &[v1::FailingRule], zone: &TimeZone) -> Vec<String> {
    let others = rules.iter().skip(1);
    let line = |rule: &v1::FailingRule| format!("also: {} ({})", with_times_in(&rule.message, zone), rule.reason);
    others.map(|rule| plain(&brief(&line(rule)))).collect()
}

/// Returns the alternatives at another time.
fn other_times(refusal: &ClientRefusal) -> impl Iterator<Item = &v1::Alternative> {
    let is_listed = |option: &&v1::Alternative| {
        option.seat.as_ref().is_some_and(|seat| refusal.alternatives.iter().any(|other| other == seat))
    };
    refusal.options.iter().filter(move |option| !is_listed(option))
}

/// `main/r-102  R 102, main/hall, power`
fn seat_line(seat: &v1::Seat) -> String {
    let mut about = vec![seat.label.clone(), short(&seat.area)];
    about.extend(seat.amenities.iter().cloned());
    about.extend(seat.accessible.then(|| "accessible".to_owned()));
    about.retain(|part| !part.is_empty());
    plain(&format!("{}  {}", short(&seat.name), about.join(", ")))
}

/// `2027-03-01 10:00–12:00 CET  main/r-102  R 102, main/hall, power`
pub(in crate::cli) fn option_line(option: &v1::Alternative, zone: &TimeZone) -> String {
    let interval = option.interval.unwrap_or_default();
    let when = shown_interval(interval.start_time.as_ref(), interval.end_time.as_ref(), zone);
    if option.group_seats.len() > 1 {
        let seats: Vec<String> = option.group_seats.iter().map(|seat| short(&seat.name)).collect();
        return plain(&format!("{when}  {}", seats.join(", ")));
    }
    format!("{when}  {}", seat_line(&option.seat.clone().unwrap_or_default()))
}

/// Longest word that an error message repeats in full. No valid name is longer.
const WORD_CHARS_MAX: usize = 100;
const WORD_BEGINNING_CHARS: usize = 40;

/// Shortens very long words by leaving out their middle. Their end is kept, because it may hold a quotation mark.
fn brief(message: &str) -> String {
    let shortened = |word: &str| {
        let count = word.chars().count();
        if count <= WORD_CHARS_MAX {
            return word.to_owned();
        }
        let beginning: String = word.chars().take(WORD_BEGINNING_CHARS).collect();
        let end: String = word.chars().skip(count - WORD_BEGINNING_CHARS / 4).collect();
        format!("{beginning}…{end}")
    };
    message.split_inclusive(char::is_whitespace).map(shortened).collect()
}

/// Returns the position of the refused item in the request.
pub(in crate::cli) fn position(refusal: &ClientRefusal) -> Option<usize> {
    refusal.metadata.get("position")?.parse().ok()
}

/// Returns the next step if a reservation belongs to another user. The service sends the same refusal for reservations
/// that never existed.
pub(in crate::cli) fn see_your_own(refusal: &ClientRefusal) -> Vec<String> {
    let is_foreign = refusal.reason == "NOT_PERMITTED";
    is_foreign.then(|| "See your reservations with: carrel reservations".to_owned()).into_iter().collect()
}

/// Reasons that mean wrong usage, whether the command or the server found it.
const IS_USAGE: [&str; 3] = ["FIELD_INVALID", "INTERVAL_INVALID", "LOCAL_TIME_NONEXISTENT"];

fn moments_in(message: &str) -> impl Iterator<Item = Timestamp> {
    message.split(' ').filter_map(|word| bare(word).parse().ok())
}

/// Removes punctuation from the end of a word.
fn bare(word: &str) -> &str {
    word.trim_end_matches([' ', ',', ';', ':', '.'])
}

/// Converts the UTC times in a message of the service to the reader's time zone, which the service does not know.
pub(in crate::cli) fn with_times_in(message: &str, zone: &TimeZone) -> String {
    message
        .split_inclusive(' ')
        .map(|word| {
            let bare = bare(word);
            match bare.parse::<Timestamp>() {
                Ok(moment) => format!("{}{}", shown_moment(moment, zone), &word[bare.len()..]),
                Err(_) => word.to_owned(),
            }
        })
        .collect()
}

/// Returns the next step after a refusal, for all commands.
fn general_advice(refusal: &ClientRefusal) -> Vec<String> {
    let line = match refusal.reason.as_str() {
        "SESSION_EXPIRED" => "Log in with: carrel login NAME, or carrel login --sso",
        "BRANCH_NOT_FOUND" | "AREA_NOT_FOUND" => "List branches and areas with: carrel branches",
        "SEAT_NOT_FOUND" => "List seats with: carrel seats search --branch BRANCH",
        "RESERVATION_NOT_FOUND" | "OWN_OVERLAP" | "QUOTA_EXCEEDED" => {
            "See your reservations with: carrel reservations --upcoming"
        }
        "STATE_CONFLICT" => return vec![after_conflict(refusal)],
        "CLOSED" => "See the opening hours with: carrel seats show SEAT",
        "USER_NOT_FOUND" | "RECIPIENT_NOT_FOUND" => "Find accounts with: carrel users list 'a*'",
        "WAITLIST_ENTRY_NOT_FOUND" => "See your entries with: carrel waitlist list",
        "MESSAGE_NOT_FOUND" => "See your messages with: carrel messages",
        "SUSPENDED" => "See the end of the suspension with: carrel whoami",
        "PRESENCE_NOT_PROVEN" => "Type the code that the seat shows: --code K7M-2QP",
        "REGISTRATION_CLOSED" => {
            "Only librarians and admins create accounts. If you are one, log in first: carrel login NAME"
        }
        "STORAGE_FULL" => "See which disks are full with: carrel cluster status",
        "SESSION_NOT_FOUND" => "See your sessions with: carrel sessions",
        "STRIKE_NOT_FOUND" => "See the strikes with: carrel users strikes NAME",
        _ => return Vec::new(),
    };
    vec![line.to_owned()]
}

/// Returns the commands that a reservation in this state allows.
fn after_conflict(refusal: &ClientRefusal) -> String {
    let state = refusal.metadata.get("state").map(String::as_str);
    match state {
        Some("HELD") => "Take it with: carrel confirm NUMBER, or leave it with: carrel cancel NUMBER",
        Some("CONFIRMED") => "Arrive with: carrel check-in NUMBER; change it with carrel move, carrel cancel",
        Some("CHECKED_IN") => "Leave with: carrel check-out NUMBER, for a while with: carrel away NUMBER",
        Some("AWAY") => "Come back with: carrel back NUMBER, or leave with: carrel check-out NUMBER",
        _ => "See its history with: carrel audit NUMBER; book another seat with: carrel reserve",
    }
    .to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::context::Zones;

    #[test]
    fn what_was_typed_wrongly_is_wrong_usage_wherever_it_is_found_out() {
        let code = |reason| CliError::refused(Code::InvalidArgument, reason, String::new()).exit_code();
        assert_eq!(code("INTERVAL_INVALID"), ExitCode::from(2));
        assert_eq!(code("FIELD_INVALID"), ExitCode::from(2));
        assert_eq!(code("LOCAL_TIME_NONEXISTENT"), ExitCode::from(2));
        assert_eq!(code("CATALOG_INVALID"), ExitCode::from(1));
    }

    #[test]
    fn what_was_typed_is_not_told_back_at_full_length() {
        let name = "b".repeat(300);
        let refused =
            CliError::refused(Code::NotFound, "BRANCH_NOT_FOUND", format!("there is no branch {name}; known: x"));
        for said in [refused.json(), refused.text(), CliError::Usage(format!("invalid value '{name}' for")).json()] {
            let said = said.expect("something is said");
            assert!(said.len() < 200 && said.contains("bbb…bbb") && !said.contains(&name), "{said}");
        }
        let path = format!("cannot read /{}/x", "directory/".repeat(8));
        assert_eq!(brief(&path), path);
    }

    fn taken() -> CliError {
        let free = v1::Seat {
            name: "branches/main/seats/r-102".into(),
            area: "branches/main/areas/hall".into(),
            label: "R 102".into(),
            amenities: vec!["power".into()],
            ..Default::default()
        };
        let refusal = ClientRefusal {
            code: Code::FailedPrecondition,
            reason: "SEAT_TAKEN".into(),
            message: "the seat is taken".into(),
            metadata: BTreeMap::new(),
            alternatives: vec![free],
            options: Vec::new(),
            rules: Vec::new(),
        };
        CliError::from(ClientError::Refused(refusal))
    }

    #[test]
    fn a_refusal_is_told_to_people_with_what_to_do() {
        let text = taken().advise(|_| vec!["Wait for it with: carrel waitlist join".into()]).text();
        let text = anstream::adapter::strip_str(text.as_deref().expect("there is something to say")).to_string();
        assert_eq!(
            text,
            "error: the seat is taken (SEAT_TAKEN)\n\
             Free at that time:\n  main/r-102  R 102, main/hall, power\n\
             Wait for it with: carrel waitlist join"
        );
    }

    #[test]
    fn what_the_state_of_a_reservation_allows_is_told_with_its_number() {
        let refusal = ClientRefusal {
            code: Code::FailedPrecondition,
            reason: "STATE_CONFLICT".into(),
            message: "the reservation is away".into(),
            metadata: BTreeMap::from([("state".to_owned(), "AWAY".to_owned())]),
            alternatives: Vec::new(),
            options: Vec::new(),
            rules: Vec::new(),
        };
        let told = CliError::from(ClientError::Refused(refusal)).with_number("17").told();
        assert!(told.ends_with("Come back with: carrel back 17, or leave with: carrel check-out 17"), "{told}");
    }

    #[test]
    fn a_refusal_is_told_to_programs_in_the_agreed_shape() {
        assert_eq!(
            taken().json().as_deref(),
            Some(
                r#"{"error":{"code":"FAILED_PRECONDITION","reason":"SEAT_TAKEN","message":"the seat is taken","alternatives":["branches/main/seats/r-102"]}}"#
            )
        );
        let refused = CliError::refused(Code::NotFound, "BRANCH_NOT_FOUND", "there is no branch x".into());
        assert_eq!(
            refused.json().as_deref(),
            Some(r#"{"error":{"code":"NOT_FOUND","reason":"BRANCH_NOT_FOUND","message":"there is no branch x"}}"#)
        );
    }

    #[test]
    fn what_could_be_had_instead_is_told_on_the_clock_of_its_branch() {
        let seat = v1::Seat { name: "branches/main/seats/r-102".into(), label: "R 102".into(), ..Default::default() };
        let at = |seconds| Some(prost_types::Timestamp { seconds, nanos: 0 });
        let interval = Some(v1::Interval { start_time: at(1_700_000_400), end_time: at(1_700_004_000) });
        let option = v1::Alternative { seat: Some(seat), interval, group_seats: Vec::new() };
        let refused = CliError::refused(Code::FailedPrecondition, "CLOSED", "it opens at 2023-11-15T07:00:00Z".into());
        let CliError::Refused { mut refusal, advice, .. } = refused else { panic!("a refusal") };
        refusal.options.push(option);
        let branch = v1::BranchSummary {
            name: "branches/main".into(),
            time_zone: "Asia/Kathmandu".into(),
            ..Default::default()
        };
        let failure = CliError::Refused { refusal, advice, clock: None };
        assert!(failure.has_times());
        let clock = Zones::new(&[branch]).shared_by(failure.seats().into_iter());
        let failure = failure.on_the_clock(clock);
        let text = failure.text().expect("there is something to say");
        assert!(text.contains("it opens at 2023-11-15 12:45 +0545"), "{text}");
        assert!(text.contains("2023-11-15 04:05–05:05 +0545  main/r-102"), "{text}");
    }

    #[test]
    fn moments_are_told_on_the_clock_of_the_reader() {
        let zone = TimeZone::get("Europe/Berlin").expect("the zone is known");
        assert_eq!(
            with_times_in("that opens at 2026-11-21T21:45:00Z, not before: 17 reservations/3 v1.", &zone),
            "that opens at 2026-11-21 22:45 CET, not before: 17 reservations/3 v1."
        );
    }

    #[test]
    fn nobody_in_reach_names_who_was_asked_and_how_to_start_one() {
        let unreachable = Unreachable {
            endpoints: vec![("http://a:1".into(), Some("Connection refused".into())), ("http://b:1".into(), None)],
            in_doubt: true,
            answered: false,
        };
        let failure = CliError::from(ClientError::Unreachable(unreachable)).advise_if_in_doubt(|| "Ask again.".into());
        let text = failure.text().expect("there is something to say");
        for part in ["http://a:1  Connection refused", "http://b:1  not tried", "Ask again.", "carrel demo"] {
            assert!(text.contains(part), "{part} in {text}");
        }
        assert!(failure.json().expect("there is something to say").contains(r#""reason":"NO_CLUSTER""#));
    }

    #[test]
    fn a_cluster_that_answers_is_not_said_to_be_out_of_reach() {
        let endpoints = vec![("http://a:1".into(), Some("no majority of the cluster can be reached".into()))];
        let unreachable = Unreachable { endpoints, in_doubt: false, answered: true };
        let failure = CliError::from(ClientError::Unreachable(unreachable));
        for said in [failure.text(), failure.json()] {
            let said = said.expect("there is something to say");
            assert!(said.contains("cannot answer at present") && !said.contains("carrel demo"), "{said}");
        }
    }
}
