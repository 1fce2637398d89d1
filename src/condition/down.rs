//! Finds the nodes that a statement requires to be down, or to be running.
//!
//! The check of field names needs this, because a node that is down has only the fields of its disk.

use crate::syntax::{Comparison, Statement, Term};
use crate::{Data, Relation};

/// A node, or the variable for one, and whether it is down.
pub(crate) type KnownNode = (Term, bool);

impl Statement {
    /// Assumes that this statement has the truth value `is_true`, and returns the nodes that must then be down, or be running.
    ///
    /// For example, if `a.down and a.term = 1` is true, then `a` is down. If `a.down or a.term = 1` is false, then `a` is up.
    pub(crate) fn known_nodes(&self, is_true: bool) -> Vec<KnownNode> {
        let from_each = |parts: &[Statement]| parts.iter().flat_map(|part| part.known_nodes(is_true)).collect();

        match self {
            Statement::All(parts) | Statement::Any(parts) if parts.len() == 1 => from_each(parts),
            Statement::All(parts) if is_true => from_each(parts),
            Statement::Any(parts) if !is_true => from_each(parts),
            Statement::Not(part) => part.known_nodes(!is_true),
            Statement::If(premise, then, _) if !is_true => {
                [premise.known_nodes(true), then.known_nodes(false)].concat()
            }
            Statement::Compare(comparison) => Vec::from_iter(comparison.known_node(is_true)),
            _ => Vec::new(),
        }
    }
}

impl Comparison {
    fn known_node(&self, is_true: bool) -> Option<KnownNode> {
        let (Term::Field(node, name), Term::Fixed(flag)) = (&self.left.term, &self.right.term) else { return None };
        let relation: Relation = self.relation.filter(|relation| !relation.is_order())?;
        if *name.text != *"down" || !flag.is_flag() {
            return None;
        }
        let says_down = flag.is(relation, &Data::flag(true))?;
        Some((node.term.clone(), says_down == is_true))
    }
}
