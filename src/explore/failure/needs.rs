//! The evidence that conditions need, over many runs. One run may lack a value or never meet a premise, but not all of them.

use pessimist_check::Claim;
use pessimist_condition::Demand;
use pessimist_scenario::{CheckedRun, Scenario};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// For each expectation, by its text: the needs that have come up in some run, by the words for their lack, and whether some run has
/// met them. The files of sweeps store it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Needs(BTreeMap<String, BTreeMap<String, bool>>);

impl Needs {
    /// Returns the needs of the expectations that a run must meet, as far as `checks` selects them.
    pub fn from_run(scenario: &Scenario, run: &CheckedRun, checks: impl Fn(&Claim) -> bool) -> Needs {
        let mut all = Needs::default();
        for expectation in scenario.expect.iter().filter(|it| checks(&it.claim) && !scenario.is_plot(&it.claim)) {
            for need in run.judge.needs(&expectation.claim, run.end) {
                if need.demand != Demand::Remark {
                    all.add(&expectation.text, need.lack, need.is_met);
                }
            }
        }
        all
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the needs of other runs. The result does not depend on their order.
    pub fn join(&mut self, other: Needs) {
        for (claim, needs) in other.0 {
            for (lack, is_met) in needs {
                self.add(&claim, lack, is_met);
            }
        }
    }

    fn add(&mut self, claim: &str, lack: String, is_met: bool) {
        *self.0.entry(claim.to_owned()).or_default().entry(lack).or_default() |= is_met;
    }

    /// Returns the expectations that have a need which no run has met, each with the words for one such lack.
    pub fn unmet(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().filter_map(|(claim, needs)| {
            let (lack, _) = needs.iter().find(|(_, is_met)| !**is_met)?;
            Some((claim.as_str(), lack.as_str()))
        })
    }

    /// Returns whether the reason why one run has not judged an expectation names a need that another run has met.
    pub fn is_met_elsewhere(&self, claim: &str, why: &str) -> bool {
        self.0.get(claim).into_iter().flatten().any(|(lack, is_met)| *is_met && why.contains(lack))
    }
}
