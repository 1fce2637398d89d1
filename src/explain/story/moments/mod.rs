//! The moments of a run: candidates for lines of its story, each with its weight.

mod blame;
mod breaches;
mod elections;
mod faults;
mod messages;
mod operations;
mod refusals;
mod rules;

pub(super) use breaches::{breaches, decisive};
pub(super) use faults::from_start;
pub(super) use rules::blame_last_break;

pub use messages::SHORT as SHORT_LESSON;

use super::says::{Says, effects};
use super::{Sign, StoryInput};
use crate::events::{elapsed, is_repair};
use crate::replay::Steps;
use crate::run_index::RunIndex;
use pessimist_node::{
    Datum, EventId, Fact, FactKind, Fault, NodeId, OperationId, Rights, Rule, SimSpan, SortedMap, SortedSet,
};
use pessimist_trace::{EventKind, Trace, as_sentence, has_words_for_applying, wrap};
use std::cell::OnceCell;

/// Maximum number of faults for which each fault is essential to the story.
pub const FEW: usize = 6;
/// Maximum number of characters that fit on a line next to an event's number.
const LINE: usize = 61;
/// A run with fewer events than this has a line for each handler.
pub const SMALL: usize = 30;

/// The kinds of moments that a story treats in a special way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Class {
    /// The question with this index among those of the story.
    Question(usize),
    Answer,
    /// A verdict about this moment.
    Breach,
    /// A won election.
    Election,
    /// A candidacy that a fault forced by expiring a timer.
    ForcedCandidacy,
    SplitVote,
    /// The totals of all elections.
    Sum,
    /// An operation failed, or its outcome is unknown.
    Unsuccessful,
    /// An operation is still open when the run ends.
    Unanswered,
    /// The final effect of operations with an unknown outcome.
    Fate,
    /// A moment that the scenario names.
    Mark,
    Other,
}

/// A possible line of a story, with the lines that belong to it.
#[derive(Clone, Debug)]
pub(super) struct Moment {
    /// The event that determines its position in the story and its time.
    pub at: EventId,
    /// Further events that it describes.
    pub covers: Vec<EventId>,
    /// Whether it is about the step of its event, and has that event's number.
    pub named: bool,
    /// Whether the line begins with its time.
    pub timed: bool,
    pub mark: Sign,
    pub says: Vec<Says>,
    /// The rule whose name stands before its words. The handler has declared it for the fact of this moment.
    pub rule: Option<Rule>,
    pub weight: u32,
    pub class: Class,
    /// The operations whose ends this line describes.
    pub ends: Vec<OperationId>,
    /// Further lines that are always printed below it.
    pub below: Vec<Says>,
    /// Further lines that are printed if there is room.
    pub aside: Vec<Says>,
    /// The events that caused it. It is only printed together with the moments that describe them.
    pub causes: Vec<EventId>,
    /// The number of its lines, computed at first use.
    pub height: OnceCell<usize>,
}

impl Moment {
    pub fn new(at: EventId, weight: u32, class: Class, says: impl Into<Says>) -> Self {
        Moment {
            at,
            covers: Vec::new(),
            named: true,
            timed: true,
            mark: Sign::None,
            says: vec![says.into()],
            rule: None,
            weight,
            class,
            ends: Vec::new(),
            below: Vec::new(),
            aside: Vec::new(),
            causes: Vec::new(),
            height: OnceCell::new(),
        }
    }

    pub fn and(mut self, says: impl Into<Says>) -> Self {
        self.says.push(says.into());
        self
    }

    pub fn because(mut self, causes: impl IntoIterator<Item = EventId>) -> Self {
        self.causes.extend(causes);
        self
    }

    pub fn mark(self, mark: Sign) -> Self {
        Moment { mark, ..self }
    }

    pub fn unnamed(self) -> Self {
        Moment { named: false, ..self }
    }

    pub fn untimed(self) -> Self {
        Moment { timed: false, named: false, ..self }
    }

    pub fn ending(mut self, operations: impl IntoIterator<Item = OperationId>) -> Self {
        self.ends.extend(operations);
        self
    }

    /// Returns the text of the line, in whole sentences.
    pub fn words(&self, trace: &Trace) -> String {
        let sentence = |(index, says): (usize, &Says)| match self.rule {
            Some(rule) if index == 0 => {
                as_sentence(trace.cluster(), &format!("{rule}: {}", says.words(trace, self.at)))
            }
            _ => says.sentence(trace, self.at),
        };
        self.says.iter().enumerate().map(sentence).collect::<Vec<_>>().join(" ")
    }

    /// Estimates the number of its lines, without the optional ones.
    pub fn height(&self, trace: &Trace) -> usize {
        *self.height.get_or_init(|| wrap(&self.words(trace), LINE, LINE).len() + self.height_of(trace, &self.below))
    }

    /// Estimates the number of lines for some of its further statements.
    pub fn height_of(&self, trace: &Trace, further: &[Says]) -> usize {
        further.iter().map(|says| wrap(&says.sentence(trace, self.at), LINE, LINE).len()).sum()
    }

    /// Returns whether it describes an occurrence, which can be the cause of another moment.
    pub fn is_cause(&self) -> bool {
        !matches!(
            self.class,
            Class::Question(_) | Class::Answer | Class::Breach | Class::SplitVote | Class::Sum | Class::Fate
        )
    }

    /// Returns the index of the question that is asked here.
    pub fn asks(&self) -> Option<usize> {
        if let Class::Question(number) = self.class { Some(number) } else { None }
    }
}

fn last_event(run: &RunIndex<'_>) -> EventId {
    EventId(run.trace.len() as u32 - 1)
}

/// Returns every event that deserves a line. No line describes events on both sides of a question.
pub(super) fn collect(run: &RunIndex<'_>, input: &StoryInput) -> Vec<Moment> {
    let verbose = input.verbose;
    let stretches = &input.stretches();
    let mut moments = Vec::new();
    if run.trace.len() < SMALL {
        add_handlers(run, &mut moments);
    } else {
        elections::tell(run, stretches, &mut moments);
        refusals::tell(run, stretches, verbose, &mut moments);
        operations::tell(run, stretches, &mut moments);
        faults::tell(run, stretches, &mut moments);
        add_other_facts(run, &mut moments);
        if let Some(tape) = input.tape.as_deref() {
            messages::tell(Steps { trace: run.trace, tape: Some(tape) }, stretches, &mut moments);
        }
        if verbose && can_tell_all(run.trace) {
            add_untold(run.trace, &mut moments);
        }
    }
    rules::tell(run.trace, input, &mut moments);
    moments
}

/// Returns whether a verbose story has every fact and call of a run.
pub(super) fn can_tell_all(trace: &Trace) -> bool {
    /// Our choice: nobody reads more, and `--format log` has them too.
    const MOST_FACTS: usize = 2000;
    trace.facts().nth(MOST_FACTS).is_none() && trace.operations().len() <= MOST_FACTS
}

/// Adds the facts, calls and messages that have no moment yet.
fn add_untold(trace: &Trace, moments: &mut Vec<Moment>) {
    let told: SortedSet<EventId> = moments.iter().filter(|it| it.is_cause() && it.named).map(|it| it.at).collect();
    let events = trace
        .facts()
        .map(|(event, ..)| event)
        .chain(trace.operations().iter().map(|record| record.event))
        .chain(messages::all_if_few(trace));
    moments.extend(
        events
            .filter(|event| !told.contains(event))
            .map(|event| Moment::new(event, 1, Class::Other, Says::Declares(event))),
    );
}

/// Adds the moments of protocols without leaders: deliveries, decisions, locks, notes. Also snapshots.
fn add_other_facts(run: &RunIndex<'_>, moments: &mut Vec<Moment>) {
    let trace = run.trace;
    let mut seen: SortedMap<_, u32> = SortedMap::new();
    let mut settled = SortedMap::new();
    let mut made = SortedSet::new();
    let mut last_note = None;
    let doubts = longest_doubts(run);
    for (event, node, fact) in trace.facts() {
        // A story does not repeat that a device shows a change which it has just made.
        match fact {
            Fact::Changed { change, .. } => drop(made.insert((node, change))),
            Fact::Shown { change, .. } if made.contains(&(node, change)) => continue,
            _ => {}
        }
        let Some(mut weight) = weight(trace, fact) else { continue };
        // A decision that contradicts the last one is no repetition.
        if let Fact::Settled { about, value } = fact
            && settled.insert(about, value) == Some(value)
        {
            weight = SETTLED_BEFORE;
        }
        // Notes that begin differently are counted apart, so that many routine notes do not push out a late result.
        // In a run with many faults, they would push out the faults instead.
        let first_word = match fact {
            Fact::Note(note) if trace.faults().len() <= FEW => note.split(' ').next(),
            _ => None,
        };
        let nth = seen.entry((fact.kind(), first_word)).or_default();
        // A note that another node has just made says less than a new one.
        match fact {
            Fact::Note(note)
                if last_note.replace((node, note)).is_some_and(|last| last.0 != node && last.1 == note) =>
            {
                weight = NOTED_BEFORE
            }
            _ => *nth += 1,
        }
        // Repetitions of the same kind weigh less each time.
        let weight = weight - (*nth / 4).min(weight / 2);
        let mut moment = Moment::new(event, weight, Class::Other, Says::Declares(event));
        if matches!(fact, Fact::Decided { .. } | Fact::Acquired { .. }) {
            moment = moment.mark(Sign::Progress);
        }
        if let Some(promised) = doubts.get(&event) {
            moment.weight = STUCK;
            moment.below.push(Says::InDoubt(*promised));
            moment = moment.because([*promised]);
        }
        moments.push(moment);
    }
}

/// Returns for each node the end of its longest time in doubt, with the promise at its beginning, if a fault happened in the meantime.
fn longest_doubts(run: &RunIndex<'_>) -> SortedMap<EventId, EventId> {
    let trace = run.trace;
    let mut open: SortedMap<(NodeId, &Datum), EventId> = SortedMap::new();
    let mut longest: SortedMap<NodeId, (SimSpan, EventId, EventId)> = SortedMap::new();
    for (event, node, fact) in trace.facts() {
        match fact {
            // A node that declares its promise again after a restart has been in doubt all the time.
            Fact::Prepared { about } => _ = open.entry((node, about)).or_insert(event),
            Fact::Settled { about, .. } => {
                let Some(promised) = open.remove(&(node, about)) else { continue };
                let span = elapsed(trace, promised, event);
                if longest.get(&node).is_none_or(|longest| longest.0 < span) {
                    longest.insert(node, (span, event, promised));
                }
            }
            _ => {}
        }
    }
    let stuck = longest.into_values().filter(|(_, end, promised)| run.is_struck(*promised, *end));
    stuck.map(|(_, end, promised)| (end, promised)).collect()
}

/// The weight of the end of a long doubt.
const STUCK: u32 = 80;
/// The weight of a decision that another node has declared before.
const SETTLED_BEFORE: u32 = 50;
/// The weight of a note that another node has just made.
const NOTED_BEFORE: u32 = 45;

fn weight(trace: &Trace, fact: &Fact) -> Option<u32> {
    match fact {
        Fact::Applied { operation: Some(id), .. } if has_words_for_applying(trace, *id) => Some(60),
        Fact::Decided { .. } => Some(70),
        Fact::Settled { .. } => Some(60),
        Fact::Effect { .. } => Some(60),
        Fact::Changed { rights: Some(Rights::Founder(_)), .. } => None,
        Fact::Changed { rights: Some(_), .. } => Some(62),
        Fact::Hidden { .. } => Some(58),
        Fact::Changed { .. } => Some(50),
        Fact::Shown { .. } => Some(42),
        Fact::Consumed { .. } => Some(48),
        Fact::Prepared { .. } => Some(60),
        Fact::Acquired { .. } | Fact::Locked { .. } => Some(56),
        Fact::Released { .. } | Fact::Unlocked { .. } => Some(45),
        Fact::Note(_) => Some(55),
        Fact::Delivered { .. } => Some(43),
        Fact::Stamped { operation: Some(_), .. } => Some(50),
        Fact::Stamped { .. } => Some(44),
        Fact::Stored { .. } => Some(46),
        Fact::Recorded { .. } => Some(56),
        Fact::ChannelRecorded { .. } => Some(50),
        Fact::Installed { .. } => Some(56),
        Fact::VoteRefused { .. } => Some(44),
        Fact::Compacted { .. } => Some(20),
        Fact::ClockEstimated { .. } => Some(42),
        _ => None,
    }
}

/// Returns whether a send or a fact has no handler, or other nodes act between the two. Only the log of a service has such events.
fn stands_alone(run: &RunIndex<'_>, id: EventId) -> bool {
    let is_elsewhere = |other| run.trace.node(EventId(other)).is_some_and(|node| Some(node) != run.trace.node(id));
    run.trace.record(id).cause().is_none_or(|handler| (handler.0..id.0).any(is_elsewhere))
}

/// Returns whether the event before a boot is the fault that has restarted its node.
fn is_restart(trace: &Trace, boot: EventId) -> bool {
    let fault = trace.previous(boot).and_then(|event| trace.fault(event));
    fault.is_some_and(|record| matches!(record.fault, Fault::Restart(_)))
}

/// Adds a moment for each handler, for a very short run.
fn add_handlers(run: &RunIndex<'_>, moments: &mut Vec<Moment>) {
    let trace = run.trace;
    let mut boots = Vec::new();
    for id in trace.ids() {
        let weight = match trace.record(id).kind() {
            EventKind::Boot if effects(trace, id).next().is_none() && trace.incarnation(id) == Some(0) => {
                boots.push(id);
                continue;
            }
            // The line of the restart says this.
            EventKind::Boot if effects(trace, id).next().is_none() && is_restart(trace, id) => continue,
            // An effect is part of its handler's line.
            EventKind::Send | EventKind::Fact if !stands_alone(run, id) => continue,
            // The line of the loss says more.
            EventKind::Fault if matches!(trace.fault(id), Some(record) if matches!(record.fault, Fault::Drop(..))) => {
                continue;
            }
            EventKind::Fault => 100,
            EventKind::SyncDone => 30,
            EventKind::TimerFired if effects(trace, id).next().is_none() => 35,
            _ => 60,
        };
        let says_more = effects(trace, id).filter_map(|id| trace.fact(id)).any(|fact| fact.kind() != FactKind::Asked);
        let mark = match trace.record(id).kind() {
            EventKind::Fault if trace.fault(id).is_some_and(is_repair) => Sign::Progress,
            EventKind::Fault | EventKind::Lost => Sign::Trouble,
            _ => Sign::None,
        };
        let weight = weight + if says_more { 20 } else { 0 };
        moments.push(Moment::new(id, weight, Class::Other, Says::Step(id)).mark(mark));
    }
    if let Some(first) = boots.first() {
        let nodes: Vec<NodeId> = boots.iter().filter_map(|id| trace.node(*id)).collect();
        moments.push(Moment::new(*first, 40, Class::Other, Says::Boot(nodes)).unnamed());
    }
}
