//! Claims about the operations of a label. The end of a run cuts off the last requests of a repeated operation, which says nothing about
//! the protocol, so these requests are left out.

use super::{Finding, Miss, undeclared};
use crate::history::{Ending, OperationHistory};
use crate::judge::Judge;
use pessimist_node::{Datum, FactKind, Fault, SharedSort, SimSpan, SimTime};

/// Maximum wait of a request that is left out, as a multiple of the slowest answer. Our choice: without a margin, a claim would fail
/// whenever the last request happens to be the slowest.
const MARGIN: u64 = 2;

impl Judge {
    pub(super) fn find_durable(&self, label: &str, end: SimTime) -> Finding {
        let survivors = self.survivors();
        let operations = self.due_operations(label, end);
        let left_out = self.tell_left_out(label, &operations);
        let Some(first) = operations.first() else { return Finding::never(label) };
        let is_store = survivors.is_empty() && self.knows_stores();
        if !is_store && let Some(omission) = self.omission_in_applied() {
            return Finding::undecided(format!("{label}: {omission}"));
        }
        if survivors.is_empty() && !is_store && !self.evidence.has(FactKind::Appended) {
            return self.unseen_writes(undeclared(&[FactKind::Applied, FactKind::Stored]));
        }
        let gone = if is_store { self.lost_writes() } else { Vec::new() };
        let survives = |operation: &OperationHistory| match is_store {
            true => self.is_stored(operation) && gone.iter().all(|write| write.id != operation.id),
            false => self.survives(&survivors, operation),
        };
        let took_effect = |it: &OperationHistory| it.applied.or_else(|| self.first_stored(it)).map(|at| at.event);
        let lost: Vec<_> = operations.iter().filter(|operation| !survives(operation)).collect();
        if let Some(omission) = self.omission_behind(lost.iter().map(|write| **write)) {
            return Finding::undecided(format!("{label}: {omission}"));
        }

        let event = took_effect(first);
        match lost.as_slice() {
            [] if operations.len() == 1 => Finding::held(format!("{} survived{left_out}", first.op), event),
            [] => Finding::held(format!("{label}: all {} survived{left_out}", operations.len()), event),
            [only] if took_effect(only).is_none() => {
                Finding::missed(Miss::NoEffect, format!("{} never took effect", only.op), None)
            }
            [only] => Finding::missed(Miss::Lost, format!("{} was applied and lost", only.op), None),
            lost => {
                let text = format!("{label}: {} of {} did not survive{left_out}", lost.len(), operations.len());
                let is_lost = lost.iter().any(|operation| took_effect(operation).is_some());
                Finding::missed(if is_lost { Miss::Lost } else { Miss::NoEffect }, text, None)
            }
        }
    }

    pub(super) fn find_result(&self, label: &str, wanted: &Datum, end: SimTime) -> Finding {
        let operations = self.due_operations(label, end);
        let left_out = self.tell_left_out(label, &operations);
        let mut last = None;
        for operation in operations {
            let event = operation.ended.map(|moment| moment.event);
            match &operation.ending {
                Ending::Ok(value) if value == wanted => {
                    last = Some((format!("{label} got {value}{left_out}"), event))
                }
                Ending::Ok(value) => {
                    return Finding::missed(Miss::OtherValue, format!("{label} got {value}, not {wanted}"), event);
                }
                other => {
                    return Finding::missed(
                        unwanted(other),
                        format!("{label} got no answer: {}", other.word()),
                        event,
                    );
                }
            }
        }
        last.map_or_else(|| Finding::never(label), |(text, event)| Finding::held(text, event))
    }

    /// Checks that all due operations of a label ended with the wanted outcome: ok, failed or unknown.
    pub(super) fn find_endings(&self, label: &str, wanted: &str, end: SimTime) -> Finding {
        let operations = self.due_operations(label, end);
        let left_out = self.tell_left_out(label, &operations);
        let Some(last) = operations.last() else { return Finding::never(label) };
        let other = operations.iter().find(|operation| operation.ending.word() != wanted);
        let settled = other.unwrap_or(last).ended.map(|moment| moment.event);
        let counts = ["ok", "failed", "unknown"].map(|word| {
            let count = operations.iter().filter(|operation| operation.ending.word() == word).count();
            (count > 0).then(|| if operations.len() == 1 { word.to_owned() } else { format!("{count} {word}") })
        });
        let counts: Vec<String> = counts.into_iter().flatten().collect();
        let expected = if other.is_some() { format!(", {wanted} expected") } else { String::new() };
        let miss = other.map(|operation| unwanted(&operation.ending));
        Finding::new(miss, format!("{label}: {}{expected}{left_out}", counts.join(", ")), settled)
    }

    /// Returns the operations of a label that had time to be answered in a run that ended at `end`, in order.
    ///
    /// The requests of the label's first moment always count, so that no claim holds because everything was left out.
    pub(super) fn due_operations(&self, label: &str, end: SimTime) -> Vec<&OperationHistory> {
        let mut operations: Vec<&OperationHistory> = self.history.labelled(label).collect();
        if let Some(first) = operations.first().map(|first| first.invoked.time)
            && !self.details.is_quiet
        {
            let allowed = SimSpan(self.slowest_answer(&operations).0.saturating_mul(MARGIN));
            operations
                .retain(|it| it.ended.is_some() || it.invoked.time == first || end.since(it.invoked.time) > allowed);
        }
        operations
    }

    /// Describes the operations of a label that are not due, for the end of a verdict; empty if all are due.
    fn tell_left_out(&self, label: &str, due: &[&OperationHistory]) -> String {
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
        changes.shared_sort();
        let changes_before = |moment| changes.partition_point(|change| *change < moment);
        let returned = operations.iter().filter(|it| matches!(it.ending, Ending::Ok(_) | Ending::Failed));
        let spans = returned.filter_map(|it| {
            let ended = it.ended?;
            (changes_before(it.invoked) == changes_before(ended)).then(|| ended.time.since(it.invoked.time))
        });
        spans.max().unwrap_or_default()
    }
}

/// Returns the miss for an operation that should have ended in another way.
fn unwanted(ending: &Ending) -> Miss {
    match ending {
        Ending::Ok(_) => Miss::Succeeded,
        Ending::Failed => Miss::Failed,
        _ => Miss::Unanswered,
    }
}
