//! The data for the next frame, so that drawing needs no session. It is collected after every change of the model.

use super::Model;
use super::closing::{ClosingScene, closing_scene};
use super::diagram::diagram_lines;
use super::dock::{Dock, dock};
use super::index::{needs, pictured_gauges};
use super::layout::{LEAST, Layout, dock_width, is_picture};
use super::remarks::remarks;
use super::rules::step_rules;
use super::step::{BeforeStep, before_step};
use crate::pane::{Inspector, Pane};
use crate::picture::differences::add_earlier_entries;
use crate::picture::pieces::Moment;
use crate::picture::plan::Plan;
use crate::rules::StepRules;
use crate::text::Line;
use crate::timeline::lanes;
use crate::timeline::lanes::{Columns, Rail};
use crate::timeline::overview::{Cell, RowState};
use crate::timeline::row::{Row, Rows};
use crate::timeline::zoom::Grain;
use pessimist_explain::sorted_distinct;
use pessimist_node::{AppliedRule, Badge, EventId, NodeId, SharedSort};
use pessimist_report::diagram::{self, Contents, cells};
use pessimist_report::{Gauge, end_of_handler};
use pessimist_scenario::{Picture, Status};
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
        let (past, future) = trace.past_and_future_by_place(cursor);
        let counts = trace.influence(&past, &future, EventId(limit));
        Cones { past, future, counts }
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
    /// The gauges of each node that is shown with them.
    pub gauges: Vec<Vec<Gauge>>,
    /// The contents of the latest messages in flight, by their sending, if they are shown.
    pub contents: Vec<(EventId, Tree)>,
    /// The form of the picture, if that is shown.
    pub plan: Option<Plan>,
    /// The lines above the picture's diagram, and its own.
    pub remarks: Vec<Line>,
    pub diagram: Vec<cells::Line>,
    pub dock: Option<Dock>,
    /// The node of the cursor's step before that step, if the picture is shown.
    pub before_step: Option<BeforeStep>,
    /// The rules of the cursor's step.
    pub rules: StepRules,
    /// The closing picture, which takes the place of all panels.
    pub closing: Option<ClosingScene>,
}

impl Scene {
    /// Returns the content of a message in flight, if it was read.
    pub fn content(&self, send: EventId) -> Option<&Tree> {
        self.contents.iter().find(|(known, _)| *known == send).map(|(_, content)| content)
    }
}

/// Cached parts that seldom change from one scene to the next.
#[derive(Default)]
pub struct Kept {
    pub base: Option<(u32, Picture)>,
    /// The strips, with the number of columns and of events for which they were computed.
    pub strips: Option<((usize, u32), Strips)>,
    pub contents: Contents,
    pub before_step: Option<BeforeStep>,
    /// An event, and the rules of its step.
    pub rules: Option<(EventId, Vec<AppliedRule>)>,
}

/// Width of the names and roles in the overview.
pub const LABEL_WIDTH: u16 = 20;

/// Width of the nodes' clocks in the overview: a reading and its offset from true time.
const CLOCKS_WIDTH: u16 = 20;

/// Maximum number of messages in flight whose contents are read for a frame. Our choice: more than a screen can list.
pub const MOST_MESSAGES: usize = 48;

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
    if model.size.0 < LEAST.0 || model.size.1 < LEAST.1 {
        return None;
    }
    let panel = (model.inspector, model.pane);
    // The earlier state is read first, because a session only goes forwards cheaply.
    let before_step = if model.pane == Pane::Picture { before_step(model) } else { None };
    let rules = step_rules(model);
    let picture = picture(model, model.cursor);
    let dock = dock(model, &picture, usize::from(dock_width(model.size.0, panel)) - 2);
    let news = if is_picture(panel) { model.news_height(&rules, usize::from(model.size.0) - 2) } else { 0 };
    let mut layout =
        Layout::new(model.size, (nodes, model.trace().len()), panel, dock.as_ref().map_or(0, Dock::height), news);
    if dock.as_ref().is_some_and(|dock| dock.is_first) && !layout.story.is_empty() {
        layout.dock = layout.dock.union(std::mem::take(&mut layout.story));
    }
    let gauges = gauges(model, !layout.picture.is_empty());
    let plan = (!layout.picture.is_empty()).then(|| plan(model, layout, &picture, &gauges));
    let area = plan.as_ref().map_or(Rect::ZERO, |plan| plan.diagram);
    let remarks = if area.is_empty() { Vec::new() } else { remarks(model, &gauges, area) };
    let diagram = diagram_lines(model, &picture, Rect { height: area.height - remarks.len() as u16, ..area });

    let contents = if model.pane == Pane::Messages { contents(model, &picture) } else { Vec::new() };
    let here = model.node_here();
    let trace = model.trace();
    let end = model.knows_time().then(|| model.overview.end());
    let columns = Columns::new(model.size.0, lane_positions(model), here.index(), trace.len(), end);
    let limit = model.limit();
    let (rows, at) = window(&model.rows(), model.cursor, usize::from(layout.space.height).max(1));
    let (first, last) = (rows[0].first, rows[rows.len() - 1].last);
    let rails = if layout.space.is_empty() { Vec::new() } else { rails(model, (first, last), &columns) };
    let backdrops = backdrops(model, &rows);
    let clocks = if model.clocks && layout.overview.height > 0 { CLOCKS_WIDTH } else { 0 };
    let strips = strips(model, usize::from(layout.axis.width - LABEL_WIDTH - clocks), limit);
    let cones = Cones::new(model.trace(), model.cursor, limit);
    let (cursor, focus) = (model.cursor, model.focus());
    let details = details(model, cursor, focus, limit);
    let knowledge = match model.pane {
        Pane::Knowledge | Pane::Event | Pane::Code => {
            model.show.session.simulation(cursor).map_or(Vec::new(), |it| it.knowledge(cursor))
        }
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
        gauges,
        contents,
        plan,
        remarks,
        diagram,
        dock,
        before_step,
        rules,
        closing: closing_scene(model),
    })
}

/// Returns the cluster at an event, in which a node is down exactly if it has crashed.
///
/// The session has no state of a node before its boot. It also shows the end of the event's step, which can include a later crash.
pub(super) fn picture(model: &mut Model, at: EventId) -> Picture {
    let mut picture = model.show.session.picture(at);
    for (node, shown) in model.trace().cluster().ids().zip(&mut picture.nodes) {
        let status = model.history.status(node, at);
        let mut without_state = if status.is_up { status.badge() } else { Badge::role("starting") };
        if shown.badge.is_none() && without_state.role.is_empty() && is_about_to_crash(model, node, at) {
            without_state.role = "crashing";
        }
        shown.badge = (!status.has_crashed()).then(|| shown.badge.take().unwrap_or(without_state));
    }
    picture
}

/// Returns whether a node crashes after an event, at the same time.
fn is_about_to_crash(model: &Model, node: NodeId, at: EventId) -> bool {
    let trace = model.trace();
    let later = (at.0..trace.len() as u32).map(EventId);
    later
        .take_while(|id| trace.record(*id).time() == trace.record(at).time())
        .any(|id| model.history.status(node, id).has_crashed())
}

/// Divides the picture, with room for the gauges of this frame and of the run's samples.
fn plan(model: &mut Model, layout: Layout, picture: &Picture, gauges: &[Vec<Gauge>]) -> Plan {
    let session = model.show.session.as_mut();
    let mut needs = model.needs.get_or_insert_with(|| needs(session, &model.gauges, &model.history)).clone();
    let trace = model.trace();
    for (node, gauges) in gauges.iter().enumerate() {
        needs.add_widths(node, gauges, Moment::new(trace, picture, node));
    }

    // The last line of the picture is for the event at the cursor.
    Plan::new(Rect { height: layout.picture.height - 1, ..layout.picture }, model.size.1, trace.cluster(), &needs)
}

/// Returns the gauges of all nodes for the picture, or of the selected node for the event's panel.
fn gauges(model: &mut Model, of_all: bool) -> Vec<Vec<Gauge>> {
    // States are those at the end of a handler, so its facts count as well.
    let limit = model.limit();
    let at = end_of_handler(model.trace(), model.cursor, limit);
    let is_shown = matches!(model.pane, Pane::Event | Pane::Code);
    let selected = (is_shown && model.inspector != Inspector::Away).then(|| model.focus());
    let cluster = model.trace().cluster().clone();
    let of_node = |node: NodeId| match Some(node) == selected {
        _ if of_all => {
            let session = model.show.session.as_mut();
            let mut gauges = pictured_gauges(session, &model.gauges, &model.history, model.cursor, limit, node);
            if let Some(log) = model.history.log(model.trace(), node, at) {
                add_earlier_entries(&mut gauges, &log);
            }
            gauges
        }
        true => model.gauges.read(model.show.session.as_mut(), &model.history, at, node),
        false => Vec::new(),
    };
    cluster.ids().map(of_node).collect()
}

fn contents(model: &mut Model, picture: &Picture) -> Vec<(EventId, Tree)> {
    let sends: Vec<EventId> = picture.messages.iter().rev().take(MOST_MESSAGES).map(|flight| flight.send).collect();
    let contents = model.show.session.contents(model.cursor, &sends);
    sends.into_iter().zip(contents).filter_map(|(send, content)| Some((send, content?))).collect()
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
    let sides = cut.map_or(vec![None; nodes], |cut| diagram::sides(nodes, cut));
    let mut grouped: Vec<usize> = sides.iter().flatten().copied().collect();
    grouped.dedup();
    let mut order: Vec<usize> = (0..nodes).collect();
    if grouped.len() > sorted_distinct(&grouped).len() {
        order.shared_sort_by_key(|&node| sides[node].unwrap_or(nodes));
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
            sides = cut.map(|cut| diagram::sides(nodes, cut));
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
    // Before its first boot a node was not down, as the session's change says: it did not exist.
    let is_first_boot = session.trace().incarnation(session.trace().handler_of(cursor)) == Some(0);
    let changes = if is_first_boot { Vec::new() } else { session.changes(cursor) };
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
    effects.shared_sort();
    effects
}
