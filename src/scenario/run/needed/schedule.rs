//! Finds the faults that are needed in a run with a fixed order of steps.
//!
//! Its crashes are steps and not rules. Without one of them, later steps may be impossible. So the run is replayed as a script, which
//! skips such steps.

use super::outcome::{Outcome, Sameness};
use super::parts::{Part, settings};
use crate::run::runner::Runner;
use crate::run::work::Work;
use pessimist_explain::{Causes, Certainty, NeededFault};
use pessimist_kernel::{Act, Plan, Script};
use pessimist_node::EventId;
use pessimist_trace::Trace;

/// Number of runs for each fault: it is left out at most twice, and each time the script is replayed and then judged.
const RUNS_PER_FAULT: usize = 4;

/// A fault of a run with a schedule.
#[derive(PartialEq)]
enum Removable {
    Setting(Part),
    Crash(EventId),
}

/// Returns the causes of an outcome; `None` if the run cannot be replayed within `budget` events.
pub fn search(
    runner: &dyn Runner,
    plan: &Plan,
    trace: &Trace,
    outcome: &Outcome,
    budget: usize,
    work: &Work,
) -> Option<Causes> {
    let script = runner.scripts().script(plan.seed).ok()?;
    // Links and slow nodes only change the order of events, which is fixed here.
    let settings = settings(plan)
        .into_iter()
        .filter(|part| matches!(part, Part::Clock(_) | Part::Rate(_) | Part::Leap(_) | Part::Disk(_)));
    let crashes = script.cues.iter().filter(|cue| matches!(cue.act, Act::Crash(..))).map(|cue| cue.event);
    let crashes = crashes.filter(|crash| !outcome.is_final() || *crash < outcome.event());
    let faults: Vec<Removable> = settings.map(Removable::Setting).chain(crashes.map(Removable::Crash)).collect();
    if faults.is_empty() {
        return Some(Causes::default());
    }
    let happens_without = |left_out: &[&Removable]| {
        let plan = work.advance().then(|| without(runner, plan, &script, left_out)).flatten();
        plan.is_some_and(|plan| {
            outcome.happens_in(&*runner.replanned(plan.clone()), &plan, trace, Sameness::default()).0
        })
    };
    if faults.len() * RUNS_PER_FAULT * trace.len() > budget || !happens_without(&[]) {
        return None;
    }
    let all: Vec<&Removable> = faults.iter().collect();
    if happens_without(&all) {
        return Some(Causes { certainty: Certainty::NeedsNone, ..Causes::default() });
    }
    let (others, needed): (Vec<&Removable>, Vec<&Removable>) = all.iter().partition(|it| happens_without(&[it]));
    let (mut left_out, mut replaceable) = (Vec::new(), Vec::new());
    for fault in others {
        match happens_without(&[&left_out[..], &[fault]].concat()) {
            true => left_out.push(fault),
            false => replaceable.push(fault),
        }
    }
    let named = |fault: &Removable| match fault {
        Removable::Setting(part) => part.fault(plan, trace, outcome.event()),
        Removable::Crash(event) => Some(NeededFault { event: *event, from_start: None }),
    };
    Some(Causes {
        needed: needed.into_iter().filter_map(named).collect(),
        replaceable: replaceable.into_iter().filter_map(named).collect(),
        ..Causes::default()
    })
}

/// Returns the plan with those steps of a script that can happen without some faults.
fn without(runner: &dyn Runner, plan: &Plan, script: &Script, left_out: &[&Removable]) -> Option<Plan> {
    let mut script = script.clone();
    let mut plan = script.plan(plan);
    for fault in left_out {
        match fault {
            Removable::Setting(part) => part.leave_out(&mut plan),
            Removable::Crash(event) => script.cues.retain(|cue| cue.event != *event),
        }
    }
    let (_, taken) = runner.replanned(plan.clone()).scripts().rehearse(plan.seed, &script).ok()?;
    let steps = taken.into_iter().flatten().map(|(step, _)| step).collect();
    Some(Plan { schedule: Some(script.schedule(steps)), ..plan })
}
