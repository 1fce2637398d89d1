//! Verdicts on the log of a real service. A simulated run is known completely, but a log can lack lines, and a restarted node need not
//! say what its disk holds. A verdict that could depend on either is undecided. If there is only a doubt, the verdict names it.
//!
//! Only such a log gets these allowances. A simulated protocol can declare everything, and the stricter checks show its mistakes earlier.

use super::Judge;
use super::damaged_lines::{DamagedLine, DamagedLines, LineKind, can_explain};
use crate::property::{Check, Property};
use crate::violation::Violation;
use pessimist_node::{Cluster, Datum, EventId, Fact, FactKind, Key, LocalTime, NodeId, OperationId, SortedSet};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Evidence that a log lacks, or may lack.
#[derive(Clone, Debug)]
pub struct Gap {
    /// The lines that it lacks.
    pub missing: Missing,
    /// The sign of it, with its place: `no line is from n3`.
    pub text: String,
}

/// The kind of line that a log lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missing {
    /// Any fact of any node.
    Anything,
    /// Lines of servers. Promises about the answers to clients do not need them.
    ServerLines,
    /// Calls of clients.
    Calls,
    /// A fact of this kind, which another fact needs.
    Fact(FactKind),
    /// The replica groups of some servers.
    Groups,
    /// Probably nothing, as after a line that a kill has cut off.
    Perhaps,
}

/// The facts that are compared only within a replica group.
const FACTS_OF_GROUPS: [FactKind; 4] =
    [FactKind::BecameLeader, FactKind::Appended, FactKind::Applied, FactKind::Stored];

#[derive(Clone, Debug)]
pub struct Service {
    gaps: Arc<[Gap]>,
    damaged: DamagedLines,
    /// For each node, its last fact `Stored` about each key, with whether the node has restarted since.
    stored: Vec<BTreeMap<Key, (Fact, bool)>>,
    /// For each node, the indexes of the entries that it has logged or applied since it booted.
    indexes: Vec<BTreeSet<u64>>,
    /// The index at which each operation was first applied.
    applied_at: BTreeMap<OperationId, u64>,
    /// The nodes that decided on each subject.
    deciders: Rivals<Datum>,
    /// The nodes that acquired each lock.
    holders: Rivals<Key>,
    /// The nodes that have declared a fact that is judged within a group.
    replicas: BTreeSet<NodeId>,
}

/// Notices whether two nodes declare a fact about the same subject. `None` is the subject of a fact that names none.
#[derive(Clone, Debug)]
struct Rivals<S> {
    first: BTreeMap<Option<S>, NodeId>,
    exist: bool,
}

impl<S: Ord> Rivals<S> {
    fn new() -> Self {
        Rivals { first: BTreeMap::new(), exist: false }
    }

    fn add(&mut self, subject: Option<S>, node: NodeId) {
        self.exist |= *self.first.entry(subject).or_insert(node) != node;
    }
}

/// Creates a judge for the log of a service. It begins at `origin`. `declares_disks`: the log has a fact `Restored`, so a node that
/// restarts without one has an empty log.
pub fn judge_of_service(
    cluster: Cluster,
    origin: LocalTime,
    gaps: &[Gap],
    damaged: &[DamagedLine],
    declares_disks: bool,
) -> Judge {
    let service = Service {
        gaps: gaps.into(),
        damaged: DamagedLines::new(damaged, origin),
        stored: vec![BTreeMap::new(); cluster.len()],
        indexes: vec![BTreeSet::new(); cluster.len()],
        applied_at: BTreeMap::new(),
        deciders: Rivals::new(),
        holders: Rivals::new(),
        replicas: BTreeSet::new(),
    };
    let mut judge = Judge::new(cluster);
    judge.service = Some(Box::new(service));
    judge.raft.judge_library(declares_disks);
    judge
}

impl Gap {
    fn concerns(&self, property: Property) -> bool {
        match self.missing {
            Missing::Anything => true,
            Missing::Perhaps => false,
            Missing::ServerLines => property.judged_by() != [FactKind::Returned],
            Missing::Calls => needs_calls(property),
            Missing::Fact(kind) => property.judged_by().contains(&kind),
            // The group of a broadcast's receivers says who must deliver it.
            Missing::Groups => is_judged_in_groups(property) || property.judged_by().contains(&FactKind::Broadcast),
        }
    }

    /// Returns the noun for the missing line, if its absence can explain a violation that is found at the end of the log.
    fn explanation(&self, property: Property) -> Option<&'static str> {
        match self.missing {
            Missing::Calls if needs_calls(property) => Some("call"),
            Missing::Fact(kind) if can_explain(LineKind::Declared(kind), property) => Some("fact"),
            _ => None,
        }
    }
}

pub(super) fn needs_calls(property: Property) -> bool {
    use Property::{EffectOnce, ExternalConsistency, FencingOrder, NoResurrection, SiblingsConcurrent};
    property.judged_by().contains(&FactKind::Returned)
        || matches!(property, EffectOnce | ExternalConsistency | FencingOrder | NoResurrection | SiblingsConcurrent)
}

fn is_judged_in_groups(property: Property) -> bool {
    property.judged_by().iter().any(|kind| FACTS_OF_GROUPS.contains(kind))
}

impl Judge {
    /// Returns the number of comparisons between two nodes of a service, and the words for a log without any. `None` in a simulated
    /// run, and for properties that do not compare entries.
    pub(crate) fn comparisons(&self, property: Property) -> Option<(u64, &'static str)> {
        let (applied, appended) = self.raft.comparisons()?;
        match property {
            Property::StateMachineSafety => Some((applied, "no two nodes of a group applied the same index")),
            Property::LogMatching => {
                Some((appended, "no two nodes of a group have an entry with the same index and term"))
            }
            _ => None,
        }
    }

    /// Returns whether the facts show which acknowledged writes are lost. `property` is the one that judges them.
    pub(crate) fn knows_losses(&self, property: Property) -> bool {
        let Some(service) = &self.service else { return true };
        let survivors = self.survivors();
        let mut lost = self.history.acknowledged_writes().filter(|write| !self.survives(&survivors, write));
        self.check(property).is_ok()
            && !lost.any(|write| survivors.iter().any(|it| service.has_jumped_over(it.node, write.id)))
    }

    /// Completes the text of a good verdict: in the log of a service it may hold only within each group, and be in doubt.
    pub(crate) fn with_limits(&self, property: Property, text: String) -> String {
        let Some(service) = &self.service else { return text };
        let groups: SortedSet<usize> = service.replicas.iter().map(|node| self.group_index(*node)).collect();
        let has_groups = groups.len() > 1 && is_judged_in_groups(property);
        let text = if has_groups { format!("in each replica group, {text}") } else { text };
        // A whole run can have only one decision or one holder, so this is no missing evidence.
        let lack = match property {
            Property::Agreement if !service.deciders.exist => Some("no two nodes decided on the same subject"),
            Property::MutualExclusion if !service.holders.exist => Some("no two nodes acquired the same lock"),
            _ => None,
        };
        self.with_doubts(text, lack)
    }

    /// Adds to the text of a verdict whatever the log of a service leaves in doubt. `own` concerns only this verdict.
    pub(crate) fn with_doubts(&self, text: String, own: Option<&str>) -> String {
        let Some(service) = &self.service else { return text };
        let mut doubts: Vec<&str> = own.into_iter().chain(service.gaps.iter().map(|gap| gap.text.as_str())).collect();
        if !self.contradictions().is_empty() {
            doubts.push("some facts are missing or wrong");
        }
        if doubts.is_empty() { text } else { format!("{text}, but note: {}", doubts.join("; ")) }
    }
}

impl Service {
    pub fn declared(&mut self, event: EventId, node: NodeId, local: LocalTime, fact: &Fact) {
        self.damaged.declared(event, node, local, fact);
        if FACTS_OF_GROUPS.contains(&fact.kind()) {
            self.replicas.insert(node);
        }
        match fact {
            Fact::Decided { .. } => self.deciders.add(None, node),
            Fact::Settled { about, .. } => self.deciders.add(Some(about.clone()), node),
            Fact::Acquired { .. } => self.holders.add(None, node),
            Fact::Locked { key, .. } => self.holders.add(Some(key.clone()), node),
            _ => {}
        }
        if let Fact::Stored { key, .. } = fact {
            self.stored[node.index()].insert(key.clone(), (fact.clone(), false));
        }
        if let Fact::Appended { index, .. } | Fact::Restored { index, .. } | Fact::Applied { index, .. } = *fact {
            self.indexes[node.index()].insert(index);
        }
        if let Fact::Applied { index, operation: Some(id), .. } = *fact {
            self.applied_at.entry(id).or_insert(index);
        }
    }

    /// Returns whether a violation that a checker has reported stands, whatever the damaged lines were.
    pub fn is_certain(&self, violation: &Violation) -> bool {
        self.damaged.explaining(violation).is_none()
    }

    pub fn boot(&mut self, node: NodeId) {
        self.indexes[node.index()].clear();
        self.stored[node.index()].values_mut().for_each(|(_, has_restarted)| *has_restarted = true);
    }

    pub fn wipe(&mut self, node: NodeId) {
        self.stored[node.index()].clear();
    }

    /// Returns the result of a check if the log is enough to give it. Otherwise the error says what the log lacks.
    pub fn confirm(
        &self,
        judge: &Judge,
        property: Property,
        found: Option<Violation>,
    ) -> Result<Option<Violation>, String> {
        if let Some(violation) = &found
            && let Some(DamagedLine { name, place, .. }) = self.damaged.explaining(violation)
        {
            let headline = &violation.headline;
            return Err(format!("{headline}, but a damaged line may explain it: {place} may be a fact {name}"));
        }
        match (found, &property.definition().check) {
            (None, _) if judge.judged(property) == 0 => Ok(None),
            (None, _) => match self.gaps.iter().find(|gap| gap.concerns(property)) {
                Some(gap) => Err(format!("no violation was found, but evidence is missing: {}", gap.text)),
                None => confirm_durability(judge, property).map(|()| None),
            },
            // Such a violation consists of facts that the log has.
            (Some(violation), Check::Reported) => Ok(Some(violation)),
            (Some(violation), _) => match self.gaps.iter().find_map(|gap| Some((gap, gap.explanation(property)?))) {
                Some((gap, noun)) => {
                    Err(format!("{}, but a missing {noun} may explain it: {}", violation.headline, gap.text))
                }
                None if property == Property::AcksDurable => {
                    self.confirm_lost_writes(judge).map(|()| Some(violation))
                }
                None if property == Property::Convergence && judge.unequal_values().is_none() => {
                    self.confirm_unapplied(judge)?;
                    self.confirm_loss(judge, property, violation).map(Some)
                }
                None => self.confirm_loss(judge, property, violation).map(Some),
            },
        }
    }

    /// Refuses to call writes lost if the deciding node has jumped over each of them, as it does when it gets a snapshot.
    fn confirm_lost_writes(&self, judge: &Judge) -> Result<(), String> {
        let survivors = judge.survivors();
        let mut jumper = None;
        for write in judge.history.acknowledged_writes().filter(|write| !judge.survives(&survivors, write)) {
            jumper = survivors.iter().find(|survivor| self.has_jumped_over(survivor.node, write.id));
            if jumper.is_none() {
                break;
            }
        }
        let Some(jumper) = jumper else { return Ok(()) };
        let name = judge.name(jumper.node);
        Err(format!("{name} skips entries with acknowledged writes; if it has them from a snapshot, log Installed"))
    }

    /// Refuses to call state machines unequal if all have reached the same index, and one has jumped over an operation.
    fn confirm_unapplied(&self, judge: &Judge) -> Result<(), String> {
        let last_indexes: SortedSet<_> = self.indexes.iter().filter_map(BTreeSet::last).collect();
        let has_jumped =
            |node: &NodeId| self.applied_at.keys().any(|operation| self.has_jumped_over(*node, *operation));
        let Some(jumper) = judge.cluster.ids().find(has_jumped).filter(|_| last_indexes.len() == 1) else {
            return Ok(());
        };
        Err(format!(
            "{} skips entries with operations; if it has them from a snapshot, log Installed",
            judge.name(jumper)
        ))
    }

    fn has_jumped_over(&self, node: NodeId, operation: OperationId) -> bool {
        let Some(&index) = self.applied_at.get(&operation) else { return false };
        self.indexes[node.index()].range(index..).next().is_some_and(|next| *next > index)
    }

    /// Returns a violation that remains if restarted nodes still have the values that they have not declared again.
    fn confirm_loss(&self, judge: &Judge, property: Property, violation: Violation) -> Result<Violation, String> {
        if !matches!(property, Property::Convergence | Property::WritesKept) {
            return Ok(violation);
        }
        let mut with_disks = judge.clone();
        let mut silent = Vec::new();
        for (node, stored) in judge.cluster.ids().zip(&self.stored) {
            for (fact, _) in stored.values().filter(|(_, has_restarted)| *has_restarted) {
                with_disks.fact(judge.history.now(), node, LocalTime(0), None, fact);
                silent.push(judge.name(node));
            }
        }
        silent.dedup();
        if silent.is_empty() {
            return Ok(violation);
        }
        with_disks.check_facts(property)?.ok_or_else(|| {
            format!(
                "it depends on what {} kept at a restart; after Started, log Stored for each key, or log Wiped before it",
                silent.join(" and ")
            )
        })
    }
}

/// Refuses to call writes durable if only a disk has them whose content is assumed.
fn confirm_durability(judge: &Judge, property: Property) -> Result<(), String> {
    if property != Property::AcksDurable {
        return Ok(());
    }
    match judge.survivors().iter().find(|survivor| judge.raft.is_disk_assumed(survivor.node)) {
        None => Ok(()),
        Some(survivor) => Err(format!(
            "it depends on what {} kept at a restart; after Started, log Recovered, or log Wiped before it",
            judge.name(survivor.node)
        )),
    }
}
