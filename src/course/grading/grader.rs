//! The grader's settings, and the numbers that it derives from the secret.

use crate::assignments::Assignment;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock};

/// The grader and its settings.
pub struct Grader<'a> {
    /// The assignment to grade.
    pub assignment: &'static Assignment,
    /// The secret from which hidden seeds and cases are derived.
    pub secret: String,
    /// The folder with the sources of Pessimist and our solutions: a checkout, or unpacked [`Sources`](crate::Sources).
    pub checkout: PathBuf,
    /// The folder for builds.
    pub work: PathBuf,
    /// Maximum CPU seconds for a test.
    pub patience: u64,
    /// The teacher's points for memos, by the submission's name.
    pub memos: Option<BTreeMap<String, u32>>,
    /// Whether the students got cases to diagnose.
    pub has_cases: bool,
    /// Whether to create oral exam questions.
    pub is_viva: bool,
    /// Reports progress.
    pub say: &'a (dyn Fn(String) + Sync),
    /// The program that contains our solution, built when it is first needed.
    pub examiner: OnceLock<Result<PathBuf, String>>,
    /// A lock that lets cargo build only one crate at a time.
    pub building: Mutex<()>,
}

impl Grader<'_> {
    /// Derives a number that can be predicted only with the secret.
    pub(super) fn draw(&self, what: &str) -> u64 {
        let hash = blake3::hash(format!("{}\0{}\0{what}", self.secret, self.assignment.name).as_bytes());
        u64::from_le_bytes(hash.as_bytes()[..8].try_into().unwrap_or_default()) >> 24
    }
}

/// The file that contains a student's case and the answer.
pub const CASE: &str = "CASE.md";

/// Returns the name of a submission: its folder's name.
pub fn name_of(submission: &Path) -> String {
    submission.file_name().map_or_else(|| "submission".to_owned(), |name| name.to_string_lossy().into_owned())
}
