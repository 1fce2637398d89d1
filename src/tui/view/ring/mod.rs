//! Draws the cluster as a ring, with the messages between its nodes. This is the first screen of a new user.

mod places;

use super::overview::role_and_term;
use super::paint::{Canvas, within};
use crate::model::Model;
use crate::model::scene::Scene;
use crate::pane::Pane;
use crate::panes::{Signal, caption, signals};
use crate::timeline::overview::sides;
use pessimist_node::{Cluster, NodeId, SortedMap};
use pessimist_scenario::NodePicture;
use pessimist_trace::width;
use places::{Look, Places};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::symbols::border;

/// Minimum heights of a panel for two and for three lines below the ring.
const CAPTION_HEIGHTS: (u16, u16) = (12, 24);

/// Draws the ring into a panel, below its title.
pub fn draw(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene, area: Rect) {
    let (ring, below) = parts(area);
    let lines = caption(model, usize::from(below.height));
    for (y, (line, tone)) in (below.y..below.bottom()).zip(&lines) {
        canvas.text(below.x, y, below.width, line, canvas.toned(*tone));
    }
    let cluster = model.trace().cluster();
    let Some(places) = places(ring, cluster) else {
        let text =
            format!("{} nodes are too many for a ring on this panel; o c shows them as a table.", cluster.len());
        canvas.text(ring.x, ring.y, ring.width, &text, canvas.plain());
        return;
    };
    if places.area != ring {
        canvas.text(ring.x, ring.bottom() - 1, ring.width, &standing(model, scene), canvas.plain());
    }
    Ring { model, scene, places }.draw(canvas);
}

/// Returns the node that the ring shows at a cell of the screen.
pub fn node_at(model: &Model, scene: &Scene, (x, y): (u16, u16)) -> Option<NodeId> {
    let panel = scene.layout.inspector.filter(|_| model.pane == Pane::Ring)?;
    let cluster = model.trace().cluster();
    let places = places(parts(within(panel)).0, cluster)?;
    cluster.ids().zip(places.nodes).find(|(_, node)| node.contains((x, y).into())).map(|(node, _)| node)
}

/// Splits a panel into the ring and the lines below it.
fn parts(area: Rect) -> (Rect, Rect) {
    let lines = 1 + u16::from(area.height >= CAPTION_HEIGHTS.0) + u16::from(area.height >= CAPTION_HEIGHTS.1);
    let ring = Rect { height: area.height - lines, ..area };
    (ring, Rect { y: ring.bottom(), height: lines, ..area })
}

/// Places the nodes. If there is no room for their roles, reserves the last line for a list of them.
fn places(ring: Rect, cluster: &Cluster) -> Option<Places> {
    let places = Places::new(ring, cluster)?;
    match places.look {
        Look::Name(_) => Places::new(Rect { height: ring.height - 1, ..ring }, cluster),
        _ => Some(places),
    }
}

/// Lists the names of the nodes that lead, are down or are paused.
fn standing(model: &Model, scene: &Scene) -> String {
    let cluster = model.trace().cluster();
    let listed = |state: State, word: &str| {
        let nodes =
            cluster.ids().zip(&scene.picture.nodes).filter(|(_, picture)| State::from_picture(picture) == state);
        let names: Vec<&str> = nodes.map(|(node, _)| cluster.name(node)).collect();
        (!names.is_empty()).then(|| format!("{} {word}: {}", state.sign(), names.join(" ")))
    };
    let lists = [listed(State::Leads, "leads"), listed(State::Down, "DOWN"), listed(State::Paused, "PAUSED")];
    lists.into_iter().flatten().collect::<Vec<_>>().join("   ")
}

/// The states of a node that are drawn differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Up,
    Leads,
    Paused,
    Down,
}

impl State {
    fn from_picture(picture: &NodePicture) -> State {
        match &picture.badge {
            None => State::Down,
            Some(_) if picture.paused => State::Paused,
            Some(badge) if badge.leads => State::Leads,
            Some(_) => State::Up,
        }
    }

    fn edges(self) -> border::Set<'static> {
        let (corner, flat, steep) = match self {
            State::Up => return border::ROUNDED,
            State::Leads => return border::DOUBLE,
            State::Paused => ("░", "░", "░"),
            State::Down => ("·", "╌", "┊"),
        };
        border::Set {
            top_left: corner,
            top_right: corner,
            bottom_left: corner,
            bottom_right: corner,
            vertical_left: steep,
            vertical_right: steep,
            horizontal_top: flat,
            horizontal_bottom: flat,
        }
    }

    /// Returns the symbol before its name if there is no room for words.
    fn sign(self) -> char {
        match self {
            State::Up => '●',
            State::Leads => '★',
            State::Paused => '░',
            State::Down => '✖',
        }
    }

    fn style(self, canvas: &Canvas<'_>) -> Style {
        match self {
            State::Up => canvas.plain(),
            State::Leads => canvas.good().patch(canvas.bold()),
            State::Paused => canvas.doubtful(),
            State::Down => canvas.bad(),
        }
    }
}

/// Maximum number of messages whose whole way is drawn. With more, only the last part of each way is drawn.
const MANY: usize = 12;
/// Length of that part, in cells.
const TAIL: usize = 10;
/// Maximum number of messages of one kind and sender that are labelled.
const NAMED: usize = 4;

/// Returns the index of a message's current cell on its way.
fn at(signal: &Signal<'_>, way: &[(u16, u16)]) -> usize {
    (signal.done * way.len().saturating_sub(1) as f64).round() as usize
}

/// Draws thin dots along the way of a message.
fn dots(canvas: &mut Canvas<'_>, way: &[(u16, u16)]) {
    let mut last: Option<(u16, u16)> = None;
    for &(x, y) in way {
        if last.is_none_or(|(before, line)| x.abs_diff(before) >= 2 || y != line) {
            canvas.put_under(x, y, '·', canvas.faint());
            last = Some((x, y));
        }
    }
}

/// Shortens a name to a width in cells. First removes the prefix that all names share.
fn short_name(cluster: &Cluster, name: &str, room: usize) -> String {
    if width(name) <= room {
        return name.to_owned();
    }
    let alike = |length: &usize| cluster.names().iter().all(|other| other.get(..*length) == name.get(..*length));
    let common = (1..name.len()).rev().filter(|length| name.is_char_boundary(*length)).find(alike).unwrap_or(0);
    match width(&name[common..]) <= room {
        true => name[common..].to_owned(),
        false => super::space::short_name(cluster, name, room),
    }
}

struct Ring<'a> {
    model: &'a Model<'a>,
    scene: &'a Scene,
    places: Places,
}

impl Ring<'_> {
    fn draw(&self, canvas: &mut Canvas<'_>) {
        let signals = signals(self.model, self.scene);
        let ways: Vec<_> = signals.iter().map(|signal| self.places.way(signal.from, signal.to)).collect();
        for (signal, way) in signals.iter().zip(&ways) {
            // Many complete ways would hide the messages themselves.
            let tail = if signals.len() > MANY {
                at(signal, way).saturating_sub(TAIL)..at(signal, way)
            } else {
                0..way.len()
            };
            dots(canvas, &way[tail]);
        }
        self.walls(canvas);
        for node in self.model.trace().cluster().ids() {
            self.node(canvas, node);
        }
        let drawn =
            signals.iter().zip(&ways).filter_map(|(signal, way)| Some((self.sign(canvas, signal, way)?, signal)));
        let mut drawn: Vec<_> = drawn.collect();
        // The message of the event at the cursor is labelled first.
        drawn.sort_by_key(|(_, signal)| !signal.is_here);
        drawn.dedup_by_key(|(cell, signal)| (*cell, signal.name));
        let mut named: SortedMap<(usize, &str), usize> = SortedMap::new();
        for (cell, signal) in &drawn {
            let count = named.entry((signal.from, signal.name)).or_default();
            if *count < NAMED && self.name(canvas, *cell, signal) {
                *count += 1;
            }
        }
    }

    /// Draws the message itself: an arrow in its direction, or a cross if it is lost.
    fn sign(&self, canvas: &mut Canvas<'_>, signal: &Signal<'_>, way: &[(u16, u16)]) -> Option<((u16, u16), char)> {
        let last = way.len().checked_sub(1)?;
        let index = at(signal, way);
        let (x, y) = way[index];
        // On an arc the arrow follows the cells around it.
        let ((from_x, from_y), (to_x, to_y)) = (way[index.saturating_sub(2)], way[(index + 2).min(last)]);
        let arrow = match to_x.abs_diff(from_x) >= to_y.abs_diff(from_y) * 2 {
            true if to_x > from_x => '▶',
            true => '◀',
            false if to_y > from_y => '▼',
            false => '▲',
        };
        if self.places.holds((x, y)) {
            return None;
        }
        let (glyph, style) = if signal.is_lost { ('✗', canvas.bad()) } else { (arrow, canvas.moving()) };
        canvas.put(x, y, glyph, style.patch(canvas.bold()));
        Some(((x, y), arrow))
    }

    /// Writes a message's kind next to its symbol if there is room; returns whether there was.
    fn name(&self, canvas: &mut Canvas<'_>, ((x, y), arrow): ((u16, u16), char), signal: &Signal<'_>) -> bool {
        let lost = if signal.is_lost { "lost: " } else { "" };
        let text = format!("{lost}{}", signal.name);
        let wide = width(&text) as u16;
        // The label trails behind the arrow.
        let (left, right) = (x.checked_sub(wide + 1), Some(x + 2));
        let begins = if arrow == '▶' { [left, right] } else { [right, left] };
        let is_free = |begin: &u16| {
            let room = begin.saturating_sub(1)..begin + wide + 1;
            *begin >= self.places.area.x
                && begin + wide <= self.places.area.right()
                && room.filter(|column| column.abs_diff(x) > 0).all(|column| canvas.is_empty(column, y))
        };
        let Some(begin) = begins.into_iter().flatten().find(is_free).filter(|_| wide > 0) else { return false };
        let style = if signal.is_lost { canvas.bad() } else { canvas.moving() };
        canvas.text(begin - 1, y, wide + 2, &format!(" {text} "), style);
        true
    }

    /// Draws a wall between the sides of a partition, and a mark halfway on any other link that is cut.
    fn walls(&self, canvas: &mut Canvas<'_>) {
        let Some(cut) = self.model.history.cut_at(self.model.cursor) else { return };
        let sides = sides(self.places.nodes.len(), cut);
        let all = || sides.iter().enumerate().filter_map(|(node, side)| Some((node, (*side)?)));
        let is_parted = all().all(|(from, one)| all().all(|(to, other)| one == other || cut.contains(&(from, to))));
        let has_sides = sides.iter().any(|side| side.is_some_and(|side| side > 0));
        let wall = match has_sides && is_parted {
            true => self.places.wall(&sides),
            false => {
                let both = |(from, to): &&(usize, usize)| from < to || !cut.contains(&(*to, *from));
                let ways = cut.iter().filter(both).map(|(from, to)| self.places.way(*from, *to));
                ways.filter_map(|way| way.get(way.len() / 2).copied()).collect()
            }
        };
        for (x, y) in wall {
            canvas.put(x, y, '░', canvas.doubtful());
        }
    }

    fn node(&self, canvas: &mut Canvas<'_>, node: NodeId) {
        let (area, picture) = (self.places.nodes[node.index()], &self.scene.picture.nodes[node.index()]);
        let state = State::from_picture(picture);
        let style = state.style(canvas);
        let is_marked = self.model.pinned == Some(node);
        let name = self.model.trace().cluster().name(node);
        if let Look::Name(room) = self.places.look {
            let name = short_name(self.model.trace().cluster(), name, usize::from(room));
            canvas.put(area.x, area.y, if is_marked { '›' } else { state.sign() }, style);
            canvas.text(area.x + 1, area.y, room, &name, if is_marked { canvas.bold() } else { style });
            return;
        }
        canvas.fill(area, ' ', canvas.plain());
        let mut within = area;
        if self.places.look == Look::Box {
            canvas.frame(area, state.edges(), style);
            let above = (area.height - 2) / 2;
            within = Rect::new(area.x + 1, area.y + above, area.width - 2, 2);
        }
        let name = if is_marked { format!("›{name}") } else { name.to_owned() };
        let lines = [(name, style.patch(canvas.bold())), (self.role(picture), style)];
        for (y, (text, style)) in (within.y..).zip(lines) {
            let room = usize::from(within.width);
            let blank = room.saturating_sub(width(&text)) / 2;
            canvas.text(within.x + blank as u16, y, within.width - blank as u16, &text, style);
        }
    }

    /// Returns a node's role and term, in capitals if it leads, is down or is paused.
    fn role(&self, picture: &NodePicture) -> String {
        match (State::from_picture(picture), &picture.badge) {
            _ if !self.model.knows_time() => String::new(),
            (State::Down, _) | (_, None) => "DOWN".to_owned(),
            (State::Paused, _) => "PAUSED".to_owned(),
            (_, Some(badge)) => role_and_term(badge),
        }
    }
}
