//! Compares two branches from the event at which they diverge.

use crate::timeline::row::Row;
use crate::timeline::words::words;
use pessimist_node::{EventId, SortedMap};
use pessimist_trace::{Trace, describe};

/// Number of events to compare in each run after they diverge: our choice, a few milliseconds.
const WITHIN: u32 = 4000;

/// An event of one of two runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    pub time: u64,
    pub id: EventId,
    pub words: String,
    /// `Some(true)` if the other run has the event at the same instant, `Some(false)` if at another instant, and `None` if it is not
    /// among the compared events of the other run.
    pub shared: Option<bool>,
}

/// Two runs, from the event at which they diverge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The branch number of the other run.
    pub other: usize,
    /// The last event that both runs share.
    pub parted: EventId,
    /// The later events of the other run and of the current run.
    pub sides: [Vec<Event>; 2],
}

impl Comparison {
    /// Compares the other run with this one; both are the same at least up to `departs`. After they diverge, two events count as the
    /// same if they have the same description and the same number among events with that description. This matches the user's
    /// intuition, because random draws are keyed and a change does not affect unrelated events.
    pub fn new(other: usize, departs: EventId, there: &Trace, here: &Trace) -> Self {
        let is_same = |id: &EventId| {
            let (a, b) = (there.record(*id), here.record(*id));
            (a.time(), a.kind(), a.cause()) == (b.time(), b.kind(), b.cause())
                && describe(there, *id) == describe(here, *id)
        };
        let both = there.len().min(here.len()) as u32;
        let low = (departs.0.min(both)..both).find(|id| !is_same(&EventId(*id))).unwrap_or(both);
        let parted = EventId(low.saturating_sub(1));
        let side = |trace: &Trace| -> Vec<Event> {
            let until = (low + WITHIN).min(trace.len() as u32);
            let event = |id: EventId| Event {
                time: trace.record(id).time().0,
                id,
                words: words(trace, Row { first: id, last: id }),
                shared: None,
            };
            (low..until).map(EventId).map(event).collect()
        };
        let mut sides = [side(there), side(here)];
        let counted = |side: &[Event], trace: &Trace| {
            let mut seen: SortedMap<String, usize> = SortedMap::new();
            let mut key = |event: &Event| {
                let text = describe(trace, event.id);
                let count = seen.entry(text.clone()).or_default();
                *count += 1;
                (text, *count)
            };
            side.iter().map(&mut key).collect::<Vec<_>>()
        };
        let keys = [counted(&sides[0], there), counted(&sides[1], here)];
        for index in 0..2 {
            let times = sides[1 - index].iter().map(|event| event.time);
            let others: SortedMap<_, u64> = keys[1 - index].iter().zip(times).collect();
            for (event, key) in sides[index].iter_mut().zip(&keys[index]) {
                event.shared = others.get(key).map(|time| *time == event.time);
            }
        }
        Comparison { other, parted, sides }
    }
}
