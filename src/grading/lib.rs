//! Builds submissions from clean skeletons, runs each test in a separate process, and collects the grades.
//!
//! Grades depend only on the submission and the secret. Limits apply to CPU time if the system can enforce that, so that a busy machine or
//! more parallel jobs do not change a grade.

// Where to start reading:
//
// - follow a mark to its student: `submissions/single_files.rs` for downloads without folders, `roster/platforms.rs` and
//   `roster/teams.rs` for their names, `formats/` for the files, `control.rs` for the proof that a 0 needs, `record.rs` and `earlier.rs`
//   for a regrading, `adjustments.rs` for corrections, `lateness.rs` and `platform_grades.rs` for what the roster adds, `cases.rs` for
//   diagnoses, `evidence.rs` for replays, and `parts.rs` for `--partition` and `merge`. `src/cli/files/locked_folder.rs` replaces the files
// - follow a submission's files: `src/course/handing_in/` chooses them, also for `test`, which starts the program in
//   `programs/as_graded.rs`
// - follow a submission into its confinement: `confinement/mod.rs`. `secret.rs` and `privacy.rs` keep the secret and the marks from others

#![allow(missing_docs, reason = "only the commands use this crate")]

mod adjustments;
mod cargo;
mod cases;
mod clean_build;
mod confinement;
mod control;
mod earlier;
mod evidence;
mod formats;
mod gradebook;
mod grader;
mod lateness;
mod oral_exam;
mod partial;
mod parts;
mod platform_grades;
mod privacy;
mod programs;
mod record;
mod roster;
mod sandbox;
mod saved;
mod secret;
pub mod similarity;
mod submissions;

pub use adjustments::{ADJUSTMENTS, Adjustments};
pub use cases::Cases;
pub use clean_build::rust_files;
pub use confinement::{CONFINED, Confinement, Gap, become_confined, own_program};
pub use earlier::{changed_points, earlier_memos, keep_earlier_marks, withhold_others};
pub use evidence::{ClassEvidence, Evidence, replay_files};
pub use formats::{CanvasImport, MoodleImport, Report, gradescope_refusal};
pub use gradebook::{Class, Entry, Gradebook, LateRule, Marked, Outcome, add_doubts, add_unmarked};
pub use grader::{BuiltOnce, Grader, name_of};
pub use lateness::describe_deadline;
pub use partial::PartialMarks;
pub use parts::{Graded, WholeGrading, is_grading_part, is_in_part, merge_grading};
pub use privacy::{create_private_files, default_work_folder, keep_private};
pub use programs::{AsGraded, ClassGrader, serve};
pub use record::{Bases, Basis, RECORD, Record};
pub use roster::{Moment, Roster, Student, add_gradescope, deadline, gradescope_metadata, renamed};
pub use secret::{draw_secret, keep_secret, read_secret};
pub use submissions::{Copies, HandedIn, Submission, Unmarked};
