//! Recognizes the log of a real service, and has the options that go with it. One log can have several files.

use crate::error::CliError;
use crate::invocation::Invocation;
use pessimist_check::Property;
use pessimist_scenario::{library, nearest};
use pessimist_trace::{TraceFile, decoded_leniently};
use std::path::Path;

/// Number of bytes in which the first event is looked for: a service may log much else when it starts.
const BEGINNING: u64 = 1 << 20;

/// The further files of a log, and the promises to check.
#[derive(Clone, Debug, Default)]
pub struct ServiceLogOptions {
    pub files: Vec<String>,
    pub promises: Vec<Property>,
}

impl ServiceLogOptions {
    /// Returns the words that pass these options to a command, after the first file.
    pub fn words(&self, command: &str) -> Vec<&str> {
        let option = takes_files_by_option(command).then_some("--log");
        let files = self.files.iter().flat_map(|file| option.into_iter().chain([file.as_str()]));
        files.chain(self.promises.iter().flat_map(|promise| ["--promise", promise.name()])).collect()
    }
}

/// Returns whether a command has other words after its first file.
fn takes_files_by_option(command: &str) -> bool {
    matches!(command, "why" | "why-not")
}

/// Reads the value of `--promise`.
pub fn promise(name: &str) -> Result<Property, String> {
    match Property::ALL.iter().find(|promise| promise.name() == name) {
        Some(Property::ClockError) => Err("this property is about the true time, which no log has".to_owned()),
        Some(promise) => Ok(*promise),
        None => {
            let near = nearest(name, Property::ALL.iter().map(|promise| promise.name()));
            let near = near.map_or(String::new(), |near| format!("nearest: {near}\n"));
            Err(format!("there is no such property\n{near}pessimist help properties  lists them"))
        }
    }
}

/// Returns whether the input is the log of a service: because of its content, or because promises are named for it.
pub fn is_service_log(invocation: &Invocation, name: &str) -> Result<bool, CliError> {
    let ServiceLogOptions { files, promises } = &invocation.log;
    let beginning = |name: &str| invocation.inputs.beginning(Path::new(name), BEGINNING);
    let is_scenario =
        library::find(name).is_some() || Path::new(name).extension().is_some_and(|it| it.eq_ignore_ascii_case("ron"));
    if is_scenario || TraceFile::is_meant("", &beginning(name)) {
        return match promises.is_empty() {
            true => Ok(false),
            false => Err(CliError::usage(format!(
                "--promise works only with the log of a service; {name} has its properties in the field expect"
            ))),
        };
    }
    let is_of_service = |name: &str| has_event(&decoded_leniently(&beginning(name)));
    Ok(!promises.is_empty() || is_of_service(name) || files.iter().any(|name| is_of_service(name)))
}

fn has_event(text: &str) -> bool {
    cfg_select! {
        feature = "all-commands" => text.lines().any(pessimist_import::service_log::is_event),
        // This build cannot read such a log. A rough test is enough to say that `pessimist` can.
        _ => text.contains(r#""fact":"#),
    }
}
