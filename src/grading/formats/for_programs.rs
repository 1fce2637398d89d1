//! Grades for programs: JSON, Gradescope's `results.json`, and JUnit XML for build servers.

use crate::gradebook::{Entry, Gradebook, Taken};
use pessimist_course::exam::Part;
use pessimist_course::exam::examiner::Case;
use pessimist_trace::escape_xml;
use serde_json::{Value, json};
use std::fmt::Write;

/// Returns `results.json` for a submission that is not marked. It has 0 points, because Gradescope requires a score or tests with scores:
/// "Output format" in <https://gradescope-autograders.readthedocs.io/en/latest/specs/>.
pub fn gradescope_refusal(why: &str) -> Value {
    json!({"score": 0, "output": format!("not marked: {why}"), "output_format": "text"})
}

/// Returns Gradescope's word for the time from which a student sees a result.
fn visibility(is_secret: bool) -> &'static str {
    if is_secret { "after_due_date" } else { "visible" }
}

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
        let test = |taken: Taken| json!({"test": taken.test.name, "state": taken.state, "points": taken.earned(), "of": taken.test.points, "found": taken.found});
        let part = |part: &Part| json!({"part": part.name, "points": part.points, "of": part.of, "said": part.said});
        let marked = &entry.marked;
        let remarks = self.remarks(entry).into_iter().map(str::to_owned);
        let mut value = json!({
            "submission": marked.name,
            "points": self.points(entry),
            "of": marked.max_points(self.assignment),
            "tests": marked.each(self.assignment).map(test).collect::<Vec<_>>(),
            "parts": marked.parts.iter().map(part).collect::<Vec<_>>(),
            "notes": marked.written_notes().map(str::to_owned).chain(remarks).collect::<Vec<_>>(),
            "questions": marked.questions,
        });
        if marked.withheld.is_some() {
            (value["points"], value["of"], value["tests"]) = (Value::Null, Value::Null, json!([]));
        }
        if let Some(student) = &entry.student {
            value["student"] = json!({"name": student.name, "number": student.number, "login": student.login});
        }
        if self.late_rule.is_some() && marked.withheld.is_none() {
            value["late"] = json!({
                "submitted": entry.student.as_ref().map(|student| &student.submitted),
                "days": entry.days_late,
                "before": marked.points(self.assignment),
                "lost": self.lost(entry),
            });
        }
        value
    }

    /// Formats the grade of one submission as `results.json`. Students see the hidden tests and the diagnosis when nobody can hand in
    /// any more, so they can neither look for the hidden seeds nor hand in the correct answer of their case.
    ///
    /// Format: <https://gradescope-autograders.readthedocs.io/en/latest/specs/>
    pub fn as_gradescope(&self, entry: &Entry) -> Value {
        if let Some(why) = entry.marked.withheld.as_deref() {
            return gradescope_refusal(why);
        }
        let test = |taken: Taken| {
            let Taken { test, is_passed, state, found } = &taken;
            let is_hidden = test.scenario.starts_with("hidden/");
            json!({
                "name": test.name,
                "score": taken.earned(),
                "max_score": test.points,
                // Without a status, Gradescope shows 0 of 0 points as passed.
                "status": if *is_passed { "passed" } else { "failed" },
                "output": if found.is_empty() && !is_passed { *state } else { found.as_str() },
                "visibility": visibility(is_hidden),
            })
        };
        let part = |part: &Part| {
            json!({
                "name": part.name,
                "score": part.points,
                "max_score": part.of,
                "output": part.said,
                "visibility": visibility(part.name == Case::part().name),
            })
        };
        let marked = &entry.marked;
        let tests = marked.each(self.assignment).map(test).chain(marked.parts.iter().map(part));
        let notes = self.lateness(entry).into_iter().chain(marked.written_notes().map(str::to_owned));
        json!({
            // This overrides the sum of the tests, which does not know about late days.
            "score": self.points(entry),
            "output": notes.collect::<Vec<_>>().join("\n\n"),
            "output_format": "text",
            "tests": tests.collect::<Vec<_>>(),
        })
    }

    /// Formats the grades as JUnit XML. A test's class is the assignment and the submission, because many servers show neither the name of
    /// a suite nor two tests with the same class and name.
    pub fn as_junit(&self) -> String {
        let mut text = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n");
        self.entries.iter().for_each(|entry| self.suite(entry, &mut text));
        text + "</testsuites>\n"
    }

    fn suite(&self, entry: &Entry, text: &mut String) {
        let (assignment, marked) = (self.assignment, &entry.marked);
        let name = escape_xml(entry.name());
        if let Some(why) = marked.withheld.as_deref() {
            let case = format!("<testcase classname=\"{}.{name}\" name=\"not marked\">", assignment.name);
            let _ = writeln!(text, "  <testsuite name=\"{name}\" tests=\"1\" errors=\"1\">");
            let _ = writeln!(text, "    {case}<error>{}</error></testcase>\n  </testsuite>", escape_xml(why));
            return;
        }
        let failures = marked.each(assignment).filter(|taken| !taken.is_passed).count();
        let tests = assignment.exam.len();
        let _ = writeln!(text, "  <testsuite name=\"{name}\" tests=\"{tests}\" failures=\"{failures}\">");
        for Taken { test, is_passed, state, found } in marked.each(assignment) {
            let class = format!("{}.{name}", assignment.name);
            let head = format!("    <testcase classname=\"{class}\" name=\"{}\"", escape_xml(test.name));
            let _ = match is_passed {
                true => writeln!(text, "{head}/>"),
                false => writeln!(
                    text,
                    "{head}>\n      <failure message=\"{state}\">{}</failure>\n    </testcase>",
                    escape_xml(&found)
                ),
            };
        }
        let parts =
            marked.parts.iter().map(|part| format!("{}: {} of {}: {}", part.name, part.points, part.of, part.said));
        let remarks = self.remarks(entry).into_iter().map(str::to_owned);
        let said: Vec<String> = parts
            .chain(self.lateness(entry))
            .chain(marked.written_notes().map(str::to_owned))
            .chain(remarks)
            .collect();
        let _ = writeln!(text, "    <system-out>{}</system-out>", escape_xml(&said.join("\n")));
        *text += "  </testsuite>\n";
    }
}
