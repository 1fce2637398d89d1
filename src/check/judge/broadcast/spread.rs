//! Measures of broadcasts: how far they get, and how long that takes.

use super::Broadcasts;
use crate::history::Moment;
use pessimist_node::{Cluster, SimSpan, SimTime};

/// The means over all broadcasts of a run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Spread {
    /// The number of nodes that have delivered a message.
    pub reached: f64,
    /// The time until all nodes that never crash have delivered it, or else until the end of the run.
    pub wait: SimSpan,
    /// Whether such a node lacks a message at the end.
    pub is_cut_off: bool,
}

impl Broadcasts {
    /// Returns `None` if nothing was broadcast in a run that ended at `end`.
    pub fn spread(&self, cluster: &Cluster, end: SimTime) -> Option<Spread> {
        let audiences = self.audiences(cluster);
        let (mut count, mut reached, mut waits, mut is_cut_off) = (0, 0, 0, false);

        for (message, sent) in self.messages() {
            let delivery = |node| self.delivery(node, &message);
            let correct = self.correct_audience(cluster, &audiences, &message);
            let deliveries: Option<Vec<Moment>> = correct.into_iter().map(delivery).collect();
            is_cut_off |= deliveries.is_none();

            let last = deliveries.map_or(end, |all| all.iter().map(|at| at.time).fold(sent.time, SimTime::max));
            waits += u128::from(last.since(sent.time).0);
            reached += cluster.ids().filter_map(delivery).count();
            count += 1;
        }

        let wait = SimSpan(waits.checked_div(count)? as u64);
        Some(Spread { reached: reached as f64 / count as f64, wait, is_cut_off })
    }
}
