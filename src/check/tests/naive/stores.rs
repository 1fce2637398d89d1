//! Replicated stores. Calls do not overlap here, so a larger value is a later write, and 0 stands for none.

use super::{CLIENTS, Event, NODES, Run, all, closure, compare, is_running, last, pairs, since_boot, spaced};
use crate::Property::*;

/// The ends of the verbs for the two keys.
const KEYS: [&str; 2] = ["", "-y"];

/// Clients ask any replica. A sloppy one delays or loses copies, accepts old ones, and loses values at a restart.
fn registers(run: &mut Run) {
    let mut held = [[0; 2]; 3];
    let mut copies: Vec<(usize, usize)> = Vec::new();
    let mut ids = 0..;
    let is_sticky = run.one_in(2);

    for value in 1..if matches!(run.property, MonotonicWrites | WritesFollowReads) { 90 } else { 24 } {
        let (client, key) = (run.below(2), run.below(2));
        let (mut index, name, suffix) = (run.below(3), CLIENTS[client], KEYS[key]);
        if is_sticky {
            index = client;
        }

        match run.below(10) {
            0..=2 => {
                let id = ids.next().unwrap();
                run.say(format!("{name} puts{suffix} #{id} {value}"));
                for (other, node) in NODES.iter().enumerate() {
                    if other == index || !run.slips() {
                        held[other][key] = value;
                        run.say(format!("{node} holds{suffix} {value}"));
                    }
                }
                run.say(format!("{name} ok #{id}"));
                copies.push((key, value));
            }

            3..=6 if !matches!(run.property, WritesKept | NoResurrection) => {
                let id = ids.next().unwrap();
                run.say(format!("{name} gets{suffix} #{id}"));
                run.say(format!("{name} ok #{id} {}", spaced(Some(held[index][key]).filter(|it| *it > 0))));
            }

            5..=7 => {
                run.restart(NODES[index]);
                for (suffix, value) in KEYS.iter().zip(&mut held[index]).filter(|(_, value)| **value > 0) {
                    if run.slips() {
                        *value = 0;
                    } else {
                        run.say(format!("{} holds{suffix} {value}", NODES[index]));
                    }
                }
            }

            _ => {
                if let Some((key, copy)) = run.any(&copies).filter(|(key, it)| *it > held[index][*key] || run.slips())
                {
                    held[index][key] = copy;
                    run.say(format!("{} holds{} {copy}", NODES[index], KEYS[key]));
                }
            }
        }
    }

    if run.one_in(4) {
        run.say("n3 crashes".to_owned());
    }
}

struct Call<'a> {
    client: &'a str,
    is_write: bool,
    key: &'a str,
    value: i64,
    began: usize,
    ended: usize,
}

fn calls(events: &[Event]) -> Vec<Call<'_>> {
    let calls = all(events, "ok").into_iter().map(|end| {
        let begin = last(events, &end.node, &["puts", "gets", "puts-y", "gets-y"], end.at).unwrap();
        let is_write = begin.verb.starts_with("puts");
        let value = if is_write { begin.number(1) } else { end.number(1) };

        Call { client: &end.node, is_write, key: &begin.verb[4..], value, began: begin.at, ended: end.at }
    });

    calls.collect()
}

/// Returns whether no read is behind an earlier call of its key that `counts`.
fn no_read_is_behind(events: &[Event], counts: fn(&Call, &Call) -> bool) -> bool {
    let calls = calls(events);
    let mut reads = pairs(&calls).filter(|(earlier, read)| !read.is_write && earlier.key == read.key);

    reads.all(|(earlier, read)| !counts(earlier, read) || earlier.value <= read.value)
}

#[test]
fn read_your_writes() {
    compare(ReadYourWrites, registers, |it| no_read_is_behind(it, |a, read| a.is_write && a.client == read.client));
}

#[test]
fn monotonic_reads() {
    compare(MonotonicReads, registers, |it| no_read_is_behind(it, |a, read| !a.is_write && a.client == read.client));
}

#[test]
fn linearizable() {
    compare(Linearizable, registers, |events| no_read_is_behind(events, |earlier, _| earlier.is_write));
}

fn has_interleaving(sessions: [&[&Call]; 2], store: [i64; 2]) -> bool {
    let can_go_on = |client: usize| {
        let Some((call, rest)) = sessions[client].split_first() else { return false };
        let (mut sessions, mut store) = (sessions, store);
        let value = &mut store[usize::from(call.key == KEYS[1])];

        let fits = call.is_write || *value == call.value;
        (sessions[client], *value) = (rest, call.value);
        fits && has_interleaving(sessions, store)
    };

    sessions.iter().all(|it| it.is_empty()) || can_go_on(0) || can_go_on(1)
}

#[test]
fn sequential_consistency() {
    compare(SequentiallyConsistent, registers, |events| {
        let calls = calls(events);
        let [one, other] = CLIENTS.map(|client| calls.iter().filter(|it| it.client == client).collect::<Vec<_>>());

        has_interleaving([&one, &other], [0; 2])
    });
}

#[test]
fn causal_consistency() {
    compare(CausallyConsistent, registers, |events| {
        let calls = calls(events);
        let is_source = |write: usize, read: usize| calls[write].is_write && calls[write].value == calls[read].value;
        let depends = closure(calls.len(), |a, b| a < b && (calls[a].client == calls[b].client || is_source(a, b)));

        let indexes: Vec<usize> = (0..calls.len()).collect();
        !pairs(&indexes).any(|(&write, &read)| {
            let is_overwritten =
                calls[read].value == 0 || (0..write).any(|it| is_source(it, read) && depends[it][write]);
            let is_pair = calls[write].is_write && !calls[read].is_write && calls[write].key == calls[read].key;

            is_pair && depends[write][read] && is_overwritten
        })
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

/// Returns whether no write takes effect without a cause: an earlier write or read of its client.
fn keeps_causes(events: &[Event], of_writes: bool) -> bool {
    let calls = calls(events);
    let changes: Vec<&Event> = events.iter().filter(|it| it.verb.starts_with("holds")).collect();

    let is_early = |cause: &Call, write: &Call| {
        if cause.key == write.key {
            return NODES.iter().any(|node| {
                let first =
                    |call: &Call| changes.iter().position(|it| it.node == *node && it.number(0) == call.value);
                first(write).is_some_and(|write| first(cause) > Some(write))
            });
        }

        let is_missed = pairs(&calls).any(|(shows, misses)| {
            let are_reads = !shows.is_write && !misses.is_write && shows.client == misses.client;
            are_reads && shows.value == write.value && misses.key == cause.key && misses.value < cause.value
        });

        is_missed
            && changes.iter().any(|it| {
                stored(events, &it.node, write.key, it.at + 1).contains(&write.value)
                    && held(events, &it.node, cause.key, it.at + 1) < cause.value
            })
    };

    !pairs(&calls).any(|(cause, write)| {
        let is_cause = cause.client == write.client && cause.is_write == of_writes && cause.value > 0;
        write.is_write && is_cause && is_early(cause, write)
    })
}

#[test]
fn monotonic_writes() {
    compare(MonotonicWrites, registers, |events| keeps_causes(events, true));
}

#[test]
fn writes_follow_reads() {
    compare(WritesFollowReads, registers, |events| keeps_causes(events, false));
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
        let is_kept =
            |write: &Call| NODES.iter().any(|node| held(events, node, write.key, events.len()) >= write.value);
        calls(events).iter().filter(|call| call.is_write).all(is_kept)
    });
}

#[test]
fn no_resurrection() {
    compare(NoResurrection, registers, |events| {
        let calls = calls(events);

        !events.iter().filter(|it| it.verb.starts_with("holds")).any(|back| {
            let (key, value) = (&back.verb[5..], back.number(0));
            let own: Vec<&Event> =
                since_boot(events, &back.node, back.at).into_iter().filter(|it| it.verb == back.verb).collect();

            let Some(dropped) = own.iter().rposition(|it| it.number(0) == value).and_then(|at| own.get(at + 1))
            else {
                return false;
            };
            let mut newer = calls.iter().filter(|it| it.is_write && it.key == key && it.value > value);
            newer.any(|it| it.began < dropped.at && it.ended < back.at)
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
        let fullest = (0..3).rev().max_by_key(|index| applied[*index].len()).unwrap();

        all(events, "ok").iter().all(|ok| {
            let has = |index: &usize| applied[*index].iter().any(|it| it.words[2] == ok.words[0]);
            has(&fullest) || (0..3).filter(has).count() >= 2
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
