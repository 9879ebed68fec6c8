//! Tests of what the settings of the institution change.

use carrel_domain::public_access::PublicAccess;
use carrel_domain::refusal::Refusal;
use carrel_domain::request::{Action, BookingRequest, Caller, Request};
use carrel_domain::settings::{FirstWeekday, InstitutionSettings};
use carrel_domain::upgrade::RulesVersion;

use crate::library::house::{House, token};
use crate::library::{draft, hours, restored, seat_name};

fn house(settings: InstitutionSettings) -> House {
    let mut house = House::open();
    house.system(Action::FinishUpgrade { rules: RulesVersion::NEWEST });
    house.system(Action::ChangeSettings { settings: Box::new(settings), expected_revision: None });
    house
}

#[test]
fn an_unused_session_ends_and_a_used_one_goes_on() {
    let mut house = house(InstitutionSettings { idle_minutes: Some(30), ..Default::default() });
    let (amy, ben) = (token(house.user("amy")), token(house.user("ben")));
    for _ in 0..2 {
        house.time = house.time.plus_minutes(20);
        let action = Action::RecordUse { sessions: vec![amy] };
        house.ask(Request { caller: Caller::Anonymous, retry: None, action }).expect("a node may");
    }
    assert!(house.state.viewer(amy).is_ok());
    assert_eq!(house.state.session_user(ben), Err(Refusal::SessionExpired));
}

#[test]
fn the_last_change_counts_whether_a_flag_or_an_admin_made_it() {
    let mut house = house(InstitutionSettings::default());
    let closed = PublicAccess { is_registration_closed: true, ..Default::default() };
    assert_eq!(house.state.public_access(&closed), closed, "before the leader has written it");
    house.system(Action::Configure { flags: closed.clone() });
    assert_eq!(house.state.settings().access, closed);

    house.by("ada", Action::ChangeSettings { settings: Box::default(), expected_revision: None }).expect("an admin");
    assert!(!restored(&house.state).public_access(&closed).is_registration_closed, "a restart changes no flag");
    let flags = PublicAccess { allowed_origins: ["https://uni.example".to_owned()].into(), ..closed };
    house.system(Action::Configure { flags: flags.clone() });
    assert_eq!(house.state.settings().access, PublicAccess { is_registration_closed: false, ..flags });
}

#[test]
fn weekly_quotas_begin_on_the_first_weekday() {
    for (first_weekday, days_after_monday) in
        [(FirstWeekday::Saturday, 5), (FirstWeekday::Sunday, 6), (FirstWeekday::Monday, 7)]
    {
        let mut house = house(InstitutionSettings { first_weekday, ..Default::default() });
        let mut once_a_week = draft();
        once_a_week.policies[0].rules.max_per_week = 1;
        house.import(once_a_week);
        house.reserves("amy", "a1", 10, 11);
        let next = (1..10).find(|day| {
            let wish = BookingRequest::of_seat(seat_name("a1"), hours(day * 24 + 10, day * 24 + 11));
            house.by("amy", Action::Reserve { wish }).is_ok()
        });
        assert_eq!(next, Some(days_after_monday), "{first_weekday:?}");
    }
}
