//! Grades for people: text for a terminal, and Markdown for code hosting sites or for one student alone.

use crate::gradebook::{Entry, Gradebook, Outcome, Taken};
use crate::roster::is_from_platform;
use pessimist_course::assignments::heading;
use pessimist_course::exam::Part;
use pessimist_course::exam::oral_exam::Question;
use pessimist_trace::{escape_markdown, markdown_block, shown, width};
use std::fmt::Write;

impl Entry {
    /// Returns the texts before and after the points. The folder is first, unless a platform has given it a name that is hard to read.
    fn heading(&self) -> (&str, String) {
        let folder = self.name();
        match self.student.as_ref().filter(|_| self.is_submitted) {
            Some(student) if is_from_platform(folder) => {
                (student.label(), format!("{} {folder}", student.number).trim().to_owned())
            }
            Some(student) => (folder, format!("{} {}", student.name, student.number)),
            None => (folder, String::new()),
        }
    }
}

impl Gradebook<'_> {
    pub fn as_text(&self) -> String {
        let wide = self.entries.iter().map(|entry| width(&shown(entry.heading().0))).max().unwrap_or(0).max(10);
        let mut text = format!("{}\n\n", self.title());
        self.entries.iter().for_each(|entry| self.entry_as_text(entry, wide, &mut text));
        text
    }

    fn title(&self) -> String {
        heading(self.assignment)
    }

    fn entry_as_text(&self, entry: &Entry, wide: usize, text: &mut String) {
        let (assignment, marked) = (self.assignment, &entry.marked);
        let (points, of) = (self.points(entry), marked.max_points(assignment));
        let passed = marked.outcomes.iter().filter(|outcome| **outcome == Outcome::Passed).count();
        let tests = assignment.exam.len();
        let (name, student) = entry.heading();
        let (name, student) = (shown(name), format!("   {student}"));
        let gap = wide - width(&name);
        if let Some(why) = marked.withheld.as_deref() {
            let head = format!("{name}{:gap$}  not marked{}", "", shown(&student));
            let _ = writeln!(text, "{}\n{:wide$}    note  {}", head.trim_end(), "", shown(why));
            return;
        }
        let head = format!("{name}{:gap$}  {points:>3} of {of}   {passed} of {tests} tests{}", "", shown(&student));
        let _ = writeln!(text, "{}", head.trim_end());
        // Submissions can print control characters, which terminals interpret as commands.
        let mut line = |line: String| writeln!(text, "{}", format!("{:<wide$}  {}", "", shown(&line)).trim_end());
        // Nobody needs a list of all tests for a submission that does not exist.
        let failed = marked.each(assignment).filter(|taken| entry.is_submitted && !taken.is_passed);
        for Taken { test, state, found, .. } in failed {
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
        for note in marked.written_notes().chain(remarks) {
            for (index, part) in note.lines().enumerate() {
                let _ = line(format!("  {}  {part}", if index == 0 { "note" } else { "    " }));
            }
        }
        for (index, Question { asked, answer }) in marked.questions.iter().enumerate() {
            let _ = line(format!("  question {}", index + 1));
            let _ = asked.iter().try_for_each(|asked| line(format!("    {asked}")));
            let _ = line("  answer".to_owned());
            let _ = answer.iter().try_for_each(|answer| line(format!("    {answer}")));
        }
    }

    /// Formats the grades as tables and findings in Markdown.
    pub fn as_markdown(&self) -> String {
        let mut text = format!(
            "# {}\n\n| submission | points |{}\n|---|---|{}\n",
            self.title(),
            if self.has_roster { " student |" } else { "" },
            if self.has_roster { "---|" } else { "" },
        );
        for entry in &self.entries {
            let points = format!("{} of {}", self.points(entry), entry.marked.max_points(self.assignment));
            let points = entry.marked.withheld.as_deref().map_or(&points[..], |_| "not marked");
            let _ = write!(text, "| {} | {points} |", escape_markdown(&entry.marked.name));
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
            for (index, Question { asked, answer }) in entry.marked.questions.iter().enumerate() {
                let (asked, answer) = (markdown_block(&asked.join("\n")), markdown_block(&answer.join("\n")));
                let _ = write!(text, "\n\n### Question {}\n\n{asked}", index + 1);
                let _ = write!(text, "\nAnswer, for the examiner:\n\n{answer}");
            }
        }
        text
    }

    /// Adds everything about a grade that its student can see: points, notes and findings.
    fn grade(&self, entry: &Entry, text: &mut String) {
        let marked = &entry.marked;
        if let Some(why) = marked.withheld.as_deref() {
            let _ = writeln!(text, "\nNot marked: {}", escape_markdown(why));
            return;
        }
        *text += "\n| test | points |\n|---|---|\n";
        for taken @ Taken { test, .. } in marked.each(self.assignment) {
            let _ = writeln!(text, "| {} | {} of {} |", escape_markdown(test.name), taken.earned(), test.points);
        }
        for Part { name, points, of, said } in &marked.parts {
            let _ = writeln!(text, "| {name}: {} | {points} of {of} |", escape_markdown(said));
        }
        if let Some(late) = self.lateness(entry) {
            let _ = writeln!(text, "| {late} | {} |", -i64::from(self.lost(entry)));
        }
        for note in marked.written_notes() {
            let (first, rest) = note.split_once('\n').unwrap_or((note, ""));
            let _ = write!(text, "\n- {}", escape_markdown(first));
            // The other lines are the compiler's, which need their columns.
            if !rest.is_empty() {
                let _ = write!(text, "\n\n  {}", markdown_block(rest).trim_end().replace('\n', "\n  "));
            }
        }
        for Taken { test, state, found, .. } in marked.each(self.assignment).filter(|taken| !taken.found.is_empty()) {
            let (name, found) = (escape_markdown(test.name), markdown_block(found.trim_end()));
            let _ = write!(text, "\n\n**{name}**: {state}\n\n{found}");
        }
    }

    /// Formats the grade of one student as Markdown. It contains no name, nothing about other students, and no answers for the examiner.
    pub fn feedback(&self, entry: &Entry) -> String {
        let (points, of) = (self.points(entry), entry.marked.max_points(self.assignment));
        let mut text = format!("# {}\n", self.title());
        if entry.marked.withheld.is_none() {
            let _ = writeln!(text, "\n{points} of {of} points");
        }
        self.grade(entry, &mut text);
        let _ = writeln!(text);
        text
    }
}
