//! Keeps a fault on its message if operations are left out.
//!
//! A fault names its message by a count, such as the fourth `Grant` on a link. Without the operation that has caused an earlier `Grant`,
//! the same message is the third.

use super::super::failure::recorded;
use super::super::reason::PreparedScenario;
use super::super::tree::Path;
use super::edits::Edit;
use pessimist_kernel::{Action, NodeSelector, Pattern, Rule, Trigger};
use pessimist_node::EventId;
use pessimist_scenario::is_matching_send;
use pessimist_trace::{EventKind, Trace};
use std::cell::LazyCell;

/// The faults whose messages are not the first of their kind.
pub struct Targets(Vec<Target>);

struct Target {
    /// The index in the list `faults`.
    fault: usize,
    nth: u32,
    /// For each earlier message that an operation has caused, the entry of that operation.
    earlier: Vec<Path>,
}

impl Targets {
    pub fn from_run(PreparedScenario { scenario, runner }: &PreparedScenario) -> Targets {
        let run = LazyCell::new(|| recorded(runner.as_ref(), scenario.plan.seed));
        let (faults, workload) = scenario.plan.rules.split_at(scenario.fault_entries().len());

        let target = |(fault, rule): (usize, &Rule)| {
            let Trigger::On { pattern: Pattern::Message(pattern), nth: nth @ 2.., .. } = &rule.trigger else {
                return None;
            };
            let trace = run.as_ref()?.session.trace();
            let sends = trace.ids().filter(|event| is_matching_send(trace, *event, pattern)).take(*nth as usize - 1);
            let earlier = sends.filter_map(|send| causing_entry(trace, send, workload)).collect();
            Some(Target { fault, nth: *nth, earlier })
        };
        Targets(faults.iter().enumerate().filter_map(target).collect())
    }

    /// Returns the edit that leaves out these parts, and lowers the counts that depend on them.
    pub fn without(&self, parts: Vec<Path>) -> Edit {
        let renumbered = self.0.iter().filter_map(|Target { fault, nth, earlier }| {
            let gone = earlier.iter().filter(|entry| parts.contains(entry)).count() as u32;
            (gone > 0).then_some(Edit::Nth(*fault, nth - gone))
        });

        let mut edits: Vec<Edit> = renumbered.collect();
        edits.push(Edit::Without(parts));
        Edit::All(edits)
    }
}

/// Returns the entry of the single operation that has led to an event, if there is one.
fn causing_entry(trace: &Trace, event: EventId, workload: &[Rule]) -> Option<Path> {
    let mut causes = std::iter::successors(Some(event), |event| trace.record(*event).cause());
    let call = causes.find(|event| trace.record(*event).kind() == EventKind::Operation)?;

    let index = workload.iter().position(|rule| match (&rule.trigger, &rule.action) {
        (Trigger::At(time), Action::Operation { by: NodeSelector::Node(client), .. }) => {
            *time == trace.record(call).time() && Some(*client) == trace.node(call)
        }
        _ => false,
    })?;
    Some(vec!["workload".to_owned(), index.to_string()])
}
