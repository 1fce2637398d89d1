//! *Total order*: no two nodes deliver two messages in different orders.
//!
//! A node that never restarts has one sequence of deliveries. A restart begins another, because the node may deliver messages again, and the
//! old sequence goes on as far as the node remembers it. All sequences of different nodes must agree, also those that have ended.
//!
//! Messages are numbered in the order of their first deliveries. Two sequences whose numbers both rise agree, so a correct run usually needs
//! no comparison at all. The judge stops at the first violation.

use super::Message;
use crate::property::Property;
use crate::violation::{Context, Violation};
use pessimist_node::{EventId, NodeId};
use pessimist_trace::called;
use std::collections::BTreeMap;

/// The position of a message in [`Orders::messages`].
type Number = usize;

#[derive(Clone, Debug, Default)]
pub struct Orders {
    sequences: Vec<Sequence>,
    /// The indexes of the sequences that each node's deliveries extend. The first has all that it remembers.
    open: BTreeMap<NodeId, Vec<usize>>,
    /// Each message, with the indexes of the sequences that have it.
    messages: Vec<(Message, Vec<usize>)>,
    numbers: BTreeMap<Message, Number>,
    /// The indexes of the sequences whose numbers do not always rise.
    unsorted: Vec<usize>,
    is_broken: bool,
}

#[derive(Clone, Debug)]
struct Sequence {
    node: NodeId,
    /// The first delivery of each message, in order.
    deliveries: Vec<(Number, EventId)>,
    /// The position of each message in `deliveries`.
    positions: BTreeMap<Number, usize>,
    is_sorted: bool,
}

/// Another node has delivered the new message before one that this node has delivered already.
struct Conflict {
    other: NodeId,
    event: EventId,
    earlier: Number,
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
        let mut kept = self.sequences[open[0]].deliveries.clone();
        kept.retain(|(_, event)| Some(*event) <= last);

        let sequence = self.begin(node);
        self.open.insert(node, vec![sequence]);
        kept.into_iter().for_each(|(number, event)| self.append(sequence, number, event));
    }

    pub fn delivered(&mut self, context: &mut Context, message: &Message) {
        let Context { at, node, cluster, .. } = *context;
        if self.is_broken {
            return;
        }
        if !self.open.contains_key(&node) {
            let first = self.begin(node);
            self.open.insert(node, vec![first]);
        }

        let number = self.number(message);
        if self.messages[number].1.iter().any(|other| self.sequences[*other].node != node) {
            context.evidence.judged(Property::TotalOrder);
        }

        let mut conflict = None;
        for sequence in self.open[&node].clone() {
            if !self.sequences[sequence].positions.contains_key(&number) {
                self.append(sequence, number, at.event);
                conflict = conflict.or_else(|| self.conflict(sequence, number));
            }
        }
        let Some(Conflict { other, event, earlier }) = conflict else { return };

        self.is_broken = true;
        context.violations.report(Property::TotalOrder, || {
            let (me, them) = (called(cluster, node), called(cluster, other));
            let (one, two) = (self.messages[earlier].0.describe(cluster), message.describe(cluster));

            Violation::new(Property::TotalOrder, at, node, format!("{me} and {them} deliver in different orders"))
                .saw(format!("{me} delivers {one}, then {two}"))
                .saw(format!("{them} delivers {two}, then {one}"))
                .blame([event])
        });
    }

    fn begin(&mut self, node: NodeId) -> usize {
        self.sequences.push(Sequence { node, deliveries: Vec::new(), positions: BTreeMap::new(), is_sorted: true });
        self.sequences.len() - 1
    }

    fn number(&mut self, message: &Message) -> Number {
        *self.numbers.entry(message.clone()).or_insert_with(|| {
            self.messages.push((message.clone(), Vec::new()));
            self.messages.len() - 1
        })
    }

    fn append(&mut self, index: usize, number: Number, event: EventId) {
        let sequence = &mut self.sequences[index];
        if sequence.is_sorted && sequence.deliveries.last().is_some_and(|(last, _)| *last > number) {
            sequence.is_sorted = false;
            self.unsorted.push(index);
        }

        sequence.positions.insert(number, sequence.deliveries.len());
        sequence.deliveries.push((number, event));
        self.messages[number].1.push(index);
    }

    /// Compares a sequence that ends with a message with the others that have it: no message that both have may follow it there.
    fn conflict(&self, index: usize, number: Number) -> Option<Conflict> {
        let own = &self.sequences[index];
        let suspects = if own.is_sorted { &self.unsorted } else { &self.messages[number].1 };

        let with = |other: &Sequence| {
            let ((_, event), later) = other.deliveries[*other.positions.get(&number)?..].split_first()?;
            let (earlier, _) = later.iter().rfind(|(later, _)| own.positions.contains_key(later))?;
            Some(Conflict { other: other.node, event: *event, earlier: *earlier })
        };
        let others = suspects.iter().map(|other| &self.sequences[*other]).filter(|other| other.node != own.node);
        others.filter_map(with).min_by_key(|conflict| conflict.other)
    }
}
