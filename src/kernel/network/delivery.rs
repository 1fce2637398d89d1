//! The network: the way of a message from its sender to its receiver.
//!
//! 1. [`World::send`] takes the message's delay or loss from its link, applies the faults that wait for it, and queues its arrival.
//! 2. [`World::arrive`] takes it off the link, which may have been cut in the meantime.
//! 3. [`World::arrive_at_process`] loses it or lets it wait if the receiver is down, paused or slow.
//! 4. [`World::deliver`] calls the receiver's handler.
//!
//! The copy of a duplicated message takes the same way. A message that is lost when it is sent has no copy.

use super::links::LinkOutcome;
use crate::environment::Environment;
use crate::plan::{Link, MessageAction, OnCut, Order, RuleId};
use crate::process::Waiting;
use crate::rules::faults::Occurrence;
use crate::world::{Job, World};
use pessimist_node::{EventId, Fault, Kinds, LossReason, Node, NodeId, SimSpan, SimTime, Sink, What};

/// A message that is on its way or waits at its receiver.
#[derive(Clone, Debug)]
pub struct Envelope<M> {
    pub from: NodeId,
    pub to: NodeId,
    pub msg: M,
    pub send: EventId,
    /// Whether the link will lose it.
    pub lost: bool,
    /// The time at which it reaches the end of its link, if nothing makes it wait.
    pub due: SimTime,
    /// Whether it is [overdue](super::overdue).
    pub is_overdue: bool,
}

/// A message that is on its way.
#[derive(Clone, Copy, Debug)]
pub struct InFlight<'a, N: Node> {
    pub from: NodeId,
    pub to: NodeId,
    pub msg: &'a N::Msg,
    pub send: EventId,
    /// The time of its arrival; `None` if it waits on a link or at its receiver.
    pub due: Option<SimTime>,
}

impl<N: Node> World<N> {
    #[inline]
    pub(crate) fn send<S: Sink<N>>(&mut self, from: NodeId, to: NodeId, msg: N::Msg, cause: EventId, sink: &mut S) {
        let index = self.environment.wiring.index(from, to);
        let state = self.environment.links.get(index);
        let planned = self.environment.wiring.link(index);
        let mut outcome = match state.loss_ppm {
            None => self.chance.outcome(planned, || self.environment.wiring.key(index), &msg),
            Some(loss_ppm) => {
                let lossy = Link { loss_ppm, ..planned.clone() };
                self.chance.outcome(&lossy, || self.environment.wiring.key(index), &msg)
            }
        };
        if from == to {
            // A message from a process to itself does not use the network.
            outcome = LinkOutcome { delay: SimSpan::ZERO, lost: false, copy: None };
        }
        let faults = if self.environment.watch.messages {
            self.environment.message_faults(from, to, msg.kind())
        } else {
            Vec::new()
        };
        let dropped = faults.iter().any(|(_, action)| *action == MessageAction::Drop);
        if !faults.is_empty() {
            outcome = with_faults(outcome, &faults);
        }

        let arrival = self.environment.arrival(index, outcome.delay + state.lag);
        let has_schedule = self.environment.plan.schedule.is_some();
        let waits = state.is_closed() || has_schedule;
        let due = (!outcome.lost && !dropped && !waits).then_some(arrival);
        let id = self.emit(Some(from), Some(cause), What::Send { to, msg: &msg, due }, sink);
        for (rule, action) in faults {
            self.report_message_fault(rule, &action.fault(from, to), id, sink);
        }

        let envelope = Envelope { from, to, msg, send: id, lost: outcome.lost, due: arrival, is_overdue: false };
        if dropped {
            return self.lose(envelope, LossReason::Dropped, sink);
        }
        if state.is_cut && self.environment.wiring.link(index).on_cut == OnCut::Drop {
            return self.lose(envelope, LossReason::Cut, sink);
        }

        // A schedule makes its own copies.
        if let Some(delay) = outcome.copy.filter(|_| !outcome.lost && !has_schedule) {
            let due = self.environment.arrival(index, delay + state.lag);
            self.put_on_link(Envelope { due, ..envelope.clone() }, waits);
        }
        self.put_on_link(envelope, waits);
    }

    #[inline]
    fn put_on_link(&mut self, envelope: Envelope<N::Msg>, waits: bool) {
        if waits {
            self.held.push(envelope);
        } else {
            self.queue.add(envelope.due, Job::Deliver(envelope));
        }
    }

    /// Handles a message at the end of its link, which may have been cut in the meantime.
    #[inline]
    pub(crate) fn arrive<S: Sink<N>>(&mut self, mut envelope: Envelope<N::Msg>, sink: &mut S) {
        if self.overdue.must_wait(&mut envelope) {
            return self.queue.add(self.environment.now, Job::Deliver(envelope));
        }

        let index = self.environment.wiring.index(envelope.from, envelope.to);
        let state = self.environment.links.get(index);
        if envelope.lost {
            self.lose(envelope, LossReason::Chance, sink);
        } else if state.is_cut && self.environment.wiring.link(index).on_cut == OnCut::Drop {
            self.lose(envelope, LossReason::Cut, sink);
        } else if state.is_closed() {
            self.held.push(envelope);
        } else {
            self.arrive_at_process(envelope, sink);
        }
    }

    /// Handles a message that has reached its receiver's machine, which may be down, paused or slow.
    pub(crate) fn arrive_at_process<S: Sink<N>>(&mut self, envelope: Envelope<N::Msg>, sink: &mut S) {
        let node = envelope.to;
        let process = &mut self.processes[node.index()];
        if process.state.is_none() {
            self.lose(envelope, LossReason::Down, sink);
        } else if process.paused {
            process.waiting.push_back(Waiting::Message(envelope));
        } else if process.service > SimSpan::ZERO || !process.inbox.is_empty() {
            if process.inbox.len() >= self.environment.plan.inbox {
                self.lose(envelope, LossReason::Full, sink);
                return;
            }
            process.inbox.push_back(envelope);
            self.serve_next(node);
        } else {
            self.deliver(envelope, sink);
        }
    }

    fn deliver<S: Sink<N>>(&mut self, envelope: Envelope<N::Msg>, sink: &mut S) {
        let Envelope { from, to, msg, send, .. } = envelope;
        let id = self.emit(Some(to), Some(send), What::Deliver { from, msg: &msg }, sink);
        self.handle(to, id, sink, |state, ctx| state.on_message(ctx, from, msg));
    }

    /// Delivers the first message in the inbox of a slow process, after its service time.
    pub(crate) fn serve<S: Sink<N>>(&mut self, node: NodeId, boots: u32, sink: &mut S) {
        let process = &mut self.processes[node.index()];
        // The message was lost in a crash.
        if process.state.is_none() || process.boots != boots {
            return;
        }

        // After a pause, the service time starts again.
        process.is_serving = false;
        if process.paused {
            return;
        }

        if let Some(envelope) = process.inbox.pop_front() {
            self.deliver(envelope, sink);
        }
        self.serve_next(node);
    }

    /// Starts the service time of the first message in the inbox of a slow process, unless it runs already.
    pub(crate) fn serve_next(&mut self, node: NodeId) {
        let process = &mut self.processes[node.index()];
        if !process.inbox.is_empty() && !process.is_serving {
            process.is_serving = true;
            self.queue.add(self.environment.now + process.service, Job::Serve(node, process.boots));
        }
    }

    fn report_message_fault<S: Sink<N>>(&mut self, rule: RuleId, fault: &Fault, send: EventId, sink: &mut S) {
        let plan = self.environment.plan.clone();
        let event =
            self.emit(None, Some(send), What::Fault { fault, label: plan.rules[rule].name(), ends: false }, sink);
        self.environment.occurrences.push(Occurrence { event, rule, lasting: None });
        self.environment.fired(rule, None);
    }

    pub(crate) fn lose<S: Sink<N>>(&mut self, envelope: Envelope<N::Msg>, reason: LossReason, sink: &mut S) {
        let Envelope { from, to, msg, send, .. } = envelope;
        self.emit(None, Some(send), What::Lost { from, to, reason, msg: &msg }, sink);
    }

    /// Sends on the messages that have waited on links which are open again. None arrives before its own delay has passed.
    pub(crate) fn let_go(&mut self) {
        let Environment { plan, wiring, links, now, .. } = &self.environment;
        if plan.schedule.is_some() {
            return;
        }

        let mut freed: Vec<Envelope<N::Msg>> = Vec::new();
        for envelope in std::mem::take(&mut self.held) {
            if links.get(wiring.index(envelope.from, envelope.to)).is_closed() {
                self.held.push(envelope);
            } else if wiring.keeps_order(envelope.from, envelope.to) {
                freed.insert(position_by_sending(&freed, &envelope), envelope);
            } else {
                freed.push(envelope);
            }
        }

        for mut envelope in freed {
            if envelope.due <= *now && wiring.keeps_order(envelope.from, envelope.to) {
                self.overdue.mark(&mut envelope);
            }
            self.queue.add(envelope.due.max(*now), Job::Deliver(envelope));
        }
    }

    /// Returns the messages that are on their way, in the order in which they were sent.
    pub fn in_flight(&self) -> Vec<InFlight<'_, N>> {
        let mut envelopes: Vec<(&Envelope<N::Msg>, Option<SimTime>)> = Vec::new();
        for (due, job) in self.queue.iter() {
            if let Job::Deliver(envelope) = job {
                envelopes.push((envelope, Some(due.time())));
            } else if let Job::Waited(_, waiting) = job
                && let Waiting::Message(envelope) = &**waiting
            {
                envelopes.push((envelope, None));
            }
        }
        envelopes.extend(
            self.held.iter().chain(self.aside.held.iter().map(|shared| &**shared)).map(|envelope| (envelope, None)),
        );
        for process in &self.processes {
            envelopes.extend(process.inbox.iter().map(|envelope| (envelope, None)));
            for waiting in &process.waiting {
                if let Waiting::Message(envelope) = waiting {
                    envelopes.push((envelope, None));
                }
            }
        }
        // Sort numbers instead of messages, so that the sort is compiled only once, and not for each protocol.
        let numbered = envelopes.iter().enumerate();
        let mut order: Vec<_> = numbered.map(|(index, (envelope, due))| (envelope.send, *due, index)).collect();
        order.sort_unstable();
        let message = |(send, due, index): (EventId, Option<SimTime>, usize)| {
            let Envelope { from, to, msg, .. } = envelopes[index].0;
            InFlight { from: *from, to: *to, msg, send, due }
        };
        order.into_iter().map(message).collect()
    }
}

/// Applies the delays and duplications that rules cause for a message, in the order of the rules.
///
/// They also affect a copy that the link makes by chance. A rule's own copy has the delay that the message has so far, so that later rules
/// can give the two different times.
fn with_faults(mut outcome: LinkOutcome, faults: &[(RuleId, MessageAction)]) -> LinkOutcome {
    let mut fixed_copy = None;
    for (_, action) in faults {
        match *action {
            MessageAction::Delay(span) => {
                outcome.delay = outcome.delay + span;
                outcome.copy = outcome.copy.map(|delay| delay + span);
            }
            MessageAction::Arrive(span) => {
                outcome = LinkOutcome { delay: span, lost: false, copy: outcome.copy.and(Some(span)) }
            }
            MessageAction::Duplicate => fixed_copy = fixed_copy.or(outcome.copy).or(Some(outcome.delay)),
            MessageAction::Drop => {}
        }
    }
    LinkOutcome { copy: fixed_copy.or(outcome.copy), ..outcome }
}

/// Returns the last position in a list at which a message stands before those that were sent later on its link.
fn position_by_sending<M>(list: &[Envelope<M>], envelope: &Envelope<M>) -> usize {
    let from_last = list.iter().enumerate().rev();
    let on_link = from_last.filter(|(_, other)| (other.from, other.to) == (envelope.from, envelope.to));
    let later = on_link.take_while(|(_, other)| other.send > envelope.send);
    later.last().map_or(list.len(), |(position, _)| position)
}

impl Environment {
    /// Returns the arrival time of a message with the delay `span`. On a link that keeps order, it does not arrive before earlier messages.
    #[inline]
    pub(crate) fn arrival(&mut self, index: usize, span: SimSpan) -> SimTime {
        let arrival = self.now + span;
        if self.wiring.link(index).order == Order::Any {
            return arrival;
        }
        let state = self.links.get_mut(index);
        state.last_arrival = state.last_arrival.max(arrival);
        state.last_arrival
    }
}
