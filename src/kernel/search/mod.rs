//! The search space of a world: all orders in which events can happen, instead of the one order that a seed gives.
//!
//! # States
//!
//! A state has these parts. Two states are the same if all parts are equal.
//!
//! - the machine of each node: whether it is up, its state, its timers, its disk with the cache, and the effects that wait for a sync;
//! - the messages on their way;
//! - the memory of the watchers, which check properties;
//! - the rest of each budget.
//!
//! Times, numbers of events and the number of a node's boots are not part of a state.
//!
//! A search starts when all nodes have booted. If `boot` calls `choose`, there is a start for each combination of choices.
//!
//! # Events
//!
//! These events can happen at any time: a message arrives, a timer fires (whatever its span was), a sync ends, a client that is not waiting
//! receives its next operation, and a node that is down restarts.
//!
//! These events have a budget, which limits their number: a message is lost, a message arrives twice, a node crashes, a timer fires, and a
//! clock advances. As in a run, the network neither loses nor duplicates a message that a node sends to itself, and a message that arrives
//! while its receiver is down is lost, without any budget.
//!
//! An event that changes nothing at all is omitted. A program's printed output is no change, unless the watchers count such notes.
//!
//! # Arrivals without an effect
//!
//! A message is gone after its arrival, also if its handler ignores it or its receiver is down. But such an arrival changes no node and no
//! watcher, and it makes no other event possible, unless links keep their order. So each run has the same states of nodes and watchers
//! without it, and a search for those can leave the message on its way. That saves most states.
//!
//! This shortcut is wrong for conditions that look at the messages, and for goals that every run must reach: the message would get a
//! second chance. Such searches call [`Space::take_every_arrival`].
//!
//! # Limits of the model
//!
//! - Time does not pass. Clocks are stopped, except for ticks from the budget.
//! - Links are not cut, because a message that never arrives has the same effect as a lost one.
//! - Nodes do not pause, because a node at which nothing happens behaves like a paused one.
//! - The faults of the scenario do not happen. A search has its own faults.
//!
//! A [`Space`] calculates the successors of a state. Its caller decides which states to visit, and in which order.

mod bounds;
pub(crate) mod contents;
mod expand;
mod flaw;
mod machine;
pub(crate) mod parts;
mod path;
pub(crate) mod space;
mod starts;
mod symmetry;
mod symmetry_check;
mod tables;

#[cfg(test)]
mod tests;

pub use bounds::{Bounds, Budget, Network, NoSpace};
pub use expand::Machines;
pub use flaw::Flaw;
pub use space::{Action, Arrivals, Desk, Print, Renumber, Space, Successors, is_at_rest, is_end};
