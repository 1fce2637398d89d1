//! The stored results of a program do not count for a changed one.

use super::{execute_with, folder, write};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::time::Duration;

/// A server that loses writes in a crash if its own code, a module, a file, an argument or a variable says so. It also writes files.
const MAIN: &str = r#"
import os, sys
from pessimist import Node, run
from storage import policy

here = os.path.dirname(__file__)
SYNCS = True and policy.SYNCS and open(f"{here}/syncs.txt").read() == "True" and "False" not in sys.argv and os.environ["SYNCS"] == "True"
with open(f"{here}/starts.json", "a") as starts:
    print(os.getpid(), file=starts)

class Server(Node):
    def boot(self):
        self.values = self.disk.get("values", {})

    def on_Get(self, client, op, key):
        self.reply(client, op, self.values.get(key))

    def on_Put(self, client, op, key, value):
        self.values[key] = value
        self.write(values=self.values)
        if SYNCS:
            self.sync()
        self.reply(client, op)

run(server=Server)
"#;

const SCENARIO: &str = r#"Scenario(title: "t", protocol: Program(), cluster: {"server": ["s"], "client": ["c"]},
    workload: [(at: "1ms", by: "c", op: Put("x", 1)), (at: "50ms", by: "c", op: Get("x"))],
    faults: [(at: "30ms", lasting: "1ms", do: Crash("s"))], expect: [Holds(Linearizable)], until: "1s")"#;

/// The places that can turn the sync off, each with the reason that a refusal gives.
const CHANGES: [&str; 5] =
    ["main.py differs", "policy.py differs", "syncs.txt differs", "arguments differ", "first seed differs"];

#[test]
fn a_changed_program_never_gets_the_good_verdict_of_the_old_one() {
    pessimist_testing::needs_python!();
    let folder = folder("changed");
    std::fs::create_dir(folder.join("storage")).unwrap();
    let scenario = write(&folder, "s.ron", SCENARIO);
    let file = |name: &str| folder.join(name).to_str().unwrap().to_owned();
    let sweep = |change: Option<usize>, seeds: &str, part: &str, out: &str| {
        let syncs = |place: usize| if change == Some(place) { "False" } else { "True" };
        let main = write(&folder, "main.py", &MAIN.replacen("True", syncs(0), 1));
        write(&folder, "storage/policy.py", &format!("SYNCS = {}", syncs(1)));
        write(&folder, "syncs.txt", syncs(2));
        // A file that the program does not name is no part of it.
        write(&folder, "other.py", &format!("# {change:?} {out}"));
        let program = format!("python3 '{main}' {}", syncs(3));
        let options = ["--seeds", seeds, "--partition", part, "--jobs", "1", "--out", &file(out)];
        execute_with(&[&["sweep", &scenario, "--program", &program], &options[..]].concat(), &[("SYNCS", syncs(4))])
    };
    let mut random = ChaCha8Rng::seed_from_u64(1);
    let first = random.random_range(0..1000);
    let seeds = format!("{first}..{}", first + 4);
    let merge = |other: &str| execute_with(&["merge", &file("old"), &file(other)], &[]);
    for (part, out) in [("1/2", "old"), ("1/2", "old"), ("2/2", "same")] {
        let (status, report) = sweep(None, &seeds, part, out);
        assert!(status == 0 && !report.contains("NOTE"), "{report}");
    }
    assert_eq!(merge("same").0, 0);
    let stored = std::fs::read(file("old")).unwrap();
    for (change, reason) in pessimist_testing::sample(CHANGES.into_iter().enumerate(), 1) {
        let new = format!("new-{change}");
        assert_eq!(sweep(Some(change), &seeds, "2/2", &new).0, 1, "{reason}: the change breaks the program");
        let (status, error) = merge(&new);
        assert!(status == 3 && error.contains(reason), "{reason}: {error}");
        // The old sweep may have been killed at any byte.
        let kept = &stored[..random.random_range(stored.len() * 3 / 4..=stored.len())];
        std::fs::write(file("cut"), kept).unwrap();
        let (status, report) = sweep(Some(change), &seeds, "1/2", "cut");
        assert!(status == 3 && report.contains("cannot be continued"), "{reason}: {report}");
    }
}

#[test]
#[expect(clippy::disallowed_methods, reason = "waits for another process")]
fn a_change_during_a_sweep_stops_it() {
    pessimist_testing::needs_python!();
    let folder = folder("changed-during");
    let scenario = write(&folder, "s.ron", SCENARIO);
    let program =
        format!("from pessimist import Node, run\nSYNCS = True\n{}", &MAIN[MAIN.find("class Server").unwrap()..]);
    let main = write(&folder, "main.py", &program);
    let out = folder.join("out");
    let options = ["--seeds", "0..1000000", "--jobs", "1", "--out", out.to_str().unwrap()];
    let (status, report) = std::thread::scope(|scope| {
        let sweep =
            scope.spawn(|| execute_with(&[&["sweep", &scenario, "--program", &main], &options[..]].concat(), &[]));
        // The file appears after the mark is made.
        while !out.exists() && !sweep.is_finished() {
            std::thread::sleep(Duration::from_millis(10));
        }
        write(&folder, "main.py", &program.replace("True", "False"));
        sweep.join().unwrap()
    });
    assert!(status == 3 && report.contains("changed during the sweep"), "{report}");
}

#[test]
fn merge_refuses_the_parts_of_another_program_than_the_given_one() {
    pessimist_testing::needs_python!();
    let folder = folder("changed-before-merge");
    let scenario = write(&folder, "s.ron", SCENARIO);
    let program =
        format!("from pessimist import Node, run\nSYNCS = True\n{}", &MAIN[MAIN.find("class Server").unwrap()..]);
    let main = write(&folder, "main.py", &program);
    let out = folder.join("out").to_str().unwrap().to_owned();
    let with_program = |words: &[&str]| execute_with(&[words, &["--program", &main]].concat(), &[]);
    assert_eq!(with_program(&["sweep", &scenario, "--seeds", "0..2", "--out", &out]).0, 0);
    assert_eq!(with_program(&["merge", &out]).0, 0);
    write(&folder, "main.py", &program.replace("True", "False"));
    let (status, report) = with_program(&["merge", &out]);
    assert!(status == 3 && report.contains("main.py differs"), "{report}");
}
