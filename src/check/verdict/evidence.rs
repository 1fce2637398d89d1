//! The evidence for each property: how many observations a run gave it to judge, and advice if there were none.
//!
//! A property without evidence is neither kept nor violated. Its row in the table says what counts as one observation, and which facts a
//! protocol must declare for there to be any.

use crate::claim::Property;
use crate::judge::Judge;
use crate::property::{Observations, declaration};
use pessimist_node::FactKind;

impl Judge {
    /// Returns the number of observations for a property so far. With none it is neither kept nor violated.
    pub fn judged(&self, promise: Property) -> u64 {
        match promise.definition().observations {
            Observations::Reported => self.evidence.observations(promise),
            Observations::Facts(kinds) => kinds.iter().map(|kind| self.evidence.count(*kind)).sum(),
            Observations::Computed(count) => count(self, promise),
        }
    }

    /// Explains why a property had nothing to judge: names the facts that no node declared, with the code that declares
    /// them, or the event that the run lacks.
    pub(crate) fn lacking(&self, promise: Property) -> String {
        let missing: Vec<FactKind> =
            promise.judged_by().iter().filter(|kind| !self.evidence.has(**kind)).copied().collect();
        let mut text = "nothing to judge: ".to_owned();
        if missing.contains(&FactKind::Returned) && self.history.operations().next().is_none() {
            return text + "no client started an operation";
        }
        if missing.contains(&FactKind::Returned) && self.evidence.has(FactKind::TimedOut) {
            return text + "no operation was answered";
        }
        text += &match missing.as_slice() {
            [] => promise.definition().lacks.to_owned(),
            missing => undeclared(missing),
        };
        if let Some((_, claim)) =
            promise.definition().instead.filter(|(kind, _)| !missing.is_empty() && self.evidence.has(*kind))
        {
            text += &format!("; {claim}");
        }
        text
    }
}

/// Names missing facts: `no node declares that it holds a lock, by ctx.observe(Fact::Acquired { token })`.
pub(crate) fn undeclared(missing: &[FactKind]) -> String {
    format!("no node declares {}", describe_facts(missing))
}

fn describe_facts(kinds: &[FactKind]) -> String {
    let declared = kinds.iter().map(|kind| {
        let (what, fact) = declaration(*kind);
        format!("{what}, by ctx.observe({fact})")
    });
    declared.collect::<Vec<_>>().join(", nor ")
}

/// Explains why a search found no evidence for this property.
pub fn unseen(property: Property) -> String {
    let last = property.judged_by().last().copied();
    format!("nothing to judge: in no visited state does a node declare {}", describe_facts(last.as_slice()))
}
