//! The rules that decide where a letter stands if others have typed in the same gap.
//!
//! Each rule goes through the letters between the two neighbours of the new one. Their authors did not know it, and it does not know them.

use super::letters::{Letter, Place, Run, Text};
use crate::versions::Dot;
use pessimist_node::node_value;
use serde::Deserialize;
use std::cmp::{Ordering, Reverse};

node_value! {
    /// A rule for letters that several people type in the same gap at the same time.
    #[derive(Copy, Default, Deserialize)]
    pub enum Order {
        /// What one person types stays together, whether it was typed forwards or backwards (Weidner and Kleppmann, 2023).
        #[default]
        FugueMax,
        /// The newest letter comes first (Roh and others, 2011). It mixes what two people type backwards.
        Rga,
        /// The rule of the library Yjs (Nicolaescu and others, 2016). In rare cases, it separates a letter from its neighbour.
        Yata,
    }
}

/// The gap in which a run was typed.
struct Gap<'a> {
    text: &'a Text,
    run: &'a Run,
    /// The place of the letter before the gap; `None` at the start of the text.
    left: Option<Place>,
    /// The place of the letter after the gap; `None` at the end of the text.
    right: Option<Place>,
}

/// Returns the place of the letter after which a run belongs; `None` if it belongs at the start.
pub(super) fn place_before(text: &Text, order: Order, run: &Run) -> Option<Place> {
    let left = run.left.and_then(|left| text.place_of(left));
    if text.after(left).map(|next| text.letter(next).id) == run.right {
        return left;
    }
    let gap = Gap { text, run, left, right: run.right.and_then(|right| text.place_of(right)) };
    match order {
        Order::FugueMax => gap.fugue_max(),
        Order::Rga => gap.rga(),
        Order::Yata => gap.yata(),
    }
}

impl Gap<'_> {
    fn letters(&self) -> impl Iterator<Item = (Place, &Letter)> {
        let first = self.text.after(self.left);
        let letters = first.into_iter().flat_map(|first| self.text.list_from(first));
        letters.take_while(|(place, _)| self.right.is_none_or(|right| *place < right))
    }

    /// Compares the left neighbour of another letter with that of the run. Letters whose neighbour comes later belong to a letter that stands
    /// in the gap.
    fn compare_left(&self, other: &Letter) -> Ordering {
        if other.left == self.run.left {
            return Ordering::Equal;
        }
        other.left.and_then(|left| self.text.place_of(left)).cmp(&self.left)
    }

    /// Compares the right neighbour of another letter with that of the run. The end of the text comes last.
    fn compare_right(&self, other: &Letter) -> Ordering {
        match (other.right, self.right) {
            (right, _) if right == self.run.right => Ordering::Equal,
            (None, _) => Ordering::Greater,
            (_, None) => Ordering::Less,
            (Some(right), Some(own)) => self.text.place_of(right).cmp(&Some(own)),
        }
    }

    /// Letters with the same left neighbour are siblings. The sibling whose right neighbour is further to the right comes first. If that is
    /// equal, the one with the smaller identifier does.
    fn fugue_max(&self) -> Option<Place> {
        // The letter after which the run belongs, as far as we know. After a sibling that belongs behind the run, `is_open` is true: the
        // run goes before it, unless we find another sibling that belongs before the run.
        let (mut before, mut is_open) = (self.left, false);
        for (place, other) in self.letters() {
            match (self.compare_left(other), self.compare_right(other)) {
                (Ordering::Less, _) => break,
                (Ordering::Equal, Ordering::Equal) if self.run.first < other.id => break,
                (Ordering::Equal, right) => is_open = right == Ordering::Less,
                (Ordering::Greater, _) => {}
            }
            if !is_open {
                before = Some(place);
            }
        }
        before
    }

    /// Skips newer letters, together with everything that was typed after them. A letter is newer if its author knew more edits: the sum
    /// in an S4Vector. If that is equal, the author with the smaller identifier comes first (our choice).
    fn rga(&self) -> Option<Place> {
        let age = |known: u64, id: Dot| (known, Reverse(id.server));
        let first = self.text.after(self.left);
        let letters = first.into_iter().flat_map(|first| self.text.list_from(first));
        let newer = letters.take_while(|(_, other)| age(other.known, other.id) > age(self.run.known, self.run.first));
        newer.last().map(|(place, _)| place).or(self.left)
    }

    /// Siblings are ordered by their authors. One with another right neighbour does not end the search, as in the implementation of Yjs.
    fn yata(&self) -> Option<Place> {
        let mut before = self.left;
        for (place, other) in self.letters() {
            match self.compare_left(other) {
                Ordering::Less => break,
                Ordering::Equal if other.id.server < self.run.first.server => before = Some(place),
                Ordering::Equal if other.right == self.run.right => break,
                Ordering::Equal => {}
                // It belongs to a letter in the gap, and goes where that one goes.
                Ordering::Greater => {
                    if other.left.and_then(|left| self.text.place_of(left)) <= before {
                        before = Some(place);
                    }
                }
            }
        }
        before
    }
}
