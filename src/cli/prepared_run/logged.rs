//! The log of a real service as input: `judge`, `run`, `why` and `view` show it as a run without a protocol.

use super::recorded::Source;
use super::{PreparedRun, not_a_trace};
use crate::error::CliError;
use crate::files::log_readers::read_service_log;
use crate::files::service_log::ServiceLogOptions;
use crate::files::source;
use crate::invocation::Invocation;
use crate::output::{CommandPrinter, for_others};
use pessimist_check::Property;
use pessimist_explain::distinct;
use pessimist_import::service_log::ServiceLog;
use pessimist_node::Group;
use pessimist_scenario::{RecordedRun, logged_run, logged_scenario};
use pessimist_trace::{Lines, plain, recorded_log_line};
use std::io::Write;
use std::path::Path;

/// A log, and how the user named it.
pub struct LoggedRun {
    log: ServiceLog,
    first: String,
    options: ServiceLogOptions,
}

impl PreparedRun {
    /// Reads the log whose first file is `name`.
    pub fn from_log(invocation: &Invocation, name: &str) -> Result<Self, CliError> {
        let options = invocation.log.clone();
        let names = std::iter::once(name).chain(options.files.iter().map(String::as_str));
        let log = read_service_log(&invocation.inputs, names)?;
        let logged = LoggedRun { log, first: name.to_owned(), options };
        let mut scenario =
            logged_scenario(&logged.name(), &logged.log.cluster, &logged.promises(), &logged.log.entries)?;
        // The page of a run shows this command.
        scenario.source = Some(for_others(&logged.command(&invocation.printer, "view", &[])));
        Ok(PreparedRun::from_source(invocation, scenario, Source::Log(Box::new(logged)), name, None))
    }
}

impl LoggedRun {
    fn name(&self) -> String {
        let first = plain(&source::called(Path::new(&self.first)));
        match self.options.files.len() {
            0 => first,
            more => format!("{first} and {more} more"),
        }
    }

    /// Returns the promises to check. Each part of a promise stands alone, so that one with nothing to judge does not pass.
    fn promises(&self) -> Vec<Property> {
        distinct(self.options.promises.iter().flat_map(|promise| promise.parts()).copied())
    }

    pub fn command(&self, printer: &CommandPrinter, command: &str, more: &[&str]) -> String {
        printer.command(&[&[command, &self.first], self.options.words(command).as_slice(), more].concat())
    }

    pub fn open(&self, lines: Lines) -> Result<RecordedRun, CliError> {
        let ServiceLog { cluster, entries, origin, gaps, damaged, .. } = &self.log;
        let opened = logged_run(cluster, entries, *origin, gaps, damaged);
        let trace = opened.session.trace();
        match lines {
            Lines::None | Lines::Digest(_) => {}
            Lines::Keys(..) | Lines::Json(..) => return Err(not_a_trace()),
            Lines::Log(_, mut out) => {
                trace.ids().try_for_each(|id| writeln!(out, "{}", plain(&recorded_log_line(trace, id, None))))?;
                out.flush()?;
            }
        }
        Ok(opened)
    }

    /// Returns the sentences that begin a story.
    pub fn head(&self) -> Vec<String> {
        let cluster = &self.log.cluster;
        let group = |group: &Group| {
            let names: Vec<&str> = group.members.iter().map(|node| cluster.name(*node)).collect();
            format!("{}: {}", group.name, names.join(" "))
        };
        vec![
            format!("{}: the log of a service", self.name()),
            cluster.groups().iter().map(group).collect::<Vec<_>>().join("; "),
            self.log.coverage.clone(),
            format!(
                "Times are in seconds after {}, by the nodes' clocks. e31 is an event number.",
                self.log.beginning()
            ),
        ]
    }

    /// Returns what the log leaves uncertain.
    pub fn notes(&self, opened: &RecordedRun) -> Vec<String> {
        let mut notes = self.log.notes_on_verdicts(&self.promises(), opened);
        if std::iter::once(&self.first)
            .chain(&self.options.files)
            .any(|name| name == "-" || !Path::new(name).is_file())
        {
            notes.push("A pipe can be read only once: save the log to a file for further commands.".to_owned());
        }
        notes
    }
}
