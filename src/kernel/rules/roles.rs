//! Faults that aim at a role: the leader, or a follower. If nobody leads when such a fault is due, it waits for the next leader.
//!
//! A fault that repeats does not wait. Otherwise all turns that it has missed would hit the next leader at once.

use super::actions::breaks;
use super::triggers::Firing;
use crate::environment::{ControlAction, Environment};
use crate::plan::{Action, LinkSelector, NodeSelector, Rule, RuleId, Trigger};
use crate::world::World;
use pessimist_node::Node;

/// Returns whether an action, or one of its choices, aims at a role.
pub fn aims_at_role(action: &Action) -> bool {
    !roles(action).is_empty()
}

impl<N: Node> World<N> {
    /// Returns whether the fault of a rule is due, and waits for a leader.
    pub fn waits_for_role(&self, rule: RuleId) -> bool {
        self.environment.waiting_for_role.iter().any(|firing| firing.rule == rule)
    }
}

fn roles(action: &Action) -> Vec<&NodeSelector> {
    use LinkSelector::{Around, Between, Bridge, Into, MajorityWith, MinorityWith, OneWay, OutOf};

    let mut selectors = match action {
        Action::Node(_, node)
        | Action::Link(
            _,
            Around(node) | Into(node) | OutOf(node) | MinorityWith(node) | MajorityWith(node) | Bridge(node),
        ) => vec![node],
        Action::Link(_, OneWay(one, other) | Between(one, other)) => vec![one, other],
        Action::OneOf(menu) => menu.iter().flat_map(|(_, action)| roles(action)).collect(),
        _ => Vec::new(),
    };

    selectors.retain(|it| matches!(it, NodeSelector::Leader | NodeSelector::LeaderOf(_) | NodeSelector::AFollower));
    selectors
}

fn happens_once(rule: &Rule) -> bool {
    matches!(rule.trigger, Trigger::At(_) | Trigger::On { times: 1, .. } | Trigger::Event { .. })
}

impl Environment {
    /// Returns whether a rule that has found no node must wait for a leader. A repair never waits: a later leader is not its target.
    pub fn must_wait_for_role(&self, rule: RuleId) -> bool {
        let rule = &self.plan.rules[rule];
        let is_fault = self.plan.cluster.ids().any(|node| breaks(&rule.action, node));

        is_fault && happens_once(rule) && roles(&rule.action).into_iter().any(|role| self.is_vacant(role))
    }

    fn is_vacant(&self, role: &NodeSelector) -> bool {
        match role {
            NodeSelector::LeaderOf(group) => {
                !self.plan.cluster.group(group).iter().any(|node| self.leaders.contains_key(node))
            }
            _ => self.leader.is_none(),
        }
    }

    /// Lets the faults that wait for a leader try again, directly after the current step.
    pub fn leader_elected(&mut self) {
        let waiting: Vec<Firing> = std::mem::take(&mut self.waiting_for_role);

        for firing in waiting {
            self.agenda.add(self.now, ControlAction::Apply(firing));
        }
    }
}
