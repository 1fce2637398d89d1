//! How long nodes are in doubt: they have promised to commit something, and do not know whether they must.

use crate::history::Moment;
use pessimist_node::{Datum, NodeId, SimSpan, SortedMap};

/// The promises of nodes that wait for a decision.
#[derive(Clone, Debug, Default)]
pub struct Doubts {
    /// The promises whose decision the node does not know yet, each with its moment. A promise survives a crash.
    open: SortedMap<(NodeId, Datum), Moment>,
    longest: SimSpan,
}

impl Doubts {
    /// Records that a node has promised to commit something.
    pub fn prepared(&mut self, at: Moment, node: NodeId, about: &Datum) {
        self.open.entry((node, about.clone())).or_insert(at);
    }

    /// Records that a node knows a decision.
    pub fn settled(&mut self, at: Moment, node: NodeId, about: &Datum) {
        if let Some(since) = self.open.remove(&(node, about.clone())) {
            self.longest = self.longest.max(at.time.since(since.time));
        }
    }

    /// Returns the longest time for which a node was in doubt, up to now.
    pub fn longest(&self, now: Moment) -> SimSpan {
        let open = self.open.values().map(|since| now.time.since(since.time));
        open.fold(self.longest, SimSpan::max)
    }
}
