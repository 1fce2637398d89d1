//! The questions that a scenario asks about its run.

use crate::prepared_run::PreparedRun;
use pessimist_check::Question;
use pessimist_explain::Asked;
use pessimist_report as report;
use pessimist_scenario::RecordedRun;

impl PreparedRun {
    /// Returns the questions that came up, in order, with the answers given so far.
    pub fn questions(&self, opened: &RecordedRun, answered: &[String]) -> Vec<Asked> {
        let mut questions = report::questions(&self.scenario, opened);
        for (asked, said) in questions.iter_mut().zip(answered).filter(|(_, said)| !said.is_empty()) {
            asked.answered = Some(said.clone());
        }
        questions
    }

    /// Answers a question about many runs: `sometimes: in 63 of 200 seeds`.
    pub fn judged(&self, question: &Question) -> Option<String> {
        let runner = &self.runner;
        report::judged(question, &|seed| runner.judge(seed).ok())
    }
}
