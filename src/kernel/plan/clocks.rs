//! The planned errors of clocks, and their synchronisation.

use pessimist_node::{LocalSpan, SimSpan, SimTime};

/// The errors and the synchronisation of a node's clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClockPlan {
    /// The error of its rate, in parts per billion. Positive is too fast.
    pub rate_ppb: i64,
    /// The error of the wall clock at the start, in nanoseconds. Positive is ahead.
    pub offset_ns: i64,
    /// The largest error that the wall clock admits, until it is synchronised.
    pub error: LocalSpan,
    /// The synchronisation of the wall clock with true time.
    pub sync: Synchronisation,
    /// Random changes of the rate during the run.
    pub wander: Option<Wander>,
    /// A leap second.
    pub leap: Option<Leap>,
}

/// The synchronisation of a wall clock with true time. `Ntp` polls for the first time after one interval, `TrueTime` at the start of the
/// run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Synchronisation {
    /// No synchronisation.
    #[default]
    Alone,
    /// Like the Network Time Protocol: small errors are slewed, and large ones are stepped (RFC 5905).
    Ntp(Ntp),
    /// Like Spanner's time daemons: the clock is correct within an error that it states, and that grows from poll to poll (Corbett et al.,
    /// 2012).
    TrueTime(TrueTime),
}

/// The settings of an NTP daemon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ntp {
    /// The time between two polls.
    pub poll: SimSpan,
    /// The largest random error of a measured offset.
    pub error: LocalSpan,
    /// The constant error of a measured offset, in nanoseconds: half the difference between the delays to the time server and back. The
    /// clock ends up ahead by this much.
    pub bias_ns: i64,
    /// The speed at which a small offset is corrected, in parts per million.
    pub slew_ppm: u32,
    /// The largest offset that is slewed. A larger one is stepped.
    pub step: LocalSpan,
}

impl Ntp {
    /// The drift that is assumed between polls: PHI of RFC 5905.
    pub const DRIFT_PPM: u32 = 15;
}

/// The settings of a TrueTime daemon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TrueTime {
    /// The time between two polls.
    pub poll: SimSpan,
    /// The largest error of the clock right after a poll.
    pub error: LocalSpan,
    /// The drift that is assumed between polls, in parts per million.
    pub drift_ppm: u32,
    /// The part of its possible error that the clock admits, in parts per million. One million is honest.
    pub claims_ppm: u32,
}

/// A random walk of a clock's rate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wander {
    /// The time between two steps.
    pub every: SimSpan,
    /// The largest step, in parts per billion.
    pub by_ppb: i64,
    /// The largest distance from the planned rate, in parts per billion.
    pub within_ppb: i64,
}

/// A leap second: one second that is inserted into the time of day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Leap {
    /// The time at which the leap second begins.
    pub at: SimTime,
    /// The clock's reaction.
    pub how: LeapHow,
}

/// The reaction of a clock to a leap second.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeapHow {
    /// The clock is set back by a second when the leap second begins, so it shows one second twice.
    Repeat,
    /// The clock runs slow for this long, starting with the leap second, so the second is spread out. Time servers do the same.
    Smear(SimSpan),
    /// The clock ignores the leap second, and is a second ahead until the next poll corrects it.
    Step,
}

/// Minimum rate error of a clock: it runs at half speed.
pub const MIN_RATE_PPB: i64 = -500_000_000;
/// Maximum rate error of a clock: it runs at double speed.
pub const MAX_RATE_PPB: i64 = 1_000_000_000;
