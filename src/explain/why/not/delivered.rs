//! Explains why a broadcast message is not delivered: what happened to its copies, and what a node that received it waits for.

use super::{Absence, Asker, MessageStatus};
use crate::lists::sorted_distinct;
use crate::words::{names, shortened};
use pessimist_node::{EventId, Fact, NodeId};
use pessimist_trace::{EventKind, Trace};

/// Finds a broadcast value and returns it as facts write it. An error lists the values of this run.
pub(super) fn find(trace: &Trace, text: &str) -> Result<String, String> {
    let asked = trace.operations().iter().filter_map(|record| match &record.operation.op {
        pessimist_node::Op::Broadcast(value) => Some(value.to_string()),
        _ => None,
    });
    let values = sorted_distinct(trace.facts().filter_map(|(_, _, fact)| value(fact)).chain(asked));
    let is_it = |value: &&String| value.as_str() == text || value.trim_matches('"') == text.trim_matches('"');
    if let Some(value) = values.iter().find(is_it) {
        return Ok(value.clone());
    }
    let accepted = match values.is_empty() {
        true => "in this run no node broadcasts or delivers anything".to_owned(),
        false => format!("accepted: {}", shortened(values).join(" ")),
    };
    Err(format!("expected a broadcast value of this run, found {text:?}\n{accepted}"))
}

fn value(fact: &Fact) -> Option<String> {
    match fact {
        Fact::Broadcast { value } | Fact::Delivered { value, .. } => Some(value.to_string()),
        _ => None,
    }
}

impl Asker<'_> {
    pub(super) fn delivered(&self, wanted: &str, whom: Option<NodeId>) -> Absence {
        let said = || self.trace.facts().take_while(|(id, ..)| *id <= self.at);
        let delivered: Vec<(EventId, NodeId)> = said()
            .filter(|(_, _, fact)| matches!(fact, Fact::Delivered { .. }) && value(fact).as_deref() == Some(wanted))
            .map(|(id, node, _)| (id, node))
            .collect();
        let has = |node: NodeId| delivered.iter().find(|it| it.1 == node).map(|it| it.0);
        let mut missing = self.audience();
        missing.retain(|node| has(*node).is_none() && whom.is_none_or(|whom| whom == *node));
        if let Some(event) = whom.and_then(has) {
            return Absence::has(event);
        }
        if let (true, Some((event, _))) = (missing.is_empty() && whom.is_none(), delivered.last()) {
            return Absence::has(*event);
        }
        let mut absence = Absence::default();
        let sent = said()
            .find(|(_, _, fact)| matches!(fact, Fact::Broadcast { .. }) && value(fact).as_deref() == Some(wanted));
        let Some((sent, sender, _)) = sent else {
            absence.say("sent", None, "by no node so far: none has declared this broadcast");
            absence.takes = "that a node broadcasts it.".to_owned();
            return absence;
        };
        let time = self.trace.clock(sent);
        absence.say(self.name(sender), Some(sent), format!("broadcast it at {time}"));
        if !delivered.is_empty() {
            let who = names(self.trace, delivered.iter().map(|it| it.1));
            absence.say("has it", delivered.last().map(|it| it.0), format!("delivered by {who}"));
        }
        for node in whom.map_or(missing, |whom| vec![whom]) {
            self.undelivered(node, sender, sent, &mut absence);
        }
        absence
    }

    /// Returns the members of the groups that deliver anything in this run or, if none does, of the groups that broadcast.
    fn audience(&self) -> Vec<NodeId> {
        let speaks = |fact: &Fact| matches!(fact, Fact::Delivered { .. });
        let mut nodes: Vec<NodeId> =
            self.trace.facts().filter(|(_, _, fact)| speaks(fact)).map(|(_, node, _)| node).collect();
        if nodes.is_empty() {
            let sends = self.trace.facts().filter(|(_, _, fact)| matches!(fact, Fact::Broadcast { .. }));
            nodes = sends.map(|(_, node, _)| node).collect();
        }
        let groups: Vec<usize> = nodes.iter().map(|node| self.run.group(*node)).collect();
        self.trace.cluster().ids().filter(|node| groups.contains(&self.run.group(*node))).collect()
    }

    fn undelivered(&self, node: NodeId, sender: NodeId, sent: EventId, absence: &mut Absence) {
        let name = self.name(node).to_owned();
        let down = self.silent_since(node);
        if let Some(silence) = self.silence_words(node) {
            absence.say(&name, None, silence);
        }
        let earlier = absence.takes.len();
        let handler = self.trace.handler_of(sent);
        if node != sender {
            let own = |id: &EventId| self.trace.record(*id).cause() == Some(handler);
            match self.first_sent(sender, node, handler).filter(own) {
                Some(send) => {
                    absence.say(&name, Some(send), self.fate_words(send));
                    if matches!(self.status_of(send), MessageStatus::Flies(_)) {
                        absence.takes += &format!("That it arrives at {name}. ");
                        return;
                    }
                    if matches!(self.status_of(send), MessageStatus::Lost(_)) && !self.is_passed_on(handler, node) {
                        absence.takes += &format!("That it is sent to {name} again: no node has forwarded it. ");
                        return;
                    }
                }
                None => {
                    absence.say(&name, None, format!("{} did not send it to this node itself", self.name(sender)))
                }
            }
        }
        if !self.knows(node, sent) {
            absence.takes += &format!("That {name} hears of it. ");
            return;
        }
        if down.is_some() {
            absence.takes += &format!("That {name} comes back. ");
            return;
        }
        let causes = self.undelivered_causes(node, sent);
        let explained = !causes.is_empty();
        for (event, from, text) in causes {
            absence.say(
                &name,
                Some(event),
                format!("has not delivered {text} of {}, which came before it", self.name(from)),
            );
            absence.takes += &format!("That {name} delivers {text} first. ");
        }
        let silent: Vec<NodeId> =
            self.audience().into_iter().filter(|other| !explained && *other != node && *other != sender).collect();
        for other in silent.into_iter().filter(|other| !self.heard_since(node, *other, sent)) {
            let silence = self.silence_words(other).map(|words| format!(": {words}")).unwrap_or_default();
            let text = format!("has received nothing from {} that was sent since{silence}", self.name(other));
            absence.say(&name, None, text);
            absence.takes += &format!("That {name} hears from {}. ", self.name(other));
        }
        if absence.takes.len() == earlier {
            absence.takes +=
                &format!("The trace shows nothing that {name} lacks: its own rules delay the delivery. ");
        }
    }

    /// Returns whether a receiver of a broadcast sent something to another node at once, and so may have forwarded it.
    fn is_passed_on(&self, broadcast: EventId, to: NodeId) -> bool {
        let trace = self.trace;
        let so_far = || (broadcast.0 + 1..=self.at.0).map(EventId);
        let is_own = |id: EventId, handler: EventId| {
            trace.record(id).kind() == EventKind::Send && trace.record(id).cause() == Some(handler)
        };
        let received = so_far().filter(|id| is_own(*id, broadcast)).filter_map(|send| trace.end_of(send));
        let mut received = received.filter(|end| *end <= self.at && trace.record(*end).kind() == EventKind::Deliver);
        received.any(|end| so_far().any(|id| is_own(id, end) && trace.peer(id) == Some(to)))
    }

    /// Returns the broadcasts in the past of a broadcast that this node has not delivered.
    fn undelivered_causes(&self, node: NodeId, sent: EventId) -> Vec<(EventId, NodeId, String)> {
        let is_cause = |(id, _, fact): &(EventId, NodeId, &Fact)| {
            matches!(fact, Fact::Broadcast { .. }) && self.trace.before(*id, sent)
        };
        let delivered = |wanted: &str| {
            let mut facts = self.back_from_now(node).filter_map(|id| self.trace.fact(id));
            facts.any(|fact| matches!(fact, Fact::Delivered { .. }) && value(fact).as_deref() == Some(wanted))
        };
        let causes = self.trace.facts().take_while(|(id, ..)| *id < sent).filter(is_cause);
        causes
            .filter_map(|(id, from, fact)| Some((id, from, value(fact)?)))
            .filter(|(_, _, text)| !delivered(text))
            .collect()
    }

    /// Returns whether a node has received a message from another one that already knew of the broadcast.
    fn heard_since(&self, node: NodeId, other: NodeId, sent: EventId) -> bool {
        let is_later = |id: &EventId| {
            let record = self.trace.record(*id);
            record.kind() == EventKind::Deliver
                && self.trace.peer(*id) == Some(other)
                && record.cause().is_some_and(|send| self.trace.before(sent, send))
        };
        self.back_from_now(node).take_while(|id| *id > sent).any(|id| is_later(&id))
    }
}
