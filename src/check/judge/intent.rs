//! *Intent*: in a text that several people edit, each letter stays where its author typed it. [`texts`](crate::texts) says what exactly is
//! judged.

use crate::claim::Property;
use crate::texts::{Misplaced, Texts, Typed};
use crate::violation::Context;
use crate::violation::Violation;
use pessimist_node::internal::quoted;
use pessimist_node::{EventId, SortedMap};

/// Checks *Intent* during a run.
#[derive(Clone, Debug, Default)]
pub struct Intent {
    pub texts: Texts,
    /// The event in which each letter was typed.
    typed: SortedMap<u64, EventId>,
}

impl Intent {
    /// Records that a node shows new letters, and checks its text.
    pub fn inserted(&mut self, context: &mut Context, text: &str, letters: &[u64], after: Option<u64>) {
        let Context { at, node, cluster, .. } = *context;
        for letter in letters {
            self.typed.entry(*letter).or_insert(at.event);
        }
        let (is_from_elsewhere, misplaced) = self.texts.insert(node, text, letters, after);
        if is_from_elsewhere {
            context.evidence.judged(Property::Intent);
        }
        let Some(misplaced) = misplaced else { return };
        context.violations.report(Property::Intent, || {
            let glyph = |id: u64| self.texts.letter(id).map_or_else(String::new, |it| quoted(&it.glyph.to_string()));
            let author = |id: u64| self.texts.letter(id).map_or("somebody", |it| cluster.name(it.by));
            let (headline, letters) = match misplaced {
                Misplaced::Before(letter, left) => {
                    let (it, who, left_glyph) = (glyph(letter), author(letter), glyph(left));
                    (format!("{it} stands before {left_glyph}, but {who} typed it after that"), vec![letter, left])
                }
                Misplaced::After(letter, right) => {
                    let (it, who, right_glyph) = (glyph(letter), author(letter), glyph(right));
                    (format!("{it} stands after {right_glyph}, but {who} typed it before that"), vec![letter, right])
                }
                Misplaced::Between(one, letter, two) => {
                    let run = |id: u64| self.texts.letter(id).map_or_else(String::new, |it| quoted(it.run()));
                    let (it, who) = (run(letter), author(letter));
                    let headline = match self.texts.letter(two).is_some_and(Typed::is_within) {
                        true => format!("{it} of {who} got into {}", run(two)),
                        false => {
                            format!("{it} of {who} got between {} and {}, typed side by side", run(one), run(two))
                        }
                    };
                    (headline, vec![one, letter, two])
                }
            };
            Violation::new(Property::Intent, at, node, headline)
                .saw(format!("{} shows {} in {}", cluster.name(node), quoted(&self.texts.read(node)), at.event))
                .blame(letters.iter().filter_map(|letter| self.typed.get(letter).copied()))
        });
    }
}
