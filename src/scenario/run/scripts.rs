//! Runs that follow a script: a list of events, such as deliveries and crashes, in place of the clock. Shrinking removes events from one.

use super::prepared::Prepared;
use super::runner::{CheckedRun, Failure, caught};
use super::running::Running;
use super::watchers::Beside;
use pessimist_kernel::{Act, Footprint, Plan, Script, StopReason, Taken, World};
use pessimist_node::Node;
use std::sync::Arc;

pub trait Scripts {
    /// Runs the scenario and records its events as a script.
    fn script(&self, seed: u64) -> Result<Script, Failure>;

    /// Plays a script instead of the scenario's schedule, and skips cues that cannot happen. The run ends
    /// [quiet](StopReason::Quiet) if nothing more would happen without a fault, assuming that all messages in flight are
    /// lost.
    fn rehearse(&self, seed: u64, script: &Script) -> Result<(CheckedRun, Taken), Failure>;

    /// Plays a script, and then lets the cluster [come to rest](pessimist_kernel::World::come_to_rest). This shows whether the protocol
    /// would still repair what is wrong at the end of the script.
    fn rehearse_to_rest(&self, seed: u64, script: &Script, loses_messages: bool) -> Result<CheckedRun, Failure>;

    /// Plays a script. Returns the events that could also have happened without a fault, before each cue and after
    /// the last one.
    fn openings(&self, seed: u64, script: &Script) -> Result<Vec<Vec<Act>>, Failure>;

    /// Replays a script, and returns the effects of each of its events. Returns `None` if the protocol's code panics.
    fn footprints(&self, seed: u64, script: &Script) -> Option<Vec<Footprint>>;
}

impl<N: Node> Prepared<N> {
    fn start_script(&self, seed: u64, script: &Script) -> Running<N> {
        let plan = Arc::new(Plan { seed, ..script.plan(&self.plan) });
        Running::new(plan, &self.config, self.watchers(Beside::Nobody))
    }
}

impl<N: Node> Scripts for Prepared<N> {
    fn script(&self, seed: u64) -> Result<Script, Failure> {
        let plan = Arc::new(Plan { seed, ..self.plan.clone() });
        caught(|| World::<N>::written_down(plan, self.config.clone()))
    }

    fn rehearse(&self, seed: u64, script: &Script) -> Result<(CheckedRun, Taken), Failure> {
        let mut running = self.start_script(seed, script);
        let taken = running.rehearse(&script.cues, &mut |_| ())?;
        let is_quiet = running.world.possible().iter().all(|act| matches!(act, Act::Restart(_) | Act::Deliver(..)));

        // The judge must not take the run as quiet, because a message may still arrive.
        let mut run = running.finish_as(StopReason::Scheduled)?.run;
        if is_quiet {
            run.over = StopReason::Quiet;
        }
        Ok((run, taken))
    }

    fn rehearse_to_rest(&self, seed: u64, script: &Script, loses_messages: bool) -> Result<CheckedRun, Failure> {
        let mut running = self.start_script(seed, script);
        running.rehearse(&script.cues, &mut |_| ())?;
        running.come_to_rest(loses_messages)?;
        Ok(running.finish_as(StopReason::Scheduled)?.run)
    }

    fn openings(&self, seed: u64, script: &Script) -> Result<Vec<Vec<Act>>, Failure> {
        let mut openings = Vec::new();
        self.start_script(seed, script).rehearse(&script.cues, &mut |world| openings.push(world.possible()))?;
        Ok(openings)
    }

    fn footprints(&self, seed: u64, script: &Script) -> Option<Vec<Footprint>> {
        let mut world = World::<N>::new(Plan { seed, ..script.plan(&self.plan) }, self.config.clone());
        caught(|| world.footprints(&script.cues)).ok()
    }
}
