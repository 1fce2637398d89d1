//! Scores of the user's predictions, which are passed to a store outside the debugger.

use super::question::{Question, Topic};
use pessimist_node::EventId;

/// A prediction of the user, and whether it was right.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Score {
    pub topic: Topic,
    pub question: String,
    /// The event before which it was asked.
    pub before: EventId,
    /// The user's prediction.
    pub said: String,
    /// The correct answer in the run.
    pub answer: String,
    pub right: bool,
    /// The user's confidence in percent.
    pub sure: Option<u8>,
    /// Whether the user had changed the run by hand, so that other users do not see the same run.
    pub by_hand: bool,
}

/// Stores a score; the error explains why that failed.
pub type Keeps<'a> = Box<dyn FnMut(Score) -> Result<(), String> + 'a>;

impl Score {
    /// Scores an answer; returns `None` if no option was chosen.
    pub fn from_answer(question: &Question, choice: Option<usize>, sure: Option<u8>) -> Option<Score> {
        Some(Score {
            topic: question.topic,
            question: question.text.clone(),
            before: question.before,
            said: question.options.get(choice?)?.clone(),
            answer: question.answer.clone()?,
            right: question.is_right(choice?),
            sure,
            by_hand: false,
        })
    }
}
