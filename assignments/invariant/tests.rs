//! The public tests. They read your conditions from `src/invariant.txt`.

use pessimist::course::{Lab, passed, snapshot};

fn lab() -> Lab {
    Lab::new(lab::registry(), env!("CARGO_MANIFEST_DIR"))
}

#[test]
fn the_prediction_is_correct() {
    snapshot!("two", lab::registry(), "scenarios/two.ron", [Acquired, Released]);
}

#[test]
fn the_conditions_are_true() {
    passed(lab().check_conditions("scenarios/three.ron"));
}

#[test]
fn the_promise_is_proved_for_two_clients() {
    passed(lab().prove("scenarios/two.ron"));
}

#[test]
fn the_promise_is_proved_for_three_clients() {
    passed(lab().prove("scenarios/three.ron"));
}
