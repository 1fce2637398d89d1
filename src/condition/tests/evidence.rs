//! Tests of conditions in the course of a run: their truth, and the evidence for it.

use super::{cluster, parsed};
use crate::{Data, Demand, Follower, World};
use pessimist_node::{Datum, EventId, Fact, SimTime, SortedSet, digest};
use std::sync::Arc;

fn record(fields: &[(&str, Data)]) -> Data {
    Data::Record("".into(), fields.iter().map(|(name, value)| ((*name).into(), value.clone())).collect())
}

/// Returns the first unmet need of a condition in a run in which n1 grants a lock to n2 and n3, and anna is 5.
fn lack(text: &str) -> Option<(Demand, String)> {
    let cluster = cluster();
    let mut follower = Follower::new(&cluster, &[Arc::new(parsed(text))]);
    follower.fact(SimTime(1), cluster.id(0), &Fact::Stored { key: "anna".into(), values: [Datum::Int(5)].into() });
    for step in 1..4 {
        let holder = if step == 1 { Data::None } else { Data::Node(cluster.id(step - 1)) };
        follower.set_state(cluster.id(0), record(&[("holder", holder), ("deadline", Data::None)]));
        for worker in 1..3 {
            follower.set_state(cluster.id(worker), record(&[("inside", Data::flag(step > worker))]));
        }
        follower.settle(EventId(step as u32), &SimTime(step as u64 * 1_000_000_000));
    }

    follower.fact(SimTime(4_000_000_000), cluster.id(1), &Fact::Decided { value: Datum::Int(1) });
    let needs = follower.observed(0, EventId(4), &SimTime(4_000_000_000)).needs(EventId(0));
    needs.into_iter().find(|need| !need.is_met).map(|need| (need.demand, need.lack))
}

#[test]
fn a_comparison_that_matters_needs_two_values_of_one_type() {
    for (text, demand, words) in [
        ("never a: a.inside and a.holder != a", Demand::ForAnyPass, "`a.holder != a` never had a value"),
        ("never a: a.holder != a and a.inside", Demand::ForAnyPass, "`a.inside` never had a value"),
        ("each a: if a.inside then a.holder = a", Demand::ForAnyPass, "`a.holder = a`"),
        ("time < 2s or read(anna) >= 99", Demand::ForAnyPass, "`read(anna) >= 99`"),
        ("ben >= 0", Demand::ForAnyPass, "`ben >= 0`"),
        ("n1.deadline < 5", Demand::ForAnyPass, "`n1.deadline < 5`"),
        ("not first(Decided) + 1 < time", Demand::ForAnyPass, "a time needs a unit"),
        ("count(Acquired) - count(Released) <= 1", Demand::IfTrue, "no node has declared the fact Acquired"),
        ("count('sold') <= 1", Demand::IfTrue, "no note has 'sold'"),
        ("time < 1000", Demand::Always, "a time needs a unit"),
        ("anna != '5'", Demand::Always, "different types"),
        ("n1.holder != 2", Demand::Always, "different types"),
        ("if anna = 6 then anna = 7", Demand::OfManyRuns, "its premise `anna = 6` was never true"),
        ("each Vote m: m.term = 1", Demand::OfManyRuns, "each Vote m"),
        ("count('sold') = 0", Demand::Remark, "no note has 'sold'"),
    ] {
        let found = lack(text);
        assert!(found.as_ref().is_some_and(|it| it.0 == demand && it.1.contains(words)), "{text}: {found:?}");
    }
}

#[test]
fn correct_conditions_have_their_evidence() {
    for text in [
        "never a, b: a.inside and b.inside",
        "each a: if a.inside then n1.holder = a",
        "n1.holder = none or n1.holder.inside",
        "n1.deadline != 5",
        "anna = 5 or ben = 5",
        "anna + ben = 5",
        "time >= 0",
        "time > 2s or count(Decided) <= 1",
        "count(Decided, n3) <= count(Decided) + count(Acquired)",
        "count(Acquired) + count(Released) = 0",
    ] {
        assert_eq!(lack(text), None, "{text}");
    }
}

#[test]
fn evidence_counts_only_from_the_moment_of_a_claim() {
    let cluster = cluster();
    let mut follower = Follower::new(&cluster, &[Arc::new(parsed("n1.size < 5"))]);
    for (event, state) in [(1, record(&[("size", Data::whole(1))])), (5, record(&[]))] {
        follower.set_state(cluster.id(0), state);
        follower.settle(EventId(event), &SimTime(1));
    }

    let observed = follower.observed(0, EventId(9), &SimTime(1));
    assert_eq!([0, 4, 5].map(|from| observed.needs(EventId(from))[0].is_met), [true, true, false]);
}

#[test]
fn following_a_run_agrees_with_judging_each_state_anew() {
    let cluster = cluster();
    let conditions = [
        "never a, b: a.x = 1 and b.x = 1",
        "each a: each b: if a.next = b then a.x <= b.x",
        "each a: never b: a.x + 2 = b.x",
        "each a: a.next.x > 0",
        "some a, b: a.x = 2 and b.next = a",
        "each client c: some b: b.x = c.x + 1",
        "most a: a.x = n1.x",
    ]
    .map(|text| Arc::new(parsed(text)));

    let mut follower = Follower::new(&cluster, &conditions);
    let mut states = vec![Data::None; cluster.len()];
    let mut seen = SortedSet::new();
    for step in 0..2000 {
        let [node, x, next] = [0, 1, 2].map(|part| digest(&(step, part)) as usize % 4);
        let fields = [("x", Data::whole(x as u64)), ("next", Data::Node(cluster.id(next)))];
        states[node] = record(if x == 3 { &[] } else { &fields });
        follower.set_state(cluster.id(node), states[node].clone());
        follower.settle(EventId(step), &SimTime(1));

        for (index, condition) in conditions.iter().enumerate() {
            let expected = condition.holds(&mut World::from_state(&cluster, &states, &[]));
            assert_eq!(follower.holds(index), expected, "{condition} in step {step}");
            seen.insert((index, expected));
        }
    }
    assert_eq!(seen.len(), 3 * conditions.len(), "each is true, false and unknown at some time");
}
