//! Searches in progress: for an event that matches a [`query`], or for the first event after which a condition on the nodes' states
//! holds, such as `any.term >= 3 and not n1.down`.

mod logic;
pub mod query;
pub mod shown;

use pessimist_condition::{Condition, Step};
use pessimist_explain::condition_in;
use pessimist_node::EventId;
use pessimist_scenario::{Session, condition_steps, nearest};
use pessimist_trace::Trace;
use std::sync::Arc;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Search {
    pub forwards: bool,
    /// The first event that has not been searched; in a backward search, the event after it.
    pub next: u32,
}

/// Number of events to search at once: about ten milliseconds without optimisation, because the text of each event must be generated.
pub const SLICE: u32 = 500;

impl Search {
    pub fn slice(self, limit: u32) -> std::ops::Range<u32> {
        match self.forwards {
            true => self.next..self.next.saturating_add(SLICE).min(limit).max(self.next),
            false => self.next.saturating_sub(SLICE)..self.next,
        }
    }

    /// Describes the progress of a search for `sought` that began at `cursor`. Events from `limit` on are hidden.
    pub fn describe_progress(self, sought: &str, cursor: EventId, limit: u32) -> String {
        let all = if self.forwards { limit - cursor.0 } else { cursor.0 };
        let percent = u64::from(self.next.abs_diff(cursor.0)) * 100 / u64::from(all.max(1));
        format!("searching {sought:?}: at e{}, {percent} % of the way; Esc stops", self.next)
    }
}

/// A run to the next event after which a condition holds.
#[derive(Clone, Debug, PartialEq)]
pub struct Until {
    pub text: String,
    condition: Arc<Condition>,
    /// The events at which it becomes true, false or unknown.
    changes: Vec<Step>,
    pub next: u32,
}

impl Until {
    pub fn parse(text: &str, trace: &Trace, cursor: EventId) -> Result<Until, String> {
        let condition = condition_in(trace, text).map_err(|problem| {
            let near =
                problem.unknown.as_ref().and_then(|(name, known)| nearest(name, known.iter().map(String::as_str)));
            let near = near.map(|near| format!("; nearest: {near}"));
            let hint = near.unwrap_or_else(|| match (problem.label.as_str(), problem.accepted.as_str()) {
                ("", "") => String::new(),
                ("", accepted) => format!("; accepted: {accepted}"),
                (label, _) => format!("; {label}"),
            });
            format!("{}{hint}", problem.message)
        })?;
        Ok(Until {
            text: text.trim().to_owned(),
            condition: Arc::new(condition),
            changes: Vec::new(),
            next: cursor.0 + 1,
        })
    }

    /// Looks from another event on.
    pub fn starting_after(self, cursor: EventId) -> Until {
        Until { next: cursor.0 + 1, ..self }
    }

    /// Judges the whole run, because only all states together show a misspelt name.
    pub fn prepare(&mut self, session: &mut dyn Session) -> Result<(), String> {
        self.changes = condition_steps(session, &self.condition)?;
        Ok(())
    }

    /// Returns whether the condition holds after an event and the other effects of its handler.
    pub fn holds(&self, at: EventId) -> bool {
        let past = &self.changes[..self.changes.partition_point(|change| change.event <= at)];
        past.last().is_some_and(|change| change.holds == Some(true))
    }

    pub fn describe_progress(&self) -> String {
        format!("running until {}: at e{}; Esc stops", self.text, self.next)
    }
}
