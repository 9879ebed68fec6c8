//! Reads the state. Every view is complete: ids are replaced by names, so that it can be passed on unchanged. Reads are
//! evaluated at the time of the last applied entry.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::account::{PasswordHash, Role};
use crate::catalog::Policy;
use crate::claim::Claim;
use crate::id::{ClaimId, Position, SeatId, UserId, WaitId};
use crate::inbox::Stream;
use crate::profile::Profile;
use crate::request::{SeatName, SeatPlace};
use crate::text::{MessageText, Slug, Title, UserName};
use crate::time::{Date, Interval, Timestamp};
use crate::waitlist::{Scope, Wait, WaitState};

mod people;
mod seats;
mod booking_times;
mod own;
mod export;
mod record;
mod audit;

pub use audit::{AuditActor, AuditPage, AuditPerson, AuditSearch, AuditView};
pub use export::{Export, SessionView};
pub use record::Announcement;

/// Limit of busy intervals in a seat's timetable.
pub const BUSY_MAX: usize = 100;
pub const OPEN_MAX: usize = 14;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct UserView {
    pub id: UserId,
    pub name: UserName,
    pub role: Role<Slug>,
    pub created_at: Timestamp,
    pub suspended_until: Option<Timestamp>,
}

/// A user with what the institution knows about them.
#[derive(Clone, Debug, PartialEq)]
pub struct PersonView {
    pub user: UserView,
    pub profile: Profile,
}

/// The user behind a session.
#[derive(Clone, Debug, PartialEq)]
pub struct Viewer {
    pub user: UserView,
    pub expires_at: Timestamp,
    pub unread_count: u32,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Credentials {
    pub user: UserId,
    pub password: PasswordHash,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ClaimView {
    pub claim: Claim,
    pub seat: SeatName,
    /// `None` for the institution and for deleted accounts.
    pub holder: Option<UserName>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct WaitView {
    pub wait: Wait,
    pub user: Option<UserName>,
    pub place: SeatPlace<Slug>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MessageView {
    pub stream: Stream,
    pub position: Position,
    pub sender: Option<UserName>,
    /// Recipients, with `None` for deleted accounts. Empty for announcements.
    pub recipients: Vec<Option<UserName>>,
    pub text: MessageText,
    pub at: Timestamp,
}

#[derive(Clone, Debug, PartialEq)]
pub struct ItemView {
    pub position: Position,
    pub at: Timestamp,
    pub is_unread: bool,
    pub subject: ItemSubject,
    pub details: NoticeView,
}

/// The circumstances of a notice. Messages and announcements have none.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NoticeView {
    /// Place and time of the reservation or the wait.
    pub booked: Option<PlaceView>,
    /// The same before the library moved the reservation.
    pub before: Option<PlaceView>,
    /// The reason that staff entered.
    pub reason: Option<Title>,
}

/// A seat, an area or a branch at some time.
#[derive(Clone, Debug, PartialEq)]
pub struct PlaceView {
    pub id: Scope,
    pub place: SeatPlace<Slug>,
    pub interval: Interval,
}

/// The subject of an inbox item.
#[derive(Clone, Debug, PartialEq)]
pub enum ItemSubject {
    Message { sender: Option<UserName>, text: MessageText },
    Announcement { sender: Option<UserName>, text: MessageText },
    OfferMade { claim: ClaimId },
    OfferExpired { claim: ClaimId },
    NoShow { claim: ClaimId },
    Displaced { claim: ClaimId },
    CancelledByStaff { claim: ClaimId },
    Suspended { until: Timestamp },
    WaitExpired { wait: WaitId },
    HoldExpired { claim: ClaimId },
    Released { claim: ClaimId },
    Moved { claim: ClaimId },
    BookedForYou { claim: ClaimId },
    SeatReported { claim: ClaimId, until: Timestamp },
    CancelledLate { claim: ClaimId },
    StrikeWaived { claim: ClaimId },
    Unsent { message: Position },
    Reported { reporter: Option<UserName>, sender: Option<UserName>, text: MessageText, reason: Title },
    WrongPasswords,
    ServiceFailed { claim: ClaimId },
    WaitFailed { wait: WaitId },
    Booked { claim: ClaimId },
    Changed { claim: ClaimId },
    Cancelled { claim: ClaimId },
    Reminder { claim: ClaimId },
    Restored { claim: ClaimId },
    SuspensionEnded,
    ClockChanged { branch: Slug, claims: Vec<ClaimId> },
}

/// Claims, waits and rights of a person. Two values differ if any of these has changed between them.
#[derive(Clone, Debug, PartialEq)]
pub struct OwnState {
    /// Live claims with their revisions.
    pub claims: Vec<(ClaimId, u32)>,
    pub waits: Vec<(WaitId, WaitState)>,
    pub role: Role,
    pub suspended_until: Option<Timestamp>,
    pub read_up_to: Position,
}

/// All messages between the same people.
#[derive(Clone, Debug, PartialEq)]
pub struct ConversationView {
    /// Everyone but the viewer, by id, with `None` for deleted accounts. Empty for notes to oneself.
    pub others: Vec<Option<UserName>>,
    /// The newest message.
    pub last: MessageView,
    pub unread_count: u32,
}

/// A search result. The catalogue has the other data of the seat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FoundSeat {
    pub id: SeatId,
    /// Start of the next claim or closing time. `None` if the seat is not free during the requested time.
    pub free_until: Option<Timestamp>,
    /// Staff have closed the seat for some of the requested time.
    pub is_closed: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SeatView {
    pub id: SeatId,
    pub branch: Slug,
    pub area: Slug,
    pub seat: Slug,
    pub label: Title,
    pub amenities: Vec<Title>,
    pub accessible: bool,
    pub x_cm: i32,
    pub y_cm: i32,
    pub available: bool,
    /// Start of the next claim or closing time, while the seat is available.
    pub free_until: Option<Timestamp>,
    /// Staff have closed the seat.
    pub is_closed: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SeatTimetable {
    pub seat: SeatView,
    pub busy: Vec<Interval>,
    pub open: Vec<Interval>,
}

/// When a person may book in an area.
#[derive(Clone, Debug, PartialEq)]
pub struct BookingTimes {
    pub policy: Arc<Policy>,
    pub window_days: u32,
    /// Accessible seats are kept from this person until this long before the start; 0 means that they are not kept.
    pub accessible_minutes: u32,
    /// Every date from today to the end of the window.
    pub days: Vec<BookingDay>,
    /// The date of `starts`. `None` if no day can be booked.
    pub date: Option<Date>,
    pub starts: Vec<AllowedStart>,
    /// The stay that a person can begin now, without a reservation.
    pub walk_in: Option<AllowedStart>,
    /// Time at which another answer is due, even if nothing else changes.
    pub changes_at: Timestamp,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BookingDay {
    pub date: Date,
    /// Opening hours. A night belongs to the day on which it begins.
    pub open: Vec<Interval>,
    pub is_bookable: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AllowedStart {
    pub start: Timestamp,
    pub ends: Vec<AllowedEnds>,
}

/// Ends that are one slot apart, from the first to the last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AllowedEnds {
    pub first: Timestamp,
    pub last: Timestamp,
}

#[derive(Clone, Debug, PartialEq)]
pub struct BranchView {
    pub slug: Slug,
    pub title: Title,
    pub time_zone: Title,
    pub areas: Vec<AreaView>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct AreaView {
    pub slug: Slug,
    pub title: Title,
    pub seat_count: u32,
    pub available_count: u32,
    pub is_open: bool,
}

/// Search criteria for seats.
#[derive(Clone, Debug, PartialEq)]
pub struct SeatSearch {
    pub branch: Slug,
    pub area: Option<Slug>,
    pub amenities: Vec<Title>,
    pub accessible: bool,
    /// `None` means now.
    pub interval: Option<Interval>,
    pub available_only: bool,
    /// Return only seats after this one in the order of the results.
    pub after: Option<SeatId>,
    pub limit: usize,
}

/// One page of a longer list.
#[derive(Clone, Debug, PartialEq)]
pub struct Page<T> {
    pub items: Vec<T>,
    pub more: bool,
}

impl<T> Page<T> {
    fn of(mut items: impl Iterator<Item = T>, limit: usize) -> Self {
        let page = items.by_ref().take(limit).collect();
        Self { items: page, more: items.next().is_some() }
    }
}
