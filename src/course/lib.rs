#![doc = include_str!("README.md")]
// Hands out assignments, and tests them.
//
// Where to start reading:
//
// - follow `pessimist test`: `src/cli/commands/test/rounds.rs` orders the tests and prints; in `src/course/programs/`,
//   `public_tests.rs`, `own_tests.rs` and `script_tests.rs` list the tests, `tester.rs` runs one, and `snapshots.rs` compares its run. `imports.rs` and
//   `rules.rs` read the sources, also for `grade`. `src/explore/first_failure.rs` tries its seeds
// - follow an assignment from its folder to a student: `src/cli/assignment_choice.rs` finds it. In `src/course/assignment_folder/`,
//   `mod.rs` reads it, `solution.rs`, `mistakes.rs` and `samples.rs` make its programs, `starters.rs` a student's files, and
//   `check.rs` checks it. `src/course/skeletons/` reads `tests.txt` and cuts at the markers, also in the build scripts
// - follow a test that is a script: `src/course/lab/scripts.rs`, then `src/course/scripts/driver.rs` and
//   `languages/python/pessimist_test.py`. `src/scenario/run/live.rs` continues the run, and `src/scenario/additions.rs` writes its
//   scenario, which `src/course/lab/script_failures.rs` explains
// - follow a student's files: `src/course/handing_in/copy.rs` and `data.rs` choose those that count. For `cargo test`,
//   `crate_at_home.rs` beside them reads the sources
// - a run is stuck: `course/lab/stalls.rs`, `scenario/run/stalls.rs`, `explain/stuck/mod.rs`
#![allow(missing_docs, reason = "an item has a comment only if its name and type do not say enough")]

pub mod assignment_folder;
pub mod assignments;
mod assumptions;
pub mod exam;
pub mod handing_in;
pub mod lab;
pub mod programs;
mod rules;
pub mod rust_tokens;
pub mod scripts;
pub mod skeletons;
mod source_documentation;
mod sources;
pub mod starter_crate;

pub use assignment_folder::check::{Checker, Failed, QUICK, Tried};
pub use assignment_folder::luck::Luck;
pub use assignment_folder::mutants::{Fate, Mutant};
pub use assignment_folder::samples::{Reference, Sample};
pub use assignment_folder::site::{ASSIGNMENT_PAGE, Published};
pub use assignment_folder::solution::Solution;
pub use assignment_folder::{AssignmentFolder, OWN_PREFIX, TEMPLATE};
pub use assumptions::describe_assumptions;
pub use lab::proofs::{CONDITIONS, PROGRAM_CONDITIONS, first_conditions};
pub use lab::{Command, EFFORT, Explored, Finding, Hints, Kinds, Lab, Ran, compare, facts, is_prediction, save_file};
pub use programs::exercise_sheet::sheet_tests;
pub use programs::files::{FilesInMemory, SourceText, with_files_in_memory};
pub use programs::folder::{SETTINGS, Settings, is_program, program_sources};
pub use programs::misnamed::misnamed_files;
pub use programs::own_tests::own_tests;
pub use programs::public_tests::{PublicTest, assignment_tests, has_hidden_tests};
pub use programs::tester::{FIRST_SEEDS, Tested, Tester};
pub use programs::versions::{record_version, version_record};
pub use rules::{Rules, with_foundations};
pub use scripts::host::{SCRIPT_HOST, Serve};
pub use source_documentation::SourceDocumentation;
pub use sources::{SourceFile, Sources, compiled_text};

#[doc(hidden)]
pub use pessimist_node::FactKind as __FactKind;

/// Returns a check's result, or panics with its finding. All macros of this module end with this call.
#[track_caller]
pub fn passed<T>(result: Result<T, Box<Finding>>) -> T {
    match result {
        Ok(result) => result,
        Err(finding) => panic!("\n\n{finding}\n"),
    }
}

/// Like [`passed`], for a check of the crate in this folder. If that is for an assignment, grading must accept its files too.
#[doc(hidden)]
#[track_caller]
pub fn passed_in<T>(folder: &str, result: Result<T, Box<Finding>>) -> T {
    passed(result.and_then(|result| handing_in::crate_at_home::check_files(folder).map(|()| result)))
}

/// Runs a scenario with its own seed or the given one. Fails if an expectation is not met, or if a second run with the same seed differs.
///
/// `assert_runs!(registry, "scenarios/calm.ron")`, `assert_runs!(registry, "scenarios/calm.ron", seed: 7)`
#[macro_export]
macro_rules! assert_runs {
    ($registry:expr, $file:expr $(, seed: $seed:expr)? $(,)?) => {{
        #[allow(unused_mut, unused_assignments, reason = "the seed is optional")]
        let mut seed: Option<u64> = None;
        $(seed = Some($seed);)?
        $crate::passed_in(env!("CARGO_MANIFEST_DIR"), $crate::Lab::new($registry, env!("CARGO_MANIFEST_DIR")).run($file, seed))
    }};
}

/// Runs a scenario with many seeds, on all cores, and reports the lowest seed that fails.
///
/// `sweep!(registry, "scenarios/lossy.ron", seeds: 0..500)`
#[macro_export]
macro_rules! sweep {
    ($registry:expr, $file:expr, seeds: $seeds:expr $(,)?) => {
        $crate::passed_in(
            env!("CARGO_MANIFEST_DIR"),
            $crate::Lab::new($registry, env!("CARGO_MANIFEST_DIR")).sweep($file, $seeds),
        )
    };
}

/// Searches every order of events in a small scenario, up to the limits in its field `explore`.
///
/// `explore!(registry, "scenarios/small.ron")`
#[macro_export]
macro_rules! explore {
    ($registry:expr, $file:expr $(,)?) => {
        $crate::passed_in(
            env!("CARGO_MANIFEST_DIR"),
            $crate::Lab::new($registry, env!("CARGO_MANIFEST_DIR")).explore($file),
        )
    };
}

/// Compares the facts of some kinds in a run with `tests/snapshots/NAME.snap`.
///
/// `snapshot!("election", registry, "scenarios/calm.ron", [BecameLeader, Voted])`
///
/// The file is a snapshot of [insta](https://insta.rs). If the run changes, the test shows a diff and writes `NAME.snap.new`.
/// `cargo insta review` or `INSTA_UPDATE=always` accepts the change.
///
/// A file that comes with an assignment is a prediction instead. The student writes it, and no tool does. A `?` there marks a blank to
/// fill in, and a failure shows only the first line that differs.
#[macro_export]
macro_rules! snapshot {
    ($name:literal, $registry:expr, $file:expr, [$($kind:ident),+ $(,)?] $(,)?) => {{
        let folder = env!("CARGO_MANIFEST_DIR");
        let ran = $crate::passed($crate::Lab::new($registry, folder).run($file, None));
        let facts = $crate::facts(&ran, &[$($crate::__FactKind::$kind),+]);
        if $crate::is_prediction(folder, $name) {
            $crate::passed($crate::compare(folder, $name, &ran, &facts));
        } else {
            insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
                insta::assert_snapshot!($name, facts.text());
            });
        }
    }};
}
