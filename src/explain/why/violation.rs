//! The report of a violation: the promise, the observation, the explanation, and the commands to examine it.
//!
//! The explanation has all events that the checker blames, and the events that decide the promise. It also shows
//! double votes: two votes of one node in one term, which make a second leader possible.

use super::fields::message_fields;
use super::{Blame, CausalStep, Causes, Explainer, Replayer, double_voters, merge, wrapped};
use crate::chart::{Chart, ChartRequest, Chosen};
use crate::events::{adjacent_effects, disk_before, is_sent_to};
use crate::lists::sorted_distinct;
use crate::run_index::{RunIndex, arrival_behind};
use crate::speech::sentence;
use crate::words::headed;
use pessimist_node::{DiskMode, EventId, Fact, Fault, NodeId, OperationId, SortedMap};
use pessimist_trace::{Decider, EventKind, called, event_text, plain};

/// Maximum number of losses of committed entries in an explanation. More would take the rows of the culprits.
const MOST_DROPS: usize = 3;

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
    /// A picture with its own explanation. If there is one, it replaces `seen`.
    pub picture: Vec<String>,
    pub insight: Vec<String>,
    /// Faults that exist from the start, such as a disk that lies.
    pub from_start: Vec<Fault>,
    /// Commands to run next, ready to be pasted.
    pub next: Vec<String>,
}

/// A violation with its explanation, for both forms of its report.
pub struct Report {
    violation: Violation,
    /// A sentence for each node that voted twice.
    double_voters: Vec<String>,
    /// The events that led to it; `None` for a secondary violation.
    pub chart: Option<Chart>,
}

impl Report {
    pub fn without_steps(violation: Violation) -> Report {
        Report { violation, double_voters: Vec::new(), chart: None }
    }

    /// Explains a violation with the causes that were found for it. `replayer` connects its events.
    pub fn new(
        run: &RunIndex,
        mut violation: Violation,
        blame: &Blame,
        causes: &Causes,
        replayer: &mut dyn Replayer,
    ) -> Report {
        violation.insight.extend(causes.remark());
        if blame.deciders.contains(&Decider::Entries) {
            let events = sorted_distinct(blame.culprits.iter().copied().chain([blame.at]));
            violation.seen.extend(events.into_iter().filter_map(|event| message_behind_entry(run, event, replayer)));
        }
        let explainer = Explainer { from_start: &violation.from_start, ..Explainer::new(run) };
        let doubles = explainer.double_votes(&blame.culprits);
        let steps = explainer.steps_of_violations(std::slice::from_ref(blame), causes);
        let chosen = Chosen { steps, minor: Vec::new(), is_failure: true, is_minimal: false };
        let chart = Some(
            Chart::new(&explainer, ChartRequest::new(blame.at), chosen, replayer).with_faults_from_start(causes),
        );
        let double_voters = double_voters::describe(run, &doubles, &blame.culprits, replayer);
        Report { violation, double_voters, chart }
    }

    /// Returns the report for a terminal, if it stands alone. `diagram` has the lines of its chart.
    pub fn lines(&self, diagram: Vec<String>) -> Vec<String> {
        let heading =
            wrapped("BROKEN  ", &format!("{}{}: {}", self.violation.name, self.place(), self.violation.headline));
        let conclusions = self.conclusions().flat_map(|text| wrapped("", text)).collect();
        [heading, self.observations("  "), diagram, conclusions, commands(&self.violation)].concat()
    }

    /// Returns the words for the event that breaks the promise. A picture has no such event.
    pub fn place(&self) -> String {
        let at = self.violation.at.filter(|_| self.violation.picture.is_empty());
        at.map(|at| format!(" at {at}")).unwrap_or_default()
    }

    /// Returns the lines below the violation's verdict.
    pub fn evidence(&self) -> Vec<String> {
        let conclusions: Vec<&str> = self.conclusions().collect();
        let conclusion = (!conclusions.is_empty()).then(|| wrapped("    reason    ", &conclusions.join(" ")));
        [self.observations("    "), conclusion.unwrap_or_default()].concat()
    }

    /// Returns the promise, and what contradicts it.
    fn observations(&self, indent: &str) -> Vec<String> {
        let Report { violation, double_voters, .. } = self;
        let wrapped = |label: &str, text: &str| wrapped(&format!("{indent}{label:10}"), text);
        let mut lines = wrapped("property", &violation.promised);
        lines.extend(violation.picture.iter().cloned());
        for (index, seen) in violation.seen.iter().enumerate().filter(|_| violation.picture.is_empty()) {
            lines.extend(wrapped(if index == 0 { "seen" } else { "" }, seen));
        }
        lines.extend(double_voters.iter().flat_map(|text| wrapped("", text)));
        lines
    }

    fn conclusions(&self) -> impl Iterator<Item = &str> {
        let lesson = (!self.double_voters.is_empty()).then_some(MAJORITIES);
        lesson.into_iter().chain(self.violation.insight.iter().map(String::as_str))
    }

    /// Returns the report for a screen reader. `steps` has the sentences of its chart.
    pub fn narrated(&self, steps: Vec<String>) -> Vec<String> {
        let Report { violation, double_voters, .. } = self;
        let at = violation.at.map(|at| format!(" at {at}")).unwrap_or_default();
        let mut lines =
            vec![sentence(&format!("The property {} was broken{at}: {}", violation.name, violation.headline))];
        lines.push(sentence(&format!("The property: {}", violation.promised)));
        lines.extend(violation.seen.iter().map(|seen| sentence(&format!("Seen instead: {seen}"))));
        lines.extend(double_voters.iter().cloned());
        lines.extend((!steps.is_empty()).then(|| "How it happened, step by step.".to_owned()));
        lines.extend(steps);
        lines.extend(self.conclusions().map(sentence));
        if !violation.next.is_empty() {
            lines.push("To examine it, run:".to_owned());
            lines.extend(violation.next.iter().map(|command| plain(command)));
        }
        lines
    }
}

/// Maximum width of the fields of a message in an observation: our choice, two lines.
const FIELD_COLUMNS: usize = 130;

/// Describes the message on which a node logged or applied an entry, if the protocol omits operations. The fact has only a digest of the
/// entry, but the message often shows its content.
fn message_behind_entry(run: &RunIndex, event: EventId, replayer: &mut dyn Replayer) -> Option<String> {
    let verb = match run.trace.fact(event)? {
        Fact::Applied { .. } if run.omissions.in_applied() => "applied",
        Fact::Appended { .. } if run.omissions.in_appended() => "logged",
        _ => return None,
    };

    let arrival = arrival_behind(run.trace, event)?;
    let fields = message_fields(&replayer.message(arrival)?, FIELD_COLUMNS)?;
    let node = called(run.trace.cluster(), run.trace.node(event)?);
    Some(format!("{node} {verb} its entry when it received {} ({fields})", run.trace.name(arrival)))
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
}

impl Explainer<'_> {
    /// Chooses the events for violations at one event: their culprits, the events that decide them, and the faults that they need.
    pub(super) fn steps_of_violations(&self, blames: &[Blame], causes: &Causes) -> Vec<CausalStep> {
        let needed = causes.faults().into_iter().filter_map(|it| it.from_start.clone());
        let from_start: Vec<Fault> = needed.chain(self.from_start.iter().cloned()).collect();
        let mut culprits = vec![blames[0].at];
        for blame in blames {
            // A picture has many calls. The deciders choose among them.
            culprits.extend(blame.culprits.iter().filter(|it| !blame.has_picture || self.trace.loss(**it).is_some()));
        }
        let culprits = sorted_distinct(culprits.into_iter().chain(causes.messages.iter().copied()));

        let mut steps = Explainer { from_start: &from_start, ..*self }.steps_of_culprits(&culprits);
        let last = steps.last().map_or(blames[0].at, |step| step.event);
        for blame in blames {
            merge(&mut steps, self.deciding_steps(blame, causes));
        }
        merge(&mut steps, self.beside(blames[0].at));
        steps.retain(|step| {
            step.event == blames[0].at
                || !self.is_fault(step.event)
                || causes.faults().is_empty()
                || causes.may_need(step.event)
        });
        let deciding: Vec<EventId> = steps.iter().map(|step| step.event).collect();
        self.lead(steps, causes, last, &deciding)
    }

    /// Returns the culprits, the double votes in their terms, the course of their operation, and the last losses of committed entries.
    pub(super) fn steps_of_culprits(&self, culprits: &[EventId]) -> Vec<CausalStep> {
        let doubles = self.double_votes(culprits);
        let mut extras: SortedMap<EventId, Extra> = doubles.iter().flat_map(|double| self.story_of(double)).collect();
        let subject = self.subject(culprits);
        let client = subject.and_then(|it| self.trace.node(self.trace.operation_by_id(it)?.event));
        let course = subject.map(|operation| self.course_of(operation, culprits)).unwrap_or_default();
        let drops = self.run.truncations.iter().filter(|cut| cut.committed && Some(&cut.event) <= culprits.last());
        for &event in culprits.iter().chain(&course).chain(drops.rev().take(MOST_DROPS).map(|cut| &cut.event)) {
            extras.entry(event).or_default();
        }

        let steps = extras.into_iter().map(|(event, extra)| {
            let step = self.step(event);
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
                let words = format!("{}: its vote is forgotten", event_text(trace, boot));
                events.push((boot, Extra { words: Some(words), note: note("property breaks here") }));
                let second = format!("its second vote in term {}", double.term);
                events.push((double.second, Extra { note: Some(second), ..Extra::default() }));
            }
            None => {
                let twice = note("property breaks here: it votes twice");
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
        let voter = called(trace.cluster(), double.voter);
        let whom = self.candidate_of(double.first).map_or("?", |node| called(trace.cluster(), node));
        let words = format!("{voter} votes for {whom}, syncs; its disk LIES \"done\"");
        Extra { words: Some(words), note: None }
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
        let name = |node| called(self.trace.cluster(), node);
        let unheard = stood > earlier && !self.trace.before(earlier, stood);
        let words = format!("{} has not heard {}: candidate, term {}", name(second), name(first), double.term);
        Some((stood, Extra { words: unheard.then_some(words), ..Extra::default() }))
    }

    /// Returns the double votes in the terms of these events, up to the last of them.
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
        doubles.retain(|double| culprits.iter().any(|culprit| double.second <= *culprit));
        doubles
    }
}
