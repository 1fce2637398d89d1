//! Reads the logs of other systems. One run can have several files.

use crate::arguments::LogOptions;
use crate::error::CliError;
use crate::invocation::invocation;
use pessimist_trace::internal::decoded_leniently;
use pessimist_trace::{Execution, ForeignLog, JoinedLogs, LogFile, TraceFile, is_log_text, join_logs};
use std::fs::File;
use std::io::Read;
use std::path::Path;

/// Maximum size of a log.
const MAX_BYTES: u64 = 1 << 30;

/// Number of bytes that are enough to recognize a log: TLC prints some pages before the first state.
const BEGINNING: u64 = 64 << 10;

/// Returns whether the input is another system's log: because of its content, its file name, or an option that applies only to logs.
/// Rejects such an option for other input.
pub fn is_log(name: &str, options: &LogOptions) -> Result<bool, CliError> {
    let path = Path::new(name);
    let has_extension = |wanted: &str| path.extension().is_some_and(|extension| extension == wanted);
    let mut bytes = Vec::new();
    // Only a regular file can be read twice. If it cannot be read, the code that loads it reports that.
    if path.is_file()
        && let Ok(file) = File::open(path)
    {
        let _ = file.take(BEGINNING).read_to_end(&mut bytes);
    }
    let text = decoded_leniently(&bytes);
    let is_scenario = has_extension("ron") || (text.contains("Scenario(") && !is_log_text(&text));
    let is_ours = is_scenario || TraceFile::is_meant("", &bytes);
    if has_extension("log") && !is_ours {
        return Ok(true);
    }
    let more = options.more.first();
    let given = [
        ("--regex", &options.regex),
        ("--delimiter", &options.delimiter),
        ("--execution", &options.execution),
        ("a second file", &more.cloned()),
    ];
    match given.iter().find(|(_, given)| given.is_some()) {
        Some((what, _)) if is_ours || !path.is_file() => {
            Err(CliError::usage(format!("{what} works only with logs of other systems; {name} is not one")))
        }
        Some(_) => Ok(true),
        None => Ok(!is_ours && is_log_text(&text)),
    }
}

/// Reads the executions in a log, whose first file is `name`, and prints notes about lines that were not read as events. An error names
/// the file and the wrong line.
pub fn read_log(name: &str, options: &LogOptions) -> Result<Vec<Execution>, CliError> {
    let names: Vec<&str> = std::iter::once(name).chain(options.more.iter().map(String::as_str)).collect();
    let texts = names.iter().map(|name| read(name)).collect::<Result<Vec<String>, CliError>>()?;
    let files: Vec<LogFile<'_>> = names.iter().zip(&texts).map(|(name, text)| LogFile { name, text }).collect();
    let joined = join_logs(&files, options.regex.as_deref(), options.delimiter.as_deref());
    let JoinedLogs { mut executions, notes } = joined.map_err(|mistake| {
        let place = match (files.len(), mistake.line) {
            (1, Some(line)) => format!("{name}:{line}: "),
            (1, None) => format!("{name}: "),
            // The text names the file.
            _ => String::new(),
        };
        CliError::wrong(format!("{place}{}\n{}", mistake.text, mistake.accepted))
    })?;
    notes.iter().for_each(|note| eprintln!("note: {note}"));
    if let Some(wanted) = &options.execution {
        let names: Vec<String> = executions.iter().map(|execution| execution.name.clone()).collect();
        executions.retain(|execution| execution.name == *wanted);
        if executions.is_empty() {
            let accepted = names.join(", ");
            let told = format!("this log has no execution called {wanted:?}\naccepted: {accepted}");
            return Err(CliError::usage(told));
        }
    }
    Ok(executions)
}

/// Reads one execution of a log: the requested one, or the first. Also returns its title.
pub fn read_execution(name: &str, options: &LogOptions) -> Result<(String, ForeignLog), CliError> {
    let mut executions = read_log(name, options)?;
    let several = executions.len() > 1;
    let Execution { name: execution, log } = executions.swap_remove(0);
    if several {
        eprintln!("note: this is the execution {execution:?}; --execution NAME selects another");
    }
    let files = std::iter::once(name).chain(options.more.iter().map(String::as_str)).collect::<Vec<_>>().join(" ");
    let title = if several || options.execution.is_some() { format!("{files}, {execution}") } else { files };
    Ok((title, log))
}

/// Returns the command line that runs a command on a log, with the same files and options, and `more` words.
pub fn log_command(command: &str, name: &str, options: &LogOptions, more: &[&str]) -> String {
    let given =
        [("--regex", &options.regex), ("--delimiter", &options.delimiter), ("--execution", &options.execution)];
    let mut words = vec![command, name];
    words.extend(options.more.iter().map(String::as_str));
    words.extend(given.iter().filter_map(|(option, value)| Some([*option, value.as_deref()?])).flatten());
    words.extend(more);
    invocation(&words)
}

fn read(name: &str) -> Result<String, CliError> {
    let wrong = |error: std::io::Error| CliError::wrong(format!("{name} cannot be read: {error}"));
    if std::fs::metadata(name).map_err(wrong)?.len() > MAX_BYTES {
        return Err(CliError::wrong(format!("{name} is too large: a log can have at most 1 GiB")));
    }
    let text = decoded_leniently(&std::fs::read(name).map_err(wrong)?);
    if let Some(unreadable) = text.find('\u{fffd}') {
        let line = 1 + text[..unreadable].matches('\n').count();
        eprintln!("note: {name}:{line}: expected text in UTF-8 or UTF-16; other bytes are shown as \u{fffd}");
    }
    Ok(text)
}
