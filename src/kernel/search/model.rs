//! The search space for one type of node: the settings of a search, and its tables.

use super::bounds::Bounds;
use super::machine::Rules;
use super::symmetry::Renaming;
use super::tables::Tables;
use crate::{Command, Plan};
use pessimist_node::{Node, NodeId, OperationId, Watcher};
use std::sync::Arc;

/// All states of a world of one type of node, watched by `W`.
pub struct Machines<N: Node, W: Watcher> {
    pub(super) plan: Arc<Plan>,
    pub(super) config: N::Config,
    pub(super) bounds: Bounds,
    pub(super) commands: Vec<Command>,
    /// Each client that receives operations, with the numbers of its commands.
    pub(super) clients: Vec<(NodeId, Vec<u32>)>,
    pub(super) tables: Tables<N, W>,
    /// All exchanges of interchangeable nodes. Empty if the search does not use symmetry.
    pub(super) renamings: Vec<Renaming>,
    pub(super) first: Vec<u32>,
    pub(super) marks: u64,
}

impl<N: Node, W: Watcher> Machines<N, W> {
    pub(super) fn nodes(&self) -> usize {
        self.plan.cluster.len()
    }

    pub(super) fn rules(&self, node: NodeId) -> Rules<'_, N> {
        let Bounds { tick, syncs_at_once, .. } = self.bounds;
        Rules { plan: &self.plan, config: &self.config, node, tick, syncs_at_once }
    }

    /// Returns the position in `clients` of the client that received an operation.
    pub(super) fn client_of(&self, operation: OperationId) -> Option<u16> {
        let client = self.commands.get(operation.0 as usize)?.client;
        self.clients.iter().position(|(other, _)| *other == client).map(|place| place as u16)
    }
}
