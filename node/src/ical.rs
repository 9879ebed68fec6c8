//! Writes a user's reservations as an iCalendar file (RFC 5545), which calendar apps read regularly.
//!
//! A reservation keeps its UID and counts its changes in SEQUENCE, so that a calendar app moves an event instead of
//! adding a second one. Times are in UTC, because Outlook only approximates the rules of a time zone in a file.

use std::fmt::Write as _;

use carrel_domain::claim::{Claim, StateName};
use carrel_domain::id::UserId;
use carrel_domain::state::State;
use carrel_domain::time::{DAY_US, Timestamp};

/// Days for which past reservations stay in the calendar.
const KEPT_DAYS: i64 = 30;
/// Most events, beginning with the newest. No user has this many.
const EVENTS_MAX: usize = 500;
/// Most bytes in a line, without the line ending.
const LINE_BYTES_MAX: usize = 75;
/// A component for a calendar without events. RFC 5545 demands at least one.
const PLACEHOLDER: &str = "BEGIN:VTIMEZONE\r\nTZID:UTC\r\nBEGIN:STANDARD\r\nDTSTART:19700101T000000\r\n\
    TZOFFSETFROM:+0000\r\nTZOFFSETTO:+0000\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n";

/// Returns the file, or `None` if the user does not exist.
#[must_use]
pub fn calendar(view: &State, user: UserId) -> Option<String> {
    let name = view.user_name(user)?;
    let since = view.at().time.plus_us(-KEPT_DAYS * DAY_US);
    let is_shown = |claim: &Claim| status(claim.state.name()).is_some() && claim.interval.end() > since;
    let claims = view.reservations(user, is_shown, None, EVENTS_MAX).items;
    let mut file = IcalText::begin();
    file.line("REFRESH-INTERVAL;VALUE=DURATION:PT1H");
    file.line("X-PUBLISHED-TTL:PT1H");
    file.line(&format!("X-WR-CALNAME:{}", escaped(&format!("Seats of {name}"))));
    claims.iter().for_each(|found| file.event(view, &found.claim));
    if claims.is_empty() {
        file.0 += PLACEHOLDER;
    }
    Some(file.end())
}

/// Returns a file with one reservation, for a mail. It has the same UID as in the feed.
#[must_use]
pub fn attachment(view: &State, claim: &Claim) -> String {
    let mut file = IcalText::begin();
    file.event(view, claim);
    file.end()
}

/// Returns `None` for a reservation that leaves the calendar. Some apps show cancelled events like others.
fn status(state: StateName) -> Option<&'static str> {
    match state {
        StateName::Held => Some("TENTATIVE"),
        StateName::Confirmed
        | StateName::CheckedIn
        | StateName::Away
        | StateName::NoShow
        | StateName::Released
        | StateName::Completed => Some("CONFIRMED"),
        StateName::Expired | StateName::Cancelled | StateName::Displaced => None,
    }
}

fn instant(at: Timestamp) -> jiff::Timestamp {
    jiff::Timestamp::from_microsecond(at.0).unwrap_or(jiff::Timestamp::MAX)
}

fn universal(at: Timestamp) -> String {
    instant(at).strftime("%Y%m%dT%H%M%SZ").to_string()
}

fn escaped(text: &str) -> String {
    text.replace('\\', "\\\\").replace(';', "\\;").replace(',', "\\,").replace('\n', "\\n")
}

#[derive(Default)]
struct IcalText(String);

impl IcalText {
    fn begin() -> Self {
        Self("BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//carrel.dev//Carrel//EN\r\n".to_owned())
    }

    fn end(self) -> String {
        self.0 + "END:VCALENDAR\r\n"
    }

    fn event(&mut self, view: &State, claim: &Claim) {
        let seat = view.catalog().seat(claim.seat);
        let branch = view.catalog().branch(seat.branch);
        let area = view.catalog().area(seat.area);
        self.line("BEGIN:VEVENT");
        // Id and creation time together are unique, even across clusters. The page writes the same into its files.
        self.line(&format!("UID:reservation-{}-{:x}@carrel.dev", claim.id.0, claim.created_at.0));
        self.line(&format!("SEQUENCE:{}", claim.revision.saturating_sub(1)));
        self.line(&format!("DTSTAMP:{}", universal(claim.changed_at)));
        self.line(&format!("DTSTART:{}", universal(claim.interval.start())));
        self.line(&format!("DTEND:{}", universal(claim.interval.end())));
        self.line(&format!("STATUS:{}", status(claim.state.name()).unwrap_or("CANCELLED")));
        self.line(&format!("SUMMARY:{}", escaped(&format!("Seat {}, {}", seat.label, area.title))));
        self.line(&format!("LOCATION:{}", escaped(branch.title.as_str())));
        self.line("END:VEVENT");
    }

    /// Adds a line. Lines that are longer than the standard allows are folded, never within a character.
    fn line(&mut self, text: &str) {
        let mut width = 0;
        for c in text.chars() {
            if width + c.len_utf8() > LINE_BYTES_MAX {
                self.0.push_str("\r\n ");
                width = 1;
            }
            let _ = write!(self.0, "{c}");
            width += c.len_utf8();
        }
        self.0.push_str("\r\n");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_lines_are_folded_between_characters() {
        let mut file = IcalText::default();
        file.line(&"ü".repeat(100));
        let lines: Vec<&str> = file.0.split("\r\n").filter(|line| !line.is_empty()).collect();
        assert!(lines.len() > 2 && lines.iter().all(|line| line.len() <= LINE_BYTES_MAX), "{lines:?}");
        let unfolded = file.0.replace("\r\n ", "");
        assert_eq!(unfolded.trim_end(), "ü".repeat(100));
    }
}
