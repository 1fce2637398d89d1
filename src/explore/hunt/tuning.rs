//! The mechanisms that a hunt could do without. `benches/hunts.rs` switches off one at a time, and counts the events to a find.
//! A mechanism stays only if it finds a further bug, or saves a quarter of the events: see `docs/measurements.md`.

#[derive(Clone, Copy)]
pub struct Tuning {
    /// Whether some walks always make the same move after certain kinds of steps.
    pub(super) has_habits: bool,
    /// Whether each claim has its own share of the events for [rests](super::calm_ends).
    pub(super) has_accounts: bool,
    /// Whether walks and rests can [end the workload](super::workload).
    pub(super) ends_workload: bool,
}

type SwitchOff = fn(&mut Tuning);

impl Tuning {
    pub const STANDARD: Tuning = Tuning { has_habits: true, has_accounts: true, ends_workload: true };

    /// The name of each mechanism, and how to switch it off.
    pub const MECHANISMS: &[(&str, SwitchOff)] = &[
        ("habits", |tuning| tuning.has_habits = false),
        ("accounts", |tuning| tuning.has_accounts = false),
        ("early-end", |tuning| tuning.ends_workload = false),
    ];
}
