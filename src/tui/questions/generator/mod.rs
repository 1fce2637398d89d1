//! Questions that the tool generates itself, each asked before the run shows the answer.
//!
//! An answer is computed from the trace of the whole run; if the trace does not determine it, the question is not asked. A question is
//! never asked after its answer is visible, either in the run or in the explanation of another question. Because each explanation
//! is shown right after the user's answer, no other question is asked between a question and the event that shows its answer. A
//! lesson has priority: if it asks about the same part of the run, the tool does not.
//!
//! The run is indexed when questions are first needed. Texts are generated only for the few chosen questions.

mod committed;
mod concurrent;
mod leader;
mod own;
mod read;
mod run_data;
mod survives;

use super::question::Question;
use own::Own;
use pessimist_trace::Trace;
use run_data::RunData;

/// Maximum number of questions per run: our choice, because more would be tiring.
const QUESTIONS: usize = 12;
/// Maximum number of questions per topic.
const OF_A_TOPIC: usize = 3;

/// Returns the tool's own questions about a run, in the order in which they are asked. `lesson` contains the lesson's questions.
pub fn questions(trace: &Trace, knows_time: bool, lesson: &[Question]) -> Vec<Question> {
    let Some(run) = RunData::from_trace(trace, knows_time) else { return Vec::new() };
    let mut waiting = [
        survives::questions(&run),
        leader::questions(&run),
        read::questions(&run),
        committed::questions(&run),
        concurrent::questions(&run),
    ];
    for own in &mut waiting {
        own.retain(|own| own.is_sound(&run) && !own.is_spoilt(lesson));
    }
    let mut chosen: Vec<Own> = Vec::new();
    // Take one question of each topic in turn, so that every topic is represented.
    for _ in 0..OF_A_TOPIC {
        for own in &mut waiting {
            let index = own.iter().position(|own| chosen.iter().all(|other| own.goes_with(other)));
            if let Some(index) = index.filter(|_| chosen.len() < QUESTIONS) {
                chosen.push(own.remove(index));
            }
        }
    }
    chosen.sort_by_key(|own| own.question.before);
    chosen.into_iter().map(|own| own.question).collect()
}
