//! Temporary folders, and folders that are complete or missing.

use super::{folder_of, partial_names, temporaries};
use std::fs::{self, DirBuilder};
use std::hash::{BuildHasher, RandomState};
use std::io;
use std::path::{Path, PathBuf};
use std::process::Child;
use std::time::Duration;

/// Maximum number of attempts to remove a folder, and the time between two. A process that was just killed may still add a file.
const ATTEMPTS: u32 = 20;
const RETRY: Duration = Duration::from_millis(10);

/// Creates a folder that the caller must give to [`remove_temporary_folder`].
pub fn temporary_folder() -> Result<PathBuf, String> {
    let mut all = temporaries();
    let folder = create_temporary(&DirBuilder::new())?;
    all.folders.push(folder.clone());
    Ok(folder)
}

pub fn remove_temporary_folder(folder: &Path) {
    remove(folder);
    temporaries().folders.retain(|other| other != folder);
}

/// A temporary folder for secrets, such as our solutions and the work of students. Other users cannot read it. It is deleted when this is
/// dropped, and on Unix also if the process is killed.
pub struct PrivateFolder {
    path: PathBuf,
    cleaner: Option<Child>,
}

impl PrivateFolder {
    /// Creates the folder with these files, each with its relative path and its text.
    pub fn with_files(files: &[(&str, &str)]) -> Result<PrivateFolder, String> {
        // A signal waits until the files are written. Otherwise writing would create the removed folder again.
        let mut all = temporaries();
        let created = create_temporary(&private_folder())?;
        let failed = |error| format!("{} cannot be written: {error}", created.display());
        // Interpreters resolve links in the paths that they report.
        let path = if cfg!(unix) { created.canonicalize().map_err(failed)? } else { created.clone() };
        all.folders.push(path.clone());
        let folder = PrivateFolder { cleaner: start_cleaner(&path), path };
        let written = files.iter().try_for_each(|(path, text)| write(&folder.path.join(path), text));
        drop(all);
        written.map(|()| folder).map_err(failed)
    }

    pub fn path(&self) -> &Path {
        &self.path
    }
}

impl Drop for PrivateFolder {
    fn drop(&mut self) {
        remove_temporary_folder(&self.path);
        if let Some(cleaner) = &mut self.cleaner {
            let _ = cleaner.kill().and_then(|()| cleaner.wait());
        }
    }
}

/// Writes the files into a folder beside its place and renames it, so that it is complete or missing, also with a full disk.
pub fn add_folder(place: &Path, files: &[(&Path, &str)]) -> io::Result<()> {
    // A signal waits until the end. If it removed files earlier, the rest of them could still be renamed.
    let _all = temporaries();
    fs::create_dir_all(folder_of(place))?;
    let partial = create(partial_names(), folder_of(place), &DirBuilder::new())?;
    let written = files.iter().try_for_each(|(path, text)| write(&partial.join(path), text));
    // Renaming fails if another process has filled the place in the meantime.
    written.and_then(|()| fs::rename(&partial, place)).inspect_err(|_| remove(&partial))
}

/// Creates a folder whose name cannot be guessed.
fn create_temporary(builder: &DirBuilder) -> Result<PathBuf, String> {
    // The letters that tempfile adds follow from the clock, while the key of this hash comes from the operating system.
    let prefix = format!("pessimist-{:016x}", RandomState::new().hash_one(()));
    let mut names = tempfile::Builder::new();
    names.prefix(&prefix);
    let parent = std::env::temp_dir();
    create(names, &parent, builder)
        .map_err(|error| format!("a temporary folder cannot be created in {}: {error}", parent.display()))
}

/// Creates a folder with a free name. `tempdir_in` would add that name to each error, where it means nothing to the user.
fn create(mut names: tempfile::Builder, parent: &Path, builder: &DirBuilder) -> io::Result<PathBuf> {
    Ok(names.disable_cleanup(true).make_in(parent, |path| builder.create(path))?.path().to_owned())
}

#[expect(clippy::disallowed_methods, reason = "a process ends in real time")]
pub(super) fn remove(folder: &Path) {
    for _ in 0..ATTEMPTS {
        if fs::remove_dir_all(folder).is_ok() || !folder.exists() {
            return;
        }
        std::thread::sleep(RETRY);
    }
}

pub(super) fn write(path: &Path, content: impl AsRef<[u8]>) -> io::Result<()> {
    fs::create_dir_all(folder_of(path))?;
    fs::write(path, content)
}

/// Returns Pessimist's folder in an XDG base directory, which is named by `variable` or else lies below the home folder. The XDG
/// specification says that a relative path in such a variable is invalid and has to be ignored.
pub fn user_folder(variable: &str, below_home: &str) -> Option<PathBuf> {
    let named = std::env::var_os(variable).map(PathBuf::from).filter(|path| path.is_absolute());
    let base = named.or_else(|| Some(std::env::home_dir().filter(|home| home.is_absolute())?.join(below_home)))?;
    Some(base.join("pessimist"))
}

/// Creates a folder that other users cannot read, and its parents. If a signal has begun to remove the temporary folders, this
/// waits until the process ends, and creates nothing. [`write_with_folders`](super::write_with_folders) gives the reason.
pub fn create_private_folder(path: &Path) -> io::Result<()> {
    let _all = temporaries();
    private_folder().recursive(true).create(path)
}

/// Returns a builder for folders that other users cannot read.
pub fn private_folder() -> DirBuilder {
    #[allow(unused_mut, reason = "only Unix has modes")]
    let mut builder = DirBuilder::new();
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
