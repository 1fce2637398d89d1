//! The differences between two states.
//!
//! Two states of a run share most of their long lists and of their logs. So both are first read with all shared items closed, and items
//! at the same address count as equal. If a difference has closed items in it, these are opened, and the states are read again.

use super::build::{Reading, build};
use super::{Selection, Tree};
use pessimist_node::{Cluster, SortedMap, SortedSet};
use serde::Serialize;

/// Maximum number of differences to list for one sequence or map. The others are only counted.
const LISTED: usize = 16;

/// Number of readings after which all items are opened: our choice, more than the depth of usual states.
const MOST_READINGS: usize = 8;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The path of the value: `log[12]`, `role.next_index.n3`.
    pub path: String,
    /// The old value; `None` if there was none.
    pub before: Option<String>,
    /// The new value; `None` if there is none.
    pub after: Option<String>,
}

/// Returns the differences between two values of one type.
pub fn changes<T: Serialize + ?Sized>(before: &T, after: &T, cluster: &Cluster) -> Vec<Change> {
    let read = |is_open: &dyn Fn(u64) -> bool| {
        [before, after].map(|value| Some(build(value, cluster, Reading::Opening(is_open), Selection::whole())))
    };
    compare("", LISTED, read(&|_| false).each_ref().map(Option::as_ref), &read)
}

/// Reads the old and the new version of a value, with the shared items that a function opens. `None` if a version does not exist.
type Read<'a> = dyn Fn(&dyn Fn(u64) -> bool) -> [Option<Tree>; 2] + 'a;

/// Returns the differences between two versions of the value at a path. Of one sequence or map, at most `most_listed` are listed.
/// `closed` are the versions without any opened items.
pub(super) fn compare(path: &str, most_listed: usize, closed: [Option<&Tree>; 2], read: &Read<'_>) -> Vec<Change> {
    let compared = |[before, after]: [Option<&Tree>; 2]| {
        let mut comparison = Comparison { most_listed, ..Comparison::default() };
        comparison.add(path, before, after);
        comparison
    };

    let (mut comparison, mut opened, mut readings) = (compared(closed), SortedSet::new(), 1);
    while !comparison.to_open.is_empty() {
        readings += 1;
        opened = opened.into_iter().chain(comparison.to_open).collect();
        let versions = read(&|address| readings > MOST_READINGS || opened.contains(&address));
        comparison = compared(versions.each_ref().map(Option::as_ref));
    }
    comparison.changes
}

#[derive(Default)]
struct Comparison {
    most_listed: usize,
    changes: Vec<Change>,
    /// The addresses of the closed items in the differences. Unless there are none, the changes are not final.
    to_open: Vec<u64>,
}

impl Comparison {
    fn add(&mut self, path: &str, before: Option<&Tree>, after: Option<&Tree>) {
        match (before, after) {
            _ if before == after => {}
            (Some(Tree::Struct(one, old)), Some(Tree::Struct(other, new)))
                if one == other && have_same_fields(old, new) =>
            {
                for ((name, a), (_, b)) in old.iter().zip(new) {
                    self.add(&join(path, name), Some(a), Some(b));
                }
            }
            (Some(Tree::Named(one, old)), Some(Tree::Named(other, new))) if one == other => {
                self.add(path, Some(old), Some(new));
            }
            (Some(Tree::Named(old, _)), Some(Tree::Named(new, content))) if matches!(**content, Tree::Struct(..)) => {
                // The variant changed. Its content is visible in the state.
                let (before, after) = (Some((*old).to_owned()), Some((*new).to_owned()));
                self.changes.push(Change { path: path.to_owned(), before, after });
            }
            (Some(Tree::Map(old)), Some(Tree::Map(new))) => self.add_maps(path, old, new),
            (Some(Tree::Sequence(old)), Some(Tree::Sequence(new))) if !small(old, new) => {
                self.add_sequences(path, old, new);
            }
            (Some(Tree::Log(old)), Some(Tree::Log(new))) => self.add_logs(path, old, new),
            _ => {
                before.into_iter().chain(after).for_each(|tree| self.open(tree));
                let [before, after] = [before, after].map(|tree| tree.map(Tree::to_string));
                self.changes.push(Change { path: path.to_owned(), before, after });
            }
        }
    }

    fn add_maps(&mut self, path: &str, old: &[(Tree, Tree)], new: &[(Tree, Tree)]) {
        // Most steps change one entry, so only the entries between the equal ends are looked up.
        let same_start = old.iter().zip(new).take_while(|(old, new)| old == new).count();
        let (old, new) = (&old[same_start..], &new[same_start..]);
        let same_end = old.iter().rev().zip(new.iter().rev()).take_while(|(old, new)| old == new).count();
        let (old, new) = (&old[..old.len() - same_end], &new[..new.len() - same_end]);

        let (in_old, in_new, start) = (by_key(old), by_key(new), self.changes.len());
        let kept = old.iter().map(|(key, value)| (key, Some(value), in_new.get(key).copied()));
        let added = new.iter().filter(|(key, _)| !in_old.contains_key(key));
        for (key, before, after) in kept.chain(added.map(|(key, value)| (key, None, Some(value)))) {
            if before != after {
                self.open(key);
                self.add(&join(path, &key.to_string()), before, after);
            }
        }
        self.shorten(path, start);
    }

    /// Compares two sequences. If items were only added or removed at one place, the items after it have moved and not changed.
    fn add_sequences(&mut self, path: &str, old: &[Tree], new: &[Tree]) {
        let same_start = old.iter().zip(new).take_while(|(old, new)| old == new).count();
        let (mut old, mut new) = (&old[same_start..], &new[same_start..]);
        let shorter = old.len().min(new.len());
        if old[old.len() - shorter..] == new[new.len() - shorter..] {
            (old, new) = (&old[..old.len() - shorter], &new[..new.len() - shorter]);
        }

        let start = self.changes.len();
        for index in 0..old.len().max(new.len()) {
            self.add_item(path, same_start + index, old.get(index), new.get(index));
        }
        self.shorten(path, start);
    }

    fn add_logs(&mut self, path: &str, old: &[Tree], new: &[Tree]) {
        let (mut position, start) = (0, self.changes.len());
        for index in 0..old.len().max(new.len()) {
            let (before, after) = (old.get(index), new.get(index));
            if before != after && before.into_iter().chain(after).any(is_closed) {
                let [old, new] = [old, new].map(|parts| parts.get(index..).unwrap_or_default());
                self.open_unshared(old, new);
                self.open_unshared(new, old);
                return;
            }
            self.add_item(path, position, before, after);
            position += before.map_or(1, Tree::item_count);
        }
        self.shorten(path, start);
    }

    fn add_item(&mut self, path: &str, index: usize, before: Option<&Tree>, after: Option<&Tree>) {
        if before != after {
            self.add(&format!("{path}[{index}]"), before, after);
        }
    }

    /// Opens the first of these parts of a log, and the later ones that the other log does not have.
    fn open_unshared(&mut self, parts: &[Tree], others: &[Tree]) {
        let shared: SortedSet<&Tree> = others.iter().filter(|it| is_closed(it)).collect();
        for (index, part) in parts.iter().enumerate() {
            if is_closed(part) && (index == 0 || !shared.contains(&part)) {
                self.open(part);
            }
        }
    }

    /// Asks for all closed items in a tree to be opened.
    fn open(&mut self, tree: &Tree) {
        match tree {
            Tree::Closed { address, .. } => self.to_open.push(*address),
            Tree::Sequence(items) | Tree::Log(items) => items.iter().for_each(|item| self.open(item)),
            Tree::Map(entries) => entries.iter().flat_map(|(key, value)| [key, value]).for_each(|it| self.open(it)),
            Tree::Struct(_, fields) => fields.iter().for_each(|(_, value)| self.open(value)),
            Tree::Named(_, content) => self.open(content),
            Tree::Word(_) | Tree::Text(_) | Tree::LeftOut(_) => {}
        }
    }

    /// Keeps the first changes that one sequence or map has added after the index `start`, and counts the others.
    fn shorten(&mut self, path: &str, start: usize) {
        let more = (self.changes.len() - start).saturating_sub(self.most_listed);
        if more > 0 {
            self.changes.truncate(start + self.most_listed);
            let after = Some(format!("and {more} more changes"));
            self.changes.push(Change { path: path.to_owned(), before: None, after });
        }
    }
}

fn join(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}

fn by_key(entries: &[(Tree, Tree)]) -> SortedMap<&Tree, &Tree> {
    entries.iter().map(|(key, value)| (key, value)).collect()
}

fn is_closed(tree: &Tree) -> bool {
    matches!(tree, Tree::Closed { .. })
}

/// Returns whether two structs have fields of the same names. Those of a program in another language can differ.
fn have_same_fields(old: &[(&str, Tree)], new: &[(&str, Tree)]) -> bool {
    old.iter().map(|(name, _)| name).eq(new.iter().map(|(name, _)| name))
}

/// Returns whether two sequences are short lists of words, which are clearer in full: `[n1 n2] -> [n1 n2 n3]`.
fn small(old: &[Tree], new: &[Tree]) -> bool {
    let short = |items: &[Tree]| items.len() <= 8 && items.iter().all(|item| matches!(item, Tree::Word(_)));
    short(old) && short(new)
}
