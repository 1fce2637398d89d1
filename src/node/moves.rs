//! The operations that a node offers to a person.

use super::operation::{value_in, value_in_mut};
use super::{Datum, Op};

/// An operation that a person can request while acting as a node in the debugger: see [`Node::moves`](super::Node::moves).
///
/// ```
/// # mod pessimist { pub use pessimist_node as node; }
/// use pessimist::node::{Datum, Move, Op};
/// let sync = Move::new("sync", Op::Do("sync".into(), Datum::Absent));
/// let write = Move::with_value("add to the list", Op::Append("list".into(), Datum::Text("tea".into())));
/// assert_eq!(sync.op(""), Op::Do("sync".into(), Datum::Absent));
/// assert_eq!(write.op("milk"), Op::Append("list".into(), Datum::Text("milk".into())));
/// assert_eq!(write.op(""), Op::Append("list".into(), Datum::Text("tea".into())));
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Move {
    words: String,
    op: Op,
    takes_value: bool,
}

impl Move {
    /// Creates a move: a description that begins with a verb, such as `remove ben`, and the operation.
    pub fn new(words: impl Into<String>, op: Op) -> Self {
        Move { words: words.into(), op, takes_value: false }
    }

    /// Creates a move for which the person types a value. `op` contains the value to use if they type nothing. If that is a list, they type
    /// its last element.
    pub fn with_value(words: impl Into<String>, op: Op) -> Self {
        Move { words: words.into(), takes_value: value_in(&op).and_then(last).is_some(), op }
    }

    /// Returns the description.
    pub fn words(&self) -> &str {
        &self.words
    }

    /// Returns the value to use if the person types nothing; `None` if this move takes no value.
    pub fn value(&self) -> Option<&Datum> {
        value_in(&self.op).filter(|_| self.takes_value).and_then(last)
    }

    /// Returns the value that the person has chosen: a number if they have typed a whole number, otherwise a text. Spaces around it are
    /// ignored. `None` if this move takes no value.
    pub fn chosen(&self, typed: &str) -> Option<Datum> {
        let suggested = self.value()?;
        Some(match typed.trim() {
            "" => suggested.clone(),
            typed => typed.parse().map_or_else(|_| Datum::Text(typed.into()), Datum::Int),
        })
    }

    /// Returns the operation with the [chosen](Move::chosen) value.
    pub fn op(&self, typed: &str) -> Op {
        let mut op = self.op.clone();
        if let (Some(chosen), Some(value)) = (self.chosen(typed), value_in_mut(&mut op)) {
            *value = match value {
                Datum::List(items) => {
                    let others = items.iter().take(items.len() - 1).cloned();
                    Datum::List(others.chain([chosen]).collect())
                }
                _ => chosen,
            };
        }
        op
    }
}

/// Returns the last element of a list, or any other value itself.
fn last(value: &Datum) -> Option<&Datum> {
    match value {
        Datum::List(items) => items.last(),
        value => Some(value),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typed_value_replaces_the_suggested_one() {
        let write = Move::with_value("write x", Op::Put("x".into(), Datum::Int(7)));
        let put = |value| Op::Put("x".into(), value);
        assert_eq!(write.value(), Some(&Datum::Int(7)));
        for (typed, value) in [
            ("", Datum::Int(7)),
            ("  ", Datum::Int(7)),
            (" -80 ", Datum::Int(-80)),
            ("2 eggs", Datum::Text("2 eggs".into())),
            ("99999999999999999999", Datum::Text("99999999999999999999".into())),
        ] {
            assert_eq!(write.op(typed), put(value), "{typed:?}");
        }
    }

    #[test]
    fn the_last_element_of_a_list_is_typed() {
        let list = |last: &str| Datum::List(["plan".into(), last.into()].map(Datum::Text).into());
        let lie = Move::with_value("add a line, back-dated", Op::Do("backdate".into(), list("tea")));
        assert_eq!(lie.value(), Some(&Datum::Text("tea".into())));
        assert_eq!(lie.op("milk"), Op::Do("backdate".into(), list("milk")));
        let nothing = Move::with_value("nothing", Op::Do("nothing".into(), Datum::List([].into())));
        assert_eq!((nothing.value(), nothing.op("milk")), (None, Op::Do("nothing".into(), Datum::List([].into()))));
    }

    #[test]
    fn a_move_without_a_value_ignores_what_is_typed() {
        for read in [Move::new("read x", Op::Get("x".into())), Move::with_value("read x", Op::Get("x".into()))] {
            assert_eq!((read.value(), read.op("milk")), (None, Op::Get("x".into())));
        }
        let grant = Move::new("let cleo edit", Op::Do("grant".into(), Datum::Text("cleo".into())));
        assert_eq!((grant.value(), grant.op("ben")), (None, Op::Do("grant".into(), Datum::Text("cleo".into()))));
    }
}
