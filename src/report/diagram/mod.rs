//! The space-time diagram of a run: one model, a painter for terminals, and one for SVG. It knows no protocol.
//!
//! The caller selects the events: a window, a reason, or a whole short run.
//!
//! | where | job |
//! |---|---|
//! | `conventions` | the choices that hold for a whole run: the order of lanes, colours, and the fields that matter |
//! | `contents`, `labels`, `quotes` | read messages, changes and rules from a session, and write them briefly |
//! | `notes`, `network` | short words for facts, rules and faults |
//! | `words` | the labels and notes of one event, for a search |
//! | `event_names` | names such as `A.2` for stamped events, and the causal history that a figure shades |
//! | `in_force` | the faults that began before a diagram |
//! | `failures` | the events to show in red |
//! | `model`, `folding` | steps and messages, without positions |
//! | `rows` | the model as a list, for `cells`, `mermaid` and screen readers |
//! | `argument` | the reason for a failure, or a window, in as many rows as a screen has |
//! | `telling/` | a story or a reason, in as many lines as a command has |
//! | `excerpt` | the rows around one event as plain text, for a failed test |
//! | `figure/` | the model as SVG, and the slides for a relation, a curve, chains and moments |
//! | `figure/timeline/` | a window of a run, or the counterexample of a history, with time to scale |
//! | `drawing`, `traces` | the entry points for commands and pages: with a session, and with only a trace |

mod argument;
pub mod cells;
mod contents;
mod conventions;
mod drawing;
mod event_names;
mod excerpt;
mod failures;
mod figure;
mod folding;
mod in_force;
mod labels;
mod mermaid;
mod model;
mod network;
mod notes;
mod quotes;
mod rows;
mod telling;
mod traces;
mod words;

pub use argument::Argument;
pub use cells::Medium;
pub use contents::Contents;
pub use conventions::{Colour, Conventions};
pub use drawing::{Drawing, window};
pub use excerpt::{Focus, excerpt};
pub use failures::{Failure, failures};
pub use figure::timeline::counterexample_figure;
pub(crate) use figure::within_script;
pub use figure::{DiagramPart, Figure};
pub use mermaid::MERMAID_LIMIT;
pub use model::{Diagram, Fate, Source};
pub use network::{is_partition, partition, sides};
pub(crate) use telling::{MOST_WHOLE, tables};
pub use telling::{REASON_LINES, Room, Script, Told, ToldRow};
pub use traces::{html, mermaid, mermaid_overflow, svg, tell_chain};
pub use words::drawn_words;
