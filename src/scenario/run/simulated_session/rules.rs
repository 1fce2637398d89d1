//! Repeats steps of a run to find the rules that their handlers declare.

use super::Run;
use pessimist_node::{AppliedRule, EventId, Node, Rule, RuleBox, RuleLog, RuleUse};
use pessimist_trace::EventKind;
use std::ops::Range;

impl<N: Node> Run<N> {
    /// Does the work of [`Simulation::rules_at`](super::Simulation::rules_at).
    pub(super) fn rules_of_step(&mut self, at: EventId) -> Vec<AppliedRule> {
        let Some(log) = log_for(&self.claims.rule_boxes, &|_, _| true) else { return Vec::new() };
        let Some(step) = self.deciding_step(at) else { return Vec::new() };

        self.seek(step, &mut ());
        self.before.clone().applied_rules(step.0..step.0 + 1, log, usize::MAX)
    }

    /// Does the work of [`Simulation::rules_in`](super::Simulation::rules_in).
    pub(super) fn rules_of_steps(
        &self,
        events: Range<u32>,
        is_wanted: &dyn Fn(Rule, RuleUse) -> bool,
        most: usize,
    ) -> Vec<AppliedRule> {
        let Some(log) = log_for(&self.claims.rule_boxes, is_wanted) else { return Vec::new() };
        let end = events.end.min(self.whole_events());
        self.checkpoint_before(events.start).applied_rules(events.start..end, log, most)
    }

    /// Returns the event whose handler has decided on an event. For a sync and all that has waited for it, that is an earlier step.
    fn deciding_step(&mut self, at: EventId) -> Option<EventId> {
        if at.0 >= self.whole_events() {
            return None;
        }

        let handler = self.trace.handler_of(at);
        match self.trace.record(handler).kind() {
            EventKind::SyncDone if handler == at => self.trace.record(at).cause(),
            EventKind::SyncDone => self.requester_of_held(handler, at).map(|(step, _)| step),
            EventKind::Fault | EventKind::Lost => None,
            _ => Some(handler),
        }
    }
}

/// Returns a log for the wanted declarations of these boxes; `None` if there are none.
fn log_for(boxes: &[&'static RuleBox], is_wanted: &dyn Fn(Rule, RuleUse) -> bool) -> Option<RuleLog> {
    let rules = boxes.iter().flat_map(|rules| rules.rules());
    let all = rules.flat_map(|rule| RuleUse::ALL.map(|usage| (rule, usage)));

    // The log must know of each broken rule, because it drops the other reasons for that rule.
    let wanted: Vec<_> = all.filter(|&(rule, usage)| usage == RuleUse::Breaks || is_wanted(rule, usage)).collect();
    (!wanted.is_empty()).then(|| RuleLog::new(wanted))
}
