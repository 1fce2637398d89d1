//! A teacher's own assignment: its check, and the book's pages about assignments.

use super::{Folder, assert_has, read};

pub fn with_template(name: &str) -> Folder {
    let folder = Folder::new(name);
    folder.expect(0, &["assignment", "new", "own"]);
    folder
}

#[test]
fn a_mistake_in_a_file_is_shown_with_its_line() {
    let cases = [
        ("tests.txt", "30  scen", "3O  scen", "tests.txt:7: points: expected an integer"),
        ("tests.txt", "50 seeds   no", "50 sedes   no", "tests.txt:7: expected `once`"),
        ("tests.txt", "crashes.ron", "crahses.ron", "nearest: scenarios/crashes.ron"),
        ("tests.txt", "once   ", "search ", "tests.txt:5: expected the field `explore`"),
        ("python/main.py", "# <solution>", "#<solution>", "this comment is almost a marker"),
        ("python/main.py", "# <solution>", "# <solution", "this comment is almost a marker"),
        ("python/main.py", "# <solution>", "# solution>", "this comment is almost a marker"),
        ("python/main.py", "# <solution>", "#<solution> my part", "this comment is almost a marker"),
        ("python/main.py", "# <solution>", "# <Soluton>", "this comment is almost a marker"),
        ("python/main.py", "# <solution>", "# =pass\n# <solution>", "this comment is almost a marker"),
        ("scenarios/first.ron", "most('stores')", "count(Decided, z)", "first.ron has a mistake\nerror: no node"),
        ("python/mistakes.txt", "- if op not in", "- if op in", "the solution has no line"),
        ("python/samples.txt", "most 60", "most half", "samples.txt:11: expected a line `gets all`"),
        ("python/samples.txt", "from skeleton", "from samples/ann.py", "found no such file"),
        ("python/mistakes.txt", "+ if True:", "if True:", "expected a mistake that begins with `it `"),
    ];
    for (file, old, new, message) in cases {
        let folder = with_template("wrong file");
        folder.change(&format!("own/{file}"), old, new);
        assert_has(&folder.expect(3, &["assignment", "check", "own"]), &[message]);
    }
}

#[test]
#[ignore = "slow"]
fn the_check_finds_a_wrong_solution_and_a_mistake_that_no_test_catches() {
    pessimist_testing::needs_python!();
    let folder = with_template("checked");
    let check = || folder.expect(1, &["assignment", "check", "own", "--quick"]);
    folder.write(
        "own/python/mistakes.txt",
        "it is harmless\n- self.values[key] = value\n+ self.values.update({key: value})\n\n\
         it raises\n- self.values[key] = value\n+ self.values[key] = 1 / 0\n",
    );
    folder.write("own/hidden/forgotten.ron", &folder.read("own/hidden/lossy.ron"));
    folder.write("own/hidden/lossy.py", "def test_unlisted(run):\n    run.wait(1)\n");
    folder.write("own/scenarios/old.ron", &folder.read("own/scenarios/first.ron").replace("Register", "Other"));
    folder.write(
        "own/scenarios/new.ron",
        &folder.read("own/scenarios/first.ron").replace("most('stores') <= 1", "count('stors') = 0"),
    );
    folder.change("own/tests.txt", "scenarios/first.ron", "scenarios/new.ron");
    let printed = check();
    let notes = ["handout.md still has", "names hidden/forgotten.ron", "students get scenarios/old.ron", "'stors'"];
    assert_has(&printed, &notes);
    assert_has(&printed, &["names hidden/lossy.py::test_unlisted"]);
    assert_has(&printed, &["ok      the solution passes", "FAILED  it is harmless", "no test catches it"]);
    assert_has(&printed, &["FAILED  it raises", "expected a broken property, found an error", "ZeroDivisionError"]);
    folder.write("own/python/mistakes.txt", "");
    folder.change("own/python/main.py", "self.values[key] = value", "pass");
    assert_has(&check(), &["FAILED  the solution fails"]);
}

#[test]
#[ignore = "slow"]
fn a_case_stays_the_same_if_the_assignment_gets_another_mistake() {
    pessimist_testing::needs_python!();
    let folder = with_template("more mistakes");
    let grade = |class, more: &[&str]| {
        folder.expect(0, &[&["grade", class, "--assignment", "./own", "--secret", "s"], more].concat())
    };
    for student in ["early/ann", "late/ann"] {
        folder.expect(0, &["new", student, "--assignment", "./own"]);
    }
    grade("early", &["--cases"]);
    let another = "\nit stores nothing\n- self.values[key] = value\n+ pass\n";
    folder.write("own/python/mistakes.txt", &(folder.read("own/python/mistakes.txt") + another));
    grade("late", &["--cases"]);
    let mut solutions = Vec::new();
    for class in ["early", "late"] {
        folder.change(&format!("{class}/ann/CASE.md"), "step: ?", "step: 99");
        let marks = grade(class, &["--format", "json"]);
        solutions.push(marks.split('"').find(|text| text.contains("step 99, correct: ")).unwrap().to_owned());
    }
    assert_ne!(solutions[0], solutions[1]);
}

#[test]
#[ignore = "slow"]
fn no_mark_rests_on_a_test_that_the_solution_fails() {
    pessimist_testing::needs_python!();
    let folder = with_template("nobody passes");
    for student in ["class/ann", "class/bob"] {
        folder.expect(0, &["new", student, "--assignment", "./own"]);
    }
    folder.write("class/ann/main.py", &folder.read("own/python/main.py"));
    folder.change("own/hidden/lossy.ron", "expect: [", "expect: [AtMost(Sent, 1), ");
    let printed = folder.expect(3, &["grade", "class", "--assignment", "./own"]);
    assert_has(&printed, &["ann, bob: nobody passes hidden/lossy.ron, and the assignment's own solution fails it"]);

    // A test that is only hard costs its points.
    folder.change("own/hidden/lossy.ron", "AtMost(Sent, 1), ", "");
    folder.write("class/ann/main.py", &folder.read("class/bob/main.py"));
    folder.expect(0, &["grade", "class", "--assignment", "./own"]);
}

#[test]
fn a_field_of_one_node_needs_no_quantifier_beside_own_operations() {
    pessimist_testing::needs_python!();
    let folder = Folder::with_lab("field or key", "chord");
    folder.change("lab/scenarios/crash.ron", "expect: [", "expect: [Always(\"n8.successor = n21\"), ");
    let output = folder.command(&["run", "lab/scenarios/crash.ron", "--program", "lab"]).output().unwrap();
    let printed = pessimist_testing::on_one_line(&String::from_utf8_lossy(&output.stdout));
    assert_has(&printed, &["held n8.successor = n21 from"]);
}

/// The book's test leaves out the blocks of this page, which run programs. Their lines must appear in this order.
#[test]
#[ignore = "slow"]
fn the_book_shows_what_the_commands_print() {
    pessimist_testing::needs_python!();
    let name = "your-own-assignment";
    let (folder, page) = (Folder::new("book"), read(&format!("book/src/{name}.md")));
    let blocks: Vec<&str> = page.split("```shell-session\n$ pessimist ").skip(1).collect();
    assert!(blocks.len() >= 2, "{name}");
    for block in blocks {
        let mut shown = block.lines().take_while(|line| *line != "```");
        let output = folder.command(&shown.next().unwrap().split(' ').collect::<Vec<_>>()).output().unwrap();
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        let mut lines = printed.lines();
        for line in shown.filter(|line| *line != "...") {
            assert!(lines.any(|printed| printed == line), "{name}: {line:?} is missing in:\n{printed}");
        }
    }
}

#[test]
fn a_site_gets_what_students_get_and_nothing_secret() {
    let folder = with_template("publish");
    let publish = |status, name| folder.expect(status, &["assignment", "publish", name, "site"]);
    assert_has(&publish(3, "own"), &["there is no file site", "pessimist-VERSION-site.zip"]);
    std::fs::create_dir(folder.0.join("site")).unwrap();
    folder.write("site/assignment.html", "");
    publish(0, "delivery");
    assert_has(&publish(0, "own"), &["Published own", "assignment.html#own"]);
    assert_has(&publish(0, "own"), &["Replaced own"]);
    let list: serde_json::Value = serde_json::from_str(&folder.read("site/assignments.json")).unwrap();
    assert_eq!(list.as_array().unwrap().iter().map(|it| &it["name"]).collect::<Vec<_>>(), ["own", "delivery"]);

    folder.expect(0, &["new", "lab", "--assignment", "./own"]);
    let files: std::collections::BTreeMap<String, String> =
        serde_json::from_str(&folder.read("site/assignments/own.json")).unwrap();
    assert!(files.contains_key("main.py") && !files["main.py"].contains("<solution>"));
    for (path, text) in files {
        assert_eq!(text, folder.read(&format!("lab/{path}")), "{path}");
    }

    folder.write("own/python/spare.py", "");
    assert_has(&publish(0, "own"), &["students get all of python/spare.py"]);

    folder.expect(0, &["assignment", "new", "in-go", "--language", "go"]);
    assert_has(&publish(3, "in-go"), &["in-go has no python/main.py"]);
}

#[test]
fn an_extension_can_be_in_capitals() {
    let folder = with_template("capitals");
    for (old, new) in
        [("own/scenarios/first.ron", "own/scenarios/first.RON"), ("own/python/main.py", "own/python/main.PY")]
    {
        std::fs::rename(folder.0.join(old), folder.0.join(new)).unwrap();
    }
    folder.expect(0, &["new", "lab", "--assignment", "./own"]);
    assert!(!folder.read("lab/main.py").contains("<solution>"));

    std::fs::copy(folder.0.join("lab/scenarios/first.ron"), folder.0.join("lab/scenarios/mine.RON")).unwrap();
    assert_has(
        &folder.expect(2, &["test", "lab", "--only", "no such test"]),
        &["scenarios/mine.RON with its own seed"],
    );
}

#[test]
#[ignore = "slow"]
fn the_check_finds_a_copy_of_the_solution_and_a_misspelt_rule() {
    pessimist_testing::needs_python!();
    let folder = with_template("stray copy");
    std::fs::write(folder.0.join("own/python/main_old.py"), unmarked_solution(&folder)).unwrap();
    folder.change("own/tests.txt", "# points", "forbidden self.snyc()\n# points");
    assert_has(&folder.expect(3, &["assignment", "check", "own"]), &["main_old.py", "a copy of the solution"]);

    folder.write("own/python/mistakes.txt", "");
    let output = folder.expect(1, &["assignment", "check", "own", "--quick"]);
    assert_has(&output, &["students get python/main_old.py", "forbids self.snyc()", "1 problem"]);
}

#[test]
fn a_copy_of_the_solution_is_not_handed_out() {
    let folder = with_template("copy handed out");
    folder.write("own/python/mistakes.txt", "");
    folder.write("own/python/main_old.py", &unmarked_solution(&folder));
    std::fs::create_dir(folder.0.join("site")).unwrap();
    folder.write("site/assignment.html", "");

    for words in [["new", "lab", "--assignment", "./own"], ["assignment", "publish", "own", "site"]] {
        assert_has(&folder.expect(3, &words), &["students get python/main_old.py", "Move each such file out"]);
    }
    assert!(!folder.0.join("lab").exists() && !folder.0.join("site/assignments").exists());
}

fn unmarked_solution(folder: &Folder) -> String {
    let solution = folder.read("own/python/main.py");
    solution.split_inclusive('\n').filter(|line| !line.contains("# <") && !line.contains("# >")).collect()
}

#[test]
#[ignore = "slow"]
fn students_learn_whether_there_are_hidden_tests() {
    pessimist_testing::needs_python!();
    let folder = with_template("further tests");
    let is_said = |name: &str| folder.expect(0, &["test", name]).contains("also runs hidden tests");
    for (lab, rows) in [("with", "1 hidden/lossy.ron once b\n"), ("without", "")] {
        std::fs::write(folder.0.join("own/tests.txt"), format!("1 scenarios/first.ron once a\n{rows}")).unwrap();
        folder.expect(0, &["new", lab, "--assignment", "./own"]);
        std::fs::write(folder.0.join(lab).join("main.py"), unmarked_solution(&folder)).unwrap();

        assert_eq!((is_said(lab), is_said("own")), (lab == "with", false));
    }
}
