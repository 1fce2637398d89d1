//! Lists that earlier pickles have had. A program writes its log to its disk again and again, each time a little longer. Only the new
//! entries then have to be read.

use crate::data::Data;
use crate::list::List;
use crate::memory::{ByPrint, Folded};
use std::hash::Hasher;

/// Minimum length of a known list, and their maximum number: our choice.
const SHORTEST: usize = 6;
const MOST: usize = 2000;

/// Number of first bytes by which a list is found. Our choice: about three entries of a log.
const KEY_BYTES: usize = 24;

/// Lists, by the lane of their run and their first bytes. Valid for one context.
#[derive(Default)]
pub struct KnownLists(ByPrint<KnownList>);

#[derive(Default)]
struct KnownList {
    /// The opcodes of its items, and the offset at which each of them ends.
    opcodes: Vec<u8>,
    ends: Vec<usize>,
    /// The offsets of the lengths of frames among them. The last frame of a pickle grows with the list, so these are not compared.
    frames: Vec<usize>,
    list: List,
}

/// The opcodes of a list from its first item on. Offsets count from there.
pub struct Opcodes<'a> {
    pub bytes: &'a [u8],
    /// The offsets at which its new items end, and those of the lengths of new frames.
    pub ends: Vec<usize>,
    pub frames: Vec<usize>,
}

/// The first items of a known list.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Beginning {
    pub list: List,
    pub items: usize,
}

impl Beginning {
    /// Returns whether to remember the list that has this number of further items.
    pub fn is_worth_keeping(&self, more: usize) -> bool {
        more > 0 && self.items + more >= SHORTEST
    }
}

impl KnownLists {
    /// Returns the known items with which these opcodes begin, and their number of bytes.
    pub fn beginning_of(&mut self, lane: u32, opcodes: &[u8]) -> Option<(Beginning, usize)> {
        let known = self.0.get_mut(&key(lane, opcodes)?)?;
        for length in known.frames.iter().map(|offset| *offset..offset + 8) {
            if let Some(bytes) = opcodes.get(length.clone()) {
                known.opcodes[length].copy_from_slice(bytes);
            }
        }

        let same = common_length(&known.opcodes, opcodes);
        let items = known.ends.partition_point(|end| *end <= same);
        let length = known.ends[items.checked_sub(1)?];
        Some((Beginning { list: known.list.clone(), items }, length))
    }

    /// Returns the list that has more items after a beginning, and remembers it.
    pub fn keep(&mut self, lane: u32, beginning: &Beginning, more: Vec<Data>, opcodes: Opcodes<'_>) -> Beginning {
        let list = beginning.list.continued(beginning.items, more);
        let whole = Beginning { items: list.len(), list };
        let (Some(key), Some(&length)) = (key(lane, opcodes.bytes), opcodes.ends.last()) else { return whole };
        if self.0.len() > MOST {
            self.0.clear();
        }

        // A list within this one can have taken the place of the known one meanwhile.
        let known = self.0.entry(key).or_default();
        if beginning.items > 0 && !known.list.is_same_as(&beginning.list) {
            return whole;
        }

        known.ends.truncate(beginning.items);
        let kept = known.ends.last().copied().unwrap_or(0);
        known.opcodes.splice(kept.., opcodes.bytes[kept..length].iter().copied());
        known.ends.extend(opcodes.ends);
        known.frames.retain(|offset| *offset < kept);
        known.frames.extend(opcodes.frames.into_iter().filter(|offset| (kept..length).contains(offset)));
        known.list = whole.list.clone();
        whole
    }
}

/// Returns the number of bytes with which both begin.
fn common_length(one: &[u8], other: &[u8]) -> usize {
    const BLOCK: usize = 256;
    let blocks =
        one.as_chunks::<BLOCK>().0.iter().zip(other.as_chunks::<BLOCK>().0).take_while(|(a, b)| a == b).count();
    let rest = one[blocks * BLOCK..].iter().zip(&other[blocks * BLOCK..]);
    blocks * BLOCK + rest.take_while(|(a, b)| a == b).count()
}

fn key(lane: u32, opcodes: &[u8]) -> Option<u128> {
    let mut hasher = Folded::default();
    hasher.write(opcodes.get(..KEY_BYTES)?);
    Some(u128::from(lane) << 64 | u128::from(hasher.finish()))
}
