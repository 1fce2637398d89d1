//! The initial values that a verdict assumes, because a history does not show them.

use super::facts::Facts;
use crate::client_history::spoken;
use pessimist_node::{Datum, Key};
use pessimist_trace::{count_of, listed};
use std::fmt;

/// Maximum number of keys that a sentence names. Our choice: about a line.
const MAX_NAMED: usize = 3;

/// The keys that must have had a value before the first transaction, each with that value.
#[derive(Clone, Debug, Default)]
pub struct Assumption(pub Vec<(Key, Datum)>);

impl Assumption {
    pub(super) fn from_facts(facts: &Facts) -> Self {
        let with_value = facts.keys.iter().filter(|of_key| !super::facts::is_empty(&of_key.initial));
        Assumption(with_value.map(|of_key| (of_key.key.clone(), of_key.initial.clone())).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the end of a verdict: `, if x began with 7`, or nothing.
    pub(crate) fn as_condition(&self) -> String {
        if self.is_empty() { String::new() } else { format!(", if {self}") }
    }
}

impl fmt::Display for Assumption {
    /// Writes a clause: `x and y began with 7`, `x began with 7 and y with 8`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some((_, first)) = self.0.first() else { return Ok(()) };
        let (named, others) = self.0.split_at(self.0.len().min(MAX_NAMED));
        let more = (!others.is_empty()).then(|| count_of(others.len(), "other key"));
        if self.0.iter().all(|(_, value)| value == first) {
            let keys: Vec<String> = named.iter().map(|(key, _)| key.to_string()).chain(more).collect();
            return write!(f, "{} began with {}", listed(&keys), spoken(first));
        }
        let clause = |(index, (key, value)): (usize, &(Key, Datum))| {
            format!("{key} {}with {}", if index == 0 { "began " } else { "" }, spoken(value))
        };
        let more = more.map(|keys| format!("{keys} with what was read"));
        f.write_str(&listed(&named.iter().enumerate().map(clause).chain(more).collect::<Vec<_>>()))
    }
}
