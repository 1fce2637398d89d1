//! The lines of a service's log that are torn or unreadable, but still show their fact. A violation is not certain if it may come only
//! from leaving such a line out.

use crate::property::{Check, Property};
use crate::violation::Violation;
use pessimist_node::{EventId, Fact, FactKind, LocalTime, NodeId};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The remains of an event.
#[derive(Clone, Debug)]
pub struct DamagedLine {
    /// The kind of event that it may have been.
    pub kind: LineKind,
    /// The name of that fact.
    pub name: &'static str,
    /// `None` if it cannot be read.
    pub node: Option<NodeId>,
    /// The time by the node's clock; `None` if it cannot be read.
    pub time: Option<LocalTime>,
    /// The file and the line: `n1.log:7`.
    pub place: String,
}

/// The kinds of line whose absence can cause a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
    /// A fact that protocols declare.
    Declared(FactKind),
    /// The call of an operation that may write.
    Call,
    /// A send or a receive.
    Message,
    /// A crash or a start.
    Restart,
}

#[derive(Clone, Debug)]
pub struct DamagedLines {
    lines: Arc<[DamagedLine]>,
    /// The time at which the log begins.
    origin: LocalTime,
    /// The events in which a node got a lock or began to lead, with the time by its clock.
    tenures: BTreeMap<EventId, (NodeId, LocalTime)>,
}

impl DamagedLines {
    pub fn new(lines: &[DamagedLine], origin: LocalTime) -> Self {
        DamagedLines { lines: lines.into(), origin, tenures: BTreeMap::new() }
    }

    pub fn declared(&mut self, event: EventId, node: NodeId, local: LocalTime, fact: &Fact) {
        let begins_tenure = matches!(fact, Fact::Acquired { .. } | Fact::Locked { .. } | Fact::BecameLeader { .. });
        if begins_tenure && !self.lines.is_empty() {
            self.tenures.insert(event, (node, local));
        }
    }

    /// Returns the first line whose absence can explain a violation.
    pub fn explaining(&self, violation: &Violation) -> Option<&DamagedLine> {
        self.lines.iter().find(|line| {
            can_explain(line.kind, violation.promise)
                && !self.is_too_late(line, violation)
                && self.is_of_involved_node(line, violation)
        })
    }

    /// Returns whether a line is dated after a violation that later events cannot undo.
    fn is_too_late(&self, line: &DamagedLine, violation: &Violation) -> bool {
        let is_final = match violation.promise {
            Property::Linearizable => true,
            // The event of this violation need not be the last fact of its handler.
            Property::StrongConvergence => false,
            other => matches!(other.definition().check, Check::Reported),
        };
        is_final && line.time.is_some_and(|time| time.0 - self.origin.0 > violation.time.0 as i64)
    }

    fn is_of_involved_node(&self, line: &DamagedLine, violation: &Violation) -> bool {
        use Property::*;
        let may_be_of = |node: NodeId| line.node.is_none_or(|own| own == node);
        match violation.promise {
            // The line must end the tenure that began before the violation.
            MutualExclusion | SinglePrimary | LeaderAppendOnly => {
                let earlier = violation.culprits.iter().filter(|event| **event != violation.event);
                earlier.filter_map(|event| self.tenures.get(event)).any(|(node, since)| {
                    may_be_of(*node) && (line.node.is_none() || line.time.is_none_or(|time| time >= *since))
                })
            }
            FifoDelivery | CausalDelivery => may_be_of(violation.node),
            _ => true,
        }
    }
}

/// Returns whether a correct service can seem to violate a property if its log lacks a line of this kind.
pub fn can_explain(kind: LineKind, property: Property) -> bool {
    use Property::*;
    match kind {
        LineKind::Declared(kind) => clearing_facts(property).contains(&kind),
        LineKind::Call => {
            super::service::needs_calls(property) && !matches!(property.definition().check, Check::Reported)
        }
        LineKind::Message => property == StrongClockCondition,
        // A crash ends a tenure, and excuses a node from what all running nodes must do.
        LineKind::Restart => matches!(
            property,
            MutualExclusion
                | SinglePrimary
                | LeaderAppendOnly
                | Integrity
                | ReliableDelivery
                | UniformAgreement
                | BroadcastValidity
                | Convergence
                | StrongConvergence
        ),
    }
}

/// Returns the facts that can clear a service. There are none if two facts that the log has prove the violation, as two leaders of a
/// term do.
fn clearing_facts(property: Property) -> &'static [FactKind] {
    use FactKind::*;
    match property {
        Property::MutualExclusion => &[Released, Unlocked],
        Property::FencingOrder => &[Acquired, Locked],
        Property::SinglePrimary | Property::LeaderAppendOnly => &[BecameFollower, BecameCandidate],
        Property::LogMatching | Property::LeaderCompleteness => &[Appended, Restored, Truncated, Installed],
        Property::AcksDurable => &[Applied, Appended, Restored, Installed, BecameLeader],
        Property::Integrity => &[Broadcast],
        Property::FifoDelivery
        | Property::CausalDelivery
        | Property::ReliableDelivery
        | Property::UniformAgreement
        | Property::BroadcastValidity => &[Delivered],
        Property::Convergence => &[Stored, Owners, Applied, Installed],
        Property::WritesKept => &[Stored, Owners, Replaces],
        Property::MonotonicWrites | Property::WritesFollowReads => &[Stored],
        Property::NoResurrection | Property::SiblingsConcurrent => &[Replaces],
        Property::MoneyConserved => &[Deposited, Recorded, ChannelRecorded],
        Property::OffsetsInOrder => &[Consumed],
        Property::EffectOnce => &[Effect],
        Property::Intent => &[Inserted, Erased],
        Property::StrongConvergence => &[Shown, Hidden, Stored],
        Property::Authorised | Property::SameVerdict | Property::NoBackdating => &[Changed, Shown, Hidden],
        _ => &[],
    }
}
