//! Claims that a run misses only because one of its faults had to wait for a leader. They have nothing to judge.

use super::{Finding, Miss, Ruling};
use crate::claim::{Claim, Since};
use crate::judge::Judge;
use crate::run_details;
use pessimist_node::{SimSpan, SimTime};

impl Judge {
    /// Replaces the finding for a claim that needs a fault which was still waiting at the end of the run. A claim needs it if it names
    /// the fault or an entry that follows it. A least count needs every fault, because its author has counted with all of them.
    pub(super) fn unless_held_up(&self, claim: &Claim, finding: Finding) -> Finding {
        let held_up = &run_details(self).held_up;
        if !held_up.is_still_waiting || finding.ruling != Ruling::Broken {
            return finding;
        }

        let labels = match claim {
            Claim::Eventually { that, after, .. } => [that.label(), after.as_ref().map(Since::label)],
            _ => [claim.label(), None],
        };
        let lacks_entry = finding.miss == Some(Miss::NeverHappened)
            && labels.into_iter().flatten().any(|label| held_up.contains(label));

        if lacks_entry || matches!(claim, Claim::AtLeast(..)) {
            Finding::nothing("", &format!("a fault was still waiting for a leader at the end ({})", finding.text))
        } else {
            finding
        }
    }

    /// Returns whether a moment came so late, because a fault had to wait, that the run ends before the deadline that counts from it.
    pub(super) fn ends_before_deadline(&self, since: &Since, from: SimTime, within: SimSpan, end: SimTime) -> bool {
        run_details(self).held_up.contains(since.label()) && !self.is_quiet && end.since(from) < within
    }
}
