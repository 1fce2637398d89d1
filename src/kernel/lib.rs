#![doc = include_str!("README.md")]
// Simulates nodes with their network, clocks, disks and faults, in virtual time and from one seed.
//
// Where to start reading:
//
// - a message is sent, delayed and delivered: `node/ctx.rs`, `kernel/world.rs`, `kernel/network/delivery.rs` (the whole way),
//   `kernel/network/links.rs`, `kernel/random/draw.rs`, `kernel/random/law.rs`, `kernel/queue.rs`
// - a fault begins and ends: `kernel/rules/faults.rs`, `kernel/rules/in_force.rs`
#![allow(missing_docs, reason = "an item has a comment only if its name and type do not say enough")]

mod calls;
mod clocks;
mod countdown;
mod disk;
mod environment;
mod invariants;
mod network;
mod outside;
mod pending;
mod places;
mod plan;
mod process;
mod queue;
mod random;
mod replacements;
mod rules;
mod schedule;
pub mod search;
mod timers;
mod world;

pub use calls::HandlerCall;
pub use clocks::drift::starting_clock;
pub use network::delivery::InFlight;
pub use network::links::OutcomeLog;
pub use network::steering::Fate;
pub use network::topology::{Cable, Site, Topology};
pub use plan::rules::{FRESH, FRESH_FROM_ZERO, MINUS_FRESH, has_drawn_key, may_mean};
pub use plan::*;
pub use random::keys::Keys;
pub use random::law::Law;
pub use random::pool::Retirement;
pub use replacements::Replacement;
pub use rules::actions::{breaks, can_end, causes, undoes};
pub use rules::calm::{CalmSettings, running_on};
pub use rules::faults::Occurrence;
pub use rules::roles::aims_at_role;
pub use rules::selection::CLIENTS;
pub use rules::triggers::RuleState;
pub use schedule::footprints::Footprint;
pub use schedule::operations::{Command, Unlisted};
pub use schedule::script::{Act, Cue, Question, RecordedMessage, Script, Taken};
pub use schedule::steps::{Choice, MessageSelector, Schedule, ScheduleStep, Stuck, TimerSelector};
pub use search::contents::Contents;
pub use search::parts::{FieldChange, Local, LocalEvent, LocalStep, Parts};
pub use search::space::How;
pub use world::{MAX_EVENTS_AT_ONCE, StopReason, World};
