//! The operations that a claim about a label judges. The end of a run cuts off the last requests of a repeated operation, which says
//! nothing about the protocol, so these requests are left out.

use crate::history::{Ending, OperationHistory};
use crate::judge::Judge;
use pessimist_node::{Fault, SimSpan, SimTime};

/// Maximum wait of a request that is left out, as a multiple of the slowest answer. Our choice: without a margin, a claim would fail
/// whenever the last request happens to be the slowest.
const MARGIN: u64 = 2;

impl Judge {
    /// Returns the operations of a label that had time to be answered in a run that ended at `end`, in order.
    ///
    /// The requests of the label's first moment always count, so that no claim holds because everything was left out.
    pub(super) fn due_operations(&self, label: &str, end: SimTime) -> Vec<&OperationHistory> {
        let mut operations: Vec<&OperationHistory> = self.history.labelled(label).collect();
        if let Some(first) = operations.first().map(|first| first.invoked.time)
            && !self.is_quiet
        {
            let allowed = SimSpan(self.slowest_answer(&operations).0.saturating_mul(MARGIN));
            operations
                .retain(|it| it.ended.is_some() || it.invoked.time == first || end.since(it.invoked.time) > allowed);
        }
        operations
    }

    /// Describes the operations of a label that are not due, for the end of a verdict; empty if all are due.
    pub(super) fn tell_left_out(&self, label: &str, due: &[&OperationHistory]) -> String {
        match self.history.labelled(label).count() - due.len() {
            0 => String::new(),
            count => format!(" ({count} more had no time to be answered)"),
        }
    }

    /// Returns the longest time until one of these operations returned. An operation during which a fault began or ended does not count,
    /// because one long outage would excuse another at the end of the run.
    fn slowest_answer(&self, operations: &[&OperationHistory]) -> SimSpan {
        let faults = self.history.faults().iter().filter(|it| it.fault != Fault::Mark);
        let mut changes: Vec<_> = faults.flat_map(|it| [Some(it.from), it.until]).flatten().collect();
        changes.sort();
        let changes_before = |moment| changes.partition_point(|change| *change < moment);
        let returned = operations.iter().filter(|it| matches!(it.ending, Ending::Ok(_) | Ending::Failed));
        let spans = returned.filter_map(|it| {
            let ended = it.ended?;
            (changes_before(it.invoked) == changes_before(ended)).then(|| ended.time.since(it.invoked.time))
        });
        spans.max().unwrap_or_default()
    }
}
