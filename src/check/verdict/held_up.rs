//! Claims that a run misses only because one of its faults had to wait for a leader. They have nothing to judge in this run, which is too short for them.

use super::{Finding, Miss, Ruling};
use crate::claim::{Claim, Since};
use crate::judge::Judge;
use pessimist_node::{SimSpan, SimTime};

impl Finding {
    /// Like [`Finding::nothing`], for a claim that a fault's wait for a leader has moved beyond the end of the run.
    pub(super) fn postponed(head: &str, lack: &str) -> Self {
        Finding { miss: Some(Miss::Postponed), ..Finding::nothing(head, lack) }
    }
}

impl Judge {
    /// Replaces the finding for a claim about an entry that never happened because a fault was still waiting at the end of the run.
    /// The entry is that fault, or one that the fault triggers. All other claims count, or a further fault could hide their failure.
    pub(super) fn unless_held_up(&self, claim: &Claim, finding: Finding) -> Finding {
        let lacks_entry = finding.ruling == Ruling::Broken && finding.miss == Some(Miss::NeverHappened);
        let is_held_up = needed_label(claim).is_some_and(|label| self.details().held_up.is_still_waiting(label));

        if lacks_entry && is_held_up {
            Finding::postponed("", &format!("a fault was still waiting for a leader at the end ({})", finding.text))
        } else {
            finding
        }
    }

    /// Returns whether the run ends before a deadline because a fault had to wait. The deadline counts from the moment `since`, which
    /// the wait has postponed to the time `from`.
    pub(super) fn ends_before_deadline(&self, since: &Since, from: SimTime, within: SimSpan, end: SimTime) -> bool {
        let has_waited = since.label().is_some_and(|label| self.details().held_up.has_waited(label));
        has_waited && !self.details.is_quiet && end.since(from) < within
    }
}

/// Returns the label of the entry without which a claim is missed with [`Miss::NeverHappened`].
fn needed_label(claim: &Claim) -> Option<&str> {
    match claim {
        Claim::Eventually { that, after, .. } => after.as_ref().and_then(Since::label).or(that.label()),
        _ => claim.label(),
    }
}
