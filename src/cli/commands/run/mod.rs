//! `run`: one run, printed as a story, as a list of events, or as a trace.

mod export;
#[cfg(feature = "all-commands")]
mod foreign_log;
mod form;
mod questions;
mod retest;

use crate::arguments::{BinOption, PromiseOption, Which};
use crate::error::{CliError, Exit};
use crate::files::log_file::{LogOptions, is_log};
use crate::files::service_log::is_service_log;
use crate::files::sink::{try_writing, write_to};
use crate::invocation::Invocation;
use crate::left_out::unless_left_out;
use crate::output::{medium, message, print_to};
use crate::prepared_run::PreparedRun;
use crate::prepared_run::changes::{Changed, RunWithHistory, changed, early_end, for_scenario};
use crate::settings::SettingOptions;
use clap::{Args, ValueEnum};
use export::{export, export_edn, refuse_from_without_picture};
use form::FormOptions;
use pessimist_explain::headed;
use pessimist_explore::outcome_of;
use pessimist_node::{SimSpan, SimTime};
use pessimist_report::diagram::Medium;
use pessimist_report::diff::effect_lines;
use pessimist_scenario::{library, unused_words};
use pessimist_trace::{COLUMNS, Digest, Lines, wrap};
use questions::print_and_ask;
use std::io::IsTerminal;
use std::mem::ManuallyDrop;
use std::path::PathBuf;

#[derive(Args, Debug)]
pub struct Run {
    /// The run. With --format svg, html, mermaid or shiviz also a log with vector clocks
    #[command(flatten)]
    pub which: Which,
    #[command(flatten)]
    pub logs: LogOptions,
    /// Stop at this simulated time, such as 1.5s; it may be after the scenario's end
    #[arg(long, value_name = "T")]
    pub until: Option<String>,
    /// Leave earlier events out of a picture (mermaid, svg, html)
    #[arg(long, value_name = "T")]
    pub from: Option<String>,
    /// Output format: a story, a list of events, a picture, or the format of another tool
    #[arg(long, default_value = "story")]
    pub format: Format,
    #[command(flatten)]
    pub form: FormOptions,
    /// Write to this file instead of standard output
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Do not ask for predictions; without a terminal, nothing is asked
    #[arg(long)]
    pub no_ask: bool,
    /// Print all details: more steps, every verdict with its property, and every refusal with its rule
    #[arg(long)]
    pub verbose: bool,
    /// Draw with plain ASCII only, as in a file or a pipe
    #[arg(long)]
    pub ascii: bool,
    /// Print the story in full sentences, one per line, for screen readers; asks no questions
    #[arg(long)]
    pub narrate: bool,
    #[command(flatten)]
    pub settings: SettingOptions,
    #[command(flatten)]
    pub bin: BinOption,
    #[command(flatten)]
    pub promises: PromiseOption,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// The main steps as a diagram, with the verdicts, on one page.
    Story,
    /// Every event on its own line, for people.
    Log,
    /// Every event on its own line, as JSON: the native trace format.
    Jsonl,
    /// A log with vector clocks, for ShiViz, and for stats and view.
    Shiviz,
    /// A sequence diagram as text, for Markdown.
    Mermaid,
    /// A figure for a slide: a space-time diagram, or what the scenario asks for.
    Svg,
    /// A space-time diagram that explains the event under the pointer.
    Html,
    /// Trace events as JSON, for ui.perfetto.dev.
    Perfetto,
    /// The clients' operations as a Jepsen history, for check-history.
    Edn,
}

impl Run {
    fn medium(&self, invocation: &Invocation) -> Medium {
        if self.out.is_some() { Medium::default() } else { medium(invocation.color, self.ascii) }
    }
}

pub fn run(invocation: &Invocation, run: &Run) -> Result<Exit, CliError> {
    let name = &run.which.scenario;
    if !is_service_log(invocation, name)? && is_log(&invocation.inputs, name, &run.logs)? {
        invocation.settings.refuse_for_log(name)?;
        return unless_left_out!(LOGS, foreign_log::draw_log(invocation, run));
    }
    refuse_from_without_picture(run)?;
    form::refuse_misfits(run)?;
    if run.narrate && run.format != Format::Story {
        return Err(CliError::usage("--narrate works only with the story format: leave out --format"));
    }
    let until = run.until.as_ref().map(|until| until.parse::<SimSpan>().map_err(CliError::usage)).transpose()?;
    let prepared = PreparedRun::select(invocation, &run.which, until.map(|until| SimTime(until.0)))?;
    try_writing(&invocation.inputs, run.out.as_deref())?;
    if run.format == Format::Story && library::find(&prepared.called).is_none() {
        let unused = unused_words(&invocation.registry, &prepared.scenario);
        let notes = [prepared.scenario.left_out_by_variant(), unused].concat();
        notes.iter().for_each(|note| message!("note: {}", pessimist_trace::shown(note)));
    }
    if run.which.but.is_empty() {
        return print_run(invocation, &prepared, run);
    }
    let changed = changed(invocation, prepared, &run.which.but)?;
    match run.format {
        Format::Story if !run.narrate && !changed.entries.is_empty() => print_changed(invocation, changed, run),
        _ => print_run(invocation, &changed.prepared, run),
    }
}

/// Runs the scenario and prints the requested format.
fn print_run(invocation: &Invocation, prepared: &PreparedRun, run: &Run) -> Result<Exit, CliError> {
    let out = run.out.as_deref();
    let mut opened = match run.format {
        Format::Story => return print_story(invocation, prepared, run),
        Format::Log => write_to(&invocation.inputs, out, |out| {
            prepared.open(Lines::Log(Digest::default(), Box::new(out.clone())))
        })?,
        Format::Jsonl => write_to(&invocation.inputs, out, |out| prepared.write_trace(out.clone()))?,
        Format::Edn => {
            let opened = prepared.open(Lines::None)?;
            export_edn(invocation, run, &opened)?;
            opened
        }
        Format::Shiviz | Format::Mermaid | Format::Svg | Format::Html | Format::Perfetto => {
            let mut opened = prepared.open_and_finish(Lines::Digest(Digest::default()))?;
            export(invocation, run, prepared, &mut opened)?;
            opened
        }
    };
    if matches!(run.format, Format::Log | Format::Edn) {
        prepared.finish(&mut opened);
    }
    // These formats have no verdicts, so the reason for the exit status goes to standard error.
    if prepared.record().is_none()
        && prepared.log().is_none()
        && opened.session.panic().is_none()
        && let Some(line) = outcome_of(&prepared.scenario, &opened).describe(&prepared.scenario, &opened)
    {
        message!("{}", pessimist_trace::plain(&line));
    }
    if prepared.log().is_some() {
        prepared.note_record(&opened);
    }
    retest::exit(invocation, run, prepared, &opened)
}

fn print_story(invocation: &Invocation, prepared: &PreparedRun, run: &Run) -> Result<Exit, CliError> {
    // The program ends after the story, so freeing a long trace would only cost time.
    let opened = ManuallyDrop::new(prepared.open_and_finish(Lines::Digest(Digest::default()))?);
    let is_interactive = run.out.is_none() && std::io::stdin().is_terminal() && std::io::stdout().is_terminal();
    if is_interactive && prepared.log().is_none() && !run.no_ask && !run.narrate {
        print_and_ask(prepared, &opened, run.verbose, run.medium(invocation))?;
    } else {
        print_to(
            &invocation.inputs,
            run.out.as_deref(),
            &prepared.story_with_notes(&opened, run.verbose, run.narrate, run.medium(invocation)).join("\n"),
        )?;
    }
    retest::exit(invocation, run, prepared, &opened)
}

/// Prints the story with the changes, then their effects, then how to keep them.
fn print_changed(invocation: &Invocation, changed: Changed, run: &Run) -> Result<Exit, CliError> {
    let Changed { prepared, without, entries, words } = changed;
    let mut with = RunWithHistory::record(prepared)?;
    let mut lines: Vec<String> =
        words.iter().flat_map(|words| headed("BUT  ", wrap(words, COLUMNS - 5, COLUMNS - 5))).collect();
    lines.push(String::new());
    // The comparison at the end suggests the next commands, for both runs.
    let story = with.prepared.story(
        &with.opened,
        run.verbose,
        &with.prepared.questions(&with.opened, false),
        run.medium(invocation),
    );
    lines.extend([story.head, story.body, story.foot, vec![String::new()]].concat());
    let exit = with.prepared.exit(&with.opened)?;
    // One note about the end is enough, and the story may have it already.
    if !with.prepared.ends_early((&with.opened).into())
        && let Some(note) = early_end(invocation, &without, &mut with)
    {
        lines.extend(note.into_iter().chain([String::new()]));
    }
    if with.opened.session.digest() == without.opened.session.digest() {
        lines.push("The change had no effect: its target did not exist or was already so.".to_owned());
    } else {
        let diff = invocation.printer.command(&["diff", &without.prepared.called(), &with.prepared.called()]);
        lines.extend(effect_lines(&without.compared(), &with.compared(), diff));
    }
    lines.push("KEEP  in the scenario's faults:".to_owned());
    lines.extend(entries.iter().map(|entry| format!("      {}", for_scenario(entry))));
    print_to(&invocation.inputs, run.out.as_deref(), &lines.join("\n"))?;
    Ok(exit)
}
