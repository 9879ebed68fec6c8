//! The binary formats: requests in the log, answers between nodes, and the whole state in a snapshot.
//!
//! Every encoding begins with a version byte, followed by postcard. In a snapshot, postcard [`Part`]s follow in a fixed
//! order. Derived data (books, deadlines, lines) is left out. The same state always gives the same bytes, so the hash
//! of the bytes identifies the state. Golden files in `tests/golden/` contain the formats of released versions.
//!
//! Everything is written in the lowest version that can express it. A cluster that uses no new feature yet therefore
//! works with nodes of the previous release. A node that is too old reports which release it needs.

use std::sync::Arc;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::account::{LiveClaim, Session, User};
use crate::api_token::ApiToken;
use crate::archiving::{History, PseudonymSecret};
use crate::audience::Subscriptions;
use crate::audit_log::Entry;
use crate::catalog::{Catalog, CatalogOrder, GroupRules};
use crate::catalog_import::KeptDay;
use crate::claim::Claim;
use crate::clock_repair::LastRepair;
use crate::deadline::Due;
use crate::deletions::AccountKey;
use crate::dispatch::{Bounce, DispatchKey, PushDevice, WebhookPause};
use crate::forgetting::ForgettingRound;
use crate::id::{AreaId, BranchId, ClaimId, Position, RequestId, SeatId, TokenDigest, UserId, WebhookId};
use crate::inbox::{Item, Stream};
use crate::local_clock::LocalClock;
use crate::mail::Mail;
use crate::notice::NoticeDetails;
use crate::outage::Outages;
use crate::outbox::EncodedEvents;
use crate::password_reset::PasswordReset;
use crate::past_openings::PastOpenings;
use crate::planted::{self, Bug};
use crate::presence::PresenceKey;
use crate::profile::Profile;
use crate::provisioning::ProvisionedGroup;
use crate::public_access::PublicAccess;
use crate::quota::UsedTime;
use crate::request::At;
use crate::request_record::{Owner, Record};
use crate::second_factor::SecondFactor;
use crate::session::SessionDetails;
use crate::settings::SettingsRevision;
use crate::state::State;
use crate::text::{Slug, UserName};
use crate::time::{Interval, Timestamp};
use crate::upgrade::RulesVersion;
use crate::user_import;
use crate::waitlist::{DAYS_MAX, Wait, WaitState, days_of};
use crate::webhook::Webhook;

/// Level of the features that this release knows; the first release has level 0. It decides whether a new feature may
/// enter the log; see [`Action::level`](crate::request::Action::level).
pub const LEVEL: u32 = 3;

/// Format version that the first release reads. Each level has the next version.
const VERSION_OF_LEVEL_0: u8 = 2;
/// Newest version of requests and answers.
pub const MESSAGE_VERSION: u8 = version_of(LEVEL);
/// Newest version of snapshots.
pub const SNAPSHOT_VERSION: u8 = version_of(LEVEL);
/// Approximate size of a chunk. It is small enough that encoding one does not delay other work.
const CHUNK_BYTES: usize = 64 * 1024;

const fn version_of(level: u32) -> u8 {
    VERSION_OF_LEVEL_0 + level as u8
}

#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum DecodeError {
    #[error("nothing to decode")]
    Empty,
    #[error("written in format {found}, this release reads {known}: another release is needed")]
    UnknownVersion { found: u8, known: u8 },
    #[error("not a valid encoding")]
    Malformed(#[source] postcard::Error),
    #[error("bytes are left over after the end")]
    TrailingBytes,
    #[error("inconsistent data: {0}")]
    Inconsistent(&'static str),
}

/// Encodes a request or an answer that the first release can read.
#[must_use]
pub fn encode<T: Serialize>(message: &T) -> Vec<u8> {
    encode_at(0, message)
}

/// Encodes a message that only releases from this level on can read.
#[must_use]
pub fn encode_at<T: Serialize>(level: u32, message: &T) -> Vec<u8> {
    postcard::to_extend(message, vec![version_of(level)]).expect("memory is the only thing that encoding needs")
}

/// Decodes a message.
///
/// # Errors
/// If the bytes are of another version, cut short, or not such a message.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, DecodeError> {
    match take_first(bytes)? {
        (message, []) => Ok(message),
        (_, _) => Err(DecodeError::TrailingBytes),
    }
}

/// Decodes only the beginning of a message.
pub(crate) fn decode_first<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, DecodeError> {
    take_first(bytes).map(|(first, _)| first)
}

fn take_first<T: DeserializeOwned>(bytes: &[u8]) -> Result<(T, &[u8]), DecodeError> {
    match bytes.split_first() {
        None => Err(DecodeError::Empty),
        Some((VERSION_OF_LEVEL_0..=MESSAGE_VERSION, body)) => {
            postcard::take_from_bytes(body).map_err(DecodeError::Malformed)
        }
        Some((&found, _)) => Err(DecodeError::UnknownVersion { found, known: MESSAGE_VERSION }),
    }
}

/// One piece of a snapshot.
#[derive(Clone, Debug, Serialize, Deserialize)]
enum Part {
    Head(Head),
    Catalog(Arc<Catalog>),
    Day(BranchId, KeptDay),
    /// Users in order of ids, including the places of deleted ones.
    User(Option<Arc<User>>),
    Session(TokenDigest, Session),
    /// Claims in order of ids, from the first one that the head names. Missing ones were archived.
    Claim(Claim),
    Wait(Arc<Wait>),
    Item(Stream, Position, Arc<Item>),
    /// Position of the newest item that a stream has dropped.
    LetGo(Stream, Position),
    /// Request records, oldest first.
    Record(Owner, RequestId, Record),
    /// The end. A snapshot without it was cut short.
    End,
    /// Postgres is used and has everything up to this entry.
    Projected(u64),
    /// Events that Postgres does not have yet, oldest first.
    Told(u64, EncodedEvents),
    /// People whom a user has blocked.
    Blocks(UserId, Vec<UserId>),
    /// The archived claims. This part follows all claims.
    History {
        count: u64,
        through: u64,
        next_claim: u64,
    },
    PseudonymSecret(PseudonymSecret),
    /// Time until which a seat rests after a stay.
    Rest(SeatId, Timestamp),
    Reach(UserId, Arc<Subscriptions>),
    /// Audit entries, oldest first.
    Trail(Box<Entry>),
    /// Position of the newest audit entry that was removed.
    TrailLetGo(Position),
    Mail(UserId, Arc<Mail>),
    Webhook(WebhookId, Arc<Webhook>),
    /// Version of the rules, once it was raised.
    Rules(RulesVersion),
    Outages(Outages),
    Repaired(LastRepair),
    PastOpenings(PastOpenings),
    Used(UserId, AreaId, Arc<UsedTime>),
    /// An item with its details.
    Notice(Stream, Position, Arc<Item>, Box<NoticeDetails>),
    Clock(BranchId, Arc<LocalClock>),
    /// Time of the latest change of an archived claim.
    ArchivedUntil(Timestamp),
    /// A person's profile. This part follows all users.
    Profile(UserId, Box<Profile>),
    FormerName(UserName, UserId, Timestamp),
    SessionDetails(TokenDigest, SessionDetails),
    ApiToken(TokenDigest, Arc<ApiToken>),
    /// Revisions of the settings, oldest first.
    Settings(u64, Arc<SettingsRevision>),
    CatalogOrder(CatalogOrder),
    SecondFactor(UserId, SecondFactor),
    /// Rules by group of a policy.
    GroupRules(Slug, Box<GroupRules>),
    PasswordReset(UserId, PasswordReset),
    Configured(Arc<PublicAccess>),
    Forgotten(ForgettingRound),
    Deleted(AccountKey),
    Group(Slug, ProvisionedGroup),
    DispatchKey(DispatchKey),
    Devices(UserId, Vec<PushDevice>),
    Bounce(UserId, Bounce),
    WebhookPause(WebhookId, WebhookPause),
    Reminder(Timestamp, ClaimId),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Head {
    at: At,
    first_claim: u64,
    next_wait: u64,
    presence_key: Option<PresenceKey>,
}

/// Encodes a snapshot in chunks. It takes a clone of the state, so that further entries can be applied meanwhile.
pub fn snapshot(state: State) -> impl Iterator<Item = Vec<u8>> + Send + 'static {
    let version = version_of(state.level());
    let mut parts = parts(state).peekable();
    let mut first = true;
    std::iter::from_fn(move || {
        parts.peek()?;
        let mut chunk = Vec::with_capacity(CHUNK_BYTES + 4096);
        if std::mem::take(&mut first) {
            chunk.push(version);
        }
        while chunk.len() < CHUNK_BYTES {
            let Some(part) = parts.next() else { break };
            chunk = postcard::to_extend(&part, chunk).expect("memory is the only thing that encoding needs");
        }
        Some(chunk)
    })
}

fn parts(state: State) -> impl Iterator<Item = Part> + Send + 'static {
    let head = Head {
        at: state.at,
        first_claim: state.claims.oldest().0,
        next_wait: state.waitlist.next,
        presence_key: state.presence_key,
    };
    let State { catalog, calendar, accounts, claims, waitlist, inbox, records, outbox, history, .. } = state;
    let (reaches, trail, mails, webhooks) = (state.reaches, state.trail, state.mails, state.webhooks);
    let rules = Some(state.rules).filter(|rules| *rules > RulesVersion::default());
    let (outages, repaired) = (Some(state.outages).filter(|outages| !outages.is_empty()), state.repaired);
    let past_openings = Some(state.past_openings).filter(|past| !past.is_empty());
    let configured = Some(state.settings.configured).filter(|flags| **flags != PublicAccess::default());
    let trail_let_go = Some(trail.let_go()).filter(|position| *position > Position::default());
    let next_claim = claims.next_id().0;
    let History { count, through, latest_change, pseudonym_secret } = history;
    let (recorded, kept) = outbox.into_kept();
    let let_go = (count > 0).then_some(Part::History { count, through, next_claim });
    let record = |(owner, id, record): (Owner, RequestId, Record)| Part::Record(owner, id, record);
    let dispatch = (state.dispatch.key.into_iter().map(Part::DispatchKey))
        .chain(state.dispatch.devices.into_iter().map(|(user, devices)| Part::Devices(user, devices)))
        .chain(state.dispatch.bounces.into_iter().map(|(user, bounce)| Part::Bounce(user, bounce)))
        .chain(state.dispatch.pauses.into_iter().map(|(webhook, pause)| Part::WebhookPause(webhook, pause)))
        .chain(state.dispatch.reminders.into_iter().map(|(at, claim)| Part::Reminder(at, claim)));
    let order = catalog.order().map(Part::CatalogOrder);
    [Part::Head(head), Part::Catalog(catalog)]
        .into_iter()
        .chain(order)
        .chain(calendar.into_iter().map(|((branch, _), kept)| Part::Day(branch, kept)))
        .chain(accounts.users.clone().into_values().map(Part::User))
        .chain(accounts.users.into_values().flatten().filter_map(|user| {
            let profile = user.profile.as_ref()?.open();
            Some(Part::Profile(user.id, Box::new(profile)))
        }))
        .chain(accounts.former_names.into_iter().map(|(name, (user, until))| Part::FormerName(name, user, until)))
        .chain(accounts.session_details.into_iter().map(|(token, details)| Part::SessionDetails(token, details)))
        .chain(accounts.second_factors.into_iter().map(|(user, factor)| Part::SecondFactor(user, factor)))
        .chain(accounts.password_resets.into_iter().map(|(user, reset)| Part::PasswordReset(user, reset)))
        .chain(accounts.groups.into_iter().map(|(name, group)| Part::Group(name, group)))
        .chain(accounts.deleted.0.into_iter().map(Part::Deleted))
        .chain(state.forgotten.map(Part::Forgotten))
        .chain(configured.map(Part::Configured))
        .chain(accounts.api_tokens.into_iter().map(|(token, kept)| Part::ApiToken(token, kept)))
        .chain(state.settings.revisions.into_iter().map(|(number, revision)| Part::Settings(number, revision)))
        .chain(
            Arc::unwrap_or_clone(state.group_rules)
                .into_iter()
                .map(|(policy, rules)| Part::GroupRules(policy, Box::new(rules))),
        )
        .chain(accounts.sessions.into_iter().map(|(token, session)| Part::Session(token, session)))
        .chain(claims.clone().into_claims().map(Part::Claim))
        .chain(let_go)
        .chain(latest_change.map(Part::ArchivedUntil))
        .chain(pseudonym_secret.map(Part::PseudonymSecret))
        .chain(claims.resting.into_iter().map(|(seat, until)| Part::Rest(seat, until)))
        .chain(waitlist.waits.into_iter().map(|(_, wait)| Part::Wait(wait)))
        .chain(inbox.items.into_iter().filter(|_| !planted::has(Bug::InboxNotInSnapshot)).map(
            |((stream, position), item)| match item.details.clone() {
                Some(details) => Part::Notice(stream, position, item, details),
                None => Part::Item(stream, position, item),
            },
        ))
        .chain(inbox.let_go.into_iter().map(|(stream, position)| Part::LetGo(stream, position)))
        .chain(inbox.blocks.into_iter().map(|(user, blocked)| Part::Blocks(user, blocked)))
        .chain(reaches.into_iter().map(|(user, reach)| Part::Reach(user, reach)))
        .chain(trail.into_entries().map(|entry| Part::Trail(Box::new(entry))))
        .chain(trail_let_go.map(Part::TrailLetGo))
        .chain(mails.all.into_iter().map(|(user, mail)| Part::Mail(user, mail)))
        .chain(webhooks.into_iter().map(|(id, webhook)| Part::Webhook(id, webhook)))
        .chain(dispatch)
        .chain(rules.map(Part::Rules))
        .chain(outages.map(Part::Outages))
        .chain(repaired.map(Part::Repaired))
        .chain(past_openings.map(Part::PastOpenings))
        .chain(state.used.into_iter().map(|((user, area), used)| Part::Used(user, area, used)))
        .chain(state.clocks.into_iter().map(|(branch, clock)| Part::Clock(branch, clock)))
        .chain(records.into_kept().filter(|_| !planted::has(Bug::RecordsNotInSnapshot)).map(record))
        .chain(recorded.map(Part::Projected))
        .chain(kept.map(|(index, kept)| Part::Told(index, kept)))
        .chain([Part::End])
}

/// Rebuilds a state from the chunks of a snapshot, which may be cut anywhere.
#[derive(Debug, Default)]
pub struct SnapshotReader {
    state: State,
    pending: Vec<u8>,
    progress: Progress,
}

#[derive(Debug, Default, PartialEq, Eq)]
enum Progress {
    #[default]
    Version,
    Head,
    Parts,
    Ended,
}

/// Longest encoding of one part: a catalogue of the largest size.
const PART_BYTES_MAX: usize = 64 * 1024 * 1024;

impl SnapshotReader {
    /// Reads the next chunk.
    ///
    /// # Errors
    /// If the data so far cannot be the beginning of a snapshot.
    pub fn read(&mut self, chunk: &[u8]) -> Result<(), DecodeError> {
        self.pending.extend_from_slice(chunk);
        let pending = std::mem::take(&mut self.pending);
        let mut rest = pending.as_slice();
        if self.progress == Progress::Version {
            let Some((&found, body)) = rest.split_first() else { return Ok(()) };
            if !(VERSION_OF_LEVEL_0..=SNAPSHOT_VERSION).contains(&found) {
                return Err(DecodeError::UnknownVersion { found, known: SNAPSHOT_VERSION });
            }
            self.state.accounts.any_imported = found >= version_of(user_import::LEVEL);
            (self.progress, rest) = (Progress::Head, body);
        }
        while !rest.is_empty() {
            match postcard::take_from_bytes::<Part>(rest) {
                Ok((part, after)) => {
                    self.take(part)?;
                    rest = after;
                }
                Err(postcard::Error::DeserializeUnexpectedEnd) if rest.len() < PART_BYTES_MAX => break,
                Err(error) => return Err(DecodeError::Malformed(error)),
            }
        }
        self.pending = rest.to_vec();
        Ok(())
    }

    /// Returns the state after the last chunk.
    ///
    /// # Errors
    /// If the snapshot was cut short, or contradicts itself.
    pub fn finish(mut self) -> Result<State, DecodeError> {
        if self.progress != Progress::Ended || !self.pending.is_empty() {
            return Err(DecodeError::Malformed(postcard::Error::DeserializeUnexpectedEnd));
        }
        self.state.claims.shrink_books();
        for seat in (0..self.state.claims.books.len()).map(|seat| SeatId(seat as u32)) {
            if let Some(first) = self.state.claims.book(seat).first().map(|live| live.claim) {
                self.state.follow_book(seat, first);
            }
        }
        Ok(self.state)
    }

    fn take(&mut self, part: Part) -> Result<(), DecodeError> {
        let state = &mut self.state;
        match (&self.progress, part) {
            (Progress::Ended, _) => return Err(DecodeError::TrailingBytes),
            (Progress::Version | Progress::Head, Part::Head(head)) => {
                state.at = head.at;
                state.claims.begin_at(head.first_claim);
                state.waitlist.next = head.next_wait;
                state.presence_key = head.presence_key;
                self.progress = Progress::Parts;
            }
            (Progress::Version | Progress::Head, _) => return Err(DecodeError::Inconsistent("it has no head")),
            (Progress::Parts, Part::Head(_)) => return Err(DecodeError::Inconsistent("it has two heads")),
            (Progress::Parts, Part::Catalog(catalog)) => state.catalog = catalog,
            (Progress::Parts, Part::CatalogOrder(order)) => Arc::make_mut(&mut state.catalog).put_in_order(order),
            (Progress::Parts, Part::Day(branch, kept)) => {
                state.calendar.insert((branch, kept.day.date), kept);
            }
            (Progress::Parts, Part::User(user)) => take_user(state, user)?,
            (Progress::Parts, Part::Session(token, session)) => {
                state.accounts.sessions.insert(token, session);
                state.deadlines.insert((session.expires_at, Due::Session(token)));
            }
            (Progress::Parts, Part::Claim(claim)) => take_claim(state, claim)?,
            (Progress::Parts, Part::History { count, through, next_claim }) => {
                let missing = next_claim.checked_sub(state.claims.next_id().0);
                let missing = missing.ok_or(DecodeError::Inconsistent("claims are newer than the newest"))?;
                skip_claims(state, missing)?;
                (state.history.count, state.history.through) = (count, through);
            }
            (Progress::Parts, Part::ArchivedUntil(latest)) => state.history.latest_change = Some(latest),
            (Progress::Parts, Part::PseudonymSecret(secret)) => state.history.pseudonym_secret = Some(secret),
            (Progress::Parts, Part::Wait(wait)) => take_wait(state, wait)?,
            (Progress::Parts, Part::Item(stream, position, item)) => take_item(state, stream, position, item),
            (Progress::Parts, Part::Notice(stream, position, item, details)) => {
                let item = Item { details: Some(details), ..Arc::unwrap_or_clone(item) };
                take_item(state, stream, position, Arc::new(item));
            }
            (Progress::Parts, Part::Blocks(user, blocked)) => {
                state.inbox.blocks.insert(user, blocked);
            }
            (Progress::Parts, Part::Rest(seat, until)) => {
                state.claims.resting.insert(seat, until);
                state.deadlines.insert((until, Due::Rest(seat)));
            }
            (Progress::Parts, Part::Reach(user, reach)) => {
                if let Some(feed) = &reach.feed {
                    state.feeds.insert(**feed, user);
                }
                state.reaches.insert(user, reach);
            }
            (Progress::Parts, Part::Trail(entry)) => state.trail.push(*entry),
            (Progress::Parts, Part::TrailLetGo(position)) => state.trail.has_let_go(position),
            (Progress::Parts, Part::Mail(user, mail)) => state.mails.insert(user, mail),
            (Progress::Parts, Part::Webhook(id, webhook)) => {
                state.webhooks.insert(id, webhook);
            }
            (Progress::Parts, Part::Rules(version)) => state.rules = version,
            (Progress::Parts, Part::Outages(outages)) => state.outages = outages,
            (Progress::Parts, Part::Repaired(repaired)) => state.repaired = Some(repaired),
            (Progress::Parts, Part::PastOpenings(past)) => state.past_openings = past,
            (Progress::Parts, Part::Used(user, area, used)) => {
                state.used.insert((user, area), used);
            }
            (Progress::Parts, Part::Clock(branch, clock)) => {
                state.clocks.insert(branch, clock);
            }
            (Progress::Parts, Part::Profile(user, profile)) => state.accounts.set_profile(user, &profile),
            (Progress::Parts, Part::FormerName(name, user, until)) => {
                state.accounts.names.insert(name.clone(), user);
                state.accounts.former_names.insert(name, (user, until));
            }
            (Progress::Parts, Part::SessionDetails(token, details)) => {
                state.accounts.session_details.insert(token, details);
            }
            (Progress::Parts, Part::ApiToken(token, kept)) => {
                state.accounts.api_tokens.insert(token, kept);
            }
            (Progress::Parts, Part::SecondFactor(user, factor)) => {
                state.accounts.second_factors.insert(user, factor);
            }
            (Progress::Parts, Part::PasswordReset(user, reset)) => {
                state.accounts.password_resets.insert(user, reset);
            }
            (Progress::Parts, Part::Configured(flags)) => state.settings.configured = flags,
            (Progress::Parts, Part::Forgotten(round)) => state.forgotten = Some(round),
            (Progress::Parts, Part::DispatchKey(key)) => state.dispatch.key = Some(key),
            (Progress::Parts, Part::Devices(user, devices)) => state.dispatch.devices.extend([(user, devices)]),
            (Progress::Parts, Part::Bounce(user, bounce)) => state.dispatch.bounces.extend([(user, bounce)]),
            (Progress::Parts, Part::WebhookPause(webhook, pause)) => state.dispatch.pauses.extend([(webhook, pause)]),
            (Progress::Parts, Part::Reminder(at, claim)) => state.dispatch.reminders.extend([(at, claim)]),
            (Progress::Parts, Part::Deleted(key)) => {
                state.accounts.deleted.0.insert(key);
            }
            (Progress::Parts, Part::Group(name, group)) => {
                state.accounts.groups.insert(name, group);
            }
            (Progress::Parts, Part::Settings(number, revision)) => state.settings.push(number, revision),
            (Progress::Parts, Part::GroupRules(policy, rules)) => {
                Arc::make_mut(&mut state.group_rules).insert(policy, *rules);
            }
            (Progress::Parts, Part::LetGo(stream, position)) => {
                state.inbox.let_go.insert(stream, position);
            }
            (Progress::Parts, Part::Record(owner, id, record)) => {
                // Records are stored by account number. A number far too high would allocate memory for all numbers
                // below it.
                if owner.is_some_and(|owner| state.accounts.users.len() as u64 <= owner.0) {
                    return Err(DecodeError::Inconsistent("a record belongs to an account that never existed"));
                }
                state.records.keep(owner, id, record);
            }
            (Progress::Parts, Part::Projected(through)) => state.outbox.begin_after(through),
            (Progress::Parts, Part::Told(index, kept)) => state.outbox.keep_encoded(index, kept),
            (Progress::Parts, Part::End) => self.progress = Progress::Ended,
        }
        Ok(())
    }
}

fn take_user(state: &mut State, user: Option<Arc<User>>) -> Result<(), DecodeError> {
    if let Some(user) = &user {
        if user.id.0 != state.accounts.users.len() as u64 {
            return Err(DecodeError::Inconsistent("a user's id is not its place"));
        }
        state.accounts.names.insert(user.name.key(), user.id);
        state.accounts.admin_count += u32::from(user.role == crate::account::Role::Admin);
        if let Some(until) = user.suspended_until {
            state.deadlines.insert((until, Due::Suspension(user.id)));
        }
    }
    state.accounts.users.push(user);
    Ok(())
}

fn take_claim(state: &mut State, claim: Claim) -> Result<(), DecodeError> {
    let missing = claim.id.0.checked_sub(state.claims.next_id().0);
    skip_claims(state, missing.ok_or(DecodeError::Inconsistent("a claim's id is not its place"))?)?;
    if claim.seat.0 as usize >= state.catalog.seat_count() {
        return Err(DecodeError::Inconsistent("a claim is on a seat that does not exist"));
    }
    if claim.state.is_blocking() {
        insert_disjoint(state.claims.book_mut(claim.seat), LiveClaim { interval: claim.interval, claim: claim.id })?;
    }
    if let Some(deadline) = claim.due_out_of_turn() {
        state.deadlines.insert((deadline, Due::Claim(claim.id)));
    }
    state.claims.push(&claim);
    Ok(())
}

/// Adds empty slots for archived claims.
fn skip_claims(state: &mut State, count: u64) -> Result<(), DecodeError> {
    let too_many = DecodeError::Inconsistent("more claims were archived than there can be");
    // Ids count up from 1, by a few thousand a second at most.
    let count = usize::try_from(count).ok().filter(|count| *count < 1 << 48).ok_or(too_many)?;
    state.claims.skip(count);
    Ok(())
}

fn insert_disjoint(book: &mut Vec<LiveClaim>, live: LiveClaim) -> Result<(), DecodeError> {
    let index = crate::claim::first_ending_after(book, live.interval.start());
    if book.get(index).is_some_and(|next: &LiveClaim| Interval::overlaps(next.interval, live.interval)) {
        return Err(DecodeError::Inconsistent("two live claims overlap"));
    }
    crate::claim::enter(book, live);
    Ok(())
}

/// Adds an item. Its owner must have been read before.
fn take_item(state: &mut State, stream: Stream, position: Position, item: Arc<Item>) {
    if let Stream::User(id) = stream
        && item.is_to_be_read_in(stream)
        && state.accounts.user(id).is_some_and(|user| position > user.read_up_to)
    {
        let unread = state.inbox.unread_of(id) + 1;
        state.inbox.count_unread(id, unread);
    }
    state.inbox.insert(stream, position, item);
}

fn take_wait(state: &mut State, wait: Arc<Wait>) -> Result<(), DecodeError> {
    // A wait has an entry in the line of each day.
    let days = days_of(wait.interval);
    if days.end() - days.start() >= DAYS_MAX {
        return Err(DecodeError::Inconsistent("a wait is longer than allowed"));
    }
    if wait.state == WaitState::Waiting {
        state.waitlist.stand_in_line(&wait);
    }
    state.deadlines.insert((wait.due_at(), Due::Wait(wait.id)));
    state.waitlist.waits.insert(wait.id, wait);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::{BranchId, UserId, WaitId};
    use crate::request::SeatNeed;
    use crate::waitlist::Scope;

    #[test]
    fn a_wait_of_a_century_makes_no_room_for_each_of_its_days() {
        let wait = |days: i64| {
            let end = Timestamp(days * crate::time::DAY_US);
            Arc::new(Wait {
                id: WaitId(1),
                user: UserId(0),
                need: SeatNeed { place: Scope::Branch(BranchId(0)), amenities: Vec::new(), accessible: false },
                interval: Interval::new(Timestamp(0), end).expect("it ends after it begins"),
                minutes: 60,
                state: WaitState::Waiting,
                rank: 1,
                missed: 0,
                passed: Vec::new(),
                created_at: Timestamp(0),
                changed_at: Timestamp(0),
            })
        };
        let mut reader = SnapshotReader { progress: Progress::Parts, ..SnapshotReader::default() };
        assert_eq!(reader.take(Part::Wait(wait(7))), Ok(()));
        let refused = reader.take(Part::Wait(wait(36_525)));
        assert_eq!(refused, Err(DecodeError::Inconsistent("a wait is longer than allowed")));
    }
}
