//! The results of a run that are no verdicts, for counts over many runs.

use super::Judge;
use crate::history::Ending;
use pessimist_node::Datum;
use pessimist_trace::bare;

impl Judge {
    /// Returns whether the scenario's question with this number has come up.
    pub fn was_asked(&self, question: usize) -> bool {
        self.asked.contains(&question)
    }

    /// Returns subjects with their outcomes: who led first and last, what was decided, and how the operations with these labels ended.
    pub fn outcomes<'a>(&self, labels: impl Iterator<Item = &'a str>) -> Vec<(String, String)> {
        let history = &self.history;
        let leaders = [("first leader", history.leaderships().next()), ("last leader", history.leaderships().last())];
        let mut all = Vec::new();
        for (subject, leadership) in leaders {
            all.extend(leadership.map(|it| (subject.to_owned(), self.cluster.name(it.node).to_owned())));
        }
        all.extend(self.agreement.only_decision().map(|value| ("first decision".to_owned(), bare(value))));
        for label in labels {
            let outcome = history.labelled(label).next().map(|operation| match &operation.ending {
                Ending::Ok(Datum::Absent) if operation.op.is_read() => "nothing".to_owned(),
                Ending::Ok(value) if *value != Datum::Absent => bare(value),
                ending => ending.word().to_owned(),
            });
            all.extend(outcome.map(|outcome| (format!("result of \"{label}\""), outcome)));
        }
        all
    }
}
