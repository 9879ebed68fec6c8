//! Builds an e-mail: a notice as text and as HTML, with the reservation as a calendar file.

use std::time::{Duration, UNIX_EPOCH};

use carrel_domain::claim::StateName;
use carrel_domain::id::UserId;
use carrel_domain::mail::{MailContent, MailDue};
use carrel_domain::state::State;
use lettre::Message;
use lettre::message::header::{ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Mailbox, MultiPart};

use crate::convert::mail_code;
use crate::ical;
use crate::notifications::unsubscribe;
use crate::notifications::wording::{Phrasebook, WordedNotice};
use crate::page::html::Html;

/// Returns the e-mail for an item of a user's inbox, or one with a code.
///
/// # Errors
/// If the address is not valid for the mail library.
pub(super) fn letter(view: &State, user: UserId, due: &MailDue, from: &Mailbox, id: &str) -> anyhow::Result<Message> {
    let content = LetterContent::of(view, user, due);
    let header = |name, value: &str| HeaderValue::new(HeaderName::new_from_ascii_str(name), value.to_owned());
    let library = view.settings().library_name.as_ref().map(ToString::to_string);
    let mut message = Message::builder()
        .from(Mailbox::new(from.name.clone().or(library), from.email.clone()))
        .to(Mailbox::new(None, due.address.as_str().parse()?))
        .subject(&content.notice.title)
        .message_id(Some(format!("<{id}>")))
        .date(UNIX_EPOCH + Duration::from_micros(due.at.time.0.max(0).unsigned_abs()))
        // This header keeps mail servers from sending automatic replies.
        .raw_header(header("Auto-Submitted", "auto-generated"));
    if let Some(link) = unsubscribe::link(view, user, &due.what) {
        message = message
            .raw_header(header("List-Unsubscribe", &format!("<{link}>")))
            .raw_header(header("List-Unsubscribe-Post", "List-Unsubscribe=One-Click"));
    }
    let mut body = MultiPart::alternative_plain_html(content.text(), content.html());
    // An expired hold or offer was never booked.
    if let Some(claim) = content.notice.claim.filter(|claim| claim.state.name() != StateName::Expired) {
        let kind = ContentType::parse("text/calendar; charset=utf-8")?;
        let file = Attachment::new("seat.ics".to_owned()).body(ical::attachment(view, &claim), kind);
        body = MultiPart::mixed().multipart(body).singlepart(file);
    }
    Ok(message.multipart(body)?)
}

struct LetterContent {
    words: Phrasebook,
    greeting: String,
    notice: WordedNotice,
    /// `None` if the settings have no address of the page.
    link: Option<String>,
    library: String,
}

impl LetterContent {
    fn of(view: &State, user: UserId, due: &MailDue) -> Self {
        let (words, settings) = (Phrasebook::of(view, user), view.settings());
        let login = view.user_name(user).map(ToString::to_string).unwrap_or_default();
        let notice = match &due.what {
            MailContent::Code(code) => {
                WordedNotice { code: Some(mail_code::shown(*code)), ..words.notice("code", "account".into()) }
            }
            MailContent::PasswordReset(code) => {
                let path = format!("newPassword/{login}/{}", mail_code::shown(*code));
                WordedNotice { code: Some(mail_code::shown(*code)), ..words.notice("password", path) }
            }
            MailContent::Item(item) => words.item(view, user, item),
        };
        let name = view.display_name(user).map_or(login, |name| name.to_string());
        Self {
            words,
            greeting: words.get("greeting").replace("{name}", &name),
            link: settings.page_address.as_ref().map(|page| format!("{page}/{}", notice.path)),
            notice,
            library: settings.library_name.as_ref().map_or(words.get("library"), |name| name.as_str()).to_owned(),
        }
    }

    fn text(&self) -> String {
        let code = self.notice.code.as_ref().map(|code| format!("    {code}")).unwrap_or_default();
        let link = self.link.as_ref().map(|link| format!("{}:\n{link}", self.words.get("open"))).unwrap_or_default();
        let facts = self.notice.fact_lines();
        let parts = [&self.greeting, self.notice.body, &facts, &code, &link, &self.library, self.words.get("footer")];
        parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n\n") + "\n"
    }

    fn html(&self) -> String {
        let mut page = Html::fragment();
        page.raw("<!DOCTYPE html>\n<html lang=\"").raw(self.words.language).raw("\">\n");
        page.raw("<body style=\"font-family:sans-serif;line-height:1.5;max-width:36em\">\n<h2>")
            .text(&self.notice.title);
        page.raw("</h2>\n<p>").text(&self.greeting).raw("</p>\n<p>").text(self.notice.body).raw("</p>\n");
        for (label, value) in &self.notice.facts {
            page.raw("<div>").text(label).raw(" <b>").text(value).raw("</b></div>\n");
        }
        if let Some(code) = &self.notice.code {
            page.raw("<p style=\"font-size:1.5em\"><code>").text(code).raw("</code></p>\n");
        }
        if let Some(link) = &self.link {
            page.raw("<p><a href=\"").text(link).raw("\">").text(self.words.get("open")).raw("</a></p>\n");
        }
        page.raw("<p>").text(&self.library).raw("</p>\n<p><small>").text(self.words.get("footer"));
        page.raw("</small></p>\n</body>\n</html>\n");
        page.into_text()
    }
}

#[cfg(test)]
mod tests {
    use carrel_domain::account::PasswordHash;
    use carrel_domain::id::{Position, TokenDigest};
    use carrel_domain::mail::{MailCode, MailWishes};
    use carrel_domain::reply::Reply;
    use carrel_domain::request::{Action, At, BookingRequest, Caller, Request, SeatName};
    use carrel_domain::text::{MailAddress, Slug, Title, UserName};
    use carrel_domain::time::{Interval, Timestamp};
    use carrel_domain::upgrade::RulesVersion;
    use carrel_projection::opening_hours;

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
        let content = LetterContent::of(state, amy, &state.mail_due(amy, None).expect("a mail"));
        (content.notice.title.clone(), content.text())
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
        assert_eq!(next_words(&state).0, "Your seat is booked");
        apply(&mut state, amy, Action::AdvanceReadCursor { up_to: Position::end_of(u64::MAX) });
        let reason = Some(title("a burst pipe"));
        apply(&mut state, ada, Action::Cancel { claim: booked.claim.id, reason });
        let (subject, text) = next_words(&state);
        assert_eq!(subject, "Your reservation was cancelled");
        let area = &state.catalog().area(state.catalog().seat(booked.claim.seat).area).title;
        let place = format!("{area}, Lindenhof Central Library\nTime: 2027-03-01 10:00 – 12:00");
        for part in [&place, "You can book another seat", "Reason of the staff: a burst pipe"] {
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
        assert!(text.contains("staff: loud") && text.contains("Until: 2027-03-08 08:00 UTC"), "{text}");
    }
}
