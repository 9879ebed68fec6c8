//! Calls to the admin ports of the nodes, for operators; they need no session.

use std::time::Duration;

use carrel_proto::admin::v1 as admin;
use carrel_proto::client::{Client, ClientError, ClientTls, Options};
use clap::Args;
use futures_util::future::join_all;

use crate::cli::context::{Context, connect};
use crate::cli::errors::CliError;

/// Difference between a node's admin port and its client port, in the demo and in pods.
const BEHIND_CLIENT_PORT: u16 = 20;

/// Time limits of a status request. All nodes are asked at the same time, and one that is gone must not delay the
/// others.
pub(in crate::cli) const LOOK: Options = Options {
    connect_timeout: Duration::from_secs(1),
    attempt_timeout: Duration::from_secs(2),
    deadline: Duration::from_secs(2),
};

/// Time limits of a change. A change of the voters may take ten seconds, a snapshot of a large library a minute.
const PATIENT: Options = Options {
    connect_timeout: Duration::from_secs(1),
    attempt_timeout: Duration::from_secs(60),
    deadline: Duration::from_secs(60),
};

#[derive(Args, Clone, Debug)]
pub(in crate::cli) struct Admin {
    /// URLs of the nodes' admin ports; the command finds the leader [default: port + 20 of each node in --endpoints]
    #[arg(long, env = "CARREL_ADMIN", value_name = "URL,URL", value_delimiter = ',', hide_env_values = true)]
    admin: Vec<String>,
}

impl Admin {
    /// Returns the configured admin URLs. The default is the client port of each known node plus 20.
    pub(in crate::cli) async fn urls(&self, client: &Client) -> Vec<String> {
        if !self.admin.is_empty() {
            return self.admin.clone();
        }
        let mut nodes: Vec<String> = client.endpoints().map(ToString::to_string).collect();
        // The option --endpoints may name only some of the nodes.
        let status = client.clone().with_options(LOOK).get_status(admin::GetStatusRequest { local: false }).await;
        nodes.extend(status.map(|status| status.nodes).unwrap_or_default().into_iter().map(|node| node.endpoint));
        let mut urls: Vec<_> = nodes.iter().filter_map(|node| admin_url(node)).collect();
        urls.sort();
        urls.dedup();
        urls
    }

    /// Returns a client that uses any of the admin ports.
    pub(in crate::cli) async fn client(&self, client: &Client, tls: Option<&ClientTls>) -> Result<Client, CliError> {
        connect(&self.urls(client).await, PATIENT, tls, "--admin")
    }

    /// Returns a client for one given admin port, with long time limits.
    pub(in crate::cli) fn of(&self, context: &Context, url: &str) -> Result<Client, CliError> {
        connect([url], PATIENT, context.tls(), "an admin port")
    }

    /// Calls the leader. If no node is the leader, returns the last refusal or connection error.
    pub(in crate::cli) async fn of_leader<T>(
        &self,
        context: &Context,
        call: impl AsyncFn(Client) -> Result<T, ClientError>,
    ) -> Result<T, CliError> {
        let urls = self.urls(&context.anonymous()).await;
        let answer = Self::of_leader_among(&urls, context.tls(), call).await;
        let advice = "Set the URLs of this cluster's admin ports with --admin or CARREL_ADMIN.";
        answer.map_err(|failure| failure.advise_if_unreachable(advice))
    }

    /// Like [`Admin::of_leader`], for given admin ports.
    pub(in crate::cli) async fn of_leader_among<T>(
        urls: &[String],
        tls: Option<&ClientTls>,
        call: impl AsyncFn(Client) -> Result<T, ClientError>,
    ) -> Result<T, CliError> {
        let looked = urls.iter().map(async |url| {
            let client = connect([url], PATIENT, tls, "--admin")?;
            let status = client.clone().with_options(LOOK).get_status(admin::GetStatusRequest { local: true }).await;
            Ok::<_, CliError>((client, status))
        });
        let looked = join_all(looked).await.into_iter().collect::<Result<Vec<_>, CliError>>()?;
        let leads = |status: &admin::GetStatusResponse| {
            status.identity.as_ref().is_some_and(|identity| identity.node_id == status.leader && status.leader != 0)
        };
        let mut last = None;
        let (mut answered, mut silent) = (Vec::new(), None);
        for (client, status) in looked {
            match status {
                Ok(status) => answered.push((leads(&status), client)),
                Err(nobody) => silent = Some(nobody),
            }
        }
        // Several nodes or none may believe that they lead. The call itself shows which one does.
        answered.sort_by_key(|(leads, _)| !leads);
        for (_, client) in answered {
            match call(client).await {
                Ok(answer) => return Ok(answer),
                Err(ClientError::Refused(refusal)) if refusal.reason == "NOT_LEADER" => {
                    last = Some(ClientError::Refused(refusal));
                }
                Err(other) => return Err(other.into()),
            }
        }
        // A refusal from a running node says more than a missing answer.
        let nobody = CliError::Usage("--admin contains no URL".into());
        Err(last.or(silent).map_or(nobody, CliError::from))
    }
}

fn admin_url(client_url: &str) -> Option<String> {
    let (host, port) = client_url.trim_end_matches('/').rsplit_once(':')?;
    let port: u16 = port.parse().ok()?;
    Some(format!("{host}:{}", port.checked_add(BEHIND_CLIENT_PORT)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_admin_port_follows_from_a_client_port_that_is_named() {
        assert_eq!(admin_url("http://127.0.0.1:7401/").as_deref(), Some("http://127.0.0.1:7421"));
        assert_eq!(admin_url("https://[::1]:7400").as_deref(), Some("https://[::1]:7420"));
        assert_eq!(admin_url("http://library.example.org"), None);
        assert_eq!(admin_url("http://127.0.0.1:65530"), None);
    }
}
