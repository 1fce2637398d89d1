//! Claims about states that a run must reach in time: [`Claim::Eventually`](crate::Claim::Eventually).

use super::end::TRUE_FROM_START;
use super::{Finding, Miss, undeclared};
use crate::claim::{Since, State};
use crate::history::{Ending, Moment, OperationHistory};
use crate::judge::Judge;
use crate::replicas::holdings::Steps;
use pessimist_node::{EventId, FactKind, NodeId, SharedSort, SimSpan, SimTime, SortedSet};
use pessimist_trace::long_span;

impl Judge {
    pub(crate) fn find_state(
        &self,
        that: &State,
        after: Option<&Since>,
        within: Option<SimSpan>,
        end: SimTime,
    ) -> Finding {
        if let State::Meets(condition) = that
            && let Some(finding) = self.unjudged_condition(condition)
        {
            return finding;
        }
        if after == Some(&Since::RunEnd) {
            return self.find_at_end(that, end);
        }

        let mut moments = after.map_or_else(|| vec![Moment::START], |since| self.due_moments(since, end));
        let mut from = after.map(|since| format!(" after {}", self.beginning(since))).unwrap_or_default();
        let mut outages = Vec::new();
        if let (State::Converged, Some(label)) = (that, after.and_then(Since::label)) {
            outages = self.history.outages(label);
            for moment in &mut moments {
                let over = outages.iter().find(|outage| outage.from == *moment).and_then(|outage| outage.until);
                *moment = self.history.after_boot(over.unwrap_or(*moment));
            }
            if outages.iter().any(|outage| outage.until.is_some()) {
                from = format!(" after the end of {label:?}");
            }
        }
        if let (State::Converged, None) = (that, after)
            && let Some(moment) = self.first_divergence()
        {
            moments = vec![moment];
            from = " after they first diverged".to_owned();
        }
        let what = tell_state(self, that);
        let limit = within.map(|span| format!(" within {}", brief(span))).unwrap_or_default();
        let claim = format!("{what}{limit}{from}");
        let mut slowest: Option<(SimSpan, EventId)> = None;
        let mut caveat = "";
        for moment in &moments {
            // Nodes that have had nothing to apply are equal, so a deadline does not wait for the first write.
            let is_still_equal = *that == State::Converged && within.is_some() && self.is_before_writes(*moment);
            let reached =
                if is_still_equal && after.is_some() { Some(*moment) } else { self.first(that, *moment, end) };
            let judged = reached.map_or(end, |reached| reached.time);
            let is_during = outages.iter().any(|outage| outage.covers(judged));
            let during = if is_during { ", judged during the fault" } else { "" };
            let Some(reached) = reached else {
                if let Some(finding) = self.without_evidence(that, &claim) {
                    return finding;
                }
                if let Some((since, within)) = after.zip(within)
                    && self.ends_before_deadline(since, moment.time, within, end)
                {
                    let lack = "a fault had to wait for a leader, so the run ends before this deadline";
                    return Finding::postponed(&format!("{claim}: "), lack);
                }
                let text = match end > moment.time {
                    _ if self.details.is_quiet => {
                        format!("{claim}: not reached, and nothing more can happen{during}")
                    }
                    true => format!("{claim}: not in the remaining {}{during}", brief(end.since(moment.time))),
                    false => format!("{claim}: not reached, and the run has no later event{during}"),
                };
                let values = self.found_instead(that, end);
                let text = text + &values.map_or(String::new(), |values| format!("; at the end: {values}"));
                return Finding::missed(Miss::NotReached(moment.event), text, Some(moment.event));
            };
            let took = reached.time.since(moment.time);
            if within.is_some_and(|within| took > within) {
                let text = format!("{claim}: took {}{during}", brief(took));
                return Finding::missed(Miss::Late(reached.event), text, Some(reached.event));
            }
            if is_during {
                caveat = during;
            }
            slowest = slowest.max(Some((took, reached.event)));
        }
        match slowest {
            None => Finding::never(&after.map(Since::to_string).unwrap_or_default()),
            Some(_) if after.is_none() && matches!(that, State::Meets(it) if self.is_true_from_start(it)) => {
                Finding { is_reached: true, ..Finding::nothing(&format!("{claim}: "), TRUE_FROM_START) }
            }
            Some((took, event)) => Finding::held(format!("{claim}: {}{caveat}", brief(took)), Some(event)),
        }
    }

    /// Describes how the end of the run differs from a state.
    pub(super) fn found_instead(&self, that: &State, end: SimTime) -> Option<String> {
        match that {
            State::Meets(condition) => self.last_values(condition, end),
            State::Converged if self.equal_steps().is_none() => Some("no node has applied a write".to_owned()),
            State::Converged => {
                self.raft.describe_difference(&self.cluster, &self.history).or_else(|| self.describe_unequal_key())
            }
            _ => None,
        }
    }

    /// Returns the finding for a state that the facts of the run cannot show. `claim` begins its text.
    pub(super) fn without_evidence(&self, that: &State, claim: &str) -> Option<Finding> {
        if *that == State::Converged && self.equal_steps().is_none() && self.first_write().is_none() {
            return Some(Finding::nothing(
                &format!("{claim}: "),
                "no client writes anything, so there is nothing to compare",
            ));
        }

        let Some((miss, why)) = self.unseen(that) else {
            return Some(Finding::undecided(format!("{claim}: {}", self.omission_hiding(that)?)));
        };
        let text = format!("{claim}: {why}");
        let is_about_writes = miss == Miss::Unjudged && *that != State::HasLeader;
        Some(if is_about_writes { self.unseen_writes(text) } else { Finding::absent(miss, text) })
    }

    /// Returns the moment at which a client first asks for a write.
    fn first_write(&self) -> Option<Moment> {
        self.history.operations().filter(|call| !call.op.is_read()).map(|call| call.invoked).min()
    }

    /// Returns whether no node has had anything to apply at this moment, in a run in which nodes apply writes later.
    fn is_before_writes(&self, moment: Moment) -> bool {
        self.history.applies.contains(&true) && self.first_write().is_some_and(|write| moment < write)
    }

    /// Returns when the nodes first began to differ, if they were equal at time zero. Equal initial states show no convergence.
    fn first_divergence(&self) -> Option<Moment> {
        let steps = self.equal_steps()?;
        // Nodes boot one after the other, so they also differ briefly at time zero.
        let booted = steps.iter().rposition(|(moment, is_equal)| *is_equal && moment.time == SimTime::ZERO)?;
        steps[booted..].iter().find(|(_, is_equal)| !is_equal).map(|(moment, _)| *moment)
    }

    /// Returns the moments from which a claim counts, without the requests that had no time to be answered.
    fn due_moments(&self, since: &Since, end: SimTime) -> Vec<Moment> {
        match since {
            Since::Beginning(label) if self.history.labelled(label).next().is_some() => {
                self.due_operations(label, end).iter().map(|operation| operation.invoked).collect()
            }
            _ => self.history.moments(since),
        }
    }

    /// Describes the moment from which a claim counts. For an operation this is its request, not its answer.
    fn beginning(&self, since: &Since) -> String {
        match since {
            Since::Beginning(label) if self.history.labelled(label).next().is_some() => {
                format!("the request of {label:?}")
            }
            _ => since.to_string(),
        }
    }

    /// Returns the first moment from `after` on at which the run is in a state; `after` itself if it was in that state already.
    ///
    /// Once some node has applied an operation, the operation counts as applied for ever, whatever happens to the node.
    pub(super) fn first(&self, state: &State, after: Moment, end: SimTime) -> Option<Moment> {
        match state {
            State::HasLeader => {
                let lasting = |until: Option<Moment>| until.is_none_or(|until| until.event > after.event);
                let spans = self.history.leaderships().filter(|span| lasting(span.until));
                spans.map(|span| span.from.max(after)).min()
            }
            State::Ok(label) => self.first_of_label(label, after, |operation| match operation.ending {
                Ending::Ok(_) => operation.ended,
                _ => None,
            }),
            State::Done(label) => self.first_of_label(label, after, |operation| operation.ended),
            State::Applied(label) => self
                .first_of_label(label, after, |operation| operation.applied.or_else(|| self.first_stored(operation))),
            State::AllHave(label) => {
                let operations = self.due_operations(label, end);
                first_held(self.reached_steps(&operations)?, after).filter(|_| !operations.is_empty())
            }
            State::Converged => first_held(self.equal_steps()?, after),
            State::Meets(condition) => first_held(self.meeting_steps(condition)?, after),
        }
    }

    /// Explains why the run cannot show a state: no node declares the facts that would prove it, or no client started the
    /// operation.
    fn unseen(&self, state: &State) -> Option<(Miss, String)> {
        let is_silent = |kinds: &[FactKind]| !kinds.iter().any(|kind| self.evidence.has(*kind));
        if let Some(label) = state.label().filter(|label| self.history.labelled(label).next().is_none()) {
            return Some((Miss::NeverHappened, format!("{label} never happened")));
        }
        match state {
            State::HasLeader if self.history.terms.is_empty() => {
                Some((Miss::Unjudged, undeclared(&[FactKind::BecameLeader])))
            }
            State::Applied(_) | State::AllHave(_) | State::Converged => {
                let shown_by = [FactKind::Applied, FactKind::Stored];
                is_silent(&shown_by).then(|| (Miss::Unjudged, undeclared(&shown_by)))
            }
            State::HasLeader | State::Ok(_) | State::Done(_) | State::Meets(_) => None,
        }
    }

    /// Names the missing field if the run may have reached a state without showing it.
    fn omission_hiding(&self, state: &State) -> Option<String> {
        let everywhere = self.omission_in_applied().filter(|_| !self.knows_stores());
        match state {
            State::Applied(_) => everywhere,
            State::AllHave(_) | State::Converged => everywhere.or_else(|| self.omission_at_some_node()),
            State::HasLeader | State::Ok(_) | State::Done(_) | State::Meets(_) => None,
        }
    }

    /// Returns the first moment from `after` on at which something happens to an operation of a label.
    ///
    /// A single operation cannot succeed again, so it also counts if it was earlier. If the label has several, an earlier one does not
    /// count, because it does not show that the system still works.
    fn first_of_label(
        &self,
        label: &str,
        after: Moment,
        happened: impl Fn(&OperationHistory) -> Option<Moment>,
    ) -> Option<Moment> {
        let is_single = self.history.labelled(label).nth(1).is_none();
        let moments = self.history.labelled(label).filter_map(happened);
        moments.filter(|moment| is_single || *moment >= after).min().map(|first| first.max(after))
    }

    /// Returns when every running node of the groups that apply operations had applied all of these. A node that boots has
    /// applied nothing yet.
    pub(crate) fn applied_steps(&self, operations: &[&OperationHistory]) -> Steps {
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        enum HolderChange {
            Runs(bool),
            Member(bool),
            Has(u32, bool),
        }
        let groups = self.cluster.groups().iter().zip(&self.history.applies);
        let members: SortedSet<NodeId> =
            groups.filter(|(_, applies)| **applies).flat_map(|(group, _)| group.members.iter().copied()).collect();
        let uptimes = members.iter().flat_map(|node| {
            self.history.uptimes(*node).iter().map(|(moment, runs)| (*moment, *node, HolderChange::Runs(*runs)))
        });
        let holders = operations.iter().flat_map(|operation| {
            operation
                .holders
                .iter()
                .map(|(moment, node, has)| (*moment, *node, HolderChange::Has(operation.id.0, *has)))
        });
        let joins = self.history.member_changes.iter().map(|&(at, node, is)| (at, node, HolderChange::Member(is)));
        let mut changes: Vec<(Moment, NodeId, HolderChange)> = uptimes.chain(holders).chain(joins).collect();
        changes.shared_sort();
        let (mut running, mut outsiders, mut has) = (SortedSet::new(), SortedSet::new(), SortedSet::new());
        let step = |(moment, node, change)| {
            match change {
                HolderChange::Runs(runs) => {
                    has.retain(|(holder, _)| *holder != node);
                    if runs { running.insert(node) } else { running.remove(&node) }
                }
                HolderChange::Member(true) => outsiders.remove(&node),
                HolderChange::Member(false) => outsiders.insert(node),
                HolderChange::Has(id, true) => has.insert((node, id)),
                HolderChange::Has(id, false) => has.remove(&(node, id)),
            };
            let replicas = running.iter().filter(|node| !outsiders.contains(*node)).count();
            let held = has.iter().filter(|(node, _)| running.contains(node) && !outsiders.contains(node)).count();
            (moment, replicas > 0 && !operations.is_empty() && held == replicas * operations.len())
        };
        changes.into_iter().map(step).collect()
    }
}

/// Returns the first moment from `after` on at which a condition is true. Its value lasts from each step to the next.
fn first_held(steps: Steps, after: Moment) -> Option<Moment> {
    let mut held = false;
    for (moment, holds) in steps {
        if moment.event > after.event {
            if held {
                break;
            }
            if holds {
                return Some(moment);
            }
        }
        held = holds;
    }
    held.then_some(after)
}

pub(super) fn tell_state(judge: &Judge, state: &State) -> String {
    match state {
        State::HasLeader => "leader".to_owned(),
        State::Ok(label) => format!("{label} ok"),
        State::Done(label) => format!("{label} done"),
        State::Applied(label) => format!("{label} applied"),
        State::AllHave(label) => format!("{label} on every node"),
        State::Converged => "all nodes equal".to_owned(),
        State::Meets(condition) => {
            judge.condition_words(condition).map_or_else(|| condition.clone(), |words| format!("\"{words}\""))
        }
    }
}

/// Formats a span for users: `188 ms`, `1.70 s`, `2 days 12 h`.
pub(crate) fn brief(span: SimSpan) -> String {
    // After an hour, nobody counts hundredths of a second.
    let step = if span < SimSpan::seconds(3600) { 10_000_000 } else { 1_000_000_000 };
    if let Some(text) = long_span(span, step) {
        return text;
    }
    match span.0 {
        0 => "at once".to_owned(),
        ns if ns < 1_000 => format!("{ns} ns"),
        ns if ns < 1_000_000 => format!("{} us", ns / 1_000),
        ns if ns < 1_000_000_000 => format!("{} ms", ns / 1_000_000),
        ns if ns.is_multiple_of(1_000_000_000) => format!("{} s", ns / 1_000_000_000),
        ns => format!("{}.{:02} s", ns / 1_000_000_000, ns / 10_000_000 % 100),
    }
}
