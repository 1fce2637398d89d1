//! Finds the parts of a scenario that shrinking can leave out, and returns the scenario without them.

pub use pessimist_scenario::tree::*;

use pessimist_kernel::Question;
use pessimist_node::{Cluster, Retry, SharedSort, SimSpan};
use pessimist_scenario::syntax::{Body, Field, Kind, Node};
use pessimist_scenario::{Scenario, operation_written};

/// The fields of a scenario that have an effect when a script determines the events.
pub const KEPT: &[&str] =
    &["title", "protocol", "cluster", "clocks", "disk", "disks", "sync_holds", "boot_choices", "seed"];

/// The path to a part of a tree: names of fields, keys of maps, indices in lists.
pub type Path = Vec<String>;

pub fn scenario(tree: &Node) -> Option<Scenario> {
    Scenario::parse("the shrunk scenario", &tree.pretty(), None).ok()
}

/// Returns the entry of `faults` or `workload` to which a path leads, or into which it leads.
pub fn entry<'a>(tree: &'a Node, path: &[String]) -> Option<&'a Node> {
    entries(tree, &path[0]).get(path.get(1)?.parse::<usize>().ok()?)
}

/// Sets the workload to these operations of clients, if there are any. Their times have no effect in a schedule.
pub fn set_workload<'a>(tree: &mut Node, cluster: &Cluster, questions: impl Iterator<Item = &'a Question>) {
    let entries: Vec<String> =
        questions.map(|question| format!("(at: \"0s\", {})", operation_fields(cluster, question))).collect();
    if !entries.is_empty() {
        set(tree, "workload", &format!("[{}]", entries.join(", ")));
    }
}

/// Returns the fields of a workload entry that say who asks for what.
pub fn operation_fields(cluster: &Cluster, Question { client, op, timeout, retry }: &Question) -> String {
    let mut text = format!("by: {:?}, op: {}", cluster.name(*client), operation_written(op));
    text.extend(timeout.map(|span| format!(", timeout: \"{}\"", SimSpan(span.0))));
    if *retry != Retry::default() {
        text += &format!(", retry: {retry:?}");
    }
    text
}

/// Returns the names of all nodes of the cluster.
pub fn node_names(tree: &Node) -> Vec<&str> {
    let mut names = Vec::new();
    if let Some(Kind::Map(groups)) = value(tree, "cluster").map(|cluster| &cluster.kind) {
        groups.iter().for_each(|(_, members)| names.extend(direct_parts(members).into_iter().filter_map(text)));
    }
    names
}

/// Returns the tree without some nodes, and without all that mentions them. Returns `None` if no node is left.
pub fn without_nodes(tree: &Node, names: &[&str]) -> Option<Node> {
    let mut tree = without_names(tree, names);
    let Kind::Map(groups) = &mut value_mut(&mut tree, "cluster")?.kind else { return None };
    groups.retain(|(_, members)| !direct_parts(members).is_empty());
    (!groups.is_empty()).then_some(tree)
}

/// Returns the tree without the innermost items of lists that contain one of these texts, and without the entries of maps that have one as
/// their key.
pub fn without_names(tree: &Node, names: &[&str]) -> Node {
    fn strip(node: &mut Node, names: &[&str]) {
        if let Kind::Map(pairs) = &mut node.kind {
            // A list under such a key is a group or site that has the name of a node.
            pairs.retain(|(key, value)| !mentions(key, names) || matches!(value.kind, Kind::List(_)));
        }
        direct_parts_mut(node).into_iter().for_each(|part| strip(part, names));
        if let Kind::List(items) = &mut node.kind {
            items.retain(|item| !mentions(item, names));
        }
    }
    let mut tree = tree.clone();
    let fields = tree.fields_mut().into_iter().flatten();
    fields.filter(|field| field.name != "expect").for_each(|field| strip(&mut field.value, names));
    tree
}

fn mentions(node: &Node, names: &[&str]) -> bool {
    names.iter().any(|name| node.find_text(name).is_some())
}

/// Replaces a text with another one everywhere in a node.
pub fn rename(node: &mut Node, old: &str, new: &str) {
    if text(node) == Some(old) {
        node.kind = Kind::Text(new.to_owned());
    }
    direct_parts_mut(node).into_iter().for_each(|part| rename(part, old, new));
}

fn direct_parts(node: &Node) -> Vec<&Node> {
    children(node).into_iter().map(|(_, part)| part).collect()
}

fn direct_parts_mut(node: &mut Node) -> Vec<&mut Node> {
    match &mut node.kind {
        Kind::Text(_) | Kind::Number(_) | Kind::Word(_, None) => Vec::new(),
        Kind::List(items) | Kind::Word(_, Some(Body::Values(items))) | Kind::Record(Body::Values(items)) => {
            items.iter_mut().collect()
        }
        Kind::Word(_, Some(Body::Fields(fields))) | Kind::Record(Body::Fields(fields)) => {
            fields.iter_mut().map(|field| &mut field.value).collect()
        }
        Kind::Map(pairs) => pairs.iter_mut().map(|(_, value)| value).collect(),
    }
}

/// Returns the fields that a scenario does not need, except its nodes, from the outermost to the innermost.
pub fn optional_fields(tree: &Node) -> Vec<Path> {
    let is_field = |path: &Path| path[0] != "cluster" && path.iter().all(|name| name.parse::<usize>().is_err());
    parts(tree).into_iter().filter(is_field).collect()
}

/// Returns all parts that can be removed: fields, and entries of lists and maps. Each part follows the part that
/// contains it.
pub fn parts(tree: &Node) -> Vec<Path> {
    let mut paths = Vec::new();
    for field in tree.fields().iter().filter(|field| !["title", "expect"].contains(&field.name.as_str())) {
        let path = vec![field.name.clone()];
        if !["protocol", "cluster"].contains(&field.name.as_str()) {
            paths.push(path.clone());
        }
        collect_parts(&field.value, &path, &mut paths);
    }
    paths
}

/// Collects the parts of a node. `at` is the node's path in the tree.
fn collect_parts(node: &Node, at: &Path, paths: &mut Vec<Path>) {
    for (name, part) in children(node) {
        let path: Path = at.iter().cloned().chain([name]).collect();
        paths.push(path.clone());
        collect_parts(part, &path, paths);
    }
}

/// Returns the parts of a node that can be removed, each with its name. Values without names cannot be removed.
fn children(node: &Node) -> Vec<(String, &Node)> {
    match &node.kind {
        Kind::List(items) => items.iter().enumerate().map(|(index, item)| (index.to_string(), item)).collect(),
        Kind::Map(pairs) => pairs.iter().map(|(key, value)| (key.canonical(), value)).collect(),
        Kind::Word(_, Some(Body::Values(values))) => match values.as_slice() {
            // A choice among several: `OneOf([...])`.
            [list @ Node { kind: Kind::List(_), .. }] => children(list),
            _ => Vec::new(),
        },
        _ => node.fields().iter().map(|field| (field.name.clone(), &field.value)).collect(),
    }
}

/// Returns the tree without one part, or `None` if there is no such part.
pub fn without(tree: &Node, path: &[String]) -> Option<Node> {
    let keep = |at: &Path| at != path;
    let pruned = pruned(tree, &Vec::new(), &keep);
    (pruned != *tree).then_some(pruned)
}

/// Returns the tree with only the parts for which `keep` returns true. Paths contain the original list indices.
pub fn pruned(node: &Node, at: &Path, keep: &dyn Fn(&Path) -> bool) -> Node {
    let below = |name: String| -> Path { at.iter().cloned().chain([name]).collect() };
    let list = |items: &[Node]| -> Vec<Node> {
        let items = items.iter().enumerate().map(|(index, item)| (below(index.to_string()), item));
        items.filter(|(path, _)| keep(path)).map(|(path, item)| pruned(item, &path, keep)).collect()
    };
    let fields = |fields: &[Field]| -> Vec<Field> {
        let fields = fields.iter().map(|field| (below(field.name.clone()), field));
        let kept = fields.filter(|(path, _)| keep(path));
        kept.map(|(path, field)| Field { value: pruned(&field.value, &path, keep), ..field.clone() }).collect()
    };
    let kind = match &node.kind {
        Kind::Record(Body::Fields(inner)) => Kind::Record(Body::Fields(fields(inner))),
        Kind::Word(word, Some(Body::Fields(inner))) => match fields(inner) {
            rest if rest.is_empty() => Kind::Word(word.clone(), Some(Body::Values(vec![]))),
            rest => Kind::Word(word.clone(), Some(Body::Fields(rest))),
        },
        Kind::List(items) => Kind::List(list(items)),
        Kind::Map(pairs) => {
            let pairs = pairs.iter().map(|(key, value)| (below(key.canonical()), key, value));
            let kept = pairs.filter(|(path, ..)| keep(path));
            Kind::Map(kept.map(|(path, key, value)| (key.clone(), pruned(value, &path, keep))).collect())
        }
        Kind::Word(word, Some(Body::Values(values)))
            if matches!(values.as_slice(), [Node { kind: Kind::List(_), .. }]) =>
        {
            Kind::Word(word.clone(), Some(Body::Values(vec![pruned(&values[0], at, keep)])))
        }
        other => other.clone(),
    };
    Node { kind, span: node.span.clone() }
}

/// The order of the fields in a generated scenario.
const ORDER: &[&str] = &[
    "title",
    "protocol",
    "cluster",
    "contacts",
    "network",
    "service",
    "inbox",
    "clocks",
    "disk",
    "disks",
    "sync_holds",
    "workload",
    "faults",
    "expect",
    "until",
    "seed",
];

/// Puts the fields of a generated scenario in the usual order.
pub fn sort_fields(tree: &mut Node) {
    let position = |field: &Field| ORDER.iter().position(|name| *name == field.name).unwrap_or(ORDER.len());
    if let Some(fields) = tree.fields_mut() {
        fields.shared_sort_by_key(position);
    }
}
