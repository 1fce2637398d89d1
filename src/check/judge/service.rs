//! Verdicts on the log of a real service. A simulated run is known completely, but a log can lack lines, and a restarted node need not
//! say what its disk holds. A verdict that could depend on either is undecided. If there is only a doubt, a good verdict names it.

use super::Judge;
use crate::property::{Check, Property};
use crate::violation::Violation;
use pessimist_node::{Cluster, Fact, FactKind, Key, LocalTime, NodeId, OperationId};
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
    /// Probably nothing, as after a line that a kill has cut off.
    Perhaps,
}

#[derive(Clone, Debug)]
pub struct Service {
    gaps: Arc<[Gap]>,
    /// For each node, its last fact `Stored` about each key, with whether the node has restarted since.
    stored: Vec<BTreeMap<Key, (Fact, bool)>>,
    /// For each node, the indexes of the entries that it has logged or applied since it booted.
    indexes: Vec<BTreeSet<u64>>,
    /// The index at which each operation was first applied.
    applied_at: BTreeMap<OperationId, u64>,
}

/// Creates a judge for the log of a service. `declares_disks`: the log has a fact `Restored`, so a node that restarts without one has
/// an empty log.
pub fn judge_of_service(cluster: Cluster, gaps: &[Gap], declares_disks: bool) -> Judge {
    let service = Service {
        gaps: gaps.into(),
        stored: vec![BTreeMap::new(); cluster.len()],
        indexes: vec![BTreeSet::new(); cluster.len()],
        applied_at: BTreeMap::new(),
    };
    let mut judge = Judge::new(cluster);
    judge.service = Some(Box::new(service));
    judge.raft.judge_library(declares_disks);
    judge.consistency.is_start_unknown = true;
    judge
}

impl Gap {
    fn concerns(&self, property: Property) -> bool {
        use Property::{EffectOnce, ExternalConsistency, FencingOrder, NoResurrection, SiblingsConcurrent};
        match self.missing {
            Missing::Anything => true,
            Missing::Perhaps => false,
            Missing::ServerLines => property.judged_by() != [FactKind::Returned],
            Missing::Calls => {
                property.judged_by().contains(&FactKind::Returned)
                    || matches!(
                        property,
                        EffectOnce | ExternalConsistency | FencingOrder | NoResurrection | SiblingsConcurrent
                    )
            }
        }
    }
}

impl Judge {
    /// Adds to the text of a good verdict whatever the log of a service leaves in doubt.
    pub(crate) fn with_doubts(&self, text: String) -> String {
        let Some(service) = &self.service else { return text };
        let mut doubts: Vec<&str> = service.gaps.iter().map(|gap| gap.text.as_str()).collect();
        if !self.contradictions().is_empty() {
            doubts.push("some facts are missing or wrong");
        }
        if doubts.is_empty() { text } else { format!("{text}, but note: {}", doubts.join("; ")) }
    }
}

impl Service {
    pub fn declared(&mut self, node: NodeId, fact: &Fact) {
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
        let mut gaps = self.gaps.iter().filter(|gap| gap.concerns(property));
        match (found, &property.definition().check) {
            (None, _) if judge.judged(property) == 0 => Ok(None),
            (None, _) => match gaps.next() {
                Some(gap) => Err(format!("no violation was found, but evidence is missing: {}", gap.text)),
                None => confirm_durability(judge, property).map(|()| None),
            },
            // Such a violation consists of facts that the log has.
            (Some(violation), Check::Reported) => Ok(Some(violation)),
            (Some(violation), _) => match gaps.find(|gap| gap.missing == Missing::Calls) {
                Some(gap) => Err(format!("{}, but a missing call may explain it: {}", violation.headline, gap.text)),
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
        let last_indexes: BTreeSet<_> = self.indexes.iter().filter_map(BTreeSet::last).collect();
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
                with_disks.fact(judge.history.now(), node, LocalTime(0), fact);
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
