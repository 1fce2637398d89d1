//! Decides whether an outcome of one run also happens in another run.

use crate::run::longer::LongerRuns;
use crate::run::runner::{CheckedRun, Runner};
use pessimist_check::{Claim, Ending, Judge, Miss, OperationHistory, Property, Violation, definition_of};
use pessimist_explain::{is_answer, missed_write};
use pessimist_kernel::{Plan, StopReason};
use pessimist_node::{EventId, Fact, FactKind, NodeId, SimSpan, SimTime};
use pessimist_trace::{Lines, Trace};

/// Maximum number of calls with an unknown result in a run that is judged in full. Each may have taken effect or not, so the search for a
/// small conflict among more of them can take a hundred times as long as the run. Our choice: the size of a lesson.
const FEW_UNKNOWN_CALLS: usize = 24;

/// An outcome of the original run, with the details that identify it in another run.
pub enum Outcome {
    Broken(Box<Broken>),
    Told(EventId),
    Elected(EventId),
    /// The condition of this claim becomes false.
    False(EventId, Box<Claim>),
}

/// The further conditions under which an outcome in another run counts as the same one.
#[derive(Clone, Copy, Default)]
pub struct Sameness {
    /// The same node must reveal a violation.
    pub at_same_node: bool,
    /// It must stay if the run goes on. Otherwise it may be the effect of messages that are still in flight.
    pub must_last: bool,
}

/// A violation. Another violation of the same property is the same one if it concerns the same key and the same operation.
pub struct Broken {
    pub violation: Violation,
    /// The operations that it concerns, each with whether its client has no equal one.
    operations: Vec<(OperationHistory, bool)>,
    /// Whether later events cannot change it. A missing write, for example, is missing only at the end of the run.
    pub is_final: bool,
}

impl Broken {
    /// Returns the violation of a property, if the judge has found it at this event.
    pub fn from_judge(judge: &Judge, property: Property, event: EventId) -> Option<Broken> {
        let violation = judge.violation(property).filter(|violation| violation.event == event)?;
        let is_of_answer = definition_of(violation.promise).is_about_answers;
        let events = if is_of_answer { std::slice::from_ref(&event) } else { &violation.culprits };
        let is_unique = |one: &OperationHistory| {
            judge.history().operations().filter(|other| (other.client, &other.op) == (one.client, &one.op)).count()
                == 1
        };
        let operations = blamed(judge, events).map(|it| (it.clone(), is_unique(it))).collect();
        let is_reported = judge.violations().any(|it| (it.promise, it.event) == (violation.promise, event));
        Some(Broken { violation, operations, is_final: is_of_answer || is_reported })
    }

    fn concerns(&self, other: &OperationHistory) -> bool {
        self.operations.iter().any(|(one, is_unique)| {
            (one.client, &one.op) == (other.client, &other.op)
                && (*is_unique || one.id == other.id || one.invoked.time == other.invoked.time)
        })
    }

    fn happens_again(&self, judge: &Judge, at_same_node: bool) -> bool {
        let property = self.violation.promise;
        let Some(again) = judge.violation(property).filter(|it| it.about == self.violation.about) else {
            return false;
        };
        // A judge describes only the first violation, but it knows all writes that are lost.
        let is_lost = || {
            let lost = judge.lost_operations().unwrap_or_default();
            lost.iter().filter_map(|id| judge.history().operation(*id)).any(|it| self.concerns(it))
        };
        (self.operations.is_empty() && (!at_same_node || again.node == self.violation.node)) || blamed(judge, &again.culprits).any(|it| self.concerns(it))
            || (matches!(property, Property::WritesKept | Property::AcksDurable) && is_lost())
            // An earlier answer can reveal the same disorder.
            || (definition_of(property).is_about_answers && again.time <= self.violation.time)
    }
}

/// Limits the search for an order of a run's calls to about the cost of the run, if it may take much longer. Returns false if the
/// search then cannot decide a property.
fn decides_cheaply(run: &mut CheckedRun, property: Property) -> bool {
    let is_unknown = |call: &&OperationHistory| matches!(call.ending, Ending::Unknown | Ending::Pending);
    if !definition_of(property).is_searched
        || run.judge.history().operations().filter(is_unknown).count() <= FEW_UNKNOWN_CALLS
    {
        return true;
    }

    run.judge.limit_search(run.events.into());
    run.judge.miss(&Claim::Holds(property), run.end) != Some(Miss::Unjudged)
}

/// Iterates over the operations that begin or end in one of these events.
fn blamed<'a>(judge: &'a Judge, events: &'a [EventId]) -> impl Iterator<Item = &'a OperationHistory> {
    let is_blamed = |it: &&OperationHistory| {
        events.contains(&it.invoked.event) || it.ended.is_some_and(|ended| events.contains(&ended.event))
    };
    judge.history().operations().filter(is_blamed)
}

impl Outcome {
    /// Returns the outcome at an event that violates no property: a wrong answer or none, a value in a run with few faults, or an election
    /// that replaces a leader.
    pub fn from_event(trace: &Trace, event: EventId) -> Option<Outcome> {
        let answered = (is_disappointed(trace, event) || reports_value(trace, event)).then_some(Outcome::Told(event));
        answered.or_else(|| former_victory(trace, event).map(|_| Outcome::Elected(event)))
    }

    pub fn event(&self) -> EventId {
        match self {
            Outcome::Broken(broken) => broken.violation.event,
            Outcome::Told(event) | Outcome::Elected(event) | Outcome::False(event, _) => *event,
        }
    }

    /// Returns the last event that is known to have a part in it.
    pub fn last_event(&self) -> EventId {
        match self {
            Outcome::Broken(broken) => broken.violation.culprits.last().copied().unwrap_or(self.event()),
            _ => self.event(),
        }
    }

    pub fn is_final(&self) -> bool {
        match self {
            Outcome::Broken(broken) => broken.is_final,
            Outcome::False(_, claim) => matches!(**claim, Claim::Always(_)),
            Outcome::Told(_) | Outcome::Elected(_) => true,
        }
    }

    /// Runs a plan. Returns whether the outcome of `trace` happens there too, and the number of events. A run that fails has no outcome.
    pub fn happens_in(&self, runner: &dyn Runner, plan: &Plan, trace: &Trace, sameness: Sameness) -> (bool, usize) {
        let opened = || runner.open(plan.seed, Lines::None, &mut |_, _| true).ok().map(|run| run.session);
        let judged = |happens: &dyn Fn(&CheckedRun) -> bool| {
            let mut run = runner.judge(plan.seed).ok()?;
            if let Outcome::Broken(broken) = self
                && !decides_cheaply(&mut run, broken.violation.promise)
            {
                // Such a run proves no fault to be needed. It uses up the budget, so that nothing more is concluded from it.
                return Some((true, usize::MAX));
            }
            if !happens(&run) || !sameness.must_last || run.over != StopReason::Until {
                return Some((happens(&run), run.events as usize));
            }

            let longer = LongerRuns::new(runner, plan, plan.seed, &run.judge);
            let deciding = longer.iter().find(|run| !happens(run)).or_else(|| longer.iter().last()).unwrap_or(&run);
            Some((happens(deciding), (run.events + deciding.events) as usize))
        };

        let found = match self {
            Outcome::Broken(broken) => judged(&|run| broken.happens_again(&run.judge, sameness.at_same_node)),
            Outcome::False(_, claim) => {
                judged(&|run| matches!(run.judge.miss(claim, run.end), Some(Miss::False(_) | Miss::NotReached(_))))
            }
            Outcome::Told(event) => {
                opened().map(|it| (is_answered_again(trace, *event, it.trace()), it.trace().len()))
            }
            Outcome::Elected(event) => {
                opened().map(|it| (is_elected_again(trace, *event, it.trace()), it.trace().len()))
            }
        };
        found.unwrap_or_default()
    }
}

/// Returns the kind of fact that shows whether the same step of an election happens in another run; `None` if the event is no such step. A
/// leader that steps down counts as a candidacy, because another node's candidacy causes it.
fn step_of_election(trace: &Trace, event: EventId) -> Option<FactKind> {
    match trace.fact(event)? {
        Fact::BecameLeader { .. } => Some(FactKind::BecameLeader),
        Fact::BecameCandidate { .. } => Some(FactKind::BecameCandidate),
        Fact::BecameFollower { .. } => {
            let own = trace.events_of(trace.node(event)?).take_while(|id| *id < event);
            let is_role = |fact: &&Fact| {
                matches!(fact, Fact::BecameLeader { .. } | Fact::BecameCandidate { .. } | Fact::BecameFollower { .. })
            };
            let last = own.filter_map(|id| trace.fact(id)).filter(is_role).last()?;
            matches!(last, Fact::BecameLeader { .. }).then_some(FactKind::BecameCandidate)
        }
        _ => None,
    }
}

/// Returns the time of the last victory before this step of an election; `None` if this is no step of an election, or the first election.
fn former_victory(trace: &Trace, event: EventId) -> Option<SimTime> {
    step_of_election(trace, event)?;
    let leads = |id: &EventId| matches!(trace.fact(*id), Some(Fact::BecameLeader { .. }));
    let group = |id: EventId| trace.node(id).map(|node| trace.cluster().group_of(node).name.clone());
    let last = (0..event.0).rev().map(EventId).find(|id| leads(id) && group(*id) == group(event))?;
    Some(trace.record(last).time())
}

/// Returns whether a client gives up, is refused, or reads a value that an acknowledged write had already replaced
/// when the read began.
fn is_disappointed(trace: &Trace, event: EventId) -> bool {
    match trace.fact(event) {
        Some(Fact::TimedOut { .. } | Fact::Returned { outcome: pessimist_node::Outcome::Failed, .. }) => true,
        Some(Fact::Returned { .. }) => missed_write(trace, event).is_some(),
        _ => false,
    }
}

/// Returns whether an event shows a value that a fault may have hidden or erased: an answer, a decision, a node's note, a stored value, or a
/// second vote in a term.
fn reports_value(trace: &Trace, event: EventId) -> bool {
    /// Maximum numbers of faults and of events. Our choice: in a larger run, most faults would be needed only for its timing.
    const SMALL_RUN: (usize, usize) = (8, 5000);
    let is_small = trace.faults().len() <= SMALL_RUN.0 && trace.len() <= SMALL_RUN.1;
    match trace.fact(event) {
        Some(Fact::Voted { term, candidate }) => trace.facts().take_while(|(id, ..)| *id < event).any(|(_, node, fact)| {
            Some(node) == trace.node(event) && matches!(fact, Fact::Voted { term: same, candidate: other } if same == term && other != candidate)
        }),
        Some(Fact::Decided { .. } | Fact::Note(_) | Fact::Stored { .. }) => is_small,
        _ => is_small && is_answer(trace, event),
    }
}

/// Returns whether a node of the same group also becomes a candidate or a leader in another run, after the last leader before this
/// event was elected. In that run it may happen later, by at most the time between the last fault and this event.
fn is_elected_again(trace: &Trace, event: EventId, other: &Trace) -> bool {
    let (Some(since), Some(kind), Some(node)) =
        (former_victory(trace, event), step_of_election(trace, event), trace.node(event))
    else {
        return true;
    };
    let time = trace.record(event).time();
    let struck = trace.faults().iter().rev().find(|fault| fault.event < event && !fault.ends && !fault.fault.mends());
    let late = struck.map_or(SimSpan::ZERO, |fault| time.since(trace.record(fault.event).time()));
    let group = |node: NodeId| &trace.cluster().group_of(node).name;
    other.facts().any(|(id, who, fact)| {
        let at = other.record(id).time();
        fact.kind() == kind && group(who) == group(node) && at > since && at <= time + late
    })
}

/// Returns whether the node declares the same fact in another run, such as the same answer. Returns true for an event that is no fact.
fn is_answered_again(trace: &Trace, event: EventId, other: &Trace) -> bool {
    let Some(answer) = trace.fact(event) else { return true };
    let op = |trace: &Trace| Some(trace.operation_by_id(answer.operation()?)?.operation.op.clone());
    op(trace) == op(other) && other.facts().any(|(_, who, fact)| Some(who) == trace.node(event) && fact == answer)
}
