//! Converts states and messages of any protocol to the values that conditions see.

use super::runner::caught;
use pessimist_condition::{Data, Message, Number};
use pessimist_node::{ClockReading, Cluster, Ctx, Kinds, Node, NodeId, SET_MARK, with_marked_sets};
use pessimist_trace::{Selection, Tree, selected_tree};
use serde::Serialize;
use std::sync::Arc;

type Fields = Vec<(Arc<str>, Data)>;

/// A node at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeState {
    /// A record with the node's own fields, and then `down`, `disk`, `timers`, `role` and `term` unless it has such fields itself.
    /// A node that is down has no role.
    pub record: Data,
    /// The number of its own fields. While the node is down, these are the fields of its disk.
    pub own: usize,
    pub is_down: bool,
    pub disk: Data,
}

/// Converts the selected fields of a node. The disk is `None` unless it is selected too.
pub fn node_state<N: Node>(
    node: NodeId,
    (state, disk, timers): (Option<&N>, &N::Disk, &[&str]),
    config: &N::Config,
    cluster: &Cluster,
    selection: &Selection,
) -> NodeState {
    let stored = selection.field("disk").map_or(Data::None, |selection| value_of(disk, cluster, selection));
    let mut fields = match state {
        Some(state) => fields_of(value_of(state, cluster, selection)),
        None => fields_of(value_of(disk, cluster, selection)),
    };
    let own = fields.len();
    let term = match state {
        Some(state) => term_in_badge(state),
        None => selection.field("term").and_then(|_| term_after_restart::<N>(node, disk, config, cluster)),
    };
    let others = [
        ("down", Some(Data::flag(state.is_none()))),
        ("disk", Some(stored.clone())),
        ("timers", Some(Data::List(timers.iter().map(|kind| Data::Word((*kind).into())).collect()))),
        ("role", state.map(|state| Data::Word(state.badge().role.into()))),
        ("term", term),
    ];
    for (name, value) in others {
        let is_taken = fields.iter().any(|field| *field.0 == *name);
        fields.extend(value.filter(|_| !is_taken).map(|value| (name.into(), value)));
    }
    NodeState { record: Data::Record("".into(), fields.into()), own, is_down: state.is_none(), disk: stored }
}

fn term_in_badge<N: Node>(state: &N) -> Option<Data> {
    Some(Data::Number(i128::from(state.badge().term?).into()))
}

/// Returns the term with which a node would boot from its disk. Without it, each crash would break `each a: a.term <= 9`.
fn term_after_restart<N: Node>(node: NodeId, disk: &N::Disk, config: &N::Config, cluster: &Cluster) -> Option<Data> {
    let state = booted::<N>(node, disk, config, cluster)?;
    let own = fields_of(value_of(&state, cluster, &Selection::from_path(&["term"])))
        .into_iter()
        .find(|(name, _)| **name == *"term");
    own.map(|(_, term)| term).or_else(|| term_in_badge(&state))
}

/// Describes a node's disk in the protocol's own phrases: those with which the node would boot from it, but not from a blank disk.
pub fn disk_phrases<N: Node>(node: NodeId, disk: &N::Disk, config: &N::Config, cluster: &Cluster) -> Vec<String> {
    let phrases =
        |disk: &N::Disk| booted::<N>(node, disk, config, cluster).map_or(Vec::new(), |it| it.knows(cluster));
    let blank = phrases(&N::blank_disk(config));
    phrases(disk).into_iter().filter(|phrase| !phrase.is_empty() && !blank.contains(phrase)).collect()
}

/// Boots a node outside the run. Returns `None` if that would start a process, or if the boot fails.
fn booted<N: Node>(node: NodeId, disk: &N::Disk, config: &N::Config, cluster: &Cluster) -> Option<N> {
    if N::starts_processes(config) {
        return None;
    }
    let mut effects = Vec::new();
    let mut first = |_| 0;
    let mut ctx = Ctx::<N>::new(node, cluster, ClockReading::default(), &mut effects, &mut first);
    caught(|| N::boot(&mut ctx, config, disk)).ok()
}

pub fn message<N: Node>(from: NodeId, to: NodeId, msg: &N::Msg, cluster: &Cluster) -> Message {
    let fields = match value_of(msg, cluster, Selection::whole()) {
        Data::Word(_) => Vec::new(),
        content => fields_of(content),
    };
    Message { kind: msg.kind().into(), from, to, fields: fields.into() }
}

/// Returns the fields of a record. Any other value is the single field `value`.
fn fields_of(value: Data) -> Fields {
    match value {
        Data::Record(_, fields) => fields.to_vec(),
        value => vec![("value".into(), value)],
    }
}

fn value_of(value: &impl Serialize, cluster: &Cluster, selection: &Selection) -> Data {
    data(&with_marked_sets(|| selected_tree(value, cluster, selection)), cluster)
}

fn data(tree: &Tree, cluster: &Cluster) -> Data {
    let all = |trees: &[Tree]| trees.iter().map(|tree| data(tree, cluster)).collect();
    match tree {
        Tree::Word(word) if word == "none" => Data::None,
        Tree::Word(word) => match (cluster.find(word), Number::parse(word)) {
            (Some(node), _) => Data::Node(node),
            (None, Some(number)) => Data::Number(number),
            (None, None) => Data::Word(word.as_str().into()),
        },
        Tree::Text(text) => Data::from_text(text, cluster),
        Tree::Sequence(items) => Data::List(all(items)),
        Tree::Map(entries) => {
            Data::Map(entries.iter().map(|(key, value)| (data(key, cluster), data(value, cluster))).collect())
        }
        Tree::Struct(name, fields) => Data::Record(
            (*name).into(),
            fields.iter().map(|(name, value)| ((*name).into(), data(value, cluster))).collect(),
        ),
        Tree::Named(SET_MARK, items) => match data(items, cluster) {
            Data::List(items) => Data::Set(items),
            other => other,
        },
        Tree::Named(name, content) => Data::Record((*name).into(), fields_of(data(content, cluster)).into()),
        Tree::LeftOut(count) => Data::LeftOut(*count),
        Tree::Log(_) | Tree::Closed { .. } => unreachable!("only a comparison has these"),
    }
}
