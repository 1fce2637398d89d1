//! Questions about a student's own code: the values of a step, the writes of a field, and the guard of a line.

use super::ours::with_code;
use super::{Folder, assert_has, read};
use pessimist::node::EventId;
use pessimist::program::Program;
use pessimist::scenario::{Registry, Scenario};
use pessimist_node::NoAnswer;
use pessimist_scenario::{CodeRow, LinePart, Session, line_in, steps_of_line, values_of_step};
use pessimist_testing::needs_python;
use pessimist_trace::{EventKind, Lines};
use serde_json::Value;
use std::path::Path;

/// `a` sends `Go` with the numbers 1, 2 and 3 to `b`, which crashes after the second and restarts before the third.
const SCENARIO: &str = r#"Scenario(
  title: "Three messages", protocol: P(), cluster: {"node": ["a", "b"]}, network: (delay: "1ms"), until: "100ms",
  faults: [(at: "25ms", lasting: "2ms", do: Crash("b"))],
)"#;

/// Returns a folder whose program has these methods. They begin in line 11, and `fields` are the attributes of each node.
fn program(name: &str, fields: &str, methods: &str) -> Folder {
    let folder = Folder::new(&format!("own code {name}"));
    let methods: String = methods.trim_matches('\n').lines().map(|line| format!("    {line}\n")).collect();
    let text = format!(
        "from collections import defaultdict\nfrom pessimist import Node, run\nclass P(Node):\n    def boot(self):\n        {fields}\n        \
         for number in (1, 2, 3) if self.me == 'a' else ():\n            self.set_timer('tick', 10 * number, number=number)\n    \
         def when_tick(self, number):\n        self.send('b', 'Go', number=number)\n\n{methods}run(P)\n"
    );
    folder.write("main.py", &text);
    folder.write("pessimist.py", &read("languages/python/pessimist.py"));
    folder.write("it.ron", SCENARIO);
    folder
}

fn ask(folder: &Folder, status: i32, command: &str, question: &[&str]) -> String {
    folder.expect(status, &[&[command, "it.ron", "--program", "main.py"], question].concat())
}

fn open(program: &Program, scenario: &Path) -> Box<dyn Session> {
    let scenario = Scenario::load(scenario, None).unwrap();
    let runner = Registry::empty().with_program(program).prepare(&scenario).unwrap();
    runner.open_to_panic(scenario.plan.seed, Lines::None, &mut |_, _| true).unwrap().session
}

fn session_of(folder: &Folder) -> Box<dyn Session> {
    open(&Program::open(&folder.0.join("main.py")).unwrap(), &folder.0.join("it.ron"))
}

fn values_at(session: &mut dyn Session, event: EventId) -> Result<Vec<CodeRow>, NoAnswer> {
    let located = session.simulation(event).unwrap().locate(event).unwrap();
    values_of_step(session, &located)
}

/// Returns the listing of the step in which `b` gets the first message.
fn first_step(folder: &Folder) -> String {
    let mut session = session_of(folder);
    let event = session.trace().ids().find(|id| session.trace().record(*id).kind() == EventKind::Deliver).unwrap();
    let row = |row: &CodeRow| {
        let mark = match row.part {
            LinePart::Skipped => '-',
            LinePart::Selected => '!',
            _ => ' ',
        };
        let notes = if row.notes.is_empty() { String::new() } else { format!("  # {}", row.notes.join("; ")) };
        format!("{mark}{}{}{notes}\n", "| ".repeat(row.depth), row.text)
    };
    values_at(session.as_mut(), event).unwrap().iter().map(row).collect()
}

#[test]
fn a_step_shows_its_conditions_assignments_and_turns() {
    needs_python!();
    let methods = "
def on_Go(self, sender, number):
    votes = self.votes
    for voter in ('a', 'b'):
        votes.add(voter)
    if self.is_late(number) or not votes:
        return
    elif (len(votes) > 1 and
          number in self.log):
        self.log[number] = None
    else:
        self.log[number] = (sender, 0.5, True)
def is_late(self, number):
    return number < 0
";
    insta::assert_snapshot!(first_step(&program("values", "self.votes, self.log = set(), {}", methods)), @"
     def on_Go(self, sender, number):  # sender = 'a'; number = 1
       votes = self.votes  # votes = set()
       for voter in ('a', 'b'):  # over ('a', 'b')
       turn 1  # voter = 'a'
         votes.add(voter)  # votes = {'a'}; self.votes: set() -> {'a'}
       turn 2  # voter = 'b'
         votes.add(voter)  # votes = {'a', 'b'}; self.votes: {'a'} -> {'a', 'b'}
       if self.is_late(number) or not votes:  # self.is_late(1) is False; votes is {'a', 'b'}, so False
     | def is_late(self, number):  # number = 1
     |   return number < 0  # 1 < 0 is False
    -    return
       elif len(votes) > 1 and number in self.log:  # 2 > 1 is True; 1 in {} is False, so False
    -    self.log[number] = None
       else:
         self.log[number] = (sender, 0.5, True)  # self.log[1] = ('a', 0.5, True)
    ");
}

#[test]
fn no_expression_is_evaluated_twice_and_no_iterator_is_consumed() {
    needs_python!();
    let methods = "
def count(self):
    self.calls += 1
    return self.calls
def numbers(self):
    for number in (7, 8):
        yield number
def on_Go(self, sender, number):
    rest = iter([1, 2, 3])
    if 0 < self.count() < 5 and next(rest) == 1:
        self.seen = [*rest, *self.numbers()]
    try:
        first = self.tally['x'] // 0
    except ZeroDivisionError:
        print('caught')
";
    let folder = program("once", "self.calls, self.seen, self.tally = 0, [], defaultdict(int)", methods);
    let listing = first_step(&folder);
    assert_has(
        &listing,
        &["0 < 1 < 5 is True", "rest = <list_iterator>", "self.seen[3] = 8", "except ZeroDivisionError:"],
    );
    assert!(!listing.contains("first = 0"), "{listing}");
    assert_has(&ask(&folder, 0, "why", &["b.tally['y']"]), &["is never set"]);
}

#[test]
fn a_step_that_notices_its_hooks_shows_no_values() {
    needs_python!();
    let folder =
        program("hooks", "self.names = 0", "def on_Go(self, sender, number):\n    self.names = len(locals())");
    assert_has(&ask(&folder, 2, "why-not", &["main.py:12"]), &["has another result when its lines are followed"]);
}

#[test]
fn a_step_that_fails_shows_its_values_up_to_the_error() {
    needs_python!();
    let methods =
        "def on_Go(self, sender, number):\n    key = number + 4\n    self.log[key] += 1\n    self.log.clear()";
    let listing = first_step(&program("error", "self.log = {}", methods));
    assert_has(&listing, &["# key = 5", "!  self.log[key] += 1", "-  self.log.clear()"]);
}

const ORDERED: &str = "
def on_Go(self, sender, number):
    self.waiting[number] = sender
    while self.applied + 1 in self.waiting:
        self.applied += 1
        del self.waiting[self.applied]
        self.report()
def report(self):
    is_even = self.applied % 2 == 0
    if not is_even:
        return
    self.set_timer('done', '1s')
def when_done(self):
    self.applied = 0
";

fn ordered(name: &str) -> Folder {
    program(name, "self.applied, self.waiting = 0, {}", ORDERED)
}

#[test]
fn a_field_has_each_write_with_its_line_and_its_loss_in_a_crash() {
    needs_python!();
    let folder = ordered("writes");
    assert_has(
        &ask(&folder, 0, "why", &["b.applied"]),
        &["main.py:14  applied: 1 -> 2", "b crashes, and loses it", "ends as 0"],
    );
    assert_has(
        &ask(&folder, 0, "why", &["b.waiting[2]"]),
        &["main.py:12  waiting[2] = 'a'", "main.py:15  del waiting[2]"],
    );
    assert_has(&ask(&folder, 0, "why", &["b.waiting[4]"]), &["b.waiting[4] is never set"]);
    assert_has(&ask(&folder, 2, "why", &["b.aplied"]), &["nearest: applied"]);

    let json: Value = serde_json::from_str(&ask(&folder, 0, "why", &["b.applied", "--format", "json"])).unwrap();
    let new: Vec<_> = json["writes"].as_array().unwrap().iter().map(|write| write["new"].as_str()).collect();
    assert_eq!(new, [Some("0"), Some("1"), Some("2"), None, Some("0")]);
}

#[test]
#[ignore = "slow"]
fn a_line_is_stopped_by_a_loop_an_early_return_or_a_handler_that_is_not_called() {
    needs_python!();
    let folder = ordered("guards");
    let why_not = |words: &[&str]| ask(&folder, 0, "why-not", words);
    assert_has(
        &why_not(&["main.py:16"]),
        &["b: ran twice", "main.py:13  while", "# 1 in {3} is False", " b.applied "],
    );
    assert_has(
        &why_not(&["main.py:21", "b", "--at", "15ms"]),
        &["b: never ran", "main.py:19  if not is_even:", "# 1 == 0 is False", "main.py:20  return"],
    );
    assert_has(&why_not(&["main.py:23"]), &["when_done was never called", "set by main.py:21"]);
    assert_has(&why_not(&["b.applied > 2"]), &["it has never been true", "main.py:14  applied: 1 -> 2"]);
    assert_has(&ask(&folder, 2, "why-not", &["main.py:2"]), &["main.py:2 is in no function"]);
    assert_has(&ask(&folder, 2, "why-not", &["mian.py:2"]), &["accepted: main.py"]);

    let mut session = session_of(&folder);
    let steps =
        |session: &mut dyn Session, line: &str| steps_of_line(session, &line_in(line).unwrap()).unwrap().len();
    assert_eq!([12, 14, 21, 23].map(|line| steps(session.as_mut(), &format!("main.py:{line}"))), [3, 2, 1, 0]);
}

#[test]
fn a_guard_can_be_on_the_same_line_in_an_expression_or_an_exception() {
    needs_python!();
    let methods = "
def on_Go(self, sender, number):
    if number > 5: self.term = 1
    number > 7 and self.helper()
    try:
        self.log[number] += 1
        self.term = 2
    except KeyError:
        self.term = 3
def helper(self):
    self.term = 4
";
    let folder = program("kinds", "self.term, self.log = 0, {}", methods);
    let why_not = |words: &[&str]| ask(&folder, 0, "why-not", words);
    assert_has(&why_not(&["main.py:12"]), &["never ran", "# 3 > 5 is False"]);
    assert_has(&why_not(&["main.py:20"]), &["helper was never called", "# 3 > 7 is False"]);
    assert_has(&why_not(&["main.py:16"]), &["main.py:15", "# raises KeyError(3)"]);
    assert_has(&why_not(&["main.py:18", "b", "--loss", "100%"]), &["Its message was lost 3 times"]);

    // A scenario reads `term` from the state too.
    assert_has(&why_not(&["b.term = 3"]), &["it is true, since"]);
    assert_has(&ask(&folder, 2, "why-not", &["main.py:12-13"]), &["expected a file and one line"]);
}

#[test]
fn a_key_can_be_written_as_in_python_or_as_in_the_debugger() {
    needs_python!();
    let methods =
        "def on_Go(self, sender, number):\n    self.seen[sender, number] = True\n    self.list.insert(0, number)";
    let folder = program("keys", "self.seen, self.list = {}, [0]", methods);
    for field in ["b.seen[('a', 2)]", "b.seen[a,2]", "b.seen.[a 2]"] {
        assert_has(&ask(&folder, 0, "why", &[field]), &["main.py:12", "= True"]);
    }
    assert_has(&ask(&folder, 0, "why", &["b.seen[2]"]), &["is never set. At the end, b.seen has {('a', 3)}"]);
    assert_has(&ask(&folder, 0, "why", &["b.list"]), &["list[0] = 2, inserted"]);
    assert_has(&ask(&folder, 2, "why", &["b.list[1:]"]), &["expected a field such as"]);
}

#[test]
fn a_folder_with_an_earlier_library_gets_answers_about_lines() {
    needs_python!();
    let folder = ordered("old");
    let expected = ask(&folder, 0, "why-not", &["main.py:16"]);
    folder.write("pessimist.py", &read("tests/released/7f031d1e/programs/python/pessimist.py"));
    assert_eq!(ask(&folder, 0, "why-not", &["main.py:16"]), expected);
}

#[test]
fn our_own_protocols_list_writes_but_no_lines() {
    let folder = Folder::new("own code in rust");
    let writes = folder.expect(0, &["why", "raft/leader-crash", "n2.commit_index"]);
    assert_has(&writes, &["n2.volatile.commit_index changes", "commit_index: 9 -> 10"]);
    assert_has(&folder.expect(0, &["why", "raft/leader-crash", "n2.log[999]"]), &["no step ends with a value"]);
    assert_has(&folder.expect(2, &["why-not", "raft/leader-crash", "election.rs:50"]), &["need a program in Python"]);
}

#[test]
fn why_finds_the_failure_of_a_run_by_itself() {
    let folder = Folder::new("own code failure");
    let by_property = folder.expect(0, &["why", "raft/forgotten-vote", "ElectionSafety"]);
    assert_eq!(folder.expect(0, &["why", "raft/forgotten-vote"]), by_property);
    assert_has(&by_property, &["WHY e"]);
    assert_has(&folder.expect(2, &["why", "raft/forgotten-vote:honest"]), &["this run does not fail"]);
    assert_has(&folder.expect(2, &["why", "raft/forgotten-vote", "ElectionSafty"]), &["nearest: ElectionSafety"]);
}

#[test]
fn the_guide_shows_what_its_commands_print() {
    needs_python!();
    let page = read("book/src/own-code.md");
    let blocks = |start| page.split("```").filter_map(move |block| block.strip_prefix(start));
    let folder = Folder::new("own code guide");
    folder.write("pessimist.py", &read("languages/python/pessimist.py"));
    folder.write("main.py", blocks("python\n").next().unwrap());
    folder.write("scenarios/writes.ron", blocks("ron").next().unwrap());

    for (index, block) in blocks("shell-session\n$ pessimist ").enumerate() {
        let (command, shown) = block.split_once('\n').unwrap();
        let printed = folder.expect(i32::from(index == 0), &Vec::from_iter(command.split(' ')));
        assert_has(&printed, &Vec::from_iter(shown.split("...\n")));
    }
    folder.change("main.py", "self.number += 1\n        self.done", "self.done");
    folder.expect(0, &["test"]);
}

/// The simulator compares the state and the effects of each followed step with those in the run, and gives no values if they differ.
#[test]
#[ignore = "slow"]
fn each_step_of_our_solutions_is_the_same_with_values() {
    /// Maximum number of events in the run that is repeated: our choice, so that all assignments take less than a minute.
    const MOST_EVENTS: usize = 800;

    needs_python!();
    for name in with_code() {
        let folder = Folder::with_lab("own code", name);
        folder.expect(0, &["assignment", "new", "own", "--from", name, "--language", "python"]);
        folder.write("lab/main.py", &folder.read("own/python/main.py"));

        let program = Program::open(&folder.0.join("lab")).unwrap();
        let files = std::fs::read_dir(folder.0.join("lab/scenarios")).unwrap().map(|file| file.unwrap().path());
        let runs =
            files.filter(|path| path.extension().is_some_and(|it| it == "ron")).map(|path| open(&program, &path));
        let mut session = runs.min_by_key(|run| run.trace().len().abs_diff(MOST_EVENTS)).unwrap();

        let steps = session.simulation(pessimist_node::EventId(0)).unwrap().program_steps(0..u32::MAX);
        assert!(steps.len() >= 10, "{name}");
        for step in steps {
            match values_at(session.as_mut(), step.event) {
                Ok(rows) => assert!(!rows.is_empty()),
                // The node has no `boot` of its own.
                Err(NoAnswer::Refused(_)) => {}
                Err(why) => panic!("{name} {}: {why}", step.event),
            }
        }
    }
}

#[test]
fn why_shows_a_state_a_timer_and_the_lines_that_could_write() {
    needs_python!();
    let methods = "
def on_Go(self, sender, number):
    self.count(number)
    self.set_timer('wait', '15ms')
    if number > 7:
        self.large.append(number)
def count(self, number):
    self.last = number
def when_wait(self):
    pass";
    let folder = program("inside", "self.last, self.large = 0, []", methods);

    assert_has(
        &ask(&folder, 0, "why", &["b", "22ms"]),
        &["STATE  b at 0.021", "last: 2", "TIMER  wait, due at 0.036"],
    );
    assert_has(&ask(&folder, 0, "why", &["b", "26ms"]), &["it is down"]);
    assert_has(
        &ask(&folder, 0, "why", &["b.wait"]),
        &["set 2 times, moved 1 time and stopped 1 time", "wait is moved to 0.036", "main.py:13", "wait fires"],
    );
    assert_has(&ask(&folder, 0, "why", &["b.large"]), &["main.py:15  self.large.append(number)", "why-not"]);
    assert_has(&ask(&folder, 0, "why", &["b.Last"]), &["last: 0 -> 1  (via on_Go, main.py:12)"]);
    assert_has(&ask(&folder, 2, "why", &["last"]), &["a.last"]);
}

#[test]
fn a_line_in_a_cached_function_has_run_also_from_another_folder() {
    needs_python!();
    let methods = "
def on_Go(self, sender, number):
    P.double(1)
@__import__('functools').cache
def double(number):
    return 2 * number";
    let folder = program("cached", "pass", methods);
    folder.write("runs/empty", "");
    let answer = folder.expect(0, &["why-not", "it.ron", "main.py:15", "b", "--program", "runs/../main.py"]);
    assert_has(&answer, &["b: ran 3 times"]);
}

#[test]
fn a_refused_effect_names_its_line() {
    needs_python!();
    let methods = "def on_Go(self, sender, number):\n    print(1)\n    self.set_timer('tick', '-3ms', number=1)";
    let story = ask(&program("negative", "pass", methods), 1, "run", &[]);
    assert_has(&story, &["not negative", "main.py:13  self.set_timer('tick', '-3ms'"]);
}

#[test]
#[ignore = "needs go and java"]
fn a_step_in_go_or_java_has_the_lines_that_it_ran() {
    let go = r#"package main
type Later struct{}
type P struct { Node; Count int }
func (p *P) Boot() { p.SetTimer(Later{}, "1ms") }
func (p *P) WhenLater(Later) {
    if p.Count > 0 {
        p.Count = 1
    } else if p.Count == 0 {
        p.add()
    }
}
func (p *P) add() {
    p.Count++
}
func main() { Run(&P{}) }"#;
    let java = r#"public class Main {
    record Later() {}
    static class P extends Pessimist.Node { int count;
        public void boot() { setTimer(new Later(), "1ms"); }
        void whenLater(Later later) {
            if (count > 0)
                count = 1;
            else if (count == 0)
                add();
        }
        P() { super(); }
        void add() {
            count++;
        }
    }
    public static void main(String[] arguments) { Pessimist.run(P.class); }
}"#;

    for (name, source) in [("main.go", go), ("Main.java", java)] {
        let folder = Folder::new(&format!("own code {name}"));
        folder.write(name, source);
        folder.write("it.ron", SCENARIO);
        let mut session = open(&Program::open(&folder.0.join(name)).unwrap(), &folder.0.join("it.ron"));

        let located = session.simulation(EventId(2)).unwrap().locate(EventId(2)).unwrap();
        let lines = pessimist_scenario::lines_of_step(session.as_mut(), &located).unwrap();
        assert_eq!(Vec::from_iter(lines.iter().map(|it| it.line)), [6, 8, 9, 13], "{name}");
    }
}
