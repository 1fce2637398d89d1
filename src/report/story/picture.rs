//! The diagram of a story: its moments, the reason for its failure, and its tables, in the room that the other lines leave.

use super::TerminalStory;
use crate::diagram::{Drawing, Room, Script, Told, failures, tables};
use pessimist_check::{Ruling, Verdict};
use pessimist_explain::{Beat, Caption, CaptionKind, Chart, Importance, Posed, Sign, Story};
use pessimist_node::{EventId, Fact, SharedSort};
use pessimist_trace::Trace;
use std::sync::Arc;

/// Maximum number of blamed facts that get a row besides those of a reason. Our choice.
const MOST_CULPRITS: usize = 6;

impl TerminalStory<'_> {
    /// Draws a story. `reasons` are the charts of its failures.
    pub(super) fn picture(
        &self,
        story: &Story,
        reasons: &[&Chart],
        questions: &[Posed],
        rulings: &[(Ruling, Verdict)],
        room: Room,
    ) -> Told {
        let trace = self.opened.session.trace();
        let (Some(mut session), Some(until)) = (self.opened.session.fork(&Arc::default()), trace.ids().next_back())
        else {
            return Told::default();
        };

        // A mark or a note above a question would give away its answer.
        let secret_until = questions.iter().map(|posed| posed.asked.before).max().unwrap_or(EventId(0));
        let mut failures = failures(self.scenario, &self.opened.judge, session.as_mut(), rulings);
        let blamed =
            failures.iter().flat_map(|failure| failure.blamed.keys()).filter(|event| trace.fact(**event).is_some());
        let culprits: Vec<Beat> = blamed.take(MOST_CULPRITS).copied().map(culprit).collect();
        failures.iter_mut().for_each(|failure| failure.blamed.retain(|event, _| *event >= secret_until));

        let mut drawing = Drawing::for_story(self.scenario, session.as_mut(), failures);
        let mut beats = Vec::from_iter(tables::of_snapshot(trace));
        beats.extend(story.beats());

        if let Some(table) = tables::of_estimates(trace) {
            let first =
                trace.facts().find(|(.., fact)| matches!(fact, Fact::ClockEstimated { .. })).map(|(event, ..)| event);
            beats.retain(|beat| room.details == usize::MAX || !only_estimates_again(trace, beat, first));
            beats.push(table);
        }
        if let Some(table) = tables::of_periods(trace) {
            // Among so many faults, no single one is a turning point.
            beats
                .iter_mut()
                .filter(|it| it.importance == Importance::TurningPoint)
                .for_each(|it| it.importance = Importance::Detail);
            beats.push(table);
        }

        for chart in reasons {
            // The author of a lesson has chosen its words. Elsewhere, only a message may show the deciding value.
            if self.scenario.intro().is_none() {
                keep_labels(trace, chart, &mut beats);
            }
            add_reason(trace, chart, secret_until, &mut beats);
        }
        beats.extend(culprits);

        let first_turn = beats.iter().position(|beat| beat.importance > Importance::Hinge).unwrap_or(beats.len());
        let importance = if reasons.is_empty() { Importance::Hinge } else { Importance::TurningPoint };
        beats.splice(first_turn..first_turn, drawing.state_tables().map(|tables| Beat { importance, ..tables }));
        beats.shared_sort_by_key(|beat| (!beat.has_question(), beat.importance));

        let meanwhile = |events, drawn: &_| story.meanwhile(events, drawn);
        drawing.tell(&Script {
            beats: &beats,
            meanwhile: Some(&meanwhile),
            until,
            has_numbers: true,
            hides_prints: false,
            room,
            medium: self.medium,
        })
    }
}

/// Returns the beat of a fact that a checker blames. Only the main violation has a reason, but the others need these.
fn culprit(event: EventId) -> Beat {
    Beat { events: vec![event], captions: Vec::new(), importance: Importance::Hinge }
}

/// Returns whether a beat only estimates the time after the `first` estimate. The table stands for it.
fn only_estimates_again(trace: &Trace, beat: &Beat, first: Option<EventId>) -> bool {
    let estimates = |event: &EventId| {
        let step = trace.handler_of(*event);
        let effects = std::iter::successors(trace.next(step), |id| trace.next(*id));
        Some(step) > first
            && effects
                .take_while(|id| trace.handler_of(*id) == step)
                .any(|id| matches!(trace.fact(id), Some(Fact::ClockEstimated { .. })))
    };
    beat.captions.iter().all(|it| it.kind != CaptionKind::Verdict)
        && !beat.events.is_empty()
        && beat.events.iter().all(estimates)
}

/// Lets the plain sentences about the main events of a reason follow the labels of their messages, and not replace them.
fn keep_labels(trace: &Trace, chart: &Chart, beats: &mut [Beat]) {
    let steps: Vec<EventId> = chart.main_events().into_iter().map(|event| trace.handler_of(event)).collect();
    for caption in beats.iter_mut().flat_map(|beat| &mut beat.captions) {
        if caption.kind == CaptionKind::Sentence(Sign::None) && steps.contains(&trace.handler_of(caption.event)) {
            caption.kind = CaptionKind::Effect;
        }
    }
}

/// Adds the beats of a reason to those of a story. Of their notes, only those on faults stay before `secret_until`.
fn add_reason(trace: &Trace, chart: &Chart, secret_until: EventId, beats: &mut Vec<Beat>) {
    let mut added = chart.beats.clone();
    for beat in &mut added {
        // The events that decide a failure come before the turning points of the story.
        if beat.importance == Importance::TurningPoint {
            beat.importance = Importance::Hinge;
        }

        let is_secret = |caption: &Caption| caption.event < secret_until && trace.fault(caption.event).is_none();
        beat.captions.retain(|it| !(matches!(it.kind, CaptionKind::Note | CaptionKind::Verdict) && is_secret(it)));
    }
    beats.extend(added);
}
