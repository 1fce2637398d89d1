//! The settings for questions, and the tool's own questions about the current run.

use super::generator;
use super::question::{Question, Topic};
use super::quiz::Quiz;
use super::score::Keeps;
use pessimist_node::EventId;
use pessimist_scenario::Session;

/// The tool's own questions, and the settings for questions and scores.
#[derive(Default)]
pub struct Asking<'a> {
    pub is_off: bool,
    /// Whether the tool asks its own questions without a request, like a lesson's.
    pub is_quiz: bool,
    /// Stores scores; `None` if scores are not stored.
    pub keeps: Option<Keeps<'a>>,
    /// The tool's own questions about this run, generated when they are first needed.
    own: Option<Vec<Question>>,
}

impl<'a> Asking<'a> {
    /// Creates the settings: `is_off` turns all questions off, `is_quiz` asks the tool's own questions without a request, and `keeps`
    /// stores the scores.
    pub fn new(is_off: bool, is_quiz: bool, keeps: Keeps<'a>) -> Self {
        Asking { is_off, is_quiz, keeps: Some(keeps), own: None }
    }

    /// Adds all of the tool's own questions after the cursor, if this is a quiz.
    pub fn begin(&mut self, quiz: &mut Quiz, session: &dyn Session, cursor: EventId) {
        if !self.is_quiz || self.is_off {
            return;
        }
        for question in self.own(quiz, session) {
            if question.before > cursor {
                quiz.add(question);
            }
        }
    }

    /// Returns the tool's own questions about the current run. They are generated once, when first needed.
    pub fn own(&mut self, quiz: &Quiz, session: &dyn Session) -> Vec<Question> {
        let own = self.own.get_or_insert_with(|| {
            let lesson: Vec<Question> = quiz.all().filter(|asked| asked.topic == Topic::Lesson).cloned().collect();
            generator::questions(session.trace(), session.knows_time(), &lesson)
        });
        own.clone()
    }

    /// Discards the questions about the previous run.
    pub fn forget(&mut self) {
        self.own = None;
    }
}
