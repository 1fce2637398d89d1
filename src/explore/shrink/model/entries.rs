//! The entries that may cause the faults of a smaller run: those of a scenario, of a hunt, or of a saved find.

use super::targets::Leaders;
use super::triggers::{STEP, spans_of};
use crate::hunt::Model;
use crate::shrink::keep::Keep;
use pessimist_kernel::{Action, Law, LinkSelector, MessageAction, NodeSelector, Pattern, Plan, Rule, Trigger};
use pessimist_node::{SimSpan, SimTime};
use pessimist_scenario::Scenario;
use pessimist_trace::Trace;

/// Returns the plan whose rules may cause faults. Returns `None` for a schedule that does not say where its faults come from.
pub fn plan_of_model(scenario: &Scenario, trace: &Trace, keep: &Keep) -> Option<Plan> {
    let hunted = match &keep.hunted {
        Some(content) => Scenario::parse(&scenario.name, content, None).ok(),
        None => scenario.stored_model().ok().flatten().map(|stored| stored.scenario),
    };
    if let Some(hunted) = hunted {
        return Some(with_faults_of_hunt(&hunted));
    }

    let mut plan = scenario.plan.clone();
    if keep.is_find {
        plan.rules.iter_mut().take(scenario.fault_entries().len()).for_each(|rule| generalize(rule, trace));
    }
    plan.schedule.is_none().then_some(plan)
}

/// Returns whether a scenario says when one of its faults happens, so that it cannot happen at any time.
pub fn has_timed_faults(scenario: &Scenario) -> bool {
    let is_timed = |rule: &Rule| match (&rule.trigger, &rule.action) {
        (_, Action::Mark) => false,
        (Trigger::Every { gap, from, .. }, _) => from.0.saturating_add(spans_of(gap).start().0) > STEP.0,
        (Trigger::On { nth, times, .. }, Action::Message(_)) => *nth > 1 || *times == 1,
        _ => true,
    };
    scenario.plan.rules.iter().take(scenario.fault_entries().len()).any(is_timed)
}

/// Returns a scenario's plan with a further rule for each fault that its hunt can cause at any time.
fn with_faults_of_hunt(scenario: &Scenario) -> Plan {
    let model = Model::from_scenario(scenario);
    let mut plan = scenario.plan.clone();
    let mut add =
        |trigger, lasting, action| plan.rules.push(Rule { label: None, trigger, after: None, lasting, action });

    for fault in &model.faults {
        let lasting = if fault.is_outage() { fault.lasting.as_ref().map(or_shorter) } else { fault.lasting.clone() };
        for (_, action) in &fault.forms {
            add(at_any_time(model.budgets[fault.budget]), lasting.clone(), action.clone());
        }
    }
    for (faults, action) in [(&model.losses, MessageAction::Drop), (&model.duplicates, MessageAction::Duplicate)] {
        for fault in faults {
            let trigger = Trigger::On { pattern: Pattern::Message(fault.pattern.clone()), nth: 1, times: u32::MAX };
            add(trigger, None, Action::Message(action.clone()));
        }
    }
    plan
}

/// Undoes the choices that a hunt has made for a fault of its find. The file does not say which nodes the hunt could choose, so a named
/// node stands for the role that it has in the run.
fn generalize(rule: &mut Rule, trace: &Trace) {
    if let (Trigger::On { nth, times, .. }, Action::Message(_)) = (&mut rule.trigger, &rule.action) {
        (*nth, *times) = (1, u32::MAX);
    }
    let Trigger::At(time) = rule.trigger else { return };
    rule.trigger = at_any_time(1);
    rule.lasting = rule.lasting.as_ref().map(or_shorter);

    let (Action::Node(_, selector) | Action::Link(_, LinkSelector::Around(selector))) = &mut rule.action else {
        return;
    };
    let fault = trace.faults().iter().find(|record| !record.ends && trace.record(record.event).time() == time);
    let (NodeSelector::Node(node), Some(fault)) = (&*selector, fault) else { return };
    let leaders = Leaders::before(trace, fault.event);
    *selector = if leaders.is_follower(trace.cluster(), *node) {
        NodeSelector::AFollower
    } else if leaders.is_leader(*node) {
        NodeSelector::Leader
    } else {
        NodeSelector::AnyOf(trace.cluster().group_of(*node).name.clone())
    };
}

fn at_any_time(times: u32) -> Trigger {
    Trigger::Every { gap: Law::Constant(SimSpan::ZERO), from: SimTime::ZERO, until: SimTime(u64::MAX), times }
}

fn or_shorter(lasting: &Law) -> Law {
    Law::Uniform(SimSpan::ZERO, *spans_of(lasting).end())
}
