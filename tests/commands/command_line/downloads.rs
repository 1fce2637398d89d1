//! Tests of `grade` with downloads that have single files or teams, and with the files that go back to a platform.

use super::handing_in::Course;
use pessimist_testing::assert_has;
use serde_json::Value;
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;

const GOSSIP: [&str; 4] = ["--assignment", "gossip", "--roster", "roster"];

const CANVAS: &str = "Student,ID,SIS User ID,SIS Login ID,Section,Quiz (70),Lab 5: Gossip (77),Final Score\n\
    ,,,,,Manual Posting,,\n    Points Possible,,,,,5.00,100.00,(read only)\n\
    \"Alder, Ann\",101,0091,ann,A,4,,80\n\"Birch, Bo\",102,0092,bo,A,,,\n\"Cedar, Cy\",103,0093,cy,B,,,\n\
    \"Dogwood, Di\",104,0094,di,B,,,\n\"Student, Test\",105,,f3a9,A,,,\n";

fn download(name: &str, roster: &str, files: &[(&str, &str)]) -> Course {
    let course = Course::new(name, &[]);
    course.write("roster", roster);
    files.iter().for_each(|(path, text)| course.write(&format!("class/{path}"), text));
    course
}

#[test]
fn the_single_files_of_a_student_in_canvas_are_one_submission() {
    let memo = "It keeps its promise. ".repeat(20);
    let files = [
        ("alderann_101_5001_lib.rs", "mod peer;"),
        ("alderann_101_5002_peer-2.rs", "// Ann's"),
        ("alderann_101_5003_MEMO-1.md", &memo),
        ("birchbo_LATE_102_5004_lib-1.rs", "wrong"),
        ("cedarcy_103_5005_lib.rs", "right"),
        ("cedarcy_103_5006_lib-1.rs", "wrong"),
        ("dogwooddi_104_text.html", ""),
        ("elmeva_106_5007_lab.7z", ""),
        ("firfay_107_5008_lab.zip", ""),
        ("firfay_107_5008_lab/lab/src/lib.rs", "right"),
        ("firfay_107_5008_lab/lab/MEMO.md", "blank"),
        ("firfay_107_5009_MEMO.md", &memo),
    ];
    let course = download("canvas-files", CANVAS, &files);
    symlink("alderann_101_5001_lib.rs", course.0.join("class/gumgus_108_5010_lib.rs")).unwrap();
    course.write("memos", "alderann_101_canvas 7\nfirfay_107_5008_lab 3\n");
    insta::assert_snapshot!(course.marks(&[&GOSSIP[..], &["--memos", "memos"]].concat()), @r"
    alderann_101_canvas|Alder, Ann|107|peer-2.rs is read as peer.rs: MEMO-1.md is read as MEMO.md
    birchbo_102_canvas|Birch, Bo|0|lib-1.rs is read as lib.rs: Canvas has marked it as late
    cedarcy_103_canvas|Cedar, Cy|null|not marked: cedarcy_103_5005_lib.rs and cedarcy_103_5006_lib-1.rs are two versions of lib.rs; keep one, and grade again
    dogwooddi_104_canvas|Dogwood, Di|null|not marked: expected src/lib.rs, main.py, main.mjs, main.go or Main.java, found only other files, such as text.html
    firfay_107_5008_lab||103|the roster has no row for this folder
    elmeva_106_canvas||null|not marked: lab.7z is an archive; unpack it into a folder elmeva_106_5007_lab next to it, and grade again
    gumgus_108_canvas||null|not marked: lib.rs cannot be read: it is a link to a file outside the submission; repair the file, and grade again
    ");
    assert_eq!(course.read("work/gossip/alderann_101_canvas/src/peer.rs"), "// Ann's");
}

#[test]
#[ignore = "slow"]
fn single_files_in_python_keep_their_scenarios_and_get_their_own_case() {
    pessimist_testing::needs_python!();
    let public = pessimist_course::assignments::find("gossip").unwrap().scenarios[0].1;
    let files = [
        ("alderann_101_5001_main-1.py", "import os; os.getcwd()"),
        ("alderann_101_5002_mine-1.ron", public),
        ("Bo Birch_12_assignsubmission_file/main.py", "import os; os.getcwd()"),
        ("Bo Birch_12_assignsubmission_file/flat.ron", public),
        ("Cy Cedar_13_assignsubmission_file_main.py", "import os; os.getcwd()"),
    ];
    let course = download("python-files", "name\nAnn Alder\nBo Birch\nCy Cedar\n", &files);
    assert_has(
        &course.marks(&GOSSIP),
        &["scenarios/mine-1.ron does not count", "scenarios/flat.ron does not count", "|Cy Cedar|0|main.py:1"],
    );
    course.grade(Some(0), &[&GOSSIP[..], &["--cases"]].concat());
    for start in ["alderann_101_5001_", "Bo Birch_12_assignsubmission_file/", "Cy Cedar_13_assignsubmission_file_"] {
        assert!(course.0.join(format!("class/{start}CASE.md")).is_file(), "{start}");
    }
}

#[test]
fn the_last_attempt_in_blackboard_counts_with_its_time() {
    let files = [
        ("a_l_attempt_2026-11-01-10-00-00.txt", ""),
        ("a_l_attempt_2026-11-01-10-00-00_lib.rs", "wrong"),
        ("a_l_attempt_2026-11-02-10-00-00.txt", ""),
        ("a_l_attempt_2026-11-02-10-00-00_lib(1).rs", "right"),
        ("bo_attempt_2026-11-01-10-00-00_lib.rs", "right"),
        ("bo_attempt_2026-11-01-11-00-00_MEMO.md", ""),
        ("cy_attempt_2026-11-01-10-00-00.txt", ""),
        ("cy_attempt_2026-11-01-10-00-00/src/lib.rs", "right"),
        ("di_attempt_2026-11-01-10-00-00.txt", ""),
    ];
    let course = download("blackboard-files", "Username,Name\na_l,Ann\nbo,Bo\ncy,Cy\ndi,Di\n", &[]);
    for (name, text) in files {
        course.write(&format!("class/gradebook_DS_Gossip_2026-11-09-08-00-00/Lab_1_{name}"), text);
    }
    let late = ["--deadline", "2026-11-01 23:59", "--late-points", "10"];
    insta::assert_snapshot!(course.marks(&[GOSSIP, late].concat()), @r"
    Lab_1_a_l_attempt_2026-11-02-10-00-00|Ann|90|lib(1).rs is read as lib.rs: only the last attempt counts, and not that of 2026-11-01 10:00:00
    Lab_1_bo_attempt_2026-11-01-11-00-00|Bo|null|not marked: expected src/lib.rs, main.py, main.mjs, main.go or Main.java, found only other files, such as MEMO.md; only the last attempt counts, and not that of 2026-11-01 10:00:00
    Lab_1_cy_attempt_2026-11-01-10-00-00|Cy|100|
    Lab_1_di_attempt_2026-11-01-10-00-00|Di|null|not marked: it is empty
    ");
}

#[test]
fn each_member_of_a_team_in_moodle_gets_its_marks() {
    let worksheet = "Identifier,Full name,Group\nParticipant 11,Ann,Red\nParticipant 12,Bo,Red\nParticipant 13,Cy,Blue\n\
        Participant 14,Di,Green\nParticipant 15,Eva,Grey\n";
    let files = [
        ("Red_13_assignsubmission_file/lib.rs", "right"),
        ("Blue_15_assignsubmission_file/lib.rs", "wrong"),
        ("Green_11_assignsubmission_file/lab.zip", ""),
    ];
    let course = download("moodle-teams", worksheet, &files);
    insta::assert_snapshot!(course.marks(&GOSSIP), @r"
    Red_13_assignsubmission_file|Ann|100|
    Red_13_assignsubmission_file|Bo|100|
    Blue_15_assignsubmission_file|Cy|0|
    Green_11_assignsubmission_file|Di|null|not marked: lab.zip is an archive that is damaged, or is no zip; replace it, or put its sources into a folder lab next to it
    |Eva|0|nothing was handed in
    ");
    course.write("roster", worksheet.replace("Group", "Room"));
    assert_has(&course.grade(Some(3), &GOSSIP).1, &["no student of roster", "a column \"group\""]);
}

#[test]
fn canvas_gets_only_its_own_columns() {
    let files =
        [("alderann_101_5001_lib.rs", "right"), ("birchbo_102_5002_a.pdf", ""), ("zoe_9_5003_lib.rs", "right")];
    let course = download("canvas-import", CANVAS, &files);
    let import = || {
        let messages = course.grade(Some(0), &[&GOSSIP[..], &["--reports", "marks"]].concat()).1;
        (course.read("marks/canvas.csv").replace("\r\n", "\n"), messages)
    };
    assert!(!import().0.contains("Cedar"), "Zoe's file belongs to nobody, so it can be Cy's");

    std::fs::remove_file(course.0.join("class/zoe_9_5003_lib.rs")).unwrap();
    std::fs::remove_dir_all(course.0.join("marks")).unwrap();
    let (table, messages) = import();
    insta::assert_snapshot!(table, @r#"
    Student,ID,SIS User ID,SIS Login ID,Section,Lab 5: Gossip (77)
    Points Possible,,,,,100.00
    "Alder, Ann",101,0091,ann,A,90.91
    "Cedar, Cy",103,0093,cy,B,0
    "Dogwood, Di",104,0094,di,B,0
    "#);
    assert_has(&messages, &["has 100 points in Canvas, and 110 here, so the marks are scaled"]);

    // The points could replace those of the wrong column, and a team's other members could get 0.
    course.write("roster", CANVAS.replace("Quiz", "Gossip quiz"));
    course.write("class/team1_104_5004_lib.rs", "right");
    let (table, messages) = import();
    assert_has(&table, &["Section,\"Gossip: everybody hears", "\nPoints Possible,,,,,110\n", "di,B,100\n"]);
    assert_has(&messages, &["Canvas will ask for the assignment", "team1_104_canvas has the ID of Dogwood, Di"]);
    assert!(!table.contains("Cedar"), "{table}");
}

#[test]
fn gradescope_gets_results_whatever_was_handed_in() {
    type Files = &'static [(&'static str, &'static str)];
    let cases: [(Files, &str, i32, u32, &str); 6] = [
        (
            &[("gossip.py", "")],
            "gossip",
            3,
            0,
            "main.py, main.mjs, main.go or Main.java, found only other files, such as gossip.py",
        ),
        (&[(".hidden", "")], "gossip", 3, 0, "it is empty"),
        (&[("lab.zip", "")], "gossip", 3, 0, "lab.zip is an archive"),
        (&[("a/lib.rs", "right"), ("b/lib.rs", "wrong")], "gossip", 2, 0, "\"a\" and \"b\" are two"),
        (&[("lib.rs", "right")], "gosip", 2, 0, "tell your teacher"),
        (&[("lib.rs", "right"), ("old/lib.rs", "wrong")], "gossip", 0, 100, ""),
    ];
    for (files, assignment, status, score, said) in cases {
        let course = download("results", "", files);
        course.grade(Some(status), &["--assignment", assignment, "--format", "gradescope", "--out", "results.json"]);
        let results: Value = serde_json::from_str(&course.read("results.json")).unwrap();
        assert_eq!(results["score"], score, "{files:?}");
        assert_has(results["output"].as_str().unwrap(), &[said]);
    }
    let course = download("results", "login\nada\n", &[("gossip.py", "")]);
    course.grade(Some(3), &["--roster", "roster", "--format", "gradescope", "--out", "roster"]);
    assert_eq!(course.read("roster"), "login\nada\n");
}

/// Follows the recipe with mocks of `apt-get`, `curl` and `micromamba`, and with an archive whose program starts the one under test.
#[test]
#[cfg(target_os = "linux")]
#[ignore = "slow"]
fn the_recipe_for_gradescope_works_from_its_setup_on() {
    pessimist_testing::needs_python!();
    let course = Course::new("autograder", &[]);
    let deploy = Path::new(env!("CARGO_MANIFEST_DIR")).join("deploy");
    for file in [
        "install.sh",
        "classroom/gradescope/setup.sh",
        "classroom/gradescope/run_autograder",
        "classroom/gradescope/settings",
    ] {
        course.write(&format!("source/{}", file.rsplit('/').next().unwrap()), fs::read(deploy.join(file)).unwrap());
    }
    let start = format!("exec '{}' \"$@\"", pessimist_testing::program().display());
    for (path, script) in [
        ("mocks/apt-get", "true"),
        ("mocks/curl", "tar cf - bin/micromamba"),
        ("bin/micromamba", "echo \"$@\" >installed"),
        ("pessimist-0/pessimist", &start),
    ] {
        course.write(path, format!("#!/bin/sh\n{script}\n"));
        fs::set_permissions(course.0.join(path), fs::Permissions::from_mode(0o755)).unwrap();
    }
    let shell = |script: &str| {
        let path = format!("{}:{}", course.0.join("mocks").display(), std::env::var("PATH").unwrap());
        let mut command = course.program("bash");
        command
            .args(["-c", script])
            .env("PATH", path)
            .env("AUTOGRADER", &course.0)
            .env("PREFIX", course.0.join("usr"));
        let output = command.env_remove("PESSIMIST_SECRET").output().unwrap();
        (output.status.success(), String::from_utf8_lossy(&output.stderr).into_owned())
    };
    assert_has(&shell("bash source/setup.sh").1, &["no PESSIMIST_SECRET"]);
    let settings = course.read("source/settings").replace("SECRET=", "SECRET=sesame").replace('\n', "\r\n");
    course.write("source/settings", &settings);
    assert_has(&shell("bash source/setup.sh").1, &["expected one file pessimist-"]);
    shell("tar czf source/pessimist-0-$(uname -m)-unknown-linux-musl.tar.gz pessimist-0");
    course.write("source/settings", settings.replace("gossip", "gosip"));
    assert!(!shell("bash source/setup.sh").0);
    course.write("source/settings", settings.replace("VERSIONS=\"", "VERSIONS=\"python=3.13"));
    assert_eq!(shell("bash source/setup.sh"), (true, String::new()));
    assert_has(&course.read("installed"), &["conda-forge python python=3.13"]);

    let results = || -> Value {
        assert!(shell("bash source/run_autograder").0);
        serde_json::from_str(&course.read("results/results.json")).unwrap()
    };
    course.write("submission/gossip.py", "import os");
    assert_has(results()["output"].as_str().unwrap(), &["such as gossip.py"]);
    course.write("submission/main.py", "import os");
    assert!(results()["tests"].as_array().unwrap().len() > 1);
    course.write("usr/lib/pessimist/pessimist", "#!/bin/sh\nkill -s KILL $$\n");
    assert_has(results()["output"].as_str().unwrap(), &["grading has stopped"]);
}
