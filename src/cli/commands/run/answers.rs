//! Stores the answers that a user gives in `run`, for `scores`, like those given in `view`.

#[cfg(feature = "tui")]
pub use kept::Answers;

#[cfg(feature = "tui")]
mod kept {
    use crate::commands::run::ask::Answer;
    use crate::files::score_file::ScoreWriter;
    use crate::prepared_run::PreparedRun;
    use pessimist_explain::{Asked, is_same_answer};
    use pessimist_tui::{Question, Score, Topic};

    /// Stores the answers for one run.
    pub struct Answers {
        keeper: ScoreWriter,
        by_hand: bool,
    }

    impl Answers {
        pub fn new(made: &PreparedRun) -> Self {
            let keeper = ScoreWriter::new(&made.called, made.variant.as_deref(), made.scenario.plan.seed);
            Answers { keeper, by_hand: !made.but.is_empty() }
        }

        /// Stores an answer. `truth` is the answer from many runs, if the question is about many runs.
        pub fn keep(&mut self, asked: &Asked, said: &Answer, truth: Option<String>) {
            let is_free = asked.options.is_empty();
            let question = Question {
                topic: Topic::Lesson,
                text: asked.text.clone(),
                options: if is_free { vec![said.answer.clone()] } else { asked.options.clone() },
                answer: asked.answer.clone().or(truth),
                because: String::new(),
                before: asked.before,
                shown: asked.shown,
            };
            let choice = question.options.iter().position(|option| *option == said.answer);
            let Some(score) = Score::of(&question, choice, said.sure) else { return };
            let right = if is_free { is_same_answer(&said.answer, &score.answer) } else { Some(score.right) };
            if let Some(right) = right {
                // If writing fails, the keeper retries later and reports a failure at the end.
                let _ = self.keeper.keep(Score { by_hand: self.by_hand, right, ..score });
            }
        }

        pub fn finish(&mut self) {
            self.keeper.finish();
        }
    }
}

/// Stand-in without the feature `tui`: then there are no scores.
#[cfg(not(feature = "tui"))]
pub struct Answers;

#[cfg(not(feature = "tui"))]
impl Answers {
    pub fn new(_: &crate::prepared_run::PreparedRun) -> Self {
        Answers
    }

    pub fn keep(&mut self, _: &pessimist_explain::Asked, _: &super::ask::Answer, _: Option<String>) {}

    pub fn finish(&mut self) {}
}
