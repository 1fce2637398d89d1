//! Shrinks a schedule that ends in a deadlock.
//!
//! Any protocol leaves a call unanswered if its schedule ends too early. So a smaller schedule counts only if nothing more can happen at
//! its end, and if it loses no other messages than the original.

use super::failure::recorded;
use super::reason::Reason;
use super::{Shrunk, Tries, extent, found_steps, tree};
use pessimist_check::Ending;
use pessimist_explain::waiting_call;
use pessimist_kernel::{Act, Choice, Cue, MessageSelector, Schedule, ScheduleStep, Script};
use pessimist_node::{EventId, NodeId, Op, quoted};
use pessimist_scenario::{Runner, Scenario, claimed_label, lacks_progress, syntax};

/// The original run.
struct Deadlock<'a> {
    runner: &'a dyn Runner,
    seed: u64,
    script: Script,
    /// The start of the call that waits for ever.
    call: EventId,
    lost: Vec<MessageSelector>,
}

/// Returns `None` unless the failure is a call that waits at the end of a schedule, where nothing more can happen.
pub fn shrink(
    reason: &Reason<'_>,
    scenario: &Scenario,
    runner: &dyn Runner,
    tries: &mut Tries<'_>,
) -> Option<Shrunk> {
    let schedule = scenario.plan.schedule.as_ref()?;
    let claim = reason.sought.claim()?;
    let seed = scenario.plan.seed;
    let run = recorded(runner, seed)?;
    if !lacks_progress(&run.judge, claim, run.session.end()) || !reason.keep.fits_a_schedule() {
        return None;
    }

    let call = waiting_call(run.session.trace(), claimed_label(claim))?;
    let lost = schedule.steps.iter().filter_map(|step| match &step.choice {
        Choice::Drop(message) => Some(MessageSelector { nth: 1, ..message.clone() }),
        _ => None,
    });
    let deadlock = Deadlock {
        runner,
        seed,
        script: runner.scripts().script(seed).ok()?,
        call: call.event,
        lost: lost.collect(),
    };
    let (cues, _) = deadlock.play(&deadlock.script.cues)?;
    let cues = tries.reduce(cues, |cues| Some(deadlock.play(cues)?.0));
    let (cues, steps) = deadlock.play(&cues)?;

    let schedule = Schedule { steps, ..schedule.clone() };
    let text = deadlock.written(scenario, &cues, &schedule, call.label.as_deref().unwrap_or("stuck"));
    let small = reason.prepare(&syntax::parse(&text).ok()?)?;
    let mut small = recorded(&*small.runner, seed)?;
    Some(Shrunk {
        text,
        steps: found_steps(&mut small, &schedule),
        from: extent(run.session.trace()),
        to: extent(small.session.trace()),
        tries: tries.count(),
        is_interrupted: tries.is_over(),
    })
}

impl Deadlock<'_> {
    /// Plays some of the cues. If they end in the deadlock, returns those that have happened, and the steps of their schedule.
    fn play(&self, cues: &[Cue]) -> Option<(Vec<Cue>, Vec<ScheduleStep>)> {
        let script = Script { cues: cues.to_vec(), ..self.script };
        let (run, taken) = self.runner.scripts().rehearse(self.seed, &script).ok()?;
        let happened = cues.iter().zip(taken).filter_map(|(cue, step)| Some((cue.clone(), step?.0)));
        let (cues, mut steps): (Vec<Cue>, Vec<ScheduleStep>) = happened.unzip();

        let index = cues.iter().filter(|cue| cue.act.question().is_some()).position(|cue| cue.event == self.call)?;
        if run.judge.history().operations().nth(index)?.ending != Ending::Pending || !self.keeps_tasks(&cues) {
            return None;
        }

        // A script has no losses. A lost message is still in flight at its end.
        let mut lost = self.lost.clone();
        for act in self.runner.scripts().openings(self.seed, &script).ok()?.pop()? {
            let Act::Deliver(message, _) = act else { return None };
            let message = MessageSelector { kind: message.kind, from: message.from, to: message.to, nth: 1 };
            lost.swap_remove(lost.iter().position(|other| *other == message)?);
            steps.push(ScheduleStep { choice: Choice::Drop(message), answers: Vec::new() });
        }
        Some((cues, steps))
    }

    /// Returns whether each node has all its tasks, or none. Without a task such as "release", a correct protocol would wait too.
    fn keeps_tasks(&self, cues: &[Cue]) -> bool {
        let tasks = |cues: &[Cue], node: NodeId| {
            let calls = cues.iter().filter_map(|cue| cue.act.question());
            calls.filter(|call| call.client == node && matches!(call.op, Op::Do(..))).count()
        };
        let mut callers = cues.iter().filter_map(|cue| cue.act.question()).map(|call| call.client);
        callers.all(|node| tasks(cues, node) == tasks(&self.script.cues, node))
    }

    /// Returns the scenario with only the calls of these cues. The one that waits gets the label.
    fn written(&self, scenario: &Scenario, cues: &[Cue], schedule: &Schedule, label: &str) -> String {
        let label = quoted(label);
        let entry = |cue: &Cue| {
            let fields = tree::operation_fields(&scenario.plan.cluster, cue.act.question()?);
            let label = if cue.event == self.call { format!("label: {label}, ") } else { String::new() };
            Some(format!("({label}at: \"0s\", {fields})"))
        };
        let workload: Vec<String> = cues.iter().filter_map(entry).collect();

        let mut small = scenario.clone();
        tree::set(&mut small.tree, "workload", &format!("[{}]", workload.join(", ")));
        tree::set(&mut small.tree, "seed", &self.seed.to_string());
        tree::remove(&mut small.tree, "words");
        small.scheduled(schedule, &[format!("Not(Ok({label}))")])
    }
}
