//! Names that earlier releases had, for programs that use them.

#![allow(missing_docs, reason = "each note names the documented item")]

use crate::assignments::Assignment;
use crate::grading::{Marked, Outcome};

#[deprecated(note = "renamed to starter_crate")]
pub mod handed_out {
    pub use crate::starter_crate::{Source, exam_files, examiner_files, files};
}

/// The former name of [`grading::Grader`](super::grading::Grader) and its functions.
#[deprecated(note = "moved to grading; Office is now Grader")]
pub mod office {
    pub use crate::grading::{CASE, name_of, write};

    #[deprecated(note = "renamed to grading::Grader")]
    pub type Office<'a> = crate::grading::Grader<'a>;
}

#[deprecated(note = "renamed to oral_exam")]
pub mod viva {
    pub use crate::oral_exam::of_run;

    /// The former name of [`oral_exam::Question`](crate::oral_exam::Question).
    #[deprecated(note = "moved to oral_exam")]
    pub type Question = crate::oral_exam::Question;
}

impl Outcome {
    #[deprecated(note = "renamed to describe")]
    pub fn told(&self) -> (&'static str, String) {
        self.describe()
    }
}

impl Marked {
    #[deprecated(note = "renamed to max_points")]
    pub fn of(&self, assignment: &Assignment) -> u32 {
        self.max_points(assignment)
    }
}
