//! Notes the calls of handlers, so that they can be repeated without their world.

use crate::world::World;
use pessimist_node::{ClockReading, Effect, Node, NodeId};

/// The values that a handler has read from its context, and the effects that it has requested.
#[derive(Clone, Debug)]
pub struct HandlerCall<N: Node> {
    pub clock: ClockReading,
    pub chosen: Vec<u32>,
    pub effects: Vec<Effect<N>>,
}

impl<N: Node> World<N> {
    /// Returns the calls since the last use of this function, and goes on noting them. The run stays the same.
    pub fn take_calls(&mut self) -> Vec<HandlerCall<N>> {
        self.calls.replace(Vec::new()).unwrap_or_default()
    }

    /// Returns the unfinished effects of a node's calls: the writes that are not durable yet, and then all that waits for a sync.
    pub fn pending_effects(&self, node: NodeId) -> Vec<Effect<N>> {
        let storage = &self.processes[node.index()].disk.storage;
        let cached = storage.cache.iter().cloned().map(Effect::Write);
        let held = storage.syncs.iter().flat_map(|sync| &sync.held).map(|(effect, _)| effect.clone());
        cached.chain(held).collect()
    }

    /// Returns the number of calls that have read a clock so far.
    pub fn clock_reads(&self) -> u32 {
        self.clock_reads
    }
}
