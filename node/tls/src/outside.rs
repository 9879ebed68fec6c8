//! TLS client for external servers. It uses the system's CA certificates, or those of a file.

use std::io;
use std::sync::Arc;

use rustls::pki_types::ServerName;
use rustls::{ClientConfig, RootCertStore};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::{TlsError, files};

/// Connects to external servers. Cheap to clone.
#[derive(Clone)]
pub struct ExternalTlsClient {
    pub(super) connector: TlsConnector,
}

impl std::fmt::Debug for ExternalTlsClient {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ExternalTlsClient").finish_non_exhaustive()
    }
}

impl ExternalTlsClient {
    /// Loads the system's CA certificates.
    ///
    /// # Errors
    /// If rustls cannot be set up. A system without CA certificates is no error here, but then every handshake fails.
    pub fn new() -> Result<Self, TlsError> {
        let mut roots = RootCertStore::empty();
        let found = rustls_native_certs::load_native_certs();
        for error in &found.errors {
            tracing::warn!(%error, "cannot read some of the system's CA certificates; they are ignored");
        }
        roots.add_parsable_certificates(found.certs);
        Self::with_roots(roots)
    }

    /// Trusts only the CA certificates in this PEM text.
    ///
    /// # Errors
    /// If the text contains no CA certificate.
    pub fn trusting(pem: &[u8]) -> Result<Self, TlsError> {
        let mut roots = RootCertStore::empty();
        for authority in files::certificates(files::AUTHORITIES, pem)? {
            roots.add(authority).map_err(|source| TlsError::Authorities { source })?;
        }
        Self::with_roots(roots)
    }

    fn with_roots(roots: RootCertStore) -> Result<Self, TlsError> {
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let config = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .map_err(|source| TlsError::Setup { source })?
            .with_root_certificates(roots)
            .with_no_client_auth();
        Ok(Self { connector: TlsConnector::from(Arc::new(config)) })
    }

    /// Runs the TLS handshake.
    ///
    /// # Errors
    /// If the server's certificate is not valid for `host`.
    pub async fn shake_hands(&self, host: &str, stream: TcpStream) -> io::Result<TlsStream<TcpStream>> {
        let name = ServerName::try_from(host.to_owned())
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidInput, error))?;
        self.connector.connect(name, stream).await
    }
}
