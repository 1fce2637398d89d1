//! A scenario that is ready to be run, and the command that runs it again.

pub mod changes;
pub mod history;
mod questions;
pub mod recorded;
mod selection;
pub mod story;

use crate::error::{CliError, Exit};
use crate::interrupts::{heeding, interrupted};
use crate::invocation::{invocation, words_of};
use crate::prepared_run::recorded::{RecordedTrace, Source};
use pessimist_check::{Judge, Ruling, Verdict};
use pessimist_explore::unexpected;
use pessimist_node::{SimSpan, SimTime};
use pessimist_report::unfinished_run;
use pessimist_scenario::{Failure, Panic, RecordedRun, Registry, Scenario, moved_branches};
use pessimist_trace::{Lines, describe, grouped, long_span};
use std::cell::OnceCell;

/// A scenario that is ready to be run, and how the user named it.
pub struct PreparedRun {
    /// The scenario.
    pub scenario: Scenario,
    pub(super) runner: Source,
    /// The scenario's name as written on the command line.
    pub(super) called: String,
    pub(super) variant: Option<String>,
    /// The changes of `--but`, as written by the user. They are already applied to the scenario.
    pub but: Vec<String>,
    /// The measures of its run as text, computed when first needed.
    pub(super) card: OnceCell<String>,
}

impl PreparedRun {
    /// Prepares a scenario.
    pub fn new(
        registry: &Registry,
        scenario: Scenario,
        called: &str,
        variant: Option<&str>,
    ) -> Result<Self, CliError> {
        let runner = registry.prepare(&scenario)?;
        Ok(PreparedRun::of_source(scenario, Source::Runner(runner), called, variant))
    }

    /// Combines a scenario with the source of its runs.
    pub(super) fn of_source(scenario: Scenario, runner: Source, called: &str, variant: Option<&str>) -> Self {
        PreparedRun {
            scenario,
            runner,
            called: called.to_owned(),
            variant: variant.map(str::to_owned),
            but: Vec::new(),
            card: OnceCell::new(),
        }
    }

    /// Returns the recorded trace, if this run comes from one.
    pub fn record(&self) -> Option<&RecordedTrace> {
        match &self.runner {
            Source::Trace(record) => Some(record),
            Source::Runner(_) => None,
        }
    }

    /// Replaces the scenario and keeps the name by which the user selected it.
    pub fn with(&self, registry: &Registry, scenario: Scenario) -> Result<Self, CliError> {
        PreparedRun::new(registry, scenario, &self.called, self.variant.as_deref())
    }

    /// Returns the run's name: `raft/leader-crash@42 but crash n2 at 3s`.
    pub fn called(&self) -> String {
        let mut name = self.called.clone();
        name.extend(self.variant.iter().map(|variant| format!(":{variant}")));
        if self.record().is_none() {
            name += &format!("@{}", self.scenario.plan.seed);
        }
        name.extend(self.but.iter().map(|change| format!(" but {change}")));
        name
    }

    /// Returns the command line that runs another command on this run.
    pub fn command(&self, command: &str, more: &[&str]) -> String {
        let seed = self.scenario.plan.seed.to_string();
        let mut words = match self.record() {
            // A trace has only the seed that it was recorded with.
            Some(_) => vec![command, &self.called],
            None => words_of(command, &self.called, self.variant.as_deref(), &seed),
        };
        words.extend(self.but.iter().flat_map(|change| ["--but", change.as_str()]));
        words.extend(more);
        invocation(&words)
    }

    /// Runs the scenario.
    pub fn open(&self, lines: Lines) -> Result<RecordedRun, CliError> {
        let mut reached = (0, SimTime::ZERO);
        let mut progress = |events, time| {
            reached = (events, time);
            !interrupted()
        };
        let runner = match &self.runner {
            Source::Runner(runner) => runner,
            Source::Trace(record) => return heeding(|| record.open(&self.scenario, lines, &mut progress)),
        };
        let opened = heeding(|| runner.open_to_panic(self.scenario.plan.seed, lines, &mut progress));
        let opened = opened.map_err(|failure| match failure {
            Failure::Interrupted => {
                let (events, until) = (grouped(reached.0.into()), self.scenario.plan.until);
                let told =
                    |time: SimTime| long_span(SimSpan(time.0), 1_000_000_000).unwrap_or_else(|| format!("{time} s"));
                let (time, until) = (told(reached.1), told(until));
                CliError::interrupted(&format!("at {time} of {until}, after {events} events"))
            }
            failure => CliError::from_failure(failure, &self.command("run", &[])),
        })?;
        if let Some(why) = unfinished_run(&self.scenario, Some(&**runner), &opened) {
            return Err(CliError::wrong(why));
        }
        for (was, is) in moved_branches(&self.scenario.plan, opened.session.trace()) {
            eprintln!("note: the branch after {was} now continues after {is}, the only event that matches");
        }
        Ok(opened)
    }

    /// Returns the ruling on each expectation; for a trace, the recorded one.
    pub fn rulings(&self, opened: &RecordedRun) -> Vec<(Ruling, Verdict)> {
        let judged = self.judged_rulings(opened);
        match self.record() {
            Some(record) => record.rulings(judged),
            None => judged,
        }
    }

    /// Returns the verdict on each expectation.
    pub fn verdicts(&self, opened: &RecordedRun) -> Vec<Verdict> {
        self.rulings(opened).into_iter().map(|(_, verdict)| verdict).collect()
    }

    /// Prints notes about a trace on standard error, for commands whose output has no place for them.
    pub fn note_record(&self, opened: &RecordedRun) {
        // Without differences, no note is needed next to the actual answer.
        let is_as_it_was = |record: &RecordedTrace| record.is_same() && record.cut_short().is_none();
        if !self.record().is_some_and(is_as_it_was) {
            self.notes(opened).iter().for_each(|note| eprintln!("note: {note}"));
        }
    }

    /// Prints on standard error that a trace was cut short.
    pub fn note_cut_short(&self) {
        self.record().and_then(RecordedTrace::cut_short).iter().for_each(|cut| eprintln!("note: {cut}"));
    }

    fn judged_rulings(&self, opened: &RecordedRun) -> Vec<(Ruling, Verdict)> {
        let end = opened.session.end();
        self.scenario.expect.iter().map(|expectation| opened.judge.ruling(&expectation.claim, end)).collect()
    }

    /// Returns notes that explain a shown trace, once it is open; other runs have none.
    pub fn notes(&self, opened: &RecordedRun) -> Vec<String> {
        let of_record = |record: &RecordedTrace| {
            let mut notes = record.notes();
            let judged: Vec<Verdict> = self.judged_rulings(opened).into_iter().map(|(_, verdict)| verdict).collect();
            notes.extend(record.other_verdicts(&judged));
            notes
        };
        self.record().map_or_else(Vec::new, of_record)
    }

    /// Returns the exit code after this run. If a trace was cut short, the outcome is unknown and this is an error.
    pub fn exit(&self, opened: &RecordedRun) -> Result<Exit, CliError> {
        if let Some(cut) = self.record().and_then(RecordedTrace::cut_short) {
            return Err(CliError::wrong(cut));
        }
        if let Some(panic) = opened.session.panic() {
            return Err(self.panicked(opened, panic));
        }
        let recorded = self.record().and_then(|record| record.was_met(self.scenario.expect.len()));
        let is_met = recorded.unwrap_or_else(|| self.met(&self.verdicts(opened), &opened.judge));
        Ok(if is_met { Exit::Met } else { Exit::Broken })
    }

    fn met(&self, verdicts: &[Verdict], judge: &Judge) -> bool {
        verdicts.iter().all(|verdict| verdict.holds) && unexpected(&self.scenario, judge).next().is_none()
    }

    /// Returns the error for a run in which the protocol's code panicked.
    fn panicked(&self, opened: &RecordedRun, panic: &Panic) -> CliError {
        let (trace, event) = (opened.session.trace(), panic.event);
        let place = panic.place.as_ref().map(|place| format!(" ({place})")).unwrap_or_default();
        let handled = match trace.get(event).and_then(|_| trace.node(event)) {
            Some(node) => format!("{} was handling {event}: {}", trace.cluster().name(node), describe(trace, event)),
            None => "before the first event".to_owned(),
        };
        let look = self.command("view", &["--at", &event.to_string()]);
        let text = format!("the protocol's own code panicked: {}{place}\n{handled}\nLOOK  {look}", panic.text);
        CliError::Message(Exit::Broken, text)
    }
}
