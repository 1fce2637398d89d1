//! The name of a part of a node's state, such as `s2.chosen[5]`, and the search for that part in a state.

use crate::nearest;
use pessimist_node::{Cluster, NodeId, SortedSet};
use pessimist_trace::{Tree, spaced};

/// Maximum number of names in an error: our choice, a few lines.
const MOST_ACCEPTED: usize = 30;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field {
    pub node: NodeId,
    /// The way from the state to the part. It begins with a name.
    pub path: Vec<Selector>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Selector {
    /// `.term`
    Name(String),
    /// `[5]` or `['n1']`, without the brackets.
    Key(String),
}

impl Selector {
    pub fn text(&self) -> &str {
        let (Selector::Name(text) | Selector::Key(text)) = self;
        text
    }
}

impl Field {
    /// Reads a node's name, a dot, and a path.
    pub fn parse(text: &str, cluster: &Cluster) -> Result<Field, String> {
        let form = || format!("expected a field such as n1.term or n1.log[3], found {text:?}");
        // The name of a node can have a dot too.
        let splits = text.match_indices('.').map(|(index, _)| text.split_at(index));
        let Some((node, mut rest)) = splits.rev().find_map(|(name, rest)| Some((cluster.find(name)?, rest))) else {
            let name = text.split_once('.').ok_or_else(form)?.0;
            return Err(unknown(&format!("no node is called {name:?}"), name, cluster.names()));
        };

        let mut path = Vec::new();
        while !rest.is_empty() {
            let (selector, after) = first_selector(rest).filter(|(it, _)| !it.text().is_empty()).ok_or_else(form)?;
            path.push(selector);
            rest = after;
        }
        if matches!(path[0], Selector::Key(_)) { Err(form()) } else { Ok(Field { node, path }) }
    }

    /// Returns the path without the node, such as `chosen[5]`.
    pub fn path_text(&self) -> String {
        let part = |selector: &Selector| match selector {
            Selector::Name(name) => format!(".{name}"),
            Selector::Key(key) => format!("[{key}]"),
        };
        self.path.iter().map(part).collect::<String>().split_off(1)
    }

    /// Returns the field with its whole path. `known` has the paths of all fields that the node has had. If the first name is not at the
    /// top of the state, its only match further inside is taken.
    pub(super) fn resolved(&self, known: &SortedSet<String>, cluster: &Cluster) -> Result<Field, String> {
        if let Some(field) = self.with_shown_names(known) {
            return field.resolved(known, cluster);
        }

        let (node, first) = (cluster.name(self.node), self.path[0].text());
        let matches: Vec<&String> = known.iter().filter(|path| path.ends_with(&format!(".{first}"))).collect();
        let outer = match matches[..] {
            _ if known.contains(first) => first,
            [only] => only,
            [] => {
                let names: SortedSet<String> =
                    known.iter().filter_map(|it| Some(it.rsplit('.').next()?.to_owned())).collect();
                return Err(unknown(&format!("{node} has no field {first:?}"), first, names.iter()));
            }
            _ => {
                let names: Vec<String> = matches.iter().map(|path| format!("{node}.{path}")).collect();
                return Err(format!(
                    "{node} has several fields called {first:?}; choose one of: {}",
                    names.join(" ")
                ));
            }
        };

        let outer = outer.split('.').map(|name| Selector::Name(name.to_owned()));
        let field = Field { node: self.node, path: outer.chain(self.path[1..].iter().cloned()).collect() };
        field.require_inner_names(known, node).map(|()| field)
    }

    /// Returns the field with the names that states show, if it has those of a source in Go or Java: `voted_for` for `VotedFor`.
    fn with_shown_names(&self, known: &SortedSet<String>) -> Option<Field> {
        let (first, names) = (self.path[0].text(), known.iter().filter_map(|path| path.rsplit('.').next()));
        let shown = names.filter(|name| plain_name(name) == plain_name(first)).min_by_key(|name| *name != first)?;

        let inner = self.path[1..].iter().map(|selector| match selector {
            Selector::Name(name) => Selector::Name(spaced(name).replace(' ', "_")),
            key => key.clone(),
        });
        let path = [Selector::Name(shown.to_owned())].into_iter().chain(inner).collect();
        (shown != first).then_some(Field { node: self.node, path })
    }

    /// Fails if a name follows a part that has fields, but never this one.
    fn require_inner_names(&self, known: &SortedSet<String>, node: &str) -> Result<(), String> {
        let mut outer = self.path[0].text().to_owned();
        for selector in &self.path[1..] {
            let Selector::Name(name) = selector else { break };
            outer.push('.');
            let inner: Vec<&str> =
                known.iter().filter_map(|it| it.strip_prefix(&outer)).filter(|it| !it.contains('.')).collect();
            if !inner.is_empty() && !inner.contains(&name.as_str()) {
                return Err(unknown(
                    &format!("{node}.{} has no field {name:?}", outer.trim_end_matches('.')),
                    name,
                    inner,
                ));
            }
            outer += name;
        }
        Ok(())
    }
}

/// Returns a name without the habits of its language: `votedfor` for `voted_for` and for `VotedFor`.
pub fn plain_name(name: &str) -> String {
    name.replace('_', "").to_lowercase()
}

/// Splits `.name` or `[key]` from the beginning of a text.
fn first_selector(text: &str) -> Option<(Selector, &str)> {
    // The debugger writes keys like fields: `."F"` and `.[a 3]`.
    if let Some((key, after)) = text.strip_prefix(".\"").and_then(|rest| rest.split_once('"')) {
        return Some((Selector::Key(format!("\"{key}\"")), after));
    }
    let text = text.strip_prefix('.').filter(|rest| rest.starts_with('[')).unwrap_or(text);

    if let Some(rest) = text.strip_prefix('.') {
        let (name, after) = rest.split_at(rest.find(['.', '[']).unwrap_or(rest.len()));
        return name
            .chars()
            .all(|it| it.is_alphanumeric() || "_-".contains(it))
            .then(|| (Selector::Name(name.to_owned()), after));
    }

    // A key ends with the bracket that a further selector or the end follows.
    let rest = text.strip_prefix('[')?;
    let mut ends = rest.match_indices(']').map(|(index, _)| (&rest[..index], &rest[index + 1..]));
    let (key, after) = ends.find(|(_, after)| after.is_empty() || after.starts_with(['.', '[']))?;
    let is_slice = key.contains(':') && key.chars().all(|it| it.is_ascii_digit() || ":- ".contains(it));
    (!is_slice).then(|| (Selector::Key(key.trim().to_owned()), after))
}

/// Adds the paths of all fields in a state, also those of fields in fields.
pub(super) fn add_paths(tree: &Tree, outer: &str, paths: &mut SortedSet<String>) {
    if let Tree::Struct(_, fields) = tree.content() {
        for (name, value) in fields {
            let path = if outer.is_empty() { (*name).to_owned() } else { format!("{outer}.{name}") };
            add_paths(value, &path, paths);
            paths.insert(path);
        }
    }
}

fn unknown(mistake: &str, word: &str, known: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let known: Vec<String> = known.into_iter().map(|name| name.as_ref().to_owned()).collect();
    let longer = || known.iter().map(String::as_str).find(|name| name.ends_with(&format!("_{word}")));
    let near = nearest(word, known.iter().map(String::as_str))
        .or_else(longer)
        .map_or(String::new(), |near| format!("; nearest: {near}"));
    format!("{mistake}{near}\naccepted: {}", known[..known.len().min(MOST_ACCEPTED)].join(" "))
}
