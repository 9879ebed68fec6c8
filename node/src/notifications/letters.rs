//! Texts of e-mails. They say what happened, where, when and why, and what can be done now. They contain nothing that
//! another user has written, except the reasons that staff enter. They have no links, so that readers do not get used
//! to logging in through links in e-mails.

use carrel_domain::claim::ClaimState;
use carrel_domain::id::{BranchId, ClaimId, UserId, WaitId};
use carrel_domain::mail::{MailContent, MailDue};
use carrel_domain::query::{ItemSubject, NoticeView, PlaceView};
use carrel_domain::state::State;
use carrel_domain::text::UserName;
use carrel_domain::time::Timestamp;
use carrel_domain::waitlist::Scope;
use jiff::tz::TimeZone;
use lettre::Message;
use lettre::message::Mailbox;
use lettre::message::header::{ContentType, HeaderName, HeaderValue};

use crate::convert::mail_code;
use carrel_projection::opening_hours;

/// Returns the e-mail for an item of a user's inbox, or the one with the code for a new address.
///
/// # Errors
/// If the address is not valid for the mail library.
pub(super) fn letter(
    view: &State,
    user: UserId,
    due: &MailDue,
    from: &Mailbox,
    id: &str,
) -> Result<Message, Box<dyn std::error::Error + Send + Sync>> {
    let (subject, text) = words(view, user, due);
    let name = view.user_name(user).map(ToString::to_string).unwrap_or_default();
    let library = view.settings().library_name.as_ref().map_or("your library", |name| name.as_str());
    let text = format!(
        "Hello {name},\n\n{text}\n\nThis message was sent automatically by the seat reservation system of {library}. \
         Please do not reply. You can turn off these e-mails where you entered your address.\n"
    );
    let sent_at = std::time::UNIX_EPOCH + std::time::Duration::from_micros(due.at.time.0.max(0).unsigned_abs());
    // This header keeps mail servers from sending automatic replies.
    let automatic = HeaderValue::new(HeaderName::new_from_ascii_str("Auto-Submitted"), "auto-generated".to_owned());
    let message = Message::builder()
        .from(from.clone())
        .to(Mailbox::new(None, due.address.as_str().parse()?))
        .subject(subject)
        .message_id(Some(format!("<{id}>")))
        .date(sent_at)
        .raw_header(automatic)
        .header(ContentType::TEXT_PLAIN)
        .body(text)?;
    Ok(message)
}

fn words(view: &State, user: UserId, due: &MailDue) -> (String, String) {
    let item = match &due.what {
        MailContent::Code(code) => {
            let code = mail_code::shown(*code);
            let text = format!(
                "This address was entered in your account for e-mails about your seat reservations. To confirm it, \
                 enter this code where you entered the address. The code is valid for one day:\n\n    {code}\n\nIf \
                 you did not ask for this, ignore this message. You will get no further e-mails."
            );
            return ("Your code to confirm this address".to_owned(), text);
        }
        MailContent::PasswordReset(code) => {
            let (code, settings) = (mail_code::shown(*code), view.settings());
            let link = settings.page_address.as_ref().zip(view.user_name(user));
            let link =
                link.map(|(page, name)| format!("this link:\n\n    {page}/newPassword/{name}/{code}\n\nOr open "));
            let link = link.unwrap_or_default();
            let text = format!(
                "Somebody has asked for a new password for your account. If it was you, open {link}the reservation \
                 page, choose \"Forgot your password?\" and enter this code. It is valid for one hour:\n\n    \
                 {code}\n\nIf it was not you, ignore this message. Your password stays as it is. The library never \
                 asks for your password or for this code."
            );
            return ("Your code for a new password".to_owned(), text);
        }
        MailContent::Item(item) => item,
    };
    let NoticeView { booked, before, reason } = &item.details;
    let who = |name: &Option<UserName>| name.as_ref().map_or_else(|| "A library user".to_owned(), ToString::to_string);
    let place = |id: &ClaimId| match booked {
        Some(booked) => format!("{} (reservation {})", place_and_time(view, booked), id.0),
        None => format!("reservation {}", id.0),
    };
    let wait = |id: &WaitId| match booked {
        Some(booked) => format!("{} (waiting list entry {})", place_and_time(view, booked), id.0),
        None => format!("waiting list entry {}", id.0),
    };
    let clock = |at: Timestamp| local(&zone_of(view, booked.as_ref()), at).strftime("%H:%M").to_string();
    // The time until which a seat waits for an answer.
    let held_until = |id: &ClaimId| match view.reservation(user, *id).ok()?.claim.state {
        ClaimState::Held { deadline } => Some(clock(deadline)),
        _ => None,
    };
    let (subject, text) = match &item.subject {
        ItemSubject::Message { sender, text: _ } => (
            format!("{} has written to you", who(sender)),
            "You have a new message. You can read it in your inbox on the reservation page. You will get no further \
             e-mails about messages until you have read it."
                .to_owned(),
        ),
        ItemSubject::Announcement { sender: _, text: _ } => (
            "An announcement from the library".to_owned(),
            "The library has published an announcement. You can read it in your inbox on the reservation page."
                .to_owned(),
        ),
        ItemSubject::OfferMade { claim } => {
            let by = held_until(claim).map(|at| format!(" It is reserved for you until {at}."));
            (
                "A seat is free for you".to_owned(),
                format!(
                    "A seat that you are waiting for is free: {}.{} You can accept the offer on the reservation page.",
                    place(claim),
                    by.unwrap_or_default()
                ),
            )
        }
        ItemSubject::OfferExpired { claim } => (
            "An offer has expired".to_owned(),
            format!(
                "You did not accept this seat in time, so it is no longer reserved for you: {}. You can look for \
                 another seat on the reservation page.",
                place(claim)
            ),
        ),
        ItemSubject::NoShow { claim } => (
            "You missed a reservation".to_owned(),
            format!(
                "You did not check in on time, so your seat was released for others: {}. This counts as a strike. If \
                 you were there, ask the library staff to remove it.",
                place(claim)
            ),
        ),
        ItemSubject::Displaced { claim } => (
            "Your seat is closed".to_owned(),
            format!(
                "Your seat is closed at the time of your reservation, and there was no similar free seat for you: {}. \
                 This does not count against you. You can book another seat on the reservation page.",
                place(claim)
            ),
        ),
        ItemSubject::CancelledByStaff { claim } => (
            "Your reservation was cancelled".to_owned(),
            format!(
                "The library staff cancelled your reservation: {}. You can book another seat on the reservation page.",
                place(claim)
            ),
        ),
        ItemSubject::Suspended { until } => {
            let strike = booked.as_ref().map(|booked| {
                let missed = place_and_time(view, booked);
                format!(" The reason is the number of your strikes. The latest one is for {missed}.")
            });
            (
                "You cannot book for a while".to_owned(),
                format!(
                    "Your account is suspended. You can book seats again after {}.{} If you think that this is a \
                     mistake, ask the library staff.",
                    at_some_branch(view, *until),
                    strike.unwrap_or_default()
                ),
            )
        }
        ItemSubject::SuspensionEnded => (
            "You can book again".to_owned(),
            "Your suspension has ended early. You can book seats again now.".to_owned(),
        ),
        ItemSubject::WaitExpired { wait: id } => (
            "No seat became free".to_owned(),
            format!(
                "No suitable seat became free in time: {}. You can look for another time on the reservation page.",
                wait(id)
            ),
        ),
        ItemSubject::HoldExpired { claim } => (
            "Your seat is no longer held".to_owned(),
            format!(
                "You did not confirm your reservation in time: {}. You can look for another seat on the reservation \
                 page.",
                place(claim)
            ),
        ),
        ItemSubject::Released { claim } => (
            "Your seat was released".to_owned(),
            format!(
                "You were away for too long, so your seat was released for others: {}. If you were there, tell the \
                 library staff.",
                place(claim)
            ),
        ),
        ItemSubject::Moved { claim } => {
            let before = before.as_ref().map(|before| format!(" Before, it was for {}.", place_and_time(view, before)));
            (
                "Your reservation was moved".to_owned(),
                format!(
                    "Your reservation is now for {}.{} If this does not suit you, you can cancel it on the reservation \
                     page.",
                    place(claim),
                    before.unwrap_or_default()
                ),
            )
        }
        ItemSubject::BookedForYou { claim } => {
            let next = held_until(claim).map_or_else(
                || "If you do not need it, please cancel it on the reservation page.".to_owned(),
                |at| format!("Please confirm it on the reservation page before {at}."),
            );
            ("A seat was booked for you".to_owned(), format!("This seat was booked for you: {}. {next}", place(claim)))
        }
        ItemSubject::SeatReported { claim, until } => (
            "Are you at your seat?".to_owned(),
            format!(
                "Your seat was reported as empty: {}. Please check in again before {}. Otherwise it is released for \
                 others.",
                place(claim),
                clock(*until)
            ),
        ),
        ItemSubject::CancelledLate { claim } => (
            "You cancelled late".to_owned(),
            format!(
                "You cancelled shortly before the start, so this counts as a strike: {}. If there was a good reason, \
                 ask the library staff to remove it.",
                place(claim)
            ),
        ),
        ItemSubject::StrikeWaived { claim } => (
            "A strike was removed".to_owned(),
            format!("The strike for this reservation no longer counts: {}.", place(claim)),
        ),
        ItemSubject::WrongPasswords => (
            "Wrong passwords were tried for your account".to_owned(),
            "Ten wrong passwords in a row were entered for your account. Further attempts now have to wait. If it was \
             not you, choose a long password that you use nowhere else. You can change it on the reservation page, \
             under Account."
                .to_owned(),
        ),
        ItemSubject::ServiceFailed { claim } => (
            "Your reservation has ended because of a technical problem".to_owned(),
            format!(
                "The reservation system did not work when you could have used this seat: {}. This does not count \
                 against you. You can book another seat on the reservation page.",
                place(claim)
            ),
        ),
        ItemSubject::WaitFailed { wait: id } => (
            "Your wait has ended because of a technical problem".to_owned(),
            format!(
                "The reservation system did not work when your wait ended: {}. This does not count against you.",
                wait(id)
            ),
        ),
        ItemSubject::Restored { claim } => (
            "Your reservation is valid again".to_owned(),
            format!(
                "The reservation system had ended your reservation by mistake, because its clock was wrong: {}.",
                place(claim)
            ),
        ),
        ItemSubject::ClockChanged { branch, claims } => (
            format!("The clocks of {branch} have changed"),
            format!(
                "The local time of {branch} has changed, because of new rules for its time zone or a new catalogue. \
                 {} reservations keep their local time. You can see them in your inbox on the reservation page.",
                claims.len()
            ),
        ),
        ItemSubject::Unsent { .. } => {
            ("A message was deleted".to_owned(), "The sender has deleted a message to you.".to_owned())
        }
        ItemSubject::Reported { .. } => (
            "A message was reported".to_owned(),
            "A user reported a message to the admins. You can read it in your inbox on the reservation page."
                .to_owned(),
        ),
    };
    match reason {
        Some(reason) => (subject, format!("{text}\n\nThe library staff gave this reason: {reason}")),
        None => (subject, text),
    }
}

/// Returns a text such as "seat A-001 in Night hall, Library Lindenhof, 2027-03-01 10:00 to 12:00".
fn place_and_time(view: &State, booked: &PlaceView) -> String {
    let catalog = view.catalog();
    let branch = &catalog.branch(branch_of(view, booked.id)).title;
    let place = match booked.id {
        Scope::Seat(seat) => {
            let seat = catalog.seat(seat);
            format!("seat {} in {}, {branch}", seat.label, catalog.area(seat.area).title)
        }
        Scope::Area(area) => format!("any seat in {}, {branch}", catalog.area(area).title),
        Scope::Branch(_) => format!("any seat in {branch}"),
    };
    let zone = zone_of(view, Some(booked));
    let (start, end) = (local(&zone, booked.interval.start()), local(&zone, booked.interval.end()));
    format!("{place}, {} to {}", start.strftime("%Y-%m-%d %H:%M"), end.strftime("%H:%M"))
}

fn branch_of(view: &State, place: Scope) -> BranchId {
    match place {
        Scope::Seat(seat) => view.catalog().seat(seat).branch,
        Scope::Area(area) => view.catalog().area(area).branch,
        Scope::Branch(branch) => branch,
    }
}

/// Returns the time zone of a place, or UTC if there is none.
fn zone_of(view: &State, booked: Option<&PlaceView>) -> TimeZone {
    let branch = booked.map(|booked| view.catalog().branch(branch_of(view, booked.id)));
    // Imports are checked, so this machine knows the time zone unless its time zone data is older.
    branch.and_then(|branch| opening_hours::zone(branch.time_zone.as_str()).ok()).unwrap_or(TimeZone::UTC)
}

fn local(zone: &TimeZone, at: Timestamp) -> jiff::Zoned {
    jiff::Timestamp::from_microsecond(at.0).unwrap_or(jiff::Timestamp::MAX).to_zoned(zone.clone())
}

/// Returns the local time if all branches have the same time zone, otherwise the time in UTC.
fn at_some_branch(view: &State, at: Timestamp) -> String {
    let zones: Vec<_> = view.catalog().branches().map(|(_, branch)| branch.time_zone.to_string()).collect();
    let zone = match zones.split_first() {
        Some((first, others)) if others.iter().all(|other| other == first) => opening_hours::zone(first).ok(),
        _ => None,
    };
    match zone {
        Some(zone) => local(&zone, at).strftime("%Y-%m-%d %H:%M").to_string(),
        None => local(&TimeZone::UTC, at).strftime("%Y-%m-%d %H:%M UTC").to_string(),
    }
}

#[cfg(test)]
mod tests {
    use carrel_domain::account::PasswordHash;
    use carrel_domain::id::TokenDigest;
    use carrel_domain::mail::{MailCode, MailWishes};
    use carrel_domain::reply::Reply;
    use carrel_domain::request::{Action, At, BookingRequest, Caller, Request, SeatName};
    use carrel_domain::text::{MailAddress, Slug, Title};
    use carrel_domain::time::Interval;
    use carrel_domain::upgrade::RulesVersion;

    use super::*;
    use crate::catalog;
    use crate::convert::catalog::to_draft;

    /// A time on a Monday in Berlin.
    fn at(time: &str) -> Timestamp {
        let zoned: jiff::Zoned = format!("2027-03-01T{time}[Europe/Berlin]").parse().expect("a time");
        Timestamp(zoned.timestamp().as_microsecond())
    }

    fn apply(state: &mut State, caller: Caller, action: Action) -> Reply {
        let at = At { index: state.at().index + 1, time: at("09:00") };
        state.apply(at, &Request { caller, retry: None, action }).reply.result.expect("granted")
    }

    fn log_in(state: &mut State, name: &str, byte: u8) -> Caller {
        let (password, token) = (PasswordHash("hash".into()), TokenDigest([byte; 16]));
        let user = state.find_user(&UserName::new(name).expect("a name")).expect("an account");
        apply(state, Caller::Anonymous, Action::StartSession { user, password, token });
        Caller::Session(token)
    }

    /// The sample campus on a Monday at nine, with Ada, who is an admin, and Amy, who gets mail.
    fn campus() -> (State, Caller, Caller) {
        let mut state = State::default();
        let draft = Box::new(to_draft(&catalog::sample()).expect("a sound catalogue"));
        apply(&mut state, Caller::System, Action::FinishUpgrade { rules: RulesVersion::NEWEST });
        apply(&mut state, Caller::System, Action::ImportCatalog { draft, expected_revision: None });
        let id = state.catalog().find_branch("lindenhof").expect("a branch");
        let today = opening_hours::domain_date(jiff::civil::date(2027, 3, 1));
        let days = opening_hours::expand(state.catalog(), id, today..=today.plus_days(7)).expect("opening hours");
        let hours_revision = state.catalog().branch(id).hours_revision;
        apply(&mut state, Caller::System, Action::FillCalendar { branch: id, hours_revision, days });
        let (name, password) = (|name| UserName::new(name).expect("a name"), PasswordHash("hash".into()));
        let first = Action::CreateFirstAdmin { name: name("ada"), password: password.clone() };
        apply(&mut state, Caller::System, first);
        apply(&mut state, Caller::Anonymous, Action::Register { name: name("amy"), password });
        let (ada, amy) = (log_in(&mut state, "ada", 1), log_in(&mut state, "amy", 2));
        let wishes = MailWishes { notices: true, ..MailWishes::default() };
        let wanted = Some((MailAddress::new("amy@example.org").expect("an address"), wishes));
        apply(&mut state, amy, Action::SetMail { wanted, code: MailCode(7) });
        apply(&mut state, amy, Action::ConfirmMail { code: MailCode(7) });
        (state, ada, amy)
    }

    fn title(text: &str) -> Title {
        Title::new(text).expect("a title")
    }

    /// Returns subject and text of the next mail to Amy.
    fn next_words(state: &State) -> (String, String) {
        let amy = state.find_user(&UserName::new("amy").expect("a name")).expect("an account");
        words(state, amy, &state.mail_due(amy, None).expect("a mail"))
    }

    #[test]
    fn a_mail_says_where_when_and_why_and_what_can_be_done() {
        let (mut state, ada, amy) = campus();
        let seat =
            SeatName { branch: Slug::new("lindenhof").expect("an id"), seat: Slug::new("a-001").expect("an id") };
        let interval = Interval::new(at("10:00"), at("12:00")).expect("in order");
        let reserve = Action::Reserve { wish: BookingRequest::of_seat(seat, interval) };
        let Reply::Claim(booked) = apply(&mut state, amy, reserve) else {
            panic!("a booking is answered with a claim")
        };
        let reason = Some(title("a burst pipe"));
        apply(&mut state, ada, Action::Cancel { claim: booked.claim.id, reason });
        let (subject, text) = next_words(&state);
        assert_eq!(subject, "Your reservation was cancelled");
        let area = &state.catalog().area(state.catalog().seat(booked.claim.seat).area).title;
        let place = format!("in {area}, Lindenhof Central Library, 2027-03-01 10:00 to 12:00 (reservation 1)");
        for part in [&place, "You can book another seat", "The library staff gave this reason: a burst pipe"] {
            assert!(text.contains(part), "'{part}' is missing in: {text}");
        }
    }

    #[test]
    fn a_mail_about_a_suspension_says_until_when_and_why() {
        let (mut state, ada, _) = campus();
        let name = UserName::new("amy").expect("a name");
        let until = at("09:00").plus_minutes(7 * 1440);
        apply(&mut state, ada, Action::Suspend { name: name.clone(), until, reason: title("loud") });
        let (_, text) = next_words(&state);
        // The branches of the campus are in different time zones.
        assert!(text.contains("reason: loud") && text.contains("after 2027-03-08 08:00 UTC"), "{text}");
    }
}
