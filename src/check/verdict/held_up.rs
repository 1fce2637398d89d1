//! Claims that a run misses only because one of its faults had to wait for a leader. They have nothing to judge.

use super::{Finding, Miss, Ruling};
use crate::claim::{Claim, Since};
use crate::judge::Judge;
use crate::run_details;
use pessimist_node::{SimSpan, SimTime};

impl Judge {
    /// Replaces the finding for a claim that needs a fault which was still waiting at the end of the run. A claim needs the fault if it
    /// names the fault, or an entry that the fault triggers. An `AtLeast` always needs it, because the scenario's author chose that
    /// number for a run in which all faults happen.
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

    /// Returns whether the run ends before a deadline because a fault had to wait. The deadline counts from the moment `since`, which
    /// the wait has postponed to the time `from`.
    pub(super) fn ends_before_deadline(&self, since: &Since, from: SimTime, within: SimSpan, end: SimTime) -> bool {
        run_details(self).held_up.contains(since.label()) && !self.is_quiet && end.since(from) < within
    }
}
