//! Runs one test, in exact or in real time, and writes its scenario, its trace and its nodes' logs to the store.

use super::scenario_file;
use crate::bin::OpenBin;
use crate::error::CliError;
use crate::files::sink::write_to;
use crate::files::{input, trace_file};
use crate::invocation::Invocation;
use crate::output::message;
use crate::prepared_run::PreparedRun;
use crate::progress::{Progress, interrupted, interruptible};
use pessimist_maelstrom::report::log::EventLines;
use pessimist_maelstrom::report::{Store, TestRun, store};
use pessimist_maelstrom::{Nemesis, NodeLogs, Obstacle, Settings, Test, Timing, run_in_real_time};
use pessimist_node::{SimSpan, SimTime};
use pessimist_report::unfinished;
use pessimist_scenario::{Failure, RecordedRun, Scenario};
use pessimist_trace::{Digest, Lines};
use std::io::Write;
use std::path::PathBuf;
use std::sync::Arc;

pub struct Recorder<'a> {
    /// It has no `--bin`, which a run in real time must not print.
    pub invocation: &'a Invocation<'a>,
    pub open: Arc<OpenBin>,
    pub test: Test,
    pub timing: Timing,
    pub store: Store,
}

pub struct Recording {
    pub prepared: PreparedRun,
    pub run: TestRun,
}

impl Recorder<'_> {
    fn trace(&self) -> PathBuf {
        self.store.file(store::TRACE)
    }

    /// Runs the test. Starts again if the program turns out to need a service, or real time.
    pub fn record(&mut self) -> Result<Recording, CliError> {
        loop {
            self.test.is_real_time = matches!(self.timing, Timing::Real(_));
            self.store.empty().map_err(CliError::wrong)?;
            self.open.bin.forget();
            let logs = NodeLogs::new(&self.store.file(store::LOGS));
            self.open.bin.log_to(Some(&logs));
            let recording = match &self.timing {
                Timing::Exact(_) => self.in_exact_time(logs),
                Timing::Real(why) => self.in_real_time(why, logs),
            };
            self.open.bin.log_to(None);
            if recording.as_ref().is_ok_and(|recording| recording.run.failure.is_none()) {
                self.open.bin.repeat_one_node();
            }
            match self.open.bin.finish_run() {
                Some(Obstacle::Service(service)) => self.test.services.push(service),
                Some(Obstacle::Inexact(why)) => self.timing = Timing::Real(why),
                None => return recording,
            }
        }
    }

    /// Returns the invocation for a run in exact time.
    fn with_bin(&self) -> Invocation<'_> {
        self.invocation.clone().with_bin(Arc::clone(&self.open))
    }

    fn scenario(&self) -> Result<Scenario, CliError> {
        let (path, text) = (self.store.file(store::SCENARIO), self.test.scenario());
        scenario_file::write(&self.invocation.inputs, &path, &text)?;
        Ok(Scenario::parse(&path.display().to_string(), &text, None)?)
    }

    /// Prepares the part of a recorded run up to a time.
    pub fn beginning(&self, recording: &Recording, until: SimTime) -> Result<PreparedRun, CliError> {
        if self.test.is_real_time {
            return self.recorded(Some(until));
        }
        let mut scenario = recording.prepared.scenario.clone();
        scenario.plan.until = until;
        PreparedRun::new(&self.with_bin(), scenario, &recording.prepared.scenario.name, None)
    }

    fn recorded(&self, until: Option<SimTime>) -> Result<PreparedRun, CliError> {
        let name = self.trace().display().to_string();
        PreparedRun::from_trace(self.invocation, input::read_own_trace(&self.trace())?, &name, until)
    }

    fn in_exact_time(&self, logs: NodeLogs) -> Result<Recording, CliError> {
        let scenario = self.scenario()?;
        let name = scenario.name.clone();
        let prepared = PreparedRun::new(&self.with_bin(), scenario, &name, None)?;
        let opened = write_to(&self.invocation.inputs, Some(&self.trace()), |out| prepared.write_trace(out.clone()))?;
        let failure = opened.session.panic().map(|panic| panic.failure.clone());
        Ok(Recording { prepared, run: TestRun { opened, logs, failure, most_late: SimSpan::ZERO } })
    }

    fn in_real_time(&self, why: &str, logs: NodeLogs) -> Result<Recording, CliError> {
        let name = self.open.bin.name();
        if self.test.is_raft {
            return Err(CliError::usage(format!("a Raft for 6.5840 needs virtual time, and {name} has none: {why}")));
        }
        if self.test.nemeses.contains(&Nemesis::Clock) {
            return Err(CliError::usage(format!(
                "--nemesis clock needs virtual time, and {name} runs in real time: {why}"
            )));
        }
        let (scenario, last_start) = (self.scenario()?, self.test.last_start());
        let settings = Settings::from_scenario(&scenario).expect("the scenario is that of a test");
        let run = write_to(&self.invocation.inputs, Some(&self.trace()), |out| {
            writeln!(out.clone(), "{}", trace_file::header(&scenario))?;
            let (lines, bar) = (trace_file::HashedLines::new(Box::new(out.clone())), Progress::open_ended());
            let mut goes_on = |now: SimTime| {
                bar.set_message(format!(
                    "real time: {} of {} s",
                    now.0 / 1_000_000_000,
                    last_start.0 / 1_000_000_000
                ));
                !interrupted()
            };
            let (plan, json) = (scenario.plan.clone(), Lines::Json(Digest::default(), Box::new(lines.clone())));
            let run =
                interruptible(|| run_in_real_time(&self.open.bin, (plan, settings), last_start, json, &mut goes_on));
            bar.clear();
            writeln!(out.clone(), "{}", trace_file::bare_footer(run.events, run.end, &run.over, &lines))?;
            Ok(run)
        })?;
        let failure = match run.over {
            Ok(over) => unfinished(&scenario, over, run.end).map_or(Ok(None), |why| Err(CliError::wrong(why)))?,
            Err(Failure::Panicked(failure)) => Some(failure),
            Err(failure) => {
                message!("note: {} has the run so far", self.trace().display());
                return Err(CliError::from_failure(failure, ""));
            }
        };
        let prepared = self.recorded(None)?;
        let opened = prepared.open(Lines::None)?;
        Ok(Recording { prepared, run: TestRun { opened, logs, failure, most_late: run.most_late } })
    }
}

/// Opens a run, and returns it with a line for each event.
pub fn open_with_lines(prepared: &PreparedRun) -> Result<(RecordedRun, String), CliError> {
    let lines = EventLines::default();
    let opened = prepared.open(lines.output())?;
    Ok((opened, lines.into_text()))
}
