//! Tests of `grade` with zip archives. Python writes them, so the writer shares no code with our reader.

use super::handing_in::Course;
use pessimist_testing::{assert_has, needs_python, printed, python};
use std::fs;

/// A text of only digits stands for so many spaces.
const ZIP: &str = "
import sys, zipfile
with zipfile.ZipFile(sys.argv[1], 'w', getattr(zipfile, 'ZIP_' + sys.argv[2])) as archive:
    for name, text in zip(sys.argv[3::2], sys.argv[4::2]):
        archive.writestr(name, ' ' * int(text) if text.isdigit() else text)
";

const GOSSIP: [&str; 2] = ["--assignment", "gossip"];

/// `files` has the name and then the text of each file.
fn zip(course: &Course, path: &str, method: &str, files: &[&str]) {
    let path = format!("class/{path}");
    course.write(&path, "");
    printed(0, course.program(python::interpreter().unwrap()).args(["-c", ZIP, &path, method]).args(files));
}

#[test]
#[ignore = "slow"]
fn zips_are_graded_as_people_make_them() {
    needs_python!();
    let course = Course::new("zips", &["repaired"]);
    let archives: [(&str, &[&str]); 7] = [
        ("finder.zip", &["lab/", "", "lab/src/lib.rs", "right", "__MACOSX/lab/src/._lib.rs", "x"]),
        ("windows/Lab.ZIP", &["Übung\\", "", "Übung\\Src\\lib.rs", "wrong\r\n"]),
        ("flat.zip", &["./src/lib.rs", "right", "./target/CACHEDIR.TAG", "", "./target/a/src/lib.rs", "wrong"]),
        ("backup.zip", &["lab/src/lib.rs", "right", "lab/old/src/lib.rs", "wrong"]),
        ("repaired.zip", &["src/lib.rs", "wrong"]),
        ("alderann_101_5001_lab-1.zip", &["lab/src/lib.rs", "right", "lab/MEMO.md", ""]),
        ("Bo_12_assignsubmission_file/lab.zip", &["lib.rs", "right", "film.mp4", "20000000"]),
    ];
    for (path, files) in archives {
        zip(&course, path, "DEFLATED", files);
    }
    course.write("class/alderann_101_5002_MEMO.md", "It keeps its promise. ".repeat(20));
    course.write("memos", "alderann_101_4000_lab 7\n");

    insta::assert_snapshot!(course.marks(&[GOSSIP, ["--memos", "memos"]].concat()), @r"
    Bo_12_assignsubmission_file||100|
    alderann_101_canvas||107|
    backup||100|backup.zip/lab/src/lib.rs is graded, and not backup.zip/lab/old/src/lib.rs
    finder||100|
    flat||100|
    repaired||100|
    windows||0|
    ");

    course.grade(Some(0), &[GOSSIP, ["--reports", "marks"]].concat());
    let table = course.read("marks/marks.csv");
    for name in ["flat", "flat.zip", "repaired.zip", "alderann_101_canvas", "alderann_101_5002_MEMO.md"] {
        let mut regrade = course.program(pessimist_testing::program());
        regrade
            .args(["grade", &format!("class/{name}"), "--work", "work", "--reports", "marks", "--allow-unconfined"])
            .args(GOSSIP);
        assert_has(&printed(0, &mut regrade), &["1 submission graded, and the earlier marks of 6 others kept"]);
        assert_eq!(course.read("marks/marks.csv"), table);
    }
}

#[test]
#[ignore = "slow"]
fn a_mark_names_the_work_that_is_not_graded() {
    needs_python!();
    let course = Course::new("ungraded", &["backup", "formats", "languages", "many", "tidy"]);
    let gossip = pessimist_course::assignments::find("gossip").unwrap();
    course.hand_in("draft", "wrong");
    zip(&course, "draft/lab.zip", "DEFLATED", &["lab/src/lib.rs", "right"]);
    zip(&course, "draft/same.zip", "DEFLATED", &["lab/src/lib.rs", "wrong"]);
    zip(&course, "renamed.zip", "DEFLATED", &["src/lib.rs", gossip.skeleton, "src/lib (1).rs", "right"]);
    course.hand_in("notepad", gossip.skeleton);
    course.write("class/notepad/src/lib.rs.txt", "right");
    course.hand_in("skeleton", gossip.skeleton);
    course.write("class/skeleton/src/lib (1).rs", gossip.skeleton);
    course.write("class/skeleton/mine.ron", "other");
    course.hand_in("backup/lab - Copy", "wrong");
    for file in ["formats/a.7z", "formats/b.tar.zst", "formats/MEMO.pdf", "formats/mine.ron", "formats/photo.png"] {
        course.write(&format!("class/{file}"), "other");
    }
    course.write("class/languages/main.py", "other");
    course.write("class/languages/gossip.cpp", "other");
    (0..9).for_each(|number| course.write(&format!("class/many/{number}.rs"), "other"));
    course.write("class/tidy/src/main.rs", include_str!("../../../assignments/main.rs"));
    course.write("class/tidy/tests/public.rs", gossip.tests);
    course.write("class/tidy/old/first.ron", gossip.scenarios[0].1);

    insta::assert_snapshot!(course.marks(&GOSSIP), @r"
    backup||100|src/lib.rs is graded, and not lab - Copy/src/lib.rs
    draft||0|src/lib.rs is graded, and not lab.zip
    formats||100|src/lib.rs is graded, and not a.7z, b.tar.zst, MEMO.pdf or mine.ron
    languages||100|src/lib.rs is graded, and not main.py or gossip.cpp
    many||100|src/lib.rs is graded, and not 0.rs, 1.rs, 2.rs, 3.rs, 4.rs, 5.rs, 6.rs or 2 more files
    skeleton||100|src/lib.rs, the unchanged skeleton, is graded, and not mine.ron
    tidy||100|
    notepad||null|not marked: src/lib.rs is the unchanged skeleton, and the work may be in src/lib.rs.txt; put the work in its place, and grade again
    renamed||null|not marked: renamed.zip/src/lib.rs is the unchanged skeleton, and the work may be in renamed.zip/src/lib (1).rs; put the work in its place, and grade again
    ");
    assert_has(&course.grade(Some(0), &GOSSIP).1, &["note: draft: src/lib.rs is graded, and not lab.zip"]);
}

#[test]
#[ignore = "slow"]
fn an_environment_of_python_is_no_work_and_hides_none() {
    needs_python!();
    let course = Course::new("environments", &[]);
    let conda = ["conda-meta/history", "lib/python3.11/unittest/main.py", "bin/tool.py", "go/cmd/main.go"];
    let venv = ["pyvenv.cfg", "CACHEDIR.TAG", "bin/activate_this.py", "lib/python3.11/site-packages/pip/main.py"];
    let layouts = [
        ("conda-beside", "env/", &conda[..], "lab/"),
        ("conda-above", "", &conda, "lab/"),
        ("conda-around", "lab/", &conda[..3], "lab/"),
        ("venv-beside", "lab/env/", &venv, "lab/"),
        ("venv-above", "course/", &venv, "course/week/lab/"),
        ("venv-around", "lab/", &venv, "lab/"),
    ];
    for (name, environment, files, work) in layouts {
        let mut files: Vec<_> = files.iter().map(|file| (format!("{environment}{file}"), "other")).collect();
        files.extend([(format!("{work}src/lib.rs"), "right"), (format!("{work}Cargo.toml"), "")]);
        files.iter().for_each(|(path, text)| course.write(&format!("class/{name}/{path}"), text));
        let words: Vec<&str> = files.iter().flat_map(|(path, text)| [path.as_str(), text]).collect();
        zip(&course, &format!("{name}-packed.zip"), "DEFLATED", &words);
    }

    let marks = course.marks(&GOSSIP);
    assert_eq!(marks.lines().filter(|line| line.ends_with("||100|")).count(), 2 * layouts.len(), "{marks}");
}

#[test]
fn a_bad_zip_gets_a_reason_and_stops_nobody_else() {
    needs_python!();
    let course = Course::new("bad-zips", &["ada"]);
    let names: Vec<String> = (0..17).map(|number| format!("part{number}.rs")).collect();
    let many: Vec<&str> = names.iter().flat_map(|name| [name, "1000000"]).collect();
    let cases: [(&str, &[&str], &str); 8] = [
        ("up", &["lib.rs", "right", "..\\peer.rs", ""], "\"../peer.rs\" outside its folder"),
        ("drive", &["lib.rs", "right", "lab/C:/peer.rs", ""], "outside its folder"),
        ("twice", &["lib.rs", "right", "./lib.rs", "wrong"], "two versions"),
        ("clash", &["main.py", "", "a.py", "", "a.py/b.py", ""], "both a file and a folder"),
        ("large", &["lib.rs", "2000000"], "at most 1 MB"),
        ("many", &many, "more than 16 MB"),
        ("nested", &["lab.zip", ""], "nested.zip/lab.zip is an archive"),
        ("changed", &["lib.rs", "right"], "is damaged"),
    ];
    for (name, files, _) in cases {
        zip(&course, &format!("{name}.zip"), "STORED", files);
    }
    let mut bytes = fs::read(course.0.join("class/changed.zip")).unwrap();
    let source = bytes.windows(5).position(|word| word == b"right").unwrap();
    bytes[source] = b'n';
    course.write("class/changed.zip", bytes);

    let marks = course.marks(&GOSSIP);
    assert_has(&marks, &["ada||100|"]);
    for (name, _, why) in cases {
        assert_has(marks.lines().find(|line| line.starts_with(name)).unwrap(), &["|null|not marked", why]);
    }
}
