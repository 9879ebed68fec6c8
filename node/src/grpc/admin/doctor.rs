//! The checks of `carrel doctor`. The node runs them, because it has the names, secrets and network that matter.

use std::fmt::Display;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use carrel_domain::id::ClaimId;
use carrel_proto::admin::v1::doctor_service_server::DoctorService;
use carrel_proto::admin::v1::{DiagnoseRequest, DiagnoseResponse, Finding};
use carrel_proto::v1::sign_in_check::Outcome;
use carrel_replication::live::{LiveNode, LiveReplica};
use carrel_replication::membership::ClusterStatus;
use carrel_tls::CertificatesInUse;
use tokio::time::timeout;
use tonic::{Request, Response, Status};

use crate::directory::DirectoryError;
use crate::grpc::openid::{check, place::Place};
use crate::grpc::service_context::ServiceContext;
use crate::notifications::{self, MailSettings};
use crate::syncing::Probe;
use crate::urls::Urls;

const CHECK_LIMIT: Duration = Duration::from_secs(12);
/// Time in which the first event of a stream must pass a proxy.
const STREAM_LIMIT: Duration = Duration::from_secs(4);
const CLOCKS_APART_MAX_US: i64 = 2_000_000;
const SYNC_MAX: Duration = Duration::from_millis(25);
const SYNCS: usize = 21;
const CERTIFICATE_DAYS_MIN: i64 = 14;

#[derive(Debug)]
pub struct DoctorHandler {
    pub node: LiveNode,
    pub front: ServiceContext<LiveReplica>,
    pub dir: PathBuf,
    pub peers: Urls,
    pub keys: CertificatesInUse,
    pub mail: Option<MailSettings>,
}

#[tonic::async_trait]
impl DoctorService for DoctorHandler {
    async fn diagnose(&self, _: Request<DiagnoseRequest>) -> Result<Response<DiagnoseResponse>, Status> {
        let status = self.node.status().await;
        let findings = tokio::join!(
            finding(
                "names",
                self.names(&status),
                "Start that node, check its name in the DNS, and open its peer port."
            ),
            finding(
                "clocks",
                clocks(&status),
                "Synchronise every machine by NTP. Then try `carrel cluster repair-clock`."
            ),
            finding(
                "disk",
                self.disk(),
                "Put the data on a local SSD with free space. Every booking waits for a sync."
            ),
            finding("certificates", self.certificates(), "Renew the files. The node takes them up without a restart."),
            finding(
                "page",
                self.page(),
                "Check `carrel settings set page_address URL`, its certificate, and that the proxy does not buffer."
            ),
            finding("mail", self.mail(), "Check the server, the port and the password in the file of --smtp-url-file."),
            finding("postgres", self.postgres(), "Check the URL of the database, and `carrel projection status`."),
            finding("sign-in", self.sign_in(), "Check the provider's settings, its secret and --sign-in-networks."),
        );
        Ok(Response::new(DiagnoseResponse { findings: <[Finding; 8]>::from(findings).into() }))
    }
}

async fn finding(subject: &str, check: impl Future<Output = anyhow::Result<impl Display>>, remedy: &str) -> Finding {
    let (detail, remedy) = match timeout(CHECK_LIMIT, check).await {
        Ok(Ok(detail)) => (detail.to_string(), ""),
        Ok(Err(problem)) => (format!("{problem:#}"), remedy),
        Err(_) => (format!("there was no answer within {} s", CHECK_LIMIT.as_secs()), remedy),
    };
    Finding { subject: subject.to_owned(), detail, remedy: remedy.to_owned() }
}

async fn clocks(status: &ClusterStatus) -> anyhow::Result<String> {
    let times =
        || status.members.iter().filter_map(|member| member.says).map(|says| says.clock_us).filter(|us| *us > 0);
    let apart_us = times().max().unwrap_or(0) - times().min().unwrap_or(0);
    let detail = format!("the clocks of the nodes are {} ms apart", apart_us / 1000);
    ensure!(apart_us <= CLOCKS_APART_MAX_US, detail);
    let ahead_us = status.log_ahead_us().unwrap_or(0);
    ensure!(ahead_us <= CLOCKS_APART_MAX_US, "the log is {} s ahead of the clocks", ahead_us / 1_000_000);
    Ok(detail)
}

impl DoctorHandler {
    async fn names(&self, status: &ClusterStatus) -> anyhow::Result<String> {
        ensure!(!status.members.is_empty(), "the leader has not added this node to a cluster");
        for member in &status.members {
            let url = self.peers.of(member.ordinal).with_context(|| format!("node {} has no address", member.id))?;
            let host = url.parse::<http::Uri>()?.host().unwrap_or_default().to_owned();
            let found = tokio::net::lookup_host(format!("{host}:0")).await.map(drop);
            found.with_context(|| format!("the name {host} is unknown"))?;
            ensure!(member.says.is_some(), "{url} does not answer");
        }
        Ok(format!("every node answers under its name ({})", status.members.len()))
    }

    async fn disk(&self) -> anyhow::Result<String> {
        let dir = self.dir.clone();
        let measure = move || {
            let mut probe = Probe::new(&dir)?;
            (0..SYNCS).map(|_| probe.sync()).collect::<std::io::Result<Vec<_>>>()
        };
        let mut times = tokio::task::spawn_blocking(measure).await?.context("cannot write a test file")?;
        times.sort_unstable();
        let detail = format!("a sync takes {:.1?} (median of {SYNCS})", times[SYNCS / 2]);
        ensure!(times[SYNCS / 2] <= SYNC_MAX, detail);
        Ok(detail)
    }

    async fn certificates(&self) -> anyhow::Result<String> {
        let ends = [("--tls-dir", self.keys.cluster()), ("--client-tls-dir", self.keys.clients())];
        let first = ends.into_iter().filter_map(|(flag, keys)| Some((keys?.shown.not_after?, flag))).min();
        let Some((end, flag)) = first else { return Ok("this node has no certificate files".to_owned()) };
        let days = (end - jiff::Timestamp::now().as_second()) / 86_400;
        let detail = format!("the certificate of {flag} ends in {days} days");
        ensure!(days >= CERTIFICATE_DAYS_MIN, detail);
        Ok(detail)
    }

    /// Opens a live stream as a browser does: by the public name, with its certificate, through the proxy.
    async fn page(&self) -> anyhow::Result<String> {
        let page = self.node.replica().view().settings().page_address.clone();
        let page = page.context("the settings have no page_address, which links in mails and sign-in need")?;
        carrel_tls::choose_cryptography();
        let first_event = async {
            let client = reqwest::Client::builder().no_proxy().redirect(reqwest::redirect::Policy::none()).build()?;
            client.get(format!("{page}/free/events")).send().await?.error_for_status()?.chunk().await
        };
        let Ok(event) = timeout(STREAM_LIMIT, first_event).await else { bail!("no live event arrives from {page}") };
        let event = event?.unwrap_or_default();
        ensure!(String::from_utf8_lossy(&event).contains("data:"), "{page} does not lead to Carrel");
        Ok(format!("live streams arrive from {page}"))
    }

    async fn mail(&self) -> anyhow::Result<&str> {
        let Some(settings) = self.mail.clone() else { return Ok("no mail server is set") };
        notifications::try_mail_server(settings).await?;
        Ok("the mail server accepts this node")
    }

    async fn postgres(&self) -> anyhow::Result<&str> {
        let Some(record) = &self.front.record else { return Ok("no database is set") };
        record.claim(ClaimId(0)).await?;
        Ok("the database answers")
    }

    async fn sign_in(&self) -> anyhow::Result<String> {
        let view = self.node.replica().view();
        for provider in &view.settings().providers {
            let name = provider.name.as_str();
            if let Some(file) = &provider.secret_file {
                self.front.secrets.read(file).await.with_context(|| name.to_owned())?;
            }
            if provider.kind.takes_password() {
                // A name that nobody has tries the connection and the node's own account, and locks nobody out.
                let nobody = uuid::Uuid::new_v4().simple().to_string();
                if let Err(DirectoryError::Unavailable(why)) =
                    self.front.directories.check(provider, &nobody, "-").await
                {
                    bail!("{name}: {why}");
                }
            } else if let Some(place) = Place::find(&view, name) {
                let place = place.ok().with_context(|| format!("{name} needs the setting page_address"))?;
                for check in check::run(&view, &self.front.providers, &place).await {
                    ensure!(check.outcome() != Outcome::Failed, "{name}: {}", check.detail);
                }
            }
        }
        Ok(format!("every provider is ready ({})", view.settings().providers.len()))
    }
}
