//! The parts of a story or a reason, which a diagram shows as far as it has room. They say what to draw, and not how.

use crate::story::Sign;
use pessimist_node::EventId;

/// Events and words that are shown together or not at all.
#[derive(Clone, Debug, Default)]
pub struct Beat {
    pub events: Vec<EventId>,
    pub captions: Vec<Caption>,
    pub importance: Importance,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Importance {
    /// The story makes no sense without it: a question, a violation, one of few faults.
    Hinge,
    TurningPoint,
    #[default]
    Detail,
}

/// Words about an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caption {
    pub event: EventId,
    /// Its position in the story. The captions of a reason have the last one.
    pub order: usize,
    pub kind: CaptionKind,
    pub text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CaptionKind {
    /// The text of the event's row, in place of its short words.
    Sentence(Sign),
    /// The effect of a step, after the label of its message.
    Effect,
    /// Says that a promise breaks here. It follows the other words of its row.
    Verdict,
    /// The role of an event in a reason, in brackets at the end of its row. An empty one gives the row the number of its event.
    Note,
    /// A fault that exists from the start. It has no step, and stands above the first row.
    Opening,
    /// A summary that belongs to no step. It stands after the event.
    Summary { is_timed: bool },
    /// The question with this index among those of the story. It stands after the event.
    Question(usize),
    /// Lines that take the whole width. They show the run after the event.
    Table,
}

impl Caption {
    pub fn new(event: EventId, kind: CaptionKind, text: String) -> Self {
        Caption { event, order: usize::MAX, kind, text }
    }

    /// Returns whether it stands in the row of its event, and not between two rows.
    pub fn is_in_row(&self) -> bool {
        matches!(self.kind, CaptionKind::Sentence(_) | CaptionKind::Effect | CaptionKind::Verdict | CaptionKind::Note)
    }
}

impl Beat {
    pub fn has_question(&self) -> bool {
        self.captions.iter().any(|caption| matches!(caption.kind, CaptionKind::Question(_)))
    }

    /// Returns the beat of one event with its effect in words.
    pub fn with_effect(event: EventId, text: String) -> Self {
        let captions = vec![Caption::new(event, CaptionKind::Effect, text)];
        Beat { events: vec![event], captions, ..Beat::default() }
    }
}
