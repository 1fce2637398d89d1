//! Diagrams of a trace alone, for the logs of other systems and for programs. A trace has no contents of messages, and no verdicts.

use super::cells::Medium;
use super::contents::Contents;
use super::conventions::Conventions;
use super::figure::{DiagramPart, Frame, Painting};
use super::in_force::in_force_words;
use super::mermaid::{first_surplus, write};
use super::model::{Diagram, Source};
use super::telling::{Script, Told, tell_reason};
use crate::page_head;
use pessimist_explain::{Chart, History};
use pessimist_node::{EventId, SimTime};
use pessimist_trace::{Exported, Trace};
use std::io::{self, Write};

/// Writes the diagram. Hovering over a step or a line describes it, if the viewer shows titles.
pub fn svg(run: &Exported<'_>, out: &mut dyn Write) -> io::Result<()> {
    let figure = with_diagram(run, run.shown().collect(), |diagram, source| {
        let slide = Painting::within(diagram, source, frame(run).room());
        slide.unwrap_or_else(|| Painting::wide(diagram, source)).figure(&frame(run))
    });
    out.write_all(figure.svg.as_bytes())?;
    out.flush()
}

/// Writes the diagram as a page without external resources.
pub fn html(run: &Exported<'_>, out: &mut dyn Write) -> io::Result<()> {
    let DiagramPart { markup, data } = DiagramPart::new(run);
    writeln!(out, "{}", page_head(&run.name, ":root{color-scheme:light dark}body{margin:0 0 90px}"))?;
    writeln!(
        out,
        "{markup}\n<script>\n{}\nmarkDiagram(document,{data});\n</script></body></html>",
        DiagramPart::SCRIPT
    )?;
    out.flush()
}

/// Writes a sequence diagram. Its arrows are level, so a message stands at its end, with the times of its sending and its end.
pub fn mermaid(run: &Exported<'_>, out: &mut dyn Write) -> io::Result<()> {
    out.write_all(mermaid_text(run, run.shown().collect()).as_bytes())?;
    out.flush()
}

/// Returns the time of the first event that makes a diagram longer than [`MERMAID_LIMIT`](super::MERMAID_LIMIT). Returns `None` if all
/// events fit.
pub fn mermaid_overflow(run: &Exported<'_>) -> Option<SimTime> {
    let events = run.shown().next()?.0..run.trace.len() as u32;
    let first = first_surplus(events, &mut |part| mermaid_text(run, part.map(EventId).collect()))?;
    Some(run.trace.record(first).time())
}

impl DiagramPart {
    pub fn new(run: &Exported<'_>) -> Self {
        let events = run.shown().collect();
        with_diagram(run, events, |diagram, source| Painting::wide(diagram, source).part_of_page(&frame(run)))
    }
}

fn mermaid_text(run: &Exported<'_>, events: Vec<EventId>) -> String {
    let frame = Frame { title: format!("{}: {}", run.name, run.title), ..frame(run) };
    with_diagram(run, events, |diagram, source| write(diagram, source, &frame))
}

fn frame(run: &Exported<'_>) -> Frame {
    let in_force = run.shown().next().map(|first| in_force_words(run.trace, &[], first, &[])).unwrap_or_default();
    Frame { title: run.title.clone(), in_force, caption: run.caption.join("; "), ..Frame::default() }
}

/// Draws a chain of events, however long it is.
pub fn tell_chain(trace: &Trace, chart: &Chart, medium: Medium) -> Told {
    let script = Script::of_reason(chart, usize::MAX, medium);
    with_source(trace, |source| tell_reason(source, chart, &script))
}

fn with_diagram<T>(run: &Exported<'_>, events: Vec<EventId>, paint: impl FnOnce(&Diagram, Source<'_>) -> T) -> T {
    with_source(run.trace, |source| paint(&Diagram::new(source, &Diagram::with_sends(run.trace, events)), source))
}

fn with_source<T>(trace: &Trace, paint: impl FnOnce(Source<'_>) -> T) -> T {
    paint(Source {
        trace,
        history: &History::from_trace(trace),
        conventions: &Conventions::from_trace(trace),
        contents: &Contents::default(),
        failures: &[],
        main: &[],
    })
}
