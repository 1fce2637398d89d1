use super::*;
use crate::adjustments::Adjustments;
use crate::gradebook::{Class, LateRule, Marked, Outcome};
use crate::roster::{Roster, deadline};
use pessimist_course::assignments::{self, Assignment};
use pessimist_course::exam::Part;
use pessimist_course::exam::examiner::Case;

/// A submission whose name and output contain the markup of every format.
fn hostile() -> (&'static Assignment, Vec<Marked>) {
    let assignment = &assignments::ALL[0];
    let found = "<b>&\u{1b}[31m red\n```\n# no heading".to_owned();
    let mut marked = Marked { name: "a|b <i> \"c\"\u{7}".to_owned(), ..Marked::default() };
    marked.outcomes = assignment.exam.iter().map(|_| Outcome::Failed(found.clone())).collect();
    marked.parts = vec![Part { name: "a memo".to_owned(), points: 0, of: 1, said: "one | two\nthree".to_owned() }];
    marked.notes = vec!["it does not build:\n  | fn <T>".to_owned()];
    (assignment, vec![marked])
}

/// Returns a submission that passes all tests.
fn right(name: &str) -> Marked {
    let outcomes = assignments::ALL[0].exam.iter().map(|_| Outcome::Passed).collect();
    let parts = vec![Part { name: "a memo".to_owned(), points: 7, of: 10, said: "300 words".to_owned() }];
    Marked { name: name.to_owned(), outcomes, parts, ..Marked::default() }
}

/// A class in which Ada is late, Bob handed in nothing, and a folder belongs to nobody.
fn class() -> Gradebook<'static> {
    let roster = "name;number;login;submitted\nAda Lovelace;0012;ada;2026-11-04 10:00\nBob =1+1;13;bob;\n";
    let rule =
        LateRule { deadline: deadline("2026-11-02 23:59").unwrap(), points_a_day: 10, free_days: 0, last_day: None };
    let folders = ["ada", "zoe"].map(str::to_owned);
    let class = Class::new(Roster::read(roster.as_bytes()).unwrap(), &folders, Some(rule)).unwrap();
    Gradebook::of_class(&assignments::ALL[0], folders.iter().map(|name| right(name)).collect(), &class)
}

#[test]
fn junit_has_the_submission_in_each_class_and_no_forbidden_characters() {
    let (assignment, all) = hostile();
    let text = Gradebook::new(assignment, all).as_junit();
    let class = format!("classname=\"{}.a|b &lt;i&gt; &quot;c&quot;\"", assignment.name);
    assert_eq!(text.matches(&class).count(), assignment.exam.len(), "{text}");
    assert!(text.contains("&lt;b&gt;&amp;[31m red\n") && !text.contains(['\u{1b}', '\u{7}']), "{text}");
}

#[test]
fn markdown_tables_keep_their_columns() {
    let (assignment, all) = hostile();
    let text = Gradebook::new(assignment, all).as_markdown();
    assert!(text.contains("\n| a\\|b \\<i\\> \"c\"\\\\u{7} | 0 of "), "{text}");
    assert!(text.contains("\n| a memo: one \\| two three | 0 of 1 |\n"), "{text}");
    assert!(text.contains("\n````text\n<b>&\\u{1b}[31m red\n```\n# no heading\n````\n"), "{text}");
    assert!(text.contains("\n- it does not build:\n\n  ```text\n    | fn <T>\n  ```\n"), "{text}");
}

#[test]
fn text_for_terminals_has_no_control_characters() {
    let (assignment, all) = hostile();
    let text = Gradebook::new(assignment, all).as_text();
    assert!(!text.chars().any(|letter| letter.is_control() && letter != '\n'), "{text:?}");
}

#[test]
fn a_class_has_a_row_for_each_student_and_shows_points_before_and_after() {
    let book = class();
    insta::assert_snapshot!(book.as_text(), @r"
    Assignment 1: Delivery: done once, whatever happens

    ada          87 of 110   10 of 10 tests   Ada Lovelace 0012
                  -20  2 days late: 20 of 107 points lost
                    7 of 10 for a memo: 300 words
    Bob =1+1      0 of 110   0 of 10 tests
                  note  nothing was handed in
    zoe         107 of 110   10 of 10 tests
                    7 of 10 for a memo: 300 words
                  note  the roster has no row for this folder
    ");
    let csv = book.as_csv(';');
    let starts: Vec<&str> = csv.lines().map(|line| line.split(";10;").next().unwrap()).collect();
    assert!(csv.starts_with("\u{feff}submission;name;number;points;of;points before;days late;"), "{csv}");
    assert_eq!(starts[1], "ada;Ada Lovelace;0012;87;110;107;2", "{csv}");
    assert!(starts[2].starts_with(";Bob =1+1;13;0;110;0;;0;") && csv.contains(";nothing was handed in\r\n"), "{csv}");
    assert_eq!(starts[3], "zoe;;;107;110;107;", "{csv}");
    assert!(csv.ends_with(";the roster has no row for this folder\r\n"), "{csv}");
    let json = book.as_json();
    assert_eq!(
        (&json["submissions"][0]["late"]["lost"], &json["submissions"][0]["points"]),
        (&20.into(), &87.into())
    );
    assert!(book.as_markdown().contains("| ada | 87 of 110 | Ada Lovelace 0012 |\n"));
    assert!(book.as_github_classroom().contains("\r\ndelivery,,,ada,0012,ada,,2026-11-04 10:00,87,110\r\n"));
}

#[test]
fn feedback_is_about_one_student() {
    let mut book = class();
    book.entries[0].marked.questions = vec![pessimist_course::exam::oral_exam::Question {
        asked: vec!["Why?".to_owned()],
        answer: vec!["Because.".to_owned()],
    }];
    let reports = book.reports(',');
    let paths: Vec<&str> =
        reports.iter().map(|report| report.path.as_str()).filter(|path| path.contains('/')).collect();
    let (ada, zoe) =
        (["feedback/ada.md", "gradescope/ada/results.json"], ["feedback/zoe.md", "gradescope/zoe/results.json"]);
    assert_eq!(paths, [ada, zoe].concat());
    for report in reports.iter().filter(|report| report.path.contains("/ada")) {
        assert!(
            report.text.contains("87") && report.text.contains("2 days late: 20 of 107 points lost"),
            "{}",
            report.text
        );
        for secret in ["zoe", "Bob", "107 of", "Because", "roster"] {
            assert!(!report.text.contains(secret), "{}", report.text);
        }
    }
}

#[test]
fn gradescope_hides_the_hidden_tests_until_the_deadline() {
    let (assignment, all) = hostile();
    let book = Gradebook::new(assignment, all);
    let results = book.as_gradescope(&book.entries[0]);
    let tests = results["tests"].as_array().unwrap();
    for (test, result) in assignment.exam.iter().zip(tests) {
        let is_hidden = result["visibility"] == "after_due_date";
        assert_eq!((is_hidden, &result["score"]), (test.scenario.starts_with("hidden/"), &0.into()));
        assert_eq!(result["max_score"], test.points);
        assert_eq!(result["status"], if result["score"] == 0 { "failed" } else { "passed" });
    }
    assert_eq!((tests.len(), &results["score"]), (assignment.exam.len() + 1, &0.into()));
}

#[test]
fn gradescope_hides_the_answer_of_a_case_until_the_deadline() {
    let case = Case { broken: String::new(), steps: vec![], first_wrong: 20, choices: vec![], right: vec![2] };
    let mut marked = right("ada");
    marked.parts.push(case.marked("mistake: ?\nstep: ?"));
    let book = Gradebook::new(&assignments::ALL[0], vec![marked]);

    let mut results = book.as_gradescope(&book.entries[0]);
    assert!(results.to_string().contains("correct: C"), "{results}");
    results["tests"].as_array_mut().unwrap().retain(|test| test["visibility"] != "after_due_date");
    let shown = results.to_string();
    assert!(shown.contains("a memo") && !shown.contains("diagnosis") && !shown.contains("correct:"), "{shown}");
}

/// Returns a class in which only this folder was handed in.
fn class_of_one(roster: &str, folder: &str) -> Gradebook<'static> {
    let class = Class::new(Roster::read(roster.as_bytes()).unwrap(), &[folder.to_owned()], None).unwrap();
    Gradebook::of_class(&assignments::ALL[0], vec![right(folder)], &class)
}

#[test]
fn all_tables_for_imports_keep_their_keys() {
    for key in ["jsmith3", "sept2", "007", "1e5", "-dash"] {
        let book = class_of_one(&format!("Student,ID,SIS User ID,SIS Login ID,Section\nAda,9,{key},{key},A\n"), key);
        let canvas = CanvasImport::from_gradebook(&book).unwrap().text;
        assert!(canvas.ends_with(&format!("\nAda,9,{key},{key},A,107\r\n")), "{canvas}");
        assert!(book.as_csv(',').contains(&format!("\n{key},Ada,{key},107,")), "{key}");
        assert!(book.as_github_classroom().contains(&format!(",{key},{key},{key},")), "{key}");
    }
}

fn moodle(worksheet: &str) -> MoodleImport {
    MoodleImport::from_gradebook(&class_of_one(worksheet, "Ada_71_assignsubmission_file")).unwrap()
}

#[test]
fn moodle_gets_its_own_headings_and_identifiers_with_commas() {
    let german = "ID;Vollständiger Name;Status;Bewertung;Bestwertung;Bewertung kann geändert werden;\
                  Zuletzt geändert (Abgabe);Texteingabe online;Zuletzt geändert (Bewertung);Feedback als Kommentar\n\
                  Teilnehmer/in71;Ada, B\\;;3,50;120,00;Ja;-;nein;Dienstag, 2. März 2027, 10:37;gut\n";
    let import = moodle(german);
    let expected = "\u{feff}ID,Full name,Bewertung,Zuletzt geändert (Bewertung)\r\n\
                    Teilnehmer/in71,\"Ada, B/\",116.73,\"Dienstag, 2. März 2027, 10:37\"\r\n";
    assert_eq!(import.text.unwrap(), expected);
    assert!(import.notes[0].contains("120 points in Moodle, and 110 here") && import.notes[1].contains("dates"));

    // With an ordinary space, which has one byte less, Moodle would read the number 1.
    let french = moodle("Identifiant,Nom,Note,Dernière modification\u{a0}(note)\nParticipant\u{a0}71,Ada,,-\n");
    assert!(french.text.unwrap().ends_with("modification\u{a0}(note)\r\nParticipant\u{a0}71,Ada,107,-\r\n"));
    assert!(french.notes.concat().ends_with("out of 110 points") && french.warnings.is_empty());
}

#[test]
fn a_mark_arrives_on_the_scale_of_moodle() {
    let headings = "Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade)";
    for (maximum, grade) in [("10.00", "9.73"), ("110", "107"), ("\"220,00\"", "214"), ("0.50", "0.49")] {
        let import = moodle(&format!("{headings}\nParticipant 71,Ada,,,{maximum},-\n"));
        assert!(import.text.unwrap().ends_with(&format!("Participant 71,Ada,{grade},-\r\n")), "{maximum}");
        assert_eq!(import.notes.concat().contains("the marks are scaled"), maximum != "110");
    }
}

/// Returns the marks after the teacher has added 14 points to Ada's 107.
fn with_bonus<'a>(book: &'a Gradebook<'a>) -> Gradebook<'a> {
    let table = b"student,set points,add points,reason\nAda,,14,bonus\n";
    Adjustments::parse(table).unwrap().apply(book).unwrap()
}

#[test]
fn a_bonus_ends_at_the_maximum_of_moodle() {
    let worksheet =
        "Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade)\nParticipant 71,Ada,,,10,-\n";
    let import = MoodleImport::from_gradebook(&with_bonus(&class_of_one(worksheet, "Ada"))).unwrap();
    assert!(import.text.unwrap().ends_with("Participant 71,Ada,10,-\r\n"));
    assert!(import.notes.concat().contains("has 121 of 110 points, but gets 10 in Moodle"));
}

#[test]
fn a_mark_arrives_on_the_scale_of_canvas_with_its_bonus() {
    for (maximum, grade) in [("10.00", "11"), ("\"1,000.00\"", "1100"), ("0.00", "121"), ("", "121")] {
        let roster = format!("Student,ID,Section,Delivery (7)\nPoints Possible,,,{maximum}\nAda,9,A,\n");
        let import = CanvasImport::from_gradebook(&with_bonus(&class_of_one(&roster, "Ada"))).unwrap();
        assert!(import.text.ends_with(&format!(",{maximum}\r\nAda,9,,,A,{grade}\r\n")), "{}", import.text);
        assert_eq!(import.note.unwrap().contains("the marks are scaled"), grade != "121");
    }
}

#[test]
fn a_mark_that_moodle_would_not_import_gets_a_warning() {
    let warning = |headings: &str, cells: &str| {
        let import = moodle(&format!("Identifier,Full name,Status,Grade,{headings}\nParticipant 71,Ada,,,{cells}\n"));
        assert!(!import.text.unwrap_or_default().contains("Ada"));
        import.warnings.concat()
    };
    assert!(warning("Scale,Last modified (grade)", "\"1\n107\",-").contains("has a scale"));
    assert!(warning("Last modified (submission)", "-").contains("needs the worksheet's columns"));
    assert!(MoodleImport::from_gradebook(&class()).is_none());
}
