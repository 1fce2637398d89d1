//! Conditions: a small language for statements about one moment of a run, such as `anna + ben = 100`.
//!
//! Scenarios use it for invariants and goals, proofs for their conditions, the debugger to run until something is true, and `why-not`
//! to find what is missing. There is one parser and one evaluation for all of them. They differ only in what they know: a proof has
//! states but no past, and a log has facts but no states.
//!
//! | file | job |
//! |---|---|
//! | `syntax.rs`, `parser/` | the parts of a condition, and how they are read from text |
//! | `data.rs`, `world.rs`, `known/` | the values that a condition sees: those in states and messages, and those that facts show |
//! | `evaluation.rs`, `evidence.rs` | whether a condition is true, and whether that says anything |
//! | `follow.rs`, `tracker.rs` | the same for each step of a run |
//! | `check.rs`, `witnesses.rs` | the words for a mistake in a condition, and for a state in which it is false |
//!
//! ```text
#![doc = include_str!("help.txt")]
//! ```
#![allow(missing_docs, reason = "users write conditions as text")]

mod check;
mod data;
mod down;
mod evaluation;
mod evidence;
mod follow;
mod known;
mod number;
mod parser;
mod problem;
mod syntax;
mod tracker;
mod vocabulary;
mod witnesses;
mod world;

#[cfg(test)]
mod tests;

pub use data::{Data, Message, Relation};
pub use evaluation::Answer;
pub use evidence::{Demand, Evidence, Need};
pub use follow::{Follower, Observed, Source, Step};
pub use known::Known;
pub use number::Number;
pub use parser::Names;
pub use problem::Problem;
pub use syntax::{Condition, FieldPath};
pub use vocabulary::Vocabulary;
pub use world::{Gates, Possible, Truth, World};

/// The language on one page, for `pessimist help conditions`.
pub const HELP: &str = include_str!("help.txt");
