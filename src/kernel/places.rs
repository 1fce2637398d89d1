//! Finds the places in a protocol's source at which a handler has requested its effects, and the rules that handlers declare.

use crate::world::World;
use pessimist_node::{AppliedRule, Effect, EventId, KeptStep, Locator, Node, NodeId, RuleLog, Sink, StepPlaces};
use std::ops::Range;

impl<N: Node> World<N> {
    /// Makes a world note the places of the handler that a coming event starts. The run stays the same.
    pub fn start_locating(&mut self, handled: EventId) {
        self.locating = Some(Box::new((handled.0..handled.0 + 1, Locator::default())));
    }

    /// Returns the places that a world has noted since [`World::start_locating`].
    pub fn located_places(self) -> StepPlaces {
        self.locating.map(|locating| locating.1.finish()).unwrap_or_default()
    }

    /// Makes a world keep the steps that a program takes among these events. The run stays the same.
    pub fn start_keeping_steps(&mut self, events: Range<u32>) {
        self.locating = Some(Box::new((events, Locator::for_steps())));
    }

    /// Returns the steps that a world has kept since [`World::start_keeping_steps`].
    pub fn kept_steps(self) -> Vec<KeptStep> {
        self.locating.map(|locating| locating.1.into_steps()).unwrap_or_default()
    }

    /// Runs a world through these events, and returns the rules that their handlers declare. It stops after the step with which it has `most`.
    pub fn applied_rules(mut self, events: Range<u32>, log: RuleLog, most: usize) -> Vec<AppliedRule> {
        let end = events.end;
        self.locating = Some(Box::new((events, Locator::for_rules(log))));
        while self.events() < end && self.rules_so_far().len() < most {
            if self.step(&mut (&mut () as &mut dyn Sink<N>)).is_some() {
                break;
            }
        }
        self.rules_so_far().to_vec()
    }

    fn rules_so_far(&self) -> &[AppliedRule] {
        self.locating.as_ref().map_or(&[], |locating| locating.1.applied_rules())
    }

    /// Returns the messages and facts that wait for a node's sync, each as the event whose handler has requested it. The sync is that which
    /// the handler of the event `handled` has requested.
    pub fn held_events(&self, node: NodeId, handled: EventId) -> Vec<EventId> {
        let syncs = &self.processes[node.index()].disk.storage.syncs;
        let held = syncs.iter().filter(|sync| sync.id.cause == handled).flat_map(|sync| &sync.held);
        held.filter(|(effect, _)| matches!(effect, Effect::Send { .. } | Effect::Observe(_)))
            .map(|(_, by)| *by)
            .collect()
    }

    /// Returns whether a message that the handler of an event has requested waits for one of the node's syncs.
    pub fn has_held_message(&self, node: NodeId, handled: EventId) -> bool {
        let mut held = self.processes[node.index()].disk.storage.syncs.iter().flat_map(|sync| &sync.held);
        held.any(|(effect, by)| matches!(effect, Effect::Send { .. }) && *by == handled)
    }
}
