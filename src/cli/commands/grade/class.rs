//! Reads the roster and the rule for late submissions, before anything is graded.

use crate::arguments::Grade;
use crate::error::CliError;
use pessimist_course::grading::{Class, LateRule, Roster};
use std::fs;

/// Returns the class that the options describe; `None` without a roster. `folders` are the submissions.
pub fn class(grade: &Grade, folders: &[String]) -> Result<Option<Class>, CliError> {
    let Some(path) = &grade.roster else { return Ok(None) };
    let name = path.display();
    let wrong = |why: String| CliError::wrong(format!("{name}, {why}"));
    let bytes = fs::read(path).map_err(|error| CliError::wrong(format!("{name} cannot be read: {error}")))?;
    let rule = grade.deadline.map(|deadline| LateRule {
        deadline,
        points_a_day: grade.late_points,
        free_days: grade.free_days,
        last_day: grade.last_day,
    });
    let class = Class::new(Roster::read(&bytes).map_err(wrong)?, folders, rule).map_err(wrong)?;
    for note in &class.roster.notes {
        eprintln!("note: {name}, {note}");
    }
    let unlisted: Vec<&str> =
        class.unlisted(folders.len()).into_iter().map(|place| folders[place].as_str()).collect();
    if !unlisted.is_empty() {
        eprintln!("note: {name} has no row for these folders: {}", unlisted.join(", "));
    }
    Ok(Some(class))
}
