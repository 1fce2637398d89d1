//! Siblings: several values of one key, kept because their writers did not know of each other (Preguica and others, 2010).
//! And lost writes: acknowledged writes that are gone.
//!
//! Clients declare which values a writer had seen; from that the judge knows which write replaced which. A value identifies
//! the write that stored it. The judge forgets a node's values when the node boots, not when it crashes, because a crashed
//! node may return with its disk.
//!
//! # Which write is lost
//!
//! An acknowledged write that no node holds at the end of the run was either replaced or lost. Which writes may replace it
//! depends on the kind of store, which clients declare with each write ([`Fact::Replaces`](pessimist_node::Fact)):
//!
//! - *Siblings*: only a write that some node has held and whose writer had seen the replaced one, directly or through others.
//!   No other write may replace it, however much later: a write with an old context becomes a sibling.
//! - *Last write wins* (`overwrites`): such a write, or a later one that some node has held, if it began after the replaced
//!   write had returned and while that was still there. "Later" means in true time, whatever the clocks show. So a client
//!   that writes without reading overwrites finished writes, as in a register. But if two writes overlap, the store drops one
//!   that no client has seen: that is a loss, although no read could prove it (Kingsbury on Riak, 2013). A third, later write
//!   does not repair this, because the dropped write was not there any more to be overwritten. A write that lost to an
//!   earlier one, because a clock was wrong, is lost too.
//! - *One order* (nothing declared): a later write may overwrite an earlier one that its writer had not seen, and so may one
//!   of two overlapping writes, because all replicas execute both. A write is lost if all values that nodes hold of its key
//!   were written by calls that had ended before it began. An appended value must be in some node's list, unless the key is
//!   put, deleted or taken from, or its part with this value is: `guests/Bob`. If no node has ever declared what it holds of the
//!   key, appends are not judged.
//!
//! "Still there" means on some node. Example: two writes overlap, and a third begins while the dropped one is still on a
//! replica that has not received the other. Then the third has overwritten both.

use super::ancestry::Ancestry;
use crate::history::{Ending, History, Moment, OperationHistory};
use crate::property::Property;
use crate::replicas::holdings::shows;
use crate::violation::{Context, Violation};
use pessimist_node::{Cluster, Datum, EventId, Key, Log, NodeId, Op, OperationId, SortedMap, SortedSet};
use pessimist_trace::called;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Unbounded};
use std::sync::Arc;

type Value = (Key, Datum);

/// The writes of a run with the values that their writers had seen, and the values that nodes hold.
#[derive(Clone, Debug, Default)]
pub struct Writes {
    ancestries: BTreeMap<Key, Ancestry>,
    /// For each key, all values that any node has ever held.
    held_once: BTreeMap<Key, BTreeSet<Datum>>,
    /// For each node and key: the values that it holds, and the moment of their last change.
    held: BTreeMap<(NodeId, Key), (Moment, Vec<Datum>)>,
    /// For each value: the last moment at which a node dropped it.
    gone: BTreeMap<Value, Moment>,
    /// The nodes that are supposed to hold a key, if that was declared.
    pub owners: SortedMap<Key, Arc<[NodeId]>>,
    /// For each key, the writes that may replace every finished write ("last write wins").
    overwriting: SortedMap<Key, Vec<OperationId>>,
    /// All changes of the nodes' stores, in order.
    pub changes: Log<Storing>,
}

/// A change of a node's store: from now on it holds these values of a key.
#[derive(Clone, Debug)]
pub struct Storing {
    pub at: Moment,
    pub node: NodeId,
    pub key: Key,
    pub values: Arc<[Datum]>,
}

impl Writes {
    pub fn boot(&mut self, at: Moment, node: NodeId) {
        let own = self.held.range((node, Key::from(""))..).take_while(|((holder, _), _)| *holder == node);
        for key in Vec::from_iter(own.map(|((_, key), _)| key.clone())) {
            self.hold(at, node, key.clone(), Vec::new());
            self.held.remove(&(node, key));
        }
    }

    /// Sets the values of a key that a node holds from now on.
    fn hold(&mut self, at: Moment, node: NodeId, key: Key, values: Vec<Datum>) {
        self.held_once.entry(key.clone()).or_default().extend(values.iter().cloned());
        let (_, before) = self.held.insert((node, key.clone()), (at, values.clone())).unwrap_or((at, Vec::new()));
        let gone = before.into_iter().filter(|value| !values.contains(value));
        self.gone.extend(gone.map(|value| ((key.clone(), value), at)));
    }

    /// Returns the values of a key that a node holds, with the moment of their last change.
    pub fn held(&self, node: NodeId, key: &Key) -> Option<(Moment, &[Datum])> {
        self.held.get(&(node, key.clone())).map(|(at, values)| (*at, values.as_slice()))
    }

    fn has_seen(&self, key: &Key, later: &Datum, earlier: &Datum) -> bool {
        self.ancestries.get(key).is_some_and(|ancestry| ancestry.has_seen(later, earlier))
    }

    /// Returns whether the writer of a value has declared what it had seen.
    fn is_declared(&self, key: &Key, value: &Datum) -> bool {
        self.ancestries.get(key).is_some_and(|ancestry| ancestry.has_write_of(value))
    }

    /// Records that a client writes or deletes a key after it has seen these values.
    pub fn replaces(&mut self, history: &History, operation: OperationId, values: &[Datum], overwrites: bool) {
        let (key, value) = match history.operation(operation).map(|operation| operation.op.clone()) {
            Some(Op::Put(key, value)) => (key, value),
            Some(Op::Delete(key)) => (key, Datum::Absent),
            _ => return,
        };
        if overwrites {
            self.overwriting.entry(key.clone()).or_default().push(operation);
        }
        self.ancestries.entry(key).or_default().add(value, values);
    }

    /// Checks *SiblingsConcurrent*: of two values that a node holds, neither writer had seen the other's.
    pub fn stored(&mut self, context: &mut Context, key: &Key, values: &Arc<[Datum]>) {
        let Context { at, node, cluster, .. } = *context;
        let pairs = values.iter().flat_map(|later| values.iter().map(move |earlier| (later, earlier)));
        let mut stale = pairs.filter(|(later, earlier)| self.has_seen(key, later, earlier));
        if let Some((later, earlier)) = stale.next() {
            context.violations.report(Property::SiblingsConcurrent, || {
                let me = called(cluster, node);
                let headline = format!("{me} holds {key}={earlier} next to {later}, which replaced it");
                Violation::new(Property::SiblingsConcurrent, at, node, headline)
                    .saw(format!("the writer of {later} had seen {earlier}"))
                    .saw(format!("{me} holds {} values of {key} in {}", values.len(), at.event))
            });
        }
        if values.iter().any(|value| self.is_declared(key, value)) {
            context.evidence.judged(Property::SiblingsConcurrent);
        }
        if self.held(node, key).is_some_and(|(_, before)| before.iter().any(|value| !values.contains(value))) {
            context.evidence.judged(Property::NoResurrection);
        }
        self.hold(at, node, key.clone(), values.to_vec());
        self.changes.push(Storing { at, node, key: key.clone(), values: values.clone() });
    }

    /// Checks *WritesKept*: no acknowledged write is [lost](Writes::lost).
    pub fn lost_write(&self, history: &History, cluster: &Cluster, lost: &[&OperationHistory]) -> Option<Violation> {
        let first = lost.first()?;
        let (acknowledged, what) = (first.ended?, history.tell_operation(cluster, Some(first.id)));
        let headline = match lost.len() {
            1 => format!("{what} was acknowledged and is gone"),
            count => format!("{count} acknowledged writes are gone; the first is {what}"),
        };
        let why = match &first.op {
            Op::Append(..) => "no node shows it at the end",
            Op::Put(key, _) if self.overwriting.get(key).is_some_and(|writes| writes.contains(&first.id)) => {
                "no node holds it at the end, and no write that began after it replaced it"
            }
            Op::Put(key, value) if self.is_declared(key, value) => {
                "no node holds it at the end, and it was not shown to any later writer"
            }
            _ => "no node holds it at the end, nor any later write",
        };
        let mut violation = Violation::new(Property::WritesKept, acknowledged, first.client, headline)
            .saw(format!("{} was told ok in {}", called(cluster, first.client), acknowledged.event))
            .saw(why.to_owned())
            .blame([first.invoked.event]);
        if let Some((node, since, until)) = self.last_holder(history, first) {
            let line = format!("{} held it from {} until {}", called(cluster, node), since.event, until.event);
            violation = violation.saw(line).blame([since.event, until.event]);
        }
        Some(violation)
    }

    /// Returns the node that was the last to drop a write, the moment at which it first held it, and the change or boot that dropped it.
    fn last_holder(&self, history: &History, write: &OperationHistory) -> Option<(NodeId, Moment, Moment)> {
        let changes = self.changes.iter().filter(|it| it.at > write.invoked && Some(&it.key) == write.op.key());
        // For each node: when it first held the write, when it last declared it, and its next change of the key.
        let mut holders: SortedMap<NodeId, (Moment, Moment, Option<Moment>)> = SortedMap::new();
        for Storing { at, node, values, .. } in changes {
            if shows(&write.op, values) {
                let since = holders.get(node).map_or(*at, |held| held.0);
                holders.insert(*node, (since, *at, None));
            } else if let Some((.., next)) = holders.get_mut(node) {
                next.get_or_insert(*at);
            }
        }
        let ended = holders.into_iter().filter_map(|(node, (since, last, next))| {
            let boot = history.uptimes(node).iter().find(|(at, runs)| *runs && *at > last).map(|(at, _)| *at);
            Some((node, since, next.into_iter().chain(boot).min()?))
        });
        ended.max_by_key(|(.., until)| *until)
    }

    /// Returns the acknowledged writes that are lost, as if the run ended now. None if no node declares what it holds.
    pub fn lost<'a>(&self, history: &'a History) -> Vec<&'a OperationHistory> {
        if self.changes.is_empty() {
            return Vec::new();
        }
        let mut held: SortedMap<&Key, SortedSet<&Datum>> = SortedMap::new();
        for ((_, key), (_, values)) in &self.held {
            held.entry(key).or_default().extend(values);
        }
        // For each key, the last end of the operations that may have written a present value, or removed an absent one.
        let mut last_ends: BTreeMap<&Key, EventId> = BTreeMap::new();
        for operation in history.operations().filter(|operation| operation.ending != Ending::Failed) {
            let Some(key) = operation.op.key() else { continue };
            let is_there = |value| held.get(key).is_some_and(|values| values.contains(value));
            let counts = match &operation.op {
                Op::Put(_, Datum::Absent) | Op::Delete(_) | Op::Take(_) => true,
                Op::Put(_, value) | Op::Cas { new: value, .. } => is_there(value),
                _ => false,
            };
            if counts {
                let last = last_ends.entry(key).or_insert(EventId(0));
                *last = certain_end(operation).max(*last);
            }
        }
        let replacements: BTreeMap<&Key, Replacements> =
            self.ancestries.iter().map(|(key, ancestry)| (key, self.replacements(history, key, ancestry))).collect();
        let declared: BTreeSet<&Key> = self.changes.iter().map(|storing| &storing.key).collect();
        let nothing = SortedSet::new();
        let is_kept = |write: &&OperationHistory| {
            let (Op::Put(key, value) | Op::Append(key, value) | Op::Cas { key, new: value, .. }) = &write.op else {
                return true;
            };
            let here = held.get(key).unwrap_or(&nothing);
            let declares = self.is_declared(key, value);
            let may_follow_in = |key: &Key| last_ends.get(key).is_some_and(|end| *end >= write.invoked.event);
            let may_follow = || may_follow_in(key);
            let may_be_deleted =
                || matches!(value, Datum::Text(text) if may_follow_in(&format!("{key}/{text}").into()));
            match &write.op {
                _ if *value == Datum::Absent => true,
                Op::Append(..) if !declared.contains(key) => true,
                Op::Append(..) => {
                    let has_it = |held: &Datum| matches!(held, Datum::List(items) if items.contains(value));
                    here.iter().any(|held| *held == value || has_it(held)) || may_follow() || may_be_deleted()
                }
                _ if here.contains(value) => true,
                _ if declares => self.is_replaced(&replacements[key], write, key, value),
                _ => may_follow(),
            }
        };
        history.acknowledged_writes().filter(|write| !is_kept(write)).collect()
    }

    /// Collects the writes of a key that have taken effect. A deletion counts without proof that a node has held it, because it leaves no
    /// value.
    fn replacements<'a>(&self, history: &History, key: &Key, ancestry: &'a Ancestry) -> Replacements<'a> {
        let held = self.held_once.get(key);
        let took_effect = |write: &&OperationHistory| match &write.op {
            Op::Put(_, value) if *value != Datum::Absent => held.is_some_and(|held| held.contains(value)),
            _ => write.ending != Ending::Failed,
        };
        let overwriting = self.overwriting.get(key).into_iter().flatten().filter_map(|id| history.operation(*id));

        Replacements {
            seen: ancestry.seen_by(held.into_iter().flatten().chain([&Datum::Absent])),
            overwrites: overwriting.filter(took_effect).map(|write| write.invoked.event).collect(),
        }
    }

    /// Returns whether a missing write was replaced: by a write whose writer had seen it, or by an overwriting one that began
    /// when this one was finished and still there.
    fn is_replaced(&self, by: &Replacements<'_>, write: &OperationHistory, key: &Key, value: &Datum) -> bool {
        let next = by.overwrites.range((Excluded(certain_end(write)), Unbounded)).next();
        let gone = self.gone.get(&(key.clone(), value.clone()));
        by.seen.contains(value) || next.zip(gone).is_some_and(|(next, gone)| *next < gone.event)
    }
}

/// The writes of one key that can replace others.
struct Replacements<'a> {
    /// The values that their writers had seen.
    seen: BTreeSet<&'a Datum>,
    /// The beginnings of those that overwrite every finished write.
    overwrites: BTreeSet<EventId>,
}

/// Returns the event after which an operation takes no effect. One without the answer "ok" can take effect at any later time.
fn certain_end(operation: &OperationHistory) -> EventId {
    let end = operation.ended.filter(|_| matches!(operation.ending, Ending::Ok(_)));
    end.map_or(EventId(u32::MAX), |end| end.event)
}
