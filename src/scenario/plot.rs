//! The plot of a lesson: expectations in `Plot(..)`, which say how its author has planned the run. They are no properties of the protocol.
//! A run that misses one has not failed. It only loses the texts that explain the planned run.
//!
//! A guard, `Sometimes(..)`, is such an expectation too, but a test demands it of at least one of its seeds. Otherwise all its runs could be
//! empty, and a protocol that does nothing would pass.

use crate::Scenario;
use crate::text::diagnostic::{Checked, Mistake};
use crate::text::syntax::{Body, Kind, Node};
use pessimist_check::{Claim, State};

/// Which runs must meet an expectation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ExpectationRole {
    /// A claim without a word around it: every run.
    Required,
    /// `Plot(..)`: only the planned run.
    Plot,
    /// `Sometimes(..)`: at least one run of a test.
    Guard,
}

impl ExpectationRole {
    /// Returns the role of an entry of `expect`, which its first word decides.
    pub(crate) fn from_entry(entry: &Node) -> ExpectationRole {
        match &entry.kind {
            Kind::Word(word, _) if word == "Plot" => ExpectationRole::Plot,
            Kind::Word(word, _) if word == "Sometimes" => ExpectationRole::Guard,
            _ => ExpectationRole::Required,
        }
    }
}

impl Scenario {
    /// Returns whether a scenario expects a claim only as a part of its plot.
    pub fn is_plot(&self, claim: &Claim) -> bool {
        let mut same = self.expect.iter().filter(|expectation| expectation.claim == *claim).peekable();

        same.peek().is_some() && same.all(|expectation| expectation.role != ExpectationRole::Required)
    }

    /// Returns whether a claim only describes the planned run. Named properties and planned failures also describe the protocol.
    pub fn is_only_plot(&self, claim: &Claim) -> bool {
        let is_about_protocol = matches!(claim, Claim::Holds(_)) || expected_failure(claim).is_some();
        !is_about_protocol && self.is_plot(claim)
    }
}

/// If a claim expects the protocol to fail, returns the claim that a correct protocol would meet.
pub fn expected_failure(claim: &Claim) -> Option<Claim> {
    match claim {
        Claim::Violated(property) => Some(Claim::Holds(*property)),
        Claim::Not(inner) => match **inner {
            Claim::Holds(_) | Claim::Always(_) | Claim::Eventually { that: State::Meets(_), .. } => {
                Some((**inner).clone())
            }
            _ => None,
        },
        _ => None,
    }
}

impl Scenario {
    /// Returns the indexes of the expectations that at least one seed of a test must meet.
    pub fn guards(&self) -> Vec<usize> {
        (0..self.expect.len()).filter(|index| self.expect[*index].role == ExpectationRole::Guard).collect()
    }
}

/// Returns an entry of `expect` without the `Plot` or `Sometimes` around it.
pub fn without_plot(entry: &Node) -> &Node {
    let is_wrapped = ExpectationRole::from_entry(entry) != ExpectationRole::Required;
    match &entry.kind {
        Kind::Word(_, Some(Body::Values(claims))) if is_wrapped && claims.len() == 1 => &claims[0],
        _ => entry,
    }
}

/// Like [`without_plot`], but refuses a `Plot` or `Sometimes` that does not have exactly one claim.
pub(crate) fn claim_of(entry: &Node) -> Checked<&Node> {
    let claim = without_plot(entry);
    if let Kind::Word(word, _) = &claim.kind
        && ExpectationRole::from_entry(claim) != ExpectationRole::Required
    {
        let mistake = Mistake::says(format!("expected exactly one claim in {word}(..)")).at(claim.head());
        return Err(mistake.label(format!("give each claim its own {word}(..)")));
    }
    Ok(claim)
}
