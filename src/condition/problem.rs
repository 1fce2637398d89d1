//! A mistake in the text of a condition.

use std::ops::Range;

/// Maximum number of names that an error lists: our choice, a few lines.
const MOST_ACCEPTED: usize = 60;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Problem {
    /// The description: one clause, without a full stop.
    pub message: String,
    pub span: Range<usize>,
    /// A suggestion, such as `write two, with and`; may be empty.
    pub label: String,
    /// The accepted forms; may be empty.
    pub accepted: String,
    /// The unknown name and the known ones, if the mistake is an unknown name.
    pub unknown: Option<(String, Vec<String>)>,
}

impl Problem {
    pub(crate) fn new(message: impl Into<String>, span: Range<usize>) -> Box<Self> {
        Box::new(Problem { message: message.into(), span, ..Problem::default() })
    }

    pub(crate) fn label(mut self: Box<Self>, label: impl Into<String>) -> Box<Self> {
        self.label = label.into();
        self
    }

    pub(crate) fn accepted(mut self: Box<Self>, accepted: impl Into<String>) -> Box<Self> {
        self.accepted = accepted.into();
        self
    }

    pub(crate) fn unknown(
        what: &str,
        name: &str,
        span: Range<usize>,
        known: impl IntoIterator<Item = impl Into<String>>,
    ) -> Box<Self> {
        let known: Vec<String> = known.into_iter().map(Into::into).collect();
        let more = if known.len() > MOST_ACCEPTED {
            format!(" and {} more", known.len() - MOST_ACCEPTED)
        } else {
            String::new()
        };
        let accepted = known[..known.len().min(MOST_ACCEPTED)].join(" ") + &more;
        let mut problem = Problem::new(format!("no {what} is called {name:?}"), span).accepted(accepted);
        problem.unknown = Some((name.to_owned(), known));
        problem
    }

    /// Returns the message in three lines, with the mistake underlined.
    pub fn underlined(&self, text: &str) -> String {
        let before = text[..self.span.start].chars().count();
        let marked = text[self.span.clone()].chars().count().max(1);
        let label = if self.label.is_empty() { String::new() } else { format!(" {}", self.label) };
        let accepted =
            if self.accepted.is_empty() { String::new() } else { format!("\naccepted: {}", self.accepted) };
        format!("{}\n  {text}\n  {}{}{label}{accepted}", self.message, " ".repeat(before), "^".repeat(marked))
    }
}
