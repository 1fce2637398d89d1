//! The most common conflicts of locks. The search finds the others.

use super::{First, PatternResult, end};
use crate::client_history::order::entries::Entry;
use crate::client_history::order::models::Model;
use pessimist_node::Op;
use std::collections::BTreeMap;

/// Looks for two acquisitions without a release between them, and for a release without an acquisition of its own.
pub fn known(entries: &[Entry], model: Model) -> PatternResult {
    // Any client can release a mutex, so all count as one.
    let owner = |place: usize| if model == Model::Mutex { "" } else { &*entries[place].client };
    let acquires = |place: usize| matches!(entries[place].op, Op::Acquire(_));
    // For the acquisitions and for the releases of each owner: each one's beginning, and the latest end so far.
    let mut spans: BTreeMap<(&str, bool), Vec<(u32, u32)>> = BTreeMap::new();
    for (place, entry) in entries.iter().enumerate() {
        let spans = spans.entry((owner(place), acquires(place))).or_default();
        spans.push((entry.invoked, spans.last().map_or(0, |(_, end)| *end).max(end(entry))));
    }
    // Returns the beginning of the first opposite call of the same owner that had not ended before a position.
    let opposite = |place: usize, since: u32| {
        let spans = spans.get(&(owner(place), !acquires(place))).map_or(&[][..], Vec::as_slice);
        spans.get(spans.partition_point(|(_, end)| *end < since)).map_or(u32::MAX, |(begin, _)| *begin)
    };
    let mut certain: Vec<usize> = (0..entries.len()).filter(|place| entries[*place].ended.is_some()).collect();
    certain.sort_by_key(|place| entries[*place].ended);
    // The last acquisition, and the last release of each owner, each with the position until which nothing can undo it.
    let mut last: BTreeMap<Option<&str>, (usize, u32)> = BTreeMap::new();
    let mut first = First::default();
    for place in certain {
        let (ended, until) = (end(&entries[place]), opposite(place, entries[place].invoked));
        if !acquires(place) && opposite(place, 0) > ended {
            first.add(entries, vec![place]);
        } else if until > ended
            && let Some((other, until)) = last.insert((!acquires(place)).then(|| owner(place)), (place, until))
            && until > ended
        {
            first.add(entries, vec![other, place]);
        }
    }
    first.told(PatternResult::Nothing)
}
