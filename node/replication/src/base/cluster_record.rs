//! Replicated state of the cluster itself, beside the library. It says who founded the cluster, which node ids were
//! allocated and retired, and whether all wanted voters have ever joined.

use std::collections::{BTreeMap, BTreeSet};

use carrel_domain::format::DecodeError;
use carrel_domain::planted::{self, Bug};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::log_request::{ClusterRequest, FoundingRecord};
use crate::machines::{MachineRefusal, Machines};
use crate::types::{RaftMembership, RaftNodeId};

/// Format version of [`ClusterRecord::encode`].
const RECORD_VERSION: u8 = 1;
/// Format in which the list of machines follows the record.
const WITH_MACHINES: u8 = 2;

/// Largest number of node ids that a cluster may ever allocate. Each is a volume that a person provided, so a cluster
/// needs a handful a year. Beyond this limit something provides volumes in a loop, and must not fill the state.
const NODES_EVER_MAX: usize = 10_000;

/// Id of the node that a cluster begins with. No other node can get it, because index 1 holds the first leader's own
/// entry.
pub const SEED: RaftNodeId = 1;

/// Highest lineage that fits into a node id beside the index of a log. Recoveries by hand are years apart.
pub const LINEAGE_MAX: u32 = (1 << 24) - 1;

/// Returns the node id that the entry at `index` allocates. The index makes it unique within a lineage. The lineage
/// makes it unique among those that began from an older log.
pub fn node_id(lineage: u32, index: u64) -> RaftNodeId {
    u64::from(lineage) << 40 | index
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterRecord {
    founding: Option<FoundingRecord>,
    /// Invariant: once true, never false again within a lineage.
    formed: bool,
    /// Nodes by incarnation. Retired ones stay, so that no incarnation gets a second id.
    allocated: BTreeMap<[u8; 16], NodeAllocation>,
    retired: BTreeSet<RaftNodeId>,
    #[serde(skip)]
    machines: Machines,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeAllocation {
    pub id: RaftNodeId,
    pub ordinal: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClusterReply {
    Done,
    Node(NodeAllocation),
}

/// Reason why the cluster refuses a request. It is the same on every replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum ClusterRefusal {
    #[error("the cluster was already founded, by another node or with other settings")]
    FoundedOtherwise,
    #[error("the cluster is not founded yet")]
    NotFounded,
    #[error("this incarnation was node {0}, which was removed")]
    Retired(RaftNodeId),
    #[error(
        "this incarnation is node {} under ordinal {} already; the volume that uses another ordinal is a copy: replace \
         it with an empty one",
        .0.id, .0.ordinal
    )]
    Copied(NodeAllocation),
    #[error("node id {0} was never allocated")]
    UnknownNode(RaftNodeId),
    #[error("all {NODES_EVER_MAX} node ids that a cluster may have are allocated")]
    TooManyNodes,
    #[error(transparent)]
    Machines(#[from] MachineRefusal),
}

impl ClusterRecord {
    /// Applies one committed request, found at `index`. Deterministic, like everything that is applied.
    pub fn apply(&mut self, index: u64, request: &ClusterRequest) -> Result<ClusterReply, ClusterRefusal> {
        match request {
            ClusterRequest::Found(founding) => self.found(founding),
            ClusterRequest::AllocateNode { incarnation, ordinal } => self.allocate(index, *incarnation, *ordinal),
            ClusterRequest::RetireNode { id } => self.retire(*id),
            ClusterRequest::ChangeMachines(change) => {
                let seed = self.founding.ok_or(ClusterRefusal::NotFounded)?.seed_ordinal;
                self.machines = self.machines.after(change, seed)?;
                Ok(ClusterReply::Done)
            }
        }
    }

    /// Takes note of a committed membership. The first one with as many voters as wanted makes the cluster formed for
    /// good, and from then on it serves clients.
    pub fn observe(&mut self, membership: &RaftMembership) {
        let [voters] = membership.get_joint_config().as_slice() else { return };
        if let Some(founding) = &self.founding {
            self.formed |= voters.len() >= founding.wanted_voters as usize;
        }
    }

    /// Begins another lineage with a single node, and retires all earlier node ids. `formed` is true if the cluster
    /// serves clients at once.
    pub fn begin_anew(&mut self, founding: FoundingRecord, formed: bool) {
        self.retired.extend(self.allocated.values().map(|node| node.id));
        let seed = NodeAllocation { id: founding.seed, ordinal: founding.seed_ordinal };
        self.allocated.insert(founding.seed_incarnation, seed);
        self.founding = Some(founding);
        self.formed = formed;
        // A restored copy must never call the machines of the original.
        self.machines = Machines::default();
    }

    #[must_use]
    pub fn machines(&self) -> &Machines {
        &self.machines
    }

    #[must_use]
    pub fn founding(&self) -> Option<&FoundingRecord> {
        self.founding.as_ref()
    }

    #[must_use]
    pub fn is_formed(&self) -> bool {
        self.formed
    }

    #[must_use]
    pub fn retired(&self) -> &BTreeSet<RaftNodeId> {
        &self.retired
    }

    pub fn is_retired(&self, id: RaftNodeId) -> bool {
        self.retired.contains(&id)
    }

    #[must_use]
    pub fn allocated(&self, id: RaftNodeId) -> Option<NodeAllocation> {
        self.allocated.values().copied().find(|node| node.id == id)
    }

    pub fn encode(&self) -> Vec<u8> {
        let encoded = if self.machines.0.is_empty() {
            postcard::to_extend(self, vec![RECORD_VERSION])
        } else {
            postcard::to_extend(&(self, &self.machines), vec![WITH_MACHINES])
        };
        encoded.expect("memory is the only thing that encoding needs")
    }

    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let decoded = match bytes.split_first().ok_or(DecodeError::Empty)? {
            (&RECORD_VERSION, body) => postcard::take_from_bytes(body),
            (&WITH_MACHINES, body) => {
                postcard::take_from_bytes(body).map(|((record, machines), rest)| (Self { machines, ..record }, rest))
            }
            (&found, _) => return Err(DecodeError::UnknownVersion { found, known: WITH_MACHINES }),
        };
        match decoded.map_err(DecodeError::Malformed)? {
            (record, []) => Ok(record),
            (_, _) => Err(DecodeError::TrailingBytes),
        }
    }

    fn found(&mut self, founding: &FoundingRecord) -> Result<ClusterReply, ClusterRefusal> {
        match &self.founding {
            Some(before) if before == founding => Ok(ClusterReply::Done),
            Some(_) => Err(ClusterRefusal::FoundedOtherwise),
            None => {
                self.founding = Some(*founding);
                let seed = NodeAllocation { id: founding.seed, ordinal: founding.seed_ordinal };
                self.allocated.insert(founding.seed_incarnation, seed);
                Ok(ClusterReply::Done)
            }
        }
    }

    fn allocate(&mut self, index: u64, incarnation: [u8; 16], ordinal: u32) -> Result<ClusterReply, ClusterRefusal> {
        let founding = self.founding.as_ref().ok_or(ClusterRefusal::NotFounded)?;
        if planted::has(Bug::IdOfLostDiskUsedAgain)
            && let Some(before) = self.allocated.values().find(|node| node.ordinal == ordinal).copied()
        {
            self.allocated.insert(incarnation, before);
            return Ok(ClusterReply::Node(before));
        }
        match self.allocated.get(&incarnation) {
            Some(node) if self.retired.contains(&node.id) => Err(ClusterRefusal::Retired(node.id)),
            Some(node) if node.ordinal != ordinal => Err(ClusterRefusal::Copied(*node)),
            Some(node) => Ok(ClusterReply::Node(*node)),
            None if self.allocated.len() >= NODES_EVER_MAX => Err(ClusterRefusal::TooManyNodes),
            None => {
                let node = NodeAllocation { id: node_id(founding.lineage, index), ordinal };
                self.allocated.insert(incarnation, node);
                Ok(ClusterReply::Node(node))
            }
        }
    }

    fn retire(&mut self, id: RaftNodeId) -> Result<ClusterReply, ClusterRefusal> {
        if self.allocated(id).is_none() {
            return Err(ClusterRefusal::UnknownNode(id));
        }
        self.retired.insert(id);
        Ok(ClusterReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::RaftMember;

    fn founded(lineage: u32) -> ClusterRecord {
        let mut record = ClusterRecord::default();
        let founding = FoundingRecord {
            cluster_id: [1; 16],
            lineage,
            wanted_voters: 3,
            seed: SEED,
            seed_incarnation: [2; 16],
            seed_ordinal: 0,
        };
        assert_eq!(record.apply(2, &ClusterRequest::Found(founding)), Ok(ClusterReply::Done));
        record
    }

    fn allocate(record: &mut ClusterRecord, index: u64, incarnation: u8) -> Result<ClusterReply, ClusterRefusal> {
        record.apply(index, &ClusterRequest::AllocateNode { incarnation: [incarnation; 16], ordinal: 1 })
    }

    #[test]
    fn an_incarnation_gets_one_id_and_never_another() {
        let mut record = founded(3);
        let id = 3 << 40 | 7;
        assert_eq!(allocate(&mut record, 7, 9), Ok(ClusterReply::Node(NodeAllocation { id, ordinal: 1 })));
        assert_eq!(allocate(&mut record, 8, 9), Ok(ClusterReply::Node(NodeAllocation { id, ordinal: 1 })));
        let copied = record.apply(9, &ClusterRequest::AllocateNode { incarnation: [9; 16], ordinal: 2 });
        assert_eq!(copied, Err(ClusterRefusal::Copied(NodeAllocation { id, ordinal: 1 })));
        assert_eq!(record.apply(9, &ClusterRequest::RetireNode { id }), Ok(ClusterReply::Done));
        assert_eq!(allocate(&mut record, 10, 9), Err(ClusterRefusal::Retired(id)));
        assert_eq!(record.apply(11, &ClusterRequest::RetireNode { id: 5 }), Err(ClusterRefusal::UnknownNode(5)));
        assert_eq!(ClusterRecord::decode(&record.encode()), Ok(record));
    }

    #[test]
    fn it_is_formed_by_the_first_uniform_membership_of_the_wanted_size_for_good() {
        let mut record = founded(0);
        let of = |configurations: Vec<Vec<u64>>| {
            let configurations: Vec<BTreeSet<u64>> =
                configurations.into_iter().map(|voters| voters.into_iter().collect()).collect();
            let nodes: BTreeMap<u64, RaftMember> = (1..=3).map(|id| (id, RaftMember::default())).collect();
            RaftMembership::new(configurations, nodes).expect("voters are nodes")
        };
        for (membership, formed) in [
            (vec![vec![1]], false),
            (vec![vec![1], vec![1, 2, 3]], false),
            (vec![vec![1, 2, 3]], true),
            (vec![vec![1]], true),
        ] {
            record.observe(&of(membership));
            assert_eq!(record.is_formed(), formed);
        }
    }
}
