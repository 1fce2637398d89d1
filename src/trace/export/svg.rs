//! A space-time diagram as an SVG file, or as a page on which hovering over an event describes it and marks its causal past and future.

use super::diagram::{AXIS, Area, Diagram, Dot, End, LINE_HEIGHT, Label, MARGIN, TOP, Way};
use super::{Exported, event_words};
use crate::escape_xml;
use pessimist_node::{EventId, SimTime};
use serde_json::json;
use std::fmt::Write as _;
use std::io::{self, Write};

/// Writes the diagram. Hovering over a dot or a line describes it, if the viewer shows titles.
pub fn svg(run: &Exported<'_>, out: &mut dyn Write) -> io::Result<()> {
    out.write_all(picture(run, &Diagram::new(run), true).as_bytes())?;
    out.flush()
}

/// Every difference in colour is also one in shape, so that the diagram works in grey: lost messages are dashed and end in a cross,
/// faults are squares, timers are rings, and the lane of a node that is down is dashed. Text has a translucent background, so that
/// lines remain visible below it. In dark mode the brightness is inverted and the hues stay the same.
const STYLE: &str = "\
text{font:11px ui-monospace,Menlo,Consolas,monospace;fill:#111}.title{font-size:17px;font-weight:bold}
.name{font-size:14px;font-weight:bold;text-anchor:middle}.stamp{font-size:12px;font-weight:bold}
.axis,.kind text{fill:#444}.lane{stroke:#333;stroke-width:1.5}.down{stroke:#fff;stroke-width:7}
.downline{stroke:#999;stroke-width:1.5;stroke-dasharray:2 6}.paused{fill:#fff;stroke:#333;stroke-dasharray:6 3}
.way{stroke:#1b4f8a;stroke-width:1.2;fill:none}.lost{stroke:#a11;stroke-dasharray:5 3}.under-way{stroke-dasharray:1 4}
.cross{stroke:#a11;stroke-width:2;fill:none}.dot{fill:#111;stroke:#111;stroke-width:1.5}.timer{fill:#fff}.fault{fill:#a11;stroke:#a11}
.paper{fill:#fff;fill-opacity:.7}.lead{stroke:#999;stroke-width:.7;fill:none}.across{stroke:#a11;stroke-dasharray:10 4}
.break{stroke:#777;stroke-dasharray:1 3}
@media screen and (prefers-color-scheme:dark){svg{filter:invert(.9) hue-rotate(180deg)}}";

/// Returns the diagram as an `svg` element, with or without titles for hovering.
fn picture(run: &Exported<'_>, diagram: &Diagram, titles: bool) -> String {
    let mut page = String::new();
    let height = diagram.bottom + 24.0 + 18.0 * diagram.below.len() as f64;
    let width = diagram.width;
    let _ = writeln!(
        page,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width:.0}\" height=\"{height:.0}\" viewBox=\"0 0 {width:.0} {height:.0}\">"
    );
    let _ = writeln!(page, "<style>{STYLE}</style>\n<rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>");
    let _ = writeln!(page, "{}", text("title", MARGIN, 26.0, &run.title));
    let axis_title = match run.trace.is_timed() {
        true => "True time runs down, in seconds: no node sees it.",
        false => "Causes are above their effects. Times are unknown; lines are implied by the clocks.",
    };
    let _ = writeln!(page, "{}", text("axis", MARGIN, 44.0, axis_title));
    axis(&mut page, diagram);
    lanes(&mut page, diagram);
    for way in &diagram.ways {
        message(&mut page, run, diagram, way, titles);
    }
    for label in &diagram.kinds {
        let _ = writeln!(page, "<g class=\"kind\">{}</g>", lines(label));
    }
    for label in &diagram.labels {
        let (x, y) = label.at;
        let middle = label.area.top + LINE_HEIGHT / 2.0;
        if (middle - y).abs() > 1.0 {
            let (corner, left) = (x + 7.0, label.area.left);
            let _ = writeln!(page, "<path class=\"lead\" d=\"M{x:.1} {y:.1}L{corner:.1} {middle:.1}H{left:.1}\"/>");
        }
        let _ = writeln!(page, "<g>{}</g>", lines(label));
    }
    for (index, dot) in diagram.dots.iter().enumerate() {
        self::dot(&mut page, run, index, dot, titles);
    }
    for (number, line) in diagram.below.iter().enumerate() {
        let y = diagram.bottom + 24.0 + 18.0 * number as f64;
        let _ = writeln!(page, "{}", text("axis", MARGIN, y, line));
    }
    page.push_str("</svg>\n");
    page
}

fn text(class: &str, x: f64, y: f64, words: &str) -> String {
    format!("<text class=\"{class}\" x=\"{x:.1}\" y=\"{y:.1}\" xml:space=\"preserve\">{}</text>", escape_xml(words))
}

fn axis(page: &mut String, diagram: &Diagram) {
    for (y, time) in &diagram.ticks {
        let _ = writeln!(page, "{}", text("axis", MARGIN, y + 4.0, &seconds(*time)));
    }
    let end = diagram.width;
    for (y, gap) in &diagram.scale.breaks {
        let _ = writeln!(page, "<path class=\"break\" d=\"M{AXIS} {y:.1}H{end:.1}\"/>");
        let _ = writeln!(page, "{}", text("axis", MARGIN, y + 4.0, &short_span(*gap)));
    }
}

/// Formats a shortened period for the axis: `148 ms..`.
fn short_span(nanos: u64) -> String {
    let (number, unit) = match nanos {
        0..1_000 => (nanos, "ns"),
        1_000..1_000_000 => (nanos / 1_000, "us"),
        1_000_000..10_000_000_000 => (nanos / 1_000_000, "ms"),
        _ => (nanos / 1_000_000_000, "s"),
    };
    format!("{number} {unit}..")
}

fn lanes(page: &mut String, diagram: &Diagram) {
    let bottom = diagram.bottom;
    for (x, name) in &diagram.lanes {
        let _ = writeln!(page, "{}", text("name", *x, TOP - 20.0, name));
        let _ = writeln!(page, "<path class=\"lane\" d=\"M{x:.1} {:.1}V{bottom:.1}\"/>", TOP - 12.0);
    }
    for y in &diagram.across {
        let _ = writeln!(page, "<path class=\"across\" d=\"M{AXIS} {y:.1}H{:.1}\"/>", diagram.width);
    }
    for (trouble, x) in &diagram.troubles {
        let (from, to) = (diagram.scale.y(trouble.from), diagram.scale.y(trouble.to));
        if trouble.is_down {
            let path = format!("M{x:.1} {from:.1}V{to:.1}");
            let _ = writeln!(page, "<path class=\"down\" d=\"{path}\"/><path class=\"downline\" d=\"{path}\"/>");
        } else {
            let (left, height) = (x - 4.0, to - from);
            let area = format!("x=\"{left:.1}\" y=\"{from:.1}\" width=\"8\" height=\"{height:.1}\"");
            let _ = writeln!(page, "<rect class=\"paused\" {area}/>");
        }
    }
}

fn message(page: &mut String, run: &Exported<'_>, diagram: &Diagram, way: &Way, titles: bool) {
    let ((x1, y1), (x2, y2)) = (way.from, way.to);
    let class = match way.end {
        End::Arrived => "way",
        End::Lost => "way lost",
        End::UnderWay => "way under-way",
    };
    // A node's message to itself is a curve next to its lane.
    let path = if x1 == x2 {
        format!("M{x1:.1} {y1:.1}C{0:.1} {y1:.1} {0:.1} {y2:.1} {x2:.1} {y2:.1}", x1 - 30.0)
    } else {
        format!("M{x1:.1} {y1:.1}L{x2:.1} {y2:.1}")
    };
    let dot_index = |id: Option<EventId>| {
        let found = id.and_then(|id| diagram.dots.iter().position(|dot| dot.events.contains(&id)));
        found.map_or(-1, |index| index as i64)
    };
    let (sent, ended) = if titles { (0, 0) } else { (dot_index(Some(way.send)), dot_index(way.ended)) };
    let links = if titles { String::new() } else { format!(" data-s=\"{sent}\" data-r=\"{ended}\"") };
    let _ = write!(page, "<g class=\"message\"{links}><path class=\"{class}\" d=\"{path}\"/>");
    match way.end {
        End::Arrived => page.push_str(&arrow(way)),
        End::Lost => {
            let _ = write!(page, "<path class=\"cross\" d=\"M{:.1} {:.1}l8 8m0 -8l-8 8\"/>", x2 - 4.0, y2 - 4.0);
        }
        End::UnderWay => {}
    }
    if titles {
        let title = way.ended.map_or_else(
            || event_words(run.trace, way.send),
            |ended| format!("{}; {}", event_words(run.trace, way.send), event_words(run.trace, ended)),
        );
        let _ = write!(page, "<title>{}: {}</title>", way.send, escape_xml(&title));
    }
    page.push_str("</g>\n");
}

/// Returns the head of an arrow, in the direction of its line.
fn arrow(way: &Way) -> String {
    let ((x1, y1), (x2, y2)) = (way.from, way.to);
    let angle = if x1 == x2 { 0.0 } else { (y2 - y1).atan2(x2 - x1).to_degrees() };
    format!(
        "<path d=\"M-4 0l-8 -3.5v7z\" fill=\"#1b4f8a\" transform=\"translate({x2:.1} {y2:.1}) rotate({angle:.1})\"/>"
    )
}

/// Draws the lines of a label on their background.
fn lines(label: &Label) -> String {
    let Area { left, top, right, bottom } = label.area;
    let (width, height) = (right - left, bottom - top);
    let area = format!("x=\"{left:.1}\" y=\"{top:.1}\" width=\"{width:.1}\" height=\"{height:.1}\"");
    let mut drawn = format!("<rect class=\"paper\" {area}/>");
    for (number, line) in label.lines.iter().enumerate() {
        let y = top + LINE_HEIGHT * (number as f64 + 0.78);
        let class = if number < label.stamps { "stamp" } else { "told" };
        drawn.push_str(&text(class, left, y, line));
    }
    drawn
}

fn dot(page: &mut String, run: &Exported<'_>, index: usize, dot: &Dot, titles: bool) {
    let (x, y) = (dot.x, dot.y);
    let _ = write!(page, "<g class=\"events\" data-d=\"{index}\">");
    let _ = if dot.is_fault {
        write!(page, "<rect class=\"dot fault\" x=\"{:.1}\" y=\"{:.1}\" width=\"8\" height=\"8\"/>", x - 4.0, y - 4.0)
    } else {
        let class = if dot.is_timer { "dot timer" } else { "dot" };
        write!(page, "<circle class=\"{class}\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"3.5\"/>")
    };
    if titles {
        let _ = write!(page, "<title>{}</title>", escape_xml(&details(run, dot).join("\n")));
    }
    page.push_str("</g>\n");
}

/// Describes the events of a dot, one per line.
fn details(run: &Exported<'_>, dot: &Dot) -> Vec<String> {
    let trace = run.trace;
    let line = |id: &EventId| {
        let record = trace.record(*id);
        let cause = record.cause().map_or(String::new(), |cause| format!(", caused by {cause}"));
        format!("{id}  {}{cause}", event_words(run.trace, *id))
    };
    let mut lines: Vec<String> = dot.events.iter().map(line).collect();
    if let Some(last) = dot.events.last() {
        let record = trace.record(*last);
        let local = record.local().0;
        let sign = if local < 0 { "-" } else { "" };
        let own = seconds(SimTime(local.unsigned_abs()));
        if trace.is_timed() {
            lines.push(format!("true time {} s, own clock {sign}{own} s", seconds(record.time())));
        }
        let known = run.names().zip(trace.vector(*last)).map(|(name, count)| format!("{name}:{count}"));
        lines.push(format!("Lamport {}, vector {}", record.lamport(), known.collect::<Vec<_>>().join(" ")));
    }
    lines
}

/// Formats seconds with microseconds.
fn seconds(time: SimTime) -> String {
    format!("{}.{:06}", time.0 / 1_000_000_000, time.0 / 1_000 % 1_000_000)
}

/// The past is blue, the future is orange with rings, and other events fade. The difference is also visible without colours.
/// `#names` has the place of the names above the lanes, which ends 12 pixels above [`TOP`].
const PAGE_STYLE: &str = "\
#told{position:fixed;right:8px;bottom:8px;max-width:46em;color:CanvasText;font-family:ui-monospace,Menlo,Consolas,monospace;
background:Canvas;border:1px solid;padding:6px 10px;white-space:pre-wrap;font-size:12px;pointer-events:none}
.chosen .events,.chosen .message{opacity:.18}.chosen .past,.chosen .future,.chosen .here{opacity:1}
.past .dot{fill:#1b6fd1;stroke:#1b6fd1}.future .dot{fill:#fff;stroke:#d9730d;stroke-width:3}.here .dot{stroke-width:7}
.events{cursor:pointer}@media print{#told{display:none}}
svg{display:block}#names{position:sticky;top:0;z-index:1;margin:54px 0 -80px}
#line{stroke:#1b6fd1;stroke-width:9;opacity:.25}#now rect{fill:#1b6fd1}#now text{fill:#fff;font-weight:bold}";

/// Declares `markDiagram`.
const SCRIPT: &str = include_str!("diagram.js");

/// A diagram as part of a page.
pub struct DiagramPart {
    /// The elements, which belong in one place of the page or in a shadow tree.
    pub markup: String,
    /// The data for `markDiagram(root, data)` of [`DiagramPart::SCRIPT`], as JSON that is safe within a script.
    pub data: String,
}

impl DiagramPart {
    /// Declares the function that makes the diagram react to the pointer. It returns a function that marks a moment.
    pub const SCRIPT: &'static str = SCRIPT;

    pub fn new(run: &Exported<'_>) -> Self {
        let diagram = Diagram::new(run);
        let trace = run.trace;
        let dot = |dot: &Dot| {
            let (first, last) = (dot.events[0], dot.events[dot.events.len() - 1]);
            json!({
                "node": trace.node(first).map(|node| node.index()),
                "first": trace.record(first).own(),
                "known": trace.vector(last),
                "text": details(run, dot).join("\n"),
            })
        };
        let dots: Vec<_> = diagram.dots.iter().map(dot).collect();
        let scale: Vec<_> = diagram.scale.points.iter().map(|(time, y)| json!([time / 1000, *y as u32])).collect();
        let hint = "Point at an event: its past turns blue, its future is ringed, the rest fades.";
        let picture = picture(run, &diagram, false);
        DiagramPart {
            markup: format!("<style>{PAGE_STYLE}</style>\n{picture}<div id=\"told\">{hint}</div>"),
            data: within_script(&json!({ "dots": dots, "scale": scale }).to_string()),
        }
    }
}

/// Escapes JSON for use within a script, so that nothing in it ends the script or opens a comment.
pub fn within_script(json: &str) -> String {
    json.replace('<', "\\u003c")
}

/// Writes the diagram as a page without external resources.
pub fn html(run: &Exported<'_>, out: &mut dyn Write) -> io::Result<()> {
    let DiagramPart { markup, data } = DiagramPart::new(run);
    writeln!(out, "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">")?;
    writeln!(out, "<meta name=\"viewport\" content=\"width=device-width\">")?;
    let page = ":root{color-scheme:light dark}body{margin:0 0 90px}";
    writeln!(out, "<title>{}</title>\n<style>{page}</style></head><body>", escape_xml(&run.name))?;
    writeln!(out, "{markup}\n<script>\n{SCRIPT}\nmarkDiagram(document,{data});\n</script></body></html>")?;
    out.flush()
}
