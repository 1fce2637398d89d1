#![doc = include_str!("README.md")]
#![allow(missing_docs, reason = "only the names that scenarios and tests of protocols use need a comment each")]

#[warn(missing_docs)]
pub mod claim;
pub mod client_history;
pub mod measures;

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
pub mod recorded;
mod released;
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

pub use claim::{Answer, Claim, Invariant, Measure, Property, Question, Since, State};
pub use conditions::condition;
pub use coverage::{Coverage, Feature};
pub use history::{Ending, FaultHistory, History, Leadership, Moment, OperationHistory};
pub use judge::Judge;
pub use measures::table::COUNTED;
pub use measures::{Measures, Meter, Traffic};
pub use released::{Promise, calls};
pub use verdict::{Ruling, Verdict};
pub use violation::Violation;

/// Names for the other layers. The crate `pessimist` hides them, so they can change.
#[doc(hidden)]
pub mod internal {
    pub use crate::client_history::counter::Counter;
    pub use crate::client_history::pages::headline::of_count as headline_above_picture;
    pub use crate::conditions::{observed, set_observed};
    pub use crate::judge::damaged_lines::{DamagedLine, LineKind};
    pub use crate::judge::mark_quiet;
    pub use crate::judge::service::{Gap, Missing, judge_of_service};
    pub use crate::judge::workloads::final_reads::RECOVERY;
    pub use crate::macros::shapes;
    pub use crate::property::deciders;
    pub use crate::recorded::Entries;
    pub use crate::transactions::assumption::Assumption;
    pub use crate::verdict::{Miss, is_momentary, lack, miss, result_of_question, unseen};
}
