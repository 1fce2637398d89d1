//! Finds what would work in a student's `cargo test`, but not in grading. Cargo builds and starts those tests, so they cannot be confined.
//! This reads the sources instead.

use super::copy::Content;
use super::inspection::{inspect, obstacles_to_grading};
use crate::lab::Finding;
use crate::programs::files::read_text;
use crate::programs::folder::Settings;
use crate::programs::imports::relative_to;
use regex::Regex;
use std::path::Path;
use std::sync::LazyLock;
use toml::de::DeTable;

/// The libraries in the manifest with which grading builds a crate.
const LIBRARIES: [&str; 3] = ["pessimist", "insta", "serde"];

static INCLUDED: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"(?m)^[^/\n]*?(?:\binclude(?:_str|_bytes)?!\s*\(|#\[path\s*=)\s*"([^"]+)""#)
        .expect("the pattern is valid")
});

/// Fails if the crate in this folder is for an assignment, and grading could not build or run it.
pub fn check_files(folder: &str) -> Result<(), Box<Finding>> {
    let manifest = read_text(&Path::new(folder).join("Cargo.toml")).unwrap_or_default();
    if Settings::named_assignment(&manifest).is_none() {
        return Ok(());
    }

    let mut details = match Content::from_own_folder(Path::new(folder)) {
        Ok(content) => obstacles(&content, &manifest),
        Err(why) => vec![why],
    };
    if details.is_empty() {
        return Ok(());
    }

    details.push("This can cost all points. Correct it before you hand in.".to_owned());
    let headline = "the test has passed, but grading does not accept your files".to_owned();
    Err(Box::new(Finding { headline, details, ..Finding::default() }))
}

fn obstacles(content: &Content, manifest: &str) -> Vec<String> {
    let libraries = further_libraries(manifest);
    let sources = content.files.iter().filter(|(path, _)| path.starts_with("src/") && path.ends_with(".rs"));

    let mut found = content.left_out.clone();
    for (path, text) in sources {
        found.extend(obstacles_to_grading(path, text));

        let used = libraries.iter().filter(|name| text.contains(&format!("{name}::")));
        found.extend(used.map(|name| format!("{path}: grading does not have the library {name}")));
        if text.contains("\"OUT_DIR\"") {
            found.push(format!("{path}: grading does not run build.rs"));
        }

        let included = INCLUDED.captures_iter(text).map(|named| relative_to(path, &named[1]));
        let missing = included.filter(|file| !is_graded(content, file));
        found.extend(
            missing.map(|file| format!("{path}: grading does not have {file}; it takes only the files in src/")),
        );
    }
    found
}

fn is_graded(content: &Content, file: &str) -> bool {
    match content.data.get(file) {
        Some(bytes) => !inspect(file, &String::from_utf8_lossy(bytes)).is_refused,
        None => content.files.contains_key(file) && file != "build.rs",
    }
}

/// Returns the libraries that a student has added, by their names in the code.
fn further_libraries(manifest: &str) -> Vec<String> {
    let Ok(manifest) = DeTable::parse(manifest) else { return Vec::new() };
    let listed = manifest.get_ref().get("dependencies").and_then(|it| it.get_ref().as_table());
    let names = listed.into_iter().flat_map(|table| table.keys()).map(|name| name.get_ref().replace('-', "_"));
    names.filter(|name| !LIBRARIES.contains(&name.as_str())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_trace::files::PrivateFolder;

    const MANIFEST: &str =
        "[package.metadata.pessimist]\nassignment = \"gossip\"\n[dependencies]\nserde = \"1\"\nfast-set = \"1\"\n";

    fn check(source: &str) -> Result<(), String> {
        let files = [("Cargo.toml", MANIFEST), ("src/lib.rs", source), ("src/table.txt", "1"), ("outside.txt", "1")];
        let folder = PrivateFolder::with_files(&files).unwrap();
        check_files(folder.path().to_str().unwrap()).map_err(|finding| finding.to_string())
    }

    #[test]
    fn a_crate_fails_at_home_if_it_would_in_grading() {
        let fine =
            "use serde::Serialize;\nconst T: &str = include_str!(\"table.txt\");\n// include!(\"../outside.txt\")";
        assert_eq!(check(fine), Ok(()));

        let cases = [
            ("fn f() { unsafe {} }", "src/lib.rs:1: unsafe"),
            ("fn f() { std::fs::write(\"log\", \"\"); }", "src/lib.rs:1: std::fs"),
            ("use fast_set::Set;", "the library fast_set"),
            ("const T: &str = include_str!(\"../outside.txt\");", "does not have outside.txt"),
            ("include!(concat!(env!(\"OUT_DIR\"), \"/made.rs\"));", "build.rs"),
        ];
        for (source, words) in cases {
            assert!(check(source).is_err_and(|why| why.contains(words)), "{source}: {:?}", check(source));
        }
    }
}
