//! A question that could be asked, and the choice among many.

use super::run_data::RunData;
use crate::questions::question::{Question, Topic};
use pessimist_node::EventId;

pub struct Own {
    pub question: Question,
    /// The first event that the question is about.
    pub from: EventId,
    /// The last event that its explanation reveals.
    pub tells: EventId,
}

impl Own {
    /// Returns whether the question can be asked: there is an event before it, the answer is among the options, and the run shows the
    /// answer later.
    pub fn is_sound(&self, run: &RunData<'_>) -> bool {
        let Question { before, shown, options, answer, .. } = &self.question;
        let is_option = answer.as_ref().is_some_and(|answer| options.contains(answer));
        is_option && before.0 > 0 && *before <= run.end && shown.is_none_or(|shown| shown >= *before)
    }

    /// Returns whether a lesson's question reveals the answer, or the other way round.
    pub fn is_spoilt(&self, lesson: &[Question]) -> bool {
        let Some(shown) = self.question.shown else { return false };
        let names_it = matches!(self.question.topic, Topic::Leader | Topic::Read);
        lesson.iter().any(|other| {
            let within = (self.from..=shown).contains(&other.before);
            within || (names_it && other.before <= shown && other.answer == self.question.answer)
        })
    }

    /// Returns whether neither question reveals the answer to the other.
    pub fn goes_with(&self, other: &Own) -> bool {
        let (first, second) =
            if self.question.before < other.question.before { (self, other) } else { (other, self) };
        let is_apart = first.question.before < second.question.before && first.tells <= second.question.before;
        let topics = [self.question.topic, other.question.topic];
        let is_of_writes =
            topics.iter().all(|topic| matches!(topic, Topic::Survives | Topic::Committed | Topic::Read));
        // A later question about a write would reveal what happened to it before.
        let is_one = is_of_writes && topics[0] != topics[1] && second.from <= first.question.before;
        is_apart && !is_one
    }
}

/// Maximum number of candidates per topic from which the questions are chosen.
const CONSIDERED: usize = 12;

/// Chooses up to [`CONSIDERED`] items with the highest weights. Items of equal weight are chosen evenly over the run.
pub fn spread<T>(mut things: Vec<(u32, EventId, T)>) -> Vec<T> {
    things.sort_by_key(|(weight, event, _)| (std::cmp::Reverse(*weight), *event));
    let mut chosen = Vec::new();
    let mut things = things.into_iter().peekable();
    while let Some(&(weight, _, _)) = things.peek() {
        let mut equals = Vec::new();
        while let Some(thing) = things.next_if(|(other, _, _)| *other == weight) {
            equals.push(thing.2);
        }
        let room = CONSIDERED - chosen.len();
        let every = equals.len().div_ceil(room.max(1)).max(1);
        chosen.extend(equals.into_iter().step_by(every).take(room));
    }
    chosen
}
