//! Checks the moments that a scenario names for its figure, and finds them in a run.
//!
//! They are sought in the trace, and are no rules of the plan, so they cannot change a run.

use super::names::Names;
use super::rules::{count, pattern};
use crate::language::moments::{Edge, MomentText};
use crate::language::values::At;
use crate::text::diagnostic::Checked;
use crate::text::syntax::{Kind, Node};
use crate::{Scenario, Shown};
use pessimist_kernel::{Pattern, Plan, RuleId};
use pessimist_node::{EventId, Fact, Outcome, SimSpan, SimTime};
use pessimist_trace::{EventKind, Trace};
use std::ops::RangeInclusive;

/// The number of moments in a figure. Our choice: more do not fit side by side.
pub const MOMENTS_IN_FIGURE: RangeInclusive<usize> = 2..=4;

const FORMS: &str = "Start   End   (at: \"1s\")   (on: Fired(\"label\"))";

/// A moment of a run, at which a figure shows the nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShownMoment {
    Start,
    Event(EventId),
    Time(SimTime),
    End,
}

/// A moment whose names are resolved.
enum Wanted {
    Known(ShownMoment),
    On { pattern: Pattern, nth: u32, after: Option<SimSpan> },
}

pub fn check(names: &Names, moments: &At<Vec<At<MomentText>>>) -> Checked<()> {
    let found = moments.value.len();
    if !MOMENTS_IN_FIGURE.contains(&found) {
        let (least, most) = MOMENTS_IN_FIGURE.into_inner();
        return Err(moments.mistake(format!("expected {least} to {most} moments, found {found}")).accepted(FORMS));
    }

    moments.value.iter().try_for_each(|moment| resolve(names, moment).map(drop))
}

impl Scenario {
    /// Finds the moments of a scenario's `Moments` in its run, with `None` for an event that does not happen. Returns an empty list if the
    /// scenario names no moments.
    pub fn shown_moments(&self, trace: &Trace) -> Vec<Option<ShownMoment>> {
        let written = self.show.iter().find_map(|shown| match shown {
            Shown::Moments(moments) => Some(&moments.value),
            _ => None,
        });
        let names = Names::from_plan(&self.plan);

        let find = |moment: &At<MomentText>| match resolve(&names, moment).ok()? {
            Wanted::Known(moment) => Some(moment),
            Wanted::On { pattern, nth, after } => {
                let mut matching = trace.ids().filter(|event| matches(&self.plan, trace, &pattern, *event));
                let event = matching.nth(nth as usize - 1)?;
                let later = |delay: SimSpan| ShownMoment::Time(later_by(trace.record(event).time().0, delay));
                Some(after.map_or(ShownMoment::Event(event), later))
            }
        };
        written.into_iter().flatten().map(find).collect()
    }
}

/// Removes `Moments` from a scenario that may lose the entries whose labels it names.
pub fn remove_moments(tree: &mut Node) {
    let is_moments = |entry: &Node| matches!(&entry.kind, Kind::Word(word, _) if word == "Moments");
    if let Some(Kind::List(entries)) = tree.field_mut("show").map(|field| &mut field.value.kind) {
        entries.retain(|entry| !is_moments(entry));
    }
}

fn resolve(names: &Names, moment: &At<MomentText>) -> Checked<Wanted> {
    let trigger = match &moment.value {
        MomentText::Edge(Edge::Start) => return Ok(Wanted::Known(ShownMoment::Start)),
        MomentText::Edge(Edge::End) => return Ok(Wanted::Known(ShownMoment::End)),
        MomentText::Trigger(trigger) => trigger,
    };

    match (&trigger.at, &trigger.on, &trigger.nth) {
        (Some(_), Some(on), _) => Err(on.mistake("at and on both set the time; remove one of them")),
        (Some(_), None, Some(nth)) => Err(nth.mistake("nth has an effect only with on")),
        (Some(at), None, None) => {
            let time = later_by(at.value.0, trigger.after.unwrap_or(SimSpan::ZERO));
            Ok(Wanted::Known(ShownMoment::Time(time)))
        }
        (None, Some(on), nth) => {
            Ok(Wanted::On { pattern: pattern(names, on)?, nth: count(nth.as_ref())?, after: trigger.after })
        }
        (None, None, _) => Err(moment.mistake("this moment does not say when it is").accepted(FORMS)),
    }
}

fn later_by(nanos: u64, delay: SimSpan) -> SimTime {
    SimTime(nanos.saturating_add(delay.0))
}

/// Returns whether a trigger with this pattern waits for an event.
fn matches(plan: &Plan, trace: &Trace, pattern: &Pattern, event: EventId) -> bool {
    let is_of = |rule: &RuleId, label: &Option<String>| label.as_deref() == plan.rules[*rule].name();
    let fact = trace.fact(event);
    let is_about = |rule: &RuleId| {
        let asked = fact.and_then(Fact::operation).and_then(|id| trace.operation_by_id(id));
        asked.is_some_and(|record| is_of(rule, &record.label))
    };

    match pattern {
        Pattern::Fired(rule) => trace.fault(event).is_some_and(|record| !record.ends && is_of(rule, &record.label)),
        Pattern::Ended(rule) => trace.fault(event).is_some_and(|record| record.ends && is_of(rule, &record.label)),
        Pattern::Invoked(rule) => trace.operation(event).is_some_and(|record| is_of(rule, &record.label)),
        Pattern::Returned(rule) => matches!(fact, Some(Fact::Returned { .. })) && is_about(rule),
        Pattern::Succeeded(rule) => {
            matches!(fact, Some(Fact::Returned { outcome: Outcome::Ok(_), .. })) && is_about(rule)
        }
        Pattern::Failed(rule) => {
            matches!(fact, Some(Fact::Returned { outcome: Outcome::Failed, .. })) && is_about(rule)
        }
        Pattern::TimedOut(rule) => matches!(fact, Some(Fact::TimedOut { .. })) && is_about(rule),
        Pattern::Fact(wanted) => fact.zip(trace.node(event)).is_some_and(|(fact, node)| wanted.matches(node, fact)),
        Pattern::Message(wanted) => {
            trace.record(event).kind() == EventKind::Send
                && wanted.from.is_none_or(|from| trace.node(event) == Some(from))
                && wanted.to.is_none_or(|to| trace.peer(event) == Some(to))
                && wanted.kind.as_deref().is_none_or(|kind| trace.name(event) == kind)
        }
    }
}
