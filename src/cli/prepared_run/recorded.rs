//! Recorded traces as input: `run`, `why`, `view` and `diff` show the run in a trace as it was recorded.

use super::logged::LoggedRun;
use crate::error::CliError;
use pessimist_check::{Claim, Measures, Meter, Ruling, Verdict};
use pessimist_explore::Scorecard;
use pessimist_report::with_variant;
use pessimist_scenario::{CheckedRun, Failure, Progress, RecordedRun, Rerun, Runner, Scenario, Unopened, reopen};
use pessimist_trace::{EventKind, Lines, RecordedVerdict, TraceFile, recorded_log_line};
use std::io::Write;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// The source of a prepared scenario's runs.
pub enum Source {
    Runner(Box<dyn Runner>),
    Trace(Box<RecordedTrace>),
    Log(Box<LoggedRun>),
}

impl Source {
    /// Returns the runner, which can run other plans; `None` for a trace of another release if this release acts differently.
    pub fn runner(&self) -> Option<&dyn Runner> {
        match self {
            Source::Runner(runner) => Some(&**runner),
            Source::Trace(record) => record.same_runner().ok(),
            Source::Log(_) => None,
        }
    }

    pub fn judge(&self, seed: u64) -> Option<CheckedRun> {
        self.runner()?.judge(seed).ok()
    }

    /// Returns the measures of the run with this seed. For a trace that cannot be run again, message sizes are unknown.
    pub fn measure(&self, seed: u64) -> Option<Measures> {
        match self {
            Source::Trace(record) if !record.is_same() => {
                let judged = record.judged.lock().unwrap_or_else(PoisonError::into_inner).take()?;
                Some(Measures { bytes: None, ..Measures::of_run(&judged.judge, &Meter::default(), judged.end) })
            }
            _ => Some(self.runner()?.measure(seed).ok()?.1),
        }
    }
}

/// A trace, and the result of running its scenario again.
pub struct RecordedTrace {
    pub file: Arc<TraceFile>,
    /// The name by which the user selected it.
    name: String,
    /// The runner for its scenario, or the reason why there is none.
    runner: Result<Box<dyn Runner>, String>,
    rerun: OnceLock<Rerun>,
    /// The judge's findings on the recorded run, used for measures.
    judged: Mutex<Option<CheckedRun>>,
}

impl RecordedTrace {
    pub fn new(file: TraceFile, name: &str, runner: Result<Box<dyn Runner>, String>) -> Self {
        RecordedTrace {
            file: Arc::new(file),
            name: name.to_owned(),
            runner,
            rerun: OnceLock::new(),
            judged: Mutex::default(),
        }
    }

    /// Returns the runner, if it reproduces the recorded run.
    fn same_runner(&self) -> Result<&dyn Runner, String> {
        match (&self.runner, self.rerun.get()) {
            (Ok(runner), Some(Rerun::Same)) => Ok(runner.as_ref()),
            (Err(why), _) => Err(why.clone()),
            _ => Err("this release acts differently".to_owned()),
        }
    }

    /// Returns whether running the scenario again reproduces the recorded run.
    pub fn is_same(&self) -> bool {
        self.same_runner().is_ok()
    }

    /// Opens the recorded run and writes the requested lines.
    pub fn open(
        &self,
        scenario: &Scenario,
        lines: Lines,
        progress: &mut Progress<'_>,
    ) -> Result<RecordedRun, CliError> {
        let runner = self.runner.as_ref().map(AsRef::as_ref).map_err(Clone::clone);
        let reopened = reopen(&self.file, scenario, runner, progress).map_err(|why| match why {
            Unopened::Interrupted => CliError::interrupted(""),
            Unopened::Damaged(mistake) => CliError::wrong(mistake.of_file(&self.name)),
        })?;
        let opened = reopened.opened;
        let session = &opened.session;
        let (judge, events) = (opened.judge.clone(), session.trace().len() as u32);
        let judged = CheckedRun { judge, over: session.over(), end: session.end(), events };
        *self.judged.lock().unwrap_or_else(PoisonError::into_inner) = Some(judged);
        // Keeps the first result: it is the same each time the trace is opened.
        let _ = self.rerun.set(reopened.rerun);
        self.write(&opened, scenario, lines)?;
        Ok(opened)
    }

    fn write(&self, opened: &RecordedRun, scenario: &Scenario, lines: Lines) -> Result<(), CliError> {
        let trace = opened.session.trace();
        match lines {
            Lines::None | Lines::Digest(_) => {}
            Lines::Keys(..) => unreachable!("a trace is compared by its lines"),
            Lines::Json(_, mut out) => {
                for id in trace.ids() {
                    out.write_all(format!("{}\n", self.file.line(id)).as_bytes())?;
                }
                out.flush()?;
            }
            Lines::Log(digest, out) if self.is_same() => {
                let runner = self.same_runner().map_err(CliError::wrong)?;
                if let Err(Failure::Output(error)) =
                    runner.open(scenario.plan.seed, Lines::Log(digest, out), &mut |_, _| true)
                {
                    return Err(error.into());
                }
            }
            Lines::Log(_, mut out) => {
                for id in trace.ids() {
                    let shows_message = trace.record(id).kind() != EventKind::Lost;
                    let message = self.file.message(id, trace.cluster()).filter(|_| shows_message);
                    writeln!(out, "{}", recorded_log_line(trace, id, message))?;
                }
                out.flush()?;
            }
        }
        Ok(())
    }

    /// Returns notes for the reader: which run was recorded, and from which event on states are not available.
    pub fn notes(&self) -> Vec<String> {
        let header = &self.file.header;
        let name = with_variant(&header.scenario, header.variant.as_deref());
        let whose = format!("a run of {name}, recorded by Pessimist {}", header.pessimist);
        let is_this_release = header.pessimist == env!("CARGO_PKG_VERSION");
        let actor = if is_this_release { "The protocol or program that runs now" } else { "This release" };
        let mut notes = vec![match self.rerun.get() {
            Some(Rerun::Departs(departure)) => format!(
                "{whose}. {actor} acts differently from {} on. This shows the recording; states are not available \
                 from there on.",
                departure.event
            ),
            Some(Rerun::Impossible(why)) => {
                format!("{whose}. This shows the recording; states are not available: {why}.")
            }
            _ => format!("{whose}; this release produces the same events."),
        }];
        if self.file.has_other_scenario() {
            notes.push("The scenario in its header was changed after the trace was written.".to_owned());
        }
        notes.extend(self.cut_short().iter().flat_map(|cut| cut.lines().next()).map(str::to_owned));
        notes
    }

    /// Returns the description of the missing part, if the trace was cut short.
    pub fn cut_short(&self) -> Option<String> {
        self.file.cut_short().map(|mistake| mistake.of_file(&self.name))
    }

    /// Returns the recorded ruling on each expectation instead of the judge's, or the judge's if the trace contains none.
    pub fn rulings(&self, judged: Vec<(Ruling, Verdict)>) -> Vec<(Ruling, Verdict)> {
        let recorded = self.recorded_verdicts();
        if recorded.len() != judged.len() {
            return judged;
        }
        let as_recorded = |(was, (_, now)): (&RecordedVerdict, (Ruling, Verdict))| {
            (ruling(was), Verdict { holds: was.holds, text: was.text.clone(), ..now })
        };
        recorded.iter().zip(judged).map(as_recorded).collect()
    }

    /// Returns the scorecard of the recorded verdicts, if this release cannot read the expectations.
    pub fn unread_scorecard(&self, readable: usize) -> Option<Scorecard> {
        let recorded = self.recorded_verdicts();
        if recorded.len() == readable || recorded.is_empty() {
            return None;
        }

        let mut card = Scorecard::default();
        recorded.iter().for_each(|verdict| card.add(&verdict.claim, ruling(verdict)));
        Some(card)
    }

    fn recorded_verdicts(&self) -> &[RecordedVerdict] {
        self.file.footer().map_or(&[], |footer| &footer.verdicts)
    }

    /// Returns further notes about verdicts: recorded verdicts that this release's judge disagrees with (only claims that depend on facts
    /// alone), and verdicts on expectations that this release cannot read.
    pub fn other_verdicts(&self, judged: &[Verdict]) -> Vec<String> {
        let word = |holds| if holds { "held" } else { "BROKEN" };
        let recorded = self.recorded_verdicts();
        if recorded.len() != judged.len() {
            let describe =
                |was: &RecordedVerdict| format!("{}, as recorded: {}: {}", word(was.holds), was.claim, was.text);
            return recorded.iter().map(describe).collect();
        }
        let by_facts = |claim: &Claim| matches!(claim, Claim::Holds(_) | Claim::Violated(_));
        let differ = |(was, now): &(&RecordedVerdict, &Verdict)| by_facts(&now.claim) && was.holds != now.holds;
        let describe = |(was, now): (&RecordedVerdict, &Verdict)| {
            format!(
                "recorded as {}, but this release judges {}: {}: {}",
                word(was.holds),
                word(now.holds),
                was.claim,
                now.text
            )
        };
        recorded.iter().zip(judged).filter(differ).map(describe).collect()
    }
}

fn ruling(recorded: &RecordedVerdict) -> Ruling {
    match (recorded.judged, recorded.holds) {
        (false, _) => Ruling::NothingToJudge,
        (true, true) => Ruling::Held,
        (true, false) => Ruling::Broken,
    }
}
