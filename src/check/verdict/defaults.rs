//! The properties that matter in a run whose scenario expects nothing.

use pessimist_node::FactKind;

use crate::is_required_by_default;
use crate::judge::Judge;
use crate::property::{Check, Property};

/// The properties for which a run gives something to judge.
#[derive(Clone, Debug, Default)]
pub struct Applicable {
    /// Those that every run is checked for, because a single event breaks them.
    pub checked: Vec<Property>,
    /// Those that are checked only if the scenario expects them, the most fitting first.
    pub unchecked: Vec<Property>,
}

/// Returns the properties that a run gives something to judge, without those that consist of others.
pub fn applicable_properties(judge: &Judge) -> Applicable {
    let single = Property::ALL.iter().copied().filter(|property| property.parts().len() == 1);
    let applicable =
        single.filter(|property| is_required_by_default(judge, *property) && judge.judged(*property) > 0);

    let (checked, mut unchecked): (Vec<Property>, Vec<Property>) =
        applicable.partition(|property| matches!(property.definition().check, Check::Reported));

    // Each protocol answers calls, so the other facts that it declares say more about its purpose.
    unchecked.sort_by_key(|property| property.judged_by().contains(&FactKind::Returned));
    Applicable { checked, unchecked }
}
