//! Asks the nodes of a cluster through the API server. The client port reports the state to everyone; the admin port is
//! the one that the operator uses.

use std::path::Path;
use std::time::Duration;

use carrel_membership::Ordinal;
use carrel_operator::build::{ADMIN_PORT, CLIENT_PORT};
use carrel_operator::certificates::CertificatePurpose;
use carrel_operator::crd::{CarrelCluster, TlsMode};
use carrel_operator::reconcile::observe::ordinal;
use carrel_proto::client::{Client, ClientTls, Options};
use carrel_steward::{AdminClients, Answers, Limits};
use k8s_openapi::api::core::v1::{Pod, Secret};
use kube::{Api, ResourceExt};

use crate::access::{Access, within};
use crate::failure::PluginError;
use crate::forward::{Forward, ForwardNotes};

/// Time after which a node that has not answered counts as silent.
const LOOK_LIMIT: Duration = Duration::from_secs(6);

/// Port on which the nodes are asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QueryPort {
    Clients,
    Admin,
}

/// Returns the answers of the nodes. Nodes that cannot be reached count as silent.
pub async fn ask(
    access: &Access,
    cluster: &CarrelCluster,
    pods: &[Pod],
    door: QueryPort,
) -> Result<Answers, PluginError> {
    let (clients, _forwards) = reach(access, cluster, pods, door).await?;
    Ok(clients.ask().await)
}

/// Returns clients for the nodes. They work for as long as the forwarded ports are kept.
pub async fn reach(
    access: &Access,
    cluster: &CarrelCluster,
    pods: &[Pod],
    door: QueryPort,
) -> Result<(AdminClients, Vec<Forward>), PluginError> {
    let name = cluster.name_any();
    let tls = match door {
        QueryPort::Clients => client_tls(access, cluster).await?,
        QueryPort::Admin => admin_tls(access, cluster).await?,
    };
    let port = match door {
        QueryPort::Clients => CLIENT_PORT,
        QueryPort::Admin => ADMIN_PORT,
    };
    let mut forwards = Vec::new();
    let mut clients = Vec::new();
    for pod in pods {
        let pod = pod.name_any();
        let Some(at) = ordinal(&name, &pod) else { continue };
        let forward = Forward::open(access.pods(), pod.clone(), port, 0, ForwardNotes::Silent).await;
        let forward =
            forward.map_err(|source| PluginError::Local { doing: "cannot listen on 127.0.0.1".to_owned(), source })?;
        let options = Options { connect_timeout: LOOK_LIMIT, attempt_timeout: LOOK_LIMIT, deadline: LOOK_LIMIT };
        let client = match &tls {
            Some(tls) => {
                // The certificate is valid for the pod's name, not for the local address.
                let host = format!("{pod}.{name}-peers.{}.svc", access.namespace);
                Client::secured([format!("https://{}", forward.local)], options, &tls.clone().expecting(host))
            }
            None => Client::new([format!("http://{}", forward.local)], options),
        };
        let client = client.map_err(|error| PluginError::Refused(format!("cannot use the keys: {error}")))?;
        clients.push((at, client));
        forwards.push(forward);
    }
    Ok((AdminClients::new(clients, Limits { look: LOOK_LIMIT, step: LOOK_LIMIT }), forwards))
}

/// Returns how many of the pods answered.
pub fn answered(cluster: &CarrelCluster, pods: &[Pod], answers: &Answers) -> usize {
    let name = cluster.name_any();
    let at = |pod: &Pod| ordinal(&name, &pod.name_any());
    pods.iter().filter(|pod| at(pod).is_some_and(|at: Ordinal| answers.of(at).is_some())).count()
}

/// Returns the Secret with the certificates that clients must trust, or `None` without TLS.
pub fn client_secret(cluster: &CarrelCluster) -> Option<String> {
    match cluster.spec.tls.clients_mode {
        TlsMode::Disabled => None,
        TlsMode::Operator => Some(CertificatePurpose::Clients.secret(&cluster.name_any())),
        TlsMode::Secret => cluster.spec.tls.clients_secret.clone(),
    }
}

async fn client_tls(access: &Access, cluster: &CarrelCluster) -> Result<Option<ClientTls>, PluginError> {
    let Some(name) = client_secret(cluster) else { return Ok(None) };
    Ok(Some(ClientTls::trusting(authorities(access, &name).await?)))
}

/// Returns the certificates to trust from the Secret of this name.
pub async fn authorities(access: &Access, name: &str) -> Result<Vec<u8>, PluginError> {
    let secret = secret(access, name).await?;
    text(&secret, name, "ca.crt")
}

async fn admin_tls(access: &Access, cluster: &CarrelCluster) -> Result<Option<ClientTls>, PluginError> {
    match (cluster.spec.tls.mode, &access.globals.tls_dir) {
        (TlsMode::Disabled, _) => Ok(None),
        (_, Some(dir)) => {
            let (authorities, certificate, key) = (read(dir, "ca.crt")?, read(dir, "tls.crt")?, read(dir, "tls.key")?);
            Ok(Some(ClientTls::trusting(authorities).showing(certificate, key)))
        }
        (TlsMode::Operator, None) => {
            let name = CertificatePurpose::Admin.secret(&cluster.name_any());
            let secret = secret(access, &name).await?;
            let part = |key| text(&secret, &name, key);
            Ok(Some(ClientTls::trusting(part("ca.crt")?).showing(part("tls.crt")?, part("tls.key")?)))
        }
        (TlsMode::Secret, None) => {
            let why = "this cluster has tls.mode Secret: name the folder with your keys with --tls-dir DIR";
            Err(PluginError::Usage(why.to_owned()))
        }
    }
}

async fn secret(access: &Access, name: &str) -> Result<Secret, PluginError> {
    let secrets: Api<Secret> = Api::namespaced(access.client.clone(), &access.namespace);
    let found =
        within(&format!("read Secret {name}, which is needed to call the nodes"), secrets.get_opt(name)).await?;
    found.ok_or_else(|| PluginError::Refused(format!("Secret {name} does not exist yet: is the operator running?")))
}

fn text(secret: &Secret, name: &str, key: &str) -> Result<Vec<u8>, PluginError> {
    let found = secret.data.as_ref().and_then(|data| data.get(key));
    found.map(|bytes| bytes.0.clone()).ok_or_else(|| PluginError::Refused(format!("Secret {name} has no {key}")))
}

fn read(dir: &Path, file: &str) -> Result<Vec<u8>, PluginError> {
    let path = dir.join(file);
    std::fs::read(&path)
        .map_err(|source| PluginError::Local { doing: format!("cannot read {}", path.display()), source })
}
