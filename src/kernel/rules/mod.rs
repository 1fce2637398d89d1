//! Rules during a run: when they apply, which nodes and links they affect, and what they do.

pub mod actions;
pub mod calm;
pub mod faults;
pub mod in_force;
pub mod roles;
pub mod selection;
pub mod triggers;
pub mod workload;
