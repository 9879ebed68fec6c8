//! Clients for the admin ports of the nodes, with the calls that the planner's steps need.

use std::collections::BTreeMap;
use std::time::Duration;

use carrel_membership::{ClusterId, Incarnation, LogId, NodeId, NodeReport, Ordinal, Replicas, View, VoterSet};
use carrel_proto::admin::v1 as admin;
use carrel_proto::client::{Client, ClientError, Options};
use futures_util::future::join_all;
use uuid::Uuid;

use crate::translate::{Answers, node};

/// Time limits of calls.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// Limit for a node's status. A node that takes longer counts as silent in this observation.
    pub look: Duration,
    /// Limit for a step, which may wait until a change of the members is committed.
    pub step: Duration,
}

/// The reason why a step was not done, or may not have been done. The next observation shows the result.
#[derive(Debug, thiserror::Error)]
pub enum StepError {
    #[error("there is no leader")]
    NoLeader,
    #[error("ordinal {0} has no address")]
    NoAddress(Ordinal),
    #[error("ordinal {0} does not have the volume that is to found the cluster")]
    NotTheSeed(Ordinal),
    #[error("a member still runs at ordinal {0} or above")]
    MemberAbove(u32),
    #[error("ordinal {0} has another volume now")]
    OtherVolume(Ordinal),
    #[error("the answer is invalid: {0}")]
    Senseless(&'static str),
    #[error("{0}")]
    Call(#[from] ClientError),
}

/// Admin clients, one for each ordinal that has an address.
#[derive(Clone, Debug)]
pub struct AdminClients {
    clients: BTreeMap<Ordinal, Client>,
    limits: Limits,
}

impl AdminClients {
    pub fn new(clients: impl IntoIterator<Item = (Ordinal, Client)>, limits: Limits) -> Self {
        Self { clients: clients.into_iter().collect(), limits }
    }

    /// Asks all nodes at once. Nodes that do not answer are marked as silent.
    pub async fn ask(&self) -> Answers {
        let asked = self.clients.keys().map(|ordinal| async move { (*ordinal, self.status(*ordinal).await.ok()) });
        Answers::new(join_all(asked).await)
    }

    /// Founds the cluster on a node. This is refused unless the node still has the volume that was recorded as the
    /// seed.
    ///
    /// # Errors
    /// See [`StepError`].
    pub async fn initialize(
        &self,
        ordinal: Ordinal,
        seed: Incarnation,
        cluster: ClusterId,
        wanted_voters: Replicas,
    ) -> Result<(), StepError> {
        let is_seed = match node(Some(&self.status(ordinal).await?)) {
            NodeReport::Pristine { incarnation } => incarnation == seed,
            // A founding that stopped half way continues.
            NodeReport::Joined { incarnation, cluster: taken, .. } => incarnation == seed && taken.id == cluster,
            NodeReport::Unknown | NodeReport::Outdated { .. } => false,
        };
        if !is_seed {
            return Err(StepError::NotTheSeed(ordinal));
        }
        let request = admin::InitializeRequest {
            cluster_id: Uuid::from_u128(cluster.0).to_string(),
            wanted_voters: wanted_voters.count(),
            seed_incarnation: Uuid::from_u128(seed.0).to_string(),
        };
        self.for_step(ordinal)?.initialize(request).await?;
        Ok(())
    }

    /// Assigns a node id to an incarnation and lets the node join.
    ///
    /// # Errors
    /// See [`StepError`].
    pub async fn admit(&self, ordinal: Ordinal, incarnation: Incarnation) -> Result<(), StepError> {
        let leader = self.leader().await?;
        let incarnation = Uuid::from_u128(incarnation.0).to_string();
        let request = admin::AllocateNodeRequest { incarnation: incarnation.clone(), ordinal: ordinal.0 };
        let node_id = leader.allocate_node(request).await?.node_id;
        let status = leader.get_status(admin::GetStatusRequest { local: true }).await?;
        let cluster = status.identity.ok_or(StepError::Senseless("a leader without identity"))?;
        let identity = admin::Identity { incarnation, node_id, ordinal: ordinal.0, ..cluster };
        self.for_step(ordinal)?.join(admin::JoinRequest { identity: Some(identity) }).await?;
        Ok(())
    }

    /// Adds a node as a learner.
    ///
    /// # Errors
    /// See [`StepError`].
    pub async fn add_learner(&self, node_id: NodeId, expected: LogId) -> Result<(), StepError> {
        let request = admin::AddLearnerRequest {
            node_id: node_id.0,
            expected_membership_log_id: Some(admin::LogId { term: expected.term, index: expected.index }),
        };
        self.leader().await?.add_learner(request).await?;
        Ok(())
    }

    /// Changes the voters.
    ///
    /// # Errors
    /// See [`StepError`].
    pub async fn change_voters(&self, voters: &VoterSet, expected: LogId) -> Result<(), StepError> {
        let request = admin::ChangeVotersRequest {
            voters: voters.ids().iter().map(|id| id.0).collect(),
            expected_membership_log_id: Some(admin::LogId { term: expected.term, index: expected.index }),
        };
        self.leader().await?.change_voters(request).await?;
        Ok(())
    }

    /// Transfers leadership to a node.
    ///
    /// # Errors
    /// See [`StepError`].
    pub async fn transfer_leadership(&self, to: NodeId) -> Result<(), StepError> {
        self.leader().await?.transfer_leadership(admin::TransferLeadershipRequest { node_id: to.0 }).await?;
        Ok(())
    }

    /// Removes a node for good.
    ///
    /// # Errors
    /// See [`StepError`].
    pub async fn remove_node(&self, node_id: NodeId) -> Result<(), StepError> {
        self.leader().await?.remove_node(admin::RemoveNodeRequest { node_id: node_id.0 }).await?;
        Ok(())
    }

    /// Tells a node that runs by `carrel machine` to start again with an empty volume.
    ///
    /// # Errors
    /// See [`StepError`].
    pub async fn reset_volume(&self, ordinal: Ordinal, incarnation: Incarnation) -> Result<(), StepError> {
        let incarnation = Uuid::from_u128(incarnation.0).to_string();
        self.for_step(ordinal)?.reset_volume(admin::ResetVolumeRequest { incarnation }).await?;
        Ok(())
    }

    /// Lets the library follow the newest rules. The release before cannot return after that.
    ///
    /// # Errors
    /// See [`StepError`].
    pub async fn finish_upgrade(&self) -> Result<(), StepError> {
        self.leader().await?.finish_upgrade(admin::FinishUpgradeRequest { validate_only: false }).await?;
        Ok(())
    }

    /// Checks that no member runs at ordinal `count` or above. Call this just before nodes are stopped, because the
    /// observation may be out of date.
    ///
    /// # Errors
    /// If there is such a member, or no leader to ask.
    pub async fn check_nobody_lives_above(&self, count: u32) -> Result<(), StepError> {
        let View::Leader(view) = self.ask().await.view() else { return Err(StepError::NoLeader) };
        if view.membership.span() > count { Err(StepError::MemberAbove(count)) } else { Ok(()) }
    }

    /// Checks that a node still has the expected volume. Call this just before the volume is removed.
    ///
    /// # Errors
    /// If the node answers from another volume, or does not answer.
    pub async fn check_volume(&self, ordinal: Ordinal, expected: Incarnation) -> Result<(), StepError> {
        match node(Some(&self.status(ordinal).await?)) {
            NodeReport::Pristine { incarnation }
            | NodeReport::Joined { incarnation, .. }
            | NodeReport::Outdated { incarnation, .. }
                if incarnation == expected =>
            {
                Ok(())
            }
            NodeReport::Pristine { .. }
            | NodeReport::Joined { .. }
            | NodeReport::Outdated { .. }
            | NodeReport::Unknown => Err(StepError::OtherVolume(ordinal)),
        }
    }

    async fn status(&self, ordinal: Ordinal) -> Result<admin::GetStatusResponse, StepError> {
        let client = self.client(ordinal, self.limits.look)?;
        Ok(client.get_status(admin::GetStatusRequest { local: true }).await?)
    }

    /// Returns a client for the current leader.
    async fn leader(&self) -> Result<Client, StepError> {
        let View::Leader(view) = self.ask().await.view() else { return Err(StepError::NoLeader) };
        let ordinal = view.membership.ordinals.get(&view.leader);
        self.for_step(*ordinal.ok_or(StepError::Senseless("a leader that is not a member"))?)
    }

    fn for_step(&self, ordinal: Ordinal) -> Result<Client, StepError> {
        self.client(ordinal, self.limits.step)
    }

    fn client(&self, ordinal: Ordinal, limit: Duration) -> Result<Client, StepError> {
        let client = self.clients.get(&ordinal).ok_or(StepError::NoAddress(ordinal))?;
        // The time limit for connecting was set when the client was created.
        let options = Options { attempt_timeout: limit, deadline: limit, ..Options::default() };
        Ok(client.clone().with_options(options))
    }
}
