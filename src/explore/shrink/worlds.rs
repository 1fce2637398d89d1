//! Finds the shortest run by an exhaustive search of small models.
//!
//! Leaving out parts of one run never finds a different run that fails in fewer steps. So models with the nodes of
//! the case, or with fewer of them, are searched for runs that break the same promise. The number of timeouts in the
//! case is the budget. Nodes can crash only in groups in which a node of the case crashed, because a node that never
//! crashes need not store anything.

use super::case::Case;
use super::reduce::Tries;
use super::{text, tree};
use crate::{Limits, Marks, Options, SearchStrategy, search};
use pessimist_check::watch::{JUDGED, Wanted};
use pessimist_kernel::search::Bounds;
use pessimist_kernel::{Act, Plan, Question};
use pessimist_node::SortedSet;
use pessimist_scenario::Scenario;

/// Maximum number of states to visit in a model. Our choice: some seconds.
const STATES: u64 = 400_000;

/// Maximum number of crashes. Our choice: the story of a run with more does not fit on a page.
const CRASHES: u16 = 2;

impl<'a> Case<'a> {
    /// Takes the smallest run that a search finds, if it is smaller than this case. Nodes of the groups in `mortal`
    /// can crash in it.
    pub fn elsewhere(&mut self, mortal: &SortedSet<String>, tries: &mut Tries<'_>) -> bool {
        if !JUDGED.contains(&self.promise) {
            return false;
        }
        let mut is_smaller = false;
        for nodes in self.worlds() {
            for at_once in [true, false] {
                let Some(case) = self.searched(&nodes, at_once, mortal, tries) else { continue };
                if case.extent() < self.extent() {
                    *self = case;
                    is_smaller = true;
                }
            }
            if is_smaller || tries.is_over() {
                break;
            }
        }
        is_smaller
    }

    /// Returns the sets of nodes to search, smaller ones first. A set contains the first nodes of each group.
    fn worlds(&self) -> Vec<Vec<String>> {
        let cluster = &self.scenario().plan.cluster;
        let mut worlds: Vec<Vec<String>> = vec![Vec::new()];
        for group in cluster.groups() {
            let names: Vec<String> = group.members.iter().map(|node| cluster.name(*node).to_owned()).collect();
            let with = |world: &Vec<String>| {
                let world = world.clone();
                (0..=names.len()).map(|count| [&world, &names[..count]].concat()).collect::<Vec<_>>()
            };
            worlds = worlds.iter().flat_map(with).collect();
        }
        worlds.retain(|world| !world.is_empty());
        worlds.sort_by_key(Vec::len);
        worlds
    }

    /// Returns the shortest run with these nodes.
    fn searched(
        &self,
        nodes: &[String],
        syncs_at_once: bool,
        mortal: &SortedSet<String>,
        tries: &mut Tries<'_>,
    ) -> Option<Case<'a>> {
        let cluster = &self.scenario().plan.cluster;
        let gone: Vec<&str> = cluster
            .ids()
            .map(|node| cluster.name(node))
            .filter(|name| !nodes.iter().any(|node| node == name))
            .collect();
        let bare = match gone.is_empty() {
            true => self.scenario().tree.clone(),
            false => tree::without_nodes(&self.scenario().tree, &gone)?,
        };
        let asked: Vec<&Question> = self.script.cues.iter().filter_map(|cue| cue.act.question()).collect();
        let entries = asked.iter().map(|question| (question, cluster.name(question.client)));
        let entries = entries.filter(|(_, client)| !gone.contains(client));
        let entries: Vec<String> = entries.map(|(question, client)| text::entry(question, client)).collect();
        let mut asking = tree::only(&bare, tree::KEPT);
        if !entries.is_empty() {
            tree::set(&mut asking, "workload", &format!("[{}]", entries.join(", ")));
        }
        let scenario = Scenario::parse("a small world", &asking.pretty(), None).ok()?;
        let runner = self.registry.prepare(&scenario).ok()?;
        let count = |is_it: fn(&Act) -> bool| self.script.cues.iter().filter(|cue| is_it(&cue.act)).count();
        let bounds = Bounds {
            crashes: Some(if mortal.is_empty() { 0 } else { CRASHES }),
            timeouts: Some(count(|act| matches!(act, Act::Expire(..))) as u16),
            duplicates: Some(count(|act| matches!(act, Act::Deliver(_, true))) as u16),
            tick: self.script.tick,
            syncs_at_once,
            ..Bounds::default()
        };
        let wanted = Wanted { always: vec![self.promise], eventually: Vec::new(), sometimes: Vec::new() };
        let marks = Marks { never: wanted.never(), eventually: 0 };
        let mut space = runner.space(&bounds, &wanted).ok()?;
        let limits = Limits { depth: Some(self.script.cues.len() as u32), states: STATES, ..Limits::NONE };
        let options = Options { limits, jobs: rayon::current_num_threads(), reduction: true, symmetry: false };
        let report =
            search(space.as_mut(), SearchStrategy::Breadth, marks, &options, &mut |_| tries.goes_on()).ok()?;
        let schedule = report.found?.schedule;
        let plan = Plan { schedule: Some(schedule), ..scenario.plan.clone() };
        let script = runner.replanned(plan).script(scenario.plan.seed).ok()?;
        let is_mortal = |node| mortal.contains(&scenario.plan.cluster.group_of(node).name);
        if script.cues.iter().any(|cue| matches!(cue.act, Act::Crash(node, _) if !is_mortal(node))) {
            return None;
        }
        Case::prepared(self.registry, self.promise, &self.reason, &bare, script)
    }
}
