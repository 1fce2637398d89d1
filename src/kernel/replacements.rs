//! Replaces single operations of a run, for the experiments that find the origin of a value.

use crate::world::World;
use pessimist_node::{Node, Op, OperationId};

/// An operation, and the one that takes its place; `None` leaves it out.
pub type Replacement = (OperationId, Option<Op>);

impl<N: Node> World<N> {
    /// Makes a world replace these operations when their clients get them.
    pub fn replace_operations(&mut self, replacements: Vec<Replacement>) {
        self.replacements = replacements;
    }
}
