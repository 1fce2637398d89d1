//! *Agreement* (Fischer, Lynch and Paterson, 1985): no two decisions differ, whether of two nodes or of one node that decides again.
//!
//! Three of Raft's properties have the same rule. Nodes must agree on the leader of a term, on the log up to an entry, and on the entry
//! that they apply at an index.

use crate::history::Moment;
use crate::model::{First, Firsts};
use crate::property::Property;
use crate::violation::{Context, Violation};
use pessimist_node::{Datum, EventId, Fact, NodeId, SimSpan, SortedMap};
use pessimist_trace::{bare, called, value_text};
use serde::Serialize;

/// A store of the first value for each subject. Equality is transitive, so it is enough to compare each later value with the first.
pub trait FirstValues<K, V: PartialEq, W> {
    fn first(&self, subject: &K) -> Option<(V, W)>;

    fn record(&mut self, subject: K, value: V, witness: W);

    /// Records a value if it is the first for its subject. Returns the first one if this one differs from it.
    fn conflict(&mut self, subject: K, value: V, witness: W) -> Option<(V, W)> {
        let Some(first) = self.first(&subject) else {
            self.record(subject, value, witness);
            return None;
        };
        (first.0 != value).then_some(first)
    }
}

impl<K: Ord, V: Clone + PartialEq, W: Clone> FirstValues<K, V, W> for SortedMap<K, (V, W)> {
    fn first(&self, subject: &K) -> Option<(V, W)> {
        self.get(subject).cloned()
    }

    fn record(&mut self, subject: K, value: V, witness: W) {
        self.insert(subject, (value, witness));
    }
}

/// The store for the long logs of runs, which checkpoints share. A subject is an index and a term.
impl FirstValues<(u64, u64), u64, First> for Firsts {
    fn first(&self, &(index, term): &(u64, u64)) -> Option<(u64, First)> {
        self.get(index, term).map(|first| (first.digest, first))
    }

    fn record(&mut self, (index, term): (u64, u64), digest: u64, first: First) {
        self.insert(index, term, First { digest, ..first });
    }
}

/// The first decision on each subject. [`Fact::Decided`] has no subject.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Agreement<W>(SortedMap<Option<Datum>, (Datum, W)>);

impl<W> Agreement<W> {
    /// Returns the first decision, if all decisions have the same subject.
    pub(super) fn only_decision(&self) -> Option<&Datum> {
        self.0.values().next().filter(|_| self.0.len() == 1).map(|(value, _)| value)
    }
}

/// A decision that differs from the first one on its subject.
pub struct Disagreement<'a, W> {
    about: Option<&'a Datum>,
    value: &'a Datum,
    first: (Datum, W),
}

impl<W> Default for Agreement<W> {
    fn default() -> Self {
        Agreement(SortedMap::new())
    }
}

impl<W: Clone> Agreement<W> {
    pub fn observe<'a>(&mut self, fact: &'a Fact, witness: W) -> Option<Disagreement<'a, W>> {
        let (about, value) = match fact {
            Fact::Decided { value } => (None, value),
            Fact::Settled { about, value } => (Some(about), value),
            _ => return None,
        };
        let first = self.0.conflict(about.cloned(), value.clone(), witness)?;
        Some(Disagreement { about, value, first })
    }
}

impl Agreement<(NodeId, EventId)> {
    pub fn check(&mut self, context: &mut Context, fact: &Fact) {
        let Context { at, node, cluster, .. } = *context;
        let Some(Disagreement { about, value, first }) = self.observe(fact, (node, at.event)) else { return };
        context.violations.report(Property::Agreement, || {
            let (decided, (decider, event)) = first;
            let on = about.map(|about| format!(" on {}", bare(about))).unwrap_or_default();
            Violation::new(Property::Agreement, at, node, format!("two decisions{on} differ"))
                .saw(format!("{} decides {} in {event}", called(cluster, decider), value_text(cluster, &decided)))
                .saw(format!("{} decides {} in {}", called(cluster, node), value_text(cluster, value), at.event))
                .blame([event])
        });
    }

    /// Describes the decisions of a run in which they agree.
    pub fn describe(&self) -> String {
        match self.0.get(&None) {
            Some((value, _)) => format!("all decisions are {value}"),
            None => "no two decisions differ".to_owned(),
        }
    }
}

/// Measures how long nodes are in doubt: they have promised to commit something, and do not know the decision.
#[derive(Clone, Debug, Default)]
pub struct Doubts {
    /// The promises whose decision the node does not know yet, each with its moment. A promise survives a crash.
    open: SortedMap<(NodeId, Datum), Moment>,
    longest: SimSpan,
}

impl Doubts {
    pub fn prepared(&mut self, at: Moment, node: NodeId, about: &Datum) {
        self.open.entry((node, about.clone())).or_insert(at);
    }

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

    /// Returns whether the longest doubt still lasts.
    pub fn is_longest_open(&self, now: Moment) -> bool {
        self.open.values().any(|since| now.time.since(since.time) >= self.longest)
    }
}
