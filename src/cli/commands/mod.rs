//! The commands, one module each.

#[cfg(feature = "all-commands")]
pub mod assignment;
#[cfg(feature = "all-commands")]
pub mod check_history;
pub mod compare;
pub mod completions;
pub mod diff;
pub mod explore;
#[cfg(feature = "all-commands")]
pub mod grade;
pub mod help;
pub mod hunt;
#[cfg(feature = "all-commands")]
pub mod judge;
pub mod list;
#[cfg(feature = "all-commands")]
pub mod maelstrom;
pub mod merge;
pub mod new;
pub mod prove;
pub mod replay;
pub mod run;
#[cfg(feature = "tui")]
pub mod scores;
pub mod shrink;
#[cfg(feature = "all-commands")]
pub mod stats;
pub mod sweep;
#[cfg(feature = "all-commands")]
pub mod test;
pub mod view;
pub mod why;
pub mod why_pair;
mod why_state;
mod why_subject;
