//! The four guarantees of a session (Terry and others, *Session guarantees for weakly consistent replicated data*, 1994;
//! in the forms of Viotti and Vukolic, *Consistency in non-transactional distributed storage systems*, 2016).
//!
//! A session is the sequence of one client's calls. The guarantees concern the client's own actions, whatever others do:
//!
//! - *ReadYourWrites*: a read shows the client's own earlier writes, or newer ones.
//! - *MonotonicReads*: a read shows the writes that the client's earlier reads showed, or newer ones.
//! - *MonotonicWrites*: a client that sees a write also sees the earlier writes of the same writer.
//! - *WritesFollowReads*: a client that sees a write also sees the writes that its writer had seen before.
//!
//! There is no violation if some order of the writes explains the reads. `Shown` describes what is known of that order: real
//! time, and the order within lists. Only acknowledged writes count as *earlier*, and only if the client knew of them before
//! it began its next call.
//!
//! A read of a register shows only the last write. It is behind a write if every write that it can show is older. Also, a
//! client that reads one write, then another, then the first again has gone back in time, whatever the order of the two
//! writes. Only a list shows whether one of two writes of a key arrived without the other. So for one register the last two guarantees
//! cannot be judged from calls; they are judged from the values that replicas hold (`check/replicas/`). Across keys, see `missed_cause`.

use super::Call;
use super::missed_cause::Causes;
use super::shown::{Breach, KnownWrites, Reading, Shown};
use crate::property::Property;
use pessimist_node::{Key, Op, SharedSort, SortedMap, SortedSet};
use std::collections::BTreeMap;

/// Returns the first breach of *ReadYourWrites*, if there is one, or an error with the reason why it cannot be judged.
pub fn read_your_writes(calls: &[Call]) -> Result<Option<Breach>, String> {
    let shown = Shown::new(calls)?;
    let known = KnownWrites::new(&shown, true);
    let missed = |(read, reading): (usize, &Reading)| {
        let write = shown.missing(read, reading, known.own(read).iter().copied())?;
        let (me, key) = (shown.client(read), shown.key(read)?);
        let headline = format!(
            "{me} {} {}, then read {}",
            verb(&shown.calls[write].op),
            shown.operation(write),
            shown.tell_read(read)
        );
        let breach = Breach::new(read, headline)
            .saw(format!("{me} was told ok for {}", shown.operation(write)), shown.calls[write].ended)
            .saw(format!("then it started to read {key}"), Some(shown.calls[read].invoked))
            .saw(shown.tell_older(read, reading, write), shown.calls[read].ended);
        Some(breach.with([write]))
    };
    Ok(first(shown.reads().filter_map(missed), &shown))
}

/// Returns the first breach of *MonotonicReads*, if there is one, or an error with the reason why it cannot be judged.
pub fn monotonic_reads(calls: &[Call]) -> Result<Option<Breach>, String> {
    let shown = Shown::new(calls)?;
    let known = KnownWrites::new(&shown, true);
    let missed = |(read, reading): (usize, &Reading)| {
        let seen = known.seen(read);
        let lost = shown.missing(read, reading, seen.iter().map(|(write, _)| *write));
        let (write, earlier) = match lost.or_else(|| shown.left_behind(reading, seen)) {
            Some(write) => *seen.iter().find(|(one, _)| *one == write)?,
            None => shown.read_in_between(reading, known.single_reads(read))?,
        };
        let (me, before, now) = (shown.client(read), shown.tell_read(earlier), shown.tell_read(read));
        let breach = Breach::new(read, format!("{me} read {before}, then {now}: the reads went back in time"))
            .saw(format!("{me} had read {before}"), shown.calls[earlier].ended)
            .saw(shown.tell_older(read, reading, write), shown.calls[read].ended);
        Some(breach.with([write, earlier]))
    };
    Ok(first(shown.reads().filter_map(missed), &shown))
}

/// Returns the first breach of *MonotonicWrites*, if there is one, or an error with the reason why it cannot be judged.
pub fn monotonic_writes(calls: &[Call]) -> Result<Option<Breach>, String> {
    early_write(calls, Property::MonotonicWrites)
}

/// Returns the first breach of *WritesFollowReads*, if there is one, or an error with the reason why it cannot be judged.
pub fn writes_follow_reads(calls: &[Call]) -> Result<Option<Breach>, String> {
    early_write(calls, Property::WritesFollowReads)
}

fn early_write(calls: &[Call], property: Property) -> Result<Option<Breach>, String> {
    let shown = Shown::new(calls)?;
    let across_keys = Causes::new(&shown, property).first_breach();

    Ok(first(misplaced_append(&shown, property).into_iter().chain(across_keys), &shown))
}

/// Returns the first breach of one of these two properties within a list.
pub(crate) fn misplaced_append(shown: &Shown<'_>, property: Property) -> Option<Breach> {
    if property == Property::MonotonicWrites { before_own_append(shown) } else { before_seen_append(shown) }
}

fn before_own_append(shown: &Shown<'_>) -> Option<Breach> {
    let known = KnownWrites::new(shown, true);
    let due = |write: usize, from: usize| known.own(write)[from..].to_vec();
    let tell = |(read, early, missing, how): (usize, usize, usize, &str)| {
        let [early_op, missing_op] = [early, missing].map(|write| shown.operation(write));
        let (me, writer) = (shown.client(read), shown.client(early));
        let headline = format!("{me} read {}: {} {how} {missing_op}", shown.tell_read(read), shown.tell(early));
        let breach = Breach::new(read, headline)
            .saw(format!("{writer} was told ok for {missing_op}"), shown.calls[missing].ended)
            .saw(format!("then it started {early_op}"), Some(shown.calls[early].invoked));
        breach.with([early, missing])
    };
    first(shown.out_of_order(due).map(tell), shown)
}

fn before_seen_append(shown: &Shown<'_>) -> Option<Breach> {
    let known = KnownWrites::new(shown, true);
    let due = |write: usize, from: usize| known.seen(write)[from..].iter().map(|(seen, _)| *seen).collect();
    let tell = |(read, early, missing, how): (usize, usize, usize, &str)| {
        let (me, writer, early_op) = (shown.client(read), shown.client(early), shown.operation(early));
        let read_it = known.seen(early).iter().find(|(seen, _)| *seen == missing).map_or(read, |(_, at)| *at);
        let (what, earlier) = (shown.tell(missing), shown.tell_read(read_it));
        let headline = format!("{me} read {}: {} {how} {what}", shown.tell_read(read), shown.tell(early));
        let breach = Breach::new(read, headline)
            .saw(format!("{writer} had read {earlier}, with {what}"), shown.calls[read_it].ended)
            .saw(format!("then it started {early_op}"), Some(shown.calls[early].invoked));
        breach.with([early, missing, read_it])
    };
    first(shown.out_of_order(due).map(tell), shown)
}

fn verb(write: &Op) -> &'static str {
    if matches!(write, Op::Put(..)) { "wrote" } else { "completed" }
}

/// Returns the breach that becomes visible first.
pub(in super::super) fn first(breaches: impl Iterator<Item = Breach>, shown: &Shown<'_>) -> Option<Breach> {
    breaches.min_by_key(|breach| shown.calls[breach.shows].ended)
}

impl Shown<'_> {
    /// Returns one of the writes in `due` that a read certainly misses: it shows neither this write nor a newer one.
    pub(in super::super) fn missing(
        &self,
        read: usize,
        reading: &Reading,
        due: impl Iterator<Item = usize>,
    ) -> Option<usize> {
        if self.is_list(self.key(read)?) {
            let there: SortedSet<usize> = reading.writes.iter().copied().collect();
            return due.filter(|write| !there.contains(write)).last();
        }
        // A read that is behind any of them is also behind the one that began last.
        let last = due.max_by_key(|write| self.calls[*write].invoked)?;
        self.is_behind(reading, last).then_some(last)
    }

    /// Returns a write of a register that the client had read after all the writes that it reads now.
    fn left_behind(&self, reading: &Reading, seen: &[(usize, usize)]) -> Option<usize> {
        if reading.writes.is_empty() || reading.foreign.is_some() || self.is_list(self.key(reading.writes[0])?) {
            return None;
        }
        let indexes = reading.writes.iter().map(|write| seen.iter().position(|(one, _)| one == write));
        let last = indexes.collect::<Option<Vec<usize>>>()?.into_iter().max()?;
        let is_later = |(_, read): &&(usize, usize)| self.calls[seen[last].1].is_before(&self.calls[*read]);
        seen[last + 1..].iter().find(is_later).map(|(write, _)| *write)
    }

    /// Returns another write, with its read, that the client had read after the write of a register that it reads again now.
    ///
    /// [`Self::left_behind`] compares only the first read of each write. If those overlap, a later read may still prove the order.
    fn read_in_between(&self, reading: &Reading, earlier: &[(usize, usize)]) -> Option<(usize, usize)> {
        let [write] = reading.writes[..] else { return None };
        if reading.foreign.is_some() || self.is_list(self.key(write)?) {
            return None;
        }

        let position = earlier.iter().position(|(one, _)| *one == write)?;
        let first_read = &self.calls[earlier[position].1];

        let mut others = earlier[position..].iter().filter(|(other, _)| *other != write);
        others.find(|(_, read)| first_read.is_before(&self.calls[*read])).copied()
    }

    /// Explains why a read is behind a write.
    fn tell_older(&self, read: usize, reading: &Reading, write: usize) -> String {
        let what = self.tell(write);
        if self.key(read).is_some_and(|key| self.is_list(key)) {
            return format!("it got {}, without {what}", self.tell_read(read));
        }
        match reading.writes[..] {
            [] => "it got nothing, the state before any write".to_owned(),
            [one] if self.is_older(one, write) => {
                format!("it got {}: {} had taken effect before {what} began", self.tell_read(read), self.tell(one))
            }
            [one] => format!("it got {} again, which it had read before {what}", self.tell(one)),
            _ => format!("it got {}: each is older than {what}", self.tell_read(read)),
        }
    }

    /// Iterates over reads of lists that show a write without another one that must precede it, or before that one. The list
    /// of writes that must precede a write grows with each write of its client: `due` returns it from an index on.
    fn out_of_order(
        &self,
        due: impl Fn(usize, usize) -> Vec<usize>,
    ) -> impl Iterator<Item = (usize, usize, usize, &'static str)> {
        self.longest_lists().into_iter().filter_map(move |(read, reading)| {
            let (early, missing, how) = self.first_out_of_order(&reading.writes, &due)?;
            Some((self.first_to_show(read, reading, [early, missing]), early, missing, how))
        })
    }

    fn first_out_of_order(
        &self,
        list: &[usize],
        due: &impl Fn(usize, usize) -> Vec<usize>,
    ) -> Option<(usize, usize, &'static str)> {
        let index: SortedMap<usize, usize> = list.iter().enumerate().map(|(index, write)| (*write, index)).collect();
        let mut by_client: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        list.iter().for_each(|write| by_client.entry(self.client(*write)).or_default().push(*write));
        let found = by_client.into_values().filter_map(|mut writes| {
            writes.shared_sort_by_key(|write| self.calls[*write].invoked);
            let (mut from, mut last) = (0, None);
            for write in writes {
                let more = due(write, from);
                from += more.len();
                for one in more {
                    let Some(at) = index.get(&one) else { return Some((write, one, "without")) };
                    last = last.max(Some((*at, one)));
                }
                if let Some((at, one)) = last
                    && at > index[&write]
                {
                    return Some((write, one, "before"));
                }
            }
            None
        });
        found.min_by_key(|(early, ..)| index[early])
    }
}

/// Returns whether some read shows a list.
pub fn show_lists(calls: &[Call]) -> bool {
    let appended = |call: &Call| if let Op::Append(key, _) = &call.op { Some(key.clone()) } else { None };
    let lists: SortedSet<Key> = calls.iter().filter_map(appended).collect();
    let reads = calls.iter().filter(|call| call.op.is_read());
    reads.filter_map(|call| call.op.key()).any(|key| lists.contains(key))
}

/// Returns whether calls alone can prove that one write arrived without another: some read shows a list, or a client reads two keys.
pub fn show_order_of_writes(calls: &[Call]) -> bool {
    let mut first_keys: BTreeMap<&str, Option<&Key>> = BTreeMap::new();
    let mut reads = calls.iter().filter(|call| call.op.is_read());

    show_lists(calls) || reads.any(|call| *first_keys.entry(&call.client).or_insert(call.op.key()) != call.op.key())
}
