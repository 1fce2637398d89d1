//! Marks respect the gradebook: the grades that a platform has, extensions, the present deadline, and the IDs of students.

use super::handing_in::Course;
use pessimist_testing::{assert_has, printed};
use std::fs;

const OPTIONS: [&str; 4] = ["--roster", "roster", "--reports", "marks"];

/// Grades a folder with 10 points for each late day, and returns all that is printed.
#[track_caller]
fn grade_late(course: &Course, status: i32, folder: &str, deadline: &str) -> String {
    let mut command = course.program(pessimist_testing::program());
    command.args([
        "grade",
        folder,
        "--work",
        "work",
        "--allow-unconfined",
        "--late-points",
        "10",
        "--deadline",
        deadline,
    ]);
    printed(status, command.args(OPTIONS))
}

fn merge(course: &Course, options: &[&str]) {
    course.grade(Some(0), &[&["--roster", "roster", "--partition", "1/1", "--out", "part"], options].concat());
    printed(0, course.program(pessimist_testing::program()).args(["merge", "part", "--reports", "marks"]));
}

fn points(course: &Course) -> String {
    let marks: serde_json::Value = serde_json::from_str(&course.read("marks/marks.json")).unwrap();
    let points = marks["submissions"].as_array().unwrap().iter().map(|entry| entry["points"].to_string());
    points.collect::<Vec<_>>().join(" ")
}

fn adjust(course: &Course, rows: &str) {
    course.write("marks/adjustments.csv", format!("student,set points,add points,reason,extension until\n{rows}"));
}

#[test]
#[ignore = "slow"]
fn an_import_takes_no_grade_away() {
    let course = Course::new("excused", &["ada", "bo"]);
    course.hand_in("cy", "wrong");
    let roster = "Student,ID,Section,Quiz (6),Gossip (7)\nAda,1,A,EX,50\nBo,2,A,,EX\nCy,3,A,,88.00\n\
                  Di,4,A,,EX\nEd,5,A,,\"0,50\"\nFay,6,A,4,0.00\nGus,7,A,,\n";
    let rows = || course.read("marks/canvas.csv").lines().skip(2).collect::<Vec<_>>().join(" ");

    course.write("roster", roster);
    let (_, messages) = course.grade(Some(0), &OPTIONS);
    assert_has(&messages, &["Bo (EX there, 100 here); Cy (88.00 there, 0 here)", "Di gets no mark instead of 0"]);
    assert_eq!(rows(), "Ada,1,,,A,100 Fay,6,,,A,0 Gus,7,,,A,0");
    assert_eq!(points(&course), "100 100 0 null null 0 0");

    // The teacher can import these points into any column.
    course.write("roster", roster.replace("Gossip", "Lab"));
    course.grade(Some(0), &OPTIONS);
    assert_eq!(rows(), "Ada,1,,,A,100 Bo,2,,,A,100 Gus,7,,,A,0");

    course.write("roster", roster);
    adjust(&course, "cy,0,,copied\nGus,5,,oral exam\n");
    merge(&course, &[]);
    assert_eq!(rows(), "Ada,1,,,A,100 Cy,3,,,A,0 Fay,6,,,A,0 Gus,7,,,A,5");
}

#[test]
#[ignore = "slow"]
fn moodles_worksheet_comes_back_with_the_points() {
    let course = Course::new("worksheet", &["Red_1_assignsubmission_file", "Grey_3_assignsubmission_file"]);
    course.hand_in("Blue_2_assignsubmission_file", "wrong");
    let worksheet = "Identifier,Full name,Status,Group,Grade,Maximum grade,Grade can be changed,\
                     Last modified (submission),Last modified (grade),Feedback comments\n\
                     Participant 1,Ada,Submitted,Red,,100.00,Yes,-,-,\n\
                     Participant 2,=1+1,Submitted,Red,50.00,100.00,Yes,-,\"Friday, 5 February 2027, 9:00 AM\",Good\n\
                     Participant 3,Cy,Submitted,Blue,88.00,100.00,Yes,-,-,\n\
                     Participant 4,Di,Submitted,Grey,,100.00,No,-,-,\n\
                     Participant 5,Ed,No submission,Pink,70.00,100.00,Yes,-,-,\n\
                     Participant 6,Fay,No submission,Pink,,100.00,Yes,-,-,\n";
    let lines = [
        "\u{feff}Identifier,Full name,Grade,Last modified (grade)",
        "Participant 1,Ada,90.91,-",
        "Participant 2,\"\t=1+1\",90.91,\"Friday, 5 February 2027, 9:00 AM\"",
        "Participant 6,Fay,0,-",
    ];

    course.write("roster", worksheet);
    let (_, messages) = course.grade(Some(0), &OPTIONS);
    assert_eq!(course.read("marks/moodle.csv").lines().collect::<Vec<_>>(), lines);
    assert_has(&messages, &["Cy: 0 points would replace the grade 88.00", "Di: the grade cannot be changed"]);

    adjust(&course, "Cy,0,,copied\nFay,111,,bonus\n");
    merge(&course, &[]);
    let expected = [&lines[..3], &["Participant 3,Cy,0,-", "Participant 6,Fay,100,-"]].concat();
    assert_eq!(course.read("marks/moodle.csv").lines().collect::<Vec<_>>(), expected);

    course.write("roster", worksheet.replace("Maximum grade", "Scale"));
    assert_has(&course.grade(Some(0), &OPTIONS).1, &["has a scale in Moodle", "moodle.csv is removed"]);
    assert!(!course.0.join("marks/moodle.csv").exists());
}

#[test]
#[ignore = "slow"]
fn a_regrade_counts_the_late_days_of_all_students_again() {
    let course = Course::new("moved", &["ada", "bo"]);
    course.write("roster", "login,submitted\nada,2027-02-01 09:00\nbo,2027-02-01 23:59:30\n");
    let cases = [
        ("class", "2027-02-01", "100 100", "23:59:59"),
        ("class/ada", "2027-02-01 23:59:00", "100 90", "bo: 100 before, 90 now"),
        ("class/ada", "2027-02-01 23:59", "100 100", "bo: 90 before, 100 now"),
    ];
    for (folder, deadline, expected, message) in cases {
        assert_has(&grade_late(&course, 0, folder, deadline), &[message, "the deadline is 2027-02-01 "]);
        assert_eq!(points(&course), expected);
    }

    course.write("roster", "login,submitted\nada,2027-02-01 09:00\nbo,2027-02-04 10:00\n");
    for (row, expected) in
        [("bo,,,ill,2027-02-03 12:00", "100 90"), ("bo,,,ill,2027-02-04", "100 100"), ("", "100 70")]
    {
        adjust(&course, row);
        grade_late(&course, 0, "class/ada", "2027-02-01 23:59");
        assert_eq!(points(&course), expected);
    }
    for (end, why) in [("2 Marzipan 2027", "until a date"), ("2027-02-03 12:00 Z", "time zone")] {
        adjust(&course, &format!("bo,,,ill,{end}"));
        assert_has(&grade_late(&course, 3, "class/ada", "2027-02-01 23:59"), &["adjustments.csv: line 2", why]);
    }
}

#[test]
fn an_extension_in_moodle_counts_for_the_whole_team() {
    let course = Course::new("extended", &["Red_1_assignsubmission_file", "Blue_2_assignsubmission_file"]);
    let worksheet = |extension: &str| {
        let rows = format!(
            "Participant 1,Ada,\"Submitted for grading - {extension}\",Red,,4.2.2027 10:00\n\
             Participant 2,Bo,Submitted for grading,Red,,4.2.2027 10:00\n\
             Participant 3,Cy,Submitted for grading - 2 days 10 hours late,Blue,,4.2.2027 10:00\n\
             Participant 4,Di,No submission - Graded,Grey,80.00,-\n"
        );
        course.write("roster", format!("Identifier,Full name,Status,Group,Grade,Last modified (submission)\n{rows}"));
    };

    worksheet("Extension granted until: Friday, 5 February 2027, 11:59 PM");
    grade_late(&course, 0, "class", "2027-02-01 23:59");
    assert_eq!(points(&course), "100 100 70 null");

    worksheet("Prolongation accordée jusqu'au&nbsp;: mercredi 3 février 2027, 23:59 -  - ");
    merge(&course, &["--deadline", "2027-02-01 23:59", "--late-points", "10"]);
    assert_eq!(points(&course), "90 90 70 null");

    worksheet("Darbo įkėlimas pratęstas iki: 2027 vasario 5, 23:59");
    assert_has(&grade_late(&course, 3, "class", "2027-02-01 23:59"), &["line 2: expected an extension"]);
}

#[test]
#[ignore = "slow"]
fn an_own_due_date_in_moodle_counts_if_it_is_later() {
    let course = Course::new("overridden", &["Ada", "Bo", "Cy"]);
    let rows = "Participant 1,Ada,Submitted,1.1.2027 9:00,5.2.2027 23:59,9.2.2027 9:00,,4.2.2027 10:00\n\
                Participant 2,Bo,Submitted,1.1.2027 9:00,20.1.2027 23:59,9.2.2027 9:00,,1.2.2027 10:00\n\
                Participant 3,Cy,Submitted,,,9.2.2027 9:00,,4.2.2027 10:00\n";
    let english =
        "Identifier,Full name,Status,Allow submissions from,Due date,Cut-off date,Grade,Last modified (submission)";
    let german = "ID,Vollständiger Name,Status,Abgabebeginn,Fälligkeitsdatum,Letzte Abgabemöglichkeit,Bewertung,\
                  Zuletzt geändert (Abgabe)";

    course.write("roster", format!("{english}\n{rows}"));
    grade_late(&course, 0, "class", "2027-02-01");
    assert_eq!(points(&course), "100 100 70");
    assert_has(&course.read("marks/feedback/Ada.md"), &["extension until 2027-02-05 23:59:59"]);

    course.write("roster", format!("{german}\n{rows}"));
    merge(&course, &["--deadline", "2027-02-02", "--late-points", "10"]);
    assert_eq!(points(&course), "100 100 80");
}

#[test]
fn a_merge_keeps_the_time_zone_of_the_deadline() {
    let course = Course::new("summer-time", &["ada", "bo"]);
    course.write("roster", "login,submitted\nada,2026-10-25 22:30 Z\nbo,2026-10-25 23:30 Z\n");
    merge(&course, &["--deadline", "2026-10-24 Europe/Berlin", "--late-points", "10"]);
    assert_eq!(points(&course), "90 80");
}

#[test]
fn a_regrade_from_gradescope_finds_the_times_beside_the_folder() {
    let course = Course::new("times-beside", &["submission_1", "submission_2"]);
    let entry =
        |id| format!("submission_{id}:\n  :submitters:\n  - :sid: '{id}'\n  :created_at: 2027-02-03 10:00:00 Z\n");
    course.write("class/submission_metadata.yml", entry(1) + &entry(2));
    course.write("roster", "name,number\nAda,1\nBo,2\n");
    grade_late(&course, 0, "class", "2027-02-01 23:59 Z");

    assert_has(&grade_late(&course, 0, "class/submission_1", "2027-02-02 23:59 +01:00"), &["23:59:59 +01:00"]);
    assert_eq!(points(&course), "90 90");
}

#[test]
fn a_new_upload_replaces_the_mark_and_keeps_its_adjustment() {
    let course = Course::new("uploaded-again", &["birchbo_102_5002_lab"]);
    course.hand_in("alderada_101_5001_lab", "wrong");
    adjust(&course, "alderada_101_5001_lab,60,,appeal");
    course.grade(Some(0), &["--reports", "marks"]);

    fs::remove_dir_all(course.0.join("class/alderada_101_5001_lab")).unwrap();
    course.hand_in("alderada_101_6001_lab-1", "right");
    assert_has(&course.grade(Some(0), &["--reports", "marks"]).1, &["60 points, but grading gives 100"]);
    assert_eq!(points(&course), "60 100");
}

#[test]
fn a_build_that_does_not_fit_on_the_disk_gets_no_mark() {
    let course = Course::new("no-room", &["ada"]);
    let full = "case $PWD in */ada) echo 'error: No space left on device (os error 28)' >&2; exit 1;; esac\n";
    course.write("cargo", course.read("cargo") + full);
    assert_has(&course.grade(Some(3), &[]).0, &["not marked", "make room on the disk"]);
}
