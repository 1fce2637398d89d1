//! Parses the values in a comparison: sums, fields, and functions such as `count(..)`.

use super::tokens::TokenKind::{self, Quoted, Sign, Word};
use super::{Parsed, Parser};
use crate::known::{Facts, Subject, Summary};
use crate::syntax::{Name, Operand, Over, Quantifier, Summand, Term};
use crate::{Data, Problem};
use pessimist_node::{FactKind, NodeId};
use std::sync::Arc;

impl Parser<'_> {
    /// Parses a value, or several with `+` and `-` between them.
    pub(super) fn sum(&mut self) -> Parsed<Operand> {
        let start = self.here().start;
        let mut summands = Vec::new();
        let mut is_negative = self.skip(Sign('-'));
        loop {
            let operand = self.summand()?;
            summands.push(Summand { is_key: self.is_key(&operand), operand, is_negative });
            is_negative = self.skip(Sign('-'));
            if !is_negative && !self.skip(Sign('+')) {
                break;
            }
        }

        if let [Summand { is_negative: false, .. }] = summands[..] {
            return Ok(summands.remove(0).operand);
        }
        Ok(Operand { term: Term::Sum(summands), span: self.span_from(start) })
    }

    /// Parses a value with its fields, and `since` after it.
    fn summand(&mut self) -> Parsed<Operand> {
        let (outer, start) = (self.depth, self.here().start);
        let term = self.root()?;
        let mut operand = Operand { term, span: self.span_from(start) };
        while matches!(self.peek(0), Some(Sign('.' | '['))) {
            self.descend()?;
            operand = self.part_of(operand)?;
        }
        self.depth = outer;

        if self.skip(Word("since")) { self.change_of(operand) } else { Ok(operand) }
    }

    fn root(&mut self) -> Parsed<Term> {
        if let Some(TokenKind::Number(number)) = self.peek(0).cloned() {
            self.next += 1;
            return Ok(Term::Fixed(number));
        }

        let is_quoted = matches!(self.peek(0), Some(Quoted(_)));
        if matches!(self.peek(0), Some(Word("and" | "or" | "then"))) {
            return Err(self.missing("a name or a value"));
        }
        let name = self.name("a name or a value")?;
        if !is_quoted && self.skip(Sign('(')) {
            let term = self.function(name)?;
            self.expect(Sign(')'), "')'")?;
            return Ok(term);
        }

        match self.peek(0) {
            Some(Sign('.')) => self.owner(name, is_quoted),
            _ if is_quoted => Ok(Term::Fixed(Data::from_text(&name.text, self.names.cluster))),
            _ => self.word(name),
        }
    }

    /// Resolves the name before a point: a variable, `any`, `each` or a node.
    fn owner(&mut self, name: Name, is_quoted: bool) -> Parsed<Term> {
        let cluster = self.names.cluster;
        if let Some(index) = self.find_variable(&name.text).filter(|_| !is_quoted) {
            return Ok(Term::Variable(index));
        }

        let quantifier = match (&*name.text, cluster.find(&name.text)) {
            (_, Some(node)) => return Ok(Term::Fixed(Data::Node(node))),
            ("any", _) => Quantifier::Some,
            ("each", _) => Quantifier::Each,
            _ => {
                let variables = self.variables.iter().map(|it| &*it.name.text).filter(|name| !name.is_empty());
                let known = variables.chain(cluster.names().iter().map(String::as_str));
                return Err(Problem::unknown("node or variable", &name.text, name.span, known));
            }
        };

        // Within one comparison, `each.term` and `each.highest_term` are those of the same node.
        match self.shorthand {
            Some((known, index)) if known == quantifier => Ok(Term::Variable(index)),
            Some(_) => {
                Err(Problem::new("any and each cannot stand in one comparison", name.span)
                    .label("write two, with and"))
            }
            None => {
                let index = self.variables.len();
                self.declare(Name { text: "".into(), span: name.span }, Over::Nodes(cluster.ids().collect()))?;
                self.shorthand = Some((quantifier, index));
                Ok(Term::Variable(index))
            }
        }
    }

    /// Parses `.name` or `[key]` after a value.
    fn part_of(&mut self, whole: Operand) -> Parsed<Operand> {
        let name = if self.skip(Sign('.')) { self.name("a field")? } else { self.key_in_brackets()? };
        let span = self.span_from(whole.span.start);
        self.note_field(&whole, &name, &span);

        let is_quoted = self.text[name.span.clone()].starts_with(['\'', '"']);
        let is_inner = matches!(whole.term, Term::Field(..) | Term::Entry(..));
        let term = match self.find_variable(&name.text) {
            Some(key) if is_inner && !is_quoted && self.variables[key].is_node() => Term::Entry(Box::new(whole), key),
            _ => Term::Field(Box::new(whole), name),
        };
        Ok(Operand { term, span })
    }

    /// Parses `[3]`, `[-1]`, `[n1]` or `['two words']`.
    fn key_in_brackets(&mut self) -> Parsed<Name> {
        self.next += 1;
        let start = self.here().start;
        let is_negative = self.skip(Sign('-'));
        let name = if is_negative || matches!(self.peek(0), Some(TokenKind::Number(_))) {
            let Some(TokenKind::Number(_)) = self.peek(0) else { return Err(self.missing("a number")) };
            self.next += 1;
            let span = self.span_from(start);
            Name { text: self.text[span.clone()].into(), span }
        } else {
            self.name("an index, a key or a variable")?
        };
        self.expect(Sign(']'), "']' after one index, key or variable")?;
        Ok(name)
    }

    /// Parses the label after `since`.
    fn change_of(&mut self, operand: Operand) -> Parsed<Operand> {
        let label = self.name("the label of a fault or an operation")?;
        if let Some(labels) = &self.names.labels
            && !labels.iter().any(|known| **known == *label.text)
        {
            return Err(Problem::unknown("fault or operation", &label.text, label.span, labels));
        }

        let span = self.span_from(operand.span.start);
        if operand.inputs().into_iter().any(has_variable) {
            let problem = Problem::new("since needs one value, and a variable stands for several", span);
            return Err(problem.label("name the node, as in  n1.term since cut"));
        }
        self.condition.starts.push((label, operand.clone()));
        Ok(Operand { term: Term::Since(Box::new(operand), self.condition.starts.len() - 1), span })
    }

    /// Parses the arguments of a function, up to the closing parenthesis.
    fn function(&mut self, name: Name) -> Parsed<Term> {
        if &*name.text == "length" {
            self.descend()?;
            return Ok(Term::Length(Box::new(self.summand()?)));
        }

        let subject = match Summary::NAMES.iter().find(|(word, _)| **word == *name.text) {
            Some((_, summary)) => Subject::Facts(self.facts(*summary)?),
            None if &*name.text == "read" => {
                let key = self.name("a key")?;
                self.require_key(&key)?;
                Subject::Read(key.text)
            }
            None => {
                let known = Summary::NAMES.iter().map(|(word, _)| *word).chain(["length", "read"]);
                return Err(Problem::unknown("function", &name.text, name.span, known));
            }
        };
        Ok(self.add_subject(subject, name.span.start..self.here().end))
    }

    /// Parses `Decided`, `Decided, n1` or `'sold'`.
    fn facts(&mut self, summary: Summary) -> Parsed<Facts> {
        let is_quoted = matches!(self.peek(0), Some(Quoted(_)));
        let Name { text, span } = self.name("a kind of fact, or a text in quotes")?;
        let (kind, words) = match FactKind::ALL.iter().find(|kind| *kind.name() == *text) {
            _ if is_quoted => (FactKind::Note, Some(text)),
            Some(kind) => (*kind, None),
            None => {
                let problem = Problem::unknown("fact", &text, span, FactKind::ALL.iter().map(|kind| kind.name()));
                return Err(problem.label(format!("a note that contains this word needs quotes: '{text}'")));
            }
        };
        let by = if self.skip(Sign(',')) { Some(self.node_or_group()?) } else { None };
        Ok(Facts { summary, kind, words, by })
    }

    fn node_or_group(&mut self) -> Parsed<Arc<[NodeId]>> {
        let cluster = self.names.cluster;
        let Name { text, span } = self.name("a node or a group")?;
        match (cluster.find(&text), cluster.group(&text)) {
            (Some(node), _) => Ok([node].into()),
            _ if self.find_variable(&text).is_some() => {
                let problem = Problem::new(format!("expected a node or a group, found the variable {text}"), span);
                Err(problem.label("facts are counted for a fixed node, as in  count(Decided, n1)"))
            }
            (None, []) => {
                let groups = cluster.groups().iter().map(|group| &group.name);
                Err(Problem::unknown("node or group", &text, span, groups.chain(cluster.names())))
            }
            (None, members) => Ok(members.into()),
        }
    }
}

fn has_variable(operand: &Operand) -> bool {
    match &operand.term {
        Term::Field(whole, _) => has_variable(whole),
        term => matches!(term, Term::Variable(_) | Term::Entry(..)),
    }
}
