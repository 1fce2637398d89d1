//! Proofs about small programs whose true and false conditions are known.

use super::{execute, folder, write};

/// A node that changes its fields in three ticks.
const PROGRAM: &str = r#"
from pessimist import Node, run

class Ticks(Node):
    def boot(self):
        self.ticks, self.value = 0, FIRST
        self.set_timer("tick", "1ms")

    def when_tick(self):
        if self.ticks < 3:
            self.ticks, self.value = self.ticks + 1, NEXT
            self.set_timer("tick", "1ms")

run(Ticks)
"#;

const SCENARIO: &str = r#"Scenario(title: "t", protocol: Ticks(), cluster: {"node": ["n1", "n2"]}, until: "1s")"#;

#[test]
fn only_inductive_conditions_are_proved() {
    pessimist_testing::needs_python!();
    let folder = folder("proofs");
    let scenario = write(&folder, "s.ron", SCENARIO);
    let by_ticks =
        &*format!("each a: {}", [0, 1, 2, 3].map(|n| format!("a.ticks = {n} and a.value = {}", 3 * n)).join(" or "));
    let cases = [
        ("0", "self.value + 3", "never a: a.value = 7", 1, "NOT INDUCTIVE"),
        ("0", "self.value + 3", by_ticks, 0, "ticks 0..3, value 0..9"),
        ("0.5", "self.value - 0.25", "never a: a.value < 0", 1, "FALSE"),
        ("0.5", "self.value - 0.25", "each a: a.value >= -0.25", 0, "a field has fractions"),
        (
            "'x'",
            "'y' if self.me == 'n1' else 'Y'",
            "each a, b: if a.ticks = 3 and b.ticks = 3 then a.value = b.value",
            1,
            "FALSE",
        ),
        ("'x' if self.me == 'n1' else 'y'", "self.value", "n1.value != y", 0, "PROVED"),
        ("'x' if self.me == 'n1' else 'y'", "self.value", "n1.value = y", 1, "FALSE"),
        ("'x'", "'y' if 1 / 0 else 'x'", "never a: a.value = y", 1, "ZeroDivisionError"),
        ("set()", "{self.me}", "never a: a.value > 1", 3, "length("),
    ];
    for (first, next, condition, expected, part) in pessimist_testing::sample(cases, 3) {
        let program = write(&folder, "main.py", &PROGRAM.replace("FIRST", first).replace("NEXT", next));
        let (status, text) = execute(&["prove", &scenario, "--program", &program, condition]);
        assert!(status == expected && text.contains(part), "{condition}: status {status}\n{text}");
    }
}

#[test]
fn a_search_does_not_pass_a_condition_that_it_never_knows() {
    pessimist_testing::needs_python!();
    let folder = folder("never-known");
    let program = write(&folder, "main.py", &PROGRAM.replace("FIRST", "0").replace("NEXT", "1"));
    for condition in ["n1.role = leader", "each.term = 99"] {
        let claim = format!("explore: (timeouts: 2), expect: [Always({condition:?})], until");
        let scenario = write(&folder, "s.ron", &SCENARIO.replace("until", &claim));
        let (status, text) = execute(&["explore", &scenario, "--program", &program]);
        assert!(status == 4 && text.contains("NOT JUDGED") && text.contains("never had"), "{condition}: {text}");
    }
}
