//! Reads the iCal feed with another library: its times must be those that were booked.

use calcard::icalendar::{
    ICalendar, ICalendarComponent, ICalendarComponentType, ICalendarProperty, ICalendarStatus, ICalendarValue,
};
use calcard::{Entry, Parser};
use carrel_domain::claim::Claim;
use carrel_domain::request::Action;
use carrel_domain::text::Title;
use carrel_domain::time::{DAY_US, Interval, SECOND_US, Timestamp};
use carrel_node::ical;

use crate::library::{
    ALWAYS, ALWAYS_TOO, AMY, BEN, Library, Person, ZONES, after, changes, generous, seat_name, zone_named,
};

/// Start and end, in seconds since 1970.
type Span = (i64, i64);

fn booked(claims: &[Claim]) -> Vec<Span> {
    let seconds = |at: Timestamp| at.0.div_euclid(SECOND_US);
    let mut spans: Vec<Span> =
        claims.iter().map(|claim| (seconds(claim.interval.start()), seconds(claim.interval.end()))).collect();
    spans.sort_unstable();
    spans
}

fn feed_of(library: &Library, person: Person) -> String {
    ical::calendar(&library.state, person.user).expect("somebody")
}

/// Parses a single calendar, in which the reader must know every property.
fn parsed(text: &str) -> ICalendar {
    let mut parser = Parser::new(text);
    let calendar = match parser.entry() {
        Entry::ICalendar(calendar) => calendar,
        other => panic!("{other:?} in\n{text}"),
    };
    assert_eq!(parser.entry(), Entry::Eof, "{text}");
    let strange = calendar.components.iter().flat_map(|part| &part.entries).map(|entry| &entry.name);
    let strange: Vec<_> =
        strange.filter(|name| matches!(name, ICalendarProperty::Other(other) if !other.starts_with("X-"))).collect();
    assert!(strange.is_empty(), "{strange:?} in\n{text}");
    calendar
}

fn events(calendar: &ICalendar) -> Vec<&ICalendarComponent> {
    calendar.components.iter().filter(|part| part.component_type == ICalendarComponentType::VEvent).collect()
}

/// Returns the events as the reader shows them.
fn read(calendar: &ICalendar) -> Vec<Span> {
    let expanded = calendar.expand_dates(calcard::common::timezone::Tz::Floating, 10_000);
    assert!(expanded.errors.is_empty(), "{:?} in {calendar}", expanded.errors);
    let mut spans: Vec<Span> =
        expanded.events.iter().map(calcard::icalendar::dates::CalendarEvent::timestamps).collect();
    spans.sort_unstable();
    spans
}

#[test]
fn an_outside_reader_finds_what_was_booked_on_both_sides_of_every_change() {
    for (branch, name) in ZONES.iter().enumerate() {
        for change in changes(&zone_named(name)) {
            let mut library = Library::open(&ZONES, "Main", generous(), change.plus_us(-3 * DAY_US));
            let of_amy: Vec<Claim> = (-8..8)
                .map(|half| library.reserve(AMY, branch, ALWAYS, after(change, 30 * half), 30))
                .map(|claim| claim.unwrap_or_else(|refusal| panic!("{name} at {change:?}: {refusal:?}")))
                .collect();
            // One booking spans the clock change, and one is in another time zone.
            let elsewhere = (branch + 1) % ZONES.len();
            let of_ben: Vec<Claim> = [
                library.reserve(BEN, branch, ALWAYS_TOO, after(change, -120), 240),
                library.reserve(BEN, elsewhere, ALWAYS, change.plus_us(2 * DAY_US), 60),
            ]
            .into_iter()
            .map(|claim| claim.unwrap_or_else(|refusal| panic!("{name} at {change:?}: {refusal:?}")))
            .collect();
            for (person, claims) in [(AMY, &of_amy), (BEN, &of_ben)] {
                let text = feed_of(&library, person);
                let calendar = parsed(&text);
                assert_eq!(read(&calendar), booked(claims), "{name} at {change:?}\n{text}");
            }
        }
    }
}

#[test]
fn a_change_is_the_same_event_later_in_its_sequence() {
    let zone = "Australia/Lord_Howe";
    for change in changes(&zone_named(zone)) {
        let mut library = Library::open(&[zone], "Main", generous(), change.plus_us(-3 * DAY_US));
        let claim = library.reserve(AMY, 0, ALWAYS, after(change, -60), 30).expect("free");
        let before = parsed(&feed_of(&library, AMY));
        let uid = |calendar: &ICalendar| events(calendar)[0].uid().expect("a UID").to_owned();
        let sequence = |calendar: &ICalendar| {
            let entry = events(calendar)[0].property(&ICalendarProperty::Sequence).expect("a SEQUENCE");
            entry.values.first().and_then(ICalendarValue::as_integer).expect("a number")
        };
        let status = |calendar: &ICalendar| events(calendar)[0].status().cloned();
        assert_eq!(status(&before), Some(ICalendarStatus::Confirmed));

        let interval = Interval::new(after(change, -15), after(change, 45)).expect("an hour");
        let seat = seat_name(0, ALWAYS_TOO);
        library.does(AMY, Action::Reschedule { claim: claim.id, seat, interval }).expect("free");
        let moved = parsed(&feed_of(&library, AMY));
        assert_eq!((events(&moved).len(), uid(&moved)), (1, uid(&before)));
        assert!(sequence(&moved) > sequence(&before));
        let expected = vec![(interval.start().0 / SECOND_US, interval.end().0 / SECOND_US)];
        assert_eq!(read(&moved), expected);

        library.does(AMY, Action::Cancel { claim: claim.id, reason: None }).expect("hers");
        let cancelled = parsed(&feed_of(&library, AMY));
        assert!(events(&cancelled).is_empty() && cancelled.components.len() > 1, "an empty calendar has a component");
    }
}

#[test]
fn text_comes_back_as_it_was_however_it_is_folded_and_escaped() {
    let titles = [
        "Bücherei; Zweigstelle Süd, \\Ost\\ und: \"West\"".to_owned(),
        "图".repeat(66),
        format!("a{}", "🏛".repeat(49)),
        format!("{},", "ä".repeat(99)),
        ";".repeat(200),
        "\\n is no line feed\\".to_owned(),
    ];
    for title in titles {
        let now = changes(&zone_named(ZONES[0]))[0];
        let mut library = Library::open(&ZONES[..1], &title, generous(), now);
        let start = now.plus_us(DAY_US);
        library.reserve(AMY, 0, ALWAYS, start, 30).expect("free");
        let text = feed_of(&library, AMY);
        for line in text.split_terminator("\r\n") {
            assert!(line.len() <= 75, "{} octets: {line}", line.len());
            assert!(!line.contains(['\r', '\n']), "{line:?}");
        }
        assert!(text.ends_with("END:VCALENDAR\r\n"));
        let calendar = parsed(&text);
        let said = |name| {
            let entry = events(&calendar)[0].property(&name).unwrap_or_else(|| panic!("{name:?} in\n{text}"));
            let parts: Vec<&str> = entry.values.iter().filter_map(ICalendarValue::as_text).collect();
            parts.concat()
        };
        assert_eq!(said(ICalendarProperty::Location), title);
        assert_eq!(said(ICalendarProperty::Summary), "Seat night, \\1, Hall; upstairs, left");
    }
    // Line feeds need no escaping, because titles cannot contain them.
    assert!(Title::new("two\nlines").is_err());
}
