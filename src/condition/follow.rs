//! Follows conditions through a run. A judge passes only the events. An observer that has the protocol adds states and messages.

use crate::evaluation::Evaluation;
use crate::known::Subject;
use crate::syntax::Statement;
use crate::tracker::Tracker;
use crate::world::{Constants, Value};
use crate::{Condition, Data, Evidence, Known, Need, Number, Possible};
use pessimist_node::{
    Badge, Cluster, Datum, Event, EventId, Fact, Fault, Log, Node, NodeId, Operation, SimTime, SortedSet, What,
    starts_late,
};
use std::sync::Arc;

/// The values of a moment that no fact shows.
pub trait Source {
    fn time(&self) -> SimTime;

    fn measure(&self, _name: &str) -> Option<u64> {
        None
    }
}

impl Source for SimTime {
    fn time(&self) -> SimTime {
        *self
    }
}

/// A moment from which on a condition is true, false or unknown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The last event of this moment.
    pub event: EventId,
    pub time: SimTime,
    /// Whether the condition is true; `None` if it is unknown.
    pub holds: Option<bool>,
    /// The values of everything in the condition: `anna = 30, ben = 70`.
    pub values: Arc<str>,
}

/// The result of judging a condition after each step of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observed {
    pub condition: Arc<Condition>,
    /// The moments at which it becomes true, false or unknown, or the description of a mistake in it. The first step is the start of the
    /// run. Unless the condition is true at the end, the last step has its last values.
    pub steps: Result<Vec<Step>, String>,
    pub evidence: Evidence,
    /// For a [count](Condition::parse_count), its value at the end of the run.
    pub last_count: Option<Number>,
}

impl Observed {
    /// Returns the needs that have come up from the event `from` on, the most serious first.
    pub fn needs(&self, from: EventId) -> Vec<Need> {
        self.evidence.needs(&self.condition, from)
    }
}

#[derive(Clone, Debug)]
pub struct Follower {
    cluster: Cluster,
    known: Known,
    timelines: Vec<Timeline>,
    /// The state of each node as a record; `None` if states are not known.
    states: Vec<Data>,
    /// The nodes whose states or facts have changed since the timelines got them.
    stale: SortedSet<NodeId>,
    /// The number of nodes that have not booted yet. The first boots of all nodes count as one step.
    unborn: usize,
    last_boot: Option<EventId>,
}

#[derive(Clone, Debug)]
struct Timeline {
    condition: Arc<Condition>,
    tracker: Tracker,
    steps: Log<Step>,
    /// The last moment at which a value in the condition has changed.
    touched: (EventId, SimTime),
    evidence: Evidence,
}

impl Follower {
    pub fn new(cluster: &Cluster, conditions: &[Arc<Condition>]) -> Self {
        let timeline = |condition: &Arc<Condition>| Timeline {
            condition: condition.clone(),
            tracker: Tracker::new(cluster, condition),
            steps: Log::new(),
            touched: (EventId(0), SimTime::ZERO),
            evidence: Evidence::new(condition),
        };

        let mut known = Known::new(cluster, conditions);
        let (late, early): (Vec<NodeId>, Vec<NodeId>) = cluster.ids().partition(|node| starts_late(cluster, *node));
        for node in late {
            known.crash(node);
        }

        Follower {
            cluster: cluster.clone(),
            known,
            timelines: conditions.iter().map(timeline).collect(),
            states: vec![Data::None; cluster.len()],
            stale: cluster.ids().collect(),
            unborn: early.len(),
            last_boot: None,
        }
    }

    pub fn known(&self) -> &Known {
        &self.known
    }

    pub fn conditions(&self) -> impl Iterator<Item = &Arc<Condition>> {
        self.timelines.iter().map(|timeline| &timeline.condition)
    }

    pub fn state(&self, node: NodeId) -> &Data {
        &self.states[node.index()]
    }
}

// The events of a run.
impl Follower {
    pub fn event<N: Node>(&mut self, event: &Event<'_, N>, source: &dyn Source) {
        match event.what {
            What::Boot { .. } => self.last_boot = Some(event.id),
            What::Send { .. } | What::Lost { .. } | What::Fault { .. } => {}
            What::Fact(_) if event.cause.is_some() && event.cause == self.last_boot => {}
            _ => self.end_first_boots(),
        }

        match (&event.what, event.node) {
            (What::Fact(fact), Some(node)) => self.fact(event.time, node, fact),
            (What::Boot { .. }, Some(node)) => self.boot(node),
            (What::Operation { operation, label }, _) => self.operation(operation, *label, source),
            (What::Fault { fault, label, ends }, _) => self.fault(fault, label.filter(|_| !ends), source),
            _ => {}
        }

        if let What::Operation { label: Some(_), .. } | What::Fault { label: Some(_), .. } = event.what {
            self.refresh(event.id, source);
        }
    }

    /// Records that something else than a boot has happened, so that conditions do not wait for the other nodes.
    pub fn end_first_boots(&mut self) {
        self.unborn = 0;
    }

    /// Returns whether the nodes are still in their first boots at this time.
    pub fn is_booting(&self, time: SimTime) -> bool {
        self.unborn > 0 && time == SimTime::ZERO
    }

    pub fn boot(&mut self, node: NodeId) {
        self.unborn = self.unborn.saturating_sub(1);
        self.known.boot(node);
        self.touch(node);
    }

    pub fn fact(&mut self, time: SimTime, node: NodeId, fact: &Fact) {
        self.known.fact(time, node, fact);
        self.touch(node);
    }

    pub fn badge(&mut self, node: NodeId, badge: &Badge) {
        if self.known.badge(node, badge) {
            self.touch(node);
        }
    }

    pub fn operation(&mut self, operation: &Operation, label: Option<&str>, source: &dyn Source) {
        self.known.operation(operation);
        self.begin(label, source);
    }

    /// Adds a fault, or the end of one. `label` is that of a fault that begins.
    pub fn fault(&mut self, fault: &Fault, label: Option<&str>, source: &dyn Source) {
        self.known.fault(fault);
        if let Fault::Crash(node) | Fault::Pause(node) | Fault::Resume(node) = fault {
            self.touch(*node);
        }
        self.begin(label, source);
    }

    pub fn set_state(&mut self, node: NodeId, record: Data) {
        self.states[node.index()] = record;
        self.stale.insert(node);
    }

    pub fn set_messages(&mut self, messages: &[Possible]) {
        for timeline in &mut self.timelines {
            let kinds = timeline.condition.kinds();
            let own = messages.iter().filter(|it| kinds.iter().any(|(kind, _)| *kind == it.message.kind));
            timeline.tracker.set_messages(own.cloned().collect());
        }
    }

    fn touch(&mut self, node: NodeId) {
        if self.known.has_node_facts() {
            self.stale.insert(node);
        }
    }

    /// Records the values from which changes count, at a moment with a label.
    fn begin(&mut self, label: Option<&str>, source: &dyn Source) {
        let Some(label) = label else { return };
        self.pass_values(source);
        for Timeline { condition, tracker, .. } in &mut self.timelines {
            for (index, (_, operand)) in condition.starts.iter().enumerate().filter(|(_, it)| *it.0.text == *label) {
                let start = match Evaluation::new(&mut tracker.world, &mut Constants).cases(operand).pop() {
                    Some((_, Value::Is(value))) => value,
                    // A value that does not exist yet counts as 0.
                    _ => Data::Stored(Datum::Absent),
                };
                tracker.set_start(index, start);
            }
        }
    }

    /// Gives each tracker the present values.
    fn pass_values(&mut self, source: &dyn Source) {
        for timeline in &mut self.timelines {
            timeline.take_values(&self.known, &self.states, &self.stale, source);
        }
        self.stale.clear();
    }
}

// The results.
impl Follower {
    /// Judges the conditions at the end of a step, whose last event this is.
    pub fn settle(&mut self, event: EventId, source: &dyn Source) {
        if self.is_booting(source.time()) {
            return;
        }
        self.pass_values(source);
        for timeline in &mut self.timelines {
            timeline.settle(event, source.time());
        }
    }

    /// Records the present values of the conditions that stay false, because claims can count from this moment on.
    pub fn refresh(&mut self, event: EventId, source: &dyn Source) {
        self.pass_values(source);
        for timeline in &mut self.timelines {
            let is_false = timeline.steps.last().is_some_and(|last| last.holds == Some(false));
            if is_false && timeline.condition.holds(&mut timeline.tracker.world) == Some(false) {
                let step = timeline.step(event, source.time(), Some(false));
                timeline.steps.push(step);
            }
        }
    }

    /// Returns whether a condition, given by its index, was true at the end of the last step; `None` if it was unknown.
    pub fn holds(&self, index: usize) -> Option<bool> {
        self.timelines[index].tracker.holds()
    }

    /// Returns the result for a condition if the run ends with this event.
    pub fn observed(&self, index: usize, event: EventId, source: &dyn Source) -> Observed {
        let mut timeline = self.timelines[index].clone();
        timeline.take_values(&self.known, &self.states, &self.stale, source);
        timeline.settle(event, source.time());

        // A condition that is still not true can have other values by now.
        let mut steps: Vec<Step> = timeline.steps.iter().cloned().collect();
        let (holds, (event, time)) = (timeline.tracker.holds(), timeline.touched);
        if holds != Some(true) && steps.last().is_none_or(|step| step.event <= event) {
            steps.push(timeline.step(event, time, holds));
        }

        timeline.evidence.add_declared(&timeline.condition, &self.known);
        let last_count = timeline.count();
        Observed { condition: timeline.condition, steps: Ok(steps), evidence: timeline.evidence, last_count }
    }

    /// Returns everything that has a value in a condition, as it is written and with its present value. Of the nodes that a variable
    /// stands for, those without such a value are left out.
    pub fn values(&mut self, index: usize, source: &dyn Source) -> Vec<(String, Option<String>)> {
        self.pass_values(source);
        let Timeline { condition, tracker, .. } = &self.timelines[index];
        let in_words = |value: Option<&Data>| value.map(|value| value.words(&self.cluster));

        let subjects = condition.subjects.iter().zip(&tracker.world.subjects);
        let mut values: Vec<_> = subjects
            .map(|((_, span), it)| (condition.text[span.clone()].to_owned(), in_words(it.as_ref())))
            .collect();
        for (nodes, name) in &condition.fields {
            for node in nodes.iter() {
                let path = format!("{}.{}", self.cluster.name(*node), name.text);
                let value = in_words(tracker.node(*node).field_of_node(&name.text, &self.cluster));
                if (value.is_some() || nodes.len() == 1) && values.iter().all(|(known, _)| *known != path) {
                    values.push((path, value));
                }
            }
        }
        values
    }
}

impl Timeline {
    fn take_values(&mut self, known: &Known, states: &[Data], stale: &SortedSet<NodeId>, source: &dyn Source) {
        for node in stale.iter().filter(|_| self.condition.reads_states()) {
            self.tracker.set_node(*node, known.complete(*node, &states[node.index()], &self.condition));
        }
        for (index, (subject, _)) in self.condition.subjects.iter().enumerate() {
            let value = match subject {
                Subject::Time => Some(Data::Time(source.time().0.into())),
                Subject::Measure(name) => source.measure(name).map(Data::whole),
                _ => known.value(subject),
            };
            self.tracker.set_subject(index, value);
        }
    }

    fn settle(&mut self, event: EventId, time: SimTime) {
        if !self.tracker.update() {
            return;
        }
        self.touched = (event, time);
        self.evidence.advance(event, self.tracker.requirements());

        let holds = self.tracker.holds();
        if self.steps.last().is_none_or(|last| last.holds != holds) {
            let step = self.step(event, time, holds);
            self.steps.push(step);
        }
    }

    /// Returns the number on the left side, if the condition is a single comparison.
    fn count(&mut self) -> Option<Number> {
        let Statement::Compare(comparison) = &self.condition.statement else { return None };
        match Evaluation::new(&mut self.tracker.world, &mut Constants).cases(&comparison.left).pop()? {
            (_, Value::Is(value)) => value.number(),
            _ => None,
        }
    }

    fn step(&mut self, event: EventId, time: SimTime, holds: Option<bool>) -> Step {
        let values = self.condition.witnesses_with_values(&mut self.tracker.world).join(", ").into();
        Step { event, time, holds, values }
    }
}
