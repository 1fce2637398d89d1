//! Draws the picture of the cluster: the nodes with what they know, their space-time diagram, and the event at the cursor.

mod changes;
mod diagram;
mod dots;
mod rows;

pub use diagram::inked;

use super::paint::Canvas;
use crate::branches::picker::{Items, Picker};
use crate::input::Context;
use crate::model::Model;
use crate::model::mode::Mode;
use crate::model::scene::Scene;
use crate::pane::{Said, Tone};
use crate::panes::event_line;

use crate::picture::pieces::{Moment, Piece, pieces};
use crate::picture::plan::{NAME_AT_MOST, role_and_term};
use pessimist_node::{Cluster, NodeId};
use pessimist_report::diagram::cells::short_lane_names;
use pessimist_report::{Kind, LogEnd, log_of};
use ratatui::layout::Rect;

pub fn draw(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene) {
    let area = scene.layout.picture;
    let Some(plan) = &scene.plan else { return };
    let nodes = Nodes { model, scene, names: short_lane_names(model.trace().cluster(), NAME_AT_MOST) };

    match &plan.table {
        Some(table) => rows::draw(canvas, &nodes, table),
        None => {
            let text = format!("{} nodes are too many for this panel: o c lists them.", scene.picture.nodes.len());
            canvas.text(area.x, area.y, area.width, &text, canvas.plain());
        }
    }
    if !plan.ring.is_empty() {
        dots::draw_ring(canvas, &nodes, plan.ring);
    }
    if !plan.curve.is_empty() {
        dots::draw_curve(canvas, &nodes, plan.curve);
    }

    canvas.lines(plan.diagram, &scene.remarks);
    let below = Rect { y: plan.diagram.y + scene.remarks.len() as u16, ..plan.diagram };
    diagram::draw(canvas, &nodes, below.intersection(plan.diagram));
    canvas.line(area.x, area.bottom() - 1, area.width, &event_line(model));
    diagram::draw_now(canvas, scene, below.intersection(plan.diagram));
}

/// Returns the node that the picture shows at a cell of the screen.
pub fn node_at(cluster: &Cluster, scene: &Scene, (x, y): (u16, u16)) -> Option<NodeId> {
    let mut places = cluster.ids().zip(scene.plan.as_ref()?.nodes());
    places.find(|(_, place)| place.contains((x, y).into())).map(|(node, _)| node)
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
    fn tone(self) -> Tone {
        match self {
            State::Up => Tone::Plain,
            State::Leads => Tone::Good,
            State::Paused => Tone::Doubtful,
            State::Down => Tone::Bad,
        }
    }
}

/// The parts of the nodes that the table and the ring draw. Nodes are named by their indexes.
struct Nodes<'a> {
    model: &'a Model<'a>,
    scene: &'a Scene,
    names: Vec<String>,
}

impl Nodes<'_> {
    fn cluster(&self) -> &Cluster {
        self.model.trace().cluster()
    }

    fn state(&self, node: usize) -> State {
        let picture = &self.scene.picture.nodes[node];
        match &picture.badge {
            None => State::Down,
            Some(_) if picture.paused => State::Paused,
            Some(badge) if badge.leads => State::Leads,
            Some(_) => State::Up,
        }
    }

    /// Returns whether the user has selected a node, or is about to change it.
    fn is_marked(&self, node: usize) -> bool {
        match &self.model.mode {
            Mode::Acting(acting) => acting.node.index() == node,
            Mode::Picking(Picker { items: Items::Sides(_), chosen }) => *chosen == node,
            Mode::Menu(Context::Edits) => self.model.focus().index() == node,
            _ => self.model.pinned.is_some_and(|pinned| pinned.index() == node),
        }
    }

    /// Returns whether a node has an event that decides a failure.
    fn is_blamed(&self, node: usize) -> bool {
        self.model.failures_reached().any(|failure| failure.blames(self.model.trace(), self.cluster().id(node)))
    }

    fn name(&self, node: usize) -> Said {
        let tone = match (self.is_blamed(node), self.is_marked(node)) {
            (true, _) => Tone::Alarm,
            (false, true) => Tone::Marked,
            (false, false) => Tone::Bold,
        };
        (self.names[node].clone(), tone)
    }

    /// Returns a node's role and term, in capitals if it leads, is down or is paused.
    fn role(&self, node: usize) -> Said {
        let state = self.state(node);
        let words = match (state, &self.scene.picture.nodes[node].badge) {
            _ if !self.model.knows_time() => String::new(),
            (_, None) => "✖ DOWN".to_owned(),
            (State::Paused, _) => "PAUSED".to_owned(),
            (_, Some(badge)) => role_and_term(badge),
        };
        self.mark_role(node, (words, state.tone()))
    }

    fn moment(&self, node: usize) -> Moment {
        let longest_timer = self.model.needs.as_ref().map(|needs| needs.longest_timer).unwrap_or_default();
        Moment { now: self.model.now(), longest_timer, ..Moment::new(self.model.trace(), &self.scene.picture, node) }
    }

    /// Returns the pieces of a node without its log, which stands beside the other logs.
    fn pieces(&self, node: usize) -> Vec<Piece> {
        let mut pieces = pieces(&self.scene.gauges[node], self.moment(node));
        pieces.retain(|piece| piece.kind != Kind::Log);
        self.mark_pieces(node, &mut pieces);
        pieces
    }

    fn logs(&self) -> Vec<(usize, &LogEnd)> {
        self.scene.gauges.iter().enumerate().filter_map(|(node, gauges)| Some((node, log_of(gauges)?))).collect()
    }
}
