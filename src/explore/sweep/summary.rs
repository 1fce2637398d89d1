//! The result of a sweep in words, for the terminal and the live page.

use super::Swept;
use crate::failure::without_expectations;
use pessimist_scenario::{Runner, Scenario};
use pessimist_trace::count_of;

impl Swept {
    /// Counts the seeds by their results: `18 as expected, 1 not, 1 stopped`.
    pub fn counts(&self) -> String {
        let (failed, stopped) = (self.failed().count() as u64, self.stopped().count() as u64);
        // If all seeds together lack the evidence for a condition, none of them has met it.
        let has_total_gap = self.gaps().iter().any(|gap| gap.seeds == self.seeds);
        let listed = if has_total_gap { self.seeds } else { self.failing.len() as u64 };

        let too_short = self.stopped().filter(|seed| seed.is_too_short()).count() as u64;
        let starving = self.stopped().filter(|seed| seed.may_starve()).count() as u64;
        let others = [
            (listed - failed - stopped, "with nothing to judge"),
            (stopped - too_short - starving, "stopped"),
            (too_short, "too short"),
            (starving, "with a call that may be starving"),
        ];
        let others = others.into_iter().filter(|it| it.0 > 0);
        let apart: String = others.map(|(count, what)| format!(", {count} {what}")).collect();
        format!("{} as expected, {failed} not{apart}", self.seeds - listed)
    }

    /// Says how often each failure occurs that the scenario plans.
    pub fn planned_failures(&self) -> impl Iterator<Item = String> {
        let seeds = count_of(self.seeds as usize, "seed");
        self.planned.iter().map(move |(failure, count)| format!("{failure} occurs in {count} of {seeds}"))
    }

    /// Says what each seed was checked for. If the scenario expects nothing, the run of `seed` shows which properties apply.
    pub fn checked(&self, (scenario, runner): (&Scenario, &dyn Runner), seed: u64) -> String {
        let required = scenario.expect.iter().filter(|expectation| !scenario.is_plot(&expectation.claim));
        let texts: Vec<&str> = required.map(|expectation| expectation.text.as_str()).collect();

        if !texts.is_empty() {
            let is_complete = self.gaps().is_empty() && self.stopped().next().is_none();
            return texts.join(", ") + if is_complete { "" } else { ", except where a seed was not judged" };
        }
        if !scenario.expect.is_empty() {
            return "only what is in Plot(..) or Sometimes(..), which a run may miss".to_owned();
        }

        // A run in which nothing is decided gives nothing to check, but a run that has failed does.
        let seed = self.failed().next().map_or(seed, |failing| failing.seed);
        let defaults = runner.judge(seed).ok().and_then(|run| without_expectations(scenario, &run.judge));
        defaults.unwrap_or_else(|| "the scenario expects nothing".to_owned())
    }
}
