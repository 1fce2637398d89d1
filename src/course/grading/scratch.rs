//! Temporary folders of grading. They hold our solutions and the work of students, so they must not outlive the process.

use super::write;
use std::collections::BTreeSet;
use std::fs;
use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::process::Child;
use std::sync::{Mutex, PoisonError};

/// The folders that exist; `None` after [`remove_temporary_folders`].
static FOLDERS: Mutex<Option<BTreeSet<PathBuf>>> = Mutex::new(Some(BTreeSet::new()));

/// A temporary folder whose name cannot be guessed. It is deleted when this is dropped.
pub(super) struct Scratch {
    path: PathBuf,
    cleaner: Option<Child>,
}

impl Scratch {
    pub fn with_files(files: &[(&str, &str)]) -> Result<Scratch, String> {
        let folder = std::env::temp_dir().join(format!("pessimist-{:016x}", RandomState::new().hash_one("folder")));
        let failed = |error| format!("{} cannot be written: {error}", folder.display());
        let mut folders = FOLDERS.lock().unwrap_or_else(PoisonError::into_inner);
        let known = folders.as_mut().ok_or("grading was interrupted")?;
        private_folder().create(&folder).map_err(failed)?;
        // Interpreters resolve links in the paths that they report.
        let path = if cfg!(unix) { folder.canonicalize().map_err(failed)? } else { folder.clone() };
        known.insert(path.clone());
        let scratch = Scratch { cleaner: start_cleaner(&path), path };
        let written = files.iter().try_for_each(|(path, text)| write(&scratch.path.join(path), text));
        drop(folders);
        written.map(|()| scratch).map_err(failed)
    }

    pub fn path(&self) -> &Path {
        &self.path
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.path);
        if let Some(known) = &mut *FOLDERS.lock().unwrap_or_else(PoisonError::into_inner) {
            known.remove(&self.path);
        }
        if let Some(cleaner) = &mut self.cleaner {
            let _ = cleaner.kill().and_then(|()| cleaner.wait());
        }
    }
}

/// Deletes all temporary folders, and refuses new ones. Call this before the process exits in the middle of a grading.
pub fn remove_temporary_folders() {
    let mut folders = FOLDERS.lock().unwrap_or_else(PoisonError::into_inner);
    for folder in folders.take().unwrap_or_default() {
        let _ = fs::remove_dir_all(folder);
    }
}

/// Returns a builder for folders that other users cannot read.
pub(super) fn private_folder() -> fs::DirBuilder {
    #[allow(unused_mut, reason = "only Unix has modes")]
    let mut builder = fs::DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder
}

/// Starts a process that deletes the folder when its input ends, which also happens if this process is killed.
#[cfg(unix)]
fn start_cleaner(folder: &Path) -> Option<Child> {
    use std::os::unix::process::CommandExt;
    use std::process::{Command, Stdio};
    let mut command = Command::new("/bin/sh");
    command.args(["-c", r#"read _; command -p rm -rf -- "$0""#]).arg(folder).env_clear().current_dir("/");
    command.process_group(0).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn().ok()
}

#[cfg(not(unix))]
fn start_cleaner(_folder: &Path) -> Option<Child> {
    None
}
