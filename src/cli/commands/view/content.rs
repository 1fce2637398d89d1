//! The texts that the debugger shows next to a run: the lesson, its questions, the promises and the violations.

use crate::prepared_run::PreparedRun;
use pessimist_check::{Claim, Violation};
use pessimist_report::answered_at;
use pessimist_scenario::{RecordedRun, Scenario};
use pessimist_tui::{Mark, Question, Topic};

/// Returns a lesson's text: title, description, source, simplifications and questions.
pub fn lesson(scenario: &Scenario) -> Vec<String> {
    let told = [
        Some(scenario.title.clone()),
        scenario.look.clone(),
        scenario.source.as_ref().map(|source| format!("From: {source}.")),
        scenario.simplified.as_ref().map(|simplified| format!("Simplified: {simplified}")),
    ];
    let questions = scenario.questions.iter().map(|question| format!("? {}", question.text()));
    told.into_iter().flatten().chain(questions).collect()
}

/// Returns the promises that the scenario expects to hold or to be broken, each with its description.
pub fn promises(scenario: &Scenario) -> Vec<(String, String)> {
    let named = scenario.expect.iter().flat_map(|expectation| match &expectation.claim {
        Claim::Holds(promise) | Claim::Violated(promise) => promise.parts(),
        _ => &[],
    });
    let mut promises: Vec<(String, String)> = Vec::new();
    for promise in named {
        let told = (promise.name().to_owned(), promise.promise().to_owned());
        if !promises.contains(&told) {
            promises.push(told);
        }
    }
    promises
}

/// Returns the questions that came up in the run, including the answers to questions about many seeds.
pub fn questions(made: &PreparedRun, opened: &RecordedRun) -> Vec<Question> {
    let moments = opened.session.moments();
    let asked = made.questions(opened, &[]).into_iter().zip(moments);
    let question = |(asked, moment): (pessimist_explain::Asked, &pessimist_scenario::Moment)| Question {
        answer: asked.answer.or_else(|| made.judged(&made.scenario.questions[moment.question])),
        topic: Topic::Lesson,
        shown: answered_at(opened, &made.scenario.questions[moment.question], asked.before),
        text: asked.text,
        options: asked.options,
        because: asked.because,
        before: asked.before,
    };
    asked.map(question).collect()
}

pub fn mark(violation: &Violation) -> Mark {
    let promised = format!("promised: {}", violation.promise.promise());
    Mark {
        event: violation.event,
        headline: format!("{}: {}", violation.promise, violation.headline),
        lines: std::iter::once(promised).chain(violation.seen.clone()).chain(violation.insight.clone()).collect(),
    }
}
