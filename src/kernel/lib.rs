#![doc = include_str!("README.md")]
#![allow(missing_docs, reason = "an item has a comment only if its name and type do not say enough")]

mod clocks;
mod countdown;
mod disk;
mod environment;
mod network;
mod outside;
mod plan;
mod process;
mod queue;
mod random;
mod released;
mod rules;
mod schedule;
pub mod search;
mod timers;
mod world;

pub use network::delivery::InFlight;
pub use network::links::OutcomeLog;
pub use network::topology::{Cable, Site, Topology};
pub use plan::*;
pub use random::keys::Keys;
pub use random::law::Law;
pub use released::*;
pub use rules::selection::CLIENTS;
pub use schedule::operations::{Command, Unlisted};
pub use schedule::script::{Act, Cue, Question, RecordedMessage, Script, Taken};
pub use schedule::steps::{Choice, MessageSelector, Schedule, ScheduleStep, Stuck, TimerSelector};
pub use world::{MAX_EVENTS_AT_ONCE, StopReason, World};

/// Names for the other layers. The crate `pessimist` hides them, so they can change.
#[doc(hidden)]
pub mod internal {
    pub use crate::countdown::{lease_period, running_timers};
    pub use crate::outside::{next_time, set_timer_at};
    pub use crate::plan::rules::{FRESH, FRESH_FROM_ZERO, MINUS_FRESH, has_drawn_key, may_mean};
    pub use crate::random::keys::{retirement_of, retiring_keys};
    pub use crate::random::pool::Retirement;
    pub use crate::rules::faults::{breaks, can_end, causes, undoes};
    pub use crate::search::contents::Contents;
    pub use crate::search::parts::{FieldChange, Local, LocalEvent, LocalStep, Parts};
    pub use crate::search::space::How;
}
