//! The plan of a run: everything that is fixed before the first event.
//!
//! A plan is a scenario with all names resolved and all defaults filled in. A world and its clones share one plan.

pub(crate) mod rules;

pub use crate::rules::actions::{LinkAction, MessageAction, NodeAction};
pub use rules::{
    Action, DRAWN_KEY, FactPattern, LinkSelector, MessagePattern, NodeSelector, OTHER_KEY, Pattern, Rule, RuleId,
    Trigger, UNNAMED,
};

use crate::network::topology::Topology;
use crate::random::keys::Keys;
use crate::random::law::Law;
use crate::schedule::steps::Schedule;
use pessimist_node::{Cluster, DiskMode, LocalSpan, NodeId, SimSpan, SimTime};
use std::collections::BTreeMap;

/// A complete plan. The fields are public because tests and generators build their own plans.
#[derive(Clone, Debug)]
pub struct Plan {
    pub cluster: Cluster,
    pub seed: u64,
    /// The one seed with which a program checks that the copies of its states behave like originals. That takes time, and changes no event.
    pub checked_seed: Option<u64>,
    /// The time at which the run ends.
    pub until: SimTime,
    /// The time from which no rule adds a fault or a request, if the run goes on past its planned end.
    pub calm_from: Option<SimTime>,
    /// Maximum number of events. A run that reaches it is stopped, because it might never end.
    pub max_events: u32,
    pub link: Link,
    /// Links that differ from the default, by sender and receiver.
    pub links: BTreeMap<(NodeId, NodeId), Link>,
    /// Sites and cables. Their delays are already in `links`; faults can select them by name.
    pub topology: Topology,
    /// The errors of clocks, for each node whose clock is not perfect.
    pub clocks: BTreeMap<NodeId, ClockPlan>,
    pub disk: DiskPlan,
    /// Disks that differ from the default.
    pub disks: BTreeMap<NodeId, DiskPlan>,
    /// The time that a node needs for each message, if it is not zero.
    pub service: BTreeMap<NodeId, SimSpan>,
    /// Maximum number of messages that wait at a slow node. Further messages are lost.
    pub inbox: usize,
    /// The faults, client operations and questions of the run.
    pub rules: Vec<Rule>,
    /// The keys from which a rule's operations choose at random, for rules with the key [`DRAWN_KEY`].
    pub keys: BTreeMap<RuleId, Keys>,
    /// A known bug of the simulator that can be turned on, to test that checks find it: see [`SyncHolds`].
    pub sync_holds: SyncHolds,
    /// The fixed order of events, if the run has one. Without it, delays and timeouts are drawn at random.
    pub schedule: Option<Schedule>,
}

impl Plan {
    /// Returns a plan without faults: delays of 1 to 5 ms, no lost messages, perfect clocks, and a duration of ten seconds.
    pub fn new(cluster: Cluster) -> Self {
        Plan {
            cluster,
            seed: 0,
            checked_seed: None,
            until: SimTime(10_000_000_000),
            calm_from: None,
            max_events: 20_000_000,
            link: Link::default(),
            links: BTreeMap::new(),
            topology: Topology::default(),
            clocks: BTreeMap::new(),
            disk: DiskPlan::default(),
            disks: BTreeMap::new(),
            service: BTreeMap::new(),
            inbox: 1024,
            rules: Vec::new(),
            keys: BTreeMap::new(),
            sync_holds: SyncHolds::Node,
            schedule: None,
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Link {
    pub delay: Law,
    /// Number of messages per million that are lost.
    pub loss_ppm: u32,
    /// Number of messages per million that arrive twice.
    pub duplicate_ppm: u32,
    /// Number of messages per million that get an additional delay, so that later messages may overtake them.
    pub reorder_ppm: u32,
    pub order: Order,
    pub on_cut: OnCut,
}

impl Default for Link {
    fn default() -> Self {
        Link {
            delay: Law::Uniform(SimSpan::millis(1), SimSpan::millis(5)),
            loss_ppm: 0,
            duplicate_ppm: 0,
            reorder_ppm: 0,
            order: Order::Any,
            on_cut: OnCut::Drop,
        }
    }
}

/// Whether messages on one link may overtake each other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Order {
    /// They may, because each message has its own delay.
    #[default]
    Any,
    /// They may not, as on one TCP connection. A message that would overtake another arrives right after it.
    Fifo,
}

/// The effect of a cut on messages that are on the link, or that are sent while it is cut.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum OnCut {
    /// A message is lost if the link is cut when it is sent or when it would arrive.
    #[default]
    Drop,
    /// Messages wait until the link is healed.
    Hold,
}

/// The behaviour of a disk at the start of a run.
#[derive(Clone, Debug, PartialEq)]
pub struct DiskPlan {
    pub sync: Law,
    /// The effect of a crash on unsynced writes.
    pub mode: DiskMode,
}

impl Default for DiskPlan {
    /// A sync takes 100 microseconds. This is our choice, and about the time of a solid-state disk.
    fn default() -> Self {
        DiskPlan { sync: Law::Constant(SimSpan::micros(100)), mode: DiskMode::Loses }
    }
}

/// The effects that a `sync` holds back until it is done.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SyncHolds {
    /// All later effects of the node. This is correct.
    #[default]
    Node,
    /// Only later effects of the same handler. This is a deliberate bug, with which we test that checks find it: a later handler that
    /// writes nothing itself can send a message that depends on a write which is not durable yet.
    Handler,
}

/// The errors and the synchronisation of a node's clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClockPlan {
    /// The error of its rate, in parts per billion. Positive is too fast.
    pub rate_ppb: i64,
    /// The bound of a further error of its rate, in parts per billion. The seed chooses that error at the start of the run.
    pub drift_ppb: Option<i64>,
    /// The error of the wall clock at the start, in nanoseconds. Positive is ahead.
    pub offset_ns: i64,
    /// The largest error that the wall clock admits, until it is synchronised.
    pub error: LocalSpan,
    /// The synchronisation of the wall clock with true time.
    pub sync: Synchronisation,
    /// Random changes of the rate during the run.
    pub wander: Option<Wander>,
    pub leap: Option<Leap>,
}

/// The synchronisation of a wall clock with true time. `Ntp` polls for the first time after one interval, `TrueTime` at the start of the
/// run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Synchronisation {
    #[default]
    Alone,
    /// Like the Network Time Protocol: small errors are slewed, and large ones are stepped (RFC 5905).
    Ntp(Ntp),
    /// Like Spanner's time daemons: the clock is correct within an error that it states, and that grows from poll to poll (Corbett et al.,
    /// 2012).
    TrueTime(TrueTime),
}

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
    pub how: LeapHow,
}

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
