//! Opens the debugger with a run or with another system's log.

use crate::arguments::{Color, LogOptions, View, Which};
use crate::commands::list;
use crate::commands::view::branches::{BranchRunner, watched};
use crate::commands::view::content::{lesson, mark, promises, questions};
use crate::commands::view::visits;
use crate::error::{CliError, Exit};
use crate::files::config;
use crate::files::input::{event, moment};
use crate::files::log_file::{log_command, read_execution};
use crate::files::score_file::ScoreWriter;
use crate::files::user_folder::user_folder;
use crate::prepared_run::changes;
use crate::prepared_run::recorded::RecordedTrace;
use pessimist_node::EventId;
use pessimist_report::shown_violations;
use pessimist_scenario::{LogSession, Registry, Session as _};
use pessimist_trace::Lines;
use pessimist_tui::{Asking, Entry, Futures, Place, Score, Show, Theme};
use std::path::PathBuf;

pub fn browse(registry: &Registry, ascii: bool, color: Color) -> Result<Exit, CliError> {
    let config = config::load()?;
    let (theme, ascii) = (theme(None, config, color), ascii || config.ascii);
    let mut place = Place::default();
    loop {
        let entry = |entry: list::Entry| Entry { name: entry.name.to_owned(), title: entry.title, look: entry.look };
        let entries = list::entries()?.into_iter().map(entry).collect();
        let Some(scenario) = pessimist_tui::browse_from(entries, ascii, theme, &mut place)? else {
            return Ok(Exit::Met);
        };
        let which = Which { scenario, seed: None, variant: None, but: Vec::new() };
        let view_of = View {
            which,
            at: None,
            logs: LogOptions::default(),
            ascii,
            no_ask: false,
            quiz: false,
            theme: None,
            watch: false,
        };
        view(registry, &view_of, color)?;
    }
}

pub fn view(registry: &Registry, view: &View, color: Color) -> Result<Exit, CliError> {
    let config = config::load()?;
    let no_ask = view.no_ask || config.no_ask;
    let made = changes::made(registry, &view.which)?;
    let opened = made.open(Lines::None)?;
    let start = view.at.as_deref().map(|text| moment(text, opened.session.trace())).transpose()?;
    let questions = if no_ask { Vec::new() } else { questions(&made, &opened) };
    let violations = shown_violations(&made.scenario, &opened.judge).iter().map(mark).collect();
    let scenario = &made.scenario;
    let is_free = scenario.plan.schedule.is_none() && made.record().is_none_or(RecordedTrace::is_same);
    let watched = if view.watch { Some(watched(view)?) } else { None };
    let futures =
        BranchRunner { registry, scenario: scenario.clone(), view, no_ask, folder: state_folder(), watched };
    let is_changed = !view.which.but.is_empty();
    let mut keeper = ScoreWriter::new(&view.which.scenario, view.which.variant.as_deref(), scenario.plan.seed);
    let asking = Asking::new(
        no_ask,
        view.quiz,
        Box::new(|score: Score| {
            let by_hand = score.by_hand || is_changed;
            keeper.keep(Score { by_hand, ..score })
        }),
    );
    // `--at` names another position, and `--quiz` asks from the beginning.
    let is_first = start.is_none() && !view.quiz && visits::is_first(state_folder(), &view.which.scenario);
    let show = Show {
        name: scenario.name.clone(),
        title: scenario.title.clone(),
        look: [made.notes(&opened), scenario.look.iter().cloned().collect()].concat().join(" "),
        seed: Some(scenario.plan.seed),
        questions,
        asking,
        violations,
        start,
        ascii: view.ascii || config.ascii,
        theme: theme(view.theme, config, color),
        command_run: made.command("run", &[]),
        command_view: made.command("view", &[]),
        source: scenario.text().to_owned(),
        lesson: lesson(scenario),
        promises: promises(scenario),
        futures: is_free.then(|| Box::new(futures) as Box<dyn Futures + '_>),
        session: opened.session,
    };
    let viewed = if is_first { pessimist_tui::view_first(show) } else { pessimist_tui::view(show) };
    keeper.finish();
    viewed?;
    Ok(Exit::Met)
}

/// Returns the colour theme: the requested one, or none if the terminal does not use colours.
fn theme(asked: Option<Theme>, config: config::Config, color: Color) -> Theme {
    match color.is_used_on(&std::io::stdout()) {
        true => asked.or(config.theme).unwrap_or_default(),
        false => Theme::None,
    }
}

/// Returns the folder for the user's saved files: the XDG state folder.
fn state_folder() -> Result<PathBuf, String> {
    user_folder("XDG_STATE_HOME", ".local/state").ok_or("neither XDG_STATE_HOME nor HOME is set".to_owned())
}

/// Opens another system's log in the debugger.
pub fn view_log(view: &View, color: Color) -> Result<Exit, CliError> {
    let config = config::load()?;
    let name = &view.which.scenario;
    let (title, log) = read_execution(name, &view.logs)?;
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
        theme: theme(view.theme, config, color),
        command_run: log_command("stats", name, &view.logs, &[]),
        command_view: log_command("view", name, &view.logs, &[]),
        ..Show::of(Box::new(session), name)
    })?;
    Ok(Exit::Met)
}

/// Returns the event at which to start. Logs contain no times.
fn start(text: &str, session: &LogSession) -> Result<EventId, CliError> {
    if text.starts_with('e') {
        return event(text, session.trace().len());
    }
    Err(CliError::usage(format!(
        "expected an event such as e131, found {text:?}: logs of other systems have no times"
    )))
}
