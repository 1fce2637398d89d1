//! The rulings on a run's expectations and its exit code. Also gives `report` what it needs for the run's story.

use crate::assumptions::broken_properties;
use crate::catalog::chapters::chapter_of;
use crate::error::{CliError, Exit, exit_after};
use crate::prepared_run::PreparedRun;
use crate::prepared_run::recorded::RecordedTrace;
use crate::progress::{Progress, interrupted, interruptible};
use pessimist_check::{Claim, Measures, Meter, Question, Ruling, Verdict};
use pessimist_explain::{Posed, Printed, headed};
use pessimist_explore::{RunOutcome, Scorecard, first_violation, needed_end, outcome_of};
use pessimist_node::{EventId, HandlerFailure};
use pessimist_report::diagram::Medium;
use pessimist_report::story::{RunSource, TerminalStory};
use pessimist_report::{comes_up, frequency, questions};
use pessimist_scenario::{Panic, RecordedRun, Recovery, find_critical_step};
use pessimist_trace::{COLUMNS, count_of, describe, wrap};

/// Maximum number of events for a question about many runs, if nobody has asked for its answer. Our choice: about a second.
const UNASKED_EVENTS: usize = 1_000_000;

impl PreparedRun {
    /// Returns the ruling on each expectation; for a trace, the recorded one.
    pub fn rulings(&self, opened: &RecordedRun) -> Vec<(Ruling, Verdict)> {
        let judged = self.judged_rulings(opened);
        match self.record_with_verdicts(opened) {
            Some(record) => record.rulings(judged),
            None => judged,
        }
    }

    /// Returns the trace whose stored verdicts count. They are those at its end, so they do not count if a longer run has changed them.
    fn record_with_verdicts(&self, opened: &RecordedRun) -> Option<&RecordedTrace> {
        let is_final = needed_end(&opened.judge).is_none() && opened.judge.hindsight().livelocks.is_empty();
        self.record().filter(|_| is_final)
    }

    pub(super) fn judged_rulings(&self, opened: &RecordedRun) -> Vec<(Ruling, Verdict)> {
        let end = opened.session.end();
        self.scenario.expect.iter().map(|expectation| opened.judge.ruling(&expectation.claim, end)).collect()
    }

    /// Returns the exit code after this run. If a trace was cut short, the outcome is unknown and this is an error.
    pub fn exit(&self, opened: &RecordedRun) -> Result<Exit, CliError> {
        if let Some(cut) = self.record().and_then(RecordedTrace::cut_short) {
            return Err(CliError::wrong(cut));
        }
        if let Some(panic) = opened.session.panic() {
            return Err(self.panicked(opened, panic));
        }

        // Without a list `expect`, the user has asked only for a story, a trace or a picture. Its note says that nothing was checked.
        let card = self.scorecard(opened);
        if card.is_empty() && self.log().is_none() && self.scenario.tree.field("expect").is_none() {
            return Ok(Exit::Met);
        }
        Ok(exit_after(&card))
    }

    fn scorecard(&self, opened: &RecordedRun) -> Scorecard {
        let (scenario, record) = (&self.scenario, self.record_with_verdicts(opened));
        if record.is_none() && self.log().is_none() {
            return outcome_of(scenario, opened).scorecard(scenario, opened);
        }

        // A trace keeps the verdicts with which it was recorded, also if this release cannot read its expectations.
        if let Some(card) = record.and_then(|record| record.unread_scorecard(scenario.expect.len())) {
            return card;
        }

        // A trace without expectations has stored no verdict. A log is checked only for the properties that the user names.
        if record.is_some() && scenario.expect.is_empty() {
            return outcome_of(scenario, opened).scorecard(scenario, opened);
        }

        let mut card = Scorecard::default();
        for (expectation, (ruling, _)) in scenario.expect.iter().zip(self.rulings(opened)) {
            if !scenario.is_plot(&expectation.claim) {
                card.add(&expectation.text, ruling);
            } else if ruling != Ruling::NothingToJudge {
                // A run may miss its plot.
                card.add(&expectation.text, Ruling::Held);
            }
        }
        if record.is_some() && first_violation(scenario, &opened.judge).is_some() {
            card.add("the run", Ruling::Broken);
        }
        card
    }

    /// Returns the error for a run in which the protocol's code panicked.
    fn panicked(&self, opened: &RecordedRun, panic: &Panic) -> CliError {
        let (trace, event) = (opened.session.trace(), panic.event);
        let location = panic.place.as_ref().map(|location| format!(" ({location})")).unwrap_or_default();
        let handled = match trace.get(event).and_then(|_| trace.node(event)) {
            Some(node) => format!("{} was handling {event}: {}", trace.cluster().name(node), describe(trace, event)),
            None => "before the first event".to_owned(),
        };
        let look = self.command("view", &["--at", &event.to_string()]);
        let text = match &panic.failure {
            HandlerFailure::Program(failure) => failure.describe(Some(event)),
            HandlerFailure::Panic(_) => format!("{}{location}\n{handled}", panic.failure.describe()),
        };
        CliError::Message(Exit::Broken, format!("{text}\nLOOK  {look}"))
    }

    /// Returns the story as `run` prints it if it asks no questions, with the notes about a trace.
    pub fn story_with_notes(
        &self,
        opened: &RecordedRun,
        verbose: bool,
        is_narrated: bool,
        medium: Medium,
    ) -> Vec<String> {
        let notes = self.notes(opened);
        let questions = self.questions(opened, false);
        if is_narrated {
            let story = self.terminal_story(opened).narrated(&self.rulings(opened), verbose, &questions);
            return [notes, story, self.assumptions_note(opened), self.early_end_note(opened.into())].concat();
        }
        let head = if self.log().is_some() || self.record().is_none() { "NOTES  " } else { "RECORDED  " };
        let width = COLUMNS - head.len();
        let notes = notes.iter().flat_map(|note| note.lines()).flat_map(|line| wrap(line, width, width));
        let mut story = self.story(opened, verbose, &questions, medium);
        story.head.extend(headed(head, notes));
        story.lines()
    }

    /// Returns the story. The `questions` have the user's predictions so far.
    pub fn story(&self, opened: &RecordedRun, verbose: bool, questions: &[Posed], medium: Medium) -> Printed {
        let paragraphs = vec![self.assumptions_note(opened), self.early_end_note(opened.into())];
        let teller = TerminalStory { paragraphs, medium, ..self.terminal_story(opened) };
        teller.printed(&self.rulings(opened), verbose, questions)
    }

    /// Returns the note on what the protocol assumes, if the run has broken a property.
    fn assumptions_note(&self, opened: &RecordedRun) -> Vec<String> {
        let Some(assumptions) = &self.assumptions else { return Vec::new() };

        // A lesson explains the violation that it has planned, but its text is withheld after a change.
        let is_planned =
            !self.scenario.is_changed() && matches!(outcome_of(&self.scenario, opened), RunOutcome::Held);
        if is_planned {
            return Vec::new();
        }

        let mut lines = assumptions.note(&broken_properties(&self.scenario, &opened.judge), &self.printer);
        lines.extend((!lines.is_empty()).then(String::new));
        lines
    }

    /// Describes the first violation of a run, and returns the step after which it cannot recover, if any. `has_file`: the scenario is in a file, so a
    /// command can show the violation.
    pub fn first_violation(&self, opened: &RecordedRun, has_file: bool) -> (Vec<String>, Option<EventId>) {
        self.terminal_story(opened).first_violation(has_file)
    }

    /// Says where a run is stuck, if it misses an expectation for lack of progress. `critical` is the step that was explained already.
    pub fn stall(&self, opened: &RecordedRun, critical: Option<EventId>) -> Vec<String> {
        self.terminal_story(opened).stall(&self.rulings(opened), critical)
    }

    fn terminal_story<'a>(&'a self, opened: &'a RecordedRun) -> TerminalStory<'a> {
        let source = match self.log() {
            Some(log) => RunSource::Log { head: log.head() },
            None if self.record().is_some() => RunSource::Trace,
            None => RunSource::Scenario,
        };
        TerminalStory {
            scenario: &self.scenario,
            opened,
            source,
            runner: self.runner.runner(),
            // Tests of Maelstrom nodes are often too long to repeat, or have run in real time.
            may_guess_causes: self.scenario.is_maelstrom(),
            called: &self.called,
            variant: self.variant.as_deref(),
            chapter: chapter_of(&self.called, self.variant.as_deref()).filter(|_| self.record().is_none()),
            but: &self.but,
            paragraphs: Vec::new(),
            medium: Medium::default(),
            measures: Box::new(|| self.card(opened)),
            recovery: Box::new(|claim| self.recovery(opened, claim)),
            run_command: Box::new(|command, more| self.command(command, more)),
            scenario_command: Box::new(|command, variant, more| {
                self.printer.scenario_command(command, &self.called, variant, more)
            }),
        }
    }

    /// Searches for the critical step of a missed claim. Ctrl-C ends the search, and the report goes on without its result.
    fn recovery(&self, opened: &RecordedRun, claim: &Claim) -> Option<Recovery> {
        let runner = self.runner.runner()?;
        let bar = Progress::open_ended();
        let mut goes_on = |tried: u32| {
            bar.set_message(format!("looking for the point of no return: {} tried", count_of(tried as usize, "run")));
            !interrupted()
        };

        let recovery = interruptible(|| find_critical_step(runner, &self.scenario.plan, opened, claim, &mut goes_on));
        bar.clear_if_drawn();
        recovery
    }

    /// Returns the questions that came up, in order. For one about many runs, it makes these runs, unless these are long and the
    /// user is not going to guess its answer.
    pub fn questions(&self, opened: &RecordedRun, is_guessed: bool) -> Vec<Posed> {
        let PreparedRun { runner, scenario, .. } = self;
        let most_runs = if is_guessed { usize::MAX } else { UNASKED_EVENTS / opened.session.trace().len().max(1) };

        let mut all = questions(scenario, opened);
        for (posed, moment) in all.iter_mut().zip(opened.session.moments()) {
            let question = &scenario.questions[moment.question];
            if matches!(question, Question::Judge { seeds, .. } if *seeds as usize <= most_runs) {
                posed.frequency =
                    frequency(question, &|seed| runner.judge(seed).filter(|run| comes_up(scenario, question, run)));
            }
        }
        all
    }

    /// Returns the run's measures as text.
    fn card(&self, opened: &RecordedRun) -> String {
        let measure = || match opened.session.whole_simulation().and_then(|it| it.message_bytes()) {
            Some(bytes) => Measures::of_run(&opened.judge, &Meter::of_bytes(bytes), opened.session.end()).card(),
            None => self.runner.measure(self.scenario.plan.seed).map_or_else(String::new, |it| it.card()),
        };
        self.card.get_or_init(measure).clone()
    }
}
