#![doc = include_str!("README.md")]
#![allow(missing_docs, reason = "protocols and scenarios are not written against this crate")]

mod budget;
mod counterexample;
mod film;
mod gauges;
mod pace;
mod page;
mod questions;
mod setting;
mod verdicts;

pub use budget::{unfinished, unfinished_run};
pub use film::{Film, Filmed};
pub use page::{PLAYER, page};
pub use questions::{answered_at, judge_options, judged, questions};
pub use verdicts::{shown_violations, standings, unjudged};

/// Names for the other layers. The crate `pessimist` hides them, so they can change.
#[doc(hidden)]
pub mod internal {
    pub use crate::counterexample::{Captions, Span, Tone, TwoStates};
    pub use crate::gauges::words::{content_words, field_words, stamp_words, value_words};
    pub use crate::gauges::{Detail, Gauge, Gauges, Kind, LogEnd, LogEntry, WRONG_CLOCK, is_client};
    pub use crate::page::page_head;
    pub use crate::questions::posed;
    pub use crate::setting::{from_start, in_words, introduction, own_introduction};
    pub use crate::verdicts::{breaches, is_allowed, judgements, lesson, own_tests};
}
