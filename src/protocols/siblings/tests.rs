//! Tests of the three clocks in the case in which they differ: two clients use one server.

use super::{Clocks, Held};
use crate::bench::node;
use crate::versions::VersionVector;
use pessimist_node::Datum;

/// Lets two clients write in turns, each with the context of its own last write. Returns the values after each write.
fn by_turns(clocks: Clocks, writes: i64, server_of: impl Fn(i64) -> usize) -> Vec<Vec<i64>> {
    let mut held = [Held::new(clocks), Held::new(clocks)];
    let mut contexts = [VersionVector::default(), VersionVector::default()];
    let int = |value: Datum| if let Datum::Int(number) = value { number } else { panic!("{value}") };
    let write = |number: i64| {
        let (client, at) = ((number % 2) as usize, server_of(number));
        held[at].put(&contexts[client], node(at), Datum::Int(number));
        contexts[client] = held[at].context();
        let other = held[at].clone();
        held[1 - at].sync(&other);
        held[at].values().into_iter().map(int).collect()
    };
    (1..=writes).map(write).collect()
}

#[test]
fn a_vector_for_each_value_loses_writes() {
    assert_eq!(
        by_turns(Clocks::OfEachValue, 4, |_| 0),
        [[1], [2], [3], [4]],
        "the writer of 2 never saw 1, and that of 3 never saw 2"
    );
}

#[test]
fn with_one_vector_for_all_values_siblings_explode() {
    let held = by_turns(Clocks::OfAllValues, 5, |_| 0);
    assert_eq!(held[4], [1, 2, 3, 4, 5], "the writer of 3 had seen 1, but its context could not show it");
}

#[test]
fn dots_keep_the_values_that_the_writer_had_not_seen() {
    assert_eq!(by_turns(Clocks::Dotted, 5, |_| 0), [vec![1], vec![1, 2], vec![2, 3], vec![3, 4], vec![4, 5]]);
}

#[test]
fn clients_with_separate_servers_need_no_dots() {
    let apart = |number: i64| (number % 2) as usize;
    let sorted = |clocks| -> Vec<Vec<i64>> {
        let mut held = by_turns(clocks, 5, apart);
        held.iter_mut().for_each(|values| values.sort_unstable());
        held
    };
    assert_eq!(sorted(Clocks::OfEachValue), sorted(Clocks::Dotted));
}
