//! The properties that matter in a run whose scenario expects nothing.

use pessimist_node::FactKind;

use crate::claim::Claim;
use crate::judge::Judge;
use crate::judge::early_end::Later;
use crate::property::{Check, Property};

/// The properties for which a run gives something to judge.
#[derive(Clone, Debug, Default)]
pub struct Applicable {
    /// Those that the run is checked for: a single event breaks them, or the protocol guarantees them.
    pub checked: Vec<Property>,
    /// Those that are checked only if the scenario expects them, the most fitting first.
    pub unchecked: Vec<Property>,
}

impl Judge {
    /// Returns the properties that a run gives something to judge, without those that consist of others.
    pub fn applicable_properties(&self) -> Applicable {
        let single = Property::ALL.iter().copied().filter(|property| property.parts().len() == 1);
        let applicable =
            single.filter(|property| self.is_required_by_default(*property) && self.judged(*property) > 0);

        let guaranteed = self.guarantees_of_the_end();
        let is_checked = |property: &Property| {
            let has_verdict = || self.is_true(&Claim::Holds(*property)).is_some() || is_met_later(self, *property);
            matches!(property.definition().check, Check::Reported) || guaranteed.contains(property) && has_verdict()
        };
        let (checked, mut unchecked): (Vec<Property>, Vec<Property>) = applicable.partition(is_checked);

        // Each protocol answers calls, so the other facts that it declares say more about its purpose.
        unchecked.sort_by_key(|property| property.judged_by().contains(&FactKind::Returned));
        Applicable { checked, unchecked }
    }
}

/// Returns whether a property is false at the end of the run, and true if the run goes on.
fn is_met_later(judge: &Judge, property: Property) -> bool {
    judge.hindsight().too_short_for(&Claim::Holds(property)).is_some_and(|found| found.later == Later::Met)
}
