//! Our assignments in other languages, checked as a teacher checks one.

use super::{Folder, assert_has, assert_no_rust, read, without_terminal};
use pessimist::program::Language;
use pessimist_course::{AssignmentFolder, Checker, Sample, Sources};
use pessimist_testing::portion;
use regex::Regex;
use std::sync::Arc;

/// Defines the tests of each assignment in Python.
macro_rules! in_python {
    ($($module:ident $name:literal),*) => {
        const IN_PYTHON: &[&str] = &[$($name),*];

        $(mod $module {
            #[test]
            #[ignore = "slow"]
            fn its_solution_passes_and_its_skeleton_fails() {
                super::check($name, "python", super::Depth::Solution);
            }

            mod soak {
                #[test]
                #[ignore = "slow"]
                fn its_mistakes_are_caught() {
                    super::super::check_some_mistakes($name);
                }

                #[test]
                #[ignore = "slow"]
                fn its_reports_suggest_commands_that_work() {
                    super::super::check_some_suggestions($name, super::super::BATCH);
                }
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

pub static SOURCES: Sources = include!(concat!(env!("OUT_DIR"), "/sources.rs"));

/// Maximum points of an unchanged skeleton.
const SKELETON_POINTS: u32 = 20;

/// Maximum points of a submission that skips the subject of its assignment.
const SHORTCUT_POINTS: u32 = 60;

/// Maximum number of planted mistakes that one test tries.
const BATCH: usize = 3;

/// How much of an assignment is checked.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Depth {
    /// The solution and the skeleton, with `--quick`.
    Solution,
    /// Also a batch of the planted mistakes, which begins with the one at this index.
    Mistakes(usize),
    /// Also one mistake, one sample, and all seeds.
    Full,
}

fn languages(name: &str) -> &'static [&'static str] {
    if IN_GO_AND_JAVA.contains(&name) { &["python", "go", "java"] } else { &["python"] }
}

/// Returns the assignments in which students write code.
pub fn with_code() -> impl Iterator<Item = &'static str> {
    IN_PYTHON.iter().copied().filter(|name| *name != "invariant")
}

fn samples(name: &str) -> Vec<Sample> {
    let folder = AssignmentFolder::from_sources(&SOURCES, name).unwrap();
    folder.samples(&folder.solution(Language::Python).unwrap()).unwrap()
}

#[test]
fn each_assignment_has_two_correct_designs_and_two_shortcuts() {
    for name in with_code() {
        let ceilings: Vec<Option<u32>> = samples(name).iter().map(|sample| sample.ceiling).collect();
        let correct = ceilings.iter().filter(|ceiling| ceiling.is_none()).count();
        let shortcuts = ceilings.iter().flatten().filter(|points| **points <= SHORTCUT_POINTS).count();
        assert!(correct >= 2 && shortcuts >= 2, "{name}: {ceilings:?}");
    }
}

/// Splits a file of mistakes or samples into its entries.
fn entries(text: &str) -> Vec<String> {
    // An entry begins with its description, which follows an empty line. Its other paragraphs begin with a line of code.
    let mut entries: Vec<String> = Vec::new();
    for paragraph in text.split_inclusive("\n\n") {
        let first_line = paragraph.lines().find(|line| !line.starts_with('#')).unwrap_or_default();
        if first_line.starts_with(char::is_alphabetic) {
            entries.push(String::new());
        }
        if let Some(entry) = entries.last_mut() {
            entry.push_str(paragraph);
        }
    }

    entries
}

/// Creates a teacher's copy of an assignment in `own`.
fn copy_of(name: &str, language: &str, purpose: &str) -> Folder {
    let folder = Folder::new(&format!("{purpose} {name} {language}"));
    folder.expect(0, &["assignment", "new", "own", "--from", name, "--language", language]);
    folder
}

fn read_entries(folder: &Folder, file: &str) -> Vec<String> {
    entries(&std::fs::read_to_string(folder.0.join(file)).unwrap_or_default())
}

/// Checks one batch of an assignment's mistakes. The seed chooses among the batches of all languages at once. If it chose a language and
/// then a batch, the two choices would depend on each other, and some mistakes would never be tried.
fn check_some_mistakes(name: &str) {
    let mut batches = Vec::new();
    for language in languages(name) {
        let mistakes = read_entries(&copy_of(name, language, "count"), &format!("own/{language}/mistakes.txt"));
        assert!(!mistakes.is_empty(), "{name} has no mistakes in {language}");
        batches.extend((0..mistakes.len()).step_by(BATCH).map(|first| (language, first)));
    }

    let (language, first) = portion(batches, 1)[0];
    check(name, language, Depth::Mistakes(first));
}

/// Checks the commands that reports suggest, for this number of an assignment's mistakes. The seed chooses them.
fn check_some_suggestions(name: &str, count: usize) {
    let folder = AssignmentFolder::from_sources(&SOURCES, name).unwrap();
    let mistakes = folder.solution(Language::Python).unwrap().mistakes;
    portion(mistakes, count)
        .iter()
        .for_each(|it| super::next_steps::check_suggestions(name, &it.description, &it.sources));
}

#[test]
#[ignore = "slow"]
fn reports_suggest_commands_that_work() {
    portion(with_code(), 2).into_iter().for_each(|name| check_some_suggestions(name, 1));
}

fn check(name: &str, language: &str, depth: Depth) {
    let purpose = format!("check {depth:?}").replace(['(', ')'], "");
    let folder = copy_of(name, language, &purpose);
    let files = ["mistakes", "samples"].map(|file| format!("own/{language}/{file}.txt"));
    let [mistakes, samples] = files.each_ref().map(|file| read_entries(&folder, file));

    let kept = match depth {
        Depth::Solution => [Vec::new(), Vec::new()],
        Depth::Mistakes(first) => [mistakes.into_iter().skip(first).take(BATCH).collect(), Vec::new()],
        Depth::Full => [portion(mistakes, 1), portion(samples, 1)],
    };
    for (file, kept) in files.iter().zip(kept) {
        folder.write(file, &kept.concat());
    }

    let words = ["assignment", "check", "own", "--quick"];
    let printed = folder.expect(0, if depth == Depth::Full { &words[..3] } else { &words });
    assert_has(&printed, &["40 points public, 60 hidden"][..usize::from(name != "invariant")]);
    assert!(!printed.contains("ends with an error"), "{printed}");
    // With so few of its mistakes, an assignment gets a note about that.
    assert_eq!(printed.matches("\nnote ").count(), 1, "{printed}");
    let points = Regex::new(r"and gets (\d+) point").unwrap().captures(&printed).unwrap()[1].parse::<u32>();
    assert!(points.unwrap() <= SKELETON_POINTS, "{printed}");
}

#[test]
#[ignore = "needs go and java"]
fn an_assignment_in_go_and_java_passes_its_check() {
    check("delivery", "go", Depth::Mistakes(0));
    check("delivery", "java", Depth::Mistakes(0));
}

#[test]
fn each_assignment_is_tested() {
    let name = |path: &'static str| path.strip_prefix("assignments/")?.strip_suffix("/tests.txt");
    let mut carried: Vec<&str> = SOURCES.library.iter().filter_map(|(path, _)| name(path)).collect();
    carried.retain(|name| *name != "template");
    assert_eq!(std::collections::BTreeSet::from_iter(carried), IN_PYTHON.iter().copied().collect());
}

#[test]
#[ignore = "slow"]
fn students_get_no_rust_and_nothing_secret() {
    let compiled = IN_GO_AND_JAVA.iter().flat_map(|name| [(name, "go", "main.go"), (name, "java", "Main.java")]);
    for (name, language, main) in IN_PYTHON.iter().map(|name| (name, "python", "main.py")).chain(compiled) {
        let folder = Folder::new(&format!("files {name} {language}"));
        folder.expect(0, &["new", "lab", "--assignment", name, "--language", language]);
        for file in ["HANDOUT.md", "GUIDE.md", "MEMO.md", main, "pessimist.toml", "tests.txt"] {
            assert_no_rust(&folder.read(&format!("lab/{file}")));
        }
        for secret in ["hidden", "mistakes.txt", "samples.txt", "solution.txt", "solution.snap"] {
            assert!(!folder.0.join("lab").join(secret).exists(), "{name}: {secret}");
        }
        assert!(!folder.read("lab/tests.txt").contains("hidden/"), "{name}");
        let handout = folder.read("lab/HANDOUT.md");
        assert_has(&handout, &["## Properties", "`GUIDE.md`"]);
        assert_has(&folder.read("lab/GUIDE.md"), &["## Your memo", "`pessimist help scenario`"]);
    }
    // A student's crate gets these files.
    let is_secret = |path: &str| {
        path.starts_with("assignments/") && (path.ends_with("/python/main.py") || path.contains("/samples"))
    };
    assert_eq!(SOURCES.library.iter().find(|(path, _)| is_secret(path) && !path.contains("template")), None);
}

#[test]
#[ignore = "slow"]
fn skeletons_fail_with_a_next_step() {
    check_skeletons(&["delivery", "clocks", "gossip", "leaderless", "raft-a", "raft-b"]);
}

fn check_skeletons(names: &[&str]) {
    for name in names {
        let folder = Folder::with_lab("skeleton", name);
        let printed = folder.expect(1, &["test", "lab"]);
        assert_has(&printed, &["\nNEXT  pessimist view lab/", " --program lab"]);
        assert_no_rust(&printed);
        let again = folder.command(&without_terminal(&printed)).output().unwrap();
        assert!(matches!(again.status.code(), Some(1 | 4)), "{again:?}");
    }
}

#[test]
#[ignore = "slow"]
fn a_lack_of_progress_has_a_reason_or_says_where_the_work_ends() {
    assert!(check_stuck_runs(&["delivery", "mutual-exclusion"]) >= 10);
}

/// Checks how the failures for lack of progress are explained, and returns their number.
fn check_stuck_runs(names: &[&str]) -> usize {
    let lacks_progress = Regex::new(
        r"expected  (Eventually|AtLeast)|no answer(?m:$|: unk)|: unknown, |nothing to judge|never (happened|ended|began)|is unknown",
    )
    .unwrap();
    let mut stuck = Vec::new();
    for name in names {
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
    for text in &stuck {
        assert!(["\nends ", "\nwhy not ", "\nno effect "].iter().any(|head| text.contains(head)), "{text}");
    }
    stuck.len()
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

mod soak {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn an_assignment_passes_its_full_check() {
        let all = IN_PYTHON.iter().flat_map(|name| languages(name).iter().map(move |language| (name, language)));
        let (name, language) = portion(all, 1)[0];
        check(name, language, Depth::Full);
    }

    #[test]
    #[ignore = "slow"]
    fn failures_of_an_assignment_are_explained() {
        let names = portion(with_code(), 1);
        check_skeletons(&names);
        check_stuck_runs(&names);
    }

    #[test]
    #[ignore = "slow"]
    fn samples_get_their_points_with_a_fresh_secret() {
        let all = with_code().flat_map(|name| samples(name).into_iter().map(move |sample| (name, sample)));
        let secret = format!("the secret of the soak with seed {}", pessimist_testing::seed());
        for (name, sample) in portion(all, 2) {
            let folder = Folder::with_lab("sample", name);
            for (path, text) in &sample.sources {
                folder.write(&format!("lab/{path}"), text);
            }

            let output = folder.command(&["grade", "lab", "--secret", &secret, "--format", "json"]).output().unwrap();
            let marks: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
            let points = marks["submissions"][0]["points"].as_u64().unwrap();
            let expected = sample.ceiling.map_or(100..=100, |ceiling| 0..=u64::from(ceiling));
            assert!(expected.contains(&points), "{name}: it {}: {marks:#}", sample.description);
        }
    }
}
