//! The report of a test that fails for lack of progress, for mistakes in our solution of `raft-b`.

use super::{Folder, assert_has, read};
use pessimist_testing::needs_python;

/// Makes these changes in the solution, and returns the report of one test.
fn report(name: &str, changes: &[(&str, &str)], test: &str) -> String {
    let folder = Folder::with_lab(name, "raft-b");
    folder.write("lab/main.py", &read("assignments/raft-b/python/main.py"));
    changes.iter().for_each(|(old, new)| folder.change("lab/main.py", old, new));
    folder.expect(1, &["test", "lab", "--only", test])
}

#[test]
fn a_missing_timer_is_named_and_a_call_of_the_plot_is_not_blamed() {
    needs_python!();
    let follows = "self.fact(\"BecameFollower\", term=self.term)\n";
    let with_timer = format!("{follows}            self.reset_election_timer()\n");
    let printed = report("stall timer", &[(&with_timer, follows)], "figure-8");

    assert_has(&printed, &["no effect", "s1 has no timer Election", "The steps of s1"]);
    assert!(!printed.contains("asks to write x=2"), "{printed}");
}

#[test]
#[ignore = "slow"]
fn a_miscounted_majority_gets_the_answer_of_why_not() {
    needs_python!();
    let printed =
        report("stall majority", &[("(len(stored) - 1) // 2]", "(len(stored) - 1) // 2 - 1]")], "longer-log");

    assert_has(&printed, &[": c2's x=2: unknown", "Why is entry 6 not committed", "n2 n3: 2 of 3; it needs 2"]);
    assert!(!printed.contains("\n  ends "), "{printed}");
}

#[test]
#[ignore = "slow"]
fn a_short_run_with_a_second_mistake_is_not_called_the_same_failure() {
    needs_python!();
    let counts_copies = ("if self.term_at(stored) == self.term:", "if True:");
    let first_line = "        for index, entry in enumerate(entries, first):\n";
    let truncates = format!("        if first <= len(self.log):\n            self.append(first, [])\n{first_line}");
    let printed = report("stall two", &[counts_copies, (first_line, &truncates)], "figure-8");

    assert_has(
        &printed,
        &[
            "LeaderCompleteness was broken",
            "ANOTHER RUN, which may show a second mistake",
            "drops its COMMITTED entry",
        ],
    );
}
