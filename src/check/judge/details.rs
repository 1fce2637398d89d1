//! The details of a run that its events do not show, such as planned faults that did not happen. The simulator reports them at the end.

use super::Judge;
use pessimist_node::{EventId, FactKind, SimSpan, SimTime};

/// The reason why a planned fault or repair never happened, or did nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Skip {
    /// It is aimed at a leader or a follower, and no node has led in the whole run.
    NoLeader,
    /// It has waited for a leader from this time until the end.
    StillWaiting(SimTime),
    /// It found no node at this time, or at any later one.
    NoNode(SimTime),
    /// It waits for a fact that was never reported.
    NoFact(FactKind),
    /// It waits for another event that did not occur.
    NoTrigger,
    /// It had nothing to act on at this time, or at any later one: a repair found no fault, or a fault found its node down.
    NoEffect(SimTime),
    /// The run ended before its first time had come.
    NotDue,
    /// It is a repair whose trigger never came.
    RepairWaits,
}

impl Skip {
    /// Returns whether the fault was due, and found no node.
    pub fn found_no_node(self) -> bool {
        matches!(self, Skip::NoLeader | Skip::StillWaiting(_) | Skip::NoNode(_))
    }

    /// Returns whether the protocol can be the reason that it was spared a fault. Otherwise only the scenario's author needs to know.
    pub fn spares_the_protocol(self) -> bool {
        !matches!(self, Skip::NoEffect(_) | Skip::NotDue | Skip::RepairWaits)
    }
}

/// The entry of the scenario that has caused a fault or its end.
#[derive(Clone, Copy, Debug)]
pub struct FaultOrigin {
    /// The event of the fault, or of its end.
    pub event: EventId,
    /// The position of the entry.
    pub rule: usize,
    /// The duration that the entry has given to the fault; `None` if it has none, or if this is an end.
    pub lasting: Option<SimSpan>,
}

/// All that the simulator knows at the end of a run, and its events do not show.
#[derive(Clone, Debug, Default)]
pub struct RunDetails {
    /// Whether the run has ended because nothing more could happen. Then more time would not have helped an open request.
    pub is_quiet: bool,
    /// The origins of the faults, in the order of the run.
    pub fault_origins: Vec<FaultOrigin>,
    /// The faults that never happened or did nothing, each with its position in the scenario.
    pub skipped_faults: Vec<(usize, Skip)>,
    /// The number of calls of handlers that have asked for the time.
    pub clock_reads: u32,
    /// The number of steps in the schedule of a regression test that could not happen.
    pub skipped_steps: usize,
    /// The messages and timers whose handlers never ran, if coverage was measured.
    pub idle_handlers: Option<Vec<String>>,
    /// Whether an error in the protocol's code has ended the run.
    pub code_has_failed: bool,
    /// The planned ends of the faults that are still in force, each with the position of its entry.
    pub pending_repairs: Vec<(usize, SimTime)>,
    /// The last arrival of the messages that have been in flight for half of the run, if there are any.
    pub slow_message: Option<SimTime>,
    /// The time at which an old timer, message or fault is due, if one still is.
    pub old_wait: Option<SimTime>,
    /// The entries of the scenario that came late or never, because a fault had to wait for a leader.
    pub held_up: HeldUp,
}

/// The faults that had to wait for a leader, and the entries whose triggers depend on them.
#[derive(Clone, Debug, Default)]
pub struct HeldUp {
    /// Their labels.
    pub labels: Vec<String>,
    /// The labels of those that were still waiting at the end. A run that never had a leader has none: no wait would have helped it.
    pub still_waiting: Vec<String>,
}

impl HeldUp {
    pub(crate) fn has_waited(&self, label: &str) -> bool {
        self.labels.iter().any(|held_up| held_up == label)
    }

    pub(crate) fn is_still_waiting(&self, label: &str) -> bool {
        self.still_waiting.iter().any(|held_up| held_up == label)
    }
}

impl Judge {
    /// Returns the details of the run. One that was not simulated has the defaults.
    pub fn details(&self) -> &RunDetails {
        &self.details
    }

    /// Tells the judge that its run has ended, and how.
    pub fn end_run(&mut self, details: RunDetails) {
        self.details = details;
    }
}
