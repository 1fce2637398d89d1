//! Finds the nodes that a statement requires to be down, or to be running.
//!
//! The check of field names needs this, because a node that is down has only the fields of its disk.

use super::{Data, Statement, Term};
use crate::Relation;

/// A node, or the variable for one, and whether it is down.
pub(super) type KnownNode = (Term, bool);

impl Statement {
    /// Assumes that this statement has the truth value `is_true`, and returns the nodes that must then be down, or be running.
    ///
    /// For example, if `a.down and a.term = 1` is true, then `a` is down. If `a.down or a.term = 1` is false, then `a` is up.
    pub(super) fn known_nodes(&self, is_true: bool) -> Vec<KnownNode> {
        let from_each = |parts: &[Statement]| parts.iter().flat_map(|part| part.known_nodes(is_true)).collect();

        match self {
            Statement::All(parts) | Statement::Any(parts) if parts.len() == 1 => from_each(parts),
            Statement::All(parts) if is_true => from_each(parts),
            Statement::Any(parts) if !is_true => from_each(parts),
            Statement::Not(part) => part.known_nodes(!is_true),
            Statement::If(premise, then) if !is_true => [premise.known_nodes(true), then.known_nodes(false)].concat(),
            Statement::Compare(left, relation @ (Relation::Equal | Relation::Unequal), right) => {
                match (&left.term, &right.term) {
                    (Term::Field(node, name), Term::Fixed(flag)) if *name.text == *"down" && flag.is_flag() => {
                        let says_down = flag.is(*relation, &Data::flag(true));
                        vec![(node.term.clone(), says_down == is_true)]
                    }
                    _ => Vec::new(),
                }
            }
            _ => Vec::new(),
        }
    }
}
