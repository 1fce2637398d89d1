//! The sizes of messages by sender and receiver.

use pessimist_node::{Event, Node, NodeId, Sink, SortedMap, What, wire_size};

/// Measures how many bytes each node sends to each other node. Like [`Meter`](super::Meter), it serializes every message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Traffic {
    links: SortedMap<(NodeId, NodeId), u64>,
}

impl Traffic {
    /// Iterates over the pairs of sender and receiver, each with the size of all messages that were sent, in bytes.
    pub fn links(&self) -> impl Iterator<Item = ((NodeId, NodeId), u64)> + '_ {
        self.links.iter().map(|(link, bytes)| (*link, *bytes))
    }
}

impl FromIterator<((NodeId, NodeId), u64)> for Traffic {
    fn from_iter<I: IntoIterator<Item = ((NodeId, NodeId), u64)>>(links: I) -> Self {
        Traffic { links: links.into_iter().collect() }
    }
}

impl<N: Node> Sink<N> for Traffic {
    fn event(&mut self, event: &Event<'_, N>) {
        if let (What::Send { to, msg, .. }, Some(from)) = (&event.what, event.node) {
            *self.links.entry((from, *to)).or_default() += wire_size(*msg);
        }
    }
}
