//! Turns the run of a scenario into the debugger's input: its introduction, its questions, its promises and its violations.

use crate::branches::Future;
use crate::code::{Code, ReadSource};
use crate::questions::{CorrectAnswer, Question, Seeds, Topic};
use crate::rules::ReadBoxes;
use crate::show::{Mark, Show};
use pessimist_check::{self as check, Claim, Violation};
use pessimist_explain::{Posed, StoryInput, distinct};
use pessimist_explore::{RunOutcome, outcome_of};
use pessimist_node::EventId;
use pessimist_report::diagram::{Failure, failures};
use pessimist_report::story::story_input;
use pessimist_report::{comes_up, frequency, introduction, is_allowed, lesson, own_introduction, shown_violations};
use pessimist_scenario::{Origin, RecordedRun, Runner, Scenario, Work};
use std::sync::Arc;

/// The things that the scenario adds to its run. The default is for a run without a scenario, such as the log of another system.
#[derive(Default)]
pub struct Lesson {
    pub(crate) scenario: Option<Scenario>,
    /// The scenario's own introduction, or else the nodes and the network in words.
    pub(crate) introduction: String,
    /// The scenario's own sentences on what this run shows.
    pub(crate) conclusion: Option<String>,
    /// The input of the story; `None` if the trace is all that is known.
    pub(crate) story: Option<StoryInput>,
    /// For each of the run's questions, the runs that answer it if it is about many.
    pub(crate) seeds: Vec<Option<Seeds>>,
    /// The events of the violations that only the end of the run proves, such as the acknowledgement of a lost write.
    pub(crate) certain_at_end: Vec<EventId>,
    pub(crate) failures: Vec<Failure>,
    /// Whether the run is neither held nor broken, for example because it was too short.
    pub(crate) is_unjudged: bool,
    pub(crate) code: Code,
    pub(crate) read_boxes: Option<ReadBoxes>,
    /// The names of the boxes that the protocol follows with the scenario's settings.
    pub(crate) boxes_in_force: Vec<&'static str>,
}

impl Lesson {
    /// Says how to read the files of a protocol in Rust. If the protocol is the user's own, the debugger shows its code without a key.
    pub fn with_code(self, read: ReadSource, origin: Option<Origin>) -> Self {
        Lesson { code: Code { read: Some(read), origin, ..Code::default() }, ..self }
    }

    /// Says how to read the boxes of rules in the essays of protocols.
    pub fn with_boxes(self, read: ReadBoxes) -> Self {
        Lesson { read_boxes: Some(read), ..self }
    }
}

impl Future {
    /// Prepares the run of a scenario. `runner` runs other seeds later, once the user answers a question about many runs.
    pub fn new(scenario: &Scenario, mut opened: RecordedRun, runner: Option<&dyn Runner>, asks: bool) -> Self {
        let violations = shown_violations(scenario, &opened.judge);
        let end = opened.session.end();
        let rulings: Vec<_> = scenario.expect.iter().map(|it| opened.judge.ruling(&it.claim, end)).collect();
        let story = story_input(scenario, &opened, &rulings, &violations, false);
        let written = opened.session.moments().iter().map(|moment| &scenario.questions[moment.question]);
        let asked = written.zip(&story.questions).filter(|_| asks);
        let (questions, seeds) = asked
            .map(|(written, posed)| (question(written, posed, &opened), seeds(written, scenario, runner)))
            .unzip();
        let lesson = Lesson {
            scenario: Some(scenario.clone()),
            introduction: own_introduction(scenario).unwrap_or_else(|| introduction(scenario)),
            conclusion: lesson(scenario, &opened, &rulings),
            story: Some(story),
            seeds,
            certain_at_end: violations
                .iter()
                .filter(|it| !opened.judge.is_momentary(it))
                .map(|it| it.event)
                .collect(),
            is_unjudged: matches!(outcome_of(scenario, &opened), RunOutcome::NotJudged(_)),
            failures: failures(scenario, &opened.judge, opened.session.as_mut(), &rulings),
            code: Code::default(),
            read_boxes: None,
            boxes_in_force: runner
                .iter()
                .flat_map(|runner| &runner.protocol().contracts)
                .map(|it| it.rules)
                .collect(),
        };
        let violations = violations.iter().filter(|violation| !is_allowed(scenario, violation)).map(mark).collect();
        let source = scenario.text().to_owned();
        Future { session: opened.session, questions, violations, source, lesson }
    }

    /// Returns the debugger's input for the run of this scenario.
    pub fn into_show<'a>(self, scenario: &Scenario) -> Show<'a> {
        let Future { session, questions, violations, source, lesson } = self;
        Show {
            title: scenario.title.clone(),
            look: scenario.look.clone().unwrap_or_default(),
            seed: Some(scenario.plan.seed),
            paragraphs: paragraphs(scenario),
            lesson,
            promises: promises(scenario),
            questions,
            violations,
            source,
            ..Show::from_session(session, &scenario.name)
        }
    }
}

fn question(written: &check::Question, posed: &Posed, opened: &RecordedRun) -> Question {
    let asked = posed.asked.clone();
    Question {
        topic: Topic::Lesson,
        text: posed.text(),
        options: asked.options,
        answer: asked.answer.map(CorrectAnswer::ThisRun),
        because: asked.because,
        before: asked.before,
        shown: asked.shown.or_else(|| example(written, opened)).filter(|event| *event >= asked.before),
    }
}

/// Returns the event at which this run shows an example of what a question about many runs asks.
fn example(written: &check::Question, opened: &RecordedRun) -> Option<EventId> {
    let check::Question::Judge { claim: claim @ Claim::Noted(_), .. } = written else { return None };
    opened.judge.verdict(claim, opened.session.end()).event
}

fn seeds(written: &check::Question, scenario: &Scenario, runner: Option<&dyn Runner>) -> Option<Seeds> {
    let check::Question::Judge { seeds, .. } = written else { return None };
    let runner = runner?.replanned(scenario.plan.clone());
    let question = written.clone();
    let scenario = scenario.clone();
    let answer = move |work: &Work| {
        frequency(&question, &|seed| {
            work.advance().then(|| runner.judge(seed).ok())?.filter(|run| comes_up(&scenario, &question, run))
        })
    };
    Some(Seeds { runs: *seeds, answer: Arc::new(answer) })
}

fn mark(violation: &Violation) -> Mark {
    let promised = format!("property: {}", violation.promise.promise());
    Mark {
        event: violation.event,
        property: violation.promise,
        headline: format!("{}: {}", violation.promise.name(), violation.headline),
        lines: std::iter::once(promised).chain(violation.seen.clone()).chain(violation.insight.clone()).collect(),
    }
}

/// Returns a lesson's text: title, description, source, simplifications and questions.
pub(crate) fn paragraphs(scenario: &Scenario) -> Vec<String> {
    let paragraphs = [
        Some(scenario.title.clone()),
        own_introduction(scenario),
        Some(introduction(scenario)),
        scenario.look.clone(),
        scenario.source.as_ref().map(|source| format!("From: {source}.")),
        scenario.simplified.as_ref().map(|simplified| format!("Simplified: {simplified}")),
    ];
    let questions = scenario.questions.iter().map(|question| format!("? {}", question.text()));
    paragraphs.into_iter().flatten().chain(questions).collect()
}

/// Returns the promises that the scenario expects to hold or to be broken, each with its description.
fn promises(scenario: &Scenario) -> Vec<(String, String)> {
    let named = scenario.expect.iter().flat_map(|expectation| match &expectation.claim {
        Claim::Holds(property) | Claim::Violated(property) => property.parts(),
        _ => &[],
    });
    distinct(named.map(|property| (property.name().to_owned(), property.promise().to_owned())))
}
