//! Finds the faults of a scenario that never happen in a hunt, such as `Crash(Leader)` if no node reports that it leads. Such a hunt has
//! not tested its model, so it must not pass.

use super::model::Model;
use super::plan::Decision;
use pessimist_check::{Judge, Skip};
use pessimist_kernel::{RuleId, aims_at_role};
use pessimist_node::SortedMap;
use pessimist_scenario::{Runner, Scenario};

/// The fate of the rules of one run.
#[derive(Default)]
pub struct Fates {
    caused: Vec<RuleId>,
    skipped: Vec<(RuleId, Skip)>,
}

impl Fates {
    pub fn from_run(judge: &Judge) -> Self {
        let caused = judge.details().fault_origins.iter().map(|origin| origin.rule).collect();
        Fates { caused, skipped: judge.details().skipped_faults.clone() }
    }

    fn skip(&self, rule: RuleId) -> Option<Skip> {
        self.skipped.iter().find(|(skipped, _)| *skipped == rule).map(|(_, skip)| *skip)
    }
}

/// The entries of `faults` that have happened in no run so far.
pub struct Targets<'a> {
    scenario: &'a Scenario,
    model: &'a Model,
    /// The index of each such entry, with the reason if a run has given one.
    missing: SortedMap<usize, Option<Skip>>,
}

impl<'a> Targets<'a> {
    pub fn new(scenario: &'a Scenario, model: &'a Model) -> Self {
        let missing = model.needed_entries(scenario).map(|entry| (entry, None)).collect();
        Targets { scenario, model, missing }
    }

    /// Learns from a run of the scenario as it is written, in which each entry is the rule with the same index.
    pub fn add_own_run(&mut self, fates: &Fates) {
        let entries: Vec<usize> = self.missing.keys().copied().collect();
        for entry in entries {
            self.add_rule(entry, entry, fates);
        }
    }

    /// Learns from a walk. Its rules begin with the kept entries, and the faults of its decisions are the rules from `first_added` on.
    pub fn add_walk<'d>(
        &mut self,
        decisions: impl Iterator<Item = &'d Decision>,
        first_added: RuleId,
        fates: &Fates,
    ) {
        if self.missing.is_empty() {
            return;
        }

        let model = self.model;
        for (rule, entry) in model.kept_entries.iter().enumerate() {
            // An entry that the hunt has taken over is only a mark here.
            if !model.has_taken_over(*entry) {
                self.add_rule(*entry, rule, fates);
            }
        }

        let mut rule = first_added;
        for decision in decisions {
            match decision {
                Decision::Fault { kind, .. } => {
                    self.add_fault(*kind, rule, fates);
                    rule += 1;
                }
                // Whatever the walk did with it, this message shows that the faults which name it have a target.
                Decision::Message(message, _) => {
                    let faults = model.losses.iter().chain(&model.duplicates).filter(|fault| fault.covers(message));
                    for entry in faults.filter_map(|fault| model.entry_of_budget.get(&fault.budget)) {
                        self.missing.remove(entry);
                    }
                }
                Decision::EndOfWorkload(..) => {}
            }
        }
    }

    /// Returns the index of each entry that never happened, with the reason. `runner` runs the scenario as it is written.
    pub fn into_missing(mut self, runner: &dyn Runner) -> Vec<(usize, Skip)> {
        // A short hunt may not have tried a fault at all. This run tells whether it has a target, and gives the reason that `run` prints.
        if !self.missing.is_empty()
            && let Ok(run) = runner.judge(self.scenario.plan.seed)
        {
            self.add_own_run(&Fates::from_run(&run.judge));
        }

        // A fix may have removed the event for which a fault of its regression test waits.
        let counts = |skip: &Skip| skip.found_no_node() || !self.scenario.is_regression_test();
        self.missing.iter().filter_map(|(entry, skip)| Some((*entry, skip.filter(counts)?))).collect()
    }

    /// Learns from a rule with which a walk has caused the fault with this index in the model.
    fn add_fault(&mut self, kind: usize, rule: RuleId, fates: &Fates) {
        let fault = &self.model.faults[kind];
        let Some(&entry) = self.model.entry_of_budget.get(&fault.budget) else { return };

        // If one choice of a `OneOf` needs a leader, its other choices do not show that there is one.
        if aims_at_role(fault.action()) == aims_at_role(&self.scenario.plan.rules[entry].action) {
            self.add_rule(entry, rule, fates);
        }
    }

    /// Learns from the rule that stands for an entry in a run.
    fn add_rule(&mut self, entry: usize, rule: RuleId, fates: &Fates) {
        let Some(reason) = self.missing.get_mut(&entry) else { return };
        match fates.skip(rule) {
            Some(skip) if skip.spares_the_protocol() => *reason = Some(skip),
            None if fates.caused.contains(&rule) => _ = self.missing.remove(&entry),
            _ => {}
        }
    }
}
