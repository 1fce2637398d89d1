//! The states, messages and values that a condition is judged in.
//!
//! One evaluation serves single states and proofs. A [`World`] lists for each node the states that it may have, each with the [`Truth`] that
//! it has this one. In a single state all of these are constants, and so is the result. In a proof they are the inputs of a circuit.

use crate::{Data, Message};
use pessimist_node::{Cluster, NodeId, SortedMap};
use std::ops::Not;
use std::sync::Arc;

/// A constant, or a wire of a circuit. The lowest bit negates it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Truth(pub u32);

impl Truth {
    pub const FALSE: Truth = Truth(0);
    pub const TRUE: Truth = Truth(1);

    pub fn constant(is_true: bool) -> Truth {
        Truth(is_true.into())
    }
}

impl Not for Truth {
    type Output = Truth;

    fn not(self) -> Truth {
        Truth(self.0 ^ 1)
    }
}

/// Builds a circuit.
pub trait Gates {
    /// Returns the conjunction of two different wires, of which none is a constant.
    fn gate(&mut self, a: Truth, b: Truth) -> Truth;

    fn and(&mut self, a: Truth, b: Truth) -> Truth {
        match (a.min(b), a.max(b)) {
            (Truth::FALSE, _) => Truth::FALSE,
            (Truth::TRUE, other) => other,
            (a, b) if a == b => a,
            (a, b) if a == !b => Truth::FALSE,
            (a, b) => self.gate(a, b),
        }
    }

    fn or(&mut self, a: Truth, b: Truth) -> Truth {
        !self.and(!a, !b)
    }
}

/// The gates for a single state, in which everything is known.
pub(crate) struct Constants;

impl Gates for Constants {
    fn gate(&mut self, _: Truth, _: Truth) -> Truth {
        unreachable!("a single state has only constants")
    }
}

/// A copy of a message that may exist.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Possible {
    pub message: Message,
    pub is_on_its_way: Truth,
    pub was_sent: Truth,
}

/// The value of a term.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Value {
    Is(Data),
    /// A value lacks this part, such as an item beyond the end of a list. A comparison with it is false.
    Missing,
    /// A node is down or lacks this field, or no fact has shown the value yet. A comparison with it is neither true nor false.
    Unknown,
}

/// The values that a term may have, each with the truth that it has this one.
pub(crate) type Cases = Vec<(Truth, Value)>;

/// A node, and the name of one of its fields.
pub(crate) type NodeField = (NodeId, Arc<str>);

#[derive(Clone, Debug)]
pub struct World {
    pub(crate) cluster: Cluster,
    /// For each node, its possible states as records.
    pub(crate) nodes: Vec<Vec<(Truth, Data)>>,
    /// The messages, each also as a record.
    pub(crate) messages: Vec<(Possible, Data)>,
    /// The values of one condition's subjects.
    pub(crate) subjects: Vec<Option<Data>>,
    /// The values from which that condition's changes count; `None` before the moment of the label.
    pub(crate) starts: Vec<Option<Data>>,
    /// The cases of each field that was needed so far, for nodes with several possible states.
    pub(crate) fields: SortedMap<NodeField, Cases>,
}

impl World {
    /// Creates a world without a past, in which each node has exactly one of its listed states.
    pub fn new(cluster: &Cluster, nodes: Vec<Vec<(Truth, Data)>>, messages: Vec<Possible>) -> Self {
        World {
            cluster: cluster.clone(),
            nodes,
            messages: with_records(messages),
            subjects: Vec::new(),
            starts: Vec::new(),
            fields: SortedMap::new(),
        }
    }

    /// Creates a single state, in which no other messages were sent than those on their way.
    pub fn from_state(cluster: &Cluster, nodes: &[Data], messages: &[Message]) -> Self {
        let nodes = nodes.iter().map(|node| vec![(Truth::TRUE, node.clone())]);
        World::new(cluster, nodes.collect(), messages.iter().cloned().map(Possible::in_flight).collect())
    }
}

impl Possible {
    pub(crate) fn in_flight(message: Message) -> Possible {
        Possible { message, is_on_its_way: Truth::TRUE, was_sent: Truth::TRUE }
    }
}

impl Value {
    pub fn known(data: Option<&Data>) -> Value {
        data.cloned().map_or(Value::Unknown, Value::Is)
    }
}

pub(crate) fn with_records(messages: Vec<Possible>) -> Vec<(Possible, Data)> {
    let records: Vec<Data> = messages.iter().map(|possible| possible.message.record()).collect();
    messages.into_iter().zip(records).collect()
}
