//! Finds shorter runs that leaving out steps cannot reach, in three ways.
//!
//! *Small models.* A different run may fail in fewer steps. So models with the nodes of the case, or with fewer of them, are searched
//! exhaustively for runs that break the same promise. The number of timeouts in the case is the budget. Nodes can crash only in groups in
//! which a node of the case crashed, because a node that never crashes need not store anything.
//!
//! *Detours.* Every remaining step may be needed although the run takes a detour. So another possible step is inserted somewhere in the
//! script, and then the steps that have become unnecessary are left out.
//!
//! *Other seeds.* The seed decides which server a client asks first. With another one, the client may not have to ask again.

use super::super::reason::PreparedScenario;
use super::super::reduce::{Tries, index_pairs, without_pair};
use super::super::tree;
use super::Case;
use crate::{Limits, Marks, Options, SearchStrategy, search};
use pessimist_check::watch::{JUDGED, Wanted};
use pessimist_kernel::search::Bounds;
use pessimist_kernel::{Act, Cue, Plan};
use pessimist_node::{EventId, SharedSort, SortedSet};

/// Maximum number of crashes. Our choice: the story of a run with more does not fit on a page.
const CRASHES: u16 = 2;

/// Maximum number of cues in a script for which detours are tried. Our choice: each cue has about ten alternatives, and
/// each alternative takes as many replays as there are pairs of cues.
const MAX_DETOUR_CUES: usize = 24;

/// The event number that marks the inserted cue. No recorded cue has it. The inserted cue must stay, because without
/// it the script is the old one.
const STAYS: EventId = EventId(u32::MAX);

/// Maximum work for small models and for detours. A visited state costs [`WORK_OF_STATE`]. Our choice: some seconds each.
const SEARCH_WORK: u64 = 2_000_000;
const DETOUR_WORK: u64 = 1_500_000;
const WORK_OF_STATE: u64 = 4;

impl<'a> Case<'a> {
    /// Searches for a shorter run with a small part of the usual work. Only nodes in `crashing_groups` may crash.
    pub fn search_briefly(&mut self, crashing_groups: &SortedSet<String>, tries: &mut Tries<'_>) {
        self.search_within(SEARCH_WORK / 20, crashing_groups, tries);
    }

    fn search_within(&mut self, work: u64, crashing_groups: &SortedSet<String>, tries: &mut Tries<'_>) {
        let mut is_smaller = false;
        tries.within(work, &mut |tries| is_smaller = self.search_small_models(crashing_groups, tries));
        if is_smaller {
            self.leave_out(tries);
        }
    }

    /// Looks for a shorter run, first in small models, then with detours, and last with other seeds.
    pub fn shorten(&mut self, crashing_groups: &SortedSet<String>, tries: &mut Tries<'_>) {
        self.search_within(SEARCH_WORK, crashing_groups, tries);
        tries.within(DETOUR_WORK, &mut |tries| {
            while !tries.is_spent() && (self.detour(false, tries) || self.detour(true, tries)) {
                self.leave_out(tries);
            }
        });
        self.change(tries, &Self::other_seeds);
    }

    /// Searches small models, and replaces this case if one has a shorter run. Returns whether it did.
    fn search_small_models(&mut self, crashing_groups: &SortedSet<String>, tries: &mut Tries<'_>) -> bool {
        if !self.reason.sought.property().is_some_and(|property| JUDGED.contains(&property)) {
            return false;
        }
        let mut is_smaller = false;
        for nodes in self.node_sets() {
            for at_once in [true, false] {
                let Some(case) = self.shortest_run(&nodes, at_once, crashing_groups, tries) else { continue };
                if case.extent() < self.extent() {
                    *self = case;
                    is_smaller = true;
                }
            }
            if is_smaller || tries.is_spent() {
                break;
            }
        }
        is_smaller
    }

    /// Returns the sets of nodes to search, smaller ones first. A set contains the first nodes of each group.
    fn node_sets(&self) -> Vec<Vec<String>> {
        let cluster = &self.scenario().plan.cluster;
        let mut node_sets: Vec<Vec<String>> = vec![Vec::new()];
        for group in cluster.groups() {
            let names: Vec<String> = group.members.iter().map(|node| cluster.name(*node).to_owned()).collect();
            let with = |nodes: &Vec<String>| {
                let nodes = nodes.clone();
                (0..=names.len()).map(|count| [&nodes, &names[..count]].concat()).collect::<Vec<_>>()
            };
            node_sets = node_sets.iter().flat_map(with).collect();
        }
        node_sets.retain(|nodes| !nodes.is_empty());
        node_sets.shared_sort_by_key(Vec::len);
        node_sets
    }

    /// Returns the shortest run with these nodes.
    fn shortest_run(
        &self,
        nodes: &[String],
        syncs_at_once: bool,
        crashing_groups: &SortedSet<String>,
        tries: &mut Tries<'_>,
    ) -> Option<Case<'a>> {
        let cluster = &self.scenario().plan.cluster;
        let names = cluster.names().iter();
        let gone: Vec<&str> = names.filter(|name| !nodes.contains(name)).map(String::as_str).collect();
        let bare = match gone.is_empty() {
            true => self.scenario().tree.clone(),
            false => tree::without_nodes(&self.scenario().tree, &gone)?,
        };
        if !self.reason.has_all_groups(&bare) {
            return None;
        }
        let questions = self.script.cues.iter().filter_map(|cue| cue.act.question());
        let mut model = tree::only(&bare, &[tree::KEPT, &["network", "contacts"]].concat());
        tree::set_workload(&mut model, cluster, questions.filter(|it| !gone.contains(&cluster.name(it.client))));
        let PreparedScenario { scenario, runner } = self.reason.prepare(&model).filter(|_| !tries.is_spent())?;
        let count = |is_it: fn(&Act) -> bool| self.script.cues.iter().filter(|cue| is_it(&cue.act)).count();
        let bounds = Bounds {
            crashes: Some(if crashing_groups.is_empty() { 0 } else { CRASHES }),
            timeouts: Some(count(|act| matches!(act, Act::Expire(..))) as u16),
            duplicates: Some(count(|act| matches!(act, Act::Deliver(_, true))) as u16),
            tick: self.script.tick,
            syncs_at_once,
            network: scenario.exploration.bounds.network,
            ..Bounds::default()
        };
        let wanted =
            Wanted { always: vec![self.reason.sought.property()?], eventually: Vec::new(), sometimes: Vec::new() };
        let marks = Marks { never: wanted.never(), eventually: 0 };
        let mut space = runner.space(&bounds, &wanted).ok()?;
        // A script is played with the first boots of its scenario, so a run from another start would not repeat.
        space.start_as_the_run_does();
        let limits = Limits {
            depth: Some(self.script.cues.len() as u32),
            states: tries.work_left() / WORK_OF_STATE + 1,
            ..Limits::NONE
        };
        let options = Options { limits, jobs: rayon::current_num_threads(), reduction: true, symmetry: false };
        let report =
            search(space.as_mut(), SearchStrategy::Breadth, marks, &options, &mut |_| tries.goes_on()).ok()?;
        tries.add_work(report.states * WORK_OF_STATE);
        let schedule = report.found?.schedule;
        let plan = Plan { schedule: Some(schedule), ..scenario.plan.clone() };
        let script = runner.replanned(plan).scripts().script(scenario.plan.seed).ok()?;
        let may_crash = |node| crashing_groups.contains(&scenario.plan.cluster.group_of(node).name);
        if script.cues.iter().any(|cue| matches!(cue.act, Act::Crash(node, _) if !may_crash(node))) {
            return None;
        }
        Case::from_tree(self.reason, &bare, script)
    }

    /// Inserts the first step that makes the run smaller in the end. Returns whether there is one. `with_pairs` finds more, and is slower.
    fn detour(&mut self, with_pairs: bool, tries: &mut Tries<'_>) -> bool {
        if self.script.cues.len() > MAX_DETOUR_CUES {
            return false;
        }
        let openings = self.runner().scripts().openings(self.scenario().plan.seed, &self.script).unwrap_or_default();
        let mut detours: Vec<(usize, Act)> = Vec::new();
        for (index, acts) in openings.into_iter().enumerate() {
            for act in acts {
                let is_next = self.script.cues.get(index).is_some_and(|cue| cue.act == act);
                if !is_next && !detours.contains(&(index, act.clone())) {
                    detours.push((index, act));
                }
            }
        }
        let cues = self.script.cues.len();
        tries.left(cues);
        tries.runs_each(if with_pairs { cues * (cues + 1) / 2 } else { 2 * cues } as u64);
        let found = tries.first(detours.len(), |number| {
            let (index, act) = &detours[number];
            let mut cues = self.script.cues.clone();
            cues.insert(*index, Cue { act: act.clone(), answers: Vec::new(), event: STAYS });
            self.smaller_with(cues, with_pairs)
        });
        tries.runs_each(1);
        let Some((_, case)) = found else { return false };
        *self = case;
        true
    }

    /// Reduces these cues, but keeps the inserted one. Returns the result if it is smaller than this case.
    fn smaller_with(&self, cues: Vec<Cue>, with_pairs: bool) -> Option<Self> {
        let mut case = match self.with_cues(cues.clone()) {
            Some(case) => case,
            None => self.without_one(&cues)?,
        };
        while let Some(smaller) =
            case.without_one(&case.script.cues).or_else(|| with_pairs.then(|| case.without_two())?)
        {
            case = smaller;
        }
        for cue in &mut case.script.cues {
            cue.event = if cue.event == STAYS { EventId(0) } else { cue.event };
        }
        (case.extent() < self.extent()).then_some(case)
    }

    fn without_one(&self, cues: &[Cue]) -> Option<Self> {
        let indices = (0..cues.len()).rev().filter(|index| cues[*index].event != STAYS);
        indices.map(|index| [&cues[..index], &cues[index + 1..]].concat()).find_map(|cues| self.with_cues(cues))
    }

    fn without_two(&self) -> Option<Self> {
        let cues = &self.script.cues;
        let stays = |index: usize| cues[index].event == STAYS;
        let pairs = index_pairs(cues.len()).filter(|(first, second)| !stays(*first) && !stays(*second));
        pairs.map(|pair| without_pair(cues, pair)).find_map(|cues| self.with_cues(cues))
    }
}
