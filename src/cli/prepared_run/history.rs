//! A run with its events in the form that comparisons use.

use crate::error::CliError;
use crate::files::trace_file::HashedLines;
use crate::prepared_run::PreparedRun;
use pessimist_explore::diff::{History, Reader};
use pessimist_scenario::RecordedRun;
use pessimist_trace::{Digest, Lines};

/// A run, and its events in the form that comparisons use.
pub struct RunWithHistory {
    /// The scenario that was run.
    pub made: PreparedRun,
    /// The run.
    pub opened: RecordedRun,
    pub history: History,
    pub lines_digest: String,
}

impl RunWithHistory {
    /// Runs the scenario.
    pub fn of(made: PreparedRun) -> Result<RunWithHistory, CliError> {
        let reader = Reader::default();
        let lines = HashedLines::new(Box::new(reader.clone()));
        let opened = made.open(Lines::Json(Digest::default(), Box::new(lines.clone())))?;
        Ok(RunWithHistory { made, opened, lines_digest: lines.digest(), history: reader.take() })
    }
}
