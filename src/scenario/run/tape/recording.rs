//! Repeats a run or a part of it, and records its tape.

use super::{Details, Input, Machine, Recording};
use pessimist_explain::{Tape, TapedStep};
use pessimist_kernel::{HandlerCall, World};
use pessimist_node::{Disk, Effect, Event, EventId, Node, NodeId, Sink, SortedMap, What};
use std::ops::Range;
use std::sync::{Arc, OnceLock};

/// Records the steps among these events. `world` must not be past the first of them.
pub fn record<N: Node>(mut world: World<N>, config: &N::Config, events: Range<u32>) -> Arc<dyn Tape> {
    while world.events() < events.start && world.over().is_none() {
        world.step(&mut (&mut () as &mut dyn Sink<N>));
    }

    let cluster = world.cluster().clone();
    let mut recorder = Recorder {
        machines: cluster.ids().map(|node| Machine::from_world(&world, node)).collect(),
        waiting: vec![Vec::new(); cluster.len()],
        seen: Vec::new(),
        tape: Recording {
            cluster,
            config: config.clone(),
            steps: Vec::new(),
            details: Vec::new(),
            sources: SortedMap::new(),
        },
    };

    world.take_calls();
    while world.events() < events.end {
        let over = world.step(&mut (&mut recorder as &mut dyn Sink<N>));
        recorder.add(world.take_calls());
        if over.is_some() {
            break;
        }
    }
    Arc::new(recorder.tape)
}

struct Recorder<N: Node> {
    tape: Recording<N>,
    machines: Vec<Machine<N>>,
    /// For each node, the outputs that have no event yet, because they wait for a sync. Each has the index of its step.
    waiting: Vec<Vec<(usize, Effect<N>)>>,
    /// The events of the world's current step.
    seen: Vec<(EventId, NodeId, Seen<N>)>,
}

enum Seen<N: Node> {
    /// With the state after its handler.
    Input(Input<N>, Option<Arc<N>>),
    /// With its cause.
    Output(Effect<N>, Option<EventId>),
}

impl<N: Node> Sink<N> for Recorder<N> {
    fn event(&mut self, event: &Event<'_, N>) {
        let seen = match event.what {
            What::Boot { disk, .. } => Seen::Input(Input::Boot(Some(Arc::new(disk.clone()))), None),
            What::Deliver { from, msg } => Seen::Input(Input::Message(from, msg.clone()), None),
            What::TimerFired { timer } => Seen::Input(Input::Timer(timer.clone()), None),
            What::Operation { operation, .. } => Seen::Input(Input::Operation(operation.clone()), None),
            What::Send { to, msg, .. } => Seen::Output(Effect::Send { to, msg: msg.clone() }, event.cause),
            What::Fact(fact) => Seen::Output(Effect::Observe(fact.clone()), event.cause),
            _ => return,
        };
        if let Some(node) = event.node {
            self.seen.push((event.id, node, seen));
        }
    }

    fn state(&mut self, id: EventId, _: NodeId, state: Option<&N>) {
        if let Some((event, _, Seen::Input(_, after))) = self.seen.last_mut()
            && *event == id
        {
            *after = state.cloned().map(Arc::new);
        }
    }
}

impl<N: Node> Recorder<N> {
    fn add(&mut self, calls: Vec<HandlerCall<N>>) {
        let mut calls = calls.into_iter();
        for (event, node, seen) in std::mem::take(&mut self.seen) {
            match seen {
                Seen::Output(effect, cause) => self.add_output(event, node, effect, cause),
                Seen::Input(input, state) => {
                    if let Some(call) = calls.next() {
                        self.add_step(event, node, input, state, call);
                    }
                }
            }
        }
    }

    fn add_step(
        &mut self,
        event: EventId,
        node: NodeId,
        mut input: Input<N>,
        state: Option<Arc<N>>,
        call: HandlerCall<N>,
    ) {
        if let Input::Boot(Some(disk)) = &input {
            self.waiting[node.index()].clear();
            self.machines[node.index()].disk = disk.clone();
            if self.mark_lost_writes(node, disk) {
                input = Input::Boot(None);
            }
        }

        let machine = &mut self.machines[node.index()];
        let before = machine.clone();
        let mut writes = Vec::new();
        for effect in &call.effects {
            if let Effect::Write(write) = effect {
                writes.push(write.clone());
            }
        }
        let outputs = machine.settle(&input, call.effects, usize::MAX);
        if machine.state != state {
            machine.state = state;
        }

        for output in outputs {
            self.waiting[node.index()].push((self.tape.steps.len(), output));
        }
        self.tape.steps.push(TapedStep { event, node, outputs: Vec::new(), changes_node: *machine != before });
        let (clock, chosen, after) = (call.clock, call.chosen, machine.clone());
        self.tape.details.push(Details {
            input,
            clock,
            chosen,
            outputs: Vec::new(),
            before,
            after,
            changes: OnceLock::new(),
            writes,
            durable: usize::MAX,
        });
    }

    /// Marks the writes that are not on the disk of a restarted node. Returns false if no write has left this disk.
    fn mark_lost_writes(&mut self, node: NodeId, disk: &Arc<N::Disk>) -> bool {
        let Recording { steps, details, .. } = &mut self.tape;
        let mut lost: Vec<usize> = Vec::new();
        for index in (0..steps.len()).rev().filter(|index| steps[*index].node == node) {
            if let Some(durable) = details[index].writes_up_to(disk) {
                details[index].durable = durable;
                for index in lost {
                    details[index].durable = 0;
                    details[index].before.disk = disk.clone();
                }
                return true;
            }
            if matches!(details[index].input, Input::Boot(_)) {
                break;
            }
            lost.push(index);
        }
        false
    }

    fn add_output(&mut self, event: EventId, node: NodeId, effect: Effect<N>, cause: Option<EventId>) {
        let Recording { steps, details, sources, .. } = &mut self.tape;
        let waiting = &mut self.waiting[node.index()];
        let at_once = waiting.iter().position(|(step, it)| Some(steps[*step].event) == cause && *it == effect);
        let Some(found) = at_once.or_else(|| waiting.iter().position(|(_, it)| *it == effect)) else { return };

        let (step, _) = waiting.remove(found);
        sources.insert(event, (step, steps[step].outputs.len()));
        steps[step].outputs.push(event);
        details[step].outputs.push(effect);
    }
}

impl<N: Node> Details<N> {
    /// Returns the number of its writes that give this disk. A crash can fall between two syncs of one step.
    fn writes_up_to(&self, wanted: &N::Disk) -> Option<usize> {
        if *self.after.disk == *wanted {
            return Some(usize::MAX);
        }
        let mut disk = self.before.disk.clone();
        for (index, write) in self.writes.iter().enumerate() {
            Arc::make_mut(&mut disk).apply(write.clone());
            if *disk == *wanted {
                return Some(index + 1);
            }
        }
        None
    }
}
