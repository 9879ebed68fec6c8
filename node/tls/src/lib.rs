//! Transport security: who may connect to which port, and certificates that change while the node runs. Only this
//! folder uses rustls.
//!
//! Node-to-node connections and the admin port share one CA (`--tls-dir`). The names in a certificate decide what its
//! owner may do: a name from the peer addresses stands for a node, and [`ADMIN_NAME`] for an administrator. A node's
//! certificate does not open the admin port, because nodes never call it. So a stolen node key does not allow changes
//! of the membership.
//!
//! The node follows changes of the files. Each new connection uses the current certificate, on both ends. A connection
//! is closed when its certificate is no longer trusted. Invalid files are refused, and the node continues with the old
//! certificates.

mod acme;
pub mod authority;
mod certificate;
mod dial;
mod files;
mod incoming;
mod outside;
mod roles;

pub use acme::AcmeSettings;
pub use certificate::{Certificate, KeysInUse};
pub use dial::Dialler;
pub use files::choose_cryptography;
pub use incoming::{Connection, Gate, incoming};
pub use outside::ExternalTlsClient;

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use prometheus::{IntCounterVec, Registry};
use rustls::client::WebPkiServerVerifier;
use rustls::server::NoServerSessionStorage;
use rustls::server::danger::ClientCertVerifier;
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use thiserror::Error;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use carrel_telemetry::catalogue::{self, Metric, registered};

use dial::DialSettings;
use files::{KeyFiles, Pair};
use incoming::Port;

/// DNS name in the certificates of administrators.
pub const ADMIN_NAME: &str = "carrel-admin";

/// Time between two checks of the files. Kubernetes updates a mounted Secret within about a minute, so this adds
/// little. A check reads three small files.
const POLL_EVERY: Duration = Duration::from_secs(2);
/// Time for which changed files must stay the same before they are used, because an update may still be running.
const SETTLED_AFTER: Duration = Duration::from_millis(100);

#[derive(Debug, Error)]
pub enum TlsError {
    #[error("cannot read {}", path.display())]
    Read { path: PathBuf, source: std::io::Error },
    #[error("{file} is not PEM")]
    Pem { file: &'static str, source: rustls::pki_types::pem::Error },
    #[error("{0} contains no certificate")]
    Empty(&'static str),
    #[error("ca.crt contains a certificate that is not a CA certificate")]
    Authorities { source: rustls::Error },
    #[error("tls.key is not the key of tls.crt, or one of them is unusable")]
    Pair { source: rustls::Error },
    #[error(
        "the other nodes would refuse tls.crt: it must be signed by ca.crt, be valid for clients and servers, \
             and contain a host name from --peer-urls"
    )]
    NotAPeer { source: rustls::Error },
    #[error("a certificate cannot contain the host name of {url:?}")]
    Host { url: String },
    #[error("cannot set up TLS")]
    Setup { source: rustls::Error },
}

/// Directories with the keys of a node.
#[derive(Clone, Debug, Default)]
pub struct Directories {
    /// Keys for connections between nodes and for the admin port.
    pub cluster: Option<PathBuf>,
    /// Keys for the client port.
    pub clients: Option<PathBuf>,
}

/// TLS settings of each port and for outgoing calls. They follow the files.
#[derive(Clone, Debug)]
pub struct NodeTls {
    peers: Option<Gate>,
    admin: Option<Gate>,
    clients: Option<Gate>,
    to_peers: Option<Dialler>,
    to_clients: ClientPortDialler,
    in_use: CertificatesInUse,
    refusals: IntCounterVec,
}

/// Settings for calls to the client ports of other nodes. They use the CA certificates of the client port if there are
/// any, otherwise those for nodes.
#[derive(Clone, Debug, Default)]
pub struct ClientPortDialler {
    like_clients: Option<watch::Receiver<Option<DialSettings>>>,
    like_peers: Option<Dialler>,
}

impl ClientPortDialler {
    /// Returns the current settings, or `None` if there are no CA certificates.
    #[must_use]
    pub fn dialler(&self) -> Option<Dialler> {
        let like_clients = self.like_clients.as_ref().and_then(|now| now.borrow().clone());
        like_clients.map(Dialler::fixed).or_else(|| self.like_peers.clone())
    }
}

/// Certificates in use at this moment. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct CertificatesInUse {
    cluster: Option<watch::Receiver<KeysInUse>>,
    clients: Option<watch::Receiver<KeysInUse>>,
}

impl CertificatesInUse {
    /// Returns the certificates for connections between nodes and for the admin port.
    #[must_use]
    pub fn cluster(&self) -> Option<KeysInUse> {
        self.cluster.as_ref().map(|now| now.borrow().clone())
    }

    /// Returns the certificates for the client port.
    #[must_use]
    pub fn clients(&self) -> Option<KeysInUse> {
        self.clients.as_ref().map(|now| now.borrow().clone())
    }
}

/// Updates a [`NodeTls`] when its files change.
#[derive(Debug)]
pub struct KeyFileWatcher {
    sources: Vec<KeyDirectory>,
    reloads: IntCounterVec,
}

/// Applies the contents of a directory.
type KeyConsumer = Box<dyn Fn(&KeyFiles) -> Result<(), TlsError> + Send>;

/// One directory, and what to do when it changes.
struct KeyDirectory {
    dir: PathBuf,
    /// Last contents that were applied or refused.
    seen: KeyFiles,
    take: KeyConsumer,
}

impl fmt::Debug for KeyDirectory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("KeyDirectory").field("dir", &self.dir).finish_non_exhaustive()
    }
}

impl NodeTls {
    /// Reads the directories. `peers` are the addresses of all possible nodes.
    ///
    /// # Errors
    /// If a directory does not contain usable keys.
    pub fn open(
        directories: &Directories,
        peers: &[String],
        registry: &Registry,
    ) -> Result<(Self, KeyFileWatcher), TlsError> {
        let counter = |metric: &Metric| registered(registry, metric.counters()).expect("the name is used once");
        let reloads = counter(&catalogue::TLS_RELOADS);
        for outcome in [TAKEN, REFUSED] {
            reloads.with_label_values(&[outcome]);
        }
        let refusals = counter(&catalogue::TLS_REFUSED);
        let mut tls = Self {
            peers: None,
            admin: None,
            clients: None,
            to_peers: None,
            to_clients: ClientPortDialler::default(),
            in_use: CertificatesInUse::default(),
            refusals: refusals.clone(),
        };
        let mut sources = Vec::new();
        if let Some(dir) = &directories.cluster {
            let hosts = roles::peers(peers)?;
            let admin = roles::admin();
            let contents = KeyFiles::read(dir)?;
            let first = ClusterKeys::new(&contents, &hosts, &admin, 0)?;
            let (in_use_now, in_use) = watch::channel(contents.in_use()?);
            tls.in_use.cluster = Some(in_use);
            let (peers_now, peers) = watch::channel(first.peers);
            let (admin_now, admins) = watch::channel(first.admin);
            let (dial_now, dial) = watch::channel(first.dial);
            let (anybody_now, anybody) = watch::channel(first.dial_anybody);
            tls.peers = Some(Gate::new("peers", peers, &refusals));
            tls.admin = Some(Gate::new("admin", admins, &refusals));
            tls.to_peers = Some(Dialler::new(dial));
            tls.to_clients.like_peers = Some(Dialler::new(anybody));
            let take = move |contents: &KeyFiles| {
                let number = dial_now.borrow().number + 1;
                let keys = ClusterKeys::new(contents, &hosts, &admin, number)?;
                let in_use = contents.in_use()?;
                // First the certificate that this node presents, then the ones that it accepts.
                dial_now.send_replace(keys.dial);
                anybody_now.send_replace(keys.dial_anybody);
                peers_now.send_replace(keys.peers);
                admin_now.send_replace(keys.admin);
                in_use_now.send_replace(in_use);
                Ok(())
            };
            sources.push(KeyDirectory { dir: dir.clone(), seen: contents, take: Box::new(take) });
        }
        if let Some(dir) = &directories.clients {
            let contents = KeyFiles::read(dir)?;
            let pair = contents.pair()?;
            let (port_now, port) = watch::channel(Port { server: for_clients(&pair)?, verifier: None });
            tls.clients = Some(Gate::new("clients", port, &refusals));
            let dialling =
                |contents: &KeyFiles| contents.authorities()?.map(|roots| dial_anybody(roots, 0)).transpose();
            let (dial_now, dial) = watch::channel(dialling(&contents)?);
            tls.to_clients.like_clients = Some(dial);
            let (in_use_now, in_use) = watch::channel(contents.in_use()?);
            tls.in_use.clients = Some(in_use);
            let take = move |contents: &KeyFiles| {
                let server = for_clients(&contents.pair()?)?;
                let (dialling, in_use) = (dialling(contents)?, contents.in_use()?);
                dial_now.send_replace(dialling);
                port_now.send_replace(Port { server, verifier: None });
                in_use_now.send_replace(in_use);
                Ok(())
            };
            sources.push(KeyDirectory { dir: dir.clone(), seen: contents, take: Box::new(take) });
        }
        Ok((tls, KeyFileWatcher { sources, reloads }))
    }

    /// Returns the gate for callers with a node's certificate.
    #[must_use]
    pub fn peers(&self) -> Option<Gate> {
        self.peers.clone()
    }

    /// Returns the gate for callers with an administrator's certificate.
    #[must_use]
    pub fn admin(&self) -> Option<Gate> {
        self.admin.clone()
    }

    /// Returns the gate for clients, which need no certificate.
    #[must_use]
    pub fn clients(&self) -> Option<Gate> {
        self.clients.clone()
    }

    /// Returns the settings for calls to the peer ports of other nodes.
    #[must_use]
    pub fn to_peers(&self) -> Option<Dialler> {
        self.to_peers.clone()
    }

    #[must_use]
    pub fn to_clients(&self) -> ClientPortDialler {
        self.to_clients.clone()
    }

    #[must_use]
    pub fn in_use(&self) -> CertificatesInUse {
        self.in_use.clone()
    }
}

const TAKEN: &str = "taken";
const REFUSED: &str = "refused";

impl KeyFileWatcher {
    /// Checks the files regularly until `stop` is cancelled.
    pub async fn run(mut self, stop: CancellationToken) {
        if self.sources.is_empty() {
            return;
        }
        while stop.run_until_cancelled(tokio::time::sleep(POLL_EVERY)).await.is_some() {
            self.look().await;
        }
    }

    /// Applies changed files if they are valid.
    pub(crate) async fn look(&mut self) {
        for source in &mut self.sources {
            match changed(&source.dir, &source.seen).await {
                Ok(None) => {}
                Ok(Some(contents)) => {
                    match (source.take)(&contents) {
                        Ok(()) => {
                            self.reloads.with_label_values(&[TAKEN]).inc();
                            tracing::info!(dir = %source.dir.display(), "new certificates are in use");
                        }
                        Err(error) => {
                            self.reloads.with_label_values(&[REFUSED]).inc();
                            let error = anyhow::Error::new(error);
                            let dir = source.dir.display();
                            tracing::warn!(%dir, "new certificates are refused, the old ones stay in use: {error:#}");
                        }
                    }
                    source.seen = contents;
                }
                // The files are missing for a moment, for example while they are replaced. The next check will find
                // them.
                Err(error) => tracing::debug!(%error, "cannot read the certificates, the old ones stay in use"),
            }
        }
    }
}

/// Returns the contents of the directory if they have changed and are stable.
async fn changed(dir: &Path, seen: &KeyFiles) -> Result<Option<KeyFiles>, TlsError> {
    let now = KeyFiles::read_async(dir).await?;
    if now == *seen {
        return Ok(None);
    }
    tokio::time::sleep(SETTLED_AFTER).await;
    let settled = KeyFiles::read_async(dir).await?;
    Ok((now == settled).then_some(settled))
}

/// All settings that depend on the cluster's directory.
struct ClusterKeys {
    peers: Port,
    admin: Port,
    dial: DialSettings,
    dial_anybody: DialSettings,
}

impl ClusterKeys {
    fn new(contents: &KeyFiles, hosts: &roles::Names, admin: &roles::Names, number: u64) -> Result<Self, TlsError> {
        let roots = contents.authorities()?.ok_or(TlsError::Empty(files::AUTHORITIES))?;
        let pair = contents.pair()?;
        let peer_verifier = roles::verifier(roots.clone(), hosts)?;
        let admin_verifier = roles::verifier(roots.clone(), admin)?;
        // A certificate that other nodes would refuse is reported here, at the start.
        let (leaf, intermediates) = pair.chain.split_first().ok_or(TlsError::Empty(files::CHAIN))?;
        peer_verifier
            .verify_client_cert(leaf, intermediates, rustls::pki_types::UnixTime::now())
            .map_err(|source| TlsError::NotAPeer { source })?;
        let mut dial = ClientConfig::builder_with_provider(files::provider())
            .with_protocol_versions(&[&rustls::version::TLS13])
            .map_err(|source| TlsError::Setup { source })?
            .with_root_certificates(roots.clone())
            .with_client_auth_cert(pair.chain.clone(), pair.key.clone_key())
            .map_err(|source| TlsError::Pair { source })?;
        dial.alpn_protocols = vec![b"h2".to_vec()];
        Ok(Self {
            peers: asking(&pair, peer_verifier)?,
            admin: asking(&pair, admin_verifier)?,
            dial: DialSettings { number, config: Arc::new(dial) },
            dial_anybody: dial_anybody(roots, number)?,
        })
    }
}

/// Returns the settings for a port that requires client certificates.
fn asking(pair: &Pair, verifier: Arc<dyn ClientCertVerifier>) -> Result<Port, TlsError> {
    let mut server = ServerConfig::builder_with_provider(files::provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(|source| TlsError::Setup { source })?
        .with_client_cert_verifier(verifier.clone())
        .with_single_cert(pair.chain.clone(), pair.key.clone_key())
        .map_err(|source| TlsError::Pair { source })?;
    server.alpn_protocols = vec![b"h2".to_vec()];
    // Session resumption is off, because a resumed connection could use a certificate that has expired in the meantime.
    server.session_storage = Arc::new(NoServerSessionStorage {});
    server.send_tls13_tickets = 0;
    Ok(Port { server: Arc::new(server), verifier: Some(verifier) })
}

/// Returns the settings for the client port, which accept older browsers and programs.
fn for_clients(pair: &Pair) -> Result<Arc<ServerConfig>, TlsError> {
    let mut server = ServerConfig::builder_with_provider(files::provider())
        .with_safe_default_protocol_versions()
        .map_err(|source| TlsError::Setup { source })?
        .with_no_client_auth()
        .with_single_cert(pair.chain.clone(), pair.key.clone_key())
        .map_err(|source| TlsError::Pair { source })?;
    server.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    Ok(Arc::new(server))
}

/// Returns settings that trust these CAs and present no certificate.
fn dial_anybody(roots: Arc<RootCertStore>, number: u64) -> Result<DialSettings, TlsError> {
    let verifier = WebPkiServerVerifier::builder_with_provider(roots, files::provider())
        .build()
        .map_err(|error| TlsError::Setup { source: rustls::Error::General(error.to_string()) })?;
    let mut config = ClientConfig::builder_with_provider(files::provider())
        .with_safe_default_protocol_versions()
        .map_err(|source| TlsError::Setup { source })?
        .with_webpki_verifier(verifier)
        .with_no_client_auth();
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(DialSettings { number, config: Arc::new(config) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::authority::{Authority, Purpose};

    const DAY: Duration = Duration::from_secs(24 * 60 * 60);

    fn put(dir: &Path, authority: &Authority, purpose: Purpose) {
        let signed = authority.sign(purpose, &["127.0.0.1".to_owned()], DAY).expect("signed");
        std::fs::write(dir.join("tls.crt"), signed.certificate).expect("written");
        std::fs::write(dir.join("tls.key"), signed.key).expect("written");
    }

    #[tokio::test]
    async fn whom_to_trust_in_passing_a_call_on_may_be_said_later_and_unsaid() {
        let (dir, authority) = (tempfile::tempdir().expect("a directory"), Authority::new("ours", DAY).expect("ours"));
        put(dir.path(), &authority, Purpose::Clients);
        let directories = Directories { cluster: None, clients: Some(dir.path().to_owned()) };
        let (tls, mut follower) = NodeTls::open(&directories, &[], &Registry::new()).expect("usable");
        let to_clients = tls.to_clients();
        assert!(to_clients.dialler().is_none(), "nothing says whom to trust");
        assert_eq!(tls.in_use().clients().expect("in use").authorities, []);
        std::fs::write(dir.path().join("ca.crt"), authority.certificate()).expect("written");
        follower.look().await;
        assert!(to_clients.dialler().is_some(), "it says so by now");
        assert_eq!(tls.in_use().clients().expect("in use").authorities.len(), 1);
        std::fs::remove_file(dir.path().join("ca.crt")).expect("removed");
        follower.look().await;
        assert!(to_clients.dialler().is_none(), "and no more");
        assert!(tls.in_use().cluster().is_none());
    }

    #[tokio::test]
    async fn what_is_in_use_is_told_and_what_is_refused_is_not() {
        let (old, new) = (Authority::new("old", DAY).expect("old"), Authority::new("new", DAY).expect("new"));
        let dir = tempfile::tempdir().expect("a directory");
        put(dir.path(), &old, Purpose::Peers);
        std::fs::write(dir.path().join("ca.crt"), old.certificate()).expect("written");
        let directories = Directories { cluster: Some(dir.path().to_owned()), clients: None };
        let peers = ["https://127.0.0.1:1".to_owned()];
        let (tls, mut follower) = NodeTls::open(&directories, &peers, &Registry::new()).expect("usable");
        let first = tls.in_use().cluster().expect("in use");
        // Signed by a CA that is not trusted, so it is refused and not in use.
        put(dir.path(), &new, Purpose::Peers);
        follower.look().await;
        assert_eq!(tls.in_use().cluster(), Some(first.clone()));
        std::fs::write(dir.path().join("ca.crt"), format!("{}{}", old.certificate(), new.certificate())).expect("put");
        follower.look().await;
        let both = tls.in_use().cluster().expect("in use");
        assert_eq!(both.authorities.len(), 2);
        assert_eq!(both.authorities[0], first.authorities[0]);
        assert_ne!(both.shown, first.shown);
    }
}
