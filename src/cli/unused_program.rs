//! Refuses a run of one of our protocols if the user probably means their own. A good verdict would otherwise seem to be about their code.

use crate::error::CliError;
use crate::invocation::Invocation;
use crate::program::VARIABLE;
use crate::shell::quoted;
use pessimist_program::{Language, UNNAMED};
use pessimist_scenario::{Origin, Scenario, library};
use std::path::{Path, PathBuf};

/// Number of folders around a scenario in which its program may be. Our choice: enough for `scenarios/more/one.ron`.
const FOLDERS_AROUND: usize = 3;

impl Invocation<'_> {
    /// Fails if a scenario that the user has named would not run their code.
    pub fn check_whose_protocol(&self, scenario: &Scenario) -> Result<(), CliError> {
        self.check_program_is_named(scenario)?;
        self.refuse_ours_in_users_folder(scenario)?;
        if self.allows_our_protocols { Ok(()) } else { self.check_program_is_used(&[scenario]) }
    }

    /// Fails if a scenario has an unknown protocol, and lies in the folder of a program that the user has not named.
    pub fn check_program_is_named(&self, scenario: &Scenario) -> Result<(), CliError> {
        let protocol = &scenario.protocol.name;
        if self.program.named.is_some() || scenario.is_maelstrom() || self.origin(scenario).is_some() {
            return Ok(());
        }

        let Some(folder) = folder_around(scenario, has_library) else { return Ok(()) };
        Err(CliError::wrong(format!("{protocol} is not built in; to run yours, add  --program {folder}")))
    }

    /// Fails if the user has named a program, and none of a command's scenarios runs it.
    pub fn check_program_is_used(&self, scenarios: &[&Scenario]) -> Result<(), CliError> {
        if self.bin.is_some() && !scenarios.iter().any(|scenario| scenario.is_maelstrom()) {
            return Err(CliError::usage(
                "--bin is not used, because this is no test of a Maelstrom node\nFor a protocol of your own, use --program",
            ));
        }

        // For an unknown protocol, a later error says what to do.
        let may_run_it =
            |it: &&Scenario| !it.is_maelstrom() && self.origin(it).is_none_or(|it| it == Origin::Program);
        let Some(program) = self.program.named.as_ref().filter(|_| !scenarios.iter().any(may_run_it)) else {
            return Ok(());
        };

        // The variable is set once for all commands, and its user still wants to see the lessons.
        let is_from_user = |it: &&&Scenario| library::find(&it.name).is_none() && !it.is_maelstrom();
        let (source, unused, remedy) = match self.program.option {
            Some(_) => ("--program", scenarios.first(), "leave out --program".to_owned()),
            None => (VARIABLE, scenarios.iter().find(is_from_user), format!("unset {VARIABLE}")),
        };
        let Some(protocol) = unused.map(|scenario| &scenario.protocol.name) else { return Ok(()) };

        Err(CliError::usage(format!(
            "{source} is not used, because the scenario names the protocol {protocol}, and {program} has only: {}\n\
             To run yours, use the same name in the scenario and in your program. To run Pessimist's own {protocol}, {remedy}.",
            self.protocols_of_program().join(", ")
        )))
    }

    /// Fails if a scenario lies among the user's code, and would run our protocol of the same name.
    fn refuse_ours_in_users_folder(&self, scenario: &Scenario) -> Result<(), CliError> {
        // With the option, the error about an unused program says more.
        if self.origin(scenario) != Some(Origin::BuiltIn) || self.program.named.is_some() {
            return Ok(());
        }

        // A student's crate has its own command line, which carries no sources, and there it can run our protocols on purpose.
        let in_crate = folder_around(scenario, is_crate_of_user).filter(|_| self.sources.is_some());
        let remedy = match (folder_around(scenario, has_library), in_crate) {
            (Some(folder), _) => format!("add  --program {folder}"),
            (None, Some(folder)) => format!("use  cargo run --  in {folder}"),
            (None, None) => return Ok(()),
        };
        Err(CliError::wrong(format!(
            "this would run Pessimist's own {}; to run yours, {remedy}\n\
             To run Pessimist's own, move the scenario out of the folder of your code.",
            scenario.protocol.name
        )))
    }

    fn origin(&self, scenario: &Scenario) -> Option<Origin> {
        self.registry.origin_of(&scenario.protocol.name)
    }

    fn protocols_of_program(&self) -> Vec<&'static str> {
        let is_of_program = |name: &&str| self.registry.origin_of(name) == Some(Origin::Program);
        let mut names: Vec<&str> = self.registry.names().filter(is_of_program).collect();

        // Each program also answers to a general name, which its author has not chosen.
        if names.len() > 1 {
            names.retain(|name| *name != UNNAMED);
        }
        names
    }
}

/// Returns the nearest folder around a scenario's file that has the user's code. The name is quoted for a shell.
fn folder_around(scenario: &Scenario, has_code: fn(&Path) -> bool) -> Option<String> {
    let file = Path::new(&scenario.name);
    if !file.is_file() {
        return None;
    }

    // The user may be in the folder of the scenarios, and then the name of the file does not show the folder above.
    let own = file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let above = |folder: &PathBuf| {
        folder.file_name().and(folder.parent()).map_or_else(|| folder.join(".."), Path::to_path_buf)
    };
    let folders = std::iter::successors(Some(own.to_path_buf()), |folder| Some(above(folder)));

    let folder = folders.take(FOLDERS_AROUND).find(|folder| has_code(folder))?;
    let folder = folder.strip_prefix(".").unwrap_or(&folder);
    Some(if folder.as_os_str().is_empty() { ".".to_owned() } else { quoted(&folder.to_string_lossy(), "/._-") })
}

fn has_library(folder: &Path) -> bool {
    Language::ALL.iter().any(|language| folder.join(language.library().0).is_file())
}

/// Returns whether a folder has a crate that depends on Pessimist, as `new` writes one.
fn is_crate_of_user(folder: &Path) -> bool {
    let manifest = std::fs::read_to_string(folder.join("Cargo.toml")).unwrap_or_default();
    manifest.lines().any(|line| line.starts_with("pessimist ="))
}
