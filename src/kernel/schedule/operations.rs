//! The operations of clients as a fixed list, and the progress of a run with a schedule.

use super::lenient::CalmProgress;
use super::steps::Stuck;
use crate::plan::{Action, NodeSelector, Plan, RuleId, Trigger};
use crate::rules::workload::with_fresh_value;
use pessimist_node::{ClockReading, LocalSpan, LocalTime, NodeId, Operation, OperationId, SortedMap};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Command {
    pub client: NodeId,
    pub rule: RuleId,
    pub operation: Operation,
}

/// The reason why a plan's workload cannot be written as a fixed list of operations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unlisted {
    /// This rule chooses its client at random.
    Client(RuleId),
    /// This rule chooses its operation or its key at random.
    Drawn(RuleId),
    Waits(RuleId),
    /// This rule has too many operations, or repeats without a limit.
    Endless(RuleId),
}

/// Maximum number of operations of one rule in a search. This is our choice: a search with more operations would never end.
const MAX_TIMES: u32 = 1000;

impl Plan {
    /// Returns the operations of all clients, in the order of the rules. This order determines their numbers and fresh values, which stay
    /// the same in whatever order a search starts the operations.
    pub fn commands(&self) -> Result<Vec<Command>, Unlisted> {
        let mut commands = Vec::new();
        let mut fresh = SortedMap::new();
        for (id, rule) in self.rules.iter().enumerate() {
            let Some(asker) = rule.action.asker() else { continue };
            let Action::Operation { op, fresh: is_fresh, timeout, retry, .. } = &rule.action else {
                return Err(Unlisted::Drawn(id));
            };
            let clients = match asker {
                NodeSelector::Node(client) => vec![*client],
                NodeSelector::Each(group) => self.cluster.group(group).to_vec(),
                _ => return Err(Unlisted::Client(id)),
            };
            let times = match rule.trigger {
                Trigger::At(_) => 1,
                Trigger::Every { times, .. } | Trigger::Loop { times, .. } if times > MAX_TIMES => {
                    return Err(Unlisted::Endless(id));
                }
                Trigger::Every { times, .. } | Trigger::Loop { times, .. } => times,
                Trigger::On { .. } | Trigger::Event { .. } => return Err(Unlisted::Waits(id)),
            };
            if self.keys.contains_key(&id) {
                return Err(Unlisted::Drawn(id));
            }
            for client in (0..times).flat_map(|_| clients.iter()) {
                let op = if *is_fresh { with_fresh_value(op, &mut fresh) } else { op.clone() };
                let number = OperationId(commands.len() as u32);
                let operation = Operation { id: number, op, timeout: *timeout, retry: *retry };
                commands.push(Command { client: *client, rule: id, operation });
            }
        }
        Ok(commands)
    }

    /// Returns the reading of a node's clock in a run with a schedule. The clock has had `ticks` ticks, `at_boot` of them before the
    /// node's last boot.
    pub(crate) fn standing_clock(&self, node: NodeId, ticks: u32, at_boot: u32, tick: LocalSpan) -> ClockReading {
        let planned = self.clocks.get(&node).copied().unwrap_or_default();
        let span_of = |ticks: u32| LocalSpan(tick.0.saturating_mul(u64::from(ticks)));
        ClockReading {
            wall: LocalTime(planned.offset_ns) + span_of(ticks),
            error: planned.error,
            uptime: span_of(ticks - at_boot),
            has_started_later: at_boot > 0,
            ..ClockReading::default()
        }
    }
}

#[derive(Clone, Debug, Default)]
pub struct Progress {
    /// The number of the next step, from 0.
    pub next: usize,
    /// The results of a handler's calls of `choose` in the current step; `None` while the nodes boot for the first time.
    pub answers: Option<Vec<u32>>,
    /// A record of the results of `choose`, if one is kept.
    pub chosen: Option<Vec<u32>>,
    /// Number of ticks of each node's clock.
    pub ticks: Vec<u32>,
    /// Number of ticks that each node's clock had at its last boot.
    pub ticks_at_boot: Vec<u32>,
    /// The operations that clients have not received yet. The next one is at the end.
    pub commands: Vec<Command>,
    /// The step that could not happen, if there was one.
    pub stuck: Option<Stuck>,
    /// The number of steps that a [lenient](super::lenient) schedule has skipped.
    pub skipped: usize,
    pub calm: Option<CalmProgress>,
}

impl Progress {
    pub fn new(plan: &Plan) -> Progress {
        let mut commands = plan.commands().unwrap_or_default();
        commands.reverse();
        let ticks = vec![0; plan.cluster.len()];
        Progress { ticks_at_boot: ticks.clone(), ticks, commands, ..Progress::default() }
    }

    /// Starts a node's uptime again at 0. Does nothing in a run without a schedule, which has no ticks.
    pub fn start_uptime(&mut self, node: NodeId) {
        if let Some(&ticks) = self.ticks.get(node.index()) {
            self.ticks_at_boot[node.index()] = ticks;
        }
    }

    /// Returns the reading of a node's clock.
    pub fn clock(&self, plan: &Plan, node: NodeId, tick: LocalSpan) -> ClockReading {
        plan.standing_clock(node, self.ticks[node.index()], self.ticks_at_boot[node.index()], tick)
    }
}
