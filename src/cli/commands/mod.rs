//! The commands, one module each.

pub mod assignment;
pub mod check_history;
pub mod compare;
pub mod completions;
pub mod diff;
pub mod explore;
pub mod grade;
pub mod help;
pub mod hunt;
pub mod judge;
pub mod list;
pub mod maelstrom;
pub mod merge;
pub mod new;
pub mod prove;
pub mod replay;
pub mod run;
#[cfg(feature = "tui")]
pub mod scores;
pub mod shrink;
pub mod stats;
pub mod sweep;
pub mod test;
pub mod view;
pub mod why;
pub mod why_pair;
mod why_state;
mod why_subject;
