//! An overview of the whole run: the state of each node in each bucket of time, and the cut links.

use super::row::Row;
use crate::violation::Mark;
use pessimist_node::{EventId, Fact, Fault, SimTime, SortedSet};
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

/// The state of a node on a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RowState {
    /// The state after the row.
    pub state: Cell,
    /// The most severe change on the row, or else the state.
    pub gravest: Cell,
}

/// The changes from which the overview is drawn.
#[derive(Debug, Default)]
pub struct Overview {
    /// For each node, its changes and their times.
    changes: Vec<Vec<(EventId, SimTime, NodeChange)>>,
    /// The set of cut links after each event that changes it.
    cuts: Vec<(EventId, SortedSet<(usize, usize)>)>,
    end: SimTime,
    /// Whether the horizontal axis is true time; otherwise it is the events' numbers.
    timed: bool,
    clocks_differ: bool,
}

#[derive(Clone, Copy, Debug)]
enum NodeChange {
    Boot,
    Crash,
    Restart,
    Pause,
    Resume,
    Leads,
    Stands,
    Follows,
    Violation,
}

impl Overview {
    /// Collects the changes in one pass over the trace.
    pub fn new(session: &dyn Session, violations: &[Mark]) -> Self {
        let (trace, timed) = (session.trace(), session.knows_time());
        let mut overview = Overview {
            changes: vec![Vec::new(); trace.cluster().len()],
            cuts: Vec::new(),
            end: if timed { session.end() } else { SimTime(trace.len() as u64) },
            timed,
            clocks_differ: false,
        };
        let mut cut = SortedSet::new();
        for id in trace.ids() {
            overview.note(trace, id, &mut cut);
        }
        for mark in violations.iter().filter(|mark| (mark.event.0 as usize) < trace.len()) {
            let node = trace.node(mark.event).map_or(0, |node| node.index());
            let place = overview.place(trace, mark.event);
            overview.changes[node].push((mark.event, place, NodeChange::Violation));
        }
        overview.changes.iter_mut().for_each(|changes| changes.sort_by_key(|change| change.0));
        overview
    }

    fn note(&mut self, trace: &Trace, id: EventId, cut: &mut SortedSet<(usize, usize)>) {
        let record = trace.record(id);
        // The network has no clock.
        let reads = record.own() > 0 && record.kind() != EventKind::Fault;
        self.clocks_differ |= reads && i128::from(record.local().0) != i128::from(record.time().0);
        let change = match record.kind() {
            EventKind::Boot => NodeChange::Boot,
            EventKind::Fact => match trace.fact(id) {
                Some(Fact::BecameLeader { .. }) => NodeChange::Leads,
                Some(Fact::BecameCandidate { .. }) => NodeChange::Stands,
                Some(Fact::BecameFollower { .. }) => NodeChange::Follows,
                _ => return,
            },
            EventKind::Fault => match trace.fault(id).map(|record| &record.fault) {
                Some(Fault::Crash(_)) => NodeChange::Crash,
                Some(Fault::Restart(_)) => NodeChange::Restart,
                Some(Fault::Pause(_)) => NodeChange::Pause,
                Some(Fault::Resume(_)) => NodeChange::Resume,
                Some(Fault::Cut(links)) => {
                    cut.extend(links.iter().map(|(from, to)| (from.index(), to.index())));
                    return self.cuts.push((id, cut.clone()));
                }
                Some(Fault::Heal(links)) => {
                    cut.retain(|link| !links.iter().any(|(from, to)| *link == (from.index(), to.index())));
                    return self.cuts.push((id, cut.clone()));
                }
                _ => return,
            },
            _ => return,
        };
        let node = trace.node(id).or_else(|| trace.fault(id).and_then(|record| record.fault.node()));
        if let Some(node) = node {
            self.changes[node.index()].push((id, record.time(), change));
        }
    }

    /// Returns the instant at which the run ends.
    pub fn end(&self) -> SimTime {
        self.end
    }

    /// Returns whether any clock in the run ever differed from true time.
    pub fn clocks_differ(&self) -> bool {
        self.clocks_differ && self.timed
    }

    /// Returns the position of an event on the axis: its instant, or its number if times are not known.
    pub fn place(&self, trace: &Trace, id: EventId) -> SimTime {
        if self.timed { trace.record(id).time() } else { SimTime(u64::from(id.0)) }
    }

    /// Returns the bucket of an instant if the axis has `width` buckets.
    pub fn bucket(&self, time: SimTime, width: usize) -> usize {
        let place = u128::from(time.0) * width as u128 / (u128::from(self.end.0) + 1);
        (place as usize).min(width.saturating_sub(1))
    }

    /// Returns the cells of each node in `width` buckets. The event `limit` and all later events stay hidden; `limit_time` is that
    /// event's instant, if the event exists.
    pub fn strips(&self, width: usize, limit: u32, limit_time: Option<SimTime>) -> Vec<Vec<Cell>> {
        let seen = limit_time.map_or(width, |time| self.bucket(time, width) + 1);
        self.changes.iter().map(|changes| self.strip(changes, width, limit, seen)).collect()
    }

    fn strip(&self, changes: &[(EventId, SimTime, NodeChange)], width: usize, limit: u32, seen: usize) -> Vec<Cell> {
        let mut strip = vec![Cell::Hidden; width];
        let (mut role, mut paused, mut next) = (self.begin(), false, 0);
        for (bucket, cell) in strip.iter_mut().enumerate().take(seen) {
            let mut gravest = Cell::Hidden;
            while let Some(&(id, time, change)) = changes.get(next)
                && id.0 < limit
                && self.bucket(time, width) <= bucket
            {
                next += 1;
                gravest = gravest.max(apply(change, &mut role, &mut paused));
            }
            *cell = gravest.max(if paused { Cell::Paused } else { role });
        }
        strip
    }

    /// Returns for each row and each node the state after the row and the most severe change on it.
    pub fn along(&self, rows: &[Row]) -> Vec<Vec<RowState>> {
        let mut along = vec![Vec::with_capacity(self.changes.len()); rows.len()];
        for changes in &self.changes {
            let (mut role, mut paused, mut next) = (self.begin(), false, 0);
            for (row, seen) in rows.iter().zip(&mut along) {
                let mut gravest = Cell::Hidden;
                while let Some(&(id, _, change)) = changes.get(next).filter(|change| change.0 <= row.last) {
                    next += 1;
                    let change = apply(change, &mut role, &mut paused);
                    gravest = gravest.max(if id >= row.first { change } else { Cell::Hidden });
                }
                let state = if paused && role != Cell::Down { Cell::Paused } else { role };
                seen.push(RowState { state, gravest: gravest.max(state) });
            }
        }
        along
    }

    /// Returns the initial state of a node. The log of another system does not record whether its hosts were down.
    fn begin(&self) -> Cell {
        if self.timed { Cell::Down } else { Cell::Up }
    }

    /// Returns whether a node was the leader just before an event.
    pub fn led(&self, node: usize, before: EventId) -> bool {
        let changes = &self.changes[node];
        let before = &changes[..changes.partition_point(|(id, ..)| *id < before)];
        let role = |(_, _, change): &(EventId, SimTime, NodeChange)| match change {
            NodeChange::Leads => Some(true),
            NodeChange::Boot | NodeChange::Crash | NodeChange::Stands | NodeChange::Follows => Some(false),
            _ => None,
        };
        before.iter().rev().find_map(role).unwrap_or(false)
    }

    /// Returns the links that are cut after an event, as indices of sender and receiver.
    pub fn cut_at(&self, id: EventId) -> Option<&SortedSet<(usize, usize)>> {
        let after = self.cuts.partition_point(|(from, _)| *from <= id);
        self.cuts.get(after.checked_sub(1)?).map(|(_, cut)| cut).filter(|cut| !cut.is_empty())
    }
}

/// Applies a change to a node's state; returns the cell that must be shown even if more changes follow in the same bucket.
fn apply(change: NodeChange, role: &mut Cell, paused: &mut bool) -> Cell {
    match change {
        NodeChange::Boot | NodeChange::Follows => *role = Cell::Up,
        NodeChange::Leads => *role = Cell::Leads,
        NodeChange::Stands => *role = Cell::Stands,
        NodeChange::Crash => {
            (*role, *paused) = (Cell::Down, false);
            return Cell::Crash;
        }
        NodeChange::Restart => return Cell::Restart,
        NodeChange::Pause => *paused = true,
        NodeChange::Resume => *paused = false,
        NodeChange::Violation => return Cell::Violation,
    }
    match change {
        NodeChange::Stands => Cell::Stands,
        NodeChange::Pause => Cell::Paused,
        _ => Cell::Hidden,
    }
}

/// Finds the sides of a partition: for each node the number of its side, or `None` if none of its links is cut. Two nodes are on the
/// same side if messages pass between them in both directions. Side 0 is the largest.
pub fn sides(nodes: usize, cut: &SortedSet<(usize, usize)>) -> Vec<Option<usize>> {
    let mut side: Vec<Option<usize>> = vec![None; nodes];
    let mut concerned: Vec<usize> = cut.iter().flat_map(|&(from, to)| [from, to]).collect();
    concerned.sort_unstable();
    concerned.dedup();
    let mut sizes: Vec<(usize, usize)> = Vec::new();
    for &start in &concerned {
        if side[start].is_some() {
            continue;
        }
        let number = sizes.len();
        let mut waiting = vec![start];
        side[start] = Some(number);
        let mut size = 0;
        while let Some(node) = waiting.pop() {
            size += 1;
            for &other in &concerned {
                if side[other].is_none() && !cut.contains(&(node, other)) && !cut.contains(&(other, node)) {
                    side[other] = Some(number);
                    waiting.push(other);
                }
            }
        }
        sizes.push((size, number));
    }
    sizes.sort_by_key(|&(size, number)| (std::cmp::Reverse(size), number));
    let rank = |number: usize| sizes.iter().position(|&(_, other)| other == number);
    side.into_iter().map(|number| number.and_then(rank)).collect()
}
