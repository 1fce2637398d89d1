//! Chooses the secret from which the hidden seeds and the cases are derived.

use super::Grade;
use super::marks_folder::read_record;
use crate::error::CliError;
use crate::output::message;
use pessimist_grading::{draw_secret, keep_secret, read_secret};
use pessimist_trace::files::user_folder;
use std::path::{Path, PathBuf};

/// The file in a folder of marks that has a drawn secret.
const SECRET: &str = "secret.txt";

/// Returns the secret that the teacher has given, or else the one of the earlier marks, or else a drawn one.
pub(super) fn choose_secret(grade: &Grade, assignment: &str, is_part: bool) -> Result<String, CliError> {
    // `--secret "$SECRET"` is empty if that variable is not set.
    let given = [grade.secret.clone(), std::env::var("PESSIMIST_SECRET").ok()];
    if let Some(secret) = given.into_iter().flatten().find(|secret| !secret.is_empty()) {
        return Ok(secret);
    }
    if is_part {
        return Err(CliError::usage(
            "--partition needs a secret, because all parts must have the same seeds\n\
             Give each machine the same long random text, with --secret or PESSIMIST_SECRET.",
        ));
    }

    // Cases, and marks in one file, have no folder of marks. So the user's own folder keeps a secret for each assignment too.
    let own = user_folder("XDG_STATE_HOME", ".local/state").map(|folder| folder.join("secrets").join(assignment));
    let files: Vec<PathBuf> = grade.reports.iter().map(|folder| folder.join(SECRET)).chain(own).collect();
    let stored: Vec<String> = files.iter().filter_map(|file| read_secret(file)).collect();
    if let Some(folder) = &grade.reports
        && let Some(secret) = secret_of_earlier_marks(folder, &stored)?
    {
        return Ok(secret);
    }
    keep(&files, stored.into_iter().next())
}

/// Returns `None` if the folder has no marks that name their secret.
fn secret_of_earlier_marks(folder: &Path, stored: &[String]) -> Result<Option<String>, CliError> {
    let record = read_record(folder)?;
    if record.bases.is_empty() {
        return Ok(None);
    }
    if let Some(secret) = stored.iter().find(|secret| record.was_made_with(secret)) {
        return Ok(Some(secret.clone()));
    }

    let shown = folder.display();
    if record.was_made_with("") {
        message!("warning: the marks in {shown} were made without a secret, so students can find out their seeds");
        message!("This grading uses the same seeds. For secret ones, grade the whole class into a new folder.");
        return Ok(Some(String::new()));
    }
    Err(CliError::usage(format!(
        "the marks in {shown} were made with a secret that is not in {}\n\
         Nothing was graded. Give that secret with --secret, or grade the whole class into a new folder.",
        folder.join(SECRET).display()
    )))
}

/// Draws a secret if none is stored, and writes it into the files that have none. The first of them must get it.
fn keep(files: &[PathBuf], stored: Option<String>) -> Result<String, CliError> {
    let failed = |why: String| CliError::wrong(format!("a secret cannot be kept: {why}\nGive one with --secret."));
    let (first, others) = files.split_first().ok_or_else(|| failed("there is no home folder".to_owned()))?;
    if stored.is_none() {
        message!("note: the hidden seeds come from a new secret in {}; keep it from students", first.display());
    }

    let kept = stored.map_or_else(draw_secret, Ok).and_then(|secret| keep_secret(first, &secret));
    let secret = kept.map_err(|error| failed(format!("{}: {error}", first.display())))?;
    // In a container, the home folder may not be writable.
    others.iter().for_each(|file| _ = keep_secret(file, &secret));
    Ok(secret)
}
