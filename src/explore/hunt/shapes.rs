//! The shapes of states, by which a hunt tells a rare one. A shape is what a *view* sees, and has no names and no values of numbers.
//!
//! - A view of states sees a few fields of two nodes, and of numbers only their order: "a leader's log is shorter than a follower's". With
//!   all fields, almost every state would be new. Nobody says which fields matter, so each view has random ones.
//! - A view of steps sees a node's last step or its last two, with the fields that they have changed: "an Accept has lowered the vote".

use pessimist_scenario::{Outline, Part, mix};
use std::ops::Range;
use std::sync::Arc;

pub const VIEWS: usize = 64;
pub const STEP_VIEWS: Range<usize> = 0..16;
pub const STATE_VIEWS: Range<usize> = 16..VIEWS;

/// Number of shapes that a view tells apart. Our choice: few views have more than a hundred.
pub const SHAPES_OF_VIEW: usize = 256;

/// A node, as the views see it. The copies of a run share it until the node acts.
#[derive(Clone, Default)]
pub struct Seen {
    fields: Arc<Vec<Field>>,
    /// A hash of the last outline. Most steps leave it as it is.
    hash: u64,
}

#[derive(Clone)]
struct Field {
    path: u64,
    part: Part,
    /// A bit for each view that has this field.
    views: u64,
    is_present: bool,
}

impl Seen {
    /// Takes a node's current outline. Returns a hash of which fields have grown, shrunk or changed; 0 if none has. `salt` decides which
    /// views have which fields.
    pub fn update(&mut self, outline: &Outline, salt: u64) -> u64 {
        let hash = outline.iter().fold(0, |hash, (path, part)| match *part {
            Part::Number(number) => mix(hash ^ path, number as u64),
            Part::Word(word) => mix(mix(hash ^ path, 1), word),
            Part::Name(name) => mix(mix(hash ^ path, 2), name),
        });
        if std::mem::replace(&mut self.hash, hash) == hash {
            return 0;
        }

        let fields = Arc::make_mut(&mut self.fields);
        fields.iter_mut().for_each(|field| field.is_present = false);
        let mut changes = 0;
        for &(path, part) in outline {
            let index = fields.binary_search_by_key(&path, |field| field.path).unwrap_or_else(|index| {
                fields.insert(
                    index,
                    Field { path, part: Part::Word(path), views: views_of(path, salt), is_present: true },
                );
                index
            });
            let field = &mut fields[index];
            if field.part != part {
                changes ^= mix(path, relation(part, Some(field.part)));
            }
            (field.part, field.is_present) = (part, true);
        }
        changes
    }

    /// Returns the part at a path. Tries the index `likely` first, because most nodes have the same fields.
    fn part(&self, path: u64, likely: usize) -> Option<Part> {
        let search = || self.fields.get(self.fields.binary_search_by_key(&path, |field| field.path).ok()?);
        let field = self.fields.get(likely).filter(|field| field.path == path).or_else(search)?;
        field.is_present.then_some(field.part)
    }
}

/// Returns the views that have a field. By our choice, a view has between a fifth and a third of the fields.
fn views_of(path: u64, salt: u64) -> u64 {
    let has = |view: &usize| mix(mix(path, salt), *view as u64) % 100 < 15 + *view as u64 / 4;
    STATE_VIEWS.filter(has).fold(0, |views, view| views | 1 << view)
}

/// Iterates over the numbers of the shapes of two nodes, one for each view.
pub fn state_shapes(one: &Seen, other: &Seen) -> impl Iterator<Item = usize> + use<> {
    // A view's hash combines those of its fields, in any order.
    let mut hashes = [0; VIEWS];
    for (index, field) in one.fields.iter().enumerate().filter(|(_, field)| field.is_present) {
        let hash = mix(field.path, relation(field.part, other.part(field.path, index)));
        for view in each_view(field.views) {
            hashes[view] ^= hash;
        }
    }

    STATE_VIEWS.map(move |view| shape(view, hashes[view]))
}

/// Returns the shapes of a kind of step, alone and after another kind. There are many, so each takes half of the views of steps.
pub fn step_shapes(kind: u64, before: u64) -> [usize; 2] {
    let half = STEP_VIEWS.len() / 2;
    [(0, kind), (half, mix(kind, before))].map(|(first, hash)| shape(first + (hash >> 56) as usize % half, hash))
}

pub fn is_of_step(shape: usize) -> bool {
    STEP_VIEWS.contains(&(shape / SHAPES_OF_VIEW))
}

fn shape(view: usize, hash: u64) -> usize {
    view * SHAPES_OF_VIEW + (hash % SHAPES_OF_VIEW as u64) as usize
}

/// Returns a word itself, the order of two numbers, or whether two names are equal.
fn relation(part: Part, other: Option<Part>) -> u64 {
    match (part, other) {
        (Part::Number(first), Some(Part::Number(second))) => first.cmp(&second) as u64,
        (Part::Word(word), _) => word,
        _ => 2 + u64::from(Some(part) == other),
    }
}

fn each_view(mut views: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let view = (views != 0).then(|| views.trailing_zeros() as usize)?;
        views &= views - 1;
        Some(view)
    })
}
