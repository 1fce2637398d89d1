//! The moments of a smaller run at which an entry of the original scenario could apply.

use super::targets::is_named;
use super::{Caused, Check, FaultModel, choices};
use crate::shrink::reason::is_once;
use pessimist_kernel::{
    Action, FactPattern, Law, MessagePattern, NodeSelector, Pattern, Rule, RuleId, Trigger, aims_at_role,
};
use pessimist_node::{EventId, Fact, Fault, NodeId, Outcome, SimSpan, SimTime};
use pessimist_trace::{EventKind, FaultRecord, OperationRecord, Trace};
use std::mem::discriminant;
use std::ops::RangeInclusive;

/// The time between two steps of a schedule. A schedule cannot show that a fault waits for longer.
pub const STEP: SimSpan = SimSpan::millis(1);

const FOREVER: SimSpan = SimSpan(u64::MAX);

/// An occurrence of a trigger.
pub struct Occasion {
    /// The event that a fault must follow, if there is one.
    event: Option<EventId>,
    /// The earliest and the latest time of the occurrence.
    times: RangeInclusive<SimTime>,
    /// The node that `Itself` stands for.
    pub node: Option<NodeId>,
}

impl Occasion {
    fn within(times: RangeInclusive<SimTime>) -> Self {
        Occasion { event: None, times, node: None }
    }

    fn any() -> Self {
        Occasion::within(SimTime::ZERO..=SimTime(FOREVER.0))
    }
}

impl Check<'_> {
    /// Returns the occurrences of a rule's trigger that could lead to a fault at this event.
    pub(super) fn occasions_of(&self, rule: &Rule, fault: &FaultRecord) -> Vec<Occasion> {
        let mut occasions = match &rule.trigger {
            Trigger::At(time) => vec![Occasion::within(*time..=*time)],
            Trigger::Every { gap, from, until, .. } => {
                vec![Occasion::within(SimTime(from.0.saturating_add(spans_of(gap).start().0))..=*until)]
            }
            Trigger::On { pattern, nth, times } if self.model.is_exact => {
                let all = self.matches(pattern, fault.event).into_iter();
                all.skip(*nth as usize - 1).take(*times as usize).collect()
            }
            Trigger::On { pattern, .. } => self.matches(pattern, fault.event),
            Trigger::Loop { .. } | Trigger::Event { .. } => vec![Occasion::any()],
        };

        match rule.action {
            // A mark that stands in for the fault of a message has no cause, only the time of the sending.
            Action::Message(_) if fault.fault != Fault::Mark => {
                occasions.retain(|it| it.event == self.trace.record(fault.event).cause())
            }
            _ => occasions.retain(|occasion| self.fits_time(rule, occasion, self.time(fault.event))),
        }
        occasions
    }

    fn fits_time(&self, rule: &Rule, occasion: &Occasion, time: SimTime) -> bool {
        if !self.model.is_exact {
            return true;
        }

        let delays = rule.after.as_ref().map_or(SimSpan::ZERO..=SimSpan::ZERO, spans_of);
        let earliest = occasion.times.start().0.saturating_add(delays.start().0);
        if self.has_schedule {
            let wait = if occasion.event.is_some() { delays.start().0 } else { earliest };
            return wait <= STEP.0;
        }

        let latest = occasion.times.end().0.saturating_add(delays.end().0);
        let may_wait_for_leader = is_once(rule) && aims_at_role(&rule.action);
        earliest <= time.0 && (time.0 <= latest || may_wait_for_leader)
    }

    /// Returns the occurrences of a pattern before an event, in order.
    fn matches(&self, pattern: &Pattern, before: EventId) -> Vec<Occasion> {
        let trace = self.trace;
        let after = |event: EventId, span: SimSpan| {
            let time = self.time(event) + span;
            Occasion { event: Some(event), times: time..=time, node: trace.node(event) }
        };
        let end = |fault: &Caused| Some(after(fault.event, fault.lasting?));

        match pattern {
            // The earlier fault only chooses a moment, so it can go if times do not matter.
            Pattern::Fired(_) | Pattern::Ended(_) if !self.model.is_exact => vec![Occasion::any()],
            Pattern::Fired(rule) => self.caused[*rule].iter().map(|it| after(it.event, SimSpan::ZERO)).collect(),
            Pattern::Ended(rule) => self.caused[*rule].iter().filter_map(end).collect(),
            _ => {
                let events = (0..before.0).map(EventId).filter(|event| self.is_match(pattern, *event));
                events.map(|event| after(event, SimSpan::ZERO)).collect()
            }
        }
    }

    fn is_match(&self, pattern: &Pattern, event: EventId) -> bool {
        let trace = self.trace;
        let Some(node) = trace.node(event) else { return false };
        let is_end_of = |rule: &RuleId, fact: &Fact| {
            let call = fact.operation().and_then(|id| trace.operation_by_id(id));
            call.is_some_and(|call| self.is_operation_of(*rule, call))
        };

        match (pattern, trace.fact(event)) {
            (Pattern::Message(pattern), _) if trace.record(event).kind() == EventKind::Send => trace
                .peer(event)
                .is_some_and(|to| self.model.is_message(pattern, trace, (node, to), trace.name(event))),
            (Pattern::Fact(pattern), Some(fact)) => {
                let any_node = FactPattern { node: None, ..pattern.clone() };
                any_node.matches(node, fact) && self.model.fits_name(pattern.node, trace, node)
            }
            (Pattern::Invoked(rule), _) => trace.operation(event).is_some_and(|it| self.is_operation_of(*rule, it)),
            (Pattern::Returned(rule), Some(fact @ Fact::Returned { .. }))
            | (Pattern::Succeeded(rule), Some(fact @ Fact::Returned { outcome: Outcome::Ok(_), .. }))
            | (Pattern::Failed(rule), Some(fact @ Fact::Returned { outcome: Outcome::Failed, .. }))
            | (Pattern::TimedOut(rule), Some(fact @ Fact::TimedOut { .. })) => is_end_of(rule, fact),
            _ => false,
        }
    }

    /// Returns whether an operation may stem from a rule. The operations of a stream or of a schedule have lost their labels.
    fn is_operation_of(&self, rule: RuleId, call: &OperationRecord) -> bool {
        let rule = &self.model.plan.rules[rule];
        if call.label.is_some() {
            return call.label.as_deref() == rule.name();
        }

        choices(&rule.action).into_iter().any(|action| {
            let Action::Operation { by, op, .. } = action else { return false };
            let named = if let NodeSelector::Node(client) = by { Some(*client) } else { None };
            let is_alike = match self.model.is_exact && is_once(rule) {
                true => *op == call.operation.op,
                false => discriminant(op) == discriminant(&call.operation.op),
            };
            is_alike && self.trace.node(call.event).is_some_and(|it| self.model.fits_name(named, self.trace, it))
        })
    }
}

impl FaultModel {
    pub(super) fn is_message(
        &self,
        pattern: &MessagePattern,
        trace: &Trace,
        (from, to): (NodeId, NodeId),
        kind: &str,
    ) -> bool {
        pattern.kind.as_deref().is_none_or(|wanted| wanted == kind)
            && self.fits_name(pattern.from, trace, from)
            && self.fits_name(pattern.to, trace, to)
    }

    /// Returns whether a node of a smaller run fits a pattern, which may name a node of the original cluster.
    fn fits_name(&self, named: Option<NodeId>, trace: &Trace, node: NodeId) -> bool {
        named.is_none_or(|named| is_named((&self.plan.cluster, named), (trace.cluster(), node), self.is_exact))
    }
}

/// Returns the shortest and the longest span that a law can draw.
pub fn spans_of(law: &Law) -> RangeInclusive<SimSpan> {
    let around = |parts: Vec<RangeInclusive<SimSpan>>| {
        let shortest = parts.iter().map(|part| *part.start()).min().unwrap_or_default();
        shortest..=parts.iter().map(|part| *part.end()).max().unwrap_or_default()
    };
    match law {
        Law::Constant(span) => *span..=*span,
        Law::Uniform(shortest, longest) => *shortest..=*longest,
        Law::Pareto { scale, .. } => *scale..=FOREVER,
        Law::Mixture(laws) => around(laws.iter().map(|(_, law)| spans_of(law)).collect()),
        Law::Recorded(spans) => around(spans.iter().map(|span| *span..=*span).collect()),
        Law::Exponential(_) | Law::LogNormal { .. } | Law::Normal { .. } | Law::Sum(_) => SimSpan::ZERO..=FOREVER,
    }
}
