//! The faults behind an outcome: the first lines of its explanation, each with an event that shows its effect.

use super::disturbed::is_end;
use super::{CausalStep, Explainer, STEPS};
use crate::run_index::RunIndex;
use crate::words::millis;
use pessimist_node::{ClockChange, EventId, Fact, Fault, LossReason, NodeId, SimSpan};
use pessimist_trace::internal::clock_words;
use pessimist_trace::{EventKind, FaultRecord, Trace};
use pessimist_trace::{fact_words, fault_words, spaced_units};

/// A fault without which the outcome would have been different.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NeededFault {
    /// The event of the fault. For a fault that exists from the start, the first boot of its node.
    pub event: EventId,
    /// The fault itself, if it exists from the start: a clock that is ahead.
    pub from_start: Option<Fault>,
}

/// Returns the steps at the beginning of an explanation that are faults.
pub fn leading_faults(steps: &[CausalStep]) -> &[CausalStep] {
    let is_fault = |step: &&CausalStep| step.note.as_ref().is_some_and(|note| note.starts_with(FAULT));
    &steps[..steps.iter().take_while(is_fault).count()]
}

/// The beginning of a fault's note.
const FAULT: &str = "fault ";

/// Maximum number of faults at the beginning of an explanation.
const LEADING: usize = 4;

impl Explainer<'_> {
    /// Returns whether a node becomes a candidate, a leader or a follower here.
    pub(super) fn is_election(&self, event: EventId) -> bool {
        let fact = self.trace.fact(event);
        matches!(fact, Some(Fact::BecameCandidate { .. } | Fact::BecameLeader { .. } | Fact::BecameFollower { .. }))
    }

    /// Returns whether the chain of an event reaches a fault that happened after the last leader was elected.
    pub(super) fn leads_to_fault(&self, event: EventId) -> bool {
        let last = self.run.leaderships.iter().map(|leadership| leadership.from).filter(|from| *from < event).max();
        let chain = self.chain(event);
        chain
            .iter()
            .take(STEPS)
            .take_while(|link| Some(**link) > last)
            .any(|link| self.trace.fault(*link).is_some_and(|record| !record.fault.mends()))
    }

    /// Puts the needed faults before the steps that led to an event, and the effects of these faults among the steps.
    pub(super) fn lead(&self, mut steps: Vec<CausalStep>, needed: &[NeededFault]) -> Vec<CausalStep> {
        let Some(last) = steps.last().map(|step| step.event).filter(|_| !needed.is_empty()) else { return steps };
        let since = self.work_began(&steps);
        let mut leading: Vec<CausalStep> = Vec::new();
        for (index, fault) in needed.iter().take(LEADING).enumerate() {
            steps.retain(|step| step.event != fault.event || step.event == last);
            let means = self.note(fault.event).map(|note| format!(": {note}")).unwrap_or_default();
            let note = Some(format!("{FAULT}{}{means}", index + 1));
            leading.push(CausalStep { event: fault.event, words: self.needed_words(fault), note });
            for effect in self.effects(fault, since, last) {
                if needed.iter().any(|fault| fault.event == effect.event) {
                    continue;
                }
                match steps.iter_mut().find(|step| step.event == effect.event) {
                    Some(step) => step.note = effect.note.or(step.note.take()),
                    None => {
                        let index = steps.partition_point(|step| step.event < effect.event);
                        steps.insert(index, effect);
                    }
                }
            }
        }
        leading.extend(steps);
        leading
    }

    /// Describes a needed fault: `primary>replica LAGS by 3 m, until 330.000`.
    fn needed_words(&self, needed: &NeededFault) -> String {
        let trace = self.trace;
        if let Some(fault) = &needed.from_start {
            return format!("{}, from the start", setting_words(trace, fault));
        }
        let Some(record) = trace.fault(needed.event) else { return fact_words(trace, needed.event) };
        let words = fault_words(trace, &record.fault);
        match self.end_of_fault(needed.event) {
            Some(end) if !words.ends_with('.') => format!("{words}, until {}", trace.clock(end)),
            _ => words,
        }
    }

    /// Returns the event in which the first write in these steps was logged or applied or, if no fact shows this, was asked for.
    fn work_began(&self, steps: &[CausalStep]) -> Option<EventId> {
        let asked = || steps.iter().filter_map(|step| self.trace.operation(step.event));
        let first = asked().find(|record| !record.operation.op.is_read()).or_else(|| asked().next())?;
        let life = self.run.life_of(first.operation.id)?;
        let done = life.appended.iter().map(|it| it.0).chain(life.applied.iter().map(|it| it.0)).min();
        Some(done.unwrap_or(first.event))
    }

    /// Returns events that show the effect of a fault before `last`: for a fault of a link, the first message after `since` that was
    /// lost or late; for a clock, the times that it produced.
    fn effects(&self, needed: &NeededFault, since: Option<EventId>, last: EventId) -> Vec<CausalStep> {
        let fault = match (&needed.from_start, self.trace.fault(needed.event)) {
            (Some(fault), _) => fault,
            (None, Some(record)) => &record.fault,
            (None, None) => return Vec::new(),
        };
        if let Fault::Clock(node, _) = fault {
            return self.misread(*node, needed.event, last);
        }
        let of_work = self.hit_message(needed.event, fault, since, last, true);
        of_work.or_else(|| self.hit_message(needed.event, fault, since, last, false)).into_iter().collect()
    }

    /// Returns the first message that a fault lost or delayed. With `works`, considers only messages from handlers that processed an
    /// operation.
    fn hit_message(
        &self,
        event: EventId,
        fault: &Fault,
        since: Option<EventId>,
        last: EventId,
        works: bool,
    ) -> Option<CausalStep> {
        let trace = self.trace;
        let is_hit = |send: EventId| match fault {
            Fault::Cut(links) | Fault::Hold(links) | Fault::Loss(links, _) | Fault::Lag(links, _) => {
                trace.node(send).zip(trace.peer(send)).is_some_and(|ends| links.contains(&ends))
            }
            Fault::Crash(node) => {
                let end = trace.end_of(send).filter(|_| trace.peer(send) == Some(*node));
                end.is_some_and(|end| trace.loss(end) == Some(LossReason::Down))
            }
            Fault::Pause(node) | Fault::Slow(node, _) => trace.peer(send) == Some(*node),
            Fault::Drop(..) | Fault::Delay(..) | Fault::Arrive(..) => trace.record(event).cause() == Some(send),
            _ => false,
        };
        let from = match fault {
            // The fault of a single message follows its send directly.
            Fault::Drop(..) | Fault::Delay(..) | Fault::Arrive(..) => trace.record(event).cause()?,
            _ => event.max(since.unwrap_or(event)),
        };
        // Clients' messages explain only events at clients.
        let is_client = |node: Option<NodeId>| trace.operations().iter().any(|asked| trace.node(asked.event) == node);
        let clients_matter = is_client(trace.node(last));
        if !clients_matter && matches!(fault, Fault::Crash(_) | Fault::Pause(_) | Fault::Slow(..)) {
            return None;
        }
        let sends = (from.0..last.0).map(EventId).filter(|id| trace.record(*id).kind() == EventKind::Send);
        let sends = sends.filter(|id| clients_matter || !(is_client(trace.node(*id)) || is_client(trace.peer(*id))));
        let mut sends = sends.filter(|id| is_hit(*id) && (!works || self.sent_for_work(*id)));
        sends.find_map(|send| self.disturbance(send, last))
    }

    /// Returns whether the handler that sent a message processed an operation.
    fn sent_for_work(&self, send: EventId) -> bool {
        let trace = self.trace;
        let handler = trace.handler_of(send);
        let same = (handler.0 + 1..trace.len() as u32).map(EventId);
        let mut same = same.take_while(|id| trace.record(*id).cause() == Some(handler));
        same.any(|id| trace.fact(id).is_some_and(|fact| fact.operation().is_some()))
    }

    /// Returns the faults that affected an event according to the trace: they delayed or lost messages of the work that led to it, or
    /// stopped a node that took part in it.
    pub(super) fn bearing(&self, event: EventId) -> Vec<NeededFault> {
        let steps = self.steps(event, STEPS, &mut ());
        let first = steps.first().map_or(event, |step| step.event);
        let since = self.work_began(&steps);
        let takes_part = |node: NodeId| steps.iter().any(|step| self.trace.node(step.event) == Some(node));
        let bears = |record: &&FaultRecord| match record.fault {
            Fault::Crash(node) | Fault::Pause(node) => record.event > first && takes_part(node),
            _ => self.hit_message(record.event, &record.fault, since, event, true).is_some(),
        };
        let lasts = |record: &&FaultRecord| self.end_of_fault(record.event).is_none_or(|end| end > first);
        let begun = self.trace.faults().iter().rev().filter(|record| record.event < event && !is_end(record));
        let bearing = begun.take(LOOKED_AT).filter(lasts).filter(bears).take(2);
        bearing.map(|record| NeededFault { event: record.event, from_start: None }).collect()
    }
}

/// Maximum number of faults to examine for an effect on an event.
const LOOKED_AT: usize = 50;

/// Returns the faults that affected an event according to the trace. It is not known whether the event would have happened without
/// them.
pub fn bearing_faults(trace: &Trace, event: EventId) -> Vec<NeededFault> {
    let run = RunIndex::from_trace(trace);
    Explainer::new(&run).bearing(event)
}

impl Explainer<'_> {
    /// Returns the loss of a message, or its send if it had not arrived by `last`; `None` if it arrived in time.
    fn disturbance(&self, send: EventId, last: EventId) -> Option<CausalStep> {
        let trace = self.trace;
        if trace.get(send)?.kind() != EventKind::Send {
            return None;
        }
        let words = fact_words(trace, send);
        match trace.end_of(send) {
            Some(end) if trace.record(end).kind() == EventKind::Lost && end < last => {
                Some(CausalStep { event: end, words: fact_words(trace, end), note: None })
            }
            Some(end) if end > last && trace.record(end).kind() == EventKind::Deliver => {
                let span = trace.record(end).time().since(trace.record(send).time());
                let note = Some(format!("arrives {} later, {end}", millis(span)));
                Some(CausalStep { event: send, words, note })
            }
            None => Some(CausalStep { event: send, words, note: Some("never arrives".to_owned()) }),
            _ => None,
        }
    }

    /// Returns the last timestamp that a node with a wrong clock produced before an event, and another node's timestamp for the same
    /// operation. If there is no such timestamp, returns the node's last event.
    fn misread(&self, node: NodeId, from: EventId, last: EventId) -> Vec<CausalStep> {
        let trace = self.trace;
        let stamps =
            |id: &EventId| matches!(trace.fact(*id), Some(Fact::Stamped { .. } | Fact::ClockEstimated { .. }));
        let back = || trace.events_of(node).rev().skip_while(|id| *id > last).take_while(|id| *id > from);
        let stamped = back().find(stamps);
        let operation = trace.fact(last).and_then(Fact::operation);
        let rival = trace.facts().take_while(|(id, ..)| *id < last).find(|(id, who, fact)| {
            *who != node && stamps(id) && operation.is_some() && fact.operation() == operation
        });
        let step = |event: EventId| {
            let record = trace.record(event);
            let note = Some(format!("clock {}, true {}", clock_words(record.local().0), record.time()));
            CausalStep { event, words: fact_words(trace, event), note }
        };
        let rival = rival.map(|(id, ..)| id).filter(|_| stamped.is_some());
        stamped.or_else(|| back().next()).into_iter().chain(rival).map(step).collect()
    }
}

/// Describes a fault that exists from the start: `n1's clock is 2 s ahead`.
fn setting_words(trace: &Trace, fault: &Fault) -> String {
    match fault {
        Fault::Clock(node, ClockChange::Step(ns)) => {
            let side = if *ns < 0 { "behind" } else { "ahead" };
            let span = spaced_units(&SimSpan(ns.unsigned_abs()).to_string());
            format!("{}'s clock is {span} {side}", trace.cluster().name(*node))
        }
        Fault::Loss(links, ppm) => {
            let is_all = links.len() == trace.cluster().len() * (trace.cluster().len() - 1);
            let words = fault_words(trace, fault);
            let which = if is_all { "every link" } else { words.split(" LOSES").next().unwrap_or_default() };
            match ppm {
                Some(0) | None => format!("{which} DOUBLES or reorders messages"),
                Some(ppm) => format!("{which} LOSES {}.{:02} % of its messages", ppm / 10_000, ppm / 100 % 100),
            }
        }
        _ => fault_words(trace, fault),
    }
}
