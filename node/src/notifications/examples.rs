//! An example of each event that webhooks get, for the documentation. It is made by the code that sends events.

use carrel_domain::audit_log::AuditedClaim;
use carrel_domain::claim::ClaimState;
use carrel_domain::id::{ClaimId, Position, SeatId, WaitId, WebhookId};
use carrel_domain::request::{At, SeatName};
use carrel_domain::text::Slug;
use carrel_domain::time::{Interval, Timestamp};
use carrel_domain::waitlist::WaitState;
use carrel_domain::webhook::{WebhookContent, WebhookEvent};
use serde_json::Value;

use super::envelope::Envelope;

/// Monday, 2027-01-11, 08:00 UTC.
const MORNING: Timestamp = Timestamp(1_799_654_400_000_000);
const CLUSTER: &str = "0d3f5c2e-58a7-4c0b-9d0c-6a1f0d9b7e11";

/// An event with its explanation.
#[derive(Clone, Debug)]
pub struct EventExample {
    pub when: &'static str,
    /// The whole CloudEvent.
    pub event: Value,
}

/// Returns an example of every type of event.
///
/// # Panics
/// If the names in this file are not valid.
#[must_use]
pub fn examples() -> Vec<EventExample> {
    let slug = |text| Slug::new(text).expect("a short name");
    let interval = Interval::new(MORNING.plus_minutes(60), MORNING.plus_minutes(180)).expect("two hours");
    let claim = |state| AuditedClaim { seat: SeatId(0), interval, state };
    let seat = SeatName { branch: slug("main"), seat: slug("r-101") };
    let deadline = interval.start().plus_minutes(15);
    let (before, after) = (Some(claim(ClaimState::Confirmed { deadline })), claim(ClaimState::CheckedIn));
    let example = |when, what| {
        let event = WebhookEvent {
            position: Position { index: 1207, ordinal: 0 },
            at: At { index: 1207, time: MORNING },
            what,
        };
        let body = serde_json::from_slice(Envelope::new(&event, CLUSTER, 1).body()).expect("events are JSON");
        EventExample { when, event: body }
    };
    vec![
        example(
            "A reservation was made, or its state, seat or time has changed",
            WebhookContent::Claim { claim: ClaimId(17), before, after, seat },
        ),
        example(
            "Somebody has joined a waiting list, or an entry has another state",
            WebhookContent::Wait { wait: WaitId(5), before: Some(WaitState::Waiting), after: WaitState::Left },
        ),
        example("An admin tests this webhook", WebhookContent::Test(WebhookId(7))),
        example("The catalogue was imported", WebhookContent::Catalog { revision: 8 }),
        example(
            "Earlier events were dropped, because the receiver did not accept them for a day",
            WebhookContent::Missed,
        ),
    ]
}
