//! Grading: builds submissions from clean skeletons, runs each test in a separate process, and collects the grades.
//!
//! Grades depend only on the submission and the secret. Limits apply to CPU time if the system can enforce that, so that a busy machine or
//! more parallel jobs do not change a grade.

#![allow(missing_docs, reason = "only the command `grade` and the programs that it builds use this module")]

pub(crate) mod adjustments;
mod cargo;
pub(crate) mod cases;
mod clean_build;
pub(crate) mod confinement;
mod control;
pub(crate) mod crate_at_home;
pub(crate) mod earlier;
pub(crate) mod evidence;
pub mod exam;
pub mod examiner;
pub(crate) mod formats;
pub(crate) mod gradebook;
mod grader;
pub mod inspection;
pub(crate) mod lateness;
pub mod memo;
pub mod oral_exam;
pub(crate) mod origins;
pub(crate) mod partial;
pub(crate) mod parts;
mod platform_grades;
pub(crate) mod privacy;
pub(crate) mod programs;
pub(crate) mod record;
pub(crate) mod roster;
mod sandbox;
mod saved;
pub(crate) mod secret;
pub(crate) mod submissions;

pub use clean_build::{rust_files, write};
pub use formats::Report;
pub use gradebook::{Class, Entry, Gradebook, LateRule, Marked, Outcome, Part};
pub use grader::{BuiltOnce, CASE, Grader, name_of};
pub use roster::{Moment, Roster, Student, deadline};
