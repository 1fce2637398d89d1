//! Answers the questions of an explanation: repeats a run, some of its steps, or the run without some of its faults.

use super::Run;
use crate::run::formulas::function_called;
use crate::run::needed::{Findings, causes_behind, causes_of_false, names_events};
use crate::run::prepared::{runner, runner_with};
use crate::run::session::Session;
use crate::run::simulation::Simulation;
use crate::run::spread::{answer, spread};
use crate::run::tape::record;
use pessimist_check::{Claim, condition_of};
use pessimist_explain::{Blame, Causes, Replayer, Spread, Tape};
use pessimist_kernel::{Plan, Replacement, World};
use pessimist_node::{Datum, EventId, Node, NodeId, OperationId};
use pessimist_trace::{Change, Tree, outline_of};
use std::ops::Range;
use std::sync::Arc;

/// Maximum number of events on a tape. Our choice: it has a copy of a node for each step.
pub(super) const TAPE: u32 = 6000;

impl<N: Node> Run<N> {
    /// Returns the claim whose condition the step of an event makes false.
    fn false_claim(&self, event: EventId) -> Option<&Claim> {
        let found = self.false_conditions.iter().find(|(at, _)| self.step_of(*at) == self.step_of(event));
        found.map(|(_, claim)| claim)
    }

    /// Returns the fields of the nodes that run at the end.
    fn field_names(&self) -> Vec<&'static str> {
        let mut names = Vec::new();
        for node in self.last.cluster().ids().filter_map(|node| self.last.node(node)) {
            if let Tree::Struct(_, fields) = outline_of(node, self.last.cluster()).content() {
                names.extend(fields.iter().map(|(name, _)| *name));
            }
        }
        names
    }

    pub(super) fn record_tape(&self, events: Range<u32>) -> Arc<dyn Tape> {
        record(self.checkpoint_before(events.start), &self.config, events)
    }
}

impl<N: Node> Replayer for Run<N> {
    fn changes(&mut self, event: EventId) -> Vec<Change> {
        Session::changes(self, event)
    }

    fn message(&mut self, event: EventId) -> Option<Tree> {
        Session::message(self, event)
    }

    fn unsynced_writes(&mut self, crash: EventId, node: NodeId) -> usize {
        self.lost_writes(crash, node)
    }

    fn causes(&mut self, event: EventId) -> Option<Causes> {
        let (plan, trace) = (self.last.plan(), &*self.trace);
        if let Some(claim) = self.false_claim(event) {
            let runner = runner_with::<N>(plan, self.config.clone(), self.claims.clone(), Some(self.names.clone()));
            return causes_of_false(&*runner, plan, trace, (event, claim), &self.work);
        }

        let runner = runner::<N>(plan, self.config.clone());
        let findings = self.findings.get_or_insert_with(|| Findings::from_run(&*runner, plan, trace));
        causes_behind(&*runner, plan, trace, findings.as_ref(), event, &self.work)
    }

    fn blames(&mut self, event: EventId) -> Vec<Blame> {
        let (plan, trace) = (self.last.plan(), &*self.trace);
        let runner = runner::<N>(plan, self.config.clone());
        let findings = self.findings.get_or_insert_with(|| Findings::from_run(&*runner, plan, trace));
        findings.as_ref().map_or_else(Vec::new, |findings| findings.blames(trace, event, &self.claims.expected))
    }

    fn spread(&mut self, first: EventId, last: EventId, replacements: Vec<Replacement>) -> Option<Spread> {
        self.work.advance().then_some(())?;
        let replaced = replacements.iter().filter_map(|(id, _)| Some(self.trace.operation_by_id(*id)?.event));
        self.seek(replaced.fold(first, EventId::min), &mut ());
        spread(self.before.clone(), last, replacements, &self.work)
    }

    fn other_answer(&mut self, operation: OperationId, replacement: Replacement) -> Option<Datum> {
        self.work.advance().then_some(())?;
        // Rules that name events would hit others. A checkpoint does not serve, because it has the delays of the unchanged run.
        let plan = Some(self.last.plan()).filter(|plan| !names_events(plan))?;
        let mut world = World::<N>::new(Arc::new(Plan::clone(plan)), self.config.clone());
        world.replace_operations(vec![replacement]);
        answer(world, &self.trace, operation, &self.work)
    }

    fn tape(&mut self, last: EventId) -> Option<Arc<dyn Tape>> {
        if N::starts_processes(&self.config) || self.work.is_stopped() {
            return None;
        }
        let end = self.whole_events().min(last.0 + 1);
        self.whole_tape().or_else(|| Some(self.record_tape(end.saturating_sub(TAPE)..end)))
    }

    fn false_condition(&mut self, event: EventId) -> Option<String> {
        let own_words = match Session::panic(self).filter(|panic| panic.event == event) {
            Some(panic) => {
                let text = panic.failure.to_string();
                text.split_once('\n').map_or(&*text, |(_, error)| error).to_owned()
            }
            None => match condition_of(self.false_claim(event)?)
                .map(|text| (text, function_called::<N>(&self.config, text)))
            {
                Some((text, None)) => return Some(text.to_owned()),
                Some((_, Some(function))) => function.words.join(" "),
                None => String::new(),
            },
        };

        // Code that names no field reads them through other code, so any of them may matter.
        let fields = self.field_names();
        let names_a_field =
            own_words.split(|it: char| !it.is_alphanumeric() && it != '_').any(|word| fields.contains(&word));
        Some(if names_a_field { own_words } else { fields.join(" ") })
    }

    fn failure_note(&mut self, event: EventId) -> Option<&'static str> {
        if Session::panic(self).is_some_and(|panic| panic.event == event) {
            return Some("the code FAILS");
        }
        if self.critical == Some(event) {
            return Some("the CRITICAL step");
        }
        matches!(self.false_claim(event)?, Claim::Eventually { .. })
            .then_some("the condition stays FALSE from here on")
    }
}
