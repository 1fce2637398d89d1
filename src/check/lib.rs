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
pub use conditions::{condition, condition_of};
pub use coverage::{Coverage, Feature};
pub use history::{Ending, FaultHistory, History, Leadership, Moment, OperationHistory};
pub use judge::Judge;
pub use judge::damaged_lines::{DamagedLine, LineKind};
pub use judge::details::{FaultOrigin, HeldUp, RunDetails, Skip};
pub use judge::early_end::{Hindsight, Later, Livelock, TooShort, timeout_of};
pub use judge::guaranteed::{Guaranteed, properties_of};
pub use judge::majorities::UnelectedLeader;
pub use judge::service::{Gap, Missing, judge_of_service};
pub use judge::workloads::final_reads::RECOVERY;
pub use macros::shapes;
pub use measures::table::COUNTED;
pub use measures::{Measures, Meter, Traffic};
pub use property::{Definition, Timing, deciders, definition_of};
pub use transactions::assumption::Assumption;
pub use verdict::{
    Applicable, Miss, Ruling, TRUE_FROM_START, Verdict, can_be_lost, result_of_question, tells_of_code_failure,
    unseen,
};
pub use violation::Violation;
