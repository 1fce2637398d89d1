//! Explains why a client does not know the outcome of its operation: what happened to its requests, to the messages that followed from them and
//! to the replies, and where the operation stands.

use super::trail::Trail;
use super::{Absence, Asker, MessageStatus, Wanted};
use crate::events::is_sent_to;
use crate::why::Explainer;
use crate::words::shortened;
use pessimist_node::{EventId, Fact, NodeId, OperationId, SortedSet};
use pessimist_trace::internal::count_of;
use pessimist_trace::{EventKind, Trace, fact_words, operation_words};

/// Finds an operation by its label or description. If several match, returns the last one that has begun and has no reply at the event `at`.
pub(super) fn find(trace: &Trace, text: &str, at: EventId) -> Result<OperationId, String> {
    let is_it = |label: Option<&str>, words: &str| {
        label == Some(text) || words == text || words.replace('"', "") == text.replace('"', "")
    };
    let operations = trace.operations().iter();
    let found: Vec<OperationId> = operations
        .filter(|record| is_it(record.label.as_deref(), &operation_words(trace, record.operation.id)))
        .map(|record| record.operation.id)
        .collect();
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

/// Maximum number of requests in an answer.
const REQUESTS: usize = 4;
/// Maximum number of other messages in an answer.
const MESSAGES: usize = 6;
/// Maximum number of facts in an answer. Of the facts of a node, only the last two are listed.
const FACTS: usize = 6;

/// An operation that has not returned.
pub(super) struct Open {
    pub id: OperationId,
    pub client: NodeId,
    /// The event in which the client received it.
    pub asked: EventId,
    pub trail: Trail,
    /// The sends of the client's requests.
    pub requests: Vec<EventId>,
}

impl Asker<'_> {
    pub(super) fn returned(&self, id: OperationId) -> Absence {
        let (trace, mut absence) = (self.trace, Absence::default());
        let record = trace.operation_by_id(id).filter(|record| record.event <= self.at);
        let Some(asked) = record.map(|record| record.event) else {
            absence.say("asked", None, "no client yet");
            absence.takes = "that a client is asked for it.".to_owned();
            return absence;
        };
        if let Some((event, _)) = self.run.history.returned(trace, id).filter(|(event, _)| *event <= self.at) {
            return Absence::has(event);
        }
        let client = trace.node(asked).expect("an operation is given to a node");
        let trail = Trail::new(trace, id, asked, self.at);
        let open = Open { id, client, asked, requests: self.requests(id, client, &trail), trail };
        absence.say(self.name(client), Some(asked), format!("is asked for it at {}", trace.clock(asked)));
        let skipped = open.requests.len().saturating_sub(REQUESTS);
        if skipped > 0 {
            absence.say(self.name(client), None, format!("{} not listed", count_of(skipped, "earlier request")));
        }
        let listed = absence.found.len();
        for &send in &open.requests[skipped..] {
            self.message(send, 0, &mut absence);
        }
        self.further_messages(&open, &mut absence);
        self.facts(&open, &mut absence);
        absence.found[listed..].sort_by_key(|row| row.event);
        let obstacles = self.obstacles(&open, &mut absence);
        self.effect(&open, obstacles, &mut absence);
        absence
    }

    /// Returns a client's requests: the messages that follow its `Asked` facts or, if there are none, its messages on the trail of the kind that
    /// it sent first.
    fn requests(&self, id: OperationId, client: NodeId, trail: &Trail) -> Vec<EventId> {
        let trace = self.trace;
        let declared = Explainer::new(&self.run).attempts(id).into_iter().map(|attempt| attempt.send);
        let declared: Vec<EventId> =
            declared.filter(|send| *send <= self.at && trace.node(*send) == Some(client)).collect();
        if !declared.is_empty() {
            return declared;
        }
        let is_own = |id: &EventId| trace.record(*id).kind() == EventKind::Send && trace.node(*id) == Some(client);
        let first = trail.events().find(is_own).map(|send| trace.name(send));
        trail.events().filter(|id| is_own(id) && Some(trace.name(*id)) == first).collect()
    }

    /// Adds a message with its fate. `earlier` is the number of like messages that it stands for.
    fn message(&self, send: EventId, earlier: usize, absence: &mut Absence) {
        let Some(receiver) = self.trace.peer(send) else { return };
        let like = if earlier > 0 { format!("; {earlier} like it before") } else { String::new() };
        absence.say(self.name(receiver), Some(send), self.fate_words(send) + &like);
    }

    /// Adds the other messages of the trail, of each kind on each link the last one. If they are too many, prefers those to the client, then those
    /// that have not arrived, then the early ones.
    fn further_messages(&self, open: &Open, absence: &mut Absence) {
        let mut groups = open.trail.messages(self.trace);
        groups.iter_mut().for_each(|sends| sends.retain(|send| !open.requests.contains(send)));
        let mut last: Vec<(EventId, usize)> =
            groups.iter().filter_map(|it| Some((*it.last()?, it.len() - 1))).collect();
        last.sort_by_key(|(send, _)| {
            (!is_sent_to(self.trace, *send, open.client), matches!(self.status_of(*send), MessageStatus::Arrived(_)))
        });
        last.iter().take(MESSAGES).for_each(|(send, earlier)| self.message(*send, *earlier, absence));
    }

    /// Adds what nodes have declared about the operation, and their remarks on the trail.
    fn facts(&self, open: &Open, absence: &mut Absence) {
        let trace = self.trace;
        let is_told = |fact: &Fact| match fact {
            Fact::Asked { .. } | Fact::Stamped { .. } | Fact::Replaces { .. } | Fact::Restored { .. } => false,
            Fact::Note(_) => true,
            _ => fact.operation() == Some(open.id),
        };
        let mut told: Vec<(EventId, NodeId)> = Vec::new();
        for event in open.trail.events().rev().filter(|id| trace.fact(*id).is_some_and(is_told)) {
            let node = trace.node(event).filter(|node| told.iter().filter(|it| it.1 == *node).count() < 2);
            told.extend(node.map(|node| (event, node)));
        }
        // The first nodes have done the work, and the last ones have it now.
        if told.len() > FACTS {
            told.drain(FACTS / 2..told.len() - FACTS / 2);
        }
        told.into_iter()
            .for_each(|(event, node)| absence.say(self.name(node), Some(event), fact_words(trace, event)));
    }

    /// Adds whether the operation took effect anyway, what it takes to return, and the next question.
    fn effect(&self, open: &Open, obstacles: Vec<String>, absence: &mut Absence) {
        let so_far = |event: EventId| event <= self.at;
        let life = self.run.life_of(open.id);
        let applied = life.and_then(|life| life.applied.iter().find(|applied| so_far(applied.0)));
        let effect = life.and_then(|life| life.effect).filter(|event| so_far(*event));
        let logged = life.and_then(|life| life.appended.iter().find(|stored| so_far(stored.0)));
        let committed = life.and_then(|life| life.committed).filter(|event| so_far(*event));
        let is_held = |node: NodeId, index: u64| {
            let log = self.run.history.log(self.trace, node, self.at);
            log.is_some_and(|log| log.get(index).is_some_and(|entry| entry.operation == Some(open.id)))
        };
        let held = life.and_then(|life| life.appended.iter().rfind(|it| so_far(it.0) && is_held(it.1, it.2)));
        let what = match (applied, effect, held) {
            (Some((event, node)), ..) => format!("It took effect: {} applied it in {event}. ", self.name(*node)),
            (None, Some(event), _) => format!("It took effect in {event}. "),
            (None, None, Some((_, _, index))) if committed.is_none() => {
                absence.ask = Some(Wanted::Committed(*index));
                format!("It is in a log as entry {index}, but not known to be committed. ")
            }
            (None, None, None) if logged.is_some() && committed.is_none() => {
                "It was in a log, but no log holds it any more. ".to_owned()
            }
            _ => String::new(),
        };
        let gave_up = self.run.history.end(self.trace, open.id).is_some_and(|(event, _)| so_far(event));
        let rest = match (gave_up, applied.is_some() || effect.is_some()) {
            (true, _) => "A reply now would come too late: the client has given up.".to_owned(),
            _ if !obstacles.is_empty() => obstacles.join(" "),
            (false, true) => "That the reply reaches the client.".to_owned(),
            (false, false) => "That it is completed, and that a reply reaches the client.".to_owned(),
        };
        absence.takes = what + &rest;
    }
}
