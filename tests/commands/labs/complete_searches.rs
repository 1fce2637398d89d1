//! Small protocols in Python about which "held" or "PROVED" would be false, and the words with which `explore` reports them.

use super::{Folder, assert_has};

/// Returns a folder with the protocol `P`, whose class has this body, and with the scenario `it.ron` for the nodes a and b.
fn folder(name: &str, body: &str, fields: &str) -> Folder {
    let folder = Folder::new(&format!("complete search {name}"));
    folder.expect(0, &["new", "p", "--protocol", "P", "--language", "python"]);

    folder
        .write("p/main.py", &format!("from pessimist import Node, condition, run\n\nclass P(Node):{body}\nrun(P)\n"));
    let cluster = r#"cluster: {"node": ["a", "b"]}"#;
    folder.write("it.ron", &format!(r#"Scenario(title: "It", protocol: P(), {cluster}, until: "1s", {fields})"#));
    folder
}

/// Runs a command with the protocol, and returns its output on one line.
fn output(folder: &Folder, status: i32, command: &str) -> String {
    let words: Vec<&str> = command.split(' ').chain(["--program", "p"]).collect();
    pessimist_testing::on_one_line(&folder.expect(status, &words))
}

const OWN_VOTE: &str = r#"
    def boot(self):
        self.vote = self.choose(["yes", "no"])
        self.fact("Decided", value=self.vote)
"#;

#[test]
#[ignore = "slow"]
fn choices_in_the_first_boot_are_tried_and_kept() {
    pessimist_testing::needs_python!();
    let folder = folder("votes", OWN_VOTE, r#"expect: [Holds(Agreement)], prove: ["each x, y: x.vote = y.vote"]"#);

    for manner in ["breadth", "depth", "walk"] {
        let found = output(&folder, 1, &format!("explore it.ron --manner {manner} --out found.ron"));
        assert_has(&found, &["Agreement is broken in 0 steps", "a boots and chooses item", "DECIDES \"no\""]);
    }
    assert_has(&output(&folder, 1, "prove it.ron"), &["FALSE. Condition 1 is false at the start"]);

    // The file has the choices, so its seed does not matter.
    output(&folder, 0, "shrink found.ron --out small.ron");
    for seed in 0..6 {
        assert_has(&output(&folder, 0, &format!("run found.ron --seed {seed}")), &["Agreement broken, as expected"]);
    }
    assert_has(&output(&folder, 0, "run small.ron"), &["Agreement broken, as expected"]);
}

#[test]
fn too_many_choices_are_refused() {
    pessimist_testing::needs_python!();
    let body = OWN_VOTE.replace(r#"["yes", "no"]"#, "range(100_000)");
    let folder = folder("many", &body, "expect: [Holds(Agreement)]");
    assert_has(&output(&folder, 1, "explore it.ron"), &["a has too many choices at its start"]);
}

/// The node b ignores a request that comes before `Open`.
const DOOR: &str = r#"
    def boot(self):
        self.is_open, self.beats = False, 0

    def do_Get(self, op, key):
        self.send("b", "Open")
        self.send("b", "Ask", op=op)

    def on_Open(self, sender):
        self.is_open = True

    def on_Ask(self, sender, op):
        if self.is_open:
            self.send(sender, "Answer", op=op)

    def on_Answer(self, sender, op):
        self.stop_timer("beat")
        self.done(op, 1)

    def when_beat(self):
        self.beats += 1
        self.set_timer("beat", "10ms")
"#;

const READ: &str = r#"workload: [(at: "1ms", by: "a", op: Get("x"), label: "read")]"#;

#[test]
fn an_ignored_request_gets_no_second_chance() {
    pessimist_testing::needs_python!();
    let fields = format!(r#"{READ}, explore: (timeouts: 1, eventually: [Ok("read")])"#);
    let found = output(&folder("door", DOOR, &fields), 1, "explore it.ron");
    assert_has(&found, &[r#"BROKEN Ok("read"): some run never reaches it"#]);

    // With a timer that is always set, the run that hangs has no end.
    let beating =
        DOOR.replace(r#"self.send("b", "Open")"#, r#"self.send("b", "Open"); self.set_timer("beat", "10ms")"#);
    let cut_short = output(&folder("beats", &beating, &fields), 0, "explore it.ron");
    assert_has(
        &cut_short,
        &["which are not all", r#"NOT CHECKED runs that have not reached Ok("read") after 1 timeout"#],
    );

    let endless = beating.replace(r#"self.stop_timer("beat")"#, "pass");
    let unjudged = output(&folder("endless", &endless, &fields), 4, "explore it.ron");
    assert_has(&unjudged, &["NOT JUDGED", "no run ends"]);
}

#[test]
fn a_run_does_not_count_on_a_crash() {
    pessimist_testing::needs_python!();
    let body = r#"
    def boot(self):
        if self.disk.get("has_run"):
            self.fact("BecameLeader", term=1)
        self.write(has_run=True)
        self.sync()
"#;
    let fields = "explore: (crashes: 1, syncs: AtOnce, eventually: [HasLeader])";
    assert_has(&output(&folder("crash", body, fields), 1, "explore it.ron"), &["no event but a crash is possible"]);
}

#[test]
fn a_condition_sees_that_a_message_is_gone() {
    pessimist_testing::needs_python!();
    let body = r#"
    def boot(self):
        self.balance, self.newest = 10, 0
        for number in (1, 2) if self.me == "a" else ():
            self.balance -= 1
            self.send("b", "Coin", number=number)

    def on_Coin(self, sender, number):
        if number > self.newest:
            self.newest, self.balance = number, self.balance + 1

@condition
def conserved(nodes, in_flight):
    total = sum(node.balance for node in nodes.values()) + len(in_flight)
    assert total == 20, f"the total is {total}"
"#;
    let folder = folder("coins", body, r#"expect: [Always("conserved")]"#);
    assert_has(&output(&folder, 1, "explore it.ron"), &["conserved is false after 2 steps", "the total is 19"]);
}

#[test]
fn calls_that_can_overlap_are_named() {
    pessimist_testing::needs_python!();
    let calls = r#"(at: "1ms", by: "a", op: Get("x"), label: "read"), (at: "2ms", by: "a", op: Get("x"))"#;
    let fields = format!(r#"workload: [{calls}], explore: (network: Ordered, eventually: [Ok("read")])"#);
    let held = output(&folder("overlap", DOOR, &fields), 0, "explore it.ron");
    assert_has(&held, &["NOT CHECKED operations of a that overlap"]);
}

#[test]
fn a_message_to_oneself_is_neither_lost_nor_duplicated() {
    pessimist_testing::needs_python!();
    let body = r#"
    def boot(self):
        self.copies = 0
        self.send(self.me, "Go")

    def on_Go(self, sender):
        self.copies += 1
        self.fact("Decided", value=self.copies)
        self.fact("BecameLeader", term=1)
"#;
    let fields = r#"explore: (drops: Any, duplicates: 1, always: [Agreement], eventually: [HasLeader]),
        prove: ["each x: x.copies <= 1", "each Go m: a.copies = 0 or m.to = b", "each Go m: b.copies = 0 or m.to = a",
            "never Go m, Go n: m.to = n.to"]"#;
    let folder = folder("itself", body, fields);
    assert_has(&output(&folder, 0, "explore it.ron"), &["held Agreement", "held HasLeader is reached in every run"]);
    assert_has(&output(&folder, 0, "prove it.ron"), &["PROVED"]);
}

#[test]
fn a_search_says_if_the_clocks_stood_still() {
    pessimist_testing::needs_python!();
    let body = "\n    def boot(self):\n        self.fact('Decided', value=int(self.now()))\n";

    let still = folder("still clocks", body, "expect: [Holds(Agreement)]");
    assert_has(&output(&still, 0, "explore it.ron"), &["NOT CHECKED what depends on the time"]);
}
