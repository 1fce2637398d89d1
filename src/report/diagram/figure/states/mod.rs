//! Figures of the nodes' states, for scenarios whose `show` asks for a relation, chains or a queue.

mod chains;
mod curve;
mod ring;

use super::{Figure, Frame};
use crate::diagram::model::{Diagram, Source};
use crate::gauges::Samples;

/// These figures have little text, so it is larger.
const ZOOM: f64 = 1.5;

/// The input of a figure, and its room before it is enlarged.
struct Sheet<'a> {
    samples: &'a Samples,
    source: Source<'a>,
    /// The diagram of the whole run, if that is short.
    diagram: &'a Diagram,
    size: (f64, f64),
}

struct Drawn {
    svg: String,
    legend: String,
}

/// Returns `None` if the samples have nothing to draw, or too much for a slide.
pub fn figure(samples: &Samples, diagram: &Diagram, source: Source<'_>, frame: &Frame) -> Option<Figure> {
    let (width, height) = frame.room();
    let sheet = Sheet { samples, source, diagram, size: (width / ZOOM, height / ZOOM) };

    let mut pictures = [ring::draw, chains::draw, curve::draw].into_iter().filter_map(|draw| draw(&sheet));
    let Drawn { svg, mut legend } = pictures.next()?;
    if pictures.next().is_some() {
        legend += " `show` asks for further pictures; a slide has one.";
    }
    if !samples.is_complete {
        legend += &format!(" States were read at {} moments.", samples.moments.len());
    }
    Some(frame.around(&svg, sheet.size, ZOOM, &legend))
}
