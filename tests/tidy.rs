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
