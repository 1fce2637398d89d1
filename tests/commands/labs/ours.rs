//! Our assignments in other languages, checked as a teacher checks one.

use super::{Folder, assert_has, assert_no_rust, read, without_terminal};
use pessimist::course::Sources;
use pessimist::program::Language;
use pessimist_course::{AssignmentFolder, Checker};
use pessimist_testing::longest_cases;
use regex::Regex;
use std::sync::Arc;

/// Defines the tests of each assignment in Python.
macro_rules! in_python {
    ($($module:ident $name:literal),*) => {
        const IN_PYTHON: &[&str] = &[$($name),*];

        $(mod $module {
            #[test]
            #[cfg_attr(debug_assertions, ignore = "takes seconds unless optimised: use --profile checked")]
            fn it_passes_its_check() {
                pessimist_testing::needs_python!();
                super::check($name, "python");
            }
        })*
    };
}

in_python!(
    byzantine_generals "byzantine-generals", chord "chord", clocks "clocks", delivery "delivery", event_log "event-log",
    failure_detector "failure-detector", fenced_lock "fenced-lock", gossip "gossip", invariant "invariant",
    leaderless "leaderless", mutual_exclusion "mutual-exclusion", ntp "ntp", primary_backup "primary-backup",
    raft_a "raft-a", raft_b "raft-b", raft_c "raft-c", raft_d "raft-d", raft_kv "raft-kv", shared_list "shared-list",
    two_phase_commit "two-phase-commit", versioned_kv "versioned-kv", multi_paxos "multi-paxos",
    sharded_store "sharded-store"
);

const IN_GO_AND_JAVA: [&str; 7] = ["delivery", "gossip", "raft-a", "raft-b", "raft-c", "raft-d", "raft-kv"];

static SOURCES: Sources = include!(concat!(env!("OUT_DIR"), "/sources.rs"));

/// Maximum points of an unchanged skeleton.
const SKELETON_POINTS: u32 = 20;

/// Maximum points of a submission that skips the subject of its assignment.
const SHORTCUT_POINTS: u32 = 60;

/// Requires two correct designs and two shortcuts. Unless the longest cases are wanted, keeps only the last of each kind in every third
/// assignment.
fn choose_samples(folder: &Folder, name: &str) {
    let path = "own/python/samples.txt";
    let text = folder.read(path);
    let ceiling =
        |sample: &str| sample.lines().find_map(|line| line.strip_prefix("gets at most ")?.parse::<u32>().ok());
    let (correct, mut shortcuts): (Vec<&str>, Vec<&str>) =
        text.split("\nit ").skip(1).partition(|it| ceiling(it).is_none());
    shortcuts.retain(|sample| ceiling(sample) <= Some(SHORTCUT_POINTS));
    let ([_, .., correct], [_, .., shortcut]) = (&correct[..], &shortcuts[..]) else {
        panic!("too few samples in:\n{text}")
    };
    if longest_cases() {
        return;
    }
    match IN_PYTHON.iter().step_by(3).any(|chosen| *chosen == name) {
        true => folder.write(path, &format!("it {correct}\nit {shortcut}")),
        false => std::fs::remove_file(folder.0.join(path)).unwrap(),
    }
}

fn check(name: &str, language: &str) {
    let folder = Folder::new(&format!("check {name} {language}"));
    folder.expect(0, &["assignment", "new", "own", "--from", name, "--language", language]);
    if language == "python" && name != "invariant" {
        choose_samples(&folder, name);
    }
    let words = ["assignment", "check", "own", "--quick"];
    let printed = folder.expect(0, if longest_cases() { &words[..3] } else { &words });
    assert_has(&printed, &["40 points public, 60 hidden"][..usize::from(name != "invariant")]);
    assert!(!printed.contains("ends with an error") && !printed.contains("\nnote "), "{printed}");
    let points = Regex::new(r"and gets (\d+) point").unwrap().captures(&printed).unwrap()[1].parse::<u32>();
    assert!(points.unwrap() <= SKELETON_POINTS, "{printed}");
}

#[test]
#[ignore = "needs go and java"]
fn assignments_in_go_and_java_pass_their_checks() {
    for name in IN_GO_AND_JAVA.into_iter().filter(|name| longest_cases() || *name == "delivery") {
        check(name, "go");
        check(name, "java");
    }
}

#[test]
fn each_assignment_is_tested() {
    let name = |path: &'static str| path.strip_prefix("assignments/")?.strip_suffix("/tests.txt");
    let mut carried: Vec<&str> = SOURCES.library.iter().filter_map(|(path, _)| name(path)).collect();
    carried.retain(|name| *name != "template");
    assert_eq!(std::collections::BTreeSet::from_iter(carried), IN_PYTHON.iter().copied().collect());
}

#[test]
#[cfg_attr(debug_assertions, ignore = "takes seconds unless optimised: use --profile checked")]
fn students_get_no_rust_and_nothing_secret() {
    let compiled = IN_GO_AND_JAVA.iter().flat_map(|name| [(name, "go", "main.go"), (name, "java", "Main.java")]);
    for (name, language, main) in IN_PYTHON.iter().map(|name| (name, "python", "main.py")).chain(compiled) {
        let folder = Folder::new(&format!("files {name} {language}"));
        folder.expect(0, &["new", "lab", "--assignment", name, "--language", language]);
        for file in ["HANDOUT.md", "MEMO.md", main, "pessimist.toml", "tests.txt"] {
            assert_no_rust(&folder.read(&format!("lab/{file}")));
        }
        for secret in ["hidden", "mistakes.txt", "samples.txt", "solution.txt", "solution.snap"] {
            assert!(!folder.0.join("lab").join(secret).exists(), "{name}: {secret}");
        }
        assert!(!folder.read("lab/tests.txt").contains("hidden/"), "{name}");
        let handout = folder.read("lab/HANDOUT.md");
        assert_has(&handout, &["## Promises", "## Your memo", "`pessimist help scenario`"]);
    }
    // A student's crate gets these files.
    let is_secret = |path: &str| {
        path.starts_with("assignments/") && (path.ends_with("/python/main.py") || path.contains("/samples"))
    };
    assert_eq!(SOURCES.library.iter().find(|(path, _)| is_secret(path) && !path.contains("template")), None);
}

#[test]
#[cfg_attr(debug_assertions, ignore = "takes seconds unless optimised: use --profile checked")]
fn skeletons_fail_with_a_next_step() {
    pessimist_testing::needs_python!();
    let quick = ["delivery", "clocks", "gossip", "leaderless", "raft-a", "raft-b"];
    let with_code = IN_PYTHON.iter().filter(|name| **name != "invariant");
    for name in with_code.filter(|name| longest_cases() || quick.contains(name)) {
        let folder = Folder::with_lab("skeleton", name);
        let printed = folder.expect(1, &["test", "lab"]);
        assert_has(&printed, &["\nNEXT  pessimist view lab/", " --program lab"]);
        assert_no_rust(&printed);
        let again = folder.command(&without_terminal(&printed)).output().unwrap();
        assert!(matches!(again.status.code(), Some(1 | 4)), "{again:?}");
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "takes seconds unless optimised: use --profile checked")]
fn a_lack_of_progress_names_what_waits_and_where_it_ends() {
    pessimist_testing::needs_python!();
    let lacks_progress = Regex::new(
        r"expected  (Eventually|AtLeast)|no answer(?m:$|: unk)|: unknown, |nothing to judge|never (happened|ended|began)|is unknown",
    )
    .unwrap();
    let mut stuck = Vec::new();
    for name in IN_PYTHON.iter().filter(|name| longest_cases() || ["delivery", "mutual-exclusion"].contains(name)) {
        let folder = &AssignmentFolder::from_sources(&SOURCES, name).unwrap();
        let solution = &folder.solution(Language::Python).unwrap();
        let checker = Checker { folder, solution, is_quick: true, command: Arc::new(|_, _, _| String::new()) };
        let mistakes = (0..checker.mistakes().count()).filter_map(|index| checker.try_mistake(index).unwrap());
        for failed in checker.try_skeleton().unwrap().into_iter().chain(mistakes) {
            let text = format!(
                "{name}, {}: {}\n{}",
                failed.test.name,
                failed.finding.headline,
                failed.finding.details.join("\n")
            );
            stuck.extend(lacks_progress.is_match(&text).then_some(text));
        }
    }
    println!("{} failures for lack of progress", stuck.len());
    assert!(stuck.len() >= 10, "{stuck:?}");
    stuck.retain(|text| !text.contains("\nwaits ") || !text.contains("\nends "));
    assert!(stuck.is_empty(), "{}", stuck.join("\n\n"));
}

#[test]
fn a_call_in_a_queue_is_not_blamed_for_the_one_before_it() {
    pessimist_testing::needs_python!();
    let printed = Folder::with_lab("queue", "delivery").expect(1, &["test", "lab", "--only", "every request"]);
    assert_has(&printed, &["a asks to append 1 to x at", "s receives Request from a, and sends nothing"]);
}

#[test]
fn a_solution_gives_the_prediction_that_it_gives_in_rust() {
    pessimist_testing::needs_python!();
    for name in pessimist_testing::sample(["delivery", "clocks", "gossip", "leaderless", "raft-a", "raft-b"], 1) {
        let folder = Folder::with_lab("prediction", name);
        folder.write("lab/main.py", &read(&format!("assignments/{name}/python/main.py")));
        let blank = std::fs::read_dir(folder.0.join("lab/predictions")).unwrap().next().unwrap().unwrap();
        let predicted = read(&format!("assignments/{name}/solution.snap"));
        std::fs::write(blank.path(), predicted.rsplit("---\n").next().unwrap()).unwrap();
        folder.expect(0, &["test", "lab", "--only", "prediction"]);
    }
}
