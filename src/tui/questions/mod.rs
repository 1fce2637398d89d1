//! Questions to the user, who predicts what the run will show next.

pub mod generator;

use pessimist_explain::internal::Frequency;
use pessimist_node::EventId;
use pessimist_scenario::Session;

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
    pub before: EventId,
    /// The event that shows the answer, if there is one.
    pub shown: Option<EventId>,
}

impl Question {
    /// Returns whether an option is the answer. An answer from several seeds adds numbers to the option: `sometimes: in 3 of 9 seeds`.
    pub fn is_right(&self, choice: usize) -> bool {
        let (Some(said), Some(answer)) = (self.options.get(choice), &self.answer) else { return false };
        answer == said || Frequency::read(answer).is_some_and(|frequency| frequency.option() == said)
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
    Leader,
    /// Whether a log entry is committed.
    Committed,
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

/// A prediction of the user, and whether it was right.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Score {
    pub topic: Topic,
    pub question: String,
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
            format!("You said {said}{sure}: correct, {}.", Frequency::read(answer)?.numbers())
        }
        Some(said) => format!("You said {said}{sure}. In this run: {answer}."),
        None => format!("In this run: {answer}."),
    })
}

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
