#![doc = include_str!("README.md")]
// Turns the results of runs, searches and proofs into text, pictures and pages.
//
// Where to start reading:
//
// - change what a node shows, in the debugger and on the page: `src/report/gauges/mod.rs`; a protocol's own words are its
//   `Node::knows`
// - the player: `src/report/page/player.js` keeps the time, `quiz.js` decides where it stops, `screen.js` fits the parts into the
//   window
// - its picture: `src/report/film/gauges.rs` records the gauges; in `src/report/page/picture/`, `gauges.js`, `logs.js` and
//   `countdowns.js` draw them, and `film.d.ts` has the format
// - the live page: `web/page/live.js`; `address.js` keeps its state in the address, `sandbox.js` runs a visitor's code
// - an assignment in the page: `web/page/assignment/page.js`; `web/src/folder.rs` runs the tests, `web/page/sandbox-python.js` the
//   code, and `src/course/assignment_folder/site.rs` publishes it
#![allow(missing_docs, reason = "protocols and scenarios are not written against this crate")]

mod budget;
pub mod chart;
mod commands;
pub mod compare;
pub mod csv;
pub mod diagram;
pub mod diff;
mod film;
mod gauges;
mod moments;
mod page;
pub mod proof;
pub mod search;
mod storm;
pub mod story;

pub use budget::{unfinished, unfinished_run};
pub use commands::with_variant;
pub use film::{Film, Filmed, PageChart};
pub use gauges::words::{content_words, full_content_words};
pub use gauges::{
    Detail, Estimate, Gauge, Gauges, Kind, LogEnd, LogEntry, Relation, Samples, WRONG_CLOCK, is_client, log_of,
};
pub use moments::{booted, end_of_handler};
pub use page::{page, page_head};
pub use proof::counterexample::{Span, Tone, TwoStates};
pub use storm::Storm;
pub use story::questions::{comes_up, frequency, questions};
pub use story::setting::{introduction, own_introduction};
pub use story::stamps::{compare_stamps, event_names, stamped_events};
pub use story::verdicts::{is_allowed, lesson, shown_violations};
