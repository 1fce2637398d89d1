//! The data for the next frame, so that drawing needs no session.

use super::layout::Layout;
use crate::timeline::columns::Columns;
use crate::timeline::overview::{Cell, RowState};
use crate::timeline::rails::Rail;
use crate::timeline::row::Row;
use pessimist_node::EventId;
use pessimist_scenario::Picture;
use pessimist_trace::{Change, Cone, Influence, Trace, Tree};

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
pub const CLOCKS_WIDTH: u16 = 20;
