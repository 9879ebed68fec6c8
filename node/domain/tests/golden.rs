//! Tests that released formats can be read for ever and are still written in the same way: every request and answer
//! that may be in a log, and a whole snapshot, in format versions 2 to 5. (Version 1 was never released.)
//!
//! `tests/golden/` has one line for each message, with its name and its bytes in hex. The files of released formats are
//! never written. A new format has its files in `tests/golden/next/`, which `UPDATE_GOLDEN=1` writes; see
//! `library/golden.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use carrel_domain::account::{PasswordHash, Role, RoleName};
use carrel_domain::api_token::{NewApiToken, TokenScope};
use carrel_domain::archiving::PseudonymSecret;
use carrel_domain::change_effect::{
    AffectedClaim, ChangeEffect, ChangeSummary, EffectDigest, LabelledSeat, SeatLossCause,
};
use carrel_domain::claim::StateName;
use carrel_domain::clock_repair::ClockRepair;
use carrel_domain::dispatch::DispatchChange;
use carrel_domain::forgetting::ForgettingStep;
use carrel_domain::format::{LEVEL, SnapshotReader, decode, encode_at, snapshot};
use carrel_domain::id::{
    AreaId, BranchId, ClaimId, Position, RequestId, SeatId, TokenDigest, UserId, WaitId, WebhookId,
};
use carrel_domain::invariants;
use carrel_domain::mail::{MailCode, MailMark, MailSent, MailWishes};
use carrel_domain::opening_hours::{BranchDays, Day};
use carrel_domain::person_update::{Edit, PeopleSummary, PersonUpdate};
use carrel_domain::presence::{PresenceSecret, Proof};
use carrel_domain::profile::{ExternalIdentity, PersonField, Source};
use carrel_domain::provisioning::GroupChange;
use carrel_domain::public_access::PublicAccess;
use carrel_domain::refusal::Refusal;
use carrel_domain::reply::{Answer, ClosureSummary, Reply, UserImportSummary};
use carrel_domain::request::{
    Action, ActionName, At, Audience, BookingOnBehalf, BookingRequest, Caller, ClosingKind, GroupSeat, ImportedUser,
    Request, RetryKey, SeatChange, SeatName, SeatNeed, SeatPlace,
};
use carrel_domain::second_factor::{FactorKey, SecondFactor};
use carrel_domain::session::SignOut;
use carrel_domain::state::State;
use carrel_domain::text::{MailAddress, MessageText, UserName, WebhookUrl};
use carrel_domain::time::{DAY_US, Date, Interval, MINUTE_US, SECOND_US, Timestamp};
use carrel_domain::upgrade::RulesVersion;
use carrel_domain::webhook::{WebhookMark, WebhookSecret};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::library;
use crate::library::hex::{hex, unhex};
use crate::library::{BERLIN, golden, people, slug, title};

#[test]
fn requests_are_read_and_written_as_ever() {
    for level in 0..=LEVEL {
        let of_level = requests().into_iter().filter(|(_, request)| request.action.level() == level);
        // The first release wrote format 2, and each level has the next format.
        let file = if level == 0 { "requests.txt".to_owned() } else { format!("requests-{}.txt", level + 2) };
        compare(level, &file, &of_level.collect::<Vec<_>>());
    }
}

#[test]
fn answers_are_read_and_written_as_ever() {
    compare(0, "answers.txt", &answers());
    let repair = ClockRepair { from: Timestamp(300), to: Timestamp(200), since: Timestamp(100), ..Default::default() };
    let repair = ClockRepair { restored_count: 4, lost_count: 1, strike_count: 5, person_count: 3, ..repair };
    let at = At { index: 70_000, time: Timestamp(1_773_043_200_000_000) };
    let repaired = Answer { result: Ok(Reply::ClockRepaired(repair)), at, replayed: false };
    let seat = |seat| LabelledSeat { name: library::seat_name(seat), label: title("7"), area: title("Hall") };
    let affected = AffectedClaim {
        claim: ClaimId(300),
        person: UserName::new("amy").expect("a name"),
        interval: library::hours(10, 12),
        seat: seat("a1"),
        new_seat: Some(seat("a2")),
        cause: SeatLossCause::OutsideHours,
    };
    let summary = ChangeSummary::Closure(ClosureSummary { seat_count: 2, moved_count: 1, displaced_count: 300 });
    let digest = EffectDigest(0x0123_4567_89ab_cdef);
    let effect = Box::new(ChangeEffect { digest, moved_count: 1, affected: vec![affected], more_count: 300 });
    let changed = Answer { result: Ok(Reply::SeatsChanged { summary, effect }), at, replayed: false };
    let mut answers = refused(vec![
        Refusal::UpgradeUnfinished,
        Refusal::ClockNotAhead,
        Refusal::EffectChanged,
        Refusal::ProviderNotFound,
        Refusal::BelongsToAnother { field: PersonField::Email },
        Refusal::ClaimMissing { field: PersonField::Login },
        Refusal::PersonEnded,
        Refusal::NoGroupMaySignIn,
        Refusal::SettingsChanged { revision: 300 },
        Refusal::SettingsNotKept,
        Refusal::TokenNotFound,
        Refusal::TooManyTokens { max: 500 },
        Refusal::TokenEndInvalid { max_days: 730 },
        Refusal::OnlyForGroups { area: AreaId(2) },
        Refusal::EndsBefore { end: Timestamp(1_773_129_600_000_000) },
        Refusal::ResetCodeInvalid,
        Refusal::WritesToStaffOnly,
    ]);
    answers.push(("clock-repaired".to_owned(), repaired));
    let summary = PeopleSummary { created_count: 1, changed_count: 300, refused: vec![(3, Refusal::LastAdmin)] };
    answers.push(("people".to_owned(), Answer { result: Ok(Reply::People(summary)), at, replayed: false }));
    let settings = Answer { result: Ok(Reply::Settings { revision: 300 }), at, replayed: false };
    answers.push(("settings".to_owned(), settings));
    answers.push(("seats-changed".to_owned(), changed));
    compare(LEVEL, "answers-5.txt", &answers);
}

#[test]
fn a_snapshot_is_read_and_written_as_ever() {
    let state = read_and_written_as_ever(&golden::released("snapshot.txt"));
    assert_eq!(state.let_go_up_to(UserId(2)), LET_GO);
}

/// Tests the same library after some of its claims were archived.
#[test]
fn a_snapshot_without_all_claims_is_read_and_written_as_ever() {
    let state = read_and_written_as_ever(&golden::released("snapshot-3.txt"));
    assert!(state.history().count() > 0 && state.is_let_go(ClaimId(1)));
    assert_eq!(state.history().pseudonym_secret(), Some(&PseudonymSecret([6; 32])));
}

/// Tests the same library after an import of accounts.
#[test]
fn a_snapshot_with_imported_accounts_is_read_and_written_as_ever() {
    let state = read_and_written_as_ever(&golden::released("snapshot-4.txt"));
    assert!(imported_users().iter().all(|user| state.find_user(&user.name).is_some()));
}

/// Tests the same library after an upgrade was finished.
#[test]
fn a_snapshot_with_newer_rules_is_read_and_written_as_ever() {
    let today = || {
        let mut state = read_and_written_as_ever(&golden::released("snapshot.txt"));
        let at = At { index: 900, time: state.at().time.plus_us(SECOND_US) };
        state.apply(at, &Request::system(Action::FinishUpgrade { rules: rules(1) }));
        hex(&snapshot(state).flatten().collect::<Vec<u8>>())
    };
    let written = golden::unreleased("snapshot-5.txt", today);
    assert!(written.starts_with("05"), "{written}");
    assert_eq!(read_and_written_as_ever(&written).rules(), rules(1));
}

fn rules(version: u32) -> RulesVersion {
    RulesVersion::try_from(version).expect("a version that this release knows")
}

/// Tests a snapshot from before there were audiences, calendars, an audit and buffers.
#[test]
fn a_snapshot_of_before_is_read() {
    let state = read_and_written_as_ever(&golden::released("snapshot-before-audiences.txt"));
    let amy = UserName::new("amy").expect("a name");
    assert!(state.find_user(&amy).is_some());
}

/// Reads a snapshot from hex, and compares it with a new snapshot of the same state.
fn read_and_written_as_ever(golden: &str) -> State {
    let mut reader = SnapshotReader::default();
    reader.read(&unhex(golden.trim())).expect("what was written once");
    let state = reader.finish().expect("what was written once");
    assert_eq!(invariants::check(&state), vec![]);
    let today: Vec<u8> = snapshot(state.clone()).flatten().collect();
    assert_eq!(hex(&today), golden.trim());
    state
}

/// A position before Ben's first item.
const LET_GO: Position = Position { index: 9, ordinal: 0 };

fn compare<T: Serialize + DeserializeOwned + PartialEq + std::fmt::Debug>(
    level: u32,
    file: &str,
    messages: &[(String, T)],
) {
    let encode = |message: &T| hex(&encode_at(level, message));
    let today = || messages.iter().map(|(name, message)| format!("{name} {}\n", encode(message))).collect();
    let golden = if level <= golden::RELEASED_LEVEL { golden::released(file) } else { golden::unreleased(file, today) };
    let golden: BTreeMap<&str, &str> = golden.lines().filter_map(|line| line.split_once(' ')).collect();
    for (name, message) in messages {
        let bytes = golden.get(name.as_str()).unwrap_or_else(|| panic!("{file} has no '{name}'"));
        assert_eq!(&decode::<T>(&unhex(bytes)).expect("what was written once"), message, "{name} is read otherwise");
        assert_eq!(&encode(message), bytes, "{name} is written otherwise");
    }
    assert_eq!(golden.len(), messages.len(), "{file} has something that nobody compares");
}

/// Returns one request of each kind.
fn requests() -> Vec<(String, Request)> {
    let token = TokenDigest([7; 16]);
    let retry = RetryKey { id: RequestId(0x0123_4567_89ab_cdef_0123_4567_89ab_cdef), digest: 0xfeed_f00d_dead_beef };
    let actions = actions();
    let written: BTreeSet<ActionName> = actions.iter().map(Action::name).collect();
    assert!(ActionName::ALL.iter().all(|name| written.contains(name)), "a kind of request is missing: {written:?}");
    let request = |action: Action| {
        let kind = match &action {
            Action::SetRole { role: Role::Librarian(_), .. } => "-librarian",
            Action::JoinWaitlist { minutes: Some(_), .. } => "-flexible",
            Action::JoinWaitlist { need: SeatNeed { place: SeatPlace::Seat { .. }, .. }, .. } => "-seat",
            Action::JoinWaitlist { need: SeatNeed { place: SeatPlace::Area { .. }, .. }, .. } => "-area",
            Action::JoinWaitlist { need: SeatNeed { place: SeatPlace::Branch { .. }, .. }, .. } => "-branch",
            Action::Reserve { wish: BookingRequest { behalf: Some(_), .. } } => "-for-somebody",
            Action::Announce { audience: Audience::Role(_), .. } => "-to-a-role",
            Action::ChangeSeats { change: SeatChange::Close { .. }, .. } => "-close",
            Action::ChangeSeats { change: SeatChange::Reopen { .. }, .. } => "-reopen",
            Action::SetCalendarFeed { token: None } | Action::SetMail { wanted: None, .. } => "-to-none",
            _ => "",
        };
        let (caller, retry) = match action.name() {
            ActionName::Tick
            | ActionName::FillCalendar
            | ActionName::CreateFirstAdmin
            | ActionName::SetPresenceKey
            | ActionName::Projected
            | ActionName::LetGo
            | ActionName::Sent
            | ActionName::SetPseudonymKey
            | ActionName::FinishUpgrade
            | ActionName::RepairClock
            | ActionName::FollowClock => (Caller::System, None),
            ActionName::Register => (Caller::Anonymous, Some(retry)),
            ActionName::StartSession
            | ActionName::ReportGuessing
            | ActionName::SignIn
            | ActionName::SignOut
            | ActionName::RecordUse => (Caller::Anonymous, None),
            _ => (Caller::Session(token), Some(retry)),
        };
        (kebab(action.name()) + kind, Request { caller, retry, action })
    };
    actions.into_iter().map(request).collect()
}

/// Converts "CheckIn" to "check-in".
fn kebab(name: ActionName) -> String {
    let mut kebab = String::new();
    for c in format!("{name:?}").chars() {
        if c.is_uppercase() && !kebab.is_empty() {
            kebab.push('-');
        }
        kebab.extend(c.to_lowercase());
    }
    kebab
}

fn imported_users() -> Vec<ImportedUser> {
    let user = |name: &str, role| {
        let password = PasswordHash(Arc::from("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA"));
        ImportedUser { name: UserName::new(name).expect("a name"), role, password }
    };
    vec![user("eve", Role::Patron), user("amy", Role::Admin), user("fay", Role::Librarian(vec![slug("main")]))]
}

fn actions() -> Vec<Action> {
    let amy = UserName::new("amy").expect("a name");
    let password = PasswordHash(Arc::from("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA"));
    let claim = ClaimId(300);
    let text = MessageText::new("see you at ten ☕").expect("a text");
    let (words, phc) = (text.clone(), password.clone());
    let address = MailAddress::new("amy@example.org").expect("an address");
    let wishes = MailWishes { notices: true, messages: false, announcements: true };
    let url = WebhookUrl::new("https://example.org/carrel").expect("an address");
    let sent = Position { index: 4_711, ordinal: 3 };
    let midnight = BERLIN.midnight(library::date(2026, 3, 9));
    let hours = |from: i64, to: i64| {
        let at = |hour: i64| midnight.plus_us(hour * 60 * MINUTE_US);
        Interval::new(at(from), at(to)).expect("in order")
    };
    let day = Day {
        date: Date(20_521),
        span: hours(0, 24),
        grid_origin: midnight,
        open: vec![hours(8, 12), hours(13, 20)],
        area_open: BTreeMap::from([(AreaId(2), vec![hours(0, 24)])]),
        meals: vec![hours(12, 13)],
    };
    let join = |place| Action::JoinWaitlist {
        need: SeatNeed { place, amenities: vec![title("power")], accessible: true },
        interval: hours(10, 12),
        minutes: None,
    };
    let main = || slug("main");
    let seat = || SeatName { branch: main(), seat: slug("a1") };
    let wish = || BookingRequest::of_seat(seat(), hours(10, 12));
    let behalf = BookingOnBehalf { person: amy.clone(), reason: title("no phone"), exempt: true };
    let reason = || title("broken lamp");
    let until = midnight.plus_us(7 * DAY_US);
    let proof = Some(Proof { seat: SeatId(3), shown_at: midnight, key_revision: 2 });
    vec![
        Action::Tick,
        Action::FillCalendar { branch: BranchId(1), hours_revision: 3, days: vec![day.clone()] },
        Action::CreateFirstAdmin { name: amy.clone(), password: password.clone() },
        Action::Register { name: amy.clone(), password: password.clone() },
        Action::StartSession { user: UserId(5), password, token: TokenDigest([9; 16]) },
        Action::EndSession,
        Action::DeleteUser { name: amy.clone() },
        Action::SetRole { name: amy.clone(), role: Role::Librarian(vec![main()]) },
        Action::SetRole { name: amy.clone(), role: Role::Kiosk },
        Action::ImportCatalog { draft: Box::new(library::draft()), expected_revision: Some(4) },
        Action::Reserve { wish: wish() },
        Action::Reserve { wish: BookingRequest { behalf: Some(behalf), ..wish() } },
        Action::CheckIn { claim, proof },
        Action::CheckOut { claim },
        Action::Cancel { claim, reason: Some(reason()) },
        join(SeatPlace::Seat { branch: main(), seat: slug("a1") }),
        join(SeatPlace::Area { branch: main(), area: slug("night") }),
        join(SeatPlace::Branch { branch: main() }),
        Action::LeaveWaitlist { wait: WaitId(12) },
        Action::AcceptOffer { claim },
        Action::DeclineOffer { claim },
        Action::SendMessage { recipients: vec![amy.clone()], text: text.clone() },
        Action::Broadcast { text },
        Action::DeleteMessage { message: Position { index: 4711, ordinal: 2 } },
        Action::AdvanceReadCursor { up_to: Position { index: 4711, ordinal: u32::MAX } },
        Action::JoinWaitlist {
            need: SeatNeed { place: SeatPlace::Branch { branch: main() }, amenities: Vec::new(), accessible: false },
            interval: hours(10, 18),
            minutes: Some(60),
        },
        Action::Hold { wish: wish() },
        Action::Confirm { claim },
        Action::WalkIn { seat: seat(), end: until, person: Some(amy.clone()), proof },
        Action::StepAway { claim },
        Action::Extend { claim, end: until },
        Action::Reschedule { claim, seat: seat(), interval: hours(10, 12) },
        Action::ReserveGroup { seats: vec![GroupSeat { seat: seat(), person: amy.clone() }], interval: hours(10, 12) },
        Action::ReserveMany { wishes: vec![wish()] },
        Action::ReportEmptySeat { seat: seat() },
        Action::CloseSeats {
            place: SeatPlace::Area { branch: main(), area: slug("night") },
            interval: hours(10, 12),
            closing: ClosingKind::Maintenance,
            reason: reason(),
        },
        Action::ReopenSeats { place: SeatPlace::Branch { branch: main() }, interval: hours(10, 12), reason: reason() },
        Action::Suspend { name: amy.clone(), until, reason: reason() },
        Action::Unsuspend { name: amy.clone(), reason: reason() },
        Action::WaiveStrike { name: amy.clone(), claim, reason: reason() },
        Action::SetAccessibility { name: amy.clone(), needs_accessible: true },
        Action::SetPresenceKey { secret: PresenceSecret([5; 32]) },
        Action::Projected { through: 4711 },
        Action::LetGo { recorded: 4711, before: midnight, claims: vec![claim, ClaimId(301), ClaimId(9_000)] },
        Action::SetPseudonymKey { secret: PseudonymSecret([6; 32]) },
        Action::Block { name: amy.clone() },
        Action::Unblock { name: amy },
        Action::ReportMessage { message: Position { index: 1_207, ordinal: 3 }, reason: reason() },
        Action::Announce { audience: Audience::Branch(main()), text: words.clone() },
        Action::Announce { audience: Audience::Role(RoleName::Auditor), text: words },
        Action::SetFollowed { branches: vec![main()] },
        Action::ChangePassword { old: phc.clone(), new: phc },
        Action::RevokeSession { session: TokenDigest([9; 16]) },
        Action::SetCalendarFeed { token: Some(TokenDigest([8; 16])) },
        Action::SetCalendarFeed { token: None },
        Action::SetMail { wanted: Some((address, wishes)), code: MailCode(0x0fed_cba9_8765_4321) },
        Action::SetMail { wanted: None, code: MailCode(1) },
        Action::ConfirmMail { code: MailCode(0x0fed_cba9_8765_4321) },
        Action::AddWebhook { webhook: WebhookId(7), url, secret: WebhookSecret([3; 32]) },
        Action::RotateWebhookSecret { webhook: WebhookId(7), secret: WebhookSecret([4; 32]) },
        Action::RemoveWebhook { webhook: WebhookId(7) },
        Action::Sent {
            mails: vec![
                MailMark { user: UserId(300), sent: MailSent::Code { asked: 4_711 } },
                MailMark { user: UserId(2), sent: MailSent::Through { position: sent, is_given_up: true } },
            ],
            webhooks: vec![WebhookMark { webhook: WebhookId(7), through: sent, given_up: 2 }],
        },
        Action::ImportUsers { users: imported_users() },
        Action::FinishUpgrade { rules: rules(1) },
        Action::ReportGuessing { user: UserId(5) },
        Action::RepairClock { to: midnight, since: Some(until) },
        Action::ChangeSeats {
            change: SeatChange::Import {
                draft: Box::new(library::draft()),
                group_rules: vec![(slug("day"), people::group_rules())],
                expected_revision: Some(4),
                calendar: vec![BranchDays {
                    branch: BranchId(1),
                    hours_revision: 5,
                    days: vec![day.clone()],
                    new_clock: None,
                }],
            },
            expected: Some(EffectDigest(0x0123_4567_89ab_cdef)),
        },
        Action::ChangeSeats {
            change: SeatChange::Close {
                place: SeatPlace::Seat { branch: main(), seat: slug("a1") },
                interval: hours(10, 12),
                closing: ClosingKind::Closure,
                reason: reason(),
            },
            expected: None,
        },
        Action::ChangeSeats {
            change: SeatChange::Reopen {
                place: SeatPlace::Branch { branch: main() },
                interval: hours(10, 12),
                reason: reason(),
            },
            expected: None,
        },
        Action::FollowClock { branch: BranchId(1), hours_revision: 3, clock: BERLIN.clock(), days: vec![day] },
        Action::SignIn {
            sign_in: Box::new(people::sign_in("maria@uni.example", vec![slug("law")], TokenDigest([9; 16]))),
        },
        Action::SignOut {
            sign_out: Box::new(SignOut {
                provider: slug("campus"),
                subject: Some(people::key("4711")),
                provider_session: Some(people::key("session-1")),
            }),
        },
        Action::RecordUse { sessions: vec![TokenDigest([9; 16])] },
        Action::ChangeSettings {
            settings: Box::new(people::settings(vec![people::campus()])),
            expected_revision: Some(4),
        },
        Action::UpdatePeople { source: Source::Staff, creates: true, people: vec![changed_person(until)] },
        Action::CreateApiToken {
            new: Box::new(NewApiToken {
                account: UserName::new("gate").expect("a name"),
                role: Some(Role::Kiosk),
                title: title("Gate"),
                scopes: vec![TokenScope::Book],
                expires_at: until,
                token: TokenDigest([8; 16]),
            }),
        },
        Action::RevokeApiToken { token: TokenDigest([8; 16]) },
        Action::StartSecuredSession {
            user: UserId(5),
            password: PasswordHash("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA".into()),
            step: 59_932_943,
            token: TokenDigest([9; 16]),
        },
        Action::ApproveDevice { token: TokenDigest([8; 16]) },
        Action::SetSecondFactor {
            password: PasswordHash("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA".into()),
            factor: SecondFactor { key: FactorKey([7; 20].as_slice().into()), used_step: 59_932_943 },
        },
        Action::RemoveSecondFactor { name: UserName::new("amy").expect("a name") },
        Action::OfferPasswordReset { name: UserName::new("amy").expect("a name"), code: MailCode(7) },
        Action::AskPasswordReset { name: UserName::new("amy").expect("a name"), code: MailCode(7) },
        Action::ResetPassword {
            name: UserName::new("amy").expect("a name"),
            code: MailCode(7),
            password: PasswordHash("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA".into()),
        },
        Action::Configure {
            flags: PublicAccess {
                allowed_origins: ["https://uni.example".to_owned()].into(),
                is_registration_closed: true,
                ..Default::default()
            },
        },
        Action::Forget {
            as_of: Timestamp(1_773_043_200_000_000),
            revision: 3,
            step: ForgettingStep::People { from: UserId(100) },
        },
        Action::MergeUsers {
            name: UserName::new("amy").expect("a name"),
            target: UserName::new("amy.bell").expect("a name"),
        },
        Action::ChangeGroup { group: slug("law"), change: GroupChange::Add(vec![UserId(5)]) },
        Action::ChangeDispatch { change: DispatchChange::SetLanguage(slug("de")) },
        Action::RehashPassword {
            user: UserId(5),
            old: PasswordHash("$2b$12$old".into()),
            new: PasswordHash("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA".into()),
        },
    ]
}

/// Returns an update that sets every field.
fn changed_person(until: Timestamp) -> PersonUpdate {
    let (issuer, subject) = (people::key("https://sso.uni.example"), people::key("4711"));
    PersonUpdate {
        external_id: Edit::Set(people::key("4711")),
        display_name: Edit::Set(title("Amy Bell")),
        emails: Some(vec![MailAddress::new("amy@example.org").expect("an address")]),
        card_number: Edit::Clear,
        language: Edit::Set(slug("de")),
        groups: Some(vec![(slug("law"), Some(until)), (slug("staff"), None)]),
        identities: Some(vec![ExternalIdentity { issuer, subject }]),
        role: Some(Role::Patron),
        ends_at: Edit::Set(until),
        password: None,
        new_name: Some(UserName::new("amy.bell@uni.example").expect("a name")),
        ..PersonUpdate::of(UserName::new("amy").expect("a name"))
    }
}

/// Returns the answers of a small library, and every refusal.
fn answers() -> Vec<(String, Answer)> {
    let at = At { index: 70_000, time: Timestamp(1_773_043_200_000_000) };
    let mut answers: BTreeMap<String, Answer> = BTreeMap::new();
    for answer in small_library() {
        if let Ok(reply) = &answer.result {
            let name = match reply {
                Reply::Done => "done",
                Reply::User(_) => "user",
                Reply::Session { .. } => "session",
                Reply::Catalog(_) => "catalog",
                Reply::Claim(_) => "claim",
                Reply::Wait(_) => "wait",
                Reply::Message(_) => "message",
                Reply::Unread { .. } => "unread",
                Reply::Claims(_) => "claims",
                Reply::Closure(_) => "closure",
                Reply::Users(_) => "users",
                Reply::ClockRepaired(_) => "clock-repaired",
                Reply::People(_) => "people",
                Reply::Settings { .. } => "settings",
                Reply::SeatsChanged { .. } => "seats-changed",
            };
            answers.entry(name.to_owned()).or_insert(answer);
        }
    }
    let summary = UserImportSummary { created_count: 998, existing: vec![0, 300] };
    answers.insert("users".to_owned(), Answer { result: Ok(Reply::Users(summary)), at, replayed: false });
    answers.extend(refused(refusals()));
    answers.into_iter().collect()
}

fn refused(refusals: Vec<Refusal>) -> Vec<(String, Answer)> {
    let at = At { index: 70_000, time: Timestamp(1_773_043_200_000_000) };
    let answer = |refusal: Refusal| {
        let debug = format!("{refusal:?}");
        let name = debug.split([' ', '{']).next().expect("a name");
        (format!("refused-{name}"), Answer { result: Err(refusal), at, replayed: true })
    };
    refusals.into_iter().map(answer).collect()
}

fn refusals() -> Vec<Refusal> {
    let at = Timestamp(1_773_043_200_000_000);
    use Refusal as R;
    vec![
        R::SessionExpired,
        R::NotPermitted,
        R::RequestIdReused,
        R::TooManyRequests,
        R::UserNameTaken,
        R::UserNotFound,
        R::PasswordChanged,
        R::LastAdmin,
        R::BranchNotFound,
        R::AreaNotFound,
        R::SeatNotFound,
        R::CatalogInvalid { fault_count: 812 },
        R::CatalogChanged { revision: 9 },
        R::CalendarOutdated,
        R::InThePast { earliest: at },
        R::TooFarAhead { window_days: 14 },
        R::Closed,
        R::CalendarPending,
        R::OffGrid { grid_minutes: 30 },
        R::TooShort { min_minutes: 30 },
        R::TooLong { max_minutes: 240 },
        R::Suspended { until: at },
        R::OwnOverlap { claim: ClaimId(300) },
        R::TooManyReservations { max: 3 },
        R::TooManyMinutes { max_per_day: 360, left: 60 },
        R::SeatTaken,
        R::ReservationNotFound,
        R::StateConflict { state: StateName::Completed },
        R::CheckInTooEarly { opens_at: at },
        R::GraceElapsed,
        R::OfferExpired,
        R::WaitNotFound,
        R::WaitIsOver,
        R::TooManyWaits { max: 10 },
        R::AlreadyWaiting,
        R::RecipientNotFound { position: 1 },
        R::MessageNotFound,
        R::TooSoon { notice_minutes: 60 },
        R::TooManyMinutesInWeek { max_per_week: 900, left: 30 },
        R::TooManyOnDay { max: 2 },
        R::TooManyInWeek { max: 7 },
        R::TooManyFuture { max: 4 },
        R::HoldExists { claim: ClaimId(300) },
        R::KeptAccessible { until: at },
        R::SeatNotOccupied,
        R::TooManyAtOnce { max: 8 },
        R::MemberUnavailable { position: 2 },
        R::GroupSeatTaken { position: 1 },
        R::HoldExpired,
        R::PresenceNotProven,
        R::TooLateToChange { minutes: 60 },
        R::TooManyReports { max: 3 },
        R::StrikeNotFound,
        R::SuspensionInvalid { max_days: 365 },
        R::TooFlexible { max_starts: 48 },
        R::TooManyBlocks { max: 200 },
        R::SessionNotFound,
        R::AddressNotProven,
        R::WebhookNotFound,
        R::TooManyWebhooks { max: 16 },
        R::ReasonMissing,
    ]
}

/// Returns answers from a library in which every kind of event happens.
fn small_library() -> Vec<Answer> {
    let mut state = State::default();
    let mut answers = Vec::new();
    let mut time = BERLIN.instant(library::date(2026, 3, 9), 9 * 60).expect("an ordinary morning");
    let mut index = 0;
    let mut apply = |request: Request| {
        index += 1;
        time = time.plus_us(SECOND_US);
        let applied = state.apply(At { index, time }, &request);
        answers.push(applied.reply);
        state.clone()
    };
    let name = |who: &str| UserName::new(who).expect("a name");
    let password = PasswordHash(Arc::from("hash"));
    let anonymous = |action| Request { caller: Caller::Anonymous, retry: None, action };
    apply(Request::system(Action::ImportCatalog { draft: Box::new(library::draft()), expected_revision: None }));
    let view = apply(Request::system(Action::CreateFirstAdmin { name: name("ada"), password: password.clone() }));
    for (branch, _) in view.catalog().branches() {
        // A week is enough for a golden file.
        let mut fill = library::fill(&view, branch).expect("nothing is filled yet");
        if let Action::FillCalendar { days, .. } = &mut fill.action {
            days.drain(..8);
            days.truncate(7);
        }
        apply(fill);
    }
    for (index, who) in ["amy", "ben", "cat"].into_iter().enumerate() {
        let retry = RetryKey { id: RequestId(index as u128), digest: 1 };
        let register = Action::Register { name: name(who), password: password.clone() };
        apply(Request { retry: Some(retry), ..anonymous(register) });
    }
    let token = |user: u8| TokenDigest([user; 16]);
    for user in 0..4u8 {
        let password = password.clone();
        apply(anonymous(Action::StartSession { user: UserId(u64::from(user)), password, token: token(user) }));
    }
    let at = |hour: i64| BERLIN.instant(library::date(2026, 3, 9), hour * 60).expect("an ordinary hour");
    let interval = |from, to| Interval::new(at(from), at(to)).expect("in order");
    let seat_name = |seat: &str| SeatName { branch: slug("main"), seat: slug(seat) };
    let reserve =
        |seat: &str, from, to| Action::Reserve { wish: BookingRequest::of_seat(seat_name(seat), interval(from, to)) };
    let wait = |place, from, to| Action::JoinWaitlist {
        need: SeatNeed { place, amenities: Vec::new(), accessible: false },
        interval: interval(from, to),
        minutes: None,
    };
    let (ada, amy, ben, cat) = (0, 1, 2, 3);
    let letter = MessageText::new("hello").expect("a text");
    let words = letter.clone();
    let script = [
        (amy, reserve("a1", 10, 12)),
        (ben, reserve("a1", 10, 12)),
        (ben, wait(SeatPlace::Seat { branch: slug("main"), seat: slug("a1") }, 10, 12)),
        (ben, wait(SeatPlace::Branch { branch: slug("annex") }, 14, 15)),
        (cat, reserve("a2", 10, 12)),
        (cat, reserve("n1", 9, 10)),
        (cat, Action::CheckIn { claim: ClaimId(4), proof: None }),
        (amy, Action::Cancel { claim: ClaimId(1), reason: None }),
        (amy, wait(SeatPlace::Area { branch: slug("main"), area: slug("night") }, 10, 11)),
        (ben, Action::AcceptOffer { claim: ClaimId(5) }),
        (ben, Action::SendMessage { recipients: vec![name("amy"), name("cat")], text: letter.clone() }),
        (ada, Action::Broadcast { text: letter }),
        (amy, Action::AdvanceReadCursor { up_to: Position { index: 21, ordinal: 9 } }),
        (ada, Action::SetRole { name: name("amy"), role: Role::Librarian(vec![slug("main"), slug("annex")]) }),
        (cat, Action::CheckOut { claim: ClaimId(4) }),
        (cat, Action::DeleteUser { name: name("cat") }),
        (amy, Action::LeaveWaitlist { wait: WaitId(1) }),
        (amy, Action::ReserveMany { wishes: vec![BookingRequest::of_seat(seat_name("n2"), interval(13, 14))] }),
        (
            ada,
            Action::CloseSeats {
                place: SeatPlace::Seat { branch: slug("main"), seat: slug("n1") },
                interval: interval(10, 12),
                closing: ClosingKind::Maintenance,
                reason: title("lamp"),
            },
        ),
        (ada, Action::SetPresenceKey { secret: PresenceSecret([5; 32]) }),
        (ada, Action::Announce { audience: Audience::Branch(slug("main")), text: words }),
        (ben, Action::SetCalendarFeed { token: Some(TokenDigest([8; 16])) }),
    ];
    for (index, (user, action)) in script.into_iter().enumerate() {
        let retry = (index % 4 != 3).then_some(RetryKey { id: RequestId(100 + index as u128), digest: index as u64 });
        apply(Request { caller: Caller::Session(token(user)), retry, action });
    }
    apply(Request { caller: Caller::Session(token(ben)), retry: None, action: Action::EndSession });
    answers
}
