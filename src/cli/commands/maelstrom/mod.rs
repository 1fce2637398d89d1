//! `maelstrom test`: runs a node that was written for Maelstrom, with Maelstrom's options.

mod dashes;
mod options;
mod recording;
mod report;

pub use dashes::refuse_typographic_dashes;

use crate::bin::OpenBin;
use crate::error::{CliError, Exit};
use crate::output::{invocation, print};
use clap::{Args, Subcommand};
use options::Options;
use pessimist_program::internal::maelstrom::Timing;
use pessimist_scenario::Registry;
use recording::Recorder;
use report::Report;

#[derive(Args, Debug)]
pub struct Maelstrom {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Run a workload against your nodes, and check the results
    Test(Box<Options>),
    /// Maelstrom's command for its web server. It says what to use instead
    #[command(hide = true)]
    Serve,
}

pub fn maelstrom(registry: &Registry, maelstrom: &Maelstrom) -> Result<Exit, CliError> {
    match &maelstrom.command {
        Command::Test(options) => test(registry, options),
        Command::Serve => Err(CliError::usage(format!(
            "there is no server; these commands show a test, here one of broadcast:\n{}\n{}",
            invocation(&["view", "store/broadcast/trace.jsonl"]),
            invocation(&["run", "store/broadcast/trace.jsonl", "--format", "html", "--out", "run.html"])
        ))),
    }
}

fn test(registry: &Registry, options: &Options) -> Result<Exit, CliError> {
    let test = options.test()?;
    let open = OpenBin::new(&options.bin, &options.arguments)?;
    let timing = match options.real_time {
        true => Timing::Real("--real-time asks for it".to_owned()),
        false => open.bin.timing().map_err(CliError::wrong)?,
    };
    let mut recorder = Recorder { registry, open, test, timing, store: options.store() };
    let mut left = options.test_count;
    loop {
        let recording = recorder.record()?;
        let report = Report::new(&recorder, &recording);
        left -= 1;
        if left == 0 || !report.is_valid() {
            return report.print(options);
        }
        print(&format!("seed {}: valid", recorder.test.seed))?;
        recorder.test.seed = recorder.test.seed.wrapping_add(1);
    }
}
