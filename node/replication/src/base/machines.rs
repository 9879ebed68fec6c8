//! The replicated list of machines, in a cluster that manages itself. Under the operator it stays empty.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use thiserror::Error;

/// More voters make every write slower and nothing safer.
const MACHINES_MAX: usize = 7;
/// Upper bound of ordinals.
const ORDINALS: u32 = 100;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedMachine {
    pub host: String,
    /// Client port. The other ports follow from it.
    pub port: u16,
    pub client_url: String,
    pub is_witness: bool,
    /// It stays in the list, because the others call it until it is no member any more.
    pub is_removed: bool,
}

/// Machines by ordinal. An ordinal never gets another address, so connections need not follow changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Machines(pub BTreeMap<u32, ListedMachine>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MachineChange {
    Add(ListedMachine),
    Remove { ordinal: u32 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum MachineRefusal {
    #[error("a cluster has at most {MACHINES_MAX} machines at once, and {ORDINALS} addresses in its life")]
    TooMany,
    #[error("the cluster has a witness already")]
    SecondWitness,
    #[error("no machine would be left that serves clients")]
    NobodyServes,
    #[error("there is no such machine")]
    Unknown,
}

impl Machines {
    /// Returns the list after a change. The first machine is the founder, which has the ordinal `seed`.
    pub(crate) fn after(&self, change: &MachineChange, seed: u32) -> Result<Self, MachineRefusal> {
        let mut next = self.clone();
        match change {
            MachineChange::Add(machine) => {
                let unused = self.0.last_key_value().map_or(seed, |(last, _)| last.saturating_add(1));
                next.0.insert(self.ordinal_of(machine).unwrap_or(unused), machine.clone());
            }
            MachineChange::Remove { ordinal } => {
                next.0.get_mut(ordinal).ok_or(MachineRefusal::Unknown)?.is_removed = true;
            }
        }
        let witnesses = next.present().filter(|(_, machine)| machine.is_witness).count();
        match next.present().count() {
            count if count > MACHINES_MAX || next.0.contains_key(&ORDINALS) => Err(MachineRefusal::TooMany),
            _ if witnesses > 1 => Err(MachineRefusal::SecondWitness),
            count if count == witnesses => Err(MachineRefusal::NobodyServes),
            _ => Ok(next),
        }
    }

    /// Returns the ordinal of the machine with the same address.
    #[must_use]
    pub fn ordinal_of(&self, machine: &ListedMachine) -> Option<u32> {
        let found = self.0.iter().find(|(_, other)| (&other.host, other.port) == (&machine.host, machine.port));
        found.map(|(ordinal, _)| *ordinal)
    }

    /// Returns the machines that were not removed.
    pub fn present(&self) -> impl Iterator<Item = (u32, &ListedMachine)> {
        self.0.iter().filter(|(_, machine)| !machine.is_removed).map(|(ordinal, machine)| (*ordinal, machine))
    }

    /// Returns the ordinals in the order in which they get a vote. A witness comes second: it is there to vote, but
    /// must never be the only voter.
    #[must_use]
    pub fn by_rank(&self) -> Vec<u32> {
        let first = self.present().find(|(_, machine)| !machine.is_witness).map(|(ordinal, _)| ordinal);
        let mut ranked: Vec<_> = self.present().collect();
        ranked.sort_by_key(|(ordinal, machine)| (Some(*ordinal) != first, !machine.is_witness));
        ranked.into_iter().map(|(ordinal, _)| ordinal).collect()
    }
}

impl ListedMachine {
    #[must_use]
    pub fn peer_url(&self) -> String {
        format!("https://{}:{}", self.host, u32::from(self.port) + 10)
    }

    #[must_use]
    pub fn admin_url(&self) -> String {
        format!("https://{}:{}", self.host, u32::from(self.port) + 20)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn add(machines: &Machines, host: char) -> Result<Machines, MachineRefusal> {
        let (is_witness, host, client_url) = (host.is_uppercase(), host.to_string(), String::new());
        machines
            .after(&MachineChange::Add(ListedMachine { host, port: 1, client_url, is_witness, is_removed: false }), 0)
    }

    /// Each letter is a machine, and a capital one is a witness.
    fn of(hosts: &str) -> Result<Machines, MachineRefusal> {
        hosts.chars().try_fold(Machines::default(), |machines, host| add(&machines, host))
    }

    #[test]
    fn an_ordinal_belongs_to_its_address() {
        let left = of("abcW").and_then(|all| all.after(&MachineChange::Remove { ordinal: 0 }, 0)).expect("allowed");
        assert_eq!(left.by_rank(), [1, 3, 2]);
        assert_eq!(add(&left, 'e').expect("a new one").by_rank(), [1, 3, 2, 4]);
        assert_eq!(add(&left, 'a').expect("an old one").by_rank(), [0, 3, 1, 2]);
    }

    #[test]
    fn a_list_without_sense_is_refused() {
        assert_eq!(of("abcdefgh"), Err(MachineRefusal::TooMany));
        assert_eq!(of("aVW"), Err(MachineRefusal::SecondWitness));
        let only_witness = of("aW").and_then(|two| two.after(&MachineChange::Remove { ordinal: 0 }, 0));
        assert_eq!(only_witness, Err(MachineRefusal::NobodyServes));
    }
}
