//! The state that survives a crash.

use super::config::Name;
use crate::store::Store;
use pessimist_node::{Disk, Key, NodeId, Op, OperationId, Outcome, SortedMap, node_value};

node_value! {
    /// The owner of a shard since a change of the map.
    #[derive(Copy)]
    pub struct Place {
        pub server: NodeId,
        /// The number of the change. Of two places, the one with the higher number is true.
        pub version: u64,
    }

    #[derive(Default)]
    pub struct Shard {
        pub values: Store,
        /// The outcomes of all operations that have changed something.
        pub answers: SortedMap<OperationId, Outcome>,
        /// The first key that belongs to the next shard, if shards are ranges and there is a next one.
        pub end: Option<Key>,
    }

    /// The state of a shard at one server.
    pub enum Entry {
        /// The server has it, and answers for it.
        Here {
            /// The number of the change by which it came.
            version: u64,
            shard: Shard,
        },
        /// The server has stopped to answer for it, and sends it to its new owner.
        Leaving {
            /// The new owner.
            to: Place,
            shard: Shard,
        },
        /// The server does not have it.
        Gone {
            /// The place to which it went.
            to: Place,
            /// The number of keys that it had then.
            keys: u64,
        },
    }

    /// The shards that one server has to give to another.
    pub struct Transfer {
        /// The old owner.
        pub from: NodeId,
        /// The new owner.
        pub to: NodeId,
        pub shards: Vec<Name>,
    }

    /// The map, and the last change of it.
    pub struct Plan {
        /// The number of the last change.
        pub version: u64,
        /// The servers that should have shards.
        pub members: Vec<NodeId>,
        pub places: SortedMap<Name, Place>,
        /// The moves of this change that are not confirmed.
        pub open: Vec<Transfer>,
    }

    #[derive(Default)]
    pub struct Kept {
        /// The map. Only the map service has it.
        pub(super) plan: Option<Plan>,
        /// The shards. Only servers have them.
        pub(super) entries: SortedMap<Name, Entry>,
    }

    pub enum Write {
        /// The map service has decided something.
        Plan(Plan),
        /// The new state of some shards at a server.
        Entries(SortedMap<Name, Entry>),
        /// A server has executed an operation, with its outcome.
        Execute {
            shard: Name,
            id: OperationId,
            op: Op,
        },
    }
}

impl Place {
    /// Returns the place that a server gets a shard at with this change.
    pub(super) const fn new(server: NodeId, version: u64) -> Self {
        Place { server, version }
    }
}

impl Entry {
    /// Returns the number of the last change that this server knows of this shard.
    pub(super) const fn version(&self) -> u64 {
        match self {
            Entry::Here { version, .. } => *version,
            Entry::Leaving { to, .. } | Entry::Gone { to, .. } => to.version,
        }
    }

    /// Returns the content, if the server still has it.
    pub(super) const fn shard(&self) -> Option<&Shard> {
        match self {
            Entry::Here { shard, .. } | Entry::Leaving { shard, .. } => Some(shard),
            Entry::Gone { .. } => None,
        }
    }
}

impl Shard {
    /// Executes an operation once. A repetition returns the first outcome.
    pub(super) fn execute(&mut self, id: OperationId, op: &Op) -> Outcome {
        if let Some(outcome) = self.answers.get(&id) {
            return outcome.clone();
        }
        let outcome = self.values.execute(op);
        if !op.is_read() {
            self.answers.insert(id, outcome.clone());
        }
        outcome
    }

    /// Removes the keys from this one on, and returns them as a new shard. The new one remembers all answers, because an answer does not
    /// say which key it was about.
    pub(super) fn split_off(&mut self, first: &Key) -> Shard {
        let end = self.end.replace(first.clone());
        Shard { values: self.values.split_off(first), answers: self.answers.clone(), end }
    }
}

impl Disk for Kept {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Plan(plan) => self.plan = Some(plan),
            Write::Entries(entries) => self.entries.extend(entries),
            Write::Execute { shard, id, op } => {
                if let Some(Entry::Here { shard, .. } | Entry::Leaving { shard, .. }) = self.entries.get_mut(&shard) {
                    shard.execute(id, &op);
                }
            }
        }
    }
}
