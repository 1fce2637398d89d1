//! The estimates of the time in a run, with their true errors.

use super::samples::Curve;
use pessimist_node::{EventId, Fact, NodeId, SimSpan};
use pessimist_trace::{Trace, lane_name, plain};

/// The least number of estimates that are worth a table or a curve. Our choice.
const MANY: usize = 4;

#[derive(Clone, Copy, Debug)]
pub struct Estimate {
    pub event: EventId,
    pub node: NodeId,
    /// The nanoseconds by which it is ahead of the true time.
    pub lead: i64,
    /// The largest error, as the node states it.
    pub stated: SimSpan,
}

impl Estimate {
    /// Returns the estimates of a run, or none if there are only a few.
    pub fn all_if_many(trace: &Trace) -> Vec<Estimate> {
        let estimate = |(event, node, fact): (EventId, NodeId, &Fact)| {
            let Fact::ClockEstimated { time, error } = fact else { return None };
            let lead = time.saturating_sub_unsigned(trace.record(event).time().0);
            Some(Estimate { event, node, lead, stated: SimSpan(error.0) })
        };
        let all: Vec<Estimate> = trace.facts().filter_map(estimate).collect();
        if all.len() < MANY { Vec::new() } else { all }
    }

    /// Returns the curve of the node that has had the worst estimate up to an event.
    pub fn worst_curve(trace: &Trace, until: EventId) -> Option<Curve> {
        let mut all = Estimate::all_if_many(trace);
        all.retain(|estimate| estimate.event <= until);
        let worst = *all.iter().max_by_key(|estimate| estimate.lead.unsigned_abs())?;

        let (unit, nanos) = if worst.lead.unsigned_abs() < 10_000_000 { ("us", 1000) } else { ("ms", 1_000_000) };
        let own = all.iter().filter(|estimate| estimate.node == worst.node);
        Some(Curve {
            name: plain(&format!("error of the estimate at {}, in {unit}", lane_name(trace.cluster(), worst.node))),
            points: own.map(|estimate| (estimate.event, estimate.lead.unsigned_abs() / nanos)).collect(),
            is_gradual: true,
        })
    }
}
