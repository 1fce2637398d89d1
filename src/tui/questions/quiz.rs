//! The questions of a run, and the state of each.

use super::question::Question;
use pessimist_node::EventId;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// Not asked yet, or to be asked again.
    Waiting,
    Skipped,
    /// Answered: the index of the chosen option, and the user's confidence in percent.
    Answered(Option<usize>, Option<u8>),
}

/// The questions in the order of their events: the lesson's, and those that the tool has added.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quiz(Vec<(Question, Standing)>);

/// Maximum number of options, because a single digit chooses one.
pub const OPTIONS_AT_MOST: usize = 9;

impl Quiz {
    /// Keeps the questions that have an answer, and marks those before the start as skipped.
    pub fn new(mut questions: Vec<Question>, start: EventId) -> Self {
        questions.retain(|question| question.answer.is_some());
        questions.sort_by_key(|question| question.before);
        let standing = |question: Question| {
            let question = question.stands();
            let passed = question.before <= start;
            (question, if passed { Standing::Skipped } else { Standing::Waiting })
        };
        Quiz(questions.into_iter().map(standing).collect())
    }

    pub fn get(&self, number: usize) -> &Question {
        &self.0[number].0
    }

    pub fn standing(&self, number: usize) -> Standing {
        self.0[number].1
    }

    pub fn settle(&mut self, number: usize, standing: Standing) {
        self.0[number].1 = standing;
    }

    /// Returns the next waiting question, and the event before which it is asked.
    pub fn waiting(&self) -> Option<(usize, EventId)> {
        let index = self.0.iter().position(|(_, standing)| *standing == Standing::Waiting)?;
        Some((index, self.0[index].0.before))
    }

    /// Inserts a question in the order of events. At the same event, the lesson's questions come first.
    pub fn add(&mut self, question: Question) {
        let question = question.stands();
        let index = self.0.partition_point(|(other, _)| other.before <= question.before);
        self.0.insert(index, (question, Standing::Waiting));
    }

    /// Returns whether the quiz contains a question, in any state.
    pub fn has_put(&self, question: &Question) -> bool {
        self.0.iter().any(|(other, _)| other == question)
    }

    pub fn all(&self) -> impl Iterator<Item = &Question> {
        self.0.iter().map(|(question, _)| question)
    }

    /// Returns the questions that were answered or skipped, with their states.
    pub fn put(&self) -> impl Iterator<Item = (&Question, Standing)> {
        self.0
            .iter()
            .filter(|(_, standing)| *standing != Standing::Waiting)
            .map(|(question, standing)| (question, *standing))
    }

    /// Returns the questions between an event and the next, with their states.
    pub fn after(&self, id: EventId) -> impl Iterator<Item = (&Question, Standing)> {
        let here = move |(question, _): &&(Question, Standing)| question.before.0 == id.0 + 1;
        self.0.iter().filter(here).map(|(question, standing)| (question, *standing))
    }
}

/// Describes whether an answer was right, and the correct answer.
pub fn verdict(question: &Question, standing: Standing) -> Option<String> {
    let answer = question.answer.as_deref().unwrap_or("?");
    let Standing::Answered(choice, sure) = standing else { return None };
    let said = choice.and_then(|choice| question.options.get(choice));
    let sure = sure.map_or(String::new(), |percent| format!(", {percent}% sure"));
    Some(match said {
        Some(said) if said == answer => format!("You said {said}{sure}: correct."),
        Some(said) if choice.is_some_and(|choice| question.is_right(choice)) => {
            format!("You said {said}{sure}: correct{}.", answer[said.len()..].replacen(':', ",", 1))
        }
        Some(said) => format!("You said {said}{sure}. In this run: {answer}."),
        None => format!("In this run: {answer}."),
    })
}
