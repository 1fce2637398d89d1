//! A student as the part of a grading stores them: after the folders are assigned, so without keys.

use super::{CanvasColumn, CanvasRow, MoodleRow, Student};
use serde::{Deserialize, Serialize};

#[derive(PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedStudent {
    name: String,
    number: String,
    login: String,
    submitted: String,
    folder: String,
    doubt: Option<String>,
    moodle: Option<MoodleRow>,
    canvas: Option<CanvasRow>,
    canvas_columns: Vec<CanvasColumn>,
}

impl SavedStudent {
    pub fn new(student: &Student) -> SavedStudent {
        let Student { name, number, login, submitted, folder, doubt, moodle, canvas, canvas_columns, .. } =
            student.clone();
        SavedStudent { name, number, login, submitted, folder, doubt, moodle, canvas, canvas_columns }
    }

    /// `line` tells the student from others without a submission.
    pub fn into_student(self, line: usize) -> Student {
        let SavedStudent { name, number, login, submitted, folder, doubt, moodle, canvas, canvas_columns } = self;
        Student {
            name,
            number,
            login,
            submitted,
            folder,
            doubt,
            moodle,
            canvas,
            canvas_columns,
            line,
            ..Student::default()
        }
    }
}
