//! Reads the files that commands take: scenarios and traces.

use crate::error::CliError;
use crate::files::trace_file;
use crate::output::invocation;
use pessimist_node::{EventId, SimSpan, SimTime};
use pessimist_scenario::{Scenario, library};
use pessimist_trace::{Trace, TraceFile};
use std::fs::File;
use std::io::Read;
use std::path::Path;

/// Loads a built-in scenario, a file, or standard input. For a trace, returns the scenario that was run.
pub fn load_by_name(name: &str, variant: Option<&str>) -> Result<Scenario, CliError> {
    match input(name, variant)? {
        Input::Scenario(scenario) => Ok(*scenario),
        Input::Trace(file) => Ok(trace_file::scenario(&file.header)?),
    }
}

/// The input that the user named: a scenario or a recorded run.
pub enum Input {
    Scenario(Box<Scenario>),
    Trace(Box<TraceFile>),
}

/// Reads a built-in scenario, a file, or standard input.
pub fn input(name: &str, variant: Option<&str>) -> Result<Input, CliError> {
    let scenario = |scenario| Ok(Input::Scenario(Box::new(scenario)));
    if name == "-" {
        let mut stdin = std::io::stdin().lock();
        let name = "standard input";
        let (beginning, file) = trace_in(name, &mut stdin, variant)?;
        return match file {
            Some(file) => Ok(Input::Trace(file)),
            None => scenario(Scenario::from_reader(name, beginning.as_slice().chain(stdin), variant)?),
        };
    }
    if let Some(text) = library::find(name) {
        return scenario(Scenario::parse(name, text, variant)?);
    }
    let path = Path::new(name);
    if let Some(file) = trace(path, variant)? {
        return Ok(Input::Trace(file));
    }
    if path.exists() || name.ends_with(".ron") {
        return scenario(Scenario::load(path, variant)?);
    }
    let without_chapter = library::names().find(|built_in| built_in.rsplit('/').next() == Some(name));
    let nearest = match without_chapter.or_else(|| pessimist_scenario::nearest(name, library::names())) {
        Some(nearest) => format!("\nnearest: {nearest}"),
        None => String::new(),
    };
    let list = invocation(&["list"]);
    Err(CliError::wrong(format!(
        "no built-in scenario and no file is called {name:?}{nearest}\n{list}  lists the built-in scenarios"
    )))
}

/// Number of bytes that are enough to recognize a file's format: more than the format's name and a byte order mark take.
const BEGINNING: u64 = 4 << 10;

/// Returns whether a file is a trace. If it `may_be_a_log`, only its content decides, not its name.
pub fn is_trace(path: &Path, may_be_a_log: bool) -> bool {
    let mut beginning = Vec::new();
    let read = File::open(path).and_then(|file| file.take(BEGINNING).read_to_end(&mut beginning));
    let name = if may_be_a_log { String::new() } else { path.display().to_string() };
    read.is_ok() && TraceFile::is_meant(&name, &beginning)
}

/// Reads a file that must be a trace.
pub fn read_trace(path: &Path) -> Result<TraceFile, CliError> {
    let name = path.display();
    let bytes = std::fs::read(path).map_err(|error| CliError::unreadable(&name, error))?;
    TraceFile::read(bytes).map_err(|mistake| CliError::wrong(mistake.of_file(&name.to_string())))
}

/// Reads the trace in a file; returns `None` if the file is not a trace.
pub fn trace(path: &Path, variant: Option<&str>) -> Result<Option<Box<TraceFile>>, CliError> {
    // Only a regular file can be read twice. If it cannot be opened, the code that loads a scenario reports that.
    match File::open(path).ok().filter(|_| path.is_file()) {
        Some(mut file) => Ok(trace_in(&path.display().to_string(), &mut file, variant)?.1),
        None => Ok(None),
    }
}

/// Reads a trace. If the input is not a trace, returns only the bytes that were read so far.
fn trace_in(
    name: &str,
    reader: &mut dyn Read,
    variant: Option<&str>,
) -> Result<(Vec<u8>, Option<Box<TraceFile>>), CliError> {
    const MAX_BYTES: u64 = 1 << 30;
    let wrong = |error| CliError::unreadable(name, error);
    let mut bytes = Vec::new();
    reader.take(BEGINNING).read_to_end(&mut bytes).map_err(wrong)?;
    if !TraceFile::is_meant(name, &bytes) {
        return Ok((bytes, None));
    }
    reader.take(MAX_BYTES).read_to_end(&mut bytes).map_err(wrong)?;
    if bytes.len() as u64 > MAX_BYTES {
        return Err(CliError::wrong(format!("{name} is too large: a trace can have at most 1 GiB")));
    }
    if variant.is_some() {
        return Err(CliError::usage(format!("{name} is a trace, which has only one variant: leave out --variant")));
    }
    let file = TraceFile::read(bytes).map_err(|mistake| CliError::wrong(mistake.of_file(name)))?;
    Ok((Vec::new(), Some(Box::new(file))))
}

/// Reads `e131` or `131`.
pub fn parse_event(text: &str, events: usize) -> Result<EventId, CliError> {
    let number = text.strip_prefix('e').unwrap_or(text).parse::<u32>();
    let number = number.map_err(|_| CliError::usage(format!("expected an event such as e131, found {text:?}")))?;
    if (number as usize) < events {
        return Ok(EventId(number));
    }
    Err(CliError::usage(format!("this run has no event {text}; its last event is e{}", events.saturating_sub(1))))
}

/// Reads `e131`, `1.5s` or, as the stories of long runs print it, `2d07:15:00.169`.
pub fn parse_moment(text: &str, trace: &Trace) -> Result<EventId, CliError> {
    if text.starts_with('e') {
        return parse_event(text, trace.len());
    }
    let is_number = text.ends_with(|c: char| c.is_ascii_digit()) && !text.contains(':');
    let written = if is_number { format!("{text}s") } else { text.to_owned() };
    let span: SimSpan =
        written.parse().map_err(|why| CliError::usage(format!("{why}; or an event, such as e131")))?;
    Ok(trace.at_time(SimTime(span.0)).unwrap_or(EventId(0)))
}
