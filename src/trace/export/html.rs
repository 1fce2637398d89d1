//! The diagram as a page, or as part of one. Hovering over an event describes it and marks its causal past and future.

use super::Exported;
use super::diagram::Diagram;
use super::svg::{details, picture};
use crate::escape_xml;
use serde_json::json;
use std::io::{self, Write};

/// The past is blue, the future is orange with rings, and other events fade. The difference is also visible without colours.
const STYLE: &str = "\
#told{position:fixed;right:8px;bottom:8px;max-width:46em;color:CanvasText;font-family:ui-monospace,Menlo,Consolas,monospace;
background:Canvas;border:1px solid;padding:6px 10px;white-space:pre-wrap;font-size:12px;pointer-events:none}
.chosen .events,.chosen .message{opacity:.18}.chosen .past,.chosen .future,.chosen .here{opacity:1}
.past .dot{fill:#1b6fd1;stroke:#1b6fd1}.future .dot{fill:#fff;stroke:#d9730d;stroke-width:3}.here .dot{stroke-width:7}
.events{cursor:pointer}@media print{#told{display:none}}";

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
    /// Declares the function that makes the diagram react to the pointer.
    pub const SCRIPT: &'static str = SCRIPT;

    pub fn new(run: &Exported<'_>) -> Self {
        let diagram = Diagram::new(run);
        let trace = run.trace;
        let dot = |dot: &super::diagram::Dot| {
            let (first, last) = (dot.events[0], dot.events[dot.events.len() - 1]);
            json!({
                "node": trace.node(first).map(|node| node.index()),
                "first": trace.record(first).own(),
                "known": trace.vector(last),
                "text": details(run, dot).join("\n"),
            })
        };
        let dots: Vec<_> = diagram.dots.iter().map(dot).collect();
        let hint = "Point at an event: its past turns blue, its future is ringed, the rest fades.";
        let picture = picture(run, &diagram, false);
        DiagramPart {
            markup: format!("<style>{STYLE}</style>\n{picture}<div id=\"told\">{hint}</div>"),
            data: within_script(&serde_json::Value::from(dots).to_string()),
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
