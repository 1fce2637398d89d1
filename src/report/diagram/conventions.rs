//! The choices that are made once for a run, so that all its diagrams agree, and nothing jumps while a user steps.

use super::event_names::EventNames;
use super::labels::{Field, fields_of};
use pessimist_node::{Datum, EventId, Key, NodeId, Op, SortedMap, SortedSet, Step, bare, value_in};
use pessimist_scenario::{ChangeForm, Session};
use pessimist_trace::{EventKind, Trace};
use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;

/// Number of events at the start of a run from which fields and lanes are chosen. Our choice, like the next limits.
const SAMPLE: usize = 2000;
/// Maximum number of causes that are followed from a message to its request.
const LONGEST_CHAIN: usize = 96;
/// Maximum number of groups of lanes that are put in another order.
const MOST_MOVED: usize = 6;

/// One of a few colours that painters can tell apart; 0 is neutral.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Colour(u8);

impl Colour {
    /// The number of colours, with the neutral one.
    pub const COUNT: usize = 6;

    /// Returns a colour that is not neutral. The colours repeat.
    pub fn nth(number: usize) -> Self {
        Colour((number % (Colour::COUNT - 1)) as u8 + 1)
    }

    pub fn index(self) -> usize {
        usize::from(self.0)
    }
}

pub struct Conventions {
    /// All nodes, in the order of their lanes.
    pub lanes: Vec<NodeId>,
    pub names: EventNames,
    /// The colour of each value that a client has written.
    values: BTreeMap<Box<str>, Colour>,
    /// The colour of each of the trace's operations.
    operations: Vec<Colour>,
    /// The keys of the operations, each with the values that clients append to it.
    keys: BTreeMap<Key, BTreeSet<String>>,
    fields: SortedMap<&'static str, FieldUse>,
}

#[derive(Default)]
pub(super) struct FieldUse {
    /// The kinds of messages that have the field.
    pub kinds: SortedSet<&'static str>,
    pub varies: bool,
    first: Option<String>,
}

impl Conventions {
    pub fn from_session(session: &mut dyn Session) -> Self {
        let mut conventions = Conventions::from_trace(session.trace());
        let sampled = session.trace().len().min(SAMPLE) as u32;

        for (send, message) in session.excerpt(0..sampled, ChangeForm::Omitted).messages {
            let kind = session.trace().name(send);
            for Field { name, text, .. } in fields_of(kind, &message) {
                let usage = conventions.fields.entry(name).or_default();
                usage.kinds.insert(kind);
                usage.varies |= *usage.first.get_or_insert_with(|| text.clone()) != text;
            }
        }
        conventions
    }

    /// Returns the conventions for a run whose messages have no known contents.
    pub fn from_trace(trace: &Trace) -> Self {
        let mut values = BTreeMap::new();
        let mut operations = Vec::new();
        let mut used = 0;

        for record in trace.operations() {
            let fresh = Colour::nth(used);
            let colour = match value_in(&record.operation.op) {
                None | Some(Datum::Absent | Datum::List(_)) => fresh,
                Some(value) => *values.entry(bare(value).into()).or_insert(fresh),
            };
            used += usize::from(colour == fresh);
            operations.push(colour);
        }

        let keys = keys(trace);
        Conventions {
            lanes: lanes(trace),
            names: EventNames::from_trace(trace),
            values,
            operations,
            keys,
            fields: SortedMap::new(),
        }
    }

    pub(super) fn field(&self, name: &str) -> Option<&FieldUse> {
        self.fields.get(name)
    }

    pub(super) fn is_key(&self, text: &str) -> bool {
        self.keys.contains_key(text)
    }

    pub(super) fn is_appended(&self, key: &str, value: &str) -> bool {
        self.keys.get(key).is_some_and(|appended| appended.contains(value))
    }

    pub(super) fn colour_of_value(&self, text: &str) -> Option<Colour> {
        self.values.get(text).copied()
    }

    /// Returns the colour of the request that has led to an event. In a run without requests, each node has one for what it begins.
    pub(super) fn colour_of_cause(&self, trace: &Trace, event: EventId) -> Colour {
        let begins = |id: &EventId| {
            matches!(trace.record(*id).kind(), EventKind::Operation | EventKind::TimerFired | EventKind::Boot)
        };
        let mut causes = successors(Some(event), |id| trace.record(*id).cause()).take(LONGEST_CHAIN);
        let Some(beginning) = causes.find(begins) else { return Colour::default() };

        match (trace.operations().binary_search_by_key(&beginning, |record| record.event), trace.node(beginning)) {
            (Ok(index), _) => self.operations[index],
            (Err(_), Some(node)) if self.operations.is_empty() => Colour::nth(node.index()),
            _ => Colour::default(),
        }
    }
}

/// Returns the keys of a run's operations, each with the values that clients append to it.
fn keys(trace: &Trace) -> BTreeMap<Key, BTreeSet<String>> {
    let mut keys: BTreeMap<Key, BTreeSet<String>> = BTreeMap::new();
    for op in trace.operations().iter().map(|record| &record.operation.op) {
        for key in op.keys() {
            keys.entry(key).or_default();
        }
        for (key, value) in appends(op) {
            keys.entry(key).or_default().insert(value);
        }
    }
    keys
}

/// Returns the keys to which an operation appends, each with its value.
fn appends(op: &Op) -> Vec<(Key, String)> {
    if let Op::Append(key, value) = op {
        return vec![(key.clone(), bare(value))];
    }

    let Some(transaction) = op.transaction() else { return Vec::new() };
    let append = |step: &Step| match step {
        Step::Append(key, value) => Some((key.clone(), bare(value))),
        _ => None,
    };
    transaction.steps.iter().filter_map(append).collect()
}

/// Orders the lanes for short arrows, such as a server between its two clients. A group of more than two nodes keeps its order.
fn lanes(trace: &Trace) -> Vec<NodeId> {
    let mut units: Vec<&[NodeId]> = Vec::new();
    for group in trace.cluster().groups() {
        let size = if group.members.len() > 2 { group.members.len() } else { 1 };
        units.extend(group.members.chunks(size));
    }
    if units.len() > MOST_MOVED {
        return units.concat();
    }

    let sends = trace.ids().take(SAMPLE).filter(|id| trace.record(*id).kind() == EventKind::Send);
    let links: SortedSet<(NodeId, NodeId)> = sends.filter_map(|id| trace.node(id).zip(trace.peer(id))).collect();
    let total_length = |units: &[&[NodeId]]| -> usize {
        let order = units.concat();
        let position = |node: &NodeId| order.iter().position(|lane| lane == node).unwrap_or(0);
        links.iter().map(|(from, to)| position(from).abs_diff(position(to))).sum()
    };

    for from in 1..units.len() {
        for to in (0..from).rev() {
            let mut moved = units.clone();
            moved[to..=from].rotate_right(1);
            if total_length(&moved) < total_length(&units) {
                units = moved;
                break;
            }
        }
    }
    units.concat()
}
