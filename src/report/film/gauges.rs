//! Records the gauges of all nodes for the player, at the instants at which it can stop.

use super::pace::Pace;
use super::{Texts, micros};
use crate::gauges::{Detail, Gauge, Gauges, Kind};
use pessimist_explain::History;
use pessimist_node::{EventId, NodeId};
use pessimist_scenario::Session;
use pessimist_trace::Trace;
use serde::{Serialize, Serializer};

/// One gauge of one node in the course of a run.
#[derive(Clone, Debug, Serialize)]
pub struct Series {
    pub node: usize,
    pub kind: Kind,
    /// The place of the kind in the order of importance.
    pub rank: u8,
    #[serde(skip)]
    pub name: String,
    /// The largest possible amount, or 0 if there is none.
    pub limit: u64,
    pub readings: Vec<Reading>,
}

/// The state of a gauge from a time on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reading {
    pub time: u64,
    /// The index of a text; `None` while the gauge is hidden.
    pub text: Option<usize>,
    pub amount: u64,
    pub detail: Option<Recorded>,
    pub is_alarming: bool,
}

/// Readings are the largest part of many films, so each is a list that ends after its last unusual field.
impl Serialize for Reading {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Reading { time, text, amount, detail, is_alarming } = self;
        match (amount, detail, is_alarming) {
            (0, None, false) => (time, text).serialize(serializer),
            (_, None, false) => (time, text, amount).serialize(serializer),
            (_, _, false) => (time, text, amount, detail).serialize(serializer),
            _ => (time, text, amount, detail, is_alarming).serialize(serializer),
        }
    }
}

/// A [`Detail`] in the film.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Recorded {
    /// The start, the length in true time, and the length by the node's clock.
    Countdown(u64, u64, u64),
    /// The last index, the last committed one, the last one in a snapshot, the terms of the last entries, and the index of a text for the
    /// operation of each. Equal terms in a row are one pair of the term and their number. Without operations, their list is empty.
    Log(u64, Option<u64>, u64, Vec<(u64, usize)>, Vec<usize>),
    /// The nodes that a field names, in a list of their own.
    Arrows([Vec<usize>; 1]),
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
            let rank = *kind as u8;
            all.push(Series { node: node.index(), kind: *kind, rank, name, limit: *limit, readings: Vec::new() });
        }
    }
    for series in all {
        let gauge = now.iter().find(|gauge| gauge.kind == series.kind && gauge.name == series.name);
        let text = gauge.map(|gauge| texts.index_of(&gauge.text));
        let amount = gauge.map_or(0, |gauge| gauge.amount);
        let detail = gauge.and_then(|gauge| gauge.detail.as_ref()).map(|detail| recorded(detail, texts));
        let is_alarming = gauge.is_some_and(Gauge::is_alarming);
        if series.readings.last().is_none_or(|last| (last.text, last.amount, &last.detail) != (text, amount, &detail))
        {
            series.readings.push(Reading { time, text, amount, detail, is_alarming });
        }
    }
}

fn recorded(detail: &Detail, texts: &mut Texts) -> Recorded {
    match detail {
        Detail::Countdown { from, until, own } => {
            Recorded::Countdown(micros(*from), micros(*until).saturating_sub(micros(*from)), own.0 / 1000)
        }
        Detail::Arrows(nodes) => Recorded::Arrows([nodes.clone()]),
        Detail::Log(log) => {
            let terms = log.entries.chunk_by(|a, b| a.term == b.term).map(|equal| (equal[0].term, equal.len()));
            let has_operations = log.entries.iter().any(|entry| !entry.operation.is_empty());
            let named = log.entries.iter().filter(|_| has_operations);
            let operations = named.map(|entry| texts.index_of(&entry.operation)).collect();
            Recorded::Log(log.last, log.committed, log.snapshot, terms.collect(), operations)
        }
    }
}

/// Returns the last event before each instant at which the player can stop.
fn stops(trace: &Trace, pace: &Pace) -> Vec<EventId> {
    let stop = |id: EventId| trace.get(id).map(|record| pace.stop_after(record.time()));
    trace.ids().filter(|id| stop(*id) != stop(EventId(id.0 + 1))).collect()
}
