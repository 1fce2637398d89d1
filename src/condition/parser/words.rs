//! Decides what each name in a condition means: a fact, a field or a constant. Only the name and its own comparison decide that, so
//! another part of the condition never changes it.

use super::tokens::TokenKind::{self, Sign, Word};
use super::{Parsed, Parser};
use crate::known::{NodeFact, ROLES, Subject};
use crate::syntax::{Name, Operand, Over, Roles, Term};
use crate::{Data, Problem, Relation};
use pessimist_node::Datum;
use std::ops::Range;

/// The spellings of an optional value that is absent.
const NONE: [&str; 3] = ["none", "nobody", "None"];

impl Parser<'_> {
    /// Parses the left side of a comparison.
    pub(super) fn left_side(&mut self) -> Parsed<Operand> {
        // In `anna = a.leader` and `anna in a.votes`, anna is the node, even if a key has that name too.
        let is_before_state = match self.peek(1) {
            Some(Word("in" | "not")) => true,
            Some(TokenKind::Relation(_)) => self.peek(3) == Some(&Sign('.')) || self.is_at_variable(2),
            _ => false,
        };
        match self.peek(0) {
            Some(&Word(word)) if is_before_state && self.names.cluster.find(word).is_some() => {
                Ok(self.constant(word))
            }
            _ => self.sum(),
        }
    }

    /// Parses the right side of a comparison. After a field, a single word usually stands for itself: `a.state = prepared`.
    pub(super) fn right_side(&mut self, left: &Operand, relation: Relation) -> Parsed<Operand> {
        let is_alone = !matches!(self.peek(1), Some(Sign('.' | '[' | '(' | '+' | '-') | Word("since")));
        match self.peek(0) {
            Some(&Word(word)) if is_alone && self.is_constant_after(left, relation, word) => Ok(self.constant(word)),
            _ => self.sum(),
        }
    }

    fn is_constant_after(&self, left: &Operand, relation: Relation, word: &str) -> bool {
        let field = match &left.term {
            _ if !self.is_at_plain_word(0) || self.is_at_variable(0) || self.is_key(left) => return false,
            Term::Field(_, name) => &*name.text,
            Term::Variable(_) | Term::Entry(..) => "",
            _ => return false,
        };
        if self.names.cluster.find(word).is_some() {
            return true;
        }

        // A word has no order, and a term is a number. So `n1.term = Elections` is about the measure, but `a.state = Committed` is not.
        let is_number = relation.is_order() || ["term", "highest_term"].contains(&field);
        let is_value_of_run = self.names.measures.contains(&word) || word == "time";
        // `n1.x = x` compares a node's copy of a key with the newest value.
        let is_key = self.is_known_key(word) || self.names.keys.is_none() && (word == field || relation.is_order());
        !(is_key || is_number && is_value_of_run || word == "Absent") || NONE.contains(&word)
    }

    fn is_at_variable(&self, ahead: usize) -> bool {
        matches!(self.peek(ahead), Some(Word(word)) if self.find_variable(word).is_some())
    }

    /// Reads the next word as a node, as `none`, or as itself.
    fn constant(&mut self, word: &str) -> Operand {
        let value = match self.names.cluster.find(word) {
            Some(node) => Data::Node(node),
            None if NONE.contains(&word) => Data::None,
            None => Data::Unquoted(word.into()),
        };
        let span = self.here();
        self.next += 1;
        Operand { term: Term::Fixed(value), span }
    }

    /// Resolves a word that does not stand beside a field.
    pub(super) fn word(&mut self, name: Name) -> Parsed<Term> {
        let word = &*name.text;
        if let Some(index) = self.find_variable(word) {
            return Ok(Term::Variable(index));
        }

        let node = self.names.cluster.find(word).filter(|_| self.names.keys.is_some());
        let subject = match (self.names.measures.iter().find(|measure| **measure == word), node) {
            _ if word == "time" => Subject::Time,
            _ if word == "Absent" => return Ok(Term::Fixed(Data::Stored(Datum::Absent))),
            (Some(measure), _) => Subject::Measure(measure),
            _ if self.is_known_key(word) => Subject::Key(name.text),
            _ if NONE.contains(&word) => return Ok(Term::Fixed(Data::None)),
            (_, Some(node)) => return Ok(Term::Fixed(Data::Node(node))),
            _ => {
                self.require_key(&name)?;
                Subject::Key(name.text)
            }
        };
        Ok(self.add_subject(subject, name.span))
    }

    /// Rejects a name that is certainly no key.
    pub(super) fn require_key(&self, name: &Name) -> Parsed<()> {
        let Some(keys) = self.names.keys.as_ref().filter(|_| !self.is_known_key(&name.text)) else { return Ok(()) };

        let variables = self.variables.iter().map(|it| &*it.name.text).filter(|name| !name.is_empty());
        let known = variables.chain(keys.iter().map(String::as_str)).chain(self.names.measures.iter().copied());
        let what = if self.variables.is_empty() { "key or measure" } else { "variable, key or measure" };
        let problem = Problem::unknown(what, &name.text, name.span.clone(), known);

        let is_on_the_right = self.text[..name.span.start].trim_end().ends_with('=');
        Err(if is_on_the_right { problem.label(format!("a string needs quotes: '{}'", name.text)) } else { problem })
    }

    fn is_known_key(&self, word: &str) -> bool {
        self.names.keys.iter().flatten().any(|key| key == word)
    }

    /// Returns whether an operand is the value of a key, at one node or in the whole run.
    pub(super) fn is_key(&self, operand: &Operand) -> bool {
        match &operand.term {
            Term::Field(whole, name) => matches!(whole.term, Term::Fixed(_)) && self.is_known_key(&name.text),
            Term::Since(part, _) => self.is_key(part),
            _ => matches!(self.subject_of(operand), Some(Subject::Key(_))),
        }
    }

    pub(super) fn is_time(&self, operand: &Operand) -> bool {
        let has_time = operand.inputs().into_iter().any(|it| self.subject_of(it).is_some_and(Subject::is_time));
        has_time || matches!(operand.term, Term::Fixed(Data::Time(_)))
    }

    pub(super) fn subject_of(&self, operand: &Operand) -> Option<&Subject> {
        if let Term::Run(index) = operand.term { Some(&self.condition.subjects[index].0) } else { None }
    }

    pub(super) fn add_subject(&mut self, subject: Subject, span: Range<usize>) -> Term {
        let subjects = &mut self.condition.subjects;
        Term::Run(subjects.iter().position(|(known, _)| *known == subject).unwrap_or_else(|| {
            subjects.push((subject, span));
            subjects.len() - 1
        }))
    }

    /// Records that the condition reads the part `name` of a value. `span` is the position of both together.
    pub(super) fn note_field(&mut self, whole: &Operand, name: &Name, span: &Range<usize>) {
        let nodes = match &whole.term {
            Term::Fixed(Data::Node(node)) => Some([*node].into()),
            Term::Variable(index) if let Over::Nodes(nodes) = &self.variables[*index].over => Some(nodes.clone()),
            _ => None,
        };

        // A field can hold a node, so the name in `a.leader.role` can be a fact too.
        let fact = match NodeFact::from_name(&name.text) {
            None if self.is_known_key(&name.text) => Some(NodeFact::Key(name.text.clone())),
            None if self.names.keys.is_none() && nodes.is_some() => Some(NodeFact::PossibleKey(name.text.clone())),
            fact => fact,
        };
        if nodes.is_none() || fact.is_none() {
            self.condition.beyond_facts.get_or_insert(span.clone());
        }

        self.condition.fields.extend(nodes.map(|nodes| (nodes, name.clone())));
        let fact = fact.filter(|fact| !self.condition.node_facts.contains(fact));
        self.condition.node_facts.extend(fact);
    }

    /// Records the word with which a role is compared, if `field` is a role.
    pub(super) fn note_role(&mut self, field: &Operand, other: &Operand) {
        let (Term::Field(_, name), Term::Fixed(Data::Word(word) | Data::Unquoted(word))) = (&field.term, &other.term)
        else {
            return;
        };
        if &*name.text != "role" {
            return;
        }

        if !ROLES.iter().any(|role| role.eq_ignore_ascii_case(word)) {
            self.condition.roles = Roles::Own;
            self.condition.beyond_facts.get_or_insert(other.span.clone());
        } else if self.condition.roles == Roles::Unused {
            self.condition.roles = Roles::Common;
        }
    }
}
