//! Names of earlier releases, so that programs that use them still compile.

use super::{Observation, Op, Transaction};

/// An observation of a node from outside.
#[deprecated(note = "renamed to `Observation`")]
pub type Seen = Observation;

impl Transaction {
    /// Returns the transaction in an operation, if it has one.
    #[deprecated(note = "renamed to `from_op`")]
    pub fn of(op: &Op) -> Option<Self> {
        Transaction::from_op(op)
    }
}
