//! A hunt that finds nothing says what it has exercised, and what it has not.

use super::hunts::{expect, with_program};
use super::{Folder, assert_has};
use serde_json::{Value, json};

/// A node asks once. It complains if the answer takes more than 50 ms, which only a hunt's late messages can cause. Nobody sends `Bye`.
const PROGRAM: &str = r#"
from pessimist import Node, condition, run

class Own(Node):
    def boot(self):
        self.state = "waits"
        if self.me == "a":
            self.send("b", "Ask")
            self.set_timer("patience", "50ms")
    def on_Ask(self, sender):
        self.send(sender, "Answer")
    def on_Answer(self, sender):
        self.state = "done"
        self.stop_timer("patience")
    def when_patience(self):
        self.state = "impatient"
        self.send("b", "Complaint")
    def on_Complaint(self, sender):
        pass
    def on_Bye(self, sender):
        self.state = "gone"

@condition
def stays(nodes):
    return nodes["a"].state != "gone"

@condition
def is_done(nodes):
    return nodes["a"].state == "done"

@condition
def forgotten(nodes):
    return False

run(Own)
"#;

const STAYS: &str = r#"expect: [Always("stays")]"#;
const GOALS: &str = r#"explore: (sometimes: ["is_done", "a.state = impatient", "b.state = done", HasLeader])"#;

fn folder(name: &str, fields: &str) -> Folder {
    let scenario = format!(
        r#"Scenario(title: "t", protocol: Own(), cluster: {{"node": ["a", "b"]}}, until: "100ms", faults: [], {fields})"#
    );
    with_program(name, PROGRAM, &scenario)
}

fn hunt_as_json(folder: &Folder, status: i32, options: &str) -> Value {
    let printed = expect(folder, status, &format!("hunt it.ron --format json {options}"));
    let object = &printed[printed.find('{').unwrap()..=printed.rfind('}').unwrap()];
    serde_json::from_str(object).unwrap()
}

#[test]
fn a_hunt_names_its_checks_and_its_gaps() {
    let folder = folder("gaps", &format!("{STAYS}, {GOALS}"));
    assert_has(
        &expect(&folder, 0, "hunt it.ron --runs 100"),
        &[
            r#"CHECKED Always("stays") NEVER RAN the handlers for message Bye NOT USED the condition forgotten;"#,
            r#"NOT REACHED the goal "b.state = done" of `sometimes`: never true in a sample of"#,
        ],
    );

    let [one, three] = [1, 3].map(|jobs| hunt_as_json(&folder, 0, &format!("--runs 100 --jobs {jobs}")));
    assert_eq!(one, three);
    assert_eq!(one["checked"], json!([r#"Always("stays")"#]));
    assert_eq!(one["idle_handlers"], json!(["message Bye"]));
    assert_eq!(one["unused_conditions"], json!(["forgotten"]));

    let goals = Vec::from_iter(one["unreached_goals"].as_array().unwrap().iter().map(|it| &it["goal"]));
    assert_eq!(json!(goals), json!([r#""b.state = done""#, "HasLeader"]));
}

#[test]
fn the_handlers_of_the_scenarios_own_run_count() {
    let hunted = hunt_as_json(&folder("own run", STAYS), 0, "--runs 1");
    assert_eq!(hunted["idle_handlers"], json!(["message Bye", "message Complaint", "timer patience"]));
}

#[test]
fn goals_do_not_change_the_runs_of_a_hunt() {
    let with = hunt_as_json(&folder("with goals", &format!("{STAYS}, {GOALS}")), 0, "--runs 100");
    let without = hunt_as_json(&folder("without goals", STAYS), 0, "--runs 100");

    for field in ["runs", "events", "pool", "features", "last_new"] {
        assert_eq!(with[field], without[field], "{field}");
    }
}

#[test]
fn a_hunt_without_expectations_suggests_some() {
    let printed = expect(&folder("no expectations", ""), 4, "hunt it.ron --runs 2");
    assert_has(&printed, &["no list `expect`", "COULD EXPECT Always(", r#"Always("stays")"#]);

    let folder = Folder::new("hunt raft without expectations");
    let raft = r#"Scenario(title: "t", protocol: Raft(), cluster: {"replica": ["n1", "n2", "n3"]}, until: "1s")"#;
    folder.write("it.ron", raft);
    let printed = folder.expect(0, &["hunt", "it.ron", "--runs", "2"]);
    assert_has(&printed, &["Holds(RaftSafety)", "InstallSnapshot"]);
    assert!(!printed.contains("ElectionSafety") && !printed.contains("Linearizable"), "{printed}");
}

#[test]
fn a_find_comes_without_these_lists() {
    let hunted = hunt_as_json(&folder("find", r#"expect: [Always("forgotten")]"#), 1, "--runs 2");

    for field in ["checked", "could_expect", "idle_handlers", "unused_conditions", "unreached_goals"] {
        assert_eq!(hunted[field], json!([]), "{field}");
    }
}

#[test]
#[ignore = "slow"]
fn a_hunt_is_not_judged_if_a_fault_never_happens() {
    let no_leader = "no node has reported BecameLeader";
    let cases = [
        (r#"(every: "30ms", lasting: "5ms", do: Crash(Leader))]"#, Some(no_leader)),
        (r#"(at: "3ms", lasting: "5ms", do: Crash(AFollower))], hunt: (down: 1)"#, Some(no_leader)),
        (
            r#"(every: "30ms", lasting: "5ms", do: OneOf([(1, Isolate(Leader)), (1, Isolate("a"))]))]"#,
            Some(no_leader),
        ),
        (r#"(on: Message(kind: "Bye"), do: Drop)]"#, Some("Drop never happened")),
        (r#"(on: Message(kind: "Bye"), do: Delay("1ms"))]"#, Some("never happened")),
        // The scenario's own runs never have these faults, but the hunt chooses their times itself.
        (r#"(on: Message(kind: "Bye"), lasting: "5ms", do: Isolate("a"))]"#, None),
        (r#"(on: Message(kind: "Ask"), nth: 9, do: Drop)]"#, None),
    ];

    for (faults, reason) in cases {
        let folder = folder("no target", STAYS);
        folder.change("it.ron", "faults: []", &format!("faults: [{faults}"));

        let printed = expect(&folder, if reason.is_some() { 4 } else { 0 }, "hunt it.ron --runs 100");
        reason.iter().for_each(|reason| assert_has(&printed, &["NOT JUDGED the fault", reason]));
    }
}
