#![doc = include_str!("README.md")]
// Explains a run: its story, and why an event happened or did not happen.
//
// Where to start reading:
//
// - follow a reason to its message chart: the comment at the top of `src/explain/chart/mod.rs`. `src/scenario/run/tape/` records and
//   replays the steps, and `src/report/diagram/telling/` draws them
// - a value is followed to its origin: `explain/why/origins/mod.rs`, `scenario/run/spread.rs`, `kernel/replacements.rs`
#![allow(missing_docs, reason = "protocols and scenarios are not written against this crate")]

mod beats;
mod chart;
mod conditions;
mod counts;
mod events;
mod lanes;
mod lists;
mod replay;
mod run_index;
mod speech;
mod story;
mod stuck;
mod why;
mod words;

pub use beats::{Beat, Caption, CaptionKind, Importance};
pub use chart::{Chart, ChartRequest, change_text};
pub use conditions::{condition_in, goes_on, observe_facts};
pub use counts::{facts_by_node, messages_by_kind};
pub use events::is_repair;
pub use lanes::short_names;
pub use lists::{by_frequency, distinct, sorted_distinct};
pub use replay::{Likeness, Replay, Tape, TapedStep, names_field};
pub use run_index::{Commit, CutLinks, End, History, Leadership, Role, RunIndex, Status, StatusChange, Transition};
pub use speech::{capital, sentence};
pub use story::{
    Asked, Breach, Frequency, Judgement, Posed, Printed, RuleStatement, RuleStep, SHORT_LESSON, Scene, Sentence,
    Sign, Standing, Story, StoryInput, Subject, UNCHECKED_HEAD, UNJUDGED_HEAD, VERDICT_HEADS, is_same_answer,
};
pub use stuck::{ENDS, Stall, waiting_call};
pub use why::{
    AGES, Absence, Blame, CausalStep, Causes, Certainty, IDENTIFIERS, NeededFault, ORIGIN, Pair, RESULTS, Replayer,
    Report, Row, Spread, Violation, Wanted, bearing_faults, chart, is_answer, message_fields, missed_write, origin,
    past_lines, whole_past, why, why_not, why_not_lines,
};
pub use words::{alternatives, exact_span, headed, listed, name_or_unknown};
