//! Explains why a client does not know the outcome of its operation. [`Stall`] says where it is stuck; this adds how far it has got.

use super::needs::Needs;
use super::{Absence, Asker, Row, Wanted};
use crate::lists::sorted_distinct;
use crate::stuck::Stall;
use crate::words::shortened;
use pessimist_node::{EventId, Fact, NodeId, OperationId, SortedMap, SortedSet};
use pessimist_trace::{EventKind, OperationRecord, Trace, event_text, operation_name, operation_words};

/// Finds an operation by its label, its description or its short form. If several match, returns the last one that has begun and has no reply at the event `at`.
pub(super) fn find(trace: &Trace, text: &str, at: EventId) -> Result<OperationId, String> {
    let is_it = |record: &&OperationRecord| {
        let id = record.operation.id;
        let is_text = |words: &String| words.replace('"', "") == text.replace('"', "");
        record.label.as_deref() == Some(text)
            || [operation_name(trace, id), operation_words(trace, id)].iter().any(is_text)
    };
    let operations = trace.operations().iter();
    let found: Vec<OperationId> = operations.filter(is_it).map(|record| record.operation.id).collect();
    let so_far = trace.facts().take_while(|(event, ..)| *event <= at);
    let returned: SortedSet<OperationId> = so_far
        .filter(|(.., fact)| matches!(fact, Fact::Returned { .. }))
        .filter_map(|(.., fact)| fact.operation())
        .collect();
    let has_begun = |id: &&OperationId| trace.operation_by_id(**id).is_some_and(|record| record.event <= at);
    let open = found.iter().filter(has_begun).rfind(|id| !returned.contains(id));
    if let Some(id) = open.or_else(|| found.iter().rfind(has_begun)).or(found.last()) {
        return Ok(*id);
    }
    let mut known: Vec<String> =
        trace.operations().iter().map(|record| operation_words(trace, record.operation.id)).collect();
    known.dedup();
    let accepted = if known.is_empty() {
        "this run has no operations".to_owned()
    } else {
        format!("accepted: {}", shortened(known).join(", "))
    };
    Err(format!("expected an operation of this run, found {text:?}\n{accepted}"))
}

/// Maximum number of facts in an answer. Our choice.
const FACTS: usize = 4;

/// An operation that has not returned.
pub(super) struct Open {
    pub id: OperationId,
    pub client: NodeId,
    /// The events that follow from it, in order.
    pub threads: Vec<EventId>,
    /// The last message that its client has sent for it.
    pub request: Option<EventId>,
}

impl Asker<'_> {
    pub(super) fn returned(&self, id: OperationId) -> Absence {
        let (trace, mut absence) = (self.trace, Absence::default());
        let record = trace.operation_by_id(id).filter(|record| record.event <= self.at);
        let Some(call) = record else {
            absence.say("asked", None, "no client has been asked for it yet");
            absence.takes = "that a client is asked for it.".to_owned();
            return absence;
        };
        let returned = self.run.history.returned(trace, id).map(|(event, _)| event);
        if let Some(event) = returned.filter(|event| *event <= self.at) {
            return Absence::has(event);
        }
        let client = trace.node(call.event).expect("an operation is given to a node");
        if let Some(event) = returned.filter(|event| trace.handler_of(*event) <= self.at) {
            absence.say("waits", Some(call.event), event_text(trace, call.event));
            absence.takes =
                format!("Nothing more: {} learns the outcome in this same step, in {event}.", self.name(client));
            return absence;
        }

        let stall = Stall::new(trace, self.at);
        let threads = stall.threads(call);
        let is_request =
            |id: &EventId| trace.record(*id).kind() == EventKind::Send && trace.node(*id) == Some(client);
        let open = Open { id, client, request: threads.iter().copied().rfind(is_request), threads };

        absence.found = stall.account_of(call);
        absence.found.splice(1..1, self.last_facts(&open));
        let needs = self.remedies(&open, &mut absence);
        self.effect(&open, needs, &mut absence);
        absence
    }

    /// Describes the last thing that each node has declared about the operation, or has noted in its threads.
    fn last_facts(&self, open: &Open) -> Vec<Row> {
        let is_told = |fact: &Fact| match fact {
            Fact::Asked { .. } | Fact::TimedOut { .. } => false,
            Fact::Stamped { .. } | Fact::Replaces { .. } | Fact::Restored { .. } => false,
            Fact::Note(_) => true,
            _ => fact.operation() == Some(open.id),
        };
        let facts = open.threads.iter().filter(|id| self.trace.fact(**id).is_some_and(is_told));
        let last: SortedMap<_, EventId> = facts.map(|id| (self.trace.node(*id), *id)).collect();

        let told = sorted_distinct(last.values().copied()).into_iter().take(FACTS);
        told.map(|id| Row::new("so far", Some(id), event_text(self.trace, id))).collect()
    }

    /// Returns the index at which some log holds an operation now, unless that log's group has committed another entry there.
    pub(super) fn entry_of(&self, id: OperationId) -> Option<u64> {
        let is_held = |node: NodeId, index: u64| {
            let log = self.run.history.log(self.trace, node, self.at);
            log.is_some_and(|log| log.get(index).is_some_and(|entry| entry.operation == Some(id)))
        };
        let commits = || self.run.commits.iter().take_while(|commit| commit.event <= self.at);
        let is_taken = |node: NodeId, index: u64| {
            let mut entries =
                commits().filter(|it| self.run.group(it.node) == self.run.group(node)).flat_map(|it| &it.entries);
            entries.any(|entry| entry.0 == index && entry.2 != Some(id))
        };
        let appended = &self.run.life_of(id)?.appended;
        appended.iter().rfind(|it| it.0 <= self.at && is_held(it.1, it.2) && !is_taken(it.1, it.2)).map(|it| it.2)
    }

    /// Adds whether the operation took effect anyway, what it takes to return, and the next question.
    fn effect(&self, open: &Open, needs: Needs, absence: &mut Absence) {
        let so_far = |event: EventId| event <= self.at;
        let life = self.run.life_of(open.id);
        let applied = life.and_then(|life| life.applied.iter().find(|applied| so_far(applied.0)));
        let effect = life.and_then(|life| life.effect).filter(|event| so_far(*event));
        let logged = life.and_then(|life| life.appended.iter().find(|stored| so_far(stored.0)));
        let committed = life.and_then(|life| life.committed).filter(|event| so_far(*event));
        let held = self.entry_of(open.id);
        absence.ask = held.filter(|_| committed.is_none()).map(Wanted::Committed);
        let what = match (applied, effect, held) {
            (Some((event, node)), ..) => format!("It took effect: {} applied it in {event}. ", self.name(*node)),
            (None, Some(event), _) => format!("It took effect in {event}. "),
            (None, None, Some(index)) if committed.is_none() => {
                format!("It is in a log as entry {index}, but not known to be committed. ")
            }
            (None, None, None) if logged.is_some() && committed.is_none() => {
                "It was logged, but that entry is gone, or another one is committed in its place. ".to_owned()
            }
            _ => String::new(),
        };
        let gave_up = self.run.history.end(self.trace, open.id).is_some_and(|(event, _)| so_far(event));
        let server = open.request.and_then(|send| self.trace.peer(send));
        let is_led =
            |server: NodeId| self.leading_groups().iter().any(|it| self.run.group(*it) == self.run.group(server));
        if let Some(server) = server.filter(|server| is_led(*server) && self.newest_leader(*server).is_none()) {
            absence.say("leader", None, format!("no node of the group {} leads", self.group_name(server)));
            absence.ask = Some(Wanted::Leader(None));
        }
        if needs.is_empty() {
            self.say_faults_in_effect(absence);
        }
        let client = self.name(open.client);
        let rest = match (gave_up, needs.is_empty()) {
            (true, _) => "A reply now would come too late: the client has given up.".to_owned(),
            (false, false) => needs.words(self.trace),
            (false, true) => format!("That {client} learns the outcome. The run does not show what it waits for."),
        };
        absence.takes = what + &rest;
    }
}
