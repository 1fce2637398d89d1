//! Properties of locks: *MutualExclusion* (Dijkstra, 1965) and *FencingOrder* (Kleppmann, 2016).
//!
//! A node holds the lock from the fact `Acquired` until the fact `Released`, or until it crashes. A lease that expires while
//! its holder is paused does not count as released, because the holder does not know that it has expired.
//!
//! The token of a write is the last one that its client acquired before the write ended. If the client acquired none during
//! the write, it is the last one from before the write began. A resource has seen a token as soon as it applies a write with
//! that token.

use crate::claim::Property;
use crate::history::{Ending, OperationHistory};
use crate::violation::Context;
use crate::violation::Violation;
use pessimist_node::{EventId, Key, NodeId, OperationId, SortedMap};

/// The nodes that hold the lock, the token of each write, and the tokens that resources have seen.
#[derive(Clone, Debug, Default)]
pub struct Locks {
    holders: Vec<Holder>,
    /// The last token that each client acquired.
    last: SortedMap<NodeId, u64>,
    /// The first operation of each client since its last crash. It has forgotten earlier ones, so they get no new token.
    first: SortedMap<NodeId, OperationId>,
    /// The token of each write.
    tokens: SortedMap<OperationId, u64>,
    /// The largest token that each resource has seen, with the write that carried it.
    heard: SortedMap<NodeId, (u64, OperationId, EventId)>,
}

/// A node that holds the lock.
#[derive(Clone, Debug)]
struct Holder {
    node: NodeId,
    /// The name of the lock. [`Fact::Acquired`](pessimist_node::Fact::Acquired) has none.
    key: Option<Key>,
    token: u64,
    since: EventId,
}

impl Locks {
    /// Records that a client begins an operation, with the token that it has, if any.
    pub fn invoked(&mut self, client: NodeId, operation: OperationId) {
        self.first.entry(client).or_insert(operation);
        self.tokens.extend(self.last.get(&client).map(|token| (operation, *token)));
    }

    /// Checks *MutualExclusion*: at most one node holds a lock.
    pub fn acquired(&mut self, context: &mut Context, key: Option<&Key>, token: u64) {
        let Context { at, node, cluster, .. } = *context;
        let first = self.first.get(&node).copied();
        let is_waiting = |it: &&OperationHistory| {
            it.client == node && it.ending == Ending::Pending && first.is_some_and(|first| first <= it.id)
        };
        let waiting = context.history.operations().filter(is_waiting).map(|it| (it.id, token));
        self.last.insert(node, token);
        self.tokens.extend(waiting);
        self.released(node, key);
        if let Some(first) = self.holders.iter().find(|holder| holder.key.as_ref() == key) {
            context.violations.report(Property::MutualExclusion, || {
                let (one, other) = (cluster.name(first.node), cluster.name(node));
                let lock = key.map(|key| format!(" {key}")).unwrap_or_default();
                Violation::new(Property::MutualExclusion, at, node, format!("two nodes hold the lock{lock}"))
                    .saw(format!("{one} has held it since {}, token {}", first.since, first.token))
                    .saw(format!("{other} has held it since {}, token {token}", at.event))
                    .blame([first.since])
            });
        }
        self.holders.push(Holder { node, key: key.cloned(), token, since: at.event });
    }

    /// Records that a node does not hold a lock any more, if it did.
    pub fn released(&mut self, node: NodeId, key: Option<&Key>) {
        self.holders.retain(|holder| holder.node != node || holder.key.as_ref() != key);
    }

    /// Records that a node holds no lock any more.
    pub fn crashed(&mut self, node: NodeId) {
        self.holders.retain(|holder| holder.node != node);
        self.first.remove(&node);
    }

    /// Checks *FencingOrder*: a resource applies no write whose token is older than one that it has seen.
    pub fn applied(&mut self, context: &mut Context, operation: Option<OperationId>) {
        let Context { at, node, cluster, .. } = *context;
        let Some((operation, token)) = operation.and_then(|id| Some((id, *self.tokens.get(&id)?))) else {
            return;
        };
        context.evidence.judged(Property::FencingOrder);
        match self.heard.get(&node).copied() {
            Some((newest, before, event)) if newest > token => {
                let history = &*context.history;
                context.violations.report(Property::FencingOrder, || {
                    let tell = |operation| history.tell_operation(cluster, Some(operation));
                    let (me, what, first) = (cluster.name(node), tell(operation), tell(before));
                    let headline = format!("{me} accepts {what} with token {token} after token {newest}");
                    Violation::new(Property::FencingOrder, at, node, headline)
                        .saw(format!("{me} accepted {first} with token {newest} in {event}"))
                        .saw(format!("{me} accepted {what} with token {token} in {}", at.event))
                        .blame([event])
                });
            }
            _ => {
                self.heard.insert(node, (token, operation, at.event));
            }
        }
    }
}
