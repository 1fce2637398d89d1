//! `judge`: checks promises on the log of a real service.

use crate::error::{CliError, Exit};
use crate::files::service_log::promise;
use crate::invocation::Invocation;
use crate::output::print;
use crate::prepared_run::PreparedRun;
use clap::Args;
use pessimist_check::Property;
use pessimist_import::service_log::allowed_promises;
use pessimist_scenario::RecordedRun;
use pessimist_trace::{Lines, hung};
use std::mem::ManuallyDrop;

pub const AFTER_HELP: &str = r#"Each line of a log is an event, with a fact of  pessimist help facts  or one of
Sent, Received, Called, TimerFired, Started, Crashed and Wiped:
  {"time":"2026-03-01T12:00:00Z","node":"n1","fact":"BecameLeader","term":1}
Without --promise, this lists the properties that the log's facts allow.
Exit status: 0 if all properties held, 1 if one broke, 4 without a verdict, as
when evidence is missing."#;

#[derive(Args, Debug)]
pub struct Judge {
    /// The log, as JSON lines, or - for standard input; at most 5,000,000 events, and 1 GiB a file
    #[arg(value_name = "LOG")]
    first: String,
    /// More files of the same log, such as one for each node
    #[arg(value_name = "MORE")]
    pub more: Vec<String>,
    /// Print all details: every verdict with its property
    #[arg(long)]
    verbose: bool,
    /// Print the story in full sentences, one per line, for screen readers
    #[arg(long)]
    narrate: bool,
    /// A property to check, such as ElectionSafety; may be repeated
    #[arg(long, value_name = "PROPERTY", value_parser = promise, value_delimiter = ',')]
    pub promise: Vec<Property>,
}

pub fn judge(invocation: &Invocation, judge: &Judge) -> Result<Exit, CliError> {
    // The program ends after the story, so freeing a long log would only cost time.
    let prepared = ManuallyDrop::new(PreparedRun::from_log(invocation, &judge.first)?);
    let opened = ManuallyDrop::new(prepared.open(Lines::None)?);
    if prepared.scenario.expect.is_empty() {
        prepared.note_record(&opened);
        print(&offer(&prepared, &opened).join("\n"))?;
    } else {
        print(
            &prepared
                .story_with_notes(
                    &opened,
                    judge.verbose,
                    judge.narrate,
                    crate::output::medium(invocation.color, false),
                )
                .join("\n"),
        )?;
    }
    prepared.exit(&opened)
}

/// Lists the properties for which the log has something to judge.
fn offer(prepared: &PreparedRun, opened: &RecordedRun) -> Vec<String> {
    let allowed = allowed_promises(opened);
    let Some(first) = allowed.first() else {
        let help = "Name one with --promise to see which facts it needs;  pessimist help properties  lists them.";
        return [vec!["The facts of this log allow no property to be checked.".to_owned()], hung("", help)].concat();
    };
    let mut lines = vec!["Nothing was checked. The facts of this log allow these properties:".to_owned()];
    lines.extend(allowed.iter().flat_map(|promise| hung(&format!("  {promise}  "), promise.promise())));
    lines.push(format!("NEXT  {}", prepared.command("judge", &["--promise", first.name()])));
    lines
}
