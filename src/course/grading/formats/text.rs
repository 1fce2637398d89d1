//! Grades for a terminal.

use crate::grading::gradebook::{Entry, Gradebook};
use crate::grading::marks::{Outcome, Part};
use crate::grading::oral_exam::Question;
use pessimist_trace::{shown, width};
use std::fmt::Write;

impl Gradebook<'_> {
    /// Formats the grades for a terminal.
    pub fn as_text(&self) -> String {
        let wide = self.entries.iter().map(|entry| width(&shown(entry.name()))).max().unwrap_or(0).max(10);
        let mut text = format!("Assignment {}: {}\n\n", self.assignment.number, self.assignment.title);
        self.entries.iter().for_each(|entry| self.entry_as_text(entry, wide, &mut text));
        text
    }

    fn entry_as_text(&self, entry: &Entry, wide: usize, text: &mut String) {
        let (assignment, marked) = (self.assignment, &entry.marked);
        let (points, of) = (self.points(entry), marked.of(assignment));
        let passed = marked.outcomes.iter().filter(|outcome| **outcome == Outcome::Passed).count();
        let tests = assignment.exam.len();
        let name = shown(entry.name());
        let student = entry.student.as_ref().filter(|_| entry.is_submitted);
        let student = student.map_or(String::new(), |student| format!("   {} {}", student.name, student.number));
        let gap = wide - width(&name);
        let head = format!("{name}{:gap$}  {points:>3} of {of}   {passed} of {tests} tests{}", "", shown(&student));
        let _ = writeln!(text, "{}", head.trim_end());
        // Submissions can print control characters, which terminals interpret as commands.
        let mut line = |line: String| writeln!(text, "{}", format!("{:<wide$}  {}", "", shown(&line)).trim_end());
        // Nobody needs a list of all tests for a submission that does not exist.
        let failed = marked.each(assignment).filter(|(_, state, _)| entry.is_submitted && *state != "passed");
        for (test, state, found) in failed {
            let _ = line(format!("  {:>3}  {}: {state}", -i64::from(test.points), test.name));
            let _ = found.lines().next().map_or(Ok(()), |first| line(format!("       {first}")));
        }
        if let Some(late) = self.lateness(entry) {
            let _ = line(format!("  {:>3}  {late}", -i64::from(self.lost(entry))));
        }
        for Part { name, points, of, said } in marked.parts.iter().filter(|_| entry.is_submitted) {
            let _ = line(format!("  {points:>3} of {of} for {name}: {said}"));
        }
        let remarks = self.remarks(entry);
        for note in marked.notes.iter().map(String::as_str).chain(remarks) {
            for (place, part) in note.lines().enumerate() {
                let _ = line(format!("  {}  {part}", if place == 0 { "note" } else { "    " }));
            }
        }
        for (place, Question { asked, answer }) in marked.questions.iter().enumerate() {
            let _ = line(format!("  question {}", place + 1));
            let _ = asked.iter().try_for_each(|asked| line(format!("    {asked}")));
            let _ = line("  answer".to_owned());
            let _ = answer.iter().try_for_each(|answer| line(format!("    {answer}")));
        }
    }
}
