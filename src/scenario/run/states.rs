//! Converts states and messages of any protocol to the values that formulas see.

use pessimist_condition::internal::{Data, Message};
use pessimist_node::{Cluster, Kinds, Node, NodeId};
use pessimist_trace::{Tree, tree_of};
use std::sync::Arc;

type Fields = Vec<(Arc<str>, Data)>;

/// A node at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeState {
    /// A record with the node's own fields, and then `down`, `disk`, `timers`, `role` and `term` unless it has such fields itself.
    pub record: Data,
    /// The number of its own fields. While the node is down, these are the fields of its disk.
    pub own: usize,
    pub is_down: bool,
}

pub fn node_state<N: Node>(state: Option<&N>, disk: &N::Disk, timers: &[&str], cluster: &Cluster) -> NodeState {
    let disk = data(&tree_of(disk, cluster), cluster);
    let mut fields = match state {
        Some(state) => fields_of(data(&tree_of(state, cluster), cluster)),
        None => fields_of(disk.clone()),
    };
    let (own, badge) = (fields.len(), state.map(N::badge));
    let others = [
        ("down", Some(Data::flag(state.is_none()))),
        ("disk", Some(disk)),
        ("timers", Some(Data::List(timers.iter().map(|kind| Data::Word((*kind).into())).collect()))),
        ("role", badge.as_ref().map(|badge| Data::Word(badge.role.into()))),
        ("term", badge.and_then(|badge| badge.term).map(|term| Data::Number(term.into()))),
    ];
    for (name, value) in others {
        let is_taken = fields.iter().any(|field| *field.0 == *name);
        fields.extend(value.filter(|_| !is_taken).map(|value| (name.into(), value)));
    }
    NodeState { record: Data::Record("".into(), fields.into()), own, is_down: state.is_none() }
}

pub fn message<N: Node>(from: NodeId, to: NodeId, msg: &N::Msg, cluster: &Cluster) -> Message {
    let fields = match data(&tree_of(msg, cluster), cluster) {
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

fn data(tree: &Tree, cluster: &Cluster) -> Data {
    let all = |trees: &[Tree]| trees.iter().map(|tree| data(tree, cluster)).collect();
    match tree {
        Tree::Word(word) if word == "none" => Data::None,
        Tree::Word(word) => match (cluster.find(word), word.parse()) {
            (Some(node), _) => Data::Node(node),
            (None, Ok(number)) => Data::Number(number),
            (None, Err(_)) => Data::Word(word.as_str().into()),
        },
        Tree::Text(text) => Data::Word(text.as_str().into()),
        Tree::Sequence(items) => Data::List(all(items)),
        Tree::Map(entries) => {
            Data::Map(entries.iter().map(|(key, value)| (data(key, cluster), data(value, cluster))).collect())
        }
        Tree::Struct(name, fields) => Data::Record(
            (*name).into(),
            fields.iter().map(|(name, value)| ((*name).into(), data(value, cluster))).collect(),
        ),
        Tree::Named(name, content) => Data::Record((*name).into(), fields_of(data(content, cluster)).into()),
        Tree::Log(_) | Tree::LeftOut(_) => unreachable!("a whole tree has no chunks, and omits nothing"),
    }
}
