//! The program that is tested, and how it is started.

use crate::error::{CliError, Exit};
use crate::output::message;
use crate::program::{note_edited_library, open, start_command};
use pessimist_grading::AsGraded;
use pessimist_program::{Program, StartError, is_machine_error};
use pessimist_trace::{hung, shown};
use std::path::{Path, PathBuf};

/// The words with which systems and languages say that a program lacks a file, a module or a right.
const LACKS: [&str; 11] = [
    "permission denied",
    "not permitted",
    "accessdenied",
    "eacces",
    "enoent",
    "no such file",
    "nosuchfile",
    "no module named",
    "cannot find module",
    "cannot find package",
    "environ",
];

const AS_GRADED: &str = "\
    test starts your program as grading does: in an empty folder, with only the standard library, and without your variables. To open \
    a file of your own, begin its path with the folder of your source, and give it no name that begins with a dot. Your program cannot \
    write beside its sources, use the network or start a process. run and view have no such limits, so they may not show this error.";

pub enum Subject {
    /// A file or a folder.
    Path(PathBuf),
    Command(String),
    /// The program of an assignment.
    Graded(Box<AsGraded>),
}

impl Subject {
    /// Starts the program that `--program` names, or else the one in the folder.
    pub fn start(folder: &Path, named: Option<&str>, is_graded: bool) -> Result<(Subject, Program), CliError> {
        crate::termination::watch();
        let subject = match named {
            Some(command) if !Path::new(command).exists() => Subject::Command(command.to_owned()),
            Some(path) => Subject::Path(path.into()),
            None if is_graded => return start_as_graded(folder),
            None => Subject::Path(folder.to_owned()),
        };
        let program = subject.start_again()?;
        Ok((subject, program))
    }

    pub fn start_again(&self) -> Result<Program, CliError> {
        let started = match self {
            Subject::Path(path) => open(path),
            Subject::Command(command) => start_command(command),
            Subject::Graded(graded) => graded.start(),
        };
        started.map_err(|error| refusal(&error, ""))
    }
}

fn start_as_graded(folder: &Path) -> Result<(Subject, Program), CliError> {
    note_edited_library(folder);
    match AsGraded::for_tests(folder, &mut |note| message!("note: {}", shown(note))) {
        Ok((graded, program)) => Ok((Subject::Graded(Box::new(graded)), program)),
        Err(error) => Err(refusal(&error, &describe_limits(&error.to_string()).unwrap_or_default())),
    }
}

/// A program that does not start has failed its tests, unless no program would start on this machine.
fn refusal(error: &StartError, note: &str) -> CliError {
    if is_machine_error(error) {
        return CliError::wrong(error.to_string());
    }
    CliError::Message(Exit::Broken, format!("{error}\n{note}").trim_end().to_owned())
}

/// Returns the lines that name the limits of grading, if they can be the cause of this error.
pub fn describe_limits(error: &str) -> Option<String> {
    let error = error.to_lowercase();
    LACKS.iter().any(|words| error.contains(words)).then(|| hung("NOTE  ", AS_GRADED).join("\n"))
}
