//! The mechanisms that a hunt could do without. `benches/hunts.rs` switches off one at a time, and counts the events to a find.

/// How much a hunt uses each mechanism. All numbers are our choice.
#[derive(Clone, Copy)]
pub struct Tuning {
    /// The share of walks that always make the same move after certain kinds of steps.
    pub(super) habits_percent: u32,
    /// The share of walks that hold random messages, besides those that their filter blocks.
    pub(super) random_holds_percent: u32,
    /// The share of the [tapered](super::tapered) events of walks that goes to blind ones.
    pub(super) blind_percent: u64,
    /// The share of walks that end after a few steps, so that their run rests soon after a fault.
    pub(super) brief_percent: u32,
    /// Whether each claim has its own share of the events for rests.
    pub(super) has_accounts: bool,
    /// Whether a walk can stop the workload's writes.
    pub(super) stops_writes: bool,
    /// The share of rests in which the workload stops.
    pub(super) idle_rests_percent: u32,
    /// A bit for each view that compares a number with its own past.
    pub(super) views_with_past: u64,
    /// A bit for each view that compares a number with the node's previous field.
    pub(super) views_with_previous: u64,
    /// How much rarer a state must be to be chosen, if it comes after the scenario's [busy time](super::workload::busy_until).
    pub(super) late_factor: u64,
}

impl Tuning {
    pub const STANDARD: Tuning = Tuning {
        habits_percent: 50,
        random_holds_percent: 20,
        blind_percent: 25,
        brief_percent: 25,
        has_accounts: true,
        stops_writes: true,
        idle_rests_percent: 80,
        views_with_past: 0x6666_6666_6666_6666,
        views_with_previous: 0x1111_1111_1111_1111,
        late_factor: 16,
    };

    /// The name of each mechanism, and how to switch it off.
    pub const MECHANISMS: &[(&str, SwitchOff)] = &[
        ("habits", |tuning| tuning.habits_percent = 0),
        ("random-holds", |tuning| tuning.random_holds_percent = 0),
        ("blind-walks", |tuning| tuning.blind_percent = 0),
        ("brief-walks", |tuning| tuning.brief_percent = 0),
        ("accounts", |tuning| tuning.has_accounts = false),
        ("stopped-writes", |tuning| tuning.stops_writes = false),
        ("idle-rests", |tuning| tuning.idle_rests_percent = 0),
        ("past", |tuning| tuning.views_with_past = 0),
        ("previous", |tuning| tuning.views_with_previous = 0),
        ("early-states", |tuning| tuning.late_factor = 1),
    ];
}

type SwitchOff = fn(&mut Tuning);
