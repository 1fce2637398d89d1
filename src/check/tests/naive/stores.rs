//! Replicated stores. Calls overlap, even those of one client, and they fail or time out. Each write has its own value, and 0 stands
//! for none.

use super::{
    CLIENTS, Event, NODES, Run, all, assert_reaches, closure, compare, is_running, last, pairs, since_boot, spaced,
};
use crate::Property::*;
use std::collections::BTreeSet;

/// The ends of the verbs for the two keys.
const KEYS: [&str; 2] = ["", "-y"];

/// Maximum number of calls for which clients wait at the same time.
const MOST_OPEN: usize = 3;

/// A call, as the sloppy protocol sees it. A write's value is its id.
#[derive(Clone, Copy)]
struct Request {
    id: usize,
    client: usize,
    replica: usize,
    key: usize,
    is_write: bool,
    /// The value that it has read or written, if it has taken effect.
    result: Option<usize>,
}

#[derive(Default)]
struct Store {
    /// The writes in the order in which they took effect. A write's index is its version.
    writes: Vec<Request>,
    /// The version that each replica holds of each key.
    held: [[Option<usize>; 2]; 3],
    /// The calls for which clients wait.
    open: Vec<Request>,
    /// The writes that timed out while they were in flight.
    late: Vec<Request>,
    last_id: usize,
    /// Whether each client always asks the same replica.
    is_sticky: bool,
}

/// Clients ask any replica. Without slips, a call takes effect on all replicas at one moment. A sloppy store delays or loses copies,
/// accepts old ones, loses values at a restart, and reports the failure of a write that has taken effect.
fn registers(run: &mut Run) {
    let mut store = Store { is_sticky: run.one_in(2), ..Store::default() };
    let steps = match run.property {
        MonotonicWrites | WritesFollowReads => 240,
        MonotonicReads | NoResurrection => 150,
        _ => 90,
    };

    for _ in 0..steps {
        match run.below(20) {
            0..=5 if store.open.len() < MOST_OPEN => store.begin(run),
            0..=14 => store.advance(run),
            15 => store.deliver_late_write(run),
            // A replica that restarts forgets which values it has dropped, so that they cannot come back.
            16..=17 if run.property == NoResurrection && !run.one_in(4) => store.deliver_copy(run),
            16..=17 => store.restart(run),
            _ => store.deliver_copy(run),
        }
    }

    // A write is lost only if all replicas lose it.
    if run.property == WritesKept {
        (0..9).for_each(|_| store.restart(run));
    }

    if run.one_in(4) {
        run.say("n3 crashes".to_owned());
    }
}

impl Store {
    fn begin(&mut self, run: &mut Run) {
        self.last_id += 1;
        let id = self.last_id;
        let client = run.below(CLIENTS.len());
        let replica = if self.is_sticky { client } else { run.below(NODES.len()) };
        let key = run.below(KEYS.len());
        let is_write = run.below(7) < 3;

        if is_write {
            run.say(format!("{} puts{} #{id} {id}", CLIENTS[client], KEYS[key]));
        } else {
            run.say(format!("{} gets{} #{id}", CLIENTS[client], KEYS[key]));
        }

        self.open.push(Request { id, client, replica, key, is_write, result: None });
    }

    /// Lets an open call take effect, or end.
    fn advance(&mut self, run: &mut Run) {
        if self.open.is_empty() {
            return;
        }

        let request = self.open.remove(run.below(self.open.len()));
        let client = CLIENTS[request.client];
        let id = request.id;

        match (run.below(12), request.result) {
            (0, _) => {
                run.say(format!("{client} gives-up #{id}"));

                // The request may have taken effect already, be lost, or still be in flight.
                if request.is_write && request.result.is_none() && !run.one_in(4) {
                    self.late.push(request);
                }
            }

            (1, result) if result.is_none() || run.slips() => _ = run.say(format!("{client} failed #{id}")),

            (_, None) => {
                let result = Some(self.execute(run, request));
                self.open.push(Request { result, ..request });
            }

            (_, Some(value)) if request.is_write || value == 0 => _ = run.say(format!("{client} ok #{id}")),
            (_, Some(value)) => _ = run.say(format!("{client} ok #{id} {value}")),
        }
    }

    /// Lets a call take effect. Returns the value that it reads or writes.
    fn execute(&mut self, run: &mut Run, request: Request) -> usize {
        if !request.is_write {
            return self.held[request.replica][request.key].map_or(0, |version| self.writes[version].id);
        }

        self.writes.push(request);
        for replica in 0..NODES.len() {
            if replica == request.replica || !run.slips() {
                self.hold(run, replica, self.writes.len() - 1);
            }
        }

        request.id
    }

    fn hold(&mut self, run: &mut Run, replica: usize, version: usize) {
        let Request { id, key, .. } = self.writes[version];

        self.held[replica][key] = Some(version);
        run.say(format!("{} holds{} {id}", NODES[replica], KEYS[key]));
    }

    fn deliver_late_write(&mut self, run: &mut Run) {
        if let Some(request) = self.late.pop() {
            self.execute(run, request);
        }
    }

    fn deliver_copy(&mut self, run: &mut Run) {
        if self.writes.is_empty() {
            return;
        }

        let replica = run.below(NODES.len());
        let version = run.below(self.writes.len());
        let is_newer = Some(version) > self.held[replica][self.writes[version].key];

        if is_newer || run.slips() {
            self.hold(run, replica, version);
        }
    }

    fn restart(&mut self, run: &mut Run) {
        let (replica, node) = run.node();
        run.restart(node);

        for version in std::mem::take(&mut self.held[replica]).into_iter().flatten() {
            if !run.slips() {
                self.hold(run, replica, version);
            }
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Outcome {
    Ok,
    Failed,
    /// The call timed out, or is still open at the end.
    Unknown,
}

/// A call, as a naive judge sees it.
struct Call<'a> {
    client: &'a str,
    is_write: bool,
    key: &'a str,
    value: i64,
    began: usize,
    /// The position of its last line; `usize::MAX` if it is still open at the end.
    ended: usize,
    outcome: Outcome,
}

impl Call<'_> {
    /// Returns whether it was acknowledged before a position. A call that timed out may take effect at any later time.
    fn is_done_before(&self, position: usize) -> bool {
        self.outcome == Outcome::Ok && self.ended < position
    }

    /// Returns whether its client had the answer when it began another call.
    fn precedes_in_session(&self, other: &Call) -> bool {
        self.client == other.client && self.is_done_before(other.began)
    }

    /// Returns whether this is a read that returned the value of this write.
    fn shows(&self, write: &Call) -> bool {
        !self.is_write && write.is_write && self.value == write.value
    }
}

fn all_calls(events: &[Event]) -> Vec<Call<'_>> {
    let mut calls = Vec::new();

    for begin in events.iter().filter(|it| it.verb.starts_with("puts") || it.verb.starts_with("gets")) {
        let is_write = begin.verb.starts_with("puts");
        let end = events[begin.at + 1..].iter().find(|it| it.words.first() == begin.words.first());

        let value = if is_write { begin.number(1) } else { end.map_or(0, |end| end.number(1)) };
        let ended = end.map_or(usize::MAX, |end| end.at);
        let outcome = match end.map(|end| end.verb.as_str()) {
            Some("ok") => Outcome::Ok,
            Some("failed") => Outcome::Failed,
            _ => Outcome::Unknown,
        };

        let key = &begin.verb["puts".len()..];
        calls.push(Call { client: &begin.node, is_write, key, value, began: begin.at, ended, outcome });
    }

    calls
}

/// Returns the answered reads, and the writes that may have taken effect.
fn calls(events: &[Event]) -> Vec<Call<'_>> {
    let mut calls = all_calls(events);
    calls.retain(|call| call.outcome == Outcome::Ok || call.is_write && call.outcome == Outcome::Unknown);
    calls
}

fn reads<'a>(calls: &'a [Call]) -> impl Iterator<Item = &'a Call<'a>> {
    calls.iter().filter(|call| !call.is_write)
}

fn writes<'a>(calls: &'a [Call]) -> impl Iterator<Item = &'a Call<'a>> {
    calls.iter().filter(|call| call.is_write)
}

/// Returns the write of a value; `None` for 0, and for the value of a failed write.
fn writer<'a>(calls: &'a [Call], value: i64) -> Option<&'a Call<'a>> {
    writes(calls).find(|write| write.value == value)
}

/// Returns the events in which replicas store a value.
fn changes(events: &[Event]) -> impl Iterator<Item = &Event> {
    events.iter().filter(|it| it.verb.starts_with("holds"))
}

/// Returns whether two calls overlap, both are acknowledged, and they have this relation.
fn has_overlap(events: &[Event], relation: fn(&Call, &Call) -> bool) -> bool {
    let mut calls = all_calls(events);
    calls.retain(|call| call.outcome == Outcome::Ok);

    pairs(&calls).any(|(first, second)| second.began < first.ended && relation(first, second))
}

/// Returns whether some write ends with this outcome, and the first arrival of its value at a replica fits.
fn has_write(events: &[Event], outcome: Outcome, fits: fn(&Call, Option<usize>) -> bool) -> bool {
    writes(&all_calls(events)).any(|write| {
        let arrival = changes(events).find(|it| it.number(0) == write.value).map(|it| it.at);
        write.outcome == outcome && write.ended < events.len() && fits(write, arrival)
    })
}

fn has_read_of_timed_out_write(events: &[Event]) -> bool {
    let calls = calls(events);
    let mut unknown = writes(&calls).filter(|write| write.outcome == Outcome::Unknown);

    unknown.any(|write| reads(&calls).any(|read| read.shows(write) && write.ended < read.began))
}

#[test]
fn calls_overlap_fail_and_time_out() {
    use Outcome::{Failed, Unknown};

    assert_reaches(
        Linearizable,
        registers,
        &[
            ("overlapping calls of one client", |it| has_overlap(it, |a, b| a.client == b.client)),
            ("overlapping writes of a key", |it| has_overlap(it, |a, b| a.key == b.key && a.is_write && b.is_write)),
            ("a read during a write", |it| has_overlap(it, |a, b| a.key == b.key && a.is_write && !b.is_write)),
            ("a failed write without effect", |it| has_write(it, Failed, |_, arrival| arrival.is_none())),
            ("a failed write with effect", |it| has_write(it, Failed, |_, arrival| arrival.is_some())),
            ("a timeout without effect", |it| has_write(it, Unknown, |_, arrival| arrival.is_none())),
            ("a timeout after the effect", |it| {
                has_write(it, Unknown, |write, at| at.is_some_and(|at| at < write.ended))
            }),
            ("an effect after the timeout", |it| has_write(it, Unknown, |write, at| at > Some(write.ended))),
            ("a read of a write that timed out", has_read_of_timed_out_write),
            ("a call that never ends", |it| all_calls(it).iter().any(|call| call.ended == usize::MAX)),
        ],
    );
}

/// Returns whether a write had certainly taken effect before another began: it was acknowledged, or a read had shown it.
fn is_older(calls: &[Call], write: &Call, other: &Call) -> bool {
    write.is_done_before(other.began) || calls.iter().any(|read| read.shows(write) && read.ended < other.began)
}

/// Returns whether a value of a write's key is certainly older than that write.
fn is_behind(calls: &[Call], value: i64, write: &Call) -> bool {
    value == 0 || writer(calls, value).is_some_and(|source| is_older(calls, source, write))
}

fn misses(calls: &[Call], read: &Call, write: &Call) -> bool {
    read.key == write.key && is_behind(calls, read.value, write)
}

/// Finds the writes that a client knew of when it began a call.
type Known = for<'a> fn(&'a [Call<'a>], &Call) -> Vec<&'a Call<'a>>;

fn written_before<'a>(calls: &'a [Call<'a>], call: &Call) -> Vec<&'a Call<'a>> {
    writes(calls).filter(|write| write.precedes_in_session(call)).collect()
}

fn seen_before<'a>(calls: &'a [Call<'a>], call: &Call) -> Vec<&'a Call<'a>> {
    let earlier = reads(calls).filter(|read| read.precedes_in_session(call));
    earlier.filter_map(|read| writer(calls, read.value)).collect()
}

fn misses_known_write(calls: &[Call], known: Known) -> bool {
    reads(calls).any(|read| known(calls, read).iter().any(|write| misses(calls, read, write)))
}

/// Returns whether a client reads one write, then another of the same key, then the first again.
fn returns_to_a_write(calls: &[Call]) -> bool {
    let reads: Vec<&Call> = reads(calls).filter(|read| writer(calls, read.value).is_some()).collect();

    pairs(&reads).filter(|(first, last)| first.value == last.value).any(|(first, last)| {
        let mut others = reads.iter().filter(|other| other.key == first.key && other.value != first.value);
        others.any(|other| first.precedes_in_session(other) && other.precedes_in_session(last))
    })
}

#[test]
fn read_your_writes() {
    compare(ReadYourWrites, registers, |events| !misses_known_write(&calls(events), written_before));
}

#[test]
fn monotonic_reads() {
    compare(MonotonicReads, registers, |events| {
        let calls = calls(events);
        !misses_known_write(&calls, seen_before) && !returns_to_a_write(&calls)
    });
}

/// Returns whether some order of all calls explains the reads, and keeps each pair for which `must_precede` is true.
///
/// No call must follow a write with an unknown outcome. So such a write can come last, which is the same as having no effect.
fn has_order(calls: &[Call], must_precede: fn(&Call, &Call) -> bool) -> bool {
    // Each state has the indexes of the calls that are not ordered yet, and the values of the keys.
    let mut stack = vec![(Vec::from_iter(0..calls.len()), [0; KEYS.len()])];
    let mut visited = BTreeSet::new();

    while let Some((left, values)) = stack.pop() {
        if left.is_empty() {
            return true;
        }

        for &next in &left {
            let call = &calls[next];
            let key = usize::from(call.key == KEYS[1]);
            let fits = call.is_write || call.value == values[key];
            if !fits || left.iter().any(|other| must_precede(&calls[*other], call)) {
                continue;
            }

            let rest: Vec<usize> = left.iter().copied().filter(|other| *other != next).collect();
            let mut values = values;
            values[key] = call.value;

            if visited.insert((rest.clone(), values)) {
                stack.push((rest, values));
            }
        }
    }

    false
}

#[test]
fn linearizable() {
    compare(Linearizable, registers, |events| {
        has_order(&calls(events), |one, other| one.is_done_before(other.began))
    });
}

#[test]
fn sequential_consistency() {
    compare(SequentiallyConsistent, registers, |events| {
        has_order(&calls(events), |one, other| one.precedes_in_session(other))
    });
}

#[test]
fn causal_consistency() {
    compare(CausallyConsistent, registers, |events| {
        let calls = calls(events);
        let indexes = || 0..calls.len();
        let leads = closure(calls.len(), |a, b| calls[a].precedes_in_session(&calls[b]) || calls[b].shows(&calls[a]));

        let has_cycle = indexes().any(|call| leads[call][call]);
        let is_explained = |read: usize| {
            let is_of_key = |write: &usize| calls[*write].is_write && calls[*write].key == calls[read].key;
            let mut past = indexes().filter(is_of_key).filter(|write| leads[*write][read]);

            match indexes().find(|write| calls[read].shows(&calls[*write])) {
                Some(source) => !past.any(|write| leads[source][write]),
                None => calls[read].value == 0 && past.next().is_none(),
            }
        };

        !has_cycle && indexes().filter(|call| !calls[*call].is_write).all(is_explained)
    });
}

/// Returns the values that a node has stored for a key since it booted.
fn stored(events: &[Event], node: &str, key: &str, before: usize) -> Vec<i64> {
    let boot = last(events, node, &["boots"], before).map_or(0, |it| it.at);
    events[boot..before].iter().filter(|it| it.is(node, &[&format!("holds{key}")])).map(|it| it.number(0)).collect()
}

fn held(events: &[Event], node: &str, key: &str, before: usize) -> i64 {
    stored(events, node, key, before).pop().unwrap_or(0)
}

/// Returns whether some replica gets a cause for the first time after it has held the write.
fn arrives_after(events: &[Event], cause: &Call, write: &Call) -> bool {
    NODES.iter().any(|node| {
        let arrival = |call: &Call| changes(events).position(|it| it.node == *node && it.number(0) == call.value);
        arrival(write).is_some_and(|write| arrival(cause) > Some(write))
    })
}

/// Returns whether some client sees a write, and then misses its cause.
fn is_seen_without(calls: &[Call], cause: &Call, write: &Call) -> bool {
    let mut showing = reads(calls).filter(|read| read.shows(write));
    showing.any(|first| reads(calls).any(|later| first.precedes_in_session(later) && misses(calls, later, cause)))
}

/// Returns whether some replica has stored a write, and lacks its cause.
fn is_stored_without(events: &[Event], calls: &[Call], cause: &Call, write: &Call) -> bool {
    changes(events).any(|it| {
        stored(events, &it.node, write.key, it.at + 1).contains(&write.value)
            && is_behind(calls, held(events, &it.node, cause.key, it.at + 1), cause)
    })
}

/// Returns whether no write takes effect without a cause: a write that its client had made, or seen.
fn keeps_causes(events: &[Event], causes: Known) -> bool {
    let calls = calls(events);

    let is_early = |cause: &Call, write: &Call| {
        if cause.key == write.key {
            return arrives_after(events, cause, write);
        }
        is_seen_without(&calls, cause, write) && is_stored_without(events, &calls, cause, write)
    };

    !writes(&calls).any(|write| causes(&calls, write).iter().any(|cause| is_early(cause, write)))
}

#[test]
fn monotonic_writes() {
    compare(MonotonicWrites, registers, |events| keeps_causes(events, written_before));
}

#[test]
fn writes_follow_reads() {
    compare(WritesFollowReads, registers, |events| keeps_causes(events, seen_before));
}

#[test]
fn convergence() {
    compare(Convergence, registers, |events| {
        let running: Vec<&str> = NODES.into_iter().filter(|node| is_running(events, node)).collect();
        let content = |node: &str| KEYS.map(|key| held(events, node, key, events.len()));

        pairs(&running).all(|(one, other)| content(one) == content(other))
    });
}

#[test]
fn writes_kept() {
    compare(WritesKept, registers, |events| {
        let calls = calls(events);

        // Some node must hold the write itself, or one that may have taken effect after it.
        writes(&calls).filter(|write| write.outcome == Outcome::Ok).all(|write| {
            let values = NODES.map(|node| held(events, node, write.key, events.len()));
            values.iter().filter_map(|value| writer(&calls, *value)).any(|it| !it.is_done_before(write.began))
        })
    });
}

/// Returns the event in which a replica had dropped the value that it stores again now, if it has not booted since.
fn dropped_before<'a>(events: &'a [Event], back: &Event) -> Option<&'a Event> {
    let mut earlier = since_boot(events, &back.node, back.at);
    earlier.retain(|it| it.verb == back.verb);

    let last_held = earlier.iter().rposition(|it| it.words == back.words)?;
    earlier.get(last_held + 1).copied()
}

#[test]
fn no_resurrection() {
    compare(NoResurrection, registers, |events| {
        let calls = calls(events);

        !changes(events).any(|back| {
            let Some(write) = writer(&calls, back.number(0)) else { return false };
            let Some(dropped) = dropped_before(events, back) else { return false };

            let mut newer = writes(&calls).filter(|it| it.key == write.key && is_older(&calls, write, it));
            newer.any(|it| it.began < dropped.at && it.is_done_before(back.at))
        })
    });
}

/// Replicas without a leader apply each write, unless its copy is lost.
fn leaderless(run: &mut Run) {
    let mut counts = [0; 3];

    for id in 0..8 {
        let (first, _) = run.node();
        run.say(format!("c1 puts #{id} {id}"));

        for (index, node) in NODES.iter().enumerate() {
            if index == first || !run.slips() {
                counts[index] += 1;
                run.say(format!("{node} applies {} {id} #{id}", counts[index]));
            }
        }

        let ending = if run.one_in(4) { "gives-up" } else { "ok" };
        run.say(format!("c1 {ending} #{id}"));
    }
}

#[test]
fn acks_durable() {
    compare(AcksDurable, leaderless, |events| {
        let applied = NODES.map(|node| events.iter().filter(|it| it.is(node, &["applies"])).collect::<Vec<_>>());
        let most = applied.iter().map(Vec::len).max().unwrap();
        let fullest: Vec<usize> = (0..3).filter(|index| applied[*index].len() == most).collect();

        all(events, "ok").iter().all(|ok| {
            let has = |index: &usize| applied[*index].iter().any(|it| it.words[2] == ok.words[0]);
            fullest.iter().all(has) || (0..3).filter(has).count() >= 2
        })
    });
}

/// Writers replace the siblings that they have read. A sloppy replica keeps a replaced value when it merges.
fn siblings(run: &mut Run) {
    let mut held: [Vec<usize>; 3] = Default::default();
    let mut pasts: Vec<Vec<usize>> = Vec::new();

    for _ in 0..14 {
        let ((index, node), other) = (run.node(), run.below(3));
        let mut incoming = held[other].clone();

        if run.one_in(2) {
            let id = pasts.len();
            run.say(format!("c1 puts #{id} {id}"));
            run.say(format!("c1 replaces #{id} {}", spaced(&incoming)));

            pasts.push(incoming.iter().flat_map(|it| pasts[*it].iter().chain([it])).copied().collect());
            incoming = vec![id];
        }

        incoming.retain(|it| !held[index].contains(it));
        let merged = [held[index].clone(), incoming].concat();
        let is_replaced = |value: &usize| merged.iter().any(|later| pasts[*later].contains(value));

        held[index] = merged.iter().copied().filter(|it| !is_replaced(it) || run.slips()).collect();
        run.say(format!("{node} holds {}", spaced(&held[index])));
    }
}

#[test]
fn siblings_concurrent() {
    compare(SiblingsConcurrent, siblings, |events| {
        let writes = all(events, "replaces");
        let has_seen = closure(writes.len(), |later, earlier| writes[later].numbers(1).contains(&(earlier as i64)));

        all(events, "holds").iter().all(|event| {
            let values = event.numbers(0);
            values.iter().all(|one| values.iter().all(|other| !has_seen[*one as usize][*other as usize]))
        })
    });
}
