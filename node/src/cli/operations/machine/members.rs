//! `machine list` and `machine remove`.

use carrel_membership::{MemberHealth, NodeReport, Ordinal, View};
use carrel_proto::admin::v1 as admin;
use carrel_proto::client::Client;
use carrel_replication::machines::ListedMachine;
use carrel_steward::{AdminClients, Limits};
use serde_json::json;

use super::answer;
use crate::cli::Output;
use crate::cli::context::connect;
use crate::cli::errors::CliError;
use crate::cli::operations::admin::{Admin, LOOK};
use crate::cli::table::table;
use crate::machine::ThisMachine;
use crate::machine::keys::ClusterKey;

fn address(machine: &ListedMachine) -> String {
    format!("{}:{}", machine.host, machine.port)
}

pub(super) async fn list(output: Output, this: &ThisMachine) -> Result<(), CliError> {
    let (tls, known) = (ClusterKey::read(&this.dir)?.admin_tls()?, this.known.load_full());
    let mut clients = Vec::new();
    for (ordinal, machine) in &known.0 {
        clients.push((Ordinal(*ordinal), connect([machine.admin_url()], LOOK, Some(&tls), "a machine")?));
    }
    let answers = AdminClients::new(clients, Limits { look: LOOK.deadline, step: LOOK.deadline }).ask().await;
    let (nodes, view) = (answers.nodes(), answers.view());
    let leader = if let View::Leader(leader) = &view { Some(leader) } else { None };
    let healthy = leader.map(|leader| MemberHealth::new(leader, &nodes).present()).unwrap_or_default();
    let mut rows = Vec::new();
    for (ordinal, machine) in known.0.iter().map(|(ordinal, machine)| (Ordinal(*ordinal), machine)) {
        let is_member = leader.is_some_and(|leader| leader.membership.ordinals.values().any(|at| *at == ordinal));
        let state = match (nodes[&ordinal], leader) {
            _ if machine.is_removed && !is_member => continue,
            _ if machine.is_removed => "leaving",
            (NodeReport::Unknown, _) => "not answering",
            (_, None) => "waiting for a majority",
            (NodeReport::Joined { node_id, .. }, Some(leader)) if healthy.contains(&node_id) => {
                if leader.membership.voters.contains(node_id) { "ready" } else { "spare" }
            }
            _ => "copying the data",
        };
        let serves = if machine.is_witness { "nobody (witness)" } else { &machine.client_url };
        let version = answers.of(ordinal).map(|status| status.version.clone()).unwrap_or_default();
        rows.push([address(machine), state.to_owned(), serves.to_owned(), version]);
    }
    let sets = leader.map(|leader| leader.membership.voters.sets()).unwrap_or_default();
    let margins = sets.iter().map(|voters| voters.intersection(&healthy).count().checked_sub(voters.len() / 2 + 1));
    let may_fail = margins.min().flatten();
    let verdict = match may_fail {
        None => "Nobody can book now: a majority of the machines must run.".to_owned(),
        Some(0) => "People can book. They cannot if a machine fails that is ready.".to_owned(),
        Some(count) => format!("People can book, also if {count} of the ready machines should fail."),
    };
    let row = |row: &[String; 4]| json!({ "address": row[0], "state": row[1], "serves": row[2], "version": row[3] });
    let json = json!({ "machines": rows.iter().map(row).collect::<Vec<_>>(), "mayFail": may_fail });
    answer(output, &json, &format!("{}\n{verdict}", table(["MACHINE", "STATE", "SERVES", "VERSION"], rows, "")))?;
    may_fail.map(drop).ok_or(CliError::Told)
}

pub(super) async fn remove(output: Output, this: &ThisMachine, host: &str) -> Result<(), CliError> {
    let known = this.known.load_full();
    let named: Vec<_> =
        known.present().filter(|(_, machine)| machine.host == host || address(machine) == host).collect();
    let [(ordinal, machine)] = named[..] else {
        let all: Vec<String> = known.present().map(|(_, machine)| address(machine)).collect();
        return Err(CliError::Usage(format!("name one of these machines: {}", all.join(", "))));
    };
    let remove = async |leader: Client| leader.remove_machine(admin::RemoveMachineRequest { ordinal }).await;
    Admin::of_leader_among(&this.admin_urls(), Some(&ClusterKey::read(&this.dir)?.admin_tls()?), remove).await?;
    let text = "The machine is leaving. When `carrel machine list` no longer shows it, stop it and erase its disk.";
    answer(output, &json!({ "address": address(machine) }), text)
}
