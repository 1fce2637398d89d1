//! Builds the tree from tokens, and explains what is wrong with a text that is no tree.

use super::{Body, Field, Kind, Node};
use crate::text::diagnostic::{Checked, Mistake, Span};
use crate::text::lexer::{Lexer, Token};
use crate::text::number::{decimal, decimal_comma};
use pessimist_node::SortedMap;

/// Maximum nesting depth of brackets. Scenarios need about ten. Recursive functions on trees rely on this limit.
pub const MAX_DEPTH: usize = 128;

/// Parses a text that contains exactly one value.
pub fn parse(text: &str) -> Checked<Node> {
    let mut parser = Parser { lexer: Lexer::new(text), open: vec![] };
    skip_attributes(&mut parser.lexer)?;
    let node = parser.value()?;
    let (token, span) = parser.lexer.take()?;
    match token {
        Token::End => Ok(node),
        Token::Close(bracket) => Err(Mistake::says(format!("{bracket:?} has no opening bracket")).at(span)),
        _ => Err(Mistake::says("unexpected text after the end of the value")
            .at(span)
            .related(node.head(), "the value")),
    }
}

struct Parser<'a> {
    lexer: Lexer<'a>,
    /// The open brackets, the innermost last.
    open: Vec<(char, Span)>,
}

/// The contents of a pair of brackets, for messages.
#[derive(Clone, Copy)]
enum Inside {
    Values,
    Fields,
    List,
    Map,
}

impl Parser<'_> {
    fn value(&mut self) -> Checked<Node> {
        let (token, span) = self.lexer.take()?;
        let start = span.start;
        let kind = match token {
            Token::Text(text) => Kind::Text(text),
            Token::Number(number) => Kind::Number(number),
            Token::Word(word) if self.lexer.peek()?.0 == Token::Open('(') => {
                let (_, open) = self.lexer.take()?;
                let body = self.body(open)?;
                reserved(&word, Some(&body)).map_err(|mistake| mistake.at(span))?;
                Kind::Word(word, Some(body))
            }
            Token::Word(word) if self.lexer.peek()?.0 == Token::Open('{') => {
                let (_, open) = self.lexer.take()?;
                let mistake = Mistake::says(format!("{word} needs ( ) around its values, not {{ }}")).at(open);
                return Err(mistake.label("write ("));
            }
            Token::Word(word) => match decimal(&word) {
                // `inf` and `NaN` are numbers.
                Some(number) => Kind::Number(number),
                None => {
                    reserved(&word, None).map_err(|mistake| mistake.at(span))?;
                    Kind::Word(word, None)
                }
            },
            Token::Open('(') => Kind::Record(self.body(span)?),
            Token::Open('[') => Kind::List(self.list(span)?),
            Token::Open(_) => Kind::Map(self.map(span)?),
            Token::End => return Err(self.ended(span)),
            Token::Comma | Token::Colon | Token::Close(_) => {
                let mistake = Mistake::says(format!("a value is missing before {:?}", token.sign())).at(span);
                return Err(self.opened(mistake, "opened here"));
            }
        };
        Ok(Node { span: start..self.lexer.last_end(), kind })
    }

    fn enter(&mut self, bracket: char, span: Span) -> Checked<()> {
        if self.open.len() == MAX_DEPTH {
            let message = format!("brackets are nested more than {MAX_DEPTH} deep");
            return Err(Mistake::says(message).at(span));
        }
        self.open.push((bracket, span));
        Ok(())
    }

    fn body(&mut self, open: Span) -> Checked<Body> {
        self.enter('(', open)?;
        let named = match &self.lexer.peek()?.0 {
            // A lower-case word before another value can only be a field's name without its colon.
            Token::Word(word) if word.starts_with(|c: char| c.is_ascii_lowercase()) => {
                let second = self.lexer.peek_second()?;
                matches!(second, Token::Colon | Token::Text(_) | Token::Number(_) | Token::Word(_))
            }
            Token::Word(_) => self.lexer.peek_second()? == Token::Colon,
            _ => false,
        };
        if !named {
            return self.items(Inside::Values, Self::value).map(Body::Values);
        }
        let fields = self.items(Inside::Fields, Self::one_field)?;
        let names = fields.iter().map(|field| (field.name.as_str(), &field.name_span));
        unique(names)?;
        Ok(Body::Fields(fields))
    }

    fn one_field(&mut self) -> Checked<Field> {
        let last = self.lexer.last();
        let (token, name_span) = self.lexer.take()?;
        let name = match token {
            Token::Word(name) => name,
            Token::End => return Err(self.ended(name_span)),
            Token::Text(text) => {
                let mistake = Mistake::says("a field's name has no quotes").at(name_span);
                return Err(mistake.label(format!("write {text}")));
            }
            Token::Open('(') => {
                let comma = last.end.saturating_sub(1)..last.end;
                let mistake = Mistake::says("a closing bracket is missing").at(comma).label("write ) before this");
                return Err(self.opened(mistake, "opened here"));
            }
            other => {
                if let Token::Number(fraction) = &other
                    && let Some(mistake) = decimal_comma(self.lexer.before(last.start), (fraction, name_span.clone()))
                {
                    return Err(mistake);
                }
                let mistake = Mistake::says("expected a field such as  at: \"1s\"").at(name_span);
                return Err(self.opened(mistake, "every value in this bracket has a name"));
            }
        };
        if self.lexer.peek()?.0 != Token::Colon {
            let mistake = Mistake::says(format!("a colon is missing after {name}"));
            let at = name_span.end..name_span.end;
            return Err(self.opened(mistake.at(at), "every value in this bracket has a name"));
        }
        self.lexer.take()?;
        Ok(Field { name, name_span, value: self.value()? })
    }

    fn list(&mut self, open: Span) -> Checked<Vec<Node>> {
        self.enter('[', open)?;
        self.items(Inside::List, Self::value)
    }

    fn map(&mut self, open: Span) -> Checked<Vec<(Node, Node)>> {
        self.enter('{', open)?;
        let pairs = self.items(Inside::Map, |parser| {
            let key = parser.value()?;
            if parser.lexer.peek()?.0 != Token::Colon {
                let at = key.span.end..key.span.end;
                return Err(parser.opened(Mistake::says("a colon is missing here").at(at), "in this map"));
            }
            parser.lexer.take()?;
            Ok((key, parser.value()?))
        })?;
        let keys: Vec<(String, &Span)> = pairs.iter().map(|(key, _)| (key.canonical(), &key.span)).collect();
        unique(keys.iter().map(|(key, span)| (key.as_str(), *span)))?;
        Ok(pairs)
    }

    /// Parses items that are separated by commas, up to the closing bracket.
    fn items<T>(&mut self, inside: Inside, item: impl Fn(&mut Self) -> Checked<T>) -> Checked<Vec<T>> {
        let mut items = vec![];
        loop {
            if self.closes()? {
                return Ok(items);
            }
            items.push(item(self)?);
            let (last, end) = (self.lexer.last(), self.lexer.last_end());
            let (token, span) = self.lexer.peek()?.clone();
            match token {
                Token::Word(_) | Token::Text(_) if span.start == end && self.lexer.ends_text(&last) => {
                    let mistake = Mistake::says("unexpected text directly after this string").at(last);
                    return Err(mistake.label("is a quotation mark missing?"));
                }
                Token::Comma => drop(self.lexer.take()?),
                Token::Close(_) => {}
                Token::End => return Err(self.ended(span)),
                Token::Colon => return Err(self.stray_colon(inside, span)),
                _ => return Err(Mistake::says("a comma is missing here").at(end..end).label("write ,")),
            }
        }
    }

    /// Returns whether the next token closes the innermost bracket, and takes that token.
    fn closes(&mut self) -> Checked<bool> {
        let (Token::Close(found), span) = self.lexer.peek()?.clone() else { return Ok(false) };
        let Some((open, open_span)) = self.open.pop() else { return Ok(false) };
        self.lexer.take()?;
        if found == closing(open) {
            return Ok(true);
        }
        let mistake = Mistake::says(format!("{found:?} cannot close {open:?}")).at(span);
        Err(mistake.label(format!("expected {} first", closing(open))).related(open_span, "opened here"))
    }

    fn stray_colon(&self, inside: Inside, span: Span) -> Box<Mistake> {
        let (message, opened) = match inside {
            Inside::Values => {
                ("some values here have a name and some have none", "name all or none; is its ) missing?")
            }
            Inside::List => ("a list cannot contain a named field", "opened here; is its ] missing?"),
            Inside::Fields | Inside::Map => ("unexpected second colon", "opened here"),
        };
        self.opened(Mistake::says(message).at(span), opened)
    }

    fn opened(&self, mistake: Box<Mistake>, label: &str) -> Box<Mistake> {
        match self.open.last() {
            Some((_, span)) => mistake.related(span.clone(), label),
            None => mistake,
        }
    }

    fn ended(&self, end: Span) -> Box<Mistake> {
        match self.open.last() {
            Some((bracket, span)) => {
                let mistake = Mistake::says(format!("{bracket:?} is never closed")).at(span.clone());
                mistake.label(format!("the file ends without its {}", closing(*bracket)))
            }
            None => {
                Mistake::says("expected a value, found nothing").at(end).label("a scenario begins with Scenario(")
            }
        }
    }
}

/// Rejects words with a special meaning in RON that are used in the wrong way.
fn reserved(word: &str, body: Option<&Body>) -> Checked<()> {
    match (word, body) {
        ("Some", Some(Body::Values(values))) if values.len() == 1 => Ok(()),
        ("Some", body) => {
            let comma = match body {
                Some(Body::Values(values)) => comma_within(values),
                _ => None,
            };
            let refuse = || Mistake::says("Some takes one value").note("you can always leave Some out");
            Err(comma.unwrap_or_else(refuse))
        }
        ("true" | "false" | "None" | "inf" | "NaN", Some(_)) => {
            Err(Mistake::says(format!("{word} takes no brackets")))
        }
        _ => Ok(()),
    }
}

fn closing(open: char) -> char {
    match open {
        '(' => ')',
        '[' => ']',
        _ => '}',
    }
}

fn unique<'a>(names: impl Iterator<Item = (&'a str, &'a Span)>) -> Checked<()> {
    let mut seen = SortedMap::new();
    for (name, span) in names {
        if let Some(first) = seen.insert(name, span) {
            let mistake = Mistake::says(format!("{name} is given twice")).at(span.clone());
            return Err(mistake.related(Span::clone(first), "first here"));
        }
    }
    Ok(())
}

/// Returns the error for two numbers in a list of values that are meant to be one, such as `0,5`.
pub fn comma_within(values: &[Node]) -> Option<Box<Mistake>> {
    values.windows(2).find_map(|pair| match (&pair[0].kind, &pair[1].kind) {
        (Kind::Number(whole), Kind::Number(fraction)) => {
            decimal_comma((whole, pair[0].span.clone()), (fraction, pair[1].span.clone()))
        }
        _ => None,
    })
}

/// The extensions of RON. Scenarios are always read as if all were enabled, except that the names of records remain optional.
const EXTENSIONS: [&str; 4] =
    ["implicit_some", "unwrap_newtypes", "unwrap_variant_newtypes", "explicit_struct_names"];

/// Skips the attributes at the beginning of a text, such as `#![enable(implicit_some)]`, and rejects unknown ones.
fn skip_attributes(lexer: &mut Lexer<'_>) -> Checked<()> {
    while let Some(start) = lexer.take_sign('#')? {
        if lexer.take_sign('!')?.is_none() || lexer.take_sign('[')?.is_none() {
            return Err(Mistake::says("unexpected #").at(start).note("a comment begins with //"));
        }
        match lexer.take()? {
            (Token::Word(name), _) if name == "enable" => extensions(lexer)?,
            // These are for editors.
            (Token::Word(name), span) if name == "type" || name == "schema" => {
                let has_value = lexer.take_sign('=')?.is_some() && matches!(lexer.take()?.0, Token::Text(_));
                if !has_value {
                    return Err(Mistake::says(format!("{name} needs a value")).at(span).label("write = \"...\""));
                }
            }
            (_, span) => {
                let mistake = Mistake::says("unknown attribute").at(span);
                return Err(mistake.accepted("enable(...) type = \"...\" schema = \"...\""));
            }
        }
        expect(lexer, Token::Close(']'))?;
    }
    Ok(())
}

fn extensions(lexer: &mut Lexer<'_>) -> Checked<()> {
    expect(lexer, Token::Open('('))?;
    loop {
        match lexer.take()? {
            (Token::Word(name), _) if EXTENSIONS.contains(&name.as_str()) => {}
            (Token::Word(name), span) => {
                return Err(Mistake::says(format!("there is no extension {name}"))
                    .at(span)
                    .one_of(&name, EXTENSIONS));
            }
            (_, span) => return Err(Mistake::says("expected an extension").at(span).accepted(EXTENSIONS.join(" "))),
        }
        let has_comma = lexer.peek()?.0 == Token::Comma;
        if has_comma {
            lexer.take()?;
        }
        if !has_comma || lexer.peek()?.0 == Token::Close(')') {
            return expect(lexer, Token::Close(')'));
        }
    }
}

fn expect(lexer: &mut Lexer<'_>, expected: Token) -> Checked<()> {
    let (token, span) = lexer.take()?;
    if token == expected {
        return Ok(());
    }
    Err(Mistake::says(format!("expected {:?} in this attribute", expected.sign())).at(span))
}
