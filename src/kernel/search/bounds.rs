//! The limits of a search.

use super::tally::Budget;
use crate::schedule::operations::Unlisted;
use crate::schedule::steps::Schedule;
use pessimist_node::LocalSpan;

/// The limits of a search: its network and its budgets for faults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bounds {
    /// The behaviour of the network.
    pub network: Network,
    /// Maximum number of lost messages.
    pub drops: Budget,
    /// Maximum number of messages that arrive twice.
    pub duplicates: Budget,
    /// Maximum number of crashes. Clients do not crash.
    pub crashes: Budget,
    /// Maximum number of timers that fire, at all nodes together.
    pub timeouts: Budget,
    /// Maximum number of clock ticks.
    pub ticks: Budget,
    /// The time by which a clock advances at each tick.
    pub tick: LocalSpan,
    /// Whether a sync is done as soon as it is requested.
    pub syncs_at_once: bool,
    /// Whether to use symmetry: states that differ only by an exchange of interchangeable nodes are then visited only once.
    pub symmetry: bool,
}

impl Default for Bounds {
    /// Returns limits without faults, in which timers can fire as often as they are set.
    fn default() -> Self {
        Bounds {
            network: Network::Unordered,
            drops: Some(0),
            duplicates: Some(0),
            crashes: Some(0),
            timeouts: None,
            ticks: Some(0),
            tick: LocalSpan::seconds(1),
            syncs_at_once: false,
            symmetry: false,
        }
    }
}

impl Bounds {
    /// Returns an empty schedule for runs of this search.
    pub(super) fn schedule(&self) -> Schedule {
        Schedule { steps: Vec::new(), tick: self.tick, syncs_at_once: self.syncs_at_once }
    }
}

/// The behaviour of the network in a search.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Network {
    /// Messages arrive in any order, each at most once.
    #[default]
    Unordered,
    /// Messages arrive in any order, each any number of times. A message stays on its way for ever.
    Duplicating,
    /// Messages from one node to another arrive in the order in which they were sent.
    Ordered,
}

/// The reason why a scenario has no search space.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoSpace {
    /// The workload cannot be written as a fixed list of operations.
    Workload(Unlisted),
}
