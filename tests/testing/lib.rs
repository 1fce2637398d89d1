//! The number of cases that tests try, and the place of published data, in all crates of the workspace.

use std::fs;
use std::path::{Path, PathBuf};

pub mod python;

/// Returns whether tests try all their cases. The gate does; by default they try fewer, so that `cargo test` is quick.
pub fn all_cases() -> bool {
    is_optimised() || has_asked_for_all_cases()
}

/// Returns whether tests also try the cases that take too long for the gate. The checks before a release do.
pub fn longest_cases() -> bool {
    is_optimised() && has_asked_for_all_cases()
}

fn is_optimised() -> bool {
    !cfg!(debug_assertions)
}

fn has_asked_for_all_cases() -> bool {
    std::env::var_os("PESSIMIST_ALL_CASES").is_some()
}

/// Says that a test has not checked something, because a tool is missing. A running test cannot mark itself as ignored.
pub fn say_not_run(reason: &str) {
    // The test runner hides what `eprintln!` prints in a test that passes.
    _ = std::io::Write::write_all(&mut std::io::stderr(), format!("NOT RUN: {reason}\n").as_bytes());
}

/// Returns the cases that a test tries: `count` of them at even distances, beginning with the first, unless [`all_cases`] is true.
pub fn sample<T>(all: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    let all: Vec<T> = all.into_iter().collect();
    let stride = if all_cases() { 1 } else { all.len().div_ceil(count).max(1) };
    all.into_iter().step_by(stride).collect()
}

/// Returns how many of `all` cases a test tries: a fifth of them, unless [`all_cases`] is true.
pub fn cases(all: u32) -> u32 {
    if all_cases() { all } else { all.div_ceil(5) }
}

/// Returns the settings of a property test with up to this many [`cases`]. It tries the same ones each time. To try others, change the
/// seed.
pub fn seeded(all: u32) -> proptest::test_runner::Config {
    use proptest::test_runner::{Config, RngSeed};
    Config { cases: cases(all), rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::default() }
}

/// Returns a file or a folder with data whose answers others have published. The repository does not contain such data, so tests that
/// call this are marked `#[ignore]`, and have `with_published_data` in their names, by which `.ci/dist/checks` skips them.
///
/// Panics if `PESSIMIST_ORACLES` is not set, or if its folder lacks this path.
#[track_caller]
pub fn oracles(path: &str) -> PathBuf {
    let Some(folder) = std::env::var_os("PESSIMIST_ORACLES") else {
        panic!(
            "this test needs published data: set PESSIMIST_ORACLES to the absolute path of a folder that has {path}"
        );
    };
    let found = Path::new(&folder).join(path);
    assert!(
        found.exists(),
        "expected {path} in the folder that PESSIMIST_ORACLES names, but there is no {}",
        found.display()
    );
    found
}

/// Copies a folder with all that it contains.
pub fn copy_folder(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        let (path, to) = (entry.path(), to.join(entry.file_name()));
        if path.is_dir() {
            copy_folder(&path, &to);
        } else {
            // The samples can be read-only, but their copies must be writable.
            fs::write(&to, fs::read(&path).unwrap()).unwrap();
        }
    }
}
