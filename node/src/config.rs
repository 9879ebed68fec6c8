//! Settings of a node: flag, environment variable, default and reason. They are checked as a whole before anything
//! starts.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use clap::{Args, ValueEnum};
use thiserror::Error;

use crate::address_range::InvalidRange;
use crate::machine::ThisMachine;
use crate::notifications;
use crate::notifications::networks::{InvalidNetwork, Networks};
use crate::origins::{AllowedOrigins, InvalidOrigin};
use crate::proxies::TrustedProxies;
use crate::urls::{Urls, UrlsError};
use carrel_domain::public_access::{PublicAccess, Rates};
use carrel_projection::database::Address;

/// Largest cluster that may run: more voters make every write slower and nothing safer.
pub const REPLICAS_MAX: u32 = 7;

const ADMIN_PORT: u16 = 7420;

/// The internet and all private networks. The node's own machine and metadata services of clouds are left out.
const SIGN_IN_NETWORKS: [&str; 5] = ["public", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"];

/// Consequence of a port without TLS that the operator of the node should know.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exposure {
    /// The default: only this machine reaches the admin port.
    AdminOnLoopback(SocketAddr),
    AdminOpen(SocketAddr),
    PeersOpen(SocketAddr),
}

/// Run one node of a cluster
///
/// A node with an empty directory waits until it is added to a cluster through the admin port. It never creates or
/// joins a cluster by itself; `carrel machine` does that. On SIGTERM it hands over leadership and then exits.
///
/// The node sends traces by OTLP to OTEL_EXPORTER_OTLP_ENDPOINT. OTEL_TRACES_SAMPLER sets how many.
#[derive(Args, Clone, Debug)]
pub struct NodeConfig {
    /// Data directory: the log, the snapshots and the node's identity. Empty for a new node
    #[arg(long, env = "CARREL_DIR", value_name = "DIR")]
    pub dir: PathBuf,

    /// Ordinal of this node in the cluster: 0, 1, 2 ... It is the number of the slot (the pod), not the node's id
    #[arg(long, env = "CARREL_ORDINAL", value_name = "N", value_parser = clap::value_parser!(u32).range(0..100))]
    pub ordinal: u32,

    /// URLs at which the nodes reach each other: one URL that contains {ordinal}, or one URL for each ordinal
    #[arg(long, env = "CARREL_PEER_URLS", value_name = "URL,URL", value_delimiter = ',', required = true)]
    pub peer_urls: Vec<String>,

    /// URLs at which clients reach the nodes, as shown in the cluster's status; same format as --peer-urls
    #[arg(long, env = "CARREL_CLIENT_URLS", value_name = "URL,URL", value_delimiter = ',', required = true)]
    pub client_urls: Vec<String>,

    /// Address of the client port: gRPC, gRPC-web and the web page
    #[arg(long, env = "CARREL_CLIENT_LISTEN", value_name = "ADDRESS", default_value = "0.0.0.0:7400")]
    pub client_listen: SocketAddr,

    /// Address of the peer port, for the other nodes
    #[arg(long, env = "CARREL_PEER_LISTEN", value_name = "ADDRESS", default_value = "0.0.0.0:7410")]
    pub peer_listen: SocketAddr,

    /// Address of the admin port (gRPC), which serves backups. Default: 0.0.0.0:7420 with --tls-dir, else
    /// 127.0.0.1:7420
    ///
    /// Without --tls-dir, anyone who reaches this port can read all data, including password hashes. With
    /// --recovery-file the default is 0.0.0.0:7420 as well, because an operator runs the node and calls this port.
    #[arg(long, env = "CARREL_ADMIN_LISTEN", value_name = "ADDRESS")]
    pub admin_listen: Option<SocketAddr>,

    /// Address of the port for health probes and Prometheus (plain HTTP)
    #[arg(long, env = "CARREL_METRICS_LISTEN", value_name = "ADDRESS", default_value = "0.0.0.0:7430")]
    pub metrics_listen: SocketAddr,

    /// Directory with ca.crt, tls.crt and tls.key, for mutual TLS on the peer and admin ports; re-read when the files
    /// change
    ///
    /// An authority in ca.crt must have signed all certificates of both ports. A node's certificate names its host in
    /// --peer-urls, which must be https://, and is valid for servers and clients; a wildcard may cover all nodes.
    /// Callers of the admin port need a client certificate with the DNS name carrel-admin. The admin port refuses the
    /// certificate of a node, and the peer port refuses that of an admin.
    #[arg(long, env = "CARREL_TLS_DIR", value_name = "DIR")]
    pub tls_dir: Option<PathBuf>,

    /// Directory with tls.crt and tls.key, for TLS on the client port; re-read when the files change
    ///
    /// Clients need no certificate. A ca.crt in this directory is what this node trusts when it forwards a call to the
    /// client port of another node. Without one, it trusts the ca.crt of --tls-dir.
    #[arg(long, env = "CARREL_CLIENT_TLS_DIR", value_name = "DIR")]
    pub client_tls_dir: Option<PathBuf>,

    /// Public name for which the node gets and renews a certificate by ACME, for TLS on the client port
    ///
    /// The ACME server must reach the client port at port 443 of this name. By using this option, you accept the terms
    /// of that server.
    #[arg(long, env = "CARREL_ACME_DOMAIN", value_name = "NAME", conflicts_with = "client_tls_dir")]
    pub acme_domain: Option<String>,

    /// Directory URL of the ACME server
    #[arg(
        long,
        env = "CARREL_ACME_DIRECTORY",
        value_name = "URL",
        default_value = "https://acme-v02.api.letsencrypt.org/directory"
    )]
    pub acme_directory: String,

    /// Directory with the files that the institution's settings name as secrets; re-read for each use
    ///
    /// For example, a sign-in provider with the secret file campus needs the file campus in this directory, on each
    /// node.
    #[arg(long, env = "CARREL_SECRETS_DIR", value_name = "DIR")]
    pub secrets_dir: Option<PathBuf>,

    /// File with a user name on line 1 and a password on line 2: creates the first admin if there is no admin yet
    #[arg(long, env = "CARREL_FIRST_ADMIN_FILE", value_name = "FILE")]
    pub first_admin_file: Option<PathBuf>,

    /// Catalogue file (YAML) to import if there are no branches yet
    #[arg(long, env = "CARREL_FIRST_CATALOG_FILE", value_name = "FILE")]
    pub first_catalog_file: Option<PathBuf>,

    /// Recovery instructions written by the operator, applied at startup before the data directory is opened
    #[arg(long, env = "CARREL_RECOVERY_FILE", value_name = "FILE")]
    pub recovery_file: Option<PathBuf>,

    /// File with the URL of a Postgres database (version 15 or later) that stores history and reports
    ///
    /// The format is postgres://user:password@host:5432/database, and the file is re-read for each connection. The role
    /// must own the database, which must be able to create the extension btree_gist. To check the server, add
    /// ?sslmode=verify-full&sslrootcert=FILE. Booking continues while Postgres is down; the node stores the missed
    /// changes there later.
    #[arg(long, env = "CARREL_POSTGRES_URL_FILE", value_name = "FILE", conflicts_with = "postgres_url")]
    pub postgres_url_file: Option<PathBuf>,

    /// URL of the Postgres database. For trials only: other users of this machine can read the command line
    #[arg(long, env = "CARREL_POSTGRES_URL", value_name = "URL", hide_env_values = true)]
    pub postgres_url: Option<String>,

    /// Let people create their own accounts; if false, only staff create accounts, with the same command
    ///
    /// Set the same value on all nodes. A new value replaces the setting closed_registration.
    #[arg(long, env = "CARREL_OPEN_REGISTRATION", value_name = "BOOL", default_value_t = true, action = clap::ArgAction::Set)]
    pub open_registration: bool,

    /// Sites whose pages may call this service from a browser and show its widgets, for example
    /// https://library.example.org
    ///
    /// Set the same value on all nodes. A new value replaces the setting allowed_origins.
    #[arg(long, env = "CARREL_ALLOWED_ORIGINS", value_name = "ORIGIN,ORIGIN", value_delimiter = ',')]
    pub allowed_origins: Vec<String>,

    /// File that contains the SMTP server's URL, for e-mail notifications; re-read for each connection
    ///
    /// The format is smtps://user:password@host, or smtp://user:password@host:587?tls=required. Only the leader sends
    /// mail. Without this setting, users cannot turn on e-mail notifications. Set the same value on all nodes.
    /// For OAuth, add the lines token_url=URL, client_id=ID and client_secret=SECRET.
    #[arg(long, env = "CARREL_SMTP_URL_FILE", value_name = "FILE", requires = "mail_from")]
    pub smtp_url_file: Option<PathBuf>,

    /// Sender of e-mail notifications, for example "Library <library@example.org>"
    #[arg(long, env = "CARREL_MAIL_FROM", value_name = "ADDRESS")]
    pub mail_from: Option<String>,

    /// Networks that webhooks may point to. Without this, no events are sent
    ///
    /// The word public stands for all public internet addresses. Name private networks by number, for example
    /// 10.20.0.0/16. Admins register webhooks with `carrel webhooks add`.
    #[arg(long, env = "CARREL_WEBHOOK_NETWORKS", value_name = "NETWORK,NETWORK", value_delimiter = ',')]
    pub webhook_networks: Vec<String>,

    /// Networks in which the push services of browsers may be, as for --webhook-networks
    #[arg(
        long,
        env = "CARREL_PUSH_NETWORKS",
        value_name = "NETWORK,NETWORK",
        value_delimiter = ',',
        default_value = "public"
    )]
    pub push_networks: Vec<String>,

    /// Networks in which nodes may call identity providers
    ///
    /// The word public stands for all public internet addresses. The default adds the private networks, because many
    /// institutions run their provider there. Admins name the providers in the settings.
    #[arg(long, env = "CARREL_SIGN_IN_NETWORKS", value_name = "NETWORK,NETWORK", value_delimiter = ',', default_values_t = SIGN_IN_NETWORKS.map(str::to_owned))]
    pub sign_in_networks: Vec<String>,

    /// Minutes after which an undelivered mail or webhook event is dropped
    #[arg(long, env = "CARREL_GIVE_UP_MINUTES", value_name = "MINUTES", default_value_t = 1440, value_parser = clap::value_parser!(u32).range(1..=10_080))]
    pub give_up_minutes: u32,

    /// Days for which nodes keep past reservations in memory once Postgres has them; older ones are read from Postgres
    ///
    /// Without Postgres, nodes keep all reservations: about 400 bytes for each.
    #[arg(long, env = "CARREL_HISTORY_DAYS", value_name = "DAYS", default_value_t = 90, value_parser = clap::value_parser!(u32).range(1..=3650))]
    pub history_days: u32,

    /// Interval between heartbeats of the leader, in milliseconds
    #[arg(long, env = "CARREL_HEARTBEAT_MS", value_name = "MS", default_value_t = 60)]
    pub heartbeat_ms: u64,

    /// Shortest election timeout, in milliseconds. A follower without a heartbeat for a random time between this and
    /// --election-max-ms starts an election
    #[arg(long, env = "CARREL_ELECTION_MIN_MS", value_name = "MS", default_value_t = 200)]
    pub election_min_ms: u64,

    /// Longest election timeout, in milliseconds; also the length of the leader's lease
    #[arg(long, env = "CARREL_ELECTION_MAX_MS", value_name = "MS", default_value_t = 350)]
    pub election_max_ms: u64,

    /// Growth of the log, in MiB, after which a node writes a snapshot; half the size of the last snapshot, if that is
    /// more
    #[arg(long, env = "CARREL_SNAPSHOT_LOG_MIB", value_name = "MIB", default_value_t = 64, value_parser = clap::value_parser!(u64).range(1..=65536))]
    pub snapshot_log_mib: u64,

    /// Highest number of requests per second to this node from one account, or from one address without a session
    ///
    /// The limit protects other users from a flood and should not slow normal use. The web page of one person makes a
    /// few requests per second, a program for a whole campus some hundreds, and a node can answer many thousands.
    #[arg(long, env = "CARREL_REQUESTS_PER_SECOND_PER_ACCOUNT", value_name = "N", default_value_t = Rates::DEFAULT.requests_per_second, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    pub requests_per_second_per_account: u32,

    /// Highest number of log-ins and registrations per second to this node from one address
    ///
    /// A node can check about forty passwords per second in total. If all clients come through one proxy, name it in
    /// --trusted-proxies. Otherwise the limit applies to the proxy's address.
    #[arg(long, env = "CARREL_LOG_INS_PER_SECOND_PER_ADDRESS", value_name = "N", default_value_t = Rates::DEFAULT.log_ins_per_second, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    pub log_ins_per_second_per_address: u32,

    /// Addresses of proxies in front of the nodes, for example 10.0.0.5 or 10.42.0.0/16
    ///
    /// Nodes believe these proxies when they name the client of a call in X-Forwarded-For or Forwarded. Limits for an
    /// address then count the client and not the proxy. A proxy may also name the person who has logged in to it. Such
    /// headers from other addresses are ignored. So list only proxies that set the headers themselves, and set the same
    /// value on all nodes.
    #[arg(long, env = "CARREL_TRUSTED_PROXIES", value_name = "ADDRESS,ADDRESS", value_delimiter = ',')]
    pub trusted_proxies: Vec<String>,

    /// Highest number of messages per minute from one account; all of them may be sent at once
    #[arg(long, env = "CARREL_LETTERS_PER_MINUTE_PER_ACCOUNT", value_name = "N", default_value_t = Rates::DEFAULT.letters_per_minute, value_parser = clap::value_parser!(u32).range(1..=60_000_000))]
    pub letters_per_minute_per_account: u32,

    /// Size of a log file, in MiB. One file is being written and the next is prepared, filled with zeros
    #[arg(long, env = "CARREL_LOG_SEGMENT_MIB", value_name = "MIB", default_value_t = 16, value_parser = clap::value_parser!(u64).range(1..=1024))]
    pub log_segment_mib: u64,

    /// Seconds to wait for the lock on --dir, while an earlier process still uses it
    #[arg(long, env = "CARREL_VOLUME_WAIT_SECONDS", value_name = "SECONDS", default_value_t = 30, value_parser = clap::value_parser!(u64).range(0..=600))]
    pub volume_wait_seconds: u64,

    /// Seconds to finish running requests after the process was asked to stop
    #[arg(long, env = "CARREL_DRAIN_SECONDS", value_name = "SECONDS", default_value_t = 5, value_parser = clap::value_parser!(u64).range(0..=600))]
    pub drain_seconds: u64,

    /// Name of the cluster, added to every metric as the label carrel_cluster. Without it, set the label in Prometheus
    #[arg(long, env = "CARREL_CLUSTER_NAME", value_name = "NAME")]
    pub cluster_name: Option<String>,

    /// Accepted and ignored, because the first release had this option
    #[arg(long, env = "CARREL_NO_COUNTING")]
    pub no_counting: bool,

    /// Log filter, for example "info" or "carrel_node=debug,openraft=info"
    #[arg(long, env = "CARREL_LOG", value_name = "FILTER", default_value = "info,openraft=error")]
    pub log: String,

    /// Format of log lines
    #[arg(long, env = "CARREL_LOG_FORMAT", value_name = "FORMAT", value_enum, default_value_t = LogFormat::Text)]
    pub log_format: LogFormat,

    /// Exit when the process with this PID exits; it must be the parent process
    #[arg(long, env = "CARREL_EXIT_WITH_PARENT", value_name = "PID")]
    pub exit_with_parent: Option<u32>,

    /// Set by `carrel machine run`. The replicated list of machines then has the addresses.
    #[arg(skip)]
    pub machine: Option<Arc<ThisMachine>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum LogFormat {
    Text,
    Json,
}

#[derive(Debug, PartialEq, Eq, Error)]
pub enum ConfigError {
    #[error(transparent)]
    Urls(#[from] UrlsError),
    #[error("--{0} and --{1} have the same address, {2}: each needs its own")]
    SameAddress(&'static str, &'static str, SocketAddr),
    #[error("--tls-dir turns on TLS between nodes, so {0:?} in --peer-urls must begin with https://")]
    PlainPeer(String),
    #[error("{0:?} in --peer-urls needs TLS: set --tls-dir, or use http://")]
    NoKeys(String),
    #[error("--client-tls-dir turns on TLS for clients, so {0:?} in --client-urls must begin with https://")]
    PlainClient(String),
    #[error("--webhook-networks: {0}")]
    Network(#[from] InvalidNetwork),
    #[error("--sign-in-networks: {0}")]
    SignInNetwork(InvalidNetwork),
    #[error("--push-networks: {0}")]
    PushNetwork(InvalidNetwork),
    #[error("--trusted-proxies: {0}")]
    Proxy(#[from] InvalidRange),
    #[error("--allowed-origins: {0}")]
    Origin(#[from] InvalidOrigin),
    #[error("--heartbeat-ms must be less than half of --election-min-ms, and that less than --election-max-ms")]
    Timing,
}

impl NodeConfig {
    /// # Errors
    /// Returns the first setting that is invalid or contradicts another.
    pub fn check(&self) -> Result<(), ConfigError> {
        for (flag, urls) in [("peer-urls", &self.peer_urls), ("client-urls", &self.client_urls)] {
            Urls::new(flag, urls, self.ordinal)?;
        }
        let is_secured = |url: &&String| url.starts_with("https://");
        match &self.tls_dir {
            Some(_) => refuse(self.peer_urls.iter().find(|url| !is_secured(url)), ConfigError::PlainPeer)?,
            None => refuse(self.peer_urls.iter().find(is_secured), ConfigError::NoKeys)?,
        }
        // Without --client-tls-dir, https:// is still valid: a proxy in front of the nodes may terminate TLS.
        if self.client_tls_dir.is_some() {
            refuse(self.client_urls.iter().find(|url| !is_secured(url)), ConfigError::PlainClient)?;
        }
        let listens = [
            ("client-listen", self.client_listen),
            ("peer-listen", self.peer_listen),
            ("admin-listen", self.admin_address()),
            ("metrics-listen", self.metrics_listen),
        ];
        for (index, (flag, address)) in listens.iter().enumerate() {
            if let Some((other, _)) = listens[..index].iter().find(|(_, a)| a == address && a.port() != 0) {
                return Err(ConfigError::SameAddress(other, flag, *address));
            }
        }
        self.notifications()?;
        self.provider_networks()?;
        self.proxies()?;
        self.public_access()?;
        // A missed heartbeat or two must not look like a dead leader.
        let in_order = self.heartbeat_ms > 0
            && self.heartbeat_ms * 2 < self.election_min_ms
            && self.election_min_ms < self.election_max_ms;
        if in_order { Ok(()) } else { Err(ConfigError::Timing) }
    }

    /// # Errors
    /// Same errors as `check`.
    pub fn peers(&self) -> Result<Urls, ConfigError> {
        match &self.machine {
            Some(machine) => Ok(machine.urls(|listed| listed.peer_url())),
            None => Ok(Urls::new("peer-urls", &self.peer_urls, self.ordinal)?),
        }
    }

    /// # Errors
    /// Same errors as `check`.
    pub fn clients(&self) -> Result<Urls, ConfigError> {
        match &self.machine {
            Some(machine) => Ok(machine.urls(|listed| listed.client_url.clone())),
            None => Ok(Urls::new("client-urls", &self.client_urls, self.ordinal)?),
        }
    }

    /// Settings for a certificate by ACME, if one is wanted.
    #[must_use]
    pub fn acme(&self) -> Option<carrel_tls::AcmeSettings> {
        let (directory, cache) = (self.acme_directory.clone(), self.dir.join("acme"));
        Some(carrel_tls::AcmeSettings { domain: self.acme_domain.clone()?, directory, cache })
    }

    /// Address of the admin port. Without an explicit one, the port is open to the network only if certificates protect
    /// it or an operator needs it; operators of the first release rely on that without setting the address.
    #[must_use]
    pub fn admin_address(&self) -> SocketAddr {
        let is_for_network = self.tls_dir.is_some() || self.recovery_file.is_some();
        let host = if is_for_network { Ipv4Addr::UNSPECIFIED } else { Ipv4Addr::LOCALHOST };
        self.admin_listen.unwrap_or_else(|| (host, ADMIN_PORT).into())
    }

    /// Advice for the log about ports that have no TLS.
    #[must_use]
    pub fn exposure(&self) -> Vec<Exposure> {
        if self.tls_dir.is_some() {
            return Vec::new();
        }
        let admin = match (self.admin_listen, self.admin_address()) {
            (None, address) if address.ip().is_loopback() => Some(Exposure::AdminOnLoopback(address)),
            (_, address) => (!address.ip().is_loopback()).then_some(Exposure::AdminOpen(address)),
        };
        let peers = (!self.peer_listen.ip().is_loopback()).then_some(Exposure::PeersOpen(self.peer_listen));
        admin.into_iter().chain(peers).collect()
    }

    fn rates(&self) -> Rates {
        Rates {
            requests_per_second: self.requests_per_second_per_account,
            log_ins_per_second: self.log_ins_per_second_per_address,
            letters_per_minute: self.letters_per_minute_per_account,
        }
    }

    /// Networks in which this node may call identity providers.
    ///
    /// # Errors
    /// Same errors as `check`.
    pub fn provider_networks(&self) -> Result<Networks, ConfigError> {
        Networks::new(&self.sign_in_networks).map_err(ConfigError::SignInNetwork)
    }

    /// Address of the Postgres database, if one is configured.
    #[must_use]
    pub fn postgres(&self) -> Option<Address> {
        let file = self.postgres_url_file.clone().map(Address::File);
        file.or_else(|| self.postgres_url.clone().map(Address::Url))
    }

    /// # Errors
    /// Returns the first text that is not an address.
    pub fn proxies(&self) -> Result<TrustedProxies, ConfigError> {
        Ok(TrustedProxies::new(&self.trusted_proxies)?)
    }

    /// Flags that the leader writes into the settings.
    ///
    /// # Errors
    /// Returns the first text that is not an origin.
    pub fn public_access(&self) -> Result<PublicAccess, ConfigError> {
        let AllowedOrigins(allowed_origins) = AllowedOrigins::new(&self.allowed_origins)?;
        Ok(PublicAccess { allowed_origins, is_registration_closed: !self.open_registration, rates: self.rates() })
    }

    /// Settings of e-mail and webhooks.
    ///
    /// # Errors
    /// Same errors as `check`.
    pub fn notifications(&self) -> Result<notifications::NotificationSettings, ConfigError> {
        let mail = self.smtp_url_file.clone().zip(self.mail_from.clone());
        Ok(notifications::NotificationSettings {
            mail: mail.map(|(url_file, from)| notifications::MailSettings { url_file, from }),
            webhook_networks: Networks::new(&self.webhook_networks)?,
            push_networks: Networks::new(&self.push_networks).map_err(ConfigError::PushNetwork)?,
            give_up_after: Duration::from_secs(60 * u64::from(self.give_up_minutes)),
        })
    }

    #[must_use]
    pub fn drain(&self) -> Duration {
        Duration::from_secs(self.drain_seconds)
    }
}

fn refuse(found: Option<&String>, why: fn(String) -> ConfigError) -> Result<(), ConfigError> {
    found.map_or(Ok(()), |url| Err(why(url.clone())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(clap::Parser)]
    struct Start {
        #[command(flatten)]
        config: NodeConfig,
    }

    fn started_with(flags: &[&str]) -> NodeConfig {
        let required =
            ["start", "--dir", "d", "--ordinal", "0", "--peer-urls", "http://a:1", "--client-urls", "http://a:2"];
        <Start as clap::Parser>::parse_from(required.iter().chain(flags)).config
    }

    #[test]
    fn without_tls_the_admin_port_is_for_this_machine_unless_an_address_is_given() {
        let address = |flags: &[&str]| started_with(flags).admin_address().to_string();
        assert_eq!(address(&[]), "127.0.0.1:7420");
        assert_eq!(address(&["--tls-dir", "keys"]), "0.0.0.0:7420");
        assert_eq!(address(&["--recovery-file", "order"]), "0.0.0.0:7420", "released operators need it");
        assert_eq!(address(&["--admin-listen", "10.0.0.4:7"]), "10.0.0.4:7");
        assert_eq!(address(&["--tls-dir", "keys", "--admin-listen", "127.0.0.1:7"]), "127.0.0.1:7");
    }

    #[test]
    fn ports_without_tls_are_named_in_the_log() {
        let exposure = |flags: &[&str]| started_with(flags).exposure();
        let at = |text: &str| text.parse().expect("an address");
        let peers = Exposure::PeersOpen(at("0.0.0.0:7410"));
        assert_eq!(exposure(&[]), [Exposure::AdminOnLoopback(at("127.0.0.1:7420")), peers]);
        assert_eq!(exposure(&["--admin-listen", "0.0.0.0:7"]), [Exposure::AdminOpen(at("0.0.0.0:7")), peers]);
        assert_eq!(exposure(&["--admin-listen", "127.0.0.1:7", "--peer-listen", "127.0.0.1:8"]), []);
        assert_eq!(exposure(&["--tls-dir", "keys"]), []);
    }

    #[test]
    fn addresses_come_from_a_template_or_a_list() {
        let urls = |list: &[&str], ordinal| {
            Urls::new("peer-urls", &list.iter().map(ToString::to_string).collect::<Vec<_>>(), ordinal)
        };
        let template = urls(&["http://r-{ordinal}.r-peers:7410"], 12).expect("a template");
        assert_eq!(template.of(3).as_deref(), Some("http://r-3.r-peers:7410"));
        let list = urls(&["http://a:1", "http://b:1"], 1).expect("a list");
        assert_eq!(list.of(1).as_deref(), Some("http://b:1"));
        assert_eq!(list.of(2), None);
        assert!(matches!(urls(&["http://a:1"], 1), Err(UrlsError::TooFew { .. })));
        assert!(matches!(urls(&["a:1"], 0), Err(UrlsError::Url { .. })));
    }
}
