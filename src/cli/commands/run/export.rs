//! Exports a run for other tools, as a picture, or as a page that plays it.

use super::{Format, Run, form};
use crate::error::CliError;
use crate::files::sink::write_to;
use crate::invocation::Invocation;
use crate::output::{for_others, message};
use crate::prepared_run::PreparedRun;
use clap::ValueEnum;
use pessimist_check::client_history::edn::write_edn;
use pessimist_check::client_history::of_run;
use pessimist_node::{EventId, SimSpan, SimTime};
use pessimist_report::diagram::{Drawing, Figure, MERMAID_LIMIT, window};
use pessimist_report::{Film, Filmed, page, with_variant};
use pessimist_scenario::RecordedRun;
use pessimist_trace::{Exported, Instants, MOST_DRAWN, Trace, grouped, perfetto, shiviz};
use std::io::Write;
use std::ops::Range;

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

pub fn export(
    invocation: &Invocation,
    run: &Run,
    prepared: &PreparedRun,
    opened: &mut RecordedRun,
) -> Result<(), CliError> {
    let write = match run.format {
        Format::Html => return export_page(invocation, run, prepared, opened),
        Format::Shiviz => shiviz,
        Format::Perfetto => perfetto,
        _ => {
            let text = picture(run, prepared, opened)?;
            return write_to(&invocation.inputs, run.out.as_deref(), |out| {
                Ok(out.clone().write_all(text.as_bytes())?)
            });
        }
    };
    let exported = exported(run, prepared, opened)?;
    write_to(&invocation.inputs, run.out.as_deref(), |out| Ok(write(&exported, &mut out.clone())?))
}

/// Returns the run as SVG or for Mermaid.
fn picture(run: &Run, prepared: &PreparedRun, opened: &mut RecordedRun) -> Result<String, CliError> {
    let exported = exported(run, prepared, opened)?;
    let requested = requested_events(&exported)?;
    let has_window = run.from.is_some() || run.until.is_some();

    if run.format == Format::Svg && (run.from.is_none() || run.form.form().is_some()) {
        let moments = run.form.moments(opened.session.as_ref())?;
        let mut drawing = drawing(run, prepared, opened)?;
        if let Some(figure) = form::draw(run, &mut drawing, &moments, requested.clone())? {
            return Ok(with_notes(figure, run));
        }
    }

    let trace = opened.session.trace();
    let events = window(&prepared.scenario, trace).filter(|_| !has_window).unwrap_or(requested);
    let drawable = events.start..events.end.min(events.start + MOST_DRAWN as u32);
    let too_many = first_beyond_limit(trace, &events);
    let start = trace.record(EventId(events.start)).time();

    // The command that a refusal offers must keep both limits.
    let too_long = match run.format {
        Format::Mermaid => drawing(run, prepared, opened)?.mermaid_overflow(drawable),
        _ => None,
    };
    if let Some(surplus) = too_long.or(too_many) {
        let (most, count) = (grouped(MERMAID_LIMIT as u64), events.len());
        let limit = match too_long {
            Some(_) => format!("Mermaid draws at most {most} characters, and these {count} events need more"),
            None => format!("a picture shows at most {MOST_DRAWN} events, found {count}"),
        };
        return Err(CliError::usage(format!("{limit}\n{}", way_out(run, prepared, run.format, start..surplus))));
    }

    let mut drawing = drawing(run, prepared, opened)?;
    Ok(match run.format {
        Format::Svg => with_notes(drawing.figure(events), run),
        _ => drawing.mermaid(events),
    })
}

/// Returns the time of the first event of a window that a picture has no room for.
fn first_beyond_limit(trace: &Trace, events: &Range<u32>) -> Option<SimTime> {
    events.clone().nth(MOST_DRAWN).map(|event| trace.record(EventId(event)).time())
}

fn drawing<'a>(run: &Run, prepared: &'a PreparedRun, opened: &'a mut RecordedRun) -> Result<Drawing<'a>, CliError> {
    let caption = exported(run, prepared, opened)?.caption;
    let rulings = prepared.rulings(opened);
    let mut drawing = Drawing::new(&prepared.scenario, opened, &rulings).with_caption(&caption);
    if run.until.is_some() {
        drawing.forget_end();
    }
    Ok(drawing)
}

/// Returns the text of a figure. Prints a note if it is no slide, or if it leaves out what the user may expect.
fn with_notes(figure: Figure, run: &Run) -> String {
    let has_window = run.from.is_some() || run.until.is_some();
    if !figure.is_slide && run.form.form() == Some(form::Form::Moments) {
        message!("note: this figure is larger than a slide, because it has a row for each node");
    } else if !figure.is_slide {
        message!("note: this figure is larger than a slide; --from and --until choose a shorter part");
    } else if !has_window && !figure.omission.is_empty() {
        message!("note: {}", figure.omission);
    }
    figure.svg
}

/// Writes the page that plays the run, with a diagram unless the run has too many events.
fn export_page(
    invocation: &Invocation,
    run: &Run,
    prepared: &PreparedRun,
    opened: &mut RecordedRun,
) -> Result<(), CliError> {
    let exported = exported(run, prepared, opened)?;
    let from = exported.from;
    let events = requested_events(&exported)?;
    let start = exported.trace.record(EventId(events.start)).time();
    let diagram = match first_beyond_limit(exported.trace, &events) {
        None => Ok(drawing(run, prepared, opened)?.part_of_page(events)),
        Some(surplus) => Err(format!(
            "This run has {} events; a diagram shows at most {}, so {}",
            grouped(events.len() as u64),
            grouped(MOST_DRAWN as u64),
            way_out(run, prepared, Format::Svg, start..surplus)
        )),
    };
    let rulings = prepared.rulings(opened);
    let runner = &prepared.runner;
    let judge = |seed| runner.judge(seed);
    let mut film = Film::new(Filmed {
        scenario: &prepared.scenario,
        opened,
        rulings: &rulings,
        judge: Some(&judge),
        explained: true,
        from,
    });
    if prepared.log().is_none() {
        let command = match &run.until {
            Some(until) => prepared.command_with_new_end("view", &["--but", &format!("until {until}")]),
            None => prepared.command("view", &[]),
        };
        film.set_command(for_others(&command));
    }
    write_to(&invocation.inputs, run.out.as_deref(), |out| Ok(page(&film, diagram, &mut out.clone())?))
}

/// Returns the run to export, from the requested time on.
fn exported<'a>(run: &Run, prepared: &PreparedRun, opened: &'a RecordedRun) -> Result<Exported<'a>, CliError> {
    let from = run.from.as_deref().map_or(Ok(SimSpan::ZERO), str::parse).map_err(CliError::usage)?;
    let scenario = &prepared.scenario;
    let mut exported = Exported {
        trace: opened.session.trace(),
        name: match prepared.log() {
            Some(_) => scenario.name.clone(),
            None => {
                format!("{}, seed {}", with_variant(&scenario.name, scenario.variant.as_deref()), scenario.plan.seed)
            }
        },
        title: scenario.title.clone(),
        caption: Vec::new(),
        from: SimTime(from.0),
        end: opened.session.end(),
    };
    exported.caption = caption(run, prepared, &exported, opened.session.digest().unwrap_or("unknown"));
    Ok(exported)
}

/// Returns the command that draws the same picture, and a description of the picture.
fn caption(run: &Run, prepared: &PreparedRun, exported: &Exported<'_>, digest: &str) -> Vec<String> {
    let format = name_of(run.format);
    let form = run.form.words();
    let mut options = vec!["--format", format.as_str()];
    options.extend(form.iter().map(String::as_str));
    options.extend(run.from.iter().flat_map(|from| ["--from", from]));
    options.extend(run.until.iter().flat_map(|until| ["--until", until]));
    let again = for_others(&prepared.command("run", &options));
    let (shown, all) = (exported.shown().count() as u64, exported.trace.len() as u64);
    let of_all = if shown < all { format!(" of {}", grouped(all)) } else { String::new() };
    vec![again, format!("{}{of_all} events, digest of the run {digest}", grouped(shown))]
}

/// Returns a format's name on the command line.
pub(super) fn name_of(format: Format) -> String {
    format.to_possible_value().map_or_else(String::new, |value| value.get_name().to_owned())
}

/// Returns the events from `--from` on. Fails if there are none.
fn requested_events(exported: &Exported<'_>) -> Result<Range<u32>, CliError> {
    let Some(first) = exported.shown().next() else {
        let [from, end] = [exported.from, exported.end].map(|time| Instants::until(exported.end).instant(time));
        return Err(CliError::usage(format!("nothing happened from {from} on; the run ends at {end}")));
    };
    Ok(first.0..exported.trace.len() as u32)
}

/// Offers the command that draws the period that fits, which excludes its end. If one instant has too many events, offers the debugger.
fn way_out(run: &Run, prepared: &PreparedRun, format: Format, fitting: Range<SimTime>) -> String {
    if fitting.is_empty() {
        return format!("walk through it:  {}", prepared.command("view", &[]));
    }

    // The end is a round time, unless that would leave nothing to draw.
    let last = fitting.end.0 - 1;
    let mut rounded = [1_000_000, 1_000].into_iter().map(|unit| last / unit * unit);
    let until = rounded.find(|until| *until > fitting.start.0).unwrap_or(last);

    let from = run.from.clone().unwrap_or_else(|| time_option(fitting.start.0));
    let options = ["--format", &name_of(format), "--from", &from, "--until", &time_option(until)];
    format!("narrow it:  {}", prepared.command_with_new_end("run", &options))
}

/// Writes a time exactly, as the value of an option.
fn time_option(nanos: u64) -> String {
    match nanos {
        _ if nanos.is_multiple_of(1_000_000) => format!("{}ms", nanos / 1_000_000),
        _ if nanos.is_multiple_of(1_000) => format!("{}us", nanos / 1_000),
        _ => format!("{nanos}ns"),
    }
}

/// Writes the clients' operations as a Jepsen history.
pub fn export_edn(invocation: &Invocation, run: &Run, opened: &RecordedRun) -> Result<(), CliError> {
    let calls = of_run(opened.judge.history(), opened.judge.cluster());
    write_to(&invocation.inputs, run.out.as_deref(), |out| Ok(out.clone().write_all(write_edn(&calls).as_bytes())?))
}
