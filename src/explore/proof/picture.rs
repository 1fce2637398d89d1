//! States and steps in words.

use super::parts::{Parts, Pools, State, Step};
use pessimist_condition::{Data, Message, World};
use pessimist_kernel::{How, LocalEvent};
use pessimist_node::NodeId;
use std::sync::Arc;

/// A state for people.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Picture {
    /// For each node, its fields and their values in words. A node that is down has the fields of its disk.
    pub nodes: Vec<Vec<(String, String)>>,
    pub down: Vec<NodeId>,
    pub messages: Vec<Message>,
}

/// A step for people.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Move {
    pub node: NodeId,
    /// `p2 receives Commit from tm`
    pub words: String,
    /// The message that arrives or is lost.
    pub message: Option<Message>,
    pub sends: Vec<Message>,
}

impl Picture {
    pub(super) fn new(parts: &Parts, pools: &Pools, state: &State) -> Picture {
        let down = parts.cluster.ids().filter(|node| parts.state(state.nodes[node.index()]).is_down);
        Picture {
            nodes: state.nodes.iter().map(|node| fields(parts, pools, *node)).collect(),
            down: down.collect(),
            messages: state.messages.iter().map(|message| parts.message(*message).clone()).collect(),
        }
    }
}

fn fields(parts: &Parts, pools: &Pools, number: u32) -> Vec<(String, String)> {
    let shown = shown_fields(parts, pools, number).into_iter();
    shown.map(|(name, value)| (name.to_string(), value.words(&parts.cluster))).collect()
}

/// Returns a node's own fields, and also its disk and its timers if they can differ while these are the same.
pub(super) fn shown_fields<'a>(parts: &'a Parts, pools: &Pools, number: u32) -> Vec<&'a (Arc<str>, Data)> {
    let state = parts.state(number);
    let (own, others) = state.record.fields().split_at(state.own);
    let alike = pools
        .states
        .iter()
        .filter(|other| parts.node_of(**other) == parts.node_of(number))
        .map(|other| parts.state(*other));
    let alike: Vec<_> =
        alike.filter(|other| other.is_down == state.is_down && other.record.fields().starts_with(own)).collect();
    let telling = others.iter().filter(|field| alike.iter().any(|other| !other.record.fields().contains(field)));
    own.iter().chain(telling).collect()
}

impl Move {
    pub(super) fn new(parts: &Parts, step: &Step) -> Move {
        let (cluster, message) = (&parts.cluster, step.message.map(|message| parts.message(message)));
        let (node, name) = (cluster.id(step.node), cluster.name(cluster.id(step.node)));
        let words = match (message, &step.local.event) {
            (Some(message), _) if step.how == How::Lost => format!("{} is lost", message.words(cluster)),
            (Some(message), _) => {
                let again = if step.how == How::Copied { ", and may receive it again" } else { "" };
                format!("{name} receives {} from {}{again}", message.content(cluster), cluster.name(message.from))
            }
            (_, LocalEvent::Timer(kind)) => format!("{name}'s timer {kind} fires"),
            (_, LocalEvent::Operation) => format!("{name} starts its next operation"),
            (_, LocalEvent::Synced) => format!("{name}'s disk completes a sync"),
            (_, LocalEvent::Crash) => format!("{name} CRASHES"),
            (_, LocalEvent::Restart | LocalEvent::Message) => format!("{name} restarts"),
        };
        let sends = step.sends.iter().map(|message| parts.message(*message).clone()).collect();
        Move { node, words, message: message.cloned(), sends }
    }
}

/// Returns a state as formulas see it.
pub(super) fn world(parts: &Parts, state: &State) -> World {
    let nodes: Vec<Data> = state.nodes.iter().map(|node| parts.state(*node).record.clone()).collect();
    let messages: Vec<Message> = state.messages.iter().map(|message| parts.message(*message).clone()).collect();
    World::from_state(&parts.cluster, &nodes, &messages)
}
