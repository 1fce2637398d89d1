//! Gauges: the values that the picture shows next to a node, such as its decision or the length of its queue.

use super::{Texts, micros};
use crate::pace::Pace;
use pessimist_node::{NodeId, SimTime};
use pessimist_scenario::internal::Shown;
use serde::Serialize;

/// The kind of a gauge. If not all gauges fit, the picture shows those whose kinds are listed first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The last decision. The amount is 1 while the node is in doubt.
    Decision,
    Lock,
    /// The operation that has had the most effects. The amount is their number, at all nodes together.
    Effect,
    /// The length of a queue. The text is its name.
    Queue,
    /// The value of a key that the scenario asks for.
    Value,
    /// A field of the state that the scenario asks for.
    Field,
    /// The error that a node states for its estimate of the time. The amount is in microseconds.
    Bound,
    /// The true error of that estimate.
    Estimate,
    /// The number of operations that a client has given up, or of messages that a full inbox has refused.
    Losses,
    /// A client's latest operation, or its outcome. The amount is 1 if it failed or timed out.
    Request,
    /// The number of all effects at a node.
    Total,
}

/// The kinds as the player names them, in the order of [`Kind`].
const KINDS: [&str; 11] =
    ["decision", "lock", "effect", "queue", "value", "field", "bound", "estimate", "losses", "request", "total"];

/// One value of one node in the course of a run.
#[derive(Clone, Debug, Serialize)]
pub struct Gauge {
    pub node: usize,
    pub kind: &'static str,
    /// The largest possible amount, or 0 if there is none.
    pub limit: u64,
    /// From a time on, the index of a text and an amount. An empty text hides the gauge.
    pub readings: Vec<(u64, usize, u64)>,
}

/// Collects readings in the order of time, and keeps those that a viewer can see.
pub struct Gauges<'a> {
    pub pace: &'a Pace,
    by_node: Vec<Vec<Series>>,
}

pub struct Series {
    kind: Kind,
    /// Distinguishes the gauges of one kind at one node.
    name: String,
    pub limit: u64,
    readings: Vec<(SimTime, String, u64)>,
}

impl<'a> Gauges<'a> {
    pub fn new(pace: &'a Pace, nodes: usize) -> Self {
        Gauges { pace, by_node: (0..nodes).map(|_| Vec::new()).collect() }
    }

    /// Returns a gauge of a node, and creates it if necessary.
    pub fn series(&mut self, node: NodeId, kind: Kind, name: &str) -> &mut Series {
        let all = &mut self.by_node[node.index()];
        let index = all.iter().position(|series| series.kind == kind && series.name == name).unwrap_or_else(|| {
            all.push(Series { kind, name: name.to_owned(), limit: 0, readings: Vec::new() });
            all.len() - 1
        });
        &mut all[index]
    }

    pub fn set(&mut self, (time, node): (SimTime, NodeId), kind: Kind, name: &str, text: String, amount: u64) {
        let pace = self.pace;
        self.series(node, kind, name).set(pace, time, text, amount);
    }

    /// Hides a gauge, if it exists.
    pub fn hide(&mut self, (time, node): (SimTime, NodeId), kind: Kind, name: &str) {
        for series in self.by_node[node.index()].iter_mut().filter(|it| it.kind == kind && it.name == name) {
            series.set(self.pace, time, String::new(), 0);
        }
    }

    /// Hides the gauges of a node that show the content of its memory.
    pub fn forget(&mut self, time: SimTime, node: NodeId) {
        for series in &mut self.by_node[node.index()] {
            if !matches!(series.kind, Kind::Decision | Kind::Effect | Kind::Total | Kind::Losses) {
                series.set(self.pace, time, String::new(), 0);
            }
        }
    }

    /// Describes each value in `shown` for which no node has a gauge.
    pub fn missing(&self, shown: &[Shown]) -> Vec<String> {
        let lacks = |kind, name: &str| !self.by_node.iter().flatten().any(|it| it.kind == kind && it.name == name);
        let describe = |shown: &Shown| match shown {
            Shown::Value(key) if lacks(Kind::Value, &key.value) => {
                Some(format!("no node reports a value of {}", key.value))
            }
            Shown::Field(name) if lacks(Kind::Field, &name.value) => {
                Some(format!("no node has a field {}", name.value))
            }
            Shown::Queue(name) if lacks(Kind::Queue, &name.value) => {
                Some(format!("no node has a list or map {}", name.value))
            }
            _ => None,
        };
        shown.iter().filter_map(describe).collect()
    }

    pub fn finish(self, texts: &mut Texts) -> Vec<Gauge> {
        let mut gauges = Vec::new();
        for (node, all) in self.by_node.iter().enumerate() {
            for Series { kind, limit, readings, .. } in all {
                let readings =
                    readings.iter().map(|(time, text, amount)| (micros(*time), texts.index_of(text), *amount));
                gauges.push(Gauge { node, kind: KINDS[*kind as usize], limit: *limit, readings: readings.collect() });
            }
        }
        gauges
    }
}

impl Series {
    fn set(&mut self, pace: &Pace, time: SimTime, text: String, amount: u64) {
        if let Some(last) = self.readings.last() {
            if last.1 == text && last.2 == amount {
                return;
            }
            if pace.stop_after(last.0) == pace.stop_after(time) {
                self.readings.pop();
            }
        }
        self.readings.push((time, text, amount));
    }
}
