//! Reads the logs of other systems: those with vector clocks, and those of services.

use super::log_file::{BEGINNING, LogOptions};
use super::source::{self, InputFiles};
use crate::error::CliError;
use crate::output::message;
use pessimist_import::service_log::{LONGEST_LINE_MEBIBYTES, LogFiles, ServiceLog, count_events, too_long_line};
use pessimist_import::vector_log::{
    Execution, ForeignLog, JoinedLogs, Length, LogFile, Selection, printable, shown_text, unsupported_format,
};
use pessimist_trace::{Decoded, decode, decoded_leniently};
use std::path::Path;

impl LogOptions {
    /// Returns the names of all files for messages and titles.
    pub fn called(&self, name: &str) -> Vec<String> {
        self.files(name).iter().map(|name| printable(&source::called(Path::new(name)))).collect()
    }
}

/// Refuses a log whose size or beginning shows that no command can read it.
pub fn refuse_unreadable(inputs: &InputFiles, name: &str, options: &LogOptions) -> Result<(), CliError> {
    inputs.check_logs(options.files(name).into_iter().map(Path::new))?;
    let beginning = decoded_leniently(&inputs.beginning(Path::new(name), BEGINNING));
    match unsupported_format(&beginning) {
        // The reader's error names the format, and says how to get another.
        Some(_) => read_log(inputs, name, options).map(drop),
        None => Ok(()),
    }
}

/// Reads the executions in a log, whose first file is `name`, and prints notes about lines that were not read as events. An error names
/// the file and the wrong line.
pub fn read_log(inputs: &InputFiles, name: &str, options: &LogOptions) -> Result<Vec<Execution>, CliError> {
    inputs.check_logs(options.files(name).into_iter().map(Path::new))?;
    let texts =
        options.files(name).into_iter().map(|name| read(inputs, name)).collect::<Result<Vec<String>, CliError>>()?;
    let names = options.called(name);
    let files: Vec<LogFile<'_>> = names.iter().zip(&texts).map(|(name, text)| LogFile { name, text }).collect();
    let selection = Selection {
        expression: options.regex.as_deref(),
        delimiter: options.delimiter.as_deref(),
        execution: options.execution.as_deref(),
    };
    let JoinedLogs { executions, notes } = selection.read(&files).map_err(CliError::wrong)?;
    notes.iter().for_each(|note| message!("note: {}", printable(note)));
    selection.keep(executions).map_err(CliError::usage)
}

/// Reads one execution of a log for display: like [`read_whole_execution`], but the hosts have the names under which they are shown.
#[cfg(feature = "tui")]
pub fn read_execution(
    inputs: &InputFiles,
    name: &str,
    options: &LogOptions,
) -> Result<(String, ForeignLog), CliError> {
    let (title, log) = read_whole_execution(inputs, name, options)?;
    Ok((title, ForeignLog { hosts: pessimist_import::vector_log::shown_hosts(&log), ..log }))
}

/// Reads one execution of a log: the requested one, or the first. Also returns its title.
pub fn read_whole_execution(
    inputs: &InputFiles,
    name: &str,
    options: &LogOptions,
) -> Result<(String, ForeignLog), CliError> {
    let mut executions = read_log(inputs, name, options)?;
    let several = executions.len() > 1;
    let Execution { name: execution, log } = executions.swap_remove(0);
    let execution = shown_text(&execution, Length::Limited);
    if several {
        message!("note: this is the execution \"{execution}\"; --execution NAME selects another");
    }
    let files = options.called(name).join(" ");
    let title = if several || options.execution.is_some() { format!("{files}, {execution}") } else { files };
    Ok((title, log))
}

fn read(inputs: &InputFiles, name: &str) -> Result<String, CliError> {
    let bytes = inputs.read_log(Path::new(name))?;
    let Decoded { text, bad_bytes, .. } = decode(&bytes);
    if let Some(bad) = bad_bytes {
        let name = source::called(Path::new(name));
        message!("note: {name}:{}: {}; such bytes are shown as \u{fffd}", bad.line, bad.problem());
    }
    Ok(text.into_owned())
}

pub fn read_service_log<'a>(
    inputs: &InputFiles,
    names: impl Iterator<Item = &'a str> + Clone,
) -> Result<ServiceLog, CliError> {
    inputs.check_logs(names.clone().map(Path::new))?;
    check_events(inputs, names.clone().map(Path::new))?;
    let (mut files, mut seen) = (LogFiles::default(), Vec::new());
    for path in names.map(Path::new) {
        let name = source::called(path);
        if seen.contains(&path) {
            return Err(CliError::usage(format!("{name} is named twice; name each file once")));
        }
        seen.push(path);
        if inputs.pipes_long_line(path, LONGEST_LINE_MEBIBYTES) {
            return Err(CliError::wrong(format!("{name}: {}", too_long_line())));
        }
        let bytes = inputs.read_log(path)?;
        files.add_bytes(&name, &bytes).map_err(CliError::wrong)?;
    }
    files.finish().map_err(CliError::wrong)
}

/// Refuses files that together have too many events, before the first of them is parsed. Pipes are counted when they are read.
fn check_events<'a>(inputs: &InputFiles, paths: impl Iterator<Item = &'a Path>) -> Result<(), CliError> {
    let files: Vec<&Path> = paths.filter(|path| path.is_file()).collect();
    if files.len() < 2 {
        return Ok(());
    }
    let mut count = 0;
    for path in files {
        let text = decoded_leniently(&inputs.read_log(path)?);
        count = count_events(count, &source::called(path), &text).map_err(CliError::wrong)?;
    }
    Ok(())
}
