//! The geometry of a figure. Lanes are horizontal, notes are boxes in the columns, and arrows run between the columns.

use super::columns::Columns;
use super::shapes::{Area, GLUE, LINE, Point, text_width, widest, with_whole_vectors, wrapped};
use super::straight::FEW_LANES;
use crate::diagram::model::{Diagram, Fate, Source};
use crate::diagram::network::{group_by_side, partition};
use crate::diagram::notes::{Weight, first_clause};
use pessimist_explain::{distinct, short_names};
use pessimist_node::{NodeId, SortedMap, SortedSet};
use pessimist_trace::{lane_name, width, wrap};

/// The height of the margins above and below the lanes, which have three lines for the label of a phase.
pub const MARGIN: f64 = 3.0 * LINE + 6.0;
/// The least widths of a gap with arrows, of one with a fold, and of any other.
const ARROW_GAP: f64 = 46.0;
const FOLD_GAP: f64 = 56.0;
const EMPTY_GAP: f64 = 10.0;
/// The room around the text of a box, and the least room between the boxes of two lanes.
const PADDING: f64 = 6.0;
const CORRIDOR: f64 = 22.0;
/// The distance between two lanes if the height is free, and the largest one.
const PITCHES: (f64, f64) = (112.0, 300.0);
/// The numbers of letters in a line of a box, in the order in which they are tried.
const BOX_LETTERS: [usize; 5] = [8, 10, 12, 15, 19];
/// The wider lines for a box with a long vector, and for one that decides a failure.
const WIDE_LETTERS: [usize; 4] = [24, 29, 34, 40];
/// The same number for the lines of a log, and maximum number of letters of a name.
const LOG_LETTERS: usize = 40;
const NAME_LETTERS: usize = 24;
/// The largest factors by which a small figure and its gaps grow.
const MOST_ZOOM: f64 = 1.8;
const MOST_STRETCH: f64 = 3.5;

pub struct Lane {
    pub node: NodeId,
    pub name: String,
    pub y: f64,
}

/// The steps of one node in one column.
pub struct Cell {
    pub steps: Vec<usize>,
    /// The step that it shows.
    pub shown: usize,
    pub lines: Vec<String>,
}

/// A change of the usual layout that makes room for a straight arrow.
#[derive(Clone, Copy)]
pub enum Adjustment {
    None,
    /// The gap after this column gets this share of all free room in addition.
    WiderGap(usize, f64),
    /// This lane changes places with the one above it.
    LaneUp(usize),
}

pub struct Layout {
    pub columns: Columns,
    pub lanes: Vec<Lane>,
    pub cells: SortedMap<(usize, NodeId), Cell>,
    /// The left and the right edge of each column.
    pub spans: Vec<(f64, f64)>,
    pub pitch: f64,
    /// The area of the lanes and their boxes, without names and margins.
    pub body: Area,
    /// The size of the whole, before it is enlarged by `zoom`.
    pub size: (f64, f64),
    pub zoom: f64,
    /// The share of the room that labels wish for which they have, up to 1.
    pub ease: f64,
}

impl Layout {
    /// Lays out the notes of at least this weight. Without a `room`, the figure is as large as it needs to be; with one, returns `None`
    /// if it does not fit.
    pub fn new(
        diagram: &Diagram,
        source: Source<'_>,
        least: Weight,
        room: Option<(f64, f64)>,
        adjustment: Adjustment,
    ) -> Option<Self> {
        let mut lanes = lanes(diagram, source, least);
        if let Adjustment::LaneUp(lane) = adjustment {
            lanes.swap(lane - 1, lane);
        }

        let count = lanes.len().max(1) as f64;
        let margins = 2.0 * MARGIN + LINE;
        let most_pitch = room.map_or(PITCHES.0, |(_, height)| (height - margins + CORRIDOR) / count);
        let box_lines = (1..=3).rfind(|lines| box_height(*lines) + CORRIDOR <= most_pitch)?;

        let columns = Columns::new(diagram, source.trace, least);
        let cells = cells(diagram, source, &columns, least, box_lines);
        let mut widths = vec![EMPTY_GAP; columns.count];
        for ((column, _), cell) in cells.iter() {
            widths[*column] = widths[*column].max(widest(&cell.lines) + 2.0 * PADDING);
        }

        // Names are bold, which takes a tenth more.
        let left = 44.0 + lanes.iter().map(|lane| 1.1 * text_width(&lane.name)).fold(0.0, f64::max);
        let mut gaps = gaps(diagram, &columns);
        let needed = left + 2.0 * ARROW_GAP + widths.iter().chain(gaps.iter().map(|gap| &gap.least)).sum::<f64>();
        let wished: f64 = gaps.iter().map(|gap| gap.wished).sum();
        let natural = (needed + wished, margins + box_height(box_lines) + PITCHES.0 * (count - 1.0));

        let room = Some(room.unwrap_or(natural)).filter(|room| needed <= room.0)?;
        let zoom = (room.0 / natural.0).min(room.1 / natural.1).clamp(1.0, MOST_ZOOM);
        let size = (room.0 / zoom, room.1 / zoom);
        let stretch = ((size.0 - needed + 1.0) / (wished + 1.0)).min(MOST_STRETCH);

        if let Adjustment::WiderGap(gap, share) = adjustment {
            gaps.iter_mut().for_each(|gap| gap.wished *= 1.0 - share);
            gaps[gap].wished += share * wished;
        }

        let mut spans = Vec::new();
        let mut x = left + ARROW_GAP / 2.0;
        for (width, gap) in widths.iter().zip(&gaps) {
            spans.push((x, x + width));
            x += width + gap.least + gap.wished * stretch;
        }

        let pitch = ((size.1 - margins - box_height(box_lines)) / (count - 1.0).max(1.0)).min(PITCHES.1);
        let height = pitch * (count - 1.0) + box_height(box_lines);
        let top = (size.1 - LINE - height) / 2.0;
        for (index, lane) in lanes.iter_mut().enumerate() {
            lane.y = top + box_height(box_lines) / 2.0 + pitch * index as f64;
        }

        let body = Area { left, top, right: x + ARROW_GAP / 2.0, bottom: top + height };
        Some(Layout { columns, lanes, cells, spans, pitch, body, size, zoom, ease: stretch.min(1.0) })
    }

    pub fn y(&self, node: NodeId) -> f64 {
        self.lanes.iter().find(|lane| lane.node == node).map_or(0.0, |lane| lane.y)
    }

    pub fn area(&self, (column, node): (usize, NodeId), cell: &Cell) -> Area {
        let (left, right) = self.spans[column];
        Area::around(((left + right) / 2.0, self.y(node)), right - left, box_height(cell.lines.len()))
    }

    /// Returns the middle of the gap before a column.
    pub fn gap_before(&self, column: usize) -> f64 {
        (self.spans[column - 1].1 + self.spans[column].0) / 2.0
    }

    /// Returns the corners of a message's line. If no straight line is free, a slow one goes around the boxes, between two lanes.
    pub fn route(&self, diagram: &Diagram, index: usize) -> Vec<Point> {
        let message = &diagram.messages[index];
        let (first, last) = self.columns.of_message(diagram, index);
        let start = (self.spans[first].1, self.y(message.from));
        let mut end = (self.spans[last].0, self.y(message.to));

        let is_own = message.from == message.to;
        let goes_down = if is_own { self.lanes[0].node == message.from } else { end.1 > start.1 };
        // Lines in the same corridor lie a little apart.
        let shift = 5.0 * ((index % 3) as f64 - 1.0);
        let aside = (self.pitch / 2.0 + shift) * if goes_down { 1.0 } else { -1.0 };
        let corridors = [end.1 + if is_own { aside } else { -aside }, start.1 + aside];

        if !matches!(message.fate, Fate::Arrived(_)) {
            end = (end.0 - 14.0, end.1 + 0.6 * (corridors[0] - end.1));
        }
        if last == first + 1 {
            let bend = is_own.then_some(((start.0 + end.0) / 2.0, start.1 + aside.clamp(-LINE, LINE)));
            return [Some(start), bend, Some(end)].into_iter().flatten().collect();
        }

        let mut routes = if is_own { Vec::new() } else { vec![vec![start, end]] };
        if !is_own && self.lanes.len() <= FEW_LANES && matches!(message.fate, Fate::Arrived(_)) {
            // A flat line passes the boxes beside its ends only if it leaves and meets the edges that face each other.
            let starts = self.facing_edge((first, message.from), goes_down);
            let ends = self.facing_edge((last, message.to), !goes_down);
            let from_each = |end: Point| {
                [start].into_iter().chain(starts.iter().rev().copied()).map(move |start| vec![start, end])
            };
            routes.extend([end].into_iter().chain(ends.first().copied()).flat_map(from_each));
        }
        for y in corridors {
            let (out, back) = ((self.spans[first + 1].0 - 4.0, y), (self.spans[last - 1].1 + 4.0, y));
            routes.extend([vec![start, out, end], vec![start, back, end], vec![start, out, back, end]]);
        }

        let passed = self.cells.iter().filter(|((column, _), _)| first < *column && *column < last);
        let boxes: Vec<Area> = passed.map(|(place, cell)| self.area(*place, cell).grown(3.0)).collect();
        let is_free = |part: &[Point]| !boxes.iter().any(|area| area.is_crossed(part[0], part[1]));
        let best = routes.iter().position(|route| route.windows(2).all(is_free));
        routes.swap_remove(best.unwrap_or(routes.len() - 1))
    }

    /// Returns three points on the lower or the upper edge of a box, from left to right. A step without words has no box.
    fn facing_edge(&self, place: (usize, NodeId), is_lower: bool) -> Vec<Point> {
        let Some(cell) = self.cells.get(&place).filter(|cell| !cell.lines.is_empty()) else { return Vec::new() };
        let area = self.area(place, cell);
        let y = if is_lower { area.bottom } else { area.top };
        vec![(area.left + PADDING, y), (area.centre().0, y), (area.right - PADDING, y)]
    }
}

fn box_height(lines: usize) -> f64 {
    LINE * lines as f64 + PADDING
}

/// Returns the lanes of the nodes that take part, without positions. The sides of the first partition stand together.
fn lanes(diagram: &Diagram, source: Source<'_>, least: Weight) -> Vec<Lane> {
    let cluster = source.trace.cluster();
    let receivers = diagram.drawn_messages().map(|(_, message)| message.to);
    let used: SortedSet<NodeId> = diagram.drawn_steps(least).map(|(_, step)| step.node).chain(receivers).collect();
    let mut nodes = source.conventions.lanes.clone();
    nodes.retain(|node| used.is_empty() || used.contains(node));

    let mut cuts = diagram.steps.iter().filter_map(|step| source.history.cut_at(step.event));
    if let Some(sides) = cuts.find_map(|cut| partition(source.trace, cut)) {
        group_by_side(&mut nodes, &sides);
    }

    // The hosts of a log keep their names, which nobody has chosen for a slide.
    let names = if source.trace.is_timed() {
        short_names(
            &cluster.ids().map(|node| lane_name(cluster, node).to_owned()).collect::<Vec<_>>(),
            NAME_LETTERS,
            "..",
        )
    } else {
        cluster.names().to_vec()
    };
    nodes.into_iter().map(|node| Lane { node, name: names[node.index()].clone(), y: 0.0 }).collect()
}

fn cells(
    diagram: &Diagram,
    source: Source<'_>,
    columns: &Columns,
    least: Weight,
    most_lines: usize,
) -> SortedMap<(usize, NodeId), Cell> {
    let mut cells = SortedMap::new();
    for (&index, &column) in columns.of_step.iter() {
        let step = &diagram.steps[index];
        let empty = Cell { steps: Vec::new(), shown: index, lines: Vec::new() };
        let cell = cells.entry((column, step.node)).or_insert(empty);
        cell.steps.push(index);

        if step.acts(least) && !columns.surplus.contains(&index) {
            cell.shown = index;
            let words = step.words(if step.is_blamed { Weight::Timer } else { least });
            if let Some(lines) = step.name.as_ref().and_then(|name| named_lines(name, &words, most_lines)) {
                cell.lines = lines;
                continue;
            }

            cell.lines = match words[..] {
                [] if step.is_blamed => vec!["!".to_owned()],
                [] => Vec::new(),
                [line] if !source.trace.is_timed() && width(line) > LOG_LETTERS => {
                    wrapped(line, LOG_LETTERS, most_lines)
                }
                [line] if !source.trace.is_timed() => vec![line.to_owned()],
                ref words if step.is_blamed => blamed_lines(words, most_lines),
                ref words => box_lines(words, most_lines, least == Weight::Main),
            };
        }
    }
    cells
}

/// Puts the name of an event above its notes. Returns `None` if the notes would not stay whole.
fn named_lines(name: &str, notes: &[&str], most: usize) -> Option<Vec<String>> {
    let text = with_whole_vectors(&notes.join(", "), WIDE_LETTERS[WIDE_LETTERS.len() - 1]);
    let lines = narrowest(&text, box_letters(&text), most - 1)?;
    Some([vec![name.to_owned()], lines].concat())
}

/// Wraps the notes of a step that decides a failure. Their values are the evidence, so the box grows before it loses any.
fn blamed_lines(notes: &[&str], most: usize) -> Vec<String> {
    let widest = WIDE_LETTERS[WIDE_LETTERS.len() - 1];
    let text = with_whole_vectors(&notes.join(", "), widest);
    narrowest(&text, widest, most).unwrap_or_else(|| wrapped(&text, widest, most))
}

/// Wraps the notes of a step into a narrow box. If they are too long, or the figure `is_crowded`, a long note keeps only its first clause.
fn box_lines(notes: &[&str], most: usize, is_crowded: bool) -> Vec<String> {
    let longest_vector = WIDE_LETTERS[WIDE_LETTERS.len() - 1];
    let notes: Vec<String> = notes.iter().map(|note| with_whole_vectors(note, longest_vector)).collect();
    let clauses = distinct(notes.iter().map(|note| first_clause(note)));
    let shortest = match &clauses[..] {
        [first, _, ..] => format!("{} ..", first.trim_end_matches(" ..")),
        _ => clauses.join(""),
    };

    let texts = [notes.join(", "), clauses.join(", "), shortest.clone()];
    let mut tries = texts.iter().skip(usize::from(is_crowded));
    let lines = tries.find_map(|text| narrowest(text, box_letters(text), most));
    lines.unwrap_or_else(|| wrapped(&shortest, box_letters(&shortest), most))
}

/// Returns the maximum number of letters in a line of an ordinary box. Only a vector makes it larger.
fn box_letters(text: &str) -> usize {
    let vectors = text.split(' ').filter(|word| word.contains(GLUE));
    vectors.map(width).fold(BOX_LETTERS[BOX_LETTERS.len() - 1], usize::max)
}

/// Wraps a text as narrowly as `most` lines allow, without breaking a word. Returns `None` if that needs lines of more than `widest` letters.
fn narrowest(text: &str, widest: usize, most: usize) -> Option<Vec<String>> {
    let longest_word = text.split(' ').map(width).max().unwrap_or(0);
    let steps = BOX_LETTERS.into_iter().chain(WIDE_LETTERS).filter(|letters| *letters < widest);
    let widths = steps.chain([widest]).filter(|letters| longest_word <= *letters);

    let lines = widths.map(|letters| wrap(text, letters, letters)).find(|lines| lines.len() <= most)?;
    Some(lines.iter().map(|line| line.replace(GLUE, " ")).collect())
}

/// The room after a column.
#[derive(Clone)]
struct Gap {
    least: f64,
    /// The further room in which its labels fit beside their arrows.
    wished: f64,
}

fn gaps(diagram: &Diagram, columns: &Columns) -> Vec<Gap> {
    let mut gaps = vec![Gap { least: EMPTY_GAP, wished: EMPTY_GAP }; columns.count];
    let mut labels = vec![SortedSet::new(); columns.count];

    for (index, message) in diagram.drawn_messages() {
        let (first, last) = columns.of_message(diagram, index);
        gaps[last - 1].least = gaps[last - 1].least.max(ARROW_GAP * 0.7);
        labels[first].insert(&message.label);

        let label = widest(&message.label.details).max(text_width(&message.label.kind));
        let wished = label * (0.4 + 0.4 * labels[first].len().min(4) as f64);
        gaps[first] = Gap { least: ARROW_GAP, wished: gaps[first].wished.max(wished) };
    }

    for column in &columns.folds {
        gaps[column - 1].least = FOLD_GAP;
    }
    gaps
}
