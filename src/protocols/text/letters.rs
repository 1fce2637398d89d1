//! The list of letters.

use super::order::{self, Order};
use crate::versions::Dot;
use pessimist_node::{SortedMap, node_value};
use std::fmt;
use std::sync::Arc;

/// Maximum number of letters in a chunk. A search for a letter looks at some letters of one chunk, and at the size of some chunks.
const CHUNK: usize = 128;

node_value! {
    /// Letters that one person typed one after another, from left to right.
    pub struct Run {
        /// The identifier of the first letter. The others have the next numbers.
        pub first: Dot,
        /// The number of edits that their author knew: the sum of its version vector. It orders letters under [`Order::Rga`].
        pub known: u64,
        /// The letter before them when they were typed; `None` at the start of the text.
        pub left: Option<Dot>,
        /// The letter after them, which may have been erased before; `None` at the end of the text.
        pub right: Option<Dot>,
        pub letters: Arc<str>,
    }

    #[derive(Copy)]
    pub struct Letter {
        pub id: Dot,
        pub glyph: char,
        pub is_erased: bool,
        /// See [`Run::known`].
        pub known: u64,
        /// The letter before it when it was typed.
        pub left: Option<Dot>,
        /// The letter after it when it was typed.
        pub right: Option<Dot>,
    }

    /// A text that several people edit. Positions count only letters that are not erased.
    #[derive(Default)]
    pub struct Text {
        chunks: Vec<Chunk>,
        /// The name of the chunk that has a letter.
        #[serde(skip)]
        homes: SortedMap<Dot, u32>,
    }

    /// Some letters that follow each other.
    struct Chunk {
        name: u32,
        letters: Vec<Letter>,
        /// The number of letters that are not erased.
        shown: usize,
    }

    /// The place of a letter in the list: its chunk, and its place in the chunk.
    #[derive(Copy)]
    pub(super) struct Place(usize, usize);
}

impl Run {
    /// Returns the letters one by one, each with its neighbours: inside the run, the left one is the letter before it.
    fn letters(&self) -> impl Iterator<Item = Letter> {
        let id = |offset: usize| Dot { number: self.first.number + offset as u64, ..self.first };
        self.letters.chars().enumerate().map(move |(offset, glyph)| Letter {
            id: id(offset),
            glyph,
            is_erased: false,
            known: self.known + offset as u64,
            left: if offset == 0 { self.left } else { Some(id(offset - 1)) },
            right: self.right,
        })
    }

    pub fn ids(&self) -> impl Iterator<Item = Dot> {
        self.letters().map(|letter| letter.id)
    }
}

impl Text {
    /// Returns the number of letters that are not erased.
    pub fn len(&self) -> usize {
        self.chunks.iter().map(|chunk| chunk.shown).sum()
    }

    /// Returns whether there is nothing to read.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the neighbours of letters that somebody types at a position, as [`Run::left`] and [`Run::right`]. `None` if the text is
    /// shorter.
    pub fn gap(&self, at: usize) -> Option<(Option<Dot>, Option<Dot>)> {
        let left = match at.checked_sub(1) {
            Some(before) => Some(self.place_at(before)?),
            None => None,
        };
        let right = self.after(left).map(|place| self.letter(place).id);
        Some((left.map(|place| self.letter(place).id), right))
    }

    /// Returns the letters from a position on that are not erased.
    pub fn letters_from(&self, at: usize) -> impl Iterator<Item = &Letter> {
        let first = self.place_at(at);
        first.into_iter().flat_map(|place| self.list_from(place)).map(|(_, letter)| letter).filter(|it| !it.is_erased)
    }

    /// Returns all letters in their order, with those that are erased.
    pub fn letters(&self) -> impl Iterator<Item = &Letter> {
        self.chunks.iter().flat_map(|chunk| &chunk.letters)
    }

    /// Returns whether a letter is in the list, erased or not.
    pub fn contains(&self, letter: Dot) -> bool {
        self.homes.contains_key(&letter)
    }

    pub fn is_erased(&self, letter: Dot) -> bool {
        self.place_of(letter).is_some_and(|place| self.letter(place).is_erased)
    }

    /// Returns the letter after another one, or the first letter after `None`. It may be erased.
    pub fn next(&self, letter: Option<Dot>) -> Option<Dot> {
        let place = letter.and_then(|letter| self.place_of(letter));
        self.after(place).map(|place| self.letter(place).id)
    }

    /// Adds letters. Returns the letter before them, which may be erased. A neighbour that is not in the list counts as the start or the end of
    /// the text; this happens only if an edit arrives before one that its author knew.
    pub fn insert(&mut self, order: Order, run: &Run) -> Option<Dot> {
        let before = order::place_before(self, order, run);
        let Place(chunk, offset) = match before {
            Some(Place(chunk, offset)) => Place(chunk, offset + 1),
            None => Place(0, 0),
        };
        let before = before.map(|place| self.letter(place).id);
        if self.chunks.is_empty() {
            self.chunks.push(Chunk { name: 0, letters: Vec::new(), shown: 0 });
        }
        let home = &mut self.chunks[chunk];
        let count = home.letters.len();
        home.letters.splice(offset..offset, run.letters());
        let added = home.letters.len() - count;
        home.shown += added;
        self.homes.extend(home.letters[offset..offset + added].iter().map(|letter| (letter.id, home.name)));
        if home.letters.len() > CHUNK {
            self.split(chunk);
        }
        before
    }

    /// Erases a letter. Returns whether it was there to read.
    pub fn erase(&mut self, letter: Dot) -> bool {
        let Some(Place(chunk, offset)) = self.place_of(letter) else { return false };
        let chunk = &mut self.chunks[chunk];
        let is_new = !std::mem::replace(&mut chunk.letters[offset].is_erased, true);
        chunk.shown -= usize::from(is_new);
        is_new
    }

    /// Divides a chunk into parts of half the maximum size.
    fn split(&mut self, chunk: usize) {
        let letters = std::mem::take(&mut self.chunks[chunk].letters);
        let (first, new) = (self.chunks[chunk].name, self.chunks.len() as u32);
        let names = std::iter::once(first).chain(new..);
        let parts: Vec<Chunk> = letters
            .chunks(CHUNK / 2)
            .zip(names)
            .map(|(part, name)| Chunk {
                name,
                letters: part.to_vec(),
                shown: part.iter().filter(|letter| !letter.is_erased).count(),
            })
            .collect();
        for part in &parts[1..] {
            self.homes.extend(part.letters.iter().map(|letter| (letter.id, part.name)));
        }
        self.chunks.splice(chunk..=chunk, parts);
    }

    pub(super) fn place_of(&self, letter: Dot) -> Option<Place> {
        let home = self.homes.get(&letter)?;
        let chunk = self.chunks.iter().position(|chunk| chunk.name == *home)?;
        let offset = self.chunks[chunk].letters.iter().position(|it| it.id == letter)?;
        Some(Place(chunk, offset))
    }

    fn place_at(&self, mut at: usize) -> Option<Place> {
        let chunk = self.chunks.iter().position(|chunk| {
            let is_here = at < chunk.shown;
            at -= if is_here { 0 } else { chunk.shown };
            is_here
        })?;
        let shown = self.chunks[chunk].letters.iter().enumerate().filter(|(_, letter)| !letter.is_erased);
        shown.map(|(offset, _)| Place(chunk, offset)).nth(at)
    }

    /// Returns the place after this one, or the first one after `None`.
    pub(super) fn after(&self, place: Option<Place>) -> Option<Place> {
        let next = place.map_or(Place(0, 0), |Place(chunk, offset)| Place(chunk, offset + 1));
        let is_within = self.chunks.get(next.0)?.letters.len() > next.1;
        if is_within { Some(next) } else { (next.0 + 1 < self.chunks.len()).then_some(Place(next.0 + 1, 0)) }
    }

    pub(super) fn letter(&self, Place(chunk, offset): Place) -> &Letter {
        &self.chunks[chunk].letters[offset]
    }

    /// Returns the letters from a place on, with those that are erased.
    pub(super) fn list_from(&self, Place(chunk, offset): Place) -> impl Iterator<Item = (Place, &Letter)> {
        self.chunks.iter().enumerate().skip(chunk).flat_map(move |(number, it)| {
            let skipped = if number == chunk { offset } else { 0 };
            it.letters.iter().enumerate().skip(skipped).map(move |(offset, letter)| (Place(number, offset), letter))
        })
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.letters()
            .filter(|letter| !letter.is_erased)
            .try_for_each(|letter| fmt::Write::write_char(f, letter.glyph))
    }
}
