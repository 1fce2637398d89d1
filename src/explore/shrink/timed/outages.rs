//! Replaces the many single late messages of a find with an outage or two.
//!
//! In a long run, each fault moves all later events, so none can be left out by itself. But the failure usually has a simpler cause: one
//! fault, or one that strikes as another ends. These are tried with other seeds.

use super::super::reduce::{Tries, index_pairs};
use super::super::tree;
use super::edits::Edit;
use super::{EVENTS_OF_STEP, Timed};
use pessimist_kernel::{Action, Trigger};
use pessimist_node::SimSpan;
use pessimist_scenario::syntax::Node;

/// Maximum number of outages that are combined, and of seeds for each combination. Our choice.
const MOST_OUTAGES: usize = 5;
const SEEDS: usize = 12;

impl Timed<'_> {
    pub(super) fn keep_only_outages(&mut self, tries: &mut Tries<'_>) {
        let candidates: Vec<_> =
            self.with_few_outages().iter().filter_map(|tree| self.reason.prepare(tree)).collect();

        tries.left(self.events / EVENTS_OF_STEP);
        let found = tries.first(candidates.len() * SEEDS, |number| {
            let (prepared, seed) = (&candidates[number % candidates.len()], (number / candidates.len()) as u64);
            self.reason.sought.in_run(prepared.runner.as_ref(), seed)?;
            self.with_seed(&prepared.scenario.tree, prepared, seed)
        });
        if let Some((_, simpler)) = found {
            *self = simpler;
        }
    }

    /// Returns the scenario without its faults of messages, and with each pair of its other faults, one directly after the other.
    fn with_few_outages(&self) -> Vec<Node> {
        let scenario = self.scenario();
        let rules = &scenario.plan.rules[..scenario.fault_entries().len()];
        let path = |index: usize| vec!["faults".to_owned(), index.to_string()];
        let can_go = |index: &usize| {
            !matches!(rules[*index].action, Action::Mark) && self.reason.can_go(scenario, &path(*index))
        };
        let faults: Vec<usize> = (0..rules.len()).filter(can_go).collect();
        let only = |tree: &Node, kept: &[usize]| {
            Edit::Without(faults.iter().copied().filter(|it| !kept.contains(it)).map(path).collect()).applied_to(tree)
        };
        if faults.len() <= 2 {
            return Vec::new();
        }

        let outages: Vec<usize> =
            faults.iter().copied().filter(|it| matches!(rules[*it].trigger, Trigger::At(_))).collect();
        let mut trees = Vec::from_iter(only(&scenario.tree, &outages));
        for (first, second) in index_pairs(outages.len().min(MOST_OUTAGES)) {
            let pair = [outages[first], outages[second]];
            let (Trigger::At(start), Some(lasting)) = (&rules[pair[0]].trigger, &rules[pair[0]].lasting) else {
                continue;
            };
            let mut tree = scenario.tree.clone();
            let end = SimSpan(start.0) + lasting.mean();
            tree::set(&mut tree::entries_mut(&mut tree, "faults")[pair[1]], "at", &format!("\"{end}\""));
            trees.extend(only(&tree, &pair));
        }
        trees
    }
}
