//! Tools for many runs: exhaustive search up to a bound, sweeps over seeds, minimal failing runs, comparisons of two runs,
//! and what a deployment costs and loses.

// Where to start reading:
//
// - follow a proof: the comment at the top of `src/explore/proof/mod.rs`; the language is in `src/condition/formula/`, and
//   `src/scenario/run/formulas/` judges it in runs and searches

#![allow(missing_docs, reason = "protocols and scenarios are not written against these names")]

pub mod card;
pub mod counterfactual;
pub mod coverage;
pub mod diff;
pub mod experiments;
mod failure;
mod first_failure;
mod found_run;
pub mod hunt;
mod missing_fields;
mod omissions;
mod parallel;
pub mod proof;
mod regression;
mod search;
pub mod shrink;
pub mod sweep;
mod verdict;

pub use failure::{
    Conclusion, CutOff, EndedRun, Grounds, NamedClaim, NoVerdict, Purpose, Repeatable, RunFailure, RunOutcome,
    Scorecard, Unjudged, Vigilance, broken_guarantees, cut_off, first_violation, has_checked_nothing,
    has_nothing_to_check, is_endless, leader_note, needed_end, outcome_of, shown_claims, test_notes, unexpected,
    unjudged, without_expectations,
};
pub use first_failure::{first_failing_seed, lowest_failing};
pub use found_run::{add_ignored_arrivals, failed_claim};
pub use missing_fields::missing_field;
pub use omissions::{
    is_ignored_by_search, nodes_with_overlapping_calls, proof_omissions, result_omissions, search_omissions,
};
pub use parallel::in_parallel;
pub use regression::{FoundBy, Retest, RetestError, needs_retest, regression_note, regression_test, retest};
pub use search::{Ended, Found, Limits, Looked, Marks, Options, Report, SearchStrategy, Trouble, search};
pub use sweep::mark::{ProcessMark, ProgramMark};
pub use sweep::program_files::ProgramFiles;
pub use verdict::{Searched, Verdict, has_judged_nothing, limits_of, marks_in, marks_of};
