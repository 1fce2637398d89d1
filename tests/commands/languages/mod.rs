//! Programs in other languages, as their authors use them. Tests that need more than Python are ignored; the gate runs them.

use pessimist_testing::{all_cases, finish, pessimist, sample};
use std::fs;
use std::path::{Path, PathBuf};

mod as_elsewhere;
mod as_in_python;
mod batches;
mod changed;
#[cfg(unix)]
mod compiled;
mod copies;
mod habits;
#[cfg(unix)]
mod misbehaving;
mod mistakes;
mod places;
mod proofs;
mod true_reports;

const ELECTION: &str = "languages/election.ron";
const PYTHON: &str = "languages/python/raft.py";
const JAVASCRIPT: &str = "languages/javascript/raft.mjs";
const LISTS: &str = r#"Scenario(title: "lists", protocol: Lists(), cluster: {"replica": ["n1", "n2"]},
    faults: [(every: "30ms", do: Crash(Random), lasting: "1ms")], expect: [AtLeast(Crashes, 1)], until: "80ms")"#;

/// Returns the exit status of a command, and its output followed by its errors.
fn execute(words: &[&str]) -> (i32, String) {
    execute_with(words, &[])
}

fn execute_with(words: &[&str], variables: &[(&str, &str)]) -> (i32, String) {
    finish(pessimist(words).current_dir(env!("CARGO_MANIFEST_DIR")).envs(variables.iter().copied()))
}

/// Returns a new folder with the libraries for Python and JavaScript.
fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("languages").join(name);
    _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    for language in [pessimist::program::Language::Python, pessimist::program::Language::JavaScript] {
        fs::write(folder.join(language.library().0), language.library().1).unwrap();
    }
    folder
}

/// Writes a file into a folder, and returns its path.
fn write(folder: &Path, name: &str, text: &str) -> String {
    fs::write(folder.join(name), text).unwrap();
    folder.join(name).to_str().unwrap().to_owned()
}

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
}

#[track_caller]
fn line_with<'a>(text: &'a str, word: &str) -> &'a str {
    text.lines().find(|line| line.contains(word)).unwrap_or_else(|| panic!("no {word:?} in:\n{text}"))
}

/// Checks that an election has the known digest, fails with the planted mistake at the known seeds, and shrinks to a short story.
/// The sweeps take seconds without optimisation, so by default it checks only the digest.
fn check_election(program: &str) {
    let (status, story) = execute(&["run", ELECTION, "--program", program]);
    assert_eq!((status, line_with(&story, "digest ")), (0, "digest ba297a66b428438d   153 events"), "{program}");
    assert!(line_with(&story, "pessimist view").ends_with(&format!("--program {program}")));
    if !all_cases() {
        return;
    }

    let sweep =
        |variant| execute(&["sweep", ELECTION, "--variant", variant, "--seeds", "0..300", "--program", program]);
    assert_eq!(sweep("restarts").0, 0, "{program}");
    assert_eq!(
        line_with(&sweep("forgets-vote").1, "300 seeds"),
        "300 seeds (0..300): 285 as expected, 15 not; 52757 events"
    );

    let (_, shrunk) =
        execute(&["shrink", ELECTION, "--variant", "forgets-vote", "--seed", "138", "--program", program]);
    line_with(&shrunk, " 31 events and 1 fault,");
    line_with(&shrunk, "BROKEN  ElectionSafety at e28: two leaders");
}

#[test]
fn diff_runs_the_program_on_both_threads_and_refuses_if_it_is_forgotten() {
    pessimist_testing::needs_python!();
    let mine = folder("diff").join("mine").display().to_string();
    assert_eq!(execute(&["new", &mine, "--protocol", "Raft", "--language", "python"]).0, 0);
    let (_, text) = execute(&["diff", &format!("{mine}/scenarios/first.ron"), "--seeds", "1,2", "--program", &mine]);
    assert!(text.starts_with("DIFF") && !text.contains("Pessimist's own"), "{text}");
    let (_, text) = execute(&["diff", ELECTION, "--seeds", "1,2", "--program", PYTHON]);
    assert_eq!(text.matches(&format!(" --program {PYTHON}")).count(), 3, "{text}");

    let built_in =
        write(Path::new(&mine), "raft.ron", pessimist::scenario::library::find("raft/happy-path").unwrap());
    let (_, text) = execute(&["diff", &built_in, "--seeds", "1,2"]);
    assert!(text.starts_with("error: this would run Pessimist's own Raft"), "{text}");
}

#[test]
#[ignore = "slow"]
fn commands_refuse_if_they_would_not_run_the_users_program() {
    pessimist_testing::needs_python!();
    let mine = folder("unused").join("mine").display().to_string();
    assert_eq!(execute(&["new", &mine, "--protocol", "Raft", "--language", "python"]).0, 0);
    // Our Raft refuses this scenario's groups, and the advice must take the place of that error.
    let first = format!("{mine}/scenarios/first.ron");
    let commands: [&[&str]; 6] = [
        &["run"],
        &["sweep", "--seeds", "0..1"],
        &["hunt"],
        &["shrink"],
        &["compare", "--seeds", "0..1"],
        &["explore"],
    ];
    for command in commands {
        let (status, text) = execute(&[command, &[&first]].concat());
        assert!(status == 3 && text.contains("Pessimist's own Raft; to run yours, add"), "{command:?}: {text}");

        let (status, text) = execute(&[command, &["start/two-generals", "--program", &mine]].concat());
        assert!(status == 2 && text.contains("error: --program is not used"), "{command:?}: {text}");
    }
    let (status, text) = execute(&["run", "start/two-generals", "--bin", "examples/maelstrom/echo.py"]);
    assert!(status == 2 && text.contains("error: --bin is not used"), "{text}");

    // A comparison needs the program on one side only.
    assert_eq!(execute(&["compare", &first, "start/two-generals", "--seeds", "0..1", "--program", &mine]).0, 0);

    // The variable leaves the lessons alone, but not the user's files.
    let copy =
        write(&folder("unused-copy"), "copy.ron", pessimist::scenario::library::find("start/two-generals").unwrap());
    for (scenario, status) in [("start/two-generals", 0), (copy.as_str(), 2)] {
        pessimist_testing::printed(
            status,
            pessimist_testing::pessimist(["run", scenario]).env("PESSIMIST_PROGRAM", &mine),
        );
    }

    let (_, text) = execute(&["sweep", &first, "--seeds", "0..1", "--program", &mine]);
    assert!(!text.contains("note: "), "{text}");
}

#[test]
fn the_election_is_the_same_in_python() {
    pessimist_testing::needs_python!();
    check_election(PYTHON);
}

#[test]
#[ignore = "needs Node.js"]
fn the_election_is_the_same_in_javascript() {
    check_election(JAVASCRIPT);
}

#[test]
#[ignore = "needs Go and Java"]
fn the_election_is_the_same_in_go_and_java() {
    ["languages/go/raft.go", "languages/java/Raft.java"].into_iter().for_each(check_election);
}

#[test]
#[ignore = "slow"]
fn searches_and_hunts_find_the_forgotten_vote() {
    pessimist_testing::needs_python!();
    let explore = |more: &[&str]| execute(&[&["explore", ELECTION, "--program", PYTHON], more].concat());
    for (more, states) in sample([(&["--symmetry"][..], "1,000 states"), (&[], "5,906 states")], 1) {
        let (status, text) = explore(more);
        assert!(status == 0 && text.contains(states), "{text}");
        line_with(
            &explore(&[more, &["--variant", "forgets-vote"]].concat()).1,
            "ElectionSafety is broken in 8 steps",
        );
    }
    line_with(
        &execute(&["hunt", ELECTION, "--variant", "forgets-vote", "--program", PYTHON]).1,
        "BROKEN ElectionSafety",
    );
}

#[test]
fn a_trace_is_replayed_with_its_program_and_shown_without_it() {
    pessimist_testing::needs_python!();
    let trace = write(&folder("trace"), "run.jsonl", "");
    execute(&["run", ELECTION, "--format", "jsonl", "--out", &trace, "--program", PYTHON]);
    line_with(&execute(&["replay", &trace, "--program", PYTHON]).1, "the same: 153 events");
    let (status, story) = execute(&["run", &trace]);
    assert!(status == 0 && story.contains("LEADS term") && story.contains("153 events"), "{story}");
}

#[test]
fn transactions_are_checked() {
    pessimist_testing::needs_python!();
    let folder = folder("transactions");
    let program = write(&folder, "store.py", &read("tests/languages/transactions.py"));
    let scenario = write(&folder, "bank.ron", &read("tests/languages/transactions.ron"));
    let (status, story) = execute(&["run", &scenario, "--program", &program]);
    assert!(status == 0 && story.contains("held  Serializable"), "{story}");
    let (status, story) = execute(&["run", &scenario, "--variant", "two-servers", "--program", &program]);
    assert!(status == 1 && story.contains("BROKEN  Serializable"), "{story}");

    // Opening balances are no violation, and hide none.
    let opened = read("tests/languages/transactions.py").replace("= {}, {}", r#"= {"x": [50], "y": [50]}, {}"#);
    let program = write(&folder, "store.py", &opened);
    let (status, story) = execute(&["run", &scenario, "--program", &program]);
    let story = pessimist_testing::on_one_line(&story);
    assert!(status == 0 && story.contains("if x and y began with [50]"), "{story}");
    let (status, story) = execute(&["run", &scenario, "--variant", "two-servers", "--program", &program]);
    assert!(status == 1 && story.contains("write skew"), "{story}");
}

/// A library must notice every change of a large value, although it gets and sends only parts of it.
#[test]
#[ignore = "needs Python and Node.js"]
fn large_values_survive_changes_anywhere() {
    let folder = folder("lists");
    let scenario = write(&folder, "lists.ron", LISTS);
    let results = ["lists.py", "lists.mjs"].map(|name| {
        let program = write(&folder, name, &read(&format!("tests/languages/{name}")));
        let (status, text) = execute(&["sweep", &scenario, "--seeds", "0..6", "--program", &program]);
        assert_eq!(status, 0, "{text}");
        let (_, log) = execute(&["run", &scenario, "--format", "log", "--program", &program]);
        assert!(log.matches("total").count() > 120, "{log}");
        log.lines().filter(|line| !line.contains(name)).collect::<String>()
    });
    assert_eq!(results[0], results[1]);
}

/// These programs check their own lists, also in the batches of a sweep.
#[test]
#[ignore = "needs Go and Java"]
fn long_lists_survive_changes_in_go_and_java() {
    for name in ["lists.go", "Lists.java"] {
        let folder = folder(name);
        let (library, text) = pessimist::program::Language::from_file(name.as_ref()).unwrap().library();
        write(&folder, library, text);
        let scenario = write(&folder, "lists.ron", LISTS);
        let program = write(&folder, name, &read(&format!("tests/languages/{name}")));
        let (status, log) = execute(&["run", &scenario, "--format", "log", "--program", &program]);
        assert!(status == 0 && log.matches("fact Note").count() > 120, "{log}");
        let (status, text) = execute(&["sweep", &scenario, "--seeds", "0..8", "--program", &program]);
        assert_eq!(status, 0, "{text}");
    }
}

/// The book's test leaves out the blocks of this page, which run programs. Their lines must appear in this order.
#[test]
fn the_book_shows_what_the_commands_print() {
    pessimist_testing::needs_python!();
    let page = read("book/src/your-own-language.md");
    let blocks: Vec<&str> = page.split("```shell-session\n$ pessimist ").skip(1).collect();
    assert!(blocks.len() >= 3);
    for block in sample(blocks, 1) {
        let mut shown = block.lines().take_while(|line| *line != "```");
        let (_, printed) = execute(&shown.next().unwrap().split(' ').collect::<Vec<_>>());
        let mut lines = printed.lines();
        for line in shown.filter(|line| *line != "...") {
            assert!(lines.any(|printed| printed == line), "{line:?} is missing in:\n{printed}");
        }
    }
}
