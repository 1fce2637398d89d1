//! The parts of a condition, and questions about what it reads.

use crate::evidence::Requirement;
use crate::known::{Facts, NodeFact, Subject, Summary};
use crate::{Data, Relation};
use pessimist_node::{FactKind, NodeId};
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition {
    pub(crate) text: Arc<str>,
    pub(crate) statement: Statement,
    /// Whether the text names a function of the protocol. Only an observer that has the protocol can judge it, and `statement` is empty.
    pub(crate) is_function: bool,
    /// The values of the whole run that it reads, each with its first position in the text.
    pub(crate) subjects: Vec<(Subject, Range<usize>)>,
    /// The labels after `since`, each with the value whose change counts.
    pub(crate) starts: Vec<(Name, Operand)>,
    /// The names that follow a node or a variable for nodes, each with the nodes that it can belong to.
    pub(crate) fields: Vec<(Arc<[NodeId]>, Name)>,
    /// The names that facts supply for a node whose state has no such field.
    pub(crate) node_facts: Vec<NodeFact>,
    /// The position of the first part that facts cannot show.
    pub(crate) beyond_facts: Option<Range<usize>>,
    pub(crate) roles: Roles,
    /// The things that must happen before its truth says anything. Statements have indexes into this list.
    pub(crate) requirements: Vec<Requirement>,
}

/// The meaning of `role` in a condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Roles {
    /// It is compared with no word.
    Unused,
    /// It is compared only with roles that facts declare. A state's own field still comes first.
    Common,
    /// It is compared with a word that only states can have, such as `primary`.
    Own,
    /// The declared role comes first, because the states have other words for the roles.
    Declared,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Statement {
    /// All are true. An empty list is true.
    All(Vec<Statement>),
    Any(Vec<Statement>),
    Not(Box<Statement>),
    /// The number is that of the requirement that the premise is true at some time.
    If(Box<Statement>, Box<Statement>, usize),
    Compare(Box<Comparison>),
    Quantified(Box<Quantified>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Comparison {
    pub left: Operand,
    /// `None` stands for `in`: the left value is an element of the right one, or one of its keys.
    pub relation: Option<Relation>,
    pub right: Operand,
    /// The numbers of its requirements.
    pub requirements: Range<usize>,
}

/// The variables of one quantifier stand for different nodes or messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Quantified {
    pub quantifier: Quantifier,
    pub variables: Vec<Variable>,
    pub body: Statement,
    /// For `each` with messages: the number of the requirement that such messages exist at some time.
    pub requirement: Option<usize>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Quantifier {
    Each,
    Never,
    Some,
    /// More than half.
    Most,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Variable {
    /// Empty for the variable behind `any.term`, `each.term` and `sent(..)`.
    pub name: Name,
    pub over: Over,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Over {
    Nodes(Arc<[NodeId]>),
    OnTheirWay(Name),
    Sent(Name),
}

/// A name with its position in the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Name {
    pub text: Arc<str>,
    pub span: Range<usize>,
}

/// A term with its position in the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Operand {
    pub term: Term,
    pub span: Range<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Term {
    Fixed(Data),
    /// A variable, by its position among all variables around the term.
    Variable(usize),
    /// A value of the whole run, by its index in [`Condition::subjects`].
    Run(usize),
    /// A field of a node, a record or a message, an item of a list, or the value in a map.
    Field(Box<Operand>, Name),
    /// The value in a map for the node that a variable stands for.
    Entry(Box<Operand>, usize),
    Length(Box<Operand>),
    /// The change of a value. The number is an index into [`Condition::starts`].
    Since(Box<Operand>, usize),
    Sum(Vec<Summand>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Summand {
    pub operand: Operand,
    pub is_negative: bool,
    /// Whether it is a key. Without a value, a key counts as 0.
    pub is_key: bool,
}

/// Names of fields that follow each other in a condition, such as `durable` and `log` in `a.durable.log`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldPath {
    pub names: Vec<Arc<str>>,
    /// Whether the condition uses only the length of the value there.
    pub is_counted: bool,
}

impl Condition {
    /// Returns its text, to which the positions in a [`Problem`](crate::Problem) refer.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns whether a function of the protocol judges it.
    pub fn is_function(&self) -> bool {
        self.is_function
    }

    /// Returns whether it looks at the states of nodes or at messages, if these are known.
    pub fn reads_states(&self) -> bool {
        !self.fields.is_empty() || self.beyond_facts.is_some()
    }

    /// Returns the first part that facts cannot show, such as `a.votes`. Without such a part, a log is enough to judge the condition.
    pub fn beyond_facts(&self) -> Option<&str> {
        self.beyond_facts.clone().map(|span| &self.text[span])
    }

    /// Returns the first part that a search cannot judge, because it depends on time or on a whole run.
    pub fn beyond_searches(&self) -> Option<String> {
        if let Some((label, _)) = self.starts.first() {
            return Some(format!("since {}", label.text));
        }
        if self.node_facts.contains(&NodeFact::Paused) {
            return Some("paused".to_owned());
        }
        let (_, span) = self.subjects.iter().find(|(subject, _)| subject.is_time() || subject.is_measure())?;
        Some(self.text[span.clone()].to_owned())
    }

    /// Returns whether facts can supply the field with this name, as they do for `term` and for a key of the scenario.
    pub fn is_fact(&self, name: &str) -> bool {
        self.node_facts.iter().any(|fact| fact.name() == name && !matches!(fact, NodeFact::PossibleKey(_)))
    }

    /// Returns whether facts can supply a value for a field that a state lacks.
    pub fn has_node_facts(&self) -> bool {
        !self.node_facts.is_empty()
    }

    /// Returns the condition for a protocol whose states have every field that it names.
    pub fn without_node_facts(&self) -> Condition {
        Condition { node_facts: Vec::new(), ..self.clone() }
    }

    /// Returns the condition for a protocol that declares a leader, but whose states call it something else. `None` if that would make
    /// no difference.
    pub fn with_declared_roles(&self) -> Option<Condition> {
        (self.roles == Roles::Common).then(|| Condition { roles: Roles::Declared, ..self.clone() })
    }

    /// Returns the fields that it names, each with a node: `n1.term` is that of one node, and `a.term` that of each node.
    /// A node need not have such a field.
    pub fn named_fields(&self) -> Vec<(NodeId, String)> {
        let mut fields = Vec::new();
        for (nodes, name) in &self.fields {
            for node in nodes.iter() {
                let field = (*node, name.text.to_string());
                if !fields.contains(&field) {
                    fields.push(field);
                }
            }
        }
        fields
    }

    /// Returns all paths of fields that it reads.
    pub fn paths(&self) -> Vec<FieldPath> {
        let comparisons = self.statement.comparisons();
        comparisons.iter().flat_map(|it| [&it.left, &it.right]).flat_map(|side| side.paths(false)).collect()
    }

    /// Returns how many copies of one message it can tell apart: the most variables for messages in one quantifier.
    pub fn copies_told_apart(&self) -> usize {
        let quantifiers = self.statement.quantifiers();
        quantifiers.iter().map(|it| it.variables.iter().filter(|it| !it.is_node()).count()).max().unwrap_or(0)
    }

    /// Returns the kind of each variable for messages, and whether it stands for all that were ever sent.
    pub fn kinds(&self) -> Vec<(Arc<str>, bool)> {
        let kinds = self.variables().filter_map(|variable| match &variable.over {
            Over::Nodes(_) => None,
            Over::OnTheirWay(kind) => Some((kind.text.clone(), false)),
            Over::Sent(kind) => Some((kind.text.clone(), true)),
        });
        kinds.collect()
    }

    /// Returns the position of the first part that is about messages which were ever sent.
    pub fn about_sent(&self) -> Option<Range<usize>> {
        self.variables().find_map(|it| if let Over::Sent(kind) = &it.over { Some(kind.span.clone()) } else { None })
    }

    /// Returns the kinds of facts that it counts for all nodes together.
    pub fn counted_facts(&self) -> Vec<FactKind> {
        let is_count = |facts: &&Facts| matches!(facts.summary, Summary::Count | Summary::Nodes);
        let of_all_nodes = self.facts().filter(is_count).filter(|facts| facts.words.is_none() && facts.by.is_none());
        of_all_nodes.map(|facts| facts.kind).collect()
    }

    /// Returns whether it counts the ends of calls, or the facts that a call for a lock waits for.
    pub fn counts_answers(&self) -> bool {
        use FactKind::{Acquired, Released, Returned, TimedOut};
        self.reads_measure("Returned")
            || self.reads_measure("TimedOut")
            || self.facts().any(|facts| [Returned, TimedOut, Acquired, Released].contains(&facts.kind))
    }

    pub fn counts_messages(&self) -> bool {
        self.reads_measure("Sent")
    }

    pub fn has_measures(&self) -> bool {
        self.subjects.iter().any(|(subject, _)| subject.is_measure())
    }

    /// Returns whether it compares the current time.
    pub fn reads_time(&self) -> bool {
        self.subjects.iter().any(|(subject, _)| *subject == Subject::Time)
    }

    fn reads_measure(&self, name: &str) -> bool {
        self.subjects.iter().any(|(subject, _)| matches!(subject, Subject::Measure(own) if *own == name))
    }

    fn facts(&self) -> impl Iterator<Item = &Facts> {
        self.subjects.iter().filter_map(|(it, _)| if let Subject::Facts(facts) = it { Some(facts) } else { None })
    }

    fn variables(&self) -> impl Iterator<Item = &Variable> {
        self.statement.quantifiers().into_iter().flat_map(|quantified| &quantified.variables)
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl Statement {
    pub fn negated(self) -> Statement {
        Statement::Not(Box::new(self))
    }

    /// Returns its comparisons, in the order of the text.
    pub fn comparisons(&self) -> Vec<&Comparison> {
        match self {
            Statement::Compare(comparison) => vec![comparison],
            _ => self.parts().into_iter().flat_map(Statement::comparisons).collect(),
        }
    }

    fn quantifiers(&self) -> Vec<&Quantified> {
        let own = if let Statement::Quantified(quantified) = self { Some(&**quantified) } else { None };
        own.into_iter().chain(self.parts().into_iter().flat_map(Statement::quantifiers)).collect()
    }

    fn parts(&self) -> Vec<&Statement> {
        match self {
            Statement::All(parts) | Statement::Any(parts) => parts.iter().collect(),
            Statement::Not(part) => vec![part],
            Statement::If(premise, then, _) => vec![premise, then],
            Statement::Quantified(quantified) => vec![&quantified.body],
            Statement::Compare(_) => Vec::new(),
        }
    }
}

impl Variable {
    pub fn is_node(&self) -> bool {
        matches!(self.over, Over::Nodes(_))
    }
}

impl Operand {
    /// Returns the values from which it is computed, without the fixed ones. A field counts as one value.
    pub fn inputs(&self) -> Vec<&Operand> {
        match &self.term {
            Term::Fixed(_) => Vec::new(),
            Term::Length(part) | Term::Since(part, _) => part.inputs(),
            Term::Sum(summands) => summands.iter().flat_map(|summand| summand.operand.inputs()).collect(),
            Term::Variable(_) | Term::Run(_) | Term::Field(..) | Term::Entry(..) => vec![self],
        }
    }

    fn paths(&self, is_counted: bool) -> Vec<FieldPath> {
        match &self.term {
            Term::Fixed(_) | Term::Variable(_) | Term::Run(_) => Vec::new(),
            Term::Field(..) => {
                let (mut names, mut start) = (Vec::new(), self);
                while let Term::Field(whole, name) = &start.term {
                    names.insert(0, name.text.clone());
                    start = whole;
                }
                [start.paths(false), vec![FieldPath { names, is_counted }]].concat()
            }
            Term::Length(part) => part.paths(true),
            Term::Entry(part, _) | Term::Since(part, _) => part.paths(false),
            Term::Sum(summands) => summands.iter().flat_map(|summand| summand.operand.paths(false)).collect(),
        }
    }
}
