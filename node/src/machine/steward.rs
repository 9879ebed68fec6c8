//! The task that manages a cluster from inside. Every node follows the list of machines, and the leader performs the
//! planner's steps.

use std::sync::Arc;
use std::time::{Duration, Instant};

use carrel_membership::{Ordinal, Step, View, next_for_machines};
use carrel_proto::client::{Client, Options};
use carrel_replication::live::LiveNode;
use carrel_replication::machines::{MachineChange, Machines};
use carrel_steward::{AdminClients, Limits};
use uuid::Uuid;

use super::keys::ClusterKey;
use super::{FIRST_ADMIN_FILE, MachineSetup, ThisMachine};

const LIMITS: Limits = Limits { look: Duration::from_secs(1), step: Duration::from_secs(15) };
const LOOK_EVERY: Duration = Duration::from_millis(500);
const RENEW_EVERY: Duration = Duration::from_secs(30 * 24 * 60 * 60);

struct MachineSteward {
    machine: Arc<ThisMachine>,
    node: LiveNode,
    founds: Option<Uuid>,
    /// The list that the file of the machine has.
    saved: Machines,
    /// Open connections to the machines of that list.
    admins: Option<AdminClients>,
    renewed_at: Instant,
}

/// Runs as long as the node does.
pub async fn manage(machine: Arc<ThisMachine>, node: LiveNode) {
    let (founds, saved, renewed_at) = (machine.founds, Machines::default(), Instant::now());
    let mut steward = MachineSteward { machine, node, founds, saved, admins: None, renewed_at };
    let mut logged = None;
    loop {
        let problem = steward.look().await.err().map(|error| format!("{error:#}"));
        if problem.is_some() && problem != logged {
            tracing::warn!(problem, "a step for the machines of the cluster has failed, and will be retried");
        }
        logged = problem;
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

impl MachineSteward {
    async fn look(&mut self) -> anyhow::Result<()> {
        self.found().await?;
        let listed = self.node.machines();
        self.follow(&listed)?;
        self.maintain_files()?;
        if self.node.replica().leadership().get().is_none() {
            return Ok(());
        }
        if listed.0.is_empty() {
            // The cluster is new, restored or recovered.
            self.node.change_machines(MachineChange::Add(self.machine.own())).await?;
            return Ok(());
        }
        // A witness finishes a change first. The planner may have made it the leader for that.
        if !self.take_step(&listed).await? && self.machine.own().is_witness {
            self.node.transfer_leadership(None).await?;
        }
        Ok(())
    }

    async fn found(&mut self) -> anyhow::Result<()> {
        let identity = self.node.identity();
        // A restored volume has a cluster of its own already.
        if let Some(cluster) = self.founds.filter(|id| identity.member_of.is_none_or(|me| me.cluster_id == *id)) {
            self.node.initialize(cluster, identity.incarnation, 1).await?;
        }
        self.founds = None;
        Ok(())
    }

    fn follow(&mut self, listed: &Machines) -> anyhow::Result<()> {
        let ThisMachine { dir, ordinal, known, .. } = self.machine.as_ref();
        // A node that catches up passes through lists from before it joined.
        if *listed != self.saved && listed.0.contains_key(ordinal) {
            known.store(Arc::new(listed.clone()));
            MachineSetup { ordinal: *ordinal, founds: None, machines: listed.clone() }.save(dir)?;
            (self.saved, self.admins) = (listed.clone(), None);
        }
        Ok(())
    }

    fn maintain_files(&mut self) -> anyhow::Result<()> {
        let dir = &self.machine.dir;
        if self.node.replica().view().has_admin() && dir.join(FIRST_ADMIN_FILE).exists() {
            std::fs::remove_file(dir.join(FIRST_ADMIN_FILE))?;
        }
        if self.renewed_at.elapsed() > RENEW_EVERY {
            ClusterKey::read(dir)?.renew(dir, &self.machine.own().host)?;
            (self.renewed_at, self.admins) = (Instant::now(), None);
        }
        Ok(())
    }

    fn connect(&self, listed: &Machines) -> anyhow::Result<AdminClients> {
        let (tls, members) = (ClusterKey::read(&self.machine.dir)?.admin_tls()?, self.node.local_status().members);
        let mut clients = Vec::new();
        for (&ordinal, machine) in &listed.0 {
            if !machine.is_removed || members.iter().any(|member| member.ordinal == ordinal) {
                clients.push((Ordinal(ordinal), Client::secured([machine.admin_url()], Options::default(), &tls)?));
            }
        }
        Ok(AdminClients::new(clients, LIMITS))
    }

    /// Returns whether there was a step to take.
    async fn take_step(&mut self, listed: &Machines) -> anyhow::Result<bool> {
        let admins = self.admins.take().map_or_else(|| self.connect(listed), Ok)?;
        let answers = self.admins.insert(admins.clone()).ask().await;
        let View::Leader(leader) = answers.view() else { return Ok(false) };
        // A node that has lost leadership may have an old list.
        let is_own = leader.membership.ordinals.get(&leader.leader) == Some(&Ordinal(self.machine.ordinal));
        let wanted: Vec<Ordinal> = listed.by_rank().into_iter().map(Ordinal).collect();
        let Some(step) = next_for_machines(&wanted, &answers.nodes(), leader).filter(|_| is_own) else {
            return Ok(false);
        };
        tracing::info!(%step, "the leader changes the members of the cluster");
        match step {
            Step::Admit { ordinal, incarnation } => admins.admit(ordinal, incarnation).await?,
            Step::AddLearner { node_id, expected } => admins.add_learner(node_id, expected).await?,
            Step::ChangeVoters { voters, expected } => admins.change_voters(&voters, expected).await?,
            Step::TransferLeadership { to } => admins.transfer_leadership(to).await?,
            Step::SetVolumeAside { ordinal, incarnation } => admins.reset_volume(ordinal, incarnation).await?,
            Step::RemoveNode { node_id } => {
                admins.remove_node(node_id).await?;
                self.admins = None;
            }
            // People start the machines, and a cluster with a leader is founded.
            Step::Run { .. } | Step::ClaimFounding { .. } | Step::Initialize { .. } | Step::RecordFounded { .. } => {}
        }
        Ok(true)
    }
}
