//! The run that the user selected, ready to be opened: a scenario's, or the one in a trace or in the log of a service.

pub mod changes;
mod early_end;
#[cfg(feature = "all-commands")]
pub mod logged;
pub mod recorded;
mod story;

use crate::arguments::Which;
use crate::assumptions::Assumptions;
use crate::bin;
use crate::error::{CliError, Exit};
use crate::files::input::{Input, input, trace};
use crate::files::service_log::is_service_log;
use crate::files::sink::Sink;
use crate::files::trace_file;
use crate::invocation::Invocation;
#[cfg(not(feature = "all-commands"))]
use crate::left_out::logged;
use crate::left_out::unless_left_out;
use crate::output::{CommandPrinter, message};
use crate::progress::{Progress, interrupted, interruptible};
use pessimist_check::Verdict;
use pessimist_node::{SimSpan, SimTime};
use pessimist_report::unfinished_run;
use pessimist_scenario::{Change, Failure, RecordedRun, Scenario, moved_branches};
use pessimist_trace::{Digest, Lines, TraceFile, grouped, long_span};
use recorded::{RecordedTrace, Source};
use std::cell::OnceCell;
use std::io::Write;
use std::path::Path;

/// Time after which a run shows its progress: our choice.
const UNNOTICED_SECONDS: f64 = 0.5;

/// Number of events after which a run checks again that it has memory to go on: our choice.
const EVENTS_BETWEEN_PROBES: u32 = 50_000;

/// Returns whether the machine has the memory for a recorded run to go on. Its lists double when they grow, and Rust aborts if that fails.
fn has_room(events: u32) -> bool {
    // Our choice: more than the longest list needs for each event, and some room for the story.
    const BYTES_PER_EVENT: usize = 128;
    const SPARE_BYTES: usize = 32 << 20;

    let mut probe: Vec<u8> = Vec::new();
    let has_room = probe.try_reserve_exact((events as usize).saturating_mul(BYTES_PER_EVENT) + SPARE_BYTES).is_ok();

    std::hint::black_box(probe);
    has_room
}

/// A scenario that is ready to be run, and how the user named it.
pub struct PreparedRun {
    pub scenario: Scenario,
    pub(super) runner: Source,
    /// The scenario's name as written on the command line.
    pub(super) called: String,
    pub(super) variant: Option<String>,
    /// The changes of `--but`, as written by the user. They are already applied to the scenario.
    pub but: Vec<String>,
    pub printer: CommandPrinter,
    /// `None` unless its protocol is one of our correct ones.
    assumptions: Option<Assumptions>,
    /// The measures of its run as text, computed when first needed.
    card: OnceCell<String>,
}

impl PreparedRun {
    /// Returns the selected run: a scenario's, or the one in a trace. `until` sets its end.
    ///
    /// A trace contains one run. For another seed or a change, this release runs the trace's scenario.
    pub fn select(invocation: &Invocation, which: &Which, until: Option<SimTime>) -> Result<PreparedRun, CliError> {
        let name = &which.scenario;
        if is_service_log(invocation, name)? {
            if which.seed.is_some() || which.variant.is_some() || !which.but.is_empty() || until.is_some() {
                let options = "--seed, --variant, --but and --until";
                return Err(CliError::usage(format!(
                    "{name} is a log, which cannot be run again: leave out {options}"
                )));
            }
            invocation.settings.refuse_for_log(name)?;
            return unless_left_out!(LOGS, PreparedRun::from_log(invocation, name));
        }
        if let Some(file) = invocation.log.files.first() {
            return Err(CliError::usage(format!("{file}: a second file works only with logs; {name} is not one")));
        }
        let run = |mut scenario: Scenario| {
            invocation.check_whose_protocol(&scenario)?;
            scenario.plan.seed = which.seed.unwrap_or(scenario.plan.seed);
            // The commands that are suggested for a longer run need its length too.
            let longer = until.filter(|until| *until > scenario.plan.until && scenario.plan.schedule.is_none());
            let but = Vec::from_iter(longer.map(|until| Change::Until(SimSpan(until.0)).to_string()));
            scenario.plan.until = until.unwrap_or(scenario.plan.until);
            Ok(PreparedRun { but, ..PreparedRun::new(invocation, scenario, name, which.variant.as_deref())? })
        };
        let file = match input(invocation, name, which.variant.as_deref())? {
            Input::Trace(file) => file,
            Input::Scenario(scenario) => return run(*scenario),
        };
        let seed = which.seed.unwrap_or(file.header.seed);
        if seed == file.header.seed && which.but.is_empty() {
            return PreparedRun::from_trace(invocation, *file, name, until);
        }
        let what = if seed == file.header.seed { "the change".to_owned() } else { format!("seed {seed}") };
        message!(
            "note: {name} contains the run of seed {}; for {what}, this release runs its scenario again",
            file.header.seed
        );
        run(trace_file::scenario(&file.header)?)
    }

    /// Returns the selected run for a comparison. A trace that was edited after recording is accepted, because the comparison shows the
    /// edits.
    pub fn compared(invocation: &Invocation, which: &Which) -> Result<PreparedRun, CliError> {
        let name = &which.scenario;
        if is_service_log(invocation, name)? {
            return Err(not_a_trace());
        }
        match trace(invocation, Path::new(name), which.variant.as_deref())? {
            Some(mut file) if which.seed.is_none_or(|seed| seed == file.header.seed) => {
                if let Err(mistake) = file.check_digest() {
                    message!("note: {name}: {}", mistake.text);
                    file.accept_changes();
                }
                PreparedRun::from_trace(invocation, *file, name, None)
            }
            _ => PreparedRun::select(invocation, which, None),
        }
    }

    pub fn from_trace(
        invocation: &Invocation,
        mut file: TraceFile,
        name: &str,
        until: Option<SimTime>,
    ) -> Result<PreparedRun, CliError> {
        if let Some(until) = until {
            file.check_digest().map_err(|mistake| CliError::wrong(mistake.of_file(name)))?;
            file.end_at(until);
        }
        if file.events() == 0 {
            let mistake = file.cut_short().map(|mistake| mistake.of_file(name));
            return Err(CliError::wrong(
                mistake.unwrap_or_else(|| format!("{name}: this trace has no events before that time")),
            ));
        }
        let (runner, scenario) = match trace_file::scenario(&file.header) {
            Ok(scenario) => match bin::hindrance(invocation.bin.as_deref(), &scenario) {
                Some(why) => (Err(why.to_owned()), scenario),
                None => (invocation.registry.prepare(&scenario).map_err(|why| why.mistake.to_string()), scenario),
            },
            Err(why) => {
                let reason = format!("this release does not read its scenario: {}", why.mistake);
                (Err(reason), trace_file::bare_scenario(&file.header)?)
            }
        };
        if scenario.plan.cluster.names() != file.header.nodes {
            let text = "the header is damaged: its nodes differ from those of its scenario";
            return Err(CliError::wrong(format!("{name}:1: {text}\ncopy the file again, or record it again")));
        }
        let source = Source::Trace(Box::new(RecordedTrace::new(file, name, runner)));
        Ok(PreparedRun::from_source(invocation, scenario, source, name, None))
    }

    /// Prepares a scenario that this program has generated for the file at `path`.
    pub fn from_text(invocation: &Invocation, path: &str, text: &str) -> Result<Self, CliError> {
        PreparedRun::new(invocation, Scenario::parse(path, text, None)?, path, None)
    }

    pub fn new(
        invocation: &Invocation,
        scenario: Scenario,
        called: &str,
        variant: Option<&str>,
    ) -> Result<Self, CliError> {
        let scenario = bin::checked(invocation.bin.as_deref(), scenario)?;
        let runner = invocation.registry.prepare(&scenario)?;
        Ok(PreparedRun::from_source(invocation, scenario, Source::Runner(runner), called, variant))
    }

    fn from_source(
        invocation: &Invocation,
        scenario: Scenario,
        runner: Source,
        called: &str,
        variant: Option<&str>,
    ) -> Self {
        PreparedRun {
            assumptions: runner.runner().and_then(|runner| Assumptions::from_scenario(invocation, &scenario, runner)),
            scenario,
            runner,
            called: called.to_owned(),
            variant: variant.map(str::to_owned),
            but: Vec::new(),
            printer: invocation.printer.clone(),
            card: OnceCell::new(),
        }
    }

    /// Returns the runner, unless this is a log or a trace that this release does not reproduce.
    #[cfg(feature = "tui")]
    pub fn runner(&self) -> Option<&dyn pessimist_scenario::Runner> {
        self.runner.runner()
    }

    /// Returns the log, if this run comes from one.
    pub fn log(&self) -> Option<&logged::LoggedRun> {
        match &self.runner {
            Source::Log(log) => Some(log),
            _ => None,
        }
    }

    /// Returns the recorded trace, if this run comes from one.
    pub fn record(&self) -> Option<&RecordedTrace> {
        match &self.runner {
            Source::Trace(record) => Some(record),
            Source::Runner(_) | Source::Log(_) => None,
        }
    }

    /// Returns the run's name: `raft/leader-crash@42 but crash n2 at 3s`.
    pub fn called(&self) -> String {
        let mut name = self.called.clone();
        name.extend(self.variant.iter().map(|variant| format!(":{variant}")));
        if self.record().is_none() {
            name += &format!("@{}", self.scenario.plan.seed);
        }
        name.extend(self.printer.settings.iter().map(|word| format!(" {word}")));
        name.extend(self.but.iter().map(|change| format!(" but {change}")));
        name
    }

    /// Returns the command line that runs another command on this run.
    pub fn command(&self, command: &str, more: &[&str]) -> String {
        self.command_with_changes(command, &self.but, more)
    }

    /// Like [`command`](Self::command), for options that include `--until`. It leaves out `--but 'until ..'`, which would override that.
    pub fn command_with_new_end(&self, command: &str, more: &[&str]) -> String {
        let but: Vec<String> = self.but.iter().filter(|text| !changes::sets_end(text)).cloned().collect();
        self.command_with_changes(command, &but, more)
    }

    fn command_with_changes(&self, command: &str, but: &[String], more: &[&str]) -> String {
        if let Some(log) = self.log() {
            return log.command(&self.printer, command, more);
        }
        let changes = but.iter().flat_map(|change| ["--but", change.as_str()]);
        let more: Vec<&str> = changes.chain(more.iter().copied()).collect();
        let seed = self.scenario.plan.seed;
        match self.record() {
            // A trace has only the seed that it was recorded with.
            Some(_) => self.printer.scenario_command(command, &self.called, None, &more),
            None => self.printer.seed_command(command, &self.called, self.variant.as_deref(), seed, &more),
        }
    }

    /// Opens the whole run. If it is a storm of messages, opens its beginning, and also returns the storm.
    #[cfg(feature = "tui")]
    pub fn open_or_begin(&self) -> Result<(RecordedRun, Option<pessimist_report::Storm>), CliError> {
        self.open_and_finish(Lines::None).map(|opened| (opened, None)).or_else(|error| {
            let runner = self.runner().filter(|_| !interrupted());
            let found = runner.and_then(|runner| pessimist_report::Storm::in_beginning(runner, &self.scenario.plan));
            found.map(|(opened, storm)| (opened, Some(storm))).ok_or(error)
        })
    }

    pub fn open(&self, lines: Lines) -> Result<RecordedRun, CliError> {
        let mut reached = (0, SimTime::ZERO);
        let bar = Progress::open_ended();
        // Lines of the run may go to the same terminal.
        let is_quiet = matches!(lines, Lines::None | Lines::Digest(_));
        let is_slow = self.runner.runner().is_some_and(|runner| runner.protocol().starts_processes);
        let mut is_short_of_memory = false;
        let mut progress = |events: u32, time: SimTime| {
            if events / EVENTS_BETWEEN_PROBES > reached.0 / EVENTS_BETWEEN_PROBES {
                is_short_of_memory = !has_room(events);
            }
            reached = (events, time);
            if is_slow || is_quiet && bar.seconds() >= UNNOTICED_SECONDS {
                bar.set_message(format!("{} events, at {time} s; Ctrl-C stops", grouped(events.into())));
            }
            !interrupted() && !is_short_of_memory
        };
        let runner = match &self.runner {
            Source::Runner(runner) => runner,
            Source::Log(log) => return log.open(lines),
            Source::Trace(record) => {
                let opened = interruptible(|| record.open(&self.scenario, lines, &mut progress));
                bar.clear_if_drawn();
                return if is_short_of_memory { Err(self.short_of_memory(reached)) } else { opened };
            }
        };
        let opened = interruptible(|| runner.open_to_panic(self.scenario.plan.seed, lines, &mut progress));
        bar.clear_if_drawn();
        let opened = opened.map_err(|failure| match failure {
            Failure::Interrupted if is_short_of_memory => self.short_of_memory(reached),
            Failure::Interrupted => {
                let (events, until) = (grouped(reached.0.into()), self.scenario.plan.until);
                let in_words =
                    |time: SimTime| long_span(SimSpan(time.0), 1_000_000_000).unwrap_or_else(|| format!("{time} s"));
                let (time, until) = (in_words(reached.1), in_words(until));
                CliError::interrupted(&format!("at {time} of {until}, after {events} events"))
            }
            failure => CliError::from_failure(failure, &self.command("run", &[])),
        })?;
        if let Some(why) = unfinished_run(&self.scenario, Some(&**runner), &opened) {
            let is_storm = pessimist_report::Storm::in_beginning(&**runner, &self.scenario.plan).is_some();
            let look = if is_storm { format!("\nLOOK  {}", self.command("view", &[])) } else { String::new() };
            return Err(CliError::wrong(why + &look));
        }
        for (was, is) in moved_branches(&self.scenario.plan, opened.session.trace()) {
            message!("note: the branch after {was} now continues after {is}, the only event that matches");
        }
        Ok(opened)
    }

    fn short_of_memory(&self, (events, time): (u32, SimTime)) -> CliError {
        let text = format!(
            "{}: the machine is short of memory after {} events, at {time} s\n\
             Shorten the run with --until, or use sweep, which does not keep the events.",
            self.called,
            grouped(events.into())
        );
        CliError::Message(Exit::Undecided, text)
    }

    /// Opens the run, [finishes](PreparedRun::finish) it, and writes it as a trace.
    pub fn write_trace(&self, mut out: Sink) -> Result<RecordedRun, CliError> {
        if self.log().is_some() {
            return Err(not_a_trace());
        }
        if let Some(record) = self.record() {
            let opened = self.open_and_finish(Lines::None)?;
            record.file.write(out)?;
            return Ok(opened);
        }
        writeln!(out, "{}", trace_file::header(&self.scenario))?;
        let lines = trace_file::HashedLines::new(Box::new(out.clone()));

        // The reader of the trace may not have the program, so the footer needs the verdicts that only a longer run gives.
        let opened = self.open_and_finish(Lines::Json(Digest::default(), Box::new(lines.clone())))?;
        let footer = trace_file::footer(opened.session.as_ref(), &lines, &self.rulings(&opened));
        writeln!(out, "{footer}")?;
        Ok(opened)
    }

    pub fn open_with_digest(&self) -> Result<RecordedRun, CliError> {
        self.open(Lines::Digest(Digest::default()))
    }

    /// Prints notes about a trace on standard error, for commands whose output has no place for them.
    pub fn note_record(&self, opened: &RecordedRun) {
        // Without differences, no note is needed next to the actual answer.
        let is_as_it_was = |record: &RecordedTrace| record.is_same() && record.cut_short().is_none();
        if !self.record().is_some_and(is_as_it_was) {
            self.notes(opened).iter().for_each(|note| message!("note: {note}"));
        }
    }

    /// Prints on standard error that a trace was cut short.
    pub fn note_cut_short(&self) {
        self.record().and_then(RecordedTrace::cut_short).iter().for_each(|cut| message!("note: {cut}"));
    }

    /// Returns notes that explain a shown trace or log, or the delays of a node in Go, once the run is open.
    pub fn notes(&self, opened: &RecordedRun) -> Vec<String> {
        if let Some(log) = self.log() {
            return log.notes(opened);
        }
        let Some(record) = self.record() else {
            return cfg_select! {
                feature = "all-commands" => Vec::from_iter(pessimist_maelstrom::missed_delays(&self.scenario, opened.session.trace())),
                _ => Vec::new(),
            };
        };

        let mut notes = record.notes();
        let judged: Vec<Verdict> = self.judged_rulings(opened).into_iter().map(|(_, verdict)| verdict).collect();
        notes.extend(record.other_verdicts(&judged));
        notes
    }
}

fn not_a_trace() -> CliError {
    CliError::usage("the log of a service cannot be written or compared as a trace: it has no scenario to run again")
}
