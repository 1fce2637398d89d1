//! Names of earlier releases, so that programs that use them still compile.

use super::client_history::staleness::{ReadStaleness, Staleness};
use super::watch::Goal;
use super::{Property, State};
use pessimist_node::OperationId;

/// The former name of [`Property`].
#[doc(no_inline)]
pub use super::Property as Promise;

/// The former name of [`client_history`](super::client_history).
#[doc(no_inline)]
pub use super::client_history as calls;

impl Property {
    #[deprecated(note = "renamed to `is_liveness`")]
    pub const fn is_owed(self) -> bool {
        self.is_liveness()
    }
}

impl Goal {
    #[deprecated(note = "renamed to `from_state`")]
    pub fn of(state: &State, operations: impl FnOnce(&str) -> Vec<OperationId>) -> Option<Goal> {
        Goal::from_state(state, operations)
    }
}

impl Staleness {
    #[deprecated(note = "renamed to `from_reads`")]
    pub fn of(reads: &[ReadStaleness]) -> Self {
        Staleness::from_reads(reads)
    }
}
