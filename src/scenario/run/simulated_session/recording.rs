//! Records a run: its trace, and the checkpoints from which its states are found again.

use super::Run;
use crate::run::ending::Ended;
use crate::run::formulas::NameCheck;
use crate::run::prepared::Claims;
use crate::run::runner::{Failure, Progress, caught, last_location};
use crate::run::running::Running;
use crate::run::session::{Moment, Panic};
use crate::run::watchers::{Beside, Watchers};
use pessimist_check::Judge;
use pessimist_kernel::{Plan, StopReason, World};
use pessimist_node::{EventId, Kinds, Node};
use pessimist_trace::{Lines, Recorder};
use std::sync::Arc;

/// Number of events between two checkpoints of a long run: our choice, about two milliseconds of running.
const CHECKPOINT_EVERY: u32 = 4096;

/// The same number at the start of a run, so that a step back in a lesson is quick without optimisation too. It doubles whenever there are
/// as many checkpoints as the second number.
const AT_FIRST: (u32, usize) = (512, 64);

/// Maximum number of checkpoints. At this number every other one is dropped and the distance between them doubles.
/// Each holds the pointers of all logs, so without a limit the memory would grow with the square of the run's length.
/// Tests have a small limit, which their short runs reach.
const CHECKPOINTS: usize = if cfg!(test) { 2 } else { 512 };

/// Number of events between two reports of progress: our choice, so that even a slow program is stopped soon.
const REPORT_EVERY: u32 = 32;

impl<N: Node> Run<N> {
    /// Runs a plan without a scenario to its end. Fails if the protocol's code does.
    pub fn new(plan: Arc<Plan>, config: &N::Config, lines: Lines) -> Result<Self, Failure> {
        let watchers = Watchers { witness: (Judge::new(plan.cluster.clone()), Beside::Nobody), formulas: None };
        let running = Running::new(plan, config, watchers);

        let (run, _) = Run::record(running, NameCheck::new(N::Msg::kinds()), lines, &mut |_, _| true)?;
        run.panic.as_ref().map(Panic::as_failure).map_or(Ok(run), Err)
    }

    /// Records a run from its start to its end. A panic of the protocol's code ends the run, and is kept.
    pub(in crate::run) fn record(
        mut running: Running<N>,
        names: NameCheck,
        lines: Lines,
        progress: &mut Progress<'_>,
    ) -> Result<(Self, Ended), Failure> {
        let fresh_observer = running.observer().cloned();
        let mut recording = Recording::begin(&mut running.world, lines);
        let panic = recording.follow(&mut running, progress)?;

        let run = recording.into_run(&mut running, names, panic)?;
        let ended = match run.panic {
            None => running.finish()?,
            Some(_) => running.finish_after_error(fresh_observer.map_or(Vec::new(), |it| run.observed_by(it)))?,
        };
        Ok((run, ended))
    }
}

struct Recording<N: Node> {
    recorder: Recorder,
    /// The first event of each step.
    steps: Vec<u32>,
    checkpoints: Vec<World<N>>,
    /// The number of events between two checkpoints.
    every: u32,
}

impl<N: Node> Recording<N> {
    fn begin(world: &mut World<N>, lines: Lines) -> Self {
        world.keep_record();
        let recorder = Recorder::new(world.cluster().clone(), lines);
        Recording { recorder, steps: Vec::new(), checkpoints: vec![world.checkpoint()], every: AT_FIRST.0 }
    }

    /// Takes all steps of a run. Returns the panic that has ended it, if any has.
    fn follow(&mut self, running: &mut Running<N>, progress: &mut Progress<'_>) -> Result<Option<Panic>, Failure> {
        let mut reported = 0;
        while running.world.over().is_none() {
            let first = running.world.events();
            if first - reported >= REPORT_EVERY {
                reported = first;
                if !progress(first, running.world.now()) {
                    return Err(Failure::Interrupted);
                }
            }
            self.add_checkpoint_if_due(&running.world);

            let stepped = caught(|| running.step(&mut self.recorder));
            if running.world.events() > first {
                self.steps.push(first);
            }
            if let Err(Failure::Panicked(failure)) = stepped {
                let event = EventId((self.recorder.trace.len() as u32).saturating_sub(1));
                return Ok(Some(Panic { event, failure, place: last_location() }));
            }
        }
        Ok(None)
    }

    fn add_checkpoint_if_due(&mut self, world: &World<N>) {
        // A checkpoint copies all pending messages, so a run with very many of them gets fewer checkpoints.
        let since_last = world.events() - self.checkpoints.last().map_or(0, World::events);
        if since_last < self.every.max(world.pending_count() as u32) {
            return;
        }

        let most = if self.every < CHECKPOINT_EVERY { AT_FIRST.1.min(CHECKPOINTS) } else { CHECKPOINTS };
        if self.checkpoints.len() == most {
            self.checkpoints = std::mem::take(&mut self.checkpoints).into_iter().step_by(2).collect();
            self.every *= 2;
        }
        self.checkpoints.push(world.checkpoint());
    }

    fn into_run(self, running: &mut Running<N>, names: NameCheck, panic: Option<Panic>) -> Result<Run<N>, Failure> {
        let Recording { mut recorder, steps, checkpoints, every } = self;
        if let Some(error) = recorder.take_failure() {
            return Err(error.into());
        }

        let (digest, message_bytes) = (recorder.digest(), recorder.message_bytes());
        let moments =
            recorder.moments.iter().map(|&(question, time, before)| Moment { question, time, before }).collect();
        let mut trace = recorder.trace;
        trace.shrink();

        let record = Arc::new(running.world.take_record());
        let mut here = checkpoints[0].clone();
        here.resume(&record);

        Ok(Run {
            trace: Arc::new(trace),
            config: running.config.clone(),
            moments,
            // Nothing happens after a panic.
            over: running.world.over().unwrap_or(StopReason::Quiet),
            panic,
            digest,
            message_bytes,
            steps: steps.into(),
            record,
            here,
            before: checkpoints[0].clone(),
            inspected: usize::MAX,
            findings: None,
            tape: Arc::default(),
            false_conditions: Vec::new(),
            critical: None,
            names,
            claims: Claims::default(),
            work: Arc::default(),
            last: running.world.checkpoint(),
            checkpoints: checkpoints.into(),
            every,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Session;
    use crate::{Scenario, library};
    use pessimist_protocols::raft::{self, Raft};

    /// A long run drops checkpoints, and still finds the same state at each event, in both directions.
    #[test]
    fn states_are_found_between_few_checkpoints() {
        let name = "raft/nemesis";
        let scenario = Scenario::parse(name, library::find(name).unwrap(), None).unwrap();
        let config: raft::Config = scenario.protocol.config(&scenario).unwrap();
        let mut run = Run::<Raft>::new(Arc::new(scenario.plan), &config, Lines::None).unwrap();
        assert!(run.trace().len() > 2 * CHECKPOINT_EVERY as usize && run.checkpoints.len() <= CHECKPOINTS);
        let events: Vec<EventId> = run.trace().ids().step_by(501).collect();
        let node = run.trace().cluster().id(0);
        let states = |run: &mut Run<Raft>, events: &mut dyn Iterator<Item = &EventId>| -> Vec<String> {
            events.map(|event| format!("{:?}", run.state(*event, node))).collect()
        };
        let forwards = states(&mut run, &mut events.iter());
        let mut backwards = states(&mut run, &mut events.iter().rev());
        backwards.reverse();
        assert_eq!(forwards, backwards);
    }
}
