//! The questions of a scenario: the time at which each is asked in a run, and its answer.

use pessimist_check::{Answer, Question};
use pessimist_explain::Asked;
use pessimist_node::{EventId, Fact};
use pessimist_scenario::{CheckedRun, Moment, RecordedRun, Scenario};
use rayon::prelude::*;

/// The explanation of a question about something that never happened.
const NO_ANSWER: &str = "It did not happen in this run.";

/// Returns the questions that were reached in a run, in order and without predictions.
pub fn questions(scenario: &Scenario, opened: &RecordedRun) -> Vec<Asked> {
    let asked = |moment: &Moment| {
        let question = &scenario.questions[moment.question];
        let at = (moment.time, moment.before);
        let (options, answer, because) = match question {
            Question::Guess { answer, because, .. } => {
                let (options, answer) = (opened.judge.options(answer, at), opened.judge.answer(answer, at));
                // The explanation is about an answer that this run does not have.
                let because = if answer.is_some() { because.clone() } else { Some(NO_ANSWER.to_owned()) };
                (options, answer, because)
            }
            Question::Judge { because, .. } => (judge_options(), None, because.clone()),
        };
        let text = match question {
            // The text must show that the question is about many runs and not about this one.
            Question::Judge { text, seeds, .. } => format!("{text} ({seeds} runs)"),
            Question::Guess { text, .. } => text.clone(),
        };
        Asked {
            before: moment.before,
            time: moment.time,
            text,
            options,
            answered: None,
            answer,
            shown: answered_at(opened, question, moment.before),
            because: because.unwrap_or_default(),
        }
    };
    opened.session.moments().iter().map(asked).collect()
}

/// Answers a question about many runs: `sometimes: in 63 of 200 seeds`. `judge` runs a seed. Returns `None` for a
/// question about one run.
pub fn judged(question: &Question, judge: &(dyn Fn(u64) -> Option<CheckedRun> + Sync)) -> Option<String> {
    let Question::Judge { claim, seeds, .. } = question else { return None };
    let true_of = |seed: u64| {
        let judged = judge(seed)?;
        Some(judged.judge.verdict(claim, judged.end).holds)
    };
    let truths: Vec<bool> = (0..u64::from(*seeds)).into_par_iter().filter_map(true_of).collect();
    if truths.is_empty() {
        return None;
    }
    let count = truths.iter().filter(|&&holds| holds).count();
    let word = match count {
        0 => "never",
        _ if count == truths.len() => "always",
        _ => "sometimes",
    };
    Some(format!("{word}: in {count} of {} seeds", truths.len()))
}

/// Returns the possible answers to a question about many seeds.
pub fn judge_options() -> Vec<String> {
    ["always", "sometimes", "never"].map(str::to_owned).to_vec()
}

pub fn answered_at(opened: &RecordedRun, question: &Question, before: EventId) -> Option<EventId> {
    let Question::Guess { answer, .. } = question else { return None };
    let trace = opened.session.trace();
    let operation = |label: &str| trace.operations().iter().find(|record| record.label.as_deref() == Some(label));
    let first = |wanted: &dyn Fn(&Fact) -> bool| {
        trace.facts().find(|(event, _, fact)| *event >= before && wanted(fact)).map(|(event, ..)| event)
    };
    match answer {
        Answer::NextLeader => first(&|fact| matches!(fact, Fact::BecameLeader { .. })),
        Answer::Result(label) | Answer::Outcome(label) => {
            let id = operation(label)?.operation.id;
            first(
                &|fact| matches!(fact, Fact::Returned { operation, .. } | Fact::TimedOut { operation } if *operation == id),
            )
        }
        Answer::Whether(_) | Answer::Count(_) => None,
    }
}
