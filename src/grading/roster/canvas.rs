//! The cells of Canvas's gradebook that its import needs again.

use super::keys::words;
use super::platforms::pattern;
use super::table::{Column, Columns, Row};
use regex::Regex;
use serde::{Deserialize, Serialize};
use std::sync::LazyLock;

/// `Gossip (77)`: the title and the ID of an assignment. Source: `title_and_id` in Canvas's model of an assignment.
static ASSIGNMENT: LazyLock<Regex> = LazyLock::new(|| pattern(r"^(.*)\s\(\d+\)$"));

/// A student's row in the export.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CanvasRow {
    pub id: String,
    /// The university's number, which Canvas calls the SIS user ID.
    pub number: String,
    pub section: String,
    /// The student's cell for each [`CanvasColumn`]. Parts up to version 0.4.0 have none.
    #[serde(default)]
    pub grades: Vec<String>,
}

/// The column of an assignment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CanvasColumn {
    pub heading: String,
    /// Its cell in the row of maximum points.
    pub maximum: String,
}

impl CanvasRow {
    /// Returns `None` if the roster is not from Canvas.
    pub(super) fn read(columns: &Columns, headings: &Row, row: &Row) -> Option<CanvasRow> {
        let cell = |column| super::whole(columns.cell(column, row)).to_owned();
        let number =
            if columns.is_same(Column::Number, Column::CanvasId) { String::new() } else { cell(Column::Number) };
        let cells = headings.cells.iter().zip(&row.cells);
        let grades =
            cells.filter(|(heading, _)| ASSIGNMENT.is_match(heading)).map(|(_, cell)| cell.clone()).collect();
        Some(CanvasRow { id: cell(Column::CanvasId), number, section: cell(Column::Section), grades })
            .filter(|it| !it.id.is_empty())
    }
}

impl CanvasColumn {
    pub(super) fn read_all(headings: &Row, maximum: Option<&Row>) -> Vec<CanvasColumn> {
        let column = |(index, heading): (usize, &String)| CanvasColumn {
            heading: heading.clone(),
            maximum: maximum.and_then(|row| row.cells.get(index)).cloned().unwrap_or_default(),
        };
        headings.cells.iter().enumerate().filter(|(_, heading)| ASSIGNMENT.is_match(heading)).map(column).collect()
    }

    /// Returns the maximum points as a number.
    pub fn max_points(&self) -> Option<f64> {
        super::decimal(&self.maximum)
    }

    /// Returns the column whose title is one of the `names`, or else the one whose title contains one. `None` if that needs a guess.
    pub fn find<'a>(all: &'a [CanvasColumn], names: [&str; 2]) -> Option<&'a CanvasColumn> {
        let names = names.map(words);
        let fitting = |fits: fn(&[String], &[String]) -> bool| -> Vec<&CanvasColumn> {
            let has_name = |title: Vec<String>| names.iter().any(|name| !name.is_empty() && fits(&title, name));
            all.iter()
                .filter(|it| ASSIGNMENT.captures(&it.heading).is_some_and(|found| has_name(words(&found[1]))))
                .collect()
        };
        let equal = fitting(|title, name| title == name);
        let containing = fitting(|title, name| title.windows(name.len()).any(|part| part == name));
        match (&equal[..], &containing[..]) {
            ([only], _) | ([], [only]) => Some(only),
            _ => None,
        }
    }
}
