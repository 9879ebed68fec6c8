//! Turns a step into a request: it chooses the claim and the slot that the step means now.

use std::sync::Arc;

use carrel_domain::account::{Role, RoleName};
use carrel_domain::api_token::{NewApiToken, TokenScope};
use carrel_domain::archiving::PseudonymSecret;
use carrel_domain::catalog::Draft;
use carrel_domain::claim::Claim;
use carrel_domain::dispatch::{DispatchChange, PushDevice};
use carrel_domain::id::{ClaimId, Position, SeatId, TokenDigest, WaitId, WebhookId};
use carrel_domain::mail::{MailCode, MailWishes};
use carrel_domain::person_update::{Edit, PersonUpdate};
use carrel_domain::presence::{self, PresenceSecret, Proof};
use carrel_domain::profile::Source;
use carrel_domain::provisioning::{GroupChange, ProvisionedGroup};
use carrel_domain::public_access::PublicAccess;
use carrel_domain::request::{
    Action, Audience, BookingOnBehalf, BookingRequest, Caller, ClosingKind, GroupSeat, ImportedUser, Request,
    SeatChange, SeatNeed,
};
use carrel_domain::second_factor::{FactorKey, SecondFactor};
use carrel_domain::session::SignOut;
use carrel_domain::settings::{Circle, InstitutionSettings, SignInProvider};
use carrel_domain::text::{MailAddress, Slug, UserName, WebhookUrl};
use carrel_domain::time::{DAY_US, Interval, MINUTE_US, SECOND_US, Timestamp};
use carrel_domain::upgrade::RulesVersion;
use carrel_domain::webhook::{WebhookMark, WebhookSecret};

use crate::library::{self, people, slug, title};

use crate::world::steps::{Act, GUESTS, NAMES, Slot, Step};
use crate::world::{World, anonymous, name, password, place, seat_name, text, wish};

impl World {
    pub fn request(&mut self, step: &Step) -> Option<Request> {
        let user = self.state.find_user(&name(step.by.0));
        let claim = |back: u64| {
            // Most requests are about live claims.
            let wanted = |claim: &Claim| back > 1 || claim.state.is_blocking();
            let own = user.map(|user| self.state.reservations(user, wanted, None, 5).items).unwrap_or_default();
            own.get(back as usize).map_or(ClaimId(back), |view| view.claim.id)
        };
        let wait = |back: u64| {
            let own = user.map(|user| self.state.waits(user, None, 100).items).unwrap_or_default();
            own.iter().rev().nth(back as usize).map_or(WaitId(back), |view| view.wait.id)
        };
        let action = match &step.act {
            Act::Tick => return Some(Request::system(Action::Tick)),
            Act::Projected(back) => {
                let through = self.state.at().index.saturating_sub(*back);
                return Some(Request::system(Action::Projected { through }));
            }
            Act::LetGo(minutes, back) => {
                let recorded = self.state.at().index.saturating_sub(*back);
                // The request names all claims. Those that may not be archived stay.
                let claims = (0..=self.state.next_claim().0).map(ClaimId).collect();
                let before = self.now().plus_us(-minutes * MINUTE_US);
                return Some(Request::system(Action::LetGo { recorded, before, claims }));
            }
            Act::DrawPseudonyms(byte) => {
                let secret = PseudonymSecret([*byte; 32]);
                return Some(Request::system(Action::SetPseudonymKey { secret }));
            }
            Act::ReportGuessing(who) => {
                let user = self.state.find_user(&name(*who))?;
                return Some(anonymous(Action::ReportGuessing { user }));
            }
            Act::RepairClock(minutes) => {
                let to = self.now().plus_us(-minutes * MINUTE_US);
                return Some(Request::system(Action::RepairClock { to, since: None }));
            }
            Act::ChangeTimeZone(halves) => {
                self.ahead = halves * 30;
                self.fill_calendar();
                return None;
            }
            Act::FinishUpgrade => return Some(Request::system(Action::FinishUpgrade { rules: RulesVersion::NEWEST })),
            Act::Register(who) => {
                let action = Action::Register { name: name(*who), password: password() };
                return Some(Request { retry: self.retry(&step.retry, &action), ..anonymous(action) });
            }
            Act::Again(back) => {
                let place = self.requests.len().checked_sub(back + 1)?;
                return Some(self.requests[place].clone());
            }
            Act::LogIn => return Some(self.log_in(step.by.0, step.by.1)),
            Act::LogOut => Action::EndSession,
            Act::DeleteUser(who) => Action::DeleteUser { name: name(*who) },
            Act::SetRole(who, role) => Action::SetRole { name: name(*who), role: self::role(*role) },
            Act::ImportUsers(people, role) => {
                let user =
                    |&who: &usize| ImportedUser { name: name(who), role: self::role(*role), password: password() };
                Action::ImportUsers { users: people.iter().map(user).collect() }
            }
            Act::Import(change) => {
                let draft = Box::new(changed_draft(*change));
                let calendar = library::days_after_import(&self.state, &draft);
                self.changing(SeatChange::Import { draft, group_rules: Vec::new(), expected_revision: None, calendar })
            }
            Act::Reserve(seat, slot, behalf) => {
                let behalf =
                    behalf.map(|(who, exempt)| BookingOnBehalf { person: name(who), reason: title("asked"), exempt });
                Action::Reserve {
                    wish: BookingRequest { behalf, ..BookingRequest::of_seat(seat_name(*seat), self.interval(slot)?) },
                }
            }
            Act::Hold(place, slot) => Action::Hold { wish: wish(*place, self.interval(slot)?) },
            Act::Confirm(back) => Action::Confirm { claim: claim(*back) },
            Act::WalkIn(seat, halves, person, code) => Action::WalkIn {
                seat: seat_name(*seat),
                end: self.ending(self.now(), *halves),
                person: person.map(name),
                proof: self.proof(SeatId(*seat as u32), *code),
            },
            Act::StepAway(back) => Action::StepAway { claim: claim(*back) },
            Act::Extend(back, halves) => {
                let claim = claim(*back);
                let end = user.and_then(|user| self.state.reservation(user, claim).ok());
                let end = end.map_or(self.now(), |view| view.claim.interval.end());
                Action::Extend { claim, end: end.plus_us(halves * 30 * MINUTE_US) }
            }
            Act::Reschedule(back, seat, slot) => {
                let interval = self.interval(slot)?;
                Action::Reschedule { claim: claim(*back), seat: seat_name(*seat), interval }
            }
            Act::Group(seats, slot) => {
                let member = |&(seat, who): &(usize, usize)| GroupSeat { seat: seat_name(seat), person: name(who) };
                Action::ReserveGroup { seats: seats.iter().map(member).collect(), interval: self.interval(slot)? }
            }
            Act::Many(wishes) => {
                let wishes = wishes.iter().map(|(place, slot)| Some(wish(*place, self.interval(slot)?)));
                Action::ReserveMany { wishes: wishes.collect::<Option<_>>()? }
            }
            Act::Report(seat) => Action::ReportEmptySeat { seat: seat_name(*seat) },
            Act::Close(at, slot) => {
                let closing = if at % 2 == 0 { ClosingKind::Maintenance } else { ClosingKind::Closure };
                let interval = self.interval(slot)?;
                self.changing(SeatChange::Close { place: place(*at), interval, closing, reason: title("paint") })
            }
            Act::Reopen(at, slot) => {
                let interval = self.interval(slot)?;
                self.changing(SeatChange::Reopen { place: place(*at), interval, reason: title("dry") })
            }
            Act::Suspend(who, days) => {
                let until = self.now().plus_us(days * DAY_US / 4);
                Action::Suspend { name: name(*who), until, reason: title("loud") }
            }
            Act::Unsuspend(who) => Action::Unsuspend { name: name(*who), reason: title("sorry") },
            Act::Waive(who, back) => {
                let struck = self.state.find_user(&name(*who)).and_then(|user| self.state.export(user).ok());
                let strikes = struck.map(|export| export.strikes).unwrap_or_default();
                let claim = strikes.iter().rev().nth(*back as usize).map_or(ClaimId(*back), |strike| strike.claim);
                Action::WaiveStrike { name: name(*who), claim, reason: title("ill") }
            }
            Act::Accessibility(who, needs_accessible) => {
                Action::SetAccessibility { name: name(*who), needs_accessible: *needs_accessible }
            }
            Act::DrawKey(byte) => Action::SetPresenceKey { secret: PresenceSecret([*byte; 32]) },
            Act::CheckIn(back, code) => {
                let claim = claim(*back);
                let seat = user.and_then(|user| self.state.reservation(user, claim).ok());
                let proof = seat.and_then(|view| self.proof(view.claim.seat, *code));
                Action::CheckIn { claim, proof }
            }
            Act::CheckOut(back) => Action::CheckOut { claim: claim(*back) },
            Act::Cancel(back) => Action::Cancel { claim: claim(*back), reason: None },
            Act::Join(at, picky, slot, halves) => {
                let amenities = if *picky { vec![title("power"), title("power")] } else { Vec::new() };
                let need = SeatNeed { place: place(*at), amenities, accessible: false };
                Action::JoinWaitlist { need, interval: self.interval(slot)?, minutes: halves.map(|halves| halves * 30) }
            }
            Act::Leave(back) => Action::LeaveWaitlist { wait: wait(*back) },
            Act::Accept(back) => Action::AcceptOffer { claim: claim(*back) },
            Act::Decline(back) => Action::DeclineOffer { claim: claim(*back) },
            Act::Send(to) => {
                Action::SendMessage { recipients: to.iter().map(|&who| name(who)).collect(), text: text() }
            }
            Act::Broadcast => Action::Broadcast { text: text() },
            Act::DeleteMessage(back) => {
                let place = self.sent.len().checked_sub(back + 1);
                Action::DeleteMessage { message: place.map(|place| self.sent[place]).unwrap_or_default() }
            }
            Act::Read(back) => {
                let index = (self.log.len() as u64).wrapping_sub(*back);
                Action::AdvanceReadCursor { up_to: Position { index, ordinal: u32::MAX } }
            }
            Act::Block(who) => Action::Block { name: name(*who) },
            Act::Unblock(who) => Action::Unblock { name: name(*who) },
            Act::ReportMessage(back) => {
                let place = self.sent.len().checked_sub(back + 1);
                let message = place.map(|place| self.sent[place]).unwrap_or_default();
                Action::ReportMessage { message, reason: title("rude") }
            }
            Act::Announce(to) => {
                let audience = match to {
                    0 => Audience::Role(RoleName::Patron),
                    1 => Audience::Role(RoleName::Librarian),
                    2 => Audience::Branch(slug("annex")),
                    _ => Audience::Branch(slug("main")),
                };
                Action::Announce { audience, text: text() }
            }
            Act::Follow(which) => {
                let branches = [slug("main"), slug("annex")];
                Action::SetFollowed { branches: branches.into_iter().skip(usize::from(*which)).collect() }
            }
            Act::ChangePassword => Action::ChangePassword { old: password(), new: password() },
            Act::Revoke(back) => {
                let own = user.map(|user| self.state.sessions(user)).unwrap_or_default();
                let session = own.iter().rev().nth(*back).map_or(TokenDigest([0; 16]), |view| view.session);
                Action::RevokeSession { session }
            }
            Act::Mail(byte) => {
                let wishes = MailWishes { notices: byte % 2 == 0, messages: byte % 3 > 0, announcements: byte % 5 > 0 };
                let address = MailAddress::new(&format!("a{}@example.org", byte % 4)).expect("an address");
                Action::SetMail {
                    wanted: (*byte > 0).then_some((address, wishes)),
                    code: MailCode(u64::from(byte % 2)),
                }
            }
            Act::ProveMail(code) => Action::ConfirmMail { code: MailCode(u64::from(*code)) },
            Act::Sent(which, is_given_up) => {
                let due = self.state.mail_readers().filter_map(|user| Some((user, self.state.mail_due(user, None)?)));
                let mails = due.map(|(user, due)| due.mark(user, *is_given_up)).skip(*which).collect();
                let webhooks = self.state.webhooks().filter_map(|(webhook, of)| {
                    let through = self.state.webhook_event_after(of.through).ok()?.position;
                    Some(WebhookMark { webhook, through, given_up: u32::from(*is_given_up) })
                });
                return Some(Request::system(Action::Sent { mails, webhooks: webhooks.collect() }));
            }
            Act::Hook(byte) => {
                let (webhook, secret) = (WebhookId(u128::from(byte / 9)), WebhookSecret([*byte; 32]));
                let url = WebhookUrl::new("https://example.org/carrel").expect("an address");
                match byte % 3 {
                    0 => Action::RemoveWebhook { webhook },
                    1 => Action::RotateWebhookSecret { webhook, secret },
                    _ => Action::AddWebhook { webhook, url, secret },
                }
            }
            Act::SignIn(who, group) => {
                self.drawn += 1;
                let groups = ["law", "desk", "staff"].into_iter().take(usize::from(*group)).map(slug).collect();
                let token = TokenDigest(u128::from(self.drawn).to_be_bytes());
                let sign_in = Box::new(people::sign_in(GUESTS[*who], groups, token));
                return Some(anonymous(Action::SignIn { sign_in }));
            }
            Act::SignOut(who) => {
                let subject = Some(people::sign_in(GUESTS[*who], Vec::new(), TokenDigest([0; 16])).subject);
                let sign_out = Box::new(SignOut { provider: slug("campus"), subject, provider_session: None });
                return Some(anonymous(Action::SignOut { sign_out }));
            }
            Act::RecordUse => {
                let sessions = self.tokens.values().copied().collect();
                return Some(anonymous(Action::RecordUse { sessions }));
            }
            Act::Settings(which) => {
                let settings = match which {
                    0 => InstitutionSettings::default(),
                    1 => InstitutionSettings {
                        idle_minutes: None,
                        patrons_write_to: Circle::Staff,
                        retention: people::periods(1),
                        ..people::settings(vec![people::campus()])
                    },
                    2 => people::settings(vec![SignInProvider { links_by_email: true, ..people::campus() }]),
                    _ => people::settings(vec![people::campus()]),
                };
                Action::ChangeSettings { settings: Box::new(settings), expected_revision: None }
            }
            Act::Person(who, change) => Action::UpdatePeople {
                source: if change % 2 == 0 { Source::Staff } else { Source::Sync },
                creates: *who >= NAMES.len(),
                people: vec![self.changed_person(*who, *change)],
            },
            Act::Merge(from, into) => Action::MergeUsers { name: name(*from), target: name(*into) },
            Act::Provision(which) => {
                let people = (0..NAMES.len()).filter_map(|who| self.state.find_user(&name(who))).collect();
                let change = match which {
                    0 | 1 => GroupChange::Set(ProvisionedGroup { title: title("Law"), external_id: None }),
                    2 | 3 => GroupChange::Add(people),
                    4 => GroupChange::Remove(people),
                    _ => GroupChange::Delete,
                };
                Action::ChangeGroup { group: slug("law"), change }
            }
            Act::Forget(step) => {
                return self.state.forgetting_round().into_iter().cycle().nth(*step).map(Request::system);
            }
            Act::Device(true) => {
                let device = PushDevice { endpoint: "phone".into(), public_key: [4].into(), secret: [0; 16] };
                Action::ChangeDispatch { change: DispatchChange::AddDevice(device) }
            }
            Act::Device(false) => {
                Action::ChangeDispatch { change: DispatchChange::RemoveDevice { endpoint: "phone".into() } }
            }
            Act::Configure(is_closed) => {
                let flags = PublicAccess { is_registration_closed: *is_closed, ..PublicAccess::default() };
                return Some(Request::system(Action::Configure { flags }));
            }
            Act::Token(which) => {
                self.drawn += 1;
                let new = NewApiToken {
                    account: UserName::new(["gate", "portal", "amy"][usize::from(*which)]).expect("a name"),
                    role: (*which == 0).then_some(Role::Kiosk),
                    title: title("a program"),
                    scopes: vec![TokenScope::Book],
                    expires_at: self.now().plus_us(i64::from(*which + 1) * DAY_US),
                    token: TokenDigest(u128::from(self.drawn).to_be_bytes()),
                };
                Action::CreateApiToken { new: Box::new(new) }
            }
            Act::RevokeToken(which) => {
                let admin = self.state.find_user(&name(0))?;
                let tokens = self.state.api_tokens_for(admin).ok()?.map(|(token, _)| token);
                let token = tokens.into_iter().nth(usize::from(*which)).unwrap_or(TokenDigest([0; 16]));
                Action::RevokeApiToken { token }
            }
            Act::SecondFactor(which) => {
                self.drawn += 1;
                let token = TokenDigest(u128::from(self.drawn).to_be_bytes());
                let name = name(step.by.0);
                let credentials = self.state.credentials(&name)?;
                let (user, password) = (credentials.user, credentials.password);
                match which {
                    0 => {
                        let factor = SecondFactor { key: FactorKey(Arc::from([7; 20])), used_step: 0 };
                        Action::SetSecondFactor { password, factor }
                    }
                    1 => Action::RemoveSecondFactor { name },
                    2 => Action::ApproveDevice { token },
                    3 | 5 | 7 => {
                        let (name, code) = (self::name(1), MailCode(7));
                        if self.state.reset_code_owner(&name, code, self.now()).is_some() {
                            return Some(anonymous(Action::ResetPassword { name, code, password }));
                        }
                        Action::OfferPasswordReset { name, code }
                    }
                    4 => return Some(anonymous(Action::AskPasswordReset { name, code: MailCode(7) })),
                    6 => {
                        let new = password.clone();
                        return Some(anonymous(Action::RehashPassword { user, old: password, new }));
                    }
                    _ => {
                        let step = self.drawn;
                        return Some(anonymous(Action::StartSecuredSession { user, password, step, token }));
                    }
                }
            }
            Act::Feed(byte) => Action::SetCalendarFeed { token: (*byte > 0).then_some(TokenDigest([*byte; 16])) },
        };
        let token = self.tokens[&step.by];
        let retry = self.retry(&step.retry, &action);
        Some(Request { caller: Caller::Session(token), retry, action })
    }

    /// Returns the time `halves` half hours after the start of the running slot.
    pub fn ending(&self, from: Timestamp, halves: i64) -> Timestamp {
        let half = 30 * MINUTE_US;
        Timestamp(from.0.div_euclid(half) * half + halves * half)
    }

    pub fn proof(&self, seat: SeatId, code: u8) -> Option<Proof> {
        let [shown, before] = presence::codes_at(self.now());
        let shown_at = [shown, before, before.plus_us(-SECOND_US)].get(usize::from(code)).copied()?;
        Some(Proof { seat, shown_at, key_revision: self.state.presence_key().map_or(0, |key| key.revision) })
    }

    pub fn interval(&self, slot: &Slot) -> Option<Interval> {
        let half = 30 * MINUTE_US;
        let running = self.now().0.div_euclid(half) * half;
        let (start, end) = match *slot {
            Slot::Near { start, halves } => (running + start * half, running + (start + halves) * half),
            Slot::Days { days, start, halves } => {
                let start = running.div_euclid(DAY_US) * DAY_US + days * DAY_US + start * half;
                (start, start + halves * half)
            }
            Slot::Raw(start, end) => (start, end),
        };
        Interval::new(Timestamp(start), Timestamp(end)).ok()
    }
}

impl World {
    fn changed_person(&self, who: usize, change: u8) -> PersonUpdate {
        let login = |who: usize| NAMES.iter().chain(&GUESTS).nth(who).copied().expect("somebody");
        let unchanged = PersonUpdate::of(UserName::new(login(who)).expect("a name"));
        let groups = |groups: &[&str]| Some(groups.iter().map(|group| (slug(group), None)).collect());
        match change {
            0 => PersonUpdate { groups: groups(&["law"]), ..unchanged },
            1 => PersonUpdate { groups: groups(&[]), ..unchanged },
            2 => PersonUpdate { external_id: Edit::Set(people::key("4711")), ..unchanged },
            3 => PersonUpdate { card_number: Edit::Set(people::key("0815")), ..unchanged },
            4 => {
                let until = self.now().plus_us(DAY_US);
                PersonUpdate { groups: Some(vec![(slug("staff"), Some(until))]), ..unchanged }
            }
            5 if who >= NAMES.len() => PersonUpdate { ends_at: Edit::Set(self.now().plus_us(DAY_US)), ..unchanged },
            6 if who >= NAMES.len() => {
                let new_name = Some(UserName::new("eva").expect("a name"));
                PersonUpdate { new_name, ends_at: Edit::Clear, ..unchanged }
            }
            _ => PersonUpdate { display_name: Edit::Set(title("Somebody")), ..unchanged },
        }
    }

    /// Returns the action for a change of seats that a node chooses: the newest one that the rules allow.
    fn changing(&self, change: SeatChange) -> Action {
        let newest = Action::ChangeSeats { change: change.clone(), expected: None };
        if self.state.allows(&newest) { newest } else { change.known_to_all() }
    }
}

/// Returns the catalogue with one of several changes.
pub fn changed_draft(change: u8) -> Draft {
    let mut draft = library::draft();
    match change {
        0 => draft.branches.truncate(1),
        1 => {
            let seat = draft.branches[0].areas[1].seats.remove(0);
            draft.branches[0].areas[0].seats.push(seat);
        }
        2 => draft.branches[0].hours = library::weekly(10 * 60, 16 * 60),
        3 => draft.branches[0].areas[0].seats.truncate(1),
        4 => {
            draft.policies[0].rules.grid_minutes = 60;
            draft.policies[0].rules.min_minutes = 60;
            draft.policies[0].rules.max_reservations = 1;
            draft.policies[0].rules.strikes_to_suspend = 1;
        }
        5 => {
            let rules = &mut draft.policies[0].rules;
            (rules.buffer_minutes, rules.accessible_minutes, rules.notice_minutes) = (10, 60, 30);
            (rules.max_future, rules.max_per_day, rules.max_per_week) = (2, 2, 3);
            rules.max_minutes_per_week = 480;
        }
        6 => {
            for policy in &mut draft.policies {
                policy.rules.proof_required = true;
                policy.rules.late_cancel_minutes = 60;
                policy.rules.release_strikes = false;
                policy.rules.strikes_to_suspend = 1;
            }
        }
        7 => {
            draft.policies[1].rules.buffer_minutes = 30;
            draft.policies[1].rules.staff_window_days = 20;
            draft.branches[0].meals.clear();
        }
        8 => {
            for policy in &mut draft.policies {
                policy.rules.max_reservations = 10;
                policy.rules.max_minutes_per_week = 300;
                policy.rules.max_per_week = 4;
                policy.rules.accessible_minutes = 600;
            }
        }
        10 => draft.branches[0].hours = library::weekly(8 * 60, 25 * 60 + 30),
        _ => {}
    }
    draft
}

fn role(number: u8) -> Role<Slug> {
    match number {
        0 => Role::Librarian(vec![slug("main")]),
        1 => Role::Librarian(vec![slug("annex"), slug("main"), slug("annex")]),
        2 => Role::Admin,
        3 => Role::Auditor,
        4 => Role::Kiosk,
        _ => Role::Patron,
    }
}
