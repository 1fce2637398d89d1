//! Saves the marks of each submission as soon as they are known, so that an interrupted grading can continue.
//!
//! A file begins with a keyed hash of the submission and its marks. The key is derived from the secret, the assignment, the options and
//! the program, and is stored nowhere. So a file counts only if none of these has changed, and writing one needs the secret.

use super::evidence::Evidence;
use super::gradebook::{Marked, Outcome};
use super::grader::{Grader, NO_ANSWER};
use super::saved::SavedMarks;
use super::submissions::Submission;
use pessimist_trace::files::{create_private_folder, replace_file};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::{fs, io};

pub struct PartialMarks<'a> {
    grader: &'a Grader<'a>,
    folder: PathBuf,
    /// The folder of the class, so that two classes with the same names keep their own files.
    class: String,
    key: [u8; 32],
}

impl<'a> PartialMarks<'a> {
    /// Fails if the running program cannot be found. `digest` stands for the files of the assignment.
    pub fn open(grader: &'a Grader<'a>, digest: &str, folder: PathBuf, class: &Path) -> io::Result<Self> {
        let Grader { assignment, secret, patience, has_cases, is_viva, .. } = grader;
        let cargo = std::env::var("CARGO").ok();
        let settings =
            json!([secret, assignment.name, digest, patience, has_cases, is_viva, cargo, program_identity()?]);
        let key = blake3::derive_key("pessimist partial marks 1", settings.to_string().as_bytes());
        Ok(PartialMarks { grader, folder, class: class.display().to_string(), key })
    }

    /// Returns the marks that an earlier grading has saved for exactly this submission.
    pub fn load(&self, submission: &Submission) -> Option<(Marked, Evidence)> {
        let text = fs::read_to_string(self.path(submission)).ok()?;
        let (seal, marks) = text.split_once('\n')?;
        if blake3::Hash::from_hex(seal).ok()? != self.seal(submission, marks) {
            return None;
        }
        let (marks, evidence): (SavedMarks, Evidence) = serde_json::from_str(marks).ok()?;
        Some((marks.into_marked(submission.name.clone()), evidence))
    }

    /// Saves marks. Marks with a failed build or a process without a result are not saved, because the cause can
    /// be Ctrl-C or a full disk.
    pub fn save(&self, submission: &Submission, marked: &Marked, evidence: &Evidence) -> io::Result<()> {
        let is_void = marked.outcomes.is_empty() || marked.outcomes.iter().any(|it| matches!(it, Outcome::Void(_)));
        if is_void || marked.parts.iter().any(|part| part.said == NO_ANSWER) {
            return Ok(());
        }
        let marks = json!([SavedMarks::new(marked), evidence]).to_string();
        create_private_folder(&self.folder)?;
        replace_file(&self.path(submission), format!("{}\n{marks}", self.seal(submission, &marks)))
    }

    /// Deletes the files of these submissions, and the folder if it is then empty.
    pub fn remove(&self, submissions: &[Submission]) {
        for submission in submissions {
            let _ = fs::remove_file(self.path(submission));
        }
        let _ = fs::remove_dir(&self.folder);
    }

    fn path(&self, submission: &Submission) -> PathBuf {
        let name = json!([self.class, self.grader.assignment.name, submission.name]).to_string();
        self.folder.join(&blake3::hash(name.as_bytes()).to_hex()[..32])
    }

    fn seal(&self, submission: &Submission, marks: &str) -> blake3::Hash {
        let memo = self.grader.memos.as_ref().map(|points| [points.get(&submission.name)]);
        blake3::keyed_hash(
            &self.key,
            json!([submission.name, submission.digest(), memo, marks]).to_string().as_bytes(),
        )
    }
}

/// Describes the file of the running program, as build tools do: each build or installation changes its time.
fn program_identity() -> io::Result<String> {
    let path = std::env::current_exe()?;
    let about = fs::metadata(&path)?;
    Ok(format!("{} {path:?} {} {:?}", env!("CARGO_PKG_VERSION"), about.len(), about.modified()?))
}
