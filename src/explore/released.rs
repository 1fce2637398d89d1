//! Names of earlier releases, so that programs that use them still compile.

use super::SearchStrategy;

/// The former name of [`counterfactual`](super::counterfactual).
pub mod but {
    pub use crate::counterfactual::*;

    /// The former name of [`Counterfactual`].
    #[doc(no_inline)]
    pub use crate::counterfactual::Counterfactual as Change;
}

/// The order in which states are visited.
#[deprecated(note = "renamed to `SearchStrategy`")]
pub type Manner = SearchStrategy;
