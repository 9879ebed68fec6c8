//! Tests of confirmations and reminders. The library opens at nine.

use carrel_domain::dispatch::{DispatchChange, PushDevice};
use carrel_domain::id::Position;
use carrel_domain::query::ItemSubject::{self, Booked, Cancelled, Changed, Reminder};
use carrel_domain::request::Action;
use carrel_domain::time::{SECOND_US, Timestamp};
use carrel_domain::upgrade::RulesVersion;

use crate::library::house::House;
use crate::library::{at, hours, restored, seat_name};

fn house() -> House {
    let mut house = House::with(&["amy", "ben"]);
    house.system(Action::FinishUpgrade { rules: RulesVersion::NEWEST });
    house
}

fn add_phone(house: &mut House, who: &str) {
    let device = PushDevice { endpoint: "phone".into(), public_key: [4].into(), secret: [0; 16] };
    house.by(who, Action::ChangeDispatch { change: DispatchChange::AddDevice(device) }).expect("everybody may");
}

/// Returns a person's inbox at a later time, on a node that has started from a snapshot.
fn inbox_at(house: &mut House, time: Timestamp, who: &str) -> Vec<ItemSubject> {
    house.state = restored(&house.state);
    while house.time < time {
        house.time = house.time.plus_us(SECOND_US);
        house.system(Action::Tick);
    }
    house.state.inbox(house.user(who), Position::default(), 99).items.into_iter().map(|item| item.subject).collect()
}

#[test]
fn a_reminder_follows_its_reservation_and_comes_once() {
    let mut house = house();
    add_phone(&mut house, "amy");
    let claim = house.reserves("amy", "a1", 10, 11);
    house.reserves("ben", "a2", 11, 12);
    house.by("amy", Action::Reschedule { claim, seat: seat_name("a1"), interval: hours(11, 12) }).expect("it is free");
    assert_eq!(inbox_at(&mut house, at(10), "amy"), [Booked { claim }, Changed { claim }]);
    assert_eq!(inbox_at(&mut house, at(11).plus_minutes(5), "amy")[2..], [Reminder { claim }]);
    assert_eq!(inbox_at(&mut house, at(11), "ben"), [], "nothing would reach him");
}

#[test]
fn earlier_reservations_get_reminders_unless_the_person_is_there_or_has_cancelled() {
    let mut house = house();
    let first = house.reserves("amy", "a1", 9, 10);
    house.by("amy", Action::CheckIn { claim: first, proof: None }).expect("it has begun");
    house.reserves("amy", "a1", 10, 11);
    let (gone, claim) = (house.reserves("ben", "a2", 10, 11), house.reserves("ben", "a2", 11, 12));
    add_phone(&mut house, "amy");
    add_phone(&mut house, "ben");
    house.by("ben", Action::Cancel { claim: gone, reason: None }).expect("it is his");
    assert_eq!(inbox_at(&mut house, at(11).plus_minutes(5), "ben"), [Cancelled { claim: gone }, Reminder { claim }]);
    assert_eq!(inbox_at(&mut house, at(11), "amy"), []);
}
