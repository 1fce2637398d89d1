//! Feedback for one student.

use crate::grading::gradebook::{Entry, Gradebook};
use std::fmt::Write;

impl Gradebook<'_> {
    /// Formats the grade of one student as Markdown. It contains no name, nothing about other students, and no answers for the examiner.
    pub fn feedback(&self, entry: &Entry) -> String {
        let (points, of) = (self.points(entry), entry.marked.of(self.assignment));
        let mut text = format!(
            "# Assignment {}: {}\n\n{points} of {of} points\n",
            self.assignment.number, self.assignment.title
        );
        self.grade(entry, &mut text);
        let _ = writeln!(text);
        text
    }
}
