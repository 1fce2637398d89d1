//! Records the events of a run as a script, and replays a script.

use super::script::{Act, Cue, Question, RecordedMessage, Script, Taken};
use super::steps::{Choice, MessageSelector, ScheduleStep, TimerSelector};
use crate::network::delivery::Envelope;
use crate::plan::Plan;
use crate::world::World;
use pessimist_node::{Event, EventId, Fault, Kinds, LocalSpan, Node, NodeId, SimTime, Sink, SortedMap, What, digest};
use serde::Serialize;
use std::hash::Hash;
use std::sync::Arc;

/// Maximum number of timers that fire, and of events, while a cluster comes to rest. Our choice: enough for several timeouts and an
/// election. Many protocols never stop by themselves.
pub(super) const RESTING_TIMERS: usize = 100;
pub(super) const RESTING_EVENTS: u32 = 2000;

impl<N: Node> World<N> {
    /// Runs a plan and records its events.
    pub fn written_down(plan: impl Into<Arc<Plan>>, config: N::Config) -> Script {
        let mut world = World::<N>::new(plan, config);
        let mut writer = Writer { cues: Vec::new(), way: SortedMap::new(), arrived: SortedMap::new() };
        world.progress.chosen = Some(Vec::new());
        loop {
            let first = writer.cues.len();
            world.progress.chosen.iter_mut().for_each(Vec::clear);
            let tick = world.next_tick();
            let over = world.step(&mut (&mut writer as &mut dyn Sink<N>));
            if let Some(node) = tick {
                let event = EventId(world.events() - 1);
                writer.cues.push(Cue { act: Act::Tick(node), answers: Vec::new(), event });
            }
            for cue in &mut writer.cues[first..] {
                match &mut cue.act {
                    Act::Synced(node, nth) => *nth = world.processes[node.index()].disk.ended as u32 + 1,
                    Act::Crash(node, survive) => *survive = world.processes[node.index()].disk.survived as u32,
                    _ => {}
                }
            }
            if let (Some(cue), Some(chosen)) = (writer.cues.get_mut(first), &world.progress.chosen) {
                cue.answers.clone_from(chosen);
            }
            if over.is_some() {
                break;
            }
        }
        let schedule = world.environment.plan.schedule.as_ref();
        Script {
            cues: writer.cues,
            tick: schedule.map_or(LocalSpan::seconds(1), |schedule| schedule.tick),
            syncs_at_once: schedule.is_some_and(|schedule| schedule.syncs_at_once),
        }
    }

    /// Returns the node whose clock advances in the next step of the schedule, if the next step is a tick.
    fn next_tick(&self) -> Option<NodeId> {
        let is_booted = self.processes.iter().all(|process| process.boots > 0);
        let step = self.environment.plan.schedule.as_ref().filter(|_| is_booted)?.steps.get(self.progress.next)?;
        if let Choice::Tick(node) = step.choice { Some(node) } else { None }
    }

    /// Replays the events of a script in a world with the plan [`Script::plan`], and skips events that cannot happen. Calls `look` with the
    /// world before each event and after the last.
    pub fn rehearse<S: Sink<N>>(&mut self, cues: &[Cue], sink: &mut S, look: &mut dyn FnMut(&Self)) -> Taken {
        self.run(sink);
        let (mut way, mut asked) = (Way::new(cues), 0);
        let mut taken = Vec::with_capacity(cues.len());
        for cue in cues {
            look(self);
            way.sent(&self.held);
            let step = match &cue.act {
                Act::Deliver(known, stays) => way.look_for(known).map(|(index, selector)| {
                    self.begin_step(&cue.answers);
                    let envelope = if *stays { self.held[index].clone() } else { self.held.remove(index) };
                    if !*stays {
                        way.messages.remove(index);
                    }
                    self.arrive_at_process(envelope, sink);
                    if *stays { Choice::Duplicate(selector) } else { Choice::Deliver(selector) }
                }),
                Act::Expire(node, kind, print) => self.look_for_timer(*node, kind, *print).map(Choice::Expire),
                Act::Synced(node, nth) => Some(Choice::Synced(*node, *nth)),
                Act::Ask(question) => Some(Choice::Ask(question.client)),
                Act::Crash(node, survive) => Some(Choice::Crash(*node, (*survive).min(self.unsynced(*node) as u32))),
                Act::Restart(node) => Some(Choice::Restart(*node)),
                Act::Tick(node) => Some(Choice::Tick(*node)),
            };
            let step = step.map(|choice| ScheduleStep { choice, answers: cue.answers.clone() });
            let is_done = matches!(cue.act, Act::Deliver(..));
            let step = step.filter(|step| is_done || self.take_step(step, sink).is_ok());
            if let Act::Ask(_) = cue.act {
                // If the client could not receive this operation, remove it, so that the client's next operation is the next of the script.
                self.progress.commands.retain(|command| step.is_some() || command.rule != asked);
                asked += 1;
            }
            let events = self.events();
            taken.push(step.map(|step| (step, events)));
        }
        look(self);
        taken
    }

    /// Continues a replay without faults. Nodes that are down restart, messages arrive and syncs end at once, and timers fire when they are
    /// due. With `loses_messages`, the messages that are on their way at the start never arrive.
    pub fn come_to_rest<S: Sink<N>>(&mut self, loses_messages: bool, sink: &mut S) {
        if loses_messages {
            self.held.clear();
        }
        let (most, start, ticks) = (self.events() + RESTING_EVENTS, self.now(), self.progress.ticks.clone());
        let tick = self.plan().schedule.as_ref().map_or(1, |schedule| schedule.tick.0.max(1));
        for node in self.plan().clone().cluster.ids() {
            // This step cannot happen if the node is up.
            _ = self.take_step(&ScheduleStep { choice: Choice::Restart(node), answers: Vec::new() }, sink);
        }
        self.deliver_all(most, sink);
        for _ in 0..RESTING_TIMERS {
            let Some((due, node, slot)) = self.next_timer() else { return };
            self.environment.now = self.now().max(due);
            let passed = u32::try_from(self.now().since(start).0 / tick).unwrap_or(u32::MAX);
            self.progress.ticks = ticks.iter().map(|before| before.saturating_add(passed)).collect();
            self.fire_timer(node, slot, sink);
            self.deliver_all(most, sink);
        }
    }

    /// Returns the time, the node and the slot of the timer that is due first.
    pub(super) fn next_timer(&self) -> Option<(SimTime, NodeId, usize)> {
        let of_node = |node: NodeId| {
            self.processes[node.index()].timers.set().into_iter().map(move |(slot, due)| (due, node, slot))
        };
        self.cluster().ids().flat_map(of_node).min().map(|(due, node, slot)| (due.time(), node, slot))
    }

    /// Lets messages arrive and syncs end, without time passing, until none is left or the run has `most` events.
    fn deliver_all<S: Sink<N>>(&mut self, most: u32, sink: &mut S) {
        while self.events() < most {
            let before = self.events();
            for node in self.plan().clone().cluster.ids() {
                if let Some(sync) = self.processes[node.index()].disk.storage.syncs.first() {
                    self.sync_done(node, sync.id.token, sink);
                }
            }
            for envelope in std::mem::take(&mut self.held) {
                self.arrive_at_process(envelope, sink);
            }
            if self.events() == before {
                return;
            }
        }
    }

    /// Returns the events that can happen next by themselves: arrivals of messages, timers, ends of syncs and restarts. Faults and clock
    /// ticks are not included.
    pub fn possible(&self) -> Vec<Act> {
        let known = |(index, envelope): (usize, &Envelope<N::Msg>)| {
            let Envelope { from, to, msg, .. } = envelope;
            let kind = msg.kind();
            let is_like =
                |other: &&Envelope<N::Msg>| (other.from, other.to) == (*from, *to) && other.msg.kind() == kind;
            let from_last = self.held[index + 1..].iter().filter(is_like).count() as u32;
            RecordedMessage { from: *from, to: *to, kind: kind.to_owned(), print: digest(msg), from_last }
        };
        let mut acts: Vec<Act> =
            self.held.iter().enumerate().map(|envelope| Act::Deliver(known(envelope), false)).collect();
        for node in self.environment.plan.cluster.ids() {
            let process = &self.processes[node.index()];
            acts.extend(
                process.timers.values().map(|timer| Act::Expire(node, timer.kind().to_owned(), digest(timer))),
            );
            acts.extend((1..=process.disk.storage.syncs.len()).map(|nth| Act::Synced(node, nth as u32)));
            if process.state.is_none() {
                acts.push(Act::Restart(node));
            }
        }
        acts
    }

    /// Returns the node's timer with this digest. If there is none, returns the greatest timer of this kind: a timer often
    /// has the number of a request, which changes if an earlier request is left out.
    fn look_for_timer(&self, node: NodeId, kind: &str, print: u64) -> Option<TimerSelector> {
        let of_kind = self.processes[node.index()].timers.values().filter(|timer| timer.kind() == kind);
        let prints: Vec<u64> = of_kind.map(digest).collect();
        let index = prints.iter().position(|other| *other == print).or(prints.len().checked_sub(1))?;
        Some(TimerSelector { node, kind: kind.to_owned(), nth: index as u32 + 1 })
    }
}

/// An index of the messages that are on their way, in which a replay finds them.
struct Way {
    /// The messages, in the order of [`World::held`].
    messages: Vec<IndexedMessage>,
    /// Number of remaining events of the script that need a message with exactly this content.
    wanted: SortedMap<(NodeId, NodeId, u64), usize>,
}

struct IndexedMessage {
    from: NodeId,
    to: NodeId,
    print: u64,
    kind: &'static str,
}

impl Way {
    fn new(cues: &[Cue]) -> Self {
        let mut wanted = SortedMap::new();
        for cue in cues {
            if let Act::Deliver(RecordedMessage { from, to, print, .. }, _) = &cue.act {
                *wanted.entry((*from, *to, *print)).or_default() += 1;
            }
        }
        Way { messages: Vec::new(), wanted }
    }

    /// Adds the messages that were sent since the last call. They are at the end of `held`.
    fn sent<M: Serialize + Hash + Kinds>(&mut self, held: &[Envelope<M>]) {
        let seen = |Envelope { from, to, msg, .. }: &Envelope<M>| IndexedMessage {
            from: *from,
            to: *to,
            print: digest(msg),
            kind: msg.kind(),
        };
        self.messages.extend(held[self.messages.len()..].iter().map(seen));
    }

    /// Returns the position of a message, and its reference in a schedule. Looks for a message with the same content first, and then for
    /// one of the same kind whose content no later event of the script needs.
    fn look_for(&mut self, known: &RecordedMessage) -> Option<(usize, MessageSelector)> {
        let RecordedMessage { from, to, kind, print, from_last } = known;
        if let Some(count) = self.wanted.get_mut(&(*from, *to, *print)) {
            *count -= 1;
        }
        let on_link = |seen: &IndexedMessage| (seen.from, seen.to) == (*from, *to);
        let of_kind = |seen: &IndexedMessage| on_link(seen) && seen.kind == kind;
        let is_free = |seen: &IndexedMessage| {
            self.wanted.get(&(seen.from, seen.to, seen.print)).is_none_or(|count| *count == 0)
        };
        let same = self.messages.iter().position(|seen| seen.print == *print && on_link(seen));
        let index = same.or_else(|| {
            let others = self.messages.iter().enumerate().rev().filter(|(_, seen)| of_kind(seen) && is_free(seen));
            others.map(|(index, _)| index).take(*from_last as usize + 1).last()
        })?;
        let nth = self.messages[..=index].iter().filter(|seen| of_kind(seen)).count() as u32;
        (nth > 0).then(|| (index, MessageSelector { kind: kind.clone(), from: *from, to: *to, nth }))
    }
}

/// An observer that records the events of a run.
struct Writer {
    cues: Vec<Cue>,
    /// The messages on each link that have not arrived: the event that sent each, and its kind.
    way: SortedMap<(NodeId, NodeId), Vec<(EventId, &'static str)>>,
    /// The position in `cues` of each message's last arrival, by the event that sent the message.
    arrived: SortedMap<EventId, usize>,
}

impl Writer {
    fn arrival(&mut self, way: (NodeId, NodeId), send: Option<EventId>, kind: &'static str) -> u32 {
        let Some(send) = send else { return 0 };
        // If a message arrives twice, a copy of it stays on its way until the second arrival.
        if let Some(earlier) = self.arrived.insert(send, self.cues.len())
            && let Act::Deliver(_, stays) = &mut self.cues[earlier].act
        {
            *stays = true;
        }
        let waiting = self.way.entry(way).or_default();
        let Some(index) = waiting.iter().rposition(|(id, _)| *id == send) else { return 0 };
        waiting.remove(index);
        waiting[index..].iter().filter(|(_, other)| *other == kind).count() as u32
    }
}

impl<N: Node> Sink<N> for Writer {
    fn event(&mut self, event: &Event<'_, N>) {
        let act = match (&event.what, event.node) {
            (What::Send { to, msg, .. }, Some(from)) => {
                return self.way.entry((from, *to)).or_default().push((event.id, msg.kind()));
            }
            (What::Deliver { from, msg }, Some(to)) => {
                let kind = msg.kind();
                let from_last = self.arrival((*from, to), event.cause, kind);
                let known =
                    RecordedMessage { from: *from, to, kind: kind.to_owned(), print: digest(*msg), from_last };
                Act::Deliver(known, false)
            }
            (What::TimerFired { timer }, Some(node)) => Act::Expire(node, timer.kind().to_owned(), digest(*timer)),
            (What::SyncDone, Some(node)) => Act::Synced(node, 1),
            (What::Operation { operation, .. }, Some(client)) => Act::Ask(Question {
                client,
                op: operation.op.clone(),
                timeout: operation.timeout,
                retry: operation.retry,
            }),
            (What::Fault { fault: Fault::Crash(node), .. }, _) => Act::Crash(*node, 0),
            (What::Fault { fault: Fault::Restart(node), .. }, _) => Act::Restart(*node),
            _ => return,
        };
        self.cues.push(Cue { act, answers: Vec::new(), event: event.id });
    }
}
