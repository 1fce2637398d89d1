//! A run that has ended too early for an expectation: finds that out, and gives the command for a longer one.

use super::{PreparedRun, Source};
use crate::error::CliError;
use pessimist_check::run_details_mut;
use pessimist_explore::{Repeatable, needed_end};
use pessimist_node::SimSpan;
use pessimist_scenario::{Change, RecordedRun, is_changed, lesson, library};
use pessimist_trace::{Lines, hung};

impl PreparedRun {
    /// Like [`PreparedRun::open`], but an expectation for which the run is too short is not judged.
    pub fn open_and_check_length(&self, lines: Lines) -> Result<RecordedRun, CliError> {
        let mut opened = self.open(lines)?;
        self.check_length(&mut opened);
        Ok(opened)
    }

    /// Lets the run go on if it misses an expectation, and tells its judge whether it was only too short.
    pub fn check_length(&self, opened: &mut RecordedRun) {
        let Some(repeatable) = self.repeatable().filter(|_| opened.session.panic().is_none()) else { return };
        repeatable.excuse_early_end(&mut opened.judge, opened.session.over(), opened.session.end());

        // The text of a lesson is about a failure that stays. Ours are tested for that, but a copy may have slower links.
        let is_ours = library::find(&self.called).is_some();
        if lesson(&self.scenario).is_some() && !is_ours && !is_changed(&self.scenario) {
            run_details_mut(&mut opened.judge).planned_failure_ends =
                repeatable.end_of_planned_failure((&*opened).into());
        }
    }

    /// Returns `None` for a trace or a log, which keep the verdicts that they have.
    fn repeatable(&self) -> Option<Repeatable<'_>> {
        let Source::Runner(runner) = &self.runner else { return None };
        Some(Repeatable { scenario: &self.scenario, runner: runner.as_ref(), seed: self.scenario.plan.seed })
    }

    /// Returns the note on a run that was too short, with the command for a longer one.
    pub(super) fn too_short_note(&self, opened: &RecordedRun) -> Vec<String> {
        let (Some(repeatable), Some(until)) = (self.repeatable(), needed_end(&opened.judge)) else {
            return Vec::new();
        };
        let (end, longer) = (SimSpan(opened.session.end().0), SimSpan(until.0).to_string());

        let cure = match repeatable.needs_only_time(&opened.judge, until) {
            true => "Let it run longer:".to_owned(),
            false => format!(
                "But they never stop, so first write  until: \"{end}\"  in each entry that repeats. Then run:"
            ),
        };
        let text = format!(
            "The run ends at {end}, while the nodes are still at work. They finish if it goes on without new faults and requests. {cure}"
        );

        let changes = self.but.iter().filter(|text| !matches!(text.parse(), Ok(Change::Until(_))));
        let words: Vec<&str> = changes.flat_map(|change| ["--but", change]).chain(["--until", &longer]).collect();
        let command =
            self.printer.seed_command("run", &self.called, self.variant.as_deref(), repeatable.seed, &words);

        [hung("TOO SHORT  ", &text), vec![format!("  {command}"), String::new()]].concat()
    }
}
