//! The file with a secret that `grade` has drawn.

use pessimist_trace::files::{add_file, create_private_folder};
use std::path::Path;
use std::{fs, io};

/// Returns `None` if there is no such file, or if it is empty.
pub fn read_secret(path: &Path) -> Option<String> {
    let text = pessimist_course::programs::files::read_text(path).ok()?;
    Some(text.trim().to_owned()).filter(|secret| !secret.is_empty())
}

/// Writes a secret into a file that only its owner can read. Returns the secret in that file: another grading may have been first.
pub fn keep_secret(path: &Path, secret: &str) -> io::Result<String> {
    create_private_folder(path.parent().unwrap_or(path))?;
    if fs::metadata(path).is_ok_and(|file| file.len() == 0) {
        fs::remove_file(path)?;
    }
    let added = add_file(path, format!("{secret}\n"));
    // Some file systems have no permissions.
    let _ = super::privacy::keep_private(path);
    read_secret(path).ok_or_else(|| added.err().unwrap_or_else(|| io::ErrorKind::InvalidData.into()))
}

/// Returns 128 random bits of the operating system, as text.
#[cfg(any(unix, windows))]
pub fn draw_secret() -> io::Result<String> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).map_err(|error| io::Error::other(error.to_string()))?;
    Ok(format!("{:032x}", u128::from_le_bytes(bytes)))
}

#[cfg(not(any(unix, windows)))]
pub fn draw_secret() -> io::Result<String> {
    Err(io::ErrorKind::Unsupported.into())
}
