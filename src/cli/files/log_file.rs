//! Recognizes the logs of other systems, and has the options that go with them. One run can have several files.

use crate::error::CliError;
use crate::files::source::InputFiles;
use crate::output::CommandPrinter;
use clap::Args;
use pessimist_scenario::library;
use pessimist_trace::{TraceFile, decoded_leniently};
use std::path::Path;

/// Number of bytes that are enough to recognize a log: TLC prints some pages before the first state.
pub(super) const BEGINNING: u64 = 64 << 10;

/// The heading of the options that apply only to logs.
const LOGS: &str = "Logs of other systems";

/// How to read the logs of other systems.
#[derive(Args, Clone, Debug, Default)]
pub struct LogOptions {
    /// More files of the same run: GoVector writes one for each process
    #[arg(value_name = "LOG")]
    pub more: Vec<String>,
    /// Regular expression that matches one event, as in ShiViz, with the groups host, clock and event [default: recognized]
    #[arg(long, help_heading = LOGS, value_name = "R")]
    pub regex: Option<String>,
    /// Regular expression that separates the executions in a log; its group trace names them
    #[arg(long, help_heading = LOGS, value_name = "R")]
    pub delimiter: Option<String>,
    /// Read only this execution, if a log has several; for OpenTelemetry, the id of a trace
    #[arg(long, help_heading = LOGS, value_name = "NAME")]
    pub execution: Option<String>,
}

impl LogOptions {
    /// Returns the options that the user gave, each with its value.
    fn given(&self) -> impl Iterator<Item = [&str; 2]> {
        let options = [("--regex", &self.regex), ("--delimiter", &self.delimiter), ("--execution", &self.execution)];
        options.into_iter().filter_map(|(option, value)| Some([option, value.as_deref()?]))
    }

    /// Returns the names of all files of the log whose first file is `name`.
    pub fn files<'a>(&'a self, name: &'a str) -> Vec<&'a str> {
        std::iter::once(name).chain(self.more.iter().map(String::as_str)).collect()
    }
}

/// Returns whether the input is another system's log: because of its content, its file name, or an option that applies only to logs.
/// Rejects such an option for other input.
pub fn is_log(inputs: &InputFiles, name: &str, options: &LogOptions) -> Result<bool, CliError> {
    let path = Path::new(name);
    let has_extension =
        |wanted: &str| path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case(wanted));
    let bytes = inputs.beginning(path, BEGINNING);
    let text = decoded_leniently(&bytes);
    let is_scenario = has_extension("ron") || (text.contains("Scenario(") && !is_log_text(&text));
    let is_ours = is_scenario || TraceFile::is_meant("", &bytes);
    if has_extension("log") && !is_ours {
        return Ok(true);
    }
    match options.given().map(|[option, _]| option).next().or(options.more.first().map(|_| "a second file")) {
        Some(what) if is_ours || library::find(name).is_some() => {
            Err(CliError::usage(format!("{what} works only with logs of other systems; {name} is not one")))
        }
        Some(_) => Ok(true),
        None => Ok(!is_ours && is_log_text(&text)),
    }
}

fn is_log_text(text: &str) -> bool {
    cfg_select! {
        feature = "all-commands" => pessimist_import::vector_log::is_log_text(text),
        // Our own export for ShiViz begins with a regular expression.
        _ => text.starts_with("(?<"),
    }
}

/// Returns whether a file begins like a log, whatever its name is.
pub fn begins_like_log(inputs: &InputFiles, name: &str) -> bool {
    is_log_text(&decoded_leniently(&inputs.beginning(Path::new(name), BEGINNING)))
}

/// Returns the command line that runs a command on a log, with the same files and options, and `more` words.
pub fn log_command(
    printer: &CommandPrinter,
    command: &str,
    name: &str,
    options: &LogOptions,
    more: &[&str],
) -> String {
    let words = [vec![command], options.files(name), options.given().flatten().collect(), more.to_vec()];
    printer.command(&words.concat())
}
