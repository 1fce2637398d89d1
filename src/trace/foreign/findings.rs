//! The events found in a text, before the clocks are checked, and the lines that belong to none.

use super::{ACCEPTED_JSON, LogMistake};
use std::collections::BTreeMap;

/// A vector clock as written: for each host the number of its known events.
pub(super) type Clock = BTreeMap<String, u32>;

/// An event as written in the log.
pub(super) struct Found {
    pub host: String,
    pub clock: Clock,
    pub text: String,
    pub line: usize,
}

#[derive(Default)]
pub(super) struct Findings {
    pub events: Vec<Found>,
    pub skipped: Skipped,
}

/// The lines with text that belong to no event. Only the first few are kept.
#[derive(Default)]
pub(super) struct Skipped {
    pub count: usize,
    /// The first lines, each with its number.
    pub first: Vec<(usize, String)>,
}

impl Skipped {
    /// Maximum number of lines to show. Our choice.
    const SHOWN: usize = 3;

    /// Adds the lines of a text that begins on line `from`.
    pub fn add(&mut self, text: &str, from: usize) {
        for (index, line) in text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty()) {
            self.count += 1;
            if self.first.len() < Self::SHOWN {
                self.first.push((from + index, line.trim().chars().take(60).collect()));
            }
        }
    }

    pub fn join(&mut self, other: Skipped) {
        self.count += other.count;
        let free = Self::SHOWN - self.first.len();
        self.first.extend(other.first.into_iter().take(free));
    }
}

/// Reads a clock. Leaves out hosts of which it knows no event.
///
/// TLC prints a clock as a string, so its quotes are escaped: `{\"n1\":1}`.
pub(super) fn clock(text: &str, line: usize) -> Result<Clock, LogMistake> {
    let read = |text: &str| serde_json::from_str::<Clock>(text);
    let clock = read(text).or_else(|error| {
        let unescaped = text.trim().trim_matches('"').replace("\\\"", "\"");
        read(&unescaped).map_err(|_| error)
    });
    let clock = clock.map_err(|error| {
        let shown: String = text.chars().take(40).collect();
        // A clock has only one line, so the column is enough.
        let why = error.to_string().replace(" at line 1 column ", " at column ");
        let text = format!("expected a clock, found {shown:?}: {why}");
        LogMistake { line: Some(line), text, accepted: ACCEPTED_JSON }
    })?;
    Ok(clock.into_iter().filter(|(_, count)| *count > 0).collect())
}
