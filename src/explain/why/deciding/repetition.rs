//! The events behind work that is done twice, or never.

use super::{Blame, CausalStep, Causes, Explainer, origin};
use crate::lists::occurrences;
use crate::why::attempts::performed;
use pessimist_node::{Datum, EventId, Fact, Op, Outcome};
use pessimist_trace::{EventKind, OperationRecord};

/// Maximum number of an event's direct causes in which to look for a message that arrived twice. Our choice: two round trips.
const NEAR: usize = 8;
/// Maximum number of events to follow from the last fact about an operation. Our choice.
const FOLLOWED: usize = 24;

/// Returns how often a value, or the list that it is, has an item.
pub(super) fn count_in(value: &Datum, item: &Datum) -> usize {
    match value {
        Datum::List(items) if value != item => items.iter().filter(|it| *it == item).count(),
        _ => usize::from(value == item),
    }
}

impl Explainer<'_> {
    /// Returns the reason why the work of a violation was done twice.
    pub(super) fn repeated_work(&self, blame: &Blame, causes: &Causes) -> Option<Vec<CausalStep>> {
        if !blame.has_picture {
            let mut steps: Vec<CausalStep> = blame.culprits.iter().filter_map(|id| self.copy_behind(*id)).collect();
            let operation = self.operation_at(blame.at);
            let is_same = |id: &EventId| self.operation_at(*id).map(|it| it.event) == operation.map(|it| it.event);
            if let Some((operation, first)) = operation.zip(self.rival_of(blame).filter(is_same)) {
                steps.extend(self.retry(operation, first, blame.at));
                steps.extend(self.witness(first, blame.at, causes).into_iter().flatten());
            }
            return Some(steps);
        }
        let shown = blame.culprits.iter().find_map(|read| self.doubled_in(*read));
        let blamed = || self.blamed_operations(blame).into_iter().find_map(|it| Some((it, self.both_times(it)?)));
        let Some((operation, times)) = shown.or_else(blamed).filter(|(_, [_, second])| *second < blame.at) else {
            return blame.culprits.iter().find_map(|read| self.read_twice(*read));
        };
        let mut steps = self.twice(operation, times);
        steps.extend(self.witness(times[0], times[1], causes).into_iter().flatten());
        Some(steps)
    }

    /// If an event performs an operation for the second time, or a read shows it twice, returns both times and the retry.
    pub(super) fn repeated_behind(&self, event: EventId) -> Option<Vec<CausalStep>> {
        let again = || {
            let operation = self.trace.operation_by_id(performed(self.trace, event)?)?;
            Some((operation, self.both_times(operation).filter(|[_, second]| *second == event)?))
        };
        let steps = self.doubled_in(event).or_else(again).map(|(operation, times)| self.twice(operation, times));
        steps.or_else(|| self.read_twice(event))
    }

    fn twice(&self, operation: &OperationRecord, [first, second]: [EventId; 2]) -> Vec<CausalStep> {
        let mut steps = vec![self.step(operation.event), self.step(first), self.noted(second, "a second time")];
        steps.extend(self.retry(operation, first, second));
        steps.extend(self.copy_behind(second));
        steps
    }

    /// Returns the appends of the first item that a read shows more often than clients have appended it.
    fn shown_twice(&self, read: EventId) -> Option<Vec<&OperationRecord>> {
        let Fact::Returned { outcome: Outcome::Ok(Datum::List(items)), .. } = self.trace.fact(read)? else {
            return None;
        };
        let key = self.operation_at(read).filter(|it| it.operation.op.is_read())?.operation.op.key()?;
        let counts = occurrences(items.iter());
        items.iter().filter(|item| counts[item] > 1).find_map(|item| {
            let append = Op::Append(key.clone(), item.clone());
            let appends = self.trace.operations().iter().filter(|it| it.event < read && it.operation.op == append);
            Some(appends.collect::<Vec<_>>()).filter(|appends| appends.len() < counts[item])
        })
    }

    /// Returns an append that a read shows twice, with the two times that it was performed.
    fn doubled_in(&self, read: EventId) -> Option<(&OperationRecord, [EventId; 2])> {
        let times = |append: &OperationRecord| self.both_times(append).or_else(|| self.on_two_nodes(append));
        self.shown_twice(read)?.into_iter().find_map(|append| Some((append, times(append)?)))
    }

    /// Returns an append that a read shows twice although no fact declares a second time, and the client's last attempt.
    fn read_twice(&self, read: EventId) -> Option<Vec<CausalStep>> {
        let append = *self.shown_twice(read)?.first()?;
        let mut steps = vec![self.noted(append.event, "the read shows it twice")];
        steps.extend(self.took_effect(append).map(|event| self.step(event)));
        let again = self.attempts(append.operation.id).into_iter().rfind(|it| it.number > 1 && it.asked < read);
        steps.extend(again.map(|it| self.noted(it.asked, format!("attempt {}", it.number))));
        Some(steps)
    }

    /// Returns the first two times that one node performs an operation. An entry that is applied again after a boot counts once.
    fn both_times(&self, record: &OperationRecord) -> Option<[EventId; 2]> {
        let trace = self.trace;
        let life = self.run.life_of(record.operation.id)?;
        let index = |id: EventId| trace.fact(id).and_then(Fact::index);
        let applied = life.applied.iter().find_map(|&(second, node)| {
            let (first, _) = life.applied.iter().find(|it| it.1 == node).filter(|it| index(it.0) != index(second))?;
            Some([*first, second])
        });
        let effects = || {
            let first = life.effect?;
            Some([first, self.later(first).find(|id| trace.fact(*id) == trace.fact(first))?])
        };
        let stored = || Some([self.first_stored(record, 1)?, self.first_stored(record, 2)?]);
        effects().or(applied).or_else(|| stored().filter(|_| self.is_unique(record)))
    }

    /// Returns the first two times that an operation is applied at different indexes, for a key that has moved to another node.
    fn on_two_nodes(&self, record: &OperationRecord) -> Option<[EventId; 2]> {
        let index = |id: EventId| self.trace.fact(id).and_then(Fact::index);
        let applied = &self.run.life_of(record.operation.id)?.applied;
        let first = applied.first()?.0;
        Some([first, applied.iter().find(|it| index(it.0) != index(first)).or(applied.get(1))?.0])
    }

    fn is_unique(&self, record: &OperationRecord) -> bool {
        self.trace.operations().iter().filter(|it| it.operation.op == record.operation.op).count() == 1
    }

    /// Returns the first event in which a node stores the value of a write at least so many times.
    pub(super) fn first_stored(&self, record: &OperationRecord, times: usize) -> Option<EventId> {
        let (Op::Put(written, item) | Op::Append(written, item)) = &record.operation.op else { return None };
        let has_it = |fact: &Fact| {
            matches!(fact, Fact::Stored { key, values }
                if key == written && values.iter().any(|value| count_in(value, item) >= times))
        };
        self.trace.facts().find(|(id, _, fact)| *id > record.event && has_it(fact)).map(|(id, ..)| id)
    }

    /// Returns the step that led to the second time and not to the first: the client's new attempt, the timer of another node, or
    /// the second of two equal orders.
    fn retry(&self, operation: &OperationRecord, first: EventId, second: EventId) -> Option<CausalStep> {
        let trace = self.trace;
        let attempts = self.attempts(operation.operation.id);
        let causes: Vec<EventId> = self.ancestors(second).take_while(|id| *id > operation.event).collect();
        let direct = self.request_behind(second).map(|(attempt, _)| attempt);
        let direct = direct.or_else(|| attempts.iter().copied().find(|it| causes.contains(&it.send)));
        // The second time can also begin at a consumer, long after the client's last attempt.
        let is_effect = matches!(trace.fact(second), Some(Fact::Effect { .. } | Fact::Consumed { .. }));
        let last = || attempts.iter().copied().rfind(|it| !is_effect && trace.before(it.send, second));
        if let Some(attempt) = direct.or_else(last).filter(|attempt| attempt.number > 1) {
            return Some(self.noted(attempt.asked, format!("attempt {}", attempt.number)));
        }
        let shared: Vec<EventId> = self.ancestors(first).take_while(|id| *id >= operation.event).collect();
        let timers = || causes.iter().copied().filter(|id| self.kind(*id) == EventKind::TimerFired);
        let is_fork = |id: &EventId| {
            !shared.contains(id) && trace.record(*id).cause().is_some_and(|cause| shared.contains(&cause))
        };
        let of_client = || timers().find(|id| trace.node(*id) == trace.node(operation.event) && *id > first);
        if let Some(timer) = of_client().or_else(|| timers().find(is_fork)) {
            return Some(self.noted(timer, "the retry begins here"));
        }
        let fork = causes.iter().copied().find(is_fork).filter(|id| self.kind(*id) == EventKind::Send)?;
        let is_twin =
            |id: &&EventId| trace.handler_of(**id) == trace.handler_of(fork) && trace.name(**id) == trace.name(fork);
        let twin = shared.iter().filter(|id| self.kind(**id) == EventKind::Send).find(is_twin)?;
        Some(self.noted(fork, format!("also sent in {twin}")))
    }

    /// Returns the delivery among the direct causes of an event that is the network's copy of an earlier one.
    fn copy_behind(&self, event: EventId) -> Option<CausalStep> {
        let trace = self.trace;
        self.ancestors(event).take(NEAR).filter(|id| self.kind(*id) == EventKind::Deliver).find_map(|id| {
            let first = trace.end_of(trace.record(id).cause()?).filter(|first| *first < id)?;
            (self.kind(first) == EventKind::Deliver).then(|| self.noted(id, format!("a copy of {first}")))
        })
    }

    /// Returns the last trace of an acknowledged operation that never has its effect: the last fact about it, or else the last message
    /// that its request caused.
    pub(super) fn dead_end(&self, acknowledged: EventId) -> Option<Vec<CausalStep>> {
        let trace = self.trace;
        let Fact::Returned { operation, .. } = *trace.fact(acknowledged)? else { return None };
        let client = trace.node(acknowledged);
        let reply = self.ancestors(acknowledged).find(|id| trace.node(*id) != client)?;
        let facts =
            trace.facts().filter(|(_, node, fact)| Some(*node) != client && fact.operation() == Some(operation));
        let from = facts.last().map_or(reply, |(id, ..)| id);
        let mut caused = vec![origin(trace, from)];
        for id in (caused[0].0 + 1..trace.len() as u32).map(EventId) {
            let is_caused = trace.record(id).cause().is_some_and(|cause| caused.binary_search(&cause).is_ok());
            if is_caused && self.kind(id) != EventKind::TimerFired && trace.node(id) != client {
                caused.push(id);
            }
            if caused.len() > FOLLOWED {
                break;
            }
        }
        let remark = caused.iter().copied().rfind(|id| matches!(trace.fact(*id), Some(Fact::Note(_))));
        let is_message = |id: &EventId| matches!(self.kind(*id), EventKind::Deliver | EventKind::Lost);
        let next = caused.iter().copied().skip(1).find(is_message);
        let last_fact = Some(from).filter(|from| *from != reply);
        Some(last_fact.into_iter().chain(remark.or(next)).map(|id| self.step(id)).collect())
    }
}
