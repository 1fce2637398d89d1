//! The results of the checkers while a run goes on: violations, and the evidence that each property had.

use crate::claim::Property;
use crate::history::{History, Moment};
use crate::violation::Violation;
use pessimist_node::{Cluster, FactKind, NodeId, SortedMap};

/// The event that a checker judges, with the results that it adds to.
pub struct Context<'a> {
    pub at: Moment,
    /// The node that declared the fact.
    pub node: NodeId,
    pub cluster: &'a Cluster,
    pub history: &'a mut History,
    pub violations: &'a mut Violations,
    pub evidence: &'a mut Evidence,
}

/// The result for a property that is judged at the end of a run.
#[derive(Clone, Debug)]
pub enum Finding {
    /// It holds, with the reason.
    Kept(String),
    /// It is violated.
    Broken(Box<Violation>),
    /// It could not be decided, with the reason.
    Unknown(String),
}

/// The first violation of each property, and the number of its violations.
#[derive(Clone, Debug, Default)]
pub struct Violations {
    first: SortedMap<Property, (Violation, u32)>,
}

impl Violations {
    /// Counts a violation. Calls `tell` to describe it only if it is the first of its property.
    pub fn report(&mut self, promise: Property, tell: impl FnOnce() -> Violation) {
        self.first.entry(promise).and_modify(|(_, count)| *count += 1).or_insert_with(|| (tell(), 1));
    }

    /// Returns the first violation of a property.
    pub fn get(&self, promise: Property) -> Option<&Violation> {
        self.first.get(&promise).map(|(violation, _)| violation)
    }

    /// Returns the number of violations of a property.
    pub fn count(&self, promise: Property) -> u32 {
        self.first.get(&promise).map_or(0, |(_, count)| *count)
    }

    /// Iterates over the first violation of each property.
    pub fn iter(&self) -> impl Iterator<Item = &Violation> {
        self.first.values().map(|(violation, _)| violation)
    }
}

/// Counts of the evidence, kept while the run goes on.
#[derive(Clone, Debug)]
pub struct Evidence {
    facts: [u32; FactKind::ALL.len()],
    things: [u32; Property::ALL.len()],
}

impl Default for Evidence {
    fn default() -> Self {
        Evidence { facts: [0; FactKind::ALL.len()], things: [0; Property::ALL.len()] }
    }
}

impl Evidence {
    /// Counts a fact that a node declared.
    #[inline]
    pub fn declared(&mut self, kind: FactKind) {
        self.facts[kind as usize] += 1;
    }

    /// Counts one observation for a property.
    #[inline]
    pub fn judged(&mut self, promise: Property) {
        self.things[promise as usize] += 1;
    }

    /// Returns the number of facts of a kind that were declared.
    pub fn of(&self, kind: FactKind) -> u64 {
        self.facts[kind as usize].into()
    }

    /// Returns the number of observations that were counted for a property.
    pub fn observations(&self, promise: Property) -> u64 {
        self.things[promise as usize].into()
    }

    /// Returns whether any node declared a fact of this kind.
    pub fn has(&self, kind: FactKind) -> bool {
        self.of(kind) > 0
    }
}
