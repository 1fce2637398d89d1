//! Converts recorded messages to trees. JSON does not distinguish structs from maps, or names from strings, so this module decides by
//! Rust's naming conventions.

use crate::Tree;
use pessimist_node::{Cluster, SortedSet};
use serde_json::{Map, Value};
use std::sync::{Mutex, PoisonError};

pub fn tree(value: &Value, cluster: &Cluster) -> Tree {
    match value {
        Value::String(text) if is_word(text, cluster) => Tree::Word(text.clone()),
        Value::String(text) => Tree::Text(text.clone()),
        Value::Array(items) => Tree::Sequence(items.iter().map(|item| tree(item, cluster)).collect()),
        Value::Object(fields) => object(fields, cluster),
        other => Tree::Word(other.to_string()),
    }
}

fn object(fields: &Map<String, Value>, cluster: &Cluster) -> Tree {
    if let Some((name, value)) = variant(fields, cluster) {
        return Tree::Named(lasting(name), Box::new(tree(value, cluster)));
    }
    let is_field = |name: &String| {
        name.starts_with(|first: char| first.is_ascii_lowercase() || first == '_')
            && name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_')
            && cluster.find(name).is_none()
    };
    if fields.keys().all(is_field) {
        let field = |(name, value): (&String, &Value)| (lasting(name), tree(value, cluster));
        return Tree::Struct("", fields.iter().map(field).collect());
    }
    Tree::Map(fields.iter().map(|(key, value)| (Tree::Word(key.clone()), tree(value, cluster))).collect())
}

/// Returns the name and the content of a value that looks like a variant.
fn variant<'a>(fields: &'a Map<String, Value>, cluster: &Cluster) -> Option<(&'a str, &'a Value)> {
    let (name, value) = fields.iter().next().filter(|_| fields.len() == 1)?;
    is_variant(name, cluster).then_some((name, value))
}

fn is_variant(name: &str, cluster: &Cluster) -> bool {
    name.starts_with(|first: char| first.is_ascii_uppercase())
        && name.chars().all(|letter| letter.is_ascii_alphanumeric())
        && cluster.find(name).is_none()
}

/// Returns whether a string is the name of a node, `none`, or a variant without content.
fn is_word(text: &str, cluster: &Cluster) -> bool {
    text == "none" || cluster.find(text).is_some() || is_variant(text, cluster)
}

/// Returns the kind of a timer, which traces do not contain directly: the name of its innermost variant, or `-` if there is none.
pub fn kind(value: &Value, cluster: &Cluster) -> &'static str {
    let mut kind = "-";
    let mut value = value;
    loop {
        match value {
            Value::String(name) if is_variant(name, cluster) => return lasting(name),
            Value::Object(fields) => match variant(fields, cluster) {
                Some((name, content)) => (kind, value) = (lasting(name), content),
                None => return kind,
            },
            _ => return kind,
        }
    }
}

/// Returns the name as a static string, because traces store the names of messages and fields as such. Each name is leaked only once.
pub fn lasting(name: &str) -> &'static str {
    static NAMES: Mutex<SortedSet<&'static str>> = Mutex::new(SortedSet::new());
    let mut names = NAMES.lock().unwrap_or_else(PoisonError::into_inner);
    match names.get(name) {
        Some(known) => known,
        None => {
            let name: &'static str = Box::leak(name.into());
            names.insert(name);
            name
        }
    }
}
