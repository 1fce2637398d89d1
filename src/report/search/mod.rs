//! The result of a search through every order of events: its assumptions, how far it went, the run that it found, and its verdicts.

pub(crate) mod assumptions;
mod json;

use crate::commands::with_variant;
use assumptions::{bounds_in_words, on_its_way};
use pessimist_explain::{Standing, UNCHECKED_HEAD, UNJUDGED_HEAD, VERDICT_HEADS};
use pessimist_explore::{Ended, Found, Report, SearchStrategy, Searched, Trouble, failed_claim};
use pessimist_scenario::{Exploration, Scenario};
use pessimist_trace::{count_of, grouped, hung};

/// A search that has ended.
pub struct SearchReport<'a> {
    /// The scenario's name as written on the command line.
    pub called: &'a str,
    pub scenario: &'a Scenario,
    pub strategy: SearchStrategy,
    /// Whether equivalent orders were skipped.
    pub reduction: bool,
    pub report: &'a Report,
    /// The nodes that are treated as identical.
    pub alike: Vec<String>,
    /// The note that the search tries faults which the protocol excludes.
    pub excluded: Option<String>,
    /// The parts of the scenario that the search does not use.
    pub omissions: Vec<String>,
}

impl<'a> SearchReport<'a> {
    pub fn searched(&self) -> Searched<'a> {
        Searched { exploration: &self.scenario.exploration, report: self.report }
    }

    /// Describes the possible faults, the goals, and how far the search went.
    pub fn lines(&self) -> Vec<String> {
        let Report { states, transitions, depth, looked_at_clocks, .. } = *self.report;
        let exploration = &self.scenario.exploration;
        let name = with_variant(self.called, self.scenario.variant.as_deref());
        let mut lines = hung("explore ", &format!("{name}: {}", self.scenario.title));
        lines.extend(hung("", self.manner()));
        lines.push(String::new());
        lines.extend(hung("MAY HAPPEN   ", &bounds_in_words(&exploration.bounds, &self.scenario.plan.cluster)));
        if self.scenario.searched_conditions().iter().any(|condition| !condition.kinds().is_empty()) {
            lines.extend(hung("IN FLIGHT    ", on_its_way(&exploration.bounds)));
        }
        for (index, wanted) in self.wanted_in_words().iter().enumerate() {
            lines.extend(hung(if index == 0 { "LOOKED FOR   " } else { "             " }, wanted));
        }
        let seen = format!(
            "{} states and {} steps between them, up to {} from the start",
            grouped(states),
            grouped(transitions),
            count_of(depth as usize, "step")
        );
        lines.extend(hung("LOOKED AT    ", &seen));
        let identical = format!(
            "{} are identical: states that differ only in which of them is which count once.",
            self.alike.join(" ")
        );
        let remarks = [
            (true, &*self.coverage()),
            (self.reduction, "Some equivalent orders were skipped, but no states."),
            (!self.alike.is_empty(), &identical),
            (looked_at_clocks > 0, "Nodes read their clocks, which advance only by ticks during a search."),
        ];
        lines
            .extend(remarks.iter().filter(|(applies, _)| *applies).flat_map(|(_, text)| hung("             ", text)));
        lines
    }

    fn manner(&self) -> &'static str {
        match self.strategy {
            SearchStrategy::Breadth => "Every order of events, shortest first.",
            SearchStrategy::Depth => "Every order of events, depth first.",
            SearchStrategy::Walk { .. } => "Random orders of events.",
        }
    }

    fn wanted_in_words(&self) -> Vec<String> {
        let Exploration { wanted, goals, ends, invariants, .. } = &self.scenario.exploration;
        let properties: Vec<&str> = wanted.always.iter().map(|property| property.name()).collect();
        let conditions: Vec<&str> = invariants.iter().map(|condition| condition.text()).collect();
        let parts = [
            ("a state that breaks ", properties.join(", ")),
            ("a state that breaks  ", conditions.join(",  ")),
            ("a run that never reaches ", ends.join(", ")),
            ("a run that reaches ", goals.join(", ")),
        ];
        parts.into_iter().filter(|part| !part.1.is_empty()).map(|(head, what)| format!("{head}{what}")).collect()
    }

    fn coverage(&self) -> String {
        let found = self.report.found.as_ref().map(|found| found.trouble);
        let unexpanded = "were not expanded, so later states are unknown";
        match (self.report.ended, found) {
            (Ended::Complete, _) => "These are all states that the limits allow.".to_owned(),
            (Ended::Found, Some(Trouble::Broken)) if self.strategy == SearchStrategy::Breadth => {
                "No shorter run leads to any of these.".to_owned()
            }
            (Ended::Found, _) => "The search stopped there.".to_owned(),
            (Ended::Depth(left), _) => format!(
                "Visited every state up to this depth; {} states at the limit were not expanded.",
                grouped(left)
            ),
            (Ended::States(left), _) => format!("Stopped at the limit of states: {} {unexpanded}.", grouped(left)),
            (Ended::Memory(left), _) => {
                format!("Stopped at the memory limit: {} states {unexpanded}.", grouped(left))
            }
            (Ended::Walked(walks), _) => format!("{} random walks are a sample, not a proof.", grouped(walks)),
            (Ended::Interrupted, _) => "Interrupted: the rest is unknown.".to_owned(),
        }
    }

    /// Returns the promises, conditions and goals that had nothing to judge.
    fn unjudged(&self) -> Vec<&str> {
        let promises = self.searched().unjudged().into_iter().map(|promise| promise.name());
        promises.chain(self.searched().unjudged_conditions()).chain(self.searched().unjudged_ends()).collect()
    }

    pub fn verdicts(&self) -> Vec<String> {
        let mut lines = vec!["VERDICTS, for the visited states".to_owned()];
        // The verdicts begin with one for each promise, each condition, and each goal of every run.
        let Exploration { wanted, invariants, ends, .. } = &self.scenario.exploration;
        let promises = wanted.always.iter().map(|promise| promise.name());
        let conditions = invariants.iter().map(|condition| condition.text());
        let names: Vec<&str> = promises.chain(conditions).chain(ends.iter().map(String::as_str)).collect();
        let idle = self.unjudged();
        let (mut unjudged, mut verdicts) = (Vec::new(), Vec::new());
        for (index, mut verdict) in self.searched().verdicts().into_iter().enumerate() {
            if let Some(goal) = index.checked_sub(names.len() - ends.len()).filter(|goal| self.is_cut_short(*goal))
                && verdict.standing == Standing::Held
            {
                verdict.text =
                    format!("{}: reached in the runs that end within these bounds, which are not all", ends[goal]);
            }

            let is_idle = names.get(index).is_some_and(|name| idle.contains(name));
            if is_idle { &mut unjudged } else { &mut verdicts }.push(verdict);
        }
        lines.extend(unjudged.iter().flat_map(|verdict| hung(UNJUDGED_HEAD, &verdict.text)));
        for (standing, head) in VERDICT_HEADS {
            let of_standing = verdicts.iter().filter(|verdict| verdict.standing == standing);
            lines.extend(of_standing.flat_map(|verdict| hung(head, &verdict.text)));
        }
        lines.extend(self.omissions.iter().flat_map(|omission| hung(UNCHECKED_HEAD, omission)));
        if self.report.looked_at_clocks > 0 && self.scenario.exploration.bounds.ticks == Some(0) {
            let advice = r#"to let them advance, add for example explore: (ticks: 2, tick: "1s")"#;
            lines
                .extend(hung(UNCHECKED_HEAD, &format!("what depends on the time: all clocks stood still; {advice}")));
        }
        lines.extend(self.excluded.iter().flat_map(|note| hung("  NOTE  ", note)));
        lines
    }

    /// Returns whether some run has used up its timeouts before the goal of every run with this index.
    fn is_cut_short(&self, goal: usize) -> bool {
        let wanted = &self.scenario.exploration.wanted;
        goal < wanted.eventually.len() && self.report.cut_short >> wanted.eventually(goal) & 1 == 1
    }

    /// Returns the number of steps of the found run, in words. The first boots are no steps.
    fn count_steps(&self, found: &Found) -> String {
        count_of(found.schedule.steps.len(), "step")
    }

    /// Returns the expectations of the found run: the violation that it shows, or else the goal that it misses.
    fn expectations(&self) -> Vec<String> {
        let broken = self.searched().broken().map(|property| format!("Violated({property})"));
        let is_false = self.searched().broken_condition().map(|condition| format!("Not(Always({condition:?}))"));
        broken.or(is_false).or_else(|| failed_claim(self.searched())).into_iter().collect()
    }

    /// Returns the found run as the text of a scenario. `command` repeats the search.
    pub fn as_scenario(&self, found: &Found, command: &str) -> String {
        let text = self.scenario.scheduled(&found.schedule, &self.expectations());
        let steps = self.count_steps(found);
        format!("// Found by {command}: {steps}.\n{text}")
    }

    /// Returns the `boots` and the `steps` of the found run, and then the report of its `violation`, which can be empty.
    pub fn story(&self, found: &Found, boots: &[String], steps: &[String], violation: Vec<String>) -> Vec<String> {
        let mut lines = vec![String::new()];
        lines.extend(hung("FOUND  ", &self.headline(found)));
        lines.extend(boots.iter().flat_map(|boot| hung("    0  ", boot)));
        for (index, step) in steps.iter().enumerate() {
            if found.trouble == Trouble::Lasso(index) {
                lines.push("       From here on, the run repeats:".to_owned());
            }
            lines.extend(hung(&format!("  {:>3}  ", index + 1), step));
        }
        if let Trouble::Lasso(back) = found.trouble {
            let after = if back == 0 { "at the start".to_owned() } else { format!("after step {back}") };
            lines.push(format!("       The state is now the same as {after}."));
        }
        if !violation.is_empty() {
            lines.push(String::new());
        }
        lines.extend(violation);
        lines.push(String::new());
        lines
    }

    fn headline(&self, found: &Found) -> String {
        let steps = self.count_steps(found);
        let fewest = if self.strategy == SearchStrategy::Breadth { ", the fewest that do" } else { "" };
        let (broken, missed) = (self.searched().broken(), self.searched().missed().unwrap_or_default());
        if let Some(condition) = self.searched().broken_condition() {
            return format!("{condition} is false after {steps}{fewest}");
        }

        let can_crash = self.scenario.exploration.bounds.crashes != Some(0);
        let nothing = if can_crash { "no event but a crash is possible" } else { "no event is possible" };
        match (found.trouble, broken) {
            (Trouble::Broken, Some(property)) => format!("{property} is broken in {steps}{fewest}"),
            (Trouble::Lasso(_), _) => format!("{missed} may never happen: after {steps} the run repeats"),
            _ => format!("{missed} has not happened, and {nothing} after {steps}"),
        }
    }
}
