//! Hunts in users' own protocols: the bugs in `tests/published`, false alarms, and a hunt as a test of an assignment.

use super::{Folder, assert_has, read};
use pessimist::program::Language;

/// A sender that repeats a message until it is confirmed, and a receiver that suspects it after 50 ms of silence.
const PROGRAM: &str = r#"
from pessimist import Node, run

class Own(Node):
    defaults = {"repeats": True}
    def boot(self):
        self.heard, self.suspects = False, False
        self.set_timer(*(["send", "1ms"] if self.me == "a" else ["suspect", "50ms"]))
    def when_send(self):
        self.send("b", "Hello")
        # <solution>
        if self.settings["repeats"]:
            self.set_timer("send", "80ms")
        # </solution>
    def when_suspect(self):
        self.suspects = not self.heard
    def on_Hello(self, sender):
        self.heard = True
        self.send(sender, "Thanks")
    def on_Thanks(self, sender):
        self.stop_timer("send")
run(Own)
"#;

const LIVENESS: &str = r#"explore: (drops: Any), expect: [Eventually(that: "b.heard")], hunt: ()"#;

fn scenario(fields: &str) -> String {
    let variants = r#"variants: {"once": (protocol: (repeats: false))}"#;
    format!(
        r#"Scenario(title: "t", protocol: Own(repeats: true), cluster: {{"node": ["a", "b"]}}, until: "100ms", {fields}, {variants})"#
    )
}

pub fn with_program(name: &str, program: &str, scenario: &str) -> Folder {
    let folder = Folder::new(&format!("hunt {name}"));
    folder.write("pessimist.py", Language::Python.library().1);
    folder.write("main.py", program);
    folder.write("it.ron", scenario);
    folder
}

pub fn published(test: &str, name: &str) -> Folder {
    let [program, scenario] = ["py", "ron"].map(|end| read(&format!("tests/published/{name}.{end}")));
    with_program(&format!("{test} {name}"), &program, &scenario)
}

/// Runs a command with the program, and returns its output on one line.
#[track_caller]
pub fn expect(folder: &Folder, status: i32, line: &str) -> String {
    let printed = folder.expect(status, &Vec::from_iter(line.split(' ').chain(["--program", "main.py"])));
    pessimist_testing::on_one_line(&printed)
}

#[test]
#[ignore = "slow"]
fn a_find_on_ordered_links_is_short_and_the_same_on_any_threads() {
    let folder = published("ordered", "craq-versions");
    let [one, three] = [1, 3].map(|jobs| {
        let printed = expect(&folder, 1, &format!("hunt it.ron --jobs {jobs} --out found.ron"));
        assert_has(&printed, &["SHRUNK from", " steps ", "WHY e"]);
        folder.read("found.ron")
    });
    assert_eq!(one, three);
    assert!(one.contains("schedule:") && one.lines().count() < 50 && !one.contains("Drop("), "{one}");
    assert_has(&expect(&folder, 0, "run found.ron"), &["BROKEN"]);
    expect(&folder, 0, "hunt it.ron --variant fixed --runs 100");
}

#[test]
#[ignore = "slow"]
fn a_fault_stays_on_its_message_if_earlier_operations_go() {
    let folder = published("targets", "lease-start");
    let scenario = r#"Scenario(title: "t", protocol: Lease(), cluster: {"replica": ["n1", "n2"], "client": ["c1", "c2"]},
        contacts: {"c1": "n1", "c2": "n2"}, network: (delay: "5ms"), expect: [Holds(Linearizable)], until: "2s",
        workload: [(at: "1ms", by: "c2", op: Get("x")), (at: "300ms", by: "c2", op: Get("x")), (at: "600ms", by: "c2", op: Get("x")),
            (at: "810ms", by: "c1", op: Put("x", 1)), (at: "830ms", by: "c2", op: Get("x"))],
        faults: [(on: Message(kind: "Grant", from: "n1", to: "n2"), nth: 3, do: Arrive("31ms 17ns"))])"#;
    folder.write("it.ron", scenario);
    expect(&folder, 0, "shrink it.ron --out small.ron");
    let small = folder.read("small.ron");
    assert_eq!(small.matches("op:").count(), 3, "a read, a write and the stale read:\n{small}");
    assert!(small.contains("Arrive(") && !small.contains("ns\""), "{small}");
}

#[test]
#[ignore = "slow"]
fn a_find_needs_each_of_its_operations_and_faults() {
    let folder = published("needed", "lease-start");
    expect(&folder, 1, "hunt it.ron --out found.ron");
    let found = folder.read("found.ron");
    assert!(found.contains("Arrive(") && !found.contains("ns\""), "{found}");

    // If the first read is retried at the server, the client needs one more read to return to the cache.
    assert!((3..=4).contains(&found.matches("op:").count()), "{found}");
    for entry in found.lines().filter(|line| line.contains("op:") || line.contains("do:")) {
        folder.write("less.ron", &found.replacen(entry, "", 1));
        assert_has(&expect(&folder, 1, "run less.ron"), &["the scenario expects to break Linearizable"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_timer_with_the_number_of_a_request_keeps_no_earlier_requests() {
    let folder = Folder::new("hunt timers");
    folder.write("it.ron", &read("benches/planted/hints.ron"));
    folder.expect(1, &["hunt", "it.ron", "--variant", "forgets-hints", "--out", "found.ron"]);
    let found = folder.read("found.ron");
    assert_eq!(found.matches("op:").count(), 1, "{found}");
}

#[test]
#[ignore = "slow"]
fn liveness_fails_only_after_a_calm_end() {
    let folder = with_program("calm", PROGRAM, &scenario(LIVENESS));
    expect(&folder, 0, "hunt it.ron --runs 2000");
    let printed = expect(&folder, 1, "hunt it.ron --variant once --out found.ron");
    assert_has(&printed, &["FOUND BROKEN Eventually", "Hello from a to b is lost [fault 1]"]);

    folder.change("main.py", r#"self.settings["repeats"]"#, "True");
    let fixed = expect(&folder, 1, "run found.ron");
    assert_has(&fixed, &["held b.heard", "BROKEN only an expectation: the scenario expects to break this condition"]);
    assert_eq!(fixed.matches("BROKEN").count(), 1, "{fixed}");
}

#[test]
#[ignore = "slow"]
fn equal_initial_states_are_no_convergence() {
    let program = PROGRAM
        .replace("False, False", "False, False; self.fact('Stored', key='x', values=[0])")
        .replace(r#""Hello")"#, "'Hello'); self.fact('Stored', key='x', values=[1])")
        .replace("heard = True", "heard = True; self.fact('Stored', key='x', values=[1])");
    let folder = with_program("equal", &program, &scenario(&LIVENESS.replace(r#""b.heard""#, "Converged")));
    assert_has(&expect(&folder, 0, "run it.ron"), &["all nodes equal after they first diverged"]);
    expect(&folder, 0, "hunt it.ron --runs 500");
    expect(&folder, 1, "hunt it.ron --variant once --out found.ron");
    assert_has(&expect(&folder, 0, "run found.ron"), &["shown all nodes equal", "not reached"]);

    // The last write has no time to spread.
    folder.change("main.py", "self.suspects = not self.heard", "self.fact('Stored', key='x', values=[2])");
    folder.change("it.ron", "100ms", "51ms");
    expect(&folder, 0, "run it.ron");
}

#[test]
#[ignore = "slow"]
fn a_lost_message_must_be_sent_again_although_others_of_its_kind_have_arrived() {
    let parts = "from pessimist import Node, run\nclass Own(Node):\n    defaults = {'repeats': True}\n    \
        def do_Get(self, op, key): self.send('b', 'Part')\n    def on_Part(self, sender): self.send('a', 'Next')\n    \
        def on_Next(self, sender): self.send('b', 'Part')\nrun(Own)";
    let fields = r#"workload: [(label: "r", at: "1ms", by: "a", op: Get("x"))],
        faults: [(on: Message(kind: "Part"), nth: 6, do: Drop)]"#;
    let printed = expect(&with_program("parts", parts, &scenario(fields)), 0, "why-not it.ron returned r");
    assert_has(&printed, &["IT TAKES That Part is sent again"]);
}

#[test]
#[ignore = "slow"]
fn the_story_of_a_short_run_tells_each_operation() {
    let program = PROGRAM.replace("run(Own)", "    def do_Get(self, op, key): pass\nrun(Own)");
    let fields =
        r#"workload: [(every: "9ms", times: 4, by: "a", op: Get("x")), (at: "60ms", by: "b", op: Get("y"))]"#;
    assert_has(&expect(&with_program("told", &program, &scenario(fields)), 0, "run it.ron"), &["b asks to read y"]);
}

#[test]
#[ignore = "slow"]
fn a_story_tells_the_belief_of_an_old_leader_only_if_nodes_declare_other_roles() {
    // The many messages keep the story from telling each step.
    let leads = "from pessimist import Node, run\nclass Own(Node):\n    defaults = {'repeats': True}\n    \
        def boot(self): self.send('a' if self.me == 'b' else 'b', 'Tick')\n    def on_Tick(self, sender): self.boot()\n    \
        def do_Put(self, op, key, value): self.fact('BecameLeader', term=value)\nrun(Own)";
    let fields = r#"workload: [(at: "20ms", by: "a", op: Put("x", 1)), (at: "50ms", by: "b", op: Put("x", 2))]"#;
    let folder = with_program("belief", leads, &scenario(fields));
    assert_has(&expect(&folder, 0, "run it.ron"), &["a has led term 1, and has not reported that it stepped down"]);

    folder.change("main.py", "self.fact(", "self.fact('BecameFollower', term=value); self.fact(");
    assert_has(&expect(&folder, 0, "run it.ron"), &["it believes that it still leads term 1"]);
}

#[test]
#[ignore = "slow"]
fn the_advice_for_an_unchecked_condition_works() {
    let fields = format!(r#"faults: [(at: "50ms", lasting: "1ms", do: Crash("a"))], {LIVENESS}"#);
    let folder = with_program("advice", PROGRAM, &scenario(&fields));
    assert_has(&expect(&folder, 4, "hunt it.ron --variant once"), &["NOT CHECKED", "after: End"]);
    folder.change("it.ron", r#""b.heard""#, r#""b.heard", after: End"#);
    expect(&folder, 1, "hunt it.ron --variant once");
}

#[test]
#[ignore = "slow"]
fn the_workload_ends_early_unless_a_claim_waits_for_it() {
    // Each write repairs the damage of the one before, and the scenario has many.
    let folder = published("workload", "elastic-resync");
    folder.change("it.ron", r#"Exponential("150ms")"#, r#"Exponential("30ms")"#);
    assert_has(&expect(&folder, 1, "hunt it.ron --runs 5000"), &["FOUND BROKEN Eventually"]);

    let counts = "from pessimist import Node, run\nclass Own(Node):\n    defaults = {'repeats': True}\n    \
        def boot(self): self.count = 0\n    def do_Get(self, op, key): self.count += 1\nrun(Own)";
    let fields = r#"faults: [], workload: [(every: "1ms", by: "a", op: Get("x"))],
        expect: [Eventually(that: "some node x: x.count > 90")]"#;
    expect(&with_program("counts", counts, &scenario(fields)), 0, "hunt it.ron --runs 300");
}

#[test]
#[ignore = "slow"]
fn an_early_end_of_the_workload_is_not_blamed_on_the_protocol() {
    let batches = "from pessimist import Node, run\nclass Own(Node):\n    defaults = {'repeats': True}\n    \
        def boot(self): self.open = 0\n    def do_Get(self, op, key): self.open = (self.open + 1) % 10\nrun(Own)";
    let fields = r#"faults: [(label: "quiet", at: "90ms", do: Mark)], workload: [(every: "1ms", times: 50, by: "a", op: Get("x"))],
        expect: [Eventually(that: "each node x: x.open = 0", after: "quiet")]"#;
    let folder = with_program("batches", batches, &scenario(fields));
    expect(&folder, 0, "hunt it.ron --runs 300");

    folder.change("main.py", "% 10", "% 11");
    expect(&folder, 1, "hunt it.ron --runs 300");
}

#[test]
#[ignore = "slow"]
fn a_condition_gets_the_further_operations_that_it_waits_for() {
    let counts = "from pessimist import Node, run\nclass Own(Node):\n    defaults = {'repeats': True}\n    \
        def boot(self): self.count = 0\n    def do_Get(self, op, key): self.send('b', 'Add')\n    \
        def on_Add(self, sender): self.count += 1\nrun(Own)";
    let fields = r#"explore: (drops: Any), workload: [(every: "9ms", by: "a", op: Get("x"))],
        expect: [Eventually(that: "b.count >= 9")]"#;
    let folder = with_program("further", counts, &scenario(fields));
    expect(&folder, 0, "hunt it.ron --runs 300");

    folder.change("it.ron", r#""9ms","#, r#""9ms", until: "99ms","#);
    expect(&folder, 1, "hunt it.ron --runs 300");
}

#[test]
#[ignore = "slow"]
fn a_condition_that_only_needs_further_operations_hides_no_other_failure() {
    let counts = "from pessimist import Node, run\nclass Own(Node):\n    defaults = {'repeats': True}\n    \
        def boot(self): self.count, self.first = 0, False\n    \
        def do_Get(self, op, key): self.count += 1; self.send('b', 'Add', number=self.count)\n    \
        def on_Add(self, sender, number): self.count += 1; self.first |= number == 1\nrun(Own)";
    // The run has ten operations, so each loss that breaks the second condition also delays the first.
    let fields = r#"explore: (drops: Any), workload: [(every: "9ms 400us", by: "a", op: Get("x"))],
        expect: [Eventually(that: "b.count >= 10"), Eventually(that: "b.first")]"#;
    let printed = expect(&with_program("hidden", counts, &scenario(fields)), 1, "hunt it.ron --runs 300");
    assert_has(&printed, &["FOUND BROKEN Eventually: b.first"]);
}

#[test]
#[ignore = "slow"]
fn only_the_python_library_gets_bytecode() {
    let folder = with_program("bytecode", &format!("import own{PROGRAM}"), &scenario(LIVENESS));
    folder.write("own.py", "");
    expect(&folder, 0, "run it.ron");
    let files = std::fs::read_dir(folder.0.join("__pycache__")).unwrap().flatten();
    let names = Vec::from_iter(files.map(|it| it.file_name().into_string().unwrap()));
    assert!(matches!(&names[..], [name] if name.starts_with("pessimist.")), "{names:?}");
}

#[test]
#[ignore = "slow"]
fn the_workload_goes_on_if_an_invariant_needs_it() {
    let renews = "    def do_Get(self, op, key): self.set_timer('suspect', '50ms')\nrun(Own)";
    let program = PROGRAM.replace("run(Own)", renews).replace("not self.heard", "True");
    let fields =
        r#"faults: [], workload: [(every: "9ms", by: "b", op: Get("x"))], expect: [Always("not b.suspects")]"#;
    let folder = with_program("renewed", &program, &scenario(fields));
    expect(&folder, 0, "hunt it.ron --runs 300");

    // Now only the first operation makes further ones necessary.
    folder.change("main.py", r#"["suspect", "50ms"]"#, r#"["suspect", "9s"]"#);
    expect(&folder, 0, "hunt it.ron --runs 300");
}

#[test]
#[ignore = "slow"]
fn a_find_with_a_late_message_says_so_and_bounded_delays_exclude_it() {
    // The condition names a, so that shrinking keeps this node and its late message.
    let fields = r#"faults: [], expect: [Always("a.heard or not b.suspects")], hunt: (delays: Any)"#;
    let folder = with_program("late", PROGRAM, &scenario(fields));
    assert_has(&expect(&folder, 1, "hunt it.ron"), &["later than the scenario's network allows (5ms)"]);
    folder.change("it.ron", "Any", "Bounded");
    assert_has(&expect(&folder, 0, "hunt it.ron --runs 500"), &["but not late"]);
}

#[test]
#[ignore = "slow"]
fn the_note_about_a_late_message_describes_the_short_run() {
    // A cut is enough to make b suspect, so shrinking can remove the late messages of a find.
    let fields = r#"faults: [(every: "20ms", lasting: "60ms", do: Isolate("b"))], expect: [Always("a.heard or not b.suspects")], hunt: (down: 1)"#;
    let folder = with_program("late or cut", PROGRAM, &scenario(fields));
    for seed in 0..6 {
        let printed = expect(&folder, 1, &format!("hunt it.ron --seed {seed} --out found.ron"));
        assert!(!printed.contains("needs a message") || folder.read("found.ron").contains("Arrive("), "{printed}");
    }
}

#[test]
#[ignore = "slow"]
fn an_assignment_can_ask_for_a_hunt() {
    let folder = Folder::new("hunt assignment");
    folder.write("own/handout.md", "# One");
    folder.write("own/python/main.py", PROGRAM);
    folder.write("own/python/pessimist.py", Language::Python.library().1);
    folder.write("own/scenarios/it.ron", &scenario(LIVENESS));
    folder.write("own/tests.txt", "1 scenarios/it.ron 9 seeds it arrives");
    assert_has(&folder.expect(3, &["test", "own"]), &["write `hunt N steps`"]);
    folder.change("own/tests.txt", "9 seeds", "hunt 30000 steps");
    folder.expect(0, &["test", "own"]);

    folder.expect(0, &["new", "ann", "--assignment", "./own"]);
    assert_has(&folder.expect(1, &["test", "ann"]), &["FAILED  it arrives", "it-found.ron"]);
    folder.expect(1, &["run", "ann/.pessimist/it-found.ron", "--program", "ann"]);
    let grade = ["grade", "ann", "--assignment", "./own", "--secret", "a secret of some length", "--format", "json"];
    assert_has(&String::from_utf8(folder.command(&grade).output().unwrap().stdout).unwrap(), &["found-it.ron"]);
}

#[test]
#[ignore = "slow"]
fn the_guide_shows_what_its_commands_print() {
    let page = read("book/src/find-a-bug.md");
    let blocks = |start| page.split("```").filter_map(move |block| block.strip_prefix(start));
    let folder = with_program("guide", blocks("python").next().unwrap(), "");
    folder.write("scenarios/lock.ron", blocks("ron").next().unwrap());
    for (index, block) in blocks("shell-session\n$ pessimist ").enumerate() {
        if index == 2 {
            expect(&folder, 1, "run scenarios/late-grant.ron");
            folder.change("main.py", "self.inside = True", "self.inside |= attempt == self.attempt");
        }

        let (command, shown) = block.split_once('\n').unwrap();
        let printed = folder.expect(i32::from(index == 1), &Vec::from_iter(command.split(' ')));
        assert_has(&printed, &Vec::from_iter(shown.split("...\n")));
    }
}

#[test]
#[ignore = "slow"]
fn the_chart_of_a_published_bug_has_the_step_with_the_mistake() {
    let mistakes = [
        ("craq-versions", "[versions.1 is removed]"),
        ("paxos-promise", "[vote[0]: 2 -> 1]"),
        ("read-index", "Get key x reads.1 [n2]"),
        ("termination", "announced: false -> true"),
        ("three-phase", "timer enough"),
        ("zab-epoch", "NewLeader epoch 2"),
    ];
    for (name, mistake) in mistakes {
        let folder = published("chart", name);
        folder.write("known.ron", &read(&format!("tests/published/{name}-known.ron")));
        assert_has(&expect(&folder, 1, "run known.ron"), &[mistake]);
    }
}

mod soak {
    use super::*;
    use pessimist_testing::{portion, seed};

    #[test]
    #[ignore = "slow"]
    fn each_published_bug_is_real_and_no_hunt_accuses_its_fix() {
        let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/published")).unwrap().flatten();
        let mut names =
            Vec::from_iter(files.filter_map(|it| Some(it.file_name().to_str()?.strip_suffix(".py")?.to_owned())));
        names.sort();
        assert!(names.len() >= 20);

        for name in portion(names, 4) {
            let folder = published("fixed", &name);
            folder.write("known.ron", &read(&format!("tests/published/{name}-known.ron")));
            expect(&folder, 1, "run known.ron");
            expect(&folder, 0, "run known.ron --variant fixed");
            expect(&folder, 0, &format!("hunt it.ron --variant fixed --runs 500 --seed {}", seed()));
        }
    }

    #[test]
    #[ignore = "slow"]
    fn deep_bugs_are_found() {
        let name = portion(["paxos-promise", "zab-epoch", "raft-figure-8", "raft-membership"], 1)[0];
        let folder = published("deep", name);

        // A hunt can miss a bug with one seed.
        let is_found = pessimist_testing::seeds(5).any(|seed| {
            let hunt = ["hunt", "it.ron", "--program", "main.py", "--seed", &seed.to_string()];
            pessimist_testing::finish(&mut folder.command(&hunt)).0 == 1
        });
        assert!(is_found, "{name}");
    }
}
