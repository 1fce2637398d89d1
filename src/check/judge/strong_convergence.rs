//! *StrongConvergence* (Shapiro and others, 2011): nodes that have the same changes have the same content, at every moment.
//!
//! A node has the changes that it declares to show or to hide, and the content that it declares to store. One handler declares several of
//! these facts, one after the other, so its node is compared with the others only when the handler has ended.

use crate::claim::Property;
use crate::copies::{Copies, as_set};
use crate::history::Moment;
use crate::violation::Violation;
use crate::violation::{Evidence, Violations};
use pessimist_node::{Cluster, Datum, Event, EventId, Fact, Node, NodeId, What, digest};
use pessimist_trace::internal::side_by_side;
use std::sync::{Arc, OnceLock};

/// Checks *StrongConvergence* during a run.
#[derive(Clone, Debug, Default)]
pub struct StrongConvergence {
    copies: Copies<Held>,
    /// The handler that has declared something last, and may declare more.
    handler: Option<Handler>,
    /// The violation if this handler has already ended: a cache.
    unsettled: OnceLock<Option<Violation>>,
}

/// The values of a key on one node.
#[derive(Clone, Debug)]
struct Held {
    /// The digest of the values as a set.
    digest: u64,
    values: Arc<[Datum]>,
    since: EventId,
}

impl PartialEq for Held {
    fn eq(&self, other: &Self) -> bool {
        self.digest == other.digest
    }
}

/// A handler that has declared something about its node's copy.
#[derive(Clone, Copy, Debug)]
struct Handler {
    node: NodeId,
    /// The event that it handles.
    of: Option<EventId>,
    /// The moment of its last declaration.
    last: Moment,
}

impl StrongConvergence {
    /// Records a fact. `of` is the event whose handler declares it.
    pub fn declared(&mut self, at: Moment, node: NodeId, of: Option<EventId>, fact: &Fact) {
        match fact {
            Fact::Shown { change, .. } | Fact::Hidden { change, .. } => self.copies.add(node, *change),
            Fact::Stored { key, values } => {
                let held = |set| Held { digest: digest(&set), values: values.clone(), since: at.event };
                self.copies.store(node, key, as_set(values).map(held));
            }
            _ => return,
        }
        self.handler = Some(Handler { node, of, last: at });
        self.unsettled.take();
    }

    /// Forgets the copy of a node that crashes or boots.
    pub fn forget(&mut self, node: NodeId) {
        self.copies.forget(node);
    }

    /// Returns whether this event shows that the handler which declared something last has ended.
    #[inline]
    pub fn is_settled_by<N: Node>(&self, event: &Event<'_, N>) -> bool {
        self.handler.is_some_and(|handler| match event.what {
            What::Fact(_) => (event.node, event.cause) != (Some(handler.node), handler.of),
            What::Send { .. } | What::Lost { .. } => false,
            _ => true,
        })
    }

    /// Compares the node of the last handler with the others, because the handler has ended.
    pub fn settle(&mut self, cluster: &Cluster, violations: &mut Violations, evidence: &mut Evidence) {
        if self.compares() {
            evidence.judged(Property::StrongConvergence);
        }
        if let Some((handler, other)) = self.unequal() {
            violations.report(Property::StrongConvergence, || self.tell(cluster, handler, other));
        }
        self.handler = None;
        self.unsettled.take();
    }

    /// Returns whether the last handler's node has the same changes as another one.
    pub fn compares(&self) -> bool {
        self.handler.is_some_and(|handler| self.copies.same_changes(handler.node).next().is_some())
    }

    /// Returns the violation if the last handler has already ended.
    pub fn unsettled(&self, cluster: &Cluster) -> Option<&Violation> {
        let violation = || self.unequal().map(|(handler, other)| self.tell(cluster, handler, other));
        self.unsettled.get_or_init(violation).as_ref()
    }

    /// Returns the last handler, and a node with the same changes and other content.
    fn unequal(&self) -> Option<(Handler, NodeId)> {
        let handler = self.handler?;
        let (other, _) = self.copies.same_changes(handler.node).find(|(_, is_equal)| !is_equal)?;
        Some((handler, other))
    }

    fn tell(&self, cluster: &Cluster, handler: Handler, other: NodeId) -> Violation {
        let mut nodes = [handler.node, other];
        nodes.sort();
        let [one, two] = nodes.map(|node| cluster.name(node));
        let count = match self.copies.count(other) {
            1 => "the same change".to_owned(),
            count => format!("the same {count} changes"),
        };
        let headline = format!("{one} and {two} have {count} and different content");
        let violation = Violation::new(Property::StrongConvergence, handler.last, handler.node, headline);
        let Some((key, values)) = self.copies.difference(nodes[0], nodes[1]) else { return violation };
        let told = [one, two].into_iter().zip(values).map(|(name, held)| match held {
            Some(held) => format!("{name} holds {key}: {}, since {}", side_by_side(&held.values), held.since),
            None => format!("{name} holds nothing for {key}"),
        });
        let since = values.into_iter().flatten().map(|held| held.since);
        told.fold(violation, Violation::saw).blame(since)
    }
}
