//! Merkle trees: two replicas find their differences by comparing few hashes (§4.7; Merkle 1987).
//!
//! The keys at one position of the ring form one tree. The hash of a leaf covers its keys and their values; the hash of
//! an inner node covers the hashes of its two children. If two hashes match, everything below them matches, and nothing
//! of it is sent.

use super::Held;
use super::config::ring_position;
use pessimist_node::{Key, digest, node_value};
use std::collections::BTreeMap;

/// Depth of a tree. Our choice: 4 levels of children, and so sixteen leaves.
pub const DEPTH: u8 = 4;

node_value! {
    /// A node of a tree: the keys at one position of the ring whose hashes start with certain bits.
    #[derive(Copy)]
    pub struct Part {
        /// The position on the ring.
        pub place: u16,
        /// Number of bits: 0 at the root.
        pub depth: u8,
        /// The first bits of the hashes.
        pub bits: u16,
    }
}

impl Part {
    /// Returns the root: all keys at a position.
    pub fn root(position: usize) -> Self {
        Part { place: position as u16, depth: 0, bits: 0 }
    }

    /// Returns whether this is a leaf, whose hash covers the keys themselves.
    pub fn is_leaf(self) -> bool {
        self.depth >= DEPTH
    }

    /// Returns the two halves of this part.
    pub fn children(self) -> [Part; 2] {
        [0, 1].map(|bit| Part { depth: self.depth + 1, bits: self.bits << 1 | bit, ..self })
    }

    /// Returns the keys of this part with their values, as a replica holds them.
    pub fn items(self, held: &BTreeMap<Key, Held>, replicas: usize) -> Vec<(Key, Held)> {
        let is_inside = |key: &Key| {
            let bits = digest::<str>(key) >> 32 & 0xffff;
            ring_position(key, replicas) == usize::from(self.place)
                && bits >> (16 - self.depth) == u64::from(self.bits)
        };
        held.iter().filter(|(key, _)| is_inside(key)).map(|(key, held)| (key.clone(), held.clone())).collect()
    }

    pub fn hash(self, held: &BTreeMap<Key, Held>, replicas: usize) -> u64 {
        match self.is_leaf() {
            true => digest(&self.items(held, replicas)),
            false => digest(&self.children().map(|child| child.hash(held, replicas))),
        }
    }
}
