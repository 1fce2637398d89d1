//! Stale reads (Bailis and others, *Probabilistically bounded staleness*, 2012).
//!
//! A read is *stale* if a write of its key had been acknowledged before the read began and is newer than the value that the
//! read shows.
//!
//! A write is newer if it began after the shown one had certainly taken effect (`Shown`). With a single writer that is the
//! order of its writes. Of two overlapping writes neither is newer, so that reads of a linearizable store are never stale.

use super::Call;
use super::shown::Shown;
use pessimist_node::{Key, SharedSort};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReadStaleness {
    pub call: usize,
    pub is_stale: bool,
}

/// The acknowledged writes of one key, in the order of their ends.
struct Acknowledged {
    writes: Vec<usize>,
    /// For each position, the write up to there that has begun last.
    newest: Vec<usize>,
}

impl Acknowledged {
    fn new(calls: &[Call], shown: &Shown<'_>, mut writes: Vec<usize>) -> Self {
        writes.retain(|write| shown.is_acknowledged(*write) && calls[*write].ended.is_some());
        writes.shared_sort_by_key(|write| calls[*write].ended);

        let mut newest: Vec<usize> = Vec::new();
        for &write in &writes {
            let so_far = newest.last().filter(|so_far| calls[**so_far].invoked > calls[write].invoked);
            newest.push(*so_far.unwrap_or(&write));
        }
        Acknowledged { writes, newest }
    }
}

/// Says of each answered read whether it is stale, or returns the reason why that cannot be judged.
pub fn staleness(calls: &[Call]) -> Result<Vec<ReadStaleness>, String> {
    let shown = Shown::new(calls)?;
    let by_key: BTreeMap<&Key, Acknowledged> =
        shown.keys().map(|(key, writes)| (key, Acknowledged::new(calls, &shown, writes))).collect();

    let mut reads = Vec::new();
    for (call, reading) in shown.reads().filter(|(read, it)| calls[*read].op.is_read() && it.foreign.is_none()) {
        let Some(key) = shown.key(call) else { continue };
        let is_earlier = |write: &usize| calls[*write].ended.is_some_and(|end| end < calls[call].invoked);

        let is_stale = by_key.get(key).is_some_and(|all| {
            let earlier = all.writes.partition_point(is_earlier);
            if shown.is_list(key) {
                let there = reading.writes.iter().filter(|write| shown.is_acknowledged(**write) && is_earlier(write));
                return BTreeSet::from_iter(there).len() < earlier;
            }
            // A read that is behind any earlier write is also behind the one that has begun last.
            all.newest[..earlier].last().is_some_and(|newest| shown.is_behind(reading, *newest))
        });
        reads.push(ReadStaleness { call, is_stale });
    }
    Ok(reads)
}
