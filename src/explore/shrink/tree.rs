//! Finds, sets and removes the parts of a scenario's syntax tree.

use pessimist_kernel::Question;
use pessimist_node::{Cluster, Retry, SimSpan};
use pessimist_scenario::syntax::{Body, Field, Kind, Node, parse};
use pessimist_scenario::{Scenario, operation_written};

/// The fields of a scenario that have an effect when a script determines the events.
pub const KEPT: &[&str] = &["title", "protocol", "cluster", "clocks", "disk", "disks", "sync_holds", "seed"];

/// The path to a part of a tree: names of fields, keys of maps, indices in lists.
pub type Path = Vec<String>;

pub fn scenario(tree: &Node) -> Option<Scenario> {
    Scenario::parse("the shrunk scenario", &tree.pretty(), None).ok()
}

/// Returns the entries of a list such as `faults`; none if the scenario does not have this field.
pub fn entries<'a>(tree: &'a Node, list: &str) -> &'a [Node] {
    match tree.field(list).map(|field| &field.value.kind) {
        Some(Kind::List(entries)) => entries,
        _ => &[],
    }
}

pub fn only(tree: &Node, names: &[&str]) -> Node {
    let mut tree = tree.clone();
    if let Some(fields) = tree.fields_mut() {
        fields.retain(|field| names.contains(&field.name.as_str()));
    }
    tree
}

/// Sets the value of a field, and replaces the old value if there is one.
pub fn set(tree: &mut Node, name: &str, text: &str) {
    let (Ok(value), Some(fields)) = (parse(text), tree.fields_mut()) else { return };
    fields.retain(|field| field.name != name);
    fields.push(Field { name: name.to_owned(), name_span: 0..0, value });
}

/// Sets the workload to these operations of clients, if there are any. Their times have no effect in a schedule.
pub fn set_workload<'a>(tree: &mut Node, cluster: &Cluster, questions: impl Iterator<Item = &'a Question>) {
    let entry = |Question { client, op, timeout, retry, .. }: &Question| {
        let mut text = format!("(at: \"0s\", by: {:?}, op: {}", cluster.name(*client), operation_written(op));
        text.extend(timeout.map(|span| format!(", timeout: \"{}\"", SimSpan(span.0))));
        if *retry != Retry::default() {
            text += &format!(", retry: {retry:?}");
        }
        text + ")"
    };
    let entries: Vec<String> = questions.map(entry).collect();
    if !entries.is_empty() {
        set(tree, "workload", &format!("[{}]", entries.join(", ")));
    }
}

/// Returns the tree without some nodes: removes them from the cluster, and removes settings for them alone. Returns
/// `None` if no node is left.
pub fn without_nodes(tree: &Node, names: &[&str]) -> Option<Node> {
    let mut tree = tree.clone();
    let is_one = |node: &Node| matches!(&node.kind, Kind::Text(text) if names.contains(&text.as_str()));
    for field in tree.fields_mut()? {
        let Kind::Map(pairs) = &mut field.value.kind else { continue };
        if field.name == "cluster" {
            for (_, members) in pairs.iter_mut() {
                if let Kind::List(members) = &mut members.kind {
                    members.retain(|member| !is_one(member));
                }
            }
            pairs.retain(|(_, members)| !matches!(&members.kind, Kind::List(members) if members.is_empty()));
            if pairs.is_empty() {
                return None;
            }
        } else {
            pairs.retain(|(key, _)| !is_one(key));
        }
    }
    Some(tree)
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
pub fn pruned(node: &Node, at: &Path, keep: &impl Fn(&Path) -> bool) -> Node {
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
const ORDER: &[&str] = &["title", "protocol", "cluster", "clocks", "disk", "disks", "sync_holds", "workload"];

/// Puts the fields of a generated scenario in the usual order.
pub fn sort_fields(tree: &mut Node) {
    let position = |field: &Field| ORDER.iter().position(|name| *name == field.name).unwrap_or(ORDER.len());
    if let Some(fields) = tree.fields_mut() {
        fields.sort_by_key(position);
    }
}
