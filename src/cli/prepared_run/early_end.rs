//! A run that has ended too early for a claim or for its measures: says so, and gives the command for a longer one.

use super::PreparedRun;
use crate::error::CliError;
use pessimist_check::Later;
use pessimist_explore::{CutOff, EndedRun, NoVerdict, Repeatable, RunOutcome, cut_off, needed_end, outcome_of};
use pessimist_node::{SimSpan, SimTime};
use pessimist_scenario::{Change, RecordedRun};
use pessimist_trace::{Lines, hung};

/// The heading of a note on an early end that leaves the outcome of the run as it is.
pub(super) const ENDS_EARLY: &str = "ENDS EARLY  ";

impl PreparedRun {
    /// Like [`PreparedRun::open`], but also [finishes](PreparedRun::finish) the judgement of the run.
    pub fn open_and_finish(&self, lines: Lines) -> Result<RecordedRun, CliError> {
        let mut opened = self.open(lines)?;
        self.finish(&mut opened);
        Ok(opened)
    }

    /// Finishes the judgement of the run: see [`Repeatable::finish`].
    pub fn finish(&self, opened: &mut RecordedRun) {
        // The user can cut a trace short, and it then ends before its scenario does.
        let is_whole = self.record().is_none() || opened.session.end() == self.scenario.plan.until;
        if let Some(repeatable) = self.repeatable().filter(|_| is_whole) {
            repeatable.finish_shown(opened);
        }
    }

    /// Returns `None` for a log, and for a trace that this release does not reproduce.
    pub fn repeatable(&self) -> Option<Repeatable<'_>> {
        Some(Repeatable { scenario: &self.scenario, runner: self.runner.runner()?, seed: self.scenario.plan.seed })
    }

    /// Returns whether a finished run has an [`early_end_note`](PreparedRun::early_end_note).
    pub fn ends_early(&self, run: EndedRun<'_>) -> bool {
        needed_end(run.judge).is_some() || self.cut_off(run).is_some()
    }

    /// Returns the note on a finished run that has ended too early, followed by an empty line.
    pub fn early_end_note(&self, run: EndedRun<'_>) -> Vec<String> {
        match (self.repeatable(), needed_end(run.judge), self.cut_off(run)) {
            (Some(repeatable), Some(until), _) => self.too_short_note(repeatable, run, until),
            (Some(_), None, Some(cut)) => self.cut_off_note(run, cut),
            _ => Vec::new(),
        }
    }

    fn too_short_note(&self, repeatable: Repeatable<'_>, run: EndedRun<'_>, until: SimTime) -> Vec<String> {
        let end = SimSpan(run.end.0);
        let later = run.judge.hindsight().too_short.iter().map(|found| found.later).max();

        let text = match later {
            Some(Later::Starving) => {
                let text = "The call ends as soon as the other requests stop, but it still waits in a longer run in which they \
                            go on. See whether newer requests overtake it, or whether they come faster than the nodes can serve them.";
                return [hung("STARVING?  ", text), vec![String::new()]].concat();
            }
            Some(Later::Postponed) => format!(
                "The run ends at {end}. An expectation counts from a fault or a request that comes late, for example because it \
                 has to wait for a leader. Let it run longer:"
            ),
            Some(Later::Open) => format!(
                "The run ends at {end}. Pessimist has let it go on as far as it could, and a timer, a message or the end of a fault \
                 was still to come. So the nodes may only be waiting for that. Let it run longer:"
            ),
            _ => {
                let cure = match repeatable.needs_only_time(run.judge, until) {
                    true => "Let it run longer:".to_owned(),
                    false => format!(
                        "But they never stop, so first write  until: \"{end}\"  in each entry that repeats. Then run:"
                    ),
                };
                format!(
                    "The run ends at {end}, while the nodes are still at work. They finish if it goes on without new faults and \
                     requests. {cure}"
                )
            }
        };

        // A claim of the plot does not decide the outcome.
        let is_too_short = matches!(outcome_of(&self.scenario, run), RunOutcome::NotJudged(NoVerdict::TooShort(..)));
        self.note_with_longer_run(if is_too_short { "TOO SHORT  " } else { ENDS_EARLY }, &text, until)
    }

    /// Returns what the end has cut off, if the scenario was changed. Otherwise its author has chosen the end.
    fn cut_off(&self, run: EndedRun<'_>) -> Option<CutOff> {
        let cut = cut_off(&self.scenario, run).filter(|_| self.scenario.is_changed())?;

        // The open calls of a broken run are its symptom, and more time would not help.
        let is_broken = || matches!(outcome_of(&self.scenario, run), RunOutcome::Broken(_));
        (cut.repair.is_some() || !is_broken()).then_some(cut)
    }

    fn cut_off_note(&self, run: EndedRun<'_>, cut: CutOff) -> Vec<String> {
        let fault = cut.repair.map(|time| format!("a fault is still in force, until {time} s"));
        let calls = cut.has_open_calls.then(|| "calls are open that still have time".to_owned());
        let message = cut.has_slow_message.then(|| "a slow message is still in flight".to_owned());
        let unfinished: Vec<String> = [fault, calls, message].into_iter().flatten().collect();

        let text = format!(
            "The run ends at {}, while {}. Its verdicts and measures describe only the time until then. Let it run longer:",
            SimSpan(run.end.0),
            unfinished.join(", and ")
        );
        self.note_with_longer_run(ENDS_EARLY, &text, cut.until)
    }

    fn note_with_longer_run(&self, heading: &str, text: &str, until: SimTime) -> Vec<String> {
        // A trace has no later events, but a change makes its scenario run again.
        let until = SimSpan(until.0);
        let command = match self.record() {
            Some(_) => self.command("run", &["--but", &Change::Until(until).to_string()]),
            None => self.command_with_new_end("run", &["--until", &until.to_string()]),
        };
        [hung(heading, text), vec![format!("  {command}"), String::new()]].concat()
    }
}
