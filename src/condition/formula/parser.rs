//! Parses formulas.

use super::{Data, Name, Number, Operand, Over, Quantifier, Statement, Term, Variable};
use crate::logic::ONE;
use crate::parser::{Colon, Token, TokenKind, tokens};
use crate::{Problem, Relation};
use pessimist_node::Cluster;
use std::ops::Range;
use std::sync::Arc;

const FORMS: &str = "each a: if a.role = leader then most b: b in a.votes   never a, b: ..   some Vote m: m.to = n1   \
                     sent(Vote, from: n1)   and or not";

const KEYWORDS: [&str; 11] = ["each", "never", "some", "most", "if", "then", "and", "or", "not", "in", "sent"];

/// The functions of conditions that are about the past of a run.
const OF_THE_PAST: [&str; 6] = ["count", "nodes", "first", "last", "most", "read"];

/// Maximum number of words and signs, which also limits the depth of the recursion.
const MOST_TOKENS: usize = 400;

/// Maximum number of variables around a statement. The work grows exponentially with it.
const MOST_VARIABLES: usize = 6;

type Parsed<T> = Result<T, Box<Problem>>;

pub fn parse(text: &str, cluster: &Cluster) -> Parsed<Statement> {
    let mut parser = Parser { text, cluster, tokens: tokens(text, Colon::IsSign)?, next: 0, variables: Vec::new() };
    if let Some(token) = parser.tokens.get(MOST_TOKENS) {
        let message = format!("a condition has at most {MOST_TOKENS} words and signs");
        return Err(Problem::new(message, token.span.clone()).label("split it into several"));
    }
    let statement = parser.any()?;
    if parser.peek(0).is_some() { Err(parser.missing("and, or, or the end")) } else { Ok(statement) }
}

struct Parser<'a> {
    text: &'a str,
    cluster: &'a Cluster,
    tokens: Vec<Token<'a>>,
    next: usize,
    variables: Vec<Variable>,
}

impl<'a> Parser<'a> {
    fn peek(&self, ahead: usize) -> Option<&TokenKind<'a>> {
        self.tokens.get(self.next + ahead).map(|token| &token.kind)
    }

    fn skip(&mut self, kind: TokenKind<'_>) -> bool {
        let is_it = self.peek(0) == Some(&kind);
        self.next += usize::from(is_it);
        is_it
    }

    fn expect(&mut self, kind: TokenKind<'_>, what: &str) -> Parsed<()> {
        if self.skip(kind) { Ok(()) } else { Err(self.missing(what)) }
    }

    fn here(&self) -> Range<usize> {
        let end = self.text.trim_end().len();
        self.tokens.get(self.next).map_or(end..end, |token| token.span.clone())
    }

    fn missing(&self, what: &str) -> Box<Problem> {
        let found = self.peek(0).map_or("the end".to_owned(), |_| format!("{:?}", &self.text[self.here()]));
        Problem::new(format!("expected {what}, found {found}"), self.here()).accepted(FORMS)
    }

    fn name(&mut self, what: &str) -> Parsed<Name> {
        let text = match self.peek(0) {
            Some(TokenKind::Word(word)) if !KEYWORDS.contains(word) => *word,
            Some(TokenKind::Quoted(text)) => *text,
            _ => return Err(self.missing(what)),
        };
        let span = self.here();
        self.next += 1;
        Ok(Name { text: text.into(), span })
    }

    fn any(&mut self) -> Parsed<Statement> {
        let mut parts = vec![self.all()?];
        while self.skip(TokenKind::Word("or")) {
            parts.push(self.all()?);
        }
        Ok(if parts.len() == 1 { parts.remove(0) } else { Statement::Any(parts) })
    }

    fn all(&mut self) -> Parsed<Statement> {
        let mut parts = vec![self.one()?];
        while self.skip(TokenKind::Word("and")) {
            parts.push(self.one()?);
        }
        Ok(if parts.len() == 1 { parts.remove(0) } else { Statement::All(parts) })
    }

    /// Returns the position from `start` to the end of the last token that was read.
    fn since(&self, start: &Range<usize>) -> Range<usize> {
        start.start..self.tokens[self.next - 1].span.end
    }

    /// Parses a statement without `and` or `or` around it. A quantifier and `then` reach as far to the right as they can.
    fn one(&mut self) -> Parsed<Statement> {
        use TokenKind::{Sign, Word};
        if let (Some(&Word(word @ ("any" | "each"))), Some(Sign('.'))) = (self.peek(0), self.peek(1))
            && self.find(word).is_none()
        {
            return self.about_nodes_with_field(word == "any");
        }
        let is_call = self.peek(1) == Some(&Sign('('));
        let quantifiers = [
            ("each", Quantifier::Each),
            ("never", Quantifier::Never),
            ("some", Quantifier::Some),
            ("most", Quantifier::Most),
        ];
        if let Some((_, quantifier)) = quantifiers.into_iter().find(|(word, _)| !is_call && self.skip(Word(word))) {
            return self.quantified(quantifier);
        }
        if self.skip(Word("not")) || self.skip(Sign('!')) {
            return Ok(self.one()?.not());
        }
        if self.skip(Word("if")) {
            let premise = self.any()?;
            self.expect(Word("then"), "then")?;
            return Ok(Statement::If(Box::new(premise), Box::new(self.any()?)));
        }
        if self.skip(Sign('(')) {
            let statement = self.any()?;
            return self.expect(Sign(')'), "')'").map(|()| statement);
        }
        if self.skip(Word("sent")) {
            return self.sent();
        }
        let left = self.term(false)?;
        self.comparison(left)
    }

    /// Parses `any.term >= 3` or `each.term >= 3`. As in conditions about facts, nodes without the field do not count.
    fn about_nodes_with_field(&mut self, is_any: bool) -> Parsed<Statement> {
        let index = self.variables.len();
        let span = self.here();
        self.declare(Name { text: "".into(), span: span.clone() }, Over::Nodes(self.cluster.ids().collect()))?;
        self.next += 1;
        let left = self.rest_of_term(Operand { term: Term::Variable(index), span })?;
        let has_field = Statement::Compare(left.clone(), Relation::Equal, left.clone());
        let holds = self.comparison(left)?;
        let (quantifier, body) = match is_any {
            true => (Quantifier::Some, holds),
            false => (Quantifier::Never, Statement::All(vec![has_field, holds.not()])),
        };
        Ok(Statement::Quantified(quantifier, self.variables.split_off(index), Box::new(body)))
    }

    fn quantified(&mut self, quantifier: Quantifier) -> Parsed<Statement> {
        let (outer, start) = (self.variables.len(), self.here().start);
        self.variable()?;
        while self.skip(TokenKind::Sign(',')) {
            self.variable()?;
        }
        let span = start..self.tokens[self.next - 1].span.end;
        if quantifier == Quantifier::Most
            && !matches!(self.variables[outer..], [Variable { over: Over::Nodes(_), .. }])
        {
            return Err(Problem::new("most takes one variable for nodes", span).label("such as  most a: .."));
        }
        // Without a statement, `never Token m, Token n` says that there are no two such messages.
        let needs_statement = matches!(quantifier, Quantifier::Each | Quantifier::Most);
        let is_over =
            matches!(self.peek(0), None | Some(TokenKind::Sign(')') | TokenKind::Word("and" | "or" | "then")));
        let body = if is_over && !needs_statement {
            Statement::All(Vec::new())
        } else {
            self.expect(TokenKind::Sign(':'), "':' and a statement")?;
            self.any()?
        };
        Ok(Statement::Quantified(quantifier, self.variables.split_off(outer), Box::new(body)))
    }

    /// Parses `a`, `replica a`, `Vote m` or `sent Vote m`.
    fn variable(&mut self) -> Parsed<()> {
        let is_sent = self.skip(TokenKind::Word("sent"));
        let first = self.name("a variable such as a, or a kind of message and a variable such as Vote m")?;
        let is_kind = first.text.starts_with(char::is_uppercase);
        let has_second = matches!(self.peek(0), Some(TokenKind::Word(word)) if !KEYWORDS.contains(word))
            && self.peek(1) != Some(&TokenKind::Sign('.'));
        let group = self.cluster.group(&first.text);
        if !(has_second || is_sent || is_kind || !group.is_empty()) {
            return self.declare(first, Over::Nodes(self.cluster.ids().collect()));
        }
        let over = match group {
            _ if is_sent => Over::Sent(first),
            [] if is_kind => Over::OnTheirWay(first),
            [] => {
                let groups = self.cluster.groups().iter().map(|group| group.name.as_str());
                return Err(Problem::unknown("group", &first.text, first.span, groups));
            }
            members => Over::Nodes(members.into()),
        };
        let name = self.name("a variable after it, such as m")?;
        self.declare(name, over)
    }

    fn declare(&mut self, name: Name, over: Over) -> Parsed<()> {
        let is_declared = !name.text.is_empty() && self.find(&name.text).is_some();
        if is_declared || self.cluster.find(&name.text).is_some() {
            let what = if is_declared { "another variable" } else { "a node" };
            return Err(Problem::new(format!("{:?} is the name of {what}", name.text), name.span)
                .label("choose another name"));
        }
        if self.variables.len() == MOST_VARIABLES {
            return Err(Problem::new(format!("at most {MOST_VARIABLES} variables can be in use at once"), name.span));
        }
        self.variables.push(Variable { name, over });
        Ok(())
    }

    fn find(&self, name: &str) -> Option<usize> {
        self.variables.iter().position(|variable| *variable.name.text == *name)
    }

    /// Parses `(Vote, from: a, term: 2)`, which means `some sent Vote m: m.from = a and m.term = 2`.
    fn sent(&mut self) -> Parsed<Statement> {
        self.expect(TokenKind::Sign('('), "'(' as in sent(Vote, from: n1)")?;
        let kind = self.name("a kind of message")?;
        let index = self.variables.len();
        self.declare(Name { text: "".into(), span: kind.span.clone() }, Over::Sent(kind.clone()))?;
        let mut parts = Vec::new();
        while self.skip(TokenKind::Sign(',')) {
            let name = self.name("a field, such as from")?;
            let message = Operand { term: Term::Variable(index), span: kind.span.clone() };
            let field = Operand { span: name.span.clone(), term: Term::Field(Box::new(message), name) };
            self.expect(TokenKind::Sign(':'), "':' and a value")?;
            parts.push(Statement::Compare(field, Relation::Equal, self.term(true)?));
        }
        self.expect(TokenKind::Sign(')'), "',' or ')'")?;
        Ok(Statement::Quantified(Quantifier::Some, self.variables.split_off(index), Box::new(Statement::All(parts))))
    }

    /// Parses the rest of a comparison.
    fn comparison(&mut self, left: Operand) -> Parsed<Statement> {
        use TokenKind::Word;
        if self.peek(0) == Some(&Word("since")) {
            return Err(about_the_past("since", self.here()));
        }
        let is_negated = self.peek(1) == Some(&Word("in")) && self.skip(Word("not"));
        if self.skip(Word("in")) {
            let is_in = Statement::In(left, self.term(false)?);
            return Ok(if is_negated { is_in.not() } else { is_in });
        }
        let Some(&TokenKind::Relation(relation)) = self.peek(0) else {
            return match &left.term {
                Term::Field(..) => {
                    let is_true = Operand { term: Term::Fixed(Data::flag(true)), span: left.span.clone() };
                    Ok(Statement::Compare(left, Relation::Equal, is_true))
                }
                _ => Err(self.missing("a comparison such as  = 2,  or in")),
            };
        };
        self.next += 1;
        let mut parts = vec![Statement::Compare(left.clone(), relation, self.term(true)?)];
        while matches!(relation, Relation::Equal | Relation::Unequal) && self.has_alternative() {
            self.next += 1;
            parts.push(Statement::Compare(left.clone(), relation, self.term(true)?));
        }
        Ok(if relation == Relation::Unequal { Statement::All(parts) } else { Statement::Any(parts) })
    }

    /// Returns whether `or` and a single value follow, as in `a.state = prepared or committed`.
    fn has_alternative(&self) -> bool {
        use TokenKind::{Quoted, Sign, Word};
        let is_value = match self.peek(1) {
            Some(Word(word)) => !KEYWORDS.contains(word),
            next => matches!(next, Some(TokenKind::Number(_) | Quoted(_))),
        };
        let ends = matches!(self.peek(2), None | Some(Sign(')') | Word("and" | "or" | "then")));
        self.peek(0) == Some(&Word("or")) && is_value && ends
    }

    /// Parses a value. If it `may_be_a_word`, a word that names nothing stands for itself.
    fn term(&mut self, may_be_a_word: bool) -> Parsed<Operand> {
        let start = self.here();
        let term = self.root(may_be_a_word)?;
        self.rest_of_term(Operand { term, span: self.since(&start) })
    }

    /// Parses the fields and the sum that follow the first part of a value.
    fn rest_of_term(&mut self, first: Operand) -> Parsed<Operand> {
        let mut sum = self.fields_of(first)?;
        while let Some(&TokenKind::Sign(sign @ ('+' | '-'))) = self.peek(0) {
            self.next += 1;
            let start = self.here();
            let term = self.root(false)?;
            let mut part = self.fields_of(Operand { term, span: self.since(&start) })?;
            if sign == '-' {
                part = Operand { span: part.span.clone(), term: Term::Negative(Box::new(part)) };
            }
            sum = Operand { span: self.since(&sum.span), term: Term::Plus(Box::new(sum), Box::new(part)) };
        }
        Ok(sum)
    }

    fn fields_of(&mut self, mut operand: Operand) -> Parsed<Operand> {
        let start = operand.span.clone();
        while self.skip(TokenKind::Sign('.')) {
            // A field can have the name of a keyword.
            let Some(&(TokenKind::Word(text) | TokenKind::Quoted(text))) = self.peek(0) else {
                return Err(self.missing("a field"));
            };
            let is_node = |index: &usize| matches!(self.variables[*index].over, Over::Nodes(_));
            let term = match self.find(text).filter(|index| is_node(index) && matches!(operand.term, Term::Field(..)))
            {
                Some(key) => Term::Entry(Box::new(operand), key),
                None => Term::Field(Box::new(operand), Name { text: text.into(), span: self.here() }),
            };
            self.next += 1;
            operand = Operand { term, span: self.since(&start) };
        }
        Ok(operand)
    }

    fn number(&mut self) -> Parsed<Number> {
        let is_negative = self.skip(TokenKind::Sign('-'));
        let number = match self.peek(0) {
            Some(&TokenKind::Number(billionths)) if billionths % ONE == 0 => Some((billionths / ONE).into()),
            // The digits give the same fraction as in a program. A duration has no meaning, because fields have no unit.
            Some(TokenKind::Number(_)) => Number::parse(&self.text[self.here()]),
            _ => None,
        };
        let number = number.ok_or_else(|| self.missing("a number"))?;
        self.next += 1;
        Ok(if is_negative { number.negated() } else { number })
    }

    fn root(&mut self, may_be_a_word: bool) -> Parsed<Term> {
        let span = self.here();
        let is_call = self.peek(1) == Some(&TokenKind::Sign('('));
        let is_quoted = match self.peek(0) {
            Some(TokenKind::Number(_) | TokenKind::Sign('-')) => {
                return Ok(Term::Fixed(Data::Number(self.number()?)));
            }
            Some(TokenKind::Word(word)) if is_call && OF_THE_PAST.contains(word) => {
                return Err(about_the_past(word, span));
            }
            Some(TokenKind::Word("length")) if is_call => {
                self.next += 2;
                let list = self.term(false)?;
                return self.expect(TokenKind::Sign(')'), "')'").map(|()| Term::Length(Box::new(list)));
            }
            Some(TokenKind::Word(word)) if is_call && !KEYWORDS.contains(word) => {
                return Err(Problem::new(format!("the text of a condition has no {word}(..)"), span)
                    .accepted("length(..)  +  -"));
            }
            next => matches!(next, Some(TokenKind::Quoted(_))),
        };
        let text = self.name("a node, a variable or a value")?.text;
        let has_field = self.peek(0) == Some(&TokenKind::Sign('.'));
        match (self.find(&text).filter(|_| !is_quoted), self.cluster.find(&text)) {
            (Some(index), _) => Ok(Term::Variable(index)),
            (_, Some(node)) => Ok(Term::Fixed(Data::Node(node))),
            _ if ["none", "nobody", "None"].contains(&&*text) && !is_quoted => Ok(Term::Fixed(Data::None)),
            _ if is_quoted && !has_field => Ok(Term::Fixed(Data::Word(text))),
            _ if may_be_a_word && !has_field => Ok(Term::Fixed(Data::Unquoted(text))),
            _ if &*text == "time" || text.starts_with(char::is_uppercase) && !has_field => {
                Err(about_the_past(&text, span))
            }
            _ => Err(self.unknown(&text, span)),
        }
    }

    fn unknown(&self, name: &Arc<str>, span: Range<usize>) -> Box<Problem> {
        let variables = self.variables.iter().map(|variable| &*variable.name.text).filter(|name| !name.is_empty());
        let known = variables.chain(self.cluster.names().iter().map(String::as_str));
        Problem::unknown("node or variable", name, span, known)
    }
}

fn about_the_past(word: &str, span: Range<usize>) -> Box<Problem> {
    Problem::new(format!("{word} is about the past of a run, and a state has no past"), span)
        .label("speak of a field or a message that remembers it")
}
