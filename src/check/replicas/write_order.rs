//! *MonotonicWrites* and *WritesFollowReads* on replicas: a replica has a write without a *cause* of it, which is an earlier write that its
//! writer had made, or seen. Changes at the same moment, as from a snapshot or a disk at boot, count as one step.
//!
//! If both writes are of one register, the replica goes back in time when the cause arrives. If they are of two keys, a quorum may hide the
//! problem, so it counts only if some client saw the write and then missed the cause. It does not matter whether the cause arrives later or
//! never. A client that reads from different replicas may miss a cause although each replica stored the two in order: that violates
//! causality, but neither of these properties.

use crate::client_history::{Call, Causes, MissedCause, Shown, sessions};
use crate::history::Moment;
use crate::judge::Judge;
use crate::judge::siblings::Storing;
use crate::property::Property;
use crate::violation::Violation;
use pessimist_node::{Datum, EventId, Key, NodeId, SortedMap};

/// A write that reached a replica before its cause.
struct Early {
    at: Moment,
    node: NodeId,
    write: usize,
    cause: usize,
    /// The arrival of the cause, if it ever arrived.
    late: Option<Moment>,
    /// If the writes are of two keys: a read that shows the first, and a later read that misses the other.
    reads: Option<[usize; 2]>,
}

impl Judge {
    /// Checks *MonotonicWrites* or *WritesFollowReads* as if the run ended now.
    pub(crate) fn check_order_of_writes(&self, property: Property) -> Result<Option<Violation>, String> {
        let calls: Vec<Call> = self.calls();
        let shown = Shown::new(&calls)?;
        let causes = Causes::new(&shown, property);

        let by_calls = sessions::misplaced_append(&shown, property);
        let by_calls = by_calls.or_else(|| (!self.knows_stores()).then(|| causes.first_breach()).flatten());
        if let Some(breach) = by_calls {
            return Ok(Some(self.violation_of(property, &calls, breach)));
        }

        let missed = causes.first_missed(&|missed| self.without_cause(&shown, missed).is_some());
        let across_keys = missed.and_then(|missed| self.without_cause(&shown, &missed));

        let first = self.back_in_time(&shown, &causes).into_iter().chain(across_keys).min_by_key(|early| early.at);
        Ok(first.map(|early| self.tell_early(property, &shown, &causes, &early)))
    }

    /// Returns the first write of a register that a replica later replaced by its cause.
    fn back_in_time(&self, shown: &Shown<'_>, causes: &Causes<'_>) -> Option<Early> {
        let mut found: Option<Early> = None;

        for ((node, key), arrivals) in self.arrivals(shown).into_iter().filter(|((_, key), _)| !shown.is_list(key)) {
            let latest = arrivals.values().map(|storing| storing.at.time).max();

            for (&write, &Storing { at, .. }) in arrivals.iter().map(|(write, storing)| (write, *storing)) {
                if Some(at.time) == latest || found.as_ref().is_some_and(|first| first.at <= at) {
                    continue;
                }

                // If the replica keeps both values as siblings, it has not gone back.
                let replaces = |late: &&&Storing| {
                    late.at.time > at.time && !writes_in(shown, key, &late.values).contains(&write)
                };
                let mut all = causes.of(write, 0).into_iter();

                if let Some((cause, late)) = all.find_map(|it| Some((it, arrivals.get(&it).filter(replaces)?.at))) {
                    found = Some(Early { at, node, write, cause, late: Some(late), reads: None });
                }
            }
        }

        found
    }

    /// Returns the first arrival of a write at a replica that then lacked the cause which a client missed.
    ///
    /// The client's two reads do not suffice, because two replicas may have answered them that each stored the writes in order.
    fn without_cause(&self, shown: &Shown<'_>, missed: &MissedCause) -> Option<Early> {
        let arrivals = self.cluster.ids().filter_map(|node| self.without_cause_on(node, shown, missed));
        arrivals.min_by_key(|early| early.at)
    }

    /// Follows the changes of one replica, up to the first step after which the write has arrived and its cause is missing.
    fn without_cause_on(&self, node: NodeId, shown: &Shown<'_>, missed: &MissedCause) -> Option<Early> {
        let &MissedCause { cause, write, shows, misses } = missed;
        let key_of_write = shown.key(write)?;
        let key_of_cause = shown.key(cause)?;
        let changes: Vec<&Storing> = self.writes.changes.iter().filter(|change| change.node == node).collect();

        // Since the replica's last boot: when the write arrived, and the latest values of the cause's key.
        let mut arrival: Option<Moment> = None;
        let mut held: &[Datum] = &[];

        for (index, change) in changes.iter().enumerate() {
            // After a boot, a replica has only the values that it declares again.
            if index > 0 && self.has_booted(node, changes[index - 1].at, change.at) {
                arrival = None;
                held = &[];
            }

            if change.key == *key_of_cause {
                held = &change.values;
            } else if stores(shown, change, key_of_write, write) {
                arrival.get_or_insert(change.at);
            }

            // A snapshot brings both writes at once, in any order. So only the last change of a moment is judged.
            let later = &changes[index + 1..];
            let ends_step = later.first().is_none_or(|next| next.at.time > change.at.time);

            if let Some(at) = arrival
                && ends_step
                && lacks_cause(shown, missed, key_of_cause, held, change.at)
            {
                let late = later.iter().find(|next| stores(shown, next, key_of_cause, cause)).map(|next| next.at);
                return Some(Early { at, node, write, cause, late, reads: Some([shows, misses]) });
            }
        }

        None
    }

    fn tell_early(&self, property: Property, shown: &Shown<'_>, causes: &Causes<'_>, early: &Early) -> Violation {
        let me = self.name(early.node);
        let [write, cause] = [early.write, early.cause].map(|call| shown.operation(call));
        let reason = causes.tell_reason(early.write, early.cause);
        let (how, then) = match early.late {
            Some(late) => ("before", format!("and {cause} in {}", late.event)),
            None => ("without", format!("and had not stored {cause} by the end")),
        };

        let headline = format!("{me} stored {} {how} {}", shown.tell(early.write), shown.tell(early.cause));
        let violation = Violation::new(property, early.at, early.node, headline)
            .saw(format!("{reason} when it started {write} in e{}", shown.calls[early.write].invoked.place))
            .saw(format!("{me} stored {write} in {}, {then}", early.at.event))
            .blame(early.late.map(|late| late.event));

        let Some(reads) = early.reads else { return violation };
        let ends = reads.map(|read| EventId(shown.calls[read].ended.map_or(0, |end| end.place)));
        let [before, after] = reads.map(|read| shown.tell_read(read));

        let reader = shown.client(reads[1]);
        violation.saw(format!("{reader} read {before} in {}, then {after} in {}", ends[0], ends[1])).blame(ends)
    }

    /// Returns for each node and key the change with which the node first held each write.
    fn arrivals(&self, shown: &Shown<'_>) -> SortedMap<(NodeId, &Key), SortedMap<usize, &Storing>> {
        let mut arrivals: SortedMap<(NodeId, &Key), SortedMap<usize, &Storing>> = SortedMap::new();

        for storing in self.writes.changes.iter() {
            let of_key = arrivals.entry((storing.node, &storing.key)).or_default();
            for write in writes_in(shown, &storing.key, &storing.values) {
                of_key.entry(write).or_insert(storing);
            }
        }

        arrivals
    }
}

/// Returns whether a change stores the value of a write under this key.
fn stores(shown: &Shown<'_>, change: &Storing, key: &Key, write: usize) -> bool {
    change.key == *key && writes_in(shown, key, &change.values).contains(&write)
}

/// Returns whether a read of these values would miss the cause. If a newer write has replaced the cause, it is not missing.
fn lacks_cause(shown: &Shown<'_>, missed: &MissedCause, key: &Key, values: &[Datum], at: Moment) -> bool {
    let reading = shown.reading_of_stored(key, values, at.event.0);
    shown.missing(missed.misses, &reading, std::iter::once(missed.cause)).is_some()
}

/// Returns the writes whose values a replica stores.
fn writes_in(shown: &Shown<'_>, key: &Key, values: &[Datum]) -> Vec<usize> {
    shown.reading_of_stored(key, values, 0).writes
}
