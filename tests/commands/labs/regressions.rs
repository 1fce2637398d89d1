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
    for (command, unanswered) in [("hunt", "b receives Ask from a, and sends nothing"), ("explore", " 0.003 Ask")] {
        let folder = with_program("deadlock", PERMITS, TWO_CALLS);
        expect(&folder, 0, "run it.ron");
        assert_has(&expect(&folder, 1, &format!("{command} it.ron --test kept.ron")), &["WHY e", unanswered]);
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

        folder.write("main.py", &PERMITS.replace("Ask", "Request"));
        expect(&folder, 1, "run kept.ron");
        expect(&folder, 1, "test");

        folder.change("main.py", "self.op is None", "True");
        assert_has(&expect(&folder, 0, "test"), &["as a regression test", "events found nothing"]);
    }
}

/// Ben wrongly assumes that Unlock arrives before Open.
const DOOR: &str = r#"
from pessimist import Node, run

class Door(Node):
    def boot(self):
        self.unlocked = self.forced = False
        if self.me == "ann":
            self.set_timer("go", "10ms")
    def when_go(self):
        self.send("ben", "Unlock")
        self.send("ben", "Open")
    def on_Unlock(self, sender):
        self.unlocked = True
    def on_Open(self, sender):
        self.forced = not self.unlocked
run(Door)
"#;

fn door(test: &str, fields: &str) -> Folder {
    let head =
        r#"title: "t", protocol: Door(), cluster: {"peer": ["ann", "ben"]}, expect: [Always("not ben.forced")]"#;
    with_program(test, DOOR, &format!("Scenario({head}, {fields})"))
}

fn rename_the_timer_and_the_messages(folder: &Folder) {
    let program = DOOR.replace("\"go\"", "\"start\"").replace("when_go", "when_start");
    folder.write("main.py", &program.replace("Unlock", "Release").replace("Open", "Enter"));
}

#[test]
#[ignore = "slow"]
fn a_test_hunts_again_after_its_events_are_renamed() {
    pessimist_testing::needs_python!();
    let folder = door("hunts again", r#"faults: [], until: "100ms""#);
    expect(&folder, 1, "hunt it.ron --out found.ron --test hunted.ron");
    expect(&folder, 1, "explore it.ron --test explored.ron");
    expect(&folder, 0, "shrink found.ron --test shrunk.ron");
    expect(&folder, 0, "shrink hunted.ron --test twice.ron");

    rename_the_timer_and_the_messages(&folder);
    for file in ["hunted.ron", "explored.ron", "shrunk.ron", "twice.ron"] {
        let printed = expect(&folder, 1, &format!("run {file}"));
        assert_has(&printed, &["a new hunt finds a failure", &format!("hunt {file} --runs 1000")]);
    }
    assert_has(&expect(&folder, 1, "hunt hunted.ron --runs 1000"), &["timer start"]);

    folder.write("scenarios/kept.ron", &folder.read("hunted.ron"));
    assert_has(&expect(&folder, 1, "test"), &["FAILED", "a new hunt has found this one"]);

    folder.change("main.py", "not self.unlocked", "False");
    folder.change("hunted.ron", "events: 100000", "events: 500");
    assert_has(&expect(&folder, 0, "run hunted.ron"), &["a new hunt of 500 events found nothing"]);
}

#[test]
fn a_test_without_a_model_is_not_judged_if_too_little_happens() {
    pessimist_testing::needs_python!();
    let steps = r#"[Expire(node: "ann", timer: "go"), Deliver(kind: "Open", from: "ann", to: "ben")]"#;
    let folder = door("no model", &format!("schedule: (syncs: AtOnce, steps: {steps}), regression: true"));
    folder.write("scenarios/kept.ron", &folder.read("it.ron"));
    expect(&folder, 1, "run it.ron");

    rename_the_timer_and_the_messages(&folder);
    for command in ["run it.ron", "test"] {
        assert_has(&expect(&folder, 4, command), &["NOT JUDGED", "2 of its 2 steps cannot happen"]);
    }
}

#[test]
fn a_test_is_not_judged_if_its_model_names_an_unknown_message() {
    pessimist_testing::needs_python!();
    let folder = door(
        "outdated model",
        r#"faults: [(on: Message(kind: "Unlock"), do: Drop)], hunt: (delays: Bounded), network: (delay: "1ms", order: Fifo), until: "100ms""#,
    );
    expect(&folder, 1, "hunt it.ron --test kept.ron");

    folder.write("main.py", &DOOR.replace("Unlock", "Release"));
    folder.change("kept.ron", "events: 100000", "events: 500");
    assert_has(&expect(&folder, 4, "run kept.ron"), &["NOT JUDGED", "Unlock", "Correct the name"]);
}

#[test]
fn a_test_names_the_handlers_that_no_longer_run() {
    pessimist_testing::needs_python!();
    let folder = door("idle handlers", r#"faults: [], until: "100ms""#);
    expect(&folder, 1, "hunt it.ron --test kept.ron");
    folder.change("kept.ron", "events: 100000", "events: 500");
    folder.write("scenarios/kept.ron", &folder.read("kept.ron"));

    folder.change("main.py", "not self.unlocked", "False");
    assert!(!expect(&folder, 0, "run kept.ron").contains("no longer run"));

    folder.write("main.py", &DOOR.replace(r#"self.send("ben", "Open")"#, "pass"));
    for command in ["run kept.ron", "test"] {
        assert_has(&expect(&folder, 0, command), &["the handlers for message Open ran in the failing run"]);
    }

    let without_model = r#"until: "100ms", regression: true, hunt: (handlers: ["message Open", "timer go"])"#;
    folder.write("it.ron", &door("idle without a model", without_model).read("it.ron"));
    assert_has(&expect(&folder, 0, "run it.ron"), &["the handlers for message Open ran in the failing run"]);
}

#[test]
fn a_test_is_not_overwritten() {
    pessimist_testing::needs_python!();
    let folder = door("overwritten", r#"faults: [], until: "100ms""#);
    folder.write("kept.ron", "an earlier test");

    for command in ["hunt", "explore", "shrink"] {
        assert_has(&expect(&folder, 2, &format!("{command} it.ron --test kept.ron")), &["kept.ron exists"]);
    }
    assert_eq!(folder.read("kept.ron"), "an earlier test");
}

#[test]
#[ignore = "slow"]
fn the_test_for_a_published_bug_survives_a_new_name() {
    // The last value says whether the stored run misses the bug after the renaming. A find with times can still hit it.
    let renamings = [
        ("aodv-loop", "discover", "seek", false),
        ("three-phase", "enough", "deadline", false),
        ("termination", "Token", "Probe", true),
        ("akka-deltas", "Delta", "Change", true),
        ("riak-tombstone", "Store", "Keep", false),
    ];
    for (name, old, new, needs_hunt) in renamings {
        let folder = published("new name", name);
        expect(&folder, 1, "hunt it.ron --test kept.ron");

        let handler = |name: &str| format!("_{name}(");
        let source = folder.read("main.py").replace(&format!("{old:?}"), &format!("{new:?}"));
        folder.write("main.py", &source.replace(&handler(old), &handler(new)));

        let printed = expect(&folder, 1, "run kept.ron");
        assert_eq!(printed.contains("a new hunt finds a failure"), needs_hunt, "{name}: {printed}");

        folder.change("kept.ron", "bug: true", "bug: false");
        assert_has(&expect(&folder, 0, "run kept.ron"), &["events found nothing"]);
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
