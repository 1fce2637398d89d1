//! Grades for Gradescope: one `results.json` for each submission.
//!
//! Format: <https://gradescope-autograders.readthedocs.io/en/latest/specs/>

use super::earned;
use crate::assignments::Test;
use crate::grading::gradebook::{Entry, Gradebook};
use crate::grading::marks::Part;
use serde_json::{Value, json};

impl Gradebook<'_> {
    /// Formats the grade of one submission as `results.json`. Students see the hidden tests when nobody can hand in any more, so they cannot
    /// look for the hidden seeds.
    pub fn as_gradescope(&self, entry: &Entry) -> Value {
        let test = |(test, state, found): (&Test, &str, String)| {
            let is_hidden = test.scenario.starts_with("hidden/");
            json!({
                "name": test.name,
                "score": earned(test, state),
                "max_score": test.points,
                "output": if found.is_empty() && state != "passed" { state.to_owned() } else { found },
                "visibility": if is_hidden { "after_due_date" } else { "visible" },
            })
        };
        let part =
            |part: &Part| json!({"name": part.name, "score": part.points, "max_score": part.of, "output": part.said});
        let marked = &entry.marked;
        let tests = marked.each(self.assignment).map(test).chain(marked.parts.iter().map(part));
        let notes = self.lateness(entry).into_iter().chain(marked.notes.iter().cloned());
        json!({
            // This overrides the sum of the tests, which does not know about late days.
            "score": self.points(entry),
            "output": notes.collect::<Vec<_>>().join("\n\n"),
            "output_format": "text",
            "tests": tests.collect::<Vec<_>>(),
        })
    }
}
