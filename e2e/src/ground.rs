//! Environment of the scenarios: a Kubernetes cluster, a chart, a Helm program, and images.

use std::path::PathBuf;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use k8s_openapi::api::core::v1::Node;
use kube::api::ListParams;
use kube::{Api, Client, ResourceExt};
use tokio::process::Command;

use crate::Cli;

/// Time limit for a command; longer than any successful one takes.
const COMMAND_LIMIT: Duration = Duration::from_secs(600);

pub struct TestEnvironment {
    pub kube: Client,
    pub helm: PathBuf,
    pub plugin: PathBuf,
    pub chart: PathBuf,
    /// Additional chart values for every scenario.
    pub set: Vec<String>,
    pub tag: String,
    pub next_tag: String,
    pub released_tag: String,
    pub localkube: Option<PathBuf>,
    pub dumps: PathBuf,
    pub keep: bool,
}

impl TestEnvironment {
    pub async fn new(cli: &Cli) -> anyhow::Result<Arc<Self>> {
        let kube = Client::try_default().await.context("no cluster in reach")?;
        kube.apiserver_version().await.context("the API server does not answer")?;
        Ok(Arc::new(Self {
            kube,
            helm: cli.helm.clone(),
            plugin: cli.plugin.clone(),
            chart: cli.chart.clone(),
            set: cli.set.clone(),
            tag: cli.tag.clone(),
            next_tag: cli.next_tag.clone(),
            released_tag: cli.released_tag.clone(),
            localkube: cli.localkube.clone(),
            dumps: cli.dumps.clone(),
            keep: cli.keep,
        }))
    }

    pub async fn helm(&self, args: &[&str]) -> anyhow::Result<String> {
        run(Command::new(&self.helm).args(args)).await
    }

    pub async fn kubectl(&self, args: &[&str]) -> anyhow::Result<String> {
        run(Command::new("kubectl").args(args)).await
    }

    /// Runs `kubectl carrel`.
    pub async fn plugin(&self, args: &[&str]) -> anyhow::Result<String> {
        run(Command::new(&self.plugin).args(args)).await
    }

    /// Runs a localkube command on a machine, such as `node stop n2`.
    pub async fn machine(&self, what: &str, node: &str) -> anyhow::Result<()> {
        self.localkube(&["node", what, node]).await
    }

    /// Kills the processes in a pod with `kill -9`.
    pub async fn kill_processes(&self, namespace: &str, pod: &str) -> anyhow::Result<()> {
        self.localkube(&["kill", namespace, pod]).await
    }

    async fn localkube(&self, args: &[&str]) -> anyhow::Result<()> {
        let script = self.localkube.as_ref().context("there is no localkube")?;
        run(Command::new(script).args(args)).await.map(|_| ())
    }

    /// Returns all machines on which pods can start.
    pub async fn machines(&self) -> anyhow::Result<Vec<String>> {
        let nodes = Api::<Node>::all(self.kube.clone()).list(&ListParams::default()).await?;
        let is_open = |node: &&Node| node.spec.as_ref().is_none_or(|spec| spec.unschedulable != Some(true));
        Ok(nodes.items.iter().filter(is_open).map(ResourceExt::name_any).collect())
    }
}

/// Runs a command. Returns its output, or an error with its messages.
async fn run(command: &mut Command) -> anyhow::Result<String> {
    let words = format!("{:?}", command.as_std());
    let running = command.stdin(Stdio::null()).kill_on_drop(true).output();
    let output = tokio::time::timeout(COMMAND_LIMIT, running).await;
    let output = output.with_context(|| format!("{words} takes for ever"))?.with_context(|| words.clone())?;
    if !output.status.success() {
        bail!(
            "{words}: {}\n{}{}",
            output.status,
            String::from_utf8_lossy(&output.stdout),
            String::from_utf8_lossy(&output.stderr)
        );
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
