//! Opens the debugger with a run, or the scenario browser.

use super::branches::BranchRunner;
use super::code::{with_boxes, with_code};
use super::{View, visits};
use crate::arguments::{Color, Which};
use crate::catalog::{Found, Index, course, outlines};
use crate::error::{CliError, Exit};
use crate::files::config;
use crate::files::folders::{score_file, state_folder};
use crate::files::input::parse_moment;
use crate::invocation::Invocation;
use crate::output::message;
use crate::prepared_run::changes::prepare_with_changes;
use crate::prepared_run::recorded::RecordedTrace;
use crate::watch::Watched;
use pessimist_report::with_variant;
use pessimist_tui::scores::ScoreWriter;
use pessimist_tui::{Asking, Entry, Future, Futures, Listing, Place, Run, Score, Show, Theme, browse_course};
use std::cell::LazyCell;

pub fn browse(invocation: &Invocation, ascii: bool) -> Result<Exit, CliError> {
    let config = config::load()?;
    let (theme, ascii) = (theme(None, config, invocation.color), ascii || config.ascii);
    let mut place = Place::default();
    let outlines = outlines();
    let rows = course();
    let headings: Vec<&str> = rows.iter().map(|row| row.heading).collect();
    let entries = rows.iter().map(|row| Entry {
        name: with_variant(row.scenario, row.variant),
        title: row.title(&outlines).to_owned(),
        look: row.look(&outlines).to_owned(),
    });
    let entries: Vec<Entry> = entries.collect();
    let is_core =
        |name: &String| rows.iter().zip(&entries).any(|(row, entry)| row.lesson.is_some() && entry.name == *name);

    let as_run = |found: &Found| {
        let scenario = outlines[found.index].name;
        let entry_of = |variant| rows.iter().position(|row| row.scenario == scenario && row.variant == variant);
        match entry_of(found.variant) {
            Some(entry) => Some(Run { entry, variant: None }),
            None => entry_of(None).map(|entry| Run { entry, variant: found.variant }),
        }
    };
    // The first frame needs no index, so it does not wait for one.
    let index = LazyCell::new(|| Index::new(&outlines, invocation.sources.map_or(&[], |sources| sources.library)));
    let search = |filter: &str| {
        let found = index.search(filter);
        let runs = found.iter().filter_map(as_run);
        Listing { runs: runs.collect(), assignment: index.assignments(filter).first().map(|it| it.name) }
    };

    loop {
        let mut visited = state_folder().map(|folder| visits::read(&folder)).unwrap_or_default();
        // The browser continues after the last visit. A detour to a further scenario must not lead away from the core.
        visited.sort_by_key(is_core);
        let Some(run) = browse_course(entries.clone(), &headings, &search, &visited, ascii, theme, &mut place)?
        else {
            return Ok(Exit::Met);
        };

        let row = &rows[run.entry];
        let variant = run.variant.or(row.variant).map(str::to_owned);
        let which = Which { scenario: row.scenario.to_owned(), variant, ..Which::default() };
        view(invocation, &View { which, ascii, ..View::default() })?;
    }
}

pub fn view(invocation: &Invocation, view: &View) -> Result<Exit, CliError> {
    let config = config::load()?;
    let no_ask = view.no_ask || config.no_ask;
    let prepared = prepare_with_changes(invocation, &view.which)?;
    let (opened, storm) = prepared.open_or_begin()?;
    let start = view.at.as_deref().map(|text| parse_moment(text, opened.session.trace())).transpose()?;
    let start = start.or(storm.as_ref().map(|storm| storm.beginning));
    let scenario = &prepared.scenario;
    let is_simulated = prepared.log().is_none();
    let is_free = is_simulated
        && (view.watch || scenario.plan.schedule.is_none())
        && prepared.record().is_none_or(RecordedTrace::is_same);
    let watched = if view.watch { Some(Watched::new(invocation, &view.which.scenario)?) } else { None };
    let futures = BranchRunner {
        invocation: invocation.clone(),
        scenario: scenario.clone(),
        view,
        no_ask,
        folder: state_folder(),
        watched,
    };
    let is_changed = !view.which.but.is_empty();
    let mut writer =
        ScoreWriter::new(score_file(), &view.which.scenario, view.which.variant.as_deref(), scenario.plan.seed);
    let asking = Asking::new(
        no_ask,
        view.quiz,
        Box::new(|score: Score| {
            let by_hand = score.by_hand || is_changed;
            writer.keep(Score { by_hand, ..score })
        }),
    );
    if let Ok(folder) = state_folder() {
        // A variant that is a lesson of its own has its own mark.
        let (name, variant) = (&view.which.scenario, view.which.variant.as_deref());
        let is_listed = course().iter().any(|row| row.scenario == name && row.variant == variant);
        visits::record(&folder, &with_variant(name, variant.filter(|_| is_listed)));
    }
    let mut notes = prepared.notes(&opened);
    notes.extend(storm.map(|storm| format!("This is the beginning of a storm of messages. {}.", storm.describe())));
    let show = Future::new(scenario, opened, prepared.runner(), !no_ask).into_show(scenario);
    let show = Show {
        look: [notes, scenario.look.iter().cloned().collect()].concat().join(" "),
        seed: show.seed.filter(|_| is_simulated),
        asking,
        start,
        ascii: view.ascii || config.ascii,
        theme: theme(view.theme, config, invocation.color),
        command_run: prepared.command("run", &[]),
        command_view: prepared.command("view", &[]),
        futures: is_free.then(|| Box::new(futures) as Box<dyn Futures + '_>),
        lesson: with_code(with_boxes(show.lesson, invocation), invocation, scenario),
        ..show
    };
    let viewed = pessimist_tui::view(show);
    if let Err(unsaved) = writer.finish() {
        message!("{unsaved}");
    }
    viewed?;
    Ok(Exit::Met)
}

/// Returns the colour theme: the requested one, or none if the terminal does not use colours.
pub(super) fn theme(asked: Option<Theme>, config: config::Config, color: Color) -> Theme {
    match color.is_used_on(&std::io::stdout()) {
        true => asked.or(config.theme).unwrap_or_default(),
        false => Theme::None,
    }
}
