//! The questions that only a simulated run can answer, because it can repeat its steps and knows the states of its nodes.

use super::located::Located;
use super::session::Inside;
use pessimist_check::Claim;
use pessimist_condition::{Condition, Observed};
use pessimist_explain::Tape;
use pessimist_kernel::RuleId;
use pessimist_node::{AppliedRule, EventId, KeptStep, Move, NodeId, Rule, RuleBox, RuleUse};
use pessimist_trace::Tree;
use std::ops::Range;
use std::sync::Arc;

/// The simulation behind a [session](crate::Session::simulation).
pub trait Simulation {
    /// Like [`Session::state`](crate::Session::state), with all items of long sequences.
    fn whole_state(&mut self, at: EventId, node: NodeId) -> Option<Tree>;

    /// Describes what each node knows after an event and its effects, in the order of the cluster: see
    /// [`Node::knows`](pessimist_node::Node::knows). A node that is down knows nothing.
    fn knowledge(&mut self, at: EventId) -> Vec<Vec<String>>;

    /// Returns the parts of a node that its picture shows, after an event and its effects. Returns `None` while the node is down.
    fn inside(&mut self, at: EventId, node: NodeId) -> Option<Inside>;

    /// Returns the operations that a node offers after an event and its effects: see [`Node::moves`](pessimist_node::Node::moves).
    fn moves(&mut self, at: EventId, node: NodeId) -> Vec<Move>;

    /// Describes the durable content of a node's disk after an event, in the protocol's phrases.
    fn disk_phrases(&mut self, at: EventId, node: NodeId) -> Vec<String>;

    /// Returns the number of unsynced writes that a node loses in a crash.
    fn lost_writes(&mut self, crash: EventId, node: NodeId) -> usize;

    /// Repeats the step that has handled an event, or that has made it, to find its places in the protocol's source. This can wait for a
    /// program. Returns `None` if no handler belongs to the event.
    fn locate(&mut self, at: EventId) -> Option<Located>;

    /// Returns the boxes whose rules the protocol's handlers declare.
    fn rule_boxes(&self) -> &[&'static RuleBox];

    /// Repeats the step that has handled an event, or that has made it, and returns the rules that it declares.
    fn rules_at(&mut self, at: EventId) -> Vec<AppliedRule>;

    /// Repeats the handlers of these events, and returns the wanted ones of the rules that they declare, and all that they break. It stops
    /// after the step with which it has `most`.
    fn rules_in(
        &self,
        events: Range<u32>,
        is_wanted: &dyn Fn(Rule, RuleUse) -> bool,
        most: usize,
    ) -> Vec<AppliedRule>;

    /// Replays the run and judges a condition after each step. Each change has the first event of its step.
    fn observe(&mut self, condition: &Arc<Condition>) -> Option<Observed>;

    /// Repeats the run, and returns the steps that a program has taken among these events. A protocol in Rust has none.
    fn program_steps(&mut self, events: Range<u32>) -> Vec<KeptStep>;

    /// Returns the tape of the whole run, if the run is short and its handlers can be repeated.
    fn whole_tape(&self) -> Option<Arc<dyn Tape>>;

    /// Returns whether messages of the step of this event still wait for a sync at the end of the run.
    fn waits_for_sync(&self, step: EventId) -> bool;

    /// Returns how often a rule of the scenario applied.
    fn applied(&self, rule: RuleId) -> u32;

    /// Returns the total size of the sent messages in bytes, if the digest was computed.
    fn message_bytes(&self) -> Option<u64>;

    /// Lets charts explain an event as the critical step of a missed claim.
    fn mark_critical(&mut self, event: EventId, claim: &Claim);

    /// Returns whether the work of a [fork](crate::Session::fork) was stopped.
    fn is_stopped(&self) -> bool;
}
