//! Decides which of a student's files grading uses. The tests at home use the same rules, so that what passes there passes in grading.

pub mod copy;
pub mod crate_at_home;
pub mod data;
pub mod generated;
pub mod inspection;
pub mod listing;
pub mod replays;
mod spelling;

/// The file that contains a student's case and the answer.
pub const CASE: &str = "CASE.md";
