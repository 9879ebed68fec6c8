//! Certificates for the client port from an ACME server, such as Let's Encrypt. The server checks the name by a TLS
//! connection to port 443 (TLS-ALPN-01), so no other port is needed.

use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;
use std::sync::Arc;

use futures_util::StreamExt;
use rustls::ServerConfig;
use rustls_acme::AcmeConfig;
use rustls_acme::acme::ACME_TLS_ALPN_NAME;
use rustls_acme::caches::DirCache;
use tokio::sync::watch;

use crate::incoming::Port;
use crate::{ExternalTlsClient, Gate, NodeTls, TlsError, files};

#[derive(Clone, Debug)]
pub struct AcmeSettings {
    pub domain: String,
    /// URL of the server's directory.
    pub directory: String,
    /// Folder that keeps the account and the certificate between starts.
    pub cache: PathBuf,
}

impl NodeTls {
    /// Secures the client port by ACME. Returns the task that orders and renews the certificate.
    ///
    /// # Errors
    /// If the folder cannot be created.
    pub fn use_acme(&mut self, settings: AcmeSettings) -> Result<impl Future<Output = ()> + use<>, TlsError> {
        let AcmeSettings { domain, directory, cache } = settings;
        let created = std::fs::DirBuilder::new().recursive(true).mode(0o700).create(&cache);
        created.map_err(|source| TlsError::Read { path: cache.clone(), source })?;
        let config =
            AcmeConfig::new_with_client_config([&domain], ExternalTlsClient::new()?.connector.config().clone());
        let mut orders = config.directory(directory).cache(DirCache::new(cache)).state();
        let mut server = ServerConfig::builder_with_provider(files::provider())
            .with_safe_default_protocol_versions()
            .map_err(|source| TlsError::Setup { source })?
            .with_no_client_auth()
            .with_cert_resolver(orders.resolver());
        server.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec(), ACME_TLS_ALPN_NAME.to_vec()];
        let (_, port) = watch::channel(Port { server: Arc::new(server), verifier: None });
        self.clients = Some(Gate::new("clients", port, &self.refusals));
        Ok(async move {
            while let Some(outcome) = orders.next().await {
                match outcome {
                    Ok(step) => tracing::info!(domain, ?step, "a step for the ACME certificate has succeeded"),
                    Err(error) => tracing::warn!(
                        domain,
                        %error,
                        "cannot get a certificate, and will retry: the ACME server must reach this node at port 443"
                    ),
                }
            }
        })
    }
}
