//! Converts events and states into rows. This is the only translation from the domain to the tables, and it has no side
//! effects.
//!
//! Tables that mirror the state have one row for each object, with its current values; history tables only grow.
//! Details of the catalogue and of announcements come from the view that Postgres is catching up with. This is safe
//! because a catalogue only grows, and an announcement that was deleted in the meantime need not be written.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use carrel_domain::account::{Role, RoleName, Strike};
use carrel_domain::api_token::ApiTokenChange;
use carrel_domain::claim::{Claim, ClaimState, Origin, StateName};
use carrel_domain::event::{Actor, Cause, Change, Event, Reason, UserRow};
use carrel_domain::id::{ClaimId, Position, UserId};
use carrel_domain::inbox::Stream;
use carrel_domain::outbox::EntryEvents;
use carrel_domain::password_reset::ResetStep;
use carrel_domain::query::Announcement;
use carrel_domain::state::State;
use carrel_domain::strike::StrikeCause;
use carrel_domain::time::Timestamp;
use carrel_domain::waitlist::{Scope, Wait, WaitState};
use serde::Serialize;
use serde_json::json;

use crate::tables::SqlTable;

/// Value of one column. Every number is a bigint, so that no table has to change when the domain grows.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum ColumnValue {
    Number(Option<i64>),
    Flag(bool),
    Text(Option<Cow<'static, str>>),
    Time(Option<Timestamp>),
    /// JSON text as serde_json formats it.
    Json(String),
}

/// Values in the order of the table's columns.
pub type TableRow = Vec<ColumnValue>;

/// Key of a row. Most tables have one key column; then the second value is 0.
pub type TableRowKey = (i64, i64);

/// Changes of one transaction. It has only the last state of each row, because one statement may change a row only
/// once.
#[derive(Debug, Default)]
pub struct RowChanges {
    /// New values of the row, or `None` to delete it.
    pub rows: BTreeMap<SqlTable, BTreeMap<TableRowKey, Option<TableRow>>>,
    /// Keys of reservations that are new in this transaction, so no table has them yet.
    pub new_claims: BTreeSet<TableRowKey>,
    /// Ids of deleted users, whose rows are deleted.
    pub forgotten: BTreeSet<i64>,
    /// Ids of merged users, each with the id of the account that stays, in order.
    pub merged: Vec<(i64, i64)>,
    pub history: BTreeMap<SqlTable, Vec<TableRow>>,
    pub event_count: usize,
}

impl RowChanges {
    /// Adds the events of a log entry. Entries must come in order.
    pub fn add(&mut self, told: &EntryEvents, lineage: u32, view: &State) {
        for (ordinal, event) in told.events.iter().enumerate() {
            self.event_count += 1;
            self.change(&event.change, view);
            let place = EventPosition { lineage, told, ordinal };
            let (table, row) = place.history(event);
            self.history.entry(table).or_default().push(row);
        }
    }

    /// Returns how many rows the transaction writes.
    pub fn row_count(&self) -> usize {
        self.rows.values().map(BTreeMap::len).sum::<usize>() + self.history.values().map(Vec::len).sum::<usize>()
    }

    fn change(&mut self, change: &Change, view: &State) {
        match change {
            Change::Claim { before, after } => {
                let row = claim(after);
                if before.is_none() {
                    self.new_claims.insert(SqlTable::Claims.key(&row));
                }
                self.put(SqlTable::Claims, row);
            }
Change::ClaimsReassigned { claims } => {
    // Each row costs as much as an event, and the count limits the size of a transaction.
    self.event_count += claims.len();
    claims.iter().for_each(|after| self.put(SqlTable::Claims, claim(after)));
}
Change::UsersMerged { from, into } => self.merged.push((number(from.0), number(into.0))),
            Change::Wait { before: _, after } => self.put(SqlTable::Waits, wait(after)),
            Change::User { before: _, after } => self.put(SqlTable::Users, user(after)),
            Change::Strike { user, before: _, after } => self.put(SqlTable::Strikes, strike(*user, after)),
            Change::ReadUpTo { user, before: _, after } => self.put(SqlTable::DeliveryMarks, mark(*user, *after)),
            Change::UserDeleted { user } => {
                let id = number(user.0);
                self.forgotten.insert(id);
                for table in [SqlTable::Users, SqlTable::DeliveryMarks] {
                    self.rows.entry(table).or_default().insert((id, 0), None);
                }
                if let Some(strikes) = self.rows.get_mut(&SqlTable::Strikes) {
                    strikes.retain(|(of, _), _| *of != id);
                }
            }
            Change::CatalogReplaced { revision: _ } => {
                for table in [SqlTable::Branches, SqlTable::Areas, SqlTable::Seats] {
                    rows_of(view, table).for_each(|row| self.put(table, row));
                }
            }
            Change::ItemAppended {
                stream: stream @ (Stream::Everyone | Stream::Branch(_) | Stream::Role(_)),
                position,
            } => {
                if let Some(announced) = view.announcement(*stream, *position) {
                    self.put(SqlTable::Announcements, announcement(&announced));
                }
            }
            Change::ItemRemoved { stream: Stream::Everyone | Stream::Branch(_) | Stream::Role(_), position } => {
                let key = (number(position.index), i64::from(position.ordinal));
                self.rows.entry(SqlTable::Announcements).or_default().insert(key, None);
            }
            // Messages between users and blocks are private. Opening hours are in the catalogue's files.
            Change::ItemAppended { stream: Stream::User(_), .. }
            | Change::ItemRemoved { stream: Stream::User(_), .. }
            | Change::Block { .. }
            | Change::ReachChanged { .. }
            | Change::Webhook { .. }
            | Change::CalendarFilled { .. }
            | Change::PresenceKeySet { .. }
            // Archived reservations stay in Postgres unchanged.
            | Change::ClaimsLetGo { .. }
            | Change::PseudonymKeySet
            | Change::RulesRaised { .. }
            // Profiles are personal data and stay in the state.
            | Change::Profile { .. }
            | Change::SettingsChanged { .. }
            | Change::ApiToken { .. }
            | Change::SecondFactor { .. }
            | Change::PasswordReset { .. }
            | Change::ClockRepaired { .. } => {}
        }
    }

    fn put(&mut self, table: SqlTable, row: TableRow) {
        self.rows.entry(table).or_default().insert(table.key(&row), Some(row));
    }
}

/// Returns every row of a mirrored table, ordered by key.
pub fn rows_of(state: &State, table: SqlTable) -> Box<dyn Iterator<Item = TableRow> + Send + '_> {
    let catalog = state.catalog();
    match table {
        SqlTable::Branches => Box::new(catalog.every_branch().map(|(id, branch)| {
            vec![
                int(id.0),
                text(branch.slug.as_str()),
                text(branch.title.as_str()),
                text(branch.time_zone.as_str()),
                ColumnValue::Flag(branch.retired),
            ]
        })),
        SqlTable::Areas => Box::new(catalog.every_area().map(|(id, area)| {
            vec![
                int(id.0),
                int(area.branch.0),
                text(area.slug.as_str()),
                text(area.title.as_str()),
                ColumnValue::Flag(area.retired),
            ]
        })),
        SqlTable::Seats => Box::new(catalog.seats().map(|(id, seat)| {
            let amenities: Vec<&str> = seat.amenities.iter().map(|amenity| amenity.as_str()).collect();
            vec![
                int(id.0),
                int(seat.branch.0),
                int(seat.area.0),
                text(seat.slug.as_str()),
                text(seat.label.as_str()),
                ColumnValue::Json(json!(amenities).to_string()),
                ColumnValue::Flag(seat.accessible),
                ColumnValue::Number(Some(seat.x_cm.into())),
                ColumnValue::Number(Some(seat.y_cm.into())),
                ColumnValue::Flag(seat.retired),
            ]
        })),
        SqlTable::Users => Box::new(state.every_user().map(|row| user(&row))),
        SqlTable::Claims => Box::new(state.every_claim().map(|of| claim(&of))),
        SqlTable::Waits => Box::new(state.every_wait().map(wait)),
        SqlTable::Strikes => {
            // The state orders them by user and time. They are sorted by key, because Postgres is read in that order.
            let mut rows: Vec<TableRow> = state.every_strike().map(|(user, of)| strike(user, &of)).collect();
            rows.sort_by_key(|row| table.key(row));
            Box::new(rows.into_iter())
        }
        SqlTable::Announcements => Box::new(state.every_announcement().map(|of| announcement(&of))),
        SqlTable::DeliveryMarks => Box::new(state.every_mark().map(|(user, position)| mark(user, position))),
        SqlTable::ClaimTransitions | SqlTable::Audit => Box::new(std::iter::empty()),
    }
}

fn claim(claim: &Claim) -> TableRow {
    vec![
        ColumnValue::Number(Some(number(claim.id.0))),
        int(claim.seat.0),
        time(claim.interval.start()),
        time(claim.interval.end()),
        optional(claim.holder.map(|holder| holder.0)),
        word(origin(claim.origin)),
        word(state_name(claim.state.name())),
        ColumnValue::Time(claim.deadline()),
        int(claim.policy.0),
        int(claim.revision),
        time(claim.created_at),
        time(claim.changed_at),
        optional(claim.previous.map(|previous| previous.0)),
        optional(claim.wait.map(|wait| wait.0)),
        ColumnValue::Flag(claim.exempt),
    ]
}

fn wait(wait: &Wait) -> TableRow {
    let (scope, place) = match wait.need.place {
        Scope::Seat(id) => ("SEAT", id.0),
        Scope::Area(id) => ("AREA", id.0),
        Scope::Branch(id) => ("BRANCH", id.0),
    };
    let (state, claim) = wait_state(wait.state);
    let amenities: Vec<&str> = wait.need.amenities.iter().map(|amenity| amenity.as_str()).collect();
    let passed: Vec<u32> = wait.passed.iter().map(|seat| seat.0).collect();
    vec![
        ColumnValue::Number(Some(number(wait.id.0))),
        ColumnValue::Number(Some(number(wait.user.0))),
        word(scope),
        int(place),
        ColumnValue::Json(json!(amenities).to_string()),
        ColumnValue::Flag(wait.need.accessible),
        time(wait.interval.start()),
        time(wait.interval.end()),
        int(wait.minutes),
        word(state),
        optional(claim.map(|claim| claim.0)),
        ColumnValue::Number(Some(number(wait.rank))),
        int(wait.missed),
        ColumnValue::Json(json!(passed).to_string()),
        time(wait.created_at),
        time(wait.changed_at),
    ]
}

fn user(user: &UserRow) -> TableRow {
    let (role, branches) = role(&user.role);
    vec![
        ColumnValue::Number(Some(number(user.id.0))),
        text(user.name.as_str()),
        word(role),
        ColumnValue::Json(json!(branches).to_string()),
        time(user.created_at),
        ColumnValue::Time(user.suspended_until),
        ColumnValue::Flag(user.needs_accessible),
    ]
}

fn strike(user: UserId, strike: &Strike) -> TableRow {
    vec![
        ColumnValue::Number(Some(number(user.0))),
        ColumnValue::Number(Some(number(strike.claim.0))),
        time(strike.at),
        word(match strike.cause {
            StrikeCause::NoShow => "NO_SHOW",
            StrikeCause::Released => "RELEASED",
            StrikeCause::LateCancel => "LATE_CANCEL",
        }),
        ColumnValue::Flag(strike.waived),
    ]
}

fn announcement(announced: &Announcement) -> TableRow {
    let (audience, branch, role) = match announced.stream {
        // Messages to a single user are never announced.
        Stream::Everyone | Stream::User(_) => ("EVERYONE", None, None),
        Stream::Branch(branch) => ("BRANCH", Some(branch.0.into()), None),
        Stream::Role(role) => ("ROLE", None, Some(Cow::Borrowed(role_name(role)))),
    };
    vec![
        ColumnValue::Number(Some(number(announced.position.index))),
        int(announced.position.ordinal),
        ColumnValue::Number(Some(number(announced.sender.0))),
        time(announced.at),
        text(announced.text.as_str()),
        word(audience),
        optional(branch),
        ColumnValue::Text(role),
    ]
}

fn mark(user: UserId, position: Position) -> TableRow {
    vec![
        ColumnValue::Number(Some(number(user.0))),
        ColumnValue::Number(Some(number(position.index))),
        int(position.ordinal),
    ]
}

/// Position of an event in the history.
struct EventPosition<'a> {
    lineage: u32,
    told: &'a EntryEvents,
    ordinal: usize,
}

impl EventPosition<'_> {
    /// Returns the history row of an event: a transition of a reservation, or an entry of the audit. Every event has
    /// exactly one.
    fn history(&self, event: &Event) -> (SqlTable, TableRow) {
        match &event.change {
            Change::Claim { before, after } => {
                (SqlTable::ClaimTransitions, self.transition(&event.cause, before.as_ref(), after))
            }
            other => (SqlTable::Audit, self.audit(&event.cause, other)),
        }
    }

    fn transition(&self, cause: &Cause, before: Option<&Claim>, after: &Claim) -> TableRow {
        let reporter = match after.state {
            ClaimState::Away { reported_by, .. } => reported_by,
            _ => None,
        };
        let mut row = vec![
            int(self.lineage),
            ColumnValue::Number(Some(number(after.id.0))),
            int(after.revision),
            ColumnValue::Number(Some(number(self.told.at.index))),
            self.ordinal(),
            time(self.told.at.time),
            ColumnValue::Text(before.map(|before| state_name(before.state.name()).into())),
            word(state_name(after.state.name())),
            int(after.seat.0),
            time(after.interval.start()),
            time(after.interval.end()),
            optional(after.holder.map(|holder| holder.0)),
            ColumnValue::Time(after.deadline()),
            optional(reporter.map(|reporter| reporter.0)),
        ];
        row.extend(why(cause));
        row
    }

    /// Contains no names, so that a deleted account leaves none behind.
    fn audit(&self, cause: &Cause, change: &Change) -> TableRow {
        let (subject, id, details) = match change {
            Change::CatalogReplaced { revision } => ("CATALOG", *revision, json!({})),
            Change::CalendarFilled { branch } => ("CALENDAR", branch.0.into(), json!({})),
            Change::PresenceKeySet { revision } => ("PRESENCE_KEY", u64::from(*revision), json!({})),
            Change::ClaimsLetGo { count } => ("HISTORY", (*count).into(), json!({ "claims_let_go": count })),
            Change::ClaimsReassigned { claims } => ("HISTORY", 0, json!({ "claims_reassigned": claims.len() })),
            Change::UsersMerged { from, into } => ("USER", into.0, json!({ "merged": from.0 })),
            Change::PseudonymKeySet => ("PSEUDONYM_KEY", 0, json!({})),
            Change::ClockRepaired { from, to } => ("CLOCK", 0, json!({ "from_us": from.0, "to_us": to.0 })),
            Change::Profile { user, fields } => {
                let fields: Vec<&str> = fields.iter().map(|field| field.as_str()).collect();
                ("PROFILE", user.0, json!({ "changed": fields }))
            }
            Change::SettingsChanged { revision } => ("SETTINGS", *revision, json!({})),
            Change::ApiToken { account, change } => {
                let change = if *change == ApiTokenChange::Created { "CREATED" } else { "REVOKED" };
                ("TOKEN", account.0, json!({ "token": change }))
            }
            Change::SecondFactor { user, is_on } => ("USER", user.0, json!({ "second_factor": is_on })),
            Change::PasswordReset { user, step } => {
                let step = if *step == ResetStep::CodeDrawn { "CODE_DRAWN" } else { "PASSWORD_SET" };
                ("USER", user.0, json!({ "password_reset": step }))
            }
            Change::RulesRaised { version } => ("RULES", u32::from(*version).into(), json!({})),
            Change::User { before, after } => {
                let of = |user: &UserRow| {
                    let (role, branches) = role(&user.role);
                    json!({
                        "role": role, "branches": branches, "needs_accessible": user.needs_accessible,
                        "suspended_until_us": user.suspended_until.map(|until| until.0),
                    })
                };
                ("USER", after.id.0, json!({ "before": before.as_ref().map(of), "after": of(after) }))
            }
            Change::UserDeleted { user } => ("USER", user.0, json!({ "deleted": true })),
            // The position of an old notification would tell whose reservation that entry has changed.
            Change::ReadUpTo { user, .. } => ("READ_CURSOR", user.0, json!({})),
            Change::ItemRemoved { stream: Stream::User(user), .. } => ("ITEM", user.0, json!({ "removed": true })),
            Change::Strike { user, before: _, after } => {
                ("STRIKE", user.0, json!({ "claim": after.claim.0, "waived": after.waived }))
            }
            Change::Wait { before: _, after } => ("WAIT", after.id.0, json!({ "missed": after.missed })),
            Change::ItemAppended { stream, position } => item("ITEM", *stream, *position, false),
            Change::ItemRemoved { stream, position } => item("ITEM", *stream, *position, true),
            // The blocked user stays private.
            Change::Block { user, other: _, is_blocked } => ("BLOCK", user.0, json!({ "blocked": is_blocked })),
            Change::ReachChanged { user } => ("REACH", user.0, json!({})),
            // The webhook's id is wider than the column, so it is in the details.
            Change::Webhook { webhook, change } => {
                ("WEBHOOK", 0, json!({ "webhook": format!("{:032x}", webhook.0), "change": format!("{change:?}") }))
            }
            Change::Claim { before: _, after } => ("CLAIM", after.id.0, json!({})),
        };
        let state = match change {
            Change::Wait { after, .. } => word(wait_state(after.state).0),
            _ => ColumnValue::Text(None),
        };
        let mut row = vec![
            int(self.lineage),
            ColumnValue::Number(Some(number(self.told.at.index))),
            self.ordinal(),
            time(self.told.at.time),
            word(subject),
            ColumnValue::Number(Some(number(id))),
            state,
            ColumnValue::Json(details.to_string()),
        ];
        row.extend(why(cause));
        row
    }

    fn ordinal(&self) -> ColumnValue {
        ColumnValue::Number(i64::try_from(self.ordinal).ok())
    }
}

fn item(
    subject: &'static str,
    stream: Stream,
    position: Position,
    removed: bool,
) -> (&'static str, u64, serde_json::Value) {
    let details = json!({ "entry": position.index, "ordinal": position.ordinal, "removed": removed });
    match stream {
        Stream::Everyone | Stream::Branch(_) | Stream::Role(_) => ("ANNOUNCEMENT", position.index, details),
        Stream::User(user) => (subject, user.0, details),
    }
}

/// Returns the last columns of every history row: who, their id, the reason and the note.
fn why(cause: &Cause) -> [ColumnValue; 4] {
    let (actor, id) = match cause.actor {
        Actor::Time => ("TIME", None),
        Actor::System => ("SYSTEM", None),
        Actor::Anonymous => ("ANONYMOUS", None),
        Actor::User(user) => ("USER", Some(user.0)),
    };
    let reason = match cause.reason {
        Reason::TimePassed => "TIME_PASSED".into(),
        Reason::OutageCredited => "OUTAGE_CREDITED".into(),
        Reason::Asked(action) => action.as_str().into(),
    };
    let note = cause.note.as_ref().map(|note| Cow::Owned(note.as_str().to_owned()));
    [word(actor), optional(id), ColumnValue::Text(Some(reason)), ColumnValue::Text(note)]
}
fn role(role: &Role) -> (&'static str, Vec<u32>) {
    let branches = match role {
        Role::Librarian(branches) => branches.iter().map(|branch| branch.0).collect(),
        Role::Patron | Role::Admin | Role::Auditor | Role::Kiosk => Vec::new(),
    };
    (role_name(role.name()), branches)
}

fn role_name(role: RoleName) -> &'static str {
    match role {
        RoleName::Patron => "PATRON",
        RoleName::Librarian => "LIBRARIAN",
        RoleName::Admin => "ADMIN",
        RoleName::Auditor => "AUDITOR",
        RoleName::Kiosk => "KIOSK",
    }
}

pub fn origin(origin: Origin) -> &'static str {
    match origin {
        Origin::Booking => "BOOKING",
        Origin::Hold => "HOLD",
        Origin::Offer => "OFFER",
        Origin::WalkIn => "WALK_IN",
        Origin::Maintenance => "MAINTENANCE",
        Origin::Closure => "CLOSURE",
    }
}

/// Returns the name of the state and the reservation that belongs to it.
fn wait_state(state: WaitState) -> (&'static str, Option<ClaimId>) {
    match state {
        WaitState::Waiting => ("WAITING", None),
        WaitState::Offered { claim } => ("OFFERED", Some(claim)),
        WaitState::Fulfilled { claim } => ("FULFILLED", Some(claim)),
        WaitState::Left => ("LEFT", None),
        WaitState::Expired => ("EXPIRED", None),
    }
}

pub fn state_name(state: StateName) -> &'static str {
    match state {
        StateName::Held => "HELD",
        StateName::Confirmed => "CONFIRMED",
        StateName::CheckedIn => "CHECKED_IN",
        StateName::Away => "AWAY",
        StateName::Expired => "EXPIRED",
        StateName::Cancelled => "CANCELLED",
        StateName::Displaced => "DISPLACED",
        StateName::NoShow => "NO_SHOW",
        StateName::Released => "RELEASED",
        StateName::Completed => "COMPLETED",
    }
}

/// Converts an id. Ids count up from 0, so none ever exceeds a bigint.
fn number(id: u64) -> i64 {
    i64::try_from(id).unwrap_or(i64::MAX)
}

fn int(number: u32) -> ColumnValue {
    ColumnValue::Number(Some(number.into()))
}

fn optional(id: Option<u64>) -> ColumnValue {
    ColumnValue::Number(id.map(number))
}

fn time(at: Timestamp) -> ColumnValue {
    ColumnValue::Time(Some(at))
}

fn word(word: &'static str) -> ColumnValue {
    ColumnValue::Text(Some(Cow::Borrowed(word)))
}

fn text(text: &str) -> ColumnValue {
    ColumnValue::Text(Some(Cow::Owned(text.to_owned())))
}
