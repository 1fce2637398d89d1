//! No mark depends on luck: a test waits for what it needs, a seed that misses its plot costs nothing, and a check measures the rest.

use super::untested::lab;
use super::{Folder, assert_has};
use pessimist_testing::needs_python;

/// `a` leads after a random time of up to 300 ms. In half of the runs, `b` follows it at 500 ms.
const SLOW_ELECTIONS: &str = "
    def boot(self):
        if self.me == 'a': self.set_timer('lead', ('1ms', '300ms'))
        if self.me == 'b' and self.choose([True, False]): self.set_timer('lead', '500ms')
    def when_lead(self):
        self.fact('BecameLeader', term=1 if self.me == 'a' else 2)
        self.send('c', 'Hello')
    def on_Hello(self, sender): pass";

#[test]
#[ignore = "slow"]
fn a_seed_in_which_a_fault_waits_in_vain_costs_nothing() {
    needs_python!();
    let fields = r#"faults: [(label: "one", at: "5ms", do: Crash(Leader)), (label: "two", at: "400ms", do: Isolate(Leader)),
            (label: "next", on: Fired("two"), after: "1ms", do: Mark)],
        expect: [Eventually(that: HasLeader, after: "next"), Sometimes(AtLeast(Leaders, 2))]"#;
    let folder = lab("waits", SLOW_ELECTIONS, "30 seeds", fields);
    folder.expect(0, &["test"]);
    let swept = folder.expect(0, &["sweep", "scenarios/one.ron", "--seeds", "0..30", "--program", "."]);
    assert_has(&swept, &["0 not, 13 with nothing to judge", "has waited for a leader from 0.400 s"]);

    // If no seed has the plot, the test has shown nothing.
    folder.change("main.py", "[True, False]", "[False]");
    assert_has(&folder.expect(4, &["test"]), &["waiting for a leader"]);
}

#[test]
#[ignore = "slow"]
fn a_further_fault_that_waits_excuses_no_failure() {
    // "early" waits for the first leader. Both writes time out, and the read is the only entry that needs "last".
    let scenario = |further: &str, claim: &str| {
        format!(
            r#"Scenario(title: "Waits", protocol: Raft, cluster: {{"replica": ["n1", "n2", "n3"], "client": ["c"]}}, until: "1020ms",
               workload: [(label: "first", at: "1ms", by: "c", op: Put("x", 1), timeout: "1us"),
                 (label: "second", on: Fired("early"), by: "c", op: Put("x", 2), timeout: "1us"),
                 (label: "read", on: Fired("last"), by: "c", op: Get("x"))],
               faults: [(label: "early", at: "0ms", do: Pause(Leader), lasting: "1ms"), {further}
                 (label: "last", at: "1010ms", do: Crash(Leader))],
               expect: [{claim}])"#
        )
    };
    let claims = [
        ("AtLeast(Leaders, 9)", "at least 9 expected"),
        (r#"Eventually(that: HasLeader, after: Ok("second"))"#, "never happened"),
        (r#"Eventually(that: Ok("read"), after: Ok("first"))"#, "never happened"),
    ];

    let folder = Folder::new("further fault");
    for (claim, reason) in claims {
        // After the further crash, "last" waits until the end.
        for further in ["", r#"(at: "1s", do: Crash(Leader)),"#] {
            folder.write("waits.ron", &scenario(further, claim));
            assert_has(&folder.expect(1, &["sweep", "waits.ron", "--seeds", "0..5"]), &[reason]);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_stall_is_still_a_failure_if_a_fault_waits_because_of_it() {
    needs_python!();
    let fields = r#"faults: [(label: "one", at: "5ms", do: Crash(Leader)), (at: "400ms", do: Isolate(Leader))],
        expect: [Eventually(that: HasLeader, after: "one", within: "600ms")]"#;
    let folder = lab("stall", SLOW_ELECTIONS, "30 seeds", fields);
    assert_has(&folder.expect(1, &["test"]), &["not reached"]);
}

#[test]
#[ignore = "slow"]
fn a_deadline_that_a_late_fault_moves_beyond_the_end_is_not_judged() {
    needs_python!();
    // `c` decides 800 ms after `a` was elected, which can be after the end. Its timer keeps the run alive.
    let body = SLOW_ELECTIONS.replace("pass", "self.set_timer(sender, '800ms')")
        + "\n    def when_a(self): self.fact('Decided', value=1)\n    def when_b(self): pass";
    let fields = r#"faults: [(label: "one", at: "0ms", do: Pause(Leader))],
        expect: [Eventually(that: "nodes(Decided) = 1", after: "one", within: "810ms")]"#;
    let folder = lab("late", &body, "30 seeds", fields);
    folder.expect(0, &["test"]);

    folder.change("main.py", "'800ms'", "'820ms'");
    assert_has(&folder.expect(1, &["test"]), &["within 810 ms after \"one\": not in the remaining"]);
}

#[test]
#[ignore = "slow"]
fn a_guard_is_judged_over_all_seeds() {
    needs_python!();
    for how in ["once", "1 seeds", "30 seeds"] {
        let rare = SLOW_ELECTIONS.replace("[True, False]", "[False, False, True]");
        let folder = lab("guard", &rare, how, "expect: [Holds(ElectionSafety), Sometimes(AtLeast(Leaders, 2))]");
        folder.expect(0, &["test"]);

        folder.change("main.py", "[False, False, True]", "[False]");
        assert_has(&folder.expect(1, &["test"]), &["gets far enough", "Sometimes(AtLeast(Leaders, 2))"]);
        let swept = folder.expect(0, &["sweep", "scenarios/one.ron", "--seeds", "0..5", "--program", "."]);
        assert_has(&swept, &["no seed meets Sometimes(AtLeast(Leaders, 2))"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_script_goes_on_only_after_its_fault_has_found_a_leader() {
    needs_python!();
    let folder = lab("script waits", SLOW_ELECTIONS, "once", "expect: [Holds(ElectionSafety)]");
    folder.write("tests.txt", "10 scenarios/one.py::check 10 seeds it waits");
    folder.write(
        "scenarios/one.py",
        "def check(run):\n    run.fault('Crash(Leader)')\n    assert [it.time for it in run.facts()] == [run.now]\n",
    );
    folder.expect(0, &["test"]);
}

#[test]
#[ignore = "slow"]
fn a_check_finds_a_failure_beyond_the_seeds_of_a_grading() {
    needs_python!();
    let folder = Folder::new("luck");
    folder.expect(0, &["assignment", "new", "own"]);
    folder.write("own/python/mistakes.txt", "");
    folder.write("own/python/samples.txt", "");
    folder.write(
        "own/tests.txt",
        "50 scenarios/coin.ron 8 seeds an answer comes\n50 scenarios/first.ron once it is right",
    );

    // The first seed that loses a message is 9. A check always tries at least half as many seeds again, so up to 11.
    let scenario = |expect: &str| {
        format!(
            r#"Scenario(title: "A coin", protocol: Register(), cluster: {{"server": ["s"], "client": ["c"]}}, until: "20ms",
               network: (delay: "1ms", loss: 0.1), workload: [(at: "1ms", by: "c", op: Put("x", 1))], expect: [{expect}])"#
        )
    };
    folder.write("own/scenarios/coin.ron", &scenario("AtLeast(Returned, 1)"));
    let printed = folder.expect(1, &["assignment", "check", "own"]);
    assert_has(
        &printed,
        &["the solution passes 2 tests", "with other seeds, the solution loses points", "coin.ron, seed 9:"],
    );

    folder.write("own/scenarios/coin.ron", &scenario("Sometimes(AtLeast(Returned, 1))"));
    assert_has(&folder.expect(0, &["assignment", "check", "own"]), &["no test fails in ", "a grading uses 8\n"]);
}
