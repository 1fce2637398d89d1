//! The files that `--watch` follows: scenarios, and the code of the user's program.

use crate::program::Time;
use std::path::{Path, PathBuf};

/// Each file, with the time of its last change.
pub struct Watched(Vec<(PathBuf, Option<Time>)>);

impl Watched {
    /// Watches the scenario with this name, and the program.
    #[cfg(feature = "tui")]
    pub fn new(invocation: &crate::invocation::Invocation, name: &str) -> Result<Self, crate::error::CliError> {
        use crate::{commands::sweep::files_of, error::CliError};
        let mut files = invocation.program.named.as_deref().map(files_of).unwrap_or_default().code;
        files.extend(Some(PathBuf::from(name)).filter(|path| path.is_file()));
        if files.is_empty() {
            return Err(CliError::usage(format!(
                "--watch works only with files; {name} is not a file\nto write a scenario file, see:  {}",
                invocation.printer.command(&["help", "scenario"])
            )));
        }
        Ok(Watched::from_files(files))
    }

    pub fn from_files(files: Vec<PathBuf>) -> Self {
        Watched(files.iter().map(|path| (path.clone(), written(path))).collect())
    }

    /// Returns whether a file has changed since the last call.
    pub fn has_changed(&mut self) -> bool {
        let mut has_changed = false;
        for (path, time) in &mut self.0 {
            let before = std::mem::replace(time, written(path));
            has_changed |= before != *time;
        }
        has_changed
    }

    /// Adds the files that a change has made part of the program. None is removed, because an editor can replace a file in two steps.
    pub fn add(&mut self, mut other: Watched) {
        other.0.retain(|(path, _)| self.0.iter().all(|(known, _)| known != path));
        self.0.extend(other.0);
    }
}

fn written(path: &Path) -> Option<Time> {
    path.metadata().and_then(|about| about.modified()).ok()
}
