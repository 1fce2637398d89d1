//! Recognizes the copies of submissions in a folder of marks. They must run confined, and are never graded as new work.

use std::path::{Path, PathBuf};

/// The file with the commands that replay failed tests.
pub const REPLAYS: &str = "replays.txt";

/// The folder with the code and the scenarios of each submission.
pub const REPLAY_FOLDER: &str = "replays";

/// Returns the folder of a submission in a folder of marks, if this file or folder is one or lies in one.
pub fn replayed_submission(path: &Path) -> Option<PathBuf> {
    let has_submissions = |folder: &Path| folder.ends_with(REPLAY_FOLDER) && folder.with_file_name(REPLAYS).is_file();
    let path = path.canonicalize().ok()?;
    path.ancestors().find(|folder| folder.parent().is_some_and(has_submissions)).map(Path::to_owned)
}
