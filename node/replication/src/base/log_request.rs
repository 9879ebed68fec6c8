//! Body of a log entry: a request to the library, or to the cluster itself.
//!
//! The proposer encodes it once, and each node decodes it when it applies the entry. The first byte is the version of
//! the format, the lowest that can express the request. A node of an earlier release that meets a newer version stops,
//! and names the release it needs. So new kinds of requests are proposed only after every member has said that it knows
//! them.

use bytes::Bytes;
use carrel_domain::format::{self, DecodeError};
use carrel_domain::request::Request;
use serde::{Deserialize, Serialize};

use crate::machines::MachineChange;
use crate::types::RaftNodeId;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum LogRequest {
    Library(Request),
    Cluster(ClusterRequest),
}

/// Request to the cluster itself. Membership changes have entries of their own; this is what has to be remembered
/// beside them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClusterRequest {
    /// Founds the cluster. It is the first request of all, from the node that the cluster began with.
    Found(FoundingRecord),
    /// Gives this incarnation a node id. Repeated requests get the same id.
    AllocateNode { incarnation: [u8; 16], ordinal: u32 },
    /// Retires a node: its id is never used again, and calls from it are refused.
    RetireNode { id: RaftNodeId },
    /// Changes the list of machines. The first release cannot be part of a cluster that has one.
    ChangeMachines(MachineChange),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundingRecord {
    pub cluster_id: [u8; 16],
    pub lineage: u32,
    /// Number of voters that the cluster must have before it serves clients.
    pub wanted_voters: u32,
    pub seed: RaftNodeId,
    pub seed_incarnation: [u8; 16],
    pub seed_ordinal: u32,
}

impl LogRequest {
    #[must_use]
    pub fn encode(&self) -> Bytes {
        format::encode_at(self.level(), self).into()
    }

    /// Returns the lowest release level that knows this request.
    #[must_use]
    pub fn level(&self) -> u32 {
        match self {
            Self::Library(request) => request.action.level(),
            Self::Cluster(ClusterRequest::ChangeMachines(_)) => 3,
            Self::Cluster(_) => 0,
        }
    }

    /// # Errors
    /// If the bytes are not a request that this version knows.
    pub fn decode(body: &[u8]) -> Result<Self, DecodeError> {
        format::decode(body)
    }
}

#[cfg(test)]
mod tests {
    use carrel_domain::request::Action;

    use super::*;

    #[test]
    fn a_request_survives_its_encoding_and_a_foreign_version_is_named() {
        for request in [
            LogRequest::Library(Request::system(Action::Tick)),
            LogRequest::Cluster(ClusterRequest::AllocateNode { incarnation: [7; 16], ordinal: 2 }),
        ] {
            let body = request.encode();
            assert_eq!(LogRequest::decode(&body), Ok(request));
            let mut foreign = body.to_vec();
            foreign[0] = format::MESSAGE_VERSION + 1;
            assert!(matches!(LogRequest::decode(&foreign), Err(DecodeError::UnknownVersion { .. })));
            assert!(LogRequest::decode(&body[..body.len() - 1]).is_err());
        }
    }
}
