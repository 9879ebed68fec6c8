//! Replication with openraft: its log and snapshots on disk, and its peers. Only this crate and the simulation use
//! openraft.

/// Log filter that silences one part of openraft, which complains of each call that arrives during a planned stop. The
/// node itself logs a failure of replication, and ends with it.
pub const NOISE: &str = "openraft::raft::raft_inner=off";

// Folders in reading order. Their modules have short paths: `carrel_replication::identity`.
mod base;
pub mod disk;
mod volume;
pub mod wal;
pub mod snapshots;
mod state;
mod leader;
mod calls;
pub mod transport;
pub mod membership;
pub mod cluster_health;
pub mod status_message;
pub mod node;
pub mod running_node;
pub mod replica;
pub mod library;
pub mod live;

use base::encoding;
pub use base::{cluster_record, log_request, machines, metrics, platform, settings, timing, types, value_watcher};
pub use calls::{inbound, peers};
use calls::{read_index, removal};
pub use leader::leadership;
use leader::{admission, disk_shortage, leader_clock, proposer, stepping_down, ticker};
pub use state::{moment, state_machine, views};
use state::{replicated_state, snapshot_policy};
pub use volume::{disk_check, identity, lineage_cleanup, offline, promises, recovery_order};
