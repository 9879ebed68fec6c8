//! A cluster that manages itself, on machines without Kubernetes. People keep a list of machines, and the leader runs
//! the planner until the members match it.
//!
//! The directory of a machine contains:
//!
//! ```text
//! machine.json   its ordinal and the addresses that it knew last
//! cluster.key    the key from which every machine makes its certificates
//! peers/ admin/  those certificates
//! node/          the data directory of `carrel start`
//! ```

pub mod keys;
mod steward;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Context;
use arc_swap::ArcSwap;
use carrel_proto::admin::v1 as admin;
use carrel_replication::machines::{ListedMachine, Machines};
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

pub use steward::manage;

use crate::private_file;
use crate::urls::Urls;

pub const SETUP_FILE: &str = "machine.json";
/// File with the password of the first admin. It is deleted once the account exists.
pub const FIRST_ADMIN_FILE: &str = "first-admin";
pub const NODE_DIR: &str = "node";
/// Highest client port, so that the other three fit above it.
pub const PORT_MAX: u16 = u16::MAX - 30;

/// Content of [`SETUP_FILE`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct MachineSetup {
    pub ordinal: u32,
    /// Id of the cluster to found. It is removed afterwards, so that a lost disk never founds a second one.
    pub founds: Option<Uuid>,
    /// A node needs addresses before it can learn the replicated list.
    pub machines: Machines,
}

impl MachineSetup {
    /// # Errors
    /// If the file cannot be written.
    pub fn save(&self, dir: &Path) -> anyhow::Result<()> {
        private_file::replace(&dir.join(SETUP_FILE), &serde_json::to_string_pretty(self)?)
    }
}

#[derive(Debug)]
pub struct ThisMachine {
    pub dir: PathBuf,
    pub ordinal: u32,
    founds: Option<Uuid>,
    /// Invariant: it contains this machine.
    pub known: Arc<ArcSwap<Machines>>,
    /// Cancelled when the node has to start again with an empty volume.
    pub restart: CancellationToken,
}

impl ThisMachine {
    /// # Errors
    /// If the machine has neither founded nor joined a cluster.
    pub fn open(dir: &Path) -> anyhow::Result<Self> {
        let file = dir.join(SETUP_FILE);
        let advice = "run this as root, after `carrel machine found` or `carrel machine join`";
        let text = fs::read(&file).with_context(|| format!("cannot read {} ({advice})", file.display()))?;
        let setup = serde_json::from_slice(&text).with_context(|| format!("{} is damaged", file.display()))?;
        let MachineSetup { ordinal, founds, machines } = setup;
        anyhow::ensure!(machines.0.contains_key(&ordinal), "{} does not list this machine", file.display());
        let known = Arc::new(ArcSwap::from_pointee(machines));
        Ok(Self { dir: dir.to_owned(), ordinal, founds, known, restart: CancellationToken::new() })
    }

    /// Returns this machine's own entry of the list.
    #[must_use]
    pub fn own(&self) -> ListedMachine {
        self.known.load().0[&self.ordinal].clone()
    }

    /// Returns URLs that follow the list of machines.
    #[must_use]
    pub fn urls(&self, url: fn(&ListedMachine) -> String) -> Urls {
        Urls::Machines(self.known.clone(), url)
    }

    #[must_use]
    pub fn admin_urls(&self) -> Vec<String> {
        self.known.load().present().map(|(_, machine)| machine.admin_url()).collect()
    }

    /// Deletes the data of the stopped node. The rename makes that one step, whatever a crash interrupts.
    ///
    /// # Errors
    /// If the directory cannot be changed.
    pub fn delete_volume(&self) -> anyhow::Result<()> {
        let deleted = self.dir.join(format!("deleted-{}", Uuid::new_v4()));
        let done = fs::rename(self.dir.join(NODE_DIR), &deleted).and_then(|()| fs::remove_dir_all(&deleted));
        done.context("cannot delete the outdated data")
    }
}

#[must_use]
pub fn to_wire(machine: &ListedMachine) -> admin::Machine {
    let ListedMachine { host, port, client_url, is_witness, is_removed: _ } = machine.clone();
    admin::Machine { host, port: port.into(), client_url, witness: is_witness }
}

/// Returns `None` if the address is not valid.
#[must_use]
pub fn from_wire(admin::Machine { host, port, client_url, witness }: admin::Machine) -> Option<ListedMachine> {
    let port = u16::try_from(port).ok().filter(|port| (1..=PORT_MAX).contains(port))?;
    let is_host = host.parse::<http::uri::Authority>().is_ok_and(|parsed| parsed.host() == host);
    let is_valid = is_host && host.len() <= 253 && client_url.len() <= 300;
    is_valid.then_some(ListedMachine { host, port, client_url, is_witness: witness, is_removed: false })
}
