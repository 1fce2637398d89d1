//! An overview of the whole run: the state of each node in each bucket of time, and the sides of a partition.

use super::row::Row;
use crate::show::Mark;
use pessimist_explain::{History, Role, Status, StatusChange, Transition};
use pessimist_node::{EventId, SharedSort, SimTime};
use pessimist_scenario::Session;
use pessimist_trace::{EventKind, Trace};

/// The cell of a node in one bucket of time: the most severe change in that bucket, or else the node's state at its end. In
/// ascending order of severity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cell {
    /// Still hidden from the user.
    #[default]
    Hidden,
    Down,
    Up,
    Leads,
    Paused,
    Stands,
    Restart,
    Crash,
    Violation,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RowState {
    /// The state after the row.
    pub state: Cell,
    /// The most severe change on the row, or else the state.
    pub gravest: Cell,
}

/// The changes from which the overview is drawn.
pub struct Overview {
    /// The changes of each node, in order.
    changes: Vec<Vec<Change>>,
    end: SimTime,
    /// Whether the horizontal axis is true time; otherwise it is the events' numbers.
    timed: bool,
    clocks_differ: bool,
}

/// A change of a node's status, or a violation at the node.
#[derive(Clone, Copy)]
struct Change {
    event: EventId,
    time: SimTime,
    status: Status,
    /// The cell that must be shown even if more changes follow in the same bucket.
    cell: Cell,
}

impl Overview {
    pub fn new(session: &dyn Session, history: &History, violations: &[Mark]) -> Self {
        let (trace, timed) = (session.trace(), session.knows_time());
        let change = |&StatusChange { event, transition, status }: &StatusChange| {
            let cell = match transition {
                Transition::Crash => Cell::Crash,
                Transition::Restart => Cell::Restart,
                Transition::Pause => Cell::Paused,
                Transition::Becomes(Role::Candidate, _) => Cell::Stands,
                _ => Cell::Hidden,
            };
            Change { event, time: trace.record(event).time(), status, cell }
        };
        let clock_differs = |id: EventId| {
            let record = trace.record(id);
            // The network has no clock.
            let reads = record.own() > 0 && record.kind() != EventKind::Fault;
            reads && i128::from(record.local().0) != i128::from(record.time().0)
        };
        let changes = |node| history.status_changes(node).iter().map(change).collect();
        let mut overview = Overview {
            changes: trace.cluster().ids().map(changes).collect(),
            end: if timed { session.end() } else { SimTime(trace.len() as u64) },
            timed,
            clocks_differ: timed && trace.ids().any(clock_differs),
        };
        for event in violations.iter().map(|mark| mark.event).filter(|event| trace.get(*event).is_some()) {
            let node = trace.node(event).unwrap_or_else(|| trace.cluster().id(0));
            let (time, status) = (overview.position(trace, event), history.status(node, event));
            overview.changes[node.index()].push(Change { event, time, status, cell: Cell::Violation });
        }
        overview.changes.iter_mut().for_each(|changes| changes.shared_sort_by_key(|change| change.event));
        overview
    }

    pub fn end(&self) -> SimTime {
        self.end
    }

    /// Returns whether any clock in the run ever differed from true time.
    pub fn clocks_differ(&self) -> bool {
        self.clocks_differ
    }

    /// Returns the position of an event on the axis: its instant, or its number if times are not known.
    pub fn position(&self, trace: &Trace, id: EventId) -> SimTime {
        if self.timed { trace.record(id).time() } else { SimTime(u64::from(id.0)) }
    }

    /// Returns the bucket of an instant if the axis has `width` buckets.
    pub fn bucket(&self, time: SimTime, width: usize) -> usize {
        let bucket = u128::from(time.0) * width as u128 / (u128::from(self.end.0) + 1);
        (bucket as usize).min(width.saturating_sub(1))
    }

    /// Returns the cells of each node in `width` buckets. The event `limit` and all later events stay hidden; `limit_time` is that
    /// event's instant, if the event exists.
    pub fn strips(&self, width: usize, limit: u32, limit_time: Option<SimTime>) -> Vec<Vec<Cell>> {
        let seen = limit_time.map_or(width, |time| self.bucket(time, width) + 1);
        self.changes.iter().map(|changes| self.strip(changes, width, limit, seen)).collect()
    }

    fn strip(&self, changes: &[Change], width: usize, limit: u32, seen: usize) -> Vec<Cell> {
        let mut strip = vec![Cell::Hidden; width];
        let (mut status, mut changes) = (Status::default(), changes.iter().peekable());
        for (bucket, cell) in strip.iter_mut().enumerate().take(seen) {
            let mut gravest = Cell::Hidden;
            while let Some(change) = changes.next_if(|it| it.event.0 < limit && self.bucket(it.time, width) <= bucket)
            {
                (status, gravest) = (change.status, gravest.max(change.cell));
            }
            *cell = gravest.max(if status.is_paused { Cell::Paused } else { self.role(status) });
        }
        strip
    }

    /// Returns for each row and each node the state after the row and the most severe change on it.
    pub fn along(&self, rows: &[Row]) -> Vec<Vec<RowState>> {
        let mut along = vec![Vec::with_capacity(self.changes.len()); rows.len()];
        for changes in &self.changes {
            let (mut status, mut changes) = (Status::default(), changes.iter().peekable());
            for (row, seen) in rows.iter().zip(&mut along) {
                let mut gravest = Cell::Hidden;
                while let Some(change) = changes.next_if(|change| change.event <= row.last) {
                    status = change.status;
                    gravest = gravest.max(if change.event >= row.first { change.cell } else { Cell::Hidden });
                }
                let role = self.role(status);
                let state = if status.is_paused && role != Cell::Down { Cell::Paused } else { role };
                seen.push(RowState { state, gravest: gravest.max(state) });
            }
        }
        along
    }

    /// Returns the cell of a node that is not paused.
    fn role(&self, status: Status) -> Cell {
        match status.role {
            Some((Role::Leader, ..)) => Cell::Leads,
            Some((Role::Candidate, ..)) => Cell::Stands,
            None if status.has_crashed() => Cell::Down,
            _ => Cell::Up,
        }
    }
}
