//! Chooses the cases that tests try, and finds their program and data, in all crates of the workspace. See `docs/testing.md`.

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::{env, fs};

pub mod diagram;
mod folder;
mod program;
pub mod python;

pub use diagram::on_one_line;
pub use folder::Folder;
pub use program::{as_on_unix, assert_has, finish, pessimist, printed, program};

/// Returns whether tests try all their cases. The soak does; by default they try fewer, so that `cargo test` and the gate are quick.
pub fn all_cases() -> bool {
    env::var_os("PESSIMIST_ALL_CASES").is_some()
}

/// Returns the number that shifts seeds and samples. The soak sets it; by default it is 0.
pub fn seed() -> u64 {
    let Ok(text) = env::var("PESSIMIST_SEED") else { return 0 };
    text.parse::<u32>().expect("PESSIMIST_SEED is an integer below 2^32").into()
}

/// Returns `count` seeds, and different ones for each [`seed`]. Use them only for a claim that holds for all seeds.
pub fn seeds(count: u64) -> Range<u64> {
    let first = seed() * count;
    first..first + count
}

/// Returns up to `count` cases at even distances, even if [`all_cases`] is true. The [`seed`] chooses the first.
pub fn portion<T>(all: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    let all: Vec<T> = all.into_iter().collect();
    let stride = all.len().div_ceil(count).max(1);
    all.into_iter().skip(seed() as usize % stride).step_by(stride).collect()
}

/// Says that a test has not checked something, because a tool is missing. A running test cannot mark itself as ignored.
pub fn say_not_run(reason: &str) {
    // The test runner hides what `eprintln!` prints in a test that passes.
    _ = std::io::Write::write_all(&mut std::io::stderr(), format!("NOT RUN: {reason}\n").as_bytes());
}

/// Returns the cases that a test tries: a [`portion`] of them, unless [`all_cases`] is true.
pub fn sample<T>(all: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    if all_cases() { all.into_iter().collect() } else { portion(all, count) }
}

/// Returns how many of `all` cases a test tries: a fifth of them, unless [`all_cases`] is true.
pub fn cases(all: u32) -> u32 {
    if all_cases() { all } else { all.div_ceil(5) }
}

/// Defines tests like `proptest!`, in a module by whose name the soak finds them.
#[macro_export]
macro_rules! property_tests {
    (cases: $cases:literal; $($tests:tt)*) => {
        mod property_tests {
            use super::*;

            proptest::proptest! {
                #![proptest_config($crate::seeded($cases))]
                $($tests)*
            }
        }
    };
}

/// Returns the settings of a property test with up to this many [`cases`], which depend only on the [`seed`].
pub fn seeded(all: u32) -> proptest::test_runner::Config {
    use proptest::test_runner::{Config, RngSeed};
    Config { cases: cases(all), rng_seed: RngSeed::Fixed(1 + seed()), failure_persistence: None, ..Config::default() }
}

/// Returns a file or a folder with data whose answers others have published. The repository does not contain such data, so tests that
/// call this are marked `#[ignore]`, and have `with_published_data` in their names, by which the gate skips them.
///
/// Panics if `PESSIMIST_ORACLES` is not set, or if its folder lacks this path.
#[track_caller]
pub fn oracles(path: &str) -> PathBuf {
    let Some(folder) = env::var_os("PESSIMIST_ORACLES") else {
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
