//! The assignment `invariant`: the points that a file of conditions gets.

use crate::modules::invariant::solution::registry;
use crate::{PUBLIC_SEEDS, assignment, findings};
use pessimist::course::Lab;
use std::fs;

pub const FILE: &str = "src/invariant.txt";
pub const SOLUTION: &str = include_str!("../../assignments/invariant/solution.txt");

/// Returns the points for these conditions, and the text of all findings.
fn graded(what: &str, conditions: &str) -> (u32, String) {
    let found = findings(assignment("invariant"), what, PUBLIC_SEEDS, |folder| {
        fs::write(folder.join(FILE), conditions).unwrap();
        Lab::new(registry(), folder).watched_from_outside(|_| {})
    });
    let missed: u32 = found.iter().map(|(test, _)| test.points).sum();
    (100 - missed, found.iter().map(|(_, finding)| format!("{finding}\n")).collect())
}

#[test]
fn true_conditions_without_a_proof_get_ten_points() {
    let (points, text) = graded("true", "never Grant m, Grant n\n");
    assert_eq!(points, 10, "{text}");
    assert!(text.contains("not inductive") && !text.contains("hidden/"), "{text}");
}

#[test]
fn the_promise_must_be_proved_even_if_the_file_leaves_it_out() {
    assert_eq!(graded("inductive", "each Grant m: m.from = s\n").0, 10);
}

#[test]
fn a_false_or_mistyped_condition_gets_no_points_and_its_line_is_named() {
    for (condition, told) in [("never a: a.state = holds", "is false"), ("each a: a.stat = idle", "has a mistake")] {
        let (points, text) = graded("wrong", &format!("# mine\r\n{condition}\r\n"));
        assert_eq!(points, 0, "{text}");
        assert!(text.contains(told) && text.contains("src/invariant.txt:2"), "{text}");
    }
}

#[test]
fn a_proof_for_the_public_clusters_alone_fails_the_hidden_test() {
    let (points, text) = graded("small", &format!("{SOLUTION}length(s.waiting) <= 3\n"));
    assert_eq!(points, 60, "{text}");
}
