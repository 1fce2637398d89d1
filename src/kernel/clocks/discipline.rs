//! Changes of a clock over time: synchronisation of the wall clock with a time server, leap seconds, and random changes of the rate.
//!
//! Most of these changes are not events of the run, because daemons make them in the background. But if a clock is *stepped*, by NTP or
//! at a leap second, the world reports it as a fault, so that it is in the trace. The monotonic clock is the raw oscillator and is never
//! corrected.

use crate::environment::ControlAction;
use crate::plan::{ClockPlan, Leap, LeapHow, Ntp, Synchronisation, TrueTime};
use crate::random::draw::{Draw, derive_key, subject};
use crate::world::World;
use pessimist_node::{ClockChange, Fault, LocalSpan, Node, NodeId, SimSpan, SimTime, Sink};

const SECOND: i64 = 1_000_000_000;
/// One, in parts per million.
const MILLION: u128 = 1_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tick {
    /// Compare the clock with a time server.
    Poll,
    /// Change the clock's rate randomly by a small amount.
    Wander,
    /// Set the clock back by a leap second.
    Leap,
}

impl Tick {
    /// Returns whether the task repeats until the end of the run.
    pub const fn goes_on(self) -> bool {
        matches!(self, Tick::Poll | Tick::Wander)
    }
}

/// A gradual correction, at a constant speed by the monotonic clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Slew {
    /// The monotonic time at which the correction began.
    pub from: LocalSpan,
    /// The total correction, in nanoseconds.
    pub amount_ns: i64,
    /// The duration of the correction.
    pub over: LocalSpan,
}

impl Slew {
    /// Returns the part of the correction that has been made, in nanoseconds.
    fn done(&self, monotonic: LocalSpan) -> i64 {
        let elapsed = monotonic.0.saturating_sub(self.from.0);
        if elapsed >= self.over.0 {
            return self.amount_ns;
        }
        (i128::from(self.amount_ns) * i128::from(elapsed) / i128::from(self.over.0)) as i64
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Discipline {
    pub plan: ClockPlan,
    pub slew: Option<Slew>,
    /// The monotonic time of the last poll.
    polled: Option<LocalSpan>,
    /// The number of polls and of random rate changes so far. These counts are part of the keys of random draws.
    pub polls: u64,
    pub wanders: u64,
    /// The sum of all random rate changes so far.
    pub wandered_ppb: i64,
}

impl Discipline {
    /// Returns the maintenance state that a plan needs, or `None` if the clock runs without maintenance.
    pub fn new(plan: ClockPlan) -> Option<Box<Self>> {
        let alone = ClockPlan {
            rate_ppb: plan.rate_ppb,
            offset_ns: plan.offset_ns,
            error: plan.error,
            ..ClockPlan::default()
        };
        (plan != alone)
            .then(|| Box::new(Discipline { plan, slew: None, polled: None, polls: 0, wanders: 0, wandered_ppb: 0 }))
    }

    /// Returns the correction of the wall clock, in addition to its monotonic time and offset.
    pub fn correction(&self, monotonic: LocalSpan, now: SimTime) -> i64 {
        self.slewed(monotonic) + self.plan.leap.map_or(0, |leap| leap.smeared(now))
    }

    fn slewed(&self, monotonic: LocalSpan) -> i64 {
        self.slew.map_or(0, |slew| slew.done(monotonic))
    }

    /// Ends the slew, and returns the part of its correction that has been made.
    pub fn end_slew(&mut self, monotonic: LocalSpan) -> i64 {
        self.slew.take().map_or(0, |slew| slew.done(monotonic))
    }

    /// Returns the time of day on a correct time server.
    pub fn official(&self, now: SimTime) -> i64 {
        now.0 as i64 + self.plan.leap.map_or(0, |leap| leap.official(now))
    }

    pub fn polled(&mut self, monotonic: LocalSpan) {
        self.polled = Some(monotonic);
        self.polls += 1;
    }

    /// Returns the largest error that the wall clock admits; `None` before the first poll.
    pub fn claimed(&self, monotonic: LocalSpan) -> Option<LocalSpan> {
        let since = LocalSpan(monotonic.0.saturating_sub(self.polled?.0));
        match self.plan.sync {
            Synchronisation::Alone => None,
            Synchronisation::Ntp(ntp) => {
                let left = self.slew.map_or(0, |slew| (slew.amount_ns - slew.done(monotonic)).unsigned_abs());
                Some(ntp.error + LocalSpan(left) + drifted(since, Ntp::DRIFT_PPM))
            }
            Synchronisation::TrueTime(TrueTime { error, drift_ppm, claims_ppm, .. }) => {
                let honest = u128::from((error + drifted(since, drift_ppm)).0);
                Some(LocalSpan((honest * u128::from(claims_ppm)).div_ceil(MILLION) as u64))
            }
        }
    }

    /// Returns the time between two tasks of this type, if it repeats.
    pub fn gap(&self, tick: Tick) -> Option<SimSpan> {
        match (tick, self.plan.sync) {
            (
                Tick::Poll,
                Synchronisation::Ntp(Ntp { poll, .. }) | Synchronisation::TrueTime(TrueTime { poll, .. }),
            ) => Some(poll),
            (Tick::Wander, _) => self.plan.wander.map(|wander| wander.every),
            _ => None,
        }
    }

    /// Returns the first task of each type, with its time.
    pub fn first_ticks(&self) -> impl Iterator<Item = (SimTime, Tick)> + use<> {
        let first = |tick| self.gap(tick).map(|gap| (SimTime::ZERO + gap, tick));
        let leap = self.plan.leap.filter(|leap| leap.how == LeapHow::Repeat).map(|leap| (leap.at, Tick::Leap));
        [first(Tick::Poll), first(Tick::Wander), leap].into_iter().flatten()
    }
}

/// Returns the largest possible drift of a clock since a moment, rounded up. `since` is the span by the clock itself, and `drift_ppm` the
/// largest error of its rate.
///
/// The division is necessary because a slow clock measures less time than has passed. One nanosecond is added because readings are
/// whole numbers.
fn drifted(since: LocalSpan, drift_ppm: u32) -> LocalSpan {
    let drift = u128::from(drift_ppm).min(MILLION / 2);
    LocalSpan((u128::from(since.0) * drift).div_ceil(MILLION - drift) as u64 + 1)
}

impl Leap {
    /// Returns how much the leap second has changed the official time of day so far, in nanoseconds.
    fn official(self, now: SimTime) -> i64 {
        match self.how {
            LeapHow::Smear(_) => self.smeared(now),
            LeapHow::Repeat | LeapHow::Step if now >= self.at => -SECOND,
            LeapHow::Repeat | LeapHow::Step => 0,
        }
    }

    /// Returns how much a clock that smears the leap second has been set back so far, in nanoseconds.
    fn smeared(self, now: SimTime) -> i64 {
        let LeapHow::Smear(span) = self.how else { return 0 };
        Slew { from: LocalSpan(self.at.0), amount_ns: -SECOND, over: LocalSpan(span.0) }.done(LocalSpan(now.0))
    }
}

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
