//! Refuses compressed files and archives, because a shell unpacks every format without a library of ours.

use crate::error::CliError;
use crate::files::source::{self, InputFiles};
use crate::shell::quoted;
use std::path::Path;

/// Each format with the position and the bytes that mark it, and the command that prints its content.
const FORMATS: [(&str, usize, &[u8], &str); 7] = [
    ("compressed with gzip", 0, b"\x1f\x8b", "gzip -dc"),
    ("compressed with bzip2", 4, b"1AY&SY", "bzip2 -dc"),
    ("compressed with xz", 0, b"\xfd7zXZ\0", "xz -dc"),
    ("compressed with zstd", 0, b"\x28\xb5\x2f\xfd", "zstd -dc"),
    ("compressed with lz4", 0, b"\x04\x22\x4d\x18", "lz4 -dc"),
    ("a zip archive", 0, b"PK\x03\x04", "unzip -p"),
    ("a tar archive", 257, b"ustar", "tar -xOf"),
];

/// Number of bytes that are enough to recognize each format.
const BEGINNING: u64 = 512;

/// Refuses a packed input, and says how to pass its content.
pub fn refuse(inputs: &InputFiles, path: &Path) -> Result<(), CliError> {
    let bytes = inputs.beginning(path, BEGINNING);
    let Some((format, command)) = packed_format(&bytes) else { return Ok(()) };
    let name = source::called(path);
    let file = if path.is_file() { quoted(&name, "-_./") } else { "FILE".to_owned() };
    Err(CliError::wrong(format!(
        "{name} is {format}; expected text\nunpack it, or write in its place:  <({command} {file})"
    )))
}

/// Returns the format of a file that begins with these bytes, and the command that prints its content; `None` if it is not packed.
fn packed_format(bytes: &[u8]) -> Option<(&'static str, &'static str)> {
    let is_marked = |at: usize, mark: &[u8]| bytes.get(at..).is_some_and(|bytes| bytes.starts_with(mark));
    FORMATS.iter().find(|(_, at, mark, _)| is_marked(*at, mark)).map(|(format, .., command)| (*format, *command))
}
