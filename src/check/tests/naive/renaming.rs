//! A verdict depends on what the nodes do, and not on their names or on their order in the cluster.

use super::{CLIENTS, NODES};
use crate::tests::dsl::{broken, judge};
use crate::{Property, definition_of};

/// All other orders of [`NODES`].
const ORDERS: [[&str; 3]; 5] =
    [["n1", "n3", "n2"], ["n2", "n1", "n3"], ["n2", "n3", "n1"], ["n3", "n1", "n2"], ["n3", "n2", "n1"]];

/// Returns a history in which the nodes have swapped their names. Ten consecutive seeds give ten different ways.
fn renamed(lines: &[String], seed: u64) -> String {
    let nodes = ORDERS[seed as usize % ORDERS.len()];
    let clients = if seed.is_multiple_of(2) { CLIENTS } else { ["c2", "c1"] };
    let names: Vec<(&str, &str)> = NODES.into_iter().zip(nodes).chain(CLIENTS.into_iter().zip(clients)).collect();

    let rename_line = |line: &String| {
        let words = line.split(' ').map(|word| names.iter().find(|(old, _)| *old == word).map_or(word, |it| it.1));
        words.collect::<Vec<_>>().join(" ")
    };
    lines.iter().map(rename_line).collect::<Vec<_>>().join("\n")
}

/// Requires that every property has the same verdict after the nodes of a history are renamed. The history was made for `own`.
pub(super) fn assert_same_verdicts(own: Property, lines: &[String], seed: u64) {
    let histories = [lines.join("\n"), renamed(lines, seed)];
    let judges = histories.each_ref().map(|history| judge(history));

    // A search for an order of reads and writes takes too long in the long histories of other properties.
    let is_affordable = |property: &Property| *property == own || !definition_of(*property).is_searched;

    for property in Property::ALL.iter().copied().filter(is_affordable) {
        let [before, after] = judges.each_ref().map(|judge| judge.check(property));
        let is_same = match (&before, &after) {
            (Ok(before), Ok(after)) => before.is_some() == after.is_some(),
            _ => before.is_err() && after.is_err(),
        };

        let [history, other] = &histories;
        assert!(is_same, "{property}, seed {seed}: {before:?}\n{history}\n\nafter renaming: {after:?}\n{other}");
    }
}

/// Requires that a history breaks `AcksDurable` under all names, and that the violation names the node that lacks the write.
#[track_caller]
fn assert_is_lost(history: &str, lacking: &str) {
    let violation = broken(Property::AcksDurable, history);
    assert!(format!("{:?}", violation.seen).contains(lacking), "{violation:?}");

    let lines: Vec<String> = history.lines().map(str::to_owned).collect();
    for seed in 0..10 {
        assert_same_verdicts(Property::AcksDurable, &lines, seed);
    }
}

#[test]
fn each_node_that_has_applied_the_most_must_have_a_write() {
    assert_is_lost(
        "c1 puts #0 1
         n1 applies 1 a #0
         c1 ok #0
         c1 puts #1 2
         n2 applies 1 b #1",
        "neither a majority nor n2",
    );
}

#[test]
fn each_leader_of_the_last_term_must_have_a_write() {
    assert_is_lost(
        "n1 leads 1
         n2 leads 1
         c1 puts #0 1
         n2 applies 1 a #0
         c1 ok #0",
        "n1, which leads",
    );
}
