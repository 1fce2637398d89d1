//! A tree whose nodes can be moved, such as the folders of a disk (Kleppmann, Mulligan, Gomes and Beresford, 2021).

use super::{Merge, Time};
use pessimist_node::{Key, SortedMap, SortedSet, node_value};

node_value! {
    /// A move: from its time on, a folder is in another one. The first move of a folder creates it.
    pub struct Move {
        /// Its place in the order of all moves.
        pub time: Time,
        pub folder: Key,
        /// The folder that it moves into; `None` for the top.
        pub into: Option<Key>,
    }

    /// The folders of a disk.
    ///
    /// All moves take effect in the order of their times, whatever the order in which they arrive. A late one is inserted: the tree undoes
    /// all later moves, makes this one, and makes the others again. So a move that would close a circle is ignored by all copies or by
    /// none.
    #[derive(Default)]
    pub struct Tree {
        /// All moves in order, each with the place of its folder before.
        log: Vec<(Move, Place)>,
        /// The folder around each folder.
        places: SortedMap<Key, Option<Key>>,
        /// A bug that `MergedMutant` plants: the tree accepts circles.
        #[serde(skip)]
        accepts_circles: bool,
    }

    pub enum Place {
        /// There is no such folder.
        Nowhere,
        /// It is in this folder, or at the top.
        In(Option<Key>),
    }
}

impl Tree {
    /// Creates a tree with a planted bug: it accepts moves that close a circle.
    pub fn with_circles() -> Self {
        Tree { accepts_circles: true, ..Tree::default() }
    }

    /// Makes a move, and returns the difference: a tree that knows only this move.
    pub fn move_folder(&self, wanted: Move) -> Tree {
        let mut difference = Tree { accepts_circles: self.accepts_circles, ..Tree::default() };
        difference.make(wanted);
        difference
    }

    /// Returns the folder around a folder: `Some(None)` at the top, `None` if there is no such folder.
    pub fn parent(&self, folder: &str) -> Option<Option<&Key>> {
        self.places.get(folder).map(Option::as_ref)
    }

    /// Returns the folders that can be reached from the top, each with the folder around it.
    pub fn reachable(&self) -> SortedMap<&Key, Option<&Key>> {
        let is_reachable =
            |folder: &Key| self.path(folder).last().is_some_and(|last| self.parent(last) == Some(None));
        self.places
            .iter()
            .filter(|(folder, _)| is_reachable(folder))
            .map(|(folder, at)| (folder, at.as_ref()))
            .collect()
    }

    /// Returns a folder, the folder around it, and so on. In a circle it ends before it repeats itself.
    fn path<'a>(&'a self, folder: &'a Key) -> Vec<&'a Key> {
        let (mut path, mut seen) = (Vec::new(), SortedSet::new());
        let mut next = Some(folder);
        while let Some(folder) = next.filter(|folder| seen.insert(*folder)) {
            path.push(folder);
            next = self.parent(folder).flatten();
        }
        path
    }

    /// Applies a move at its place in the order (`apply_op` of the paper).
    fn apply(&mut self, wanted: &Move) {
        let index = self.log.partition_point(|(done, _)| done.time < wanted.time);
        if self.log.get(index).is_some_and(|(done, _)| done.time == wanted.time) {
            return;
        }
        let later = self.log.split_off(index);
        for (done, before) in later.iter().rev() {
            self.undo(done, before);
        }
        self.make(wanted.clone());
        later.into_iter().for_each(|(done, _)| self.make(done));
    }

    /// Makes the next move in the order, unless it would close a circle (`do_op`).
    fn make(&mut self, wanted: Move) {
        let before = self.places.get(&wanted.folder).cloned().map_or(Place::Nowhere, Place::In);
        let closes_circle = wanted.into.as_ref().is_some_and(|into| self.path(into).contains(&&wanted.folder));
        if !closes_circle || self.accepts_circles {
            self.places.insert(wanted.folder.clone(), wanted.into.clone());
        }
        self.log.push((wanted, before));
    }

    /// Takes back the last move (`undo_op`).
    fn undo(&mut self, done: &Move, before: &Place) {
        match before {
            Place::Nowhere => _ = self.places.remove(&done.folder),
            Place::In(place) => _ = self.places.insert(done.folder.clone(), place.clone()),
        }
    }
}

impl Merge for Tree {
    fn merge(&mut self, other: &Self) {
        other.log.iter().for_each(|(wanted, _)| self.apply(wanted));
    }
}
