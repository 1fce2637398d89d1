//! The events that a replay does not need, but a reader does. A second copy of a message suffices without the first, and a node without
//! its restart. None of these events is named as a cause.

use super::Reason;
use crate::events::{last_fault, next_fault};
use crate::lists::distinct;
use crate::replay::Needs;
use pessimist_node::{EventId, Fact, Fault, LossReason};
use pessimist_trace::EventKind;

/// Maximum number of a sender's events among which a lost copy is sought: our choice.
const LOOK_BACK: usize = 200;

impl Reason<'_> {
    /// Returns the events that explain why a step did not happen earlier.
    pub(super) fn context(&self, step: EventId, needs: &Needs) -> Vec<EventId> {
        let trace = self.steps.trace;
        let mut events = match self.steps.kind(step) {
            EventKind::Deliver => self.context_of_message(step, needs),
            EventKind::TimerFired => self.context_of_timer(step, needs),
            EventKind::Boot => self.undone_step(step).into_iter().collect(),
            _ => self.crash_during_call(step).into_iter().chain(self.outage_after_call(step, needs)).collect(),
        };
        if let Some((node, since)) = trace.node(step).zip(trace.record(step).cause()) {
            events.extend(self.explainer.standstill(node, since, step));
        }
        events
    }

    fn context_of_message(&self, step: EventId, needs: &Needs) -> Vec<EventId> {
        let (steps, trace) = (self.steps, self.steps.trace);
        let mut events = Vec::from_iter(self.hold_of(step).into_iter().flatten());

        // If the message changes nothing, show only the crash or partition, and not the lost copy.
        let copy = self.lost_copy(step, needs);
        if let Some(lost) =
            copy.filter(|lost| needs.is_remembered(step) || !steps.facts(step).is_empty() || !self.is_outage(*lost))
        {
            events.push(lost);
            events.extend(steps.sender(lost).filter(|it| !steps.changes(*it).is_empty()));
        }

        // The loss of a broadcast's other copy matters if its receiver takes part, or if its sender waits for replies.
        let is_answered =
            needs.links.get(&step).into_iter().flatten().any(|(later, _)| trace.node(*later) == trace.peer(step));

        let siblings =
            self.lost_siblings(step).into_iter().filter(|lost| is_answered || self.receiver_takes_part(*lost, needs));
        events.extend(
            siblings
                .chain(copy)
                .filter(|lost| self.is_outage(*lost))
                .filter_map(|lost| self.explainer.fault_behind_loss(lost)),
        );

        let is_first_arrival = |it: &EventId| steps.send(*it).is_some() && steps.send(*it) == steps.send(step);
        events.extend(steps.earlier(step).take(LOOK_BACK).find(is_first_arrival));
        events
    }

    fn context_of_timer(&self, timer: EventId, needs: &Needs) -> Vec<EventId> {
        let trace = self.steps.trace;
        let forced = trace
            .previous(timer)
            .filter(|it| trace.fault(*it).is_some_and(|it| matches!(it.fault, Fault::Expire(..))));
        let answer = self.lost_answer(timer);
        let answering = answer.and_then(|lost| self.steps.sender(lost));
        [forced, answer, answering, self.silence_before(timer, needs), self.awaited_message(timer, needs)]
            .into_iter()
            .flatten()
            .collect()
    }

    /// Returns the loss of an answer to the call that has set a timer.
    fn lost_answer(&self, timer: EventId) -> Option<EventId> {
        let (steps, trace) = (self.steps, self.steps.trace);
        let call_of = |event: EventId| {
            self.explainer.ancestors(event).take(LOOK_BACK).find(|it| trace.operation(*it).is_some())
        };
        let call = call_of(timer).filter(|call| trace.node(*call) == trace.node(timer))?;
        let losses = (call.0..timer.0).map(EventId).filter(|it| trace.loss(*it).is_some());
        losses
            .filter(|lost| steps.send(*lost).and_then(|send| trace.peer(send)) == trace.node(timer))
            .find(|lost| call_of(*lost) == Some(call))
    }

    /// Returns the losses in the broadcast that a step has received.
    fn lost_siblings(&self, step: EventId) -> Vec<EventId> {
        let (steps, trace) = (self.steps, self.steps.trace);
        let Some(sender) = steps.sender(step).filter(|_| steps.kind(step) == EventKind::Deliver) else {
            return Vec::new();
        };
        let is_sibling = |it: &EventId| steps.kind(*it) == EventKind::Send && trace.name(*it) == trace.name(step);
        let ends = steps.outputs(sender).into_iter().filter(is_sibling).filter_map(|send| trace.end_of(send));
        ends.filter(|end| trace.loss(*end).is_some() && *end < self.request.event).collect()
    }

    /// In a failure, returns the last message of the reason that has not reached a node before its timeout: its loss, or else its send.
    fn awaited_message(&self, timer: EventId, needs: &Needs) -> Option<EventId> {
        let (steps, trace) = (self.steps, self.steps.trace);
        if !self.is_failure || steps.kind(timer) != EventKind::TimerFired {
            return None;
        }
        let mut outputs = needs.kept.range(..timer).rev().take(LOOK_BACK).flat_map(|step| steps.outputs(*step));
        let send = outputs.find(|it| steps.kind(*it) == EventKind::Send && trace.peer(*it) == trace.node(timer))?;
        match trace.end_of(send).filter(|end| *end < timer) {
            Some(end) => trace.loss(end).map(|_| end),
            None => (!steps.facts(timer).is_empty()).then_some(send),
        }
    }

    fn receiver_takes_part(&self, lost: EventId, needs: &Needs) -> bool {
        let receiver = self.steps.send(lost).and_then(|send| self.steps.trace.peer(send));
        needs.kept.iter().any(|step| self.steps.trace.node(*step) == receiver)
    }

    /// Returns the fault that has kept a chosen call from taking the direct way.
    fn outage_after_call(&self, call: EventId, needs: &Needs) -> Option<EventId> {
        let trace = self.steps.trace;
        self.chosen.get(&call)?;
        let mut ends = self.steps.outputs(call).into_iter().filter_map(|send| trace.end_of(send));
        let lost = ends
            .find(|end| *end < self.request.event && self.is_outage(*end) && self.receiver_takes_part(*end, needs))?;
        self.explainer.fault_behind_loss(lost)
    }

    fn is_outage(&self, event: EventId) -> bool {
        matches!(self.steps.trace.loss(event), Some(LossReason::Cut | LossReason::Down))
    }

    /// Returns the crash with which a node leaves a call unfinished.
    fn crash_during_call(&self, call: EventId) -> Option<EventId> {
        let trace = self.steps.trace;
        let (id, node) = (trace.operation(call)?.operation.id, trace.node(call)?);
        let crash = next_fault(trace, call, |record| record.fault == Fault::Crash(node))?;
        let ends = |fact: &Fact| matches!(fact, Fact::Returned { operation, .. } | Fact::TimedOut { operation } if *operation == id);
        let has_ended = trace.events_of(node).take_while(|it| *it < crash).any(|it| trace.fact(it).is_some_and(ends));
        (crash < self.request.event && !has_ended).then_some(crash)
    }

    /// Returns the loss of the first copy of a step's message, if no copy has arrived since.
    fn lost_copy(&self, step: EventId, needs: &Needs) -> Option<EventId> {
        let (steps, trace) = (self.steps, self.steps.trace);
        let send = steps.send(step)?;
        let earlier = steps.earlier(send).take(LOOK_BACK).take_while(|id| Some(id) > needs.kept.first());
        let copies = earlier.filter(|id| steps.kind(*id) == EventKind::Send && steps.is_copy(*id, send));
        copies.map_while(|copy| trace.end_of(copy).filter(|end| *end < step && trace.loss(*end).is_some())).last()
    }

    /// If messages have kept postponing a timer, returns the fault that has silenced their sender.
    fn silence_before(&self, timer: EventId, needs: &Needs) -> Option<EventId> {
        let trace = self.steps.trace;
        let (_, heard) = self.explainer.last_heard(timer)?;
        if needs.kept.contains(&heard) && self.steps.facts(timer).is_empty() {
            return None;
        }
        self.explainer.silencing(trace.peer(heard)?, trace.node(timer)?, heard, timer)
    }

    /// Returns the crash that a restart follows.
    fn crash_before(&self, boot: EventId) -> Option<EventId> {
        let trace = self.steps.trace;
        let node = trace.node(boot).filter(|_| trace.incarnation(boot) > Some(0))?;
        last_fault(trace, boot, |record| record.fault == Fault::Crash(node))
    }

    /// Returns the beginning and the end of a hold in which a step's message has waited.
    fn hold_of(&self, step: EventId) -> Option<[EventId; 2]> {
        let (trace, send) = (self.steps.trace, self.steps.send(step)?);
        let link = (trace.node(send)?, trace.node(step)?);
        let end = last_fault(trace, step, |it| matches!(&it.fault, Fault::Release(links) if links.contains(&link)))?;
        let hold = last_fault(trace, end, |it| matches!(&it.fault, Fault::Hold(links) if links.contains(&link)))?;
        (send < end && trace.record(end).time() == trace.record(step).time()).then_some([hold, end])
    }

    /// Adds the crash after each restart among some ranked events. The restarts after their crashes come last, because the lanes show them.
    pub(super) fn with_outages(&self, ranked: &[EventId]) -> Vec<EventId> {
        let with_crashes = ranked.iter().flat_map(|event| std::iter::once(*event).chain(self.crash_before(*event)));
        distinct(with_crashes.chain(ranked.iter().filter_map(|event| self.restart_after(*event))))
    }

    /// Returns the boot after a crash, if it comes before the event that is explained.
    fn restart_after(&self, event: EventId) -> Option<EventId> {
        let trace = self.steps.trace;
        let Fault::Crash(node) = &trace.fault(event)?.fault else { return None };
        let mut later = trace.events_of(*node).skip_while(|id| *id < event).take_while(|id| *id < self.request.event);
        later.find(|id| trace.incarnation(*id).is_some())
    }
}
