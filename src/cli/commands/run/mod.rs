//! `run`: one run, printed as a story, as a list of events, or as a trace.

mod answers;
mod ask;
mod counterfactual;
mod export;
mod interactive;
mod log;

use crate::arguments::{Format, Run};
use crate::error::{CliError, Exit};
use crate::files::log_file::is_log;
use crate::files::trace_file;
use crate::output::{create, print};
use crate::prepared_run::PreparedRun;
use crate::prepared_run::changes::changed;
use crate::prepared_run::story::note_lines;
use counterfactual::tell_changed;
use export::{export, export_edn, refuse_from_without_picture};
use pessimist_node::{SimSpan, SimTime};
use pessimist_scenario::{Registry, library};
use pessimist_trace::{Digest, Lines};
use std::fs::File;
use std::io::{BufWriter, IsTerminal, Write};
use std::mem::ManuallyDrop;

pub fn run(registry: &Registry, run: &Run) -> Result<Exit, CliError> {
    if is_log(&run.which.scenario, &run.logs)? {
        return log::draw(run);
    }
    refuse_from_without_picture(run)?;
    if run.narrate && run.format != Format::Story {
        return Err(CliError::usage("--narrate works only with the story format: leave out --format"));
    }
    let until = run.until.as_ref().map(|until| until.parse::<SimSpan>().map_err(CliError::usage)).transpose()?;
    let made = PreparedRun::called_for(registry, &run.which, until.map(|until| SimTime(until.0)))?;
    if run.which.but.is_empty() {
        return made.run(run);
    }
    let changed = changed(registry, made, &run.which.but)?;
    match run.format {
        Format::Story if !run.narrate => tell_changed(changed, run),
        _ => changed.made.run(run),
    }
}

/// Inserts the notes about a trace below the story's heading.
fn with_notes(mut story: Vec<String>, notes: &[String]) -> Vec<String> {
    let heading = story.iter().position(String::is_empty).unwrap_or(story.len());
    story.splice(heading..heading, note_lines(notes));
    story
}

impl PreparedRun {
    /// Runs the scenario and prints the requested format.
    fn run(&self, run: &Run) -> Result<Exit, CliError> {
        match run.format {
            Format::Story => {
                if library::find(&self.called).is_none() {
                    self.scenario.left_out_by_variant().iter().for_each(|note| eprintln!("note: {note}"));
                }
                // The program ends after the story, so freeing a long trace would only cost time.
                let opened = ManuallyDrop::new(self.open(Lines::Digest(Digest::default()))?);
                let asks = !run.no_ask
                    && !run.narrate
                    && run.out.is_none()
                    && std::io::stdin().is_terminal()
                    && std::io::stdout().is_terminal();
                let told = || match run.narrate {
                    true => [self.notes(&opened), self.narration(&opened, run.verbose)].concat(),
                    false => with_notes(self.story(&opened, run.verbose, &[]), &self.notes(&opened)),
                };
                match &run.out {
                    Some(path) => {
                        let story = told();
                        let mut file = create(path)?;
                        writeln!(file, "{}", story.join("\n"))?;
                        file.flush()?;
                    }
                    None if asks => self.tell_and_ask(&opened, run.verbose)?,
                    None => print(&told().join("\n"))?,
                }
                self.exit(&opened)
            }
            Format::Log | Format::Jsonl => {
                let out: Box<dyn Write> = match &run.out {
                    Some(path) => Box::new(create(path)?),
                    None => Box::new(BufWriter::new(std::io::stdout())),
                };
                if let (Format::Jsonl, Some(record)) = (run.format, self.record()) {
                    let opened = self.open(Lines::None)?;
                    record.file.write(out)?;
                    return self.exit(&opened);
                }
                if run.format == Format::Log {
                    let opened = self.open(Lines::Log(Digest::default(), out))?;
                    return self.exit(&opened);
                }
                let mut out = out;
                writeln!(out, "{}", trace_file::header(&self.scenario))?;
                let lines = trace_file::HashedLines::new(out);
                let opened = self.open(Lines::Json(Digest::default(), Box::new(lines.clone())))?;
                let footer = trace_file::footer(opened.session.as_ref(), &lines, &self.rulings(&opened));
                match &run.out {
                    Some(path) => writeln!(File::options().append(true).open(path)?, "{footer}")?,
                    None => print(&footer)?,
                }
                self.exit(&opened)
            }
            Format::Edn => {
                let opened = self.open(Lines::None)?;
                export_edn(run, &opened)?;
                self.exit(&opened)
            }
            Format::Shiviz | Format::Mermaid | Format::Svg | Format::Html | Format::Perfetto => {
                let mut opened = self.open(Lines::Digest(Digest::default()))?;
                export(run, self, &mut opened)?;
                self.exit(&opened)
            }
        }
    }
}
