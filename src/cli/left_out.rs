//! A build without the feature `all-commands`, such as a student's crate. It has no grading, no nodes for Maelstrom and no readers of other
//! systems' files, and says to use `pessimist` itself for those.

use crate::error::CliError;

pub const LOGS: &str = "the logs of other systems";
pub const MAELSTROM: &str = "nodes for Maelstrom";

/// Returns the sentences that refuse a part of Pessimist, such as `the command grade`.
pub fn explanation(part: &str) -> String {
    format!(
        "this crate leaves out {part}, so that it builds faster\nuse the program  pessimist  itself, with the same arguments"
    )
}

pub fn refusal(part: &str) -> CliError {
    CliError::usage(explanation(part))
}

/// Runs code that needs the feature, or else refuses the part of Pessimist that it belongs to: `LOGS` or `MAELSTROM`.
macro_rules! unless_left_out {
    ($part:ident, $code:expr) => {
        cfg_select! {
            feature = "all-commands" => $code,
            _ => Err(crate::left_out::refusal(crate::left_out::$part)),
        }
    };
}
pub(crate) use unless_left_out;

/// Stands in for `bin.rs`.
#[cfg(not(feature = "all-commands"))]
pub mod bin {
    use super::*;
    use pessimist_scenario::Scenario;

    pub enum OpenBin {}

    pub fn hindrance(_: Option<&OpenBin>, scenario: &Scenario) -> Option<&'static str> {
        scenario.is_maelstrom().then_some("this crate leaves out nodes for Maelstrom")
    }

    pub fn checked(_: Option<&OpenBin>, scenario: Scenario) -> Result<Scenario, CliError> {
        if scenario.is_maelstrom() { Err(refusal(MAELSTROM)) } else { Ok(scenario) }
    }
}

/// Stands in for `prepared_run/logged.rs`.
#[cfg(not(feature = "all-commands"))]
pub mod logged {
    use super::*;
    use crate::output::CommandPrinter;
    use pessimist_scenario::RecordedRun;
    use pessimist_trace::Lines;

    pub enum LoggedRun {}

    impl LoggedRun {
        pub fn command(&self, _: &CommandPrinter, _: &str, _: &[&str]) -> String {
            match *self {}
        }

        pub fn open(&self, _: Lines) -> Result<RecordedRun, CliError> {
            match *self {}
        }

        pub fn head(&self) -> Vec<String> {
            match *self {}
        }

        pub fn notes(&self, _: &RecordedRun) -> Vec<String> {
            match *self {}
        }
    }
}
