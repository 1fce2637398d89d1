//! Output formats of grades, for people and for the systems of universities.

mod canvas;
mod csv;
mod for_people;
mod for_programs;
mod moodle;
mod scale;

#[cfg(test)]
mod tests;

pub use canvas::CanvasImport;
pub use for_programs::gradescope_refusal;
pub use moodle::MoodleImport;

use super::gradebook::{Entry, Gradebook};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// Its path in the folder, with `/` between the names.
    pub path: String,
    pub text: String,
}

impl Gradebook<'_> {
    /// Returns a file for each format, and two for each submission. The separator is for the table.
    pub fn reports(&self, separator: char) -> Vec<Report> {
        let report = |path: &str, text: String| Report { path: path.to_owned(), text };
        let mut reports = vec![
            report("marks.txt", self.as_text()),
            report("marks.csv", self.as_csv(separator)),
            report("marks.json", format!("{}\n", self.as_json())),
            report("marks.md", self.as_markdown()),
            report("marks.xml", self.as_junit()),
            report("github-classroom.csv", self.as_github_classroom()),
        ];
        // Students who worked together share a folder, and so their feedback.
        let mut entries: Vec<&Entry> = self.entries.iter().filter(|entry| entry.is_submitted).collect();
        entries.sort_by(|one, other| one.marked.name.cmp(&other.marked.name));
        entries.dedup_by(|one, other| one.marked.name == other.marked.name);
        for entry in entries {
            let name = &entry.marked.name;
            reports.push(report(&format!("feedback/{name}.md"), self.feedback(entry)));
            reports
                .push(report(&format!("gradescope/{name}/results.json"), format!("{}\n", self.as_gradescope(entry))));
        }
        reports
    }

    /// Explains the points that an entry lost for being late; `None` if it is in time or there is no deadline.
    fn lateness(&self, entry: &Entry) -> Option<String> {
        let days = entry.days_late.filter(|&days| days > 0 && self.late_rule.is_some())?;
        let days = if days == 1 { "1 day".to_owned() } else { format!("{days} days") };
        let before = entry.marked.points(self.assignment);
        Some(format!("{days} late: {} of {before} points lost", self.lost(entry)))
    }
}
