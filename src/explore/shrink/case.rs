//! A run as a script that breaks a promise. Besides steps, nodes and settings can be left out, and operations can be
//! simplified.

use super::reason::Reason;
use super::reduce::{Tries, index_pairs};
use super::tree;
use pessimist_check::Property;
use pessimist_explain::internal::by_frequency;
use pessimist_kernel::{Act, Cue, ScheduleStep, Script};
use pessimist_node::{Datum, NodeId, Op, Retry, SortedSet};
use pessimist_scenario::syntax::Node;
use pessimist_scenario::{Registry, Runner, Scenario};
use std::sync::Arc;

/// Maximum number of steps for which every pair is tried to be left out. Our choice: two thousand tries.
const PAIRS_UP_TO: usize = 64;

/// The failure that every smaller case must show, and the protocols with which cases are run.
#[derive(Clone, Copy)]
pub struct Target<'a> {
    pub registry: &'a Registry,
    pub property: Property,
    pub reason: &'a Reason,
}

/// A script that breaks a promise, and the scenario in which it is played.
pub struct Case<'a> {
    pub target: Target<'a>,
    pub prepared: Arc<PreparedScenario>,
    pub script: Script,
    pub steps: Vec<ScheduleStep>,
    pub events: u32,
}

pub struct PreparedScenario {
    pub scenario: Scenario,
    pub runner: Box<dyn Runner>,
}

impl PreparedScenario {
    /// Returns `None` if the tree is not a scenario that can be run.
    pub fn from_tree(registry: &Registry, tree: &Node) -> Option<Self> {
        let scenario = tree::scenario(tree)?;
        Some(PreparedScenario { runner: registry.prepare(&scenario).ok()?, scenario })
    }
}

impl<'a> Case<'a> {
    /// Records a run of a scenario as a script. Returns `None` if the script does not break the promise in the same
    /// way as the run.
    pub fn new(target: Target<'a>, scenario: &Scenario, runner: &dyn Runner) -> Option<Self> {
        let script = runner.script(scenario.plan.seed).ok()?;
        let mut tree = tree::only(&scenario.tree, tree::KEPT);
        tree::set(&mut tree, "seed", &scenario.plan.seed.to_string());
        Case::from_tree(target, &tree, script)
    }

    /// Plays the script in the scenario that `tree` describes. Returns `None` if it does not break the promise there.
    pub fn from_tree(target: Target<'a>, tree: &Node, script: Script) -> Option<Self> {
        if !target.reason.has_all_groups(tree) {
            return None;
        }
        Case::play(target, Arc::new(PreparedScenario::from_tree(target.registry, tree)?), script)
    }

    /// Plays a script. If it breaks the promise, returns the case with only the part that was needed for it, after playing that part
    /// again.
    fn play(target: Target<'a>, prepared: Arc<PreparedScenario>, script: Script) -> Option<Self> {
        let (Target { property, reason, .. }, plan) = (target, &prepared.scenario.plan);
        if !reason.restarts && script.cues.iter().any(|cue| matches!(cue.act, Act::Restart(_))) {
            return None;
        }
        let (judged, taken) = prepared.runner.rehearse(plan.seed, &script).ok()?;
        let violation = judged.judge.violation(property)?;
        let crashes = || {
            script.cues.iter().zip(&taken).any(|(cue, taken)| {
                matches!(cue.act, Act::Crash(..))
                    && taken.as_ref().is_some_and(|(_, events)| *events <= violation.event.0)
            })
        };
        if !reason.is_like(&violation.headline, &plan.cluster) || reason.needs_crash && !crashes() {
            return None;
        }
        let pairs = || script.cues.iter().zip(&taken).filter_map(|(cue, step)| Some((cue, step.as_ref()?)));
        let as_it_is = || {
            let steps = pairs().map(|(_, (step, _))| step.clone()).collect();
            Some(Case { target, prepared: prepared.clone(), script: script.clone(), steps, events: judged.events })
        };
        // Events after the violation are not needed, unless the promise concerns whole runs.
        let until = pairs().position(|(_, (_, events))| *events > violation.event.0).map_or(0, |index| index + 1);
        let mut counts = vec![until, pairs().count()];
        counts.dedup();
        counts.into_iter().find_map(|count| match count == script.cues.len() {
            true => as_it_is(),
            false => {
                let cues = pairs().take(count).map(|(cue, _)| cue.clone()).collect();
                Case::play(target, prepared.clone(), Script { cues, ..script })
            }
        })
    }

    /// Returns the case with another tree or script, if that breaks the promise too.
    fn with(&self, tree: &Node, script: Script) -> Option<Case<'a>> {
        Case::from_tree(self.target, tree, script)
    }

    /// Returns the case with other cues, if they break the promise too.
    pub fn with_cues(&self, cues: Vec<Cue>) -> Option<Case<'a>> {
        Case::play(self.target, self.prepared.clone(), Script { cues, ..self.script })
    }

    fn test(&self, cues: &[Cue]) -> Option<Vec<Cue>> {
        Some(self.with_cues(cues.to_vec())?.script.cues)
    }

    /// Replaces the cues with others that are known to break the promise.
    fn take(&mut self, cues: Vec<Cue>) {
        if let Some(case) = self.with_cues(cues) {
            *self = case;
        }
    }

    pub fn scenario(&self) -> &Scenario {
        &self.prepared.scenario
    }

    /// Returns the size of the case: its events, then its cues.
    pub fn extent(&self) -> (u32, usize) {
        (self.events, self.script.cues.len())
    }

    /// Makes the case as small as possible.
    pub fn shrink(&mut self, tries: &mut Tries<'_>) {
        let crashing_groups = self.crashing_groups();
        // Start with the changes that can remove much at once.
        self.change(tries, Self::quicker_syncs);
        self.change(tries, Self::fewer_nodes);
        self.change(tries, Self::without_a_kind);
        self.leave_out(tries);
        if self.search_small_models(&crashing_groups, tries) {
            self.leave_out(tries);
        }
        while !tries.is_over() && self.detour(tries) {
            self.leave_out(tries);
        }
    }

    fn crashing_groups(&self) -> SortedSet<String> {
        let cluster = &self.scenario().plan.cluster;
        let group = |cue: &Cue| match cue.act {
            Act::Crash(node, _) => Some(cluster.group_of(node).name.clone()),
            _ => None,
        };
        self.script.cues.iter().filter_map(group).collect()
    }

    /// Leaves out parts until nothing more can be left out.
    fn leave_out(&mut self, tries: &mut Tries<'_>) {
        loop {
            let before = (self.script.clone(), self.scenario().content.clone());
            let cues = tries.reduce(self.script.cues.clone(), |cues| self.test(cues));
            self.take(cues);
            self.change(tries, Self::fewer_nodes);
            self.change(tries, Self::simpler);
            self.change(tries, Self::swapped_nodes);
            if before == (self.script.clone(), self.scenario().content.clone()) && !self.drop_pair(tries) {
                return;
            }
            if tries.is_over() {
                return;
            }
        }
    }

    fn drop_pair(&mut self, tries: &mut Tries<'_>) -> bool {
        if self.script.cues.len() > PAIRS_UP_TO {
            return false;
        }
        let Some(cues) = tries.without_two(&self.script.cues, |cues| self.test(cues)) else { return false };
        self.take(cues);
        true
    }

    /// Makes changes of one kind until none is possible. After each change it continues with the next one instead of
    /// starting again, so that many small changes do not need one round each.
    fn change(&mut self, tries: &mut Tries<'_>, kind: impl Fn(&Self) -> Vec<Simplification>) {
        let mut next = 0;
        loop {
            let changes = kind(self);
            let index = |number: usize| (next + number) % changes.len();
            tries.left(self.script.cues.len());
            let found = tries.first(changes.len(), |number| self.changed(&changes[index(number)]));
            let Some((number, case)) = found else { return };
            next = index(number);
            *self = case;
        }
    }

    /// Returns changes that leave out one or two nodes of a group, or let one client take over the operations of
    /// another.
    fn fewer_nodes(&self) -> Vec<Simplification> {
        let cluster = &self.scenario().plan.cluster;
        let mut changes = Vec::new();
        for group in cluster.groups() {
            let members = &group.members;
            changes.extend(members.iter().map(|node| Simplification::Without(vec![*node])));
            changes.extend(
                index_pairs(members.len())
                    .map(|(one, other)| Simplification::Without(vec![members[one], members[other]])),
            );
            let clients: Vec<&NodeId> = members.iter().filter(|node| self.is_client(**node)).collect();
            changes.extend(clients.iter().skip(1).map(|client| Simplification::Fold(**client, *clients[0])));
        }
        changes
    }

    /// Returns changes that leave out all steps of one kind: all messages of a kind on a link, or all crashes of a
    /// node.
    fn without_a_kind(&self) -> Vec<Simplification> {
        let kinds = by_frequency(self.script.cues.iter().map(|cue| step_kind(&cue.act)));
        kinds
            .into_iter()
            .filter(|(_, count)| *count > 1)
            .map(|(step_kind, _)| Simplification::StepKind(step_kind))
            .collect()
    }

    /// Returns changes that exchange two nodes of a group, so that a client reaches the right node without trying others first. The
    /// list is empty unless a client's timer expires in the script, because only then does a client try another node.
    fn swapped_nodes(&self) -> Vec<Simplification> {
        if !self.script.cues.iter().any(|cue| self.is_client_timeout(cue)) {
            return Vec::new();
        }
        let mut changes = Vec::new();
        for members in self.scenario().plan.cluster.groups().iter().map(|group| &group.members) {
            changes.extend(
                index_pairs(members.len()).map(|(one, other)| Simplification::Swap(members[one], members[other])),
            );
        }
        changes
    }

    /// Returns whether a node requests an operation in the script.
    fn is_client(&self, node: NodeId) -> bool {
        self.script.cues.iter().any(|cue| matches!(&cue.act, Act::Ask(question) if question.client == node))
    }

    fn is_client_timeout(&self, cue: &Cue) -> bool {
        matches!(cue.act, Act::Expire(node, ..) if self.is_client(node))
    }

    /// Returns the change that makes disk syncs complete immediately, unless they already do.
    fn quicker_syncs(&self) -> Vec<Simplification> {
        if self.script.syncs_at_once { Vec::new() } else { vec![Simplification::SyncsAtOnce] }
    }

    /// Returns changes that set fields to their defaults and simplify cues.
    fn simpler(&self) -> Vec<Simplification> {
        let mut changes = self.quicker_syncs();
        let fields = tree::optional_fields(&self.scenario().tree);
        let stays = |path: &tree::Path| {
            let can_go = path[0] == "seed" || self.target.reason.can_go(&self.scenario().tree, &path[..1]);
            !can_go || self.target.reason.kept.iter().any(|kept| kept.starts_with(path))
        };
        changes.extend(fields.into_iter().filter(|path| !stays(path)).map(Simplification::Field));
        for (index, cue) in self.script.cues.iter().enumerate() {
            changes.extend(
                simpler(cue, self.target.reason.has_put).into_iter().map(|cue| Simplification::Cue(index, cue)),
            );
        }
        changes
    }

    fn changed(&self, change: &Simplification) -> Option<Case<'a>> {
        let (tree, script) = (&self.scenario().tree, &self.script);
        match change {
            Simplification::SyncsAtOnce => {
                let cues = script.cues.iter().filter(|cue| !matches!(cue.act, Act::Synced(..))).cloned().collect();
                self.with(tree, Script { cues, syncs_at_once: true, ..*script })
            }
            Simplification::Field(path) => self.with(&tree::without(tree, path)?, script.clone()),
            Simplification::Cue(index, cue) => {
                let mut script = script.clone();
                script.cues[*index] = cue.clone();
                self.with(tree, script)
            }
            Simplification::StepKind(gone) => {
                let cues = script.cues.iter().filter(|cue| step_kind(&cue.act) != *gone).cloned().collect();
                self.with(tree, Script { cues, ..*script })
            }
            Simplification::Swap(first, second) => {
                let name = |node: NodeId| match node {
                    _ if node == *first => Some(*second),
                    _ if node == *second => Some(*first),
                    _ => Some(node),
                };
                let kept = script.cues.iter().filter(|cue| !self.is_client_timeout(cue));
                let cue = |cue: &Cue| Some(Cue { act: cue.act.renamed(&name)?, ..cue.clone() });
                self.with(tree, Script { cues: kept.filter_map(cue).collect(), ..*script })
            }
            Simplification::Without(nodes) => {
                self.without_nodes(nodes, &|node| (!nodes.contains(&node)).then_some(node))
            }
            Simplification::Fold(from, to) => {
                self.without_nodes(&[*from], &|node| Some(if node == *from { *to } else { node }))
            }
        }
    }

    /// Returns the case without some nodes. `stands_for` returns the remaining node that replaces a node, if any.
    fn without_nodes(&self, gone: &[NodeId], stands_for: &impl Fn(NodeId) -> Option<NodeId>) -> Option<Case<'a>> {
        let cluster = &self.scenario().plan.cluster;
        let names: Vec<&str> = gone.iter().map(|node| cluster.name(*node)).collect();
        let tree = tree::without_nodes(&self.scenario().tree, &names)?;
        let smaller = tree::scenario(&tree)?.plan.cluster;
        // A node is identified by its name, because its index can differ in the smaller cluster.
        let renamed = |node: NodeId| smaller.find(cluster.name(stands_for(node)?));
        let cue = |cue: &Cue| Some(Cue { act: cue.act.renamed(&renamed)?, ..cue.clone() });
        let cues = self.script.cues.iter().filter_map(cue).collect();
        self.with(&tree, Script { cues, ..self.script })
    }
}

/// A change that leaves out or simplifies one part.
enum Simplification {
    SyncsAtOnce,
    StepKind(StepKind),
    Swap(NodeId, NodeId),
    Field(Vec<String>),
    Cue(usize, Cue),
    Without(Vec<NodeId>),
    Fold(NodeId, NodeId),
}

/// The kind of a step: the type of the action, the kind of message or timer, and the nodes.
type StepKind = (u8, String, NodeId, NodeId);

fn step_kind(act: &Act) -> StepKind {
    let (number, kind, from) = match act {
        Act::Deliver(known, _) => (0, known.kind.clone(), known.from),
        Act::Expire(node, kind, _) => (1, kind.clone(), *node),
        Act::Synced(node, _) => (2, String::new(), *node),
        Act::Ask(question) => (3, String::new(), question.client),
        Act::Crash(node, _) | Act::Restart(node) => (4, String::new(), *node),
        Act::Tick(node) => (5, String::new(), *node),
    };
    (number, kind, from, act.node())
}

/// Returns simpler variants of a cue. An operation keeps its kind, unless the scenario also uses `Put`.
fn simpler(cue: &Cue, has_put: bool) -> Vec<Cue> {
    let mut cues = Vec::new();
    if cue.answers.iter().any(|answer| *answer > 0) {
        cues.push(Cue { answers: Vec::new(), ..cue.clone() });
    }
    let act = |act: Act| Cue { act, ..cue.clone() };
    match &cue.act {
        Act::Deliver(known, true) => cues.push(act(Act::Deliver(known.clone(), false))),
        Act::Crash(node, 1..) => cues.push(act(Act::Crash(*node, 0))),
        Act::Ask(question) => {
            let mut plain = question.clone();
            (plain.timeout, plain.retry) = (None, Retry::default());
            if let Op::Append(key, value) | Op::Cas { key, new: value, .. } = &question.op
                && has_put
            {
                plain.op = Op::Put(key.clone(), value.clone());
                cues.push(act(Act::Ask(plain.clone())));
            }
            if let Op::Put(_, value) = &plain.op {
                plain.op = Op::Put("x".into(), value.clone());
                cues.push(act(Act::Ask(plain.clone())));
                plain.op = Op::Put("x".into(), Datum::Int(1));
                cues.push(act(Act::Ask(plain.clone())));
            }
            plain.op = question.op.clone();
            cues.push(act(Act::Ask(plain)));
            cues.retain(|plain| plain.act != cue.act);
        }
        _ => {}
    }
    cues
}
