//! Curves as a web page: the main measures, the picture, and all measures with their intervals.

use super::{Curves, Plotted, cell};
use crate::compare::card::html::STYLE;
use crate::compare::results::{Candidate, letter};
use crate::compare::table::bounds_text;
use crate::page::page_head;
use pessimist_trace::escape_xml;
use std::fmt::Write;

const OWN_STYLE: &str = "svg{max-width:100%;height:auto;margin-top:1.5em}.wide{overflow-x:auto}td+td{white-space:nowrap}.all{font-size:.85em}\n";

impl Curves {
    /// Returns a page that loads nothing and contains no script. Every text is escaped.
    pub fn html(&self, plotted: Plotted) -> String {
        let (heading, main) = (self.heading(), self.main_measures());
        let mut html = page_head(&heading, &format!("{STYLE}{OWN_STYLE}"));
        element(&mut html, "h1", &heading);
        element(&mut html, "p", &self.introduction().join(" "));

        for (index, curve) in self.curves().enumerate() {
            element(&mut html, "h2", &name(index, curve));
            let labels = main.iter().map(|measure| self.figure(*measure).words.to_owned());
            let mut rows = vec![[self.setting.clone()].into_iter().chain(labels).collect()];
            for (value, point) in self.point_labels(curve).into_iter().zip(curve) {
                let cells = main.iter().map(|measure| cell(&point.summaries[*measure]));
                rows.push([value].into_iter().chain(cells).collect());
            }
            table(&mut html, "wide", &rows);
        }
        html += &self.svg(plotted);

        element(&mut html, "h2", "All measures");
        element(
            &mut html,
            "p",
            "Each cell has the mean of the runs or a percentile of all operations, and its 95 % confidence interval in square brackets.",
        );
        let known = self.known_measures();
        for (index, curve) in self.curves().enumerate() {
            element(&mut html, "h3", &name(index, curve));
            let mut rows = vec![[vec![self.setting.clone()], self.point_labels(curve)].concat()];
            for measure in &known {
                let cells =
                    curve.iter().map(|point| &point.summaries[*measure]).map(|it| cell(it) + &bounds_text(it));
                rows.push([self.figure(*measure).words.to_owned()].into_iter().chain(cells).collect());
            }
            table(&mut html, "wide all", &rows);
        }
        element(&mut html, "p", &self.caveats(&known).join(" "));
        html + "</body></html>\n"
    }
}

fn name(index: usize, curve: &[Candidate]) -> String {
    format!("{}. {}", letter(index), curve[0].scenario_name())
}

fn element(html: &mut String, tag: &str, text: &str) {
    let _ = writeln!(html, "<{tag}>{}</{tag}>", escape_xml(text));
}

/// Writes a table whose first row is its head.
fn table(html: &mut String, class: &str, rows: &[Vec<String>]) {
    let _ = writeln!(html, "<div class=\"{class}\"><table>");
    for (index, row) in rows.iter().enumerate() {
        html.push_str("<tr>");
        row.iter().for_each(|cell| element(html, if index == 0 { "th" } else { "td" }, cell));
        html.push_str("</tr>\n");
    }
    html.push_str("</table></div>\n");
}
