//! The report of a violation: the promise, the observation, the explanation, and the commands to examine it.
//!
//! The explanation joins the chains of all events that the checker blames. It also shows double votes: two votes of one node in one
//! term, which make a second leader possible.

use super::needed::fault_note;
use super::{CausalStep, Causes, Explainer, NeededFault, STEPS, why_lines, wrapped};
use crate::events::{adjacent_effects, disk_before, is_sent_to};
use crate::lists::sorted_distinct;
use crate::run_index::RunIndex;
use crate::speech::sentence;
use crate::words::{headed, name_or_unknown};
use pessimist_node::{DiskMode, EventId, Fact, Fault, NodeId, OperationId, SortedMap};
use pessimist_trace::internal::plain;
use pessimist_trace::{EventKind, Trace, fact_words};

/// A violation with the texts of its report, which the checker supplies.
#[derive(Clone, Debug, Default)]
pub struct Violation {
    /// The promise's name: `ElectionSafety`.
    pub name: String,
    /// The event that broke it.
    pub at: Option<EventId>,
    /// A short description: `two leaders in term 2`.
    pub headline: String,
    /// The full text of the promise.
    pub promised: String,
    /// The observations that contradict it.
    pub seen: Vec<String>,
    /// A picture with its own explanation. If there is one, it replaces `seen` and the steps.
    pub picture: Vec<String>,
    /// The events that together break the promise. The explanation begins with the faults among them. The first boot of a node stands
    /// for its faults that exist from the start.
    pub culprits: Vec<EventId>,
    pub insight: Vec<String>,
    /// Faults that exist from the start, such as a disk that lies.
    pub from_start: Vec<Fault>,
    /// Commands to run next, ready to be pasted.
    pub next: Vec<String>,
}

impl Violation {
    fn needed_faults(&self, trace: &Trace) -> Vec<NeededFault> {
        let mut needed = Vec::new();
        for event in sorted_distinct(self.culprits.iter().copied().filter(|event| trace.get(*event).is_some())) {
            if trace.fault(event).is_some_and(|record| !record.fault.mends()) {
                needed.push(NeededFault { event, from_start: None });
            } else if trace.incarnation(event) == Some(0) {
                let here = self.from_start.iter().filter(|fault| concerns(fault, trace.node(event)));
                needed.extend(here.map(|fault| NeededFault { event, from_start: Some(fault.clone()) }));
            }
        }
        needed
    }

    /// Returns the culprits that are not faults.
    fn events(&self, trace: &Trace) -> Vec<EventId> {
        let needed = self.needed_faults(trace);
        let is_fault = |event: &EventId| needed.iter().any(|fault| fault.event == *event);
        self.culprits.iter().copied().filter(|event| !is_fault(event)).collect()
    }
}

/// Returns whether a fault affects a node, or links that begin there.
fn concerns(fault: &Fault, node: Option<NodeId>) -> bool {
    match fault {
        Fault::Loss(links, _) | Fault::Lag(links, _) => links.first().map(|link| link.0) == node,
        _ => fault.node() == node,
    }
}

/// Returns the report of a violation: the promise, the observation, the explanation, and the commands to examine it.
pub fn explain_violation(trace: &Trace, violation: &Violation) -> Vec<String> {
    match violation.picture.is_empty() || !violation.needed_faults(trace).is_empty() {
        true => RunIndex::from_trace(trace).explain_violation(violation),
        false => pictured(violation, Vec::new()),
    }
}

/// Returns the report for a screen reader: one sentence per line, and each command on its own line. The observations replace the
/// picture.
pub fn narrate_violation(trace: &Trace, violation: &Violation) -> Vec<String> {
    RunIndex::from_trace(trace).narrate_violation(violation)
}

/// The explanation of a violation, for both forms of its report.
struct Explanation {
    /// A sentence for each node that voted twice.
    double_voters: Vec<String>,
    steps: Vec<CausalStep>,
    /// The lesson of a double vote, if there is one.
    lesson: Option<String>,
}

impl RunIndex<'_> {
    /// Like [`explain_violation`], for a caller that needs the index for more than this report.
    pub fn explain_violation(&self, violation: &Violation) -> Vec<String> {
        if !violation.picture.is_empty() {
            let (explainer, needed) = (Explainer::new(self), violation.needed_faults(self.trace));
            let at = violation.at.filter(|_| !needed.is_empty());
            let faults = at.map(|at| {
                let losses = violation
                    .culprits
                    .iter()
                    .copied()
                    .filter(|it| self.trace.get(*it).and(self.trace.loss(*it)).is_some());
                let steps = sorted_distinct(losses.chain([at])).into_iter().map(|event| explainer.step(event));
                why_lines(at, &explainer.lead(steps.collect(), &Causes::from_needed(needed), at))
            });
            return pictured(violation, faults.unwrap_or_default());
        }
        let at = violation.at.map(|at| format!(" at {at}")).unwrap_or_default();
        let mut lines = wrapped("BROKEN  ", &format!("{}{at}: {}", violation.name, violation.headline));
        lines.extend(wrapped("  promised  ", &violation.promised));
        for (index, seen) in violation.seen.iter().enumerate() {
            lines.extend(wrapped(if index == 0 { "  seen      " } else { "            " }, seen));
        }
        let Explanation { double_voters, steps, lesson } = self.explanation(violation);
        lines.extend(double_voters.iter().map(|text| format!("  {text}")));
        if let Some(last) = violation.at.or_else(|| violation.culprits.iter().max().copied()) {
            lines.extend(why_lines(last, &steps));
        }
        lines.extend(lesson);
        violation.insight.iter().for_each(|text| lines.extend(wrapped("", text)));
        lines.extend(commands(violation));
        lines
    }

    pub(crate) fn narrate_violation(&self, violation: &Violation) -> Vec<String> {
        let at = violation.at.map(|at| format!(" at {at}")).unwrap_or_default();
        let mut lines =
            vec![sentence(&format!("The promise {} was broken{at}: {}", violation.name, violation.headline))];
        lines.push(sentence(&format!("The promise: {}", violation.promised)));
        lines.extend(violation.seen.iter().map(|seen| sentence(&format!("Seen instead: {seen}"))));
        let Explanation { double_voters, steps, lesson } = self.explanation(violation);
        lines.extend(double_voters);
        if !steps.is_empty() {
            lines.push("How it happened, step by step.".to_owned());
        }
        for step in &steps {
            let note = step.note.as_ref().map_or(String::new(), |note| format!(", {note}"));
            lines.push(sentence(&format!("{}: {}{note}", step.event, step.words.trim_end_matches('.'))));
        }
        lines.extend(lesson);
        lines.extend(violation.insight.iter().map(|text| sentence(text)));
        if !violation.next.is_empty() {
            lines.push("To examine it, run:".to_owned());
            lines.extend(violation.next.iter().map(|command| plain(command)));
        }
        lines
    }

    fn explanation(&self, violation: &Violation) -> Explanation {
        let trace = self.trace;
        let explainer = Explainer { from_start: &violation.from_start, ..Explainer::new(self) };
        let doubles = explainer.double_votes(&violation.culprits);
        let voters = doubles.iter().map(|double| trace.cluster().name(double.voter));
        let mut steps = explainer.steps_of_all(&violation.events(trace), violation.at, &doubles);
        let causes = Causes::from_needed(violation.needed_faults(trace));
        if !causes.needed.is_empty() {
            // A chain can lead to a fault that the violation does not need.
            steps.retain(|step| {
                trace.fault(step.event).is_none_or(|record| record.fault.mends()) || !doubles.is_empty()
            });
        }
        if let Some(last) = steps.last().map(|step| step.event) {
            steps = explainer.lead(steps, &causes, last);
        }
        Explanation {
            double_voters: voters.map(|voter| format!("{voter} is in both majorities: it voted twice.")).collect(),
            steps,
            lesson: (!doubles.is_empty()).then(|| MAJORITIES.to_owned()),
        }
    }
}

/// Returns the report of a violation that has a picture. The lines about its faults follow the picture.
fn pictured(violation: &Violation, faults: Vec<String>) -> Vec<String> {
    let mut lines = wrapped("BROKEN  ", &format!("{}: {}", violation.name, violation.headline));
    lines.extend(wrapped("  promised  ", &violation.promised));
    lines.extend(violation.picture.iter().cloned().chain(faults));
    violation.insight.iter().for_each(|text| lines.extend(wrapped("", text)));
    lines.extend(commands(violation));
    lines
}

fn commands(violation: &Violation) -> Vec<String> {
    headed("AT  ", violation.next.iter().map(|command| plain(command)))
}

const MAJORITIES: &str = "Majorities share a node; safety rests on its memory.";

/// A node voted for two candidates in one term.
pub(super) struct DoubleVote {
    pub voter: NodeId,
    pub term: u64,
    pub first: EventId,
    pub second: EventId,
}

/// Replacements for the description and the note of a step.
#[derive(Default)]
struct Extra {
    words: Option<String>,
    note: Option<String>,
    /// Whether a fault that has no event itself took effect here.
    fault: bool,
}

impl Explainer<'_> {
    /// Returns one explanation for several events, with the double votes among them. `at` is the event of the violation.
    pub(super) fn steps_of_all(
        &self,
        culprits: &[EventId],
        at: Option<EventId>,
        doubles: &[DoubleVote],
    ) -> Vec<CausalStep> {
        let culprits: Vec<EventId> = culprits.iter().copied().filter(|it| self.trace.get(*it).is_some()).collect();
        let mut extras: SortedMap<EventId, Extra> = doubles.iter().flat_map(|double| self.story_of(double)).collect();
        let subject = self.subject(&culprits);
        let client = subject.and_then(|it| self.trace.node(self.trace.operation_by_id(it)?.event));
        let course = subject.map(|operation| self.course_of(operation, &culprits)).unwrap_or_default();
        for &event in culprits.iter().chain(&course) {
            extras.entry(event).or_default();
        }
        // The more events are known to be at fault, the less room is left for the events that led to them.
        let room = (STEPS + 2).saturating_sub(extras.len()).min(STEPS);
        let mut beside: Vec<EventId> = Vec::new();
        for event in self.explained(&culprits, at, subject).into_iter().flat_map(|culprit| self.near(culprit)) {
            if !beside.contains(&event) && !extras.contains_key(&event) {
                beside.push(event);
            }
        }
        let all: Vec<EventId> = beside.iter().chain(extras.keys()).copied().collect();
        beside.retain(|event| !self.goes_without_saying(*event, &all));
        extras.extend(beside.into_iter().take(room).map(|event| (event, Extra::default())));
        let mut faults = 0;
        let steps = extras.into_iter().map(|(event, extra)| {
            let mut step = self.step(event);
            let is_fault = self.trace.fault(event).is_some_and(|record| !record.fault.mends());
            if extra.fault || (is_fault && !doubles.is_empty()) {
                faults += 1;
                step.note = Some(fault_note(faults));
            }
            let is_late = || {
                course.contains(&event)
                    && self.trace.record(event).kind() == EventKind::Deliver
                    && self.trace.node(event) == client
            };
            let attempt = || match self.attempt_number(event) {
                Some(number) => Some(format!("attempt {number}")),
                None => is_late().then(|| "too late".to_owned()),
            };
            CausalStep {
                words: extra.words.unwrap_or(step.words),
                note: extra.note.or(step.note).or_else(attempt),
                event,
            }
        });
        steps.collect()
    }

    /// Returns the operation that a violation is about, if exactly one begins among its culprits.
    fn subject(&self, culprits: &[EventId]) -> Option<OperationId> {
        let mut asked = culprits.iter().filter_map(|event| self.trace.operation(*event));
        asked.next().filter(|_| asked.next().is_none()).map(|record| record.operation.id)
    }

    /// Returns the events that show how an operation came to be performed: the last times that consumers took it, the requests for its
    /// effects, the lost or late answers to these, and the timeouts that made its client ask again.
    fn course_of(&self, operation: OperationId, culprits: &[EventId]) -> Vec<EventId> {
        let trace = self.trace;
        let effects = || culprits.iter().copied().filter(|id| matches!(trace.fact(*id), Some(Fact::Effect { .. })));
        let last = effects().max();
        let is_taken = |fact: &Fact| matches!(fact, Fact::Consumed { .. }) && fact.operation() == Some(operation);
        let taken = trace.facts().filter(|(id, _, fact)| is_taken(fact) && last.is_none_or(|last| *id < last));
        let mut events: Vec<EventId> = taken.map(|(id, ..)| id).collect();
        events.drain(..events.len().saturating_sub(2));
        if culprits.iter().any(|id| events.contains(id)) {
            events.clear();
        }
        let client = trace.operation_by_id(operation).and_then(|record| trace.node(record.event));
        for effect in effects() {
            events.extend(self.request_behind(effect).map(|(_, delivery)| delivery));
            events.extend(self.repetition(effect));
            let answer = adjacent_effects(trace, trace.handler_of(effect))
                .find(|id| *id > effect && client.is_some_and(|client| is_sent_to(trace, *id, client)));
            // The answer to the first effect matters if it is lost, or comes after the client has asked again.
            let again = last.and_then(|last| self.request_behind(last)).map(|(attempt, _)| attempt.asked);
            let is_in_vain = |end: &EventId| {
                Some(effect) < last
                    && (trace.loss(*end).is_some() || again.is_some_and(|again| effect < again && again < *end))
            };
            events.extend(
                answer.and_then(|send| trace.end_of(send)).filter(|end| Some(*end) < last && is_in_vain(end)),
            );
        }
        events
    }

    /// Returns the culprits whose chains belong to the explanation, the most important first.
    fn explained(&self, culprits: &[EventId], at: Option<EventId>, subject: Option<OperationId>) -> Vec<EventId> {
        let trace = self.trace;
        let mut explained: Vec<EventId> = culprits.iter().copied().filter(|it| trace.loss(*it).is_none()).collect();
        let (Some(at), Some(_)) = (at, subject) else { return explained };
        let is_stored = |id: EventId| matches!(trace.fact(id), Some(Fact::Stored { .. }));
        let is_loss = |id: &EventId| *id > at && is_stored(*id);
        if is_stored(at) {
            // The last change of a replica only reveals that it lacks the operation.
            explained.retain(|culprit| *culprit != at);
        } else if explained.iter().any(is_loss) {
            // The write was lost after its acknowledgement, which needs no explanation.
            explained.retain(|culprit| *culprit != at);
            explained.sort_by_key(|culprit| std::cmp::Reverse(*culprit));
        }
        explained
    }

    /// Returns the latest events in the chain of a culprit, and the events that dropped committed entries before it.
    fn near(&self, culprit: EventId) -> Vec<EventId> {
        let mut near: Vec<EventId> = self.chain(culprit).into_iter().take(5).collect();
        let drops = self.run.truncations.iter().filter(|cut| cut.committed && cut.event <= culprit);
        near.extend(drops.map(|cut| cut.event));
        near
    }

    /// Returns both votes, the disk's faults in between, and the boot at which the first vote was lost.
    fn story_of(&self, double: &DoubleVote) -> Vec<(EventId, Extra)> {
        let (trace, voter) = (self.trace, double.voter);
        let bad_disk = |fault: &Fault| {
            matches!(fault, Fault::Disk(_, DiskMode::Lies | DiskMode::Tears | DiskMode::Full) | Fault::Wipe(_))
        };
        let faults = trace.faults().iter().filter(|record| record.fault.node() == Some(voter));
        let faults = faults.filter(|record| record.event < double.second);
        let events = faults.filter(|record| {
            bad_disk(&record.fault) || (record.event > double.first && matches!(record.fault, Fault::Crash(_)))
        });
        let mut events: Vec<(EventId, Extra)> = events.map(|record| (record.event, Extra::default())).collect();
        events.push((double.first, self.first_vote(double)));
        let mut between = trace.events_of(voter).filter(|id| *id > double.first && *id < double.second);
        let boot = between.rfind(|id| trace.record(*id).kind() == EventKind::Boot);
        let note = |text: &str| Some(text.to_owned());
        match boot {
            Some(boot) => {
                let words = format!("{}: its vote is forgotten", fact_words(trace, boot));
                events.push((boot, Extra { words: Some(words), note: note("promise breaks here"), fault: false }));
                let second = format!("its second vote in term {}", double.term);
                events.push((double.second, Extra { note: Some(second), ..Extra::default() }));
            }
            None => {
                let twice = note("promise breaks here: it votes twice");
                events.push((double.second, Extra { note: twice, ..Extra::default() }));
            }
        }
        events.extend(self.rival(double));
        events
    }

    /// Describes the vote that will be forgotten. If the disk lies about its sync, this counts as a fault.
    fn first_vote(&self, double: &DoubleVote) -> Extra {
        let trace = self.trace;
        let synced = trace.record(trace.handler_of(double.first)).kind() == EventKind::SyncDone;
        let later = disk_before(trace, double.voter, double.first);
        let mode = |fault: &Fault| match fault {
            Fault::Disk(node, mode) if *node == double.voter => Some(*mode),
            _ => None,
        };
        if later.or_else(|| self.from_start.iter().find_map(mode)) != Some(DiskMode::Lies) || !synced {
            return Extra::default();
        }
        let voter = trace.cluster().name(double.voter);
        let whom = name_or_unknown(trace, self.candidate_of(double.first));
        let words = format!("{voter} votes for {whom}, syncs; its disk LIES \"done\"");
        Extra { words: Some(words), note: None, fault: later.is_none() }
    }

    fn candidate_of(&self, vote: EventId) -> Option<NodeId> {
        match self.trace.fact(vote) {
            Some(Fact::Voted { candidate, .. }) => Some(*candidate),
            _ => None,
        }
    }

    /// Returns the candidacy that got the second vote, and mentions it if this candidate did not know of the first one.
    fn rival(&self, double: &DoubleVote) -> Option<(EventId, Extra)> {
        let (first, second) = (self.candidate_of(double.first)?, self.candidate_of(double.second)?);
        let stood = self.candidacy(double.second, second, double.term)?;
        let earlier = self.candidacy(double.first, first, double.term)?;
        let name = |node| self.trace.cluster().name(node);
        let unheard = stood > earlier && !self.trace.before(earlier, stood);
        let words = format!("{} has not heard {}: candidate, term {}", name(second), name(first), double.term);
        Some((stood, Extra { words: unheard.then_some(words), ..Extra::default() }))
    }

    /// Returns the double votes in the terms of these events.
    pub(super) fn double_votes(&self, culprits: &[EventId]) -> Vec<DoubleVote> {
        let terms: Vec<u64> =
            culprits.iter().filter_map(|id| self.trace.get(*id).and(self.trace.fact(*id))?.term()).collect();
        let mut doubles = Vec::new();
        for (&(_, term), said) in self.run.terms.iter().filter(|((_, term), _)| terms.contains(term)) {
            for (index, &(second, voter, whom)) in said.votes.iter().enumerate() {
                let earlier = said.votes[..index].iter().find(|vote| vote.1 == voter && vote.2 != whom);
                doubles.extend(earlier.map(|&(first, ..)| DoubleVote { voter, term, first, second }));
            }
        }
        doubles
    }
}
