//! The command `start`: starts the parts of a node in order and stops them in reverse. This is the only file that knows
//! all parts.

use std::net::SocketAddr;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use carrel_proto::admin::v1::doctor_service_server::DoctorServiceServer;
use carrel_proto::admin::v1::machine_service_server::MachineServiceServer;
use carrel_proto::admin::v1::privacy_service_server::PrivacyServiceServer;
use rustix::process::{Pid, Signal, getppid, set_parent_process_death_signal};
use tokio::net::TcpListener;
use tokio::runtime::Handle;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tonic::service::Routes;
use tracing_subscriber::Layer;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;
use uuid::Uuid;

use crate::config::{Exposure, LogFormat, NodeConfig};
use crate::connections::{self, Probes, bounded, bounded_behind};
use crate::directory::{self, DirectoryClient};
use crate::grpc::cluster::{ClusterHandler, ServicePort};
use crate::grpc::doctor::DoctorHandler;
use crate::grpc::machines::MachineHandler;
use crate::grpc::privacy::PrivacyHandler;
use crate::grpc::projection::ProjectionHandler;
use crate::grpc::rate_limit::RateLimiter;
use crate::grpc::request_metrics::RequestMetrics;
use crate::grpc::scopes::SessionUses;
use crate::grpc::server::{self, ClientPort};
use crate::grpc::service_context::ServiceContext;
use crate::grpc::wrong_passwords::WrongPasswords;
use crate::health::{self, HealthSource};
use crate::machine;
use crate::metrics::{NodeMetrics, ScrapeSample};
use crate::notifications;
use crate::page::{self, ClusterSource};
use crate::passwords::Passwords;
use crate::privacy;
use crate::provision::{self, InitialData};
use crate::proxies::TrustedProxies;
use crate::secrets::SecretFiles;
use crate::sign_in::http_client::ProviderHttp;
use crate::sign_in::provider::Providers;
use crate::urls::Urls;
use carrel_projection::Projection;
use carrel_projection::reading::HistoryReader;
use carrel_replication::disk::real::RealDisk;
use carrel_replication::identity::{DataDirectory, MemberOf};
use carrel_replication::lineage_cleanup;
use carrel_replication::live::{LiveNode, LiveReplica};
use carrel_replication::membership::MemberRole;
use carrel_replication::node::{NodeOptions, RaftNode};
use carrel_replication::platform::Server;
use carrel_replication::recovery_order::{self, OrderResult};
use carrel_replication::settings::Settings;
use carrel_replication::transport::{Limits, Links, Listener, PeerServer};
use carrel_replication::wal::LogOptions;
use carrel_telemetry::traces::Traces;
use carrel_tls::{self, Dialler, Directories, ExternalTlsClient, Gate, NodeTls};

/// Runs the node until the process is asked to stop, or until the node fails.
///
/// # Errors
/// Returns the cause, with advice where there is some.
pub fn run(config: NodeConfig) -> anyhow::Result<ExitCode> {
    exit_with_parent(config.exit_with_parent)?;
    config.check()?;
    let threads = |name| {
        let threads = tokio::runtime::Builder::new_multi_thread().thread_name(name).enable_all().build();
        threads.context("cannot start threads")
    };
    // Clients have their own threads. On shared threads, heartbeats and the leader's confirmations would wait behind
    // thousands of calls, and a busy leader would believe that it is isolated.
    let (runtime, clients) = (threads("carrel")?, threads("carrel-clients")?);
    let code = runtime.block_on(async {
        let started = Traces::begin("carrel", Some(config.ordinal.to_string()));
        log_to_stderr(&config, started.traces.as_ref())?;
        started.log_remarks();
        let code = serve(config, clients.handle().clone()).await;
        if let Some(traces) = started.traces {
            let _ = tokio::time::timeout(TRACES_LIMIT, traces.end()).await;
        }
        code
    })?;
    // Tasks that still run have had their time to stop.
    clients.shutdown_background();
    runtime.shutdown_timeout(Duration::from_secs(1));
    Ok(code)
}

/// # Errors
/// Returns an error if the parent process has already ended.
pub fn exit_with_parent(parent: Option<u32>) -> anyhow::Result<()> {
    let Some(parent) = parent else { return Ok(()) };
    // SIGKILL is safe, because everything that was confirmed is on disk.
    set_parent_process_death_signal(Some(Signal::KILL)).context("cannot follow the parent process")?;
    // The parent may have ended before the line above.
    let is_there = getppid().is_some_and(|pid| Pid::as_raw(Some(pid)).cast_unsigned() == parent);
    anyhow::ensure!(is_there, "the parent process {parent} has already ended");
    Ok(())
}

/// Time to wait at exit for the traces to be sent.
const TRACES_LIMIT: Duration = Duration::from_secs(1);

fn log_to_stderr(config: &NodeConfig, traces: Option<&Traces>) -> anyhow::Result<()> {
    let filter = tracing_subscriber::EnvFilter::try_new(&config.log)
        .with_context(|| format!("--log {:?} is not a filter; an example is info,openraft=error", config.log))?;
    let filter = [carrel_replication::NOISE, directory::NOISE].into_iter().try_fold(filter, |filter, noise| {
        anyhow::Ok(filter.add_directive(noise.parse().context("a directive of this program")?))
    })?;
    let lines = tracing_subscriber::fmt::layer().with_writer(std::io::stderr);
    // A log line that cannot be written, on a full disk or into a closed pipe, is lost. Reporting that would panic in
    // the middle of the code that logs.
    let lines = lines.log_internal_errors(false);
    let spans = tracing_subscriber::registry().with(traces.map(Traces::layer));
    let set = match config.log_format {
        LogFormat::Text => spans.with(lines.with_ansi(false).with_filter(filter)).try_init(),
        LogFormat::Json => spans.with(lines.json().with_filter(filter)).try_init(),
    };
    set.map_err(|error| anyhow::anyhow!("cannot log: {error}"))
}

async fn listen(what: &str, address: SocketAddr) -> anyhow::Result<TcpListener> {
    let listener = TcpListener::bind(address).await;
    listener.with_context(|| format!("cannot listen on {address} ({what} port): check whether another process uses it"))
}

async fn serve(config: NodeConfig, for_clients: Handle) -> anyhow::Result<ExitCode> {
    let passwords = Passwords::new().context("cannot hash passwords")?;
    let first = InitialData::read(&config, &passwords).await?;
    let metrics = NodeMetrics::new(config.cluster_name.clone(), config.dir.clone());
    let directories = Directories { cluster: config.tls_dir.clone(), clients: config.client_tls_dir.clone() };
    let peer_names = Urls::new("peer-urls", &config.peer_urls, config.ordinal)?.all();
    let (mut tls, tls_files) = NodeTls::open(&directories, &peer_names, metrics.registry())
        .context("cannot use the certificates of --tls-dir or --client-tls-dir")?;

    // The ports are opened first, so that a process that cannot have them does not touch the disk.
    let is_witness = config.machine.as_ref().is_some_and(|machine| machine.own().is_witness);
    let client_listener = if is_witness { None } else { Some(listen("clients", config.client_listen).await?) };
    let peer_listener = listen("peers", config.peer_listen).await?;
    let admin_listener = listen("admin", config.admin_address()).await?;
    let metrics_listener = listen("metrics", config.metrics_listen).await?;

    until_free(&config).await?;
    obey_order(&config).await?;
    let node = open(&config, tls.to_peers()).await?;
    node.register(metrics.registry())?;
    let metrics = metrics.with_certificates(tls.in_use());
    let replica = node.replica();
    let clients = config.clients()?;
    let stop = CancellationToken::new();
    let tasks = TaskTracker::new();

    let vitals = NodeHealth { node: node.clone() };
    tasks.spawn(serve_health(metrics_listener, vitals, metrics.clone(), stop.clone()));
    tasks.spawn(tls_files.run(stop.clone()));
    let lineage = node.identity().member_of.map(|me| me.lineage);
    tasks.spawn(stop.clone().run_until_cancelled_owned(lineage_cleanup::bound(config.dir.clone(), lineage)));
    tasks.spawn(serve_peers(node.clone(), peer_listener, tls.peers(), stop.clone()));
    tasks.spawn(stop.clone().run_until_cancelled_owned(provision::run(replica.clone(), first)));
    tasks.spawn(stop.clone().run_until_cancelled_owned(privacy::forget_daily(replica.clone())));
    if let Some(acme) = config.acme() {
        tasks.spawn(stop.clone().run_until_cancelled_owned(tls.use_acme(acme)?));
    }
    if let Some(machine) = config.machine.clone() {
        tasks.spawn(stop.clone().run_until_cancelled_owned(machine::manage(machine, node.clone())));
    }

    // Clients are sent to other nodes before this node stops. Everything else stops after it.
    let draining = CancellationToken::new();
    let admin = ClusterHandler::service(node.clone(), clients.clone(), &tls, ServicePort::Admin, draining.clone());
    let projection = match config.postgres() {
        Some(address) => {
            let (node, days) = (node.clone(), config.history_days);
            Some(Projection::begin(node, address, days, metrics.registry(), stop.clone())?)
        }
        None => None,
    };
    let settings = config.notifications()?;
    let mail = settings.mail.clone();
    notifications::begin(node.clone(), settings, metrics.registry(), stop.clone())?;
    let reader = config.postgres().map(|address| HistoryReader::new(node.clone(), address));
    let record = ProjectionHandler::service(replica.clone(), projection);
    let privacy = PrivacyHandler { node: node.clone(), dir: config.dir.clone(), record: reader.clone() };
    let (flags, limited) = (config.public_access()?, replica.clone());
    let fair_share = RateLimiter::new(move || limited.view().rates(&flags));
    let (library, draining_too) = (Arc::new(replica.clone()), draining.clone());
    let secrets = SecretFiles::new(config.secrets_dir.clone());
    let outside = ExternalTlsClient::new().context("cannot read the certificates of the system")?;
    let directories = DirectoryClient::new(config.provider_networks()?, secrets.clone(), outside.clone());
    let provider_http = ProviderHttp::new(config.provider_networks()?, outside);
    let front = ServiceContext {
        library,
        passwords,
        flags: config.public_access()?,
        sends_mail: mail.is_some(),
        fair_share,
        wrong_passwords: WrongPasswords::default(),
        providers: Providers::new(provider_http, secrets.clone()),
        record: reader,
        draining: draining_too,
        secrets,
        directories,
        uses: SessionUses::default(),
    };
    let (dir, peers, keys) = (config.dir.clone(), config.peers()?, tls.in_use());
    let doctor = DoctorHandler { node: node.clone(), front: front.clone(), dir, peers, keys, mail };
    let machines = MachineHandler { node: node.clone(), machine: config.machine.clone() };
    let routes = Routes::new(admin.max_decoding_message_size(ADMIN_MESSAGE_BYTES_MAX))
        .add_service(record.max_decoding_message_size(ADMIN_MESSAGE_BYTES_MAX))
        .add_service(PrivacyServiceServer::new(privacy).max_decoding_message_size(ADMIN_MESSAGE_BYTES_MAX))
        .add_service(DoctorServiceServer::new(doctor).max_decoding_message_size(ADMIN_MESSAGE_BYTES_MAX))
        .add_service(MachineServiceServer::new(machines).max_decoding_message_size(ADMIN_MESSAGE_BYTES_MAX));
    tasks.spawn(serve_admin(routes, admin_listener, tls.admin(), stop.clone()));
    let (serving, is_serving) = watch::channel(false);
    tasks.spawn(stop.clone().run_until_cancelled_owned(follow_serving(replica, serving)));
    let cluster = ClusterHandler::service(node.clone(), clients.clone(), &tls, ServicePort::Client, draining.clone());
    let router = ClientPort::new(&front).with(cluster).router(
        &front,
        RequestMetrics::new(metrics.registry())?,
        is_serving,
        overview(node.clone(), clients),
    );
    let serving_clients = serve_clients(router, config.proxies()?, client_listener, tls.clients(), draining.clone());
    let client_server = tasks.spawn_on(serving_clients, &for_clients);

    tracing::info!(
        ordinal = config.ordinal,
        clients = %config.client_listen,
        peers = %config.peer_listen,
        admin = %config.admin_address(),
        metrics = %config.metrics_listen,
        "started"
    );
    config.exposure().into_iter().for_each(log_exposure);
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let restart = config.machine.as_ref().map(|machine| machine.restart.clone()).unwrap_or_default();
    let code = tokio::select! {
        _ = terminate.recv() => ExitCode::SUCCESS,
        _ = interrupt.recv() => ExitCode::SUCCESS,
        () = restart.cancelled() => ExitCode::SUCCESS,
        failure = node.failed() => {
            tracing::error!(%failure, "the node failed and stops now");
            return Ok(ExitCode::FAILURE);
        }
    };
    tracing::info!("stopping: the process was asked to stop");
    // The node hands over leadership first, while it still answers. Clients then see a pause of milliseconds.
    node.hand_over().await;
    draining.cancel();
    if tokio::time::timeout(config.drain(), client_server).await.is_err() {
        tracing::info!("some client calls did not finish in time and were cancelled");
    }
    node.stop().await;
    stop.cancel();
    tasks.close();
    let _ = tokio::time::timeout(Duration::from_secs(2), tasks.wait()).await;
    tracing::info!("stopped");
    Ok(code)
}

fn log_exposure(exposure: Exposure) {
    match exposure {
        Exposure::AdminOnLoopback(address) => tracing::info!(
            "the admin port listens on {address}, for this machine only, because it has no TLS: protect it with --tls-dir, \
             or open it to a trusted network with --admin-listen 0.0.0.0:{}",
            address.port()
        ),
        Exposure::AdminOpen(address) => tracing::warn!(
            "the admin port {address} has no TLS: anyone who reaches it can read a backup with all password hashes; \
             protect it with --tls-dir, or limit who reaches it"
        ),
        Exposure::PeersOpen(address) => tracing::warn!(
            "the peer port {address} has no TLS: anyone who reaches it can change the data; protect it with --tls-dir, \
             or limit who reaches it"
        ),
    }
}

/// Pause between two checks whether the data directory is free.
const VOLUME_LOOK: Duration = Duration::from_millis(100);

/// Waits until an earlier process releases the data directory, for example the previous pod of the same name. Waiting
/// is faster than exiting, because a kubelet delays each restart more than the one before. If the directory is still in
/// use after that, opening it reports the error.
async fn until_free(config: &NodeConfig) -> anyhow::Result<()> {
    let until = tokio::time::Instant::now() + Duration::from_secs(config.volume_wait_seconds);
    let (disk, mut is_said) = (RealDisk, false);
    while !DataDirectory::is_free(&disk, &config.dir).await? && tokio::time::Instant::now() < until {
        if !is_said {
            let (dir, seconds) = (config.dir.display(), config.volume_wait_seconds);
            tracing::warn!("{dir} is in use by another process; waiting up to {seconds} s for it to stop");
            is_said = true;
        }
        tokio::time::sleep(VOLUME_LOOK).await;
    }
    Ok(())
}

async fn obey_order(config: &NodeConfig) -> anyhow::Result<()> {
    let Some(file) = &config.recovery_file else { return Ok(()) };
    let Some(order) = recovery_order::read(file)? else { return Ok(()) };
    let obeyed = recovery_order::obey(&Server::new(), &config.dir, config.ordinal, &order).await;
    match obeyed.with_context(|| format!("cannot apply the recovery instructions in {}", file.display()))? {
        OrderResult::NothingToDo => {}
        OrderResult::Recovered(begun) => {
            tracing::warn!(
                lineage = begun.me.lineage,
                node_id = begun.me.node_id,
                "recovered as the only voter, as instructed"
            );
        }
        OrderResult::Restored(begun) => {
            tracing::warn!(cluster_id = %begun.me.cluster_id, node_id = begun.me.node_id, "restored from a backup, as instructed");
        }
        OrderResult::PutAside { was, to } => {
            tracing::warn!(lineage = was.lineage, node_id = was.node_id, to = %to.display(), "old data moved aside");
        }
    }
    Ok(())
}

async fn open(config: &NodeConfig, to_peers: Option<Dialler>) -> anyhow::Result<LiveNode> {
    let settings = Settings {
        heartbeat_ms: config.heartbeat_ms,
        election_min_ms: config.election_min_ms,
        election_max_ms: config.election_max_ms,
        snapshot_log_bytes: config.snapshot_log_mib << 20,
        log: LogOptions { segment_bytes: config.log_segment_mib << 20 },
        ..Settings::default()
    };
    let opening =
        NodeOptions { mount: config.dir.clone(), ordinal: config.ordinal, drawn_incarnation: Uuid::new_v4(), settings };
    let peers = config.peers()?;
    let limits = Limits::new(Duration::from_millis(config.election_min_ms));
    let addresses = Arc::new(move |ordinal| peers.of(ordinal)?.parse().ok());
    let make_peers =
        move |me: MemberOf| Links::<Server>::new(me.log_owner(), limits, addresses.clone(), to_peers.clone());
    let node = RaftNode::open(Server::new(), opening, make_peers).await;
    node.with_context(|| format!("cannot use {}", config.dir.display()))
}

/// Most concurrent calls on one connection to the admin port. An operator makes only a few at a time.
const ADMIN_CALLS_PER_CONNECTION_MAX: u32 = 64;
/// Largest request on the admin port. Requests hold only names and numbers of some nodes.
const ADMIN_MESSAGE_BYTES_MAX: usize = 64 << 10;
/// Interval of pings that detect callers that have disappeared.
const ADMIN_PING_EVERY: Duration = Duration::from_secs(20);

async fn serve_clients(
    router: axum::Router,
    proxies: TrustedProxies,
    listener: Option<TcpListener>,
    gate: Option<Gate>,
    draining: CancellationToken,
) {
    let Some(listener) = listener else { return };
    let connections = carrel_tls::incoming(Listener::new(listener), gate);
    let incoming = bounded_behind(proxies.clone(), connections, "clients", connections::clients_max());
    if let Err(error) = server::serve(router, proxies, incoming, draining).await {
        tracing::error!(%error, "the client port failed; this node no longer serves clients");
    }
}

/// Updates the health service every half second. Load balancers check less often.
async fn follow_serving(replica: LiveReplica, serving: watch::Sender<bool>) {
    loop {
        let now = replica.serving().is_ok();
        serving.send_if_modified(|before| std::mem::replace(before, now) != now);
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
}

async fn serve_peers(node: LiveNode, listener: TcpListener, gate: Option<Gate>, stop: CancellationToken) {
    let server = PeerServer::new(Arc::new(node.inbound()));
    let incoming = bounded(carrel_tls::incoming(Listener::new(listener), gate), "peers", connections::PEERS_MAX);
    if let Err(error) = server.serve(incoming, stop).await {
        tracing::error!(%error, "the peer port failed; other nodes can no longer reach this node");
    }
}

async fn serve_admin(routes: Routes, listener: TcpListener, gate: Option<Gate>, stop: CancellationToken) {
    let incoming = bounded(carrel_tls::incoming(Listener::new(listener), gate), "admin", connections::ADMINS_MAX);
    let served = tonic::transport::Server::builder()
        .max_concurrent_streams(ADMIN_CALLS_PER_CONNECTION_MAX)
        .http2_keepalive_interval(Some(ADMIN_PING_EVERY))
        .http2_keepalive_timeout(Some(ADMIN_PING_EVERY))
        .add_routes(routes)
        .serve_with_incoming_shutdown(incoming, stop.cancelled_owned())
        .await;
    if let Err(error) = served {
        tracing::error!(%error, "the admin port failed; operators can no longer reach this node");
    }
}

async fn serve_health(listener: TcpListener, vitals: NodeHealth, metrics: NodeMetrics, stop: CancellationToken) {
    let served = async {
        let router = health::router(vitals, metrics);
        axum::serve(Probes::new(listener)?, router).with_graceful_shutdown(stop.cancelled_owned()).await
    };
    if let Err(error) = served.await {
        tracing::error!(%error, "the metrics port failed; health probes and Prometheus get no answer");
    }
}

/// Returns the status of the cluster for the web page.
fn overview(node: LiveNode, clients: Urls) -> ClusterSource {
    Arc::new(move || {
        let status = node.local_status();
        let nodes = status.members.iter().map(|member| page::NodeOverview {
            id: member.id,
            endpoint: clients.of(member.ordinal).unwrap_or_default(),
            role: match member.role {
                MemberRole::Leader => "leader",
                MemberRole::Follower => "follower",
                MemberRole::Learner => "learner",
            },
            // Only the leader gets answers from all members.
            is_reachable: member.says.is_some() || member.since_ack.is_none_or(|since| since < SILENT_AFTER),
        });
        page::ClusterOverview { leader: status.leader, nodes: nodes.collect() }
    })
}

/// Time without an answer to the leader after which a member is shown as unreachable.
const SILENT_AFTER: Duration = Duration::from_secs(2);

#[derive(Clone)]
struct NodeHealth {
    node: LiveNode,
}

impl HealthSource for NodeHealth {
    fn sight(&self) -> ScrapeSample {
        ScrapeSample {
            node: self.node.figures(),
            view: self.node.replica().view(),
            tally: self.node.measured().tally(),
        }
    }

    fn unready(&self) -> Option<String> {
        let replica: LiveReplica = self.node.replica();
        replica.serving().err().map(|why| why.to_string())
    }
}
