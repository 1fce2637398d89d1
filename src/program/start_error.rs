//! The reason why a program does not start, and the experiment that shows whether the program or the machine is at fault.

use crate::data::Read;
use crate::language::Language;
use crate::launcher::{Launcher, finish};
use crate::text::printable;
use pessimist_trace::files::PrivateFolder;
use std::fmt;

/// The ways in which compilers and interpreters name a line of a source.
const PLACES: [&str; 6] = [".py\", line", ".py:", ".mjs:", ".js:", ".go:", ".java:"];

/// The reason why a program cannot be started, in words for its author.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StartError {
    pub(crate) text: String,
    is_of_machine: bool,
}

impl StartError {
    pub(crate) fn with_advice(self, advice: Option<String>) -> StartError {
        match advice {
            Some(advice) => StartError { text: format!("{}\n{advice}", self.text.trim_end()), ..self },
            None => self,
        }
    }
}

impl From<String> for StartError {
    fn from(text: String) -> Self {
        StartError { text, is_of_machine: false }
    }
}

impl fmt::Display for StartError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl std::error::Error for StartError {}

/// Returns the error for something that the machine lacks, such as a compiler or a temporary folder.
pub fn machine_error(text: String) -> StartError {
    StartError { text, is_of_machine: true }
}

/// Returns whether no program could have been started.
pub fn is_machine_error(error: &StartError) -> bool {
    error.is_of_machine
}

/// Returns the error of the machine instead of a program's, if `control` fails too. An error that names a line needs no control.
pub fn blame(error: StartError, control: impl FnOnce() -> Read<()>) -> StartError {
    if PLACES.iter().any(|place| error.text.contains(place)) {
        return error;
    }
    control().map_or_else(machine_error, |()| error)
}

/// Runs a program that does nothing. `prepare` gets its folder.
pub fn try_language(language: Language, prepare: &dyn Fn(PrivateFolder) -> Read<Launcher>) -> Read<()> {
    let source = match language {
        Language::Python | Language::JavaScript => "",
        Language::Go => "package main\nfunc main() {}\n",
        Language::Java => "class Main { public static void main(String[] words) {} }\n",
    };
    let folder = PrivateFolder::with_files(&[(language.main_file(), source), language.library()])?;

    let why = match prepare(folder) {
        Ok(launcher) => match finish(&mut launcher.command()) {
            Ok(()) => return Ok(()),
            Err(why) => format!("  {}", printable(&why)),
        },
        // The name of this program's file would be mistaken for the user's.
        Err(why) if why.starts_with(language.main_file()) => why.lines().skip(1).collect::<Vec<_>>().join("\n"),
        Err(why) => return Err(why),
    };
    Err(format!("not even an empty program in {} runs on this machine:\n{why}", language.name()))
}
