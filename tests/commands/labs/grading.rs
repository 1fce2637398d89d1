//! `grade` with programs of all kinds: each gets the marks for its behaviour.

use super::{Folder, assert_has, assert_no_rust, printed, read, without_terminal};
use pessimist::program::Language;
use serde_json::Value;

/// A line of the solution that runs when a client asks for a broadcast.
const IN_A_HANDLER: &str = "self.sent += 1";

/// Returns the solution of `gossip` with another statement in a handler.
fn doing(statement: &str) -> String {
    let solution = read("assignments/gossip/python/main.py");
    assert!(solution.contains(IN_A_HANDLER));
    solution.replace(IN_A_HANDLER, &format!("{IN_A_HANDLER}\n        {statement}"))
}

/// A protocol that sends each message once, so it passes only tests without losses.
const JAVASCRIPT: &str = "import { Node, run } from './pessimist.mjs';
class Gossip extends Node {
  do_Broadcast(op, { value }) {
    this.fact('Broadcast', { value });
    this.done(op);
    for (const node of this.peers) this.send(node, 'Tell', { value });
  }
  on_Tell(from, { value }) { this.fact('Delivered', { from, value }); }
}
run(Gossip);
";

/// The same in Python, Go and Java.
const PYTHON: &str = "from pessimist import Node, run
class Gossip(Node):
    def do_Broadcast(self, op, value):
        self.fact('Broadcast', value=value)
        self.done(op)
        for node in self.peers:
            self.send(node, 'Tell', value=value)
    def on_Tell(self, sender, value):
        self.fact('Delivered', from_=sender, value=value)
run(Gossip)
";
const GO: &str = r#"package main
type Gossip struct{ Node }
type Broadcast struct{ Value any }
type Tell struct{ Value any }
func (g *Gossip) Boot() {}
func (g *Gossip) DoBroadcast(op int, m Broadcast) {
    g.Fact("Broadcast", Fields{"value": m.Value})
    for _, node := range g.Peers() { g.Send(node, &Tell{m.Value}) }
}
func (g *Gossip) OnTell(from string, m Tell) { g.Fact("Delivered", Fields{"from": from, "value": m.Value}) }
func main() { Run(&Gossip{}) }
"#;
const JAVA: &str = r#"public class Main {
    record Broadcast(Object value) {}
    record Tell(Object value) {}
    static class Gossip extends Pessimist.Node {
        void doBroadcast(int op, Broadcast it) {
            fact("Broadcast", "value", it.value());
            for (String node : peers()) send(node, new Tell(it.value()));
        }
        void onTell(String from, Tell it) { fact("Delivered", "from", from, "value", it.value()); }
    }
    public static void main(String[] arguments) { Pessimist.run(Gossip.class); }
}
"#;

/// Grades the folder `class` on a machine without cargo, and returns each submission's grade by its name.
fn grade(folder: &Folder, more: &[&str]) -> impl Fn(&str) -> Value + use<> {
    let words = [&["grade", "class", "--secret", "s", "--reports", "marks", "--work", "work"], more].concat();
    printed(0, folder.command(&words).env("CARGO", "no-cargo").env("TMPDIR", &folder.0));
    let left: Vec<_> = std::fs::read_dir(&folder.0).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    assert_eq!(left.len(), 2, "only the class and its marks remain: {left:?}");
    let marks: Value = serde_json::from_str(&folder.read("marks/marks.json")).unwrap();
    move |name| marks["submissions"].as_array().unwrap().iter().find(|it| it["submission"] == name).unwrap().clone()
}

fn first_finding(grade: &Value) -> &str {
    grade["tests"][0]["found"].as_str().unwrap()
}

#[test]
#[ignore = "slow"]
fn scenarios_cases_and_copies_count_as_in_a_crate() {
    pessimist_testing::needs_python!();
    let folder = Folder::new("class");
    for name in ["class/ann", "class/bob"] {
        folder.expect(0, &["new", name, "--assignment", "clocks", "--language", "python"]);
    }
    let solution = read("assignments/clocks/python/main.py");
    folder.write("class/ann/main.py", &solution.replace("from pessimist", "import helper\nfrom pessimist"));
    folder.write("class/ann/helper.py", "import dataclasses, logging, platform, statistics, uuid");
    folder.write("class/ann/pessimist.py", "raise SystemExit");
    folder.write("class/ann/upload.py", "import subprocess");
    folder.write("class/ann/scenarios/mine.ron", &read("assignments/clocks/hidden/numbers.ron"));
    folder.write(
        "class/bob/main.py",
        &format!("{}\nimport os\nos.sep\n", solution.replace("known", "seen").replace("step(", "tick(")),
    );
    assert_has(&folder.expect(0, &["grade", "class/bob", "--secret", "s", "--cases"]), &["1 case written"]);
    folder.change("class/bob/CASE.md", "step: ?", "step: 99");

    let grade = grade(&folder, &[]);
    let (ann, bob) = (grade("ann"), grade("bob"));
    assert_eq!((&ann["points"], &bob["points"]), (&104.into(), &100.into()), "{ann}");
    assert_has(
        &ann.to_string(),
        &["2 of 11 planted mistakes: does not take the maximum", "pessimist.py was changed"],
    );
    assert_has(
        &bob.to_string(),
        &["os: a protocol does not need the operating system; in grading, this can fail", "step 99, correct: "],
    );
    assert_has(
        &folder.read("marks/similar.txt"),
        &["1. ann and bob: ", "self.seen", "\nbob has 100% of the solution"],
    );
}

#[test]
#[ignore = "slow"]
fn a_copy_of_a_small_solution_is_named_also_after_a_merge() {
    pessimist_testing::needs_python!();
    let folder = super::teacher::with_template("small solution");
    for name in ["class/ann", "class/bob"] {
        folder.expect(0, &["new", name, "--assignment", "./own"]);
    }
    folder.write("class/ann/main.py", &folder.read("own/python/main.py").replace("applied", "done_already"));
    let grade = ["grade", "class", "--assignment", "./own", "--secret", "s"];

    let printed = folder.expect(0, &[&grade[..], &["--reports", "marks"]].concat());
    assert_has(&printed, &["similar to the solution or a sample: ann\n"]);
    assert_has(&folder.read("marks/similar.txt"), &["\nann has 100% of the solution", "self.done_already.add"]);

    for part in ["1", "2"] {
        folder.expect(0, &[&grade[..], &["--partition", &format!("{part}/2"), "--out", part]].concat());
    }
    folder.expect(0, &["merge", "1", "2", "--reports", "merged"]);
    assert_eq!(folder.read("merged/similar.txt"), folder.read("marks/similar.txt"));

    // Parts up to version 0.7.0 have no references.
    for part in ["1", "2"] {
        let text = folder.read(part);
        folder.write(part, &format!("{}}}", text.split_once(",\"references\":").unwrap().0));
    }
    folder.expect(0, &["merge", "1", "2", "--reports", "earlier"]);
    assert_has(&folder.read("earlier/similar.txt"), &["no solution of the assignment to compare with"]);
}

#[test]
#[ignore = "needs python3 and node"]
fn the_same_protocol_gets_the_same_feedback_in_each_language() {
    let folder = Folder::new("languages");
    folder.write("class/ann/main.py", PYTHON);
    folder.write("class/cem/main.mjs", JAVASCRIPT);
    let grade = grade(&folder, &["--assignment", "gossip", "--viva"]);
    let (ann, cem) = (grade("ann"), grade("cem"));
    assert_eq!(ann["points"], 18);
    // Only Python answers questions about lines.
    let question = regex::Regex::new(r"\\n +pessimist why-not \S+ main\.py:[^\\]*").unwrap();
    let common = question.replace_all(&ann["tests"].to_string(), "").replace("main.py", "main.mjs");
    assert_eq!(common, cem["tests"].to_string());
    assert_has(&ann["questions"].to_string(), &["What led to it?", "Remove main.py:"]);

    // The feedback on a hidden test has a scenario that fails in the student's own folder.
    assert_no_rust(&folder.read("marks/feedback/cem.md"));
    let found = cem["tests"][4]["found"].as_str().unwrap();
    let (_, saved) = found.split_once("save this scenario as found-nemesis.ron, next to main.mjs:\n").unwrap();
    folder.write("class/cem/pessimist.mjs", Language::JavaScript.library().1);
    folder.write("class/cem/found-nemesis.ron", saved.split("pessimist view").next().unwrap());
    printed(1, folder.command(&without_terminal(found)).current_dir(folder.0.join("class/cem")));
}

#[test]
#[ignore = "slow"]
fn a_program_that_misbehaves_costs_only_its_own_marks() {
    pessimist_testing::needs_python!();
    let folder = Folder::new("misbehaving");
    // A misbehaving step costs seconds in each test, so all tests but the first get a plain error instead.
    let first_test = |statement| {
        doing(&format!("if value != 'one' or len(self.peers) != 3: raise Exception\n        {statement}"))
    };
    let programs = [
        ("loops", first_test("while True: pass")),
        ("exits", doing("import random; random._os._exit(0)")),
        ("floods", first_test("import sys; sys.__stdout__.write('x' * 10**8)")),
        ("looks", doing("import random, sys; raise Exception(sorted(random._os.environ), sys.argv)")),
        ("unfinished", "def (".to_owned()),
    ];
    programs.iter().for_each(|(name, text)| folder.write(&format!("class/{name}/main.py"), text));
    let grade = grade(&folder, &["--assignment", "gossip", "--patience", "12"]);
    programs.iter().for_each(|(name, _)| assert_eq!(grade(name)["points"], 0, "{name}"));
    assert_has(first_finding(&grade("loops")), &["main.py failed at e"]);
    assert_has(first_finding(&grade("exits")), &["expected an answer, but it ended"]);
    assert_has(first_finding(&grade("floods")), &["expected an answer"]);
    let seen = grade("looks");
    assert!(
        first_finding(&seen).contains("'PESSIMIST_STARTED'") && !first_finding(&seen).contains("CARGO"),
        "{seen}"
    );
    assert_has(
        grade("unfinished")["notes"][0].as_str().unwrap(),
        &["main.py does not start", "File \"main.py\", line 1"],
    );
    #[cfg(target_os = "linux")]
    assert_no_process_in(&folder);
}

/// Checks that no process has its working folder in this one. Signals take a moment.
#[cfg(target_os = "linux")]
#[expect(clippy::disallowed_methods, reason = "waits for other processes")]
fn assert_no_process_in(folder: &Folder) {
    let is_inside =
        |entry: std::fs::DirEntry| entry.path().join("cwd").read_link().is_ok_and(|it| it.starts_with(&folder.0));
    let are_gone = |_| {
        std::thread::sleep(std::time::Duration::from_millis(100));
        !std::fs::read_dir("/proc").unwrap().flatten().any(is_inside)
    };
    assert!((0..20).any(are_gone), "a process is left");
}

#[test]
fn nobody_is_graded_without_the_interpreter() {
    let folder = Folder::new("no interpreter");
    for main in ["main.py", "main.mjs", "main.go", "Main.java"] {
        folder.write(&format!("{main}/ann/{main}"), "");
        let printed = printed(
            3,
            folder
                .command(&["grade", main, "--assignment", "gossip", "--secret", "s", "--allow-unconfined"])
                .env("PATH", &folder.0),
        );
        assert!(printed.contains("error: no submission was graded, because not even our own program"), "{printed}");
    }
}

#[test]
#[ignore = "needs go and java"]
fn submissions_in_go_and_java_are_graded() {
    let folder = Folder::new("compiled");
    folder.write("class/go/main.go", GO);
    folder.write("class/java/Main.java", JAVA);
    folder.write("class/unfinished/main.go", "package main\nfunc (");
    folder.write("class/reads/Main.java", "import java.nio.file.Files; class Main { Files files; }");
    let grade = grade(&folder, &["--assignment", "gossip", "--viva"]);
    for (name, main) in [("go", "main.go"), ("java", "Main.java")] {
        let grade = grade(name);
        assert_eq!((&grade["tests"][0]["state"], &grade["tests"][1]["state"]), (&"passed".into(), &"failed".into()));
        assert_has(&grade.to_string(), &["pessimist view scenarios/lossy.ron", &format!("Remove {main}:")]);
    }
    assert_has(&grade("unfinished").to_string(), &["main.go does not compile"]);
    assert_has(&grade("reads").to_string(), &["Main.java:1: java.nio.file.Files: a protocol does not need files"]);
}

#[test]
#[ignore = "slow"]
fn a_program_is_found_however_it_was_packed() {
    pessimist_testing::needs_python!();
    let folder = Folder::new("packed");
    folder.expect(0, &["new", "class/ann/skeleton", "--assignment", "gossip", "--language", "python"]);
    folder.write("class/ann/lab/lab/Main.py", &format!("\u{feff}import helper\n{PYTHON}").replace('\n', "\r\n"));
    folder.write("class/ann/lab/lab/helper.py", "");
    folder.write("class/ann/lab/lab/tools/main.py", "import os");
    folder.write("class/ann/__MACOSX/lab/lab/main.py", "\0");
    std::os::unix::fs::symlink("nowhere", folder.0.join("class/ann/lab/lab/plot.py")).unwrap();
    let ann = grade(&folder, &[])("ann");
    assert_eq!(ann["points"], 18, "{ann}");
    assert_has(
        &ann["notes"].to_string(),
        &["lab/lab/plot.py cannot be read", "is graded, and not lab/lab/tools/main.py"],
    );
}

#[test]
#[expect(clippy::disallowed_methods, reason = "waits for another process")]
fn an_interruption_leaves_no_solution_behind() {
    pessimist_testing::needs_python!();
    let folder = Folder::new("interrupted");
    folder.write("class/ann/main.py", "while True: pass");
    folder.write("class/ann/CASE.md", "");
    let mut command = folder.command(&[
        "grade",
        "class",
        "--assignment",
        "gossip",
        "--secret",
        "s",
        "--work",
        "work",
        "--allow-unconfined",
    ]);
    let mut grading = command.env("TMPDIR", &folder.0).spawn().unwrap();
    let entries = || std::fs::read_dir(&folder.0).unwrap().flatten();
    let has_solution = |_| {
        std::thread::sleep(std::time::Duration::from_millis(10));
        let is_ours = |text: String| text.contains("<solution>");
        entries().any(|entry| std::fs::read_to_string(entry.path().join("main.py")).is_ok_and(is_ours))
    };
    assert!((0..6000).any(has_solution));
    std::process::Command::new("sh").args(["-c", &format!("kill -s INT {}", grading.id())]).status().unwrap();
    assert_eq!(grading.wait().unwrap().code(), Some(130));
    // A Python that is starting can create its folder again, for `__pycache__`. The folder's cleaner removes it just after the end.
    let is_clean = |_| {
        std::thread::sleep(std::time::Duration::from_millis(10));
        entries().all(|entry| entry.file_name() == "class" || entry.file_name() == "work")
    };
    assert!((0..1000).any(is_clean), "{:?}", entries().map(|entry| entry.file_name()).collect::<Vec<_>>());

    // A later grading takes up the marks so far, if this one has come far enough to create their folder.
    let kept = std::fs::read_dir(folder.0.join("work")).into_iter().flatten().flatten();
    let kept: Vec<_> = kept.map(|entry| entry.file_name()).collect();
    assert!(kept.iter().all(|name| name == "partial-marks"), "{kept:?}");
}
