//! Finds that are kept as tests, and liveness in hunts.

use super::hunts::{expect, published, with_program};
use super::{Folder, assert_has, read};

/// Each of two nodes asks the other for a permit. With the bug, they wait for each other if they ask at the same time.
const PERMITS: &str = r#"
from pessimist import Node, run

class Permits(Node):
    def boot(self):
        self.op = None
    def do_Acquire(self, op, key):
        self.op = op
        self.send(self.others[0], "Ask")
    def on_Ask(self, sender):
        if self.op is None:
            self.send(sender, "Permit")
    def on_Permit(self, sender):
        self.done(self.op)
        self.op = None
run(Permits)
"#;

const TWO_CALLS: &str = r#"Scenario(title: "t", protocol: Permits(), cluster: {"node": ["a", "b"]}, faults: [], until: "100ms",
    workload: [(label: "first", at: "1ms", by: "a", op: Acquire("l")), (label: "second", at: "30ms", by: "b", op: Acquire("l"))],
    expect: [Ok("first")], explore: (eventually: [Ok("first")]))"#;

#[test]
#[ignore = "slow"]
fn a_deadlock_is_found_and_kept() {
    for command in ["hunt", "explore"] {
        let folder = with_program("deadlock", PERMITS, TWO_CALLS);
        expect(&folder, 0, "run it.ron");
        assert_has(&expect(&folder, 1, &format!("{command} it.ron --test kept.ron")), &["WHY e", "gets Ask"]);
        assert_has(&folder.read("kept.ron"), &["\"first\"", "\"second\"", "regression: true"]);
        expect(&folder, 1, "run kept.ron");

        folder.change("main.py", "self.op is None", "True");
        expect(&folder, 0, "run kept.ron");
        assert_has(&expect(&folder, 0, "hunt it.ron --runs 100"), &["each call only has to end"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_test_survives_a_fix_that_renames_its_messages() {
    for command in ["hunt", "explore"] {
        let folder = with_program("renamed", PERMITS, TWO_CALLS);
        expect(&folder, 1, &format!("{command} it.ron --test kept.ron"));
        folder.write("scenarios/kept.ron", &folder.read("kept.ron"));
        folder.expect(1, &["test"]);

        folder.write("main.py", &PERMITS.replace("self.op is None", "True").replace("Ask", "Request"));
        assert_has(&expect(&folder, 0, "test"), &["as a regression test", "cannot happen any more"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_shrunk_lease_keeps_its_times() {
    let folder = published("times", "lease-start");
    expect(&folder, 1, "hunt it.ron --out found.ron");
    expect(&folder, 0, "shrink found.ron --test kept.ron");
    assert!(!folder.read("kept.ron").contains("schedule"));
    fails_only_with_the_bug(&folder);
}

#[track_caller]
fn fails_only_with_the_bug(folder: &Folder) {
    expect(folder, 1, "run kept.ron");
    folder.change("kept.ron", "bug: true", "bug: false");
    expect(folder, 0, "run kept.ron");
}

#[test]
#[ignore = "slow"]
fn the_guide_to_snapshots_shows_what_happens() {
    let page = read("book/src/snapshot-tests.md");
    let mut blocks = page.split("```").filter_map(|block| block.strip_prefix("text\n"));
    let folder = Folder::new("snapshot guide");
    folder.expect(0, &["new", "tea", "--protocol", "Tea", "--language", "python"]);
    let test = |status, more: &[&str]| folder.expect(status, &[&["test", "tea", "--only", "first"], more].concat());

    test(0, &["--accept"]);
    assert_has(&folder.read("tea/snapshots/first.txt"), &[blocks.next().unwrap()]);
    folder.change("tea/main.py", "self.sync()", "self.sync(); self.fact('Decided', value=value)");
    assert_has(&test(1, &[]), &Vec::from_iter(blocks.next().unwrap().lines()));

    let script = page.split("```").find_map(|block| block.strip_prefix("python\n")).unwrap();
    folder.write("tea/scenarios/first.py", script);
    assert_has(&test(0, &["--accept"]), &["first.py::test_ben_reads_it"]);
    folder.change("tea/scenarios/first.py", "== 7", "== 8");
    assert_has(&test(1, &[]), &["first.py"]);
}

mod soak {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn the_test_for_a_published_bug_passes_with_its_fix() {
        let names =
            ["aodv-loop", "craq-versions", "maekawa-deadlock", "termination", "three-phase", "zookeeper-cache"];
        for name in pessimist_testing::portion(names, 2) {
            let folder = published("kept", name);
            expect(&folder, 1, "hunt it.ron --test kept.ron");
            fails_only_with_the_bug(&folder);
        }
    }
}
