//! The choices that nodes make in their first boot. Usually the seed makes them, but a search tries all, so its run must say which it means.
//!
//! A scenario has them in the field `boot_choices`. The released [`Schedule`] cannot get such a field, so a schedule from a search begins
//! with a `Restart` for each node that has chosen. Such a step has no other meaning: at the start, all nodes are up.

use super::steps::{Choice, Schedule, ScheduleStep};
use crate::Plan;
use pessimist_node::{BootChoices, Cluster, starts_late, with_boot_choices};
use std::sync::Arc;

/// Returns the choices of first boots with which a schedule begins, and the schedule of the steps that follow.
pub fn split_boots(schedule: &Schedule, cluster: &Cluster) -> (BootChoices, Schedule) {
    let choices = leading_boots(schedule, cluster);
    let steps = schedule.steps[choices.len()..].to_vec();
    (choices, Schedule { steps, ..*schedule })
}

fn leading_boots(schedule: &Schedule, cluster: &Cluster) -> BootChoices {
    let as_boot = |step: &ScheduleStep| match step.choice {
        Choice::Restart(node) if !step.answers.is_empty() && !starts_late(cluster, node) => {
            Some((node, step.answers.clone()))
        }
        _ => None,
    };
    schedule.steps.iter().map_while(as_boot).collect()
}

/// Returns the steps with which a schedule begins to have these choices.
pub fn boot_steps(choices: BootChoices) -> Vec<ScheduleStep> {
    choices.into_iter().map(|(node, answers)| ScheduleStep { choice: Choice::Restart(node), answers }).collect()
}

/// Moves the choices of first boots from a plan's schedule to its cluster, where a booting node looks for them.
pub fn with_boots_in_cluster(plan: Arc<Plan>) -> Arc<Plan> {
    let has_boots = |schedule: &&Schedule| !leading_boots(schedule, &plan.cluster).is_empty();
    let Some(schedule) = plan.schedule.as_ref().filter(has_boots) else { return plan };

    let (choices, schedule) = split_boots(schedule, &plan.cluster);
    let cluster = with_boot_choices(&plan.cluster, choices);
    Arc::new(Plan { cluster, schedule: Some(schedule), ..Plan::clone(&plan) })
}
