//! The changes that simplify a script. Delta debugging, which leaves out any steps, does not need them.

use super::super::reason::Reason;
use super::super::reduce::index_pairs;
use super::super::tree;
use super::Case;
use pessimist_explain::by_frequency;
use pessimist_kernel::{Act, Cue, Question, Script};
use pessimist_node::{Datum, LocalSpan, NodeId, Op, Retry, Transaction};

/// The number of seeds that are tried for a client that chooses its first server at random. Our choice: with five servers, one of them
/// chooses the right one in 97 % of the cases.
const CLIENT_SEEDS: u64 = 16;

impl<'a> Case<'a> {
    /// Returns changes that leave out one or two nodes of a group, or let one client take over the operations of
    /// another.
    pub(super) fn fewer_nodes(&self) -> Vec<Simplification> {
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
    pub(super) fn without_a_kind(&self) -> Vec<Simplification> {
        let kinds = by_frequency(self.script.cues.iter().map(|cue| step_kind(&cue.act)));
        kinds
            .into_iter()
            .filter(|(_, count)| *count > 1)
            .map(|(step_kind, _)| Simplification::StepKind(step_kind))
            .collect()
    }

    /// Returns changes that each leave out one fault: a crash with its restart, or the copy of a message.
    pub(super) fn fewer_faults(&self) -> Vec<Simplification> {
        let mut changes = Vec::new();
        for (index, cue) in self.script.cues.iter().enumerate() {
            match &cue.act {
                // A replay skips the restart of a node that is running.
                Act::Crash(..) => changes.push(Simplification::Step(index)),
                Act::Deliver(message, true) => {
                    let once = Cue { act: Act::Deliver(message.clone(), false), ..cue.clone() };
                    changes.push(Simplification::Cue(index, once));
                }
                _ => {}
            }
        }
        changes
    }

    /// Returns changes that exchange two nodes of a group, so that a client reaches the right node without trying others first. The
    /// list is empty unless a client's timer expires in the script, because only then does a client try another node.
    pub(super) fn swapped_nodes(&self) -> Vec<Simplification> {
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

    /// Returns changes of the seed, with the same purpose as [`Self::swapped_nodes`]. They also work if an operation or a setting names a node.
    pub(super) fn other_seeds(&self) -> Vec<Simplification> {
        let is_kept = self.reason.keep.covers(&self.scenario().tree, &["seed".to_owned()]);
        if is_kept || !self.script.cues.iter().any(|cue| self.is_client_timeout(cue)) {
            return Vec::new();
        }
        (0..CLIENT_SEEDS).map(Simplification::Seed).collect()
    }

    /// Returns whether a node requests an operation in the script.
    fn is_client(&self, node: NodeId) -> bool {
        self.script.cues.iter().any(|cue| matches!(&cue.act, Act::Ask(question) if question.client == node))
    }

    fn is_client_timeout(&self, cue: &Cue) -> bool {
        matches!(cue.act, Act::Expire(node, ..) if self.is_client(node))
    }

    /// Returns the change that makes disk syncs complete immediately, unless they already do.
    pub(super) fn quicker_syncs(&self) -> Vec<Simplification> {
        if self.script.syncs_at_once { Vec::new() } else { vec![Simplification::SyncsAtOnce] }
    }

    /// Returns changes that set fields to their defaults and simplify cues.
    pub(super) fn simpler(&self) -> Vec<Simplification> {
        let mut changes = self.quicker_syncs();
        let fields = tree::optional_fields(&self.scenario().tree);
        let stays = |path: &tree::Path| {
            let can_go = path[0] == "seed" || self.reason.can_go(self.scenario(), &path[..1]);
            !can_go || self.reason.keep.covers(&self.scenario().tree, path)
        };
        if self.script.cues.iter().any(|cue| matches!(cue.act, Act::Tick(_))) && self.reason.knows_correct() {
            changes.push(Simplification::LongerTicks);
        }
        changes.extend(fields.into_iter().filter(|path| !stays(path)).map(Simplification::Field));

        let written: Vec<&Datum> = self.script.cues.iter().filter_map(written_value).collect();
        for (index, cue) in self.script.cues.iter().enumerate() {
            let variants = simpler(cue, self.reason, &written);
            changes.extend(variants.into_iter().map(|cue| Simplification::Cue(index, cue)));
        }
        changes
    }

    pub(super) fn changed(&self, change: &Simplification) -> Option<Case<'a>> {
        let (tree, script) = (&self.scenario().tree, &self.script);
        match change {
            Simplification::SyncsAtOnce => {
                let cues = script.cues.iter().filter(|cue| !matches!(cue.act, Act::Synced(..))).cloned().collect();
                self.with(tree, Script { cues, syncs_at_once: true, ..*script })
            }
            Simplification::LongerTicks => {
                let mut is_odd = vec![false; self.scenario().plan.cluster.len()];
                let mut cues = script.cues.clone();
                cues.retain(|cue| {
                    let Act::Tick(node) = cue.act else { return true };
                    is_odd[node.index()] ^= true;
                    is_odd[node.index()]
                });
                let tick = LocalSpan(script.tick.0.saturating_mul(2));
                self.with(tree, Script { cues, tick, ..*script }).filter(|case| case.extent() < self.extent())
            }
            Simplification::Field(path) => self.with(&tree::without(tree, path)?, script.clone()),
            Simplification::Cue(index, cue) => {
                let mut script = script.clone();
                script.cues[*index] = cue.clone();
                self.with(tree, script)
            }
            Simplification::Step(index) => {
                self.with_cues([&script.cues[..*index], &script.cues[index + 1..]].concat())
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
            Simplification::Seed(seed) => {
                let mut tree = tree.clone();
                tree::set(&mut tree, "seed", &seed.to_string());
                let cues = script.cues.iter().filter(|cue| !self.is_client_timeout(cue)).cloned().collect();
                self.with(&tree, Script { cues, ..*script })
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
pub(super) enum Simplification {
    SyncsAtOnce,
    /// Half as many ticks, each twice as long.
    LongerTicks,
    /// The cue with this index is left out.
    Step(usize),
    StepKind(StepKind),
    /// Two nodes are exchanged, and no client's timer expires.
    Swap(NodeId, NodeId),
    /// The scenario has this seed, and no client's timer expires.
    Seed(u64),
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

fn written_value(cue: &Cue) -> Option<&Datum> {
    match &cue.act.question()?.op {
        Op::Put(_, value) | Op::Append(_, value) | Op::Cas { new: value, .. } => Some(value),
        _ => None,
    }
}

/// Returns simpler variants of a cue. An operation keeps its kind, unless the scenario also uses `Put`.
///
/// `written` has the values of all writes. No write becomes equal to another, because a reader tells rival entries apart by their values.
fn simpler(cue: &Cue, reason: &Reason<'_>, written: &[&Datum]) -> Vec<Cue> {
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
            plain.timeout = None;
            if reason.knows_correct() {
                plain.retry = Retry::default();
            }
            if let Op::Append(key, value) | Op::Cas { key, new: value, .. } = &question.op
                && reason.has_put
            {
                plain.op = Op::Put(key.clone(), value.clone());
                cues.push(act(Act::Ask(plain.clone())));
            }
            if let Op::Put(_, own) = &plain.op {
                let is_free = |value: &Datum| {
                    written.iter().filter(|other| **other == value).count() == usize::from(value == own)
                };
                let lowest = (1..).map(Datum::Int).find(is_free);
                for value in Some(own.clone()).filter(is_free).into_iter().chain(lowest) {
                    cues.push(act(Act::Ask(Question { op: Op::Put("x".into(), value), ..plain.clone() })));
                }
            }
            if let Some(transaction) = question.op.transaction().filter(|it| it.steps.len() > 1) {
                for index in 0..transaction.steps.len() {
                    let mut steps = transaction.steps.to_vec();
                    steps.remove(index);
                    cues.push(act(Act::Ask(Question { op: Transaction::new(steps).to_op(), ..question.clone() })));
                }
            }
            plain.op = question.op.clone();
            cues.push(act(Act::Ask(plain)));
            cues.retain(|plain| plain.act != cue.act);
        }
        _ => {}
    }
    cues
}
