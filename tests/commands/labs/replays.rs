//! The commands in `replays.txt` show the failures that have cost points, and students learn none of their seeds.

use super::teacher::with_template;
use super::{Folder, assert_has, printed};
use pessimist_testing::{finish, needs_python, python};
use regex::Regex;
use std::fs;
use std::process::Command;

/// The line of the template's solution without which it loses values in a crash.
const SYNC: &str = "self.sync()";

/// Creates the assignment `own` with these tests, and these students, each with the solution without [`SYNC`].
fn class(name: &str, tests: &str, students: &[&str]) -> Folder {
    let folder = with_template(name);
    folder.write("own/tests.txt", tests);
    for student in students {
        folder.write(&format!("class/{student}/main.py"), &folder.read("own/python/main.py").replace(SYNC, "pass"));
    }
    folder
}

#[track_caller]
fn grade(folder: &Folder, words: &str) -> String {
    let options = ["grade", "--assignment", "./own", "--secret", "s", "--work", "work"];
    printed(0, folder.command(&options).args(words.split(' ')))
}

/// Runs each command in a shell. Returns the failure that the file names, the command, and its output in one line.
fn replay_all(folder: &Folder) -> Vec<[String; 3]> {
    let text = folder.read("marks/replays.txt");
    let lines: Vec<&str> = text.lines().collect();
    let replay = |pair: &[&str]| {
        let script = format!("\"$0\" {}", pair[1].strip_prefix("pessimist ")?);
        let mut shell = Command::new("sh");
        shell.args(["-c", &script]).arg(pessimist_testing::program()).current_dir(folder.0.join("marks"));
        let (_, output) = finish(shell.env("PATH", python::path_variable()));
        Some([pair[0].to_owned(), pair[1].to_owned(), pessimist_testing::on_one_line(&output)])
    };
    lines.windows(2).filter_map(replay).collect()
}

#[test]
#[ignore = "slow"]
fn each_command_shows_its_failure_and_only_the_teacher_has_the_seeds() {
    needs_python!();
    let tests = "1 scenarios/crashes.ron 10 seeds public\n1 hidden/lossy.ron 10 seeds hidden\n\
        1 hidden/hunt.ron hunt 20000 steps hunted\n0 hidden/it.py::check 2 seeds scripted\n";
    let folder = class("replays", tests, &["Zoë O'Neil"]);
    folder.write("own/hidden/hunt.ron", &folder.read("own/hidden/lossy.ron").replace("seed: 1", "hunt: (down: 1)"));
    folder.write("own/hidden/it.ron", &folder.read("own/scenarios/first.ron"));
    folder.write("own/hidden/it.py", "def check(run):\n    run.wait('10ms')\n    assert False, 'it is too slow'\n");
    let pack = ["-m", "zipfile", "-c", "class/Zoë O'Neil.zip", "class/Zoë O'Neil"];
    printed(0, Command::new(python::interpreter().unwrap()).args(pack).current_dir(&folder.0));
    fs::remove_dir_all(folder.0.join("class/Zoë O'Neil")).unwrap();

    assert_has(&grade(&folder, "class --reports marks"), &["replays.txt"]);
    for name in ["class", "own"] {
        fs::remove_dir_all(folder.0.join(name)).unwrap();
    }

    let replays = replay_all(&folder);
    assert_eq!(replays.len(), 4);
    for [failure, _, output] in &replays[..3] {
        assert_has(output, &["BROKEN", failure.rsplit(": ").next().unwrap()]);
    }
    assert_has(&replays[3][2], &["the test fails: it is too slow"]);

    // The seed of a hunt's find is no secret, and has at most six digits. The hunt has drawn it, as it has the faults.
    let text = folder.read("marks/replays.txt");
    let seeds = Regex::new(r"--seed (\d{7,})").unwrap();
    let seeds: Vec<&str> = seeds.captures_iter(&text).map(|found| found.extract::<1>().1[0]).collect();
    assert_eq!(seeds.len(), 3, "{text}");
    let shared = ["feedback/Zoë O'Neil.md", "gradescope/Zoë O'Neil/results.json", "marks.json", "marks.csv"];
    for file in shared {
        let shared = folder.read(&format!("marks/{file}"));
        assert!(seeds.iter().all(|seed| !shared.contains(seed)), "{file}");
    }
}

#[test]
#[ignore = "slow"]
fn replays_survive_a_merge_and_the_regrading_of_another_student() {
    needs_python!();
    let folder = class("kept replays", "1 hidden/lossy.ron 10 seeds hidden\n", &["ann", "bob"]);
    grade(&folder, "class --reports whole");
    grade(&folder, "class --partition 1/2 --out 1");
    grade(&folder, "class --partition 2/2 --out 2");
    folder.expect(0, &["merge", "1", "2", "--reports", "marks"]);
    for file in ["replays.txt", "replays/bob/main.py", "replays/bob/1-lossy.ron"] {
        assert_eq!(folder.read(&format!("marks/{file}")), folder.read(&format!("whole/{file}")), "{file}");
    }

    folder.write("class/ann/main.py", &folder.read("own/python/main.py"));
    grade(&folder, "class/ann --reports marks");
    let [[_, command, output]] = &replay_all(&folder)[..] else { panic!("expected only the command for bob") };
    assert_has(command, &["--program replays/bob"]);
    assert_has(output, &["BROKEN"]);
    assert!(!folder.0.join("marks/replays/ann/main.py").exists() && !folder.0.join("marks/kept").exists());

    // The record of an earlier release has no evidence.
    let mut record: serde_json::Value = serde_json::from_str(&folder.read("marks/record.json")).unwrap();
    record.as_object_mut().unwrap().remove("evidence").unwrap();
    folder.write("marks/record.json", &record.to_string());
    grade(&folder, "class/ann --reports marks");
    assert_has(&folder.read("marks/replays.txt"), &["# bob, 1 point lost", "For a command, grade it again"]);
}

#[test]
#[ignore = "slow"]
fn an_inherited_test_is_replayed_with_its_own_scenario() {
    needs_python!();
    let folder = Folder::new("inherited replay");
    folder.expect(0, &["assignment", "new", "own", "--from", "raft-b"]);
    folder.write("own/tests.txt", "5 hidden/heir.ron 2 seeds the earlier tests pass\n");
    folder.write(
        "own/hidden/heir.ron",
        r#"Scenario(title: "Nothing", inherits: ["raft-a"], protocol: Replicated(), cluster: {"replica": ["n1"]},
            expect: [AtLeast(Sent, 0)], until: "1ms")"#,
    );
    folder.expect(0, &["new", "class/ann", "--assignment", "./own"]);
    grade(&folder, "class --reports marks");

    let [[_, command, output]] = &replay_all(&folder)[..] else { panic!("expected one command") };
    assert_has(command, &["replays/ann/1-raft-a-"]);
    assert_has(output, &["BROKEN"]);
}

#[test]
fn a_program_gets_no_variable_of_the_teacher() {
    needs_python!();
    let folder = class("variables", "1 scenarios/first.ron once it stores\n", &[]);
    let check = "import random; found = random._os.environ\nassert 'OTHER' not in found and 'PESSIMIST_SECRET' not in found\n";
    let main = folder.read("own/python/main.py").replacen("from pessimist", &format!("{check}from pessimist"), 1);
    folder.write("ann/main.py", &main);

    let mut grade =
        folder.command(&["grade", "ann", "--assignment", "./own", "--work", "work", "--allow-unconfined"]);
    assert_has(&printed(0, grade.env("PESSIMIST_SECRET", "s").env("OTHER", "1")), &["1 of 1 test"]);
}
