//! The protocol's source for the step at the cursor. A job finds it, because that repeats the step and can wait for a program.

mod listing;
mod rust_handler;
mod statements;

pub use listing::{listing, with_file_names};
pub use statements::SourceFile;

use pessimist_node::{EventId, NoAnswer, SourceLine};
use pessimist_report::content_words;
use pessimist_scenario::{CodeRow, LinePart, Located, Origin, Session, lines_of_step, plain_name, values_of_step};
use pessimist_trace::{Change, EventKind, Tree};
use std::sync::Arc;

/// Returns the text of a Rust file by the compiler's name for it, or the reason why it cannot be shown.
pub type ReadSource = Arc<dyn Fn(&str) -> Result<String, String> + Send + Sync>;

/// The state of the pane with the code.
#[derive(Default)]
pub struct Code {
    pub read: Option<ReadSource>,
    pub origin: Option<Origin>,
    /// The event that was located last, and its step or the reason why it has no source.
    pub found: Option<(EventId, Result<Step, String>)>,
    /// The first row on the screen, if the user has scrolled.
    pub top: Option<usize>,
    /// For each line that a search has asked for, the events whose steps ran it.
    pub steps_of_lines: Vec<(SourceLine, Vec<EventId>)>,
}

/// The step that has handled or made an event.
pub struct Step {
    /// The event that has started the handler.
    pub handled: EventId,
    /// The content of its message in words, if it has one.
    pub message: Option<String>,
    /// The handler and the line in words.
    pub place: String,
    pub has_failed: bool,
    pub changes: Vec<Change>,
    /// If the lines have no values: the fields that they mention, as they were before the step.
    pub mentioned: Vec<(&'static str, Tree)>,
    pub rows: Vec<CodeRow>,
    /// The reason why the lines of a file are missing from the rows.
    pub left_out: Option<String>,
    /// The reason why a program in Python shows no values.
    pub without_values: Option<String>,
    /// For a message that arrives, the handler and the line that have sent it.
    pub sent: Option<String>,
}

impl Step {
    /// Returns a line that this step has not run, for a question about it: if possible, one that sends a message.
    pub fn skipped_line(&self) -> Option<SourceLine> {
        let skipped = || self.rows.iter().filter(|row| row.part == LinePart::Skipped);
        let row = skipped().find(|row| row.text.contains("self.send(")).or_else(|| skipped().next())?;
        Some(SourceLine { file: row.file.clone(), line: row.number? })
    }
}

impl Code {
    /// Returns whether the protocol is the user's own. Then its code takes the place of the event's panel.
    pub fn is_own(&self) -> bool {
        matches!(self.origin, Some(Origin::Crate | Origin::Program))
    }

    /// Returns what was found for an event; `None` while the job is at work.
    pub fn at(&self, event: EventId) -> Option<&Result<Step, String>> {
        self.found.as_ref().filter(|(found, _)| *found == event).map(|(_, step)| step)
    }
}

/// Finds the step of an event. The error says why there is no source.
pub fn find(session: &mut dyn Session, event: EventId, read: Option<&ReadSource>) -> Result<Step, String> {
    let record = *session.trace().record(event);
    let mut located = session.simulation(event).and_then(|it| it.locate(event)).ok_or(match record.kind() {
        EventKind::Fault => "no handler runs for a fault",
        _ => "this run was read from a file, and its protocol does not run",
    })?;
    let is_rust = located.places.files.is_empty() && located.places.missing.is_none();
    if let Some(read) = read.filter(|_| is_rust) {
        located.places.begins = rust_handler::beginning(session, &located, read);
    }
    if !is_rust
        && located.places.ran.is_empty()
        && let Ok(ran) = lines_of_step(session, &located)
    {
        located.places.ran = ran;
    }
    let (files, left_out) = files_of(&located, read)?;

    let values = if is_rust { Err(NoAnswer::OtherLanguage) } else { values_of_step(session, &located) };
    let without_values =
        values.as_ref().err().filter(|why| **why != NoAnswer::OtherLanguage).map(ToString::to_string);
    let has_values = is_rust || values.is_ok();
    let rows = with_file_names(values.unwrap_or_else(|_| listing(&files, &located.places, located.made_at())));

    let send = record.cause().filter(|_| record.kind() == EventKind::Deliver);
    let sent = send.and_then(|send| session.simulation(send)?.locate(send)).filter(|sent| !sent.made_at().is_empty());
    let is_first_boot = session.trace().incarnation(located.handled) == Some(0);
    let is_message = session.trace().record(located.handled).kind() == EventKind::Deliver;
    let message = session.message(located.handled).filter(|_| is_message);
    Ok(Step {
        handled: located.handled,
        message: message.as_ref().map(content_words).filter(|words| !words.is_empty()),
        place: located.describe().unwrap_or_default(),
        has_failed: located.places.fails.is_some(),
        changes: if is_first_boot { Vec::new() } else { session.changes(located.handled) },
        mentioned: if has_values { Vec::new() } else { mentioned_fields(session, located.handled, &rows) },
        rows,
        left_out,
        without_values,
        sent: sent.and_then(|sent| sent.describe()),
    })
}

/// Returns the fields of a step's node whose names are in its code, with their values before the step.
fn mentioned_fields(session: &mut dyn Session, step: EventId, rows: &[CodeRow]) -> Vec<(&'static str, Tree)> {
    let words = rows.iter().flat_map(|row| row.text.split(|letter: char| !letter.is_alphanumeric() && letter != '_'));
    let words: Vec<String> = words.map(plain_name).collect();

    let before = session.trace().node(step).zip(step.0.checked_sub(1));
    let state = before.and_then(|(node, event)| session.state(EventId(event), node));
    let Some(Tree::Struct(_, fields)) = state.as_ref().map(Tree::content) else { return Vec::new() };
    fields.iter().filter(|(name, _)| words.contains(&plain_name(name))).cloned().collect()
}

/// Returns the files of a step that can be shown, and the reason why another cannot. Fails if there is none, or if the file of the selected
/// line is not among them.
fn files_of(located: &Located, read: Option<&ReadSource>) -> Result<(Vec<SourceFile>, Option<String>), String> {
    let places = &located.places;
    if let Some(why) = &places.missing {
        return Err(why.clone());
    }
    let mut texts = places.files.clone();
    if texts.is_empty() {
        let read = read.ok_or("the protocol's files are not known")?;
        for SourceLine { file, .. } in
            places.begins.iter().chain(places.effects.iter().flatten()).chain(&places.fails)
        {
            if texts.iter().all(|(known, _)| known != file) {
                texts.push((file.clone(), read(file)));
            }
        }
    }
    let selected = located.made_at().first().or(places.fails.as_ref());
    let has_text = texts.iter().any(|(_, text)| text.is_ok());
    let mut files = Vec::new();
    let mut left_out = None;
    for (name, text) in texts {
        match text {
            Ok(text) => files.push(SourceFile::new(&name, &text)),
            Err(why) if !has_text || selected.is_some_and(|line| line.file == name) => return Err(why),
            Err(why) => left_out = Some(why),
        }
    }
    if files.is_empty() {
        let handler = places.handler.as_deref().unwrap_or("the handler");
        return Err(format!("{handler} requests no effect here, and its source was not found"));
    }
    Ok((files, left_out))
}
