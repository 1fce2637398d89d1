//! Names of earlier releases, so that programs that use them still compile.

use crate::SearchStrategy;
use crate::coverage::Reached;
use crate::hunt::Plan;
use pessimist_check::Feature;
use pessimist_scenario::Scenario;

/// The former name of [`counterfactual`](super::counterfactual).
pub mod but {
    pub use crate::counterfactual::*;

    /// The former name of [`Counterfactual`].
    #[doc(no_inline)]
    pub use crate::counterfactual::Counterfactual as Change;
}

#[deprecated(note = "renamed to `SearchStrategy`")]
pub type Manner = SearchStrategy;

impl Reached {
    #[deprecated(note = "renamed to `from_features`")]
    pub fn of(once: impl IntoIterator<Item = (Feature, u64)>, often: impl IntoIterator<Item = Feature>) -> Self {
        Reached::from_features(once, often)
    }
}

impl Plan {
    #[deprecated(note = "renamed to `from_scenario`")]
    pub fn of(scenario: &Scenario) -> Self {
        Plan::from_scenario(scenario)
    }
}
