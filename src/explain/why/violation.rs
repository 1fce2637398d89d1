//! The report of a violation: the promise, the observation, the explanation, and the commands to examine it.

use super::{COLUMNS, CausalStep, Explainer, NeededFault, why_lines};
use crate::run_index::RunIndex;
use crate::speech::sentence;
use pessimist_node::{EventId, Fault, NodeId};
use pessimist_trace::internal::plain;
use pessimist_trace::{Trace, width, wrap};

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
    /// The lesson of this violation.
    pub insight: Vec<String>,
    /// Faults that exist from the start, such as a disk that lies.
    pub from_start: Vec<Fault>,
    /// Commands to run next, ready to be pasted.
    pub next: Vec<String>,
}

impl Violation {
    /// Returns the faults among the culprits.
    fn needed_faults(&self, trace: &Trace) -> Vec<NeededFault> {
        let mut needed = Vec::new();
        for &event in self.culprits.iter().filter(|event| trace.get(**event).is_some()) {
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
    /// The lesson of a double vote, unless the checker's lessons contain it.
    lesson: Option<String>,
}

impl RunIndex<'_> {
    /// Like [`explain_violation`], for a caller that needs the index for more than this report.
    pub fn explain_violation(&self, violation: &Violation) -> Vec<String> {
        if !violation.picture.is_empty() {
            let (explainer, needed) = (Explainer::new(self), violation.needed_faults(self.trace));
            let at = violation.at.filter(|_| !needed.is_empty());
            let faults = at.map(|at| why_lines(at, &explainer.lead(vec![explainer.step(at)], &needed)));
            return pictured(violation, faults.unwrap_or_default());
        }
        let at = violation.at.map(|at| format!(" at {at}")).unwrap_or_default();
        let mut lines = headed("BROKEN  ", &format!("{}{at}: {}", violation.name, violation.headline));
        lines.extend(headed("  promised  ", &violation.promised));
        for (index, seen) in violation.seen.iter().enumerate() {
            lines.extend(headed(if index == 0 { "  seen      " } else { "            " }, seen));
        }
        let Explanation { double_voters, steps, lesson } = self.explanation(violation);
        lines.extend(double_voters.iter().map(|text| format!("  {text}")));
        if let Some(last) = violation.at.or_else(|| violation.culprits.iter().max().copied()) {
            lines.extend(why_lines(last, &steps));
        }
        lines.extend(lesson);
        violation.insight.iter().for_each(|text| lines.extend(headed("", text)));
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
        let steps = explainer.steps_of_all(&violation.events(trace), &doubles);
        let is_new = !doubles.is_empty() && !violation.insight.iter().any(|text| text == MAJORITIES);
        Explanation {
            double_voters: voters.map(|voter| format!("{voter} is in both majorities: it voted twice.")).collect(),
            steps: explainer.lead(steps, &violation.needed_faults(trace)),
            lesson: is_new.then(|| MAJORITIES.to_owned()),
        }
    }
}

/// Returns the report of a violation that has a picture. The lines about its faults follow the picture.
fn pictured(violation: &Violation, faults: Vec<String>) -> Vec<String> {
    let mut lines = headed("BROKEN  ", &format!("{}: {}", violation.name, violation.headline));
    lines.extend(headed("  promised  ", &violation.promised));
    lines.extend(violation.picture.iter().cloned().chain(faults).chain(commands(violation)));
    lines
}

fn commands(violation: &Violation) -> impl Iterator<Item = String> {
    let line = |(index, command): (usize, &String)| {
        format!("{}{}", if index == 0 { "AT  " } else { "    " }, plain(command))
    };
    violation.next.iter().enumerate().map(line)
}

const MAJORITIES: &str = "Majorities share a node; safety rests on its memory.";

fn headed(head: &str, text: &str) -> Vec<String> {
    let indent = width(head);
    let room = COLUMNS.saturating_sub(indent);
    let parts = wrap(&plain(text), room, room);
    let start = |index| if index == 0 { head.to_owned() } else { " ".repeat(indent) };
    parts.iter().enumerate().map(|(index, part)| format!("{}{part}", start(index)).trim_end().to_owned()).collect()
}
