//! The source of one step, with the values that its lines have had.

use super::inquire;
use crate::run::located::Located;
use crate::run::session::Session;
use pessimist_node::{NoAnswer, SourceLine};
use pessimist_trace::plain;
use serde::Deserialize;
use serde_json::json;

/// A row in the listing of a step.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct CodeRow {
    pub file: String,
    /// The number of the line; `None` for a row that is no line of the file, such as the turn of a loop.
    pub number: Option<u32>,
    /// The number of calls between the handler and the line.
    pub depth: usize,
    pub text: String,
    pub part: LinePart,
    /// The values of its conditions, of its assignments and of its effects.
    pub notes: Vec<String>,
}

/// The part that a line has had in a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
pub enum LinePart {
    /// It begins a function or a turn of a loop, or it is the name of a file.
    Head,
    /// It is not known whether it ran.
    Unknown,
    Skipped,
    Ran,
    /// It has called the function with the selected line.
    Leads,
    /// It has made the selected message or fact, or the step has failed in it.
    Selected,
}

/// Repeats a step, and lists its lines in the order in which they ran.
pub fn values_of_step(session: &mut dyn Session, located: &Located) -> Result<Vec<CodeRow>, NoAnswer> {
    let event = located.handled.0;
    let question = json!({"about": "values", "effect": located.effect, "fails": located.places.fails.as_ref().map(ToString::to_string)});
    let mut rows: Vec<CodeRow> = inquire(session, event..event + 1, None, question)?;
    for row in &mut rows {
        for text in [&mut row.file, &mut row.text].into_iter().chain(&mut row.notes) {
            *text = plain(text);
        }
    }
    Ok(rows)
}

/// Returns the lines that a step of a program in Go or Java has run, in their order. The first question compiles the program again.
pub fn lines_of_step(session: &mut dyn Session, located: &Located) -> Result<Vec<SourceLine>, NoAnswer> {
    let event = located.handled.0;
    let places: Vec<String> = inquire(session, event..event + 1, None, json!({"about": "lines"}))?;
    Ok(places.iter().filter_map(|place| SourceLine::parse(place)).collect())
}
