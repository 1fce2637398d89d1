//! A node's clocks: a monotonic clock that may run too fast or too slow, and a wall clock that may also jump and stop.

use super::discipline::{Discipline, Slew};
use crate::plan::{ClockPlan, MAX_RATE_PPB, MIN_RATE_PPB, Ntp, Synchronisation, TrueTime};
use crate::random::draw::Draw;
use pessimist_node::{ClockChange, ClockReading, LocalSpan, LocalTime, SimTime};
use rand::RngExt;

/// One, in parts per billion. Rates have this unit.
const WHOLE: i64 = 1_000_000_000;

/// The clocks of one node.
///
/// Timers and the wall clock are computed from the monotonic time, which counts from the start of the run, also while the node is down.
/// A node sees only its uptime: the monotonic time since its last boot.
///
/// The monotonic time at the last change of rate is stored in units of 1e-9 ns, so that no remainder is lost. Rounding down to
/// nanoseconds at each change would lose about 2 ms per hour.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clock {
    /// The true time of the last change of rate.
    anchor: SimTime,
    /// The monotonic time at that moment, times 1e9.
    base: u128,
    /// The error of the rate, in parts per billion: positive is too fast, negative is too slow.
    rate_ppb: i64,
    /// The monotonic time at the last boot.
    booted: LocalSpan,
    /// The wall clock's lead over the monotonic clock, in nanoseconds.
    offset: i64,
    /// The reading of a stopped wall clock.
    frozen: Option<LocalTime>,
    /// The error that the wall clock admits, as long as it is not synchronised.
    error: LocalSpan,
    /// The synchronisation, random rate changes and leap second of this clock, if it has any.
    discipline: Option<Box<Discipline>>,
}

impl Clock {
    pub fn new(plan: ClockPlan) -> Self {
        Clock {
            anchor: SimTime::ZERO,
            base: 0,
            rate_ppb: plan.rate_ppb,
            booted: LocalSpan::ZERO,
            offset: plan.offset_ns,
            frozen: None,
            error: plan.error,
            discipline: Discipline::new(plan),
        }
    }

    /// Returns the monotonic time since the start of the run.
    #[inline]
    pub fn monotonic(&self, now: SimTime) -> LocalSpan {
        if self.rate_ppb == 0 && self.base == 0 {
            return LocalSpan(now.0);
        }
        let elapsed = u128::from(now.0 - self.anchor.0);
        LocalSpan(((self.base + elapsed * (WHOLE + self.rate_ppb) as u128) / WHOLE as u128) as u64)
    }

    /// Starts the uptime again at 0. The wall clock has a battery, and goes on.
    pub fn boot(&mut self, now: SimTime) {
        self.booted = self.monotonic(now);
    }

    /// Returns the monotonic time since the last boot.
    #[inline]
    pub fn uptime(&self, now: SimTime) -> LocalSpan {
        LocalSpan(self.monotonic(now).0 - self.booted.0)
    }

    #[inline]
    pub fn wall(&self, now: SimTime) -> LocalTime {
        self.frozen.unwrap_or_else(|| {
            let monotonic = self.monotonic(now);
            let correction = self.discipline.as_ref().map_or(0, |discipline| discipline.correction(monotonic, now));
            LocalTime((monotonic.0 as i64).saturating_add(self.offset).saturating_add(correction))
        })
    }

    /// Returns the largest error that the wall clock admits.
    fn claimed(&self, now: SimTime) -> LocalSpan {
        let claimed = self.discipline.as_ref().and_then(|discipline| discipline.claimed(self.monotonic(now)));
        claimed.unwrap_or(self.error)
    }

    /// Returns all readings that a handler can see.
    #[inline]
    pub fn read(&self, now: SimTime) -> ClockReading {
        let has_started_later = self.booted > LocalSpan::ZERO;
        ClockReading {
            wall: self.wall(now),
            error: self.claimed(now),
            uptime: self.uptime(now),
            has_started_later,
            ..ClockReading::default()
        }
    }

    /// Returns the first nanosecond of true time at which the monotonic time has reached `deadline`. Never returns a time before `now`.
    pub fn when(&self, deadline: LocalSpan, now: SimTime) -> SimTime {
        if self.rate_ppb == 0 && self.base == 0 {
            return SimTime(deadline.0.max(now.0));
        }
        let missing = (u128::from(deadline.0) * WHOLE as u128).saturating_sub(self.base);
        let span = missing.div_ceil((WHOLE + self.rate_ppb) as u128);
        SimTime(self.anchor.0.saturating_add(span.min(u128::from(u64::MAX)) as u64).max(now.0))
    }

    /// Changes the clock. Returns whether the node's timers must be rescheduled.
    pub fn change(&mut self, change: ClockChange, now: SimTime) -> bool {
        match change {
            ClockChange::Step(ns) => {
                self.offset = self.offset.saturating_add(ns);
                self.frozen = self.frozen.map(|LocalTime(shown)| LocalTime(shown.saturating_add(ns)));
                false
            }
            ClockChange::Rate(ppb) => {
                let elapsed = u128::from(now.0 - self.anchor.0);
                self.base += elapsed * (WHOLE + self.rate_ppb) as u128;
                self.anchor = now;
                self.rate_ppb = ppb;
                true
            }
            ClockChange::Freeze => {
                self.frozen = Some(self.wall(now));
                false
            }
            ClockChange::Thaw => {
                if let Some(shown) = self.frozen.take() {
                    let missed = shown.0.saturating_sub(self.wall(now).0);
                    self.offset = self.offset.saturating_add(missed);
                }
                false
            }
        }
    }

    /// Returns the synchronisation, random rate changes and leap second of this clock, if it has any.
    pub fn discipline(&self) -> Option<&Discipline> {
        self.discipline.as_deref()
    }

    /// Compares the wall clock with a time server and corrects it. If the correction is too large for a slew, returns the step that the
    /// caller must make instead. Does nothing if the clock is stopped.
    pub fn poll(&mut self, now: SimTime, mut draw: Draw) -> Option<ClockChange> {
        let (monotonic, shown) = (self.monotonic(now), self.wall(now));
        let discipline = self.discipline.as_mut().filter(|_| self.frozen.is_none())?;
        discipline.polled(monotonic);
        self.offset = self.offset.saturating_add(discipline.end_slew(monotonic));
        let ahead = shown.0.saturating_sub(discipline.official(now));
        let mut within = |LocalSpan(most): LocalSpan| draw.random_range(-(most as i64)..=most as i64);
        match discipline.plan.sync {
            Synchronisation::Alone => None,
            Synchronisation::TrueTime(TrueTime { error, .. }) => {
                self.offset = self.offset.saturating_add(within(error).saturating_sub(ahead));
                None
            }
            Synchronisation::Ntp(Ntp { error, bias_ns, slew_ppm, step, .. }) => {
                let amount_ns = within(error).saturating_add(bias_ns).saturating_sub(ahead);
                if amount_ns.unsigned_abs() > step.0 {
                    return Some(ClockChange::Step(amount_ns));
                }
                let over = u128::from(amount_ns.unsigned_abs()) * 1_000_000 / u128::from(slew_ppm.max(1));
                discipline.slew = Some(Slew { from: monotonic, amount_ns, over: LocalSpan(over as u64) });
                None
            }
        }
    }

    /// Changes the rate randomly by a small amount, within its bounds. The caller must reschedule the node's timers.
    pub fn wander(&mut self, now: SimTime, mut draw: Draw) {
        let Some(discipline) = &mut self.discipline else { return };
        let Some(wander) = discipline.plan.wander else { return };
        let (by, within) = (wander.by_ppb.abs(), wander.within_ppb.abs());
        let wandered = (discipline.wandered_ppb + draw.random_range(-by..=by)).clamp(-within, within);
        let rate = self.rate_ppb + wandered - discipline.wandered_ppb;
        discipline.wandered_ppb = wandered;
        discipline.wanders += 1;
        self.change(ClockChange::Rate(rate.clamp(MIN_RATE_PPB, MAX_RATE_PPB)), now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::{Leap, LeapHow, Wander};
    use pessimist_node::SimSpan;
    use proptest::prelude::*;

    fn clock(rate_ppb: i64) -> Clock {
        Clock::new(ClockPlan { rate_ppb, ..ClockPlan::default() })
    }

    #[test]
    fn a_timer_fires_early_on_a_clock_that_is_one_per_cent_fast() {
        assert_eq!(clock(10_000_000).when(LocalSpan::millis(100), SimTime::ZERO), SimTime(99_009_901));
    }

    #[test]
    fn no_remainder_is_lost_in_an_hour_of_rate_changes() {
        let mut clock = clock(0);
        for second in 1..=3600u64 {
            let rate = if second % 2 == 0 { 333_333 } else { -333_333 };
            clock.change(ClockChange::Rate(rate), SimTime(second * 1_000_000_000 - 7));
        }
        let exact = 3_600_000_000_000i64;
        let shown = clock.monotonic(SimTime(3_600_000_000_000)).0 as i64;
        assert!((shown - exact).abs() < 400_000, "off by {} ns", shown - exact);
    }

    fn drawn(nth: u64) -> Draw {
        Draw::new(7, nth)
    }

    fn true_time(rate_ppb: i64, claims_ppm: u32) -> Clock {
        let (poll, error) = (SimSpan::seconds(30), LocalSpan::millis(1));
        let sync = Synchronisation::TrueTime(TrueTime { poll, error, drift_ppm: 200, claims_ppm });
        Clock::new(ClockPlan { rate_ppb, sync, ..ClockPlan::default() })
    }

    fn ntp(offset_ns: i64, bias_ns: i64) -> Clock {
        let (poll, error) = (SimSpan::seconds(64), LocalSpan::ZERO);
        let sync = Synchronisation::Ntp(Ntp { poll, error, bias_ns, slew_ppm: 500, step: LocalSpan::millis(128) });
        Clock::new(ClockPlan { offset_ns, sync, ..ClockPlan::default() })
    }

    /// Corbett et al. (2012), section 3: "a sawtooth function of time, varying from about 1 to 7 ms over each poll
    /// interval", 4 ms most of the time.
    #[test]
    fn the_error_of_true_time_varies_between_one_and_seven_milliseconds() {
        let mut clock = true_time(50_000, 1_000_000);
        let mut claims = Vec::new();
        for tenth in 0..3000u64 {
            let now = SimTime(tenth * 100_000_000);
            if tenth % 300 == 0 {
                clock.poll(now, drawn(tenth));
            }
            claims.push(clock.read(now).error.0 / 1000);
        }
        let mean = claims.iter().sum::<u64>() / claims.len() as u64;
        assert_eq!((*claims.iter().min().unwrap(), mean), (1000, 3990));
        assert!((6900..=7001).contains(claims.iter().max().unwrap()));
    }

    #[test]
    fn true_time_that_admits_too_small_an_error_is_wrong() {
        let mut clock = true_time(200_000, 100_000);
        clock.poll(SimTime::ZERO, drawn(0));
        let now = SimTime(29_000_000_000);
        let ClockReading { wall, error, .. } = clock.read(now);
        assert!(wall.0.abs_diff(now.0 as i64) > error.0);
    }

    #[test]
    fn ntp_slews_a_small_offset_and_steps_a_large_one() {
        let mut clock = ntp(50_000_000, 0);
        assert_eq!(clock.poll(SimTime::ZERO, drawn(0)), None);
        let behind = |clock: &Clock, second: u64| {
            clock.wall(SimTime(second * 1_000_000_000)).0 - second as i64 * 1_000_000_000
        };
        assert_eq!([0, 50, 100, 200].map(|second| behind(&clock, second)), [50_000_000, 25_000_000, 0, 0]);
        assert_eq!(ntp(-200_000_000, 0).poll(SimTime::ZERO, drawn(0)), Some(ClockChange::Step(200_000_000)));
    }

    /// On an asymmetric path, the clock is set to a wrong time, and admits almost no error.
    #[test]
    fn a_biased_path_leaves_the_clock_ahead() {
        let mut clock = ntp(0, 20_000_000);
        clock.poll(SimTime::ZERO, drawn(0));
        let ClockReading { wall, error, .. } = clock.read(SimTime(60_000_000_000));
        assert_eq!(wall, LocalTime(60_020_000_000));
        assert!(error < LocalSpan::millis(1), "{error}");
    }

    #[test]
    fn a_smeared_leap_second_never_steps_and_an_ignored_one_is_stepped_at_the_next_poll() {
        let how = LeapHow::Smear(SimSpan::seconds(20));
        let leap = Some(Leap { at: SimTime(10_000_000_000), how });
        let clock = Clock::new(ClockPlan { leap, ..ClockPlan::default() });
        let shown = [10, 20, 30, 40].map(|second| clock.wall(SimTime(second * 1_000_000_000)).0 / 1_000_000);
        assert_eq!(shown, [10_000, 19_500, 29_000, 39_000]);
        assert_eq!(clock.monotonic(SimTime(40_000_000_000)), LocalSpan::seconds(40));
        let missed = ClockPlan { leap: Some(Leap { at: SimTime(5), how: LeapHow::Step }), ..ntp_plan() };
        assert_eq!(Clock::new(missed).poll(SimTime(6), drawn(0)), Some(ClockChange::Step(-1_000_000_000)));
    }

    fn ntp_plan() -> ClockPlan {
        ntp(0, 0).discipline().unwrap().plan
    }

    pessimist_testing::property_tests! {
        cases: 256;

        #[test]
        fn a_timer_fires_in_the_first_nanosecond_at_or_after_its_deadline(
            rates in proptest::collection::vec((-500_000i64..1_000_000, 1u64..3_000_000_000), 0..5),
            span in 0u64..10_000_000_000,
        ) {
            let mut clock = clock(0);
            let mut now = SimTime::ZERO;
            for (rate, gap) in rates {
                now = SimTime(now.0 + gap);
                let before = clock.monotonic(now);
                clock.change(ClockChange::Rate(rate * 1000), now);
                prop_assert_eq!(clock.monotonic(now), before, "a change of rate never steps");
            }
            let deadline = LocalSpan(clock.monotonic(now).0 + span);
            let due = clock.when(deadline, now);
            prop_assert!(clock.monotonic(due) >= deadline);
            prop_assert!(due == now || clock.monotonic(SimTime(due.0 - 1)) < deadline);
        }

        /// This holds if the clock's rate error is within the assumed drift, and if the clock admits its whole error.
        #[test]
        fn an_honest_interval_contains_true_time(
            rate in -200_000i64..=200_000,
            seed in any::<u64>(),
            spans in proptest::collection::vec(1u64..60_000_000_000, 1..20),
        ) {
            let mut clock = true_time(rate, 1_000_000);
            let mut now = SimTime::ZERO;
            clock.poll(now, Draw::new(seed, 0));
            for (nth, span) in spans.into_iter().enumerate() {
                now = SimTime(now.0 + span);
                let ClockReading { wall, error, .. } = clock.read(now);
                prop_assert!(wall.0.abs_diff(now.0 as i64) <= error.0, "{} of {}", wall.0.abs_diff(now.0 as i64), error.0);
                clock.poll(now, Draw::new(seed, nth as u64 + 1));
            }
        }

        /// Slews change only the wall clock, and random rate changes change only the speed of both clocks.
        #[test]
        fn slews_and_random_rate_changes_never_set_a_clock_back(
            offset in -100_000_000i64..100_000_000,
            seed in any::<u64>(),
            spans in proptest::collection::vec(1u64..100_000_000_000, 1..20),
        ) {
            let wander = Wander { every: SimSpan::seconds(1), by_ppb: 5_000, within_ppb: 50_000 };
            let mut clock = Clock::new(ClockPlan { offset_ns: offset, wander: Some(wander), ..ntp_plan() });
            let mut now = SimTime::ZERO;
            for (nth, span) in spans.into_iter().enumerate() {
                let before = (clock.wall(now), clock.monotonic(now));
                let step = clock.poll(now, Draw::new(seed, nth as u64));
                clock.wander(now, Draw::new(seed, nth as u64));
                prop_assert_eq!(step, None);
                prop_assert_eq!((clock.wall(now), clock.monotonic(now)), before);
                now = SimTime(now.0 + span);
                let passed = clock.monotonic(now).0 - before.1.0;
                prop_assert!(passed.abs_diff(span) <= span / 20_000 + 2);
                prop_assert!(clock.wall(now) >= before.0);
            }
        }
    }
}
