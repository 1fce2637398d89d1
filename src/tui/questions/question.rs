//! A question and its topic.

use pessimist_node::EventId;

/// A question from the lesson or from the tool itself, asked before the run shows the answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    /// The topic, by which predictions are scored.
    pub topic: Topic,
    pub text: String,
    pub options: Vec<String>,
    /// The correct answer in this run.
    pub answer: Option<String>,
    /// The explanation of the answer.
    pub because: String,
    /// The event before which the question is asked.
    pub before: EventId,
    /// The event that shows the answer, if there is one.
    pub shown: Option<EventId>,
}

impl Question {
    /// Returns whether an option is the answer. An answer from several seeds adds numbers to the option: `sometimes: in 3 of 9 seeds`.
    pub fn is_right(&self, choice: usize) -> bool {
        let (Some(said), Some(answer)) = (self.options.get(choice), &self.answer) else { return false };
        answer == said || answer.strip_prefix(said.as_str()).is_some_and(|rest| rest.starts_with(": in "))
    }

    /// Moves a question before the first event to after it, because there must be something to ask about.
    pub fn stands(mut self) -> Question {
        self.before = self.before.max(EventId(1));
        self
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Topic {
    /// Any question of a lesson.
    Lesson,
    /// The next leader.
    Leader,
    /// Whether a log entry is committed.
    Committed,
    /// The value that a read returns.
    Read,
    /// Whether one of two events happened before the other.
    Concurrent,
    /// Whether an acknowledged write survives a crash.
    Survives,
}

impl Topic {
    /// Every topic, in the order in which reports list them.
    pub const ALL: [Topic; 6] =
        [Topic::Lesson, Topic::Leader, Topic::Committed, Topic::Read, Topic::Concurrent, Topic::Survives];

    pub const fn name(self) -> &'static str {
        match self {
            Topic::Lesson => "lesson",
            Topic::Leader => "leader",
            Topic::Committed => "committed",
            Topic::Read => "read",
            Topic::Concurrent => "concurrent",
            Topic::Survives => "survives",
        }
    }
}
