//! Formulas: conditions about the states of nodes and about messages, with quantifiers.
//!
//! One evaluation serves single states and proofs. A [`World`] lists for each node the states that it may have, each with the [`Truth`] that
//! it has this one. In a single state all of these are constants, and so is the result. In a proof they are the inputs of a circuit.

mod check;
mod data;
mod down;
mod evaluation;
mod number;
mod parser;
mod tracker;
mod vocabulary;
mod witnesses;

#[cfg(test)]
mod tests;

pub use data::{Data, Message};
pub use evaluation::{Gates, Known, Possible, Truth, World};
pub use number::Number;
pub use tracker::Tracker;
pub use vocabulary::Vocabulary;

use crate::parser::{Colon, Token, TokenKind, tokens};
use crate::{Problem, Relation, Step};
use pessimist_node::{Cluster, NodeId};
use std::ops::Range;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Formula {
    text: Arc<str>,
    statement: Statement,
    /// Whether the text names a function of the protocol. Only an observer that has the protocol can judge it, and `statement` is empty.
    is_function: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Statement {
    /// All are true. An empty list is true.
    All(Vec<Statement>),
    Any(Vec<Statement>),
    Not(Box<Statement>),
    If(Box<Statement>, Box<Statement>),
    Compare(Operand, Relation, Operand),
    /// The first value is an element of the second, or one of its keys.
    In(Operand, Operand),
    /// The variables of one quantifier stand for different nodes or messages.
    Quantified(Quantifier, Vec<Variable>, Box<Statement>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Quantifier {
    Each,
    Never,
    Some,
    /// More than half.
    Most,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Variable {
    name: Name,
    over: Over,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Over {
    Nodes(Arc<[NodeId]>),
    OnTheirWay(Name),
    Sent(Name),
}

/// A name with its position in the text.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Name {
    text: Arc<str>,
    span: Range<usize>,
}

/// A term with its position in the text.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Operand {
    term: Term,
    span: Range<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Term {
    Fixed(Data),
    /// A variable, by its position among all variables around the term.
    Variable(usize),
    Field(Box<Operand>, Name),
    /// The value in a map for the node that a variable stands for.
    Entry(Box<Operand>, usize),
    Length(Box<Operand>),
    Plus(Box<Operand>, Box<Operand>),
    Negative(Box<Operand>),
}

/// Names of fields that follow each other in a formula, such as `durable` and `log` in `a.durable.log`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldPath {
    pub names: Vec<Arc<str>>,
    /// Whether the formula uses only the length of the value there.
    pub is_counted: bool,
}

/// The result of judging a formula after each step of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observed {
    pub text: Arc<str>,
    /// The moments at which it becomes true or false, or the description of a mistake in it.
    pub steps: Result<Vec<Step>, String>,
    /// Whether its [premise](Formula::premise) was never true.
    pub is_vacuous: bool,
}

/// Returns whether a text has a quantifier, `if`, `in`, `sent(` or a field of a field, which only formulas have.
pub(crate) fn has_own_words(text: &str) -> bool {
    use TokenKind::{Quoted, Sign, Word};
    let tokens = tokens(text, Colon::IsSign).unwrap_or_default();
    let is_nested = |three: &[Token<'_>]| three[0].kind == Sign('.') && three[2].kind == Sign('.');
    tokens.windows(3).any(is_nested)
        || tokens.windows(2).any(|pair| {
            matches!(
                (&pair[0].kind, &pair[1].kind),
                (Word("each" | "never" | "some" | "most" | "if"), Word(_) | Quoted(_))
                    | (Word("if" | "sent"), Sign('('))
                    | (Word(_) | Quoted(_) | TokenKind::Number(_), Word("in"))
            )
        })
}

impl Formula {
    pub fn parse(text: &str, cluster: &Cluster) -> Result<Formula, Box<Problem>> {
        if Formula::function(text).is_some() {
            let message =
                format!("expected a comparison, found only {:?}; a proof cannot use a function", text.trim());
            return Err(
                Problem::new(message, 0..text.len()).label("write it as text: see  pessimist help invariants")
            );
        }
        Ok(Formula { text: text.into(), statement: parser::parse(text, cluster)?, is_function: false })
    }

    /// Returns the call of a function, if the text is a single name.
    pub(crate) fn function(text: &str) -> Option<Formula> {
        let name = text.trim();
        let is_name =
            name.starts_with(|it: char| !it.is_numeric()) && name.chars().all(|it| it.is_alphanumeric() || it == '_');
        is_name.then(|| Formula { text: name.into(), statement: Statement::All(Vec::new()), is_function: true })
    }

    pub fn is_function(&self) -> bool {
        self.is_function
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns how many copies of one message the formula can tell apart: the most variables for messages in one quantifier.
    pub fn copies_told_apart(&self) -> usize {
        let mut most = 0;
        self.statement.each_quantifier(&mut |variables| {
            most = most.max(variables.iter().filter(|variable| !matches!(variable.over, Over::Nodes(_))).count());
        });
        most
    }

    /// Returns the kind of each variable for messages, and whether it stands for all that were ever sent.
    pub fn kinds(&self) -> Vec<(Arc<str>, bool)> {
        let mut kinds = Vec::new();
        self.statement.each_quantifier(&mut |variables| {
            kinds.extend(variables.iter().filter_map(|variable| match &variable.over {
                Over::Nodes(_) => None,
                Over::OnTheirWay(kind) => Some((kind.text.clone(), false)),
                Over::Sent(kind) => Some((kind.text.clone(), true)),
            }));
        });
        kinds
    }

    /// Returns the position of the first part that is about messages which were ever sent.
    pub fn about_sent(&self) -> Option<Range<usize>> {
        let mut first = None;
        self.statement.each_quantifier(&mut |variables| {
            for variable in variables {
                if let Over::Sent(kind) = &variable.over {
                    first.get_or_insert(kind.span.clone());
                }
            }
        });
        first
    }

    /// Returns the formula which says that this one has an instance: for `each Vote m: if m.term = 2 then ..`, there is such a vote.
    /// `None` if it always has one.
    pub fn premise(&self) -> Option<Formula> {
        Some(Formula { text: self.text.clone(), statement: self.statement.premise()?, is_function: false })
    }

    /// Returns all paths of fields that the formula reads.
    pub fn paths(&self) -> Vec<FieldPath> {
        self.statement.comparisons().into_iter().flatten().flat_map(|side| side.paths(false)).collect()
    }

    /// Returns whether a field with this name occurs in the formula.
    fn names_field(&self, wanted: &str) -> bool {
        self.paths().iter().any(|path| path.names.iter().any(|name| **name == *wanted))
    }
}

impl Statement {
    fn not(self) -> Statement {
        Statement::Not(Box::new(self))
    }

    fn premise(&self) -> Option<Statement> {
        match self {
            Statement::If(premise, _) => Some((**premise).clone()),
            Statement::Quantified(Quantifier::Each, variables, body) => {
                let has_messages = variables.iter().any(|variable| !matches!(variable.over, Over::Nodes(_)));
                let premise = body.premise().or(has_messages.then_some(Statement::All(Vec::new())))?;
                Some(Statement::Quantified(Quantifier::Some, variables.clone(), Box::new(premise)))
            }
            _ => None,
        }
    }

    /// Returns the two sides of each comparison and of each `in`, in the order of the text.
    fn comparisons(&self) -> Vec<[&Operand; 2]> {
        match self {
            Statement::All(parts) | Statement::Any(parts) => parts.iter().flat_map(Statement::comparisons).collect(),
            Statement::Not(part) | Statement::Quantified(_, _, part) => part.comparisons(),
            Statement::If(premise, then) => [premise.comparisons(), then.comparisons()].concat(),
            Statement::Compare(left, _, right) | Statement::In(left, right) => vec![[left, right]],
        }
    }

    fn each_quantifier(&self, tell: &mut dyn FnMut(&[Variable])) {
        match self {
            Statement::All(parts) | Statement::Any(parts) => parts.iter().for_each(|part| part.each_quantifier(tell)),
            Statement::Not(part) => part.each_quantifier(tell),
            Statement::If(premise, then) => [premise, then].iter().for_each(|part| part.each_quantifier(tell)),
            Statement::Quantified(_, variables, body) => {
                tell(variables);
                body.each_quantifier(tell);
            }
            Statement::Compare(..) | Statement::In(..) => {}
        }
    }
}

impl Operand {
    fn paths(&self, is_counted: bool) -> Vec<FieldPath> {
        match &self.term {
            Term::Fixed(_) | Term::Variable(_) => Vec::new(),
            Term::Field(..) => {
                let (mut names, mut start) = (Vec::new(), self);
                while let Term::Field(whole, name) = &start.term {
                    names.insert(0, name.text.clone());
                    start = whole;
                }
                [start.paths(false), vec![FieldPath { names, is_counted }]].concat()
            }
            Term::Length(part) => part.paths(true),
            Term::Entry(part, _) | Term::Negative(part) => part.paths(false),
            Term::Plus(left, right) => [left.paths(false), right.paths(false)].concat(),
        }
    }
}
