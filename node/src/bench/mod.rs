//! `carrel bench`: load generators that print their results and a description of the machine.
//!
//! The load generator and the replicas share a machine unless the endpoints are elsewhere, so the figures cover both.
//! Tables are Markdown, so the output can be used as a report.

mod accounts;
mod driving;
mod failover;
mod ground;
mod instrumentation;
mod load;
mod machine;
mod metrics;
mod once;
mod paired;
mod record;
mod rush;
mod stage;
mod verdict;
mod watchers;

use std::io::IsTerminal;
use std::path::PathBuf;

use carrel_membership::Replicas;
use carrel_proto::client::{Client, Options};
use clap::{Args, Subcommand};
use comfy_table::{Table, presets};
use indicatif::{ProgressBar, ProgressStyle};
use serde::Serialize;

use crate::demo::replica_count;

/// Measure a cluster's performance and check its answers
///
/// Loads and `rush` use the cluster of --endpoints, or start their own with --replicas. `failover` and `once` kill
/// replicas, so they always start their own cluster.
#[derive(Args, Clone, Debug)]
#[command(arg_required_else_help = true)]
pub struct BenchArgs {
    #[command(subcommand)]
    subject: Subject,
}

#[derive(Subcommand, Clone, Debug)]
enum Subject {
    /// Book different seats and times, and cancel them
    ///
    /// The figures are for the bookings only; the cancellations are additional load. The test accounts are deleted
    /// afterwards; the cancelled reservations stay in the cluster's history.
    Bookings(load::LoadArgs),
    /// Book a seat for now, check in and check out
    ///
    /// The figures are for the check-ins only. Each client needs a seat of its own.
    CheckIns(load::LoadArgs),
    /// Search a branch for seats that are free for an hour (linearizable)
    Searches(load::LoadArgs),
    /// Search for pages of 49 seats that have power and are free for an hour
    Pages {
        #[command(flatten)]
        load: load::LoadArgs,
        /// Consistency of the answers
        #[arg(long, value_enum, default_value = "linearizable")]
        freshness: load::SearchFreshness,
    },
    /// List the user's own reservations (linearizable)
    Reads(load::LoadArgs),
    /// Mixed load: of twenty requests one books, one cancels, and the others read seats and reservations
    Mixed(load::LoadArgs),
    /// Send messages between all clients
    Messages(load::LoadArgs),
    /// Many clients request the few seats of one slot at once: time until all have an answer
    Rush(rush::RushArgs),
    /// Watch seat maps while seats change: time until the watchers see a change
    Watchers(watchers::WatchersArgs),
    /// Kill or stop the leader: time until bookings continue
    Failover(failover::FailoverArgs),
    /// Send commands several times through several nodes while leaders change, and check that each takes effect once
    Once(once::OnceArgs),
    /// Measure what copying to Postgres costs in bookings, and how far the copy lags
    ///
    /// Sends the same load in turn to two clusters. One of them copies its data to a Postgres on this machine. So
    /// everything else on the machine affects both equally. The second cluster uses the ports from PORT+50 on.
    Record(record::RecordArgs),
    /// Measure what metrics or tracing cost in bookings
    ///
    /// Sends the same load in turn to two clusters that differ only in that. The second cluster uses the ports from
    /// PORT+50 on.
    Instrumentation(instrumentation::InstrumentationArgs),
    /// Show this machine's cores, processor and the time for a sync of 4 KiB
    Machine(machine::MachineArgs),
}

/// Options of a cluster that is started for one measurement.
#[derive(Args, Clone, Debug)]
struct OwnCluster {
    /// Number of replicas in the cluster
    #[arg(long, value_name = "N", default_value = "3", value_parser = replica_count)]
    replicas: Replicas,

    #[command(flatten)]
    place: ClusterLocation,
}

#[derive(Args, Clone, Debug)]
struct ClusterLocation {
    /// First port of a cluster that is started for the measurement; it also uses the next 36 ports
    #[arg(long, value_name = "PORT", default_value_t = 7600, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    port: u16,

    /// Copy the cluster's data to a Postgres that is started for it, on PORT+40
    #[arg(long)]
    postgres: bool,

    /// Catalogue of the cluster, instead of the sample campus.
    #[arg(skip)]
    catalogue: Option<String>,

    /// Directory for the cluster's data, on the disk to measure; a new subdirectory is created
    #[arg(long, value_name = "DIR", default_value = ".carrel")]
    dir: PathBuf,

    /// Additional environment variables of its processes
    #[arg(skip)]
    environment: Vec<(&'static str, String)>,
}

/// # Errors
/// If a measurement failed, or its results are wrong.
pub async fn run(
    args: BenchArgs,
    connect: impl Fn(Options) -> anyhow::Result<Client>,
    json: bool,
) -> anyhow::Result<()> {
    match args.subject {
        Subject::Bookings(args) => load::run(load::Load::Bookings, args, connect, json).await,
        Subject::CheckIns(args) => load::run(load::Load::CheckIns, args, connect, json).await,
        Subject::Searches(args) => load::run(load::Load::Searches, args, connect, json).await,
        Subject::Pages { load, freshness } => load::run(load::Load::Pages(freshness), load, connect, json).await,
        Subject::Reads(args) => load::run(load::Load::Reads, args, connect, json).await,
        Subject::Mixed(args) => load::run(load::Load::Mixed, args, connect, json).await,
        Subject::Messages(args) => load::run(load::Load::Messages, args, connect, json).await,
        Subject::Rush(args) => rush::run(args, connect, json).await,
        Subject::Watchers(args) => watchers::run(args, json).await,
        Subject::Failover(args) => failover::run(args, json).await,
        Subject::Once(args) => once::run(args, json).await,
        Subject::Record(args) => record::run(args, json).await,
        Subject::Instrumentation(args) => instrumentation::run(args, json).await,
        Subject::Machine(args) => machine::run(&args, json),
    }
}

/// Prints the value as one line of JSON.
fn print_json(value: &impl Serialize) -> anyhow::Result<()> {
    anstream::println!("{}", serde_json::to_string(value)?);
    Ok(())
}

/// Returns a Markdown table.
fn markdown(headings: Vec<String>, rows: Vec<Vec<String>>) -> String {
    let mut table = Table::new();
    table.load_style(presets::ASCII_MARKDOWN);
    table.set_header(headings);
    table.add_rows(rows);
    table.to_string()
}

/// Returns a progress bar; it is hidden for JSON output and without a terminal.
fn progress(length: u64, json: bool, template: &str) -> ProgressBar {
    if json || !std::io::stderr().is_terminal() {
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template(template).expect("the template is ours");
    ProgressBar::new(length).with_style(style.progress_chars("=> "))
}
