//! Grades as Markdown, for code hosting sites, and for one student alone.

use super::earned;
use crate::grading::gradebook::{Entry, Gradebook};
use crate::grading::marks::Part;
use crate::grading::oral_exam::Question;
use pessimist_trace::{escape_markdown, markdown_block};
use std::fmt::Write;

impl Gradebook<'_> {
    /// Formats the grades as tables and findings in Markdown.
    pub fn as_markdown(&self) -> String {
        let mut text = format!(
            "# Assignment {}: {}\n\n| submission | points |{}\n|---|---|{}\n",
            self.assignment.number,
            self.assignment.title,
            if self.has_roster { " student |" } else { "" },
            if self.has_roster { "---|" } else { "" },
        );
        for entry in &self.entries {
            let (name, of) = (escape_markdown(&entry.marked.name), entry.marked.of(self.assignment));
            let _ = write!(text, "| {name} | {} of {of} |", self.points(entry));
            if self.has_roster {
                let student = entry.student.as_ref().map(|student| format!("{} {}", student.name, student.number));
                let _ = write!(text, " {} |", escape_markdown(student.unwrap_or_default().trim()));
            }
            text += "\n";
        }
        for entry in &self.entries {
            let _ = write!(text, "\n## {}\n", escape_markdown(entry.name()));
            self.grade(entry, &mut text);
            for remark in self.remarks(entry) {
                let _ = write!(text, "\n- {remark}\n");
            }
            for (place, Question { asked, answer }) in entry.marked.questions.iter().enumerate() {
                let (asked, answer) = (markdown_block(&asked.join("\n")), markdown_block(&answer.join("\n")));
                let _ = write!(text, "\n\n### Question {}\n\n{asked}", place + 1);
                let _ = write!(text, "\nAnswer, for the examiner:\n\n{answer}");
            }
        }
        text
    }

    /// Adds everything about a grade that its student can see: points, notes and findings.
    pub(super) fn grade(&self, entry: &Entry, text: &mut String) {
        let marked = &entry.marked;
        *text += "\n| test | points |\n|---|---|\n";
        for (test, state, _) in marked.each(self.assignment) {
            let _ = writeln!(text, "| {} | {} of {} |", escape_markdown(test.name), earned(test, state), test.points);
        }
        for Part { name, points, of, said } in &marked.parts {
            let _ = writeln!(text, "| {name}: {} | {points} of {of} |", escape_markdown(said));
        }
        if let Some(late) = self.lateness(entry) {
            let _ = writeln!(text, "| {late} | {} |", -i64::from(self.lost(entry)));
        }
        for note in &marked.notes {
            let (first, rest) = note.split_once('\n').unwrap_or((note, ""));
            let _ = write!(text, "\n- {}", escape_markdown(first));
            // The other lines are the compiler's, which need their columns.
            if !rest.is_empty() {
                let _ = write!(text, "\n\n  {}", markdown_block(rest).trim_end().replace('\n', "\n  "));
            }
        }
        for (test, state, found) in marked.each(self.assignment).filter(|(_, _, found)| !found.is_empty()) {
            let (name, found) = (escape_markdown(test.name), markdown_block(found.trim_end()));
            let _ = write!(text, "\n\n**{name}**: {state}\n\n{found}");
        }
    }
}
