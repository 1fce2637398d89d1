//! Edits: what a person did to the text, in a form that means the same on every device.

use crate::text::Run;
use crate::versions::{Dot, VersionVector};
use pessimist_node::{OperationId, node_value};
use std::sync::Arc;

node_value! {
    /// Something that a person did to the text.
    pub struct Edit {
        /// The number of the edit. Each typed letter takes one number, and the next edit the number after them.
        pub id: Dot,
        /// Everything that its author's device had.
        pub past: VersionVector,
        /// The position in the author's text.
        pub at: usize,
        /// The person's action there.
        pub act: Act,
        /// The operation that it carries out. The text from the beginning has none.
        pub operation: Option<OperationId>,
    }

    pub enum Act {
        /// Typed these letters, between two others: see [`Run`].
        Type {
            /// The letter before them.
            left: Option<Dot>,
            /// The letter after them.
            right: Option<Dot>,
            letters: Arc<str>,
        },
        /// Erased these letters.
        Erase(Arc<[Dot]>),
    }
}

impl Edit {
    /// Returns the last number that the edit takes.
    pub fn last(&self) -> Dot {
        let count = match &self.act {
            Act::Type { letters, .. } => letters.chars().count() as u64,
            Act::Erase(letters) => letters.len() as u64,
        };
        Dot { number: self.id.number + count - 1, ..self.id }
    }

    /// Returns the typed letters; `None` if the edit erases.
    pub fn run(&self) -> Option<Run> {
        match &self.act {
            Act::Type { left, right, letters } => Some(Run {
                first: self.id,
                known: self.past.sum(),
                left: *left,
                right: *right,
                letters: letters.clone(),
            }),
            Act::Erase(_) => None,
        }
    }
}

/// Returns the number that stands for a letter or an edit in facts.
pub fn number(id: Dot) -> u64 {
    (id.server.index() as u64) << 32 | id.number
}
