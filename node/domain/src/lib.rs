//! The rules of a library: bookings, check-in, waiting lists and notifications.
//!
//! [`State::apply`](state::State::apply) is the only function that changes the state. It takes the position and time of
//! a log entry and a [`Request`](request::Request), and returns the answer and the events. It reads no clock, uses no
//! random numbers and does no IO. It never iterates in an order that depends on a hash. Every replica that applies the
//! same entries therefore has the same state. A refusal is an answer. A failed assertion is a bug, and no request of a
//! client can cause one.
//!
//! Everything that occupies a seat is a [`Claim`](claim::Claim). Deadlines are kept in one ordered set. They fire when
//! log time passes them, before the request of the entry that brings the time.
//!
//! **Not used in this crate:** `SystemTime`, `Instant`, random numbers, `HashMap`, threads, files, floating-point
//! arithmetic and local time. Opening hours arrive as instants.

// Folders in reading order. Their modules have short paths: `carrel_domain::claim`.
mod basics;
mod library;
mod entry;
mod people;
mod bookings;
mod privacy;
mod storage;
mod reading;
pub mod invariants;
pub mod planted;

pub use basics::{id, text, time};
use basics::{packed_queue, table};
pub use bookings::{claim, group, waitlist};
use bookings::{lifecycle, packed_claim, rules};
pub use entry::{clock_repair, deadline, event, refusal, reply, request, request_record, state, upgrade};
use entry::{effects, outage};
pub use library::{
    appearance, catalog, change_effect, closure, local_clock, opening_hours, presence, public_access, settings,
};
use library::{catalog_import, past_openings};
pub use people::{
    account, api_token, audience, dispatch, inbox, mail, password_reset, people_sync, person_update, profile,
    provisioning, quota, second_factor, session, sign_in, strike, user_import, webhook,
};
use people::{notice, password_guessing};
pub use privacy::{deletions, forgetting, holdings, retention};
pub use reading::{audit_log, census, claim_counts, explanation, query};
pub use storage::{archiving, format, outbox};
