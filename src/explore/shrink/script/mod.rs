//! A run as a script that shows a failure. Besides steps, nodes and settings can be left out, and operations can be simplified.
//!
//! In a script, nothing has a duration and nothing happens by itself, so it is the shortest form of most failures.

mod changes;
mod durations;
mod limits;
mod shorter_runs;
mod steps;
mod trees;

pub use steps::{found_boots, found_steps};

use super::failure::{STATES, counted_events};
use super::reason::{PreparedScenario, Reason};
use super::reduce::Tries;
use super::tree;
use changes::Simplification;
use pessimist_kernel::{Act, Cue, Plan, Schedule, ScheduleStep, Script};
use pessimist_node::{EventId, LocalSpan, SortedSet};
use pessimist_scenario::syntax::Node;
use pessimist_scenario::{Failure, Runner, Scenario};
use pessimist_trace::{Lines, Trace};
use std::sync::{Arc, OnceLock};

/// Maximum number of steps for which every pair is tried to be left out. Our choice: two thousand tries.
const PAIRS_UP_TO: usize = 64;

/// The numbers of ticks into which the time of a run is divided, if the failure needs clocks that advance. Our choice.
const TICKS: [u64; 6] = [2, 3, 5, 9, 17, 33];

/// A script that shows the failure, and the scenario in which it is played.
#[derive(Clone)]
pub struct Case<'a> {
    reason: &'a Reason<'a>,
    stage: Arc<Stage>,
    script: Script,
    steps: Vec<ScheduleStep>,
    events: u32,
}

/// The scenario in which scripts are played.
struct Stage {
    prepared: PreparedScenario,
    /// The same scenario with the correct protocol. It is prepared when the first script fails.
    correct: OnceLock<Option<PreparedScenario>>,
}

impl<'a> Case<'a> {
    /// Records a run of a scenario as a script. Returns `None` if the script does not fail in the same way as the run.
    pub fn from_run(reason: &'a Reason<'a>, prepared: &PreparedScenario) -> Option<Self> {
        let PreparedScenario { scenario, runner } = prepared;
        let seed = scenario.plan.seed;
        let script = durations::without_timeouts(reason, prepared, runner.scripts().script(seed).ok()?)?;
        let mut tree = limits::stage_of(scenario);
        if let Some(expect) = tree::value(&scenario.tree, "expect").filter(|_| reason.sought.claim().is_some()) {
            // The judge follows a condition only if the scenario has a claim about it, and its keys must occur in the workload.
            tree::set_node(&mut tree, "expect", expect.clone());
            tree::set_workload(
                &mut tree,
                &scenario.plan.cluster,
                script.cues.iter().filter_map(|cue| cue.act.question()),
            );
        }
        // A schedule may be unable to show the time of a crash. But the crash may only have kept a message from arriving.
        let without_crashes = || {
            let mut calm = script.clone();
            calm.cues.retain(|cue| !matches!(cue.act, Act::Crash(..)));
            (calm != script && reason.may_rely_on_time).then(|| Case::from_tree(reason, &tree, calm))?
        };
        Case::from_tree(reason, &tree, script.clone()).or_else(without_crashes).or_else(|| {
            // Clocks that advance one by one disagree more than in the scenario. Only a correct protocol shows that this does no harm.
            let run = runner.open(seed, Lines::None, &mut |_, _| true).ok().filter(|_| reason.knows_correct())?;
            TICKS
                .iter()
                .find_map(|ticks| Case::from_tree(reason, &tree, with_ticks(&script, run.session.trace(), *ticks)))
        })
    }

    /// Plays the script in the scenario that `tree` describes. Returns `None` if it does not fail there.
    fn from_tree(reason: &'a Reason<'a>, tree: &Node, script: Script) -> Option<Self> {
        let prepared = reason.prepare(tree).filter(|_| reason.has_all_groups(tree))?;
        Case::play(reason, Arc::new(Stage { prepared, correct: OnceLock::new() }), script)
    }

    /// Plays a script. If it fails, returns the case with only the part that was needed for it, after playing that part again.
    fn play(reason: &'a Reason<'a>, stage: Arc<Stage>, script: Script) -> Option<Self> {
        if !reason.restarts && script.cues.iter().any(|cue| matches!(cue.act, Act::Restart(_))) {
            return None;
        }
        let (mut judged, taken) =
            stage.prepared.runner.scripts().rehearse(stage.prepared.scenario.plan.seed, &script).ok()?;
        judged.judge.limit_search(STATES);
        let event = reason.sought.in_judged(&judged.judge, judged.end)?.event?;
        let pairs = || script.cues.iter().zip(&taken).filter_map(|(cue, step)| Some((cue, step.as_ref()?)));
        let as_it_is = || {
            let steps = pairs().map(|(_, (step, _))| step.clone()).collect();
            let events = counted_events(stage.prepared.runner.as_ref(), &judged.judge, judged.events);
            let case = Case { reason, stage: stage.clone(), script: script.clone(), steps, events };
            (case.is_within_limits() && case.passes_if_correct() && case.stays_broken()).then_some(case)
        };
        // Events after the violation are not needed, unless the promise concerns whole runs.
        let until = pairs().position(|(_, (_, events))| *events > event.0).map_or(0, |index| index + 1);
        let mut counts = vec![until, pairs().count()];
        counts.dedup();
        counts.into_iter().find_map(|count| match count == script.cues.len() {
            true => as_it_is(),
            false => {
                let cues = pairs().take(count).map(|(cue, _)| cue.clone()).collect();
                Case::play(reason, stage.clone(), Script { cues, ..script })
            }
        })
    }

    /// Returns whether the correct protocol passes with these steps, if one is known. It may be unable to take a step, because it does not
    /// send the wrong message. Then it must pass with the other steps, and gets time to come to rest if something has not happened yet.
    fn passes_if_correct(&self) -> bool {
        let Some(control) = self.reason.control.as_ref().filter(|_| self.reason.knows_correct()) else { return true };
        let correct =
            self.stage.correct.get_or_init(|| self.reason.prepare(&control.applied_to(&self.scenario().tree)));
        let Some(PreparedScenario { scenario, runner }) = correct else { return false };
        let (seed, sought) = (scenario.plan.seed, &self.reason.sought);
        match runner.replanned(self.scheduled(&scenario.plan)).judge(seed) {
            Ok(judged) => sought.is_absent_from(&judged),
            Err(Failure::Stuck(_)) if sought.is_safety() => {
                runner.scripts().rehearse(seed, &self.script).is_ok_and(|(judged, _)| sought.is_absent_from(&judged))
            }
            Err(Failure::Stuck(_)) => runner
                .scripts()
                .rehearse_to_rest(seed, &self.script, true)
                .is_ok_and(|judged| sought.is_absent_from(&judged)),
            Err(_) => false,
        }
    }

    /// Returns whether the protocol does not repair the failure if the run goes on.
    fn stays_broken(&self) -> bool {
        let (sought, seed) = (&self.reason.sought, self.scenario().plan.seed);
        let rested = || self.runner().scripts().rehearse_to_rest(seed, &self.script, self.reason.knows_correct());
        !sought.is_about_the_end || rested().is_ok_and(|judged| sought.persists_in(judged))
    }

    fn schedule(&self) -> Schedule {
        self.script.schedule(self.steps.clone())
    }

    /// Returns a plan in which exactly the steps of this case happen.
    fn scheduled(&self, plan: &Plan) -> Plan {
        Plan { schedule: Some(self.schedule()), ..self.script.plan(plan) }
    }

    /// Returns the case with another tree or script, if that fails too.
    fn with(&self, tree: &Node, script: Script) -> Option<Case<'a>> {
        Case::from_tree(self.reason, tree, script)
    }

    /// Returns the case with other cues, if they fail too.
    fn with_cues(&self, cues: Vec<Cue>) -> Option<Case<'a>> {
        Case::play(self.reason, self.stage.clone(), Script { cues, ..self.script })
    }

    fn test(&self, cues: &[Cue]) -> Option<Vec<Cue>> {
        Some(self.with_cues(cues.to_vec())?.script.cues)
    }

    /// Replaces the cues with others that are known to fail.
    fn take(&mut self, cues: Vec<Cue>) {
        if let Some(case) = self.with_cues(cues) {
            *self = case;
        }
    }

    fn scenario(&self) -> &Scenario {
        &self.stage.prepared.scenario
    }

    fn runner(&self) -> &dyn Runner {
        self.stage.prepared.runner.as_ref()
    }

    /// Returns the size of the case: its events, then its cues.
    pub fn extent(&self) -> (u32, usize) {
        (self.events, self.script.cues.len())
    }

    /// Leaves out and simplifies parts until nothing more can go.
    pub fn shrink(&mut self, tries: &mut Tries<'_>) {
        // Start with the changes that can remove much at once.
        self.change(tries, &Self::quicker_syncs);
        self.leave_out_trees(tries);
        self.change(tries, &Self::fewer_nodes);
        self.change(tries, &Self::without_a_kind);
        self.leave_out(tries);
    }

    /// Leaves out each crash and each duplicate that the failure does not need. Returns whether there was any.
    pub fn remove_spare_faults(&mut self, tries: &mut Tries<'_>) -> bool {
        let before = self.script.cues.clone();
        self.change(tries, &Self::fewer_faults);
        while let Some(mut fresh) = self.recorded_again() {
            fresh.change(tries, &Self::fewer_faults);
            if fresh.fewer_faults().len() >= self.fewer_faults().len() {
                break;
            }
            *self = fresh;
        }
        self.script.cues != before
    }

    /// Records the case again from its own run. The old cues name messages of the original run, so removing a step from them can
    /// give another run than removing it from the saved scenario.
    fn recorded_again(&self) -> Option<Case<'a>> {
        let plan = &self.scenario().plan;
        self.with_cues(self.runner().replanned(self.scheduled(plan)).scripts().script(plan.seed).ok()?.cues)
    }

    /// Returns the groups in which a node crashes.
    pub fn crashing_groups(&self) -> SortedSet<String> {
        let cluster = &self.scenario().plan.cluster;
        let group = |cue: &Cue| match cue.act {
            Act::Crash(node, _) => Some(cluster.group_of(node).name.clone()),
            _ => None,
        };
        self.script.cues.iter().filter_map(group).collect()
    }

    /// Leaves out and simplifies single parts until nothing more can go.
    pub fn leave_out(&mut self, tries: &mut Tries<'_>) {
        while !tries.is_spent() {
            let before = (self.extent(), self.scenario().content.clone());
            let cues = tries.reduce(self.script.cues.clone(), |cues| self.test(cues));
            self.take(cues);
            self.change(tries, &Self::fewer_nodes);
            self.leave_out_chains(tries);
            self.change(tries, &Self::simpler);
            self.change(tries, &Self::swapped_nodes);
            if before == (self.extent(), self.scenario().content.clone()) && !self.drop_pair(tries) {
                return;
            }
        }
    }

    /// Leaves out steps together with all arrivals that follow from them, such as a request with its whole conversation. Otherwise the
    /// cues of these arrivals would take the messages of other requests, if the protocol numbers its messages.
    fn leave_out_chains(&mut self, tries: &mut Tries<'_>) {
        let mut end = usize::MAX;
        while let Some(causes) = self.record_again() {
            let cues = &self.script.cues;
            let starts: Vec<usize> =
                (0..cues.len().min(end)).rev().filter(|at| causes.contains(&Some(*at))).collect();
            tries.left(cues.len());
            let found = tries.first(starts.len(), |number| {
                let mut is_gone = vec![false; cues.len()];
                for index in starts[number]..cues.len() {
                    is_gone[index] = index == starts[number] || causes[index].is_some_and(|cause| is_gone[cause]);
                }
                self.with_cues(
                    cues.iter().zip(is_gone).filter(|(_, is_gone)| !is_gone).map(|(cue, _)| cue.clone()).collect(),
                )
            });
            let Some((number, case)) = found else { return };
            (end, *self) = (starts[number], case);
        }
    }

    /// Records the case again, so that its cues describe the messages as they are without the steps that were left out. Returns for each
    /// cue the index of the cue that sent its message or started its sync.
    fn record_again(&mut self) -> Option<Vec<Option<usize>>> {
        let plan = &self.scenario().plan;
        let (runner, seed) = (self.runner().replanned(self.scheduled(plan)), plan.seed);
        let cues = runner.scripts().script(seed).ok()?.cues;
        *self = self.with_cues(cues.clone()).filter(|case| case.script.cues == cues && case.events <= self.events)?;
        let run = runner.open(seed, Lines::None, &mut |_, _| true).ok()?;
        Some(trees::causes(&cues, run.session.trace()))
    }

    fn drop_pair(&mut self, tries: &mut Tries<'_>) -> bool {
        if self.script.cues.len() > PAIRS_UP_TO {
            return false;
        }
        let Some(cues) = tries.without_two(&self.script.cues, |cues| self.test(cues)) else { return false };
        self.take(cues);
        true
    }

    /// Makes changes of one kind until none is possible. After each change it continues with the next one instead of
    /// starting again, so that many small changes do not need one round each.
    fn change(&mut self, tries: &mut Tries<'_>, kind: &dyn Fn(&Self) -> Vec<Simplification>) {
        let mut next = 0;
        loop {
            let changes = kind(self);
            let index = |number: usize| (next + number) % changes.len();
            tries.left(self.script.cues.len());
            let found = tries.first(changes.len(), |number| self.changed(&changes[index(number)]));
            let Some((number, case)) = found else { return };
            next = index(number);
            *self = case;
        }
    }
}

/// Returns the script with steps that advance each node's clock when the time of the run has passed one of `count` equal periods.
fn with_ticks(script: &Script, trace: &Trace, count: u64) -> Script {
    let time = |event: EventId| trace.record(event).time().0;
    let tick = script.cues.last().map_or(0, |cue| time(cue.event) / count).div_ceil(1_000_000).max(1) * 1_000_000;
    let (mut ticks, mut cues) = (vec![0; trace.cluster().len()], Vec::new());
    for cue in &script.cues {
        let node = cue.act.node();
        while ticks[node.index()] < time(cue.event) / tick {
            ticks[node.index()] += 1;
            cues.push(Cue { act: Act::Tick(node), answers: Vec::new(), event: cue.event });
        }
        cues.push(cue.clone());
    }
    Script { cues, tick: LocalSpan(tick), ..*script }
}
