//! The settings.

use pessimist_node::{Cluster, LocalSpan};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// Whether the bucket compares versions before it replaces the manifest.
    pub conditional: bool,
    /// The time without an answer after which a request is repeated.
    pub patience: LocalSpan,
    /// The time for which a client collects rows before it writes them into one file. With 0s it writes at once.
    pub batch: LocalSpan,
    /// The time between two rounds of the compactor.
    pub compact: LocalSpan,
    /// The time for which the collector keeps a file that the manifest does not name.
    pub grace: LocalSpan,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            conditional: true,
            patience: LocalSpan::millis(200),
            batch: LocalSpan::ZERO,
            compact: LocalSpan::millis(500),
            grace: LocalSpan::millis(2000),
        }
    }
}

impl Config {
    pub fn check_within(&self, _: &Cluster) -> Result<(), String> {
        let spans =
            [("patience", self.patience, "200ms"), ("compact", self.compact, "500ms"), ("grace", self.grace, "2s")];
        match spans.into_iter().find(|(_, span, _)| *span == LocalSpan::ZERO) {
            Some((name, _, usual)) => {
                Err(format!("expected {name} to be longer than 0s, found 0s; {usual} is usual"))
            }
            None => Ok(()),
        }
    }
}
