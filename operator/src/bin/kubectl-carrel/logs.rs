//! `kubectl carrel logs`: the logs of all nodes as one, also across restarts of pods.

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::time::Duration;

use clap::Args;
use jiff::Timestamp;
use kube::ResourceExt;
use kube::api::LogParams;
use serde_json::json;

use crate::access::{Access, within};
use crate::failure::PluginError;
use crate::text::{plain, say};

const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Print the logs of all nodes, in the order of time
#[derive(Args, Debug)]
pub struct LogsArgs {
    /// Name of the cluster [default: the only one in the namespace]
    #[arg(value_name = "CLUSTER")]
    cluster: Option<String>,
    /// Keep printing new lines, also of new pods
    #[arg(short, long)]
    follow: bool,
    /// Number of earlier lines of each pod
    #[arg(long, value_name = "LINES", default_value_t = 100, value_parser = clap::value_parser!(i64).range(1..))]
    tail: i64,
}

impl LogsArgs {
    pub async fn run(self, access: &Access) -> Result<ExitCode, PluginError> {
        let cluster = access.cluster(self.cluster.as_deref()).await?;
        let mut printed: BTreeMap<String, Timestamp> = BTreeMap::new();
        loop {
            let mut lines = Vec::new();
            for pod in access.pods_of(&cluster).await? {
                let (name, since_time) = (pod.name_any(), printed.get(&pod.name_any()).copied());
                let which = LogParams {
                    container: pod.spec.and_then(|spec| Some(spec.containers.into_iter().next()?.name)),
                    // The client rounds this time to seconds.
                    since_time: since_time.map(|time| time - Duration::from_secs(1)),
                    tail_lines: since_time.is_none().then_some(self.tail),
                    timestamps: true,
                    ..LogParams::default()
                };
                let log = within("read logs", async {
                    match access.pods().logs(&name, &which).await {
                        // The pod is starting or gone, or its machine does not answer.
                        Err(kube::Error::Api(refusal)) if !refusal.is_forbidden() => Ok(String::new()),
                        other => other,
                    }
                });
                let log = log.await?;
                let timed = log.lines().filter_map(|line| line.split_once(' '));
                let timed = timed.filter_map(|(time, text)| Some((time.parse().ok()?, name.clone(), plain(text))));
                lines.extend(timed.filter(|(time, ..)| since_time < Some(*time)));
            }
            lines.sort_by_key(|(time, ..)| *time);
            for (time, pod, text) in lines {
                say(&if access.is_json() {
                    json!({ "pod": pod, "line": text }).to_string()
                } else {
                    format!("{pod} {text}")
                })?;
                printed.insert(pod, time);
            }
            if !self.follow {
                return Ok(ExitCode::SUCCESS);
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }
}
