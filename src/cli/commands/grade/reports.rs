//! Writes the grades in all formats, and the list of similar submissions.

use crate::error::CliError;
use crate::output::{counted, print};
use pessimist_course::grading::{Gradebook, name_of, rust_files, write};
use pessimist_course::similarity::{SourceText, compare};
use pessimist_course::starter_crate::{self, Source};
use std::fs;
use std::path::{Path, PathBuf};

/// Creates the folder, so that a mistake in its path does not cost the time of a grading.
pub fn create(folder: &Path) -> Result<(), CliError> {
    fs::create_dir_all(folder)
        .map_err(|error| CliError::wrong(format!("{} cannot be created: {error}", folder.display())))
}

/// Writes all files and lists them.
pub fn write_all(
    folder: &Path,
    book: &Gradebook<'_>,
    separator: char,
    submissions: &[PathBuf],
) -> Result<(), CliError> {
    let write = |path: &str, text: &str| {
        let path = folder.join(path);
        write(&path, text).map_err(|error| CliError::wrong(format!("{} cannot be written: {error}", path.display())))
    };
    for report in book.reports(separator) {
        write(&report.path, &report.text)?;
    }
    let starter = starter_crate::files(book.assignment, &Source::Version(String::new()));
    let starter: Vec<SourceText> = starter.into_iter().filter(|(path, _)| path.ends_with(".rs")).collect();
    let sources: Vec<Vec<SourceText>> = submissions.iter().map(|submission| sources(submission)).collect();
    let names: Vec<String> = submissions.iter().map(|submission| name_of(submission)).collect();
    let similarity = compare(&starter, &sources);
    write("similar.txt", &similarity.as_text(&names, &sources))?;
    let similar = counted((similarity.pairs.len() + similarity.others) as u64, "pair");
    print(&format!(
        "{} graded; in {}:\n\n\
         marks.txt, .md     for people\n\
         marks.csv          for spreadsheets\n\
         marks.json, .xml   for programs and build servers\n\
         feedback/          a page for each student, without anything about others\n\
         gradescope/        results.json for each submission\n\
         github-classroom.csv\n\
         similar.txt        {similar} of similar submissions, for you to judge",
        counted(submissions.len() as u64, "submission"),
        folder.display()
    ))
}

/// Returns the sources of a submission. Files that cannot be read do not count; grading reports them.
fn sources(submission: &Path) -> Vec<SourceText> {
    let read = |path: PathBuf| {
        let within = path.strip_prefix(submission).unwrap_or(&path).display().to_string();
        Some((within, String::from_utf8_lossy(&fs::read(&path).ok()?).into_owned()))
    };
    rust_files(&submission.join("src")).unwrap_or_default().into_iter().filter_map(read).collect()
}
