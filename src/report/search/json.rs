//! The result of a search for programs.

use super::SearchReport;
use pessimist_explore::{Conclusion, Ended, Report, Trouble};
use pessimist_scenario::{Exploration, step_written};
use serde_json::json;

impl SearchReport<'_> {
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
            let broken = self.searched().broken().map(|property| property.name());
            let broken = broken.or_else(|| self.searched().broken_condition());
            let what = broken.unwrap_or_else(|| self.searched().missed().unwrap_or_default());
            let mut object = json!({"what": what, "how": how, "back_to": back, "steps": steps});
            for (node, choices) in &found.schedule.boots {
                object["boot_choices"][cluster.name(*node)] = json!(choices);
            }
            object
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
        let always: Vec<&str> = wanted.always.iter().map(|property| property.name()).chain(conditions).collect();
        let reached = |index: usize| self.report.met >> wanted.sometimes(index) & 1 == 1;
        let goals: Vec<_> =
            goals.iter().enumerate().map(|(index, goal)| json!({"goal": goal, "reached": reached(index)})).collect();
        let mut object = json!({
            "scenario": self.called, "variant": self.scenario.variant, "states": states, "transitions": transitions,
            "depth": depth, "ends": ends, "ended": ended, "left": left, "always": always, "sometimes": goals,
            "looked_at_clocks": looked_at_clocks > 0, "found": found,
            "nothing_to_judge": self.unjudged(),
            "not_checked": self.omissions,
            "met": self.searched().scorecard(self.scenario).conclude() == Conclusion::Held,
        });
        if let Some(note) = &self.excluded {
            object["notes"] = json!([note]);
        }
        object
    }
}
