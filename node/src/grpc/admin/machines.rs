//! The machine service of the admin port, for clusters that manage themselves.

use std::sync::Arc;

use carrel_proto::admin::v1 as wire;
use carrel_proto::admin::v1::machine_service_server::MachineService;
use carrel_replication::live::LiveNode;
use carrel_replication::machines::MachineChange;
use carrel_replication::replica::Freshness;
use tonic::{Code, Request, Response, Status};

use super::cluster::{admin_refusal, not_done};
use crate::convert::refusal;
use crate::machine::{self, ThisMachine};

#[derive(Debug)]
pub struct MachineHandler {
    pub node: LiveNode,
    /// `None` if the operator or a person manages the members.
    pub machine: Option<Arc<ThisMachine>>,
}

impl MachineHandler {
    fn machine(&self) -> Result<&ThisMachine, Status> {
        self.machine.as_deref().ok_or_else(|| Status::unimplemented("this node does not run by `carrel machine run`"))
    }

    async fn change(&self, change: MachineChange) -> Result<(), Status> {
        self.machine()?;
        // The first entry of the list belongs to the founder.
        if self.node.machines().0.is_empty() {
            return Err(admin_refusal(Code::Unavailable, "NOT_JOINED", "this node does not know the machines yet"));
        }
        self.node.change_machines(change).await.map_err(|error| not_done(&error))
    }
}

#[tonic::async_trait]
impl MachineService for MachineHandler {
    async fn add_machine(
        &self,
        request: Request<wire::AddMachineRequest>,
    ) -> Result<Response<wire::AddMachineResponse>, Status> {
        let added = request.into_inner().machine.and_then(machine::from_wire);
        let added = added.ok_or_else(|| Status::invalid_argument("machine has no valid host and port"))?;
        self.change(MachineChange::Add(added.clone())).await?;
        self.node.replica().read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        let listed = self.node.machines();
        let ordinal = listed.ordinal_of(&added).ok_or_else(|| Status::unavailable("the node is stopping"))?;
        let machines = listed.present().map(|(ordinal, one)| (ordinal, machine::to_wire(one))).collect();
        Ok(Response::new(wire::AddMachineResponse { ordinal, machines }))
    }

    async fn remove_machine(
        &self,
        request: Request<wire::RemoveMachineRequest>,
    ) -> Result<Response<wire::RemoveMachineResponse>, Status> {
        self.change(MachineChange::Remove { ordinal: request.into_inner().ordinal }).await?;
        Ok(Response::new(wire::RemoveMachineResponse {}))
    }

    async fn reset_volume(
        &self,
        request: Request<wire::ResetVolumeRequest>,
    ) -> Result<Response<wire::ResetVolumeResponse>, Status> {
        let machine = self.machine()?;
        if request.into_inner().incarnation != self.node.identity().incarnation.to_string() {
            return Err(admin_refusal(Code::FailedPrecondition, "OTHER_INCARNATION", "this node has another volume"));
        }
        tracing::warn!("the data of this node is outdated: it starts again, and gets a copy from the leader");
        machine.restart.cancel();
        Ok(Response::new(wire::ResetVolumeResponse {}))
    }
}
