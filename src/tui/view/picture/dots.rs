//! Draws a relation on a ring, and the curve of a queue or of a clock's error. Lines are made of Braille characters, each of which has 2 by 4 dots.

use super::{Nodes, State};
use crate::pane::Tone;
use crate::text::line;
use crate::view::paint::Canvas;
use pessimist_node::SortedMap;
use pessimist_report::diagram::cells::short_lane_names;
use pessimist_report::{Estimate, Relation};
use pessimist_trace::width;
use ratatui::layout::Rect;

/// Maximum width of a name on the ring.
const NAME: usize = 6;
/// Maximum number of nodes whose names have room at equal angles.
const FEW_NODES: usize = 10;
/// The width of the numbers beside a curve.
const SCALE: u16 = 7;

/// A position on the screen, in cells.
type Point = (f64, f64);

/// The dots of each cell, as the bits of its Braille character.
#[derive(Default)]
struct Dots(SortedMap<(u16, u16), (u32, Option<Tone>)>);

impl Dots {
    fn set(&mut self, (x, y): Point, tone: Tone) {
        const BITS: [[u32; 4]; 2] = [[0x01, 0x02, 0x04, 0x40], [0x08, 0x10, 0x20, 0x80]];
        let cell = self.0.entry((x as u16, y as u16)).or_default();
        *cell = (cell.0 | BITS[(x.fract() * 2.0) as usize][(y.fract() * 4.0) as usize], Some(tone));
    }

    fn draw(&self, canvas: &mut Canvas<'_>) {
        for (&(x, y), &(bits, tone)) in self.0.iter() {
            let glyph = char::from_u32(u32::from('⠀') + bits).unwrap_or(' ');
            canvas.put(x, y, glyph, canvas.toned(tone.unwrap_or(Tone::Plain)));
        }
    }
}

/// Returns a point for each dot of a straight line.
fn along(from: Point, to: Point) -> impl Iterator<Item = Point> {
    let (across, down) = (to.0 - from.0, to.1 - from.1);
    let dots = (2.0 * across.abs()).max(4.0 * down.abs()).ceil().max(1.0);
    (0..=dots as u32).map(move |dot| (from.0 + across * f64::from(dot) / dots, from.1 + down * f64::from(dot) / dots))
}

/// Returns the arrow that points from one place to another. A cell is about twice as high as it is wide.
fn head(from: Point, to: Point) -> char {
    let eighths = (2.0 * (to.1 - from.1)).atan2(to.0 - from.0) / std::f64::consts::FRAC_PI_4;
    ['→', '↘', '↓', '↙', '←', '↖', '↑', '↗'][(eighths.round() as i32).rem_euclid(8) as usize]
}

/// Draws the nodes on a ring, with their relations and the messages that have led to the cursor. The last line is the legend.
pub fn draw_ring(canvas: &mut Canvas<'_>, nodes: &Nodes<'_>, area: Rect) {
    let names = short_lane_names(nodes.cluster(), NAME);
    let places = places(Rect { height: area.height - 1, ..area }, &names);
    let centre = |node: usize| {
        let Rect { x, y, width, .. } = places[node];
        (f64::from(x) + f64::from(width) / 2.0, f64::from(y) + 0.5)
    };

    let way = |from: usize, to: usize| -> Vec<Point> {
        let is_inside =
            |&(x, y): &Point| [from, to].iter().any(|end| places[*end].contains((x as u16, y as u16).into()));
        along(centre(from), centre(to)).filter(|point| !is_inside(point)).collect()
    };

    // A message has only a few rings on its way, so that it is not taken for an edge.
    let (mut dots, mut heads, mut legend) = (Dots::default(), Vec::new(), Vec::new());
    for (from, to) in last_hops(nodes) {
        for (x, y) in way(from, to).into_iter().skip(3).step_by(7) {
            canvas.put(x as u16, y as u16, '∘', canvas.moving());
        }
    }

    for (index, Relation { name, links, .. }) in Relation::all(&nodes.scene.gauges).into_iter().enumerate() {
        let (tone, stride, sign) =
            if index == 0 { (Tone::Plain, 1, "⠒⠒") } else { (Tone::Doubtful, 2, "⠂⠂") };
        for (from, to) in links {
            let points = way(from, to);
            points.iter().step_by(stride).for_each(|point| dots.set(*point, tone));
            let (x, y) = points.last().map_or((places[to].x, places[to].y), |(x, y)| (*x as u16, *y as u16));
            heads.push((x, y, if from == to { '↻' } else { head(centre(from), centre(to)) }, tone));
        }
        legend.push((format!("{sign}→ {name}  "), tone));
    }

    dots.draw(canvas);
    heads
        .into_iter()
        .for_each(|(x, y, glyph, tone)| canvas.put(x, y, glyph, canvas.toned(tone).patch(canvas.bold())));
    for (node, (name, place)) in names.into_iter().zip(&places).enumerate() {
        let tone = if nodes.state(node) == State::Down { Tone::Faint } else { nodes.name(node).1 };
        canvas.line(place.x + 1, place.y, place.width, &line(name, tone));
    }
    legend.push(("∘ ∘ message".to_owned(), Tone::Moving));
    canvas.line(area.x + 1, area.bottom() - 1, area.width - 1, &legend);
}

/// Returns the cells of each name, with a blank on both sides. On a large ring, neighbours are equally many lines apart, because names are wide.
fn places(area: Rect, names: &[String]) -> Vec<Rect> {
    let count = names.len();
    let level = |from_top: f64| match count {
        ..=FEW_NODES => -(std::f64::consts::TAU * from_top / count as f64).cos(),
        _ => 4.0 * from_top / count as f64 - 1.0,
    };
    let lowest = level((count / 2) as f64).max(0.0);

    let place = |(node, name): (usize, &String)| {
        let from_top = node.min(count - node) as f64;
        let down = level(from_top);
        let across = (1.0 - down * down).sqrt() * if 2 * node < count { 1.0 } else { -1.0 };

        let wide = width(name) as u16 + 2;
        let x = f64::from(area.width - wide) * (1.0 + across) / 2.0;
        let y = f64::from(area.height - 1) * (1.0 + down) / (1.0 + lowest);
        Rect::new(area.x + (x + 0.499) as u16, area.y + (y + 0.499) as u16, wide, 1)
    };
    names.iter().enumerate().map(place).collect()
}

/// Returns the links of the messages that have led to the cursor's event, at most one for each node.
fn last_hops(nodes: &Nodes<'_>) -> Vec<(usize, usize)> {
    use pessimist_trace::EventKind::{Send, TimerFired};
    let trace = nodes.model.trace();
    let causes = std::iter::successors(Some(nodes.model.cursor), |id| trace.record(*id).cause());
    let since_timer = causes.take_while(|id| trace.record(*id).kind() != TimerFired);
    let sends = since_timer.filter(|id| trace.record(*id).kind() == Send).take(trace.cluster().len());
    sends.filter_map(|id| Some((trace.node(id)?.index(), trace.peer(id)?.index()))).collect()
}

/// Draws the longest queue up to the cursor, or else the worst estimates of the time. The width stands for the whole run, and the height for the largest value so far.
pub fn draw_curve(canvas: &mut Canvas<'_>, nodes: &Nodes<'_>, area: Rect) {
    let (model, trace) = (nodes.model, nodes.model.trace());
    let curves = model.samples.as_ref().map(|samples| samples.curves(trace, model.cursor)).unwrap_or_default();
    let Some(curve) = curves.into_iter().next().or_else(|| Estimate::worst_curve(trace, model.cursor)) else {
        return;
    };

    let plot = Rect::new(area.x + SCALE, area.y + 1, area.width - SCALE, area.height - 1);
    let (end, highest) = (model.show.session.end().0.max(1), curve.highest().max(1));
    let mut dots = Dots::default();
    let mut last: Option<Point> = None;
    for (event, length) in &curve.points {
        let x = f64::from(plot.x) + (f64::from(plot.width) - 0.1) * trace.record(*event).time().0 as f64 / end as f64;
        let y = f64::from(plot.y) + (f64::from(plot.height) - 0.1) * (1.0 - *length as f64 / highest as f64);
        let before = last.replace((x, y)).unwrap_or((x, y));
        let corner = if curve.is_gradual { before } else { (x, before.1) };
        along(before, corner).chain(along(corner, (x, y))).for_each(|point| dots.set(point, Tone::Moving));
    }
    dots.draw(canvas);

    let title = format!("{}, from 0 to {}", curve.name, trace.instants().instant(model.show.session.end()));
    canvas.text(plot.x, area.y, plot.width, &title, canvas.faint());
    canvas.fill(Rect { x: plot.x - 1, width: 1, ..plot }, '│', canvas.faint());
    canvas.text_right(plot.x, plot.y, &format!("{highest} ┤"), canvas.faint());
    canvas.text_right(plot.x, plot.bottom() - 1, "0 ┤", canvas.faint());
}
