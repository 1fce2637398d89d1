//! Grades as JSON, for programs.

use super::earned;
use crate::assignments::Test;
use crate::grading::gradebook::{Entry, Gradebook};
use crate::grading::marks::Part;
use serde_json::{Value, json};

impl Gradebook<'_> {
    /// Formats the grades as JSON. The fields `student` and `late` are there only with a roster and a deadline.
    pub fn as_json(&self) -> Value {
        json!({
            "assignment": self.assignment.name,
            "version": env!("CARGO_PKG_VERSION"),
            "submissions": self.entries.iter().map(|entry| self.entry_as_json(entry)).collect::<Vec<_>>(),
        })
    }

    fn entry_as_json(&self, entry: &Entry) -> Value {
        let test = |(test, state, found): (&Test, &str, String)| json!({"test": test.name, "state": state, "points": earned(test, state), "of": test.points, "found": found});
        let part = |part: &Part| json!({"part": part.name, "points": part.points, "of": part.of, "said": part.said});
        let marked = &entry.marked;
        let remarks = self.remarks(entry).into_iter().map(str::to_owned);
        let mut value = json!({
            "submission": marked.name,
            "points": self.points(entry),
            "of": marked.of(self.assignment),
            "tests": marked.each(self.assignment).map(test).collect::<Vec<_>>(),
            "parts": marked.parts.iter().map(part).collect::<Vec<_>>(),
            "notes": marked.notes.iter().cloned().chain(remarks).collect::<Vec<_>>(),
            "questions": marked.questions,
        });
        if let Some(student) = &entry.student {
            value["student"] = json!({"name": student.name, "number": student.number, "login": student.login});
        }
        if self.late_rule.is_some() {
            value["late"] = json!({
                "submitted": entry.student.as_ref().map(|student| &student.submitted),
                "days": entry.days_late,
                "before": marked.points(self.assignment),
                "lost": self.lost(entry),
            });
        }
        value
    }
}
