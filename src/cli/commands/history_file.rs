//! The file of `check-history`: its text, its name in messages, and mistakes in it.

use crate::arguments::CheckHistory;
use crate::error::CliError;
use pessimist_check::recorded::Mistake;
use pessimist_trace::grouped;
use pessimist_trace::internal::decoded_leniently;
use std::io::Read;

/// Maximum size of a history.
const MAX_BYTES: u64 = 1 << 28;

/// Returns the error for a mistake in the file.
pub fn wrong_file(check: &CheckHistory, mistake: Mistake) -> CliError {
    let place = mistake.line.map_or(String::new(), |line| format!(":{line}"));
    CliError::wrong(format!("{}{place}: {}\n{}", name(check), mistake.text, mistake.accepted))
}

/// Reads the file, or standard input.
pub fn text_of(check: &CheckHistory) -> Result<String, CliError> {
    let name = name(check);
    let wrong = |error: std::io::Error| CliError::wrong(format!("{name} cannot be read: {error}"));
    let mut bytes = Vec::new();
    let from: Box<dyn Read> = if check.file.as_os_str() == "-" {
        Box::new(std::io::stdin())
    } else {
        Box::new(std::fs::File::open(&check.file).map_err(wrong)?)
    };
    from.take(MAX_BYTES + 1).read_to_end(&mut bytes).map_err(wrong)?;
    if bytes.len() as u64 > MAX_BYTES {
        return Err(CliError::wrong(format!("{name} is too large: a history can have at most 256 MiB")));
    }
    Ok(decoded_leniently(&bytes))
}

/// Returns the name of the file for messages.
pub fn name(check: &CheckHistory) -> String {
    if check.file.as_os_str() == "-" { "standard input".to_owned() } else { check.file.display().to_string() }
}

/// Returns a number with its noun: `2 operations`.
pub fn counted(count: usize, what: &str) -> String {
    let plural = match what.ends_with('s') {
        _ if count == 1 => "",
        true => "es",
        false => "s",
    };
    format!("{} {what}{plural}", grouped(count as u64))
}
