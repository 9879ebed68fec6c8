//! Requests that may enter the log. Everything that could differ between replicas was decided before: ids of requests,
//! password hashes, session tokens, local days. `apply` looks up the names that a request contains.

use serde::{Deserialize, Serialize};

use crate::account::{PasswordHash, Role, RoleName};
use crate::api_token::NewApiToken;
use crate::archiving::PseudonymSecret;
use crate::catalog::{Draft, GroupRules};
use crate::change_effect::EffectDigest;
use crate::dispatch::DispatchChange;
use crate::forgetting::ForgettingStep;
use crate::id::{BranchId, ClaimId, Position, RequestId, TokenDigest, UserId, WaitId, WebhookId};
use crate::local_clock::LocalClock;
use crate::mail::{MailCode, MailMark, MailSent, MailWishes};
use crate::opening_hours::{BranchDays, Day};
use crate::password_guessing;
use crate::person_update::PersonUpdate;
use crate::presence::{PresenceSecret, Proof};
use crate::profile::Source;
use crate::provisioning::GroupChange;
use crate::public_access::PublicAccess;
use crate::second_factor::SecondFactor;
use crate::session::SignOut;
use crate::settings::InstitutionSettings;
use crate::sign_in::SignIn;
use crate::text::{MailAddress, MessageText, Slug, Title, UserName, WebhookUrl};
use crate::time::{Interval, Timestamp};
use crate::upgrade::RulesVersion;
use crate::user_import;
use crate::webhook::{WebhookMark, WebhookSecret};

/// Position and time of a log entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct At {
    pub index: u64,
    pub time: Timestamp,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Request {
    pub caller: Caller,
    /// Without a key, the outcome is not recorded.
    pub retry: Option<RetryKey>,
    pub action: Action,
}

impl Request {
    /// Creates a request of the cluster itself.
    #[must_use]
    pub const fn system(action: Action) -> Self {
        Self { caller: Caller::System, retry: None, action }
    }
}

/// The authority of a request. A session is looked up when the request is applied, so a revoked session stops working
/// at the next entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Caller {
    System,
    Anonymous,
    Session(TokenDigest),
}

/// The id and digest that identify a retry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetryKey {
    pub id: RequestId,
    /// Hash of what the client sent, without secrets. The same id with another digest is another request.
    pub digest: u64,
}

macro_rules! actions {
    ($($(#[$doc:meta])* $name:ident $({ $($(#[$field_doc:meta])* $field:ident: $kind:ty,)* })?,)*) => {
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
        pub enum Action {
            $($(#[$doc])* $name $({ $($(#[$field_doc])* $field: $kind,)* })?,)*
        }

        /// The name of an action, without its parameters.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum ActionName {
            $($name,)*
        }

        impl ActionName {
            pub const ALL: &'static [Self] = &[$(Self::$name,)*];
        }

        impl Action {
            #[must_use]
            pub const fn name(&self) -> ActionName {
                match self {
                    $(Self::$name $({ $($field: _,)* })? => ActionName::$name,)*
                }
            }
        }
    };
}

actions! {
    /// Only lets time pass.
    Tick,
    /// Adds local days of a branch, computed from the opening hours of this revision.
    FillCalendar {
        branch: BranchId,
        hours_revision: u64,
        days: Vec<Day>,
    },
    /// Allowed only while there is no admin.
    CreateFirstAdmin {
        name: UserName,
        password: PasswordHash,
    },
    Register {
        name: UserName,
        password: PasswordHash,
    },
    /// The password was verified against `password`. If the hash has changed meanwhile, the password must be verified
    /// again.
    StartSession {
        user: UserId,
        password: PasswordHash,
        token: TokenDigest,
    },
    EndSession,
    DeleteUser {
        name: UserName,
    },
    SetRole {
        name: UserName,
        role: Role<Slug>,
    },
    ImportCatalog {
        draft: Box<Draft>,
        expected_revision: Option<u64>,
    },
    Reserve {
        wish: BookingRequest,
    },
    /// Checks the holder in. For a holder who is away or was reported as absent, it is the return.
    CheckIn {
        claim: ClaimId,
        proof: Option<Proof>,
    },
    CheckOut {
        claim: ClaimId,
    },
    Cancel {
        claim: ClaimId,
        /// Required from staff who cancel another person's claim.
        reason: Option<Title>,
    },
    JoinWaitlist {
        need: SeatNeed<SeatPlace<Slug>>,
        /// Time from the earliest start to the end of the latest stay.
        interval: Interval,
        /// Length of the stay; `None` means the whole interval.
        minutes: Option<u32>,
    },
    LeaveWaitlist {
        wait: WaitId,
    },
    AcceptOffer {
        claim: ClaimId,
    },
    DeclineOffer {
        claim: ClaimId,
    },
    SendMessage {
        recipients: Vec<UserName>,
        text: MessageText,
    },
    Broadcast {
        text: MessageText,
    },
    DeleteMessage {
        message: Position,
    },
    AdvanceReadCursor {
        up_to: Position,
    },
    /// Keeps the seat for a short time. Nothing is booked until the hold is confirmed.
    Hold {
        wish: BookingRequest,
    },
    /// Confirms one's own hold, or accepts an invitation to a group.
    Confirm {
        claim: ClaimId,
    },
    /// Starts a stay now, from the slot that is running.
    WalkIn {
        seat: SeatName,
        end: Timestamp,
        /// The person who sits down, if staff or a kiosk make the request.
        person: Option<UserName>,
        proof: Option<Proof>,
    },
    StepAway {
        claim: ClaimId,
    },
    Extend {
        claim: ClaimId,
        end: Timestamp,
    },
    /// Moves a claim to another seat or time. If this is refused, the claim stays as it is.
    Reschedule {
        claim: ClaimId,
        seat: SeatName,
        interval: Interval,
    },
    /// Books a seat for each person, or nothing at all.
    ReserveGroup {
        seats: Vec<GroupSeat>,
        interval: Interval,
    },
    /// Makes one booking for each wish. Each is granted or refused separately.
    ReserveMany {
        wishes: Vec<BookingRequest>,
    },
    /// Reports a booked seat where nobody sits. The holder has to check in again or loses the seat.
    ReportEmptySeat {
        seat: SeatName,
    },
    CloseSeats {
        place: SeatPlace<Slug>,
        interval: Interval,
        closing: ClosingKind,
        reason: Title,
    },
    /// Ends closures of seats of this place within the interval.
    ReopenSeats {
        place: SeatPlace<Slug>,
        interval: Interval,
        reason: Title,
    },
    Suspend {
        name: UserName,
        until: Timestamp,
        reason: Title,
    },
    /// Ends the suspension and forgives its cause.
    Unsuspend {
        name: UserName,
        reason: Title,
    },
    WaiveStrike {
        name: UserName,
        claim: ClaimId,
        reason: Title,
    },
    SetAccessibility {
        name: UserName,
        needs_accessible: bool,
    },
    /// The key was drawn at random before the request entered the log.
    SetPresenceKey {
        secret: PresenceSecret,
    },
    /// Postgres has all events of entries up to `through`. The first such request starts the collection of events.
    Projected {
        through: u64,
    },
    /// Blocks messages from this person.
    Block {
        name: UserName,
    },
    Unblock {
        name: UserName,
    },
    /// Reports a message to the admins.
    ReportMessage {
        message: Position,
        reason: Title,
    },
    /// Archives claims that ended before a time. Postgres has all events of entries up to `recorded`.
    LetGo {
        recorded: u64,
        before: Timestamp,
        claims: Vec<ClaimId>,
    },
    /// The key is drawn at random once, before the request enters the log.
    SetPseudonymKey {
        secret: PseudonymSecret,
    },
    /// Sends an announcement to one audience; a broadcast goes to everyone.
    Announce {
        audience: Audience,
        text: MessageText,
    },
    /// Sets the branches whose announcements a person wants to get; the list replaces the old one.
    SetFollowed {
        branches: Vec<Slug>,
    },
    /// The old password was verified against `old`. If the hash has changed meanwhile, the password must be verified
    /// again.
    ChangePassword {
        old: PasswordHash,
        new: PasswordHash,
    },
    RevokeSession {
        session: TokenDigest,
    },
    /// The token was drawn at random before the request entered the log; `None` removes the calendar's address.
    SetCalendarFeed {
        token: Option<TokenDigest>,
    },
    /// The code was drawn at random before the request entered the log, in case the address must be verified. `None`
    /// ends all mail.
    SetMail {
        wanted: Option<(MailAddress, MailWishes)>,
        code: MailCode,
    },
    ConfirmMail {
        code: MailCode,
    },
    /// Id and secret were drawn at random before the request entered the log.
    AddWebhook {
        webhook: WebhookId,
        url: WebhookUrl,
        secret: WebhookSecret,
    },
    RotateWebhookSecret {
        webhook: WebhookId,
        secret: WebhookSecret,
    },
    RemoveWebhook {
        webhook: WebhookId,
    },
    /// The leader reports which mails and webhook events were delivered.
    Sent {
        mails: Vec<MailMark>,
        webhooks: Vec<WebhookMark>,
    },
    /// Creates accounts that an institution brings along. Existing accounts stay as they are.
    ImportUsers {
        users: Vec<ImportedUser>,
    },
    /// Confirms that every member runs the new release and that the old release will not return.
    FinishUpgrade {
        rules: RulesVersion,
    },
    /// Reports many wrong passwords in a row for this account.
    ReportGuessing {
        user: UserId,
    },
    /// Sets back the log's time after the clocks of a majority were ahead and are right again. `to` is the true time,
    /// as the clocks of a majority show it.
    RepairClock {
        to: Timestamp,
        /// Log time at which the clocks became wrong, if staff know it better than the log.
        since: Option<Timestamp>,
    },
    /// Changes seats or opening hours, and answers who loses or changes a seat.
    ChangeSeats {
        change: SeatChange,
        /// The effect that staff have seen in a dry run. If the effect is another one now, nothing is changed.
        expected: Option<EffectDigest>,
    },
    /// Adds local days like `FillCalendar`, and sets the local clock by which they were computed. If the clock has
    /// changed, reservations keep their local time.
    FollowClock {
        branch: BranchId,
        hours_revision: u64,
        clock: LocalClock,
        days: Vec<Day>,
    },
    /// A provider has verified a person, who gets a session. Every external sign-in uses this action.
    SignIn {
        sign_in: Box<SignIn>,
    },
    /// A provider has verified that a person logged out there.
    SignOut {
        sign_out: Box<SignOut>,
    },
    /// A node reports sessions and tokens that were in use lately.
    RecordUse {
        sessions: Vec<TokenDigest>,
    },
    /// Replaces the settings of the institution.
    ChangeSettings {
        settings: Box<InstitutionSettings>,
        expected_revision: Option<u64>,
    },
    /// Changes people, and creates accounts for new ones if `creates` is set.
    UpdatePeople {
        source: Source,
        creates: bool,
        people: Vec<PersonUpdate>,
    },
    /// Creates a token for a program.
    CreateApiToken {
        new: Box<NewApiToken>,
    },
    RevokeApiToken {
        token: TokenDigest,
    },
    /// Like `StartSession`, with a one-time code. The code of this step was verified, too.
    StartSecuredSession {
        user: UserId,
        password: PasswordHash,
        step: u64,
        token: TokenDigest,
    },
    /// Logs the caller in on another device, which has drawn the token.
    ApproveDevice {
        token: TokenDigest,
    },
    /// The password and the first code were verified before the request entered the log.
    SetSecondFactor {
        password: PasswordHash,
        factor: SecondFactor,
    },
    RemoveSecondFactor {
        name: UserName,
    },
    /// Staff get a code for a person who has forgotten the password. The code was drawn at random before the request
    /// entered the log.
    OfferPasswordReset {
        name: UserName,
        code: MailCode,
    },
    /// Somebody who has forgotten the password asks for a code by mail.
    AskPasswordReset {
        name: UserName,
        code: MailCode,
    },
    ResetPassword {
        name: UserName,
        code: MailCode,
        password: PasswordHash,
    },
    /// A password was verified against `old`, which another system has made. `new` is this release's hash of it.
    RehashPassword {
        user: UserId,
        old: PasswordHash,
        new: PasswordHash,
    },
    /// Writes flags of the leader into the settings.
    Configure {
        flags: PublicAccess,
    },
    /// One step of the round that began at `as_of`, under this revision of the settings.
    Forget {
        as_of: Timestamp,
        revision: u64,
        step: ForgettingStep,
    },
    MergeUsers {
        name: UserName,
        target: UserName,
    },
    /// An identity provider changes one of its groups.
    ChangeGroup {
        group: Slug,
        change: GroupChange,
    },
    /// Changes how notifications leave the library.
    ChangeDispatch {
        change: DispatchChange,
    },
}

impl Action {
    /// Returns the name under which the audit log shows this action. An import is an import, whether staff have seen
    /// its effect before or not.
    #[must_use]
    pub const fn audited_name(&self) -> ActionName {
        match self {
            Self::ChangeSeats { change: SeatChange::Import { .. }, .. } => ActionName::ImportCatalog,
            Self::ChangeSeats { change: SeatChange::Close { .. }, .. } => ActionName::CloseSeats,
            Self::ChangeSeats { change: SeatChange::Reopen { .. }, .. } => ActionName::ReopenSeats,
            _ => self.name(),
        }
    }

    /// Returns all names of people in the request. Earlier releases cannot read names that are not plain.
    fn user_names(&self) -> impl Iterator<Item = &UserName> {
        let (one, many): (Option<&UserName>, Vec<&UserName>) = match self {
            Self::CreateFirstAdmin { name, .. }
            | Self::Register { name, .. }
            | Self::DeleteUser { name }
            | Self::SetRole { name, .. }
            | Self::Suspend { name, .. }
            | Self::Unsuspend { name, .. }
            | Self::WaiveStrike { name, .. }
            | Self::SetAccessibility { name, .. }
            | Self::Block { name }
            | Self::Unblock { name } => (Some(name), Vec::new()),
            Self::WalkIn { person, .. } => (person.as_ref(), Vec::new()),
            Self::Reserve { wish } | Self::Hold { wish } => (wish.person(), Vec::new()),
            Self::SendMessage { recipients, .. } => (None, recipients.iter().collect()),
            Self::ReserveGroup { seats, .. } => (None, seats.iter().map(|seat| &seat.person).collect()),
            Self::ReserveMany { wishes } => (None, wishes.iter().filter_map(BookingRequest::person).collect()),
            Self::ImportUsers { users } => (None, users.iter().map(|user| &user.name).collect()),
            _ => (None, Vec::new()),
        };
        one.into_iter().chain(many)
    }

    /// Returns the release level that knows this action. The action enters the log only when all nodes of the cluster
    /// have that level.
    #[must_use]
    pub fn level(&self) -> u32 {
        match self {
            Self::FinishUpgrade { rules } => rules.level(),
            Self::RepairClock { .. }
            | Self::ChangeSeats { .. }
            | Self::FollowClock { .. }
            | Self::SignIn { .. }
            | Self::SignOut { .. }
            | Self::RecordUse { .. }
            | Self::ChangeSettings { .. }
            | Self::UpdatePeople { .. }
            | Self::CreateApiToken { .. }
            | Self::RevokeApiToken { .. }
            | Self::StartSecuredSession { .. }
            | Self::ApproveDevice { .. }
            | Self::SetSecondFactor { .. }
            | Self::RemoveSecondFactor { .. }
            | Self::OfferPasswordReset { .. }
            | Self::AskPasswordReset { .. }
            | Self::ResetPassword { .. }
            | Self::Configure { .. }
            | Self::Forget { .. }
            | Self::MergeUsers { .. }
            | Self::ChangeGroup { .. }
            | Self::ChangeDispatch { .. }
            | Self::RehashPassword { .. } => RulesVersion::FAIR_OUTAGES.level(),
            Self::Sent { mails, .. } if mails.iter().any(|mark| matches!(mark.sent, MailSent::Reset { .. })) => {
                RulesVersion::FAIR_OUTAGES.level()
            }
            _ if !self.user_names().all(UserName::is_plain) => RulesVersion::FAIR_OUTAGES.level(),
            Self::ImportCatalog { draft, .. } if draft.has_nights() => RulesVersion::FAIR_OUTAGES.level(),
            // Earlier releases check only their own kind of hash.
            Self::ImportUsers { users } if users.iter().any(|user| user.password.is_foreign()) => {
                RulesVersion::FAIR_OUTAGES.level()
            }
            Self::ImportUsers { .. } => user_import::LEVEL,
            Self::ReportGuessing { .. } => password_guessing::LEVEL,
            Self::LetGo { .. }
            | Self::SetPseudonymKey { .. }
            | Self::Announce { .. }
            | Self::SetFollowed { .. }
            | Self::ChangePassword { .. }
            | Self::RevokeSession { .. }
            | Self::SetCalendarFeed { .. }
            | Self::SetMail { .. }
            | Self::ConfirmMail { .. }
            | Self::AddWebhook { .. }
            | Self::RotateWebhookSecret { .. }
            | Self::RemoveWebhook { .. }
            | Self::Sent { .. } => 1,
            _ => 0,
        }
    }
}

/// A change of seats or opening hours, after which people may have another seat or none.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum SeatChange {
    Import {
        draft: Box<Draft>,
        /// Rules by group, with the names of their policies. They replace all earlier ones.
        group_rules: Vec<(Slug, GroupRules)>,
        expected_revision: Option<u64>,
        /// Local days by the new opening hours, as far as people have booked. Without them, people would lose their
        /// seats only when the leader adds these days.
        calendar: Vec<BranchDays>,
    },
    Close {
        place: SeatPlace<Slug>,
        interval: Interval,
        closing: ClosingKind,
        reason: Title,
    },
    Reopen {
        place: SeatPlace<Slug>,
        interval: Interval,
        reason: Title,
    },
}

impl SeatChange {
    /// Returns whether every release can make this change. Earlier ones have no rules by group.
    #[must_use]
    pub fn is_known_to_all(&self) -> bool {
        !matches!(self, Self::Import { group_rules, .. } if !group_rules.is_empty())
    }

    /// Returns the action that makes the same change and that all releases know. Its answer has only numbers.
    #[must_use]
    pub fn known_to_all(self) -> Action {
        match self {
            Self::Import { draft, group_rules: _, expected_revision, calendar: _ } => {
                Action::ImportCatalog { draft, expected_revision }
            }
            Self::Close { place, interval, closing, reason } => Action::CloseSeats { place, interval, closing, reason },
            Self::Reopen { place, interval, reason } => Action::ReopenSeats { place, interval, reason },
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedUser {
    pub name: UserName,
    pub role: Role<Slug>,
    /// Hash made by another system, checked before the request entered the log.
    pub password: PasswordHash,
}

/// A group of people who get an announcement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Audience {
    /// Followers and librarians of the branch.
    Branch(Slug),
    Role(RoleName),
}

/// A booking that a person asks for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct BookingRequest {
    /// If several seats match, the first in the order of the catalogue is taken.
    pub need: SeatNeed<SeatPlace<Slug>>,
    pub interval: Interval,
    /// The person for whom staff book.
    pub behalf: Option<BookingOnBehalf>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BookingOnBehalf {
    pub person: UserName,
    pub reason: Title,
    /// Ignores the booking window, the notice and quotas, and allows seats that are kept for others.
    pub exempt: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupSeat {
    pub seat: SeatName,
    pub person: UserName,
}

/// The reason why the institution closes seats.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClosingKind {
    Maintenance,
    Closure,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SeatName {
    pub branch: Slug,
    pub seat: Slug,
}

/// One seat, or any seat of an area or a branch, given by name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SeatPlace<Name> {
    Seat { branch: Name, seat: Name },
    Area { branch: Name, area: Name },
    Branch { branch: Name },
}

/// Requirements for a seat. It must have all the amenities.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatNeed<At> {
    pub place: At,
    pub amenities: Vec<Title>,
    pub accessible: bool,
}

impl BookingRequest {
    /// Returns the person for whom staff book.
    fn person(&self) -> Option<&UserName> {
        self.behalf.as_ref().map(|behalf| &behalf.person)
    }

    /// Creates a wish for one seat for the caller.
    #[must_use]
    pub fn of_seat(seat: SeatName, interval: Interval) -> Self {
        let SeatName { branch, seat } = seat;
        let need = SeatNeed { place: SeatPlace::Seat { branch, seat }, amenities: Vec::new(), accessible: false };
        Self { need, interval, behalf: None }
    }
}

impl<Name> SeatPlace<Name> {
    #[must_use]
    pub const fn branch(&self) -> &Name {
        match self {
            Self::Seat { branch, .. } | Self::Area { branch, .. } | Self::Branch { branch } => branch,
        }
    }
}
