//! The label of a message: its kind, a client's value in it, and the field that matters most.

use super::conventions::{Colour, Conventions};
use pessimist_explain::{AGES, IDENTIFIERS, RESULTS};
use pessimist_node::{EventId, SharedSort};
use pessimist_trace::{Trace, Tree, brief, cut, plain, value_words, width};
use std::cmp::Reverse;

/// Maximum width of a value, and maximum number of details in a label: our choice.
const WIDEST: usize = 18;
const MOST_DETAILS: usize = 2;
/// Minimum number of digits of a number that is taken for a hash or for nanoseconds, which nobody reads.
const HASH_DIGITS: usize = 8;
/// Maximum number of fields of a message in which each is worth showing. In a longer one, most are bookkeeping.
const FEW_FIELDS: usize = 3;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Label {
    pub kind: String,
    /// The contents, the most important first: `x=7`, `term 2`.
    pub details: Vec<String>,
    /// The colour of the client's value among them.
    pub value: Option<Colour>,
}

/// A value at any depth of a message.
pub(super) struct Field {
    /// Its own name, or that of the nearest part around it that has one.
    pub name: &'static str,
    pub text: String,
    form: Form,
    /// Whether it belongs to one of several items of a list.
    has_siblings: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    /// A value with the type that clients write.
    Datum,
    String,
    /// The name of a variant, which speaks for itself.
    Variant,
    /// An operation with only a key: `Get x`.
    Operation,
    Empty,
    Other,
}

impl Label {
    /// Returns the label of a message whose contents are unknown.
    pub fn from_trace(trace: &Trace, send: EventId) -> Self {
        let kind = if trace.name(send) == "-" { "message" } else { trace.name(send) };
        Label { kind: plain(kind), ..Label::default() }
    }

    pub fn from_message(trace: &Trace, conventions: &Conventions, send: EventId, message: &Tree) -> Self {
        let mut label = Label::from_trace(trace, send);
        let mut fields = fields_of(trace.name(send), message);
        if let Some((text, colour)) = take_values(&mut fields, conventions) {
            label.details.push(text);
            label.value = colour;
        }

        // The arrow itself shows its two nodes.
        let ends = [trace.node(send), trace.peer(send)];
        let is_only_field = fields.len() == 1 && label.details.is_empty();
        let is_end = |field: &Field| field.form != Form::String && ends.contains(&trace.cluster().find(&field.text));
        fields.retain(|field| is_only_field || !is_end(field));

        let chosen = choose(&fields, conventions, label.details.len());
        label.details.extend(chosen.into_iter().map(|index| fields[index].words()));
        label
    }

    pub fn text(&self) -> String {
        format!("{} {}", self.kind, self.details.join(", ")).trim().to_owned()
    }
}

/// Returns the indexes of the fields for a label that has `taken` details already, in the order of the message.
fn choose(fields: &[Field], conventions: &Conventions, taken: usize) -> Vec<usize> {
    // The term of a message hides those of its entries.
    let is_hidden = |index: usize| {
        let Field { name, form, .. } = fields[index];
        fields[..index].iter().any(|earlier| (earlier.name, earlier.form) == (name, form))
    };
    let mut ranked: Vec<usize> = (0..fields.len()).filter(|index| !is_hidden(*index)).collect();
    ranked.shared_sort_by_key(|index| Reverse(fields[*index].importance(conventions)));

    let is_short = taken == 0 && fields.len() <= FEW_FIELDS;
    let mut chosen = Vec::new();
    for index in ranked.into_iter().take(MOST_DETAILS - taken) {
        let field = &fields[index];
        let has_name = field.form != Form::Variant && !field.name.is_empty();
        let is_worth_room = field.is_telling() || is_short && field.is_content() && has_name;
        if taken + chosen.len() == 0 || is_worth_room {
            chosen.push(index);
        }
    }

    chosen.sort_unstable();
    chosen
}

impl Field {
    fn new(name: &'static str, text: String, form: Form) -> Self {
        Field { name, text, form, has_siblings: false }
    }

    fn is_content(&self) -> bool {
        self.form != Form::Empty && !IDENTIFIERS.contains(&self.name)
    }

    /// Returns whether the field has a message's age or its result.
    fn is_telling(&self) -> bool {
        AGES.contains(&self.name) || RESULTS.contains(&self.name) || self.form == Form::Operation
    }

    /// Prefers fields that vary in the run, and then those that many kinds of messages share, as a round does.
    fn importance(&self, conventions: &Conventions) -> impl Ord + use<> {
        let usage = conventions.field(self.name);
        let varies = usage.is_none_or(|usage| usage.varies);
        let kinds = usage.map_or(0, |usage| usage.kinds.len());
        let is_refusal = varies && self.text == "false";
        let is_word = self.form != Form::Other;
        (self.is_telling(), self.is_content(), is_refusal, varies, is_word, kinds)
    }

    fn words(&self) -> String {
        let text = cut(plain(&self.text).trim(), WIDEST, "..") + if self.has_siblings { " .." } else { "" };
        match self.form {
            Form::Variant | Form::Operation | Form::Datum => text,
            Form::Empty if self.name.is_empty() => "nothing".to_owned(),
            Form::Empty => format!("no {}", plain(&self.name.replace('_', " "))),
            Form::String | Form::Other => named_value(self.name, &text),
        }
    }
}

/// Writes a field with its value: `term 2`, `granted`, `not granted`.
pub(super) fn named_value(name: &str, value: &str) -> String {
    let name = plain(&name.replace('_', " "));
    match value {
        _ if name.is_empty() => value.to_owned(),
        "true" => name,
        "false" => format!("not {}", name.trim_start_matches("is ")),
        _ => format!("{name} {value}"),
    }
}

/// Removes the values of clients, with their keys. Returns their words, and the colour of the last one that a client has written.
fn take_values(fields: &mut Vec<Field>, conventions: &Conventions) -> Option<(String, Option<Colour>)> {
    // A compare-and-set has the value that it expects before the one that it writes.
    let typed = fields.iter().rfind(|field| field.form == Form::Datum).map(|field| field.name);
    let mut texts: Vec<String> = Vec::new();
    let mut colour = None;

    for field in std::mem::take(fields) {
        // A program's values have no type of their own, and a term could equal a client's number.
        let own = conventions.colour_of_value(&field.text);
        let is_likely = own.is_some() && (field.form == Form::String || field.name == "value");
        if !typed.map_or(is_likely, |name| field.form == Form::Datum && field.name == name) {
            fields.push(field);
            continue;
        }

        let is_key = |other: &Field| {
            let has_key_name = [field.name, "key"].contains(&other.name);
            other.form == Form::String && has_key_name && conventions.is_key(&other.text)
        };
        let key = fields.iter().rposition(is_key).map(|index| fields.remove(index));
        let text = key.map_or(String::new(), |key| key.text + "=") + &field.text;
        if !texts.contains(&text) {
            texts.push(text);
        }
        colour = own.or(colour);
    }

    let last = cut(&plain(texts.last()?), WIDEST, "..");
    let all = plain(&texts.join(" "));
    let words = match texts.len() {
        1 => last,
        _ if width(&all) <= WIDEST => all,
        _ => format!("{last} and more"),
    };
    Some((words, colour))
}

/// Lists the values in a message of this kind, without hashes.
pub(super) fn fields_of(kind: &str, message: &Tree) -> Vec<Field> {
    let mut fields = Vec::new();
    match message {
        Tree::Named(name, content) if *name == kind => collect("", content, &mut fields),
        _ => collect("", message, &mut fields),
    }
    fields.retain(|field| field.text != kind);
    fields
}

fn collect(name: &'static str, value: &Tree, fields: &mut Vec<Field>) {
    let mut add = |text: String, form: Form| fields.push(Field::new(name, text, form));
    match value {
        // In a program, `op` is the number of a call.
        Tree::Word(word) if is_hash(word) || name == "op" && word.parse::<u32>().is_ok() => {}
        Tree::Word(word) if word == "none" || word == "Absent" => add(String::new(), Form::Empty),
        Tree::Word(word) if word.starts_with(char::is_uppercase) => add(word.clone(), Form::Variant),
        Tree::Word(_) => add(value_words(value), Form::Other),
        Tree::Text(text) => add(text.clone(), Form::String),
        Tree::Named("Int" | "Text", content) => add(unquoted(content), Form::Datum),
        Tree::Named("List" | "Number" | "Vector", content) => collect(name, content, fields),
        Tree::Named(variant, content) => collect_variant(name, variant, content, fields),
        Tree::Struct(own_name, own) => {
            // A ballot or a version is one value, although it has parts.
            let age = AGES.iter().find(|age| **age == name || name.is_empty() && age.eq_ignore_ascii_case(own_name));
            match age.filter(|_| !own.is_empty() && own.iter().all(|(_, part)| matches!(part, Tree::Word(_)))) {
                Some(age) => fields.push(Field::new(age, brief(value), Form::Other)),
                None => own.iter().for_each(|(name, value)| collect(name, value, fields)),
            }
        }
        Tree::Sequence(_) | Tree::Map(_) if value.count() == Some(0) => add(String::new(), Form::Empty),
        Tree::Sequence(_) | Tree::Map(_) if is_flat(value) => add(list_words(value), Form::Other),
        Tree::Sequence(items) => {
            let first = fields.len();
            items.iter().for_each(|item| collect(name, item, fields));
            let is_list = !name.is_empty() && items.len() > 1;
            fields[first..].iter_mut().for_each(|field| field.has_siblings |= is_list);
        }
        Tree::Map(entries) => {
            entries.iter().flat_map(|(key, value)| [key, value]).for_each(|part| collect(name, part, fields));
        }
        Tree::Log(_) | Tree::LeftOut(_) => {}
    }
}

fn collect_variant(name: &'static str, variant: &str, content: &Tree, fields: &mut Vec<Field>) {
    let (text, form) = match content {
        Tree::Text(key) => (format!("{variant} {key}"), Form::Operation),
        Tree::Word(word) if word != "Absent" && !is_hash(word) => (format!("{variant} {word}"), Form::Variant),
        Tree::Word(_) | Tree::Struct(..) => (variant.to_owned(), Form::Variant),
        _ => return collect(name, content, fields),
    };

    fields.push(Field::new(name, text, form));
    if let Tree::Struct(..) = content {
        collect(name, content, fields);
    }
}

/// Returns whether a list or a map has only numbers and names, as a vector clock does.
fn is_flat(list: &Tree) -> bool {
    let is_plain = |item: &Tree| matches!(item, Tree::Word(_) | Tree::LeftOut(_));
    match list {
        Tree::Sequence(items) => items.iter().all(is_plain),
        Tree::Map(entries) => entries.iter().all(|(_, value)| is_plain(value)),
        _ => false,
    }
}

fn list_words(list: &Tree) -> String {
    let words = value_words(list);
    if width(&words) <= WIDEST { words } else { format!("({})", list.counted().unwrap_or_default()) }
}

fn is_hash(word: &str) -> bool {
    word.len() >= HASH_DIGITS && word.parse::<i128>().is_ok()
}

fn unquoted(value: &Tree) -> String {
    if let Tree::Text(text) = value { text.clone() } else { value.to_string() }
}
