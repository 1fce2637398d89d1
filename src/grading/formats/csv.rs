//! Grades as tables for spreadsheets and for the systems of universities.

use crate::gradebook::{Entry, Gradebook};
use pessimist_course::exam::Part;
use pessimist_report::csv::{Cell, is_formula, table};

impl Gradebook<'_> {
    /// Formats the grades as a table: a row for each student, with the points for each test.
    pub fn as_csv(&self, separator: char) -> String {
        let parts = self.parts();
        let mut headings = vec!["submission"];
        headings.extend(if self.has_roster { &["name", "number"][..] } else { &[] });
        headings.extend(["points", "of"]);
        headings.extend(if self.late_rule.is_some() { &["points before", "days late"][..] } else { &[] });
        headings.extend(
            self.assignment.exam.iter().map(|test| test.name).chain(parts.iter().map(|part| part.name.as_str())),
        );
        headings.push("notes");
        let headings = headings.into_iter().map(Cell::from).collect();
        let rows = std::iter::once(headings).chain(self.entries.iter().map(|entry| self.row(entry, parts.len())));
        // Excel recognizes UTF-8 only by its mark.
        format!("\u{feff}{}", table(rows, separator, is_formula))
    }

    /// Returns the parts that all grades have.
    pub(crate) fn parts(&self) -> &[Part] {
        self.entries.iter().map(|entry| &entry.marked.parts[..]).max_by_key(|parts| parts.len()).unwrap_or_default()
    }

    fn row(&self, entry: &Entry, parts: usize) -> Vec<Cell> {
        let marked = &entry.marked;
        let mut row = vec![Cell::from(&marked.name[..])];
        if self.has_roster {
            let student = entry.student.as_ref();
            row.push(student.map_or("", |student| &student.name[..]).into());
            row.push(student.map_or("", |student| &student.number[..]).into());
        }
        if let Some(why) = marked.withheld.as_deref() {
            // An empty cell is no grade, unlike 0.
            let late = if self.late_rule.is_some() { 2 } else { 0 };
            row.extend((0..2 + late + self.assignment.exam.len() + parts).map(|_| Cell::from("")));
            row.push(Cell::Text(format!("not marked: {why}")));
            return row;
        }
        row.extend([Cell::Number(self.points(entry)), Cell::Number(marked.max_points(self.assignment))]);
        if self.late_rule.is_some() {
            row.push(Cell::Number(marked.points(self.assignment)));
            row.push(entry.days_late.map_or(Cell::from(""), Cell::Number));
        }
        row.extend(marked.each(self.assignment).map(|taken| Cell::Number(taken.earned())));
        row.extend(marked.parts.iter().map(|part| Cell::Number(part.points)));
        row.extend((marked.parts.len()..parts).map(|_| Cell::from("")));
        // The first line of each note is enough to find the details in the other formats.
        let notes = marked.written_notes().chain(self.remarks(entry));
        let notes: Vec<&str> = notes.filter_map(|note| note.lines().next()).collect();
        row.push(notes.join("; ").as_str().into());
        row
    }

    /// Formats the points as the table that GitHub Classroom exported, for programs that read it. The service was retired on 2026-08-28
    /// (<https://github.com/orgs/community/discussions/205975>). Columns: "Get assignment grades" in
    /// <https://docs.github.com/en/rest/classroom/classroom>. The ones with addresses are empty.
    pub fn as_github_classroom(&self) -> String {
        const HEADINGS: [&str; 10] = [
            "assignment_name",
            "assignment_url",
            "starter_code_url",
            "github_username",
            "roster_identifier",
            "student_repository_name",
            "student_repository_url",
            "submission_timestamp",
            "points_awarded",
            "points_available",
        ];
        let row = |entry: &Entry| {
            let student = entry.student.clone().unwrap_or_default();
            let texts = [
                self.assignment.name,
                "",
                "",
                &student.login,
                &student.number,
                &entry.marked.name,
                "",
                &student.submitted,
            ];
            let points = [self.points(entry), entry.marked.max_points(self.assignment)];
            let cell = |points| entry.marked.withheld.as_deref().map_or(Cell::Number(points), |_| Cell::from(""));
            texts.into_iter().map(Cell::from).chain(points.map(cell)).collect()
        };
        table(std::iter::once(HEADINGS.map(Cell::from).into()).chain(self.entries.iter().map(row)), ',', is_formula)
    }
}
