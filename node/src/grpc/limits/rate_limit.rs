//! Rate limits for callers, so that a flood of calls from one caller does not block the others. They apply before a
//! call costs anything: before its body is read and before a password is hashed.
//!
//! The handlers of logins count each attempt for the network address, just before they hash. A program that repeats a
//! wrong password is refused for its account (see `wrong_passwords`), so others behind the same address can still log
//! in.
//!
//! A caller is an account, or a network address for calls without a session. Each caller has a token bucket, and limits
//! for unfinished changes and open streams. One account's requests for seats run one after the other, so twenty
//! connections at opening time give no advantage. Messages have a rate of their own, because other users have to read
//! them. The rates are settings, and each node counts the calls that it receives.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::extract::Request;
use axum::response::Response;
use carrel_domain::id::UserId;
use carrel_domain::public_access::Rates;
use http::HeaderMap;
use http_body_util::BodyExt;
use tokio::sync::OwnedMutexGuard;
use tokio::time::timeout;
use tonic::transport::server::TcpConnectInfo;

use crate::convert::refusal;
use crate::grpc::call;
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session;
use carrel_replication::library::LibraryBackend;

const SECOND: Duration = Duration::from_secs(1);
const MINUTE: Duration = Duration::from_secs(60);
/// Size of the bucket for requests. A page sends a dozen requests when it opens, and a class registers within seconds.
const BURST: Duration = Duration::from_secs(2);
const LOG_IN_BURST: Duration = Duration::from_secs(5);
/// Size of the bucket for messages. Users often write several messages in a row.
const LETTER_BURST: Duration = Duration::from_secs(60);
/// An account may have this fraction (one eighth) of the node's unfinished changes, but always at least
/// `CHANGES_LEAST`.
pub const CHANGES_PART: usize = 8;
const CHANGES_LEAST: usize = 8;
/// Longest wait for earlier seat requests of the same account. It is longer than a leader election takes, and shorter
/// than users wait.
pub const TURN_WAIT: Duration = Duration::from_secs(2);
/// Open streams of one account: enough for every window on every device of a user.
pub const STREAMS_MAX: u32 = 32;
/// Open streams of all callers. Each buffers up to some hundred KiB for its reader.
pub const ALL_STREAMS_MAX: u32 = 8_192;
/// Number of callers in the table, which holds those whose bucket is not full. At 100 bytes each they need a few MiB.
/// Further callers share one bucket.
const CALLERS_MAX: usize = 65_536;
/// Shortest time between two clean-ups of the table. One takes a millisecond, which is too long for every new caller.
const FORGET_EVERY: Duration = Duration::from_millis(100);

const LOG_INS: [&str; 8] = [
    "/carrel.v1.AuthService/Login",
    "/carrel.v1.AuthService/Register",
    "/carrel.v1.AuthService/ChangePassword",
    "/carrel.v1.SignInService/LoginWithCode",
    "/carrel.v1.SignInService/SetSecondFactor",
    "/carrel.v1.SignInService/RemoveSecondFactor",
    "/carrel.v1.SignInService/AskPasswordReset",
    "/carrel.v1.SignInService/ResetPassword",
];
const LETTER: &str = "/carrel.v1.MessageService/SendMessage";
/// Methods that may take a seat. Each account has one such call running at a time.
const CLAIMS: [&str; 6] = [
    "/carrel.v1.ReservationService/CreateReservation",
    "/carrel.v1.ReservationService/HoldSeat",
    "/carrel.v1.ReservationService/WalkIn",
    "/carrel.v1.ReservationService/CreateGroupReservation",
    "/carrel.v1.ReservationService/BatchCreateReservations",
    "/carrel.v1.WaitlistService/JoinWaitlist",
];
const STREAMS: [&str; 4] = [
    "/carrel.v1.LiveService/Watch",
    "/carrel.v1.InboxService/WatchInbox",
    "/carrel.v1.SeatService/WatchSeatMap",
    "/carrel.admin.v1.ClusterService/WatchCluster",
];

/// The rate limiter. Clones are cheap and share their counts.
#[derive(Clone)]
pub struct RateLimiter {
    rates: Arc<dyn Fn() -> Rates + Send + Sync>,
    callers: Arc<Mutex<Callers>>,
}

impl std::fmt::Debug for RateLimiter {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("RateLimiter").field(&(self.rates)()).finish()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum CallerKey {
    Account(UserId),
    /// An account that sends messages.
    Writer(UserId),
    Address(IpAddr),
    /// Logins and registrations from an address.
    DoorOf(IpAddr),
    /// All callers that do not fit into the table.
    Crowd,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CallKind {
    Read,
    Change,
    Claim,
    Letter,
    Stream,
    LogIn,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RateLimitRefusal {
    Faster { per_second: u32, wait: Duration },
    Letters { per_minute: u32, wait: Duration },
    LogIns { per_second: u32, wait: Duration },
    Changes { max: usize },
    Claims,
    Streams,
}

#[derive(Debug, Default)]
struct Callers {
    known: BTreeMap<CallerKey, CallerUsage>,
    streams: u32,
    forgot_at: Option<Instant>,
}

#[derive(Debug)]
struct CallerUsage {
    /// Time at which the bucket is full again.
    full_at: Instant,
    changes: u32,
    streams: u32,
    /// Held by the call that asks for a seat. The others wait in the order in which they arrived.
    turn: SeatRequestLock,
}

type SeatRequestLock = Arc<tokio::sync::Mutex<()>>;

/// Permit of a running call, released when it is dropped.
#[derive(Debug)]
struct CallPermit {
    callers: Arc<Mutex<Callers>>,
    who: CallerKey,
    what: CallKind,
    turn: Option<SeatRequestLock>,
}

impl RateLimiter {
    /// Returns a limiter that asks for the rates in force at each call.
    #[must_use]
    pub fn new(rates: impl Fn() -> Rates + Send + Sync + 'static) -> Self {
        Self { rates: Arc::new(rates), callers: Arc::default() }
    }

    /// Counts a login or a registration for the address that it comes from.
    ///
    /// # Errors
    /// If more come from this address than this node allows.
    pub fn log_in(&self, network: IpAddr) -> Result<(), tonic::Status> {
        let entered = self.enter(CallerKey::DoorOf(network), CallKind::LogIn, 0, Instant::now());
        entered.map(drop).map_err(RateLimitRefusal::into_status)
    }

    fn enter(
        &self,
        who: CallerKey,
        what: CallKind,
        changes_max: usize,
        now: Instant,
    ) -> Result<CallPermit, RateLimitRefusal> {
        let rates = (self.rates)();
        let (each, per, burst) = match what {
            CallKind::Read | CallKind::Change | CallKind::Claim | CallKind::Stream => {
                (SECOND, rates.requests_per_second, BURST)
            }
            CallKind::LogIn => (SECOND, rates.log_ins_per_second, LOG_IN_BURST),
            CallKind::Letter => (MINUTE, rates.letters_per_minute, LETTER_BURST),
        };
        let mut callers = self.callers.lock().expect("nothing panics while it holds the lock");
        let all_streams = callers.streams;
        let who = callers.place_for(who, now);
        let usage = callers.known.entry(who).or_insert_with(|| CallerUsage::from(now));
        let full_at = usage.full_at.max(now) + each / per.max(1);
        let wait = full_at.saturating_duration_since(now).saturating_sub(burst);
        if !wait.is_zero() {
            return Err(match what {
                CallKind::Letter => RateLimitRefusal::Letters { per_minute: per, wait },
                CallKind::LogIn => RateLimitRefusal::LogIns { per_second: per, wait },
                _ => RateLimitRefusal::Faster { per_second: per, wait },
            });
        }
        let (is_change, is_stream) = (what.is_change(), what == CallKind::Stream);
        if is_change && usage.changes as usize >= changes_max {
            return Err(RateLimitRefusal::Changes { max: changes_max });
        }
        if is_stream && (usage.streams >= STREAMS_MAX || all_streams >= ALL_STREAMS_MAX) {
            return Err(RateLimitRefusal::Streams);
        }
        usage.changes += u32::from(is_change);
        usage.streams += u32::from(is_stream);
        usage.full_at = full_at;
        // An address may be a whole building, and its calls without a session take no seats.
        let turn = matches!((what, who), (CallKind::Claim, CallerKey::Account(_))).then(|| usage.turn.clone());
        callers.streams += u32::from(is_stream);
        Ok(CallPermit { callers: self.callers.clone(), who, what, turn })
    }
}

impl CallerUsage {
    fn from(now: Instant) -> Self {
        Self { full_at: now, changes: 0, streams: 0, turn: SeatRequestLock::default() }
    }
}

impl CallPermit {
    /// Waits until all earlier seat requests of the same account are finished.
    async fn turn(&self) -> Result<Option<OwnedMutexGuard<()>>, RateLimitRefusal> {
        let Some(turn) = &self.turn else { return Ok(None) };
        timeout(TURN_WAIT, turn.clone().lock_owned()).await.map(Some).map_err(|_| RateLimitRefusal::Claims)
    }
}

impl Callers {
    /// Returns the caller itself while the table has room, otherwise the shared entry.
    fn place_for(&mut self, who: CallerKey, now: Instant) -> CallerKey {
        if self.known.len() < CALLERS_MAX || self.known.contains_key(&who) {
            return who;
        }
        if self.forgot_at.is_none_or(|at| now.saturating_duration_since(at) >= FORGET_EVERY) {
            self.forgot_at = Some(now);
            self.known.retain(|_, usage| usage.full_at > now || usage.changes > 0 || usage.streams > 0);
        }
        if self.known.len() < CALLERS_MAX { who } else { CallerKey::Crowd }
    }
}

impl Drop for CallPermit {
    fn drop(&mut self) {
        let mut callers = self.callers.lock().expect("nothing panics while it holds the lock");
        callers.streams -= u32::from(self.what == CallKind::Stream);
        // The entry still exists: callers with running calls are never removed.
        if let Some(usage) = callers.known.get_mut(&self.who) {
            usage.changes -= u32::from(self.what.is_change());
            usage.streams -= u32::from(self.what == CallKind::Stream);
        }
    }
}

/// Lets a call through, or refuses it and says when to retry.
pub async fn admit<L: LibraryBackend, Answered>(
    front: &ServiceContext<L>,
    request: Request,
    next: impl FnOnce(Request) -> Answered,
) -> Response
where
    Answered: Future<Output = Response>,
{
    let what = CallKind::of(request.uri().path());
    // Writes that would fail anyway are refused here, before a password is hashed.
    let changes_max = match what {
        CallKind::Change | CallKind::Claim | CallKind::Letter | CallKind::LogIn => match front.library.takes_writes() {
            Ok(all) => (all / CHANGES_PART).max(CHANGES_LEAST),
            Err(error) => return refusal::write_error(error).into_http(),
        },
        CallKind::Read | CallKind::Stream => 0,
    };
    let address = network_of(request.extensions());
    let who = match what {
        // The login handler counts the attempt for the address, once it knows that the account is not slowed down.
        CallKind::LogIn => match account_of(front, request.headers()) {
            Some(user) => CallerKey::Account(user),
            None => return next(request).await,
        },
        CallKind::Letter => account_of(front, request.headers()).map_or(CallerKey::Address(address), CallerKey::Writer),
        CallKind::Read | CallKind::Change | CallKind::Claim | CallKind::Stream => {
            account_of(front, request.headers()).map_or(CallerKey::Address(address), CallerKey::Account)
        }
    };
    let charged = if what == CallKind::LogIn { CallKind::Read } else { what };
    let place = match front.fair_share.enter(who, charged, changes_max, Instant::now()) {
        Ok(place) => place,
        Err(too_much) => return too_much.into_status().into_http(),
    };
    let _turn = match place.turn().await {
        Ok(turn) => turn,
        Err(too_much) => return too_much.into_status().into_http(),
    };
    let response = next(request).await;
    match what {
        CallKind::Stream => response.map(|body| {
            let mut held = Some(place);
            Body::new(body.map_frame(move |frame| {
                // Keeps the permit until the stream ends, with or without a last frame.
                let _ = &mut held;
                frame
            }))
        }),
        CallKind::Read | CallKind::Change | CallKind::Claim | CallKind::Letter | CallKind::LogIn => response,
    }
}

/// Returns true if the method on this path answers for as long as the client listens.
pub fn is_stream(path: &str) -> bool {
    STREAMS.contains(&path)
}

impl CallKind {
    fn is_change(self) -> bool {
        matches!(self, Self::Change | Self::Claim | Self::Letter)
    }

    fn of(path: &str) -> Self {
        if LOG_INS.contains(&path) {
            Self::LogIn
        } else if STREAMS.contains(&path) {
            Self::Stream
        } else if path == LETTER {
            Self::Letter
        } else if CLAIMS.contains(&path) {
            Self::Claim
        } else if call::is_mutation(path) {
            Self::Change
        } else {
            Self::Read
        }
    }
}

impl RateLimitRefusal {
    fn into_status(self) -> tonic::Status {
        match self {
            Self::Faster { per_second, wait } => refusal::too_fast(per_second, wait),
            Self::Letters { per_minute, wait } => refusal::too_many_letters(per_minute, wait),
            Self::LogIns { per_second, wait } => refusal::too_many_log_ins(per_second, wait),
            Self::Changes { max } => refusal::too_many_at_once("changes under way", max),
            Self::Claims => refusal::still_asking(TURN_WAIT),
            Self::Streams => refusal::too_many_at_once("open streams", STREAMS_MAX as usize),
        }
    }
}

/// Returns the caller's account, as far as this node knows. A session that has just begun on another node counts for
/// the address.
fn account_of<L: LibraryBackend>(front: &ServiceContext<L>, headers: &HeaderMap) -> Option<UserId> {
    let session = session::named_in(headers).ok()?;
    front.library.view().session_user(session).ok()
}

/// Returns the network that a call comes from.
pub fn network_of(extensions: &http::Extensions) -> IpAddr {
    let from = extensions.get::<TcpConnectInfo>().and_then(TcpConnectInfo::remote_addr);
    network(from.map_or(Ipv4Addr::UNSPECIFIED.into(), |address| address.ip()))
}

/// An IPv6 address stands for its whole /64 network, because its owner can use every address in it.
fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V4(address) => address.into(),
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() & !u128::from(u64::MAX)).into(),
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    const AMY: CallerKey = CallerKey::Account(UserId(1));
    const BEN: CallerKey = CallerKey::Account(UserId(2));

    /// Limit for unfinished changes.
    const MANY: usize = 256;

    fn fair_share() -> RateLimiter {
        RateLimiter::new(|| Rates { requests_per_second: 10, log_ins_per_second: 1, letters_per_minute: 6 })
    }

    #[test]
    fn a_flood_is_slowed_to_the_rate_and_is_nobody_elses_trouble() {
        let (share, start) = (fair_share(), Instant::now());
        let granted = |from_ms: u64, to_ms: u64| {
            let times = (from_ms..to_ms).map(|ms| start + Duration::from_millis(ms));
            times.filter(|&now| share.enter(AMY, CallKind::Read, MANY, now).is_ok()).count()
        };
        assert_eq!(granted(0, 1_000), 20 + 9, "the burst, and what came in meanwhile");
        assert_eq!(granted(1_000, 11_000), 100);
        let late = start + Duration::from_millis(10_950);
        let refused = share.enter(AMY, CallKind::Change, MANY, late).map(|_| ());
        let Err(RateLimitRefusal::Faster { per_second: 10, wait }) = refused else { panic!("{refused:?}") };
        assert!(wait > Duration::ZERO && wait <= Duration::from_millis(100), "{wait:?}");
        let then = late + wait;
        assert!(share.enter(AMY, CallKind::Change, MANY, then).is_ok(), "it is true when it is said to be");
        assert!(share.enter(BEN, CallKind::Change, MANY, then).is_ok());
    }

    #[test]
    fn nobody_writes_faster_than_people_talk() {
        let (share, start) = (fair_share(), Instant::now());
        let writer = CallerKey::Writer(UserId(1));
        let sent = |seconds: u64| share.enter(writer, CallKind::Letter, MANY, start + Duration::from_secs(seconds));
        assert_eq!((0..10).filter(|_| sent(0).is_ok()).count(), 6, "a minute's worth at once");
        let refused = sent(1).map(|_| ());
        let Err(RateLimitRefusal::Letters { per_minute: 6, wait }) = refused else { panic!("{refused:?}") };
        assert_eq!(wait, Duration::from_secs(9));
        assert!(sent(10).is_ok() && sent(11).is_err());
        assert!(share.enter(AMY, CallKind::Change, MANY, start).is_ok(), "she may still book");
    }

    #[test]
    fn what_is_under_way_is_bounded_and_given_back() {
        let share =
            RateLimiter::new(|| Rates { requests_per_second: 1_000_000, log_ins_per_second: 1, letters_per_minute: 6 });
        let now = Instant::now();
        for (what, most) in [(CallKind::Change, MANY as u32), (CallKind::Stream, STREAMS_MAX)] {
            let mut places: Vec<_> = (0..most).map(|_| share.enter(AMY, what, MANY, now).expect("room")).collect();
            assert!(share.enter(AMY, what, MANY, now).is_err());
            let _hers = share.enter(BEN, what, MANY, now).expect("it is Amy who has so much");
            places.pop();
            assert!(share.enter(AMY, what, MANY, now).is_ok());
        }
    }

    #[tokio::test]
    async fn one_account_asks_for_one_seat_after_the_other() {
        let share = fair_share();
        let asks = |who| share.enter(who, CallKind::Claim, MANY, Instant::now()).expect("room");
        let (first, second, third) = (asks(AMY), asks(AMY), asks(AMY));
        let turn = first.turn().await.expect("nobody is before her");
        let (after, bens) = (second.turn(), asks(BEN));
        tokio::pin!(after);
        assert!(after.as_mut().now_or_never().is_none(), "she asks already");
        assert!(bens.turn().await.is_ok_and(|turn| turn.is_some()), "it is Amy who asks");
        let stranger = asks(CallerKey::Address(Ipv4Addr::LOCALHOST.into()));
        assert!(stranger.turn().await.is_ok_and(|turn| turn.is_none()), "a building is not one person");
        drop(turn);
        let turn = after.await.expect("the first has its answer");
        assert_eq!(third.turn().await.map(|_| ()), Err(RateLimitRefusal::Claims), "nobody waits without end");
        drop(turn);
        assert!(third.turn().await.is_ok());
    }

    #[test]
    fn what_takes_a_seat_is_a_change() {
        for path in CLAIMS {
            assert!(call::is_mutation(path), "{path}");
            assert_eq!(CallKind::of(path), CallKind::Claim);
        }
    }

    #[test]
    fn strangers_cannot_make_up_callers_without_end() {
        let (share, now) = (fair_share(), Instant::now());
        let under_way = share.enter(AMY, CallKind::Change, MANY, now).expect("room");
        let stranger = |number: u32| CallerKey::Address(IpAddr::V4(Ipv4Addr::from_bits(number)));
        for number in 0..2 * CALLERS_MAX as u32 {
            let _ = share.enter(stranger(number), CallKind::Read, MANY, now);
        }
        let count = || share.callers.lock().expect("no panics").known.len();
        assert_eq!(count(), CALLERS_MAX + 1);
        assert!(share.enter(stranger(u32::MAX), CallKind::Read, MANY, now).is_err(), "the crowd has had its share");
        // A second later all buckets are full, and only callers with running calls are remembered.
        let later = now + Duration::from_secs(3);
        assert!(share.enter(stranger(u32::MAX), CallKind::Read, MANY, later).is_ok());
        assert_eq!(count(), 2);
        drop(under_way);
    }

    #[test]
    fn a_network_is_one_caller() {
        let parse = |text: &str| text.parse::<IpAddr>().expect("an address");
        assert_eq!(network(parse("2001:db8::1:2:3:4")), network(parse("2001:db8::5:6:7:8")));
        assert_ne!(network(parse("2001:db8:0:1::1")), network(parse("2001:db8:0:2::1")));
        assert_eq!(network(parse("::ffff:192.0.2.7")), parse("192.0.2.7"));
        assert_ne!(network(parse("192.0.2.7")), network(parse("192.0.2.8")));
    }
}
