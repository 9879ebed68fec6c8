//! `machine found` and `machine join`. Both write the directory of the machine, for which its service waits.

use std::io::{IsTerminal, Read};
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use anyhow::Context;
use carrel_proto::admin::v1 as admin;
use carrel_replication::machines::{ListedMachine, Machines};
use clap::Args;
use serde_json::json;
use uuid::Uuid;

use super::answer;
use crate::cli::Output;
use crate::cli::errors::CliError;
use crate::cli::operations::admin::Admin;
use crate::machine::keys::{ClusterKey, Invitation};
use crate::machine::{self, FIRST_ADMIN_FILE, MachineSetup, NODE_DIR, PORT_MAX, SETUP_FILE};
use crate::private_file;

/// Longest text that is read as an invitation. One for seven machines has about a kilobyte.
const INVITATION_BYTES_MAX: u64 = 16 << 10;
const STARTS: &str = "The service carrel starts the node now. Without that service, use `carrel machine run`.";

#[derive(Args, Debug)]
pub(super) struct NewMachine {
    /// Name or IP address of this machine, by which the others reach it
    #[arg(long, value_name = "HOST")]
    host: String,
    /// Port for clients. The machines call each other at this port plus 10 and plus 20; metrics are at plus 30
    #[arg(long, value_name = "PORT", default_value_t = 7400, value_parser = clap::value_parser!(u16).range(1..=i64::from(PORT_MAX)))]
    port: u16,
    /// Serve clients at https://HOST, with a certificate from Let's Encrypt, whose terms you accept by this
    #[arg(long)]
    https: bool,
}

impl NewMachine {
    /// Checks the address and creates the directory.
    async fn prepare(&self, dir: &Path, witness: bool) -> Result<ListedMachine, CliError> {
        let (host, port) = (self.host.to_lowercase(), self.port);
        if dir.join(SETUP_FILE).exists() {
            let problem = format!("{} belongs to a library already: see `carrel machine list`", dir.display());
            return Err(CliError::Usage(problem));
        }
        let client_url = match (witness, self.https) {
            (true, _) => String::new(),
            (false, true) => format!("https://{host}"),
            (false, false) => format!("http://{host}:{port}"),
        };
        let new = machine::from_wire(admin::Machine { host: host.clone(), port: port.into(), client_url, witness });
        let new =
            new.ok_or_else(|| CliError::Usage("--host looks like seats.example.org, 10.0.0.5 or [fd00::5]".into()))?;
        let found = tokio::net::lookup_host(format!("{host}:{port}")).await.map(drop);
        found.with_context(|| format!("the name {host} is unknown: add it to the DNS first"))?;
        let created = std::fs::DirBuilder::new().recursive(true).mode(0o700).create(dir);
        created.with_context(|| format!("cannot create {}", dir.display()))?;
        Ok(new)
    }
}

pub(super) async fn found(output: Output, dir: &Path, new: &NewMachine) -> Result<(), CliError> {
    let own = new.prepare(dir, false).await?;
    ClusterKey::draw()?.save(dir)?;
    // Restored data has its admins.
    let password = (!dir.join(NODE_DIR).exists()).then(|| Uuid::new_v4().simple().to_string());
    let mut text = format!("The library is at {}\n", own.client_url);
    if let Some(password) = &password {
        private_file::replace(&dir.join(FIRST_ADMIN_FILE), &format!("admin\n{password}\n"))?;
        text += &format!("Log in as admin with the password {password}. It is not shown again.\n");
    }
    let json = json!({ "url": own.client_url, "password": password });
    MachineSetup { ordinal: 0, founds: Some(Uuid::new_v4()), machines: Machines([(0, own)].into()) }.save(dir)?;
    answer(output, &json, &(text + STARTS))
}

pub(super) async fn join(output: Output, dir: &Path, new: &NewMachine, witness: bool) -> Result<(), CliError> {
    let own = new.prepare(dir, witness).await?;
    if dir.join(NODE_DIR).exists() {
        return Err(CliError::Usage(format!("{} has data of an earlier library: empty it first", dir.display())));
    }
    let Invitation { key, admin_urls } = read_invitation()?;
    // This fails before the cluster changes, if the directory is not writable.
    key.save(dir)?;
    let request = admin::AddMachineRequest { machine: Some(machine::to_wire(&own)) };
    let add = async |leader: carrel_proto::client::Client| leader.add_machine(request.clone()).await;
    let added = Admin::of_leader_among(&admin_urls, Some(&key.admin_tls()?), add).await;
    let advice = "Check that the machines run and that their admin ports are open, or get a new invitation.";
    let admin::AddMachineResponse { ordinal, machines } =
        added.map_err(|failure| failure.advise_if_unreachable(advice))?;
    let machines = machines.into_iter().filter_map(|(ordinal, one)| Some((ordinal, machine::from_wire(one)?)));
    MachineSetup { ordinal, founds: None, machines: Machines(machines.collect()) }.save(dir)?;
    let text = format!("This machine is added. `carrel machine list` shows when it is ready.\n{STARTS}");
    answer(output, &json!({ "url": own.client_url, "ordinal": ordinal }), &text)
}

fn read_invitation() -> Result<Invitation, CliError> {
    let text = if std::io::stdin().is_terminal() {
        rpassword::prompt_password("Invitation (from `carrel machine invite`): ")
    } else {
        std::io::read_to_string(std::io::stdin().take(INVITATION_BYTES_MAX))
    };
    let invitation = text.ok().and_then(|text| Invitation::from_text(&text));
    invitation.ok_or_else(|| CliError::Usage("this is not a whole invitation of `carrel machine invite`".into()))
}
