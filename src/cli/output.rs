//! Output on the terminal and to files.

use crate::error::CliError;
use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;

/// Prints a text and a line feed to standard output.
pub fn print(text: &str) -> Result<(), CliError> {
    let mut out = std::io::stdout().lock();
    writeln!(out, "{}", text.trim_end_matches('\n'))?;
    out.flush()?;
    Ok(())
}

/// Creates a file for output.
pub fn create(path: &Path) -> Result<BufWriter<File>, CliError> {
    let file = File::create(path);
    Ok(BufWriter::new(
        file.map_err(|error| CliError::wrong(format!("{} cannot be written: {error}", path.display())))?,
    ))
}

/// Returns a number with its noun: `1 step`, `3 crashes`.
pub fn counted(count: u64, what: &str) -> String {
    match (count, what.ends_with('s') || what.ends_with("sh")) {
        (1, _) => format!("1 {what}"),
        (_, true) => format!("{count} {what}es"),
        (_, false) => format!("{count} {what}s"),
    }
}
