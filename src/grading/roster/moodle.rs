//! The grades, due dates and extensions in Moodle's grading worksheet, and the cells that its import needs again.
//!
//! Source: `mod/assign/gradingtable.php`, <https://github.com/moodle/moodle>. Its constructor has the order of the columns. `col_status` joins
//! the parts of a status with ` - `. Only an extension has a date, after the words of `userextensiondate`, which end with a colon in the
//! languages that we read.

use super::keys::{participant, words};
use super::platforms::pattern;
use super::table::{Column, Columns, Row};
use super::{Moment, Roster, deadline, decimal};
use regex::Regex;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::sync::LazyLock;

static YEAR: LazyLock<Regex> = LazyLock::new(|| pattern(r"\d{4}"));

/// The first word of "Last modified (grade)", the heading "Scale", and the cell "No", without accents.
const LAST: [&str; 6] = ["last", "zuletzt", "derniere", "ultima", "laatst", "laatste"];
const SCALE: [&str; 6] = ["scale", "skala", "bareme", "escala", "scala", "schaal"];
const NO: [&str; 5] = ["no", "nein", "non", "nao", "nee"];

/// Maximum distance from the grade to "Grade can be changed". The maximum and the state of a workflow can be between them.
const TO_CHANGEABLE: usize = 3;

/// The English heading of a student's own due date, without spaces.
const DUE_DATE: &str = "duedate";

/// A student's row in the worksheet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct MoodleRow {
    pub grade: String,
    /// The end of an extension, as Moodle has written it.
    pub extension: Option<String>,
    /// The student's own due date, as Moodle has written it. Parts up to version 0.7.0 have none.
    #[serde(default)]
    pub due: Option<String>,
    /// `None` if the worksheet lacks a column that the import needs. Parts up to version 0.5.0 have none.
    #[serde(default)]
    pub import: Option<ImportCells>,
}

/// The parts of a row that decide whether Moodle imports a grade.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ImportCells {
    /// The headings of the identifier, of the grade, and of its last change.
    pub headings: [String; 3],
    pub identifier: String,
    /// The time of the grade's last change, or a dash.
    pub modified: String,
    /// The maximum grade; `None` if the worksheet has none.
    maximum: Option<String>,
    /// Whether grades are the items of a scale, and not points.
    pub has_scale: bool,
    /// Whether the grade cannot be changed.
    pub is_locked: bool,
}

impl MoodleRow {
    /// Returns `None` if the roster has neither a status nor the columns for an import.
    pub(super) fn read(columns: &Columns, headings: &Row, row: &Row) -> Option<MoodleRow> {
        let dated = columns.cell(Column::Status, row).split(" - ").find(|part| YEAR.is_match(part));
        let extension = dated.map(|part| part.split_once(": ").map_or(part, |(_, time)| time));
        let import = ImportCells::read(columns, headings, row);
        (columns.has(Column::Status) || import.is_some()).then(|| MoodleRow {
            grade: columns.cell(Column::Grade, row).to_owned(),
            extension: extension.map(|time| time.trim_end_matches([' ', '-']).to_owned()),
            due: due_date(columns, headings, row).map(str::to_owned),
            import,
        })
    }

    /// Iterates over the times until which Moodle lets this student hand in.
    pub fn own_deadlines(&self) -> impl Iterator<Item = &str> {
        self.extension.iter().chain(&self.due).map(String::as_str)
    }
}

impl Roster {
    /// Forgets the assignment's own due date, which is no extension. If anybody has an override, Moodle writes it into all other rows.
    pub fn forget_common_due_date(&mut self, class_deadline: &Moment) {
        let rows = self.students.iter().filter_map(|student| student.moodle.as_ref());
        let dates: Vec<Option<Moment>> = rows.map(|row| deadline(row.due.as_ref()?).ok()).collect();

        // The teacher's deadline shows which date that is. Otherwise it is the one that most rows have, and of two the earlier one.
        let instant = |date: &Option<Moment>| date.as_ref().map(|date| date.instant);
        let rank = |date: &&Option<Moment>| {
            let count = dates.iter().filter(|other| instant(other) == instant(date)).count();
            (instant(date) == Some(class_deadline.instant), count, Reverse(instant(date)))
        };
        let Some(Some(common)) = dates.iter().max_by_key(rank) else { return };
        if common.instant <= class_deadline.instant {
            return;
        }

        let rows = self.students.iter_mut().filter_map(|student| student.moodle.as_mut());
        for (row, _) in rows.zip(&dates).filter(|(_, date)| instant(date) == Some(common.instant)) {
            row.due = None;
        }
        self.notes.push(format!(
            "no due date is in more rows than {}, so that is the assignment's own, and no extension; --deadline counts instead",
            common.text()
        ));
    }
}

impl ImportCells {
    fn read(columns: &Columns, headings: &Row, row: &Row) -> Option<ImportCells> {
        let identifier = row.cells.iter().position(|cell| participant(cell).is_some())?;
        let grade = columns.index(Column::Grade)?;
        let modified = modified_column(columns, headings).filter(|&index| index > grade)?;

        let verbatim = |row: &Row, index: usize| row.verbatim.get(index).cloned().unwrap_or_default();
        let has_scale = is_among(&headings.cells[grade + 1], &SCALE);
        let mut after_grade = row.cells.iter().take(modified).skip(grade + 1).take(TO_CHANGEABLE);
        Some(ImportCells {
            headings: [identifier, grade, modified].map(|index| verbatim(headings, index)),
            identifier: verbatim(row, identifier),
            modified: verbatim(row, modified),
            maximum: row.cells.get(grade + 1).filter(|cell| !has_scale && decimal(cell).is_some()).cloned(),
            has_scale,
            is_locked: after_grade.any(|cell| is_among(cell, &NO)),
        })
    }

    /// Returns the maximum grade as a number.
    pub fn max_points(&self) -> Option<f64> {
        decimal(self.maximum.as_ref()?)
    }
}

/// Returns the cell "Due date", if it has a date. The worksheet has this column if the teacher has overridden a date for anybody.
fn due_date<'a>(columns: &Columns, headings: &Row, row: &'a Row) -> Option<&'a str> {
    let english = headings.cells.iter().position(|heading| is_among(heading, &[DUE_DATE]));
    let cell = row.cells.get(english.or_else(|| due_column_by_position(columns))?)?;
    YEAR.is_match(cell).then_some(cell)
}

/// Finds "Due date" in any language. "Allow submissions from", "Due date" and "Cut-off date" follow the status, before the team and
/// the grade.
fn due_column_by_position(columns: &Columns) -> Option<usize> {
    let status = columns.index(Column::Status)?;
    let dates = status + 1..=status + 3;
    let is_among_dates = |column| columns.index(column).is_some_and(|index| dates.contains(&index));
    let has_dates = columns.index(Column::Grade)? > *dates.end()
        && ![Column::Team, Column::Submitted].into_iter().any(is_among_dates);
    has_dates.then_some(status + 2)
}

/// Finds "Last modified (grade)". It follows the time of the submission, whose heading begins with the same word.
fn modified_column(columns: &Columns, headings: &Row) -> Option<usize> {
    let is_time = |heading: &String| words(heading).first().is_some_and(|word| LAST.contains(&word.as_str()));
    headings.cells.iter().rposition(is_time).filter(|&index| Some(index) != columns.index(Column::Submitted))
}

fn is_among(cell: &str, known: &[&str]) -> bool {
    known.contains(&words(cell).concat().as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the day in November of each student's own due date, or 0.
    fn own_days(days: &[u32], deadline_day: u32) -> Vec<u32> {
        let mut text = "Identifier,Full name,Status,Due date\n".to_owned();
        for (index, day) in days.iter().enumerate() {
            let due = if *day == 0 { String::new() } else { format!("2026-11-{day:02} 23:59") };
            text += &format!("Participant {index},Name {index},Submitted,{due}\n");
        }

        let mut roster = Roster::read(text.as_bytes()).unwrap();
        roster.forget_common_due_date(&deadline(&format!("2026-11-{deadline_day:02}")).unwrap());
        let dates = roster.students.into_iter().map(|student| student.moodle.unwrap().due);
        dates.map(|date| date.map_or(0, |date| date[8..10].parse().unwrap())).collect()
    }

    #[test]
    fn the_due_date_of_the_assignment_is_no_extension() {
        assert_eq!(own_days(&[16, 9, 9, 9], 2), [16, 0, 0, 0]);
        assert_eq!(own_days(&[16, 9], 2), [16, 0]);
        assert_eq!(own_days(&[16, 16, 9], 9), [16, 16, 9], "most of the class has an extension");
        assert_eq!(own_days(&[16, 0, 0], 2), [16, 0, 0], "the assignment has no due date");
    }
}
