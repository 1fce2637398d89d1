//! A state behaves as its language says: a copy that differs from its original is refused, and a large state stays in its process.

use super::{execute, folder, line_with, read, write};
use pessimist::program::{Language, Program};
use pessimist::scenario::{Registry, Scenario};
use pessimist_node::{EventId, NodeId};
use pessimist_trace::Lines;

const TWO_NODES: &str = r#"Scenario(title: "t", protocol: P(), cluster: {"node": ["a", "b"]},
    expect: [Holds(Agreement)], explore: (always: [Agreement]), until: "1s")"#;
const REFUSAL: &str = "the copy does not behave like the original";

/// Writes a program and a scenario, and returns a function that executes a command with them.
fn prepare(
    test: &str,
    language: Language,
    source: &str,
    scenario: &str,
) -> impl Fn(&[&str]) -> (i32, String) + use<> {
    let folder = folder(test);
    write(&folder, language.library().0, language.library().1);
    let (program, scenario) = (write(&folder, language.main_file(), source), write(&folder, "s.ron", scenario));
    move |words| execute(&[&[words[0], &scenario, "--program", &program], &words[1..]].concat())
}

fn in_python(boot: &str, later: &str) -> String {
    format!(
        "from collections import namedtuple
from pessimist import Node, run
LEADER, EMPTY = 'the leader', []
class Entry(namedtuple('Entry', 'key')):
    is_committed = False
class P(Node):
    def boot(self):
        self.set_timer('later', '1ms')
        {boot}
    def when_later(self):
        {later}
        self.fact('Decided', value=1)
run(P)
"
    )
}

#[track_caller]
fn assert_refused((status, text): (i32, String), parts: &[&str]) {
    assert!(status == 1 && text.contains(REFUSAL), "{text}");
    parts.iter().for_each(|part| _ = line_with(&text, part));
}

#[test]
fn each_command_refuses_a_copy_that_has_lost_its_identity() {
    pessimist_testing::needs_python!();
    let source = in_python("self.part, self.leads = LEADER, None", "self.leads = self.part is LEADER");
    let command = prepare("identity", Language::Python, &source, TWO_NODES);

    assert_refused(command(&["run"]), &["the timer later of", "leads = false", "leads = true", "compare with `is`"]);
    assert_refused(command(&["sweep", "--seeds", "70..80"]), &[]);
    assert_refused(command(&["hunt", "--seed", "70"]), &[]);
    assert_refused(command(&["explore"]), &[]);
}

#[test]
fn what_a_process_of_its_own_does_alike_is_accepted() {
    pessimist_testing::needs_python!();
    for (boot, later) in [
        // The originals of both nodes have one list, but two processes would not.
        ("self.log = EMPTY", "self.log.append(1); assert self.log == [1]"),
        ("self.entry = Entry({1}); self.entry.is_committed = True", "assert self.entry.is_committed"),
        ("self.open = set('abcdef')", "self.open = [0 * ord(it) for it in dict.fromkeys(self.open)]"),
    ] {
        let (status, text) = prepare("alike", Language::Python, &in_python(boot, later), TWO_NODES)(&["run"]);
        assert_eq!(status, 0, "{boot}: {text}");
    }
}

#[test]
fn a_deep_state_is_not_said_to_contain_itself() {
    pessimist_testing::needs_python!();
    let chain = "self.ring = []; self.ring.append(self.ring); self.tip = None
        for _ in range(100_000): self.tip = [self.tip]";
    let (status, text) = prepare("deep", Language::Python, &in_python(chain, "pass"), TWO_NODES)(&["run"]);
    assert!(status == 1 && line_with(&text, "too deep").contains("self.tip[0]"), "{text}");
}

#[test]
fn a_set_whose_items_lead_back_to_it_is_refused_with_that_cause() {
    pessimist_testing::needs_python!();
    let program = "from pessimist import Node, run
class Peer:
    def __init__(self, name): self.name, self.friends = name, set()
    def __hash__(self): return hash(self.name)
class P(Node):
    def boot(self):
        self.ann, ben = Peer(1), Peer(2)
        self.ann.friends.add(ben); ben.friends.add(self.ann); self.set_timer('later', 1)
    def when_later(self): pass
run(P)";
    let (status, text) = prepare("friends", Language::Python, program, TWO_NODES)(&["run"]);
    assert!(status == 1 && text.contains("leads back") && !text.contains("AttributeError"), "{text}");
}

#[test]
#[ignore = "needs node, go and java"]
fn the_other_languages_refuse_what_their_copies_lose() {
    let go = r#"package main
type Later struct{}
type P struct { Node; Log, Committed []int }
func (p *P) Boot() { p.Committed = []int{1, 2}; p.Log = p.Committed[:1]; p.SetTimer(Later{}, "1ms") }
func (p *P) WhenLater(Later) { p.Log = append(p.Log, 9) }
func main() { Run(&P{}) }"#;
    let java = r#"import java.util.*;
public class Main {
    record Later() {}
    static class P extends Pessimist.Node {
        TreeMap<String, Integer> votes = new TreeMap<>();
        Set<String> voters = votes.keySet();
        public void boot() { setTimer(new Later(), "1ms"); }
        void whenLater(Later later) { votes.put(me(), 1); }
    }
    public static void main(String[] arguments) { Pessimist.run(P.class); }
}"#;
    let javascript = "import { Node, run } from './pessimist.mjs';
const LEADER = {};
run(class P extends Node {
  boot() { this.part = LEADER; this.leads = null; this.setTimer('later', '1ms'); }
  when_later() { this.leads = [LEADER].includes(this.part); }
});";

    for (language, source, parts) in [
        (Language::Go, go, ["committed = [1 9]", "spare capacity"]),
        (Language::Java, java, ["voters = ", "keySet()"]),
        (Language::JavaScript, javascript, ["leads = true", "==="]),
    ] {
        assert_refused(prepare(language.name(), language, source, TWO_NODES)(&["run"]), &parts);
    }
}

/// The state of the node `a` is live from about its 40th step on. `{step}` is a statement in each of its steps.
const LARGE: &str = "from pessimist import Node, run
class P(Node):
    def boot(self):
        self.ballast, self.log, self.then = 'x' * 100_000, [], None
        self.set_timer('next', '1ms')
    def when_next(self):
        self.log.append((self.choose(range(10)), self.uptime(), self.choose(range(10))))
        {step}
        self.set_timer('next', '1ms')
run(P)
";
const ONE_NODE: &str = r#"Scenario(title: "t", protocol: P(), cluster: {"node": ["a"]}, until: "100ms")"#;

fn large(test: &str, step: &str) -> impl Fn(&[&str]) -> (i32, String) + use<> {
    prepare(test, Language::Python, &LARGE.replace("{step}", step), ONE_NODE)
}

#[test]
fn a_live_state_gives_the_run_that_its_copies_give() {
    pessimist_testing::needs_python!();
    let digest = |size| {
        let source = LARGE.replace("{step}", "self.write(log=self.log)").replace("100_000", size);
        line_with(&prepare("live", Language::Python, &source, ONE_NODE)(&["run"]).1, "digest ").to_owned()
    };
    assert_eq!(digest("100_000"), digest("0"));
}

#[test]
fn a_live_state_that_cannot_be_copied_is_an_error() {
    pessimist_testing::needs_python!();
    let command = large("unreadable", "self.then = len if len(self.log) > 80 else None");
    let (status, text) = command(&["why", "a.then"]);
    assert!(status == 1 && text.contains("can be copied") && text.contains("self.then"), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_breakpoint_in_a_live_step_is_saved_with_its_state() {
    pessimist_testing::needs_python!();
    let (_, text) = large("saved", "len(self.log) == 80 and breakpoint()")(&["run"]);
    let words: Vec<&str> = line_with(&text, ".step").split_whitespace().collect();

    let mut python = std::process::Command::new(words[0]);
    python.args(&words[1..]).current_dir(env!("CARGO_MANIFEST_DIR")).env("PYTHONBREAKPOINT", "builtins.dict");
    let (status, printed) = pessimist_testing::finish(&mut python);
    assert!(status == 0 && printed.contains("('timer', 'next'"), "{printed}");
}

#[test]
fn a_write_has_its_whole_list_beyond_the_batches_and_frames_of_a_pickle() {
    pessimist_testing::needs_python!();
    let source = "from pessimist import Node, run
def log(step):
    entries = [{'number': it, 'text': 'x' * (it % 50)} for it in range(999 + step * 667)]
    entries[step * 600] = step
    return entries
class P(Node):
    def boot(self):
        step = self.disk.get('step', -1)
        assert step < 0 or self.disk['log'] == self.disk['again'][:-1] == log(step)
        self.write(step=step + 1, again=log(step + 1) + [0], log=log(step + 1))
        self.sync()
        print('step', step)
run(P)
";
    let scenario = r#"Scenario(title: "t", protocol: P(), cluster: {"node": ["a"]},
        faults: [(every: "100ms", do: Crash("a"), lasting: "1ms")], until: "750ms")"#;
    let (status, log) = prepare("writes", Language::Python, source, scenario)(&["run", "--format", "log"]);
    assert!(status == 0 && log.contains("step 5"), "{}", &log[log.len().saturating_sub(500)..]);
}

#[test]
fn stepping_back_across_the_threshold_shows_the_same_states() {
    pessimist_testing::needs_python!();
    let folder = folder("stepping-back");
    write(&folder, "main.py", &read("tests/languages/random_steps.py"));
    let registry = Registry::empty().with_program(&Program::open(&folder).unwrap());

    let states = |is_large: bool| {
        let text = format!(
            r#"Scenario(title: "t", protocol: Steps(dice: 3, is_large: {is_large}), cluster: {{"replica": ["n1"]}}, until: "70ms")"#
        );
        let scenario = Scenario::parse("s.ron", &text, None).unwrap();
        let node: NodeId = scenario.plan.cluster.ids().next().unwrap();
        let mut session =
            registry.prepare(&scenario).unwrap().open(0, Lines::None, &mut |_, _| true).unwrap().session;
        let events = (0..session.trace().len() as u32).rev();
        let state = |at| {
            Some(["first", "second", "step"].map({
                let state = session.simulation(EventId(at))?.whole_state(EventId(at), node)?;
                move |name| format!("{:?}", state.field(name))
            }))
        };
        events.filter_map(state).collect::<Vec<_>>()
    };
    let small = states(false);
    assert!(small.len() > 100 && small[0] != small[100]);
    assert_eq!(states(true), small);
}
