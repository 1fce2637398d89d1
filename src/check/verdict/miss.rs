//! The reason why a claim is not true of a run, as data. The text of a [`Verdict`](super::Verdict) says the same in words.

use super::Ruling;
use crate::claim::Claim;
use crate::judge::Judge;
use crate::property::Property;
use crate::violation::Violation;
use pessimist_node::{EventId, SimTime};

/// The way in which a run misses a claim. Two runs miss it in the same way if their variants are equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Miss {
    /// A label of the claim names no operation or moment of the run: for example, the event of `after:` never happened.
    NeverHappened,
    /// The run gave the claim nothing to judge, or the judge found no answer.
    Unjudged,
    /// The claim's condition has lacked a value or a fact. Another run can supply it: see [`Judge::needs`].
    NoEvidence,
    /// A fault had to wait for a leader, so the run ends before the claim's moment or deadline.
    Postponed,
    /// The goal is met at the end of the run, but the nodes keep losing it if the run goes on.
    Livelock,
    /// This property, or this part of the claimed one, is violated.
    Violated(Property, EventId),
    /// The condition of `Always` is false at this event, for the first time. `None` if it becomes false only after the last event.
    False(Option<EventId>),
    /// The state of `Eventually` is not reached between this event and the end of the run.
    NotReached(EventId),
    /// The state of `Eventually` is reached too late, at this event.
    Late(EventId),
    /// No operation that `Durable` misses ever took effect.
    NoEffect,
    /// An operation of `Durable` took effect and was lost.
    Lost,
    /// An operation of `Got` returned another value.
    OtherValue,
    /// An operation failed, but should not have.
    Failed,
    /// An operation succeeded, but should not have.
    Succeeded,
    /// An operation got no answer.
    Unanswered,
    /// No node noted the words.
    NotNoted,
    /// A measure is beyond its limit.
    BeyondLimit,
    /// The claim inside `Not` is true, or the property of `Violated` holds.
    Opposite,
}

impl Judge {
    /// Returns why a claim is not true of a run that ended at `end`; `None` if it is true.
    pub fn miss(&self, claim: &Claim, end: SimTime) -> Option<Miss> {
        self.find(claim, end).miss
    }

    /// Returns what the run lacks for a claim that has nothing to judge; `None` if the claim has another ruling.
    pub fn lack(&self, claim: &Claim, end: SimTime) -> Option<String> {
        let finding = self.find(claim, end);
        (finding.ruling == Ruling::NothingToJudge).then(|| finding.lack.unwrap_or(finding.text))
    }

    /// Returns whether a violation is a fact about the moment of its event, whatever happens later. Otherwise only the end of the run shows
    /// it: for example, the event of a lost write is its acknowledgement.
    pub fn is_momentary(&self, violation: &Violation) -> bool {
        let Violation { promise, event, culprits, .. } = violation;
        let is_about_the_end = is_about_last_state(*promise) || culprits.iter().any(|culprit| culprit > event);
        !is_about_the_end || self.violations().any(|seen| seen.promise == *promise)
    }
}

/// Returns whether a property says what must be true when the run has ended.
pub(super) fn is_about_last_state(property: Property) -> bool {
    property.is_liveness() || matches!(property, Property::AcksDurable | Property::WritesKept | Property::SameVerdict)
}
