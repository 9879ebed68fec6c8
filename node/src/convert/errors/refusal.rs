//! All refusals that a client can get: each has a status code, a reason for programs, and a sentence for users that
//! says what to do. Texts of internal errors never appear in them.

use std::collections::HashMap;
use std::sync::LazyLock;
use std::time::Duration;

use carrel_domain::api_token::TokenScope;
use carrel_domain::catalog::Fault;
use carrel_domain::claim::StateName;
use carrel_domain::explanation::{Alternative, Explanation};
use carrel_domain::query::SeatView;
use carrel_domain::refusal::Refusal;
use carrel_domain::text::Slug;
use carrel_domain::time::Interval;
use carrel_proto::v1;
use prometheus::IntCounterVec;
use prost::Message;
use tonic::{Code, Status};
use tonic_types::pb;

use crate::convert::invalid::{Invalid, InvalidField, InvalidReason};
use crate::convert::{names, reply, time};
use crate::passwords::PasswordError;
use carrel_projection::reading::HistoryReadError;
use carrel_replication::replica::{NotServing, ReadError, WriteError};
use carrel_telemetry::catalogue;

/// Domain of the reasons in `google.rpc.ErrorInfo`.
pub const DOMAIN: &str = "carrel.dev";
/// Most faults of a catalogue in one answer: more than anybody corrects before the next try.
pub const FAULTS_MAX: usize = 100;

/// Refusals of this process by reason. The counter is global, because refusals are created in too many places to pass
/// it on.
pub static REFUSALS: LazyLock<IntCounterVec> = LazyLock::new(|| catalogue::REFUSALS.counters());

/// Delay before a retry without a leader. An election takes a third of a second.
const NO_LEADER_RETRY: Duration = Duration::from_millis(150);
const UNKNOWN_RETRY: Duration = Duration::from_millis(100);
/// Delay before a retry at an overloaded node. A batch of the log takes milliseconds, so this leaves room for some.
const OVERLOADED_RETRY: Duration = Duration::from_millis(250);
/// Delay before a retry of a read from Postgres, which restarts within seconds.
const HISTORY_RETRY: Duration = Duration::from_secs(5);
/// Delay before a retry when disks are full. An administrator has to free space first.
const STORAGE_FULL_RETRY: Duration = Duration::from_secs(1);
const BEHIND_RETRY: Duration = Duration::from_millis(250);
/// Delay before a retry at a node that does not serve. By then it may have started, or the client has found another
/// node.
const NOT_SERVING_RETRY: Duration = Duration::from_secs(1);
const CALENDAR_RETRY: Duration = Duration::from_secs(1);
const WATCHERS_RETRY: Duration = Duration::from_secs(30);
const PASSWORDS_RETRY: Duration = Duration::from_secs(1);
/// Delay before a retry with too many recorded requests. Records are kept for 15 minutes, so a quick retry would not
/// help.
const RECORDS_RETRY: Duration = Duration::from_secs(60);

/// A refusal, before it is converted to a gRPC status.
#[derive(Debug)]
struct StatusBuilder {
    code: Code,
    reason: &'static str,
    message: String,
    metadata: HashMap<String, String>,
    retry: Option<Duration>,
    invalid: Vec<InvalidField>,
    rules: Vec<v1::FailingRule>,
    alternatives: v1::Alternatives,
}

impl StatusBuilder {
    fn new(code: Code, reason: &'static str, message: impl Into<String>) -> Self {
        Self {
            code,
            reason,
            message: message.into(),
            metadata: HashMap::new(),
            retry: None,
            invalid: Vec::new(),
            rules: Vec::new(),
            alternatives: v1::Alternatives::default(),
        }
    }

    fn with(mut self, key: &str, value: impl ToString) -> Self {
        self.metadata.insert(key.to_owned(), value.to_string());
        self
    }

    /// Names the groups that may book, if the refusal is about groups.
    fn for_groups(mut self, refusal: Refusal, admitted: &[Slug]) -> Self {
        if !matches!(refusal, Refusal::OnlyForGroups { .. }) || admitted.is_empty() {
            return self;
        }
        let groups: Vec<&str> = admitted.iter().map(Slug::as_str).collect();
        let groups = groups.join(", ");
        self.message = format!("only these groups may book here then, and you are in none of them: {groups}");
        self.with("groups", groups)
    }

    fn retry_after(mut self, delay: Duration) -> Self {
        self.retry = Some(delay);
        self
    }

    fn because_of(mut self, field: &str, problem: &str) -> Self {
        self.invalid.push(InvalidField { field: field.to_owned(), problem: problem.to_owned() });
        self
    }

    /// Builds the status with standard details and Carrel's own ones. The usual builder for standard details cannot add
    /// others.
    fn into_status(self) -> Status {
        let Self { code, reason, message, metadata, retry, invalid, rules, alternatives } = self;
        REFUSALS.with_label_values(&[reason]).inc();
        let info = pb::ErrorInfo { reason: reason.to_owned(), domain: DOMAIN.to_owned(), metadata };
        let mut details = vec![packed("google.rpc.ErrorInfo", &info)];
        if let Some(delay) = retry {
            let retry_delay = Some(prost_types::Duration {
                seconds: delay.as_secs().cast_signed(),
                nanos: delay.subsec_nanos().cast_signed(),
            });
            details.push(packed("google.rpc.RetryInfo", &pb::RetryInfo { retry_delay }));
        }
        if !invalid.is_empty() {
            let violation = |InvalidField { field, problem }| pb::bad_request::FieldViolation {
                field,
                description: problem,
                ..Default::default()
            };
            let field_violations = invalid.into_iter().map(violation).collect();
            details.push(packed("google.rpc.BadRequest", &pb::BadRequest { field_violations }));
        }
        let quotas: Vec<_> = rules.iter().filter(|rule| rule.reason == QUOTA_EXCEEDED).map(quota_violation).collect();
        if !quotas.is_empty() {
            details.push(packed("google.rpc.QuotaFailure", &pb::QuotaFailure { violations: quotas }));
        }
        if !rules.is_empty() {
            details.push(packed("carrel.v1.FailingRules", &v1::FailingRules { rules }));
        }
        if alternatives != v1::Alternatives::default() {
            details.push(packed("carrel.v1.Alternatives", &alternatives));
        }
        let body = pb::Status { code: code.into(), message: message.clone(), details }.encode_to_vec();
        Status::with_details(code, message, body.into())
    }
}

fn packed(kind: &str, detail: &impl Message) -> prost_types::Any {
    prost_types::Any { type_url: format!("type.googleapis.com/{kind}"), value: detail.encode_to_vec() }
}

// === What the rules say ===

/// Converts a refusal of the rules.
#[must_use]
pub fn to_status(refusal: Refusal) -> Status {
    explained(refusal).into_status()
}

/// Converts a refusal with all other rules that fail, and with alternatives. `interval` is the requested time.
#[must_use]
pub fn unmet(refusal: Refusal, interval: Option<Interval>, explanation: &Explanation) -> Status {
    let Explanation { alternatives, admitted, .. } = explanation;
    let mut no = explained(refusal).for_groups(refusal, admitted);
    no.rules = failing_rules(refusal, explanation);
    let is_for_one = |other: &&Alternative| Some(other.interval) == interval && other.group.is_empty();
    let free: Vec<&SeatView> = alternatives.iter().filter(is_for_one).map(|other| &other.seat).collect();
    if refusal == Refusal::SeatTaken && !free.is_empty() {
        let labels: Vec<&str> = free.iter().map(|seat| seat.label.as_str()).collect();
        no.message = format!("the seat is taken for this time; free instead: {}", labels.join(", "));
    }
    no.alternatives = v1::Alternatives {
        seats: free.into_iter().map(reply::seat).collect(),
        alternatives: alternatives.iter().map(reply::alternative).collect(),
    };
    no.into_status()
}

/// Returns the refusal first, and then the other rules that fail.
#[must_use]
pub fn failing_rules(refusal: Refusal, explanation: &Explanation) -> Vec<v1::FailingRule> {
    let others = explanation.failing.iter().filter(|&&other| other != refusal);
    let all = std::iter::once(&refusal).chain(others);
    all.map(|&refusal| listed(explained(refusal).for_groups(refusal, &explanation.admitted))).collect()
}

/// Returns every rule that fails, in the order of the checks.
#[must_use]
pub fn every_rule(explanation: &Explanation) -> Vec<v1::FailingRule> {
    explanation.failing.first().map(|&first| failing_rules(first, explanation)).unwrap_or_default()
}

/// Returns the refusal as an item of a list.
#[must_use]
pub fn failing_rule(refusal: Refusal) -> v1::FailingRule {
    listed(explained(refusal))
}

fn listed(no: StatusBuilder) -> v1::FailingRule {
    let StatusBuilder { reason, message, metadata, .. } = no;
    v1::FailingRule { reason: reason.to_owned(), message, metadata: metadata.into_iter().collect() }
}

const QUOTA_EXCEEDED: &str = "QUOTA_EXCEEDED";

fn quota_violation(rule: &v1::FailingRule) -> pb::quota_failure::Violation {
    let subject = rule.metadata.get("rule").cloned().unwrap_or_default();
    pb::quota_failure::Violation { subject, description: rule.message.clone(), ..Default::default() }
}

fn explained(refusal: Refusal) -> StatusBuilder {
    use Code::{
        Aborted, AlreadyExists, FailedPrecondition, InvalidArgument, NotFound, PermissionDenied, ResourceExhausted,
        Unauthenticated, Unavailable,
    };
    match refusal {
        Refusal::SessionExpired => {
            StatusBuilder::new(Unauthenticated, "SESSION_EXPIRED", "the session has ended or never was: log in again")
        }
        Refusal::NotPermitted => StatusBuilder::new(
            PermissionDenied,
            "NOT_PERMITTED",
            "this is somebody else's, or takes another role than yours: ask the staff of the library if you think that it \
             should not",
        ),

        Refusal::RequestIdReused => {
            let problem = "another request was made with this id: draw a fresh UUID for each new request";
            StatusBuilder::new(InvalidArgument, "REQUEST_ID_REUSED", problem).because_of("request_id", problem)
        }
        Refusal::TooManyRequests => StatusBuilder::new(
            ResourceExhausted,
            "RATE_LIMITED",
            "too many changes were made in the last 15 minutes: wait a while before the next",
        )
        .retry_after(RECORDS_RETRY),

        Refusal::UserNameTaken => {
            StatusBuilder::new(AlreadyExists, "USERNAME_TAKEN", "somebody has this user name already: choose another")
        }
        Refusal::UserNotFound => StatusBuilder::new(NotFound, "USER_NOT_FOUND", "there is no user of this name"),
        Refusal::PasswordChanged => StatusBuilder::new(
            Aborted,
            "PASSWORD_CHANGED",
            "the password was changed at this moment: log in with the new one",
        ),
        Refusal::LastAdmin => StatusBuilder::new(
            FailedPrecondition,
            "LAST_ADMIN",
            "this is the last admin, and there must be one: make somebody else an admin first",
        ),

        Refusal::BranchNotFound => StatusBuilder::new(NotFound, "BRANCH_NOT_FOUND", "there is no such branch"),
        Refusal::AreaNotFound => StatusBuilder::new(NotFound, "AREA_NOT_FOUND", "there is no such area in this branch"),
        Refusal::SeatNotFound => StatusBuilder::new(NotFound, "SEAT_NOT_FOUND", "there is no such seat in this branch"),
        Refusal::CatalogInvalid { fault_count } => StatusBuilder::new(
            InvalidArgument,
            "CATALOG_INVALID",
            format!("the catalogue has {fault_count} faults and was not imported: validate it to see them"),
        )
        .with("fault_count", fault_count),
        Refusal::CatalogChanged { revision } => StatusBuilder::new(
            Aborted,
            "ETAG_MISMATCH",
            format!(
                "the catalogue was changed meanwhile, it is at revision {revision}: export it and start from there"
            ),
        )
        .with("revision", revision),
        Refusal::CalendarOutdated => StatusBuilder::new(
            Aborted,
            "CALENDAR_OUTDATED",
            "the opening hours were changed meanwhile: expand them again",
        ),

        Refusal::InThePast { earliest } => StatusBuilder::new(
            FailedPrecondition,
            "TOO_LATE",
            format!(
                "this start is in the past: choose the slot that is running now, which began at {}, or a later one",
                time::shown(earliest)
            ),
        )
        .with("earliest", time::shown(earliest)),
        Refusal::TooSoon { notice_minutes } => StatusBuilder::new(
            FailedPrecondition,
            "TOO_LATE",
            format!("seats here are booked at least {notice_minutes} minutes before their start: choose a later one"),
        )
        .with("notice_minutes", notice_minutes),
        Refusal::TooFarAhead { window_days } => StatusBuilder::new(
            FailedPrecondition,
            "TOO_EARLY",
            format!("this is too far ahead: seats here are booked at most {window_days} days before their start"),
        )
        .with("window_days", window_days),
        Refusal::Closed => StatusBuilder::new(
            FailedPrecondition,
            "CLOSED",
            "the area is not open for the whole of this time: its opening hours are shown with the seat",
        ),
        Refusal::CalendarPending => StatusBuilder::new(
            Unavailable,
            "CALENDAR_PENDING",
            "the opening hours of this date are still being worked out: try again in a second",
        )
        .retry_after(CALENDAR_RETRY),
        Refusal::OffGrid { grid_minutes } => interval_invalid(format!(
            "it does not fit the slots of this area: start and length must be multiples of {grid_minutes} minutes, \
             counted from local midnight"
        ))
        .with("grid_minutes", grid_minutes),
        Refusal::TooShort { min_minutes } => {
            interval_invalid(format!("it is too short: {min_minutes} minutes are the least"))
                .with("min_minutes", min_minutes)
        }
        Refusal::TooLong { max_minutes } => {
            interval_invalid(format!("it is too long: {max_minutes} minutes are the most"))
                .with("max_minutes", max_minutes)
        }

        Refusal::Suspended { until } => StatusBuilder::new(
            FailedPrecondition,
            "SUSPENDED",
            format!("this account is suspended, it may not book until {}", time::shown(until)),
        )
        .with("until", time::shown(until)),
        Refusal::OwnOverlap { claim } => StatusBuilder::new(
            FailedPrecondition,
            "OWN_OVERLAP",
            format!("you have another seat at this time, {}: cancel it first", names::reservation(claim)),
        )
        .with("reservation", names::reservation(claim)),
        Refusal::TooManyReservations { max } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("you have {max} reservations, the most at once: cancel one, or wait until one is over"),
        )
        .with("rule", "max_reservations")
        .with("max", max),
        Refusal::TooManyMinutes { max_per_day, left } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("this is more than the {max_per_day} minutes that you may book a day, of which {left} are left"),
        )
        .with("rule", "max_minutes_per_day")
        .with("max", max_per_day)
        .with("left", left),
        Refusal::TooManyMinutesInWeek { max_per_week, left } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("this is more than the {max_per_week} minutes that you may book a week, of which {left} are left"),
        )
        .with("rule", "max_minutes_per_week")
        .with("max", max_per_week)
        .with("left", left),
        Refusal::TooManyOnDay { max } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("you may book {max} times a day: choose another day"),
        )
        .with("rule", "max_per_day")
        .with("max", max),
        Refusal::TooManyInWeek { max } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("you may book {max} times a week: choose another week"),
        )
        .with("rule", "max_per_week")
        .with("max", max),
        Refusal::TooManyFuture { max } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("you have {max} reservations still to come, the most at once: cancel one, or check in first"),
        )
        .with("rule", "max_future")
        .with("max", max),
        Refusal::HoldExists { claim } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("you hold a seat already, {}: confirm or cancel it first", names::reservation(claim)),
        )
        .with("rule", "holds")
        .with("reservation", names::reservation(claim)),
        Refusal::KeptAccessible { until } => StatusBuilder::new(
            FailedPrecondition,
            "SEAT_UNAVAILABLE",
            format!("this seat is kept for people who need an accessible one until {}", time::shown(until)),
        )
        .with("opens_at", time::shown(until)),

        Refusal::SeatTaken => StatusBuilder::new(
            FailedPrecondition,
            "SEAT_TAKEN",
            "the seat is taken for this time: choose another, or join the waitlist for it",
        ),

        Refusal::SeatNotOccupied => StatusBuilder::new(
            FailedPrecondition,
            "SEAT_NOT_OCCUPIED",
            "nobody is checked in at this seat: there is nothing to report",
        ),
        Refusal::TooManyAtOnce { max } => StatusBuilder::new(
            InvalidArgument,
            "FIELD_INVALID",
            format!("ask for at least one and at most {max} at once"),
        )
        .with("max", max),
        Refusal::MemberUnavailable { position } => StatusBuilder::new(
            FailedPrecondition,
            "MEMBER_UNAVAILABLE",
            format!("person {} of the group cannot come then, nothing was booked", position + 1),
        )
        .with("position", position),
        Refusal::GroupSeatTaken { position } => StatusBuilder::new(
            FailedPrecondition,
            "SEAT_TAKEN",
            format!("seat {} of the group is taken for this time, nothing was booked", position + 1),
        )
        .with("position", position),

        Refusal::ReservationNotFound => {
            StatusBuilder::new(NotFound, "RESERVATION_NOT_FOUND", "there is no such reservation")
        }
        Refusal::StateConflict { state } => StatusBuilder::new(
            FailedPrecondition,
            "STATE_CONFLICT",
            format!("the reservation is {}, which does not allow this", in_words(state)),
        )
        .with("state", reply::state(state).as_str_name().trim_start_matches("STATE_")),
        Refusal::CheckInTooEarly { opens_at } => StatusBuilder::new(
            FailedPrecondition,
            "TOO_EARLY",
            format!("it is too early to check in: that opens at {}", time::shown(opens_at)),
        )
        .with("opens_at", time::shown(opens_at)),
        Refusal::GraceElapsed => StatusBuilder::new(
            FailedPrecondition,
            "GRACE_ELAPSED",
            "it is too late to check in, and the seat went to others: make another reservation",
        ),
        Refusal::OfferExpired => StatusBuilder::new(
            FailedPrecondition,
            "OFFER_EXPIRED",
            "the offer was not accepted in time, and the seat went to others: join the waitlist again",
        ),

        Refusal::HoldExpired => StatusBuilder::new(
            FailedPrecondition,
            "HOLD_EXPIRED",
            "the seat was not confirmed in time and is free for others: hold or book it again",
        ),
        Refusal::PresenceNotProven => StatusBuilder::new(
            FailedPrecondition,
            "PRESENCE_NOT_PROVEN",
            "type the code that the seat shows now, or ask the staff of the library to check you in",
        ),
        Refusal::TooLateToChange { minutes } => StatusBuilder::new(
            FailedPrecondition,
            "TOO_LATE",
            format!("a reservation is exchanged at least {minutes} minutes before its start: cancel it instead"),
        )
        .with("minutes", minutes),
        Refusal::TooManyReports { max } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("{max} of the seats that you have reported lately were in use: tell the staff instead"),
        )
        .with("rule", "false_reports")
        .with("max", max),

        Refusal::StrikeNotFound => {
            StatusBuilder::new(NotFound, "STRIKE_NOT_FOUND", "this person has no strike for this reservation")
        }
        Refusal::SuspensionInvalid { max_days } => StatusBuilder::new(
            InvalidArgument,
            "FIELD_INVALID",
            format!("a suspension ends in the future, and within {max_days} days"),
        )
        .with("max_days", max_days)
        .because_of("until", "it must be in the future, and near enough"),

        Refusal::WaitNotFound => {
            StatusBuilder::new(NotFound, "WAITLIST_ENTRY_NOT_FOUND", "you have no such place on a waitlist: list yours")
        }
        Refusal::WaitIsOver => {
            StatusBuilder::new(FailedPrecondition, "WAIT_OVER", "this wait is over already: there is nothing to leave")
        }
        Refusal::TooManyWaits { max } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("you wait for {max} seats, the most at once: leave one of the waitlists first"),
        )
        .with("rule", "max_waits")
        .with("max", max),
        Refusal::AlreadyWaiting => StatusBuilder::new(
            AlreadyExists,
            "ALREADY_WAITING",
            "you wait for exactly this already: list your places to see it",
        ),

        Refusal::TooFlexible { max_starts } => interval_invalid(format!(
            "it leaves more than {max_starts} starts to choose from: say more closely when you would come"
        ))
        .with("max_starts", max_starts),

        Refusal::RecipientNotFound { position } => {
            let problem = "there is no user of this name";
            StatusBuilder::new(
                NotFound,
                "RECIPIENT_NOT_FOUND",
                format!("recipient {} was not found, nothing was sent", position + 1),
            )
            .because_of(&format!("recipients[{position}]"), problem)
            .with("position", position)
        }
        Refusal::MessageNotFound => {
            StatusBuilder::new(NotFound, "MESSAGE_NOT_FOUND", "there is no such message among yours")
        }
        Refusal::TooManyBlocks { max } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("you have blocked {max} people, the most at once: unblock one of them first"),
        )
        .with("rule", "max_blocks")
        .with("max", max),
        Refusal::SessionNotFound => {
            StatusBuilder::new(NotFound, "SESSION_NOT_FOUND", "you have no such session: it has ended, or never was")
        }
        Refusal::AddressNotProven => StatusBuilder::new(
            FailedPrecondition,
            "ADDRESS_NOT_PROVEN",
            "this is not the newest code that was sent to your address, or it is a day old: ask for another",
        ),
        Refusal::WebhookNotFound => StatusBuilder::new(NotFound, "WEBHOOK_NOT_FOUND", "there is no such webhook"),
        Refusal::TooManyWebhooks { max } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("there are {max} webhooks, the most at once: delete one of them first"),
        )
        .with("rule", "max_webhooks")
        .with("max", max),
        Refusal::ReasonMissing => StatusBuilder::new(
            InvalidArgument,
            "FIELD_INVALID",
            "reason: whoever loses a seat is told why, so say it when you cancel for somebody else",
        )
        .with("field", "reason")
        .because_of("reason", "it is empty"),
        Refusal::ClockNotAhead => StatusBuilder::new(
            FailedPrecondition,
            "CLOCK_NOT_AHEAD",
            "the time of the log is not ahead of the clocks of the nodes: there is nothing to repair, and nothing was changed",
        ),
        Refusal::EffectChanged => StatusBuilder::new(
            Aborted,
            "EFFECT_CHANGED",
            "people who have booked would be affected in another way than the dry run has shown: make another dry run, \
             and send its digest",
        ),
        Refusal::ProviderNotFound => {
            StatusBuilder::new(NotFound, "PROVIDER_NOT_FOUND", "the library has no sign-in provider of this name")
        }
        Refusal::BelongsToAnother { field } => StatusBuilder::new(
            AlreadyExists,
            "BELONGS_TO_ANOTHER",
            format!(
                "another account has this {}: ask the staff of the library to link your accounts",
                field.as_str().replace('_', " ")
            ),
        )
        .with("field", field.as_str()),
        Refusal::ClaimMissing { field } => StatusBuilder::new(
            FailedPrecondition,
            "CLAIM_MISSING",
            format!(
                "the sign-in provider did not send the {}, which a new account needs: ask the staff of the library",
                field.as_str().replace('_', " ")
            ),
        )
        .with("field", field.as_str()),
        Refusal::PersonEnded => StatusBuilder::new(
            PermissionDenied,
            "ACCOUNT_ENDED",
            "this account has ended: ask the staff of the library if you think that it should not",
        ),
        Refusal::EndsBefore { end } => StatusBuilder::new(
            FailedPrecondition,
            "ACCOUNT_ENDS",
            format!("this account ends on {}, before the reservation does: choose an earlier time", time::shown(end)),
        )
        .with("end_time", time::shown(end)),
        Refusal::ResetCodeInvalid => StatusBuilder::new(
            PermissionDenied,
            "RESET_CODE_INVALID",
            "this code is wrong, was used or has expired: ask for another one",
        ),
        Refusal::WritesToStaffOnly => {
            StatusBuilder::new(PermissionDenied, "STAFF_ONLY", "in this library, users write to the staff only")
        }
        Refusal::NoGroupMaySignIn => StatusBuilder::new(
            PermissionDenied,
            "GROUP_NOT_ADMITTED",
            "none of your groups may sign in here: ask the staff of the library if you think that one should",
        ),
        Refusal::SettingsChanged { revision } => StatusBuilder::new(
            Aborted,
            "ETAG_MISMATCH",
            format!("the settings were changed meanwhile, they are at revision {revision}: start from there"),
        )
        .with("revision", revision),
        Refusal::SettingsNotKept => StatusBuilder::new(
            NotFound,
            "REVISION_NOT_FOUND",
            "this revision of the settings never was, or is no longer kept: list the revisions",
        ),
        Refusal::TokenNotFound => {
            StatusBuilder::new(NotFound, "TOKEN_NOT_FOUND", "there is no such token: it has ended, or never was")
        }
        Refusal::TooManyTokens { max } => StatusBuilder::new(
            ResourceExhausted,
            QUOTA_EXCEEDED,
            format!("there are {max} tokens, the most at once: revoke one of them first"),
        )
        .with("rule", "max_tokens")
        .with("max", max),
        Refusal::TokenEndInvalid { max_days } => StatusBuilder::new(
            InvalidArgument,
            "FIELD_INVALID",
            format!("expire_time: a token ends in the future, and within {max_days} days"),
        )
        .with("max_days", max_days),
        Refusal::OnlyForGroups { area: _ } => StatusBuilder::new(
            PermissionDenied,
            "ONLY_FOR_GROUPS",
            "only some groups may book here then, and you are in none of them: ask the staff of the library if you think \
             that you should be",
        ),
        Refusal::UpgradeUnfinished => StatusBuilder::new(
            FailedPrecondition,
            "UPGRADE_UNFINISHED",
            "this is new in a release to which the cluster is still being upgraded, nothing was changed: an admin has \
             to finish the upgrade first, with: carrel cluster finish-upgrade",
        ),
    }
}

fn interval_invalid(problem: String) -> StatusBuilder {
    StatusBuilder::new(Code::InvalidArgument, "INTERVAL_INVALID", format!("interval: {problem}"))
        .because_of("interval", &problem)
}

fn in_words(state: StateName) -> &'static str {
    match state {
        StateName::Held => "held and not confirmed yet",
        StateName::Confirmed => "confirmed and not checked in",
        StateName::CheckedIn => "checked in",
        StateName::Away => "away",
        StateName::Expired => "expired",
        StateName::Cancelled => "cancelled",
        StateName::Displaced => "displaced",
        StateName::NoShow => "a no-show",
        StateName::Released => "released",
        StateName::Completed => "completed",
    }
}

// === What is wrong with a request by itself ===

impl From<Invalid> for Status {
    fn from(invalid: Invalid) -> Self {
        let Invalid { reason, fields } = invalid;
        let reason = match reason {
            InvalidReason::Field => "FIELD_INVALID",
            InvalidReason::Interval => "INTERVAL_INVALID",
            InvalidReason::PageToken => "PAGE_TOKEN_INVALID",
            InvalidReason::ResumeToken => "RESUME_TOKEN_INVALID",
        };
        let message: Vec<_> =
            fields.iter().map(|InvalidField { field, problem }| format!("{field}: {problem}")).collect();
        let mut no = StatusBuilder::new(Code::InvalidArgument, reason, message.join("; "));
        no.invalid = fields;
        no.into_status()
    }
}

/// Returns the faults of a catalogue, up to [`FAULTS_MAX`].
#[must_use]
pub fn catalog_invalid(faults: &[Fault]) -> Status {
    let first = faults.first().map(ToString::to_string).unwrap_or_default();
    let message = match faults.len() {
        0 | 1 => format!("the catalogue was not imported: {first}"),
        count => format!("the catalogue has {count} faults and was not imported, the first: {first}"),
    };
    let mut no =
        StatusBuilder::new(Code::InvalidArgument, "CATALOG_INVALID", message).with("fault_count", faults.len());
    let told = faults.iter().take(FAULTS_MAX);
    no.invalid =
        told.map(|fault| InvalidField { field: fault.place.to_string(), problem: fault.problem.clone() }).collect();
    no.into_status()
}

/// Refuses a file that is not read at all, for example because its format is unknown.
#[must_use]
pub fn file_unreadable(why: &str) -> Status {
    StatusBuilder::new(Code::InvalidArgument, "FILE_UNREADABLE", why).into_status()
}

/// Refuses a request whose bytes are not a valid message.
#[must_use]
pub fn malformed_message() -> Status {
    let message =
        "the request is not a message that this method takes: check that client and server are of one version";
    StatusBuilder::new(Code::InvalidArgument, "FIELD_INVALID", message).into_status()
}

/// Refuses a streaming method that was called through the exchange service.
#[must_use]
pub fn not_on_a_shared_stream(method: &str) -> Status {
    let message = format!("{method} is a stream itself, and has a call of its own");
    StatusBuilder::new(Code::InvalidArgument, "FIELD_INVALID", message).into_status()
}

#[must_use]
pub fn message_too_large(max_bytes: usize) -> Status {
    let message = format!("the request is larger than {} KiB, the most that this method takes", max_bytes / 1024);
    StatusBuilder::new(Code::InvalidArgument, "FIELD_INVALID", message).with("max_bytes", max_bytes).into_status()
}

/// Refuses a body that is not JSON.
#[must_use]
pub fn malformed_json(problem: &serde_json::Error) -> Status {
    StatusBuilder::new(Code::InvalidArgument, "FIELD_INVALID", format!("the body is not valid JSON: {problem}"))
        .into_status()
}

/// Refuses a body in a method whose fields are in the address.
#[must_use]
pub fn no_body_here() -> Status {
    let message = "this method takes no body: write its fields into the address, as in ?page_size=20";
    StatusBuilder::new(Code::InvalidArgument, "FIELD_INVALID", message).into_status()
}

/// Refuses an address of the JSON API that belongs to no method.
#[must_use]
pub fn no_such_path() -> Status {
    let message = "no method has this address: /openapi.json lists all of them, and /api shows them";
    StatusBuilder::new(Code::NotFound, "PATH_NOT_FOUND", message).into_status()
}

/// Refuses an HTTP method that an address does not have. `allowed` lists the others, such as "GET, POST".
#[must_use]
pub fn other_http_method(allowed: &str) -> Status {
    let message = format!("this address takes {allowed} only");
    StatusBuilder::new(Code::InvalidArgument, "HTTP_METHOD_INVALID", message).into_status()
}

/// Refuses a body of another type than JSON.
#[must_use]
pub fn no_json() -> Status {
    let message = "the body must be JSON, with the header \"content-type: application/json\"";
    StatusBuilder::new(Code::InvalidArgument, "CONTENT_TYPE_INVALID", message).into_status()
}

/// Refuses an address that contains a session token. Addresses are stored in logs and in the history of browsers.
#[must_use]
pub fn token_in_address() -> Status {
    let message = "a token does not belong into an address, because addresses are stored in many places: log out of this \
                   session, and send the next token as \"authorization: Bearer TOKEN\"";
    StatusBuilder::new(Code::InvalidArgument, "TOKEN_IN_ADDRESS", message).into_status()
}

// === Who asks ===

/// Refuses a page of another site that no admin has allowed.
#[must_use]
pub fn origin_not_allowed(origin: &str) -> Status {
    let message =
        format!("pages of {origin} may not call this service: an admin can add them to the setting allowed_origins");
    StatusBuilder::new(Code::PermissionDenied, "ORIGIN_NOT_ALLOWED", message).with("origin", origin).into_status()
}

#[must_use]
pub fn no_session() -> Status {
    let message = "log in first: this needs a session; a program sends it as \"authorization: Bearer TOKEN\"";
    StatusBuilder::new(Code::Unauthenticated, "SESSION_EXPIRED", message).into_status()
}

#[must_use]
pub fn malformed_session() -> Status {
    let message = "the session token is not one that this service gives out: log in again and send it unchanged as \
                   \"authorization: Bearer TOKEN\"";
    StatusBuilder::new(Code::Unauthenticated, "SESSION_EXPIRED", message).into_status()
}

/// Refuses a right password that is not enough.
#[must_use]
pub fn code_needed() -> Status {
    let message = "this account also needs a one-time code: type the code that your authenticator app shows";
    StatusBuilder::new(Code::Unauthenticated, "CODE_NEEDED", message).into_status()
}

#[must_use]
pub fn code_invalid() -> Status {
    let message = "the one-time code is wrong, or was used: wait for the next one that your app shows";
    StatusBuilder::new(Code::Unauthenticated, "CODE_INVALID", message).into_status()
}

/// Refuses a program's token whose scopes do not include a method.
#[must_use]
pub fn scope_missing(scope: TokenScope) -> Status {
    let message = format!("this token lacks the scope {}: ask an admin for one that has it", scope.as_str());
    StatusBuilder::new(Code::PermissionDenied, "SCOPE_MISSING", message).with("scope", scope.as_str()).into_status()
}

/// Refuses a program's token for a method that only people may call.
#[must_use]
pub fn people_only() -> Status {
    let message = "only a person may do this, who has logged in: the token of a program is not enough";
    StatusBuilder::new(Code::PermissionDenied, "PEOPLE_ONLY", message).into_status()
}

/// Refuses a login. The text is the same whether the name or the password is wrong.
#[must_use]
pub fn credentials_invalid() -> Status {
    let message = "this name and password do not belong together: check both and try again";
    StatusBuilder::new(Code::Unauthenticated, "CREDENTIALS_INVALID", message).into_status()
}

/// Refuses a registration where only staff create accounts.
#[must_use]
pub fn registration_closed() -> Status {
    let message = "accounts are made by the staff here: ask them for one";
    StatusBuilder::new(Code::PermissionDenied, "REGISTRATION_CLOSED", message).into_status()
}

/// Refuses an e-mail address if no mail server is configured, because its code would never arrive.
#[must_use]
pub fn no_mail_here() -> Status {
    let message = "this library sends no mail: what there is to tell you is in your inbox";
    StatusBuilder::new(Code::FailedPrecondition, "MAIL_NOT_SENT", message).into_status()
}

impl From<PasswordError> for Status {
    fn from(error: PasswordError) -> Self {
        match error {
            PasswordError::Busy => {
                let message = "too many people are logging in at this moment: try again in a second";
                StatusBuilder::new(Code::ResourceExhausted, "RATE_LIMITED", message)
                    .retry_after(PASSWORDS_RETRY)
                    .into_status()
            }
            PasswordError::OutOfOrder => out_of_order(),
        }
    }
}

/// Refuses a caller that sends more requests than allowed.
#[must_use]
pub fn too_fast(per_second: u32, wait: Duration) -> Status {
    let wait = wait.max(Duration::from_millis(1));
    let message = format!(
        "more than {per_second} requests a second came from here, nothing was changed: come back in {} ms",
        wait.as_millis()
    );
    StatusBuilder::new(Code::ResourceExhausted, "RATE_LIMITED", message)
        .with("per_second", per_second)
        .retry_after(wait)
        .into_status()
}

/// Refuses a login because there are too many from one address. Most readers of this text have tried only once.
#[must_use]
pub fn too_many_log_ins(per_second: u32, wait: Duration) -> Status {
    let seconds = whole_seconds(wait);
    let message = format!("many people are logging in from your network at this moment: try again in {seconds} s");
    StatusBuilder::new(Code::ResourceExhausted, "RATE_LIMITED", message)
        .with("log_ins_per_second", per_second)
        .with("seconds", seconds)
        .retry_after(wait.max(Duration::from_millis(1)))
        .into_status()
}

/// Refuses an attempt on an account that is slowed down after wrong passwords, possibly by a stranger. Clients do not
/// retry automatically, because the same wrong password would only prolong the wait.
#[must_use]
pub fn too_many_wrong_passwords(wait: Duration) -> Status {
    let seconds = whole_seconds(wait);
    let message = format!(
        "too many wrong passwords were tried for this account, perhaps by another person: try again in {seconds} s"
    );
    StatusBuilder::new(Code::ResourceExhausted, "TOO_MANY_WRONG_PASSWORDS", message)
        .with("seconds", seconds)
        .retry_after(wait)
        .into_status()
}

/// Refuses a log-in because the directory with the password does not answer. The reason is no code for a broken node,
/// so clients do not ask the other nodes, which would wait for the same directory.
#[must_use]
pub fn directory_unavailable() -> Status {
    let message = "the password cannot be checked, because the institution's directory does not answer: try again in a few \
                   minutes; people who are logged in stay so";
    StatusBuilder::new(Code::FailedPrecondition, "DIRECTORY_UNAVAILABLE", message).into_status()
}

/// Refuses a log-in with the right password, because the directory wants another one.
#[must_use]
pub fn password_expired() -> Status {
    let message = "your password has expired: change it where your institution lets you, and then log in here";
    StatusBuilder::new(Code::PermissionDenied, "PASSWORD_EXPIRED", message).into_status()
}

/// Refuses a log-in because the directory or the library system has blocked the person.
#[must_use]
pub fn account_blocked() -> Status {
    let message = "your account or your library card is blocked: ask the staff of the library";
    StatusBuilder::new(Code::PermissionDenied, "ACCOUNT_BLOCKED", message).into_status()
}

/// Refuses a sign-in that did not come through the proxy which verifies people.
#[must_use]
pub fn not_through_the_proxy() -> Status {
    let message = "this address works only through the log-in of your institution: begin on the page of the library, or tell \
                   its staff if you did";
    StatusBuilder::new(Code::PermissionDenied, "NOT_THROUGH_PROXY", message).into_status()
}

/// Rounds up, so that a retry after this time is not too early.
fn whole_seconds(wait: Duration) -> u64 {
    wait.as_secs() + u64::from(wait.subsec_nanos() > 0)
}

#[must_use]
pub fn too_many_letters(per_minute: u32, wait: Duration) -> Status {
    let wait = wait.max(Duration::from_millis(1));
    let message = format!(
        "more than {per_minute} letters a minute came from you, this one was not sent: come back in {} s",
        wait.as_secs() + 1
    );
    StatusBuilder::new(Code::ResourceExhausted, "RATE_LIMITED", message)
        .with("per_minute", per_minute)
        .retry_after(wait)
        .into_status()
}

/// Refuses a stream of free seats. A client can read the numbers one by one instead.
#[must_use]
pub fn too_many_watchers(max: u32) -> Status {
    let message = "many pages follow the free seats here already: read /free.json every 30 seconds instead";
    StatusBuilder::new(Code::ResourceExhausted, "RATE_LIMITED", message)
        .with("max", max)
        .retry_after(WATCHERS_RETRY)
        .into_status()
}

#[must_use]
pub fn still_asking(waited: Duration) -> Status {
    let message = format!(
        "another request of yours for a seat has had no answer for {} s, nothing was changed by this one: try it again",
        waited.as_secs()
    );
    StatusBuilder::new(Code::ResourceExhausted, "RATE_LIMITED", message).retry_after(OVERLOADED_RETRY).into_status()
}

#[must_use]
pub fn too_many_at_once(what: &str, max: usize) -> Status {
    let message =
        format!("there are {max} {what} already, the most that one account may have here: let some end first");
    StatusBuilder::new(Code::ResourceExhausted, "RATE_LIMITED", message)
        .with("max", max)
        .retry_after(OVERLOADED_RETRY)
        .into_status()
}

// === What the cluster cannot do at present ===

/// Explains why a write failed.
#[must_use]
pub fn write_error(error: WriteError) -> Status {
    match error {
        WriteError::NoLeader => StatusBuilder::new(
            Code::Unavailable,
            "NO_QUORUM",
            "no majority of the cluster can be reached, nothing was changed: try again in a moment",
        )
        .retry_after(NO_LEADER_RETRY)
        .into_status(),
        WriteError::Overloaded => StatusBuilder::new(
            Code::ResourceExhausted,
            "OVERLOADED",
            "the cluster has more to do than it can take on, nothing was changed: try again in a moment",
        )
        .retry_after(OVERLOADED_RETRY)
        .into_status(),
        WriteError::Full => StatusBuilder::new(
            Code::Unavailable,
            "STORAGE_FULL",
            "too few nodes of the cluster have room on their disks, nothing was changed: try again when there is \
             some",
        )
        .retry_after(STORAGE_FULL_RETRY)
        .into_status(),
        WriteError::Expired => StatusBuilder::new(
            Code::DeadlineExceeded,
            "DEADLINE_EXCEEDED",
            "the time of this call was over before anything was done, nothing was changed: give it more",
        )
        .into_status(),
        WriteError::EarlierRelease => StatusBuilder::new(
            Code::Unavailable,
            "EARLIER_RELEASE",
            "a node of the cluster does not answer, or is of a release that does not know this, nothing was \
             changed: try again once all nodes are there and up to date",
        )
        .retry_after(STORAGE_FULL_RETRY)
        .into_status(),
        WriteError::TooLarge => StatusBuilder::new(
            Code::InvalidArgument,
            "REQUEST_TOO_LARGE",
            "the request is larger than the cluster takes, nothing was changed: split it",
        )
        .into_status(),
        WriteError::Unknown => StatusBuilder::new(
            Code::Unavailable,
            "OUTCOME_UNKNOWN",
            "it is not known whether this was done: repeat it with the same request_id, which does it at most once",
        )
        .retry_after(UNKNOWN_RETRY)
        .into_status(),
        WriteError::NotServing(why) => not_serving(why),
    }
}

/// Explains why a read failed.
#[must_use]
pub fn read_error(error: ReadError) -> Status {
    match error {
        ReadError::NoQuorum => StatusBuilder::new(
            Code::Unavailable,
            "NO_QUORUM",
            "no majority of the cluster can be reached: try again, or ask for max_staleness if older answers will do",
        )
        .retry_after(NO_LEADER_RETRY)
        .into_status(),
        ReadError::Behind => StatusBuilder::new(
            Code::Unavailable,
            "REPLICA_BEHIND",
            "this node has not caught up with what was asked for: try again, or ask another node",
        )
        .retry_after(BEHIND_RETRY)
        .into_status(),
        ReadError::ForeignToken => resume_token_expired(),
        ReadError::NotServing(why) => not_serving(why),
    }
}

/// Explains why this node serves nobody.
#[must_use]
pub fn not_serving(why: NotServing) -> Status {
    let (reason, message) = match why {
        NotServing::NotJoined => ("NOT_SERVING", "this node has not joined a cluster yet: ask another node"),
        NotServing::Forming => ("FORMING", "the cluster is being formed: try again in a moment"),
        NotServing::Draining => ("DRAINING", "this node is shutting down: ask another node"),
        NotServing::DiskFull => ("STORAGE_FULL", "the disk of this node is full: ask another node"),
        NotServing::Removed => ("NOT_SERVING", "this node was taken out of the cluster: ask another node"),
        NotServing::DiskProblem(_) => {
            ("NOT_SERVING", "the disk of this node lacks entries that were confirmed: ask another node")
        }
    };
    StatusBuilder::new(Code::Unavailable, reason, message).retry_after(NOT_SERVING_RETRY).into_status()
}

/// Refuses a token whose following items are partly deleted. The details have a token from which to continue.
#[must_use]
pub fn items_let_go(from_here: &str) -> Status {
    let message = "this token is too old: the oldest of what came after it made room for newer things; start again \
                   without a token, or with the one in resume_token";
    StatusBuilder::new(Code::OutOfRange, "RESUME_TOKEN_EXPIRED", message).with("resume_token", from_here).into_status()
}

/// Refuses a token that is older than the remembered changes of a seat map.
#[must_use]
pub fn changes_let_go() -> Status {
    let message = "what has changed since this token is not kept any more: start again without one";
    StatusBuilder::new(Code::OutOfRange, "RESUME_TOKEN_EXPIRED", message).into_status()
}

/// Refuses a token from another history of the cluster.
#[must_use]
pub fn resume_token_expired() -> Status {
    let message = "the token is not of this cluster's history: start again without one";
    StatusBuilder::new(Code::OutOfRange, "RESUME_TOKEN_EXPIRED", message).into_status()
}

/// Refuses a request for a presence code before the leader has drawn the key, which it does first of all.
#[must_use]
pub fn no_codes_yet() -> Status {
    let message = "seats show no codes yet: try again in a second";
    StatusBuilder::new(Code::Unavailable, "PRESENCE_PENDING", message).retry_after(CALENDAR_RETRY).into_status()
}

/// Ends a stream whose client does not read.
#[must_use]
pub fn slow_consumer() -> Status {
    let message = "nothing was read from this stream for too long: open it again with the last resume token";
    StatusBuilder::new(Code::ResourceExhausted, "SLOW_CONSUMER", message).retry_after(NOT_SERVING_RETRY).into_status()
}

#[must_use]
pub fn took_too_long(ceiling: Duration) -> Status {
    let message = format!(
        "this took longer than {:.1} s; if it was to change something, repeat it with the same request_id",
        ceiling.as_secs_f64()
    );
    StatusBuilder::new(Code::DeadlineExceeded, "DEADLINE_EXCEEDED", message).into_status()
}

/// Refuses a request that needs Postgres, because it cannot be read.
#[must_use]
pub fn history_unavailable(why: &HistoryReadError) -> Status {
    let (reason, text, retry) = match why {
        HistoryReadError::Busy => {
            ("REPORTS_BUSY", "other reports are being made: try again in a moment", OVERLOADED_RETRY)
        }
        HistoryReadError::TooLong => {
            ("REPORT_TOO_LONG", "this takes too long: ask for less at a time, or later", HISTORY_RETRY)
        }
        HistoryReadError::Unreadable(_) => (
            "HISTORY_UNAVAILABLE",
            "the record of older history and reports cannot be read at present; bookings go on: try again later",
            HISTORY_RETRY,
        ),
    };
    StatusBuilder::new(Code::Unavailable, reason, text).retry_after(retry).into_status()
}

#[must_use]
pub fn out_of_order() -> Status {
    let message = "this node is out of order: ask another node";
    StatusBuilder::new(Code::Unavailable, "NOT_SERVING", message).retry_after(NOT_SERVING_RETRY).into_status()
}

#[cfg(test)]
mod tests {
    use carrel_domain::id::ClaimId;
    use carrel_domain::time::Timestamp;
    use tonic_types::StatusExt;

    use super::*;

    #[test]
    fn standard_details_and_ours_are_read_from_one_status() {
        let mut taken = explained(Refusal::SeatTaken);
        taken.alternatives.seats = vec![v1::Seat { label: "R 102".to_owned(), ..Default::default() }];
        let status = taken.into_status();
        let details = pb::Status::decode(status.details()).expect("a google.rpc.Status").details;
        let ours = details.iter().find(|any| any.type_url.ends_with("/carrel.v1.Alternatives")).expect("alternatives");
        let free = v1::Alternatives::decode(ours.value.as_slice()).expect("seats").seats;
        assert_eq!(free[0].label, "R 102");
        let info = status.get_details_error_info().expect("an ErrorInfo");
        assert_eq!((info.reason.as_str(), info.domain.as_str()), ("SEAT_TAKEN", DOMAIN));

        let pending = to_status(Refusal::CalendarPending);
        let delay = pending.get_details_retry_info().and_then(|info| info.retry_delay);
        assert_eq!((pending.code(), delay), (Code::Unavailable, Some(CALENDAR_RETRY)));

        let early = to_status(Refusal::CheckInTooEarly { opens_at: Timestamp(0) });
        let info = early.get_details_error_info().expect("an ErrorInfo");
        assert_eq!(info.metadata.get("opens_at").map(String::as_str), Some("1970-01-01T00:00:00Z"));
    }

    #[test]
    fn every_wrong_field_is_named() {
        let mut invalid = Invalid::field("seat", "it is empty");
        invalid.fields.extend(Invalid::field("text", "it is empty").fields);
        let status = Status::from(invalid);
        let bad = status.get_details_bad_request().expect("a BadRequest");
        let fields: Vec<_> = bad.field_violations.iter().map(|violation| violation.field.as_str()).collect();
        assert_eq!(fields, ["seat", "text"]);
        assert_eq!(status.message(), "seat: it is empty; text: it is empty");
    }

    #[test]
    fn every_rule_that_fails_is_told_and_every_quota_in_the_standard_form_too() {
        let full = Refusal::TooManyOnDay { max: 2 };
        let failing = vec![Refusal::Closed, full, Refusal::SeatTaken];
        let interval = Interval::new(Timestamp(0), Timestamp(1)).expect("a microsecond");
        let status = unmet(Refusal::Closed, Some(interval), &Explanation { failing, ..Explanation::default() });
        let details = pb::Status::decode(status.details()).expect("a google.rpc.Status").details;
        let ours = details.iter().find(|any| any.type_url.ends_with("/carrel.v1.FailingRules")).expect("rules");
        let rules = v1::FailingRules::decode(ours.value.as_slice()).expect("rules").rules;
        let reasons: Vec<&str> = rules.iter().map(|rule| rule.reason.as_str()).collect();
        assert_eq!(reasons, ["CLOSED", "QUOTA_EXCEEDED", "SEAT_TAKEN"]);
        let quota = status.get_details_quota_failure().expect("a QuotaFailure");
        assert_eq!(quota.violations[0].subject, "max_per_day");
        assert!(!details.iter().any(|any| any.type_url.ends_with("/carrel.v1.Alternatives")));
    }

    #[test]
    fn sentences_are_for_people() {
        for refusal in [
            Refusal::SessionExpired,
            Refusal::NotPermitted,
            Refusal::OwnOverlap { claim: ClaimId(4) },
            Refusal::StateConflict { state: StateName::Cancelled },
            Refusal::TooManyMinutes { max_per_day: 480, left: 0 },
        ] {
            let status = to_status(refusal);
            assert!(!status.message().contains(['{', '}']), "{}", status.message());
            assert!(status.get_details_error_info().is_some());
        }
    }
}
