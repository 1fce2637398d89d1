//! Timestamps, estimates of the time, and snapshots.

use super::{CLIENTS, Event, NODES, Run, all, closure, compare, pairs, spaced};
use crate::Property::*;

/// Nodes with vector clocks, which a sloppy one does not merge or advance. Some messages are lost, and some arrive twice.
fn vector_clocks(run: &mut Run) {
    let mut clocks = [[0; 3]; 3];
    let mut sent: Vec<(usize, [usize; 3])> = Vec::new();

    for _ in 0..14 {
        let (index, node) = run.node();
        let clock = &mut clocks[index];

        if let Some((send, theirs)) = run.any(&sent).filter(|_| run.one_in(2)) {
            run.say(format!("{node} hears e{send}"));
            if !run.slips() {
                *clock = [0, 1, 2].map(|at| clock[at].max(theirs[at]));
            }
        }

        let owner = if run.slips() { run.below(3) } else { index };
        clock[owner] += 1;
        run.say(format!("{node} ticks {}", spaced(*clock)));

        if run.one_in(2) {
            sent.push((run.say(format!("{node} sends")), *clock));
        }
    }
}

/// Returns whether a rule holds for each two timestamps. It gets whether the first happened before the second, and is smaller.
fn for_all_stamps(events: &[Event], rule: fn(bool, bool) -> bool) -> bool {
    let happened_before = closure(events.len(), |from, to| {
        from < to && events[from].node == events[to].node
            || events[to].verb == "hears" && events[to].number(0) == from as i64
    });
    let is_smaller = |one: &Event, other: &Event| {
        one.words != other.words && one.numbers(0).iter().zip(other.numbers(0)).all(|(a, b)| *a <= b)
    };

    let stamps = all(events, "ticks");
    stamps
        .iter()
        .all(|one| stamps.iter().all(|other| rule(happened_before[one.at][other.at], is_smaller(one, other))))
}

#[test]
fn clock_condition() {
    compare(ClockCondition, vector_clocks, |events| for_all_stamps(events, |before, smaller| !before || smaller));
}

#[test]
fn strong_clock_condition() {
    compare(StrongClockCondition, vector_clocks, |events| {
        for_all_stamps(events, |before, smaller| before == smaller)
    });
}

/// Nodes state the time, and how far it may be off. Honest statements reach their limit.
fn timekeepers(run: &mut Run) {
    for _ in 0..6 {
        let ((_, node), limit) = (run.node(), run.below(4) as i64);
        let off = if run.slips() { limit + 1 } else { run.below(limit as usize + 1) as i64 };

        let now = run.say(format!("{node} stamps {off} 0 near {limit}")) as i64 + 1;
        let sign = if run.one_in(2) { 1 } else { -1 };
        run.say(format!("{node} estimates {} {limit}", now * 1_000_000 + sign * off));
    }
}

#[test]
fn timestamp_bound() {
    // All clocks show 0.
    compare(TimestampBound, timekeepers, |events| {
        all(events, "stamps").iter().all(|it| it.number(0) <= it.number(3))
    });
}

#[test]
fn clock_error() {
    compare(ClockError, timekeepers, |events| {
        all(events, "estimates").iter().all(|it| (it.number(0) - it.millis * 1_000_000).abs() <= it.number(1))
    });
}

/// Overlapping operations get the time of some moment in their course, or one from a clock that is behind.
fn stampers(run: &mut Run) {
    let mut open: [Option<(usize, bool)>; 2] = [None; 2];
    let mut ids = 0..;

    for now in 10..40 {
        let client = run.below(2);
        let name = CLIENTS[client];

        open[client] = match open[client] {
            None => {
                let id = ids.next().unwrap();
                run.say(format!("{name} puts #{id} {id}"));
                Some((id, false))
            }
            Some((id, false)) => {
                let time = now - if run.slips() { run.below(10) } else { 0 };
                run.say(format!("n1 stamps {time} 0 #{id}"));
                Some((id, true))
            }
            Some((id, true)) => {
                let ending = if run.one_in(5) { "gives-up" } else { "ok" };
                run.say(format!("{name} {ending} #{id}"));
                None
            }
        };
    }
}

#[test]
fn external_consistency() {
    compare(ExternalConsistency, stampers, |events| {
        pairs(&all(events, "stamps")).all(|(one, other)| {
            let find =
                |verb: &str, stamp: &Event| all(events, verb).into_iter().find(|it| it.words[0] == stamp.words[2]);
            let has_returned = find("ok", one).is_some_and(|end| end.at < find("puts", other).unwrap().at);

            !has_returned || one.number(0) < other.number(0)
        })
    });
}

/// Nodes send each other one coin at a time. A message from after its sender's record makes a careful receiver record first.
fn banks(run: &mut Run) {
    let (mut money, mut has_recorded, mut in_transit) = ([10; 3], [false; 3], [[0; 3]; 3]);
    let mut messages: Vec<(usize, usize, bool)> = Vec::new();

    for node in NODES {
        run.say(format!("{node} deposits 10"));
    }

    for step in 0.. {
        let (index, node) = run.node();
        let arrives = !messages.is_empty() && (step > 20 || run.one_in(2));
        let message = arrives.then(|| messages.remove(run.below(messages.len())));

        let is_forced = message.is_some_and(|(.., is_later)| is_later) && !run.slips();
        if !has_recorded[index] && (is_forced || step == 2 || step > 20 && !arrives) {
            // A boot stands for a handler of its own.
            run.say(format!("{node} boots"));
            run.say(format!("{node} records {}", money[index]));
            has_recorded[index] = true;
        }

        if let Some((send, from, is_later)) = message {
            run.say(format!("{node} hears e{send}"));
            money[index] += 1;
            in_transit[from][index] += usize::from(has_recorded[index] && !is_later);
        } else if step <= 20 {
            money[index] -= 1;
            messages.push((run.say(format!("{node} sends")), index, has_recorded[index]));
        } else if has_recorded == [true; 3] {
            break;
        }
    }

    for (from, channels) in NODES.iter().zip(in_transit) {
        for (to, amount) in NODES.iter().zip(channels) {
            run.say(format!("{to} found {amount} {from}"));
        }
    }
}

#[test]
fn consistent_cut() {
    compare(ConsistentCut, banks, |events| {
        let is_inside = |event: &Event| events[event.at..].iter().any(|it| it.is(&event.node, &["records"]));
        all(events, "hears").iter().all(|it| !is_inside(it) || is_inside(&events[it.number(0) as usize]))
    });
}

#[test]
fn money_conserved() {
    compare(MoneyConserved, banks, |events| {
        let sum = |verb: &str| all(events, verb).iter().map(|it| it.number(0)).sum::<i64>();
        sum("records") + sum("found") == sum("deposits")
    });
}
