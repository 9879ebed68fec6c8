//! Request records, which make retries safe. The outcome of a request with an id is kept in the state and in its
//! snapshots. The same request gets the same answer from any node, also after a failover, and is executed only once.

use std::hash::{DefaultHasher, Hasher};

use imbl::OrdSet;
use serde::{Deserialize, Serialize};

use crate::change_effect::{ChangeEffect, ChangeSummary};
use crate::claim::{Claim, ClaimState, StateName};
use crate::clock_repair::LastRepair;
use crate::id::{ClaimId, PolicyId, Position, RequestId, SeatId, UserId, WaitId};
use crate::inbox::Stream;
use crate::packed_queue::PackedQueue;
use crate::person_update::PeopleSummary;
use crate::query::{ClaimView, UserView};
use crate::refusal::Refusal;
use crate::reply::{Answer, ClosureSummary, ImportSummary, Reply, UserImportSummary};
use crate::request::{At, RetryKey};
use crate::state::State;
use crate::table::Table;
use crate::time::{Interval, MINUTE_US, Timestamp};
use crate::waitlist::{Wait, WaitState};

/// Log time for which a record is kept. Clients stop repeating after 5 minutes.
pub const RECORD_US: i64 = 15 * MINUTE_US;
/// Limit of records for one user. Further mutations are refused; young records are never evicted.
pub const RECORDS_PER_USER_MAX: usize = 10_000;
/// Limit for all registrations together. They share one owner, so it must suffice for a day on which many people
/// register.
pub const ANONYMOUS_RECORDS_MAX: usize = 100_000;
pub const RECORDS_MAX: usize = 16_000_000;
/// Number of old records that one entry removes, so that no entry takes long. An entry adds at most one record.
const EVICTIONS_PER_ENTRY: usize = 64;

/// The user whose record it is; `None` for registrations.
pub(crate) type Owner = Option<UserId>;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Record {
    pub at: At,
    pub digest: u64,
    pub outcome: Outcome,
}

/// An answer in compact form, from which the full answer is rebuilt.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) enum Outcome {
    Done,
    /// Stored in full, because registrations and changes of roles are rare.
    User(Box<UserView>),
    Catalog(Box<ImportSummary>),
    Claim(RecordedClaim),
    Wait {
        id: WaitId,
        state: WaitState,
    },
    /// Position of the sender's copy of the message. After its deletion, a retry learns only that the message is gone.
    Message {
        stream: Stream,
        position: Position,
    },
    Unread {
        count: u32,
    },
    /// At most 31 outcomes.
    Claims(Vec<Result<RecordedClaim, Refusal>>),
    Closure(ClosureSummary),
    Refused(Refusal),
    Users(Box<UserImportSummary>),
    SeatsChanged(Box<(ChangeSummary, ChangeEffect)>),
    People(Box<PeopleSummary>),
    Settings {
        revision: u64,
    },
    /// Stored in full, because after a long outage a record outlives its wait.
    WholeWait(Box<Wait>),
}

/// The fields of a claim that may have changed since the answer. All other fields never change.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct RecordedClaim {
    id: ClaimId,
    seat: SeatId,
    interval: Interval,
    state: ClaimState,
    policy: PolicyId,
    revision: u32,
    changed_at: Timestamp,
}

impl From<&ClaimView> for RecordedClaim {
    fn from(ClaimView { claim, .. }: &ClaimView) -> Self {
        let Claim { id, seat, interval, state, policy, revision, changed_at, .. } = *claim;
        Self { id, seat, interval, state, policy, revision, changed_at }
    }
}

/// The queue is written only at its ends. The places are spread over the queue, so they are stored with their owners.
/// Writing to a small set in a table is cheap even while a reader holds a view of the state. One large map of all
/// requests took half of the time of a booking.
#[derive(Clone, Debug, Default)]
pub(crate) struct Records {
    /// Places by user id, including deleted users.
    pub by_user: Table<Places>,
    pub anonymous: Places,
    /// Number of places.
    pub kept: usize,
    /// Records, oldest first. An overwritten record stays until it expires, and no place leads to it.
    pub queue: PackedQueue<QueuedRecord>,
}

/// Positions of one owner's records in the queue. The lower half of each number is the lower half of the position, and
/// the upper half is the [`tag`] of the request's id. The full ids are in the queue and are twice as large as one of
/// these numbers.
pub(crate) type Places = OrdSet<u64>;

/// A record as it is stored in the queue. The fields that are read most often come first.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct QueuedRecord {
    at: At,
    owner: Owner,
    /// Raw bytes. The ids are random, and the encoding of numbers would make them longer.
    id: [u8; 16],
    digest: [u8; 8],
    outcome: PackedOutcome,
}

impl QueuedRecord {
    fn record(self) -> Record {
        let Self { at, digest, outcome, .. } = self;
        Record { at, digest: u64::from_le_bytes(digest), outcome: outcome.outcome(at) }
    }
}

/// An outcome in the queue. Most outcomes are claims, which have a shorter form.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum PackedOutcome {
    Brief(PackedClaimOutcome),
    Other(Outcome),
}

/// [`RecordedClaim`] in the fewest bytes. The times of most bookings are whole minutes.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
struct PackedClaimOutcome {
    id: ClaimId,
    seat: SeatId,
    /// Minutes since 1970.
    start_minutes: u32,
    minutes: u32,
    state: StateName,
    /// Minutes from the start to the deadline, for a state that has a deadline.
    deadline_minutes: i32,
    policy: PolicyId,
    revision: u32,
    /// Microseconds from the change to the record.
    changed_us: i64,
}

impl PackedOutcome {
    fn of(at: At, outcome: Outcome) -> Self {
        let brief = match &outcome {
            Outcome::Claim(then) => PackedClaimOutcome::of(at.time, then),
            _ => None,
        };
        brief.map_or(Self::Other(outcome), Self::Brief)
    }

    fn outcome(self, at: At) -> Outcome {
        match self {
            Self::Brief(brief) => Outcome::Claim(brief.then(at.time).expect("it was so when it was put there")),
            Self::Other(outcome) => outcome,
        }
    }
}

impl PackedClaimOutcome {
    /// Returns `None` if the short form would lose information.
    fn of(at: Timestamp, then: &RecordedClaim) -> Option<Self> {
        let RecordedClaim { id, seat, interval, state, policy, revision, changed_at } = *then;
        let start = interval.start();
        let deadline = state.own_deadline().unwrap_or(start);
        let brief = Self {
            id,
            seat,
            start_minutes: u32::try_from(start.0 / MINUTE_US).ok()?,
            minutes: u32::try_from(interval.minutes()).ok()?,
            state: state.name(),
            deadline_minutes: i32::try_from(deadline.0.checked_sub(start.0)? / MINUTE_US).ok()?,
            policy,
            revision,
            changed_us: at.0.checked_sub(changed_at.0)?,
        };
        (brief.then(at).as_ref() == Some(then)).then_some(brief)
    }

    fn then(self, at: Timestamp) -> Option<RecordedClaim> {
        let Self { id, seat, start_minutes, minutes, state, deadline_minutes, policy, revision, changed_us } = self;
        let start = Timestamp(i64::from(start_minutes) * MINUTE_US);
        let deadline = start.plus_us(i64::from(deadline_minutes) * MINUTE_US);
        let interval = Interval::new(start, start.plus_minutes(minutes)).ok()?;
        let changed_at = Timestamp(at.0.checked_sub(changed_us)?);
        Some(RecordedClaim { id, seat, interval, state: state.with(deadline), policy, revision, changed_at })
    }
}

/// Hashes an id that a client chose, so that it is hard to make many ids that look alike. The hash affects only how
/// fast a record is found.
fn tag(id: RequestId) -> u64 {
    let mut hasher = DefaultHasher::new();
    hasher.write_u128(id.0);
    hasher.finish() >> 32 << 32
}

/// Half of a position is enough, because there are fewer records than it can tell apart.
fn key(id: RequestId, place: u64) -> u64 {
    tag(id) | place & u64::from(u32::MAX)
}

impl Records {
    /// Returns the number of records of one owner.
    fn count_of(&self, owner: Owner) -> usize {
        self.places(owner).map_or(0, Places::len)
    }

    fn places(&self, owner: Owner) -> Option<&Places> {
        match owner {
            Some(user) => self.by_user.get(user.0 as usize),
            None => Some(&self.anonymous),
        }
    }

    fn places_mut(&mut self, owner: Owner) -> &mut Places {
        let Some(user) = owner else { return &mut self.anonymous };
        while self.by_user.len() <= user.0 as usize {
            self.by_user.push(Places::new());
        }
        self.by_user.get_mut(user.0 as usize).expect("grown above")
    }

    fn whole_place(&self, key: u64) -> u64 {
        let first = self.queue.places().start;
        first + u64::from((key as u32).wrapping_sub(first as u32))
    }

    fn place(&self, owner: Owner, id: RequestId) -> Option<u64> {
        let alike = self.places(owner)?.range(tag(id)..=tag(id) | u64::from(u32::MAX));
        alike.map(|key| self.whole_place(*key)).find(|place| {
            let lies: Option<(At, Owner, [u8; 16])> = self.queue.begin(*place);
            lies.is_some_and(|(_, _, other)| other == id.0.to_le_bytes())
        })
    }

    fn get(&self, owner: Owner, id: RequestId) -> Option<Record> {
        let noted = self.queue.get(self.place(owner, id)?)?;
        Some(noted.record())
    }

    pub fn keep(&mut self, owner: Owner, id: RequestId, record: Record) {
        // An expired record that is still in the queue is replaced and not counted twice.
        match self.place(owner, id) {
            Some(old) => {
                self.places_mut(owner).remove(&key(id, old));
            }
            None => self.kept += 1,
        }
        let Record { at, digest, outcome } = record;
        let outcome = PackedOutcome::of(at, outcome);
        let noted = QueuedRecord { at, owner, id: id.0.to_le_bytes(), digest: digest.to_le_bytes(), outcome };
        let place = self.queue.push(&noted);
        self.places_mut(owner).insert(key(id, place));
    }

    /// Removes the oldest record if it is older than `kept_since`. Returns whether that record had been overwritten.
    fn clear(&mut self, kept_since: Timestamp, repaired: Option<LastRepair>) -> Option<bool> {
        let place = self.queue.places().start;
        let oldest: At = self.queue.begin(place)?;
        if kept_since < repaired.map_or(oldest.time, |repaired| repaired.corrected(oldest)) {
            return None;
        }
        let noted = self.queue.pop()?;
        let key = key(RequestId(u128::from_le_bytes(noted.id)), place);
        let written_over = !self.leads_to(noted.owner, key);
        if !written_over {
            self.places_mut(noted.owner).remove(&key);
            self.kept -= 1;
        }
        Some(written_over)
    }

    fn leads_to(&self, owner: Owner, key: u64) -> bool {
        self.places(owner).is_some_and(|places| places.contains(&key))
    }

    /// Records, oldest first, without overwritten ones.
    pub fn into_kept(self) -> impl Iterator<Item = (Owner, RequestId, Record)> {
        let queue = self.queue.clone();
        self.queue.places().zip(queue.into_things()).filter_map(move |(place, noted)| {
            let (owner, id) = (noted.owner, RequestId(u128::from_le_bytes(noted.id)));
            self.leads_to(owner, key(id, place)).then(|| (owner, id, noted.record()))
        })
    }

    /// Contradictions in the records, for the invariants.
    pub fn faults(&self, repaired: Option<LastRepair>) -> Vec<String> {
        let mut found = Vec::new();
        let owners = (0..self.by_user.len()).map(|user| Some(UserId(user as u64))).chain([None]);
        let places = owners.flat_map(|owner| {
            let keys = self.places(owner).into_iter().flatten();
            keys.map(move |key| (owner, self.whole_place(*key)))
        });
        let mut counted = 0;
        for (owner, place) in places {
            counted += 1;
            let lies: Option<(At, Owner, [u8; 16])> = self.queue.begin(place);
            let is_there = lies.is_some_and(|(_, of, id)| {
                of == owner && self.place(owner, RequestId(u128::from_le_bytes(id))) == Some(place)
            });
            if !is_there {
                found.push(format!("the record of {owner:?} at {place} is not in its place"));
            }
        }
        if self.kept != counted {
            found.push(format!("{counted} records are kept, not {}", self.kept));
        }
        let entries: Vec<At> = self.queue.iter().map(|noted| noted.at).collect();
        // The time goes back between two entries only after a repair of the clock.
        let follows = |one: &At, next: &At| one.index < next.index && (one.time < next.time || repaired.is_some());
        if !entries.is_sorted_by(follows) {
            found.push("the order of records is not that of time".to_owned());
        }
        found
    }
}

impl State {
    /// Returns the answer to a retry, or `None` if the request is new.
    pub(crate) fn recorded(&self, owner: Owner, retry: RetryKey) -> Result<Option<Answer>, Refusal> {
        let kept_since = self.up_since(RECORD_US);
        let made_at = |at: At| self.repaired.map_or(at.time, |repaired| repaired.corrected(at));
        let young = |record: &Record| kept_since < made_at(record.at);
        let Some(record) = self.records.get(owner, retry.id).filter(young) else { return Ok(None) };
        if record.digest != retry.digest {
            return Err(Refusal::RequestIdReused);
        }
        Ok(Some(Answer { result: self.rebuilt(&record.outcome), at: record.at, replayed: true }))
    }

    pub(crate) fn may_record(&self, owner: Owner) -> Result<(), Refusal> {
        let count = self.records.count_of(owner);
        let max = if owner.is_some() { RECORDS_PER_USER_MAX } else { ANONYMOUS_RECORDS_MAX };
        if count >= max || self.records.kept >= RECORDS_MAX { Err(Refusal::TooManyRequests) } else { Ok(()) }
    }

    pub(crate) fn record(&mut self, owner: Owner, retry: RetryKey, answer: &Answer) {
        let outcome = match &answer.result {
            Ok(reply) => match reply {
                Reply::Done => Outcome::Done,
                Reply::User(user) => Outcome::User(Box::new(user.clone())),
                // Log-ins are not recorded: the answer holds a secret.
                Reply::Session { .. } => return,
                // A second repair finds nothing to do.
                Reply::ClockRepaired(_) => return,
                Reply::Catalog(summary) => Outcome::Catalog(Box::new(*summary)),
                Reply::Claim(view) => Outcome::Claim(view.into()),
                Reply::Claims(views) => {
                    let then =
                        |outcome: &Result<ClaimView, Refusal>| outcome.as_ref().map(Into::into).map_err(|no| *no);
                    Outcome::Claims(views.iter().map(then).collect())
                }
                Reply::Closure(summary) => Outcome::Closure(*summary),
                Reply::Users(summary) => Outcome::Users(Box::new(summary.clone())),
                Reply::SeatsChanged { summary, effect } => {
                    Outcome::SeatsChanged(Box::new((*summary, effect.as_ref().clone())))
                }
                Reply::Wait(view) if self.has_fair_rules() => Outcome::WholeWait(Box::new(Wait::clone(&view.wait))),
                Reply::Wait(view) => Outcome::Wait { id: view.wait.id, state: view.wait.state },
                Reply::Message(message) => Outcome::Message { stream: message.stream, position: message.position },
                Reply::Unread { count } => Outcome::Unread { count: *count },
                Reply::People(summary) => Outcome::People(Box::new(summary.clone())),
                Reply::Settings { revision } => Outcome::Settings { revision: *revision },
            },
            Err(refusal) if refusal.is_recorded() => Outcome::Refused(*refusal),
            Err(_) => return,
        };
        let record = Record { at: answer.at, digest: retry.digest, outcome };
        self.records.keep(owner, retry.id, record);
    }

    /// Stores the waits of older records in full, as the new rules do.
    pub(crate) fn upgrade_records(&mut self) {
        for (owner, id, mut record) in std::mem::take(&mut self.records).into_kept() {
            if matches!(record.outcome, Outcome::Wait { .. })
                && let Ok(Reply::Wait(view)) = self.rebuilt(&record.outcome)
            {
                record.outcome = Outcome::WholeWait(Box::new(Wait::clone(&view.wait)));
            }
            self.records.keep(owner, id, record);
        }
    }

    pub(crate) fn evict_records(&mut self) {
        let (kept_since, mut cleared) = (self.up_since(RECORD_US), 0);
        while cleared < EVICTIONS_PER_ENTRY
            && let Some(written_over) = self.records.clear(kept_since, self.repaired)
        {
            // Overwritten records are not counted: a state from a snapshot does not have them.
            cleared += usize::from(!written_over);
        }
    }

    fn rebuilt(&self, outcome: &Outcome) -> Result<Reply, Refusal> {
        match outcome {
            Outcome::Done => Ok(Reply::Done),
            Outcome::User(user) => Ok(Reply::User(user.as_ref().clone())),
            Outcome::Catalog(summary) => Ok(Reply::Catalog(**summary)),
            Outcome::Claim(then) => self.claim_then(then).map(Reply::Claim),
            Outcome::Claims(outcomes) => {
                let then = |outcome: &Result<RecordedClaim, Refusal>| match outcome {
                    Ok(then) => self.claim_then(then),
                    Err(refusal) => Err(*refusal),
                };
                Ok(Reply::Claims(outcomes.iter().map(then).collect()))
            }
            Outcome::Closure(summary) => Ok(Reply::Closure(*summary)),
            Outcome::Users(summary) => Ok(Reply::Users(summary.as_ref().clone())),
            Outcome::SeatsChanged(changed) => {
                let (summary, effect) = changed.as_ref().clone();
                Ok(Reply::SeatsChanged { summary, effect: Box::new(effect) })
            }
            Outcome::Wait { id, state } => match self.waitlist.waits.get(id) {
                // Only joining is answered with a live wait. A wait that is over never changes.
                Some(wait) if state.is_live() => {
                    let then = Wait {
                        state: *state,
                        rank: id.0,
                        missed: 0,
                        passed: Vec::new(),
                        changed_at: wait.created_at,
                        ..wait.as_ref().clone()
                    };
                    Ok(Reply::Wait(self.wait_view(&then)))
                }
                Some(wait) => Ok(Reply::Wait(self.wait_view(wait))),
                None => Err(Refusal::WaitNotFound),
            },
            Outcome::WholeWait(wait) => Ok(Reply::Wait(self.wait_view(wait))),
            Outcome::Message { stream, position } => match self.inbox.items.get(&(*stream, *position)) {
                Some(item) => Ok(Reply::Message(self.message_view(*stream, *position, item))),
                None => Err(Refusal::MessageNotFound),
            },
            Outcome::Unread { count } => Ok(Reply::Unread { count: *count }),
            Outcome::People(summary) => Ok(Reply::People(summary.as_ref().clone())),
            Outcome::Settings { revision } => Ok(Reply::Settings { revision: *revision }),
            Outcome::Refused(refusal) => Err(*refusal),
        }
    }

    /// Returns a claim as it was at the time of the answer. A claim usually stays in the state for longer than its
    /// record. A retry for a claim that was over long before may find that the claim was archived meanwhile.
    fn claim_then(&self, then: &RecordedClaim) -> Result<ClaimView, Refusal> {
        let RecordedClaim { id, seat, interval, state, policy, revision, changed_at } = *then;
        let claim = self.claims.get(id).ok_or(Refusal::ReservationNotFound)?;
        Ok(self.claim_view(&Claim { seat, interval, state, policy, revision, changed_at, ..claim }))
    }
}
