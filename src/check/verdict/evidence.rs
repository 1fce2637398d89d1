//! The evidence for each property: how many observations a run gave it to judge, and advice if there were none.
//!
//! A property without evidence is neither kept nor violated. So this module defines for each property what counts as one
//! observation ([`Judge::judged`]), and which facts a protocol must declare for there to be any
//! ([`Property::judged_by`]).

use crate::claim::Property;
use crate::client_history::{self, KnownWrites, Shown};
use crate::history::{Ending, OperationHistory};
use crate::judge::Judge;
use pessimist_node::FactKind;

impl Property {
    /// Returns the kinds of fact that this property needs: a protocol that does not declare all of them gives it nothing to
    /// judge.
    pub const fn judged_by(self) -> &'static [FactKind] {
        use FactKind::*;
        match self {
            Property::ElectionSafety | Property::SinglePrimary => &[BecameLeader],
            Property::LeaderAppendOnly => &[BecameLeader, Appended],
            Property::LogMatching => &[Appended],
            Property::LeaderCompleteness => &[BecameLeader, Appended, Committed],
            Property::StateMachineSafety => &[Applied],
            Property::RaftSafety => &[BecameLeader, Appended, Committed, Applied],
            Property::AcksDurable => &[Returned, Applied],
            Property::Linearizable | Property::SequentiallyConsistent | Property::CausallyConsistent => &[Returned],
            Property::ReadYourWrites | Property::MonotonicReads => &[Returned],
            Property::ReadCommitted | Property::SnapshotIsolated => &[Returned],
            Property::Serializable | Property::StrictlySerializable => &[Returned],
            Property::MonotonicWrites | Property::WritesFollowReads | Property::WritesKept => &[Returned, Stored],
            Property::Convergence | Property::NoResurrection => &[Stored],
            Property::SiblingsConcurrent => &[Replaces, Stored],
            Property::BroadcastValidity => &[Broadcast],
            Property::TotalOrder => &[Delivered],
            Property::CausalDelivery | Property::FifoDelivery | Property::Integrity => &[Broadcast, Delivered],
            Property::ReliableDelivery | Property::UniformAgreement => &[Broadcast, Delivered],
            Property::OffsetsInOrder => &[Consumed],
            Property::EffectOnce => &[Effect],
            Property::Intent => &[Inserted],
            Property::StrongConvergence => &[Shown, Stored],
            Property::Authorised | Property::SameVerdict | Property::NoBackdating => &[Changed, Shown],
            Property::Agreement => &[Decided],
            Property::MutualExclusion => &[Acquired],
            Property::FencingOrder => &[Acquired, Applied],
            Property::ClockCondition | Property::StrongClockCondition => &[Stamped],
            Property::TimestampBound | Property::ExternalConsistency => &[Stamped],
            Property::ClockError => &[ClockEstimated],
            Property::ConsistentCut | Property::MoneyConserved => &[Recorded],
        }
    }

    /// Names the missing event if a run declares the facts of [`judged_by`](Property::judged_by), and still gives nothing to judge.
    const fn lacks(self) -> &'static str {
        match self {
            Property::ElectionSafety | Property::SinglePrimary | Property::RaftSafety => "no node led",
            Property::LeaderAppendOnly => "no leader added an entry to its log",
            Property::LogMatching => "no log has an entry",
            Property::LeaderCompleteness => "no leader knew an entry to be committed",
            Property::StateMachineSafety => "no entry was applied",
            Property::AcksDurable | Property::WritesKept => "no write was acknowledged",
            Property::Linearizable | Property::SequentiallyConsistent => "no operation was answered",
            Property::CausallyConsistent => "no read was answered",
            Property::ReadCommitted | Property::SnapshotIsolated => "no transaction committed",
            Property::Serializable | Property::StrictlySerializable => "no transaction committed",
            Property::ReadYourWrites => "no client read a key that it had written",
            Property::MonotonicReads => "no client read a key again after it had seen a value of it",
            Property::MonotonicWrites => "no client wrote again after one of its writes was acknowledged",
            Property::WritesFollowReads => "no client wrote after it had read a value",
            Property::Convergence => "no two running nodes are supposed to store the same key",
            Property::NoResurrection => "no node replaced or deleted a value that it had stored",
            Property::SiblingsConcurrent => "no stored value has a writer that declares which values it had seen",
            Property::BroadcastValidity => "no node that stayed up broadcast anything",
            Property::Integrity | Property::UniformAgreement => "no message was delivered",
            Property::ReliableDelivery => "no node that stayed up delivered anything",
            Property::FifoDelivery | Property::CausalDelivery => "no message that was broadcast was delivered",
            Property::TotalOrder => "no two nodes delivered the same message",
            Property::OffsetsInOrder => "no record was consumed",
            Property::EffectOnce => "no operation had an effect",
            Property::Intent => "no node showed a letter that was typed at another one",
            Property::StrongConvergence => "no two nodes had the same changes at the same time",
            Property::Authorised | Property::NoBackdating => "no running device shows a change",
            Property::SameVerdict => "no two running devices have the same changes",
            Property::Agreement => "no node decided",
            Property::MutualExclusion => "no lock was acquired",
            Property::FencingOrder => "no applied write was made with a lock's token",
            Property::ClockCondition => "no event with a timestamp has a cause with a timestamp",
            Property::StrongClockCondition => "there are no two timestamps to compare",
            Property::TimestampBound => "no timestamp declares how far it may be from its node's clock",
            Property::ExternalConsistency => "there are no two operations with timestamps to compare",
            Property::ClockError => "no node estimated the time",
            Property::ConsistentCut => "no two nodes recorded their part of a snapshot",
            Property::MoneyConserved => "no node recorded its part of a snapshot",
        }
    }
}

/// Returns the meaning of a fact in words, and the code that declares it.
const fn declaration(kind: FactKind) -> (&'static str, &'static str) {
    match kind {
        FactKind::BecameLeader => ("that it leads", "Fact::BecameLeader { term }"),
        FactKind::Appended => ("what it adds to its log", "Fact::Appended { index, term, entry, operation }"),
        FactKind::Committed => ("how far its log is committed", "Fact::Committed { index, term }"),
        FactKind::Applied => ("what it applies", "Fact::Applied { index, entry, operation }"),
        FactKind::Returned => ("how an operation ended", "Fact::Returned { operation, outcome }"),
        FactKind::Stored => ("what it stores", "Fact::Stored { key, values }"),
        FactKind::Replaces => ("which values a writer had seen", "Fact::Replaces { operation, values, overwrites }"),
        FactKind::Broadcast => ("what it broadcasts", "Fact::Broadcast { value }"),
        FactKind::Delivered => ("what it delivers", "Fact::Delivered { from, value }"),
        FactKind::Decided => ("what it decides", "Fact::Decided { value } or Fact::Settled { about, value }"),
        FactKind::Acquired => ("that it holds a lock", "Fact::Acquired { token }"),
        FactKind::Consumed => ("which record it consumes", "Fact::Consumed { log, offset, operation }"),
        FactKind::Inserted => ("which letters its text gains", "Fact::Inserted { text, letters, after }"),
        FactKind::Changed => ("which changes it makes", "Fact::Changed { change, after, time, rights, operation }"),
        FactKind::Shown => ("which changes it shows", "Fact::Shown { change, operation }"),
        FactKind::Effect => ("an effect on the outside", "Fact::Effect { operation }"),
        FactKind::Prepared => ("that it has promised to commit", "Fact::Prepared { about }"),
        FactKind::Stamped => ("a timestamp", "Fact::Stamped { stamp, bound, operation }"),
        FactKind::ClockEstimated => ("its estimate of the time", "Fact::ClockEstimated { time, error }"),
        FactKind::Recorded => ("its part of a snapshot", "Fact::Recorded { amount }"),
        other => ("it", other.name()),
    }
}

/// Returns the claim to use instead for a protocol that declares facts of another kind, with that kind.
const fn instead(promise: Property) -> Option<(FactKind, &'static str)> {
    Some(match promise {
        Property::AcksDurable => (FactKind::Stored, "Holds(WritesKept) judges what nodes store"),
        Property::WritesKept => (FactKind::Applied, "Holds(AcksDurable) judges what nodes apply"),
        Property::Convergence => (FactKind::Applied, "Eventually(that: Converged) compares what nodes apply"),
        Property::TotalOrder | Property::Agreement => {
            (FactKind::Applied, "Holds(StateMachineSafety) compares what nodes apply")
        }
        Property::StateMachineSafety => (FactKind::Delivered, "Holds(TotalOrder) compares what nodes deliver"),
        Property::MutualExclusion => (FactKind::BecameLeader, "Holds(SinglePrimary) judges who leads"),
        Property::SinglePrimary => (FactKind::Acquired, "Holds(MutualExclusion) judges who holds a lock"),
        Property::ExternalConsistency => {
            (FactKind::Returned, "Holds(Linearizable) judges the answers that clients get")
        }
        Property::CausalDelivery => {
            (FactKind::Returned, "Holds(CausallyConsistent) judges the answers that clients get")
        }
        _ => return None,
    })
}

impl Judge {
    /// Returns the number of observations for a property so far. With none it is neither kept nor violated.
    pub fn judged(&self, promise: Property) -> u64 {
        let facts = |kind| self.evidence.of(kind);
        let operations = |counts: fn(&OperationHistory) -> bool| {
            self.history.operations().filter(|operation| counts(operation)).count() as u64
        };
        match promise {
            Property::RaftSafety => promise.parts().iter().map(|part| self.judged(*part)).sum(),
            Property::ElectionSafety | Property::SinglePrimary => facts(FactKind::BecameLeader),
            Property::LogMatching => facts(FactKind::Appended) + facts(FactKind::Restored),
            Property::StateMachineSafety => facts(FactKind::Applied),
            Property::AcksDurable if !self.history.applies.contains(&true) => 0,
            Property::WritesKept if !self.knows_stores() => 0,
            Property::AcksDurable | Property::WritesKept => self.history.acknowledged_writes().count() as u64,
            Property::Linearizable | Property::SequentiallyConsistent => {
                operations(|it| matches!(it.ending, Ending::Ok(_)))
            }
            Property::CausallyConsistent => operations(|it| it.op.is_read() && matches!(it.ending, Ending::Ok(_))),
            Property::ReadYourWrites | Property::MonotonicReads => self.sessions(promise),
            Property::MonotonicWrites | Property::WritesFollowReads => self.sessions(promise),
            Property::Convergence => self.compared_keys().count() as u64,
            Property::Integrity => facts(FactKind::Delivered),
            Property::BroadcastValidity | Property::ReliableDelivery | Property::UniformAgreement => {
                self.broadcasts.due(&self.cluster, promise).count() as u64
            }
            Property::ReadCommitted
            | Property::SnapshotIsolated
            | Property::Serializable
            | Property::StrictlySerializable => operations(|it| matches!(it.ending, Ending::Ok(_))),
            Property::OffsetsInOrder => facts(FactKind::Consumed),
            Property::EffectOnce => facts(FactKind::Effect),
            Property::StrongConvergence => {
                self.evidence.observations(promise) + u64::from(self.strong_convergence.compares())
            }
            Property::Authorised | Property::SameVerdict | Property::NoBackdating => {
                self.authority.observations(promise, &self.history)
            }
            Property::Agreement => facts(FactKind::Decided) + facts(FactKind::Settled),
            Property::MutualExclusion => facts(FactKind::Acquired) + facts(FactKind::Locked),
            Property::ClockError => facts(FactKind::ClockEstimated),
            Property::ConsistentCut => self.snapshot.parts().saturating_sub(1),
            Property::MoneyConserved => self.snapshot.parts(),
            _ => self.evidence.observations(promise),
        }
    }

    /// Counts the calls that a session guarantee applies to: those whose client had already written, or read, something.
    fn sessions(&self, promise: Property) -> u64 {
        let calls = self.calls();
        let is_of_reads = matches!(promise, Property::ReadYourWrites | Property::MonotonicReads);
        if !is_of_reads && !self.knows_stores() && !client_history::sessions::show_lists(&calls) {
            return 0;
        }
        let Ok(shown) = Shown::new(&calls) else { return 0 };
        let known = KnownWrites::new(&shown, is_of_reads);
        let is_about = |call: usize| match promise {
            Property::ReadYourWrites => shown.reading(call).is_some() && !known.own(call).is_empty(),
            Property::MonotonicReads => shown.reading(call).is_some() && !known.seen(call).is_empty(),
            Property::MonotonicWrites => shown.is_write(call) && !known.own(call).is_empty(),
            _ => shown.is_write(call) && !known.seen(call).is_empty(),
        };
        (0..calls.len()).filter(|call| is_about(*call)).count() as u64
    }

    /// Explains why a property had nothing to judge: names the facts that no node declared, with the code that declares
    /// them, or the event that the run lacks.
    pub(crate) fn lacking(&self, promise: Property) -> String {
        let missing: Vec<FactKind> =
            promise.judged_by().iter().filter(|kind| !self.evidence.has(**kind)).copied().collect();
        let mut text = "nothing to judge: ".to_owned();
        if missing.contains(&FactKind::Returned) && self.history.operations().next().is_none() {
            return text + "no client started an operation";
        }
        if missing.contains(&FactKind::Returned) && self.evidence.has(FactKind::TimedOut) {
            return text + "no operation was answered";
        }
        text += &match missing.as_slice() {
            [] => promise.lacks().to_owned(),
            missing => undeclared(missing),
        };
        if let Some((_, claim)) = instead(promise).filter(|(kind, _)| !missing.is_empty() && self.evidence.has(*kind))
        {
            text += &format!("; {claim}");
        }
        text
    }
}

/// Names missing facts: `no node declares that it holds a lock, by ctx.observe(Fact::Acquired { token })`.
pub(crate) fn undeclared(missing: &[FactKind]) -> String {
    format!("no node declares {}", told(missing))
}

fn told(kinds: &[FactKind]) -> String {
    let declared = kinds.iter().map(|kind| {
        let (what, fact) = declaration(*kind);
        format!("{what}, by ctx.observe({fact})")
    });
    declared.collect::<Vec<_>>().join(", nor ")
}

/// Explains why a search found no evidence for this property.
pub fn unseen(property: Property) -> String {
    let last = property.judged_by().last().copied();
    format!("nothing to judge: in no visited state does a node declare {}", told(last.as_slice()))
}
