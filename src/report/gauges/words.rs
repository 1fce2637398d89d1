//! Chooses the fields of states and messages that pictures show.

use pessimist_trace::{Precision, Tree, named_fields, value_words, width};

/// The names of the fields that a message's label shows, the most important first: timestamps, then values.
const LABELLED: [&str; 9] =
    ["stamp", "timestamp", "lamport", "vector", "clock", "written", "time", "value", "amount"];

/// Maximum width of that field's value.
const WIDEST_LABEL: usize = 16;

/// Lists the fields of a value. The fields of its parts are listed by their own names, and a part that is a variant by that variant.
pub fn fields(value: &Tree) -> Vec<(&'static str, Tree)> {
    let Tree::Struct(_, own) = value.content() else { return Vec::new() };
    let mut all = Vec::new();
    for (name, value) in own {
        match (value, value.content()) {
            (Tree::Named(variant, _), Tree::Struct(..)) => all.push((*name, Tree::Word((*variant).to_owned()))),
            (_, Tree::Struct(..)) => {}
            _ => all.push((*name, value.clone())),
        }
        all.extend(fields(value));
    }
    all
}

/// Describes a field: `voted for: n2`.
pub fn field_words(name: &str, value: &Tree) -> String {
    format!("{}: {}", name.replace('_', " "), value_words(value))
}

/// Lists the fields of a message with those of its parts, unless two would then have the same name. A client's operation comes first.
fn message_fields(own: &[(&'static str, Tree)]) -> Vec<(&'static str, Tree)> {
    let mut all = fields(&Tree::Struct("", own.to_vec()));
    if all.iter().enumerate().any(|(index, (name, _))| all[..index].iter().any(|(other, _)| other == name)) {
        all = own.to_vec();
    }
    all.sort_by_key(|(name, _)| *name != "op");
    all
}

/// Describes the content of a message or a timer, without its kind: `term 2, granted true`. Empty if it has none.
pub fn content_words(message: &Tree) -> String {
    content(message, value_words)
}

/// Like [`content_words`], but does not shorten the values of the message's own fields.
pub fn full_content_words(message: &Tree) -> String {
    content(message, |value| Precision::Rounded.write(value))
}

fn content(message: &Tree, write: fn(&Tree) -> String) -> String {
    match (message, message.content()) {
        (_, Tree::Struct(_, own)) => named_fields(&message_fields(own), write),
        (_, Tree::Sequence(parts)) => parts.iter().map(write).collect::<Vec<_>>().join(", "),
        // A variant without content is only its name.
        (Tree::Word(word), _) if word.starts_with(char::is_alphabetic) || word == "()" => String::new(),
        (_, content) => value_words(content),
    }
}

/// Returns the timestamp that a message carries, or else its value, if it has a short field for one.
pub fn stamp_words(message: &Tree) -> Option<String> {
    let fields = fields(message);
    let stamp = LABELLED.iter().find_map(|stamp| fields.iter().find(|(name, _)| name == stamp));
    stamp.map(|(_, value)| value_words(value)).filter(|words| width(words) <= WIDEST_LABEL)
}
