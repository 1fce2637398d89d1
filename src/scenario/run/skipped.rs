//! Finds and describes the faults of a scenario that did not happen in a run. Without them, a run shows less than its author thinks.

use crate::Scenario;
use pessimist_check::{Judge, Skip, set_skipped_faults, skipped_faults};
use pessimist_kernel::{
    Action, LinkSelector, NodeSelector, Pattern, Rule, RuleState, Trigger, World, breaks, rule_state,
};
use pessimist_node::{Node, NodeId};
use pessimist_trace::cut;

/// Maximum length of a fault's text in a sentence. Our choice: a nemesis can take several lines.
const LONGEST_FAULT: usize = 40;

/// Reports the faults that never happened to the judge, at the end of a run.
pub(super) fn note_skipped_faults<N: Node>(world: &World<N>, judge: &mut Judge) {
    // A schedule replaces the rules.
    let Some(node) = world.cluster().ids().next().filter(|_| world.plan().schedule.is_none()) else { return };
    let has_had_leader = judge.history().leaderships().next().is_some();
    let rules = world.plan().rules.iter().enumerate();
    let skipped = rules.filter_map(|(id, rule)| Some((id, skip(rule, rule_state(world, id), has_had_leader, node)?)));
    set_skipped_faults(judge, skipped.collect());
}

fn skip(rule: &Rule, state: RuleState, has_had_leader: bool, any_node: NodeId) -> Option<Skip> {
    if !breaks(&rule.action, any_node) {
        return None;
    }
    let was_due = state.applied > 0 || state.missed.is_some();
    match (&rule.trigger, state.missed) {
        // A nemesis can have applied its other faults.
        _ if was_due && !has_had_leader && needs_leader(&rule.action) => Some(Skip::NoLeader),
        _ if state.applied > 0 => None,
        // The node was down already, as the author wants it to be.
        (_, Some(_)) if matches!(rule.action, Action::Node(_, NodeSelector::Node(_))) => None,
        (_, Some(time)) => Some(Skip::NoNode(time)),
        (Trigger::On { pattern: Pattern::Fact(fact), .. }, None) if state.matched == 0 => {
            Some(Skip::NoFact(fact.kind))
        }
        (Trigger::On { .. }, None) => Some(Skip::NoTrigger),
        _ => None,
    }
}

fn needs_leader(action: &Action) -> bool {
    use LinkSelector::{Around, Between, Bridge, Into, MajorityWith, MinorityWith, OneWay, OutOf};
    match action {
        Action::Node(_, node)
        | Action::Link(
            _,
            Around(node) | Into(node) | OutOf(node) | MinorityWith(node) | MajorityWith(node) | Bridge(node),
        ) => is_role(node),
        Action::Link(_, OneWay(one, other) | Between(one, other)) => is_role(one) || is_role(other),
        Action::OneOf(menu) => menu.iter().any(|(_, action)| needs_leader(action)),
        _ => false,
    }
}

fn is_role(selector: &NodeSelector) -> bool {
    matches!(selector, NodeSelector::Leader | NodeSelector::LeaderOf(_) | NodeSelector::AFollower)
}

/// Describes why the fault at this position of a scenario never happened.
pub fn describe_skip(scenario: &Scenario, index: usize, skip: Skip) -> String {
    let action = scenario.tree.list("faults").get(index).and_then(|entry| entry.field("do"));
    let fault = action.map_or("an added fault".to_owned(), |it| {
        format!("the fault {}", cut(&it.value.canonical(), LONGEST_FAULT, ".."))
    });
    match skip {
        Skip::NoLeader => format!("{fault} found no leader: no node has reported BecameLeader"),
        Skip::NoNode(time) => format!("{fault} found no node at {time} s, and never happened"),
        Skip::NoFact(kind) => format!("{fault} never happened: it waits for a fact {}", kind.name()),
        Skip::NoTrigger => format!("{fault} never happened: it waits for the event in its field `on`"),
    }
}

/// Returns a sentence for each fault that was due in a run, and found no node.
pub fn skip_notes(scenario: &Scenario, judge: &Judge) -> Vec<String> {
    let due = skipped_faults(judge).iter().filter(|(_, skip)| matches!(skip, Skip::NoLeader | Skip::NoNode(_)));
    let mut notes: Vec<String> = due.map(|(index, skip)| describe_skip(scenario, *index, *skip)).collect();
    notes.dedup();
    notes
}
