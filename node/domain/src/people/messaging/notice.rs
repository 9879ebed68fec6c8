//! Notices: what the library tells a person about their reservations, waits and account.
//!
//! A notice keeps the place, the time and the reason as they were when it was written. The reservation may move later,
//! and it leaves the state when it is archived. The first rules keep no such details.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::claim::Claim;
use crate::effects::Effects;
use crate::id::{ClaimId, UserId};
use crate::inbox::{Item, ItemKind, Stream};
use crate::query::{NoticeView, PlaceView};
use crate::state::State;
use crate::text::Title;
use crate::time::{Interval, Timestamp};
use crate::waitlist::Scope;

/// The circumstances of a notice.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NoticeDetails {
    /// Place and time of the reservation or the wait.
    pub booked: Option<BookedPlace>,
    /// The same before the library moved the reservation.
    pub before: Option<BookedPlace>,
    /// The reason that staff entered.
    pub reason: Option<Title>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct BookedPlace {
    pub place: Scope,
    pub interval: Interval,
}

impl From<&Claim> for BookedPlace {
    fn from(claim: &Claim) -> Self {
        Self { place: Scope::Seat(claim.seat), interval: claim.interval }
    }
}

impl State {
    pub(crate) fn notify(&mut self, user: UserId, kind: ItemKind, fx: &mut Effects) {
        let details = NoticeDetails { booked: self.booked_place(&kind), before: None, reason: reason_for(&kind, fx) };
        self.notify_with(user, kind, details, fx);
    }

    /// Tells a person that the library has moved their reservation. `before` is the claim as it was.
    pub(crate) fn notify_moved(&mut self, user: UserId, before: &Claim, fx: &mut Effects) {
        let kind = ItemKind::Moved { claim: before.id };
        let (booked, reason) = (self.booked_place(&kind), reason_for(&kind, fx));
        self.notify_with(user, kind, NoticeDetails { booked, before: Some(before.into()), reason }, fx);
    }

    /// Tells a person that a strike has led to a suspension.
    pub(crate) fn notify_suspended_for(&mut self, user: UserId, until: Timestamp, claim: ClaimId, fx: &mut Effects) {
        let booked = self.claims.get(claim).map(|claim| BookedPlace::from(&claim));
        self.notify_with(user, ItemKind::Suspended { until }, NoticeDetails { booked, ..Default::default() }, fx);
    }

    /// Tells a person that a suspension ends at another time than `before`, or has ended already.
    pub(crate) fn notify_suspension_changed(&mut self, id: UserId, before: Option<Timestamp>, fx: &mut Effects) {
        let after = self.accounts.user(id).and_then(|user| user.suspended_until);
        match after {
            _ if after == before || !self.has_fair_rules() => {}
            Some(until) => self.notify_with(id, ItemKind::Suspended { until }, NoticeDetails::default(), fx),
            None => self.notify(id, ItemKind::SuspensionEnded, fx),
        }
    }

    fn notify_with(&mut self, user: UserId, kind: ItemKind, details: NoticeDetails, fx: &mut Effects) {
        let position = fx.next_position();
        let details = (self.has_fair_rules() && details != NoticeDetails::default()).then(|| Box::new(details));
        self.append(Stream::User(user), position, Arc::new(Item { at: fx.at(), kind, details }), fx);
    }

    /// Returns place and time of the subject of a notice, as they are now.
    fn booked_place(&self, kind: &ItemKind) -> Option<BookedPlace> {
        match kind {
            ItemKind::OfferMade { claim }
            | ItemKind::OfferExpired { claim }
            | ItemKind::NoShow { claim }
            | ItemKind::Displaced { claim }
            | ItemKind::CancelledByStaff { claim }
            | ItemKind::HoldExpired { claim }
            | ItemKind::Released { claim }
            | ItemKind::Moved { claim }
            | ItemKind::BookedForYou { claim }
            | ItemKind::SeatReported { claim, .. }
            | ItemKind::CancelledLate { claim }
            | ItemKind::StrikeWaived { claim }
            | ItemKind::ServiceFailed { claim }
            | ItemKind::Booked { claim }
            | ItemKind::Changed { claim }
            | ItemKind::Cancelled { claim }
            | ItemKind::Reminder { claim }
            | ItemKind::Restored { claim } => self.claims.get(*claim).map(|claim| BookedPlace::from(&claim)),
            ItemKind::WaitExpired { wait } | ItemKind::WaitFailed { wait } => {
                let wait = self.waitlist.waits.get(wait)?;
                Some(BookedPlace { place: wait.need.place, interval: wait.interval })
            }
            ItemKind::Message { .. }
            | ItemKind::Announcement { .. }
            | ItemKind::Suspended { .. }
            | ItemKind::SuspensionEnded
            | ItemKind::ClockChanged { .. }
            | ItemKind::Unsent { .. }
            | ItemKind::Reported { .. }
            | ItemKind::WrongPasswords => None,
        }
    }

    pub(crate) fn notice_view(&self, item: &Item) -> NoticeView {
        let view = |BookedPlace { place, interval }| PlaceView { id: place, place: self.place_name(place), interval };
        match item.details.as_deref() {
            Some(NoticeDetails { booked, before, reason }) => {
                NoticeView { booked: booked.map(view), before: before.map(view), reason: reason.clone() }
            }
            None => NoticeView { booked: self.booked_place(&item.kind).map(view), ..NoticeView::default() },
        }
    }
}

/// Returns the reason that staff entered for a decision about the person. A reason that concerns another person is
/// nobody else's business. For example, an offer may follow from a cancellation.
fn reason_for(kind: &ItemKind, fx: &Effects) -> Option<Title> {
    let is_decision = matches!(
        kind,
        ItemKind::Displaced { .. }
            | ItemKind::CancelledByStaff { .. }
            | ItemKind::Moved { .. }
            | ItemKind::BookedForYou { .. }
            | ItemKind::Suspended { .. }
            | ItemKind::SuspensionEnded
            | ItemKind::StrikeWaived { .. }
    );
    fx.note().filter(|_| is_decision).cloned()
}
