//! Claims about the end of a run, `Eventually(that: .., after: End)`, and the step that decides a missed `Eventually`.

use super::states::tell_state;
use super::{Finding, Miss};
use crate::claim::{Claim, Property, Since, State};
use crate::judge::Judge;
use pessimist_node::{EventId, SharedSort, SimTime};
use pessimist_trace::count_of;

impl Judge {
    pub(super) fn find_at_end(&self, that: &State, end: SimTime) -> Finding {
        let last = self.history.now();
        let what = tell_state(self, that);
        let is_true = match that {
            State::Done(label) => return self.find_ended(label, end),
            State::Ok(label) => return self.find_endings(label, "ok", end),
            State::Applied(label) => {
                self.history.labelled(label).any(|it| it.applied.or(self.first_stored(it)).is_some())
            }
            _ => self.first(that, last, end).is_some(),
        };
        if is_true {
            return Finding::held(format!("{what} at the end"), Some(last.event));
        }

        self.without_evidence(that, &what).unwrap_or_else(|| {
            let values = self.found_instead(that, end);
            let text = format!("{what} is false at the end{}", values.map_or(String::new(), |it| format!(": {it}")));
            let since = self.turning_point(that).unwrap_or(EventId(0));
            Finding::missed(Miss::NotReached(since), text, Some(since))
        })
    }

    /// Returns the finding for a claim that is true at the end of the run only by chance.
    pub(super) fn find_livelock(&self, claim: &Claim) -> Option<Finding> {
        let livelock = self.hindsight().livelocks.iter().find(|livelock| livelock.claim == *claim)?;
        let what = tell_state(self, final_state(claim)?);

        let text = format!(
            "{what} is true at the end, but only for a moment. If the run goes on, it is false again at {} s, and \
             the nodes keep reaching and losing it: that is a livelock",
            livelock.lost_at
        );
        Some(Finding::missed(Miss::Livelock, text, None))
    }

    /// Checks that each call of a label has returned, or that its client has given up or crashed.
    fn find_ended(&self, label: &str, end: SimTime) -> Finding {
        let calls = self.due_operations(label, end);
        if calls.is_empty() {
            return Finding::never(label);
        }

        match calls.iter().find(|call| self.is_waiting(call)) {
            None => {
                Finding::held(format!("{label}: none of {} waits at the end", count_of(calls.len(), "call")), None)
            }
            Some(call) => {
                let (client, event) = (self.cluster.name(call.client), call.invoked.event);
                let text = format!("{label}: the call of {client} at {event} does not end");
                Finding::missed(Miss::NotReached(event), text, Some(event))
            }
        }
    }

    /// Returns the event at which a state ends for the last time. For a condition that was never true, it is the last change of its values.
    fn turning_point(&self, state: &State) -> Option<EventId> {
        let steps = match state {
            State::HasLeader => return self.history.leaderships().filter_map(|it| it.until).max().map(|it| it.event),
            State::Meets(condition) => self.meeting_steps(condition)?,
            State::Converged => self.equal_steps()?,
            _ => return None,
        };
        let (moment, _) = match steps.iter().rposition(|(_, holds)| *holds) {
            Some(last_true) => steps.get(last_true + 1)?,
            None => steps.last()?,
        };
        (moment.time > SimTime::ZERO).then_some(moment.event)
    }
}

/// The reason why no run can miss a condition of `Eventually`.
pub const TRUE_FROM_START: &str =
    "it is true from the start, so it checks nothing. For the end of the run, add `after: End`";

impl Judge {
    /// Returns whether a condition is true as soon as the nodes have booted.
    pub fn is_true_from_start(&self, condition: &str) -> bool {
        let steps = self.meeting_steps(condition).unwrap_or_default();
        steps.first().is_some_and(|(at, holds)| *holds && at.time == SimTime::ZERO)
    }

    /// Returns the event at which a condition of `Always` becomes false, or after which a state of `Eventually` stays false.
    pub fn deciding_event(&self, claim: &Claim, end: SimTime) -> Option<EventId> {
        match claim {
            Claim::Always(_) | Claim::Eventually { .. } => match (claim, self.miss(claim, end)?) {
                (_, Miss::False(event)) => event,
                (Claim::Eventually { that, .. }, Miss::NotReached(_)) => self.turning_point(that),
                _ => None,
            },
            _ => None,
        }
    }
}

/// Returns the state that must last for a claim about the end of a run to stay true, if the nodes can leave that state again.
fn final_state(claim: &Claim) -> Option<&State> {
    match claim {
        Claim::Holds(Property::Convergence) => Some(&State::Converged),
        // The leader's log decides which writes have survived, so each new leader can lose them again.
        Claim::Holds(Property::AcksDurable) | Claim::Durable(_) => Some(&State::HasLeader),
        Claim::Eventually { that, after: Some(Since::RunEnd), .. } if that.label().is_none() => Some(that),
        _ => None,
    }
}

/// Returns whether a claim that is true at the end of a run can be false at a later end.
pub fn can_be_lost(claim: &Claim) -> bool {
    final_state(claim).is_some()
}

impl Judge {
    /// Returns the times at which the nodes have left the state that a claim about the end needs, in order.
    pub fn losses_of_goal(&self, claim: &Claim) -> Vec<SimTime> {
        let steps = match final_state(claim) {
            None => None,
            Some(State::HasLeader) => {
                let mut ends: Vec<SimTime> =
                    self.history.leaderships().filter_map(|it| Some(it.until?.time)).collect();
                ends.shared_sort();
                return ends;
            }
            Some(State::Meets(condition)) => self.meeting_steps(condition),
            Some(_) => self.equal_steps(),
        };

        let steps = steps.unwrap_or_default();
        let losses = steps.windows(2).filter(|pair| matches!(pair, [(_, true), (_, false)]));
        losses.map(|pair| pair[1].0.time).collect()
    }
}
