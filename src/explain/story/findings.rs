//! The questions and verdicts of a story as typed parts. Each writer makes its own words from them.

use super::{Asked, Standing, StoryInput, is_same_answer};
use pessimist_node::{AppliedRule, EventId};
use pessimist_trace::plain;
use std::fmt;

/// A step that applies a rule.
#[derive(Clone, Debug)]
pub struct RuleStep {
    pub applied: AppliedRule,
    /// If the scenario asks for this step, the number of earlier steps that it asks for with the same rule.
    pub rank: Option<usize>,
}

impl StoryInput {
    pub(super) fn stretches(&self) -> Stretches {
        Stretches(self.questions.iter().map(|posed| posed.asked.before).collect())
    }
}

/// The division of a run by its questions: the first event after each of them.
pub(super) struct Stretches(Vec<EventId>);

impl Stretches {
    /// Returns whether no question is asked between two events.
    pub fn are_same(&self, earlier: EventId, later: EventId) -> bool {
        !self.0.iter().any(|next| earlier < *next && *next <= later)
    }
}

/// The result of an expectation that was judged.
#[derive(Clone, Debug)]
pub struct Judgement {
    pub standing: Standing,
    pub subject: Subject,
    pub reason: String,
    /// Whether nearly every run has this verdict, so that it is the first to be left out.
    pub is_routine: bool,
    /// The lines below it, which show the violation.
    pub evidence: Vec<String>,
}

/// The topic of a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// A claim that the reason names itself.
    Claim,
    /// The promise of this name.
    Promise(&'static str),
    /// The promise of this name, which the scenario expects to be broken, but which is not.
    Unbroken(&'static str),
    /// Promises or expectations that the reason only counts.
    Unlisted,
    /// Something that happened as the scenario expects, and that the protocol does not promise to prevent.
    Allowed,
}

impl Judgement {
    pub fn new(standing: Standing, subject: Subject, reason: String) -> Self {
        Judgement { standing, subject, reason, is_routine: false, evidence: Vec::new() }
    }

    /// Returns the verdict as it is printed after its standing.
    pub fn text(&self) -> String {
        let reason = &self.reason;
        match self.subject {
            Subject::Claim | Subject::Unlisted => reason.clone(),
            Subject::Allowed => format!("{reason}; the protocol does not guarantee otherwise"),
            Subject::Promise(name) if self.standing == Standing::Shown => {
                format!("{name} broken, as expected: {reason}")
            }
            Subject::Promise(name) => format!("{name}: {reason}"),
            Subject::Unbroken(name) => format!("{name} should be broken, but was not: {reason}"),
        }
    }
}

/// A verdict about one moment, which gets a line at that moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Breach {
    /// The promise of this name is broken.
    Promise { at: EventId, name: String, headline: String },
    /// The scenario shows something that its protocol does not promise to prevent, such as two leaders in different terms.
    Allowed { at: EventId, headline: String },
    /// A condition that the scenario watches is false for the first time.
    Condition { at: EventId, text: String },
}

impl Breach {
    pub fn at(&self) -> EventId {
        let (Breach::Promise { at, .. } | Breach::Allowed { at, .. } | Breach::Condition { at, .. }) = self;
        *at
    }
}

/// A question, with the user's prediction.
#[derive(Clone, Debug)]
pub struct Posed {
    /// The question. Its text has no number of runs.
    pub asked: Asked,
    /// The number of runs that it is about; `None` if it is about this one.
    pub runs: Option<u32>,
    /// The user's confidence in per cent.
    pub sure: Option<u8>,
    /// The answer to a question about many runs, if they were made.
    pub frequency: Option<Frequency>,
}

impl Posed {
    /// Returns the question as it is asked. The text must show if it is about many runs and not about this one.
    pub fn text(&self) -> String {
        self.runs.map_or_else(|| self.asked.text.clone(), |runs| format!("{} ({runs} runs)", self.asked.text))
    }

    /// Returns the user's prediction with the confidence.
    pub(super) fn prediction(&self) -> Option<String> {
        let said = self.asked.answered.as_ref()?;
        Some(self.sure.map_or_else(|| said.clone(), |sure| format!("{said}, {sure}% sure")))
    }

    /// Returns whether the answer or an explanation is known.
    pub(super) fn has_something_to_reveal(&self) -> bool {
        self.asked.answer.is_some() || self.frequency.is_some() || !self.asked.because.is_empty()
    }

    /// Returns the question itself, without the author's sentences before it.
    pub(super) fn last_sentence(&self) -> &str {
        self.asked.text.rsplit(". ").next().unwrap_or_default()
    }

    /// Returns the correct answer with its explanation, and compares it with the prediction. `question` precedes it.
    pub(super) fn reveal(&self, question: &str) -> String {
        let Asked { answered, answer, because, options, .. } = &self.asked;
        let (answer, because) = match self.frequency {
            Some(frequency) => (Some(frequency.option()), format!("{} {because}", frequency.sentence())),
            None => (answer.as_deref(), because.clone()),
        };
        let text = match (answered, answer) {
            (Some(said), Some(answer)) => {
                let is_right = said == answer || options.is_empty() && is_same_answer(said, answer) == Some(true);
                let verdict = if is_right { "Correct".to_owned() } else { format!("The answer is: {answer}") };
                format!("{question} You said: {said}. {verdict}. {because}")
            }
            (None, Some(answer)) => format!("{question} The answer is: {answer}. {because}"),
            (_, None) => format!("{question} {because}"),
        };
        plain(text.trim())
    }
}

/// The answer to a question about many runs: the number of seeds for which a claim is true, out of all.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Frequency {
    pub count: usize,
    pub of: usize,
    /// Whether some seeds do not count, because the question does not come up in them.
    pub is_part: bool,
}

impl Frequency {
    /// The options of such a question.
    pub const OPTIONS: [&str; 3] = ["always", "sometimes", "never"];

    /// Returns the correct option.
    pub fn option(self) -> &'static str {
        let [always, sometimes, never] = Self::OPTIONS;
        match self.count {
            0 => never,
            count if count == self.of => always,
            _ => sometimes,
        }
    }

    pub fn numbers(self) -> String {
        let runs = if self.is_part { "such runs" } else { "runs" };
        match self.count {
            count if count == self.of => format!("in all {count} {runs}"),
            count => format!("in {count} of {} {runs}", self.of),
        }
    }

    /// Returns the count as a sentence: `It happened in 63 of 200 runs.`
    pub fn sentence(self) -> String {
        format!("It happened {}.", self.numbers())
    }
}

impl fmt::Display for Frequency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.option(), self.numbers())
    }
}
