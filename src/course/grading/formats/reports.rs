//! All formats at once, as files of a folder.

use crate::grading::gradebook::{Entry, Gradebook};

/// A file with grades.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// Its path in the folder, with `/` between the names.
    pub path: String,
    /// Its content.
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
}
