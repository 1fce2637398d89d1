//! The commands after a failed test: the step at which the debugger opens, and the questions about the student's code.

use super::{Folder, assert_has, read};
use pessimist_testing::{finish, needs_python};
use regex::Regex;

const SOLUTION: &str = "assignments/multi-paxos/python/main.py";

/// Returns a student's folder with our solution of `multi-paxos`, after one change.
fn multi_paxos(name: &str, old: &str, new: &str) -> Folder {
    let folder = Folder::with_lab(&format!("next {name}"), "multi-paxos");
    folder.write("lab/main.py", &read(SOLUTION));
    folder.change("lab/main.py", old, new);
    folder
}

/// Returns a folder with a program and its scenario `it.ron`.
fn own_program(name: &str, program: &str, scenario: &str) -> Folder {
    let folder = Folder::new(&format!("next {name}"));
    folder.expect(0, &["new", "lab", "--protocol", "Tea", "--language", "python"]);
    folder.write("lab/main.py", program);
    folder.write("lab/scenarios/it.ron", scenario);
    folder
}

fn failure(folder: &Folder, test: &str, hints: &str) -> String {
    folder.expect(1, &["test", "lab", "--only", test, "--hints", hints])
}

/// Returns the event at which the first command opens the debugger, and its line in the log of that run.
fn opened_step(folder: &Folder, report: &str) -> (String, String) {
    let view = Regex::new(r"pessimist view (.*) --at (e\d+) ").unwrap().captures(report).expect(report);
    let run = format!("run {} --program lab --format log", &view[1]);
    let log = finish(&mut folder.command(&Vec::from_iter(run.split(' ')))).1;
    let line = log.lines().find(|line| line.starts_with(&format!("{} ", &view[2]))).expect(&log);
    (view[2].to_owned(), line.to_owned())
}

/// Returns the place of the last line with this code.
fn place_of(source: &str, code: &str) -> String {
    let numbered = source.lines().zip(1..).filter(|(line, _)| line.contains(code));
    format!("main.py:{}", numbered.last().unwrap().1)
}

#[test]
#[ignore = "slow"]
fn a_stall_opens_at_a_server_and_asks_for_the_line_that_no_longer_answers() {
    needs_python!();
    let folder = multi_paxos("all votes", "if self.is_majority(len(acceptors)):", "if len(acceptors) == 3:");
    let report = failure(&folder, "first.ron", "3");

    let (event, step) = opened_step(&folder, &report);
    assert_has(&report, &[&format!("ends      {event} ")]);
    assert_has(&step, &["Accepted"]);

    let reply = place_of(&read(SOLUTION), "\"Reply\"");
    assert!(
        Regex::new(&format!(r"pessimist why-not .* {reply} s\d --program")).unwrap().is_match(&report),
        "{report}"
    );
    assert_has(&failure(&folder, "first.ron", "1"), &[&reply]);

    // The read waits for the crash, so a run without faults does not make it.
    assert!(!report.contains("if no fault begins"), "{report}");
}

#[test]
#[ignore = "slow"]
fn a_run_without_any_answer_shows_the_state_and_the_line_that_never_sends() {
    needs_python!();
    let folder = multi_paxos("gap", "= \"leader\", self.executed", "= \"leader\", self.executed + 1");
    let report = failure(&folder, "first.ron", "3");

    let reply = place_of(&read(SOLUTION), "\"Reply\"");
    assert_has(&report, &["\n  state     s", "executed 0", &format!(" {reply} s")]);
}

#[test]
#[ignore = "slow"]
fn a_script_opens_at_a_step_of_its_report() {
    needs_python!();
    let fills_holes = "self.propose(max(found)[1] if found else NOTHING)";
    let leaves_holes = "self.propose(max(found)[1]) if found else None; self.next_slot = slot + 1";
    let folder = multi_paxos("hole", fills_holes, leaves_holes);
    let report = failure(&folder, "::hole", "1");

    let (event, step) = opened_step(&folder, &report);
    assert_has(&report, &[&format!("ends      {event} ")]);
    assert!(!step.contains("Heartbeat") && !step.contains("lost"), "{step}");
}

const COUNTER: &str = r#"
from pessimist import Node, condition, run

class Counter(Node):
    def boot(self):
        self.idle, self.count = 0, 0
    def do_Put(self, op, key, value):
        self.send("b", "Add")
        self.done(op)
    def on_Add(self, sender):
        self.count += 1

@condition
def is_small(nodes):
    return all(node.count < 2 for node in nodes.values())

run(Counter)
"#;

fn counting(faults: &str, expectation: &str) -> String {
    format!(
        r#"Scenario(title: "t", protocol: Counter(), cluster: {{"node": ["a", "b"]}}, network: (delay: "2ms"), until: "1s",
          workload: [(every: "100ms", times: 2, by: "a", op: Put("x", Fresh))], faults: [{faults}], expect: [{expectation}])"#
    )
}

#[test]
#[ignore = "slow"]
fn a_false_condition_asks_for_its_fields() {
    needs_python!();
    for (index, condition) in ["b.count < 2", "each n: n.count < 2", "is_small"].into_iter().enumerate() {
        let scenario = counting("", &format!("Always({condition:?})"));
        let report = failure(&own_program(&format!("fields {index}"), COUNTER, &scenario), "it.ron", "1");

        let first = report.lines().find(|line| line.contains("pessimist why ")).expect(&report);
        assert_has(first, &["lab/scenarios/it.ron --seed ", " b.count --program lab"]);
        assert!(!report.contains(".idle"), "{report}");
    }
}

#[test]
fn a_lost_message_that_is_not_sent_again_asks_for_its_line() {
    needs_python!();
    let drops = r#"(on: Message(kind: "Add"), nth: 2, do: Drop)"#;
    let scenario = counting(drops, r#"Eventually(that: "b.count = 2")"#);
    let report = failure(&own_program("lost", COUNTER, &scenario), "it.ron", "3");

    assert_has(&report, &[" b.count --program", &format!(" {} a --program", place_of(COUNTER, "\"Add\""))]);
}

#[test]
fn the_steps_that_led_to_a_failure_have_no_later_crash() {
    needs_python!();
    let scenario = counting(r#"(at: "900ms", do: Crash("a"))"#, r#"Always("b.count < 2")"#);
    let report = failure(&own_program("later crash", COUNTER, &scenario), "it.ron", "1");

    assert_has(&report, &["The steps that led to it"]);
    assert!(!report.contains("CRASHES"), "{report}");
}

#[test]
fn a_candidacy_for_an_old_term_is_not_denied() {
    needs_python!();
    let program = r#"
from pessimist import Node, run

class Counter(Node):
    def boot(self):
        self.set_timer("stand", "10ms" if self.me == "a" else "500ms")
    def when_stand(self):
        self.fact("BecameCandidate", term=2 if self.me == "a" else 1)
        if self.me == "a":
            self.fact("BecameLeader", term=2)
    def do_Put(self, op, key, value):
        self.done(op)
run(Counter)
"#;
    let folder = own_program("old term", program, &counting(r#"(at: "400ms", do: Crash("a"))"#, ""));
    let answer = folder.expect(0, &["why-not", "lab/scenarios/it.ron", "leader", "--program", "lab"]);

    assert_has(&answer, &["the last is b, but only for term 1"]);
}

#[test]
#[ignore = "slow"]
fn a_storm_is_named_with_its_message_and_its_beginning() {
    needs_python!();
    let program = COUNTER.replace("self.count += 1", "[self.send(sender, 'Add') for _ in range(2)]");
    let folder = own_program("storm", &program, &counting("", "").replace("until:", "events: 20000, until:"));
    let report = folder.expect(1, &["test", "lab/scenarios/it.ron"]);
    assert_has(&report, &["a storm of messages", "Add multiplies", "first in e5", " --at e5 "]);
}

/// Plants a mistake of an assignment, and executes each command that the report suggests. The debugger needs a terminal, so `why` stands
/// in for it: it reads the same run and the same event.
pub(super) fn check_suggestions(assignment: &str, description: &str, sources: &[(String, String)]) {
    let folder = Folder::with_lab(&format!("suggestions {assignment}"), assignment);
    sources.iter().for_each(|(path, text)| folder.write(&format!("lab/{path}"), text));
    let (_, report) = finish(&mut folder.command(&["test", "lab"]));

    let commands =
        report.lines().filter_map(|line| line.strip_prefix("NEXT").unwrap_or(line).trim().strip_prefix("pessimist "));
    for command in commands {
        let command = match command.strip_prefix("view ") {
            Some(rest) if rest.contains("--at ") => format!("why {}", rest.replace("--at ", "")),
            Some(rest) => format!("run {rest}"),
            None => command.to_owned(),
        };
        let words = pessimist_program::split(&command).unwrap();
        let (status, answer) = finish(&mut folder.command(&Vec::from_iter(words.iter().map(String::as_str))));
        let is_answered = [0, 1, 4].contains(&status) || answer.contains("a storm of messages");
        assert!(is_answered, "it {description}:\n{report}\n{command}\n{answer}");
    }
}
