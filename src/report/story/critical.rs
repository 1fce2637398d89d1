//! The reason why a run never reaches a goal: its critical step, and what the nodes do afterwards.

use super::TerminalStory;
use super::verdicts::{affirmed, is_saved_miss};
use pessimist_check::Claim;
use pessimist_explain::Chart;
use pessimist_node::EventId;
use pessimist_scenario::lacks_progress;
use std::sync::Arc;

/// The explanation of a missed expectation, or of code that fails.
#[derive(Default)]
pub struct Explanation {
    pub chart: Option<Chart>,
    /// The first event of the step after which the run does not recover, if one was found.
    pub turning_point: Option<EventId>,
    /// The lines about the calm ends that were tried.
    pub remarks: Vec<String>,
}

impl TerminalStory<'_> {
    /// Explains the first goal that the run misses for lack of progress. Returns `None` if there is none, or if calm ends were not tried.
    pub(super) fn missed_goal(&self) -> Option<Explanation> {
        let claims = self.scenario.expect.iter().map(|expectation| &expectation.claim);
        let goal = claims.filter(|claim| self.is_goal(claim)).map(affirmed).find(|goal| {
            !matches!(goal, Claim::Holds(_)) && lacks_progress(&self.opened.judge, goal, self.opened.session.end())
        })?;
        self.explain_goal(goal)
    }

    /// Returns whether a claim is one that the user wants to be met. A lesson tells in its own words what it expects to miss.
    pub(super) fn is_goal(&self, claim: &Claim) -> bool {
        let is_planned = affirmed(claim) != claim && !is_saved_miss(self.scenario, claim);
        let is_usual_run = self.opened.session.panic().is_none() && !self.scenario.is_changed();
        is_usual_run && !is_planned && !self.scenario.is_only_plot(claim)
    }

    pub(super) fn explain_goal(&self, goal: &Claim) -> Option<Explanation> {
        let recovery = (self.recovery)(goal)?;
        let mut session = self.opened.session.fork(&Arc::default())?;

        let verdict = self.opened.judge.verdict(goal, self.opened.session.end());
        let chart = recovery.chart(session.as_mut(), goal, &verdict.text);
        let remarks = recovery.summary().iter().map(|line| format!("  {line}")).collect();
        Some(Explanation { chart, turning_point: recovery.turning_point(), remarks })
    }
}
