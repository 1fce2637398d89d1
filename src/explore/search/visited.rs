//! The visited states of a search, identified by their fingerprints.
//!
//! Each state takes twenty bytes: its fingerprint, and the number of the state from which it was reached. A hash
//! table of state numbers finds them: eight bytes per slot, with at most three quarters of the slots in use. Half of
//! a slot holds a part of the fingerprint, so that a lookup can skip most other states without reading their full
//! fingerprints, because memory access limits the speed of a search. Only this table is ever moved in memory.

use pessimist_kernel::search::Print;

pub type StateId = u32;

/// The number that stands for the missing predecessor of the first state.
pub const NONE: StateId = StateId::MAX;

/// Number of states in a block. Blocks are never moved, so that growing does not need twice the memory. They are
/// small, so that a search of few states uses little memory.
const BLOCK: usize = 1 << 11;

/// The visited states whose fingerprints belong to one shard.
#[derive(Clone, Debug)]
pub struct Visited {
    /// For each slot, a part of the fingerprint, and the state's index plus one; 0 if the slot is empty.
    slots: Vec<u64>,
    prints: Vec<Vec<Print>>,
    /// A number for each state: the state from which it was reached, or its depth.
    notes: Vec<Vec<u32>>,
    count: usize,
}

impl Visited {
    pub fn new() -> Self {
        Visited { slots: vec![0; 1 << 8], prints: Vec::new(), notes: Vec::new(), count: 0 }
    }

    pub fn len(&self) -> usize {
        self.count
    }

    pub fn bytes(&self) -> usize {
        self.slots.capacity() * 8 + self.prints.len() * BLOCK * size_of::<Print>() + self.notes.len() * BLOCK * 4
    }

    pub fn print(&self, index: u32) -> Print {
        self.prints[index as usize / BLOCK][index as usize % BLOCK]
    }

    pub fn note(&self, index: u32) -> u32 {
        self.notes[index as usize / BLOCK][index as usize % BLOCK]
    }

    pub fn set_note(&mut self, index: u32, note: u32) {
        self.notes[index as usize / BLOCK][index as usize % BLOCK] = note;
    }

    /// Returns the slot that holds a state or would hold it, and the state's index if it is there.
    #[inline]
    fn slot(&self, print: Print) -> (usize, Option<u32>) {
        let mask = self.slots.len() - 1;
        let mut slot = (print >> 64) as usize & mask;
        loop {
            let kept = self.slots[slot];
            if kept == 0 {
                return (slot, None);
            }
            let index = kept as u32 - 1;
            if kept >> 32 == part(print) && self.print(index) == print {
                return (slot, Some(index));
            }
            slot = (slot + 1) & mask;
        }
    }

    /// Returns the index of a visited state.
    #[inline]
    pub fn find(&self, print: Print) -> Option<u32> {
        self.slot(print).1
    }

    /// Adds a state unless it was visited before. Returns its index if it is new.
    #[inline]
    pub fn insert(&mut self, print: Print, note: u32) -> Option<u32> {
        if (self.count + 1) * 4 > self.slots.len() * 3 {
            self.grow();
        }
        let (slot, None) = self.slot(print) else { return None };
        if self.count.is_multiple_of(BLOCK) {
            self.prints.push(Vec::with_capacity(BLOCK));
            self.notes.push(Vec::with_capacity(BLOCK));
        }
        self.prints.last_mut().expect("just pushed").push(print);
        self.notes.last_mut().expect("just pushed").push(note);
        self.count += 1;
        self.slots[slot] = part(print) << 32 | self.count as u64;
        Some(self.count as u32 - 1)
    }

    fn grow(&mut self) {
        self.slots = vec![0; self.slots.len() * 2];
        let mask = self.slots.len() - 1;
        for (index, print) in self.prints.iter().flatten().enumerate() {
            let mut slot = (print >> 64) as usize & mask;
            while self.slots[slot] != 0 {
                slot = (slot + 1) & mask;
            }
            self.slots[slot] = part(*print) << 32 | (index as u64 + 1);
        }
    }
}

/// Returns the part of a fingerprint that a slot holds. Its bits differ from those that choose the slot and the
/// shard.
#[inline]
fn part(print: Print) -> u64 {
    (print >> 96) as u64
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_node::fingerprint;

    #[test]
    fn each_state_is_new_only_once() {
        let mut seen = Visited::new();
        let prints: Vec<Print> = (0u32..100_000).map(|number| fingerprint(&number)).collect();
        for (index, print) in prints.iter().enumerate() {
            assert_eq!(seen.insert(*print, index as u32 / 2), Some(index as u32));
        }
        for (index, print) in prints.iter().enumerate() {
            assert_eq!(seen.insert(*print, 7), None);
            assert_eq!((seen.find(*print), seen.note(index as u32)), (Some(index as u32), index as u32 / 2));
        }
        assert_eq!((seen.len(), seen.find(fingerprint(&100_000u32))), (100_000, None));
        assert!(seen.bytes() < 64 * seen.len(), "{} bytes", seen.bytes());
    }
}
