//! Lets a run go on after its planned end, without new faults and requests. Faults that have a duration still end, and repairs still happen.

use super::actions::breaks;
use crate::environment::Environment;
use crate::plan::{Action, Plan, Rule, RuleId, Trigger};
use pessimist_node::SimTime;

/// The label of the rule whose time is the planned end. The released [`Plan`] cannot get a field for that.
const CALM: &str = "~calm";

/// Returns a plan whose run is the same up to the end of this one, and then goes on calmly until `until`.
pub fn running_on(plan: &Plan, until: SimTime) -> Plan {
    let (label, trigger) = (Some(CALM.to_owned()), Trigger::At(SimTime(plan.until.0 + 1)));

    let mut longer = Plan { until, ..plan.clone() };
    longer.rules.push(Rule { label, trigger, after: None, lasting: None, action: Action::Mark });
    longer
}

/// Returns the first moment after the planned end, if this plan runs on.
pub fn calm_from(plan: &Plan) -> Option<SimTime> {
    match plan.rules.last()? {
        Rule { label: Some(label), trigger: Trigger::At(time), .. } if label == CALM => Some(*time),
        _ => None,
    }
}

impl Environment {
    /// Returns whether a rule must not apply, because the run is past its planned end and the rule would add a fault or a request.
    #[inline]
    pub fn is_silenced(&self, rule: RuleId) -> bool {
        if self.calm_from.is_none_or(|time| self.now < time) {
            return false;
        }

        let action = &self.plan.rules[rule].action;
        action.asker().is_some() || self.plan.cluster.ids().any(|node| breaks(action, node))
    }
}
