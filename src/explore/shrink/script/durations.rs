//! Keeps a script from using time in a way that its scenario does not.
//!
//! In a script, timers fire in any order and clocks stand still. That breaks a correct lease too, so such a script would not show the
//! protocol's mistake. A protocol does not declare whether it relies on time, and so we look at what it does in the script:
//!
//! - A timer may fire only if its handler just retransmits. A node that changes its state, states a fact or sends a new message may have
//!   concluded something from the time that has passed.
//! - The nodes must do the same whether their clocks stand still or race. So a program may print the time, but not act on it.
//!
//! A failure without such a script is shrunk as a scenario, in which timers keep their durations.
//!
//! To keep the order of timers would not be enough, because the mistake can be a wrong duration or a missing timer. The rule is only for a protocol
//! without a known correct form. It does not apply to Raft's five properties, which must hold with any timing, to a client's retries and timeouts,
//! or to timers that the scenario itself lets expire.

use super::super::reason::{PreparedScenario, Reason};
use super::Case;
use pessimist_kernel::{Act, CLIENTS, Cue, Footprint, Script};
use pessimist_node::{LocalSpan, names_timer};

/// The timers with which a client repeats an operation and gives it up. The workload sets their durations, so the protocol cannot rely on them.
const WORKLOAD_TIMERS: [&str; 2] = ["AskAgain", "GiveUp"];

/// The time that passes before each step if clocks race. Our choice: longer than any timeout.
const RACING_TICK: LocalSpan = LocalSpan::seconds(86_400);

/// Returns the script without the timers that must keep their durations. Returns `None` if it cannot be played.
pub fn without_timeouts(reason: &Reason<'_>, prepared: &PreparedScenario, mut script: Script) -> Option<Script> {
    if !reason.may_rely_on_time {
        return Some(script);
    }

    // Without one timer, the handler of another one may do something else than before.
    loop {
        let is_timeout = timeouts(reason, prepared, &script)?;
        if !is_timeout.contains(&true) {
            return Some(script);
        }

        let others = script.cues.into_iter().zip(is_timeout).filter(|(_, is_timeout)| !is_timeout);
        script.cues = others.map(|(cue, _)| cue).collect();
    }
}

/// Returns for each cue whether it fires a timer that must keep its duration.
fn timeouts(reason: &Reason<'_>, prepared: &PreparedScenario, script: &Script) -> Option<Vec<bool>> {
    let is_suspect = |cue: &Cue| {
        let Act::Expire(node, kind, _) = &cue.act else { return false };
        let is_client = prepared.scenario.plan.cluster.group_of(*node).name == CLIENTS;
        let is_of_workload = is_client && WORKLOAD_TIMERS.contains(&kind.as_str());
        !is_of_workload && !reason.early_timers.iter().any(|name| names_timer(name, kind))
    };
    if !script.cues.iter().any(is_suspect) {
        return Some(vec![false; script.cues.len()]);
    }

    let pairs = script.cues.iter().zip(footprints(prepared, script)?);
    Some(pairs.map(|(cue, footprint)| is_suspect(cue) && !footprint.only_retransmits()).collect())
}

fn footprints(prepared: &PreparedScenario, script: &Script) -> Option<Vec<Footprint>> {
    prepared.runner.scripts().footprints(prepared.scenario.plan.seed, script)
}

impl Case<'_> {
    /// Returns whether a timer or a clock influences the nodes in this case.
    pub(super) fn depends_on_time(&self) -> bool {
        let is_timeout = timeouts(self.reason, &self.stage.prepared, &self.script);
        is_timeout.is_none_or(|it| it.contains(&true)) || self.can_observe_durations() && self.acts_on_clocks()
    }

    /// Returns whether the nodes can notice that their clocks stand still. That takes two readings, or one reading and a timer.
    fn can_observe_durations(&self) -> bool {
        let plan = &self.scenario().plan;
        let Ok(run) = self.runner().replanned(self.scheduled(plan)).judge(plan.seed) else { return true };
        let has_timer = self.script.cues.iter().any(|cue| matches!(cue.act, Act::Expire(..)));
        run.judge.details().clock_reads > if has_timer { 0 } else { 1 }
    }

    /// Returns whether any step has other effects if its node's clock jumps ahead before it.
    fn acts_on_clocks(&self) -> bool {
        let after_tick =
            |cue: &Cue| [Cue { act: Act::Tick(cue.act.node()), answers: Vec::new(), event: cue.event }, cue.clone()];
        let cues = self.script.cues.iter().flat_map(after_tick).collect();
        let racing = Script { cues, tick: RACING_TICK, ..self.script };

        let prepared = &self.stage.prepared;
        let Some((standing, racing)) = footprints(prepared, &self.script).zip(footprints(prepared, &racing)) else {
            return true;
        };
        !standing.iter().eq(racing.iter().skip(1).step_by(2))
    }
}
