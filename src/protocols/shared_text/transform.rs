//! Operational transformation: edits name positions, and each device adapts them to the edits that came in between.
//!
//! Ann erases letter 2 while Bob types at position 5. On Ann's device, Bob's letter belongs at position 4. [`transform`] computes that for two
//! edits of one letter, by the rules of Ressel and others (*An integrating, transformation-oriented approach to concurrency control and undo in
//! group editors*, 1996). More than two are transformed one after another.
//!
//! With two devices, both end with the same text (the property TP1). With three, the result also has to be independent of the order in which an
//! edit meets the others (TP2), and it is not: Imine and others, *Proving correctness of transformation functions in real-time groupware* (2003).

use super::{Act, Edit, number};
use crate::versions::{Dot, VersionVector};
use pessimist_node::{Fact, NodeId, SortedMap, node_value};

node_value! {
    #[derive(Copy)]
    pub enum Change {
        /// Type a letter at a position.
        Type {
            at: usize,
            glyph: char,
            by: NodeId,
        },
        /// Erase the letter at a position.
        Erase {
            at: usize,
        },
        /// Somebody else has already erased the letter.
        Nothing,
    }

    /// A text, with everything that led to it.
    #[derive(Default)]
    pub struct Transformed {
        letters: Vec<(Dot, char)>,
        /// The changes, in the order in which they arrived here.
        steps: Vec<Step>,
    }

    /// A change as its author made it.
    struct Step {
        id: Dot,
        past: VersionVector,
        change: Change,
    }
}

/// Adapts a change to a text that also has another change, made at the same time.
pub fn transform(change: Change, other: Change) -> Change {
    use Change::{Erase, Nothing, Type};
    match (change, other) {
        (Type { at, glyph, by }, Type { at: before, by: whose, .. }) if (before, whose) < (at, by) => {
            Type { at: at + 1, glyph, by }
        }
        (Type { at, glyph, by }, Erase { at: before }) if before < at => Type { at: at - 1, glyph, by },
        (Erase { at }, Type { at: before, .. }) if before <= at => Erase { at: at + 1 },
        (Erase { at }, Erase { at: before }) if before < at => Erase { at: at - 1 },
        (Erase { at }, Erase { at: same }) if at == same => Nothing,
        (change, _) => change,
    }
}

impl Transformed {
    pub fn letters_from(&self, at: usize) -> impl Iterator<Item = Dot> {
        self.letters.iter().skip(at).map(|(id, _)| *id)
    }

    pub fn content(&self) -> String {
        self.letters.iter().map(|(_, glyph)| glyph).collect()
    }

    /// Applies an edit, letter by letter. Returns the facts about it.
    pub fn take(&mut self, edit: &Edit) -> Vec<Fact> {
        let by = edit.id.server;
        let changes: Vec<Change> = match &edit.act {
            Act::Type { letters, .. } => {
                let letters = letters.chars().enumerate();
                letters.map(|(offset, glyph)| Change::Type { at: edit.at + offset, glyph, by }).collect()
            }
            Act::Erase(letters) => letters.iter().map(|_| Change::Erase { at: edit.at }).collect(),
        };
        let mut past = edit.past.clone();
        let mut facts = Vec::new();
        for (change, number) in changes.into_iter().zip(edit.id.number..) {
            let id = Dot { number, ..edit.id };
            let step = Step { id, past: past.clone(), change };
            past.add(id);
            let all: Vec<usize> = (0..self.steps.len()).collect();
            let change = self.adapt(&step, &all, &mut SortedMap::new());
            facts.extend(self.apply(id, change));
            self.steps.push(step);
        }
        facts
    }

    /// Returns a change in the form that fits a text with these steps. The last of them that its author did not know comes last in every
    /// order, so it can be taken away, and the change adapted to it at the end.
    fn adapt(&self, step: &Step, to: &[usize], known: &mut SortedMap<(Dot, Vec<usize>), Change>) -> Change {
        let Some(last) = to.iter().rposition(|other| !step.past.contains(self.steps[*other].id)) else {
            return step.change;
        };
        let key = (step.id, to.to_vec());
        if let Some(change) = known.get(&key) {
            return *change;
        }
        let other = &self.steps[to[last]];
        let rest: Vec<usize> = to.iter().copied().filter(|it| *it != to[last]).collect();
        let change = transform(self.adapt(step, &rest, known), self.adapt(other, &rest, known));
        known.insert(key, change);
        change
    }

    fn apply(&mut self, id: Dot, change: Change) -> Option<Fact> {
        match change {
            Change::Type { at, glyph, .. } => {
                let at = at.min(self.letters.len());
                self.letters.insert(at, (id, glyph));
                let after = at.checked_sub(1).map(|before| number(self.letters[before].0));
                Some(Fact::Inserted { text: glyph.to_string().into(), letters: [number(id)].into(), after })
            }
            Change::Erase { at } if at < self.letters.len() => {
                let (id, _) = self.letters.remove(at);
                Some(Fact::Erased { letters: [number(id)].into() })
            }
            Change::Erase { .. } | Change::Nothing => None,
        }
    }
}
