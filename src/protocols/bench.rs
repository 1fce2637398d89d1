//! Benches for tests that run nodes without a simulator: the test delivers each message and fires each timer.

use pessimist_node::{
    ClockReading, Cluster, Ctx, Disk, Effect, Fact, Node, NodeId, Op, Operation, OperationId, Outcome, Retry,
    SortedMap,
};
use std::collections::VecDeque;

/// Returns one of the nodes a, b and c, for tests of data types.
pub fn node(index: usize) -> NodeId {
    Cluster::new([("node", vec!["a", "b", "c"])]).unwrap().id(index)
}

/// Runs a handler of a node, and returns its result and its effects. Every choice is 0.
pub fn handle<N: Node, R>(
    cluster: &Cluster,
    me: NodeId,
    clock: ClockReading,
    handler: impl FnOnce(&mut Ctx<N>) -> R,
) -> (R, Vec<Effect<N>>) {
    let mut effects = Vec::new();
    (handler(&mut Ctx::new(me, cluster, clock, &mut effects, &mut |_| 0)), effects)
}

/// A message with its sender and its receiver.
pub type Envelope<N> = (NodeId, NodeId, <N as Node>::Msg);

/// All nodes of a cluster, by their indexes. Disks write at once.
pub struct Bench<N: Node> {
    pub cluster: Cluster,
    pub config: N::Config,
    pub nodes: Vec<N>,
    pub disks: Vec<N::Disk>,
    pub clocks: Vec<ClockReading>,
    /// The messages in flight, oldest first.
    pub wire: VecDeque<Envelope<N>>,
    pub timers: Vec<(NodeId, N::Timer)>,
    pub facts: Vec<(NodeId, Fact)>,
    /// All operations, by their numbers.
    pub asked: Vec<Op>,
    pub returned: SortedMap<OperationId, Outcome>,
}

impl<N: Node> Bench<N> {
    pub fn new(cluster: Cluster, config: N::Config) -> Self {
        let mut bench = Bench {
            config,
            nodes: Vec::new(),
            disks: vec![N::Disk::default(); cluster.len()],
            clocks: vec![ClockReading::default(); cluster.len()],
            wire: VecDeque::new(),
            timers: Vec::new(),
            facts: Vec::new(),
            asked: Vec::new(),
            returned: SortedMap::new(),
            cluster,
        };
        bench.nodes = (0..bench.cluster.len()).map(|index| bench.boot(index)).collect();
        bench
    }

    pub fn index_of(&self, name: &str) -> usize {
        self.cluster.find(name).unwrap().index()
    }

    /// Crashes a node, and boots it from its disk.
    pub fn restart(&mut self, index: usize) {
        self.timers.retain(|(owner, _)| owner.index() != index);
        self.nodes[index] = self.boot(index);
    }

    /// Gives a node the next operation, which it may retry.
    pub fn ask(&mut self, index: usize, op: Op) -> OperationId {
        let id = OperationId(self.asked.len() as u32);
        self.asked.push(op.clone());
        let operation = Operation { id, op, timeout: None, retry: Retry::UntilTimeout };
        self.run(index, |node, ctx| node.on_operation(ctx, operation));
        id
    }

    pub fn deliver(&mut self, (from, to, msg): Envelope<N>) {
        self.run(to.index(), |node, ctx| node.on_message(ctx, from, msg));
    }

    /// Fires a timer, whether or not it is set.
    pub fn fire(&mut self, index: usize, timer: N::Timer) {
        self.run(index, |node, ctx| node.on_timer(ctx, timer));
    }

    /// Runs a handler of a node, and carries out its effects.
    pub fn run<R>(&mut self, index: usize, handler: impl FnOnce(&mut N, &mut Ctx<N>) -> R) -> R {
        let (me, node) = (self.cluster.id(index), &mut self.nodes[index]);
        let (result, effects) = handle(&self.cluster, me, self.clocks[index], |ctx| handler(node, ctx));
        self.carry_out(me, effects);
        result
    }

    fn boot(&mut self, index: usize) -> N {
        let (me, disk) = (self.cluster.id(index), &self.disks[index]);
        let (node, effects) = handle(&self.cluster, me, self.clocks[index], |ctx| N::boot(ctx, &self.config, disk));
        self.carry_out(me, effects);
        node
    }

    fn carry_out(&mut self, me: NodeId, effects: Vec<Effect<N>>) {
        for effect in effects {
            if let Effect::Observe(Fact::Returned { operation, outcome }) = &effect {
                assert_eq!(self.returned.insert(*operation, outcome.clone()), None, "an operation returns once");
            }
            match effect {
                Effect::Send { to, msg } => self.wire.push_back((me, to, msg)),
                Effect::SetTimer { timer, .. } => self.timers.push((me, timer)),
                Effect::CancelTimer(timer) => self.timers.retain(|(owner, set)| (*owner, set) != (me, &timer)),
                Effect::Write(write) => self.disks[me.index()].apply(write),
                Effect::Observe(fact) => self.facts.push((me, fact)),
                Effect::SetTimerBetween { .. } | Effect::Sync => {}
            }
        }
    }
}

/// One node that runs alone: the test plays all others. Disks write at once.
pub struct Solo<N: Node> {
    cluster: Cluster,
    me: NodeId,
    config: N::Config,
    node: N,
    pub disk: N::Disk,
    pub clock: ClockReading,
    /// The effects of the last handler.
    pub effects: Vec<Effect<N>>,
}

impl<N: Node> Solo<N> {
    pub fn new(cluster: Cluster, name: &str, config: N::Config) -> Self {
        Self::with_disk(cluster, name, config, N::Disk::default())
    }

    pub fn with_disk(cluster: Cluster, name: &str, config: N::Config, disk: N::Disk) -> Self {
        let (me, clock) = (cluster.find(name).unwrap(), ClockReading::default());
        let (node, effects) = handle(&cluster, me, clock, |ctx| N::boot(ctx, &config, &disk));
        let mut solo = Solo { cluster, me, config, node, disk, clock, effects };
        solo.apply_writes();
        solo
    }

    /// Crashes the node, and boots it from its disk.
    pub fn restart(&mut self) {
        let (config, disk) = (self.config.clone(), self.disk.clone());
        self.run(|node, ctx| *node = N::boot(ctx, &config, &disk));
    }

    /// Gives the node an operation, which it may retry.
    pub fn ask(&mut self, id: OperationId, op: Op) {
        let operation = Operation { id, op, timeout: None, retry: Retry::UntilTimeout };
        self.run(|node, ctx| node.on_operation(ctx, operation));
    }

    /// Delivers a message, and returns the answers.
    pub fn hear(&mut self, from: &str, msg: N::Msg) -> Vec<N::Msg> {
        let from = self.cluster.find(from).unwrap();
        self.run(|node, ctx| node.on_message(ctx, from, msg));
        self.sent()
    }

    pub fn fire(&mut self, timer: N::Timer) {
        self.run(|node, ctx| node.on_timer(ctx, timer));
    }

    /// Returns the messages that the last handler has sent.
    pub fn sent(&self) -> Vec<N::Msg> {
        let sent = self.effects.iter().filter_map(|effect| match effect {
            Effect::Send { msg, .. } => Some(msg.clone()),
            _ => None,
        });
        sent.collect()
    }

    pub fn declares(&self, fact: &Fact) -> bool {
        self.effects.iter().any(|effect| matches!(effect, Effect::Observe(it) if it == fact))
    }

    pub fn knows(&self) -> Vec<String> {
        self.node.knows(&self.cluster)
    }

    fn run(&mut self, handler: impl FnOnce(&mut N, &mut Ctx<N>)) {
        ((), self.effects) = handle(&self.cluster, self.me, self.clock, |ctx| handler(&mut self.node, ctx));
        self.apply_writes();
    }

    fn apply_writes(&mut self) {
        for effect in &self.effects {
            if let Effect::Write(write) = effect {
                self.disk.apply(write.clone());
            }
        }
    }
}
