//! Saves the run of a short story in the student's folder, so that a command can open it.

use super::{Lab, losses};
use crate::programs::files::{file_size, write_text};
use pessimist_check::Claim;
use pessimist_explain::ChartRequest;
use pessimist_explore::shrink::Shrunk;
use pessimist_node::EventId;
use pessimist_report::diagram::{Drawing, Medium};
use pessimist_scenario::{Expectation, RecordedRun, Scenario, Session};
use pessimist_trace::Lines;
use std::path::Path;

/// The folder for these runs. It is not `scenarios`, where each file is a test and is graded.
pub(super) const FOLDER: &str = ".pessimist";

/// The words before the commands for the original scenario. A short run prescribes its events, so it does not fit a corrected protocol.
pub(super) const WHOLE_RUN: &str = "That shows the short run. These show the whole run, even after a fix:";
pub(super) const WHOLE_SEARCH: &str = "That shows this one run. This repeats the search, even after a fix:";

/// The words for events of a short run, whose numbers differ from those of the whole one.
pub(super) const IN_SHORT_RUN: &str = " in the short run";

/// Maximum number of steps in a short list. Our choice: two screens.
const FEW_STEPS: usize = 40;

/// The run of a story.
pub(super) struct ShortRun {
    pub scenario: Scenario,
    pub opened: RecordedRun,
    /// The event that breaks the promise, or that decides another expectation.
    pub at: Option<EventId>,
    /// Its file, from the student's folder; `None` if it is not saved.
    pub path: Option<String>,
}

impl Lab {
    /// Runs the scenario of a story, and saves it if that is possible. Its name is that of the scenario `file`, followed by `which`.
    pub(super) fn short_run(&self, file: &str, which: &str, text: &str) -> Option<ShortRun> {
        // Grading writes nothing, and a failure that is only counted needs no run.
        if self.is_exam || self.effort == 0 {
            return None;
        }
        let name = format!("{}-{which}", Path::new(file).file_stem()?.to_str()?);
        let text = format!(
            "// The short run of a failure in {}. The test writes this file again.\n{text}",
            file.escape_debug()
        );
        let scenario = Scenario::parse(&name, &text, None).ok()?;
        let runner = self.registry.prepare(&scenario).ok()?;
        let opened = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true).ok()?;
        let at = failing_event(&scenario, &opened);
        Some(ShortRun { scenario, opened, at, path: save_run(&self.folder, &name, &text).ok() })
    }
}

/// Returns the event that decides the only expectation of a short run.
pub(super) fn failing_event(scenario: &Scenario, opened: &RecordedRun) -> Option<EventId> {
    let at = scenario.expect.first().and_then(|it| opened.judge.verdict(&it.claim, opened.session.end()).event);
    // A schedule that misses a goal has no event that is wrong.
    let is_goal = |expected: &Expectation| matches!(expected.claim, Claim::Eventually { .. });
    at.filter(|_| scenario.plan.schedule.is_none() || !scenario.expect.iter().any(is_goal))
}

/// Draws the steps that led to an event, as the story of a finding. Below them are the `verdict`, and what nodes have lost.
/// Returns the last event that is drawn, and the lines.
pub(super) fn chart_lines(
    session: &mut dyn Session,
    event: EventId,
    verdict: &[String],
    lines: usize,
) -> (EventId, Vec<String>) {
    let chart = session.chart(ChartRequest::new(event).as_story().without_steps());
    let told = Drawing::from_session(session, "").tell_reason(
        &chart,
        lines.saturating_sub(verdict.len()),
        Medium::default(),
    );

    // The loss of a write follows its acknowledgement, which is the event of the violation.
    let last = told.rows.iter().flat_map(|row| row.events.iter().copied()).fold(event, EventId::max);
    (last, [told.lines, verdict.to_vec(), losses::describe(session, last)].concat())
}

/// Returns whether a shrunk run is worth a second file: it has lost a third of its events, or it is a short list of steps.
pub(super) fn is_worth_showing(shrunk: &Shrunk) -> bool {
    3 * shrunk.to.events <= 2 * shrunk.from.events || (1..=FEW_STEPS).contains(&shrunk.steps.len())
}

/// Saves a scenario that a test has made. Returns its path from the student's folder.
pub fn save_run(folder: &Path, name: &str, text: &str) -> std::io::Result<String> {
    save_file(folder, &format!("{name}.ron"), text)
}

/// Saves any file that a test has made. Returns its path from the student's folder.
pub fn save_file(folder: &Path, name: &str, text: &str) -> std::io::Result<String> {
    // With this file, Git ignores the folder whatever the student's own list has.
    let ignored = folder.join(FOLDER).join(".gitignore");
    if file_size(&ignored).is_none() {
        write_text(&ignored, "*\n")?;
    }
    let path = format!("{FOLDER}/{name}");
    write_text(&folder.join(&path), text).map(|()| path)
}

/// Returns the option with which the debugger opens at an event.
pub(super) fn at_option(event: Option<EventId>) -> String {
    event.map_or(String::new(), |event| format!(" --at {event}"))
}
