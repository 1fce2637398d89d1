//! The recorder, which observes a run and keeps its trace.

use super::digest::Digest;
use super::line::{json_line, log_line};
use super::record::{EventKind, FaultRecord, OperationRecord, Record, Trace};
use pessimist_node::{Cluster, Event, EventId, Kinds, Node, Sink, What};
use serde::Serialize;
use std::io::Write;

/// The output for each event while the run continues.
#[derive(Default)]
pub enum Lines {
    #[default]
    None,
    Digest(Digest),
    /// The digest, and a line of JSON for each event.
    Json(Digest, Box<dyn Write>),
    /// The digest, and a readable line for each event.
    Log(Digest, Box<dyn Write>),
}

pub struct Recorder {
    pub trace: Trace,
    lines: Lines,
    line: String,
    failure: Option<std::io::Error>,
    /// The event of each question, by the question's number.
    pub moments: Vec<(usize, pessimist_node::SimTime, pessimist_node::EventId)>,
}

impl Recorder {
    pub fn new(cluster: Cluster, lines: Lines) -> Self {
        Recorder { trace: Trace::new(cluster), lines, line: String::new(), failure: None, moments: Vec::new() }
    }

    /// Returns the digest so far; `None` if none is computed.
    pub fn digest(&self) -> Option<String> {
        match &self.lines {
            Lines::None => None,
            Lines::Digest(digest) | Lines::Json(digest, _) | Lines::Log(digest, _) => Some(digest.shown()),
        }
    }

    /// Returns the total size of the messages sent so far, as [`wire_size`](pessimist_node::wire_size) counts it; `None` if no digest is
    /// computed.
    pub fn message_bytes(&self) -> Option<u64> {
        match &self.lines {
            Lines::None => None,
            Lines::Digest(digest) | Lines::Json(digest, _) | Lines::Log(digest, _) => Some(digest.message_bytes()),
        }
    }

    /// Returns the first failure to write a line, if there was one. Later lines are not written.
    pub fn take_failure(&mut self) -> Option<std::io::Error> {
        if let Lines::Json(_, out) | Lines::Log(_, out) = &mut self.lines
            && self.failure.is_none()
        {
            self.failure = out.flush().err();
        }
        self.failure.take()
    }

    fn name(&mut self, name: &'static str) -> u16 {
        let names = &mut self.trace.names;
        // A name is nearly always the same static string as before. Its content is compared only if the address differs.
        let known = names.iter().position(|known| std::ptr::eq(*known, name));
        let known = known.or_else(|| names.iter().position(|known| *known == name));
        let index = known.unwrap_or_else(|| {
            names.push(name);
            names.len() - 1
        });
        index as u16
    }

    /// Returns the index of a message's kind in the names. Takes it from the record of the send, which is faster than a search.
    fn sent_name(&mut self, sending: Option<EventId>, message: &(impl Kinds + Serialize)) -> u16 {
        let sending = sending.and_then(|id| self.trace.records.get(id.0 as usize));
        match sending.filter(|record| record.kind == EventKind::Send) {
            Some(record) => record.name,
            None => self.name(message.kind()),
        }
    }

    #[inline]
    fn record<N: Node>(&mut self, event: &Event<'_, N>) -> Record {
        let mut record = Record::new(EventKind::from_event(&event.what), event.time, event.local);
        match &event.what {
            What::Boot { incarnation, .. } => record.detail = *incarnation,
            What::Deliver { from, msg } => {
                (record.peer, record.name) = (from.index() as u16, self.sent_name(event.cause, *msg));
            }
            What::TimerFired { timer } => record.name = self.name(timer.kind()),
            What::SyncDone => {}
            What::Operation { operation, label } => {
                record.detail = self.trace.operations.len() as u32;
                let (operation, label) = ((*operation).clone(), label.map(str::to_owned));
                self.trace.operations.push(OperationRecord { operation, label, event: event.id });
            }
            What::Send { to, msg, .. } => {
                (record.peer, record.name) = (to.index() as u16, self.name(msg.kind()));
            }
            What::Lost { from, reason, msg, .. } => {
                (record.peer, record.name) = (from.index() as u16, self.sent_name(event.cause, *msg));
                record.detail = *reason as u32;
            }
            What::Fact(fact) => {
                record.detail = self.trace.facts.len() as u32;
                self.trace.facts.push((*fact).clone());
            }
            What::Fault { fault, label, ends } => {
                record.detail = self.trace.faults.len() as u32;
                let (fault, label) = ((*fault).clone(), label.map(str::to_owned));
                self.trace.faults.push(FaultRecord { fault, label, ends: *ends, event: event.id });
            }
        }
        record
    }

    /// Sets an event's number on its node and its stamps.
    #[inline]
    fn stamp<N: Node>(&mut self, record: &mut Record, event: &Event<'_, N>) {
        record.set_cause(event.cause);
        let trace = &mut self.trace;
        let mut lamport = 0;
        if let Some(cause) = event.cause {
            let caused = &mut trace.records[cause.0 as usize];
            lamport = caused.lamport;
            if matches!(record.kind, EventKind::Deliver | EventKind::Lost) && caused.detail == u32::MAX {
                caused.detail = event.id.0;
            }
        }
        if let Some(node) = event.node {
            let node = node.index();
            record.node = node as u16;
            record.own = trace.stamps.count(node);
            if let Some(&last) = trace.by_node[node].last() {
                lamport = lamport.max(trace.records[last as usize].lamport);
            }
            trace.by_node[node].push(event.id.0);
            if record.kind == EventKind::Deliver {
                let sent = trace.records[record.cause as usize].own;
                trace.stamps.learn(node, record.own, usize::from(record.peer), sent);
            }
        }
        record.lamport = lamport + 1;
    }

    /// Adds an event to the digest and writes its line.
    fn write<N: Node>(&mut self, event: &Event<'_, N>) {
        let (digest, line, out): (_, fn(&Trace, &Event<'_, N>, &mut String), _) = match &mut self.lines {
            Lines::None => return,
            Lines::Digest(digest) => return digest.add_event(event),
            Lines::Json(digest, out) => (digest, json_line, out),
            Lines::Log(digest, out) => (digest, log_line, out),
        };
        digest.add_event(event);
        if self.failure.is_none() {
            self.line.clear();
            line(&self.trace, event, &mut self.line);
            self.line.push('\n');
            self.failure = out.write_all(self.line.as_bytes()).err();
        }
    }
}

impl<N: Node> Sink<N> for Recorder {
    #[inline]
    fn event(&mut self, event: &Event<'_, N>) {
        let mut record = self.record(event);
        self.stamp(&mut record, event);
        self.trace.records.push(record);
        self.write(event);
    }

    fn moment(&mut self, number: usize, time: pessimist_node::SimTime, next: pessimist_node::EventId) {
        self.moments.push((number, time, next));
    }
}
