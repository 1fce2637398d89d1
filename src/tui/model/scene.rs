//! The data for the next frame, so that drawing needs no session. It is collected after every change of the model.

use super::Model;
use crate::pane::{Inspector, Pane};
use crate::timeline::lanes::{Columns, Rail};
use crate::timeline::overview::{Cell, RowState};
use crate::timeline::row::{Row, Rows};
use crate::timeline::zoom::Grain;
use crate::timeline::{lanes, overview};
use pessimist_explain::internal::sorted_distinct;
use pessimist_node::{EventId, NodeId};
use pessimist_scenario::Picture;
use pessimist_trace::{Change, Cone, Influence, Trace, Tree};
use ratatui::layout::Rect;
use std::iter::successors;

/// The background of a row: the state of each node, the sides of a partition, and the number of events folded before the row.
#[derive(Clone, Debug)]
pub struct Backdrop {
    pub seen: Vec<RowState>,
    pub sides: Option<Vec<Option<usize>>>,
    pub folded: u32,
}

#[derive(Clone, Debug, Default)]
pub struct Details {
    /// The selected node's state after the event; `None` if the node is down.
    pub state: Option<Vec<String>>,
    /// A short form of the state: the names and values of its fields.
    pub fields: Vec<String>,
    pub changes: Vec<Change>,
    /// The content of the event's message or timer.
    pub message: Option<Tree>,
    pub causes: Vec<EventId>,
    pub effects: Vec<EventId>,
}

/// The causal relation of an event to the one at the cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    Past,
    Here,
    Future,
    Concurrent,
}

/// The events that may have influenced the event at the cursor, and those that it may influence.
pub struct Cones {
    pub past: Cone,
    pub future: Cone,
    /// The number of events in each relation, without the hidden ones.
    pub counts: Influence,
}

impl Cones {
    pub fn new(trace: &Trace, cursor: EventId, limit: u32) -> Self {
        let counts = trace.influence(cursor, EventId(limit));
        Cones { past: trace.past(cursor), future: trace.future(cursor), counts }
    }

    /// Returns the relation of a row: `Past` if its first event is in the past, `Future` if its last event is in the future.
    pub fn relation(&self, trace: &Trace, row: Row) -> Relation {
        match () {
            () if row.holds(self.past.tip()) => Relation::Here,
            () if self.past.contains(trace, row.first) => Relation::Past,
            () if self.future.contains(trace, row.last) => Relation::Future,
            () => Relation::Concurrent,
        }
    }
}

/// The cells of the overview for each node.
pub type Strips = Vec<Vec<Cell>>;

/// Everything that a frame draws and that is not in the model itself.
pub struct Scene {
    pub layout: Layout,
    pub columns: Columns,
    /// The first hidden event.
    pub limit: u32,
    pub rows: Vec<Row>,
    /// The index of the cursor's row.
    pub at: usize,
    pub backdrops: Vec<Backdrop>,
    pub rails: Vec<Rail>,
    pub strips: Strips,
    pub cones: Cones,
    pub picture: Picture,
    pub details: Details,
    /// The knowledge of each node, if that is shown.
    pub knowledge: Vec<Vec<String>>,
    /// The leader's state if the logs are shown, because it contains the progress of the other nodes.
    pub leader: Option<Tree>,
}

/// Cached parts that seldom change from one scene to the next.
#[derive(Default)]
pub struct Kept {
    pub base: Option<(u32, Picture)>,
    /// The strips, with the number of columns and of events for which they were computed.
    pub strips: Option<((usize, u32), Strips)>,
}

/// Width of the names and roles in the overview.
pub const LABEL_WIDTH: u16 = 20;

/// Width of the nodes' clocks in the overview: a reading and its offset from true time.
const CLOCKS_WIDTH: u16 = 20;

/// Minimum size of the screen: columns and lines.
pub const LEAST: (u16, u16) = (60, 18);

/// The panels from top to bottom.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Layout {
    pub header: Rect,
    pub overview: Rect,
    pub axis: Rect,
    pub names: Rect,
    /// Empty, like the names, while the ring is large.
    pub space: Rect,
    pub inspector: Option<Rect>,
    pub footer: Rect,
}

/// Minimum height of a screen with room for several panels.
const ROOMY: u16 = 30;

const SPACE_AT_LEAST: u16 = 4;

impl Layout {
    /// Divides the screen among the panels; returns `None` if the screen is too small. If a run has few events, the inspector gets the
    /// unused lines. The ring also shows the state of each node, so on a low screen it takes the lines of the overview, and a large
    /// ring takes the space-time view's as well.
    pub fn new(
        (width, height): (u16, u16),
        nodes: usize,
        events: usize,
        (inspector, pane): (Inspector, Pane),
    ) -> Option<Self> {
        if width < LEAST.0 || height < LEAST.1 {
            return None;
        }
        let nodes = u16::try_from(nodes).unwrap_or(u16::MAX);
        let ring = (pane == Pane::Ring).then_some(inspector);
        let overview = match ring {
            Some(Inspector::Large) => 0,
            Some(Inspector::Small) if height < ROOMY => 0,
            _ => nodes.min((height / 4).max(3)),
        };
        // Three lines are for the header, the axis and the footer, and one for the names above the lanes.
        let names = u16::from(ring != Some(Inspector::Large));
        let free = height - overview - 3 - names;
        let wanted = match inspector {
            Inspector::Away => 0,
            Inspector::Large if pane == Pane::Ring => free,
            Inspector::Small if pane == Pane::Ring => height * 3 / 5,
            Inspector::Small if pane != Pane::Event => height / 2,
            Inspector::Small if height < ROOMY => 5,
            Inspector::Small => height / 3,
            Inspector::Large => height * 3 / 5,
        };
        let unused = free.saturating_sub(u16::try_from(events + 2).unwrap_or(free));
        let wanted = if wanted > 0 { wanted.max(unused) } else { 0 };
        let inspector = wanted.min(free - names * SPACE_AT_LEAST);
        let mut top = 0;
        let mut take = |lines: u16| {
            top += lines;
            Rect::new(0, top - lines, width, lines)
        };
        Some(Layout {
            header: take(1),
            overview: take(overview),
            axis: take(1),
            names: take(names),
            space: take(free - inspector),
            inspector: Some(take(inspector)).filter(|area| area.height > 0),
            footer: take(1),
        })
    }
}

/// Number of later events among which the effects of an event are searched.
const EFFECTS_WITHIN: u32 = 512;

impl Model<'_> {
    /// Collects the data for the next frame. Must be called after every change of the model.
    pub fn refresh(&mut self) {
        self.scene = gather(self);
    }
}

/// Collects the scene; returns `None` if the screen is too small.
fn gather(model: &mut Model) -> Option<Scene> {
    let nodes = model.trace().cluster().len();
    let layout = Layout::new(model.size, nodes, model.trace().len(), (model.inspector, model.pane))?;
    let here = model.node_here();
    let trace = model.trace();
    let end = Some(model.overview.end()).filter(|_| model.knows_time());
    let columns = Columns::new(model.size.0, lane_positions(model), here.index(), trace.len(), end);
    let limit = model.limit();
    let (rows, at) = window(&model.rows(), model.cursor, usize::from(layout.space.height).max(1));
    let (first, last) = (rows[0].first, rows[rows.len() - 1].last);
    let rails = rails(model, (first, last), &columns);
    let backdrops = backdrops(model, &rows);
    let clocks = if model.clocks && layout.overview.height > 0 { CLOCKS_WIDTH } else { 0 };
    let strips = strips(model, usize::from(layout.overview.width - LABEL_WIDTH - clocks), limit);
    let cones = Cones::new(model.trace(), model.cursor, limit);
    let (cursor, focus) = (model.cursor, model.focus());
    let picture = model.show.session.picture(cursor);
    let details = details(model, cursor, focus, limit);
    let knowledge = match model.pane {
        Pane::Knowledge => model.show.session.knowledge(cursor),
        _ => Vec::new(),
    };
    let leader = (model.pane == Pane::Log).then(|| leader(model, &picture, cursor)).flatten();
    Some(Scene {
        layout,
        columns,
        limit,
        rows,
        at,
        backdrops,
        rails,
        strips,
        cones,
        picture,
        details,
        knowledge,
        leader,
    })
}

/// Returns the state of the leader with the highest term.
fn leader(model: &mut Model, picture: &Picture, cursor: EventId) -> Option<Tree> {
    let nodes = model.trace().cluster().ids().zip(&picture.nodes);
    let leading =
        nodes.filter_map(|(node, picture)| Some((picture.badge.as_ref().filter(|badge| badge.leads)?.term, node)));
    let (_, node) = leading.max_by_key(|(term, _)| *term)?;
    model.show.session.state(cursor, node)
}

/// Returns the rows on the screen and the index of the cursor's row, which is two thirds down, or higher near the beginning. The
/// result depends only on the cursor, so that a step back restores the same screen.
fn window(rows: &Rows<'_>, cursor: EventId, height: usize) -> (Vec<Row>, usize) {
    let here = rows.row_of(cursor);
    let mut window: Vec<Row> = successors(Some(here), |row| rows.above(*row)).take(height * 2 / 3 + 1).collect();
    window.reverse();
    let at = window.len() - 1;
    window.extend(successors(rows.below(here), |row| rows.below(*row)).take(height - window.len()));
    (window, at)
}

/// Returns the position of each node's lane. Lanes are in the cluster's order, unless that would mix the sides of a partition: then
/// they are grouped by side, the largest side first.
fn lane_positions(model: &Model) -> Vec<usize> {
    let nodes = model.trace().cluster().len();
    let cut = model.history.cut_at(model.cursor).filter(|_| model.by_sides);
    let sides = cut.map_or(vec![None; nodes], |cut| overview::sides(nodes, cut));
    let mut grouped: Vec<usize> = sides.iter().flatten().copied().collect();
    grouped.dedup();
    let mut order: Vec<usize> = (0..nodes).collect();
    if grouped.len() > sorted_distinct(&grouped).len() {
        order.sort_by_key(|&node| sides[node].unwrap_or(nodes));
    }
    let mut lane_positions = vec![0; nodes];
    order.into_iter().enumerate().for_each(|(position, node)| lane_positions[node] = position);
    lane_positions
}

/// Returns the rails of the messages in flight; none if rows are slices.
fn rails(model: &mut Model, shown: (EventId, EventId), columns: &Columns) -> Vec<Rail> {
    if model.zoom.grain.is_slices() {
        return Vec::new();
    }
    // If most events are folded, leave out messages that are sent before the screen and end after it: to find them, the run would
    // have to be repeated.
    let is_dense = matches!(model.zoom.grain, Grain::Every | Grain::Disks);
    let base = if is_dense { lanes::base(shown.0) } else { shown.0.0 };
    if is_dense && base > 0 && model.kept.base.as_ref().is_none_or(|(kept, _)| *kept != base) {
        model.kept.base = Some((base, model.show.session.picture(EventId(base - 1))));
    }
    let kept = model.kept.base.as_ref().filter(|_| base > 0 && is_dense).map(|(_, picture)| picture);
    let flying = kept.into_iter().flat_map(|picture| &picture.messages).map(|flight| flight.send);
    let flying = flying.filter(|send| send.0 < base && model.zoom.shows(*send)).collect::<Vec<_>>();
    lanes::rails(&model.rows(), &flying, base, shown, columns)
}

fn strips(model: &mut Model, width: usize, limit: u32) -> Strips {
    if let Some((key, strips)) = &model.kept.strips
        && *key == (width, limit)
    {
        return strips.clone();
    }
    let limit_time =
        model.trace().get(EventId(limit)).map(|_| model.overview.position(model.trace(), EventId(limit)));
    let strips = model.overview.strips(width, limit, limit_time);
    model.kept.strips = Some(((width, limit), strips.clone()));
    strips
}

fn backdrops(model: &Model, rows: &[Row]) -> Vec<Backdrop> {
    let nodes = model.trace().cluster().len();
    let (mut last_cut, mut sides) = (None, None);
    let seen = model.overview.along(rows).into_iter();
    let mut backdrop = |(row, seen): (&Row, Vec<RowState>)| {
        let cut = model.history.cut_at(row.last);
        if cut.map(std::ptr::from_ref) != last_cut {
            last_cut = cut.map(std::ptr::from_ref);
            sides = cut.map(|cut| overview::sides(nodes, cut));
        }
        Backdrop { seen, sides: sides.clone(), folded: model.rows().folded_before(*row) }
    };
    rows.iter().zip(seen).map(&mut backdrop).collect()
}

fn details(model: &mut Model, cursor: EventId, focus: NodeId, limit: u32) -> Details {
    if model.inspector == Inspector::Away {
        return Details::default();
    }
    let session = &mut model.show.session;
    let tree = session.state(cursor, focus);
    let state = tree.as_ref().map(Tree::lines);
    let mut fields = Vec::new();
    if let Some(tree) = &tree {
        flatten("", tree, &mut fields);
    }
    let changes = session.changes(cursor);
    let message = session.message(cursor);
    let trace = session.trace();
    let causes = trace.causes(cursor).collect();
    Details { state, fields, changes, message, causes, effects: effects(trace, cursor, limit) }
}

/// Lists the fields of a state. Nested fields are listed by their own names, without the path.
fn flatten(name: &str, tree: &Tree, fields: &mut Vec<String>) {
    let mut say = |value: &str| fields.push(format!("{name} {value}").trim().to_owned());
    match tree {
        Tree::Struct(_, inner) => inner.iter().for_each(|(name, tree)| flatten(name, tree, fields)),
        Tree::Named(variant, content) => {
            if !name.is_empty() {
                say(variant);
            }
            match &**content {
                Tree::Struct(_, inner) => inner.iter().for_each(|(name, tree)| flatten(name, tree, fields)),
                other if name.is_empty() => flatten("", other, fields),
                _ => {}
            }
        }
        other => say(&other.counted().filter(|_| other.count() > Some(2)).unwrap_or_else(|| other.to_string())),
    }
}

/// Returns the effects of an event that are not hidden: the end of a message, and the effects of its handler or timer within the next
/// [`EFFECTS_WITHIN`] events.
pub fn effects(trace: &Trace, id: EventId, limit: u32) -> Vec<EventId> {
    let end = trace.end_of(id).filter(|end| end.0 < limit);
    let until = id.0.saturating_add(1 + EFFECTS_WITHIN).min(limit);
    let later = (id.0 + 1..until).map(EventId);
    let caused = later.filter(|&other| trace.record(other).cause() == Some(id) && Some(other) != end);
    let mut effects: Vec<EventId> = end.into_iter().chain(caused).collect();
    effects.sort();
    effects
}
