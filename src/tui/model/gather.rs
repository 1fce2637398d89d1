//! Collects the data for the next frame from the session, after every change of the model.

use super::Model;
use super::layout::Layout;
use super::scene::{Backdrop, CLOCKS_WIDTH, Cones, Details, LABEL_WIDTH, Scene, Strips};
use crate::pane::{Inspector, Pane};
use crate::timeline::columns::Columns;
use crate::timeline::overview::{self, RowState};
use crate::timeline::rails::{self, Rail};
use crate::timeline::row::Row;
use crate::timeline::rows::Rows;
use crate::timeline::zoom::Grain;
use pessimist_node::{EventId, NodeId};
use pessimist_scenario::Picture;
use pessimist_trace::{Trace, Tree};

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
    let mut above = Vec::new();
    let mut row = here;
    while above.len() < height * 2 / 3
        && let Some(next) = rows.above(row)
    {
        above.push(next);
        row = next;
    }
    above.reverse();
    let at = above.len();
    let mut window = above;
    window.push(here);
    let mut row = here;
    while window.len() < height
        && let Some(next) = rows.below(row)
    {
        window.push(next);
        row = next;
    }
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
    let parts = grouped.len();
    grouped.sort_unstable();
    grouped.dedup();
    let mut order: Vec<usize> = (0..nodes).collect();
    if parts > grouped.len() {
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
    let base = if is_dense { rails::base(shown.0) } else { shown.0.0 };
    if is_dense {
        keep_base(model, base);
    }
    let kept = model.kept.base.as_ref().filter(|_| base > 0 && is_dense).map(|(_, picture)| picture);
    let flying = kept.into_iter().flat_map(|picture| &picture.messages).map(|flight| flight.send);
    let flying = flying.filter(|send| send.0 < base && model.zoom.shows(*send)).collect::<Vec<_>>();
    rails::rails(&model.rows(), &flying, base, shown, columns)
}

fn keep_base(model: &mut Model, base: u32) {
    let known = model.kept.base.as_ref().is_some_and(|(kept, _)| *kept == base);
    if base > 0 && !known {
        let picture = model.show.session.picture(EventId(base - 1));
        model.kept.base = Some((base, picture));
    }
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
