//! The key of a cluster. Every machine has it and signs its own certificates, so none of them is special.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::Context;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use carrel_proto::client::ClientTls;
use carrel_tls::authority::{Authority, Purpose};
use serde::{Deserialize, Serialize};

use crate::private_file;

/// Name in the certificate of every node, by which the peer port knows nodes whose addresses it has not learnt yet.
pub const NODE_NAME: &str = "carrel-node";
const AUTHORITY_NAME: &str = "Carrel cluster";
const KEY_FILE: &str = "cluster.key";
/// Validity of certificates before and after they are made. A wrong clock must not cut a node off.
const VALID: Duration = Duration::from_secs(365 * 24 * 60 * 60);

/// A private key as PEM.
#[derive(Serialize, Deserialize)]
pub struct ClusterKey(String);

impl std::fmt::Debug for ClusterKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ClusterKey")
    }
}

impl ClusterKey {
    pub(crate) fn draw() -> anyhow::Result<Self> {
        Ok(Self(Authority::new(AUTHORITY_NAME, VALID)?.key()))
    }

    pub(crate) fn read(dir: &Path) -> anyhow::Result<Self> {
        let file = dir.join(KEY_FILE);
        fs::read_to_string(&file).map(Self).with_context(|| format!("cannot read {}", file.display()))
    }

    pub(crate) fn save(&self, dir: &Path) -> anyhow::Result<()> {
        private_file::replace(&dir.join(KEY_FILE), &self.0)
    }

    /// Returns new contents of ca.crt, tls.crt and tls.key.
    fn sign(&self, purpose: Purpose, hosts: &[String]) -> anyhow::Result<[String; 3]> {
        let authority = Authority::with_key(AUTHORITY_NAME, &self.0, VALID).context("the cluster's key is damaged")?;
        let now = std::time::SystemTime::now();
        let signed = authority.sign_for(purpose, hosts, now - VALID, now + VALID)?;
        Ok([authority.certificate(), signed.certificate, signed.key])
    }

    /// Returns settings that open the admin ports.
    pub(crate) fn admin_tls(&self) -> anyhow::Result<ClientTls> {
        let [authority, certificate, key] = self.sign(Purpose::Admin, &[])?;
        Ok(ClientTls::trusting(authority).showing(certificate, key))
    }

    /// Writes new certificates into the folders `peers` and `admin`. A running node takes them up by itself.
    pub(crate) fn renew(&self, dir: &Path, host: &str) -> anyhow::Result<()> {
        let hosts = [host.trim_matches(['[', ']']), NODE_NAME].map(str::to_owned);
        for purpose in [Purpose::Peers, Purpose::Admin] {
            let folder = dir.join(purpose.name());
            fs::create_dir_all(&folder).with_context(|| format!("cannot create {}", folder.display()))?;
            for (name, text) in ["ca.crt", "tls.crt", "tls.key"].into_iter().zip(self.sign(purpose, &hosts)?) {
                private_file::replace(&folder.join(name), &text)?;
            }
        }
        Ok(())
    }
}

/// Everything that a machine needs to join.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Invitation {
    pub key: ClusterKey,
    pub admin_urls: Vec<String>,
}

impl Invitation {
    pub fn to_text(&self) -> anyhow::Result<String> {
        Ok(URL_SAFE_NO_PAD.encode(serde_json::to_vec(self)?))
    }

    /// Reads an invitation, also if a terminal has broken it into lines.
    pub fn from_text(text: &str) -> Option<Self> {
        let text: String = text.chars().filter(char::is_ascii_graphic).collect();
        serde_json::from_slice(&URL_SAFE_NO_PAD.decode(text).ok()?).ok()
    }
}
