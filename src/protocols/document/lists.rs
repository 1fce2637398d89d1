//! The lists in a document, as a device shows them.

use super::Document;
use super::change::{Act, Change, Id};
use pessimist_node::{Datum, Key, Signed, SortedMap};

/// Returns the list that a change adds a line to.
pub fn list_of(change: &Signed<Change>) -> Option<&Key> {
    match &change.value().act {
        Act::Add { list, .. } => Some(list),
        _ => None,
    }
}

impl Document {
    /// Returns the lines of a list that are shown, in order, each by the change that added it.
    pub(super) fn lines(&self, list: &Key) -> Vec<Id> {
        let mut below: SortedMap<Option<Id>, Vec<Id>> = SortedMap::new();
        for (id, change) in self.graph.iter() {
            if let Act::Add { list: its, below: above, .. } = &change.value().act
                && its == list
            {
                below.entry(*above).or_default().push(id);
            }
        }
        // A line stands below the line that its author chose. Lines below the same one stand in the order of their identifiers.
        let (mut lines, mut next) = (Vec::new(), vec![None]);
        while let Some(place) = next.pop() {
            let is_hidden = place.is_some_and(|id| !self.shown.contains(&id));
            lines.extend(place.filter(|_| !is_hidden));
            if !is_hidden || self.access.keeps_place() {
                next.extend(below.get(&place).into_iter().flatten().rev().map(|id| Some(*id)));
            }
        }
        lines
    }

    pub(super) fn content(&self, list: &Key) -> Datum {
        let line = |id: &Id| match &self.graph.get(*id)?.value().act {
            Act::Add { line, .. } => Some(line.clone()),
            _ => None,
        };
        Datum::List(self.lines(list).iter().filter_map(line).collect())
    }
}
