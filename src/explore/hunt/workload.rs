//! The early end of a scenario's workload.
//!
//! Most bugs need few operations. Further ones cost events, repair damage, and make every state look new. So some walks end the workload.
//!
//! The price is up to twice the time for bugs that need late operations.

use super::Draws;
use super::find::Confirmation;
use super::plan::{Planned, is_open};
use crate::failure::Purpose;
use pessimist_check::{Claim, State};
use pessimist_kernel::{Action, Law, Plan, Rule, Trigger};
use pessimist_node::SimTime;
use pessimist_scenario::Scenario;
use pessimist_scenario::tree::entries;
use rand::RngExt;

/// The repeating entries of a workload that stop. The later variant includes the earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Entries {
    /// Entries that only read go on, because a lost write may show in no other way.
    Writing,
    All,
}

impl Entries {
    pub fn contain(self, rule: &Rule) -> bool {
        rule.action.asker().is_some() && period(rule).is_some() && (self == Entries::All || !only_reads(&rule.action))
    }
}

fn only_reads(action: &Action) -> bool {
    match action {
        Action::Operation { op, .. } => op.is_read(),
        Action::OneOf(menu) => menu.iter().all(|(_, action)| only_reads(action)),
        _ => false,
    }
}

/// Returns whether the workload can end at any time without a false alarm. It cannot if a claim waits for its operations, or if it has
/// a later phase, such as reads that repair.
pub fn can_end_early(confirmation: &Confirmation) -> bool {
    let plan = &confirmation.scenario.plan;
    let faults = vec![Planned::Idle(SimTime::ZERO, Entries::All), Planned::Stop(plan.until)];
    allows_early_end(confirmation.scenario)
        && confirmation.run_for(Purpose::Hunt, super::Plan { seed: plan.seed, faults }).1.is_none()
}

/// Returns the part of [`can_end_early`] that needs no run.
pub fn allows_early_end(scenario: &Scenario) -> bool {
    // A user's condition can rely on further operations once the first has come. A run without any would not show that.
    let forbids =
        |claim: &Claim| matches!(claim, Claim::Always(_)) || awaits_condition(claim) && !can_end_by_chance(scenario);
    has_one_phase(&scenario.plan) && !scenario.expect.iter().any(|it| forbids(&it.claim))
}

/// Returns whether a claim is an `Eventually` with a condition of the user.
pub fn awaits_condition(claim: &Claim) -> bool {
    matches!(claim, Claim::Eventually { that: State::Meets(_), .. })
}

/// Returns whether the workload goes on for as long as the run does.
pub fn is_open_ended(scenario: &Scenario) -> bool {
    entries(&scenario.tree, "workload").iter().any(is_open)
}

/// Returns whether any operation can be the last one in the scenario's own runs too.
fn can_end_by_chance(scenario: &Scenario) -> bool {
    let has_any_count = |rule: &Rule| match &rule.trigger {
        Trigger::Every { gap, times, .. } | Trigger::Loop { think: gap, times, .. } => {
            matches!(gap, Law::Exponential(_)) && *times == u32::MAX
        }
        _ => true,
    };
    !is_open_ended(scenario)
        && scenario.plan.rules.iter().filter(|rule| Entries::All.contain(rule)).all(has_any_count)
}

/// Returns the number of events after which a walk ends the workload, if it does. All numbers are our choice.
pub fn draw_end(is_new_run: bool, draws: &mut Draws) -> Option<u64> {
    if is_new_run {
        draws.random_ratio(2, 5).then(|| draws.random_range(0..150))
    } else {
        draws.random_ratio(1, 5).then_some(0)
    }
}

/// Returns whether the workload repeats, and all its repeating entries begin and end together.
fn has_one_phase(plan: &Plan) -> bool {
    let mut periods: Vec<_> =
        plan.rules.iter().filter(|rule| rule.action.asker().is_some()).filter_map(period).collect();
    periods.dedup();
    periods.len() == 1
}

/// Returns the beginning and the end of a rule that repeats.
pub fn period(rule: &Rule) -> Option<(SimTime, SimTime)> {
    match rule.trigger {
        Trigger::Every { from, until, .. } | Trigger::Loop { from, until, .. } => Some((from, until)),
        _ => None,
    }
}
