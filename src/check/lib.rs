#![doc = include_str!("README.md")]
// Checks the properties of a run, and gives the verdicts on its expectations.
//
// Where to start reading:
//
// - a property is broken and explained: `check/property.rs`, `check/judge/mod.rs`, a checker such as `check/judge/agreement.rs`,
//   `check/violation.rs`, `check/verdict/mod.rs`, `report/story/verdicts.rs`, `report/story/violations.rs`,
//   `scenario/run/needed/mod.rs`, `explain/why/violation.rs`, `explain/why/deciding/mod.rs`, `explain/chart/mod.rs`
#![allow(missing_docs, reason = "only the names that scenarios and tests of protocols use need a comment each")]

#[warn(missing_docs)]
pub mod claim;
pub mod client_history;
pub mod measures;

mod choices;
mod conditions;
mod coverage;
mod empty_reads;
mod history;
#[warn(missing_docs)]
mod judge;
mod macros;
pub mod model;
#[warn(missing_docs)]
mod property;
mod replicas;
mod requests;
pub mod transactions;
#[warn(missing_docs)]
mod verdict;
#[warn(missing_docs)]
mod violation;
pub mod watch;

#[cfg(test)]
mod tests;

#[doc(hidden)]
pub use choices::CHOICES;
pub use claim::{Answer, Claim, Invariant, Measure, Property, Question, Since, State};
pub use client_history::counter::Counter;
pub use client_history::pages::headline::of_count as headline_above_picture;
pub use conditions::{
    condition, condition_of, doubts, has_failed_function, measures_at, needs, observed, set_observed,
};
pub use coverage::{Coverage, Feature};
pub use history::{Ending, FaultHistory, History, Leadership, Moment, OperationHistory};
pub use judge::damaged_lines::{DamagedLine, LineKind};
pub use judge::early_end::{Later, Livelock, TooShort, overdue_calls, timeout_of};
pub use judge::guaranteed::{
    Guaranteed, guaranteed, guarantees_of_the_end, is_required_by_default, properties_of, set_guaranteed,
};
pub use judge::majorities::{UnelectedLeader, unelected_leader};
pub use judge::outcomes::{outcomes, was_asked};
pub use judge::service::{Gap, Missing, judge_of_service};
pub use judge::skipped::{
    FaultOrigin, RunDetails, Skip, fault_origins, run_details, run_details_mut, set_fault_origins,
    set_skipped_faults, skipped_faults,
};
pub use judge::workloads::final_reads::RECOVERY;
pub use judge::{Judge, mark_quiet, notes_among, set_maelstrom_rules};
pub use macros::shapes;
pub use measures::table::{COUNTED, measure_of};
pub use measures::{Measures, Meter, Traffic};
pub use property::{Definition, Timing, deciders, definition_of};
pub use transactions::assumption::Assumption;
pub use verdict::{
    Applicable, Miss, Ruling, TRUE_FROM_START, Verdict, applicable_properties, can_be_lost, deciding_event,
    is_momentary, is_true_from_start, lack, losses_of_goal, miss, result_of_question, tells_of_code_failure, unseen,
};
pub use violation::Violation;
