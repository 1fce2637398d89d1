//! A scenario that shows a failure in time: the network and the timers determine the order of its events.
//!
//! Almost any change gives such a run other delays, because a draw depends on the content of its message. So a changed scenario is tried
//! with several seeds, and it is taken if one of them fails in fewer events.

mod edits;
mod entries;
mod outages;
mod prefix;
mod targets;
mod times;

pub use times::end_with;

use super::control::Control;
use super::failure::recorded;
use super::reason::{PreparedScenario, Reason, is_once};
use super::reduce::Tries;
use super::tree;
use edits::Edit;
use pessimist_kernel::{Action, Plan, Trigger};
use pessimist_node::{SimSpan, SimTime};
use pessimist_scenario::syntax::Node;
use pessimist_scenario::{RecordedRun, Scenario};
use std::sync::Arc;
use targets::Targets;

/// The number of events in all runs of one changed scenario, while it has streams and afterwards. Our choice: milliseconds.
const EVENTS_WITH_STREAMS: usize = 12_000;
const EVENTS_WITH_LISTS: usize = 2_000;

/// If the original run has fewer events than this, it gets a smaller share of these runs. Our choice: a small scenario shrinks at once.
const FULL_EFFORT_FROM: usize = 1000;

/// The time that it takes to start a run, and the time for one step of a script, both as a number of events.
const EVENTS_OF_START: usize = 100;
const EVENTS_OF_STEP: usize = 3;

/// The events of a run are weighted by the number of its entries plus this number. Our choice: a reader has to understand each fault and
/// each operation, so a fault must not stay only because it silences a node.
const BASE_WEIGHT: usize = 4;

/// Maximum number of events that it may cost to replace the chance of the network with faults. Our choice: two faults with their effects.
const MAX_ADDED_EVENTS: usize = 4;

/// Maximum number of seeds that are tried to find another failing run. Our choice: the rarest planted bug fails with one seed in fifty.
const SEEDS_FOR_RUN: usize = 100;

/// The first seed of each start is a multiple of this number.
const SEEDS_OF_START: u64 = 1_000_000;

/// The path of the list in which the test of a node in Go delays goroutines.
const DELAYS: &[&str] = &["protocol", "delays"];

#[derive(Clone)]
pub struct Timed<'a> {
    reason: &'a Reason<'a>,
    prepared: Arc<PreparedScenario>,
    events: usize,
    original_events: usize,
    /// The first seed that was not tried yet.
    next_seed: u64,
    changes_settings: bool,
}

/// The size of a scenario, by importance: its weighted events, its duration in milliseconds, and the length of its text.
pub type Size = (usize, u64, usize);

/// A function that returns all edits of one kind for a scenario.
type EditKind<'a> = fn(&Timed<'a>) -> Vec<Edit>;

impl<'a> Timed<'a> {
    /// Takes a scenario that is known to fail in a run of so many events.
    pub fn new(reason: &'a Reason<'a>, tree: &Node, events: usize) -> Option<Self> {
        Some(Timed {
            reason,
            prepared: Arc::new(reason.prepare(tree)?),
            events,
            original_events: events,
            next_seed: 0,
            changes_settings: false,
        })
    }

    pub fn prepared(&self) -> &PreparedScenario {
        &self.prepared
    }

    fn scenario(&self) -> &Scenario {
        &self.prepared.scenario
    }

    pub fn events(&self) -> usize {
        self.events
    }

    pub fn size(&self) -> Size {
        let Scenario { plan, content, .. } = self.scenario();
        (self.events * (BASE_WEIGHT + plan.rules.len()), plan.until.0.div_ceil(1_000_000), content.len())
    }

    pub fn has_streams(&self) -> bool {
        !self.scenario().plan.rules.iter().all(is_once)
    }

    fn has_faults_of_messages(&self) -> bool {
        self.scenario().plan.rules.iter().any(|rule| matches!(rule.action, Action::Message(_)))
    }

    pub fn has_schedule(&self) -> bool {
        self.scenario().plan.schedule.is_some()
    }

    pub fn written(&self) -> String {
        let mut tree = self.scenario().tree.clone();
        tree::sort_fields(&mut tree);
        tree.pretty()
    }

    /// Lets the following steps use the seeds of the start with this number. With `changes_settings`, they can also change the protocol's
    /// durations and lists, if the correct protocol is known with the same settings.
    pub fn for_start(&self, start: u64, changes_settings: bool) -> Self {
        let changes_settings = changes_settings && matches!(self.reason.control, Some(Control::Corrected(_)));
        Timed { next_seed: start * SEEDS_OF_START, changes_settings, ..self.clone() }
    }

    /// Goes on with the next seed that fails, however long its run is. Each group keeps at most `members` nodes, if the scenario then
    /// still fails.
    pub fn take_another_run(&mut self, members: usize, tries: &mut Tries<'_>) {
        let gone = self.groups().into_iter().flat_map(|names| names.into_iter().skip(members)).collect();
        let mut trees = Vec::from_iter(Edit::WithoutNodes(gone).applied_to(&self.scenario().tree));
        trees.retain(|tree| *tree != self.scenario().tree && self.reason.has_enough_nodes(tree));
        trees.push(self.scenario().tree.clone());
        tries.left(self.events / EVENTS_OF_STEP);
        let found = trees.iter().find_map(|tree| {
            let prepared = self.reason.prepare(tree)?;
            tries.first(SEEDS_FOR_RUN, |number| {
                let seed = self.next_seed + number as u64;
                self.reason.sought.in_run(prepared.runner.as_ref(), seed)?;
                self.with_seed(tree, &prepared, seed)
            })
        });
        if let Some((number, other)) = found {
            *self = Timed { next_seed: self.next_seed + number as u64 + 1, ..other };
        }
    }

    /// Tries each change again with more seeds.
    pub fn shrink_further(&mut self, tries: &mut Tries<'_>) {
        self.improve_lists(EVENTS_WITH_STREAMS, tries);
    }

    /// Makes the scenario as small as possible.
    pub fn shrink(&mut self, tries: &mut Tries<'_>) {
        if let Some(shorter) = self.with_seed(&self.scenario().tree, &self.prepared, self.scenario().plan.seed) {
            *self = shorter;
        }
        // Most faults of a walk are needless, and with other seeds the needed ones would hit other messages.
        if self.reason.keep.is_find && self.has_faults_of_messages() {
            if !self.reason.sought.is_safety() {
                self.keep_only_outages(tries);
            }
            self.reduce_lists(&[&["faults"], &["workload"]], tries);
        }
        if self.has_streams() {
            self.improve(EVENTS_WITH_STREAMS, &[Self::shorter_streams, Self::other_settings, Self::removals], tries);
            if self.unroll().is_none() {
                return;
            }
        }
        self.improve_lists(EVENTS_WITH_LISTS, tries);
    }

    /// Makes the scenario smaller in few runs, because each run starts processes. Keeps the seed, and first removes many entries at once.
    pub fn shrink_frugally(&mut self, tries: &mut Tries<'_>) {
        self.rewrite(Some(self.scenario().tree.clone()));
        self.reduce_lists(&[DELAYS, &["workload"], &["faults"]], tries);
        self.improve(0, &[Self::removals, Self::simplifications], tries);
    }

    /// Replaces the streams with single entries, and reduces these lists in turn.
    pub fn reduce_lists(&mut self, lists: &[&[&str]], tries: &mut Tries<'_>) {
        self.unroll();
        // Each operation that goes can make a delay needless or let the run end earlier, and the other way round.
        loop {
            let before = self.size();
            for list in lists {
                self.reduce_list(list, tries);
            }
            if self.size() >= before || tries.is_spent() {
                return;
            }
        }
    }

    /// Keeps only those entries of a list that the failure needs with this seed.
    fn reduce_list(&mut self, list: &[&str], tries: &mut Tries<'_>) {
        let (whole, mut entries) = (self.clone(), tree::parts(&self.scenario().tree));
        entries.retain(|path| {
            path.len() == list.len() + 1 && path[..list.len()] == *list && self.reason.can_go(self.scenario(), path)
        });
        if entries.is_empty() {
            return;
        }
        let targets = Targets::from_run(&self.prepared);
        let with_only = |kept: &[tree::Path]| {
            let gone = entries.iter().filter(|path| !kept.contains(path)).cloned().collect();
            targets.without(gone).applied_to(&whole.scenario().tree)
        };

        // The work counts entries, but a long run is costly even with few of them. Processes have their own factor.
        let steps_each = if self.reason.starts_processes { 1 } else { self.events / EVENTS_OF_STEP / entries.len() };
        tries.runs_each(steps_each.max(1) as u64);
        let kept = tries.reduce(entries.clone(), |kept| whole.checked(&with_only(kept)?).map(|_| kept.to_vec()));
        tries.runs_each(1);
        self.rewrite(with_only(&kept));
    }

    /// Replaces the streams of operations and faults with the single ones that have happened. Returns `None` if the run cannot be opened.
    fn unroll(&mut self) -> Option<()> {
        for list in ["workload", "faults"] {
            let run = self.open_continued()?;
            self.rewrite(entries::unrolled(self.reason, self.scenario(), list, &run));
        }
        Some(())
    }

    /// Replaces the random delays and losses of the network with the few faults of messages that the failure needs, if that is possible.
    /// The scenario then says what happens, and does not leave it to its seed.
    pub fn remove_chance(&mut self, tries: &mut Tries<'_>) {
        let Some(run) = recorded(self.prepared.runner.as_ref(), self.scenario().plan.seed) else { return };
        let mut certain = self.clone();
        let tree = entries::without_chance(self.reason, self.scenario(), run.session.trace())
            .filter(|_| !self.has_schedule());
        // The correct protocol sends other messages, which get other delays. So it may need more time.
        let with_more_time = tree.clone().map(|mut tree| {
            times::set_end(&mut tree, SimTime(self.scenario().plan.until.0.saturating_mul(2)));
            tree
        });
        if certain.rewrite(tree) || certain.rewrite(with_more_time) {
            certain.improve_lists(EVENTS_WITH_LISTS, tries);
            if certain.size().0 <= self.size().0 * 3 / 2 && certain.events <= self.events + MAX_ADDED_EVENTS {
                *self = certain;
            }
        }
        let renumbered = (0..10).find_map(|seed| {
            self.with_seed(&self.scenario().tree, &self.prepared, seed).filter(|it| it.size() < self.size())
        });
        *self = renumbered.unwrap_or_else(|| self.clone());
    }

    /// Leaves out each fault without which the same seed still fails. Returns whether there was any. Unlike other edits, this may add
    /// events: a crash that only silences a node makes a run shorter, but the reader takes it for a cause.
    pub fn remove_spare_faults(&mut self, tries: &mut Tries<'_>) -> bool {
        let mut has_removed = false;
        loop {
            let edits = self.fewer_faults();
            tries.left((self.events + EVENTS_OF_START) / EVENTS_OF_STEP);
            let found = tries.first(edits.len(), |number| {
                let tree =
                    edits[number].applied_to(&self.scenario().tree).filter(|it| *it != self.scenario().tree)?;
                self.with_seed(&tree, &self.reason.prepare(&tree)?, self.scenario().plan.seed)
            });
            let Some((_, without)) = found else { return has_removed };
            *self = without;
            has_removed = true;
        }
    }

    /// Leaves out entries and nodes, in few runs.
    pub fn remove_parts(&mut self, tries: &mut Tries<'_>) {
        self.improve(0, &[Self::removals], tries);
    }

    fn improve_lists(&mut self, events: usize, tries: &mut Tries<'_>) {
        self.improve(
            events,
            &[Self::removals, Self::shorter_gaps, Self::other_settings, Self::simplifications],
            tries,
        );
    }

    /// Makes edits of each kind in turn, until none makes the scenario smaller. Each edit is tried in runs with about `events` events in all.
    fn improve(&mut self, events: usize, kinds: &[EditKind<'a>], tries: &mut Tries<'_>) {
        let mut unchanged = 0;
        for kind in kinds.iter().cycle() {
            let before = self.size();
            self.edit(events, *kind, tries);
            unchanged = if self.size() < before { 0 } else { unchanged + 1 };
            if unchanged == kinds.len() || tries.is_spent() {
                return;
            }
        }
    }

    /// Goes once through the edits of one kind, and makes those that make the scenario smaller.
    fn edit(&mut self, events: usize, kind: EditKind<'a>, tries: &mut Tries<'_>) {
        let mut next = 0;
        loop {
            let edits = kind(self);
            let edits = edits.get(next..).unwrap_or_default();
            let seeds = self.count_work(events, tries);
            let found = tries.first(edits.len(), |number| {
                let first = self.next_seed + number as u64 * seeds;
                let seeds = [self.scenario().plan.seed].into_iter().chain(first..first + seeds - 1);
                self.smaller(&edits[number].applied_to(&self.scenario().tree)?, &seeds.collect::<Vec<u64>>())
            });
            tries.runs_each(1);
            self.next_seed += found.as_ref().map_or(edits.len(), |(number, _)| number + 1) as u64 * seeds;
            let Some((number, smaller)) = found else { return };
            next += number;
            *self = Timed { next_seed: self.next_seed, ..smaller };
        }
    }

    /// Returns the number of seeds whose runs have about so many events in all, and tells `tries` the work of such a candidate.
    fn count_work(&self, events: usize, tries: &mut Tries<'_>) -> u64 {
        let events = events * self.original_events.min(FULL_EFFORT_FROM) / FULL_EFFORT_FROM;
        let fewest = if self.reason.starts_processes { 1 } else { 2 };
        let seeds = (events / (self.events + EVENTS_OF_START)).max(fewest) as u64;
        tries.left((self.events + EVENTS_OF_START) / EVENTS_OF_STEP);
        tries.runs_each(seeds + 1);
        seeds
    }

    /// Takes another text for the same run, if it still fails. Returns whether it does.
    fn rewrite(&mut self, tree: Option<Node>) -> bool {
        let rewritten =
            tree.and_then(|tree| self.with_seed(&tree, &self.reason.prepare(&tree)?, self.scenario().plan.seed));
        rewritten.map(|rewritten| *self = rewritten).is_some()
    }

    /// Returns a changed scenario with the first of these seeds with which it fails and is smaller than this one.
    fn smaller(&self, tree: &Node, seeds: &[u64]) -> Option<Self> {
        let mut prepared = self.reason.prepare(tree).filter(|_| self.reason.has_enough_nodes(tree))?;
        if self.reason.sought.is_safety() && !self.has_streams() {
            // A change can delay the failure without adding events.
            let until = SimTime(prepared.scenario.plan.until.0.saturating_mul(3) / 2) + SimSpan::millis(10);
            prepared.runner = prepared.runner.replanned(Plan { until, ..prepared.scenario.plan.clone() });
        }
        seeds.iter().find_map(|seed| {
            let run = self.reason.sought.in_counted_run(prepared.runner.as_ref(), *seed)?;
            // Only a run that violates safety can end at its failure.
            let fewest_events = run.events_before.filter(|_| self.reason.sought.is_safety()).unwrap_or(run.events);
            if fewest_events * (BASE_WEIGHT + prepared.scenario.plan.rules.len()) > self.size().0 {
                return None;
            }
            self.with_seed(tree, &prepared, *seed).filter(|other| other.size() < self.size())
        })
    }

    /// Returns a scenario with this seed if it fails. If possible, it ends with the failure.
    fn with_seed(&self, tree: &Node, prepared: &PreparedScenario, seed: u64) -> Option<Self> {
        let mut tree = tree.clone();
        tree::set(&mut tree, "seed", &seed.to_string());
        if !self.reason.sought.is_safety() {
            return self.checked(&tree);
        }
        let run = recorded(prepared.runner.as_ref(), seed)?;
        let event = self.reason.sought.in_recorded(&run)?.event;
        let shortened = event.and_then(|event| run.session.trace().get(event)).and_then(|record| {
            let mut tree = tree.clone();
            times::set_end(&mut tree, times::end_after(run.session.trace(), record.time()));
            self.checked(&tree)
        });
        // Other runs lose their later entries one by one, which is too slow for processes.
        let cut = || {
            let mut tree = tree.clone();
            end_with(&mut tree, run.session.trace(), event.filter(|it| run.session.trace().get(*it).is_some())?);
            self.checked(&tree)
        };
        shortened.or_else(|| self.reason.starts_processes.then(cut)?).or_else(|| self.checked(&tree))
    }

    /// Returns the scenario if it fails with faults of its model, still fails if it goes on for longer, and passes the control experiment.
    fn checked(&self, tree: &Node) -> Option<Self> {
        let (reason, prepared) = (self.reason, self.reason.prepare(tree)?);
        let seed = prepared.scenario.plan.seed;
        let events = reason.sought.in_counted_run(prepared.runner.as_ref(), seed)?.events;
        if let Some(control) = &reason.control {
            let judged = reason.prepare(&control.applied_to(tree))?.runner.judge(seed).ok()?;
            reason.sought.is_absent_from(&judged).then_some(())?;
        }
        let has_schedule = prepared.scenario.plan.schedule.is_some();
        if let Some(model) = &reason.model
            && (has_schedule || !prepared.scenario.fault_entries().is_empty())
        {
            model.allows(&recorded(prepared.runner.as_ref(), seed)?, has_schedule).then_some(())?;
        }
        let timed = Timed { prepared: Arc::new(prepared), events, ..self.clone() };
        let goes_on = || timed.prepared.runner.replanned(timed.continued()).judge(seed);
        let is_cut_short = reason.sought.is_about_the_end && timed.scenario().plan.until < reason.until;
        (!is_cut_short || goes_on().is_ok_and(|judged| reason.sought.persists_in(judged))).then_some(timed)
    }

    /// Returns a plan for the same run that goes on until the end of the original scenario, without further operations and faults.
    fn continued(&self) -> Plan {
        let mut plan = self.scenario().plan.clone();
        let end = plan.until;
        for rule in &mut plan.rules {
            match &mut rule.trigger {
                Trigger::Every { until, .. } | Trigger::Loop { until, .. } => *until = end.min(*until),
                Trigger::At(time) if *time > end => *time = self.reason.until.max(end) + SimSpan(1),
                _ => {}
            }
        }
        Plan { until: self.reason.until.max(end), ..plan }
    }

    fn open_continued(&self) -> Option<RecordedRun> {
        let runner = self.prepared.runner.replanned(self.continued());
        recorded(runner.as_ref(), self.scenario().plan.seed)
    }
}
