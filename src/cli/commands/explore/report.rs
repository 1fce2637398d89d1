//! The report on a search.

use crate::arguments::{Explore, Manner as Asked};
use crate::error::CliError;
use crate::invocation::invocation;
use crate::output::counted;
use crate::prepared_run::PreparedRun;
use pessimist_explain::Standing;
use pessimist_explore::{Ended, Found, Report, Searched, Trouble};
use pessimist_kernel::search::{Bounds, Network};
use pessimist_node::SimTime;
use pessimist_scenario::{Exploration, Registry, Scenario, step_told, step_written};
use pessimist_trace::{Digest, Lines, grouped, hung};
use serde_json::json;

/// The report on a search.
pub struct SearchReport<'a> {
    pub scenario: &'a Scenario,
    pub explore: &'a Explore,
    pub report: &'a Report,
    /// The nodes that are treated as identical.
    pub alike: Vec<String>,
}

impl<'a> SearchReport<'a> {
    pub fn searched(&self) -> Searched<'a> {
        Searched { exploration: &self.scenario.exploration, report: self.report }
    }

    fn name(&self) -> String {
        let mut name = self.explore.scenario.clone();
        name.extend(self.scenario.variant.iter().map(|variant| format!(" ({variant})")));
        name
    }

    /// Describes the possible faults, the goals, and how far the search went.
    pub fn lines(&self) -> Vec<String> {
        let Report { states, transitions, depth, looked_at_clocks, .. } = *self.report;
        let exploration = &self.scenario.exploration;
        let mut lines = hung("explore ", &format!("{}: {}", self.name(), self.scenario.title));
        lines.extend(hung("", self.manner()));
        lines.push(String::new());
        lines.extend(hung("MAY HAPPEN   ", &bounds_in_words(&exploration.bounds)));
        for (place, wanted) in self.wanted_in_words().iter().enumerate() {
            lines.extend(hung(if place == 0 { "LOOKED FOR   " } else { "             " }, wanted));
        }
        let seen = format!(
            "{} states and {} steps between them, up to {} from the start",
            grouped(states),
            grouped(transitions),
            counted(depth.into(), "step")
        );
        lines.extend(hung("LOOKED AT    ", &seen));
        lines.extend(hung("             ", &self.coverage()));
        if self.explore.reduction {
            lines.extend(hung("             ", "Some equivalent orders were skipped, but no states."));
        }
        if !self.alike.is_empty() {
            let names = self.alike.join(" ");
            let text =
                format!("{names} are identical: states that differ only in which of them is which count once.");
            lines.extend(hung("             ", &text));
        }
        if looked_at_clocks > 0 {
            lines.extend(hung(
                "             ",
                "Nodes read their clocks, which advance only by ticks during a search.",
            ));
        }
        lines
    }

    fn manner(&self) -> &'static str {
        match self.explore.manner {
            Asked::Breadth => "Every order of events, shortest first.",
            Asked::Depth => "Every order of events, depth first.",
            Asked::Walk => "Random orders of events.",
        }
    }

    fn wanted_in_words(&self) -> Vec<String> {
        let Exploration { wanted, goals, ends, invariants, .. } = &self.scenario.exploration;
        let promises: Vec<&str> = wanted.always.iter().map(|promise| promise.name()).collect();
        let conditions: Vec<&str> = invariants.iter().map(|condition| condition.text()).collect();
        let parts = [
            ("a state that breaks ", promises.join(", ")),
            ("a state that breaks  ", conditions.join(",  ")),
            ("a run that never reaches ", ends.join(", ")),
            ("a run that reaches ", goals.join(", ")),
        ];
        parts.into_iter().filter(|part| !part.1.is_empty()).map(|(head, what)| format!("{head}{what}")).collect()
    }

    fn coverage(&self) -> String {
        let found = self.report.found.as_ref().map(|found| found.trouble);
        match (self.report.ended, found) {
            (Ended::Complete, _) => "These are all states that the limits allow.".to_owned(),
            (Ended::Found, Some(Trouble::Broken)) if self.explore.manner == Asked::Breadth => {
                "No shorter run leads to any of these.".to_owned()
            }
            (Ended::Found, _) => "The search stopped there.".to_owned(),
            (Ended::Depth(left), _) => {
                format!(
                    "Visited every state up to this depth; {} states at the limit were not expanded.",
                    grouped(left)
                )
            }
            (Ended::States(left), _) => format!(
                "Stopped at the limit of states: {} were not expanded, so later states are unknown.",
                grouped(left)
            ),
            (Ended::Memory(left), _) => format!(
                "Stopped at the memory limit: {} states were not expanded, so later states are unknown.",
                grouped(left)
            ),
            (Ended::Walked(walks), _) => {
                format!("{} random walks are a sample, not a proof.", grouped(walks))
            }
            (Ended::Interrupted, _) => "Interrupted: the rest is unknown.".to_owned(),
        }
    }

    pub fn verdicts(&self) -> Vec<String> {
        let mut lines = vec!["VERDICTS, for the visited states".to_owned()];
        let (unjudged, verdicts): (Vec<_>, Vec<_>) =
            self.searched().verdicts().into_iter().partition(|verdict| verdict.text.contains(": nothing to judge: "));
        lines.extend(unjudged.iter().flat_map(|verdict| hung("  NOT JUDGED  ", &verdict.text)));
        for (standing, head) in
            [(Standing::Broken, "  BROKEN  "), (Standing::Shown, "  shown  "), (Standing::Held, "  held  ")]
        {
            let told = verdicts.iter().filter(|verdict| verdict.standing == standing);
            lines.extend(told.flat_map(|verdict| hung(head, &verdict.text)));
        }
        lines
    }

    /// Returns the expectations that a run of the found schedule must meet.
    fn claim_of(&self) -> Vec<String> {
        let broken = self.searched().broken().map(|promise| format!("Violated({promise})"));
        let is_false = self.searched().broken_condition().map(|condition| format!("Not(Always({condition:?}))"));
        broken.into_iter().chain(is_false).collect()
    }

    /// Returns the found run as a scenario.
    pub fn as_scenario(&self, found: &Found) -> String {
        let text = self.scenario.scheduled(&found.schedule, &self.claim_of());
        let steps = counted(found.schedule.steps.len() as u64, "step");
        format!("// Found by {}: {steps}.\n{text}", self.command(&[]))
    }

    fn command(&self, more: &[&str]) -> String {
        let mut words = vec!["explore", self.explore.scenario.as_str()];
        words.extend(self.scenario.variant.iter().flat_map(|variant| ["--variant", variant.as_str()]));
        words.extend(match self.explore.manner {
            Asked::Breadth => &[][..],
            Asked::Depth => &["--manner", "depth"],
            Asked::Walk => &["--manner", "walk"],
        });
        words.extend(more);
        invocation(&words)
    }

    /// Returns the story of the found run.
    pub fn story(&self, registry: &Registry, found: &Found) -> Result<Vec<String>, CliError> {
        let path = self.path();
        let scenario = Scenario::parse(&path, &self.as_scenario(found), None)?;
        let made = PreparedRun::new(registry, scenario, &path, None)?;
        let opened = made.open(Lines::Digest(Digest::default()))?;
        let mut lines = vec![String::new()];
        lines.extend(hung("FOUND  ", &self.headline(found)));
        let cluster = &made.scenario.plan.cluster;
        for (place, step) in found.schedule.steps.iter().enumerate() {
            if found.trouble == Trouble::Lasso(place) {
                lines.push("       From here on, the run repeats:".to_owned());
            }
            lines.extend(hung(&format!("  {:>3}  ", place + 1), &step_told(step, cluster)));
        }
        if let Trouble::Lasso(back) = found.trouble {
            let after = if back == 0 { "at the start".to_owned() } else { format!("after step {back}") };
            lines.push(format!("       The state is now the same as {after}."));
        }
        let told = made.found(&opened);
        if !told.is_empty() {
            lines.push(String::new());
        }
        // The last line names the file, which may not be written yet: see `next`.
        lines.extend(told.into_iter().filter(|line| !line.starts_with("AT  ")));
        lines.push(String::new());
        Ok(lines)
    }

    /// Returns the file for the found scenario, also if it is not written.
    fn path(&self) -> String {
        self.explore.out.as_ref().map_or("found.ron".to_owned(), |path| path.display().to_string())
    }

    /// Returns commands for the found run.
    pub fn next(&self) -> Vec<String> {
        let path = self.path();
        let keep = self.explore.out.is_none().then(|| self.command(&["--out", &path]));
        let commands = keep.into_iter().chain(["run", "view"].map(|command| invocation(&[command, &path])));
        let head = |place| if place == 0 { "NEXT  " } else { "      " };
        let lines = commands.enumerate().map(|(place, command)| format!("{}{command}", head(place)));
        [String::new()].into_iter().chain(lines).collect()
    }

    fn headline(&self, found: &Found) -> String {
        let steps = counted(found.schedule.steps.len() as u64, "step");
        let fewest = if self.explore.manner == Asked::Breadth { ", the fewest that do" } else { "" };
        let (broken, missed) = (self.searched().broken(), self.searched().missed().unwrap_or_default());
        if let Some(condition) = self.searched().broken_condition() {
            return format!("{condition} is false after {steps}{fewest}");
        }
        match (found.trouble, broken) {
            (Trouble::Broken, Some(promise)) => format!("{promise} is broken in {steps}{fewest}"),
            (Trouble::Lasso(_), _) => format!("{missed} may never happen: after {steps} the run repeats"),
            _ => format!("{missed} has not happened, and no event is possible after {steps}"),
        }
    }

    pub fn json(&self) -> serde_json::Value {
        let Report { states, transitions, depth, ends, looked_at_clocks, .. } = *self.report;
        let Exploration { wanted, goals, invariants, .. } = &self.scenario.exploration;
        let found = self.report.found.as_ref().map(|found| {
            let cluster = &self.scenario.plan.cluster;
            let steps: Vec<String> = found.schedule.steps.iter().map(|step| step_written(step, cluster)).collect();
            let (how, back) = match found.trouble {
                Trouble::Broken => ("broken", None),
                Trouble::Missed => ("missed", None),
                Trouble::Lasso(back) => ("lasso", Some(back)),
            };
            let broken = self.searched().broken().map(|promise| promise.name());
            let broken = broken.or_else(|| self.searched().broken_condition());
            let what = broken.unwrap_or_else(|| self.searched().missed().unwrap_or_default());
            json!({"what": what, "how": how, "back_to": back, "steps": steps})
        });
        let (ended, left) = match self.report.ended {
            Ended::Complete => ("complete", None),
            Ended::Found => ("found", None),
            Ended::Depth(left) => ("depth", Some(left)),
            Ended::States(left) => ("states", Some(left)),
            Ended::Memory(left) => ("memory", Some(left)),
            Ended::Walked(_) => ("walked", None),
            Ended::Interrupted => ("interrupted", None),
        };
        let conditions = invariants.iter().map(|condition| condition.text());
        let always: Vec<&str> = wanted.always.iter().map(|promise| promise.name()).chain(conditions).collect();
        let reached = |place: usize| self.report.met >> wanted.sometimes(place) & 1 == 1;
        let goals: Vec<_> =
            goals.iter().enumerate().map(|(place, goal)| json!({"goal": goal, "reached": reached(place)})).collect();
        json!({
            "scenario": self.explore.scenario, "variant": self.scenario.variant, "states": states, "transitions": transitions,
            "depth": depth, "ends": ends, "ended": ended, "left": left, "always": always, "sometimes": goals,
            "looked_at_clocks": looked_at_clocks > 0, "found": found,
            "nothing_to_judge": self.searched().unjudged().iter().map(|promise| promise.name()).collect::<Vec<_>>(),
            "met": self.searched().is_as_expected(),
        })
    }
}

/// Describes the possible faults and the order of messages.
fn bounds_in_words(bounds: &Bounds) -> String {
    let mut parts = vec![
        match bounds.network {
            Network::Unordered => "messages can overtake each other",
            Network::Duplicating => "messages can overtake each other and arrive repeatedly",
            Network::Ordered => "messages arrive in order on each link",
        }
        .to_owned(),
    ];
    for (budget, what) in [
        (bounds.timeouts, "timeout"),
        (bounds.crashes, "crash"),
        (bounds.drops, "loss"),
        (bounds.duplicates, "duplicate"),
        (bounds.ticks, "tick"),
    ] {
        match budget {
            Some(0) if what == "timeout" => parts.push("no timeouts".to_owned()),
            Some(0) => {}
            Some(count) if what == "tick" => {
                parts.push(format!("{} of a clock by {} s", counted(u64::from(count), what), SimTime(bounds.tick.0)));
            }
            Some(count) => parts.push(counted(u64::from(count), what)),
            None => parts.push(format!("any number of {}", counted(2, what).trim_start_matches("2 "))),
        }
    }
    if bounds.syncs_at_once {
        parts.push("syncs take no time".to_owned());
    }
    parts.join("; ")
}
