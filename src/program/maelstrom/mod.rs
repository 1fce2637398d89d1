//! Runs programs that were written for [Maelstrom](https://github.com/jepsen-io/maelstrom), without a change.
//!
//! Such a program reads messages from standard input and prints messages to standard output, one JSON object on each line. A test is an
//! ordinary scenario with the protocol `Maelstrom`. Its nodes are [servers](server), which run the program, built-in [clients](client), and
//! [services]. Maelstrom's documents `protocol.md`, `services.md` and `workloads.md` (commit `cb7f072`) define the messages.
//!
//! A program keeps its state in its own memory and reads its own clock. There are two ways to run it:
//!
//! - In [exact] time, a shim in `languages/maelstrom/` replaces the clocks, timers and threads of Python or Node.js. The program is then a
//!   function of its inputs, and the simulator can repeat any part of a run.
//! - In [real time](real_time), the simulator waits for the clock of this machine, and a run can only be recorded.
//!
//! The book's page "From Maelstrom to Pessimist" lists the differences from Maelstrom.

// A test, and its results.
mod generators;
mod results;
mod scenario;
mod settings;
mod successes;
mod workload;

// The nodes in a run.
mod client;
mod first_kafka;
mod kafka;
mod message;
mod node;
mod requests;
mod server;
mod services;

// The processes of servers.
mod bin;
mod child;
mod exact;
mod history;
mod logs;
mod real_time;

#[cfg(test)]
mod tests;

pub use bin::{Bin, Obstacle, Timing};
pub use logs::{LogPart, NodeLogs};
pub use real_time::{RealRun, run_in_real_time};
pub use results::{Counts, Results};
pub use scenario::{Latency, Nemesis, Test};
pub use settings::{Settings, with_bin};
pub use successes::{is_success_note, request_of};
pub use workload::{Topology, Workload};
