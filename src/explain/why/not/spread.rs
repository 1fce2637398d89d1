//! The way of a broadcast through a group: the messages that carry it, and the nodes that have it.
//!
//! A trace does not show what a message carries. A copy is a message that the broadcast itself sends, or one of the same kind that a
//! node sends when it receives a copy. A protocol can also pass a broadcast on later, as gossip does, or in a message of another kind. So
//! other messages of a node that has it are possible copies.

use crate::why::attempts::origin;
use pessimist_node::{EventId, Fact, NodeId, SortedMap, SortedSet};
use pessimist_trace::{EventKind, Trace};

#[derive(Default)]
pub(super) struct Spread {
    /// The sends that carry it, in order.
    pub copies: Vec<EventId>,
    /// The other sends that may carry it, in order.
    pub possible_copies: Vec<EventId>,
    /// The nodes that have had it, each with the last event in which it broadcast, received or delivered it.
    pub holders: SortedMap<NodeId, EventId>,
    /// Whether some node has received a copy, and no node has sent anything because of one.
    pub is_unanswered: bool,
}

impl Spread {
    /// Follows the broadcast that the fact `sent` declares, up to and including the event `at`.
    pub fn new(trace: &Trace, sent: EventId, deliveries: &[(EventId, NodeId)], at: EventId) -> Self {
        let start = origin(trace, sent);
        let broadcasts = trace.facts().filter(|(.., fact)| matches!(fact, Fact::Broadcast { .. }));
        let broadcasts: SortedSet<EventId> = broadcasts.map(|(id, ..)| origin(trace, id)).collect();
        let mut spread = Spread::default();
        spread.holders.extend(trace.node(sent).map(|sender| (sender, sent)));
        let mut arrivals: SortedSet<EventId> = SortedSet::new();
        let mut is_answered = false;
        for id in (start.0..=at.0).map(EventId) {
            let Some(node) = trace.node(id) else { continue };
            match trace.record(id).kind() {
                EventKind::Send => {
                    let handler = origin(trace, id);
                    let is_alike = spread.copies.first().is_none_or(|first| trace.name(*first) == trace.name(id));
                    is_answered |= arrivals.contains(&handler);
                    if handler == start || is_alike && arrivals.contains(&handler) {
                        spread.copies.push(id);
                    } else if spread.holders.contains_key(&node) && !broadcasts.contains(&handler) {
                        // A reaction to a copy is an acknowledgement if its receiver has been sent a copy.
                        let is_served = spread.copies.iter().any(|copy| trace.peer(*copy) == trace.peer(id));
                        if !(arrivals.contains(&handler) && is_served) {
                            spread.possible_copies.push(id);
                        }
                    }
                }
                EventKind::Deliver
                    if trace.record(id).cause().is_some_and(|it| spread.copies.binary_search(&it).is_ok()) =>
                {
                    arrivals.insert(id);
                    spread.holders.insert(node, id);
                }
                EventKind::Fact if deliveries.binary_search(&(id, node)).is_ok() => {
                    spread.holders.insert(node, id);
                }
                _ => {}
            }
        }
        spread.is_unanswered = !arrivals.is_empty() && !is_answered;
        spread
    }
}
