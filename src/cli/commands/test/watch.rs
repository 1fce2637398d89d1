//! `test --watch`: runs the tests again after each save.

use crate::commands::sweep::files_of;
use crate::error::{CliError, Exit};
use crate::output::{message, print};
use crate::watch::Watched;
use pessimist_course::own_tests;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The time between two looks at the files: our choice, too short to notice.
const BETWEEN_LOOKS: Duration = Duration::from_millis(200);

/// Repeats the user's command without `--watch` until Ctrl-C. Each round is a process of its own, because a test that does not end ends its process.
#[expect(clippy::disallowed_methods, reason = "files change in real time")]
pub fn watch(folder: &Path, program: Option<&str>) -> Result<Exit, CliError> {
    let mut watched = Watched::from_files(files(folder, program));
    loop {
        let arguments = crate::shell::arguments().into_iter().skip(1).filter(|word| word != "--watch");
        let status = std::process::Command::new(std::env::current_exe()?).args(arguments).status()?;
        if status.code() == Some(Exit::Usage as i32) {
            return Ok(Exit::Usage);
        }

        message!("\nThe tests run again when you save a file. Ctrl-C stops.");
        watched.add(Watched::from_files(files(folder, program)));
        while !watched.has_changed() {
            std::thread::sleep(BETWEEN_LOOKS);
        }

        // An editor can save in several steps.
        std::thread::sleep(BETWEEN_LOOKS);
        watched.has_changed();
        print(&format!("\n{}\n", "=".repeat(pessimist_trace::COLUMNS)))?;
    }
}

/// Returns the program's code, the scenarios, and their folder, which changes with a new one.
fn files(folder: &Path, program: Option<&str>) -> Vec<PathBuf> {
    let mut files = files_of(program.unwrap_or(&folder.to_string_lossy())).code;
    let tests = own_tests(folder).or_else(|_| pessimist_course::sheet_tests(folder)).unwrap_or_default();
    files.extend(tests.iter().map(|test| folder.join(&test.scenario)));
    files.push(folder.join("scenarios"));
    files
}
