//! A test that did not test gives no points: faults that never happen, searches at their limits, and facts without grounds.

use super::{Folder, assert_has};
use pessimist_testing::needs_python;

/// Returns a student's folder with one test. Its nodes `a`, `b` and `c` run a class with this body.
pub(super) fn lab(name: &str, body: &str, how: &str, fields: &str) -> Folder {
    let folder = Folder::new(name);
    folder.write("pessimist.py", pessimist::program::Language::Python.library().1);
    folder.write("pessimist.toml", "assignment = \"./own\"");
    folder.write("main.py", &format!("from pessimist import Node, run\nclass Own(Node):{body}\nrun(Own)\n"));
    folder.write("tests.txt", &format!("10 scenarios/one.ron {how} it works"));
    let head = r#"title: "One", protocol: Own(), cluster: {"node": ["a", "b", "c"]}, until: "1s""#;
    folder.write("scenarios/one.ron", &format!("Scenario({head}, {fields})"));
    folder
}

const APPOINTED: &str = "
    def boot(self):
        if self.me == 'a': self.fact('BecameLeader', term=1)";

/// Returns a folder whose only listed test passes, with these further files in `scenarios`.
fn lab_with_files(name: &str, files: &[(&str, &str)]) -> Folder {
    let folder = lab(name, APPOINTED, "once", "expect: [Holds(ElectionSafety)]");
    for (path, text) in files {
        folder.write(&format!("scenarios/{path}"), text);
    }
    folder
}

#[test]
#[ignore = "slow"]
fn each_test_in_a_folder_is_run_or_fails_with_the_reason() {
    needs_python!();
    const PASSES: &str = "def test_it(run):\n    run.wait(1)\n";
    const FALSE: &str =
        r#"Scenario(protocol: Own(), cluster: {"node": ["a"]}, until: "1s", expect: [AtLeast(Leaders, 2)])"#;
    const MADE: &str =
        "def make(n):\n    def test(run):\n        assert n == 2, 'it has run'\n    return test\ntest_it = make(1)";
    const SKIPPED: &str = "def skip(it):\n    return lambda run: None\n@skip\ndef test_it(run):\n    run.wait(1)";
    let twice = PASSES.repeat(2);
    let cases = [
        ("week/two/mine.ron", FALSE, "AtLeast(Leaders, 2)"),
        ("mine.RON", FALSE, "AtLeast(Leaders, 2)"),
        ("mine.ron.txt", FALSE, "its name ends with .txt"),
        ("one.py", "def  test_it (run):\n    assert False, 'it has run'", "it has run"),
        ("one.py", MADE, "it has run"),
        ("one.py", SKIPPED, "never uses run"),
        ("one.py", "async def test_it(run):\n    run.wait(1)", "test_it is async"),
        ("one.py", "def test_it(run):\n    yield run.wait(1)", "has returned a generator"),
        ("one.py", "class Tests:\n    def test_it(self, run):\n        run.wait(1)", "line 2 is indented"),
        ("one.py", "def test_it(run):\n    run.wait(1)\n    def test_more(run):\n        pass", "line 3 is indented"),
        ("one.py", &twice, "lines 1 and 3 both define test_it"),
        ("test_one.py", PASSES, "scenarios/test_one.ron"),
        ("One.py", PASSES, "scenarios/One.ron"),
        ("one.PY", PASSES, "expected a script in Python"),
        ("one.mjs", "export function test() {}", "expected a script in Python"),
    ];
    for (path, text, reason) in cases {
        let printed = lab_with_files("every test", &[(path, text)]).expect(1, &["test"]);
        assert_has(&printed, &[&format!("FAILED  scenarios/{path}"), reason]);
    }
}

#[test]
fn a_subfolder_has_scripts_helpers_and_snapshots_of_its_own() {
    needs_python!();
    let scenario =
        r#"Scenario(protocol: Own(), cluster: {"node": ["a"]}, until: "1s", expect: [AtLeast(Leaders, 1)])"#;
    let script = "'''\ndef test_in_a_text(run): ..\n'''\nfrom shared import test_step\ntest_times = [1, 2]\n\
                  def test_it(run):\n    test_step(run, test_times[0])\n";
    let files = [
        ("week/one.ron", scenario),
        ("week/two.ron", scenario),
        ("week/two.py", script),
        ("week/shared.py", "def test_step(run, time):\n    run.wait(time)\n"),
        ("notes.md", "def test_nothing(run): .."),
    ];
    let folder = lab_with_files("subfolder", &files);

    let printed = folder.expect(0, &["test", "--accept"]);
    assert_has(&printed, &["ok      scenarios/week/two.py::test_it", "4 of 4 tests passed"]);
    assert_has(&folder.read("snapshots/week/one.txt"), &["term 1"]);
}

#[test]
fn a_change_that_a_restart_makes_is_told_as_news() {
    needs_python!();
    let body = "
    def boot(self):
        starts = self.disk.get('starts', 0) + 1
        self.write(starts=starts)
        self.sync()
        self.fact('Changed', change=starts, after=[])
        for change in range(1, starts + 1):
            self.fact('Shown', change=change)";
    let fields = r#"faults: [(at: "10ms", lasting: "10ms", do: Crash("a"))], expect: [AtMost(Sent, 0)]"#;
    let folder = lab("news", body, "once", fields);

    // The restart shows the first change in e17, and the second in e18.
    let why = |event| folder.expect(0, &["why", "scenarios/one.ron", event, "--program", "."]);
    assert_has(&why("e17"), &["still has a change"]);
    assert_has(&why("e18"), &["takes in a change"]);
}

#[test]
#[ignore = "slow"]
fn a_fault_that_never_happens_fails_its_test() {
    needs_python!();
    let cases = [
        ("once", r#"at: "5ms", do: Crash(Leader)"#, "Crash(Leader) found no leader"),
        ("3 seeds", r#"every: "50ms", do: OneOf([(1, Isolate(Leader)), (1, Pause("b"))])"#, "found no leader"),
        ("3 seeds", r#"on: BecameLeader, do: Crash("b")"#, "waits for a fact BecameLeader"),
    ];
    for (how, fault, reason) in cases {
        let folder = lab("faults", APPOINTED, how, &format!("faults: [({fault})], expect: [AtMost(Sent, 0)]"));
        folder.expect(0, &["test"]);
        folder.change("main.py", "'a'", "'nobody'");
        assert_has(&folder.expect(1, &["test"]), &[reason]);
    }
    // This node leads in a quarter of the runs.
    let lucky = APPOINTED.replace("'a'", "self.choose(['w', 'x', 'y', 'a'])");
    lab("lucky", &lucky, "1 seeds", r#"faults: [(at: "5ms", do: Crash(Leader))], expect: [AtMost(Sent, 0)]"#)
        .expect(0, &["test"]);
    let twice = r#"faults: [(at: "5ms", do: Crash(Leader)), (at: "9ms", do: Pause(Leader))]"#;
    let folder = lab("faults", APPOINTED, "once", twice);
    let swept = folder.expect(0, &["sweep", "scenarios/one.ron", "--seeds", "2..5", "--program", "."]);
    assert_has(&swept, &["in 3 seeds, a fault found no node. In seed 2, the fault Pause(Leader)"]);
    let story = folder.expect(0, &["run", "scenarios/one.ron", "--program", "."]);
    assert_has(&story, &["NOTE  the fault Pause(Leader) has waited for a leader from 0.009 s"]);
}

#[test]
#[ignore = "slow"]
fn only_a_leader_with_votes_needs_a_majority() {
    needs_python!();
    let folder = lab("majority", APPOINTED, "2 seeds", "expect: [Holds(ElectionSafety)]");
    folder.expect(0, &["test"]);
    folder.change("main.py", "if self", "self.fact('Voted', term=1, candidate='a')\n        if self");
    assert_has(&folder.expect(1, &["test"]), &["a leads term 1 without a majority"]);
}

#[test]
#[ignore = "slow"]
fn random_walks_go_beyond_the_limit_of_a_search() {
    needs_python!();
    let counts = "
    def boot(self): self.on_Count(self.me, 0)
    def on_Count(self, sender, count):
        if count < 40: self.send(self.me, 'Count', count=count + 1)
        else: self.fact('Decided', value=1)";
    let explore = r#"explore: (states: 10, always: [Agreement], sometimes: ["nodes(Decided) = 3"])"#;
    let folder = lab("walks", counts, "search", explore);
    assert_has(&folder.expect(0, &["test"]), &["(only the first ", "and 100 random walks)"]);
    let distant = lab("long walks", &counts.replace("40", "90"), "search", &explore.replace("states", "depth"));
    assert_has(&distant.expect(0, &["test"]), &["and 120 random walks)"]);
    folder.change("main.py", "value=1", "value=self.me");
    assert_has(&folder.expect(1, &["test"]), &["A random walk there", "--manner walk"]);
    folder.change("main.py", "else:", "elif False:");
    assert_has(&folder.expect(1, &["test"]), &["and 2,000 random walks"]);
}

#[test]
#[ignore = "slow"]
fn each_snapshot_is_judged_also_if_they_overlap() {
    needs_python!();
    let bank = "
    def boot(self):
        self.money, self.open = 100, {}
        self.fact('Deposited', amount=100)
    def do_Do(self, op, task, value):
        if task == 'record': return self.record(value)
        self.money -= 1
        self.send(self.choose(self.others), 'Coin')
    def on_Coin(self, sender):
        self.money += 1
        for channels in self.open.values(): channels[sender] += 1
    def record(self, number):
        self.open[number] = dict.fromkeys(self.others, 0)
        for other in self.others: self.send(other, 'Marker', number=number)
        self.fact('Recorded', amount=self.money)
    def on_Marker(self, sender, number):
        if number not in self.open: self.record(number)
        self.fact('ChannelRecorded', from_=sender, amount=self.open[number][sender])";
    let fields = r#"network: (delay: Uniform("5ms", "30ms"), order: Fifo), expect: [Holds(ConsistentCut), Holds(MoneyConserved)],
        workload: [(every: "5ms", times: 30, by: Random, op: Do("pay")),
            (at: "50ms", by: "a", op: Do("record", 1)), (at: "52ms", by: "b", op: Do("record", 2))]"#;
    let folder = lab("snapshots", bank, "10 seeds", fields);
    folder.expect(0, &["test"]);
    folder.change("main.py", "amount=self.money", "amount=self.money + (number == 2)");
    assert_has(&folder.expect(1, &["test"]), &["the snapshot contains 303 of 300"]);
}

#[test]
#[ignore = "slow"]
fn a_long_list_is_still_a_list() {
    needs_python!();
    let grows = "
    def boot(self):
        self.log = list(range(300))
        self.set_timer('tick', 100)
    def when_tick(self):
        assert type(self.log) is list
        self.log.append(0)
        self.set_timer('tick', 100)";
    lab("long list", grows, "once", "expect: [AtMost(Sent, 0)]").expect(0, &["test"]);
}
