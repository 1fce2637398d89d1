//! Finds a place for each label at which it covers nothing. A phase has its label in a margin, and other messages beside their arrows.

use super::layout::{Layout, MARGIN};
use super::shapes::{Area, LINE, Point, between, distance, widest};
use crate::diagram::Colour;
use crate::diagram::model::{Diagram, Message};
use pessimist_explain::distinct;
use pessimist_node::{SharedSort, SortedMap};
use pessimist_trace::width;

/// Minimum number of messages of one kind in a column that make a phase.
const PHASE: usize = 3;
/// Maximum number of letters of the different contents of a phase, as in `Kim/Lou`.
const MERGED_LETTERS: usize = 20;
/// The points of a line beside which a label is tried, as shares of its length.
const SHARES: [f64; 11] = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74, 0.18, 0.82, 0.1, 0.9];
/// The least distance of a label from its own arrows, and from others, for which it could be mistaken.
const CLEARANCES: (f64, f64) = (5.0, 10.0);
/// The width of the strips by which obstacles are found.
const STRIP: f64 = 200.0;

/// The corners of the line of each drawn message, by its index.
pub type Routes = SortedMap<usize, Vec<Point>>;

pub struct Placed {
    pub centre: Point,
    pub lines: Vec<String>,
    pub colour: Colour,
    /// For a label in a margin, the column after which its arrows begin.
    pub heads: Option<usize>,
}

#[derive(Default)]
pub struct Labels {
    pub placed: Vec<Placed>,
    /// The number of labels that have found no room.
    pub missing: usize,
}

/// Messages of one column that share a label.
struct Group {
    column: usize,
    messages: Vec<usize>,
    lines: Vec<String>,
    is_phase: bool,
}

#[derive(Clone, Copy)]
enum Obstacle {
    Text(Area),
    /// A part of the line of the message with this index.
    Arrow(usize, Point, Point),
}

struct Placer<'a> {
    layout: &'a Layout,
    routes: &'a Routes,
    strips: Vec<Vec<Obstacle>>,
}

pub fn place(diagram: &Diagram, layout: &Layout, routes: &Routes) -> Labels {
    let mut placer = Placer::new(layout, routes);
    let mut labels = Labels::default();

    for (fold, column) in diagram.folds.iter().zip(&layout.columns.folds) {
        let centre = (layout.gap_before(*column), layout.body.bottom + LINE * 0.7);
        let lines = vec![format!("+{}", fold.messages.len())];
        placer.take(Area::of_lines(centre, &lines));
        labels.placed.push(Placed { centre, lines, colour: Colour::default(), heads: None });
    }

    for group in groups(diagram, layout) {
        let Some(mut placed) = placer.find(&group) else {
            labels.missing += 1;
            continue;
        };
        if let [colour] = distinct(group.messages.iter().map(|index| diagram.messages[*index].colour))[..] {
            placed.colour = colour;
        }
        placer.take(Area::of_lines(placed.centre, &placed.lines));
        labels.placed.push(placed);
    }
    labels
}

/// Returns the groups of messages, the phases first.
fn groups(diagram: &Diagram, layout: &Layout) -> Vec<Group> {
    let mut kinds: SortedMap<(usize, &str), Vec<usize>> = SortedMap::new();
    for (index, message) in diagram.drawn_messages().filter(|(_, message)| !message.label.kind.is_empty()) {
        kinds.entry((layout.columns.of_step[&message.source], &message.label.kind)).or_default().push(index);
    }

    let mut groups = Vec::new();
    for (&(column, kind), indexes) in kinds.iter() {
        let messages: Vec<&Message> = indexes.iter().map(|index| &diagram.messages[*index]).collect();
        let mut head = vec![kind.to_owned()];

        if messages.len() >= PHASE {
            let details = merged_details(&messages);
            let lines = [std::mem::take(&mut head), details.clone().unwrap_or_default()].concat();
            let phases = kinds.iter().filter(|((other, _), all)| *other == column && all.len() >= PHASE);
            groups.push(Group { column, messages: indexes.clone(), lines, is_phase: phases.count() == 1 });
            if details.is_some() {
                continue;
            }
        }

        // Two arrows that have no node in common need a label each.
        let shares_node = |one: &Message, other: &Message| one.from == other.from || one.to == other.to;
        let mut open = indexes.clone();
        while let Some(first) = open.first().map(|index| &diagram.messages[*index]) {
            let is_alike = |other: &Message| other.label == first.label && shares_node(first, other);
            let messages = open.extract_if(.., |index| is_alike(&diagram.messages[*index])).collect();
            let lines = [head.clone(), first.label.details.clone()].concat();
            groups.push(Group { column, messages, lines, is_phase: false });
        }
    }

    groups.retain(|group| !group.lines.is_empty());
    groups.shared_sort_by_key(|group| !group.is_phase);
    groups
}

/// Returns details that are true of all these messages, such as `Kim/Lou` and `view 0`. Returns `None` if the colours of the arrows
/// would not say which has which.
fn merged_details(messages: &[&Message]) -> Option<Vec<String>> {
    let labels = distinct(messages.iter().map(|message| &message.label));
    if let [only] = labels[..] {
        return Some(only.details.clone());
    }

    let values = labels.iter().filter(|label| label.value.is_some()).map(|label| label.details[0].as_str());
    let values = distinct(values).join("/");
    let others = distinct(labels.iter().map(|label| &label.details[usize::from(label.value.is_some())..]));
    match others[..] {
        [common] if width(&values) <= MERGED_LETTERS => Some([&[values], common].concat()),
        _ => None,
    }
}

impl<'a> Placer<'a> {
    fn new(layout: &'a Layout, routes: &'a Routes) -> Self {
        let mut placer = Placer { layout, routes, strips: vec![Vec::new(); (layout.size.0 / STRIP) as usize + 1] };
        for (place, cell) in layout.cells.iter() {
            placer.take(layout.area(*place, cell));
        }
        for lane in &layout.lanes {
            placer.take(Area { left: 0.0, top: lane.y, bottom: lane.y, ..layout.body });
        }
        placer.take(Area { left: 0.0, right: layout.body.left, ..layout.body });

        for (message, route) in routes.iter() {
            for part in route.windows(2) {
                placer.add(part[0].0, part[1].0, Obstacle::Arrow(*message, part[0], part[1]));
            }
            placer.take(Area::around(route[route.len() - 1], 10.0, 10.0));
        }
        placer
    }

    fn strips_of(&self, left: f64, right: f64) -> std::ops::RangeInclusive<usize> {
        let strip = |x: f64| ((x / STRIP) as usize).min(self.strips.len() - 1);
        strip(left.min(right) - LINE)..=strip(left.max(right) + LINE)
    }

    fn add(&mut self, left: f64, right: f64, obstacle: Obstacle) {
        self.strips_of(left, right).for_each(|strip| self.strips[strip].push(obstacle));
    }

    fn take(&mut self, area: Area) {
        self.add(area.left, area.right, Obstacle::Text(area));
    }

    fn find(&self, group: &Group) -> Option<Placed> {
        let one_line = [group.lines.join(" ")];
        let beside = || self.beside(group, &group.lines).or_else(|| self.beside(group, &one_line));
        match group.is_phase {
            true => self.in_margin(group).or_else(beside),
            false => beside().or_else(|| self.in_margin(group)),
        }
    }

    /// Tries the margin that is nearer to the arrows, and then the other one. A phase prefers the top.
    fn in_margin(&self, group: &Group) -> Option<Placed> {
        let body = self.layout.body;
        let half = LINE * group.lines.len() as f64 / 2.0 + 5.0;
        let mut levels = [body.top - half, body.bottom + half];
        let route = &self.routes[&group.messages[0]];
        if !group.is_phase && between(route[0], route[1], 0.5).1 > body.centre().1 {
            levels.reverse();
        }

        let x = self.layout.gap_before(group.column + 1);
        let mut centres = [0.0, 14.0, -14.0].into_iter().flat_map(|shift| levels.map(|y| (x + shift, y)));
        let centre = centres.find(|centre| self.is_free(Area::of_lines(*centre, &group.lines), group))?;
        Some(Placed { centre, lines: group.lines.clone(), colour: Colour::default(), heads: Some(group.column) })
    }

    fn beside(&self, group: &Group, lines: &[String]) -> Option<Placed> {
        let (wide, high) = (widest(lines), LINE * lines.len() as f64);
        let (across, down) = (wide / 2.0 + CLEARANCES.0 + 1.0, high / 2.0 + CLEARANCES.0 + 1.0);

        for share in SHARES {
            for part in group.messages.iter().flat_map(|message| self.routes[message].windows(2)) {
                // The label moves away from the line, at a right angle, until its nearest corner is clear.
                let (from, to) = (part[0], part[1]);
                let length = distance(from, to).max(1.0);
                let normal = ((to.1 - from.1) / length, (from.0 - to.0) / length);
                let away = across * normal.0.abs() + down * normal.1.abs();

                let (x, y) = between(from, to, share);
                let centres = [away, -away].map(|away| (x + normal.0 * away, y + normal.1 * away));
                if let Some(&centre) = centres.iter().find(|at| self.is_free(Area::around(**at, wide, high), group)) {
                    return Some(Placed { centre, lines: lines.to_vec(), colour: Colour::default(), heads: None });
                }
            }
        }
        None
    }

    fn is_free(&self, area: Area, group: &Group) -> bool {
        let room = self.layout.body.grown(MARGIN);
        let is_inside = area.left >= 0.0 && area.right <= self.layout.size.0;
        if !is_inside || area.top < room.top || area.bottom > room.bottom {
            return false;
        }

        // Two labels side by side must not read as one.
        let spaced = Area { left: area.left - 6.0, right: area.right + 6.0, ..area }.grown(3.0);
        let is_in_the_way = |obstacle: &Obstacle| match *obstacle {
            Obstacle::Text(other) => spaced.overlaps(&other),
            Obstacle::Arrow(message, from, to) => {
                let clearance = if group.messages.contains(&message) { CLEARANCES.0 } else { CLEARANCES.1 };
                area.grown(clearance).is_crossed(from, to)
            }
        };
        !self.strips[self.strips_of(area.left, area.right)].iter().flatten().any(is_in_the_way)
    }
}
