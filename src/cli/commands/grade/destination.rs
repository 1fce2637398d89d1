//! Writes the marks of a class, for `grade` and for `merge`.

use super::GradeFormat;
use super::reports::write_reports;
use crate::error::CliError;
use crate::files::sink::write_file;
use crate::files::source::InputFiles;
use crate::output::{message, print};
use pessimist_grading::{Adjustments, Graded, create_private_files, gradescope_refusal, keep_private};
use pessimist_trace::shown;
use std::path::Path;

/// The options that choose the form and the place of the marks.
pub struct Destination<'a> {
    pub format: GradeFormat,
    pub out: Option<&'a Path>,
    pub reports: Option<&'a Path>,
}

impl Destination<'_> {
    pub fn write(&self, inputs: &InputFiles, graded: &Graded) -> Result<(), CliError> {
        create_private_files();
        if let Some(folder) = self.reports {
            return write_reports(inputs, folder, graded);
        }

        let book = graded.gradebook();
        let book = Adjustments::default().apply(&book).map_err(CliError::wrong)?;
        book.warnings.iter().for_each(|line| message!("warning: {}", shown(line)));

        let text = match self.format {
            GradeFormat::Text => book.as_text(),
            GradeFormat::Json => format!("{}\n", book.as_json()),
            GradeFormat::Junit => book.as_junit(),
            GradeFormat::Markdown => book.as_markdown(),
            GradeFormat::Csv => book.as_csv(graded.separator()),
            GradeFormat::Gradescope => {
                let own = book.entries.iter().filter(|entry| entry.marked.name == graded.marked[0].name);
                own.map(|entry| format!("{}\n", book.as_gradescope(entry))).take(1).collect()
            }
        };
        self.write_text(inputs, &text)
    }

    /// Writes an error as Gradescope's results. Without that file, a student sees only "The autograder failed to execute correctly":
    /// <https://gradescope-autograders.readthedocs.io/en/latest/troubleshooting/>.
    pub(super) fn write_refusal(&self, inputs: &InputFiles, error: &CliError) {
        let why = match error {
            CliError::Message(_, text) => text.clone(),
            // The mistake can quote a hidden scenario.
            CliError::Mistake(_) => "the assignment has a mistake".to_owned(),
        };
        let why =
            format!("{why}\n\nCheck your files, and hand in again. If they are not the cause, tell your teacher.");
        if self.write_text(inputs, &format!("{}\n", gradescope_refusal(&why))).is_err() {
            message!("warning: no results for Gradescope were written");
        }
    }

    fn write_text(&self, inputs: &InputFiles, text: &str) -> Result<(), CliError> {
        match self.out {
            Some(path) => {
                // An old file passes its permissions on to the new one.
                let _ = keep_private(path);
                write_file(inputs, path, text)
            }
            None => print(text.trim_end()),
        }
    }
}
