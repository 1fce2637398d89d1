//! Reads a timeline from a window of a run. It uses facts, calls and badges, so it knows no protocol.

use super::faults::add_faults;
use super::model::*;
use super::painting::paint;
use super::roles::{Roles, add_silences};
use crate::diagram::Colour;
use crate::diagram::figure::{Figure, Frame};
use crate::diagram::model::{Diagram, Fate, Message, Source};
use crate::diagram::notes::{Weight, note};
use pessimist_explain::{End, sorted_distinct};
use pessimist_node::{Datum, EventId, Fact, Fault, NodeId, Outcome, SharedSort, Stamp};
use pessimist_scenario::{Layer, Scenario, Shown};
use pessimist_trace::{
    EventKind, MOST_DRAWN, OperationRecord, Trace, count_of, event_words, lane_name, operation_words, plain,
    result_words,
};
use std::ops::Range;

/// Maximum number of messages, of calls and of estimates in a figure. Our choice, like the next limits: more would be one blot.
const MOST_OF_A_LAYER: usize = 400;
/// Maximum number of messages that are drawn although the scenario has not asked for them.
const FEW_MESSAGES: usize = 40;
/// Maximum number of calls that all get a colour and a text, and of messages that all get their durations.
const MOST_NAMED: usize = 12;

/// A window of a run, with all that its timeline is made from.
pub struct Window<'a> {
    pub source: Source<'a>,
    /// The events, of which there is at least one.
    pub events: Range<u32>,
    pub layers: &'a [Layer],
    /// The faults in the scenario's settings.
    pub from_start: &'a [Fault],
    pub roles: &'a Roles,
    /// The diagram of the events, if the layers have messages.
    pub diagram: &'a Diagram,
}

/// Returns the layers that a scenario names, or else all. The messages are left out if there are too many.
pub fn layers(scenario: Option<&Scenario>, trace: &Trace, events: &Range<u32>) -> Vec<Layer> {
    let named = scenario.map_or(&[][..], Scenario::shown).iter().find_map(|shown| match shown {
        Shown::Timeline(layers) if !layers.is_empty() => Some(layers.clone()),
        _ => None,
    });

    // A cut says little without the messages that cross it.
    let is_record = |id: u32| matches!(trace.fact(EventId(id)), Some(Fact::Recorded { .. }));
    let most = if named.is_some() || events.clone().any(is_record) { MOST_OF_A_LAYER } else { FEW_MESSAGES };

    let all = vec![Layer::Calls, Layer::Roles, Layer::Messages, Layer::Estimates, Layer::Cut];
    let mut layers = named.unwrap_or(all);
    if events.len() > MOST_DRAWN || count_sends(trace, events) > most {
        layers.retain(|layer| *layer != Layer::Messages);
    }
    layers
}

fn count_sends(trace: &Trace, events: &Range<u32>) -> usize {
    events.clone().filter(|id| trace.record(EventId(*id)).kind() == EventKind::Send).count()
}

impl Window<'_> {
    pub fn figure(&self, frame: &Frame) -> Figure {
        let mut timeline = Timeline {
            start: self.moment(EventId(self.events.start)),
            end: self.moment(EventId(self.events.end - 1)),
            is_to_scale: true,
            ..Timeline::default()
        };

        if self.has(Layer::Roles) {
            self.roles.add_to(&mut timeline, self.source);
        }
        add_silences(&mut timeline, self.source);
        if self.has(Layer::Calls) {
            self.add_calls(&mut timeline);
        }
        if self.has(Layer::Estimates) {
            self.add_estimates(&mut timeline);
        }
        if self.has(Layer::Cut) {
            self.add_cut(&mut timeline);
        }
        self.add_messages(&mut timeline);
        self.add_marks(&mut timeline);

        let named = add_faults(&mut timeline, self.source, self.from_start);
        self.add_lanes(&mut timeline, named);
        paint(&timeline, frame)
    }

    fn has(&self, layer: Layer) -> bool {
        self.layers.contains(&layer)
    }

    fn moment(&self, event: EventId) -> Moment {
        Moment::from_event(self.source.trace, event)
    }

    fn is_blamed(&self, event: EventId) -> bool {
        self.source.failures.iter().any(|failure| failure.blamed.contains_key(&event))
    }

    fn facts(&self) -> impl Iterator<Item = (EventId, NodeId, &Fact)> {
        self.source.trace.facts().filter(|(event, ..)| self.events.contains(&event.0))
    }

    fn add_calls(&self, timeline: &mut Timeline) {
        let operations = self.source.trace.operations().iter();
        let mut calls: Vec<Bar> = operations.filter_map(|record| self.call(timeline, record)).collect();

        let all = calls.len();
        if all > MOST_NAMED {
            // Among many calls, the pattern of their outcomes matters, and colours would hide it.
            for call in calls.iter_mut().filter(|call| !call.is_blamed) {
                call.needs_text = false;
                if let BarKind::Call(colour, _) = &mut call.kind {
                    *colour = Colour::nth(0);
                }
            }
        }
        if all > MOST_OF_A_LAYER {
            calls.retain(|call| call.is_blamed);
            timeline.remarks.push(format!("Too many to draw: {}.", count_of(all - calls.len(), "call")));
        }
        timeline.bars.extend(calls);
    }

    /// Returns the bar of a call, if a part of it lies in the window.
    fn call(&self, timeline: &Timeline, record: &OperationRecord) -> Option<Bar> {
        let Source { trace, history, conventions, .. } = self.source;
        let end = history.end(trace, record.operation.id);
        let period = timeline.clip(Some(self.moment(record.event)), end.map(|(event, _)| self.moment(event)))?;

        // The figure does not show what happens after its window.
        let end = end.filter(|_| !period.goes_on);
        let (answer, outcome) = match end {
            Some((_, End::Ok)) => (Answer::Ok, self.outcome_words(record)),
            Some((_, End::Failed)) => (Answer::Failed, self.outcome_words(record)),
            Some((_, End::GaveUp)) => (Answer::Missing, "no answer".to_owned()),
            None => (Answer::Missing, "no answer yet".to_owned()),
        };

        let request = note(trace, record.event)?.text;
        Some(Bar {
            lane: trace.node(record.event)?.index(),
            period,
            kind: BarKind::Call(conventions.colour_of_cause(trace, record.event), answer),
            wordings: vec![format!("{request} → {outcome}")],
            needs_text: true,
            is_blamed: self.is_blamed(record.event) || end.is_some_and(|(event, _)| self.is_blamed(event)),
        })
    }

    fn outcome_words(&self, record: &OperationRecord) -> String {
        let (Source { trace, history, .. }, id) = (self.source, record.operation.id);
        match history.returned(trace, id) {
            Some((_, Outcome::Ok(Datum::Absent))) if record.operation.op.is_read() => "nothing".to_owned(),
            Some((_, outcome)) => plain(&result_words(trace, id, outcome).0),
            None => String::new(),
        }
    }

    fn add_estimates(&self, timeline: &mut Timeline) {
        for (event, node, fact) in self.facts() {
            let Fact::ClockEstimated { time, error } = fact else { continue };
            timeline.estimates.push(Estimate {
                lane: node.index(),
                made: self.moment(event),
                time: *time,
                error: nanos(error.0),
                stamp: self.stamp_after(event),
                is_blamed: self.is_blamed(event),
            });
        }

        let all = timeline.estimates.len();
        if all > MOST_OF_A_LAYER {
            timeline.estimates.retain(|estimate| estimate.is_blamed);
            let left_out = count_of(all - timeline.estimates.len(), "estimate");
            timeline.remarks.push(format!("Too many to draw: {left_out}."));
        }
    }

    /// Returns the timestamp that a node chooses right after an estimate, in the same step.
    fn stamp_after(&self, estimate: EventId) -> Option<(i64, String)> {
        let trace = self.source.trace;
        let next = trace.next(estimate).filter(|next| trace.handler_of(*next) == trace.handler_of(estimate))?;
        let Fact::Stamped { stamp: Stamp::Time { time, .. }, operation, .. } = trace.fact(next)? else {
            return None;
        };

        let owner = operation.map_or(String::new(), |id| format!(" of {}", operation_words(trace, id)));
        Some((*time, plain(&format!("timestamp{owner}"))))
    }

    /// Marks the first event in the window in which each node records its state.
    fn add_cut(&self, timeline: &mut Timeline) {
        for (event, node, fact) in self.facts() {
            if matches!(fact, Fact::Recorded { .. }) && timeline.cut().all(|mark| mark.lane != node.index()) {
                timeline.marks.extend(self.mark(event, MarkKind::Cut));
            }
        }
    }

    fn add_messages(&self, timeline: &mut Timeline) {
        if self.has(Layer::Messages) {
            timeline.arrows = self.diagram.messages.iter().map(|message| self.arrow(timeline, message)).collect();
            return;
        }

        let sends = count_sends(self.source.trace, &self.events);
        if sends > 0 {
            timeline.remarks.push(format!("No arrows for the {} of this time.", count_of(sends, "message")));
        }
    }

    fn arrow(&self, timeline: &Timeline, message: &Message) -> Arrow {
        let sent = self.moment(message.send);
        let arrival = self.arrival(message).map(|event| self.moment(event));
        let end = match (message.fate, arrival) {
            (Fate::Arrived(_), Some(arrival)) => ArrowEnd::Arrived(arrival),
            (Fate::Lost(event), _) => ArrowEnd::Lost(self.moment(event)),
            _ => ArrowEnd::InFlight(arrival.map(|arrival| arrival.time)),
        };

        let mut wordings = vec![message.label.text(), message.label.kind.clone()];
        if let ArrowEnd::Arrived(arrival) = end
            && self.diagram.messages.len() <= MOST_NAMED
        {
            let duration = span_words(arrival.time - sent.time);
            wordings.splice(0..0, wordings.clone().iter().map(|words| format!("{words}, takes {duration}")));
        }

        let emphasis = self.emphasis(timeline, message, arrival);
        Arrow {
            lanes: (message.from.index(), message.to.index()),
            sent,
            end,
            colour: if emphasis == Emphasis::CrossesCut { Colour::nth(1) } else { message.colour },
            emphasis,
            wordings,
            step: message.source,
        }
    }

    /// Returns the delivery of a message, also if that is after the window.
    fn arrival(&self, message: &Message) -> Option<EventId> {
        let trace = self.source.trace;
        match message.fate {
            Fate::Arrived(step) => Some(self.diagram.steps[step].event),
            Fate::Lost(_) => None,
            Fate::InFlight => trace.end_of(message.send).filter(|end| trace.loss(*end).is_none()),
        }
    }

    fn emphasis(&self, timeline: &Timeline, message: &Message, arrival: Option<Moment>) -> Emphasis {
        let cut_at = |node: NodeId| timeline.cut().find(|mark| mark.lane == node.index()).map(|mark| mark.at);
        let usual = if message.is_blamed { Emphasis::Blamed } else { Emphasis::Normal };
        let (Some(at_sender), Some(at_receiver), Some(arrival)) = (cut_at(message.from), cut_at(message.to), arrival)
        else {
            return usual;
        };

        // A marker makes its receiver record, so it ends on the cut and does not cross it.
        if self.source.trace.handler_of(at_receiver.event()) == arrival.event() {
            return usual;
        }

        let is_sent_before = self.moment(message.send) < at_sender;
        let is_received_before = arrival < at_receiver;
        match usual {
            Emphasis::Normal if is_sent_before != is_received_before => Emphasis::CrossesCut,
            Emphasis::Normal => Emphasis::Pale,
            _ => usual,
        }
    }

    /// Marks the events that decide a failure, and the facts of the story, unless a layer shows them already.
    fn add_marks(&self, timeline: &mut Timeline) {
        let Source { trace, failures, main, .. } = self.source;
        let is_worth_a_mark = |event: &EventId| match trace.fact(*event) {
            Some(Fact::ChannelRecorded { amount, .. }) => *amount != 0,
            Some(Fact::Stored { .. } | Fact::Truncated { .. } | Fact::Decided { .. }) => true,
            Some(Fact::Note(_) | Fact::BecameCandidate { .. }) | None => false,
            Some(_) => note(trace, *event).is_some_and(|note| note.weight == Weight::Fact),
        };

        let blamed = failures.iter().flat_map(|failure| failure.blamed.keys().copied());
        let of_story = main.iter().copied().filter(is_worth_a_mark);

        // The facts of one step stand at one point, so only the first gets a mark.
        let mut steps = Vec::new();
        for event in blamed.chain(of_story).filter(|event| self.events.contains(&event.0)) {
            let step = trace.handler_of(event);
            if !steps.contains(&step) && !self.is_in_a_layer(timeline, event) {
                steps.push(step);
                timeline.marks.extend(self.mark(event, MarkKind::Fact));
            }
        }
    }

    fn is_in_a_layer(&self, timeline: &Timeline, event: EventId) -> bool {
        let trace = self.source.trace;
        match trace.fact(event) {
            Some(Fact::Returned { .. } | Fact::TimedOut { .. }) => self.has(Layer::Calls),
            Some(Fact::ClockEstimated { .. }) => self.has(Layer::Estimates),
            Some(_) => timeline.cut().any(|mark| mark.at.event() == event),
            None => trace.operation(event).is_some() && self.has(Layer::Calls),
        }
    }

    fn mark(&self, event: EventId, kind: MarkKind) -> Option<Mark> {
        let Source { trace, failures, .. } = self.source;
        let changed = failures.iter().find_map(|failure| failure.blamed.get(&event)?.clone());
        let words = changed.or_else(|| Some(note(trace, event)?.text)).unwrap_or_else(|| event_words(trace, event));

        // The line of the cut says that the node records, so the amount is enough.
        let amount = match trace.fact(event) {
            Some(Fact::Recorded { amount }) => Some(amount.to_string()),
            _ => None,
        };

        Some(Mark {
            lane: trace.node(event)?.index(),
            at: self.moment(event),
            kind,
            wordings: [words].into_iter().chain(amount).collect(),
            is_blamed: self.is_blamed(event),
        })
    }

    /// Gives a lane to each node that has something to show, or that a fault names.
    fn add_lanes(&self, timeline: &mut Timeline, mut used: Vec<usize>) {
        used.extend(timeline.bars.iter().map(|bar| bar.lane));
        used.extend(timeline.arrows.iter().flat_map(|arrow| [arrow.lanes.0, arrow.lanes.1]));
        used.extend(timeline.estimates.iter().map(|estimate| estimate.lane));
        used.extend(timeline.marks.iter().map(|mark| mark.lane));
        let used = sorted_distinct(used);

        let all = &self.source.conventions.lanes;
        let mut nodes: Vec<NodeId> = all.iter().copied().filter(|node| used.contains(&node.index())).collect();
        if let Some(Partition { sides, .. }) = timeline.partitions.first() {
            nodes.shared_sort_by_key(|node| sides[node.index()].unwrap_or(usize::MAX));
        }

        if nodes.len() < all.len() {
            let idle = count_of(all.len() - nodes.len(), "node");
            timeline.remarks.push(format!("No lane for {idle} with nothing to draw."));
        }
        let cluster = self.source.trace.cluster();
        let lane = |node: &NodeId| Lane { id: node.index(), name: plain(lane_name(cluster, *node)) };
        timeline.lanes = nodes.iter().map(lane).collect();
    }
}
