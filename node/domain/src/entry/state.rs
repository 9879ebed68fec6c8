//! The whole library as one value, and the one function that changes it.

use std::collections::BTreeMap;
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};

use crate::account::{Accounts, Principal};
use crate::archiving::History;
use crate::audience::Subscriptions;
use crate::audit_log::AuditLog;
use crate::catalog::{Catalog, GroupRules};
use crate::catalog_import::KeptDay;
use crate::claim::Claims;
use crate::clock_repair::LastRepair;
use crate::deadline::{Due, OUTAGE_US};
use crate::dispatch::Dispatch;
use crate::effects::Effects;
use crate::event::{Actor, Cause, Reason};
use crate::forgetting::ForgettingRound;
use crate::id::{AreaId, BranchId, TokenDigest, UserId, WebhookId};
use crate::inbox::Inbox;
use crate::local_clock::LocalClock;
use crate::mail::Mails;
use crate::outage::Outages;
use crate::outbox::Outbox;
use crate::past_openings::PastOpenings;
use crate::planted::{self, Bug};
use crate::presence::PresenceKey;
use crate::quota::UsedTime;
use crate::refusal::Refusal;
use crate::reply::{Answer, Applied, Reply};
use crate::request::{Action, At, Caller, Request, SeatChange};
use crate::request_record::{Owner, Records};
use crate::settings::SettingsLog;
use crate::text::Slug;
use crate::time::{Date, Interval, Timestamp};
use crate::upgrade::RulesVersion;
use crate::waitlist::Waitlist;
use crate::webhook::Webhook;

/// Cheap to clone: a clone is a view that later entries do not touch.
#[derive(Clone, Debug, Default)]
pub struct State {
    /// Position and time of the last applied entry.
    pub(crate) at: At,
    pub(crate) catalog: Arc<Catalog>,
    pub(crate) calendar: OrdMap<(BranchId, Date), KeptDay>,
    /// Empty under rules versions that do not know the clock on the wall.
    pub(crate) clocks: OrdMap<BranchId, Arc<LocalClock>>,
    pub(crate) accounts: Accounts,
    pub(crate) claims: Claims,
    pub(crate) waitlist: Waitlist,
    pub(crate) inbox: Inbox,
    pub(crate) records: Records,
    pub(crate) deadlines: OrdSet<(Timestamp, Due)>,
    /// `None` until the first key is drawn. Until then, no code is valid.
    pub(crate) presence_key: Option<PresenceKey>,
    pub(crate) outbox: Outbox,
    pub(crate) history: History,
    /// Notification settings of users who have any.
    pub(crate) reaches: OrdMap<UserId, Arc<Subscriptions>>,
    /// Users by the digest of their calendar feed's token. Invariant: follows from `reaches`.
    pub(crate) feeds: OrdMap<TokenDigest, UserId>,
    pub(crate) trail: AuditLog,
    pub(crate) mails: Mails,
    pub(crate) webhooks: OrdMap<WebhookId, Arc<Webhook>>,
    pub(crate) rules: RulesVersion,
    /// Used time of people in each area, for quotas. Empty under rules that count it without its area.
    pub(crate) used: OrdMap<(UserId, AreaId), Arc<UsedTime>>,
    /// Empty under rules versions that do not compensate people for outages.
    pub(crate) outages: Outages,
    /// Empty under rules versions that do not keep them.
    pub(crate) past_openings: PastOpenings,
    pub(crate) repaired: Option<LastRepair>,
    pub(crate) settings: SettingsLog,
    /// Rules by group of the policies that have any.
    pub(crate) group_rules: Arc<BTreeMap<Slug, GroupRules>>,
    pub(crate) forgotten: Option<ForgettingRound>,
    pub(crate) dispatch: Dispatch,
}

impl State {
    /// Applies one committed request. Total and deterministic: the same state, `at` and request give the same result
    /// on every replica. Everything that may vary was decided before the request entered the log.
    pub fn apply(&mut self, at: At, request: &Request) -> Applied {
        let at = self.advance(at);
        let mut fx = Effects::new(at);
        self.fire_deadlines_until_now(&mut fx);
        self.let_go_of_old_items(&mut fx);
        self.remind(&mut fx);
        let reply = self.answer(request, &mut fx);
        self.confirm_bookings(&mut fx);
        self.evict_records();
        let (at, events) = (fx.at(), fx.into_events());
        self.trail.follow(at, &events);
        self.outbox.keep(at, &events);
        Applied { reply, events }
    }

    /// Returns the answer that `request` would get now, without changing the state.
    #[must_use]
    pub fn validate(&self, request: &Request) -> Answer {
        let mut copy = self.clone();
        let request = Request { retry: None, ..request.clone() };
        copy.apply(self.at, &request).reply
    }

    /// Returns position and time of the last applied entry. Reads are evaluated at this time.
    #[must_use]
    pub fn at(&self) -> At {
        self.at
    }

    /// Returns the catalogue. Each import replaces it.
    #[must_use]
    pub fn catalog(&self) -> &Arc<Catalog> {
        &self.catalog
    }

    /// Returns the entry's time. It is always later than the last one, whatever the leaders' clocks said; only a repair
    /// sets it back.
    fn advance(&mut self, at: At) -> At {
        let time = self.repaired.as_mut().map_or(at.time, |repaired| repaired.read(at.time));
        let earliest = if planted::has(Bug::TimeGoesBack) { time } else { self.at.time.plus_us(1) };
        At { index: at.index, time: time.max(earliest) }
    }

    fn fire_deadlines_until_now(&mut self, fx: &mut Effects) {
        let before = self.at.time;
        self.at = fx.at();
        // Before the first entry there was no service that could have been down.
        if before != Timestamp::default()
            && fx.now().0.saturating_sub(before.0) > OUTAGE_US
            && let Ok(outage) = Interval::new(before, fx.now())
        {
            fx.because(Cause::time(Reason::OutageCredited));
            if self.has_fair_rules() {
                self.give_time_back(outage, fx);
            } else {
                self.credit_outage(outage, fx);
            }
            fx.because(Cause::time(Reason::TimePassed));
        }
        self.fire_deadlines(fx);
    }

    fn answer(&mut self, request: &Request, fx: &mut Effects) -> Answer {
        let at = fx.at();
        let now = |result| Answer { result, at, replayed: false };
        let principal = match self.principal(request.caller) {
            Ok(principal) => principal,
            Err(refusal) => return now(Err(refusal)),
        };
        let actor = match principal {
            Principal::System => Actor::System,
            Principal::Anonymous => Actor::Anonymous,
            Principal::User(user) | Principal::Ended(user) => Actor::User(user),
        };
        fx.because(Cause { actor, reason: Reason::Asked(request.action.audited_name()), note: None });
        let owner: Owner = match principal {
            Principal::User(user) | Principal::Ended(user) => Some(user),
            Principal::System | Principal::Anonymous => None,
        };
        if let Some(retry) = request.retry {
            match self.recorded(owner, retry) {
                Ok(Some(answer)) if !planted::has(Bug::RepeatedRequestDoneAgain) => return answer,
                Ok(Some(_)) => {}
                Ok(None) => {}
                Err(refusal) => return now(Err(refusal)),
            }
            if let Err(refusal) = self.may_record(owner) {
                return now(Err(refusal));
            }
        }
        let result = self.decide(principal, request, fx);
        let answer = Answer { result, at: fx.at(), replayed: false };
        if let Some(retry) = request.retry {
            self.record(owner, retry, &answer);
        }
        answer
    }

    fn decide(&mut self, principal: Principal, request: &Request, fx: &mut Effects) -> Result<Reply, Refusal> {
        if !self.allows(&request.action) {
            return Err(Refusal::UpgradeUnfinished);
        }
        // The cluster itself and callers without a session may do only a few things. All other actions need a user.
        match (&request.action, principal) {
            (Action::Tick, Principal::System) => return Ok(Reply::Done),
            (Action::FillCalendar { branch, hours_revision, days }, Principal::System) => {
                return self.fill_calendar(*branch, *hours_revision, days, None, fx);
            }
            (Action::FollowClock { branch, hours_revision, clock, days }, Principal::System) => {
                return self.fill_calendar(*branch, *hours_revision, days, Some(clock), fx);
            }
            (Action::CreateFirstAdmin { name, password }, Principal::System) => {
                return self.create_first_admin(name, password, fx);
            }
            (Action::ImportCatalog { draft, expected_revision }, Principal::System) => {
                return self.import_catalog(None, draft, None, *expected_revision, &[], fx);
            }
            // The first catalogue of a new library may have rules by group.
            (
                Action::ChangeSeats {
                    change: SeatChange::Import { draft, group_rules, expected_revision, .. }, ..
                },
                Principal::System,
            ) => {
                return self.import_catalog(None, draft, Some(group_rules), *expected_revision, &[], fx);
            }
            (Action::SetPresenceKey { secret }, Principal::System) => return self.set_presence_key(None, secret, fx),
            (Action::Projected { through }, Principal::System) => return self.projected(*through, fx),
            (Action::LetGo { recorded, before, claims }, Principal::System) => {
                return self.let_go_of_claims(*recorded, *before, claims, fx);
            }
            (Action::Sent { mails, webhooks }, Principal::System) => {
                self.mails_sent(mails);
                self.webhooks_told(webhooks);
                return Ok(Reply::Done);
            }
            (Action::SetPseudonymKey { secret }, Principal::System) => return Ok(self.set_pseudonym_key(secret, fx)),
            (Action::FinishUpgrade { rules }, Principal::System) => return self.finish_upgrade(None, *rules, fx),
            (Action::RepairClock { to, since }, Principal::System) => {
                return self.repair_clock(None, *to, *since, fx);
            }
            (Action::ChangeSettings { settings, expected_revision }, Principal::System) => {
                return self.change_settings(None, settings, *expected_revision, fx);
            }
            (Action::ChangeDispatch { change }, _) => return self.change_dispatch(principal, change, fx),
            (Action::Configure { flags }, Principal::System) => return self.configure(flags, fx),
            (Action::Forget { as_of, revision, step }, Principal::System) => {
                return self.forget(*as_of, *revision, *step, fx);
            }
            (Action::RecordUse { sessions }, Principal::Anonymous) => {
                self.record_use(sessions, fx);
                return Ok(Reply::Done);
            }
            (Action::StartSecuredSession { user, password, step, token }, Principal::Anonymous) => {
                return self.start_secured_session(*user, password, *step, *token, fx);
            }
            (Action::AskPasswordReset { name, code }, Principal::Anonymous) => {
                return Ok(self.ask_password_reset(name, *code, fx));
            }
            (Action::ResetPassword { name, code, password }, Principal::Anonymous) => {
                return self.reset_password(name, *code, password, fx);
            }
            (Action::RehashPassword { user, old, new }, Principal::Anonymous) => {
                self.rehash_password(*user, old, new);
                return Ok(Reply::Done);
            }
            (Action::SignIn { sign_in }, Principal::Anonymous) => return self.sign_in(sign_in, fx),
            (Action::SignOut { sign_out }, Principal::Anonymous) => return self.sign_out(sign_out, fx),
            (Action::Register { name, password }, Principal::Anonymous) => return self.register(name, password, fx),
            (Action::StartSession { user, password, token }, Principal::Anonymous) => {
                return self.start_session(*user, password, *token, fx);
            }
            (Action::ReportGuessing { user }, Principal::Anonymous) => return self.report_guessing(*user, fx),
            _ => {}
        }
        let Principal::User(by) = principal else { return Err(Refusal::SessionExpired) };
        match &request.action {
            Action::Tick
            | Action::FillCalendar { .. }
            | Action::FollowClock { .. }
            | Action::CreateFirstAdmin { .. }
            | Action::Projected { .. }
            | Action::LetGo { .. }
            | Action::ChangeDispatch { .. }
            | Action::Configure { .. }
            | Action::Forget { .. }
            | Action::Sent { .. }
            | Action::Register { .. }
            | Action::StartSession { .. }
            | Action::StartSecuredSession { .. }
            | Action::SignIn { .. }
            | Action::SignOut { .. }
            | Action::RecordUse { .. }
            | Action::AskPasswordReset { .. }
            | Action::ResetPassword { .. }
            | Action::RehashPassword { .. }
            | Action::ReportGuessing { .. } => Err(Refusal::NotPermitted),
            Action::EndSession => {
                if let Caller::Session(token) = request.caller {
                    self.end_session(token, fx);
                }
                Ok(Reply::Done)
            }
            Action::DeleteUser { name } => self.delete_user(by, name, fx),
            Action::SetRole { name, role } => self.set_role(by, name, role, fx),
            Action::ImportUsers { users } => self.import_users(by, users, fx),
            Action::ImportCatalog { draft, expected_revision } => {
                self.import_catalog(Some(by), draft, None, *expected_revision, &[], fx)
            }
            Action::Reserve { wish } => self.reserve(by, wish, fx),
            Action::Hold { wish } => self.hold(by, wish, fx),
            Action::Confirm { claim } => self.confirm(by, *claim, fx),
            Action::WalkIn { seat, end, person, proof } => self.walk_in(by, seat, *end, person.as_ref(), *proof, fx),
            Action::ReserveGroup { seats, interval } => self.reserve_group(by, seats, *interval, fx),
            Action::ReserveMany { wishes } => self.reserve_many(by, wishes, fx),
            Action::CheckIn { claim, proof } => self.check_in(by, *claim, *proof, fx),
            Action::CheckOut { claim } => self.check_out(by, *claim, fx),
            Action::StepAway { claim } => self.step_away(by, *claim, fx),
            Action::ReportEmptySeat { seat } => self.report_empty_seat(by, seat, fx),
            Action::Cancel { claim, reason } => self.cancel(by, *claim, reason.as_ref(), fx),
            Action::Extend { claim, end } => self.extend(by, *claim, *end, fx),
            Action::Reschedule { claim, seat, interval } => self.reschedule(by, *claim, seat, *interval, fx),
            Action::JoinWaitlist { need, interval, minutes } => self.join_waitlist(by, need, *interval, *minutes, fx),
            Action::LeaveWaitlist { wait } => self.leave_waitlist(by, *wait, fx),
            Action::AcceptOffer { claim } => self.accept_offer(by, *claim, fx),
            Action::DeclineOffer { claim } => self.decline_offer(by, *claim, fx),
            Action::CloseSeats { place, interval, closing, reason } => {
                self.close_seats(by, place, *interval, *closing, reason, fx)
            }
            Action::ReopenSeats { place, interval, reason } => self.reopen_seats(by, place, *interval, reason, fx),
            Action::Suspend { name, until, reason } => self.suspend(by, name, *until, reason, fx),
            Action::Unsuspend { name, reason } => self.unsuspend(by, name, reason, fx),
            Action::WaiveStrike { name, claim, reason } => self.waive_strike(by, name, *claim, reason, fx),
            Action::SetAccessibility { name, needs_accessible } => {
                self.set_accessibility(by, name, *needs_accessible, fx)
            }
            Action::SetPresenceKey { secret } => self.set_presence_key(Some(by), secret, fx),
            Action::SetPseudonymKey { secret } => self.draw_pseudonyms(by, secret, fx),
            Action::SendMessage { recipients, text } => self.send_message(by, recipients, text, fx),
            Action::Broadcast { text } => self.broadcast(by, text, fx),
            Action::DeleteMessage { message } => self.delete_message(by, *message, fx),
            Action::AdvanceReadCursor { up_to } => self.advance_read_cursor(by, *up_to, fx),
            Action::Block { name } => self.block(by, name, fx),
            Action::Unblock { name } => self.unblock(by, name, fx),
            Action::ReportMessage { message, reason } => self.report_message(by, *message, reason, fx),
            Action::Announce { audience, text } => self.announce(by, audience, text, fx),
            Action::SetFollowed { branches } => self.set_followed(by, branches, fx),
            Action::ChangePassword { old, new } => {
                let own = match request.caller {
                    Caller::Session(token) => Some(token),
                    Caller::System | Caller::Anonymous => None,
                };
                self.change_password(by, own, old, new, fx)
            }
            Action::RevokeSession { session } => self.revoke_session(by, *session, fx),
            Action::SetCalendarFeed { token } => self.set_calendar_feed(by, *token, fx),
            Action::SetMail { wanted, code } => self.set_mail(by, wanted.as_ref(), *code, fx),
            Action::ConfirmMail { code } => self.confirm_mail(by, *code, fx),
            Action::AddWebhook { webhook, url, secret } => self.add_webhook(by, *webhook, url, secret, fx),
            Action::RotateWebhookSecret { webhook, secret } => self.rotate_webhook_secret(by, *webhook, secret, fx),
            Action::RemoveWebhook { webhook } => self.remove_webhook(by, *webhook, fx),
            Action::FinishUpgrade { rules } => self.finish_upgrade(Some(by), *rules, fx),
            Action::RepairClock { to, since } => self.repair_clock(Some(by), *to, *since, fx),
            Action::ChangeSettings { settings, expected_revision } => {
                self.change_settings(Some(by), settings, *expected_revision, fx)
            }
            Action::UpdatePeople { source, creates, people } => self.update_people(by, source, *creates, people, fx),
            Action::MergeUsers { name, target } => self.merge_users(by, name, target, fx),
            Action::ChangeGroup { group, change } => self.change_group(by, group, change, fx),
            Action::CreateApiToken { new } => self.create_api_token(by, new, fx),
            Action::ApproveDevice { token } => {
                let own = match request.caller {
                    Caller::Session(token) => Some(token),
                    Caller::System | Caller::Anonymous => None,
                };
                self.approve_device(by, own, *token, fx)
            }
            Action::SetSecondFactor { password, factor } => self.set_second_factor(by, password, factor, fx),
            Action::RemoveSecondFactor { name } => self.remove_second_factor(by, name, fx),
            Action::OfferPasswordReset { name, code } => self.offer_password_reset(by, name, *code, fx),
            Action::RevokeApiToken { token } => self.revoke_api_token(by, *token, fx),
            Action::ChangeSeats { change, expected } => self.change_seats(by, change, *expected, fx),
        }
    }
}
