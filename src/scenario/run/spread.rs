//! The experiments behind the origin of a value: repeats a part of a run with other operations, and finds what differs.

use super::runner::caught;
use super::work::Work;
use pessimist_explain::Spread;
use pessimist_kernel::{Replacement, World};
use pessimist_node::{
    Datum, Event, EventId, Fact, Kinds, Node, NodeId, Op, OperationId, Outcome, SimTime, Sink, What,
};
use pessimist_trace::Trace;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::mem::discriminant;

/// Runs two copies of a world side by side up to an event, one of them with other operations. Returns `None` if they take different steps.
pub(super) fn spread<N: Node>(
    mut world: World<N>,
    last: EventId,
    replacements: Vec<Replacement>,
    work: &Work,
) -> Option<Spread> {
    let mut changed = world.clone();
    changed.replace_operations(replacements);
    let mut spread = Spread::default();
    let mut differs = vec![false; world.cluster().len()];
    while world.events() <= last.0 && !work.is_stopped() {
        let ours = Step::take(&mut world, last)?;
        let theirs = Step::take(&mut changed, last).filter(|theirs| theirs.shapes == ours.shapes)?;
        let contents = ours.contents.iter().zip(&theirs.contents);
        spread.events.extend(contents.filter(|(one, other)| one != other).map(|(one, _)| one.0));
        for (handler, node) in ours.handlers {
            let did_differ = std::mem::replace(&mut differs[node.index()], world.node(node) != changed.node(node));
            spread.learned.extend((differs[node.index()] && !did_differ).then_some(handler));
        }
        spread.fact = theirs.fact;
    }
    Some(spread)
}

/// The events of one step up to the last one of an experiment, as hashes.
struct Step {
    last: EventId,
    /// Everything about each event but its content.
    shapes: Vec<u64>,
    /// The content of each delivery and fact.
    contents: Vec<(EventId, u64)>,
    handlers: Vec<(EventId, NodeId)>,
    /// The fact of the last event.
    fact: Option<Fact>,
}

impl Step {
    /// Returns `None` if the run ends or the protocol's code fails.
    fn take<N: Node>(world: &mut World<N>, last: EventId) -> Option<Step> {
        let mut step = Step { last, shapes: Vec::new(), contents: Vec::new(), handlers: Vec::new(), fact: None };
        let over = caught(|| world.step(&mut (&mut step as &mut dyn Sink<N>))).ok()?;
        (over.is_none() || world.events() > last.0).then_some(step)
    }
}

fn hash_of(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

impl<N: Node> Sink<N> for Step {
    fn event(&mut self, event: &Event<'_, N>) {
        if event.id > self.last {
            return;
        }
        let detail = match event.what {
            What::Send { to, msg, .. } => hash_of((to, msg.kind())),
            What::Deliver { msg, .. } => {
                self.contents.push((event.id, hash_of(msg)));
                0
            }
            What::Fact(fact) => {
                self.contents.push((event.id, hash_of(fact)));
                self.fact = (event.id == self.last).then(|| fact.clone());
                hash_of((fact.kind().name(), fact.operation()))
            }
            _ => 0,
        };
        self.shapes.push(hash_of((event.time, event.node, event.cause, discriminant(&event.what), detail)));
    }

    fn state(&mut self, id: EventId, node: NodeId, _: Option<&N>) {
        self.handlers.push((id, node));
    }
}

/// Runs a new world, and returns the answer to an operation of a trace if it succeeds. Returns `None` if the operation begins at another
/// time or after another number of losses, because chance could then be the reason for another answer.
pub(super) fn answer<N: Node>(mut world: World<N>, trace: &Trace, id: OperationId, work: &Work) -> Option<Datum> {
    let asked = trace.operation_by_id(id)?;
    let losses = trace.ids().filter(|id| *id < asked.event && trace.loss(*id).is_some()).count();
    let question = (&asked.operation.op, trace.record(asked.event).time(), losses);
    let events = 2 * trace.len() as u32;
    let mut listener = Listener { id, question, losses: 0, is_asked: false, answer: None };
    let ran = caught(|| {
        while listener.answer.is_none() && world.events() < events && !work.is_stopped() {
            if world.step(&mut (&mut listener as &mut dyn Sink<N>)).is_some() {
                break;
            }
        }
    });
    ran.ok().and(listener.answer)
}

struct Listener<'a> {
    id: OperationId,
    /// The operation in the trace, its time, and the number of losses before it.
    question: (&'a Op, SimTime, usize),
    losses: usize,
    /// Whether the operation of this number is still the same one.
    is_asked: bool,
    answer: Option<Datum>,
}

impl<N: Node> Sink<N> for Listener<'_> {
    fn event(&mut self, event: &Event<'_, N>) {
        match event.what {
            What::Operation { operation, .. } if operation.id == self.id => {
                self.is_asked = (&operation.op, event.time, self.losses) == self.question
            }
            What::Lost { .. } => self.losses += 1,
            What::Fact(Fact::Returned { operation, outcome: Outcome::Ok(value) })
                if self.is_asked && *operation == self.id =>
            {
                self.answer = Some(value.clone());
            }
            _ => {}
        }
    }
}
