//! The option `--program`. Only it, its variable and `--bin` start a program: no scenario and no trace can name one.

use crate::error::CliError;
use crate::files::source::InputFiles;
use crate::output::message;
use pessimist_course::handing_in::replays::replayed_submission;
use pessimist_program::{Language, Program, StartError, edited_library, machine_error, split};
use std::path::{Path, PathBuf};
use std::sync::Once;

pub const VARIABLE: &str = "PESSIMIST_PROGRAM";

#[expect(clippy::disallowed_types, reason = "the times of files are those of the machine")]
pub type Time = std::time::SystemTime;

/// The user's program: a file, a folder or a command.
#[derive(Clone)]
pub struct ProgramOption {
    /// The value of the option.
    pub option: Option<String>,
    /// The value of the option, or else of its variable.
    pub named: Option<String>,
    /// The time at which the command began to run protocols.
    started: Option<Time>,
}

impl ProgramOption {
    pub fn new(option: Option<String>) -> Self {
        let named = option.clone().or_else(|| std::env::var(VARIABLE).ok().filter(|named| !named.is_empty()));
        ProgramOption { option, named, started: None }
    }

    /// Starts the program, if there is one.
    pub fn start(&mut self, inputs: &InputFiles) -> Result<Option<Program>, CliError> {
        self.started = Some(Time::now());
        let Some(named) = self.named.as_deref() else { return Ok(None) };
        let path = Path::new(named);
        let is_path = path.exists()
            || !named.contains(' ') && (Language::from_file(path).is_some() || named.contains(['/', '\\']));
        let main_files = Language::ALL.iter().map(|language| path.join(language.main_file()));
        let words = named.split(' ').chain([named]).map(PathBuf::from);
        words.chain(main_files).for_each(|file| inputs.protect(&file));
        crate::termination::watch();
        let started = if is_path { open(path) } else { start_command(named) };
        started.map(Some).map_err(|error| CliError::wrong(error.to_string()))
    }

    /// Returns whether a file was written since this command began to run protocols.
    pub fn has_changed_since_start(&self, file: &Path) -> bool {
        let Some(started) = self.started else { return false };
        let modified = file.metadata().and_then(|about| about.modified());
        modified.is_ok_and(|modified| (started..=Time::now()).contains(&modified))
    }
}

/// Starts the program in a file or a folder. A student's code in a folder of marks is confined, as it was in grading.
pub fn open(path: &Path) -> Result<Program, StartError> {
    if let Some(submission) = replayed_submission(path) {
        return cfg_select! {
            feature = "all-commands" => pessimist_grading::AsGraded::for_replay(&submission),
            _ => Err(machine_error(crate::left_out::explanation("the confinement of a student's code"))),
        };
    }
    note_edited_library(path);
    Program::open(path)
}

/// Starts a command. It cannot be confined, so it must not name a student's code in a folder of marks.
pub fn start_command(command: &str) -> Result<Program, StartError> {
    let Some(folder) = split(command)?.iter().find_map(|word| replayed_submission(word.as_ref())) else {
        return Program::from_command(command);
    };
    let folder = folder.display();
    Err(machine_error(format!(
        "{folder} is a student's code, and a command cannot be confined; write  --program {folder}"
    )))
}

/// Says once that the library beside a program is not used, if somebody has edited it.
pub fn note_edited_library(path: &Path) {
    static SAID: Once = Once::new();
    if let Some(note) = edited_library(path) {
        SAID.call_once(|| message!("note: {note}"));
    }
}
