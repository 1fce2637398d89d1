//! Descriptions of steps.

use super::{CausalStep, Explainer};
use crate::run_index::is_minority;
use crate::run_index::silence;
use crate::words::millis;
use crate::words::names;
use pessimist_node::{EventId, Fact, Fault};
use pessimist_trace::EventKind;
use pessimist_trace::fact_words;
use pessimist_trace::internal::count_of;

impl Explainer<'_> {
    /// Describes a step, with more context than the fact itself has.
    pub(super) fn step(&self, event: EventId) -> CausalStep {
        let trace = self.trace;
        let name = trace.node(event).map_or("", |node| trace.cluster().name(node));
        let plain = || fact_words(trace, event);
        let words = match (trace.fact(event), trace.node(event)) {
            (Some(Fact::BecameLeader { term }), Some(node)) => {
                let said = self.run.term(node, *term);
                let votes = said.map_or(0, |said| said.votes_before(trace, node, event).len());
                let all = self.run.voters(node, event);
                if votes == 0 {
                    // Its voters declare no votes, or belong to another group.
                    return CausalStep { event, words: format!("{name} leads term {term}"), note: self.note(event) };
                }
                let vote = if is_minority(votes, all) { "declared vote" } else { "vote" };
                match said.is_some_and(|said| said.candidates.is_empty()) {
                    // There was no election in this term.
                    true => format!("{name} leads term {term}"),
                    false => format!("{name} leads term {term}: {} of {all}", count_of(votes, vote)),
                }
            }
            (Some(Fact::BecameCandidate { term }), Some(node)) => {
                match silence(self.run, trace.handler_of(event), node) {
                    Some(span) if self.last_heard(event).is_some() => {
                        format!("{name} hears nothing for {}: candidate, term {term}", millis(span))
                    }
                    _ => plain(),
                }
            }
            (Some(Fact::Committed { index, .. }), Some(node)) if self.taught(event, node).is_none() => {
                let copies = self.copies(event, *index).len() + 1;
                format!("{name} commits up to entry {index}: {copies} of {} hold it", self.run.voters(node, event))
            }
            (Some(Fact::Committed { index, .. }), Some(node)) => {
                let teacher = names(trace, self.taught(event, node));
                format!("{name} learns from {teacher}: committed to {index}")
            }
            _ => plain(),
        };
        CausalStep { event, words, note: self.note(event) }
    }

    pub(super) fn note(&self, event: EventId) -> Option<String> {
        let back = self.run.returns.iter().find(|back| Some(back.event) == self.trace.record(event).cause());
        if let Some(back) = back.filter(|_| self.trace.record(event).kind() == EventKind::Boot) {
            let (held, kept) = (back.held.unwrap_or(0), back.recovered.map_or(0, |recovered| recovered.1));
            return (held > kept).then(|| format!("its log had reached {held}, now {kept}"));
        }
        if let Some(cut) = self.run.truncations.iter().find(|cut| cut.event == event && cut.committed) {
            return Some(format!("promise breaks here: {} was committed", cut.first));
        }
        match self.trace.fault(event).map(|record| &record.fault) {
            Some(Fault::Crash(node) | Fault::Pause(node)) => {
                self.run.history.led_before(*node, event).map(|term| format!("it led term {term}"))
            }
            _ => None,
        }
    }
}
