//! Tests of the consistency properties that are judged from calls: textbook histories for each, and random histories of stores
//! that satisfy them.
//!
//! Each line is a call: the client, its beginning and end (no end if the outcome is unknown), and the operation.
//!
//! ```text
//! c1 0-5 x=1             c1 0- x=1          put, outcome unknown     c1 0-5 x=1!        failed
//! c2 6-7 x?1             c2 6-7 x?-         read nothing             c2 6-7 x?[1,2]     read a list, or siblings
//! c1 0-5 x+=1            c1 0-5 x=-         append, delete
//! ```

use super::calls::{call, datum, point};
use crate::Ending;
use crate::client_history::causal::causally_consistent;
use crate::client_history::sessions::{monotonic_reads, monotonic_writes, read_your_writes, writes_follow_reads};
use crate::client_history::staleness::staleness;
use crate::client_history::{Breach, Call};
use pessimist_node::{Datum, Key, Op, SortedMap};
use proptest::prelude::*;

fn calls(history: &str) -> Vec<Call> {
    let mut calls: Vec<Call> = Vec::new();
    for line in history.lines().map(str::trim).filter(|line| !line.is_empty()) {
        let [client, span, what] = line.split_whitespace().collect::<Vec<_>>()[..] else { panic!("{line:?}") };
        let (begin, end) = span.split_once('-').unwrap();
        let (op, value) = if let Some((key, value)) = what.split_once('?') {
            (Op::Get(key.into()), datum(value))
        } else if let Some((key, value)) = what.split_once("+=") {
            (Op::Append(key.into(), datum(value)), Datum::Absent)
        } else {
            let (key, value) = what.trim_end_matches('!').split_once('=').unwrap();
            let op = if value == "-" { Op::Delete(key.into()) } else { Op::Put(key.into(), datum(value)) };
            (op, Datum::Absent)
        };
        let ended = end.parse().ok();
        let ending = match ended {
            None => Ending::Unknown,
            Some(_) if what.ends_with('!') => Ending::Failed,
            Some(_) => Ending::Ok(value),
        };
        calls.push(call(client, op, begin.parse().unwrap(), ended, ending));
    }
    calls.sort_by_key(|call| call.invoked);
    calls
}

type Checker = fn(&[Call]) -> Result<Option<Breach>, String>;

const ALL: [Checker; 5] =
    [read_your_writes, monotonic_reads, monotonic_writes, writes_follow_reads, causally_consistent];

#[track_caller]
fn broken(checker: Checker, history: &str) -> String {
    let breach = checker(&calls(history)).unwrap().unwrap_or_else(|| panic!("kept by {history}"));
    assert!(!breach.seen.is_empty());
    breach.headline
}

#[track_caller]
fn kept(checkers: &[Checker], history: &str) {
    for checker in checkers {
        assert_eq!(checker(&calls(history)).unwrap(), None, "{history}");
    }
}

#[test]
fn a_client_goes_back_in_time_after_overlapping_reads() {
    // Neither the two writes nor the first two reads have an order.
    let overlapping = "c1 0-20 x=1 \n c2 1-21 x=2 \n c3 2-4 x?1 \n c3 3-5 x?2 \n";
    kept(&[monotonic_reads], &format!("{overlapping} c3 6-7 x?1 \n c3 8-9 x?1"));
    kept(&[monotonic_reads], &format!("{overlapping} c3 6-8 x?2 \n c3 7-9 x?1"));

    assert_eq!(
        broken(monotonic_reads, &format!("{overlapping} c3 6-7 x?2 \n c3 8-9 x?1")),
        "c3 read x=2, then x=1: the reads went back in time"
    );
}

#[test]
fn read_your_writes_in_registers() {
    let wrote = "c1 0-1 x=1 \n c2 2-3 x=2 \n";
    assert_eq!(broken(read_your_writes, &format!("{wrote} c2 4-5 x?1")), "c2 wrote x=2, then read x=1");
    assert_eq!(broken(read_your_writes, "c1 0-1 x=1 \n c1 2-3 x?-"), "c1 wrote x=1, then read x=nothing");
    kept(&ALL, &format!("{wrote} c2 4-5 x?2 \n c1 4-5 x?2"));
    // No violation: a later write of another client, an overlapping write, an unacknowledged write, another key, a deletion.
    kept(&ALL, "c1 0-1 x=1 \n c2 2-3 x=2 \n c1 4-5 x?2");
    kept(&ALL, "c1 0-9 x=1 \n c2 2-3 x=2 \n c2 4-5 x?1");
    kept(&[read_your_writes], "c1 0-1 x=1 \n c2 2- x=2 \n c2 4-5 x?1");
    kept(&[read_your_writes], "c1 0-1 x=1 \n c2 2-3 x=2! \n c2 4-5 x?1");
    kept(&ALL, "c1 0-1 x=1 \n c1 2-3 y?-");
    kept(&ALL, "c1 0-1 x=1 \n c2 0- x=- \n c1 2-3 x?-");
    // The read began before the write had ended.
    kept(&[read_your_writes], "c1 0-1 x=1 \n c2 2-5 x=2 \n c2 4-6 x?1");
    // The client's own deletion.
    broken(read_your_writes, "c1 0-1 x=1 \n c1 2-3 x=- \n c1 4-5 x?1");
}

#[test]
fn read_your_writes_among_siblings_and_in_lists() {
    kept(&ALL, "c1 0-1 x=1 \n c2 2-3 x=2 \n c1 4-5 x?[1,2] \n c2 4-5 x?[2]");
    broken(read_your_writes, "c1 0-1 x=1 \n c2 2-3 x=2 \n c3 2-3 x=3 \n c3 4-5 x?[1]");
    assert_eq!(
        broken(read_your_writes, "c1 0-1 x+=1 \n c2 0-1 x+=2 \n c1 2-3 x?[2]"),
        "c1 completed the append of 1 to x, then read x=[2]"
    );
    kept(&ALL, "c1 0-1 x+=1 \n c2 0-1 x+=2 \n c1 2-3 x?[2,1]");
    broken(read_your_writes, "c1 0-1 x+=1 \n c1 2-3 x?-");
}

#[test]
fn monotonic_reads_in_registers() {
    let back = broken(monotonic_reads, "c1 0-1 x=1 \n c2 2-3 x?1 \n c2 4-5 x?-");
    assert_eq!(back, "c2 read x=1, then x=nothing: the reads went back in time");
    broken(monotonic_reads, "c1 0-1 x=1 \n c1 2-3 x=2 \n c2 4-5 x?2 \n c2 6-7 x?1");
    // The order of the two writes is unknown, but it cannot change between reads.
    let two = "c1 0-9 x=1 \n c2 0-9 x=2 \n c3 1-2 x?1 \n c3 3-4 x?2 \n";
    kept(&ALL, two);
    broken(monotonic_reads, &format!("{two} c3 5-6 x?1"));
    // Another client may see another order, and overlapping reads have no order.
    kept(&[monotonic_reads], &format!("{two} c4 1-2 x?2 \n c4 3-4 x?1"));
    kept(&[monotonic_reads], "c1 0-1 x=1 \n c1 2-3 x=2 \n c2 4-7 x?2 \n c2 5-8 x?1");
    // A write whose outcome is unknown may take effect late.
    kept(&[monotonic_reads], "c1 0- x=1 \n c1 2-3 x=2 \n c2 4-5 x?2 \n c2 6-7 x?1");
    // The first write had taken effect before the second began, because a read had shown it.
    broken(monotonic_reads, "c1 0- x=1 \n c3 1-2 x?1 \n c1 3-4 x=2 \n c2 5-6 x?2 \n c2 7-8 x?1");
    // The value was deleted between the reads.
    kept(&[monotonic_reads], "c1 0-1 x=1 \n c2 2-3 x?1 \n c1 4-5 x=- \n c2 6-7 x?-");
    broken(monotonic_reads, "c1 0-1 x=- \n c1 2-3 x=1 \n c2 4-5 x?1 \n c2 6-7 x?-");
}

#[test]
fn monotonic_reads_of_lists() {
    let two = "c1 0-9 x+=1 \n c2 0-9 x+=2 \n c3 1-2 x?[1] \n";
    broken(monotonic_reads, &format!("{two} c3 3-4 x?[2]"));
    kept(&[monotonic_reads], &format!("{two} c3 3-4 x?[2,1]"));
    broken(monotonic_reads, &format!("{two} c3 3-4 x?-"));
}

#[test]
fn monotonic_writes_in_lists() {
    let two = "c1 0-1 x+=1 \n c1 2-3 x+=2 \n";
    let without = broken(monotonic_writes, &format!("{two} c2 4-5 x?[2]"));
    assert_eq!(without, "c2 read x=[2]: c1's append of 2 to x without the append of 1 to x");
    let before = broken(monotonic_writes, &format!("{two} c2 4-5 x?[2,1] \n c3 6-7 x?[2,1,3] \n c4 0-9 x+=3"));
    assert_eq!(before, "c2 read x=[2 1]: c1's append of 2 to x before the append of 1 to x");
    kept(&ALL, &format!("{two} c2 4-5 x?[1,2] \n c3 4-5 x?[1]"));
    kept(&ALL, "c1 0- x+=1 \n c1 2-3 x+=2 \n c2 4-5 x?[2,1]");
}

#[test]
fn writes_follow_reads_in_lists() {
    let answer = "c1 0-1 x+=1 \n c2 2-3 x?[1] \n c2 4-5 x+=2 \n";
    let without = broken(writes_follow_reads, &format!("{answer} c3 6-7 x?[2]"));
    assert_eq!(without, "c3 read x=[2]: c2's append of 2 to x without c1's append of 1 to x");
    broken(writes_follow_reads, &format!("{answer} c3 6-7 x?[2,1]"));
    kept(&ALL, &format!("{answer} c3 6-7 x?[1,2]"));
    // c2 had not seen the first append.
    kept(&ALL, "c1 0-1 x+=1 \n c2 2-3 x?- \n c2 4-5 x+=2 \n c3 6-7 x?[2,1]");
}

#[test]
fn the_order_of_writes_counts_across_keys() {
    let own = "c1 0-1 x=1 \n c1 2-3 y=2 \n c2 4-5 y?2 \n";
    assert_eq!(
        broken(monotonic_writes, &format!("{own} c2 6-7 x?-")),
        "c2 read y=2, then x=nothing: c1's y=2 without c1's x=1"
    );
    kept(&[monotonic_writes], &format!("{own} c2 6-7 x?1"));
    kept(&[monotonic_writes], &format!("{own} c3 6-7 x?-"));
    kept(&[writes_follow_reads], &format!("{own} c2 6-7 x?-"));

    broken(writes_follow_reads, "c1 0-1 x+=1 \n c2 2-3 x?[1] \n c2 4-5 y+=2 \n c3 6-7 y?[2] \n c3 8-9 x?-");
}

#[test]
fn causal_consistency() {
    // Bouajjani and others, section 3: WriteCOInitRead, WriteCORead, ThinAirRead, CyclicCO.
    let answer = "c1 0-1 x=1 \n c2 2-3 x?1 \n c2 4-5 y=1 \n c3 6-7 y?1 \n";
    let missed = broken(causally_consistent, &format!("{answer} c3 8-9 x?-"));
    assert_eq!(missed, "c3 read x=nothing, though the read may depend on c1's x=1");
    kept(&ALL, &format!("{answer} c3 8-9 x?1"));
    broken(causally_consistent, "c1 0-1 x=1 \n c2 2-3 x?1 \n c2 4-5 x=2 \n c3 6-7 x?2 \n c3 8-9 x?1");
    assert_eq!(broken(causally_consistent, "c1 0-1 x?7"), "c1 read x=7: nobody wrote 7");
    broken(causally_consistent, "c1 0-1 x?1 \n c1 2-3 y=1 \n c2 0-1 y?1 \n c2 2-3 x=1");
    // Concurrent writes may be seen in any order (figure 3 (b) of the paper, causal and no more).
    kept(&[causally_consistent], "c1 0-1 x=1 \n c2 0-1 x=2 \n c3 2-3 x?1 \n c3 4-5 x?2 \n c4 2-3 x?2 \n c4 4-5 x?1");
    // Real time does not matter, and a call with an unknown outcome need not have happened.
    kept(&[causally_consistent], "c1 0-1 x=1 \n c2 2-3 x?-");
    kept(&[causally_consistent], "c1 0- x=1 \n c1 2-3 y=1 \n c2 4-5 y?1 \n c2 6-7 x?-");
    // The read is explained if any deletion can explain it.
    kept(&[causally_consistent], "c1 0-1 x=1 \n c2 0- x=- \n c1 2-3 x?-");
    broken(causally_consistent, "c1 0-1 x=- \n c1 2-3 x=1 \n c1 4-5 x?-");
    // Lists and siblings.
    broken(causally_consistent, "c1 0-1 x+=1 \n c2 2-3 x?[1] \n c2 4-5 x+=2 \n c3 6-7 x?[2]");
    broken(causally_consistent, "c1 0-1 x+=1 \n c2 2-3 x?[1] \n c2 4-5 x+=2 \n c3 6-7 x?[2,1]");
    kept(&[causally_consistent], "c1 0-1 x=1 \n c2 0-1 x=2 \n c1 2-3 x?[1,2] \n c2 2-3 x?[2]");
}

#[test]
fn a_cycle_is_explained_step_by_step() {
    let breach =
        causally_consistent(&calls("c1 0-1 x?1 \n c1 2-3 y=1 \n c2 0-1 y?1 \n c2 2-3 x=1")).unwrap().unwrap();
    let lines: Vec<&str> = breach.seen.iter().map(|(line, _)| line.as_str()).collect();
    assert_eq!(lines.len(), 4, "{lines:?}");
    assert!(lines.contains(&"c1 read c2's x=1") && lines.contains(&"then c1 started y=1"), "{lines:?}");
}

#[test]
fn ambiguous_histories_are_not_judged() {
    let twice = read_your_writes(&calls("c1 0-1 x=1 \n c2 2-3 x=1")).unwrap_err();
    assert_eq!(twice, "two writes of x store 1, so a read does not show which it saw");
    assert!(monotonic_reads(&calls("c1 0-1 x=1 \n c2 2-3 x+=2")).is_err());
    // One of the two writes certainly took no effect.
    kept(&ALL, "c1 0-1 x=1! \n c2 2-3 x=1 \n c1 4-5 x?1");
}

#[test]
fn a_read_is_stale_if_it_misses_a_newer_write_that_was_acknowledged() {
    let wrote = "c1 0-1 x=1 \n c1 2-3 x=2 \n c1 4-5 x=3 \n";
    let reads =
        staleness(&calls(&format!("{wrote} c2 10-11 x?1 \n c2 12-13 x?3 \n c3 2-9 x?1 \n c4 6-7 x?-"))).unwrap();
    let found: Vec<bool> = reads.iter().map(|read| read.is_stale).collect();
    // Sorted by their beginnings: c3, c4, c2, c2. When c3 began, x=2 was not acknowledged yet.
    assert_eq!(found, [false, true, true, false]);
    // Of two overlapping writes neither is newer.
    assert!(!staleness(&calls("c1 0-5 x=1 \n c2 1-3 x=2 \n c3 6-7 x?1")).unwrap()[0].is_stale);
    assert!(staleness(&calls("c1 0-1 x+=1 \n c1 2-3 x+=2 \n c3 6-7 x?[1]")).unwrap()[0].is_stale);
}

/// One step of a random history: the client, and numbers that select its action and key.
type Step = (usize, u8, u8);

fn steps() -> impl Strategy<Value = Vec<Step>> {
    proptest::collection::vec((0..4usize, any::<u8>(), any::<u8>()), 1..300)
}

/// Creates an operation on the registers x and y or the list l. Every write stores a different value.
fn op(kind: u8, key: u8, fresh: i64) -> Op {
    let key: Key = ["x", "y", "l"][usize::from(key % 3)].into();
    match kind % 8 {
        0..4 => Op::Get(key),
        _ if &*key == "l" => Op::Append(key, Datum::Int(fresh)),
        4 => Op::Delete(key),
        _ => Op::Put(key, Datum::Int(fresh)),
    }
}

/// Creates overlapping calls to a linearizable store. Some clients give up; their calls may take effect before, later or never.
fn linearizable(steps: &[Step]) -> Vec<Call> {
    let mut store = pessimist_node::parts::store::Store::default();
    let mut calls: Vec<Call> = Vec::new();
    // The open call of each client, with its result if it has taken effect.
    let mut pending: SortedMap<usize, (usize, Option<Datum>)> = SortedMap::new();
    let mut late: Vec<usize> = Vec::new();
    let mut execute = |op: &Op| match store.execute(op) {
        pessimist_node::Outcome::Ok(value) => value,
        pessimist_node::Outcome::Failed => panic!("{op}"),
    };
    for (index, &(client, kind, key)) in steps.iter().enumerate() {
        let now = point(index as u32);
        match pending.remove(&client) {
            None => {
                pending.insert(client, (calls.len(), None));
                calls.push(call(
                    &format!("c{client}"),
                    op(kind, key, index as i64),
                    now.place,
                    None,
                    Ending::Pending,
                ));
            }
            Some((call, effect)) if kind % 16 == 15 => {
                (calls[call].ended, calls[call].ending) = (Some(now), Ending::Unknown);
                late.extend(effect.is_none().then_some(call));
            }
            Some((call, None)) => {
                let value = execute(&calls[call].op);
                pending.insert(client, (call, Some(value)));
            }
            Some((call, Some(value))) => (calls[call].ended, calls[call].ending) = (Some(now), Ending::Ok(value)),
        }
        if kind % 32 == 7 && !late.is_empty() {
            execute(&calls[late.remove(usize::from(key) % late.len())].op);
        }
    }
    calls
}

/// Creates calls to a causal store of four replicas with one client each. Writes reach the other replicas late, but never before
/// the writes that they depend on.
fn causal(steps: &[Step]) -> Vec<Call> {
    let mut calls: Vec<Call> = Vec::new();
    let mut stores = vec![pessimist_node::parts::store::Store::default(); 4];
    // For each replica, the writes that it has executed, in order. A new write depends on all of them.
    let mut done: Vec<Vec<usize>> = vec![Vec::new(); 4];
    let mut depends: SortedMap<usize, Vec<usize>> = SortedMap::new();
    for (index, &(client, kind, key)) in steps.iter().enumerate() {
        if kind % 2 == 0 {
            let ready = |write: &&usize| {
                !done[client].contains(write) && depends[write].iter().all(|cause| done[client].contains(cause))
            };
            let ready: Vec<usize> = depends.keys().filter(ready).copied().collect();
            if let Some(write) = ready.get(usize::from(key) % ready.len().max(1)) {
                stores[client].execute(&calls[*write].op);
                done[client].push(*write);
            }
            continue;
        }
        let op = op(kind / 2, key, index as i64);
        let pessimist_node::Outcome::Ok(value) = stores[client].execute(&op) else { panic!("{op}") };
        if !op.is_read() {
            depends.insert(calls.len(), done[client].clone());
            done[client].push(calls.len());
        }
        let invoked = 2 * index as u32;
        calls.push(call(&format!("c{client}"), op, invoked, Some(invoked + 1), Ending::Ok(value)));
    }
    calls
}

pessimist_testing::property_tests! {
    cases: 256;

    #[test]
    fn a_linearizable_store_satisfies_all_properties(steps in steps()) {
        let calls = linearizable(&steps);
        for checker in ALL {
            prop_assert_eq!(checker(&calls).unwrap(), None);
        }
        prop_assert!(staleness(&calls).unwrap().iter().all(|read| !read.is_stale));
    }

    #[test]
    fn a_causal_store_is_causally_consistent(steps in steps()) {
        let calls = causal(&steps);
        prop_assert_eq!(causally_consistent(&calls).unwrap(), None);
        // The order of a list's writes is fully known, so that no property needs real time.
        let lists: Vec<Call> = calls.into_iter().filter(|call| call.op.key().is_some_and(|key| &**key == "l")).collect();
        for checker in ALL {
            prop_assert_eq!(checker(&lists).unwrap(), None);
        }
    }
}
