//! The states from which walks begin: one for each [shape](super::shapes). The idea is that of Go-Explore (Ecoffet and others, "First
//! return, then explore", 2021). All numbers are our choice; `benches/hunts.rs` shows the effect of a change.

use super::Draws;
use super::position::Position;
use super::shapes::{SHAPES_OF_VIEW, STATE_VIEWS, STEP_VIEWS, VIEWS};
use pessimist_node::SortedMap;
use rand::RngExt;
use rand::seq::IndexedRandom;
use std::sync::Arc;

/// The estimated memory of its states, and the number of walks, after which an archive gives way to one with other views.
const MOST_BYTES: u64 = 300 << 20;
const MOST_WALKS: u64 = 8000;

/// Maximum number of kinds of steps that count for their average, because most others hardly occur.
const KINDS: usize = 20;

pub struct Archive {
    /// Decides which fields each view has.
    pub salt: u64,
    /// A cell for each shape.
    cells: Vec<Cell>,
    /// For each view, the shapes that have a state.
    known: Vec<Vec<usize>>,
    bytes: u64,
    walks: u64,
    /// How often each kind of step has occurred, and the sum of these counts.
    steps: SortedMap<u64, u64>,
    all_steps: u64,
}

#[derive(Clone, Default)]
struct Cell {
    position: Option<Arc<Position>>,
    /// The number of runs that have reached the shape on their own, and the number of walks that have begun at this state.
    arrivals: u32,
    uses: u32,
}

/// The results of one walk, from which the archive learns.
#[derive(Default)]
pub struct Visits {
    /// The shapes that its run had not had before.
    pub shapes: Vec<usize>,
    /// The states that the archive has wanted, each with the shapes for which it did.
    pub states: Vec<(Position, Vec<usize>)>,
    /// The kind of each step.
    pub steps: Vec<u64>,
}

impl Archive {
    pub fn new(salt: u64) -> Archive {
        let cells = vec![Cell::default(); VIEWS * SHAPES_OF_VIEW];
        Archive {
            salt,
            cells,
            known: vec![Vec::new(); VIEWS],
            bytes: 0,
            walks: 0,
            steps: SortedMap::new(),
            all_steps: 0,
        }
    }

    /// Returns whether a shape lacks an unused state. A used one is replaced, because it can be a dead end, whatever its shape.
    #[inline]
    pub fn wants(&self, shape: usize) -> bool {
        let cell = &self.cells[shape];
        cell.position.is_none() || cell.uses > 0
    }

    /// Returns how often a kind of step has occurred, in percent of an average kind.
    pub fn commonness(&self, kind: u64) -> u32 {
        let count = self.steps.get(&kind).copied().unwrap_or(0);
        (100 * count * self.steps.len().min(KINDS) as u64).checked_div(self.all_steps).unwrap_or(100) as u32
    }

    /// Learns from a walk. Returns the number of new shapes.
    pub fn add(&mut self, visits: Visits) -> usize {
        self.walks += 1;
        self.all_steps += visits.steps.len() as u64;
        visits.steps.into_iter().for_each(|kind| *self.steps.entry(kind).or_default() += 1);
        let mut new_shapes = 0;
        for (position, mut shapes) in visits.states {
            shapes.retain(|shape| self.wants(*shape));
            self.bytes += if shapes.is_empty() { 0 } else { position.estimated_bytes() };
            let position = Arc::new(position);
            for shape in shapes {
                let cell = &mut self.cells[shape];
                cell.uses = 0;
                if cell.position.replace(position.clone()).is_none() {
                    self.known[shape / SHAPES_OF_VIEW].push(shape);
                    new_shapes += 1;
                }
            }
        }
        visits.shapes.into_iter().for_each(|shape| self.cells[shape].arrivals += 1);
        new_shapes
    }

    pub fn is_full(&self) -> bool {
        self.bytes > MOST_BYTES || self.walks > MOST_WALKS
    }

    /// Returns the state with the rarest and least used of 8 to 256 random shapes. In a view with few shapes, a rare one means more.
    pub fn choose(&mut self, draws: &mut Draws) -> Option<Arc<Position>> {
        let views = &self.known[if draws.random() { STEP_VIEWS } else { STATE_VIEWS }];
        let dullness = |shape: &&usize| {
            let Cell { arrivals, uses, .. } = self.cells[**shape];
            let in_view = self.known[**shape / SHAPES_OF_VIEW].len() as u64;
            u64::from(arrivals + 1) * u64::from(uses + 1) * in_view
        };
        let count = 8 << draws.random_range(0..6);
        let shape = *(0..count).filter_map(|_| views.choose(draws)?.choose(draws)).min_by_key(dullness)?;
        self.cells[shape].uses += 1;
        self.cells[shape].position.clone()
    }
}
