//! Grades as JUnit XML, which build servers read.

use crate::grading::gradebook::{Entry, Gradebook};
use pessimist_trace::escape_xml;
use std::fmt::Write;

impl Gradebook<'_> {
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
        let failures = marked.each(assignment).filter(|(_, state, _)| *state != "passed").count();
        let tests = assignment.exam.len();
        let _ = writeln!(text, "  <testsuite name=\"{name}\" tests=\"{tests}\" failures=\"{failures}\">");
        for (test, state, found) in marked.each(assignment) {
            let class = format!("{}.{name}", assignment.name);
            let head = format!("    <testcase classname=\"{class}\" name=\"{}\"", escape_xml(test.name));
            let _ = match state {
                "passed" => writeln!(text, "{head}/>"),
                _ => writeln!(
                    text,
                    "{head}>\n      <failure message=\"{state}\">{}</failure>\n    </testcase>",
                    escape_xml(&found)
                ),
            };
        }
        let parts =
            marked.parts.iter().map(|part| format!("{}: {} of {}: {}", part.name, part.points, part.of, part.said));
        let remarks = self.remarks(entry).into_iter().map(str::to_owned);
        let said: Vec<String> =
            parts.chain(self.lateness(entry)).chain(marked.notes.iter().cloned()).chain(remarks).collect();
        let _ = writeln!(text, "    <system-out>{}</system-out>", escape_xml(&said.join("\n")));
        *text += "  </testsuite>\n";
    }
}
