//! Compares the rules of claims with a second, naive implementation. Both get the same random commands, and must give
//! the same answers and end in the same state. The model has no index and shares no code. It examines every claim each
//! time.
//!
//! `CARREL_COMMANDS` sets the number of commands, and `CARREL_SEED` the random seed.

use std::sync::Arc;

use carrel_domain::account::PasswordHash;
use carrel_domain::claim::StateName;
use carrel_domain::id::{ClaimId, TokenDigest, UserId};
use carrel_domain::invariants;
use carrel_domain::refusal::Refusal;
use carrel_domain::reply::Reply;
use carrel_domain::request::{Action, At, BookingRequest, Caller, Request, SeatName};
use carrel_domain::state::State;
use carrel_domain::text::UserName;
use carrel_domain::time::{Interval, Timestamp};
use carrel_domain::upgrade::RulesVersion;
use carrel_testing::random::TestRng;

use crate::library;
use crate::library::{BERLIN, slug};

const MINUTE: i64 = 60_000_000;
const HOUR: i64 = 60 * MINUTE;
const DAY: i64 = 24 * HOUR;
const GRID: i64 = 30 * MINUTE;
const GRACE: i64 = 15 * MINUTE;
const SEATS: [&str; 5] = ["a1", "a2", "a3", "n1", "n2"];
const PEOPLE: usize = 7;
const COMMANDS: usize = 20_000;
/// Number of commands after which a new library opens, with another buffer between two stays. Every second one keeps
/// the rules from before an upgrade is finished.
const COMMANDS_PER_OPENING: usize = 5_000;
/// More strikes than usual are allowed and suspensions are shorter. Otherwise hardly anyone could book.
const STRIKES: usize = 6;
const SUSPENSION: i64 = DAY;
/// Month and day on which libraries open. Most open just before the clocks change.
const FIRST_DAYS: [(i32, i32); 5] = [(10, 24), (3, 20), (3, 28), (10, 23), (3, 27)];
/// The time zone of the tests knows the clock changes of only one year. Another library opens before its end.
const LAST_DAY: (i32, i32, i32) = (2026, 12, 20);

fn between(dice: &mut TestRng, from: i64, below: i64) -> i64 {
    from + dice.below((below - from).unsigned_abs()) as i64
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Command {
    Reserve { seat: usize, start: i64, end: i64 },
    Hold { seat: usize, start: i64, end: i64 },
    Confirm { claim: u64 },
    WalkIn { seat: usize, end: i64 },
    CheckIn { claim: u64 },
    CheckOut { claim: u64 },
    StepAway { claim: u64 },
    Cancel { claim: u64 },
    Extend { claim: u64, end: i64 },
    Move { claim: u64, seat: usize, start: i64, end: i64 },
}

#[derive(Clone, Debug)]
struct Claim {
    id: u64,
    who: usize,
    seat: usize,
    start: i64,
    end: i64,
    state: StateName,
    /// The deadline in the states HELD, CONFIRMED and AWAY.
    deadline: i64,
    since: i64,
    is_hold: bool,
}

impl Claim {
    fn blocks(&self) -> bool {
        use StateName::{Away, CheckedIn, Confirmed, Held};
        matches!(self.state, Held | Confirmed | CheckedIn | Away)
    }

    fn due(&self) -> i64 {
        if self.state == StateName::CheckedIn { self.end } else { self.deadline.min(self.end) }
    }

    /// Returns the time from which the deadline can be met.
    fn opened(&self) -> i64 {
        if self.state == StateName::Confirmed { self.start.max(self.since) } else { self.since }
    }
}

/// Returns whether a seat is in the night room, which has a policy of its own.
fn is_night(seat: usize) -> bool {
    seat >= 3
}

#[derive(Clone, Copy, PartialEq)]
enum Way {
    Ahead,
    WalkIn,
    Extension,
}

/// A request for a seat, and the claim that it replaces.
struct Wanted {
    who: usize,
    seat: usize,
    start: i64,
    end: i64,
    way: Way,
    instead_of: u64,
}

type Outcome = Result<u64, &'static str>;

struct Model {
    now: i64,
    /// The library follows the newest rules.
    is_newest: bool,
    /// Start and end of each time without entries.
    outages: Vec<(i64, i64)>,
    buffer: i64,
    /// Time from midnight at which the reading room closes. It may be in the next night.
    closes: i64,
    /// Claims that are live, or ended recently.
    claims: Vec<Claim>,
    next: u64,
    /// Time and person of each strike.
    strikes: Vec<(i64, usize)>,
    /// Used times: person, seat, start and end.
    used: Vec<(usize, usize, i64, i64)>,
    /// Time at which each seat was left.
    left: [i64; SEATS.len()],
}

impl Model {
    fn pass(&mut self, now: i64) {
        let before = self.now;
        self.now = now;
        if before > 0 && now - before > 3_000_000 {
            self.outages.push((before, now));
            for claim in self.claims.iter_mut().filter(|claim| claim.blocks()) {
                if claim.state == StateName::CheckedIn {
                    continue;
                }
                let (opened, due) = (claim.opened(), claim.due());
                if self.is_newest {
                    let lost = now - opened.max(before);
                    if lost > 0 && due <= now + DAY {
                        claim.deadline = (due + lost).min(claim.end);
                    }
                    continue;
                }
                let lost = (due.min(now) - opened.max(before)).clamp(0, 15 * MINUTE);
                if due >= before && opened < due {
                    claim.deadline = if lost > 0 { (due + lost).min(claim.end) } else { claim.deadline };
                }
            }
        }
        loop {
            let next = self.claims.iter().filter(|claim| claim.blocks() && claim.due() <= now);
            let Some(id) = next.min_by_key(|claim| (claim.due(), claim.id)).map(|claim| claim.id) else { break };
            let claim = self.claim(id);
            let was_down = self.outages.iter().any(|(from, to)| *from < claim.deadline && claim.opened() < *to);
            let is_spared = self.is_newest && claim.deadline == claim.end && was_down;
            let state = match claim.state {
                StateName::Held => StateName::Expired,
                StateName::Confirmed if is_spared => StateName::Displaced,
                StateName::Confirmed => StateName::NoShow,
                StateName::Away if claim.deadline < claim.end => StateName::Released,
                _ => StateName::Completed,
            };
            if matches!(state, StateName::NoShow | StateName::Released) {
                self.strikes.push((now, claim.who));
            }
            if self.is_newest && claim.state == StateName::CheckedIn {
                let goes_on = |next: &&mut Claim| {
                    (next.who, next.seat, next.start, next.state)
                        == (claim.who, claim.seat, claim.end, StateName::Confirmed)
                };
                if let Some(next) = self.claims.iter_mut().find(goes_on) {
                    (next.state, next.since) = (StateName::CheckedIn, now);
                }
            }
            self.finish(id, state);
        }
    }

    /// Removes old data that no rule needs. It must not run while a command is drawn and executed, because the command
    /// may name the data.
    fn forget(&mut self) {
        let now = self.now;
        self.claims.retain(|claim| claim.blocks() || claim.end > now - 2 * DAY);
        self.used.retain(|(.., end)| *end > now - 3 * DAY);
        self.outages.retain(|(_, end)| *end > now - 2 * DAY);
        self.strikes.retain(|(at, _)| *at > now - 40 * DAY);
    }

    fn claim(&self, id: u64) -> Claim {
        self.claims.iter().find(|claim| claim.id == id).expect("drawn from these").clone()
    }

    fn change(&mut self, id: u64, change: impl FnOnce(&mut Claim)) {
        change(self.claims.iter_mut().find(|claim| claim.id == id).expect("drawn from these"));
    }

    fn finish(&mut self, id: u64, state: StateName) {
        let (now, claim) = (self.now, self.claim(id));
        self.change(id, |claim| (claim.state, claim.since) = (state, now));
        let until = now.min(claim.end);
        if matches!(state, StateName::Completed | StateName::Released | StateName::NoShow) && claim.start < until {
            self.used.push((claim.who, claim.seat, claim.start, until));
        }
        if matches!(state, StateName::Completed | StateName::Released) {
            self.left[claim.seat] = until;
        }
    }

    fn suspended(&self, who: usize) -> bool {
        let own: Vec<i64> = self.strikes.iter().filter(|(_, of)| *of == who).map(|(at, _)| *at).collect();
        own.iter().enumerate().any(|(place, at)| {
            let counted = own[..=place].iter().filter(|other| **other > at - 30 * DAY).count();
            counted >= STRIKES && self.now < at + SUSPENSION
        })
    }

    /// Returns the local date and the local time of day.
    fn wall(at: i64) -> (i32, i64) {
        let (date, us) = BERLIN.local(Timestamp(at));
        (date.0, us)
    }

    fn is_open(&self, seat: usize, start: i64, end: i64) -> bool {
        // The night room never closes. The reading room opens at eight, today or yesterday.
        let ((first, from), (last, to)) = (Self::wall(start), Self::wall(end));
        let opened_on = if from < 8 * HOUR { first - 1 } else { first };
        is_night(seat) || i64::from(last - opened_on) * DAY + to <= self.closes
    }

    /// Returns the time that counts against limits. By the newest rules, an hour that is shown twice counts once.
    fn counted(&self, from: i64, to: i64) -> i64 {
        let shown = |at| i64::from(Self::wall(at).0) * DAY + Self::wall(at).1;
        let on_the_wall = if self.is_newest { shown(to - 1) + 1 - shown(from) } else { to - from };
        on_the_wall.min(to - from).max(0)
    }

    fn fits(&self, wanted: &Wanted) -> Result<(), &'static str> {
        let Wanted { seat, start, end, .. } = *wanted;
        let longest = if is_night(seat) { 8 * HOUR } else { 4 * HOUR };
        if end - start > 7 * DAY {
            return Err("TooLong");
        }
        if !self.is_open(seat, start, end) {
            return Err("Closed");
        }
        let midnight = BERLIN.midnight(BERLIN.local(Timestamp(start)).0).0;
        if (start - midnight) % GRID != 0 || (end - start) % GRID != 0 {
            return Err("OffGrid");
        }
        if end - start < GRID {
            return Err("TooShort");
        }
        if self.counted(start, end) > longest { Err("TooLong") } else { Ok(()) }
    }

    /// Runs the checks in their order.
    fn may(&self, wanted: &Wanted) -> Result<(), &'static str> {
        let Wanted { who, seat, start, end, way, instead_of } = *wanted;
        if self.suspended(who) {
            return Err("Suspended");
        }
        if way != Way::Extension {
            // New rules compare the end of the slot that contains the start, the first ones add a slot to the start.
            let into_slot = if self.is_newest { Self::wall(start).1 % GRID } else { 0 };
            if start - into_slot + GRID <= self.now {
                return Err("InThePast");
            }
            if Self::wall(start).0 > Self::wall(self.now).0 + 14 {
                return Err("TooFarAhead");
            }
        }
        self.fits(wanted)?;
        let live = || self.claims.iter().filter(move |claim| claim.blocks() && claim.id != instead_of);
        let own = || live().filter(move |claim| claim.who == who);
        if own().any(|claim| claim.start < end && start < claim.end) {
            return Err("OwnOverlap");
        }
        // Each policy has its own quotas. Before the upgrade, every quota counts everything.
        let counts = |other: usize| !self.is_newest || is_night(other) == is_night(seat);
        let own = || own().filter(|claim| counts(claim.seat));
        if own().count() >= 3 {
            return Err("TooManyReservations");
        }
        let most = if is_night(seat) { 480 * MINUTE } else { 360 * MINUTE };
        let (first, last) = (Self::wall(start).0, Self::wall(end - 1).0);
        for date in first..=last {
            let midnight = |date| BERLIN.midnight(carrel_domain::time::Date(date)).0;
            let (dawn, dusk) = (midnight(date), midnight(date + 1));
            let within = |from: i64, to: i64| self.counted(from.max(dawn), to.min(dusk));
            let booked: i64 = own().map(|claim| within(claim.start, claim.end)).sum();
            if within(start, end) > most - booked - self.used_within(who, &counts, dawn, dusk) {
                return Err("TooManyMinutes");
            }
        }
        let near = |claim: &Claim| claim.start < end + self.buffer && start - self.buffer < claim.end;
        let is_taken = live().any(|claim| claim.seat == seat && near(claim));
        let rests = way != Way::Extension && start.max(self.now) < self.left[seat] + self.buffer;
        if is_taken || rests { Err("SeatTaken") } else { Ok(()) }
    }

    /// Returns the used time. Time that was used twice counts once.
    fn used_within(&self, who: usize, counts: &dyn Fn(usize) -> bool, dawn: i64, dusk: i64) -> i64 {
        let own = self.used.iter().filter(|used| used.0 == who && counts(used.1));
        let mut own: Vec<(i64, i64)> = own.map(|used| (used.2, used.3)).collect();
        own.sort_unstable();
        // Stays that touch each other are one stretch of time on the wall.
        let mut stretches: Vec<(i64, i64)> = Vec::new();
        for (from, to) in own {
            match stretches.last_mut() {
                Some(last) if from <= last.1 => last.1 = last.1.max(to),
                _ => stretches.push((from, to)),
            }
        }
        stretches.into_iter().map(|(from, to)| self.counted(from.max(dawn), to.min(dusk))).sum()
    }

    fn add(&mut self, wanted: &Wanted, state: StateName, deadline: i64) -> Outcome {
        let Wanted { who, seat, start, end, .. } = *wanted;
        let id = self.next;
        self.next += 1;
        let is_hold = state == StateName::Held;
        self.claims.push(Claim { id, who, seat, start, end, state, deadline, since: self.now, is_hold });
        Ok(id)
    }

    fn check_in_by(&self, start: i64, end: i64) -> i64 {
        end.min(start.max(self.now) + GRACE)
    }

    fn answer(&mut self, who: usize, command: Command) -> Outcome {
        use StateName as S;
        let now = self.now;
        match command {
            Command::Reserve { seat, start, end } => {
                let wanted = Wanted { who, seat, start, end, way: Way::Ahead, instead_of: 0 };
                self.may(&wanted)?;
                let deadline = self.check_in_by(start, end);
                self.add(&wanted, S::Confirmed, deadline)
            }
            Command::Hold { seat, start, end } => {
                if self.claims.iter().any(|claim| claim.who == who && claim.is_hold && claim.state == S::Held) {
                    return Err("HoldExists");
                }
                let wanted = Wanted { who, seat, start, end, way: Way::Ahead, instead_of: 0 };
                self.may(&wanted)?;
                self.add(&wanted, S::Held, (now + 2 * MINUTE).min(start.max(now) + GRACE).min(end))
            }
            Command::WalkIn { seat, end } => {
                let midnight = BERLIN.midnight(BERLIN.local(Timestamp(now)).0).0;
                let start = now - (now - midnight) % GRID;
                if end <= start {
                    return Err("TooShort");
                }
                let wanted = Wanted { who, seat, start, end, way: Way::WalkIn, instead_of: 0 };
                self.may(&wanted)?;
                self.add(&wanted, S::CheckedIn, i64::MAX)
            }
            Command::Confirm { claim: id } => {
                let claim = self.claim(id);
                let deadline = self.check_in_by(claim.start, claim.end);
                match claim.state {
                    S::Held => {
                        self.change(id, |claim| {
                            (claim.state, claim.deadline, claim.since) = (S::Confirmed, deadline, now);
                        });
                    }
                    S::Confirmed => {}
                    S::Expired => return Err("HoldExpired"),
                    _ => return Err("StateConflict"),
                }
                Ok(id)
            }
            Command::CheckIn { claim: id } => {
                let claim = self.claim(id);
                match claim.state {
                    S::CheckedIn => {}
                    S::Confirmed if now < claim.start - 15 * MINUTE => return Err("CheckInTooEarly"),
                    S::Confirmed | S::Away => {
                        self.change(id, |claim| (claim.state, claim.since) = (S::CheckedIn, now));
                    }
                    S::NoShow => return Err("GraceElapsed"),
                    _ => return Err("StateConflict"),
                }
                Ok(id)
            }
            Command::CheckOut { claim: id } => {
                match self.claim(id).state {
                    S::Completed => {}
                    S::CheckedIn | S::Away => self.finish(id, S::Completed),
                    _ => return Err("StateConflict"),
                }
                Ok(id)
            }
            Command::StepAway { claim: id } => {
                let claim = self.claim(id);
                match claim.state {
                    S::Away => {}
                    S::CheckedIn => {
                        let (_, clock) = Self::wall(now);
                        let is_lunch = (11 * HOUR + 30 * MINUTE..13 * HOUR + 30 * MINUTE).contains(&clock);
                        let away = if is_lunch { 60 * MINUTE } else { 30 * MINUTE };
                        let deadline = (now + away).min(claim.end);
                        self.change(id, |claim| (claim.state, claim.deadline, claim.since) = (S::Away, deadline, now));
                    }
                    _ => return Err("StateConflict"),
                }
                Ok(id)
            }
            Command::Cancel { claim: id } => {
                match self.claim(id).state {
                    S::Cancelled => {}
                    S::Held | S::Confirmed => self.finish(id, S::Cancelled),
                    _ => return Err("StateConflict"),
                }
                Ok(id)
            }
            Command::Extend { claim: id, end } => {
                let Claim { seat, start, end: until, state, .. } = self.claim(id);
                if !matches!(state, S::Confirmed | S::CheckedIn | S::Away) {
                    return Err("StateConflict");
                }
                if end < until {
                    return Err("TooShort");
                }
                if end > until {
                    self.may(&Wanted { who, seat, start, end, way: Way::Extension, instead_of: id })?;
                    self.change(id, |claim| claim.end = end);
                }
                Ok(id)
            }
            Command::Move { claim: id, seat, start, end } => {
                let claim = self.claim(id);
                if claim.state != S::Confirmed {
                    return Err("StateConflict");
                }
                if (seat, start, end) != (claim.seat, claim.start, claim.end) {
                    self.may(&Wanted { who, seat, start, end, way: Way::Ahead, instead_of: id })?;
                    let deadline = self.check_in_by(start, end);
                    self.change(id, |claim| {
                        if claim.deadline != deadline {
                            claim.since = now;
                        }
                        (claim.seat, claim.start, claim.end, claim.deadline) = (seat, start, end, deadline);
                    });
                }
                Ok(id)
            }
        }
    }
}

/// The real library and the model.
struct Pair {
    state: State,
    model: Model,
    index: u64,
    filled: i32,
}

impl Pair {
    /// Opens the library with this number. The numbers go through all kinds of rules, buffers, hours and first days.
    fn open(number: usize) -> Self {
        let (buffer_minutes, is_newest) = ([0_u32, 10, 45][number % 3], number.is_multiple_of(2));
        let close_minute: u16 = if number.is_multiple_of(4) { 25 * 60 + 30 } else { 20 * 60 };
        let (month, day) = FIRST_DAYS[number % FIRST_DAYS.len()];
        let start = BERLIN.instant(library::date(2026, month, day), 17 * 60).expect("an ordinary afternoon").0;
        let model = Model {
            now: 0,
            is_newest,
            outages: Vec::new(),
            buffer: i64::from(buffer_minutes) * MINUTE,
            closes: i64::from(close_minute) * MINUTE,
            claims: Vec::new(),
            next: 1,
            strikes: Vec::new(),
            used: Vec::new(),
            left: [i64::MIN / 2; SEATS.len()],
        };
        let mut pair = Self { state: State::default(), model, index: 0, filled: 0 };
        let mut draft = library::draft();
        draft.branches[0].hours.week = library::weekly(8 * 60, close_minute).week;
        for policy in &mut draft.policies {
            policy.rules.buffer_minutes = buffer_minutes;
            policy.rules.strikes_to_suspend = STRIKES as u32;
            policy.rules.suspension_days = (SUSPENSION / DAY) as u32;
        }
        if is_newest {
            let finish = Action::FinishUpgrade { rules: RulesVersion::NEWEST };
            pair.apply(start, &Request::system(finish)).expect("the cluster may");
        }
        let import = Action::ImportCatalog { draft: Box::new(draft), expected_revision: None };
        pair.apply(start, &Request::system(import)).expect("a sound catalogue");
        for who in 0..PEOPLE {
            let password = PasswordHash(Arc::from("hash"));
            let name = UserName::new(&format!("p{who}")).expect("a name");
            let action = Action::Register { name, password };
            let request = Request { caller: Caller::Anonymous, retry: None, action };
            pair.apply(start, &request).expect("a free name");
        }
        pair
    }

    /// Returns the token of a person. There is a new one each day, so that no session has expired.
    fn token(&self, who: usize) -> TokenDigest {
        let mut token = [who as u8 + 1; 16];
        token[..4].copy_from_slice(&self.filled.to_be_bytes());
        TokenDigest(token)
    }

    fn apply(&mut self, time: i64, request: &Request) -> Result<Reply, Refusal> {
        self.index += 1;
        let reply = self.state.apply(At { index: self.index, time: Timestamp(time) }, request).reply;
        // Entries at the same instant are a microsecond apart.
        self.model.pass(reply.at.time.0);
        reply.result
    }

    /// Brings both to the same instant, with a sufficient calendar and everyone logged in.
    fn pass(&mut self, now: i64) {
        self.apply(now, &Request::system(Action::Tick)).expect("the cluster may");
        let today = Model::wall(now).0;
        if today != self.filled {
            self.filled = today;
            let branches: Vec<_> = self.state.catalog().branches().map(|(id, _)| id).collect();
            for branch in branches {
                if let Some(request) = library::fill(&self.state, branch) {
                    self.apply(now, &request).expect("the cluster may");
                }
            }
            for who in 0..PEOPLE {
                let (user, password) = (UserId(who as u64), PasswordHash(Arc::from("hash")));
                let action = Action::StartSession { user, password, token: self.token(who) };
                let request = Request { caller: Caller::Anonymous, retry: None, action };
                self.apply(now, &request).expect("the right password");
            }
        }
    }

    fn request(&self, who: usize, command: Command) -> Request {
        let seat_name = |seat: usize| SeatName { branch: slug("main"), seat: slug(SEATS[seat]) };
        let interval = |start, end| Interval::new(Timestamp(start), Timestamp(end)).expect("drawn in order");
        let wish = |seat, start, end| BookingRequest::of_seat(seat_name(seat), interval(start, end));
        let action = match command {
            Command::Reserve { seat, start, end } => Action::Reserve { wish: wish(seat, start, end) },
            Command::Hold { seat, start, end } => Action::Hold { wish: wish(seat, start, end) },
            Command::Confirm { claim } => Action::Confirm { claim: ClaimId(claim) },
            Command::WalkIn { seat, end } => {
                Action::WalkIn { seat: seat_name(seat), end: Timestamp(end), person: None, proof: None }
            }
            Command::CheckIn { claim } => Action::CheckIn { claim: ClaimId(claim), proof: None },
            Command::CheckOut { claim } => Action::CheckOut { claim: ClaimId(claim) },
            Command::StepAway { claim } => Action::StepAway { claim: ClaimId(claim) },
            Command::Cancel { claim } => Action::Cancel { claim: ClaimId(claim), reason: None },
            Command::Extend { claim, end } => Action::Extend { claim: ClaimId(claim), end: Timestamp(end) },
            Command::Move { claim, seat, start, end } => {
                Action::Reschedule { claim: ClaimId(claim), seat: seat_name(seat), interval: interval(start, end) }
            }
        };
        Request { caller: Caller::Session(self.token(who)), retry: None, action }
    }

    /// Draws the next command of a person, mostly about their own claims and the next hours.
    fn draw(&self, who: usize, dice: &mut TestRng) -> Command {
        let midnight = BERLIN.midnight(BERLIN.local(Timestamp(self.model.now)).0).0;
        let slot = self.model.now - (self.model.now - midnight) % GRID;
        let seat = dice.below(SEATS.len() as u64) as usize;
        let (mut start, mut halves) = (slot + between(dice, -1, 8) * GRID, between(dice, 1, 10));
        match dice.below(24) {
            0 => start += between(dice, 0, 17) * DAY,
            1 => start += between(dice, 0, 30) * MINUTE,
            2 => halves = between(dice, 1, 400),
            _ => {}
        }
        let end = start + halves * GRID;
        let own: Vec<&Claim> = self.model.claims.iter().filter(|claim| claim.who == who).collect();
        let live: Vec<&Claim> = own.iter().copied().filter(|claim| claim.blocks()).collect();
        let pool = if dice.below(8) == 0 { &own } else { &live };
        let act = dice.below(20);
        let Some(claim) = pool.get(dice.below(pool.len().max(1) as u64) as usize).filter(|_| act >= 7) else {
            return match act {
                0 | 1 => Command::Hold { seat, start, end },
                2 | 3 => Command::WalkIn { seat, end: slot + between(dice, -1, 9) * GRID },
                _ => Command::Reserve { seat, start, end },
            };
        };
        let (id, until) = (claim.id, claim.end);
        match act {
            7 | 8 => Command::Confirm { claim: id },
            9..=12 => Command::CheckIn { claim: id },
            13 | 14 => Command::CheckOut { claim: id },
            15 => Command::StepAway { claim: id },
            16 => Command::Cancel { claim: id },
            17 | 18 => Command::Extend { claim: id, end: until + between(dice, -1, 5) * GRID },
            _ => Command::Move { claim: id, seat, start, end },
        }
    }
}

#[test]
fn the_rules_answer_as_a_naive_reading_of_them_does() {
    let number = |name: &str| std::env::var(name).ok().and_then(|text| text.parse::<u64>().ok());
    let commands = number("CARREL_COMMANDS").map_or(COMMANDS, |count| count as usize);
    let seed = number("CARREL_SEED").unwrap_or(1);
    let last_day = library::date(LAST_DAY.0, LAST_DAY.1, LAST_DAY.2).0;
    let mut dice = TestRng::new(seed);
    let mut pair = Pair::open(0);
    let (mut granted, mut refused, mut openings) = (0_u64, std::collections::BTreeMap::<&str, u64>::new(), 1_u32);
    for number in 0..commands {
        let is_time = (number + 1) % COMMANDS_PER_OPENING == 0;
        if is_time || Model::wall(pair.model.now).0 >= last_day {
            pair = Pair::open(openings as usize);
            openings += 1;
        }
        let gap = match dice.below(400) {
            0 => between(&mut dice, 0, 11 * HOUR),
            1..=12 => between(&mut dice, 0, 20 * MINUTE),
            // The time is that of the next deadline, or a microsecond beside it.
            13..=30 => {
                let due = pair.model.claims.iter().filter(|claim| claim.blocks()).map(Claim::due).min();
                due.map_or(1, |due| due - pair.model.now + between(&mut dice, -1, 2)).clamp(1, 2 * HOUR)
            }
            _ => between(&mut dice, 1, 2_900_000),
        };
        let now = pair.model.now + gap;
        pair.pass(now);
        pair.model.forget();
        let who = dice.below(PEOPLE as u64) as usize;
        let command = pair.draw(who, &mut dice);
        let now = pair.model.now + 1;
        let request = pair.request(who, command);
        pair.model.pass(now);
        let expected = pair.model.answer(who, command);
        let real = pair.apply(now, &request);
        let answered = match &real {
            Ok(Reply::Claim(view)) => Ok(view.claim.id.0),
            Ok(other) => panic!("{other:?} is no answer to {command:?}"),
            Err(refusal) => Err(format!("{refusal:?}").split([' ', '{']).next().unwrap_or_default().to_owned()),
        };
        let told = || format!("command {number} of seed {seed}: p{who} {command:?}: {real:?}");
        assert_eq!(answered, expected.map_err(ToOwned::to_owned), "{}", told());
        match expected {
            Ok(_) => granted += 1,
            Err(reason) => *refused.entry(reason).or_default() += 1,
        }
        let live = pair.state.reservations(UserId(who as u64), |claim| claim.state.is_blocking(), None, 10).items;
        let mut real: Vec<_> = live
            .iter()
            .map(|view| {
                let (claim, interval) = (&view.claim, view.claim.interval);
                let due = claim.deadline().map_or(0, |deadline| deadline.0);
                (claim.id.0, view.seat.seat.to_string(), interval.start().0, interval.end().0, claim.state.name(), due)
            })
            .collect();
        let mut naive: Vec<_> = pair
            .model
            .claims
            .iter()
            .filter(|claim| claim.who == who && claim.blocks())
            .map(|claim| (claim.id, SEATS[claim.seat].to_owned(), claim.start, claim.end, claim.state, claim.due()))
            .collect();
        real.sort_unstable_by_key(|claim| claim.0);
        naive.sort_unstable_by_key(|claim| claim.0);
        assert_eq!(real, naive, "{}", told());
        // This check is slow, so it runs only now and then.
        if number % 2_000 == 0 && number < 200_000 {
            assert_eq!(invariants::check(&pair.state), vec![], "{}", told());
        }
    }
    println!("{commands} commands, {granted} granted, {openings} openings, refused: {refused:?}");
    assert!(granted as usize > commands / 8, "most of what is drawn is refused: {refused:?}");
    if commands >= COMMANDS {
        for reason in [
            "Suspended",
            "InThePast",
            "TooFarAhead",
            "Closed",
            "OffGrid",
            "TooShort",
            "TooLong",
            "OwnOverlap",
            "TooManyReservations",
            "TooManyMinutes",
            "SeatTaken",
            "HoldExists",
            "HoldExpired",
            "StateConflict",
            "CheckInTooEarly",
            "GraceElapsed",
        ] {
            assert!(refused.contains_key(reason), "nobody was ever refused for {reason}: {refused:?}");
        }
    }
}
