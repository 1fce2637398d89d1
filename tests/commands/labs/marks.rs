//! No mark is lost: not by grading again, not by a difference between `test` and `grade`, and not by another design.

use super::teacher::with_template;
use super::{Folder, assert_has, printed};
use pessimist_testing::needs_python;

/// Returns a small assignment `own` with one test. `lines` are added to its list.
fn assignment(name: &str, lines: &str) -> Folder {
    let folder = with_template(name);
    folder.write("own/tests.txt", &format!("10 scenarios/first.ron once it stores\n{lines}"));
    folder
}

fn hand_in_solution(folder: &Folder, student: &str) {
    folder.expect(0, &["new", student, "--assignment", "./own"]);
    folder.write(&format!("{student}/main.py"), &folder.read("own/python/main.py"));
}

#[track_caller]
fn grade(folder: &Folder, status: i32, words: &str) -> String {
    printed(
        status,
        folder.command(&["grade", "--assignment", "./own", "--secret", "s", "--work", "work"]).args(words.split(' ')),
    )
}

#[test]
#[ignore = "slow"]
fn grading_one_student_again_gives_the_files_of_a_whole_grading() {
    needs_python!();
    let folder = assignment("again", "");
    hand_in_solution(&folder, "class/bob");
    for student in ["class/ann", "class/dan"] {
        folder.expect(0, &["new", student, "--assignment", "./own"]);
    }
    folder.write("roster.csv", "login,submitted\nann,2026-11-01 10:00\nbob,2026-11-03 10:00\ncem,\n");
    folder.write("memos.txt", "ann 3\nbob 4\ndann 5\n");
    let options = "--roster roster.csv --deadline 2026-11-02T23:59 --late-points 2 --memos memos.txt --reports";
    assert_has(&grade(&folder, 0, &format!("class {options} marks")), &["points for \"dann\"", "nearest: dan"]);
    folder.write("class/ann/main.py", &folder.read("own/python/main.py"));
    assert_has(&grade(&folder, 0, &format!("class/ann {options} marks")), &["earlier marks of bob, dan kept"]);
    for forgotten in ["--memos memos.txt ", "--late-points 2 "] {
        let words = format!("class/ann {} marks", options.replace(forgotten, ""));
        assert_has(&grade(&folder, 3, &words), &["cannot be kept", "Nothing was written"]);
    }
    grade(&folder, 0, &format!("class {options} whole"));
    for file in ["marks.csv", "marks.json", "marks.txt", "feedback/dan.md", "gradescope/bob/results.json"] {
        assert_eq!(folder.read(&format!("marks/{file}")), folder.read(&format!("whole/{file}")), "{file}");
    }
    // The work is a folder deeper, and the teacher has edited the table and the points for a memo.
    hand_in_solution(&folder, "late/ann/lab");
    assert_has(&grade(&folder, 0, "late/ann --roster roster.csv"), &["only ann was graded"]);
    folder.change("marks/marks.csv", "dan,,,0,", "dan,,,7,");
    folder.write("memos.txt", "bob 9\n");
    let notes =
        ["ann: 13 before, 10 now", "dan: 7 before, 0 now", "\"bob\" keeps 4 for the memo", "of bob, dan kept"];
    assert_has(&grade(&folder, 0, &format!("late/ann {options} marks")), &notes);
}

#[test]
#[ignore = "slow"]
fn test_fails_with_the_sentence_of_grade() {
    needs_python!();
    let folder = assignment("one reader", "forbidden self.nodes");
    folder.write("own/python/given.py", "LIMIT = 1\n");
    hand_in_solution(&folder, "ann");
    folder.write("ann/run.py", "import subprocess\nsubprocess.run('true')");
    folder.write("ann/given.py", "# My note.\r\nLIMIT = 1\r\n");
    folder.change("ann/main.py", "from pessimist", "import os, given\nfrom pessimist");
    folder.expect(0, &["test", "ann"]);
    assert_has(&grade(&folder, 0, "ann"), &["1 of 1 test"]);
    folder.write("packages/fancy.py", "");
    let cases = [
        ("ann/given.py", "= 1", "= 2", "given.py was changed, or is from another version; grading does not use it"),
        ("ann/main.py", "self.sync()", "open('ann/run.py')", "No such file or directory"),
        ("ann/main.py", "os, given", "fancy", "No module named 'fancy'"),
        ("ann/main.py", "self.sync()", "import fancy", "No module named 'fancy'"),
        ("ann/main.py", "self.sync()", "self.nodes", "self.nodes: this assignment forbids it"),
        ("ann/main.py", "server=Server,", "server=Server, ben=Server,", "ben must run the provided code"),
    ];
    for (file, old, new, sentence) in cases {
        let before = folder.read(file);
        folder.change(file, old, new);
        assert_has(
            &printed(1, folder.command(&["test", "ann"]).env("PYTHONPATH", folder.0.join("packages"))),
            &[sentence],
        );
        assert_has(&grade(&folder, 0, "ann --format json"), &[sentence]);
        folder.write(file, &before);
    }
}

#[test]
#[ignore = "slow"]
fn a_second_file_with_markers_is_the_students() {
    needs_python!();
    let folder = assignment("two files", "");
    folder.write(
        "own/python/part.py",
        "def keep(value):\n    # > pass\n    # <solution>\n    return value\n    # </solution>\n",
    );
    folder.change("own/python/main.py", "from pessimist", "from part import keep\nfrom pessimist");
    folder.change("own/python/main.py", "self.values.get(key)", "keep(self.values.get(key))");
    folder.write("own/python/mistakes.txt", "");
    hand_in_solution(&folder, "ann");
    assert_eq!(folder.read("ann/part.py"), "def keep(value):\n    pass\n");
    assert_has(&grade(&folder, 0, "ann"), &["0 of 1 test"]);
    folder.change("ann/part.py", "pass", "return value");
    folder.expect(0, &["test", "ann"]);
    assert_has(&grade(&folder, 0, "ann"), &["1 of 1 test"]);
}

#[test]
#[ignore = "slow"]
fn a_scenario_gets_points_only_for_what_its_student_has_added() {
    needs_python!();
    let folder = assignment("own scenarios", "10 scenarios/crashes.ron once it survives");
    hand_in_solution(&folder, "ann");
    let public = folder.read("ann/scenarios/crashes.ron");
    folder.write("ann/scenarios/mine.ron", &public.replace("faults: [", "faults: [(at: \"1ms\", do: Mark), "));
    assert_has(&grade(&folder, 0, "ann"), &[" 0 of 10 for own", "contains most of scenarios/crashes.ron"]);
    assert_has(&folder.expect(0, &["test", "ann"]), &["mine.ron contains most of scenarios/crashes.ron"]);
    folder.write("ann/scenarios/mine.ron", &public.replace("\"ann\"", "\"eva\"").replace("\"ben\"", "\"tom\""));
    assert_has(&grade(&folder, 0, "ann"), &[" 0 of 10 for own", "contains most of scenarios/crashes.ron"]);
    // The teacher withdraws that scenario.
    folder.change("own/tests.txt", "10 scenarios/crashes", "# ");
    std::fs::remove_file(folder.0.join("own/scenarios/crashes.ron")).unwrap();
    let marks = grade(&folder, 0, "ann");
    assert!(!marks.contains(" 0 of 10 for own") && marks.contains("crashes.ron does not count"), "{marks}");
}

#[test]
#[ignore = "slow"]
fn the_check_grades_samples_and_names_what_students_cannot_know() {
    needs_python!();
    let folder = assignment("samples", "90 hidden/secret.ron once it counts");
    folder.write("own/python/mistakes.txt", "");
    let solution = folder.read("own/python/main.py");
    folder.write("own/python/samples/ann.py", &solution.replace("applied", "seen"));
    let boot = "# = pass\n        self.puts = 0\n        self.values: dict";
    folder.change("own/python/main.py", "self.values: dict", boot);
    let first = folder.read("own/scenarios/first.ron");
    folder.write(
        "own/hidden/secret.ron",
        &first.replace("expect: [", "expect: [Always(\"each server n: n.puts = 0\"), "),
    );
    let samples = "it is Ann's\ngets all\nfrom samples/ann.py\n\n\
                   it has no disk\ngets at most 60\n- self.write(values=self.values, applied=self.applied)\n";
    folder.write("own/python/samples.txt", samples);
    let printed = folder.expect(1, &["assignment", "check", "own"]);
    assert_has(&printed, &["expected all points, found 10", "expected at most 60 points, found 100", "@property"]);
    assert_has(&printed, &["hidden/secret.ron names puts"]);
    folder.write("own/handout.md", "# Count\n\nKeep `self.puts`.\n");
    assert!(!folder.expect(1, &["assignment", "check", "own", "--quick"]).contains("names puts"));
}

#[test]
#[ignore = "slow"]
fn a_test_that_the_solution_cannot_take_costs_no_points() {
    let folder = assignment("misspelt", "50 hidden/more.ron once more");
    let scenario = folder.read("own/scenarios/first.ron");
    folder.write("own/hidden/more.ron", &scenario);
    hand_in_solution(&folder, "ann");
    for (right, wrong) in [("Register", "Registr"), ("expect: [", "expect: [Always(\"each n: n.valeus = none\"), ")] {
        folder.write("own/hidden/more.ron", &scenario.replace(right, wrong));
        assert_has(&grade(&folder, 3, "ann"), &["not marked", "solution gets no verdict in hidden/more.ron"]);
    }

    folder.write("own/hidden/more.ron", &scenario);
    folder.change("ann/main.py", "\"Register\"", "\"Registr\"");
    assert_has(&grade(&folder, 0, "ann"), &["0 of 2 tests"]);
}

#[test]
#[ignore = "slow"]
fn code_that_has_started_with_a_newer_version_gets_no_mark() {
    let folder = assignment("newer", "");
    hand_in_solution(&folder, "ann");
    // This file stands for a feature that only the student's Python has.
    let feature = folder.0.join("feature");
    folder.change(
        "ann/main.py",
        "from pessimist",
        &format!("import os; assert os.path.exists({feature:?}), 'AT_HOME'\nfrom pessimist"),
    );
    folder.write("feature", "");
    folder.expect(0, &["test", "ann"]);
    std::fs::remove_file(feature).unwrap();
    assert_has(&grade(&folder, 0, "ann"), &["0 of 1 test", "grading used Python 3."]);

    folder.change("ann/tested-with.txt", "Python 3.", "Python 3.9");
    folder.write("ann/main.py", &folder.read("ann/main.py").replace('\n', "\r\n"));
    assert_has(&grade(&folder, 3, "ann"), &["not marked", "but it did at home with Python 3.9"]);

    folder.change("ann/main.py", "AT_HOME", "NEVER_TESTED");
    assert_has(&grade(&folder, 0, "ann"), &["0 of 1 test"]);
}

#[test]
#[ignore = "slow"]
fn a_change_of_the_assignment_does_not_replace_marks_silently() {
    let folder = assignment("changed", "");
    hand_in_solution(&folder, "ann");
    let regrade = |status, list: &str, sentence: &str| {
        folder.write("own/tests.txt", &format!("10 scenarios/first.ron once {list}"));
        assert_has(&grade(&folder, status, "ann --reports marks"), &[sentence]);
        assert_has(&folder.read("marks/marks.txt"), &["1 of 1 test"]);
    };
    regrade(0, "it stores", "1 submission graded");
    regrade(0, "it stores\nforbidden heapq", "were made with other tests");
    regrade(3, "it stores\nforbidden self.sync", "self.sync: this assignment forbids it");
    regrade(3, "it counts", "another assignment own");

    folder.write("marks/adjustments.csv", "student,set points,add points,reason\nann,350,,a slip\n");
    regrade(0, "it stores", "gives ann 350 of");
}

#[test]
#[ignore = "slow"]
fn a_case_survives_a_new_upload_and_its_page_has_one_key() {
    needs_python!();
    let folder = with_template("same page");
    let uploads: Vec<String> = (101..113).map(|id| format!("class/student_{id}_5001_lab")).collect();
    for upload in &uploads {
        folder.write(&format!("{upload}/main.py"), "import os; os.sep");
    }
    grade(&folder, 0, "class --cases");

    let pages: Vec<String> = uploads.iter().map(|upload| folder.read(&format!("{upload}/CASE.md"))).collect();
    for upload in &uploads {
        std::fs::rename(folder.0.join(upload), folder.0.join(upload.replace("5001_lab", "6001_final"))).unwrap();
    }
    let marks = grade(&folder, 0, "class");

    let keys: Vec<&str> = marks.lines().filter(|line| line.contains("no mistake given, correct")).collect();
    assert_eq!(keys.len(), pages.len(), "{marks}");
    let mut key_of_page = std::collections::BTreeMap::new();
    for (page, key) in pages.iter().zip(keys) {
        assert_eq!(*key_of_page.entry(page).or_insert(key), key, "{page}");
    }
}

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn bytecode_that_does_not_fit_on_the_disk_costs_no_points() {
    needs_python!();
    let folder = assignment("cut off", "");
    hand_in_solution(&folder, "ann");

    // The library fits into this number of blocks, and its bytecode is larger.
    let blocks = folder.read("ann/pessimist.py").len() / 512 + 1;
    let script = format!("ulimit -f {blocks}; exec \"$0\" grade ann --assignment ./own --work work");
    let mut shell = std::process::Command::new("sh");
    shell.args(["-c", &script]).arg(pessimist_testing::program()).current_dir(&folder.0);
    assert_has(&printed(0, shell.env("PATH", pessimist_testing::python::path_variable())), &["1 of 1 test"]);
}
