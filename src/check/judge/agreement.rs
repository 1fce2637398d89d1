//! Consensus decisions: *Agreement* (Fischer, Lynch and Paterson, 1985).

use crate::claim::Property;
use crate::violation::Context;
use crate::violation::Violation;
use pessimist_node::{Datum, EventId, NodeId, SortedMap};
use pessimist_trace::internal::bare;

/// Checks *Agreement*: no two decisions differ, whether of two nodes or of one node that decides again.
#[derive(Clone, Debug, Default)]
pub struct Agreement {
    /// The first decision on each subject. [`Fact::Decided`](pessimist_node::Fact::Decided) has none.
    first: SortedMap<Option<Datum>, Decision>,
}

/// The first decision on a subject.
#[derive(Clone, Debug)]
struct Decision {
    node: NodeId,
    event: EventId,
    value: Datum,
}

impl Agreement {
    /// Compares a decision with the first one on the same subject.
    pub fn decided(&mut self, context: &mut Context, about: Option<&Datum>, value: &Datum) {
        let Context { at, node, cluster, .. } = *context;
        let Some(first) = self.first.get(&about.cloned()) else {
            self.first.insert(about.cloned(), Decision { node, event: at.event, value: value.clone() });
            return;
        };
        if first.value == *value {
            return;
        }
        context.violations.report(Property::Agreement, || {
            let (one, other) = (cluster.name(first.node), cluster.name(node));
            let on = about.map(|about| format!(" on {}", bare(about))).unwrap_or_default();
            Violation::new(Property::Agreement, at, node, format!("two decisions{on} that differ"))
                .saw(format!("{one} decides {} in {}", first.value, first.event))
                .saw(format!("{other} decides {value} in {}", at.event))
                .blame([first.event])
        });
    }

    /// Describes the decisions of a run in which they agree.
    pub fn describe(&self) -> String {
        match self.first.get(&None) {
            Some(first) => format!("all decisions are {}", first.value),
            None => "no two decisions differ".to_owned(),
        }
    }
}
