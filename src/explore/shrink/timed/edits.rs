//! The changes that can make a timed scenario smaller.

use super::super::control::{NOISE, settings_field};
use super::super::reason::{is_once, last_disturbance, mends};
use super::super::reduce::index_pairs;
use super::super::tree::{self, Path};
use super::targets::Targets;
use super::{Timed, times};
use pessimist_kernel::{Action, Choice, LinkAction, Rule, Schedule, Trigger};
use pessimist_node::{Key, SimSpan, SimTime, SortedMap, SortedSet};
use pessimist_scenario::Scenario;
use pessimist_scenario::syntax::Node;
use std::ops::Range;

/// The number of times that the same change of streams is tried, each time with other seeds. Our choice.
const ATTEMPTS: usize = 8;

#[derive(Clone)]
pub enum Edit {
    /// Nothing changes, so that only other seeds are tried.
    Nothing,
    Without(Vec<Path>),
    WithoutNodes(Vec<String>),
    /// This entry of `faults` becomes a moment without effect, to which other entries can still refer.
    Disarm(usize),
    /// This entry of `faults` gets another `nth`.
    Nth(usize, u32),
    /// The second node or key takes the place of the first one in all operations and faults.
    Merge(String, String),
    /// This period, in nanoseconds, is cut out of the scenario.
    Skip(Range<u64>),
    /// Each delay of a single message gets this much shorter.
    Hasten(SimSpan),
    /// All times, and the delays of single messages, are rounded up to a multiple of this number of nanoseconds.
    Round(u64),
    /// Like `Round`, for a protocol that may rely on time.
    RoundWithinBounds(u64),
    /// A distribution of durations becomes a constant: the record, its field, and the constant.
    Constant(&'static str, &'static str, SimSpan),
    /// An entry of the workload draws from this number of keys.
    Keys(usize, usize),
    /// A setting of the protocol gets another duration.
    Setting(String, SimSpan),
    /// Several edits at once.
    All(Vec<Edit>),
}

impl Edit {
    /// Returns `None` if the result cannot be a scenario.
    pub fn applied_to(&self, tree: &Node) -> Option<Node> {
        let mut tree = tree.clone();
        match self {
            Edit::Nothing => {}
            Edit::Without(paths) => tree = tree::pruned(&tree, &Vec::new(), &|path| !paths.contains(path)),
            Edit::WithoutNodes(names) => {
                tree = tree::without_nodes(&tree, &names.iter().map(String::as_str).collect::<Vec<_>>())?
            }
            Edit::Disarm(entry) => tree::set(&mut tree::entries_mut(&mut tree, "faults")[*entry], "do", "Mark"),
            Edit::Nth(entry, nth) => {
                tree::set(tree::entries_mut(&mut tree, "faults").get_mut(*entry)?, "nth", &nth.to_string())
            }
            Edit::Merge(gone, other) => {
                for list in ["workload", "faults"] {
                    tree::entries_mut(&mut tree, list).iter_mut().for_each(|entry| tree::rename(entry, gone, other));
                }
                tree = tree::without_nodes(&tree, &[gone])?;
            }
            Edit::Skip(period) => {
                times::map(&mut tree, &|time| time - (time.clamp(period.start, period.end) - period.start))
            }
            Edit::Hasten(span) => times::shorten_delays(&mut tree, *span),
            Edit::Round(unit) => times::round_up(&mut tree, *unit),
            Edit::RoundWithinBounds(unit) => times::round_within_bounds(&mut tree, *unit),
            Edit::Constant(record, field, span) => tree::set_within(&mut tree, record, field, &format!("\"{span}\"")),
            Edit::Keys(entry, count) => {
                tree::set(&mut tree::entries_mut(&mut tree, "workload")[*entry], "keys", &format!("Uniform({count})"))
            }
            Edit::Setting(name, span) => {
                let protocol = tree::value_mut(&mut tree, "protocol")?;
                let settings = match settings_field(protocol).map(|field| field.name.clone()) {
                    Some(field) => tree::value_mut(protocol, &field)?,
                    None => protocol,
                };
                tree::set(settings, name, &format!("\"{span}\""));
            }
            Edit::All(edits) => tree = edits.iter().try_fold(tree, |tree, edit| edit.applied_to(&tree))?,
        }
        Some(tree)
    }
}

impl Timed<'_> {
    /// Returns edits that let a scenario with streams fail after fewer of their operations and faults.
    pub(super) fn shorter_streams(&self) -> Vec<Edit> {
        let mut edits = if self.reason.sought.is_final() { Vec::new() } else { self.skips(&[2, 4], 4) };
        edits.push(Edit::Nothing);
        let attempts = if edits.len() == 1 { 2 * ATTEMPTS } else { ATTEMPTS / 2 };
        let mut edits: Vec<Edit> = edits.iter().flat_map(|edit| vec![edit.clone(); attempts]).collect();
        let workload =
            self.scenario().plan.rules.iter().enumerate().filter(|(_, rule)| rule.action.asker().is_some());
        for (entry, (rule, _)) in workload.enumerate().filter(|_| self.reason.is_free() && !self.keeps("workload")) {
            let count = self.scenario().plan.keys.get(&rule).map_or(0, |keys| keys.count());
            edits.extend([1, 2, 4].into_iter().filter(|fewer| *fewer < count).map(|fewer| Edit::Keys(entry, fewer)));
        }
        edits
    }

    /// Returns edits that leave out nodes, runs of entries, and single parts, those that remove much first.
    pub(super) fn removals(&self) -> Vec<Edit> {
        let scenario = self.scenario();
        let mut parts = tree::parts(&scenario.tree);
        parts.retain(|path| path[0] != "cluster" && *path != ["until"] && self.reason.can_go(scenario, path));
        let targets = Targets::from_run(&self.prepared);
        let mut edits = Vec::new();
        for list in ["workload", "faults"] {
            let entries: Vec<Path> =
                parts.iter().filter(|path| path.len() == 2 && path[0] == list).cloned().collect();
            let mut size = entries.len() / 2;
            while size > 1 {
                edits.extend(entries.rchunks(size).map(|chunk| targets.without(chunk.to_vec())));
                size /= 2;
            }
        }
        let (whole, inner): (Vec<Path>, Vec<Path>) = parts.into_iter().partition(|path| path.len() <= 2);
        edits.extend(whole.into_iter().map(|path| targets.without(vec![path])));
        for members in self.groups() {
            edits.extend(members.iter().rev().map(|name| Edit::WithoutNodes(vec![name.clone()])));
        }
        edits.extend(inner.into_iter().map(|path| Edit::Without(vec![path])));
        edits.extend(self.earlier_arrivals());
        edits
    }

    /// Returns edits that let all delayed messages arrive earlier by the same time, and leave out the delays that are then over.
    ///
    /// A hunt holds messages until its faults stop. So a message may be held for long, with all later ones that must not overtake it. None
    /// of these delays can go alone, but if the first is shorter, it needs none of the others.
    fn earlier_arrivals(&self) -> Vec<Edit> {
        let scenario = self.scenario();
        let entries = tree::entries(&scenario.tree, "faults").iter().enumerate();
        let path = |entry: usize| vec!["faults".to_owned(), entry.to_string()];
        let delays: Vec<(Path, SimSpan)> =
            entries.filter_map(|(entry, fault)| Some((path(entry), times::exact_delay(fault)?))).collect();
        if delays.iter().any(|(path, _)| !self.reason.can_go(scenario, path)) {
            return Vec::new();
        }

        let hasten = |span: &SimSpan| {
            let over = delays.iter().filter(|(_, delay)| delay <= span).map(|(path, _)| path.clone());
            Edit::All(vec![Edit::Without(over.collect()), Edit::Hasten(*span)])
        };
        let spans: SortedSet<SimSpan> = delays.iter().map(|(_, delay)| *delay).collect();
        spans.iter().rev().skip(1).take(MAX_KEPT_DELAYS).map(hasten).collect()
    }

    /// Returns edits that each leave out one fault: a partition, an entry of `faults`, a trouble of the network, or a crash in a schedule.
    pub(super) fn fewer_faults(&self) -> Vec<Edit> {
        let scenario = self.scenario();
        let is_fault = |path: &Path| match &path[..] {
            [list, _] if list == "faults" => true,
            [record, .., field] => record == "network" && NOISE.contains(&field.as_str()),
            _ => false,
        };
        let mut parts = tree::parts(&scenario.tree);
        parts.retain(|path| is_fault(path) && self.reason.can_go(scenario, path));
        let mut edits = without_partitions(scenario, &parts);
        edits.extend(parts.iter().map(|path| Edit::Without(vec![path.clone()])));
        edits.extend(parts.iter().filter_map(|path| without_fault_and_repairs(&scenario.tree, path)));
        // A claim that refers to a fault may be false without it for any protocol.
        if self.reason.knows_correct() || self.reason.sought.claim().is_none() && self.reason.is_free() {
            let entries = parts.iter().filter(|path| path[0] == "faults").filter_map(|path| path[1].parse().ok());
            let acts = |entry: &usize| {
                let action = tree::value(&tree::entries(&scenario.tree, "faults")[*entry], "do");
                action.is_some_and(|action| action.canonical() != "Mark")
            };
            edits.extend(entries.filter(acts).map(Edit::Disarm));
        }
        if let Some(schedule) = &scenario.plan.schedule
            && self.reason.frees_faults()
            && !self.keeps("schedule")
        {
            edits.extend((0..schedule.steps.len()).filter_map(|index| without_crash(schedule, index)));
        }
        edits
    }

    /// Returns edits that shorten the time before an entry, or before the end.
    pub(super) fn shorter_gaps(&self) -> Vec<Edit> {
        [self.earlier_rounds(), self.skips(&[u64::MAX, 2, 4], usize::MAX)].concat()
    }

    /// Returns edits that let all faults of messages hit earlier messages. If timers keep their durations, no schedule leaves out the
    /// rounds before the first fault.
    fn earlier_rounds(&self) -> Vec<Edit> {
        let scenario = self.scenario();
        if !self.reason.may_rely_on_time || !self.reason.is_free() || self.keeps("faults") {
            return Vec::new();
        }

        let faults = scenario.plan.rules.iter().take(tree::entries(&scenario.tree, "faults").len());
        let count = |(entry, rule): (usize, &Rule)| match rule.trigger {
            Trigger::On { nth: nth @ 2.., .. } => Some((entry, nth)),
            _ => None,
        };
        let counts: Vec<(usize, u32)> = faults.enumerate().filter_map(count).collect();
        let Some(most) = counts.iter().map(|(_, nth)| nth - 1).min() else { return Vec::new() };

        let mut rounds = vec![most, most.div_ceil(2), 1];
        rounds.dedup();
        let earlier_by = |rounds: u32| counts.iter().map(|(entry, nth)| Edit::Nth(*entry, nth - rounds)).collect();
        rounds.into_iter().map(earlier_by).map(Edit::All).collect()
    }

    /// Returns edits that shorten or lengthen the protocol's durations, and shorten its lists. A shorter timeout saves events only if the run
    /// ends earlier, so it is also tried with less time at the end.
    pub(super) fn other_settings(&self) -> Vec<Edit> {
        let Scenario { tree, plan, .. } = self.scenario();
        if !self.changes_settings || self.keeps("protocol") {
            return Vec::new();
        }
        let is_item = |path: &Path| path[0] == "protocol" && path[path.len() - 1].parse::<usize>().is_ok();
        let mut edits: Vec<Edit> =
            tree::parts(tree).into_iter().filter(is_item).map(|path| Edit::Without(vec![path])).collect();
        for (name, span) in
            self.prepared.runner.protocol().durations.iter().filter(|(_, span)| *span > SimSpan::ZERO).cloned()
        {
            let shorter = [span.0 / 10, span.0 / 2].map(|nanos| times::rounded(SimSpan(nanos)));
            for shorter in [SimSpan::ZERO].into_iter().chain(shorter.into_iter().filter(|span| span.0 >= MILLISECOND))
            {
                let (setting, end) = (Edit::Setting(name.clone(), shorter), plan.until.0);
                let skip = Edit::Skip(end.saturating_sub(span.0 - shorter.0)..end);
                edits.extend([Edit::All(vec![setting.clone(), skip]), setting]);
            }
            edits.extend((span.0 < plan.until.0).then(|| Edit::Setting(name, SimSpan(span.0 * 4))));
        }
        edits
    }

    /// Returns edits that merge nodes or keys, and make durations constant and round.
    pub(super) fn simplifications(&self) -> Vec<Edit> {
        let plan = &self.scenario().plan;
        let mut edits = Vec::new();
        if !self.reason.is_free() {
            return edits;
        }
        let mut keys: Vec<Key> = Vec::new();
        for rule in plan.rules.iter().filter(|rule| is_once(rule) && !self.keeps("workload")) {
            let Action::Operation { op, .. } = &rule.action else { continue };
            op.keys().into_iter().for_each(|key| keys.extend((!keys.contains(&key)).then_some(key)));
        }
        for names in self.groups().into_iter().chain([keys.iter().take(MAX_KEYS).map(ToString::to_string).collect()])
        {
            // An operation can mean something else with another name in it, such as a member that removes itself.
            for (first, second) in index_pairs(names.len()).filter(|_| self.reason.knows_correct()) {
                edits.push(Edit::Merge(names[second].clone(), names[first].clone()));
                edits.push(Edit::Merge(names[first].clone(), names[second].clone()));
            }
        }
        for (record, field, law) in [("network", "delay", &plan.link.delay), ("disk", "sync", &plan.disk.sync)] {
            if !law.is_constant() && !self.keeps(record) {
                edits.push(Edit::Constant(record, field, times::rounded(law.mean())));
            }
        }
        let round = if self.reason.may_rely_on_time { Edit::RoundWithinBounds } else { Edit::Round };
        edits.extend([10_000_000, 1_000_000, 100_000, 1000].map(round));
        edits
    }

    /// Returns the names of the nodes that may go, by group.
    pub(super) fn groups(&self) -> Vec<Vec<String>> {
        let (scenario, reason) = (self.scenario(), self.reason);
        let is_needed = |name: &str| {
            let entries =
                tree::parts(&scenario.tree).into_iter().filter(|path| path.len() == 2 && path[0] != "cluster");
            let mut mentions = entries
                .filter(|path| tree::entry(&scenario.tree, path).is_some_and(|it| it.find_text(name).is_some()));
            mentions.any(|path| !reason.can_go(scenario, &path))
        };
        let is_checked = !reason.is_free() || self.keeps("workload") || self.keeps("faults");
        let cluster = &scenario.plan.cluster;
        let groups = cluster.groups().iter().filter(|_| reason.frees_operations()).map(|group| {
            let names = group.members.iter().map(|node| cluster.name(*node));
            names.filter(|name| !is_checked || !is_needed(name)).map(str::to_owned).collect()
        });
        groups.collect()
    }

    fn keeps(&self, field: &str) -> bool {
        self.reason.keep.covers(&self.scenario().tree, &[field.to_owned()])
    }

    /// Returns edits for the `most` longest gaps between the times that the scenario names. For each number in `parts`, an edit cuts out one
    /// such part of the gap; `u64::MAX` stands for all but a millisecond.
    fn skips(&self, parts: &[u64], most: usize) -> Vec<Edit> {
        let scenario = self.scenario();
        // The calm at the end is the time that a correct protocol gets to finish.
        let last = match (self.reason.is_free(), self.reason.sought.claim()) {
            (true, _) => scenario.plan.until.0,
            (false, None) => last_disturbance(scenario).0,
            (false, Some(_)) => 0,
        };
        let mut gaps = times::gaps(&scenario.tree, last);
        // A calm gap stays if it is longer than the calm at the end, because a correct protocol may need that time.
        let is_busy = |gap: &Range<u64>| {
            let ends = gap.end..scenario.plan.until.0;
            scenario.plan.rules.iter().any(|rule| match rule.trigger {
                Trigger::Every { until, .. } | Trigger::Loop { until, .. } => ends.contains(&until.0),
                _ => false,
            })
        };
        gaps.retain(|gap| {
            self.reason.is_free() || is_busy(gap) || gap.end - gap.start <= scenario.plan.until.0 - last
        });
        while gaps.len() > most {
            let shortest = (0..gaps.len()).min_by_key(|index| gaps[*index].end - gaps[*index].start);
            gaps.remove(shortest.unwrap_or_default());
        }
        let mut edits = Vec::new();
        for gap in gaps.into_iter().rev() {
            let millis = (gap.end - gap.start) / MILLISECOND;
            let mut lengths: Vec<u64> = parts
                .iter()
                .map(|part| if *part == u64::MAX { millis.saturating_sub(1) } else { millis / part })
                .collect();
            lengths.dedup();
            edits.extend(
                lengths.into_iter().filter(|it| *it > 0).map(|it| Edit::Skip(gap.end - it * MILLISECOND..gap.end)),
            );
        }
        edits
    }
}

/// Returns one edit for each partition among the `parts`, which leaves it out. A partition is a group of cuts that begin at the same time.
/// If the fault model is exact, none of these cuts can go alone.
fn without_partitions(scenario: &Scenario, parts: &[Path]) -> Vec<Edit> {
    let mut partitions: SortedMap<SimTime, Vec<Path>> = SortedMap::new();
    for (index, rule) in scenario.plan.rules.iter().enumerate() {
        let path = vec!["faults".to_owned(), index.to_string()];
        if let (Trigger::At(start), Action::Link(LinkAction::Cut, _)) = (&rule.trigger, &rule.action)
            && parts.contains(&path)
        {
            partitions.entry(*start).or_default().push(path);
        }
    }
    partitions.values().filter(|cuts| cuts.len() > 1).cloned().map(Edit::Without).collect()
}

/// Returns the edit that leaves out an entry of `faults` with those that repair it, such as `Resume(Same(label))`. `None` if there are none.
fn without_fault_and_repairs(tree: &Node, path: &Path) -> Option<Edit> {
    let label = tree::label(tree::entry(tree, path)?)?;
    let repairs =
        |entry: &Node| mends(entry) && tree::value(entry, "do").is_some_and(|it| it.find_text(label).is_some());
    let entries = tree::entries(tree, "faults").iter().enumerate().filter(|(_, entry)| repairs(entry));
    let mut paths: Vec<Path> = entries.map(|(index, _)| vec!["faults".to_owned(), index.to_string()]).collect();
    paths.push(path.clone());
    (paths.len() > 1).then_some(Edit::Without(paths))
}

/// Returns the edit that leaves out a step of a schedule and the restart that follows it. `None` if the step is not a crash.
fn without_crash(schedule: &Schedule, index: usize) -> Option<Edit> {
    let Choice::Crash(node, _) = schedule.steps[index].choice else { return None };
    let restart = (index..schedule.steps.len()).find(|later| schedule.steps[*later].choice == Choice::Restart(node));
    let path = |step: usize| vec!["schedule".to_owned(), "steps".to_owned(), step.to_string()];
    Some(Edit::Without([index].into_iter().chain(restart).map(path).collect()))
}

const MILLISECOND: u64 = 1_000_000;

/// Maximum number of different delays that remain if all get shorter. Our choice: each number costs a run.
const MAX_KEPT_DELAYS: usize = 6;

/// Maximum number of keys of which each pair is tried as one. Our choice.
const MAX_KEYS: usize = 4;
