//! Relations, chains and queues in the course of a run, for the pictures that `show` asks for.

use super::{Detail, Gauge, Gauges, Kind};
use pessimist_explain::{History, goes_on};
use pessimist_node::{EventId, NodeId, SharedSort, SortedMap};
use pessimist_scenario::{Session, Shown};
use pessimist_trace::{Trace, plain};

/// Maximum number of moments. Our choice: about one for every two pixels of a slide.
const MOST_MOMENTS: usize = 1000;

pub struct Samples {
    pub moments: Vec<Sample>,
    /// Whether there is a moment after each step.
    pub is_complete: bool,
    /// The role of each node at the end.
    pub roles: Vec<&'static str>,
    /// A sentence for each of these pictures for which no node has the field.
    pub missing: Vec<String>,
}

pub struct Sample {
    pub event: EventId,
    /// For each node, its gauges that `show` has asked for.
    pub gauges: Vec<Vec<Gauge>>,
}

/// A quantity at each moment, such as the length of a queue.
pub struct Curve {
    pub name: String,
    pub points: Vec<(EventId, u64)>,
    /// Whether it changes evenly between two points, and not at the second one.
    pub is_gradual: bool,
}

/// The arrows of one field at all nodes, between the indexes of nodes.
pub struct Relation {
    pub name: String,
    pub links: Vec<(usize, usize)>,
}

impl Samples {
    /// Replays the run. Returns `None` if its scenario asks for no such picture.
    pub fn read(session: &mut dyn Session, gauges: &Gauges, history: &History) -> Option<Self> {
        let asked: Vec<(Kind, &str)> = gauges.shown.iter().filter_map(sampled).collect();
        asked.first()?;

        let trace = session.trace();
        let nodes: Vec<NodeId> = trace.cluster().ids().collect();
        let ends: Vec<EventId> = trace.ids().filter(|id| !goes_on(trace, *id)).collect();
        let last = *ends.last()?;
        let stride = ends.len().div_ceil(MOST_MOMENTS);

        let mut moments = Vec::new();
        for event in ends.into_iter().rev().step_by(stride).rev() {
            let mut all: Vec<Vec<Gauge>> =
                nodes.iter().map(|node| gauges.read(session, history, event, *node)).collect();
            all.iter_mut().for_each(|own| own.retain(|gauge| asked.contains(&(gauge.kind, &gauge.name))));
            moments.push(Sample { event, gauges: all });
        }

        let has = |kind: Kind, name: &str| {
            let mut all = moments.iter().flat_map(|moment| moment.gauges.iter().flatten());
            matches!(kind, Kind::Value | Kind::Field) || all.any(|gauge| gauge.kind == kind && gauge.name == name)
        };
        let missing = gauges.missing(&has).iter().map(|words| plain(&format!("show: {words}."))).collect();

        let roles = session.picture(last).nodes.into_iter().map(|node| node.badge.map_or("DOWN", |badge| badge.role));
        Some(Samples { moments, is_complete: stride == 1, roles: roles.collect(), missing })
    }

    /// Returns the curves up to an event, the highest first. Queues that were always empty have none, unless all were.
    pub fn curves(&self, trace: &Trace, until: EventId) -> Vec<Curve> {
        let mut series: SortedMap<(usize, &str), Vec<(EventId, u64)>> = SortedMap::new();
        for Sample { event, gauges } in self.moments.iter().take_while(|moment| moment.event <= until) {
            // A node that is down has lost its queue.
            series.values_mut().for_each(|points| points.push((*event, 0)));
            for (node, own) in gauges.iter().enumerate() {
                for gauge in own.iter().filter(|gauge| gauge.kind == Kind::Queue) {
                    let points = series.entry((node, &gauge.text)).or_default();
                    points.pop();
                    points.push((*event, gauge.amount));
                }
            }
        }

        let name = |(node, field): (usize, &str)| plain(&format!("{field} at {}", trace.cluster().names()[node]));
        let mut curves: Vec<Curve> =
            series.into_iter().map(|(key, points)| Curve { name: name(key), points, is_gradual: false }).collect();
        curves.shared_sort_by_key(|curve| std::cmp::Reverse(curve.highest()));
        curves.truncate(curves.partition_point(|curve| curve.highest() > 0).max(1));
        curves
    }
}

fn sampled(shown: &Shown) -> Option<(Kind, &str)> {
    match shown {
        Shown::Arrows(name) => Some((Kind::Arrows, &name.value)),
        Shown::Queue(name) => Some((Kind::Queue, &name.value)),
        Shown::Chain(_) => Some((Kind::Log, super::logs::CHAIN)),
        _ => None,
    }
}

impl Curve {
    pub fn highest(&self) -> u64 {
        self.points.iter().map(|(_, length)| *length).max().unwrap_or(0)
    }
}

impl Relation {
    /// Collects the relations from the gauges of all nodes.
    pub fn all(gauges: &[Vec<Gauge>]) -> Vec<Relation> {
        let mut relations: Vec<Relation> = Vec::new();
        for (node, gauge) in
            gauges.iter().enumerate().flat_map(|(node, own)| own.iter().map(move |gauge| (node, gauge)))
        {
            let Some(Detail::Arrows(targets)) = &gauge.detail else { continue };
            let links = targets.iter().map(|target| (node, *target));
            match relations.iter_mut().find(|relation| relation.name == gauge.text) {
                Some(relation) => relation.links.extend(links),
                None => relations.push(Relation { name: gauge.text.clone(), links: links.collect() }),
            }
        }
        relations
    }
}
