//! *MonotonicWrites* and *WritesFollowReads* across keys: a client sees a write, and then reads another key and misses a *cause* of that
//! write. A cause is an earlier write that the writer had made, or had seen, respectively.

use super::shown::{Breach, KnownWrites, Reading, Shown};
use crate::property::Property;
use pessimist_node::Key;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The four calls of such a breach.
#[derive(Clone, Copy)]
pub(crate) struct MissedCause {
    pub cause: usize,
    pub write: usize,
    /// The read that shows the write.
    pub shows: usize,
    /// The later read that misses the cause.
    pub misses: usize,
}

/// The causes that one client's reads of one key must show.
#[derive(Default)]
struct Due<'a> {
    causes: Vec<usize>,
    /// The number of the client's seen writes whose causes are included.
    seen: usize,
    /// For each writer, the number of its causes that were examined. Each of its writes has the causes of the one before, and more.
    examined: BTreeMap<&'a Arc<str>, usize>,
}

/// The causes of each write for one of the two properties.
pub(crate) struct Causes<'a> {
    shown: &'a Shown<'a>,
    known: KnownWrites,
    property: Property,
}

impl<'a> Causes<'a> {
    pub fn new(shown: &'a Shown<'a>, property: Property) -> Self {
        Causes { shown, known: KnownWrites::new(shown, false), property }
    }

    /// Returns the causes of a write, from an index on.
    pub fn of(&self, write: usize, from: usize) -> Vec<usize> {
        match self.property {
            Property::MonotonicWrites => self.known.own(write).get(from..).unwrap_or_default().to_vec(),
            _ => self.known.seen(write).get(from..).unwrap_or_default().iter().map(|(seen, _)| *seen).collect(),
        }
    }

    /// Returns the missed cause that becomes visible first, among those that `counts` accepts.
    pub fn first_missed(&self, counts: &dyn Fn(&MissedCause) -> bool) -> Option<MissedCause> {
        let shown = self.shown;
        let mut all: BTreeMap<(&Arc<str>, &Key), Due> = BTreeMap::new();
        let mut first: Option<MissedCause> = None;

        for (read, reading) in shown.reads() {
            let Some(key) = shown.key(read) else { continue };
            if first.is_some_and(|first| shown.calls[first.misses].ended <= shown.calls[read].ended) {
                continue;
            }

            let due = all.entry((shown.client(read), key)).or_default();
            self.catch_up(due, read, key);

            if shown.missing(read, reading, due.causes.iter().copied()).is_some() {
                first = self.missed_by(read, reading, &due.causes, counts).or(first);
            }
        }

        first
    }

    /// Adds the causes of the writes of other keys that a client has seen since its last read of this key.
    fn catch_up(&self, due: &mut Due<'a>, read: usize, key: &Key) {
        let shown = self.shown;
        let seen = self.known.seen(read);

        for (write, _) in seen.iter().skip(due.seen).filter(|(write, _)| shown.key(*write) != Some(key)) {
            let examined = due.examined.entry(shown.client(*write)).or_default();
            let more = self.of(*write, *examined);

            *examined += more.len();
            due.causes.extend(more.into_iter().filter(|cause| shown.key(*cause) == Some(key)));
        }

        due.seen = due.seen.max(seen.len());
    }

    fn missed_by(
        &self,
        read: usize,
        reading: &Reading,
        due: &[usize],
        counts: &dyn Fn(&MissedCause) -> bool,
    ) -> Option<MissedCause> {
        let shown = self.shown;
        let is_missed = |cause: &&usize| shown.missing(read, reading, std::iter::once(**cause)).is_some();

        due.iter().filter(is_missed).find_map(|&cause| {
            let others = self.known.seen(read).iter().filter(|(write, _)| shown.key(*write) != shown.key(read));
            let effects = others.filter(|(write, _)| self.of(*write, 0).contains(&cause));

            effects.map(|&(write, shows)| MissedCause { cause, write, shows, misses: read }).find(counts)
        })
    }

    /// Says why a write has a cause: `c1 had been told ok for x=1`.
    pub fn tell_reason(&self, write: usize, cause: usize) -> String {
        let (shown, writer) = (self.shown, self.shown.client(write));

        match self.property {
            Property::MonotonicWrites => format!("{writer} had been told ok for {}", shown.operation(cause)),
            _ => format!("{writer} had seen {}", shown.tell(cause)),
        }
    }

    /// Returns the first breach across keys that the calls alone show.
    pub fn first_breach(&self) -> Option<Breach> {
        let shown = self.shown;
        let MissedCause { cause, write, shows, misses } = self.first_missed(&|_| true)?;

        let (me, before, after) = (shown.client(misses), shown.tell_read(shows), shown.tell_read(misses));
        let headline =
            format!("{me} read {before}, then {after}: {} without {}", shown.tell(write), shown.tell(cause));
        let reason = format!("{} when it started {}", self.tell_reason(write, cause), shown.operation(write));

        let breach = Breach::new(misses, headline)
            .saw(reason, Some(shown.calls[write].invoked))
            .saw(format!("{me} read {before}"), shown.calls[shows].ended)
            .saw(format!("then {me} read {after}"), shown.calls[misses].ended);
        Some(breach.with([cause, write, shows]))
    }
}
