//! The judge: it watches a run, and passes each fact to the checkers of the properties that the fact can violate.
//!
//! A checker has the state that its properties need. It gets the event and the history of the run in a [`Context`], and reports
//! violations there. [`verdict`](crate::verdict) then turns the first violation of a property into the verdict on a claim.
//!
//! If a search can check a property too, the checker's rule is a state machine that the [`watch`](crate::watch) shares. Its parameter `W`
//! is the *witness* that it stores with each value: in a run the event that explains a violation, and in a search `()`, because
//! states that differ only in their past must be equal.

pub mod agreement;
mod ancestry;
pub mod authority;
pub mod broadcast;
pub mod clocks;
pub mod consistency;
pub mod consumption;
pub mod damaged_lines;
pub mod details;
pub mod early_end;
pub mod exclusion;
pub(super) mod guaranteed;
pub mod intent;
pub mod majorities;
pub mod outcomes;
pub mod raft;
pub mod service;
pub mod siblings;
pub mod snapshot;
pub mod strong_convergence;
pub mod workloads;

use crate::conditions::Conditions;
use crate::history::{History, Moment};
use crate::model::Model;
use crate::property::{Check, Property};
use crate::requests::Requests;
use crate::violation::{Context, Evidence, Violation, Violations};
use agreement::{Agreement, Doubts};
use authority::Authority;
use broadcast::Broadcasts;
use clocks::{Causality, Estimates, Stamps};
use consistency::{Consistency, Ordered};
use consumption::Consumption;
use details::RunDetails;
use exclusion::Locks;
use guaranteed::Guaranteed;
use intent::Intent;
use majorities::Majorities;
use pessimist_node::{
    Cluster, CopyOnWrite, Event, EventId, Fact, FactKind, Fault, LocalTime, Node, NodeId, OperationId, Sink, THE_LOG,
    What, wire_size,
};
use pessimist_trace::called;
use raft::Raft;
use service::Service;
use siblings::Writes;
use snapshot::Snapshots;
use std::sync::Arc;
use strong_convergence::StrongConvergence;

/// Watches a run and checks its properties after every event.
///
/// A clone is independent, so that a checkpoint can store a judge.
#[derive(Clone, Debug)]
pub struct Judge {
    pub(super) cluster: Cluster,
    pub(super) raft: Raft,
    pub(super) history: History,
    pub(super) violations: Violations,
    pub(super) agreement: Agreement<(NodeId, EventId)>,
    stamps: Stamps,
    estimates: Estimates,
    locks: Locks,
    pub(super) broadcasts: CopyOnWrite<Broadcasts>,
    causality: Causality,
    pub(super) snapshots: Snapshots,
    majorities: Majorities,
    pub(super) details: RunDetails,
    hindsight: early_end::Hindsight,
    /// The numbers of the scenario's questions that have come up.
    asked: Vec<usize>,
    pub(super) writes: CopyOnWrite<Writes>,
    consistency: Consistency,
    pub(super) doubts: Doubts,
    pub(super) consumption: Consumption,
    intent: Intent,
    pub(super) strong_convergence: StrongConvergence,
    pub(super) authority: Authority,
    /// A copy of this judge for which every crashed node has restarted: see `durable`.
    pub(super) restarted: Option<Arc<Judge>>,
    pub(super) evidence: Evidence,
    /// The conditions in claims; `None` if there are none.
    pub(super) conditions: Option<Box<Conditions>>,
    requests: Requests,
    /// `None` unless the events are from the log of a real service.
    service: Option<Box<Service>>,
    /// The total size of all messages; `None` if it is not measured.
    pub(super) message_bytes: Option<u64>,
    guaranteed: Guaranteed,
}

impl Judge {
    /// Sets whether the rules for Maelstrom's nodes apply. Keys then begin without a value, so no initial value can explain a read. And
    /// `Installed` means that the store was replaced, so it must not go back.
    pub fn set_maelstrom_rules(&mut self, apply: bool) {
        self.consistency.starts_empty = apply;
        self.raft.snapshots_replace = apply;
    }

    /// Returns the number of notes among the first events of a judge's run.
    pub fn notes_among(&self, events: u32) -> u32 {
        self.history.notes.iter().take_while(|(at, _)| at.event.0 < events).count() as u32
    }

    /// Creates a judge for a run that has not begun.
    pub fn new(cluster: Cluster) -> Self {
        Judge {
            raft: Raft::new(&cluster),
            history: History::new(&cluster),
            violations: Violations::default(),
            agreement: Agreement::default(),
            stamps: Stamps::default(),
            estimates: Estimates::default(),
            locks: Locks::default(),
            broadcasts: Broadcasts::new(cluster.len()).into(),
            causality: Causality::new(cluster.len()),
            snapshots: Snapshots::default(),
            majorities: Majorities::new(cluster.len()),
            details: RunDetails::default(),
            hindsight: Default::default(),
            asked: Vec::new(),
            writes: CopyOnWrite::default(),
            consistency: Consistency::default(),
            doubts: Doubts::default(),
            consumption: Consumption::default(),
            intent: Intent::default(),
            strong_convergence: StrongConvergence::default(),
            authority: Authority::default(),
            restarted: None,
            evidence: Evidence::default(),
            conditions: None,
            requests: Requests::default(),
            service: None,
            message_bytes: None,
            guaranteed: Guaranteed::default(),
            cluster,
        }
    }

    /// Measures the size of messages as well, for claims about it. This serializes every message.
    pub fn measuring_bytes(self) -> Self {
        Judge { message_bytes: Some(0), ..self }
    }

    /// Lets the search for an order of calls give up after about this number of states. For tools that judge many runs and can do without the
    /// verdict on a hard one.
    pub fn limit_search(&mut self, states: u64) {
        self.consistency.most_states = Some(states);
    }

    /// Returns the number of requests that reached a server, including repeated ones; `None` if no client declares them.
    pub(super) fn requests(&self) -> Option<u64> {
        self.evidence.has(FactKind::Asked).then(|| self.requests.count())
    }

    /// Returns the first violation of a property, or of its parts, so far; `None` if it holds or cannot be judged. A
    /// property of a whole run, such as [`Property::AcksDurable`], is judged as if the run ended now.
    pub fn violation(&self, property: Property) -> Option<Violation> {
        self.check(property).ok().flatten()
    }

    /// Returns the name of the anomaly that breaks an isolation level, such as `G-single`; `None` if there is none, and for other properties.
    pub fn anomaly(&self, property: Property) -> Option<&str> {
        match self.consistency(property)? {
            Ordered::Broken(_, anomaly) => anomaly.as_deref(),
            Ordered::Kept(_) | Ordered::Unknown(_) => None,
        }
    }

    /// Returns the first violation of a property. An error says why the run cannot be judged.
    pub(super) fn check(&self, property: Property) -> Result<Option<Violation>, String> {
        if let Some(reason) = self.hindsight.excuse(&crate::Claim::Holds(property)) {
            return Err(reason);
        }

        let found = self.check_facts(property)?;
        if let Some(reason) = self.excuse_after_code_failure(property, found.as_ref()) {
            return Err(reason);
        }

        match &self.service {
            Some(service) => service.confirm(self, property, found),
            None => Ok(found),
        }
    }

    /// Looks for the first violation as the property's row in the table says.
    fn check_facts(&self, property: Property) -> Result<Option<Violation>, String> {
        match property.definition().check {
            Check::Reported => {
                let first = property.parts().iter().filter_map(|part| self.violations.get(*part));
                Ok(first.min_by_key(|violation| violation.event).or_else(|| self.unsettled(property)).cloned())
            }
            Check::AtEnd(check) => check(self, property),
            Check::Order | Check::Isolation(_) => Ok(match self.consistency(property) {
                Some(Ordered::Broken(violation, _)) => Some((**violation).clone()),
                _ => None,
            }),
        }
    }

    /// Returns the number of violations of a property so far; 0 for properties that are judged at the end of a run.
    pub fn violation_count(&self, property: Property) -> u32 {
        let settled: u32 = property.parts().iter().map(|part| self.violations.count(*part)).sum();
        settled + u32::from(self.unsettled(property).is_some())
    }

    /// Iterates over the first violation of each property that is judged during the run, in the order of [`Property`].
    pub fn violations(&self) -> impl Iterator<Item = &Violation> {
        let property = Property::StrongConvergence;
        let unsettled = self.unsettled(property).filter(|_| self.violations.get(property).is_none());
        let is_certain = |violation: &&Violation| self.service.as_ref().is_none_or(|it| it.is_certain(violation));
        self.violations.iter().chain(unsettled).filter(is_certain)
    }

    /// Returns the violation by the last handler, if its facts may be incomplete: see [`StrongConvergence`].
    fn unsettled(&self, property: Property) -> Option<&Violation> {
        (property == Property::StrongConvergence).then(|| self.strong_convergence.unsettled(&self.cluster)).flatten()
    }

    /// Returns the history of the run so far.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Returns the cluster.
    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// Iterates over the operations that a node has applied since it booted, including those in its snapshot, in order.
    pub fn applied(&self, node: NodeId) -> impl Iterator<Item = OperationId> + '_ {
        self.raft.models[node.index()].executed.operations()
    }

    /// Returns descriptions of the first facts that are impossible for any log. A student's protocol may declare something
    /// that it did not do.
    pub fn contradictions(&self) -> &[String] {
        self.raft.contradictions()
    }

    /// Judges a consistency model or an isolation level as if the run ended now; `None` for other properties.
    pub(super) fn consistency(&self, property: Property) -> Option<&Ordered> {
        self.consistency.finding(property, &self.history, &self.cluster)
    }

    pub(super) fn group_index(&self, node: NodeId) -> usize {
        self.raft.group_index(node)
    }

    /// Returns the noun for a node in a sentence.
    pub(super) fn name(&self, node: NodeId) -> &str {
        called(&self.cluster, node)
    }

    /// Describes the operation of an entry: `c1's x=1`, or that there is none.
    pub(super) fn tell_operation(&self, operation: Option<OperationId>) -> String {
        self.history.tell_operation(&self.cluster, operation)
    }

    fn boot(&mut self, at: Moment, node: NodeId) {
        self.locks.crashed(node);
        self.raft.stop_leading(at, node, &mut self.history);
        self.raft.model(node).boot();
        if let Some(service) = &mut self.service {
            service.boot(node);
            self.raft.resume(node);
        }
        self.broadcasts.boot(node);
        self.intent.texts.forget(node);
        self.writes.boot(at, node);
        self.strong_convergence.forget(node);
        self.authority.boot(node);
        self.snapshots.boot(at.event, node);
        self.history.runs(at, node, true);
        self.raft.look_for_convergence(at, node, &self.cluster, &mut self.history);
    }

    fn fault(&mut self, at: Moment, fault: &Fault, label: Option<&str>, ends: bool) {
        if let (Some(service), &Fault::Wipe(node)) = (&mut self.service, fault) {
            service.wipe(node);
            self.raft.wipe(node);
        }
        if let Fault::Wipe(node) = *fault {
            self.broadcasts.wipe(node);
        }
        match *fault {
            Fault::Crash(node) if self.raft.models[node.index()].runs => {
                self.broadcasts.crash(node);
                self.intent.texts.forget(node);
                self.raft.stop_leading(at, node, &mut self.history);
                self.locks.crashed(node);
                self.strong_convergence.forget(node);
                self.history.counts.crashes += 1;
                self.history.runs(at, node, false);
                let model = self.raft.model(node);
                model.runs = false;
                if model.is_wiped {
                    *model = Model::default();
                }
                self.raft.look_for_convergence(at, node, &self.cluster, &mut self.history);
            }
            Fault::Wipe(node) if self.raft.models[node.index()].runs => self.raft.model(node).is_wiped = true,
            Fault::Wipe(node) => *self.raft.model(node) = Model::default(),
            _ => {}
        }
        self.history.fault(at, fault, label, ends);
    }

    fn fact(&mut self, at: Moment, node: NodeId, local: LocalTime, handler: Option<EventId>, fact: &Fact) {
        self.evidence.declared(fact.kind());
        self.history.omissions.declared(node, fact);
        if let Some(service) = &mut self.service {
            service.declared(at.event, node, local, fact);
        }
        let mut context = Context {
            at,
            node,
            cluster: &self.cluster,
            history: &mut self.history,
            violations: &mut self.violations,
            evidence: &mut self.evidence,
        };
        match *fact {
            Fact::BecameCandidate { term } | Fact::BecameLeader { term } | Fact::BecameFollower { term } => {
                self.raft.changed_role(&mut context, fact, term);
                match fact {
                    Fact::BecameCandidate { .. } => self.majorities.became_candidate(node, handler),
                    Fact::BecameLeader { .. } => self.majorities.became_leader(&self.cluster, node, term, at.event),
                    _ => {}
                }
            }
            Fact::Voted { term, candidate } => self.raft.voted(&mut context, term, candidate),
            Fact::Appended { index, term, entry, operation } => {
                self.raft.appended(&mut context, index, term, entry, operation);
            }
            Fact::Restored { index, term, entry, operation } => {
                self.raft.restored(&mut context, index, term, entry, operation);
            }
            Fact::Truncated { index } => self.raft.truncated(&mut context, index),
            Fact::Installed { index, term } => self.raft.installed(&mut context, index, term),
            Fact::Recovered { index, term } => {
                self.raft.recovered(&mut context, index);
                self.raft.model(node).former = None;
                if term > 0 && self.history.terms.is_empty() {
                    self.majorities.found_first_term(term);
                }
                self.history.terms.insert(term);

                // With a log, the index counts its entries.
                if !self.evidence.has(FactKind::Appended) && !self.evidence.has(FactKind::Applied) {
                    self.broadcasts.recovered(node, index);
                }
            }
            Fact::Committed { index, .. } => self.raft.committed(&mut context, index),
            Fact::Applied { index, entry, operation } => {
                self.locks.applied(&mut context, index, operation);
                self.raft.applied(&mut context, index, entry, operation);
            }
            Fact::Returned { operation, ref outcome } => {
                self.estimates.returned(&mut context, operation, outcome);
                self.history.returned(at, operation, outcome);
                self.stamps.returned(operation);
            }
            Fact::TimedOut { operation } => self.history.timed_out(at, operation),
            Fact::Note(ref text) => self.history.notes.push((at, text.clone())),
            Fact::Inserted { .. } | Fact::Erased { .. } => self.intent.check(&mut context, fact),
            Fact::Changed { change, ref after, rights, operation, .. } => {
                self.authority.changed((at, node), change, after, rights, operation);
            }
            Fact::Shown { change, .. } => self.authority.judged(at, node, change, true),
            Fact::Hidden { change, .. } => self.authority.judged(at, node, change, false),
            Fact::Broadcast { ref value } => self.broadcasts.broadcast(at, node, value),
            Fact::Delivered { from, ref value } => self.broadcasts.delivered(&mut context, from, value),
            Fact::Stamped { ref stamp, bound, operation } => {
                self.causality.stamped(&mut context, stamp);
                self.stamps.stamped(&mut context, local, stamp, bound, operation);
            }
            Fact::Replaces { operation, ref values, overwrites } => {
                self.writes.replaces(&self.history, operation, values, overwrites)
            }
            Fact::Stored { ref key, ref values } => {
                context.history.counts.siblings = context.history.counts.siblings.max(values.len() as u64);
                self.writes.stored(&mut context, key, values);
            }
            Fact::Owners { ref key, ref nodes } => {
                if **key == *THE_LOG {
                    self.raft.declared_members(&mut context, nodes);
                    self.majorities.declared_members(nodes);
                }
                self.writes.owners.insert(key.clone(), nodes.clone());
            }
            Fact::Deposited { amount } => self.snapshots.deposit(handler, node, amount),
            Fact::Recorded { amount } => self.snapshots.recorded(at, handler, node, amount, self.causality.cut(node)),
            Fact::ChannelRecorded { from, amount } => {
                self.snapshots.channel_recorded(at, handler, node, from, amount)
            }
            Fact::Decided { .. } => self.agreement.check(&mut context, fact),
            Fact::Settled { ref about, .. } => {
                self.agreement.check(&mut context, fact);
                self.doubts.settled(at, node, about);
            }
            Fact::Consumed { ref log, offset, operation } => {
                self.consumption.consumed(&mut context, log, offset, operation)
            }
            Fact::Effect { operation } => self.consumption.effect(&mut context, operation),
            Fact::Prepared { ref about } => self.doubts.prepared(at, node, about),
            Fact::Acquired { token } | Fact::Locked { token, .. } => self.locks.acquired(&mut context, fact, token),
            Fact::Released { .. } | Fact::Unlocked { .. } => self.locks.released(&context, fact),
            Fact::ClockEstimated { time, error } => self.estimates.estimated(&mut context, time, error),
            // This includes `Compacted`: entries that a snapshot replaces stay in the model, because the snapshot stands for them.
            _ => {}
        }
    }
}

impl<N: Node> Sink<N> for Judge {
    fn moment(&mut self, number: usize, _: pessimist_node::SimTime, _: EventId) {
        self.asked.push(number);
    }

    fn state(&mut self, _: EventId, node: NodeId, state: Option<&N>) {
        if let (Some(conditions), Some(state)) = (&mut self.conditions, state) {
            conditions.badge(node, &state.badge());
        }
    }

    fn event(&mut self, event: &Event<'_, N>) {
        let at = Moment { event: event.id, time: event.time };
        if self.strong_convergence.is_settled_by(event) {
            self.strong_convergence.settle(&self.cluster, &mut self.violations, &mut self.evidence);
        }
        if let Some(conditions) = &mut self.conditions {
            conditions.settle(event, &self.history);
        }
        self.history.now = at;
        self.consistency.forget();
        self.restarted = None;
        self.history.counts.events += 1;
        self.causality.event(event);
        match (&event.what, event.node) {
            (What::Send { to, msg, .. }, from) => {
                self.history.counts.sent += 1;
                if let Some(from) = from {
                    self.requests.sent(event.id, from, *to, event.cause);
                    self.majorities.sent(event.id, from, *to);
                }
                self.snapshots.follow(event.id, event.cause);
                self.message_bytes.iter_mut().for_each(|bytes| *bytes += wire_size(*msg));
            }
            (What::Deliver { from, .. }, to) => {
                if let Some(to) = to {
                    self.majorities.delivered(event.id, *from, to);
                    self.history.omissions.delivered(*from, to);
                }
                self.snapshots.follow(event.id, event.cause);
                self.history.arrived(event.cause);
                self.requests.arrived(event.cause);
            }
            (What::SyncDone, Some(node)) => self.snapshots.synced(event.id, event.cause, node),
            (What::Lost { .. }, _) => self.history.counts.lost += 1,
            (What::Fact(fact), Some(node)) => {
                if let Fact::Asked { server, .. } = fact {
                    self.requests.declared(node, *server, event.cause);
                }
                self.strong_convergence.declared(at, node, event.cause, fact);
                self.fact(at, node, event.local, event.cause, fact);
            }
            (What::Operation { operation, label }, Some(node)) => {
                self.history.invoked(at, node, operation, *label);
                self.history.omissions.invoked(node);
                self.stamps.invoked(operation.id);
                self.locks.invoked(node, operation.id);
            }
            (What::Boot { .. }, Some(node)) => self.boot(at, node),
            (What::Fault { fault, label, ends }, _) => self.fault(at, fault, *label, *ends),
            _ => {}
        }
        if let Some(conditions) = &mut self.conditions {
            conditions.event(event, &self.history);
        }
    }
}
