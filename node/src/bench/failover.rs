//! Measures how long bookings fail while the leader changes. The leader is killed or stopped repeatedly while clients
//! book.
//!
//! A gap is the longest time between two acknowledged writes of any clients. It is measured from the moment at which a
//! leader is hit to the moment before the next one is, so it includes the cost of the leader's return. Meanwhile a
//! probe syncs a file on the same disk, because a gap in which the disk itself did not respond is not the cluster's
//! fault. At the end every acknowledged write is checked.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use carrel_proto::client::{Client, ClientError, Options, new_request_id};
use carrel_proto::v1;
use clap::{Args, ValueEnum};
use rustix::process::Signal;
use serde::Serialize;
use tokio::task::JoinSet;

use super::accounts::{BenchAccount, ClientAccounts};
use super::ground::BookingSlots;
use super::machine::MachineInfo;
use super::stage::{self, BenchCluster};
use super::verdict::Failures;
use super::{OwnCluster, markdown, print_json, progress};
use crate::syncing::{Probe, Stall};

/// Pause before the leader is hit, so that the effects of the last time have settled.
const CALM: Duration = Duration::from_secs(1);
/// Pause between the election of a new leader and the restart of the old one. A second election, if there is one,
/// belongs to the same try.
const AFTERMATH: Duration = Duration::from_secs(2);

#[derive(Args, Clone, Debug)]
pub struct FailoverArgs {
    /// Number of clients that book, each in a closed loop
    #[arg(long, value_name = "N", default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=500))]
    clients: u32,

    /// How to end the leader; default: both ways in turn
    #[arg(long, value_name = "HOW", value_delimiter = ',', value_enum)]
    how: Vec<LeaderFailure>,

    /// Number of tries for each way
    #[arg(long, value_name = "N", default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=1000))]
    tries: u32,

    #[command(flatten)]
    own: OwnCluster,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ValueEnum)]
#[serde(rename_all = "snake_case")]
pub enum LeaderFailure {
    /// SIGKILL: the process ends at once
    Kill,
    /// SIGTERM: the leader transfers leadership, finishes open calls and ends
    Terminate,
}

impl LeaderFailure {
    const ALL: [Self; 2] = [Self::Kill, Self::Terminate];

    fn signal(self) -> Signal {
        match self {
            Self::Kill => Signal::KILL,
            Self::Terminate => Signal::TERM,
        }
    }

    fn text(self) -> &'static str {
        match self {
            Self::Kill => "leader killed (SIGKILL)",
            Self::Terminate => "leader asked to end (SIGTERM)",
        }
    }

    /// Returns the goals for the median and the longest gap, in milliseconds.
    fn wanted_ms(self) -> (u64, u64) {
        match self {
            Self::Kill => (550, 1_000),
            Self::Terminate => (150, 150),
        }
    }
}

/// # Errors
/// If the leader did not change, or an acknowledged write is missing or there twice.
pub async fn run(args: FailoverArgs, json: bool) -> anyhow::Result<()> {
    let machine = MachineInfo::survey(&args.own.place.dir)?;
    let report = stage::with_cluster(&args.own, async |stage| measure(&args, stage, machine, json).await).await?;
    report.print(json)?;
    let WriteAudit { lost, doubled, .. } = report.audit;
    ensure!(lost == 0 && doubled == 0, "{lost} acknowledged writes are lost, {doubled} bookings are there unasked for");
    Ok(())
}

async fn measure(
    args: &FailoverArgs,
    stage: &BenchCluster,
    machine: MachineInfo,
    json: bool,
) -> anyhow::Result<FailoverReport> {
    let blows = if args.how.is_empty() { LeaderFailure::ALL.to_vec() } else { args.how.clone() };
    // Each client has its own connections, as if it ran on its own machine.
    let options = Options::default();
    let connections = (0..args.clients).map(|_| stage.connect(options)).collect::<anyhow::Result<Vec<Client>>>()?;
    let ground = Arc::new(BookingSlots::survey(&connections[0], connections.len()).await?);
    let wallets = ClientAccounts::make_all(connections.len(), &connections, json).await?;

    let over = Arc::new(AtomicBool::new(false));
    let mut tasks = JoinSet::new();
    for (number, wallet) in wallets.into_iter().enumerate() {
        let patron = BookingClient { number, wallet, ground: ground.clone(), ledger: WriteLedger::default() };
        tasks.spawn(patron.book_until(over.clone()));
    }
    let (probe, is_over) = (Probe::new(&args.own.place.dir)?, over.clone());
    let stalls = tokio::task::spawn_blocking(move || probe.stalls_until(&is_over));
    let tries = strike_all(args, &blows, stage, json).await;
    over.store(true, Ordering::Relaxed);
    let mut patrons = Vec::new();
    while let Some(patron) = tasks.join_next().await {
        patrons.push(patron.context("a client of the bench ended early")??);
    }
    let tries = tries?;
    let stalls = stalls.await??;

    let mut acknowledged: Vec<Instant> = patrons.iter().flat_map(|patron| patron.ledger.at.iter().copied()).collect();
    acknowledged.sort_unstable();
    let blows = blows
        .iter()
        .map(|&blow| {
            let of_it: Vec<&FailoverTry> = tries.iter().filter(|one| one.blow == blow).collect();
            let gaps = of_it.iter().map(|one| longest_gap(&acknowledged, &stalls, one)).collect::<Option<Vec<_>>>();
            let gaps = gaps.with_context(|| format!("{}: writes did not resume", blow.text()))?;
            let mut failed = Failures::default();
            for (at, error) in patrons.iter().flat_map(|patron| &patron.ledger.failed) {
                if of_it.iter().any(|one| one.from <= *at && *at < one.to) {
                    failed.note(error);
                }
            }
            Ok(FailoverFigures { blow, gaps, failed })
        })
        .collect::<anyhow::Result<Vec<_>>>()?;
    let mut audit = WriteAudit::default();
    for patron in &patrons {
        audit.add(&patron.audit().await?);
    }
    Ok(FailoverReport { clients: args.clients, replicas: stage.endpoints().len(), machine, blows, audit })
}

struct FailoverTry {
    blow: LeaderFailure,
    from: Instant,
    /// Time before the leader is hit again.
    to: Instant,
}

async fn strike_all(
    args: &FailoverArgs,
    blows: &[LeaderFailure],
    stage: &BenchCluster,
    json: bool,
) -> anyhow::Result<Vec<FailoverTry>> {
    let bar = progress(u64::from(args.tries) * blows.len() as u64, json, "leaders hit {bar:30} {pos}/{len}");
    let mut tries = Vec::new();
    for &blow in blows {
        for _ in 0..args.tries {
            let leader = stage.whole().await?;
            tokio::time::sleep(CALM).await;
            // The leader may have changed meanwhile.
            let leader = stage.leader().await.unwrap_or(leader);
            let from = Instant::now();
            stage.signal(leader.ordinal, blow.signal())?;
            stage.other_leader(leader).await.with_context(|| format!("{} had no effect", blow.text()))?;
            tokio::time::sleep(AFTERMATH).await;
            stage.restart(leader.ordinal).await?;
            stage.whole().await?;
            tries.push(FailoverTry { blow, from, to: Instant::now() });
            bar.inc(1);
        }
    }
    // Leaves time for the write that ends the last gap.
    tokio::time::sleep(CALM).await;
    bar.finish_and_clear();
    Ok(tries)
}

/// Time without an acknowledged write.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
struct WriteGap {
    ms: f64,
    /// Time from hitting the leader to the end of the gap. It shows whether the gap ended with the new leader or with
    /// the return of the old one.
    ended_after_ms: f64,
    /// Part of the gap during which the disk did not respond.
    disk_ms: f64,
}

impl WriteGap {
    fn text(&self) -> String {
        let disk = if self.disk_ms > 0.0 { format!(", {:.0} ms without a sync", self.disk_ms) } else { String::new() };
        format!("{:.0} ms until {:.0} ms after it{disk}", self.ms, self.ended_after_ms)
    }
}

/// Returns the longest gap between the last write before the leader was hit and the first one after the try. Returns
/// `None` if there is no write before or after.
fn longest_gap(acknowledged: &[Instant], stalls: &[Stall], one: &FailoverTry) -> Option<WriteGap> {
    let first = acknowledged.partition_point(|at| *at < one.from).checked_sub(1)?;
    let last = acknowledged.partition_point(|at| *at < one.to);
    let gaps = acknowledged.get(first..=last)?.windows(2).map(|pair| (pair[0], pair[1]));
    let (from, to) = gaps.max_by_key(|(from, to)| *to - *from)?;
    let ms = |duration: Duration| duration.as_secs_f64() * 1000.0;
    let disk = stalls.iter().map(|stall| stall.within(from, to)).sum();
    Some(WriteGap { ms: ms(to - from), ended_after_ms: ms(to - one.from), disk_ms: ms(disk) })
}

/// Answers that one client received.
#[derive(Default)]
struct WriteLedger {
    /// Times at which writes were acknowledged.
    at: Vec<Instant>,
    booked: BTreeMap<String, BookedSeat>,
    failed: Vec<(Instant, ClientError)>,
}

struct BookedSeat {
    seat: String,
    start: Option<prost_types::Timestamp>,
    cancelled: bool,
}

struct BookingClient {
    number: usize,
    wallet: ClientAccounts,
    ground: Arc<BookingSlots>,
    ledger: WriteLedger,
}

impl BookingClient {
    async fn book_until(mut self, over: Arc<AtomicBool>) -> anyhow::Result<Self> {
        for round in 0.. {
            if over.load(Ordering::Relaxed) {
                break;
            }
            if self.ledger.failed.len() > FAILURES_MAX {
                let last = self.ledger.failed.last().map(|(_, error)| error.to_string());
                bail!("more than {FAILURES_MAX} calls of one client failed; the last: {}", last.unwrap_or_default());
            }
            let account = self.wallet.account(2).await?;
            self.book_and_cancel(&account, round).await;
        }
        Ok(self)
    }

    async fn book_and_cancel(&mut self, account: &BenchAccount, round: usize) {
        let (seat, interval) = self.ground.place(self.number, round);
        let start = interval.start_time;
        let request_id = new_request_id();
        let request = v1::CreateReservationRequest {
            request_id,
            seat: seat.clone(),
            interval: Some(interval),
            ..Default::default()
        };
        let reservation = match account.client.create_reservation(request).await {
            Ok(answer) => answer.reservation.unwrap_or_default(),
            Err(error) => return self.ledger.failed.push((Instant::now(), error)),
        };
        self.ledger.at.push(Instant::now());
        self.ledger.booked.insert(reservation.name.clone(), BookedSeat { seat, start, cancelled: false });
        let request = v1::CancelReservationRequest {
            request_id: new_request_id(),
            name: reservation.name.clone(),
            ..Default::default()
        };
        match account.client.cancel_reservation(request).await {
            Ok(_) => {
                self.ledger.at.push(Instant::now());
                if let Some(booked) = self.ledger.booked.get_mut(&reservation.name) {
                    booked.cancelled = true;
                }
            }
            Err(error) => self.ledger.failed.push((Instant::now(), error)),
        }
    }

    async fn audit(&self) -> anyhow::Result<WriteAudit> {
        let mut there = Vec::new();
        for account in self.wallet.accounts() {
            there.extend(account.reservations().await?);
        }
        Ok(self.ledger.compare(&there))
    }
}

impl WriteLedger {
    fn compare(&self, there: &[v1::Reservation]) -> WriteAudit {
        let by_name: BTreeMap<&str, &v1::Reservation> = there.iter().map(|r| (r.name.as_str(), r)).collect();
        let mut audit = WriteAudit { acknowledged: self.at.len() as u64, ..WriteAudit::default() };
        for (name, booked) in &self.booked {
            let found = by_name.get(name.as_str());
            let is_booked = found.is_some_and(|found| found.seat == booked.seat && found.start_time == booked.start);
            audit.lost += u64::from(!is_booked);
            let is_cancelled = found.is_some_and(|found| found.state() == v1::reservation::State::Cancelled);
            audit.lost += u64::from(booked.cancelled && !is_cancelled);
        }
        let unknown = there.iter().filter(|found| !self.booked.contains_key(&found.name)).count() as u64;
        // A call without an answer may have been carried out.
        audit.in_doubt = self.failed.len() as u64;
        audit.doubled = (there.len() - by_name.len()) as u64 + unknown.saturating_sub(audit.in_doubt);
        audit
    }
}

/// Failed calls of one client after which the run stops: enough for many outages of ten seconds each.
const FAILURES_MAX: usize = 100;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
struct WriteAudit {
    acknowledged: u64,
    in_doubt: u64,
    lost: u64,
    doubled: u64,
}

impl WriteAudit {
    fn add(&mut self, other: &Self) {
        self.acknowledged += other.acknowledged;
        self.in_doubt += other.in_doubt;
        self.lost += other.lost;
        self.doubled += other.doubled;
    }
}

#[derive(Debug, Serialize)]
struct FailoverFigures {
    blow: LeaderFailure,
    /// Longest gap of each try, in order.
    gaps: Vec<WriteGap>,
    failed: Failures,
}

#[derive(Debug, Serialize)]
struct FailoverReport {
    clients: u32,
    replicas: usize,
    machine: MachineInfo,
    blows: Vec<FailoverFigures>,
    audit: WriteAudit,
}

impl FailoverReport {
    fn print(&self, json: bool) -> anyhow::Result<()> {
        if json {
            return print_json(self);
        }
        let headings = [
            "longest gap between acknowledged writes",
            "tries",
            "median ms",
            "worst ms",
            "of it without any sync",
            "wanted",
            "failed calls",
        ];
        let rows = self.blows.iter().map(|struck| {
            let mut sorted = struck.gaps.clone();
            sorted.sort_unstable_by(|one, other| one.ms.total_cmp(&other.ms));
            let (median, worst) = (sorted[sorted.len() / 2].ms, sorted[sorted.len() - 1].ms);
            let (median_wanted, worst_wanted) = struck.blow.wanted_ms();
            let is_met = median < median_wanted as f64 && worst < worst_wanted as f64;
            vec![
                struck.blow.text().to_owned(),
                sorted.len().to_string(),
                format!("{median:.0}"),
                format!("{worst:.0}"),
                format!("{:.0}", sorted[sorted.len() - 1].disk_ms),
                format!("{median_wanted} and {worst_wanted}: {}", if is_met { "met" } else { "missed" }),
                struck.failed.text(),
            ]
        });
        let rows = rows.collect();
        let each = self.blows.iter().map(|struck| {
            let gaps: Vec<String> = struck.gaps.iter().map(WriteGap::text).collect();
            format!("{}, each try: {}\n", struck.blow.text(), gaps.join("; "))
        });
        anstream::println!(
            "{} replicas, {} clients booking and cancelling in a closed loop\n\n{}\n\n{}\n\
             {} writes were acknowledged and looked for afterwards: {} lost, {} there unasked for; {} calls without an \
             answer\n\n{}",
            self.replicas,
            self.clients,
            markdown(headings.map(str::to_owned).to_vec(), rows),
            each.collect::<String>(),
            self.audit.acknowledged,
            self.audit.lost,
            self.audit.doubled,
            self.audit.in_doubt,
            self.machine.text(),
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reservation(name: &str, state: v1::reservation::State) -> v1::Reservation {
        v1::Reservation { name: name.into(), seat: "a".into(), state: state.into(), ..Default::default() }
    }

    #[test]
    fn a_gap_reaches_over_the_edges_of_its_try() {
        let origin = Instant::now();
        let at = |ms| origin + Duration::from_millis(ms);
        let acknowledged: Vec<Instant> = [0, 10, 500, 510, 900].map(at).to_vec();
        let gap = |from, to| {
            let stalls = [Stall { from: at(20), to: at(40) }, Stall { from: at(505), to: at(520) }];
            let gap = longest_gap(
                &acknowledged,
                &stalls,
                &FailoverTry { blow: LeaderFailure::Kill, from: at(from), to: at(to) },
            )?;
            Some((gap.ms, gap.ended_after_ms, gap.disk_ms))
        };
        assert_eq!(gap(20, 505), Some((490.0, 480.0, 20.0)));
        assert_eq!(gap(505, 600), Some((390.0, 395.0, 10.0)), "the write that ends the gap came after the try");
        assert_eq!(gap(505, 1000), None, "nothing was written any more");
        assert_eq!(gap(0, 5), None, "nothing was written before");
    }

    #[test]
    fn whatever_was_acknowledged_and_is_not_there_is_found() {
        use v1::reservation::State::{Cancelled, Confirmed};
        let booked = |cancelled| BookedSeat { seat: "a".into(), start: None, cancelled };
        let mut ledger = WriteLedger::default();
        ledger.booked.insert("reservations/1".into(), booked(true));
        ledger.booked.insert("reservations/2".into(), booked(false));
        let [one, two] = [reservation("reservations/1", Cancelled), reservation("reservations/2", Confirmed)];
        let right = ledger.compare(&[one.clone(), two.clone()]);
        assert_eq!((right.lost, right.doubled), (0, 0));
        assert_eq!(ledger.compare(std::slice::from_ref(&one)).lost, 1, "a booking");
        let undone = reservation("reservations/1", Confirmed);
        assert_eq!(ledger.compare(&[undone, two.clone()]).lost, 1, "a cancellation");
        let stranger = reservation("reservations/3", Confirmed);
        assert_eq!(ledger.compare(&[one, two, stranger]).doubled, 1, "a booking that nobody asked for");
    }
}
