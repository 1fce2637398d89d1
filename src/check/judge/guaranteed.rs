//! The properties that a protocol guarantees. They decide what must hold in a run whose scenario expects nothing.

use super::Judge;
use crate::claim::Measure;
use crate::history::OperationHistory;
use crate::property::{Check, Property};
use pessimist_node::{Contract, Exclusion, Fault, Op};
use std::sync::Arc;

/// The properties that a protocol guarantees, without those that consist of others.
#[derive(Clone, Debug, Default)]
pub struct Guaranteed {
    /// `None` if the protocol does not declare them, like a student's.
    properties: Option<Arc<[Property]>>,
    /// The assumptions of the protocol's boxes that the scenario's faults can break.
    pub broken_assumptions: Vec<Exclusion>,
    /// See [`Contract::repair_task`].
    repair_task: Option<&'static str>,
}

impl Guaranteed {
    /// Collects the properties of a protocol's boxes of rules.
    pub fn from_contracts(contracts: &[Contract]) -> Self {
        let properties = contracts.iter().flat_map(properties_of);
        Guaranteed {
            properties: (!contracts.is_empty()).then(|| properties.collect()),
            broken_assumptions: Vec::new(),
            repair_task: contracts.iter().find_map(|contract| contract.repair_task),
        }
    }

    /// Returns the guaranteed properties that only the end of a run can judge, such as *AcksDurable*.
    pub fn of_the_end(&self) -> impl Iterator<Item = Property> + '_ {
        let is_guaranteed = |property: &Property| self.properties.as_ref().is_some_and(|all| all.contains(property));
        let is_of_the_end = |property: &Property| !matches!(property.definition().check, Check::Reported);

        Property::ALL.iter().copied().filter(is_guaranteed).filter(is_of_the_end)
    }
}

/// Returns the properties that a box of rules guarantees. One that consists of others is replaced by these.
pub fn properties_of(contract: &Contract) -> impl Iterator<Item = Property> + '_ {
    let named = Property::ALL.iter().filter(|property| contract.properties.contains(&property.name()));
    named.flat_map(|property| property.parts().to_vec())
}

impl Judge {
    /// Returns what the protocol of a judge's run guarantees.
    pub fn guaranteed(&self) -> &Guaranteed {
        &self.guaranteed
    }

    /// Tells a judge what the protocol of its run guarantees.
    pub fn set_guaranteed(&mut self, guaranteed: Guaranteed) {
        self.guaranteed = guaranteed;
    }

    /// Returns whether a property must hold in a run whose scenario names none.
    pub fn is_required_by_default(&self, property: Property) -> bool {
        if let Some(guaranteed) = &self.guaranteed.properties {
            return guaranteed.contains(&property);
        }

        match property {
            // An old leader may go on until it hears of the new one.
            Property::SinglePrimary => false,
            // Scalar timestamps, such as Lamport's, order concurrent events by design.
            Property::StrongClockCondition => self.causality.has_vectors(),
            _ => true,
        }
    }

    /// Returns the guarantees that the end of a run must meet if its scenario names no property.
    ///
    /// A box promises progress only under its assumptions. So its liveness properties are left out if the scenario has a fault that the box
    /// excludes, or if the run gives the nodes no chance. Its safety properties always count, so a lost write is never passed over.
    pub fn guarantees_of_the_end(&self) -> Vec<Property> {
        let Guaranteed { broken_assumptions, repair_task, .. } = &self.guaranteed;
        let has_chance = || !self.is_blocked_for_ever() && repair_task.is_none_or(|task| !needs_task(self, task));
        let is_promised = |property: &Property| {
            let limits_it = |assumption: &Exclusion| assumption.only_for.is_none_or(|name| name == property.name());
            !broken_assumptions.iter().any(limits_it) && has_chance()
        };

        self.guaranteed.of_the_end().filter(|property| !property.is_liveness() || is_promised(property)).collect()
    }
}

/// Returns whether a message was lost, and nobody has asked for this task since the last write of a key and the last fault.
fn needs_task(judge: &Judge, task: &str) -> bool {
    let history = &judge.history;
    let is_task = |call: &&OperationHistory| matches!(&call.op, Op::Do(name, _) if **name == *task);
    let last_task = history.operations().filter(is_task).map(|call| call.invoked.time).max();

    let writes = history.operations().filter(|call| call.op.key().is_some() && !call.op.is_read());
    let faults = history.faults().iter().filter(|it| it.fault != Fault::Mark).map(|it| it.from);
    let last_change = writes.map(|call| call.invoked).chain(faults).map(|moment| moment.time).max();

    history.count(Measure::Lost) > 0 && last_task < last_change
}
