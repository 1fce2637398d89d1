//! Runs that take turns, so that their new steps travel to Python in one frame.

use super::{execute_with, folder, line_with, write};
use pessimist_explore::first_failing_seed;
use pessimist_program::{Connection, Program, with_program};
use pessimist_scenario::{CheckedRun, Failure, Registry, Runner, Scenario};
use pessimist_testing::{needs_python, python, sample};
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::{Arc, Mutex};

/// Its large values differ between runs, and its timers depend on them. `MISTAKE` stands for a statement that few runs reach.
const PROGRAM: &str = r#"
import os
from pessimist import Node, run

shared = 0

class Growing(Node):
    def boot(self):
        self.salt = self.choose(range(1000))
        self.log, self.seen, self.last = [(self.salt, it) for it in range(300)], set(range(20)), dict.fromkeys(range(20), 0)
        self.set_timer("tick", "1ms")

    def when_tick(self):
        assert all(salt == self.salt for salt, _ in self.log) and all(it < 20 or it % 1000 == self.salt for it in self.seen)
        count = len(self.log)
        self.log.append((self.salt, count))
        self.seen.add(count * 1000 + self.salt)
        self.last[count * self.salt % 20] += int(self.now() * 1000) if count % 16 == 0 else 1
        if count == 310 and self.salt % 50 == 7:
            MISTAKE
        self.set_timer("tick", 1 + (sum(self.seen) + sum(key * it for key, it in self.last.items())) % 3)

run(Growing)
"#;

const SCENARIO: &str =
    r#"Scenario(title: "growing", protocol: Growing(), cluster: {"replica": ["n1", "n2"]}, until: "60ms")"#;

/// A process that gets its frames as lines. It notes the length of each.
struct Counted(Child, BufReader<ChildStdout>, Arc<Mutex<Vec<usize>>>);

impl Connection for Counted {
    fn exchange(&mut self, question: &str) -> Result<String, String> {
        self.2.lock().unwrap().push(question.len());
        self.0.stdin.as_ref().unwrap().write_all(format!("{question}\n").as_bytes()).unwrap();
        let mut answer = String::new();
        self.1.read_line(&mut answer).unwrap();
        Ok(answer.trim().to_owned())
    }
}

/// Passes a runner of a new program to `work`. Returns the number of frames for its steps, and their total length.
fn traffic(main: &str, work: impl FnOnce(&dyn Runner)) -> (usize, usize) {
    let (main, lengths) = (main.to_owned(), Arc::<Mutex<Vec<usize>>>::default());
    let noted = lengths.clone();
    let program = Program::from_connections("main.py", move |duty| {
        let mut command = Command::new(python::interpreter().unwrap());
        let mut child = command.args(["-B", &main]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let answers = BufReader::new(child.stdout.take().unwrap());
        let lengths = if duty == pessimist_program::Duty::Step { noted.clone() } else { Arc::default() };
        Ok(Box::new(Counted(child, answers, lengths)))
    });
    let scenario = Scenario::parse("growing.ron", SCENARIO, None).unwrap();
    work(&*with_program(Registry::empty(), &program.unwrap()).prepare(&scenario).unwrap());
    let lengths = lengths.lock().unwrap();
    (lengths.len(), lengths.iter().sum())
}

#[test]
#[ignore = "slow"]
fn runs_in_turns_have_their_usual_results_with_fewer_frames_and_no_more_bytes() {
    needs_python!();
    let main = write(&folder("batches"), "main.py", &PROGRAM.replace("MISTAKE", "pass"));
    let events = |judged: Result<CheckedRun, Failure>| judged.unwrap().events;
    let mut expected = Vec::new();
    let alone = traffic(&main, |runner| expected.extend((0..40).map(|seed| events(runner.judge(seed)))));
    expected.sort();
    assert!(expected[0] < expected[39], "the runs differ");
    for threads in [1, 3] {
        let found = Mutex::new(Vec::new());
        let fails = |judged| {
            found.lock().unwrap().push(events(judged));
            false
        };
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let together =
            traffic(&main, |runner| assert_eq!(pool.install(|| first_failing_seed(runner, 0..40, &fails)), None));
        let mut found = found.into_inner().unwrap();
        found.sort();
        assert_eq!(found, expected);
        // Further instances would each need the large values once.
        if threads == 1 {
            assert!(together.0 * 4 < alone.0 && together.1 * 10 < alone.1 * 12, "{together:?} and {alone:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_mistake_within_a_batch_is_reported_for_its_lowest_seed() {
    needs_python!();
    let folder = folder("mistakes-in-batches");
    std::fs::create_dir(folder.join("scenarios")).unwrap();
    write(&folder, "scenarios/growing.ron", SCENARIO);
    let main = write(&folder, "main.py", &PROGRAM.replace("MISTAKE", "1 / 0"));
    let mut lowest = None;
    traffic(&main, |runner| lowest = (0..200).find(|seed| runner.judge(*seed).is_err()));
    let lowest = lowest.filter(|seed| *seed > 2).expect("the mistake is not in the first runs");
    let mistakes = [
        ("os._exit(9)", "expected an answer, but it ended"),
        ("global shared; shared += 1; self.sync()", "changes the global variable shared"),
        ("1 / 0", "ZeroDivisionError"),
        ("while True: pass", "this step does not end"),
        ("os.write(1, b'stray')", "Standard output is for answers"),
    ];
    for (mistake, message) in sample(mistakes, 2) {
        write(&folder, "main.py", &PROGRAM.replace("MISTAKE", mistake));
        let words = ["test", folder.to_str().unwrap(), "--only", "200 seeds"];
        let (status, text) = execute_with(&words, &[("PESSIMIST_PATIENCE", "2"), ("RAYON_NUM_THREADS", "1")]);
        assert_eq!(status, 1, "{text}");
        line_with(&text, &format!("scenarios/growing.ron, seed {lowest}"));
        line_with(&text, message);
    }
}
