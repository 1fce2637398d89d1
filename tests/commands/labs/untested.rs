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
