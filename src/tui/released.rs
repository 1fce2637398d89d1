//! Names of earlier releases, so that programs that use them still compile.

use super::{Edit, Question, Score, Show};
use pessimist_scenario::Session;

#[deprecated(note = "renamed to `Edit`")]
pub type Deed = Edit;

impl<'a> Show<'a> {
    #[deprecated(note = "renamed to `from_session`")]
    pub fn of(session: Box<dyn Session>, name: &str) -> Show<'a> {
        Show::from_session(session, name)
    }
}

impl Score {
    #[deprecated(note = "renamed to `from_answer`")]
    pub fn of(question: &Question, choice: Option<usize>, sure: Option<u8>) -> Option<Score> {
        Score::from_answer(question, choice, sure)
    }
}
