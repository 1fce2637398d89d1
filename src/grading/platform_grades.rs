//! Protects the grades that a platform already has, as the roster shows them.
//!
//! Source: `lib/gradebook_exporter.rb` in <https://github.com/instructure/canvas-lms>. It writes `EX` for an excused student, and `N/A`
//! if the student does not have the assignment, or if anonymous grading hides the points.

use super::gradebook::{Entry, Gradebook, Marked};
use super::roster::CanvasColumn;

const EXCUSED: &str = "EX";

/// Returns whether a cell has anything that 0 points would take away.
fn has_grade(cell: &str) -> bool {
    cell.chars().any(|sign| sign.is_alphanumeric() && sign != '0')
}

impl Gradebook<'_> {
    /// Returns the assignment's column in Canvas's export, and its index among the assignments there.
    pub(crate) fn canvas_column(&self) -> Option<(usize, &CanvasColumn)> {
        let mut students = self.entries.iter().filter_map(|entry| entry.student.as_ref());
        let all = &students.find(|student| student.canvas.is_some())?.canvas_columns;
        let column = CanvasColumn::find(all, [self.assignment.name, self.assignment.title])?;
        all.iter().enumerate().find(|(_, other)| *other == column)
    }

    /// Withholds the 0 points of students who have handed in nothing, but have a grade on the platform. The `adjusted` entries need no
    /// warning, because the teacher sets their points.
    pub(crate) fn keep_platform_grades(&mut self, adjusted: &[usize]) {
        let column = self.canvas_column().map(|(index, _)| index);
        for (index, entry) in self.entries.iter_mut().enumerate().filter(|(_, entry)| !entry.is_submitted) {
            let grade = platform_grade(entry, column).filter(|_| entry.marked.withheld.is_none());
            if let Some((platform, grade)) = grade.filter(|(_, grade)| has_grade(grade)) {
                let why = format!("nothing was handed in, and {platform} has the grade {grade}");
                if !adjusted.contains(&index) {
                    self.warnings.push(format!("{} gets no mark instead of 0: {why}", entry.name()));
                }
                entry.marked = Marked::withheld("", &why);
            }
        }
    }

    /// Returns the cell in Canvas that an import of this entry must not replace. Without a `column`, the teacher can choose any.
    pub(crate) fn protected_grade<'a>(&self, entry: &'a Entry, column: Option<usize>) -> Option<&'a String> {
        if entry.is_set_by_teacher() {
            return None;
        }

        let grades = &entry.student.as_ref()?.canvas.as_ref()?.grades;
        let is_lost = |grade: &str| self.points(entry) == 0 && has_grade(grade);
        match column {
            Some(index) => grades.get(index).filter(|grade| grade.eq_ignore_ascii_case(EXCUSED) || is_lost(grade)),
            None => grades.iter().find(|grade| is_lost(grade)),
        }
    }

    /// Returns the grade in Moodle that an import of this entry must not replace.
    pub(crate) fn protected_moodle_grade<'a>(&self, entry: &'a Entry) -> Option<&'a String> {
        let grade = &entry.student.as_ref()?.moodle.as_ref()?.grade;
        let is_lost = self.points(entry) == 0 && has_grade(grade);
        (is_lost && !entry.is_set_by_teacher()).then_some(grade)
    }
}

/// Returns the name of the platform, and its cell for this entry.
fn platform_grade(entry: &Entry, canvas_column: Option<usize>) -> Option<(&'static str, &str)> {
    let student = entry.student.as_ref()?;
    match &student.canvas {
        Some(row) => Some(("Canvas", row.grades.get(canvas_column?)?)),
        None => Some(("Moodle", &student.moodle.as_ref()?.grade)),
    }
}
