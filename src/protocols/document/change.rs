//! Changes and their identifiers.

use pessimist_node::{Datum, Key, LocalTime, NodeId, OperationId, Signed, digest, node_value};
use std::sync::Arc;

node_value! {
    /// The identifier of a change: a hash of its content, its author and its past. So nobody can alter a change, or the past that it
    /// names, without also altering its identifier.
    ///
    /// A real system needs a hash function for which nobody can construct two texts with the same hash. This one is only quick.
    #[derive(Copy)]
    pub struct Id(u64);

    /// One change to the document. Its author signs it.
    pub struct Change {
        /// The latest changes that its author knew, or claims to have known.
        pub after: Arc<[Id]>,
        /// The time on the author's clock, or the time that the author claims.
        pub time: LocalTime,
        pub act: Act,
        /// The client's operation that it carries out.
        pub operation: OperationId,
    }

    /// The effect of a change.
    pub enum Act {
        /// Adds a line to a list.
        Add {
            list: Key,
            /// The line above it, by the change that added that line. `None` at the top.
            below: Option<Id>,
            line: Datum,
        },
        /// Lets a node write.
        Grant(NodeId),
        /// Lets a node write, and manage who else may do what.
        Promote(NodeId),
        /// Takes away the right to manage.
        Demote(NodeId),
        /// Takes away all rights.
        Revoke(NodeId),
    }
}

impl Id {
    /// Returns the identifier of a signed change. The client's operation is not part of it, because it only serves to tell the story of a run.
    pub fn from_change(change: &Signed<Change>) -> Self {
        let Change { after, time, act, operation: _ } = change.value();
        Id(digest(&(change.by(), after, time, act)))
    }

    /// Returns the number that stands for this identifier in facts.
    pub const fn number(self) -> u64 {
        self.0
    }
}
