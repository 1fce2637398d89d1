//! Follows fields of states back to the steps that have changed them.

use super::Reason;
use crate::replay::names_field;
use pessimist_node::{EventId, Fact, Fault, NodeId};
use pessimist_trace::{Change, EventKind};

/// Maximum number of a node's events among which a change is sought: our choice.
const LOOK_BACK: usize = 300;

impl Reason<'_> {
    /// Chooses the events that a false condition is about: on each node, the last change of each field that it names, its messages in
    /// flight, or else the last fact like the one that makes it false.
    pub(super) fn follow_condition(&mut self, condition: &str, note: Option<&str>) {
        let (trace, at) = (self.steps.trace, self.request.event);
        let words = condition.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
        let is_name = |word: &&str| word.starts_with(char::is_alphabetic) && trace.cluster().find(word).is_none();
        self.fields = words.filter(is_name).map(str::to_owned).collect();
        self.is_failure = true;
        // An output does not change a state, but its step does.
        let is_in_same_step = |send: &EventId| {
            matches!(self.steps.kind(at), EventKind::Fault | EventKind::Lost)
                && self.steps.kind(*send) == EventKind::Send
                && trace.record(*send).time() == trace.record(at).time()
        };
        let faulty_send = trace.record(at).cause().filter(is_in_same_step);
        let is_declared = trace.fact(at).is_some_and(|fact| !matches!(fact, Fact::Note(_)));
        let decisive = if is_declared { at } else { self.steps.step_of(faulty_send.unwrap_or(at)) };
        self.decisive = Some(decisive);
        self.choose(decisive).note = Some(note.unwrap_or("the condition becomes FALSE").to_owned());
        if let Some(arrival) = self.first_to_overtake(decisive) {
            self.choose(arrival).note.get_or_insert_with(|| format!("overtakes {}", trace.name(decisive)));
        }

        let mut events: Vec<EventId> = trace.cluster().ids().flat_map(|node| self.last_changes(node)).collect();
        if events.is_empty()
            && let Some(fact) = trace.fact(at)
        {
            let is_alike = |id: &EventId| trace.fact(*id).is_some_and(|it| it.kind() == fact.kind());
            events.extend(trace.cluster().ids().filter_map(|node| self.past_of(node).find(is_alike)));
        }
        let is_named_in_flight = |id: &EventId| {
            self.steps.kind(*id) == EventKind::Send
                && trace.end_of(*id).is_none_or(|end| end > at)
                && self.fields.iter().any(|word| word == trace.name(*id))
        };
        events.extend(trace.cluster().ids().filter_map(|node| self.past_of(node).find(is_named_in_flight)));
        for event in events {
            self.choose(event);
        }
    }

    /// Returns the first arrival of a message that was sent later than that of this step, on the same link. No replay needs a message that
    /// has had no effect, although that can be the mistake.
    fn first_to_overtake(&self, step: EventId) -> Option<EventId> {
        let (steps, trace) = (self.steps, self.steps.trace);
        let send = steps.send(step).filter(|_| steps.kind(step) == EventKind::Deliver)?;
        let overtakes = |other: &EventId| {
            steps.kind(*other) == EventKind::Deliver
                && steps.send(*other).is_some_and(|it| it > send && trace.node(it) == trace.node(send))
        };
        self.past_of(trace.node(step)?).filter(overtakes).last()
    }

    fn past_of(&self, node: NodeId) -> impl Iterator<Item = EventId> {
        self.steps.trace.events_of(node).rev().skip_while(|id| *id > self.request.event).take(LOOK_BACK)
    }

    fn last_changes(&self, node: NodeId) -> Vec<EventId> {
        let mut open = self.fields.clone();
        let changes_one = |step: &EventId| {
            let changes = self.steps.changes(*step);
            let before = open.len();
            open.retain(|field| !changes.iter().any(|it| names_field(it, std::slice::from_ref(field))));
            open.len() < before
        };
        self.past_of(node).filter(changes_one).collect()
    }

    /// Returns the last step that has changed a node before a crash, if the restart takes back a part of that change.
    pub(super) fn interrupted_step(&self, crash: EventId) -> Option<EventId> {
        let trace = self.steps.trace;
        let Fault::Crash(node) = trace.fault(crash)?.fault else { return None };
        let boot = trace.events_of(node).find(|id| *id > crash && trace.incarnation(*id).is_some())?;
        let last = self.steps.earlier(boot).take(LOOK_BACK).find(|step| !self.steps.changes(*step).is_empty())?;
        let (made, lost) = (self.steps.changes(last), self.steps.changes(boot));
        (boot < self.request.event && lost.iter().any(|it| made.iter().any(|change| change.path == it.path)))
            .then_some(last)
    }

    /// Returns the step that had written what this step takes back, such as a higher vote or the end of a log.
    pub(super) fn undone_step(&self, step: EventId) -> Option<EventId> {
        let undone = self.steps.changes(step).into_iter().find(takes_back)?;
        let touches = |change: &Change| undone.path.starts_with(&change.path);
        self.steps.earlier(step).take(LOOK_BACK).find(|earlier| self.steps.changes(*earlier).iter().any(touches))
    }
}

/// Returns whether a change removes an entry, or lowers the first number in a value.
pub(super) fn takes_back(change: &Change) -> bool {
    let number =
        |text: &str| text.split(|it: char| !it.is_alphanumeric() && it != '-').find_map(|it| it.parse::<i64>().ok());
    match (&change.before, &change.after) {
        // The head of a queue leaves it all the time.
        (Some(_), None) => !change.path.ends_with("[0]"),
        (Some(before), Some(after)) => number(before).zip(number(after)).is_some_and(|(old, new)| new < old),
        (None, _) => false,
    }
}
