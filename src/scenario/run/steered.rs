//! A run in time that a hunt steers step by step, and that it can copy at any point. This hides the protocol's types from the hunt.

use super::outline::{Outline, mix, mix_text, outline, text_hash};
use super::runner::{CheckedRun, Failure};
use super::running::Running;
use pessimist_check::Judge;
use pessimist_kernel::{Fate, Plan, Rule, RuleId};
use pessimist_node::{Event, EventId, Fact, Kinds, Node, NodeId, SimTime, Sink, SortedMap, What};

pub trait SteeredRun: Send + Sync {
    /// Returns a copy that goes on independently.
    fn fork(&self) -> Box<dyn SteeredRun>;

    fn plan(&self) -> &Plan;

    fn now(&self) -> SimTime;

    /// Returns the time of the next step, or the end of time.
    fn next_time(&self) -> SimTime;

    /// Returns the message whose arrival is the next step. No message is returned twice.
    fn next_arrival(&mut self) -> Option<Arrival>;

    /// Decides about the message that `next_arrival` has just returned.
    fn decide(&mut self, fate: Fate);

    /// Lets a held message or a copy arrive at a time.
    fn release(&mut self, message: &Arrival, time: SimTime);

    /// Adds a rule that applies once, at a time before the next step.
    fn add(&mut self, rule: Rule);

    /// Stops a repeating rule.
    fn stop(&mut self, rule: RuleId);

    /// Judges conditions about states and messages only in the last state, which is much faster.
    fn skip_formulas(&mut self);

    /// Executes the next event and its effects. `None` if the run has ended. It panics if the protocol does.
    fn step(&mut self) -> Option<Stepped>;

    fn is_up(&self, node: NodeId) -> bool;

    /// Returns the outline of a node's state, which is empty while the node is down.
    fn outline(&self, node: NodeId) -> Outline;

    fn has_read_clock(&self) -> bool;

    /// Returns the judge of the events so far. It has not seen conditions about states and messages.
    fn judge(&self) -> &Judge;

    /// Returns the result that `finish` would, and lets the run go on.
    fn judge_so_far(&self) -> Result<CheckedRun, Failure>;

    fn finish(self: Box<Self>) -> Result<CheckedRun, Failure>;
}

/// A message, with all that a scenario needs to name it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    pub from: NodeId,
    pub to: NodeId,
    pub kind: &'static str,
    pub kind_hash: u64,
    /// Its position among the messages of this kind on its link, from 1.
    pub nth: u32,
    pub sent: SimTime,
    send: EventId,
}

/// The summary of a step. It leaves out notes, so that printing does not change a hunt.
#[derive(Clone, Copy, Debug, Default)]
pub struct Stepped {
    /// The node that has acted, if any has.
    pub node: Option<NodeId>,
    /// The set of the kinds of its input, its messages and its facts, as a Bloom filter.
    pub kind: u64,
    pub events: u32,
    /// Whether it ends a sync or loses a message. Then no handler runs, and the node's state stays as it is.
    pub is_passive: bool,
}

pub(super) struct Steered<N: Node> {
    running: Running<N>,
    seen: Seen,
}

#[derive(Clone, Default)]
struct Seen {
    step: Stepped,
    /// For each node, the kind of the step that waits for its disk.
    syncing: SortedMap<NodeId, u64>,
    /// The number of messages so far, by a hash of their link and kind.
    sent: SortedMap<u64, u32>,
    /// The messages that have not reached the end of their link.
    flying: SortedMap<EventId, Arrival>,
}

impl<N: Node> Sink<N> for Seen {
    fn event(&mut self, event: &Event<'_, N>) {
        let kind = match (&event.what, event.node) {
            (What::Fact(Fact::Note(_)), _) => return,
            (What::Fact(fact), _) => mix(1, fact.kind() as u64),
            (What::Deliver { msg, .. }, _) => mix_text(2, msg.kind()),
            (What::TimerFired { timer }, _) => mix_text(3, timer.kind()),
            (What::Send { to, msg, .. }, Some(from)) => {
                let name = msg.kind();
                let kind_hash = text_hash(name);
                let kind = mix(4, kind_hash);
                let nth = self.sent.entry(mix(mix(kind, from.index() as u64), to.index() as u64)).or_default();
                *nth += 1;
                if from != *to {
                    let message =
                        Arrival { from, to: *to, kind: name, kind_hash, nth: *nth, sent: event.time, send: event.id };
                    self.flying.insert(event.id, message);
                }
                kind
            }
            (What::SyncDone, Some(node)) => {
                self.step.kind |= self.syncing.remove(&node).unwrap_or(0);
                5
            }
            (What::Operation { .. }, _) => 6,
            (What::Lost { .. }, _) => {
                event.cause.and_then(|send| self.flying.remove(&send));
                7
            }
            _ => 7,
        };
        self.step.node = self.step.node.or(event.node);
        match event.what {
            What::SyncDone | What::Lost { .. } if self.step.events == 0 => self.step.is_passive = true,
            // A rule can react to the step's events.
            What::Fault { .. } | What::Operation { .. } => self.step.is_passive = false,
            _ => {}
        }
        self.step.events += 1;
        self.step.kind |= bits(kind);
    }
}

/// Returns the two bits that stand for a kind of event in the kind of a step.
fn bits(kind: u64) -> u64 {
    let hash = mix(0, kind);
    1 << (hash % 64) | 1 << (hash >> 58)
}

impl<N: Node> Steered<N> {
    pub fn new(mut running: Running<N>) -> Self {
        running.world.keep_open();
        Steered { running, seen: Seen::default() }
    }
}

impl<N: Node> SteeredRun for Steered<N> {
    fn fork(&self) -> Box<dyn SteeredRun> {
        Box::new(Steered { running: self.running.fork(), seen: self.seen.clone() })
    }

    fn plan(&self) -> &Plan {
        self.running.world.plan()
    }

    fn now(&self) -> SimTime {
        self.running.world.now()
    }

    fn next_time(&self) -> SimTime {
        self.running.world.next_time().expect("the run is kept open")
    }

    fn next_arrival(&mut self) -> Option<Arrival> {
        self.seen.flying.remove(&self.running.world.next_arrival()?)
    }

    fn decide(&mut self, fate: Fate) {
        self.running.world.decide(fate);
    }

    fn release(&mut self, message: &Arrival, time: SimTime) {
        self.running.world.release(message.send, time);
    }

    fn add(&mut self, rule: Rule) {
        self.running.world.add_rule(rule);
    }

    fn stop(&mut self, rule: RuleId) {
        self.running.world.stop_rule(rule);
    }

    fn skip_formulas(&mut self) {
        self.running.follows_formulas = false;
    }

    fn step(&mut self) -> Option<Stepped> {
        let over = self.running.step(&mut self.seen);
        let mut step = std::mem::take(&mut self.seen.step);
        if let Some(node) = step.node.filter(|node| self.running.world.unsynced(*node) > 0) {
            self.seen.syncing.entry(node).or_insert(step.kind);
            step.kind |= bits(8);
        }
        over.is_none().then_some(step)
    }

    fn is_up(&self, node: NodeId) -> bool {
        self.running.world.node(node).is_some()
    }

    fn outline(&self, node: NodeId) -> Outline {
        self.running.world.node(node).map(outline).unwrap_or_default()
    }

    fn has_read_clock(&self) -> bool {
        self.running.world.has_read_clock()
    }

    fn judge(&self) -> &Judge {
        self.running.judge()
    }

    fn judge_so_far(&self) -> Result<CheckedRun, Failure> {
        Ok(self.running.result_so_far()?.run)
    }

    fn finish(self: Box<Self>) -> Result<CheckedRun, Failure> {
        Ok(self.running.finish()?.run)
    }
}
