//! A relation as arrows between nodes on a ring, at the end of the run.

use super::{Drawn, Sheet};
use crate::diagram::Colour;
use crate::diagram::figure::shapes::*;
use crate::diagram::model::Fate;
use crate::gauges::Relation;
use pessimist_explain::{distinct, short_names};
use pessimist_node::{EventId, NodeId};
use pessimist_trace::{cut, plain};

/// Maximum numbers of nodes on a ring, and of messages that are drawn with them.
const MOST_NODES: usize = 16;
const MOST_MESSAGES: usize = 14;
/// Maximum number of nodes that have room for their roles and for long names.
const FEW_NODES: usize = 10;
/// The distance between parallel arrows.
const APART: f64 = 11.0;

/// The line of a second kind of messages.
const LONG_DASHES: &str = " stroke-dasharray=\"22 4\"";

/// Arrows that look alike.
struct Layer {
    meaning: String,
    colour: &'static str,
    thickness: f64,
    style: &'static str,
    links: Vec<(usize, usize)>,
}

pub fn draw(sheet: &Sheet<'_>) -> Option<Drawn> {
    let trace = sheet.source.trace;
    let cluster = trace.cluster();
    let relations = relations(sheet);
    if cluster.len() > MOST_NODES || relations.iter().all(|layer| layer.style == DASHED || layer.links.is_empty()) {
        return None;
    }

    let (width, height) = sheet.size;
    let mut svg = String::new();
    let mut boxes = Vec::new();
    for node in cluster.ids() {
        let (across, down) = on_ring(node.index(), cluster.len());
        let centre = (width * (0.38 + 0.29 * across), height / 2.0 + (height / 2.0 - 2.0 * LINE) * down);
        let lines = words(sheet, node);
        let area = Area::of_lines(centre, &lines).grown(7.0);

        let is_blamed = sheet.source.failures.iter().any(|failure| failure.blames(trace, node));
        let (ink, fill, edge) = if is_blamed { (PAPER, RED, RED) } else { (INK, PAPER, INK) };
        svg += &(rectangle(area, fill, edge) + &centred(centre, &lines, ink));
        boxes.push(area);
    }

    let mut drawn = Vec::new();
    for (row, layer) in (0..).zip(relations.iter().chain(&messages(sheet))) {
        for link in &layer.links {
            let parallel = drawn.iter().filter(|other| **other == link).count() as f64;
            let route = route(&boxes, *link, APART * (parallel + 0.5), (width * 0.38, height / 2.0));
            svg += &format!("<g class=\"link\">{}</g>\n", arrow(&route, layer.colour, layer.thickness, layer.style));
            drawn.push(link);
        }

        let (x, y) = (width * 0.76, height * 0.25 + 1.4 * LINE * f64::from(row));
        svg += &arrow(&[(x, y), (x + 44.0, y)], layer.colour, layer.thickness, layer.style);
        svg += &text((x + 54.0, y + TYPE / 3.0), &cut(&layer.meaning, 24, ".."), layer.colour, "");
    }

    Some(Drawn { svg, legend: format!("The state at {}.", trace.instant(sheet.samples.moments.last()?.event)) })
}

/// Returns a node's name, and its role if the roles differ.
fn words(sheet: &Sheet<'_>, node: NodeId) -> Vec<String> {
    let (cluster, roles) = (sheet.source.trace.cluster(), &sheet.samples.roles);
    let has_room = cluster.len() <= FEW_NODES;
    let letters = if has_room { 12 } else { 6 };

    let name = short_names(cluster.names(), letters, "..").swap_remove(node.index());
    let role = cut(&plain(roles[node.index()]), letters, "..");
    let is_down = sheet.source.history.status(node, EventId(u32::MAX)).has_crashed();
    if is_down || has_room && !role.is_empty() && distinct(roles).len() > 1 { vec![name, role] } else { vec![name] }
}

/// Returns the arrows of each relation at the end, and those that it had earlier.
fn relations(sheet: &Sheet<'_>) -> Vec<Layer> {
    let history: Vec<Vec<Relation>> =
        sheet.samples.moments.iter().map(|moment| Relation::all(&moment.gauges)).collect();
    let mut layers = Vec::new();

    for (index, Relation { name, links }) in history.last().into_iter().flatten().enumerate() {
        let earlier = history.iter().flatten().filter(|relation| relation.name == *name);
        let gone = distinct(earlier.flat_map(|relation| relation.links.clone()).filter(|link| !links.contains(link)));

        let (colour, thickness) = if index == 0 { (INK, 3.4) } else { (hex(Colour::nth(index + 2)), 2.4) };
        layers.push(Layer { meaning: name.clone(), colour, thickness, style: "", links: links.clone() });
        if !gone.is_empty() {
            layers.push(Layer {
                meaning: format!("earlier: {name}"),
                colour,
                thickness: 1.4,
                style: DASHED,
                links: gone,
            });
        }
    }
    layers
}

/// Returns the links on which each kind of message has arrived, if the run has few messages.
fn messages(sheet: &Sheet<'_>) -> Vec<Layer> {
    let all = sheet.diagram.messages.iter().filter(|message| message.from != message.to);
    let arrived: Vec<_> = all.filter(|message| matches!(message.fate, Fate::Arrived(_))).collect();
    let kinds = distinct(arrived.iter().map(|message| &message.label.kind));
    if arrived.len() > MOST_MESSAGES || kinds.len() > 2 {
        return Vec::new();
    }

    let layer = |(index, kind): (usize, &String)| {
        let own = arrived.iter().filter(|message| message.label.kind == *kind);
        let links = distinct(own.map(|message| (message.from.index(), message.to.index())));
        let (colour, style) = (hex(Colour::nth(index)), ["", LONG_DASHES][index]);
        Layer { meaning: format!("message {kind}"), colour, thickness: 1.8, style, links }
    };
    kinds.into_iter().enumerate().map(layer).collect()
}

/// Returns the line from the edge of one box to that of another, moved aside. It bends towards the centre if a third box is in its way.
fn route(boxes: &[Area], (from, to): (usize, usize), aside: f64, centre: Point) -> Vec<Point> {
    let (start, end) = (boxes[from].centre(), boxes[to].centre());
    if from == to {
        let x = if start.0 < centre.0 { boxes[from].left } else { boxes[from].right };
        let out = x + (LINE + aside).copysign(x - start.0);
        return vec![(x, start.1 - 10.0), (out, start.1 - 10.0), (out, start.1 + 10.0), (x, start.1 + 10.0)];
    }

    let share = aside / distance(start, end);
    let [start, end] = [start, end].map(|(x, y)| (x - (end.1 - start.1) * share, y + (end.0 - start.0) * share));
    let is_blocked =
        (0..boxes.len()).any(|other| ![from, to].contains(&other) && boxes[other].is_crossed(start, end));
    let middle = between(between(start, end, 0.5), centre, if is_blocked { 0.4 } else { 0.0 });

    let edge = |inside: Point, area: Area| {
        let points = (0..100).map(|percent| between(middle, inside, f64::from(percent) / 100.0));
        let reach = area.grown(aside.max(8.0) * 0.8);
        points.take_while(|point| !Area::around(*point, 0.0, 0.0).overlaps(&reach)).last().unwrap_or(middle)
    };
    vec![edge(start, boxes[from]), middle, edge(end, boxes[to])]
}

/// Returns the position of a node on a circle with the radius 1, clockwise from the top. It is rounded, so that all platforms agree.
fn on_ring(node: usize, nodes: usize) -> (f64, f64) {
    let (sine, cosine) = (std::f64::consts::TAU * node as f64 / nodes as f64).sin_cos();
    ((sine * 1e4).round() / 1e4, (-cosine * 1e4).round() / 1e4)
}
