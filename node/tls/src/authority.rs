//! A certificate authority for clusters without Kubernetes, and for trying out TLS.

use std::fmt;
use std::time::{Duration, SystemTime};

use anyhow::Context;
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DnType, ExtendedKeyUsagePurpose, IsCa, KeyPair,
    KeyUsagePurpose,
};

use crate::ADMIN_NAME;

/// Use of a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Connections between replicas, as client and as server.
    Peers,
    /// The client port.
    Clients,
    /// Administrators.
    Admin,
}

/// A CA with its private key, which exists only here unless it is written to a file.
pub struct Authority {
    issuer: CertifiedIssuer<'static, KeyPair>,
}

/// A certificate and its key as PEM.
#[derive(Clone)]
pub struct SignedCertificate {
    pub certificate: String,
    pub key: String,
}

impl fmt::Debug for Authority {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Authority").finish_non_exhaustive()
    }
}

impl fmt::Debug for SignedCertificate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SignedCertificate").finish_non_exhaustive()
    }
}

impl Purpose {
    /// Returns the name of the folder for such certificates.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Peers => "peers",
            Self::Clients => "clients",
            Self::Admin => "admin",
        }
    }
}

impl Authority {
    /// Creates a CA.
    ///
    /// # Errors
    /// If the operating system returns no random bytes.
    pub fn new(name: &str, valid: Duration) -> anyhow::Result<Self> {
        Self::with_key(name, &KeyPair::generate()?.serialize_pem(), valid)
    }

    /// Creates a CA from a private key as PEM. CAs with the same name and key trust each other's certificates.
    ///
    /// # Errors
    /// If the text is not a key.
    pub fn with_key(name: &str, key: &str, valid: Duration) -> anyhow::Result<Self> {
        let mut params = CertificateParams::default();
        params.distinguished_name.push(DnType::CommonName, name);
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let now = SystemTime::now();
        (params.not_before, params.not_after) = ((now - BACKDATED).into(), (now + valid).into());
        let issuer = CertifiedIssuer::self_signed(params, KeyPair::from_pem(key)?).context("cannot create a CA")?;
        Ok(Self { issuer })
    }

    /// Returns the certificate as PEM.
    #[must_use]
    pub fn certificate(&self) -> String {
        self.issuer.pem()
    }

    /// Returns the private key as PEM.
    #[must_use]
    pub fn key(&self) -> String {
        self.issuer.key().serialize_pem()
    }

    /// Signs a certificate that is valid from now on. `hosts` are the hosts of the replicas.
    ///
    /// # Errors
    /// If a host is neither a name nor an IP address.
    pub fn sign(&self, purpose: Purpose, hosts: &[String], valid: Duration) -> anyhow::Result<SignedCertificate> {
        let now = SystemTime::now();
        self.sign_for(purpose, hosts, now - BACKDATED, now + valid)
    }

    /// Signs a certificate with a given validity.
    ///
    /// # Errors
    /// The errors are those of [`Authority::sign`].
    pub fn sign_for(
        &self,
        purpose: Purpose,
        hosts: &[String],
        from: SystemTime,
        to: SystemTime,
    ) -> anyhow::Result<SignedCertificate> {
        let names = match purpose {
            Purpose::Peers | Purpose::Clients => hosts.to_vec(),
            Purpose::Admin => vec![ADMIN_NAME.to_owned()],
        };
        let mut params = CertificateParams::new(names).context("a host is neither a name nor an address")?;
        params.distinguished_name.push(DnType::CommonName, format!("carrel {}", purpose.name()));
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = match purpose {
            Purpose::Peers => vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth],
            Purpose::Clients => vec![ExtendedKeyUsagePurpose::ServerAuth],
            Purpose::Admin => vec![ExtendedKeyUsagePurpose::ClientAuth],
        };
        params.use_authority_key_identifier_extension = true;
        (params.not_before, params.not_after) = (from.into(), to.into());
        let key = KeyPair::generate()?;
        let certificate = params.signed_by(&key, &self.issuer).context("cannot sign a certificate")?;
        Ok(SignedCertificate { certificate: certificate.pem(), key: key.serialize_pem() })
    }
}

/// Time by which certificates are backdated, because the clocks of machines differ a little.
const BACKDATED: Duration = Duration::from_secs(60 * 60);
