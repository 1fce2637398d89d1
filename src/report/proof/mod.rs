//! The verdict of a proof: in words, and as a picture of two states if the conditions are not inductive.

pub(crate) mod counterexample;
mod coverage;
mod text;

use counterexample::{Captions, TwoStates};
use pessimist_condition::Condition;
use pessimist_explore::proof::{Counterexample, Prover};
use pessimist_scenario::Scenario;

/// Conditions, and the prover that has last judged them.
pub struct ProofReport<'a> {
    /// The scenario's name as written on the command line.
    pub called: &'a str,
    pub scenario: &'a Scenario,
    pub prover: &'a Prover,
    pub conditions: &'a [Condition],
}

impl ProofReport<'_> {
    pub fn picture(&self, counterexample: &Counterexample) -> TwoStates {
        let (hint, facts) = self.hint(counterexample);
        let captions = Captions {
            title: self.name(),
            conditions: self.conditions.iter().map(|condition| condition.text().to_owned()).collect(),
            failure: text::failure_sentence(&counterexample.failure),
            question: text::question(&counterexample.failure, &self.prover.effort()),
            hint,
            facts,
        };
        TwoStates::new(counterexample, &self.scenario.plan.cluster, captions)
    }
}
