//! The lengths of queues over true time, with the periods of faults.

use super::{Drawn, Sheet};
use crate::chart::Scale;
use crate::diagram::Colour;
use crate::diagram::figure::shapes::*;
use pessimist_explain::is_repair;
use pessimist_node::{EventId, Fault, fault_message};
use pessimist_trace::{cut, fault_clause, idle_fault, plain};

/// The lines of the curves. Further queues are counted.
const STYLES: [&str; 3] = ["", DASHED, DOTTED];

struct Plot {
    area: Area,
    seconds: Scale,
    lengths: Scale,
}

impl Plot {
    fn point(&self, seconds: f64, length: f64) -> Point {
        let Area { left, top, right, bottom } = self.area;
        (
            left + (right - left) * self.seconds.position(seconds),
            bottom - (bottom - top) * self.lengths.position(length),
        )
    }
}

pub fn draw(sheet: &Sheet<'_>) -> Option<Drawn> {
    let last = sheet.samples.moments.last()?.event;
    let curves = sheet.samples.curves(sheet.source.trace, last);
    let plot = Plot {
        area: Area { left: 90.0, top: 4.0 * LINE, right: sheet.size.0 - 60.0, bottom: sheet.size.1 - 1.6 * LINE },
        seconds: Scale::spanning(0.0, seconds(sheet, last)),
        // With at least four steps, no tick has a fraction.
        lengths: Scale::spanning(0.0, curves.first()?.highest().max(4) as f64),
    };
    let mut svg = faults(sheet, &plot, last) + &axes(&plot);

    for (index, (curve, style)) in curves.iter().zip(STYLES).enumerate() {
        let mut corners: Vec<Point> = Vec::new();
        for (event, length) in &curve.points {
            let (x, y) = plot.point(seconds(sheet, *event), *length as f64);
            corners.extend(corners.last().map(|(_, before)| (x, *before)));
            corners.push((x, y));
        }
        corners.dedup();

        let (colour, x) = (hex(Colour::nth(index)), plot.area.left + 380.0 * index as f64);
        svg += &(line(&corners, colour, 2.6, style) + &line(&[(x, LINE), (x + 30.0, LINE)], colour, 2.6, style));
        svg += &text((x + 38.0, LINE + TYPE / 3.0), &cut(&curve.name, 28, ".."), colour, BOLD);
    }

    let mut legend =
        "Left to right: true time. Shaded: a node is down or paused, or links are cut. Dashed upright line: a fault."
            .to_owned();
    if curves.len() > STYLES.len() {
        legend += &format!(" These are the longest {} of {} queues.", STYLES.len(), curves.len());
    }
    Some(Drawn { svg, legend })
}

fn seconds(sheet: &Sheet<'_>, event: EventId) -> f64 {
    sheet.source.trace.record(event).time().0 as f64 / 1e9
}

fn axes(plot: &Plot) -> String {
    let Area { left, top, right, bottom } = plot.area;
    let mut svg = line(&[(left, top), (left, bottom), (right, bottom)], PALE, 2.0, "");

    for tick in plot.lengths.ticks() {
        svg += &text((left - 10.0, plot.point(0.0, tick).1 + TYPE / 3.0), &format!("{tick:.0}"), INK, RIGHT_ALIGNED);
    }
    for tick in plot.seconds.ticks() {
        let words = format!("{} s", (tick * 1e6).round() / 1e6);
        svg += &text((plot.point(tick, 0.0).0, bottom + 1.3 * LINE), &words, INK, CENTRED);
    }
    svg
}

/// Marks each fault, and names it above the plot if there is room.
fn faults(sheet: &Sheet<'_>, plot: &Plot, last: EventId) -> String {
    let (trace, history) = (sheet.source.trace, sheet.source.history);
    let x = |event: EventId| plot.point(seconds(sheet, event), 0.0).0;
    let is_troubled = |event: EventId| {
        let is_silent = |node| history.status(node, event).silent_since.is_some();
        history.cut_at(event).is_some() || trace.cluster().ids().any(is_silent)
    };

    let lasting =
        trace.faults().iter().filter(|record| fault_message(&record.fault).is_none() && record.fault != Fault::Mark);
    let records: Vec<_> = lasting.filter(|record| idle_fault(trace, record.event).is_none()).collect();
    let mut svg = String::new();
    let mut free = 0.0;

    for (index, record) in records.iter().enumerate() {
        let left = x(record.event);
        if is_troubled(record.event) {
            let right = x(records.get(index + 1).map_or(last, |next| next.event));
            svg += &rectangle(Area { left, right, ..plot.area }, SAND, "none");
        }
        if is_repair(record) {
            continue;
        }

        svg += &line(&[(left, plot.area.top), (left, plot.area.bottom)], OCHRE, 1.0, DASHED);
        let words = plain(&fault_clause(trace, &record.fault, Some(record.event)));
        if left >= free && left + text_width(&words) <= sheet.size.0 {
            svg += &text((left, plot.area.top - 12.0), &words, INK, "");
            free = left + text_width(&words) + LINE;
        }
    }
    svg
}
