//! Parses conditions. This file reads statements, `operands.rs` the values in them, and `words.rs` decides what a bare word means.

mod operands;
mod tokens;
mod words;

use crate::evidence::Requirement;
use crate::known::Subject;
use crate::syntax::{Comparison, Name, Operand, Over, Quantified, Quantifier, Roles, Statement, Term, Variable};
use crate::{Condition, Data, Problem, Relation};
use pessimist_node::Cluster;
use std::ops::Range;
use tokens::TokenKind::{Quoted, Sign, Word};
use tokens::{Token, TokenKind, tokens};

/// The accepted forms, shown with a syntax error.
const FORMS: &str = "anna + ben = 100   n2.role = leader   count(Decided) = 2   each a: if .. then ..   \
                     never a, b: ..   some Vote m: m.to = n1   and or not";

const KEYWORDS: [&str; 11] = ["each", "never", "some", "most", "if", "then", "and", "or", "not", "in", "sent"];

const QUANTIFIERS: [(&str, Quantifier); 4] = [
    ("each", Quantifier::Each),
    ("never", Quantifier::Never),
    ("some", Quantifier::Some),
    ("most", Quantifier::Most),
];

/// Maximum depth of statements and values inside each other: our choice. All recursive functions on conditions rely on this limit.
const MOST_NESTED: usize = 200;

/// Maximum number of variables around a statement. The work grows exponentially with it.
const MOST_VARIABLES: usize = 6;

type Parsed<T> = Result<T, Box<Problem>>;

/// The names that a condition can use.
#[derive(Clone, Debug)]
pub struct Names<'a> {
    pub cluster: &'a Cluster,
    /// The keys that have a value at some time; `None` accepts any name.
    pub keys: Option<Vec<String>>,
    /// The labels of faults and operations; `None` accepts any name.
    pub labels: Option<Vec<String>>,
    pub measures: Vec<&'static str>,
}

impl Condition {
    pub fn parse(text: &str, names: &Names<'_>) -> Parsed<Condition> {
        if let Some(function) = Condition::function(text) {
            return Ok(function);
        }

        let mut parser = Parser::new(text, names)?;
        let statement = parser.any()?;
        if parser.peek(0).is_some() {
            return Err(parser.missing("and, or, or the end"));
        }
        Ok(Condition { statement, ..parser.condition })
    }

    /// Parses a single number, such as `nodes(Delivered)`. It is followed through a run as the condition that it is not negative.
    pub fn parse_count(text: &str, names: &Names<'_>) -> Parsed<Condition> {
        let mut parser = Parser::new(text, names)?;
        let count = parser.sum()?;
        if parser.peek(0).is_some() || parser.shorthand.is_some() || parser.is_time(&count) {
            let problem = Problem::new(format!("expected a count, found {:?}", text.trim()), 0..text.len());
            return Err(problem.label("such as  nodes(Delivered)  or  length(n1.log)"));
        }

        let zero = Operand { term: Term::Fixed(Data::whole(0)), span: 0..0 };
        let statement = parser.compare(count, Some(Relation::MoreOrEqual), zero, 0..text.len());
        Ok(Condition { statement, ..parser.condition })
    }

    /// Parses a condition of a proof. A proof is about single states, so it cannot use anything that only the past of a run shows.
    pub fn parse_for_proof(text: &str, cluster: &Cluster) -> Parsed<Condition> {
        let condition = Condition::parse(text, &Names { cluster, keys: None, labels: None, measures: Vec::new() })?;
        if condition.is_function {
            let message =
                format!("expected a comparison, found only {:?}; a proof cannot use a function", text.trim());
            return Err(
                Problem::new(message, 0..text.len()).label("write it as text: see  pessimist help conditions")
            );
        }

        let since = condition.starts.iter().map(|(label, operand)| (None, operand.span.start..label.span.end));
        let mut past = condition.subjects.iter().map(|(subject, span)| (Some(subject), span.clone())).chain(since);
        match past.next() {
            None => Ok(condition.without_node_facts()),
            Some((Some(Subject::Key(name)), span)) if name.starts_with(char::is_lowercase) => {
                let problem = Problem::unknown("node or variable", name, span, cluster.names());
                Err(problem.label("a proof cannot use the value of a key"))
            }
            Some((_, span)) => {
                let message = format!("a proof cannot use {}, because a state has no past", &text[span.clone()]);
                Err(Problem::new(message, span).label("speak of a field or a message that remembers it"))
            }
        }
    }

    /// Returns the condition that a function of the protocol judges, if the text is a single name.
    pub fn function(text: &str) -> Option<Condition> {
        let name = text.trim();
        let is_name =
            name.starts_with(|it: char| !it.is_numeric()) && name.chars().all(|it| it.is_alphanumeric() || it == '_');
        is_name.then(|| Condition { is_function: true, beyond_facts: Some(0..name.len()), ..Condition::empty(name) })
    }

    fn empty(text: &str) -> Condition {
        Condition {
            text: text.into(),
            statement: Statement::All(Vec::new()),
            is_function: false,
            subjects: Vec::new(),
            starts: Vec::new(),
            fields: Vec::new(),
            node_facts: Vec::new(),
            beyond_facts: None,
            roles: Roles::Unused,
            requirements: Vec::new(),
        }
    }
}

struct Parser<'a> {
    text: &'a str,
    names: &'a Names<'a>,
    tokens: Vec<Token<'a>>,
    next: usize,
    depth: usize,
    /// The variables around the present statement.
    variables: Vec<Variable>,
    /// The quantifier that `any.` or `each.` has given to the present comparison, and the position of its variable.
    shorthand: Option<(Quantifier, usize)>,
    /// The result so far, without its statement.
    condition: Condition,
}

impl<'a> Parser<'a> {
    fn new(text: &'a str, names: &'a Names<'a>) -> Parsed<Self> {
        let (tokens, condition) = (tokens(text, 0)?, Condition::empty(text));
        Ok(Parser { text, names, tokens, next: 0, depth: 0, variables: Vec::new(), shorthand: None, condition })
    }
}

// Tokens.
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

    /// Returns the position of the next token, or the end of the text.
    fn here(&self) -> Range<usize> {
        let end = self.text.trim_end().len();
        self.tokens.get(self.next).map_or(end..end, |token| token.span.clone())
    }

    /// Returns the position from the byte `start` to the end of the last token that was read.
    fn span_from(&self, start: usize) -> Range<usize> {
        start..self.tokens[self.next - 1].span.end
    }

    fn missing(&self, what: &str) -> Box<Problem> {
        let found = self.peek(0).map_or("the end".to_owned(), |_| format!("{:?}", &self.text[self.here()]));
        Problem::new(format!("expected {what}, found {found}"), self.here()).accepted(FORMS)
    }

    /// Reads a name, with or without quotes. `what` describes it for the error.
    fn name(&mut self, what: &str) -> Parsed<Name> {
        let Some(&(Word(text) | Quoted(text))) = self.peek(0) else { return Err(self.missing(what)) };
        let span = self.here();
        self.next += 1;
        Ok(Name { text: text.into(), span })
    }

    /// Ends the next word at its first colon. A key can have a colon, so only the parser knows where one is a sign.
    fn split_at_colon(&mut self) -> Parsed<()> {
        let Some(&Word(word)) = self.peek(0) else { return Ok(()) };
        let Some((name, _)) = word.split_once(':') else { return Ok(()) };

        let start = self.here().start;
        self.tokens.truncate(self.next);
        self.tokens.push(Token { kind: Word(name), span: start..start + name.len() });
        self.tokens.extend(tokens(self.text, start + name.len())?);
        Ok(())
    }

    /// Returns whether a word that is no keyword comes next.
    fn is_at_plain_word(&self, ahead: usize) -> bool {
        matches!(self.peek(ahead), Some(Word(word)) if !KEYWORDS.contains(word))
    }

    /// Returns whether a statement ends before the token that is this far ahead.
    fn ends_before(&self, ahead: usize) -> bool {
        matches!(self.peek(ahead), None | Some(Sign(')') | Word("and" | "or" | "then")))
    }

    /// Goes one level deeper. The caller restores `depth`.
    fn descend(&mut self) -> Parsed<()> {
        if self.depth > MOST_NESTED {
            let message = format!("the parts of this condition are nested more than {MOST_NESTED} deep");
            return Err(Problem::new(message, self.here()));
        }
        self.depth += 1;
        Ok(())
    }

    /// Adds a requirement, and returns its number.
    fn require(&mut self, requirement: Requirement) -> usize {
        self.condition.requirements.push(requirement);
        self.condition.requirements.len() - 1
    }
}

// Statements.
impl Parser<'_> {
    fn any(&mut self) -> Parsed<Statement> {
        let mut parts = vec![self.all()?];
        while self.skip(Word("or")) {
            parts.push(self.all()?);
        }
        Ok(if parts.len() == 1 { parts.remove(0) } else { Statement::Any(parts) })
    }

    fn all(&mut self) -> Parsed<Statement> {
        let mut parts = vec![self.nested()?];
        while self.skip(Word("and")) {
            parts.push(self.nested()?);
        }
        Ok(if parts.len() == 1 { parts.remove(0) } else { Statement::All(parts) })
    }

    fn nested(&mut self) -> Parsed<Statement> {
        let outer = self.depth;
        self.descend()?;
        let statement = self.one();
        self.depth = outer;
        statement
    }

    /// Parses a statement without `and` or `or` around it. A quantifier and `then` reach as far to the right as they can.
    fn one(&mut self) -> Parsed<Statement> {
        // A key can be called `most` or `sent`, so the token after such a word decides.
        let is_before_name = matches!(self.peek(1), Some(Word(_) | Quoted(_)));
        let quantifier = QUANTIFIERS.iter().find(|(word, _)| self.peek(0) == Some(&Word(word)));
        if let Some((_, quantifier)) = quantifier.filter(|_| is_before_name) {
            return self.quantified(*quantifier);
        }
        if self.peek(1) == Some(&Sign('(')) && self.skip(Word("sent")) {
            return self.sent();
        }

        if self.skip(Word("not")) || self.skip(Sign('!')) {
            return Ok(self.nested()?.negated());
        }
        if self.skip(Word("if")) {
            return self.implication();
        }
        if self.skip(Sign('(')) {
            let statement = self.any()?;
            self.expect(Sign(')'), "')'")?;
            return Ok(statement);
        }
        self.comparison_with_shorthand()
    }

    fn implication(&mut self) -> Parsed<Statement> {
        let start = self.here().start;
        let premise = self.any()?;
        let requirement = self.require(Requirement::Premise(self.span_from(start)));
        self.expect(Word("then"), "then")?;
        Ok(Statement::If(Box::new(premise), Box::new(self.any()?), requirement))
    }

    fn quantified(&mut self, quantifier: Quantifier) -> Parsed<Statement> {
        self.next += 1;
        let (outer, start) = (self.variables.len(), self.here().start);
        self.variable(outer)?;
        while self.skip(Sign(',')) {
            self.variable(outer)?;
        }

        let span = self.span_from(start);
        let has_messages = !self.variables[outer..].iter().all(Variable::is_node);
        if quantifier == Quantifier::Most && (has_messages || self.variables.len() > outer + 1) {
            return Err(Problem::new("most takes one variable for nodes", span).label("such as  most a: .."));
        }
        let is_about_each_message = quantifier == Quantifier::Each && has_messages;
        let requirement = is_about_each_message.then(|| self.require(Requirement::Messages(span)));

        // Without a statement, `never Token m, Token n` says that there are no two such messages.
        let body = if self.ends_before(0) && matches!(quantifier, Quantifier::Never | Quantifier::Some) {
            Statement::All(Vec::new())
        } else {
            self.expect(Sign(':'), "':' and a statement")?;
            self.any()?
        };
        Ok(self.close(quantifier, outer, body, requirement))
    }

    /// Ends the scope of the variables from the position `outer` on, and returns their quantifier.
    fn close(
        &mut self,
        quantifier: Quantifier,
        outer: usize,
        body: Statement,
        requirement: Option<usize>,
    ) -> Statement {
        let variables = self.variables.split_off(outer);
        Statement::Quantified(Box::new(Quantified { quantifier, variables, body, requirement }))
    }

    /// Parses `a`, `replica a`, `Vote m` or `sent Vote m`. The variables of this quantifier begin at the position `outer`.
    fn variable(&mut self, outer: usize) -> Parsed<()> {
        let cluster = self.names.cluster;
        let is_sent = self.skip(Word("sent"));
        self.split_at_colon()?;
        let first = self.name("a variable such as a, or a kind of message and a variable such as Vote m")?;
        self.split_at_colon()?;

        let is_kind = first.text.starts_with(char::is_uppercase);
        let has_second = self.is_at_plain_word(0) && self.peek(1) != Some(&Sign('.'));
        let group = cluster.group(&first.text);
        if !(has_second || is_sent || is_kind || !group.is_empty()) {
            // In `each replica a, b`, both are replicas.
            let before = self.variables[outer..].last().filter(|variable| variable.is_node());
            let over = before.map_or_else(|| Over::Nodes(cluster.ids().collect()), |variable| variable.over.clone());
            return self.declare(first, over);
        }

        let over = match group {
            _ if is_sent => Over::Sent(first),
            [] if is_kind => Over::OnTheirWay(first),
            [] => {
                let groups = cluster.groups().iter().map(|group| group.name.as_str());
                return Err(Problem::unknown("group", &first.text, first.span, groups));
            }
            members => Over::Nodes(members.into()),
        };
        let name = self.name("a variable after it, such as m")?;
        self.declare(name, over)
    }

    fn declare(&mut self, name: Name, over: Over) -> Parsed<()> {
        let is_declared = self.find_variable(&name.text).is_some();
        if is_declared || self.names.cluster.find(&name.text).is_some() {
            let what = if is_declared { "another variable" } else { "a node" };
            let problem = Problem::new(format!("{:?} is the name of {what}", name.text), name.span);
            return Err(problem.label("choose another name"));
        }
        if self.variables.len() == MOST_VARIABLES {
            return Err(Problem::new(format!("at most {MOST_VARIABLES} variables can be in use at once"), name.span));
        }

        if let Over::OnTheirWay(kind) | Over::Sent(kind) = &over {
            self.condition.beyond_facts.get_or_insert(kind.span.clone());
        }
        self.variables.push(Variable { name, over });
        Ok(())
    }

    fn find_variable(&self, name: &str) -> Option<usize> {
        self.variables.iter().position(|variable| !name.is_empty() && *variable.name.text == *name)
    }

    /// Parses `(Vote, from: a, term: 2)`, which means `some sent Vote m: m.from = a and m.term = 2`.
    fn sent(&mut self) -> Parsed<Statement> {
        self.next += 1;
        let kind = self.name("a kind of message")?;
        let index = self.variables.len();
        self.declare(Name { text: "".into(), span: kind.span.clone() }, Over::Sent(kind.clone()))?;

        let mut parts = Vec::new();
        while self.skip(Sign(',')) {
            self.split_at_colon()?;
            let name = self.name("a field, such as from")?;
            let message = Operand { term: Term::Variable(index), span: kind.span.clone() };
            let field = Operand { span: name.span.clone(), term: Term::Field(Box::new(message), name) };
            self.expect(Sign(':'), "':' and a value")?;
            parts.push(self.compare_with_next(&field, Relation::Equal)?);
        }
        self.expect(Sign(')'), "',' or ')'")?;

        let body = self.apply_shorthand(Statement::All(parts));
        Ok(self.close(Quantifier::Some, index, body, None))
    }

    fn comparison_with_shorthand(&mut self) -> Parsed<Statement> {
        let comparison = self.comparison()?;
        Ok(self.apply_shorthand(comparison))
    }

    /// Turns `any.term >= 3` into `some a: a.term >= 3`, and likewise for `each.term`.
    fn apply_shorthand(&mut self, body: Statement) -> Statement {
        match self.shorthand.take() {
            Some((quantifier, outer)) => self.close(quantifier, outer, body, None),
            None => body,
        }
    }

    fn comparison(&mut self) -> Parsed<Statement> {
        let left = self.left_side()?;
        let start = left.span.start;

        let is_negated = self.peek(1) == Some(&Word("in")) && self.skip(Word("not"));
        if self.skip(Word("in")) {
            let list = self.sum()?;
            let is_in = self.compare(left, None, list, self.span_from(start));
            return Ok(if is_negated { is_in.negated() } else { is_in });
        }

        let Some(&TokenKind::Relation(relation)) = self.peek(0) else { return self.flag(left) };
        self.next += 1;
        let mut parts = vec![self.compare_with_next(&left, relation)?];
        while !relation.is_order() && self.has_alternative() {
            self.next += 1;
            parts.push(self.compare_with_next(&left, relation)?);
        }
        Ok(match relation {
            _ if parts.len() == 1 => parts.remove(0),
            Relation::Unequal => Statement::All(parts),
            _ => Statement::Any(parts),
        })
    }

    /// Returns the statement that a field which stands alone is true.
    fn flag(&mut self, field: Operand) -> Parsed<Statement> {
        if !matches!(field.term, Term::Field(..) | Term::Entry(..)) {
            let problem = self.missing("a comparison such as  = 100");
            let is_closed = self.peek(0) == Some(&Sign(')'));
            return Err(if is_closed { problem.label("parentheses group conditions, not sums") } else { problem });
        }

        let span = field.span.clone();
        let is_true = Operand { term: Term::Fixed(Data::flag(true)), span: span.clone() };
        Ok(self.compare(field, Some(Relation::Equal), is_true, span))
    }

    /// Returns whether `or` and a single value follow, as in `a.state = prepared or committed`.
    fn has_alternative(&self) -> bool {
        let is_value = self.is_at_plain_word(1) || matches!(self.peek(1), Some(TokenKind::Number(_) | Quoted(_)));
        self.peek(0) == Some(&Word("or")) && is_value && self.ends_before(2)
    }

    fn compare_with_next(&mut self, left: &Operand, relation: Relation) -> Parsed<Statement> {
        let right = self.right_side(left, relation)?;
        let span = self.span_from(left.span.start);
        Ok(self.compare(left.clone(), Some(relation), right, span))
    }

    /// Builds the comparison at `span`, with its requirements.
    fn compare(
        &mut self,
        mut left: Operand,
        relation: Option<Relation>,
        mut right: Operand,
        span: Range<usize>,
    ) -> Statement {
        // Zero is the same in every unit, so it needs none.
        let has_time = self.is_time(&left) || self.is_time(&right);
        for side in [&mut left, &mut right] {
            if has_time && side.term == Term::Fixed(Data::whole(0)) {
                side.term = Term::Fixed(Data::Time(0));
            }
        }
        self.note_role(&left, &right);
        self.note_role(&right, &left);

        let first = self.require(Requirement::Values { span: span.clone(), has_time });
        self.require(Requirement::OneType { span, has_time });
        self.require_counted_facts(&left, relation, &right);
        self.require_counted_facts(&right, relation, &left);

        let requirements = first..self.condition.requirements.len();
        Statement::Compare(Box::new(Comparison { left, relation, right, requirements }))
    }

    /// If a side only counts facts, requires that one of them is declared at some time. Otherwise a program that declares nothing
    /// would meet every upper limit.
    fn require_counted_facts(&mut self, side: &Operand, relation: Option<Relation>, other: &Operand) {
        let mut counted = Vec::new();
        for input in side.inputs() {
            match self.subject_of(input) {
                Some(Subject::Facts(facts)) if !facts.summary.is_time() => counted.push(facts.of_all_nodes()),
                _ => return,
            }
        }

        // `count(..) = 0` says that there is no such fact. Only the text of a note can then be misspelt.
        let is_denial = relation == Some(Relation::Equal) && other.term == Term::Fixed(Data::whole(0));
        if is_denial {
            counted.retain(|facts| facts.words.is_some());
        }
        if !counted.is_empty() {
            self.require(Requirement::Declared { counted, is_denial });
        }
    }
}
