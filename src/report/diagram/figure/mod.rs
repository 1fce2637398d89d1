//! Figures in SVG, for a slide of 1920 by 1080 pixels.
//!
//! A space-time diagram passes through `columns`, `layout`, `placing`, `axis` and `painting`. `states` draws a relation, a curve or chains
//! instead, `moments` the nodes' values at a few moments, and `timeline` a window with time to scale.

mod axis;
mod columns;
mod layout;
pub(super) mod moments;
mod page;
mod painting;
mod placing;
pub(super) mod shapes;
pub(super) mod states;
mod straight;
pub(super) mod timeline;

pub use page::{DiagramPart, within_script};
pub(super) use painting::Painting;

use pessimist_trace::{escape_xml, plain};
use shapes::{BOLD, GREY, INK, OCHRE, PAPER, RED, TYPE, text, widest, wrapped};

const SLIDE: (f64, f64) = (1920.0, 1080.0);
/// The margin of the texts around a figure, and the height of its title.
const EDGE: f64 = 40.0;
const HEAD: f64 = 78.0;
/// The height of a line, as a multiple of its type.
const LEADING: f64 = 1.25;
/// The number of lines for a legend and for what is not drawn.
const LEGEND_LINES: usize = 3;
/// Maximum number of failures below a figure. Further ones are counted.
const MOST_FAILURES: usize = 2;
/// In dark mode the brightness is inverted, and the hues stay the same. In a page, a rule applies to all elements, so it selects by class.
const STYLE: &str =
    "@media screen and (prefers-color-scheme:dark){.pessimist-figure{filter:invert(.9) hue-rotate(180deg)}}";

pub struct Figure {
    pub svg: String,
    /// Whether it has the size of a slide. Otherwise it is larger, with the same type.
    pub is_slide: bool,
    /// A sentence on the part of the run that it leaves out; empty if there is none.
    pub omission: String,
}

/// The texts around a figure.
#[derive(Clone, Default)]
pub(super) struct Frame {
    pub title: String,
    /// A sentence on the faults that are in force, but began outside of the figure.
    pub in_force: String,
    pub failures: Vec<String>,
    pub lesson: String,
    pub omission: String,
    /// The command that draws the figure again, and the run's digest.
    pub caption: String,
}

struct TextLine {
    words: String,
    size: f64,
    colour: &'static str,
    style: &'static str,
}

impl Frame {
    /// Returns the room that the texts leave on a slide.
    pub fn room(&self) -> (f64, f64) {
        let lines: f64 = self.conclusions().iter().chain(&self.caption()).map(|line| line.size).sum();
        (SLIDE.0, SLIDE.1 - HEAD - LEADING * (lines + TYPE * (LEGEND_LINES + 1) as f64))
    }

    /// Puts the texts around elements of this size, and enlarges those.
    fn around(&self, body: &str, size: (f64, f64), zoom: f64, legend: &str) -> Figure {
        let width = (size.0 * zoom).max(SLIDE.0).round();
        let height = (size.1 * zoom + SLIDE.1 - self.room().1).round();

        let mut notes = paragraph(&format!("{} {legend}", self.omission), (TYPE, GREY, ""), LEGEND_LINES);
        notes.extend(self.caption());
        let texts = [
            write(&paragraph(&self.title, (34.0, INK, BOLD), 1), 4.0),
            write(&self.conclusions(), HEAD + size.1 * zoom + 6.0),
            write(&notes, height - 12.0 - LEADING * TYPE * notes.len() as f64),
        ];

        let svg = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\" \
             class=\"pessimist-figure\" font-family=\"Helvetica,Arial,'Liberation Sans',sans-serif\" font-size=\"{TYPE}\">\n\
             <desc>{}</desc>\n<style>{STYLE}</style>\n<rect width=\"{width}\" height=\"{height}\" fill=\"{PAPER}\"/>\n\
             <g transform=\"translate(0 {HEAD}) scale({zoom:.3})\">\n{body}</g>\n<g class=\"fixed\">\n{}</g>\n</svg>\n",
            escape_xml(&self.title),
            texts.concat(),
        );
        Figure { svg, is_slide: width <= SLIDE.0 && height <= SLIDE.1, omission: self.omission.clone() }
    }

    fn conclusions(&self) -> Vec<TextLine> {
        let mut failures = self.failures.clone();
        if failures.len() > MOST_FAILURES {
            failures[MOST_FAILURES - 1] += &format!(" (and {} more)", self.failures.len() - MOST_FAILURES);
        }

        let failures = failures.iter().take(MOST_FAILURES).flat_map(|text| paragraph(text, (24.0, RED, BOLD), 2));
        let in_force = paragraph(&self.in_force, (TYPE, OCHRE, BOLD), 3).into_iter();
        in_force.chain(failures).chain(paragraph(&self.lesson, (24.0, INK, ""), 3)).collect()
    }

    fn caption(&self) -> Vec<TextLine> {
        paragraph(&self.caption, (TYPE, GREY, ""), 3)
    }
}

/// Wraps a text to the width of a slide, in at most `most` lines.
fn paragraph(words: &str, (size, colour, style): (f64, &'static str, &'static str), most: usize) -> Vec<TextLine> {
    let bolder = if style == BOLD { 1.1 } else { 1.0 };
    let fits = |lines: &Vec<String>| widest(lines) * bolder * size / TYPE <= SLIDE.0 - 2.0 * EDGE;

    let words = plain(words.trim());
    let mut tries = (4..=24).rev().map(|tens| wrapped(&words, 10 * tens, most));
    let lines = tries.find(fits).unwrap_or_default().into_iter().filter(|line| !line.is_empty());
    lines.map(|words| TextLine { words, size, colour, style }).collect()
}

fn write(lines: &[TextLine], mut y: f64) -> String {
    let mut svg = String::new();
    for TextLine { words, size, colour, style } in lines {
        y += LEADING * size;
        svg += &text((EDGE, y), words, colour, &format!(" font-size=\"{size}\"{style}"));
    }
    svg
}
