//! Reads the files that commands take: scenarios and traces.

use crate::catalog::unknown_name;
use crate::error::CliError;
use crate::files::service_log::is_service_log;
use crate::files::source::InputFiles;
use crate::files::{packed, source, trace_file};
use crate::invocation::Invocation;
use crate::output::message;
use pessimist_node::{EventId, SimSpan, SimTime};
use pessimist_report::event_names;
use pessimist_scenario::{Scenario, library};
use pessimist_trace::{Trace, TraceFile, plain};
use std::path::Path;

/// Loads a built-in scenario, a file, or standard input. For a trace, returns the scenario that was run.
pub fn load_by_name(invocation: &Invocation, name: &str, variant: Option<&str>) -> Result<Scenario, CliError> {
    let scenario = match input(invocation, name, variant)? {
        Input::Scenario(scenario) => *scenario,
        Input::Trace(file) => trace_file::scenario(&file.header)?,
    };
    invocation.check_whose_protocol(&scenario)?;
    crate::bin::checked(invocation.bin.as_deref(), scenario)
}

/// The input that the user named: a scenario or a recorded run.
pub enum Input {
    Scenario(Box<Scenario>),
    Trace(Box<TraceFile>),
}

/// Reads a built-in scenario, a file, or standard input, and applies the user's settings. With settings, a trace stands for its scenario.
pub fn input(invocation: &Invocation, name: &str, variant: Option<&str>) -> Result<Input, CliError> {
    let scenario = match unchanged_input(invocation, name, variant)? {
        input if invocation.settings.is_empty() => return Ok(input),
        Input::Scenario(scenario) => *scenario,
        Input::Trace(file) => {
            message!("note: {name} contains one run; for other settings, this release runs its scenario again");
            trace_file::scenario(&file.header)?
        }
    };
    invocation.check_program_is_named(&scenario)?;
    Ok(Input::Scenario(Box::new(invocation.settings.apply(invocation, name, scenario)?)))
}

fn unchanged_input(invocation: &Invocation, name: &str, variant: Option<&str>) -> Result<Input, CliError> {
    let scenario = |scenario| Ok(Input::Scenario(Box::new(scenario)));
    if let Some(text) = library::find(name) {
        return scenario(Scenario::parse(name, text, variant)?);
    }
    if is_service_log(invocation, name)? {
        let judge = invocation.printer.command(&["judge", name]);
        return Err(CliError::usage(format!(
            "{name} is the log of a service, which cannot be run again\n{judge}  checks it"
        )));
    }
    let path = Path::new(name);
    if path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("py")) {
        let test = invocation.printer.command(&["test"]);
        return Err(CliError::wrong(format!(
            "expected a scenario, found {name}, which is Python\n\
             name a protocol after --program; a test that is a script runs with  {test}"
        )));
    }
    packed::refuse(&invocation.inputs, path)?;
    if let Some(file) = trace(invocation, path, variant)? {
        return Ok(Input::Trace(file));
    }
    match invocation.inputs.open(path) {
        Ok(reader) => {
            let own = Scenario::from_reader(&source::called(path), reader, variant)?;
            return scenario(own.without_outdated_texts());
        }
        // `load` explains why the file cannot be read.
        Err(_) if path.exists() || path.extension().is_some() => return scenario(Scenario::load(path, variant)?),
        Err(_) => {}
    }
    Err(unknown_name(invocation, name))
}

/// Number of bytes that are enough to recognize a file's format: more than the format's name and a byte order mark take.
const BEGINNING: u64 = 4 << 10;

/// Returns whether a file is a trace. If it `may_be_a_log`, only its content decides, not its name.
pub fn is_trace(inputs: &InputFiles, path: &Path, may_be_a_log: bool) -> bool {
    let name = if may_be_a_log { String::new() } else { path.display().to_string() };
    source::exists(path) && TraceFile::is_meant(&name, &inputs.beginning(path, BEGINNING))
}

/// Reads a file that must be a trace.
pub fn read_trace(inputs: &InputFiles, path: &Path) -> Result<TraceFile, CliError> {
    packed::refuse(inputs, path)?;
    let bytes = inputs.read(path, "a trace", 1024)?;
    TraceFile::read(bytes).map_err(|mistake| CliError::wrong(mistake.of_file(&source::called(path))))
}

/// Reads a trace that this command has written. Unlike an input, it may be written again.
pub fn read_own_trace(path: &Path) -> Result<TraceFile, CliError> {
    let bytes = std::fs::read(path).map_err(|error| CliError::unreadable(path.display(), error))?;
    TraceFile::read(bytes).map_err(|mistake| CliError::wrong(mistake.of_file(&path.display().to_string())))
}

/// Reads the trace in a file; returns `None` if the file is not a trace.
pub fn trace(
    invocation: &Invocation,
    path: &Path,
    variant: Option<&str>,
) -> Result<Option<Box<TraceFile>>, CliError> {
    if !is_trace(&invocation.inputs, path, false) {
        return Ok(None);
    }
    if variant.is_some() {
        let name = source::called(path);
        return Err(CliError::usage(format!("{name} is a trace, which has only one variant: leave out --variant")));
    }
    Ok(Some(Box::new(read_trace(&invocation.inputs, path)?)))
}

/// Reads `e131`, `131`, or the name of a stamped event, such as `C.2`.
pub fn parse_event(text: &str, trace: &Trace) -> Result<EventId, CliError> {
    if let Some(event) = named_event(text, trace) {
        return Ok(event);
    }

    let Ok(number) = text.strip_prefix('e').unwrap_or(text).parse::<u32>() else {
        return Err(CliError::usage(format!("expected an event such as e131{}, found {text:?}", or_a_name(trace))));
    };
    if (number as usize) < trace.len() {
        return Ok(EventId(number));
    }
    let last = trace.len().saturating_sub(1);
    Err(CliError::usage(format!("this run has no event {text}; its last event is e{last}")))
}

/// Returns the stamped event with this name, as the table STAMPS of a story has it.
pub fn named_event(text: &str, trace: &Trace) -> Option<EventId> {
    // Each name has a dot. A long run is not searched for any other text.
    let names = text.contains('.').then(|| event_names(trace))?;
    let exact = names.iter().find(|(name, _)| name == text);
    // A story can call the node `a` "A".
    let found = exact.or_else(|| names.iter().find(|(name, _)| name.eq_ignore_ascii_case(text)));
    found.map(|(_, event)| *event)
}

/// Returns a line with the numbers of the events that the user has called by their names: `A.3 is e21, and C.2 is e24.`
pub fn numbers_of_names(asked: &[&str], trace: &Trace) -> Vec<String> {
    let numbers = asked.iter().filter_map(|name| Some(format!("{} is {}", plain(name), named_event(name, trace)?)));
    let numbers: Vec<String> = numbers.collect();
    if numbers.is_empty() { Vec::new() } else { vec![numbers.join(", and ") + "."] }
}

/// Lists the names of a run's stamped events for an error: ` or a name (A.1 to A.5, B.1)`. Empty if it has none.
fn or_a_name(trace: &Trace) -> String {
    let names = event_names(trace);
    let of_nodes = names.chunk_by(|one, next| trace.node(one.1) == trace.node(next.1));
    let ranges = of_nodes.filter_map(|own| match own {
        [(first, _), .., (last, _)] => Some(format!("{first} to {last}")),
        _ => own.first().map(|(only, _)| only.clone()),
    });
    if names.is_empty() { String::new() } else { format!(" or a name ({})", Vec::from_iter(ranges).join(", ")) }
}

/// Reads `e131`, `C.2`, `1.5s` or, as the stories of long runs print it, `2d07:15:00.169`.
pub fn parse_moment(text: &str, trace: &Trace) -> Result<EventId, CliError> {
    if text.starts_with('e') || named_event(text, trace).is_some() {
        return parse_event(text, trace);
    }
    let is_number = text.ends_with(|c: char| c.is_ascii_digit()) && !text.contains(':');
    let written = if is_number { format!("{text}s") } else { text.to_owned() };
    let span: SimSpan =
        written.parse().map_err(|why| CliError::usage(format!("{why}; or an event, such as e131")))?;
    Ok(trace.at_time(SimTime(span.0)).unwrap_or(EventId(0)))
}
