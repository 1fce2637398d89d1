//! The interface for a caller that keeps a world in step with real time or with a test, and adds events that happen outside of it.

use crate::environment::ControlAction;
use crate::plan::{Rule, RuleId, Trigger};
use crate::rules::triggers::{Firing, RuleState};
use crate::world::World;
use pessimist_node::{EventId, LocalSpan, Node, NodeId, OperationId, SimTime};
use std::sync::Arc;

impl<N: Node> World<N> {
    /// Returns the time of the next event; `None` if nothing is planned.
    pub fn next_time(&self) -> Option<SimTime> {
        self.environment.agenda.next().into_iter().chain(self.queue.next()).min()
    }

    /// Sets a timer of a running node whose clock is exact. If `time` has passed, the timer fires now.
    pub fn set_timer_at(&mut self, node: NodeId, timer: N::Timer, time: SimTime, cause: EventId) {
        let after = LocalSpan(time.0.saturating_sub(self.now().0));
        self.set_timer(node, timer, after, cause);
    }

    /// Keeps a run from ending because nothing is left to happen. The caller must not let it reach the end of time.
    pub fn keep_open(&mut self) {
        self.environment.agenda.add(SimTime(u64::MAX), ControlAction::Apply(Firing::without_node(0)));
    }

    /// Returns whether a run that is kept open would have ended otherwise.
    pub fn is_quiet(&self) -> bool {
        self.queue.next().is_none() && self.environment.agenda.len() == self.environment.upkeep + 1
    }

    /// Adds a rule that applies at a time which has not come yet. Returns the number of the next operation.
    pub fn add_rule(&mut self, rule: Rule) -> OperationId {
        let environment = &mut self.environment;
        if let Trigger::At(time) = rule.trigger {
            environment.agenda.add(time, ControlAction::Apply(Firing::without_node(environment.rules.len())));
        }
        environment.rules.push(RuleState::default());
        Arc::make_mut(&mut environment.plan).rules.push(rule);
        OperationId(environment.operations.len() as u32)
    }

    /// Stops a repeating rule, as if its `until` were now.
    pub fn stop_rule(&mut self, rule: RuleId) {
        self.environment.stopped_rules.push(rule);
    }
}
