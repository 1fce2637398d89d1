//! `view`: the terminal debugger and the scenario browser.

#[cfg(feature = "tui")]
mod branches;
#[cfg(feature = "tui")]
mod code;
#[cfg(all(feature = "tui", feature = "all-commands"))]
mod foreign_log;
#[cfg(feature = "tui")]
mod screen;
#[cfg(feature = "tui")]
mod visits;

use crate::arguments::{BinOption, Plain, PromiseOption, Which};
use crate::commands::list;
use crate::error::{CliError, Exit};
use crate::files::log_file::{LogOptions, is_log, log_command};
use crate::files::service_log::is_service_log;
use crate::invocation::Invocation;
use crate::left_out;
use crate::progress::interruptible;
use crate::settings::SettingOptions;
use crate::shell::is_dumb;
use clap::Args;
use std::io::IsTerminal;

#[derive(Args, Debug, Default)]
pub struct View {
    /// The run. Traces and logs of other systems (F.log) can be opened too
    #[command(flatten)]
    pub which: Which,
    /// Start at this time, such as 1.5s, or at this event, such as e131
    #[arg(long, value_name = "T|EVENT")]
    pub at: Option<String>,
    #[command(flatten)]
    pub logs: LogOptions,
    /// Draw with plain ASCII only
    #[arg(long)]
    pub ascii: bool,
    /// The colour theme. To set theme, ascii and ask permanently, use config.ron in the XDG config folder: Config(theme: "light", ascii:
    /// true, ask: false)
    #[cfg(feature = "tui")]
    #[arg(long, value_name = "NAME")]
    pub theme: Option<pessimist_tui::Theme>,
    /// Do not ask for predictions
    #[arg(long, conflicts_with = "quiz")]
    pub no_ask: bool,
    /// Ask generated questions too: who leads, what is committed, what a read returns; see scores
    #[arg(long)]
    pub quiz: bool,
    /// Reload the run whenever the scenario file or the program changes
    #[arg(long)]
    pub watch: bool,
    #[command(flatten)]
    pub settings: SettingOptions,
    #[command(flatten)]
    pub bin: BinOption,
    #[command(flatten)]
    pub promises: PromiseOption,
}

/// Returns whether standard input and output are a terminal on which the debugger can run.
fn on_a_terminal() -> bool {
    cfg!(feature = "tui") && std::io::stdout().is_terminal() && std::io::stdin().is_terminal() && !is_dumb()
}

/// Opens the scenario browser; without a terminal, prints the list of scenarios.
pub fn browse(invocation: &Invocation, ascii: bool) -> Result<Exit, CliError> {
    if !on_a_terminal() {
        return list::list(invocation, &list::List { filter: Vec::new(), format: Plain::Text });
    }
    interruptible(|| screen::browse(invocation, ascii))
}

/// Opens a run in the debugger.
pub fn view(invocation: &Invocation, view: &View) -> Result<Exit, CliError> {
    let is_of_service = is_service_log(invocation, &view.which.scenario)?;
    let is_log = !is_of_service && is_log(&invocation.inputs, &view.which.scenario, &view.logs)?;
    if (is_log || is_of_service) && !cfg!(feature = "all-commands") {
        return Err(left_out::refusal(left_out::LOGS));
    }
    if is_log {
        invocation.settings.refuse_for_log(&view.which.scenario)?;
    }
    if !on_a_terminal() {
        let name = &view.which.scenario;
        let (instead, what) = match is_log {
            true => (log_command(&invocation.printer, "stats", name, &view.logs, &[]), "log"),
            false if is_of_service => {
                (invocation.printer.command(&[vec!["judge", name], invocation.log.words("judge")].concat()), "log")
            }
            false => (run_command(invocation, &view.which), "run"),
        };
        let is_too_simple = is_dumb() && std::io::stdout().is_terminal();
        let able = if is_too_simple { " that can move its cursor, and this one has TERM=dumb" } else { "" };
        return Err(CliError::usage(format!(
            "view needs a terminal{able}\nwithout a terminal, read the {what} with:  {instead}"
        )));
    }
    // The debugger must restore the terminal when it ends, and it handles Ctrl-C as a key.
    interruptible(|| if is_log { view_log(invocation, view) } else { screen::view(invocation, view) })
}

fn view_log(invocation: &Invocation, view: &View) -> Result<Exit, CliError> {
    cfg_select! {
        all(feature = "tui", feature = "all-commands") => foreign_log::view_log(invocation, view),
        _ => Err(left_out::refusal(left_out::LOGS)),
    }
}

/// Returns the command that prints the story of a run.
fn run_command(invocation: &Invocation, which: &Which) -> String {
    let seed = which.seed.map(|seed| seed.to_string());
    let seed = seed.iter().flat_map(|seed| ["--seed", seed]);
    let changes = which.but.iter().flat_map(|change| ["--but", change]);
    let options: Vec<&str> = seed.chain(changes).collect();
    invocation.printer.scenario_command("run", &which.scenario, which.variant.as_deref(), &options)
}

#[cfg(not(feature = "tui"))]
mod screen {
    //! Stand-in without the feature `tui`. It is never called: see `on_a_terminal`.
    use super::*;

    pub fn browse(_: &Invocation, _: bool) -> Result<Exit, CliError> {
        Ok(Exit::Usage)
    }

    pub fn view(_: &Invocation, _: &View) -> Result<Exit, CliError> {
        Ok(Exit::Usage)
    }
}
