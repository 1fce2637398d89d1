//! The planned faults that did not happen in a run. They leave no event, so the simulator reports them at the end.

use super::Judge;
use pessimist_node::{FactKind, SimTime};

/// The reason why a planned fault never happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Skip {
    /// It is aimed at a leader or a follower, and no node has led in the whole run.
    NoLeader,
    /// It found no node at this time, or at any later one.
    NoNode(SimTime),
    /// It waits for a fact that was never reported.
    NoFact(FactKind),
    /// It waits for another event that did not occur.
    NoTrigger,
}

/// Returns the faults that never happened, each with its position in the scenario.
pub fn skipped_faults(judge: &Judge) -> &[(usize, Skip)] {
    &judge.skipped
}

/// Records the faults that never happened.
pub fn set_skipped_faults(judge: &mut Judge, skipped: Vec<(usize, Skip)>) {
    judge.skipped = skipped;
}
