//! The questions of a scenario: the time at which each is asked in a run, and its answer.

use crate::story::verdicts::breached_at;
use pessimist_check::{Answer, Question, result_of_question};
use pessimist_explain::{Asked, Frequency, Posed};
use pessimist_node::{EventId, Fact, SimTime, SortedSet};
use pessimist_scenario::{CheckedRun, Choice, Moment, RecordedRun, RightIf, Scenario};
use pessimist_trace::called;
use rayon::prelude::*;
use std::cell::LazyCell;

/// The explanation of a question about something that never happened.
const NO_ANSWER: &str = "It did not happen in this run.";

/// The option that is added if no choice of the author is right, which can happen with another seed or more faults.
const UNFORESEEN: &str = "something else";

/// Returns the questions that were reached in a run, in order and without predictions.
pub fn questions(scenario: &Scenario, opened: &RecordedRun) -> Vec<Posed> {
    // The author has explained the run that the scenario expects. Of another run, such as one with a fault by hand, that can be false.
    let is_expected = LazyCell::new(|| {
        scenario.expect.iter().all(|expectation| opened.judge.verdict(&expectation.claim, opened.session.end()).holds)
    });
    let posed = |moment: &Moment| {
        let question = &scenario.questions[moment.question];
        let at = (moment.time, moment.before);
        let (options, answer, because) = match question {
            Question::Guess { answer, because, .. } => {
                let because = because.as_deref().filter(|_| *is_expected).unwrap_or_default();
                guess(opened, answer, at, scenario.choices(moment.question), because)
            }
            Question::Judge { because, .. } => {
                (judge_options(), None, because.clone().filter(|_| *is_expected).unwrap_or_default())
            }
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
            because,
        };
        Posed { asked, runs, sure: None, frequency: None }
    };
    opened.session.moments().iter().map(posed).collect()
}

/// Returns the options of a question about this run, the right one, and the explanation.
fn guess(
    opened: &RecordedRun,
    answer: &Answer,
    at: (SimTime, EventId),
    choices: &[Choice],
    because: &str,
) -> (Vec<String>, Option<String>, String) {
    let mut options: Vec<String> = match choices {
        [] => opened.judge.options(answer, at),
        _ => choices.iter().map(|choice| choice.words.clone()).collect(),
    };
    // Stories call nodes by the scenario's own nouns.
    let cluster = opened.session.trace().cluster();
    let noun =
        |name: String| match cluster.find(&name).filter(|_| *answer == Answer::NextLeader && choices.is_empty()) {
            Some(node) => called(cluster, node).to_owned(),
            None => name,
        };
    options = options.into_iter().map(noun).collect();
    // The author's explanation is about a result that was foreseen, so it is left out for any other.
    let Some((printed, result)) =
        opened.judge.answer(answer, at).zip(result_of_question(&opened.judge, answer, at.1))
    else {
        return (options, None, NO_ANSWER.to_owned());
    };
    let (right, because) = match choices
        .iter()
        .find(|choice| choice.right_if.is_met(&result, &|label| effects(opened, label)))
    {
        Some(Choice { words, right_if: RightIf::Between(..) }) => {
            (words.clone(), format!("In this run: {printed}. {because}").trim_end().to_owned())
        }
        Some(choice) => (choice.words.clone(), because.to_owned()),
        None if choices.is_empty() => (noun(printed), because.to_owned()),
        None => {
            options.push(UNFORESEEN.to_owned());
            let is_about_effects = choices.iter().any(|choice| matches!(choice.right_if, RightIf::Effects(..)));
            (UNFORESEEN.to_owned(), if is_about_effects { String::new() } else { format!("In this run: {printed}.") })
        }
    };
    (options, Some(right), because)
}

/// Counts the effects of the operations with a label.
fn effects(opened: &RecordedRun, label: &str) -> usize {
    let trace = opened.session.trace();
    let labelled = trace.operations().iter().filter(|record| record.label.as_deref() == Some(label));
    let ids: SortedSet<_> = labelled.map(|record| record.operation.id).collect();
    trace.facts().filter(|(.., fact)| matches!(fact, Fact::Effect { operation } if ids.contains(operation))).count()
}

/// Returns whether a run reaches the moment of a question. A question that begins with "No answer came" is not about the other runs.
pub fn comes_up(scenario: &Scenario, question: &Question, run: &CheckedRun) -> bool {
    (0..).zip(&scenario.questions).any(|(number, other)| other == question && run.judge.was_asked(number))
}

/// Answers a question about many runs. `judge` runs a seed; without a result, the seed does not count. Returns `None` for a question about
/// one run.
pub fn frequency(question: &Question, judge: &(dyn Fn(u64) -> Option<CheckedRun> + Sync)) -> Option<Frequency> {
    let Question::Judge { claim, seeds, .. } = question else { return None };
    let true_of = |seed: u64| {
        let judged = judge(seed)?;
        Some(judged.judge.verdict(claim, judged.end).holds)
    };
    let truths: Vec<bool> = (0..u64::from(*seeds)).into_par_iter().filter_map(true_of).collect();
    let count = truths.iter().filter(|&&holds| holds).count();
    (!truths.is_empty()).then_some(Frequency { count, of: truths.len(), is_part: truths.len() < *seeds as usize })
}

/// Returns the possible answers to a question about many seeds.
fn judge_options() -> Vec<String> {
    Frequency::OPTIONS.map(str::to_owned).to_vec()
}

fn answered_at(opened: &RecordedRun, question: &Question, before: EventId) -> Option<EventId> {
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
