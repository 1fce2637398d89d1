//! Records the gauges of all nodes for the player, at the instants at which it can stop.

use super::{Texts, micros};
use crate::gauges::{Detail, Gauge, Gauges, Kind};
use crate::pace::Pace;
use pessimist_explain::internal::History;
use pessimist_node::{EventId, NodeId};
use pessimist_scenario::Session;
use pessimist_trace::Trace;
use serde::Serialize;

/// One gauge of one node in the course of a run.
#[derive(Clone, Debug, Serialize)]
pub struct Series {
    pub node: usize,
    pub kind: Kind,
    #[serde(skip)]
    pub name: String,
    /// The largest possible amount, or 0 if there is none.
    pub limit: u64,
    pub readings: Vec<Reading>,
}

/// From a time on, the index of a text, an amount and a detail. The text is `None` while the gauge is hidden.
pub type Reading = (u64, Option<usize>, u64, Option<Recorded>);

/// A [`Detail`] in the film.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Recorded {
    Countdown {
        from: u64,
        until: u64,
        own: u64,
    },
    /// `operations` has the index of a text for each of the `terms`, or is empty.
    Log {
        last: u64,
        committed: Option<u64>,
        snapshot: u64,
        terms: Vec<u64>,
        operations: Vec<usize>,
    },
}

pub fn record(
    session: &mut dyn Session,
    gauges: &Gauges,
    history: &History,
    pace: &Pace,
    texts: &mut Texts,
) -> Vec<Series> {
    let nodes: Vec<NodeId> = session.trace().cluster().ids().collect();
    let mut by_node: Vec<Vec<Series>> = vec![Vec::new(); nodes.len()];
    let mut first = EventId(0);
    for stop in stops(session.trace(), pace) {
        let trace = session.trace();
        let time = micros(trace.record(stop).time());
        let mut has_changed: Vec<bool> = nodes.iter().map(|node| gauges.depends_on_others(*node)).collect();
        for node in (first.0..=stop.0).filter_map(|id| trace.node(EventId(id))) {
            has_changed[node.index()] = true;
        }
        for node in nodes.iter().filter(|node| has_changed[node.index()]) {
            let now = gauges.read(session, history, stop, *node);
            update(&mut by_node[node.index()], *node, time, &now, texts);
        }
        first = EventId(stop.0 + 1);
    }
    by_node.concat()
}

/// Adds a reading to each series of a node whose gauge has changed.
fn update(all: &mut Vec<Series>, node: NodeId, time: u64, now: &[Gauge], texts: &mut Texts) {
    for Gauge { kind, name, limit, .. } in now {
        if !all.iter().any(|series| series.kind == *kind && series.name == *name) {
            let name = name.clone();
            all.push(Series { node: node.index(), kind: *kind, name, limit: *limit, readings: Vec::new() });
        }
    }
    for series in all {
        let gauge = now.iter().find(|gauge| gauge.kind == series.kind && gauge.name == series.name);
        let text = gauge.map(|gauge| texts.index_of(&gauge.text));
        let amount = gauge.map_or(0, |gauge| gauge.amount);
        let detail = gauge.and_then(|gauge| gauge.detail.as_ref()).map(|detail| recorded(detail, texts));
        if series.readings.last().is_none_or(|last| (last.1, last.2, &last.3) != (text, amount, &detail)) {
            series.readings.push((time, text, amount, detail));
        }
    }
}

fn recorded(detail: &Detail, texts: &mut Texts) -> Recorded {
    match detail {
        Detail::Countdown { from, until, own } => {
            Recorded::Countdown { from: micros(*from), until: micros(*until), own: own.0 / 1000 }
        }
        Detail::Log(log) => {
            let has_operations = log.entries.iter().any(|entry| !entry.operation.is_empty());
            let named = log.entries.iter().filter(|_| has_operations);
            Recorded::Log {
                last: log.last,
                committed: log.committed,
                snapshot: log.snapshot,
                terms: log.entries.iter().map(|entry| entry.term).collect(),
                operations: named.map(|entry| texts.index_of(&entry.operation)).collect(),
            }
        }
    }
}

/// Returns the last event before each instant at which the player can stop.
fn stops(trace: &Trace, pace: &Pace) -> Vec<EventId> {
    let stop = |id: EventId| trace.get(id).map(|record| pace.stop_after(record.time()));
    trace.ids().filter(|id| stop(*id) != stop(EventId(id.0 + 1))).collect()
}
