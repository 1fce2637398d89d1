//! *Total order*: no two nodes deliver two messages in different orders.
//!
//! A node that never restarts has one sequence of deliveries. A restart begins another, because the node may deliver messages again, and the
//! old sequence goes on as far as the node remembers it. All sequences of different nodes must agree, also those that have ended.

use super::Message;
use crate::property::Property;
use crate::violation::{Context, Violation};
use pessimist_node::{EventId, NodeId, SortedMap};
use pessimist_trace::called;

#[derive(Clone, Debug, Default)]
pub struct Orders {
    sequences: Vec<Sequence>,
    /// The indexes of the sequences that each node's deliveries extend. The first has all that it remembers.
    open: SortedMap<NodeId, Vec<usize>>,
    /// For a first and a second sequence: of all messages that both have, the last in the second, with its event there.
    common: SortedMap<(usize, usize), (EventId, Message)>,
}

#[derive(Clone, Debug)]
struct Sequence {
    node: NodeId,
    /// The event in which each message was first delivered.
    events: SortedMap<Message, EventId>,
}

/// Another node has delivered the new message before one that this node has delivered already.
struct Conflict {
    other: NodeId,
    event: EventId,
    earlier: Message,
}

impl Orders {
    pub fn restart(&mut self, node: NodeId) {
        if let Some(remembered) = self.open.get(&node).map(|open| open[0]) {
            let since_boot = self.begin(node);
            self.open.insert(node, vec![remembered, since_boot]);
        }
    }

    /// Lets a node go on after its delivery in this event, or from the beginning.
    pub fn forget_after(&mut self, node: NodeId, last: Option<EventId>) {
        let Some(open) = self.open.get(&node) else { return };
        let old = self.sequences[open[0]].events.iter().map(|(message, event)| (*event, message.clone()));
        let kept: SortedMap<EventId, Message> = old.filter(|(event, _)| Some(*event) <= last).collect();

        let sequence = self.begin(node);
        self.open.insert(node, vec![sequence]);

        for (event, message) in kept {
            self.append(sequence, &message, event);
        }
    }

    pub fn delivered(&mut self, context: &mut Context, message: &Message) {
        let Context { at, node, cluster, .. } = *context;
        if !self.open.contains_key(&node) {
            let first = self.begin(node);
            self.open.insert(node, vec![first]);
        }

        if self.sequences.iter().any(|other| other.node != node && other.events.contains_key(message)) {
            context.evidence.judged(Property::TotalOrder);
        }

        let open = self.open[&node].clone();
        let conflicts = open.into_iter().map(|sequence| self.append(sequence, message, at.event));
        let Some(Conflict { other, event, earlier }) = conflicts.fold(None, Option::or) else { return };

        context.violations.report(Property::TotalOrder, || {
            let (me, them) = (called(cluster, node), called(cluster, other));
            let (one, two) = (earlier.describe(cluster), message.describe(cluster));

            Violation::new(Property::TotalOrder, at, node, format!("{me} and {them} deliver in different orders"))
                .saw(format!("{me} delivers {one}, then {two}"))
                .saw(format!("{them} delivers {two}, then {one}"))
                .blame([event])
        });
    }

    fn begin(&mut self, node: NodeId) -> usize {
        self.sequences.push(Sequence { node, events: SortedMap::new() });
        self.sequences.len() - 1
    }

    /// Adds a message to a sequence, and compares it with the others that have it: every message that both have must precede it there too.
    fn append(&mut self, here: usize, message: &Message, event: EventId) -> Option<Conflict> {
        if self.sequences[here].events.contains_key(message) {
            return None;
        }
        self.sequences[here].events.insert(message.clone(), event);

        let node = self.sequences[here].node;
        let mut conflict: Option<Conflict> = None;

        for (there, other) in self.sequences.iter().enumerate().filter(|(_, other)| other.node != node) {
            let Some(&theirs) = other.events.get(message) else { continue };

            match self.common.get(&(here, there)) {
                Some((last, earlier)) if *last > theirs => {
                    let found = Conflict { other: other.node, event: theirs, earlier: earlier.clone() };
                    conflict = conflict.filter(|first| first.other <= found.other).or(Some(found));
                }
                _ => _ = self.common.insert((here, there), (theirs, message.clone())),
            }
            self.common.insert((there, here), (event, message.clone()));
        }

        conflict
    }
}
