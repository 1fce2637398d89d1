//! Tests of `grade` with folders as students pack them and rosters as platforms export them. A mock of cargo builds nothing.

use pessimist_testing::assert_has;
use serde_json::Value;
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::PathBuf;
use std::process::{Command, Stdio};

/// Logs each build, and leaves a program that passes all tests unless the source has the word `wrong`. While the file `signal` exists, it
/// sends that signal to `grade` for a source with the word `stop`.
const CARGO: &str = r#"#!/bin/sh
while [ $# -gt 0 ]; do [ "$1" = --target-dir ] && target=$2; shift; done
basename "$PWD" >> "${0%/*}/built"
if grep -q stop src/lib.rs && [ "$(basename "$PWD")" != .starter ] && [ -f "${0%/*}/signal" ]; then
    kill -s "$(cat "${0%/*}/signal")" $PPID; exit 1
fi
passed=true; grep -qx wrong src/lib.rs && passed=false
program=$target/debug/$(sed -n 's/^name = "\(.*\)"/\1/p' Cargo.toml | head -1)
mkdir -p "$target/debug"
printf '#!/bin/sh\nread word rest\necho "$word" %s\n' "'{\"passed\":$passed,\"found\":\"\"}'" > "$program"
chmod +x "$program"
"#;

const MANIFEST: &str = "[package.metadata.pessimist]\nassignment = \"gossip\"\n";

/// A folder with the submissions in `class`.
pub struct Course(pub PathBuf);

impl Course {
    pub fn new(name: &str, students: &[&str]) -> Course {
        let course = Course(super::tempdir().join(format!("handing-in-{name}")));
        let _ = fs::remove_dir_all(&course.0);
        fs::create_dir_all(course.0.join("tmp")).unwrap();
        course.write("cargo", CARGO);
        fs::set_permissions(course.0.join("cargo"), fs::Permissions::from_mode(0o755)).unwrap();
        students.iter().for_each(|student| course.hand_in(student, "right"));
        course
    }

    pub fn write(&self, path: &str, content: impl AsRef<[u8]>) {
        fs::create_dir_all(self.0.join(path).parent().unwrap()).unwrap();
        fs::write(self.0.join(path), content).unwrap();
    }

    pub fn read(&self, path: &str) -> String {
        fs::read_to_string(self.0.join(path)).unwrap()
    }

    pub fn hand_in(&self, folder: &str, source: &str) {
        self.write(&format!("class/{folder}/src/lib.rs"), source);
        self.write(&format!("class/{folder}/Cargo.toml"), MANIFEST);
    }

    pub fn command(&self, more: &[&str]) -> Command {
        let mut command = self.program(pessimist_testing::program());
        // `cargo test` must also pass on a system that cannot confine.
        command.args(["grade", "class", "--work", "work", "--jobs", "1", "--allow-unconfined"]).args(more);
        command
    }

    /// Returns a command that runs in this folder, with the mock of cargo.
    pub fn program(&self, program: impl AsRef<std::ffi::OsStr>) -> Command {
        let mut command = Command::new(program);
        command
            .current_dir(&self.0)
            .env("XDG_STATE_HOME", self.0.join("state"))
            .env("CARGO", self.0.join("cargo"))
            .env("TMPDIR", self.0.join("tmp"))
            .env("PESSIMIST_SECRET", "sesame");
        command
    }

    /// Returns the output and the messages of a grading that must end with this status; `None` stands for a signal.
    #[track_caller]
    pub fn grade(&self, status: Option<i32>, more: &[&str]) -> (String, String) {
        let _ = fs::remove_file(self.0.join("built"));
        let output = self.command(more).output().unwrap();
        let [printed, messages] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert_eq!(output.status.code(), status, "{printed}{messages}");
        (printed, messages)
    }

    /// Returns a line for each entry of the marks: the folder, the student, the points and the notes.
    #[track_caller]
    pub fn marks(&self, more: &[&str]) -> String {
        let marks: Value =
            serde_json::from_str(&self.grade(Some(0), &[more, &["--format", "json"]].concat()).0).unwrap();
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let line = |entry: &Value| {
            let notes: Vec<String> = entry["notes"].as_array().unwrap().iter().map(text).collect();
            let (folder, student) = (text(&entry["submission"]), text(&entry["student"]["name"]));
            format!("{folder}|{student}|{}|{}\n", entry["points"], notes.join(": "))
        };
        marks["submissions"].as_array().unwrap().iter().map(line).collect()
    }

    /// Returns the submissions that the last grading has built.
    pub fn built(&self) -> String {
        self.read("built").lines().filter(|name| !name.starts_with('.')).collect::<Vec<_>>().join(" ")
    }

    fn count(&self, folder: &str) -> usize {
        fs::read_dir(self.0.join(folder)).map_or(0, Iterator::count)
    }
}

fn utf16(text: &str) -> Vec<u8> {
    format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
}

#[test]
#[ignore = "slow"]
fn submissions_are_found_however_they_were_packed() {
    let course =
        Course::new("packed", &["deep/lab/lab", "mac/lab", "same/lab", "same/lab (1)", "backup", "side", "work/new"]);
    for junk in [
        "__MACOSX/mac/src/._lib.rs",
        "mac/__MACOSX/lab/src/lib.rs",
        "mac/lab/src/._lib.rs",
        "mac/lab/scenarios/._a.ron",
    ] {
        course.write(&format!("class/{junk}"), b"\0\x05\x16\x07\xff");
    }
    course.write("class/windows/Src/Lib.RS", utf16("mod client;\r\n"));
    course.write("class/windows/Src/Client.rs", b"// M\xfcller\r\n");
    course.write("class/backslash/lab\\src\\lib.rs", "right");
    course.write("class/flat/lib.rs", "right");
    course.hand_in("backup/old", "wrong");
    course.hand_in("work/lab", pessimist_course::assignments::find("gossip").unwrap().skeleton);
    course.write("class/side/src/lib copy.rs", "unsafe");
    symlink("nowhere", course.0.join("class/side/MEMO.md")).unwrap();
    symlink("..", course.0.join("class/side/src/loop")).unwrap();
    insta::assert_snapshot!(course.marks(&[]), @r"
    backslash||100|
    backup||100|src/lib.rs is graded, and not old/src/lib.rs
    deep||100|
    flat||100|
    mac||100|
    same||100|
    side||100|MEMO.md cannot be read: No such file or directory (os error 2); the rest is graded without it: src/lib.rs is graded, and not src/lib copy.rs
    windows||100|
    work||100|
    ");
    assert_eq!(course.read("work/gossip/windows/src/client.rs"), "// M\u{fffd}ller\n");
    assert_eq!(course.count("tmp"), 0);
}

#[test]
#[ignore = "slow"]
fn a_folder_that_is_not_marked_has_a_reason_and_no_points() {
    let course = Course::new("unmarked", &["ada", "ada (1)", "two/lab"]);
    course.hand_in("two/final", "wrong");
    for file in ["ada.zip", "ben.rar", "cem/Lab.RAR", "dan/report.pdf", "mixed/main.py", "mixed/main.go"] {
        course.write(&format!("class/{file}"), "");
    }
    course.hand_in("link", "mod secret;");
    symlink(course.0.join("cargo"), course.0.join("class/link/src/secret.rs")).unwrap();
    course.write("roster.csv", "login,name\nada,Ada\ncem,Cem\nben,Ben\neva,Eva\n");
    insta::assert_snapshot!(course.marks(&["--roster", "roster.csv"]), @r#"
    ada|Ada|100|
    cem|Cem|null|not marked: Lab.RAR is an archive; unpack it in its folder, and grade again
    ben.rar|Ben|null|not marked: it is an archive; unpack it into a folder ben next to it, and grade again
    |Eva|null|not marked: a folder belongs to nobody in the roster, and may have this student's work; name it in a column "folder", or move it away
    ada (1)||null|not marked: it is an identical copy of ada
    dan||null|not marked: expected src/lib.rs, main.py, main.mjs, main.go or Main.java, found only other files, such as report.pdf
    link||null|not marked: src/secret.rs cannot be read: it is a link to a file outside the submission; repair the file, and grade again
    mixed||null|not marked: it has 2 different copies, main.go and main.py; keep one, and grade again; if these are several students, grade this folder by itself
    two||null|not marked: it has 2 different copies, final/src/lib.rs and lab/src/lib.rs; keep one, and grade again; if these are several students, grade this folder by itself
    "#);
    let (_, messages) = course.grade(Some(0), &["--roster", "roster.csv", "--reports", "class/marks"]);
    assert_has(&messages, &["warning: ben.rar is not marked: it is an archive", "warning: two is not marked"]);
    let table = course.read("class/marks/marks.csv");
    assert_has(&table, &["\r\ncem,Cem,,,,,,,,,,,,,,,,,,\"not marked: Lab.RAR"]);
    let feedback = course.read("class/marks/feedback/cem.md");
    assert!(feedback.contains("is an archive") && !feedback.contains('0'), "{feedback}");
    // Gradescope needs a score.
    assert_has(&course.read("class/marks/gradescope/cem/results.json"), &["is an archive", "\"score\":0"]);
}

#[test]
#[ignore = "slow"]
fn one_student_does_not_choose_the_assignment_of_all() {
    let course = Course::new("assignment", &["ada", "ben"]);
    course.write("class/ada/Cargo.toml", utf16("[package.metadata.pessimist]\r\n  assignment='ntp' # mine\r\n"));
    assert_has(&course.grade(Some(2), &[]).1, &["the submissions name gossip and ntp; choose"]);
    course.hand_in("cem", "right");
    assert_has(&course.marks(&[]), &["ada||100|it names the assignment ntp, and is graded as gossip"]);
}

/// Checks that the first folder is Ada's, that the second is Ben's, and that the roster has nobody else but Eva.
#[track_caller]
fn assert_matches(name: &str, [ada, ben]: [&str; 2], rosters: &[&str], more: &[&str], points: u32) {
    let course = Course::new(name, &[ada]);
    course.hand_in(ben, "wrong");
    for roster in rosters {
        course.write("roster", roster);
        let marks = course.marks(&[&["--roster", "roster"], more].concat());
        let rows: Vec<Vec<&str>> = marks.lines().map(|line| line.split('|').collect()).collect();
        let found: Vec<_> = rows.iter().map(|row| (row[0], row[2].parse().unwrap())).collect();
        assert_eq!(found, [(ada, points), (ben, 0), ("", 0)], "{roster}\n{marks}");
        assert!(rows[0][1].contains("Ada") && rows[1][1].contains("Ben") && rows[2][1].contains("Eva"), "{marks}");
    }
}

const LATE: [&str; 4] = ["--deadline", "2026-11-01 23:59", "--late-points", "10"];

#[test]
#[ignore = "slow"]
fn canvas_has_its_own_ids_and_rows_that_are_no_students() {
    let rows = "\"Lovelace, Ada\",101,102,al,S\n\"Okri, Ben\",102,101,bo,S\n\"Lovelace, Eva\",103,7,el,S\n";
    let rosters = [
        &format!(
            "Student,ID,SIS User ID,SIS Login ID,Section\n    Points Possible,,,,\n{rows}\"Student, Test\",104,,f3a9,S\n"
        )[..],
        &format!(
            "Studierende,ID,SIS-Benutzer-ID,SIS-Anmelde-ID,Abschnitt\n Mögliche Punkte,,,,\n{rows}Teststudent,104,,f3,S\nSumme,,,,\n"
        ),
        "name\nAda Lovelace\nBen Okri\nEva Lovelace\n",
    ];
    assert_matches("canvas", ["lovelaceada_101_88123_lab", "okriben_LATE_102_88124_lab-1"], &rosters, &[], 100);
}

#[test]
#[ignore = "slow"]
fn moodle_is_read_in_several_languages_and_with_a_deadline() {
    let roster = |headings: &str, word: &str, time: &str| {
        format!("{headings}\n{word}71,Ada Lovelace,\"{time}\"\n{word}72,Ben Okri,\"{time}\"\n{word}73,Eva Ek,-\n")
    };
    let rosters = [
        &roster(
            "Identifier,Full name,Last modified (submission)",
            "Participant ",
            "Monday, 2 November 2026, 11:59 PM",
        )[..],
        &roster(
            "ID,Vollständiger Name,Zuletzt geändert (Abgabe)",
            "Teilnehmer/in",
            "Montag, 2. November 2026, 23:59",
        ),
        &roster(
            "Identifiant,Nom complet,Dernière modification (travail remis)",
            "Participant",
            "lundi 2 novembre 2026, 23:59",
        ),
        &roster(
            "Identificador,Nombre completo,Última modificación (entrega)",
            "Participante",
            "lunes, 2 de noviembre de 2026, 23:59",
        ),
        "Nombre;Apellido(s);submitted\nAda;Lovelace;2026-11-02 12:00\nBen;Okrí;-\nEva;Ek;-\n",
    ];
    let folders = ["Lovelace Ada_71_assignsubmission_file", "Ben Okri\u{301}_72_assignsubmission_file_"];
    assert_matches("moodle", folders, &rosters, &LATE, 90);
}

#[test]
#[ignore = "slow"]
fn blackboard_has_the_login_and_the_time_in_the_folder() {
    let rows = "Lovelace\tAda\ta_l\nOkri\tBen\tbo\nEk\tEva\tl\nT\tT\tt_previewuser\n";
    let rosters =
        ["Last Name\tFirst Name\tUsername", "Nom\tPrénom\tNom d'utilisateur"].map(|it| format!("{it}\n{rows}"));
    let folders = ["Lab_1_a_l_attempt_2026-11-02-23-59-00_lab", "Lab_1_bo_attempt_2026-11-01-10-00-00"];
    assert_matches("blackboard", folders, &[&rosters[0], &rosters[1]], &LATE, 90);
}

#[test]
#[ignore = "slow"]
fn github_classroom_puts_the_assignment_before_the_login() {
    let roster = "identifier,github_username,github_id,name\n1,Ada-L,7,Ada\n2,ben,8,Ben\n3,,,Eva\n";
    assert_matches("github", ["lab-1-ada-l", "lab-1-ben"], &[roster], &[], 100);
}

#[test]
#[ignore = "slow"]
fn gradescope_names_the_students_beside_the_folders() {
    let table = "Name,SID,Submission ID\nAda,1,123\nBen,2,124\nEva,3,\n";
    assert_matches("gradescope-table", ["submission_123", "submission_124"], &[table], &[], 100);
    let course = Course::new("gradescope", &["export/submission_123"]);
    let metadata = "---\nsubmission_123:\n  :submitters:\n  - :name: Ada\n    :sid: '01'\n    :email: a@example.org\n  \
        - :name: 'Ben O''Kri'\n    :sid:\n    :email: b@example.org\n  :created_at: &1 2026-11-02 23:59:00.120000000 Z\n  \
        :history:\n  - :created_at: 2026-10-01 10:00:00.000000000 Z\n    :submitters:\n    - :name: Eva\n";
    course.write("class/export/submission_metadata.yml", metadata);
    assert_eq!(course.marks(&[]), "submission_123|Ada|100|\nsubmission_123|Ben O'Kri|100|\n");
    assert_has(&course.grade(Some(0), &[]).0, &["\nAda         100 of 110   13 of 13 tests   01 submission_123\n"]);
    course.write("roster", "name,number,email\nA,01,\nB,02,b@example.org\nE,03,\n");
    let marks = course.marks(&["--roster", "roster", "--deadline", "2026-11-02 12:00 Z", "--late-points", "10"]);
    assert_eq!(marks, "submission_123|A|90|\nsubmission_123|B|90|\n|E|0|nothing was handed in\n");
}

#[test]
fn no_marks_are_written_if_the_students_need_a_guess() {
    let course = Course::new("guess", &["leekim_5_9_lab", "Kim Lee_5_assignsubmission_file", "ada"]);
    course.hand_in("ada - Copy", "wrong");
    let cases = [
        ("login\nzoe\n", "no student of roster has a submission, so no marks were written"),
        ("Student,ID,SIS Login ID\n\"Lee, Kim\",6,kl\n\"Lee, Kim\",7,lk\n", "can belong to both students"),
        ("Identifier,Full name\nParticipant 6,K. Lee\n", "no student of roster"),
        ("login\nada\n", "this student has two folders, \"ada\" and \"ada - Copy\""),
    ];
    for (roster, why) in cases {
        course.write("roster", roster);
        assert_has(&course.grade(Some(3), &["--roster", "roster", "--reports", "marks"]).1, &[why]);
        assert!(!course.0.join("marks").exists() && !course.0.join("built").exists());
    }
    for (folder, roster) in [
        ("leekim_5_9_lab", "Student,ID,SIS Login ID\n\"Lee, Kim\",6,5\n"),
        ("Kim Lee_5_assignsubmission_file", "Identifier,Full name\nParticipant 6,Kim Lee\n"),
    ] {
        let namesake = Course::new("namesake", &[folder]);
        namesake.write("roster", roster);
        assert_has(&namesake.grade(Some(3), &["--roster", "roster"]).1, &["no student of roster"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_roster_can_be_a_pipe() {
    let course = Course::new("pipe", &["ada"]);
    let mut echo =
        Command::new("printf").arg("login,name\\nada,Ada Lovelace\\n").stdout(Stdio::piped()).spawn().unwrap();
    let output = course.command(&["--roster", "-"]).stdin(echo.stdout.take().unwrap()).output().unwrap();
    echo.wait().unwrap();
    assert_has(&String::from_utf8_lossy(&output.stdout), &["100 of 110   13 of 13 tests   Ada Lovelace"]);
}

#[test]
fn the_place_for_the_marks_is_tried_first() {
    let course = Course::new("place", &["ada"]);
    course.write("marks/marks.csv", "login\nada\n");
    course.write("blocked/feedback", "");
    let cases: [(&[&str], i32, &str); 4] = [
        (&["--out", "missing/marks.txt"], 3, "there is no folder missing"),
        (&["--reports", "blocked"], 3, "blocked/feedback cannot be created"),
        (&["--roster", "marks/marks.csv", "--reports", "marks"], 2, "would replace the input"),
        (&["--roster", "marks/marks.csv", "--out", "marks/marks.csv"], 2, "would replace the input"),
    ];
    for (options, status, why) in cases {
        assert_has(&course.grade(Some(status), options).1, &[why]);
        assert!(!course.0.join("built").exists());
    }
}

#[test]
#[ignore = "slow"]
fn an_interrupted_grading_continues_and_leaves_no_temporary_folder() {
    for (signal, status) in [("INT", Some(130)), ("KILL", None)] {
        let course = Course::new(signal, &["ada"]);
        course.hand_in("ben", "wrong");
        course.hand_in("cem", "stop");
        course.write("marks.txt", "old");
        course.write("signal", signal);
        course.grade(status, &["--out", "marks.txt"]);
        let is_clean = |_| {
            std::thread::sleep(std::time::Duration::from_millis(20));
            course.count("tmp") == 0
        };
        assert!((0..500).any(is_clean) && course.read("marks.txt") == "old");
        fs::remove_file(course.0.join("signal")).unwrap();
        let (resumed, messages) = course.grade(Some(0), &[]);
        assert_has(&messages, &["taking up the marks of 2 unchanged submissions"]);
        assert_eq!((&course.built()[..], course.count("work/partial-marks")), ("cem", 0));
        assert_eq!((course.grade(Some(0), &[]).0, &course.built()[..]), (resumed, "ada ben cem"));
    }
}

#[test]
#[ignore = "slow"]
fn partial_marks_count_only_if_nothing_has_changed() {
    let course = Course::new("changed", &["ada"]);
    course.hand_in("ben", "wrong");
    // The partial marks stay while something is not marked.
    course.write("class/cem.zip", "");
    let built = |more: &[&str]| {
        course.grade(Some(0), more);
        course.built()
    };
    assert_eq!([built(&[]), built(&[])], ["ada ben", ""]);
    course.hand_in("ada", "changed");
    assert_eq!(built(&[]), "ada");
    for entry in fs::read_dir(course.0.join("work/partial-marks")).unwrap() {
        let path = entry.unwrap().path();
        let text = fs::read_to_string(&path).unwrap();
        assert!(!text.contains("sesame"));
        fs::write(path, text.replace(r#"{"Failed":""}"#, r#""Passed""#)).unwrap();
    }
    assert_eq!(built(&[]), "ben");
    assert_eq!([built(&["--assignment", "ntp"]), built(&["--secret", "other"])], ["ada ben"; 2]);

    let other = course.0.join("pessimist");
    let script = r#"cp "$0" "$1" && echo >> "$1""#;
    assert!(
        Command::new("sh")
            .args(["-c", script])
            .arg(pessimist_testing::program())
            .arg(&other)
            .status()
            .unwrap()
            .success()
    );
    let ours = course.command(&["--secret", "other"]);
    let mut command = Command::new(&other);
    command.args(ours.get_args()).envs(ours.get_envs().filter_map(|(name, value)| Some((name, value?))));
    fs::remove_file(course.0.join("built")).unwrap();
    assert!(command.current_dir(&course.0).output().unwrap().status.success());
    assert_eq!(course.built(), "ada ben");
    fs::remove_file(other).unwrap();
}

#[test]
fn new_leaves_no_half_folder() {
    let course = Course::new("new", &[]);
    let script = r#"ulimit -f 1; exec "$0" new tmp/lab --assignment gossip --language python"#;
    let output = Command::new("sh")
        .args(["-c", script])
        .arg(pessimist_testing::program())
        .current_dir(&course.0)
        .output()
        .unwrap();
    assert_has(&String::from_utf8_lossy(&output.stderr), &["tmp/lab cannot be created"]);
    assert_eq!((output.status.code(), course.count("tmp")), (Some(3), 0));
}
