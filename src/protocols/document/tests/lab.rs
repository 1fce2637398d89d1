//! Devices on a bench: the test delivers their messages one by one, and counts them.

use super::super::change::{Act, Change};
use super::super::storage::Storage;
use super::super::sync::{Msg, Timer};
use super::super::{Config, Document};
use pessimist_node::{
    ClockReading, Cluster, Ctx, Datum, Disk, Effect, Node, NodeId, Op, Operation, OperationId, Retry, Signed,
    SortedMap,
};
use std::collections::VecDeque;

/// The cost of a sync.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Cost {
    pub changes: usize,
    pub messages: usize,
    pub round_trips: usize,
}

pub struct Lab {
    config: Config,
    pub cluster: Cluster,
    nodes: Vec<Document>,
    disks: Vec<Storage>,
    pub wire: VecDeque<(NodeId, NodeId, Msg)>,
    timers: Vec<(NodeId, Timer)>,
    operations: u32,
}

impl Lab {
    /// Starts devices with the names a, b, c and d.
    pub fn new(config: Config) -> Self {
        let cluster = Cluster::new([("device", vec!["a", "b", "c", "d"])]).unwrap();
        let disks = vec![Storage::default(); cluster.len()];
        let (nodes, wire, timers) = (Vec::new(), VecDeque::new(), Vec::new());
        let mut lab = Lab { config, cluster, nodes, disks, wire, timers, operations: 0 };
        for index in 0..lab.cluster.len() {
            let node = lab.boot(index);
            lab.nodes.push(node);
        }
        lab
    }

    fn boot(&mut self, index: usize) -> Document {
        let (config, disk) = (self.config.clone(), self.disks[index].clone());
        self.run(index, |ctx| Document::boot(ctx, &config, &disk))
    }

    /// Runs a handler. Its messages wait on the wire.
    fn run<R>(&mut self, index: usize, handler: impl FnOnce(&mut Ctx<Document>) -> R) -> R {
        let (me, mut effects, mut choose) = (self.cluster.id(index), Vec::new(), |_| 0);
        let result = handler(&mut Ctx::new(me, &self.cluster, ClockReading::default(), &mut effects, &mut choose));
        for effect in effects {
            match effect {
                Effect::Send { to, msg } => self.wire.push_back((me, to, msg)),
                Effect::Write(write) => self.disks[index].apply(write),
                Effect::SetTimer { timer, .. } => self.timers.push((me, timer)),
                Effect::CancelTimer(timer) => self.timers.retain(|set| *set != (me, timer.clone())),
                _ => {}
            }
        }
        result
    }

    pub fn with<R>(&mut self, index: usize, handler: impl FnOnce(&mut Document, &mut Ctx<Document>) -> R) -> R {
        let mut node = self.nodes[index].clone();
        let result = self.run(index, |ctx| handler(&mut node, ctx));
        self.nodes[index] = node;
        result
    }

    /// Lets a device make some changes that reach no other device.
    pub fn edit(&mut self, index: usize, count: u32) {
        for _ in 0..count {
            self.operations += 1;
            let op = Op::Append("list".into(), Datum::Int(self.operations.into()));
            let operation = Operation { id: OperationId(self.operations), op, timeout: None, retry: Retry::Never };
            self.with(index, |node, ctx| node.on_operation(ctx, operation));
        }
        self.wire.clear();
    }

    /// Lets one device sync with another, until no message is on its way. Returns what that has cost.
    pub fn sync(&mut self, one: usize, other: usize) -> Cost {
        let whom = self.cluster.id(other);
        self.with(one, |node, ctx| node.connect(ctx, whom));
        self.deliver()
    }

    pub fn deliver(&mut self) -> Cost {
        let (mut cost, mut asked) = (Cost::default(), SortedMap::<NodeId, usize>::new());
        while let Some((from, to, msg)) = self.wire.pop_front() {
            cost.messages += 1;
            match &msg {
                Msg::Heads(_) => {}
                Msg::Needs(_) => *asked.entry(from).or_default() += 1,
                Msg::Changes(changes) => cost.changes += changes.len(),
            }
            self.with(to.index(), |node, ctx| node.on_message(ctx, from, msg));
        }
        cost.round_trips = 1 + asked.into_values().max().unwrap_or_default();
        cost
    }

    /// Fires all timers that are set.
    pub fn wait(&mut self) {
        for (who, timer) in std::mem::take(&mut self.timers) {
            self.with(who.index(), |node, ctx| node.on_timer(ctx, timer));
        }
    }

    /// Crashes a device and starts it again.
    pub fn restart(&mut self, index: usize) {
        let me = self.cluster.id(index);
        self.timers.retain(|(who, _)| *who != me);
        self.nodes[index] = self.boot(index);
    }

    pub fn lines(&self, index: usize) -> usize {
        self.nodes[index].lines(&"list".into()).len()
    }

    /// Returns a change of device a with this past. Its number distinguishes it from others.
    pub fn change(&mut self, number: u32, after: &[super::super::change::Id]) -> Signed<Change> {
        let act = Act::Add { list: "list".into(), below: None, line: Datum::Int(number.into()) };
        let operation = OperationId(number);
        self.run(0, |ctx| ctx.sign(Change { after: after.into(), time: ctx.now(), act, operation }))
    }
}
