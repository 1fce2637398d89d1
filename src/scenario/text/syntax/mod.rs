//! Parses a text into a tree in which every node knows its position.
//!
//! The notation is RON: the `ron` crate 0.12 also accepts every text that this parser accepts (a test checks this).
//! We do not parse with `ron`, because students write scenarios and its error messages do not help them enough: it
//! reports a missing comma at the end of the *next* word and an unclosed bracket at the end of the file. Its values
//! also keep neither their position nor, in `ron::Value`, the name of their variant. Here each node keeps both. So
//! later stages can point at any word, a variant can replace a field by a node that still points into the variant's
//! own text, and a value can be written either as a string or as a word.

mod parser;

pub(crate) use parser::comma_within;
pub use parser::{MAX_DEPTH, parse};

use crate::text::diagnostic::Span;
use std::fmt::Write as _;

/// A value and its position.
#[derive(Clone, Debug, PartialEq)]
pub struct Node {
    /// The range of its bytes in the text.
    pub span: Span,
    pub kind: Kind,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Kind {
    /// A string such as `"n1"`, unescaped.
    Text(String),
    /// A number such as `0.5`, as written but without underscores.
    Number(String),
    /// A word such as `Leader` or `true`, or `Crash(...)` with its contents.
    Word(String, Option<Body>),
    /// `(...)`
    Record(Body),
    /// `[...]`
    List(Vec<Node>),
    /// `{"a": ...}`
    Map(Vec<(Node, Node)>),
}

/// The contents of parentheses: all values have names, or none has.
#[derive(Clone, Debug, PartialEq)]
pub enum Body {
    /// Values without names; empty for `()`.
    Values(Vec<Node>),
    Fields(Vec<Field>),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Field {
    pub name: String,
    pub name_span: Span,
    pub value: Node,
}

impl Node {
    /// Returns the part to underline in a message: for a word with contents, only the word.
    pub fn head(&self) -> Span {
        match &self.kind {
            Kind::Word(word, Some(_)) => self.span.start..self.span.start + word.len(),
            _ => self.span.clone(),
        }
    }

    /// Returns the named fields of a record or word; empty for other nodes.
    pub fn fields(&self) -> &[Field] {
        match &self.kind {
            Kind::Record(Body::Fields(fields)) | Kind::Word(_, Some(Body::Fields(fields))) => fields,
            _ => &[],
        }
    }

    /// Returns a mutable reference to the named fields, if the node has any.
    pub fn fields_mut(&mut self) -> Option<&mut Vec<Field>> {
        match &mut self.kind {
            Kind::Record(Body::Fields(fields)) | Kind::Word(_, Some(Body::Fields(fields))) => Some(fields),
            _ => None,
        }
    }

    pub fn field(&self, name: &str) -> Option<&Field> {
        self.fields().iter().find(|field| field.name == name)
    }

    pub(crate) fn field_mut(&mut self, name: &str) -> Option<&mut Field> {
        self.fields_mut()?.iter_mut().find(|field| field.name == name)
    }

    /// Returns the items of the list in a field; empty if there is no such list.
    pub(crate) fn list(&self, name: &str) -> &[Node] {
        match self.field(name).map(|field| &field.value.kind) {
            Some(Kind::List(items)) => items,
            _ => &[],
        }
    }

    /// Returns the node whose head is at this position.
    pub fn node_at(&self, span: &Span) -> Option<&Node> {
        if self.head() == *span {
            return Some(self);
        }
        if span.start < self.span.start || span.end > self.span.end {
            return None;
        }
        self.parts().find_map(|part| part.node_at(span))
    }

    /// Returns the direct children. The keys of a map are not included.
    fn parts(&self) -> Box<dyn Iterator<Item = &Node> + '_> {
        match &self.kind {
            Kind::Text(_) | Kind::Number(_) | Kind::Word(_, None) => Box::new(std::iter::empty()),
            Kind::Word(_, Some(Body::Values(nodes))) | Kind::Record(Body::Values(nodes)) => Box::new(nodes.iter()),
            Kind::Word(_, Some(Body::Fields(fields))) | Kind::Record(Body::Fields(fields)) => {
                Box::new(fields.iter().map(|field| &field.value))
            }
            Kind::List(nodes) => Box::new(nodes.iter()),
            Kind::Map(pairs) => Box::new(pairs.iter().map(|(_, node)| node)),
        }
    }

    /// Returns the position of the first string in this node that equals `wanted`, so that an error can point at it.
    pub fn find_text(&self, wanted: &str) -> Option<Span> {
        match &self.kind {
            Kind::Text(text) => (text == wanted).then(|| self.span.clone()),
            _ => self.parts().find_map(|part| part.find_text(wanted)),
        }
    }

    /// Prints the content in canonical form, which is the same for the same content: no comments, fields sorted by
    /// name, one space after a comma.
    pub fn canonical(&self) -> String {
        let mut text = String::new();
        self.write_as(&mut text, Fields::ByName);
        text
    }

    /// Prints the content for people: parts that do not fit on one line are broken into several.
    pub fn pretty(&self) -> String {
        let mut text = String::new();
        self.lay_out(&mut text, 0, 0);
        text.push('\n');
        text
    }

    /// Prints this node at a nesting depth. The first `used` columns of the line are already taken.
    fn lay_out(&self, out: &mut String, depth: usize, used: usize) {
        const COLUMNS: usize = 100;
        let mut line = String::new();
        self.write_as(&mut line, Fields::AsWritten);
        if used + line.len() < COLUMNS && depth > 0 {
            out.push_str(&line);
            return;
        }
        let indent = "  ".repeat(depth + 1);
        let part = |out: &mut String, name: String, node: &Node| {
            let _ = write!(out, "\n{indent}{name}");
            node.lay_out(out, depth + 1, indent.len() + name.len());
            out.push(',');
        };
        let close = match &self.kind {
            Kind::Text(_) | Kind::Number(_) | Kind::Word(_, None) => return out.push_str(&line),
            Kind::Word(_, Some(body)) | Kind::Record(body) => {
                if let Kind::Word(word, _) = &self.kind {
                    out.push_str(word);
                }
                out.push('(');
                match body {
                    Body::Values(values) => values.iter().for_each(|node| part(out, String::new(), node)),
                    Body::Fields(fields) => {
                        fields.iter().for_each(|field| part(out, format!("{}: ", field.name), &field.value));
                    }
                }
                ')'
            }
            Kind::List(items) => {
                out.push('[');
                items.iter().for_each(|node| part(out, String::new(), node));
                ']'
            }
            Kind::Map(pairs) => {
                out.push('{');
                pairs.iter().for_each(|(key, node)| part(out, format!("{}: ", key.canonical()), node));
                '}'
            }
        };
        let _ = write!(out, "\n{}{close}", "  ".repeat(depth));
    }

    fn write_as(&self, out: &mut String, order: Fields) {
        match &self.kind {
            Kind::Text(text) => write_text(out, text),
            Kind::Number(number) => out.push_str(number),
            Kind::Word(word, body) => {
                out.push_str(word);
                if let Some(body) = body {
                    body.write_as(out, order);
                }
            }
            Kind::Record(body) => body.write_as(out, order),
            Kind::List(items) => separated(out, ['[', ']'], items, |out, node| node.write_as(out, order)),
            Kind::Map(pairs) => separated(out, ['{', '}'], pairs, |out, (key, value)| {
                key.write_as(out, order);
                out.push_str(": ");
                value.write_as(out, order);
            }),
        }
    }
}

impl Body {
    fn write_as(&self, out: &mut String, order: Fields) {
        match self {
            Body::Values(values) => separated(out, ['(', ')'], values, |out, node| node.write_as(out, order)),
            Body::Fields(fields) => {
                let mut fields: Vec<&Field> = fields.iter().collect();
                if let Fields::ByName = order {
                    fields.sort_by(|a, b| a.name.cmp(&b.name));
                }
                separated(out, ['(', ')'], &fields, |out, field| {
                    let _ = write!(out, "{}: ", field.name);
                    field.value.write_as(out, order);
                });
            }
        }
    }
}

/// The order in which the fields of a record are printed.
#[derive(Clone, Copy)]
enum Fields {
    /// Sorted by name: the same for the same content.
    ByName,
    /// In the order of the file.
    AsWritten,
}

fn separated<T>(out: &mut String, [open, close]: [char; 2], items: &[T], write: impl Fn(&mut String, &T)) {
    out.push(open);
    for (index, item) in items.iter().enumerate() {
        out.push_str(if index == 0 { "" } else { ", " });
        write(out, item);
    }
    out.push(close);
}

/// Prints a string in quotes, with escapes, so that it parses back to the same string.
fn write_text(out: &mut String, text: &str) {
    out.push('"');
    for c in text.chars() {
        match c {
            '"' | '\\' => out.extend(['\\', c]),
            '\n' => out.push_str("\\n"),
            '\t' => out.push_str("\\t"),
            c => out.push(c),
        }
    }
    out.push('"');
}
