//! The state of rules during a run.

use crate::plan::{Action, Pattern, Plan, Rule, RuleId, Trigger};
use pessimist_node::{Fault, Links, NodeId, OperationId, SortedMap};

/// A rule's mutable state during a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct RuleState {
    /// How often its trigger has matched.
    pub matched: u32,
    /// Number of random draws for the rule so far.
    pub drawn: u32,
    /// How often the rule has applied.
    pub applied: u32,
    /// The node that the rule affected last.
    pub hit: Option<NodeId>,
    /// The node of the event that triggered the rule last.
    pub at: Option<NodeId>,
}

/// An index of the events that rules wait for, so that all other events cost nothing.
#[derive(Clone, Debug, Default)]
pub struct Watch {
    /// Whether any rule waits for a fact, a return or a timeout.
    pub facts: bool,
    /// Whether any rule waits for a message.
    pub messages: bool,
    /// The rules that wait for an event by its number.
    pub events: SortedMap<u32, Vec<RuleId>>,
    patterns: Vec<(Pattern, RuleId)>,
}

impl Watch {
    pub fn new(plan: &Plan) -> Self {
        let mut watch = Watch::default();
        // If the run has a schedule, rules only ask people questions. The schedule determines everything else.
        let applies = |rule: &Rule| plan.schedule.is_none() || matches!(rule.action, Action::Ask(_));
        for (id, rule) in plan.rules.iter().enumerate().filter(|(_, rule)| applies(rule)) {
            match &rule.trigger {
                Trigger::On { pattern, .. } => {
                    watch.messages |= matches!(pattern, Pattern::Message(_));
                    watch.facts |= !matches!(
                        pattern,
                        Pattern::Message(_) | Pattern::Fired(_) | Pattern::Ended(_) | Pattern::Invoked(_)
                    );
                    watch.patterns.push((pattern.clone(), id));
                }
                Trigger::Event { id: event, .. } => {
                    watch.events.entry(*event).or_default().push(id);
                }
                Trigger::Loop { .. } => watch.facts = true,
                Trigger::At(_) | Trigger::Every { .. } => {}
            }
        }
        watch
    }

    /// Returns the rules that wait for an event with a matching pattern.
    pub fn waiting(&self, matches: &dyn Fn(&Pattern) -> bool) -> Vec<RuleId> {
        self.patterns.iter().filter(|(pattern, _)| matches(pattern)).map(|&(_, rule)| rule).collect()
    }
}

/// The progress of one client with the operations of one rule.
#[derive(Clone, Copy, Debug, Default)]
pub struct Asking {
    /// The number of operations that the client has received.
    pub asked: u32,
    /// The number of its next turn. Turns in the queue with a lower number are ignored.
    pub turn: u32,
    /// The operation whose end a closed loop waits for.
    pub open: Option<OperationId>,
}

/// The way in which the action of a rule is undone after its time.
#[derive(Clone, Debug)]
pub enum Ending {
    /// This repair happens.
    Fault(Fault),
    /// One cut is removed from each of these links.
    Uncut(Links),
}
