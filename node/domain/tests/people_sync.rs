//! Tests of the regular import of the institution's directory.

use carrel_domain::people_sync::SyncStep;
use carrel_domain::person_update::{Edit, PersonUpdate};
use carrel_domain::profile::Source;
use carrel_domain::refusal::Refusal;
use carrel_domain::request::{Action, Caller};
use carrel_domain::text::UserName;
use carrel_domain::upgrade::RulesVersion;

use crate::library::house::{House, name, token};
use crate::library::people::key;

fn entry(login: &str, id: &str) -> PersonUpdate {
    PersonUpdate { external_id: Edit::Set(key(id)), ..PersonUpdate::of(UserName::new(login).expect("a name")) }
}

/// Plans a sync, makes its changes, and returns each step with the person's name.
fn sync(house: &mut House, directory: Vec<PersonUpdate>) -> Vec<String> {
    let plan = house.state.plan_sync(Caller::Session(token(house.user("ada"))), directory).expect("ada is an admin");
    let steps = plan.people.iter().map(|person| match person.step {
        SyncStep::Ended => format!("-{} ({})", person.name, person.lost_count),
        SyncStep::Changed => format!("~{}", person.name),
        SyncStep::Created => format!("+{}", person.name),
    });
    let steps = steps.chain(plan.refused.iter().map(|(name, refusal)| format!("{name}: {refusal:?}"))).collect();
    if !plan.updates.is_empty() {
        let action = Action::UpdatePeople { source: Source::Sync, creates: true, people: plan.updates };
        house.by("ada", action).expect("ada is an admin");
    }
    steps
}

#[test]
fn people_come_change_leave_and_return() {
    let mut house = House::with(&["amy"]);
    house.system(Action::FinishUpgrade { rules: RulesVersion::NEWEST });
    let both = || vec![entry("ben@uni.example", "1"), entry("cat@uni.example", "2")];
    assert_eq!(sync(&mut house, both()), ["+ben@uni.example", "+cat@uni.example"]);
    assert_eq!(sync(&mut house, both()), Vec::<String>::new(), "a second run changes nothing");
    let renamed = vec![entry("ben.bell@uni.example", "1"), entry("cat@uni.example", "2")];
    assert_eq!(sync(&mut house, renamed.clone()), ["~ben.bell@uni.example"]);
    // Amy has an account that no sync has made, so it stays.
    assert_eq!(sync(&mut house, renamed[..1].to_vec()), ["-cat@uni.example (0)"]);
    assert_eq!(sync(&mut house, renamed[..1].to_vec()), Vec::<String>::new());
    assert_eq!(sync(&mut house, renamed), ["~cat@uni.example"], "she is back");
}

#[test]
fn staff_end_an_account_for_good() {
    let mut house = House::with(&["amy"]);
    house.system(Action::FinishUpgrade { rules: RulesVersion::NEWEST });
    sync(&mut house, vec![entry("amy", "1")]);
    let ends_at = Edit::Set(house.state.at().time);
    let update = PersonUpdate { ends_at, ..PersonUpdate::of(name("amy")) };
    house.by("ada", Action::UpdatePeople { source: Source::Staff, creates: false, people: vec![update] }).expect("may");
    assert_eq!(sync(&mut house, vec![entry("amy", "1")]), Vec::<String>::new());
}

#[test]
fn a_person_who_cannot_be_changed_does_not_leave() {
    let mut house = House::with(&["amy"]);
    house.system(Action::FinishUpgrade { rules: RulesVersion::NEWEST });
    let with_card = |login, id, card| PersonUpdate { card_number: Edit::Set(key(card)), ..entry(login, id) };
    sync(&mut house, vec![with_card("ben", "1", "0815"), entry("cat", "2")]);
    let steps = sync(&mut house, vec![with_card("ben", "1", "0815"), with_card("cat", "2", "0815")]);
    assert_eq!(steps, ["cat: BelongsToAnother { field: CardNumber }"]);
    let refused = house.state.plan_sync(Caller::Session(token(house.user("amy"))), vec![entry("eve", "3")]);
    assert_eq!(refused, Err(Refusal::NotPermitted));
}

#[test]
fn a_newcomer_with_an_old_login_does_not_get_the_old_account() {
    let mut house = House::with(&[]);
    house.system(Action::FinishUpgrade { rules: RulesVersion::NEWEST });
    sync(&mut house, vec![entry("ben", "1"), entry("cat", "2")]);
    let steps = sync(&mut house, vec![entry("ben", "3"), entry("cat.bell", "2"), entry("cat", "4")]);
    assert_eq!(steps, ["-ben (0)", "~cat.bell", "ben: UserNameTaken", "cat: UserNameTaken"]);
}
