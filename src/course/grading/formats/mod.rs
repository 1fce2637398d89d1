//! Output formats of grades, for people and for the systems of universities.

mod csv;
mod feedback;
mod gradescope;
mod json;
mod junit;
mod markdown;
mod reports;
mod text;

#[cfg(test)]
mod tests;

pub use reports::Report;

use super::gradebook::{Entry, Gradebook};
use super::marks::Marked;
use crate::assignments::{Assignment, Test};
use serde_json::Value;

/// Formats grades as JSON.
pub fn as_json(assignment: &Assignment, all: &[Marked]) -> Value {
    Gradebook::new(assignment, all.to_vec()).as_json()
}

/// Formats grades as tables and findings in Markdown, for students or code hosting sites.
pub fn as_markdown(assignment: &Assignment, all: &[Marked]) -> String {
    Gradebook::new(assignment, all.to_vec()).as_markdown()
}

/// Formats grades as JUnit XML, which build servers read.
pub fn as_junit(assignment: &Assignment, all: &[Marked]) -> String {
    Gradebook::new(assignment, all.to_vec()).as_junit()
}

/// Formats grades for a terminal.
pub fn as_text(assignment: &Assignment, all: &[Marked]) -> String {
    Gradebook::new(assignment, all.to_vec()).as_text()
}

/// Returns the points for a test with this status.
fn earned(test: &Test, state: &str) -> u32 {
    if state == "passed" { test.points } else { 0 }
}

impl Gradebook<'_> {
    /// Explains the points that an entry lost for being late; `None` if it is in time or there is no deadline.
    fn lateness(&self, entry: &Entry) -> Option<String> {
        let days = entry.days_late.filter(|&days| days > 0 && self.late_rule.is_some())?;
        let days = if days == 1 { "1 day".to_owned() } else { format!("{days} days") };
        let before = entry.marked.points(self.assignment);
        Some(format!("{days} late: {} of {before} points lost", self.lost(entry)))
    }
}
