//! The questions of a scenario: the time at which each is asked in a run, and its answer.

use crate::verdicts::breached_at;
use pessimist_check::{Answer, Question};
use pessimist_explain::Asked;
use pessimist_explain::internal::{Frequency, Posed};
use pessimist_node::{EventId, Fact};
use pessimist_scenario::{CheckedRun, Moment, RecordedRun, Scenario};
use rayon::prelude::*;

/// The explanation of a question about something that never happened.
const NO_ANSWER: &str = "It did not happen in this run.";

/// Returns the questions that were reached in a run, in order and without predictions.
pub fn questions(scenario: &Scenario, opened: &RecordedRun) -> Vec<Asked> {
    posed(scenario, opened).into_iter().map(|posed| Asked { text: posed.text(), ..posed.asked }).collect()
}

/// Returns the [`questions`] as typed parts.
pub fn posed(scenario: &Scenario, opened: &RecordedRun) -> Vec<Posed> {
    let posed = |moment: &Moment| {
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
        let runs = if let Question::Judge { seeds, .. } = question { Some(*seeds) } else { None };
        let asked = Asked {
            before: moment.before,
            time: moment.time,
            text: question.text().to_owned(),
            options,
            answered: None,
            answer,
            shown: answered_at(opened, question, moment.before),
            because: because.unwrap_or_default(),
        };
        Posed { asked, runs, sure: None }
    };
    opened.session.moments().iter().map(posed).collect()
}

/// Answers a question about many runs: `sometimes: in 63 of 200 seeds`. `judge` runs a seed. Returns `None` for a
/// question about one run.
pub fn judged(question: &Question, judge: &(dyn Fn(u64) -> Option<CheckedRun> + Sync)) -> Option<String> {
    frequency(question, judge).map(|frequency| frequency.to_string())
}

/// Returns the answer of [`judged`] as numbers.
pub fn frequency(question: &Question, judge: &(dyn Fn(u64) -> Option<CheckedRun> + Sync)) -> Option<Frequency> {
    let Question::Judge { claim, seeds, .. } = question else { return None };
    let true_of = |seed: u64| {
        let judged = judge(seed)?;
        Some(judged.judge.verdict(claim, judged.end).holds)
    };
    let truths: Vec<bool> = (0..u64::from(*seeds)).into_par_iter().filter_map(true_of).collect();
    let count = truths.iter().filter(|&&holds| holds).count();
    (!truths.is_empty()).then_some(Frequency { count, of: truths.len() })
}

/// Returns the possible answers to a question about many seeds.
pub fn judge_options() -> Vec<String> {
    Frequency::OPTIONS.map(str::to_owned).to_vec()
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
        Answer::Whether(claim) => breached_at(opened, claim).filter(|event| *event >= before),
        Answer::Count(_) => None,
    }
}
