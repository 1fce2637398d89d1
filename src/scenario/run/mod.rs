//! Running a scenario, and sessions: runs that are kept so that you can look at any moment of them, whether they were
//! simulated, read from a trace or read from the logs of another system.
//!
//! Callers have a `runner`. It starts a run as `running`, which has its `watchers`, and each run has its `ending` in one place.

#![allow(missing_docs, reason = "an item has a comment only if its name and type do not say enough")]

pub(super) mod prepared;
pub(super) mod protocol_info;
pub(super) mod runner;

mod ending;
pub(super) mod running;
mod watchers;

pub(super) mod live;
mod scripts;
pub(super) mod steered;
pub(super) mod turns;

mod labels;
pub(super) mod recorded_session;
pub(super) mod session;
pub(super) mod simulated_session;
pub(super) mod simulation;

pub(super) mod branches;
pub(super) mod critical;
pub(super) mod excerpt;
mod formulas;
pub(super) mod handlers;
pub(super) mod located;
pub(super) mod longer;
pub(super) mod model;
pub(super) mod needed;
pub(super) mod outline;
pub(super) mod own_code;
pub(super) mod skipped;
mod spread;
pub(crate) mod stalls;
pub(super) mod states;
pub(super) mod tape;
pub(super) mod work;
