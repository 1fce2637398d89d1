//! `stats`: counts the events of a trace, or of another system's log.

use crate::arguments::Plain;
use crate::error::{CliError, Exit};
use crate::files::input::{is_trace, read_trace};
use crate::files::log_file::{LogOptions, begins_like_log};
use crate::files::log_readers::read_log;
use crate::files::service_log::is_service_log;
use crate::files::trace_file;
use crate::invocation::Invocation;
use crate::output::{message, print};
use clap::Args;
use pessimist_import::vector_log::{Execution, ForeignLog, counts_as_json, counts_as_text, log_of_trace, printable};
use pessimist_report::stamped_events;
use pessimist_trace::{Lines, Recorder, Trace, TraceFile, grouped};
use std::path::Path;

#[derive(Args, Debug)]
pub struct Stats {
    /// A trace, a log of any system with vector clocks, or OpenTelemetry's JSON
    #[arg(value_name = "FILE")]
    pub log: String,
    #[command(flatten)]
    pub logs: LogOptions,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
}

/// Counts a log's events and hosts, and the pairs of ordered and of concurrent events.
pub fn stats(invocation: &Invocation, stats: &Stats) -> Result<Exit, CliError> {
    let logs = &stats.logs;
    if logs.regex.is_none() && is_service_log(invocation, &stats.log)? {
        let judge = invocation.printer.command(&[vec!["judge", &stats.log], invocation.log.words("judge")].concat());
        return Err(CliError::usage(format!(
            "{} has facts of a service, and no vector clocks\nread it with:  {judge}",
            stats.log
        )));
    }
    let may_be_a_log =
        logs.regex.is_some() || logs.delimiter.is_some() || begins_like_log(&invocation.inputs, &stats.log);
    if is_trace(&invocation.inputs, Path::new(&stats.log), may_be_a_log) {
        return match logs.more.first() {
            None => trace_stats(invocation, stats),
            Some(other) => Err(CliError::usage(format!(
                "{} is a trace, which contains the whole run: leave out {other}",
                stats.log
            ))),
        };
    }
    let executions = read_log(&invocation.inputs, &stats.log, logs)?;
    let files = logs.called(&stats.log).join(" ");
    let several = executions.len() > 1;
    let mut reports = Vec::new();
    for Execution { name, log } in &executions {
        note_forgotten(log);
        let name = several.then_some(name.as_str());
        reports.push(match stats.format {
            Plain::Text => counts_as_text(&files, name, log, "lines of no event"),
            Plain::Json => counts_as_json(name, log),
        });
    }
    if several && stats.format == Plain::Text {
        reports.insert(0, format!("{} executions, each counted separately", grouped(executions.len() as u64)));
    }
    print(&reports.join(if stats.format == Plain::Text { "\n\n" } else { "\n" }))?;
    Ok(Exit::Met)
}

fn trace_stats(invocation: &Invocation, stats: &Stats) -> Result<Exit, CliError> {
    let name = &stats.log;
    let trace = played(&read_trace(&invocation.inputs, Path::new(name))?, name)?;
    let log = log_of_trace(&trace);
    print(&match stats.format {
        Plain::Text => [vec![counts_as_text(name, None, &log, "of the network")], stamped_events(&trace, true)]
            .concat()
            .join("\n"),
        Plain::Json => counts_as_json(None, &log),
    })?;
    Ok(Exit::Met)
}

fn note_forgotten(log: &ForeignLog) {
    for forgotten in log.forgotten.iter().take(3) {
        message!("note: {}; counted as written", printable(&forgotten.to_string()));
    }
    if log.forgotten.len() > 3 {
        message!("note: the same on {} more lines", log.forgotten.len() - 3);
    }
}

/// Plays the file of a trace.
fn played(file: &TraceFile, name: &str) -> Result<Trace, CliError> {
    file.cut_short().iter().for_each(|cut| message!("note: {}", cut.of_file(name)));
    let scenario = trace_file::scenario(&file.header).or_else(|_| trace_file::bare_scenario(&file.header))?;
    let cluster = &scenario.plan.cluster;
    let mut recorder = Recorder::new(cluster.clone(), Lines::None);
    let played = file.play(cluster, &mut |_, _| None, &mut recorder).and_then(|()| file.check_digest());
    played.map_err(|mistake| CliError::wrong(mistake.of_file(name)))?;
    Ok(recorder.trace)
}
