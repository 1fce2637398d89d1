//! Names of earlier releases, so that programs that use them still compile.

#![allow(missing_docs, reason = "each note names the documented item")]

use super::{Observation, Op, Transaction};

#[deprecated(note = "renamed to `Observation`")]
pub type Seen = Observation;

impl Transaction {
    #[deprecated(note = "renamed to `from_op`")]
    pub fn of(op: &Op) -> Option<Self> {
        Transaction::from_op(op)
    }
}
