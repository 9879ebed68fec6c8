//! `carrel-e2e`: runs test scenarios on a real Kubernetes cluster, one after the other, each in its own namespace, and
//! writes a report. It needs access to the cluster's pods, services and DNS names, which `make e2e` provides.

mod crowd;
mod dump;
mod ground;
mod jobs;
mod leftover;
mod library;
mod recovery;
mod report;
mod stories;
mod wait;
mod workload;

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Instant;

use clap::Parser;

use ground::TestEnvironment;
use report::{ScenarioReport, ScenarioResult};

/// Run test scenarios on a real Kubernetes cluster
#[derive(Parser, Debug)]
struct Cli {
    /// Names of the scenarios to run; default: all
    stories: Vec<String>,

    /// Run only the short scenarios, which run for every merge
    #[arg(long, conflicts_with = "stories")]
    short: bool,

    /// List the selected scenarios without running them
    #[arg(long)]
    list: bool,

    /// Path of the Helm program that installs the chart
    #[arg(long, env = "CARREL_E2E_HELM", value_name = "PROGRAM", default_value = "helm")]
    helm: PathBuf,

    /// Path of the plugin for kubectl
    #[arg(long, env = "CARREL_E2E_PLUGIN", value_name = "PROGRAM", default_value = "kubectl-carrel")]
    plugin: PathBuf,

    /// Directory of the chart
    #[arg(long, value_name = "DIR", default_value = "charts/carrel")]
    chart: PathBuf,

    /// Additional Helm value for every installation
    #[arg(long, value_name = "NAME=VALUE")]
    set: Vec<String>,

    /// Tag of the image localhost/carrel in the cluster
    #[arg(long, env = "CARREL_E2E_TAG", value_name = "TAG", default_value = env!("CARGO_PKG_VERSION"))]
    tag: String,

    /// Tag of a second image in the cluster, for upgrades
    #[arg(long, env = "CARREL_E2E_NEXT_TAG", value_name = "TAG", default_value = concat!(env!("CARGO_PKG_VERSION"), "-next"))]
    next_tag: String,

    /// Tag of the image with an earlier release in the cluster
    #[arg(long, env = "CARREL_E2E_RELEASED_TAG", value_name = "TAG")]
    #[arg(default_value = concat!(env!("CARGO_PKG_VERSION"), "-released"))]
    released_tag: String,

    /// Path of the localkube script, for scenarios that stop machines
    #[arg(long, env = "CARREL_E2E_LOCALKUBE", value_name = "PROGRAM")]
    localkube: Option<PathBuf>,

    /// Write the report to this file; sections of scenarios that do not run are kept
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,

    /// Directory for the logs of clusters whose scenario failed
    #[arg(long, value_name = "DIR", default_value = "target/e2e")]
    dumps: PathBuf,

    /// Keep the namespace of a failed scenario
    #[arg(long)]
    keep: bool,
}

#[tokio::main]
async fn main() -> anyhow::Result<ExitCode> {
    let cli = Cli::parse();
    let all = stories::all();
    for name in &cli.stories {
        anyhow::ensure!(all.iter().any(|story| story.name == name), "there is no story {name}: see --list");
    }
    let is_asked_for = |story: &&stories::Scenario| match (&cli.stories[..], cli.short) {
        ([], true) => story.is_short,
        ([], false) => true,
        (names, _) => names.iter().any(|name| name == story.name),
    };
    if cli.list {
        for story in all.iter().filter(is_asked_for) {
            println!("{:<24} {}{}", story.name, story.what, if story.is_short { " (short form)" } else { "" });
        }
        return Ok(ExitCode::SUCCESS);
    }
    let ground = TestEnvironment::new(&cli).await?;
    let mut report = ScenarioReport::new(&ground, all.iter().map(|story| story.name).collect()).await?;
    for story in all.iter().filter(is_asked_for) {
        println!("{}: {}", story.name, story.what);
        let told = tell(story, &ground).await;
        report.add(story.name, story.what, &told);
        if let Some(file) = &cli.report {
            report.write(file)?;
        }
    }
    Ok(if report.is_good() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

async fn tell(story: &stories::Scenario, ground: &Arc<TestEnvironment>) -> ScenarioResult {
    if story.needs_localkube && ground.localkube.is_none() {
        println!("    skipped: it needs localkube");
        return ScenarioResult::NotHere;
    }
    let began = Instant::now();
    let outcome = (story.tell)(ground.clone()).await;
    let seconds = began.elapsed().as_secs();
    match outcome {
        Ok(figures) => {
            for figure in &figures {
                println!("    {figure}");
            }
            println!("    told in {seconds} s");
            ScenarioResult::Well { seconds, figures }
        }
        Err(error) => {
            println!("    WENT WRONG after {seconds} s: {error:#}");
            ScenarioResult::Badly { seconds, why: format!("{error:#}") }
        }
    }
}
