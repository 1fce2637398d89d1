#![doc = include_str!("README.md")]
#![allow(missing_docs, reason = "protocols and scenarios are not written against this crate")]

mod conditions;
mod events;
mod lists;
mod run_index;
mod speech;
mod story;
mod why;
mod words;

pub use conditions::{condition_in, follow, goes_on};
pub use speech::{aloud, event_aloud, sentence};
pub use story::{Asked, LINES, Scene, Standing, StoryInput, is_same_answer, narrate, scenes, tell, tell_asking};
pub use why::{
    Absence, CausalStep, NeededFault, Past, Replayer, Row, STEPS, TOLD, Violation, Wanted, explain_violation,
    leading_faults, narrate_violation, past_lines, past_lines_after, whole_past, why, why_lines, why_not,
    why_not_lines,
};

/// Names for the other layers. The crate `pessimist` hides them, so they can change.
#[doc(hidden)]
pub mod internal {
    pub use crate::events::is_repair;
    pub use crate::lists::{by_frequency, distinct, sorted_distinct};
    pub use crate::run_index::{
        Commit, CutLinks, End, History, Leadership, Role, RunIndex, Status, StatusChange, Transition,
    };
    pub use crate::speech::capital;
    pub use crate::story::{
        Breach, Findings, Frequency, Judgement, Posed, Printed, Story, Subject, UNJUDGED_HEAD, VERDICT_HEADS,
    };
    pub use crate::why::{Blame, Causes, Certainty, Report, bearing_faults, message_fields, missed_write};
    pub use crate::words::{alternatives, exact_span, headed, listed, name_or_unknown};
}
