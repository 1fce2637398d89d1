//! Opens the debugger with another system's log.

use super::View;
use super::screen::theme;
use crate::error::{CliError, Exit};
use crate::files::config;
use crate::files::input::parse_event;
use crate::files::log_file::log_command;
use crate::files::log_readers::read_execution;
use crate::invocation::Invocation;
use pessimist_import::vector_log::LogSession;
use pessimist_node::EventId;
use pessimist_scenario::Session as _;
use pessimist_tui::Show;

pub fn view_log(invocation: &Invocation, view: &View) -> Result<Exit, CliError> {
    let config = config::load()?;
    let name = &view.which.scenario;
    let (title, log) = read_execution(&invocation.inputs, name, &view.logs)?;
    let session = LogSession::new(&log).map_err(|mistake| CliError::wrong(format!("{name}: {mistake}")))?;
    let start = view.at.as_deref().map(|text| start(text, &session)).transpose()?;
    let skipped = match log.passed_over {
        0 => String::new(),
        lines => format!(" Lines that belong to no event: {lines}."),
    };
    pessimist_tui::view(Show {
        name: title,
        title: "the log of another system".to_owned(),
        look: format!(
            "Clocks tell the order. True times and states are unknown. Hosts: {}.{skipped}",
            log.hosts.join(" ")
        ),
        start,
        ascii: view.ascii || config.ascii,
        theme: theme(view.theme, config, invocation.color),
        command_run: log_command(&invocation.printer, "stats", name, &view.logs, &[]),
        command_view: log_command(&invocation.printer, "view", name, &view.logs, &[]),
        ..Show::from_session(Box::new(session), name)
    })?;
    Ok(Exit::Met)
}

/// Returns the event at which to start. Logs contain no times.
fn start(text: &str, session: &LogSession) -> Result<EventId, CliError> {
    if text.starts_with('e') {
        return parse_event(text, session.trace());
    }
    Err(CliError::usage(format!(
        "expected an event such as e131, found {text:?}: logs of other systems have no times"
    )))
}
