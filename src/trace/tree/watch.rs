//! Follows one part of a node's state, such as `durable.log[5]`, through the steps of a run.

use super::build::{Reading, build};
use super::comparison::compare;
use super::{Change, Selection, Tree};
use pessimist_node::{AnyValue, Cluster};

pub struct Watch<'a> {
    cluster: &'a Cluster,
    /// The names of fields, the keys and the indexes that lead to the part, as a user has written them.
    path: &'a [&'a str],
    selection: Selection,
    /// The last state, and its part. The state keeps the addresses in that part from being used again.
    last: Option<(Box<dyn AnyValue>, Tree)>,
}

/// The address of closed items that a path leads into.
struct Closed(u64);

impl<'a> Watch<'a> {
    pub fn new(cluster: &'a Cluster, path: &'a [&'a str]) -> Self {
        Watch { cluster, path, selection: Selection::from_path(path), last: None }
    }

    /// Takes the next state, and returns all changes of the part. Their paths begin with `name`.
    pub fn step(&mut self, name: &str, state: Box<dyn AnyValue>) -> Vec<Change> {
        // Most steps change nothing, and comparing two states is much quicker than reading one.
        if self.last.as_ref().is_some_and(|(last, _)| last.equals(&*state)) {
            return Vec::new();
        }

        let part = self.read(&*state, &|_| false);
        let closed = [self.last.as_ref().map(|(_, part)| part), part.as_ref()];
        let changes = compare(name, usize::MAX, closed, &|is_open| {
            [self.last.as_ref().and_then(|(last, _)| self.read(&**last, is_open)), self.read(&*state, is_open)]
        });
        self.last = part.map(|part| (state, part));
        changes
    }

    /// Forgets the last state, as a crash does.
    pub fn clear(&mut self) {
        self.last = None;
    }

    /// Returns whether the last state has the part.
    pub fn is_set(&self) -> bool {
        self.last.is_some()
    }

    /// Returns the whole part in the last state.
    pub fn value(&self) -> Option<Tree> {
        self.read(&*self.last.as_ref()?.0, &|_| true)
    }

    /// Reads the part of a state, and opens the shared items on the way to it.
    fn read(&self, state: &dyn AnyValue, is_open: &dyn Fn(u64) -> bool) -> Option<Tree> {
        let mut on_the_way = Vec::new();
        loop {
            // Each step of a path leads through a block and a chunk at most.
            let opens_all = on_the_way.len() > 2 * self.path.len();
            let is_open = |address| opens_all || is_open(address) || on_the_way.contains(&address);
            let mut tree = build(state.written(), self.cluster, Reading::Opening(&is_open), &self.selection);
            match find(&mut tree, self.path) {
                Ok(part) => return part.map(|part| std::mem::replace(part, Tree::LeftOut(0))),
                Err(Closed(address)) => on_the_way.push(address),
            }
        }
    }
}

fn find<'a>(tree: &'a mut Tree, path: &[&str]) -> Result<Option<&'a mut Tree>, Closed> {
    let Some((name, rest)) = path.split_first() else { return Ok(Some(tree)) };
    let part = match tree {
        Tree::Named(_, content) => return find(content, path),
        Tree::Struct(_, fields) => fields.iter_mut().find(|(field, _)| field == name).map(|(_, value)| value),
        Tree::Map(entries) => entry(entries, name),
        Tree::Sequence(items) | Tree::Log(items) => item(items, name),
        Tree::Closed { .. } => Some(tree),
        _ => None,
    };
    match part {
        Some(Tree::Closed { address, .. }) => Err(Closed(*address)),
        Some(part) => find(part, rest),
        None => Ok(None),
    }
}

/// Returns the value for a key. Languages differ in how they write a key, such as `('c1', 3)` and `[c1 3]`.
fn entry<'a>(entries: &'a mut [(Tree, Tree)], name: &str) -> Option<&'a mut Tree> {
    fn words(key: &str) -> impl Iterator<Item = &str> {
        key.split(['\'', '"', ',', ' ', '(', ')', '[', ']']).filter(|word| !word.is_empty())
    }
    entries.iter_mut().find(|(key, _)| words(&key.to_string()).eq(words(name))).map(|(_, value)| value)
}

/// Returns the item at an index such as `3`, or `-1` for the last one. If that item is closed, returns the part that has it.
fn item<'a>(items: &'a mut [Tree], name: &str) -> Option<&'a mut Tree> {
    let index = match name.parse::<isize>().ok()? {
        from_end @ ..0 => items.iter().map(Tree::item_count).sum::<usize>().checked_add_signed(from_end)?,
        index => index.unsigned_abs(),
    };
    let mut end = 0;
    items.iter_mut().find(|item| {
        end += item.item_count();
        index < end
    })
}
