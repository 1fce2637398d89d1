//! Finds and describes the faults of a scenario that did nothing in a run. Without them, a run shows less than its author thinks.

use crate::Scenario;
use pessimist_check::{HeldUp, Judge, Skip};
use pessimist_kernel::{
    Action, LinkAction, LinkSelector, NodeAction, NodeSelector, Pattern, Rule, RuleId, RuleState, Trigger, World,
    aims_at_role, breaks,
};
use pessimist_node::{ClockChange, Node, NodeId};
use pessimist_trace::cut;

/// Maximum length of a fault's text in a sentence. Our choice: a nemesis can take several lines.
const LONGEST_FAULT: usize = 40;

/// Returns the entries of the scenario that never happened or did nothing, each with its position and the reason.
pub(super) fn skipped_faults<N: Node>(world: &World<N>, judge: &Judge) -> Vec<(usize, Skip)> {
    let Some(node) = world.cluster().ids().next() else { return Vec::new() };
    let has_had_leader = judge.history().leaderships().next().is_some();

    let rules = world.plan().rules.iter().enumerate();
    rules.filter_map(|(id, rule)| Some((id, skip(rule, world.rule_state(id), has_had_leader, node)?))).collect()
}

/// Returns the entries that came late or never, because a fault had to wait for a leader.
pub(super) fn held_up<N: Node>(world: &World<N>, skipped: &[(usize, Skip)]) -> HeldUp {
    let rules = &world.plan().rules;
    let waited = (0..rules.len()).filter(|id| world.rule_state(*id).has_waited).collect();
    let still_waiting = skipped.iter().filter(|(_, skip)| matches!(skip, Skip::StillWaiting(_)));
    let still_waiting = still_waiting.map(|(id, _)| *id).collect();

    HeldUp { labels: held_up_labels(rules, waited), still_waiting: held_up_labels(rules, still_waiting) }
}

fn skip(rule: &Rule, state: RuleState, has_had_leader: bool, any_node: NodeId) -> Option<Skip> {
    if rule.action.asker().is_some() || matches!(rule.action, Action::Ask(_) | Action::Mark) {
        return None;
    }

    let is_fault = breaks(&rule.action, any_node);
    let was_due = state.applied > 0 || state.missed.is_some();
    let names_its_node = matches!(rule.action, Action::Node(_, NodeSelector::Node(_)));
    match (&rule.trigger, state.missed) {
        // A nemesis can have applied its other faults.
        _ if is_fault && was_due && !has_had_leader && aims_at_role(&rule.action) => Some(Skip::NoLeader),
        _ if state.applied > state.idle => None,
        (_, Some(time)) if state.has_waited && state.applied == 0 => Some(Skip::StillWaiting(time)),
        (_, Some(time)) if !is_fault || names_its_node || state.idle > 0 => Some(Skip::NoEffect(time)),
        (_, Some(time)) => Some(Skip::NoNode(time)),

        (Trigger::On { .. }, None) if !is_fault => Some(Skip::RepairWaits),
        (Trigger::On { pattern: Pattern::Fact(fact), .. }, None) if state.matched == 0 => {
            Some(Skip::NoFact(fact.kind))
        }
        (Trigger::On { .. }, None) => Some(Skip::NoTrigger),
        (Trigger::Every { .. }, None) => Some(Skip::NotDue),
        // A scenario cannot have `at` after its end, so without a delay the user has cut this run short.
        (Trigger::At(_), None) if rule.after.is_some() => Some(Skip::NotDue),
        _ => None,
    }
}

/// Returns the labels of these faults, and of the entries that wait for them in turn.
fn held_up_labels(rules: &[Rule], mut held_up: Vec<RuleId>) -> Vec<String> {
    let mut next = 0;
    while let Some(&earlier) = held_up.get(next) {
        let follows = |id: &RuleId| awaited_rule(&rules[*id]) == Some(earlier) && !held_up.contains(id);
        let followers: Vec<RuleId> = (0..rules.len()).filter(follows).collect();
        held_up.extend(followers);
        next += 1;
    }

    held_up.into_iter().filter_map(|id| rules[id].name().map(str::to_owned)).collect()
}

/// Returns the entry whose fault or operation triggers a rule.
fn awaited_rule(rule: &Rule) -> Option<RuleId> {
    use Pattern::{Ended, Failed, Fired, Invoked, Returned, Succeeded, TimedOut};

    match rule.trigger {
        Trigger::On {
            pattern: Fired(id) | Ended(id) | Invoked(id) | Returned(id) | Succeeded(id) | Failed(id) | TimedOut(id),
            ..
        } => Some(id),
        _ => None,
    }
}

/// Describes why the fault at this position of a scenario never happened or did nothing.
pub fn describe_skip(scenario: &Scenario, index: usize, skip: Skip) -> String {
    let written = scenario.tree.list("faults").get(index).and_then(|entry| entry.field("do"));
    let written = written.map(|action| cut(&action.value.canonical(), LONGEST_FAULT, ".."));
    let fault = written.as_ref().map_or("an added fault".to_owned(), |action| format!("the fault {action}"));
    let entry = written.as_ref().unwrap_or(&fault);
    let rule = scenario.plan.rules.get(index);

    match skip {
        Skip::NoLeader => format!("{fault} found no leader: no node has reported BecameLeader"),
        Skip::StillWaiting(time) => format!("{fault} has waited for a leader from {time} s until the end of the run"),
        Skip::NoNode(time) => format!("{fault} found no node at {time} s, and never happened"),
        Skip::NoFact(kind) if rule.is_some_and(waits_for_details) => {
            format!("{fault} never happened: no fact {} had the node, term or index in its field `on`", kind.name())
        }
        Skip::NoFact(kind) => format!("{fault} never happened: it waits for a fact {}", kind.name()),
        Skip::NoTrigger => format!("{fault} never happened: it waits for the event in its field `on`"),
        Skip::RepairWaits => format!("{entry} never happened: it waits for the event in its field `on`"),
        Skip::NoEffect(time) => {
            format!("{entry} did nothing at {time} s: {}", rule.map_or(NO_TARGET, |rule| why_idle(&rule.action)))
        }
        Skip::NotDue if rule.is_some_and(|rule| matches!(rule.trigger, Trigger::Every { .. })) => format!(
            "{entry} never happened: its first time is one whole `every` after `from`, which is after the end. \
             Shorten `every`, or raise `until`"
        ),
        Skip::NotDue => format!("{entry} never happened: the run ended first. Shorten `after`, or raise `until`"),
    }
}

fn waits_for_details(rule: &Rule) -> bool {
    let Trigger::On { pattern: Pattern::Fact(fact), .. } = &rule.trigger else { return false };
    fact.node.is_some() || fact.term.is_some() || fact.index.is_some()
}

const NO_TARGET: &str = "it found nothing to act on. `pessimist help faults` says what each fault needs";

/// Returns the likely reason why an action has done nothing, with the cure.
fn why_idle(action: &Action) -> &'static str {
    match action {
        Action::Node(NodeAction::Restart, _) if aims_at_role(action) => {
            "a node that has crashed is neither leader nor follower. Give the crash `lasting: \"1s\"`, \
             or give it `label: \"fall\"` and write Restart(Same(\"fall\"))"
        }
        Action::Node(NodeAction::Resume, _) if aims_at_role(action) => {
            "the paused node does not have this role. Give the pause `lasting: \"1s\"`, \
             or give it `label: \"nap\"` and write Resume(Same(\"nap\"))"
        }
        Action::Link(LinkAction::Heal | LinkAction::Release, _) if aims_at_role(action) => {
            "the node that has this role now has no such fault. Give the fault `lasting: \"1s\"`, or repair All"
        }
        Action::Node(NodeAction::Restart, _) => "the node was not down. Restart ends a Crash; a Pause needs Resume",
        Action::Node(NodeAction::Resume, _) => "the node was not paused. Resume ends a Pause; a Crash needs Restart",
        Action::Node(NodeAction::Crash | NodeAction::Pause, _) => "the node was down. Choose another time or node",
        Action::Node(NodeAction::Expire(_), _) => {
            "the node was down, or had set no such timer. Choose another time or node"
        }
        Action::Node(NodeAction::Clock(ClockChange::Thaw), _) => "the clock was not stopped. Thaw ends only a Freeze",
        Action::Link(LinkAction::Heal, LinkSelector::Cable(_) | LinkSelector::Site(_)) => {
            "it ends only a Cut of this same cable or site, and there was none. Heal(All) ends every cut"
        }
        Action::Link(LinkAction::Heal, _) => {
            "none of its links was cut. Heal ends only cuts; to end a Loss, Lag or Hold, give it `lasting: \"1s\"`"
        }
        Action::Link(LinkAction::Release, _) => "none of its links had a Hold. A cut needs Heal",
        _ => NO_TARGET,
    }
}

/// Returns a sentence for each fault or repair of a run that has done nothing, and whose reason is `wanted`.
pub fn skip_notes(scenario: &Scenario, judge: &Judge, wanted: fn(Skip) -> bool) -> Vec<String> {
    let skipped = judge.details().skipped_faults.iter().filter(|(_, skip)| wanted(*skip));
    let mut notes: Vec<String> = skipped.map(|(index, skip)| describe_skip(scenario, *index, *skip)).collect();
    notes.dedup();
    notes
}
