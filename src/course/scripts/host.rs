//! The interpreter in which scripts run. It is never that of a submission.

use super::LIBRARY;
use pessimist_program::{Connection, Duty, Process, Read, Tool, step_seconds};
use serde_json::json;
use std::path::Path;
use std::process::Command;
use std::sync::OnceLock;

/// Answers a request of a script. `None` if the script has ended, or must be ended.
pub type Serve<'a> = dyn FnMut(&str) -> Option<String> + 'a;

/// The function that runs a job where there are no processes, as in a web page.
pub static SCRIPT_HOST: OnceLock<fn(&str, &mut Serve<'_>)> = OnceLock::new();

/// Loads the library from the first line of standard input. The current folder can be a submission's, so nothing is imported from it.
const LOADER: &str = "import sys; sys.path[:] = filter(None, sys.path); import json; text, patience = json.loads(input()); \
    it = sys.modules['pessimist_test'] = type(sys)('pessimist_test'); exec(text, vars(it)); it._serve(patience)";

/// The share of the time for a step after which a script is interrupted. At the end of that time, its process is killed.
const INTERRUPT_AFTER: f64 = 0.8;

/// An interpreter that starts with its first job.
#[derive(Default)]
pub struct Host(Option<Process>);

impl Host {
    /// Runs a job until `serve` has no answer. After an error of the script, the host must not be used again.
    pub fn run(&mut self, python: Option<&Path>, job: &str, serve: &mut Serve<'_>) -> Read<()> {
        if cfg!(target_family = "wasm") {
            return SCRIPT_HOST.get().map(|run| run(job, serve)).ok_or("there is no Python".to_owned());
        }
        let process = match &mut self.0 {
            Some(process) => process,
            none => none.insert(start(python)?),
        };
        let mut request = process.exchange(job)?;
        while let Some(reply) = serve(&request) {
            request = process.exchange(&reply)?;
        }
        Ok(())
    }
}

fn start(python: Option<&Path>) -> Read<Process> {
    let mut command = Command::new(python.map_or_else(|| Tool::Python.find(), |path| Ok(path.to_owned()))?);
    // As in grading and in the page, there is only the standard library.
    command.args(["-S", "-c", LOADER]).env_remove("PYTHONPATH");
    let mut process = Process::start(command, Duty::Step)?;
    process.exchange(&json!([LIBRARY.1, step_seconds() as f64 * INTERRUPT_AFTER]).to_string())?;
    Ok(process)
}
