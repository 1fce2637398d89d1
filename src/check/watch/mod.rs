//! Monitors: properties checked during a state-space search.
//!
//! A [`Judge`](super::Judge) keeps a run's whole history to explain it to users. A search needs the opposite: a minimum of
//! memory that is equal for all histories whose difference does not matter, because the memory is part of each state. So a
//! monitor runs the state machine of the judge's checker without the events that explain a violation. If a search finds one, its
//! schedule is run again with a judge, which explains it.

mod operations;
mod raft;

#[cfg(test)]
mod tests;

use crate::claim::State;
use crate::judge::agreement::{Agreement, FirstValues};
use crate::judge::exclusion::Holders;
use crate::judge::intent::Texts;
use crate::judge::raft::{GroupTerm, Leading};
use crate::judge::strong_convergence::Copies;
use crate::property::{Check, Property};
use crate::transactions::Isolation;
use operations::{Effects, Linear, Transactions};
use pessimist_condition::{Condition, Known};
use pessimist_node::{
    Cluster, Fact, FactKind, NodeId, Observation, OperationId, Outcome, SimTime, SortedMap, Watcher, group_indexes,
};
use raft::{Logs, Machines};
use serde::Serialize;
use std::sync::Arc;

/// The properties that a search can judge. Together they include Raft's five.
pub const JUDGED: &[Property] = &[
    Property::ElectionSafety,
    Property::LeaderAppendOnly,
    Property::LogMatching,
    Property::LeaderCompleteness,
    Property::StateMachineSafety,
    Property::SinglePrimary,
    Property::Agreement,
    Property::MutualExclusion,
    Property::Linearizable,
    Property::ReadCommitted,
    Property::SnapshotIsolated,
    Property::Serializable,
    Property::StrictlySerializable,
    Property::EffectOnce,
    Property::Intent,
    Property::StrongConvergence,
];

/// A goal that a search can detect: a [`State`] whose label is resolved to operations.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Goal {
    HasLeader,
    Ok(Vec<OperationId>),
    /// One of these operations returns, or its client gives up.
    Done(Vec<OperationId>),
    Applied(Vec<OperationId>),
    /// A condition is true. The number is its index among the scenario's goals that are conditions.
    Meets(usize),
}

impl Goal {
    /// Converts a state to a goal; `None` if no single fact shows it. `operations` returns the operations of a label.
    pub fn from_state(state: &State, operations: impl FnOnce(&str) -> Vec<OperationId>) -> Option<Goal> {
        Some(match state {
            State::HasLeader => Goal::HasLeader,
            State::Ok(label) => Goal::Ok(operations(label)),
            State::Done(label) => Goal::Done(operations(label)),
            State::Applied(label) => Goal::Applied(operations(label)),
            State::AllHave(_) | State::Converged | State::Meets(_) => return None,
        })
    }

    fn is_reached(&self, seen: &Observation) -> bool {
        let Observation::Fact(fact) = seen else { return false };
        match (self, fact) {
            (Goal::HasLeader, Fact::BecameLeader { .. }) => true,
            (Goal::Ok(ids), Fact::Returned { operation, outcome: Outcome::Ok(_) }) => ids.contains(operation),
            (Goal::Done(ids), Fact::Returned { operation, .. } | Fact::TimedOut { operation }) => {
                ids.contains(operation)
            }
            (Goal::Applied(ids), Fact::Applied { operation: Some(operation), .. }) => ids.contains(operation),
            _ => false,
        }
    }
}

/// The properties and goals that a search looks for. Each has one mark, a bit: first the properties, then the goals of every
/// run, then the goals of some run.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Wanted {
    /// The properties that must never be violated.
    pub always: Vec<Property>,
    /// The goals that every run must reach.
    pub eventually: Vec<Goal>,
    /// The goals that some run must reach.
    pub sometimes: Vec<Goal>,
}

impl Wanted {
    /// Returns the marks of all properties as a bit mask.
    pub fn never(&self) -> u64 {
        (1 << self.always.len()) - 1
    }

    /// Returns the mark of a goal that every run must reach, by its index.
    pub fn eventually(&self, index: usize) -> u32 {
        (self.always.len() + index) as u32
    }

    /// Returns the mark of a goal that some run must reach, by its index.
    pub fn sometimes(&self, index: usize) -> u32 {
        (self.always.len() + self.eventually.len() + index) as u32
    }

    /// Returns the mark which records that a property, given by its index, had something to judge. `None` if there are too many
    /// marks.
    pub fn judged(&self, index: usize) -> Option<u32> {
        Some((self.len() + index) as u32).filter(|mark| *mark < u64::BITS)
    }

    /// Returns the number of marks without those of [`judged`](Wanted::judged); a search has 64.
    pub fn len(&self) -> usize {
        self.always.len() + self.eventually.len() + self.sometimes.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

/// Watches a search for the wanted properties and goals.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Watch {
    /// The same in every state of a search.
    #[serde(skip)]
    wanted: Arc<Wanted>,
    monitors: Vec<Monitor>,
    /// The marks of the goals of every run that have been reached.
    achieved: u64,
}

/// The monitor of one property, with the part of the past that matters to it. Groups of nodes are judged separately.
///
/// The order of variants and fields goes into the fingerprint of a state, which decides between equally short paths to a violation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
enum Monitor {
    ElectionSafety(Groups, SortedMap<GroupTerm, (NodeId, ())>),
    SinglePrimary(Groups, Leading<u16, ()>),
    StateMachineSafety(Groups, Machines),
    Agreement(Agreement<()>),
    MutualExclusion(Holders<()>),
    Logs(Property, Groups, Box<Logs>),
    Linearizable(Linear),
    EffectOnce(Effects),
    Isolation(Isolation, Box<Transactions>),
    StrongConvergence(Copies<()>),
    Intent(Box<Texts>),
    /// The facts that conditions need. It comes after the monitors of properties, if there are conditions.
    Conditions(Box<Known>),
}

/// The index of each node's group. The same in every state.
type Groups = Arc<[u16]>;

impl Watch {
    /// Creates a watch for a cluster. Panics if a property is not among [`JUDGED`].
    pub fn new(cluster: &Cluster, wanted: Wanted) -> Watch {
        let groups = group_indexes(cluster);
        let monitor = |property: &Property| match property {
            Property::ElectionSafety => Monitor::ElectionSafety(groups.clone(), SortedMap::new()),
            Property::SinglePrimary => Monitor::SinglePrimary(groups.clone(), Leading::default()),
            Property::StateMachineSafety => Monitor::StateMachineSafety(groups.clone(), Machines::default()),
            Property::Agreement => Monitor::Agreement(Agreement::default()),
            Property::MutualExclusion => Monitor::MutualExclusion(Holders::default()),
            Property::LeaderAppendOnly | Property::LogMatching | Property::LeaderCompleteness => {
                Monitor::Logs(*property, groups.clone(), Box::default())
            }
            Property::Linearizable => Monitor::Linearizable(Linear::default()),
            Property::EffectOnce => Monitor::EffectOnce(Effects::default()),
            Property::Intent => Monitor::Intent(Box::default()),
            Property::StrongConvergence => Monitor::StrongConvergence(Copies::default()),
            other => match other.definition().check {
                Check::Isolation(level) => Monitor::Isolation(level, Box::default()),
                _ => panic!("a search does not judge {other}"),
            },
        };
        let monitors = wanted.always.iter().map(monitor).collect();
        Watch { monitors, wanted: Arc::new(wanted), achieved: 0 }
    }

    /// Also keeps the part of the past that these conditions need. The caller judges them, because they can be about states too.
    pub fn with_conditions(mut self, cluster: &Cluster, conditions: &[Arc<Condition>]) -> Watch {
        if !conditions.is_empty() {
            self.monitors.push(Monitor::Conditions(Box::new(Known::new(cluster, conditions))));
        }
        self
    }

    /// Returns the part of the past that conditions need; `None` if there are no conditions.
    pub fn known(&self) -> Option<&Known> {
        if let Monitor::Conditions(known) = self.monitors.last()? { Some(known) } else { None }
    }
}

impl Watcher for Watch {
    fn see(&mut self, node: NodeId, seen: &Observation) -> u64 {
        let mut marks = 0;
        for (index, monitor) in self.monitors.iter_mut().enumerate() {
            marks |= u64::from(monitor.breaks(node, seen)) << index;
            if let (Some(property), Some(mark)) = (self.wanted.always.get(index), self.wanted.judged(index)) {
                marks |= u64::from(judges(*property, seen)) << mark;
            }
        }
        for (index, goal) in self.wanted.eventually.iter().enumerate() {
            self.achieved |= u64::from(goal.is_reached(seen)) << self.wanted.eventually(index);
        }
        for (index, goal) in self.wanted.sometimes.iter().enumerate() {
            marks |= u64::from(goal.is_reached(seen)) << self.wanted.sometimes(index);
        }
        marks | self.achieved
    }

    fn settle(&mut self, node: NodeId) -> u64 {
        let monitors = self.monitors.iter().enumerate();
        monitors.fold(0, |marks, (index, monitor)| marks | u64::from(monitor.is_broken_after(node)) << index)
    }

    fn achieved(&self) -> u64 {
        self.achieved
    }

    fn counts_note(&self, note: &str) -> bool {
        self.known().is_some_and(|known| known.counts_note(note))
    }
}

/// Returns whether an observation gives a property something to judge: it is the last of the facts that the property needs.
fn judges(property: Property, seen: &Observation) -> bool {
    let Observation::Fact(fact) = seen else { return false };
    let is_answer = !matches!(fact, Fact::Returned { outcome: Outcome::Failed, .. });
    let is_evidence = match (property, fact.kind()) {
        (Property::Agreement, FactKind::Settled) | (Property::MutualExclusion, FactKind::Locked) => true,
        (_, kind) => property.judged_by().last() == Some(&kind),
    };
    is_evidence && is_answer
}

impl Monitor {
    /// Updates the monitor; returns whether the observation violates the property.
    fn breaks(&mut self, node: NodeId, seen: &Observation) -> bool {
        match (self, seen) {
            (Monitor::Linearizable(linear), _) => return linear.breaks(node, seen),
            (Monitor::EffectOnce(effects), _) => return effects.breaks(node, seen),
            (Monitor::Isolation(level, transactions), _) => return transactions.breaks(*level, node, seen),
            (Monitor::Conditions(known), Observation::Boot) => known.boot(node),
            (Monitor::Conditions(known), Observation::Crash) => known.crash(node),
            (Monitor::Conditions(known), Observation::Operation(operation)) => known.operation(operation),
            (Monitor::Conditions(known), Observation::Fact(fact)) => known.fact(SimTime::ZERO, node, fact),
            (monitor, Observation::Fact(fact)) => return monitor.is_broken_by(node, fact),
            (monitor, Observation::Boot | Observation::Crash) => monitor.forget(node),
            (_, Observation::Operation(_)) => {}
        }
        false
    }

    /// Passes a fact to a monitor that needs no operations; returns whether the fact violates the property.
    fn is_broken_by(&mut self, node: NodeId, fact: &Fact) -> bool {
        match (self, fact) {
            (Monitor::ElectionSafety(groups, leaders), Fact::BecameLeader { term }) => {
                leaders.conflict((groups[node.index()], *term), node, ()).is_some()
            }
            (Monitor::SinglePrimary(groups, leading), _) => {
                leading.observe(groups[node.index()], node, fact, drop);
                matches!(fact, Fact::BecameLeader { .. }) && leading.several(groups[node.index()]).is_some()
            }
            (Monitor::StateMachineSafety(groups, machines), _) => machines.breaks(groups[node.index()], node, fact),
            (Monitor::Logs(property, groups, logs), _) => logs.breaks(*property, groups[node.index()], node, fact),
            (Monitor::Agreement(agreement), _) => agreement.observe(fact, ()).is_some(),
            (Monitor::MutualExclusion(holders), _) => holders.observe(node, fact, drop).is_some(),
            (Monitor::Intent(texts), _) => texts.observe(node, fact).1.is_some(),
            (Monitor::StrongConvergence(copies), _) => {
                copies.observe(node, fact, |_| ());
                false
            }
            _ => false,
        }
    }

    fn forget(&mut self, node: NodeId) {
        match self {
            Monitor::SinglePrimary(groups, leading) => drop(leading.forget(groups[node.index()], node)),
            Monitor::StateMachineSafety(_, machines) => machines.forget(node),
            Monitor::Logs(.., logs) => logs.forget(node),
            Monitor::MutualExclusion(holders) => holders.forget(node),
            Monitor::Intent(texts) => texts.forget(node),
            Monitor::StrongConvergence(copies) => copies.forget(node),
            _ => {}
        }
    }

    /// Returns whether the property is violated once the handler has ended that declared the last facts.
    fn is_broken_after(&self, node: NodeId) -> bool {
        match self {
            Monitor::StrongConvergence(copies) => copies.unequal_to(node).is_some(),
            _ => false,
        }
    }
}
