//! The things that are still to come when a run ends. They show whether its end has cut something off.

use crate::environment::ControlAction;
use crate::world::{Job, World};
use crate::{Action, RuleId, Trigger, breaks};
use pessimist_node::{EventId, Node, SimTime};

impl<N: Node> World<N> {
    /// Returns the planned ends of the faults that are in force, each with the rule that has planned it.
    pub fn pending_repairs(&self) -> Vec<(RuleId, SimTime)> {
        let plan = self.plan();
        let is_triggered_repair = |id: RuleId| {
            // A run that is steered from outside has an entry without a rule, which keeps it open.
            let Some(rule) = plan.rules.get(id) else { return false };
            matches!(rule.trigger, Trigger::On { .. })
                && matches!(rule.action, Action::Node(..) | Action::Link(..))
                && !plan.cluster.ids().any(|node| breaks(&rule.action, node))
        };

        let repairs = self.environment.agenda.iter().filter_map(|(due, action)| match action {
            ControlAction::End(ending) => Some((ending.rule, due.time())),
            ControlAction::Apply(firing) if is_triggered_repair(firing.rule) => Some((firing.rule, due.time())),
            _ => None,
        });
        repairs.collect()
    }

    /// Returns the timers that are set, the messages in flight and the ends of faults, each with the event that has caused it and the time
    /// at which it is due.
    pub fn pending_waits(&self) -> Vec<(EventId, SimTime)> {
        let mut waits = Vec::new();
        for process in &self.processes {
            let timers = process.timers.set().into_iter();
            waits.extend(timers.map(|(slot, due)| (process.timers.get(slot).cause, due.time())));
        }
        waits.extend(self.pending_messages());
        for (due, action) in self.environment.agenda.iter() {
            if let ControlAction::End(ending) = action {
                waits.push((ending.begun, due.time()));
            }
        }
        waits
    }

    /// Iterates over the messages in flight, each as its sending and the time of its arrival.
    pub fn pending_messages(&self) -> impl Iterator<Item = (EventId, SimTime)> {
        self.queue.iter().filter_map(|(due, job)| match job {
            Job::Deliver(envelope) => Some((envelope.send, due.time())),
            _ => None,
        })
    }

    /// Returns the number of messages, timers and syncs that are pending.
    pub fn pending_count(&self) -> usize {
        self.queue.len()
    }
}
