//! The end of a command: its exit code, and the error if it has no result.

use crate::arguments::Color;
use crate::output::message;
use pessimist_explore::sweep::Trouble;
use pessimist_explore::{Conclusion, Scorecard};
use pessimist_report::unfinished;
use pessimist_scenario::{Diagnostic, Failure, Scenario};
use pessimist_trace::{hung, plain};
use std::fmt::Display;
use std::io::ErrorKind;
use std::path::Path;
use std::process::ExitCode;

/// The outcome of a command, used as the process's exit code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// Every expectation was met.
    Met = 0,
    /// A promise was broken, or two runs differ.
    Broken = 1,
    /// The command line is invalid.
    Usage = 2,
    /// The scenario or another input file is invalid.
    Wrong = 3,
    /// There is no verdict: something had nothing to judge, or a limit was reached first.
    Undecided = 4,
    /// Pessimist itself has a bug.
    Bug = 70,
    /// The user interrupted the command.
    Interrupted = 130,
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> ExitCode {
        ExitCode::from(exit as u8)
    }
}

/// Returns the exit code of a command that gives a verdict. If there is none, prints a summary of what is missing.
pub fn exit_after(card: &Scorecard) -> Exit {
    match card.conclude() {
        Conclusion::Held => Exit::Met,
        Conclusion::Broken => Exit::Broken,
        Conclusion::NotJudged(summary) => {
            message!("{}", hung("NO VERDICT  ", &plain(&summary)).join("\n"));
            Exit::Undecided
        }
    }
}

/// The reason why a command stopped without a result.
#[derive(Debug)]
pub enum CliError {
    /// A mistake in a scenario, with its position.
    Mistake(Box<Diagnostic>),
    /// Any other reason: the exit code and the message.
    Message(Exit, String),
}

impl CliError {
    /// Returns an error for an invalid command line.
    pub fn usage(text: impl Into<String>) -> Self {
        CliError::Message(Exit::Usage, text.into())
    }

    /// Returns an error for an invalid input file.
    pub fn wrong(text: impl Into<String>) -> Self {
        CliError::Message(Exit::Wrong, text.into())
    }

    pub fn unreadable(name: impl Display, error: std::io::Error) -> Self {
        CliError::wrong(match error.kind() {
            ErrorKind::NotFound => format!("there is no file {name}"),
            ErrorKind::IsADirectory => format!("{name} is a directory; expected a file"),
            _ => format!("{name} cannot be read: {error}"),
        })
    }

    pub fn unwritable(path: &Path, error: std::io::Error) -> Self {
        let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty() && !folder.exists());
        let why =
            folder.map_or_else(|| error.to_string(), |folder| format!("there is no folder {}", folder.display()));
        CliError::wrong(format!("{} cannot be written: {why}", path.display()))
    }

    /// Returns the error for a command that the user interrupted; `how_far` describes the progress until then.
    pub fn interrupted(how_far: &str) -> Self {
        let separator = if how_far.is_empty() { "" } else { ": " };
        CliError::Message(Exit::Interrupted, format!("interrupted{separator}{how_far}"))
    }

    /// Converts the failure of a run into an error; `again` is the command that reproduces it.
    pub fn from_failure(failure: Failure, again: &str) -> Self {
        match failure {
            Failure::Interrupted => CliError::interrupted(""),
            Failure::Output(error) => error.into(),
            departed @ (Failure::Departed { .. } | Failure::Stuck(_)) => {
                CliError::wrong(format!("{departed}\nThe results of this run are invalid."))
            }
            Failure::Panicked(_) => CliError::Message(Exit::Broken, format!("{failure}\nAGAIN  {again}")),
        }
    }

    /// Returns the error for a sweep or hunt that could not continue.
    pub fn from_trouble(scenario: &Scenario, trouble: Trouble) -> Self {
        match trouble {
            Trouble::Endless(over, end) => {
                CliError::wrong(unfinished(scenario, over, end).unwrap_or_else(|| "a run would never end".to_owned()))
            }
            Trouble::Failed(failure) => CliError::from_failure(failure, ""),
            Trouble::Unwritten(error) => CliError::wrong(format!("results cannot be saved: {error}")),
        }
    }

    /// Prints the message on standard error and returns the exit code.
    pub fn print(self, color: Color) -> Exit {
        match self {
            CliError::Mistake(diagnostic) => {
                message!("{}", diagnostic.render(color.is_used_on(&std::io::stderr())));
                Exit::Wrong
            }
            CliError::Message(exit, text) if text.is_empty() => exit,
            CliError::Message(exit, text) => {
                let what = if exit == Exit::Interrupted { "" } else { "error: " };
                message!("{what}{text}");
                exit
            }
        }
    }
}

impl From<Diagnostic> for CliError {
    fn from(diagnostic: Diagnostic) -> Self {
        CliError::Mistake(Box::new(diagnostic))
    }
}

impl From<std::io::Error> for CliError {
    fn from(error: std::io::Error) -> Self {
        CliError::wrong(format!("writing failed: {error}"))
    }
}
