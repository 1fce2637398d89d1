//! Explains how a node in doubt learnt whether a transaction is committed.

use super::{CausalStep, Explainer, Replayer};
use pessimist_node::{EventId, Fact};

impl Explainer<'_> {
    /// Returns the event in which a node promised to commit the transaction whose end it learns in `event`, if a fault happened in the
    /// meantime.
    pub(super) fn promise_before(&self, event: EventId) -> Option<EventId> {
        let trace = self.trace;
        let Fact::Settled { about: settled, .. } = trace.fact(event)? else { return None };
        let own = std::iter::successors(trace.previous(event), |event| trace.previous(*event));
        let mut facts = own.filter_map(|event| Some((event, trace.fact(event)?)));
        let is_about_it =
            |fact: &Fact| matches!(fact, Fact::Prepared { about } | Fact::Settled { about, .. } if about == settled);
        let (promised, last) = facts.find(|(_, fact)| is_about_it(fact))?;
        (matches!(last, Fact::Prepared { .. }) && self.run.is_struck(promised, event)).then_some(promised)
    }

    /// Returns the steps from the promise to the end of the doubt, after the faults that made it long.
    pub(super) fn steps_since_promise(
        &self,
        promised: EventId,
        event: EventId,
        most: usize,
        replayer: &mut dyn Replayer,
    ) -> Vec<CausalStep> {
        let mut steps = self.steps(event, most, replayer);
        steps.retain(|step| step.event > promised);
        steps.insert(0, self.step(promised));
        self.lead(steps, &self.bearing(event))
    }
}
