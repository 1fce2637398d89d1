//! A short description of a set of changes: a Bloom filter.

use super::change::Id;
use pessimist_node::node_value;
use std::sync::Arc;

/// Number of bits to set for each change. The paper's evaluation uses seven, and ten bits of space for each change: then one of a hundred
/// changes that are not in the set seems to be in it.
const MARKS: u64 = 7;

node_value! {
    /// A set of changes that takes little space and may claim to contain too much (Bloom, *Space/time trade-offs in hash coding with
    /// allowable errors*, 1970).
    pub struct Filter(Arc<[u32]>);
}

impl Filter {
    /// Describes some changes, with this number of bits for each.
    pub fn new(changes: impl ExactSizeIterator<Item = Id>, bits: u32) -> Self {
        let mut words = vec![0u32; (changes.len() * bits as usize).div_ceil(32)];
        for id in changes {
            for (word, bit) in marks(id, words.len()) {
                words[word] |= bit;
            }
        }
        Filter(words.into())
    }

    /// Returns whether a change may be in the set. If not, it certainly is not.
    pub fn may_contain(&self, id: Id) -> bool {
        !self.0.is_empty() && marks(id, self.0.len()).all(|(word, bit)| self.0[word] & bit != 0)
    }

    pub fn size(&self) -> usize {
        self.0.len() * 32
    }
}

/// Returns the bits that stand for a change, each with the position of its word. An identifier is a hash already, so its two halves provide
/// all positions (Kirsch and Mitzenmacher, *Less hashing, same performance*, 2006).
fn marks(id: Id, words: usize) -> impl Iterator<Item = (usize, u32)> {
    let (first, step) = (id.number() >> 32, (id.number() & 0xffff_ffff) | 1);
    (0..MARKS).map(move |mark| {
        let bit = first.wrapping_add(mark.wrapping_mul(step)) % (words as u64 * 32);
        ((bit / 32) as usize, 1 << (bit % 32))
    })
}
