//! Checks that submissions can be built and run here, before any of them is graded. Otherwise a missing library or linker would look like
//! a mistake of every student.

use super::clean_build::{Built, Downloads, write};
use super::examiner::own_scenarios;
use super::grader::Grader;
use super::marks::Outcome;
use crate::starter_crate::{Source, exam_files};
use std::path::PathBuf;

/// The name of the unchanged starter crate among the submissions' folders.
const STARTER: &str = ".starter";

impl Grader<'_> {
    /// Builds and runs the unchanged starter crate, which also downloads and compiles the libraries of all submissions. Builds our solution
    /// if these submissions need it.
    pub fn prepare(&self, submissions: &[PathBuf]) -> Result<(), String> {
        (self.say)("preparing the build".to_owned());
        let folder = self.work.join(self.assignment.name).join(STARTER);
        let name = self.crate_name(STARTER);
        for (path, text) in exam_files(self.assignment, &name, &Source::Folder(self.checkout.display().to_string())) {
            let path = folder.join(path);
            write(&path, &text).map_err(|error| format!("{} cannot be written: {error}", path.display()))?;
        }
        let program = self.compile(&folder, &name, Downloads::Allowed).map_err(|why| {
            format!(
                "no submission was graded, because not even the unchanged starter crate can be built here\n{why}\n\
                 The first grading downloads libraries from the package registry, and needs Rust and a linker."
            )
        })?;
        let built = Built { folder, program };
        if let (Outcome::Void(why), _) = self.take(&built, 0, self.patience) {
            let program = built.program.display();
            return Err(format!(
                "no submission was graded, because not even the unchanged starter crate can be tested here\n\
                 {program}: {why}\nChoose a folder where programs may run with --work DIR."
            ));
        }
        let is_needed = |submission: &PathBuf| !own_scenarios(self.assignment, submission).is_empty();
        if self.has_cases || submissions.iter().any(is_needed) {
            self.built_examiner().map_err(|why| format!("no submission was graded\n{why}"))?;
        }
        Ok(())
    }
}
