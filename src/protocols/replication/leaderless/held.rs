//! The values that a replica holds for a key, and the rule that decides which of two writes survives.

use super::Versions;
use crate::versions::Siblings;
use pessimist_node::{Datum, NodeId, OperationId, node_value};

node_value! {
    /// The version of a write. The write with the higher tag is newer (Lynch and Shvartsman 1997).
    #[derive(Copy)]
    pub struct Tag {
        /// A reading of the writer's wall clock, or one more than the highest number that the writer received.
        pub number: i64,
        /// The writer. It breaks ties between equal numbers.
        pub client: NodeId,
        /// The writer's operation. It breaks ties between its own writes.
        pub operation: OperationId,
    }

    /// The values of a key. `Absent` is a tombstone: a remembered deletion.
    pub enum Held {
        /// The newest write, if there was one.
        Newest(Option<(Tag, Datum)>),
        /// All writes that were not replaced by a writer who had seen them.
        Siblings(Siblings<Datum>),
    }
}

impl Held {
    /// Returns the state of a key that was never written.
    pub fn nothing(versions: Versions) -> Self {
        match versions {
            Versions::LastWriteWins | Versions::Counted => Held::Newest(None),
            Versions::Siblings => Held::Siblings(Siblings::default()),
        }
    }

    /// Returns the values that are not deleted.
    pub fn values(&self) -> Vec<Datum> {
        let all: Vec<&Datum> = match self {
            Held::Newest(write) => write.iter().map(|(_, value)| value).collect(),
            Held::Siblings(siblings) => siblings.values().collect(),
        };
        all.into_iter().filter(|value| **value != Datum::Absent).cloned().collect()
    }

    /// Returns the result of a read: the value, or the list of all siblings.
    pub fn answer(&self) -> Datum {
        let values = self.values();
        match self {
            Held::Newest(_) => values.into_iter().next().unwrap_or_default(),
            Held::Siblings(_) if values.is_empty() => Datum::Absent,
            Held::Siblings(_) => Datum::List(values.into()),
        }
    }

    /// Returns the number of the newest write; 0 if there is none.
    pub fn number(&self) -> i64 {
        match self {
            Held::Newest(Some((tag, _))) => tag.number,
            _ => 0,
        }
    }

    /// Merges another replica's values: the result contains each value that neither side has replaced. So all replicas
    /// converge, regardless of the order in which they receive values and of duplicates.
    pub fn merge(&mut self, other: &Held) {
        match (self, other) {
            (Held::Newest(mine), Held::Newest(theirs)) => {
                let tag = |write: &Option<(Tag, Datum)>| write.as_ref().map(|(tag, _)| *tag);
                if tag(theirs) > tag(mine) {
                    mine.clone_from(theirs);
                }
            }
            (Held::Siblings(mine), Held::Siblings(theirs)) => mine.sync(theirs),
            // All nodes of a run have the same settings.
            _ => {}
        }
    }
}
