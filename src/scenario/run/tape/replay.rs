//! Takes some steps of a tape again. Each handler gets the clock and the random choices that it had in the run.

use super::{Details, Input, Machine, Recording};
use crate::run::runner::caught;
use pessimist_explain::{Likeness, Replay};
use pessimist_node::{Ctx, Effect, EventId, Kinds, Node, NodeId, in_run};
use pessimist_trace::{Change, changes};
use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

/// Calls a function, and also returns if that panics. A web page needs it, because its panics abort: without some of its steps, a
/// correct node can fail an assertion.
pub static TRIAL_GUARD: OnceLock<fn(&mut dyn FnMut())> = OnceLock::new();

pub(super) struct Trial<'a, N: Node> {
    tape: &'a Recording<N>,
    start: usize,
    /// `None` until a node's first step.
    machines: Vec<Option<Machine<N>>>,
    /// The messages of this trial, each with the recorded send whose place it takes.
    sent: Vec<(EventId, N::Msg)>,
}

impl<'a, N: Node> Trial<'a, N> {
    pub fn new(tape: &'a Recording<N>, start: usize) -> Self {
        Trial { tape, start, machines: vec![None; tape.cluster.len()], sent: Vec::new() }
    }

    /// Returns a node as it was at the start of the trial, or else after its first boot.
    fn at_start(&self, node: NodeId) -> Option<Machine<N>> {
        let offset = self.tape.steps[self.start..].iter().position(|step| step.node == node)?;
        let Details { before, after, .. } = &self.tape.details[self.start + offset];
        Some(if before.state.is_some() { before } else { after }.clone())
    }

    /// Calls the handler of a step, and returns its effects.
    fn call(&self, step: usize, machine: &mut Machine<N>, message: Option<&N::Msg>) -> Option<Vec<Effect<N>>> {
        let Details { input, clock, chosen, .. } = &self.tape.details[step];
        let mut chosen = chosen.iter();
        let mut choose = |bound: u32| chosen.next().map_or(0, |it| (*it).min(bound - 1));
        let mut effects = Vec::new();
        let ctx =
            &mut in_run(Ctx::new(self.tape.steps[step].node, &self.tape.cluster, *clock, &mut effects, &mut choose));

        let state = Arc::make_mut(machine.state.as_mut()?);
        match input {
            Input::Boot(disk) => {
                machine.disk = disk.as_ref().unwrap_or(&machine.disk).clone();
                *state = N::boot(ctx, &self.tape.config, &machine.disk);
            }
            Input::Message(from, recorded) => state.on_message(ctx, *from, message.unwrap_or(recorded).clone()),
            Input::Timer(timer) => state.on_timer(ctx, timer.clone()),
            Input::Operation(operation) => state.on_request(ctx, operation.clone()),
        }
        Some(effects)
    }

    /// Pairs the outputs of a step with the recorded ones: first the equal ones, then those of the same kind.
    fn compare(&mut self, step: usize, outputs: Vec<Effect<N>>) -> Vec<Likeness> {
        // A step can have hundreds of outputs, and mostly the first one fits.
        let mut outputs = VecDeque::from(outputs);
        let recorded = &self.tape.details[step].outputs;
        let mut result = vec![Likeness::Missing; recorded.len()];
        for likeness in [Likeness::Same, Likeness::Alike] {
            for (index, recorded) in recorded.iter().enumerate() {
                if result[index] != Likeness::Missing {
                    continue;
                }
                let fits =
                    |it: &Effect<N>| if likeness == Likeness::Same { it == recorded } else { is_alike(it, recorded) };
                let Some(found) = outputs.iter().position(fits) else { continue };
                result[index] = likeness;
                if let Some(Effect::Send { msg, .. }) = outputs.remove(found) {
                    self.sent.push((self.tape.steps[step].outputs[index], msg));
                }
            }
        }
        result
    }
}

impl<N: Node> Replay for Trial<'_, N> {
    fn take(&mut self, step: usize, send: Option<EventId>) -> Option<Vec<Likeness>> {
        let node = self.tape.steps[step].node;
        let Details { input, durable, .. } = &self.tape.details[step];
        let message = match send {
            Some(send) => Some(&self.sent.iter().rfind(|(event, _)| *event == send)?.1),
            None => None,
        };
        let mut machine = self.machines[node.index()].take().or_else(|| self.at_start(node))?;
        if matches!(input, Input::Timer(timer) if machine.timers.binary_search(timer).is_err()) {
            self.machines[node.index()] = Some(machine);
            return None;
        }

        let mut outputs = None;
        guarded(&mut || {
            outputs = self.call(step, &mut machine, message).map(|effects| machine.settle(input, effects, *durable));
        });
        if outputs.is_none() {
            // The node takes no further step. After an abort, its state can be half changed, and must not be dropped.
            let failed = std::mem::replace(&mut machine, Machine { state: None, ..self.at_start(node)? });
            if cfg!(panic = "abort") {
                std::mem::forget(failed);
            }
        }
        self.machines[node.index()] = Some(machine);
        Some(self.compare(step, outputs?))
    }

    fn differences(&self, step: usize) -> Vec<Change> {
        let machine = &self.machines[self.tape.steps[step].node.index()];
        match (&self.tape.details[step].after.state, machine) {
            (Some(recorded), Some(Machine { state: Some(state), .. })) => {
                changes::<N>(recorded, state, &self.tape.cluster)
            }
            _ => Vec::new(),
        }
    }
}

fn guarded(work: &mut dyn FnMut()) {
    _ = caught(|| match TRIAL_GUARD.get() {
        Some(guard) => guard(work),
        None => work(),
    });
}

fn is_alike<N: Node>(one: &Effect<N>, other: &Effect<N>) -> bool {
    match (one, other) {
        (Effect::Send { to, msg }, Effect::Send { to: same, msg: other }) => to == same && msg.kind() == other.kind(),
        (Effect::Observe(one), Effect::Observe(other)) => {
            (one.kind(), one.operation()) == (other.kind(), other.operation())
        }
        _ => false,
    }
}
