//! Clock maintenance: polls of time servers, random changes of the rate, and leap seconds.

use super::discipline::Tick;
use crate::environment::ControlAction;
use crate::plan::Synchronisation;
use crate::random::draw::{Draw, derive_key, subject};
use crate::world::World;
use pessimist_node::{ClockChange, Fault, Node, NodeId, SimTime, Sink};

/// The change of the time of day by a leap second.
const LEAP: ClockChange = ClockChange::Step(-1_000_000_000);

impl<N: Node> World<N> {
    /// Schedules the first maintenance tasks of all clocks.
    pub(crate) fn start_clocks(&mut self) {
        let plan = self.environment.plan.clone();
        for &node in plan.clocks.keys() {
            let Some(discipline) = self.processes[node.index()].clock.discipline() else { continue };
            let ticks: Vec<_> = discipline.first_ticks().collect();
            if matches!(discipline.plan.sync, Synchronisation::TrueTime(_)) {
                let draw = self.clock_draw(node, "poll", 0);
                self.processes[node.index()].clock.poll(self.environment.now, draw);
            }
            for (time, tick) in ticks {
                self.add_tick(time, node, tick);
            }
        }
    }

    fn add_tick(&mut self, time: SimTime, node: NodeId, tick: Tick) {
        self.environment.upkeep += usize::from(tick.goes_on());
        self.environment.agenda.add(time, ControlAction::Clock(node, tick));
    }

    /// Performs a maintenance task of a clock, and schedules the next one. Only a step of the clock is an event of the run.
    pub(crate) fn tick<S: Sink<N>>(&mut self, node: NodeId, tick: Tick, sink: &mut S) {
        self.environment.upkeep -= usize::from(tick.goes_on());
        let clock = &self.processes[node.index()].clock;
        let Some((polls, wanders, gap)) = clock.discipline().map(|s| (s.polls, s.wanders, s.gap(tick))) else {
            return;
        };
        let step = match tick {
            Tick::Poll => {
                let draw = self.clock_draw(node, "poll", polls);
                self.processes[node.index()].clock.poll(self.environment.now, draw)
            }
            Tick::Wander => {
                let draw = self.clock_draw(node, "wander", wanders);
                self.processes[node.index()].clock.wander(self.environment.now, draw);
                self.reschedule_timers(node);
                None
            }
            Tick::Leap => Some(LEAP),
        };
        if let Some(step) = step {
            self.inject_fault(Fault::Clock(node, step), None, false, sink);
        }
        if let Some(gap) = gap {
            self.add_tick(self.environment.now + gap, node, tick);
        }
    }

    /// Returns the random draw for the nth maintenance task of one type at a node's clock.
    fn clock_draw(&self, node: NodeId, what: &str, nth: u64) -> Draw {
        let key = derive_key(self.environment.plan.seed, "clock", &[self.environment.plan.cluster.name(node)]);
        Draw::new(subject(key, what), nth)
    }
}
