//! The critical step of a run that hangs.

use super::hunts::{expect, published, with_program};
use super::{assert_has, read};

/// A master that sends a setting until it is confirmed. Its mistake is that an `Ack` does not name its version.
const PROGRAM: &str = r#"
from pessimist import Node, run

class Push(Node):
    def boot(self):
        self.version, self.pending = 0, False
    def do_Put(self, op, key, value):
        self.version, self.pending = self.version + 1, True
        self.set_timer("push", "20ms")
        self.done(op)
    def when_push(self):
        if self.pending:
            self.send("agent", "Setting", version=self.version)
            self.set_timer("push", "20ms")
    def on_Setting(self, master, version):
        self.version = max(self.version, version)
        self.send(master, "Ack")
    def on_Ack(self, agent):
        self.pending = False
run(Push)
"#;

const SCENARIO: &str = r#"Scenario(
  title: "t", protocol: Push(), cluster: {"node": ["master", "agent"]}, network: (delay: "2ms"), until: "500ms",
  workload: [(every: "100ms", times: 2, by: "master", op: Put("x", Fresh))],
  faults: [(on: Message(kind: "Ack"), do: Arrive("80ms"))],
  expect: [Eventually(that: "master.version = agent.version", after: End)],
)"#;

#[test]
fn the_critical_step_is_the_old_answer_and_not_the_write_before_it() {
    let folder = with_program("critical", PROGRAM, SCENARIO);
    let printed = expect(&folder, 1, "run it.ron").replace("| ", "");
    let (before, _) = printed.split_once("[the CRITICAL step]").unwrap();
    assert!(before.ends_with("Ack not pending "), "{printed}");
    assert_has(&printed, &["the point of no return: 6 calm ends (the run goes on without new faults"]);
}

#[test]
#[ignore = "slow"]
fn a_stuck_run_shrinks_alike_with_any_number_of_threads() {
    let folder = with_program("critical threads", PROGRAM, SCENARIO);
    let printed = expect(&folder, 0, "shrink it.ron --jobs 1");

    assert_has(&printed, &["events before the point of no return", "CRITICAL"]);
    assert_eq!(printed, expect(&folder, 0, "shrink it.ron --jobs 3"));
}

#[test]
fn a_goal_that_no_prefix_reaches_has_no_critical_step() {
    let scenario = SCENARIO.replace("master.version = agent.version", "agent.version = 3");
    let printed = expect(&with_program("critical never", PROGRAM, &scenario), 1, "run it.ron");

    assert_has(&printed, &["also misses the goal if no fault begins at all"]);
    assert!(!printed.contains("CRITICAL"));
}

#[test]
fn a_mistake_that_needs_no_fault_is_found_without_the_later_requests() {
    let program = PROGRAM.replace("max(self.version, version)", "1");
    let printed = expect(&with_program("critical plain", &program, SCENARIO), 1, "run it.ron");

    assert_has(&printed, &["If requests stop too", "CRITICAL"]);
}

#[test]
#[ignore = "slow"]
fn the_explanation_of_a_published_hang_has_the_step_with_the_mistake() {
    let mistakes = [
        ("maekawa-deadlock", "n4 receives Request from n2. The message has to wait. [the CRITICAL step]"),
        ("elastic-resync", "n2 gets Routing (members: [n2 n3], term: 2); members: [n1 n2 n3] -> [n2 n3]"),
    ];
    for (name, mistake) in mistakes {
        let folder = published("critical", name);
        folder.write("known.ron", &read(&format!("tests/published/{name}-known.ron")));
        assert_has(&expect(&folder, 1, "run known.ron"), &[mistake]);
    }
}

/// A lamp that is switched off only if the switch answers in time. Its mistake is that it ignores a late answer. A clock beside it ticks.
const LAMP: &str = r#"
from pessimist import Node, run

class Lamp(Node):
    def boot(self):
        self.lit, self.asking, self.ticks = False, False, 0
        if self.me == "clock":
            self.set_timer("tick", "7ms")
    def when_tick(self):
        self.ticks += TICK
        self.set_timer("tick", "7ms")
    def do_Put(self, op, key, value):
        self.lit, self.asking = True, True
        self.send("switch", "Ask")
        self.set_timer("tired", "50ms")
        self.done(op)
    def when_tired(self):
        self.asking = False
    def on_Ask(self, lamp):
        self.send(lamp, "Answer", code=7)
    def on_Answer(self, switch, code):
        if self.asking:
            self.lit = False
run(Lamp)
"#;

const LATE_ANSWER: &str = r#"Scenario(
  title: "t", protocol: Lamp(), cluster: {"node": ["lamp", "switch", "clock"]}, network: (delay: "2ms"), until: "500ms",
  workload: [(at: "10ms", by: "lamp", op: Put("x", 1))],
  faults: [(on: Message(kind: "Answer"), do: Arrive("200ms"))],
  expect: [Eventually(that: "lamp.lit = false", after: End)],
)"#;

#[test]
#[ignore = "slow"]
fn the_rows_after_the_critical_step_show_the_ignored_message_of_the_named_node() {
    let printed = expect(&with_program("critical lamp", &LAMP.replace("TICK", "1"), LATE_ANSWER), 1, "run it.ron");
    let (_, later_rows) = printed.split_once("[the CRITICAL step]").unwrap();

    assert_has(later_rows, &["lamp gets Answer (code: 7); no change [ignored]"]);
}

#[test]
fn a_step_that_changes_nothing_is_not_critical() {
    // Now it is too late as soon as the lamp's clock shows 60 ms, and the first step after that is a tick of the bystander.
    let program = LAMP.replace("TICK", "0").replace("if self.asking:", "if self.now() < 0.06:");
    let program = program.replace("self.set_timer(\"tired\", \"50ms\")", "pass");
    let printed = expect(&with_program("critical time", &program, LATE_ANSWER), 1, "run it.ron");

    assert!(!printed.contains("CRITICAL"), "{printed}");
    assert_has(
        &printed,
        &["That step changes nothing", "lamp asks to write x=1; asking: false -> true", "[ignored]"],
    );
}

#[test]
#[ignore = "slow"]
fn delays_that_only_keep_later_messages_behind_a_late_one_are_shrunk_away() {
    // The master is stuck if `Old` arrives after its second question, and before any `New`.
    let program = r#"
from pessimist import Node, run

class Push(Node):
    def boot(self):
        self.asked, self.ready, self.stuck = 0, False, False
        if self.me == "master":
            self.set_timer("ask", "20ms")
    def when_ask(self):
        self.asked += 1
        self.send("agent", "Ask", number=min(self.asked, 3))
        self.set_timer("ask", "20ms")
    def on_Ask(self, master, number):
        if number != 2:
            self.send(master, "Old" if number == 1 else "New")
    def on_Old(self, agent):
        self.stuck = self.asked >= 2 and not self.ready
    def on_New(self, agent):
        self.ready = not self.stuck
run(Push)
"#;
    let held = (0..8).map(|index| {
        format!(r#"(on: Message(kind: "New"), nth: {}, do: Arrive("{}ms")),"#, index + 1, 161 - 20 * index)
    });
    let scenario = format!(
        r#"Scenario(title: "t", protocol: Push(), cluster: {{"node": ["master", "agent"]}}, network: (delay: "2ms"), until: "1s",
          faults: [(on: Message(kind: "Old"), do: Arrive("200ms")), {}],
          expect: [Eventually(that: "master.ready = true", after: End)])"#,
        held.collect::<String>()
    );
    let printed = expect(&with_program("critical delays", program, &scenario), 0, "shrink it.ron");

    assert_has(&printed, &["and 9 faults", "and 1 fault"]);
}

#[test]
#[ignore = "slow"]
fn a_critical_step_is_followed_by_the_loss_of_its_message_or_by_its_restart() {
    let program = LAMP.replace("TICK", "0");
    let dropped = LATE_ANSWER.replace("Arrive(\"200ms\")", "Drop");
    let printed = expect(&with_program("critical drop", &program, &dropped), 1, "run it.ron");
    assert_has(printed.split_once("[the CRITICAL step]").unwrap().1, &["Answer from switch to lamp is"]);

    let crash = r#"(at: "13ms", do: Crash("lamp"), lasting: "9ms")"#;
    let crashed = LATE_ANSWER.replace(r#"(on: Message(kind: "Answer"), do: Arrive("200ms"))"#, crash);
    let lit_from_start = program.replace("= False, False, 0", "= True, False, 0");
    let printed = expect(&with_program("critical crash", &lit_from_start, &crashed), 1, "run it.ron");
    assert_has(printed.split_once("[the CRITICAL step]").unwrap().1, &["lamp starts again"]);
}
