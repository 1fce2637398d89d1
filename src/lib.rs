//! Pessimist is a laboratory for distributed systems.
//!
//! You write a protocol as a state machine, or take one that comes with Pessimist. You describe a cluster, its network and what goes
//! wrong in a *scenario*. Pessimist simulates the run in virtual time, checks what the protocol guarantees, and explains how a guarantee
//! was violated. All randomness comes from one seed: the same build, scenario and seed give the same run on every machine.
//!
//! # A first example
//!
//! In the built-in scenario `raft/forgotten-vote`, the disk of one Raft server reports writes as done but does not store them. The server
//! votes, crashes, forgets its vote and votes again. So one term has two leaders, which Raft must never allow. In the scenario's variant
//! `honest`, the disk works.
//!
//! ```
//! use pessimist::check::Property;
//! use pessimist::scenario::{Registry, Scenario, library};
//!
//! # if cfg!(feature = "protocols") {
//! let name = "raft/forgotten-vote";
//! let text = library::find(name).unwrap();
//! for (variant, has_two_leaders) in [(None, true), (Some("honest"), false)] {
//!     let scenario = Scenario::parse(name, text, variant).unwrap();
//!     let runner = Registry::standard().prepare(&scenario).unwrap();
//!     let seed = 7;
//!     let run = runner.judge(seed).unwrap();
//!     let violation = run.judge.violation(Property::ElectionSafety);
//!     assert_eq!(violation.is_some(), has_two_leaders);
//! }
//! # }
//! ```
//!
//! The command line shows the same two runs as stories:
//!
//! ```sh
//! pessimist run raft/forgotten-vote
//! pessimist run raft/forgotten-vote --variant honest
//! ```
//!
//! # What to read next
//!
//! 1. [`node`] explains how to write a protocol, with a complete example. Then read the trait [`Node`](node::Node), which a protocol
//!    implements, and [`Ctx`](node::Ctx), with which its handlers send messages, set timers and write to disk.
//! 2. `examples/my_protocol.rs` in the source has a protocol with its own command line.
//! 3. `pessimist help scenario` describes how to write a scenario.
//! 4. The book in `book/src` teaches distributed systems with runs that go wrong.
//!
//! # Compatibility
//!
//! These pages show the names that a protocol, its tests and its command line need. Other names can change with any release.
//! `docs/compatibility.md` in the source says what a later release keeps.

/// A protocol cannot reach the names that are meant for other layers. With this one, it could forge signatures:
///
/// ```compile_fail
/// use pessimist::node::in_run;
/// ```
///
/// ```
/// use pessimist_node::in_run;
/// ```
#[cfg(doctest)]
struct OnlyListedNamesAreExported;

mod exam_programs;
mod standard_registry;

pub mod node {
    #![doc = include_str!("node/README.md")]
    pub use pessimist_node::{
        Badge, ClockReading, Cluster, ClusterError, ConditionFunction, Ctx, Datum, Disk, Effect, Event, EventId,
        Fact, FactKind, Fault, GlobalState, Group, HandlerFailure, Key, Kinds, LocalSpan, LocalTime, Log, MapEntry,
        MessageInFlight, Move, Node, NodeId, Op, Operation, OperationId, Outcome, ProgramFailure, Refusal, Retry,
        Rights, Signed, SimSpan, SimTime, Sink, SortedMap, SortedSet, Stamp, Step, THE_LOG, Transaction, Value, What,
        digest, node_value, sum_of,
    };

    // The macro `node_value!` expands to these.
    #[doc(hidden)]
    pub use pessimist_node::{__Plain, __Serialize, __Wrapped, __serde_path};
}

pub mod protocols {
    //! Our protocols, to read and to run. They need the feature `protocols`, apart from [`store`] and [`mutant`].
    //!
    //! A program can rely only on `store::Store`: the other types change with their protocols.

    pub use pessimist_node::parts::{mutant, store};
    #[cfg(feature = "protocols")]
    pub use pessimist_protocols::*;
}

pub mod scenario {
    //! Scenario files, and the registry of the protocols that they can name.
    //!
    //! [`Scenario::parse`] reads a file, and [`Registry::prepare`] returns a [`Runner`], which runs the scenario with any seed.

    pub use crate::standard_registry::Registry;
    pub use pessimist_scenario::{
        CheckedRun, Diagnostic, Expectation, Failure, Others, Role, Runner, Scenario, Vocabulary,
    };

    /// The built-in scenarios.
    pub mod library {
        pub use pessimist_scenario::library::{find, names};
    }
}

pub mod check {
    //! The properties that are checked in a run, and their violations.

    pub use pessimist_check::{Claim, Judge, Property, Violation};
}

pub mod kernel {
    //! The simulator, for a run without a scenario file.

    pub use pessimist_kernel::{Plan, StopReason, World};
}

pub mod program {
    #![doc = include_str!("program/README.md")]
    pub use pessimist_program::{Connection, Duty, FORMAT_VERSION, Language, Program, StartError};
}

pub mod course {
    #![doc = include_str!("course/README.md")]
    pub use pessimist_course::{Explored, Finding, Hints, Lab, Ran, assert_runs, explore, passed, snapshot, sweep};

    // The macros expand to the first names. The programs that `grade` builds, and our own, need the others.
    #[doc(hidden)]
    pub use pessimist_course::{__FactKind, Kinds, compare, facts, is_prediction, passed_in};
    #[doc(hidden)]
    pub use {
        crate::exam_programs::{exam, examiner},
        pessimist_course::{SourceFile, Sources},
    };
}

#[cfg(not(all(target_family = "wasm", target_os = "unknown")))]
pub mod cli {
    //! The command line, for a program with its own protocols.

    pub use pessimist_cli::{Exit, execute, main_with};

    #[doc(hidden)]
    pub use pessimist_cli::main_with_sources;
}

pub use pessimist_course::{assert_runs, explore, snapshot, sweep};
pub use pessimist_node::node_value;
