//! Tools for many runs: exhaustive search up to a bound, sweeps over seeds, minimal failing runs, comparisons of two runs,
//! and what a deployment costs and loses.

pub mod card;
pub mod coverage;
pub mod hunt;
pub mod sweep;

pub mod counterfactual;
pub mod diff;
mod failure;
mod released;
mod search;
pub mod shrink;
mod verdict;

pub use failure::{Unjudged, broken_expectation, broken_promise, failure_of, unexpected, unjudged};
pub use released::*;
pub use search::{Ended, Found, Limits, Looked, Marks, Options, Report, SearchStrategy, Trouble, search};
pub use verdict::{Searched, Verdict, limits_of, marks_in, marks_of};
