//! Shrinks only the part of a stuck run that leads to its critical step.
//!
//! Most events of such a run are the heartbeats of its calm end, and no edit removes them. So the scenario is cut soon after the critical
//! step while it shrinks. Each smaller one must still be stuck if it goes on, and the result gets its whole time back.

use super::super::failure::recorded;
use super::super::reduce::Tries;
use super::super::tree;
use super::edits::Edit;
use super::{Timed, times};
use pessimist_check::Claim;
use pessimist_kernel::{Action, Rule, Trigger};
use pessimist_node::{SimSpan, SimTime};
use pessimist_scenario::find_critical_step;
use pessimist_scenario::syntax::Node;

impl Timed<'_> {
    /// Returns the scenario without the faults and requests after its critical step, and with an early end. Returns `None` if the run has
    /// no such step, or if other edits can shorten it anyway.
    pub fn up_to_critical_step(&self, tries: &mut Tries<'_>) -> Option<Self> {
        if self.reason.is_free() {
            return None;
        }

        let time = self.critical_time(tries)?;
        let prefix = self.without_entries_after(time).and_then(|tree| self.checked(&tree))?;

        // The run without faults must reach its goal in the time that is left, so the first ends may be too early.
        let starts = prefix.scenario().plan.rules.iter().filter_map(start_of);
        let first_end = starts.fold(time, SimTime::max).0.saturating_add(time.0.max(1));
        let ends = std::iter::successors(Some(first_end), |end| end.checked_mul(2));
        let shortened = ends.take_while(|end| *end < self.reason.until.0).find_map(|end| {
            let mut tree = prefix.scenario().tree.clone();
            times::set_end(&mut tree, SimTime(end));
            prefix.checked(&tree)
        });
        Some(shortened.unwrap_or(prefix))
    }

    /// Returns the scenario with the time of the original one, if it then still fails.
    pub fn with_whole_time(&self) -> Option<Self> {
        let mut tree = self.scenario().tree.clone();
        times::set_end(&mut tree, self.reason.until);
        self.checked(&tree)
    }

    fn critical_time(&self, tries: &mut Tries<'_>) -> Option<SimTime> {
        let (runner, plan) = (self.prepared.runner.as_ref(), &self.scenario().plan);
        let claim = self.reason.sought.claim().cloned().or(self.reason.sought.property().map(Claim::Holds))?;
        let run = recorded(runner, plan.seed)?;

        let recovery = find_critical_step(runner, plan, &run, &claim, &mut |_| tries.goes_on())?;
        Some(run.session.trace().record(recovery.turning_point()?).time())
    }

    /// Returns the tree without the entries that begin after a time, and with streams that end there.
    fn without_entries_after(&self, time: SimTime) -> Option<Node> {
        let scenario = self.scenario();
        let faults = scenario.fault_entries().len();
        let entries = faults + tree::entries(&scenario.tree, "workload").len();

        let (mut tree, mut gone) = (scenario.tree.clone(), Vec::new());
        for (index, rule) in scenario.plan.rules.iter().enumerate().take(entries) {
            let (list, position) = if index < faults { ("faults", index) } else { ("workload", index - faults) };
            let path = vec![list.to_owned(), position.to_string()];
            let can_go = !matches!(rule.action, Action::Mark) && self.reason.can_go(scenario, &path);

            if can_go && start_of(rule).is_some_and(|start| start > time) {
                gone.push(path);
            } else if let Trigger::Every { from, until, .. } | Trigger::Loop { from, until, .. } = rule.trigger {
                // Each stream gets an end of its own, so that it stays the same if the end of the run moves.
                let own_end = until.min(scenario.plan.until);
                let end = if can_go { own_end.min(time.max(from + SimSpan(1))) } else { own_end };
                tree::set(
                    &mut tree::entries_mut(&mut tree, list)[position],
                    "until",
                    &format!("\"{}\"", SimSpan(end.0)),
                );
            }
        }
        if gone.is_empty() { Some(tree) } else { Edit::Without(gone).applied_to(&tree) }
    }
}

/// Returns the time at which a rule begins, unless it waits for an event.
fn start_of(rule: &Rule) -> Option<SimTime> {
    match rule.trigger {
        Trigger::At(time) | Trigger::Every { from: time, .. } | Trigger::Loop { from: time, .. } => Some(time),
        _ => None,
    }
}
