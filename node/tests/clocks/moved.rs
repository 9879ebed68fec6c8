//! The rules of a time zone change, as those of Kazakhstan did in 2024. What was booked keeps its time on the wall.

use std::sync::Arc;

use carrel_domain::account::PasswordHash;
use carrel_domain::claim::{Claim, ClaimState};
use carrel_domain::id::{BranchId, ClaimId, Position, TokenDigest, UserId};
use carrel_domain::invariants;
use carrel_domain::query::ItemSubject;
use carrel_domain::request::{Action, Caller, Request, SeatChange, SeatNeed, SeatPlace};
use carrel_domain::text::UserName;
use carrel_domain::time::{DAY_US, Interval, Timestamp};
use carrel_projection::opening_hours::{ExpandError, after_import, fill};

use crate::library::{ALWAYS, AMY, BEN, BY_DAY, Library, after, generous, seat_name, title};

/// Ten in the morning, at an offset of six hours.
const TEN: Timestamp = Timestamp(20_500 * DAY_US + 4 * 3_600_000_000);
const HOUR: i64 = 60;

/// Opens a library at ten o'clock whose first branch is six hours ahead of UTC, and whose second one follows it.
fn library() -> Library {
    Library::open(&["Etc/GMT-6", "Etc/UTC"], "Main", generous(), TEN)
}

fn hours(from: i64, to: i64) -> Interval {
    Interval::new(after(TEN, from * HOUR), after(TEN, to * HOUR)).expect("in order")
}

fn now(library: &Library, id: ClaimId) -> Claim {
    library.state.every_claim().find(|claim| claim.id == id).expect("it was booked")
}

fn first_admin(library: &mut Library) -> UserId {
    let (name, password) = (UserName::new("ada").expect("a name"), PasswordHash(Arc::from("hash")));
    library.ask(Request::system(Action::CreateFirstAdmin { name, password })).expect("the first admin");
    UserId(2)
}

fn assert_consistent(library: &Library) {
    assert_eq!(invariants::check(&library.state), []);
}

#[test]
fn reservations_closures_and_waits_keep_their_time() {
    let mut library = library();
    let ada = first_admin(&mut library);
    let mut reserve = |person, branch, seat, from, to: i64| {
        library.reserve(person, branch, seat, after(TEN, from * HOUR), (to - from) * HOUR).expect("free").id
    };
    // These are next to each other, so each moves to where another was.
    let [one, two, three] = [(24, 26), (26, 28), (28, 30)].map(|(from, to)| reserve(AMY, 0, ALWAYS, from, to));
    let day = reserve(BEN, 0, BY_DAY, 24 - 2, 24);
    let elsewhere = reserve(BEN, 1, ALWAYS, 40, 41);
    let place = SeatPlace::Seat { branch: seat_name(0, ALWAYS).branch, seat: seat_name(0, ALWAYS).seat };
    let need = SeatNeed { place, amenities: Vec::new(), accessible: false };
    let wait = Action::JoinWaitlist { need, interval: hours(26, 28), minutes: None };
    library.does(BEN, wait).expect("taken");

    library.change_rules(0, "Etc/GMT-5");
    for (id, interval) in [(one, hours(25, 27)), (two, hours(27, 29)), (three, hours(29, 31)), (day, hours(23, 25))] {
        let claim = now(&library, id);
        assert_eq!((claim.interval, claim.state.is_blocking()), (interval, true), "{id:?}");
    }
    assert_eq!(now(&library, elsewhere).interval, hours(40, 41));
    let waits: Vec<Interval> = library.state.every_wait().map(|wait| wait.interval).collect();
    assert_eq!(waits, [hours(27, 29)]);
    let told = library.state.inbox(ada, Position::default(), 10).items;
    let moved = ItemSubject::ClockChanged { branch: seat_name(0, ALWAYS).branch, claims: vec![one, two, three, day] };
    assert_eq!(told.into_iter().map(|item| item.subject).collect::<Vec<_>>(), [moved]);
    assert_consistent(&library);

    // Back again, and everything is where it was.
    library.change_rules(0, "Etc/GMT-6");
    assert_eq!(now(&library, one).interval, hours(24, 26));
    assert_eq!(now(&library, three).interval, hours(28, 30));
    assert_consistent(&library);
}

#[test]
fn a_stay_that_has_begun_ends_at_its_time() {
    for (zone, end) in [("Etc/GMT-5", 3), ("Etc/GMT-7", 1)] {
        let mut library = library();
        let stay = library.reserve(AMY, 0, ALWAYS, TEN, 2 * HOUR).expect("free").id;
        library.does(AMY, Action::CheckIn { claim: stay, proof: None }).expect("it has begun");
        let next = library.reserve(BEN, 0, ALWAYS, after(TEN, 2 * HOUR), HOUR).expect("free").id;
        library.change_rules(0, zone);
        let claim = now(&library, stay);
        assert_eq!((claim.interval, claim.state), (hours(0, end), ClaimState::CheckedIn), "{zone}");
        assert_eq!(now(&library, next).interval, hours(end, end + 1), "{zone}");
        assert_consistent(&library);
    }
}

/// The person has booked one seat after the other in two branches, and the clock of only one of them changes.
#[test]
fn nobody_is_in_two_places_afterwards() {
    let mut library = library();
    let moved = library.reserve(AMY, 0, ALWAYS, after(TEN, 24 * HOUR), HOUR).expect("free").id;
    let other = library.reserve(AMY, 1, ALWAYS, after(TEN, 25 * HOUR), HOUR).expect("free").id;
    library.change_rules(0, "Etc/GMT-5");
    assert_eq!(now(&library, moved).state, ClaimState::Displaced);
    assert!(now(&library, other).state.is_blocking());
    assert_consistent(&library);
}

/// Nodes get new time zone data one after the other, and each of them may lead meanwhile.
#[test]
fn a_leader_with_earlier_data_leaves_the_clock_alone() {
    let mut library = library();
    let booked = library.reserve(AMY, 0, ALWAYS, after(TEN, 24 * HOUR), 2 * HOUR).expect("free").id;
    library.change_rules_in(0, "Etc/GMT-5", "9999a");
    assert!(matches!(fill(&library.state, BranchId(0)), Err(ExpandError::EarlierData(_))));
    assert_eq!(now(&library, booked).interval, hours(25, 27));

    // With later data, the rules of this computer count again.
    library.change_rules_in(0, "Etc/GMT-4", "1970a");
    let action = fill(&library.state, BranchId(0)).expect("a zone that is known").expect("another clock");
    library.ask(Request::system(action)).expect("the leader may");
    assert_eq!(now(&library, booked).interval, hours(24, 26));

    // Later data of one time zone says nothing about the next one that an admin sets.
    library.change_rules_in(0, "Etc/GMT-5", "9999a");
    let mut draft = library.state.catalog().draft();
    draft.branches[0].time_zone = title("Etc/GMT-3");
    let import = Action::ImportCatalog { draft: Box::new(draft), expected_revision: None };
    library.ask(Request::system(import)).expect("no faults");
    assert!(fill(&library.state, BranchId(0)).expect("not held back").is_some());
}

#[test]
fn a_corrected_time_zone_costs_nobody_the_first_hour() {
    let mut library = library();
    let at_eight = library.reserve(AMY, 0, BY_DAY, after(TEN, 22 * HOUR), HOUR).expect("the doors open").id;
    let (password, token) = (PasswordHash(Arc::from("hash")), TokenDigest([9; 16]));
    let user = first_admin(&mut library);
    let action = Action::StartSession { user, password, token };
    library.ask(Request { caller: Caller::Anonymous, retry: None, action }).expect("the right password");

    let mut draft = Box::new(library.state.catalog().draft());
    draft.branches[0].time_zone = title("Etc/GMT-5");
    let calendar = after_import(&library.state, &draft);
    let change = SeatChange::Import { draft, group_rules: Vec::new(), expected_revision: None, calendar };
    let action = Action::ChangeSeats { change, expected: None };
    let seat = now(&library, at_eight).seat;
    library.ask(Request { caller: Caller::Session(token), retry: None, action }).expect("no faults");
    let claim = now(&library, at_eight);
    assert_eq!((claim.interval, claim.seat, claim.state.is_blocking()), (hours(23, 24), seat, true));
    assert_consistent(&library);
}

#[test]
fn a_node_with_earlier_data_brings_no_days_with_an_import() {
    let mut library = library();
    library.reserve(AMY, 0, BY_DAY, after(TEN, 22 * HOUR), HOUR).expect("the doors open");
    library.change_rules_in(0, "Etc/GMT-5", "9999a");
    let mut draft = library.state.catalog().draft();
    draft.branches[0].hours.week[0].clear();
    assert_eq!(after_import(&library.state, &draft), []);
}
