//! Draws the logs of other systems.

use super::export::name_of;
use super::{Format, Run};
use crate::error::{CliError, Exit};
use crate::files::log_file::log_command;
use crate::files::log_readers::{read_whole_execution, refuse_unreadable};
use crate::files::sink::write_to;
use crate::invocation::Invocation;
use crate::output::for_others;
use pessimist_import::vector_log::{printable, whole_trace};
use pessimist_node::SimTime;
use pessimist_report::diagram::{MERMAID_LIMIT, html, mermaid, mermaid_overflow, svg};
use pessimist_trace::{Exported, MOST_DRAWN, grouped, shiviz};

/// Writes a picture of a log, or joins its files to one for ShiViz.
pub fn draw_log(invocation: &Invocation, run: &Run) -> Result<Exit, CliError> {
    let name = &run.which.scenario;
    let command = |command, more: &[&str]| log_command(&invocation.printer, command, name, &run.logs, more);
    let write = match run.format {
        Format::Svg => svg,
        Format::Html => html,
        Format::Mermaid => mermaid,
        Format::Shiviz => shiviz,
        _ => {
            refuse_unreadable(&invocation.inputs, name, &run.logs)?;
            return Err(CliError::usage(format!(
                "{name} is the log of another system, which cannot be run again\n\
                count its events:  {}\nwalk through it:   {}\ndraw it:           {}",
                command("stats", &[]),
                command("view", &[]),
                command("run", &["--format", "svg"])
            )));
        }
    };
    refuse_options_for_log(run)?;
    let (title, log) = read_whole_execution(&invocation.inputs, name, &run.logs)?;
    let events = log.events.len();
    if events > MOST_DRAWN && run.format != Format::Shiviz {
        return Err(CliError::usage(format!(
            "a picture shows at most {MOST_DRAWN} events, found {events}\nwalk through all of them:  {}",
            command("view", &[])
        )));
    }
    let trace = if run.format == Format::Shiviz { whole_trace(&log) } else { log.trace() };
    let trace = trace.map_err(|mistake| CliError::wrong(format!("{name}: {mistake}\n{}", mistake.accepted)))?;
    let again = command("run", &["--format", &name_of(run.format)]);
    let pairs = log.pairs();
    let [events, hosts, ordered, concurrent] =
        [events as u64, log.hosts.len() as u64, pairs.ordered, pairs.concurrent].map(grouped);
    let exported = Exported {
        trace: &trace,
        name: title.clone(),
        title,
        caption: vec![
            printable(&for_others(&again)),
            format!("{events} events, {hosts} hosts, {ordered} ordered and {concurrent} concurrent pairs"),
        ],
        from: SimTime::ZERO,
        end: SimTime::ZERO,
    };
    if run.format == Format::Mermaid && mermaid_overflow(&exported).is_some() {
        return Err(CliError::usage(format!(
            "Mermaid draws at most {} characters, and these {events} events need more\ndraw them as a picture:  {}",
            grouped(MERMAID_LIMIT as u64),
            command("run", &["--format", "svg"])
        )));
    }
    write_to(&invocation.inputs, run.out.as_deref(), |out| Ok(write(&exported, &mut out.clone())?))?;
    Ok(Exit::Met)
}

/// Rejects the options that need a run of our own.
fn refuse_options_for_log(run: &Run) -> Result<(), CliError> {
    let which = &run.which;
    let given = [
        ("--seed", which.seed.is_some()),
        ("--variant", which.variant.is_some()),
        ("--but", !which.but.is_empty()),
        ("--from", run.from.is_some()),
        ("--until", run.until.is_some()),
        ("--figure", run.form.figure.is_some()),
        ("--at", !run.form.at.is_empty()),
        ("--narrate", run.narrate),
    ];
    match given.iter().find(|(_, is_given)| *is_given) {
        Some((option, _)) => {
            Err(CliError::usage(format!("{option} does not work with {}, the log of another system", which.scenario)))
        }
        None => Ok(()),
    }
}
