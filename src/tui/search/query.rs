//! Search queries: terms that an event must match, such as `kind:deliver node:n2 msg:Vote term>3 text~timeout`. They are combined like
//! [conditions](pessimist_condition), with `and`, `or`, `not` and parentheses. Between two terms, `and` can be left out.
//!
//! The trace answers most terms. It does not contain the contents of messages: these need a repeated run, so they are checked last.

use super::logic::{Combined, Logic};
use crate::timeline::words;
use pessimist_condition::Relation;
use pessimist_node::{EventId, FactKind, NodeId, RuleBox, SimSpan, SourceLine};
use pessimist_scenario::{line_in, nearest};
use pessimist_trace::{EventKind, Trace, Tree};

/// The fields that can be used before a colon.
const FIELDS: [&str; 7] = ["kind", "node", "msg", "from", "to", "fact", "fault"];

/// The fields that can be compared with a number.
const NUMBERS: [&str; 3] = ["term", "time", "event"];

/// The accepted forms, shown with a syntax error.
pub const FORMS: &str = "accepted: kind:deliver node:n2 msg:Vote from:n1 to:n3 fact:Voted fault:crash term>3 .field=5 time<1.25s event>=40 text~word word x=5 rule 3 main.py:88; and or not ( )";

#[derive(Clone, Debug, PartialEq)]
pub struct Query(Logic<Test>);

/// The empty query, which every event matches.
impl Default for Query {
    fn default() -> Self {
        Query(Logic::All(Vec::new()))
    }
}

#[derive(Clone, Debug, PartialEq)]
enum Test {
    Kind(EventKind),
    Node(NodeId),
    From(NodeId),
    To(NodeId),
    Message(String),
    Fact(FactKind),
    Fault(String),
    Text(String),
    Number(usize, Relation, f64),
    /// A field in the contents of a message.
    Field(String, Relation, String),
    /// The event starts a step that runs this line of a program.
    Line(SourceLine),
}

/// Compares two values: as numbers if both are numbers, otherwise as words, which can only be equal or not.
fn compares(relation: Relation, value: &str, wanted: &str) -> bool {
    match (value.parse::<f64>(), wanted.trim_end_matches('s').parse()) {
        (Ok(value), Ok(wanted)) => relation.holds(value, wanted),
        _ => match relation {
            Relation::Equal => value.eq_ignore_ascii_case(wanted),
            Relation::Unequal => !value.eq_ignore_ascii_case(wanted),
            _ => false,
        },
    }
}

/// Finds the first operator in a text; returns the text before it, the operator, and the text after it.
fn split(text: &str) -> Option<(&str, Relation, &str)> {
    let found = Relation::ALL.iter().filter_map(|(sign, relation)| Some((text.find(sign)?, sign, *relation)));
    let (at, sign, relation) = found.min_by_key(|(at, sign, _)| (*at, std::cmp::Reverse(sign.len())))?;
    Some((text[..at].trim(), relation, text[at + sign.len()..].trim()))
}

impl Query {
    /// Parses a query for a run whose handlers name the rules of these boxes. The error explains what is wrong.
    pub fn parse(text: &str, trace: &Trace, boxes: &[&RuleBox]) -> Result<Query, String> {
        let mut terms = Terms { words: with_rules_joined(words_of(text), boxes), next: 0, trace };
        if terms.words.is_empty() {
            return Ok(Query::default());
        }
        let logic = terms.any()?;
        match terms.words.get(terms.next) {
            None => Ok(Query(logic)),
            Some(word) => Err(format!("{word:?} does not fit here; {FORMS}")),
        }
    }

    pub fn is_empty(&self) -> bool {
        *self == Query::default()
    }

    /// Returns whether a term looks for a text.
    pub fn has_text(&self) -> bool {
        let mut has_text = false;
        self.0.each(&mut |test| has_text |= matches!(test, Test::Text(_)));
        has_text
    }

    /// Returns the lines of a program that it looks for.
    pub fn lines(&self) -> Vec<SourceLine> {
        let mut lines = Vec::new();
        self.0.each(&mut |test| lines.extend(if let Test::Line(line) = test { Some(line.clone()) } else { None }));
        lines
    }

    /// Returns whether an event matches; `None` if that depends on the contents of its message. `shown` has its texts in the picture,
    /// and those of the wanted lines that its step runs.
    pub fn holds(&self, trace: &Trace, id: EventId, shown: &[String]) -> Option<bool> {
        self.0.holds(&mut |test| test.holds(trace, id, shown))
    }

    /// Returns whether an event matches, given the contents of its message.
    pub fn holds_of_message(&self, trace: &Trace, id: EventId, shown: &[String], message: &Tree) -> bool {
        let mut holds =
            |test: &Test| Some(test.holds(trace, id, shown).unwrap_or_else(|| test.holds_of_message(message)));
        self.0.holds(&mut holds) == Some(true)
    }
}

/// Splits a line into words; a text in quotes is one word, and is never a field. Parentheses around words, and comparisons between spaces, are recognised.
fn words_of(text: &str) -> Vec<String> {
    let (mut words, mut word, mut quoted) = (Vec::new(), String::new(), false);
    for letter in text.chars() {
        match letter {
            '"' if !quoted && (word.is_empty() || word == "!") => {
                word.push_str("text~");
                quoted = true;
            }
            '"' => quoted = !quoted,
            ' ' if !quoted => words.push(std::mem::take(&mut word)),
            '(' if !quoted && (word.is_empty() || word == "!") => {
                words.extend([std::mem::take(&mut word).replace('!', "not"), "(".to_owned()]);
            }
            ')' if !quoted && !word.contains('(') => words.extend([std::mem::take(&mut word), ")".to_owned()]),
            letter => word.push(letter),
        }
    }
    words.push(word);
    words.retain(|word| !word.is_empty());
    let is_relation = |word: &str| Relation::ALL.iter().any(|(sign, _)| *sign == word);
    while let Some(index) = (1..words.len().saturating_sub(1)).find(|index| is_relation(&words[*index])) {
        let joined = words[index - 1..=index + 1].concat();
        words.splice(index - 1..=index + 1, [joined]);
    }
    words
}

/// Makes one term of `rule 3`, and of `log rule 3` if a box has this topic. As terms of their own, `3` and `log` would match any reason that
/// has them.
fn with_rules_joined(words: Vec<String>, boxes: &[&RuleBox]) -> Vec<String> {
    let is = |word: &str, wanted: &str| word.trim_start_matches('!').eq_ignore_ascii_case(wanted);
    let is_topic = |word: &mut String| boxes.iter().any(|rules| is(word, rules.topic));

    let mut joined: Vec<String> = Vec::new();
    for word in words {
        let is_number = word.trim_end_matches(',').parse::<usize>().is_ok();
        match joined.pop_if(|last| is_number && is(last, "rule")) {
            Some(rule) => {
                let parts: Vec<String> = joined.pop_if(is_topic).into_iter().chain([rule, word]).collect();
                joined.push(parts.join(" "));
            }
            None => joined.push(word),
        }
    }
    joined
}

/// The words of a query, read from the left.
struct Terms<'a> {
    words: Vec<String>,
    next: usize,
    trace: &'a Trace,
}

impl Combined for Terms<'_> {
    type Statement = Test;

    fn skip(&mut self, word: &str) -> bool {
        let is_it = self.words.get(self.next).is_some_and(|next| next == word);
        self.next += usize::from(is_it);
        is_it
    }

    fn has_next(&self) -> bool {
        self.words.get(self.next).is_some_and(|word| word != "or" && word != ")")
    }

    fn close(&mut self) -> Result<(), String> {
        if self.skip(")") { Ok(()) } else { Err(format!("a parenthesis is not closed; {FORMS}")) }
    }

    fn statement(&mut self) -> Result<Logic<Test>, String> {
        let word = self.words.get(self.next).ok_or_else(|| format!("expected a term, found the end; {FORMS}"))?;
        self.next += 1;
        let (is_negative, word) = match word.strip_prefix('!') {
            Some(rest) if !rest.is_empty() => (true, rest),
            _ => (false, word.as_str()),
        };
        // `kind = deliver` means the same as `kind:deliver`.
        let (is_unequal, test) = match split(word) {
            Some((field, relation @ (Relation::Equal | Relation::Unequal), value)) if FIELDS.contains(&field) => {
                (relation == Relation::Unequal, Test::named(field, value, self.trace)?)
            }
            _ => (false, Test::parse(word, self.trace)?),
        };
        let test = Logic::Is(test);
        Ok(if is_negative != is_unequal { Logic::Not(Box::new(test)) } else { test })
    }
}

impl Test {
    fn parse(word: &str, trace: &Trace) -> Result<Test, String> {
        if let Some(text) = word.strip_prefix("text~") {
            return Ok(Test::Text(text.to_lowercase()));
        }
        if let Some(line) = line_in(word) {
            return Ok(Test::Line(line));
        }
        if let Some((field, value)) = word.split_once(':') {
            return Test::named(field, value, trace);
        }
        match split(word) {
            Some((field, relation, value)) if field.len() > 1 && field.starts_with('.') => {
                Ok(Test::Field(field[1..].to_owned(), relation, value.to_owned()))
            }
            Some((key, Relation::Equal, value)) if is_key(key, trace) => {
                Ok(Test::Text(format!("{key}={value}").to_lowercase()))
            }
            Some((field, relation, value)) if !field.is_empty() => {
                let index = NUMBERS.iter().position(|known| *known == field);
                let index = index.ok_or_else(|| unknown("field", field, NUMBERS.iter().copied()))?;
                let number = match index {
                    1 => seconds(value),
                    2 => value.trim_start_matches('e').parse().ok(),
                    _ => value.parse().ok(),
                };
                let number =
                    number.ok_or_else(|| format!("expected a number for {field}, found {value:?}; {FORMS}"))?;
                Ok(Test::Number(index, relation, number))
            }
            _ => Ok(Test::Text(word.to_lowercase())),
        }
    }

    fn named(field: &str, value: &str, trace: &Trace) -> Result<Test, String> {
        let cluster = trace.cluster();
        let node = |value: &str| {
            cluster.find(value).ok_or_else(|| unknown("node", value, cluster.names().iter().map(String::as_str)))
        };
        match field {
            "kind" => {
                let kind = EventKind::ALL.into_iter().find(|kind| kind.name() == value);
                kind.map(Test::Kind)
                    .ok_or_else(|| unknown("kind", value, EventKind::ALL.iter().map(|kind| kind.name())))
            }
            "node" => node(value).map(Test::Node),
            "from" => node(value).map(Test::From),
            "to" => node(value).map(Test::To),
            "msg" => {
                let known = trace.names().iter().copied().find(|name| name.eq_ignore_ascii_case(value));
                let known = known.ok_or_else(|| unknown("message", value, trace.names().iter().copied()))?;
                Ok(Test::Message(known.to_owned()))
            }
            "fact" => {
                let kind = FactKind::ALL.iter().find(|kind| kind.name().eq_ignore_ascii_case(value));
                kind.map(|kind| Test::Fact(*kind))
                    .ok_or_else(|| unknown("fact", value, FactKind::ALL.iter().map(|kind| kind.name())))
            }
            "fault" => Ok(Test::Fault(value.to_lowercase())),
            _ => Err(unknown("field", field, FIELDS.into_iter().chain(["text"]))),
        }
    }

    /// Returns whether an event passes the test; `None` if that depends on the contents of its message.
    fn holds(&self, trace: &Trace, id: EventId, shown: &[String]) -> Option<bool> {
        let kind = trace.record(id).kind();
        // The sender and the receiver of a message. For a lost message, the receiver comes from the event that sent it.
        let ends = match kind {
            EventKind::Send => (trace.node(id), trace.peer(id)),
            EventKind::Deliver => (trace.peer(id), trace.node(id)),
            EventKind::Lost => (trace.peer(id), trace.record(id).cause().and_then(|send| trace.peer(send))),
            _ => (None, None),
        };
        let is_message = ends.0.is_some();
        Some(match self {
            Test::Kind(wanted) => kind == *wanted,
            Test::Node(node) => {
                trace.node(id) == Some(*node)
                    || trace.fault(id).is_some_and(|record| record.fault.node() == Some(*node))
            }
            Test::From(node) => ends.0 == Some(*node),
            Test::To(node) => ends.1 == Some(*node),
            Test::Message(name) => is_message && trace.name(id) == name,
            Test::Fact(wanted) => trace.fact(id).is_some_and(|fact| fact.kind() == *wanted),
            Test::Fault(word) => trace
                .fault(id)
                .is_some_and(|record| record.fault.describe(trace.cluster()).to_lowercase().contains(word)),
            Test::Text(text) => words::holds(trace, id, shown, text),
            Test::Line(line) => shown.contains(&line.to_string()),
            Test::Number(0, ..) | Test::Field(..) if is_message => return None,
            Test::Field(..) => false,
            Test::Number(0, relation, number) => {
                trace.fact(id).and_then(|fact| fact.term()).is_some_and(|term| relation.holds(term as f64, *number))
            }
            Test::Number(1, relation, number) => relation.holds(trace.record(id).time().0 as f64 / 1e9, *number),
            Test::Number(_, relation, number) => relation.holds(f64::from(id.0), *number),
        })
    }

    /// Returns whether the contents of a message pass the test.
    fn holds_of_message(&self, message: &Tree) -> bool {
        match self {
            Test::Field(name, relation, wanted) => {
                message.named(name).is_some_and(|value| compares(*relation, &value, wanted))
            }
            Test::Number(_, relation, number) => {
                let term = message.named("term").and_then(|term| term.parse().ok());
                term.is_some_and(|term: f64| relation.holds(term, *number))
            }
            _ => false,
        }
    }
}

/// Returns whether the word before `=` is a key, as in the write `x=5`, and not a field or a misspelling of one.
fn is_key(word: &str, trace: &Trace) -> bool {
    if word.is_empty() || NUMBERS.contains(&word) {
        return false;
    }

    let mut used = trace.operations().iter().flat_map(|record| record.operation.op.keys());
    nearest(word, NUMBERS.iter().copied()).is_none() || used.any(|key| *key == *word)
}

/// Parses `1.25s`, `250ms` or a number of seconds.
fn seconds(text: &str) -> Option<f64> {
    text.parse().ok().or_else(|| text.parse::<SimSpan>().ok().map(|span| span.0 as f64 / 1e9))
}

fn unknown<'a>(what: &str, word: &str, known: impl Iterator<Item = &'a str> + Clone) -> String {
    match nearest(word, known.clone()) {
        Some(nearest) => format!("no {what} is called {word:?}; nearest: {nearest}"),
        None => format!("no {what} is called {word:?}; accepted: {}", known.take(12).collect::<Vec<_>>().join(" ")),
    }
}

/// Returns the possible completions of a line's last word.
pub fn completions(text: &str, trace: &Trace) -> Vec<String> {
    let last = text.rsplit(' ').next().unwrap_or_default().trim_start_matches('!');
    let nodes = || trace.cluster().names().iter().map(String::as_str).collect::<Vec<_>>();
    let (head, known, begun) = match last.split_once(':') {
        None => {
            let fields = FIELDS.iter().map(|field| format!("{field}:"));
            let all = fields.chain(["term>", "time>", "event>", "text~"].map(str::to_owned));
            return all.filter(|field| field.starts_with(last)).collect();
        }
        Some(("kind", begun)) => ("kind", EventKind::ALL.iter().map(|kind| kind.name()).collect(), begun),
        Some((field @ ("node" | "from" | "to"), begun)) => (field, nodes(), begun),
        Some(("msg", begun)) => ("msg", trace.names().to_vec(), begun),
        Some(("fact", begun)) => ("fact", FactKind::ALL.iter().map(|kind| kind.name()).collect(), begun),
        Some(("fault", begun)) => ("fault", vec!["crash", "restart", "pause", "cut", "heal", "clock", "disk"], begun),
        Some(_) => return Vec::new(),
    };
    let begun = begun.to_lowercase();
    let fits = known.into_iter().filter(|name| name.to_lowercase().starts_with(&begun));
    fits.map(|name| format!("{head}:{name}")).collect()
}

/// Completes the last word of a line up to the longest prefix that all candidates share.
pub fn completed(text: &str, candidates: &[String]) -> String {
    let Some(first) = candidates.first() else { return text.to_owned() };
    let is_shared = |length: &usize| {
        candidates.iter().all(|other| other.is_char_boundary(*length) && other.starts_with(&first[..*length]))
    };
    let shared =
        (0..=first.len()).filter(|length| first.is_char_boundary(*length)).filter(is_shared).max().unwrap_or(0);
    let start = text.rfind(' ').map_or(0, |blank| blank + 1);
    let start = start + usize::from(text[start..].starts_with('!'));
    let end = if candidates.len() == 1 && !first.ends_with([':', '>', '~']) { " " } else { "" };
    format!("{}{}{end}", &text[..start], &first[..shared])
}
