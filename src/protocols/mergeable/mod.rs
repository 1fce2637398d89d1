//! Data types whose copies merge: conflict-free replicated data types (CRDTs).
//!
//! # The problem
//!
//! Several devices change their own copies of the same data without asking each other. Afterwards the copies must become equal, and no
//! change may be lost. For a plain number or list this is impossible: if one copy says 5 and the other 6, nobody knows what happened. So
//! these types remember a little more than their value.
//!
//! # Merging
//!
//! [`Merge::merge`] takes over everything that another copy contains. The order and the number of merges do not matter, because the
//! operation is commutative, associative and idempotent. So messages may be lost, repeated and reordered, as long as some later one
//! arrives (Shapiro and others, *Conflict-free replicated data types*, 2011).
//!
//! # Changes
//!
//! A method that changes something returns only the difference, as a small copy of the same type: a *delta* (Almeida and others, 2018). The
//! caller merges it into its own copy, and may send it to others instead of the whole copy:
//!
//! ```
//! # mod pessimist { pub use {pessimist_node as node, pessimist_protocols as protocols}; }
//! use pessimist::node::Cluster;
//! use pessimist::protocols::mergeable::{Counter, Merge};
//!
//! let devices = Cluster::new([("device", vec!["phone", "laptop"])]).unwrap();
//! let (mut phone, mut laptop) = (Counter::default(), Counter::default());
//! let like = phone.add(devices.id(0), 1);
//! phone.merge(&like);
//! let another = laptop.add(devices.id(1), 1);
//! laptop.merge(&another);
//! // The phone's like arrives twice.
//! laptop.merge(&like);
//! laptop.merge(&like);
//! assert_eq!(laptop.value(), 2);
//! ```
//!
//! # The types
//!
//! | type | two concurrent changes |
//! |---|---|
//! | [`Counter`] | both count |
//! | [`Largest`] | the larger number stays |
//! | [`AddWins`] | added and removed: the element stays |
//! | [`RemoveWins`] | added and removed: the element goes |
//! | [`LastWriter`] | the value with the later timestamp stays |
//! | [`AllWriters`] | both values stay |
//! | [`Tree`] | a move that would close a circle has no effect |
//!
//! A map with such values is itself such a type: it merges key by key.
//!
//! # Not implemented
//!
//! Texts: see [`text`](super::text). Sets that need no tombstones (Bieniusa and others, *An optimized conflict-free replicated set*,
//! 2012). A tree's log of moves is never shortened, and folders have no content.
//!
//! # References
//!
//! Marc Shapiro, Nuno Preguica, Carlos Baquero, Marek Zawirski, *A comprehensive study of Convergent and Commutative Replicated Data Types*
//! (2011). Paulo Sergio Almeida, Ali Shoker, Carlos Baquero, *Delta state replicated data types* (2018). Martin Kleppmann, Dominic
//! Mulligan, Victor Gomes, Alastair Beresford, *A highly-available move operation for replicated trees* (2021).

mod counter;
mod register;
mod set;
mod tree;

#[cfg(test)]
mod tests;

pub use counter::{Counter, Growing, Largest};
pub use register::{AllWriters, LastWriter, Time};
pub use set::{AddWins, RemoveWins};
pub use tree::{Move, Tree};

use pessimist_node::SortedMap;

/// A type whose copies merge.
pub trait Merge {
    /// Takes over everything that another copy contains.
    fn merge(&mut self, other: &Self);
}

impl<K: Ord + Clone, V: Merge + Clone> Merge for SortedMap<K, V> {
    fn merge(&mut self, other: &Self) {
        for (key, theirs) in other {
            match self.get_mut(key) {
                Some(mine) => mine.merge(theirs),
                None => _ = self.insert(key.clone(), theirs.clone()),
            }
        }
    }
}
