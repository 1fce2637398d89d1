//! `prove`: the dialogue, exit statuses, files, and the picture of a counterexample.

use super::{exit, golden, recorded, stdout, stdout_and_exit, tempdir};
use pessimist_testing::pessimist;
use std::io::Write;
use std::process::Stdio;

const COMMIT: &str = "proof/two-phase-commit";
const AGREEMENT: &str = "never a, b: a.state = committed and b.state = aborted";
const DECIDED: &str = "each a: if a.state = committed then tm.decision = commit";
const ONE_HOLDER: &str = "never a, b: a.state = holds and b.state = holds";

/// Returns the answers to these lines, the first of which comes before any input; the error output; and the exit status.
fn dialogue(lines: &[&str]) -> (Vec<String>, String, Option<i32>) {
    let mut command = pessimist(["prove", COMMIT, "--ask"]);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all((lines.join("\n") + "\n").as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    let [printed, errors] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    let answers = printed.split("\nAdd a condition, or type hint, view, undo or quit:\n> ");
    (answers.map(str::to_owned).collect(), errors, output.status.code())
}

/// Returns the path of a file that does not exist.
fn fresh(name: &str) -> String {
    let path = tempdir().join(name);
    let _ = std::fs::remove_file(&path);
    path.display().to_string()
}

#[test]
fn a_student_proves_two_phase_commit_in_a_dialogue() {
    let turns = [
        ("undo", "You have added nothing yet."),
        ("each a: a.stat = working", ""),
        (DECIDED, "NOT INDUCTIVE"),
        ("view", "BEFORE: the conditions allow this"),
        ("each Commit m: tm.decision = commit", "NOT INDUCTIVE"),
        ("each participant a: if tm.decision = commit then a.state = prepared or committed", "NOT INDUCTIVE"),
        ("each Abort m: tm.decision = abort", "NOT INDUCTIVE"),
        ("hint", "HINT  In the 336 states that can happen"),
        ("each a: if a in tm.yes then sent(Yes, from: a)", "NOT INDUCTIVE"),
        ("undo", "NOT INDUCTIVE"),
        ("each a: if a in tm.yes then sent(Yes, from: a)", "NOT INDUCTIVE"),
        ("each Yes m: m.from.state = prepared", "FALSE. A real run breaks condition 7"),
        ("each Yes m: if tm.decision = none then m.from.state = prepared", "PROVED for 3 nodes"),
    ];
    let (answers, errors, code) = dialogue(&turns.map(|turn| turn.0));
    assert_eq!((answers.len(), code), (turns.len() + 1, Some(0)), "{answers:#?}\n{errors}");
    for ((typed, expected), answer) in turns.iter().zip(&answers[1..]) {
        assert!(answer.contains(expected), "{typed}: {answer}");
    }
    assert!(answers[2].is_empty() && errors.contains("^^^^ nearest: state"), "{errors}");
    assert_eq!(answers[10], answers[7], "undo returns to the question before");
    assert!(answers[12].contains("This condition is not kept."));
    assert!(answers[13].contains("  7  each Yes m: if") && !answers[13].contains("  8  "), "{}", answers[13]);
}

#[test]
fn a_dialogue_that_ends_early_says_how_to_continue() {
    for lines in [&[DECIDED, "quit"][..], &[DECIDED]] {
        let (answers, _, code) = dialogue(lines);
        assert_eq!(code, Some(1));
        assert!(
            ["To continue:", AGREEMENT, DECIDED, "--ask"].iter().all(|part| answers[2].contains(part)),
            "{answers:?}"
        );
    }
}

#[test]
fn the_exit_status_tells_the_verdict() {
    let cases: [(&[&str], i32); 8] = [
        (&["proof/token"], 0),
        (&["proof/token", ONE_HOLDER], 1),
        (&["proof/token", "--variant", "sends-twice"], 1),
        (&["proof/token", "never a: a.state ="], 2),
        (&["proof/token", "--format", "html"], 2),
        (&["proof/token", "--ask", "--view"], 2),
        (&["proof/token", "each a: a.stat = holds"], 3),
        (&["proof/token", "--file", "missing.txt"], 3),
    ];
    for (words, expected) in cases {
        assert_eq!(exit(&[&["prove"], words].concat()), expected, "{words:?}");
    }
}

#[test]
fn conditions_come_from_a_file_and_hold_with_another_node() {
    let text = format!("\u{feff}# The property\r\n{ONE_HOLDER}\r\n\r\neach Token m: never a: a.state = holds\r\n");
    let file = recorded("token.txt", &text);
    assert_eq!(exit(&["prove", "proof/token", "--file", &file]), 1);
    let (printed, code) =
        stdout_and_exit(&["prove", "proof/token", "never Token m, Token n", "--file", &file, "--add", "node"]);
    assert!(code == 0 && printed.contains("PROVED for 4 nodes"), "{printed}");
    let wrong = golden(&["prove", "proof/token", "--file", &recorded("wrong.txt", "# One\nnever a: a.state =\n")]);
    assert!(wrong.contains("wrong.txt:2: ") && wrong.ends_with("exit 3\n"), "{wrong}");
}

#[test]
fn the_run_that_breaks_a_false_condition_is_a_scenario() {
    let path = fresh("refuted.ron");
    let printed = stdout(&["prove", COMMIT, "never a: a.state = committed", "--out", &path, "--view"]);
    assert!(printed.contains("FALSE.") && printed.contains("There is no picture of two states"), "{printed}");
    let (log, code) = stdout_and_exit(&["run", &path, "--format", "log"]);
    assert!(code == 0 && log.contains("Commit"), "{log}");
}

#[test]
fn only_a_counterexample_has_a_page() {
    let path = fresh("no-states.html");
    for words in [&["proof/token"][..], &["proof/token", "--variant", "sends-twice"]] {
        let printed = golden(&[&["prove"], words, &["--format", "html", "--out", &path]].concat());
        assert!(
            printed.contains("There is no picture of two states") && printed.contains("was not written"),
            "{printed}"
        );
        assert!(!std::path::Path::new(&path).exists());
    }
}

#[test]
fn the_page_marks_the_step_and_keeps_text_as_text() {
    let source = include_str!("../../../scenarios/proof/two-phase-commit.ron");
    let scenario = recorded("marked-up.ron", &source.replace("Proof: two-phase commit", "<script>a & b</script>"));
    let path = fresh("states.html");
    let small = "each a: if a.state = committed then 1 < 2";
    assert_eq!(exit(&["prove", &scenario, AGREEMENT, DECIDED, small, "--format", "html", "--out", &path]), 1);
    let page = std::fs::read_to_string(&path).unwrap();
    assert!(
        !page.contains("<script") && page.contains("&lt;script&gt;a &amp; b") && page.contains("1 &lt; 2"),
        "{page}"
    );
    let (before, after) = page.split_once("<section class=\"after\"").unwrap();
    assert!(!before.contains("<mark>") && after.contains("<mark><small>state</small>"), "{page}");
    assert!(after.contains("<li class=\"broken\">") && after.contains("<details><summary>Hint"), "{page}");
}

/// Without a terminal, `--view` prints the lines that it would show on 80 columns, in ASCII.
#[test]
fn golden_pictures() {
    let empty = "each Token m: never a: a.state = holds";
    let answered = "each Commit m: some Yes n: n.from = m.to";
    let cases: [&[&str]; 4] = [
        &[COMMIT, AGREEMENT, DECIDED],
        &[COMMIT, answered, "--hint"],
        &["proof/token", ONE_HOLDER],
        &["proof/token", ONE_HOLDER, empty],
    ];
    let printed = cases.map(|words| golden(&[&["prove"], words, &["--view"]].concat())).join("\n");
    assert!(printed.lines().all(|line| line.starts_with('$') || line.chars().count() <= 80), "{printed}");
    insta::assert_snapshot!("pictures", printed);
}

/// The variant has two leaders, so each of these would be a false proof.
#[test]
fn a_condition_that_cannot_be_false_is_refused() {
    let cases = [
        (
            "never a, b: a.votes >= 2 and b.votes >= 2 and a.term = b.term",
            "a.votes is a set or list, and 2 is a number",
        ),
        ("never a, b: a.role = leader and b.role = leader and a.term = b", "a.term is a number, and b is a node"),
        ("never a, b: a.role > b.role", "expected a value with an order"),
        ("never a: a.voted.votes.term = 1", "no field is called \"term\""),
        ("never Vote m: m.voted = n1", "no field is called \"voted\""),
        ("each a, b, c, d: a.term = 7", "expected 4 different nodes"),
    ];
    for (condition, reason) in cases {
        let printed =
            golden(&["prove", "proof/election", "--variant", "votes-twice", "--max-states", "2000", condition]);
        assert!(printed.contains(reason) && printed.ends_with("exit 3\n"), "{printed}");
    }
}

#[test]
fn a_proof_says_what_it_has_tried() {
    let idle = "each a: a.state = holds or not a.state = holds";
    let token = [
        "prove",
        "proof/token",
        ONE_HOLDER,
        "each Token m: never a: a.state = holds",
        "never Token m, Token n",
        idle,
    ];
    insta::assert_snapshot!("coverage", [golden(&token), golden(&["prove", "proof/bank-transfer"])].join("\n"));
}
