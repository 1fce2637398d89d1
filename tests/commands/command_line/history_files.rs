//! Tests of `check-history` with files and folders as people have them.

use super::{golden, recorded, tempdir};
use std::fs;

const STALE: &str = "0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read nil\n";

fn checked(path: &str, options: &str) -> String {
    let printed = golden(&["check-history", path].into_iter().chain(options.split(' ')).collect::<Vec<_>>());
    pessimist_testing::on_one_line(&printed)
}

fn assert_says(printed: &str, parts: &[&str]) {
    assert!(parts.iter().all(|part| printed.contains(part)), "{printed}");
}

#[test]
fn the_history_is_found_in_the_folder_of_a_test() {
    let project = tempdir().join("jepsen-project");
    let _ = fs::remove_dir_all(&project);
    let latest = project.join("store/latest");
    fs::create_dir_all(&latest).unwrap();
    let check = |below: &str| checked(project.join(below).to_str().unwrap(), "--model register");
    assert_says(&check("store/latest"), &["has no history", "history.edn", "exit 3"]);
    fs::write(latest.join("history.edn"), "").unwrap();
    fs::write(latest.join("history.txt"), STALE).unwrap();
    for below in ["store/latest", "store", ""] {
        assert_says(&check(below), &["history.txt: a Jepsen log, 2 operations", "exit 1"]);
    }
    fs::write(latest.join("history.edn"), "{:process 0, :type :invoke, :f :read} {:process 0, :type :ok, :f :read}")
        .unwrap();
    assert_says(&check("store/latest"), &["history.edn: EDN, 1 operation", "exit 0"]);
}

#[test]
fn skipped_lines_are_named_in_text_and_in_json() {
    let log: String = STALE.lines().map(|line| format!("INFO jepsen.util - {line}\n")).collect();
    let file = recorded("trace.log", &format!("{log}java.io.IOException\n\tat Socket.read\n"));
    assert_says(&checked(&file, "--model register"), &["NOTE skipped 2 lines (5-6)", "exit 1"]);
    assert_says(&checked(&file, "--model register --format json"), &["\"notes\":[\"skipped 2 lines (5-6)"]);
}

#[test]
fn transactions_on_registers_are_judged_as_transactions() {
    let text = r#"{"process": "paul", "type": "ok", "value": [["w", "x", 1]]}
        {"process": "paul", "type": "ok", "value": [["r", "x", null]]}"#;
    let file = recorded("transactions.jsonl", text);
    assert_says(
        &checked(&file, "--model register"),
        &["JSON lines, 2 transactions", "as with --model txn", "exit 1"],
    );
    assert_says(&checked(&file, "--model rw-register --format json"), &["\"process\":\"paul\"", "exit 1"]);
    assert_says(&checked(&file, "--model queue"), &["exit 3"]);
}

#[test]
fn a_write_that_never_reported_its_value_leaves_a_conflict_undecided() {
    let (write, read) = ("0 :invoke :write nil\n0 :info :write nil\n", "1 :invoke :read nil\n1 :ok :read 5\n");
    let file = recorded("unreported.txt", &format!("{write}{read}"));
    assert_says(&checked(&file, "--model register"), &["NOT DECIDED", "on line 1 never reported", "exit 4"]);
    assert_says(&checked(&file, "--model register --format json"), &["\"verdict\":\"unknown\"", "exit 4"]);
    let file = recorded("unreported.txt", &format!("{read}{write}"));
    assert_says(&checked(&file, "--model register"), &["BROKEN", "exit 1"]);
}

#[test]
fn a_number_is_no_read_of_a_set() {
    let file = recorded(
        "set.json",
        r#"[{"process":0,"type":"invoke","f":"read"},{"process":0,"type":"ok","f":"read","value":9}]"#,
    );
    assert_says(&checked(&file, "--model set"), &["set.json:1: expected the elements of a set", "exit 3"]);
}
