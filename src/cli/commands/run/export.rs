//! Exports a run for other tools, as a picture, or as a page that plays it.

use crate::arguments::{Format, Run};
use crate::error::CliError;
use crate::invocation::program;
use crate::output::create;
use crate::prepared_run::PreparedRun;
use clap::ValueEnum;
use pessimist_check::client_history::of_run;
use pessimist_check::recorded::write_edn;
use pessimist_node::{SimSpan, SimTime};
use pessimist_report::{Film, Filmed, page};
use pessimist_scenario::RecordedRun;
use pessimist_trace::{
    DiagramPart, Exported, Instants, MERMAID_LIMIT, MOST_DRAWN, grouped, mermaid, mermaid_overflow, perfetto, shiviz,
    svg,
};
use std::io::{BufWriter, Write};

/// Maximum number of events for which a page explains why they happened: each explanation needs several more runs.
const MOST_EXPLAINED: usize = 50_000;

fn is_picture(format: Format) -> bool {
    matches!(format, Format::Mermaid | Format::Svg | Format::Html)
}

/// Rejects `--from` for formats other than pictures, because those always contain the whole run.
pub fn refuse_from_without_picture(run: &Run) -> Result<(), CliError> {
    if run.from.is_some() && !is_picture(run.format) {
        return Err(CliError::usage("--from works only with pictures: --format mermaid, svg or html"));
    }
    Ok(())
}

/// Writes the run in the requested format.
pub fn export(run: &Run, made: &PreparedRun, opened: &mut RecordedRun) -> Result<(), CliError> {
    if run.format == Format::Html {
        return export_page(run, made, opened);
    }
    let exported = exported(run, made, opened)?;
    refuse_what_cannot_be_read(run, made, &exported)?;
    let write = match run.format {
        Format::Shiviz => shiviz,
        Format::Mermaid => mermaid,
        Format::Perfetto => perfetto,
        _ => svg,
    };
    Ok(write(&exported, &mut output(run)?)?)
}

/// Writes the page that plays the run, with a diagram unless the run has too many events.
fn export_page(run: &Run, made: &PreparedRun, opened: &mut RecordedRun) -> Result<(), CliError> {
    let exported = exported(run, made, opened)?;
    let from = exported.from;
    let diagram = match refuse_what_cannot_be_read(run, made, &exported) {
        Ok(()) => Ok(DiagramPart::new(&exported)),
        Err(_) if exported.shown().next().is_some() => Err(format!(
            "This run has {} events; a diagram shows at most {}. To draw a part of it: {}",
            grouped(exported.shown().count() as u64),
            grouped(MOST_DRAWN as u64),
            made.command("run", &["--format", "svg", "--from", "1s", "--until", "2s"])
        )),
        Err(stop) => return Err(stop),
    };
    let rulings = made.rulings(opened);
    let runner = &made.runner;
    let judge = |seed| runner.judge(seed).ok();
    let explained = opened.session.trace().len() <= MOST_EXPLAINED;
    let film = Film::new(Filmed {
        scenario: &made.scenario,
        opened,
        rulings: &rulings,
        judge: Some(&judge),
        explained,
        from,
    });
    Ok(page(&film, diagram, &mut output(run)?)?)
}

/// Returns the run to export, from the requested time on.
fn exported<'a>(run: &Run, made: &PreparedRun, opened: &'a RecordedRun) -> Result<Exported<'a>, CliError> {
    let from = run.from.as_deref().map_or(Ok(SimSpan::ZERO), str::parse).map_err(CliError::usage)?;
    let scenario = &made.scenario;
    let variant = scenario.variant.as_ref().map_or(String::new(), |variant| format!(" ({variant})"));
    let mut exported = Exported {
        trace: opened.session.trace(),
        name: format!("{}{variant}, seed {}", scenario.name, scenario.plan.seed),
        title: scenario.title.clone(),
        caption: Vec::new(),
        from: SimTime(from.0),
        end: opened.session.end(),
    };
    exported.caption = caption(run, made, &exported, opened.session.digest().unwrap_or("unknown"));
    Ok(exported)
}

pub fn output(run: &Run) -> Result<Box<dyn Write>, CliError> {
    Ok(match &run.out {
        Some(path) => Box::new(create(path)?),
        None => Box::new(BufWriter::new(std::io::stdout())),
    })
}

/// Returns the command that draws the same picture, and a description of the picture.
fn caption(run: &Run, made: &PreparedRun, exported: &Exported<'_>, digest: &str) -> Vec<String> {
    let format = name_of(run.format);
    let mut options = vec!["--format", format.as_str()];
    options.extend(run.from.iter().flat_map(|from| ["--from", from]));
    options.extend(run.until.iter().flat_map(|until| ["--until", until]));
    // Pictures are passed on to others, for whom the way Pessimist was started here does not work.
    let command = made.command("run", &options);
    let again = command.strip_prefix(&program()).unwrap_or(&command);
    let (shown, all) = (exported.shown().count() as u64, exported.trace.len() as u64);
    let of_all = if shown < all { format!(" of {}", grouped(all)) } else { String::new() };
    vec![format!("pessimist{again}"), format!("{}{of_all} events, digest of the run {digest}", grouped(shown))]
}

/// Returns a format's name on the command line.
pub fn name_of(format: Format) -> String {
    format.to_possible_value().map_or_else(String::new, |value| value.get_name().to_owned())
}

/// Rejects a picture with no events, or with too many to read.
fn refuse_what_cannot_be_read(run: &Run, made: &PreparedRun, exported: &Exported<'_>) -> Result<(), CliError> {
    if !is_picture(run.format) {
        return Ok(());
    }
    let events = exported.shown().count();
    if events == 0 {
        let [from, end] = [exported.from, exported.end].map(|time| Instants::until(exported.end).instant(time));
        return Err(CliError::usage(format!("nothing happened from {from} on; the run ends at {end}")));
    }
    // The first event that does not fit.
    let (most, surplus) = if events > MOST_DRAWN {
        let surplus = exported.shown().nth(MOST_DRAWN).map(|id| exported.trace.record(id).time());
        (format!("a picture shows at most {MOST_DRAWN} events, found {events}"), surplus)
    } else if run.format == Format::Mermaid {
        let limit = grouped(MERMAID_LIMIT as u64);
        let most = format!("Mermaid draws at most {limit} characters, and these {events} events need more");
        (most, mermaid_overflow(exported))
    } else {
        return Ok(());
    };
    let Some(surplus) = surplus else { return Ok(()) };
    // Suggests the longest part that fits, from the picture's beginning.
    let last = surplus.0.saturating_sub(1);
    let until = match last / 1_000_000 {
        millis if millis * 1_000_000 > exported.from.0 => format!("{millis}ms"),
        _ => format!("{}us", last / 1_000),
    };
    let (format, from) = (name_of(run.format), run.from.as_deref().unwrap_or("0ms"));
    let narrower = made.command("run", &["--format", &format, "--from", from, "--until", &until]);
    Err(CliError::usage(format!("{most}\nnarrow it:  {narrower}")))
}

/// Writes the clients' operations as a Jepsen history.
pub fn export_edn(run: &Run, opened: &RecordedRun) -> Result<(), CliError> {
    let calls = of_run(opened.judge.history(), opened.judge.cluster());
    let mut out = output(run)?;
    out.write_all(write_edn(&calls).as_bytes())?;
    Ok(out.flush()?)
}
