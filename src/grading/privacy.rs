//! Keeps marks and builds from the other users of a machine.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// From now on, only their owner can read the files and folders that this process and its compilers create.
pub fn create_private_files() {
    #[cfg(unix)]
    rustix::process::umask(rustix::fs::Mode::RWXG | rustix::fs::Mode::RWXO);
}

/// Takes the rights of other users from a file or a folder.
pub fn keep_private(path: &Path) -> io::Result<()> {
    #[allow(unused_variables, reason = "only Unix has modes")]
    let about = fs::metadata(path)?;
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt;
        let mode = about.permissions().mode();
        if mode & 0o077 != 0 && (about.is_file() || about.is_dir()) {
            fs::set_permissions(path, fs::Permissions::from_mode(mode & 0o700))?;
        }
    }
    Ok(())
}

/// Returns the folder for builds, if the teacher has named none. A folder that another user has created there could contain any program.
/// Only root is trusted, who prepares the libraries in an image for containers.
pub fn default_work_folder() -> PathBuf {
    let folder = std::env::temp_dir().join("pessimist-grade");
    #[cfg(unix)]
    {
        use std::os::unix::fs::MetadataExt;
        let user = rustix::process::geteuid().as_raw();
        let is_open = |about: &fs::Metadata| about.uid() == 0 && about.mode() & 0o007 == 0o007;
        let is_usable = |folder: &Path| {
            let _ = pessimist_trace::files::private_folder().create(folder);
            fs::symlink_metadata(folder).ok().is_none_or(|about| about.uid() == user || is_open(&about))
        };
        let others = (1..).map(|number| folder.with_file_name(format!("pessimist-grade-{number}")));
        std::iter::once(folder.clone()).chain(others).find(|folder| is_usable(folder)).expect("some name is free")
    }
    #[cfg(not(unix))]
    folder
}
