//! The claims and the calls that the end of a run has cut off.

use super::Judge;
use crate::claim::Claim;
use crate::history::{Ending, OperationHistory};
use pessimist_node::{OperationId, SimSpan, SimTime};
use std::collections::BTreeSet;

/// A claim that is false at the end of a run, but that a longer run does not show to be broken. It is not judged.
#[derive(Clone, Debug)]
pub struct TooShort {
    /// The claim.
    pub claim: Claim,
    /// The claim as the scenario has written it.
    pub name: String,
    /// Its result in the longer run.
    pub later: Later,
    /// The acknowledged writes that the longer run has lost too. The others were only on their way.
    pub lost: Option<BTreeSet<OperationId>>,
    /// An end at which it is true, or may be true.
    pub until: SimTime,
}

/// The result of a claim if the run goes on without new faults and requests, the most harmless first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Later {
    /// It becomes true, and stays true.
    Met,
    /// Its moment or its deadline is still to come, for example because a fault had to wait for a leader.
    Postponed,
    /// It is still false when the longer run meets its limit, but an old timer, message or fault is still due.
    Open,
    /// Its call ends, but only because the other requests have stopped.
    Starving,
}

/// A claim that is true at the end of a run, but whose goal the nodes keep losing if the run goes on. It is broken.
#[derive(Clone, Debug)]
pub struct Livelock {
    /// The claim.
    pub claim: Claim,
    /// The first time after the end of the run at which the goal is lost.
    pub lost_at: SimTime,
}

impl TooShort {
    /// `longer` has seen the longer run.
    pub fn new(claim: Claim, name: String, later: Later, longer: &Judge, until: SimTime) -> Self {
        TooShort { claim, name, later, lost: longer.lost_operations(), until }
    }

    /// Returns why the claim is not judged.
    pub fn reason(&self) -> &'static str {
        match self.later {
            Later::Met | Later::Open => "the run ends too early to tell",
            Later::Postponed => "its fault or request comes late, so the run ends too early to tell",
            Later::Starving => "the call ends only after the other requests have stopped, so it may be starving",
        }
    }
}

/// The findings of longer runs about a run that has ended.
#[derive(Clone, Debug, Default)]
pub struct Hindsight {
    /// The claims that are false only because the run has ended too early. They are not judged.
    pub too_short: Vec<TooShort>,
    /// The claims that are true only because the run has ended at a lucky moment.
    pub livelocks: Vec<Livelock>,
    /// Sentences about the claims that stay broken in a longer run, if that run shows more.
    pub later_notes: Vec<String>,
}

impl Judge {
    /// Returns the findings of longer runs. There are none until somebody has made such runs.
    pub fn hindsight(&self) -> &Hindsight {
        &self.hindsight
    }

    /// Returns the findings of longer runs, for the caller that has made those runs to fill in.
    pub fn hindsight_mut(&mut self) -> &mut Hindsight {
        &mut self.hindsight
    }
}

impl Hindsight {
    /// Returns the finding about a claim for which the run was too short.
    pub fn too_short_for(&self, claim: &Claim) -> Option<&TooShort> {
        self.too_short.iter().find(|found| found.claim == *claim)
    }

    /// Returns the text of the verdict on a claim for which the run was too short. The name of a property is added by its reader.
    pub(crate) fn excuse(&self, claim: &Claim) -> Option<String> {
        self.too_short_for(claim).map(|found| match claim {
            Claim::Holds(_) => found.reason().to_owned(),
            _ => format!("{}: {}", found.name, found.reason()),
        })
    }
}

impl Judge {
    /// Returns the calls whose clients still wait at the end of a run, and which the measures count as unanswered. A call is not counted
    /// if it has waited less than the slowest answer took.
    pub fn overdue_calls(&self, end: SimTime) -> Vec<&OperationHistory> {
        let answered = self.history.operations().filter(|call| matches!(call.ending, Ending::Ok(_)));
        let slowest = answered.filter_map(|call| Some(call.ended?.time.since(call.invoked.time))).max();

        let waiting = self.history.operations().filter(|call| self.is_waiting(call));
        waiting.filter(|call| end.since(call.invoked.time) >= slowest.unwrap_or_default()).collect()
    }
}

/// Returns the time after which a call's client gives up, by its own clock; `None` if it waits for ever.
pub fn timeout_of(call: &OperationHistory) -> Option<SimSpan> {
    call.timeout.map(|timeout| SimSpan(timeout.0))
}

impl Judge {
    /// Returns whether a call has not ended, and its client has not crashed since it began.
    pub(crate) fn is_waiting(&self, call: &OperationHistory) -> bool {
        let last_boot = || self.history.uptimes(call.client).last().filter(|(_, runs)| *runs);
        call.ended.is_none() && last_boot().is_some_and(|(boot, _)| *boot < call.invoked)
    }
}
