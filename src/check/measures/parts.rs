//! Measures of parts of a run: the operations of one client, of one site, or of one span of time.

use super::Measures;
use crate::client_history::{Call, staleness};
use crate::judge::Judge;
use pessimist_node::{OperationId, SimTime};

impl Measures {
    /// Divides the operations of a run that ended at `end` into parts, and computes the measures of each part from its own
    /// operations. `part_of` returns the part of an operation, a number below `count`, or `None` to leave the operation out.
    ///
    /// Messages are not counted, because heartbeats belong to no operation.
    pub fn of_parts(
        judge: &Judge,
        end: SimTime,
        count: usize,
        part_of: &dyn Fn(&Call) -> Option<usize>,
    ) -> Vec<Measures> {
        let calls = judge.calls();
        let reads = staleness::staleness(&calls).unwrap_or_default();
        let lost = judge.lost_operations();
        // In the order of the calls.
        let ids: Vec<OperationId> = judge.history().operations().map(|operation| operation.id).collect();
        let parts: Vec<Option<usize>> = calls.iter().map(part_of).collect();
        let measures = |part: usize| {
            let places = || (0..calls.len()).filter(|place| parts[*place] == Some(part));
            let own: Vec<Call> = places().map(|place| calls[place].clone()).collect();
            let judged = || reads.iter().filter(|read| parts[read.call] == Some(part));
            let stale = judged().filter(|read| read.versions_behind > 0).count() as u64;
            Measures {
                lost: lost.as_ref().map(|lost| places().filter(|place| lost.contains(&ids[*place])).count() as u64),
                stale: judged().next().map(|_| (stale, judged().count() as u64)),
                ..judge.measure_calls(&own, end)
            }
        };
        (0..count).map(measures).collect()
    }
}
