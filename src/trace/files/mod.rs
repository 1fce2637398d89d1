//! Files that are complete or missing, and temporary folders. All are on one list, because a signal ends the process without any drop.

mod folders;
mod new_file;
#[cfg(test)]
mod tests;

pub use folders::{
    PrivateFolder, add_folder, create_private_folder, private_folder, remove_temporary_folder, temporary_folder,
    user_folder,
};
pub use new_file::{NewFile, add_file, replace_file};

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The temporary files and folders that exist now.
struct Temporaries {
    files: Vec<PathBuf>,
    folders: Vec<PathBuf>,
}

static TEMPORARIES: Mutex<Temporaries> = Mutex::new(Temporaries { files: Vec::new(), folders: Vec::new() });

fn temporaries() -> MutexGuard<'static, Temporaries> {
    TEMPORARIES.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Removes the temporary folders that are left after a command.
pub fn remove_temporary_folders() {
    temporaries().folders.drain(..).for_each(|folder| folders::remove(&folder));
}

/// Removes all temporary files and folders. The caller must then end the process: from now on, a thread that starts or ends one waits
/// for ever.
pub fn remove_temporaries() {
    let all = temporaries();
    all.files.iter().for_each(|file| _ = fs::remove_file(file));
    all.folders.iter().for_each(|folder| folders::remove(folder));
    std::mem::forget(all);
}

/// Writes a file and its folders, unless [`remove_temporaries`] has begun. Otherwise a thread that is still at work could create a removed
/// folder again, or write what it concludes from a missing one.
pub fn write_with_folders(path: &Path, content: impl AsRef<[u8]>) -> io::Result<()> {
    let _all = temporaries();
    folders::write(path, content)
}

/// Returns the builder of names for a file or a folder that is still being written.
fn partial_names() -> tempfile::Builder<'static, 'static> {
    let mut names = tempfile::Builder::new();
    names.prefix(".pessimist-").suffix(".partial");
    names
}

fn folder_of(place: &Path) -> &Path {
    place.parent().unwrap_or(place)
}
