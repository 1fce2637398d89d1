//! The marks of a submission as files store them.

use super::gradebook::{Marked, Outcome};
use pessimist_course::exam::Part;
use pessimist_course::exam::oral_exam::Question;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
pub(crate) struct SavedMarks {
    outcomes: Vec<Outcome>,
    /// The name, the points, the maximum and the reason of each part.
    parts: Vec<(String, u32, u32, String)>,
    notes: Vec<String>,
    questions: Vec<Question>,
}

impl SavedMarks {
    pub fn new(marked: &Marked) -> SavedMarks {
        SavedMarks {
            outcomes: marked.outcomes.clone(),
            parts: marked.parts.iter().map(|it| (it.name.clone(), it.points, it.of, it.said.clone())).collect(),
            notes: marked.written_notes().map(str::to_owned).collect(),
            questions: marked.questions.clone(),
        }
    }

    pub fn into_marked(self, name: String) -> Marked {
        let parts = self.parts.into_iter().map(|(name, points, of, said)| Part { name, points, of, said }).collect();
        let marked = Marked { name, outcomes: self.outcomes, parts, questions: self.questions, ..Marked::default() };
        marked.with_written_notes(&self.notes)
    }
}
