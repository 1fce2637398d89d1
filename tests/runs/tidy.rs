//! Checks the form of the source: the length of files, floats in the simulation, and the wording of comments.

use std::fs;
use std::path::{Path, PathBuf};

/// Maximum number of lines in a source file, so that it can be read in one sitting.
const MAX_LINES: usize = 700;

fn sources(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            files.extend(sources(&path));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            files.push(path);
        }
    }
    files.sort();
    files
}

/// Returns whether a file contains tests.
fn is_test(path: &Path) -> bool {
    path.components().any(|part| part.as_os_str() == "tests") || path.ends_with("tests.rs")
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src")
}

#[test]
fn no_source_file_is_too_long() {
    for file in sources(&root()) {
        let lines = fs::read_to_string(&file).unwrap().lines().count();
        assert!(
            lines <= MAX_LINES,
            "{} has {lines} lines, expected at most {MAX_LINES}: move a part with a clear purpose to its own file",
            file.display()
        );
    }
}

#[test]
fn simulation_code_uses_floats_only_in_laws() {
    for layer in ["node", "kernel", "protocols"] {
        for file in
            sources(&root().join(layer)).into_iter().filter(|file| !is_test(file) && !file.ends_with("law.rs"))
        {
            let text = fs::read_to_string(&file).unwrap();
            let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
            let float =
                |line: &&str| !line.trim_start().starts_with("//") && (line.contains("f64") || line.contains("f32"));
            let allowed = |line: &&str| line.contains("serialize_f");
            let found = code.lines().find(|line| float(line) && !allowed(line));
            assert!(found.is_none(), "{}: {}", file.display(), found.unwrap_or_default());
        }
    }
}

/// Returns the text of all comments in the source: a line for each comment block.
fn comments() -> Vec<String> {
    let mut blocks = vec![String::new()];
    for file in sources(&root()) {
        for line in fs::read_to_string(&file).unwrap().lines() {
            match line.trim_start().strip_prefix("//") {
                Some(text) => {
                    blocks.last_mut().unwrap().push_str(&format!("{} ", text.trim_start_matches(['/', '!']).trim()))
                }
                None if !blocks.last().unwrap().is_empty() => blocks.push(String::new()),
                None => {}
            }
        }
    }
    blocks
}

/// Patterns that make comments hard to read, with their maximum number in 1,000 words. This is a lower limit for quality: a comment
/// without these patterns can still be unclear.
const HARD_TO_READ: &[(&str, &str, f64)] = &[
    ("clauses that open with \"What\" or \"Who\"", r"(^|[.:;] )(What|Who|Whoever) [^?]*$", 0.2),
    ("\"whoever\"", r"(?i)\bwhoever\b", 0.1),
    ("\"told\" and \"tells\"", r"(?i)\b(told|tells)\b", 0.3),
    ("\"where\" for \"if\"", r"(^|[.;] )Where ", 0.3),
];

#[test]
fn comments_are_in_plain_english() {
    let comments = comments();
    let words: usize = comments.iter().map(|comment| comment.split_whitespace().count()).sum();
    assert!(words > 50_000, "comments are not found");
    for (name, pattern, most) in HARD_TO_READ {
        let pattern = regex::Regex::new(pattern).unwrap();
        let found: Vec<&String> = comments.iter().filter(|comment| pattern.is_match(comment)).collect();
        let rate = found.len() as f64 * 1000.0 / words as f64;
        assert!(rate <= *most, "{name}: {rate:.2} in 1,000 words, at most {most}; for example {:?}", &found[..3]);
    }
}

/// The files and folders below `src` that may search a text for words, because the text is not our own output.
const READERS: &[(&str, &str)] = &[
    ("scenario/", "reads scenario files, and the messages of serde about them"),
    ("condition/", "reads conditions"),
    ("cli/catalog/run_names.rs", "reads the names of runs that users type"),
    ("cli/unused_program.rs", "reads the manifest of a user's crate"),
    ("grading/cargo.rs", "reads the messages of Cargo"),
    ("grading/confinement/toolchains.rs", "reads what compilers say about their files"),
    ("import/history/", "reads the histories of other systems"),
    ("import/vector_log/", "reads the logs of other systems"),
    ("import/spans/", "reads OpenTelemetry's JSON"),
    ("trace/recorded/", "reads trace files"),
    ("explore/diff/history.rs", "reads the JSON lines of a trace"),
    ("import/service_log/", "reads the logs of services"),
    ("course/assignment_folder/provided.rs", "reads the forbidden names of a list of tests"),
    ("course/assignment_folder/starters.rs", "reads the source of a library"),
    ("program/go.rs", "reads the source of a program in Go"),
    ("program/library.rs", "reads the copy of a library, and the source that loads it"),
    ("program/stderr.rs", "reads the error output of a program"),
    ("program/go_panic.rs", "reads the error output of a program in Go"),
    ("maelstrom/go_tests/run.rs", "reads the output of a test in Go"),
    ("maelstrom/go/raft.rs", "reads the lines of the server around a Raft"),
    ("maelstrom/report/exceptions.rs", "reads the error output of a node"),
    ("maelstrom/go/sources.rs", "reads the source of a node in Go"),
    ("maelstrom/go/toolchain.rs", "reads the output of the command go"),
    ("cli/catalog/texts.rs", "reads the source of protocols"),
    ("cli/catalog/outline.rs", "reads the files of built-in scenarios"),
    ("explore/sweep/program_files.rs", "reads the imports of a user's program"),
    ("cli/prepared_run/changes.rs", "reads the changes of `--but`"),
    ("explore/counterfactual/", "reads the changes of `--but`"),
    ("cli/commands/completions.rs", "fills in templates, and reads the scripts that clap generates"),
    ("cli/tips.rs", "reads clap's tips"),
    ("report/compare/curves/axis.rs", "reads the values of a list that the user typed"),
    ("cli/files/", "reads files and their names"),
    ("course/source_documentation.rs", "reads Rust source"),
    ("course/rules.rs", "reads the essays of protocols"),
    ("course/lab/silent_lines.rs", "reads the source of a program in Python"),
    ("course/skeletons/", "reads Rust source"),
    ("course/sources.rs", "reads manifests"),
    ("course/lab/mod.rs", "reads the status of the process"),
    ("course/starter_crate.rs", "fills in templates"),
    ("course/programs/", "fills in templates, and reads the files of students"),
    ("grading/roster/teams.rs", "reads the names that platforms give to folders"),
    ("grading/clean_build.rs", "reads the output of cargo"),
    ("grading/submissions/ungraded.rs", "reads the files of students"),
    ("tui/search/query.rs", "reads a search that the user typed"),
    ("tui/code/", "reads the source of protocols"),
    ("tui/panes/mod.rs", "finds an entry in the scenario's source"),
    ("explain/speech.rs", "translates notation; a test of stories ties it to the crates that write it"),
    ("program/worker.rs", "reads an error of serde_json, which has no code for a value that is too deep"),
];

/// The files that search text which our own code has printed, because a released format has no field for it.
const SEARCHERS: &[(&str, &str)] = &[
    ("explain/why/causes.rs", "reads a protocol's note about an abort, which is part of its traces"),
    (
        "course/lab/failures.rs",
        "reads the headline of a `Finding`; a test of `assignment check` ties it to its writer",
    ),
    ("node/ballots.rs", "reads an acceptor's note, which is part of its traces"),
    ("trace/sentences/faults.rs", "reads the kind of a cut's carrier, which is part of traces"),
];

/// Data is passed as data and printed last: code that searches a printed sentence for its words breaks silently when the sentence is
/// reworded. This finds words that are written into the call, but not those in a constant.
#[test]
fn no_code_searches_text_for_words() {
    let methods = "contains|starts_with|ends_with|strip_prefix|strip_suffix|r?split|r?split_once|r?find|replacen?|trim_(start|end)_matches";
    let search = regex::Regex::new(&format!(r#"\.({methods})\(\s*(&format!\()?"((?:[^"\\]|\\.)*)""#)).unwrap();
    // Extensions of files, folders and placeholders are no words.
    let word = regex::Regex::new(r"(^|[^./{\w])[A-Za-z]{3,}($|[^/\w])").unwrap();
    let searches = |code: &str| -> Vec<String> {
        search.captures_iter(code).filter(|found| word.is_match(&found[4])).map(|found| found[0].to_owned()).collect()
    };
    assert_eq!(
        searches(r#"line.starts_with("NEXT") || text.split_once(" is false at ") || name.ends_with(".ron")"#).len(),
        2
    );
    let mut found = Vec::new();
    for file in
        sources(&root()).into_iter().filter(|file| !is_test(file) && !file.to_string_lossy().ends_with("_tests.rs"))
    {
        if READERS.iter().chain(SEARCHERS).all(|(path, _)| !file.starts_with(root().join(path))) {
            let text = fs::read_to_string(&file).unwrap();
            let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
            found.extend(searches(code).iter().map(|call| format!("{}: {call}", file.display())));
        }
    }
    assert!(found.is_empty(), "pass data instead, or add a file that reads input to READERS:\n{}", found.join("\n"));
}
