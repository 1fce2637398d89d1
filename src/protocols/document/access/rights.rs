//! The rights of members, and the acts that change them.

use crate::document::change::{Act, Change};
use pessimist_node::{NodeId, Signed, SortedMap, node_value};

node_value! {
    /// A member's right. The right to manage includes the right to write.
    #[derive(Copy)]
    pub enum Right {
        /// Change the text.
        Write,
        /// Also decide who else may do what.
        Manage,
    }
}

impl Act {
    /// Returns the right that this act needs.
    pub const fn needs(&self) -> Right {
        match self {
            Act::Add { .. } => Right::Write,
            Act::Grant(_) | Act::Promote(_) | Act::Demote(_) | Act::Revoke(_) => Right::Manage,
        }
    }

    pub fn is_about_rights(&self) -> bool {
        self.needs() == Right::Manage
    }

    /// Returns the member to whom this act gives a right.
    pub fn gives(&self, right: Right) -> Option<NodeId> {
        match self {
            Act::Grant(member) if right == Right::Write => Some(*member),
            Act::Promote(member) => Some(*member),
            _ => None,
        }
    }

    /// Returns the member from whom this act takes a right.
    pub fn takes(&self, right: Right) -> Option<NodeId> {
        match self {
            Act::Demote(member) if right == Right::Manage => Some(*member),
            Act::Revoke(member) => Some(*member),
            _ => None,
        }
    }
}

/// The rights of all members at one moment.
pub struct Members(SortedMap<NodeId, Right>);

impl Members {
    /// Creates the rights at the beginning: the first members may do everything.
    pub fn new(founders: &[NodeId]) -> Self {
        Members(founders.iter().map(|member| (*member, Right::Manage)).collect())
    }

    /// Returns whether the author of a change may make it. If so, the change takes effect.
    pub fn allow(&mut self, change: &Signed<Change>) -> bool {
        let act = &change.value().act;
        let is_allowed = self.0.get(&change.by()).is_some_and(|right| *right >= act.needs());
        if !is_allowed {
            return false;
        }
        let right_of = |member: &NodeId| self.0.get(member).copied();
        let (member, right) = match act {
            Act::Add { .. } => return true,
            Act::Grant(member) => (member, right_of(member).max(Some(Right::Write))),
            Act::Promote(member) => (member, Some(Right::Manage)),
            Act::Demote(member) => (member, right_of(member).min(Some(Right::Write))),
            Act::Revoke(member) => (member, None),
        };
        match right {
            Some(right) => self.0.insert(*member, right),
            None => self.0.remove(member),
        };
        true
    }
}
