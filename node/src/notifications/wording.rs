//! The words of a notice in the reader's language, for mail and web push. They say what happened, where, when and why.
//! They contain nothing that another user has written, except the reasons that staff enter.

use carrel_domain::claim::{Claim, ClaimState};
use carrel_domain::id::{BranchId, ClaimId, UserId};
use carrel_domain::query::{ItemSubject, ItemView, NoticeView, PlaceView};
use carrel_domain::state::State;
use carrel_domain::time::Timestamp;
use carrel_domain::waitlist::Scope;
use carrel_projection::opening_hours;
use jiff::tz::TimeZone;

/// Each file has lines `key: text`. The text of a notice is its title and its body, with ` | ` between them.
const PHRASEBOOKS: [Phrasebook; 4] = [
    Phrasebook { language: "en", lines: include_str!("texts/en.txt") },
    Phrasebook { language: "de", lines: include_str!("texts/de.txt") },
    Phrasebook { language: "fr", lines: include_str!("texts/fr.txt") },
    Phrasebook { language: "zh", lines: include_str!("texts/zh.txt") },
];

#[derive(Clone, Copy, Debug)]
pub(super) struct Phrasebook {
    pub language: &'static str,
    lines: &'static str,
}

#[derive(Debug, Default)]
pub(super) struct WordedNotice {
    pub title: String,
    pub body: &'static str,
    /// Labels with their values, such as the seat and the time.
    pub facts: Vec<(&'static str, String)>,
    /// A code to type on the page.
    pub code: Option<String>,
    /// Path of the page that shows the subject, without a slash in front.
    pub path: String,
    /// The reservation as it is now.
    pub claim: Option<Claim>,
}

impl Phrasebook {
    /// Returns the texts in the person's language, or else in that of the library.
    pub fn of(view: &State, user: UserId) -> Self {
        let own = view.person(user, None).ok().and_then(|person| person.profile.language);
        let mut wanted =
            own.iter().chain(&view.settings().appearance.languages).map(|code| code.as_str().split('-').next());
        wanted
            .find_map(|code| PHRASEBOOKS.into_iter().find(|book| Some(book.language) == code))
            .unwrap_or(PHRASEBOOKS[0])
    }

    pub fn get(self, key: &str) -> &'static str {
        self.lines.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(": ")).unwrap_or_default()
    }

    /// Returns a notice without facts.
    pub fn notice(self, key: &str, path: String) -> WordedNotice {
        let (title, body) = self.get(key).split_once(" | ").unwrap_or_default();
        WordedNotice { title: title.to_owned(), body, path, ..WordedNotice::default() }
    }

    pub fn item(self, view: &State, user: UserId, item: &ItemView) -> WordedNotice {
        let (key, id) = key_of(&item.subject);
        let mut notice = self.notice(key, id.map_or("inbox".to_owned(), |id| format!("day/{}", id.0)));
        notice.claim = id.and_then(|id| view.reservation(user, id).ok()).map(|found| found.claim);
        let NoticeView { booked, before, reason } = &item.details;
        let mut fact = |label, value| notice.facts.push((self.get(label), value));
        if let Some(booked) = booked {
            fact("place", self.place(view, booked.id));
            fact("time", self.span(view, booked));
        }
        before
            .iter()
            .for_each(|before| fact("before", format!("{}, {}", self.place(view, before.id), self.span(view, before))));
        let time = |at| self.time(view, booked.as_ref(), at);
        match (&item.subject, notice.claim.as_ref().map(|claim| claim.state)) {
            (ItemSubject::Message { sender, .. }, _) => {
                notice.title =
                    notice.title.replace("{name}", sender.as_ref().map_or(self.get("somebody"), |name| name.as_str()));
            }
            (ItemSubject::Suspended { until }, _) => fact("until", time(*until)),
            (_, Some(ClaimState::Held { deadline })) => fact("confirm_by", time(deadline)),
            (_, Some(ClaimState::Confirmed { deadline } | ClaimState::Away { deadline, .. })) => {
                fact("check_in_by", time(deadline))
            }
            _ => {}
        }
        reason.iter().for_each(|reason| fact("reason", reason.to_string()));
        notice
    }

    /// Returns a text such as "Seat A-001, Night hall, Lindenhof".
    fn place(self, view: &State, place: Scope) -> String {
        let catalog = view.catalog();
        let (name, around) = match place {
            Scope::Seat(id) => {
                (format!("{} {}", self.get("seat"), catalog.seat(id).label), Scope::Area(catalog.seat(id).area))
            }
            Scope::Area(id) => (catalog.area(id).title.to_string(), Scope::Branch(catalog.area(id).branch)),
            Scope::Branch(id) => return catalog.branch(id).title.to_string(),
        };
        format!("{name}, {}", self.place(view, around))
    }

    fn span(self, view: &State, booked: &PlaceView) -> String {
        let [start, end] = [booked.interval.start(), booked.interval.end()].map(|at| self.time(view, Some(booked), at));
        let same_day = start.split_once(' ').and_then(|(date, _)| end.strip_prefix(date));
        format!("{start} – {}", same_day.unwrap_or(&end).trim())
    }

    /// Returns a time by the clock of a place. Without a place, it is in UTC unless all branches have the same clock.
    fn time(self, view: &State, booked: Option<&PlaceView>, at: Timestamp) -> String {
        let branches =
            view.catalog().branches().filter(|(id, _)| booked.is_none_or(|booked| branch_of(view, booked.id) == *id));
        let mut zones = branches.map(|(_, branch)| branch.time_zone.as_str());
        let zone = zones.next().filter(|first| zones.all(|other| other == *first));
        let (zone, ending) =
            zone.and_then(|name| opening_hours::zone(name).ok()).map_or((TimeZone::UTC, " UTC"), |zone| (zone, ""));
        let local = jiff::Timestamp::from_microsecond(at.0).unwrap_or(jiff::Timestamp::MAX).to_zoned(zone);
        format!("{}{ending}", local.strftime(self.get("time_format")))
    }
}

impl WordedNotice {
    /// Returns the facts, one on each line.
    pub fn fact_lines(&self) -> String {
        self.facts.iter().map(|(label, value)| format!("{label} {value}")).collect::<Vec<_>>().join("\n")
    }
}

fn branch_of(view: &State, place: Scope) -> BranchId {
    match place {
        Scope::Seat(seat) => view.catalog().seat(seat).branch,
        Scope::Area(area) => view.catalog().area(area).branch,
        Scope::Branch(branch) => branch,
    }
}

/// Returns the key of a notice's text, and its reservation.
fn key_of(subject: &ItemSubject) -> (&'static str, Option<ClaimId>) {
    match *subject {
        ItemSubject::Booked { claim } => ("booked", Some(claim)),
        ItemSubject::Changed { claim } => ("changed", Some(claim)),
        ItemSubject::Cancelled { claim } => ("cancelled", Some(claim)),
        ItemSubject::Reminder { claim } => ("reminder", Some(claim)),
        ItemSubject::OfferMade { claim } => ("offer_made", Some(claim)),
        ItemSubject::OfferExpired { claim } => ("offer_expired", Some(claim)),
        ItemSubject::NoShow { claim } => ("no_show", Some(claim)),
        ItemSubject::Displaced { claim } => ("displaced", Some(claim)),
        ItemSubject::CancelledByStaff { claim } => ("cancelled_by_staff", Some(claim)),
        ItemSubject::HoldExpired { claim } => ("hold_expired", Some(claim)),
        ItemSubject::Released { claim } => ("released", Some(claim)),
        ItemSubject::Moved { claim } => ("moved", Some(claim)),
        ItemSubject::BookedForYou { claim } => ("booked_for_you", Some(claim)),
        ItemSubject::SeatReported { claim, .. } => ("seat_reported", Some(claim)),
        ItemSubject::CancelledLate { claim } => ("cancelled_late", Some(claim)),
        ItemSubject::StrikeWaived { claim } => ("strike_waived", Some(claim)),
        ItemSubject::ServiceFailed { claim } => ("service_failed", Some(claim)),
        ItemSubject::Restored { claim } => ("restored", Some(claim)),
        ItemSubject::Message { .. } => ("message", None),
        ItemSubject::Announcement { .. } => ("announcement", None),
        ItemSubject::Suspended { .. } => ("suspended", None),
        ItemSubject::WaitExpired { .. } => ("wait_expired", None),
        ItemSubject::WaitFailed { .. } => ("wait_failed", None),
        ItemSubject::ClockChanged { .. } => ("clock_changed", None),
        ItemSubject::Unsent { .. } => ("unsent", None),
        ItemSubject::Reported { .. } => ("reported", None),
        ItemSubject::SuspensionEnded => ("suspension_ended", None),
        ItemSubject::WrongPasswords => ("wrong_passwords", None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_language_has_every_text() {
        let shape = |line: &'static str| (line.split(": ").next(), line.contains(" | "), line.contains("{name}"));
        assert_eq!(PHRASEBOOKS.map(|book| book.language), carrel_domain::appearance::LANGUAGES);
        for book in PHRASEBOOKS {
            assert!(book.lines.lines().map(shape).eq(PHRASEBOOKS[0].lines.lines().map(shape)), "{}", book.language);
        }
    }
}
