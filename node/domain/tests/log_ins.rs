//! Tests of log-ins with a one-time code and on another device, of forgotten passwords, and of who writes to whom.

use carrel_domain::account::Role;
use carrel_domain::id::TokenDigest;
use carrel_domain::mail::{MailCode, MailContent};
use carrel_domain::person_update::{Edit, PersonUpdate};
use carrel_domain::profile::Source;
use carrel_domain::refusal::Refusal;
use carrel_domain::reply::Reply;
use carrel_domain::request::{Action, Caller, Request};
use carrel_domain::second_factor::{FactorKey, SecondFactor};
use carrel_domain::session::SignOut;
use carrel_domain::settings::{Circle, InstitutionSettings};
use carrel_domain::text::{MailAddress, MessageText};
use carrel_domain::upgrade::RulesVersion;

use crate::library::house::{House, name, password};
use crate::library::{people, slug};

const OTHER_DEVICE: TokenDigest = TokenDigest([200; 16]);

fn house() -> House {
    let mut house = House::with(&["amy"]);
    house.system(Action::FinishUpgrade { rules: RulesVersion::NEWEST });
    house
}

fn anonymous(action: Action) -> Request {
    Request { caller: Caller::Anonymous, retry: None, action }
}

fn factor(used_step: u64) -> SecondFactor {
    SecondFactor { key: FactorKey([7_u8; 20].as_slice().into()), used_step }
}

#[test]
fn a_code_opens_one_session() {
    let mut house = house();
    let (ada, hash) = (house.user("ada"), password("ada"));
    assert!(!house.state.has_secured_admin());
    house.by("ada", Action::SetSecondFactor { password: hash.clone(), factor: factor(100) }).expect("her own");
    assert!(house.state.has_secured_admin());

    let plain = Action::StartSession { user: ada, password: hash.clone(), token: OTHER_DEVICE };
    assert_eq!(house.ask(anonymous(plain)), Err(Refusal::PasswordChanged), "the node looks again and asks for a code");
    let mut log_in = |step, token| {
        let action = Action::StartSecuredSession { user: ada, password: password("ada"), step, token };
        house.ask(anonymous(action)).is_ok()
    };
    assert!(!log_in(100, OTHER_DEVICE), "this code turned the codes on");
    assert!(log_in(101, OTHER_DEVICE));
    assert!(log_in(101, OTHER_DEVICE), "the same request again");
    assert!(!log_in(101, TokenDigest([201; 16])), "another one with the same code");
    assert!(log_in(102, TokenDigest([201; 16])));
}

#[test]
fn admins_turn_codes_off_for_those_who_lost_their_app() {
    let mut house = house();
    house.by("amy", Action::SetSecondFactor { password: password("amy"), factor: factor(1) }).expect("her own");
    let off = |who| Action::RemoveSecondFactor { name: name(who) };
    assert_eq!(house.by("amy", off("ada")), Err(Refusal::NotPermitted));
    assert_eq!(house.by("ada", off("nobody")), Err(Refusal::UserNotFound));
    assert_eq!(house.by("ada", off("amy")), Ok(Reply::Done));
    assert_eq!(house.state.second_factor(house.user("amy")), None);
    assert_eq!(house.by("amy", off("amy")), Ok(Reply::Done), "nothing is left to do");
}

#[test]
fn another_device_gets_a_session_of_its_own() {
    let mut house = house();
    house.by("amy", Action::ApproveDevice { token: OTHER_DEVICE }).expect("her own");
    let amy = house.user("amy");
    assert_eq!(house.state.session_user(OTHER_DEVICE), Ok(amy));
    house.by("ada", Action::SetRole { name: name("amy"), role: Role::Kiosk }).expect("an admin may");
    let another = TokenDigest([201; 16]);
    assert_eq!(house.by("amy", Action::ApproveDevice { token: another }), Err(Refusal::NotPermitted));
}

#[test]
fn a_log_out_at_the_provider_ends_the_other_device_too() {
    let mut house = house();
    let settings = Box::new(people::settings(vec![people::campus()]));
    house.by("ada", Action::ChangeSettings { settings, expected_revision: None }).expect("an admin may");
    let browser = TokenDigest([202; 16]);
    let sign_in = people::sign_in("maria", Vec::new(), browser);
    let subject = Some(sign_in.subject.clone());
    house.ask(anonymous(Action::SignIn { sign_in: Box::new(sign_in) })).expect("somebody new");
    let approve = Request {
        caller: Caller::Session(browser),
        retry: None,
        action: Action::ApproveDevice { token: OTHER_DEVICE },
    };
    house.ask(approve).expect("her own");
    assert!(house.state.session_provider(OTHER_DEVICE).is_some());
    let sign_out = Box::new(SignOut { provider: slug("campus"), subject, provider_session: None });
    house.ask(anonymous(Action::SignOut { sign_out })).expect("the provider may");
    for token in [browser, OTHER_DEVICE] {
        assert_eq!(house.state.session_user(token), Err(Refusal::SessionExpired));
    }
}

#[test]
fn a_code_from_staff_sets_a_new_password_once() {
    let mut house = house();
    let code = MailCode(4711);
    let offer = |who| Action::OfferPasswordReset { name: name(who), code };
    assert_eq!(house.by("amy", offer("ada")), Err(Refusal::NotPermitted));
    assert_eq!(house.by("ada", offer("ada")), Err(Refusal::NotPermitted), "a stolen session is not enough");
    assert_eq!(house.by("ada", offer("amy")), Ok(Reply::Done));
    let set = |code| Action::ResetPassword { name: name("amy"), code, password: password("new") };
    assert_eq!(house.ask(anonymous(set(MailCode(1)))), Err(Refusal::ResetCodeInvalid));
    assert_eq!(house.ask(anonymous(set(code))), Ok(Reply::Done));
    let credentials = house.state.credentials(&name("amy")).expect("a password");
    assert_eq!(credentials.password, password("new"));
    assert_eq!(house.by("amy", Action::EndSession), Err(Refusal::SessionExpired), "other sessions have ended");
    assert_eq!(house.ask(anonymous(set(code))), Err(Refusal::ResetCodeInvalid), "the code is used up");
}

#[test]
fn a_code_by_mail_goes_to_a_known_address() {
    let mut house = house();
    let amy = house.user("amy");
    let ask = |code| anonymous(Action::AskPasswordReset { name: name("amy"), code: MailCode(code) });
    assert_eq!(house.ask(ask(1)), Ok(Reply::Done), "the answer does not tell that there is no address");
    assert_eq!(house.state.mail_codes_due().count(), 0);
    let address = MailAddress::new("amy@example.org").expect("an address");
    let update = PersonUpdate { emails: Some(vec![address.clone()]), ..PersonUpdate::of(name("amy")) };
    let update = Action::UpdatePeople { source: Source::Sync, creates: false, people: vec![update] };
    house.by("ada", update).expect("an admin may");
    house.ask(ask(2)).expect("the same answer");
    house.ask(ask(3)).expect("the same answer");
    let due = house.state.mail_due(amy, None).expect("a mail");
    assert_eq!((&due.address, &due.what), (&address, &MailContent::PasswordReset(MailCode(2))), "one mail is enough");
    let mark = due.mark(amy, false);
    assert_eq!(house.state.mail_due(amy, Some(mark.sent)), None);
    house.system(Action::Sent { mails: vec![mark], webhooks: Vec::new() });
    assert_eq!(house.state.mail_due(amy, None), None);
    let set = Action::ResetPassword { name: name("amy"), code: MailCode(2), password: password("new") };
    assert_eq!(house.ask(anonymous(set)), Ok(Reply::Done));
}

#[test]
fn patrons_write_to_staff_only_if_the_library_wants_it() {
    let mut house = House::with(&["amy", "ben"]);
    house.system(Action::FinishUpgrade { rules: RulesVersion::NEWEST });
    let text = || MessageText::new("hello").expect("a text");
    let write = |to| Action::SendMessage { recipients: vec![name(to)], text: text() };
    house.by("amy", write("ben")).expect("everybody may write to everybody at first");
    let settings = InstitutionSettings { patrons_write_to: Circle::Staff, ..InstitutionSettings::default() };
    let change = Action::ChangeSettings { settings: Box::new(settings), expected_revision: None };
    house.by("ada", change).expect("an admin may");
    assert_eq!(house.by("amy", write("ben")), Err(Refusal::WritesToStaffOnly));
    house.by("amy", write("ada")).expect("ada is staff");
    house.by("ada", write("ben")).expect("staff write to everybody");
}

#[test]
fn a_person_whom_scim_has_created_signs_in_to_that_account() {
    let mut house = house();
    let settings = Box::new(people::settings(vec![people::campus()]));
    house.system(Action::ChangeSettings { settings, expected_revision: None });
    let eve = PersonUpdate { external_id: Edit::Set(people::key("4711")), ..PersonUpdate::of(name("eve")) };
    house.by("ada", Action::UpdatePeople { source: Source::Scim, creates: true, people: vec![eve] }).expect("an admin");
    let mut sign_in = Box::new(people::sign_in("eve", Vec::new(), OTHER_DEVICE));
    sign_in.person.external_id = Some(people::key("4711"));
    house.ask(anonymous(Action::SignIn { sign_in })).expect("her key");
    assert_eq!(house.state.session_user(OTHER_DEVICE), Ok(house.user("eve")));
}
