//! Tests of forgetting, of deletions after a restore, and of merged accounts.

use carrel_domain::account::Role;
use carrel_domain::deletions::Deletions;
use carrel_domain::format::snapshot;
use carrel_domain::id::{ClaimId, Position, UserId};
use carrel_domain::invariants;
use carrel_domain::person_update::{Edit, PersonUpdate};
use carrel_domain::profile::Source;
use carrel_domain::refusal::Refusal;
use carrel_domain::request::{Action, Request};
use carrel_domain::retention::RetentionPeriods;
use carrel_domain::settings::InstitutionSettings;
use carrel_domain::text::{MailAddress, MessageText};
use carrel_domain::time::SECOND_US;
use carrel_domain::upgrade::RulesVersion;

use crate::library::house::{House, name};
use crate::library::{people, restored, slug, title};

fn house(retention: RetentionPeriods) -> House {
    let mut house = House::with(&["amy", "ben", "cat"]);
    house.system(Action::FinishUpgrade { rules: RulesVersion::NEWEST });
    set(&mut house, retention);
    house
}

fn set(house: &mut House, retention: RetentionPeriods) {
    let settings = Box::new(InstitutionSettings { retention, ..Default::default() });
    house.system(Action::ChangeSettings { settings, expected_revision: None });
}

fn pass_hours(house: &mut House, hours: u32) {
    house.time = house.time.plus_minutes(hours * 60);
    house.system(Action::Tick);
}

fn forget_after(house: &mut House, days: u32) {
    pass_hours(house, days * 24);
    house.state.forgetting_round().into_iter().for_each(|step| house.system(step));
    house.state = restored(&house.state);
}

fn holder(house: &House, claim: ClaimId) -> UserId {
    house.state.claim(claim).and_then(|claim| claim.holder).expect("a reservation of a person")
}

fn is_stored(house: &House, text: &str) -> bool {
    String::from_utf8_lossy(&snapshot(house.state.clone()).flatten().collect::<Vec<u8>>()).contains(text)
}

fn writes(house: &mut House, who: &str, to: &str, text: &str) {
    let (recipients, text) = (vec![name(to)], MessageText::new(text).expect("a text"));
    house.by(who, Action::SendMessage { recipients, text }).expect("a message");
}

fn no_show(house: &mut House, who: &str) -> ClaimId {
    let claim = house.reserves(who, "a1", 9, 10);
    // A longer step would be an outage, which costs nobody a strike.
    while house.state.claim(claim).is_some_and(|claim| claim.state.is_blocking()) {
        house.time = house.time.plus_us(SECOND_US);
        house.system(Action::Tick);
    }
    claim
}

fn change(update: PersonUpdate) -> Action {
    Action::UpdatePeople { source: Source::Staff, creates: false, people: vec![update] }
}

#[test]
fn a_reservation_loses_its_holder_unless_its_strike_counts() {
    let mut house = house(RetentionPeriods { reservation_days: Some(2), ..Default::default() });
    let (amy, struck) = (house.user("amy"), no_show(&mut house, "amy"));
    let claim = house.reserves("amy", "a2", 14, 15);
    house.by("ada", Action::Cancel { claim, reason: Some(title("planted note")) }).expect("staff may");
    let coming = house.reserves("amy", "a2", 250, 251);
    forget_after(&mut house, 1);
    assert!(holder(&house, claim) == amy && is_stored(&house, "planted note"));

    forget_after(&mut house, 2);
    assert_eq!([struck, claim, coming].map(|claim| holder(&house, claim)), [amy, UserId::FORGOTTEN, amy]);
    assert_eq!(house.state.claim(coming).expect("live").previous, Some(struck), "nothing points to it");
    assert!(!is_stored(&house, "planted note"));

    forget_after(&mut house, 100);
    forget_after(&mut house, 3);
    let counts: Vec<u64> = house.state.holdings(amy).iter().map(|holding| holding.count).collect();
    assert_eq!(counts, [0, 0, 0, 1], "only the audit of her registration stays");
    assert_eq!(house.state.every_claim().count(), 3, "reports keep their numbers");
}

#[test]
fn no_position_of_a_person_points_at_a_forgotten_reservation() {
    let mut house = house(RetentionPeriods { reservation_days: Some(2), ..Default::default() });
    let (amy, claim) = (house.user("amy"), house.reserves("amy", "a2", 14, 15));
    house.by("ada", Action::Cancel { claim, reason: Some(title("a burst pipe")) }).expect("staff may");
    let notice = house.state.inbox(amy, Position::default(), 1).items[0].position;
    house.by("amy", Action::AdvanceReadCursor { up_to: notice }).expect("her cursor");
    pass_hours(&mut house, 1);
    writes(&mut house, "ben", "amy", "unread");
    let before_message = Position::end_of(house.state.at().index - 1);
    forget_after(&mut house, 3);
    assert_eq!([house.state.read_up_to(amy), house.state.let_go_up_to(amy)], [before_message; 2]);
    assert_eq!(house.state.unread_count(amy), 1);
}

#[test]
fn messages_addresses_and_accounts_have_periods_of_their_own() {
    let (message_days, address_days) = (Some(1), Some(3));
    let mut house = house(RetentionPeriods { message_days, address_days, ..people::periods(5) });
    let claim = house.reserves("amy", "a1", 14, 15);
    writes(&mut house, "amy", "ben", "planted text");
    let emails = Some(vec![MailAddress::new("planted@uni.example").expect("an address")]);
    let (display_name, ends_at) = (Edit::Set(title("planted name")), Edit::Set(house.time));
    house
        .by("ada", change(PersonUpdate { emails, display_name, ends_at, ..PersonUpdate::of(name("amy")) }))
        .expect("an admin");
    for stored in [[false, true, true], [false, false, true], [false; 3]] {
        forget_after(&mut house, 2);
        assert_eq!(["planted text", "planted@", "planted name"].map(|text| is_stored(&house, text)), stored);
    }
    assert_eq!((holder(&house, claim), house.state.deletions().0.len()), (UserId::FORGOTTEN, 1));
}

#[test]
fn a_mistyped_period_and_a_wrong_clock_can_be_corrected_for_a_day() {
    let mut house = house(people::periods(30));
    let due_after = |house: &mut House, hours| {
        pass_hours(house, hours);
        house.state.is_forgetting_due()
    };
    assert_eq!([23, 2, 9_000, 23, 2].map(|hours| due_after(&mut house, hours)), [false, true, false, false, true]);
    let begun = house.state.forgetting_round().remove(0);
    forget_after(&mut house, 0);
    assert_eq!([23, 2].map(|hours| due_after(&mut house, hours)), [false, true]);
    set(&mut house, people::periods(3));
    assert!(!house.state.is_forgetting_due());
    assert_eq!(house.ask(Request::system(begun)), Err(Refusal::SettingsChanged { revision: 2 }));
}

#[test]
fn a_restore_brings_back_no_deleted_account() {
    let mut house = house(RetentionPeriods::default());
    house.reserves("amy", "a1", 14, 15);
    let mut backup = restored(&house.state);
    house.by("ada", Action::MergeUsers { name: name("amy"), target: name("ben") }).expect("an admin");
    house.by("ben", Action::DeleteUser { name: name("ben") }).expect("his own");
    // Another cluster has deleted somebody with the number that Cat has here.
    let list = format!("\u{FEFF}{}{} 1\r\n", house.state.deletions(), house.user("cat").0);
    backup.apply_deletions(&list.parse().expect("a list"));
    assert_eq!(["amy", "ben", "cat"].map(|who| backup.find_user(&name(who)).is_some()), [false, false, true]);
    assert_eq!(invariants::check(&backup), vec![]);
    assert!("1 2\namy\n".parse::<Deletions>().is_err());
}

#[test]
fn bookings_strikes_and_messages_stay_with_a_merged_person() {
    let mut house = house(RetentionPeriods::default());
    let (ben, cat, struck) = (house.user("ben"), house.user("cat"), no_show(&mut house, "amy"));
    let (claim, coming) = (house.reserves("ben", "a2", 14, 15), house.reserves("amy", "a1", 14, 15));
    writes(&mut house, "amy", "cat", "hello");
    writes(&mut house, "cat", "amy", "go away");
    house.by("cat", Action::Block { name: name("amy") }).expect("anybody may");
    let merge = || Action::MergeUsers { name: name("amy"), target: name("ben") };
    assert_eq!(house.by("ben", merge()), Err(Refusal::NotPermitted));
    assert_eq!(house.by("ada", merge()), Err(Refusal::OwnOverlap { claim }));
    house.by("ben", Action::Cancel { claim, reason: None }).expect("his own");
    house.by("ada", merge()).expect("nothing overlaps");

    assert_eq!((house.user("amy"), holder(&house, struck), holder(&house, coming)), (ben, ben, ben));
    let export = house.state.export(ben).expect("an account");
    assert_eq!((export.claims.len(), export.strikes.len(), export.messages.len()), (3, 1, 2));
    assert_eq!(house.state.messages(cat, None, Position::default(), 1).items[0].sender, Some(name("ben")));
    assert_eq!(house.state.blocks(cat), [name("ben")]);
}

#[test]
fn librarians_rename_patrons_and_change_nothing_else() {
    let mut house = house(RetentionPeriods::default());
    house
        .by("ada", Action::SetRole { name: name("cat"), role: Role::Librarian(vec![slug("main")]) })
        .expect("an admin");
    let rename = |who| PersonUpdate { new_name: Some(name("new")), ..PersonUpdate::of(name(who)) };
    assert_eq!(house.by("cat", change(rename("ada"))), Err(Refusal::NotPermitted));
    assert_eq!(
        house.by("cat", change(PersonUpdate { role: Some(Role::Admin), ..rename("amy") })),
        Err(Refusal::NotPermitted)
    );
    house.by("cat", change(rename("amy"))).expect("a patron");
    assert_eq!(house.user("new"), house.user("amy"));
}

#[test]
fn a_directory_that_lists_leavers_brings_nothing_back() {
    let mut house = house(RetentionPeriods { address_days: Some(1), ..people::periods(3) });
    let emails = Some(vec![MailAddress::new("planted@uni.example").expect("an address")]);
    let leaver = PersonUpdate { emails, ends_at: Edit::Set(house.time), ..PersonUpdate::of(name("leaver")) };
    for stored in [[true, true], [false, true], [false, false]] {
        let sync = Action::UpdatePeople { source: Source::Sync, creates: true, people: vec![leaver.clone()] };
        house.by("ada", sync).expect("an admin");
        assert_eq!(["planted@", "leaver"].map(|text| is_stored(&house, text)), stored);
        forget_after(&mut house, 2);
    }
}

#[test]
fn only_admins_merge_an_ended_account_and_its_key_goes() {
    let mut house = house(RetentionPeriods::default());
    house
        .by("ada", Action::SetRole { name: name("cat"), role: Role::Librarian(vec![slug("main")]) })
        .expect("an admin");
    let (external_id, ends_at) = (Edit::Set(people::key("planted key")), Edit::Set(house.time));
    house.by("ada", change(PersonUpdate { external_id, ends_at, ..PersonUpdate::of(name("amy")) })).expect("an admin");
    let merge = || Action::MergeUsers { name: name("amy"), target: name("ben") };
    assert_eq!(house.by("cat", merge()), Err(Refusal::NotPermitted));
    house.by("ada", merge()).expect("an admin");
    assert!(!is_stored(&house, "planted key"));
}
