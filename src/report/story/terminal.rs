//! The story as the terminal prints it: with a head, the diagram, the verdicts with their evidence, and the commands to run next.

use super::rules::without_step_note;
use super::setting::{in_words, own_introduction};
use super::stamps::stamped_events;
use super::story_input;
use super::verdicts::{
    affirmed, caveats, judgements, lesson, own_tests, remarks, shown_violations, unjudged_without_plot,
};
use super::violations::EXPLANATION_LINES;
use crate::commands::{RunCommand, ScenarioCommand, with_variant};
use crate::compare::end_of_waits;
use crate::diagram::{MOST_WHOLE, Medium, REASON_LINES, Room, Told, tables};
use pessimist_check::measures::{OwnKind, OwnMeasure, short};
use pessimist_check::{Claim, Judge, Measure, Property, Ruling, Skip, Verdict, Violation};
use pessimist_explain::{Chart, Posed, Printed, RunIndex, Story, StoryInput};
use pessimist_explore::{leader_note, regression_note};
use pessimist_node::{EventId, Fact, Fault};
use pessimist_scenario::{
    RecordedRun, Recovery, Runner, Scenario, Waiting, describe_recorded_stall, skip_notes, stall_lines, waiting_for,
};
use pessimist_trace::{COLUMNS, wrap};

/// The number of lines of a long story: about one printed page.
const PAGE: usize = 60;

/// Maximum number of lines of a story that needs more for the steps that decide its failure, unless it is verbose.
const LONGEST_PAGE: usize = 80;

/// The number of lines up to which a lesson gets details, if its run is short or a table shows it. They must not bury its point.
const LESSON_PAGE: usize = 45;

/// The number of lines that a diagram gets however long the verdicts are.
const LEAST_LINES: usize = 12;

/// Minimum number of operations for measures to be meaningful; verbose stories always have them.
const MIN_MEASURED: u64 = 20;

/// Number of events from which on a run is too long to suggest a thousand of them.
const LONG_RUN: usize = 100_000;

/// Number of sentences before a narrated story: the scenario, its setting, and the meaning of times.
const NARRATED_HEAD: usize = 3;

/// The origin of a run's events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunSource {
    Scenario,
    Trace,
    /// The log of a service. Its `head` takes the place of the scenario's name and setting.
    Log {
        head: Vec<String>,
    },
}

type RecoverySearch<'a> = dyn Fn(&Claim) -> Option<Recovery> + 'a;

/// A run, and how the user has named it.
pub struct TerminalStory<'a> {
    pub scenario: &'a Scenario,
    pub opened: &'a RecordedRun,
    pub source: RunSource,
    /// Repeats the run with other faults, to find the causes of a violation; `None` if it cannot be repeated.
    pub runner: Option<&'a dyn Runner>,
    /// Whether causes are guessed from the trace also if there is no runner.
    pub may_guess_causes: bool,
    /// The scenario's name as written on the command line.
    pub called: &'a str,
    pub variant: Option<&'a str>,
    /// The chapter of the book that explains the scenario.
    pub chapter: Option<&'a str>,
    /// The changes of `--but`, as written by the user.
    pub but: &'a [String],
    /// Returns the run's measures as text. That can take another run, so it is called only if they are shown.
    pub measures: Box<dyn Fn() -> String + 'a>,
    /// Searches for the step after which the run cannot meet a claim. That takes many runs, so the caller shows the progress.
    pub recovery: Box<RecoverySearch<'a>>,
    /// The caller's paragraphs, which follow the verdicts.
    pub paragraphs: Vec<Vec<String>>,
    pub medium: Medium,
    pub run_command: Box<RunCommand<'a>>,
    pub scenario_command: Box<ScenarioCommand<'a>>,
}

impl TerminalStory<'_> {
    /// Returns the story. The `questions` have the user's predictions so far.
    pub fn printed(&self, rulings: &[(Ruling, Verdict)], verbose: bool, questions: &[Posed]) -> Printed {
        self.told(rulings, verbose, questions).0
    }

    /// Returns the story, and its diagram as data.
    pub fn told(&self, rulings: &[(Ruling, Verdict)], verbose: bool, questions: &[Posed]) -> (Printed, Told) {
        let index = RunIndex::from_trace(self.opened.session.trace());
        let shown = shown_violations(self.scenario, &self.opened.judge);
        let reports = self.reports(&index, &shown, verbose);
        let explanation = self.explanation();

        let reasons: Vec<&Chart> =
            reports.iter().filter_map(|report| report.chart.as_ref()).chain(&explanation.chart).collect();

        let mut input = self.input(rulings, &shown, verbose, questions);
        input.from_start.retain(|fault| !reasons.iter().any(|chart| chart.from_start.contains(fault)));
        self.add_evidence(&shown, &reports, &mut input.verdicts);
        let story = Story::new(&index, &input);
        let mut printed = story.printed();
        if let RunSource::Log { head } = &self.source {
            printed.head = head.iter().flat_map(|line| wrap(line, COLUMNS, COLUMNS)).collect();
        }

        let stall = self.stall(rulings, explanation.turning_point);
        let paragraphs = [explanation.remarks.clone(), stall].into_iter().chain(self.paragraphs.clone());
        let below: Vec<String> = paragraphs.flat_map(paragraph).collect();

        // The room of the diagram must not depend on predictions, because its first lines are printed before them.
        let frame = printed.clone().lines().len() - story.lines_of_predictions();
        let left = |lines: usize| lines.saturating_sub(frame + 1).max(LEAST_LINES);
        let longest_page = LONGEST_PAGE.saturating_sub(below.len());
        let page = PAGE.min(longest_page);
        let trace = self.opened.session.trace();
        let is_brief =
            input.intro.is_some() && (trace.len() <= MOST_WHOLE as usize || tables::has_many_faults(trace));
        let room = match verbose {
            true => Room::for_all(usize::MAX),
            false => Room {
                hinges: left(if reasons.is_empty() { page } else { longest_page }),
                turning_points: left(page),
                details: left(if is_brief { LESSON_PAGE.min(page) } else { page }),
            },
        };
        let picture = self.picture(&story, &reasons, questions, rulings, room);

        let start = printed.head.len() + 1;
        printed.questions = vec![0..0; questions.len()];
        for (number, lines) in &picture.questions {
            printed.questions[*number] = start + lines.start..start + lines.end;
        }
        let heading = match (picture.is_whole, verbose) {
            (true, _) => "",
            (false, false) => "The main steps (--verbose has more):",
            (false, true) => "The main steps (the debugger has all):",
        };
        printed.body.splice(..0, std::iter::once(heading.to_owned()).chain(picture.lines.clone()));

        // The author of an exercise needs the concurrent pairs. A lesson has its own words for them.
        let has_stamps = verbose || input.intro.is_none();
        let stamps = if has_stamps { stamped_events(trace, verbose) } else { Vec::new() };
        printed.body.extend([paragraph(stamps), below].concat());
        (printed, picture)
    }

    /// Returns the story in full sentences, for screen readers. For secondary violations, it omits the events that caused them.
    pub fn narrated(&self, rulings: &[(Ruling, Verdict)], verbose: bool, questions: &[Posed]) -> Vec<String> {
        let shown = shown_violations(self.scenario, &self.opened.judge);
        let index = RunIndex::from_trace(self.opened.session.trace());
        let mut broken = Vec::new();
        for (violation, report) in shown.iter().zip(self.reports(&index, &shown, verbose)) {
            if report.chart.is_some() || self.verdict_name(violation.promise).is_none() {
                broken.extend(report.narrated(self.draw_reason(report.chart.as_ref(), REASON_LINES).narrated()));
            }
        }

        let mut input = self.input(rulings, &shown, verbose, questions);
        input.name.extend(self.but.iter().map(|change| format!(", but {change}")));
        let mut lines = Story::new(&index, &input).narrated(broken);
        if let RunSource::Log { head } = &self.source {
            lines.splice(..NARRATED_HEAD, head.iter().cloned());
        }
        let explanation = self.explanation();
        if let Some(chart) = explanation.chart {
            let what = match (self.opened.session.panic(), explanation.turning_point) {
                (Some(_), _) => "code came to fail",
                (None, Some(_)) => "run came to its point of no return, and what followed",
                (None, None) => "condition became false",
            };
            lines.push(format!("How the {what}, step by step."));
            lines.extend(self.draw_reason(Some(&chart), EXPLANATION_LINES).narrated());
        }
        lines.extend(explanation.remarks);
        lines.extend(self.stall(rulings, explanation.turning_point));
        lines
    }

    /// Says where the run is stuck, if it misses an expectation for lack of progress. `critical` is the step that was explained already.
    pub fn stall(&self, rulings: &[(Ruling, Verdict)], critical: Option<EventId>) -> Vec<String> {
        let TerminalStory { scenario, opened, .. } = *self;
        // A log has no messages to follow, a panic explains itself, and expectations do not apply after a change by hand.
        if matches!(self.source, RunSource::Log { .. }) || opened.session.panic().is_some() || scenario.is_changed() {
            return Vec::new();
        }

        let waiting = |(ruling, verdict): &(Ruling, Verdict)| match (ruling, &verdict.claim) {
            (_, claim) if scenario.is_plot(claim) => None,
            (Ruling::Broken, claim) => waiting_for(opened, claim),
            // A shrunk scenario expects its failure, and nothing else.
            (Ruling::Held, Claim::Not(claim)) if rulings.len() == 1 => waiting_for(opened, claim),
            _ => None,
        };
        let Some((waiting, last)) = rulings.iter().find_map(waiting) else { return Vec::new() };
        // The steps after the critical one show where the nodes' work ends. Only a call that waits has more to show.
        if critical.is_some() && matches!(waiting, Waiting::Since(_)) {
            return Vec::new();
        }

        let mut account = describe_recorded_stall(opened.session.trace(), waiting, last);
        if scenario.plan.schedule.is_some() && !scenario.is_regression_test() {
            account.extend(stall_lines(
                "schedule",
                "it has no further step, so no timer fires. After a fix, search again",
            ));
        }

        let mut lines = vec![format!("STILL WAITING at {last}")];
        lines.extend(account.iter().map(|line| format!("  {line}")));
        lines.push(String::new());
        lines
    }

    /// Adds the head and the end to the input that every story has.
    fn input(
        &self,
        rulings: &[(Ruling, Verdict)],
        shown: &[Violation],
        verbose: bool,
        questions: &[Posed],
    ) -> StoryInput {
        let TerminalStory { scenario, opened, .. } = *self;
        let mut input = story_input(scenario, opened, rulings, shown, verbose);
        input.questions = questions.to_vec();
        input.intro = own_introduction(scenario);
        // Other settings withhold the texts of a lesson, and the title of its chapter is such a text too.
        let has_texts = input.intro.is_some() || scenario.look.is_some();
        input.chapter = self.chapter.filter(|_| has_texts).map(str::to_owned);
        input.verdicts = judgements(scenario, rulings, opened, verbose);
        // A scenario without an introduction is probably read by its author, who wants to know that its expectations were judged.
        if input.intro.is_none() && !verbose {
            input.verdicts.extend(own_tests(scenario, rulings));
        }
        input.unjudged = unjudged_without_plot(scenario, rulings);
        input.notes = remarks(scenario, rulings);
        if self.source == RunSource::Scenario && opened.session.panic().is_none() {
            input.notes.extend(caveats(scenario, &opened.judge));
        }
        input.notes.extend(self.runner.and_then(|runner| scenario.exclusion_note(runner)));
        // The author of a scenario wants to know why its story lacks a rule. The variants of a lesson inherit rules that they need not apply.
        if input.intro.is_none() || scenario.variant.is_none() && !scenario.is_changed() && self.chapter.is_none() {
            input.notes.extend(without_step_note(scenario, opened.session.as_ref(), &input.rules));
        }
        input.notes.extend(leap_note(scenario, &opened.judge));
        if scenario.is_regression_test() {
            input.notes.extend(regression_note(scenario, &opened.judge));
        } else if self.source == RunSource::Scenario && !scenario.is_changed() && opened.session.panic().is_none() {
            input.notes.extend(skip_notes(scenario, &opened.judge, |_| true));
            input.notes.extend(leader_note(scenario, &opened.judge));
            input.notes.extend(scenario.unchecked_note().filter(|_| input.intro.is_none() || verbose));
        } else {
            // A change by hand, an error in the protocol, or an early end can be the reason that a fault is still waiting.
            let was_due = |skip: Skip| skip.found_no_node() || matches!(skip, Skip::NoEffect(_));
            input.notes.extend(skip_notes(scenario, &opened.judge, was_due));
        }
        input.lesson = lesson(scenario, opened, rulings);
        input.is_partial = matches!(self.source, RunSource::Log { .. });

        input.name = with_variant(self.called, self.variant);
        input.title = scenario.title.clone();
        input.seed = scenario.plan.seed;
        input.setting = in_words(scenario);
        let mut measures: Vec<String> =
            scenario.own_measures().iter().map(|it| describe_measure(it, scenario, opened)).collect();
        if verbose || opened.judge.history().count(Measure::Invoked) >= MIN_MEASURED {
            measures.extend(Some((self.measures)()).filter(|text| !text.is_empty()));
        }
        input.measures = measures.join("; ");
        input.digest = opened.session.digest().map(str::to_owned);
        input.next = self.next(rulings, shown);
        input
    }

    /// Returns at most three commands to run next. After a violation, another variant may avoid it. `why` explains the expectation that was not met, the last election, or the last answer.
    fn next(&self, rulings: &[(Ruling, Verdict)], violations: &[Violation]) -> Vec<String> {
        let trace = self.opened.session.trace();
        let violation = violations.first().map(|violation| violation.event);
        let at = violation.or(trace.faults().first().map(|record| record.event)).map(|event| event.to_string());
        let broken = rulings.iter().filter(|(ruling, _)| *ruling == Ruling::Broken);
        let last = |wanted: fn(&Fact) -> bool| trace.facts().filter(|(.., fact)| wanted(fact)).last().map(|it| it.0);
        // If the scenario expects a claim to be false or a promise to break, the event that made it false is worth a look.
        let shown = rulings.iter().filter(|(_, verdict)| matches!(verdict.claim, Claim::Not(_) | Claim::Violated(_)));
        let is_mark = |event: EventId| trace.fault(event).is_some_and(|it| matches!(it.fault, Fault::Mark));
        let why = broken.chain(shown).find_map(|(_, verdict)| match (affirmed(&verdict.claim), verdict.event?) {
            // Neither the start of a run nor a mark explains why a state was never reached.
            (Claim::Eventually { .. }, event) if event == EventId(0) || is_mark(event) => trace.ids().next_back(),
            (_, event) => Some(event),
        });
        let why = why.or(violation).or_else(|| last(|fact| matches!(fact, Fact::BecameLeader { .. })));
        let why = why.or_else(|| last(|fact| matches!(fact, Fact::Returned { .. } | Fact::TimedOut { .. })));
        let why = why.or_else(|| trace.ids().next_back());
        let mut next = Vec::from_iter(self.variant_commands().into_iter().next().filter(|_| violation.is_some()));
        let has_variant = !next.is_empty();
        next.push(match &at {
            Some(at) => (self.run_command)("view", &["--at", at]),
            None => (self.run_command)("view", &[]),
        });
        // The diagram of a lesson that runs as planned has its reasons.
        let is_planned =
            own_introduction(self.scenario).is_some() && rulings.iter().all(|(ruling, _)| *ruling == Ruling::Held);
        next.extend(why.filter(|_| !is_planned).map(|id| (self.run_command)("why", &[&id.to_string()])));
        // Other seeds are useful neither for a schedule, which fixes the order of events, nor for a changed or recorded run.
        let is_fixed = self.scenario.plan.schedule.is_some() || self.scenario.is_regression_test();
        if has_variant || is_fixed || !self.but.is_empty() || self.source != RunSource::Scenario {
            return next;
        }
        // A thousand runs of a long or slow scenario would take minutes.
        let is_slow = self.runner.is_some_and(|runner| runner.protocol().starts_processes);
        let seeds = if trace.len() < LONG_RUN && !is_slow { "0..1000" } else { "0..100" };
        next.push((self.scenario_command)("sweep", self.variant, &["--seeds", seeds]));
        next
    }
}

/// Puts an empty line before some lines, and none after them.
fn paragraph(mut lines: Vec<String>) -> Vec<String> {
    lines.pop_if(|last| last.is_empty());
    lines.splice(..0, (!lines.is_empty()).then(String::new));
    lines
}

/// Explains a false statement about the time, if a leap second may be its cause.
fn leap_note(scenario: &Scenario, judge: &Judge) -> Option<String> {
    let time = judge.violation(Property::ClockError)?.time;
    let has_leapt = scenario.plan.clocks.values().filter_map(|clock| clock.leap.as_ref()).any(|leap| leap.at <= time);

    has_leapt
        .then(|| "the true time ignores leap seconds, so a clock that follows one is a second behind it".to_owned())
}

/// Describes one of the scenario's own measures: `downtime 287 ms`.
fn describe_measure(measure: &OwnMeasure, scenario: &Scenario, opened: &RecordedRun) -> String {
    let name = &measure.name;
    let unit = if let OwnKind::Time(_) = measure.kind { " ms" } else { "" };
    match measure.read(&opened.judge, end_of_waits(scenario, opened.session.over(), opened.session.end())) {
        Ok(reading) if reading.is_cut_off => format!("{name} not over after {}{unit}", short(reading.value)),
        Ok(reading) => format!("{name} {}{unit}", short(reading.value)),
        Err(why) => format!("{name} has no value: {why}"),
    }
}
