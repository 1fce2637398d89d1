//! The events that led to an event, ranked by relevance. `report` draws as many of them as it has room for.
//!
//! | where | job |
//! |---|---|
//! | `why/` | rules choose events: culprits, deciding events, origins of values, needed faults |
//! | `fields` | follows fields of states to the steps that have changed them |
//! | `replay/` | adds the steps without which these events do not happen |
//! | `distance`, `relevance`, `context` | rank all these, and add the losses and restarts without which a chart would mislead |
//! | `contrast` | adds what the event has ignored or waited for |
//! | `notes` | gives events their words and their roles |

mod context;
mod contrast;
mod distance;
mod fields;
mod notes;
mod relevance;

pub use notes::change_text;

use crate::beats::{Beat, CaptionKind};
use crate::replay::{Goal, Needs, Steps, Tape};
use crate::why::{CausalStep, Causes, Explainer, Replayer};
use pessimist_node::{EventId, Fact, Fault, SortedMap, SortedSet};
use pessimist_trace::EventKind;

/// The number of the most relevant events that a reader is shown, if no screen limits them. Our choice.
const MAIN_EVENTS: usize = 24;

#[derive(Clone, Copy, Debug)]
pub struct ChartRequest {
    pub event: EventId,
    /// Whether the chart is the story of a student's shrunk run. It then gives no hints, and no numbers of events, because prints
    /// change them.
    pub is_story: bool,
    /// Whether the caller needs [`Chart::steps`]. In a long run, they take most of the time.
    pub lists_steps: bool,
}

impl ChartRequest {
    pub fn new(event: EventId) -> Self {
        ChartRequest { event, is_story: false, lists_steps: true }
    }

    pub fn as_story(self) -> Self {
        ChartRequest { is_story: true, ..self }
    }

    pub fn without_steps(self) -> Self {
        ChartRequest { lists_steps: false, ..self }
    }
}

#[derive(Clone, Debug)]
pub struct Chart {
    pub request: ChartRequest,
    /// The events that deserve a row, the most relevant first.
    pub beats: Vec<Beat>,
    /// All events of the reason, also those without a row.
    pub steps: Vec<CausalStep>,
    /// The steps among them that suffice for the event in a replay.
    pub needed: Vec<EventId>,
    /// The step before which nothing was tested, if the budget has run out.
    pub horizon: Option<EventId>,
    /// The faults from the start that it names.
    pub from_start: Vec<Fault>,
    /// Whether the notes of the run are prints of a program. They are no steps, and would hide what the steps change.
    pub has_prints: bool,
    /// The heading of its rows, such as `WHY e12`.
    pub title: String,
}

/// The events that rules have chosen, with their words and notes.
pub(crate) struct Chosen {
    pub steps: Vec<CausalStep>,
    /// Those among them whose room others may take, such as a message that only passes a value on.
    pub minor: Vec<EventId>,
    /// Whether they explain a failure. Its mistake can lie far back.
    pub is_failure: bool,
    /// Whether the run is shrunk to so few steps that each one counts.
    pub is_minimal: bool,
}

/// Everything that is known about an event before its rows are chosen.
struct Reason<'a> {
    steps: Steps<'a>,
    explainer: &'a Explainer<'a>,
    request: ChartRequest,
    chosen: SortedMap<EventId, CausalStep>,
    minor: Vec<EventId>,
    is_failure: bool,
    is_minimal: bool,
    /// The words of a condition that the event makes false. Some of them are names of fields.
    fields: Vec<String>,
    /// The event that makes that condition false.
    decisive: Option<EventId>,
}

impl Chart {
    pub(crate) fn new(
        explainer: &Explainer,
        request: ChartRequest,
        chosen: Chosen,
        replayer: &mut dyn Replayer,
    ) -> Chart {
        let last = chosen.steps.iter().map(|step| step.event).fold(request.event, EventId::max);
        let tape = replayer.tape(last);
        let steps = Steps { trace: explainer.trace, tape: tape.as_deref() };
        let Chosen { steps: chosen, minor, is_failure, is_minimal } = chosen;
        let chosen = chosen.into_iter().map(|step| (step.event, step)).collect();
        let mut reason = Reason {
            steps,
            explainer,
            request,
            chosen,
            minor,
            is_failure,
            is_minimal,
            fields: Vec::new(),
            decisive: None,
        };
        reason.choose(request.event);
        if let Some(condition) = replayer.false_condition(request.event) {
            reason.follow_condition(&condition, replayer.failure_note(request.event));
        }

        reason.choose_arrivals();
        reason.choose_refusals();

        let goal = reason.goal();
        let mut needs = Needs::find(steps, &goal);
        let ranked = reason.rank(&mut needs);
        let beats = reason.beats(ranked, &needs);
        let has_prints = steps.tape.is_some_and(Tape::prints_notes);
        let mut chart = Chart { beats, has_prints, horizon: needs.horizon, ..Chart::empty(request) };

        if request.lists_steps {
            let others = needs.kept.iter().chain(reason.chosen.keys()).copied();
            let all: SortedSet<EventId> = chart.main_events().into_iter().chain(others).collect();
            chart.steps = all.into_iter().map(|event| reason.described(event, replayer)).collect();
        }
        chart.needed = needs.kept.iter().copied().collect();
        chart
    }

    pub(crate) fn empty(request: ChartRequest) -> Chart {
        let title = if request.is_story { String::new() } else { format!("WHY {}", request.event) };
        Chart {
            request,
            beats: Vec::new(),
            steps: Vec::new(),
            needed: Vec::new(),
            horizon: None,
            from_start: Vec::new(),
            has_prints: false,
            title,
        }
    }

    /// Notes the faults from the start among some causes, if it has a row for each.
    pub(crate) fn with_faults_from_start(self, causes: &Causes) -> Chart {
        let from_start: Vec<Fault> =
            causes.faults().into_iter().filter_map(|fault| fault.from_start.clone()).collect();
        let openings = self.beats.iter().flat_map(|beat| &beat.captions).filter(|it| it.kind == CaptionKind::Opening);
        if openings.count() >= from_start.len() { Chart { from_start, ..self } } else { self }
    }

    /// Returns a chart of these steps, which are no reason. `event` is the one that it is about.
    pub fn of_steps(title: &str, event: EventId, beats: Vec<Beat>) -> Chart {
        Chart { beats, title: title.to_owned(), ..Chart::empty(ChartRequest::new(event)) }
    }

    /// Returns the most relevant events, in the order of the run.
    pub fn main_events(&self) -> Vec<EventId> {
        let beats = self.beats.iter().take(MAIN_EVENTS);
        let events = beats.flat_map(|beat| beat.events.iter().chain(beat.captions.iter().map(|it| &it.event)));
        events.copied().collect::<SortedSet<EventId>>().into_iter().collect()
    }

    /// Describes the most relevant events.
    pub fn main_steps(mut self) -> Vec<CausalStep> {
        let main = self.main_events();
        self.steps.retain(|step| main.contains(&step.event));
        self.steps
    }
}

impl Reason<'_> {
    fn choose(&mut self, event: EventId) -> &mut CausalStep {
        self.chosen.entry(event).or_insert_with(|| self.explainer.step(event))
    }

    /// Lets each chosen message arrive, if it does so before the event and its send has no note.
    fn choose_arrivals(&mut self) {
        let is_plain_send = |it: &&EventId| self.steps.kind(**it) == EventKind::Send && self.note(**it).is_none();
        let ends = self.chosen.keys().filter(is_plain_send).filter_map(|send| self.steps.trace.end_of(*send));
        for end in ends.filter(|end| *end < self.request.event).collect::<Vec<_>>() {
            self.minor.retain(|it| *it != end);
            self.choose(end);
        }
    }

    /// Adds the refusal of each chosen call. Without it, a reader would take the call for one that may have an effect.
    fn choose_refusals(&mut self) {
        let (trace, last) = (self.steps.trace, self.request.event);
        let refusals: Vec<Fact> =
            self.chosen.keys().filter_map(|it| Some(Fact::refused(trace.operation(*it)?.operation.id))).collect();
        if self.is_failure && !refusals.is_empty() {
            for (event, ..) in
                trace.facts().take_while(|(at, ..)| *at < last).filter(|(.., fact)| refusals.contains(fact))
            {
                self.choose(event);
            }
        }
    }

    /// Returns the step of the event that is explained.
    fn own_step(&self) -> EventId {
        self.steps.step_of(self.request.event)
    }

    fn note(&self, event: EventId) -> Option<&str> {
        self.chosen.get(&event)?.note.as_deref()
    }

    /// Returns the chosen events that replay connects. A loss stands for its send.
    fn goal(&self) -> Goal {
        let connected = |event: &EventId| match self.steps.kind(*event) {
            EventKind::Fault => None,
            EventKind::Lost => self.steps.send(*event),
            _ => Some(*event),
        };
        Goal { events: self.chosen.keys().filter_map(connected).collect(), fields: self.fields.clone() }
    }
}
