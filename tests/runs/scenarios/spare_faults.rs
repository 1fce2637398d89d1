//! Looks for a fault that a shrunk run does not need. Uses only runs, and none of the code that shrinks.

use pessimist::check::Claim;
use pessimist::kernel::Plan;
use pessimist::node::{SimSpan, SimTime};
use pessimist::scenario::{CheckedRun, Failure, Runner, Scenario};
use pessimist_kernel::{Act, Action, LinkAction, Rule, Script, Trigger};

type Runs = Vec<Result<CheckedRun, Failure>>;

/// The time for which a run goes on, to see whether the protocol repairs the failure.
const MORE_TIME: SimSpan = SimSpan::millis(10_000);

/// What shrinking has known. This decides which changes it may make.
#[derive(Clone, Copy, PartialEq)]
#[allow(dead_code, reason = "two test programs have this file, and one of them needs only `NoCorrectProtocol`")]
pub enum Known {
    CorrectProtocol,
    /// Then it keeps all links of a partition, because a correct protocol need not survive a part of one. It also keeps the kind of anomaly.
    NoCorrectProtocol,
}

/// Describes a fault without which the run still has the failure that `small` expects. `correct` runs the same scenario with a protocol that
/// must not have the failure then, because otherwise it would be another one.
pub fn spare_fault(
    small: &Scenario,
    wrong: &dyn Runner,
    correct: Option<&dyn Runner>,
    known: Known,
) -> Option<String> {
    let seed = small.plan.seed;
    let fails =
        |run: &CheckedRun| small.expect.iter().all(|expected| run.judge.verdict(&expected.claim, run.end).holds);
    let anomaly = |run: &CheckedRun| match small.expect[0].claim {
        Claim::Violated(property) if known == Known::NoCorrectProtocol => {
            run.judge.anomaly(property).map(str::to_owned)
        }
        _ => None,
    };
    let original = wrong.judge(seed).ok().and_then(|run| anomaly(&run));
    let is_spare = |runs: &dyn Fn(&dyn Runner) -> Runs| {
        runs(wrong).into_iter().all(|run| run.is_ok_and(|run| fails(&run) && anomaly(&run) == original))
            && correct.is_none_or(|correct| runs(correct).into_iter().all(|run| run.is_ok_and(|run| !fails(&run))))
    };
    if small.plan.schedule.is_some() {
        let script = wrong.scripts().script(seed).unwrap();
        let index = (0..script.cues.len()).find(|index| {
            without_fault(&script, *index).is_some_and(|script| {
                is_spare(&|runner| {
                    let played = runner.scripts().rehearse(seed, &script).map(|(run, _)| run);
                    let rested = [true, false].map(|loses| runner.scripts().rehearse_to_rest(seed, &script, loses));
                    [played].into_iter().chain(rested).collect()
                })
            })
        })?;
        return Some(format!("the fault in step {}", index + 1));
    }
    let is_fault = |action: &Action| action.asker().is_none() && !matches!(action, Action::Mark | Action::Ask(_));
    let index =
        (0..small.plan.rules.len()).filter(|index| is_fault(&small.plan.rules[*index].action)).find(|index| {
            let mut plan = small.plan.clone();
            let start = start_of_cut(&plan.rules[*index]).filter(|_| known == Known::NoCorrectProtocol);
            for (other, rule) in plan.rules.iter_mut().enumerate() {
                if other == *index || start.is_some() && start_of_cut(rule) == start {
                    rule.action = Action::Mark;
                }
            }
            let plans = [Plan { until: plan.until + MORE_TIME, ..plan.clone() }, plan];
            is_spare(&|runner| plans.iter().map(|plan| runner.replanned(plan.clone()).judge(seed)).collect())
        })?;
    Some(format!("{:?}", small.plan.rules[index].action))
}

fn start_of_cut(rule: &Rule) -> Option<SimTime> {
    match (&rule.trigger, &rule.action) {
        (Trigger::At(start), Action::Link(LinkAction::Cut, _)) => Some(*start),
        _ => None,
    }
}

/// Returns a script without the fault of one step; `None` if the step has no fault.
fn without_fault(script: &Script, index: usize) -> Option<Script> {
    let mut script = script.clone();
    match &mut script.cues[index].act {
        Act::Crash(..) => _ = script.cues.remove(index),
        Act::Deliver(_, is_copied @ true) => *is_copied = false,
        _ => return None,
    }
    Some(script)
}
