//! *SingleVote*: a node votes for at most one candidate in a term (Raft, §5.2).

use super::agreement::FirstValues;
use crate::property::Property;
use crate::violation::{Context, Violation};
use pessimist_node::{EventId, NodeId, SortedMap};

/// The first vote of each node in each term.
#[derive(Clone, Debug, Default)]
pub struct Votes(SortedMap<(NodeId, u64), (NodeId, EventId)>);

impl Votes {
    pub fn check(&mut self, context: &mut Context, term: u64, candidate: NodeId) {
        let Context { at, node, cluster, .. } = *context;
        let Some((first, event)) = self.0.conflict((node, term), candidate, at.event) else { return };
        context.violations.report(Property::SingleVote, || {
            let headline = format!("{} votes twice in term {term}", cluster.name(node));
            Violation::new(Property::SingleVote, at, node, headline)
                .saw(format!("it voted for {} in {event}", cluster.name(first)))
                .blame([event])
        });
    }
}
