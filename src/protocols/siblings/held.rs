//! The values that a replica holds for a key, with each kind of clock.

use crate::versions::{Siblings, VersionVector};
use pessimist_node::{Datum, NodeId, node_value};
use serde::{Deserialize, Serialize};

/// The way in which replicas track the values that a client had seen when it wrote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Clocks {
    /// A version vector for each value: the context plus the server's next number. If two clients write through one
    /// server, the second write's vector also covers the first write, although the second client never saw it. The
    /// first write is lost.
    OfEachValue,
    /// One version vector for all values of a key. If a context lacks the latest write of any client, the new write
    /// replaces nothing, not even the values that its client has seen. Old values stay, and the number of siblings
    /// explodes.
    OfAllValues,
    /// A dotted version vector for each value.
    Dotted,
}

node_value! {
    /// The siblings of a key.
    pub enum Held {
        /// Each value with its own vector.
        OfEachValue(Vec<(Datum, VersionVector)>),
        /// All values with a common vector.
        OfAllValues(Vec<Datum>, VersionVector),
        /// Each value with its dot and its past.
        Dotted(Siblings<Datum>),
    }
}

impl Held {
    /// Returns the state of a key that was never written.
    pub fn new(clocks: Clocks) -> Self {
        match clocks {
            Clocks::OfEachValue => Held::OfEachValue(Vec::new()),
            Clocks::OfAllValues => Held::OfAllValues(Vec::new(), VersionVector::default()),
            Clocks::Dotted => Held::Dotted(Siblings::default()),
        }
    }

    pub fn values(&self) -> Vec<Datum> {
        match self {
            Held::OfEachValue(versions) => versions.iter().map(|(value, _)| value.clone()).collect(),
            Held::OfAllValues(values, _) => values.clone(),
            Held::Dotted(siblings) => siblings.values().cloned().collect(),
        }
    }

    /// Returns the context for a client that reads these values.
    pub fn context(&self) -> VersionVector {
        match self {
            Held::OfEachValue(versions) => {
                let mut all = VersionVector::default();
                versions.iter().for_each(|(_, vector)| all.join(vector));
                all
            }
            Held::OfAllValues(_, vector) => vector.clone(),
            Held::Dotted(siblings) => siblings.join(),
        }
    }

    /// Stores a client's write at this server. The client had seen `context`.
    pub fn put(&mut self, context: &VersionVector, server: NodeId, value: Datum) {
        let mut known = self.context();
        match self {
            Held::OfEachValue(versions) => {
                let mut vector = context.clone();
                vector.add(known.increment(server));
                versions.retain(|(_, older)| !vector.descends(older));
                versions.push((value, vector));
            }
            Held::OfAllValues(values, vector) => {
                if context.descends(vector) {
                    values.clear();
                }
                values.push(value);
                vector.join(context);
                vector.increment(server);
            }
            Held::Dotted(siblings) => siblings.update(context, server, value),
        }
    }

    /// Merges another server's values. The result contains each value that neither side has replaced.
    pub fn sync(&mut self, other: &Held) {
        match (self, other) {
            (Held::OfEachValue(mine), Held::OfEachValue(theirs)) => {
                let new = theirs.iter().filter(|(_, vector)| !mine.iter().any(|(_, known)| known.descends(vector)));
                let new: Vec<_> = new.cloned().collect();
                mine.retain(|(_, vector)| !new.iter().any(|(_, newer)| newer.descends(vector)));
                mine.extend(new);
            }
            (Held::OfAllValues(mine, vector), Held::OfAllValues(theirs, other)) => {
                if other.descends(vector) {
                    mine.clone_from(theirs);
                } else if !vector.descends(other) {
                    mine.extend(theirs.iter().filter(|value| !mine.contains(value)).cloned().collect::<Vec<_>>());
                }
                vector.join(other);
            }
            (Held::Dotted(mine), Held::Dotted(theirs)) => mine.sync(theirs),
            // All replicas of a cluster use the same kind of clock.
            _ => {}
        }
    }
}
